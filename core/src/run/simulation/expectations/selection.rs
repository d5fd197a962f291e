//! Finds the services and nodes that a claim selects at a moment.

use std::sync::Arc;

use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::run::scenario::{Claim, PlacementClaim, SelectorTerm, node_label};
use crate::state::message::{Message, expect as message};
use crate::state::model::{Node, Service, Task};
use crate::state::store::Store;

/// Whether a claim has a selector, and a part of it matches nothing.
pub(super) fn is_void(store: &Store, claim: &Claim) -> bool {
    let Claim::Placement(claim) = claim.strict() else {
        return false;
    };
    (claim.services.is_some() || claim.nodes.is_some()) && ClaimSubjects::of(store, claim).is_err()
}

/// The subjects of a claim.
pub(super) struct ClaimSubjects<'s> {
    store: &'s Store,
    pub(super) services: Vec<&'s Service>,
    /// None if the claim is not limited to some nodes.
    nodes: Option<FlatMap<NodeId, &'s Node>>,
}

impl<'s> ClaimSubjects<'s> {
    /// The error names the first term or label that matches nothing.
    pub(super) fn of(store: &'s Store, claim: &PlacementClaim) -> Result<Self, Message> {
        if let Some(label) = &claim.label
            && store.nodes().all(|it| node_label(it, label).is_none())
        {
            return Err(message::no_label(label));
        }
        let services = claim.selected_services(store);
        match claim
            .service_terms()
            .find(|term| !services.iter().any(|it| term.matches_service(it)))
        {
            Some(SelectorTerm::Name(name)) => return Err(message::no_service(name)),
            Some(term) => return Err(message::no_service_matches(&term.to_string())),
            None => {}
        }
        let mut nodes = FlatMap::new();
        for term in claim.node_terms() {
            let mut found = store.nodes().filter(|it| term.matches_node(it)).peekable();
            match (found.peek(), term) {
                (None, SelectorTerm::Name(name)) => return Err(message::no_node(name)),
                (None, _) => return Err(message::no_node_matches(&term.to_string())),
                _ => nodes.extend(found.map(|it| (it.id, &**it))),
            }
        }
        Ok(Self {
            store,
            services,
            nodes: claim.nodes.is_some().then_some(nodes),
        })
    }

    /// Returns the selected nodes, oldest first.
    pub(super) fn nodes(&self) -> impl Iterator<Item = &'s Node> {
        self.nodes.iter().flat_map(FlatMap::values).copied()
    }

    pub(super) fn covers(&self, node: Option<NodeId>) -> bool {
        (self.nodes.as_ref()).is_none_or(|nodes| node.is_some_and(|it| nodes.contains_key(&it)))
    }

    /// Returns the tasks of the selected services on the selected nodes.
    pub(super) fn tasks(&self) -> impl Iterator<Item = &'s Arc<Task>> {
        let services = self.services.iter();
        let tasks = services.flat_map(|it| self.store.tasks_of_service(it.id));
        tasks.filter(|it| self.covers(it.node_id))
    }
}
