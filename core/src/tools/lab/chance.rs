//! Lets each occurrence of a tie, delay or race go its own way in a property test.
//!
//! A strategy cannot list the occurrences, because a test may apply any number of operations and
//! create services after the draw. So it draws entries with a `seed`, which cover them all. A seed
//! tells a reader nothing, so shrinking replaces it by entries for single occurrences.

use super::{Choice, ChoiceKind, ChoiceValue, OpenChoice};
use crate::base::collections::StableSort as _;
use crate::state::chance::{ChoiceForm, ChoiceLot, ChoiceScope};

/// What a lab leaves to chance. It is empty for a lab that sets `seed` or `ties`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct OpenChance {
    /// The choices that a strategy may give the same outcome every time.
    pub choices: Vec<OpenChoice>,
    /// Further choices, which only get entries for single occurrences.
    pub(super) single_choices: Vec<OpenChoice>,
    /// The kinds that a strategy draws from a seed.
    pub kinds: Vec<ChoiceKind>,
}

impl OpenChance {
    /// Returns the choices whose options are known before a run, so that an entry can name one.
    pub(crate) fn nameable(&self) -> impl Iterator<Item = &OpenChoice> {
        self.choices.iter().chain(&self.single_choices)
    }

    /// Returns an entry with this seed for each kind. Any earlier entry wins over these.
    pub fn seeded(&self, seed: u64) -> Vec<Choice> {
        let entry = |&kind| Choice::new(kind, ChoiceValue::Seeded(seed));
        self.kinds.iter().map(entry).collect()
    }

    /// Returns entries that name what a seeded entry draws the first `count` times for each
    /// subject.
    ///
    /// The caller has to test whether they do the same. They name only what the lab has after its
    /// steps, a delay becomes an end of its range, and a race gets its rarer outcome.
    pub fn spelled_out(&self, seeded: &Choice, count: u32) -> Vec<Choice> {
        let Some(seed) = seeded.seed() else {
            return Vec::new();
        };

        let mut entries = Vec::new();
        for open in self.nameable() {
            let is_covered =
                open.kind == seeded.kind && (seeded.of.is_none() || seeded.of == open.of);
            if is_covered && !needs_subject(open) {
                entries.extend((1..=count).filter_map(|nth| occurrence(open, seed, nth)));
            }
        }
        entries
    }
}

/// Whether an order or a delay stands for all services or nodes, each of which has its own draw.
fn needs_subject(open: &OpenChoice) -> bool {
    open.of.is_none()
        && open.kind.subject() != ChoiceScope::Swarm
        && open.kind.form() != ChoiceForm::Either
}

/// Returns the entry for what `seed` draws the `nth` time.
fn occurrence(open: &OpenChoice, seed: u64, nth: u32) -> Option<Choice> {
    let subject = open.of.as_deref().unwrap_or_default();
    let lot = ChoiceLot::new(seed, open.kind, subject, nth);

    let mut options = open.options.clone();
    options.order_by_key(|name| lot.rank(name));
    let mut entry = open.entry(&options)?.nth(nth);

    if open.kind.form() == ChoiceForm::Delay {
        // The wait for a reconnect does not come from the lot, and a long one does the harm.
        let is_late = open.kind == ChoiceKind::Reconnect || lot.below(2) == 1;
        entry.is = if is_late {
            ChoiceValue::Latest
        } else {
            ChoiceValue::Earliest
        };
    }
    Some(entry)
}
