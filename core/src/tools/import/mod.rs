//! Imports a real cluster: converts the output of `docker node inspect` and similar commands to a scenario,
//! so that a change can be rehearsed.
//!
//! Networks, configs, secrets and services become part of `cluster`, so they exist from the start. Defaults
//! and image digests that docker added to a spec are removed, so that deploying the same stack file changes
//! nothing. What the simulator does not support is left out, with a diagnostic.
//!
//! Left out: the content of secrets (docker never shows it) and of volumes, the previous spec of a service (a
//! rollback finds none), an update in progress, and automatically assigned ports.

mod cluster;
mod node;
mod read;
mod redact;
mod service;
mod summary;
mod task;
#[cfg(test)]
mod tests;

pub use summary::{ImportSummary, holds_secrets, shows_credentials};

use crate::base::diagnostic::Diagnostics;
use crate::run::scenario::Scenario;

/// The output of a docker command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InspectOutput<'a> {
    /// One or more JSON values.
    pub text: &'a str,
}

/// The result of an import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Imported {
    /// The cluster. `None` if an input has errors.
    pub scenario: Option<Scenario>,
    /// For each input, its errors and what was left out.
    pub diagnostics: Vec<Diagnostics>,
}

/// Imports a cluster. With `redact`, names, addresses and values are replaced, equal ones by the same
/// replacement.
pub fn import(inputs: &[InspectOutput<'_>], redact: bool) -> Imported {
    let mut reader = read::InspectReader::new(inputs);
    let found = reader.read();
    let mut scenario = cluster::assemble(&found, &mut reader);
    let diagnostics = reader.finish();
    if redact {
        scenario = scenario.as_ref().map(redact::redact);
    }
    if diagnostics.iter().any(Diagnostics::has_errors) {
        scenario = None;
    }
    Imported {
        scenario,
        diagnostics,
    }
}
