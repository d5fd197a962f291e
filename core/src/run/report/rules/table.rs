//! The sentences of the rules, each with its source and a question that shows it.

macro_rules! rules {
    ($(
        $name:ident $id:literal in $topic:literal,
        en: $english:literal, ko: $korean:literal, source: $source:literal, question: $question:literal;
    )*) => {
        /// A rule of Swarm. If a run follows several, a report says the earlier ones.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum SwarmRule {
            $(#[doc = $english] $name,)*
        }

        // Each column has its own function, so that the browser loads only those that it shows.
        impl SwarmRule {
            /// All rules.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// The rule's stable name, such as `heartbeats`.
            pub const fn id(self) -> &'static str {
                match self { $(Self::$name => $id,)* }
            }

            /// The heading under which the manual lists the rule.
            pub const fn topic(self) -> &'static str {
                match self { $(Self::$name => $topic,)* }
            }

            /// The rule as one English sentence.
            pub const fn english(self) -> &'static str {
                match self { $(Self::$name => $english,)* }
            }

            /// The rule as one Korean sentence.
            pub const fn korean(self) -> &'static str {
                match self { $(Self::$name => $korean,)* }
            }

            /// Where Docker's manual or SwarmKit has the rule.
            pub const fn source(self) -> &'static str {
                match self { $(Self::$name => $source,)* }
            }

            /// The arguments of `swarmlab run` with which its report says the rule.
            pub const fn question(self) -> &'static str {
                match self { $(Self::$name => $question,)* }
            }
        }
    };
}

rules! {
    Autolock "autolock" in "Managers",
        en: "With autolock, a manager that restarts takes no part until somebody unlocks it.",
        ko: "",
        source: "",
        question: "";
    NewCluster "new-cluster" in "Managers",
        en: "`--force-new-cluster` makes one manager the only one, and keeps the services.",
        ko: "",
        source: "",
        question: "";
    Quorum "quorum" in "Managers",
        en: "A change needs more than half of the managers, but running tasks need none.",
        ko: "",
        source: "",
        question: "";
    LocalVolume "local-volume" in "Data",
        en: "A local volume stays on its node, so a task that moves does not find its data.",
        ko: "",
        source: "",
        question: "";
    ContainerData "container-data" in "Data",
        en: "Data outside of a named volume or a bind mount is lost when its task is replaced.",
        ko: "",
        source: "",
        question: "";
    VolumesStay "volumes-stay" in "Data",
        en: "Removing a service or a stack removes its containers, but not its named volumes.",
        ko: "",
        source: "",
        question: "";
    PlainContainers "plain-containers" in "Tasks",
        en: "Swarm looks after its tasks only, and neither moves nor stops any other container.",
        ko: "",
        source: "",
        question: "";
    RestartAttempts "restart-attempts" in "Tasks",
        en: "Each replacement uses one of the restart attempts, and after the last, none follows.",
        ko: "",
        source: "",
        question: "";
    RestartCondition "restart-condition" in "Tasks",
        en: "The restart condition `on-failure` replaces no task that exits with 0, and `none` no task at all.",
        ko: "",
        source: "",
        question: "";
    UpdatePauses "update-pauses" in "Updates",
        en: "By default, an update pauses when a new task fails, and undoes nothing.",
        ko: "",
        source: "",
        question: "";
    UpdateRollsBack "update-rolls-back" in "Updates",
        en: "With the failure action `rollback`, a failed new task brings the previous version back.",
        ko: "",
        source: "",
        question: "";
    UpdateContinues "update-continues" in "Updates",
        en: "With the failure action `continue`, an update replaces good tasks although the new ones fail.",
        ko: "",
        source: "",
        question: "";
    Reservations "reservations" in "Placement",
        en: "A task stays pending until a node has room for what it reserves, whatever its limits are.",
        ko: "",
        source: "",
        question: "";
    HostPorts "host-ports" in "Placement",
        en: "Only one task on each node can publish a port in host mode.",
        ko: "",
        source: "",
        question: "";
    MaxPerNode "max-per-node" in "Placement",
        en: "A task stays pending while each suitable node has its maximum of replicas.",
        ko: "",
        source: "",
        question: "";
    Constraints "constraints" in "Placement",
        en: "A task runs only on a node that meets its constraints, and otherwise stays pending.",
        ko: "",
        source: "",
        question: "";
    Pending "pending" in "Placement",
        en: "A task stays pending until a node meets all its needs.",
        ko: "",
        source: "",
        question: "";
    UpdateWaits "update-waits" in "Updates",
        en: "An update waits, without a time limit, until its new task runs or fails.",
        ko: "",
        source: "",
        question: "";
    StaleCount "stale-count" in "Nodes",
        en: "Docker lists the tasks of a lost node as running, until that node is back or removed.",
        ko: "",
        source: "",
        question: "";
    NoHealthCheck "no-health-check" in "Requests",
        en: "Without a health check, Swarm takes a task to work as soon as its process runs.",
        ko: "",
        source: "",
        question: "";
    Unhealthy "unhealthy" in "Tasks",
        en: "A task that fails its health check is stopped, and counts as failed.",
        ko: "",
        source: "",
        question: "";
    NoAutoscaling "no-autoscaling" in "Requests",
        en: "Swarm never adds replicas by itself, however busy the tasks are.",
        ko: "",
        source: "",
        question: "";
    Overlay "overlay" in "Requests",
        en: "Requests cross the overlay network, but only heartbeats decide whether a node is Ready.",
        ko: "",
        source: "",
        question: "";
    HostMode "host-mode" in "Requests",
        en: "A port in host mode is open only on the nodes that run a task.",
        ko: "",
        source: "",
        question: "";
    OutOfReach "out-of-reach" in "Nodes",
        en: "The managers replace the tasks of a node that they cannot reach, but cannot stop its containers.",
        ko: "",
        source: "",
        question: "";
    Drain "drain" in "Nodes",
        en: "A drain stops all tasks of the node at once, and only then starts their replacements elsewhere.",
        ko: "",
        source: "",
        question: "";
    Pause "pause" in "Nodes",
        en: "A paused node keeps its tasks, but gets no new ones.",
        ko: "",
        source: "",
        question: "";
    Leave "leave" in "Nodes",
        en: "A node that leaves the swarm stays listed as Down until somebody removes it.",
        ko: "",
        source: "",
        question: "";
    Election "election" in "Managers",
        en: "When the leader is lost, nothing can be changed until the other managers have elected a new one.",
        ko: "",
        source: "",
        question: "";
    Majority "majority" in "Managers",
        en: "A leader needs the votes of more than half of all managers.",
        ko: "",
        source: "",
        question: "";
    Heartbeats "heartbeats" in "Nodes",
        en: "Swarm notices a dead node only by its missing heartbeats.",
        ko: "",
        source: "",
        question: "";
    NoRebalancing "no-rebalancing" in "Placement",
        en: "Running tasks do not move to a node that becomes available.",
        ko: "",
        source: "",
        question: "";
    Global "global" in "Placement",
        en: "A global service has one task on each available node that suits it.",
        ko: "",
        source: "",
        question: "";
    Rollback "rollback" in "Updates",
        en: "A rollback is one more update, back to the spec before the last change.",
        ko: "",
        source: "",
        question: "";
    Jobs "jobs" in "Tasks",
        en: "The tasks of a job run until they exit with 0, and are not started again after that.",
        ko: "",
        source: "",
        question: "";
    Restart "restart" in "Tasks",
        en: "When the container of a task ends, Swarm starts a new task after the restart delay.",
        ko: "",
        source: "",
        question: "";
    StopFirst "stop-first" in "Updates",
        en: "By default, an update stops each old task before it starts the new one.",
        ko: "",
        source: "",
        question: "";
    StartFirst "start-first" in "Updates",
        en: "With `start-first`, an old task is stopped only once its replacement runs.",
        ko: "",
        source: "",
        question: "";
    Batches "batches" in "Updates",
        en: "An update replaces as many tasks at once as its parallelism says, with its delay in between.",
        ko: "",
        source: "",
        question: "";
    HealthGate "health-gate" in "Requests",
        en: "A task with a health check gets requests only once the check has passed.",
        ko: "",
        source: "",
        question: "";
    MeshDelay "mesh-delay" in "Requests",
        en: "Requests still go to a dead node until the other nodes or the load balancer notice.",
        ko: "",
        source: "",
        question: "";
    ScaleDown "scale-down" in "Placement",
        en: "Scaling down removes tasks from the nodes that have the most of that service.",
        ko: "",
        source: "",
        question: "";
    Preferences "preferences" in "Placement",
        en: "A spread preference divides the tasks evenly among the values of a label, as far as it can.",
        ko: "",
        source: "",
        question: "";
    Spread "spread" in "Placement",
        en: "The scheduler spreads tasks over the nodes that can take them.",
        ko: "",
        source: "",
        question: "";
    RoutingMesh "routing-mesh" in "Requests",
        en: "Every node answers on a published port, and forwards to a task wherever it runs.",
        ko: "",
        source: "",
        question: "";
    Replacement "replacement" in "Tasks",
        en: "A task never moves or changes, but a new one takes its place.",
        ko: "",
        source: "",
        question: "";
}
