//! The Engine API, which docker clients use.
//!
//! Upstream: moby `daemon/server/router`, `daemon/cluster`. A [`Request`] enters the simulation as
//! a value, waits for a manager like a typed command, and is answered by a [`TimedResponse`]. A
//! user can send one with `curl --unix-socket /var/run/docker.sock http://localhost/nodes`; a saved
//! session writes the requests of programs in this form.
//!
//! `read` has the read-only requests, `write` the changes, `membership` those that concern the
//! machine and not its node. `routes` and `fields` list what is not simulated.

mod containers;
mod fields;
mod images;
mod membership;
mod read;
mod routes;
mod write;

pub(crate) use membership::MembershipRequest;
pub(super) use read::ask_outside;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::ids::NodeId;
use crate::docker::cli::values::ListFilter;
use crate::docker::daemon::engine::api_notice;
use crate::docker::daemon::refuse_without_manager;
use crate::docker::http::{Request, RequestTarget, Response, TimedResponse, VERSION};
use crate::manager::control::Refusal;
use crate::state::api::{BodyError, from_body};
use crate::state::engine::bugs::EngineVersion;
use crate::swarm::Swarm;

/// The oldest supported version of the API.
const VERSION_MIN: (u32, u32) = (1, 24);

impl From<BodyError> for Refusal {
    fn from(error: BodyError) -> Self {
        Self::invalid(error.to_string())
    }
}

/// A request with its target parsed.
struct ParsedRequest<'r> {
    at: NodeId,
    target: RequestTarget,
    body: &'r str,
    login: Option<bool>,
}

impl<'r> ParsedRequest<'r> {
    /// Parses a request and validates what all requests have in common.
    fn parse(swarm: &Swarm, at: NodeId, request: &'r Request) -> Result<Self, Refusal> {
        let target = RequestTarget::read(&request.target);
        if let Some(version) = &target.version {
            let engine = EngineVersion::of(swarm.kernel.machine(at));
            check_version(version, engine)?;
        }

        check_content_type(request)?;

        let is_about_swarm = matches!(
            target.path().first(),
            Some(&("swarm" | "nodes" | "services" | "tasks" | "secrets" | "configs"))
        );
        if is_about_swarm && let Some(refusal) = refuse_without_manager(&swarm.kernel, at) {
            return Err(refusal);
        }

        Ok(Self {
            at,
            target,
            body: &request.body,
            login: request.login,
        })
    }

    /// The filters of a list: `{"name":{"web":true}}`, or `{"name":["web"]}`.
    fn filters(&self) -> Result<Vec<ListFilter>, Refusal> {
        let text = self.target.value("filters");
        if text.is_empty() {
            return Ok(Vec::new());
        }

        let invalid = || Refusal::invalid("invalid filter");
        let json: serde_json::Value = serde_json::from_str(text).map_err(|_| invalid())?;
        let mut filters = Vec::new();
        for (key, values) in json.as_object().ok_or_else(invalid)? {
            let values: Vec<String> = match values {
                serde_json::Value::Object(values) => values.keys().cloned().collect(),
                serde_json::Value::Array(values) => {
                    let texts = values.iter().map(|value| value.as_str().map(str::to_owned));
                    texts.collect::<Option<_>>().ok_or_else(invalid)?
                }
                _ => return Err(invalid()),
            };
            filters.extend(values.into_iter().map(|value| ListFilter {
                key: key.clone(),
                value,
            }));
        }
        Ok(filters)
    }

    /// Parses the body.
    fn decode<T: DeserializeOwned>(&self) -> Result<T, Refusal> {
        Ok(from_body(self.body)?)
    }

    /// The version of an object that the client has seen.
    fn seen_version(&self, kind: &str) -> Result<crate::state::model::Version, Refusal> {
        let text = self.target.value("version");
        let index = text.parse().map_err(|_| {
            let why = format!("strconv.ParseUint: parsing {text:?}: invalid syntax");
            Refusal::invalid(format!("invalid {kind} version '{text}': {why}"))
        })?;
        Ok(crate::state::model::Version { index })
    }
}

/// Answers a read-only request at a node.
pub(crate) fn look(swarm: &Swarm, at: NodeId, request: &Request) -> Response {
    ParsedRequest::parse(swarm, at, request)
        .and_then(|parsed| read::answer(swarm, &parsed))
        .unwrap_or_else(Response::from)
}

/// Answers a request at a node.
pub(super) fn ask(
    swarm: &mut Swarm,
    at: NodeId,
    request: &Request,
) -> Result<TimedResponse, Refusal> {
    let parsed = ParsedRequest::parse(swarm, at, request)?;
    if request.is_read_only() {
        read::answer(swarm, &parsed).map(TimedResponse::from)
    } else {
        write::answer(swarm, &parsed, &request.method)
    }
}

/// Refuses a body that is not declared as JSON.
fn check_content_type(request: &Request) -> Result<(), Refusal> {
    let media_type = request.content_type.split(';').next().unwrap_or_default();
    let is_json = media_type.trim().eq_ignore_ascii_case("application/json");
    if request.body.is_empty() || is_json {
        return Ok(());
    }
    Err(Refusal::invalid(format!(
        "unsupported Content-Type header ({}): must be 'application/json'",
        request.content_type
    )))
}

/// Refuses unsupported versions of the API.
fn check_version(text: &str, engine: Option<EngineVersion>) -> Result<(), Refusal> {
    let oldest = engine.map_or(VERSION_MIN, EngineVersion::oldest_api);
    let version = parse_version(text).ok_or_else(|| Refusal::not_found("page not found"))?;

    let shown = |(major, minor): (u32, u32)| format!("{major}.{minor}");
    if version > VERSION {
        let notice = api_notice(engine)
            .map(|it| format!(" ({it})"))
            .unwrap_or_default();
        return Err(Refusal::invalid(format!(
            "client version {} is too new. Maximum supported API version is {}{notice}",
            shown(version),
            shown(VERSION)
        )));
    }
    if version < oldest {
        return Err(Refusal::invalid(format!(
            "client version {} is too old. Minimum supported API version is {}, please upgrade \
                 your client to a newer version",
            shown(version),
            shown(oldest)
        )));
    }
    Ok(())
}

/// Parses `vMAJOR.MINOR`.
fn parse_version(text: &str) -> Option<(u32, u32)> {
    let (major, minor) = text.strip_prefix('v')?.split_once('.')?;
    Some((major.parse().ok()?, minor.parse().ok()?))
}

fn ok_json<T: Serialize>(object: &T) -> Response {
    Response::json(200, object)
}

fn ok_list<T: Serialize>(objects: impl IntoIterator<Item = T>) -> Response {
    Response::json(200, &objects.into_iter().collect::<Vec<T>>())
}
