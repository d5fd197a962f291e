//! Chooses the causes to show for a row of the table that compares variants. They explain the row's
//! frequent bad outcomes, or else its most common outcomes.

use std::cmp::Reverse;

use super::cell::CellOutcome;
use super::row::{OutcomeRow, VariantRuns};
use super::sample::OutcomeGap;
use crate::base::collections::StableSort as _;
use crate::run::scenario::FactTopic;
use crate::state::message::{Message, experiment as message, joined};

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

/// Returns the causes of a row as one message, each with the variants that have it.
pub(super) fn for_row(row: &OutcomeRow, variants: &[VariantRuns<'_>]) -> Option<Message> {
    let mut causes = relevant_causes(row, variants);
    if row.gap < OutcomeGap::Clear || row.topic == FactTopic::Requests {
        drop_similar_causes(&mut causes);
    }
    if causes.len() > CAUSE_COUNT_MAX {
        causes.order_by_key(|it| Reverse((it.outcome.runs, it.outcome.most)));
        causes.truncate(CAUSE_COUNT_MAX);
    }
    joined(causes.iter().map(VariantCause::message), message::causes)
}

/// Returns the causes of a row's frequent bad outcomes. A row without any gets the causes of its
/// usual outcomes, if these differ clearly or are placements.
fn relevant_causes<'r>(row: &'r OutcomeRow, variants: &[VariantRuns<'_>]) -> Vec<VariantCause<'r>> {
    let has_bad_outcome = row
        .cells
        .iter()
        .any(|cell| cell.frequent_bad_outcomes().next().is_some());
    let is_placement = row.topic == FactTopic::Nodes;

    let mut causes = Vec::new();
    for (cell, variant) in row.cells.iter().zip(variants) {
        if has_bad_outcome {
            for outcome in cell.frequent_bad_outcomes() {
                add_cause(&mut causes, outcome, variant.name);
            }
        } else if row.gap == OutcomeGap::Clear || is_placement {
            add_cause(&mut causes, cell.usual(), variant.name);
        }
    }

    // Drop a cause that all variants share, because it explains no difference. Keep it in a row
    // about a bad outcome or a placement, without the variants' names.
    for cause in &mut causes {
        if cause.variants.len() == variants.len() {
            cause.variants.clear();
        }
    }
    causes.retain(|cause| has_bad_outcome || is_placement || !cause.variants.is_empty());
    causes
}

/// Notes that a variant has the cause of `outcome`, if that is known.
fn add_cause<'r>(causes: &mut Vec<VariantCause<'r>>, outcome: &'r CellOutcome, variant: &str) {
    let Some(cause) = &outcome.cause else {
        return;
    };

    match causes.iter_mut().find(|it| it.cause == cause) {
        Some(shared) => {
            shared.variants.push(variant.to_owned());
            shared.variants.dedup();
        }
        None => causes.push(VariantCause {
            variants: vec![variant.to_owned()],
            cause,
            outcome,
        }),
    }
}

/// Keeps the first of the causes that differ only in their numbers, which the cells already have.
fn drop_similar_causes(causes: &mut Vec<VariantCause<'_>>) {
    let mut seen = Vec::new();
    causes.retain(|VariantCause { cause, outcome, .. }| {
        let chain_reason = outcome.chain.as_ref().map(|chain| chain.reason.clone());
        let key = (
            outcome.value.phrasing(),
            chain_reason,
            cause.opening_phrasing(),
        );
        let is_new = !seen.contains(&key);
        seen.push(key);
        is_new
    });
}

/// Returns the names of variants as items of a list. If a name has a comma of its own, semicolons
/// separate them.
pub(crate) fn separated(names: &[String]) -> Vec<String> {
    if names.iter().any(|it| it.contains(", ")) {
        vec![names.join("; ")]
    } else {
        names.to_vec()
    }
}
