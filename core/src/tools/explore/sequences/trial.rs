//! Tries changes against a finding, the smallest first. A search judges each as a new deployment; here it also has to be
//! possible on the running cluster, and tells what it costs.

use std::cell::RefCell;

use super::SequenceSearch;
use super::branch::{FaultSource, SequenceBranch};
use super::changes::{RemedyChange, RemedyNeed, candidates};
use super::space::SearchSpace;
use crate::base::collections::FlatSet;
use crate::base::time::SimTime;
use crate::run::report::finding::{Advice, FindingKind, SwarmFinding};
use crate::run::scenario::{Operation, OperationFilter, OperationKind, ParsedScenario};
use crate::run::simulation::{Budget, RunOptions, Simulation};
use crate::tools::explore::cases::CaseList;
use crate::tools::explore::requirement::Requirement;
use crate::tools::rehearse::{is_meant, next_second};

/// Costs are looked for in this many operations of each kind.
const PROBE_COUNT_MAX: usize = 6;

/// What a search says of a change.
pub(in crate::tools::explore) enum TrialResult<T> {
    Holds(T),
    Fails,
    /// No run is left for it.
    Untried,
}

/// The changes that were tried.
pub(in crate::tools::explore) struct Trials<T> {
    pub(in crate::tools::explore) found: Option<(RemedyChange, Advice, T)>,
    pub(in crate::tools::explore) rejected: Vec<String>,
    pub(in crate::tools::explore) untried: Vec<String>,
}

/// The requirements that the loss of a manager puts at risk: a worker that has lost its manager may be slow to find another, and is
/// marked down. That is the price of any quorum, so it is told as a cost and rejects no change.
#[derive(Debug, Default)]
pub(in crate::tools::explore) struct ManagerRisks(RefCell<Vec<Requirement>>);

impl ManagerRisks {
    /// Whether a newly broken requirement is one of them. `has_bystander` is that of the run that has broken it.
    pub(in crate::tools::explore) fn include(
        &self,
        change: &RemedyChange,
        promise: &Requirement,
        has_bystander: bool,
    ) -> bool {
        let mut all = self.0.borrow_mut();
        let is_of_managers = match (change, promise) {
            (RemedyChange::Managers(..), _) => true,
            // It is so rare that one sample has it and the next has not.
            (
                RemedyChange::Spec(own, _),
                Requirement::Served { service }
                | Requirement::Alone { service }
                | Requirement::Recovers { service }
                | Requirement::KeepsData { service },
            ) => own != service,
            _ => false,
        };
        if has_bystander && is_of_managers && !all.contains(promise) {
            all.push(promise.clone());
        }
        all.contains(promise)
    }

    pub(in crate::tools::explore) fn cost(self, change: &RemedyChange) -> Option<String> {
        let all = self.0.into_inner();
        let names: Vec<String> = all.iter().map(|it| it.title().to_string()).collect();
        let how = match change {
            RemedyChange::Managers(..) => "can now break",
            _ => "has broken, perhaps by chance",
        };
        (!names.is_empty()).then(|| format!("the loss of a manager {how}: {}", names.join(", ")))
    }
}

/// The cluster as it is, at rest, in one draw.
#[derive(Clone, Debug)]
pub(in crate::tools::explore) struct TrialCluster {
    space: SearchSpace,
    start: SequenceBranch,
}

impl TrialCluster {
    /// None if the scenario cannot be simulated.
    pub(in crate::tools::explore) fn new(
        scenario: &ParsedScenario,
        lasting_ns: u64,
        budget: Budget,
    ) -> Option<Self> {
        let search = SequenceSearch {
            lasting_ns,
            budget,
            ..SequenceSearch::new(1)
        };
        let options = RunOptions {
            ties: scenario.tie_rule().to_override().0,
            ..RunOptions::default()
        };
        // A remedy has to bear the operations that the search was told to leave out, too.
        let open = scenario.edited(|it| it.operations = OperationFilter::default());
        let mut space = SearchSpace::new(&open, &options, &search, CaseList::Current).ok()?;
        (space.counts_waiting, space.given) = (true, scenario.clone());
        Some(Self {
            start: space.start(space.scenario.seed),
            space,
        })
    }

    /// When the next command could be typed.
    pub(super) fn rests_at(&self) -> SimTime {
        next_second(&self.start.run)
    }

    /// About how many runs it takes to prepare a search with a change.
    pub(in crate::tools::explore) fn preparation_count(&self) -> usize {
        10 + self.start.run.swarm().kernel.store.task_count() / 4
    }

    /// Gives the scenario with each change to `judge`, until one holds.
    pub(in crate::tools::explore) fn try_changes<T>(
        &self,
        need: &RemedyNeed<'_>,
        judge: &mut dyn FnMut(&RemedyChange, &ParsedScenario, &ManagerRisks) -> TrialResult<T>,
    ) -> Trials<T> {
        let mut trials = Trials {
            found: None,
            rejected: Vec::new(),
            untried: Vec::new(),
        };
        let swarm = self.start.run.swarm();
        for change in candidates(swarm, &self.space.given, need) {
            let changed = change.deployed(&self.space.given, swarm);
            let risks = ManagerRisks::default();
            let result = if self.is_possible(&change) {
                judge(&change, &changed, &risks)
            } else {
                TrialResult::Fails
            };
            match result {
                TrialResult::Untried => trials.untried.push(change.what()),
                TrialResult::Holds(proof)
                    if let Some(mut costs) = self.costs(&change, &changed) =>
                {
                    costs.extend(risks.cost(&change));
                    let advice = Advice {
                        costs,
                        ..change.advice(swarm)
                    };
                    trials.found = Some((change, advice, proof));
                    break;
                }
                TrialResult::Holds(_) | TrialResult::Fails => trials.rejected.push(change.what()),
            }
        }
        trials
    }

    /// Whether the running cluster takes the command of a change, and has room for what follows.
    fn is_possible(&self, change: &RemedyChange) -> bool {
        let Some(command) = change
            .command()
            .filter(|_| matches!(change, RemedyChange::Spec(..)))
        else {
            return true;
        };
        trouble_count(&self.after(&Operation::run(&command)).run) <= trouble_count(&self.start.run)
    }

    fn after(&self, operation: &Operation) -> SequenceBranch {
        let mut branch = self.start.clone();
        self.space
            .perform(&mut branch, Some(operation), FaultSource::Told(&[]));
        branch
    }

    /// What is worse with a change in the usual operations. None if one of them no longer comes to a good end.
    fn costs(&self, change: &RemedyChange, changed: &ParsedScenario) -> Option<Vec<String>> {
        let mut costs = change.price(self.start.run.swarm());
        let RemedyChange::Spec(service, _) = change else {
            return Some(costs);
        };
        let new = Self::new(
            changed,
            self.space.search.lasting_ns,
            self.space.search.budget,
        )?;
        let store = &new.start.run.swarm().kernel.store;
        let tasks = store.tasks_of_service(store.service_by_name(service)?.id);
        let nodes: Vec<_> = tasks
            .filter_map(|it| store.node(it.node_id.filter(|_| it.is_wanted())?))
            .collect();
        let of_kind = |kind| {
            let all = new
                .space
                .operations
                .iter()
                .filter(move |it| it.kind == kind);
            let is_own = |it: &&Operation| {
                it.subject == *service || nodes.iter().any(|node| is_meant(node, &it.subject))
            };
            all.filter(is_own).take(PROBE_COUNT_MAX)
        };
        let mut told = FlatSet::new();
        for operation in [OperationKind::Update, OperationKind::Maintain]
            .into_iter()
            .flat_map(of_kind)
        {
            let (before, after) = (self.after(operation), new.after(operation));
            if trouble_count(&after.run) > trouble_count(&before.run) {
                return None;
            }
            let waiting = |it: &SequenceBranch| it.waiting.get(service).copied().unwrap_or(0);
            if waiting(&after) > waiting(&before) && told.insert(None) {
                costs.push(match waiting(&after) {
                    1 => format!("1 task of {service} waits for a node during `{operation}`"),
                    count => {
                        format!("{count} tasks of {service} wait for a node during `{operation}`")
                    }
                });
            }
            let known = self.space.findings(&before).unwrap_or_default();
            let is_new = |it: &SwarmFinding| {
                it.kind != FindingKind::Outage && !known.iter().any(|known| known.is_like(it))
            };
            for finding in new
                .space
                .findings(&after)
                .into_iter()
                .flatten()
                .filter(is_new)
            {
                if told.insert(Some(finding.kind)) {
                    costs.push(format!("during `{operation}`, {}", finding.message));
                }
            }
        }
        Some(costs)
    }
}

/// The number of failed commands and of tasks without a node.
fn trouble_count(run: &Simulation) -> usize {
    let tasks = run.swarm().kernel.store.tasks();
    run.failed_lines().len()
        + tasks
            .filter(|it| it.is_wanted() && it.node_id.is_none())
            .count()
}

/// The lines of a report. `found` has the rest of "then it holds".
pub(in crate::tools::explore) fn lines(
    found: Option<(Advice, String)>,
    rejected: &[String],
    untried: &[String],
) -> Vec<String> {
    let Some((advice, proof)) = found else {
        let mut lines = match (rejected, untried) {
            ([], []) => vec!["→ no remedy was found".to_owned()],
            ([], _) => Vec::new(),
            _ => vec![format!(
                "→ none of these removes it without adding another: {}",
                rejected.join("; ")
            )],
        };
        lines.extend(
            (!untried.is_empty())
                .then(|| format!("not tried, `--runs` allows more: {}", untried.join("; "))),
        );
        return lines;
    };
    let mut lines = vec![format!("→ {}: then it holds {proof}", advice.what)];
    lines.extend(advice.command.map(|it| format!("`{it}`")));
    lines.extend(
        advice
            .stack_line
            .map(|it| format!("or in the stack file: `{it}`")),
    );
    lines.extend(
        (!advice.costs.is_empty()).then(|| format!("it costs: {}", advice.costs.join("; "))),
    );
    lines.extend(advice.assumes.map(|it| format!("it assumes that {it}")));
    lines
}
