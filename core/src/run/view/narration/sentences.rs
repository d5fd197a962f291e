//! Writes the text of a stop, a moment at which the narrator pauses: one short headline, and the
//! full sentences with their reasons.

use std::ops::RangeInclusive;

use super::elections::PastCampaign;
use super::events::{NarratedEvent, NarratedKind as Kind};
use super::{NarratorStop, StopScene, VoteTally, scene_of};
use crate::base::collections::{BTreeSet, FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::print::natural;
use crate::run::cause::index::SwarmCauseIndex;
use crate::run::cause::triggers::{TriggerKind, merged};
use crate::run::cause::{CauseChain, EffectKind, reason, rounded};
use crate::run::report::rules::{StatedRule, SwarmRule};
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

/// The full sentences of a stop, with the numbers of the nodes and tasks that they are about.
#[derive(Default)]
struct StopDetails {
    sentences: Vec<Message>,
    nodes: Vec<u32>,
    tasks: Vec<u32>,
}

impl<'s> StopWriter<'_, 's> {
    /// Merges events into one stop. There must be at least one, and they must be sorted by time.
    /// The events are left sorted by importance.
    pub(super) fn write_stop(&self, events: &mut [NarratedEvent<'s>]) -> NarratorStop {
        let from_ns = events[0].at;
        let at_ns = events[events.len() - 1].at;
        let scene = scene_of(events);

        sort_by_importance(events);
        let groups = group_by_kind(events);
        let tallies = self.tallies(events, from_ns, at_ns);
        let details = self.details(&groups, from_ns);

        // A stop that shows the scheduler at work explains the placement of its first task.
        let explained_task = match scene {
            Some(StopScene::Placement) => events
                .iter()
                .filter(|event| event.kind.scene() == scene)
                .find_map(|event| event.task),
            _ => None,
        };

        let (headline, told) = self.headline(&groups, &tallies);
        let rule = groups[told].iter().filter_map(|it| self.rule_of(it)).min();

        let mask = &self.past.swarm.kernel.mask;
        NarratorStop {
            from_ns,
            at_ns,
            headline: headline.masked(mask),
            rule: rule.map(StatedRule::from),
            details: details.sentences,
            nodes: details.nodes,
            tasks: details.tasks,
            scene,
            explained_task: explained_task.map(|id| id.0),
            tallies,
        }
    }

    /// Returns the rule behind events of one kind. Tasks that all go to one node are not spread,
    /// and a node that has failed unnoticed cannot take any.
    fn rule_of(&self, group: &[NarratedEvent<'s>]) -> Option<SwarmRule> {
        let has_one_node = group.iter().all(|it| it.node == group[0].node);
        let has_lost_node = group
            .iter()
            .any(|it| self.past.silencing_setback(it.node, it.at).is_some());
        if group[0].kind == Kind::Assigned && (has_one_node || has_lost_node) {
            return None;
        }
        group[0].kind.rule()
    }

    /// Returns the votes of each candidate that the events of a stop are about.
    fn tallies(
        &self,
        events: &[NarratedEvent<'s>],
        from: SimTime,
        until: SimTime,
    ) -> Vec<VoteTally> {
        let is_victory = scene_of(events) == Some(StopScene::Victory);
        let candidates: FlatSet<NodeId> = events
            .iter()
            .filter_map(|event| match event.kind {
                Kind::Campaigned | Kind::Elected => event.node,
                Kind::Voted { candidate, .. } => Some(candidate),
                _ => None,
            })
            .collect();

        let last_campaign = |candidate: NodeId| {
            self.campaigns
                .iter()
                .rfind(|campaign| campaign.candidate == candidate && campaign.at <= until)
        };
        candidates
            .into_iter()
            .filter_map(last_campaign)
            // A leader that gets its majority back leads again without an election.
            .filter(|campaign| !is_victory || campaign.won_at.is_some_and(|at| from <= at))
            .map(|campaign| campaign.tally(until))
            .collect()
    }

    /// Writes a sentence for each of the first groups of the stop that begins at `from`.
    fn details(&self, groups: &[&[NarratedEvent<'s>]], from: SimTime) -> StopDetails {
        let mask = &self.past.swarm.kernel.mask;
        // Add at most one "because" clause to a stop, and none if it has a chain of causes, which
        // already gives a reason.
        let mut has_reason = groups.iter().any(|it| matches!(it[0].kind, Kind::Chain(_)));

        let mut details = StopDetails::default();
        for group in groups.iter().take(SENTENCE_COUNT_MAX) {
            let mut sentence = self.sentence(group);
            let causes: Vec<_> = group.iter().flat_map(|it| it.causes.clone()).collect();
            let has_earlier_cause = causes.iter().any(|it| it.at < from);
            if !has_reason
                && has_earlier_cause
                && let Some(reason) = reason(&merged(causes))
            {
                sentence = cause::because(sentence, reason);
                has_reason = true;
            }
            details.sentences.push(sentence.masked(mask));

            let nodes: FlatSet<NodeId> = group.iter().filter_map(|it| it.node).collect();
            let tasks = group.iter().filter_map(|it| it.task);
            details.nodes.extend(nodes.iter().map(|id| id.0));
            details.tasks.extend(tasks.map(|id| id.0));
        }
        details
    }

    /// Returns the clause of the most important events, joined with that of the next if the
    /// sentence stays short. The range has the groups that it tells.
    fn headline(
        &self,
        groups: &[&[NarratedEvent<'s>]],
        tallies: &[VoteTally],
    ) -> (Message, RangeInclusive<usize>) {
        let index = groups
            .iter()
            .position(|group| self.takes_headline(&group[0]))
            .unwrap_or(0);
        let first = self.clause(groups[index], tallies);

        if index == 0
            && let Some(next_group) = groups.get(1)
        {
            let both = message::both(first.clone(), self.clause(next_group, tallies));
            if word_count(&both.to_string()) <= WORD_COUNT_MAX {
                return (both, 0..=1);
            }
        }
        (first, index..=index)
    }

    /// Whether this event takes the headline from those that are sorted before it.
    fn takes_headline(&self, event: &NarratedEvent<'s>) -> bool {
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
            (Kind::Trigger(TriggerKind::Spec(SpecEvent::Scaled)), _) => match group {
                [
                    NarratedEvent {
                        replicas: Some([before, after]),
                        ..
                    },
                ] if before != after => message::scaled(&subjects[0], *before, *after),
                _ => self.sentence(group),
            },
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
        let on_nodes = group.iter().filter(|it| it.node.is_some());
        let nodes = &distinct(on_nodes.map(|it| self.past.hostname(it.node)));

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

/// Sorts events by their kind, and then by name. The creation of a service comes first, since
/// nothing can precede it. What happens to a node comes before what follows for its tasks.
fn sort_by_importance(events: &mut [NarratedEvent<'_>]) {
    events.order_by(|a, b| natural(&a.subject, &b.subject));
    events.order_by_key(|event| {
        let rank = match event.kind {
            Kind::Created => 0,
            Kind::Trigger(TriggerKind::Node(_) | TriggerKind::MarkedDown) => 1,
            _ => 2,
        };
        (rank, event.kind)
    });
}

/// Groups sorted events by their kind. The loss of the leader is left out if the quorum is lost
/// too.
fn group_by_kind<'e, 's>(events: &'e [NarratedEvent<'s>]) -> Vec<&'e [NarratedEvent<'s>]> {
    let lacks_quorum = events.iter().any(|it| it.kind == Kind::QuorumLost);
    events
        .chunk_by(|a, b| a.kind == b.kind)
        .filter(|group| !(lacks_quorum && group[0].kind == Kind::LeaderLost))
        .collect()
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
