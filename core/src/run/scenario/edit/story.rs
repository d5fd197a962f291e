//! Makes a change: to the services, the clients or the steps of a scenario.

use super::events::calls;
use super::service::ServiceEdit;
use super::{EditError, EditKind, EditMoment, ScenarioEdit};
use crate::base::time::{SimTime, format_duration};
use crate::run::scenario::{Action, ParsedScenario, Step};

impl ParsedScenario {
    /// Makes a change.
    pub(crate) fn change(&mut self, edit: &ScenarioEdit) -> Result<(), EditError> {
        self.check_nodes(edit)?;
        self.change_unchecked(edit)
    }

    /// Makes a change, whether or not the scenario has its nodes.
    pub(crate) fn change_unchecked(&mut self, edit: &ScenarioEdit) -> Result<(), EditError> {
        let edit = &self.with_full_name(edit.clone())?;
        let (moment, awaited) = (edit.moment, self.awaited_names(edit));
        self.overrides.awaited.extend(awaited);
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
            EditKind::NodeLabel { node, key, value } => {
                self.machine(node)?;
                for own in self.nodes.iter_mut().filter(|it| it.name == *node) {
                    own.labels.insert(key.clone(), value.clone());
                }
            }
            EditKind::Path => self.set_path(&edit.setting)?,
            EditKind::Fault(fault) => self.add_fault(fault, moment)?,
            EditKind::Run(line) => self.add_line(line, moment)?,
            EditKind::Reboot(nodes) => self.add_for_each(nodes, moment, Self::add_reboot)?,
            EditKind::Drain(nodes) => self.add_for_each(nodes, moment, Self::add_drain)?,
            EditKind::Activate(nodes) => self.add_for_each(nodes, moment, Self::add_activation)?,
            EditKind::Line(parts) => {
                let start = self.time_of(moment)?;
                for part in parts {
                    self.change_unchecked(&ScenarioEdit {
                        setting: edit.setting.clone(),
                        kind: part.kind.clone(),
                        moment: Some(EditMoment::At(start + part.offset_ns)),
                    })?;
                }
            }
            EditKind::Update(service) => self.add_update(moment, "--force", service)?,
            EditKind::Skip(at) => self.skip(*at)?,
            EditKind::SlowImage(delay_ns) => self.overrides.start_delay_ns = *delay_ns,
            EditKind::Traffic(factor) => self.multiply_traffic(*factor)?,
            EditKind::Spec(edit) => self.change_service(edit, moment)?,
        }
        Ok(())
    }

    fn change_service(
        &mut self,
        edit: &ServiceEdit,
        mut moment: Option<EditMoment>,
    ) -> Result<(), EditError> {
        let (service, mut is_forced) = (edit.from_start.service.as_str(), edit.is_forced);
        self.find_service(service)?;
        let imported = self
            .existing
            .services
            .iter()
            .find(|it| it.what.name == service);
        if let Some(imported) = imported.filter(|_| edit.may_move_tasks() && moment.is_none()) {
            if imported.what.to_model().task.container.mounts.is_empty()
                || edit.from_start.update_flags.is_none()
            {
                // The scheduler places them anew.
                let tasks = self.existing.tasks.iter_mut();
                tasks.for_each(|all| all.retain(|it| it.service != service));
            } else {
                // Their data is where they are, and a run has to show that they leave it.
                moment = Some(EditMoment::At(SimTime::from_secs(1)));
                is_forced = !edit.flag.starts_with("constraint");
            }
        }
        if let (Some(_), Some(flags)) = (moment, &edit.from_start.update_flags) {
            let force = if is_forced { "--force " } else { "" };
            return self.add_update(moment, &format!("{force}{flags}"), service);
        }
        self.overrides.specs.push(edit.from_start.clone());
        Ok(())
    }

    /// Only a run knows the services of commands, so this refuses a name only if none of them can
    /// create one.
    pub(super) fn find_service(&self, name: &str) -> Result<(), EditError> {
        let known = self
            .existing
            .services
            .iter()
            .map(|it| it.what.name.as_str());
        let creates = |step: &Step| step.deploys_stack() || calls(step, &[["service", "create"]]);
        if self.existing.services.is_empty()
            || known.clone().any(|it| it == name)
            || self.steps.iter().any(creates)
        {
            return Ok(());
        }
        Err(EditError::unknown("service", name, known))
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
}
