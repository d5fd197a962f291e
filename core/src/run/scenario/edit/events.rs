//! Adds steps to a scenario: faults and commands, at the times that a change gives or implies.

use super::{EditError, EditMoment, ScenarioEdit};
use crate::base::collections::FlatSet;
use crate::base::time::{MINUTE, SECOND, SimTime, format_duration};
use crate::run::scenario::{Action, LEADER, Operand, ParsedScenario, SHUTDOWN_NS, Step};
use crate::shell::{Call, Files, Line, Shell, quoted};
use crate::state::model::NodeRole;

/// An event without a time comes so long after the last step.
const PAUSE_NS: u64 = 10 * SECOND;
/// `@update` is so long after its command: the first task is being replaced, however quick the image is.
const INTO_UPDATE_NS: u64 = SECOND;
/// An event near the end prolongs the run and its clients, so that they see a loss noticed and repaired.
const RUN_EXTENSION_NS: u64 = MINUTE;
/// A reboot without an end takes this long.
const REBOOT_NS: u64 = MINUTE;

/// The action that ends a fault.
pub(super) fn inverse(fault: &Action) -> Option<Action> {
    let verb = fault.verb()?.inverse?;
    verb.action(if verb.operand == Operand::Network {
        Vec::new()
    } else {
        fault.operands()
    })
    .ok()
}

impl Step {
    /// Whether it may run `docker stack deploy`.
    pub(crate) fn deploys_stack(&self) -> bool {
        calls(self, &[["stack", "deploy"], ["stack", "up"]])
    }
}

impl ParsedScenario {
    pub(super) fn add_fault(
        &mut self,
        fault: &Action,
        moment: Option<EditMoment>,
    ) -> Result<(), EditError> {
        let node_count = fault.verb().map_or(0, |it| it.operand.node_count());
        fault.nodes().iter().try_for_each(|it| self.find_node(it))?;
        fault
            .operands()
            .iter()
            .take(node_count)
            .try_for_each(|it| self.find_node_or_label(it))?;
        self.add_event(self.time_of(moment)?, fault.clone());
        if let (Some(EditMoment::Between(_, until)), Some(repair)) = (moment, inverse(fault)) {
            self.add_event(until, repair);
        }
        Ok(())
    }

    /// Adds the steps for a node, or at one time for all machines that start with a label.
    pub(super) fn add_for_each(
        &mut self,
        nodes: &str,
        moment: Option<EditMoment>,
        add: fn(&mut Self, &str, Option<EditMoment>) -> Result<(), EditError>,
    ) -> Result<(), EditError> {
        let Some((key, value)) = nodes.split_once('=') else {
            return add(self, nodes, moment);
        };
        self.find_node_or_label(nodes)?;
        let labelled = self.nodes.iter();
        let labelled = labelled.filter(|it| it.labels.get(key).is_some_and(|it| it == value));
        let names: Vec<String> = labelled.map(|it| it.name.clone()).collect();
        if names.is_empty() {
            let message = format!("no machine has the label `{nodes}` from the start");
            return Err(EditError::new(
                message,
                "name each node in a change of its own",
            ));
        }
        let moment = match moment {
            Some(EditMoment::Between(..)) => moment,
            _ => Some(EditMoment::At(self.time_of(moment)?)),
        };
        names.iter().try_for_each(|it| add(self, it, moment))
    }

    pub(super) fn add_reboot(
        &mut self,
        node: &str,
        moment: Option<EditMoment>,
    ) -> Result<(), EditError> {
        self.find_node(node)?;
        let (from, node) = (self.time_of(moment)?, || node.to_owned());
        let until = match moment {
            Some(EditMoment::Between(_, until)) => until,
            _ => from + REBOOT_NS,
        };
        self.add_event(from, Action::StopEngine { node: node() });
        self.add_event(
            until.min(from + SHUTDOWN_NS),
            Action::Crash { node: node() },
        );
        self.add_event(until, Action::Recover { node: node() });
        Ok(())
    }

    pub(super) fn add_drain(
        &mut self,
        node: &str,
        moment: Option<EditMoment>,
    ) -> Result<(), EditError> {
        self.find_node(node)?;
        let (on, node) = match self.machine(node) {
            Ok(_) => (None, quoted(node)),
            Err(_) => (Some(LEADER), "$(hostname)".to_owned()),
        };
        let line = |state| format!("docker node update --availability {state} {node}");
        self.add_command(self.time_of(moment)?, on, line("drain"));
        if let Some(EditMoment::Between(_, until)) = moment {
            self.add_command(until, on, line("active"));
        }
        Ok(())
    }

    /// Adds a command line. As in the shell, it may begin with `@NODE`.
    pub(super) fn add_line(
        &mut self,
        line: &str,
        moment: Option<EditMoment>,
    ) -> Result<(), EditError> {
        let (on, rest) = line
            .strip_prefix('@')
            .and_then(|it| it.split_once(' '))
            .unzip();
        on.map(|it| self.find_node(it)).transpose()?;
        self.add_command(self.time_of(moment)?, on, rest.unwrap_or(line).to_owned());
        Ok(())
    }

    fn find_node(&self, name: &str) -> Result<(), EditError> {
        let known = self.nodes.iter().map(|it| it.name.as_str()).chain([LEADER]);
        if known.clone().any(|it| it == name) {
            return Ok(());
        }
        Err(EditError::unknown("node", name, known))
    }

    fn find_node_or_label(&self, name: &str) -> Result<(), EditError> {
        if !name.contains('=') {
            return self.find_node(name);
        }
        let labels = self.nodes.iter().flat_map(|it| &it.labels);
        let labels: FlatSet<String> = labels
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        let adds_it =
            |step: &Step| matches!(&step.action, Action::Run { line, .. } if line.contains(name));
        if labels.contains(name) || self.steps.iter().any(adds_it) {
            return Ok(());
        }
        Err(EditError::unknown(
            "label",
            name,
            labels.iter().map(String::as_str),
        ))
    }

    pub(super) fn add_update(
        &mut self,
        moment: Option<EditMoment>,
        flags: &str,
        service: &str,
    ) -> Result<(), EditError> {
        self.find_service(service)?;
        let line = format!("docker service update --detach {flags} {}", quoted(service));
        self.add_command(self.time_of(moment)?, None, line);
        Ok(())
    }

    pub(crate) fn add_command(&mut self, at: SimTime, on: Option<&str>, line: String) {
        let on = on
            .unwrap_or_else(|| self.first_unaffected_manager(at))
            .to_owned();
        self.add_event(at, Action::Run { on, line });
    }

    /// Where an operator would type at a moment: at the first manager that no fault has struck.
    fn first_unaffected_manager(&self, at: SimTime) -> &str {
        let earlier = self.steps.iter().take_while(|it| it.at <= at);
        let struck: Vec<String> = earlier.flat_map(|it| it.action.operands()).collect();
        if struck.iter().any(|it| it == LEADER) && self.machine(LEADER).is_err() {
            return LEADER;
        }
        let mut managers = self
            .nodes
            .iter()
            .filter(|it| it.role == NodeRole::Manager && it.joined);
        let spared = managers.find(|node| {
            !struck.iter().any(|word| match word.split_once('=') {
                Some((key, value)) => node.labels.get(key).is_some_and(|it| it == value),
                None => node.name == *word,
            })
        });
        spared.map_or(self.first_manager(), |it| &it.name)
    }

    pub(super) fn add_event(&mut self, at: SimTime, action: Action) {
        let last_at = self.last_step_at();
        let prolonged = |end: SimTime| {
            if (last_at..at + PAUSE_NS).contains(&end) {
                at + RUN_EXTENSION_NS
            } else {
                end
            }
        };
        self.until = self.until.map(prolonged);
        for client in &mut self.traffic {
            client.until = prolonged(client.until);
        }
        let place = self.steps.partition_point(|it| it.at <= at);
        self.steps.insert(place, Step::new(at, action));
    }

    /// Writes out the time that an event has in this scenario.
    pub(crate) fn pin(&self, edit: &mut ScenarioEdit) -> Result<(), EditError> {
        if edit
            .moment
            .map_or(edit.kind.is_event(), |it| it == EditMoment::DuringUpdate)
        {
            let (at, written) = (self.time_of(edit.moment)?, &edit.setting.value);
            let value = written
                .rsplit_once('@')
                .filter(|_| edit.moment.is_some())
                .map_or(&**written, |it| it.0);
            edit.setting.value = format!("{value}@{}", format_duration(at.0));
            edit.moment = Some(EditMoment::At(at));
        }
        Ok(())
    }

    pub(crate) fn last_step_at(&self) -> SimTime {
        self.steps.last().map(|it| it.at).unwrap_or_default()
    }

    pub(super) fn time_of(&self, moment: Option<EditMoment>) -> Result<SimTime, EditError> {
        match moment {
            None => {
                let starts = self.traffic.iter().map(|it| it.from);
                Ok(starts.fold(self.last_step_at(), SimTime::max) + PAUSE_NS)
            }
            Some(EditMoment::At(at) | EditMoment::Between(at, _)) => Ok(at),
            Some(EditMoment::DuringUpdate) => {
                let help =
                    "add one before it, with `update=SERVICE`, or give a time such as `@30s`";
                let at = self.last_update_at();
                at.map(|at| at + INTO_UPDATE_NS)
                    .ok_or_else(|| EditError::new("the scenario has no update", help))
            }
        }
    }

    fn last_update_at(&self) -> Option<SimTime> {
        let mut has_stack = !self.existing.services.is_empty();
        let mut last = None;
        for step in &self.steps {
            let deploys = step.deploys_stack();
            if deploys && has_stack
                || calls(step, &[["service", "update"], ["service", "rollback"]])
            {
                last = Some(step.at);
            }
            has_stack |= deploys;
        }
        last
    }
}

/// Whether a step may run one of these commands of docker.
pub(super) fn calls(step: &Step, commands: &[[&str; 2]]) -> bool {
    let Action::Run { line, .. } = &step.action else {
        return false;
    };
    let is_meant = |call: &Call| {
        call.words
            .windows(2)
            .any(|pair| commands.iter().any(|it| pair == it))
    };
    let place = (&Shell::default(), &Files::default());
    Line::from(line.as_str())
        .forecast(place, false, &is_meant)
        .may_call
}
