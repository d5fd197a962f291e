//! Replaces the credentials in command lines and scripts, and reads the lines that only bring a
//! file or variables to a machine.

use std::ops::Range;

use super::places::{is_distinctive, is_reference, is_whole_word, without_closing};
use super::table::PlaceholderTable;
use super::uses::ValueUses;
use crate::base::collections::StableSort as _;
use crate::run::mask::values::{PointedValue, written_forms};
use crate::shell::syntax::{CommandKind, Target, Word};
use crate::shell::{BuiltPipeline, Line, quoted};

/// What may stand between a credential and the word that points to it.
const AFTER_LEAD: [char; 9] = [' ', '\t', '\n', '=', ':', ',', '"', '\'', '\\'];

/// A line that writes a file, as a session has one for each file that it got from the disk.
pub(super) struct WrittenFile {
    pub(super) name: String,
    pub(super) content: String,
}

impl WrittenFile {
    /// Reads `printf %s CONTENT > NAME`.
    pub(super) fn of_line(text: &str) -> Option<Self> {
        if !text.starts_with("printf ") {
            return None;
        }
        let line = Line::from(text);
        let [item] = line.script().ok()?.items.as_slice() else {
            return None;
        };
        let [command] = &*item.commands else {
            return None;
        };

        let CommandKind::Simple { words, .. } = &command.kind else {
            return None;
        };
        let words: Vec<String> = words.iter().map(Word::literal).collect::<Option<_>>()?;
        match (words.as_slice(), command.redirections.as_slice()) {
            ([_, format, content], [redirection])
                if format == "%s"
                    && let Target::Write(name) = &redirection.target =>
            {
                Some(Self {
                    name: name.literal()?,
                    content: content.clone(),
                })
            }
            _ => None,
        }
    }

    pub(super) fn line(&self) -> String {
        let print = BuiltPipeline::typed(&["printf", "%s", &self.content]);
        print.overwriting(&self.name).line().text().to_string()
    }
}

/// A line that exports variables, as a plan has one for those of the caller's shell.
pub(super) struct ExportedVariables(pub(super) Vec<(String, String)>);

impl ExportedVariables {
    /// Reads `export NAME=VALUE ...`.
    pub(super) fn of_line(text: &str) -> Option<Self> {
        if !text.starts_with("export ") {
            return None;
        }

        let words = Line::from(text).plain_words()?;
        let variables = words.iter().skip(1).map(|word| {
            let (name, value) = word.split_once('=')?;
            Some((name.to_owned(), value.to_owned()))
        });
        variables.collect::<Option<_>>().map(Self)
    }

    pub(super) fn line(&self) -> String {
        let assignments = self.0.iter();
        let words: Vec<String> = assignments
            .map(|(name, value)| format!("{name}={}", quoted(value)))
            .collect();
        format!("export {}", words.join(" "))
    }
}

/// Returns a line, a script or any other text with placeholders for the credentials of the
/// scenario. `name` stands for those that nothing names.
pub(super) fn hide_credentials(
    name: &str,
    text: &str,
    uses: &ValueUses,
    table: &mut PlaceholderTable,
) -> String {
    let mut found: Vec<(Range<usize>, &PointedValue, &str)> = Vec::new();
    for credential in uses.credentials() {
        // A search of raw text takes closing quotes and brackets for a part of the value.
        let value = if credential.is_exact {
            &credential.value
        } else {
            without_closing(&credential.value)
        };
        let first_run = value
            .split(|it: char| !it.is_alphanumeric())
            .find(|it| !it.is_empty());
        if is_reference(value) || !first_run.is_some_and(|it| text.contains(it)) {
            continue;
        }

        for form in written_forms(value) {
            let places = text.match_indices(&form).map(|(at, _)| at..at + form.len());
            let places = places.filter(|it| stands_as_credential(text, it, credential, uses));
            found.extend(places.map(|place| (place, credential, value)));
        }
    }
    found.order_by_key(|(place, ..)| (place.start, std::cmp::Reverse(place.end)));

    let mut edited = String::new();
    let mut from = 0;
    for (place, credential, value) in found {
        if place.start < from {
            continue;
        }
        let placeholder = table.hide_credential(credential.name.as_deref().unwrap_or(name), value);
        if placeholder != value {
            edited += &text[from..place.start];
            edited += &placeholder;
            from = place.end;
        }
    }
    edited + &text[from..]
}

/// Whether a credential is meant where a text has its value.
fn stands_as_credential(
    text: &str,
    place: &Range<usize>,
    credential: &PointedValue,
    uses: &ValueUses,
) -> bool {
    let before = &text[..place.start];
    let value = &text[place.clone()];
    let after = &text[place.end..];

    // In the image `token-service:2`, the tag only looks like a token.
    let ends_word = |letter: char| letter.is_whitespace() || "\"'=,".contains(letter);
    let word_start = before.rsplit(ends_word).next().unwrap_or_default();
    let word_end = after.split(ends_word).next().unwrap_or_default();
    let word = [word_start, value, word_end].concat();
    if word.len() > value.len() && uses.is_name(&word) {
        return false;
    }

    let lead = credential.lead.trim_end_matches(AFTER_LEAD);
    let follows_lead = !lead.is_empty()
        && before.trim_end_matches(AFTER_LEAD).ends_with(lead)
        && !after.starts_with(char::is_alphanumeric);
    // A here-document has the content of a secret in lines of its own.
    let is_whole_line = before.ends_with('\n') && after.starts_with('\n');

    follows_lead
        || is_whole_line
        || is_distinctive(value) && !uses.is_name(value) && is_whole_word(text, place)
}
