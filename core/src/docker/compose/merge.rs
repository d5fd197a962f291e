//! Merges stack files: a later file overrides an earlier one.
//!
//! Upstream: docker/cli `cli/compose/loader/merge.go` and `dario.cat/mergo`. Values that are empty,
//! zero or false in a later file do not override; lists are concatenated.

use super::error::ComposeError;
use super::normal::{Form, order};
use super::schema::{Map, Others, Schema};
use super::types::{ServiceConfig, StackConfig, WrittenPort};
use super::value::{ComposeEntry, ComposeNode, ComposeValue};
use super::yaml::order_names;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::state::model::PortProtocol;

/// Merges a file over those before it.
pub(super) fn merge(base: &mut StackConfig, over: StackConfig) -> Result<(), ComposeError> {
    for service in over.services {
        let mut services = base.services.iter_mut();
        match services.find(|known| known.name == service.name) {
            Some(known) => {
                let mut extensions = service
                    .body
                    .entries()
                    .iter()
                    .filter(|one| one.key.starts_with("x-"));
                if let Some(other) =
                    extensions.find_map(|one| conflict(known.body.at(&one.key), &one.value))
                {
                    let (file, name) = (&service.file, &service.name);
                    let message = format!(
                        "cannot merge services from {file}: cannot merge service {name}: cannot append \
                         two slices with different type ([]interface {{}}, {other})"
                    );
                    return Err(ComposeError::at(service.span, message).in_file(file));
                }
                if service.body.get("image").is_some() {
                    known.unset_in_image = service.unset_in_image;
                }
                let written = [ports(&known.body), ports(&service.body)].concat();
                map(&mut known.body, service.body, &super::tables::SERVICE);
                note_dropped_ports(known, written);
                known.ignored_keys.extend(service.ignored_keys);
                known.has_port_address |= service.has_port_address;
                known.file = service.file;
                known.span = service.span;
            }
            None => base.services.push(service),
        }
    }
    base.services.order_by(|a, b| a.name.cmp(&b.name));
    // An object of the other sections is replaced as a whole.
    base.networks.extend(over.networks);
    base.volumes.extend(over.volumes);
    base.secrets.extend(over.secrets);
    base.configs.extend(over.configs);
    Ok(())
}

fn ports(service: &ComposeNode) -> Vec<WrittenPort> {
    let ports = service.at("ports").items().iter().map(|port| WrittenPort {
        published: port.count_of("published").unwrap_or_default(),
        target: port.count_of("target").unwrap_or_default(),
        protocol: PortProtocol::parse(&port.text_of("protocol").to_lowercase()).unwrap_or_default(),
    });
    ports.collect()
}

/// Notes the ports that a merged service no longer publishes. Docker keeps one entry for each
/// published number, whatever its protocol. A later file that only gives a port another target
/// means to replace it.
fn note_dropped_ports(service: &mut ServiceConfig, written: Vec<WrittenPort>) {
    let kept = ports(&service.body);
    for port in written {
        if !service.dropped_ports.contains(&port) {
            service.dropped_ports.push(port);
        }
    }
    service.dropped_ports.retain(|port| {
        !kept.iter().any(|it| {
            (it.published, it.protocol) == (port.published, port.protocol)
                && (it.published > 0 || it.target == port.target)
        })
    });
}

fn map(base: &mut ComposeNode, over: ComposeNode, schema: &Map) {
    let (ComposeValue::Map(entries), ComposeValue::Map(more)) = (&mut base.data, over.data) else {
        return;
    };
    // Docker sorts these lists even if only the earlier file has them.
    for key in schema.keys {
        if let Schema::As(Form::References | Form::Ports | Form::Mounts, _) = key.value
            && let Some(known) = entries.iter_mut().find(|known| known.key == key.name)
        {
            value(
                &mut known.value,
                ComposeNode::new(ComposeValue::List(Vec::new())),
                &key.value,
            );
        }
    }
    for entry in more {
        let key = schema.keys.iter().find(|key| key.name == entry.key);
        let value_schema = match (key, schema.others) {
            (Some(key), _) => &key.value,
            (None, Others::Names(schema) | Others::Words(schema)) => schema,
            _ => &Schema::Any,
        };
        match entries.iter_mut().find(|known| known.key == entry.key) {
            Some(known) => value(&mut known.value, entry.value, value_schema),
            None if key.is_some() && entry.value.data == ComposeValue::List(Vec::new()) => {}
            None => entries.push(entry),
        }
    }
    order(entries, schema);
}

fn value(base: &mut ComposeNode, mut over: ComposeNode, schema: &Schema) {
    match schema {
        Schema::Map(schema) => map(base, over, schema),
        Schema::Any => any(base, over),
        Schema::Unchecked(schema) => value(base, over, schema),
        Schema::As(form, schema) => match form {
            Form::Command | Form::Count => *base = over,
            Form::Labels | Form::Ulimits => replace(base, over, |_| true),
            Form::Variables => replace(base, over, |value| !value.is_empty()),
            Form::References => one_a_key(base, over, "source"),
            Form::Ports => one_a_key(base, over, "published"),
            Form::Mounts => one_a_key(base, over, "target"),
            Form::Short(schema) => map(base, over, schema),
            Form::Networks(schema) => networks(base, over, schema),
            Form::Logging => {
                let (own, other) = (base.text_of("driver"), over.text_of("driver"));
                if own == other || own.is_empty() || other.is_empty() {
                    // Docker loses later options if there are no earlier ones.
                    if base.get("options").is_none()
                        && let ComposeValue::Map(entries) = &mut over.data
                    {
                        entries.retain(|entry| entry.key != "options");
                    }
                    value(base, over, schema);
                } else {
                    *base = over;
                }
            }
            _ => value(base, over, schema),
        },
        _ => match (&mut base.data, over.data) {
            (ComposeValue::List(items), ComposeValue::List(more)) => items.extend(more),
            (_, data) => {
                let span = over.span;
                let over = ComposeNode { data, span };
                if !over.is_zero(schema) {
                    *base = over;
                }
            }
        },
    }
}

/// Entries of a later mapping replace earlier ones that are empty, and others if `overrides`
/// returns true.
fn replace(base: &mut ComposeNode, over: ComposeNode, overrides: impl Fn(&ComposeNode) -> bool) {
    let (ComposeValue::Map(entries), ComposeValue::Map(more)) = (&mut base.data, over.data) else {
        return;
    };
    for entry in more {
        match entries.iter_mut().find(|known| known.key == entry.key) {
            Some(known) if overrides(&entry.value) || known.value.is_empty() => {
                known.value = entry.value;
            }
            Some(_) => {}
            None => entries.push(entry),
        }
    }
    order_names(entries);
}

/// The type of an earlier value of an extension to which a list cannot be appended.
fn conflict(base: &ComposeNode, over: &ComposeNode) -> Option<&'static str> {
    match (&base.data, &over.data) {
        (ComposeValue::Null | ComposeValue::List(_), _) => None,
        (_, ComposeValue::List(_)) => Some(base.go_type()),
        _ => over
            .entries()
            .iter()
            .find_map(|one| conflict(base.at(&one.key), &one.value)),
    }
}

/// Merges the values of unknown keys.
fn any(base: &mut ComposeNode, over: ComposeNode) {
    match (&mut base.data, over.data) {
        (ComposeValue::List(items), ComposeValue::List(more)) => items.extend(more),
        (ComposeValue::Map(entries), ComposeValue::Map(more)) => {
            for entry in more {
                match entries.iter_mut().find(|known| known.key == entry.key) {
                    Some(known) => any(&mut known.value, entry.value),
                    None => entries.push(entry),
                }
            }
            order_names(entries);
        }
        (base, data) => *base = data,
    }
}

/// Merges lists of mappings: one item for each value of `key`, sorted by it. Later items win.
fn one_a_key(base: &mut ComposeNode, over: ComposeNode, key: &str) {
    let (ComposeValue::List(items), ComposeValue::List(more)) = (&mut base.data, over.data) else {
        return;
    };
    let all = std::mem::take(items).into_iter().chain(more);
    let sort_key = |item: &ComposeNode| (item.at(key).int().unwrap_or_default(), item.text_of(key));
    let all: FlatMap<(i64, String), ComposeNode> =
        all.map(|item| (sort_key(&item), item)).collect();
    *items = all.into_values().collect();
}

/// Merges the networks of a service: aliases are replaced, options are kept.
fn networks(base: &mut ComposeNode, over: ComposeNode, schema: &Map) {
    let (ComposeValue::Map(entries), ComposeValue::Map(more)) = (&mut base.data, over.data) else {
        return;
    };
    for entry in more {
        let Some(known) = entries.iter_mut().find(|known| known.key == entry.key) else {
            entries.push(entry);
            continue;
        };
        let ComposeEntry { value: over, .. } = entry;
        if known.value.data == ComposeValue::Null {
            known.value = over;
        } else if over.data != ComposeValue::Null {
            let aliases = over.at("aliases").data.clone();
            known.value.set("aliases", aliases, schema);
            for key in ["ipv4_address", "ipv6_address"] {
                if !over.at(key).is_empty() {
                    known.value.set(key, over.at(key).data.clone(), schema);
                }
            }
        }
    }
    order_names(entries);
}
