//! Failure domains: the nodes that have a label in common, and so may fail together.

use crate::base::collections::{FlatMap, FlatSet, Outlined};
use crate::run::scenario::NodeTerm;
use crate::run::scenario::{Claim, ParsedScenario, is_zone_name};
use crate::state::model::{Labels, Node, NodeState};
use crate::swarm::Swarm;

/// The nodes with one value of a label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FailureDomain {
    /// The label with its value, such as `zone=a`.
    pub(crate) label: String,
    /// The key of the label, such as `zone`.
    pub(crate) key: String,
    /// The hostnames of the nodes.
    pub(crate) nodes: Vec<String>,
    /// Whether the domain has several nodes, but not all. Otherwise its loss equals that of one
    /// node or of the whole cluster.
    pub(crate) is_part: bool,
}

impl FailureDomain {
    /// Returns the failure domains of a swarm's live nodes, sorted by label.
    pub(crate) fn of(swarm: &Swarm) -> Vec<Self> {
        Self::among(live_nodes(swarm).map(|it| (it.hostname(), &it.spec.annotations.labels)))
    }

    /// Returns the failure domains of the given hostnames and labels, sorted by label.
    pub(crate) fn among<'n>(nodes: impl Iterator<Item = (&'n str, &'n Labels)>) -> Vec<Self> {
        let mut by_label = FlatMap::<String, Self>::new();
        let mut node_count = 0;
        for (name, labels) in nodes {
            node_count += 1;
            for (key, value) in labels {
                let label = format!("{key}={value}");
                let domain = by_label.entry(label.clone()).or_insert_with(|| Self {
                    label,
                    key: key.clone(),
                    nodes: Vec::new(),
                    is_part: false,
                });
                domain.nodes.push(name.to_owned());
            }
        }

        let domains = by_label.into_values().map(|domain| Self {
            is_part: (2..node_count).contains(&domain.nodes.len()),
            ..domain
        });
        domains.collect()
    }
}

/// The nodes that are ready and up.
pub(crate) fn live_nodes(swarm: &Swarm) -> impl Iterator<Item = &Node> {
    let nodes = swarm.kernel.store.nodes().map(|it| &**it);
    Outlined(nodes.filter(|it| it.status.state == NodeState::Ready && swarm.is_up(it.id)))
}

/// Returns the live nodes that `subject` names, as in an event.
pub(crate) fn nodes_named<'s>(
    swarm: &'s Swarm,
    subject: &'s str,
) -> impl Iterator<Item = &'s Node> {
    let selected = NodeTerm::select(subject, swarm);
    live_nodes(swarm).filter(move |node| selected.contains(&node.id))
}

/// Returns whether a node matches `subject`, which is a hostname or a label such as `zone=a`.
pub(crate) fn matches_name_or_label(node: &Node, subject: &str) -> bool {
    let labels = &node.spec.annotations.labels;
    match subject.split_once('=') {
        Some((key, value)) => labels.get(key).is_some_and(|it| it == value),
        None => node.hostname() == subject,
    }
}

/// Returns whether a label key divides the nodes into zones. It does if it is named like a zone, if
/// a service spreads its tasks over it, or if an expectation counts tasks by it.
pub(crate) fn is_zone_key(swarm: &Swarm, scenario: &ParsedScenario, key: &str) -> bool {
    let services = swarm.kernel.store.services();
    let spread_labels = services.flat_map(|it| &it.spec.task.placement.preferences);
    let claims = scenario.expectations.iter().map(|it| it.claim.strict());
    let counted_labels = claims.filter_map(|claim| match claim {
        Claim::Placement(claim) => claim.label.as_ref(),
        _ => None,
    });

    let is_used = |label: &String| label.strip_prefix("node.labels.").unwrap_or(label) == key;
    is_zone_name(key) || spread_labels.chain(counted_labels).any(is_used)
}

/// Returns the label keys that name zones and have several values, so that tasks can be spread over
/// them.
pub(crate) fn zone_keys(swarm: &Swarm, scenario: &ParsedScenario) -> FlatSet<String> {
    let mut seen = FlatSet::new();
    let keys = FailureDomain::of(swarm).into_iter().map(|it| it.key);
    let repeated: FlatSet<String> = keys.filter(|key| !seen.insert(key.clone())).collect();

    repeated
        .into_iter()
        .filter(|key| is_zone_key(swarm, scenario, key))
        .collect()
}
