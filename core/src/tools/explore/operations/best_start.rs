//! Bases the built-in requirements of each service on its best outcome of the set-up.
//!
//! These requirements ask for as many tasks as a service has after the set-up. If services compete
//! for room, that number depends on ties and timing, and too little would be required of the
//! service that loses in the first run.

use super::branch::SequenceBranch;
use super::derive::replicas;
use super::space::SearchSpace;
use crate::base::collections::FlatMap;
use crate::run::scenario::{Claim, Count};
use crate::state::model::Service;
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::explore::requirements::requirement::{Requirement, of_serving};
use crate::tools::explore::scheduler::draws::DrawQueue;
use crate::tools::explore::scheduler::rounds::FINISH_FACTOR;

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

impl SearchSpace {
    /// Raises the requirements of the services that lack tasks at `start`, but get more under other
    /// ties and timing.
    pub(crate) fn require_best_start(&mut self, start: &SequenceBranch) {
        let swarm = start.run.swarm();
        let services = swarm.kernel.store.services();
        let short: Vec<_> = services
            .filter(|it| !it.spec.mode.is_job())
            .map(|it| (it, InitialStateScore::of(swarm, it)))
            .filter(|(it, own)| own.serving < ServiceStatus::of(swarm, it).wanted)
            .collect();
        // If the cluster has not settled, its task counts keep changing and cannot be compared.
        if short.is_empty() || !start.has_settled {
            return;
        }
        let (seed, mut best) = (self.scenario.seed, FlatMap::new());
        let mut play = |_, tape| {
            let mut branch = self.start_with_choices(seed, tape, false);
            let drawn = branch.run.swarm();
            for (index, (service, own)) in short.iter().enumerate().filter(|_| branch.has_settled) {
                let same = drawn.kernel.store.service_by_name(service.name());
                let share = same.map(|it| InitialStateScore::of(drawn, it));
                if let Some(share) =
                    share.filter(|it| it.serving > 0 && it > best.get(&index).unwrap_or(own))
                {
                    best.insert(index, share);
                }
            }
            Some(std::mem::take(branch.tape()))
        };
        // The number of these runs does not depend on `--runs`, which must not change the
        // requirements.
        let (mut queue, count_max) = (
            DrawQueue::new(seed, "best start"),
            FINISH_FACTOR * self.repeat_count,
        );
        queue.each(self.repeat_count, &mut play);
        if queue.estimate() <= count_max {
            queue.each(count_max, &mut play);
        }
        self.may_start_better = !queue.is_whole();
        for (index, share) in best {
            self.require(short[index].0, share);
        }
    }

    fn require(&mut self, service: &Service, share: InitialStateScore) {
        let count = Count::Between {
            at_least: Some(share.serving),
            at_most: None,
        };
        let (all, is_single) = (&mut self.requirements, replicas(service) == Some(1));
        for mut new in of_serving(service.name(), [self.begins_at; 2], count, is_single) {
            let is_count = matches!(new.requirement, Requirement::Recovers { .. });
            if is_count
                && let Some(Claim::Service(claim)) =
                    new.expectation.as_mut().map(|it| &mut it.claim)
            {
                claim.pending = share.is_placed.then_some(Count::Exactly(0));
            }
            match all.iter().position(|it| it.requirement == new.requirement) {
                Some(index) if is_count => all[index] = new,
                Some(_) => {}
                // Requirements without an expectation have to stay last.
                None => all.insert(all.partition_point(|it| it.expectation.is_some()), new),
            }
        }
    }
}
