//! Bases the built-in requirements of each service on its best outcome of the set-up.
//!
//! These requirements ask for as many tasks as a service has after the set-up. If services compete
//! for room, that number depends on ties and timing, and too little would be required of the
//! service that loses in the first run.

use super::branch::SequenceBranch;
use super::derive::replicas;
use super::space::{ChoiceRecording, SearchSpace};
use crate::run::scenario::{Claim, Count};
use crate::state::model::Service;
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::check::requirements::requirement::{
    MonitoredRequirement, Requirement, at_least, serving_requirements,
};
use crate::tools::check::rounds::draws::DrawQueue;
use crate::tools::check::rounds::run_scheduler::FINISH_FACTOR;

/// How well a service is running after one run of the set-up. Greater is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct InitialStateScore {
    serving: u64,
    is_placed: bool,
}

impl InitialStateScore {
    fn of(swarm: &Swarm, service: &Service) -> Self {
        let tasks = || {
            swarm
                .kernel
                .store
                .tasks_of_service(service.id)
                .filter(|it| it.is_wanted())
        };
        Self {
            serving: tasks().filter(|it| swarm.is_available(it)).count() as u64,
            is_placed: tasks().all(|it| it.node_id.is_some()),
        }
    }
}

/// A service that lacks tasks after the first run of the set-up.
struct UnderReplicatedService<'s> {
    service: &'s Service,
    first_score: InitialStateScore,
    best_score: InitialStateScore,
}

impl UnderReplicatedService<'_> {
    /// Notes how the service runs after another run of the set-up.
    fn note_outcome(&mut self, swarm: &Swarm) {
        let Some(service) = swarm.kernel.store.service_by_name(self.service.name()) else {
            return;
        };
        let score = InitialStateScore::of(swarm, service);
        if score.serving > 0 {
            self.best_score = self.best_score.max(score);
        }
    }
}

fn under_replicated_services(swarm: &Swarm) -> Vec<UnderReplicatedService<'_>> {
    let mut services = Vec::new();
    for service in swarm.kernel.store.services() {
        if service.spec.mode.is_job() {
            continue;
        }
        let score = InitialStateScore::of(swarm, service);
        if score.serving < ServiceStatus::of(swarm, service).wanted {
            services.push(UnderReplicatedService {
                service,
                first_score: score,
                best_score: score,
            });
        }
    }
    services
}

impl SearchSpace {
    /// Raises the requirements of the services that lack tasks at `start`, but get more under other
    /// ties and timing. Notes in `may_start_better` whether some of those were left untried.
    pub(crate) fn require_best_start(&mut self, start: &SequenceBranch) {
        let mut services = under_replicated_services(start.run.swarm());
        // If the cluster has not settled, its task counts keep changing and cannot be compared.
        if services.is_empty() || !start.has_settled {
            return;
        }

        let seed = self.scenario.seed;
        // Each draw plays the set-up with the ties and timing of a tape. The queue gets that tape
        // back, to derive further draws from the decisions on it.
        let mut play = |_, tape| {
            let mut branch = self.start_with_choices(seed, tape, ChoiceRecording::Off);
            if branch.has_settled {
                for service in &mut services {
                    service.note_outcome(branch.run.swarm());
                }
            }
            Some(std::mem::take(branch.tape()))
        };

        // Play a sample, and go on if all draws seem within reach. The number of these runs does
        // not depend on `--runs`, which must not change the requirements.
        let count_max = FINISH_FACTOR * self.repeat_count;
        let mut queue = DrawQueue::new(seed, "best start");
        queue.play_draws(self.repeat_count, &mut play);
        if queue.estimate() <= count_max {
            queue.play_draws(count_max, &mut play);
        }
        self.may_start_better = !queue.is_whole();

        for scored in services {
            if scored.best_score > scored.first_score {
                self.raise_requirements(scored.service, scored.best_score);
            }
        }
    }

    /// Requires a service to recover to `score`, and adds the built-in requirements that it lacks.
    fn raise_requirements(&mut self, service: &Service, score: InitialStateScore) {
        let is_single = replicas(service) == Some(1);
        let from = self.set_up.begins_at;
        let raised = serving_requirements(
            service.name(),
            from,
            from,
            at_least(score.serving),
            is_single,
        );

        for mut new in raised {
            let is_recovery = matches!(new.requirement, Requirement::Recovers { .. });
            if is_recovery
                && let Some(expectation) = &mut new.expectation
                && let Claim::Service(claim) = &mut expectation.claim
            {
                claim.pending = score.is_placed.then_some(Count::Exactly(0));
            }
            self.merge_requirement(new);
        }
    }

    /// Adds a requirement that the search lacks. Of those that it has, only a recovery is replaced,
    /// because the others do not depend on the number of tasks.
    fn merge_requirement(&mut self, new: MonitoredRequirement) {
        let requirements = &mut self.requirements;
        let existing = requirements
            .iter()
            .position(|it| it.requirement == new.requirement);
        match existing {
            Some(index) if matches!(new.requirement, Requirement::Recovers { .. }) => {
                requirements[index] = new;
            }
            Some(_) => {}
            None => {
                // Requirements without an expectation have to stay last.
                let index = requirements.partition_point(|it| it.expectation.is_some());
                requirements.insert(index, new);
            }
        }
    }
}
