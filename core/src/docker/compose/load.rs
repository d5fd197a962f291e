//! Reads and merges stack files.
//!
//! Upstream: docker/cli `cli/command/stack/loader/loader.go`, `cli/compose/loader/loader.go`. The
//! steps run in docker's order, because only the first error is reported.

use std::cell::RefCell;
use std::fmt::Write as _;

use super::error::ComposeError;
use super::interpolate::interpolate;
use super::merge::merge;
use super::normal::{normalize, pairs, texts, variable_mapping};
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
    let mut files = parse_files(client, names)?;
    let first_path = client.path(first);
    let context = LoadContext {
        client,
        directory: directory(&first_path),
        purpose,
    };

    let mut notices = String::new();
    let mut merged: Option<StackConfig> = None;
    for (name, file) in names.iter().zip(&mut files) {
        let version = version(&file.root);
        let result = match &merged {
            Some(base) if base.version != version => Err(ComposeError::new(format!(
                "version mismatched between two composefiles : {} and {version}",
                base.version
            ))),
            _ => load_file(name, file, &context, &mut notices),
        };
        let loaded = result.map_err(|error| error.in_file(name).after(&notices))?;

        match &mut merged {
            None => merged = Some(loaded),
            Some(base) => merge(base, loaded).map_err(|error| error.after(&notices))?,
        }
    }

    let mut config = merged.unwrap_or_default();
    let roots: Vec<&ComposeNode> = files.iter().map(|file| &file.root).collect();
    config.warnings = warnings(&roots);
    config.notices = notices;
    Ok(config)
}

/// Reads and parses files. The name `-` stands for standard input.
fn parse_files(client: &HostShells, names: &[String]) -> Result<Vec<ParsedFile>, ComposeError> {
    let input = client.input();
    if input.is_none() && names.iter().any(|name| name == "-") {
        let message = "a stack file that is typed at the terminal is not simulated";
        return Err(ComposeError::new(message).unsupported());
    }

    let mut files = Vec::new();
    for name in names {
        let text = match &input {
            Some(input) if name == "-" => input,
            _ => client.read(name).map_err(ComposeError::new)?,
        };
        files.push(parse(text).map_err(|error| error.in_file(name))?);
    }
    Ok(files)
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
                "the image is {image:?}: export a value for {names} (docker stack does not read \
                 .env)"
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

/// The files that stack files refer to, by absolute path. Each has its name as it is written, which
/// is relative to the first stack file.
pub(crate) fn referred_files(client: &HostShells, names: &[String]) -> BTreeMap<String, String> {
    locate_files(client, names, &named_files)
        .into_iter()
        .map(|(path, file)| (path, file.name))
        .collect_tree()
}

/// The files that stack files refer to, by absolute path, each with what it is for.
pub(crate) fn file_uses(client: &HostShells, names: &[String]) -> FlatMap<String, FileUse> {
    locate_files(client, names, &named_files)
        .into_iter()
        .map(|(path, file)| (path, file.usage))
        .collect_tree()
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
    let pick = |root: &ComposeNode| named_env_files(root.at("services").at(service));
    locate_files(client, names, &pick)
        .into_iter()
        .map(|(path, _)| path)
        .collect()
}

/// A file that a stack file names.
struct FileMention {
    /// The path as it is written.
    name: String,
    usage: FileUse,
}

/// Picks some of the files that a stack file names.
type FilePicker<'p> = &'p dyn Fn(&ComposeNode) -> Vec<FileMention>;

/// Returns the files that `pick` finds in stack files, each after its absolute path.
fn locate_files(
    client: &HostShells,
    names: &[String],
    pick: FilePicker<'_>,
) -> Vec<(String, FileMention)> {
    let first = client.path(names.first().map_or("", String::as_str));
    let mut files = Vec::new();
    for name in names {
        let root = client.read(name).ok().and_then(|text| parse(text).ok());
        let Some(ParsedFile { mut root, .. }) = root else {
            continue;
        };

        // Loading the files reports invalid variables.
        let _ = interpolate(&mut root, &|variable: &str| client.variable(variable));
        for file in pick(&root) {
            files.push((absolute(directory(&first), &file.name), file));
        }
    }
    files
}

/// The files that a stack file names, each as often as it does.
fn named_files(root: &ComposeNode) -> Vec<FileMention> {
    let mut files = Vec::new();
    for service in section(root, "services") {
        files.extend(named_env_files(&service.value));
    }

    for (key, usage) in [("secrets", FileUse::Secret), ("configs", FileUse::Config)] {
        for object in section(root, key) {
            if let Some(name) = object.value.at("file").text() {
                files.push(FileMention {
                    name: name.to_owned(),
                    usage,
                });
            }
        }
    }
    files
}

fn named_env_files(service: &ComposeNode) -> Vec<FileMention> {
    texts(service.at("env_file"))
        .into_iter()
        .map(|name| FileMention {
            name,
            usage: FileUse::Variables,
        })
        .collect()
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

/// Validates and normalises one file. Output that docker logs meanwhile is added to `notices`.
fn load_file(
    name: &str,
    file: &mut ParsedFile,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<StackConfig, ComposeError> {
    // The version and the images are read as they are written, before variables are replaced.
    let version = version(&file.root);
    let unset_in_images: Vec<_> = section(&file.root, "services")
        .iter()
        .map(|service| unset_variables(service.value.at("image"), context.client))
        .collect();

    let minor = interpolate_and_validate(file, &version, context)?;
    let root = &file.root;
    check_size_of_named_files(root, context)?;

    let mut config = StackConfig {
        version,
        ..StackConfig::default()
    };
    for (entry, unset_in_image) in section(root, "services").iter().zip(unset_in_images) {
        // The address of a port is all that docker logs about a service.
        let logged_length = notices.len();
        let body = load_service(&entry.value, context, notices)?;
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

    load_objects(&mut config, root, minor, context, notices)?;
    if let ComposeValue::Map(entries) = normalize("", root, &EXTENSIONS, notices)?.data {
        config.extensions = entries;
    }
    Ok(config)
}

/// Adds the networks, volumes, secrets and configs of a file of version 3.`minor` to `config`.
fn load_objects(
    config: &mut StackConfig,
    root: &ComposeNode,
    minor: u8,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<(), ComposeError> {
    for (kind, map, objects) in [
        ("network", &tables::NETWORK, &mut config.networks),
        ("volume", &tables::VOLUME, &mut config.volumes),
        ("secret", &tables::SECRET, &mut config.secrets),
        ("config", &tables::CONFIG, &mut config.configs),
    ] {
        for entry in section(root, &format!("{kind}s")) {
            let object = load_object(kind, map, entry, minor, context, notices)?;
            objects.insert(entry.key.clone(), object);
        }
    }
    Ok(())
}

/// Replaces the variables of a file and validates it. Returns the minor version of its format.
fn interpolate_and_validate(
    file: &mut ParsedFile,
    version: &str,
    context: &LoadContext<'_>,
) -> Result<u8, ComposeError> {
    let root = &mut file.root;
    check_forbidden_keys(root, context.purpose)?;

    let interpolates = match context.purpose {
        Purpose::Deploy => true,
        Purpose::Print { interpolates } => interpolates,
    };
    if interpolates {
        interpolate(root, &|variable: &str| context.client.variable(variable))?;
    }

    let minor = minor_version(version, root.at("version").span)?;
    if let Some(error) = file.not_json.take() {
        return Err(error);
    }
    validate(root, minor, FILE)?;
    Ok(minor)
}

fn check_size_of_named_files(
    root: &ComposeNode,
    context: &LoadContext<'_>,
) -> Result<(), ComposeError> {
    let total_bytes: u64 = named_files(root)
        .iter()
        .map(|file| absolute(context.directory, &file.name))
        .filter_map(|path| context.client.read(&path).ok())
        .map(|text| text.len() as u64)
        .sum();
    if total_bytes > TEXT_BYTES_MAX as u64 {
        return Err(ComposeError::too_large("files"));
    }
    Ok(())
}

/// The context in which a file is read.
struct LoadContext<'a> {
    client: &'a HostShells,
    /// The base directory of relative paths.
    directory: &'a str,
    purpose: Purpose,
}

/// Normalises a service, makes its bind mounts absolute, and reads its env files.
fn load_service(
    node: &ComposeNode,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<ComposeNode, ComposeError> {
    let mut body = normalize("", node, &SERVICE, notices)?;
    if let Some(volumes) = body.get_mut("volumes")
        && let ComposeValue::List(mounts) = &mut volumes.data
    {
        for mount in mounts {
            let resolved = volume::resolve(mount, context.client, context.directory);
            resolved.map_err(|why| ComposeError::at(mount.span, why))?;
        }
    }

    let variables = environment(node, context)?;
    if !variables.is_empty() {
        body.set("environment", variable_mapping(variables), &SERVICE);
    }
    Ok(body)
}

/// The variables of env files, overridden by those of the service itself. A variable without a
/// value, or with an empty one, takes the value from the client's environment, if there is one.
fn environment(
    node: &ComposeNode,
    context: &LoadContext<'_>,
) -> Result<BTreeMap<String, Option<String>>, ComposeError> {
    let mut from_files = BTreeMap::new();
    let files = node.at("env_file");
    for file in texts(files) {
        let name = absolute(context.directory, &file);
        let at_files = |why: String| ComposeError::at(files.span, why);
        let content = context.client.read(&name).map_err(at_files)?;
        read_env_file_into(content, context.client, &mut from_files).map_err(at_files)?;
    }

    let declared = from_files.into_iter().chain(pairs(node.at("environment")));
    let resolved = declared.map(|(name, value)| {
        let client_value = context.client.variable(&name).map(str::to_owned);
        let value = match value {
            Some(value) if value.is_empty() => Some(client_value.unwrap_or(value)),
            Some(value) => Some(value),
            None => client_value,
        };
        (name, value)
    });
    Ok(resolved.collect_tree())
}

/// Adds the `KEY=VALUE` lines of an env file to `variables` (docker/cli `opts/file.go`). The map
/// allows variables without a value, but an env file never adds one.
pub(crate) fn read_env_file_into(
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

fn check_forbidden_keys(root: &ComposeNode, purpose: Purpose) -> Result<(), ComposeError> {
    let mut reasons = FlatMap::new();
    let mut first_span = None;
    for service in section(root, "services") {
        for (key, why) in FORBIDDEN {
            if let Some(entry) = service.value.entry(key) {
                reasons.insert(key, why);
                first_span.get_or_insert(entry.key_span);
            }
        }
    }
    let Some(first_span) = first_span else {
        return Ok(());
    };

    let message = if purpose == Purpose::Deploy {
        let lines = explained(&reasons);
        format!("Compose file contains unsupported options:\n\n{lines}\n")
    } else {
        "Configuration contains forbidden properties".to_owned()
    };
    Err(ComposeError::at(first_span, message))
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
            if service.value.get(key.name).is_none() {
                continue;
            }
            match key.effect {
                KeyEffect::Used => {}
                KeyEffect::Unsupported => {
                    unsupported.insert(key.name);
                }
                KeyEffect::Deprecated(why) => {
                    deprecated.insert(key.name, why);
                }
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

/// Normalises a network, volume, secret or config of a file of version 3.`minor`.
fn load_object(
    kind: &str,
    map: &'static Map,
    entry: &ComposeEntry,
    minor: u8,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<ComposeNode, ComposeError> {
    let key = &entry.key;
    let refuse = |why: String| ComposeError::at(entry.key_span, why);
    let mut object = normalize(&format!("[{key}]"), &entry.value, map, notices)?;

    if is_external(&object) {
        if kind == "volume" {
            check_external_volume(key, &object).map_err(refuse)?;
        }
        let name = external_name(kind, map, entry, &object, minor, notices).map_err(refuse)?;
        object.set("name", ComposeValue::Text(name), map);
    } else if matches!(kind, "network" | "volume") {
        // Docker keeps extensions only for external objects.
        if let ComposeValue::Map(entries) = &mut object.data {
            entries.retain(|field| map.keys.iter().any(|known| known.name == field.key));
        }
    } else if object.get("driver").is_some() {
        // A secret or config takes its content either from a driver or from a file.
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

fn check_external_volume(key: &str, volume: &ComposeNode) -> Result<(), String> {
    for setting in ["driver", "driver_opts", "labels"] {
        if volume.get(setting).is_some() {
            return Err(format!(
                "conflicting parameters \"external\" and {setting:?} specified for volume {key:?}"
            ));
        }
    }
    Ok(())
}

/// Returns the name in the swarm of an external object: its `name`, the older `external.name`, or
/// else its key. `object` is the normal form of `entry`.
fn external_name(
    kind: &str,
    map: &Map,
    entry: &ComposeEntry,
    object: &ComposeNode,
    minor: u8,
    notices: &mut String,
) -> Result<String, String> {
    let key = &entry.key;
    let name = object.text_of("name");
    let deprecated_name = entry.value.at("external").text_of("name");
    if deprecated_name.is_empty() {
        return Ok(if name.is_empty() { key.clone() } else { name });
    }
    if !name.is_empty() {
        return Err(format!(
            "{kind} {key}: {kind}.external.name and {kind}.name conflict; only use {kind}.name"
        ));
    }

    // Docker warns only if the version of the file has `name`.
    if map.key("name", minor).is_some() {
        let _ = writeln!(
            notices,
            "WARN[0000] {kind} {key}: {kind}.external.name is deprecated in favor of {kind}.name"
        );
    }
    Ok(deprecated_name)
}
