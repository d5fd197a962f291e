//! Known differences: where the model intentionally differs from SwarmKit or Docker, and why.
//!
//! A rule describes behaviour and never names a line, so that it also holds for new data. The code
//! that compares a kind of vector decides whether a rule applies.

/// An intended difference.
#[derive(Debug, PartialEq, Eq)]
pub struct Rule {
    /// What differs, in a few words.
    pub title: &'static str,
    /// Why it differs, in terms of behaviour. The manual shows the first sentence.
    pub reason: &'static str,
}

impl Rule {
    /// Returns the first sentence of the reason.
    pub(crate) fn summary(&self) -> &'static str {
        let first = self.reason.split_inclusive(". ").next();
        first.unwrap_or_default().trim_end()
    }
}

/// The error of a task whose image is missing, in a random run on Docker 29.7.
pub const PULLS_OFF: Rule = Rule {
    title: "the error of a pull that the recorder has turned off",
    reason: "The recorder's engines never pull, so they say `No such image` where Docker 29.7 gives the \
        error of the pull. The rule applies only if the run agrees to its end with that one text \
        replaced.",
};

/// A recorded run that contradicts SwarmKit's own filters.
pub const FILTERS_OF_ANOTHER_TASK: Rule = Rule {
    title: "a run in which a filter answered for another task",
    reason: "The recorded run contradicts its own input: a task is on a node that a resource, plugin, \
        constraint, platform, host port or max replicas filter rejects, or a task is pending \
        although a node can take it. The likely cause, which has not been reproduced: SwarmKit's \
        filters store the current task in objects that all schedulers of a process share. A real \
        manager has one scheduler, so this has no effect there. The vectors were recorded with \
        several schedulers at once, so a filter could check a node against another scheduler's task. \
        No such run was seen without one of these filters. The rule applies only to recorded runs \
        in which the model's own filters find such a contradiction, node by node, so it could also \
        hide a mistake in those filters. All other runs of the line, and the summary of all runs, \
        must agree.",
};

/// A recorded run in which a node was passed over.
pub const NODE_PASSED_OVER: Rule = Rule {
    title: "a rare run in which a node was passed over",
    reason: "The same cause with the opposite effect: a filter that checks another task rejects a node \
        that could take one more, and the rest of the group goes to other nodes. No task violates a \
        filter, but the placement is less even than any choice among ties allows. The rule applies \
        only to steps in which one of these filters took part, only if at most a quarter of the runs \
        of the line are affected, and only if another recorded run of the line agrees. Lines without \
        such filters must agree in every run.",
};

/// A summary that depends on which tasks happened to be on a node before it was removed.
pub const GONE_WITH_ITS_NODE: Rule = Rule {
    title: "tasks that were gone with their node",
    reason: "Tasks on a removed node count in the summary of the branches, but no longer for the \
        scheduler. Which node a task was on when that node was removed is random, and an outcome is \
        only listed if some recorded run had it. If the model's choice by name left tasks on a node \
        that was removed later, the summary may lack its outcome. The rule applies only if every \
        recorded run can be replayed step by step, and some seed makes the model agree with the \
        summary in all steps.",
};

/// A service with many slots is scaled down while some slots have several tasks.
pub const UNSTABLE_SORT: Rule = Rule {
    title: "an unstable sort among slots with several tasks",
    reason: "To scale a service down, SwarmKit sorts its slots with a sort that is stable for up to 12 \
        elements and unstable beyond. Slots with several tasks and slots without a node compare \
        equal, so which of them stay decides how many tasks are left; an update then repairs the \
        slots with several tasks. The model keeps the order of slot numbers. The rule applies only \
        to more than 12 slots of which one has several tasks, and only if nothing but the number of \
        tasks per node differs.",
};

/// Engines before 25 have one more log driver.
pub const LOG_DRIVERS: Rule = Rule {
    title: "a log driver that engines no longer have",
    reason: "Engine 20.10 lists the log driver `logentries` among its plugins. Later engines dropped it, \
        and the model follows a later one.",
};

/// Certificates are random in a real swarm.
pub const CERTIFICATES: Rule = Rule {
    title: "the certificates of the swarm",
    reason: "`docker node inspect --pretty` ends with the swarm's root certificate and its issuer, \
        which are random in a real swarm. They are not compared, and neither is the output of \
        `docker swarm ca --rotate`.",
};

/// Errors that Engine 28.2.2 words differently.
pub const ENGINE_WORDING: Rule = Rule {
    title: "texts that a later engine words differently",
    reason: "The model has the texts of moby 28.2.2. `Range of CPUs is from` is now `range of CPUs is \
        from` (`daemon/daemon_unix.go:508`). `container cannot be disconnected from host network or \
        connected to host network` is now `cannot connect container to host network - container must \
        be created in host network mode` (`runconfig/errors.go:9`). `starting container failed: \
        driver failed` is now `starting container failed: failed to set up container networking: \
        driver failed` (`daemon/container_operations.go:41`); `Could not attach to network` gets \
        the same prefix, and no full stop from the client. The network mode `default` is now \
        `bridge` (`daemon/cluster/executor/container/adapter.go:302`). The rest of each text, the \
        states and the times must agree.",
};

/// Client 28 resolves sources of mounts that start with a dot.
pub const DOT_SOURCE: Rule = Rule {
    title: "a bind source that starts with a dot",
    reason: "Client 20.10 sends `./data` as it is, and the agent answers `invalid bind mount source, \
        must be an absolute path: ./data`. Client 28 makes the path absolute (`opts/mount.go:103`), \
        which leads to `bind source path does not exist: /srv/data`, as recorded with that client. \
        Recordings of the old client are played with `data`.",
};

/// A published port has a binding for each address family.
pub const HOST_PORTS_TWICE: Rule = Rule {
    title: "ports of a node that are listed once for each address family",
    reason: "An engine with IPv6 binds a host port for both address families, and the client lists both, \
        which look the same. The model has only IPv4.",
};

/// The progress of an update, printed to something that is not a terminal.
pub const PROGRESS: Rule = Rule {
    title: "the progress of an update, printed into a file",
    reason: "If its output is not a terminal, the client prints another line each time it polls, so their \
        number depends on timing. The model prints the final screen of a terminal. Client 20.10 also \
        does not name the service that has converged. The text around the progress and the time of \
        the command's end are compared.",
};

/// The output of containers.
pub const OUTPUT: Rule = Rule {
    title: "what containers print",
    reason: "The programs of the recorded containers print their hostname, and lines of several tasks \
        arrive in any order. In the model, the scenario defines the output of these images. Whether \
        `docker service logs` succeeds is compared.",
};

/// The engine's details in `docker info`.
pub const ENGINE: Rule = Rule {
    title: "what an engine says of itself",
    reason: "`docker info` shows runtimes, storage and addresses of a real machine; the model prints \
        fewer of them. What it prints about the swarm is compared, except for the address pool. \
        Of `docker version`, the versions of the client, the engine and the API are compared.",
};

/// Engine 20.10 keeps the tasks of a removed job.
pub const JOB_TASKS_STAY: Rule = Rule {
    title: "the tasks of a job that was removed",
    reason: "In Engine 20.10, the tasks of a removed job stay in the store and keep running. Later \
        versions of SwarmKit remove them, and so does the model. Everything up to the removal must \
        agree.",
};

/// Output that differs between versions of the client and the engine.
pub const NEWER_CLIENT: Rule = Rule {
    title: "what another version of the client prints",
    reason: "Client 20.10 lists the orchestrator of a stack, and its `docker stack deploy` does not know \
        `--detach`. Client 28 prints the exit status after a failed `docker network rm`, and a usage \
        hint after an invalid command. Client 20.10 writes `:::80` for \
        `[::]:80`. Missing and invalid things are worded differently by each \
        version. The model prints what client 28 prints.",
};

/// A leader that is demoted.
pub const DEMOTED_ENGINE: Rule = Rule {
    title: "an engine that has not noticed that its manager is gone",
    reason: "A demoted manager stops at once, but its engine does not notice until the agent has found \
        another manager, which took half a minute in the recording. Until then commands fail because \
        nothing listens on the manager's socket. In the model the engine notices at once and refuses \
        the command as a worker does.",
};

/// Published ports of the routing mesh.
pub const NO_IPVS: Rule = Rule {
    title: "published ports on machines without IPVS",
    reason: "The kernel of the recorded hosts had no IPVS, so connections to ports published in the \
        routing mesh got no answer. The model's hosts have it.",
};

/// The model's hints below docker's error messages.
pub const HINTS: Rule = Rule {
    title: "hints",
    reason: "Where docker refuses a command or a file, the model prints docker's text and may add a line \
        that starts with `hint:`, such as the position in the file.",
};

/// A container whose network is removed while it stops.
pub const NETWORK_GONE: Rule = Rule {
    title: "a container that was stopped while its network was removed",
    reason: "An engine that stops the last container of a network also removes the network. If the \
        network is removed at the same time, for example by `docker stack rm`, one of the two finds \
        it gone, and a task that should end as SHUTDOWN sometimes ends as FAILED with that error. \
        The model does not have this race. The rule applies only to tasks that were told to stop.",
};

/// Images that were built for a recording.
pub const STAND_IN_IMAGES: Rule = Rule {
    title: "the sizes, IDs, ages, layers and programs of images",
    reason: "The model has one size for an image, derives its ID from its name, and does not know the \
        ages and programs of the recorded images. With containerd's image store, a real ID is the digest, and \
        the unpacked size differs from that of the content. Names, columns and the mark of images in \
        use are compared.",
};

/// The platforms that a registry lists for an image.
pub const PLATFORMS: Rule = Rule {
    title: "the platforms of an image in a service's placement",
    reason: "The client copies the platforms of an image from its registry into the spec, and the \
        model's registries list none. The rest of the spec is compared.",
};

/// The addresses of a stack that has just been deployed.
pub const ADDRESS_ORDER: Rule = Rule {
    title: "the order in which a new stack gets its addresses",
    reason: "In the recording, the task of a stack's first service had its address before the second \
        service existed, while the model's client creates all services at one instant. Which \
        endpoints there are, and how many addresses are in use, is compared.",
};

/// All rules.
pub const RULES: &[&Rule] = &[
    &LOG_DRIVERS,
    &CERTIFICATES,
    &ENGINE_WORDING,
    &DOT_SOURCE,
    &HOST_PORTS_TWICE,
    &JOB_TASKS_STAY,
    &PROGRESS,
    &NEWER_CLIENT,
    &DEMOTED_ENGINE,
    &NO_IPVS,
    &HINTS,
    &NETWORK_GONE,
    &OUTPUT,
    &ENGINE,
    &PULLS_OFF,
    &STAND_IN_IMAGES,
    &PLATFORMS,
    &ADDRESS_ORDER,
    &FILTERS_OF_ANOTHER_TASK,
    &NODE_PASSED_OVER,
    &GONE_WITH_ITS_NODE,
    &UNSTABLE_SORT,
];
