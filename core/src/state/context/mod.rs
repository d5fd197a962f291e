//! State shared by all components: clock, event queue, store, network, random streams and trace.
//!
//! Components receive the [`Context`] with every event. They read and write the store, push events
//! as timers, and draw from the random stream for their purpose. They do not know each other.

mod changed;
mod choices;
mod event;
mod fault_events;
mod gaps;
mod incidents;
mod overrides;
mod recent;
mod record;
mod settings;
mod shared_paths;
mod state_facts;
mod value_digests;
mod workloads;

pub(crate) use changed::{Changed, ChangedObjects, ContainerNews};
pub(crate) use choices::Replay;
pub use choices::{Choices, StartFailure, TaskChoice};
pub use event::Event;
pub(crate) use fault_events::FaultEvent;
pub(crate) use gaps::{GapKind, Gaps, NotedGap};
pub(crate) use incidents::{Incidents, LeftData, PendingReason};
pub(crate) use overrides::{
    AwaitedKind, AwaitedName, OverrideEffect, ServiceOverrides, SpecChange, SpecOverride,
};
pub(crate) use recent::RecentChanges;
pub(crate) use record::Trace;
pub use record::{RaftStep, Record, RecordKind};
pub(crate) use settings::Amendment;
pub use settings::{Components, Settings};
pub(crate) use shared_paths::{SharedPaths, is_within};
pub(crate) use value_digests::ValueDigests;
#[cfg(feature = "schema")]
pub(crate) use workloads::WorkloadsSchema;
pub(crate) use workloads::{StackFileSigns, WorkloadTrait, Workloads, name_in_stack};

use std::sync::Arc;

use crate::base::budget::Meter;
use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
pub(crate) use crate::base::kernel::{EventQueue, Timer};
use crate::base::mask::ValueMask;
use crate::base::rng::Stream;
use crate::base::time::{SECOND, SimTime};
use crate::shell::HostShells;
use crate::state::chance::{Chance, ChoiceList, Chooser};
use crate::state::endpoints::{Endpoints, ServiceEndpoints};
use crate::state::engine::bugs::EngineBug;
use crate::state::engine::{HostPorts, Hosts, Images, LocalVolumes};
use crate::state::model::{Node, NodeDescription, SpecEdit};
use crate::state::network::{Absences, HostNetwork};
use crate::state::observed::Observed;
use crate::state::raft::{Elections, Group, Snapshots, Surroundings};
use crate::state::store::{Commit, Store};

/// The maximum time an agent takes to reconnect once a leader is reachable.
const SESSION_WITHIN_NS: u64 = 40 * SECOND;

/// State shared by all components.
#[derive(Clone, Debug)]
pub struct Context {
    /// The current time.
    pub now: SimTime,
    /// Future events.
    pub queue: EventQueue<Event>,
    /// The replicated state of the swarm.
    pub store: Store,
    /// The records of this run and their hash.
    pub trace: Trace,
    /// The events behind records of faults, by the number of the record.
    pub(crate) fault_events: Arc<FlatMap<u64, FaultEvent>>,
    /// The settings of this run.
    pub settings: Arc<Settings>,
    /// One random stream per purpose.
    pub streams: Streams,
    /// How choices are made.
    pub(crate) chance: Chance,
    /// Generates the ID texts of objects.
    pub ids: IdTexts,
    /// The network between the hosts.
    pub network: HostNetwork,
    /// When engines did not gossip.
    pub(crate) absences: Absences,
    /// What engines gossip about.
    pub(crate) endpoints: Endpoints,
    /// The Raft group of the managers.
    pub raft: Group,
    /// Nodes whose certificate has expired, with the time. They cannot rejoin.
    pub expired: BTreeMap<NodeId, SimTime>,
    /// Local volumes by hostname.
    pub volumes: LocalVolumes,
    /// Bridge networks, and the addresses of standalone containers.
    pub hosts: Hosts,
    /// The images of machines and registries.
    pub images: Images,
    /// Whether any image states its memory.
    pub(crate) tracks_memory: bool,
    /// The paths of the hosts in which all nodes see the same files.
    pub(crate) shared_paths: SharedPaths,
    /// The digests of the values that the placeholders in specs and configs stand for.
    pub(crate) digests: Arc<ValueDigests>,
    /// What the owners state of their services. Only findings and advice depend on it.
    pub(crate) workloads: Workloads,
    /// The ports of machines.
    pub ports: HostPorts,
    /// Recent changes of the store, for `docker events`.
    pub recent: RecentChanges,
    /// What has changed since waiting commands were last woken.
    pub changed: Changed,
    /// Files and environment variables of the simulated terminals.
    pub client: HostShells,
    /// Whether the standard output of the current command goes nowhere.
    pub(crate) discards_output: bool,
    /// Counts what commands change on purpose: in the swarm, an engine, a file or a shell. It tells
    /// `undo` which commands only looked.
    pub(crate) edit_count: u64,
    /// What the run has assumed or could not simulate.
    pub(crate) gaps: Gaps,
    /// Harm that was done and that the state does not show.
    pub(crate) incidents: Incidents,
    /// The `depends_on` of each deployed service. A swarm ignores it, so only reports read it.
    pub(crate) dependencies: Arc<BTreeMap<String, Vec<String>>>,
    /// What the stack files show of the deployed services, by name. Only advice depends on it.
    pub(crate) stack_file_signs: Arc<BTreeMap<String, StackFileSigns>>,
    /// What the snapshot of a real cluster has shown.
    pub(crate) observed: Arc<Observed>,
    /// What the run has used of its budget.
    pub(crate) meter: Meter,
    /// What the runner of containers has not seen yet.
    pub(crate) container_news: ContainerNews,
    /// Changes that a remedy makes to the services with these names, whatever commands say.
    pub(crate) edits: Arc<[(String, SpecEdit)]>,
    /// What reports hide in the texts that they quote. No component reads it.
    pub(crate) mask: ValueMask,
    /// Changes that a what-if makes.
    pub(crate) overrides: Arc<ServiceOverrides>,
    /// The names of the scenario's variants, none of which this run has.
    pub(crate) unplayed_variants: Arc<[String]>,
    /// In a replay, the task about which the leader keeps its decisions.
    pub(crate) watched_task: Option<TaskId>,
    /// In a closed lesson, where only known images and programs exist: the programs that it lists,
    /// by image.
    pub(crate) lesson_programs: Option<Arc<BTreeMap<String, Vec<String>>>>,
    /// Decisions taken from a recording, if the run follows one.
    pub followed: Option<Replay>,
}

/// One random stream per purpose.
#[derive(Clone, Debug)]
pub struct Streams {
    /// Breaks ties, with [`Ties::Seeded`].
    pub ties: Stream,
    /// When nodes that go silent sent their last heartbeat.
    pub heartbeats: Stream,
    /// Raft tick phases, election timeouts and back-off.
    pub raft: Stream,
}

impl Streams {
    fn new(seed: u64) -> Self {
        Self {
            ties: Stream::new(seed, "ties"),
            heartbeats: Stream::new(seed, "heartbeats"),
            raft: Stream::new(seed, "raft"),
        }
    }
}

impl Context {
    /// The state at the start of a run.
    pub fn new(settings: Settings) -> Self {
        // The recording of a real swarm is followed in two ways: `chance` gets the nodes of its
        // tasks, and components ask `followed` for the rest.
        let mut chance = Chance::new(settings.seed);
        if let Some(recorded) = &settings.choices {
            chance.follow(recorded.listed().collect());
        }

        Self {
            now: SimTime::ZERO,
            queue: EventQueue::new(),
            store: Store::new(),
            trace: if settings.is_traced {
                Trace::new(record::FORMAT_VERSION, settings.keep_records)
            } else {
                Trace::off()
            },
            streams: Streams::new(settings.seed),
            chance,
            ids: IdTexts::new(settings.seed),
            network: HostNetwork::default(),
            absences: Absences::default(),
            endpoints: Endpoints::default(),
            raft: Group::default(),
            expired: BTreeMap::new(),
            volumes: LocalVolumes::new(),
            hosts: Hosts::default(),
            images: Images::new(&settings.images),
            tracks_memory: false,
            shared_paths: SharedPaths::default(),
            digests: Arc::default(),
            workloads: Workloads::default(),
            ports: HostPorts::default(),
            recent: RecentChanges::default(),
            changed: Changed::default(),
            client: HostShells::default(),
            discards_output: false,
            edit_count: 0,
            gaps: Gaps::default(),
            incidents: Incidents::default(),
            fault_events: Arc::default(),
            dependencies: Arc::default(),
            stack_file_signs: Arc::default(),
            observed: Arc::default(),
            meter: Meter::default(),
            container_news: ContainerNews::default(),
            edits: Arc::default(),
            mask: ValueMask::default(),
            overrides: Arc::default(),
            unplayed_variants: Arc::default(),
            watched_task: None,
            lesson_programs: None,
            followed: settings.choices.clone().map(Replay::new),
            settings: Arc::new(settings),
        }
    }

    /// The machine of a node. For an engine outside of the swarm, that at which the current command
    /// runs.
    pub fn machine(&self, at: NodeId) -> &NodeDescription {
        self.store
            .node(at)
            .and_then(|node| node.description.as_ref())
            .unwrap_or(&self.hosts.current)
    }

    /// The hostname that docker shows for a node. In an imported cluster, several can have the
    /// same.
    pub(crate) fn hostname<'c>(&'c self, node: &'c Node) -> &'c str {
        let real = self.ids.real_hostname(node.id);
        real.unwrap_or_else(|| node.hostname())
    }

    /// The endpoints of the services that this swarm has or had, oldest first.
    pub(crate) fn own_endpoints(
        &self,
    ) -> impl DoubleEndedIterator<Item = (ServiceId, &ServiceEndpoints)> {
        self.endpoints.services().filter(|&(id, service)| {
            service.lane == self.queue.lane() || self.store.service(id).is_some()
        })
    }

    /// The Raft group, with everything it needs from the simulation.
    pub(crate) fn raft_mut(&mut self) -> (&mut Group, Surroundings<'_, Event>) {
        let raft = &self.store.cluster().spec.raft;
        let is_seeded = self.is_seeded();

        let surroundings = Surroundings {
            now: self.now,
            queue: &mut self.queue,
            stream: &mut self.streams.raft,
            network: &self.network,
            snapshots: Snapshots {
                interval: raft.snapshot_interval,
                kept_count: raft.log_entries_for_slow_followers,
            },
            elections: self.followed.as_ref().map(|followed| Elections {
                next: followed.election_after(self.now),
                store: &self.store,
                sessions: followed.sessions(),
            }),
            chooser: Some(Chooser {
                is_seeded,
                chance: &mut self.chance,
                store: &self.store,
                now: self.now,
            }),
        };
        (&mut self.raft, surroundings)
    }

    /// Whether orders and races are drawn. Callers can change the settings in the middle of a run.
    pub(crate) fn is_seeded(&self) -> bool {
        self.settings.ties.is_drawn() || self.chance.is_reseeded()
    }

    /// What makes choices, and the streams that they are drawn from.
    pub(crate) fn chooser(&mut self) -> (Chooser<'_>, &mut Streams) {
        let chooser = Chooser {
            is_seeded: self.is_seeded(),
            chance: &mut self.chance,
            store: &self.store,
            now: self.now,
        };
        (chooser, &mut self.streams)
    }

    /// Follows a list from now on, and draws all other choices from a seed, if there is one.
    pub(crate) fn choose(&mut self, list: ChoiceList, seed: Option<u64>) {
        if let Some(seed) = seed {
            self.streams = Streams::new(seed);
            self.chance.reseed(seed);
        }
        self.chance.follow(list);
        let (raft, mut surroundings) = self.raft_mut();
        raft.choose_timeouts_again(seed.is_some(), &mut surroundings);
    }

    /// Whether the engine of the leader has a bug.
    pub(crate) fn leader_has(&self, bug: EngineBug) -> bool {
        let seat = self.raft.leader().and_then(|id| self.raft.seat_of(id));
        seat.is_some_and(|seat| bug.is_on(self.machine(seat.host)))
    }

    /// The recorded decisions about a task, if the run follows a recording.
    pub fn choice(&self, task: TaskId) -> Option<&TaskChoice> {
        self.followed.as_ref()?.of(task)
    }

    /// When a disconnected node reconnected in the recording that the run follows. None if that is
    /// implausibly late.
    pub(crate) fn recorded_session(&self, node: NodeId) -> Option<SimTime> {
        let followed = self.followed.as_ref()?;
        let at = followed.session_after(self.store.node(node)?.hostname(), self.now)?;
        (at.since(self.now) <= SESSION_WITHIN_NS).then_some(at)
    }

    /// Records a commit before any component reacts to it.
    pub(crate) fn note_commit(&mut self, commit: &Commit) {
        self.trace.record_each(commit.at, &commit.changes);
        self.recent.note(commit);
        self.changed.note(commit);
        self.note_awaited_names(commit);
        self.chance
            .on_changes(&self.store, commit.at, &commit.changes);
        if let Some(followed) = &mut self.followed {
            followed.on_changes(&self.store, &commit.changes);
        }
    }

    /// Schedules an event after a delay.
    pub fn after(&mut self, delay_ns: u64, event: Event) -> Timer {
        self.queue.push(self.now + delay_ns, event)
    }
}
