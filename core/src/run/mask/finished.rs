//! Hides values in results that were made without a mask, such as stored records and the data of a
//! library's caller.
//!
//! In such a result, quoted user input cannot be distinguished from the report's own words. So the
//! program and the Python package only search it to learn whether it has to be made again with a
//! mask. The exception is a record of another version, which cannot be made again.

use std::borrow::Cow;

use super::ValueMask;
use crate::run::scenario::ParsedScenario;

/// The JSON keys whose values swarmlab generates itself. They are never masked, even if they match
/// a hidden value.
const OWN_KEYS: [&str; 5] = ["batch", "code", "fingerprint", "job", "kind"];

type HideValues = for<'t> fn(&ValueMask, &'t str) -> Cow<'t, str>;

impl ValueMask {
    /// Returns the mask that may have been applied to the stored results of a sweep's or a check's
    /// runs.
    pub(crate) fn of_records(scenario: &ParsedScenario) -> Self {
        if scenario.mask.is_empty() {
            Self::of(scenario)
        } else {
            scenario.mask.clone()
        }
    }

    /// Returns an SVG drawing with the values hidden in its text. Attributes and styles are
    /// unchanged.
    pub fn drawing(&self, svg: &str) -> String {
        let parts = svg.split_inclusive('<').map(|part| match part.find('>') {
            Some(end) if !part.starts_with("style") => {
                let (tag, said) = part.split_at(end);
                Cow::Owned(format!("{tag}{}", self.text(said)))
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

    fn json_with<'t>(&self, json: &'t str, hide: HideValues) -> Cow<'t, str> {
        if self.is_empty() {
            return json.into();
        }
        let (mut shown, mut rest, mut key) = (String::new(), json, "");
        while let Some((start, end)) = first_string(rest) {
            let (before, string) = (&rest[..start], &rest[start..end]);
            let (inner, is_key) = (&string[1..string.len() - 1], rest[end..].starts_with(':'));
            let is_own = if is_key {
                key = inner;
                // Mask a key only if it has a dot, which marks it as a user's label key and not one
                // of swarmlab's own.
                !inner.contains('.')
            } else {
                before.trim() == ":" && OWN_KEYS.contains(&key)
            };
            let masked = (!is_own).then(|| self.json_string(string, hide)).flatten();
            shown.extend([before, masked.as_deref().unwrap_or(string)]);
            rest = &rest[end..];
        }
        (shown + rest).into()
    }

    /// Whether `stored` equals `own`, either as it is or after masking `own`.
    pub(crate) fn matches(&self, own: &serde_json::Value, stored: &serde_json::Value) -> bool {
        let is_stored =
            |hide: HideValues| self.json_with(&own.to_string(), hide) == stored.to_string();
        own == stored || is_stored(Self::text) || is_stored(Self::text_and_names)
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
fn first_string(json: &str) -> Option<(usize, usize)> {
    let start = json.find('"')?;
    let mut is_escaped = false;
    let length = json[start + 1..].bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    })?;
    Some((start, start + length + 2))
}
