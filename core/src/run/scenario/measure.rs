//! The key `measure`: the topics that the answers of an experiment state.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::check::Checker;
use crate::base::diagnostic::Code;
use crate::base::yaml::NodeRef;

/// The most entries of `measure`.
pub(super) const TOPIC_COUNT_MAX: usize = 32;

/// The topics on which runs are compared: what was measured, the most important first, and then the
/// state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FactTopic {
    /// Whether the tasks of a service have kept their data.
    Data,
    /// For how many nanoseconds the managers had no majority, at a stretch.
    Quorum,
    /// For how many nanoseconds no task of a service was available, in total.
    Outage,
    /// How many requests have failed.
    Requests,
    /// Whether the command of a step has succeeded.
    Command,
    /// How many tasks of a service run at the end.
    Tasks,
    /// How many tasks of a service were available at the worst moment.
    Fewest,
    /// How many nanoseconds the last update of a service took.
    Update,
    /// For how many nanoseconds a service with one replica had two containers.
    Copies,
    /// A finding that no other topic has, such as a locked manager.
    Notice,
    /// The 99th percentile of a client's response times, in nanoseconds.
    Latency,
    /// On how many nodes a service runs at the end.
    Nodes,
    /// Behaviour that is by design, but surprises operators.
    Pitfall,
    /// Whether an expectation holds.
    Expectation,
    /// How many nanoseconds it took until a service was first available.
    Start,
    /// In how many zones a service runs at the end.
    Zones,
    /// For how many nanoseconds a service had fewer available tasks than both its earlier peak and
    /// its desired number.
    Shortage,
    /// For how many nanoseconds no leader could act, in total. Unlike `Quorum`, it includes
    /// elections.
    Leader,
    /// The image of a service at the end, and any other that its tasks still run.
    Image,
    /// The published ports of a service at the end.
    Ports,
    /// How many tasks of a service got a successor.
    Replaced,
    /// How many tasks of a service the managers removed without a successor.
    Removed,
    /// The replicas that `docker service ls` shows at the end, if they are not those of `Tasks`.
    ListedReplicas,
    /// The tasks that `docker service ps` lists at the end. Only the rows of a result have this
    /// topic.
    ListedTasks,
    /// The manager that leads at the end.
    LeadingNode,
    /// How many managers the swarm has at the end. Its value names them.
    Managers,
    /// How many workers the swarm has at the end. Its value names them.
    Workers,
    /// The nodes that were marked as down, or that are unreachable at the end.
    NodeStatus,
    /// The nodes that are drained or paused at the end.
    Availability,
    /// The state at the end of a container that no task manages.
    Container,
    /// How many lines a step that changes nothing has printed. Its value is that output. Only the
    /// rows of a result have this topic.
    Output,
    /// How often a job has run.
    JobRuns,
    /// How many nanoseconds the last run of a job took. Absent unless it has completed.
    JobTime,
    /// How many tasks of a service failed by themselves. Its cause says how the last one did.
    Failed,
}

impl FactTopic {
    /// The topics that an answer can state.
    const MEASURABLE: &[Self] = &[
        Self::Data,
        Self::Quorum,
        Self::Outage,
        Self::Requests,
        Self::Command,
        Self::Tasks,
        Self::Fewest,
        Self::Update,
        Self::Copies,
        Self::Notice,
        Self::Latency,
        Self::Nodes,
        Self::Pitfall,
        Self::Expectation,
        Self::Start,
        Self::Zones,
        Self::Shortage,
        Self::Leader,
        Self::Image,
        Self::Ports,
        Self::Replaced,
        Self::Removed,
        Self::ListedReplicas,
        Self::LeadingNode,
        Self::Managers,
        Self::Workers,
        Self::NodeStatus,
        Self::Availability,
        Self::Container,
        Self::Output,
        Self::JobRuns,
        Self::JobTime,
        Self::Failed,
    ];

    /// The name in JSON, such as `leading-node`.
    fn json_name(self) -> String {
        let name = serde_json::to_value(self).unwrap_or_default();
        name.as_str().unwrap_or_default().to_owned()
    }

    /// Whether such a fact has no subject.
    const fn is_of_whole_swarm(self) -> bool {
        matches!(
            self,
            Self::Quorum
                | Self::Leader
                | Self::LeadingNode
                | Self::Managers
                | Self::Workers
                | Self::NodeStatus
                | Self::Availability
        )
    }

    /// Whether facts of this topic come from the state as Docker lists it.
    pub(crate) fn is_from_listed_state(self) -> bool {
        self > Self::Leader
    }

    /// Whether the subject of such a fact is a service.
    pub(crate) const fn is_of_service(self) -> bool {
        use FactTopic as Topic;
        !matches!(
            self,
            Topic::Quorum
                | Topic::Requests
                | Topic::Command
                | Topic::Notice
                | Topic::Latency
                | Topic::Pitfall
                | Topic::Expectation
                | Topic::Leader
                | Topic::LeadingNode
                | Topic::Managers
                | Topic::Workers
                | Topic::NodeStatus
                | Topic::Availability
                | Topic::Container
                | Topic::Output
        )
    }
}

/// A topic that the answers of an experiment state, written as `quorum` or `tasks:web`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MeasuredTopic {
    /// What is measured.
    pub topic: FactTopic,
    /// The service, client or other subject. `None` stands for all of them.
    pub subject: Option<String>,
}

impl FromStr for MeasuredTopic {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, subject) = match text.split_once(':') {
            Some((name, subject)) => (name.trim(), Some(subject.trim())),
            None => (text.trim(), None),
        };

        let usual_spelling = name.to_ascii_lowercase().replace('_', "-");
        let topics = || FactTopic::MEASURABLE.iter().copied();
        let Some(topic) = topics().find(|it| it.json_name() == usual_spelling) else {
            let names: Vec<String> = topics().map(FactTopic::json_name).collect();
            return Err(format!(
                "there is no topic `{name}`; the topics are {}",
                names.join(", ")
            ));
        };

        match subject {
            Some(subject) if topic.is_of_whole_swarm() => Err(format!(
                "`{name}` is about the whole swarm, so leave out `:{subject}`"
            )),
            Some("") => Err(format!("a name is missing after `{name}:`")),
            _ => Ok(Self {
                topic,
                subject: subject.map(str::to_owned),
            }),
        }
    }
}

impl fmt::Display for MeasuredTopic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.topic.json_name())?;
        match &self.subject {
            Some(subject) => write!(f, ":{subject}"),
            None => Ok(()),
        }
    }
}

/// Reads the entries of `measure`, and reports the invalid ones.
pub(super) fn from_file(
    entries: &[String],
    root: NodeRef<'_>,
    checker: &mut Checker<'_>,
) -> Vec<MeasuredTopic> {
    // An entry may have several topics, as the value of `--measure` may.
    let count = entries.iter().flat_map(|entry| entry.split(',')).count();
    if count > TOPIC_COUNT_MAX {
        let message = format!("`measure` has {count} entries; the maximum is {TOPIC_COUNT_MAX}");
        checker.error(Code::Limit, root.key_span("measure"), message);
        return Vec::new();
    }

    let mut topics = Vec::new();
    let mut trees = root.get("measure").into_iter().flat_map(NodeRef::elements);
    for entry in entries {
        // A single entry need not be in a list.
        let span = trees
            .next()
            .map_or_else(|| root.value_span("measure"), NodeRef::span);
        for text in entry.split(',') {
            match text.parse::<MeasuredTopic>() {
                Ok(topic) => topics.push(topic),
                Err(message) => {
                    checker.error(Code::InvalidValue, span, message);
                }
            }
        }
    }
    topics
}
