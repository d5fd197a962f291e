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
        match base.services.iter_mut().find(|it| it.name == service.name) {
            Some(earlier) => merge_service(earlier, service)?,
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

fn merge_service(base: &mut ServiceConfig, over: ServiceConfig) -> Result<(), ComposeError> {
    check_extensions(base, &over)?;
    if over.body.get("image").is_some() {
        base.unset_in_image = over.unset_in_image;
    }

    let written_ports = [ports(&base.body), ports(&over.body)].concat();
    merge_map(&mut base.body, over.body, &super::tables::SERVICE);
    note_dropped_ports(base, written_ports);

    base.ignored_keys.extend(over.ignored_keys);
    base.has_port_address |= over.has_port_address;
    base.file = over.file;
    base.span = over.span;
    Ok(())
}

/// Refuses a list under an `x-` key where the earlier service has another type.
fn check_extensions(base: &ServiceConfig, over: &ServiceConfig) -> Result<(), ComposeError> {
    let conflict = over
        .body
        .entries()
        .iter()
        .filter(|entry| entry.key.starts_with("x-"))
        .find_map(|entry| conflicting_type(base.body.at(&entry.key), &entry.value));
    let Some(go_type) = conflict else {
        return Ok(());
    };

    let ServiceConfig { file, name, .. } = over;
    let message = format!(
        "cannot merge services from {file}: cannot merge service {name}: cannot append \
         two slices with different type ([]interface {{}}, {go_type})"
    );
    Err(ComposeError::at(over.span, message).in_file(file))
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

    service
        .dropped_ports
        .retain(|port| !kept.iter().any(|it| is_same_port(it, port)));
}

/// Whether two entries publish the same port. Without a published number, the target decides.
fn is_same_port(a: &WrittenPort, b: &WrittenPort) -> bool {
    a.published == b.published
        && a.protocol == b.protocol
        && (a.published > 0 || a.target == b.target)
}

/// Merges the mapping `over` of a later file into `base`, key by key.
fn merge_map(base: &mut ComposeNode, over: ComposeNode, schema: &Map) {
    let (ComposeValue::Map(entries), ComposeValue::Map(later)) = (&mut base.data, over.data) else {
        return;
    };

    sort_keyed_lists(entries, schema);

    for entry in later {
        let key = schema.keys.iter().find(|key| key.name == entry.key);
        let value_schema = match (key, schema.others) {
            (Some(key), _) => &key.value,
            (None, Others::Names(schema) | Others::Words(schema)) => schema,
            _ => &Schema::Any,
        };
        match entries.iter_mut().find(|earlier| earlier.key == entry.key) {
            Some(earlier) => merge_value(&mut earlier.value, entry.value, value_schema),
            // An empty list does not add a known key.
            None if key.is_some() && entry.value.data == ComposeValue::List(Vec::new()) => {}
            None => entries.push(entry),
        }
    }
    order(entries, schema);
}

/// Sorts the lists that are merged by key, and drops their duplicates, by merging an empty list
/// into each. Docker does that even if only the earlier file has them.
fn sort_keyed_lists(entries: &mut [ComposeEntry], schema: &Map) {
    for key in schema.keys {
        if let Schema::As(Form::References | Form::Ports | Form::Mounts, _) = key.value
            && let Some(entry) = entries.iter_mut().find(|entry| entry.key == key.name)
        {
            let no_items = ComposeNode::new(ComposeValue::List(Vec::new()));
            merge_value(&mut entry.value, no_items, &key.value);
        }
    }
}

fn merge_value(base: &mut ComposeNode, over: ComposeNode, schema: &Schema) {
    match schema {
        Schema::Map(schema) => merge_map(base, over, schema),
        Schema::Any => merge_unknown(base, over),
        Schema::Unchecked(schema) => merge_value(base, over, schema),
        Schema::As(form, schema) => match form {
            Form::Command | Form::Count => *base = over,
            Form::Labels | Form::Ulimits => replace_entries(base, over, |_| true),
            Form::Variables => replace_entries(base, over, |value| !value.is_empty()),
            Form::References => merge_by_key(base, over, "source"),
            Form::Ports => merge_by_key(base, over, "published"),
            Form::Mounts => merge_by_key(base, over, "target"),
            Form::Short(schema) => merge_map(base, over, schema),
            Form::Networks(schema) => merge_networks(base, over, schema),
            Form::Logging => merge_logging(base, over, schema),
            _ => merge_value(base, over, schema),
        },
        _ => match (&mut base.data, over.data) {
            (ComposeValue::List(items), ComposeValue::List(later)) => items.extend(later),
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

/// Merges the options of one log driver. Another driver replaces the earlier one with its options.
fn merge_logging(base: &mut ComposeNode, mut over: ComposeNode, schema: &Schema) {
    let earlier_driver = base.text_of("driver");
    let later_driver = over.text_of("driver");
    let changes_driver =
        earlier_driver != later_driver && !earlier_driver.is_empty() && !later_driver.is_empty();
    if changes_driver {
        *base = over;
        return;
    }

    // Docker loses later options if there are no earlier ones.
    if base.get("options").is_none()
        && let ComposeValue::Map(entries) = &mut over.data
    {
        entries.retain(|entry| entry.key != "options");
    }
    merge_value(base, over, schema);
}

/// Entries of a later mapping replace earlier ones that are empty, and others if `overrides`
/// returns true.
fn replace_entries(
    base: &mut ComposeNode,
    over: ComposeNode,
    overrides: impl Fn(&ComposeNode) -> bool,
) {
    let (ComposeValue::Map(entries), ComposeValue::Map(later)) = (&mut base.data, over.data) else {
        return;
    };

    for entry in later {
        match entries.iter_mut().find(|earlier| earlier.key == entry.key) {
            Some(earlier) if overrides(&entry.value) || earlier.value.is_empty() => {
                earlier.value = entry.value;
            }
            Some(_) => {}
            None => entries.push(entry),
        }
    }
    order_names(entries);
}

/// The type of an earlier value of an extension to which a list cannot be appended.
fn conflicting_type(base: &ComposeNode, over: &ComposeNode) -> Option<&'static str> {
    match (&base.data, &over.data) {
        (ComposeValue::Null | ComposeValue::List(_), _) => None,
        (_, ComposeValue::List(_)) => Some(base.go_type()),
        _ => over
            .entries()
            .iter()
            .find_map(|entry| conflicting_type(base.at(&entry.key), &entry.value)),
    }
}

/// Merges the values of unknown keys.
fn merge_unknown(base: &mut ComposeNode, over: ComposeNode) {
    match (&mut base.data, over.data) {
        (ComposeValue::List(items), ComposeValue::List(later)) => items.extend(later),
        (ComposeValue::Map(entries), ComposeValue::Map(later)) => {
            for entry in later {
                match entries.iter_mut().find(|earlier| earlier.key == entry.key) {
                    Some(earlier) => merge_unknown(&mut earlier.value, entry.value),
                    None => entries.push(entry),
                }
            }
            order_names(entries);
        }
        (base, data) => *base = data,
    }
}

/// Merges lists of mappings: one item for each value of `key`, sorted by it. Later items win.
fn merge_by_key(base: &mut ComposeNode, over: ComposeNode, key: &str) {
    let (ComposeValue::List(items), ComposeValue::List(later)) = (&mut base.data, over.data) else {
        return;
    };

    let sort_key = |item: &ComposeNode| (item.at(key).int().unwrap_or_default(), item.text_of(key));
    let by_key: FlatMap<(i64, String), ComposeNode> = std::mem::take(items)
        .into_iter()
        .chain(later)
        .map(|item| (sort_key(&item), item))
        .collect();
    *items = by_key.into_values().collect();
}

/// Merges the networks of a service: aliases are replaced, options are kept.
fn merge_networks(base: &mut ComposeNode, over: ComposeNode, schema: &Map) {
    let (ComposeValue::Map(entries), ComposeValue::Map(later)) = (&mut base.data, over.data) else {
        return;
    };

    for entry in later {
        match entries.iter_mut().find(|earlier| earlier.key == entry.key) {
            Some(earlier) => merge_attachment(&mut earlier.value, entry.value, schema),
            None => entries.push(entry),
        }
    }
    order_names(entries);
}

fn merge_attachment(base: &mut ComposeNode, over: ComposeNode, schema: &Map) {
    if base.data == ComposeValue::Null {
        *base = over;
    } else if over.data != ComposeValue::Null {
        base.set("aliases", over.at("aliases").data.clone(), schema);
        for key in ["ipv4_address", "ipv6_address"] {
            if !over.at(key).is_empty() {
                base.set(key, over.at(key).data.clone(), schema);
            }
        }
    }
}
