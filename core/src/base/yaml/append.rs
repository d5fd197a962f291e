//! Appends mappings to a document that is a list, and leaves the rest of its text as it is.

use std::fmt::Write as _;

use saphyr_parser::{Event, Parser};

/// The keys of a mapping, each with its value as YAML on one line.
pub(crate) type NewItem = Vec<(&'static str, String)>;

/// How a document is written. Positions are in bytes.
enum ListLayout {
    /// With dashes, or without any content.
    Block,
    /// An empty list or a null, which has to make way for dashes.
    Placeholder(usize, usize),
    /// In brackets: the end of the last item, and the closing bracket.
    Flow(usize, usize),
}

/// The text with these items at the end of its list. None if it is something else.
pub(crate) fn append(text: &str, items: &[NewItem]) -> Option<String> {
    let line_break = if text.contains("\r\n") { "\r\n" } else { "\n" };
    Some(match layout(text)? {
        ListLayout::Block => with_dashes(text, items, line_break),
        ListLayout::Placeholder(start, end) => {
            let (before, after) = (text[..start].trim_end_matches(' '), &text[end..]);
            let is_alone = before.is_empty() || before.ends_with('\n');
            let after = after
                .strip_prefix(line_break)
                .filter(|_| is_alone)
                .unwrap_or(after);
            with_dashes(&format!("{before}{after}"), items, line_break)
        }
        ListLayout::Flow(end, close) => in_brackets(text, end, close, items, line_break),
    })
}

fn layout(text: &str) -> Option<ListLayout> {
    let byte = |index: usize| text.char_indices().nth(index).map_or(text.len(), |it| it.0);
    let (mut depth, mut open, mut last) = (0_usize, 0, None);
    for event in Parser::new_from_str(text) {
        let (event, span) = event.ok()?;
        let (start, end) = (span.start.index(), span.end.index());
        match event {
            Event::Scalar(value, ..) if depth == 0 => {
                let start = byte(start);
                let is_written = !value.is_empty() && text[start..].starts_with(&*value);
                return Some(if is_written {
                    ListLayout::Placeholder(start, start + value.len())
                } else {
                    ListLayout::Block
                });
            }
            Event::MappingStart(..) if depth == 0 => return None,
            Event::SequenceStart(..) if depth == 0 => {
                (depth, open) = (1, byte(start));
                if !text[open..].starts_with('[') {
                    return Some(ListLayout::Block);
                }
            }
            Event::SequenceEnd if depth == 1 => {
                let close = byte(start);
                return Some(match last {
                    Some(last) => ListLayout::Flow(byte(last), close),
                    None if text[open..close].contains('#') => ListLayout::Flow(open + 1, close),
                    None => ListLayout::Placeholder(open, close + 1),
                });
            }
            Event::SequenceStart(..) | Event::MappingStart(..) => depth += 1,
            // The span of a bracket includes a comment after it.
            Event::SequenceEnd | Event::MappingEnd => (depth, last) = (depth - 1, Some(start + 1)),
            Event::Scalar(..) | Event::Alias(_) => last = Some(end),
            _ => {}
        }
    }
    Some(ListLayout::Block)
}

/// The lines with their ends.
fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(['\n', '\r'])
}

fn begins_with(line: &str, word: &str) -> bool {
    let rest = line.strip_prefix(word);
    rest.is_some_and(|it| it.is_empty() || it.starts_with([' ', '\t', '\r', '\n']))
}

/// Formats items for a block list. Its first dash is its own, whereas a later one may be a part of
/// a text.
pub(crate) fn format_block_items(text: &str, items: &[NewItem], line_break: &str) -> String {
    let first = lines(text).find(|it| begins_with(it.trim_start_matches(' '), "-"));
    let indent = first
        .and_then(|it| it.split('-').next())
        .unwrap_or_default();
    let mut added = String::new();
    if !text.is_empty() && !text.ends_with(['\n', '\r']) {
        added += line_break;
    }
    for item in items {
        for (number, (key, value)) in item.iter().enumerate() {
            let dash = if number == 0 { '-' } else { ' ' };
            let _ = write!(added, "{indent}{dash} {key}: {value}{line_break}");
        }
    }
    added
}

fn with_dashes(text: &str, items: &[NewItem], line_break: &str) -> String {
    let document = lines(text).take_while(|it| !begins_with(it, "..."));
    let (document, rest) = text.split_at(document.map(str::len).sum());
    format!(
        "{document}{}{rest}",
        format_block_items(document, items, line_break)
    )
}

/// The items are written as JSON, since the file may be that.
fn in_brackets(
    text: &str,
    end: usize,
    close: usize,
    items: &[NewItem],
    line_break: &str,
) -> String {
    let (before, gap, after) = (&text[..end], &text[end..close], &text[close..]);
    let has_comma = lines(gap).any(|it| it.trim_start().starts_with(','));
    let comma = if has_comma || before.ends_with('[') {
        ""
    } else {
        ","
    };
    let pair = |(key, value): &(&str, String)| {
        let quote = if value.starts_with('"') { "" } else { "\"" };
        format!("\"{key}\": {quote}{value}{quote}")
    };
    let item = |it: &NewItem| format!("{{{}}}", it.iter().map(pair).collect::<Vec<_>>().join(", "));
    let items: Vec<String> = items.iter().map(item).collect();
    match gap
        .rfind(['\n', '\r'])
        .filter(|&at| gap[at..].trim().is_empty())
    {
        Some(at) => {
            let (gap, indent) = gap.split_at(at + 1);
            let items = items.join(&format!(",{line_break}{indent}  "));
            format!("{before}{comma}{gap}{indent}  {items}{line_break}{indent}{after}")
        }
        None => format!("{before}{comma}{gap} {}{after}", items.join(", ")),
    }
}
