//! Compares a claim about placement with where tasks serve.

use super::serving::{ServingCount, ServingRule};
use crate::base::collections::FlatMap;
use crate::run::scenario::{Count, PlacementClaim};
use crate::state::message::{Message, expect as message};
use crate::state::model::{Node, Service};
use crate::swarm::Swarm;

/// The serving tasks of a service, by node or by value of a label.
pub(super) struct TaskSpread<'s> {
    service: &'s Service,
    counts: FlatMap<&'s str, ServingCount>,
    /// The count of the claim, which decides which of the two numbers is shown.
    wanted: Option<Count>,
}

impl<'s> TaskSpread<'s> {
    fn of(
        swarm: &'s Swarm,
        rule: ServingRule,
        name: &str,
        label: Option<&str>,
    ) -> Result<Self, Message> {
        let service = swarm
            .kernel
            .store
            .service_by_name(name)
            .ok_or_else(|| message::no_service(name))?;
        let (store, mut counts) = (&swarm.kernel.store, FlatMap::<_, ServingCount>::new());
        for task in store
            .tasks_of_service(service.id)
            .filter(|it| swarm.is_healthy(it))
        {
            if let Some(group) = task.node_id.and_then(|it| group_of(store.node(it)?, label)) {
                counts.entry(group).or_default().add(swarm, rule, task);
            }
        }
        Ok(Self {
            service,
            counts,
            wanted: None,
        })
    }

    pub(super) fn message(&self) -> Message {
        let counts: Vec<String> = self
            .counts
            .iter()
            .map(|(group, count)| {
                let count = self.wanted.map_or(count.healthy, |it| count.seen_by(it));
                format!("{group}×{count}")
            })
            .collect();
        if counts.is_empty() {
            message::nothing(self.service.name())
        } else {
            message::value(self.service.name(), &counts.join(" "))
        }
    }
}

/// A node without the label is in no group.
fn group_of<'n>(node: &'n Node, label: Option<&str>) -> Option<&'n str> {
    let Some(label) = label else {
        return Some(node.hostname());
    };
    let value = match label.strip_prefix("engine.labels.") {
        Some(key) => node.description.as_ref()?.engine.as_ref()?.labels.get(key),
        None => node
            .spec
            .annotations
            .labels
            .get(label.strip_prefix("node.labels.").unwrap_or(label)),
    };
    value.map(String::as_str)
}

/// Whether the claim holds, and where its services are. The error names what does not exist.
pub(super) fn compare<'s>(
    swarm: &'s Swarm,
    rule: ServingRule,
    claim: &PlacementClaim,
) -> Result<(bool, Vec<TaskSpread<'s>>), Message> {
    let label = claim.label.as_deref();
    if let Some(name) = label
        && swarm
            .kernel
            .store
            .nodes()
            .all(|node| group_of(node, label).is_none())
    {
        return Err(message::no_label(name));
    }
    let mut own = TaskSpread::of(swarm, rule, &claim.service, label)?;
    own.wanted = claim.serving.or(claim.distinct);
    let places = ServingCount {
        available: own.counts.values().filter(|it| it.available > 0).count() as u64,
        healthy: own.counts.len() as u64,
    };
    let mut holds = claim.distinct.is_none_or(|it| places.meets(it));
    let mut spreads = Vec::new();
    for (name, is_together) in [(&claim.together_with, true), (&claim.apart_from, false)] {
        if let Some(name) = name {
            let other = TaskSpread::of(swarm, rule, name, label)?;
            holds &= own
                .counts
                .keys()
                .all(|group| other.counts.contains_key(group) == is_together);
            spreads.push(other);
        }
    }
    if let Some(wanted) = claim.serving {
        if !wanted.holds(0) {
            for group in swarm
                .eligible_nodes(own.service)
                .filter_map(|node| group_of(node, label))
            {
                own.counts.entry(group).or_default();
            }
            holds &= !own.counts.is_empty();
        }
        holds &= own.counts.values().all(|count| count.meets(wanted));
    }
    spreads.insert(0, own);
    Ok((holds, spreads))
}
