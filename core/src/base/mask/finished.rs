//! Hides values in results that were made without a mask, such as stored records and the data of a
//! library's caller.
//!
//! In such a result, quoted user input cannot be distinguished from the report's own words. So the
//! program and the Python package only search it to learn whether it has to be made again with a
//! mask. The exception is a record of another version, which cannot be made again.

use std::borrow::Cow;
use std::ops::Range;

use super::ValueMask;

/// The JSON keys whose values swarmlab generates itself. They are never masked, even if they match
/// a hidden value.
const GENERATED_KEYS: [&str; 5] = ["batch", "code", "fingerprint", "job", "kind"];

type HideValues = for<'t> fn(&ValueMask, &'t str) -> Cow<'t, str>;

impl ValueMask {
    /// Returns an SVG drawing with the values hidden in its text. Attributes and styles are
    /// unchanged.
    pub fn drawing(&self, svg: &str) -> String {
        let parts = svg.split_inclusive('<').map(|part| match part.find('>') {
            Some(end) if !part.starts_with("style") => {
                let (tag, content) = part.split_at(end);
                Cow::Owned(format!("{tag}{}", self.text(content)))
            }
            _ => Cow::Borrowed(part),
        });
        parts.collect()
    }

    /// Hides the values in the strings of JSON or JSON Lines. All other bytes are unchanged, so
    /// that stored records stay valid.
    pub fn json<'t>(&self, json: &'t str) -> Cow<'t, str> {
        self.json_with(json, Self::text)
    }

    /// Masks the strings of a JSON text, except for the keys and values that swarmlab generates.
    /// A key must be followed directly by its colon, as `serde_json` writes it.
    fn json_with<'t>(&self, json: &'t str, hide: HideValues) -> Cow<'t, str> {
        if self.is_empty() {
            return json.into();
        }

        let mut shown = String::new();
        let mut unread = json;
        let mut last_key = "";
        while let Some(range) = first_string(unread) {
            let before = &unread[..range.start];
            let after = &unread[range.end..];
            let string = &unread[range];

            let is_key = after.starts_with(':');
            if is_key {
                last_key = &string[1..string.len() - 1];
            }

            let is_generated = if is_key {
                // Mask a key only if it has a dot, which marks it as a user's label key and not one
                // of swarmlab's own.
                !last_key.contains('.')
            } else {
                before.trim() == ":" && GENERATED_KEYS.contains(&last_key)
            };

            shown.push_str(before);
            if !is_generated && let Some(masked) = self.json_string(string, hide) {
                shown.push_str(&masked);
            } else {
                shown.push_str(string);
            }
            unread = after;
        }

        shown.push_str(unread);
        shown.into()
    }

    /// Whether `stored` equals `fresh`, either as it is or after masking `fresh`.
    pub(crate) fn matches(&self, fresh: &serde_json::Value, stored: &serde_json::Value) -> bool {
        let matches_masked =
            |hide: HideValues| self.json_with(&fresh.to_string(), hide) == stored.to_string();
        fresh == stored || matches_masked(Self::text) || matches_masked(Self::text_and_names)
    }

    /// Masks a JSON string literal, including its quotes. Returns `None` if the string has nothing
    /// to hide.
    fn json_string(&self, string: &str, hide: HideValues) -> Option<String> {
        let text: Cow<'_, str> = if string.contains('\\') {
            serde_json::from_str::<String>(string).ok()?.into()
        } else {
            string[1..string.len() - 1].into()
        };

        let Cow::Owned(shown) = hide(self, &text) else {
            return None;
        };
        let string = serde_json::Value::from(shown).to_string();
        Some(crate::base::escape::terminal(&string).into_owned())
    }
}

/// Returns where the first string of some JSON begins and ends, with its quotes.
fn first_string(json: &str) -> Option<Range<usize>> {
    let opening_quote = json.find('"')?;
    let content_start = opening_quote + 1;

    let mut is_escaped = false;
    let content_length = json[content_start..].bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    })?;

    let end = content_start + content_length + 1;
    Some(opening_quote..end)
}
