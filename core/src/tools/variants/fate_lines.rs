//! Sums up what has become of the tasks and the nodes in all runs of an answer.
//!
//! A sentence is true of all runs, or else it counts its runs. It names a node only if that is the
//! same in all of them.

use super::answer::{NAME_COUNT_MAX, in_runs};
use super::cell::span_of;
use super::sentence;
use crate::base::collections::{FlatMap, FlatSet};
use crate::run::moments::comparison::{NodeFate, RunFates, SlotFate, TaskFate};
use crate::state::message::{Message, answer, experiment as message};

/// Returns a sentence for each service and fate. Many services are counted together.
pub(super) fn on_tasks(runs: &[&RunFates]) -> Vec<Message> {
    let named = named_services(runs);
    let names_roles = do_roles_decide(runs);

    // The services without a sentence of their own are grouped together. Each group has a list of
    // slots for each run.
    let mut groups: FlatMap<_, Vec<Vec<&SlotFate>>> = FlatMap::new();
    for (index, run) in runs.iter().enumerate() {
        for slot in &run.slots {
            let service = named
                .contains(slot.service.as_str())
                .then_some(slot.service.as_str());
            let sorts_last = service.is_none();
            let key = (sorts_last, service, slot.fate, slot.runs_unwanted);
            let by_run = groups.entry(key).or_default();
            by_run.resize(runs.len(), Vec::new());
            by_run[index].push(slot);
        }
    }

    let mut sentences = Vec::new();
    for ((_, service, fate, _), mut by_run) in groups {
        by_run.retain(|slots| !slots.is_empty());
        let group = SlotGroup {
            service,
            follows_named: !named.is_empty(),
            fate,
            by_run,
        };
        sentences.push(in_runs(
            group.sentence(names_roles),
            group.by_run.len(),
            runs.len(),
        ));
    }
    sentences
}

/// Whether the tasks on workers are kept and those on managers are not. Only then is the role of a
/// node worth naming.
fn do_roles_decide(runs: &[&RunFates]) -> bool {
    let slots = runs.iter().flat_map(|run| &run.slots);
    let mut placed = slots.filter(|slot| slot.old_node.is_some());

    placed.clone().any(|slot| slot.was_on_manager)
        && placed.clone().any(|slot| !slot.was_on_manager)
        && placed.all(|slot| slot.was_on_manager != (slot.fate == TaskFate::Kept))
}

/// Returns the services that get sentences of their own: all if they are few, or else those whose
/// tasks change, if they are few.
fn named_services<'r>(runs: &[&'r RunFates]) -> FlatSet<&'r str> {
    let mut services = FlatSet::new();
    let mut changed = FlatSet::new();
    for slot in runs.iter().flat_map(|run| &run.slots) {
        services.insert(slot.service.as_str());
        if slot.fate != TaskFate::Kept {
            changed.insert(slot.service.as_str());
        }
    }

    [services, changed]
        .into_iter()
        .find(|it| it.len() <= NAME_COUNT_MAX)
        .unwrap_or_default()
}

/// The slots that have one fate, in each run that has any.
struct SlotGroup<'r> {
    service: Option<&'r str>,
    /// Whether other services have sentences of their own.
    follows_named: bool,
    fate: TaskFate,
    by_run: Vec<Vec<&'r SlotFate>>,
}

impl SlotGroup<'_> {
    /// Says which tasks these are and where they ran, and returns their greatest number in a run.
    /// With `names_roles`, the kept tasks are known to be on workers and all others on managers
    /// (see `do_roles_decide`).
    fn subject(&self, names_roles: bool) -> (Message, u64) {
        let (count, most) = count_range(&self.by_run);
        let tasks = match self.service {
            Some(service) => answer::tasks_of(count, most, service),
            None if self.follows_named => answer::other_tasks(count, most),
            None => answer::tasks(count, most),
        };
        let tasks = match self.common_nodes(|slot| slot.old_node.as_deref()) {
            Some(nodes) => answer::on_nodes(tasks, nodes),
            None if !names_roles || self.all(|slot| slot.old_node.is_none()) => tasks,
            None if self.fate == TaskFate::Kept => answer::on_workers(tasks),
            None => answer::on_managers(tasks),
        };
        (tasks, most)
    }

    /// Says how many tasks had this fate, and where they ran.
    fn sentence(&self, names_roles: bool) -> Message {
        let (tasks, most) = self.subject(names_roles);
        let sentence = match self.fate {
            TaskFate::Kept => answer::are_kept(tasks, most),
            TaskFate::StoppedUnnoticed => answer::stop_unnoticed(tasks, most),
            TaskFate::Replaced => self.with_destination(answer::are_replaced(tasks, most), most),
            TaskFate::ReplacedWhileCutOff => {
                self.with_destination(answer::run_while_cut_off(tasks, most), most)
            }
            TaskFate::ReplacedWhileOutOfReach => {
                self.with_destination(answer::run_while_out_of_reach(tasks, most), most)
            }
            TaskFate::Duplicated => {
                self.with_destination(answer::are_duplicated(tasks, most), most)
            }
            TaskFate::AwaitsReplacement => answer::await_replacement(tasks, most),
            TaskFate::KeepsFailing if self.all(|slot| slot.old_node.is_none()) => {
                answer::fail_from_start(tasks, most)
            }
            TaskFate::KeepsFailing => answer::fail_in_loop(tasks, most),
            TaskFate::KeepsCompleting => answer::complete_in_loop(tasks, most),
            TaskFate::Completed => answer::complete_once(tasks, most),
            TaskFate::NotReplaced => answer::are_not_replaced(tasks, most),
            TaskFate::Removed => answer::are_removed(tasks, most),
            TaskFate::Added => self.with_destination(answer::are_added(tasks, most), most),
            TaskFate::AddedAndRemoved => answer::come_and_go(tasks, most),
            TaskFate::Unallocated => answer::stay_new(tasks, most),
            TaskFate::Pending => answer::stay_pending(tasks, most),
        };

        if self.fate != TaskFate::Duplicated && self.all(|slot| slot.runs_unwanted) {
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
        } else if let Some(nodes) = self.common_nodes(|slot| slot.new_node.as_deref()) {
            answer::on_nodes(sentence, nodes)
        } else if self.all(|slot| slot.old_node.is_some() && slot.new_node != slot.old_node) {
            answer::on_other_nodes(sentence, most)
        } else {
            sentence
        }
    }

    fn all(&self, holds: fn(&SlotFate) -> bool) -> bool {
        self.by_run.iter().flatten().all(|slot| holds(slot))
    }

    /// Returns the nodes of the slots, if they are few and the same in each run.
    fn common_nodes(&self, node_of: fn(&SlotFate) -> Option<&str>) -> Option<Message> {
        let mut by_run = self.by_run.iter().map(|slots| {
            let nodes = slots.iter().map(|slot| node_of(slot));
            nodes.collect::<Option<FlatSet<&str>>>()
        });
        let first = by_run.next()??;
        let is_common =
            first.len() <= NAME_COUNT_MAX && by_run.all(|it| it.as_ref() == Some(&first));
        is_common.then(|| sentence::each_of(first.into_iter()))
    }
}

/// Returns a sentence for each thing that happens to nodes.
pub(super) fn on_nodes(runs: &[&RunFates]) -> Vec<Message> {
    let mut run_counts: FlatMap<_, usize> = FlatMap::new();
    for node in runs.iter().flat_map(|run| &run.nodes) {
        *run_counts.entry((node.fate, &node.name)).or_default() += 1;
    }

    // The nodes that have a fate in every run get a sentence of their own, which can name them.
    let mut groups: FlatMap<_, Vec<Vec<&str>>> = FlatMap::new();
    for (index, run) in runs.iter().enumerate() {
        for node in &run.nodes {
            let is_by_chance = run_counts[&(node.fate, &node.name)] < runs.len();
            let by_run = groups.entry((node.fate, is_by_chance)).or_default();
            by_run.resize(runs.len(), Vec::new());
            by_run[index].push(&node.name);
        }
    }

    let mut sentences = Vec::new();
    for ((fate, _), mut by_run) in groups {
        by_run.retain(|names| !names.is_empty());
        let sentence = node_sentence(fate, &by_run);
        sentences.push(in_runs(sentence, by_run.len(), runs.len()));
    }
    sentences
}

/// States the fate of nodes. They are named if they are the same in each run, and else counted.
fn node_sentence(fate: NodeFate, names_by_run: &[Vec<&str>]) -> Message {
    let (count, most) = count_range(names_by_run);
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
        NodeFate::BackUnnoticed => answer::nodes_back_unnoticed,
        NodeFate::ReturnsEmpty => answer::nodes_return_empty,
    };
    say(nodes, most)
}

/// Returns the range of the lengths of some lists, and the greatest length.
fn count_range<T>(lists: &[Vec<T>]) -> (Message, u64) {
    let lengths = || lists.iter().map(|it| it.len() as u64);
    let least = lengths().min().unwrap_or(0);
    let most = lengths().max().unwrap_or(0);
    (span_of(message::number(least), message::number(most)), most)
}
