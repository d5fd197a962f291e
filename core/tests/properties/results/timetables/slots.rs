//! Compares the slots of a film before its first event and at its end.

use std::collections::BTreeSet;

use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::model::{Task, TaskState};

use super::film::{Film, FilmFrame};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FilmedFate {
    Kept,
    StoppedUnnoticed,
    Replaced,
    /// The task ran beside its replacement for a while, on a node that was marked as down.
    OutOfReach,
    Duplicated,
    Pending,
    KeepsFailing,
    KeepsCompleting,
    NotReplaced,
    Removed,
    Added,
    AddedAndRemoved,
}

pub(super) struct FilmedSlot<'f> {
    pub(super) name: &'f str,
    pub(super) service: &'f str,
    pub(super) old: Option<&'f Task>,
    pub(super) new: Option<&'f Task>,
    pub(super) fate: FilmedFate,
}

impl Film {
    pub(super) fn slots(&self) -> Vec<FilmedSlot<'_>> {
        // No event scales a service up, so the first frame with tasks has all slots.
        let names: BTreeSet<&str> = self
            .before()
            .tasks
            .values()
            .map(|(name, _)| name.as_str())
            .collect();
        names.into_iter().map(|name| self.slot(name)).collect()
    }

    pub(super) fn slot<'f>(&'f self, name: &'f str) -> FilmedSlot<'f> {
        let end = self.end();
        let (service, _) = name.split_once('.').unwrap();
        let old = self
            .before()
            .wanted_tasks(name)
            .into_iter()
            .find(|it| it.node_id.is_some());
        let wanted = end.wanted_tasks(name);
        let new = wanted.last().copied();
        let kept = wanted
            .iter()
            .find(|task| old.is_some_and(|it| it.id == task.id));
        let newest = self.tasks_of(name).pop().unwrap();

        // Scaling down can delete a task within the instant, so that no frame shows it as removed.
        let is_scaled_away = newest.desired_state == TaskState::Remove
            || (newest.desired_state <= TaskState::Running && !end.tasks.contains_key(&newest.id));

        let has_stopped =
            |task: &Task| !end.runs(task.id) && self.frames.iter().any(|it| it.runs(task.id));

        let fate = if !end.services.contains_key(service) || is_scaled_away {
            old.map_or(FilmedFate::AddedAndRemoved, |_| FilmedFate::Removed)
        } else if let Some(task) = kept {
            if has_stopped(task) {
                FilmedFate::StoppedUnnoticed
            } else {
                FilmedFate::Kept
            }
        } else if let Some(fate) = self.loop_fate(name, service) {
            fate
        } else {
            match (old, new) {
                (_, None) => FilmedFate::NotReplaced,
                (_, Some(new)) if new.node_id.is_none() => FilmedFate::Pending,
                (Some(old), _) if end.runs(old.id) => FilmedFate::Duplicated,
                (_, Some(new)) if has_stopped(new) => FilmedFate::StoppedUnnoticed,
                (None, _) => FilmedFate::Added,
                (Some(old), _) => self.fate_of_replaced(old, name),
            }
        };
        FilmedSlot {
            name,
            service,
            old,
            new,
            fate,
        }
    }

    /// A slot loops if the run reports a loop, and several of its tasks have ended with the newest
    /// spec. The last of them says how.
    fn loop_fate(&self, slot: &str, service: &str) -> Option<FilmedFate> {
        use TaskState::{Complete, Failed, Rejected};

        self.finding("loop", service)?;
        let mut tasks = self.tasks_of(slot);
        let spec = &tasks.last().unwrap().spec;
        tasks.retain(|task| {
            task.spec == *spec && matches!(task.status.state, Complete | Failed | Rejected)
        });
        match tasks[..] {
            [] | [_] => None,
            [.., last] if last.status.state == Complete => Some(FilmedFate::KeepsCompleting),
            _ => Some(FilmedFate::KeepsFailing),
        }
    }

    fn fate_of_replaced(&self, old: &Task, slot: &str) -> FilmedFate {
        let host = self.host_of(Some(old)).unwrap();
        let is_given_up = |frame: &FilmFrame| frame.runs(old.id) && frame.lists_as(host, "down");
        let Some(marked) = self.frames.iter().position(is_given_up) else {
            return FilmedFate::Replaced;
        };

        let runs_twice = self.frames[marked..].windows(2).any(|pair| {
            pair[1].runs(old.id)
                && pair[1]
                    .containers_beyond(&pair[0])
                    .iter()
                    .any(|it| it.is_called(slot))
        });
        if runs_twice {
            FilmedFate::OutOfReach
        } else {
            FilmedFate::Replaced
        }
    }

    pub(super) fn host_of(&self, task: Option<&Task>) -> Option<&str> {
        Some(&self.hosts[&task?.node_id?])
    }

    /// Whether a node that had a task is ready for new ones at the end, and has none.
    pub(super) fn is_back_empty(&self, host: &str) -> bool {
        let slots = self.slots();
        let was_there = |slot: &FilmedSlot<'_>| {
            // The task of a restart loop wanders from node to node in any case.
            let has_moved = matches!(slot.fate, FilmedFate::Replaced | FilmedFate::OutOfReach);
            self.host_of(slot.old) == Some(host) && has_moved
        };
        // After an election, a node is listed as unknown for a moment.
        (self.end().lists_as(host, "ready") || self.end().lists_as(host, "unknown"))
            && self.end().nodes[host].spec.availability.as_str() == "active"
            && slots.iter().any(was_there)
            && slots.iter().all(|it| self.host_of(it.new) != Some(host))
    }

    /// Whether a fault has struck a node, or it was told to leave.
    pub(super) fn was_struck(&self, host: &str) -> bool {
        let has_left = self.run.records().iter().any(|record| {
            matches!(&record.what, RecordKind::Command { node: Some(node), line, .. }
                if line == "docker swarm leave" && self.hosts[node] == host)
        });
        has_left || self.faults().any(|(_, text)| text.contains(host))
    }

    pub(super) fn is_back_unnoticed(&self, host: &str) -> bool {
        self.was_struck(host) && !self.was_marked_down(host) && !self.end().hosts_off.contains(host)
    }
}
