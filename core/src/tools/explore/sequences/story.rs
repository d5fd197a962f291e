//! A sequence that breaks something, as a few lines and as a scenario.

use std::fmt;

use serde::Serialize;

use super::branch::SequenceBranch;
use super::plot::Plot;
use super::space::SearchSpace;
use crate::base::collections::{BTreeMap, CollectTree as _, StableSort as _};
use crate::base::time::{SimTime, briefly, format_duration};
use crate::run::report::cause::CauseChain;
use crate::run::report::verdict::Odds;
use crate::run::scenario::Scenario;
use crate::run::scenario::{Expectation, Operation, OperationKind, ParsedScenario, Step, When};
use crate::run::simulation::{Halt, RunLimit, RunOptions, Simulation};
use crate::state::message::Message;
use crate::state::model::UpdateState;
use crate::swarm::Swarm;
use crate::tools::explore::fault::Mishap;
use crate::tools::explore::requirement::{Cost, Judged, Requirement, update_ends};
use crate::tools::rehearse::next_second;

/// A story shows this many services besides those that the requirement names.
const OTHERS_SHOWN: usize = 3;

/// Operations that break a requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Counterexample {
    /// The seed of the run.
    pub seed: u64,
    /// The start, and then each operation.
    pub steps: Vec<StoryStep>,
    /// What goes wrong during the last step, or after it.
    pub effect: String,
    /// The chain of causes of that effect, with the times of the kept scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<CauseChain>,
    /// How often these operations and failures break the requirement, if that depends on chance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub odds: Option<Odds>,
    /// The choices that it needs, as entries of the key `choices`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<String>,
    /// The same run as a scenario, which [`ParsedScenario::to_yaml`] turns into a file.
    #[serde(skip)]
    pub kept: ParsedScenario,
    /// The part of it that a [`Scenario`] holds.
    #[serde(skip)]
    #[deprecated(note = "use `kept`")]
    pub scenario: Scenario,
    /// The operations with the values that `steps` hide, to play them again.
    #[serde(skip)]
    pub(super) played: Vec<Operation>,
    /// When each operation begins in that run.
    #[serde(skip)]
    pub(super) begins: Vec<SimTime>,
    /// The effect as data.
    #[serde(skip)]
    pub(super) cost: Option<Message>,
}

/// An operation, and where the tasks are after it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StoryStep {
    /// The operation; none for the start.
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub operation: Option<Operation>,
    /// The failures during it and after it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub faults: Vec<StoryFault>,
    /// By service, the node of each task that is to run; none while it waits for one.
    pub placement: BTreeMap<String, Vec<Option<String>>>,
}

/// A failure in a story.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StoryFault {
    /// Its kind and its target.
    #[serde(flatten)]
    pub mishap: Mishap,
    /// How long after the beginning of its operation it strikes; none if that is over.
    pub after_ns: Option<u64>,
}

impl StoryStep {
    /// `update web, and 10s into it w2 loses power`
    fn what(&self) -> String {
        let faults = self
            .faults
            .iter()
            .map(|it| match (it.after_ns, &self.operation) {
                (Some(after_ns), _) => format!(
                    "{} into it {}",
                    format_duration(briefly(after_ns)),
                    it.mishap
                ),
                (None, Some(_)) => format!("after it {}", it.mishap),
                (None, None) => it.mishap.to_string(),
            });
        let all: Vec<String> = self
            .operation
            .iter()
            .map(ToString::to_string)
            .chain(faults)
            .collect();
        all.join(", and ")
    }

    pub(crate) fn of(swarm: &Swarm, operation: Option<&Operation>) -> Self {
        let store = &swarm.kernel.store;
        let placement = store.services().map(|service| {
            let tasks = store
                .tasks_of_service(service.id)
                .filter(|it| it.is_wanted());
            let mut nodes: Vec<_> = tasks
                .map(|it| Some(store.node(it.node_id?)?.hostname().to_owned()))
                .collect();
            nodes.order();
            (service.name().to_owned(), nodes)
        });
        Self {
            operation: operation.map(|it| it.masked(&swarm.kernel.mask)),
            faults: Vec::new(),
            placement: placement.collect_tree(),
        }
    }
}

impl Counterexample {
    /// Keeps the services that are named, and a few that have moved before the last operation.
    #[expect(deprecated, reason = "programs of earlier releases read the field")]
    pub(crate) fn new(
        mut steps: Vec<StoryStep>,
        named: &[&str],
        effect: String,
        scenario: ParsedScenario,
    ) -> Self {
        let before = &steps[..steps.len().saturating_sub(usize::from(!named.is_empty()))];
        let has_moved = |name: &String| {
            before
                .windows(2)
                .any(|it| it[0].placement.get(name) != it[1].placement.get(name))
        };
        let mut others: Vec<String> = steps
            .last()
            .into_iter()
            .flat_map(|it| it.placement.keys())
            .filter(|it| !named.contains(&it.as_str()) && (named.is_empty() || has_moved(it)))
            .cloned()
            .collect();
        others.order_by_key(|it| !has_moved(it));
        others.truncate(OTHERS_SHOWN);
        for step in &mut steps {
            step.placement
                .retain(|name, _| named.contains(&name.as_str()) || others.contains(name));
        }
        Self {
            seed: scenario.seed,
            played: Vec::new(),
            steps,
            effect,
            odds: None,
            cause: None,
            choices: Vec::new(),
            scenario: scenario.clone().into(),
            kept: scenario,
            begins: Vec::new(),
            cost: None,
        }
    }

    /// The operations in their order.
    pub fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.steps.iter().filter_map(|it| it.operation.as_ref())
    }

    pub(super) fn lines(&self) -> Vec<String> {
        let lines = self.steps.iter().enumerate().map(|(number, step)| {
            let services = step
                .placement
                .iter()
                .map(|(name, nodes)| placement(name, nodes));
            let what = match number {
                0 if step.faults.is_empty() => "at first".to_owned(),
                0 => format!("at first {}, then", step.what()),
                _ => format!("{number}. {}, then", step.what()),
            };
            format!("{what} {}", services.collect::<Vec<_>>().join("; "))
        });
        let odds = self.odds.map(|odds| match &self.choices[..] {
            [] => format!("by chance, {odds}"),
            [one] => format!("by chance, {odds}; here with `{one}`"),
            all => format!(
                "by chance, {odds}; here with {} choices, which `--keep` writes down",
                all.len()
            ),
        });
        let cause = self.cause.iter().flat_map(|it| {
            [format!("{}.", it.message)]
                .into_iter()
                .chain(it.part_lines())
        });
        lines
            .chain([self.effect.clone()])
            .chain(cause)
            .chain(odds)
            .collect()
    }
}

/// `web on w1×2 w2, 1 pending`. The nodes are sorted.
fn placement(service: &str, nodes: &[Option<String>]) -> String {
    let (pending, placed) = nodes.split_at(nodes.partition_point(Option::is_none));
    let groups = placed.chunk_by(|a, b| a == b).map(|same| {
        let node = same[0].as_deref().unwrap_or_default();
        if same.len() == 1 {
            node.to_owned()
        } else {
            format!("{node}×{}", same.len())
        }
    });
    let groups = groups.collect::<Vec<_>>().join(" ");
    match (placed.len(), pending.len()) {
        (0, 0) => format!("{service} has no task"),
        (0, count) => format!("{service} has {count} pending"),
        (_, 0) => format!("{service} on {groups}"),
        (_, count) => format!("{service} on {groups}, {count} pending"),
    }
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.lines().join("\n"))
    }
}

/// Returns the expectation with which `swarmlab run` judges a requirement after some operations.
fn kept_expectation(judged: &Judged, operations: &[&Operation]) -> Option<Expectation> {
    let Requirement::Updated { service } = &judged.promise else {
        return judged.expectation.clone();
    };
    let state = match operations.iter().rfind(|it| it.subject == *service) {
        Some(last) if last.kind == OperationKind::Rollback => UpdateState::RollbackCompleted,
        _ => UpdateState::Completed,
    };
    update_ends(service, state).expectation
}

impl SearchSpace {
    /// Returns a counterexample that only names the operations and the failures of a plot, which takes no run.
    pub(super) fn outline(&self, plot: &Plot) -> Counterexample {
        let steps = plot.steps().map(|index| StoryStep {
            operation: index.map(|it| self.operations[it].masked(&self.scenario.mask)),
            faults: Vec::new(),
            placement: BTreeMap::new(),
        });
        let steps: Vec<StoryStep> = steps.collect();
        let mut words = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            words.extend(step.operation.iter().map(ToString::to_string));
            let faults = plot.faults.iter().filter(|it| it.step == index);
            words.extend(faults.map(|it| {
                let when = if it.moment.is_some() {
                    "and during it "
                } else {
                    ""
                };
                format!("{when}{}", it.fault.mishap)
            }));
        }
        let named = ParsedScenario::default()
            .edited(|it| it.title = (!words.is_empty()).then(|| words.join(", ")));
        Counterexample::new(steps, &[], String::new(), named)
    }

    /// Tells how a plot breaks a requirement. `branches` are its cluster after the start and after each operation.
    pub(super) fn story(
        &self,
        plot: &Plot,
        branches: &[SequenceBranch],
        requirement: usize,
    ) -> Counterexample {
        let (seed, path) = (plot.seed, &plot.operations);
        let operations: Vec<&Operation> = path.iter().map(|&it| &self.operations[it]).collect();
        let branch = &branches[path.len()];
        let judged = &*self.as_asked(&self.requirements[requirement], branch);
        let firsts = branches
            .iter()
            .filter_map(|it| branch.steps.get(it.steps.len()));
        let begins: Vec<SimTime> = firsts.map(|step| step.at).collect();
        let steps = branches.iter().enumerate().map(|(count, after)| {
            let own = branch.faults.iter().filter(|it| it.step == count);
            let begin = count.checked_sub(1).and_then(|it| begins.get(it));
            let faults = own.map(|it| StoryFault {
                mishap: it.fault.mishap.clone(),
                after_ns: begin
                    .filter(|_| it.moment.is_some())
                    .map(|&at| it.fault.at_ns.since(at)),
            });
            StoryStep {
                faults: faults.collect(),
                ..StoryStep::of(after.run.swarm(), operations[..count].last().copied())
            }
        });
        let mut steps: Vec<StoryStep> = steps.collect();
        let title: Vec<String> = steps
            .iter()
            .map(StoryStep::what)
            .filter(|it| !it.is_empty())
            .collect();
        let until = if branch.run.is_settled() {
            next_second(&branch.run)
        } else {
            branch.run.moment().time
        };
        let mut scenario = self.scenario.edited(|it| {
            it.title = (!title.is_empty()).then(|| title.join(", "));
            it.choices = plot.choices_after(&it.choices);
            let broken = judged.claim().map_or(judged.promise.to_string(), |it| {
                it.message().masked(&self.scenario.mask).to_string()
            });
            it.variants.clear();
            it.description = Some(format!("What this breaks: {broken}"));
            (it.seed, it.until) = (seed, Some(until));
            it.expectations = kept_expectation(judged, &operations).into_iter().collect();
        });
        let is_refused = |at| branch.run.failed_lines().iter().any(|it| it.at_ns == at);
        scenario.steps.extend(branch.steps.iter().map(|step| Step {
            fails: is_refused(step.at),
            ..step.clone()
        }));
        scenario.steps.order_by_key(|it| it.at);
        scenario.nodes.retain(|it| {
            self.spare.as_ref() != Some(&it.name)
                || operations.contains(&&Operation::join(&it.name))
        });
        for client in &mut scenario.traffic {
            client.until = until.max(client.from);
        }
        let named = judged.main_services(branch.run.swarm());
        // The effect is read from a run of the scenario itself, so the two cannot disagree.
        let KeptRun {
            cost,
            cause,
            has_waited,
        } = self.replay(&scenario, until, judged).unwrap_or_default();
        if !has_waited && !named.is_empty() {
            // Other services only explain why a task found no node.
            for step in &mut steps {
                step.placement
                    .retain(|name, _| named.contains(&name.as_str()));
            }
        }
        let effect = match (&cost, path.len(), judged.when()) {
            (None, ..) => "the scenario of these operations does not show it again".to_owned(),
            (Some(cost), 0, _) if !branch.faults.is_empty() => cost.text.clone(),
            (Some(cost), 0, _) => format!("without any operation: {}", cost.text),
            (Some(cost), last, When::End) => format!("after step {last}: {}", cost.text),
            (Some(cost), last, _) => format!("during step {last}: {}", cost.text),
        };
        Counterexample {
            begins,
            cause,
            played: operations.into_iter().cloned().collect(),
            choices: plot.choices.iter().map(ToString::to_string).collect(),
            cost: cost.map(|it| it.message),
            ..Counterexample::new(steps, &named, effect, scenario)
        }
    }

    fn replay(
        &self,
        scenario: &ParsedScenario,
        until: SimTime,
        judged: &Judged,
    ) -> Option<KeptRun> {
        let options = RunOptions {
            forget_past: true,
            ..self.search.budget.into()
        };
        let mut run = Simulation::start(scenario, &options).ok()?;
        let halt = run.run_while(RunLimit::until(until), |run| {
            let store = &run.swarm().kernel.store;
            let named = judged.main_services(run.swarm());
            let services = named.iter().filter_map(|name| store.service_by_name(name));
            let mut tasks = services.flat_map(|service| store.tasks_of_service(service.id));
            !tasks.any(|task| task.node_id.is_none() && !task.status.err.is_empty())
        });
        run.run_to_end();
        let cost = judged.cost(0, &run);
        Some(KeptRun {
            cause: cost.as_ref().and_then(|_| judged.chain_in(&run)),
            cost,
            has_waited: halt == Halt::Condition,
        })
    }
}

/// What a run of the scenario of a counterexample shows.
#[derive(Default)]
struct KeptRun {
    cost: Option<Cost>,
    cause: Option<CauseChain>,
    /// Whether a task that the requirement is about has ever found no node.
    has_waited: bool,
}
