//! Checks that the updates of a session finish, by the rule that a search has for them.

use super::{Error, Session};
use crate::base::time::SimTime;
use crate::run::report::finding::{ServiceProblem, SwarmObserver};
use crate::run::scenario::{ParsedScenario, When};
use crate::run::simulation::Simulation;
use crate::state::model::UpdateState;
use crate::tools::advice::rehearse::{PATIENCE_NS, SwarmOperator as _};
use crate::tools::check::requirements::requirement::{update_ends, updates_finish};

/// An update that is stuck, is paused, was rolled back by the swarm, or has outlasted the wait.
#[derive(Clone, Debug)]
pub(super) struct UnfinishedUpdate {
    service: String,
    at: SimTime,
    /// What has become of the update, and why.
    finding: String,
    /// The scenario up to this update, which fails unless the update completes.
    replay: ParsedScenario,
}

impl UnfinishedUpdate {
    fn find(session: &Session) -> Option<Self> {
        let run = session.simulation();
        let services = run.swarm().kernel.store.services();
        let mut updated = services.filter(|service| service.update_status.is_some());

        updated.find_map(|service| {
            let requirement = updates_finish(service.name()).requirement;
            let problems = SwarmObserver::of(run)
                .after_waiting(true)
                .service_problems(service);
            let finding = problems
                .iter()
                .map(ServiceProblem::finding)
                .find(|finding| requirement.is_about(finding))?;

            Some(Self {
                service: service.name().to_owned(),
                at: run.moment().time,
                finding: finding.message.to_string(),
                // A stuck update is noticed at once, while a mended one needs its time.
                replay: expecting_completion(session, service.name(), PATIENCE_NS),
            })
        })
    }

    fn in_progress(session: &Session) -> Option<Self> {
        let run = session.simulation();
        let service = updating_service(run)?;
        Some(Self {
            service: service.to_owned(),
            at: run.moment().time,
            finding: format!(
                "the update of {service} is still in progress; call `advance` first if it is meant \
                 to take longer"
            ),
            replay: expecting_completion(session, service, 0),
        })
    }
}

/// Returns the scenario of a session, with the expectation that an update completes in `wait_ns`.
fn expecting_completion(session: &Session, service: &str, wait_ns: u64) -> ParsedScenario {
    let deadline = session.simulation().moment().time + wait_ns;
    let mut scenario = session.saved();
    scenario.until = Some(deadline);

    if let Some(mut expectation) = update_ends(service, UpdateState::Completed).expectation {
        expectation.when = When::At(deadline);
        scenario.expectations.push(expectation);
    }
    scenario
}

/// Returns the name of a service whose update or rollback has begun and not ended.
fn updating_service(run: &Simulation) -> Option<&str> {
    let mut services = run.swarm().kernel.store.services();
    let service = services.find(|service| {
        let state = service.update_status.as_ref().map(|status| status.state);
        matches!(
            state,
            Some(UpdateState::Updating | UpdateState::RollbackStarted)
        )
    })?;
    Some(service.name())
}

impl Session {
    /// [Settles](Self::settle), and fails if an update is stuck, is paused or was rolled back by
    /// the swarm, now or after an earlier operation. [`Lab::search`](super::Lab::search) requires
    /// the same by itself; a property test writes `story.play()?.check_updates()?`.
    ///
    /// An update that is still in progress gets 15 more simulated minutes, and then fails too.
    pub fn check_updates(&mut self) -> Result<(), Error> {
        self.settle()?;

        // Beside a service in a restart loop, a cluster counts as settled in the middle of an
        // update.
        if self.unfinished_update.is_none() && updating_service(self.simulation()).is_some() {
            let limit = self.simulation().moment().time + PATIENCE_NS;
            self.wait(limit, &|run| updating_service(run).is_none());
            self.check_properties()?;
        }

        let failed = self.unfinished_update.clone();
        let Some(update) = failed.or_else(|| UnfinishedUpdate::in_progress(self)) else {
            return Ok(());
        };

        let effect = format!("at {}: {}", update.at, update.finding);
        let mut error = self.violation(&[effect], &[&update.service]);
        if let Error::Violated(counterexample) = &mut error {
            counterexample.kept = update.replay;
            counterexample.kept.description = Some(counterexample.effect.clone().into());
        }
        Err(error)
    }

    /// Remembers the first update that has not finished, because a later operation may hide it.
    pub(super) fn note_unfinished_update(&mut self) {
        if self.unfinished_update.is_none() {
            self.unfinished_update = UnfinishedUpdate::find(self);
        }
    }
}
