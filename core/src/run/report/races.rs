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
    fn new(context: &Context, service: &str, run: &RaceRun) -> Self {
        let race = run.race;
        let [usual, upset] = &race.outcomes;
        let (taken, other) = if run.is_upset {
            (upset, usual)
        } else {
            (usual, upset)
        };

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

    /// Adds this race to `races`, unless `races` already has a race of the same kind for the same
    /// service.
    pub fn merge_into(self, races: &mut Vec<Self>) {
        let is_listed = races
            .iter()
            .any(|race| race.choice == self.choice && race.service == self.service);
        if !is_listed {
            races.push(self);
        }
    }
}

/// Says how to change a scenario so that a race has the outcome `word`.
fn edit_for(context: &Context, service: &str, run: &RaceRun, word: &str) -> String {
    let kind = run.race.kind;
    let mut entry = Choice::new(kind, ChoiceValue::Word(word.to_owned()));
    if can_name_service(run) {
        entry.of = Some(service.to_owned());
    }

    if let Some(deciding) = deciding_entry(context, service, run) {
        // A further entry might lose against the one that has decided the race.
        entry.of.clone_from(&deciding.of);
        entry.nth = deciding.nth;
        format!("replace `{deciding}` with `{entry}` in the scenario")
    } else if written_choices(context).next().is_some() {
        // A file cannot have the key twice.
        format!("add `{entry}` to the scenario's `choices`")
    } else {
        format!("add `choices: [{entry}]` to the scenario")
    }
}

/// Whether `of` in an entry for this race can name a service. It can only for a choice about a
/// service or its tasks.
fn can_name_service(run: &RaceRun) -> bool {
    matches!(
        run.race.kind.subject(),
        ChoiceScope::Service | ChoiceScope::Task
    )
}

/// How an entry of `choices` names the subject of a race, the most specific way first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RaceSubjectMatch {
    Exact,
    ByService,
    Unnamed,
}

/// Returns the entry in the scenario file that has decided a race: the most specific of those that
/// the run has followed.
fn deciding_entry<'c>(context: &'c Context, service: &str, run: &RaceRun) -> Option<&'c Choice> {
    let subject_match = |choice: &Choice| match choice.of.as_deref() {
        Some(of) if of == run.subject || !can_name_service(run) => Some(RaceSubjectMatch::Exact),
        Some(of) => (of == service).then_some(RaceSubjectMatch::ByService),
        None => Some(RaceSubjectMatch::Unnamed),
    };

    written_choices(context)
        .filter(|(choice, fate)| choice.kind == run.race.kind && **fate == ChoiceFate::Followed)
        .filter_map(|(choice, _)| Some((subject_match(choice)?, choice)))
        .min_by_key(|(rank, choice)| (*rank, choice.nth.is_none()))
        .map(|(_, choice)| choice)
}

/// Returns the entries of `choices` that are written in the scenario file. Entries that a search or
/// a recording of a real swarm added have no line number.
fn written_choices(context: &Context) -> impl Iterator<Item = (&Choice, &ChoiceFate)> {
    context
        .chance
        .fates()
        .filter(|(choice, _)| choice.span.line > 0)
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
    let mut races: Vec<_> = context
        .chance
        .deciding()
        .map(|(service, run)| DecidingRace::new(context, service, run))
        .collect();
    races.order_by_key(|race| race.at_ns);
    races
}

/// Returns the entries of the scenario's `choices` that the run has not followed, each with the
/// reason.
pub(super) fn unfollowed(context: &Context) -> Vec<String> {
    let texts = written_choices(context).filter_map(|(choice, fate)| {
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
