//! Random ties, delays and races for the caller's own lab.

use proptest::prelude::*;

use super::shrink::{ShrunkBy, replaced, shorter};
use crate::base::rng::Stream;
use crate::tools::lab::{Choice, ChoiceValue, Lab, OpenChoice};

/// Generates entries for the [open choices of a lab](Lab::open_choices), to pass to [`Lab::choose`]. They shrink to the
/// entries that the test needs to fail.
pub fn choices(lab: &Lab) -> impl Strategy<Value = Vec<Choice>> + use<> {
    let open = lab.open_choices().unwrap_or_default();
    let known = open.clone();
    ShrunkBy {
        source: any::<u64>().prop_map(move |seed| drawn(&open, seed)),
        simpler: move |choices: &Vec<Choice>| simpler(choices, &known),
    }
}

pub(super) fn drawn(open: &[OpenChoice], seed: u64) -> Vec<Choice> {
    let mut stream = Stream::new(seed, "choices of a strategy");
    // In one of eight test cases, fix no ties or timing, which gives the run that `swarmlab run` shows.
    if stream.below(8) == 0 {
        return Vec::new();
    }
    let entries = open.iter().filter_map(|open| {
        let mut options = open.options.clone();
        stream.shuffle(&mut options);
        let is_default = !open.is_order() && stream.below(options.len() as u64 + 1) == 0;
        open.entry(&options).filter(|_| !is_default)
    });
    entries.collect()
}

/// Returns candidates for shrinking: lists with fewer entries, with shorter orders, or with an entry for one service or
/// node instead of all.
pub(super) fn simpler(choices: &[Choice], open: &[OpenChoice]) -> Vec<Vec<Choice>> {
    let mut lists = shorter(choices);
    for (at, choice) in choices.iter().enumerate() {
        if let ChoiceValue::Order(names) = &choice.is {
            for names in shorter(names).into_iter().filter(|it| !it.is_empty()) {
                let mut choice = choice.clone();
                choice.is = ChoiceValue::Order(names);
                lists.push(replaced(choices, at, choice));
            }
        }
        let narrower = open.iter().filter(|open| {
            let is_taken = |it: &Choice| it.kind == open.kind && it.of == open.of;
            choice.of.is_none() && open.kind == choice.kind && !choices.iter().any(is_taken)
        });
        for subject in narrower.filter_map(|it| it.of.as_deref()) {
            lists.push(replaced(choices, at, choice.clone().of(subject)));
        }
    }
    lists
}

/// Renames the nodes, zones and other names in the fixed ties and delays `choices`. Drops the entries that then match
/// nothing that the lab leaves to chance (`open`).
pub(super) fn renamed(
    choices: &[Choice],
    open: &[OpenChoice],
    rename: &dyn Fn(&str) -> Option<String>,
) -> Vec<Choice> {
    let entries = choices.iter().filter_map(|choice| {
        let of = match &choice.of {
            Some(subject) => Some(rename(subject)?),
            None => None,
        };
        let open = (open.iter()).find(|it| it.kind == choice.kind && it.of == of)?;
        if let ChoiceValue::Order(names) = &choice.is {
            let names: Vec<String> = names.iter().filter_map(|it| rename(it)).collect();
            return open.entry(&names);
        }
        let mut choice = choice.clone();
        choice.of = of;
        Some(choice)
    });
    entries.collect()
}
