//! What a result takes for granted, with the table of all kinds of assumptions.

use serde::{Deserialize, Serialize};

use super::Verdict;
use crate::base::collections::FlatSet;
use crate::state::context::GapKind;

/// The text of an assumption names at most this many services, images and the like. Unset variables
/// and skipped files are all named.
const SUBJECTS_SHOWN: usize = 4;

/// The texts of one [`AssumptionKind`].
struct AssumptionRow {
    id: &'static str,
    what: &'static str,
    remedy: &'static str,
}

/// Declares [`AssumptionKind`]. A row has the ID, what is assumed, and how the user can avoid the
/// assumption.
macro_rules! assumptions {
    ($($name:ident $id:literal, $what:literal, $remedy:literal;)*) => {
        /// A kind of thing that the simulation takes for granted.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum AssumptionKind {
            $(#[doc = concat!("It is assumed that ", $what, ".")] $name,)*
        }

        impl AssumptionKind {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            const ROWS: &[AssumptionRow] = &[$(AssumptionRow {
                id: $id,
                what: $what,
                remedy: $remedy,
            }),*];
        }
    };
}

assumptions! {
    Image "image",
        "these images start within a second and keep running",
        "`images.NAME` with `size`, `warm_up` or `exits`";
    DeployedImage "image",
        "these images are on every node and start within a second",
        "`--image-size`, `--start-time`";
    WellKnownImage "well-known-image",
        "these likely mistakes are not played",
        "correct them, or see their effect with `well_known_images: true`";
    Server "server",
        "commands that the simulator cannot run start a server that keeps running",
        "`images.NAME.port` for a server, `images.NAME.exits` for a program that ends";
    HealthCheck "health-check",
        "health checks that the simulator cannot run pass once the task has started up",
        "`images.NAME.health`";
    Absent "absent",
        "images and hosts lack these files and variables",
        "mount them as configs, or put a host's files into `files`";
    Port "port", "processes listen on the guessed ports", "`images.NAME.port`";
    Answer "answer", "servers give these clients an empty or default page", "`images.NAME.answer`";
    Internet "internet",
        "`ping` finds its host on the internet and keeps running",
        "`images.NAME.exits` if nodes have no access";
    Program "program",
        "images have these programs",
        "use an image that has them; for a health check, describe it under `images`";
    Route "route",
        "requests succeed where a route is not understood or has to be guessed",
        "use what `docs/reference/proxy-keys.md` lists, or `calls`";
    Template "template",
        "templates that are not understood are valid, and stay unexpanded",
        "use only fields, `if`, `range`, `env`, `secret` and `config`";
    LeftOut "left-out",
        "what the import has left out makes no difference",
        "see the warnings of `swarmlab import`";
    Unread "unread",
        "what the engine did not show exists, with the content of the files",
        "let the socket proxy pass these routes";
    Settings "settings",
        "the swarm has the default settings",
        "import the output of `docker info` as well";
    Unfinished "unfinished",
        "updates and starts that were in progress in the snapshot finish",
        "import again when they have";
    Failing "failing",
        "tasks that kept failing keep failing until their spec changes",
        "remove their `failures` from `cluster.snapshot` if the cause is gone";
    Existing "existing", "what the files refer to exists", "`--against` with your cluster";
    Placement "placement",
        "tasks run where the scheduler would put them",
        "import the tasks as well";
    Volume "volume",
        "no node has these volumes yet; a snapshot shows only those that tasks use",
        "look with `docker volume ls` on each node";
    Tag "tag",
        "these tags still name the images that run; a moved tag replaces all tasks",
        "write digests, or deploy with `--resolve-image changed`";
    Content "content",
        "the files have the content that the swarm has; docker refuses another",
        "give changed content a new name";
    Defaults "defaults",
        "a restart policy or grace period that has its default is written as it was before",
        "import with `--from-docker`: `docker service inspect` fills in defaults";
    Expectations "expectations",
        "the expectations of the scenario are not part of this question",
        "`swarmlab run` and `swarmlab check` judge them";
    Zone "zone",
        "nodes with these labels do not fail together",
        "`outage KEY=VALUE` in `operations.only`, or `swarmlab check` without `--depth`";
    NewNode "new-node",
        "a node that joins is like the last active one",
        "a node with `joined: false`";
    EngineBug "engine-bug",
        "these services escape a bug that their engines have, and that is not simulated",
        "an `engine_version` with the fix, from `docs/reference/engine-bugs.md`";
    Entrances "entrances",
        "requests to these routes and host ports succeed while their services serve",
        "clients under `traffic`, or `swarmlab check` without `--depth`";
    Straggler "straggler",
        "when managers fail, at most one worker keeps picking a lost one, and none picks one against odds of 1,000 to 1",
        "`--seeds` draws all delays at random";
    Cluster "cluster", "the cluster is like this generated one", "`--against` or `--from-docker` with your cluster";
    Variable "variable", "these variables are not set, so they are empty", "export them";
    MadeUpVariable "made-up-variable",
        "these unset variables have placeholder values, since docker refuses the stack without them",
        "export them";
    StandIn "stand-in", "these missing files exist when you deploy, so placeholders are used", "create them";
    OtherFiles "other-files",
        "these stack files are not deployed",
        "name such a file, or all files of its stack: `base.yml,override.yml`";
    Variants "variants",
        "the experiment is meant to be tested without its variants",
        "`--set variant=NAME`";
    Capacity "capacity",
        "a task of these images handles any number of requests at once, so more traffic does no harm",
        "`images.NAME.capacity` and `service_time`";
    Clients "clients",
        "each of these gets 10 requests per second, without retries, through the nodes that answer",
        "clients under `traffic`";
    Proxy "proxy",
        "a proxy that is not simulated serves these routes",
        "`--against` with a cluster that runs Traefik";
    ImageVersion "image-version",
        "images without a version in their tag are old enough for their mounts",
        "write the version into the tag";
    SystemFile "system-file",
        "the changes to these system files have no effect on the swarm",
        "try them on a real machine";
    Unsearched "unsearched",
        "nothing has to be deployed from these links and folders, which were not searched",
        "name them on the command line";
    Dollar "dollar",
        "a `$` in these lines begins an unset variable, so docker drops a part of the value",
        "write `$$` for a dollar sign, or `${NAME}` for a variable";
    ComposeFiles "compose-files",
        "these files are only meant for `docker compose`, so they are skipped",
        "name such a file to deploy it";
    OneOff "one-off",
        "the tasks of these services are meant to end, so it is no outage if they are not running",
        "the restart condition `any` for a server, `mode: replicated-job` for a task that has to complete";
    ClientVersion "client-version",
        "the docker client has the engine's version, which decides whether it reorders the ports of these services",
        "list them as clients from 29.3 sort them: by published port, target port, protocol and mode";
    Superseded "superseded",
        "these expectations no longer apply after an operation whose intended result contradicts them",
        "name `grow` or `drain` in `operations.only` to check them there too";
    DeployOrder "deploy-order",
        "docker deploys these services after those whose ports they take; it picks the order at random, and refuses any other",
        "deploy twice, and remove the port from its old service first";
    Calls "calls",
        "calls are not followed, so a service keeps answering while one that it needs is down",
        "a `calls` step";
    Placeholder "placeholder", "these unset variables have ordinary values when you deploy", "export them";
    ManagerLabel "manager-label",
        "these proxies need a manager's socket, so only managers have the labels and names that they ask for",
        "the constraint `node.role==manager`";
    NeverPlaced "never-placed",
        "these services need no task on a node; they never had one, so their requirements held without a test",
        "correct their constraints, reservations or replicas; `swarmlab explain` says why a task is pending";
    Unstated "unstated",
        "these stack files are not deployed, since .swarmlab.yaml does not list them",
        "add them to its `stacks` or `exclude`";
    PinLabel "pin-label",
        "only one node has the labels that these services ask for, so they stay with their data",
        "see `docker node ls -f node.label=KEY=VALUE`";
    IdleSpread "idle-spread",
        "these services need not be spread",
        "spread over `node.labels.NAME`, and give the nodes that label";
    EndlessLoop "endless-loop",
        "the restart loops of these services never end, so only their first rounds were played",
        "`swarmlab run` plays them for an hour";
    FewRuns "few-runs",
        "the fewer runs of a large plan are enough to show what depends on chance",
        "`swarmlab sweep` with `--seeds`";
    UnknownTag "unknown-tag",
        "these tags exist, although they are not among the usual ones of their images",
        "`--set images.NAME:TAG.missing=true` for a tag that cannot be pulled";
    Uncounted "uncounted",
        "these tasks need not count for an expectation, which skips them because their nodes lack the label of `per`",
        "give the nodes that label, or keep the tasks off them with a constraint";
    ExcludedGroups "excluded-groups",
        "these services need no task in the groups of `per` that their constraints leave out",
        "change the constraints, or name the nodes that you mean with `node`";
    Memory "memory",
        "the containers of these images use no memory, so they fill no node and reach no limit",
        "`images.NAME.memory`";
    LocalImages "local-images",
        "while a registry is away, a node has only the images that it has pulled, built or run",
        "`images.NAME.preloaded` or `preloaded_on`";
    NoDigest "no-digest",
        "the registry gives no digest for these images, which run without one; if it does, all their tasks are replaced",
        "remove them from `cluster.snapshot.unresolved`, or deploy with `--resolve-image changed`";
    StepNode "step-node",
        "these commands are meant for the node of their step, since the node after `@` is no manager",
        "`ssh NODE` in place of `@NODE`";
    HostPath "host-path",
        "the nodes do not share these paths of the host",
        "`shared_paths` in .swarmlab.yaml, or in the `cluster` of a scenario";
    NoSwap "no-swap",
        "the nodes have no swap, which could save the tasks of these services",
        "see `swapon --show` on the nodes";
    HostPort "host-port",
        "clients find the nodes that still have the ports in host mode of these services; one that keeps to an old address gets no answer",
        "clients under `traffic`, with `nodes`";
    OlderEngine "older-engine",
        "the nodes run Docker 28; Docker 29 refuses the old API client of these proxies, which then have no routes",
        "Traefik from 2.11.31 or 3.6.1, or state your version with `--engine`";
    SavedValue "saved-value",
        "these variables have changed; the cluster's file has only placeholders for their values",
        "an import, or `--save` with `--show-values`";
    UnknownData "unknown-data",
        "these services keep nothing that a new task would miss; the script of `maintain` stops before it replaces one",
        "`keeps-nothing` or `keeps-data` under `workloads`, in .swarmlab.yaml or in the scenario";
}

impl AssumptionKind {
    /// Returns the stable name of this kind, such as `health-check`.
    pub const fn as_str(self) -> &'static str {
        Self::ROWS[self as usize].id
    }

    /// Returns a clause that states the assumption.
    pub const fn what(self) -> &'static str {
        Self::ROWS[self as usize].what
    }

    /// Returns how the user can avoid the assumption, usually with an option or a scenario key.
    pub const fn remedy(self) -> &'static str {
        Self::ROWS[self as usize].remedy
    }

    /// Returns the assumption that a run makes for something that it cannot simulate. Returns
    /// `None` if that kind of thing fails the command instead.
    pub(super) const fn of_gap(gap: GapKind) -> Option<Self> {
        Some(match gap {
            GapKind::NotSimulated | GapKind::Engine | GapKind::Limit => return None,
            GapKind::Server => Self::Server,
            GapKind::HealthCheck => Self::HealthCheck,
            GapKind::Absent => Self::Absent,
            GapKind::Port => Self::Port,
            GapKind::Answer => Self::Answer,
            GapKind::Internet => Self::Internet,
            GapKind::Program => Self::Program,
            GapKind::Route => Self::Route,
            GapKind::Template => Self::Template,
            GapKind::DeployOrder => Self::DeployOrder,
            GapKind::StepNode => Self::StepNode,
        })
    }
}

/// Something that the simulation has taken for granted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Assumption {
    /// A stable name for what is assumed, such as `health-check`.
    pub kind: String,
    /// What is assumed.
    pub what: String,
    /// The services, images or other things to which the assumption applies.
    pub subjects: Vec<String>,
    /// How the user can avoid the assumption, usually with an option or a scenario key.
    pub remedy: String,
}

impl std::fmt::Display for Assumption {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        // Never cut off a list of unset variables or skipped files. The user has to set each
        // variable, and to know of each file.
        let is_of_files = self.is(AssumptionKind::OtherFiles)
            || self.is(AssumptionKind::ComposeFiles)
            || self.is(AssumptionKind::Unstated)
            || self.is(AssumptionKind::Unsearched);
        let shown_max = if self.is_of_variables() || is_of_files {
            usize::MAX
        } else {
            SUBJECTS_SHOWN
        };
        let (shown, more) = self.subjects.split_at(self.subjects.len().min(shown_max));

        f.write_str(&self.what)?;
        if !shown.is_empty() {
            write!(f, ": {}", shown.join(", "))?;
        }
        if !more.is_empty() {
            write!(f, " and {} more", more.len())?;
        }
        Ok(())
    }
}

impl Assumption {
    fn new(kind: AssumptionKind, subjects: Vec<String>) -> Self {
        Self {
            kind: kind.as_str().to_owned(),
            what: kind.what().to_owned(),
            subjects,
            remedy: kind.remedy().to_owned(),
        }
    }

    /// Whether the assumption names variables that are not set.
    pub fn is_of_variables(&self) -> bool {
        self.is(AssumptionKind::Variable) || self.is(AssumptionKind::MadeUpVariable)
    }

    pub(crate) fn is(&self, kind: AssumptionKind) -> bool {
        self.kind == kind.as_str()
    }

    /// Merges this assumption into `assumptions`, which has one entry for each kind.
    pub fn merge_into(self, assumptions: &mut Vec<Self>) {
        let Some(existing) = assumptions.iter_mut().find(|it| it.kind == self.kind) else {
            assumptions.push(self);
            return;
        };

        for subject in self.subjects {
            if !existing.subjects.contains(&subject) {
                existing.subjects.push(subject);
            }
        }
    }
}

impl Verdict {
    /// Records that the assumption `kind` applies to `subjects`, such as services or images. Does
    /// nothing if `subjects` is empty.
    pub(crate) fn assume(
        &mut self,
        kind: AssumptionKind,
        subjects: impl IntoIterator<Item = String>,
    ) {
        let subjects: FlatSet<String> = subjects.into_iter().collect();
        match self.assumed.iter_mut().find(|it| it.is(kind)) {
            Some(existing) => existing.subjects.extend(subjects),
            None if subjects.is_empty() => {}
            None => self
                .assumed
                .push(Assumption::new(kind, subjects.into_iter().collect())),
        }
    }

    /// Returns what an assumption applies to. Empty if it is not made.
    pub(crate) fn subjects_of(&self, kind: AssumptionKind) -> &[String] {
        let assumption = self.assumed.iter().find(|it| it.is(kind));
        assumption.map_or(&[], |it| &it.subjects)
    }

    /// Adds the tasks that expectations have not counted. Many runs can name the same ones.
    pub(crate) fn note_uncounted_tasks<'t>(&mut self, tasks: impl Iterator<Item = &'t String>) {
        let tasks: FlatSet<&String> = tasks.collect();
        if !tasks.is_empty() {
            let subjects = tasks.into_iter().cloned().collect();
            Assumption::new(AssumptionKind::Uncounted, subjects).merge_into(&mut self.assumed);
        }
    }

    /// Adds an assumption that names no particular service, image or file.
    pub(crate) fn assume_in_general(&mut self, kind: AssumptionKind) {
        self.assumed.push(Assumption::new(kind, Vec::new()));
    }
}
