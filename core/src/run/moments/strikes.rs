//! What the events of a run strike: their nodes, with the tasks and roles that these had before the
//! first event.

use super::comparison::SlotFate;
use super::{MomentEvent, RunMoments};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::SimTime;
use crate::node::agent::HiddenCause;
use crate::state::model::NodeRole;
use crate::swarm::cause_log::NodeSetback;

/// The part of a node among the managers, the least important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StruckRole {
    Worker,
    Manager,
    Leader,
}

/// The nodes that failures or commands strike at one time, unless an earlier event has.
#[derive(Clone, Debug)]
pub(crate) struct NodeStrike {
    pub(crate) at: SimTime,
    pub(crate) nodes: Vec<String>,
    /// The most important role among the nodes.
    pub(crate) role: StruckRole,
    /// How many tasks each service had on the nodes. Those without any are absent.
    pub(crate) task_counts: FlatMap<String, u64>,
}

impl RunMoments<'_> {
    /// Returns the strikes from the first event on, in order of time.
    pub(super) fn strikes(&self, first_event_at: SimTime, slots: &[SlotFate]) -> Vec<NodeStrike> {
        use NodeSetback::{Expired, Locked, Stranded};

        let mut leader = None;
        let mut struck = FlatSet::new();
        let mut strikes: Vec<NodeStrike> = Vec::new();
        for (id, moment) in self.numbered() {
            let is_set_up = id <= self.began || moment.at < first_event_at;
            let node = match moment.event {
                MomentEvent::Leader(node) if is_set_up => {
                    leader = node;
                    continue;
                }
                // These follow from earlier events.
                MomentEvent::Setback(_, Locked | Expired | Stranded) => continue,
                MomentEvent::Setback(node, _) if !is_set_up && struck.insert(node.id) => node,
                _ => continue,
            };

            let role = match node.role {
                _ if leader == Some(node.id) => StruckRole::Leader,
                NodeRole::Manager => StruckRole::Manager,
                NodeRole::Worker => StruckRole::Worker,
            };
            match strikes.last_mut() {
                Some(strike) if strike.at == moment.at => {
                    strike.nodes.push(node.hostname().to_owned());
                    strike.role = strike.role.max(role);
                }
                _ => strikes.push(NodeStrike {
                    at: moment.at,
                    nodes: vec![node.hostname().to_owned()],
                    role,
                    task_counts: FlatMap::new(),
                }),
            }
        }

        for strike in &mut strikes {
            for slot in slots {
                if slot
                    .old_node
                    .as_ref()
                    .is_some_and(|it| strike.nodes.contains(it))
                {
                    *strike.task_counts.entry(slot.service.clone()).or_default() += 1;
                }
            }
        }
        strikes
    }

    /// Whether a task could not start because its registry was away.
    pub(super) fn misses_registry(&self) -> bool {
        use HiddenCause::{RegistryAway, TagMissing};

        let mut causes = self.tasks.values().filter_map(|it| self.hidden_cause(it));
        self.past.swarm.kernel.images.has_lacked_registry
            && causes.any(|cause| matches!(cause, RegistryAway | TagMissing))
    }
}
