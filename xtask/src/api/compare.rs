//! The rules for changes of the public API.

use super::listing::{Item, Listing};

/// Types that callers build even where they are hidden: the arguments of the entry points, and what
/// the manual and the examples write as a literal.
const BUILT_BY_CALLERS: [&str; 11] = [
    "context::Settings",
    "course::author::Draft",
    "explore::batch::Input",
    "import::Input",
    "lab::Search",
    "maintenance::Question",
    "plan::Question",
    "scenario::Step",
    "simulation::Options",
    "strategies::Plan",
    "terminal::Request",
];

/// What would break a program that was written for `released`, one line each. `releases` has the
/// listings of all releases.
pub(super) fn breaks(released: &Listing, current: &Listing, releases: &[Listing]) -> Vec<String> {
    let mut breaks = Vec::new();
    for (path, before) in &released.items {
        let found = match current.items.get(path) {
            Some(after) => changes(path, before, after, releases),
            None => vec!["is gone".to_owned()],
        };
        breaks.extend(found.iter().map(|what| format!("`{path}` {what}")));
    }
    breaks
}

/// The types that `released` lacks and that could never grow, one line each. It has to list hidden
/// items too.
pub(super) fn closed_types(released: &Listing, current: &Listing) -> Vec<String> {
    let mut breaks = Vec::new();
    for (path, item) in &current.items {
        // Callers cannot write a literal of a type that has no path.
        let is_new = !released.items.contains_key(path) && !path.starts_with("_::");
        if is_new && item.exhaustive.is_some() && !is(item, "trait") {
            breaks.push(format!(
                "`{path}` is new: make it private or `#[non_exhaustive]`"
            ));
        }
    }
    breaks
}

fn changes(path: &str, before: &Item, after: &Item, releases: &[Listing]) -> Vec<String> {
    // A constant of the enum's type stands in for a renamed variant, in patterns too.
    let has_alias = |fact: &str| {
        let variant = fact.strip_prefix("variant ");
        variant.is_some_and(|name| after.facts.contains(&format!("const {name}: {path}")))
    };
    let lost = before.facts.difference(&after.facts);
    let lost = lost.filter(|fact| !has_alias(fact));
    let mut found: Vec<String> = lost.map(|fact| format!("no longer has `{fact}`")).collect();
    let lost = before.traits.difference(&after.traits);
    found.extend(lost.map(|name| format!("no longer implements `{name}`")));

    let Some(names) = &before.exhaustive else {
        return found;
    };
    let Some(now) = &after.exhaustive else {
        found.push("can no longer be built or matched exhaustively".to_owned());
        return found;
    };
    // Some types grew between releases, and taking that back would break the programs of the later
    // one. The type may have another path there, so it is found by its members.
    let mut released = releases.iter().flat_map(|it| it.items.values());
    if now == names || released.any(|it| it.exhaustive.as_ref() == Some(now)) {
        return found;
    }

    // Other types have a fact for each member, and the loss of those is reported above.
    if before.is_named_by_signature() {
        found.extend(
            names
                .difference(now)
                .map(|name| format!("no longer has `{name}`")),
        );
    }
    for name in now.difference(names) {
        // The fields of a new variant need no entry of their own.
        if name
            .split_once("::")
            .is_some_and(|(variant, _)| !names.contains(variant))
        {
            continue;
        }

        if is(before, "trait") {
            found.push(format!("requires `{name}`, which implementations lack"));
        } else if !before.is_hidden
            || before.is_named_by_signature()
            || BUILT_BY_CALLERS.contains(&path)
        {
            found.push(format!("has grown, so literals and matches lack `{name}`"));
        }
    }
    found
}

/// Whether an item is declared with a keyword.
fn is(item: &Item, keyword: &str) -> bool {
    item.facts.iter().any(|fact| fact.starts_with(keyword))
}
