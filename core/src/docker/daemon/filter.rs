//! What the `--filter` flags of all lists have in common.

use crate::docker::cli::values::ListFilter;
use crate::manager::control::Refusal;
use crate::state::model::Labels;

/// Refuses the first filter whose key is not one of `valid_keys`.
pub(super) fn check_keys(filters: &[ListFilter], valid_keys: &[&str]) -> Result<(), Refusal> {
    for ListFilter { key, .. } in filters {
        if !valid_keys.contains(&key.as_str()) {
            return Err(Refusal::invalid(format!("invalid filter '{key}'")));
        }
    }
    Ok(())
}

/// Whether any filter has this key.
pub(super) fn has_key(filters: &[ListFilter], key: &str) -> bool {
    filters.iter().any(|filter| filter.key == key)
}

/// The values of the filters with this key.
pub(super) fn values<'f>(filters: &'f [ListFilter], key: &str) -> impl Iterator<Item = &'f str> {
    filters
        .iter()
        .filter(move |filter| filter.key == key)
        .map(|filter| filter.value.as_str())
}

/// Whether the filters with this key let an object pass: there are none, or one value matches.
pub(super) fn allows(filters: &[ListFilter], key: &str, matches: impl Fn(&str) -> bool) -> bool {
    !has_key(filters, key) || values(filters, key).any(matches)
}

/// Whether the labels match all filters with this key, each of them `NAME=VALUE` or `NAME`.
pub(super) fn allows_labels(filters: &[ListFilter], key: &str, labels: Option<&Labels>) -> bool {
    values(filters, key).all(|label| {
        let (name, wanted) = label.split_once('=').unwrap_or((label, ""));
        let value = labels.and_then(|labels| labels.get(name));
        value.is_some_and(|value| wanted.is_empty() || value == wanted)
    })
}

/// Whether the value of a boolean filter means true.
pub(super) fn is_true(value: &str) -> bool {
    matches!(value, "1" | "true")
}
