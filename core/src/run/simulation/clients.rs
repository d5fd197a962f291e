//! Changes the clients of a run that is under way, for rehearsals.

use super::stage::Stage;
use super::{History, RunLimit, Simulation};
use crate::base::collections::FlatSet;
use crate::base::time::SimTime;
use crate::node::traffic::ClientSetup;
use crate::state::request_stats::Sums;

impl Simulation {
    /// A copy without a past or an end, in which other clients send requests from now on.
    pub(crate) fn with_clients(&self, clients: &[ClientSetup]) -> Self {
        self.changed_copy(|stage| stage.replace_clients(clients))
    }

    /// Lets other clients send requests from now on. The run must not keep its past.
    pub(crate) fn replace_clients(&mut self, clients: &[ClientSetup]) {
        self.history.amend(|stage| stage.replace_clients(clients));
    }

    /// Lets the clients with these indexes send no further requests. The run must not keep its
    /// past.
    pub(crate) fn stop_clients(&mut self, clients: &FlatSet<usize>) {
        self.history
            .amend(|stage| stage.swarm.traffic.rest(clients));
    }

    /// The totals of each client if it stopped now, and waited for its open requests.
    pub(crate) fn final_sums(&self) -> Vec<Sums> {
        let current = self.client_sums();
        if current.iter().all(|sums| sums.counts.open() == 0) {
            return current;
        }

        let mut copy = self.changed_copy(|stage| stage.swarm.traffic.stop());
        let is_busy = |run: &mut Self| run.swarm().traffic.next_at().is_some();
        copy.run_while(RunLimit::until(SimTime::MAX), is_busy);
        copy.client_sums()
    }

    fn client_sums(&self) -> Vec<Sums> {
        self.swarm().traffic.sums().map(|(_, sums)| sums).collect()
    }

    fn changed_copy(&self, change: impl FnOnce(&mut Stage)) -> Self {
        let mut stage = self.history.world().clone();
        change(&mut stage);
        Self {
            history: History::without_snapshots(stage),
            until: None,
            fixes_ties: self.fixes_ties,
        }
    }
}
