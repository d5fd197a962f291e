//! Incremental views for the playground: only what has changed since the last one.
//!
//! Each movement of the time slider updates the page. Even in a swarm of a thousand nodes, few
//! nodes change each time, so only those are sent.

use serde::Serialize;

use super::{CutView, NodeView, NodeViewInputs, View};
use crate::base::ids::NodeId;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::run::view;
use crate::state::model::Version;

/// The changes since the last view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct News {
    /// Whether the view has all nodes. Otherwise it has only the changed ones.
    pub is_whole: bool,
    /// The current state of the swarm.
    pub view: View,
}

/// Remembers the last view of a run, to report only what has changed. Each run needs its own
/// instance.
#[derive(Clone, Debug, Default)]
pub struct IncrementalView {
    nodes: Vec<NodeViewInputs>,
    /// The last view without its nodes. `None` before the first one.
    surroundings: Option<ShownSurroundings>,
    /// The last rows of the tasks, and the version of the store that they were made from.
    tasks: Option<(Version, Vec<u32>)>,
}

/// A view without its nodes, and the state that it was made from.
#[derive(Clone, Debug)]
struct ShownSurroundings {
    key: ViewCacheKey,
    view: View,
}

/// The inputs of a [`View`] other than its nodes. If neither they nor the nodes have changed, the
/// view is not rebuilt.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ViewCacheKey {
    store: Version,
    is_quiet: bool,
    cuts: Vec<CutView>,
    stopped_machines: Vec<String>,
}

impl ViewCacheKey {
    fn new(simulation: &Simulation, scenario: &ParsedScenario) -> Self {
        let context = &simulation.swarm().kernel;
        Self {
            store: context.store.version(),
            is_quiet: simulation.is_quiet(),
            cuts: view::cuts(&context.network),
            stopped_machines: view::stopped_machines(simulation, scenario),
        }
    }
}

impl IncrementalView {
    /// Returns the current view, usually with only the nodes that changed since the last call.
    /// Returns `None` if nothing has changed.
    pub fn look(&mut self, simulation: &Simulation, scenario: &ParsedScenario) -> Option<News> {
        let nodes = view::node_view_inputs(simulation);
        let has_lost_node = self
            .nodes
            .iter()
            .any(|old| find_node(&nodes, old.node.id).is_none());
        // A list of changed nodes cannot say that one is gone.
        let is_whole = self.surroundings.is_none() || has_lost_node;
        let changed_nodes = self.replace_nodes(nodes, is_whole);

        let key = ViewCacheKey::new(simulation, scenario);
        let last = self.surroundings.as_ref();
        if changed_nodes.is_empty() && last.is_some_and(|it| it.key == key) {
            return None;
        }

        // The store also changes in ways that the view does not show. Remember the new key even
        // then, so that the next call need not build the view again.
        let current = view::view_without_nodes(simulation, scenario);
        let looks_the_same = changed_nodes.is_empty() && last.is_some_and(|it| it.view == current);
        self.surroundings = Some(ShownSurroundings {
            key,
            view: current.clone(),
        });
        if looks_the_same {
            return None;
        }

        let view = View {
            nodes: changed_nodes,
            ..current
        };
        Some(News { is_whole, view })
    }

    /// Remembers the nodes, and returns the views of the changed ones, or of all with `is_whole`.
    fn replace_nodes(&mut self, nodes: Vec<NodeViewInputs>, is_whole: bool) -> Vec<NodeView> {
        let views = nodes
            .iter()
            .filter(|&new| is_whole || find_node(&self.nodes, new.node.id) != Some(new))
            .map(NodeViewInputs::view)
            .collect();
        self.nodes = nodes;
        views
    }

    /// The tasks at the current time as rows of numbers (see [`view::task_rows`]). Absent if they
    /// have not changed.
    pub fn look_at_tasks(&mut self, simulation: &Simulation) -> Option<Vec<u32>> {
        let store = &simulation.swarm().kernel.store;
        let version = store.version();
        if self.tasks.as_ref().is_some_and(|(at, _)| *at == version) {
            return None;
        }

        let rows = view::task_rows(store);
        let before = self.tasks.replace((version, rows.clone()));
        before
            .is_none_or(|(_, before)| before != rows)
            .then_some(rows)
    }
}

fn find_node(nodes: &[NodeViewInputs], id: NodeId) -> Option<&NodeViewInputs> {
    let index = nodes.binary_search_by_key(&id, |it| it.node.id);
    index.ok().map(|index| &nodes[index])
}
