//! The differences between the results of two runs.

use super::{Message, messages};
use crate::base::units::Duration;

messages! {
    in "compare";

    /// How many tasks of a service run at the end.
    running_tasks() = "running tasks";
    /// On which nodes they run.
    tasks_on() = "tasks on";
    /// For how long a service had too few tasks.
    short_of_tasks() = "short of tasks";
    /// The fewest tasks that it had.
    fewest_tasks() = "fewest tasks";
    /// How long the last update took.
    last_update() = "last update";
    /// How many requests failed.
    failed_requests() = "failed requests";
    /// The time within which 99 of 100 requests were answered.
    latency() = "99% within";
    /// An expectation of the scenario.
    expected() = "expected";
    /// A pitfall in one of the runs.
    notice() = "notice";
    /// Something that has gone wrong in one of the runs.
    finding() = "finding";

    /// An expectation that fails.
    fails(seen: Message) = "✗ {seen}";
    /// A value without words.
    value(value: &str) = "{value}";
    /// How long something took.
    duration(duration_ns: Duration) = "{duration_ns}";
    /// A part of a whole.
    count_of(count: u64, all: u64) = "{count} of {all}";
    /// An update that goes on at the end of the run.
    not_ended() = "has not ended";
    /// An expectation about a moment that the run did not reach.
    not_judged() = "not judged";
}
