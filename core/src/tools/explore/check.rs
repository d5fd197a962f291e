//! Fault injection: tries each fault on each node and task at every moment that matters, then several
//! at once, and finds out which requirements they violate.
//!
//! A node gets no fault while the scenario types a command at it: an operator would notice the fault and
//! type the command later.

use serde::Serialize;

use super::cases::{CaseList, cases, singles};
use super::fault::{Kind, TimedFault};
use super::findings::Findings;
use super::requirement::{Cost, Judged, Requirement, requirements};
use super::undisturbed;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{MINUTE, SimTime};
use crate::run::report::problems::{Problem, ProblemSeverity};
use crate::run::report::verdict::{self, Assumption};
use crate::run::scenario::{ParsedScenario, Step};
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::context::Ties;

/// How long a scenario with a fixed end goes on after the last fault has been reverted.
const RECOVERY_NS: u64 = 3 * MINUTE;

/// The faults to try, and the limits of the search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Search {
    /// The kinds of faults.
    pub kinds: Vec<Kind>,
    /// The maximum number of faults in a run.
    pub fault_count_max: usize,
    /// How long each fault lasts.
    pub lasting_ns: u64,
    /// The maximum number of moments at which each fault is tried.
    pub moment_count_max: usize,
    /// The maximum number of runs.
    pub run_count_max: usize,
    /// The number of seeds. With more than one, each stands for another placement that SwarmKit could
    /// have chosen.
    pub seed_count: u64,
    /// Whether only the scenario's own expectations count.
    pub only_expected: bool,
}

impl Default for Search {
    fn default() -> Self {
        Self {
            kinds: Kind::DEFAULT.to_vec(),
            fault_count_max: 1,
            lasting_ns: MINUTE,
            moment_count_max: 16,
            run_count_max: 1000,
            seed_count: 1,
            only_expected: false,
        }
    }
}

/// A run: its seed and its faults.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Case {
    /// The seed.
    pub seed: u64,
    /// The faults in order of time.
    pub faults: Vec<TimedFault>,
}

/// A prepared search. Its cases are independent and can run in parallel.
#[derive(Clone, Debug)]
pub struct Check {
    /// The scenario, with the requirements as its expectations.
    scenario: ParsedScenario,
    options: RunOptions,
    pub(super) promises: Vec<Judged>,
    /// The problems of the scenario without any fault.
    pub(super) problems: Vec<Problem>,
    pub(super) cases: Vec<Case>,
    /// The number of possible runs with one fault; the cases may be a sample of them.
    pub(super) single_count: usize,
    pub(super) lasting_ns: u64,
    /// Whether failures were asked for.
    has_faults: bool,
    /// The verdict on the run without faults.
    pub(super) calm: verdict::Verdict,
}

/// The requirements that a run violates, by number, with the effect. For a run with several faults, only
/// violations that need all of them count.
pub type Violations = Vec<(usize, Cost)>;

impl Check {
    /// Runs a scenario without faults and lists the cases.
    pub fn prepare(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
    ) -> Result<Self, Diagnostics> {
        Self::with_cases(scenario, options, search, CaseList::Current)
    }

    /// Runs the whole search, one case after the other.
    pub fn run(self) -> Findings {
        let mut player = CheckPlayer::default();
        let mut verdicts = vec![Violations::new(); self.cases.len()];
        for number in self.play_order() {
            verdicts[number] = player.play(&self, &self.cases[number]);
        }
        self.findings(verdicts)
    }

    pub(super) fn with_cases(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
        list: CaseList,
    ) -> Result<Self, Diagnostics> {
        let is_current = list == CaseList::Current;
        let (mut with_clients, mut left_out) = (scenario.clone(), None);
        let mut periods = Vec::new();
        if is_current {
            (periods, left_out) = super::clients::add(&mut with_clients, options, search)?;
        }
        let scenario = &with_clients;
        periods.extend(scenario.expectations.iter().filter(|_| is_current).cloned());
        let mut run =
            undisturbed::Undisturbed::play(scenario, options, search.moment_count_max, &periods)?;
        run.outcome.verdict.cut_short.extend(left_out);
        let rounds = search.fault_count_max.clamp(1, 2) as u64;
        let longest = run.settled_at.map(|last| {
            last + search
                .lasting_ns
                .saturating_add(RECOVERY_NS)
                .saturating_mul(rounds)
        });
        let promises = requirements(scenario, &run, longest, options, search.only_expected)?;
        let problems = problems(&run, search.only_expected);
        let mut scenario = scenario.clone();
        let expectations = promises.iter().map(|judged| judged.expectation.clone());
        scenario.expectations = expectations.collect();
        let seed = options.seed.unwrap_or(scenario.seed);
        let singles = singles(&scenario, &run, search);
        let seed_count = usize::try_from(search.seed_count.max(1)).unwrap_or(usize::MAX);
        let single_count = singles.len().saturating_mul(seed_count);
        let seeds = (0..seed_count.min(search.run_count_max))
            .map(|number| seed.wrapping_add(number as u64));
        let seeds: Vec<u64> = seeds.collect();
        let options = match search.seed_count {
            0 | 1 => options.clone(),
            _ => RunOptions {
                ties: Some(Ties::Seeded),
                ..options.clone()
            },
        };
        Ok(Self {
            cases: cases(&singles, &seeds, search, list),
            has_faults: search.fault_count_max > 0,
            scenario,
            options,
            promises,
            problems,
            single_count,
            lasting_ns: search.lasting_ns,
            calm: run.outcome.verdict,
        })
    }

    /// The title of the scenario.
    pub(super) fn title(&self) -> Option<&str> {
        self.scenario.title.as_deref()
    }

    /// The line of the scenario that states a requirement, or that defines its imported service.
    pub(super) fn line_of(&self, requirement: &Requirement) -> Option<u32> {
        match requirement {
            Requirement::Expected { line, .. } => Some(*line),
            Requirement::Served { service }
            | Requirement::Alone { service }
            | Requirement::Recovers { service }
            | Requirement::Updated { service } => {
                let mut services = self.scenario.existing.services.iter();
                services
                    .find(|it| it.what.name == *service)
                    .map(|it| it.span.line)
            }
            Requirement::Answered { .. } => None,
        }
    }

    /// What the run without faults has assumed.
    #[must_use]
    pub fn assumed(&self) -> &[Assumption] {
        &self.calm.assumed
    }

    /// The requirements for which no case has a failure while they apply.
    pub fn untested(&self) -> impl Iterator<Item = &Requirement> {
        self.promises
            .iter()
            .filter(|it| self.has_faults && !self.cases.iter().any(|case| it.is_tested_by(case)))
            .map(|it| &it.promise)
    }

    /// The cases.
    pub fn cases(&self) -> &[Case] {
        &self.cases
    }

    /// The problems that fail the check without any fault. A command that the cluster refuses is not one.
    pub fn failing_problems(&self) -> impl Iterator<Item = &Problem> {
        self.problems.iter().filter(|problem| {
            let is_step = matches!(problem, Problem::Line(_) | Problem::Fault(_));
            !is_step || problem.severity() == ProblemSeverity::Error
        })
    }

    /// A warning if the limit of runs excludes seeds, or all combinations of faults, that `search` asks for.
    pub fn shortfall(&self, search: &Search) -> Option<String> {
        let (limit, seeds) = (search.run_count_max as u64, search.seed_count.max(1));
        let needed = seeds.saturating_add(self.single_count as u64);
        if seeds > limit {
            Some(format!(
                "only {limit} of {seeds} seeds are tried: allow more runs"
            ))
        } else if search.fault_count_max > 1 && needed >= limit {
            Some(format!(
                "no run is left for several failures at once: allow more than {needed} runs"
            ))
        } else {
            None
        }
    }

    /// The numbers of the cases in the order that is fastest for a [`CheckPlayer`].
    pub fn play_order(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.cases.len()).collect();
        order.order_by_key(|&number| {
            let Case { seed, faults } = &self.cases[number];
            (*seed, faults.first().map(|fault| fault.at_ns))
        });
        order
    }

    /// Runs a case. A [`CheckPlayer`] is faster for many.
    pub fn play(&self, case: &Case) -> Violations {
        CheckPlayer::default().play(self, case)
    }

    /// The findings from the verdicts on all cases, in their order.
    pub fn findings(self, verdicts: Vec<Violations>) -> Findings {
        Findings::new(self, verdicts)
    }

    /// The findings from the cases that have a verdict. The others count as missing.
    pub fn findings_of_played(mut self, verdicts: Vec<Option<Violations>>) -> Findings {
        let total = self.cases.len();
        let cases = std::mem::take(&mut self.cases).into_iter().zip(verdicts);
        let played = cases.filter_map(|(case, verdict)| Some((case, verdict?)));
        let (cases, verdicts) = played.unzip();
        self.cases = cases;
        let missing = total - self.cases.len();
        let mut findings = self.findings(verdicts);
        findings.missing = missing;
        if missing > 0 {
            findings.verdict.abort(format!(
                "the search was interrupted with {missing} runs left"
            ));
        }
        findings
    }

    /// The scenario with the faults of a case and the requirements.
    pub(super) fn scenario(&self, case: &Case) -> ParsedScenario {
        let mut scenario = self.scenario.clone();
        scenario.seed = case.seed;
        scenario.ties = self.options.ties.unwrap_or(scenario.ties);
        let steps = case.faults.iter().flat_map(TimedFault::steps);
        scenario.steps.extend(steps);
        scenario.steps.order_by_key(|step| step.at);
        scenario.until = self.until(case);
        scenario
    }

    /// The end of a case, if the scenario has a fixed one.
    fn until(&self, case: &Case) -> Option<SimTime> {
        let until = self.options.until.or(self.scenario.until);
        let mended = case.faults.iter().map(|fault| fault.until_ns).max();
        until.map(|until| {
            let recovered = mended.map_or(until, |mended| mended + RECOVERY_NS);
            until.max(recovered)
        })
    }

    /// The scenario of a case with one requirement as its only expectation.
    pub(super) fn kept(&self, case: &Case, promise: usize) -> ParsedScenario {
        let Judged {
            promise,
            expectation,
            ..
        } = &self.promises[promise];
        let mut scenario = self.scenario(case);
        scenario.expectations = vec![expectation.clone()];
        let mishaps = case.faults.iter().map(|fault| fault.mishap.to_string());
        let mishaps: Vec<String> = mishaps.collect();
        let broken = match promise {
            Requirement::Expected { claim, .. } => claim.clone(),
            promise => promise.to_string(),
        };
        scenario.title = Some(mishaps.join(", ")).filter(|title| !title.is_empty());
        scenario.description = Some(format!("What this breaks: {broken}"));
        scenario
    }

    /// The start of the run without faults.
    fn undisturbed(&self, seed: u64) -> Simulation {
        let calm = Case {
            seed,
            faults: Vec::new(),
        };
        let options = RunOptions {
            seed: None,
            ties: None,
            until: None,
            forget_past: true,
            untraced: true,
            ..self.options.clone()
        };
        Simulation::start(&self.scenario(&calm), &options).expect("the scenario has been played")
    }
}

/// Runs cases one after the other.
///
/// Up to its first fault a case equals the run without faults, so it continues from a copy of that. The
/// next case is fast if it has the same seed and its first fault is not earlier.
#[derive(Clone, Debug, Default)]
pub struct CheckPlayer {
    undisturbed: Option<BranchPoint>,
    /// The requirements that parts of combinations violate. Many combinations share a part.
    parts: FlatMap<Case, Vec<usize>>,
}

/// The run without faults, just before a moment.
#[derive(Clone, Debug)]
struct BranchPoint {
    seed: u64,
    before: SimTime,
    run: Box<Simulation>,
}

impl CheckPlayer {
    /// Runs a case. All cases have to be of the same check.
    pub fn play(&mut self, check: &Check, case: &Case) -> Violations {
        self.advance(check, case);
        let mut broken = self.broken(check, case);
        if case.faults.len() > 1 {
            for without in 0..case.faults.len() {
                if broken.is_empty() {
                    break;
                }
                let mut fewer = case.clone();
                fewer.faults.remove(without);
                let known = self.parts.remove(&fewer).unwrap_or_else(|| {
                    let verdict = self.broken(check, &fewer).into_iter();
                    verdict.map(|(promise, _)| promise).collect()
                });
                broken.retain(|(promise, _)| !known.contains(promise));
                self.parts.insert(fewer, known);
            }
        }
        broken
    }

    /// Advances the run without faults to the first fault of a case.
    fn advance(&mut self, check: &Check, case: &Case) {
        let first = case
            .faults
            .first()
            .map_or(SimTime::ZERO, |fault| fault.at_ns);
        let known = self.undisturbed.take();
        if known.as_ref().is_some_and(|known| known.seed != case.seed) {
            self.parts = FlatMap::new();
        }
        let known = known.filter(|known| known.seed == case.seed && known.before <= first);
        let mut run =
            known.map_or_else(|| Box::new(check.undisturbed(case.seed)), |known| known.run);
        run.run_up_to(first);
        self.undisturbed = Some(BranchPoint {
            seed: case.seed,
            before: first,
            run,
        });
    }

    /// The requirements that a case violates. Its first fault must not be earlier than the present moment
    /// of the run without faults.
    fn broken(&self, check: &Check, case: &Case) -> Violations {
        let Some(undisturbed) = &self.undisturbed else {
            return Violations::new();
        };
        let mut run = undisturbed.run.fork();
        let mut steps: Vec<Step> = case.faults.iter().flat_map(TimedFault::steps).collect();
        steps.order_by_key(|step| step.at);
        run.add_steps(steps, check.until(case));
        run.run_to_end();
        let promises = check.promises.iter().enumerate();
        let promises = promises.filter(|(_, judged)| judged.is_about(case));
        // A run that was stopped has not shown that anything holds.
        let stopped = || run.excess().map(|limit| Cost::new(0, limit, None));
        promises
            .filter_map(|(number, judged)| {
                Some((number, stopped().or_else(|| judged.cost(number, &run))?))
            })
            .collect()
    }
}

/// The problems without any fault. Expectations for the end are requirements, so a case without faults
/// reports them.
pub(super) fn problems(run: &undisturbed::Undisturbed, only_expected: bool) -> Vec<Problem> {
    let problems = run.outcome.problems.iter();
    let problems = problems.filter(|problem| match problem {
        Problem::Line(_) | Problem::Fault(_) => true,
        Problem::Expectation(_) => false,
        Problem::Short(_) | Problem::Loop(_) => {
            !only_expected && problem.severity() > ProblemSeverity::Expected
        }
    });
    problems.cloned().collect()
}

pub use crate::compat::in_tools_explore_check::*;
