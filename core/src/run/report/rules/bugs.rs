//! The modelled bugs of engines that have changed a run.

use super::StatedRule;
use super::triggers::request_causes;
use crate::run::report::told_run::ToldRun;
use crate::state::engine::bugs::EngineBug;
use crate::state::request_stats::Cause;

pub(super) fn in_run(run: &ToldRun<'_>) -> Vec<EngineBug> {
    let incidents = &run.swarm().kernel.incidents;
    let mut bugs = Vec::new();

    if request_causes(run).contains(&Cause::PortChange) {
        bugs.push(EngineBug::PortChangeLosesTasks);
    }
    if incidents.has_doubled_job {
        bugs.push(EngineBug::JobRunsTwice);
    }
    if run
        .moments
        .tasks
        .keys()
        .any(|&task| incidents.displacement(task).is_some())
    {
        bugs.push(EngineBug::JobsHoldReservations);
    }
    if incidents
        .network_waits()
        .any(|(_, wait)| Some(wait.time.end) > run.first_event_at)
    {
        bugs.push(EngineBug::GossipSyncWaits);
    }
    bugs
}

pub(super) fn stated(bug: EngineBug) -> StatedRule {
    let remedy = match bug.fixed_in() {
        Some(version) => format!("Docker {version} mends it"),
        None => "No known version mends it".to_owned(),
    };
    StatedRule {
        id: bug.as_str(),
        en: format!(
            "This is a bug of the engine: {} when {}. {remedy}.",
            bug.what(),
            bug.when()
        ),
        ko: None,
        is_bug: true,
    }
}
