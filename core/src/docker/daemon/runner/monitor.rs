//! Runs the probes of a health check (moby `daemon/health.go`).

use super::wake::{ReadSet, SteadyLoop};
use super::{Ambience, CommandOfService, ContainerSite, Runner, RunnerStep, Unknown, Wake};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::container_shell;
use crate::node::agent::{HealthState, health_command, health_config};
use crate::shell::Process;
use crate::state::context::GapKind;
use crate::state::model::HealthConfig;
use crate::swarm::Swarm;

/// When a container that ran before the simulation began is first probed: once all nodes know its
/// name.
const ADOPTED_NS: u64 = SECOND;

/// The health check of a running container.
#[derive(Clone, Debug)]
pub(in crate::docker::daemon) struct HealthMonitor {
    check: CommandOfService,
    config: HealthConfig,
    probe: Option<Box<Probe>>,
    next_at: SimTime,
    failing_streak: u64,
    /// Set if the last probe has confirmed the status, so that the next ones can be skipped.
    steady: Option<SteadyLoop>,
    /// When the container's process is warm, as far as was known at the last probe.
    warm_at: Option<SimTime>,
    /// Whether the next probe is known to pass in reality: it is the first one of a container that
    /// ran before the simulation began.
    is_adopted: bool,
    /// Whether a probe has passed with the files that are simulated, so that those decide from then
    /// on.
    has_own_files: bool,
}

#[derive(Clone, Debug)]
struct Probe {
    runner: Runner,
    began_at: SimTime,
    sleeps_until: SimTime,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum HealthProbeStatus {
    Passed,
    Failed,
    /// The probe goes on at this time.
    PausedUntil(SimTime),
}

impl HealthMonitor {
    /// None unless the health of the container has to be probed.
    pub(in crate::docker::daemon) fn new(swarm: &Swarm, site: ContainerSite) -> Option<Self> {
        let view = site.get(swarm).filter(|view| view.container.is_probed)?;
        let config = health_config(view.spec.container.healthcheck.as_ref()?);
        let first_delay_ns = if view.container.is_older {
            ADOPTED_NS
        } else if config.start_period_ns == 0 {
            config.interval_ns
        } else {
            config.start_interval_ns
        };

        Some(Self {
            check: CommandOfService {
                service: view.service_name.to_owned(),
                words: health_command(view.spec)?,
            },
            config,
            probe: None,
            next_at: view.container.started_at? + first_delay_ns,
            failing_streak: 0,
            steady: None,
            warm_at: None,
            has_own_files: false,
            is_adopted: view.container.is_older,
        })
    }

    /// Starts or continues the probes that are due, and records their results. Returns when the
    /// monitor has to run again.
    pub(in crate::docker::daemon) fn run(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        ambience: &mut Ambience,
    ) -> Wake {
        let now = swarm.kernel.now;
        loop {
            let mut probe = if let Some(probe) = self.probe.take() {
                probe
            } else {
                let wake = self.next_probe(swarm, site, ambience);
                if wake.at.is_none_or(|at| at > now) {
                    return wake;
                }
                Box::new(Probe::start(swarm, site, self.check.words.clone()))
            };

            let status = if ambience.evidence.passing.contains(&self.check) {
                assume_pass_if_warm(swarm, site, "it passes in the snapshot")
            } else {
                probe.run(swarm, site, &mut self.has_own_files)
            };
            let deadline = probe.began_at + self.config.timeout_ns;
            if let HealthProbeStatus::PausedUntil(at) = status
                && now < deadline
            {
                self.probe = Some(probe);
                return Wake::awaited(Some(at.min(deadline)));
            }

            // A probe that is still paused has timed out.
            let passes = status == HealthProbeStatus::Passed;
            if !passes && self.is_adopted {
                // The imported container is healthy in reality, so the failure is due to the
                // simulation. The probe is repeated, and assumed to pass from now on.
                ambience.evidence.passing.insert(self.check.clone());
            } else {
                self.record(swarm, site, &probe, passes);
            }
        }
    }

    /// When the next probe has to run. While the status is steady, that is only after a change.
    fn next_probe(&mut self, swarm: &Swarm, site: ContainerSite, ambience: &Ambience) -> Wake {
        if let Some(steady) = &mut self.steady {
            let wake = steady.next_round(swarm, site, ambience, &mut self.next_at);
            if self.warm_at == site.warm_at(swarm) {
                return wake;
            }
        }
        Wake::at(Some(self.next_at), !self.is_adopted)
    }

    /// Counts the result of a probe, schedules the next, and updates the health of the container.
    fn record(&mut self, swarm: &mut Swarm, site: ContainerSite, probe: &Probe, passes: bool) {
        let now = swarm.kernel.now;
        let config = &self.config;
        let container = site.get(swarm).map(|view| view.container);
        let old_health = container.and_then(|it| it.health_at(now));
        let started_at = container.and_then(|it| it.started_at).unwrap_or_default();
        let is_in_start_period = |at: SimTime| {
            old_health == Some(HealthState::Starting)
                && at.since(started_at) < config.start_period_ns
        };

        if passes {
            self.failing_streak = 0;
        } else if !is_in_start_period(probe.began_at) {
            self.failing_streak += 1;
        }

        let interval_ns = if !passes && is_in_start_period(now) {
            config.start_interval_ns
        } else {
            config.interval_ns
        };
        self.next_at = now + interval_ns;
        self.steady = None;
        self.warm_at = site.warm_at(swarm);
        self.is_adopted = false;

        let new_health = if passes {
            HealthState::Healthy
        } else if self.failing_streak >= config.retries {
            HealthState::Unhealthy
        } else {
            // Too few probes have failed to change the health, so the next one has to run.
            return;
        };
        if old_health != Some(new_health) {
            site.change(swarm, |container| container.set_health(passes, now));
        }
        // Further probes can be skipped until something that this one has read changes.
        self.steady = Some(self.steady_after(swarm, site, probe));
    }

    /// What has to change before a probe can have another result than this one.
    fn steady_after(&self, swarm: &Swarm, site: ContainerSite, probe: &Probe) -> SteadyLoop {
        let is_warming = self.warm_at.is_some_and(|at| probe.began_at < at);
        let has_written = swarm.kernel.container_news.written.contains(&site.id);
        let has_effects = is_warming || has_written;
        let reads = ReadSet::new(swarm, site, probe.runner.usage, probe.began_at, has_effects);
        SteadyLoop {
            reads: reads.fresh(),
            period_ns: self.next_at.since(probe.began_at),
        }
    }
}

impl Probe {
    fn start(swarm: &Swarm, site: ContainerSite, words: Vec<String>) -> Self {
        let process = Process::of_words(words, container_shell(swarm, site.id));
        Self {
            runner: Runner {
                is_probe: true,
                ..Runner::new(process)
            },
            began_at: swarm.kernel.now,
            sleeps_until: swarm.kernel.now,
        }
    }

    /// Runs until the probe has a result or has to wait. Keeps [`HealthMonitor::has_own_files`] up
    /// to date.
    fn run(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        has_own_files: &mut bool,
    ) -> HealthProbeStatus {
        while self.sleeps_until <= swarm.kernel.now {
            match self.runner.run(swarm, site) {
                RunnerStep::Ended(code) => {
                    *has_own_files |= code == 0;
                    return self.judge_exit(swarm, site, code, *has_own_files);
                }
                RunnerStep::Sleeps(until) => self.sleeps_until = until.unwrap_or(SimTime::MAX),
                RunnerStep::Waits(wake) => {
                    return HealthProbeStatus::PausedUntil(wake.at.unwrap_or(SimTime::MAX));
                }
                RunnerStep::NeedsInput => self.sleeps_until = SimTime::MAX,
                RunnerStep::NeedsUnknown(unknown) => {
                    if let Some(status) = self.handle_unknown(swarm, site, unknown) {
                        return status;
                    }
                }
            }
        }
        HealthProbeStatus::PausedUntil(self.sleeps_until)
    }

    /// The result of a probe that has exited. Notes a gap for a file that it has missed.
    fn judge_exit(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        code: u8,
        has_own_files: bool,
    ) -> HealthProbeStatus {
        // Until a probe has passed, a failure may be due to a file that the real image has.
        if !has_own_files && let Some(name) = self.runner.assumed_absent.take() {
            return assume_pass_if_warm(swarm, site, &name);
        }

        self.runner.note_assumed_absent(swarm, site);
        if code == 0 {
            HealthProbeStatus::Passed
        } else {
            HealthProbeStatus::Failed
        }
    }

    /// Notes a gap where the probe needs an assumption. Returns the assumed result of the whole
    /// probe, or `None` if its process goes on.
    fn handle_unknown(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        unknown: Unknown,
    ) -> Option<HealthProbeStatus> {
        match unknown {
            // A `ping` without a count runs into the timeout of the probe.
            Unknown::Internet {
                is_endless: true, ..
            } => {
                self.sleeps_until = SimTime::MAX;
                None
            }
            // The limit has ended the process, whose exit code then decides.
            Unknown::Limit(why) => {
                site.note(swarm, GapKind::Limit, why);
                None
            }
            Unknown::Content { name, .. } if is_ordinary_file(&name) => {
                self.runner.continue_without(swarm, site, name);
                None
            }
            Unknown::Content { name: what, .. } | Unknown::Syntax(what) => {
                Some(assume_pass_if_warm(swarm, site, &what))
            }
            Unknown::Answer(image) => {
                let what = format!("the answer of {image}");
                Some(assume_pass_if_warm(swarm, site, &what))
            }
            Unknown::Program(what)
            | Unknown::Tool(what)
            | Unknown::Feature(what)
            | Unknown::Internet { host: what, .. } => {
                self.assume_command_result(swarm, site, &what)
            }
        }
    }

    /// Gives a command that is not simulated an assumed exit code, so that the rest of the check
    /// still counts. If the check reads its output, returns the assumption as the probe's result.
    fn assume_command_result(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        what: &str,
    ) -> Option<HealthProbeStatus> {
        let status = assume_pass_if_warm(swarm, site, what);
        if self.runner.process.captures_output() {
            return Some(status);
        }

        let exit_code = match status {
            HealthProbeStatus::Passed => 0,
            HealthProbeStatus::Failed | HealthProbeStatus::PausedUntil(_) => 1,
        };
        self.runner.call_output = Some(CommandOutput::default().with_exit_code(exit_code));
        None
    }
}

/// Whether missing content is neither a variable, such as `$PORT`, nor a file of the kernel.
fn is_ordinary_file(name: &str) -> bool {
    !name.starts_with('$') && !name.starts_with("/proc/")
}

/// Notes a gap for something unknown, which is taken to pass once the image is warm.
fn assume_pass_if_warm(swarm: &mut Swarm, site: ContainerSite, what: &str) -> HealthProbeStatus {
    site.note(swarm, GapKind::HealthCheck, what);
    match site.warm_at(swarm) {
        Some(warm_at) if warm_at <= swarm.kernel.now => HealthProbeStatus::Passed,
        _ => HealthProbeStatus::Failed,
    }
}
