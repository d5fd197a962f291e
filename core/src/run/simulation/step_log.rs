//! The steps that a run has carried out, and how they have ended.
//!
//! The cause log does not know the types of a scenario. So it has only a mark for each entry here,
//! which gives that entry its place among the moments.

use std::sync::Arc;

use crate::base::collections::{FlatSet, SharedLog};
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::run::scenario::Action;
use crate::state::message::Message;
use crate::swarm::Swarm;
use crate::swarm::cause_log::OUTPUT_BYTES_MAX;
use crate::swarm::log_details::LogDetail;

#[derive(Clone, Debug)]
pub(crate) enum StepEvent {
    /// A fault or a repair, in which names such as `leader` have been replaced by their nodes.
    Acted(Action),
    /// The action at this time had nothing to act on, for this reason.
    Idle(SimTime, Message),
    /// The swarm has refused the last action, for this reason.
    Refused(Message),
    Typed {
        process: u32,
        host: String,
        line: String,
    },
    Exited {
        process: u32,
        code: u8,
        stdout: KeptOutput,
        stderr: KeptOutput,
    },
}

/// The first lines that a command has written to one stream.
#[derive(Clone, Debug)]
pub(crate) struct KeptOutput {
    pub(crate) text: Arc<str>,
    /// The number of lines that followed.
    pub(crate) cut_count: usize,
}

impl KeptOutput {
    fn new(text: &str) -> Self {
        // Only whole lines are kept, because a mask would not recognise half of a secret.
        let mut length = 0;
        for line in text.split_inclusive('\n') {
            if length + line.len() > OUTPUT_BYTES_MAX {
                break;
            }
            length += line.len();
        }

        let (kept, cut) = text.split_at(length);
        Self {
            text: kept.into(),
            cut_count: cut.lines().count(),
        }
    }
}

/// The step log is kept only while the cause log keeps its details.
#[derive(Clone, Debug, Default)]
pub(crate) struct StepLog {
    events: SharedLog<StepEvent>,
    /// The logged commands that have not exited.
    running: FlatSet<u32>,
}

impl StepLog {
    pub(crate) fn events(&self) -> impl Iterator<Item = &StepEvent> {
        self.events.iter()
    }

    pub(super) fn note(&mut self, swarm: &mut Swarm, event: &dyn Fn() -> StepEvent) {
        if !swarm.causes.logs_details() {
            return;
        }

        let event = event();
        if let StepEvent::Typed { process, .. } = event {
            self.running.insert(process);
        }
        self.events.push(event);
        swarm.causes.note_detail(swarm.kernel.now, LogDetail::Step);
    }

    pub(super) fn note_exit(&mut self, swarm: &mut Swarm, process: u32, output: &CommandOutput) {
        if self.running.remove(&process) {
            self.note(swarm, &|| StepEvent::Exited {
                process,
                code: output.exit_code,
                stdout: KeptOutput::new(&output.stdout),
                stderr: KeptOutput::new(&output.stderr),
            });
        }
    }
}
