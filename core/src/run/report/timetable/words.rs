//! The messages of the rows of a timetable.

use super::entries::{ContainerTurn, StartWait, TimetableEntry, TimetableEvent};
use super::stars::starred;
use crate::base::time::briefly;
use crate::base::units::Duration;
use crate::run::report::clause_subject::ClauseSubject;
use crate::state::message::{Message, timetable as message};
use crate::state::model::UpdateState;
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::NodeSetback;

/// A longer name of a plain container is cut. That of a former task ends in 25 random characters.
const NAME_LENGTH_MAX: usize = 24;
const CUT_NAME_LENGTH: usize = 10;

/// How a row names tasks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TaskNaming {
    /// As Docker does.
    Plain,
    /// With the stars that they have in the cells.
    Starred,
}

pub(super) fn cut_name(name: &str) -> String {
    if name.chars().count() <= NAME_LENGTH_MAX {
        return name.to_owned();
    }
    name.chars().take(CUT_NAME_LENGTH).chain(['…']).collect()
}

/// Returns the message of an entry. What it quotes is not masked yet.
pub(super) fn for_entry(entry: &TimetableEntry<'_>, naming: TaskNaming) -> Message {
    use TimetableEvent as Event;

    let subject = subject(entry, naming);
    match entry.event {
        Event::Step { ref message, .. } | Event::DataLost(ref message) => message.clone(),
        Event::QuorumLost { left: 0, .. } => message::no_manager_left(),
        Event::QuorumLost {
            left,
            total,
            needed,
        } => message::quorum_lost(needed as u64, total as u64, left as u64),
        Event::QuorumBack => message::quorum_back(),
        Event::LeaderLost => message::leader_lost(),
        Event::Leads => subject.with(message::lead),
        Event::MarkedDown => subject.with(message::marked_down),
        Event::MissesHeartbeats => subject.with(message::miss_heartbeats),
        Event::ReadyAgain => subject.with(message::ready_again),
        Event::Booted => subject.with(message::booted),
        Event::StaysOut(NodeSetback::Locked) => subject.with(message::locked),
        Event::StaysOut(NodeSetback::Expired) => subject.with(message::expired),
        Event::StaysOut(_) => subject.with(message::stranded),
        Event::Update(state) => on_update(state, subject.who),
        Event::RequestsFail => message::requests_fail(),

        Event::Container(turn) => with_details(on_containers(turn, subject), turn, entry),
        Event::Same(None) => message::same(subject.who),
        Event::Same(Some(ref model)) => message::same_as(subject.who, model),
        Event::MoreChanges(None) => message::more(subject.who),
        Event::MoreChanges(Some(image)) => message::more_with_image(subject.who, image),
        Event::LoopGoesOn => subject.with(message::keep_restarting),
        Event::Cut(count) => message::cut(count as u64),
    }
}

fn subject(entry: &TimetableEntry<'_>, naming: TaskNaming) -> ClauseSubject {
    // A folded row is about both the old and the new task of each slot.
    let has_stars =
        naming == TaskNaming::Starred && matches!(entry.event, TimetableEvent::Container(_));
    let names = |is_plain: bool| {
        let subjects = entry.subjects.iter().filter(|it| it.is_plain == is_plain);
        let names = subjects.map(|it| starred(&it.name, if has_stars { it.star_count } else { 0 }));
        ClauseSubject::from_names(names.collect())
    };

    let named = names(false);
    let plain = names(true);
    let count = named.count + plain.count;
    let who = match (named.count, plain.count) {
        (_, 0) => named.who,
        (0, _) => plain.with(message::plain),
        _ => ClauseSubject::from_parts(vec![plain.with(message::plain), named.who]).who,
    };
    ClauseSubject { who, count }
}

fn on_update(state: UpdateState, services: Message) -> Message {
    match state {
        UpdateState::Updating => message::update_begins(services),
        UpdateState::Paused => message::update_paused(services),
        UpdateState::Completed => message::update_complete(services),
        UpdateState::RollbackStarted => message::rollback_begins(services),
        UpdateState::RollbackPaused => message::rollback_paused(services),
        UpdateState::RollbackCompleted => message::rollback_complete(services),
    }
}

fn on_containers(turn: ContainerTurn<'_>, tasks: ClauseSubject) -> Message {
    use ContainerTurn as Turn;
    use TaskObstacle as Obstacle;

    match turn {
        Turn::Pending(error) => message::pending(tasks.who, tasks.count, error),
        Turn::Starts {
            image: Some(image), ..
        } => message::with_image(tasks.with(message::start), image),
        Turn::Starts { .. } => tasks.with(message::start),

        Turn::Serves(Some(Obstacle::AwaitsHealth)) => tasks.with(message::pass_checks),
        Turn::Serves(Some(Obstacle::WarmingUp)) => tasks.with(message::listen),
        Turn::Serves(_) => tasks.with(message::serve),
        Turn::CeasesToServe(Obstacle::Stopping) => tasks.with(message::told_to_stop),
        Turn::CeasesToServe(Obstacle::Unhealthy) => tasks.with(message::unhealthy),
        Turn::CeasesToServe(Obstacle::Paused) => tasks.with(message::paused),
        Turn::CeasesToServe(_) => tasks.with(message::out_of_reach),

        Turn::Stops => tasks.with(message::stop),
        Turn::StopsAsUnhealthy => tasks.with(message::stop_as_unhealthy),
        Turn::Evicted => tasks.with(message::evicted),
        Turn::Exits(None) => tasks.with(message::exit),
        Turn::Exits(Some("")) => tasks.with(message::exit_with_zero),
        Turn::Exits(Some(error)) => message::fail(tasks.who, tasks.count, error),
        Turn::Rejected(error) => message::rejected(tasks.who, error),
        Turn::FailsFor(error, cause) => {
            let failure = if cause.is_of_memory() {
                Turn::Exits(Some(error))
            } else {
                Turn::Rejected(error)
            };
            message::with_reason(on_containers(failure, tasks), cause.message())
        }
    }
}

/// Adds where containers start and what they have waited for, or how often their end repeats.
fn with_details(
    mut clause: Message,
    turn: ContainerTurn<'_>,
    entry: &TimetableEntry<'_>,
) -> Message {
    if let [host] = entry.hosts.iter().collect::<Vec<_>>()[..] {
        clause = message::on_host(clause, host);
    }
    if let ContainerTurn::Starts {
        wait,
        has_wrong_port,
        ..
    } = turn
    {
        clause = match wait {
            Some(StartWait::RestartDelay) => message::after_delay(clause),
            Some(StartWait::Preparation) => message::after_preparation(clause),
            None => clause,
        };
        if has_wrong_port {
            clause = message::on_wrong_port(clause);
        }
    }

    match entry.repeat_count {
        0 => clause,
        1 => message::repeated_once(clause),
        count => message::repeated(clause, count as u64, Duration(briefly(entry.period_ns))),
    }
}
