//! Chooses the start that an answer is about, and states it as a condition.
//!
//! Chance acts twice: before the first event, in the placement and the leader, and after it, in
//! races and delays. Runs have the same *start* if their events strike the same tasks and roles. An
//! answer pools only the runs of one start.

use std::cmp::Reverse;

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::units::Duration;
use crate::run::moments::comparison::{NodeFate, TaskFate};
use crate::run::moments::strikes::{NodeStrike, StruckRole};
use crate::run::scenario::FactTopic;
use crate::state::message::{Message, answer, experiment, joined};
use crate::tools::what_if::variants::facts::{FactKey, FactSeverity, VariantOutcome, sentence};
use crate::tools::what_if::variants::table::is_frequent;

/// Positions among the runs of a variant.
pub(super) type RunSet = FlatSet<usize>;

/// The position of the run with the scenario's own seed and ties.
pub(super) const OWN_RUN: usize = 0;

/// Returns the positions of the runs that counts are out of. The run with the scenario's own seed
/// is among them only if there is no other.
pub(super) fn sampled_positions(run_count: usize) -> std::ops::Range<usize> {
    usize::from(run_count > 1)..run_count
}

/// How a run ends, without its times and nodes.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RunOutline<'f> {
    /// What goes wrong, each with whether it lasts.
    troubles: FlatSet<(FactKey<'f>, bool)>,
    /// How many tasks are left of each service that ends with too few.
    tasks_left: Vec<u64>,
    task_fates: FlatSet<TaskFate>,
    loses_healthy_node: bool,
}

impl<'f> RunOutline<'f> {
    fn new(run: &'f VariantOutcome) -> Self {
        let troubles = run.facts.iter().filter_map(|fact| match run.harm_of(fact) {
            Some(harm) => Some((fact.key(), harm.is_lasting)),
            None if fact.topic == FactTopic::Failed => Some((fact.key(), false)),
            None => None,
        });
        let shortages = run.facts.iter().filter(|fact| {
            fact.topic == FactTopic::Tasks && fact.harm.is_some() && !fact.is_loop()
        });
        let slots = run.fates.iter().flat_map(|it| &it.slots);
        let mut nodes = run.fates.iter().flat_map(|it| &it.nodes);
        Self {
            troubles: troubles.collect(),
            tasks_left: shortages.map(|fact| fact.amount).collect(),
            task_fates: slots
                .map(|slot| slot.fate)
                .filter(|fate| *fate != TaskFate::Kept)
                .collect(),
            loses_healthy_node: nodes.any(|node| node.fate == NodeFate::MissedHeartbeats),
        }
    }
}

/// Something about one strike in which starts can differ.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StartAspect {
    Role,
    /// How many tasks the nodes have of each service that some run harms.
    TasksAtRisk,
    /// Whether the nodes have any task.
    AnyTask,
}

/// An aspect of the strike at a position.
type StartFeature = (usize, StartAspect);

/// The runs of one start.
pub(super) struct ChosenStart {
    /// Its sampled runs. It is empty if only the run with the scenario's own seed has this start.
    pub(super) runs: RunSet,
    /// Absent if the start makes no difference, so that it has all runs.
    pub(super) condition: Option<Message>,
}

/// The runs of a variant, as far as they decide which start is chosen.
pub(super) struct VariantStarts<'f> {
    pub(super) runs: Vec<&'f VariantOutcome>,
    pub(super) outlines: Vec<RunOutline<'f>>,
    /// The services that some run harms.
    at_risk: FlatSet<&'f str>,
    /// The most steps that have no effect in one run.
    idle_step_count_max: usize,
}

impl<'f> VariantStarts<'f> {
    pub(super) fn new(runs: Vec<&'f VariantOutcome>) -> Self {
        let outlines: Vec<_> = runs.iter().map(|run| RunOutline::new(run)).collect();
        let troubles = outlines.iter().flat_map(|it| &it.troubles);
        let at_risk = troubles
            .filter(|((topic, ..), _)| topic.is_of_service())
            .map(|((_, service, _), _)| *service)
            .collect();
        Self {
            idle_step_count_max: runs.iter().map(|it| it.idle_step_count).max().unwrap_or(0),
            runs,
            outlines,
            at_risk,
        }
    }

    fn sampled(&self) -> std::ops::Range<usize> {
        sampled_positions(self.runs.len())
    }

    fn strikes(&self, run: usize) -> &'f [NodeStrike] {
        self.runs[run].fates.as_ref().map_or(&[], |it| &it.strikes)
    }

    /// Counts the events of a run that have something to act on, as far as chance decides that.
    pub(super) fn effect_count(&self, run: usize) -> usize {
        let strikes = self.strikes(run).iter();
        let outcome = self.runs[run];
        let misses_registry = outcome.fates.iter().any(|it| it.misses_registry);
        strikes.filter(|it| !it.task_counts.is_empty()).count()
            + usize::from(misses_registry)
            + (self.idle_step_count_max - outcome.idle_step_count)
    }

    /// Narrows the runs down to the start that is most worth showing, and returns those of each
    /// step. As many events as possible have an effect in it. It has the worst harm that is
    /// frequent, and is otherwise the commonest.
    fn preferred_runs(&self) -> [Vec<usize>; 3] {
        let effect_count_max = self.sampled().map(|run| self.effect_count(run)).max();
        let effective: Vec<usize> = self
            .sampled()
            .filter(|&run| Some(self.effect_count(run)) == effect_count_max)
            .collect();

        let worst_harm = self
            .runs_by_harm()
            .into_values()
            .rev()
            .filter(|runs| is_frequent(runs.len(), self.sampled().len()))
            .find(|runs| effective.iter().any(|run| runs.contains(run)));
        let mut harmed = effective.clone();
        harmed.retain(|run| worst_harm.as_ref().is_none_or(|it| it.contains(run)));

        let mut starts: Vec<Vec<usize>> = Vec::new();
        for &run in &harmed {
            let features = self.features(run);
            match starts
                .iter_mut()
                .find(|it| self.agree(it[0], run, &features))
            {
                Some(start) => start.push(run),
                None => starts.push(vec![run]),
            }
        }
        let commonest = starts.into_iter().min_by_key(|it| Reverse(it.len()));
        [effective, harmed, commonest.unwrap_or_default()]
    }

    /// Groups the sampled runs by the kinds of their harms, the mildest first. Which service is
    /// harmed does not matter here.
    fn runs_by_harm(&self) -> FlatMap<FactSeverity, RunSet> {
        let mut groups: FlatMap<FactSeverity, RunSet> = FlatMap::new();
        for position in self.sampled() {
            let run = self.runs[position];
            for fact in run.facts.iter().filter(|it| run.harm_of(it).is_some()) {
                groups
                    .entry(fact.severity_key())
                    .or_default()
                    .insert(position);
            }
        }
        groups
    }

    fn features(&self, run: usize) -> Vec<StartFeature> {
        use StartAspect::{AnyTask, Role, TasksAtRisk};

        let strikes = 0..self.strikes(run).len();
        strikes
            .flat_map(|strike| [Role, TasksAtRisk, AnyTask].map(|aspect| (strike, aspect)))
            .collect()
    }

    /// Whether two runs are equal in some features. One that lacks a strike differs in it.
    fn agree(&self, one: usize, other: usize, features: &[StartFeature]) -> bool {
        features.iter().all(|&(position, aspect)| {
            let strikes = self
                .strikes(one)
                .get(position)
                .zip(self.strikes(other).get(position));
            strikes.is_some_and(|(a, b)| match aspect {
                StartAspect::Role => a.role == b.role,
                StartAspect::TasksAtRisk => self.tasks_at_risk(a).eq(self.tasks_at_risk(b)),
                StartAspect::AnyTask => a.task_counts.is_empty() == b.task_counts.is_empty(),
            })
        })
    }

    fn tasks_at_risk(&self, strike: &'f NodeStrike) -> impl Iterator<Item = (&'f str, u64)> {
        let counts = strike.task_counts.iter();
        counts
            .map(|(service, &count)| (service.as_str(), count))
            .filter(|(service, _)| self.at_risk.contains(service))
    }

    /// Returns the start of a run. Features that do not change how runs end are no part of it.
    pub(super) fn start_of(&self, model: usize) -> ChosenStart {
        let runs_with = |features: &[StartFeature]| -> RunSet {
            let runs = self.sampled().chain([model]);
            runs.filter(|&run| self.agree(model, run, features))
                .collect()
        };

        let mut features = self.features(model);
        let mut runs = runs_with(&features);
        for feature in features.clone() {
            let mut fewer = features.clone();
            fewer.retain(|it| *it != feature);

            let wider = runs_with(&fewer);
            let added: RunSet = wider
                .iter()
                .copied()
                .filter(|it| !runs.contains(it))
                .collect();
            if self.end_alike(&runs, &added) {
                features = fewer;
                runs = wider;
            }
        }

        ChosenStart {
            runs: self.sampled().filter(|run| runs.contains(run)).collect(),
            condition: self.condition(model, &features, &runs),
        }
    }

    /// Counts the `runs` that have the outline of the run at `model`.
    pub(super) fn count_alike(&self, model: usize, runs: &RunSet) -> usize {
        let outline = &self.outlines[model];
        runs.iter()
            .filter(|&&it| self.outlines[it] == *outline)
            .count()
    }

    /// Whether `added` runs seldom end as none of `runs` does, and have their usual ending at least
    /// half as often.
    fn end_alike(&self, runs: &RunSet, added: &RunSet) -> bool {
        let new_endings = added.iter().filter(|&&it| self.count_alike(it, runs) == 0);
        if is_frequent(new_endings.count(), added.len()) {
            return false;
        }

        let usual = runs
            .iter()
            .copied()
            .max_by_key(|&it| self.count_alike(it, runs));
        usual.is_some_and(|usual| {
            self.count_alike(usual, added) * runs.len() * 2
                >= self.count_alike(usual, runs) * added.len()
        })
    }

    /// States the `features` of the run at `model`, which the `runs` share.
    fn condition(&self, model: usize, features: &[StartFeature], runs: &RunSet) -> Option<Message> {
        let mut clauses = Vec::new();
        for (position, strike) in self.strikes(model).iter().enumerate() {
            let has = |aspect| features.contains(&(position, aspect));
            let struck = StruckNodes {
                starts: self,
                strike,
                position,
            };

            if has(StartAspect::TasksAtRisk) {
                clauses.push(struck.on_tasks_at_risk(runs, has(StartAspect::AnyTask)));
            } else if has(StartAspect::AnyTask) {
                clauses.push(struck.on_any_task());
            }
            if has(StartAspect::Role) {
                clauses.push(struck.on_role());
            }
        }
        joined(clauses, answer::and_also)
    }
}

/// Words what the nodes of one strike had.
struct StruckNodes<'s, 'f> {
    starts: &'s VariantStarts<'f>,
    strike: &'f NodeStrike,
    position: usize,
}

impl<'f> StruckNodes<'_, 'f> {
    /// Returns the same strike in other runs.
    fn in_runs(&self, runs: impl Iterator<Item = usize>) -> impl Iterator<Item = &'f NodeStrike> {
        runs.filter_map(|run| self.starts.strikes(run).get(self.position))
    }

    fn count(&self) -> u64 {
        self.strike.nodes.len() as u64
    }

    /// Names the nodes, unless chance decides which they are.
    fn name(&self) -> Message {
        let mut strikes = self.in_runs(self.starts.sampled());
        if strikes.all(|it| it.nodes == self.strike.nodes) {
            sentence::each_of(self.strike.nodes.iter().map(String::as_str))
        } else if self.starts.strikes(OWN_RUN).len() == 1 {
            answer::affected_nodes(self.count())
        } else {
            answer::nodes_affected_at(self.count(), Duration(self.strike.at.0))
        }
    }

    /// Returns the services that some run has on the nodes.
    fn possible_services(&self) -> FlatSet<&'f str> {
        let strikes = self.in_runs(0..self.starts.runs.len());
        strikes
            .flat_map(|it| it.task_counts.keys())
            .map(String::as_str)
            .collect()
    }

    fn on_any_task(&self) -> Message {
        let services = self.possible_services();
        let tasks = match services.first() {
            _ if self.strike.task_counts.is_empty() => answer::no_task(),
            Some(only) if services.len() == 1 => answer::a_task_of(only),
            _ => answer::a_task(),
        };
        answer::nodes_have(self.name(), self.count(), tasks)
    }

    /// Names the tasks at risk that the nodes have in `runs`, and those that they lack.
    fn on_tasks_at_risk(&self, runs: &RunSet, states_any_task: bool) -> Message {
        let present: Vec<(&str, u64)> = self.starts.tasks_at_risk(self.strike).collect();
        let mut absent = self.possible_services();
        absent.retain(|it| {
            self.starts.at_risk.contains(it) && !self.strike.task_counts.contains_key(*it)
        });

        let Some(tasks) = self.named_tasks(&present) else {
            if states_any_task && self.strike.task_counts.is_empty() {
                return self.on_any_task();
            }
            let absent = sentence::each_of(absent.into_iter());
            return if states_any_task {
                answer::but_not(self.on_any_task(), absent)
            } else {
                answer::nodes_lack(self.name(), self.count(), absent)
            };
        };

        let has = |tasks| answer::nodes_have(self.name(), self.count(), tasks);
        let mut strikes = self.in_runs(runs.iter().copied());
        if absent.is_empty() {
            has(tasks)
        } else if strikes.all(|it| it.task_counts.len() == present.len()) {
            has(answer::only(tasks))
        } else {
            answer::but_not(has(tasks), sentence::each_of(absent.into_iter()))
        }
    }

    /// Lists tasks as in `db and 2 tasks of web`. A service with one task stands for it.
    fn named_tasks(&self, counts: &[(&str, u64)]) -> Option<Message> {
        let has_one_task = |service: &str| {
            let slots = self.starts.runs[OWN_RUN]
                .fates
                .iter()
                .flat_map(|it| &it.slots);
            slots
                .filter(|it| it.service == service && it.old_node.is_some())
                .count()
                == 1
        };
        let (single, shared): (Vec<_>, Vec<_>) =
            counts.iter().partition(|(it, _)| has_one_task(it));

        let mut parts = Vec::new();
        if !single.is_empty() {
            parts.push(sentence::each_of(
                single.iter().map(|(service, _)| *service),
            ));
        }
        for (service, count) in shared {
            parts.push(answer::tasks_of(experiment::number(count), count, service));
        }
        joined(parts, answer::and)
    }

    fn on_role(&self) -> Message {
        let say = match self.strike.role {
            StruckRole::Worker => answer::nodes_are_workers,
            StruckRole::Manager => answer::nodes_do_not_lead,
            StruckRole::Leader => answer::nodes_lead,
        };
        say(self.name(), self.count())
    }
}

/// Returns a run whose start as many variants prefer as possible. All variants are shown with one
/// seed, so the same position stands for each.
pub(super) fn model_run(variants: &[VariantStarts<'_>]) -> usize {
    let mut votes: FlatMap<usize, [usize; 3]> = FlatMap::new();
    for steps in variants.iter().map(VariantStarts::preferred_runs) {
        for (step, runs) in steps.into_iter().enumerate() {
            for run in runs {
                votes.entry(run).or_default()[step] += 1;
            }
        }
    }
    let best = votes.into_iter().min_by_key(|&(_, counts)| Reverse(counts));
    best.map_or(OWN_RUN, |(run, _)| run)
}
