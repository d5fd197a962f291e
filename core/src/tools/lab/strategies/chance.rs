//! Random ties, delays and races for the caller's own lab.

use proptest::prelude::*;

use super::shrink::{ShrunkBy, replaced, shorter};
use crate::base::rng::Stream;
use crate::tools::lab::{Choice, ChoiceKind, ChoiceValue, Lab, OpenChance, OpenChoice};

/// The seeds of entries are below this, so that they are short enough to read.
const SEED_LIMIT: u64 = 1 << 24;
/// The numbers of occurrences with which shrinking tries to replace a seed.
const OCCURRENCE_COUNTS: [u32; 5] = [1, 2, 4, 16, 64];
/// Longer lists only lose entries, since a copy of the list for each edit would take much memory.
const EDITED_LENGTH_MAX: usize = 32;

/// Generates ties, delays and races for [`Lab::choose`]. Each occurrence can go its own way, also
/// in operations that the test applies later. The entries shrink to those that the test needs to
/// fail.
///
/// A lab that sets `seed` or `ties` gets none, and its own `choices` stay.
pub fn choices(lab: &Lab) -> impl Strategy<Value = Vec<Choice>> + use<> {
    let chance = lab.open_chance().unwrap_or_default();
    let shrinking_chance = chance.clone();
    ShrunkBy {
        source: any::<u64>().prop_map(move |seed| drawn(&chance, seed)),
        simpler: move |choices: &Vec<Choice>| simpler(choices, &shrinking_chance),
    }
}

/// Draws the entries of one test case, in one of four styles.
pub(super) fn drawn(chance: &OpenChance, seed: u64) -> Vec<Choice> {
    let mut stream = Stream::new(seed, "choices of a strategy");
    let seeded = chance.seeded(stream.below(SEED_LIMIT));
    let mut constant = constant_entries(&chance.choices, &mut stream);

    match stream.below(8) {
        // This is the run that `swarmlab run` shows.
        0 => Vec::new(),
        // The same node wins every tie, which independent draws would hardly ever give.
        1 | 2 => constant,
        // Everything is drawn anew each time, as under a plain seed.
        3 | 4 => seeded,
        // Ties are drawn anew each time, beside extreme delays and rare races.
        _ => {
            constant.retain(|entry| !matches!(entry.is, ChoiceValue::Order(_)));
            [constant, seeded].concat()
        }
    }
}

/// Draws entries that hold for a whole run: orders, the ends of delays, and rare outcomes of races.
fn constant_entries(open_choices: &[OpenChoice], stream: &mut Stream) -> Vec<Choice> {
    let mut entries = Vec::new();
    for open in open_choices {
        let mut options = open.options.clone();
        stream.shuffle(&mut options);

        let is_left_open = !open.is_order() && stream.below(options.len() as u64 + 1) == 0;
        if !is_left_open {
            entries.extend(open.entry(&options));
        }
    }
    entries
}

/// Returns candidates for shrinking: lists with fewer seeds, fewer entries, or a simpler entry.
pub(super) fn simpler(choices: &[Choice], chance: &OpenChance) -> Vec<Vec<Choice>> {
    let mut lists = with_fewer_seeds(choices, chance);
    lists.extend(shorter(choices));
    if choices.len() > EDITED_LENGTH_MAX {
        return lists;
    }

    for (index, entry) in choices.iter().enumerate() {
        let replacements = [
            with_shorter_order(entry),
            with_simpler_nth(entry, chance),
            with_one_subject(entry, choices, chance),
        ];
        for replacement in replacements.into_iter().flatten() {
            lists.push(replaced(choices, index, replacement));
        }
    }
    lists
}

/// Returns lists in which seeded entries are dropped, or replaced by what they draw.
pub(super) fn with_fewer_seeds(choices: &[Choice], chance: &OpenChance) -> Vec<Vec<Choice>> {
    let (seeded, named): (Vec<Choice>, Vec<Choice>) =
        choices.iter().cloned().partition(|it| it.seed().is_some());

    let mut lists = Vec::new();
    for fewer in shorter(&seeded) {
        lists.push([named.clone(), fewer].concat());
    }

    for (index, entry) in seeded.iter().enumerate() {
        for count in OCCURRENCE_COUNTS {
            let occurrences = chance.spelled_out(entry, count);
            lists.push([&named, &occurrences, &seeded[..index], &seeded[index + 1..]].concat());
        }
    }
    lists
}

fn with_shorter_order(entry: &Choice) -> Vec<Choice> {
    let ChoiceValue::Order(names) = &entry.is else {
        return Vec::new();
    };
    shorter(names)
        .into_iter()
        .filter(|names| !names.is_empty())
        .map(|names| Choice {
            is: ChoiceValue::Order(names),
            ..entry.clone()
        })
        .collect()
}

/// Returns an entry for one occurrence as one for every time, and as one for earlier occurrences.
/// After an earlier one, the last operations may be needless.
fn with_simpler_nth(entry: &Choice, chance: &OpenChance) -> Vec<Choice> {
    let Some(nth) = entry.nth else {
        return Vec::new();
    };

    let mut entries = Vec::new();
    let may_be_constant = chance.choices.iter().any(|open| is_entry_for(entry, open));
    // No real swarm always loses the race `NewTask`; see `OpenChoice::entry`.
    if may_be_constant && entry.kind != ChoiceKind::NewTask {
        entries.push(Choice {
            nth: None,
            ..entry.clone()
        });
    }

    for earlier in [1, 2, nth / 2, nth - 1] {
        if (1..nth).contains(&earlier) {
            entries.push(entry.clone().nth(earlier));
        }
    }
    entries
}

/// Returns an entry for all services or nodes as one for each that has no entry in `choices`.
fn with_one_subject(entry: &Choice, choices: &[Choice], chance: &OpenChance) -> Vec<Choice> {
    if entry.of.is_some() {
        return Vec::new();
    }
    chance
        .choices
        .iter()
        .filter(|open| open.kind == entry.kind)
        .filter(|open| !choices.iter().any(|other| is_entry_for(other, open)))
        .filter_map(|open| Some(entry.clone().of(open.of.as_deref()?)))
        .collect()
}

fn is_entry_for(entry: &Choice, open: &OpenChoice) -> bool {
    entry.kind == open.kind && entry.of == open.of
}

/// Renames the nodes and zones in an entry. Returns `None` if it then names nothing that is open.
pub(super) fn renamed(
    entry: &Choice,
    chance: &OpenChance,
    rename: &dyn Fn(&str) -> Option<String>,
) -> Option<Choice> {
    let mut entry = entry.clone();
    if let Some(subject) = &mut entry.of {
        *subject = rename(subject)?;
    } else if entry.seed().is_some() {
        return Some(entry);
    }

    let open = chance.nameable().find(|open| is_entry_for(&entry, open))?;
    if let ChoiceValue::Order(names) = &entry.is {
        let names: Vec<String> = names.iter().filter_map(|name| rename(name)).collect();
        entry.is = open.entry(&names)?.is;
    }
    Some(entry)
}
