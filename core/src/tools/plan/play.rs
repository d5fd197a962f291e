//! Deploys to a fork of the cluster, and collects what happens.

use super::Risk;
use super::losses::PlanLosses;
use super::mask::HiddenValues;
use super::{
    Deployment, DeploymentPlan, Interruption, PlanEvent, PlanOptions, SCHEMA_VERSION, Shortfall,
    Unplaced, WATCH_NS, chance, changes, data, judge, networks, requests, risks, routes,
};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::ServiceId;
use crate::base::time::{MINUTE, SimTime, format_duration};
use crate::docker::compose::{self, Purpose, StackConfig};
use crate::run::availability::uptime::{self, ServiceUptime};
use crate::run::report::document::FileLocation;
use crate::run::report::finding::{FindingKind, ServiceProblem, SwarmFinding, SwarmObserver};
use crate::run::report::timeline;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::Scenario;
use crate::run::simulation::{RunLimit, Simulation};
use crate::run::view::picture;
use crate::state::context::{Context, Record, RecordKind};
use crate::state::model::{Service, TaskName};
use crate::state::registry::image_of;
use crate::state::store::{Change, Store};
use crate::swarm::ServiceStatus;
use crate::tools::rehearse::{self, belongs, unplaced};

/// While some services keep restarting, the others count as settled once they have not changed for
/// this long.
const SETTLE_NS: u64 = 5 * MINUTE;

/// Plans the stacks one after the other, each on the result of the earlier ones, and stops after
/// the first that docker rejects. Also returns the final cluster. Only the last plan has a picture
/// and the effects of node failures.
pub(crate) fn plan_in_turn(
    stacks: &[Deployment],
    start: &Simulation,
    scenario: &Scenario,
    options: &PlanOptions,
) -> (Vec<DeploymentPlan>, Simulation) {
    let hidden = if options.shows_values {
        Vec::new()
    } else {
        HiddenValues::of(&start.swarm().kernel, scenario, stacks)
    };
    let start = start.with_mask(hidden.first().map_or(start.mask(), |it| &it.mask));
    let (mut simulation, mut count) = (start.fork(), 0);
    let mut repeated_task_count = 0;
    // Deploy all stacks once without planning, because each plan needs the final cluster. Deploying
    // twice takes less memory than keeping a copy of the cluster after each stack.
    for stack in stacks {
        let mut run = DeploymentRun::new(&simulation);
        run.fork
            .type_line(scenario.first_manager(), &stack.line(scenario, options));
        let (refusal, _) = said(run.records(), None);
        run.settle(&simulation, &stack.stack);
        if run.changes_tasks() {
            repeated_task_count += run.fork.swarm().kernel.store.task_count();
        }
        (simulation, count) = (run.fork, count + 1);
        if refusal.is_some() {
            break;
        }
    }
    let losses = PlanLosses::of(&start, &simulation, &stacks[..count]);
    let (mut simulation, mut plans) = (start, Vec::new());
    for (index, stack) in stacks[..count].iter().enumerate() {
        let (mut plan, after) = play(
            &simulation,
            scenario,
            stack,
            options,
            hidden.get(index),
            &losses,
            chance::run_count(repeated_task_count),
        );
        if index + 1 == count {
            plan.picture =
                picture::svg_of_change(&simulation.swarm().kernel.store, &after, scenario);
            plan.losses.clone_from(&losses.after);
            let untried = stacks[count..].iter().map(|it| {
                format!(
                    "{} was not deployed, because docker refused the stack {} before it",
                    it.files.join(","),
                    stack.stack
                )
            });
            plan.verdict.cut_short.extend(untried);
        }
        plans.push(plan);
        simulation = after;
    }
    (plans, simulation)
}

/// The plan of one stack, and the cluster after its deployment.
fn play(
    simulation: &Simulation,
    scenario: &Scenario,
    question: &Deployment,
    options: &PlanOptions,
    hidden: Option<&HiddenValues>,
    losses: &PlanLosses<'_>,
    repeat_count: u64,
) -> (DeploymentPlan, Simulation) {
    let (stack, before) = (&question.stack, &simulation.swarm().kernel);
    let config = compose::load_files(&before.client, &question.files, Purpose::Deploy);
    let (on, line) = (scenario.first_manager(), question.line(scenario, options));
    let deploy = |run: &mut Simulation| _ = run.type_line(on, &line);
    let mut run = DeploymentRun::new(simulation);
    deploy(&mut run.fork);
    let (refusal, warnings) = said(run.records(), config.as_ref().ok());
    // Copy the state right after the command, because a later rollback may undo its changes.
    let deployed = run.fork.swarm().kernel.clone();
    let settled_at = run.settle(simulation, stack);
    let (fork, context) = (&run.fork, &run.fork.swarm().kernel);
    let changes = changes::between(&before.store, &deployed, stack, run.records());

    let mut unknown = losses.unknown_of(stack).to_vec();
    unknown.extend(rehearse::unfinished_jobs(fork.swarm(), Some(stack)));
    let mut risks = compared_risks(simulation, context, losses, stack);
    let left = context.incidents.left_data(run.begun_at);
    risks.extend(
        left.filter(|it| !run.ignores(&it.service))
            .map(data::left_behind),
    );
    risks.extend(data::of_specs(before, context, stack, &changes));
    risks.extend(requests::port_changes(&before.store, context));
    let (routes, cut_routes) = requests::send(simulation, fork, settled_at, stack, deploy);
    let own = || services_of(context, stack);
    let places = config
        .as_ref()
        .map(|it| places(stack, it))
        .unwrap_or_default();
    if let Ok(config) = &config {
        risks.extend(networks::kept(&before.store, stack, config));
        risks.extend(rehearse::depends_on(before, stack, config));
    }
    risks::sort(&mut risks);
    for risk in &mut risks {
        risk.hide_values(fork.mask());
    }
    let names = |is_meant: &dyn Fn(&Service) -> bool| -> Vec<String> {
        own()
            .filter(|service| is_meant(service))
            .map(|service| service.name().to_owned())
            .collect()
    };
    let troubles = run.troubles(stack);
    let short: Vec<Shortfall> = troubles.iter().filter_map(Shortfall::of).collect();
    if settled_at.is_none() && short.is_empty() {
        unknown.push(format!(
            "what happens after {}, when the cluster is still busy",
            format_duration(WATCH_NS)
        ));
    }
    let guessed_placement = scenario.existing.has_guessed_placement();
    let uptime = run.uptime();
    let mut plan = DeploymentPlan {
        schema_version: SCHEMA_VERSION,
        stack: stack.clone(),
        files: question.files.clone(),
        assumed: question.assumed.clone(),
        undescribed_images: undescribed_images(context, stack),
        unlisted: names(&|service| refusal.is_none() && !places.contains_key(service.name())),
        reruns: names(&|service| runs_again(&before.store, service)),
        refused_at: config.as_ref().err().map(|error| FileLocation {
            file: error.file.clone(),
            line: error.span.map(|span| span.line),
        }),
        places,
        refusal,
        warnings,
        changes,
        settled_after_ns: settled_at.map(|at| at.since(run.begun_at)),
        timeline: run.events(scenario),
        interruptions: interruptions(&uptime),
        routes,
        cut_routes,
        unplaced: with_remedies(fork, waiting(simulation, fork, stack), guessed_placement),
        guessed_placement,
        short,
        starting: Vec::new(),
        risks,
        picture: String::new(),
        reserves: reserves(&context.store),
        losses: Vec::new(),
        unknown,
        verdict: Verdict::of_rehearsal(simulation, fork, &scenario.expectations),
    };
    if let Some(hidden) = hidden {
        hidden.mask_quotes(&mut plan);
    }
    if let Ok(config) = &config {
        judge::assume_unseen(&mut plan, before, scenario, config, options);
    }
    routes::compare(&mut plan, [simulation.swarm(), fork.swarm()]);
    judge::judge(&mut plan, &troubles, run.findings(simulation), fork.mask());
    plan.verdict.note_causes(fork.swarm(), run.begun_at, uptime);
    judge::add_spec_findings(&mut plan, fork, scenario, config.as_ref().ok());
    if plan.refusal.is_none() && run.changes_tasks() && !simulation.fixes_ties {
        let verdict = &mut plan.verdict;
        chance::repeat(verdict, simulation, &run, stack, repeat_count, &deploy);
    }
    (plan, run.fork)
}

fn services_of<'c>(context: &'c Context, stack: &str) -> impl Iterator<Item = &'c Service> {
    let services = context.store.services().map(|it| &**it);
    services.filter(move |it| belongs(&it.spec.annotations.labels, stack))
}

/// The services that lose available tasks, the longest outage first.
fn interruptions(services: &[ServiceUptime]) -> Vec<Interruption> {
    let mut all: Vec<_> = services.iter().filter_map(Interruption::of).collect();
    all.order_by_key(|it| std::cmp::Reverse(it.down_ns));
    all
}

/// Whether the deployment has started an existing job again. `before` is the store before the
/// deployment.
fn runs_again(before: &Store, service: &Service) -> bool {
    let iteration = |service: &Service| service.job_status.as_ref().map(|job| job.iteration);
    before
        .service(service.id)
        .is_some_and(|old| iteration(old) != iteration(service))
}

/// A deployment in progress.
pub(super) struct DeploymentRun {
    pub(super) fork: Simulation,
    begun_at: SimTime,
    /// The number of records from before the deployment.
    first: usize,
    /// The services whose tasks keep restarting regardless of the deployment.
    ignored: FlatSet<ServiceId>,
}

impl DeploymentRun {
    pub(super) fn new(simulation: &Simulation) -> Self {
        let fork = simulation.fork();
        Self {
            begun_at: fork.moment().time,
            first: fork.records().len(),
            ignored: FlatSet::new(),
            fork,
        }
    }

    fn records(&self) -> &[Record] {
        &self.fork.records()[self.first..]
    }

    /// Whether the deployment may have caused a record.
    fn is_own(&self, record: &Record) -> bool {
        let service = service_of(&self.fork.swarm().kernel.store, record);
        match &record.what {
            RecordKind::Command { .. } | RecordKind::Output { .. } | RecordKind::Exit { .. } => {
                false
            }
            _ if self.ignored.is_empty() => true,
            _ => service.is_some_and(|it| !self.ignored.contains(&it)),
        }
    }

    /// Returns whether the tasks of a service keep restarting regardless of the deployment.
    fn ignores(&self, service: &str) -> bool {
        let service = self.fork.swarm().kernel.store.service_by_name(service);
        service.is_some_and(|it| self.ignored.contains(&it.id))
    }

    /// Returns what is wrong with the services of a stack.
    pub(super) fn troubles(&self, stack: &str) -> Vec<ServiceProblem> {
        let observer = SwarmObserver::of(&self.fork)
            .since(self.begun_at)
            .after_waiting(true);
        let all = services_of(&self.fork.swarm().kernel, stack).flat_map(|it| {
            let update = observer.failed_one_off_update(it);
            observer.troubles(it).into_iter().chain(update)
        });
        // A pitfall, such as a task that docker still counts on a lost node, does not keep the
        // stack from running.
        all.filter(|it| it.kind != FindingKind::Pitfall).collect()
    }

    /// Returns the findings that did not exist before the deployment.
    pub(super) fn findings(&self, before: &Simulation) -> Vec<SwarmFinding> {
        let mut found = SwarmObserver::of(&self.fork)
            .after_waiting(true)
            .new_findings(before);
        found.retain(|it| !self.ignores(&it.subject.name));
        found
    }

    fn changes_tasks(&self) -> bool {
        self.own_records()
            .any(|it| matches!(it.what, RecordKind::Change(Change::Task(_))))
    }

    fn own_records(&self) -> impl Iterator<Item = &Record> {
        self.records().iter().filter(|it| self.is_own(it))
    }

    /// Runs until the swarm settles, apart from services that keep restarting anyway, and returns
    /// when that was. Returns `None` if it has not settled within `WATCH_NS`.
    pub(super) fn settle(&mut self, before: &Simulation, stack: &str) -> Option<SimTime> {
        let halt = self
            .fork
            .run_while(RunLimit::until(self.begun_at + WATCH_NS), |run| {
                !run.is_quiet()
            });
        let (now, store) = (self.fork.moment().time, &self.fork.swarm().kernel.store);
        if !halt.is_cut_short() {
            return Some(now);
        }
        let restarting_services = rehearse::restarting_services(before);
        let is_ignored = |it: &Service| {
            if belongs(&it.spec.annotations.labels, stack) {
                self.fork.swarm().runs_now_and_then(it)
            } else {
                restarting_services.contains(&it.id)
            }
        };
        self.ignored = store
            .services()
            .filter(|it| is_ignored(it))
            .map(|it| it.id)
            .collect();
        // To find the last change, look at availability as well as records, because a task's
        // warm-up ends without a record.
        let uptime = self.uptime();
        let changes = uptime.iter().filter_map(|it| Some(it.series.last()?.at_ns));
        let last = changes
            .chain(self.own_records().last().map(|it| it.at))
            .fold(self.begun_at, SimTime::max);
        let is_updating = store
            .services()
            .any(|it| !is_ignored(it) && ServiceStatus::of(self.fork.swarm(), it).is_updating);
        (!self.ignored.is_empty() && !is_updating && now.since(last) >= SETTLE_NS).then_some(last)
    }

    /// The availability of the services since the deployment.
    fn uptime(&self) -> Vec<ServiceUptime> {
        let mut services = uptime::since(self.fork.swarm(), self.begun_at);
        services.retain(|it| !self.ignored.contains(&it.id));
        services
    }

    fn events(&self, scenario: &Scenario) -> Vec<PlanEvent> {
        let store = &self.fork.swarm().kernel.store;
        let lines =
            timeline::TimelineBuilder::resuming(self.fork.records(), self.first, store, scenario)
                .masked_by(self.fork.mask().clone())
                .lines_of(self.own_records());
        lines
            .iter()
            .map(|line| PlanEvent {
                after_ns: line.at.since(self.begun_at),
                text: line.text.clone(),
            })
            .collect()
    }
}

/// The service that a record is about.
fn service_of(store: &Store, record: &Record) -> Option<ServiceId> {
    match &record.what {
        RecordKind::Change(Change::Task(delta)) => delta.object().service_id,
        RecordKind::Change(Change::Service(delta)) => Some(delta.object().id),
        RecordKind::Fault { what, .. } => {
            let task = what.arg("task")?.to_string();
            Some(store.service_by_name(TaskName::parse(&task).service)?.id)
        }
        _ => None,
    }
}

fn places(stack: &str, config: &StackConfig) -> FlatMap<String, FileLocation> {
    let places = config.services.iter().map(|it| {
        (
            compose::scoped(stack, &it.name),
            FileLocation {
                file: it.file.clone(),
                line: Some(it.span.line),
            },
        )
    });
    places.collect()
}

/// Returns the tasks of a stack that have no node after the deployment, and marks those that had
/// none before it either.
fn waiting(before: &Simulation, after: &Simulation, stack: &str) -> Vec<Unplaced> {
    let waited = unplaced(before.swarm(), Some(stack));
    let mut waiting = unplaced(after.swarm(), Some(stack));
    for one in &mut waiting {
        one.waits_already = waited.iter().any(|other| other.task == one.task);
    }
    waiting
}

/// Returns the risks after a deployment, and marks those that did not exist before it as new.
fn compared_risks(
    before: &Simulation,
    after: &Context,
    losses: &PlanLosses<'_>,
    stack: &str,
) -> Vec<Risk> {
    let find = |context: &Context, all| {
        risks::find(
            context,
            &losses.of_interest(&context.store, all, stack),
            stack,
        )
    };
    let (mut risks, known) = (
        find(after, &losses.after),
        find(&before.swarm().kernel, &losses.before),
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
    let own = services_of(context, stack);
    let unknown = own.filter(|service| image_of(&context.settings, &service.spec.task).is_none());
    let mut images: Vec<String> = unknown
        .map(|service| service.spec.task.container.image.clone())
        .collect();
    images.order();
    images.dedup();
    images
}

/// Adds to each pending task the changes that would give it a node. They are computed once per
/// service, since its tasks wait for the same reason.
fn with_remedies(
    simulation: &Simulation,
    mut waiting: Vec<Unplaced>,
    is_guess: bool,
) -> Vec<Unplaced> {
    for alike in waiting.chunk_by_mut(|a, b| a.service() == b.service()) {
        let (remedies, may_fit) = rehearse::remedies(simulation, &alike[0].task, false);
        for one in alike {
            one.may_fit = is_guess && may_fit;
            one.remedies = remedies.iter().map(ToString::to_string).collect();
            one.messages.clone_from(&remedies);
        }
    }
    waiting
}

/// Returns the error of `docker stack deploy`, if it failed, and its warnings.
fn said(records: &[Record], config: Option<&StackConfig>) -> (Option<String>, Vec<String>) {
    // Docker prints its warnings about the stack files first. They are not part of the error.
    let told = &*config.map_or_else(String::new, |it| format!("{}{}", it.notices, it.warnings));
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
