//! External objects of stack files: networks, secrets, configs.

use crate::base::diagnostic::Span;
use crate::docker::compose::{self, Purpose, StackConfig};
use crate::run::scenario::{Existing, Located, ParsedScenario};
use crate::shell::HostShells;
use crate::state::api;
use crate::state::model::OVERLAY;

/// The networks that exist without anyone creating them.
const PREDEFINED_NETWORKS: [&str; 6] = ["bridge", "default", "host", "ingress", "nat", "none"];

/// Adds the missing external networks, secrets and configs of stack files to a generated cluster.
/// Returns their names, or an empty list if the files cannot be read. Skips the networks in
/// `created`, which an earlier stack creates.
pub(crate) fn assume_external(
    scenario: &mut ParsedScenario,
    client: &HostShells,
    files: &[String],
    created: &[String],
) -> Vec<String> {
    assume(scenario, client, files, created, |_| true)
}

/// Like [`assume_external`], for an imported cluster. Adds only the kinds of objects that the
/// import could not read.
pub(crate) fn assume_unread(
    scenario: &mut ParsedScenario,
    client: &HostShells,
    files: &[String],
) -> Vec<String> {
    let unread = scenario
        .existing
        .snapshot
        .as_ref()
        .map(|it| it.unread.clone())
        .unwrap_or_default();
    assume(scenario, client, files, &[], |kind| {
        unread.iter().any(|it| it == kind)
    })
}

/// Adds the missing external objects of each kind for which `assumes_kind` is true.
fn assume(
    scenario: &mut ParsedScenario,
    client: &HostShells,
    files: &[String],
    created: &[String],
    assumes_kind: impl Fn(&str) -> bool,
) -> Vec<String> {
    let Ok(config) = compose::load_files(client, files, Purpose::Deploy) else {
        return Vec::new();
    };

    let existing = &mut scenario.existing;
    let mut assumed = Vec::new();
    if assumes_kind("networks") {
        add_networks(existing, &config, created, &mut assumed);
    }
    if assumes_kind("secrets") {
        add_secrets(existing, &config, &mut assumed);
    }
    if assumes_kind("configs") {
        add_configs(existing, &config, &mut assumed);
    }
    assumed
}

fn add_networks(
    existing: &mut Existing,
    config: &StackConfig,
    created: &[String],
    assumed: &mut Vec<String>,
) {
    for name in compose::networks("", config).external {
        let exists = existing.networks.iter().any(|it| it.what.name == name);
        if exists || created.contains(&name) || PREDEFINED_NETWORKS.contains(&name.as_str()) {
            continue;
        }

        assumed.push(format!("network {name}"));
        existing.networks.push(without_span(api::Network {
            name,
            driver: OVERLAY.to_owned(),
            attachable: true,
            ..api::Network::default()
        }));
    }
}

fn add_secrets(existing: &mut Existing, config: &StackConfig, assumed: &mut Vec<String>) {
    for name in config.external_secrets() {
        if existing.secrets.iter().any(|it| it.what.name == name) {
            continue;
        }

        assumed.push(format!("secret {name}"));
        existing.secrets.push(without_span(api::SecretSpec {
            name,
            ..api::SecretSpec::default()
        }));
    }
}

fn add_configs(existing: &mut Existing, config: &StackConfig, assumed: &mut Vec<String>) {
    for name in config.external_configs() {
        if existing.configs.iter().any(|it| it.what.name == name) {
            continue;
        }

        assumed.push(format!("config {name}"));
        existing.configs.push(without_span(api::ConfigSpec {
            name,
            ..api::ConfigSpec::default()
        }));
    }
}

fn without_span<T>(what: T) -> Located<T> {
    Located {
        what,
        span: Span::default(),
    }
}
