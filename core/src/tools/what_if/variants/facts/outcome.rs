//! All that one run of a variant is reduced to.

use std::cmp::Reverse;

use serde::Serialize;

use super::fact::OutcomeFact;
use super::harm::FactHarm;
use super::periods::RunPeriod;
use super::request_loss::RequestLoss;
use super::value::FactValue;
use super::{end_state, periods, placement, sentence, source};
use crate::base::collections::FlatSet;
use crate::base::kernel::Fingerprint;
use crate::base::time::SimTime;
use crate::run::moments::RunMoments;
use crate::run::moments::comparison::{NodeFate, RunFates, TaskFate};
use crate::run::report::finding::FindingSeverity;
use crate::run::report::outcome::Outcome;
use crate::run::report::rules::StatedRule;
use crate::run::report::timetable::Timetable;
use crate::run::report::verdict::{Assumption, Verdict};
use crate::run::scenario::FactTopic;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::engine::bugs::EngineBug;
use crate::state::message::{Message, answer};

/// The results of one run of one variant of a scenario.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VariantOutcome {
    /// The variant's name.
    pub name: String,
    /// What the variant changes in the scenario.
    pub changes: Vec<String>,
    /// The machines that this variant adds or removes compared with the first one:
    /// `+manager4 (zone=a)`, `-worker3`.
    pub machines: Vec<String>,
    /// The short answer, as it is without a `measure`, followed by the other endings of the
    /// variant's runs.
    pub answer: Message,
    /// Whether something goes wrong in a run of this variant, or of one that does not differ from
    /// it. That includes the few failed requests that `mark` allows.
    pub is_bad: bool,
    /// The answer that states the topics of `measure`. Absent without a measure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured_answer: Option<Message>,
    /// The symbol that the report prints in front of the answer: `✓`, `!` or `✗`. Only the
    /// variants of an `ExperimentResult` have one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mark: Option<String>,
    /// The run that the report shows, with the rules that have decided it. Absent for a baseline
    /// in which nothing happens, and outside of an experiment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shown_run: Option<ShownRun>,
    /// The runs that count for the variant, grouped by the worst thing that goes wrong in each, the
    /// worst first. Only the variants of an `ExperimentResult` have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outcomes: Vec<RunOutcome>,
    /// The results of the run that can be compared between variants, the most important first.
    pub facts: Vec<OutcomeFact>,
    /// Why the variant fails, such as mistakes in commands, or unmet expectations that are required
    /// to hold.
    pub failed: Vec<String>,
    /// What the run could not find out because of a limit, and the entries of the scenario's
    /// `choices` list that it did not follow.
    pub cut_short: Vec<String>,
    /// The assumptions of the run.
    pub assumed: Vec<Assumption>,
    /// A hash of the events that the run has recorded.
    pub fingerprint: Fingerprint,
    /// The seed of the run.
    pub seed: u64,
    /// When services were down or under-replicated, the quorum was lost, and updates went on.
    pub periods: Vec<RunPeriod>,
    /// The name by which the report calls the variant.
    #[serde(skip)]
    pub(crate) label: String,
    /// Whether the experiment has added the variant, to show the scenario without the changes that
    /// were asked for.
    #[serde(skip)]
    pub(crate) is_baseline: bool,
    /// Whether the question has added steps to the variant, if only some that read.
    #[serde(skip)]
    pub(crate) has_added_steps: bool,
    /// The time of the first step that neither sets the services up nor only reads.
    #[serde(skip)]
    pub(crate) first_event_at: Option<SimTime>,
    /// What has become of the tasks and the nodes, if that is known.
    #[serde(skip)]
    pub(crate) fates: Option<RunFates>,
    #[serde(skip)]
    pub(crate) request_loss: RequestLoss,
    /// Why the swarm has refused steps that are no commands.
    #[serde(skip)]
    pub(crate) refusals: Vec<Message>,
    /// Why the run has not used settings in which the variants differ.
    #[serde(skip)]
    pub(crate) unused_settings: Vec<Message>,
    /// Why the run cannot show the effect of a step or a change.
    #[serde(skip)]
    pub(crate) untried: Vec<Message>,
    /// How many failures and repairs had nothing to act on.
    #[serde(skip)]
    pub(crate) idle_step_count: usize,
    /// The simulated bugs of Docker that have changed the run after its set-up.
    #[serde(skip)]
    pub(crate) bugs: FlatSet<EngineBug>,
}

impl VariantOutcome {
    /// Returns the outcome of a simulation that has ended. `verdict` says whether it fails.
    ///
    /// What compares the run with others, such as `changes` and `outcomes`, stays empty for the
    /// experiment to set. [`Self::with_end_state`] adds the fates of tasks and nodes.
    pub(crate) fn of(
        name: &str,
        scenario: &ParsedScenario,
        simulation: &Simulation,
        outcome: &Outcome,
        verdict: &Verdict,
    ) -> Self {
        let facts = source::collect(scenario, simulation, outcome);
        let worst = worst(&facts);

        let mut failed = [&verdict.failed[..], &verdict.not_simulated].concat();
        if verdict.is_aborted() {
            // The reason for the abort is among these lines.
            failed.extend_from_slice(&verdict.cut_short);
        }

        Self {
            name: name.to_owned(),
            changes: Vec::new(),
            machines: Vec::new(),
            label: name.to_owned(),
            is_baseline: false,
            has_added_steps: false,
            first_event_at: None,
            fates: None,
            request_loss: RequestLoss::Many,
            refusals: Vec::new(),
            unused_settings: Vec::new(),
            measured_answer: None,
            mark: None,
            shown_run: None,
            untried: Vec::new(),
            idle_step_count: simulation.idle_faults().len(),
            bugs: FlatSet::new(),
            answer: answer_for_single_run(worst),
            outcomes: Vec::new(),
            is_bad: worst.is_some(),
            failed,
            cut_short: [&verdict.cut_short[..], &verdict.unfollowed].concat(),
            assumed: verdict.assumed.clone(),
            fingerprint: outcome.fingerprint,
            seed: simulation.swarm().kernel.settings.seed,
            periods: periods::periods(simulation.swarm(), outcome),
            facts,
        }
    }

    /// Adds the facts about the state in which the run has ended. A sweep does without them, since
    /// it keeps the facts of very many runs.
    pub(crate) fn with_end_state(
        mut self,
        scenario: &ParsedScenario,
        outcome: &Outcome,
        moments: &RunMoments<'_>,
        fates: Option<RunFates>,
    ) -> Self {
        self.facts
            .extend(end_state::facts(scenario, moments.past.swarm, moments));
        self.fates = fates;
        self.request_loss = RequestLoss::new(outcome, moments);
        self
    }

    /// Adds the reasons for uneven placements. `replay` repeats the run with its records.
    pub(crate) fn explain_placements(
        &mut self,
        simulation: &Simulation,
        replay: &dyn Fn() -> Option<Simulation>,
    ) {
        placement::add_causes(&mut self.facts, simulation.swarm(), replay);
    }

    /// Whether anything happens in the run besides the start of its tasks.
    pub(crate) fn is_eventful(&self) -> bool {
        let mut slots = self.fates.iter().flat_map(|it| &it.slots);
        self.first_event_at.is_some()
            || self.has_added_steps
            || slots.any(|it| it.fate != TaskFate::Kept)
    }

    /// Whether a manager is out of reach in the run, or the swarm is without a leader for a while.
    pub(crate) fn affects_managers(&self) -> bool {
        use NodeFate::{Drained, Paused, Reactivated, ReturnsEmpty};

        let mut nodes = self.fates.iter().flat_map(|it| &it.nodes);
        let is_manager_hit = nodes.any(|node| {
            node.is_manager && !matches!(node.fate, Drained | Paused | Reactivated | ReturnsEmpty)
        });
        let leader = self.fact(FactTopic::Leader, "");
        is_manager_hit || leader.is_some_and(|it| it.meaning != FactValue::Kept)
    }

    /// Whether the events have added all tasks of a service.
    pub(crate) fn has_added(&self, service: &str) -> bool {
        let all_slots = self.fates.iter().flat_map(|it| &it.slots);
        let mut slots = all_slots.filter(|it| *it.service == *service).peekable();
        slots.peek().is_some() && slots.all(|it| it.fate == TaskFate::Added)
    }

    /// Whether the variant fails for another reason than an unmet expectation.
    pub(crate) fn has_error(&self) -> bool {
        self.failed.len() > self.unmet_expectation_count()
    }

    pub(crate) fn unmet_expectation_count(&self) -> usize {
        self.facts
            .iter()
            .filter(|fact| fact.topic == FactTopic::Expectation && fact.is_bad)
            .count()
    }

    /// Returns the harm that a fact of this run is to the user. What the user has switched off or
    /// expected to fail is none, and neither are the few requests that any sudden failure costs.
    pub(crate) fn harm_of(&self, fact: &OutcomeFact) -> Option<FactHarm> {
        let harm = fact.harm?;
        match fact.topic {
            FactTopic::Requests => self.request_loss.harm(harm),
            FactTopic::Command if fact.is_as_created => None,
            _ if fact.meaning == FactValue::StaysOff => None,
            _ => Some(harm),
        }
    }

    /// Returns the fact about the worst thing that goes wrong in the run.
    pub(crate) fn worst(&self) -> Option<&OutcomeFact> {
        worst(&self.facts)
    }

    /// Returns the result on `topic` for the service or client `subject`. For the quorum, and for
    /// the requests of all clients together, `subject` is empty.
    pub fn fact(&self, topic: FactTopic, subject: &str) -> Option<&OutcomeFact> {
        self.facts
            .iter()
            .find(|it| it.topic == topic && it.subject == subject)
    }
}

fn worst(facts: &[OutcomeFact]) -> Option<&OutcomeFact> {
    let harms = facts.iter().filter(|it| it.harm.is_some());
    harms.min_by_key(|it| Reverse(it.severity_key()))
}

/// Returns the answer for a single run: its worst harm.
fn answer_for_single_run(worst: Option<&OutcomeFact>) -> Message {
    match worst {
        Some(fact) => answer::harm(sentence::for_fact(fact)),
        None => answer::nothing_wrong(),
    }
}

/// The runs of a variant that have the same worst harm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RunOutcome {
    /// The worst thing that goes wrong in these runs.
    pub worst: Message,
    /// What `worst` is about. Absent if nothing goes wrong.
    pub topic: Option<FactTopic>,
    /// How bad `worst` is, at most. Absent if nothing goes wrong.
    pub severity: Option<FindingSeverity>,
    /// The number of runs.
    pub runs: usize,
    /// The seed of the first of these runs. Absent for the run with the scenario's own seed.
    pub seed: Option<u64>,
}

/// The run of a variant that a report shows.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ShownRun {
    /// The name by which `--replay` plays the run.
    pub replay: String,
    /// The seed, which all variants share. Absent for the run with the scenario's own seed and
    /// ties, which is not among the counted runs.
    pub seed: Option<u64>,
    /// How many of the counted runs end like this one.
    pub similar_runs: usize,
    /// The main events of the run.
    pub timetable: Timetable,
    /// The one or two rules of Swarm that have decided the run, if any fit.
    pub rules: Vec<StatedRule>,
}
