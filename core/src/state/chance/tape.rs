//! The decisions of one draw of a search, as numbers: each takes one of so many options.
//!
//! A search plays the same thing again and again, with a longer script each time. The tape tells it
//! which other decisions there were, and where two scripts have had the same effect.
//!
//! The `DrawPriority` of a decision says how soon a sample tries its other options.

use std::sync::Arc;

use crate::base::rng::Stream;
use crate::state::facts::digest;

/// A decision on a tape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TakenOption {
    pub(crate) option: u32,
    pub(crate) option_count: u32,
}

/// The decisions that a draw begins with.
pub(crate) type DrawScript = Arc<[u32]>;

/// How soon a search tries the other options of a decision.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DrawPriority {
    #[default]
    Usual,
    /// For decisions about the timing of managers, or about a service that concerns no requirement.
    Last,
}

/// A script, and what has been decided so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tape {
    script: DrawScript,
    /// Decides after the script. Without it, the first option is taken.
    lots: Option<Stream>,
    /// The option that each decision has taken, and how many it had.
    pub(crate) taken: Vec<TakenOption>,
    /// The priority of each decision so far.
    pub(crate) priorities: Vec<DrawPriority>,
    /// The priority of the next decisions.
    pub(super) priority: DrawPriority,
    pub(crate) marks: Vec<TapeMark>,
    /// Stands for all that the decisions have changed.
    effect: u64,
    is_pending: bool,
    /// The draw notes its rests only while fewer than this many other draws depart from it.
    pub(crate) spare_count: usize,
}

/// A point after which draws with the same effect go on alike.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TapeMark {
    /// The number of decisions before it.
    pub(crate) position: usize,
    pub(crate) effect: u64,
    /// Whether the swarm is at rest there, so that the effect is its whole state.
    pub(crate) is_rest: bool,
}

impl Tape {
    pub(crate) fn new(script: DrawScript, lots: Option<Stream>) -> Self {
        Self {
            script,
            lots,
            ..Self::default()
        }
    }

    /// The script that repeats the draw so far.
    pub(crate) fn script(&self) -> DrawScript {
        self.taken.iter().map(|taken| taken.option).collect()
    }

    /// Equal for two draws from one state whose decisions have had the same effect.
    pub(crate) const fn effect(&self) -> u64 {
        self.effect
    }

    /// Whether a decision waits for [`Self::note_effect`].
    pub(crate) const fn is_pending(&self) -> bool {
        self.is_pending
    }

    /// Makes decisions with a priority.
    pub(crate) fn with_priority<T>(
        &mut self,
        priority: DrawPriority,
        decide: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let before = std::mem::replace(&mut self.priority, priority);
        let decided = decide(self);
        self.priority = before;
        decided
    }

    /// Takes one of `count` options, each of which has another effect.
    pub(crate) fn decide(&mut self, count: usize) -> usize {
        let index = self.next(count, true);
        self.add_to_effect(count, index);
        index
    }

    /// Takes the first of `count` options, unless the script names another. Nothing is drawn.
    pub(crate) fn decide_by_script(&mut self, count: usize) -> usize {
        let index = self.next(count, false);
        self.add_to_effect(count, index);
        index
    }

    /// Takes one of `count` options, several of which may have the same effect.
    /// [`Self::note_effect`] has to follow.
    pub(crate) fn decide_in_part(&mut self, count: usize) -> usize {
        self.is_pending |= count > 1;
        self.next(count, true)
    }

    /// Says what the partial decisions have come to, if there were any.
    pub(crate) fn note_effect(&mut self, effect: impl FnOnce() -> u64) {
        if std::mem::take(&mut self.is_pending) {
            self.mark(digest((self.effect, effect())), false);
        }
    }

    /// Whether [`Self::note_rest`] can spare a draw. It cannot before draws have parted, or once
    /// they are too many to play all.
    pub(crate) fn wants_rest(&self) -> bool {
        let untried_count = self
            .taken
            .iter()
            .skip(self.script.len())
            .map(|taken| taken.option_count as usize - 1)
            .fold(0, usize::saturating_add);
        !self.taken.is_empty() && untried_count < self.spare_count
    }

    /// Says that the swarm has come to rest in a state, after which the past no longer matters.
    pub(crate) fn note_rest(&mut self, state: u64) {
        self.mark(state, true);
    }

    fn mark(&mut self, effect: u64, is_rest: bool) {
        self.effect = effect;
        self.marks.push(TapeMark {
            position: self.taken.len(),
            effect,
            is_rest,
        });
    }

    fn add_to_effect(&mut self, count: usize, index: usize) {
        if count > 1 {
            self.effect = digest((self.effect, index));
        }
    }

    /// Takes and notes the next option: that of the script, or else a random one if `may_draw`, or
    /// else the first.
    fn next(&mut self, count: usize, may_draw: bool) -> usize {
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        if count < 2 {
            return 0;
        }

        let index = match (self.script.get(self.taken.len()), &mut self.lots) {
            (Some(&index), _) => index % count,
            (None, Some(lots)) if may_draw => u32::try_from(lots.below(count.into())).unwrap_or(0),
            (None, _) => 0,
        };
        self.taken.push(TakenOption {
            option: index,
            option_count: count,
        });
        self.priorities.push(self.priority);
        index as usize
    }
}
