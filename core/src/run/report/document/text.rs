//! Documents as text for terminals, wrapped at words.

use std::fmt::Write as _;

use super::table::fitted;
use super::{Document, DocumentPart, ListItem, code_of};
use crate::base::text_layout::{fill_lines, width_of};

/// Continuation lines of items and commands are indented by this much.
const INDENT: &str = "    ";
/// Details of items are indented by this much.
const DETAIL: &str = "      ";
/// Continuation lines of details are indented by this much.
const DETAIL_CONTINUATION: &str = "        ";

/// Writes a document for a terminal that is `width` cells wide. The headline, if there is one,
/// comes last.
pub fn text(document: &Document, width: usize) -> String {
    let mut text = String::new();
    wrap(&mut text, &document.title, "", "", width);
    write_parts(
        &mut text,
        &mut document.parts_without_pictures(),
        "  ",
        width,
    );

    if !document.headline.is_empty() {
        text.push('\n');
        let mark = format!("{} ", document.verdict.mark());
        wrap(&mut text, &document.headline, &mark, "  ", width);
    }
    text
}

/// Appends the parts of a document to `text`. Each line of a table is indented by `margin`.
pub(crate) fn write_parts(
    text: &mut String,
    parts: &mut dyn Iterator<Item = &DocumentPart>,
    margin: &str,
    width: usize,
) {
    for part in parts {
        // A line that ends in a colon, as a heading does, stays with the part that it introduces.
        let is_introduced = text.ends_with(":\n");
        if !is_introduced {
            text.push('\n');
        }

        match part {
            DocumentPart::Heading(heading) => {
                let _ = writeln!(text, "{heading}:");
            }
            DocumentPart::Paragraph(paragraph) => wrap(text, paragraph, "", "", width),
            DocumentPart::List(items) => {
                for item in items {
                    write_item(text, item, width);
                }
            }
            DocumentPart::Table(table) => text.push_str(&fitted(table, margin, width)),
            DocumentPart::Commands(lines) => {
                for line in lines {
                    let _ = writeln!(text, "  {line}");
                }
            }
            DocumentPart::Chart(chart) => text.push_str(&chart.text(width)),
            // A terminal cannot show SVG.
            DocumentPart::Picture { .. } => {}
        }
    }
}

fn write_item(text: &mut String, item: &ListItem, width: usize) {
    let mark = match item.verdict {
        Some(verdict) => format!("  {} ", verdict.mark()),
        None => "  ".to_owned(),
    };
    wrap(text, &item.text, &mark, INDENT, width);

    for detail in &item.details {
        if let Some(code) = code_of(detail) {
            text.extend(code.lines().flat_map(|line| [DETAIL, INDENT, line, "\n"]));
        } else {
            wrap(text, detail, DETAIL, DETAIL_CONTINUATION, width);
        }
    }
}

/// Wraps a text at words, with an indent for the lines after the first.
pub fn wrapped(text: &str, indent: &str, width: usize) -> String {
    let mut lines = String::new();
    wrap(&mut lines, text, "", indent, width);
    lines.truncate(lines.trim_end().len());
    lines
}

/// Writes a paragraph, wrapped at words. Existing line breaks are kept.
fn wrap(text: &mut String, paragraph: &str, first_indent: &str, later_indent: &str, width: usize) {
    let room_after = |indent: &str| width.saturating_sub(width_of(indent));

    let mut indent = first_indent;
    for line in paragraph.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        for filled in fill_lines(&words, " ", room_after(indent), room_after(later_indent)) {
            text.extend([indent, &filled, "\n"]);
            indent = later_indent;
        }
    }
}
