//! The routes for images and registries (moby `api/server/router/{image,distribution}`).

use serde::Serialize;

use super::{ParsedRequest, Refusal, found, list, routes};
use crate::docker::cli::print;
use crate::docker::daemon::image;
use crate::docker::http::{Response, TimedResponse};
use crate::manager::control::GrpcCode;
use crate::node::agent::{PullError, resolve};
use crate::state::api;
use crate::state::context::Context;
use crate::state::model::GO_PLATFORMS;
use crate::swarm::Swarm;

/// Answers a read-only request.
pub(super) fn read(context: &Context, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let host = &image::host(context, asked.at);
    match asked.target.path().as_slice() {
        ["images", "json"] => Ok(list(image::listed(context, host, &asked.filters()?)?)),
        ["images", name @ .., "json"] => Ok(found(&image::inspected(
            context,
            asked.at,
            &name.join("/"),
        )?)),
        ["distribution", name @ .., "json"] => distribution(context, asked, &name.join("/")),
        path => Err(routes::refuse("GET", path)),
    }
}

/// Answers a request that changes something.
pub(super) fn write(
    swarm: &mut Swarm,
    asked: &ParsedRequest<'_>,
    method: &str,
) -> Result<TimedResponse, Refusal> {
    let (context, target) = (&mut swarm.kernel, &asked.target);
    let (host, login) = (&image::host(context, asked.at), asked.login == Some(true));
    let tagged = |name: &str| with_tag(name, target.value("tag"));
    let response = match (method, target.path().as_slice()) {
        ("POST", ["auth"]) => {
            if !asked.decode::<api::AuthConfig>()?.is_login() {
                return Err(Refusal::new(
                    GrpcCode::Unauthenticated,
                    "unauthorized: incorrect username or password",
                ));
            }
            found(&api::LoggedIn {
                identity_token: "",
                status: "Login Succeeded",
            })
        }
        ("POST", ["images", "create"]) if target.value("fromSrc").is_empty() => {
            let (progress, ready_at) =
                image::pull_progress(context, host, &tagged(target.value("fromImage")), login)?;
            return Ok(TimedResponse {
                sent_at: (ready_at > context.now).then_some(ready_at),
                ..stream(&progress).into()
            });
        }
        ("POST", ["images", "prune"]) => {
            found(&image::prune(swarm, asked.at, false, &asked.filters()?)?)
        }
        ("POST", ["images", name @ .., "push"]) => {
            match image::push(context, host, &tagged(&name.join("/")), login) {
                Ok(progress) => stream(&progress),
                // The engine has begun its response before it looks for the image.
                Err(Refusal { message, .. }) => found(&api::ProgressError {
                    detail: api::ErrorResponse { message: &message },
                    error: &message,
                }),
            }
        }
        ("POST", ["images", name @ .., "tag"]) => {
            image::tag(
                context,
                host,
                &name.join("/"),
                &tagged(target.value("repo")),
            )?;
            Response::plain(201, "")
        }
        ("DELETE", ["images", name @ ..]) => list(image::remove(
            swarm,
            asked.at,
            &name.join("/"),
            target.flag("force"),
        )?),
        (method, path) => return Err(routes::refuse(method, path)),
    };
    Ok(response.into())
}

/// A reference with the parameter `tag`, which is a tag or a digest and replaces its own.
fn with_tag(reference: &str, tag: &str) -> String {
    if tag.is_empty() {
        return reference.to_owned();
    }
    let name = crate::state::registry::familiar(reference);
    let separator = if tag.contains(':') { '@' } else { ':' };
    format!(
        "{}{separator}{tag}",
        crate::state::engine::split_name(&name).0
    )
}

/// One JSON object per line.
fn stream(progress: &[api::Progress]) -> Response {
    Response {
        body: progress
            .iter()
            .map(|line| print::json(line) + "\r\n")
            .collect(),
        ..found(&())
    }
}

/// [`api::Distribution`] with platforms that are only known at run time.
#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct Manifest<'p> {
    descriptor: api::Descriptor,
    platforms: Vec<ManifestPlatform<'p>>,
}

#[derive(Serialize)]
struct ManifestPlatform<'p> {
    architecture: &'p str,
    os: &'p str,
}

/// The response of a registry about an image. Clients copy its platforms into the placement of a
/// service, so it lists none unless they are known, and the image runs on every node.
fn distribution(
    context: &Context,
    asked: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    image::parse_name(name)?;
    let content =
        resolve(context, name, asked.login == Some(true)).map_err(|error| match error {
            PullError::Denied
                if crate::state::registry::declared_image(&context.settings, name)
                    .is_some_and(|it| it.private) =>
            {
                Refusal::new(
                    GrpcCode::Unauthenticated,
                    "unauthorized: authentication required",
                )
            }
            _ => Refusal::not_found(format!("manifest unknown: {name}")),
        })?;
    let pinned = if name.contains('@') {
        name.to_owned()
    } else {
        format!("{name}@{}", content.digest)
    };
    let platforms = match image::pin::known_platforms(context, &pinned) {
        Some(known) => known
            .iter()
            .map(|it| (&*it.os, &*it.architecture))
            .collect(),
        // Such an image runs on every node, and the client copies this list into the placement of a
        // service.
        None => GO_PLATFORMS.to_vec(),
    };
    let platforms =
        (platforms.into_iter()).map(|(os, architecture)| ManifestPlatform { architecture, os });
    Ok(found(&Manifest {
        descriptor: api::Descriptor {
            media_type: "application/vnd.oci.image.index.v1+json",
            digest: content.digest.to_string(),
            size: 1_000,
        },
        platforms: platforms.collect(),
    }))
}
