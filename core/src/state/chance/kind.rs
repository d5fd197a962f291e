//! The table of all choice points.

use super::race::Race;

/// What the choices of a kind are about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChoiceScope {
    Swarm,
    Node,
    Service,
    Task,
}

/// What the options of a kind are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChoiceForm {
    /// All orders of some names.
    Order,
    /// The durations in a range.
    Delay,
    /// Some nodes.
    Node,
    /// Two words.
    Either,
}

/// Declares [`ChoiceKind`]. A row has the name, the kind of its subject and of its options, and
/// what is chosen.
macro_rules! choices {
    ($($name:ident $id:literal, $of:ident, $form:ident, $what:literal;)*) => {
        /// A kind of choice that a real swarm leaves to chance.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum ChoiceKind {
            $(#[doc = concat!("It decides ", $what, ".")] $name,)*
        }

        impl ChoiceKind {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            const NAMES: &[&str] = &[$($id),*];
            const SCOPES: &[ChoiceScope] = &[$(ChoiceScope::$of),*];
            const FORMS: &[ChoiceForm] = &[$(ChoiceForm::$form),*];
            const TEXTS: &[&str] = &[$($what),*];
        }
    };
}

choices! {
    Node "node", Task, Node, "which of several equally good nodes gets a task";
    NodeOrder "node-order", Service, Order, "the order in which the scheduler looks at the nodes";
    BranchOrder "branch-order", Service, Order, "which values of a spread preference get the odd tasks";
    TaskOrder "task-order", Service, Order, "the order in which equal tasks get their nodes";
    ServiceOrder "service-order", Swarm, Order, "the order in which the scheduler serves services that wait";
    ConfirmOrder "confirm-order", Swarm, Order, "the order in which the tasks of global services get room";
    SlotOrder "slot-order", Service, Order, "the order in which an update takes the slots";
    EnforcerOrder "enforcer-order", Node, Order, "which tasks keep their room when a node has too little";
    LossNoticed "loss-noticed", Node, Delay, "how long after it falls silent a node is marked down";
    UnknownDown "unknown-down", Node, Delay, "how long a new leader waits for a node";
    LeaderMissed "leader-missed", Node, Delay, "how long a node takes to notice that its session is dead, within what `loss-noticed` leaves open";
    Reconnect "reconnect", Node, Delay, "how long a node waits before it tries a manager, once any can reach the leader";
    Manager "manager", Node, Node, "which manager a node tries for a session";
    ElectionTimeout "election-timeout", Node, Delay, "how long a manager without a leader waits to campaign, in whole seconds";
    TickPhase "tick-phase", Node, Delay, "when in each second the Raft clock of a manager ticks";
    Redial "redial", Node, Delay, "how long another manager waits before it connects to this one again";
    Successor "successor", Node, Node, "which manager leads after the leader is demoted";
    Crash "crash", Task, Either, "whether a container of an image with `crashes` does";
    ExitAtOnce "instant-exit", Task, Either, "whether a process that exits at once is seen running first";
    NextSlot "next-slot", Task, Either, "whether an update takes another slot as a failure stops it";
    FailureOrder "failure-order", Task, Either, "whether a failed task is replaced before its update counts it";
    JoiningNode "joining-node", Task, Either, "whether a node that joins rejects a global task with a reservation";
    NewTask "new-task", Task, Either, "whether the constraint enforcer sees a task that is newer than its event";
    EngineStop "engine-stop", Task, Either, "whether an engine that is stopped removes a container on another network than the default bridge";
    GossipSync "gossip-sync", Task, Either, "whether a task on an engine that has just started waits 30 s for its network";
    SecondOrchestrator "second-orchestrator", Service, Either, "whether a manager that leads again creates the tasks of a job twice";
    StackOrder "stack-order", Swarm, Order, "the order in which `docker stack deploy` creates and updates services";
    ThawedLeader "thawed-leader", Node, Either, "whether a leader that hung past the heartbeat timeout marks its own node down";
    NetworkJoin "network-join", Task, Either, "whether a task waits 30 s for its network when its node joins several at once";
    CallingWorker "calling-worker", Node, Either, "whether a leader that hung past the heartbeat timeout marks another node down";
}

impl ChoiceKind {
    /// The kind's name in scenario files, such as `loss-noticed`.
    pub const fn as_str(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// The kind with a name.
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.as_str() == name)
    }

    /// What it decides.
    pub const fn what(self) -> &'static str {
        Self::TEXTS[self as usize]
    }

    /// What `of` names: `task`, `service` or `node`. None if the choice is about the whole swarm.
    pub const fn subject_word(self) -> Option<&'static str> {
        match self.subject() {
            ChoiceScope::Swarm => None,
            ChoiceScope::Node => Some("node"),
            ChoiceScope::Service => Some("service"),
            ChoiceScope::Task => Some("task"),
        }
    }

    /// How a list says which option is taken.
    pub fn options_text(self) -> String {
        match (self.form(), self.words()) {
            (_, Some([usual, other])) => format!("`is: {usual}` or `is: {other}`"),
            (ChoiceForm::Order, _) => "`order` with a list of names".to_owned(),
            (ChoiceForm::Delay, _) => "`is` with a duration, `earliest` or `latest`".to_owned(),
            _ => "`is` with the name of a node".to_owned(),
        }
    }

    pub(crate) const fn subject(self) -> ChoiceScope {
        Self::SCOPES[self as usize]
    }

    pub(crate) const fn form(self) -> ChoiceForm {
        Self::FORMS[self as usize]
    }

    /// The kind's options, if they are two words.
    pub(crate) fn words(self) -> Option<[&'static str; 2]> {
        match self {
            Self::Crash => Some(["runs", "crashes"]),
            _ => {
                let race = Race::ALL.iter().find(|race| race.kind == self);
                race.map(|race| race.outcomes.map(|it| it.word))
            }
        }
    }
}
