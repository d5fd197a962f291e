//! Finds the services that count as up only because the simulation does not follow their
//! `depends_on`.

use crate::base::collections::{FlatMap, FlatSet};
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
    let started_at = |it: &ServiceUptime| Some(it.desired_at_ns? + it.startup_ns?);
    let callers: FlatSet<&str> = swarm.proxies.callers().collect();
    let (mut subjects, mut setting) = (Vec::new(), None);
    for (service, needed) in swarm.kernel.dependencies.iter() {
        let own = by_name
            .get(service.as_str())
            .filter(|_| !callers.contains(service.as_str()));
        let Some(own_start) = own.and_then(|it| started_at(it)) else {
            continue;
        };
        let is_missed = |it: &&ServiceUptime| {
            !it.outages.is_empty()
                || it.desired_at_ns.is_some()
                    && started_at(it).is_none_or(|at| own_start + OUTAGE_MIN_NS < at)
        };
        if needed
            .iter()
            .filter_map(|it| by_name.get(it.as_str()))
            .any(is_missed)
        {
            subjects.push(service.clone());
            setting
                .get_or_insert_with(|| format!("`--set calls={service},{}@0s`", needed.join(",")));
        }
    }
    let kind = AssumptionKind::Calls;
    Some(Assumption {
        kind: kind.as_str().to_owned(),
        what: kind.what().to_owned(),
        subjects,
        remedy: setting?,
    })
}
