//! Picks the moments of a run that a timetable tells.

use super::loop_rounds::{LoopRepeats, LoopRounds};
use super::stars::TaskStars;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::print::familiar_image;
use crate::node::agent::HiddenCause;
use crate::run::cause::index::TaskLifecycle;
use crate::run::moments::{
    ContainerTransition, MomentEvent, MomentId, NodeTransition, ServiceTransition, TaskMoments,
    TaskTransition,
};
use crate::run::report::told_run::ToldRun;
use crate::run::scenario::Action;
use crate::run::simulation::step_log::StepEvent;
use crate::state::message::Message;
use crate::state::model::{Service, TaskState, UpdateState};
use crate::swarm::cause_log::{NodeRepair, NodeSetback, SpecEvent, TaskEvent};
use crate::swarm::log_details::ContainerKey;
use crate::swarm::{Degradation, TaskObstacle};

/// A state of a task that lasts no longer than this needs no row of its own.
pub(super) const BRIEF_NS: u64 = 3 * SECOND;

/// What a row tells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum TimetableEvent<'r> {
    Step {
        message: Message,
        /// A command as a terminal shows it, with a remark on how it ends.
        prompt: Option<String>,
        output: Vec<String>,
    },

    QuorumLost {
        left: usize,
        total: usize,
        needed: usize,
    },
    /// Enough managers are back, but they have no leader yet.
    QuorumBack,
    LeaderLost,
    Leads,
    MarkedDown,
    /// Nothing has struck the node, but it is marked as down.
    MissesHeartbeats,
    ReadyAgain,
    /// The machine has rebooted by itself, so no step tells of its return.
    Booted,
    /// The engine of the node runs, but takes no part in the swarm.
    StaysOut(NodeSetback),
    Update(UpdateState),
    RequestsFail,
    DataLost(Message),

    Container(ContainerTurn<'r>),
    /// The rows before repeat for other tasks. It names their model if several were told.
    Same(Option<String>),
    /// Further rows on containers are left out. It has the image of their last start, if the
    /// service has had several.
    MoreChanges(Option<&'r str>),
    /// The later rounds of a restart loop have changed what runs.
    LoopGoesOn,
    /// This many rows of any kind are left out.
    Cut(usize),
}

/// What a row tells about tasks or plain containers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ContainerTurn<'r> {
    Pending(&'r str),
    Starts {
        /// Absent if all tasks of the service have had the same one.
        image: Option<&'r str>,
        wait: Option<StartWait>,
        /// Whether the process listens on a port that nothing leads to.
        has_wrong_port: bool,
    },
    Serves(Option<TaskObstacle>),
    CeasesToServe(TaskObstacle),
    Stops,
    StopsAsUnhealthy,
    /// The managers no longer want the task on its node.
    Evicted,
    /// The process has ended without an order. Docker's error is absent if the managers have not
    /// heard of that, and empty after the exit code 0.
    Exits(Option<&'r str>),
    Rejected(&'r str),
    /// The task has failed or was rejected with an error that leaves out the cause.
    FailsFor(&'r str, HiddenCause),
}

/// What has held up the start of a replacement last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StartWait {
    RestartDelay,
    /// The task's node has needed longer than the delay to pull the image or to join the networks.
    Preparation,
}

/// A node, a service or a container.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RowSubject {
    pub(super) name: String,
    /// Tells a task from the earlier ones of the same name.
    pub(super) star_count: usize,
    /// Whether it is a container that no task manages.
    pub(super) is_plain: bool,
}

impl RowSubject {
    pub(super) fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            star_count: 0,
            is_plain: false,
        }
    }
}

/// An event with the nodes, services or containers to which it has happened.
#[derive(Clone, Debug)]
pub(super) struct TimetableEntry<'r> {
    pub(super) from: SimTime,
    pub(super) at: SimTime,
    pub(super) event: TimetableEvent<'r>,
    pub(super) subjects: FlatSet<RowSubject>,
    /// The machines on which the containers start.
    pub(super) hosts: FlatSet<&'r str>,
    /// How many later tasks end in the same way, without entries of their own.
    pub(super) repeat_count: usize,
    /// The mean time between those ends, in the slowest of the slots.
    pub(super) period_ns: u64,
    pub(super) begins_outage: bool,
    pub(super) is_folded: bool,
}

impl<'r> TimetableEntry<'r> {
    pub(super) fn new(at: SimTime, event: TimetableEvent<'r>, subject: Option<RowSubject>) -> Self {
        Self {
            from: at,
            at,
            event,
            subjects: subject.into_iter().collect(),
            hosts: FlatSet::new(),
            repeat_count: 0,
            period_ns: 0,
            begins_outage: false,
            is_folded: false,
        }
    }
}

struct EntryPicker<'r> {
    run: &'r ToldRun<'r>,
    entries: Vec<TimetableEntry<'r>>,
    stars: &'r TaskStars,
    loops: &'r LoopRounds,
    plain_names: FlatMap<ContainerKey, &'r str>,
    /// The starts of outages, which always get a row.
    outages: FlatSet<(Option<ServiceId>, SimTime)>,
    /// The services whose tasks have had several images.
    updated_services: FlatSet<ServiceId>,
    has_failed_request: bool,
    /// The machines that have lost power, and that no step has switched on again.
    hosts_off: FlatSet<&'r str>,
}

pub(super) fn list<'r>(
    run: &'r ToldRun<'r>,
    stars: &'r TaskStars,
    loops: &'r LoopRounds,
) -> Vec<TimetableEntry<'r>> {
    let mut picker = EntryPicker {
        run,
        entries: Vec::new(),
        stars,
        loops,
        plain_names: FlatMap::new(),
        outages: FlatSet::new(),
        updated_services: run.services_with_several_images(),
        has_failed_request: false,
        hosts_off: FlatSet::new(),
    };
    for uptime in &run.outcome.verdict.uptime {
        let starts = uptime
            .outages
            .iter()
            .map(|it| (Some(uptime.id), it.from_ns));
        picker.outages.extend(starts);
    }

    for (id, moment) in run.moments.numbered() {
        if let MomentEvent::ProcessStarted {
            container,
            name: Some(name),
            ..
        } = moment.event
        {
            picker.plain_names.insert(container, name);
        }
        if run.is_told(id) {
            picker.pick(id);
        }
    }
    picker.add_data_losses();
    picker.entries
}

impl<'r> EntryPicker<'r> {
    fn add(&mut self, id: MomentId, event: TimetableEvent<'r>, subject: &str) {
        let at = self.run.moments[id].at;
        self.entries.push(TimetableEntry::new(
            at,
            event,
            Some(RowSubject::named(subject)),
        ));
    }

    fn pick(&mut self, id: MomentId) {
        use NodeSetback::{Expired, Locked, Stranded};

        let moments = self.run.moments;
        match moments[id].event {
            MomentEvent::QuorumLost(_) => self.add_quorum_loss(id),
            MomentEvent::Leader(_) if self.run.is_handover(id) => {}
            MomentEvent::Leader(None) => self.add(id, TimetableEvent::LeaderLost, ""),
            // The first leader of a swarm is no news.
            MomentEvent::Leader(node) if moments[id].at > SimTime::ZERO => {
                self.add(id, TimetableEvent::Leads, moments.past.hostname(node));
            }
            MomentEvent::Setback(node, kind @ (Locked | Expired | Stranded)) => {
                self.hosts_off.remove(node.hostname());
                self.add(id, TimetableEvent::StaysOut(kind), node.hostname());
            }
            MomentEvent::Setback(node, NodeSetback::PowerLost) => {
                self.hosts_off.insert(node.hostname());
            }
            MomentEvent::Step(StepEvent::Acted(
                Action::Recover { node } | Action::Wipe { node },
            )) => {
                self.hosts_off.remove(node.as_str());
            }
            MomentEvent::Repair(node, NodeRepair::EngineStarted) => {
                let host = moments.past.hostname(Some(node));
                if self.hosts_off.contains(host) {
                    self.hosts_off.remove(host);
                    self.add(id, TimetableEvent::Booted, host);
                }
            }
            MomentEvent::Node(node, NodeTransition::MarkedDown) => self.add_down_mark(id, node.id),
            MomentEvent::Node(node, NodeTransition::Back) => {
                self.add(id, TimetableEvent::ReadyAgain, node.hostname());
            }
            MomentEvent::Service(service, transition) => {
                self.add_service_change(id, service, transition);
            }
            MomentEvent::RequestsFail(client)
                if self.run.loses_requests && !self.has_failed_request =>
            {
                self.has_failed_request = true;
                self.add_request_failure(moments[id].at, client);
            }

            MomentEvent::ProcessStarted { container, .. }
            | MomentEvent::ProcessEnded { container, .. } => match container.task() {
                Some(task) => self.add_task_news(id, task),
                None => self.add_plain_news(id, container),
            },
            MomentEvent::Container(task, _) => self.add_task_news(id, task),
            MomentEvent::Task(ref task, _) => self.add_task_news(id, task.id()),
            _ => {}
        }
    }

    /// A request that times out was lost when it was sent, which is the time that matters here.
    fn add_request_failure(&mut self, ended_at: SimTime, client: &str) {
        let at = match self.run.swarm().traffic.failure_times(client) {
            Some(times) if times.first.ended_at == ended_at => times.first.sent_at,
            _ => ended_at,
        };
        let at = at.max(self.run.first_event_at.unwrap_or_default());
        self.entries
            .push(TimetableEntry::new(at, TimetableEvent::RequestsFail, None));
    }

    /// Adds a loss of the quorum, and its end if the election comes noticeably later.
    fn add_quorum_loss(&mut self, id: MomentId) {
        let moments = self.run.moments;
        let at = moments[id].at;
        let periods = self.run.swarm().degraded_periods();
        let Some(period) = periods.of_quorum().iter().rfind(|it| it.from == at) else {
            return;
        };
        let Degradation::NoQuorum { quorum, .. } = &period.kind else {
            return;
        };

        // Without a quorum there is no leader either.
        self.entries
            .retain(|it| it.at != at || it.event != TimetableEvent::LeaderLost);
        let event = TimetableEvent::QuorumLost {
            left: quorum.left(),
            total: quorum.total,
            needed: quorum.majority(),
        };
        self.add(id, event, "");

        if let Some(until) = period.until
            && !moments
                .leader_changes()
                .any(|(at, _)| (until..until + SECOND).contains(&at))
        {
            self.entries
                .push(TimetableEntry::new(until, TimetableEvent::QuorumBack, None));
        }
    }

    fn add_down_mark(&mut self, id: MomentId, node: NodeId) {
        let moments = self.run.moments;
        let event = match moments.blamed_setback(id) {
            Some(setback) if setback.node.id != node => TimetableEvent::MissesHeartbeats,
            _ => TimetableEvent::MarkedDown,
        };
        self.add(id, event, moments.past.hostname(Some(node)));
    }

    fn add_service_change(&mut self, id: MomentId, service: &Service, change: ServiceTransition) {
        use UpdateState::{RollbackStarted, Updating};

        let event = match change {
            ServiceTransition::Spec(SpecEvent::RolledBackItself) => {
                TimetableEvent::Update(RollbackStarted)
            }
            // The command has a row already.
            ServiceTransition::Update(Updating | RollbackStarted) => return,
            ServiceTransition::Update(state) => TimetableEvent::Update(state),
            _ => return,
        };
        self.add(id, event, service.name());
    }

    /// Adds the worst loss of data of each service.
    fn add_data_losses(&mut self) {
        let past = &self.run.moments.past;
        let since = self.run.first_event_at.unwrap_or_default();
        for &service in past.names.keys() {
            if let Some(loss) = past.data_losses(service, since).into_iter().next() {
                let event = TimetableEvent::DataLost(loss.message);
                self.entries.push(TimetableEntry::new(loss.at, event, None));
            }
        }
    }

    fn add_plain_news(&mut self, id: MomentId, container: ContainerKey) {
        let news = match self.run.moments[id].event {
            // A start that a loss of power cuts short is logged at that very instant.
            MomentEvent::ProcessStarted { host, .. } if self.hosts_off.contains(host) => return,
            MomentEvent::ProcessStarted { .. } => ContainerTurn::Starts {
                image: None,
                wait: None,
                has_wrong_port: false,
            },
            _ if self.is_part_of_step(id) => return,
            MomentEvent::ProcessEnded {
                is_ordered: true, ..
            } => ContainerTurn::Stops,
            _ => ContainerTurn::Exits(None),
        };
        let name = self.plain_names.get(&container).copied().unwrap_or("?");
        let subject = RowSubject {
            is_plain: true,
            ..RowSubject::named(&super::words::cut_name(name))
        };
        self.add_container_news(id, news, subject);
    }

    fn add_container_news(
        &mut self,
        id: MomentId,
        news: ContainerTurn<'r>,
        subject: RowSubject,
    ) -> &mut TimetableEntry<'r> {
        let moment = &self.run.moments[id];
        let event = TimetableEvent::Container(news);
        let mut entry = TimetableEntry::new(moment.at, event, Some(subject));
        if let MomentEvent::ProcessStarted { host, .. } = moment.event {
            entry.hosts.insert(host);
        }

        let index = self.entries.len();
        self.entries.push(entry);
        &mut self.entries[index]
    }

    fn add_task_news(&mut self, id: MomentId, task_id: TaskId) {
        let moments = self.run.moments;
        if self.loops.later_tasks.contains(&task_id) {
            return;
        }
        // The other half of a split swarm has containers of tasks that the moments do not know.
        let Some(task) = moments.tasks.get(&task_id) else {
            return;
        };
        let Some(news) = self.task_news(id, task) else {
            return;
        };

        let repeats = self.loops.repeats.get(&task_id).copied();
        let begins_outage = self
            .outages
            .contains(&(task.last.created.service_id, moments[id].at));
        let subject = RowSubject {
            name: moments.task_name(task_id),
            star_count: self.stars.of(task_id),
            is_plain: false,
        };
        let entry = self.add_container_news(id, news, subject);
        entry.begins_outage = begins_outage;
        if let Some(LoopRepeats { count, last_at }) = repeats
            && matches!(
                news,
                ContainerTurn::Exits(_)
                    | ContainerTurn::Rejected(_)
                    | ContainerTurn::FailsFor(..)
                    | ContainerTurn::StopsAsUnhealthy
            )
        {
            entry.repeat_count = count;
            entry.period_ns = last_at.max(entry.at).since(entry.at) / count as u64;
        }
    }

    fn task_news(&self, id: MomentId, task: &'r TaskMoments<'r>) -> Option<ContainerTurn<'r>> {
        let moments = self.run.moments;
        let at = moments[id].at;
        let is_soon =
            |later: Option<MomentId>| later.is_some_and(|it| moments[it].at <= at + BRIEF_NS);

        Some(match moments[id].event {
            MomentEvent::Task(_, TaskTransition::Unplaced(error))
                if task.unplaced == Some(id) && !is_soon(task.placed.or(task.departed)) =>
            {
                ContainerTurn::Pending(error)
            }
            MomentEvent::Task(_, TaskTransition::Ended(error))
                if self.has_never_run(task)
                    && task.last.listing.state != TaskState::Orphaned
                    && moments.has_ended_by_itself(task) =>
            {
                self.explained_end(task)
                    .unwrap_or(ContainerTurn::Rejected(error))
            }
            _ if self.has_never_run(task) => return None,
            MomentEvent::ProcessStarted { .. } => self.start_news(task),

            _ if self.is_part_of_step(id) => return None,
            MomentEvent::ProcessEnded { is_ordered, .. } => self.end_news(id, task, is_ordered),
            MomentEvent::Container(_, ContainerTransition::Serves(obstacle))
                if task.process_started.is_some_and(|it| moments[it].at < at) =>
            {
                ContainerTurn::Serves(obstacle)
            }
            MomentEvent::Container(_, ContainerTransition::CeasesToServe(obstacle)) => {
                let has_ended = task.process_ended.is_some_and(|it| moments[it].at <= at);
                if has_ended {
                    return None;
                }
                ContainerTurn::CeasesToServe(obstacle)
            }
            _ => return None,
        })
    }

    /// Whether a task's process has never started. If the engine cannot start a container, as for a
    /// port that is taken, the log has a start and an end at one instant, and no running task.
    fn has_never_run(&self, task: &TaskMoments<'_>) -> bool {
        let moments = self.run.moments;
        let Some(started) = task.process_started else {
            return true;
        };

        let life = moments.life(task.last.id());
        let running_at =
            life.and_then(|it| it.time_of(|event| matches!(event, TaskEvent::Running)));
        let ended_at = task.process_ended.map(|end| moments[end].at);
        running_at.is_none() && ended_at == Some(moments[started].at)
    }

    /// Whether a fault or a repair has brought a moment about at once, so that its row shows it.
    fn is_part_of_step(&self, id: MomentId) -> bool {
        let moments = self.run.moments;
        moments.causes(id).next().is_some_and(|cause| {
            cause.at == moments[id].at
                && match cause.event {
                    // These commands end containers as a side effect.
                    MomentEvent::Setback(_, NodeSetback::NewCluster | NodeSetback::Left) => false,
                    MomentEvent::Setback(..) | MomentEvent::Repair(..) | MomentEvent::Healed => {
                        true
                    }
                    _ => false,
                }
        })
    }

    fn start_news(&self, task: &'r TaskMoments<'r>) -> ContainerTurn<'r> {
        let moments = self.run.moments;
        let image = familiar_image(&task.last.created.spec.container.image);
        let service = task.last.created.service_id;
        let names_image = service.is_some_and(|it| self.updated_services.contains(&it));

        let life = moments.life(task.last.id());
        ContainerTurn::Starts {
            image: names_image.then_some(image),
            wait: life.and_then(|it| self.start_wait(task, it)),
            has_wrong_port: life.is_some_and(TaskLifecycle::has_wrong_port),
        }
    }

    fn start_wait(&self, task: &TaskMoments<'_>, life: &TaskLifecycle<'_>) -> Option<StartWait> {
        // The managers hold a replacement back for exactly the delay, unless it waits for more.
        let delay_ns = task.last.created.spec.restart.unwrap_or_default().delay_ns;
        let delay_end = self.run.moments[task.created].at + delay_ns;
        let released_at = life.time_of(|it| matches!(it, TaskEvent::Released));
        if delay_ns == 0 || released_at != Some(delay_end) || task.unplaced.is_some() {
            return None;
        }

        let prepared_at = life.time_of(|it| matches!(it, TaskEvent::Prepared));
        Some(if prepared_at > Some(delay_end + BRIEF_NS) {
            StartWait::Preparation
        } else {
            StartWait::RestartDelay
        })
    }

    /// Returns the failure of a task, if its error leaves out the cause.
    fn explained_end(&self, task: &'r TaskMoments<'r>) -> Option<ContainerTurn<'r>> {
        let cause = self.run.moments.hidden_cause(task)?;
        Some(ContainerTurn::FailsFor(
            task.last.listing.error.as_str(),
            cause,
        ))
    }

    fn end_news(
        &self,
        id: MomentId,
        task: &'r TaskMoments<'r>,
        is_ordered: bool,
    ) -> ContainerTurn<'r> {
        let listing = &task.last.listing;
        let was_given_up = task.departed.is_some() && task.departed < task.process_ended;
        let moments = self.run.moments;
        let cause = moments.causes(id).next().map(|it| &it.event);
        // An error that the managers hear of much later may only say that the container is gone.
        let is_reported = task
            .ended
            .is_some_and(|end| moments[end].at <= moments[id].at + BRIEF_NS);

        if let Some(MomentEvent::Container(_, ContainerTransition::Unhealthy)) = cause {
            ContainerTurn::StopsAsUnhealthy
        } else if let Some(explained) = self.explained_end(task) {
            explained
        } else if is_ordered && listing.state == TaskState::Rejected {
            ContainerTurn::Evicted
        } else if is_ordered && was_given_up {
            ContainerTurn::Stops
        } else if is_reported && matches!(listing.state, TaskState::Failed | TaskState::Complete) {
            ContainerTurn::Exits(Some(listing.error.as_str()))
        } else if is_ordered {
            ContainerTurn::Stops
        } else {
            ContainerTurn::Exits(None)
        }
    }
}
