//! Fault injection: tries each fault on each node and task at the moments that matter, then several
//! at once, as far as the limits of the [`Search`] allow. Finds out which requirements the faults
//! violate.
//!
//! A node gets no fault while the scenario runs a command on it, because an operator would notice
//! the fault and run the command later. The report names the skipped faults. Commands that only
//! read are not run.

use serde::{Deserialize, Serialize};

use super::appended::{self, AppendedCases};
use super::cases::{CaseList, SingleFaults, cases, estimate_case_counts};
use super::client_groups::ClientGroups;
use super::clients::{self, GeneratedClients};
use super::lanes::CaseLanes;
use super::player::CheckPlayer;
use super::releases;
use crate::base::collections::{BTreeSet, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{MINUTE, SimTime};
use crate::run::report::finding::{RatedFinding, SwarmFinding};
use crate::run::report::problems::Problem;
use crate::run::report::verdict::never_placed;
use crate::run::report::verdict::{self, Assumption};
use crate::run::scenario::{Expectation, ParsedScenario, Step};
use crate::run::simulation::{End, Prepared, RunOptions, Simulation, ToleranceDoubt};
use crate::state::chance::{Explorer, Ties};
use crate::tools::check::requirements::baseline::{self, BaselineRun};
use crate::tools::check::requirements::fault::{Case, Kind, TimedFault};
use crate::tools::check::requirements::moments::{MomentLimits, RECOVERY_NS};
use crate::tools::check::requirements::releases::exempts_requirement as exempts_release;
use crate::tools::check::requirements::requirement::{
    Cost, MonitoredRequirement, Requirement, expectations, first_monitored_at, requirements,
};
use crate::tools::check::requirements::restart_loops::RestartLoops;
use crate::tools::check::requirements::slow_nodes::SlowNodes;
use crate::tools::check::requirements::tolerance;
use crate::tools::check::requirements::unrelated::Unrelated;
use crate::tools::check::requirements::{as_written, rating};
use crate::tools::check::requirements::{network_waits, refused_steps, symmetry};
use crate::tools::check::rounds::{draws, listing};

/// The faults to try, and the limits of the search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Search {
    /// The kinds of faults. Beside all of [`Kind::DEFAULT`], a reboot strikes only the settled
    /// swarm, as an update and a bad release always do.
    pub kinds: Vec<Kind>,
    /// The maximum number of faults in a run.
    pub fault_count_max: usize,
    /// How long each fault lasts until its repair. A node that reboots is back at once.
    pub lasting_ns: u64,
    /// The maximum number of moments at which each fault is tried.
    pub moment_count_max: usize,
    /// The limit on the number of runs: those of the cases, those that try their other placements
    /// and timings, and the random runs.
    pub run_count_max: usize,
    /// The number of seeds. With more than one, the seeds decide ties and timing, and the search
    /// does not enumerate them.
    pub seed_count: u64,
    /// Whether only the scenario's own expectations count.
    pub only_expected: bool,
    /// The number of random runs in all, on top of `run_count_max`. With `None`, each failure gets
    /// 20 as far as that limit allows.
    #[serde(skip)]
    pub random_run_count: Option<usize>,
    /// Whether a `lasting_ns` of a minute is kept although an expectation tolerates more. By
    /// default, the faults then outlast the longest tolerance.
    #[serde(skip)]
    pub keeps_lasting: bool,
    /// Whether a `run_count_max` of 1,000 is kept as a limit. By default, the check may take twenty
    /// times as many runs if that tries every choice. Any other number is always a limit.
    #[serde(skip)]
    pub keeps_run_count: bool,
}

impl Default for Search {
    fn default() -> Self {
        Self {
            kinds: [Kind::DEFAULT, Kind::APPENDED_BY_DEFAULT].concat(),
            fault_count_max: 1,
            lasting_ns: MINUTE,
            moment_count_max: 16,
            run_count_max: 1000,
            seed_count: 1,
            only_expected: false,
            random_run_count: None,
            keeps_lasting: false,
            keeps_run_count: false,
        }
    }
}

impl Search {
    /// Sets the limit of runs, as `--runs` does.
    #[must_use]
    pub const fn with_runs(mut self, count: usize) -> Self {
        self.run_count_max = count;
        self.keeps_run_count = true;
        self
    }

    /// Whether the user has limited the runs.
    fn has_run_limit(&self) -> bool {
        self.keeps_run_count || self.run_count_max != Self::default().run_count_max
    }

    /// Whether the search has the usual kinds of failures. A generated cluster gets no zones.
    pub(crate) fn has_default_kinds(&self) -> bool {
        let is_compared = |kind: &&Kind| **kind != Kind::Zone;
        let default = Self::default().kinds;
        let kinds = self.kinds.iter().filter(is_compared);
        kinds.eq(default.iter().filter(is_compared))
    }
}

/// A prepared search. Its cases are independent and can run in parallel.
#[derive(Clone, Debug)]
pub struct Check {
    /// The scenario, with the requirements as its expectations.
    pub(crate) scenario: ParsedScenario,
    pub(crate) options: RunOptions,
    /// The user's scenario with the run options applied, before the check added clients and
    /// requirements.
    pub(crate) user_scenario: ParsedScenario,
    /// The faults to try, and the limits of the search.
    pub(crate) search: Search,
    /// The state for enumerating ties and timings. None if the seeds decide them instead.
    pub(crate) draws: Option<CaseLanes>,
    pub(crate) requirements: Vec<MonitoredRequirement>,
    /// The problems of the scenario without any fault.
    pub(crate) problems: Vec<Problem>,
    pub(crate) cases: Vec<Case>,
    pub(super) appended: AppendedCases,
    /// The number of possible runs with one fault of a kind that is not appended. The cases may be
    /// a sample of them.
    pub(crate) single_count: usize,
    pub(super) moments: CheckMoments,
    pub(crate) unrelated: Unrelated,
    /// The result of [`draws::repeat_count`] for the cluster.
    pub(crate) repeat_count: usize,
    /// The version of swarmlab whose rules were used to list the cases.
    pub(crate) list: CaseList,
    pub(crate) clients: ClientGroups,
    pub(crate) restart_loops: Option<RestartLoops>,
    /// The [`verdict::Verdict`] of the run without faults, with notes on what the check leaves
    /// untested.
    pub(crate) baseline_verdict: verdict::Verdict,
    /// The findings of the run without faults. None if only the scenario's expectations count.
    pub(crate) baseline_findings: Option<Vec<SwarmFinding>>,
    /// The routes that would get a generated client, but fail without any fault.
    dead_routes: Vec<RatedFinding>,
}

/// The moments at which a check considers failures. Each list is in ascending order.
#[derive(Clone, Debug)]
pub(super) struct CheckMoments {
    /// The moments at which failures are tried.
    pub(super) chosen: Vec<SimTime>,
    /// The moments at which no failure is tried, because there are too many.
    pub(super) dropped: Vec<SimTime>,
    /// The chosen moments at which some failure can strike.
    with_fault: Vec<SimTime>,
    /// The chosen moments at which a node is spared, because a command runs on it.
    with_spared_node: Vec<SimTime>,
}

impl CheckMoments {
    fn new(baseline: &BaselineRun, singles: &SingleFaults) -> Self {
        Self {
            chosen: baseline.moments.iter().map(|it| it.at).collect(),
            dropped: baseline.dropped_moments.clone(),
            with_fault: moments_of(&singles.faults),
            with_spared_node: singles.spared_moments.clone(),
        }
    }
}

/// The indexes of the requirements that a run violates, each with the effect. For a run with
/// several faults, only violations that need all of them count.
pub(crate) type Violations = Vec<(usize, Cost)>;

/// The result of injecting the faults of one `Case`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CaseResult {
    /// The requirements that the faults violate.
    pub broken: Violations,
    /// The violations that some of the faults cause too. They count only for a requirement that no
    /// case violates otherwise.
    pub(crate) broken_by_fewer: Violations,
    /// The findings that are new or worse compared with the run without faults. None if the run was
    /// not observed.
    pub findings: Option<Vec<SwarmFinding>>,
    /// Which choices of ties and timing were tried. None if the seed decided them.
    pub draws: Option<CaseDraws>,
    /// The tasks that an expectation has not counted in some run, because their node lacks a label.
    pub(crate) uncounted: BTreeSet<String>,
    /// The indexes of the requirements that were false, within their tolerance, at a repair.
    pub(crate) awaited_repair: BTreeSet<usize>,
}

/// A summary of the runs of one case, each of which made different choices of ties and timing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CaseDraws {
    /// How many times the case was simulated, not counting its random runs.
    pub count: usize,
    /// How many random runs had the case's failure. They all belong to the latest case of that
    /// failure.
    #[serde(default)]
    pub random_count: usize,
    /// Whether the runs covered every placement, with the earliest and latest timings.
    pub is_whole: bool,
    /// The indexes of the requirements that some runs of the case violate and others meet.
    pub by_chance: Vec<usize>,
    /// Whether, in any run, a worker lost the connection to its manager without failing itself.
    pub has_bystander: bool,
    /// The indexes of the requirements whose time limit could be exceeded in a run that was not
    /// tried, with the reasons.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) doubts: Vec<(usize, ToleranceDoubt)>,
    /// Pairs of indexes: a violated requirement, and the initial state of its worst run. Initial
    /// state 0 is omitted.
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        rename = "worst_worlds"
    )]
    pub(crate) worst_initial_states: Vec<(usize, usize)>,
    /// Pairs of indexes: a violated requirement, and the random run that was worse for it than all
    /// directed ones.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) worst_random_runs: Vec<(usize, usize)>,
}

impl From<Violations> for CaseResult {
    fn from(broken: Violations) -> Self {
        Self {
            broken,
            ..Self::default()
        }
    }
}

/// Returns how long the failures of one run can last, with the recovery from them.
fn failure_period_ns(search: &Search) -> u64 {
    let rounds = search.fault_count_max.clamp(1, 2) as u64;
    search
        .lasting_ns
        .saturating_add(RECOVERY_NS)
        .saturating_mul(rounds)
}

/// Whether the check skips failures before the first expectation applies, and gives low priority to
/// those with no visible bearing on one. Without `--only-expected`, any failure may lead to a
/// finding.
fn is_narrow(search: &Search, list: CaseList) -> bool {
    search.only_expected && list == CaseList::Current
}

/// The run of a check without faults, and the requirements that follow from it.
struct CheckBaseline {
    /// The scenario with the generated clients, and with the requirements as its expectations.
    scenario: ParsedScenario,
    clients: GeneratedClients,
    run: BaselineRun,
    requirements: Vec<MonitoredRequirement>,
    unrelated: Unrelated,
}

impl CheckBaseline {
    fn play(
        original: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
        list: CaseList,
    ) -> Result<Self, Diagnostics> {
        let mut scenario = list.scenario(original);
        let clients = clients::add(&mut scenario, options, search, list)?;
        let run = play_baseline(&scenario, options, search, list, clients.period.clone())?;

        // A built-in requirement counts only if it holds without faults as long as any case lasts.
        let latest_end = run.settled_at.map(|at| at + failure_period_ns(search));
        let requirements =
            requirements(&scenario, &run, latest_end, options, search.only_expected)?;
        scenario.expectations = expectations(&requirements);

        // Failures of unrelated services and workers get a low priority.
        let unrelated = if is_narrow(search, list) {
            Unrelated::of(run.ended.swarm(), &requirements)
        } else {
            Unrelated::default()
        };
        Ok(Self {
            scenario,
            clients,
            run,
            requirements,
            unrelated,
        })
    }
}

/// Runs the scenario without faults. `client_period` is the period in which all generated clients
/// run.
fn play_baseline(
    scenario: &ParsedScenario,
    options: &RunOptions,
    search: &Search,
    list: CaseList,
    client_period: Option<Expectation>,
) -> Result<BaselineRun, Diagnostics> {
    // The periods of these expectations influence the choice of the moments for failures.
    let mut periods = Vec::from_iter(client_period);
    if list > CaseList::FirstVersion {
        periods.extend(scenario.expectations.iter().cloned());
    }

    let from = if is_narrow(search, list) {
        first_monitored_at(scenario)
    } else {
        SimTime::ZERO
    };
    let limits = MomentLimits {
        count_max: search.moment_count_max,
        from,
        lasting_ns: search.lasting_ns,
        uses_current_rules: list == CaseList::Current,
    };

    let mut run = BaselineRun::play(scenario, options, limits, &periods)?;
    if search.fault_count_max == 0 {
        // No failures were asked for, so a dropped moment leaves nothing untested.
        run.dropped_moments.clear();
    }
    Ok(run)
}

/// Returns the verdict on the user's scenario without faults, and its problems. `notes` say what
/// the check leaves untested.
fn evaluate_baseline(
    written: &ParsedScenario,
    options: &RunOptions,
    search: &Search,
    run: &BaselineRun,
    notes: impl Iterator<Item = String>,
) -> Result<(verdict::Verdict, Vec<Problem>), Diagnostics> {
    let mut problems = baseline::problems(run, search.only_expected);
    let mut verdict = run.outcome.verdict.without_failures();
    verdict.rule.only_expected = search.only_expected;
    verdict.cut_short.extend(notes);
    as_written::judge(written, options, &mut problems, &mut verdict)?;
    verdict.note_engine_bugs(written);

    let unplaced = never_placed::services(&run.ended, &written.expectations);
    verdict.note_never_placed(&run.ended, &unplaced);
    if search.only_expected {
        verdict.abort_for_stranded(&run.ended, &unplaced, &written.expectations);
    }
    Ok((verdict, problems))
}

/// Returns the options for the runs of the cases. Several seeds also have to decide the ties.
fn case_options(
    options: &RunOptions,
    user_scenario: &ParsedScenario,
    search: &Search,
) -> RunOptions {
    let mut options = options.clone();
    if search.seed_count > 1 && options.ties_of(user_scenario) != Ties::Realistic {
        options.ties = Some(Ties::Seeded);
    }
    options
}

fn seed_count(search: &Search) -> usize {
    usize::try_from(search.seed_count.max(1)).unwrap_or(usize::MAX)
}

impl Check {
    /// Runs a scenario without faults and lists the cases.
    pub fn prepare(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
    ) -> Result<Self, Diagnostics> {
        let mut check = Self::begin(scenario, options, search, CaseList::Current)?;
        check.list(&|_, _| true);
        Ok(check)
    }

    /// Returns the results of all cases, in their order.
    pub(crate) fn play_all(&self) -> Vec<Option<CaseResult>> {
        let mut player = CheckPlayer::default();
        let mut results = vec![None; self.cases.len()];
        for number in self.play_order() {
            results[number] = Some(player.observe(self, &self.cases[number]));
        }
        results
    }

    /// Runs a scenario without faults, and begins to choose the cases by the rules of `list`. Fails
    /// if the search is too large for the budget.
    ///
    /// If the seeds decide ties and timing, the cases are final. Otherwise a scheduler chooses them
    /// from the results of first runs, its [turns](Self::turns), which the caller has to play.
    pub(crate) fn begin(
        original: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
        list: CaseList,
    ) -> Result<Self, Diagnostics> {
        let search = &Search {
            lasting_ns: tolerance::lasting_ns(original, search.lasting_ns, search.keeps_lasting),
            ..search.clone()
        };
        let baseline = CheckBaseline::play(original, options, search, list)?;
        let singles = SingleFaults::new(&baseline.scenario, &baseline.run, search, list);
        let reboots = appended::reboots(&baseline.scenario, &baseline.run, search);
        let releases = [Kind::Update, Kind::BadRelease]
            .map(|kind| releases::list(kind, &baseline.scenario, &baseline.run, search))
            .concat();
        let ended = baseline.run.ended.fork();

        let (case_count, listed_count) = estimate_case_counts(&singles.faults, search);
        let run_count = case_count.saturating_add(search.random_run_count.unwrap_or(0) as u64);
        listing::check_size(run_count, listed_count, options.budget)?;

        let mut check = Self::without_cases(original, options, search, list, baseline, &singles)?;
        let seeds = check.seeds();
        check.require_releases(&releases, &ended);
        let mut appended = [reboots, releases].concat();
        check.appended = AppendedCases::new(&appended, &seeds, search);
        if singles.faults.is_empty() {
            appended.order_by_key(|fault| fault.at_ns);
            check.moments.with_fault = moments_of(&appended);
        }

        let enumerates_choices = list == CaseList::Current
            && symmetry::enumerates_choices(original, options, search.seed_count);
        if enumerates_choices {
            check.start_scheduler(&singles.faults);
            if !search.has_run_limit() {
                check.allow_proof();
            }
        } else {
            check.cases = cases(&singles.faults, &seeds, search, list, &check.unrelated);
            check.append_cases();
        }
        Ok(check)
    }

    /// Judges the `original` scenario without faults, and returns a check that has no cases yet.
    fn without_cases(
        original: &ParsedScenario,
        options: &RunOptions,
        search: &Search,
        list: CaseList,
        baseline: CheckBaseline,
        singles: &SingleFaults,
    ) -> Result<Self, Diagnostics> {
        let CheckBaseline {
            scenario,
            clients,
            run,
            requirements,
            unrelated,
        } = baseline;
        let untested_notes = clients.notes.into_iter().chain(singles.note.clone());
        let (baseline_verdict, problems) =
            evaluate_baseline(original, options, search, &run, untested_notes)?;
        let user_scenario = original.with_options(options);

        Ok(Self {
            scenario,
            options: case_options(options, &user_scenario, search),
            user_scenario,
            search: search.clone(),
            list,
            requirements,
            unrelated,
            clients: clients.groups,

            cases: Vec::new(),
            appended: AppendedCases::default(),
            draws: None,
            moments: CheckMoments::new(&run, singles),
            single_count: singles.faults.len().saturating_mul(seed_count(search)),
            repeat_count: draws::repeat_count(&run.ended),

            baseline_verdict,
            problems,
            dead_routes: clients::dead_routes(original, search.only_expected, &run.ended),
            restart_loops: run.restart_loops,
            baseline_findings: (!search.only_expected).then_some(run.findings),
        })
    }

    /// Returns the seeds of the cases.
    fn seeds(&self) -> Vec<u64> {
        let search = &self.search;
        let first_seed = self.options.seed.unwrap_or(self.scenario.seed);
        (0..seed_count(search).min(search.run_count_max))
            .map(|number| first_seed.wrapping_add(number as u64))
            .collect()
    }

    /// Returns the time of the latest single failure, at which the cluster is taken to be idle.
    pub(crate) fn idle_at(&self) -> Option<SimTime> {
        self.moments.with_fault.last().copied()
    }

    /// The title of the scenario.
    pub(crate) fn title(&self) -> Option<&str> {
        self.scenario.title.as_deref()
    }

    /// The line of the scenario that states a requirement, or that defines its imported service.
    pub(crate) fn line_of(&self, requirement: &Requirement) -> Option<u32> {
        match requirement {
            Requirement::Expected { line, .. } => Some(*line),
            Requirement::Served { service }
            | Requirement::Alone { service }
            | Requirement::Recovers { service }
            | Requirement::KeepsData { service }
            | Requirement::SurvivesRelease { service }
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
        &self.baseline_verdict.assumed
    }

    /// Returns the requirements that no injected failure tests, because none strikes while they
    /// apply. Empty if no failures were asked for.
    pub fn untested(&self) -> impl Iterator<Item = &Requirement> {
        self.without_case().map(|it| &it.requirement)
    }

    fn without_case(&self) -> impl Iterator<Item = &MonitoredRequirement> {
        let cases = self.main_cases();
        self.requirements.iter().filter(move |monitored| {
            self.search.fault_count_max > 0
                && !cases.iter().any(|case| monitored.is_tested_by(case))
        })
    }

    /// Fails a verdict because no run has put a requirement to the test, and says what has kept the
    /// runs from it.
    pub(crate) fn note_untested(
        &self,
        verdict: &mut verdict::Verdict,
        monitored: &MonitoredRequirement,
        is_interrupted: bool,
    ) {
        let has_any = |moments: &[SimTime]| moments.iter().any(|&it| monitored.applies_at(it));
        let why = if has_any(&self.moments.with_fault) && is_interrupted {
            "the search was interrupted"
        } else if has_any(&self.moments.with_fault) {
            "there were too few runs, so raise `--runs` to try more"
        } else if has_any(&self.moments.with_spared_node) {
            "a command runs on each node that could fail before it would be back"
        } else if has_any(&self.moments.chosen) {
            "the cluster then has no target for these kinds of failure"
        } else if has_any(&self.moments.dropped) {
            "too few moments were tried, so raise `--moments` to try more"
        } else {
            "the run has no moment for a failure in that period"
        };

        verdict.abort(format!(
            "{}: no run has a failure while it applies, because {why}",
            monitored.requirement
        ));
    }

    /// Returns the cases that the check will run, each a seed with the faults to inject.
    pub fn cases(&self) -> &[Case] {
        &self.cases
    }

    /// Returns the verdict on the scenario without any fault. It also notes the requirements that
    /// no fault tests.
    pub fn verdict(&self) -> verdict::Verdict {
        let mut verdict = self.baseline_verdict.clone();
        let baseline = self.baseline_findings.as_deref().unwrap_or_default();
        self.judge(&mut verdict, rating::rate_findings(baseline, &[], &[]));
        for monitored in self.without_case() {
            self.note_untested(&mut verdict, monitored, false);
        }
        verdict
    }

    /// Adds `findings` to a verdict, along with the scenario's own mistakes and unmet expectations.
    pub(crate) fn judge(&self, verdict: &mut verdict::Verdict, findings: Vec<RatedFinding>) {
        verdict.add_problems(self.problems.iter().filter(|it| it.is_mistake()));
        let unmet = self.problems.iter().filter_map(Problem::unmet);
        let dead_routes = self.dead_routes.iter().cloned();
        verdict.set_findings(
            "check",
            findings.into_iter().chain(unmet).chain(dead_routes),
        );
    }

    /// A warning if the limit of runs excludes seeds, or all combinations of faults, that `search`
    /// asks for.
    pub fn shortfall(&self, search: &Search) -> Option<String> {
        let limit = search.run_count_max as u64;
        let seed_count = search.seed_count.max(1);
        if seed_count > limit {
            return Some(format!(
                "only {limit} of {seed_count} seeds are tried: allow more runs"
            ));
        }

        let needed = seed_count.saturating_add(self.single_count as u64);
        let lacks_combinations = match &self.draws {
            Some(draws) => draws.lacks_combinations(),
            None => search.fault_count_max > 1 && needed >= limit,
        };
        lacks_combinations.then(|| {
            format!(
                "no run is left for several failures at once: allow more than {} runs",
                needed.max(limit)
            )
        })
    }

    /// The numbers of the cases in the order that is fastest for a [`CheckPlayer`]. The appended
    /// cases come last.
    pub(crate) fn play_order(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.cases.len()).collect();
        order.order_by_key(|&number| {
            let case = &self.cases[number];
            (case.is_appended(), case.seed, case.first_at())
        });
        order
    }

    /// Runs a [`Case`], and returns the requirements that it violates. A [`CheckPlayer`] is faster
    /// for many cases.
    pub fn play(&self, case: &Case) -> Violations {
        CheckPlayer::default().play(self, case)
    }

    /// The scenario with the faults of a case and the requirements.
    pub(crate) fn scenario(&self, case: &Case) -> ParsedScenario {
        let mut scenario = self.scenario.clone();
        scenario.seed = case.seed;
        scenario.ties = self.options.ties_of(&self.scenario);
        let steps = case.faults.iter().flat_map(TimedFault::steps);
        scenario.steps.extend(steps);
        scenario.steps.order_by_key(|step| step.at);
        scenario.until = self.until(case);
        scenario
    }

    /// Returns the scenario's fixed end, if it has one, postponed as needed to leave time for
    /// recovery from the faults. A bad release gives any run such an end, because its tasks may restart
    /// for ever.
    fn until(&self, case: &Case) -> Option<SimTime> {
        let until = match self.options.until.or(self.scenario.until) {
            None if case.has(Kind::BadRelease) => SimTime::ZERO,
            until => until?,
        };
        let recoveries = case.faults.iter().map(|it| it.until_ns + RECOVERY_NS);
        Some(recoveries.fold(until, SimTime::max))
    }

    /// Starts the run without faults, after `edit` has adjusted its scenario and its options.
    pub(crate) fn start_baseline(
        &self,
        seed: u64,
        explorer: Option<Explorer>,
        edit: impl FnOnce(&mut ParsedScenario, &mut RunOptions),
    ) -> Simulation {
        let baseline = Case::without_faults(seed);
        let mut options = RunOptions {
            seed: None,
            ties: None,
            until: None,
            forget_past: true,
            untraced: true,
            ..self.options.clone()
        };
        let mut scenario = self.scenario(&baseline);
        edit(&mut scenario, &mut options);

        let run = Simulation::explored(&scenario, &Prepared::new(&scenario), &options, explorer);
        run.expect("the scenario has been played")
    }

    /// Returns the run without faults at its end.
    pub(crate) fn ended_baseline(&self) -> Simulation {
        let baseline = Case::without_faults(self.user_scenario.seed);
        let mut run = self.start_baseline(baseline.seed, None, |_, _| {});
        self.finish(&mut run, &baseline);
        run
    }

    /// Runs a case on a simulation from `fork`, which must be just before the first fault. Clients
    /// that the faults should not affect are stopped. If their services change after all, the case
    /// is repeated with all clients.
    pub(crate) fn finish_fork(
        &self,
        case: &Case,
        fork: &dyn Fn() -> Simulation,
    ) -> (Simulation, End) {
        let mut run = fork();
        let stopped = self.clients.stop_unaffected(&mut run, case);
        let mut end = self.finish(&mut run, case);
        if stopped.has_missed_change(&run) {
            run = fork();
            end = self.finish(&mut run, case);
        }
        (run, end)
    }

    /// Injects the faults of a case and runs to the end. `run` must not be past the first fault.
    pub(crate) fn finish(&self, run: &mut Simulation, case: &Case) -> End {
        let mut steps: Vec<Step> = case.faults.iter().flat_map(TimedFault::steps).collect();
        steps.order_by_key(|step| step.at);

        // A reboot may get only one run, which should be the one that can end a server for good.
        if let Some(explorer) = run.explorer() {
            explorer.leaves_containers_first = case.has(Kind::Reboot);
        }

        let until = self.until(case);
        run.add_steps(steps, until);

        // A bad release starts a restart loop of its own, and has a fixed end instead.
        if let Some(restart_loops) = &self.restart_loops
            && !case.has(Kind::BadRelease)
        {
            let mut requirements = self.requirements.iter();
            let needs_later_rounds =
                requirements.any(MonitoredRequirement::may_break_in_later_round);
            return restart_loops.end(run, RECOVERY_NS, !needs_later_rounds);
        }

        // Stopped clients queue no events, so advance to the time at which their traffic would have
        // ended.
        if until.is_none() && run.swarm().traffic.has_resting_clients() {
            run.run_until(run.swarm().traffic.ends_at().max(run.moment().time));
        }
        run.run_to_end()
    }
}

fn moments_of(faults: &[TimedFault]) -> Vec<SimTime> {
    let together = faults.chunk_by(|a, b| a.at_ns == b.at_ns);
    together.map(|it| it[0].at_ns).collect()
}

/// The requirements that the run of a case violates.
pub(crate) fn violations(check: &Check, case: &Case, run: &Simulation) -> Violations {
    let slow_nodes = SlowNodes::of(run, &case.faults);
    let mut violations = Vec::new();
    for (number, monitored) in check.requirements.iter().enumerate() {
        let requirement = &monitored.requirement;
        if !monitored.counts_case(case) || slow_nodes.exempt(requirement) {
            continue;
        }

        if let Some(limit) = run.excess() {
            // A run that was stopped at its budget has shown nothing, so it counts as violating
            // every requirement that applies.
            violations.push((number, Cost::new(0, limit, None)));
        } else if let Some(cost) = monitored.cost(number, run)
            && !network_waits::exempts_requirement(requirement, run)
            && !refused_steps::exempts_requirement(requirement, case, run)
            && !exempts_release(monitored, &check.requirements, run)
            && !releases::is_superseded(monitored, case)
        {
            violations.push((number, cost));
        }
    }
    violations
}
