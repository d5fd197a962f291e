//! The table of all kinds of findings, with their IDs, severities and generic remedies.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::FindingSeverity::{self, Critical, High, Low, Medium};
use crate::base::diagnostic::nearest;
use crate::state::message::{Message, check, finding, release, risk};

/// What a finding is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum SubjectKind {
    /// The swarm as a whole.
    Swarm,
    /// A service.
    Service,
    /// A node.
    Node,
    /// A network.
    Network,
    /// A client of the scenario, a published port, or a route of a proxy.
    Client,
    /// An expectation of the scenario. Its name is the text of the expected state.
    Expectation,
}

/// The properties of one [`FindingKind`].
struct KindRow {
    id: &'static str,
    /// Other names for `id`. An entry in the file of accepted findings also matches this kind if
    /// its ID has one of them.
    aliases: &'static [&'static str],
    subject: SubjectKind,
    severities: [FindingSeverity; 2],
    about: &'static str,
    remedy: Option<fn() -> Message>,
}

/// Declares [`FindingKind`]. A row has the ID with its other names, the subject, the lowest and the
/// highest severity, and an optional generic remedy. The doc comment of a row is also the text that
/// [`FindingKind::about`] returns.
macro_rules! findings {
    ($(
        #[doc = $about:literal]
        $name:ident $id:literal $(or $aliases:expr)?, $subject:ident,
        $least:ident..=$most:ident $(, $remedy:path)?;
    )*) => {
        /// A kind of thing that is wrong with a swarm.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum FindingKind {
            $(#[doc = $about] $name,)*
        }

        impl FindingKind {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            const ROWS: &[KindRow] = &[$(KindRow {
                id: $id,
                aliases: findings!(@or $($aliases)?; &[]),
                subject: SubjectKind::$subject,
                severities: [$least, $most],
                about: $about,
                remedy: findings!(@or $(Some($remedy))?; None),
            }),*];
        }
    };
    (@or $given:expr; $default:expr) => { $given };
    (@or ; $default:expr) => { $default };
}

/// The words that finding IDs use for an outage, or for the risk of one.
const DOWN: &[&str] = &["outage", "served", "one-node", "loss"];
/// The words that finding IDs use for a service that stays under-replicated.
const MISSING: &[&str] = &["short", "recovers", "unplaced"];

findings! {
    /// A task starts without its data: it moves and its volume does not, or it mounts another volume.
    DataLeftBehind "data-left-behind", Service, Critical..=Critical, finding::keep_with_data;
    /// A service lacks tasks for good. It is critical if none runs.
    Short "short" or MISSING, Service, Medium..=Critical;
    /// Tasks have ended, and the restart policy does not replace them.
    RestartsUsedUp "restarts-used-up" or MISSING, Service, High..=Critical;
    /// Tasks end and are replaced again and again.
    Loop "loop", Service, High..=Critical;
    /// No task of a service is available: for less than 5 s, less than a minute, or longer.
    Outage "outage" or DOWN, Service, Low..=High, check::spread_replicas;
    /// No majority of the managers can agree. An election does not count.
    Quorum "quorum", Swarm, High..=High, finding::more_managers;
    /// Two containers of a service with one replica write to the same volume at once.
    TwoWriters "two-writers" or &["alone"], Service, High..=High, finding::one_writer;
    /// A service with one replica has two containers. It is low if a start-first update asks for that.
    RunsTwice "runs-twice" or &["alone", "two-writers"], Service, Low..=Medium, check::refuse_second;
    /// An update or a rollback waits for ever.
    UpdateStuck "update-stuck" or &["updated"], Service, High..=High;
    /// An update or a rollback is paused, or has stopped before its end.
    UpdatePaused "update-paused" or &["updated"], Service, High..=High, check::continue_update;
    /// An update has failed and is taken back.
    RolledBack "rolled-back" or &["updated"], Service, High..=High, finding::see_failed_tasks;
    /// Requests fail.
    Requests "requests" or &["answered", "route"], Client, Medium..=Medium, check::retry_requests;
    /// A manager waits for the unlock key.
    Locked "locked", Node, High..=High, finding::have_key;
    /// Swarm works as designed, and surprises its operator: it counts the tasks of a lost node, for example.
    Pitfall "pitfall", Service, Low..=Low;
    /// An expectation of the scenario does not hold.
    Expected "expected", Expectation, High..=High;
    /// A node does not become ready after its reboot.
    NotBack "not-back", Node, High..=High;
    /// Requests to a port or a route fail although its services run, as when Traefik drops a router.
    Route "route", Client, High..=High;
    /// The cluster needs more workers.
    TooSmall "too-small", Swarm, High..=High;
    /// Some tasks of a service fit on no other node while their node is down.
    Loss "loss" or DOWN, Service, Medium..=Medium;
    /// A service is removed, and no task uses its volume any more.
    DataPruned "data-pruned", Service, Critical..=Critical;
    /// A service takes a name that another one has on the same network.
    NameTaken "name-taken", Service, High..=High;
    /// Published ports change while old tasks run, and engines before 29.7 lose the new tasks.
    PortChange "port-change", Service, High..=High;
    /// A network exists already, and docker leaves it as it is.
    NetworkKept "network-kept", Network, Medium..=Medium;
    /// A volume exists already, and docker leaves it as it is.
    VolumeKept "volume-kept", Service, Medium..=Medium;
    /// The tasks of a node do not fit on the others if it fails.
    NodeLoss "node-loss", Node, Medium..=Medium;
    /// The tasks of a service are never started again.
    NeverRestarts "never-restarts" or &["restarts-used-up", "recovers"], Service, Medium..=Medium, finding::restart_always;
    /// All tasks of a service run on one node, though it may use others.
    SameNode "same-node" or DOWN, Service, Medium..=Medium;
    /// A task with a local volume may move to another node.
    LocalVolume "local-volume" or &["data-left-behind"], Service, Medium..=Medium, finding::keep_with_data;
    /// An update stops all tasks at once.
    UpdateStopsAll "update" or DOWN, Service, Medium..=Medium;
    /// The next task of a slot may start before the previous one has stopped.
    TwoInSlot "two-in-slot", Service, Medium..=Medium;
    /// A port is published on the host, and there are fewer nodes than tasks.
    HostPort "host-port", Service, Medium..=Medium;
    /// So few managers are reachable that the loss of another one ends the quorum.
    QuorumAtRisk "quorum-at-risk" or &["quorum"], Swarm, Medium..=Medium;
    /// A limit of restarts is never reached.
    RestartWindow "restart-window", Service, Low..=Low;
    /// A mounted path may not exist on every node.
    BindMount "bind-mount", Service, Low..=Low, finding::create_path;
    /// `depends_on` has no effect in a swarm.
    DependsOn "depends-on", Service, Low..=Low, finding::retry_at_start;
    /// The swarm has one manager.
    SingleManager "single-manager" or &["quorum"], Swarm, Low..=Low;
    /// A service has one task.
    OneTask "one-task" or DOWN, Service, Low..=Low;
    /// A service with a published port or the labels of a proxy has no health check.
    NoHealthCheck "no-health-check", Service, Low..=Low, finding::add_health_check;
    /// A manager runs tasks.
    BusyManagers "busy-managers", Node, Low..=Low;
    /// A well-known image lacks a variable, the secret with its password or the program of its health check, or its data is mounted in the wrong place or is of another version.
    Exits "exits", Service, High..=High;
    /// Two containers of a well-known database can have the same data directory.
    SharedData "shared-data", Service, High..=High, finding::own_volume;
    /// A task gets no requests for more than a minute, until its first health check.
    LateHealthCheck "late-health-check", Service, Medium..=Medium, finding::add_start_period;
    /// `max_attempts` has no `window`, so restarts add up for as long as the spec stays. It never fails a command.
    NoRestartWindow "no-restart-window" or &["restarts-used-up"], Service, Low..=Low, finding::add_window;
    /// The memory limits of the tasks on a node are more than its memory. It never fails a command.
    Overcommitted "overcommitted", Node, Low..=Low, finding::reserve;
    /// No service reserves CPU or memory. It never fails a command.
    NothingReserved "nothing-reserved", Swarm, Low..=Low, finding::reserve;
    /// A database keeps its data in a path of the host, and may move to another node.
    HostData "host-data" or &["data-left-behind"], Service, High..=High, finding::keep_with_data;
    /// A well-known database has no volume, so each new task starts empty.
    NoVolume "no-volume", Service, Medium..=Medium, finding::add_volume;
    /// With a health check and the restart condition `on-failure`, an unhealthy task may never be replaced.
    EndsIfUnhealthy "ends-if-unhealthy" or &["restarts-used-up", "recovers"], Service, High..=High, finding::restart_always;
    /// Each update of a single replica drops requests, because the old task stops first.
    UpdateGap "update-gap" or DOWN, Service, Low..=Low, finding::start_first;
    /// No node meets the constraints of a global service, so it has no task.
    NoNode "no-node", Service, High..=High, finding::compare_constraints;
    /// A task reserves more than 64 GiB or 32 CPUs, and the cluster is a generated one. It never fails a command.
    LargeMachine "large-machine", Service, Medium..=Medium, finding::check_reservation;
    /// A Traefik reads the services through the socket of its node, and may run on a worker, where it finds none.
    NeedsManager "needs-manager", Service, High..=High, finding::run_on_managers;
    /// Docker refuses a stack file. Only `lint` has this as a finding; for other commands it is an error.
    Refused "refused", Swarm, Critical..=Critical;
    /// `lint` could not deploy a stack, for lack of a variable or because a part of it is not simulated.
    NotChecked "not-checked", Swarm, Medium..=Medium;
    /// Two stacks that `lint` reads have the same published port or router, so they cannot run in one swarm.
    Conflict "conflict", Service, Low..=Low;
    /// A comment tells `lint` to ignore a finding that is not there.
    UnusedIgnore "unused-ignore", Swarm, Low..=Low;
    /// Docker drops a published port when it merges stack files.
    PortDropped "port-dropped", Service, Medium..=Medium, risk::define_in_one_file;
    /// With other ties and timings, the deployment of a plan ends differently for a service.
    ByChance "by-chance", Service, Low..=Low;
    /// A key of a stack file has no effect in a swarm, such as `devices` or a spread that names no label.
    IgnoredKey "ignored-key", Service, Low..=Low, finding::do_without_key;
    /// A port is published with an address such as 127.0.0.1, and Swarm opens it on all addresses.
    OpenPort "open-port", Service, Low..=Low, finding::unpublish_port;
    /// A route works in the simulation, and may not with the real Traefik.
    RouteRisk "route-risk", Service, Low..=Low;
    /// A well-known image may not work as the stack file expects, depending on its version or its settings.
    ImageRisk "image-risk", Service, Low..=Low;
    /// An engine before 29.6.0 has caused or prolonged an outage by a wait for an overlay network. It never fails a command.
    NetworkWait "network-wait", Service, Low..=Low, finding::upgrade_for_networks;
    /// With the restart condition `on-failure`, a server may stay down after a reboot or a restart of Docker. Only `lint` reports it, since `check` plays the reboot.
    EndsWithEngine "ends-with-engine" or &["restarts-used-up", "recovers"], Service, Low..=Low, finding::restart_always;
    /// After a deployment, a service shares no network with one that it names and could reach before.
    CutOff "cut-off", Service, High..=High, finding::share_network;
    /// An expectation could not fail, or a command of `operations` changed nothing, so a search has not tested it.
    NotDecided "not-decided", Expectation, High..=High;
    /// A bad release that a search has tried is not rolled back, or leaves its service down. It is critical if the service is down, and medium if it stays up.
    BadRelease "bad-release", Service, Medium..=Critical, release::set_rollback;
}

impl FindingKind {
    const fn row(self) -> &'static KindRow {
        &Self::ROWS[self as usize]
    }

    /// Returns the stable name of this kind, such as `data-left-behind`.
    pub const fn as_str(self) -> &'static str {
        self.row().id
    }

    /// Returns the kind with this stable name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.as_str() == name)
    }

    /// Returns a description of this kind in a sentence or two.
    pub fn about(self) -> &'static str {
        self.row().about.trim_start()
    }

    /// Returns what findings of this kind are about, such as a service or a node.
    pub const fn subject(self) -> SubjectKind {
        self.row().subject
    }

    /// Returns the lowest and the highest severity that a finding of this kind can have.
    pub const fn severities(self) -> [FindingSeverity; 2] {
        self.row().severities
    }

    /// Returns the words that match this kind in the ID of an accepted finding: its stable name,
    /// then its aliases.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        let KindRow { id, aliases, .. } = self.row();
        let others = aliases.iter().filter(move |it| *it != id);
        [id].into_iter().chain(others).copied()
    }

    /// Returns the generic remedy for this kind, which does not depend on the cause, if there is
    /// one.
    pub fn remedy(self) -> Option<Message> {
        self.row().remedy.map(|remedy| remedy())
    }

    /// Whether this kind means that a service stays under-replicated.
    pub(crate) const fn is_shortage(self) -> bool {
        matches!(self, Self::Short | Self::RestartsUsedUp | Self::Loop)
    }

    /// Whether findings of this kind are only remarks: every report has them, but they pass even
    /// with `--fail-on`.
    pub(crate) const fn is_remark(self) -> bool {
        matches!(
            self,
            Self::NoRestartWindow
                | Self::Overcommitted
                | Self::NothingReserved
                | Self::LargeMachine
                | Self::NetworkWait
        )
    }

    /// Whether this kind is found in the service specs without a run, and has no equivalent among
    /// the risks of a plan.
    pub(crate) const fn is_of_specs(self) -> bool {
        matches!(
            self,
            Self::Exits
                | Self::PortDropped
                | Self::HostData
                | Self::NoVolume
                | Self::EndsIfUnhealthy
                | Self::UpdateGap
                | Self::NoNode
                | Self::NeedsManager
                | Self::LargeMachine
                | Self::SharedData
                | Self::LateHealthCheck
                | Self::NoRestartWindow
                | Self::Overcommitted
                | Self::NothingReserved
        )
    }

    /// Whether this kind is found in the history of a run. The other kinds are found in its current
    /// state.
    pub(crate) const fn is_event(self) -> bool {
        matches!(
            self,
            Self::DataLeftBehind
                | Self::Outage
                | Self::Quorum
                | Self::TwoWriters
                | Self::RunsTwice
                | Self::RolledBack
                | Self::NetworkWait
        )
    }
}

impl Serialize for FindingKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl<'de> Deserialize<'de> for FindingKind {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        Self::named(&name).ok_or_else(|| {
            let example =
                nearest(&name, Self::ALL.iter().map(|it| it.as_str())).unwrap_or("outage");
            let message =
                format!("`{name}` is no kind of finding: expected one such as `{example}`");
            serde::de::Error::custom(message)
        })
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for FindingKind {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "FindingKind".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let names: Vec<&str> = Self::ALL.iter().map(|it| it.as_str()).collect();
        schemars::json_schema!({
            "description": "A kind of thing that is wrong with a swarm.",
            "type": "string",
            "enum": names,
        })
    }
}
