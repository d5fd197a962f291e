//! The table of upstream bugs that users see, by the version of the engine.
//!
//! The versions come from the source of each release of moby up to 29.7.2. A bug is either
//! modelled, or a component notes that a run has met its conditions, and the verdict lists it among
//! the assumptions.

use std::fmt;

use crate::state::model::NodeDescription;

/// The version of an engine, such as 28.2.2.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EngineVersion(pub(crate) [u32; 3]);

impl EngineVersion {
    /// The version that `--engine 28` chooses.
    pub(crate) const DOCKER_28: Self = Self([28, 2, 2]);
    /// The version that `--engine 29` chooses. Nothing is known about later ones.
    pub(crate) const DOCKER_29: Self = Self([29, 7, 2]);

    /// Reads the numbers at the start of `28.5.2+dfsg4`. Missing ones are 0.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let dotted = text
            .split(|c: char| c != '.' && !c.is_ascii_digit())
            .next()?;
        let mut numbers = dotted.split('.').map(|it| it.parse().ok());
        let major = numbers.next()??;
        let minor = numbers.next().flatten().unwrap_or(0);
        let patch = numbers.next().flatten().unwrap_or(0);
        Some(Self([major, minor, patch]))
    }

    /// Returns the version of a machine's engine, if the machine has reported it.
    pub(crate) fn of(machine: &NodeDescription) -> Option<Self> {
        Self::parse(&machine.engine.as_ref()?.engine_version)
    }

    /// The newest version of the API that the real engine has, if that is newer than the simulated
    /// one.
    pub(crate) fn newer_api(self) -> Option<(u32, u32)> {
        match self.0 {
            [..28, ..] | [28, ..3, _] => None,
            [28, ..] => Some((1, 51)),
            [29, ..2, _] => Some((1, 52)),
            [29, 2, _] => Some((1, 53)),
            [29, 3..6, _] => Some((1, 54)),
            _ => Some((1, 55)),
        }
    }

    /// The oldest version of the API that it accepts, of those that are simulated.
    pub(crate) fn oldest_api(self) -> (u32, u32) {
        match self.0 {
            [..29, ..] => (1, 24),
            [29, ..3, _] => (1, 44),
            _ => (1, 40),
        }
    }
}

impl fmt::Display for EngineVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [major, minor, patch] = self.0;
        write!(f, "{major}.{minor}.{patch}")
    }
}

/// From the first version to before the second.
type VersionRange = [[u32; 3]; 2];

const FIRST: [u32; 3] = [0; 3];
const UNFIXED: [u32; 3] = [u32::MAX; 3];

/// Declares [`EngineBug`]. A row has the name, whether it is modelled, whose engine counts, the
/// versions, what users see, when they do, and the source.
macro_rules! bugs {
    ($(
        $name:ident $id:literal, $how:ident, $whose:ident, [$($from:tt..$to:tt),*],
        $what:literal, $when:literal, $source:literal;
    )*) => {
        /// A bug of Docker, or a change that breaks clients.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum EngineBug {
            $(#[doc = concat!("With it, ", $what, ".")] $name,)*
        }

        impl EngineBug {
            /// All that are known.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            const ROWS: &[EngineBugRow] = &[$(EngineBugRow {
                id: $id,
                handling: BugHandling::$how,
                host: BugHost::$whose,
                versions: &[$([$from, $to]),*],
                what: $what,
                when: $when,
                source: $source,
            }),*];
        }
    };
}

/// What the table says about a bug.
struct EngineBugRow {
    id: &'static str,
    handling: BugHandling,
    host: BugHost,
    versions: &'static [VersionRange],
    what: &'static str,
    when: &'static str,
    source: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum BugHandling {
    Modelled,
    Assumed,
}

/// Whose engine has to have a bug for it to show.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BugHost {
    Leader,
    Node,
}

bugs! {
    JobRunsTwice "job-runs-twice", Modelled, Leader, [FIRST..UNFIXED],
        "a job gets its tasks twice, and may run without end",
        "a manager leads a second time without a restart",
        "SwarmKit `manager/manager.go`, `becomeFollower`";
    JobsHoldReservations "jobs-hold-reservations", Modelled, Leader, [FIRST..[29, 6, 0]],
        "tasks are rejected to make room for completed tasks of jobs",
        "a job has reservations, and one of its nodes changes or a new leader starts",
        "moby/moby#52652, moby/swarmkit#3237";
    PortChangeLosesTasks "port-change-loses-tasks", Modelled, Node, [FIRST..[29, 7, 0]],
        "the routing mesh does not reach the new tasks of a service",
        "an update changes the ports that it publishes",
        "moby/moby#51657";
    OldClientRefused "old-client-refused", Modelled, Node, [[29, 0, 0]..UNFIXED],
        "clients of an API before 1.44 are refused; from 29.3, those before 1.40",
        "a program such as an older Traefik uses the socket",
        "moby `daemon/config/config.go`; intended";
    AliasChangeIgnored "alias-change-ignored", Assumed, Node, [FIRST..[29, 5, 0]],
        "a new alias does not resolve, and a removed one still does",
        "a rolling update changes the aliases of a service with a virtual IP",
        "moby/moby#44009, moby/moby#52236";
    GracePeriodDrops "grace-period-drops", Assumed, Node, [[25, 0, 13]..[25, 0, 15], [29, 0, 0]..[29, 1, 5]],
        "open connections through other nodes break as soon as a task is told to stop",
        "a task behind a virtual IP or the routing mesh is stopped",
        "moby/moby#51842";
    SpreadHangsScheduler "spread-hangs-scheduler", Assumed, Leader, [FIRST..[25, 0, 12], [26, 0, 0]..[28, 3, 0]],
        "the scheduler hangs, and all new tasks stay pending",
        "a service with a spread preference has more tasks to place, and each value is full or above its share",
        "moby/swarmkit#3200";
    MissingPlacementCrash "missing-placement-crash", Assumed, Leader, [FIRST..[29, 7, 0]],
        "the engine of the leader crashes",
        "an update through the API leaves out `Placement`, and changes nothing else in the tasks",
        "moby/moby#37883, moby/swarmkit#2950";
    RemovedJobLeavesTasks "removed-job-leaves-tasks", Assumed, Leader, [FIRST..[23, 0, 2]],
        "the tasks of a job stay and keep running",
        "the job is removed",
        "moby/swarmkit#3112";
    EncryptedMixedEngines "encrypted-mixed-engines", Assumed, Node, [[25, 0, 13]..[25, 0, 15], [28, 2, 2]..[28, 3, 0], [29, 0, 0]..[29, 2, 1]],
        "no traffic passes between these engines and others",
        "a service uses an encrypted network, and only some nodes have these versions",
        "moby/moby#51798";
    EncryptedCustomPort "encrypted-custom-port", Assumed, Node, [FIRST..[23, 0, 7], [24, 0, 0]..[24, 0, 3]],
        "no traffic passes between nodes",
        "a service uses an encrypted network, and the data path port is not 4789",
        "moby/moby#45635";
    DeniedPullRejects "denied-pull-rejects", Assumed, Node, [[29, 6, 0]..[29, 7, 0]],
        "a task is rejected although its node has the image",
        "the registry answers the pull with `unauthorized`, as it can without `--with-registry-auth`",
        "moby a7cf7eac0a, fixed by 898a7d799e";
    LocalNamesMissing "local-names-missing", Assumed, Node, [[29, 0, 0]..[29, 0, 1]],
        "the name of a container does not resolve",
        "it joins a user-defined local network on a node of a swarm",
        "moby a8b9eff90, fixed by 2e41476a5f";
    GossipSyncWaits "gossip-sync-waits", Modelled, Node, [FIRST..[29, 6, 0]],
        "a task can wait 30 s for its overlay network",
        "its engine has just started (the race `gossip-sync`), or joins several networks at once (`network-join`)",
        "fixed by moby 07c6062e1f, which leaves `quick-return-waits`";
    RejoinLosesNames "rejoin-loses-names", Assumed, Node, [FIRST..UNFIXED],
        "the name of a service can stay unknown on other nodes until its tasks are replaced",
        "gossip declares a node failed, and it comes back with its engine and its tasks still running",
        "fixed after 29.7.2 by moby 6cf8465115";
    UpdateSkipsDigest "update-skips-digest", Modelled, Node, [[29, 0, 0]..UNFIXED],
        "the service loses its digest, and later updates to the same tag replace no task",
        "`docker service update --image` is typed on such a node",
        "docker/cli#7302; the client is taken to have the engine's version";
    QuickReturnWaits "quick-return-waits", Modelled, Node, [FIRST..UNFIXED],
        "a task can wait 30 s for its overlay network, and is then rejected",
        "its engine is back within about 5 s of a power loss or a kill, and waits for an answer from its former self",
        "recorded on 29.7.2; before 29.6.0, the wait is simulated as `gossip-sync-waits`, without the rejection";
    PendingTaskForgotten "pending-task-forgotten", Modelled, Leader, [[20, 10, 4]..UNFIXED],
        "a pending task is never scheduled, although a node fits it again",
        "its service is changed, even only scaled, while no node fits the task",
        "moby/moby#53722";
}

impl EngineBug {
    const fn row(self) -> &'static EngineBugRow {
        &Self::ROWS[self as usize]
    }

    /// The bug's stable name, such as `job-runs-twice`.
    pub const fn as_str(self) -> &'static str {
        self.row().id
    }

    /// What users see.
    pub const fn what(self) -> &'static str {
        self.row().what
    }

    /// When users see the bug.
    pub const fn when(self) -> &'static str {
        self.row().when
    }

    /// Where upstream has it.
    pub const fn source(self) -> &'static str {
        self.row().source
    }

    /// Whether engines of its versions have it in the simulation too. Otherwise it is an assumption
    /// of each run that meets its conditions.
    pub fn is_modelled(self) -> bool {
        self.row().handling == BugHandling::Modelled
    }

    /// Whether only the engine of the leader counts.
    pub fn is_of_leader(self) -> bool {
        self.row().host == BugHost::Leader
    }

    /// The versions that have it, such as `before 29.6.0`.
    pub fn versions(self) -> String {
        let ranges = self
            .row()
            .versions
            .iter()
            .map(|range| match range.map(EngineVersion) {
                [EngineVersion(FIRST), EngineVersion(UNFIXED)] => "all".to_owned(),
                [EngineVersion(FIRST), to] => format!("before {to}"),
                [from, EngineVersion(UNFIXED)] => format!("from {from}"),
                [from, to] => format!("from {from} and before {to}"),
            });
        ranges.collect::<Vec<_>>().join("; ")
    }

    /// Returns the version from which no engine has the bug, if there is one.
    pub(crate) fn fixed_in(self) -> Option<EngineVersion> {
        let &[_, to] = self.row().versions.last()?;
        (to != UNFIXED).then_some(EngineVersion(to))
    }

    /// Whether a version has it.
    pub(crate) fn is_in(self, EngineVersion(version): EngineVersion) -> bool {
        self.row()
            .versions
            .iter()
            .any(|&[from, to]| from <= version && version < to)
    }

    /// Whether the engine of a machine has this bug. An engine without a reported version has none.
    pub(crate) fn is_on(self, machine: &NodeDescription) -> bool {
        EngineVersion::of(machine).is_some_and(|version| self.is_in(version))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_distributions_and_candidates_are_read() {
        let read = |text| EngineVersion::parse(text).map(|it| it.0);
        assert_eq!(read("28.5.2+dfsg4"), Some([28, 5, 2]));
        assert_eq!(read("29.1.0-rc.1"), Some([29, 1, 0]));
        assert_eq!(read("17.06.2-ce"), Some([17, 6, 2]));
        assert_eq!(read("29"), Some([29, 0, 0]));
        assert_eq!([read(""), read("dev")], [None, None]);
    }
}
