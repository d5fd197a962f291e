//! Pins the image of a service to a digest, and passes a login on to its nodes.
//!
//! Upstream: docker/cli `cli/command/service/{create,update}.go`,
//! `cli/command/stack/swarm/deploy_composefile.go`; moby `client/service_create.go`,
//! `daemon/cluster/services.go`.

use std::sync::Arc;

use super::registry::has_login;
use crate::docker::cli::print;
use crate::node::agent::{origin_of, resolve};
use crate::state::context::Context;
use crate::state::engine::split_name;
use crate::state::model::{Platform, ServiceSpec, TaskSpec};
use crate::state::registry::local_name;

/// What a client does about the image of a service.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lookup {
    /// Whether the client asks the registry for the digest.
    pub(crate) resolves: bool,
    /// Whether the client sends a login; `None` if it leaves the login of the service as it is.
    pub(crate) login: Option<bool>,
}

impl Lookup {
    /// The lookup of a typed command. Without `--with-registry-auth`, even the query for the digest
    /// is anonymous.
    pub(crate) fn of_client(
        context: &Context,
        spec: &ServiceSpec,
        resolves: bool,
        with_registry_auth: bool,
    ) -> Self {
        let host = context.client.hostname();
        let image = &spec.task.container.image;
        Self {
            resolves,
            login: with_registry_auth.then(|| has_login(context, host, image)),
        }
    }
}

/// Returns the platforms of an image, if an import has shown them. Another tag is taken to be built
/// for the same ones.
pub(in crate::docker) fn known_platforms<'c>(
    context: &'c Context,
    reference: &str,
) -> Option<&'c [Platform]> {
    let observed = &context.observed.platforms;
    let name = local_name(reference);
    let (repository, _) = split_name(&name);
    let platforms = observed.get(&name).or_else(|| observed.get(repository));
    platforms.map(Vec::as_slice)
}

/// Pins the image of a spec to its digest if `lookup` asks for that, and stores its platforms, its
/// origin and the login. Returns the client's warning, which is empty unless the lookup has failed.
pub(crate) fn pin(context: &Context, spec: &mut ServiceSpec, lookup: Lookup) -> String {
    let task = Arc::make_mut(&mut spec.task);
    let container = &mut task.container;
    let reference = container.reference();
    container.set_reference(&reference);
    container.pull.has_login = lookup.login.unwrap_or(container.pull.has_login);

    let asks_registry = lookup.resolves && crate::manager::control::is_image_reference(&reference);
    let sends_login = lookup.login == Some(true);
    let warning = if asks_registry {
        resolve_digest(context, task, &reference, sends_login).err()
    } else {
        None
    };

    // A pushed image behaves like its origin, the image from which it was built or tagged.
    let container = &mut task.container;
    let name = local_name(&container.reference());
    let is_pinned = name.contains('@');
    container.pull.origin = match context.images.pushed(&name) {
        Some(content) if is_pinned => origin_of(context, &container.image, content),
        _ => None,
    };
    warning.unwrap_or_default()
}

/// Asks the registry for an image, and stores its digest and its platforms in `task`. The error is
/// the client's warning.
fn resolve_digest(
    context: &Context,
    task: &mut TaskSpec,
    reference: &str,
    sends_login: bool,
) -> Result<(), String> {
    // An image that the imported cluster could not resolve stays so until it is pushed.
    let name = local_name(reference);
    let is_unresolved =
        context.observed.unresolved.contains(&name) && context.images.pushed(&name).is_none();
    let content = match resolve(context, reference, sends_login) {
        Ok(content) if !is_unresolved => content,
        _ => return Err(print::unresolved_image(reference)),
    };

    if !reference.contains('@') {
        task.container.pull.digest = Some(content.digest);
    }
    if let Some(platforms) = known_platforms(context, &task.container.reference()) {
        task.placement.platforms = platforms.to_vec();
    }
    Ok(())
}
