//! Applies a patch as its owner does: the old files run, the patch's commands are typed, and the
//! new files are deployed over them.

use super::deploy::{LintSwarm, LoneStack, run_line, settle};
use crate::base::collections::FlatSet;
use crate::base::ids::NodeId;
use crate::state::context::SharedPaths;
use crate::state::model::Service;
use crate::state::store::Store;
use crate::swarm::local_data::has_local_data;

/// Whether docker takes the patched files over the running stack, and no service is harmed.
pub(super) fn is_harmless(running: &LintSwarm, commands: &[&str], patched: &LoneStack) -> bool {
    let cluster = &running.cluster;
    let mut simulation = running.simulation.with_files(patched.project.files.iter());

    // A command finds no node for a service that does not run. The patch tells the owner to write
    // one, and such a service has nothing to lose.
    for command in commands {
        run_line(&mut simulation, cluster, command);
    }
    if run_line(&mut simulation, cluster, &patched.deploy_line(cluster)).is_some() {
        return false;
    }
    settle(&mut simulation);

    let before = &running.simulation.swarm().kernel.store;
    let after = &simulation.swarm().kernel.store;
    let shared = &simulation.swarm().kernel.shared_paths;
    !simulation.is_over_budget()
        && !before
            .services()
            .any(|it| is_harmed(it, before, after, shared))
}

/// Whether a service that had nodes now waits for one, or a new placement has left its data behind.
fn is_harmed(old: &Service, before: &Store, after: &Store, shared: &SharedPaths) -> bool {
    let old_nodes = nodes_of(old, before);
    if old_nodes.is_empty() {
        return false;
    }
    if waiting_count(old, after) > waiting_count(old, before) {
        return true;
    }

    let has_new_placement = after
        .service(old.id)
        .is_some_and(|new| new.spec.task.placement != old.spec.task.placement);
    let has_moved = nodes_of(old, after)
        .iter()
        .any(|it| !old_nodes.contains(it));
    has_new_placement && has_moved && has_local_data(&old.spec.task, shared)
}

fn nodes_of(service: &Service, store: &Store) -> FlatSet<NodeId> {
    let tasks = store.tasks_of_service(service.id);
    tasks
        .filter(|it| it.is_wanted())
        .filter_map(|it| it.node_id)
        .collect()
}

fn waiting_count(service: &Service, store: &Store) -> usize {
    let tasks = store.tasks_of_service(service.id);
    tasks
        .filter(|it| it.is_wanted() && it.node_id.is_none())
        .count()
}
