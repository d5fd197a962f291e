//! Limits the number of tasks of a service per node.

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, UpdateFlag};
use crate::base::ids::ServiceId;
use crate::manager::scheduler::view::NodeInfo;
use crate::state::message::{Message, placement as message};
use crate::state::model::Task;

/// Upstream: `MaxReplicasFilter`.
#[derive(Clone, Debug)]
pub struct MaxReplicasFilter {
    limit: u64,
    service: Option<ServiceId>,
}

/// The node already has the maximum number of tasks of the service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "max-replicas")]
pub struct LimitReached {
    pub limit: u64,
    pub has: u64,
}

/// Raise the limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "change", rename = "raise-max-replicas")]
pub struct RaiseMaxReplicas {
    /// The new limit.
    pub limit: u64,
}

impl Filter for MaxReplicasFilter {
    type Finding = LimitReached;
    type Change = RaiseMaxReplicas;

    fn title() -> Message {
        message::filter_max_replicas()
    }

    fn explain(_nodes: u32) -> String {
        "max replicas per node limit exceed".to_owned()
    }

    fn compile(task: &Task) -> Option<Self> {
        let limit = task.spec.placement.max_replicas;
        (limit > 0).then_some(Self {
            limit,
            service: task.service_id,
        })
    }

    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let active = context
            .view
            .active_tasks_of_service(self.service, context.info.node.id);
        let has = u64::from(active);
        if has >= self.limit {
            evidence.failed(|| LimitReached {
                limit: self.limit,
                has,
            });
        }
        has < self.limit
    }

    fn describe(finding: &LimitReached) -> Message {
        message::limit_reached(finding.has, finding.limit)
    }

    fn changes(finding: &LimitReached, _: &Task, _: &NodeInfo) -> Vec<RaiseMaxReplicas> {
        vec![RaiseMaxReplicas {
            limit: finding.has + 1,
        }]
    }
}

impl FilterChange for RaiseMaxReplicas {
    fn effort(&self) -> u32 {
        3
    }

    fn describe(&self, _node: &str) -> Message {
        message::raise_limit(self.limit)
    }

    fn apply(&self, trial: &mut Trial) {
        trial.spec.placement.max_replicas = self.limit;
    }

    fn flag(&self) -> Option<UpdateFlag> {
        Some(UpdateFlag::service("replicas-max-per-node", &self.limit))
    }
}
