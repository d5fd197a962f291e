//! Reads from the JSON of a spec which optional parts it has, and shows a spec with those that it
//! was sent with.
//!
//! Upstream: moby `daemon/cluster/convert/service.go`; SwarmKit `api/defaults/service.go`,
//! `InterpolateService`.

use super::{ServiceSpec, TaskSpec, UpdateConfig, is_default};
use crate::state::model::{SpecForm, SpecPart};

impl ServiceSpec {
    /// The optional parts that it has.
    pub(crate) fn form(&self) -> SpecForm {
        let task = &self.task_template;
        let (resources, restart) = (task.resources.as_ref(), task.restart_policy.as_ref());
        let has_monitor = |it: Option<&UpdateConfig>| it.is_some_and(|it| it.monitor.is_some());
        SpecForm::of(&|part| match part {
            SpecPart::Resources => resources.is_some(),
            SpecPart::Limits => resources.is_some_and(|it| it.limits.is_some()),
            SpecPart::Reservations => resources.is_some_and(|it| it.reservations.is_some()),
            SpecPart::Placement => task.placement.is_some(),
            SpecPart::Dns => task.container_spec.dns_config.is_some(),
            SpecPart::Privileges => task.container_spec.privileges.is_some(),
            SpecPart::RestartDelay => restart.is_some_and(|it| it.has_delay),
            SpecPart::RestartWindow => restart.is_some_and(|it| it.has_window),
            SpecPart::UpdateMonitor => has_monitor(self.update_config.as_ref()),
            SpecPart::RollbackMonitor => has_monitor(self.rollback_config.as_ref()),
        })
    }

    /// The same spec in a form. `insert_defaults` adds the parts that the engine has a default for.
    #[must_use]
    pub(crate) fn in_form(mut self, mut form: SpecForm, insert_defaults: bool) -> Self {
        let configs = [
            (SpecPart::UpdateMonitor, &mut self.update_config),
            (SpecPart::RollbackMonitor, &mut self.rollback_config),
        ];
        for (part, config) in configs {
            let default_ns = UpdateConfig::default().monitor;
            let Some(config) = config else { continue };
            if insert_defaults {
                config.monitor = config.monitor.or(default_ns);
            } else if form.has(part) == Some(false) {
                config.monitor.take_if(|it| Some(*it) == default_ns);
            }
        }
        if insert_defaults {
            let filled = [
                SpecPart::Resources,
                SpecPart::Placement,
                SpecPart::Dns,
                SpecPart::RestartDelay,
            ];
            form = filled
                .into_iter()
                .fold(form, |form, part| form.with(part, true));
        }
        self.task_template = self.task_template.in_form(form);
        self
    }
}

impl TaskSpec {
    /// The same spec in a form. Parts of which nothing is known stay as they are.
    #[must_use]
    pub(super) fn in_form(mut self, form: SpecForm) -> Self {
        if form.has(SpecPart::Resources) == Some(true) {
            self.resources.get_or_insert_default();
        }
        if let Some(resources) = &mut self.resources {
            show(&mut resources.limits, form.has(SpecPart::Limits));
            show(
                &mut resources.reservations,
                form.has(SpecPart::Reservations),
            );
        }
        show(&mut self.resources, form.has(SpecPart::Resources));
        show(&mut self.placement, form.has(SpecPart::Placement));
        let container = &mut self.container_spec;
        show(&mut container.dns_config, form.has(SpecPart::Dns));
        show(&mut container.privileges, form.has(SpecPart::Privileges));
        if let Some(policy) = &mut self.restart_policy {
            policy.has_delay = form.has(SpecPart::RestartDelay).unwrap_or(policy.has_delay);
            policy.has_window = form
                .has(SpecPart::RestartWindow)
                .unwrap_or(policy.has_window);
        }
        self
    }
}

/// Adds an empty part, or takes one away.
fn show<T: Default + PartialEq>(part: &mut Option<T>, is_set: Option<bool>) {
    match is_set {
        Some(true) => _ = part.get_or_insert_default(),
        Some(false) => _ = part.take_if(|it| is_default(it)),
        None => {}
    }
}
