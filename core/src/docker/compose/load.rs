//! Reads and merges stack files.
//!
//! Upstream: docker/cli `cli/command/stack/loader/loader.go`, `cli/compose/loader/loader.go`. The
//! steps run in docker's order, because only the first error is reported.

use std::cell::RefCell;
use std::fmt::Write as _;

use super::error::ComposeError;
use super::interpolate::interpolate;
use super::merge::merge;
use super::normal::{NormalizedMapping, normalize, pairs, texts, variable_mapping};
use super::parse::{ParsedFile, parse};
use super::schema::{KeyEffect, Map, validate};
use super::tables::{self, EXTENSIONS, FILE, SERVICE};
use super::template::substitute;
use super::types::{Objects, ServiceConfig, StackConfig, is_external};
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
pub fn load_files(
    client: &HostShells,
    names: &[String],
    purpose: Purpose,
) -> Result<StackConfig, ComposeError> {
    let Some(first) = names.first() else {
        return Err(
            ComposeError::new("Specify a Compose file (with --compose-file)").lower_case_from_29(),
        );
    };
    let mut files = parse_files(client, names)?;
    let first_path = client.path(first);
    let context = LoadContext {
        client,
        directory: directory(&first_path),
        purpose,
    };

    // Docker logs notices while it loads, so an error is printed after those so far.
    let mut notices = String::new();
    let mut configs = Vec::new();
    for (name, file) in names.iter().zip(&mut files) {
        let config = check_same_version(configs.first(), &file.root)
            .and_then(|()| load_file(name, file, &context, &mut notices))
            .map_err(|error| error.in_file(name).with_notices(&notices))?;
        configs.push(config);
    }

    let mut configs = configs.into_iter();
    let mut merged = configs.next().unwrap_or_default();
    for config in configs {
        merge(&mut merged, config).map_err(|error| error.with_notices(&notices))?;
    }

    let roots: Vec<&ComposeNode> = files.iter().map(|file| &file.root).collect();
    Ok(StackConfig {
        notices,
        warnings: warnings(&roots),
        ..merged
    })
}

/// Refuses a file whose version differs from that of the earlier files, if there are any.
fn check_same_version(
    earlier: Option<&StackConfig>,
    root: &ComposeNode,
) -> Result<(), ComposeError> {
    let version = version(root);
    match earlier {
        Some(earlier) if earlier.version != version => Err(ComposeError::new(format!(
            "version mismatched between two composefiles : {} and {version}",
            earlier.version
        ))),
        _ => Ok(()),
    }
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

/// Replaces the variables of one file in place, validates it, and returns its normal form. Output
/// that docker logs meanwhile is added to `notices`.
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

    let mut services = Vec::new();
    for (entry, unset_in_image) in section(root, "services").iter().zip(unset_in_images) {
        let service = load_service(&entry.value, context, notices)?;
        services.push(ServiceConfig {
            name: entry.key.clone(),
            file: name.to_owned(),
            span: entry.value.span,
            body: service.node,
            unset_in_image,
            dropped_ports: Vec::new(),
            ignored_keys: ignored_keys(&entry.value),
            has_port_address: service.has_port_address,
        });
    }
    services.order_by(|a, b| a.name.cmp(&b.name));

    Ok(StackConfig {
        version,
        services,
        networks: load_objects(StackObjectKind::Network, root, minor, context, notices)?,
        volumes: load_objects(StackObjectKind::Volume, root, minor, context, notices)?,
        secrets: load_objects(StackObjectKind::Secret, root, minor, context, notices)?,
        configs: load_objects(StackObjectKind::Config, root, minor, context, notices)?,
        extensions: load_extensions(root, notices)?,
        ..StackConfig::default()
    })
}

/// Returns the top-level entries whose keys begin with `x-`.
fn load_extensions(
    root: &ComposeNode,
    notices: &mut String,
) -> Result<Vec<ComposeEntry>, ComposeError> {
    match normalize("", root, &EXTENSIONS, notices)?.node.data {
        ComposeValue::Map(entries) => Ok(entries),
        _ => Ok(Vec::new()),
    }
}

/// What a top-level section other than `services` defines.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StackObjectKind {
    Network,
    Volume,
    Secret,
    Config,
}

impl StackObjectKind {
    /// The word in docker's messages. Its plural is the key of the section.
    const fn word(self) -> &'static str {
        match self {
            Self::Network => "network",
            Self::Volume => "volume",
            Self::Secret => "secret",
            Self::Config => "config",
        }
    }

    const fn schema(self) -> &'static Map {
        match self {
            Self::Network => &tables::NETWORK,
            Self::Volume => &tables::VOLUME,
            Self::Secret => &tables::SECRET,
            Self::Config => &tables::CONFIG,
        }
    }
}

/// Normalises the objects of one kind in a file of version 3.`minor`.
fn load_objects(
    kind: StackObjectKind,
    root: &ComposeNode,
    minor: u8,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<Objects, ComposeError> {
    let mut objects = Objects::new();
    for entry in section(root, &format!("{}s", kind.word())) {
        let object = load_object(kind, entry, minor, context, notices)?;
        objects.insert(entry.key.clone(), object);
    }
    Ok(objects)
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
) -> Result<NormalizedMapping, ComposeError> {
    let mut service = normalize("", node, &SERVICE, notices)?;
    let body = &mut service.node;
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
    Ok(service)
}

/// The variables of env files, overridden by those of the service itself. A variable without a
/// value, or with an empty one, takes the value from the client's environment, if there is one.
fn environment(
    node: &ComposeNode,
    context: &LoadContext<'_>,
) -> Result<BTreeMap<String, Option<String>>, ComposeError> {
    let from_files = env_file_variables(node.at("env_file"), context)?
        .into_iter()
        .map(|(name, value)| (name, Some(value)));
    let declared = from_files.chain(pairs(node.at("environment")));

    let resolved = declared.map(|(name, value)| {
        let lacks_value = value.as_deref().is_none_or(str::is_empty);
        let value = match context.client.variable(&name) {
            Some(client_value) if lacks_value => Some(client_value.to_owned()),
            _ => value,
        };
        (name, value)
    });
    Ok(resolved.collect_tree())
}

/// The limit for a file of the key `env_file`, which is also that for a stack file.
pub(crate) const ENV_FILE_BYTES_MAX: usize = 1 << 20;

/// Returns the message for an env file that is over [`ENV_FILE_BYTES_MAX`].
pub(crate) fn env_file_too_large(name: &str) -> String {
    let mebibytes = ENV_FILE_BYTES_MAX >> 20;
    format!("{name} is over the limit of {mebibytes} MiB for an env file")
}

/// Reads the files of the key `env_file`. The last line that sets a variable counts.
fn env_file_variables(
    files: &ComposeNode,
    context: &LoadContext<'_>,
) -> Result<BTreeMap<String, String>, ComposeError> {
    const BYTE_ORDER_MARK: char = '\u{feff}';

    let at_files = |why: String| ComposeError::at(files.span, why);
    let mut variables = BTreeMap::new();
    for file in texts(files) {
        let path = absolute(context.directory, &file);
        let content = context.client.read(&path).map_err(at_files)?;
        if content.len() > ENV_FILE_BYTES_MAX {
            return Err(at_files(env_file_too_large(&file)).unsupported());
        }
        let text = content.strip_prefix(BYTE_ORDER_MARK).unwrap_or(content);
        for line in text.lines() {
            let variable = parse_env_line(line, context.client)
                .map_err(|error| at_files(error.stack_message()))?;
            if let Some((name, value)) = variable {
                variables.insert(name, value);
            }
        }
    }
    Ok(variables)
}

/// Why a line of an env file is refused.
pub(crate) enum EnvLineError {
    NoName { line: String },
    BlankInName { name: String },
}

impl EnvLineError {
    /// Docker's reason, without the words that a command puts before it.
    pub(crate) fn reason(&self) -> String {
        match self {
            Self::NoName { line } => format!("no variable name on line '{line}'"),
            Self::BlankInName { name } => format!("variable '{name}' contains whitespaces"),
        }
    }

    /// The error of `docker stack`.
    fn stack_message(&self) -> String {
        match self {
            Self::NoName { .. } => self.reason(),
            Self::BlankInName { .. } => format!("poorly formatted environment: {}", self.reason()),
        }
    }
}

/// Returns the name and the value that a line of an env file sets, if any (docker/cli
/// `opts/file.go`). A name alone takes the value from the client's environment, or sets nothing.
pub(crate) fn parse_env_line(
    line: &str,
    client: &HostShells,
) -> Result<Option<(String, String)>, EnvLineError> {
    let line = line.trim_start();
    if line.is_empty() || line.starts_with('#') {
        return Ok(None);
    }

    let (name, value) = match line.split_once('=') {
        Some((name, value)) => (name, Some(value)),
        None => (line, None),
    };
    if name.is_empty() {
        return Err(EnvLineError::NoName {
            line: line.to_owned(),
        });
    }
    if name.contains([' ', '\t']) {
        return Err(EnvLineError::BlankInName {
            name: name.to_owned(),
        });
    }

    let value = value.or_else(|| client.variable(name));
    Ok(value.map(|value| (name.to_owned(), value.to_owned())))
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

    if purpose != Purpose::Deploy {
        let message = "Configuration contains forbidden properties";
        return Err(ComposeError::at(first_span, message));
    }
    let lines = explained(&reasons);
    let message = format!("Compose file contains unsupported options:\n\n{lines}\n");
    Err(ComposeError::at(first_span, message).lower_case_from_29())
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
    kind: StackObjectKind,
    entry: &ComposeEntry,
    minor: u8,
    context: &LoadContext<'_>,
    notices: &mut String,
) -> Result<ComposeNode, ComposeError> {
    let key = &entry.key;
    let word = kind.word();
    let schema = kind.schema();
    let refuse = |why: String| ComposeError::at(entry.key_span, why);
    let mut object = normalize(&format!("[{key}]"), &entry.value, schema, notices)?.node;

    if is_external(&object) {
        if kind == StackObjectKind::Volume {
            check_external_volume(key, &object).map_err(refuse)?;
        }
        let name = external_name(word, schema, entry, &object, minor, notices).map_err(refuse)?;
        object.set("name", ComposeValue::Text(name), schema);
        return Ok(object);
    }

    match kind {
        // Docker keeps the `x-` keys of networks and volumes only if they are external.
        StackObjectKind::Network | StackObjectKind::Volume => {
            if let ComposeValue::Map(entries) = &mut object.data {
                entries.retain(|field| schema.keys.iter().any(|known| known.name == field.key));
            }
        }
        // The content comes either from a file or from a driver.
        StackObjectKind::Secret | StackObjectKind::Config => {
            if object.get("driver").is_none() {
                let file = absolute(context.directory, &object.text_of("file"));
                object.set("file", ComposeValue::Text(file), schema);
            } else if object.get("file").is_some() {
                return Err(refuse(format!(
                    "{word} {key}: {word}.driver and {word}.file conflict; only use {word}.driver"
                )));
            }
        }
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
