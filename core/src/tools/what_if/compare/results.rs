//! Lists the results in which two runs differ, such as running tasks or failed requests.

use serde::Serialize;

use super::Both;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::docker::cli::print::natural;
use crate::state::message::{Message, compare as message};
use crate::tools::what_if::variants::{FactTopic, FactValue, OutcomeCell, OutcomeGap, OutcomeRow};

/// A difference between the results of two runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Difference {
    /// The service, the client or the expectation.
    pub subject: String,
    /// The name of the value that differs: `running tasks`.
    pub what: String,
    /// `what` as a translatable message.
    pub message: Message,
    /// The value in each run.
    #[serde(flatten)]
    pub values: Both<String>,
    /// `values` as translatable messages.
    pub messages: Both<Message>,
}

impl Difference {
    /// Describes a row whose two cells are those of the runs A and B.
    fn from_row(subject: &str, row: &OutcomeRow) -> Self {
        let message = row_name(row);
        let messages = Both {
            a: cell_value(row.topic, &row.cells[0]),
            b: cell_value(row.topic, &row.cells[1]),
        };
        Self {
            subject: subject.to_owned(),
            what: message.to_string(),
            message,
            values: messages.as_ref().map(ToString::to_string),
            messages,
        }
    }
}

/// Returns a difference for each row in which the runs differ.
pub(super) fn differences(rows: &[OutcomeRow], clients: &FlatSet<&str>) -> Vec<Difference> {
    let has_totals_only = rows
        .iter()
        .all(|it| it.topic != FactTopic::Requests || it.subject.is_empty());

    rows.iter()
        .filter(|it| it.gap >= OutcomeGap::Small)
        .filter_map(|row| {
            let subject = match (row.topic, row.subject.as_str()) {
                // The total of all requests is left out if the clients have rows of their own.
                (FactTopic::Requests, "") if !has_totals_only => return None,
                (FactTopic::Requests, "") => clients.iter().next()?,
                (_, "") => crate::run::cause::SWARM,
                (_, subject) => subject,
            };
            Some(Difference::from_row(subject, row))
        })
        .collect()
}

/// Returns the names of the services and clients without any difference.
pub(super) fn unchanged_subjects(
    rows: &[OutcomeRow],
    clients: &FlatSet<&str>,
    differences: &[Difference],
) -> Vec<String> {
    let differing: FlatSet<&str> = differences.iter().map(|it| it.subject.as_str()).collect();
    let mut services: Vec<&str> = rows
        .iter()
        .filter(|it| it.topic == FactTopic::Tasks)
        .map(|it| it.subject.as_str())
        .collect();
    services.order_by(|a, b| natural(a, b));

    services
        .iter()
        .chain(clients.iter())
        .filter(|it| !differing.contains(*it))
        .map(ToString::to_string)
        .collect()
}

fn row_name(row: &OutcomeRow) -> Message {
    match row.topic {
        FactTopic::Tasks => message::running_tasks(),
        FactTopic::Nodes => message::tasks_on(),
        FactTopic::Shortage => message::short_of_tasks(),
        FactTopic::Fewest => message::fewest_tasks(),
        FactTopic::Update => message::last_update(),
        FactTopic::Requests => message::failed_requests(),
        FactTopic::Latency => message::latency(),
        FactTopic::Expectation => message::expected(),
        FactTopic::Pitfall => message::notice(),
        FactTopic::Start | FactTopic::Zones | FactTopic::Leader => row.title.clone(),
        _ => message::finding(),
    }
}

/// Returns the value of a cell, without the words that would repeat the name of its row.
fn cell_value(topic: FactTopic, cell: &OutcomeCell) -> Message {
    use FactTopic as Topic;
    use FactValue as Value;

    match (topic, &cell.meaning, cell.outcomes[0].cause.clone()) {
        (
            Topic::Tasks,
            Some(
                Value::Running { running: count, .. }
                | Value::RunningWithOld { running: count, .. }
                | Value::Completed {
                    completed: count, ..
                },
            ),
            _,
        ) => message::value(&count.to_string()),
        (_, Some(Value::SomeFail { failed, sent }), _) => message::count_of(*failed, *sent),
        (_, Some(Value::Available { available, wanted }), _) => {
            message::count_of(*available, *wanted)
        }
        (Topic::Update | Topic::Latency, Some(Value::Takes(time) | Value::Within(time)), _) => {
            message::duration(*time)
        }
        (Topic::Expectation, _, Some(seen)) => message::fails(seen),
        (
            Topic::Pitfall | Topic::Notice | Topic::Copies | Topic::Data | Topic::Quorum,
            _,
            Some(cause),
        ) => cause,
        _ => cell.value.clone(),
    }
}
