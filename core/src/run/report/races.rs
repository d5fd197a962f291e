//! Reports the race conditions that decided the result of a run, and the entries of the scenario's
//! `choices` list, which dictates ties and timing, that the run did not follow.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::collections::StableSort as _;
use crate::base::time::SimTime;
use crate::state::chance::{Choice, ChoiceFate, ChoiceScope, ChoiceValue, RaceRun};
use crate::state::context::Context;

/// A race condition whose other outcome would have changed what happened to a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct DecidingRace {
    /// The name of the race in a scenario's `choices` list, such as `instant-exit`.
    pub choice: String,
    /// The service.
    pub service: String,
    /// When the race first occurred.
    pub at_ns: SimTime,
    /// The race's outcome, such as `seen-running`.
    pub is: String,
    /// The probability of the outcome that occurred, in per cent.
    pub percent: u64,
    /// A description of the outcome that occurred.
    pub what: String,
    /// A description of the other outcome, with the entry for the scenario's `choices` list that
    /// forces it.
    pub otherwise: String,
}

impl DecidingRace {
    fn of(context: &Context, service: &str, run: &RaceRun) -> Self {
        let race = run.race;
        let [taken, other] =
            [run.is_upset, !run.is_upset].map(|it| &race.outcomes[usize::from(it)]);
        Self {
            choice: race.kind.as_str().to_owned(),
            service: service.to_owned(),
            at_ns: run.at,
            is: taken.word.to_owned(),
            percent: race.percent(taken),
            what: format!("{} {}", run.subject, taken.what),
            otherwise: format!(
                "or it {}; to play that, {}",
                other.what,
                edit_for(context, service, run, other.word)
            ),
        }
    }

    /// Adds this race to `all`, unless `all` already has a race of the same kind for the same
    /// service.
    pub fn merge_into(self, all: &mut Vec<Self>) {
        if !all
            .iter()
            .any(|it| (&it.choice, &it.service) == (&self.choice, &self.service))
        {
            all.push(self);
        }
    }
}

/// Says how to change a scenario so that a race has the outcome `word`.
fn edit_for(context: &Context, service: &str, run: &RaceRun, word: &str) -> String {
    let kind = run.race.kind;
    let mut entry = Choice::new(kind, ChoiceValue::Word(word.to_owned()));
    // `of` can name a service only for a choice about it or its tasks.
    let is_of_service = matches!(kind.subject(), ChoiceScope::Service | ChoiceScope::Task);
    entry.of = is_of_service.then(|| service.to_owned());
    let written = || context.chance.fates().filter(|(it, _)| it.span.line > 0);
    // A further entry might lose against the one that has decided the race, which names its subject
    // most closely.
    let followed = written().filter(|(it, fate)| it.kind == kind && **fate == ChoiceFate::Followed);
    let ranked = followed.filter_map(|(it, _)| match it.of.as_deref() {
        Some(of) if of == run.subject || !is_of_service => Some((0, it)),
        Some(of) => (of == service).then_some((1, it)),
        None => Some((2, it)),
    });
    match ranked.min_by_key(|(rank, it)| (*rank, it.nth.is_none())) {
        Some((_, deciding)) => {
            (entry.of, entry.nth) = (deciding.of.clone(), deciding.nth);
            format!("replace `{deciding}` with `{entry}` in the scenario")
        }
        // A file cannot have the key twice.
        None if written().next().is_some() => format!("add `{entry}` to the scenario's `choices`"),
        None => format!("add `choices: [{entry}]` to the scenario"),
    }
}

impl fmt::Display for DecidingRace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "at {}, {} ({} % of the time)",
            self.at_ns, self.what, self.percent
        )
    }
}

/// Returns the race conditions whose other outcome would have changed what happened to a service,
/// in order of time.
pub(super) fn deciding(context: &Context) -> Vec<DecidingRace> {
    let all = context.chance.deciding();
    let mut all: Vec<_> = all
        .map(|(service, run)| DecidingRace::of(context, service, run))
        .collect();
    all.order_by_key(|it| it.at_ns);
    all
}

/// Returns the entries of the scenario's `choices` that the run has not followed, each with the
/// reason.
pub(super) fn unfollowed(context: &Context) -> Vec<String> {
    // Report only entries that are written in the scenario file. Those that a search or a recording
    // of a real swarm added have no line number.
    let written = context.chance.fates().filter(|(it, _)| it.span.line > 0);
    let texts = written.filter_map(|(choice, fate)| {
        let why = match fate {
            ChoiceFate::Followed => return None,
            ChoiceFate::Unmet => "the run has no such choice".to_owned(),
            ChoiceFate::Impossible(at, why) => format!("at {at}, {why}"),
        };
        Some(format!(
            "line {}: `{choice}` is not followed: {why}",
            choice.span.line
        ))
    });
    texts.collect()
}
