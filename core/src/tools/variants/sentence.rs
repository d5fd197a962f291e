//! Writes facts of one kind, from any number of runs and services, as one sentence.

use super::cell::{range, span, span_of};
use super::{FactTopic, OutcomeFact};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::cause::command_name::shortened;
use crate::state::message::{
    AnyOf, Argument, CommandLine, Message, NAME_COUNT_MAX, answer, compare, experiment as message,
};

/// Returns the sentence for `facts`, which are of one kind and not empty. `is_of_each` says whether
/// it is true of all their subjects at once, and not only of one or another.
pub(super) fn of(facts: &[&OutcomeFact], is_of_each: bool) -> Message {
    use FactTopic as Topic;
    let mut facts = facts.to_vec();
    facts.order_by_key(|it| it.amount);
    let (fact, value) = (facts[0], range(&facts));
    let (who, count) = named(facts.iter().map(|it| it.subject.as_str()), is_of_each);
    let is = |other: Message| fact.value.code() == other.code();
    let number = |name| count_in(fact, name).unwrap_or(0);
    let has_names = value.args().any(|(_, it)| matches!(it, Argument::Names(_)));
    let has_finished = fact.exits_with_zero && fact.harm.is_none_or(|it| !it.is_lasting);

    match fact.topic {
        Topic::Tasks if fact.is_loop() && fact.exits_with_zero => answer::keep_exiting(who),
        Topic::Tasks if has_finished && fact.amount == 0 => answer::finish(who, count),
        Topic::Outage if has_finished && (is(message::stays_up()) || is(message::stays_down())) => {
            answer::finish(who, count)
        }
        Topic::Outage if is(message::stays_up()) => answer::stay_up(who, count),
        Topic::Outage if is(message::stays_down()) => answer::stay_down(who, count),
        Topic::Outage if is(message::stays_off()) => answer::stay_off(who, count),
        Topic::Outage => answer::are(who, count, value),
        Topic::Tasks if fact.is_loop() => answer::keep_failing(who),
        Topic::Tasks if is(message::removed()) => answer::are(who, count, value),
        Topic::Tasks if is(message::running(0, 0)) => {
            answer::end_with(who, count, number("running"), number("wanted"))
        }
        Topic::Tasks if is(compare::count_of(0, 0)) => {
            answer::complete(who, count, number("count"), number("all"))
        }
        Topic::Tasks => answer::end_at(who, count, value),
        Topic::Fewest if fact.is_bad => {
            answer::drop_to(who, count, number("available"), number("wanted"))
        }
        Topic::Fewest => answer::lose_none(who, count),
        Topic::Shortage => answer::lack_replicas(who, count, span(&facts)),
        Topic::Copies if is(message::two_at_end()) => answer::end_twice(who, count),
        Topic::Copies => answer::run_twice(who, count, span(&facts)),
        Topic::Data => answer::data_is(who, value),
        Topic::Update if fact.is_bad => answer::update_is(who, value),
        Topic::Update => answer::update_does(who, value),
        Topic::Start => answer::start_does(who, value),
        Topic::Nodes => answer::placement_is(who, value),
        Topic::Zones => answer::spread_is(who, value),
        Topic::JobRuns | Topic::JobTime => answer::job_does(who, value),
        Topic::Image if fact.value.arg("other").is_some() => {
            answer::set_to_image(who, count, value)
        }
        Topic::Image => answer::end_with_image(who, count, value),
        Topic::Ports => answer::publish(who, count, value),
        Topic::Failed => {
            let (most, how) = (facts[facts.len() - 1], compare::value(""));
            answer::tasks_fail(value, most.amount, who, most.cause.clone().unwrap_or(how))
        }
        Topic::Replaced if has_names => answer::replaces(value),
        Topic::Replaced => answer::replaces_of(value, who),
        Topic::Removed if has_names => answer::removes(value),
        Topic::Removed => answer::removes_of(value, who),
        Topic::ListedReplicas => answer::docker_counts(who, value),
        Topic::ListedTasks => answer::docker_lists(who, value),
        Topic::Quorum => answer::quorum_is(value),
        Topic::Leader if fact.amount > 0 => answer::no_leader_for(span(&facts)),
        Topic::Leader => answer::leader_is(value),
        Topic::LeadingNode => {
            let nodes = facts.iter().filter_map(|it| match it.value.arg("value") {
                Some(Argument::Text(node)) => Some(node.as_str()),
                _ => None,
            });
            answer::leads(named(nodes, false).0)
        }
        Topic::Managers => answer::managers_are(value, fact.amount),
        Topic::Workers if fact.amount == 0 => answer::no_workers(),
        Topic::Workers => answer::workers_are(value, fact.amount),
        Topic::NodeStatus if is(message::none_marked()) => answer::none_marked(),
        Topic::NodeStatus => value,
        Topic::Availability => answer::at_the_end(value),
        Topic::Container => answer::container_is(who, value),
        Topic::Requests if fact.is_bad => {
            let sent = || facts.iter().filter_map(|it| count_in(it, "sent"));
            let [least, most] =
                [sent().min(), sent().max()].map(|it| message::number(it.unwrap_or(0)));
            let failed_max = facts.last().map_or(0, |it| it.amount);
            answer::requests_fail(
                span(&facts),
                failed_max,
                span_of(least, most),
                fact.title.clone(),
            )
        }
        Topic::Requests => answer::no_requests_fail(fact.title.clone()),
        Topic::Latency => answer::answers_within(who, span(&facts)),
        Topic::Command if !fact.is_bad => answer::command_accepted(fact.title.clone()),
        Topic::Command => answer::command_does(fact.title.clone(), value),
        Topic::Output if fact.unmasked_hash.is_some() => {
            answer::prints_hidden(CommandLine::typed(&shortened(&fact.subject)), value)
        }
        Topic::Output => answer::prints(CommandLine::typed(&shortened(&fact.subject)), value),
        Topic::Expectation => answer::expectation(who, value),
        Topic::Notice | Topic::Pitfall => fact.cause.clone().unwrap_or(value),
    }
}

pub(super) fn count_in(fact: &OutcomeFact, name: &str) -> Option<u64> {
    match fact.value.arg(name)? {
        Argument::Count(count) => Some(*count),
        _ => None,
    }
}

/// Returns the distinct `names` as the subject of a sentence, and the number that decides between
/// singular and plural.
pub(super) fn named<'n>(names: impl Iterator<Item = &'n str>, is_of_each: bool) -> (Message, u64) {
    let names: FlatSet<&str> = names.collect();
    let names: Vec<&str> = names.into_iter().collect();
    match &names[..] {
        [only] => (compare::value(only), 1),
        _ if !is_of_each => (answer::any_of(AnyOf::names(&names)), 1),
        [first @ .., last] if names.len() <= NAME_COUNT_MAX => (answer::each_of(first, last), 2),
        _ => (message::names(&names), 2),
    }
}
