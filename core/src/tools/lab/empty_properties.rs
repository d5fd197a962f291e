//! Finds the properties that would hold only because their services can run nowhere.

use super::{Lab, OperationKind, Session};
use crate::base::collections::{BTreeMap, FlatSet};
use crate::run::report::verdict::never_placed;
use crate::run::scenario::{Claim, Count, TaskTotals};
use crate::state::model::{Service, ServiceMode};
use crate::state::store::Store;
use crate::tools::check::requirements::requirement::is_lasting;

impl Lab {
    /// Returns the services that leave a property without any task to check, each with a text that
    /// says why. A doubtful service is not listed, and a lab whose [`play`](Self::play) fails has
    /// none. Strategies do not fail for them, since a test may give a service its node later.
    pub fn empty_properties(&self) -> BTreeMap<String, String> {
        let after = |operations: &[_]| match self.play(operations) {
            Ok(session) => empty_properties(&session),
            Err(_) => BTreeMap::new(),
        };

        let mut empty = after(&[]);
        if empty.is_empty() {
            return empty;
        }
        for operation in self.operations().unwrap_or_default() {
            // Several commands together may give a service a node, although none does alone.
            if empty.is_empty() || operation.kind == OperationKind::Run {
                return BTreeMap::new();
            }
            let remaining = after(&[operation]);
            empty.retain(|service, _| remaining.contains_key(service));
        }
        empty
    }
}

fn empty_properties(session: &Session) -> BTreeMap<String, String> {
    let run = session.simulation();
    let store = &run.swarm().kernel.store;
    let expectations = &session.initial_scenario().expectations;

    let mut stranded = stranded_services(session);
    for expectation in expectations.iter().filter(|it| expects_absence(&it.claim)) {
        for service in counted_services(&expectation.claim, store) {
            stranded.remove(service.name());
        }
    }

    let mut empty = BTreeMap::new();
    for expectation in expectations.iter().filter(|it| is_lasting(it)) {
        let services = counted_services(&expectation.claim, store);
        if let Some(first) = services.first()
            && services.iter().all(|it| stranded.contains(it.name()))
        {
            let name = first.name();
            let claim = &expectation.claim;
            let reason = never_placed::reason(run, first);
            let text = format!(
                "`{claim}` would check no task, because {name} {reason}. If that is intended, add \
                 a property about its `pending` tasks"
            );
            empty.insert(name.to_owned(), text);
        }
    }
    empty
}

/// Returns the services that want tasks and have never had one on a node, whatever the ties.
fn stranded_services(session: &Session) -> FlatSet<String> {
    let run = session.simulation();
    let store = &run.swarm().kernel.store;
    // With other ties, the tasks of other services might have left room on an eligible node.
    let has_rivals = store
        .services()
        .any(|it| never_placed::was_placed(run, it.name()));
    let wants_tasks = |name: &str| {
        let service = store.service_by_name(name);
        service.is_some_and(|it| it.spec.mode != ServiceMode::Replicated { replicas: 0 })
    };

    session
        .placement()
        .into_iter()
        .filter(|service| service.eligible_nodes.is_empty() || !has_rivals)
        .map(|service| service.name)
        .filter(|name| wants_tasks(name) && !never_placed::was_placed(run, name))
        .collect()
}

/// Returns the services whose tasks a claim counts.
pub(super) fn counted_services<'s>(claim: &Claim, store: &'s Store) -> Vec<&'s Service> {
    match claim.strict() {
        Claim::Placement(claim) => claim.selected_services(store),
        Claim::Service(claim) if claim.counts_tasks() => {
            let service = store.service_by_name(&claim.service);
            service.into_iter().map(|it| &**it).collect()
        }
        _ => Vec::new(),
    }
}

/// Whether a claim asks for no task at all, or also counts those without a node.
pub(super) fn expects_absence(claim: &Claim) -> bool {
    let is_zero = |count: Option<Count>| count.is_some_and(|it| it.holds(0) && !it.holds(1));
    let in_totals = |totals: &TaskTotals| {
        totals.pending.is_some()
            || totals.desired.is_some()
            || is_zero(totals.running)
            || is_zero(totals.serving)
    };

    match claim.strict() {
        Claim::Service(claim) => in_totals(&claim.totals()),
        Claim::Placement(claim) => {
            claim.total.as_deref().is_some_and(in_totals)
                || is_zero(claim.serving)
                || is_zero(claim.distinct)
        }
        _ => false,
    }
}
