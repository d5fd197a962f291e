//! Existing networks that a stack file describes differently: docker keeps them unchanged without a
//! warning.

use super::risks::{Risk, RiskKind};
use crate::docker::compose::{self, StackConfig, StackNetwork};
use crate::state::message::risk as message;
use crate::state::model::Network;
use crate::state::store::Store;

/// The networks of a stack whose changes docker ignores.
pub(super) fn kept(before: &Store, stack: &str, config: &StackConfig) -> Vec<Risk> {
    let mut risks = Vec::new();
    for wanted in compose::networks(stack, config).own {
        let name = &wanted.annotations.name;
        let Some(present) = before.networks().find(|network| network.name() == name) else {
            continue;
        };
        let keys = differences(present, &wanted);
        if keys.is_empty() {
            continue;
        }
        let message = message::network_kept(&keys);
        let keys = keys.join(", ");
        risks.push(Risk::new(RiskKind::NetworkKept, name, keys, message));
    }
    risks
}

/// The keys of the file that differ.
fn differences(present: &Network, wanted: &StackNetwork) -> Vec<&'static str> {
    let spec = &present.spec;
    let subnets: Vec<&String> = spec.ipam.iter().map(|range| &range.subnet).collect();
    // Without a subnet in the file, the swarm has chosen one.
    let is_elsewhere =
        !wanted.subnets.is_empty() && subnets != wanted.subnets.iter().collect::<Vec<_>>();
    let all = [
        ("driver", spec.driver_name != wanted.driver),
        ("driver_opts", spec.driver_options != wanted.driver_opts),
        ("internal", spec.internal != wanted.internal),
        ("attachable", spec.attachable != wanted.attachable),
        ("ipam", is_elsewhere),
        (
            "labels",
            spec.annotations.labels != wanted.annotations.labels,
        ),
    ];
    let other = all.into_iter().filter(|(_, is_other)| *is_other);
    other.map(|(key, _)| key).collect()
}
