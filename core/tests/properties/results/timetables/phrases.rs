//! Reads the sentences of a report as a person would: by their words.

use swarmlab_core::internal::time::{briefly, parse_duration};

/// Returns what stands in `text` for each `{}` of `template`. Alternatives are separated by `|`.
pub(super) fn blanks<'t, const N: usize>(text: &'t str, template: &str) -> Option<[&'t str; N]> {
    template.split('|').find_map(|alternative| {
        let literals: Vec<&str> = alternative.split("{}").collect();
        let mut rest = text.strip_prefix(literals[0])?.strip_suffix(literals[N])?;

        let mut values = Vec::new();
        for literal in &literals[1..N] {
            let (value, later) = rest.split_once(literal)?;
            values.push(value);
            rest = later;
        }
        values.push(rest);
        values.try_into().ok()
    })
}

/// Splits off the end of `text` that begins with `words`.
pub(super) fn tail<'t>(text: &'t str, words: &str) -> (&'t str, Option<&'t str>) {
    match text.rsplit_once(words) {
        Some((head, tail)) => (head, Some(tail)),
        None => (text, None),
    }
}

/// Returns the names in `a, b* and 2 more`, without their stars.
pub(super) fn names(list: &str) -> Vec<&str> {
    list.split(", ")
        .flat_map(|part| part.split(" and "))
        .filter(|name| !name.ends_with(" more"))
        .map(|name| name.trim_end_matches('*'))
        .collect()
}

/// Whether something holds for both of `a and b`, or for one of `a or b`.
pub(super) fn holds_for(list: &str, holds: impl Fn(&str) -> bool) -> bool {
    if list.contains(" or ") {
        list.split(" or ").flat_map(names).any(holds)
    } else {
        names(list).into_iter().all(holds)
    }
}

fn bounds(range: &str) -> [&str; 2] {
    blanks(range, "{} to {}").unwrap_or([range; 2])
}

/// Whether a number is `3`, or within `1 to 3`.
pub(super) fn counts(range: &str, number: u64) -> bool {
    let [least, most] = bounds(range).map(|it| it.parse::<u64>().unwrap());
    (least..=most).contains(&number)
}

/// Whether a duration is `3s`, or within `1.5s to 3s`.
pub(super) fn lasts(range: &str, duration_ns: u64) -> bool {
    let [least, most] = bounds(range).map(|it| parse_duration(it).unwrap());
    (least..=most).contains(&briefly(duration_ns))
}
