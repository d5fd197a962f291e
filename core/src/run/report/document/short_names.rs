//! Calls the services and volumes of a single stack by the names that its file gives them.

use super::{Document, DocumentPart, code_of};

/// Takes the name of a stack out of the names in sentences.
#[derive(Clone, Debug)]
pub struct ShortNames {
    /// What docker puts before each name, such as `shop_`.
    prefix: String,
}

impl ShortNames {
    pub(crate) const fn new(prefix: String) -> Self {
        Self { prefix }
    }

    /// Returns a text with short names. A command needs the full names, so they stay between
    /// backticks, and in the rest of a line after a prompt or the word `docker`.
    pub fn text(&self, text: &str) -> String {
        let mut short = String::with_capacity(text.len());
        let mut is_in_backticks = false;
        let mut is_in_command = false;

        for word in text.split_inclusive([' ', '\n', '(', '`']) {
            match word.strip_prefix(&self.prefix) {
                Some(name) if !is_in_backticks && !is_in_command => short.push_str(name),
                _ => short.push_str(word),
            }

            is_in_command |= !is_in_backticks && (word == "docker " || word.ends_with("$ "));
            is_in_command &= !word.ends_with('\n');
            is_in_backticks ^= word.ends_with('`');
        }
        short
    }

    /// Returns a text with short names in its sentences. Its indented lines stay as they are,
    /// because they may be aligned or come from docker.
    pub fn sentences(&self, text: &str) -> String {
        let lines = text.split_inclusive('\n').map(|line| {
            if line.starts_with(' ') {
                line.to_owned()
            } else {
                self.text(line)
            }
        });
        lines.collect()
    }

    fn shorten(&self, text: &mut String) {
        if code_of(text).is_none() {
            *text = self.text(text);
        }
    }

    /// Shortens the names in a report. Its test cases keep the full names, by which other programs
    /// know them.
    pub fn shorten_document(&self, document: &mut Document) {
        self.shorten_except(document, &[]);
    }

    /// Like [`Self::shorten_document`], but leaves the `kept` parts as they are.
    pub(crate) fn shorten_except(&self, document: &mut Document, kept: &[DocumentPart]) {
        self.shorten(&mut document.title);
        self.shorten(&mut document.headline);
        for part in document.parts.iter_mut().filter(|it| !kept.contains(it)) {
            self.shorten_part(part);
        }
    }

    fn shorten_part(&self, part: &mut DocumentPart) {
        match part {
            DocumentPart::Heading(text) | DocumentPart::Paragraph(text) => self.shorten(text),
            DocumentPart::List(items) => {
                for item in items {
                    self.shorten(&mut item.text);
                    item.details.iter_mut().for_each(|it| self.shorten(it));
                }
            }
            // The first column names the rows. The others may have what a command has printed.
            DocumentPart::Table(table) => {
                let names = table.rows.iter_mut().filter_map(|row| row.first_mut());
                names.for_each(|it| self.shorten(it));
            }
            DocumentPart::Commands(_) | DocumentPart::Chart(_) | DocumentPart::Picture { .. } => {}
        }
    }
}
