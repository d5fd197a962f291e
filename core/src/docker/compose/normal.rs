//! Normalises stack files: expands short forms, converts units, puts keys in docker's order and
//! omits empty values. The table of keys says how.
//!
//! Upstream: docker/cli `cli/compose/loader/loader.go`. The file has been validated, so a value
//! that does not fit here is treated as absent.

use std::fmt::Write as _;
use std::net::IpAddr;

use super::error::ComposeError;
use super::schema::{Key, Map, Others, PrintRule, Schema};
use super::value::{ComposeEntry, ComposeNode, ComposeValue, resolve_plain_scalar, to_int};
use super::volume;
use super::yaml::order_names;
use crate::base::collections::{BTreeMap, CollectTree as _, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::format_duration;
use crate::docker::cli::values;
use crate::state::model::PortConfig;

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

/// A mapping in normal form.
pub(super) struct NormalizedMapping {
    pub(super) node: ComposeNode,
    /// Whether a port was written with an address, which the normal form lacks.
    pub(super) has_port_address: bool,
}

/// Normalises a mapping, which errors call `path`. Output that docker logs meanwhile is added to
/// `notices`.
pub(super) fn normalize(
    path: &str,
    node: &ComposeNode,
    map: &Map,
    notices: &mut String,
) -> Result<NormalizedMapping, ComposeError> {
    let mut normalizer = Normalizer {
        path: path.to_owned(),
        notices,
        errors: Vec::new(),
        has_port_address: false,
    };
    let data = normalizer.map(node, map);
    let Some(&(span, _)) = normalizer.errors.first() else {
        let span = node.span;
        return Ok(NormalizedMapping {
            node: ComposeNode { data, span },
            has_port_address: normalizer.has_port_address,
        });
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
    has_port_address: bool,
}

impl Normalizer<'_> {
    fn error(&mut self, span: Span, why: &str) {
        let why = format!("error decoding '{}': {why}", self.path);
        self.errors.push((span, why));
    }

    /// Normalises a child of the current value. `part` is its field name, or `[index]`.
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
            Schema::Either(schemas) => match schemas.iter().find(|it| it.takes(&node.data)) {
                Some(schema) => return self.value(node, schema),
                None => ComposeValue::Null,
            },
            Schema::Map(map) => self.map(node, map),
            Schema::List(item, _) => ComposeValue::List(self.items(node, item)),
            Schema::Duration if node.is_negative_duration() => node.data.clone(),
            Schema::Duration => match node.duration() {
                Some(duration_ns) => ComposeValue::Text(format_duration(duration_ns)),
                None => ComposeValue::Null,
            },
            schema if schema.takes(&node.data) => match truncated(node) {
                Some(number) => ComposeValue::Int(number),
                None => node.data.clone(),
            },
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
            let is_second_row = map.keys[..index].iter().any(|row| row.name == key.name);
            if !is_second_row && let Some(entry) = node.entry(key.name) {
                entries.extend(self.known_entry(entry, key));
            } else if key.printed == PrintRule::Always {
                entries.push(ComposeEntry::new(key.name, zero_value(&key.value)));
            }
        }

        for entry in node.entries() {
            let is_known = map.keys.iter().any(|key| key.name == entry.key);
            if !is_known {
                entries.extend(self.unknown_entry(entry, map));
            }
        }

        order(&mut entries, map);
        ComposeValue::Map(entries)
    }

    /// Normalises an entry whose key is in the table. Returns `None` if docker omits it.
    fn known_entry(&mut self, entry: &ComposeEntry, key: &Key) -> Option<ComposeEntry> {
        let value = self.within(&field_name(key.name), &entry.value, &key.value);
        let is_kept = match key.printed {
            PrintRule::Filled => !value.is_zero(&key.value),
            PrintRule::Given | PrintRule::Always => value.data != ComposeValue::Null,
        };
        is_kept.then(|| ComposeEntry {
            value,
            ..entry.clone()
        })
    }

    /// Normalises an entry whose key is not in the table. Returns `None` if docker omits it.
    fn unknown_entry(&mut self, entry: &ComposeEntry, map: &Map) -> Option<ComposeEntry> {
        let value = match map.others {
            Others::Names(schema)
            | Others::LooseNames(schema)
            | Others::AnyKey(schema)
            | Others::Words(schema) => self.value(&entry.value, schema),
            _ if map.extensions_since.is_some() && entry.key.starts_with("x-") => {
                sorted(&entry.value)
            }
            _ => return None,
        };
        Some(ComposeEntry {
            value,
            ..entry.clone()
        })
    }

    /// Converts a value to the canonical shape of its `form`.
    fn form(&mut self, form: Form, node: &ComposeNode, schema: &Schema) -> ComposeValue {
        match form {
            Form::Unread => ComposeValue::Null,
            Form::Text => self.text(node),
            Form::Texts => text_list(texts(node)),
            Form::Command => self.command(node),
            Form::Test => match node.text() {
                Some(line) => text_list(vec!["CMD-SHELL".to_owned(), line.to_owned()]),
                None => text_list(texts(node)),
            },
            Form::Labels => label_mapping(node),
            Form::Variables => variable_mapping(pairs(node)),
            Form::Hosts => text_list(hosts(node)),
            Form::Count => self.count(node),
            Form::Ratio => ratio(node),
            Form::Bytes => self.bytes(node),
            // A string is short for a mapping with only the first key.
            Form::Short(map) => match (node.text(), map.keys.first()) {
                (Some(text), Some(key)) if !text.is_empty() => {
                    ComposeValue::Map(vec![ComposeEntry::new(key.name, node.clone())])
                }
                _ => self.map(node, map),
            },
            Form::Networks(map) => self.networks(node, map),
            Form::Ports => self.ports(node, schema),
            Form::Mounts => self.mounts(node, schema),
            Form::Ulimits => self.ulimits(node, schema),
            // These forms only matter when files are merged.
            Form::References | Form::Logging => self.value(node, schema).data,
            // The older `external: {name: ...}` means true.
            Form::External => ComposeValue::Bool(!matches!(
                node.data,
                ComposeValue::Bool(false) | ComposeValue::Null
            )),
        }
    }

    fn command(&mut self, node: &ComposeNode) -> ComposeValue {
        match node.text().map(values::split_command_line) {
            Some(Ok(words)) => text_list(words),
            Some(Err(why)) => {
                self.error(node.span, &why);
                ComposeValue::Null
            }
            None => text_list(texts(node)),
        }
    }

    fn count(&mut self, node: &ComposeNode) -> ComposeValue {
        let number = truncated(node).unwrap_or_default();
        if number < 0 {
            let path = &self.path;
            let why = format!("cannot parse '{path}', {number} overflows uint");
            self.errors.push((node.span, why));
        }
        ComposeValue::Int(number)
    }

    fn bytes(&mut self, node: &ComposeNode) -> ComposeValue {
        match values::parse_bytes(&node.printed().unwrap_or_default()) {
            Ok(0) => ComposeValue::Null,
            Ok(bytes) => ComposeValue::Text(bytes.to_string()),
            Err(why) => {
                self.error(node.span, &why);
                ComposeValue::Null
            }
        }
    }

    /// Returns a mapping from each network to its settings, also for a list of names.
    fn networks(&mut self, node: &ComposeNode, map: &Map) -> ComposeValue {
        let listed = node
            .items()
            .iter()
            .filter_map(ComposeNode::text)
            .map(|name| (name.to_owned(), ComposeValue::Null));
        let mapped = node.entries().iter().map(|entry| match entry.value.data {
            ComposeValue::Null => (entry.key.clone(), ComposeValue::Null),
            _ => (entry.key.clone(), self.map(&entry.value, map)),
        });
        sorted_mapping(listed.chain(mapped))
    }

    /// Returns all mounts in the long syntax.
    fn mounts(&mut self, node: &ComposeNode, schema: &Schema) -> ComposeValue {
        let mut mounts = match self.value(node, schema).data {
            ComposeValue::List(mounts) => mounts,
            other => return other,
        };

        for (index, mount) in mounts.iter_mut().enumerate() {
            match mount.text().map(volume::parse_short) {
                None => {}
                Some(Ok(data)) => mount.data = data,
                Some(Err(why)) => {
                    let why = format!("error decoding 'Volumes[{index}]': {why}");
                    self.errors.push((mount.span, why));
                }
            }
        }
        ComposeValue::List(mounts)
    }

    fn ulimits(&mut self, node: &ComposeNode, schema: &Schema) -> ComposeValue {
        let mut limits = self.value(node, schema);
        if let ComposeValue::Map(entries) = &mut limits.data {
            for entry in entries.iter_mut().filter(|entry| entry.value.is_empty()) {
                entry.value.data = ComposeValue::Map(Vec::new());
            }
        }
        limits.data
    }

    fn text(&mut self, node: &ComposeNode) -> ComposeValue {
        if !matches!(node.data, ComposeValue::Text(_) | ComposeValue::Null) {
            let value = node.go_value();
            let path = &self.path;
            let go_type = node.go_type();
            let why = format!(
                "'{path}' expected type 'string', got unconvertible type '{go_type}', value: \
                 '{value}'"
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
                Ok(expanded) => ports.extend(expanded),
                Err(why) => self.error(port.span, &why),
            }
        }
        ComposeValue::List(ports)
    }

    /// Expands a port or a range in the short syntax to ports in the long syntax.
    fn short_port(&mut self, text: &str) -> Result<Vec<ComposeNode>, String> {
        let mut ports = values::port_spec(text)?.ports;
        // The client sorts target ports as text.
        ports.order_by_key(|port| format!("{}/{}", port.target_port, port.protocol));
        self.warn_of_address(text, &ports);
        Ok(ports.iter().copied().map(long_port).collect())
    }

    /// Logs for each target port of `ADDRESS:PUBLISHED:TARGET` that the address is ignored.
    fn warn_of_address(&mut self, text: &str, ports: &[PortConfig]) {
        let parts: Vec<&str> = text.rsplitn(3, ':').collect();
        let [_target, written_published, address] = parts[..] else {
            return;
        };
        let ip = address.trim_matches(['[', ']']).parse::<IpAddr>();
        let is_specific = ip.is_ok_and(|ip| !ip.is_unspecified());
        if !is_specific {
            return;
        }

        self.has_port_address = true;
        for same_target in ports.chunk_by(|a, b| a.target_port == b.target_port) {
            let published = match same_target {
                [port] if !written_published.is_empty() => port.published_port.to_string(),
                _ => written_published.to_owned(),
            };
            let _ = writeln!(
                self.notices,
                "WARN[0000] ignoring IP-address ({address}:{published}:{}/{}) service will \
                 listen on '0.0.0.0'",
                same_target[0].target_port, same_target[0].protocol
            );
        }
    }
}

/// Rounds a number to a `float32`. The way through text keeps its shortest digits, where a cast
/// would turn 0.1 into 0.10000000149.
fn ratio(node: &ComposeNode) -> ComposeValue {
    let rounded: Option<f32> = node.printed().and_then(|text| text.parse().ok());
    resolve_plain_scalar(&rounded.unwrap_or_default().to_string())
}

fn long_port(port: PortConfig) -> ComposeNode {
    let mode = port.publish_mode.as_str().to_owned();
    let protocol = port.protocol.as_str().to_owned();
    ComposeNode::new(mapping([
        ("mode", ComposeValue::Text(mode)),
        ("target", ComposeValue::Int(port.target_port.into())),
        ("published", ComposeValue::Int(port.published_port.into())),
        ("protocol", ComposeValue::Text(protocol)),
    ]))
}

/// Returns Go's zero value for a key that is a string or a number.
fn zero_value(schema: &Schema) -> ComposeNode {
    let empty_text = ComposeValue::Text(String::new());
    if schema.takes(&empty_text) {
        ComposeNode::new(empty_text)
    } else {
        ComposeNode::new(ComposeValue::Int(0))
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
fn field_name(key: &str) -> String {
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

/// Returns a copy of a value with the keys of all its mappings sorted.
fn sorted(value: &ComposeNode) -> ComposeNode {
    let data = match &value.data {
        ComposeValue::List(items) => ComposeValue::List(items.iter().map(sorted).collect()),
        ComposeValue::Map(entries) => sorted_mapping(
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
    let entries = entries
        .into_iter()
        .map(|(key, data)| ComposeEntry::new(key, ComposeNode::new(data)))
        .filter(|entry| !entry.value.is_empty());
    ComposeValue::Map(entries.collect())
}

/// A mapping sorted by name. Of entries with the same name, the last one wins.
pub(super) fn sorted_mapping(
    entries: impl IntoIterator<Item = (String, ComposeValue)>,
) -> ComposeValue {
    let by_name: BTreeMap<String, ComposeValue> = entries.into_iter().collect_tree();
    let mut entries: Vec<ComposeEntry> = by_name
        .into_iter()
        .map(|(name, data)| ComposeEntry::new(&name, ComposeNode::new(data)))
        .collect();
    order_names(&mut entries);
    ComposeValue::Map(entries)
}

/// A sorted mapping of labels. A label without a value is empty.
fn label_mapping(node: &ComposeNode) -> ComposeValue {
    let entries = pairs(node)
        .into_iter()
        .map(|(name, value)| (name, ComposeValue::Text(value.unwrap_or_default())));
    sorted_mapping(entries)
}

/// A sorted mapping of variables. A variable without a value is null.
pub(super) fn variable_mapping(
    variables: impl IntoIterator<Item = (String, Option<String>)>,
) -> ComposeValue {
    let entries = variables
        .into_iter()
        .map(|(name, value)| (name, value.map_or(ComposeValue::Null, ComposeValue::Text)));
    sorted_mapping(entries)
}

fn text_list(texts: Vec<String>) -> ComposeValue {
    let items = texts
        .into_iter()
        .map(|text| ComposeNode::new(ComposeValue::Text(text)));
    ComposeValue::List(items.collect())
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

/// Returns the keys and values of a mapping, or of a list of `key=value`.
pub(super) fn pairs(node: &ComposeNode) -> Vec<(String, Option<String>)> {
    let lines = node.items().iter().filter_map(ComposeNode::text);
    let listed = lines.map(|text| match text.split_once('=') {
        Some((key, value)) => (key.to_owned(), Some(value.to_owned())),
        None => (text.to_owned(), None),
    });
    let mapped = node
        .entries()
        .iter()
        .map(|entry| (entry.key.clone(), entry.value.printed()));
    mapped.chain(listed).collect()
}

/// `host:address` lines; those of a mapping are sorted.
fn hosts(node: &ComposeNode) -> Vec<String> {
    let mut lines: Vec<String> = node.entries().iter().filter_map(host_line).collect();
    lines.order();
    lines.extend(texts(node).iter().map(|line| line.replacen('=', ":", 1)));
    lines
        .iter()
        .filter_map(|line| without_address_brackets(line))
        .collect()
}

fn host_line(entry: &ComposeEntry) -> Option<String> {
    let ComposeEntry { key, value, .. } = entry;
    let address = value.printed()?;
    Some(match value.data {
        // This is what Go's `%s` makes of a number.
        ComposeValue::Int(_) | ComposeValue::Float(_) => {
            format!("{key}:%!s({}={address})", value.go_type())
        }
        _ => format!("{key}:{address}"),
    })
}

/// Turns `host:[::1]` into `host:::1`. Returns `None` for a line without a colon.
fn without_address_brackets(line: &str) -> Option<String> {
    let (host, address) = line.split_once(':')?;
    let bare = address
        .strip_prefix('[')
        .and_then(|inner| inner.strip_suffix(']'));
    Some(format!("{host}:{}", bare.unwrap_or(address)))
}
