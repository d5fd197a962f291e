//! The dry run: what would `docker stack deploy` do to this cluster?
//!
//! Docker has no such command. The plan deploys to a fork of the simulation and compares it with the
//! state before: created, changed and removed objects ([`changes`](ObjectChange)), the timeline until the
//! swarm settles, services that are short of tasks meanwhile, tasks that fit on no node and why, and
//! risks (`risks`, with the loss of each node, `losses`). The simulation itself does not change.
//!
//! Left out: the loss of several nodes at once.

mod assume_nodes;
mod changes;
mod document;
mod external;
mod failures;
mod losses;
mod mask;
mod networks;
mod rehearsal;
mod requests;
mod risks;
mod values;
mod variables;

use serde::Serialize;

pub use super::rehearse::Unplaced;
pub use assume_nodes::assume_nodes;
pub use changes::{ChangeKind, Field, ObjectChange};
pub use document::{document, render};
pub use external::assume_external;
pub use losses::Loss;
pub use mask::plan;
pub use rehearsal::rehearsal;
pub(crate) use risks::possible_nodes;
pub use risks::{Risk, RiskKind};

use crate::base::collections::StableSort as _;
use crate::base::time::{MINUTE, SimTime, format_duration};
use crate::docker::compose::{self, Purpose};
use crate::manager::scheduler::explain::remedy::Remedy;
use crate::run::report::availability::{Availability, AvailabilityWatch};
use crate::run::report::document::FileLocation;
use crate::run::report::routes::RouteResult;
use crate::run::report::stalls::{self, StallKind};
use crate::run::report::verdict::{AssumptionText, IMAGE, Verdict};
use crate::run::report::{picture, timeline};
use crate::run::scenario::Scenario;
use crate::run::simulation::{RunLimit, Simulation};
use crate::shell::{HostShells, quoted};
use crate::state::context::{Context, Record, RecordKind};
use crate::state::message::{Message, joined, placement, risk as message};
use crate::state::model::Service;
use crate::state::registry::image_of;
use crate::state::store::Store;
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::rehearse::{belongs, unplaced};

/// How long the cluster is simulated after the deployment.
pub const WATCH_NS: u64 = 15 * MINUTE;

/// The version of this format.
pub const SCHEMA_VERSION: u32 = 1;

/// The deployment to plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deployment {
    /// The name of the stack.
    pub stack: String,
    /// The stack files, with the paths that the client uses.
    pub files: Vec<String>,
    /// Whether services that are not in the files are removed (`--prune`).
    pub prune: bool,
    /// External objects that are assumed to exist ([`assume_external`]).
    pub assumed: Vec<String>,
}

impl Deployment {
    /// The networks that the stack creates.
    pub(crate) fn networks(&self, client: &HostShells) -> Vec<String> {
        let config = compose::load(client, &self.files, Purpose::Deploy).ok();
        let own = config.map(|config| compose::networks(&self.stack, &config).own);
        let own = own.into_iter().flatten();
        own.map(|network| network.annotations.name).collect()
    }

    /// The command that deploys the stack.
    pub(crate) fn line(&self, cluster: &Scenario) -> String {
        // The user's environment is there for the stack files, and may name a real engine.
        let names_engine = ["DOCKER_HOST", "DOCKER_CONTEXT"]
            .iter()
            .any(|name| cluster.environment.contains_key(*name));
        let mut words = vec![format!(
            "docker {}stack deploy --detach",
            if names_engine { "-H localhost " } else { "" }
        )];
        if self.prune {
            words.push("--prune".to_owned());
        }
        for file in &self.files {
            words.push(format!("-c {}", quoted(file)));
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
    /// The warnings of docker.
    pub warnings: Vec<String>,
    /// Objects that are created, changed and removed, in docker's order.
    pub changes: Vec<ObjectChange>,
    /// Images of the stack that the scenario does not describe: they are pulled at once, and their processes
    /// start within a second.
    pub undescribed_images: Vec<String>,
    /// Services of the stack that the files no longer have. Without `--prune` they stay.
    pub unlisted: Vec<String>,
    /// Jobs that were there and run again.
    pub reruns: Vec<String>,
    /// How long the swarm takes to settle, in nanoseconds; absent if it does not settle while it is
    /// simulated.
    pub settled_after_ns: Option<u64>,
    /// The events until the swarm settles.
    pub timeline: Vec<PlanEvent>,
    /// Services that have fewer tasks than before during the deployment.
    pub interruptions: Vec<Interruption>,
    /// The requests to the published ports and the routes of proxies that have to do with the stack.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub routes: Vec<RouteResult>,
    /// Routes whose service is no longer on the network of its caller, one line each.
    #[serde(skip)]
    cut_routes: Vec<String>,
    /// Tasks that fit on no node.
    pub unplaced: Vec<Unplaced>,
    /// Services that are short of tasks at the end, though their tasks have nodes.
    pub short: Vec<Shortfall>,
    /// Whether the scheduler had to guess where the tasks of the cluster run, because the scenario does
    /// not say it.
    pub guessed_placement: bool,
    /// What can go wrong later.
    pub risks: Vec<Risk>,
    /// The cluster after the deployment, as an SVG element.
    #[serde(skip)]
    picture: String,
    /// Whether anything in the cluster reserves CPU or memory.
    #[serde(skip)]
    reserves: bool,
    /// The effect of losing each node that runs tasks. Not simulated for managers that the quorum needs.
    pub losses: Vec<Loss>,
    /// What the plan cannot tell because a limit has cut the simulation short, one line each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown: Vec<String>,
    /// Whether it passes, and what that rests on.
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
    /// The lowest number of running tasks.
    pub running: u64,
    /// The number of tasks that ran before.
    pub of: u64,
    /// How long there were fewer tasks, in nanoseconds.
    pub short_ns: u64,
}

/// A service that is short of tasks at the end.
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
    /// What it waits for, or the error of its last failed task.
    pub why: String,
    /// What would help; empty if nothing is known.
    pub way_out: String,
    /// `why` as data.
    pub message: Option<Message>,
    /// `way_out` as data.
    pub remedy: Option<Message>,
}

/// What the stack files need, if no cluster is given.
pub(crate) const EXISTING: AssumptionText = [
    "existing",
    "what the files refer to exists",
    "`--against` with your cluster",
];

impl Shortfall {
    pub(crate) fn summary(&self) -> String {
        format!(
            "{}: {} of {} run: {}",
            self.service, self.running, self.wanted, self.why
        )
    }
}

impl Interruption {
    /// `None` if the service always had as many tasks as before.
    pub(crate) fn of(service: Availability) -> Option<Self> {
        let lowest = service.lowest?;
        Some(Self {
            service: service.service,
            running: lowest.running,
            of: lowest.of,
            short_ns: service.short_ns,
        })
    }
}

impl DeploymentPlan {
    /// Removes a folder from the paths of the stack files, which are then relative to it.
    pub fn relative_to(&mut self, folder: &str) {
        let folder = format!("{folder}/");
        let place = self.refused_at.iter_mut().map(|place| &mut place.file);
        let texts = self.refusal.iter_mut().chain(&mut self.warnings);
        for text in texts
            .chain(&mut self.verdict.failed)
            .chain(&mut self.files)
            .chain(place)
        {
            *text = text.replace(&folder, "");
        }
    }

    /// Whether the deployment creates, changes or removes anything.
    pub fn has_changes(&self) -> bool {
        self.changes
            .iter()
            .any(|change| change.action != ChangeKind::Keep)
    }

    /// Whether docker accepts the deployment and the services get all their tasks.
    pub fn succeeds(&self) -> bool {
        self.verdict.passes
    }

    /// Adds its findings to the verdict on the rehearsal.
    fn judged(mut self) -> Self {
        let verdict = &mut self.verdict;
        let unplaced = self
            .unplaced
            .iter()
            .filter(|one| !one.may_fit)
            .map(|one| format!("{}: {}", one.task, one.why));
        verdict.fail(
            self.refusal
                .iter()
                .cloned()
                .chain(unplaced)
                .chain(self.short.iter().map(Shortfall::summary))
                .chain(self.cut_routes.iter().cloned()),
        );
        verdict.cut_short.extend_from_slice(&self.unknown);
        verdict.assumed.retain(|it| it.kind != IMAGE[0]);
        if !self.timeline.is_empty() {
            verdict.assume(
                [
                    IMAGE[0],
                    "these images are on every node and start within a second",
                    "`--image-size`, `--start-time`",
                ],
                self.undescribed_images.clone(),
            );
        }
        verdict.assume(EXISTING, self.assumed.clone());
        verdict.assume(
            [
                "placement",
                "tasks run where the scheduler would put them",
                "import the tasks as well",
            ],
            self.guessed_placement
                .then(|| "all services of the cluster".to_owned()),
        );
        self
    }
}

/// The JSON Schema (draft 2020-12) of a plan as data.
#[cfg(feature = "schema")]
pub fn json_schema() -> serde_json::Value {
    crate::run::report::schema::of::<DeploymentPlan>("swarmlab plan")
}

/// Like [`plan`], with passwords and the values of variables.
pub fn plan_with_values(
    simulation: &Simulation,
    scenario: &Scenario,
    question: &Deployment,
) -> DeploymentPlan {
    let stack = &question.stack;
    let mut fork = simulation.fork();
    let begun_at = fork.moment().time;
    let first = fork.records().len();
    let before = fork.swarm().kernel.store.clone();
    let config = compose::load(
        &fork.swarm().kernel.client,
        &question.files,
        Purpose::Deploy,
    );
    let (on, line) = (scenario.first_manager(), question.line(scenario));
    let deploy = |run: &mut Simulation| _ = run.type_line(on, &line);
    deploy(&mut fork);
    let told = config.as_ref().map_or_else(
        |_| String::new(),
        |config| format!("{}{}", config.notices, config.warnings),
    );
    let (refusal, warnings) = said(&fork.records()[first..], &told);
    // The effects of the command itself; the tasks follow later.
    let changes = changes::between(&before, &fork.swarm().kernel, stack);
    let settled_at = run(&mut fork);
    let context = &fork.swarm().kernel;

    let (losses, mut unknown) = losses::losses(&fork);
    unknown.extend(unfinished_jobs(fork.swarm(), stack));
    unknown.extend(settled_at.is_none().then(|| {
        format!(
            "what happens after {}: the cluster is still busy",
            format_duration(WATCH_NS)
        )
    }));
    let mut risks = compared_risks(simulation, context, &losses, stack);
    risks.extend(left_behind(&fork.records()[first..]));
    risks.extend(requests::port_changes(&before, context));
    let (routes, cut_routes) = requests::send(simulation, &fork, stack, deploy);
    if let Ok(config) = &config {
        risks.extend(networks::kept(&before, stack, config));
        risks.extend(risks::depends_on(stack, config));
    }
    risks::sort(&mut risks);
    let store = &context.store;
    let guessed_placement = scenario.existing.has_guessed_placement();
    let own = || {
        let own = store.services();
        own.filter(|service| belongs(&service.spec.annotations.labels, stack))
    };
    let is_listed = |service: &Service| {
        config.as_ref().is_ok_and(|config| {
            let mut names = config.services.iter();
            names.any(|one| compose::scoped(stack, &one.name) == service.name())
        })
    };
    let runs_again = |service: &Service| {
        let iteration = |service: &Service| service.job_status.as_ref().map(|job| job.iteration);
        let old = before.service(service.id);
        old.is_some_and(|old| iteration(old) != iteration(service))
    };
    let names = |is_meant: &dyn Fn(&Service) -> bool| -> Vec<String> {
        let meant = own().filter(|service| is_meant(service));
        meant.map(|service| service.name().to_owned()).collect()
    };
    let waiting = waiting(simulation, &fork, stack);
    DeploymentPlan {
        schema_version: SCHEMA_VERSION,
        stack: stack.clone(),
        files: question.files.clone(),
        assumed: question.assumed.clone(),
        undescribed_images: undescribed_images(context, stack),
        unlisted: if refusal.is_none() {
            names(&|service| !is_listed(service))
        } else {
            Vec::new()
        },
        reruns: names(&runs_again),
        refused_at: config.as_ref().err().map(|error| FileLocation {
            file: error.file.clone(),
            line: error.span.map(|span| span.line),
        }),
        refusal,
        warnings,
        changes,
        settled_after_ns: settled_at.map(|at| at.since(begun_at)),
        timeline: events(&fork, scenario, first, begun_at),
        interruptions: interruptions(&fork, first),
        routes,
        cut_routes,
        unplaced: with_remedies(&fork, waiting, guessed_placement),
        guessed_placement,
        short: failures::with_rollbacks(
            short(fork.swarm(), Some(stack)),
            fork.swarm(),
            stack,
            begun_at,
        ),
        risks,
        picture: picture::svg(&fork, scenario),
        reserves: reserves(store),
        losses,
        unknown,
        verdict: Verdict::of_rehearsal(simulation, &fork),
    }
    .judged()
}

/// The tasks of a stack without a node, each with whether it had none before.
fn waiting(before: &Simulation, after: &Simulation, stack: &str) -> Vec<Unplaced> {
    let waited = unplaced(before.swarm(), Some(stack));
    let mut waiting = unplaced(after.swarm(), Some(stack));
    for one in &mut waiting {
        one.waits_already = waited.iter().any(|other| other.task == one.task);
    }
    waiting
}

/// The risks after a deployment, each with whether it is new.
fn compared_risks(before: &Simulation, after: &Context, losses: &[Loss], stack: &str) -> Vec<Risk> {
    let (known_losses, _) = losses::losses(before);
    let find = |context: &Context, losses| {
        risks::find(
            context,
            &losses::of_interest(&context.store, losses, &known_losses, stack),
            stack,
        )
    };
    let (mut risks, known) = (
        find(after, losses),
        find(&before.swarm().kernel, &known_losses),
    );
    for risk in &mut risks {
        risk.is_new = !known.iter().any(|other| other.is_same(risk));
    }
    risks
}

fn reserves(store: &Store) -> bool {
    store.services().any(|service| {
        let reserved = &service.spec.task.resources.reservations;
        reserved.cpu_nano > 0 || reserved.memory_bytes > 0
    })
}

/// Images of a stack that the scenario does not describe.
fn undescribed_images(context: &Context, stack: &str) -> Vec<String> {
    let services = context.store.services();
    let own = services.filter(|service| belongs(&service.spec.annotations.labels, stack));
    let unknown = own.filter(|service| image_of(&context.settings, &service.spec.task).is_none());
    let mut images: Vec<String> = unknown
        .map(|service| service.spec.task.container.image.clone())
        .collect();
    images.order();
    images.dedup();
    images
}

/// Volumes that a moved task finds empty, because the data is on the previous node.
fn left_behind(records: &[Record]) -> Vec<Risk> {
    let faults = records.iter().filter_map(|record| match &record.what {
        RecordKind::Fault { what, .. } if is_left_behind(what) => Some(what),
        _ => None,
    });
    let risk = |what: &Message| {
        let task = what.arg("task").map(ToString::to_string);
        let (task, text) = (task.unwrap_or_default(), what.to_string());
        // The task is the subject of the risk already.
        let text = text.strip_prefix(&task).unwrap_or(&text).trim_start();
        let message = message::data_left_behind(text);
        Risk::new(RiskKind::DataLeftBehind, &task, text, message)
    };
    faults.map(risk).collect()
}

/// Whether a fault is that a task has moved and its volume has not.
pub(crate) fn is_left_behind(fault: &Message) -> bool {
    fault.code() == "fault.volume_left_behind"
}

/// The services that are short of tasks after a record.
fn interruptions(simulation: &Simulation, first: usize) -> Vec<Interruption> {
    let (past, present) = simulation.records().split_at(first);
    let mut watch = AvailabilityWatch::without_series();
    for record in past {
        watch.see(record);
    }
    let end = simulation.moment().time;
    watch.begin_anew(present.first().map_or(end, |record| record.at));
    for record in present {
        watch.see(record);
    }
    let services = watch.services(simulation.moment().time).into_iter();
    services.filter_map(Interruption::of).collect()
}

/// Adds the changes that would place waiting tasks. Tasks of one service wait for the same reason.
fn with_remedies(
    simulation: &Simulation,
    mut waiting: Vec<Unplaced>,
    is_guess: bool,
) -> Vec<Unplaced> {
    let mut last: Option<(String, Vec<Message>, bool)> = None;
    for one in &mut waiting {
        let service = one.service();
        if last.as_ref().is_none_or(|(known, ..)| known != service) {
            let subject = simulation.find_task(&one.task);
            let asked = subject.and_then(|subject| simulation.explain(subject.task));
            let asked = asked.map(|(_, explanation)| explanation);
            let may_fit = asked.as_ref().is_some_and(|it| it.fits_without_others);
            let remedies = asked.map(|explanation| explanation.remedies);
            let remedies = remedies.unwrap_or_default();
            let remedies = remedies.iter().map(Remedy::message).collect();
            last = Some((service.to_owned(), remedies, is_guess && may_fit));
        }
        if let Some((_, remedies, may_fit)) = &last {
            one.may_fit = *may_fit;
            one.remedies = remedies.iter().map(ToString::to_string).collect();
            one.messages.clone_from(remedies);
        }
    }
    waiting
}

/// The error of the command, if it failed, and its warnings. `told` are the warnings about the files
/// alone.
fn said(records: &[Record], told: &str) -> (Option<String>, Vec<String>) {
    let (mut errors, mut code) = (String::new(), 0);
    for record in records {
        match &record.what {
            RecordKind::Output {
                is_error: true,
                text,
                ..
            } => errors += text,
            RecordKind::Exit { code: ended, .. } => code = *ended,
            _ => {}
        }
    }
    let (warnings, refusal) = match errors.strip_prefix(told) {
        Some(rest) if code != 0 => (told, Some(rest.trim_end().to_owned())),
        None if code != 0 => ("", Some(errors.trim_end().to_owned())),
        _ => (errors.as_str(), None),
    };
    let lines = warnings.lines().map(str::trim);
    let lines = lines.filter(|line| !line.is_empty());
    (refusal, lines.map(str::to_owned).collect())
}

/// Runs until the swarm settles, and returns when that was.
fn run(simulation: &mut Simulation) -> Option<SimTime> {
    let limit = RunLimit::until(simulation.moment().time + WATCH_NS);
    let halt = simulation.run_while(limit, |run| !run.is_quiet());
    (!halt.is_cut_short()).then(|| simulation.moment().time)
}

/// A line for each job of a stack that has started and not ended. The image decides whether it ever does.
fn unfinished_jobs(swarm: &Swarm, stack: &str) -> Vec<String> {
    let own = swarm
        .kernel
        .store
        .services()
        .filter(|service| belongs(&service.spec.annotations.labels, stack));
    let unfinished = own.filter(|service| {
        let status = ServiceStatus::of(swarm, service);
        status.is_job && status.running > 0
    });
    unfinished
        .map(|job| {
            format!(
                "whether the job {} completes: it still runs when the simulation ends",
                job.name()
            )
        })
        .collect()
}

/// The events from a record on, without the command and its output.
fn events(
    fork: &Simulation,
    scenario: &Scenario,
    first: usize,
    begun_at: SimTime,
) -> Vec<PlanEvent> {
    let store = &fork.swarm().kernel.store;
    let is_told = |record: &Record| {
        !matches!(
            record.what,
            RecordKind::Command { .. } | RecordKind::Output { .. } | RecordKind::Exit { .. }
        )
    };
    let lines = timeline::lines_since(fork.records(), first, is_told, store, scenario);
    lines
        .iter()
        .map(|line| PlanEvent {
            after_ns: line.at.since(begun_at),
            text: line.text.clone(),
        })
        .collect()
}

/// Services with fewer tasks than they want, each with what it waits for. If it waits for nothing, its
/// tasks fail repeatedly or are slow to start.
pub(crate) fn short(swarm: &Swarm, stack: Option<&str>) -> Vec<Shortfall> {
    let mut found = Vec::new();
    for service in swarm.kernel.store.services() {
        if stack.is_some_and(|stack| !belongs(&service.spec.annotations.labels, stack)) {
            continue;
        }
        let status = ServiceStatus::of(swarm, service);
        let (running, wanted) = (status.started(), status.wanted);
        let short = |message: Option<Message>, remedy: Option<Message>| {
            let text = |message: &Option<Message>| {
                let text = message.as_ref().map(ToString::to_string);
                text.unwrap_or_default()
            };
            Shortfall {
                service: service.name().to_owned(),
                running,
                wanted,
                why: text(&message),
                way_out: text(&remedy),
                message,
                remedy,
            }
        };
        // Tasks without a node are reported separately, with their remedies.
        let unplaced = stalls::unplaced(swarm, service).len() as u64;
        let is_paused = service
            .update_status
            .as_ref()
            .is_some_and(|it| it.state == crate::state::model::UpdateState::Paused);
        let lacks_tasks = running + unplaced < wanted;
        let error =
            failures::last_error(&swarm.kernel.store, service).filter(|_| lacks_tasks || is_paused);
        let mut stalls = stalls::of_service(swarm, service);
        stalls.retain(|stall| !matches!(stall.kind, StallKind::Unplaced | StallKind::Status));
        if stalls.is_empty() && running + unplaced < wanted {
            found.push(short(error.clone(), None));
        }
        for stall in stalls {
            let reasons = error.iter().cloned().chain([stall.message]);
            found.push(short(
                joined(reasons, placement::reasons),
                Some(stall.remedy),
            ));
        }
    }
    found
}
