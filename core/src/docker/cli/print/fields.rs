//! Cell formatting that several tables share.

use crate::state::model::Labels;

/// Labels in a cell: `a=1,b=2`.
pub(super) fn label_list(labels: &Labels) -> String {
    let labels: Vec<String> = labels
        .iter()
        .map(|(key, value)| format!("{key}={value}"))
        .collect();
    labels.join(",")
}

/// The first twelve characters of an id (`formatter.TruncateID`).
pub(crate) fn short_id(id: &str) -> &str {
    id.char_indices().nth(12).map_or(id, |(at, _)| &id[..at])
}

/// Truncates a text to this many characters, the last of which is then an ellipsis
/// (`formatter.Ellipsis`).
pub(super) fn ellipsis(text: &str, width: usize) -> String {
    if text.chars().count() <= width {
        return text.to_owned();
    }
    text.chars().take(width - 1).chain(['…']).collect()
}

/// The familiar name of an image: without the default registry, and without the digest if there is
/// a tag (`reference.FamiliarString`).
pub(crate) fn familiar_image(image: &str) -> &str {
    let image = image.strip_prefix("docker.io/").unwrap_or(image);
    let image = image.strip_prefix("library/").unwrap_or(image);
    let Some((name, _digest)) = image.split_once('@') else {
        return image;
    };
    let has_tag = name.rsplit('/').next().is_some_and(|it| it.contains(':'));
    if has_tag { name } else { image }
}

/// A memory size with four significant digits: `23.54GiB` (go-units `BytesSize`, `%.4g`).
pub(crate) fn binary_size(bytes: u64) -> String {
    const UNITS: [&str; 7] = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
    let mut power = 0;
    while bytes >> (10 * power) >= 1024 {
        power += 1;
    }
    let number = significant(u128::from(bytes), 1_u128 << (10 * power), 4);
    format!("{number}{}", UNITS[power])
}

/// `numerator / denominator` with this many significant digits, without trailing zeros. Meant for
/// quotients below ten thousand.
pub(super) fn significant(numerator: u128, denominator: u128, digits: usize) -> String {
    let whole_digits = (numerator / denominator)
        .checked_ilog10()
        .map_or(1, |log| log as usize + 1);
    let decimals = digits.saturating_sub(whole_digits);
    let scale = 10_u128.pow(u32::try_from(decimals).expect("a few digits"));

    // Rounds half to even, as C and Go do.
    let scaled = numerator * scale;
    let mut quotient = scaled / denominator;
    let remainder = scaled % denominator;
    if remainder * 2 > denominator || (remainder * 2 == denominator && quotient % 2 == 1) {
        quotient += 1;
    }

    let whole = quotient / scale;
    let fraction = format!("{:0decimals$}", quotient % scale);
    match fraction.trim_end_matches('0') {
        "" => whole.to_string(),
        fraction => format!("{whole}.{fraction}"),
    }
}
