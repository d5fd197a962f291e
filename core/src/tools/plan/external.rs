//! External objects of stack files: networks, secrets, configs.

use crate::docker::compose::{self, Purpose};
use crate::run::scenario::{Located, Scenario};
use crate::shell::HostShells;
use crate::state::api;
use crate::state::model::OVERLAY;

/// Adds the missing external networks, secrets and configs of stack files to a generated cluster.
/// Returns their names, or an empty list if the files cannot be read. Skips the networks in
/// `created`, which an earlier stack creates.
pub fn assume_external(
    scenario: &mut Scenario,
    client: &HostShells,
    files: &[String],
    created: &[String],
) -> Vec<String> {
    assume(scenario, client, files, created, |_| true)
}

/// Like [`assume_external`], for an imported cluster. Adds only the kinds of objects that the
/// import could not read.
pub fn assume_unread(
    scenario: &mut Scenario,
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

fn assume(
    scenario: &mut Scenario,
    client: &HostShells,
    files: &[String],
    created: &[String],
    is_meant: impl Fn(&str) -> bool,
) -> Vec<String> {
    let Ok(config) = compose::load_files(client, files, Purpose::Deploy) else {
        return Vec::new();
    };
    let mut assumed = Vec::new();
    let predefined = ["bridge", "default", "host", "ingress", "nat", "none"];
    let existing = &mut scenario.existing;
    for name in compose::networks("", &config).external {
        let is_there = existing.networks.iter().any(|one| one.what.name == name);
        if is_there
            || !is_meant("networks")
            || created.contains(&name)
            || predefined.contains(&name.as_str())
        {
            continue;
        }
        assumed.push(format!("network {name}"));
        existing.networks.push(placed(api::Network {
            name,
            driver: OVERLAY.to_owned(),
            attachable: true,
            ..api::Network::default()
        }));
    }
    for name in config.external_secrets().filter(|_| is_meant("secrets")) {
        if existing.secrets.iter().any(|one| one.what.name == name) {
            continue;
        }
        assumed.push(format!("secret {name}"));
        existing.secrets.push(placed(api::SecretSpec {
            name,
            ..api::SecretSpec::default()
        }));
    }
    for name in config.external_configs().filter(|_| is_meant("configs")) {
        if existing.configs.iter().any(|one| one.what.name == name) {
            continue;
        }
        assumed.push(format!("config {name}"));
        existing.configs.push(placed(api::ConfigSpec {
            name,
            ..api::ConfigSpec::default()
        }));
    }
    assumed
}

fn placed<T>(what: T) -> Located<T> {
    Located {
        what,
        span: crate::base::diagnostic::Span::default(),
    }
}
