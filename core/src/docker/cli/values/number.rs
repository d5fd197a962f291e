//! Number parsing like Go's `strconv`, with its error messages.

use crate::base::time;

/// Go's reason for a number that it cannot parse.
pub(super) const SYNTAX: &str = "invalid syntax";
/// Go's reason for a number that is too large for its type.
pub(super) const RANGE: &str = "value out of range";
/// Go's base 0: a prefix (`0x`, `0o`, `0b`, `0`) chooses the base, and `_` may separate digits.
pub(super) const BASE_FROM_PREFIX: u32 = 0;

/// `strconv.ParseBool`.
pub(super) fn parse_bool(text: &str) -> Result<bool, String> {
    match text {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Ok(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Ok(false),
        _ => Err(failure("ParseBool", text, SYNTAX)),
    }
}

/// `strconv.ParseUint(text, base, 64)`. In base 0 a prefix (`0x`, `0o`, `0b`, `0`) chooses the
/// base, and `_` may separate digits.
pub(crate) fn parse_uint(text: &str, base: u32) -> Result<u64, String> {
    parse_unsigned(text, base, u64::MAX).map_err(|reason| failure("ParseUint", text, reason))
}

/// `strconv.ParseInt(text, base, 64)`.
pub(super) fn parse_int(text: &str, base: u32) -> Result<i64, String> {
    let (negative, digits) = match text.strip_prefix('-') {
        Some(digits) => (true, digits),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    };
    let limit = if negative { i64::MIN } else { i64::MAX }.unsigned_abs();
    let size =
        parse_unsigned(digits, base, limit).map_err(|reason| failure("ParseInt", text, reason))?;
    let size = i128::from(size);
    Ok(i64::try_from(if negative { -size } else { size }).expect("within the limit"))
}

/// `time.ParseDuration`, in nanoseconds.
pub(super) fn parse_signed_duration(text: &str) -> Result<i64, String> {
    let (sign, size) = match text.strip_prefix('-') {
        Some(size) => (-1, size),
        None => (1, text),
    };
    // The error quotes the text with its sign.
    let nanos = time::parse_duration(size).map_err(|error| {
        error
            .message
            .replace(&format!("{size:?}"), &format!("{text:?}"))
    })?;
    let nanos = i64::try_from(nanos).map_err(|_| format!("time: invalid duration {text:?}"))?;
    Ok(sign * nanos)
}

/// Parses an unsigned number of at most `limit`. The error is only the reason.
pub(super) fn parse_unsigned(text: &str, base: u32, limit: u64) -> Result<u64, &'static str> {
    if base != BASE_FROM_PREFIX {
        return parse_digits(text, base, limit);
    }

    // An underscore must stand between digits, or between the prefix and a digit.
    if text.starts_with('_') || text.ends_with('_') || text.contains("__") {
        return Err(SYNTAX);
    }
    let (base, digits) = split_base_prefix(text);
    parse_digits(&digits.replace('_', ""), base, limit)
}

/// Parses a number that has only digits. An invalid digit is reported even after an overflow.
fn parse_digits(digits: &str, base: u32, limit: u64) -> Result<u64, &'static str> {
    if digits.is_empty() || !digits.chars().all(|c| c.is_digit(base)) {
        return Err(SYNTAX);
    }
    match u64::from_str_radix(digits, base) {
        Ok(value) if value <= limit => Ok(value),
        _ => Err(RANGE),
    }
}

/// Returns the base that the prefix of a number chooses, and the digits after the prefix.
fn split_base_prefix(text: &str) -> (u32, &str) {
    match text.as_bytes() {
        [b'0', b'x' | b'X', ..] => (16, &text[2..]),
        [b'0', b'o' | b'O', ..] => (8, &text[2..]),
        [b'0', b'b' | b'B', ..] => (2, &text[2..]),
        [b'0', _, ..] => (8, &text[1..]),
        _ => (10, text),
    }
}

/// `strconv.ParseFloat(text, 32)` for decimals; infinities and NaN are rejected.
pub(super) fn parse_ratio(text: &str) -> Result<f32, String> {
    let plain = !text.is_empty()
        && text
            .bytes()
            .all(|b| b.is_ascii_digit() || matches!(b, b'.' | b'-' | b'+' | b'e' | b'E'));
    if !plain {
        return Err(failure("ParseFloat", text, SYNTAX));
    }

    match text.parse::<f32>() {
        Ok(value) if value.is_finite() => Ok(value),
        Ok(_) => Err(failure("ParseFloat", text, RANGE)),
        Err(_) => Err(failure("ParseFloat", text, SYNTAX)),
    }
}

/// The text of a `strconv.NumError`.
pub(super) fn failure(function: &str, text: &str, reason: &str) -> String {
    format!("strconv.{function}: parsing {text:?}: {reason}")
}
