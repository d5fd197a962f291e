//! The batch of a check whose runs tell only the requirements that they violate.

use super::entry_points::to_parsed;
use crate::base::diagnostic::Diagnostics;
use crate::run::scenario::Scenario;
use crate::run::simulation::Budget;
use crate::tools::batch::{Batch, BatchInput, Invalid};
use crate::tools::explore::check::{Check, CheckPlayer, Search, Violations};
use crate::tools::explore::check_batch::CaseBatch;
use crate::tools::explore::findings::Findings;

#[deprecated(note = "use `CaseBatch`, whose runs also have their findings")]
#[derive(Clone, Debug)]
pub struct CheckBatch(CaseBatch);

impl CheckBatch {
    pub fn new(
        input: &BatchInput,
        scenario: &Scenario,
        search: &Search,
    ) -> Result<Self, Diagnostics> {
        Self::continuing(input, scenario, search, "")
    }

    pub fn continuing(
        input: &BatchInput,
        scenario: &Scenario,
        search: &Search,
        first_record: &str,
    ) -> Result<Self, Diagnostics> {
        Self::within(input, scenario, search, first_record, Budget::RUN)
    }

    pub fn within(
        input: &BatchInput,
        scenario: &Scenario,
        search: &Search,
        first_record: &str,
        budget: Budget,
    ) -> Result<Self, Diagnostics> {
        CaseBatch::prepare(input, &to_parsed(scenario), search, first_record, budget).map(Self)
    }

    pub const fn check(&self) -> &Check {
        self.0.check()
    }

    pub fn findings(&self, verdicts: Vec<Violations>) -> Findings {
        self.0
            .findings(verdicts.into_iter().map(Into::into).collect())
    }
}

impl Batch for CheckBatch {
    type Player = CheckPlayer;
    type Summary = Violations;

    fn id(&self) -> &str {
        self.0.id()
    }

    fn job_id(&self) -> &str {
        self.0.job_id()
    }

    fn run_count(&self) -> usize {
        self.0.run_count()
    }

    fn play(
        &self,
        player: &mut CheckPlayer,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<Violations, Invalid> {
        self.0.play(player, number, records).map(|it| it.broken)
    }

    fn read(&self, record: &str) -> Result<Violations, String> {
        self.0.read(record).map(|it| it.broken)
    }
}
