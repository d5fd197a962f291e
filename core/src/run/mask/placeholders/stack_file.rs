//! Replaces the credentials that a stack file has literally, and leaves the rest of its text alone.

use std::ops::Range;

use super::places;
use super::table::PlaceholderTable;
use super::uses::StackField;
use crate::base::collections::{BTreeMap, FlatMap, StableSort as _};
use crate::base::credentials;
use crate::docker::compose::{LiteralText, ScalarsOfFile, StackText};
use crate::run::mask::stack::is_visible;

/// The sections of which a stack file or its override has at least one.
const SECTIONS: [&str; 5] = ["services", "configs", "networks", "secrets", "volumes"];

pub(super) fn is_stack_file(content: &str) -> bool {
    read(content).is_some()
}

fn read(content: &str) -> Option<ScalarsOfFile> {
    let file = ScalarsOfFile::read(content)?;
    let is_in_section =
        |text: &StackText| text.path.len() > 1 && SECTIONS.contains(&&*text.path[0]);
    file.texts.iter().any(is_in_section).then_some(file)
}

/// Returns a stack file with placeholders for its credentials, or `None` if it is no stack file.
pub(super) fn hide_credentials(
    file_name: &str,
    content: &str,
    table: &mut PlaceholderTable,
) -> Option<String> {
    let file = read(content)?;
    let literals: Vec<LiteralText> = file.texts.iter().map(StackText::literal).collect();
    let literal_texts: Vec<String> = literals.iter().map(|it| it.text.clone()).collect();
    let places = credential_places(&file.texts, &literal_texts);

    // Aliases let several keys share a scalar, and one of them may show that it is a credential.
    let mut scalars: BTreeMap<usize, ScalarEdit<'_>> = BTreeMap::new();
    for ((text, literal), places) in file.texts.iter().zip(&literals).zip(places) {
        let edit = scalars.entry(text.source.start).or_insert(ScalarEdit {
            text,
            parts: Vec::new(),
        });
        for (name, place) in named_places(text, literal, places) {
            edit.add(literal, place, &mut |value| {
                table.hide_credential(&name, value)
            });
        }
    }

    let mut edited = String::new();
    let mut from = 0;
    for edit in scalars
        .into_values()
        .filter(|it| !it.text.source.is_empty())
    {
        let source = edit.text.source.clone();
        edited += &hide_in_comments(file_name, file.source.get(from..source.start)?, table);
        edited += &edit.applied_to(&file.source[source.clone()]);
        from = source.end;
    }
    edited += &hide_in_comments(file_name, &file.source[from..], table);

    // A file without credentials keeps its encoding.
    Some(if edited == file.source {
        content.to_owned()
    } else {
        edited
    })
}

/// Returns the credentials of a scalar, each with the name that its owner knows it by. The default
/// of a variable such as `${TOKEN:-VALUE}` is one wherever it stands.
fn named_places(
    text: &StackText,
    literal: &LiteralText,
    places: Vec<Range<usize>>,
) -> Vec<(String, Range<usize>)> {
    let name = match (StackField::of(text), text.path.as_slice()) {
        (StackField::Command, [_, service, ..]) => format!("the command of {service}"),
        _ => text.setting(&literal.text).0.to_owned(),
    };
    let mut named: Vec<_> = places.into_iter().map(|it| (name.clone(), it)).collect();

    if !is_name(text) {
        for default in &literal.defaults {
            if credentials::is_named_password(&default.name, &literal.text[default.range.clone()]) {
                named.push((default.name.clone(), default.range.clone()));
            }
        }
    }
    named
}

/// Whether docker takes a scalar for an image, a number, a path or the name of an object.
fn is_name(text: &StackText) -> bool {
    text.path.is_empty() || is_visible(&text.path) || StackField::of(text) == StackField::Path
}

/// Finds the credentials in the scalars of stack files. `forms` has the text of each to search.
pub(super) fn credential_places(texts: &[StackText], forms: &[String]) -> Vec<Vec<Range<usize>>> {
    // An option may be in the entrypoint of a service, and its value in the command.
    let mut entrypoints: FlatMap<&[String], Vec<String>> = FlatMap::new();
    for (text, form) in texts.iter().zip(forms) {
        if let Some((key, service)) = text.path.split_last()
            && key == "entrypoint"
        {
            entrypoints.entry(service).or_default().push(form.clone());
        }
    }

    let mut places = Vec::new();
    for list in texts.chunk_by(|a, b| a.list.is_some() && a.list == b.list) {
        let first = &list[0];
        let forms = &forms[places.len()..][..list.len()];
        if StackField::of(first) != StackField::Command {
            places.extend(
                list.iter()
                    .zip(forms)
                    .map(|(text, form)| in_scalar(text, form)),
            );
        } else if first.list.is_none() {
            places.push(places::in_text(&forms[0]));
        } else {
            let entrypoint = match first.path.split_last() {
                Some((key, service)) if key == "command" => entrypoints.get(service),
                _ => None,
            };
            let entrypoint = entrypoint.map_or(&[][..], Vec::as_slice);
            let of_words = places::in_words(&[entrypoint, forms].concat());
            places.extend(of_words.into_iter().skip(entrypoint.len()));
        }
    }
    places
}

fn in_scalar(text: &StackText, form: &str) -> Vec<Range<usize>> {
    if is_name(text) {
        return Vec::new();
    }

    let (name, value) = text.setting(form);
    let start = form.len() - value.len();
    let places = places::in_setting(name, value).into_iter();
    places.map(|it| start + it.start..start + it.end).collect()
}

/// Replaces the credentials in the comments between two scalars.
fn hide_in_comments(file_name: &str, between: &str, table: &mut PlaceholderTable) -> String {
    let mut edited = String::new();
    for line in between.split_inclusive('\n') {
        let (before, comment) = line.split_at(line.find('#').unwrap_or(line.len()));
        edited += before;
        edited += &table.hide_places(file_name, comment, &places::in_text(comment));
    }
    edited
}

/// The changes to one scalar.
struct ScalarEdit<'t> {
    text: &'t StackText,
    /// The parts of the scalar as it is written, each with its placeholder.
    parts: Vec<(Range<usize>, String)>,
}

impl ScalarEdit<'_> {
    /// Replaces what a credential has of the literal text. Its variables stay.
    fn add(
        &mut self,
        literal: &LiteralText,
        place: Range<usize>,
        hide: &mut dyn FnMut(&str) -> String,
    ) {
        for (index, piece) in literal.pieces_within(&place).enumerate() {
            let value = &literal.text[piece.in_literal.clone()];
            // In `password=${PASSWORD},vers=3`, the next option begins after the variable.
            let follows_variable = index > 0 || piece.in_literal.start > place.start;
            let is_next_option = follows_variable && value.starts_with([',', ';', '&', ' ']);
            let is_taken = self.parts.iter().any(|(other, _)| {
                other.start < piece.in_written.end && piece.in_written.start < other.end
            });
            if is_next_option || is_taken || !value.contains(char::is_alphanumeric) {
                continue;
            }

            let placeholder = hide(value);
            if placeholder != value {
                self.parts.push((piece.in_written, placeholder));
            }
        }
    }

    /// Returns the new text of the scalar, which has `source` in its file.
    fn applied_to(mut self, source: &str) -> String {
        self.parts.order_by_key(|(range, _)| range.start);
        let written = &self.text.written;

        let in_source = |range: &Range<usize>| same_place(written, range, source);
        let places: Option<Vec<_>> = self
            .parts
            .iter()
            .map(|(range, _)| in_source(range))
            .collect();
        let placeholders = self.parts.iter().map(|(_, placeholder)| placeholder);
        if let Some(places) = places.filter(|it| it.is_sorted_by(|a, b| a.end <= b.start)) {
            return replaced(source, places.into_iter().zip(placeholders));
        }

        // With escapes or folded lines, the scalar is written anew after its anchor.
        let ranges = self.parts.iter().map(|(range, _)| range.clone());
        let quoted = serde_json::Value::from(replaced(written, ranges.zip(placeholders)));
        let anchor = source.split_inclusive(char::is_whitespace).next();
        let anchor = anchor.filter(|it| it.starts_with('&')).unwrap_or_default();
        format!("{anchor}{quoted}{}", &source[source.trim_end().len()..])
    }
}

/// Finds a part of a scalar's value in its source, if both have that part equally often.
fn same_place(value: &str, part: &Range<usize>, source: &str) -> Option<Range<usize>> {
    let needle = &value[part.clone()];
    if value.matches(needle).count() != source.matches(needle).count() {
        return None;
    }

    let index = value
        .match_indices(needle)
        .position(|(start, _)| start == part.start)?;
    let (start, _) = source.match_indices(needle).nth(index)?;
    Some(start..start + needle.len())
}

fn replaced<'p>(text: &str, parts: impl Iterator<Item = (Range<usize>, &'p String)>) -> String {
    let mut edited = String::new();
    let mut from = 0;
    for (range, placeholder) in parts {
        edited += &text[from..range.start];
        edited += placeholder;
        from = range.end;
    }
    edited + &text[from..]
}
