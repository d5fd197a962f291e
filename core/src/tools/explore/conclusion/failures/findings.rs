//! The result of `check`: for each requirement the failures that violate it, the worst first.

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::fmt;

use serde::Serialize;

use super::document::document;
use super::odds::{FailureSetIndex, FailureSetOrigin, WayOdds};
use super::remedy::CheckRemedy;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::units::Duration;
use crate::run::report::document::text;
use crate::run::report::finding::{FindingKind, SwarmFinding};
use crate::run::report::problems::Problem;
use crate::run::report::verdict::{AssumptionKind, CertaintyKind, Verdict};
use crate::state::message::{AnyOf, Message, check as message, finding, joined};
use crate::state::model::NodeRole;
use crate::tools::explore::conclusion::chains::{self, FindingOrigin};
use crate::tools::explore::conclusion::report::Extent;
use crate::tools::explore::failures::batch::CaseBatch;
use crate::tools::explore::failures::check::{CaseResult, Check, Violations};
use crate::tools::explore::failures::coverage::DrawTally;
use crate::tools::explore::failures::player::CheckPlayer;
use crate::tools::explore::failures::runner::CaseRunner;
use crate::tools::explore::requirements::coverage::{self, SearchEvidence};
use crate::tools::explore::requirements::fault::{Case, Kind, Mishap, Target};
use crate::tools::explore::requirements::rating;
use crate::tools::explore::requirements::requirement::{Cost, Requirement, why_no_requirement};

/// The version of the JSON format of [`Findings`].
pub const SCHEMA_VERSION: u32 = 1;
/// The width of the findings as text.
const TEXT_WIDTH: usize = 100;
/// The caveat that a report adds if a search cuts the power of a zone. In reality the nodes come
/// back one by one, and the first may get all waiting tasks.
pub(crate) const ZONE_BOUND: &str = " The nodes of a zone fail and come back at the same moment.";

/// The result of a search.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Findings {
    /// The version of this format.
    pub schema_version: u32,
    /// The number of runs without faults, with one fault, with two, and so on.
    pub runs: Vec<usize>,
    /// The number of runs that were not simulated because the search was interrupted.
    pub missing: usize,
    /// The number of possible runs with one fault, including those that were not simulated.
    pub single_count: usize,
    /// How long each fault lasted.
    pub lasting_ns: u64,
    /// Problems of the scenario without any fault: commands that fail, services that lack tasks.
    pub problems: Vec<Problem>,
    /// All requirements in order, with the faults that violate them.
    pub promises: Vec<Finding>,
    /// For each requirement, whether the directed runs have tried every choice or a sample, or
    /// whether it is undecided; none if violated.
    pub certainties: Vec<Option<CertaintyKind>>,
    /// How often the worst failures have their effect, where that depends on chance.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub odds: Vec<WayOdds>,
    /// The changes that were tested against the worst findings: see [`Self::try_remedies`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remedies: Vec<CheckRemedy>,
    /// Whether the check passes, with its findings and assumptions.
    pub verdict: Verdict,
    /// The search that was made.
    #[serde(skip)]
    pub(crate) check: Check,
    #[serde(skip)]
    pub(crate) origins: Vec<FindingOrigin>,
    #[serde(skip)]
    pub(crate) failure_set_origins: FlatMap<FailureSetIndex, FailureSetOrigin>,
}

/// A requirement and the faults that violate it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Finding {
    /// The requirement.
    pub promise: Requirement,
    /// The number of runs that violated the requirement.
    pub broken: usize,
    /// The faults that violated the requirement: single faults first, then by effect, the worst
    /// first.
    pub ways: Vec<Way>,
    /// Whether any run has tested the requirement. An untested requirement does not count as
    /// holding.
    pub is_tested: bool,
}

/// One set of faults that violates a requirement, summarized over all moments at which it was
/// injected.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Way {
    /// The faults; empty if the requirement is violated without any.
    pub mishaps: Vec<Mishap>,
    /// The number of runs with these faults that violated the requirement.
    pub broken: usize,
    /// The number of runs with these faults.
    pub of: usize,
    /// The worst effect.
    pub cost: Cost,
    /// The run with the worst effect.
    pub worst: Case,
}

/// Returns the worst finding of each kind and subject over all runs, with the failures that led to
/// it.
fn worst_findings(check: &Check, verdicts: &[CaseResult]) -> Vec<FindingOrigin> {
    let runs: Vec<_> = verdicts
        .iter()
        .map(|it| it.findings.as_deref().unwrap_or_default())
        .collect();
    let rank = |run: usize, finding: &SwarmFinding| {
        let is_meant = |it: usize| {
            let monitored = check.requirements.get(it);
            monitored.is_some_and(|it| it.requirement.is_about(finding))
        };
        let case = &check.cases[run];
        (
            case.faults.len(),
            CaseRarity::of(check, case, &verdicts[run], &is_meant),
        )
    };
    FindingOrigin::worst_of(&runs, &rank, &|run, observed| {
        let faults = check.cases[run].faults.iter().map(|it| it.mishap.message());
        match joined(faults, message::failures) {
            Some(faults) => finding::after(observed, faults),
            None => observed,
        }
    })
}

/// How unlikely a case is, compared with an equally bad one. The fields are in order of weight.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct CaseRarity {
    /// Whether the case may break the requirement only under some ties and timings.
    is_by_chance: bool,
    /// Whether a manager fails. Its harm often depends on the election, or on a worker that is slow
    /// to reconnect.
    is_of_manager: bool,
    /// Whether the failure strikes before the swarm has settled.
    is_early: bool,
}

impl CaseRarity {
    /// Rates how unlikely a [`Case`] is to break the requirements whose indexes `is_meant` accepts.
    /// If the check does not vary ties and timing, all cases get the same rating.
    fn of(
        check: &Check,
        case: &Case,
        result: &CaseResult,
        is_meant: &dyn Fn(usize) -> bool,
    ) -> Self {
        let is_manager = |name: &str| {
            let mut nodes = check.scenario.nodes.iter();
            nodes.any(|it| it.name == name && it.role == NodeRole::Manager)
        };
        result
            .draws
            .as_ref()
            .map_or_else(Self::default, |draws| Self {
                is_by_chance: draws.count == 1 && !draws.is_whole
                    || draws.by_chance.iter().any(|&it| is_meant(it)),
                is_of_manager: case.faults.iter().any(|it| is_manager(&it.mishap.subject)),
                is_early: case.faults.first().map(|it| it.at_ns) != check.idle_at(),
            })
    }
}

/// How many runs have no fault, how many have one, and so on.
fn runs_by_fault_count(check: &Check) -> Vec<usize> {
    let mut runs = Vec::new();
    for case in &check.cases {
        runs.resize(runs.len().max(case.faults.len() + 1), 0);
        runs[case.faults.len()] += 1;
    }
    runs
}

/// Returns each requirement with the sets of faults that violated it, and where the worst run of
/// each set comes from.
fn by_requirement(
    check: &Check,
    verdicts: &[CaseResult],
) -> (Vec<Finding>, FlatMap<FailureSetIndex, FailureSetOrigin>) {
    let mut broken: Vec<FlatMap<Vec<&Mishap>, ViolationTally>> = Vec::new();
    broken.resize_with(check.requirements.len(), FlatMap::new);
    for (number, (case, verdict)) in check.cases.iter().zip(verdicts).enumerate() {
        for (requirement, cost) in &verdict.broken {
            let ways = broken[*requirement].entry(failures(case));
            let rarity = CaseRarity::of(check, case, verdict, &|it| it == *requirement);
            let way = ways.or_insert_with(|| ViolationTally {
                count: 0,
                cost: cost.clone(),
                worst: number,
                rarity,
            });
            way.count += 1;
            if (cost.size, Reverse(rarity)) > (way.cost.size, Reverse(way.rarity)) {
                (way.cost, way.worst, way.rarity) = (cost.clone(), number, rarity);
            }
        }
    }
    let mut tried: FlatMap<Vec<&Mishap>, Vec<&Case>> = FlatMap::new();
    for case in &check.cases {
        tried.entry(failures(case)).or_default().push(case);
    }
    let untested: Vec<&Requirement> = check.untested().collect();
    let (mut findings, mut origins) = (Vec::new(), FlatMap::new());
    for (index, (monitored, ways)) in check.requirements.iter().zip(broken).enumerate() {
        let mut ways: Vec<_> = ways.into_iter().collect();
        ways.order_by_key(|(failures, way)| (failures.len(), Reverse(way.cost.size)));
        let ways = ways
            .into_iter()
            .enumerate()
            .map(|(number, (failures, way))| {
                let origin = FailureSetOrigin::of(check, way.worst, &verdicts[way.worst], index);
                let cases = tried.get(&failures).into_iter().flatten();
                let way = Way {
                    broken: way.count,
                    // A random run can be later than its case, and so count for a requirement that
                    // does not apply to that.
                    of: cases
                        .filter(|it| monitored.is_about(it))
                        .count()
                        .max(way.count),
                    cost: way.cost,
                    worst: origin.start.case(),
                    mishaps: failures.into_iter().cloned().collect(),
                };
                origins.insert((index, number), origin);
                way
            });
        let ways: Vec<Way> = ways.collect();
        findings.push(Finding {
            promise: monitored.requirement.clone(),
            is_tested: !ways.is_empty() || !untested.contains(&&monitored.requirement),
            broken: ways.iter().map(|way| way.broken).sum(),
            ways,
        });
    }
    (findings, origins)
}

impl Check {
    /// Runs the whole search, one case after the other.
    pub fn run(self) -> Findings {
        let results = self.play_all();
        self.conclude(results)
    }

    /// Builds the findings from the violations of each [`Case`], given in the order of
    /// [`Self::cases`]. [`Self::conclude`] also reports problems that violate no requirement.
    pub fn findings(self, verdicts: Vec<Violations>) -> Findings {
        self.findings_of_played(verdicts.into_iter().map(Some).collect())
    }

    /// Like [`Self::findings`], but a case without a result counts as missing.
    pub fn findings_of_played(self, verdicts: Vec<Option<Violations>>) -> Findings {
        self.conclude(
            verdicts
                .into_iter()
                .map(|it| it.map(CaseResult::from))
                .collect(),
        )
    }

    /// Returns the findings for the results, which are in the order of [`Self::cases`]. A `None`
    /// counts as a missing run.
    pub fn conclude(self, verdicts: Vec<Option<CaseResult>>) -> Findings {
        let mut findings = self.findings_without_odds(verdicts, 0);
        findings.measure_odds(Extent::FULL);
        findings
    }

    pub(crate) fn findings_without_odds(
        mut self,
        verdicts: Vec<Option<CaseResult>>,
        missing_random_count: usize,
    ) -> Findings {
        let total = self.cases.len();
        let cases = std::mem::take(&mut self.cases).into_iter().zip(verdicts);
        let played = cases.filter_map(|(case, verdict)| Some((case, verdict?)));
        let (cases, mut verdicts): (_, Vec<CaseResult>) = played.unzip();
        let broken = verdicts.iter().flat_map(|it| &it.broken);
        let broken: FlatSet<usize> = broken.map(|it| it.0).collect();
        for verdict in &mut verdicts {
            let others = std::mem::take(&mut verdict.broken_by_fewer).into_iter();
            verdict
                .broken
                .extend(others.filter(|it| !broken.contains(&it.0)));
        }
        self.cases = cases;
        let missing = total - self.cases.len() + missing_random_count;
        Findings::new(self, &verdicts, missing)
    }
}

impl CaseBatch {
    /// Returns the findings so far. `verdicts` holds the results in the order of the batch's runs,
    /// and may stop early. The check cannot pass while results are missing.
    #[expect(clippy::needless_pass_by_value, reason = "the signature is released")]
    pub fn findings(&self, verdicts: Vec<CaseResult>) -> Findings {
        let mut findings = self.findings_without_odds(&verdicts);
        findings.measure_odds(Extent::FULL);
        findings
    }

    pub(crate) fn findings_without_odds(&self, results: &[CaseResult]) -> Findings {
        let played = self.by_case(results);
        played
            .check
            .findings_without_odds(played.results, played.missing_random_count)
    }
}

impl Findings {
    pub(crate) fn new(check: Check, verdicts: &[CaseResult], missing: usize) -> Self {
        let worst = worst_findings(&check, verdicts);
        let unobserved = verdicts.iter().filter(|it| it.findings.is_none()).count();
        let mut tally = DrawTally::default();
        for verdict in verdicts {
            tally.add(verdict);
        }
        let certainty = check.certainty(tally);
        let has_bystander = verdicts
            .iter()
            .flat_map(|it| &it.draws)
            .any(|it| it.has_bystander);
        let (requirements, failure_set_origins) = by_requirement(&check, verdicts);
        let mut verdict = check.baseline_verdict.clone();
        let violated =
            check
                .requirements
                .iter()
                .zip(&requirements)
                .filter_map(|(monitored, it)| {
                    let costs = it.ways.iter().map(|way| &way.cost);
                    Some((monitored, costs.max_by_key(|cost| cost.size)?.clone()))
                });
        let violated: Vec<_> = violated.collect();
        let baseline = check.baseline_findings.as_deref();
        let reported: Vec<_> = worst.iter().map(|it| &it.reported).collect();
        let rated = rating::rated(baseline.unwrap_or_default(), &reported, &violated);
        check.judge(&mut verdict, rated);
        rating::note_unobserved(&mut verdict, baseline.map_or(0, |_| unobserved));
        // An expectation that fails without any fault is already reported as a violated
        // requirement.
        let is_reported = |problem: &Problem| {
            requirements.iter().any(|it| {
                matches!((&it.promise, problem),
                    (Requirement::Expected { line, .. }, Problem::Expectation(failed))
                    if *line == failed.line)
                    && it.ways.iter().any(|way| way.mishaps.is_empty())
            })
        };
        let problems = check.problems.iter().filter(|it| !is_reported(it));
        let problems = problems.cloned().collect();
        let all = check.requirements.iter().zip(&requirements);
        for (monitored, _) in all.filter(|it| !it.1.is_tested) {
            check.note_untested(&mut verdict, monitored, missing > 0);
        }
        if requirements.is_empty() {
            let why = why_no_requirement(check.search.only_expected);
            verdict
                .cut_short
                .push(format!("there is no requirement to check, because {why}"));
        }
        let runs = runs_by_fault_count(&check);
        if let Some(tried) = runs
            .get(1)
            .filter(|&&tried| tried < check.single_count && missing == 0)
        {
            verdict.cut_short.push(format!(
                "only {tried} of {} single failures were tried, so raise `--runs` to try more",
                check.single_count
            ));
        }
        if has_bystander {
            verdict.assume_in_general(AssumptionKind::Straggler);
        }
        if missing > 0 {
            verdict.abort(format!(
                "the search was interrupted with {missing} runs left"
            ));
        }
        let evidence = requirements
            .iter()
            .enumerate()
            .map(|(index, it)| match it.broken {
                0 if it.is_tested && missing == 0 => check.evidence(index, verdicts),
                0 => SearchEvidence::Undecided,
                _ => SearchEvidence::Broken,
            });
        let evidence: Vec<SearchEvidence> = evidence.collect();
        coverage::assign_certainty(
            &mut verdict,
            certainty,
            requirements.iter().map(|it| &it.promise).zip(&evidence),
        );
        Self {
            certainties: evidence.iter().map(SearchEvidence::certainty).collect(),
            failure_set_origins,
            odds: Vec::new(),
            remedies: Vec::new(),
            verdict,
            schema_version: SCHEMA_VERSION,
            promises: requirements,
            problems,
            runs,
            missing,
            single_count: check.single_count,
            lasting_ns: check.lasting_ns,
            origins: worst,
            check,
        }
    }

    /// Plays the runs with the worst findings again, and gives those findings their chains of
    /// causes.
    pub fn explain(&mut self) {
        let check = &self.check;
        let mut runner = CaseRunner::new(check, CheckPlayer::traced(), None);
        chains::explain(&mut self.verdict, &self.origins, &mut runner);
        // Also explain the requests that fail without any injected failure. The runs repeated above
        // cover only the findings that failures add.
        let (baseline, ended) = (check.baseline_findings.iter().flatten(), OnceCell::new());
        for own in baseline.filter(|it| it.kind == FindingKind::Requests) {
            let mut findings = self.verdict.findings.iter_mut();
            if let Some(finding) = findings.find(|it| it.message == own.message) {
                chains::note_failed_requests(finding, ended.get_or_init(|| check.ended_baseline()));
            }
        }
    }

    /// Whether every run was simulated and met every requirement, and the scenario itself has no
    /// problems. A command that the cluster refuses is not a problem of the scenario.
    pub fn hold(&self) -> bool {
        self.verdict.passes
    }

    /// Says which failures were tried, so that a passing report states what it covers.
    pub(crate) fn bounds(&self) -> String {
        let failures = self.check.cases.iter().flat_map(|it| &it.faults);
        let kinds: FlatSet<Kind> = failures.map(|it| it.mishap.kind).collect();
        let has_zone = kinds.iter().any(|it| it.target() == Target::Zone);
        let kinds: Vec<&str> = kinds.iter().map(|it| it.as_str()).collect();
        let count = match self.runs.len() {
            0 | 1 => return "No failure was tried.".to_owned(),
            2 => "one failure".to_owned(),
            length => format!("up to {} failures", length - 1),
        };
        format!(
            "Each run had {count} ({}), repaired after {}.{}",
            kinds.join(", "),
            Duration(self.lasting_ns),
            if has_zone { ZONE_BOUND } else { "" }
        )
    }

    /// The line of the scenario that a requirement is about, if there is one.
    pub(crate) fn line_of(&self, requirement: &Requirement) -> Option<u32> {
        self.check.line_of(requirement)
    }

    /// If the requirement at this index is an expectation that duplicates a built-in requirement,
    /// returns the built-in one's index.
    pub(crate) fn repeated_by(&self, requirement: usize) -> Option<usize> {
        let all = &self.check.requirements;
        let is_own = matches!(all[requirement].requirement, Requirement::Expected { .. });
        is_own.then(|| all.iter().position(|other| all[requirement].repeats(other)))?
    }

    /// The title of the scenario.
    pub(crate) fn title(&self) -> Option<&str> {
        self.check.title()
    }

    /// A sentence about the runs that were made.
    pub fn tried(&self) -> Message {
        let counts = || self.runs.iter().map(|&count| count as u64);
        let single = counts().nth(1).unwrap_or_default();
        let several: u64 = counts().skip(2).sum();
        if single == 0 {
            return message::runs_without_failure(counts().sum());
        }
        let mut tried = message::runs(counts().sum(), single, Duration(self.lasting_ns));
        let possible = self.single_count as u64;
        if single < possible {
            tried = message::sampled(tried, possible);
        }
        if several > 0 {
            tried = message::with_several(tried, several);
        }
        tried
    }
}

/// How often some failures violated a requirement, and the index of the worst case.
struct ViolationTally {
    count: usize,
    cost: Cost,
    worst: usize,
    rarity: CaseRarity,
}

fn failures(case: &Case) -> Vec<&Mishap> {
    case.faults.iter().map(|one| &one.mishap).collect()
}

impl fmt::Display for Findings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let document = document(self, "", Extent::SHORT);
        f.write_str(&text(&document.with_headline_first(), TEXT_WIDTH))
    }
}

/// A row of the report. It merges the faults that violate a requirement and differ only in their
/// node or task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Row"))]
pub struct FindingRow {
    /// What fails: `worker1 or worker2 loses power`.
    pub what: String,
    /// The number of runs that violated the requirement.
    pub broken: usize,
    /// The number of runs with these faults.
    pub of: usize,
    /// The worst effect.
    pub cost: String,
    /// What failed in the worst case, and when.
    pub when: String,
    /// `what`, `cost` and `when` as data.
    pub messages: RowMessages,
    /// The index of the row's worst set of faults among the requirement's `ways`.
    pub way: usize,
}

/// The texts of a row as data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RowMessages {
    /// What fails.
    pub what: Message,
    /// The worst effect.
    pub cost: Message,
    /// What failed in the worst case, and when.
    pub when: Message,
}

impl Finding {
    /// What helps, if known.
    pub fn remedy(&self) -> Option<Message> {
        let mut of_ways = self.ways.iter().filter_map(|way| way.cost.remedy.clone());
        match self.promise {
            // Use only the advice from the runs. It depends on how the service or client is
            // configured, so general advice would not fit.
            Requirement::Served { .. } | Requirement::Answered { .. } => of_ways.next(),
            _ => self.promise.remedy().or_else(|| of_ways.next()),
        }
    }

    /// The faults that violate the requirement, the worst first.
    pub fn rows(&self) -> Vec<FindingRow> {
        let mut groups: Vec<Vec<usize>> = Vec::new();
        for (number, way) in self.ways.iter().enumerate() {
            let is_alike = |group: &&mut Vec<usize>| {
                let (a, b) = (&way.mishaps[..], &self.ways[group[0]].mishaps[..]);
                matches!((a, b), ([a], [b]) if a.kind == b.kind)
            };
            // Look only at the first groups. Only single faults are merged, and they come right
            // after the run without faults.
            match groups.iter_mut().take(1 + Kind::ALL.len()).find(is_alike) {
                Some(group) => group.push(number),
                None => groups.push(vec![number]),
            }
        }
        let row = |group: Vec<usize>| {
            let ways: Vec<&Way> = group.iter().map(|&number| &self.ways[number]).collect();
            let messages = RowMessages {
                what: what(&ways),
                cost: ways[0].cost.message.clone(),
                when: when(&ways[0].worst, ways.len() == 1),
            };
            FindingRow {
                what: messages.what.to_string(),
                broken: ways.iter().map(|way| way.broken).sum(),
                of: ways.iter().map(|way| way.of).sum(),
                cost: messages.cost.to_string(),
                when: messages.when.to_string(),
                messages,
                way: group[0],
            }
        };
        groups.into_iter().map(row).collect()
    }
}

/// Describes sets of faults that differ only in their target, as in
/// `worker1 or worker2 loses power`.
fn what(ways: &[&Way]) -> Message {
    if let [failure] = &ways[0].mishaps[..] {
        let subjects = ways.iter().flat_map(|way| &way.mishaps);
        let mut subjects: Vec<&str> = subjects.map(|one| &*one.subject).collect();
        subjects.order();
        return failure.kind.happens_to(AnyOf::names(&subjects));
    }
    let failures = ways[0].mishaps.iter().map(Mishap::message);
    joined(failures, message::failures).unwrap_or_else(message::nothing)
}

/// When the faults were injected: `at 44.000s`, `worker1 at 44.000s`. Without faults, the seed of
/// the run.
fn when(case: &Case, has_one_subject: bool) -> Message {
    let times = case.faults.iter().map(|fault| {
        let at = fault.at_ns.to_string();
        match case.faults.len() {
            1 if has_one_subject => message::at(&at),
            _ => message::subject_at(&fault.mishap.subject, &at),
        }
    });
    joined(times, message::failures).unwrap_or_else(|| message::seed(&case.seed.to_string()))
}
