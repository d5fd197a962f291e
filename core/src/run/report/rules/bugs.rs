//! The modelled bugs of engines that have changed a run, and the words for them.

use super::StatedRule;
use crate::base::collections::FlatSet;
use crate::base::time::SimTime;
use crate::node::mesh::has_lost_backends;
use crate::run::report::told_run::ToldRun;
use crate::run::report::traffic::TrafficView;
use crate::state::engine::bugs::{EngineBug, EngineVersion};
use crate::state::request_stats::Cause;
use crate::swarm::Swarm;

/// Returns the bugs that have changed a run which has ended. A wait that was over by `since` does
/// not count.
pub(crate) fn deciding_bugs(
    swarm: &Swarm,
    traffic: &[TrafficView],
    since: SimTime,
) -> FlatSet<EngineBug> {
    let mut bugs: FlatSet<EngineBug> = swarm.kernel.incidents.bugs_after(since).collect();

    // The tables of the routing mesh are computed when they are read, so they note no incident.
    let has_lost_requests = traffic.iter().any(|client| {
        let own = client.failures.iter().map(|it| it.cause);
        let upstream = client.upstream.iter().map(|it| it.cause);
        own.chain(upstream).any(|cause| cause == Cause::PortChange)
    });
    if has_lost_requests || has_lost_backends(swarm.cluster()) {
        bugs.insert(EngineBug::PortChangeLosesTasks);
    }
    bugs
}

/// Returns the bugs that have changed a run after its set-up.
pub(super) fn in_run(run: &ToldRun<'_>) -> Vec<EngineBug> {
    let since = run.first_event_at.unwrap_or_default();
    let bugs = deciding_bugs(run.swarm(), &run.outcome.traffic, since);
    bugs.into_iter().collect()
}

/// Says what a bug does, and how to try a version without it.
pub(crate) fn stated(bug: EngineBug) -> StatedRule {
    StatedRule {
        id: bug.as_str(),
        en: format!(
            "This is the Docker bug {}: {} {}",
            bug.as_str(),
            description(bug),
            remedy(bug)
        ),
        ko: None,
        is_bug: true,
    }
}

/// Says what users see of a bug, and when.
pub(crate) fn description(bug: EngineBug) -> String {
    format!("{}. It happens when {}.", bug.what(), bug.when())
}

/// Says which versions lack a bug, with the options that try one, or else what gets round it.
pub(crate) fn remedy(bug: EngineBug) -> String {
    if bug == EngineBug::PendingTaskForgotten {
        return "No known version fixes it. `docker service update --force` replaces such a task, \
                but also those that run."
            .to_owned();
    }

    let choosable = [EngineVersion::DOCKER_28, EngineVersion::DOCKER_29];
    let Some(version) = choosable.into_iter().find(|&it| !bug.is_in(it)) else {
        return "No known version fixes it.".to_owned();
    };

    let fact = match bug.fixed_in() {
        Some(fixed) if bug == EngineBug::GossipSyncWaits => {
            format!("Docker {fixed} fixes it, except for a node that is back within 5 s of a crash")
        }
        Some(fixed) => format!("Docker {fixed} fixes it"),
        None if bug == EngineBug::OldClientRefused => {
            "Docker intends this, and Traefik works again from 2.11.31 or 3.6.1".to_owned()
        }
        None => format!("Docker {version} does not have it"),
    };
    // A node's own version wins over `--engine`, but not over `--vary`.
    let EngineVersion([major, ..]) = version;
    format!("{fact}. Try `--engine {major}`, or compare with `--vary engine=28,29`.")
}
