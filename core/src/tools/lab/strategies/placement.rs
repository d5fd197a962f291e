//! Lets proptest draw and shrink the cases of `tools::lab::cases`.

use std::ops::RangeInclusive;

use proptest::prelude::*;
use proptest::strategy::{NewTree, ValueTree};
use proptest::test_runner::TestRunner;

use super::shrink::{CandidateSource, CandidateTree};
use crate::tools::lab::cases::{PlacementCase, PlacementCases, placements, placements_on};
use crate::tools::lab::{ClusterBuilder, Lab, ServiceBuilder};

/// A number is lowered to at most this many of the smallest values. Only seeds and slots can be
/// larger.
const LOWER_VALUES_MAX: usize = 8;

/// The numbers of a case, row by row.
type CaseRows = Vec<Vec<usize>>;

/// Generates clusters of any shape, with one or three managers and a number of workers in the given
/// range.
///
/// A node may have the labels `zone` (`a`, `b` or `c`) and `rack` (`r1` or `r2`), has 2 to 8 CPUs
/// and 2 to 16 GiB, and may be paused or drained. Zones can be uneven or missing, and managers
/// often take tasks.
pub fn any_clusters(workers: RangeInclusive<usize>) -> impl Strategy<Value = ClusterBuilder> {
    let cases = placements().workers(workers).services(0..=0);
    cases.prop_map(|case| case.cluster)
}

/// Generates a service `svc1` that fits the cluster of a lab, for [`Lab::service`].
pub fn services_on(lab: &Lab) -> impl Strategy<Value = ServiceBuilder> + use<> {
    let cases = placements_on(lab).services(1..=1);
    cases.prop_map(|mut case| case.services.swap_remove(0))
}

impl Strategy for PlacementCases {
    type Tree = Box<dyn ValueTree<Value = PlacementCase>>;
    type Value = PlacementCase;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let seed = any::<u64>().new_tree(runner)?.current();
        let rows = self.numbers(seed)?;
        Ok(Box::new(CaseTree {
            rows: CandidateTree::new(rows, RowShrinker::default()),
            cases: self.clone(),
        }))
    }
}

/// Shrinks the numbers instead of the case, because comparing cases by their `Debug` form would
/// play them.
struct CaseTree {
    rows: CandidateTree<CaseRows, RowShrinker>,
    cases: PlacementCases,
}

impl ValueTree for CaseTree {
    type Value = PlacementCase;

    fn current(&self) -> PlacementCase {
        let case = self.cases.case(&self.rows.current());
        case.expect("`new_tree` has checked the counts")
    }

    fn simplify(&mut self) -> bool {
        self.rows.simplify()
    }

    fn complicate(&mut self) -> bool {
        self.rows.complicate()
    }
}

/// A way to make the numbers of a case smaller.
#[derive(Clone, Copy)]
enum RowEdit {
    /// Sets a row to 0, which removes its node, service or operation.
    Clear { row: usize },
    /// Lowers one number.
    Lower { row: usize, column: usize },
    /// Clears a row and lowers another number by one. A case with one node fewer often needs one
    /// replica fewer too.
    ClearAndLower { row: usize },
    /// Clears a row and raises a number in another of its kind by one, so that one service can take
    /// the place of two. Shrinking still ends, because fewer rows are left.
    ClearAndRaise { row: usize },
}

/// Tries the edits in a circle, until a whole round has not made the case smaller. It goes on after
/// a success instead of starting over, because proptest limits the number of runs.
#[derive(Default)]
struct RowShrinker {
    edits: Vec<RowEdit>,
    next: usize,
    /// The number of edits since the last one that made the case smaller.
    fruitless_count: usize,
}

impl CandidateSource<CaseRows> for RowShrinker {
    fn offer(&mut self, best: &CaseRows, is_new: bool) -> Option<Vec<CaseRows>> {
        if self.edits.is_empty() {
            self.edits = RowEdit::all_for(best);
        }

        self.fruitless_count = if is_new { 0 } else { self.fruitless_count + 1 };
        if self.fruitless_count >= self.edits.len() {
            return None;
        }

        let edit = self.edits[self.next];
        self.next = (self.next + 1) % self.edits.len();
        Some(edit.candidates(best))
    }
}

impl RowEdit {
    /// Returns every edit of a case, in the order in which they are tried.
    fn all_for(rows: &CaseRows) -> Vec<Self> {
        let last_to_first = || (0..rows.len()).rev();
        last_to_first()
            .map(|row| Self::Clear { row })
            .chain(cells(rows).map(|(row, column)| Self::Lower { row, column }))
            .chain(last_to_first().map(|row| Self::ClearAndLower { row }))
            .chain(last_to_first().map(|row| Self::ClearAndRaise { row }))
            .collect()
    }

    fn candidates(self, best: &CaseRows) -> Vec<CaseRows> {
        match self {
            Self::Clear { row } => cleared(best, row).into_iter().collect(),
            Self::Lower { row, column } => (0..best[row][column].min(LOWER_VALUES_MAX))
                .map(|number| with_number(best, row, column, number))
                .collect(),
            Self::ClearAndLower { row } => match cleared(best, row) {
                Some(rows) => with_each_lowered(&rows),
                None => Vec::new(),
            },
            Self::ClearAndRaise { row } => match cleared(best, row) {
                Some(rows) => with_each_raised(&rows, row),
                None => Vec::new(),
            },
        }
    }
}

/// Returns a copy with one row set to 0, unless that changes nothing.
fn cleared(rows: &CaseRows, row: usize) -> Option<CaseRows> {
    let mut copy = rows.clone();
    copy[row].fill(0);
    (copy != *rows).then_some(copy)
}

fn with_number(rows: &CaseRows, row: usize, column: usize, number: usize) -> CaseRows {
    let mut copy = rows.clone();
    copy[row][column] = number;
    copy
}

/// Returns a copy for each positive number, with that number lowered by one.
fn with_each_lowered(rows: &CaseRows) -> Vec<CaseRows> {
    cells(rows)
        .filter(|&(row, column)| rows[row][column] > 0)
        .map(|(row, column)| with_number(rows, row, column, rows[row][column] - 1))
        .collect()
}

/// Returns a copy for each number in the rows that could take the place of `cleared_row`, with that
/// number raised by one.
fn with_each_raised(rows: &CaseRows, cleared_row: usize) -> Vec<CaseRows> {
    // Rows of one kind have the same length, and begin with 1 if they are in use.
    let can_replace = |other: &[usize]| other.len() == rows[cleared_row].len() && other[0] > 0;
    cells(rows)
        .filter(|&(row, column)| column > 0 && can_replace(&rows[row]))
        .map(|(row, column)| with_number(rows, row, column, rows[row][column] + 1))
        .collect()
}

/// Returns the row and the column of each number.
fn cells(rows: &[Vec<usize>]) -> impl Iterator<Item = (usize, usize)> {
    let rows = rows.iter().enumerate();
    rows.flat_map(|(row, numbers)| (0..numbers.len()).map(move |column| (row, column)))
}
