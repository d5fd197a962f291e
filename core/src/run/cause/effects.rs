//! Lists the outages and other problems of a run, and builds the chain of causes for each.

use std::cell::OnceCell;
use std::cmp::Reverse;

use super::index::{LeaderGap, SwarmCauseIndex, TaskLifecycle};
use super::replicas::UnderReplicatedPeriod;
use super::triggers::{Trigger, TriggerKind, blames_one_node, merged};
use super::waits::WaitList;
use super::{CauseChain, CausePart, CauseTrigger, DataFate, EffectKind, SWARM, reason, rounded};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::ids::ServiceId;
use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::cause::command_name::within_sentence;
use crate::state::message::{
    CommandLine, Message, cause as message, experiment, service as advice,
};
use crate::state::model::Service;
use crate::swarm::cause_log::{CauseEntry, NodeSetback, ShutdownReason, SpecEvent};
use crate::swarm::local_data::has_local_data;
use crate::swarm::{Degradation, DegradedPeriod, Swarm};

/// Per service, only this many of the worst past outages, and of the worst data losses, get a chain
/// of causes.
const CHAIN_COUNT_MAX: usize = 3;

/// What a report has found wrong with a service, and wants to have explained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServiceSymptom {
    LacksTasks,
    UpdateStuck,
    UpdatePaused,
    RolledBack,
}

/// Builds the chains of causes for the problems of a run from `since` on. It indexes the cause log
/// only if there is something to explain.
pub(crate) struct CauseFinder<'s> {
    swarm: &'s Swarm,
    since: SimTime,
    past: OnceCell<SwarmCauseIndex<'s>>,
}

impl<'s> CauseFinder<'s> {
    pub(crate) const fn new(swarm: &'s Swarm, since: SimTime) -> Self {
        Self {
            swarm,
            since,
            past: OnceCell::new(),
        }
    }

    /// Returns the indexed cause log, or `None` if the log is not complete up to `until`.
    fn past(&self, until: SimTime) -> Option<&SwarmCauseIndex<'s>> {
        self.swarm
            .causes
            .covers(until)
            .then(|| self.past.get_or_init(|| SwarmCauseIndex::of(self.swarm)))
    }

    /// Returns the indexed cause log, or `None` if it does not cover the whole run.
    pub(super) fn complete_cause_index(&self) -> Option<&SwarmCauseIndex<'s>> {
        self.past(self.swarm.kernel.now)
    }

    /// Returns the chains of causes of the outages and other problems that began at or after
    /// `since`, in order of time.
    pub(crate) fn chains(
        &self,
        services: &[ServiceUptime],
        symptoms: &[(&str, ServiceSymptom)],
    ) -> Vec<CauseChain> {
        let periods = self.swarm.degraded_periods();
        let mut all: Vec<_> = periods
            .of_quorum()
            .iter()
            .filter_map(|it| self.of_quorum(it))
            .collect();
        let lacking = symptoms
            .iter()
            .filter(|it| it.1 == ServiceSymptom::LacksTasks);
        let lacking: FlatSet<&str> = lacking.map(|it| it.0).collect();
        for service in services {
            let is_lacking = lacking.contains(&service.service.as_str());
            all.extend(self.of_start(service, is_lacking));
            all.extend(self.of_outages(service));
            all.extend(self.of_shortfalls(service, is_lacking));
        }
        all.extend(symptoms.iter().filter_map(|it| self.of_update(it.0, it.1)));
        all.extend(
            self.swarm
                .kernel
                .store
                .services()
                .flat_map(|it| self.of_data(it)),
        );
        all.extend(self.of_commands());
        all.retain(|it| it.from_ns >= self.since);
        all.order_by_key(|it| it.from_ns);
        all
    }

    /// Returns what has become of the local data of a service. None if it has had none, or the log
    /// is not complete.
    pub(crate) fn data_fate(&self, service: &Service) -> Option<DataFate> {
        self.cause_index_for_data(service)?.data_fate(service.id)
    }

    /// Explains why a replica ran twice, if the managers replaced a task whose node was unreachable
    /// but still running.
    pub(crate) fn of_copies(&self, service: &Service) -> Option<Message> {
        use NodeSetback::{CutOff, EngineKilled, Frozen, Stalled};
        let past = self.complete_cause_index()?;
        let mut tasks = past.services.get(&service.id)?.slots.values().flatten();
        tasks.find_map(|life| {
            let (at, ShutdownReason::NodeDown) = life.ran_at().and(life.unwanted())? else {
                return None;
            };
            let setback =
                past.setback_at(life.node, at, &[CutOff, EngineKilled, Frozen, Stalled])?;
            Some(experiment::ran_on(
                &past.task_name(life),
                past.hostname(life.node),
                reason(&self.shown(vec![setback]))?,
            ))
        })
    }

    /// Explains the longest leader election during which the managers kept their quorum. A lost
    /// quorum is explained separately.
    pub(crate) fn of_election(&self) -> Option<Message> {
        let now = self.swarm.kernel.now;
        let past = self.past(now)?;
        let elections = past.leader_gaps.iter();
        let elections = elections.filter(|it| it.quorum_losses.is_empty() && it.time.end <= now);
        let lasting_ns = |gap: &LeaderGap<'_>| gap.time.end.since(gap.time.start);
        let gap = elections.max_by_key(|it| lasting_ns(it))?;
        Some(message::because(
            message::leader_was_lost(rounded(lasting_ns(gap))),
            reason(&self.shown(past.why_no_leader(gap, gap.time.start)))?,
        ))
    }

    fn cause_index_for_data(&self, service: &Service) -> Option<&SwarmCauseIndex<'s>> {
        let mut specs = service.previous_spec.iter().chain([&service.spec]);
        let has_data = !service.spec.mode.is_job() && specs.any(|it| has_local_data(&it.task));
        has_data.then(|| self.past(self.swarm.kernel.now))?
    }

    /// Explains the worst losses of the data of a service, the worst first.
    pub(crate) fn of_data(&self, service: &Service) -> Vec<CauseChain> {
        let losses = self
            .cause_index_for_data(service)
            .into_iter()
            .flat_map(|it| it.data_losses(service.id, self.since));
        let chains = losses.map(|it| {
            self.chain(
                EffectKind::Data,
                service.name(),
                it.at,
                it.message.masked(&self.swarm.kernel.mask),
                it.triggers,
            )
        });
        chains.take(CHAIN_COUNT_MAX).collect()
    }

    fn period(
        &self,
        service: ServiceId,
        from: SimTime,
        until: Option<SimTime>,
        available: u64,
    ) -> UnderReplicatedPeriod {
        UnderReplicatedPeriod {
            service,
            from,
            until: until.unwrap_or(self.swarm.kernel.now),
            is_over: until.is_some(),
            available,
        }
    }

    fn of_period(
        &self,
        effect: EffectKind,
        service: &str,
        period: UnderReplicatedPeriod,
        sentence: Message,
    ) -> Option<CauseChain> {
        let (triggers, parts) = self.past(period.until)?.explain_period(period);
        let chain = self.chain(effect, service, period.from, sentence, triggers);
        Some(chain.lasting(period.until, period.is_over, parts))
    }

    fn of_start(&self, service: &ServiceUptime, is_lacking: bool) -> Option<CauseChain> {
        let (name, from) = (&service.service, service.desired_at_ns?);
        let sentence = match service.startup_ns {
            Some(startup_ns) if service.has_delayed_start => {
                message::started_late(name, rounded(startup_ns))
            }
            None if is_lacking && service.series.last()?.desired > 0 => {
                message::never_available(name)
            }
            _ => return None,
        };
        let period = self.period(service.id, from, service.startup_ns.map(|it| from + it), 0);
        self.of_period(EffectKind::LateStart, name, period, sentence)
    }

    fn of_outages(&self, service: &ServiceUptime) -> Vec<CauseChain> {
        let (mut ended, open): (Vec<_>, Vec<_>) = service
            .outages
            .iter()
            .filter(|it| it.from_ns >= self.since)
            .partition(|it| it.until_ns.is_some());
        ended.order_by_key(|it| Reverse(it.lasting_ns));
        let chains = ended
            .into_iter()
            .take(CHAIN_COUNT_MAX)
            .chain(open)
            .filter_map(|outage| {
                let period = self.period(service.id, outage.from_ns, outage.until_ns, 0);
                let say = if period.is_over {
                    message::was_down
                } else {
                    message::is_down
                };
                let sentence = outage.with_place(say(&service.service, rounded(outage.lasting_ns)));
                self.of_period(EffectKind::Outage, &service.service, period, sentence)
            });
        chains.collect()
    }

    /// Explains a service's longest period with the fewest available tasks, and the current period
    /// if tasks are still missing. Skips periods without any available task, which are outages.
    fn of_shortfalls(&self, service: &ServiceUptime, is_lacking: bool) -> Vec<CauseChain> {
        let series = &service.series;
        let period = |index: usize| {
            let until = series.get(index + 1).map(|it| it.at_ns);
            self.period(
                service.id,
                series[index].at_ns,
                until,
                series[index].available,
            )
        };
        let short = (0..series.len())
            .filter(|&it| series[it].is_under_replicated() && series[it].at_ns >= self.since);
        let worst = short.min_by_key(|&it| {
            (
                series[it].available,
                Reverse(period(it).until.since(series[it].at_ns)),
            )
        });
        let last = series.len().checked_sub(1).filter(|&it| {
            Some(it) != worst
                && (series[it].is_under_replicated()
                    || is_lacking && series[it].available < series[it].desired)
        });
        let chains = worst
            .into_iter()
            .chain(last)
            .filter(|&it| series[it].available > 0)
            .filter_map(|index| {
                let (period, name) = (period(index), &service.service);
                let (available, desired) = (period.available, series[index].desired);
                let sentence = if period.is_over {
                    message::was_short(
                        name,
                        available,
                        desired,
                        rounded(period.until.since(period.from)),
                    )
                } else {
                    message::is_short(name, available, desired, rounded(period.from.as_nanos()))
                };
                self.of_period(EffectKind::Shortfall, name, period, sentence)
            });
        chains.collect()
    }

    /// Explains a paused or rolled-back update by its first task that ended, and a stuck one by the
    /// oldest task that it waits for.
    fn of_update(&self, name: &str, symptom: ServiceSymptom) -> Option<CauseChain> {
        let say = match symptom {
            ServiceSymptom::UpdateStuck => message::update_stuck,
            ServiceSymptom::UpdatePaused => message::update_paused,
            ServiceSymptom::RolledBack => message::update_rolled_back,
            ServiceSymptom::LacksTasks => return None,
        };
        let now = self.swarm.kernel.now;
        let past = self.past(now)?;
        let service = past
            .services
            .get(&self.swarm.kernel.store.service_by_name(name)?.id)?;
        let mut updates = service
            .specs
            .iter()
            .rev()
            .filter(|it| it.event != SpecEvent::Scaled);
        if symptom == ServiceSymptom::RolledBack {
            updates.find(|it| it.event == SpecEvent::RolledBackItself)?;
        }
        let from = updates.next()?.at;
        let tasks = service
            .slots
            .values()
            .flatten()
            .filter(|it| it.created_at >= from);
        let tasks = tasks.filter(|it| {
            !matches!(
                it.unwanted(),
                Some((_, ShutdownReason::Updated | ShutdownReason::ScaledDown))
            )
        });
        let culprit: &TaskLifecycle<'s> = if symptom == ServiceSymptom::UpdateStuck {
            tasks
                .filter(|it| it.ended().is_none() && !it.was_reported_running())
                .min_by_key(|it| it.task.id)?
        } else {
            tasks
                .filter_map(|it| Some((it.ended()?.0, it)))
                .min_by_key(|(at, _)| *at)?
                .1
        };
        let mut triggers = match culprit
            .unplaced()
            .filter(|_| culprit.assigned_at().is_none())
        {
            Some((at, error)) => [
                past.why_no_node(culprit, at),
                vec![past.of_task(culprit, at, TriggerKind::Unplaced(error))],
            ]
            .concat(),
            None => past.why_terminated(culprit),
        };
        // Leave the update out of the "because" clause, since the sentence is about it. The
        // `triggers` field still lists it.
        triggers.retain(|it| !matches!(it.kind, TriggerKind::Spec(_)));
        (!triggers.is_empty()).then(|| CauseChain {
            is_over: symptom == ServiceSymptom::RolledBack,
            triggers: self.shown([past.last_update(culprit, from), triggers.clone()].concat()),
            ..self.chain(EffectKind::Update, name, from, say(name), triggers)
        })
    }

    fn of_quorum(&self, period: &DegradedPeriod) -> Option<CauseChain> {
        let Degradation::NoQuorum(quorum, _) = &period.kind else {
            return None;
        };
        let (from, until) = (period.from, period.until.unwrap_or(self.swarm.kernel.now));
        let past = self.past(until)?;
        let gap = past.leader_gaps.iter().find(|it| it.time.contains(&from))?;
        let mut waits = WaitList::new(past, from, until);
        let say = if period.until.is_some() {
            let managers = gap
                .quorum_losses
                .iter()
                .flat_map(|(_, managers)| managers.iter().copied());
            let repaired_at = |node| {
                past.setbacks(Some(node))
                    .iter()
                    .filter(|it| it.silences() && it.time.end <= until)
                    .map(|it| it.time.end)
                    .max()
            };
            waits.await_node(managers.max_by_key(|&it| repaired_at(it)), until);
            waits.reach(until, message::until_majority());
            message::quorum_was_lost
        } else {
            message::quorum_is_lost
        };
        let [left, total, needed] =
            [quorum.left(), quorum.total, quorum.majority()].map(|it| it as u64);
        let sentence = say(rounded(until.since(from)), left, total, needed);
        let chain = self.chain(
            EffectKind::Quorum,
            SWARM,
            from,
            sentence,
            [past.why_no_leader(gap, from), past.failed_boots(gap, until)].concat(),
        );
        Some(CauseChain {
            final_effect: period
                .until
                .is_none()
                .then(|| message::quorum_stays_lost(left, total, needed)),
            ..chain.lasting(until, period.until.is_some(), waits.parts)
        })
    }

    /// Explains the first time that each command line was lost or refused, because its engine was
    /// down or there was no leader.
    fn of_commands(&self) -> Vec<CauseChain> {
        use NodeSetback::{DiskLost, EngineKilled, EngineStopped, PowerLost};
        let mut seen = FlatSet::new();
        let chains = self.swarm.causes.entries().filter_map(|&(at, ref entry)| {
            let &CauseEntry::Refused {
                ref command,
                step,
                node,
                lacks_leader,
            } = entry
            else {
                return None;
            };
            let past = self.past(at).filter(|_| seen.insert((step, command)))?;
            let command = &self.swarm.kernel.mask.text(command);
            let (line, host) = (
                CommandLine::typed(&within_sentence(command)),
                past.hostname(Some(node)),
            );
            let (sentence, triggers) = if lacks_leader {
                let gap = past
                    .leader_gaps
                    .iter()
                    .rfind(|it| it.time.start <= at && step.at <= it.time.end);
                let mut triggers = gap.map_or_else(Vec::new, |it| past.why_no_leader(it, at));
                triggers.extend(past.silence(Some(node), at).map(Into::into));
                (
                    message::command_without_leader(line, host, rounded(step.at.as_nanos())),
                    triggers,
                )
            } else {
                let setback = past.setback_at(
                    Some(node),
                    at,
                    &[PowerLost, DiskLost, EngineKilled, EngineStopped],
                );
                (
                    message::command_lost(line, host, rounded(step.at.as_nanos())),
                    Vec::from_iter(setback),
                )
            };
            Some(CauseChain {
                is_over: true,
                ..self.chain(EffectKind::Command, command, step.at, sentence, triggers)
            })
        });
        chains.collect()
    }

    /// Merges the causing events for display, and masks hidden values in the task errors that they
    /// quote.
    fn shown(&self, triggers: Vec<Trigger<'_>>) -> Vec<CauseTrigger> {
        let mut shown = merged(triggers);
        for trigger in &mut shown {
            trigger.message = trigger.message.masked(&self.swarm.kernel.mask);
        }
        shown
    }

    fn chain(
        &self,
        effect: EffectKind,
        subject: &str,
        from_ns: SimTime,
        sentence: Message,
        triggers: Vec<Trigger<'_>>,
    ) -> CauseChain {
        let blames_node = triggers
            .iter()
            .any(|it| matches!(it.kind, TriggerKind::Node(_)));
        let blames_update = triggers
            .iter()
            .any(|it| matches!(it.kind, TriggerKind::Spec(_)));
        let blames_one_node = blames_one_node(&triggers);
        let remedy = triggers.iter().find_map(|it| match it.kind {
            TriggerKind::Displaced(job) => Some(advice::release_reservations(job)),
            _ => None,
        });
        let triggers = self.shown(triggers);
        let reason = reason(&triggers);
        CauseChain {
            effect,
            subject: subject.to_owned(),
            from_ns,
            lasting_ns: 0,
            is_over: false,
            problem: sentence.clone(),
            message: match &reason {
                Some(reason) => message::because(sentence, reason.clone()),
                None => sentence,
            },
            reason,
            final_effect: None,
            blames_node,
            blames_update,
            blames_one_node,
            remedy,
            triggers,
            parts: Vec::new(),
        }
    }
}

impl CauseChain {
    fn lasting(self, until: SimTime, is_over: bool, parts: Vec<CausePart>) -> Self {
        Self {
            lasting_ns: until.since(self.from_ns),
            is_over,
            parts,
            ..self
        }
    }
}
