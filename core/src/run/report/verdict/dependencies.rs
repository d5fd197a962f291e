//! Finds the services that count as up only because the simulation does not follow their calls.

use super::{Assumption, AssumptionKind};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::report::finding::OUTAGE_MIN_NS;
use crate::swarm::Swarm;
use crate::swarm::named_services::{depends_on, named_by};

/// Returns the assumption that services work without those that they name, if it matters in a run.
/// It does when such a service is down, or one under `depends_on` starts much later, and no `calls`
/// step says what the dependent service needs.
pub(crate) fn assumption(swarm: &Swarm, uptime: &[ServiceUptime]) -> Option<Assumption> {
    let context = &swarm.kernel;
    if context.dependencies.is_empty() && uptime.iter().all(|it| it.outages.is_empty()) {
        return None;
    }

    let by_name: FlatMap<&str, &ServiceUptime> =
        uptime.iter().map(|it| (it.service.as_str(), it)).collect();
    let with_calls_step: FlatSet<&str> = swarm.proxies.callers().collect();

    let mut subjects = Vec::new();
    let mut remedy = None;
    for service in context.store.services() {
        let name = service.name();
        if with_calls_step.contains(name) {
            continue;
        }
        // A service that never starts does not count as up anyway.
        let Some(start) = by_name.get(name).and_then(|it| started_at(it)) else {
            continue;
        };

        let needed = Vec::from_iter(named_by(context, service));
        for dependency in needed.iter().filter_map(|name| by_name.get(name)) {
            let is_awaited = depends_on(context, service).any(|it| it == dependency.service);
            if !dependency.outages.is_empty() || is_awaited && is_late(dependency, start) {
                subjects.push(format!("{name} needs {}", dependency.service));
                remedy
                    .get_or_insert_with(|| format!("`--set calls={name},{}@0s`", needed.join(",")));
            }
        }
    }

    let kind = AssumptionKind::Calls;
    Some(Assumption {
        kind: kind.as_str().to_owned(),
        what: kind.what().to_owned(),
        subjects,
        remedy: remedy?,
    })
}

fn started_at(uptime: &ServiceUptime) -> Option<SimTime> {
    Some(uptime.desired_at_ns? + uptime.startup_ns?)
}

/// Whether a dependency should run, but has not started soon after `needed_at`.
fn is_late(dependency: &ServiceUptime, needed_at: SimTime) -> bool {
    dependency.desired_at_ns.is_some()
        && started_at(dependency).is_none_or(|at| needed_at + OUTAGE_MIN_NS < at)
}
