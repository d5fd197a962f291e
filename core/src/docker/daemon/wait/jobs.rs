//! The progress of a job.
//!
//! Upstream: docker/cli `cli/command/service/progress/progress.go`, the two updaters of jobs. For a
//! replicated job, only tasks of the iteration that was seen first count. A job is not monitored
//! after it is complete.

use super::{BAR_COUNT_MAX, has_known_states, lowest_task_per, show_empty_rows, up_to_date_tasks};
use crate::base::collections::{BTreeSet, CollectTree as _};
use crate::base::ids::NodeId;
use crate::docker::cli::print::{ProgressMessage, Screen};
use crate::state::context::Context;
use crate::state::model::{JobIteration, NodeState, Service, ServiceMode, Task, TaskState};

/// The progress of a job since the wait began.
#[derive(Clone, Debug, Default)]
pub(super) struct JobProgress {
    /// The iteration of a replicated job that was seen first.
    iteration: Option<JobIteration>,
    /// The nodes of a global job that had tasks when tasks were first seen.
    nodes: Option<BTreeSet<NodeId>>,
}

fn row(label: &str, task: &Task) -> ProgressMessage {
    if task.status.err.is_empty() {
        ProgressMessage::state_row(label, task.status.state, true)
    } else {
        ProgressMessage::error_row(label, &task.status.err)
    }
}

fn done_count(states: impl Iterator<Item = TaskState>) -> u64 {
    states.filter(|&state| state == TaskState::Complete).count() as u64
}

impl JobProgress {
    /// Updates the progress. Returns whether the job is complete.
    pub(super) fn update(
        &mut self,
        context: &Context,
        service: &Service,
        screen: &mut Screen,
    ) -> bool {
        match service.spec.mode {
            ServiceMode::ReplicatedJob {
                max_concurrent,
                total_completions,
            } => {
                if self.iteration.is_none() {
                    begin_replicated(screen, max_concurrent, total_completions);
                }
                let first_seen = *self
                    .iteration
                    .get_or_insert_with(|| current_iteration(service));
                let tasks = tasks_of_iteration(context, service, first_seen);
                show_replicated(tasks, screen, max_concurrent, total_completions)
            }
            _ => self.update_global(context, service, screen),
        }
    }

    /// Updates the progress of a global job, whose first tasks tell the client on which nodes it
    /// runs. Returns whether the job is complete.
    fn update_global(&mut self, context: &Context, service: &Service, screen: &mut Screen) -> bool {
        if self.nodes.is_none() && awaits_first_tasks(context, service) {
            screen.show(ProgressMessage::waiting_for_job());
            return false;
        }

        let tasks = || tasks_of_iteration(context, service, current_iteration(service));
        let nodes = self
            .nodes
            .get_or_insert_with(|| tasks().filter_map(|task| task.node_id).collect_tree());
        show_global(context, tasks(), nodes, screen)
    }
}

fn current_iteration(service: &Service) -> JobIteration {
    service
        .job_status
        .map(|status| status.iteration)
        .unwrap_or_default()
}

/// The tasks of one run of a job that match its current spec.
fn tasks_of_iteration<'c>(
    context: &'c Context,
    service: &'c Service,
    iteration: JobIteration,
) -> impl Iterator<Item = &'c Task> {
    up_to_date_tasks(context, service).filter(move |task| task.job_iteration == Some(iteration))
}

/// Whether a global job has no task of its current spec yet, although a node is up.
fn awaits_first_tasks(context: &Context, service: &Service) -> bool {
    up_to_date_tasks(context, service).next().is_none() && is_any_node_up(context)
}

fn is_any_node_up(context: &Context) -> bool {
    context
        .store
        .nodes()
        .any(|node| node.status.state != NodeState::Down)
}

/// Shows all rows once, so that they keep their order.
fn begin_replicated(screen: &mut Screen, max_concurrent: u64, wanted: u64) {
    screen.show(ProgressMessage::job(0, wanted));
    screen.show(ProgressMessage::job_active(
        0,
        max_concurrent.min(wanted),
        max_concurrent,
    ));
    show_empty_rows(screen, wanted);
}

/// Shows a replicated job. Returns whether it has all its completions.
fn show_replicated<'t>(
    tasks: impl Iterator<Item = &'t Task>,
    screen: &mut Screen,
    max_concurrent: u64,
    wanted: u64,
) -> bool {
    let tasks = tasks.filter(|task| has_known_states(task));
    let by_slot = lowest_task_per(tasks, |task| task.slot, |task| task.status.state);
    if wanted <= BAR_COUNT_MAX {
        for (slot, task) in &by_slot {
            screen.show(row(&format!("{}/{wanted}", slot + 1), task));
        }
    }

    let active = by_slot
        .values()
        .filter(|task| task.status.state < TaskState::Complete)
        .count() as u64;
    let done = done_count(by_slot.values().map(|task| task.status.state));
    screen.show(ProgressMessage::job(done, wanted));
    let desired = wanted.saturating_sub(done).min(max_concurrent);
    screen.show(ProgressMessage::job_active(active, desired, max_concurrent));
    done == wanted
}

/// Shows a global job. Returns whether it is complete on all of `nodes`.
fn show_global<'t>(
    context: &Context,
    tasks: impl Iterator<Item = &'t Task>,
    nodes: &BTreeSet<NodeId>,
    screen: &mut Screen,
) -> bool {
    let tasks = tasks.filter(|task| task.node_id.is_some_and(|node| nodes.contains(&node)));
    let by_node = lowest_task_per(tasks, |task| task.node_id, |task| task.status.state);
    let wanted = nodes.len() as u64;
    let done = done_count(by_node.values().map(|task| task.status.state));

    screen.show(ProgressMessage::job(done, wanted));
    if wanted <= BAR_COUNT_MAX {
        for (node, task) in &by_node {
            let label = node.map_or_else(String::new, |node| context.ids.text(node));
            screen.show(row(&label, task));
        }
    }
    done == wanted
}

#[cfg(test)]
mod tests {
    use expect_test::{Expect, expect};

    use super::super::Convergence;
    use super::*;
    use crate::base::ids::ServiceId;
    use crate::docker::wait_step::WaitStep;
    use crate::manager::control;
    use crate::state::context::Settings;
    use crate::state::model::{Node, NodeRole, ServiceSpec, Text};
    use crate::swarm::Swarm;

    /// A swarm without agents, a job in it, and a terminal that waits for the job.
    fn stage(mode: ServiceMode) -> (Swarm, Convergence) {
        let mut settings = Settings::default();
        settings.components.agents = false;
        let mut swarm = Swarm::founded(settings, |tx| {
            for _ in 0..2 {
                let mut node = Node::new(NodeRole::Worker);
                node.status.state = NodeState::Ready;
                tx.create_node(node);
            }
        });
        let mut spec = ServiceSpec {
            mode,
            ..ServiceSpec::default()
        };
        spec.annotations.name = "job".to_owned();
        let mut task = crate::state::model::TaskSpec::default();
        task.container.image = "job:ok".to_owned();
        spec.task = task.into();
        let id = control::create_service(&mut swarm.kernel, spec).expect("a right spec");
        (swarm, Convergence::new(id, "job".to_owned(), false))
    }

    fn set_state(swarm: &mut Swarm, slot: usize, state: TaskState, err: &'static str) {
        let tasks = swarm.kernel.store.tasks_of_service(ServiceId(0));
        let mut tasks: Vec<_> = tasks.map(|task| task.id).collect();
        tasks.sort_unstable();
        swarm.write(|tx| {
            tx.update_task(tasks[slot], |task| {
                task.status.state = state;
                task.status.err = Text::constant(err);
            })
        });
    }

    #[track_caller]
    fn check(swarm: &Swarm, wait: &mut Convergence, step: &WaitStep, want: &Expect) {
        assert_eq!(&wait.poll(&swarm.kernel), step);
        want.assert_eq(&wait.text(80));
    }

    #[test]
    fn a_replicated_job_is_shown_until_every_slot_is_complete() {
        let (mut swarm, mut wait) = stage(ServiceMode::ReplicatedJob {
            max_concurrent: 2,
            total_completions: 3,
        });
        let again = WaitStep::Again(None);
        check(
            &swarm,
            &mut wait,
            &again,
            &expect![[r#"
            job progress: 0 out of 3 complete 
            active tasks: 0 out of 2 tasks 
            1/3:   
            2/3:   
            3/3:   
        "#]],
        );
        swarm.settle();
        set_state(&mut swarm, 0, TaskState::Running, "");
        set_state(&mut swarm, 1, TaskState::Failed, "task: non-zero exit (1)");
        check(
            &swarm,
            &mut wait,
            &again,
            &expect![[r#"
            job progress: 0 out of 3 complete 
            active tasks: 2 out of 2 tasks 
            1/3: running   
            2/3: pending   
            3/3:   
        "#]],
        );
        for task in [0, 2, 3] {
            set_state(&mut swarm, task, TaskState::Complete, "");
        }
        check(
            &swarm,
            &mut wait,
            &WaitStep::Done,
            &expect![[r#"
            job progress: 3 out of 3 complete 
            active tasks: 0 out of 0 tasks 
            1/3: complete  
            2/3: complete  
            3/3: complete  
            job complete
        "#]],
        );
    }

    #[test]
    fn a_global_job_is_shown_on_the_nodes_of_its_beginning() {
        let (mut swarm, mut wait) = stage(ServiceMode::GlobalJob);
        let again = WaitStep::Again(None);
        check(
            &swarm,
            &mut wait,
            &again,
            &expect![[r#"
            job progress: waiting for tasks 
        "#]],
        );
        swarm.settle();
        set_state(&mut swarm, 0, TaskState::Complete, "");
        check(
            &swarm,
            &mut wait,
            &again,
            &expect![[r#"
                job progress: 1 out of 2 complete 
                6u6j7sjo3z6rn3u5t0v02nr5h: complete  
                d1uvaqcc8ist5g5ur8ur1bh60: pending   
            "#]],
        );
        set_state(&mut swarm, 1, TaskState::Complete, "");
        check(
            &swarm,
            &mut wait,
            &WaitStep::Done,
            &expect![[r#"
                job progress: 2 out of 2 complete 
                6u6j7sjo3z6rn3u5t0v02nr5h: complete  
                d1uvaqcc8ist5g5ur8ur1bh60: complete  
                job complete
            "#]],
        );
    }
}
