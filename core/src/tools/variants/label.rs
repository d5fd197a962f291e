//! The labels of the lines that follow the first sentence of an answer.

use super::FactTopic;

/// What a line of an answer is about. The lines come in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AnswerLabel {
    /// Where single tasks run, and what has happened to them.
    Tasks,
    /// How a service does as a whole.
    Service,
    Data,
    /// The state of the machines themselves.
    Nodes,
    Managers,
    Update,
    Requests,
    Commands,
    Container,
    Expected,
    Warnings,
}

impl AnswerLabel {
    pub(super) const fn from_topic(topic: FactTopic) -> Self {
        use FactTopic as Topic;
        match topic {
            // The topic `Nodes` lists the nodes on which the tasks of a service run.
            Topic::Nodes
            | Topic::Zones
            | Topic::Replaced
            | Topic::Removed
            | Topic::Failed
            | Topic::ListedTasks => Self::Tasks,
            // The topic `Tasks` counts the running tasks of a service.
            Topic::Outage
            | Topic::Tasks
            | Topic::Fewest
            | Topic::Shortage
            | Topic::Copies
            | Topic::Start
            | Topic::Image
            | Topic::Ports
            | Topic::ListedReplicas
            | Topic::JobRuns
            | Topic::JobTime => Self::Service,
            Topic::Data => Self::Data,
            Topic::Workers | Topic::NodeStatus | Topic::Availability => Self::Nodes,
            Topic::Quorum | Topic::Leader | Topic::LeadingNode | Topic::Managers => Self::Managers,
            Topic::Update => Self::Update,
            Topic::Requests | Topic::Latency => Self::Requests,
            Topic::Command | Topic::Output => Self::Commands,
            Topic::Container => Self::Container,
            Topic::Expectation => Self::Expected,
            Topic::Notice | Topic::Pitfall => Self::Warnings,
        }
    }

    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::Tasks => "tasks",
            Self::Service => "service",
            Self::Data => "data",
            Self::Nodes => "nodes",
            Self::Managers => "managers",
            Self::Update => "update",
            Self::Requests => "requests",
            Self::Commands => "commands",
            Self::Container => "container",
            Self::Expected => "expected",
            Self::Warnings => "warnings",
        }
    }

    /// Returns the line of a variant that has nothing under a label which another variant has.
    pub(super) const fn empty_line(self) -> &'static str {
        match self {
            Self::Nodes => "None is lost or drained.",
            Self::Update => "There is none.",
            Self::Requests => "None are sent.",
            Self::Commands | Self::Expected => "None fails.",
            _ => "Nothing to report.",
        }
    }
}
