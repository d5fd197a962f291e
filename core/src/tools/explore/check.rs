//! Fault injection: tries each fault on each node and task at every moment that matters, then several
//! at once, and finds out which requirements they violate.
//!
//! A node gets no fault while the scenario types a command at it: an operator would notice the fault and
//! type the command later. The verdict names what that leaves out. Commands that only read are not played.

use serde::{Deserialize, Serialize};

use super::cases::{CaseList, cases, counts, singles};
use super::check_draws::CheckDraws;
pub use super::check_draws::DrawTally;
pub use super::check_player::CheckPlayer;
use super::check_queue::{CaseShares, SMALL_RUN_COUNT, is_small};
use super::client_groups::ClientGroups;
use super::document::Extent;
use super::fault::{Kind, TimedFault};
use super::findings::Findings;
use super::moments::MomentLimits;
use super::requirement::{Cost, Judged, Requirement, expectations, first_judged_at, requirements};
use super::unrelated::Unrelated;
use super::unrest::Unrest;
use super::{as_written, listing, rating, undisturbed};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{MINUTE, SimTime};
use crate::run::report::finding::{RatedFinding, SwarmFinding};
use crate::run::report::problems::{Problem, ProblemSeverity};
use crate::run::report::verdict::{self, Assumption};
use crate::run::scenario::{ParsedScenario, Step};
use crate::run::simulation::{End, Prepared, RunOptions, Simulation};
use crate::state::chance::Explorer;
use crate::state::chance::TieRule;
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
    /// The maximum number of runs. Those that the failures leave go to other choices.
    pub run_count_max: usize,
    /// The number of seeds. With more than one, they make the choices instead of the search.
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
    pub(super) scenario: ParsedScenario,
    pub(super) options: RunOptions,
    /// The scenario as it was given, and what was asked of it.
    pub(super) given: (ParsedScenario, Search),
    /// None if its seeds make the choices.
    pub(super) draws: Option<CheckDraws>,
    pub(super) promises: Vec<Judged>,
    /// The problems of the scenario without any fault.
    pub(super) problems: Vec<Problem>,
    pub(super) cases: Vec<Case>,
    /// The number of possible runs with one fault; the cases may be a sample of them.
    pub(super) single_count: usize,
    /// The moments at which no failure is tried, because there are too many.
    pub(super) dropped_moments: Vec<SimTime>,
    pub(super) unrelated: Unrelated,
    pub(super) shares: CaseShares,
    /// Whether the cluster is [small](is_small).
    pub(super) is_small: bool,
    /// The version whose cases it has.
    pub(super) list: CaseList,
    pub(super) lasting_ns: u64,
    pub(super) clients: ClientGroups,
    pub(super) unrest: Option<Unrest>,
    /// Whether failures were asked for.
    has_faults: bool,
    /// The verdict on the run without faults.
    pub(super) calm: verdict::Verdict,
    /// The findings of that run; none if only the scenario's expectations count.
    pub(super) calm_findings: Option<Vec<SwarmFinding>>,
}

/// The requirements that a run violates, by number, with the effect. For a run with several faults, only
/// violations that need all of them count.
pub type Violations = Vec<(usize, Cost)>;

/// What the faults of a case have led to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CaseResult {
    /// The requirements that they violate.
    pub broken: Violations,
    /// What is wrong in the run, and not as wrong without them. None if the run was not observed.
    pub findings: Option<Vec<SwarmFinding>>,
    /// How it was played, if the search has made the choices.
    pub draws: Option<CaseDraws>,
}

/// The choices under which a case was played.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CaseDraws {
    /// How often it was simulated.
    pub count: usize,
    /// Whether these were all choices.
    pub is_whole: bool,
    /// The requirements that only some of them violate.
    pub by_chance: Vec<usize>,
    /// Whether a worker has lost its manager, and found another.
    pub has_bystander: bool,
    /// The requirements whose time limit was running during an election.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) in_election: Vec<usize>,
    /// The violated requirements with the world of their worst draw, unless that is the first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) worst_worlds: Vec<(usize, usize)>,
}

impl From<Violations> for CaseResult {
    fn from(broken: Violations) -> Self {
        Self {
            broken,
            ..Self::default()
        }
    }
}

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
        let results = self.play_all();
        self.conclude(results)
    }

    /// Returns the results of all cases, in their order.
    pub(crate) fn play_all(&self) -> Vec<Option<CaseResult>> {
        let mut player = CheckPlayer::default();
        let mut verdicts = vec![None; self.cases.len()];
        for number in self.play_order() {
            verdicts[number] = Some(player.observe(self, &self.cases[number]));
        }
        verdicts
    }

    pub(super) fn with_cases(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
        list: CaseList,
    ) -> Result<Self, Diagnostics> {
        let (written, mut scenario) = (scenario, list.scenario(scenario));
        let (mut clients, mut periods, mut unknown) =
            (ClientGroups::default(), Vec::new(), Vec::new());
        if list > CaseList::FirstVersion {
            (clients, periods, unknown) =
                super::clients::add(&mut scenario, options, search, list)?;
            periods.extend(scenario.expectations.iter().cloned());
        }
        // Otherwise the observer judges every failure.
        let is_narrow = search.only_expected && list == CaseList::Current;
        let limits = MomentLimits {
            count_max: search.moment_count_max,
            from: if is_narrow {
                first_judged_at(&scenario)
            } else {
                SimTime::ZERO
            },
            lasting_ns: search.lasting_ns,
            is_current: list == CaseList::Current,
        };
        let mut run = undisturbed::Undisturbed::play(&scenario, options, limits, &periods)?;
        run.dropped_moments.retain(|_| search.fault_count_max > 0);
        let rounds = search.fault_count_max.clamp(1, 2) as u64;
        let longest = run.settled_at.map(|last| {
            last + search
                .lasting_ns
                .saturating_add(RECOVERY_NS)
                .saturating_mul(rounds)
        });
        let promises = requirements(&scenario, &run, longest, options, search.only_expected)?;
        let mut problems = problems(&run, search.only_expected);
        scenario.expectations = expectations(&promises);
        let seed = options.seed.unwrap_or(scenario.seed);
        let (singles, spared) = singles(&scenario, &run, search, list);
        let (run_count, listed_count) = counts(&singles, search);
        listing::admit(run_count, listed_count, options.budget)?;
        let mut calm = run.outcome.verdict.without_failures();
        calm.cut_short.extend(unknown.into_iter().chain(spared));
        as_written::judge(written, options, &mut problems, &mut calm)?;
        calm.note_engine_bugs(written);
        let seed_count = usize::try_from(search.seed_count.max(1)).unwrap_or(usize::MAX);
        let single_count = singles.len().saturating_mul(seed_count);
        let seeds = (0..seed_count.min(search.run_count_max))
            .map(|number| seed.wrapping_add(number as u64));
        let seeds: Vec<u64> = seeds.collect();
        let explores = list == CaseList::Current
            && super::likeness::explores(written, options, search.seed_count);
        let given = written.with_options(options);
        let options = match search.seed_count {
            0 | 1 => options.clone(),
            _ if given.tie_rule() == TieRule::Realistic => options.clone(),
            _ => RunOptions {
                ties: Some(Ties::Seeded),
                ..options.clone()
            },
        };
        let unrelated = if is_narrow {
            Unrelated::of(run.ended.swarm(), &promises)
        } else {
            Unrelated::default()
        };
        let mut check = Self {
            given: (given, search.clone()),
            draws: None,
            cases: cases(&singles, &seeds, search, list, &unrelated),
            unrelated,
            list,
            shares: CaseShares::default(),
            is_small: is_small(run.ended.swarm()),
            dropped_moments: run.dropped_moments,
            has_faults: search.fault_count_max > 0,
            scenario,
            options,
            promises,
            problems,
            single_count,
            lasting_ns: search.lasting_ns,
            calm,
            clients,
            unrest: run.unrest,
            calm_findings: (!search.only_expected).then_some(run.findings),
        };
        check.draws = explores.then(|| CheckDraws::of(&check, seed));
        check.share_runs();
        if search.run_count_max >= SMALL_RUN_COUNT {
            check.allow_proof();
        }
        check.pool_runs();
        Ok(check)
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
            | Requirement::KeepsData { service }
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

    /// The verdict on the scenario without any fault, with what the cases leave out.
    pub fn verdict(&self) -> verdict::Verdict {
        let mut verdict = self.calm.clone();
        let calm = self.calm_findings.as_deref().unwrap_or_default();
        self.judge(&mut verdict, rating::rated(calm, &[], &[]));
        for requirement in self.untested() {
            rating::note_untested(&mut verdict, requirement);
        }
        verdict
    }

    /// Adds findings to a verdict, and the problems that fail it.
    pub(super) fn judge(&self, verdict: &mut verdict::Verdict, findings: Vec<RatedFinding>) {
        verdict.add_problems(self.problems.iter().filter(|it| it.is_mistake()));
        let unmet = self.problems.iter().filter_map(Problem::unmet);
        verdict.find("check", findings.into_iter().chain(unmet));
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

    /// The findings from the violations of all cases, in their order. [`Self::conclude`] finds more.
    pub fn findings(self, verdicts: Vec<Violations>) -> Findings {
        self.findings_of_played(verdicts.into_iter().map(Some).collect())
    }

    /// The same from the cases that have been played. The others count as missing.
    pub fn findings_of_played(self, verdicts: Vec<Option<Violations>>) -> Findings {
        self.conclude(
            verdicts
                .into_iter()
                .map(|it| it.map(CaseResult::from))
                .collect(),
        )
    }

    /// The findings from the results of the cases, in their order. Those without one count as missing.
    pub fn conclude(self, verdicts: Vec<Option<CaseResult>>) -> Findings {
        let mut findings = self.findings_without_odds(verdicts);
        findings.measure_odds(Extent::FULL);
        findings
    }

    pub(super) fn findings_without_odds(mut self, verdicts: Vec<Option<CaseResult>>) -> Findings {
        let total = self.cases.len();
        let cases = std::mem::take(&mut self.cases).into_iter().zip(verdicts);
        let played = cases.filter_map(|(case, verdict)| Some((case, verdict?)));
        let (cases, verdicts): (_, Vec<_>) = played.unzip();
        self.cases = cases;
        let missing = total - self.cases.len();
        Findings::new(self, &verdicts, missing)
    }

    /// The scenario with the faults of a case and the requirements.
    pub(super) fn scenario(&self, case: &Case) -> ParsedScenario {
        let mut scenario = self.scenario.clone();
        scenario.seed = case.seed;
        scenario.set_tie_rule(self.options.tie_rule_of(&self.scenario));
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

    /// The start of the run without faults, after some changes to its scenario and its options.
    pub(super) fn undisturbed(
        &self,
        seed: u64,
        explorer: Option<Explorer>,
        edit: impl FnOnce(&mut ParsedScenario, &mut RunOptions),
    ) -> Simulation {
        let calm = Case {
            seed,
            faults: Vec::new(),
        };
        let mut options = RunOptions {
            seed: None,
            ties: None,
            until: None,
            forget_past: true,
            untraced: true,
            ..self.options.clone()
        };
        let mut scenario = self.scenario(&calm);
        edit(&mut scenario, &mut options);
        let run = Simulation::explored(&scenario, &Prepared::new(&scenario), &options, explorer);
        run.expect("the scenario has been played")
    }

    /// Plays a case in a fork that is just before its first fault. The clients that it does not affect send no requests.
    pub(super) fn finish_fork(
        &self,
        case: &Case,
        fork: &dyn Fn() -> Simulation,
    ) -> (Simulation, End) {
        let mut run = fork();
        let resting = self.clients.rest(&mut run, case);
        let mut end = self.finish(&mut run, case);
        if resting.have_missed(&run) {
            run = fork();
            end = self.finish(&mut run, case);
        }
        (run, end)
    }

    /// Plays the faults of a case in a run that is not past the first of them, and the rest of the run.
    pub(super) fn finish(&self, run: &mut Simulation, case: &Case) -> End {
        let mut steps: Vec<Step> = case.faults.iter().flat_map(TimedFault::steps).collect();
        steps.order_by_key(|step| step.at);
        let until = self.until(case);
        run.add_steps(steps, until);
        if let Some(unrest) = &self.unrest {
            return unrest.end(run, RECOVERY_NS);
        }
        // Clients that rest do not keep it going.
        if until.is_none() && run.swarm().traffic.has_resting_clients() {
            run.run_until(run.swarm().traffic.ends_at().max(run.moment().time));
        }
        run.run_to_end()
    }
}

/// The requirements that the run of a case violates.
pub(super) fn violations(check: &Check, case: &Case, run: &Simulation) -> Violations {
    let promises = check.promises.iter().enumerate();
    let promises = promises.filter(|(_, judged)| judged.is_about(case));
    // A run that was stopped has not shown that anything holds.
    let stopped = || run.excess().map(|limit| Cost::new(0, limit, None));
    promises
        .filter_map(|(number, judged)| {
            Some((number, stopped().or_else(|| judged.cost(number, run))?))
        })
        .collect()
}

/// The problems without any fault: those of steps, and missing tasks that the observer does not take for intended.
pub(super) fn problems(run: &undisturbed::Undisturbed, only_expected: bool) -> Vec<Problem> {
    let is_found = |service: &String| {
        let mut findings = run.findings.iter();
        !only_expected && findings.any(|it| it.kind.is_shortage() && it.subject.name == *service)
    };
    let problems = run.outcome.problems.iter();
    let problems = problems.filter(|problem| match problem {
        Problem::Line(_) | Problem::Fault(_) => true,
        Problem::Expectation(_) => false,
        Problem::Short(short) => is_found(&short.service),
        Problem::Loop(endless) => is_found(&endless.service),
    });
    problems.cloned().collect()
}

pub use crate::compat::in_tools_explore_check::*;
