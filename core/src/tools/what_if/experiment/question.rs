//! Puts the question of `--vary` and `--if` into words.

use super::columns::all_settings;
use super::story::timed_clauses;
use crate::base::mask::ValueMask;
use crate::run::scenario::{ParsedScenario, Setting, Step};
use crate::tools::batch::BatchInput;
use crate::tools::what_if::sweep::Variation;

/// Returns a title such as `What if the swarm has 3, 4 or 5 managers?`, or `None` if nothing is
/// varied. `variant` is the scenario of any variant.
pub(super) fn ask(
    input: &BatchInput,
    variations: &[Variation],
    variant: &ParsedScenario,
    mask: &ValueMask,
) -> Option<String> {
    // The first value of a variation shows whether it adds steps or changes the setup.
    let first_values: Vec<Setting> = variations
        .iter()
        .filter_map(|it| it.settings().next())
        .collect();
    let mut applied_settings: Vec<Setting> = first_values
        .iter()
        .filter(|setting| applies_before_steps(setting, variant))
        .cloned()
        .collect();

    let mut clauses = Vec::new();
    for (variation, first) in variations.iter().zip(&first_values) {
        let values = alternatives(&variation.values);
        let clause = match first.as_edit(variant) {
            Some(edit) if edit.adds_steps() => {
                // The time of an event depends on the steps before it.
                let before = input
                    .parse_among(&applied_settings, &all_settings(variations))
                    .ok();
                applied_settings.push(first.clone());
                before.and_then(|before| describe_events(&before, variation, mask))
            }
            Some(edit) => Some(edit.clause(&values)),
            // A variable or a key of the scenario has no wording of its own.
            None => None,
        };
        clauses.push(clause.unwrap_or_else(|| format!("{} is {values}", variation.name)));
    }
    (!clauses.is_empty()).then(|| format!("What if {}?", clauses.join(", and ")))
}

/// Whether a setting belongs to the setup to which the steps are added. Settings of clients do not,
/// because an experiment adds its clients later.
fn applies_before_steps(setting: &Setting, variant: &ParsedScenario) -> bool {
    setting
        .as_edit(variant)
        .is_none_or(|edit| !edit.adds_steps() && !edit.needs_clients())
}

/// Lists values as in `3, 4 or 5`.
fn alternatives(values: &[String]) -> String {
    match values {
        [others @ .., last] if !others.is_empty() => format!("{} or {last}", others.join(", ")),
        _ => values.concat(),
    }
}

/// Describes the steps that each value adds to a scenario.
fn describe_events(
    before: &ParsedScenario,
    variation: &Variation,
    mask: &ValueMask,
) -> Option<String> {
    let mut stories = Vec::new();
    for setting in variation.settings() {
        let edit = setting.as_edit(before)?;
        let mut after = before.clone();
        after.set_mask(mask.clone());
        after.change_unchecked(&edit).ok()?;

        // A change keeps the order of the steps that were there.
        let mut old_steps = before.steps.iter().peekable();
        let is_new = |step: &&Step| old_steps.next_if_eq(step).is_none();
        let added: Vec<&Step> = after.steps.iter().filter(is_new).collect();

        let story = timed_clauses(&after, &added);
        stories.push(story.unwrap_or_else(|| edit.clause(&setting.value)));
    }
    Some(stories.join(", or if "))
}
