//! The routes for images and registries (moby `api/server/router/{image,distribution}`).

use serde::Serialize;

use super::{ParsedRequest, Refusal, ok_json, ok_list, routes};
use crate::docker::cli::print;
use crate::docker::daemon::image;
use crate::docker::http::{Response, TimedResponse};
use crate::manager::control::GrpcCode;
use crate::node::agent::{PullError, resolve};
use crate::state::api;
use crate::state::context::Context;
use crate::state::engine::ImageBackend;
use crate::state::engine::split_name;
use crate::state::model::GO_PLATFORMS;
use crate::state::registry::{declared_image, familiar};
use crate::swarm::Swarm;

/// Answers a read-only request.
pub(super) fn read(context: &Context, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let host = &image::host(context, request.at);
    match request.target.path().as_slice() {
        ["images", "json"] => Ok(ok_list(image::listed(context, host, &request.filters()?)?)),
        ["images", name @ .., "json"] => {
            let image = image::inspected(context, request.at, &name.join("/"))?;
            Ok(ok_json(&image))
        }
        ["distribution", name @ .., "json"] => distribution(context, request, &name.join("/")),
        path => Err(routes::refuse("GET", path)),
    }
}

/// Answers a request that changes something.
pub(super) fn write(
    swarm: &mut Swarm,
    request: &ParsedRequest<'_>,
    method: &str,
) -> Result<TimedResponse, Refusal> {
    let context = &mut swarm.kernel;
    let target = &request.target;
    let host = &image::host(context, request.at);
    let has_credentials = request.login == Some(true);
    let tagged = |name: &str| with_tag(name, target.value("tag"));

    let response = match (method, target.path().as_slice()) {
        ("POST", ["auth"]) => authenticate(request)?,
        // With `fromSrc`, the request is an import, which is not simulated.
        ("POST", ["images", "create"]) if target.value("fromSrc").is_empty() => {
            let reference = tagged(target.value("fromImage"));
            return pull(context, host, &reference, has_credentials);
        }
        ("POST", ["images", "prune"]) => {
            let includes_tagged = false;
            ok_json(&image::prune(
                swarm,
                request.at,
                includes_tagged,
                &request.filters()?,
            )?)
        }
        ("POST", ["images", name @ .., "push"]) => {
            match image::push(context, host, &tagged(&name.join("/")), has_credentials) {
                Ok(progress) => stream(&progress),
                // The engine has begun its response before it looks for the image.
                Err(Refusal { message, .. }) => ok_json(&api::ProgressError {
                    detail: api::ErrorResponse { message: &message },
                    error: &message,
                }),
            }
        }
        ("POST", ["images", name @ .., "tag"]) => {
            let new_name = tagged(target.value("repo"));
            image::tag(context, host, &name.join("/"), &new_name)?;
            Response::plain(201, "")
        }
        ("DELETE", ["images", name @ ..]) => {
            let force = target.flag("force");
            ok_list(image::remove(swarm, request.at, &name.join("/"), force)?)
        }
        (method, path) => return Err(routes::refuse(method, path)),
    };
    Ok(response.into())
}

/// Pulls an image. The response has the whole progress, and is sent when the image is complete.
fn pull(
    context: &mut Context,
    host: &str,
    reference: &str,
    has_credentials: bool,
) -> Result<TimedResponse, Refusal> {
    let (progress, ready_at) =
        image::pull_with_progress(context, host, reference, has_credentials)?;
    Ok(TimedResponse {
        response: stream(&progress),
        sent_at: (ready_at > context.now).then_some(ready_at),
    })
}

/// `POST /auth`, which accepts any credentials.
fn authenticate(request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    if !request.decode::<api::AuthConfig>()?.is_login() {
        return Err(Refusal::new(
            GrpcCode::Unauthenticated,
            "unauthorized: incorrect username or password",
        ));
    }
    Ok(ok_json(&api::LoggedIn {
        identity_token: "",
        status: "Login Succeeded",
    }))
}

/// A reference with the parameter `tag`, which is a tag or a digest and replaces its own.
fn with_tag(reference: &str, tag: &str) -> String {
    if tag.is_empty() {
        return reference.to_owned();
    }
    let name = familiar(reference);
    let (repository, _) = split_name(&name);
    let separator = if tag.contains(':') { '@' } else { ':' };
    format!("{repository}{separator}{tag}")
}

/// One JSON object per line.
fn stream(progress: &[api::Progress]) -> Response {
    Response {
        body: progress
            .iter()
            .map(|line| print::json(line) + "\r\n")
            .collect(),
        ..ok_json(&())
    }
}

/// `GET /distribution/{name}/json`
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

/// Answers `GET /distribution/{name}/json` with the digest and the platforms in the registry.
fn distribution(
    context: &Context,
    request: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    // Refuses an invalid reference.
    image::parse_name(name)?;
    let is_private = || declared_image(&context.settings, name).is_some_and(|it| it.private);
    let has_login = request.login == Some(true);
    let content = resolve(context, name, has_login).map_err(|error| match error {
        PullError::Denied if is_private() => Refusal::new(
            GrpcCode::Unauthenticated,
            "unauthorized: authentication required",
        ),
        // An engine asks the registry for a digest in the same way with either store.
        PullError::Away => image::pull_refusal(error, name, ImageBackend::Overlay2),
        _ => Refusal::not_found(format!("manifest unknown: {name}")),
    })?;

    let pinned = if name.contains('@') {
        name.to_owned()
    } else {
        format!("{name}@{}", content.digest)
    };
    Ok(ok_json(&Manifest {
        descriptor: api::Descriptor {
            media_type: "application/vnd.oci.image.index.v1+json",
            digest: content.digest.to_string(),
            // Manifests are not simulated, so their size is made up.
            size: 1_000,
        },
        platforms: manifest_platforms(context, &pinned),
    }))
}

/// The platforms of an image. Clients copy them into the placement of a service, so an image whose
/// platforms are unknown lists all, and runs on every node.
fn manifest_platforms<'c>(context: &'c Context, reference: &str) -> Vec<ManifestPlatform<'c>> {
    match image::pin::known_platforms(context, reference) {
        Some(platforms) => platforms
            .iter()
            .map(|platform| ManifestPlatform {
                architecture: &platform.architecture,
                os: &platform.os,
            })
            .collect(),
        None => GO_PLATFORMS
            .iter()
            .map(|&(os, architecture)| ManifestPlatform { architecture, os })
            .collect(),
    }
}
