//! The facts about each service of a run: its outages, its replicas, its last update and its data.

use std::sync::Arc;

use super::fact::OutcomeFact;
use super::harm::FactHarm;
use super::source::FactSource;
use super::value::{FactValue, rounded_duration};
use super::{details, placement};
use crate::base::collections::FlatMap;
use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::cause::{CauseChain, CauseFinder, DataFate, EffectKind};
use crate::run::moments::RunMoments;
use crate::run::report::duplicate;
use crate::run::report::finding::{FindingKind, FindingSeverity, NoRollback, RatedFinding};
use crate::run::report::outcome::Outcome;
use crate::run::scenario::FactTopic;
use crate::state::message::{compare, experiment as message};
use crate::state::model::{Service, TaskState, UpdateState};
use crate::swarm::{ServiceStatus, Swarm};

/// The findings that say that a service lacks tasks.
const SHORTAGES: [FindingKind; 3] = [
    FindingKind::Loop,
    FindingKind::RestartsUsedUp,
    FindingKind::Short,
];
const UPDATE_FAILURES: [FindingKind; 3] = [
    FindingKind::UpdateStuck,
    FindingKind::UpdatePaused,
    FindingKind::RolledBack,
];

impl<'r> FactSource<'r> {
    /// Adds the comparable results of each service, such as its outages and task counts. A removed
    /// service only gets an entry that says so.
    pub(super) fn add_services(&mut self, outcome: &'r Outcome, finder: &CauseFinder<'_>) {
        let store = &self.simulation.swarm().kernel.store;
        // A service that was removed and created again has several uptimes under one name.
        let mut uptimes_by_name = FlatMap::<_, Vec<_>>::new();
        let mut uptime_by_id = FlatMap::new();
        for uptime in &outcome.verdict.uptime {
            let name = uptime.service.as_str();
            uptimes_by_name.entry(name).or_default().push(uptime);
            uptime_by_id.insert(uptime.id, uptime);
        }

        for service in store.services() {
            let uptime = uptime_by_id.get(&service.id).copied();
            let unavailable_ns = match uptimes_by_name.get(&service.name()) {
                Some(namesakes) => unavailable_ns(namesakes, outcome.ended_at_ns),
                None => 0,
            };
            let first_fact = self.facts.len();
            self.add_availability(service, uptime, unavailable_ns);
            self.add_update(service);
            self.explain_kept_release(service, first_fact);
            self.add_data(service, finder);
            self.add_copies(service);
        }

        for name in uptimes_by_name.keys() {
            if !store.has_service_named(name) {
                let title = message::tasks_of(name);
                let fact = OutcomeFact::new(FactTopic::Tasks, name, title, FactValue::Removed);
                self.facts.push(fact);
            }
        }
    }

    fn has_finding(&self, kind: FindingKind, service: &'r str) -> bool {
        self.unreported.contains_key(&(kind, service))
    }

    fn late_start_chain(&self, service: &str) -> Option<Arc<CauseChain>> {
        self.chains
            .longest(service, &|chain| chain.effect == EffectKind::LateStart)
    }

    /// Adds the outages of a service, its replicas over time, and its tasks at the end.
    fn add_availability(
        &mut self,
        service: &'r Service,
        uptime: Option<&'r ServiceUptime>,
        unavailable_ns: u64,
    ) {
        // Ask before `add_final_tasks` takes the finding.
        let is_looping = self.has_finding(FindingKind::Loop, service.name());
        let first_fact = self.facts.len();

        let mut is_lost = false;
        if let Some(uptime) = uptime
            && uptime.desired_at_ns.is_some()
        {
            is_lost = self.add_outages(uptime, unavailable_ns);
            self.add_replicas(uptime);
        }
        self.add_final_tasks(service, uptime, is_lost);

        if exits_with_zero(self.simulation.swarm(), service, is_looping) {
            for fact in &mut self.facts[first_fact..] {
                fact.exits_with_zero = true;
            }
        }
    }

    /// Adds the outages of a service. Returns whether it ends without any task, which this fact
    /// then stands for.
    fn add_outages(&mut self, uptime: &'r ServiceUptime, unavailable_ns: u64) -> bool {
        let name = uptime.service.as_str();
        let outage = self.take_finding(&[FindingKind::Outage], name);
        let shortage = SHORTAGES
            .iter()
            .find_map(|&kind| self.unreported.get(&(kind, name)).copied());

        let fact = self.outage_fact(uptime, unavailable_ns);
        let is_lost = matches!(fact.meaning, FactValue::StaysDown | FactValue::NeverUp);
        let harm = match (shortage, outage) {
            (Some(finding), _) if is_lost => Some(FactHarm::of(finding)),
            (_, Some(finding)) => Some(FactHarm::of(finding)),
            // The outages of a restart loop count as that loop.
            _ if self.has_finding(FindingKind::Loop, name) => None,
            // The observer has no finding for a late start, or for a service that is switched off.
            _ if fact.is_bad => Some(FactHarm::passing(FindingSeverity::of_outage(fact.amount))),
            _ => None,
        };

        self.facts.push(OutcomeFact {
            obstacle: shortage.and_then(details::reason_of),
            ..fact.with_harm(harm)
        });
        is_lost
    }

    /// Says whether a service never came up, was down, started late, was switched off or stayed up.
    /// Unlike its outages, `unavailable_ns` includes the time in which it was removed or scaled to
    /// 0.
    fn outage_fact(&self, uptime: &'r ServiceUptime, unavailable_ns: u64) -> OutcomeFact {
        let name = uptime.service.as_str();
        let title = compare::value(name);
        let fact = OutcomeFact::new(FactTopic::Outage, name, title, FactValue::StaysUp);

        let Some(startup_ns) = uptime.startup_ns else {
            let now = self.simulation.moment().time;
            let waited_ns = now.since(uptime.desired_at_ns.unwrap_or_default());
            return fact
                .bad(FactValue::NeverUp, waited_ns, None)
                .because(self.late_start_chain(name));
        };

        if !uptime.outages.is_empty() {
            self.with_outages(fact, uptime)
        } else if uptime.has_delayed_start {
            let value = FactValue::UpAfter(rounded_duration(startup_ns));
            fact.bad(value, startup_ns, None)
                .because(self.late_start_chain(name))
        } else if unavailable_ns > 0 {
            let value = if uptime.series.last().is_some_and(|it| it.desired == 0) {
                FactValue::StaysOff
            } else {
                FactValue::OffFor(rounded_duration(unavailable_ns))
            };
            fact.bad(value, unavailable_ns, Some(message::switched_off(name)))
        } else {
            fact
        }
    }

    /// Whether a service that is down at the end of the run would stay down.
    fn is_last_outage_final(&self, uptime: &'r ServiceUptime) -> bool {
        let name = uptime.service.as_str();
        // In a restart loop, a single outage means that no restart made a task available.
        self.simulation.is_settled()
            || self.has_finding(FindingKind::Short, name)
            || self.has_finding(FindingKind::RestartsUsedUp, name)
            || (self.has_finding(FindingKind::Loop, name) && uptime.outages.len() == 1)
    }

    /// Puts the downtime of a service that has had outages into `fact`, with its cause.
    fn with_outages(&self, fact: OutcomeFact, uptime: &'r ServiceUptime) -> OutcomeFact {
        let name = uptime.service.as_str();
        let count = uptime.outages.len() as u64;
        let is_looping = self.has_finding(FindingKind::Loop, name);

        let is_final = self.is_last_outage_final(uptime);
        let is_down_at_end = uptime
            .outages
            .last()
            .is_some_and(|it| it.until_ns.is_none());
        let stays_down = is_down_at_end && is_final;

        let downtime = rounded_duration(uptime.down_ns);
        let value = match count {
            _ if stays_down => FactValue::StaysDown,
            1 if is_down_at_end => FactValue::DownAtEnd(downtime),
            1 => FactValue::DownFor(downtime),
            _ if is_looping => FactValue::DownInLoop {
                count,
                total: downtime,
            },
            _ => FactValue::DownOften {
                count,
                total: downtime,
            },
        };

        // Only the last outage explains why a service stays down.
        let chain = self.chains.longest(name, &|chain| {
            chain.effect == EffectKind::Outage && !(stays_down && chain.is_over)
        });
        fact.bad(value, uptime.down_ns, None).because(chain)
    }

    /// Adds how long a service took to start, the fewest available tasks that it had afterwards,
    /// and how long it lacked any.
    fn add_replicas(&mut self, uptime: &ServiceUptime) {
        let Some(startup_ns) = uptime.startup_ns else {
            return;
        };
        let name = &uptime.service;

        let start_time = FactValue::Takes(rounded_duration(startup_ns));
        let start = OutcomeFact::new(FactTopic::Start, name, message::start_of(name), start_time)
            .with_amount(startup_ns)
            .because(self.late_start_chain(name));
        let fewest = self.fewest_fact(uptime);
        let shortage = OutcomeFact::new(
            FactTopic::Shortage,
            name,
            message::shortage_of(name),
            FactValue::Duration(rounded_duration(uptime.short_ns)),
        )
        .with_amount(uptime.short_ns);

        self.facts.extend([start, fewest, shortage]);
    }

    fn fewest_fact(&self, uptime: &ServiceUptime) -> OutcomeFact {
        let name = &uptime.service;
        let title = message::fewest_of(name);
        let fact = OutcomeFact::new(FactTopic::Fewest, name, title, FactValue::NoneLost);
        let Some(lowest) = uptime.lowest else {
            return fact;
        };

        let begins_at_lowest = |chain: &CauseChain| {
            let mut points = uptime.series.iter();
            matches!(chain.effect, EffectKind::Outage | EffectKind::Shortfall)
                && points.any(|it| it.at_ns == chain.from_ns && it.available == lowest.available)
        };
        let value = FactValue::Available {
            available: lowest.available,
            wanted: lowest.target(),
        };
        fact.bad(value, lowest.available, None)
            .because(self.chains.longest(name, &begins_at_lowest))
    }

    /// Adds how many tasks a service has at the end, and where. If the service `is_lost`, the fact
    /// about its outage has the harm already.
    fn add_final_tasks(
        &mut self,
        service: &'r Service,
        uptime: Option<&ServiceUptime>,
        is_lost: bool,
    ) {
        let name = service.name();
        let swarm = self.simulation.swarm();
        let status = ServiceStatus::of(swarm, service);
        // A job counts its completed tasks. A service counts the tasks that really run, whether or
        // not the managers know of them.
        let count = if status.is_job {
            status.present().min(status.wanted)
        } else {
            // Even a task that they have deleted can still answer.
            let available = uptime
                .and_then(|it| it.series.last())
                .map_or(0, |it| it.available);
            available.max(status.present() + placement::unreported_count(swarm, service))
        };

        let value = final_task_count(swarm, service, &status, count);
        let mut fact = OutcomeFact::new(FactTopic::Tasks, name, message::tasks_of(name), value);
        fact.amount = count;
        fact.is_as_created = uptime.is_some_and(|it| has_always_desired(it, count));

        // A service is not short if tasks that the managers do not know of make up for it.
        let is_made_up_for = count >= status.wanted && count != status.present();
        if let Some(shortage) = self.take_finding(&SHORTAGES, name)
            && !(shortage.kind == FindingKind::Short && is_made_up_for)
        {
            let harm = (!is_lost).then(|| FactHarm::of(shortage));
            fact = Self::with_shortage(fact, shortage, harm);
        }

        self.facts.push(fact);
        if !status.is_job {
            self.facts.extend(placement::facts(swarm, service));
        }
    }

    /// Marks a count of tasks as bad, and explains it by the finding on their `shortage`.
    fn with_shortage(
        fact: OutcomeFact,
        shortage: &RatedFinding,
        harm: Option<FactHarm>,
    ) -> OutcomeFact {
        let fact = OutcomeFact {
            is_bad: true,
            is_looping: shortage.kind == FindingKind::Loop,
            obstacle: details::reason_of(shortage),
            cause: Some(details::reason_or_message(shortage)),
            harm,
            ..fact
        };
        // A restart loop keeps the finding's own words, which a chain of causes would replace.
        if shortage.kind == FindingKind::Loop {
            return fact;
        }
        fact.because(shortage.cause.clone())
    }

    /// Adds how the last update of a service has failed or how long it took, if there was one.
    fn add_update(&mut self, service: &'r Service) {
        let name = service.name();
        let title = message::update_of(name);
        let mut fact = OutcomeFact::new(FactTopic::Update, name, title, FactValue::NotEnded);

        // An update that has skipped a paused node has the finding of a paused one. It stays
        // unreported here, so that an answer states it in its own words.
        let state = service.update_status.as_ref().map(|it| it.state);
        let is_paused = matches!(
            state,
            Some(UpdateState::Paused | UpdateState::RollbackPaused)
        );
        let mut failures = UPDATE_FAILURES.to_vec();
        failures.retain(|kind| is_paused || *kind != FindingKind::UpdatePaused);
        if let Some(finding) = self.take_finding(&failures, name) {
            // That an update "is rolled back" is said of the update, and not of its rollback.
            fact.is_rollback = finding.kind != FindingKind::RolledBack
                && matches!(
                    state,
                    Some(UpdateState::RollbackStarted | UpdateState::RollbackPaused)
                );
            self.facts.push(failed_update(fact, finding));
            return;
        }

        let Some(status) = &service.update_status else {
            return;
        };
        let Some(started_at) = status.started_at else {
            return;
        };
        if let Some(completed_at) = status.completed_at {
            // Skip an update that took no time, like an imported one that ended before the run.
            if completed_at <= started_at {
                return;
            }
            let lasting_ns = completed_at.since(started_at);
            fact = fact
                .with_value(FactValue::Takes(rounded_duration(lasting_ns)))
                .with_amount(lasting_ns);
        }

        fact.is_rollback = matches!(
            status.state,
            UpdateState::RollbackStarted | UpdateState::RollbackCompleted
        );
        fact.cause = Some(details::update_settings(self.simulation.swarm(), service));
        self.facts.push(fact);
    }

    /// Says in the facts of a service, which begin at `first_fact`, why a release whose tasks do
    /// not work is not rolled back.
    fn explain_kept_release(&mut self, service: &Service, first_fact: usize) {
        let Some(reason) = NoRollback::of(self.simulation.swarm(), service) else {
            return;
        };
        let why = reason.message(service);

        for fact in &mut self.facts[first_fact..] {
            if fact.topic == FactTopic::Update && matches!(fact.meaning, FactValue::Takes(_)) {
                let harm = FactHarm {
                    severity: FindingSeverity::High,
                    is_lasting: true,
                    is_loop: false,
                };
                let complete = fact
                    .clone()
                    .bad(FactValue::CountedAsComplete, 0, Some(why.clone()));
                *fact = complete.with_harm(Some(harm));
            }
            if fact.topic == FactTopic::Update || fact.meaning == FactValue::StaysDown {
                fact.no_rollback = Some(why.clone());
            }
        }
    }

    /// Adds what has become of the local data of a service, if it has had any.
    fn add_data(&mut self, service: &'r Service, finder: &CauseFinder<'_>) {
        let name = service.name();
        // The observer and the cause log can each know of a loss. The worse fate counts.
        let finding = self.take_finding(&[FindingKind::DataLeftBehind], name);
        let observed_fate = finding.map(|_| DataFate::LeftBehind);
        let Some(fate) = finder.data_fate(service).max(observed_fate) else {
            return;
        };

        let value = match fate {
            DataFate::Kept => FactValue::Kept,
            DataFate::Unused => FactValue::Unused,
            DataFate::CacheLost => FactValue::CacheLost,
            DataFate::LeftBehind => FactValue::LeftBehind,
            DataFate::DatabaseLost | DataFate::Destroyed => FactValue::Lost,
        };
        let mut fact = OutcomeFact::new(FactTopic::Data, name, message::data_of(name), value);

        if fate == DataFate::LeftBehind {
            fact.cause = finding.map(|it| it.message.clone());
        }
        if fate >= DataFate::CacheLost {
            fact.is_bad = true;
            fact.harm = Some(match fate {
                // A cache fills again.
                DataFate::CacheLost => FactHarm::passing(FindingSeverity::Low),
                _ => FactHarm {
                    severity: FindingSeverity::Critical,
                    is_lasting: true,
                    is_loop: false,
                },
            });
            let worst_loss = finder.explain_data_losses(service).into_iter().next();
            fact = fact.because(worst_loss.map(Arc::new));
        }
        self.facts.push(fact);
    }

    /// Adds for how long a replica ran twice, if one did.
    fn add_copies(&mut self, service: &'r Service) {
        let name = service.name();
        let kinds = [FindingKind::TwoWriters, FindingKind::RunsTwice];
        let Some(finding) = self.take_finding(&kinds, name) else {
            return;
        };

        let moments = self
            .moments
            .get_or_init(|| RunMoments::new(self.simulation));
        let duplicates = moments.duplicates(service.id);
        // A finding ends when the managers delete a task, whose container may run on.
        let is_lasting =
            !finding.is_over || duplicates.iter().any(|it| it.time.end == SimTime::MAX);
        let value = if is_lasting {
            FactValue::TwoAtEnd
        } else {
            FactValue::TwoFor(rounded_duration(finding.lasting_ns))
        };

        let cause = duplicates
            .iter()
            .find(|it| it.time.contains(&finding.from) && it.marked_down.is_some())
            .and_then(|it| duplicate::explain(moments, it))
            .unwrap_or_else(|| finding.message.clone());
        self.facts.push(OutcomeFact {
            amount: finding.lasting_ns,
            is_bad: true,
            cause: Some(cause),
            harm: Some(FactHarm {
                is_lasting,
                ..FactHarm::of(finding)
            }),
            // If two writers have come and gone, the containers at the end are others.
            has_two_writers: finding.kind == FindingKind::TwoWriters
                && !(is_lasting && finding.is_over),
            ..OutcomeFact::new(FactTopic::Copies, name, message::copies_of(name), value)
        });
    }
}

fn final_task_count(
    swarm: &Swarm,
    service: &Service,
    status: &ServiceStatus,
    count: u64,
) -> FactValue {
    let has_old_task = || {
        let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
        tasks.any(|task| task.is_wanted() && task.spec != service.spec.task)
    };

    if status.is_job {
        FactValue::Completed {
            completed: count,
            wanted: status.wanted,
        }
    } else if count > status.wanted && has_old_task() {
        FactValue::RunningWithOld {
            running: count,
            wanted: status.wanted,
        }
    } else {
        FactValue::Running {
            running: count,
            wanted: status.wanted,
        }
    }
}

/// Whether a service has desired `count` tasks ever since it first desired any.
fn has_always_desired(uptime: &ServiceUptime, count: u64) -> bool {
    uptime
        .series
        .iter()
        .skip_while(|point| point.desired == 0)
        .all(|point| point.desired == count)
}

/// Puts into the `fact` of an update that it is stuck or paused, or was rolled back.
fn failed_update(fact: OutcomeFact, finding: &RatedFinding) -> OutcomeFact {
    let value = match finding.kind {
        FindingKind::UpdateStuck => FactValue::Stuck,
        FindingKind::UpdatePaused => FactValue::Paused,
        _ => FactValue::RolledBack,
    };
    let reason = details::reason_or_message(finding);
    let mut fact = fact
        .bad(value, 0, Some(reason.clone()))
        .with_harm(Some(FactHarm::of(finding)))
        .because(finding.cause.clone());

    let blames_node = fact.chain.as_ref().is_some_and(|it| it.blames_node);
    if finding.kind == FindingKind::UpdateStuck && blames_node {
        // The recorded causes only say what happened to the node. Append the finding's reason why
        // the update does not recover.
        fact.cause = fact.cause.map(|cause| message::causes(cause, reason));
    }
    fact
}

/// Whether the program of a service ends by itself with the exit code 0, once or in a loop.
fn exits_with_zero(swarm: &Swarm, service: &Service, is_looping: bool) -> bool {
    if !is_looping {
        return swarm.runs_now_and_then(service);
    }
    let last_end = swarm.task_ends.newest(service.id);
    // A server also exits with 0 when it is stopped for failing its health check.
    last_end.is_some_and(|end| {
        end.task.status.state == TaskState::Complete && end.unhealthy_container.is_none()
    })
}

/// Returns how long no task was available under one service name, counted from the first available
/// task. `services` are those that had the name. Unlike their outages, this includes time after
/// `docker service rm` or with 0 replicas.
fn unavailable_ns(services: &[&ServiceUptime], now: SimTime) -> u64 {
    let mut available_until: Option<SimTime> = None;
    let mut total_ns = 0;
    for series in services.iter().map(|it| &it.series) {
        let ends = series.iter().skip(1).map(|it| it.at_ns).chain([now]);
        for (point, end) in series.iter().zip(ends).filter(|(it, _)| it.available > 0) {
            if let Some(until) = available_until
                && until < point.at_ns
            {
                total_ns += point.at_ns.since(until);
            }
            available_until = available_until.max(Some(end));
        }
    }

    total_ns + available_until.map_or(0, |until| now.since(until))
}
