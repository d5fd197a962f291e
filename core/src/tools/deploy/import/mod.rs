//! Imports a real cluster: converts the output of `docker node inspect` and similar commands to a
//! scenario, so that a change can be rehearsed.
//!
//! Networks, configs, secrets and services become part of `cluster`, so they exist from the start,
//! with their specs as they are. The rest of their state goes into `cluster.snapshot`. What the
//! simulator does not support is left out, with a diagnostic.
//!
//! These are left out without a diagnostic: the content of secrets and volumes, which docker does
//! not show, the IDs of everything but nodes, the addresses of containers, and the earlier runs of
//! jobs.

mod additions;
mod cluster;
mod failure;
mod network;
mod node;
mod read;
mod redact;
mod service;
mod summary;
mod tags;
mod task;
#[cfg(test)]
mod tests;
mod view;

pub use additions::EarlierImport;
pub use summary::{ImportSummary, may_hold_secrets, shows_credentials};
pub use view::ImportView;

use crate::base::diagnostic::Diagnostics;
use crate::run::scenario::ParsedScenario;

/// The output of a docker command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InspectOutput<'a> {
    /// One or more JSON values.
    pub text: &'a str,
}

/// The result of an import.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ImportedCluster {
    /// The cluster. `None` if an input has errors.
    pub scenario: Option<ParsedScenario>,
    /// For each input, its errors and what was left out.
    pub diagnostics: Vec<Diagnostics>,
}

/// Imports a cluster. With `redact`, names, addresses and values are replaced, and equal ones get
/// the same replacement.
pub fn import(inputs: &[InspectOutput<'_>], redact: bool) -> ImportedCluster {
    let mut reader = read::InspectReader::new(inputs);
    let objects = reader.read();
    let mut scenario = cluster::assemble(&objects, &mut reader);
    let diagnostics = reader.finish();

    if redact {
        scenario = scenario.as_ref().map(redact::redact);
    }
    if diagnostics.iter().any(Diagnostics::has_errors) {
        scenario = None;
    }
    ImportedCluster {
        scenario,
        diagnostics,
    }
}

/// Returns the IDs of the networks that services use and that no input names. `GET /networks` omits
/// the swarm-scoped counterparts of `host` and `bridge`, so only running tasks show them.
pub fn unnamed_networks(inputs: &[InspectOutput<'_>]) -> Vec<String> {
    let existing = import(inputs, false).scenario.unwrap_or_default().existing;
    existing
        .networks
        .iter()
        .map(|located| &located.what)
        .filter(|network| network.ipam.config.is_empty())
        .filter_map(|network| network.name.strip_prefix(service::UNKNOWN_NETWORK_PREFIX))
        .map(str::to_owned)
        .collect()
}
