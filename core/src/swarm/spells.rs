//! Spells: the times in which a service had no task or one too many, or the managers had no quorum.
//!
//! They are part of the state, so a run has the same ones whether it keeps its records or not. They go by the
//! containers, not by what the managers know, and a state that lasts no time is none.
//!
//! A service that serves has a *witness*, one task that does. Only its loss makes it necessary to look at the others.

use std::sync::Arc;

use super::Swarm;
use super::local_data::shared_storage;
use super::quorum::Quorum;
use crate::base::collections::{BTreeSet, FlatMap, StableSort as _};
use crate::base::ids::{ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::{Container, HealthState, TouchedContainers};
use crate::state::model::{Service, ServiceMode, SlotKey, Task, UpdateOrder};
use crate::state::registry::image_of;
use crate::state::store::{Change, Commit};

/// What is wrong during a spell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SpellKind {
    /// A service that has served, and is to, has no task that does.
    Outage,
    /// The one replica of a service has two containers.
    Twice,
    /// The same, because an update starts the new one first.
    Overlap,
    /// The same, and both write to this volume or path.
    TwoWriters(String),
    /// No majority of the managers can agree.
    NoQuorum(Quorum),
}

/// A time in which something was wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Spell {
    pub(crate) kind: SpellKind,
    pub(crate) from: SimTime,
    /// None while it lasts.
    pub(crate) until: Option<SimTime>,
}

impl Spell {
    /// How much of it lies between two moments.
    pub(crate) fn lasting_ns(&self, since: SimTime, now: SimTime) -> u64 {
        let from = self.from.max(since);
        self.until.unwrap_or(now).max(from).since(from)
    }

    fn is_like(&self, other: &Self) -> bool {
        std::mem::discriminant(&self.kind) == std::mem::discriminant(&other.kind)
    }
}

/// The spells of a subject that exclude each other. One is dropped when a later one of its kind is as long, so a
/// restart loop does not fill the memory, and the longest since any moment is still known.
#[derive(Clone, Debug, Default)]
struct SpellList(Vec<Spell>);

impl SpellList {
    fn open(&self) -> Option<&Spell> {
        self.0.last().filter(|it| it.until.is_none())
    }

    /// Says what is wrong from a moment on.
    fn set(&mut self, at: SimTime, kind: Option<SpellKind>) {
        let next = kind.map(|kind| Spell {
            kind,
            from: at,
            until: None,
        });
        if let Some(mut ended) = self.0.pop_if(|it| it.until.is_none()) {
            if let Some(next) = next.as_ref().filter(|it| it.is_like(&ended)) {
                ended.kind.clone_from(&next.kind);
                return self.0.push(ended);
            }
            ended.until = Some(at);
            let length_ns = |it: &Spell| it.lasting_ns(SimTime::ZERO, at);
            if length_ns(&ended) > 0 {
                self.0
                    .retain(|it| !it.is_like(&ended) || length_ns(it) > length_ns(&ended));
                self.0.push(ended);
            }
        }
        self.0.extend(next);
    }
}

#[derive(Clone, Debug, Default)]
struct ServiceSpells {
    /// It outlives the service.
    name: Arc<str>,
    witness: Option<TaskId>,
    /// The slot that has two containers.
    doubled: Option<SlotKey>,
    outages: SpellList,
    doubles: SpellList,
}

/// The spells of the followed swarm.
#[derive(Clone, Debug, Default)]
pub(crate) struct Spells {
    /// The moment whose changes have yet to be looked at.
    moment: SimTime,
    /// Services that were written or have lost a task then, perhaps repeated.
    written: Vec<ServiceId>,
    /// When the container of a task changes by itself.
    due: BTreeSet<(SimTime, TaskId)>,
    /// Shared, so that a fork only copies those that it changes.
    services: FlatMap<ServiceId, Arc<ServiceSpells>>,
    quorum: SpellList,
}

impl Spells {
    pub(super) fn note_commit(&mut self, commit: &Commit) {
        for change in &commit.changes {
            let service = match change {
                Change::Service(delta) => Some(delta.object().id),
                Change::Task(delta) if delta.present().is_none() => delta.object().service_id,
                _ => None,
            };
            if service.is_some() && self.written.last().copied() != service {
                self.written.extend(service);
            }
        }
    }

    /// The spells of the managers.
    pub(crate) fn of_quorum(&self) -> &[Spell] {
        &self.quorum.0
    }

    /// The spells of all services, removed ones too, each with the ID and the name of its service.
    pub(crate) fn of_services(&self) -> impl Iterator<Item = (ServiceId, &str, &Spell)> {
        self.services.iter().flat_map(|(&id, it)| {
            let spells = it.outages.0.iter().chain(&it.doubles.0);
            spells.map(move |spell| (id, &*it.name, spell))
        })
    }

    /// Looks at the changes of the last moment, and at what containers do by themselves until a later one.
    fn advance(&mut self, swarm: &Swarm, touched: TouchedContainers, to: SimTime) {
        let (at, store) = (self.moment, &swarm.kernel.store);
        self.quorum
            .set(at, Quorum::lost(swarm).map(SpellKind::NoQuorum));
        let mut services = std::mem::take(&mut self.written);
        services.order();
        services.dedup();
        for service in services {
            self.look(swarm, service, None, at);
        }
        for task in touched.into_tasks(store) {
            self.look_at_task(swarm, task, at);
        }
        while let Some(&(at, task)) = self.due.first().filter(|(at, _)| *at <= to) {
            self.due.pop_first();
            self.look_at_task(swarm, task, at);
        }
        self.moment = to;
    }

    fn look_at_task(&mut self, swarm: &Swarm, task: TaskId, at: SimTime) {
        let Some(task) = swarm.kernel.store.task(task) else {
            return;
        };
        if let Some(container) = swarm.cluster().container_of(task) {
            let warm_at = warm_at(swarm, task, container).filter(|it| *it > at);
            let next = container.next_state_at(at).into_iter().chain(warm_at).min();
            self.due.extend(next.map(|next| (next, task.id)));
        }
        if let Some(service) = task.service_id {
            self.look(swarm, service, Some(task), at);
        }
    }

    /// Looks at a service after a change of one task, or of the service itself.
    fn look(&mut self, swarm: &Swarm, id: ServiceId, changed: Option<&Task>, at: SimTime) {
        let store = &swarm.kernel.store;
        let service = store.service(id).filter(|it| match it.spec.mode {
            ServiceMode::Replicated { replicas } => replicas > 0,
            mode => !mode.is_job(),
        });
        let known = self.services.get(&id);
        let Some(service) = service else {
            if let Some(known) = self.services.get_mut(&id).map(Arc::make_mut) {
                (known.witness, known.doubled) = (None, None);
                known.outages.set(at, None);
                known.doubles.set(at, None);
            }
            return;
        };
        let answers = |task: &Task| answers(swarm, task, at);
        let (witness, doubled) = known.map_or((None, None), |it| (it.witness, it.doubled));
        let next_witness = match witness {
            None => changed.filter(|it| answers(it)).map(|it| it.id),
            Some(id) if store.task(id).is_some_and(|it| answers(it)) => witness,
            // An update replaces the newest last.
            Some(_) => (store.tasks_of_service(id).filter(|it| answers(it)))
                .map(|it| it.id)
                .max(),
        };
        let mut slots = doubled.into_iter().chain(changed.map(Task::slot_key));
        let double = slots.find_map(|slot| Some((slot, double(swarm, service, slot, at)?)));
        if next_witness == witness && doubled.is_none() && double.is_none() {
            return;
        }
        let known = self.services.entry(id).or_insert_with(|| {
            Arc::new(ServiceSpells {
                name: service.name().into(),
                ..ServiceSpells::default()
            })
        });
        let known = Arc::make_mut(known);
        let has_served = witness.is_some() || known.outages.open().is_some();
        let is_out = has_served && next_witness.is_none();
        known.witness = next_witness;
        known.outages.set(at, is_out.then_some(SpellKind::Outage));
        let kind;
        (known.doubled, kind) = double.unzip();
        known.doubles.set(at, kind);
    }
}

/// When a container without a health check is past the warm-up of its image, if that has one. The swarm does not wait
/// for it, but clients do.
fn warm_at(swarm: &Swarm, task: &Task, container: &Container) -> Option<SimTime> {
    let image = image_of(&swarm.kernel.settings, &task.spec)?;
    image.serving.warm_up?;
    let is_checked = container.health_at(SimTime::ZERO).is_some();
    (!is_checked).then(|| (container.warm_at(Some(&image.serving))).unwrap_or(SimTime::MAX))
}

/// The container of a task, if it runs at a moment.
fn running<'s>(swarm: &'s Swarm, task: &Task, at: SimTime) -> Option<&'s Container> {
    let container = swarm.cluster().container_of(task)?;
    (container.runs_at(at) && swarm.has_power(task.node_id?)).then_some(container)
}

/// Whether the container of a task runs, is healthy and is warm.
fn answers(swarm: &Swarm, task: &Task, at: SimTime) -> bool {
    running(swarm, task, at).is_some_and(|container| {
        (container.health_at(at)).is_none_or(|it| it == HealthState::Healthy)
            && warm_at(swarm, task, container).is_none_or(|warm_at| warm_at <= at)
    })
}

/// What is wrong if the slot of a service with one replica has two containers.
fn double(swarm: &Swarm, service: &Service, slot: SlotKey, at: SimTime) -> Option<SpellKind> {
    if service.spec.mode != (ServiceMode::Replicated { replicas: 1 }) {
        return None;
    }
    let tasks = swarm.kernel.store.tasks_of_slot(service.id, slot);
    let mut tasks = tasks.filter(|it| running(swarm, it, at).is_some());
    let (old, new) = (tasks.next()?, tasks.last()?);
    let configs = [service.spec.update, service.spec.rollback];
    let starts_first = (configs.iter().flatten()).any(|it| it.order == UpdateOrder::StartFirst);
    Some(match shared_storage(old, new) {
        Some(storage) => SpellKind::TwoWriters(storage.to_owned()),
        None if starts_first && old.spec_version != new.spec_version => SpellKind::Overlap,
        None => SpellKind::Twice,
    })
}

impl Swarm {
    /// Brings the spells up to date. Call it before anything changes at a moment.
    pub(crate) fn advance_spells(&mut self, to: SimTime) {
        if to > self.spells.moment && self.is_followed() {
            let (mut spells, touched) = (
                std::mem::take(&mut self.spells),
                std::mem::take(&mut self.agents.touched),
            );
            spells.advance(self, touched, to);
            self.spells = spells;
        }
    }

    /// The spells so far.
    pub(crate) fn spells(&self) -> Spells {
        let mut spells = self.spells.clone();
        spells.advance(self, self.agents.touched.clone(), self.kernel.now);
        spells
    }
}
