//! The dry run: what would `docker stack deploy` do to this cluster?
//!
//! Docker has no such command. The plan deploys to a fork of the simulation (`play`) and compares
//! it with the state before: created, changed and removed objects ([`changes`](ObjectChange)), the
//! timeline until the swarm settles, services that are under-replicated meanwhile, tasks that fit
//! on no node and why, and risks (`risks`, `data`, `networks`, and the loss of each node,
//! `losses`). `judge` turns the results into a verdict. The original simulation does not change.
//! `chance` repeats the deployment with other ties and timings.
//!
//! Left out: the loss of several nodes at once.

mod assume_nodes;
mod chance;
mod changes;
mod data;
mod document;
mod external;
mod headline;
mod judge;
mod losses;
mod mask;
mod names;
mod networks;
mod play;
mod rehearsal;
mod requests;
mod risks;
mod routes;
mod session;
mod several;
mod values;
mod variables;

use serde::Serialize;

pub(crate) use crate::tools::advice::rehearse::{Risk, Unplaced};
pub use crate::tools::advice::rehearse::{RiskKind, SettledCluster};
pub(crate) use assume_nodes::{RequiredNodeAttributes, specs_of};
pub(crate) use changes::{ChangeKind, Field, ObjectChange};
pub(crate) use document::{change_items, folded_parts};
pub use document::{document, render, view};
pub(crate) use external::{assume_external, assume_unread};
pub(crate) use losses::Loss;
pub(crate) use names::valid_name;
pub(crate) use play::plan_in_turn;
pub(crate) use rehearsal::rehearsal_of;

pub use session::{likely_stack, plan_in_session};
pub(crate) use variables::{export_line, override_variables, share_variables};

use crate::base::collections::FlatMap;
use crate::base::escape::flag_field;
use crate::base::time::MINUTE;
use crate::docker::compose::{self, Purpose};
use crate::run::availability::uptime::ServiceUptime;
use crate::run::report::document::FileLocation;
use crate::run::report::finding::ServiceProblem;
use crate::run::report::routes::RouteResult;
use crate::run::report::verdict::Verdict;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::shell::{HostShells, quoted};
use crate::state::message::Message;
use crate::tools::advice::rehearse::{belongs, unplaced};

/// How long the cluster is simulated after the deployment.
pub(crate) const WATCH_NS: u64 = 15 * MINUTE;

/// The version of the JSON format of [`DeploymentPlan`].
pub(crate) const SCHEMA_VERSION: u32 = 1;

/// The deployment to plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deployment {
    /// The name of the stack.
    pub stack: String,
    /// The stack files, with the paths that the client uses.
    pub files: Vec<String>,
    /// Whether services that are not in the files are removed (`--prune`).
    pub prune: bool,
    /// External objects that are assumed to exist (`assume_external`).
    pub assumed: Vec<String>,
}

/// The flags of `docker stack deploy` that [`Deployment`] lacks, and how the plan is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PlanOptions {
    /// `--resolve-image`: `always`, `changed` or `never`.
    pub resolve_image: Option<String>,
    /// `--with-registry-auth`
    pub with_registry_auth: bool,
    /// Whether passwords and the values of variables are shown.
    pub shows_values: bool,
}

impl Deployment {
    /// Returns the networks that the stack creates, and the external networks that it needs.
    pub(crate) fn networks(&self, client: &HostShells) -> DeploymentNetworks {
        let Ok(config) = compose::load_files(client, &self.files, Purpose::Deploy) else {
            return DeploymentNetworks::default();
        };

        let networks = compose::networks(&self.stack, &config);
        let created = networks.own.into_iter().map(|it| it.annotations.name);
        DeploymentNetworks {
            created: created.collect(),
            external: networks.external.into_iter().collect(),
        }
    }

    /// The command that deploys the stack.
    pub(crate) fn line(&self, cluster: &ParsedScenario, options: &PlanOptions) -> String {
        // The user's environment is passed on for the stack files, but must not point this command
        // at a real engine.
        let names_engine = ["DOCKER_HOST", "DOCKER_CONTEXT"]
            .iter()
            .any(|name| cluster.environment.contains_key(*name));
        let host_flag = if names_engine { "-H localhost " } else { "" };
        let mut words = vec![format!("docker {host_flag}stack deploy --detach")];

        if self.prune {
            words.push("--prune".to_owned());
        }
        if options.with_registry_auth {
            words.push("--with-registry-auth".to_owned());
        }
        if let Some(mode) = &options.resolve_image {
            words.push(format!("--resolve-image {}", quoted(mode)));
        }

        for file in &self.files {
            words.push(format!("-c {}", quoted(&flag_field(file))));
        }
        words.push(quoted(&self.stack));
        words.join(" ")
    }
}

/// The effects of a deployment.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Plan"))]
pub struct DeploymentPlan {
    /// The version of this format.
    pub schema_version: u32,
    /// The name of the stack.
    pub stack: String,
    /// The stack files.
    pub files: Vec<String>,
    /// What is assumed to exist: `network public`, `label disk=ssd`.
    pub assumed: Vec<String>,
    /// The error of docker, if it refuses the deployment. Changes before the error have been made.
    pub refusal: Option<String>,
    /// The place in a stack file that docker refuses.
    #[serde(skip)]
    refused_at: Option<FileLocation>,
    /// Where the files define each service.
    #[serde(skip)]
    places: FlatMap<String, FileLocation>,
    /// The warnings of docker.
    pub warnings: Vec<String>,
    /// Objects that are created, changed and removed, in docker's order.
    pub changes: Vec<ObjectChange>,
    /// Images of the stack that the scenario does not describe: they are pulled at once, and their
    /// processes start within a second.
    pub undescribed_images: Vec<String>,
    /// Services of the stack that the files no longer have. Without `--prune` they stay.
    pub unlisted: Vec<String>,
    /// Existing jobs that the deployment runs again.
    pub reruns: Vec<String>,
    /// How long the swarm takes to settle, in nanoseconds; absent if it does not settle while it is
    /// simulated.
    pub settled_after_ns: Option<u64>,
    /// The events until the swarm settles.
    pub timeline: Vec<PlanEvent>,
    /// Services that have fewer tasks than before during the deployment.
    pub interruptions: Vec<Interruption>,
    /// The results of test requests to the published ports and proxy routes that involve the stack.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub routes: Vec<RouteResult>,
    #[serde(skip)]
    cut_routes: Vec<requests::CutRoute>,
    /// Tasks that fit on no node.
    pub unplaced: Vec<Unplaced>,
    /// Services that end up under-replicated or not updated. Those whose tasks only lack a node are
    /// in `unplaced`.
    pub short: Vec<Shortfall>,
    /// The services in `short` whose tasks only wait for their first health check.
    #[serde(skip)]
    starting: Vec<String>,
    /// Whether the scenario does not say on which nodes the existing tasks run, so that their
    /// placement is a guess.
    pub guessed_placement: bool,
    /// Problems that this deployment causes, or that a later node failure or update would expose.
    pub risks: Vec<Risk>,
    /// The cluster after the deployment, as an SVG element.
    #[serde(skip)]
    picture: String,
    /// Whether anything in the cluster reserves CPU or memory.
    #[serde(skip)]
    reserves: bool,
    /// The effect of losing each node that runs tasks, for at most the 200 with the most tasks.
    /// Managers that the quorum needs are skipped. With several stacks, only the plan of the last
    /// has this list.
    pub losses: Vec<Loss>,
    /// What remains unknown because a limit stopped the simulation, one line each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown: Vec<String>,
    /// Whether the plan passes, with its findings and assumptions.
    pub verdict: Verdict,
}

/// An entry of the timeline.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Moment"))]
pub struct PlanEvent {
    /// The time since the deployment, in nanoseconds.
    pub after_ns: u64,
    /// The event in words.
    pub text: String,
}

/// A service that has fewer tasks than before for a while.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Interruption {
    /// The service.
    pub service: String,
    /// The lowest number of tasks that run and can answer.
    pub running: u64,
    /// The number of tasks that ran before.
    pub of: u64,
    /// How long there were fewer tasks, in nanoseconds.
    pub short_ns: u64,
    /// How long no task was available, in nanoseconds.
    pub down_ns: u64,
}

/// A service that is under-replicated at the end, or whose update has not succeeded.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Short"))]
pub struct Shortfall {
    /// The service.
    pub service: String,
    /// The number of running tasks.
    pub running: u64,
    /// The number of tasks that the service wants.
    pub wanted: u64,
    /// What the service waits for, or the error of its last failed task.
    pub why: String,
    /// What would help; empty if nothing is known.
    pub way_out: String,
    /// `why` as a translatable message.
    pub message: Option<Message>,
    /// `way_out` as a translatable message.
    pub remedy: Option<Message>,
}

impl Shortfall {
    /// Returns a line such as `web: 1 of 3 run`, followed by the reason.
    fn summary(&self) -> String {
        let colon = if self.why.is_empty() { "" } else { ": " };
        format!(
            "{}: {} of {} run{colon}{}",
            self.service, self.running, self.wanted, self.why
        )
    }

    /// Converts a service's problem. Returns `None` for tasks without a node, which are reported as
    /// [`Unplaced`].
    pub(crate) fn of(problem: &ServiceProblem) -> Option<Self> {
        let text = |it: &Option<Message>| it.as_ref().map(ToString::to_string).unwrap_or_default();
        (!problem.is_unplaced).then(|| Self {
            service: problem.service.clone(),
            running: problem.running,
            wanted: problem.wanted,
            why: text(&problem.why),
            way_out: text(&problem.remedy),
            message: problem.why.clone(),
            remedy: problem.remedy.clone(),
        })
    }
}

impl Interruption {
    /// Returns the interruption of a service, or `None` if it always had as many tasks as before.
    pub(crate) fn of(service: &ServiceUptime) -> Option<Self> {
        if !service.has_changed() {
            return None;
        }

        let lowest = service.lowest?;
        Some(Self {
            service: service.service.clone(),
            running: lowest.available,
            of: lowest.expected,
            short_ns: service.short_ns,
            down_ns: service.down_ns,
        })
    }
}

impl DeploymentPlan {
    /// Removes a folder from the paths of the stack files, which are then relative to it.
    pub fn relative_to(&mut self, folder: &str) {
        let folder = format!("{folder}/");
        let shorten = |text: &mut String| *text = text.replace(&folder, "");

        let places = self.refused_at.iter_mut().chain(self.places.values_mut());
        let texts = self
            .refusal
            .iter_mut()
            .chain(&mut self.warnings)
            .chain(&mut self.files);
        texts
            .chain(places.map(|place| &mut place.file))
            .for_each(shorten);
        self.verdict.edit_texts(&shorten);
    }

    /// Whether the deployment creates, changes or removes anything.
    pub fn has_changes(&self) -> bool {
        self.changes
            .iter()
            .any(|change| change.action != ChangeKind::Keep)
    }

    /// Whether the plan passes: docker accepts the deployment, the services get all their tasks,
    /// and no other finding, such as a broken route or a defect, fails it.
    pub fn succeeds(&self) -> bool {
        self.verdict.passes
    }

    /// Whether docker would complete the deployment, and the stack would then run, whatever defects
    /// it has.
    pub fn would_run(&self) -> bool {
        let mut findings = self.verdict.findings.iter();
        self.verdict.error_count() == 0 && findings.all(|it| it.ground != FindingGround::Question)
    }
}

/// Returns the JSON Schema (draft 2020-12) of a plan.
#[cfg(feature = "schema")]
pub fn json_schema() -> serde_json::Value {
    crate::run::report::schema::of::<DeploymentPlan>("swarmlab plan")
}

impl Deployment {
    /// Plans this deployment from the current state of a simulation. Passwords and the values of
    /// variables are hidden, unless the options say otherwise.
    pub fn plan(
        &self,
        simulation: &Simulation,
        scenario: &ParsedScenario,
        options: &PlanOptions,
    ) -> DeploymentPlan {
        let (mut plans, _) =
            plan_in_turn(std::slice::from_ref(self), simulation, scenario, options);
        plans.remove(0)
    }
}

/// The names of the networks that a stack uses.
#[derive(Default)]
pub(crate) struct DeploymentNetworks {
    pub(crate) created: Vec<String>,
    pub(crate) external: Vec<String>,
}
