//! Chooses the causes to show for a row of the table that compares variants. They explain the row's
//! frequent bad outcomes, or else its most common outcomes.

use std::cmp::Reverse;

use super::rows::VariantRuns;
use super::{CellOutcome, FactTopic, OutcomeGap, OutcomeRow};
use crate::base::collections::StableSort as _;
use crate::state::message::{Argument, Message, experiment as message, joined};

/// A row gives at most this many causes.
const CAUSE_COUNT_MAX: usize = 4;

/// The cause of an outcome in one row of the table, with the variants that share it.
struct VariantCause<'r> {
    /// The names of the variants that have this cause. Empty if all variants have it.
    variants: Vec<String>,
    cause: &'r Message,
    /// The outcome that the cause explains, taken from the first variant that has it.
    outcome: &'r CellOutcome,
}

impl VariantCause<'_> {
    fn message(&self) -> Message {
        let mut cause = self.cause.clone();
        if self.outcome.seed.is_some() && self.outcome.is_bad {
            cause = message::in_other_run(cause);
        }
        match &self.variants[..] {
            [] => cause,
            names => message::in_variants(&separated(names), cause),
        }
    }
}

pub(super) fn of(row: &OutcomeRow, variants: &[VariantRuns<'_>]) -> Option<Message> {
    let has_bad_outcome = row
        .cells
        .iter()
        .any(|it| it.frequent_bad_outcomes().next().is_some());
    let is_placement = row.topic == FactTopic::Nodes;
    let mut all: Vec<VariantCause<'_>> = Vec::new();
    for (cell, variant) in row.cells.iter().zip(variants) {
        let usual = (!has_bad_outcome && (row.gap == OutcomeGap::Clear || is_placement))
            .then(|| cell.usual());
        for outcome in cell.frequent_bad_outcomes().chain(usual) {
            let Some(cause) = &outcome.cause else {
                continue;
            };
            match all.iter_mut().find(|it| it.cause == cause) {
                Some(known) => {
                    known.variants.push(variant.name.to_owned());
                    known.variants.dedup();
                }
                None => all.push(VariantCause {
                    variants: vec![variant.name.to_owned()],
                    cause,
                    outcome,
                }),
            }
        }
    }
    for common in all
        .iter_mut()
        .filter(|it| it.variants.len() == variants.len())
    {
        common.variants.clear();
    }
    // Drop a cause that all variants share, because it explains no difference. Keep it in a row
    // about a bad outcome or a placement.
    all.retain(|it| has_bad_outcome || is_placement || !it.variants.is_empty());
    // If the row is about requests or has no clear difference, show causes that differ only in
    // their numbers once. The cells already have the numbers.
    if row.gap < OutcomeGap::Clear || row.topic == FactTopic::Requests {
        let reason = |it: &VariantCause<'_>| {
            (
                it.outcome.value.code(),
                it.outcome.chain.as_ref().map(|it| it.reason.clone()),
                match it.cause.arg("first") {
                    Some(Argument::Message(first)) => first.code(),
                    _ => it.cause.code(),
                },
            )
        };
        let mut reported = Vec::new();
        all.retain(|it| {
            let is_new = !reported.contains(&reason(it));
            reported.push(reason(it));
            is_new
        });
    }
    if all.len() > CAUSE_COUNT_MAX {
        all.order_by_key(|it| Reverse((it.outcome.runs, it.outcome.most)));
        all.truncate(CAUSE_COUNT_MAX);
    }
    joined(all.iter().map(VariantCause::message), message::causes)
}

/// Returns the names of variants as items of a list. If a name has a comma of its own, semicolons
/// separate them.
pub(super) fn separated(names: &[String]) -> Vec<String> {
    if names.iter().any(|it| it.contains(", ")) {
        vec![names.join("; ")]
    } else {
        names.to_vec()
    }
}
