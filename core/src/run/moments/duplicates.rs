//! The times in which a slot had two running containers.

use std::ops::Range;

use super::{MomentId, RunMoments, TaskMoments};
use crate::base::ids::ServiceId;
use crate::base::time::SimTime;

/// A task whose container still ran when that of a later task in its slot started.
pub(crate) struct DuplicateTask<'m> {
    pub(crate) old: &'m TaskMoments<'m>,
    pub(crate) new: &'m TaskMoments<'m>,
    /// When both ran. The range ends at [`SimTime::MAX`] if they still do.
    pub(crate) time: Range<SimTime>,
    /// When the managers marked the old task's node as down, if that came before the new container.
    pub(crate) marked_down: Option<MomentId>,
}

impl RunMoments<'_> {
    /// Returns the duplicates of a service, slot by slot.
    pub(crate) fn duplicates(&self, service: ServiceId) -> Vec<DuplicateTask<'_>> {
        let mut duplicates = Vec::new();
        for tasks in self.slots_of(service) {
            // The earlier tasks of the slot whose containers may still run.
            let mut running: Vec<(&TaskMoments<'_>, Range<SimTime>)> = Vec::new();
            for new in tasks {
                let Some(new_time) = self.running_time(new) else {
                    continue;
                };

                running.retain(|(_, old_time)| new_time.start < old_time.end);
                for (old, old_time) in &running {
                    let time = old_time.start.max(new_time.start)..old_time.end.min(new_time.end);
                    if !time.is_empty() {
                        let marked_down = self
                            .lost_sight_of(old)
                            .filter(|&mark| Some(mark) < new.process_started);
                        duplicates.push(DuplicateTask {
                            old,
                            new,
                            time,
                            marked_down,
                        });
                    }
                }
                running.push((new, new_time));
            }
        }
        duplicates
    }

    /// Returns when the container of a task ran, if it has started.
    fn running_time(&self, task: &TaskMoments<'_>) -> Option<Range<SimTime>> {
        let time_of = |moment: Option<MomentId>| moment.map(|id| self[id].at);
        let end = if task.still_runs() {
            SimTime::MAX
        } else {
            time_of(task.process_ended)?
        };
        Some(time_of(task.process_started)?..end)
    }
}
