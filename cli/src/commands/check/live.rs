//! What a check says while it runs, and the turns that list its runs on all processors.

use std::collections::BTreeSet;
use std::io::{self, IsTerminal as _};

use swarmlab_core::internal::check::{ListedSearch, SearchLevel};

use crate::batch::RunFeedback;
use crate::output::complain;
use crate::{args, batch};

/// From this many cases or sequences on, a search takes a while, so it reports as it runs even if
/// standard error is no terminal.
const LONG_COUNT: usize = 2_000;

/// Tells on standard error what a search is going to cover, and each finding once.
pub(super) struct LiveFindings {
    is_wanted: bool,
    is_on: bool,
    reported_requirements: BTreeSet<usize>,
}

impl LiveFindings {
    pub(super) fn new(arguments: &args::Check) -> Self {
        Self {
            is_wanted: !arguments.quiet && arguments.parts.shard.is_none(),
            is_on: false,
            reported_requirements: BTreeSet::new(),
        }
    }

    /// Turns live output on for a terminal or a long search, and prints the outlook.
    pub(super) fn begin(&mut self, count: usize, outlook: &str) {
        self.is_on = self.is_wanted && (io::stderr().is_terminal() || count >= LONG_COUNT);
        if self.is_on {
            complain!("swarmlab: {outlook}");
        }
    }

    /// Returns a line for each requirement that a run is the first to break.
    pub(super) fn lines(
        &mut self,
        violations: impl Iterator<Item = (usize, String)>,
    ) -> Vec<String> {
        if !self.is_on {
            return Vec::new();
        }

        let mut lines = Vec::new();
        for (requirement, text) in violations {
            if self.reported_requirements.insert(requirement) {
                lines.push(format!("swarmlab: found: {text}"));
            }
        }
        lines
    }
}

/// Plays the runs that the search needs to list the others. They come in levels: the runs of a
/// level (its turns) are played in parallel, and their results decide the next level.
///
/// Ctrl-C leaves a level with missing results, after which the search offers no further one.
pub(super) fn list_runs(
    search: &mut impl ListedSearch,
    arguments: &args::Check,
    live: &mut LiveFindings,
) -> io::Result<()> {
    batch::catch_ctrl_c()?;
    while let Some(level) = SearchLevel::next_of(&*search) {
        let first_turn = level.turns().start;
        let unit = format!("runs, after {first_turn} earlier ones");

        let mut played = Vec::new();
        batch::run_without_records(&level, &arguments.parts, unit, |turn| {
            let violations = search.turn_violations(first_turn + played.len(), &turn);
            let lines = live.lines(violations.into_iter());
            played.push(turn);
            RunFeedback {
                lines,
                is_decided: false,
            }
        })?;

        // A search of sequences announces its size once, as soon as a level has revealed it.
        if let Some((search_size, outlook)) = search.add_level(played) {
            live.begin(search_size, &outlook);
        }
    }
    Ok(())
}
