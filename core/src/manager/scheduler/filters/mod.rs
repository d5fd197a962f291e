//! The filter pipeline: decides which nodes can run a task.
//!
//! Upstream: `manager/scheduler/filter.go`, `manager/scheduler/pipeline.go`. Each filter has one
//! file with its check, the description of a failed comparison, and the changes that would fix it.
//! The list below sets the order, which is upstream's. Filters are compiled once per group of equal
//! tasks and then applied to many nodes. A node is counted under the first filter that it fails; as
//! upstream, a node that passes resets all counters.
//!
//! There is one implementation of each check: with [`Silent`] evidence it only returns whether the
//! node passes, with [`Mismatches`] it also collects the failed comparisons. So an explanation
//! cannot disagree with the decision.

pub(crate) mod constraint;
pub(crate) mod host_port;
#[macro_use]
mod list;
pub(crate) mod max_replicas;
pub(crate) mod platform;
pub(crate) mod plugin;
pub(crate) mod ready;
pub(crate) mod resource;
mod trial;
pub(crate) mod volumes;

use std::fmt::{self, Write as _};

use serde::Serialize;

use super::view::{NodeInfo, SchedulerView};
use crate::base::collections::StableSort as _;
use crate::base::ids::IdTexts;
use crate::state::context::PendingReason;
use crate::state::message::Message;
use crate::state::model::Task;
pub(crate) use trial::Trial;
pub(crate) use {
    constraint::ConstraintFilter, host_port::HostPortFilter, max_replicas::MaxReplicasFilter,
    platform::PlatformFilter, plugin::PluginFilter, ready::ReadyFilter, resource::ResourceFilter,
    volumes::VolumesFilter,
};

filters! {
    Ready = ReadyFilter,
    Resource = ResourceFilter,
    Plugin = PluginFilter,
    Constraint = ConstraintFilter,
    Platform = PlatformFilter,
    HostPort = HostPortFilter,
    MaxReplicas = MaxReplicasFilter,
    Volumes = VolumesFilter,
}

/// A filter of the pipeline.
pub trait Filter: Sized {
    /// A failed comparison, with both sides.
    type Finding;
    /// A change that would make a failed comparison succeed.
    type Change: FilterChange;

    /// Whether placing tasks can change the result. If not, a node is checked once per group.
    const DEPENDS_ON_TASKS: bool = true;

    /// A short name for tables.
    fn title() -> Message;

    /// SwarmKit's error text for a number of nodes that fail this filter.
    fn explain(nodes: u32) -> String;

    /// Compiles the filter for a task; `None` if it does not apply.
    fn compile(task: &Task) -> Option<Self>;

    /// Whether a node passes.
    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool;

    /// Describes a failed comparison.
    fn describe(finding: &Self::Finding) -> Message;

    /// Changes that would each make a failed comparison succeed.
    fn changes(finding: &Self::Finding, task: &Task, info: &NodeInfo) -> Vec<Self::Change>;
}

/// A change of a node or a service that makes a node pass.
pub trait FilterChange {
    /// The effort it takes, from 1 for a label to 7 for new hardware.
    fn effort(&self) -> u32;

    /// Describes the change.
    fn describe(&self, node: &str) -> Message;

    /// Applies the change to copies.
    fn apply(&self, trial: &mut Trial);

    /// Whether the change only takes back what other tasks hold on the node.
    fn moves_others(&self) -> bool {
        false
    }

    /// The flag of a docker command that makes the change, if there is one.
    fn flag(&self) -> Option<UpdateFlag> {
        None
    }
}

/// A flag of `docker node update` or `docker service update`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpdateFlag {
    /// `node` or `service`.
    pub subject: &'static str,
    /// The name without dashes.
    pub name: &'static str,
    /// The value.
    pub value: String,
}

impl UpdateFlag {
    fn node(name: &'static str, value: &str) -> Self {
        Self {
            subject: "node",
            name,
            value: value.to_owned(),
        }
    }

    fn service(name: &'static str, value: &impl ToString) -> Self {
        Self {
            subject: "service",
            name,
            value: value.to_string(),
        }
    }
}

/// For filters that no single change of a node or a service can satisfy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum NoChange {}

impl FilterChange for NoChange {
    fn effort(&self) -> u32 {
        match *self {}
    }

    fn describe(&self, _node: &str) -> Message {
        match *self {}
    }

    fn apply(&self, _trial: &mut Trial) {
        match *self {}
    }
}

/// Upstream's usual form: `<what> on 1 node`, `<what> on 3 nodes`.
fn on_nodes(what: &str, nodes: u32) -> String {
    let plural = if nodes == 1 { "" } else { "s" };
    format!("{what} on {nodes} node{plural}")
}

/// Collects or ignores the failed comparisons of a check.
pub trait Evidence {
    /// Whether to continue after the first failed comparison.
    const WANTS_ALL: bool;

    /// Called for each failed comparison.
    fn failed<F: Into<Mismatch>>(&mut self, finding: impl FnOnce() -> F);
}

/// Ignores failed comparisons; used by the scheduler.
#[derive(Debug)]
pub(crate) struct Silent;

impl Evidence for Silent {
    const WANTS_ALL: bool = false;

    #[inline]
    fn failed<F: Into<Mismatch>>(&mut self, _finding: impl FnOnce() -> F) {}
}

/// Collects failed comparisons; used by explanations.
#[derive(Debug, Default)]
pub(crate) struct Mismatches(pub Vec<Mismatch>);

impl Evidence for Mismatches {
    const WANTS_ALL: bool = true;

    fn failed<F: Into<Mismatch>>(&mut self, finding: impl FnOnce() -> F) {
        self.0.push(finding().into());
    }
}

/// The node to check, and the state that filters need.
#[derive(Debug)]
pub struct FilterContext<'v> {
    view: &'v SchedulerView,
    info: &'v NodeInfo,
    ids: &'v IdTexts,
}

/// Why no node has passed a pipeline.
#[derive(Clone, Debug)]
pub(super) struct PipelineFailure {
    /// Upstream's error text.
    pub(super) text: String,
    pub(super) reason: Option<PendingReason>,
}

/// The filters that apply to a group of equal tasks, with upstream's failure counters.
#[derive(Clone, Debug)]
pub struct Pipeline {
    filters: Vec<Compiled>,
    failures: [u32; FILTER_COUNT],
}

impl Pipeline {
    /// Compiles the filters for a task.
    pub fn new(task: &Task) -> Self {
        Self {
            filters: Compiled::all(task),
            failures: [0; FILTER_COUNT],
        }
    }

    /// Checks a node and updates the counters.
    #[inline]
    pub fn process(&mut self, view: &SchedulerView, info: &NodeInfo, ids: &IdTexts) -> bool {
        self.count(self.first_failure(view, info, ids))
    }

    /// Checks a node that has passed before in this round, and updates the counters. Only the
    /// filters that depend on other tasks run again.
    #[inline]
    pub(crate) fn process_again(
        &mut self,
        view: &SchedulerView,
        info: &NodeInfo,
        ids: &IdTexts,
    ) -> bool {
        let context = FilterContext { view, info, ids };
        let failed = self
            .filters
            .iter()
            .filter(|filter| filter.depends_on_tasks())
            .find(|filter| !filter.check(&context, &mut Silent));
        self.count(failed.map(Compiled::kind))
    }

    /// Updates the counters with the result for a node, and returns whether the node has passed.
    fn count(&mut self, failure: Option<FilterKind>) -> bool {
        match failure {
            None => {
                self.failures = [0; FILTER_COUNT];
                true
            }
            Some(kind) => {
                self.failures[kind as usize] += 1;
                false
            }
        }
    }

    /// The first filter that a node fails. Does not change the counters.
    #[inline]
    pub fn first_failure(
        &self,
        view: &SchedulerView,
        info: &NodeInfo,
        ids: &IdTexts,
    ) -> Option<FilterKind> {
        let context = FilterContext { view, info, ids };
        self.filters
            .iter()
            .find(|filter| !filter.check(&context, &mut Silent))
            .map(Compiled::kind)
    }

    /// The failed comparisons of each filter for a node; empty where the node passes.
    pub fn findings(
        &self,
        view: &SchedulerView,
        info: &NodeInfo,
        ids: &IdTexts,
    ) -> Vec<(FilterKind, Vec<Mismatch>)> {
        let context = FilterContext { view, info, ids };
        self.filters
            .iter()
            .map(|filter| {
                let mut findings = Mismatches::default();
                filter.check(&context, &mut findings);
                (filter.kind(), findings.0)
            })
            .collect()
    }

    /// Whether a filter applies to this task.
    pub fn is_enabled(&self, kind: FilterKind) -> bool {
        self.filters.iter().any(|filter| filter.kind() == kind)
    }

    /// Whether other tasks can take away what this one needs on a node.
    pub(crate) fn depends_on_tasks(&self) -> bool {
        self.filters.iter().any(Compiled::depends_on_tasks)
    }

    /// Sums up the counters.
    pub(super) fn failure(&self) -> PipelineFailure {
        let reasons = [
            (FilterKind::HostPort, PendingReason::HostPort),
            (FilterKind::MaxReplicas, PendingReason::MaxReplicas),
            (FilterKind::Resource, PendingReason::Resources),
            (FilterKind::Constraint, PendingReason::Constraints),
        ];
        let failed = reasons
            .into_iter()
            .find(|(kind, _)| self.failures[*kind as usize] > 0);
        PipelineFailure {
            text: self.explain(),
            reason: failed.map(|(_, reason)| reason),
        }
    }

    /// Upstream's error text from the counters: highest count first, ties in pipeline order.
    pub fn explain(&self) -> String {
        let mut failed: Vec<(FilterKind, u32)> = FilterKind::ALL
            .into_iter()
            .zip(self.failures)
            .filter(|&(_, nodes)| nodes > 0)
            .collect();
        failed.order_by_key(|&(_, nodes)| std::cmp::Reverse(nodes));

        let mut text = String::new();
        for (index, (kind, nodes)) in failed.into_iter().enumerate() {
            let separator = if index == 0 { "" } else { "; " };
            let _ = write!(text, "{separator}{}", kind.explain(nodes));
        }
        text
    }
}
