//! Real runs of `docker stack deploy`, compared with the plan for a snapshot of the cluster from
//! just before.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use swarmlab_core::internal::import::{InspectOutput, import};
use swarmlab_core::internal::plan::{Deployment, DeploymentPlan, PlanOptions, RiskKind};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::{Difference, Report, Source, Verdict};

const ROW: &str = "deployments";
/// Where the files of a deployment are put.
const FOLDER: &str = "/stack";

/// A deployment on a real swarm.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Recorded {
    /// The name of the recording.
    pub name: String,
    /// The version of Docker.
    pub engine: String,
    /// The answers of the Engine API just before, each as line numbers of `objects.jsonl`, from 0.
    pub before: Vec<Vec<usize>>,
    /// The stack files and what they refer to.
    pub files: BTreeMap<String, String>,
    /// The arguments of `-c`.
    pub compose_files: Vec<String>,
    /// The name of the stack.
    pub stack: String,
    /// Whether the command had `--prune`.
    #[serde(default)]
    pub prune: bool,
    /// The variables of the shell.
    pub environment: BTreeMap<String, String>,
    /// Whether docker refused the command.
    pub refused: bool,
    /// Whether the stack then ran, if that was clear.
    pub succeeds: Option<bool>,
    /// What became of each service.
    pub services: BTreeMap<String, RecordedService>,
    /// The services that started on an empty volume.
    pub data_left_behind: Vec<String>,
    /// What decided the outcome, if the snapshot cannot tell it.
    pub beyond_snapshot: Option<String>,
}

/// What a deployment did to a service.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedService {
    /// The words that describe it, such as `change`.
    pub actions: Vec<String>,
    /// The number of slots that got a new task, unless the update stopped half way.
    pub replaced: Option<u64>,
    /// The number of tasks that found no node.
    pub pending: usize,
    /// Whether a job ran again.
    pub job_ran_again: Option<bool>,
}

/// Judges all deployments whose outcome follows from their snapshots.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let mut recorded: Vec<Recorded> = source.lines("deployments")?;
    report.note_engines(ROW, recorded.iter().map(|it| it.engine.as_str()));

    let count = recorded.len();
    recorded.retain(|it| it.beyond_snapshot.is_none());
    report.figures.beyond_snapshot = count - recorded.len();

    let objects: Vec<Value> = source.lines("objects")?;
    report.judge_all(
        &recorded,
        |it| (ROW.to_owned(), &it.name),
        |it| judge(it, &objects),
    );
    Ok(())
}

/// Plans and judges a deployment.
pub fn judge(real: &Recorded, objects: &[Value]) -> Verdict {
    let Some(plan) = plan(real, objects) else {
        let difference = Difference::between("the snapshot", "a cluster", "none");
        return Verdict::of(difference.into_iter().collect());
    };

    let mut differences = Vec::new();
    let is_refused = plan.refusal.is_some();
    differences.extend(Difference::between("refused", &real.refused, &is_refused));
    if let Some(succeeds) = real.succeeds {
        differences.extend(Difference::between(
            "succeeds",
            &succeeds,
            &plan.would_run(),
        ));
    }
    // Docker walks the services in random order, so what it did before an error is chance.
    if real.refused {
        return Verdict::of(differences);
    }

    for (name, service) in &real.services {
        differences.extend(compare_service(name, service, &plan));
    }
    for name in &real.data_left_behind {
        let is_reported = warns_of_data_left_behind(&plan, name);
        let what = format!("{name}: empty volume");
        differences.extend(Difference::between(what, &true, &is_reported));
    }
    Verdict::of(differences)
}

/// Compares what a deployment did to a service with what the plan says.
fn compare_service(name: &str, real: &RecordedService, plan: &DeploymentPlan) -> Vec<Difference> {
    let what = |key: &str| format!("{name}: {key}");
    let change = plan
        .changes
        .iter()
        .find(|change| change.kind == "service" && change.name == name);
    let mut differences = Vec::new();

    // Recordings name an action by its word in the JSON of a plan.
    // A service that the plan does not mention is `absent`.
    let action_json = change.and_then(|change| serde_json::to_value(change.action).ok());
    let action = action_json
        .as_ref()
        .and_then(Value::as_str)
        .unwrap_or("absent");
    if !real.actions.iter().any(|word| word == action) {
        let expected = real.actions.join(" or ");
        differences.extend(Difference::between(what("action"), &*expected, action));
    }

    if let Some(expected) = real.replaced {
        let replaced = change.map_or(0, |change| change.replaced_tasks);
        differences.extend(Difference::between(what("replaced"), &expected, &replaced));
    }

    let pending = plan
        .unplaced
        .iter()
        .filter(|unplaced| service_of(&unplaced.task) == name)
        .count();
    differences.extend(Difference::between(
        what("pending"),
        &real.pending,
        &pending,
    ));

    if let Some(expected) = real.job_ran_again {
        let runs_again = plan.reruns.iter().any(|job| job == name);
        differences.extend(Difference::between(
            what("runs again"),
            &expected,
            &runs_again,
        ));
    }
    differences
}

fn warns_of_data_left_behind(plan: &DeploymentPlan, service: &str) -> bool {
    plan.risks
        .iter()
        .any(|risk| risk.kind == RiskKind::DataLeftBehind && service_of(&risk.subject) == service)
}

fn service_of(task: &str) -> &str {
    task.rsplit_once('.').map_or(task, |(service, _)| service)
}

/// Imports the answers of the Engine API from just before a deployment.
fn import_snapshot(real: &Recorded, objects: &[Value]) -> Option<ParsedScenario> {
    let mut texts = Vec::new();
    for lines in &real.before {
        let answer: Option<Value> = lines
            .iter()
            .map(|&line| objects.get(line).cloned())
            .collect();
        texts.push(answer?.to_string());
    }

    let inputs: Vec<_> = texts.iter().map(|text| InspectOutput { text }).collect();
    let text = import(&inputs, false).scenario?.to_yaml();
    let (scenario, _) = ParsedScenario::parse(&text).ok()?;
    Some(scenario)
}

/// Plans a deployment for its snapshot. Returns `None` if the snapshot cannot be simulated.
fn plan(real: &Recorded, objects: &[Value]) -> Option<DeploymentPlan> {
    let mut scenario = import_snapshot(real, objects)?;
    let path = |name: &String| format!("{FOLDER}/{name}");
    scenario.files.extend(
        real.files
            .iter()
            .map(|(name, text)| (path(name), text.clone())),
    );
    scenario.environment.extend(real.environment.clone());

    let deployment = Deployment {
        stack: real.stack.clone(),
        files: real.compose_files.iter().map(path).collect(),
        prune: real.prune,
        assumed: Vec::new(),
    };
    let mut simulation = Simulation::start(&scenario, &RunOptions::default()).ok()?;
    simulation.run_to_end();
    Some(deployment.plan(&simulation, &scenario, &PlanOptions::default()))
}
