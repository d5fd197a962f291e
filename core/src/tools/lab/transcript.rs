//! Shows what a lab does with some operations: as text for a failing test, and as a scenario file.

use super::{Error, Lab, Operation, Session};
use crate::base::units::{Bytes, Cpus};
use crate::run::scenario::NodeSetup;
use crate::state::model::Availability;

impl Lab {
    /// Plays these operations, and returns the cluster, the docker commands and faults, and the
    /// placement after the steps and after each operation. The text ends with the reason for the
    /// placement of each service, or with the error if the run fails.
    pub fn transcript(&self, operations: &[Operation]) -> String {
        let mut lines = Vec::new();
        if let Err(error) = self.transcribe(operations, &mut lines) {
            lines.push(error.to_string());
        }
        lines.join("\n")
    }

    /// Plays these operations, and returns the run as a scenario file for `swarmlab run` and the
    /// playground. If a property of the lab breaks, the file ends there.
    pub fn replay(&self, operations: &[Operation]) -> Result<String, Error> {
        match self.play(operations) {
            Ok(session) => Ok(session.saved().to_yaml()),
            Err(error) => error.replay().ok_or(error),
        }
    }

    /// Applies `operations` to a new session, and appends the machines, the commands and each
    /// resulting placement to `lines`. After an error, `lines` has all that led to it.
    fn transcribe(&self, operations: &[Operation], lines: &mut Vec<String>) -> Result<(), Error> {
        let mut session = self.start()?;
        let scenario = session.initial_scenario();
        lines.extend(scenario.nodes.iter().map(machine_line));
        if scenario.ties.is_drawn() {
            lines.push(format!("seed {}", scenario.seed));
        }

        // Each error is returned only after the commands that led to it are shown.
        let begun = session.begin_operations();
        let mut shown_count = Self::transcribe_progress(&session, 0, lines);
        begun?;
        for operation in operations {
            let applied = session.apply(operation);
            shown_count = Self::transcribe_progress(&session, shown_count, lines);
            applied?;
        }

        for service in session.placement() {
            lines.extend(session.explain_service(&service.name)?.first_lines());
        }
        Ok(())
    }

    /// Appends the steps after the first `shown_count`, and the present placement. Returns how many
    /// steps are shown now.
    fn transcribe_progress(
        session: &Session,
        shown_count: usize,
        lines: &mut Vec<String>,
    ) -> usize {
        let steps = session.saved().steps;
        let new_steps = steps.iter().skip(shown_count);
        lines.extend(new_steps.map(|step| format!("$ {}", step.action.line())));
        lines.extend(session.placement().iter().map(|it| format!("  {it}")));
        steps.len()
    }
}

/// Describes a machine, as in `worker w1: zone=a, 4 CPUs, 8GiB, drained`.
fn machine_line(machine: &NodeSetup) -> String {
    let mut facts: Vec<String> = machine
        .labels
        .iter()
        .map(|(key, value)| format!("{key}={value}"))
        .collect();
    facts.push(format!("{} CPUs", Cpus(machine.cpu_nano)));
    facts.push(Bytes(machine.memory_bytes.unsigned_abs()).to_string());

    match machine.availability {
        Availability::Active => {}
        Availability::Pause => facts.push("paused".to_owned()),
        Availability::Drain => facts.push("drained".to_owned()),
    }
    if !machine.joined {
        facts.push("not joined".to_owned());
    }

    format!("{} {}: {}", machine.role, machine.name, facts.join(", "))
}
