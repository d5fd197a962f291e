//! The kinds of values that the tables name after `=`.

use std::net::Ipv4Addr;

use crate::base::time::{SECOND, parse_duration};

/// As Go's `strconv.ParseBool` reads it.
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
    let seconds = value.parse::<u64>().ok();
    (seconds.map(|it| it.saturating_mul(SECOND))).or_else(|| parse_duration(value).ok())
}

fn is_network(text: &str) -> bool {
    let (address, bits) = text.split_once('/').unwrap_or((text, "0"));
    let is_v6 = address.contains("::")
        && address
            .chars()
            .all(|it| it == ':' || it.is_ascii_hexdigit());
    bits.parse::<u32>()
        .is_ok_and(|bits| is_v6 && bits <= 128 || bits <= 32 && address.parse::<Ipv4Addr>().is_ok())
}

/// Whether a value is of one of some kinds, such as `number|auto`. A word that is no kind stands
/// for itself.
pub(super) fn is_of(kinds: &str, value: &str) -> bool {
    let unit = value.trim_start_matches(|it: char| it.is_ascii_digit());
    let has_unit = |units: &str| {
        (1..19).contains(&(value.len() - unit.len())) && units.split(',').any(|it| it == unit)
    };
    kinds.split('|').any(|kind| match kind {
        "" => true,
        "bool" => ["true", "True", "TRUE", "false", "False", "FALSE"].contains(&value),
        "flag" => ["on", "off"].contains(&value),
        "number" => has_unit(""),
        "port" => value.parse::<u16>().is_ok_and(|it| it > 0),
        "numbers" => value
            .split(',')
            .all(|it| is_of("number", &it.trim().replacen('.', "", 1))),
        "names" => value.is_empty() || value.split(',').all(|it| !it.trim().is_empty()),
        "size" => has_unit(",k,K,m,M"),
        "length" => has_unit(",k,K,m,M,g,G"),
        "time" => has_unit(",ms,s,m,h,d"),
        "duration" => duration_ns(value).is_some(),
        "networks" => items(Some(value)).all(is_network),
        "address" => value.rsplit_once(':').is_some_and(|(host, port)| {
            let port = port.trim_end_matches("/tcp").trim_end_matches("/udp");
            ["", "0.0.0.0", "[::]"].contains(&host) && is_of("port", port)
        }),
        word => value == word,
    })
}
