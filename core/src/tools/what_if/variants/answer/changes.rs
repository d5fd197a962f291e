//! The statements on what is different at the end of the runs: the fates of tasks and nodes.
//!
//! A sentence names a node only if that node is the same in all its runs.

use super::statement::{Statement, StatementBasis, VariantSample};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::SECOND;
use crate::run::moments::comparison::{NodeFate, RunFates, SlotFate, TaskFate};
use crate::state::message::{Message, answer, compare, experiment as message};
use crate::tools::what_if::variants::facts::{rounded_duration, sentence, span_of};

/// A sentence names at most this many nodes to which tasks go.
const NODE_COUNT_MAX: usize = 2;

/// The slots of one run that have one fate.
struct SlotShare<'r> {
    slots: Vec<&'r SlotFate>,
    run: &'r RunFates,
}

fn fates_by_run<'f>(sample: &VariantSample<'f>) -> impl Iterator<Item = (usize, &'f RunFates)> {
    let runs = sample.runs.iter().enumerate();
    runs.filter_map(|(index, run)| Some((index, run.fates.as_ref()?)))
}

/// Returns a statement for each fate of tasks. That they are kept is only said if none is lost.
pub(super) fn on_tasks<'f>(sample: &VariantSample<'f>) -> Vec<Statement<'f>> {
    let mut groups: FlatMap<TaskFate, Vec<(usize, SlotShare<'_>)>> = FlatMap::new();
    for (index, run) in fates_by_run(sample) {
        let mut by_fate: FlatMap<TaskFate, Vec<&SlotFate>> = FlatMap::new();
        for slot in &run.slots {
            by_fate.entry(slot.fate).or_default().push(slot);
        }

        let loses_task = run
            .slots
            .iter()
            .any(|it| it.old_node.is_some() && it.fate != TaskFate::Kept);
        if loses_task || sample.runs[index].first_event_at.is_none() {
            by_fate.remove(&TaskFate::Kept);
        }
        for (fate, slots) in by_fate {
            groups
                .entry(fate)
                .or_default()
                .push((index, SlotShare { slots, run }));
        }
    }

    let statements = groups.into_iter().map(|(fate, shares)| {
        let sentence = SlotGroup(sample.described_values(&shares)).sentence(fate);
        let runs = shares.iter().map(|(run, _)| *run).collect();
        Statement::new(StatementBasis::Tasks(fate), sentence, runs)
    });
    statements.collect()
}

/// The slots that have one fate, in each run that has any.
struct SlotGroup<'r>(Vec<&'r SlotShare<'r>>);

impl SlotGroup<'_> {
    fn slots(&self) -> impl Iterator<Item = &SlotFate> {
        self.0.iter().flat_map(|share| &share.slots).copied()
    }

    fn all(&self, holds: fn(&SlotFate) -> bool) -> bool {
        self.slots().all(holds)
    }

    /// Says which tasks these are, and returns their greatest number in a run.
    fn subject(&self) -> (Message, u64) {
        let (count, most) = count_range(self.0.iter().map(|it| it.slots.len()));
        let service = &self.0[0].slots[0].service;
        if self.slots().any(|slot| slot.service != *service) {
            return (answer::tasks(count, most), most);
        }

        // Tasks that were there before the events are a part of a total.
        let totals: FlatSet<usize> = self
            .0
            .iter()
            .map(|it| old_task_count(it.run, service))
            .collect();
        let total = match totals.first() {
            Some(&total) if totals.len() == 1 && self.all(|it| it.old_node.is_some()) => total,
            _ => return (answer::tasks_of(count, most, service), most),
        };
        let are_all = self.0.iter().all(|it| it.slots.len() == total);
        let tasks = match total {
            1 => answer::only_task_of(service),
            2 if are_all => answer::both_tasks_of(service),
            _ if are_all => answer::all_tasks_of(total as u64, service),
            _ => answer::some_tasks_of(count, total as u64, service),
        };
        (tasks, most)
    }

    fn sentence(&self, fate: TaskFate) -> Message {
        let (tasks, most) = self.subject();
        let moved = |sentence| self.with_destination(sentence, most);

        let sentence = match fate {
            TaskFate::Kept => answer::none_replaced(),
            TaskFate::StoppedUnnoticed => answer::stop_unnoticed(tasks, most),
            TaskFate::Replaced => self.with_gap(moved(answer::are_replaced(tasks, most))),
            TaskFate::ReplacedWhileOutOfReach => moved(answer::run_while_out_of_reach(tasks, most)),
            TaskFate::Duplicated => return moved(answer::are_duplicated(tasks, most)),
            TaskFate::AwaitsReplacement => answer::await_replacement(tasks, most),
            TaskFate::KeepsFailing => answer::fail_from_start(tasks, most),
            TaskFate::KeepsCompleting => answer::complete_in_loop(tasks, most),
            TaskFate::Completed => answer::complete_once(tasks, most),
            TaskFate::NotReplaced => answer::are_not_replaced(tasks, most),
            TaskFate::GoneWithNode => answer::go_with_nodes(tasks, most),
            TaskFate::Removed => answer::are_removed(tasks, most),
            TaskFate::Added => moved(answer::are_added(tasks, most)),
            TaskFate::AddedAndRemoved => answer::come_and_go(tasks, most),
            TaskFate::Unallocated => answer::stay_new(tasks, most),
            TaskFate::Pending => answer::stay_pending(tasks, most),
        };
        if self.all(|slot| slot.runs_unwanted) {
            answer::but_still_run(sentence, most)
        } else {
            sentence
        }
    }

    /// Appends where the new tasks are, as far as all runs agree on that.
    fn with_destination(&self, sentence: Message, most: u64) -> Message {
        if self.all(|slot| slot.new_node == slot.old_node) {
            if self.all(|slot| !slot.has_moved) {
                answer::on_same_nodes(sentence, most)
            } else {
                answer::back_on_same_nodes(sentence, most)
            }
        } else if let Some(nodes) = self.common_new_nodes() {
            answer::on_nodes(sentence, nodes)
        } else if self.all(|slot| slot.old_node.is_some() && slot.new_node != slot.old_node) {
            answer::on_other_nodes(sentence, most)
        } else {
            sentence
        }
    }

    /// Appends how long the slots have no container, if that is known of all and worth a word.
    fn with_gap(&self, sentence: Message) -> Message {
        let gaps_ns: Option<FlatSet<u64>> = self.slots().map(|slot| slot.gap_ns).collect();
        let duration = |gap_ns| compare::duration(rounded_duration(gap_ns));
        match gaps_ns.as_ref().and_then(|it| it.first().zip(it.last())) {
            Some((&least_ns, &most_ns)) if least_ns >= SECOND => {
                answer::after_gap(sentence, span_of(duration(least_ns), duration(most_ns)))
            }
            _ => sentence,
        }
    }

    /// Returns the new nodes of the slots, if they are few and the same in each run.
    fn common_new_nodes(&self) -> Option<Message> {
        let mut by_run = self.0.iter().map(|share| {
            let nodes = share.slots.iter().map(|slot| slot.new_node.as_deref());
            nodes.collect::<Option<FlatSet<&str>>>()
        });
        let first = by_run.next()??;
        let is_common =
            first.len() <= NODE_COUNT_MAX && by_run.all(|it| it.as_ref() == Some(&first));
        is_common.then(|| sentence::each_of(first.into_iter()))
    }
}

fn old_task_count(run: &RunFates, service: &str) -> usize {
    let slots = run.slots.iter();
    slots
        .filter(|it| it.service == service && it.old_node.is_some())
        .count()
}

/// Returns a statement for each fate of nodes.
pub(super) fn on_nodes<'f>(sample: &VariantSample<'f>) -> Vec<Statement<'f>> {
    let mut groups: FlatMap<NodeFate, Vec<(usize, Vec<&str>)>> = FlatMap::new();
    for (index, run) in fates_by_run(sample) {
        for node in &run.nodes {
            let by_run = groups.entry(node.fate).or_default();
            match by_run.last_mut() {
                Some((last, names)) if *last == index => names.push(&node.name),
                _ => by_run.push((index, vec![&node.name])),
            }
        }
    }

    let statements = groups.into_iter().map(|(fate, by_run)| {
        let sentence = node_sentence(fate, &sample.described_values(&by_run));
        let runs = by_run.iter().map(|(run, _)| *run).collect();
        Statement::new(StatementBasis::Nodes(fate), sentence, runs)
    });
    statements.collect()
}

/// States the fate of nodes. They are named if they are the same in each run, and else counted.
fn node_sentence(fate: NodeFate, names_by_run: &[&Vec<&str>]) -> Message {
    let (count, most) = count_range(names_by_run.iter().map(|it| it.len()));
    let nodes = if names_by_run.iter().all(|names| *names == names_by_run[0]) {
        sentence::each_of(names_by_run[0].iter().copied())
    } else {
        answer::nodes(count, most)
    };

    let say = match fate {
        NodeFate::Removed => answer::nodes_removed,
        NodeFate::Left => answer::nodes_left,
        NodeFate::Down => answer::nodes_down,
        NodeFate::DownUnnoticed => answer::nodes_down_unnoticed,
        NodeFate::DownWithoutLeader => answer::nodes_down_without_leader,
        NodeFate::Drained => answer::nodes_drained,
        NodeFate::Paused => answer::nodes_paused,
        NodeFate::Reactivated => answer::nodes_reactivated,
        NodeFate::Back => answer::nodes_back,
        NodeFate::MissedHeartbeats => return answer::healthy_node_marked(),
        NodeFate::BackUnnoticed => answer::nodes_back_unnoticed,
        NodeFate::ReturnsEmpty => answer::nodes_return_empty,
    };
    say(nodes, most)
}

/// Returns the range of some counts, and the greatest.
fn count_range(counts: impl Iterator<Item = usize> + Clone) -> (Message, u64) {
    let least = counts.clone().min().unwrap_or(0) as u64;
    let most = counts.max().unwrap_or(0) as u64;
    (span_of(message::number(least), message::number(most)), most)
}
