//! Amounts of memory: a decimal with a unit in powers of 1024 (`docker/go-units size.go`
//! RAMInBytes).

use super::number::{RANGE, SYNTAX, failure};
use super::rational::Rational;

/// Parses an amount of bytes; fractions of a byte are dropped.
pub(super) fn parse(text: &str) -> Result<i64, String> {
    let last = text
        .rfind(|c: char| c.is_ascii_digit() || c == '.' || c == ' ')
        .ok_or_else(|| format!("invalid size: '{text}'"))?;
    let suffix = text[last + 1..].to_lowercase();
    let number = text[..=last].strip_suffix(' ').unwrap_or(&text[..=last]);

    // Unlike amounts of CPU, sizes cannot be fractions such as `1/2`.
    let size = match Rational::parse(number) {
        Some(size) if !number.contains('/') => size,
        _ => return Err(failure("ParseFloat", number, SYNTAX)),
    };
    if size.numerator < 0 {
        return Err(format!("invalid size: '{text}'"));
    }

    let unit = unit_bytes(&suffix).ok_or_else(|| format!("invalid suffix: '{suffix}'"))?;
    match size.times(unit) {
        Some(bytes) => Ok(bytes.value),
        None => Err(failure("ParseFloat", number, RANGE)),
    }
}

fn unit_bytes(suffix: &str) -> Option<i64> {
    let power = match suffix {
        "" | "b" => 0,
        "k" | "kb" | "kib" => 1,
        "m" | "mb" | "mib" => 2,
        "g" | "gb" | "gib" => 3,
        "t" | "tb" | "tib" => 4,
        "p" | "pb" | "pib" => 5,
        _ => return None,
    };
    Some(1024_i64.pow(power))
}
