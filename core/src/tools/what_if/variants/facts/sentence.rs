//! Writes facts of one kind, from any number of runs and services, as one sentence.

use super::fact::OutcomeFact;
use super::ranges::{range, span, span_of};
use super::value::FactValue;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::units::Duration;
use crate::run::cause::command_name::shortened;
use crate::run::scenario::FactTopic;
use crate::state::message::{
    AnyOf, CommandLine, Message, NAME_COUNT_MAX, answer, compare, experiment as message, release,
};

/// A sentence quotes at most this many bytes of a command's output.
const OUTPUT_LENGTH_MAX: usize = 80;

/// Whether a sentence is true of all its subjects at once, or only of one or another.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SubjectScope {
    Each,
    Any,
}

/// The names that a sentence is about.
struct SentenceSubject {
    who: Message,
    /// The number that decides the form of the verb: 1 for the singular, 2 for the plural.
    count: u64,
}

impl SentenceSubject {
    fn new<'n>(names: impl Iterator<Item = &'n str>, scope: SubjectScope) -> Self {
        let distinct: FlatSet<&str> = names.collect();
        let names: Vec<&str> = distinct.into_iter().collect();
        let (who, count) = match &names[..] {
            [only] => (compare::value(only), 1),
            _ if scope == SubjectScope::Any => (answer::any_of(AnyOf::names(&names)), 1),
            [first @ .., last] if names.len() <= NAME_COUNT_MAX => {
                (answer::each_of(first, last), 2)
            }
            _ => (message::names(&names), 2),
        };
        Self { who, count }
    }
}

/// Lists the distinct `names` for a sentence that is true of each of them.
pub(crate) fn each_of<'n>(names: impl Iterator<Item = &'n str>) -> Message {
    SentenceSubject::new(names, SubjectScope::Each).who
}

pub(crate) fn for_fact(fact: &OutcomeFact) -> Message {
    for_facts(&[fact], SubjectScope::Each)
}

/// Returns the sentence for a fact with a round time, or with the share of the requests that fail.
/// Returns `None` if the fact has neither.
pub(crate) fn roughly(fact: &OutcomeFact) -> Option<Message> {
    if let FactValue::SomeFail { failed, sent } = fact.meaning {
        // 100% has to mean that no request is answered.
        let percent_max = if failed < sent { 99 } else { 100 };
        let hundredfold = failed.saturating_mul(100).saturating_add(sent / 2);
        let percent = hundredfold.checked_div(sent)?.min(percent_max);
        return Some(match percent {
            0 => for_fact(fact).rounded(),
            _ => answer::share_fails(percent, fact.title.clone()),
        });
    }

    fact.meaning.states_duration().then(|| {
        let time = answer::roughly(compare::duration(Duration(fact.amount)));
        let mut rough = fact.clone();
        rough.value = fact.meaning.message_with_span(time);
        for_fact(&rough).rounded()
    })
}

/// Returns the sentence for `facts`, which are of one kind and not empty.
pub(crate) fn for_facts(facts: &[&OutcomeFact], scope: SubjectScope) -> Message {
    use FactTopic as Topic;

    // The fact with the smallest amount chooses the wording, and `value` covers all of them.
    let mut facts = facts.to_vec();
    facts.order_by_key(|it| it.amount);
    let fact = facts[0];
    let value = range(&facts);
    let subjects = facts.iter().map(|it| it.subject.as_str());
    let SentenceSubject { who, count } = SentenceSubject::new(subjects, scope);
    // A few tasks are named if all facts agree on them, which also names their service.
    let has_names = matches!(fact.meaning, FactValue::NamedTasks(_))
        && facts.iter().all(|it| it.meaning == fact.meaning);

    match fact.topic {
        Topic::Outage => on_outage(fact, who, count, value),
        Topic::Tasks => on_final_tasks(fact, who, count, value),
        Topic::Fewest if let FactValue::Available { available, wanted } = fact.meaning => {
            answer::drop_to(who, count, available, wanted)
        }
        Topic::Fewest => answer::lose_none(who, count),
        Topic::Shortage => answer::lack_replicas(who, count, span(&facts)),
        Topic::Copies => on_copies(&facts, who, count),
        Topic::Data => answer::data_is(who, value),
        Topic::Update if fact.is_bad && fact.is_rollback => answer::rollback_is(who, value),
        Topic::Update if fact.is_bad => answer::update_is(who, value),
        Topic::Update if fact.is_rollback => answer::rollback_does(who, value),
        Topic::Update => answer::update_does(who, value),
        Topic::Start => answer::start_does(who, value),
        Topic::Nodes => answer::placement_is(who, value),
        Topic::Zones => answer::spread_is(who, value),
        Topic::JobRuns | Topic::JobTime => answer::job_does(who, value),
        Topic::Image if matches!(fact.meaning, FactValue::MixedImages(_)) => {
            answer::set_to_image(who, count, value)
        }
        Topic::Image => answer::end_with_image(who, count, value),
        Topic::Ports => answer::publish(who, count, value),
        Topic::Failed => {
            let worst = facts[facts.len() - 1];
            answer::tasks_fail(value, worst.amount, who, how_tasks_fail(worst))
        }
        Topic::Replaced if has_names => answer::replaces(value),
        Topic::Replaced => answer::replaces_of(value, who),
        Topic::Removed if has_names => answer::removes(value),
        Topic::Removed => answer::removes_of(value, who),
        Topic::ListedReplicas => answer::docker_counts(who, value),
        Topic::ListedTasks => answer::docker_lists(who, value),

        Topic::Quorum => answer::quorum_is(value),
        // The amount is the time that elections took.
        Topic::Leader if fact.amount > 0 => answer::no_leader_for(span(&facts)),
        Topic::Leader => answer::leader_is(value),
        Topic::LeadingNode => on_leading_node(&facts),
        Topic::Managers => answer::managers_are(value, fact.amount),
        Topic::Workers if fact.amount == 0 => answer::no_workers(),
        Topic::Workers => answer::workers_are(value, fact.amount),
        Topic::NodeStatus if fact.meaning == FactValue::NoneMarked => answer::none_marked(),
        Topic::NodeStatus => value,
        Topic::Availability => answer::at_the_end(value),
        Topic::Container if facts.iter().any(|it| it.subject != fact.subject) => {
            answer::some_container_is(value)
        }
        Topic::Container => answer::container_is(who, value),

        Topic::Requests if fact.is_bad => on_failed_requests(&facts),
        Topic::Requests
            if facts
                .iter()
                .any(|it| it.meaning == FactValue::OutageNotTested) =>
        {
            answer::outage_without_requests(fact.title.clone())
        }
        Topic::Requests => answer::no_requests_fail(fact.title.clone()),
        Topic::Latency => answer::answers_within(who, span(&facts)),
        Topic::Command if !fact.is_bad => answer::command_accepted(fact.title.clone()),
        Topic::Command => answer::command_does(fact.title.clone(), value),
        Topic::Output => on_output(&facts, value),
        Topic::Expectation => answer::expectation(who, value),
        Topic::Notice | Topic::Pitfall => on_finding(&facts, value),
    }
}

/// Returns the words for the error of a fact on failed tasks.
fn how_tasks_fail(fact: &OutcomeFact) -> Message {
    let mut how = fact.cause.clone().unwrap_or_else(|| compare::value(""));
    how.edit_texts(&shorten_error);
    how
}

/// Keeps the first and the last clause of a long error. Docker puts its layers and their IDs in
/// between, and the timetable has all of it.
fn shorten_error(error: &mut String) {
    const LENGTH_MAX: usize = 80;

    if error.len() > LENGTH_MAX
        && let [first, _, .., last] = error.split(": ").collect::<Vec<_>>()[..]
    {
        *error = format!("{first}: … {last}");
    }
}

/// The cause of these facts is the message of a finding, which is a whole sentence on one run.
fn on_finding(facts: &[&OutcomeFact], value: Message) -> Message {
    let sentence = facts[0].cause.clone().unwrap_or(value);
    if facts.iter().all(|it| it.cause == facts[0].cause) {
        sentence
    } else {
        answer::or_much_the_same(sentence)
    }
}

fn on_outage(fact: &OutcomeFact, who: Message, count: u64, value: Message) -> Message {
    match fact.meaning {
        FactValue::StaysUp | FactValue::StaysDown if has_finished(fact) => {
            answer::finish(who, count)
        }
        FactValue::StaysUp => answer::stay_up(who, count),
        FactValue::StaysDown if fact.no_rollback.is_some() => {
            release::down_until_rollback(who, count)
        }
        FactValue::StaysDown => answer::stay_down(who, count),
        FactValue::StaysOff => answer::stay_off(who, count),
        _ => answer::are(who, count, value),
    }
}

fn on_final_tasks(fact: &OutcomeFact, who: Message, count: u64, value: Message) -> Message {
    if fact.is_loop() && fact.exits_with_zero {
        answer::keep_exiting(who)
    } else if has_finished(fact) && fact.amount == 0 {
        answer::finish(who, count)
    } else if fact.is_looping {
        answer::keep_failing(who)
    } else {
        match fact.meaning {
            FactValue::Removed => answer::are(who, count, value),
            FactValue::Running { running, wanted } => answer::end_with(who, count, running, wanted),
            FactValue::Completed { completed, wanted } => {
                answer::complete(who, count, completed, wanted)
            }
            _ => answer::end_at(who, count, value),
        }
    }
}

fn on_copies(facts: &[&OutcomeFact], who: Message, count: u64) -> Message {
    let sentence = match facts[0].meaning {
        FactValue::TwoAtEnd => answer::end_twice(who, count),
        _ => answer::run_twice(who, count, span(facts)),
    };
    if facts[0].has_two_writers {
        answer::with_shared_data(sentence)
    } else {
        sentence
    }
}

/// Quotes an output that is one short line, and always the same. A timetable has any other.
fn on_output(facts: &[&OutcomeFact], value: Message) -> Message {
    let first = facts[0];
    let command = CommandLine::typed(&shortened(&first.subject));
    let is_quotable = first.amount <= 1
        && value.to_string().len() <= OUTPUT_LENGTH_MAX
        && facts.iter().all(|it| it.has_value_of(first));

    if !is_quotable {
        answer::command_succeeds(command)
    } else if first.unmasked_hash.is_some() {
        answer::prints_hidden(command, value)
    } else {
        answer::prints(command, value)
    }
}

fn on_leading_node(facts: &[&OutcomeFact]) -> Message {
    let nodes = facts.iter().filter_map(|fact| match &fact.meaning {
        FactValue::Leader(node) => Some(node.as_str()),
        _ => None,
    });
    let nodes: FlatSet<&str> = nodes.collect();
    match nodes.first() {
        Some(only) if nodes.len() == 1 => answer::leads(compare::value(only)),
        _ => answer::leader_by_chance(),
    }
}

/// Gives the ranges of the failed and of the sent requests. `facts` are sorted by the former.
fn on_failed_requests(facts: &[&OutcomeFact]) -> Message {
    let sent_counts = || facts.iter().filter_map(|fact| fact.meaning.sent_count());
    let sent = span_of(
        message::number(sent_counts().min().unwrap_or(0)),
        message::number(sent_counts().max().unwrap_or(0)),
    );
    let failed_max = facts.last().map_or(0, |it| it.amount);
    answer::requests_fail(span(facts), failed_max, sent, facts[0].title.clone())
}

/// Whether the program of a service has ended by itself, and left no harm behind.
fn has_finished(fact: &OutcomeFact) -> bool {
    fact.exits_with_zero && fact.harm.is_none_or(|harm| !harm.is_lasting)
}

impl OutcomeFact {
    /// Whether two facts have the same words, apart from their subjects and numbers. The words on an
    /// outage do not say how it is judged, so no count of runs must depend on that.
    pub(crate) fn reads_like(&self, other: &Self) -> bool {
        let is_down_often = |fact: &Self| {
            matches!(
                fact.meaning,
                FactValue::DownOften { .. } | FactValue::DownInLoop { .. }
            )
        };
        let is_same_outage = self.topic == FactTopic::Outage
            && self.exits_with_zero == other.exits_with_zero
            && (self.meaning.is_same_kind(&other.meaning)
                || (is_down_often(self) && is_down_often(other)));
        let has_other_error = self.topic == FactTopic::Failed
            && self.cause != other.cause
            && how_tasks_fail(self) != how_tasks_fail(other);
        is_same_outage || (self.shares_sentence_with(other) && !has_other_error)
    }
}
