//! A comparison as the playground shows it.

use serde::Serialize;

use super::{Comparison, Difference, Parting, PlacementDifference};
use crate::base::collections::StableSort as _;
use crate::run::report::timeline::TimelineEntry;

/// The maximum number of timeline lines that the playground shows of each run for one difference.
const LINE_COUNT_MAX: usize = 2;

/// How two runs differ, in words.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ComparisonView {
    /// Commands and faults that only one run has.
    pub done: Vec<PartLine>,
    /// The first events that differ, or that come at another moment.
    pub first: Vec<PartLine>,
    /// The first task that the scheduler places differently, and why.
    pub placement: Option<PlacementDifference>,
    /// The differences between the results.
    pub results: Vec<Difference>,
}

/// An event of one of the two runs.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PartLine {
    /// The run: `A` or `B`.
    pub part: &'static str,
    /// The event as a line of the timeline.
    pub line: TimelineEntry,
}

impl ComparisonView {
    /// The comparison as the playground shows it.
    pub fn of(comparison: Comparison) -> Self {
        let Comparison {
            done,
            shifted,
            parting,
            placement,
            results,
            ..
        } = comparison;
        let partings = shifted.into_iter().chain(parting).map(lines);
        let first = partings.min_by_key(|lines| lines.first().map(|first| first.line.at));
        Self {
            done: lines(done),
            first: first.unwrap_or_default(),
            placement,
            results,
        }
    }
}

/// The lines of both runs, ordered by time.
fn lines(parting: Parting) -> Vec<PartLine> {
    let mut lines = Vec::new();
    for (part, entries) in [("A", parting.a), ("B", parting.b)] {
        let entries = entries.into_iter().take(LINE_COUNT_MAX);
        lines.extend(entries.map(|line| PartLine { part, line }));
    }
    lines.order_by_key(|it| it.line.at);
    lines
}
