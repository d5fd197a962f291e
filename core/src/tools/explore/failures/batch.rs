//! Runs a check as a [`Batch`], whose numbered runs can be stored, resumed and split into shards.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::cases::CaseList;
use super::check::{CaseDraws, CaseResult, Check, Search, Violations};
use super::player::{CaseProgress, CheckPlayer};
use super::random_runs::{BLOCK_RUN_COUNT, RandomBlock};
use super::reboots::RebootRule;
use crate::base::collections::BTreeSet;
use crate::base::diagnostic::Diagnostics;
use crate::run::mask::ValueMask;
use crate::run::report::finding::SwarmFinding;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Budget;
use crate::state::message::Message;
use crate::tools::batch::{
    Batch, BatchIds, BatchInput, Header, Invalid, from_line, is_of_other_list, to_line,
};
use crate::tools::explore::requirements::fault::Case;
use crate::tools::explore::requirements::requirement::{Cost, Requirement};
use crate::tools::explore::scheduler::GoOn;
use crate::tools::explore::scheduler::rounds::FINISH_FACTOR;

/// The runs of a check, by seed and then by the time of their first fault. If a failure has many
/// random runs, most of them follow in blocks after the last case.
#[derive(Clone, Debug)]
pub struct CaseBatch {
    ids: BatchIds,
    check: Check,
    /// The index of the case of each run before the blocks.
    order: Vec<usize>,
    blocks: Vec<RandomBlock>,
    /// The number of runs that the file to resume was written for.
    stored_run_count: Option<usize>,
    /// The mask that hides sensitive values. Stored records may be masked, so comparisons have to
    /// allow for it.
    mask: ValueMask,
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
        let mut batch = Self::begin(input, scenario, (search, None), first_record, budget)?;
        batch.list(&|_, _| true);
        Ok(batch)
    }

    /// Like [`Self::prepare`], but plays no case, so that a caller with threads can play each
    /// [`level`](Self::level) itself. `random_run_count` is as for
    /// [`Check::prepare_with_random_runs`].
    pub fn begin(
        input: &BatchInput,
        scenario: &ParsedScenario,
        (search, random_run_count): (&Search, Option<usize>),
        first_record: &str,
        budget: Budget,
    ) -> Result<Self, Diagnostics> {
        let list = CaseList::continuing(first_record);
        let options = input.run_options(budget);
        let check = Check::begin(scenario, &options, search, list, random_run_count)?;

        // The default is left out, so that stored batches keep their IDs.
        let parameters = match random_run_count {
            None => json!({ "check": search }),
            Some(count) => json!({ "check": search, "random_runs": count }),
        };
        let mask = scenario.mask_of_records();
        let mut batch = Self::of(input.ids(&parameters), mask, check);
        batch.number_runs_like(first_record);
        Ok(batch)
    }

    pub(crate) fn of(ids: BatchIds, mask: ValueMask, check: Check) -> Self {
        let mut batch = Self {
            ids,
            check,
            order: Vec::new(),
            blocks: Vec::new(),
            stored_run_count: None,
            mask,
        };
        batch.number_runs();
        batch
    }

    /// Divides the random runs among the records as the file does that begins with `first_record`.
    pub fn number_runs_like(&mut self, first_record: &str) {
        let header = from_line::<Header>(first_record).ok();
        self.stored_run_count = header.map(|it| it.run_count);
        self.number_runs();
    }

    fn number_runs(&mut self) {
        self.order = self.check.play_order();

        // Version 0.5 stored all random runs of a case in its record. Such a file goes on that way.
        let has_only_cases = self.stored_run_count == Some(self.order.len());
        self.blocks = match &self.check.draws {
            Some(draws) if !has_only_cases => draws.random.blocks(&self.check.cases),
            _ => Vec::new(),
        };
    }

    fn block(&self, number: usize) -> Option<&RandomBlock> {
        self.blocks.get(number.checked_sub(self.order.len())?)
    }

    /// Returns the case that run `number` plays, or to which its block belongs.
    fn case(&self, number: usize) -> &Case {
        match self.block(number) {
            Some(block) => &self.check.cases[block.case],
            None => &self.check.cases[self.order[number]],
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

    /// Lets the check exceed its limit if twenty times the runs are enough to try every choice.
    /// This is meant for users who have set no limit. It changes neither the cases nor the ID of
    /// the batch.
    pub fn allow_proof(&mut self) {
        let is_listed = self.level().is_none();
        let finish_count = self
            .check
            .search
            .run_count_max
            .saturating_mul(FINISH_FACTOR);
        self.check.lift_limit(finish_count);
        if is_listed {
            self.list(&|_, _| true);
        }
    }

    /// See [`Check::set_reboots`]. It changes neither the runs nor the ID of the batch.
    pub const fn set_reboots(&mut self, rule: RebootRule) {
        self.check.set_reboots(rule);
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
        let (of_cases, of_blocks) = played.split_at(played.len().min(self.order.len()));
        let mut results = vec![None; self.order.len()];
        for (&case, result) in self.order.iter().zip(of_cases) {
            results[case] = Some(result.clone());
        }

        let mut check = self.check.clone();
        for (block, block_result) in self.blocks.iter().zip(of_blocks) {
            let result = results[block.case].as_mut().expect("cases precede blocks");
            let has_worse_finding = result.add_block(block_result);
            if has_worse_finding && let Some(draws) = &mut check.draws {
                draws
                    .random
                    .note_worse_finding(&check.cases[block.case], block);
            }
        }

        let missing_blocks = self.blocks.iter().skip(of_blocks.len());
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
        self.order.len() + self.blocks.len()
    }

    fn play(
        &self,
        player: &mut CheckPlayer,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<CaseResult, Invalid> {
        let case = self.case(number);
        let result = match self.block(number) {
            Some(block) => player.observe_block(&self.check, block),
            None if self.blocks.is_empty() => player.observe(&self.check, case),
            None => player.observe_up_to(&self.check, case, BLOCK_RUN_COUNT),
        };

        if let Some(records) = records {
            records.push_str(&to_line(&CheckRecord {
                header: Header::of(self, number),
                job: self.job_id(),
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
