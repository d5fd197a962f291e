//! What a check says while it runs, and the turns that list its runs on all processors.

use std::collections::BTreeSet;
use std::io::{self, IsTerminal as _};
use std::ops::Range;

use swarmlab_core::explore::batch::{Batch, Invalid};
use swarmlab_core::explore::conclusion::ListedSearch;

use crate::batch::RunFeedback;
use crate::output::complain;
use crate::{args, batch};

/// A log that is no terminal hears of a search from this many cases or sequences on, which take a
/// while.
const LONG_COUNT: usize = 2_000;

/// Tells on standard error what a search is going to cover, and each finding once.
pub(super) struct Live {
    is_wanted: bool,
    is_on: bool,
    told: BTreeSet<usize>,
}

impl Live {
    pub(super) fn new(arguments: &args::Check) -> Self {
        Self {
            is_wanted: !arguments.quiet && arguments.parts.shard.is_none(),
            is_on: false,
            told: BTreeSet::new(),
        }
    }

    /// Turns live output on for a terminal or a long search, and prints the outlook.
    pub(super) fn begin(&mut self, count: usize, outlook: &str) {
        self.is_on = self.is_wanted && (io::stderr().is_terminal() || count >= LONG_COUNT);
        if self.is_on {
            complain!("swarmlab: {outlook}");
        }
    }

    /// The lines for what a run has found first.
    pub(super) fn lines(&mut self, news: impl Iterator<Item = (usize, String)>) -> Vec<String> {
        if !self.is_on {
            return Vec::new();
        }
        let news = news.filter(|it| self.told.insert(it.0));
        news.map(|it| format!("swarmlab: found: {}", it.1))
            .collect()
    }
}

/// The runs of a search that have to be played before more can be listed.
struct Level<'b, S>(&'b S, Range<usize>);

impl<S: ListedSearch> Batch for Level<'_, S> {
    type Player = S::Player;
    type Summary = S::Turn;

    fn id(&self) -> &str {
        self.0.id()
    }

    fn run_count(&self) -> usize {
        self.1.len()
    }

    fn play(
        &self,
        player: &mut S::Player,
        number: usize,
        _: Option<&mut String>,
    ) -> Result<S::Turn, Invalid> {
        Ok(self.0.play_level(player, self.1.start + number))
    }

    fn read(&self, _: &str) -> Result<S::Turn, String> {
        Err("the states of a search are not stored".to_owned())
    }
}

/// Plays the runs that the search needs to list the others.
pub(super) fn list(
    search: &mut impl ListedSearch,
    arguments: &args::Check,
    live: &mut Live,
) -> io::Result<()> {
    batch::catch_ctrl_c()?;
    while let Some(level) = search.level() {
        let mut played = Vec::new();
        let unit = format!("runs, after {} earlier ones", level.start);
        batch::run_plain(
            &Level(search, level.clone()),
            &arguments.parts,
            unit,
            |run| {
                let news = search.turn_violations(level.start + played.len(), &run);
                let lines = live.lines(news.into_iter());
                played.push(run);
                RunFeedback {
                    lines,
                    is_enough: false,
                }
            },
        )?;
        if let Some((count, outlook)) = search.add_level(played) {
            live.begin(count, &outlook);
        }
    }
    Ok(())
}
