//! Ends the runs of a cluster that has a restart loop. Such a cluster never becomes idle, so each
//! run would last until its limit of an hour. A check waits only for the other services instead.

use super::requirement::{MonitoredRequirement, Requirement};
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::run::report::finding::SwarmFinding;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{End, HaltReason, RunLimit, Simulation};
use crate::state::message::listed;
use crate::state::model::TaskState;
use crate::tools::advice::rehearse::{ConvergenceRule, PATIENCE_NS, restarting_services};

/// The interval at which a run is polled to see whether it can end.
const POLL_NS: u64 = 10 * SECOND;

/// The restart loops that keep the run without failures from ending.
#[derive(Clone, Debug)]
pub(crate) struct RestartLoops {
    /// The services whose tasks keep restarting.
    services: FlatSet<String>,
    /// The time of the last step or of the last task change outside the restart loops, whichever is
    /// later.
    pub(crate) rests_at: SimTime,
}

impl RestartLoops {
    /// Finds the restart loops of a run. None if the run ended by itself, or kept going for another
    /// reason.
    pub(crate) fn of(scenario: &ParsedScenario, ended: &Simulation, end: End) -> Option<Self> {
        if end != End::Overtime {
            return None;
        }
        let ids = restarting_services(ended);
        if ids.is_empty() {
            return None;
        }

        let store = &ended.swarm().kernel.store;
        let other_tasks = store
            .tasks()
            .filter(|task| task.service_id.is_none_or(|id| !ids.contains(&id)));
        let changes = other_tasks
            .map(|task| task.status.timestamp)
            .chain(scenario.steps.iter().map(|step| step.at));
        Some(Self {
            rests_at: changes.max().unwrap_or_default(),
            services: ids
                .iter()
                .filter_map(|&id| Some(store.service(id)?.name().to_owned()))
                .collect(),
        })
    }

    /// Returns the note for the verdict that the recovery of the restarting services was not
    /// checked.
    pub(crate) fn untested_note(&self) -> String {
        let names: Vec<&String> = self.services.iter().collect();
        format!(
            "the recovery of {}, whose tasks keep restarting, was not checked",
            listed(&names)
        )
    }

    /// Whether a built-in requirement of a restarting service held only because of where its
    /// restart loop happened to be when the run without failures was cut off.
    pub(crate) fn is_met_by_coincidence(&self, monitored: &MonitoredRequirement) -> bool {
        match &monitored.requirement {
            Requirement::Recovers { service } => self.services.contains(service),
            Requirement::Served { service } | Requirement::Alone { service } => {
                self.services.contains(service) && monitored.from > self.rests_at + PATIENCE_NS
            }
            _ => false,
        }
    }

    /// Whether a finding only says that a service in a restart loop lacks tasks.
    pub(crate) fn explains(&self, finding: &SwarmFinding) -> bool {
        finding.kind.is_shortage() && self.services.contains(&finding.subject.name)
    }

    /// Ends a run once the services outside the restart loops have their tasks, but no sooner than
    /// `margin_ns` after everything that the scenario schedules. If they lack tasks for
    /// [`PATIENCE_NS`], the run goes on to its usual end. With `stops_endless_loops`, the margin ends
    /// as soon as nothing but such loops is left, and they have gone on.
    pub(crate) fn end(
        &self,
        run: &mut Simulation,
        margin_ns: u64,
        stops_endless_loops: bool,
    ) -> End {
        let rests_at = run.last_moment().max(self.rests_at);
        let earliest = rests_at + margin_ns;
        let rule = ConvergenceRule::ignoring_services(self.services.clone());

        if stops_endless_loops {
            let halt = run.run_while(RunLimit::until(earliest), |run| {
                let has_shown_all =
                    run.has_only_endless_loops() && self.have_had_round(run, rests_at);
                !has_shown_all
            });
            if halt == HaltReason::Condition {
                run.finish();
                return End::Overtime;
            }
        }

        for poll in 0..PATIENCE_NS / POLL_NS {
            run.run_until(earliest + poll * POLL_NS);
            if !run.is_over_budget() && rule.has_its_tasks(run.swarm()) {
                run.finish();
                return End::Overtime;
            }
        }
        run.run_to_end()
    }

    /// Whether each service has had a whole round since a moment. Before that, it may still be in an
    /// outage that a failure has caused.
    fn have_had_round(&self, run: &Simulation, since: SimTime) -> bool {
        let store = &run.swarm().kernel.store;
        let mut services = self
            .services
            .iter()
            .filter_map(|it| store.service_by_name(it));
        services.all(|service| {
            let mut tasks = store.tasks_of_service(service.id);
            tasks.any(|it| it.meta.created_at >= since && it.status.state > TaskState::Running)
        })
    }
}
