//! Words a stop: one short headline, and the full sentences with their reasons.

use super::elections::PastCampaign;
use super::events::{NarratedEvent, NarratedKind as Kind};
use super::{NarratorStop, StopScene, VoteTally, scene_of};
use crate::base::collections::{BTreeSet, FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::docker::cli::print::natural;
use crate::run::cause::index::SwarmCauseIndex;
use crate::run::cause::triggers::{TriggerKind, merged};
use crate::run::cause::{CauseChain, EffectKind, reason, rounded};
use crate::state::message::{CommandLine, Message, NAME_COUNT_MAX, cause, narration as message};
use crate::swarm::cause_log::SpecEvent;

/// The details of a stop have at most this many sentences.
const SENTENCE_COUNT_MAX: usize = 3;
/// A headline gets a second clause only if it then has at most this many words in English.
const WORD_COUNT_MAX: usize = 16;
/// A headline quotes an error of at most this many words.
const ERROR_WORD_COUNT_MAX: usize = 5;

/// The parts of a run that the sentences refer to.
pub(super) struct StopWriter<'w, 's> {
    pub(super) past: &'w SwarmCauseIndex<'s>,
    pub(super) chains: &'w [CauseChain],
    pub(super) campaigns: &'w [PastCampaign<'s>],
}

impl<'s> StopWriter<'_, 's> {
    /// Merges events, which must be sorted by time, into one stop.
    pub(super) fn stop(&self, events: &mut [NarratedEvent<'s>]) -> NarratorStop {
        let (from_ns, at_ns) = (events[0].at, events[events.len() - 1].at);
        let (scene, mask) = (scene_of(events), &self.past.swarm.kernel.mask);
        // Sort the events by importance, but name the creation of a service first, since nothing
        // can precede it. What happens to a node comes before what follows for its tasks.
        events.order_by(|a, b| natural(&a.subject, &b.subject));
        events.order_by_key(|it| {
            let is_of_node = matches!(
                it.kind,
                Kind::Trigger(TriggerKind::Node(_) | TriggerKind::MarkedDown)
            );
            (it.kind != Kind::Created, !is_of_node, it.kind)
        });
        let lacks_quorum = events.iter().any(|it| it.kind == Kind::QuorumLost);
        let groups: Vec<_> = events
            .chunk_by(|a, b| a.kind == b.kind)
            .filter(|it| !(lacks_quorum && it[0].kind == Kind::LeaderLost))
            .collect();
        let candidates = events.iter().filter_map(|it| match it.kind {
            Kind::Campaigned | Kind::Elected => it.node,
            Kind::Voted { candidate, .. } => Some(candidate),
            _ => None,
        });
        let tallies = candidates
            .collect::<FlatSet<NodeId>>()
            .into_iter()
            .filter_map(|node| {
                let mut own = self.campaigns.iter().filter(|it| it.candidate == node);
                let last = own.rfind(|it| it.at <= at_ns)?;
                // A leader that gets its majority back leads again without an election.
                let is_current = scene != Some(StopScene::Victory)
                    || last.won_at.is_some_and(|it| from_ns <= it);
                is_current.then(|| last.tally(at_ns))
            });
        let tallies: Vec<_> = tallies.collect();
        let placed = events
            .iter()
            .filter(|it| scene == Some(StopScene::Placement) && it.kind.scene() == scene);
        let mut stop = NarratorStop {
            from_ns,
            at_ns,
            headline: self.headline(&groups, &tallies).masked(mask),
            details: Vec::new(),
            nodes: Vec::new(),
            tasks: Vec::new(),
            scene,
            explained_task: placed.filter_map(|it| it.task).map(|it| it.0).next(),
            tallies,
        };
        // Add at most one "because" clause to a stop, and none if it has a chain of causes, which
        // already gives a reason.
        let mut has_reason = events.iter().any(|it| matches!(it.kind, Kind::Chain(_)));
        for group in groups.iter().take(SENTENCE_COUNT_MAX) {
            let mut sentence = self.sentence(group);
            let causes: Vec<_> = group.iter().flat_map(|it| it.causes.clone()).collect();
            if !has_reason
                && causes.iter().any(|it| it.at < from_ns)
                && let Some(reason) = reason(&merged(causes))
            {
                (sentence, has_reason) = (cause::because(sentence, reason), true);
            }
            stop.details.push(sentence.masked(mask));
            let nodes: FlatSet<NodeId> = group.iter().filter_map(|it| it.node).collect();
            stop.nodes.extend(nodes.iter().map(|it| it.0));
            stop.tasks
                .extend(group.iter().filter_map(|it| Some(it.task?.0)));
        }
        stop
    }

    /// Returns the clause of the most important events, joined with that of the next if the
    /// sentence stays short.
    fn headline(&self, groups: &[&[NarratedEvent<'s>]], tallies: &[VoteTally]) -> Message {
        let index = groups.iter().position(|it| self.leads(&it[0])).unwrap_or(0);
        let first = self.clause(groups[index], tallies);
        let second = groups
            .get(index + 1)
            .filter(|_| index == 0)
            .map(|it| self.clause(it, tallies));
        let both = second.map(|it| message::both(first.clone(), it));
        both.filter(|it| word_count(&it.to_string()) <= WORD_COUNT_MAX)
            .unwrap_or(first)
    }

    /// Whether this event takes the headline from those that are sorted before it.
    fn leads(&self, event: &NarratedEvent<'s>) -> bool {
        match event.kind {
            // The loss of data matters more than the start of the task that lacks it.
            Kind::Chain(index) => self.chains[index].effect == EffectKind::Data,
            // After a failure, a rollback that was typed would sound like an automatic one.
            Kind::RollbackBegan => {
                let mut changes = self.past.services.values().flat_map(|it| &it.specs);
                changes.any(|it| it.at == event.at && it.event == SpecEvent::RolledBack)
            }
            _ => false,
        }
    }

    /// Returns the short form of [`Self::sentence`].
    fn clause(&self, group: &[NarratedEvent<'s>], tallies: &[VoteTally]) -> Message {
        let subjects = &distinct(group.iter().map(|it| it.subject.as_str()));
        match (group[0].kind, tallies) {
            (Kind::Trigger(TriggerKind::MarkedDown), _) => message::timed_out(subjects),
            (Kind::Trigger(TriggerKind::Unplaced(_)), _) => message::unplaced(subjects),
            (Kind::Trigger(TriggerKind::Failed(error)), _)
                if word_count(error) > ERROR_WORD_COUNT_MAX =>
            {
                message::failed(subjects)
            }
            (Kind::Refused(_, typed_at), _) => cause::command_without_leader(
                CommandLine::typed(&subjects[0]),
                self.past.hostname(group[0].node),
                rounded(typed_at.as_nanos()),
            ),
            (Kind::Elected, [tally]) => message::won(
                &subjects[0],
                tally.voters.len() as u64,
                tally.manager_count as u64,
            ),
            (Kind::Chain(index), _) => match &self.chains[index] {
                chain if chain.effect == EffectKind::Outage => {
                    message::recovered(&chain.subject, rounded(chain.lasting_ns))
                }
                chain => chain.problem.clone(),
            },
            _ => self.sentence(group),
        }
    }

    /// Returns the sentence about events of one kind.
    fn sentence(&self, group: &[NarratedEvent<'s>]) -> Message {
        let subjects = &distinct(group.iter().map(|it| it.subject.as_str()));
        // The nodes are in the order of the subjects, because readers pair the two lists.
        let nodes = group.iter().filter(|it| it.node.is_some());
        let nodes = &distinct(nodes.map(|it| self.past.hostname(it.node)));
        match group[0].kind {
            // Say only that the nodes were marked down. The usual message for this event says that
            // they found no manager, which is wrong for nodes that have failed.
            Kind::Trigger(TriggerKind::MarkedDown) => {
                message::happened(cause::marked_down(subjects))
            }
            Kind::Trigger(kind) => message::happened(kind.message(subjects)),
            Kind::Healed => message::healed(),
            Kind::EngineStarted => message::engine_started(nodes),
            Kind::Thawed => message::thawed(nodes),
            Kind::Activated => message::activated(nodes),
            Kind::Joined => message::joined(nodes),
            Kind::Promoted => message::promoted(nodes),
            Kind::Demoted => message::demoted(nodes),
            Kind::Relabelled => message::relabelled(nodes),
            Kind::QuorumLost => message::quorum_lost(),
            Kind::LeaderLost => message::leader_lost(),
            Kind::Elected => message::elected(nodes),
            Kind::Campaigned => message::campaigned(nodes),
            Kind::Voted {
                is_refused: false,
                candidate,
            } => message::voted(nodes, self.past.hostname(Some(candidate))),
            Kind::Voted { candidate, .. } => {
                message::refused_vote(nodes, self.past.hostname(Some(candidate)))
            }
            Kind::Refused(..) => message::refused(CommandLine::typed(&subjects[0]), nodes),
            Kind::MarkedReady => message::marked_ready(nodes),
            Kind::Created => message::created(subjects),
            Kind::Removed => message::removed(subjects),
            Kind::UpdateBegan => message::update_began(subjects),
            Kind::RollbackBegan => message::rollback_began(subjects),
            Kind::UpdatePaused => message::update_paused(subjects),
            Kind::UpdateCompleted => message::update_completed(subjects),
            Kind::RollbackCompleted => message::rollback_completed(subjects),
            Kind::Assigned if subjects.len() > NAME_COUNT_MAX => {
                message::assigned_many(subjects.len() as u64, nodes)
            }
            Kind::Assigned => message::assigned(subjects, nodes),
            Kind::Started => message::started(subjects, nodes),
            Kind::Replaced => message::replaced(subjects, nodes),
            Kind::Chain(index) => self.chains[index].message.clone(),
            Kind::Listening => message::listening(subjects),
            Kind::GivenUp => message::given_up(subjects),
            Kind::ToldToStop => message::told_to_stop(subjects),
            Kind::ReportedLate => message::reported_late(subjects, nodes),
        }
    }
}

fn word_count(text: &str) -> usize {
    text.split_whitespace().count()
}

/// Returns the names in their order, each once.
fn distinct<'n>(names: impl Iterator<Item = &'n str>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    names
        .filter(|it| seen.insert(*it))
        .map(str::to_owned)
        .collect()
}
