//! Lists the outages and other problems of a run, and builds the chain of causes for each.

use std::cell::OnceCell;
use std::cmp::Reverse;

use super::index::{LeaderGap, ServiceCauseIndex, SwarmCauseIndex, TaskLifecycle};
use super::replicas::UnderReplicatedPeriod;
use super::triggers::{Trigger, TriggerKind, blames_one_node, merged};
use super::waits::WaitList;
use super::{CauseChain, CausePart, CauseTrigger, DataFate, EffectKind, SWARM, reason, rounded};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::cause::command_name::within_sentence;
use crate::state::message::{CommandLine, Message, cause as message, service as advice};
use crate::state::model::Service;
use crate::swarm::cause_log::{CauseEntry, NodeSetback, ShutdownReason, SpecEvent, StepOrigin};
use crate::swarm::container_data::container_data;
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

/// A command that no engine or no leader has answered.
struct FailedCommandEntry<'s> {
    command: &'s str,
    /// The step that typed the command.
    step: StepOrigin,
    node: NodeId,
    failed_at: SimTime,
    /// Whether the engine of `node` has answered, but reached no leader.
    lacks_leader: bool,
}

impl<'s> FailedCommandEntry<'s> {
    /// Returns `None` for an entry of the cause log that is about something else.
    fn new(at: SimTime, entry: &'s CauseEntry) -> Option<Self> {
        match *entry {
            CauseEntry::Refused {
                ref command,
                step,
                node,
                lacks_leader,
            } => Some(Self {
                command: command.as_str(),
                step,
                node,
                failed_at: at,
                lacks_leader,
            }),
            _ => None,
        }
    }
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
    fn cause_index(&self, until: SimTime) -> Option<&SwarmCauseIndex<'s>> {
        self.swarm
            .causes
            .covers(until)
            .then(|| self.past.get_or_init(|| SwarmCauseIndex::new(self.swarm)))
    }

    /// Returns the indexed cause log, or `None` if it does not cover the whole run.
    pub(super) fn complete_cause_index(&self) -> Option<&SwarmCauseIndex<'s>> {
        self.cause_index(self.swarm.kernel.now)
    }

    /// Returns the chains of causes of the outages and other problems that began at or after
    /// `since`, in order of time. `symptoms` has, by service name, what the uptime of `services`
    /// cannot show: that an update has failed, or that missing tasks are not merely starting.
    pub(crate) fn chains(
        &self,
        services: &[ServiceUptime],
        symptoms: &[(&str, ServiceSymptom)],
    ) -> Vec<CauseChain> {
        let periods = self.swarm.degraded_periods();
        let mut chains: Vec<_> = periods
            .of_quorum()
            .iter()
            .filter_map(|period| self.explain_quorum_loss(period))
            .collect();

        let lacking_tasks: FlatSet<&str> = symptoms
            .iter()
            .filter(|(_, symptom)| *symptom == ServiceSymptom::LacksTasks)
            .map(|(name, _)| *name)
            .collect();
        for service in services {
            let is_lacking = lacking_tasks.contains(&service.service.as_str());
            chains.extend(self.explain_late_start(service, is_lacking));
            chains.extend(self.explain_outages(service));
            chains.extend(self.explain_shortfalls(service, is_lacking));
        }

        for &(name, symptom) in symptoms {
            chains.extend(self.explain_update(name, symptom));
        }
        for service in self.swarm.kernel.store.services() {
            chains.extend(self.explain_data_losses(service));
        }
        chains.extend(self.explain_failed_commands());

        chains.retain(|it| it.from_ns >= self.since);
        chains.order_by_key(|it| it.from_ns);
        chains
    }

    /// Returns what has become of the local data of a service. None if it has had none, or the log
    /// is not complete.
    pub(crate) fn data_fate(&self, service: &Service) -> Option<DataFate> {
        self.cause_index_for_data(service)?.data_fate(service.id)
    }

    /// Explains the longest leader election during which the managers kept their quorum. A lost
    /// quorum is explained separately.
    pub(crate) fn explain_election(&self) -> Option<Message> {
        let now = self.swarm.kernel.now;
        let past = self.cause_index(now)?;
        let lasting_ns = |gap: &LeaderGap<'_>| gap.time.end.since(gap.time.start);
        let gap = past
            .leader_gaps
            .iter()
            .filter(|gap| gap.quorum_losses.is_empty() && gap.time.end <= now)
            .max_by_key(|gap| lasting_ns(gap))?;

        Some(message::because(
            message::leader_was_lost(rounded(lasting_ns(gap))),
            reason(&self.reported_triggers(past.why_no_leader(gap, gap.time.start)))?,
        ))
    }

    fn cause_index_for_data(&self, service: &Service) -> Option<&SwarmCauseIndex<'s>> {
        let specs = service.previous_spec.iter().chain([&service.spec]);
        let mut data = specs.flat_map(|spec| container_data(&spec.task.container));
        if service.spec.mode.is_job()
            || !data.any(|it| it.is_local(&self.swarm.kernel.shared_paths))
        {
            return None;
        }
        self.complete_cause_index()
    }

    /// Explains the worst losses of the data of a service, the worst first.
    pub(crate) fn explain_data_losses(&self, service: &Service) -> Vec<CauseChain> {
        let Some(past) = self.cause_index_for_data(service) else {
            return Vec::new();
        };

        // Every task of such a service loses its data in the same way, so the first stands for all.
        let mut losses = past.data_losses(service.id, self.since);
        losses.dedup_by(|later, first| later.fate == first.fate && first.fate.is_lost_with_task());

        let chains = losses.into_iter().map(|loss| CauseChain {
            is_loss_with_task: loss.fate.is_lost_with_task(),
            ..self.chain(
                EffectKind::Data,
                service.name(),
                loss.at,
                loss.message.masked(&self.swarm.kernel.mask),
                loss.triggers,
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

    fn explain_period(
        &self,
        effect: EffectKind,
        service: &str,
        period: UnderReplicatedPeriod,
        sentence: Message,
    ) -> Option<CauseChain> {
        let explanation = self.cause_index(period.until)?.explain_period(period);
        let chain = self.chain(effect, service, period.from, sentence, explanation.triggers);
        Some(chain.lasting(period.until, period.is_over, explanation.waits))
    }

    fn explain_late_start(&self, service: &ServiceUptime, is_lacking: bool) -> Option<CauseChain> {
        let name = &service.service;
        let from = service.desired_at_ns?;
        let sentence = match service.startup_ns {
            Some(startup_ns) if service.has_delayed_start => {
                message::started_late(name, rounded(startup_ns))
            }
            None if is_lacking && service.series.last()?.desired > 0 => {
                message::never_available(name)
            }
            _ => return None,
        };

        let available_at = service.startup_ns.map(|startup_ns| from + startup_ns);
        let period = self.period(service.id, from, available_at, 0);
        self.explain_period(EffectKind::LateStart, name, period, sentence)
    }

    /// Explains the longest past outages of a service, and the current one.
    fn explain_outages(&self, service: &ServiceUptime) -> Vec<CauseChain> {
        let (mut ended, ongoing): (Vec<_>, Vec<_>) = service
            .outages
            .iter()
            .filter(|it| it.from_ns >= self.since)
            .partition(|it| it.until_ns.is_some());
        ended.order_by_key(|it| Reverse(it.lasting_ns));
        ended.truncate(CHAIN_COUNT_MAX);

        let name = &service.service;
        let mut chains = Vec::new();
        for outage in ended.into_iter().chain(ongoing) {
            let period = self.period(service.id, outage.from_ns, outage.until_ns, 0);
            let lasting = rounded(outage.lasting_ns);
            let problem = if period.is_over {
                message::was_down(name, lasting)
            } else {
                message::is_down(name, lasting)
            };
            let sentence = outage.with_place(problem);
            chains.extend(self.explain_period(EffectKind::Outage, name, period, sentence));
        }
        chains
    }

    /// Explains a service's longest period with the fewest available tasks, and the current period
    /// if tasks are still missing. Skips periods without any available task, which are outages.
    fn explain_shortfalls(&self, service: &ServiceUptime, is_lacking: bool) -> Vec<CauseChain> {
        let series = &service.series;
        let worst = series
            .iter()
            .enumerate()
            .filter(|(_, point)| point.is_under_replicated() && point.at_ns >= self.since)
            .map(|(index, _)| index)
            .min_by_key(|&index| {
                let period = self.period_of_point(service, index);
                (period.available, Reverse(period.until.since(period.from)))
            });

        let still_lacks_tasks = series.last().is_some_and(|point| {
            point.is_under_replicated() || (is_lacking && point.available < point.desired)
        });
        let current = still_lacks_tasks
            .then(|| series.len() - 1)
            .filter(|&index| Some(index) != worst);

        worst
            .into_iter()
            .chain(current)
            .filter(|&index| series[index].available > 0)
            .filter_map(|index| self.explain_shortfall(service, index))
            .collect()
    }

    /// Returns the period from the point at `index` of a service's series to the next point.
    fn period_of_point(&self, service: &ServiceUptime, index: usize) -> UnderReplicatedPeriod {
        let point = &service.series[index];
        let until = service.series.get(index + 1).map(|next| next.at_ns);
        self.period(service.id, point.at_ns, until, point.available)
    }

    fn explain_shortfall(&self, service: &ServiceUptime, index: usize) -> Option<CauseChain> {
        let name = &service.service;
        let period = self.period_of_point(service, index);
        let desired = service.series[index].desired;

        let sentence = if period.is_over {
            let lasting = rounded(period.until.since(period.from));
            message::was_short(name, period.available, desired, lasting)
        } else {
            let since = rounded(period.from.as_nanos());
            message::is_short(name, period.available, desired, since)
        };
        self.explain_period(EffectKind::Shortfall, name, period, sentence)
    }

    /// Explains a paused or rolled-back update by its first task that ended, and a stuck one by the
    /// oldest task that it waits for.
    fn explain_update(&self, name: &str, symptom: ServiceSymptom) -> Option<CauseChain> {
        let describe = match symptom {
            ServiceSymptom::UpdateStuck => message::update_stuck,
            ServiceSymptom::UpdatePaused => message::update_paused,
            ServiceSymptom::RolledBack => message::update_rolled_back,
            ServiceSymptom::LacksTasks => return None,
        };

        let past = self.complete_cause_index()?;
        let service_id = self.swarm.kernel.store.service_by_name(name)?.id;
        let service = past.services.get(&service_id)?;
        let from = failed_update_time(service, symptom)?;
        let culprit = update_culprit(service, symptom, from)?;
        let mut triggers = past.why_unplaced_or_ended(culprit);

        // Leave the update out of the "because" clause, since the sentence is about it. The
        // `triggers` field still lists it.
        triggers.retain(|it| !it.is_spec_change());
        if triggers.is_empty() {
            return None;
        }
        let with_update = [past.last_update(culprit, from), triggers.clone()].concat();

        Some(CauseChain {
            is_over: symptom == ServiceSymptom::RolledBack,
            triggers: self.reported_triggers(with_update),
            ..self.chain(EffectKind::Update, name, from, describe(name), triggers)
        })
    }

    /// Explains a period without a quorum. Returns `None` for another kind of period, or if the
    /// cause log does not cover it.
    fn explain_quorum_loss(&self, period: &DegradedPeriod) -> Option<CauseChain> {
        let Degradation::NoQuorum { quorum, .. } = &period.kind else {
            return None;
        };
        let from = period.from;
        let until = period.until.unwrap_or(self.swarm.kernel.now);
        let is_over = period.until.is_some();
        let past = self.cause_index(until)?;
        let gap = past.leader_gaps.iter().find(|it| it.time.contains(&from))?;

        let mut triggers = past.why_no_leader(gap, from);
        triggers.extend(past.locked_or_expired_managers(gap, until));

        let lasting = rounded(until.since(from));
        let reachable = quorum.left() as u64;
        let total = quorum.total as u64;
        let needed = quorum.majority() as u64;
        if is_over {
            let sentence = message::quorum_was_lost(lasting, reachable, total, needed);
            let chain = self.chain(EffectKind::Quorum, SWARM, from, sentence, triggers);
            return Some(chain.lasting(until, is_over, past.waits_for_quorum(gap, from, until)));
        }

        let sentence = message::quorum_is_lost(lasting, reachable, total, needed);
        Some(CauseChain {
            lasting_ns: until.since(from),
            // The duration only says when the run has ended, so offer a wording without it too.
            final_effect: Some(message::quorum_stays_lost(reachable, total, needed)),
            ..self.chain(EffectKind::Quorum, SWARM, from, sentence, triggers)
        })
    }

    /// Explains the first time that each command line was lost or refused, because its engine was
    /// down or there was no leader.
    fn explain_failed_commands(&self) -> Vec<CauseChain> {
        let mut seen = FlatSet::new();
        self.swarm
            .causes
            .entries()
            .filter_map(|(at, entry)| FailedCommandEntry::new(*at, entry))
            .filter(|failure| seen.insert((failure.step, failure.command)))
            .filter_map(|failure| self.explain_failed_command(&failure))
            .collect()
    }

    /// Returns `None` if the cause log does not cover the time of the failure.
    fn explain_failed_command(&self, failure: &FailedCommandEntry<'_>) -> Option<CauseChain> {
        let past = self.cause_index(failure.failed_at)?;
        let node = failure.node;
        let typed_at = failure.step.at;

        let command = &self.swarm.kernel.mask.text(failure.command);
        let line = CommandLine::typed(&within_sentence(command));
        let host = past.hostname(Some(node));
        let time = rounded(typed_at.as_nanos());
        let (sentence, triggers) = if failure.lacks_leader {
            let triggers = past.why_no_leader_answered(node, typed_at, failure.failed_at);
            (message::command_without_leader(line, host, time), triggers)
        } else {
            let triggers = past.why_no_engine_answered(node, failure.failed_at);
            (message::command_lost(line, host, time), triggers)
        };

        Some(CauseChain {
            is_over: true,
            ..self.chain(EffectKind::Command, command, typed_at, sentence, triggers)
        })
    }

    /// Merges the causing events for display, and masks hidden values in the task errors that they
    /// quote.
    fn reported_triggers(&self, triggers: Vec<Trigger<'_>>) -> Vec<CauseTrigger> {
        let mut shown = merged(triggers);
        for trigger in &mut shown {
            trigger.message = trigger.message.masked(&self.swarm.kernel.mask);
        }
        shown
    }

    /// Builds the chain "`sentence`, because `triggers`" for a problem that is not over.
    /// [`CauseChain::lasting`] adds a duration and the waits, if the problem has them.
    fn chain(
        &self,
        effect: EffectKind,
        subject: &str,
        from_ns: SimTime,
        sentence: Message,
        triggers: Vec<Trigger<'_>>,
    ) -> CauseChain {
        let blames_node = triggers.iter().any(Trigger::is_about_node);
        let blames_update = triggers.iter().any(Trigger::is_spec_change);
        let blames_one_node = blames_one_node(&triggers);
        let remedy = triggers.iter().find_map(remedy_for_trigger);

        let triggers = self.reported_triggers(triggers);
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
            is_loss_with_task: false,
            remedy,
            triggers,
            parts: Vec::new(),
        }
    }
}

/// Returns the remedy for a cause that has its own. Only one does: the engine bug that rejects a
/// task to make room for the completed tasks of a job.
fn remedy_for_trigger(trigger: &Trigger<'_>) -> Option<Message> {
    match trigger.kind {
        TriggerKind::Displaced(job) => Some(advice::release_reservations(job)),
        _ => None,
    }
}

/// Returns when the update began that is stuck or paused, or that was rolled back.
fn failed_update_time(service: &ServiceCauseIndex<'_>, symptom: ServiceSymptom) -> Option<SimTime> {
    let mut newest_first = service
        .specs
        .iter()
        .rev()
        .filter(|change| change.event != SpecEvent::Scaled);
    if symptom == ServiceSymptom::RolledBack {
        // Skip to the update before the rollback.
        newest_first.find(|change| change.event == SpecEvent::RolledBackItself)?;
    }
    Some(newest_first.next()?.at)
}

/// Returns the oldest task that a stuck update waits for, or else the update's first task that has
/// ended.
fn update_culprit<'p, 's>(
    service: &'p ServiceCauseIndex<'s>,
    symptom: ServiceSymptom,
    updated_at: SimTime,
) -> Option<&'p TaskLifecycle<'s>> {
    use ShutdownReason::{ScaledDown, Updated};

    let new_tasks = service
        .slots
        .values()
        .flatten()
        .filter(|life| life.created_at >= updated_at)
        .filter(|life| !matches!(life.shutdown_reason(), Some(Updated | ScaledDown)));

    if symptom == ServiceSymptom::UpdateStuck {
        new_tasks
            .filter(|life| life.end().is_none() && !life.was_reported_running())
            .min_by_key(|life| life.task.id)
    } else {
        new_tasks
            .filter_map(|life| Some((life.end()?.at, life)))
            .min_by_key(|(ended_at, _)| *ended_at)
            .map(|(_, life)| life)
    }
}

impl<'s> SwarmCauseIndex<'s> {
    /// Returns why a task has never got a node, or else why it has ended.
    fn why_unplaced_or_ended(&self, life: &TaskLifecycle<'s>) -> Vec<Trigger<'s>> {
        match life.unplaced() {
            Some((at, error)) if life.assigned_at().is_none() => {
                let mut triggers = self.why_no_node(life, at);
                triggers.push(self.task_trigger(life, at, TriggerKind::Unplaced(error)));
                triggers
            }
            _ => self.why_terminated(life),
        }
    }

    /// Divides a past loss of the quorum into the waits for the last manager and for a majority.
    fn waits_for_quorum(
        &self,
        gap: &LeaderGap<'s>,
        from: SimTime,
        until: SimTime,
    ) -> Vec<CausePart> {
        let mut waits = WaitList::new(self, from, until);
        waits.await_node(self.last_repaired_manager(gap, until), until);
        waits.wait_until(until, message::until_majority());
        waits.parts
    }

    /// Returns the manager that was the last to return, up to `by`, of those that lost the quorum.
    fn last_repaired_manager(&self, gap: &LeaderGap<'s>, by: SimTime) -> Option<NodeId> {
        let repaired_at = |node| {
            self.setbacks(Some(node))
                .iter()
                .filter(|setback| setback.silences() && setback.time.end <= by)
                .map(|setback| setback.time.end)
                .max()
        };
        gap.quorum_losses
            .iter()
            .flat_map(|(_, managers)| managers.iter().copied())
            .max_by_key(|&manager| repaired_at(manager))
    }

    /// Returns why a command on `node` has reached no leader.
    fn why_no_leader_answered(
        &self,
        node: NodeId,
        typed_at: SimTime,
        refused_at: SimTime,
    ) -> Vec<Trigger<'s>> {
        let gap = self
            .leader_gaps
            .iter()
            .rfind(|gap| gap.time.start <= refused_at && typed_at <= gap.time.end);
        let mut triggers = gap.map_or_else(Vec::new, |gap| self.why_no_leader(gap, refused_at));
        triggers.extend(
            self.silencing_setback(Some(node), refused_at)
                .map(Trigger::from),
        );
        triggers
    }

    fn why_no_engine_answered(&self, node: NodeId, at: SimTime) -> Vec<Trigger<'s>> {
        use NodeSetback::{DiskLost, EngineKilled, EngineStopped, PowerLost};

        let kinds = [PowerLost, DiskLost, EngineKilled, EngineStopped];
        Vec::from_iter(self.setback_at(Some(node), at, &kinds))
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
