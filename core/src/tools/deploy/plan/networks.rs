//! What docker does to networks without a warning: it keeps existing ones unchanged, lets
//! services share a name, and lets a service leave the network of one that it calls.

use super::belongs;
use super::{Risk, RiskKind};
use crate::base::collections::FlatSet;
use crate::docker::compose::{self, StackConfig, StackNetwork};
use crate::state::context::Context;
use crate::state::message::risk as message;
use crate::state::model::{Network, OVERLAY, Service};
use crate::state::store::Store;
use crate::swarm::named_services::{answers_to, hosts_in_variables, resolve};
use crate::tools::advice::rehearse::share_network;

/// Returns a risk for each existing network that the stack file describes differently. Docker
/// leaves it unchanged.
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

/// Returns the keys of a network in the stack file that differ from the existing network.
fn differences(present: &Network, wanted: &StackNetwork) -> Vec<&'static str> {
    let spec = &present.spec;
    let subnets: Vec<&String> = spec.ipam.iter().map(|range| &range.subnet).collect();
    // Compare subnets only if the file has one. Otherwise the swarm has chosen the existing subnet.
    let has_other_subnets =
        !wanted.subnets.is_empty() && subnets != wanted.subnets.iter().collect::<Vec<_>>();

    let keys = [
        ("driver", spec.driver_name != wanted.driver),
        ("driver_opts", spec.driver_options != wanted.driver_opts),
        ("internal", spec.internal != wanted.internal),
        ("attachable", spec.attachable != wanted.attachable),
        ("ipam", has_other_subnets),
        (
            "labels",
            spec.annotations.labels != wanted.annotations.labels,
        ),
    ];
    keys.into_iter()
        .filter(|(_, differs)| *differs)
        .map(|(key, _)| key)
        .collect()
}

/// Returns a risk for each network alias in the stack that a service outside of the stack also has
/// on the same network (libnetwork, `ResolveName`).
pub(super) fn shared_names(context: &Context, stack: &str) -> Vec<Risk> {
    let services = context.store.services().map(|it| &**it);
    let (in_stack, others): (Vec<&Service>, Vec<&Service>) =
        services.partition(|it| belongs(&it.spec.annotations.labels, stack));

    let mut risks = Vec::new();
    for service in in_stack {
        for attached in &service.spec.task.networks {
            let Some(network) = overlay_network(context, &attached.target) else {
                continue;
            };

            for alias in &attached.aliases {
                let rivals = others
                    .iter()
                    .filter(|other| answers_to(other, &attached.target, alias));
                risks.extend(rivals.map(|rival| {
                    let message = message::name_taken(alias, network.name(), rival.name());
                    Risk::with_full_message(RiskKind::NameTaken, service.name(), message)
                }));
            }
        }
    }
    risks
}

fn overlay_network<'c>(context: &'c Context, id: &str) -> Option<&'c Network> {
    context
        .store
        .networks()
        .map(|network| &**network)
        .find(|network| context.ids.text(network.id) == id && network.spec.driver_name == OVERLAY)
}

/// Returns a risk for each service that names another one, in `depends_on` or in a variable, and
/// that can no longer resolve this name because one of the two has left their network.
pub(super) fn cut_off(
    before: &Context,
    after: &Context,
    stack: &str,
    config: &StackConfig,
) -> Vec<Risk> {
    // Most deployments move no service, and resolving every name takes long in a large cluster.
    let has_moved_service = after.store.services().any(|new| {
        let old = before.store.service(new.id);
        old.is_some_and(|it| it.spec.task.networks != new.spec.task.networks)
    });
    if !has_moved_service {
        return Vec::new();
    }

    let mut risks = Vec::new();
    for caller in after.store.services() {
        let Some(old_caller) = before.store.service(caller.id) else {
            continue;
        };

        let mut lost_services = FlatSet::new();
        for name in named_hosts(caller, stack, config) {
            if resolve(after, caller, name).next().is_some() {
                continue;
            }
            let called = resolve(before, old_caller, name);
            let remaining = called.filter_map(|old| after.store.service(old.id));
            let apart = remaining.filter(|it| it.id != caller.id && !share_network(caller, it));
            lost_services.extend(apart.map(|it| it.name()));
        }

        for other in lost_services {
            let message = message::cut_off(other);
            risks.push(Risk::with_full_message(
                RiskKind::CutOff,
                caller.name(),
                message,
            ));
        }
    }
    risks
}

/// Returns the names that a service has under `depends_on`, and the hosts in its variables.
fn named_hosts<'s>(service: &'s Service, stack: &str, config: &'s StackConfig) -> FlatSet<&'s str> {
    let mut names = FlatSet::new();
    for written in &config.services {
        if compose::scoped(stack, &written.name) == service.name() {
            names.extend(written.depends_on());
        }
    }
    names.extend(hosts_in_variables(service));
    names
}
