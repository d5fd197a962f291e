//! Reads from the JSON of a spec which optional parts it has, and shows a spec with those that it
//! was sent with.
//!
//! Upstream: moby `daemon/cluster/convert/service.go`; SwarmKit `api/defaults/service.go`,
//! `InterpolateService`.

use super::{ServiceSpec, TaskSpec, UpdateConfig, drop_default};
use crate::state::model::{SpecForm, SpecPart};

/// The parts of a task spec that the engine adds when it inserts defaults.
const PARTS_WITH_DEFAULTS: [SpecPart; 4] = [
    SpecPart::Resources,
    SpecPart::Placement,
    SpecPart::Dns,
    SpecPart::RestartDelay,
];

impl ServiceSpec {
    /// The optional parts that the spec has.
    pub(crate) fn form(&self) -> SpecForm {
        let task = &self.task_template;
        let resources = task.resources.as_ref();
        let restart = task.restart_policy.as_ref();
        let has_monitor =
            |config: Option<&UpdateConfig>| config.is_some_and(|it| it.monitor.is_some());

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

    /// Returns the spec with the optional parts that `form` has, and without empty ones that it
    /// lacks. `insert_defaults` adds the parts that the engine has a default for.
    #[must_use]
    pub(crate) fn in_form(mut self, mut form: SpecForm, insert_defaults: bool) -> Self {
        let default_monitor = UpdateConfig::default().monitor;
        let configs = [
            (SpecPart::UpdateMonitor, &mut self.update_config),
            (SpecPart::RollbackMonitor, &mut self.rollback_config),
        ];
        for (part, config) in configs {
            let Some(config) = config else { continue };
            if insert_defaults {
                config.monitor = config.monitor.or(default_monitor);
            } else if form.has(part) == Some(false) && config.monitor == default_monitor {
                config.monitor = None;
            }
        }

        if insert_defaults {
            for part in PARTS_WITH_DEFAULTS {
                form = form.with(part, true);
            }
        }
        self.task_template = self.task_template.in_form(form);
        self
    }
}

impl TaskSpec {
    /// Returns the spec with the optional parts that `form` has, and without empty ones that it
    /// lacks. Parts of which nothing is known stay as they are.
    #[must_use]
    pub(super) fn in_form(mut self, form: SpecForm) -> Self {
        // The resources are added before their own parts, and dropped after them.
        if form.has(SpecPart::Resources) == Some(true) {
            self.resources.get_or_insert_default();
        }
        if let Some(resources) = &mut self.resources {
            set_presence(&mut resources.limits, form.has(SpecPart::Limits));
            set_presence(
                &mut resources.reservations,
                form.has(SpecPart::Reservations),
            );
        }
        set_presence(&mut self.resources, form.has(SpecPart::Resources));

        set_presence(&mut self.placement, form.has(SpecPart::Placement));
        let container = &mut self.container_spec;
        set_presence(&mut container.dns_config, form.has(SpecPart::Dns));
        set_presence(&mut container.privileges, form.has(SpecPart::Privileges));

        if let Some(policy) = &mut self.restart_policy {
            policy.has_delay = form.has(SpecPart::RestartDelay).unwrap_or(policy.has_delay);
            policy.has_window = form
                .has(SpecPart::RestartWindow)
                .unwrap_or(policy.has_window);
        }
        self
    }
}

/// Adds an empty part if it was sent, and drops one if it was not. `None` means unknown.
fn set_presence<T: Default + PartialEq>(part: &mut Option<T>, was_sent: Option<bool>) {
    match was_sent {
        Some(true) => {
            part.get_or_insert_default();
        }
        Some(false) => drop_default(part),
        None => {}
    }
}
