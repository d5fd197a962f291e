//! Which optional parts of a spec its client has sent.
//!
//! SwarmKit stores a spec as it was sent, and compares those of tasks with `reflect.DeepEqual`. So
//! a part that is unset differs from an empty one and from its written default, although all mean
//! the same.

use super::{DnsConfig, Placement, RestartPolicy, ServiceSpec, UpdateConfig};

/// A part of a spec that has a default, and can also be unset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SpecPart {
    Resources,
    Limits,
    Reservations,
    Placement,
    Dns,
    Privileges,
    RestartDelay,
    RestartWindow,
    UpdateMonitor,
    RollbackMonitor,
}

/// Which optional parts of a spec are set, as far as that is known. By default nothing is, and such
/// a spec is equal to any other with the same meaning.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SpecForm {
    /// A bit for each part of which it is known whether it is set.
    known: u16,
    /// A bit for each part that is known to be set.
    set: u16,
}

impl SpecPart {
    pub(crate) const ALL: [Self; 10] = [
        Self::Resources,
        Self::Limits,
        Self::Reservations,
        Self::Placement,
        Self::Dns,
        Self::Privileges,
        Self::RestartDelay,
        Self::RestartWindow,
        Self::UpdateMonitor,
        Self::RollbackMonitor,
    ];

    const fn bit(self) -> u16 {
        1 << self as u16
    }

    /// The part's path in the Docker API.
    pub(crate) const fn path(self) -> &'static str {
        match self {
            Self::Resources => "TaskTemplate.Resources",
            Self::Limits => "TaskTemplate.Resources.Limits",
            Self::Reservations => "TaskTemplate.Resources.Reservations",
            Self::Placement => "TaskTemplate.Placement",
            Self::Dns => "TaskTemplate.ContainerSpec.DNSConfig",
            Self::Privileges => "TaskTemplate.ContainerSpec.Privileges",
            Self::RestartDelay => "TaskTemplate.RestartPolicy.Delay",
            Self::RestartWindow => "TaskTemplate.RestartPolicy.Window",
            Self::UpdateMonitor => "UpdateConfig.Monitor",
            Self::RollbackMonitor => "RollbackConfig.Monitor",
        }
    }

    /// Whether the part has another value than its default, so that it must be set.
    fn has_value(self, spec: &ServiceSpec) -> bool {
        let task = &spec.task;
        let runtime = &task.container.runtime;
        let restart = task.restart.unwrap_or_default();
        let default_monitor_ns = UpdateConfig::default().monitor_ns;
        let has_monitor = |config: Option<UpdateConfig>| {
            config.is_some_and(|it| it.monitor_ns != 0 && it.monitor_ns != default_monitor_ns)
        };

        match self {
            Self::Resources => Self::Limits.has_value(spec) || Self::Reservations.has_value(spec),
            Self::Limits => !task.resources.limits.is_empty() || runtime.pids_limit != 0,
            Self::Reservations => !task.resources.reservations.is_empty(),
            Self::Placement => task.placement != Placement::default(),
            Self::Dns => runtime.dns != DnsConfig::default(),
            Self::Privileges => runtime.privileges.is_some() || !runtime.credential_spec.is_empty(),
            Self::RestartDelay => restart.delay_ns != RestartPolicy::default().delay_ns,
            Self::RestartWindow => restart.window_ns != 0,
            Self::UpdateMonitor => has_monitor(spec.update),
            Self::RollbackMonitor => has_monitor(spec.rollback),
        }
    }
}

impl SpecForm {
    /// The form in which these parts are set, and no others.
    pub(crate) fn of(is_set: &dyn Fn(SpecPart) -> bool) -> Self {
        let parts = SpecPart::ALL.into_iter();
        parts.fold(Self::default(), |form, part| form.with(part, is_set(part)))
    }

    #[must_use]
    pub(crate) const fn with(self, part: SpecPart, is_set: bool) -> Self {
        let others = self.set & !part.bit();
        Self {
            known: self.known | part.bit(),
            set: if is_set { others | part.bit() } else { others },
        }
    }

    /// Returns this form with nothing known of a part.
    #[must_use]
    pub(crate) const fn without(self, part: SpecPart) -> Self {
        Self {
            known: self.known & !part.bit(),
            set: self.set & !part.bit(),
        }
    }

    /// Whether a part is set, if that is known.
    pub(crate) fn has(self, part: SpecPart) -> Option<bool> {
        (self.known & part.bit() != 0).then_some(self.set & part.bit() != 0)
    }

    /// Whether a part is known to be set in only one of two forms.
    pub(crate) const fn differs_in(self, other: Self, part: SpecPart) -> bool {
        self.differences(other) & part.bit() != 0
    }

    /// Whether any part of a task, apart from its placement, is known to be set in only one of two
    /// forms.
    pub(crate) const fn differs_in_task(self, other: Self) -> bool {
        let ignored = SpecPart::Placement.bit()
            | SpecPart::UpdateMonitor.bit()
            | SpecPart::RollbackMonitor.bit();
        self.differences(other) & !ignored != 0
    }

    const fn differences(self, other: Self) -> u16 {
        self.known & other.known & (self.set ^ other.set)
    }

    /// Returns this form, reduced to the parts that are known in another form too.
    #[must_use]
    pub(crate) const fn as_far_as(self, other: Self) -> Self {
        Self {
            known: self.known & other.known,
            set: self.set & other.known,
        }
    }

    /// Returns this form with every part set that has a value in a spec. If the spec has no restart
    /// policy, the parts of that policy are unset.
    #[must_use]
    pub(crate) fn fitted_to(self, spec: &ServiceSpec) -> Self {
        SpecPart::ALL.into_iter().fold(self, |form, part| {
            let is_restart = matches!(part, SpecPart::RestartDelay | SpecPart::RestartWindow);
            if is_restart && spec.task.restart.is_none() {
                form.with(part, false)
            } else if part.has_value(spec) {
                form.with(part, true)
            } else {
                form
            }
        })
    }
}
