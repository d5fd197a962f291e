//! Real runs of `docker stack deploy`, compared with the plan for a snapshot of the cluster from
//! just before.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use swarmlab_core::import::{InspectOutput, import};
use swarmlab_core::plan::{Deployment, DeploymentPlan, PlanOptions, RiskKind};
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
    /// Its name.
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
        return Verdict::of(
            Difference::between("the snapshot", "a cluster", "none")
                .into_iter()
                .collect(),
        );
    };
    let mut found = vec![Difference::between(
        "refused",
        &real.refused,
        &plan.refusal.is_some(),
    )];
    found.extend(
        real.succeeds
            .map(|it| Difference::between("succeeds", &it, &plan.succeeds())),
    );
    // Docker walks the services in random order, so what it did before an error is chance.
    for (name, was) in real.services.iter().filter(|_| !real.refused) {
        let what = |key: &str| format!("{name}: {key}");
        let change = plan
            .changes
            .iter()
            .find(|it| it.kind == "service" && it.name == *name);
        let action = change.and_then(|it| serde_json::to_value(it.action).ok());
        let action = action.as_ref().and_then(Value::as_str).unwrap_or("absent");
        if !was.actions.iter().any(|it| it == action) {
            found.push(Difference::between(
                what("action"),
                &*was.actions.join(" or "),
                action,
            ));
        }
        let replaced = change.map_or(0, |it| it.replaced_tasks);
        found.extend(
            was.replaced
                .map(|it| Difference::between(what("replaced"), &it, &replaced)),
        );
        let pending = plan
            .unplaced
            .iter()
            .filter(|it| service_of(&it.task) == name);
        found.push(Difference::between(
            what("pending"),
            &was.pending,
            &pending.count(),
        ));
        let runs_again = plan.reruns.contains(name);
        found.extend(
            was.job_ran_again
                .map(|it| Difference::between(what("runs again"), &it, &runs_again)),
        );
    }
    for name in real.data_left_behind.iter().filter(|_| !real.refused) {
        let mut risks = plan
            .risks
            .iter()
            .filter(|it| it.kind == RiskKind::DataLeftBehind);
        let is_told = risks.any(|it| service_of(&it.subject) == name);
        found.push(Difference::between(
            format!("{name}: empty volume"),
            &true,
            &is_told,
        ));
    }
    Verdict::of(found.into_iter().flatten().collect())
}

fn service_of(task: &str) -> &str {
    task.rsplit_once('.').map_or(task, |(service, _)| service)
}

fn plan(real: &Recorded, objects: &[Value]) -> Option<DeploymentPlan> {
    let answer = |lines: &Vec<usize>| {
        lines
            .iter()
            .map(|&it| objects.get(it).cloned())
            .collect::<Option<Value>>()
    };
    let texts = real
        .before
        .iter()
        .map(|lines| Some(answer(lines)?.to_string()));
    let texts: Vec<String> = texts.collect::<Option<_>>()?;
    let inputs: Vec<_> = texts.iter().map(|text| InspectOutput { text }).collect();
    let text = ParsedScenario::from(import(&inputs, false).scenario?).to_yaml();
    let (mut scenario, _) = ParsedScenario::parse(&text).ok()?;
    let path = |name: &String| format!("{FOLDER}/{name}");
    scenario.files.extend(
        real.files
            .iter()
            .map(|(name, text)| (path(name), text.clone())),
    );
    scenario.environment.extend(real.environment.clone());
    let question = Deployment {
        stack: real.stack.clone(),
        files: real.compose_files.iter().map(path).collect(),
        prune: real.prune,
        assumed: Vec::new(),
    };
    let mut simulation = Simulation::start(&scenario, &RunOptions::default()).ok()?;
    simulation.run_to_end();
    Some(question.plan(&simulation, &scenario, &PlanOptions::default()))
}
