//! Tells the log of causes which step the stage is carrying out.

use super::Stage;
use crate::base::ids::NodeId;
use crate::swarm::cause_log::{CauseEntry, StepOrigin};

/// What a command needed, and did not get an answer from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RefusalCause {
    NoEngine,
    NoLeader,
}

impl Stage {
    /// Attributes the changes that follow to a running command, which may have been typed long ago.
    pub(super) fn attribute_to_command(&mut self, process: u32) {
        self.swarm.causes.step = self.lines.origin(process).map(|(step, _)| step);
    }

    /// Attributes the changes that follow to the fault that is being injected.
    pub(super) fn attribute_to_fault(&mut self) {
        let staged = self.step.and_then(|index| self.steps.get(index));
        self.swarm.causes.step = Some(StepOrigin {
            at: self.swarm.kernel.now,
            line: staged.map_or(0, |it| it.step.span.line),
        });
    }

    /// Notes that a command fails because the engine of its node, or else the leader, does not
    /// answer.
    pub(super) fn note_refusal(&mut self, process: u32, node: Option<NodeId>, cause: RefusalCause) {
        if let Some(node) = node
            && let Some((step, command)) = self.lines.origin(process)
        {
            let command = command.trim().to_owned().into();
            let entry = CauseEntry::Refused {
                command,
                step,
                node,
                lacks_leader: cause == RefusalCause::NoLeader,
            };
            self.swarm.causes.note(self.swarm.kernel.now, entry);
        }
    }
}
