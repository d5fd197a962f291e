//! Finds the outages that last as long as their failure.
//!
//! A search repairs each failure after `--lasting`, so the length of such an outage only measures
//! that option. The length does not tell it from a slow recovery either. So the run is played again
//! without the repair.

use super::columns::ColumnGroup;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::{MINUTE, SECOND};
use crate::run::availability::uptime;
use crate::run::simulation::Simulation;
use crate::tools::advice::rehearse::PATIENCE_NS;
use crate::tools::check::conclusion::failures::findings::Findings;
use crate::tools::check::conclusion::failures::odds::FailureSetIndex;
use crate::tools::check::failures::player::CheckPlayer;
use crate::tools::check::requirements::fault::Case;
use crate::tools::check::requirements::requirement::Requirement;
use crate::tools::check::rounds::recipe::{RecipeKey, RunRecipe};

/// By this time, the managers have elected a leader and noticed a failure.
const NOTICE_NS: u64 = 2 * MINUTE;
/// The interval at which a run without a repair is looked at.
const POLL_NS: u64 = 30 * SECOND;

/// Plays runs of a check without the repair of their failure.
pub(super) struct RepairProbe<'f> {
    findings: &'f Findings,
    player: CheckPlayer,
    /// The services that stay down in each run that was played.
    down_by_run: FlatMap<RecipeKey, FlatSet<String>>,
}

impl<'f> RepairProbe<'f> {
    pub(super) fn new(findings: &'f Findings) -> Self {
        Self {
            findings,
            player: CheckPlayer::default(),
            down_by_run: FlatMap::new(),
        }
    }

    /// Returns a failure of a column that keeps a service down until it is repaired, if there is
    /// one.
    pub(super) fn outage_until_repair(
        &mut self,
        service: &str,
        group: ColumnGroup,
    ) -> Option<FailureSetIndex> {
        let findings = self.findings;
        let requirement = findings.promises.iter().position(|finding| {
            matches!(&finding.promise, Requirement::Served { service: it } if it == service)
        })?;

        let ways = findings.promises[requirement].ways.iter().enumerate();
        let repaired = ways.filter(|(_, failure_set)| {
            ColumnGroup::of_case(&failure_set.worst) == group
                && failure_set
                    .worst
                    .faults
                    .iter()
                    .any(|it| it.repaired_at().is_some())
        });
        // The longest outage comes first. Of the others, one that is shorter than its failure has
        // ended before the repair.
        let candidates = repaired.enumerate().filter(|(rank, (_, failure_set))| {
            *rank == 0 || failure_set.cost.size >= findings.lasting_ns
        });
        candidates
            .map(|(_, (way, _))| FailureSetIndex { requirement, way })
            .find(|index| self.stays_down(service, &findings.failure_set_origins[index].start))
    }

    fn stays_down(&mut self, service: &str, recipe: &RunRecipe) -> bool {
        let check = &self.findings.check;
        let down = self.down_by_run.entry(recipe.key()).or_insert_with(|| {
            let case = recipe.case();
            let start = recipe.draw.clone();
            let mut run = self
                .player
                .before(check, start, case.seed, case.first_at())
                .fork();
            // Only the tasks count here, and requests would take most of the time.
            check.clients.stop_all(&mut run);
            run.add_steps(case.unrepaired_steps(), None);
            wait_for_recovery(&mut run, &case)
        });
        down.iter().any(|it| it == service)
    }
}

/// Runs until all services are back or nothing more can happen, and returns those that are down.
fn wait_for_recovery(run: &mut Simulation, case: &Case) -> FlatSet<String> {
    let failed_at = case.faults.last().map_or(case.first_at(), |it| it.at_ns);
    let mut waited_ns = NOTICE_NS;
    loop {
        run.run_until(failed_at + waited_ns);
        let down: FlatSet<String> = uptime::of(run)
            .into_iter()
            .filter(|service| service.outages.iter().any(|it| it.until_ns.is_none()))
            .map(|service| service.service)
            .collect();

        let is_final = run.is_settled() || run.only_awaits_quorum() || waited_ns >= PATIENCE_NS;
        if down.is_empty() || is_final {
            return down;
        }
        waited_ns += POLL_NS;
    }
}
