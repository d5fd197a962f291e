//! Describes the changes that add no step, for the question and the story of an experiment.

use super::{EditKind, MachineCount, ScenarioEdit};

impl ScenarioEdit {
    /// Whether the change happens at a moment of the run, so that its steps describe it.
    pub(crate) const fn adds_steps(&self) -> bool {
        self.kind.is_event() || self.moment.is_some()
    }

    /// Returns a clause such as `the swarm has 3 or 5 managers`. `values` is the value of this
    /// change, or a list of alternatives such as `3 or 5`.
    pub(crate) fn clause(&self, values: &str) -> String {
        let name = &self.setting.name;
        let is_single = values == self.setting.value;
        let plural = if values.trim_start_matches(['+', '-']) == "1" {
            ""
        } else {
            "s"
        };

        match &self.kind {
            EditKind::Count(role, MachineCount::More(count)) if is_single => {
                format!("the swarm has {count} more {role}{plural}")
            }
            EditKind::Count(role, MachineCount::Fewer(count)) if is_single => {
                format!("the swarm has {count} {role}{plural} fewer")
            }
            EditKind::Count(role, MachineCount::More(_) | MachineCount::Fewer(_)) => {
                format!("the number of {role}s changes by {values}")
            }
            EditKind::Count(role, _) => format!("the swarm has {values} {role}{plural}"),
            EditKind::Engine(..) => format!("the swarm runs Docker {values}"),
            EditKind::ImageStore(_) => format!("the image store is {values}"),
            EditKind::AddWorker(_) => format!("the swarm has another worker like {values}"),
            EditKind::RemoveNode(_) => format!("the swarm lacks {values}"),
            EditKind::NodeLabel { node, key, value } if is_single => {
                format!("{node} has the label {key}={value}")
            }
            EditKind::Skip(_) => format!("the steps at {values} are left out"),
            EditKind::SlowImage { .. } => format!("new tasks take {values} longer to start"),
            EditKind::Traffic { .. } => format!("the clients send {values} as many requests"),
            EditKind::Spec(_) if let Some((service, key)) = name.rsplit_once('.') => {
                match (key, values) {
                    ("replicas", _) => format!("{service} has {values} replica{plural}"),
                    ("health-check", "on") => format!("{service} has a health check"),
                    ("health-check", "off") => format!("{service} has no health check"),
                    _ => format!("{service} has {key} set to {values}"),
                }
            }
            _ => format!("{name} is {values}"),
        }
    }
}
