//! Reboots the nodes of a check, one in each run.
//!
//! A reboot stops the containers before the node goes, so a server exits with 0, and the restart
//! condition `on-failure` may not replace it. No fault of a [`Case`] does that. These runs follow
//! the cases and are not stored, so they change neither the numbers nor the records of a batch.

use super::check::{Check, Violations};
use super::player::{CaseDraw, CaseRun, RunRecording};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmFinding;
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::run::simulation::{End, Simulation};
use crate::state::chance::{Choice, ChoiceKind, ChoiceValue};
use crate::state::message::{Message, check as message};
use crate::tools::explore::requirements::fault::Case;
use crate::tools::explore::requirements::moments::RECOVERY_NS;
use crate::tools::explore::scheduler::random::random_seed;
use crate::tools::explore::scheduler::recipe::RunRecipe;
use crate::tools::rehearse::{live_nodes, services_on};

/// The most reboots of one node, each with another seed. A fault gets as many random runs.
const ROUND_COUNT_MAX: usize = 20;
/// Beside faults, the reboots take the runs of the search divided by this, on top of them.
const RUN_SHARE: usize = 10;
/// The number of reboots that even a very small search has room for.
const RUN_COUNT_MIN: usize = 10;

/// Whether a check reboots nodes, and whether a finding that needs a reboot warns or fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum RebootRule {
    /// No node reboots.
    #[default]
    Skip,
    /// The harm is a warning, even with `--fail-on`. The nodes reboot once the swarm has settled.
    Warn,
    /// The harm fails the check, as that of any fault. The nodes reboot at all its moments.
    Fail,
}

/// The reboot of one node in one run.
#[derive(Clone, Debug)]
pub(crate) struct NodeReboot {
    pub(crate) node: String,
    pub(crate) at: SimTime,
    /// The seed and the choices of the run.
    pub(crate) recipe: RunRecipe,
}

/// What a [`NodeReboot`] has done.
#[derive(Clone, Debug)]
pub(crate) struct RebootResult {
    pub(crate) reboot: NodeReboot,
    /// The services that had a task on the node.
    pub(crate) struck: FlatSet<String>,
    pub(crate) broken: Violations,
    pub(crate) findings: Vec<SwarmFinding>,
}

impl NodeReboot {
    pub(crate) fn message(&self) -> Message {
        message::reboot(&self.node)
    }

    fn step(&self) -> Step {
        let action = Action::Run {
            on: self.node.clone(),
            line: "reboot".to_owned(),
        };
        Step::new(self.at, action)
    }
}

/// Returns the choice with which a stopping engine leaves its containers behind. Only then does a
/// task that exits with 0 count as complete.
fn containers_stay() -> Choice {
    Choice {
        kind: ChoiceKind::EngineStop,
        of: None,
        nth: None,
        is: ChoiceValue::Word("left".to_owned()),
        span: Span::default(),
    }
}

impl Check {
    /// Sets whether the nodes also reboot. That happens when the findings are made.
    pub const fn set_reboots(&mut self, rule: RebootRule) {
        self.reboots = rule;
    }

    /// Returns the moments at which nodes reboot, the latest first.
    pub(crate) fn reboot_moments(&self) -> Vec<SimTime> {
        let count = match self.reboots {
            _ if self.search.fault_count_max == 0 => 0,
            RebootRule::Skip => 0,
            RebootRule::Warn => 1,
            RebootRule::Fail => ROUND_COUNT_MAX,
        };
        let latest_first = self.moments.chosen.iter().rev();
        latest_first.take(count).copied().collect()
    }

    fn reboot_count_max(&self) -> usize {
        if self.search.kinds.is_empty() {
            self.search.run_count_max
        } else {
            (self.search.run_count_max / RUN_SHARE).max(RUN_COUNT_MIN)
        }
    }

    /// Plays the reboots in rounds. A round has one seed and one moment, and a run for each node.
    pub(crate) fn play_reboots(&self) -> Vec<RebootResult> {
        let moments = self.reboot_moments().into_iter().cycle();
        let mut results = Vec::new();
        for (round, at) in moments.take(ROUND_COUNT_MAX).enumerate() {
            let left_count = self.reboot_count_max() - results.len();
            if left_count == 0 {
                break;
            }
            results.extend(self.play_round(round, at, left_count));
        }
        results
    }

    fn play_round(&self, round: usize, at: SimTime, count_max: usize) -> Vec<RebootResult> {
        let draw = CaseDraw::Random(round);
        let seed = match &self.draws {
            Some(_) => random_seed(self.user_scenario.seed, round),
            None => self.user_scenario.seed.wrapping_add(round as u64),
        };
        let case = Case::without_faults(seed);
        let mut recipe = RunRecipe::of_case(&case, self.start_of(draw));
        // Decide the race in every other round, so that one round is enough to see its harm.
        if round.is_multiple_of(2) {
            recipe.choices.push(containers_stay());
        }

        let mut before = self.start(&recipe, RunRecording::Nothing);
        before.run_up_to(at);
        let excused = self.excused_from(&before, seed);

        let mut results = Vec::new();
        for node in self
            .nodes_to_reboot(&before, at)
            .into_iter()
            .take(count_max)
        {
            let struck = services_on(before.swarm(), &node);
            let recipe = recipe.clone();
            let reboot = NodeReboot { node, at, recipe };

            let mut run = before.fork();
            let end = self.finish_reboot(&mut run, &reboot);
            let played = CaseRun {
                run,
                end,
                case: &case,
                draw,
                excused: &excused,
            };
            let mut broken = played.violations(self);
            broken.retain(|&(index, _)| self.requirements[index].from <= at);
            results.push(RebootResult {
                reboot,
                struck,
                broken,
                findings: played.findings(self),
            });
        }
        results
    }

    /// Returns the nodes that are up, and on which the scenario runs no command soon after `at`.
    /// The nodes with the most services come first, in case the runs are too few for all.
    fn nodes_to_reboot(&self, before: &Simulation, at: SimTime) -> Vec<String> {
        let busy = super::cases::nodes_with_commands(&self.scenario, at..=at + RECOVERY_NS);
        let swarm = before.swarm();
        let mut nodes: Vec<String> = live_nodes(swarm)
            .map(|node| node.hostname().to_owned())
            .filter(|node| !busy.contains(&node))
            .collect();
        nodes.order_by_key(|node| std::cmp::Reverse(services_on(swarm, node).len()));
        nodes
    }

    /// Reboots a node and runs to the end. `run` must not be past the time of the reboot.
    fn finish_reboot(&self, run: &mut Simulation, reboot: &NodeReboot) -> End {
        let until = self.until_after([reboot.at]);
        self.finish_with(run, vec![reboot.step()], until)
    }

    /// Plays a reboot again, with a log of causes.
    pub(crate) fn traced_reboot(&self, reboot: &NodeReboot) -> Simulation {
        let mut run = self.start(&reboot.recipe, RunRecording::Trace);
        self.finish_reboot(&mut run, reboot);
        run
    }

    /// Returns a scenario that repeats a reboot, with the requirements as its expectations.
    pub(crate) fn scenario_with_reboot(&self, reboot: &NodeReboot) -> ParsedScenario {
        let mut scenario = self.scenario(&reboot.recipe.case());
        scenario.steps.push(reboot.step());
        scenario.steps.order_by_key(|step| step.at);
        scenario.until = self.until_after([reboot.at]);
        scenario.title = Some(reboot.message().to_string());
        scenario.variants.clear();
        reboot.recipe.apply_choices_to(&mut scenario);
        scenario
    }
}
