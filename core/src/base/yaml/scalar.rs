//! The types of plain scalars, by the core schema of YAML 1.2.

use super::tree::{NodeRef, YamlKind};

/// How a scalar is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ScalarStyle {
    /// `text`
    #[default]
    Plain,
    /// `'text'`
    SingleQuoted,
    /// `"text"`
    DoubleQuoted,
    /// `|` with indented lines.
    Literal,
    /// `>` with indented lines that are joined.
    Folded,
}

/// A typed scalar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scalar<'a> {
    Null,
    Bool(bool),
    /// A non-negative integer.
    Unsigned(u64),
    /// A negative integer.
    Signed(i64),
    /// A number that is not an integer or too large, as written.
    Other(&'a str),
    Text(&'a str),
}

impl<'a> Scalar<'a> {
    pub(super) fn plain(text: &'a str) -> Self {
        match text {
            "" | "~" | "null" | "Null" | "NULL" => Self::Null,
            "true" | "True" | "TRUE" => Self::Bool(true),
            "false" | "False" | "FALSE" => Self::Bool(false),
            _ => Self::number(text),
        }
    }

    /// Classifies a scalar that may be a number. `text` must not be empty.
    fn number(text: &'a str) -> Self {
        let (is_negative, body) = match text.as_bytes()[0] {
            b'-' => (true, &text[1..]),
            b'+' => (false, &text[1..]),
            _ => (false, text),
        };

        let magnitude = if let Some(digits) = body.strip_prefix("0x") {
            parse_digits(digits, 16)
        } else if let Some(digits) = body.strip_prefix("0o") {
            parse_digits(digits, 8)
        } else if body.starts_with('0') && body.len() > 1 && !body.starts_with("0.") {
            // `010` is 8 or 10, depending on the parser, and usually an identifier: treat it as
            // text.
            return Self::Text(text);
        } else {
            parse_digits(body, 10)
        };

        match (magnitude, is_negative) {
            (Some(number), false) => Self::Unsigned(number),
            (Some(0), true) => Self::Unsigned(0),
            (Some(number), true) => match 0i64.checked_sub_unsigned(number) {
                Some(number) => Self::Signed(number),
                None => Self::Other(text),
            },
            (None, _) if is_decimal(body) => Self::Other(text),
            (None, _) => Self::Text(text),
        }
    }
}

fn parse_digits(digits: &str, radix: u32) -> Option<u64> {
    // `from_str_radix` would accept a second sign.
    if !digits.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return None;
    }
    u64::from_str_radix(digits, radix).ok()
}

/// `[0-9]*(\.[0-9]*)?([eE][-+]?[0-9]+)?` with at least one digit.
fn is_decimal(body: &str) -> bool {
    let (mantissa, exponent) = match body.find(['e', 'E']) {
        Some(at) => (&body[..at], Some(&body[at + 1..])),
        None => (body, None),
    };
    let digits_only = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let is_exponent_valid = exponent.is_none_or(|text| {
        let text = text.strip_prefix(['-', '+']).unwrap_or(text);
        !text.is_empty() && digits_only(text)
    });

    digits_only(whole)
        && digits_only(fraction)
        && !(whole.is_empty() && fraction.is_empty())
        && is_exponent_valid
}

impl<'a> NodeRef<'a> {
    /// The typed scalar; none for lists and mappings.
    pub(super) fn scalar(self) -> Option<Scalar<'a>> {
        match &self.node().kind {
            YamlKind::Scalar {
                value,
                style: ScalarStyle::Plain,
                is_text: false,
            } => Some(Scalar::plain(value)),
            YamlKind::Scalar { value, .. } => Some(Scalar::Text(value)),
            _ => None,
        }
    }

    /// Whether the value is missing or `null`.
    pub(crate) fn is_null(self) -> bool {
        self.scalar() == Some(Scalar::Null)
    }

    /// Describes the node for messages such as "found ...".
    pub(super) fn describe(self) -> String {
        match &self.node().kind {
            YamlKind::List(_) => "a list".to_owned(),
            YamlKind::Map(_) => "a mapping".to_owned(),
            YamlKind::Scalar { value, .. } => match self.scalar() {
                Some(Scalar::Null) => "nothing".to_owned(),
                Some(Scalar::Bool(_)) => format!("`{value}`"),
                Some(Scalar::Text(text)) => format!("the text `{}`", shorten(text)),
                _ => format!("the number {}", shorten(value)),
            },
        }
    }
}

/// The first line of a text, shortened to 40 characters.
pub(super) fn shorten(text: &str) -> String {
    const LENGTH_MAX: usize = 40;
    let line = text.lines().next().unwrap_or("");
    let mut short: String = line.chars().take(LENGTH_MAX).collect();
    if short.len() < text.trim_end().len() {
        short.push_str("...");
    }
    short
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_scalars_are_those_of_yaml_1_2() {
        use Scalar::{Bool, Null, Other, Signed, Text, Unsigned};
        for (text, want) in [
            ("", Null),
            ("~", Null),
            ("no", Text("no")),
            ("on", Text("on")),
            ("true", Bool(true)),
            ("12", Unsigned(12)),
            ("+12", Unsigned(12)),
            ("-12", Signed(-12)),
            ("-0", Unsigned(0)),
            ("010", Text("010")),
            ("0o10", Unsigned(8)),
            ("0x1F", Unsigned(31)),
            ("1.5", Other("1.5")),
            (".5", Other(".5")),
            ("0.5", Other("0.5")),
            ("1e3", Other("1e3")),
            ("18446744073709551616", Other("18446744073709551616")),
            ("1_000", Text("1_000")),
            ("--1", Text("--1")),
            ("-", Text("-")),
            (".", Text(".")),
            ("12:30", Text("12:30")),
            ("1.2.3", Text("1.2.3")),
        ] {
            assert_eq!(Scalar::plain(text), want, "{text}");
        }
    }
}
