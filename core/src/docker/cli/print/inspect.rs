//! The output formats of `inspect` (docker/cli `cli/command/inspect/inspector.go`).

use std::fmt;
use std::iter::Peekable;
use std::str::Chars;

use serde::de::{MapAccess, Visitor};
use serde::{Deserializer as _, Serialize, Serializer};
use serde_json::value::RawValue;

use super::InspectFormat;
use crate::base::go_template::check_size;
use crate::docker::cli::CommandOutput;

/// Prints objects. Not for `--pretty`, which differs for each kind of object.
pub(crate) fn inspect<T: Serialize>(
    objects: &[T],
    format: &InspectFormat,
) -> Result<String, CommandOutput> {
    inspect_as(objects, format, crate::base::go_template::fields::RAW)
}

/// Prints objects that templates see as Go structs of the type `type_name`.
pub(crate) fn inspect_as<T: Serialize>(
    objects: &[T],
    format: &InspectFormat,
    type_name: &str,
) -> Result<String, CommandOutput> {
    let objects: Vec<String> = objects.iter().map(json).collect();
    print(&objects, format, type_name)
}

/// An object as JSON on one line.
pub(crate) fn json<T: Serialize>(object: &T) -> String {
    serde_json::to_string(object).expect("the objects of the API are JSON")
}

/// The fields of a JSON object in their order, to which a newer API makes its changes.
#[derive(Default)]
pub(crate) struct OrderedObject(Vec<(String, Box<RawValue>)>);

impl OrderedObject {
    /// Returns the fields of an object of the API.
    pub(crate) fn of(object: &impl Serialize) -> Self {
        let text = json(object);
        let mut reader = serde_json::Deserializer::from_str(&text);
        reader.deserialize_map(Self::default()).unwrap_or_default()
    }

    /// Replaces the value of a field, or adds the field at the end.
    pub(crate) fn set(&mut self, key: &str, value: &impl Serialize) {
        let Ok(value) = RawValue::from_string(json(value)) else {
            return;
        };
        match self.0.iter_mut().find(|(other, _)| other == key) {
            Some((_, old_value)) => *old_value = value,
            None => self.0.push((key.to_owned(), value)),
        }
    }

    /// Keeps the fields whose keys pass a test.
    pub(crate) fn retain(&mut self, is_kept: impl Fn(&str) -> bool) {
        self.0.retain(|(key, _)| is_kept(key));
    }
}

impl<'de> Visitor<'de> for OrderedObject {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut fields: A) -> Result<Self, A::Error> {
        while let Some(field) = fields.next_entry()? {
            self.0.push(field);
        }
        Ok(self)
    }
}

impl Serialize for OrderedObject {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(key, value)| (key, value)))
    }
}

/// An object is serialised once, on one line; the other formats are made from that.
fn print(
    objects: &[String],
    format: &InspectFormat,
    type_name: &str,
) -> Result<String, CommandOutput> {
    let mut text = String::new();
    match format {
        InspectFormat::Json | InspectFormat::Pretty => {
            text = indent_json(&format!("[{}]", objects.join(",")));
            text.push('\n');
        }
        InspectFormat::JsonLine => {
            for object in objects {
                text += object;
                text.push('\n');
            }
        }
        InspectFormat::Template(template) => {
            for object in objects {
                text += &template.render_json(object, type_name)?;
                check_size(text.len())?;
                text.push('\n');
            }
        }
    }
    Ok(text)
}

/// Puts each value on a line, as Go indents JSON. The input has no blanks outside of strings.
fn indent_json(json: &str) -> String {
    let mut text = String::with_capacity(json.len() * 2);
    let mut depth = 0_usize;

    let mut letters = json.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '{' | '[' => {
                text.push(letter);
                // An empty object or array stays on one line.
                if let Some(end) = letters.next_if(|next| matches!(next, '}' | ']')) {
                    text.push(end);
                } else {
                    depth += 1;
                    start_line(&mut text, depth);
                }
            }
            '}' | ']' => {
                depth = depth.saturating_sub(1);
                start_line(&mut text, depth);
                text.push(letter);
            }
            ',' => {
                text.push(letter);
                start_line(&mut text, depth);
            }
            ':' => text.push_str(": "),
            '"' => {
                text.push(letter);
                copy_string(&mut letters, &mut text);
            }
            _ => text.push(letter),
        }
    }
    text
}

fn start_line(text: &mut String, depth: usize) {
    text.push('\n');
    text.extend(std::iter::repeat_n("    ", depth));
}

/// Copies the rest of a JSON string, including its closing quote.
fn copy_string(letters: &mut Peekable<Chars<'_>>, text: &mut String) {
    while let Some(letter) = letters.next() {
        text.push(letter);
        match letter {
            '"' => return,
            '\\' => text.extend(letters.next()),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_indented_as_serde_does_it() {
        let json = r#"[{"a":{},"b":[],"c":[1,{"d":"x\\\"{,:]"}],"e":null},{"f":-1.5}]"#;
        let value: serde_json::Value = serde_json::from_str(json).expect("JSON");
        let indent = serde_json::ser::PrettyFormatter::with_indent(b"    ");
        let mut bytes = Vec::new();
        let mut serializer = serde_json::Serializer::with_formatter(&mut bytes, indent);
        value.serialize(&mut serializer).expect("memory");
        assert_eq!(indent_json(json), String::from_utf8_lossy(&bytes));
    }
}
