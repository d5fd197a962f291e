//! Builds the scenario from the objects of the inputs.

use crate::base::collections::{BTreeSet, CollectTree as _, StableSort as _};

use serde::Deserialize;

use super::node::{Inspected, InspectedInfo};
use super::read::{InputPart, InspectReader, InspectedKind, InspectedObject};
use super::service::{self, Ids};
use super::task;
use crate::base::diagnostic::Span;
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::run::scenario::{Action, Existing, Located, NodeSetup, Scenario, Step};
use crate::state::api;
use crate::state::model::OVERLAY;

/// Docker's default.
const TASK_HISTORY_LIMIT: i64 = 5;
const HEARTBEAT_PERIOD_NS: u64 = 5_000_000_000;
/// The option that the overlay driver adds to networks.
const VXLAN_IDS: &str = "com.docker.network.driver.overlay.vxlanid_list";
/// The default subnet of the ingress network.
const INGRESS_SUBNET: &str = "10.0.0.0/24";
/// Keys of a network that are ignored without a message, such as its current state.
const NETWORK_PASSED: &[&str] = &[
    "Id",
    "Created",
    "Scope",
    "EnableIPv4",
    "ConfigFrom",
    "ConfigOnly",
    "Containers",
    "Peers",
    "Services",
    "Status",
];

/// Builds the scenario. `None` if there is no node.
pub(super) fn assemble(
    found: &[InspectedObject],
    reader: &mut InspectReader<'_>,
) -> Option<Scenario> {
    let mut scenario = Scenario {
        title: Some("An imported cluster".to_owned()),
        seed: 1,
        ..Scenario::default()
    };
    let of = |kind: InspectedKind| -> Vec<InputPart> {
        let all = found.iter().filter(|one| one.kind == kind);
        all.map(|one| one.part.clone()).collect()
    };
    let mut ids = Ids::default();
    nodes(&mut scenario, reader, &of(InspectedKind::Node), &mut ids);
    info(&mut scenario, reader, &of(InspectedKind::Info));
    let existing = &mut scenario.existing;
    for part in of(InspectedKind::Network) {
        network(existing, reader, &part, &mut ids);
    }
    for part in of(InspectedKind::Config) {
        let spec = reader.member(&part, "Spec");
        let spec = spec.and_then(|spec| reader.decode(&spec, Some(&[])));
        existing.configs.extend(spec.map(placed));
    }
    for part in of(InspectedKind::Secret) {
        let spec = reader.member(&part, "Spec");
        let spec = spec.and_then(|spec| reader.decode(&spec, Some(&[])));
        existing.secrets.extend(spec.map(placed));
    }
    let known: BTreeSet<String> = ids.networks.values().cloned().collect_tree();
    for part in of(InspectedKind::Service) {
        let spec = service::read(reader, &part, &mut ids);
        existing.services.extend(spec.map(placed));
    }
    let strangers: Vec<String> = std::mem::take(&mut ids.networks).into_values().collect();
    for name in strangers.into_iter().filter(|name| !known.contains(name)) {
        existing.networks.push(placed(api::Network {
            name,
            driver: OVERLAY.to_owned(),
            attachable: true,
            ..api::Network::default()
        }));
    }
    references(existing);
    for part in of(InspectedKind::Volume) {
        reader.leave_out(
            &part,
            "volumes are left out: those that services mount are made when a task needs them",
        );
    }
    task::read(existing, reader, &of(InspectedKind::Task), &ids);
    if existing.has_guessed_placement() {
        task::order_by_need(existing);
        if let Some(service) = of(InspectedKind::Service).first() {
            reader.warn_of_guess(service);
        }
    }
    if scenario.nodes.is_empty() {
        if let Some(one) = found.first() {
            reader.refuse(&one.part, "there is no node in what is imported");
        }
        return None;
    }
    Some(scenario)
}

fn placed<T>(what: T) -> Located<T> {
    Located {
        what,
        span: Span::default(),
    }
}

fn nodes(
    scenario: &mut Scenario,
    reader: &mut InspectReader<'_>,
    parts: &[InputPart],
    ids: &mut Ids,
) {
    let mut read: Vec<(&InputPart, Inspected)> = Vec::new();
    for part in parts {
        if let Some(node) = reader.pick::<Inspected>(part)
            && read.iter().all(|(_, other)| other.id != node.id)
        {
            read.push((part, node));
        }
    }
    // Commands run on the first manager by default. Make that the leader.
    read.order_by_key(|(_, node)| !node.leads());
    let (mut names, mut addresses) = (BTreeSet::new(), BTreeSet::new());
    for (part, node) in read {
        let mut setup = node.setup();
        // Docker allows several nodes with the same hostname; scenarios do not.
        let hostname = setup.name.replace(char::is_whitespace, "-");
        setup.name.clone_from(&hostname);
        let mut number = 2;
        while !names.insert(setup.name.clone()) {
            setup.name = format!("{hostname}-{number}");
            number += 1;
        }
        if setup.name != hostname {
            let message = format!(
                "a second node is called `{hostname}`: this one becomes `{}`",
                setup.name
            );
            reader.leave_out(part, message);
        }
        if !setup.address.is_empty() && !addresses.insert(setup.address.clone()) {
            let message = format!("the address {} is that of another node", setup.address);
            reader.leave_out(part, message);
            setup.address.clear();
        }
        if node.is_down() {
            let node = setup.name.clone();
            ids.down_nodes.insert(node.clone());
            scenario.steps.push(Step {
                note: Some("It was down when the cluster was looked at.".to_owned()),
                ..Step::new(SimTime(0), Action::Crash { node })
            });
        }
        ids.nodes.insert(node.id.clone(), setup.name.clone());
        scenario.nodes.push(setup);
    }
}

fn info(scenario: &mut Scenario, reader: &mut InspectReader<'_>, parts: &[InputPart]) {
    for part in parts {
        let Some(info) = reader.pick::<InspectedInfo>(part) else {
            continue;
        };
        if let Some(cluster) = &info.swarm.cluster {
            let limit = cluster.spec.orchestration.task_history_retention_limit;
            scenario.task_history_limit = limit
                .filter(|&limit| limit != TASK_HISTORY_LIMIT && limit >= 0)
                .or(scenario.task_history_limit);
            let period = cluster.spec.dispatcher.heartbeat_period;
            let period = period.filter(|&period| period != HEARTBEAT_PERIOD_NS && period > 0);
            scenario.timing.heartbeat_period =
                period.map(Duration).or(scenario.timing.heartbeat_period);
        }
        let setup = info.setup();
        let is_known = |node: &NodeSetup| node.name == setup.name || node.address == setup.address;
        if !scenario.nodes.iter().any(is_known) {
            scenario.nodes.push(setup);
        }
    }
}

/// The fields that show whether a network belongs to the swarm.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct NetworkHead {
    id: String,
    scope: String,
    ingress: bool,
    name: String,
}

fn network(
    existing: &mut Existing,
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    ids: &mut Ids,
) {
    let Some(head) = reader.pick::<NetworkHead>(part) else {
        return;
    };
    let is_predefined = ["bridge", "host", "none", "docker_gwbridge"].contains(&head.name.as_str());
    if is_predefined {
        ids.networks.insert(head.id, head.name);
        return;
    }
    if head.scope != "swarm" {
        let message = format!("`{}` is a network of one node and left out", head.name);
        reader.leave_out(part, message);
        return;
    }
    let Some(mut network) = reader.decode::<api::Network>(part, Some(NETWORK_PASSED)) else {
        return;
    };
    if ids.networks.insert(head.id, head.name.clone()).is_some()
        || existing
            .networks
            .iter()
            .any(|other| other.what.name == head.name)
    {
        return;
    }
    let mut ranges = network.ipam.config.iter();
    if head.ingress && ranges.all(|range| range.subnet == INGRESS_SUBNET) {
        return;
    }
    network.options.remove(VXLAN_IDS);
    network.ipam.driver.clear();
    let ranges = network.ipam.config.len();
    network
        .ipam
        .config
        .retain(|range| !range.subnet.contains(':'));
    if network.ipam.config.len() < ranges {
        let message = format!("the IPv6 addresses of `{}` are left out", head.name);
        reader.leave_out(part, message);
    }
    if network.driver != OVERLAY {
        let message = format!(
            "the driver {} of the network `{}` is not known: an overlay network stands for it",
            network.driver, head.name
        );
        reader.leave_out(part, message);
        OVERLAY.clone_into(&mut network.driver);
        network.ipam = api::Ipam::default();
        network.options.clear();
    }
    existing.networks.push(placed(network));
}

/// Adds configs and secrets that services refer to but that are not in the inputs. Their content is unknown.
fn references(existing: &mut Existing) {
    let mut configs: BTreeSet<String> = BTreeSet::new();
    let mut secrets: BTreeSet<String> = BTreeSet::new();
    for service in &existing.services {
        let container = &service.what.task_template.container_spec;
        configs.extend(container.configs.iter().map(|one| one.config_name.clone()));
        secrets.extend(container.secrets.iter().map(|one| one.secret_name.clone()));
    }
    for known in &existing.configs {
        configs.remove(&known.what.name);
    }
    for known in &existing.secrets {
        secrets.remove(&known.what.name);
    }
    existing.configs.extend(configs.into_iter().map(|name| {
        placed(api::ConfigSpec {
            name,
            ..api::ConfigSpec::default()
        })
    }));
    existing.secrets.extend(secrets.into_iter().map(|name| {
        placed(api::SecretSpec {
            name,
            ..api::SecretSpec::default()
        })
    }));
}
