//! The scenarios that are built into the program.

/// Names and texts, sorted by name.
const SCENARIOS: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));

/// The text of an example scenario.
pub(crate) fn find(name: &str) -> Option<&'static str> {
    let index = SCENARIOS
        .binary_search_by_key(&name, |(name, _)| name)
        .ok()?;
    let (_, text) = SCENARIOS[index];
    Some(text)
}

pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    SCENARIOS.iter().map(|(name, _)| *name)
}
