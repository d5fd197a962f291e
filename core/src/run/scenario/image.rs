//! The images section: how containers behave.

use serde::{Deserialize, Serialize};

use super::PORT_RANGE;
use super::check::{Checker, DefinedNames};
use crate::base::collections::BTreeMap;
use crate::base::diagnostic::Code;
use crate::base::units::{Bytes, Duration, Leak, Probability};
use crate::base::yaml::NodeRef;
use crate::manager::control::is_image_reference;
use crate::state::engine::{
    ALL_OTHER_IMAGES, Behaviour, Health, Image, ImageMemory, OnSigterm, OutputLine, SERVICE_TIME,
    Serving,
};

/// A smaller `memory` lacks its unit, and would let every limit pass.
const MEMORY_BYTES_MIN: u64 = 64 * 1024;

/// How the containers of an image behave.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Image"))]
#[serde(default, deny_unknown_fields)]
pub(super) struct ImageFile {
    /// The download size for nodes that do not have the image. Without a size, every node has it
    /// as long as its registry answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    size: Option<Bytes>,
    /// Time from starting a container until its process runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    start: Option<Duration>,
    /// Time from the request to stop until the process has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    stop: Option<Duration>,
    /// The process runs until it is stopped. This is the default.
    #[serde(skip_serializing_if = "Option::is_none")]
    runs: Option<Forever>,
    /// The process exits by itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    exits: Option<ExitsFile>,
    /// The process exits by itself in a random share of the containers.
    #[serde(skip_serializing_if = "Option::is_none")]
    crashes: Option<CrashesFile>,
    /// The memory that a process takes when it starts. A container above its limit is killed, and
    /// so is the largest one of a node that is full. By default, a container uses no memory.
    #[serde(skip_serializing_if = "Option::is_none")]
    memory: Option<Bytes>,
    /// The memory that a process takes in addition in each second, or with `/min` or `/h` in each
    /// minute or hour.
    #[serde(skip_serializing_if = "Option::is_none")]
    leak: Option<Leak>,
    /// The process ignores SIGTERM: stopping it takes the whole grace period.
    #[serde(skip_serializing_if = "Option::is_none")]
    ignores_sigterm: Option<bool>,
    /// The image has a health check.
    #[serde(skip_serializing_if = "Option::is_none")]
    health: Option<HealthFile>,
    /// The command shown by `docker ps`, unless the service sets one. Well-known images such as
    /// `nginx` have their own.
    #[serde(skip_serializing_if = "Option::is_none")]
    command: Option<String>,
    /// What the process prints.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    output: Vec<OutputLine>,
    /// How long a process takes to handle a request; 10ms by default (an assumption, not a
    /// measurement).
    #[serde(skip_serializing_if = "Option::is_none")]
    service_time: Option<Duration>,
    /// Different times for nodes that are slower or faster than the others, by node name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    service_time_on: BTreeMap<String, Duration>,
    /// The 99th percentile of the time to handle a request. If set, times are random, with
    /// `service_time` as the median. By default all requests take the same time.
    #[serde(skip_serializing_if = "Option::is_none")]
    service_time_p99: Option<Duration>,
    /// The port on which the process listens; connections to others are refused. By default it
    /// listens on every port, except for well-known images such as `nginx` (80).
    #[serde(skip_serializing_if = "Option::is_none")]
    port: Option<u32>,
    /// The response body. `{task}`, `{node}` and `{hostname}` (of the container) are replaced by
    /// those of the container that answers, `{client}` by the client address that it sees.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<String>,
    /// How many requests a process handles at once; the others wait. No limit by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    capacity: Option<u32>,
    /// Time until the process listens; before that, connections are refused. Unless the health
    /// check says otherwise, it passes from then on.
    #[serde(skip_serializing_if = "Option::is_none")]
    warm_up: Option<Duration>,
    /// What happens to open requests when the process is asked to stop: `finish` them (the default)
    /// or `drop` them. New ones are refused in both cases.
    #[serde(skip_serializing_if = "Option::is_none")]
    on_sigterm: Option<OnSigterm>,
    /// Every node has the image from the start.
    #[serde(skip_serializing_if = "Option::is_none")]
    preloaded: Option<bool>,
    /// The nodes that have the image from the start. With `missing`, it was built there and never
    /// pushed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    preloaded_on: Vec<String>,
    /// The registry needs a login: `docker login`, and `--with-registry-auth` for services.
    #[serde(skip_serializing_if = "Option::is_none")]
    private: Option<bool>,
    /// The image is in no registry and cannot be pulled.
    #[serde(skip_serializing_if = "Option::is_none")]
    missing: Option<bool>,
    /// The tags that the registry has for this image: `latest`, `1.28`, or `1.28*` for all that
    /// start with `1.28`. Other tags cannot be pulled unless they have their own entry. The other
    /// settings apply to all of these tags. By default every tag can be pulled.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tags: Vec<String>,
}

/// The word `forever`.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum Forever {
    /// Until it is stopped.
    Forever,
}

/// How a process exits by itself.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Exits"))]
#[serde(deny_unknown_fields)]
struct ExitsFile {
    /// The exit code.
    #[serde(default)]
    code: u8,
    /// How long the process runs before it exits.
    after: Duration,
}

/// How a process exits by itself in a random share of the containers.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Crashes"))]
#[serde(deny_unknown_fields)]
struct CrashesFile {
    /// The probability that a container is affected.
    probability: Probability,
    /// The exit code.
    #[serde(default = "default_crash_code")]
    code: u8,
    /// How long the process runs before it exits.
    after: Duration,
}

const fn default_crash_code() -> u8 {
    1
}

/// When the health check passes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Health"))]
#[serde(default, deny_unknown_fields)]
struct HealthFile {
    /// The age of a container from which the check passes.
    #[serde(skip_serializing_if = "Option::is_none")]
    passes_after: Option<Duration>,
    /// The age of a container from which the check fails.
    #[serde(skip_serializing_if = "Option::is_none")]
    fails_after: Option<Duration>,
    /// The check never passes.
    #[serde(skip_serializing_if = "Option::is_none")]
    never_passes: Option<bool>,
    /// How long the check takes; no time by default. It fails if it takes longer than its timeout.
    #[serde(skip_serializing_if = "Option::is_none")]
    takes: Option<Duration>,
}

/// Checks an image for contradictions and converts it.
pub(super) fn from_file(
    name: &str,
    file: &ImageFile,
    tree: NodeRef<'_>,
    checker: &mut Checker<'_>,
) -> Image {
    check_tags(name, &file.tags, tree, checker);
    check_memory(file, tree, checker);
    let behaviour = behaviour_from_file(file, tree, checker);

    let preloaded = file.preloaded.unwrap_or(false);
    let missing = file.missing.unwrap_or(false);
    let sources = [
        ("tags", !file.tags.is_empty()),
        ("preloaded", preloaded),
        ("missing", missing),
    ];
    refuse_several(&sources, tree, checker);

    let health = file
        .health
        .as_ref()
        .and_then(|health| health_from_file(health, tree.get("health").unwrap_or(tree), checker));
    let serving = serving_from_file(file, tree, checker);

    Image {
        size: file.size,
        start: file.start,
        stop: file.stop,
        behaviour,
        memory: ImageMemory {
            initial: file.memory,
            leak: file.leak,
        },
        ignores_sigterm: file.ignores_sigterm.unwrap_or(false),
        health,
        probe: file.health.as_ref().and_then(|health| health.takes),
        command: file.command.clone(),
        output: file.output.clone(),
        serving,
        preloaded,
        preloaded_on: file.preloaded_on.clone(),
        private: file.private.unwrap_or(false),
        missing,
        tags: file.tags.clone(),
    }
}

fn check_memory(file: &ImageFile, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    if let Some(Bytes(bytes @ 1..MEMORY_BYTES_MIN)) = file.memory {
        let message = format!("no process fits into {bytes} bytes of memory");
        let help = format!("add a unit, as in `{bytes}MiB`");
        checker.error_with_help(Code::InvalidValue, tree.value_span("memory"), message, help);
    }
}

/// Reads whether and how the process exits by itself.
fn behaviour_from_file(
    file: &ImageFile,
    tree: NodeRef<'_>,
    checker: &mut Checker<'_>,
) -> Behaviour {
    let behaviours = [
        ("runs", file.runs.is_some()),
        ("exits", file.exits.is_some()),
        ("crashes", file.crashes.is_some()),
    ];
    refuse_several(&behaviours, tree, checker);

    match (&file.exits, &file.crashes) {
        (Some(exits), _) => Behaviour::Exits {
            code: exits.code,
            after: exits.after,
        },
        (None, Some(crashes)) => Behaviour::Crashes {
            probability: crashes.probability,
            code: crashes.code,
            after: crashes.after,
        },
        (None, None) => Behaviour::Forever,
    }
}

/// Reads when the health check passes.
fn health_from_file(
    file: &HealthFile,
    tree: NodeRef<'_>,
    checker: &mut Checker<'_>,
) -> Option<Health> {
    let never_passes = file.never_passes == Some(true);
    let outcomes = [
        ("passes_after", file.passes_after.is_some()),
        ("fails_after", file.fails_after.is_some()),
        ("never_passes", never_passes),
    ];
    refuse_several(&outcomes, tree, checker);

    if never_passes {
        Some(Health::Never)
    } else if let Some(age) = file.passes_after {
        Some(Health::PassesAfter(age))
    } else if let Some(age) = file.fails_after {
        Some(Health::FailsAfter(age))
    } else if file.takes.is_some() {
        Some(Health::PassesAfter(Duration(0)))
    } else {
        let message = "the health check does not say when it passes";
        let help = "add `passes_after: 5s`, `fails_after: 5s` or `never_passes: true`";
        checker.error_with_help(Code::MissingKey, tree.span(), message, help);
        None
    }
}

/// Reads how the process answers requests.
fn serving_from_file(file: &ImageFile, tree: NodeRef<'_>, checker: &mut Checker<'_>) -> Serving {
    if file.port.is_some_and(|port| !PORT_RANGE.contains(&port)) {
        let message = "ports are numbers from 1 to 65535";
        checker.error(Code::InvalidValue, tree.value_span("port"), message);
    }
    if file.capacity == Some(0) {
        let message = "a process with a capacity of 0 would never answer";
        checker.error(Code::InvalidValue, tree.value_span("capacity"), message);
    }

    let median = file.service_time.unwrap_or(SERVICE_TIME);
    if file.service_time_p99.is_some_and(|p99| p99 < median) {
        let message = format!("the 99th percentile must not be below the median, {median}");
        let span = tree.value_span("service_time_p99");
        checker.error(Code::InvalidValue, span, message);
    }

    Serving {
        service_time: file.service_time,
        service_time_on: file.service_time_on.clone(),
        service_time_p99: file.service_time_p99,
        port: file.port,
        answer: file.answer.clone(),
        capacity: file.capacity,
        warm_up: file.warm_up,
        on_sigterm: file.on_sigterm.unwrap_or_default(),
    }
}

/// Checks the nodes that have an image from the start.
pub(super) fn check_nodes(
    name: &str,
    file: &ImageFile,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) {
    let Some(list) = tree.get("preloaded_on") else {
        return;
    };

    if name == ALL_OTHER_IMAGES || !file.tags.is_empty() {
        let message = "`preloaded_on` needs a single image, such as `app:1`";
        checker.error(Code::KeyConflict, tree.key_span("preloaded_on"), message);
    }
    refuse_several(
        &[
            ("preloaded", file.preloaded == Some(true)),
            ("preloaded_on", true),
        ],
        tree,
        checker,
    );

    for (node, tree) in file.preloaded_on.iter().zip(list.elements()) {
        names.check_node(node, tree.span(), checker);
    }
}

/// Checks that the image is a repository without a tag and that each tag is valid.
fn check_tags(name: &str, tags: &[String], tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let Some(list) = tree.get("tags") else {
        return;
    };

    if tags.is_empty() {
        let message = "an image without any tag cannot be pulled";
        let help = "write `missing: true` if that is what you mean";
        checker.error_with_help(Code::InvalidValue, list.span(), message, help);
    }
    if name == ALL_OTHER_IMAGES {
        let message = "`*` stands for images with any tag, so it cannot list `tags`";
        checker.error(Code::KeyConflict, tree.key_span("tags"), message);
        return;
    }

    // A colon after the last slash starts a tag; before it, it belongs to the registry's port.
    let last_part_start = name.rfind('/').map_or(0, |slash| slash + 1);
    if let Some(tag_offset) = name[last_part_start..].find([':', '@']) {
        let repository = &name[..last_part_start + tag_offset];
        let message = format!("`{name}` already has a tag, so it cannot list `tags`");
        let help = format!("list them under `{repository}`");
        checker.error_with_help(Code::KeyConflict, tree.key_span("tags"), message, help);
        return;
    }

    for (tag, tree) in tags.iter().zip(list.elements()) {
        check_tag(name, tag, tree, checker);
    }
}

/// Checks one entry of `tags`, which may end with `*`.
fn check_tag(repository: &str, tag: &str, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let prefix = tag.strip_suffix('*').unwrap_or(tag);
    if is_image_reference(&format!("{repository}:{prefix}")) {
        return;
    }

    let message = format!("`{tag}` is not a valid tag");
    let error = checker.error(Code::InvalidValue, tree.span(), message);
    if let Some((_, bare_tag)) = tag.rsplit_once(':') {
        let help = format!("write only the part after the colon, such as `{bare_tag}`");
        error.help = Some(help);
    }
}

/// Reports the second of several mutually exclusive keys. Each key comes with whether it is given.
fn refuse_several(keys: &[(&str, bool)], tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let mut given_keys = keys.iter().filter(|(_, is_given)| *is_given);
    if let Some((first, _)) = given_keys.next()
        && let Some((second, _)) = given_keys.next()
    {
        let message = format!("`{second}` cannot be combined with `{first}`");
        checker.error(Code::KeyConflict, tree.key_span(second), message);
    }
}

/// Converts an image back to its file form, without defaults.
pub(super) fn to_file(image: &Image) -> ImageFile {
    let mut file = ImageFile {
        size: image.size,
        start: image.start,
        stop: image.stop,
        memory: image.memory.initial,
        leak: image.memory.leak,
        ignores_sigterm: image.ignores_sigterm.then_some(true),
        health: image
            .health
            .map(|health| health_to_file(health, image.probe)),
        command: image.command.clone(),
        output: image.output.clone(),
        service_time: image.serving.service_time,
        service_time_on: image.serving.service_time_on.clone(),
        service_time_p99: image.serving.service_time_p99,
        port: image.serving.port,
        answer: image.serving.answer.clone(),
        capacity: image.serving.capacity,
        warm_up: image.serving.warm_up,
        on_sigterm: Some(image.serving.on_sigterm).filter(|it| *it != OnSigterm::Finish),
        preloaded: image.preloaded.then_some(true),
        preloaded_on: image.preloaded_on.clone(),
        private: image.private.then_some(true),
        missing: image.missing.then_some(true),
        tags: image.tags.clone(),
        ..ImageFile::default()
    };

    match image.behaviour {
        Behaviour::Forever => {}
        Behaviour::Exits { code, after } => file.exits = Some(ExitsFile { code, after }),
        Behaviour::Crashes {
            probability,
            code,
            after,
        } => {
            file.crashes = Some(CrashesFile {
                probability,
                code,
                after,
            });
        }
    }
    file
}

fn health_to_file(health: Health, takes: Option<Duration>) -> HealthFile {
    let mut file = HealthFile {
        takes,
        ..HealthFile::default()
    };
    match health {
        Health::PassesAfter(age) => file.passes_after = Some(age),
        Health::FailsAfter(age) => file.fails_after = Some(age),
        Health::Never => file.never_passes = Some(true),
    }
    file
}
