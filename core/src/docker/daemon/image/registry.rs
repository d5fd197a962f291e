//! Pull, push, login and logout.
//!
//! Upstream: moby `distribution/{pull,pull_v2,push,push_v2,errors}.go`; docker/cli
//! `cli/command/registry`. Registries accept any credentials, and need them only for images that
//! the scenario calls `private`.

use super::{layer_id, parse_name, short};
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{self, DENIED, PullError, connection_error};
use crate::state::api::Progress;
use crate::state::context::Context;
use crate::state::engine::{HUB, ImageBackend, ImageStore, split_name};
use crate::state::registry;
use crate::state::registry::{RepositoryLocation, locate};

/// The client's notice about a reference without a tag.
pub(super) fn default_tag_notice(reference: &str) -> String {
    let has_tag = reference
        .rsplit('/')
        .next()
        .is_some_and(|last| last.contains(':'));
    if has_tag {
        String::new()
    } else {
        "Using default tag: latest\n".to_owned()
    }
}

/// Whether the client of a machine is logged in to the registry of an image.
pub(super) fn has_login(context: &Context, host: &str, reference: &str) -> bool {
    context
        .images
        .of(host, context.now)
        .logins
        .contains(&locate(reference).registry)
}

fn line(id: &str, status: impl Into<String>) -> Progress {
    Progress {
        status: status.into(),
        id: id.to_owned(),
    }
}

/// A progress message that is about no tag or layer.
fn status_line(status: String) -> Progress {
    Progress {
        status,
        id: String::new(),
    }
}

/// Progress as the client leaves it on a terminal.
pub(super) fn progress_text(progress: &[Progress]) -> String {
    let line = |Progress { status, id }: &Progress| {
        if id.is_empty() {
            format!("{status}\n")
        } else {
            format!("{id}: {status}\n")
        }
    };
    progress.iter().map(line).collect()
}

/// Pulls an image with the login of the machine's client. Returns what the client prints, and the
/// time at which the image is complete.
pub(crate) fn pull(
    context: &mut Context,
    host: &str,
    reference: &str,
) -> Result<(String, SimTime), Refusal> {
    let has_credentials = has_login(context, host, reference);
    let (progress, ready_at) = pull_with_progress(context, host, reference, has_credentials)?;
    Ok((progress_text(&progress), ready_at))
}

/// Pulls an image. Returns the engine's progress messages, and the time at which the image is
/// complete.
pub(crate) fn pull_with_progress(
    context: &mut Context,
    host: &str,
    reference: &str,
    has_credentials: bool,
) -> Result<(Vec<Progress>, SimTime), Refusal> {
    let name = parse_name(reference)?;
    let store_before = context.images.of(host, context.now);
    let backend = context.hosts.image_store(host);
    let (content, ready_at) = agent::pull(context, host, reference, has_credentials)
        .map_err(|error| pull_refusal(error, &name, backend))?;

    let location = locate(reference);
    let progress = pull_messages(&store_before, &name, &location, &content.digest);
    Ok((progress, ready_at))
}

/// Returns the engine's answer to a pull that has failed.
pub(in crate::docker) fn pull_refusal(
    error: PullError,
    name: &str,
    store: ImageBackend,
) -> Refusal {
    let text = error.text(name, store);
    match error {
        PullError::Away => Refusal::new(GrpcCode::Unknown, text),
        PullError::Denied | PullError::UnknownManifest => Refusal::not_found(text),
    }
}

/// The messages of a successful pull, which depend on what the machine had before.
fn pull_messages(
    store_before: &ImageStore,
    name: &str,
    location: &RepositoryLocation,
    digest: &str,
) -> Vec<Progress> {
    let (_, tag) = split_name(name);
    let cached = store_before.with_digest(digest);
    // Content that the machine had only under another name counts as new, but needs no layer.
    let status = if cached.is_some_and(|image| image.names.contains(name)) {
        "Image is up to date"
    } else {
        "Downloaded newer image"
    };

    let mut progress = vec![line(tag, format!("Pulling from {}", location.path))];
    if cached.is_none() {
        progress.push(line(short(&layer_id(digest)), "Pull complete"));
    }
    progress.push(status_line(format!("Digest: {digest}")));
    progress.push(status_line(format!("Status: {status} for {name}")));
    progress
}

/// Pushes an image of a machine, which takes no time. The local image gains the name
/// `REPOSITORY@DIGEST`, by which a later push knows that the registry has its layer.
pub(crate) fn push(
    context: &mut Context,
    host: &str,
    reference: &str,
    has_credentials: bool,
) -> Result<Vec<Progress>, Refusal> {
    let name = parse_name(reference)?;
    let (repository, tag) = split_name(&name);
    if name.contains('@') {
        return Err(Refusal::by_client("cannot push a digest reference"));
    }

    let store = context.images.of(host, context.now);
    let Some(mut image) = store.named(&name).cloned() else {
        return Err(missing_image_error(&store, &name));
    };
    let RepositoryLocation { registry, path } = locate(reference);
    if registry::is_away(context, &registry) {
        return Err(Refusal::by_client(connection_error(&registry)));
    }
    let is_private =
        registry::declared_image(&context.settings, reference).is_some_and(|it| it.private);
    if is_private && !has_credentials {
        return Err(Refusal::by_client(DENIED));
    }

    let digest = &image.content.digest;
    let is_new = image.names.insert(format!("{repository}@{digest}"));
    let layer_status = if is_new {
        "Pushed"
    } else {
        "Layer already exists"
    };
    let progress = vec![
        status_line(format!("The push refers to repository [{registry}/{path}]")),
        line(short(&layer_id(digest)), layer_status),
        // Manifests are not simulated, so their size is made up.
        status_line(format!("{tag}: digest: {digest} size: 1000")),
    ];

    context.images.push(&name, image.content.clone());
    context.images.of_mut(host, context.now).add(image);
    Ok(progress)
}

/// The error for pushing a name that a machine does not have.
fn missing_image_error(store: &ImageStore, name: &str) -> Refusal {
    let repository = repository_of(name);
    let has_repository = store
        .images
        .iter()
        .flat_map(|image| &image.names)
        .any(|other| repository_of(other) == repository);
    Refusal::by_client(if has_repository {
        format!("tag does not exist: {name}")
    } else {
        format!("An image does not exist locally with the tag: {repository}")
    })
}

/// The name of an image without its tag or digest.
pub(super) fn repository_of(name: &str) -> &str {
    let (repository, _) = split_name(name);
    repository
}

/// The registry that the argument of `login` or `logout` names.
fn registry_of(server: &str) -> &str {
    let server = server
        .split_once("://")
        .map_or(server, |(_, address)| address);
    match server.split('/').next().unwrap_or_default() {
        host if host.is_empty() || host.strip_prefix("index.") == Some(HUB) => HUB,
        host => host,
    }
}

/// Refuses a login without a user or a password. The simulated client does not prompt.
pub(super) fn check_credentials(
    context: &Context,
    has_user: bool,
    has_password: bool,
    password_stdin: bool,
) -> Result<(), CommandOutput> {
    if password_stdin && has_password {
        return Err(CommandOutput::refused(
            "conflicting options: cannot specify both --password and --password-stdin",
        ));
    }
    if password_stdin && !has_user {
        return Err(CommandOutput::refused(
            "the --password-stdin option requires --username to be set",
        ));
    }

    let input = context.client.input();
    let is_piped = password_stdin && input.is_some_and(|it| !it.trim().is_empty());
    if has_user && (has_password || is_piped) {
        return Ok(());
    }

    let message = "Error: Cannot perform an interactive login from a non TTY device";
    let hint = "any credentials work here: docker login -u USER -p PASSWORD";
    Err(CommandOutput::refused(message).with_hint(Some(hint.to_owned())))
}

/// `docker login`
pub(super) fn login(
    context: &mut Context,
    host: &str,
    server: &str,
    has_password_flag: bool,
) -> CommandOutput {
    let registry = registry_of(server);
    if registry::is_away(context, registry) {
        return CommandOutput::refused_by_daemon(connection_error(registry));
    }

    context
        .images
        .of_mut(host, context.now)
        .logins
        .insert(registry.to_owned());
    let mut outcome = CommandOutput::printed("Login Succeeded\n");
    if has_password_flag {
        outcome.stderr +=
            "WARNING! Using --password via the CLI is insecure. Use --password-stdin.\n";
    }
    outcome
}

/// `docker logout`
pub(super) fn logout(context: &mut Context, host: &str, server: &str) -> CommandOutput {
    let registry = registry_of(server);
    context
        .images
        .of_mut(host, context.now)
        .logins
        .remove(registry);
    let shown = if server.is_empty() {
        format!("https://index.{HUB}/v1/")
    } else {
        registry.to_owned()
    };
    CommandOutput::printed(format!("Removing login credentials for {shown}\n"))
}
