//! Makes a change: to the services, the clients or the steps of a scenario.

use super::{EditError, EditKind, EditMoment, ScenarioEdit};
use crate::base::collections::FlatSet;
use crate::base::time::{MINUTE, SECOND, SimTime, format_duration};
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::shell::{Call, Files, Line, Shell, quoted};
use crate::state::context::SpecOverride;
use crate::state::model::{NodeRole, SpecEdit};

/// An event without a time comes so long after the last step.
const PAUSE_NS: u64 = 10 * SECOND;
/// `@update` is so long after its command: the first task is being replaced, however quick the image is.
const INTO_UPDATE_NS: u64 = SECOND;
/// An event near the end prolongs the run and its clients, so that they see a loss noticed and repaired.
const AFTERMATH_NS: u64 = MINUTE;

impl ParsedScenario {
    /// Makes a change.
    #[inline(never)]
    pub(crate) fn change(&mut self, edit: &ScenarioEdit) -> Result<(), EditError> {
        let moment = edit.moment;
        match &edit.kind {
            EditKind::Variable(name) => {
                self.environment
                    .insert(name.clone(), edit.setting.value.clone());
            }
            EditKind::Count(role, count) => self.count_machines(*role, *count)?,
            EditKind::AddWorker(model) => {
                let node = self.add_worker_like(model, moment.is_none())?;
                if moment.is_some() {
                    self.add_event(self.time_of(moment)?, Action::Join { node });
                }
            }
            EditKind::RemoveNode(name) => self.remove_machine(name)?,
            EditKind::Down(node) => {
                self.find_node_or_label(node)?;
                self.add_event(self.time_of(moment)?, Action::Crash { node: node.clone() });
            }
            EditKind::Drain(node) => {
                self.machine(node)?;
                self.add_command(moment, "node update --availability drain", node)?;
            }
            EditKind::Update(service) => self.add_update(moment, "--force", service)?,
            EditKind::Skip(at) => self.skip(*at)?,
            EditKind::SlowImage(delay_ns) => self.overrides.start_delay_ns = *delay_ns,
            EditKind::Traffic(factor) => self.multiply_traffic(*factor)?,
            EditKind::Spec(service, edit) => self.change_service(service, edit, moment)?,
        }
        Ok(())
    }

    fn change_service(
        &mut self,
        service: &str,
        edit: &SpecEdit,
        mut moment: Option<EditMoment>,
    ) -> Result<(), EditError> {
        self.find_service(service)?;
        let imported = self
            .existing
            .services
            .iter()
            .find(|it| it.what.name == service);
        let may_move = edit.is_of_placement() || matches!(edit, SpecEdit::Constraint(_));
        if let Some(imported) = imported.filter(|_| may_move && moment.is_none()) {
            if imported.what.to_model().task.container.mounts.is_empty() {
                // The scheduler places them anew.
                let tasks = self.existing.tasks.iter_mut();
                tasks.for_each(|all| all.retain(|it| it.service != service));
            } else {
                // Their data is where they are, and a run has to show that they leave it.
                moment = Some(EditMoment::At(SimTime::from_secs(1)));
            }
        }
        if moment.is_some() {
            // A change of the placement alone moves no task.
            let force = if edit.is_of_placement() {
                "--force "
            } else {
                ""
            };
            let flags = format!("{force}{}", edit.forms(service).flags);
            return self.add_update(moment, &flags, service);
        }
        self.overrides.specs.push(SpecOverride {
            service: service.to_owned(),
            edit: edit.clone(),
            is_used: false,
        });
        Ok(())
    }

    /// Only a run knows the services of commands, so this refuses a name only if none of them can create one.
    fn find_service(&self, name: &str) -> Result<(), EditError> {
        let known = self
            .existing
            .services
            .iter()
            .map(|it| it.what.name.as_str());
        let creates = |step: &Step| {
            calls(
                step,
                &[["service", "create"], ["stack", "deploy"], ["stack", "up"]],
            )
        };
        if self.existing.services.is_empty()
            || known.clone().any(|it| it == name)
            || self.steps.iter().any(creates)
        {
            return Ok(());
        }
        Err(EditError::unknown("service", name, known))
    }

    fn find_node_or_label(&self, name: &str) -> Result<(), EditError> {
        if !name.contains('=') {
            return self.machine(name).map(drop);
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

    fn multiply_traffic(&mut self, factor: u64) -> Result<(), EditError> {
        if self.traffic.is_empty() {
            let help =
                "add one under `traffic`; `swarmlab run --vary` adds one for each published port";
            return Err(EditError::new("the scenario has no client", help));
        }
        for client in &mut self.traffic {
            client.rate = client.rate.times(factor).ok_or_else(|| {
                let message = format!(
                    "`{}` would send more than a million requests per second",
                    client.name
                );
                EditError::new(message, "use a smaller factor")
            })?;
        }
        Ok(())
    }

    fn skip(&mut self, at: SimTime) -> Result<(), EditError> {
        if self.steps.iter().all(|it| it.at != at) {
            let mut times: Vec<String> = self
                .steps
                .iter()
                .map(|it| format_duration(it.at.0))
                .collect();
            times.dedup();
            let known = times.iter().map(String::as_str);
            return Err(EditError::unknown("step at", &format_duration(at.0), known));
        }
        self.steps.retain(|it| it.at != at);
        Ok(())
    }

    fn add_update(
        &mut self,
        moment: Option<EditMoment>,
        flags: &str,
        service: &str,
    ) -> Result<(), EditError> {
        self.find_service(service)?;
        self.add_command(moment, &format!("service update --detach {flags}"), service)
    }

    fn add_command(
        &mut self,
        moment: Option<EditMoment>,
        words: &str,
        subject: &str,
    ) -> Result<(), EditError> {
        let at = self.time_of(moment)?;
        let action = Action::Run {
            on: self.spared_manager(at).to_owned(),
            line: format!("docker {words} {}", quoted(subject)),
        };
        self.add_event(at, action);
        Ok(())
    }

    /// Where an operator would type at a moment: at the first manager that no fault has struck.
    fn spared_manager(&self, at: SimTime) -> &str {
        let earlier = self.steps.iter().take_while(|it| it.at <= at);
        let struck: Vec<String> = earlier.flat_map(|it| it.action.operands()).collect();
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

    fn add_event(&mut self, at: SimTime, action: Action) {
        let last_at = self.last_step_at();
        let prolonged = |end: SimTime| {
            if (last_at..at + PAUSE_NS).contains(&end) {
                at + AFTERMATH_NS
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
        let is_event = matches!(
            edit.kind,
            EditKind::Down(_) | EditKind::Drain(_) | EditKind::Update(_)
        );
        if edit
            .moment
            .map_or(is_event, |it| it == EditMoment::DuringUpdate)
        {
            let (at, written) = (self.time_of(edit.moment)?, &edit.setting.value);
            let value = written.rsplit_once('@').map_or(&**written, |it| it.0);
            edit.setting.value = format!("{value}@{}", format_duration(at.0));
            edit.moment = Some(EditMoment::At(at));
        }
        Ok(())
    }

    pub(crate) fn last_step_at(&self) -> SimTime {
        self.steps.last().map(|it| it.at).unwrap_or_default()
    }

    fn time_of(&self, moment: Option<EditMoment>) -> Result<SimTime, EditError> {
        match moment {
            None => {
                let starts = self.traffic.iter().map(|it| it.from);
                Ok(starts.fold(self.last_step_at(), SimTime::max) + PAUSE_NS)
            }
            Some(EditMoment::At(at)) => Ok(at),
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
            let deploys = calls(step, &[["stack", "deploy"], ["stack", "up"]]);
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
fn calls(step: &Step, commands: &[[&str; 2]]) -> bool {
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
