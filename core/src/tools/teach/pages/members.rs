//! Which machines of a running page are managers, workers, or outside of the swarm.

use crate::run::console::Console;
use crate::shell::Call;
use crate::state::model::{Node, NodeRole};

/// Returns the swarm's node object for a machine, if there is one.
pub(super) fn node<'c>(console: &'c Console, machine: &str) -> Option<&'c Node> {
    let simulation = console.simulation();
    let id = simulation.node_of(machine)?;
    Some(simulation.swarm().kernel.store.node(id)?)
}

/// Returns the role of a machine, or `None` if it is outside of the swarm.
pub(super) fn role(console: &Console, machine: &str) -> Option<NodeRole> {
    node(console, machine).map(|it| it.role)
}

pub(super) fn is_manager(console: &Console, machine: &str) -> bool {
    role(console, machine) == Some(NodeRole::Manager)
}

/// Returns the machines whose engine runs and whose role is `wanted`, in the order of the scenario.
/// `None` selects the machines outside of the swarm.
pub(super) fn with_role(
    console: &Console,
    wanted: Option<NodeRole>,
) -> impl DoubleEndedIterator<Item = &str> {
    let names = console.source().nodes.iter().map(|it| it.name.as_str());
    names.filter(move |it| role(console, it) == wanted && console.simulation().has_engine(it))
}

/// The first manager that is up.
pub(super) fn manager(console: &Console) -> Option<&str> {
    with_role(console, Some(NodeRole::Manager)).next()
}

/// Returns the machine whose engine answers `docker` at `machine`, where `DOCKER_HOST` or
/// `DOCKER_CONTEXT` may name another. Returns `None` if that engine cannot be reached.
pub(super) fn engine<'c>(console: &'c Console, machine: &str) -> Option<&'c str> {
    let call = Call {
        program: None,
        words: vec!["docker".to_owned()],
        input: None,
        shell: console.shell_at(machine),
    };
    console.simulation().engine_for(machine, &call)
}
