//! Limits how many cases a search lists before it starts, because each listed case takes memory.

use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span};
use crate::run::simulation::Budget;
use crate::tools::batch::RUN_COUNT_MAX;

/// The maximum number of cases that a search may list with the default memory budget.
const LISTED_COUNT_MAX: u64 = 20_000_000;

/// Returns how many cases a search may list with this budget.
pub(crate) fn listed_count_max(budget: Budget) -> u64 {
    let factor = budget.memory_bytes() / Budget::RUN.memory_bytes();
    LISTED_COUNT_MAX.saturating_mul(factor.max(1))
}

/// Refuses a search that would have too many runs, or choose them from too many cases.
pub(crate) fn check_size(
    run_count: u64,
    listed_count: u64,
    budget: Budget,
) -> Result<(), Diagnostics> {
    const ADVICE: &str = "ask for fewer seeds or runs";

    let count = listed_count.max(run_count);
    let count_max = listed_count_max(budget);
    let message = if run_count > RUN_COUNT_MAX as u64 {
        format!("the search has {run_count} runs, and the limit is {RUN_COUNT_MAX}: {ADVICE}")
    } else if count > count_max {
        let remedy = budget.remedy();
        format!("the search has {count} cases, and the limit is {count_max}: {ADVICE}{remedy}")
    } else {
        return Ok(());
    };

    let start = Span {
        line: 1,
        column: 1,
        ..Span::default()
    };
    Err(Diagnostic::new(Code::Limit, start, message).into())
}
