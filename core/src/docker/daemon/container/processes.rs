//! Everything that runs in one container: its command, its health check and detached commands.

use crate::base::time::SimTime;
use crate::docker::daemon::runner::{
    Ambience, ContainerScript, ContainerSite, HealthMonitor, Wake,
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

impl ContainerProcesses {
    pub(super) fn new(swarm: &Swarm, site: ContainerSite, ambience: &mut Ambience) -> Self {
        let (of, now) = (site.get(swarm), swarm.kernel.now);
        if let Some(of) = of.filter(|of| of.container.is_older)
            && let Some(words) = script_of(&swarm.kernel.settings, of.spec)
        {
            ambience
                .evidence
                .running
                .insert((of.service_name.to_owned(), words));
        }
        Self {
            main: ContainerScript::main(swarm, site, ambience).map(Box::new),
            monitor: HealthMonitor::new(swarm, site),
            detached: Vec::new(),
            // The container of a task that `docker restart` takes over has logged this moment.
            logged_until: now + u64::from(of.is_some_and(|of| of.container.started_at < Some(now))),
        }
    }

    pub(super) fn detach(&mut self, process: Process) {
        self.detached.push(ContainerScript::detached(process));
    }

    /// Runs what is due. Returns what the first process waits for, and what the others do.
    pub(super) fn run(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        ambience: &mut Ambience,
    ) -> (Wake, Wake) {
        let (mut first, mut others) = (
            self.log_image_output(swarm, site).unwrap_or_default(),
            Wake::default(),
        );
        if site
            .get(swarm)
            .is_none_or(|of| of.container.is_paused_at(swarm.kernel.now))
        {
            return (others, others);
        }
        if let Some(main) = &mut self.main {
            if site.runs(swarm) {
                first = main.run(swarm, site, ambience);
            } else {
                main.finish(swarm, site);
            }
        }
        self.main.take_if(|it| it.is_done());
        if site.runs(swarm) {
            for script in &mut self.detached {
                others = others.or(script.run(swarm, site, ambience));
            }
            self.detached.retain(|it| !it.is_done());
            let is_probed = site.get(swarm).is_some_and(|of| {
                of.standalone.is_some()
                    || swarm.is_up(site.node) && of.container.leaves_at.is_none()
            });
            if let Some(monitor) = self.monitor.as_mut().filter(|_| is_probed) {
                others = others.or(monitor.run(swarm, site, ambience));
            }
        }
        (first, others)
    }

    fn log_image_output(&mut self, swarm: &mut Swarm, site: ContainerSite) -> Option<Wake> {
        let (it, now) = (swarm.standalones().get(site.id)?, swarm.kernel.now);
        let output = it
            .container
            .known_output(&swarm.kernel.settings, &it.task.spec);
        let next = it.container.next_output(output, now);
        for (_, line) in it.container.output_between(
            output,
            std::mem::replace(&mut self.logged_until, now + 1),
            now,
        ) {
            swarm.with_standalone(site.id, |_, it| it.print(now, false, &(line + "\n")));
        }
        Some(Wake::at(next, false))
    }
}
