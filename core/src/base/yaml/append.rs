//! Appends mappings to a document that is a list, and leaves the rest of its text as it is.

use std::fmt::Write as _;
use std::ops::Range;

use saphyr_parser::{Event, Parser};

/// The keys of a mapping, each with its value as YAML on one line.
pub(crate) type NewItem = Vec<(&'static str, String)>;

/// How a document is written. Positions are in bytes.
enum ListLayout {
    /// With dashes, or without any content.
    Block,
    /// An empty list or a null, which has to make way for dashes.
    Placeholder(Range<usize>),
    /// In brackets.
    Flow {
        /// The range between the last item and the closing bracket.
        gap: Range<usize>,
    },
}

/// Returns the text with these items at the end of its list, or `None` if the text is no list.
pub(crate) fn append(text: &str, items: &[NewItem]) -> Option<String> {
    let line_break = if text.contains("\r\n") { "\r\n" } else { "\n" };
    Some(match detect_layout(text)? {
        ListLayout::Block => append_to_block_list(text, items, line_break),
        ListLayout::Placeholder(placeholder) => {
            let emptied = remove_placeholder(text, placeholder, line_break);
            append_to_block_list(&emptied, items, line_break)
        }
        ListLayout::Flow { gap } => append_to_flow_list(text, gap, items, line_break),
    })
}

/// Removes a placeholder, and its line too if that has nothing else.
fn remove_placeholder(text: &str, placeholder: Range<usize>, line_break: &str) -> String {
    let before = text[..placeholder.start].trim_end_matches(' ');
    let mut after = &text[placeholder.end..];
    let starts_line = before.is_empty() || before.ends_with('\n');
    if starts_line {
        after = after.strip_prefix(line_break).unwrap_or(after);
    }
    format!("{before}{after}")
}

/// Returns how the top-level list is written, or `None` for a mapping or invalid YAML.
fn detect_layout(text: &str) -> Option<ListLayout> {
    for event in Parser::new_from_str(text) {
        let (event, span) = event.ok()?;
        let start = byte_offset(text, span.start.index());
        match event {
            Event::Scalar(value, ..) => return Some(scalar_layout(text, start, &value)),
            Event::MappingStart(..) => return None,
            Event::SequenceStart(..) if text[start..].starts_with('[') => {
                return detect_bracket_layout(text, start);
            }
            Event::SequenceStart(..) => return Some(ListLayout::Block),
            // The start and end of the stream or the document say nothing about the layout.
            _ => {}
        }
    }

    // The text has no content.
    Some(ListLayout::Block)
}

/// The layout of a top-level list whose `[` is at byte `list_start`, or `None` for invalid YAML.
fn detect_bracket_layout(text: &str, list_start: usize) -> Option<ListLayout> {
    let mut depth = 0_usize;
    let mut last_item_end_chars = None;

    for event in Parser::new_from_str(text) {
        let (event, span) = event.ok()?;
        let start_chars = span.start.index();
        match event {
            Event::SequenceEnd if depth == 1 => {
                let close = byte_offset(text, start_chars);
                let last_item_end = last_item_end_chars.map(|end| byte_offset(text, end));
                return Some(bracket_layout(text, list_start, last_item_end, close));
            }
            Event::SequenceStart(..) | Event::MappingStart(..) => depth += 1,
            Event::SequenceEnd | Event::MappingEnd => {
                depth -= 1;
                // The span of a bracket includes a comment after it, so its end is of no use.
                last_item_end_chars = Some(start_chars + 1);
            }
            Event::Scalar(..) | Event::Alias(_) => last_item_end_chars = Some(span.end.index()),
            // The start of the stream and of the document.
            _ => {}
        }
    }
    None
}

/// The layout of a document that is one scalar: a written one such as `null`, or an implied one.
fn scalar_layout(text: &str, start: usize, value: &str) -> ListLayout {
    let is_written = !value.is_empty() && text[start..].starts_with(value);
    if is_written {
        ListLayout::Placeholder(start..start + value.len())
    } else {
        ListLayout::Block
    }
}

/// The layout of a list whose brackets are at `open` and `close`.
fn bracket_layout(
    text: &str,
    open: usize,
    last_item_end: Option<usize>,
    close: usize,
) -> ListLayout {
    match last_item_end {
        Some(end) => ListLayout::Flow { gap: end..close },
        // Replacing the empty list would lose the comment in it.
        None if text[open..close].contains('#') => ListLayout::Flow {
            gap: open + 1..close,
        },
        None => ListLayout::Placeholder(open..close + 1),
    }
}

/// Converts a position of the parser, which counts characters, to bytes.
fn byte_offset(text: &str, char_index: usize) -> usize {
    text.char_indices()
        .nth(char_index)
        .map_or(text.len(), |(offset, _)| offset)
}

/// The lines with their ends.
fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(['\n', '\r'])
}

fn starts_with_word(line: &str, word: &str) -> bool {
    line.strip_prefix(word)
        .is_some_and(|after| after.is_empty() || after.starts_with([' ', '\t', '\r', '\n']))
}

/// Formats items so that they can follow `text`, which is a block list.
pub(crate) fn format_block_items(text: &str, items: &[NewItem], line_break: &str) -> String {
    // The first dash belongs to the list, whereas a later one may be a part of a string.
    let indent = lines(text)
        .find(|line| starts_with_word(line.trim_start_matches(' '), "-"))
        .and_then(|line| line.split('-').next())
        .unwrap_or_default();

    let mut added = String::new();
    if !text.is_empty() && !text.ends_with(['\n', '\r']) {
        added += line_break;
    }
    for item in items {
        for (index, (key, value)) in item.iter().enumerate() {
            let dash = if index == 0 { '-' } else { ' ' };
            let _ = write!(added, "{indent}{dash} {key}: {value}{line_break}");
        }
    }
    added
}

fn append_to_block_list(text: &str, items: &[NewItem], line_break: &str) -> String {
    // A line with `...` ends the document.
    let document_length = lines(text)
        .take_while(|line| !starts_with_word(line, "..."))
        .map(str::len)
        .sum();
    let (document, trailer) = text.split_at(document_length);
    let added = format_block_items(document, items, line_break);
    format!("{document}{added}{trailer}")
}

/// Adds items after `gap`, the range between the last item and the closing bracket.
fn append_to_flow_list(
    text: &str,
    gap: Range<usize>,
    items: &[NewItem],
    line_break: &str,
) -> String {
    let before = &text[..gap.start];
    let after = &text[gap.end..];
    let gap = &text[gap];

    let has_comma = lines(gap).any(|line| line.trim_start().starts_with(','));
    let is_empty = before.ends_with('[');
    let comma = if has_comma || is_empty { "" } else { "," };
    let items: Vec<String> = items.iter().map(format_flow_item).collect();

    // If the closing bracket starts a line, each item gets a line too.
    if let Some(last_break) = gap.rfind(['\n', '\r'])
        && gap[last_break..].trim().is_empty()
    {
        let (gap, indent) = gap.split_at(last_break + 1);
        let items = items.join(&format!(",{line_break}{indent}  "));
        format!("{before}{comma}{gap}{indent}  {items}{line_break}{indent}{after}")
    } else {
        format!("{before}{comma}{gap} {}{after}", items.join(", "))
    }
}

/// Formats an item as JSON, since a file with brackets may be that.
fn format_flow_item(item: &NewItem) -> String {
    let members: Vec<String> = item
        .iter()
        .map(|(key, value)| {
            let quote = if value.starts_with('"') { "" } else { "\"" };
            format!("\"{key}\": {quote}{value}{quote}")
        })
        .collect();
    format!("{{{}}}", members.join(", "))
}
