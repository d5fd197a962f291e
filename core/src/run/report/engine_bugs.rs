//! Lists the Docker Engine bugs that have decided a run, those that it assumes not to occur, and
//! those that can affect an imported cluster.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::rules::bugs;
use crate::base::collections::FlatSet;
use crate::node::mesh::rejoined_services;
use crate::node::proxy::has_old_client;
use crate::run::scenario::ParsedScenario;
use crate::state::context::Context;
use crate::state::engine::bugs::{EngineBug, EngineVersion};
use crate::state::message::listed;
use crate::state::model::{
    EndpointMode, Founding, NetworkSpec, NodeRole, Placement, PublishMode, ServiceSpec,
};

/// The description of a bug names at most this many services.
const SERVICES_SHOWN: usize = 3;

/// A Docker Engine bug that is present in a cluster and can affect some of its services.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BugExposure {
    /// The bug's stable name, such as `job-runs-twice`.
    pub bug: String,
    /// What users see, and when.
    pub what: String,
    /// The engine versions in the cluster that have the bug.
    pub versions: Vec<String>,
    /// The services that the bug can affect.
    pub services: Vec<String>,
    /// Whether the simulator reproduces the bug.
    pub is_modelled: bool,
}

impl fmt::Display for BugExposure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (shown, more) = self
            .services
            .split_at(self.services.len().min(SERVICES_SHOWN));
        write!(
            f,
            "{} ({}): {}; concerns {}",
            self.bug,
            listed(&self.versions),
            self.what,
            shown.join(", ")
        )?;

        if !more.is_empty() {
            write!(f, " and {} more", more.len())?;
        }
        if !self.is_modelled {
            f.write_str(" (not simulated)")?;
        }
        Ok(())
    }
}

/// A simulated bug of Docker that has changed what happened in a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct DecidingBug {
    /// The bug's stable name, such as `job-runs-twice`.
    pub bug: String,
    /// What users see, and when.
    pub what: String,
    /// Which versions lack the bug, with the options that try one.
    pub remedy: String,
}

impl DecidingBug {
    pub(crate) fn new(bug: EngineBug) -> Self {
        Self {
            bug: bug.as_str().to_owned(),
            what: bugs::description(bug),
            remedy: bugs::remedy(bug),
        }
    }
}

impl fmt::Display for DecidingBug {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.bug, self.what)
    }
}

/// The role and Docker Engine version of each node of a swarm, and the swarm's data path port.
struct SwarmEngines {
    engines: Vec<(NodeRole, EngineVersion)>,
    data_path_port: u16,
}

impl SwarmEngines {
    fn in_run(context: &Context) -> Self {
        let engines = context.store.nodes().filter_map(|node| {
            let version = EngineVersion::of(node.description.as_ref()?)?;
            Some((node.role, version))
        });
        Self {
            engines: engines.collect(),
            data_path_port: context.store.cluster().founding.data_path_port,
        }
    }

    fn at_start_of(scenario: &ParsedScenario) -> Self {
        let members = scenario.nodes.iter().filter(|node| node.joined);
        let engines = members.filter_map(|node| {
            let version = scenario.engine_version_of(node);
            Some((node.role, EngineVersion::parse(&version)?))
        });

        let snapshot = scenario.existing.snapshot.as_ref();
        let port = snapshot.and_then(|it| it.data_path_port);
        Self {
            engines: engines.collect(),
            data_path_port: port.unwrap_or(Founding::default().data_path_port),
        }
    }

    /// Returns the engine versions in which `bug` can occur in this cluster. For a bug of the
    /// leader, only managers count.
    fn versions_with(&self, bug: EngineBug) -> FlatSet<EngineVersion> {
        let versions = || {
            self.engines
                .iter()
                .filter(|(role, _)| *role == NodeRole::Manager || !bug.is_of_leader())
                .map(|&(_, version)| version)
        };

        let can_occur = match bug {
            EngineBug::JobRunsTwice => versions().count() > 1,
            EngineBug::EncryptedMixedEngines => versions().any(|version| !bug.is_in(version)),
            EngineBug::EncryptedCustomPort => {
                self.data_path_port != Founding::default().data_path_port
            }
            _ => true,
        };
        if !can_occur {
            return FlatSet::new();
        }

        versions().filter(|&version| bug.is_in(version)).collect()
    }
}

fn is_encrypted(network: &NetworkSpec) -> bool {
    network.driver_options.contains_key("encrypted")
}

fn uses_any(spec: &ServiceSpec, networks: &[String]) -> bool {
    spec.task
        .networks
        .iter()
        .any(|it| networks.contains(&it.target))
}

/// Returns a line for each engine bug that is not simulated but could have occurred in this run,
/// with the service that it would affect.
pub(super) fn assumed_absent(context: &Context) -> Vec<String> {
    let triggered = triggered_bugs(context);
    if triggered.is_empty() {
        return Vec::new();
    }

    let engines = SwarmEngines::in_run(context);
    let mut possible_bugs: FlatSet<EngineBug> = triggered.iter().map(|&(bug, _)| bug).collect();
    possible_bugs.retain(|bug| !engines.versions_with(*bug).is_empty());

    triggered
        .into_iter()
        .filter(|(bug, _)| possible_bugs.contains(bug))
        .map(|(bug, service)| format!("{service} ({}: {})", bug.as_str(), bug.what()))
        .collect()
}

/// Returns the services that the newest Docker refuses, if the scenario of a run states no version.
pub(crate) fn refused_by_newest(scenario: &ParsedScenario, context: &Context) -> Vec<String> {
    if scenario.states_engine() {
        return Vec::new();
    }

    let services = context.store.services();
    services
        .filter(|service| has_old_client(&service.spec.task))
        .map(|service| service.name().to_owned())
        .collect()
}

/// Returns the bugs whose conditions a service has met, whatever the versions of the engines are,
/// each with the name of that service.
fn triggered_bugs(context: &Context) -> Vec<(EngineBug, &str)> {
    let store = &context.store;
    let mut triggered: Vec<(EngineBug, &str)> = context.incidents.triggers().collect();

    let encrypted: Vec<String> = store
        .networks()
        .filter(|network| is_encrypted(&network.spec))
        .map(|network| context.ids.text(network.id))
        .collect();
    for service in store.services().filter(|it| uses_any(&it.spec, &encrypted)) {
        triggered.push((EngineBug::EncryptedMixedEngines, service.name()));
        triggered.push((EngineBug::EncryptedCustomPort, service.name()));
    }

    let rejoined = rejoined_services(context);
    for service in rejoined.iter().filter_map(|id| store.service(*id)) {
        triggered.push((EngineBug::RejoinLosesNames, service.name()));
    }
    triggered
}

/// Returns the bugs that can affect the services that exist at the start of a scenario, such as
/// imported ones.
pub(super) fn exposures(scenario: &ParsedScenario) -> Vec<BugExposure> {
    let existing = &scenario.existing;
    let engines = SwarmEngines::at_start_of(scenario);
    let encrypted_networks: Vec<String> = existing
        .networks
        .iter()
        .map(|network| network.what.to_model())
        .filter(is_encrypted)
        .map(|network| network.annotations.name)
        .collect();
    let specs: Vec<ServiceSpec> = existing
        .services
        .iter()
        .map(|service| service.what.to_model())
        .collect();

    let mut exposures = Vec::new();
    for &bug in EngineBug::ALL {
        let versions = engines.versions_with(bug);
        let services: Vec<String> = specs
            .iter()
            .filter(|spec| is_exposed_to(spec, bug, &encrypted_networks))
            .map(|spec| spec.annotations.name.clone())
            .collect();
        if versions.is_empty() || services.is_empty() {
            continue;
        }

        exposures.push(BugExposure {
            bug: bug.as_str().to_owned(),
            what: format!("{}, if {}", bug.what(), bug.when()),
            versions: versions.iter().map(ToString::to_string).collect(),
            services,
            is_modelled: bug.is_modelled(),
        });
    }
    exposures
}

/// Whether a service uses the feature that `bug` affects.
fn is_exposed_to(spec: &ServiceSpec, bug: EngineBug, encrypted_networks: &[String]) -> bool {
    let task = &spec.task;
    let has_vip = spec
        .endpoint
        .as_ref()
        .is_none_or(|it| it.mode == EndpointMode::Vip);
    let mut ports = spec.endpoint.iter().flat_map(|it| &it.ports);
    let is_published = ports.any(|it| it.publish_mode == PublishMode::Ingress);

    match bug {
        EngineBug::JobRunsTwice | EngineBug::RemovedJobLeavesTasks => spec.mode.is_job(),
        EngineBug::JobsHoldReservations => {
            spec.mode.is_job() && !task.resources.reservations.is_empty()
        }
        // A spec does not show whether these bugs apply, so only a run that meets their conditions
        // reports them.
        EngineBug::DeniedPullRejects
        | EngineBug::LocalNamesMissing
        | EngineBug::GossipSyncWaits
        | EngineBug::PendingTaskForgotten
        | EngineBug::QuickReturnWaits
        | EngineBug::RejoinLosesNames
        | EngineBug::UpdateSkipsDigest => false,
        EngineBug::PortChangeLosesTasks => is_published,
        // A program with access to the socket may be a client of an old API.
        EngineBug::OldClientRefused => task
            .container
            .mounts
            .iter()
            .any(|it| it.source.ends_with("docker.sock")),
        EngineBug::AliasChangeIgnored => {
            has_vip && task.networks.iter().any(|it| !it.aliases.is_empty())
        }
        EngineBug::GracePeriodDrops => has_vip && (is_published || !task.networks.is_empty()),
        EngineBug::SpreadHangsScheduler => !task.placement.preferences.is_empty(),
        // The crash needs an update that leaves out the placement which the service had.
        EngineBug::MissingPlacementCrash => task.placement != Placement::default(),
        EngineBug::EncryptedMixedEngines | EngineBug::EncryptedCustomPort => {
            uses_any(spec, encrypted_networks)
        }
    }
}
