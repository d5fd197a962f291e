//! Runs a check as a [`Batch`], whose numbered runs can be stored, resumed and split into shards.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::cases::CaseList;
use super::check::{CaseDraws, CaseResult, Check, Search, Violations};
use super::player::{CaseProgress, CheckPlayer};
use super::random_runs::{BLOCK_RUN_COUNT, RandomBlock};
use crate::base::collections::BTreeSet;
use crate::base::diagnostic::Diagnostics;
use crate::run::mask::ValueMask;
use crate::run::report::finding::SwarmFinding;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Budget;
use crate::state::message::Message;
use crate::tools::batch::{
    Batch, BatchIds, BatchInput, Header, Invalid, RunOrigin, from_line, is_of_other_list, to_line,
};
use crate::tools::check::requirements::fault::Case;
use crate::tools::check::requirements::requirement::{Cost, Requirement};
use crate::tools::check::rounds::GoOn;

/// The runs of a check, by seed and then by the time of their first fault. If a failure has many
/// random runs, most of them follow in blocks after these cases. The appended cases come last.
#[derive(Clone, Debug)]
pub struct CaseBatch {
    ids: BatchIds,
    check: Check,
    runs: Vec<CaseBatchRun>,
    /// The number of runs before the appended cases.
    base_run_count: usize,
    /// The number of runs before the appended cases in the file to resume.
    stored_run_count: Option<usize>,
    /// The mask that hides sensitive values. Stored records may be masked, so comparisons have to
    /// allow for it.
    mask: ValueMask,
}

/// What one record of a [`CaseBatch`] is about.
#[derive(Clone, Debug)]
enum CaseBatchRun {
    /// The case with this index.
    Case(usize),
    Block(RandomBlock),
}

/// The results of a [`CaseBatch`], with each block added to its case.
pub(crate) struct PlayedCases {
    pub(crate) check: Check,
    /// The result of each case of `check`; none if it was not played.
    pub(crate) results: Vec<Option<CaseResult>>,
    /// The number of random runs in the blocks that were not played.
    pub(crate) missing_random_count: usize,
}

#[derive(Serialize)]
struct CheckRecord<'c> {
    #[serde(flatten)]
    header: Header,
    /// The ID of the batch, computed without the version of swarmlab.
    job: &'c str,
    /// The number of runs before the reboots and releases, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    base_run_count: Option<usize>,
    #[serde(flatten)]
    case: &'c Case,
    broken: Vec<StoredViolation<&'c Requirement, &'c Message>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    broken_by_fewer: Vec<StoredViolation<&'c Requirement, &'c Message>>,
    findings: &'c Option<Vec<SwarmFinding>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    draws: &'c Option<CaseDraws>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    uncounted: &'c BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    awaited_repair: &'c BTreeSet<usize>,
}

/// The fields that are read from a stored record. Another version may derive different cases and
/// requirements from a scenario, so both are compared with the current ones.
#[derive(Deserialize)]
struct StoredCheckRun {
    batch: String,
    run: usize,
    faults: Value,
    broken: Vec<StoredViolation<Value, Message>>,
    #[serde(default)]
    broken_by_fewer: Vec<StoredViolation<Value, Message>>,
    /// The findings of the run. Records from versions before 0.3 have none.
    findings: Option<Vec<SwarmFinding>>,
    draws: Option<CaseDraws>,
    #[serde(default)]
    uncounted: BTreeSet<String>,
    #[serde(default)]
    awaited_repair: BTreeSet<usize>,
}

/// A violated requirement in a record. It is generic so that writing can borrow the fields that
/// reading has to own.
#[derive(Serialize, Deserialize)]
struct StoredViolation<R, M> {
    /// The index in the findings' `promises`.
    index: usize,
    #[serde(rename = "promise")]
    requirement: R,
    size: u64,
    message: M,
    remedy: Option<M>,
}

/// Returns what the IDs of a batch hash of its search. Stored batches have to keep their IDs, so
/// that leaves out the default of random runs, and the kinds that only add runs at the end.
fn id_parameters(search: &Search) -> Value {
    let mut search = search.clone();
    search.kinds.retain(|kind| !kind.is_appended());
    match search.random_run_count {
        None => json!({ "check": search }),
        Some(count) => json!({ "check": search, "random_runs": count }),
    }
}

impl CaseBatch {
    /// Lists the runs, each of which gets `budget`. `scenario` is the parsed `input`. To resume a
    /// batch, pass its first record as `first_record`, because earlier versions listed different
    /// runs. Otherwise pass an empty string.
    pub fn prepare(
        input: &BatchInput,
        scenario: &ParsedScenario,
        search: &Search,
        first_record: &str,
        budget: Budget,
    ) -> Result<Self, Diagnostics> {
        let mut batch = Self::begin(input, scenario, search, first_record, budget)?;
        batch.list(&|_, _| true);
        Ok(batch)
    }

    /// Like [`Self::prepare`], but plays no case, so that a caller with threads can play each
    /// [`level`](Self::level) itself.
    pub fn begin(
        input: &BatchInput,
        scenario: &ParsedScenario,
        search: &Search,
        first_record: &str,
        budget: Budget,
    ) -> Result<Self, Diagnostics> {
        let list = CaseList::continuing(first_record);
        let options = input.run_options(budget);
        let check = Check::begin(scenario, &options, search, list)?;

        let mask = scenario.mask_of_records();
        let mut batch = Self::of(input.ids(&id_parameters(search)), mask, check);
        batch.number_runs_like(first_record);
        Ok(batch)
    }

    pub(crate) fn of(ids: BatchIds, mask: ValueMask, check: Check) -> Self {
        let mut batch = Self {
            ids,
            check,
            runs: Vec::new(),
            base_run_count: 0,
            stored_run_count: None,
            mask,
        };
        batch.number_runs();
        batch
    }

    /// Divides the random runs among the records as the file does that begins with `first_record`.
    pub fn number_runs_like(&mut self, first_record: &str) {
        let origin = from_line::<RunOrigin>(first_record).ok();
        self.stored_run_count = origin.map(|it| it.base_run_count());
        self.number_runs();
    }

    fn number_runs(&mut self) {
        let cases = &self.check.cases;
        let order = self.check.play_order();
        let (others, appended) =
            order.split_at(order.partition_point(|&it| !cases[it].is_appended()));
        self.runs = others.iter().copied().map(CaseBatchRun::Case).collect();

        // Version 0.5 stored all random runs of a case in its record. Such a file goes on that way.
        let has_only_cases = self.stored_run_count == Some(others.len());
        if !has_only_cases && let Some(draws) = &self.check.draws {
            let blocks = draws.random.blocks(cases);
            self.runs
                .extend(blocks.into_iter().map(CaseBatchRun::Block));
        }

        self.base_run_count = self.runs.len();
        self.runs
            .extend(appended.iter().copied().map(CaseBatchRun::Case));
    }

    fn has_blocks(&self) -> bool {
        let last = self.runs[..self.base_run_count].last();
        matches!(last, Some(CaseBatchRun::Block(_)))
    }

    /// Returns the case that run `number` plays, or to which its block belongs.
    pub(crate) fn case(&self, number: usize) -> &Case {
        match &self.runs[number] {
            CaseBatchRun::Case(index) => &self.check.cases[*index],
            CaseBatchRun::Block(block) => &self.check.cases[block.case],
        }
    }

    /// Returns the numbers of the turns that must be played before the runs are listed. In a turn,
    /// one case tries further choices. Only a check that may be able to try every choice has turns.
    /// None once all runs are listed.
    pub fn level(&self) -> Option<Range<usize>> {
        self.check.turns()
    }

    /// Simulates one turn of the current [`level`](Self::level).
    pub fn play_level(&self, player: &mut CheckPlayer, number: usize) -> CaseProgress {
        self.check.play_turn(player, number)
    }

    /// Takes the results of the current level in order, and lists the next one. Missing results end
    /// the listing.
    pub fn add_level(&mut self, played: Vec<CaseProgress>) {
        self.check.add_turns(played);
        self.number_runs();
    }

    /// Plays every [`level`](Self::level) in this thread, until `should_continue` returns false.
    pub fn list(&mut self, should_continue: GoOn<'_>) {
        self.check.list(should_continue);
        self.number_runs();
    }

    /// Returns the prepared check whose cases this batch runs.
    pub const fn check(&self) -> &Check {
        &self.check
    }

    /// Returns the index of each requirement that run `number` violates, with a line that names the
    /// violation and the faults.
    pub fn news(
        &self,
        number: usize,
        result: &CaseResult,
    ) -> impl Iterator<Item = (usize, String)> {
        result.broken.iter().map(move |&(index, _)| {
            let faults = self.case(number).faults.iter();
            let faults: Vec<String> = faults.map(|it| it.mishap.to_string()).collect();
            let faults = if faults.is_empty() {
                "without any failure".to_owned()
            } else {
                faults.join(", ")
            };
            let violation = self.check.requirements[index].requirement.violation();
            (index, format!("{violation} ({faults})"))
        })
    }

    /// Puts the results of the first runs into the order of the cases.
    pub(crate) fn by_case(&self, played: &[CaseResult]) -> PlayedCases {
        let mut check = self.check.clone();
        let mut results = vec![None; check.cases.len()];
        for (run, run_result) in self.runs.iter().zip(played) {
            let block = match run {
                CaseBatchRun::Case(index) => {
                    results[*index] = Some(run_result.clone());
                    continue;
                }
                CaseBatchRun::Block(block) => block,
            };

            let result = results[block.case].as_mut().expect("cases precede blocks");
            let has_worse_finding = result.add_block(run_result);
            if has_worse_finding && let Some(draws) = &mut check.draws {
                draws
                    .random
                    .note_worse_finding(&check.cases[block.case], block);
            }
        }

        let missing_blocks = self
            .runs
            .iter()
            .skip(played.len())
            .filter_map(|run| match run {
                CaseBatchRun::Case(_) => None,
                CaseBatchRun::Block(block) => Some(block),
            });
        PlayedCases {
            check,
            results,
            missing_random_count: missing_blocks.map(|it| it.numbers.len()).sum(),
        }
    }

    fn stored<'c>(
        &'c self,
        broken: &'c Violations,
    ) -> Vec<StoredViolation<&'c Requirement, &'c Message>> {
        let violations = broken.iter().map(|(index, cost)| StoredViolation {
            index: *index,
            requirement: &self.check.requirements[*index].requirement,
            size: cost.size,
            message: &cost.message,
            remedy: cost.remedy.as_ref(),
        });
        violations.collect()
    }

    fn restored(&self, broken: Vec<StoredViolation<Value, Message>>) -> Result<Violations, String> {
        let mut violations = Vec::new();
        for stored in broken {
            // Search upwards from the stored index. Earlier versions had fewer requirements, so it
            // may be too low.
            let index = (stored.index..self.check.requirements.len())
                .find(|&index| {
                    let requirement = json!(self.check.requirements[index].requirement);
                    self.mask.matches(&requirement, &stored.requirement)
                })
                .ok_or_else(|| format!("there is no requirement {}", stored.index))?;
            violations.push((index, Cost::new(stored.size, stored.message, stored.remedy)));
        }
        Ok(violations)
    }
}

impl Batch for CaseBatch {
    type Player = CheckPlayer;
    type Summary = CaseResult;

    fn id(&self) -> &str {
        &self.ids.batch
    }

    fn job_id(&self) -> &str {
        &self.ids.job
    }

    fn supersedes(&self, record: &str) -> bool {
        self.check.list == CaseList::Current && is_of_other_list(self, record)
    }

    fn run_count(&self) -> usize {
        self.runs.len()
    }

    fn base_run_count(&self) -> usize {
        self.base_run_count
    }

    fn play(
        &self,
        player: &mut CheckPlayer,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<CaseResult, Invalid> {
        let case = self.case(number);
        let result = match &self.runs[number] {
            CaseBatchRun::Block(block) => player.observe_block(&self.check, block),
            CaseBatchRun::Case(_) if self.has_blocks() => {
                player.observe_up_to(&self.check, case, BLOCK_RUN_COUNT)
            }
            CaseBatchRun::Case(_) => player.observe(&self.check, case),
        };

        if let Some(records) = records {
            let has_appended = self.base_run_count < self.run_count();
            records.push_str(&to_line(&CheckRecord {
                header: Header::of(self, number),
                job: self.job_id(),
                base_run_count: has_appended.then_some(self.base_run_count),
                case,
                broken: self.stored(&result.broken),
                broken_by_fewer: self.stored(&result.broken_by_fewer),
                findings: &result.findings,
                draws: &result.draws,
                uncounted: &result.uncounted,
                awaited_repair: &result.awaited_repair,
            }));
        }
        Ok(result)
    }

    fn read(&self, record: &str) -> Result<CaseResult, String> {
        let StoredCheckRun {
            run,
            faults,
            broken,
            broken_by_fewer,
            findings,
            mut draws,
            uncounted,
            awaited_repair,
            batch,
        } = from_line(record)?;

        if let Some(draws) = &mut draws {
            // A record from another version cannot count as having tried every choice, because that
            // version may have tried other ties and timings.
            draws.is_whole &= batch == self.id();
        }
        if run >= self.run_count() || json!(self.case(run).faults) != faults {
            return Err(format!(
                "run {run} has other faults in this check: start a new file"
            ));
        }

        Ok(CaseResult {
            broken: self.restored(broken)?,
            broken_by_fewer: self.restored(broken_by_fewer)?,
            findings,
            draws,
            uncounted,
            awaited_repair,
        })
    }
}
