//! Health checks: when a container becomes healthy or unhealthy.
//!
//! Upstream: `moby daemon/health.go`. If the results of all probes are known when a container
//! starts, the times at which its status changes are computed here, and probes are not events.
//! Otherwise `docker::daemon::runner` runs them. The next probe starts one interval after the last
//! has ended.

use super::preview::Preview;
use super::{Container, HealthState, first_shell, hostname_of};
use crate::base::ids::TaskId;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Duration;
use crate::state::context::Settings;
use crate::state::engine::Health;
use crate::state::model::{HealthConfig, TaskSpec};

use crate::state::registry;

const INTERVAL_NS: u64 = 30 * SECOND;
const START_INTERVAL_NS: u64 = 5 * SECOND;
const TIMEOUT_NS: u64 = 30 * SECOND;
const RETRIES: u64 = 3;

/// The ages of a container at which its health status changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct HealthPlan {
    /// When it becomes healthy, in nanoseconds since its start.
    pub(super) healthy_ns: Option<u64>,
    /// When it becomes unhealthy, in nanoseconds since its start.
    pub(super) unhealthy_ns: Option<u64>,
}

/// The settings of a health check, with the engine's defaults.
pub(crate) fn health_config(config: &HealthConfig) -> HealthConfig {
    let or = |value, default| if value == 0 { default } else { value };
    HealthConfig {
        test: Vec::new(),
        interval_ns: or(config.interval_ns, INTERVAL_NS),
        start_interval_ns: or(config.start_interval_ns, START_INTERVAL_NS),
        timeout_ns: or(config.timeout_ns, TIMEOUT_NS),
        retries: or(config.retries, RETRIES),
        start_period_ns: config.start_period_ns,
    }
}

/// The command of a health check.
pub(crate) fn health_command(spec: &TaskSpec) -> Option<Vec<String>> {
    match spec.container.healthcheck.as_ref()?.test.split_first()? {
        (kind, command) if kind == "CMD-SHELL" => {
            Some([&["sh".to_owned(), "-c".to_owned()], command].concat())
        }
        (kind, _) if kind == "NONE" => None,
        (_, command) => Some(command.to_vec()),
    }
}

impl Container {
    /// Computes its health ahead of time if that depends on nothing. The scenario's `health` takes
    /// precedence over the check's command.
    pub(super) fn plan_health(&mut self, settings: &Settings, task: TaskId, spec: &TaskSpec) {
        let image = registry::image_of(settings, spec);
        let config = spec.container.healthcheck.as_ref();
        let is_disabled = config
            .and_then(|config| config.test.first())
            .is_some_and(|kind| kind == "NONE");
        if !is_disabled
            && let Some(image) = image
            && let Some(health) = image.health
        {
            let takes_ns = image.probe.map_or(0, |takes| takes.0);
            self.health = Some(plan_with(spec, health, takes_ns));
            return;
        }

        let Some(words) = health_command(spec) else {
            return;
        };
        let hostname = hostname_of(spec, settings.seed, task);
        let preview = Preview::of(words, first_shell(spec, &hostname), &hostname);
        self.is_probed = preview.is_none();
        self.health = Some(match preview {
            Some(preview) => plan_previewed(spec, &preview),
            None => HealthPlan::default(),
        });
    }

    /// Records a change of its health that probes have found.
    pub(crate) fn set_health(&mut self, is_healthy: bool, now: SimTime) {
        if self.is_forced_unhealthy {
            return;
        }

        let age_ns = self.started_at.map(|at| now.since(at));
        let plan = self.health.get_or_insert_default();
        if is_healthy {
            plan.healthy_ns = age_ns;
            plan.unhealthy_ns = None;
        } else {
            plan.unhealthy_ns = age_ns;
        }
    }

    /// Makes every probe fail from now on. Returns false, and does nothing, unless the container is
    /// running and healthy.
    pub(super) fn make_unhealthy(
        &mut self,
        settings: &Settings,
        spec: &TaskSpec,
        now: SimTime,
    ) -> bool {
        let is_healthy = self.runs_at(now) && self.health_at(now) == Some(HealthState::Healthy);
        if !is_healthy {
            return false;
        }
        let (Some(plan), Some(started_at)) = (&mut self.health, self.started_at) else {
            return false;
        };

        let healthy_ns = plan.healthy_ns.unwrap_or(0);
        let forced_ns = unhealthy_age_ns(settings, spec, healthy_ns, now.since(started_at));

        // The container may be about to become unhealthy anyway.
        let planned_ns = plan.unhealthy_ns.unwrap_or(u64::MAX);
        plan.unhealthy_ns = Some(planned_ns.min(forced_ns));
        self.is_forced_unhealthy = true;
        true
    }

    /// How its health check stops it before it becomes healthy, if it does.
    pub(crate) fn early_stop(&self, settings: &Settings, spec: &TaskSpec) -> Option<EarlyStop> {
        let plan = self.health.filter(|it| it.healthy_ns.is_none())?;
        let stopped_after_ns = plan.unhealthy_ns?;

        let image = registry::image_of(settings, spec);
        let ready_after_ns = match image.and_then(|image| image.health) {
            Some(Health::PassesAfter(age)) => Some(age.0),
            Some(Health::FailsAfter(_) | Health::Never) => None,
            None => {
                let warm_up_ns = image
                    .and_then(|image| image.serving.warm_up)
                    .map(|age| age.0);
                warm_up_ns.filter(|&ns| self.is_probed && ns > stopped_after_ns)
            }
        };
        Some(EarlyStop {
            stopped_after_ns,
            ready_after_ns,
        })
    }
}

/// Returns the age at which a container becomes unhealthy, if it has been healthy since the age
/// `healthy_ns`, and all probes after the age `failing_ns` fail.
fn unhealthy_age_ns(settings: &Settings, spec: &TaskSpec, healthy_ns: u64, failing_ns: u64) -> u64 {
    let default = HealthConfig::default();
    let config = health_config(spec.container.healthcheck.as_ref().unwrap_or(&default));
    let probe = registry::image_of(settings, spec).and_then(|image| image.probe);
    let probe_ns = probe.map_or(0, |duration| duration.0);
    let step_ns = config.interval_ns.saturating_add(probe_ns);

    // Probes follow the first one that passed at regular intervals.
    let passed_count = (failing_ns - healthy_ns) / step_ns;
    let probe_count = passed_count.saturating_add(config.retries);
    healthy_ns.saturating_add(probe_count.saturating_mul(step_ns))
}

/// A health check that stops a container before its process is ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EarlyStop {
    /// The time from its start to the stop, in nanoseconds.
    pub stopped_after_ns: u64,
    /// The time until the process would have been ready, if ever.
    pub ready_after_ns: Option<u64>,
}

/// Whether the health check of a task stops every container before it becomes healthy. A check
/// whose result is only known when it runs counts as passing after the warm-up.
#[must_use]
pub(crate) fn early_stop(settings: &Settings, spec: &TaskSpec) -> Option<EarlyStop> {
    let mut container = Container::default();
    container.plan_health(settings, TaskId(0), spec);
    if container.is_probed {
        let warm_up = registry::image_of(settings, spec)?.serving.warm_up?;
        container.health = Some(plan_with(spec, Health::PassesAfter(warm_up), 0));
    }
    container.early_stop(settings, spec)
}

/// The health status changes for a check with a given result and duration.
pub(super) fn plan_with(spec: &TaskSpec, health: Health, takes_ns: u64) -> HealthPlan {
    let default = HealthConfig::default();
    let config = spec.container.healthcheck.as_ref().unwrap_or(&default);
    plan(config, health, takes_ns)
}

/// The health status changes for a check whose command does the same in every probe.
fn plan_previewed(spec: &TaskSpec, preview: &Preview) -> HealthPlan {
    match preview.end {
        Some(exit) if exit.code == 0 => {
            plan_with(spec, Health::PassesAfter(Duration(0)), exit.after_ns)
        }
        Some(exit) => plan_with(spec, Health::Never, exit.after_ns),
        None => plan_with(spec, Health::Never, u64::MAX),
    }
}

/// The health status changes of a recorded container, at exactly the recorded times, since its
/// engine's probes were not aligned with those of the model.
pub(super) fn plan_recorded(spec: &TaskSpec, health: Health) -> HealthPlan {
    match health {
        Health::PassesAfter(age) => HealthPlan {
            healthy_ns: Some(age.0),
            unhealthy_ns: None,
        },
        other => plan_with(spec, other, 0),
    }
}

fn plan(config: &HealthConfig, health: Health, takes_ns: u64) -> HealthPlan {
    let config = health_config(config);
    // A probe that exceeds its timeout fails at the timeout.
    if takes_ns > config.timeout_ns {
        return ProbeSchedule::new(&config, config.timeout_ns).never_passing();
    }

    let schedule = ProbeSchedule::new(&config, takes_ns);
    match health {
        Health::PassesAfter(age) => schedule.passing_from(age.0),
        Health::FailsAfter(age) => schedule.failing_from(age.0),
        Health::Never => schedule.never_passing(),
    }
}

/// The ages of a container at which its probes start.
struct ProbeSchedule {
    /// The duration of a probe.
    takes_ns: u64,
    /// The time from the start of one probe to the start of the next.
    step_ns: u64,
    /// The step in the start period, which has an interval of its own.
    start_step_ns: u64,
    first_ns: u64,
    /// The last probe that is scheduled in the start period, if there is such a period.
    last_of_start_ns: Option<u64>,
    /// The first probe whose failure counts.
    first_counted_ns: u64,
    /// The number of failures in a row that make the container unhealthy.
    retries: u64,
}

impl ProbeSchedule {
    /// `config` must have the engine's defaults filled in.
    fn new(config: &HealthConfig, takes_ns: u64) -> Self {
        let has_start_period = config.start_period_ns > 0;
        let start_step_ns = config.start_interval_ns.saturating_add(takes_ns);
        let start_probe_count = config.start_period_ns.div_ceil(start_step_ns);
        let start_probes_end_ns = start_probe_count.saturating_mul(start_step_ns);
        let last_of_start_ns =
            has_start_period.then(|| start_probes_end_ns.saturating_sub(takes_ns));

        let first_ns = if has_start_period {
            config.start_interval_ns
        } else {
            config.interval_ns
        };
        let first_counted_ns = match last_of_start_ns {
            // A probe that is scheduled in the start period counts if it starts after that period.
            Some(last_ns) if last_ns >= config.start_period_ns => last_ns,
            _ => start_probes_end_ns.saturating_add(config.interval_ns),
        };

        Self {
            takes_ns,
            step_ns: config.interval_ns.saturating_add(takes_ns),
            start_step_ns,
            first_ns,
            last_of_start_ns,
            first_counted_ns,
            retries: config.retries,
        }
    }

    fn never_passing(&self) -> HealthPlan {
        HealthPlan {
            healthy_ns: None,
            unhealthy_ns: Some(self.end_ns(self.last_retry_ns(self.first_counted_ns))),
        }
    }

    /// The plan for probes that fail before an age, and pass from then on.
    fn passing_from(&self, age_ns: u64) -> HealthPlan {
        let passes_ns = match self.last_of_start_ns {
            Some(last_ns) if age_ns <= last_ns => {
                next_probe_ns(self.first_ns, self.start_step_ns, age_ns)
            }
            _ => next_probe_ns(self.first_counted_ns, self.step_ns, age_ns),
        };
        if passes_ns > self.last_retry_ns(self.first_counted_ns) {
            return self.never_passing();
        }

        HealthPlan {
            healthy_ns: Some(self.end_ns(passes_ns)),
            unhealthy_ns: None,
        }
    }

    /// The plan for probes that pass before an age, and fail from then on.
    fn failing_from(&self, age_ns: u64) -> HealthPlan {
        if age_ns <= self.first_ns {
            return self.never_passing();
        }

        // The first probe passes, which ends the start period.
        let fails_ns = next_probe_ns(self.first_ns, self.step_ns, age_ns);
        HealthPlan {
            healthy_ns: Some(self.end_ns(self.first_ns)),
            unhealthy_ns: Some(self.end_ns(self.last_retry_ns(fails_ns))),
        }
    }

    /// The probe that makes the container unhealthy, if all probes fail from the given one on.
    fn last_retry_ns(&self, first_failure_ns: u64) -> u64 {
        let more_failures = self.retries - 1;
        first_failure_ns.saturating_add(more_failures.saturating_mul(self.step_ns))
    }

    /// The age at which the result of a probe is known.
    fn end_ns(&self, probe_ns: u64) -> u64 {
        probe_ns.saturating_add(self.takes_ns)
    }
}

/// The first probe at or after an age, in a series that starts at `from_ns`.
fn next_probe_ns(from_ns: u64, step_ns: u64, age_ns: u64) -> u64 {
    let steps = age_ns.saturating_sub(from_ns).div_ceil(step_ns);
    from_ns.saturating_add(steps.saturating_mul(step_ns))
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::expect;

    use super::*;

    #[test]
    fn status_changes_follow_the_probes() {
        // Interval, start period, start interval, retries in seconds; behaviour.
        let s = |seconds: u64| Duration(seconds * SECOND);
        let cases = [
            ((0, 0, 0, 0), Health::PassesAfter(s(0))),
            ((0, 0, 0, 0), Health::Never),
            ((1, 0, 0, 3), Health::PassesAfter(s(3))),
            ((1, 0, 0, 3), Health::PassesAfter(s(4))),
            ((1, 20, 0, 3), Health::PassesAfter(s(4))),
            ((10, 20, 1, 3), Health::PassesAfter(s(4))),
            ((10, 20, 1, 3), Health::PassesAfter(s(31))),
            ((10, 20, 1, 3), Health::Never),
            ((10, 0, 0, 2), Health::FailsAfter(s(35))),
            ((10, 0, 0, 2), Health::FailsAfter(s(5))),
            ((10, 20, 1, 2), Health::FailsAfter(s(5))),
        ];
        let mut told = String::new();
        for ((interval, start_period, start_interval, retries), health) in cases {
            let config = HealthConfig {
                interval_ns: interval * SECOND,
                start_period_ns: start_period * SECOND,
                start_interval_ns: start_interval * SECOND,
                retries,
                ..HealthConfig::default()
            };
            let plan = plan(&config, health, 0);
            let show =
                |age: Option<u64>| age.map_or("-".to_owned(), |age| (age / SECOND).to_string());
            let _ = writeln!(
                told,
                "{interval}/{start_period}/{start_interval}/{retries} {health:?}: healthy {}, unhealthy {}",
                show(plan.healthy_ns),
                show(plan.unhealthy_ns)
            );
        }
        expect![[r#"
            0/0/0/0 PassesAfter(Duration(0)): healthy 30, unhealthy -
            0/0/0/0 Never: healthy -, unhealthy 90
            1/0/0/3 PassesAfter(Duration(3000000000)): healthy 3, unhealthy -
            1/0/0/3 PassesAfter(Duration(4000000000)): healthy -, unhealthy 3
            1/20/0/3 PassesAfter(Duration(4000000000)): healthy 5, unhealthy -
            10/20/1/3 PassesAfter(Duration(4000000000)): healthy 4, unhealthy -
            10/20/1/3 PassesAfter(Duration(31000000000)): healthy 40, unhealthy -
            10/20/1/3 Never: healthy -, unhealthy 40
            10/0/0/2 FailsAfter(Duration(35000000000)): healthy 10, unhealthy 50
            10/0/0/2 FailsAfter(Duration(5000000000)): healthy -, unhealthy 20
            10/20/1/2 FailsAfter(Duration(5000000000)): healthy 1, unhealthy 21
        "#]]
        .assert_eq(&told);
    }

    #[test]
    fn a_probe_takes_its_time_and_no_more_than_it_may() {
        let s = |seconds: u64| seconds * SECOND;
        // Interval, start period, start interval, timeout, duration of a probe; behaviour.
        let cases = [
            ((10, 0, 0, 0, 3), Health::PassesAfter(Duration(0))),
            ((10, 0, 0, 3, 3), Health::PassesAfter(Duration(s(11)))),
            ((10, 0, 0, 2, 3), Health::PassesAfter(Duration(0))),
            ((10, 0, 0, 0, 99), Health::PassesAfter(Duration(0))),
            ((10, 20, 4, 0, 1), Health::PassesAfter(Duration(s(5)))),
            ((10, 20, 4, 0, 1), Health::PassesAfter(Duration(s(20)))),
            ((10, 20, 4, 0, 1), Health::Never),
            ((10, 19, 4, 0, 1), Health::Never),
            ((10, 20, 4, 0, 1), Health::FailsAfter(Duration(s(5)))),
        ];
        let mut told = String::new();
        for ((interval, start_period, start_interval, timeout, takes), health) in cases {
            let config = HealthConfig {
                interval_ns: s(interval),
                start_period_ns: s(start_period),
                start_interval_ns: s(start_interval),
                timeout_ns: s(timeout),
                ..HealthConfig::default()
            };
            let plan = plan(&config, health, s(takes));
            let show =
                |age: Option<u64>| age.map_or("-".to_owned(), |age| (age / SECOND).to_string());
            let _ = writeln!(
                told,
                "{interval}/{start_period}/{start_interval}/{timeout} {takes} {health:?}: healthy {}, unhealthy {}",
                show(plan.healthy_ns),
                show(plan.unhealthy_ns)
            );
        }
        expect![[r#"
            10/0/0/0 3 PassesAfter(Duration(0)): healthy 13, unhealthy -
            10/0/0/3 3 PassesAfter(Duration(11000000000)): healthy 26, unhealthy -
            10/0/0/2 3 PassesAfter(Duration(0)): healthy -, unhealthy 36
            10/0/0/0 99 PassesAfter(Duration(0)): healthy -, unhealthy 120
            10/20/4/0 1 PassesAfter(Duration(5000000000)): healthy 10, unhealthy -
            10/20/4/0 1 PassesAfter(Duration(20000000000)): healthy 31, unhealthy -
            10/20/4/0 1 Never: healthy -, unhealthy 53
            10/19/4/0 1 Never: healthy -, unhealthy 42
            10/20/4/0 1 FailsAfter(Duration(5000000000)): healthy 5, unhealthy 38
        "#]]
        .assert_eq(&told);
    }
}
