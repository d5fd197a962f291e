//! Every key of a stack file has an effect, is warned of, or is listed in
//! `docs/reference/ignored.md`.

use serde_json::{Value, json};

use super::schema::{KeyEffect, Others, Schema};
use super::{Purpose, configs, convert_service, load_files, networks, secrets, tables};
use crate::base::collections::BTreeSet;
use crate::shell::HostShells;

/// The paths of all values that docker does not warn of.
fn leaves(schema: &Schema, path: &str, all: &mut BTreeSet<String>) {
    match schema {
        Schema::As(_, inner) | Schema::Unchecked(inner) => leaves(inner, path, all),
        Schema::List(item, _) => leaves(item, &format!("{path}.0"), all),
        Schema::Either(forms) => forms.iter().for_each(|form| leaves(form, path, all)),
        Schema::Map(map) => {
            for key in map
                .keys
                .iter()
                .filter(|key| matches!(key.effect, KeyEffect::Used))
            {
                leaves(&key.value, &format!("{path}.{}", key.name), all);
            }
            if let Others::Names(it)
            | Others::LooseNames(it)
            | Others::AnyKey(it)
            | Others::Words(it) = map.others
            {
                leaves(it, &format!("{path}.it"), all);
            }
        }
        _ => drop(all.insert(path[1..].to_owned())),
    }
}

/// What would be deployed with a value at a path. None if the value is invalid there.
fn deployed(path: &str, value: Value) -> Option<String> {
    let mut file = json!({
        "services": {"it": {
            "image": "app", "ports": [{"target": 80}], "networks": {"it": {}}, "secrets": [{"source": "it"}], "configs": [{"source": "it"}],
            "volumes": [{"type": "volume", "source": "it", "target": "/mnt"}], "ulimits": {"it": {"soft": 1, "hard": 1}},
        }},
        "networks": {"it": {}}, "volumes": {"it": {}}, "secrets": {"it": {"file": "7"}}, "configs": {"it": {"file": "7"}},
    });
    for (kind, source) in [("bind", "/srv"), ("tmpfs", "")] {
        if path.contains(&format!(".0.{kind}.")) {
            file["services"]["it"]["volumes"][0] =
                json!({"type": kind, "source": source, "target": "/mnt"});
        }
    }
    if path.starts_with("secrets") && path.contains(".driver") {
        file["secrets"]["it"] = json!({"driver": "vault"});
    }
    *path.split('.').fold(&mut file, |object, key| {
        if key == "0" && !object.is_array() {
            *object = json!([null]);
        }
        if key == "0" {
            &mut object[0]
        } else {
            &mut object[key]
        }
    }) = value;
    let mut client = HostShells::default();
    for (name, text) in [
        ("stack.yml", file.to_string().as_str()),
        ("7", "A=7"),
        ("8", "A=8"),
    ] {
        client.give(name, text);
    }
    let config = load_files(&client, &["stack.yml".to_owned()], Purpose::Deploy).ok()?;
    let spec = convert_service("s", &config.services[0], &config).map_err(|it| it.message);
    Some(format!(
        "{:?}",
        (
            spec,
            networks("s", &config),
            secrets("s", &config),
            configs("s", &config)
        )
    ))
}

#[test]
fn no_key_is_dropped() {
    let page = include_str!("../../../../docs/reference/ignored.md");
    let mut paths = BTreeSet::new();
    leaves(&tables::FILE, "", &mut paths);
    assert!(paths.len() > 150);
    let values = json!([
        7,
        8,
        true,
        false,
        "7",
        "8",
        "7s",
        "8s",
        "/a",
        "/b",
        "a:1",
        "start-first",
        "stop-first",
        "volume",
        "bind",
        "tcp",
        "udp",
        "host",
        "ingress",
        "hyperv"
    ]);
    paths.retain(|path| {
        let results: BTreeSet<String> = values
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|it| deployed(path, it.clone()))
            .collect();
        let keys: Vec<&str> = path
            .split('.')
            .filter(|key| !matches!(*key, "it" | "0"))
            .collect();
        let is_listed = |row: &str| {
            row.starts_with(&format!("| `{}` |", keys[0]))
                && (2..=keys.len())
                    .any(|end| row.contains(&format!("`{}`", keys[1..end].join("."))))
        };
        // These select the schema, and name a network without settings.
        results.len() < 2
            && !results.iter().any(|it| it.contains("not simulated"))
            && !page.lines().any(is_listed)
            && !matches!(path.as_str(), "version" | "services.it.networks.it")
    });
    assert!(paths.is_empty(), "{paths:#?}");
}
