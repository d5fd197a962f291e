//! Stops the generated clients of a check that a failure cannot affect, to save the time of
//! simulating their requests.
//!
//! Clients that share a service also share its load balancing and queues. They are therefore only
//! stopped together, and the remaining clients get exactly the answers that they would get
//! otherwise.

use crate::base::collections::FlatSet;
use crate::base::ids::ServiceId;
use crate::run::scenario::updated_services;
use crate::run::simulation::Simulation;
use crate::state::model::{NodeRole, PublishMode, TaskName};
use crate::state::store::{Stamp, Store};
use crate::swarm::{Entrance, Swarm};
use crate::tools::advice::rehearse::matches_name_or_label;
use crate::tools::check::requirements::fault::{Case, Mishap, Target};

/// The clients that a check has generated, grouped so that no two groups share a service or a port.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClientGroups {
    groups: Vec<ClientGroup>,
}

#[derive(Clone, Debug)]
struct ClientGroup {
    /// The indexes of the group's clients in the scenario.
    clients: Vec<usize>,
    /// The names of the services that the group's requests reach.
    services: FlatSet<String>,
    ports: FlatSet<u32>,
    /// Whether a client uses the routing mesh, so that any node may receive its requests.
    uses_mesh: bool,
}

/// The services of the stopped clients, each with a stamp that reveals later changes to its tasks.
#[derive(Debug, Default)]
pub(crate) struct StoppedClients(Vec<(ServiceId, Stamp)>);

impl ClientGroups {
    /// Adds the client with this index, and merges the groups that share a service or a port with
    /// it. `swarm` must be idle.
    pub(crate) fn add(&mut self, client: usize, entrance: &Entrance, swarm: &Swarm) {
        let port = entrance.port.published_port;
        let behind = swarm.services_behind(entrance);
        let names = behind
            .iter()
            .filter_map(|&id| Some(swarm.kernel.store.service(id)?.name().to_owned()));
        let mut new = ClientGroup {
            clients: vec![client],
            ports: [port].into_iter().collect(),
            services: names.collect(),
            uses_mesh: entrance.port.publish_mode == PublishMode::Ingress,
        };

        for old in std::mem::take(&mut self.groups) {
            if !new.services.is_disjoint(&old.services) || old.ports.contains(&port) {
                new.ports.extend(old.ports);
                new.clients.extend(old.clients);
                new.services.extend(old.services);
                new.uses_mesh |= old.uses_mesh;
            } else {
                self.groups.push(old);
            }
        }
        self.groups.push(new);
    }

    /// Stops the clients that the failures of a case do not affect. `run` must be just before the
    /// first failure. Stops none if the swarm is still busy or a manager fails, since any service
    /// may then be affected.
    pub(crate) fn stop_unaffected(&self, run: &mut Simulation, case: &Case) -> StoppedClients {
        if self.groups.is_empty() || case.faults.is_empty() || !run.is_settled() {
            return StoppedClients::default();
        }
        let store = &run.swarm().kernel.store;
        let Some(affected) = affected_services(store, case) else {
            return StoppedClients::default();
        };
        let has_node_failure = case
            .faults
            .iter()
            .any(|fault| matches!(fault.mishap.kind.target(), Target::Node | Target::Zone));

        let mut clients = FlatSet::new();
        let mut stamps = Vec::new();
        for group in &self.groups {
            // Through the mesh, requests can hit a failed node that has none of the group's tasks.
            if group.uses_mesh && has_node_failure {
                continue;
            }
            let ids = group
                .services
                .iter()
                .filter_map(|name| Some(store.service_by_name(name)?.id));
            if !ids.clone().any(|id| affected.contains(&id)) {
                clients.extend(&group.clients);
                stamps.extend(ids.map(|id| (id, store.tasks_stamp(id))));
            }
        }

        run.stop_clients(&clients);
        StoppedClients(stamps)
    }

    /// Stops all generated clients. This speeds up a run in which only the tasks are evaluated.
    pub(crate) fn stop_all(&self, run: &mut Simulation) {
        let clients = self.groups.iter().flat_map(|group| &group.clients);
        run.stop_clients(&clients.copied().collect());
    }
}

impl StoppedClients {
    /// Whether a service that the stopped clients call has changed after all, for example through
    /// its health check. The run then has to be repeated with all clients.
    pub(crate) fn has_missed_change(&self, run: &Simulation) -> bool {
        let store = &run.swarm().kernel.store;
        self.0
            .iter()
            .any(|&(id, stamp)| store.tasks_stamp(id) != stamp)
    }
}

/// Returns the services that have a task which a failure of the case hits. None if a manager fails,
/// since that can affect any service without a change in the store.
fn affected_services(store: &Store, case: &Case) -> Option<FlatSet<ServiceId>> {
    let mut services = FlatSet::new();
    for fault in &case.faults {
        let Mishap { kind, subject } = &fault.mishap;
        if kind.target() == Target::Task {
            let service = store.service_by_name(TaskName::parse(subject).service)?;
            services.insert(service.id);
            continue;
        }
        if kind.target() == Target::Service {
            for name in updated_services(subject) {
                services.insert(store.service_by_name(name)?.id);
            }
            continue;
        }

        for node in store
            .nodes()
            .filter(|node| matches_name_or_label(node, subject))
        {
            if node.role == NodeRole::Manager {
                return None;
            }
            services.extend(store.tasks_of_node(node.id).filter_map(|it| it.service_id));
        }
    }
    Some(services)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::scenario::ParsedScenario;
    use crate::run::simulation::RunOptions;
    use crate::tools::check::failures::check::{Check, Search};
    use crate::tools::check::failures::player::CheckPlayer;
    use crate::tools::check::rounds::recipe::RecipeDraw;

    /// `a` calls `db`, `b` only asks it in its health check, and `c` needs nothing.
    const CLUSTER: &str = "\
cluster: {managers: [{availability: drain}], workers: 4}
calls: {a: [db]}
steps:
- run: |
    docker network create -d overlay net
    create='docker service create -d --network net --constraint node.hostname==worker'
    ${create}4 --name db nginx
    ${create}1 --name a -p mode=host,published=81,target=80 nginx
    ${create}2 --name b -p mode=host,published=82,target=80 --health-cmd 'curl -f -m 1 db' --health-interval 5s nginx
    ${create}3 --name c -p mode=host,published=83,target=80 nginx
";

    #[test]
    fn resting_clients_change_no_result() {
        let (scenario, _) = ParsedScenario::parse(CLUSTER).expect("a scenario");
        let search = Search {
            moment_count_max: 1,
            run_count_max: 30,
            ..Search::default()
        };
        let check = Check::prepare(&scenario, &RunOptions::default(), &search).expect("a check");
        let mut busy = check.clone();
        busy.clients = ClientGroups::default();
        let (mut rested, mut missed) = (0, 0);
        for case in check.cases() {
            let mut player = CheckPlayer::default();
            assert_eq!(
                player.observe(&check, case),
                player.observe(&busy, case),
                "{case:?}"
            );
            let mut run = player
                .before(&check, RecipeDraw::Own, case.seed, case.first_at())
                .fork();
            let resting = check.clients.stop_unaffected(&mut run, case);
            check.finish(&mut run, case);
            rested += usize::from(!resting.0.is_empty());
            missed += usize::from(resting.has_missed_change(&run));
        }
        assert!(missed > 0 && rested > missed, "{rested} and {missed}");

        // The table plays some runs again without any client.
        let [table, table_with_clients] = [check, busy].map(|check| {
            let results = check.play_all();
            serde_json::json!(check.findings_without_odds(results, 0).table).to_string()
        });
        assert_eq!(table, table_with_clients);
        assert!(table.contains("down-until-repair"), "{table}");
    }
}
