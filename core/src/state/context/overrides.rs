//! What a what-if changes while a run goes on, because only the run knows the services. No
//! counterpart upstream.
//!
//! An `AwaitedName` is a name in a change that the run must have at some time, or the change counts
//! as not tried.

use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use super::Context;
use crate::base::collections::FlatSet;
use crate::base::ids::TaskId;
use crate::base::time::SECOND;
use crate::state::message::listed;
use crate::state::model::{Annotations, Node, Service, ServiceSpec, Task, TaskName, familiar_name};
use crate::state::store::{Change, Commit};

/// The first tasks of a service are created within this time.
const FIRST_TASKS_NS: u64 = SECOND;

/// The key `overrides` of a scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServiceOverrides {
    pub(crate) specs: Vec<SpecOverride>,
    /// How much longer a task takes to start, unless it is one of the first of its service.
    pub(crate) start_delay_ns: u64,
    /// The names in changes that have become steps, until the run has had an object with that name.
    /// No file has them.
    pub(crate) awaited: Vec<AwaitedName>,
}

/// A name in a change that may be mistyped, which only the end of a run can tell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AwaitedName {
    pub(crate) kind: AwaitedKind,
    pub(crate) name: String,
    /// The change, as the user has written it.
    pub(crate) written: String,
}

/// What a change takes a name for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AwaitedKind {
    Service,
    /// A service in a docker command, which also takes the beginning of an ID.
    ServiceOrId,
    /// A node in a docker command, by its hostname or the beginning of its ID.
    NodeOrId,
    /// A task, such as `web.1`.
    Task,
    /// A service, or its alias in a network.
    Upstream,
    /// The image of a service.
    Image,
    Network,
    Secret,
    Config,
}

impl AwaitedName {
    fn is_of_service(&self, context: &Context, service: &Service) -> bool {
        let task = &service.spec.task;
        match self.kind {
            AwaitedKind::Service => service.name() == self.name,
            AwaitedKind::ServiceOrId => {
                service.name() == self.name || context.ids.text(service.id).starts_with(&self.name)
            }
            AwaitedKind::Upstream => {
                let mut aliases = task.networks.iter().flat_map(|network| &network.aliases);
                service.name() == self.name || aliases.any(|alias| *alias == self.name)
            }
            AwaitedKind::Image => familiar_name(&task.container.image) == familiar_name(&self.name),
            AwaitedKind::NodeOrId
            | AwaitedKind::Task
            | AwaitedKind::Network
            | AwaitedKind::Secret
            | AwaitedKind::Config => false,
        }
    }

    fn is_of_node(&self, context: &Context, node: &Node) -> bool {
        self.kind == AwaitedKind::NodeOrId
            && (node.hostname() == self.name || context.ids.text(node.id).starts_with(&self.name))
    }

    /// Whether the store has a task with this name. The name of a task depends on its service and
    /// its node.
    fn is_of_stored_task(&self, context: &Context) -> bool {
        if self.kind != AwaitedKind::Task {
            return false;
        }
        let name = TaskName::parse(&self.name);
        context.store.tasks_named(name).next().is_some()
    }

    fn is_named(&self, kind: AwaitedKind, annotations: &Annotations) -> bool {
        self.kind == kind && annotations.name == self.name
    }

    /// Whether a change writes an object with this name.
    fn is_in(&self, context: &Context, change: &Change) -> bool {
        match change {
            Change::Service(delta) => {
                let mut versions = delta.before().into_iter().chain(delta.present());
                versions.any(|service| self.is_of_service(context, service))
            }
            Change::Node(delta) => self.is_of_node(context, delta.object()),
            Change::Network(delta) => {
                self.is_named(AwaitedKind::Network, &delta.object().spec.annotations)
            }
            Change::Secret(delta) => {
                self.is_named(AwaitedKind::Secret, &delta.object().annotations)
            }
            Change::Config(delta) => {
                self.is_named(AwaitedKind::Config, &delta.object().annotations)
            }
            _ => false,
        }
    }

    /// Whether the store has an object with this name.
    fn exists(&self, context: &Context) -> bool {
        let store = &context.store;
        let has_name = |annotations: &Annotations| annotations.name == self.name;
        match self.kind {
            AwaitedKind::Service
            | AwaitedKind::ServiceOrId
            | AwaitedKind::Upstream
            | AwaitedKind::Image => store.services().any(|it| self.is_of_service(context, it)),
            AwaitedKind::NodeOrId => store.nodes().any(|it| self.is_of_node(context, it)),
            AwaitedKind::Task => self.is_of_stored_task(context),
            AwaitedKind::Network => store.networks().any(|it| has_name(&it.spec.annotations)),
            AwaitedKind::Secret => store.secrets().any(|it| has_name(&it.annotations)),
            AwaitedKind::Config => store.configs().any(|it| has_name(&it.annotations)),
        }
    }
}

/// Changes a spec. The parser of docker's flags is in a higher layer.
pub(crate) trait SpecChange: Debug + Send + Sync + RefUnwindSafe {
    /// Returns the changed spec, or docker's error.
    fn changed(&self, context: &Context, spec: &ServiceSpec) -> Result<ServiceSpec, String>;
}

/// A change to a service, as if its `service create` or its stack file had it.
#[derive(Clone, Debug)]
pub(crate) struct SpecOverride {
    pub(crate) service: String,
    /// `SERVICE.FLAG=VALUE`.
    pub(crate) written: String,
    /// The change as flags of `docker service update`. None if only `create` has them.
    pub(crate) update_flags: Option<String>,
    pub(crate) change: Arc<dyn SpecChange>,
    /// Whether the change removes an item of a list. If such a change has no effect, the service
    /// has no such item.
    pub(crate) is_removal: bool,
    pub(crate) effect: OverrideEffect,
}

impl PartialEq for SpecOverride {
    fn eq(&self, other: &Self) -> bool {
        self.written == other.written && self.effect == other.effect
    }
}

impl Eq for SpecOverride {}

/// What an override has done in a run. Of several deployments, the greatest counts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OverrideEffect {
    NoService,
    Refused(String),
    Unchanged,
    Changed,
}

/// Writes out the defaults that a flag would, so that a flag with a default value is no difference.
fn with_defaults(spec: &ServiceSpec) -> ServiceSpec {
    let mut spec = spec.clone();
    spec.update.get_or_insert_default();
    spec.rollback.get_or_insert_default();
    Arc::make_mut(&mut spec.task)
        .restart
        .get_or_insert_default();
    spec
}

impl Context {
    /// Changes a spec that is sent whole. `service update` and `service scale` build on the stored
    /// one, and so have the last word.
    pub(crate) fn override_spec(&mut self, spec: &mut ServiceSpec) {
        if !self.overrides.specs.is_empty() {
            self.apply_overrides(spec);
        }
    }

    #[inline(never)]
    fn apply_overrides(&mut self, spec: &mut ServiceSpec) {
        for index in 0..self.overrides.specs.len() {
            let spec_override = &self.overrides.specs[index];
            if spec_override.service != spec.annotations.name {
                continue;
            }

            let effect = match spec_override.change.changed(self, spec) {
                Ok(new) => {
                    let old = std::mem::replace(spec, new);
                    if with_defaults(&old) == with_defaults(spec) {
                        OverrideEffect::Unchanged
                    } else {
                        OverrideEffect::Changed
                    }
                }
                Err(why) => OverrideEffect::Refused(why),
            };

            if effect > spec_override.effect {
                Arc::make_mut(&mut self.overrides).specs[index].effect = effect;
            }
        }
    }

    /// Stops waiting for the names that a commit has.
    pub(super) fn note_awaited_names(&mut self, commit: &Commit) {
        let has_come = |name: &AwaitedName| {
            name.is_of_stored_task(self) || commit.changes.iter().any(|it| name.is_in(self, it))
        };
        let awaited = &self.overrides.awaited;
        if awaited.iter().any(has_come) {
            let still_awaited = awaited.iter().filter(|it| !has_come(it)).cloned().collect();
            Arc::make_mut(&mut self.overrides).awaited = still_awaited;
        }
    }

    /// Returns a sentence for each change that was to remove an item which its service has never
    /// had.
    pub(crate) fn idle_removals(&self) -> impl Iterator<Item = String> {
        self.overrides
            .specs
            .iter()
            .filter(|change| change.is_removal && change.effect == OverrideEffect::Unchanged)
            .map(|removal| {
                let why = format!("{} has no such item", removal.service);
                self.not_tried(&removal.written, &why)
            })
    }

    /// Returns a sentence for each change that has had no effect so far, because docker refuses it
    /// or because it names something that the run has never had.
    pub(crate) fn untried_changes(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for change in &self.overrides.specs {
            let why = match &change.effect {
                OverrideEffect::NoService => {
                    self.why_missing(AwaitedKind::Service, &change.service)
                }
                OverrideEffect::Refused(why) => self.mask.text(why).into_owned(),
                OverrideEffect::Unchanged | OverrideEffect::Changed => continue,
            };
            sentences.push(self.not_tried(&change.written, &why));
        }

        let awaited = &self.overrides.awaited;
        let mut missing: Vec<_> = awaited.iter().filter(|name| !name.exists(self)).collect();
        // One reason is enough for a change, and the task of a missing service would only repeat
        // it.
        missing.dedup_by(|a, b| a.written == b.written);
        for awaited in missing {
            let why = self.why_missing(awaited.kind, &awaited.name);
            sentences.push(self.not_tried(&awaited.written, &why));
        }
        sentences
    }

    fn not_tried(&self, change: &str, why: &str) -> String {
        format!("`{}` was not tried: {why}", self.mask.text(change))
    }

    /// Says that the run has never had an object with a name, and which services, tasks or nodes it
    /// has.
    fn why_missing(&self, kind: AwaitedKind, name: &str) -> String {
        let store = &self.store;
        let (what, others): (&str, Vec<String>) = match kind {
            AwaitedKind::Service | AwaitedKind::ServiceOrId | AwaitedKind::Upstream => {
                let names = store.services().map(|it| it.name().to_owned());
                ("creates no service", names.collect())
            }
            AwaitedKind::NodeOrId => {
                let names = store.nodes().map(|it| it.hostname().to_owned());
                ("has no node", names.collect())
            }
            AwaitedKind::Task => {
                let service = TaskName::parse(name).service;
                ("creates no task", self.task_names_of(service))
            }
            AwaitedKind::Image => return format!("no service of the run has the image `{name}`"),
            AwaitedKind::Network => ("creates no network", Vec::new()),
            AwaitedKind::Secret => ("creates no secret", Vec::new()),
            AwaitedKind::Config => ("creates no config", Vec::new()),
        };

        let name = self.mask.text(name);
        if others.is_empty() {
            format!("the run {what} `{name}`")
        } else {
            format!("the run {what} `{name}`, only {}", listed(&others))
        }
    }

    /// Returns the names of the tasks of a service, one for each slot.
    fn task_names_of(&self, service: &str) -> Vec<String> {
        let Some(service) = self.store.service_by_name(service) else {
            return Vec::new();
        };
        let mut seen_slots = FlatSet::new();
        self.store
            .tasks_of_service(service.id)
            .filter(|task| seen_slots.insert(task.slot_key()))
            .map(|task| self.store.task_name(task))
            .collect()
    }

    /// What a slow image adds to the start of a task. The first tasks are spared, or the steps of
    /// the scenario would begin without them.
    pub(crate) fn start_delay_ns(&self, task: TaskId) -> u64 {
        let delay_ns = self.overrides.start_delay_ns;
        if delay_ns > 0
            && let Some(task) = self.store.task(task)
            && self.is_first_task(task) == Some(false)
        {
            delay_ns
        } else {
            0
        }
    }

    /// Whether a task was created together with its service. None if that service is gone.
    pub(crate) fn is_first_task(&self, task: &Task) -> Option<bool> {
        let service = self.store.service(task.service_id?)?;
        Some(task.meta.created_at < service.meta.created_at + FIRST_TASKS_NS)
    }
}
