//! Finds what a variant asks about although its runs cannot show it.

use std::fmt::Debug;

use super::columns::ExperimentColumn;
use crate::base::collections::FlatSet;
use crate::base::ids::ServiceId;
use crate::base::units::Duration;
use crate::run::availability::uptime;
use crate::run::moments::{MomentEvent, MomentId, RunMoments, ServiceTransition};
use crate::run::scenario::Action;
use crate::run::simulation::Simulation;
use crate::run::simulation::step_log::StepEvent;
use crate::state::context::{Context, OverrideEffect};
use crate::state::engine::{RegistrySelector, registry_host};
use crate::state::message::{Message, answer};
use crate::state::model::{Service, TaskSpec, UpdateConfig};
use crate::state::registry::memory_of;
use crate::swarm::Swarm;
use crate::swarm::cause_log::{NodeSetback, ShutdownReason, SpecEvent};
use crate::tools::what_if::variants::{FactTopic, OutcomeFact};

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
        let mut alike = others
            .iter()
            .filter(|it| it.reason == self.reason)
            .peekable();
        match alike.peek() {
            Some(_) => alike.all(|it| it.value != self.value),
            None => self.is_optional,
        }
    }
}

/// What has happened to a service that puts its settings to use.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SettingUse {
    Update,
    /// A task that replaces another has been lost, which an update may count as a failure.
    FailedUpdate,
    Rollback,
    /// The restart policy has decided about a task.
    Restart,
    Stop,
}

fn uses(moments: &RunMoments<'_>) -> FlatSet<(Option<ServiceId>, SettingUse)> {
    use ShutdownReason::{ScaledDown, ServiceRemoved, Updated};

    let mut uses = FlatSet::new();
    for moment in moments.list() {
        if let MomentEvent::Service(service, ServiceTransition::Spec(event)) = moment.event {
            let kind = match event {
                SpecEvent::Updated => SettingUse::Update,
                SpecEvent::RolledBack | SpecEvent::RolledBackItself => SettingUse::Rollback,
                SpecEvent::Scaled => continue,
            };
            uses.insert((Some(service.id), kind));
        }
    }

    for task in moments
        .tasks
        .values()
        .filter(|task| task.departed.is_some())
    {
        let service = task.last.created.service_id;
        if !matches!(
            task.shutdown_reason,
            Some(Updated | ScaledDown | ServiceRemoved)
        ) {
            uses.insert((service, SettingUse::Restart));
            if task.predecessor.is_some() {
                uses.insert((service, SettingUse::FailedUpdate));
            }
        }

        if task
            .process_ended
            .is_some_and(|end| is_graceful(moments, end))
        {
            uses.insert((service, SettingUse::Stop));
        }
    }
    uses
}

/// Whether a process has ended after a signal, and not by itself or with the power of its machine.
fn is_graceful(moments: &RunMoments<'_>, end: MomentId) -> bool {
    let cause = moments.causes(end).next().map(|it| &it.event);
    matches!(
        moments[end].event,
        MomentEvent::ProcessEnded {
            is_ordered: true,
            ..
        }
    ) && !matches!(cause, Some(MomentEvent::Setback(_, NodeSetback::PowerLost)))
}

/// Returns the settings that the model does not read, and those that no moment of a run has used.
pub(super) fn unused_settings(column: &ExperimentColumn, run: &Simulation) -> Vec<UnusedSetting> {
    let swarm = run.swarm();
    let moments = RunMoments::new(run);
    let uses = uses(&moments);
    // Several changes of how a service is updated apply to its rollbacks as well.
    let names_rollback = column.changes.iter().any(|it| it.contains("rollback-"));

    let mut settings = Vec::new();
    for container in swarm.standalones().iter() {
        settings.extend(unread_settings(
            &swarm.kernel,
            &container.name,
            &container.task.spec,
        ));
    }
    for service in swarm.kernel.store.services() {
        // A later update may have taken a setting back.
        let tasks = moments.slots_of(service.id).flatten();
        let mut specs = vec![&service.spec.task];
        for spec in tasks.map(|task| &task.last.created.spec) {
            if !specs.contains(&spec) {
                specs.push(spec);
            }
        }
        for spec in specs {
            settings.extend(unread_settings(&swarm.kernel, service.name(), spec));
        }
        if !moments.is_complete() {
            continue;
        }

        let has_had = |kind| uses.contains(&(Some(service.id), kind));
        settings.extend(idle_settings(service, &has_had));
        if names_rollback && service.spec.rollback.is_some() && !has_had(SettingUse::Rollback) {
            settings.push(UnusedSetting {
                reason: answer::never_rolled_back(service.name()),
                is_optional: true,
                value: format!("{:?}", service.spec.rollback),
            });
        }
    }
    settings
}

/// Returns the settings of a service that only matter in events which it has not had.
fn idle_settings(service: &Service, has_had: &dyn Fn(SettingUse) -> bool) -> Vec<UnusedSetting> {
    let spec = &service.spec;
    let container = &spec.task.container;
    let mut update = spec.update.unwrap_or_default();
    // Adding a health check also prolongs the monitoring, which is not the setting in question.
    if container.healthcheck.is_some() {
        update.monitor_ns = UpdateConfig::default().monitor_ns;
    }

    let mut settings = Vec::new();
    let mut add = |reason: fn(&str) -> Message, value: &dyn Debug| {
        settings.push(UnusedSetting {
            reason: reason(service.name()),
            is_optional: false,
            value: format!("{value:?}"),
        });
    };

    if !has_had(SettingUse::Update) {
        add(answer::never_updated, &update);
    } else if !has_had(SettingUse::FailedUpdate) {
        add(
            answer::update_never_fails,
            &(update.failure_action, update.max_failure_ratio),
        );
    }
    if !has_had(SettingUse::Restart) {
        add(
            answer::never_restarted,
            &spec.task.restart.unwrap_or_default(),
        );
    }
    if !has_had(SettingUse::Stop) {
        add(
            answer::never_stopped,
            &(container.stop_grace_period_ns, &container.stop_signal),
        );
    }
    settings
}

/// Returns the settings that the kernel of a real node would enforce.
fn unread_settings(context: &Context, name: &str, spec: &TaskSpec) -> Vec<UnusedSetting> {
    let has_memory = memory_of(context, spec).is_some();
    let kernel_options = |spec: &TaskSpec| {
        let runtime = &spec.container.runtime;
        let unread_score = if has_memory { 0 } else { runtime.oom_score_adj };
        let limits = (&runtime.ulimits, runtime.pids_limit, unread_score);
        let rights = (&runtime.capability_add, &runtime.capability_drop);
        format!("{limits:?} {rights:?} {:?}", runtime.sysctls)
    };

    let mut settings = Vec::new();
    let limits = &spec.resources.limits;
    let unread_bytes = if has_memory { 0 } else { limits.memory_bytes };
    if limits.cpu_nano != 0 || unread_bytes != 0 {
        settings.push(UnusedSetting {
            reason: answer::limits_unread(name),
            is_optional: true,
            value: format!("{} {unread_bytes}", limits.cpu_nano),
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
    // The trace does not show when a process begins to listen.
    let is_same_run =
        run.fingerprint() == baseline.fingerprint() && uptime::of(run) == uptime::of(baseline);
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
    run.step_log().events().filter_map(|event| match event {
        StepEvent::Idle(at, why) => Some(answer::step_is_idle(Duration(at.0), &why.to_string())),
        StepEvent::Acted(action) => unused_registry(run.swarm(), action),
        _ => None,
    })
}

/// Returns a doubt if an action stops a registry from which no container has its image, as after a
/// slip in the name of the host.
fn unused_registry(swarm: &Swarm, action: &Action) -> Option<Message> {
    let Action::StopRegistry {
        registries: RegistrySelector::Host(stopped),
    } = action
    else {
        return None;
    };

    let context = &swarm.kernel;
    let services = context.store.services().map(|it| &*it.spec.task);
    let tasks = context.store.tasks().map(|it| &*it.spec);
    let standalones = swarm.standalones().iter().map(|it| &*it.task.spec);
    let hosts: FlatSet<&str> = services
        .chain(tasks)
        .chain(standalones)
        .map(|spec| registry_host(&spec.container.image))
        .collect();
    if hosts.is_empty() || hosts.contains(&stopped.as_str()) {
        return None;
    }

    let masked = |host: &str| context.mask.text(host).into_owned();
    let used: Vec<String> = hosts.into_iter().map(masked).collect();
    Some(answer::registry_unused(&masked(stopped), &used))
}

/// Returns a doubt for each registry in the swarm that has lost its data or left it behind.
pub(super) fn emptied_registries(swarm: &Swarm, facts: &[OutcomeFact]) -> Vec<Message> {
    facts
        .iter()
        .filter(|fact| fact.topic == FactTopic::Data && fact.is_bad)
        .filter(|fact| swarm.is_own_registry(&fact.subject))
        .map(|fact| answer::registry_emptied(&fact.subject))
        .collect()
}

/// Returns why the swarm has refused steps, which is a result and leaves nothing untried.
pub(super) fn refusals(run: &Simulation) -> impl Iterator<Item = Message> {
    run.step_log().events().filter_map(|event| match event {
        StepEvent::Refused(why) => Some(why.clone()),
        _ => None,
    })
}
