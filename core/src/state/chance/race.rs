//! The races between goroutines that change what a swarm does, and how often each outcome was seen.
//!
//! The weight of an outcome is the number of real races that had it, plus one, so that none is
//! impossible. Where the odds are a guess or an estimate, the evidence says so.

use super::ChoiceKind;

/// A race with two outcomes. A kind has several if its odds depend on the situation.
#[derive(Debug)]
#[non_exhaustive]
pub struct Race {
    /// The race's kind.
    pub kind: ChoiceKind,
    /// The default and the other one. The default is the commoner, except for `network-join`.
    pub outcomes: [RaceOutcome; 2],
    /// Where the weights come from.
    pub evidence: &'static str,
    /// The purpose of its draws. Stored seeds depend on it.
    pub(super) stream: &'static str,
}

/// One way in which a race can end.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct RaceOutcome {
    /// The outcome's name in a list of choices.
    pub word: &'static str,
    /// The outcome's odds against the other outcome.
    pub weight: u64,
    /// What happens to the subject of the race, as the rest of a sentence.
    pub what: &'static str,
}

impl Race {
    /// All races.
    pub const ALL: &[&Self] = &[
        &INSTANT_EXIT,
        &NEXT_SLOT_OF_ONE,
        &NEXT_SLOT_OF_SEVERAL,
        &FURTHER_SLOT,
        &FAILURE_ORDER,
        &JOINING_NODE,
        &NEW_TASK,
        &ENGINE_STOP,
        &GOSSIP_SYNC,
        &QUICK_RETURN,
        &SECOND_ORCHESTRATOR,
        &THAWED_LEADER,
        &CALLING_WORKER,
        &JOIN_WITHOUT_WINNER,
        &JOIN_BESIDE_WINNER,
        &JOIN_WITH_OTHER_PEERS,
        &JOIN_OUT_OF_ORDER,
    ];

    /// The probability of an outcome, in whole per cent.
    pub const fn percent(&self, outcome: &RaceOutcome) -> u64 {
        let total = self.outcomes[0].weight + self.outcomes[1].weight;
        (outcome.weight * 100 + total / 2) / total
    }
}

const fn seen(count: u64, word: &'static str, what: &'static str) -> RaceOutcome {
    RaceOutcome {
        word,
        weight: count + 1,
        what,
    }
}

/// The engine tears a container down before it reports the exit (moby `daemon/monitor.go`), while
/// the dispatcher keeps only the last report of each 100 ms.
pub(crate) const INSTANT_EXIT: Race = Race {
    kind: ChoiceKind::ExitAtOnce,
    outcomes: [
        seen(
            56,
            "seen-running",
            "exits at once but is seen running first, so its update goes on",
        ),
        seen(39, "missed", "fails before anyone sees it running"),
    ],
    evidence: "56 of 95 tasks with the command `false` were seen running (Docker 20.10.24)",
    stream: "races of exits",
};

const fn stops(count: u64) -> RaceOutcome {
    seen(
        count,
        "stops",
        "fails, and its update stops before it replaces another replica",
    )
}

const fn goes_on(count: u64) -> RaceOutcome {
    seen(
        count,
        "goes-on",
        "fails, but its update starts to replace one more replica before it stops",
    )
}

/// The worker of a task that fails asks for a slot while the updater hears of the failure, and a
/// `select` takes either (`update/updater.go`).
pub(crate) const NEXT_SLOT_OF_ONE: Race = Race {
    kind: ChoiceKind::NextSlot,
    outcomes: [stops(24), goes_on(0)],
    evidence: "with parallelism 1, none of 24 start-first updates to a missing image took another \
               slot (Docker 28.5.2)",
    stream: "races for slots",
};

/// The race for another slot, for the first of several workers of an update.
pub(crate) const NEXT_SLOT_OF_SEVERAL: Race = Race {
    kind: ChoiceKind::NextSlot,
    outcomes: [goes_on(24), stops(0)],
    evidence: "with parallelism 2, all 24 took a third slot",
    stream: "races for slots",
};

/// The race for another slot, for the workers of an update after the first.
pub(crate) const FURTHER_SLOT: Race = Race {
    kind: ChoiceKind::NextSlot,
    outcomes: [stops(13), goes_on(11)],
    evidence: "11 of those 24 also took a fourth",
    stream: "races for slots",
};

/// The orchestrator and the updater read the same event.
pub(crate) const FAILURE_ORDER: Race = Race {
    kind: ChoiceKind::FailureOrder,
    outcomes: [
        seen(0, "replaced", "is replaced before its update counts it"),
        seen(0, "counted", "is counted before it is replaced"),
    ],
    evidence: "both are in the recordings; the odds are a guess",
    stream: "races of updates",
};

/// A node object exists before the node has described itself. It gets its global tasks at once, and
/// when its certificate is issued, the constraint enforcer finds no resources there.
pub(crate) const JOINING_NODE: Race = Race {
    kind: ChoiceKind::JoiningNode,
    outcomes: [
        seen(
            8,
            "rejected",
            "is rejected, as its node has joined but not yet reported its resources",
        ),
        seen(0, "accepted", "starts on the node that has joined"),
    ],
    evidence: "8 of 8 such tasks were rejected (Docker 28.5.2)",
    stream: "races of joins",
};

/// The enforcer reads the tasks of a node only when it gets round to the change of the node.
pub(crate) const NEW_TASK: Race = Race {
    kind: ChoiceKind::NewTask,
    outcomes: [
        seen(0, "unseen", "waits for room on its node"),
        seen(
            0,
            "seen",
            "counts against its node before it has room, so a task there is rejected",
        ),
    ],
    evidence: "both are in the recordings; the odds are a guess",
    stream: "races of the enforcer",
};

/// An engine that stops can end before it has removed the containers that wait for gossip
/// (`node::agent::engine_stop`). The weights are from the first eight containers. Later recordings
/// gave the same odds, and other weights would change the draws of stored seeds.
pub(crate) const ENGINE_STOP: Race = Race {
    kind: ChoiceKind::EngineStop,
    outcomes: [
        seen(
            4,
            "removed",
            "loses its container as its engine stops, so it counts as failed and is restarted",
        ),
        seen(
            4,
            "left",
            "keeps its container as its engine stops, so after a clean exit it is not restarted",
        ),
    ],
    evidence: "14 of 28 stops removed all such containers: those in which dockerd ran its own \
               containerd (Docker 28.5.2)",
    stream: "races of engine stops",
};

/// An engine that joins a network asks a peer for its table and waits for the answer. It awaits one
/// answer for each peer, so of two questions at once, one times out (moby
/// `libnetwork/networkdb/cluster.go`, `bulkSyncNode`).
pub(crate) const GOSSIP_SYNC: Race = Race {
    kind: ChoiceKind::GossipSync,
    outcomes: [
        seen(10, "answered", "gets its network at once"),
        seen(
            4,
            "timed-out",
            "is preparing for 30 s more, as its engine has just started and waits for a peer",
        ),
    ],
    evidence: "4 of 14 such tasks waited (Docker 28.5.2)",
    stream: "races of gossip",
};

/// The peers of an engine that is back at once still list its former self, which the engine may ask
/// for a table. Before 29.6.0, such waits are among those of [`GOSSIP_SYNC`].
pub(crate) const QUICK_RETURN: Race = Race {
    kind: ChoiceKind::GossipSync,
    outcomes: [
        seen(
            3,
            "answered",
            "gets its network at once, although its engine has only just returned",
        ),
        seen(
            1,
            "timed-out",
            "is preparing for 30 s and then rejected, as its engine waits for its former self",
        ),
    ],
    evidence: "1 of 4 returns 2 s after a power loss or a kill had this wait (Docker 29.7.2)",
    stream: "races of quick returns",
};

/// Both orchestrators of such a leader read the tasks of a job, then write. The second one adds
/// none only if it reads after the first has written.
pub(crate) const SECOND_ORCHESTRATOR: Race = Race {
    kind: ChoiceKind::SecondOrchestrator,
    outcomes: [
        seen(
            10,
            "twice",
            "gets its tasks twice from a manager that leads again, and may run without end",
        ),
        seen(0, "once", "gets its tasks once"),
    ],
    evidence: "10 of 10 jobs got their first tasks twice (Docker 28.5.2)",
    stream: "races of jobs",
};

/// The heartbeat timer of the leader's own node fires as soon as the process resumes, and its agent
/// registers again within 100 ms. The dispatcher writes only the last state of each 100 ms
/// (`dispatcher/dispatcher.go`, `nodeUpdates`).
pub(crate) const THAWED_LEADER: Race = Race {
    kind: ChoiceKind::ThawedLeader,
    outcomes: [
        seen(
            17,
            "ready",
            "keeps its tasks on the leader that hung, whose node registers again in time",
        ),
        seen(
            13,
            "down",
            "loses its tasks on the leader that hung, which marks its own node down",
        ),
    ],
    evidence: "a single node that hung for 20 to 120 s replaced its task 13 of 30 times \
               (Docker 28.5.2)",
    stream: "races of thaws",
};

/// The same batch of 100 ms decides about the other nodes. A worker is in a pause between two calls
/// for about 4 of 9 seconds, and is then too late. The others are in time only on a manager that is
/// fast enough, which is taken to be so for half of them.
pub(crate) const CALLING_WORKER: Race = Race {
    kind: ChoiceKind::CallingWorker,
    outcomes: [
        RaceOutcome {
            word: "down",
            weight: 13,
            what: "loses its tasks on a node that registers too late with the leader that hung",
        },
        RaceOutcome {
            word: "ready",
            weight: 5,
            what: "keeps its tasks on a node that registers in time with the leader that hung",
        },
    ],
    evidence: "the odds are an estimate: a slow manager marked 48 of 48 workers down (Docker 28.5.2, \
               29.7.2), but 2 of 12 when it was given five times as long",
    stream: "races of calling workers",
};

const fn join_times_out(count: u64) -> RaceOutcome {
    seen(
        count,
        "timed-out",
        "waits 30 s or more for its network, as its node joins several at once \
         (fixed in Docker 29.6.0)",
    )
}

/// Of the joins that ask one peer at once, any can be the one that gets the answer. This race is
/// for a join whose rivals have all lost or are undecided (`swarm::network_joins`).
pub(crate) const JOIN_WITHOUT_WINNER: Race = Race {
    kind: ChoiceKind::NetworkJoin,
    outcomes: [
        seen(
            12,
            "answered",
            "joins its first network at once, although its node joins several",
        ),
        join_times_out(9),
    ],
    evidence: "of two such tasks, that of the older service waited 9 of 21 times (Docker 28.5.2)",
    stream: "races of network joins",
};

/// The race of a join whose rival has got the answer. Its default is the rare outcome, so that
/// scenarios with ties by name keep their results.
pub(crate) const JOIN_BESIDE_WINNER: Race = Race {
    kind: ChoiceKind::NetworkJoin,
    outcomes: [
        seen(
            0,
            "answered",
            "joins its first network at once, although another task on its node does too",
        ),
        join_times_out(42),
    ],
    evidence: "with the same one to four peers, all joins but one waited 42 of 42 times",
    stream: "races of network joins",
};

/// Joins that also have peers of their own may reach the common one at different moments.
pub(crate) const JOIN_WITH_OTHER_PEERS: Race = Race {
    kind: ChoiceKind::NetworkJoin,
    outcomes: [
        seen(
            2,
            "answered",
            "joins its first network at once, as it asks other peers than another task on its node",
        ),
        join_times_out(2),
    ],
    evidence: "with partly different peers, a join waited 2 of 4 times",
    stream: "races of network joins",
};

/// Tasks with the same networks are rivals only if they begin with different ones.
pub(crate) const JOIN_OUT_OF_ORDER: Race = Race {
    kind: ChoiceKind::NetworkJoin,
    outcomes: [
        seen(
            4,
            "answered",
            "gets its networks at once, as it joins them in the same order as another task",
        ),
        join_times_out(2),
    ],
    evidence: "two tasks with the same two networks waited 2 of 6 times",
    stream: "races of network joins",
};
