//! Normalises stack files: expands short forms, converts units, puts keys in docker's order and
//! omits empty values. The table of keys says how.
//!
//! Upstream: docker/cli `cli/compose/loader/loader.go`. The file has been validated, so a value
//! that does not fit here is treated as absent.

use std::fmt::Write as _;
use std::net::IpAddr;

use super::error::ComposeError;
use super::schema::{Map, Others, PrintRule, Schema};
use super::value::{ComposeEntry, ComposeNode, ComposeValue, resolve, to_int};
use super::volume;
use super::yaml::order_names;
use crate::base::collections::{CollectTree as _, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::format_duration;
use crate::docker::cli::values;

/// The normal form of a value, where it is not the value itself.
#[derive(Clone, Copy, Debug)]
pub(super) enum Form {
    /// A string. Docker does not convert other scalars.
    Text,
    /// A list of strings, or a single string.
    Texts,
    /// A command line, split into words. A later file replaces it.
    Command,
    /// The test of a health check; a single string is run by a shell.
    Test,
    /// A mapping to strings.
    Labels,
    /// A mapping to strings or null.
    Variables,
    /// `host:address` lines.
    Hosts,
    /// A non-negative number. A later file overrides it even with 0.
    Count,
    /// A number with the precision of a `float32`.
    Ratio,
    /// An amount of memory, in bytes.
    Bytes,
    /// A mapping; a single string is the value of its first key.
    Short(&'static Map),
    /// References to secrets or configs; one for each source.
    References,
    /// The networks of a service.
    Networks(&'static Map),
    /// Ports: one for each published port.
    Ports,
    /// Mounts: one for each target.
    Mounts,
    /// Ulimits by name.
    Ulimits,
    /// A log driver with its options.
    Logging,
    /// Whether something exists outside of the stack.
    External,
    /// Docker ignores it.
    Unread,
}

/// Normalises a mapping, which errors call `path`. Output that docker logs meanwhile is added to
/// `notices`.
pub(super) fn normal(
    path: &str,
    node: &ComposeNode,
    map: &Map,
    notices: &mut String,
) -> Result<ComposeNode, ComposeError> {
    let mut normalizer = Normalizer {
        path: path.to_owned(),
        notices,
        errors: Vec::new(),
    };
    let data = normalizer.map(node, map);
    let Some(&(span, _)) = normalizer.errors.first() else {
        let span = node.span;
        return Ok(ComposeNode { data, span });
    };
    let mut message = "decoding failed due to the following error(s):\n".to_owned();
    for (_, why) in &normalizer.errors {
        let _ = write!(message, "\n{why}");
    }
    Err(ComposeError::at(span, message))
}

struct Normalizer<'n> {
    /// The path of the current value in docker's types: `Deploy.Replicas`.
    path: String,
    notices: &'n mut String,
    /// The errors so far; docker reports all of them at once.
    errors: Vec<(Span, String)>,
}

impl Normalizer<'_> {
    fn error(&mut self, span: Span, why: &str) {
        let why = format!("error decoding '{}': {why}", self.path);
        self.errors.push((span, why));
    }

    fn within(&mut self, part: &str, node: &ComposeNode, schema: &Schema) -> ComposeNode {
        let length = self.path.len();
        if length > 0 && !part.starts_with('[') {
            self.path.push('.');
        }
        self.path.push_str(part);
        let value = self.value(node, schema);
        self.path.truncate(length);
        value
    }

    fn value(&mut self, node: &ComposeNode, schema: &Schema) -> ComposeNode {
        let data = match schema {
            Schema::Any => return sorted(node),
            Schema::As(form, schema) => self.form(*form, node, schema),
            Schema::Unchecked(schema) => return self.value(node, schema),
            Schema::Either(schemas) => match schemas.iter().find(|one| one.takes(&node.data)) {
                Some(schema) => return self.value(node, schema),
                None => ComposeValue::Null,
            },
            Schema::Map(map) => self.map(node, map),
            Schema::List(item, _) => ComposeValue::List(self.items(node, item)),
            Schema::Duration if node.is_negative_duration() => node.data.clone(),
            Schema::Duration => {
                let duration_ns = node.duration();
                duration_ns.map_or(ComposeValue::Null, |ns| {
                    ComposeValue::Text(format_duration(ns))
                })
            }
            schema if schema.takes(&node.data) => {
                truncated(node).map_or(node.data.clone(), ComposeValue::Int)
            }
            _ => ComposeValue::Null,
        };
        let span = node.span;
        ComposeNode { data, span }
    }

    fn items(&mut self, node: &ComposeNode, item: &Schema) -> Vec<ComposeNode> {
        if !matches!(node.data, ComposeValue::List(_) | ComposeValue::Null) {
            let kind = node.go_type().split('[').next().unwrap_or_default();
            let why = format!(
                "'{}': source data must be an array or slice, got {kind}",
                self.path
            );
            self.errors.push((node.span, why));
        }
        let items = node.items().iter().enumerate();
        items
            .map(|(index, node)| self.within(&format!("[{index}]"), node, item))
            .collect()
    }

    fn map(&mut self, node: &ComposeNode, map: &Map) -> ComposeValue {
        let mut entries: Vec<ComposeEntry> = Vec::new();
        for (index, key) in map.keys.iter().enumerate() {
            // The second row of a key is for older versions.
            let is_second = map.keys[..index].iter().any(|one| one.name == key.name);
            let Some(entry) = node.entry(key.name).filter(|_| !is_second) else {
                if key.printed == PrintRule::Always {
                    let is_text = key.value.takes(&ComposeValue::Text(String::new()));
                    let zero = if is_text {
                        ComposeValue::Text(String::new())
                    } else {
                        ComposeValue::Int(0)
                    };
                    entries.push(ComposeEntry::new(key.name, ComposeNode::new(zero)));
                }
                continue;
            };
            let value = self.within(&field(key.name), &entry.value, &key.value);
            let is_kept = match key.printed {
                PrintRule::Filled => !value.is_zero(&key.value),
                PrintRule::Given | PrintRule::Always => value.data != ComposeValue::Null,
            };
            if is_kept {
                entries.push(ComposeEntry {
                    value,
                    ..entry.clone()
                });
            }
        }
        for entry in node.entries() {
            if map.keys.iter().any(|key| key.name == entry.key) {
                continue;
            }
            let value = match map.others {
                Others::Names(schema)
                | Others::LooseNames(schema)
                | Others::AnyKey(schema)
                | Others::Words(schema) => self.value(&entry.value, schema),
                _ if map.extensions_since.is_some() && entry.key.starts_with("x-") => {
                    sorted(&entry.value)
                }
                _ => continue,
            };
            entries.push(ComposeEntry {
                value,
                ..entry.clone()
            });
        }
        order(&mut entries, map);
        ComposeValue::Map(entries)
    }

    fn form(&mut self, form: Form, node: &ComposeNode, schema: &Schema) -> ComposeValue {
        match form {
            Form::Unread => ComposeValue::Null,
            Form::Text => self.text(node),
            Form::Texts => strings(texts(node)),
            Form::Command => match node.text().map(values::split_command_line) {
                Some(Ok(words)) => strings(words),
                Some(Err(why)) => {
                    self.error(node.span, &why);
                    ComposeValue::Null
                }
                None => strings(texts(node)),
            },
            Form::Test => match node.text() {
                Some(line) => strings(vec!["CMD-SHELL".to_owned(), line.to_owned()]),
                None => strings(texts(node)),
            },
            Form::Labels => {
                let pairs = pairs(node).into_iter();
                named(
                    pairs
                        .map(|(name, value)| (name, ComposeValue::Text(value.unwrap_or_default()))),
                )
            }
            Form::Variables => {
                let pairs = pairs(node).into_iter();
                named(pairs.map(|(name, value)| {
                    (name, value.map_or(ComposeValue::Null, ComposeValue::Text))
                }))
            }
            Form::Hosts => strings(hosts(node)),
            Form::Count => {
                let number = truncated(node).unwrap_or_default();
                if number < 0 {
                    let path = &self.path;
                    let why = format!("cannot parse '{path}', {number} overflows uint");
                    self.errors.push((node.span, why));
                }
                ComposeValue::Int(number)
            }
            Form::Ratio => {
                let ratio: Option<f32> = node.printed().and_then(|text| text.parse().ok());
                resolve(&ratio.unwrap_or_default().to_string())
            }
            Form::Bytes => match values::parse_bytes(&node.printed().unwrap_or_default()) {
                Ok(0) => ComposeValue::Null,
                Ok(bytes) => ComposeValue::Text(bytes.to_string()),
                Err(why) => {
                    self.error(node.span, &why);
                    ComposeValue::Null
                }
            },
            Form::Short(map) => match (node.text(), map.keys.first()) {
                (Some(text), Some(key)) if !text.is_empty() => {
                    ComposeValue::Map(vec![ComposeEntry::new(key.name, node.clone())])
                }
                _ => self.map(node, map),
            },
            Form::Networks(map) => {
                let listed = node.items().iter().filter_map(ComposeNode::text);
                let listed: Vec<_> = listed
                    .map(|name| (name.to_owned(), ComposeValue::Null))
                    .collect();
                let entries = node.entries().iter().map(|entry| match entry.value.data {
                    ComposeValue::Null => (entry.key.clone(), ComposeValue::Null),
                    _ => (entry.key.clone(), self.map(&entry.value, map)),
                });
                named(listed.into_iter().chain(entries))
            }
            Form::Ports => self.ports(node, schema),
            Form::Mounts => {
                let mut mounts = self.value(node, schema);
                if let ComposeValue::List(mounts) = &mut mounts.data {
                    for (index, mount) in mounts.iter_mut().enumerate() {
                        match mount.text().map(volume::short) {
                            None => {}
                            Some(Ok(data)) => mount.data = data,
                            Some(Err(why)) => {
                                let why = format!("error decoding 'Volumes[{index}]': {why}");
                                self.errors.push((mount.span, why));
                            }
                        }
                    }
                }
                mounts.data
            }
            Form::Ulimits => {
                let mut limits = self.value(node, schema);
                if let ComposeValue::Map(entries) = &mut limits.data {
                    for entry in entries.iter_mut().filter(|entry| entry.value.is_empty()) {
                        entry.value.data = ComposeValue::Map(Vec::new());
                    }
                }
                limits.data
            }
            Form::References | Form::Logging => self.value(node, schema).data,
            Form::External => ComposeValue::Bool(!matches!(
                node.data,
                ComposeValue::Bool(false) | ComposeValue::Null
            )),
        }
    }

    fn text(&mut self, node: &ComposeNode) -> ComposeValue {
        if !matches!(node.data, ComposeValue::Text(_) | ComposeValue::Null) {
            let value = node.go_value();
            let (path, found) = (&self.path, node.go_type());
            let why = format!(
                "'{path}' expected type 'string', got unconvertible type '{found}', value: '{value}'"
            );
            self.errors.push((node.span, why));
        }
        node.data.clone()
    }

    fn ports(&mut self, node: &ComposeNode, schema: &Schema) -> ComposeValue {
        let Schema::List(item, _) = schema else {
            return ComposeValue::Null;
        };
        let mut ports = Vec::new();
        for (index, port) in node.items().iter().enumerate() {
            let Some(text) = port.printed() else {
                ports.push(self.within(&format!("[{index}]"), port, item));
                continue;
            };
            if let ComposeValue::Float(_) = port.data {
                self.error(port.span, "invalid type float64 for port");
                break;
            }
            match self.short_port(&text) {
                Ok(more) => ports.extend(more),
                Err(why) => self.error(port.span, &why),
            }
        }
        ComposeValue::List(ports)
    }

    fn short_port(&mut self, text: &str) -> Result<Vec<ComposeNode>, String> {
        let (mut found, _) = values::port_spec(text)?;
        // The client sorts target ports as text.
        found.order_by_key(|port| format!("{}/{}", port.target_port, port.protocol));
        if let [_, written, address] = text.rsplitn(3, ':').collect::<Vec<_>>()[..]
            && address
                .trim_matches(['[', ']'])
                .parse()
                .is_ok_and(|ip: IpAddr| !ip.is_unspecified())
        {
            for ports in found.chunk_by(|a, b| a.target_port == b.target_port) {
                let published = match ports {
                    [port] if !written.is_empty() => port.published_port.to_string(),
                    _ => written.to_owned(),
                };
                let _ = writeln!(
                    self.notices,
                    "WARN[0000] ignoring IP-address ({address}:{published}:{}/{}) service will \
                     listen on '0.0.0.0'",
                    ports[0].target_port, ports[0].protocol
                );
            }
        }
        let ports = found.iter().map(|port| {
            mapping([
                (
                    "mode",
                    ComposeValue::Text(port.publish_mode.as_str().to_owned()),
                ),
                ("target", ComposeValue::Int(port.target_port.into())),
                ("published", ComposeValue::Int(port.published_port.into())),
                (
                    "protocol",
                    ComposeValue::Text(port.protocol.as_str().to_owned()),
                ),
            ])
        });
        Ok(ports.map(ComposeNode::new).collect())
    }
}

impl ComposeNode {
    /// Whether a value of this schema is what Go calls its zero value.
    pub(super) fn is_zero(&self, schema: &Schema) -> bool {
        self.is_empty() || (matches!(schema, Schema::Duration) && self.duration() == Some(0))
    }
}

/// A number as docker stores it in an integer field.
fn truncated(node: &ComposeNode) -> Option<i64> {
    match node.data {
        ComposeValue::Float(number) => to_int(number.trunc()),
        _ => node.int(),
    }
}

/// The name of a key in docker's types.
fn field(key: &str) -> String {
    match key {
        "healthcheck" => "HealthCheck".to_owned(),
        "memory" | "subpath" => key.to_owned(),
        _ if key.contains(['_', '-']) => key.to_owned(),
        _ => {
            let (first, rest) = key.split_at(1);
            first.to_ascii_uppercase() + rest
        }
    }
}

/// Puts the keys of a mapping in docker's order; unknown keys come last, sorted.
pub(super) fn order(entries: &mut [ComposeEntry], map: &Map) {
    order_names(entries);
    entries.order_by_key(|entry| {
        let place = map.keys.iter().position(|key| key.name == entry.key);
        place.unwrap_or(usize::MAX)
    });
}

/// The same value with all keys sorted.
fn sorted(value: &ComposeNode) -> ComposeNode {
    let data = match &value.data {
        ComposeValue::List(items) => ComposeValue::List(items.iter().map(sorted).collect()),
        ComposeValue::Map(entries) => named(
            entries
                .iter()
                .map(|entry| (entry.key.clone(), sorted(&entry.value).data)),
        ),
        data => data.clone(),
    };
    let span = value.span;
    ComposeNode { data, span }
}

/// A mapping with keys in this order, without empty values.
pub(super) fn mapping<const N: usize>(entries: [(&str, ComposeValue); N]) -> ComposeValue {
    let entries = entries.into_iter();
    let entries = entries.map(|(key, data)| ComposeEntry::new(key, ComposeNode::new(data)));
    ComposeValue::Map(entries.filter(|entry| !entry.value.is_empty()).collect())
}

/// A mapping sorted by name. Of entries with the same name, the last one wins.
pub(super) fn named(entries: impl IntoIterator<Item = (String, ComposeValue)>) -> ComposeValue {
    let entries: crate::base::collections::BTreeMap<String, ComposeValue> =
        entries.into_iter().collect_tree();
    let entries = entries.into_iter();
    let mut entries: Vec<ComposeEntry> = entries
        .map(|(name, data)| ComposeEntry::new(&name, ComposeNode::new(data)))
        .collect();
    order_names(&mut entries);
    ComposeValue::Map(entries)
}

fn strings(texts: Vec<String>) -> ComposeValue {
    let texts = texts.into_iter();
    ComposeValue::List(
        texts
            .map(|text| ComposeNode::new(ComposeValue::Text(text)))
            .collect(),
    )
}

/// The strings of a list of scalars, or a single string.
pub(super) fn texts(node: &ComposeNode) -> Vec<String> {
    match &node.data {
        ComposeValue::Text(text) => vec![text.clone()],
        _ => node
            .items()
            .iter()
            .filter_map(ComposeNode::printed)
            .collect(),
    }
}

/// `key: value` or `- key=value`
pub(super) fn pairs(node: &ComposeNode) -> Vec<(String, Option<String>)> {
    let listed = node.items().iter().filter_map(ComposeNode::text);
    let listed = listed.map(|text| match text.split_once('=') {
        Some((key, value)) => (key.to_owned(), Some(value.to_owned())),
        None => (text.to_owned(), None),
    });
    let mapped = node.entries().iter();
    let mapped = mapped.map(|entry| (entry.key.clone(), entry.value.printed()));
    mapped.chain(listed).collect()
}

/// `host:address` lines; those of a mapping are sorted.
fn hosts(node: &ComposeNode) -> Vec<String> {
    let mapped = node
        .entries()
        .iter()
        .filter_map(|ComposeEntry { key, value, .. }| {
            let address = value.printed()?;
            Some(match value.data {
                ComposeValue::Int(_) | ComposeValue::Float(_) => {
                    format!("{key}:%!s({}={address})", value.go_type())
                }
                _ => format!("{key}:{address}"),
            })
        });
    let mut lines: Vec<String> = mapped.collect();
    lines.order();
    lines.extend(texts(node).iter().map(|line| line.replacen('=', ":", 1)));
    let lines = lines.iter().filter_map(|line| {
        let (host, address) = line.split_once(':')?;
        let bare = address
            .strip_prefix('[')
            .and_then(|rest| rest.strip_suffix(']'));
        Some(format!("{host}:{}", bare.unwrap_or(address)))
    });
    lines.collect()
}
