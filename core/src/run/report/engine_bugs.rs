//! Lists the Docker Engine bugs that a run assumes not to occur, and those that can affect an
//! imported cluster.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::collections::FlatSet;
use crate::node::mesh::rejoined_services;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::ENGINE_VERSION;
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
        f.write_str(if self.is_modelled {
            ""
        } else {
            " (not simulated)"
        })
    }
}

/// The role and Docker Engine version of each node of a swarm, and the swarm's data path port.
struct SwarmEngines {
    engines: Vec<(NodeRole, EngineVersion)>,
    data_path_port: u16,
}

impl SwarmEngines {
    /// Returns the engine versions in which `bug` can occur in this cluster. For a bug of the
    /// leader, only managers count.
    fn versions_with(&self, bug: EngineBug) -> FlatSet<EngineVersion> {
        let counted = || {
            let engines = self.engines.iter();
            engines.filter(|(role, _)| *role == NodeRole::Manager || !bug.is_of_leader())
        };
        let can_strike = match bug {
            EngineBug::JobRunsTwice => counted().count() > 1,
            EngineBug::EncryptedMixedEngines => counted().any(|(_, it)| !bug.is_in(*it)),
            EngineBug::EncryptedCustomPort => {
                self.data_path_port != Founding::default().data_path_port
            }
            _ => true,
        };
        let versions = counted().map(|&(_, version)| version);
        versions.filter(|it| can_strike && bug.is_in(*it)).collect()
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
    let store = &context.store;
    let encrypted = store.networks().filter(|it| is_encrypted(&it.spec));
    let encrypted: Vec<String> = encrypted.map(|it| context.ids.text(it.id)).collect();
    let mut met: Vec<(EngineBug, &str)> = context.incidents.triggers().collect();
    for service in store.services().filter(|it| uses_any(&it.spec, &encrypted)) {
        let bugs = [
            EngineBug::EncryptedMixedEngines,
            EngineBug::EncryptedCustomPort,
        ];
        met.extend(bugs.map(|bug| (bug, service.name())));
    }
    let rejoined = rejoined_services(context);
    let rejoined = rejoined.iter().filter_map(|id| store.service(*id));
    met.extend(rejoined.map(|it| (EngineBug::RejoinLosesNames, it.name())));
    if met.is_empty() {
        return Vec::new();
    }
    let engines = store
        .nodes()
        .filter_map(|it| Some((it.role, EngineVersion::of(it.description.as_ref()?)?)));
    let fleet = SwarmEngines {
        engines: engines.collect(),
        data_path_port: store.cluster().founding.data_path_port,
    };
    let mut bugs: FlatSet<EngineBug> = met.iter().map(|&(bug, _)| bug).collect();
    bugs.retain(|bug| !fleet.versions_with(*bug).is_empty());
    let met = met.into_iter().filter(|(bug, _)| bugs.contains(bug));
    met.map(|(bug, service)| format!("{service} ({}: {})", bug.as_str(), bug.what()))
        .collect()
}

/// Returns the bugs that can affect the services that exist at the start of a scenario, such as
/// imported ones.
pub(super) fn exposures(scenario: &ParsedScenario) -> Vec<BugExposure> {
    let existing = &scenario.existing;
    let engines = scenario
        .nodes
        .iter()
        .filter(|it| it.joined)
        .filter_map(|node| {
            let version = scenario.engine_versions.get(&node.name);
            Some((
                node.role,
                EngineVersion::parse(version.map_or(ENGINE_VERSION, String::as_str))?,
            ))
        });
    let port = existing.snapshot.as_ref().and_then(|it| it.data_path_port);
    let fleet = SwarmEngines {
        engines: engines.collect(),
        data_path_port: port.unwrap_or(Founding::default().data_path_port),
    };
    let networks = existing.networks.iter().map(|it| it.what.to_model());
    let encrypted: Vec<String> = networks
        .filter(is_encrypted)
        .map(|it| it.annotations.name)
        .collect();
    let specs: Vec<ServiceSpec> = existing
        .services
        .iter()
        .map(|it| it.what.to_model())
        .collect();
    let exposures = EngineBug::ALL.iter().map(|&bug| {
        let services = specs.iter().filter(|it| is_exposed_to(it, bug, &encrypted));
        BugExposure {
            bug: bug.as_str().to_owned(),
            what: format!("{}, if {}", bug.what(), bug.when()),
            versions: fleet
                .versions_with(bug)
                .iter()
                .map(ToString::to_string)
                .collect(),
            services: services.map(|it| it.annotations.name.clone()).collect(),
            is_modelled: bug.is_modelled(),
        }
    });
    exposures
        .filter(|it| !it.versions.is_empty() && !it.services.is_empty())
        .collect()
}

/// Whether a service uses the feature that `bug` affects.
fn is_exposed_to(spec: &ServiceSpec, bug: EngineBug, encrypted: &[String]) -> bool {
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
        | EngineBug::RejoinLosesNames => false,
        EngineBug::PortChangeLosesTasks => is_published,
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
        EngineBug::MissingPlacementCrash => task.placement != Placement::default(),
        EngineBug::EncryptedMixedEngines | EngineBug::EncryptedCustomPort => {
            uses_any(spec, encrypted)
        }
    }
}
