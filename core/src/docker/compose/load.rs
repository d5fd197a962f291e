//! Reads and merges stack files.
//!
//! Upstream: docker/cli `cli/command/stack/loader/loader.go`, `cli/compose/loader/loader.go`. The
//! steps run in docker's order, because only the first error is reported.

use std::cell::RefCell;
use std::fmt::Write as _;

use super::error::ComposeError;
use super::interpolate::interpolate;
use super::merge::merge;
use super::normal::{named, normal, pairs, texts};
use super::parse::{ParsedFile, parse};
use super::schema::{KeyEffect, Map, validate};
use super::tables::{self, EXTENSIONS, FILE, SERVICE};
use super::template::substitute;
use super::types::{ServiceConfig, StackConfig, is_external};
use super::value::{ComposeEntry, ComposeNode, ComposeValue};
use super::volume;
use crate::base::budget::TEXT_BYTES_MAX;
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, FlatMap, StableSort as _};
use crate::base::diagnostic::Span;
use crate::manager::control::is_image_reference;
use crate::shell::{HostShells, absolute, directory};

/// The newest version of the format, which is also the default.
const NEWEST: &str = "3.13";

const USE_DEPLOY: &str = "Set resource limits using deploy.resources";

/// Keys of services that docker refuses, with its messages.
const FORBIDDEN: [(&str, &str); 8] = [
    ("cpu_quota", USE_DEPLOY),
    ("cpu_shares", USE_DEPLOY),
    ("cpuset", USE_DEPLOY),
    ("extends", "Support for `extends` is not implemented yet."),
    ("mem_limit", USE_DEPLOY),
    ("memswap_limit", USE_DEPLOY),
    (
        "volume_driver",
        "Instead of setting the volume driver on the service, define a volume using the top-level \
         `volumes` option and specify the driver there.",
    ),
    (
        "volumes_from",
        "To share a volume between services, define it using the top-level `volumes` option and \
         reference it from each service that shares it using the service-level `volumes` option.",
    ),
];

/// The purpose of loading files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// To deploy them.
    Deploy,
    /// To print them.
    Print {
        /// Whether variables are replaced.
        interpolates: bool,
    },
}

/// Loads and merges stack files; later ones override earlier ones.
pub(crate) fn load_files(
    client: &HostShells,
    names: &[String],
    purpose: Purpose,
) -> Result<StackConfig, ComposeError> {
    let Some(first) = names.first() else {
        return Err(ComposeError::new(
            "Specify a Compose file (with --compose-file)",
        ));
    };
    let input = client.input();
    if input.is_none() && names.iter().any(|name| name == "-") {
        return Err(ComposeError::new(
            "a stack file that is typed at the terminal is not simulated",
        )
        .unsupported());
    }
    let first = client.path(first);
    let working_directory = directory(&first);
    let mut files = Vec::new();
    for name in names {
        let text = match &input {
            Some(input) if name == "-" => input,
            _ => client.read(name).map_err(ComposeError::new)?,
        };
        files.push((name, parse(text).map_err(|error| error.in_file(name))?));
    }
    let mut notices = String::new();
    let mut whole: Option<StackConfig> = None;
    for (name, file) in &mut files {
        let version = version(&file.root);
        let loaded = match &whole {
            Some(base) if base.version != version => Err(ComposeError::new(format!(
                "version mismatched between two composefiles : {} and {version}",
                base.version
            ))),
            _ => one(client, name, file, working_directory, purpose, &mut notices),
        };
        let loaded = loaded.map_err(|error| error.in_file(name).after(&notices))?;
        match &mut whole {
            None => whole = Some(loaded),
            Some(base) => merge(base, loaded).map_err(|error| error.after(&notices))?,
        }
    }
    let mut whole = whole.unwrap_or_default();
    let roots: Vec<&ComposeNode> = files.iter().map(|(_, file)| &file.root).collect();
    whole.warnings = warnings(&roots);
    whole.notices = notices;
    Ok(whole)
}

/// Checks that every service has a valid image. Docker does this after its warnings.
pub(crate) fn require_images(config: &StackConfig) -> Result<(), ComposeError> {
    for service in &config.services {
        let image = service.body.text_of("image");
        let why = if image.is_empty() {
            "no image specified"
        } else if is_image_reference(&image) {
            continue;
        } else {
            "invalid reference format"
        };
        let name = &service.name;
        let message = format!("invalid image reference for service {name}: {why}");
        let error = match &service.unset_in_image {
            Some((names, span)) => ComposeError::at(*span, message).with_help(Some(format!(
                "the image is {image:?}: export a value for {names} (docker stack does not read .env)"
            ))),
            None => ComposeError::at(service.span, message),
        };
        return Err(error.in_file(&service.file));
    }
    Ok(())
}

/// The absolute paths of the files that stack files refer to: env files, and the data of secrets
/// and configs. Invalid stack files are skipped.
pub fn further_files(client: &HostShells, names: &[String]) -> Vec<String> {
    referred_files(client, names).into_keys().collect()
}

/// The same, each with its name in the stack file, which is relative to the first of them.
pub(crate) fn referred_files(client: &HostShells, names: &[String]) -> BTreeMap<String, String> {
    let all = referred(client, names, &named_files).into_iter();
    all.map(|(path, name, _)| (path, name)).collect_tree()
}

/// The same, each with what it is for.
pub(crate) fn file_uses(client: &HostShells, names: &[String]) -> FlatMap<String, FileUse> {
    let all = referred(client, names, &named_files).into_iter();
    all.map(|(path, _, usage)| (path, usage)).collect_tree()
}

/// What a stack file names another file for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileUse {
    Variables,
    Secret,
    Config,
}

/// The paths of the files with the variables of one service.
pub(crate) fn env_files(client: &HostShells, names: &[String], service: &str) -> Vec<String> {
    let own = |root: &ComposeNode| {
        let files = texts(root.at("services").at(service).at("env_file"));
        files
            .into_iter()
            .map(|it| (it, FileUse::Variables))
            .collect()
    };
    referred(client, names, &own)
        .into_iter()
        .map(|it| it.0)
        .collect()
}

/// Picks some of the files that a stack file names.
type FilePicker<'p> = &'p dyn Fn(&ComposeNode) -> Vec<(String, FileUse)>;

fn referred(
    client: &HostShells,
    names: &[String],
    pick: FilePicker<'_>,
) -> Vec<(String, String, FileUse)> {
    let first = client.path(names.first().map_or("", String::as_str));
    let mut found = Vec::new();
    for name in names {
        let root = client.read(name).ok().and_then(|text| parse(text).ok());
        let Some(ParsedFile { mut root, .. }) = root else {
            continue;
        };
        // Loading the files reports invalid variables.
        let _ = interpolate(&mut root, &|variable: &str| client.variable(variable));
        for (file, usage) in pick(&root) {
            found.push((absolute(directory(&first), &file), file, usage));
        }
    }
    found
}

/// The files that a stack file names, each as often as it does.
fn named_files(root: &ComposeNode) -> Vec<(String, FileUse)> {
    let services = section(root, "services").iter();
    let env_files = services.flat_map(|it| texts(it.value.at("env_file")));
    let mut all: Vec<_> = env_files.map(|it| (it, FileUse::Variables)).collect();
    for (key, usage) in [("secrets", FileUse::Secret), ("configs", FileUse::Config)] {
        let objects = section(root, key).iter();
        all.extend(
            objects.filter_map(|it| Some((it.value.get("file")?.text()?.to_owned(), usage))),
        );
    }
    all
}

/// The variables in a string that are unset or empty, and its location.
fn unset_variables(node: &ComposeNode, client: &HostShells) -> Option<(String, Span)> {
    let names = RefCell::new(Vec::new());
    let note = |name: &str| {
        let value = client.variable(name);
        if value.is_none_or(str::is_empty) {
            names.borrow_mut().push(name.to_owned());
        }
        value
    };
    substitute(node.text()?, &note).ok()?;
    let names = names.into_inner();
    (!names.is_empty()).then(|| (names.join(", "), node.span))
}

fn one(
    client: &HostShells,
    name: &str,
    ParsedFile { root, not_json }: &mut ParsedFile,
    working_directory: &str,
    purpose: Purpose,
    notices: &mut String,
) -> Result<StackConfig, ComposeError> {
    let version = version(root);
    let unset_in_images: Vec<_> = (section(root, "services").iter())
        .map(|service| unset_variables(service.value.at("image"), client))
        .collect();
    forbidden(root, purpose)?;
    let interpolates = purpose
        != Purpose::Print {
            interpolates: false,
        };
    if interpolates {
        interpolate(root, &|variable: &str| client.variable(variable))?;
    }
    let minor = minor_version(&version, root.at("version").span)?;
    if let Some(error) = not_json.take() {
        return Err(error);
    }
    validate(root, minor, FILE)?;
    let files = named_files(root)
        .into_iter()
        .filter_map(|it| client.read(&absolute(working_directory, &it.0)).ok());
    if files.map(|text| text.len() as u64).sum::<u64>() > TEXT_BYTES_MAX as u64 {
        return Err(ComposeError::too_large("files"));
    }
    let context = LoadContext {
        client,
        directory: working_directory,
        minor,
    };
    let mut config = StackConfig {
        version,
        ..StackConfig::default()
    };
    for (entry, unset_in_image) in section(root, "services").iter().zip(unset_in_images) {
        // The address of a port is all that docker logs about a service.
        let logged_length = notices.len();
        let body = service(&entry.value, &context, notices)?;
        config.services.push(ServiceConfig {
            name: entry.key.clone(),
            file: name.to_owned(),
            span: entry.value.span,
            body,
            unset_in_image,
            dropped_ports: Vec::new(),
            ignored_keys: ignored_keys(&entry.value),
            has_port_address: notices.len() > logged_length,
        });
    }
    config.services.order_by(|a, b| a.name.cmp(&b.name));
    for (kind, map, objects) in [
        ("network", &tables::NETWORK, &mut config.networks),
        ("volume", &tables::VOLUME, &mut config.volumes),
        ("secret", &tables::SECRET, &mut config.secrets),
        ("config", &tables::CONFIG, &mut config.configs),
    ] {
        for entry in section(root, &format!("{kind}s")) {
            let object = object(kind, map, entry, &context, notices)?;
            objects.insert(entry.key.clone(), object);
        }
    }
    let mut whole = normal("", root, &EXTENSIONS, notices)?;
    if let ComposeValue::Map(entries) = &mut whole.data {
        config.extensions = std::mem::take(entries);
    }
    Ok(config)
}

/// The context in which a file is read.
struct LoadContext<'a> {
    client: &'a HostShells,
    /// The base directory of relative paths.
    directory: &'a str,
    /// The minor version of the format: 3.`minor`.
    minor: u8,
}

fn service(
    node: &ComposeNode,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<ComposeNode, ComposeError> {
    let mut body = normal("", node, &SERVICE, notices)?;
    if let Some(ComposeValue::List(mounts)) = body.get_mut("volumes").map(|mounts| &mut mounts.data)
    {
        for mount in mounts {
            let resolved = volume::resolve(mount, context.client, context.directory);
            resolved.map_err(|why| ComposeError::at(mount.span, why))?;
        }
    }
    let variables = environment(node, context)?;
    if !variables.is_empty() {
        let values = variables.into_iter();
        let values = values
            .map(|(name, value)| (name, value.map_or(ComposeValue::Null, ComposeValue::Text)));
        body.set("environment", named(values), &SERVICE);
    }
    Ok(body)
}

/// The variables of env files, overridden by those of the service itself. A variable without a
/// value, or with an empty one, takes the value from the client's environment, if there is one.
fn environment(
    node: &ComposeNode,
    context: &LoadContext<'_>,
) -> Result<BTreeMap<String, Option<String>>, ComposeError> {
    let mut of_files = BTreeMap::new();
    let files = node.at("env_file");
    for file in texts(files) {
        let name = absolute(context.directory, &file);
        let at_files = |why: String| ComposeError::at(files.span, why);
        let content = context.client.read(&name).map_err(at_files)?;
        env_file(content, context.client, &mut of_files).map_err(at_files)?;
    }
    let all = of_files.into_iter().chain(pairs(node.at("environment")));
    let all = all.map(|(name, value)| {
        let own = context.client.variable(&name).map(str::to_owned);
        let value = match value {
            Some(value) if value.is_empty() => Some(own.unwrap_or(value)),
            Some(value) => Some(value),
            None => own,
        };
        (name, value)
    });
    Ok(all.collect_tree())
}

/// Lines of `KEY=VALUE` (docker/cli `opts/file.go`).
pub(crate) fn env_file(
    content: &str,
    client: &HostShells,
    variables: &mut BTreeMap<String, Option<String>>,
) -> Result<(), String> {
    let content = content.strip_prefix('\u{feff}').unwrap_or(content);
    for line in content.lines() {
        let line = line.trim_start();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let (key, value) = match line.split_once('=') {
            Some((key, value)) => (key, Some(value)),
            None => (line, None),
        };
        if key.is_empty() {
            return Err(format!("no variable name on line '{line}'"));
        }
        if key.contains([' ', '\t']) {
            return Err(format!(
                "poorly formatted environment: variable '{key}' contains whitespaces"
            ));
        }
        // A name without a value takes that of the client's environment, or is omitted.
        if let Some(value) = value.or_else(|| client.variable(key)) {
            variables.insert(key.to_owned(), Some(value.to_owned()));
        }
    }
    Ok(())
}

fn section<'n>(root: &'n ComposeNode, name: &str) -> &'n [ComposeEntry] {
    root.at(name).entries()
}

/// The version of the format.
pub(super) fn version(root: &ComposeNode) -> String {
    let text = root.get("version").map(ComposeNode::go_value);
    text.filter(|text| !matches!(text.as_str(), "" | "3"))
        .unwrap_or_else(|| NEWEST.to_owned())
}

pub(super) fn minor_version(text: &str, span: Span) -> Result<u8, ComposeError> {
    let minor = text
        .strip_prefix("3.")
        .filter(|minor| !minor.starts_with('0') || *minor == "0");
    match minor.and_then(|minor| minor.parse().ok()) {
        Some(minor @ 0..=13) => Ok(minor),
        _ => {
            let message = format!("unsupported Compose file version: {text}");
            let help = format!("3.0 to {NEWEST} are known; without `version` it is {NEWEST}");
            Err(ComposeError::at(span, message).with_help(Some(help)))
        }
    }
}

fn forbidden(root: &ComposeNode, purpose: Purpose) -> Result<(), ComposeError> {
    let mut found = FlatMap::new();
    let mut place = None;
    for service in section(root, "services") {
        for (key, why) in FORBIDDEN {
            if let Some(entry) = service.value.entry(key) {
                found.insert(key, why);
                place.get_or_insert(entry.key_span);
            }
        }
    }
    let Some(place) = place else {
        return Ok(());
    };
    let message = if purpose == Purpose::Deploy {
        let lines = explained(&found);
        format!("Compose file contains unsupported options:\n\n{lines}\n")
    } else {
        "Configuration contains forbidden properties".to_owned()
    };
    Err(ComposeError::at(place, message))
}

fn ignored_keys(service: &ComposeNode) -> Vec<&'static str> {
    SERVICE
        .keys
        .iter()
        .filter(|key| !matches!(key.effect, KeyEffect::Used) && service.get(key.name).is_some())
        .map(|key| key.name)
        .collect()
}

/// Docker's warnings about keys without effect.
fn warnings(roots: &[&ComposeNode]) -> String {
    let mut unsupported = BTreeSet::new();
    let mut deprecated = FlatMap::new();
    for service in roots.iter().flat_map(|root| section(root, "services")) {
        for key in SERVICE.keys {
            match key.effect {
                _ if service.value.get(key.name).is_none() => {}
                KeyEffect::Used => {}
                KeyEffect::Unsupported => drop(unsupported.insert(key.name)),
                KeyEffect::Deprecated(why) => drop(deprecated.insert(key.name, why)),
            }
        }
    }
    let mut text = String::new();
    if !unsupported.is_empty() {
        let keys: Vec<&str> = unsupported.into_iter().collect();
        let _ = writeln!(text, "Ignoring unsupported options: {}\n", keys.join(", "));
    }
    if !deprecated.is_empty() {
        let lines = explained(&deprecated);
        let _ = writeln!(text, "Ignoring deprecated options:\n\n{lines}\n");
    }
    text
}

fn explained(keys: &FlatMap<&str, &str>) -> String {
    let lines = keys.iter().map(|(key, why)| format!("{key}: {why}"));
    lines.collect::<Vec<_>>().join("\n\n")
}

/// A network, volume, secret or config.
fn object(
    kind: &str,
    map: &'static Map,
    entry: &ComposeEntry,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<ComposeNode, ComposeError> {
    let key = &entry.key;
    let refuse = |why: String| ComposeError::at(entry.key_span, why);
    let mut object = normal(&format!("[{key}]"), &entry.value, map, notices)?;
    if is_external(&object) {
        let conflicts = ["driver", "driver_opts", "labels"].into_iter();
        let mut conflicts = conflicts.filter(|key| kind == "volume" && object.get(key).is_some());
        if let Some(other) = conflicts.next() {
            return Err(refuse(format!(
                "conflicting parameters \"external\" and {other:?} specified for volume {key:?}"
            )));
        }
        let (name, old_name) = (
            object.text_of("name"),
            entry.value.at("external").text_of("name"),
        );
        let name = match (name.is_empty(), old_name.is_empty()) {
            (true, true) => key.clone(),
            (false, true) => name,
            (false, false) => {
                return Err(refuse(format!(
                    "{kind} {key}: {kind}.external.name and {kind}.name conflict; only use \
                     {kind}.name"
                )));
            }
            (true, false) => {
                // `name` exists since this version.
                if map.key("name", context.minor).is_some() {
                    let _ = writeln!(
                        notices,
                        "WARN[0000] {kind} {key}: {kind}.external.name is deprecated in favor of \
                         {kind}.name"
                    );
                }
                old_name
            }
        };
        object.set("name", ComposeValue::Text(name), map);
    } else if matches!(kind, "network" | "volume") {
        // Docker keeps extensions only for external objects.
        if let ComposeValue::Map(entries) = &mut object.data {
            entries.retain(|entry| map.keys.iter().any(|key| key.name == entry.key));
        }
    } else if object.get("driver").is_some() {
        if object.get("file").is_some() {
            return Err(refuse(format!(
                "{kind} {key}: {kind}.driver and {kind}.file conflict; only use {kind}.driver"
            )));
        }
    } else {
        let file = absolute(context.directory, &object.text_of("file"));
        object.set("file", ComposeValue::Text(file), map);
    }
    Ok(object)
}
