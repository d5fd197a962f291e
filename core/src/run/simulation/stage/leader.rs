//! Finds the machine that `leader` means in a step. Only the run knows it, because the seed decides elections.

use super::Stage;
use crate::run::scenario::{Action, LEADER};
use crate::state::model::NodeRole;
use crate::swarm::cause_log::leader_of;

impl Stage {
    pub(super) fn names_leader(&self, action: &Action) -> bool {
        let is_named = match action {
            Action::Run { on, .. } => on == LEADER,
            _ => action.nodes().iter().any(|it| it == LEADER),
        };
        is_named && self.machines.find(LEADER).is_none()
    }

    /// Returns the action for the machine that `leader` means now. None if no machine fits.
    pub(super) fn with_leader(&mut self, action: &Action) -> Option<Action> {
        let (machines, swarm) = (&self.machines, &self.swarm);
        let name = |machine| &machines.setup(machine).name;
        let leader = leader_of(swarm).and_then(|it| machines.of_node(it));
        let is_shutting_down = |machine| {
            !self.has_engine(machine)
                && machines.node(machine).is_some_and(|it| swarm.has_power(it))
        };
        let machine = match (action, self.struck_leader) {
            (Action::Run { line, .. }, _) => {
                // Without a leader, an operator would try any manager.
                let managers = swarm
                    .kernel
                    .store
                    .nodes()
                    .filter(|it| it.role == NodeRole::Manager);
                let mut managers = managers.filter_map(|it| machines.of_node(it.id));
                let on = leader
                    .or_else(|| managers.find(|it| self.has_engine(*it)))
                    .or(self.struck_leader)?;
                return Some(Action::Run {
                    on: name(on).clone(),
                    line: line.clone(),
                });
            }
            (Action::Recover { .. } | Action::Thaw { .. }, struck) => struck?,
            (Action::Crash { .. }, Some(struck)) if is_shutting_down(struck) => struck,
            _ => leader?,
        };
        self.struck_leader = Some(machine);
        Some(action.with_node(LEADER, name(machine)))
    }
}
