//! The commands for the images of an engine.
//!
//! Upstream: docker/cli `cli/command/image`; moby
//! `daemon/images/{image,image_list,image_inspect,image_tag}.go`. `registry` pulls, pushes and logs
//! in, `remove` removes and prunes, `pin` resolves the images of services.

mod containerd_prune;
pub(crate) mod pin;
mod registry;
mod remove;

pub(crate) use pin::{Lookup, pin};
pub(in crate::docker) use registry::pull_refusal;
pub(crate) use registry::{pull, pull_with_progress, push};
pub(crate) use remove::{prune, prune_text, remove};

use super::{Execution, Wait, filter, join};
use crate::base::collections::{BTreeSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::image::ImageCommand;
use crate::docker::cli::print::{ImageListOptions, InspectFormat};
use crate::docker::cli::values::{ListFilter, parse_moment};
use crate::docker::cli::{ClientRelease, CommandOutput, print};
use crate::manager::control::{Refusal, is_image_reference};
use crate::node::agent::{ContainerArgv, ContainerOf};
use crate::shell::matches_pattern;
use crate::state::api;
use crate::state::context::Context;
use crate::state::engine::{ImageBackend, LocalImage, WellKnownImage, image_id, split_name};
use crate::state::registry::{full_name, is_listed, local_name, locate};
use crate::swarm::Swarm;

/// The Engine API's value for a number that the engine has not computed.
const NOT_COMPUTED: i64 = -1;

/// The hostname of the machine at which a command or request runs.
pub(in crate::docker) fn host(context: &Context, at: NodeId) -> String {
    context.machine(at).hostname.clone()
}

/// The containers of a machine that were created from an image.
pub(super) fn users<'s>(swarm: &'s Swarm, at: NodeId, image: &LocalImage) -> Vec<ContainerOf<'s>> {
    swarm
        .containers(at)
        .filter(|view| view.container.image.as_ref() == Some(&image.content.digest))
        .collect()
}

/// Runs a command about images.
pub(super) fn run(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ImageCommand,
) -> Result<Execution, CommandOutput> {
    let context = &mut swarm.kernel;
    let host = &host(context, at);

    let outcome = match command {
        ImageCommand::Ls { filters, options } => ls(swarm, at, filters, options)?,
        ImageCommand::Inspect { images, format } => inspect(context, at, images, format)?,
        ImageCommand::Pull { image, quiet } => return Ok(run_pull(context, host, image, *quiet)),
        ImageCommand::Push { image, quiet } => run_push(context, host, image, *quiet)?,
        ImageCommand::Build { tags, quiet } => build(context, host, tags, *quiet)?,
        ImageCommand::Tag { source, target } => {
            tag(context, host, source, target)?;
            CommandOutput::default()
        }
        ImageCommand::Rm { images, force } => join(
            images
                .iter()
                .map(|name| remove::rm(swarm, at, name, *force)),
        ),
        ImageCommand::Prune {
            filters,
            all,
            force,
        } => remove::run_prune(swarm, at, filters, *all, *force)?,
        ImageCommand::Login {
            server,
            has_user,
            has_password,
            password_stdin,
        } => {
            registry::check_credentials(context, *has_user, *has_password, *password_stdin)?;
            registry::login(context, host, server, *has_password)
        }
        ImageCommand::Logout { server } => registry::logout(context, host, server),
    };
    Ok(outcome.into())
}

/// `docker images`
fn ls(
    swarm: &Swarm,
    at: NodeId,
    filters: &[ListFilter],
    options: &ImageListOptions,
) -> Result<CommandOutput, CommandOutput> {
    let context = &swarm.kernel;
    let machine = context.machine(at);
    let mut images = listed(context, &machine.hostname, filters)?;

    if !ClientRelease::of(machine).is_29() || !options.are_default() {
        let table = print::image_ls(&images, options, context.now)?;
        return Ok(CommandOutput::printed(table));
    }

    count_containers(swarm, at, &mut images);
    let store = context.hosts.image_store(&machine.hostname);
    Ok(CommandOutput::printed(print::image_overview(
        &images, store,
    )))
}

/// Gives each image of a machine the number of its containers.
pub(super) fn count_containers(swarm: &Swarm, at: NodeId, images: &mut [api::ImageSummary]) {
    let host = &swarm.kernel.machine(at).hostname;
    for summary in images {
        let image = find(&swarm.kernel, host, &summary.id);
        let user_count = image.map_or(0, |image| users(swarm, at, &image).len());
        summary.containers = i64::try_from(user_count).unwrap_or(i64::MAX);
    }
}

/// `docker image inspect`
fn inspect(
    context: &Context,
    at: NodeId,
    names: &[String],
    format: &InspectFormat,
) -> Result<CommandOutput, CommandOutput> {
    let mut images = Vec::new();
    let mut errors = CommandOutput::default();
    for name in names {
        match inspected(context, at, name) {
            Ok(image) => images.push(image),
            Err(refusal) => errors.append(&refusal.into()),
        }
    }
    let printed = CommandOutput::printed(print::inspect(&images, format)?);
    Ok(join([printed, errors]))
}

/// `docker pull`, which blocks the terminal until the image is complete.
fn run_pull(context: &mut Context, host: &str, image: &str, quiet: bool) -> Execution {
    let (progress, ready_at) = match pull(context, host, image) {
        Ok(pulled) => pulled,
        Err(refusal) => {
            // The client prints its notice once it has read the name, before it calls the engine.
            let shows_notice = parse_name(image).is_ok() && !quiet;
            let mut output = CommandOutput::from(refusal);
            if shows_notice {
                output.stdout = registry::default_tag_notice(image);
            }
            return output.into();
        }
    };

    let text = if quiet {
        String::new()
    } else {
        registry::default_tag_notice(image) + &progress
    };
    let printed = CommandOutput::printed(format!("{text}{}\n", full_name(image)));
    if ready_at <= context.now {
        return printed.into();
    }
    let wait = Wait::pause(Some(ready_at), printed);
    Execution::Waits(CommandOutput::default(), vec![wait])
}

/// `docker push`
fn run_push(
    context: &mut Context,
    host: &str,
    image: &str,
    quiet: bool,
) -> Result<CommandOutput, Refusal> {
    let has_login = registry::has_login(context, host, image);
    let progress = push(context, host, image, has_login)?;
    Ok(CommandOutput::printed(if quiet {
        full_name(image) + "\n"
    } else {
        registry::default_tag_notice(image) + &registry::progress_text(&progress)
    }))
}

/// Validates a reference and returns its name in an image store.
pub(in crate::docker) fn parse_name(reference: &str) -> Result<String, Refusal> {
    if is_image_reference(reference) {
        return Ok(local_name(reference));
    }
    Err(Refusal::by_client(
        if is_image_reference(&reference.to_ascii_lowercase()) {
            let path = locate(reference).path;
            format!("invalid reference format: repository name ({path}) must be lowercase")
        } else {
            "invalid reference format".to_owned()
        },
    ))
}

/// Finds an image of a machine by name, id or id prefix.
pub(super) fn find(context: &Context, host: &str, text: &str) -> Result<LocalImage, Refusal> {
    find_at(context, host, text, context.now)
}

/// Like [`find`], among the images whose pull is complete at a time.
pub(super) fn find_at(
    context: &Context,
    host: &str,
    text: &str,
    at: SimTime,
) -> Result<LocalImage, Refusal> {
    let name = parse_name(text).map_err(|it| Refusal::invalid(it.message))?;
    let store = context.images.of(host, at);

    let by_id = || {
        let prefix = format!("sha256:{}", text.trim_start_matches("sha256:"));
        let mut matches = store
            .images
            .iter()
            .filter(|image| image.id().starts_with(&prefix));
        match (matches.next(), matches.next()) {
            (Some(image), None) => Some(image),
            _ => None,
        }
    };
    let image = store.named(&name).or_else(by_id).cloned();
    image.ok_or_else(|| Refusal::not_found(format!("No such image: {name}")))
}

/// The images that match the filters, newest first.
pub(in crate::docker) fn listed(
    context: &Context,
    host: &str,
    filters: &[ListFilter],
) -> Result<Vec<api::ImageSummary>, Refusal> {
    let keys = ["dangling", "label", "before", "since", "until", "reference"];
    let mut images = filtered(context, host, filters, &keys)?;
    let store = context.hosts.image_store(host);

    if let Some(wants_dangling) = dangling(filters)? {
        images.retain(|image| {
            let is_dangling = listed_tags(image, store).is_empty();
            is_dangling == wants_dangling
        });
    }
    if filter::has_key(filters, "reference") {
        for image in &mut images {
            image.names.retain(|name| matches_reference(filters, name));
        }
        images.retain(|image| !image.names.is_empty());
    }

    images.order_by(|a, b| b.content.created_at.cmp(&a.content.created_at));
    let summary = |image: &LocalImage| api::ImageSummary {
        containers: NOT_COMPUTED,
        created: image.content.created_at,
        id: image.id(),
        repo_digests: image.digests().cloned().collect(),
        repo_tags: listed_tags(image, store),
        shared_size: NOT_COMPUTED,
        size: image.size_bytes,
        ..api::ImageSummary::default()
    };
    Ok(images.iter().map(summary).collect())
}

/// Returns the names that an engine lists as the tags of an image. The store of containerd keeps
/// the whole reference of a pull by digest, such as `nginx:latest@sha256:...`, although no command
/// finds the image by that tag.
fn listed_tags(image: &LocalImage, store: ImageBackend) -> Vec<String> {
    let tags: Vec<String> = image.tags().cloned().collect();
    if store != ImageBackend::Containerd || !tags.is_empty() {
        return tags;
    }

    let origin = &image.content.origin;
    let (origin_repository, _) = split_name(origin);
    let with_tag = |name: &String| match split_name(name) {
        (repository, digest) if repository == origin_repository => format!("{origin}@{digest}"),
        _ => name.clone(),
    };
    image.digests().map(with_tag).collect()
}

/// Whether a name of an image, or its repository, matches the pattern of a filter `reference`.
fn matches_reference(filters: &[ListFilter], name: &str) -> bool {
    let (repository, _) = split_name(name);
    filter::values(filters, "reference")
        .any(|pattern| matches_path(pattern, name) || matches_path(pattern, repository))
}

/// Matches like Go's `path.Match`, in which no wildcard matches a slash.
fn matches_path(pattern: &str, path: &str) -> bool {
    pattern.matches('/').count() == path.matches('/').count() && matches_pattern(pattern, path)
}

/// The images that pass the filters on time and labels. `keys` are the valid filters.
fn filtered(
    context: &Context,
    host: &str,
    filters: &[ListFilter],
    keys: &[&str],
) -> Result<Vec<LocalImage>, Refusal> {
    let mut images = context.images.of(host, context.now).images.clone();
    for ListFilter { key, value } in filters {
        if !keys.contains(&key.as_str()) {
            return Err(Refusal::invalid(format!("invalid filter '{key}'")));
        }

        match key.as_str() {
            "before" => {
                let limit = find(context, host, value)?.content.created_at;
                images.retain(|image| image.content.created_at < limit);
            }
            "since" => {
                let limit = find(context, host, value)?.content.created_at;
                images.retain(|image| image.content.created_at > limit);
            }
            "until" => {
                let limit = parse_moment(value, context.now).map_err(Refusal::invalid)?;
                images.retain(|image| image.content.created_at < limit);
            }
            // Simulated images have no labels.
            "label" => images.clear(),
            // The callers apply the other valid filters.
            _ => {}
        }
    }
    Ok(images)
}

/// The value of the filter `dangling`.
fn dangling(filters: &[ListFilter]) -> Result<Option<bool>, Refusal> {
    match filter::values(filters, "dangling").next() {
        None => Ok(None),
        Some("true" | "1") => Ok(Some(true)),
        Some("false" | "0") => Ok(Some(false)),
        Some(other) => Err(Refusal::invalid(format!(
            "invalid filter 'dangling=[{other}]'"
        ))),
    }
}

/// An image as `inspect` shows it.
pub(in crate::docker) fn inspected(
    context: &Context,
    at: NodeId,
    name: &str,
) -> Result<api::ImageInspect, Refusal> {
    let machine = context.machine(at);
    let image = find(context, &machine.hostname, name)?;
    // An engine pulls the variant of an image that fits its machine.
    let (os, architecture) = machine.go_platform();
    let argv = ContainerArgv::of_image(&context.settings, &image.content.origin);
    let or_null = |words: Vec<String>| (!words.is_empty()).then_some(words);

    Ok(api::ImageInspect {
        id: image.id(),
        repo_tags: image.tags().cloned().collect(),
        repo_digests: image.digests().cloned().collect(),
        created: image.content.created_at.to_rfc3339(),
        architecture,
        os,
        size: image.size_bytes,
        root_fs: api::RootFs {
            kind: "layers",
            layers: vec![layer_id(&image.content.digest)],
        },
        config: api::ImageConfig {
            cmd: or_null(argv.command),
            entrypoint: or_null(argv.entrypoint),
            ..api::ImageConfig::default()
        },
        constant: api::constant_fields("Image"),
        ..api::ImageInspect::default()
    })
}

/// The id of the only layer of an image.
fn layer_id(digest: &str) -> String {
    image_id(&format!("layer {digest}"))
}

fn short(id: &str) -> &str {
    print::short_id(id.trim_start_matches("sha256:"))
}

/// Gives an image another name.
pub(in crate::docker) fn tag(
    context: &mut Context,
    host: &str,
    source: &str,
    target: &str,
) -> Result<(), Refusal> {
    let name = parse_name(target).map_err(|why| {
        let why = why.message;
        Refusal::by_client(format!(
            "Error parsing reference: {target:?} is not a valid repository/tag: {why}"
        ))
    })?;
    if name.contains('@') {
        return Err(Refusal::by_client(
            "refusing to create a tag with a digest reference",
        ));
    }

    let mut image = find(context, host, source)?;
    give_name(context, &mut image, name);
    context.images.of_mut(host, context.now).add(image);
    Ok(())
}

fn give_name(context: &mut Context, image: &mut LocalImage, name: String) {
    // A registry has an image of its own under such a name.
    if !is_listed(&context.settings, &name) && WellKnownImage::of(&name).is_none() {
        context.images.note_name(&name, &image.content);
    }
    image.names.insert(name);
}

/// `docker build`: a new image on this machine alone. No Dockerfile is read, so its containers do
/// what the scenario says about its first name.
fn build(
    context: &mut Context,
    host: &str,
    tags: &[String],
    quiet: bool,
) -> Result<CommandOutput, Refusal> {
    let names: Vec<String> = tags
        .iter()
        .map(|tag| parse_build_tag(tag))
        .collect::<Result<_, _>>()?;

    let origin = names.first().map_or("<none>", String::as_str);
    let mut image = LocalImage {
        // Each build gets a new digest.
        content: context.images.build(origin, context.now),
        names: BTreeSet::new(),
        size_bytes: 0,
    };

    let id = image.id();
    let mut text = format!("Successfully built {}\n", short(&id));
    for name in names {
        text.extend(["Successfully tagged ", &name, "\n"]);
        give_name(context, &mut image, name);
    }
    context.images.of_mut(host, context.now).add(image);

    Ok(CommandOutput {
        stderr: format!(
            "(the Dockerfile is not run; only {host} has this image until it is pushed)\n"
        ),
        ..CommandOutput::printed(if quiet { id + "\n" } else { text })
    })
}

/// Validates a `--tag` of `docker build` and returns its name in an image store.
fn parse_build_tag(tag: &str) -> Result<String, Refusal> {
    let why = match parse_name(tag) {
        Ok(name) if !name.contains('@') => return Ok(name),
        Ok(_) => "a build cannot be tagged with a digest".to_owned(),
        Err(refusal) => refusal.message,
    };
    Err(Refusal::by_client(format!(
        "invalid argument {tag:?} for \"-t, --tag\" flag: {why}"
    )))
}
