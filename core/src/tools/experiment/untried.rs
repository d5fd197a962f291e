//! Finds what a variant asks about although its runs cannot show it.

use super::columns::ExperimentColumn;
use crate::base::collections::FlatSet;
use crate::base::units::Duration;
use crate::run::console::beginning;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::context::OverrideEffect;
use crate::state::message::{Message, answer};
use crate::state::model::{Service, TaskSpec};
use crate::state::registry::{declared_image, is_missing};
use crate::swarm::Swarm;
use crate::swarm::cause_log::{CauseEntry, TaskEvent};

/// A setting that a run has stored, but never acted on.
pub(super) struct UnusedSetting {
    pub(super) reason: Message,
    /// The value as text, which only serves to compare the variants.
    value: String,
    /// Whether the setting is only listed if it is set. Others are listed with their defaults too.
    is_optional: bool,
}

impl UnusedSetting {
    /// Whether another variant, whose unused settings are `others`, has another value for it.
    pub(super) fn differs_from(&self, others: &[Self]) -> bool {
        let other = others.iter().find(|it| it.reason == self.reason);
        other.map_or(self.is_optional, |it| it.value != self.value)
    }
}

/// Returns the settings that the model does not read, and those that only matter in events which
/// the run does not have.
pub(super) fn unused_settings(swarm: &Swarm, has_events: bool) -> Vec<UnusedSetting> {
    let mut entries = swarm.causes.entries();
    let has_ended_task =
        entries.any(|(_, it)| matches!(it, CauseEntry::Task(_, TaskEvent::Ended(..))));

    let mut settings = Vec::new();
    for container in swarm.standalones().iter() {
        settings.extend(unread_settings(&container.name, &container.task.spec));
    }
    for service in swarm.kernel.store.services() {
        settings.extend(unread_settings(service.name(), &service.spec.task));
        if has_events {
            continue;
        }

        settings.push(update_settings(service));
        // Even without events, a task may end by itself.
        if !has_ended_task {
            settings.push(stop_settings(service));
        }
    }
    settings
}

/// Returns the settings that only matter when a service is updated or rolled back.
fn update_settings(service: &Service) -> UnusedSetting {
    let spec = &service.spec;
    let updates = [spec.update, spec.rollback].map(Option::unwrap_or_default);
    UnusedSetting {
        reason: answer::never_updated(service.name()),
        is_optional: false,
        value: format!("{updates:?}"),
    }
}

/// Returns the settings that only matter when a task of a service ends.
fn stop_settings(service: &Service) -> UnusedSetting {
    let restart = service.spec.task.restart.unwrap_or_default();
    let container = &service.spec.task.container;
    UnusedSetting {
        reason: answer::never_stopped(service.name()),
        is_optional: false,
        value: format!(
            "{restart:?} {:?} {}",
            container.stop_grace_period_ns, container.stop_signal
        ),
    }
}

/// Returns the settings that the kernel of a real node would enforce.
fn unread_settings(name: &str, spec: &TaskSpec) -> Vec<UnusedSetting> {
    let kernel_options = |spec: &TaskSpec| {
        let runtime = &spec.container.runtime;
        let limits = (&runtime.ulimits, runtime.pids_limit, runtime.oom_score_adj);
        let rights = (&runtime.capability_add, &runtime.capability_drop);
        format!("{limits:?} {rights:?} {:?}", runtime.sysctls)
    };

    let mut settings = Vec::new();
    if !spec.resources.limits.is_empty() {
        settings.push(UnusedSetting {
            reason: answer::limits_unread(name),
            is_optional: true,
            value: format!("{:?}", spec.resources.limits),
        });
    }
    if kernel_options(spec) != kernel_options(&TaskSpec::default()) {
        settings.push(UnusedSetting {
            reason: answer::kernel_options_unread(name),
            is_optional: true,
            value: kernel_options(spec),
        });
    }
    settings
}

/// Returns why the changes of a variant were not tried, if they leave it like the baseline.
pub(super) fn idle_change(
    column: &ExperimentColumn,
    run: &Simulation,
    baseline: &Simulation,
) -> Option<Message> {
    let is_same_run = run.fingerprint() == baseline.fingerprint();
    let context = &run.swarm().kernel;
    let is_in_spec = |change: &String| {
        context.overrides.specs.iter().any(|spec| {
            let is_this_change =
                spec.written == *change || context.mask.text(&spec.written) == *change;
            is_this_change && spec.effect == OverrideEffect::Unchanged && !spec.is_removal
        })
    };

    let is_idle = is_same_run || column.changes.iter().all(is_in_spec);
    (is_idle && !column.changes.is_empty()).then(answer::change_is_idle)
}

/// Returns the failures and repairs that had nothing to act on.
pub(super) fn idle_steps(run: &Simulation) -> impl Iterator<Item = Message> {
    let faults = run.idle_faults().iter();
    faults.map(|it| answer::step_is_idle(Duration(it.at_ns.0), &it.why))
}

/// Returns the images that a run has pulled, although `swarmlab shell` does not know their tags.
pub(super) fn unknown_tags(swarm: &Swarm) -> Vec<String> {
    let context = &swarm.kernel;
    let mut images = FlatSet::new();
    for (_, entry) in swarm.causes.entries() {
        if let CauseEntry::TaskCreated(task) = entry {
            images.insert(task.spec.container.image.as_str());
        }
    }

    let (scenario, _) =
        ParsedScenario::parse(beginning(1, 0).as_str()).expect("the shell's scenario is valid");
    let shell = Simulation::start(&scenario, &RunOptions::default()).expect("the shell starts");

    images
        .into_iter()
        .filter(|image| is_missing(&shell.swarm().kernel.settings, image))
        .filter(|image| {
            declared_image(&context.settings, image).is_none() && !context.images.has_name(image)
        })
        .map(|image| context.mask.text(image).into_owned())
        .collect()
}
