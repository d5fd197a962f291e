//! Finds the services that count as up only because the simulation does not follow their
//! `depends_on`.

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::report::finding::OUTAGE_MIN_NS;
use crate::run::report::verdict::{Assumption, AssumptionKind};
use crate::swarm::Swarm;

/// Returns the assumption that services work without those that they depend on, if it matters in a
/// run. It does when such a service is down, or starts much later, and no `calls` step says what
/// the dependent service needs.
pub(super) fn assumption(swarm: &Swarm, uptime: &[ServiceUptime]) -> Option<Assumption> {
    let by_name: FlatMap<&str, &ServiceUptime> =
        uptime.iter().map(|it| (it.service.as_str(), it)).collect();
    let with_calls_step: FlatSet<&str> = swarm.proxies.callers().collect();

    let mut affected = Vec::new();
    for (service, needed) in swarm.kernel.dependencies.iter() {
        if with_calls_step.contains(service.as_str()) {
            continue;
        }
        // A service that never starts does not count as up anyway.
        let Some(start) = by_name.get(service.as_str()).and_then(|it| started_at(it)) else {
            continue;
        };

        let mut dependencies = needed.iter().filter_map(|name| by_name.get(name.as_str()));
        if dependencies.any(|dependency| is_down_or_late(dependency, start)) {
            affected.push((service, needed));
        }
    }

    let (example, needed) = affected.first()?;
    let remedy = format!("`--set calls={example},{}@0s`", needed.join(","));
    let kind = AssumptionKind::Calls;
    Some(Assumption {
        kind: kind.as_str().to_owned(),
        what: kind.what().to_owned(),
        subjects: affected
            .into_iter()
            .map(|(service, _)| service.clone())
            .collect(),
        remedy,
    })
}

fn started_at(uptime: &ServiceUptime) -> Option<SimTime> {
    Some(uptime.desired_at_ns? + uptime.startup_ns?)
}

/// Whether a dependency has an outage, or should run but has not started soon after `needed_at`.
fn is_down_or_late(dependency: &ServiceUptime, needed_at: SimTime) -> bool {
    if !dependency.outages.is_empty() {
        return true;
    }
    dependency.desired_at_ns.is_some()
        && started_at(dependency).is_none_or(|at| needed_at + OUTAGE_MIN_NS < at)
}
