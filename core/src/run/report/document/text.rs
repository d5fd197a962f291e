//! Documents as text for terminals, wrapped at words.

use std::fmt::Write as _;

use super::{Document, DocumentPart, ListItem, Table, code_of, label_of};

/// Continuation lines of items and commands are indented by this much.
const INDENT: &str = "    ";
/// Details of items are indented by this much.
const DETAIL: &str = "      ";
/// The labels of details are padded to this width.
const LABEL_WIDTH: usize = 9;

/// Writes a document for a terminal that is `width` characters wide. The headline, if there is one,
/// comes last.
pub fn text(document: &Document, width: usize) -> String {
    let mut text = String::new();
    wrap(&mut text, &document.title, "", "", width);
    write_parts(&mut text, &mut document.written_parts(), "  ", width);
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
        // Put a blank line before each part, except right after a heading.
        if !text.ends_with(":\n") {
            text.push('\n');
        }
        match part {
            DocumentPart::Heading(heading) => {
                let _ = writeln!(text, "{heading}:");
            }
            DocumentPart::Paragraph(paragraph) => wrap(text, paragraph, "", "", width),
            DocumentPart::List(items) => items.iter().for_each(|item| list(text, item, width)),
            DocumentPart::Table(table) => text.push_str(&aligned(table, margin)),
            DocumentPart::Commands(lines) => {
                for line in lines {
                    let _ = writeln!(text, "  {line}");
                }
            }
            DocumentPart::Chart(chart) => text.push_str(&chart.text(width)),
            DocumentPart::Picture { .. } => {}
        }
    }
}

fn list(text: &mut String, item: &ListItem, width: usize) {
    let mark = match item.verdict {
        Some(verdict) => format!("  {} ", verdict.mark()),
        None => "  ".to_owned(),
    };
    wrap(text, &item.text, &mark, INDENT, width);
    for detail in &item.details {
        if let Some(code) = code_of(detail) {
            text.extend(code.lines().flat_map(|line| [DETAIL, INDENT, line, "\n"]));
        } else if let Some((label, line)) = label_of(detail) {
            let first = format!("{DETAIL}{label:<LABEL_WIDTH$} ");
            wrap(text, line, &first, &" ".repeat(first.len()), width);
        } else {
            wrap(text, detail, DETAIL, "        ", width);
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
fn wrap(text: &mut String, paragraph: &str, first: &str, next: &str, width: usize) {
    let mut indent = first;
    for line in paragraph.lines() {
        let mut column = indent.chars().count();
        text.push_str(indent);
        let mut is_first = true;
        for word in line.split_whitespace() {
            let length = word.chars().count();
            if !is_first && column + 1 + length > width {
                text.push('\n');
                text.push_str(next);
                column = next.chars().count();
            } else if !is_first {
                text.push(' ');
                column += 1;
            }
            text.push_str(word);
            column += length;
            is_first = false;
        }
        text.push('\n');
        indent = next;
    }
}

pub(crate) fn aligned(table: &Table, margin: &str) -> String {
    let titles: Vec<String> = table
        .columns
        .iter()
        .map(|(title, _)| title.clone())
        .collect();
    let all = || std::iter::once(&titles).chain(&table.rows);
    let width = |column: usize| {
        let cells = all().filter_map(|row| row.get(column));
        cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..table.columns.len()).map(width).collect();
    let mut text = String::new();
    for row in all() {
        let mut line = String::new();
        for ((cell, width), (_, is_number)) in row.iter().zip(&widths).zip(&table.columns) {
            let _ = if *is_number {
                write!(line, "  {cell:>width$}")
            } else {
                write!(line, "  {cell:<width$}")
            };
        }
        text.extend([line.replacen("  ", margin, 1).trim_end(), "\n"]);
    }
    text
}
