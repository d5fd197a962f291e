//! A script's `curl` that asks the engine through its socket.

use super::Stage;
use crate::base::time::SimTime;
use crate::docker::call::ParsedCall;
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::NO_NODE;
use crate::docker::http::Response;
use crate::node::mesh::Asker;

impl Stage {
    /// When the `curl` of a script stops waiting for the engine.
    pub(super) fn curl_deadline(&self, process: u32) -> Option<SimTime> {
        let script = self.scripts.get(&process)?;
        match &script.called {
            Some(ParsedCall::SocketCurl(curl)) if self.is_waiting(process) => {
                Some(script.called_at + curl.timeout_ns()?)
            }
            _ => None,
        }
    }

    /// Ends a `curl` that has waited for the engine as long as it may.
    pub(in crate::run::simulation::stage) fn time_out_curl(&mut self, process: u32) {
        if self
            .curl_deadline(process)
            .is_some_and(|at| at <= self.swarm.kernel.now)
        {
            self.hang_up(process);
            let printed = self.finish_curl(process, None).unwrap_or_default();
            self.end_program(process, &printed);
        }
    }

    /// What a script prints for the engine's response, or for the lack of one, if it has called
    /// `curl`.
    pub(in crate::run::simulation::stage) fn finish_curl(
        &mut self,
        process: u32,
        response: Option<&Response>,
    ) -> Option<CommandOutput> {
        let script = self.scripts.get(&process)?;
        let Some(ParsedCall::SocketCurl(curl)) = &script.called else {
            return None;
        };
        let caller = script.shells.last()?;

        let asker = Asker {
            node: self.machines.node(script.machine).unwrap_or(NO_NODE),
            container: caller.container.map(|site| site.id),
        };

        let context = &mut self.swarm.kernel;
        context.client.stand_in(
            &self.machines.setup(script.machine).name,
            caller.process.shell(),
        );
        let elapsed_ns = context.now.since(script.called_at);
        Some(curl.finish(&mut self.swarm, asker, response, elapsed_ns))
    }
}
