//! Runs the probes of a health check (moby `daemon/health.go`).

use super::wake::{ReadSet, Usage};
use super::{Ambience, ContainerSite, Runner, RunnerStep, Unknown, Wake};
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
    /// The service and the command.
    check: (String, Vec<String>),
    config: HealthConfig,
    probe: Option<Box<Probe>>,
    next_at: SimTime,
    failing_streak: u64,
    /// If the last probe has confirmed the status: what it has read, and the time from one probe to
    /// the next.
    steady: Option<(ReadSet, u64)>,
    /// When the container's process is warm, as far as was known at the last probe.
    warm_at: Option<SimTime>,
    /// Whether the next probe is known to pass in reality.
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

impl HealthMonitor {
    /// None unless the health of the container has to be probed.
    pub(in crate::docker::daemon) fn new(swarm: &Swarm, site: ContainerSite) -> Option<Self> {
        let of = site.get(swarm).filter(|of| of.container.is_probed)?;
        let config = health_config(of.spec.container.healthcheck.as_ref()?);
        let first_ns = match config.start_period_ns {
            _ if of.container.is_older => ADOPTED_NS,
            0 => config.interval_ns,
            _ => config.start_interval_ns,
        };
        Some(Self {
            check: (of.service_name.to_owned(), health_command(of.spec)?),
            config,
            probe: None,
            next_at: of.container.started_at? + first_ns,
            failing_streak: 0,
            steady: None,
            warm_at: None,
            has_own_files: false,
            is_adopted: of.container.is_older,
        })
    }

    /// Runs what is due.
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
                let steady = self.steady.as_mut().map(|(reads, period_ns)| {
                    reads.check(swarm, site, ambience, &mut self.next_at, *period_ns)
                });
                let steady = steady.filter(|_| self.warm_at == site.warm_at(swarm));
                let wake = steady.unwrap_or(Wake::at(Some(self.next_at), !self.is_adopted));
                if wake.at.is_none_or(|at| at > now) {
                    return wake;
                }
                let process =
                    Process::of_words(self.check.1.clone(), container_shell(swarm, site.id));
                Box::new(Probe {
                    runner: Runner {
                        is_probe: true,
                        ..Runner::new(process)
                    },
                    began_at: now,
                    sleeps_until: now,
                })
            };
            let deadline = probe.began_at + self.config.timeout_ns;
            let result = if ambience.evidence.passing.contains(&self.check) {
                Ok(assume(swarm, site, "it passes in the snapshot"))
            } else {
                probe.run(swarm, site, &mut self.has_own_files)
            };
            match result {
                Err(at) if now < deadline => {
                    self.probe = Some(probe);
                    return Wake::at(Some(at.min(deadline)), true);
                }
                Err(_) | Ok(false) if self.is_adopted => {
                    ambience.evidence.passing.insert(self.check.clone());
                }
                result => {
                    self.record(
                        swarm,
                        site,
                        result == Ok(true),
                        probe.began_at,
                        probe.runner.usage,
                    );
                }
            }
        }
    }

    /// Counts the result of a probe, and schedules the next.
    fn record(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        passes: bool,
        began_at: SimTime,
        usage: Usage,
    ) {
        let (now, config) = (swarm.kernel.now, &self.config);
        let container = site.get(swarm).map(|of| of.container);
        let before = container.and_then(|it| it.health_at(now));
        let started_at = container.and_then(|it| it.started_at).unwrap_or_default();
        let is_starting = |at: SimTime| {
            !passes
                && before == Some(HealthState::Starting)
                && at.since(started_at) < config.start_period_ns
        };
        self.failing_streak = if passes {
            0
        } else {
            self.failing_streak + u64::from(!is_starting(began_at))
        };
        self.next_at = now
            + if is_starting(now) {
                config.start_interval_ns
            } else {
                config.interval_ns
            };
        (self.steady, self.warm_at, self.is_adopted) = (None, site.warm_at(swarm), false);
        if !passes && self.failing_streak < config.retries {
            return;
        }
        if before
            != Some(if passes {
                HealthState::Healthy
            } else {
                HealthState::Unhealthy
            })
        {
            site.change(swarm, |container| container.set_health(passes, now));
        }
        let is_warming = self.warm_at.is_some_and(|at| began_at < at);
        let has_written = swarm.kernel.container_news.written.contains(&site.id);
        self.steady = Some((
            ReadSet::new(swarm, site, usage, began_at, is_warming || has_written).fresh(),
            self.next_at.since(began_at),
        ));
    }
}

impl Probe {
    /// Whether it passes, or when it goes on.
    fn run(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        has_own_files: &mut bool,
    ) -> Result<bool, SimTime> {
        while self.sleeps_until <= swarm.kernel.now {
            match self.runner.run(swarm, site) {
                RunnerStep::Ended(code) => {
                    if let Some(name) = self.runner.guess.take_if(|_| code != 0 && !*has_own_files)
                    {
                        return Ok(assume(swarm, site, &name));
                    }
                    *has_own_files |= code == 0;
                    self.runner.trust_guess(swarm, site);
                    return Ok(code == 0);
                }
                RunnerStep::Sleeps(until) => self.sleeps_until = until.unwrap_or(SimTime::MAX),
                RunnerStep::Waits(wake) => return Err(wake.at.unwrap_or(SimTime::MAX)),
                RunnerStep::NeedsInput
                | RunnerStep::Meets(Unknown::Internet {
                    is_endless: true, ..
                }) => self.sleeps_until = SimTime::MAX,
                RunnerStep::Meets(Unknown::Limit(why)) => site.note(swarm, GapKind::Limit, why),
                RunnerStep::Meets(Unknown::Content { name, .. })
                    if name.starts_with("/proc/") || name.starts_with('$') =>
                {
                    return Ok(assume(swarm, site, &name));
                }
                RunnerStep::Meets(Unknown::Content { name, .. }) => {
                    self.runner.miss(swarm, site, name);
                }
                RunnerStep::Meets(Unknown::Answer(image)) => {
                    return Ok(assume(swarm, site, &format!("the answer of {image}")));
                }
                RunnerStep::Meets(Unknown::Syntax(why)) => return Ok(assume(swarm, site, &why)),
                RunnerStep::Meets(
                    Unknown::Program(what)
                    | Unknown::Tool(what)
                    | Unknown::Feature(what)
                    | Unknown::Internet { host: what, .. },
                ) => {
                    let is_warm = assume(swarm, site, &what);
                    // The rest of the check still counts, unless it needs the unknown output.
                    if self.runner.process.captures_output() {
                        return Ok(is_warm);
                    }
                    self.runner.returned =
                        Some(CommandOutput::default().with_exit_code((!is_warm).into()));
                }
            }
        }
        Err(self.sleeps_until)
    }
}

/// The result of something unknown: it passes once the image is warm.
fn assume(swarm: &mut Swarm, site: ContainerSite, what: &str) -> bool {
    site.note(swarm, GapKind::HealthCheck, what);
    site.warm_at(swarm).is_some_and(|at| at <= swarm.kernel.now)
}
