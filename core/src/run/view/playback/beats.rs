//! Finds the moments of one run at which a playback may stop.

use std::ops::Range;

use super::CommentText;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Duration;
use crate::run::availability::uptime::{ServiceUptime, UptimePoint};
use crate::run::cause::{CauseChain, EffectKind};
use crate::run::moments::{MomentEvent, TaskTransition};
use crate::run::report::finding::FindingKind;
use crate::run::report::rules::{FollowedRules, RuleOccasion, StatedRule};
use crate::run::report::timetable::{RowRole, Timetable, TimetableRow, TimetableRowKind};
use crate::run::report::told_run::ToldRun;
use crate::run::report::traffic::describe;
use crate::run::simulation::Simulation;
use crate::run::view::narration::StopScene;
use crate::state::context::RecordKind;
use crate::state::message::{Message, cause, narration as message};
use crate::state::request_stats::Cause;

/// Events within this time of each other are one moment to a viewer.
pub(super) const TOGETHER_NS: u64 = SECOND;
/// A harm that returns within this time has not ended, as in a restart loop.
const RESPITE_NS: u64 = 3 * SECOND;

/// A task serves for up to this long before the managers, and so the picture, show it as running.
const REPORT_NS: u64 = SECOND / 2;

/// Why a beat may get a stop, the best reason first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum BeatKind {
    Note,
    Action,
    /// Something has gone wrong in the swarm, such as a task or an update.
    Harm,
    Outage,
    FailedRequests,
    Rule,
    Relief,
    /// An update has ended, a service has all its tasks again, or requests have ceased to fail. The
    /// picture shows that without a stop of its own.
    Recovery,
    /// The beat is told only at a stop that has another reason.
    Detail,
    /// The beat is told only where it shows a rule, or where the variants part.
    Routine,
}

impl BeatKind {
    pub(super) const fn is_harm(self) -> bool {
        matches!(self, Self::Harm | Self::Outage | Self::FailedRequests)
    }
}

/// A moment of a run, with what can be said about it.
#[derive(Clone, Debug)]
pub(super) struct Beat {
    pub(super) kind: BeatKind,
    /// The picture shows the beat for [`TOGETHER_NS`] from this time on.
    pub(super) at: SimTime,
    pub(super) event: Option<Message>,
    pub(super) scene: Option<StopScene>,
    pub(super) comment: Option<CommentText>,
    /// The service whose serving tasks the event counts.
    counted_service: Option<ServiceId>,
}

impl Beat {
    fn with_event(kind: BeatKind, at: SimTime, event: Message) -> Self {
        Self {
            kind,
            at,
            event: Some(event),
            scene: None,
            comment: None,
            counted_service: None,
        }
    }

    fn with_comment(kind: BeatKind, at: SimTime, comment: CommentText) -> Self {
        Self {
            kind,
            at,
            event: None,
            scene: None,
            comment: Some(comment),
            counted_service: None,
        }
    }

    fn from_row(row: TimetableRow) -> Option<Self> {
        let (kind, scene) = match row.role? {
            RowRole::Action => (BeatKind::Action, None),
            RowRole::Harm => (BeatKind::Harm, None),
            RowRole::NoNode => (BeatKind::Harm, Some(StopScene::Placement)),
            RowRole::Relief => (BeatKind::Recovery, None),
            RowRole::Victory => (BeatKind::Relief, Some(StopScene::Victory)),
            RowRole::Insight => (BeatKind::Detail, None),
            RowRole::Routine => (BeatKind::Routine, None),
        };
        Some(Self {
            scene,
            ..Self::with_event(kind, row.at_ns, row.first_round.or(row.message)?)
        })
    }

    fn caused_by(self, cause: Option<Message>) -> Self {
        Self {
            comment: cause.map(CommentText::Cause),
            ..self
        }
    }

    pub(super) fn is_near(&self, at: SimTime) -> bool {
        self.at.0.abs_diff(at.0) < TOGETHER_NS
    }
}

/// What a playback needs to know of one run.
pub(crate) struct PlayedRun {
    /// The beats in order of time. Rules are not among them, since they depend on the other runs.
    pub(super) beats: Vec<Beat>,
    pub(super) has_events: bool,
    /// When the last task of the set-up has started.
    pub(super) set_up_at: Option<SimTime>,
    pub(super) last_row_at: SimTime,
    pub(super) rules: FollowedRules,
    pub(super) uptimes: Vec<ServiceUptime>,
    /// The requests of each second. Empty if their failures are only a side effect.
    pub(super) seconds: FlatMap<SimTime, RequestSecond>,
    pub(super) quorum_losses: Vec<Range<SimTime>>,
    pub(super) data_lost_at: Option<SimTime>,
    requests_fail_at: Option<SimTime>,
    update_stuck_at: Option<SimTime>,
}

impl PlayedRun {
    /// Reads a `run`. `recorded` is the same run with its records, which have the requests of each
    /// second.
    pub(crate) fn new(run: &ToldRun<'_>, recorded: &Simulation, tells_notes: bool) -> Self {
        let mut rows = Timetable::new(run).rows;
        rows.retain(|row| {
            use TimetableRowKind::{Effect, Folded, Step};
            matches!(row.kind, Step | Effect | Folded)
        });

        let last_row_at = rows.last().map_or(SimTime::ZERO, |row| row.at_ns);
        rows.retain(|row| Some(row.at_ns) >= run.first_event_at);

        let verdict = &run.outcome.verdict;
        let periods = run.moments.past.swarm.degraded_periods();
        let quorum_losses = periods.of_quorum().iter();
        let data_losses = verdict
            .causes
            .iter()
            .filter(|it| it.effect == EffectKind::Data);

        let mut played = Self {
            beats: rows.into_iter().filter_map(Beat::from_row).collect(),
            has_events: run.first_event_at.is_some(),
            set_up_at: end_of_set_up(run),
            last_row_at,
            rules: FollowedRules::new(run),
            uptimes: verdict.uptime.clone(),
            seconds: FlatMap::new(),
            quorum_losses: quorum_losses
                .map(|loss| loss.from..loss.until.unwrap_or(SimTime::MAX))
                .collect(),
            data_lost_at: data_losses.map(|chain| chain.from_ns).min(),
            requests_fail_at: None,
            update_stuck_at: None,
        };

        if run.loses_requests {
            played.seconds = request_seconds(recorded);
        }
        for uptime in &verdict.uptime {
            played.add_outages(uptime, run);
            played.add_shortage(uptime);
            played.add_second_copy(uptime, run);
        }
        played.add_stuck_updates(run);
        played.add_failed_requests();

        if tells_notes {
            for (at, note) in run.scenario.timed_notes() {
                let note = Beat::with_comment(BeatKind::Note, at, CommentText::Note(note));
                played.beats.push(note);
            }
        }
        played.beats.order_by_key(|beat| beat.at);
        played
    }

    /// Adds the starts and the ends of outages.
    fn add_outages(&mut self, uptime: &ServiceUptime, run: &ToldRun<'_>) {
        let service = &uptime.service;
        let mut last_end: Option<SimTime> = None;
        let mut repeat_count = 0;
        for (index, outage) in uptime.outages.iter().enumerate() {
            let from = outage.from_ns;
            if last_end.is_none_or(|end| from.since(end) >= RESPITE_NS) {
                // An outage that comes back by itself is told twice, which shows that it repeats.
                let is_repeated = last_end.is_some_and(|end| !self.has_action_between(end, from));
                repeat_count = if is_repeated { repeat_count + 1 } else { 0 };
                let kind = if repeat_count > 1 {
                    BeatKind::Detail
                } else {
                    BeatKind::Outage
                };

                let reason = chains(run, EffectKind::Outage, service)
                    .find(|chain| chain.from_ns == from)
                    .and_then(|chain| chain.reason.clone());
                let event = if outage.isolated_nodes.is_empty() {
                    message::down(service)
                } else {
                    message::out_of_reach(service)
                };
                let cause = reason.map(|it| cause::because(event.clone(), it));
                let beat = Beat::with_event(kind, from, event);
                self.beats.push(beat.caused_by(cause));
            }
            last_end = outage.until_ns;

            // A service that is down again at once has not really been back.
            let next = uptime.outages.get(index + 1);
            if let Some(end) = last_end
                && repeat_count <= 1
                && next.is_none_or(|it| it.from_ns.since(end) >= RESPITE_NS)
            {
                let lasting = Duration(outage.lasting_ns);
                let at = SimTime((end.0 + REPORT_NS).next_multiple_of(SECOND));
                let event = if self.seconds.get(&at).is_some_and(|it| it.failed_count > 0) {
                    message::partly_recovered(service, lasting)
                } else {
                    message::recovered(service, lasting)
                };
                self.beats
                    .push(Beat::with_event(BeatKind::Relief, at, event.rounded()));
            }
        }
    }

    fn has_action_between(&self, from: SimTime, until: SimTime) -> bool {
        let mut actions = self.beats.iter().filter(|it| it.kind == BeatKind::Action);
        actions.any(|action| (from..=until).contains(&action.at))
    }

    /// Returns a beat as a stop at a later time tells it. A count has to be that of the picture.
    pub(super) fn told_at(&self, beat: &Beat, at: SimTime) -> Beat {
        let mut told = beat.clone();
        let mut uptimes = self.uptimes.iter();
        if let Some(uptime) = uptimes.find(|it| Some(it.id) == beat.counted_service)
            && let Some(point) = uptime.series.iter().rfind(|it| it.at_ns <= at)
        {
            let is_short = point.is_under_replicated() && point.available > 0;
            told.event = is_short
                .then(|| message::lacks_tasks(&uptime.service, point.available, point.target()));
        }
        told
    }

    /// Adds when a service first lacks tasks without being down, and when it has all for good.
    fn add_shortage(&mut self, uptime: &ServiceUptime) {
        let service = &uptime.service;
        let series = &uptime.series;
        let Some(last_lack) = series.iter().rposition(UptimePoint::is_under_replicated) else {
            return;
        };

        if let Some(first) = series.iter().find(|it| it.is_under_replicated())
            && first.available > 0
        {
            let event = message::lacks_tasks(service, first.available, first.target());
            self.beats.push(Beat {
                counted_service: Some(uptime.id),
                ..Beat::with_event(BeatKind::Detail, first.at_ns, event)
            });
        }

        if let [lack, whole, ..] = &series[last_lack..]
            && lack.available > 0
            && whole.available > lack.available
        {
            let event = message::has_all_tasks(service);
            self.beats
                .push(Beat::with_event(BeatKind::Recovery, whole.at_ns, event));
        }
    }

    /// Adds when a task first runs beside the one that it replaces, because the managers have lost
    /// sight of that.
    fn add_second_copy(&mut self, uptime: &ServiceUptime, run: &ToldRun<'_>) {
        let duplicates = run.moments.duplicates(uptime.id);
        let unintended = duplicates.iter().filter(|it| it.marked_down.is_some());
        if let Some(first) = unintended.min_by_key(|it| it.time.start)
            && let Some(life) = run.moments.life(first.new.last.id())
        {
            let event = message::runs_twice(&run.moments.past.task_name(life));
            self.beats
                .push(Beat::with_event(BeatKind::Harm, first.time.start, event));
        }
    }

    /// Adds each stuck update at the last event that has caused it.
    fn add_stuck_updates(&mut self, run: &ToldRun<'_>) {
        let findings = run.outcome.verdict.findings.iter();
        for finding in findings.filter(|it| it.kind == FindingKind::UpdateStuck && !it.is_over) {
            for chain in chains(run, EffectKind::Update, &finding.subject.name) {
                let trigger_times = chain.triggers.iter().map(|it| it.at_ns);
                let at = trigger_times.fold(chain.from_ns, Ord::max);
                self.update_stuck_at.get_or_insert(at);

                let beat = Beat::with_event(BeatKind::Harm, at, chain.problem.clone());
                self.beats.push(beat.caused_by(Some(chain.message.clone())));
            }
        }
    }

    /// Adds the first second in which requests fail, and the one after the last. The picture shows
    /// a request in the second in which it ends.
    fn add_failed_requests(&mut self) {
        let seconds = &self.seconds;
        let mut failing = seconds.iter().filter(|(_, it)| it.failed_count > 0);
        let Some((&first_at, first)) = failing.next() else {
            return;
        };
        let last_at = failing.next_back().map_or(first_at, |(at, _)| *at);

        // That requests fail during an outage needs neither a stop nor a cause of its own.
        let mut outages = self.uptimes.iter().flat_map(|it| &it.outages);
        let follows_outage = outages.any(|outage| {
            outage.from_ns < first_at + SECOND && outage.until_ns.is_none_or(|end| first_at < end)
        });
        let beat = if follows_outage {
            Beat::with_event(BeatKind::Detail, first_at, message::requests_fail())
        } else {
            let main_cause = first.causes.iter().max_by_key(|(_, count)| count);
            let cause = main_cause
                .map(|&(cause, count)| message::requests_fail_for(describe(cause, count)));
            Beat::with_event(BeatKind::FailedRequests, first_at, message::requests_fail())
                .caused_by(cause)
        };
        self.beats.push(beat);
        self.requests_fail_at = Some(first_at);

        let mut later = seconds.iter().filter(|(at, _)| **at > last_at);
        if let Some((&at, _)) = later.find(|(_, it)| it.answered_count > 0) {
            let event = message::requests_recovered();
            self.beats
                .push(Beat::with_event(BeatKind::Recovery, at, event));
        }
    }

    /// Returns a beat for each of the `rules` that this run follows.
    pub(super) fn rule_beats(&self, rules: &[StatedRule]) -> Vec<Beat> {
        let first_harm = self.beats.iter().find(|beat| beat.kind.is_harm());

        let mut beats = Vec::new();
        for rule in rules {
            let at = match self.rules.occasion_of(rule) {
                Some(RuleOccasion::Moment(at)) => Some(at),
                Some(RuleOccasion::FailedRequests) => self.requests_fail_at,
                Some(RuleOccasion::StuckUpdate) => self.update_stuck_at,
                Some(RuleOccasion::FirstHarm) => first_harm.map(|beat| beat.at),
                None => None,
            };
            let comment = CommentText::Rule(rule.clone());
            beats.extend(at.map(|at| Beat::with_comment(BeatKind::Rule, at, comment)));
        }
        beats
    }
}

/// Returns when the last task began to run before the first event.
fn end_of_set_up(run: &ToldRun<'_>) -> Option<SimTime> {
    let moments = run.moments.list().iter();
    moments
        .take_while(|moment| Some(moment.at) < run.first_event_at)
        .filter(|moment| matches!(moment.event, MomentEvent::Task(_, TaskTransition::Running)))
        .map(|moment| moment.at)
        .last()
}

/// The requests of all clients that have ended in one second.
#[derive(Default)]
pub(super) struct RequestSecond {
    pub(super) answered_count: u64,
    pub(super) failed_count: u64,
    causes: Vec<(Cause, u64)>,
}

fn request_seconds(recorded: &Simulation) -> FlatMap<SimTime, RequestSecond> {
    let mut seconds: FlatMap<SimTime, RequestSecond> = FlatMap::new();
    for record in recorded.records() {
        if let RecordKind::Traffic(interval) = &record.what {
            let start = SimTime(interval.from_ns.0 / SECOND * SECOND);
            let second = seconds.entry(start).or_default();
            second.answered_count += interval.counts.ok;
            second.failed_count += interval.counts.failed();
            second.causes.extend(&interval.causes);
        }
    }
    seconds
}

fn chains<'r>(
    run: &ToldRun<'r>,
    effect: EffectKind,
    service: &'r str,
) -> impl Iterator<Item = &'r CauseChain> {
    let chains = run.outcome.verdict.causes.iter().map(|it| &**it);
    chains.filter(move |chain| chain.effect == effect && chain.subject == service)
}
