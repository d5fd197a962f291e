//! Collects the outages, missing replicas, quorum losses and updates of a run.

use serde::Serialize;

use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::report::outcome::Outcome;
use crate::run::scenario::FactTopic;
use crate::swarm::Swarm;

/// A period of a run in which a service was down, under-replicated or updating, or the quorum was
/// lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RunPeriod {
    /// What happened: `outage`, `shortage`, `quorum` for a lost quorum, or `update` for the last
    /// update of a service.
    pub topic: FactTopic,
    /// The service; empty for the quorum.
    pub subject: String,
    /// When the period began.
    pub from_ns: SimTime,
    /// When the period ended; absent if it had not by the end of the run.
    pub until_ns: Option<SimTime>,
}

impl RunPeriod {
    fn new(topic: FactTopic, subject: &str, from_ns: SimTime, until_ns: Option<SimTime>) -> Self {
        Self {
            topic,
            subject: subject.to_owned(),
            from_ns,
            until_ns,
        }
    }
}

/// Returns the periods of a run, without those that took no time.
pub(super) fn periods(swarm: &Swarm, outcome: &Outcome) -> Vec<RunPeriod> {
    let mut periods = Vec::new();
    for lost in swarm.degraded_periods().of_quorum() {
        periods.push(RunPeriod::new(FactTopic::Quorum, "", lost.from, lost.until));
    }
    for uptime in &outcome.verdict.uptime {
        add_shortages(uptime, &mut periods);
        add_outages(uptime, &mut periods);
    }
    for service in swarm.kernel.store.services() {
        if let Some(update) = &service.update_status
            && let Some(from) = update.started_at
        {
            periods.push(RunPeriod::new(
                FactTopic::Update,
                service.name(),
                from,
                update.completed_at,
            ));
        }
    }

    periods.retain(|period| period.until_ns != Some(period.from_ns));
    periods
}

fn add_shortages(uptime: &ServiceUptime, periods: &mut Vec<RunPeriod>) {
    let name = &uptime.service;
    // The points at which the service becomes under-replicated, or ceases to be.
    let mut changes = uptime
        .series
        .chunk_by(|a, b| a.is_under_replicated() == b.is_under_replicated())
        .map(|points| points[0])
        .peekable();

    while let Some(change) = changes.next() {
        if change.is_under_replicated() {
            let until = changes.peek().map(|next| next.at_ns);
            periods.push(RunPeriod::new(
                FactTopic::Shortage,
                name,
                change.at_ns,
                until,
            ));
        }
    }
}

/// Adds the outages of a service. A start that is late or has not succeeded counts as one.
fn add_outages(uptime: &ServiceUptime, periods: &mut Vec<RunPeriod>) {
    let period = |from, until| RunPeriod::new(FactTopic::Outage, &uptime.service, from, until);

    let is_late = uptime.has_delayed_start || uptime.startup_ns.is_none();
    if is_late && let Some(from) = uptime.desired_at_ns {
        let until = uptime.startup_ns.map(|startup_ns| from + startup_ns);
        periods.push(period(from, until));
    }
    for outage in &uptime.outages {
        periods.push(period(outage.from_ns, outage.until_ns));
    }
}
