//! What a what-if changes while a run goes on, because only the run knows the services. No counterpart upstream.

use std::sync::Arc;

use super::Context;
use crate::base::ids::TaskId;
use crate::base::time::SECOND;
use crate::state::model::{ServiceMode, ServiceSpec, SpecEdit};

/// The first tasks of a service are created within this time.
const FIRST_TASKS_NS: u64 = SECOND;

/// The key `overrides` of a scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServiceOverrides {
    pub(crate) specs: Vec<SpecOverride>,
    /// How much longer a task takes to start, unless it is one of the first of its service.
    pub(crate) start_delay_ns: u64,
}

/// A change to a service, as if its `service create` or its stack file had it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SpecOverride {
    pub(crate) service: String,
    pub(crate) edit: SpecEdit,
    /// Whether the run has had a service for it.
    pub(crate) is_used: bool,
}

impl ServiceOverrides {
    #[inline(never)]
    fn apply(&mut self, spec: &mut ServiceSpec) {
        for one in &mut self.specs {
            let is_count = matches!(one.edit, SpecEdit::Replicas(..));
            if one.service == spec.annotations.name
                && (!is_count || matches!(spec.mode, ServiceMode::Replicated { .. }))
            {
                one.is_used = true;
                if is_count || one.edit.is_for(spec) {
                    one.edit.apply(spec);
                }
            }
        }
    }
}

impl Context {
    /// Changes a spec that is sent whole. `service update` and `service scale` build on the stored one, and so have the
    /// last word.
    pub(crate) fn override_spec(&mut self, spec: &mut ServiceSpec) {
        if !self.overrides.specs.is_empty() {
            Arc::make_mut(&mut self.overrides).apply(spec);
        }
    }

    /// What a slow image adds to the start of a task. The first tasks are spared, or the story would begin without them.
    pub(crate) fn start_delay_ns(&self, task: TaskId) -> u64 {
        let is_later = || {
            let task = self.store.task(task)?;
            let service = self.store.service(task.service_id?)?;
            Some(task.meta.created_at >= service.meta.created_at + FIRST_TASKS_NS)
        };
        match self.overrides.start_delay_ns {
            delay_ns @ 1.. if is_later() == Some(true) => delay_ns,
            _ => 0,
        }
    }
}
