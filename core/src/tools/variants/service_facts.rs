//! The facts about each service of a run: its outages, its replicas, its last update and its data.

use std::sync::Arc;

use super::facts::{FactSource, rounded_duration};
use super::harms::FactHarm;
use super::{FactTopic, OutcomeFact, details, placement};
use crate::base::collections::FlatMap;
use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::cause::{CauseChain, CauseFinder, DataFate, EffectKind};
use crate::run::report::finding::{FindingKind, FindingSeverity};
use crate::run::report::outcome::Outcome;
use crate::state::message::{compare, experiment as message};
use crate::state::model::{Service, TaskState};
use crate::swarm::{ServiceStatus, Swarm};

impl<'r> FactSource<'r> {
    /// Adds the comparable results of each service, such as its outages and task counts. A removed
    /// service only gets an entry that says so.
    pub(super) fn services(&mut self, outcome: &'r Outcome, finder: &CauseFinder<'_>) {
        let simulation = self.simulation;
        let uptime: FlatMap<_, _> = outcome
            .verdict
            .uptime
            .iter()
            .map(|it| (it.id, it))
            .collect();
        let mut namesakes = FlatMap::<_, Vec<_>>::new();
        for service in &outcome.verdict.uptime {
            namesakes
                .entry(service.service.as_str())
                .or_default()
                .push(service);
        }
        for service in simulation.swarm().kernel.store.services() {
            let is_looping = self
                .unreported
                .contains_key(&(FindingKind::Loop, service.name()));
            let first_fact = self.facts.len();
            let mut is_lost = false;
            if let Some(uptime) = uptime
                .get(&service.id)
                .filter(|it| it.desired_at_ns.is_some())
            {
                is_lost = self.outages(
                    uptime,
                    unavailable_ns(
                        namesakes.get(&service.name()).map_or(&[], Vec::as_slice),
                        outcome.ended_at_ns,
                    ),
                );
                self.replicas(uptime);
            }
            self.end(service, uptime.get(&service.id).copied(), is_lost);
            if exits_with_zero(simulation.swarm(), service, is_looping) {
                for fact in &mut self.facts[first_fact..] {
                    fact.exits_with_zero = true;
                }
            }

            self.update(service);
            self.data(service, finder);
        }
        let removed = namesakes
            .keys()
            .filter(|it| !simulation.swarm().kernel.store.has_service_named(it));
        self.facts.extend(removed.map(|name| {
            OutcomeFact::new(
                FactTopic::Tasks,
                name,
                message::tasks_of(name),
                message::removed(),
            )
        }));
    }

    /// Adds the outages of a service. Returns whether it ends without any task, which this fact
    /// then stands for.
    fn outages(&mut self, uptime: &'r ServiceUptime, unavailable_ns: u64) -> bool {
        let (name, down_ns) = (uptime.service.as_str(), uptime.down_ns);
        let fact = OutcomeFact::new(
            FactTopic::Outage,
            name,
            compare::value(name),
            message::stays_up(),
        );
        let outage = self.take(&[FindingKind::Outage], name);
        let shortage = SHORTAGES
            .iter()
            .find_map(|&it| self.unreported.get(&(it, name)).copied());
        let has = |kind| self.unreported.contains_key(&(kind, name));
        let is_final = self.simulation.is_settled()
            || has(FindingKind::Short)
            || has(FindingKind::RestartsUsedUp)
            // In a restart loop, a single outage means that no restart made a task available, so it
            // counts as final.
            || has(FindingKind::Loop) && uptime.outages.len() == 1;
        let start = || {
            self.chains
                .longest(name, &|it| it.effect == EffectKind::LateStart)
        };
        let fact = match (uptime.startup_ns, uptime.outages.last()) {
            (None, _) => {
                let waited_ns = self
                    .simulation
                    .moment()
                    .time
                    .since(uptime.desired_at_ns.unwrap_or_default());
                fact.bad(message::never_up(), waited_ns, None)
                    .because(start())
            }
            (Some(startup_ns), None) if uptime.has_delayed_start => fact
                .bad(
                    message::up_after(rounded_duration(startup_ns)),
                    startup_ns,
                    None,
                )
                .because(start()),
            (Some(_), None) if unavailable_ns > 0 => fact.bad(
                if uptime.series.last().is_some_and(|it| it.desired == 0) {
                    message::stays_off()
                } else {
                    message::off_for(rounded_duration(unavailable_ns))
                },
                unavailable_ns,
                Some(message::switched_off(name)),
            ),
            (Some(_), None) => fact,
            (Some(_), Some(last)) => {
                let stays_down = last.until_ns.is_none() && is_final;
                let value = match uptime.outages.len() {
                    _ if stays_down => message::stays_down(),
                    1 if last.until_ns.is_none() => message::down_at_end(rounded_duration(down_ns)),
                    1 => message::down_for(rounded_duration(down_ns)),
                    count if has(FindingKind::Loop) => {
                        message::down_in_loop(count as u64, rounded_duration(down_ns))
                    }
                    count => message::down_often(count as u64, rounded_duration(down_ns)),
                };
                let is_meant = |it: &CauseChain| {
                    it.effect == EffectKind::Outage && !(stays_down && it.is_over)
                };
                fact.bad(value, down_ns, None)
                    .because(self.chains.longest(name, &is_meant))
            }
        };
        let is_lost = [message::stays_down(), message::never_up()].contains(&fact.value);
        let harm = match (shortage, outage) {
            (Some(finding), _) if is_lost => Some(FactHarm::of(finding)),
            (_, Some(finding)) => Some(FactHarm::of(finding)),
            // The outages of a restart loop count as that loop.
            _ if has(FindingKind::Loop) => None,
            // The observer has no finding for a late start, or for a service that is switched off.
            _ => fact
                .is_bad
                .then(|| FactHarm::passing(FindingSeverity::of_outage(fact.amount))),
        };
        self.facts.push(OutcomeFact {
            obstacle: shortage.and_then(details::reason_of),
            ..fact.with_harm(harm)
        });
        is_lost
    }

    /// Adds how long a service took to start, and the fewest available tasks that it had
    /// afterwards.
    fn replicas(&mut self, uptime: &ServiceUptime) {
        let (name, Some(startup_ns)) = (&uptime.service, uptime.startup_ns) else {
            return;
        };
        let start = OutcomeFact::new(
            FactTopic::Start,
            name,
            message::start_of(name),
            message::takes(rounded_duration(startup_ns)),
        );
        let chain = |effect| self.chains.longest(name, &|it| it.effect == effect);
        let start = OutcomeFact {
            amount: startup_ns,
            ..start.because(chain(EffectKind::LateStart))
        };
        let mut fewest = OutcomeFact::new(
            FactTopic::Fewest,
            name,
            message::fewest_of(name),
            message::none_lost(),
        );
        if let Some(lowest) = uptime.lowest {
            let is_lowest = |chain: &CauseChain| {
                let mut points = uptime.series.iter();
                matches!(chain.effect, EffectKind::Outage | EffectKind::Shortfall)
                    && points
                        .any(|it| (it.at_ns, it.available) == (chain.from_ns, lowest.available))
            };
            let value = message::available(lowest.available, lowest.target());
            fewest = fewest
                .bad(value, lowest.available, None)
                .because(self.chains.longest(name, &is_lowest));
        }
        let shortage = OutcomeFact::new(
            FactTopic::Shortage,
            name,
            message::shortage_of(name),
            compare::duration(rounded_duration(uptime.short_ns)),
        );
        self.facts.extend([
            start,
            fewest,
            OutcomeFact {
                amount: uptime.short_ns,
                ..shortage
            },
        ]);
    }

    fn end(&mut self, service: &'r Service, uptime: Option<&ServiceUptime>, is_lost: bool) {
        let (name, swarm) = (service.name(), self.simulation.swarm());
        let status = ServiceStatus::of(swarm, service);
        let count = if status.is_job {
            status.present().min(status.wanted)
        } else {
            status.present() + placement::unreported_count(swarm, service)
        };
        let short = self.take(&SHORTAGES, name).filter(|it| {
            it.kind != FindingKind::Short || count < status.wanted || count == status.present()
        });
        let value = if status.is_job {
            compare::count_of
        } else if count > status.wanted
            && swarm
                .kernel
                .store
                .tasks_of_service(service.id)
                .any(|it| it.is_wanted() && it.spec != service.spec.task)
        {
            message::running_with_old
        } else {
            message::running
        };
        let fact = OutcomeFact::new(
            FactTopic::Tasks,
            name,
            message::tasks_of(name),
            value(count, status.wanted),
        );
        self.facts.push(
            OutcomeFact {
                amount: count,
                is_bad: short.is_some(),
                obstacle: short.and_then(details::reason_of),
                harm: short.filter(|_| !is_lost).map(FactHarm::of),
                is_as_created: uptime.is_some_and(|it| {
                    it.series
                        .iter()
                        .skip_while(|it| it.desired == 0)
                        .all(|it| it.desired == count)
                }),
                cause: short.map(details::of_finding),
                ..fact
            }
            .because(
                short
                    .filter(|it| it.kind != FindingKind::Loop)
                    .and_then(|it| it.cause.clone()),
            ),
        );
        if !status.is_job {
            self.facts.extend(placement::facts(swarm, service));
        }
    }

    fn update(&mut self, service: &'r Service) {
        let name = service.name();
        let fact = OutcomeFact::new(
            FactTopic::Update,
            name,
            message::update_of(name),
            compare::not_ended(),
        );
        let kinds = [
            FindingKind::UpdateStuck,
            FindingKind::UpdatePaused,
            FindingKind::RolledBack,
        ];
        if let Some(found) = self.take(&kinds, name) {
            let value = match found.kind {
                FindingKind::UpdateStuck => message::stuck(),
                FindingKind::UpdatePaused => message::paused(),
                _ => message::rolled_back(),
            };
            let detail = details::of_finding(found);
            let mut fact = fact
                .bad(value, 0, Some(detail.clone()))
                .with_harm(Some(FactHarm::of(found)))
                .because(found.cause.clone());
            if found.kind == FindingKind::UpdateStuck
                && fact.chain.as_ref().is_some_and(|it| it.blames_node)
            {
                // The recorded causes only say what happened to the node. Append the finding's
                // reason why the update does not recover.
                fact.cause = fact.cause.map(|it| message::causes(it, detail));
            }
            return self.facts.push(fact);
        }
        let times = service
            .update_status
            .as_ref()
            .and_then(|it| Some((it.started_at?, it.completed_at)));
        let cause = || Some(details::of_update(self.simulation.swarm(), service));
        let fact = match times {
            Some((from, Some(to))) if to > from => OutcomeFact {
                value: message::takes(rounded_duration(to.since(from))),
                amount: to.since(from),
                cause: cause(),
                ..fact
            },
            Some((_, None)) => OutcomeFact {
                cause: cause(),
                ..fact
            },
            // Add nothing if there was no update, or if it took no time, like an imported one that
            // ended before the run.
            _ => return,
        };
        self.facts.push(fact);
    }

    fn data(&mut self, service: &'r Service, finder: &CauseFinder<'_>) {
        let name = service.name();
        let fact = OutcomeFact::new(
            FactTopic::Data,
            name,
            message::data_of(name),
            message::kept(),
        );
        let found = self
            .take(&[FindingKind::DataLeftBehind], name)
            .map(|it| it.message.clone());
        let (fate, chain) = (
            finder.data_fate(service),
            finder
                .explain_data_losses(service)
                .into_iter()
                .next()
                .map(Arc::new),
        );
        let harm = Some(FactHarm {
            is_lasting: true,
            ..FactHarm::passing(FindingSeverity::Critical)
        });
        self.facts.extend(
            fate.max(found.as_ref().map(|_| DataFate::LeftBehind))
                .map(|fate| match fate {
                    DataFate::Kept => fact,
                    DataFate::Unused => OutcomeFact {
                        value: message::unused(),
                        ..fact
                    },
                    DataFate::LeftBehind => fact
                        .bad(message::left_behind(), 0, found)
                        .with_harm(harm)
                        .because(chain),
                    DataFate::Destroyed => fact
                        .bad(message::lost(), 0, None)
                        .with_harm(harm)
                        .because(chain),
                }),
        );
        if let Some(it) = self.take(&[FindingKind::TwoWriters, FindingKind::RunsTwice], name) {
            let value = if it.is_over {
                message::two_for(rounded_duration(it.lasting_ns))
            } else {
                message::two_at_end()
            };
            let fact = OutcomeFact::new(
                FactTopic::Copies,
                name,
                message::copies_of(name),
                value.clone(),
            );
            self.facts.push(
                fact.bad(
                    value,
                    it.lasting_ns,
                    finder
                        .explain_duplicate(service)
                        .or_else(|| Some(it.message.clone())),
                )
                .with_harm(Some(FactHarm::of(it))),
            );
        }
    }
}

/// Whether the program of a service ends by itself with the exit code 0, once or in a loop.
fn exits_with_zero(swarm: &Swarm, service: &Service, is_looping: bool) -> bool {
    use TaskState::{Complete, Failed, Rejected};

    if !is_looping {
        return swarm.runs_now_and_then(service);
    }
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    tasks
        .filter(|it| matches!(it.status.state, Complete | Failed | Rejected))
        .max_by_key(|it| it.id)
        .is_some_and(|it| it.status.state == Complete)
}

/// Returns how long no task was available under one service name, counted from the first available
/// task. `services` are those that had the name. Unlike their outages, this includes time after
/// `docker service rm` or with 0 replicas.
fn unavailable_ns(services: &[&ServiceUptime], now: SimTime) -> u64 {
    let (mut covered, mut total_ns) = (None::<SimTime>, 0);
    for series in services.iter().map(|it| &it.series) {
        let ends = series.iter().skip(1).map(|it| it.at_ns).chain([now]);
        for (point, end) in series.iter().zip(ends).filter(|(it, _)| it.available > 0) {
            total_ns += covered.map_or(0, |until| point.at_ns.max(until).since(until));
            covered = covered.max(Some(end));
        }
    }
    total_ns + covered.map_or(0, |until| now.since(until))
}

const SHORTAGES: [FindingKind; 3] = [
    FindingKind::Loop,
    FindingKind::RestartsUsedUp,
    FindingKind::Short,
];
