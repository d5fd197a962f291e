//! Everything that runs in one container: its command, its health check and detached commands.

use crate::base::time::SimTime;
use crate::docker::daemon::runner::{
    Ambience, CommandOfService, ContainerScript, ContainerSite, HealthMonitor, Wake,
};
use crate::node::agent::script_of;
use crate::shell::Process;
use crate::swarm::Swarm;

/// The processes of a running container.
#[derive(Clone, Debug)]
pub(super) struct ContainerProcesses {
    main: Option<Box<ContainerScript>>,
    monitor: Option<HealthMonitor>,
    detached: Vec<ContainerScript>,
    /// For a standalone container: the output of its image before this time is in its log.
    logged_until: SimTime,
}

/// What the processes of a container wait for.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ProcessWakes {
    /// The first process, with which the container ends.
    pub(super) main: Wake,
    /// The detached commands and the health check.
    pub(super) others: Wake,
}

impl ContainerProcesses {
    pub(super) fn new(swarm: &Swarm, site: ContainerSite, ambience: &mut Ambience) -> Self {
        let now = swarm.kernel.now;
        let view = site.get(swarm);
        // A container from before the simulation proves that its command keeps running.
        if let Some(view) = view
            && view.container.is_older
            && let Some(words) = script_of(&swarm.kernel.settings, view.spec)
        {
            let service = view.service_name.to_owned();
            ambience
                .evidence
                .running
                .insert(CommandOfService { service, words });
        }

        // The container of a task that `docker restart` takes over has logged this moment.
        let has_logged_now = view.is_some_and(|view| view.container.started_at < Some(now));
        Self {
            main: ContainerScript::main(swarm, site, ambience).map(Box::new),
            monitor: HealthMonitor::new(swarm, site),
            detached: Vec::new(),
            logged_until: if has_logged_now { now + 1 } else { now },
        }
    }

    pub(super) fn detach(&mut self, process: Process) {
        self.detached.push(ContainerScript::detached(process));
    }

    /// Runs the main command, the detached commands and the health check up to the current time.
    /// Returns when they have to run again. A paused container waits for nothing.
    pub(super) fn run(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        ambience: &mut Ambience,
    ) -> ProcessWakes {
        let next_image_output = self.log_image_output(swarm, site);
        let view = site.get(swarm);
        if view.is_none_or(|view| view.container.is_paused_at(swarm.kernel.now)) {
            return ProcessWakes::default();
        }

        let main = match &mut self.main {
            Some(script) if site.runs(swarm) => script.run(swarm, site, ambience),
            // The container was stopped while its script ran.
            Some(script) => {
                script.finish(swarm, site);
                next_image_output
            }
            None => next_image_output,
        };
        self.main.take_if(|script| script.is_done());

        // The main command may just have ended the container.
        let others = if site.runs(swarm) {
            self.run_others(swarm, site, ambience)
        } else {
            Wake::default()
        };
        ProcessWakes { main, others }
    }

    /// Runs the detached commands and the health check. Returns when one has to run again.
    fn run_others(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        ambience: &mut Ambience,
    ) -> Wake {
        let mut wake = Wake::default();
        for script in &mut self.detached {
            wake = wake.or(script.run(swarm, site, ambience));
        }
        self.detached.retain(|script| !script.is_done());

        if let Some(monitor) = &mut self.monitor
            && is_probed(swarm, site)
        {
            wake = wake.or(monitor.run(swarm, site, ambience));
        }
        wake
    }

    /// Adds what the image of a standalone container has printed to its log. Returns when the next
    /// line is due.
    fn log_image_output(&mut self, swarm: &mut Swarm, site: ContainerSite) -> Wake {
        let Some(standalone) = swarm.standalones().get(site.id) else {
            return Wake::default();
        };
        let now = swarm.kernel.now;
        let container = &standalone.container;
        let output = container.known_output(&swarm.kernel.settings, &standalone.task.spec);
        let next_line_at = container.next_output(output, now);

        for (_, line) in container.output_between(output, self.logged_until, now) {
            swarm.with_standalone(site.id, |_, it| it.print(now, false, &(line + "\n")));
        }
        self.logged_until = now + 1;
        Wake::background(next_line_at)
    }
}

/// Whether the health check of a container runs. That of a task stops while its node is down, and
/// once the task is leaving.
fn is_probed(swarm: &Swarm, site: ContainerSite) -> bool {
    site.get(swarm).is_some_and(|view| {
        view.standalone.is_some() || (swarm.is_up(site.node) && view.container.leaves_at.is_none())
    })
}
