//! `docker stack rm --detach=false`: waits for the tasks of a stack to end.
//!
//! Upstream: docker/cli `cli/command/stack/swarm/remove.go` waitOnTasks. The client polls without a
//! pause. It counts ended tasks, the same ones again in every poll, and returns once the count
//! reaches the number of tasks. With thousands of polls per second, that is as soon as the first
//! task has ended, whatever the others do. (If all tasks disappear between two polls, it polls
//! forever; that is left out.)

use super::super::{Execution, go_on, stack};
use super::Wait;
use crate::base::ids::{NodeId, ServiceId};
use crate::docker::cli::CommandOutput;
use crate::docker::wait_step::WaitStep;
use crate::state::context::Context;
use crate::state::model::TaskState;
use crate::swarm::Swarm;

/// The removed services of a stack.
#[derive(Clone, Debug)]
pub(super) struct Gone {
    pub(super) services: Vec<ServiceId>,
}

impl Gone {
    pub(super) fn poll(&self, context: &Context) -> WaitStep {
        let tasks = || {
            let services = self.services.iter();
            services.flat_map(|&service| context.store.tasks_of_service(service))
        };
        let has_ended = tasks().any(|task| task.status.state > TaskState::Running);
        if has_ended || tasks().next().is_none() {
            WaitStep::Done
        } else {
            WaitStep::Again(None)
        }
    }
}

/// The removal of a stack, which starts when the previous stack is gone.
#[derive(Clone, Debug)]
pub(super) struct Removal {
    at: NodeId,
    stack: String,
    /// The output of the removal, once it has started.
    printed: Option<CommandOutput>,
    /// The wait for its tasks, if there is one.
    gone: Option<Wait>,
}

impl Removal {
    pub(super) fn new(at: NodeId, stack: String) -> Self {
        Self {
            at,
            stack,
            printed: None,
            gone: None,
        }
    }

    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> WaitStep {
        if self.printed.is_none() {
            self.begin(swarm);
        }
        let step = self.gone.as_mut().map(|wait| wait.poll(swarm));
        match step {
            None | Some(WaitStep::Done) => {
                WaitStep::Answered(self.printed.take().unwrap_or_default())
            }
            Some(step) => step,
        }
    }

    fn begin(&mut self, swarm: &mut Swarm) {
        let stacks = std::slice::from_ref(&self.stack);
        let detach = false;
        let printed = match stack::rm(&mut swarm.kernel, self.at, stacks, detach) {
            Execution::Then(printed, next) => {
                swarm.settle();
                let (printed, waits) = go_on(&mut swarm.kernel, self.at, printed, &next);
                self.gone = waits.into_iter().next();
                printed
            }
            Execution::Ended(printed)
            | Execution::Answered(_, printed)
            | Execution::Waits(printed, _) => printed,
            Execution::Process(_) => CommandOutput::default(),
        };
        swarm.settle();
        self.printed = Some(printed);
    }
}
