//! The kinds of values that the tables name after `=`.

use std::net::Ipv4Addr;

use crate::base::time::{SECOND, parse_duration};

/// A number with up to this many digits fits into 64 bits with a sign.
const DIGIT_COUNT_MAX: usize = 18;

/// Whether a value is true, as Go's `strconv.ParseBool` reads it.
pub(crate) fn is_true(value: &str) -> bool {
    matches!(value, "1" | "t" | "T" | "true" | "True" | "TRUE")
}

/// The items of a list with commas.
pub(crate) fn items(list: Option<&str>) -> impl Iterator<Item = &str> {
    let items = list.unwrap_or_default().split(',').map(str::trim);
    items.filter(|item| !item.is_empty())
}

/// Seconds, or a duration with units.
pub(crate) fn duration_ns(value: &str) -> Option<u64> {
    match value.parse::<u64>() {
        Ok(seconds) => Some(seconds.saturating_mul(SECOND)),
        Err(_) => parse_duration(value).ok(),
    }
}

/// Whether a text is an IP address, with or without the length of a prefix.
fn is_network(text: &str) -> bool {
    let (address, bits) = text.split_once('/').unwrap_or((text, "0"));
    let Ok(bits) = bits.parse::<u32>() else {
        return false;
    };

    let is_v6 =
        address.contains("::") && address.chars().all(|c| c == ':' || c.is_ascii_hexdigit());
    if is_v6 {
        bits <= 128
    } else {
        bits <= 32 && address.parse::<Ipv4Addr>().is_ok()
    }
}

/// Whether a value is a whole number followed by one of some units, or by none.
fn is_quantity(value: &str, units: &[&str]) -> bool {
    let unit = value.trim_start_matches(|c: char| c.is_ascii_digit());
    let digit_count = value.len() - unit.len();
    (1..=DIGIT_COUNT_MAX).contains(&digit_count) && (unit.is_empty() || units.contains(&unit))
}

/// Whether a value is of one of some kinds, such as `number|auto`. A word that is no kind stands
/// for itself.
pub(super) fn is_of(kinds: &str, value: &str) -> bool {
    kinds.split('|').any(|kind| match kind {
        "" => true,
        "bool" => ["true", "True", "TRUE", "false", "False", "FALSE"].contains(&value),
        "flag" => ["on", "off"].contains(&value),
        "number" => is_quantity(value, &[]),
        "port" => value.parse::<u16>().is_ok_and(|it| it > 0),
        "numbers" => value
            .split(',')
            .all(|item| is_of("number", &item.trim().replacen('.', "", 1))),
        "names" => value.is_empty() || value.split(',').all(|it| !it.trim().is_empty()),
        "size" => is_quantity(value, &["k", "K", "m", "M"]),
        "length" => is_quantity(value, &["k", "K", "m", "M", "g", "G"]),
        "time" => is_quantity(value, &["ms", "s", "m", "h", "d"]),
        "duration" => duration_ns(value).is_some(),
        "networks" => items(Some(value)).all(is_network),
        "address" => value.rsplit_once(':').is_some_and(|(host, port)| {
            let port = port.trim_end_matches("/tcp").trim_end_matches("/udp");
            ["", "0.0.0.0", "[::]"].contains(&host) && is_of("port", port)
        }),
        word => value == word,
    })
}
