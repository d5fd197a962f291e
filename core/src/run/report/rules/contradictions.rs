//! Finds the rules whose exception a run shows. Under its timetable, they would read as false.

use super::SwarmRule as Rule;
use crate::run::moments::TaskMoments;
use crate::run::report::told_run::ToldRun;
use crate::state::engine::bugs::EngineBug;
use crate::state::model::PublishMode;
use crate::swarm::cause_log::ShutdownReason;

/// The rules which say that a task is pending only as long as no node fits it.
const OF_PENDING_TASKS: [Rule; 5] = [
    Rule::Constraints,
    Rule::HostPorts,
    Rule::MaxPerNode,
    Rule::Pending,
    Rule::Reservations,
];

/// Returns the rules that do not hold throughout a run, which these `bugs` have changed.
pub(super) fn in_run(run: &ToldRun<'_>, bugs: &[EngineBug]) -> Vec<Rule> {
    let moments = run.moments;
    let mut rules = Vec::new();
    for new in moments.tasks.values() {
        if let Some(old) = new.predecessor {
            rules.extend(in_replacement(run, moments.task(old), new));
        }
    }

    if bugs.contains(&EngineBug::PendingTaskForgotten) {
        rules.extend(OF_PENDING_TASKS);
    }

    // A port in host mode answers whatever the health check says.
    let services = run.swarm().kernel.store.services();
    let mut ports = services
        .flat_map(|it| &it.spec.endpoint)
        .flat_map(|it| &it.ports);
    if ports.any(|port| port.publish_mode == PublishMode::Host) {
        rules.push(Rule::HealthGate);
    }
    rules
}

/// Returns the rule on the order of a replacement that these two tasks do not follow.
fn in_replacement(run: &ToldRun<'_>, old: &TaskMoments<'_>, new: &TaskMoments<'_>) -> Option<Rule> {
    let moments = run.moments;
    let given_up = old.departed.filter(|&it| run.is_told(it))?;
    old.process_started?;
    let have_overlapped = new
        .process_started
        .is_some_and(|start| old.process_ended.is_none_or(|end| start < end));

    match old.shutdown_reason? {
        ShutdownReason::NodeDrained if have_overlapped => Some(Rule::Drain),
        // An update with `stop-first` gives the old task up as it creates the new one.
        ShutdownReason::Updated if moments[given_up].at <= moments[new.created].at => {
            have_overlapped.then_some(Rule::StopFirst)
        }
        ShutdownReason::Updated => {
            let ran_at = moments.life(new.last.id())?.ran_at();
            let has_waited = ran_at.is_some_and(|at| at <= moments[given_up].at);
            (!has_waited).then_some(Rule::StartFirst)
        }
        _ => None,
    }
}
