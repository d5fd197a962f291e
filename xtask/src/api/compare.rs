//! The rules for changes of the public API.

use std::collections::BTreeSet;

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
        let item_breaks = match current.items.get(path) {
            Some(after) => {
                let mut item_breaks = losses(path, before, after);
                item_breaks.extend(exhaustiveness_breaks(path, before, after, releases));
                item_breaks
            }
            None => vec!["is gone".to_owned()],
        };
        breaks.extend(item_breaks.iter().map(|what| format!("`{path}` {what}")));
    }
    breaks
}

/// The types that `released` lacks and that could never grow, one line each. `released` has to list
/// hidden items too.
pub(super) fn closed_types(released: &Listing, current: &Listing) -> Vec<String> {
    let mut breaks = Vec::new();
    for (path, item) in &current.items {
        // Callers cannot write a literal of a type that has no path.
        let is_new = !released.items.contains_key(path) && !path.starts_with("_::");
        if is_new && item.exhaustive.is_some() && !is_trait(item) {
            breaks.push(format!(
                "`{path}` is new: make it private or `#[non_exhaustive]`"
            ));
        }
    }
    breaks
}

/// Reports the facts and traits that an item has lost.
fn losses(path: &str, before: &Item, after: &Item) -> Vec<String> {
    // A constant of the enum's type stands in for a renamed variant, in patterns too.
    let has_alias = |fact: &str| {
        let variant = fact.strip_prefix("variant ");
        variant.is_some_and(|name| after.facts.contains(&format!("const {name}: {path}")))
    };

    let lost_facts = before
        .facts
        .difference(&after.facts)
        .filter(|fact| !has_alias(fact))
        .map(|fact| format!("no longer has `{fact}`"));
    let lost_traits = before
        .traits
        .difference(&after.traits)
        .map(|name| format!("no longer implements `{name}`"));
    lost_facts.chain(lost_traits).collect()
}

/// Reports what breaks a literal, a `match` or an `impl` that lists all members of an item.
fn exhaustiveness_breaks(
    path: &str,
    before: &Item,
    after: &Item,
    releases: &[Listing],
) -> Vec<String> {
    let Some(old_members) = &before.exhaustive else {
        return Vec::new();
    };
    let Some(new_members) = &after.exhaustive else {
        return vec!["can no longer be built or matched exhaustively".to_owned()];
    };

    // Some types grew between releases, and taking that back would break the programs of the later
    // one.
    if new_members == old_members || has_released_members(path, after, releases) {
        return Vec::new();
    }

    let mut breaks = Vec::new();
    // `losses` finds lost members by their facts. A hidden type that is listed only because a
    // signature names it has no facts, so its lost members are reported here.
    if before.is_named_by_signature() {
        for name in old_members.difference(new_members) {
            breaks.push(format!("no longer has `{name}`"));
        }
    }

    breaks.extend(growth_breaks(path, before, old_members, new_members));
    breaks
}

/// Whether some release has this item with the members that it has now. A release may list the
/// item under any of its paths.
fn has_released_members(path: &str, item: &Item, releases: &[Listing]) -> bool {
    std::iter::once(path).chain(item.other_paths()).any(|path| {
        releases
            .iter()
            .filter_map(|release| release.items.get(path))
            .any(|released| released.exhaustive == item.exhaustive)
    })
}

/// Reports the new members of a trait, or of a type that callers build or match.
fn growth_breaks(
    path: &str,
    before: &Item,
    old_members: &BTreeSet<String>,
    new_members: &BTreeSet<String>,
) -> Vec<String> {
    let is_used_by_callers =
        !before.is_hidden || before.is_named_by_signature() || BUILT_BY_CALLERS.contains(&path);

    let mut breaks = Vec::new();
    for name in new_members.difference(old_members) {
        // The fields of a new variant need no entry of their own.
        if let Some((variant, _)) = name.split_once("::")
            && !old_members.contains(variant)
        {
            continue;
        }

        if is_trait(before) {
            breaks.push(format!("requires `{name}`, which implementations lack"));
        } else if is_used_by_callers {
            breaks.push(format!("has grown, so literals and matches lack `{name}`"));
        }
    }
    breaks
}

fn is_trait(item: &Item) -> bool {
    item.facts.iter().any(|fact| fact.starts_with("trait"))
}
