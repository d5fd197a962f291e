//! Only nodes that are READY and ACTIVE accept new tasks.

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, UpdateFlag};
use crate::manager::scheduler::view::NodeInfo;
use crate::state::message::{Message, placement as message};
use crate::state::model::{Availability, NodeState, Task};

/// Upstream: `ReadyFilter`.
#[derive(Clone, Debug)]
pub struct ReadyFilter;

/// The node is not ready, or its availability is not active.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "not-available")]
pub struct NotAvailable {
    pub state: NodeState,
    pub availability: Availability,
}

/// A change that makes the node available.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", tag = "change")]
pub enum ReadyChange {
    /// Set its availability to active.
    Activate,
    /// Repair or reconnect the node.
    BringBack,
}

impl Filter for ReadyFilter {
    type Finding = NotAvailable;
    type Change = ReadyChange;

    const DEPENDS_ON_TASKS: bool = false;

    fn title() -> Message {
        message::filter_ready()
    }

    fn explain(nodes: u32) -> String {
        let plural = if nodes == 1 { "" } else { "s" };
        format!("{nodes} node{plural} not available for new tasks")
    }

    fn compile(_task: &Task) -> Option<Self> {
        Some(Self)
    }

    #[inline]
    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let info = context.info;
        if !info.is_available {
            evidence.failed(|| NotAvailable {
                state: info.node.status.state,
                availability: info.node.spec.availability,
            });
        }
        info.is_available
    }

    fn describe(finding: &NotAvailable) -> Message {
        message::not_available(
            &finding.state.to_string(),
            &finding.availability.to_string(),
        )
    }

    fn changes(finding: &NotAvailable, _: &Task, _: &NodeInfo) -> Vec<ReadyChange> {
        let is_ready = finding.state == NodeState::Ready;
        let is_active = finding.availability == Availability::Active;
        match (is_ready, is_active) {
            (true, _) => vec![ReadyChange::Activate],
            (false, true) => vec![ReadyChange::BringBack],
            // Needing two repairs is not a useful suggestion.
            (false, false) => Vec::new(),
        }
    }
}

impl FilterChange for ReadyChange {
    fn effort(&self) -> u32 {
        match self {
            Self::Activate => 1,
            Self::BringBack => 6,
        }
    }

    fn describe(&self, node: &str) -> Message {
        match self {
            Self::Activate => message::activate(node),
            Self::BringBack => message::bring_back(node),
        }
    }

    fn apply(&self, trial: &mut Trial) {
        trial.info.is_available = true;
    }

    fn flag(&self) -> Option<UpdateFlag> {
        match self {
            Self::Activate => Some(UpdateFlag::node("availability", "active")),
            Self::BringBack => None,
        }
    }
}
