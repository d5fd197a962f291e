//! Translates HTTP requests for the core, and its responses for the clients.
//!
//! Upstream: moby `daemon/server`.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State as Shared};
use axum::http::request::Parts;
use axum::http::{Response, StatusCode, header};
use serde::Serialize;
use swarmlab_core::internal::api::{ErrorResponse, ExecCreated};
use swarmlab_core::internal::docker::http::{
    Request as CoreRequest, RequestTarget, Response as CoreResponse, headers,
};

use super::clock::Times;
use super::{Served, State, archive, attach, exec, stream};
use crate::guard;

/// The engine of one node.
#[derive(Clone)]
pub(super) struct Engine {
    pub(super) served: Arc<Served>,
    pub(super) node: Arc<str>,
}

/// The maximum size of a request body. Configs are smaller than a megabyte.
const BODY_BYTES_MAX: usize = 4 << 20;

pub(super) fn router(served: Arc<Served>, node: String) -> Router {
    let node = node.into();
    Router::new()
        .fallback(answer)
        .with_state(Engine { served, node })
}

/// Routes a request. Those that stream or carry an archive have handlers of their own.
async fn answer(Shared(engine): Shared<Engine>, request: Request) -> Response<Body> {
    let served = &engine.served;
    if let Err(why) = guard::check(&request, served.address, &served.allowed_hosts) {
        return refuse(StatusCode::FORBIDDEN, &why);
    }

    let method = request.method().to_string();
    let uri = request.uri().to_string();
    let target = RequestTarget::read(&uri);
    let or_refusal = |result: Result<Response<Body>, CoreResponse>| {
        result.unwrap_or_else(|refusal| respond(&refusal))
    };

    match (method.as_str(), target.path().as_slice()) {
        ("GET" | "HEAD" | "PUT", ["containers", name, "archive"]) => {
            archive::answer(engine, name, &target, request).await
        }
        ("GET", ["containers", name, "logs"]) => or_refusal(attach::logs(&engine, name, &uri)),
        ("GET", ["containers", name, "stats"]) => or_refusal(attach::stats(engine, name, &target)),
        ("POST", ["containers", name, "wait"]) => or_refusal(attach::wait(&engine, name, &uri)),
        ("POST", ["containers", name, "attach"]) => {
            or_refusal(attach::attach(&engine, name, request))
        }
        ("GET", ["events"]) => or_refusal(stream::events(engine, uri)),
        ("GET", ["services" | "tasks", name, "logs"]) => {
            or_refusal(stream::logs(engine, (*name).to_owned(), &uri))
        }
        ("POST", ["exec", id, "start"]) => exec::start(engine, (*id).to_owned(), request).await,
        _ => answer_once(engine, request).await,
    }
}

/// Answers a request that has a single response, after the time that the engine takes for it.
async fn answer_once(engine: Engine, request: Request) -> Response<Body> {
    let (head, body) = request.into_parts();
    let Ok(body) = axum::body::to_bytes(body, BODY_BYTES_MAX).await else {
        return plain(StatusCode::PAYLOAD_TOO_LARGE, "the body is too large");
    };

    let asked = core_request(&head, &body);
    match tokio::task::spawn_blocking(move || engine.ask(asked)).await {
        Ok((answer, wait)) => {
            tokio::time::sleep(wait).await;
            answer
        }
        Err(_) => plain(StatusCode::INTERNAL_SERVER_ERROR, "this went wrong"),
    }
}

fn core_request(head: &Parts, body: &[u8]) -> CoreRequest {
    let header_text = |name: &str| head.headers.get(name)?.to_str().ok();
    let body = String::from_utf8_lossy(body);

    let mut asked = CoreRequest::new(head.method.as_str(), &head.uri.to_string(), &body);
    asked.content_type = header_text("content-type")
        .unwrap_or("application/json")
        .into();
    asked.set_registry_auth(header_text("x-registry-auth").unwrap_or_default());
    asked
}

/// Returns the body of a successful `GET` at the engine of a node, or else the engine's refusal.
pub(super) fn get_body(state: &mut State, node: &str, uri: &str) -> Result<String, CoreResponse> {
    match state.console.ask(node, &CoreRequest::new("GET", uri, "")) {
        Ok((answer, _)) if answer.status == StatusCode::OK.as_u16() => Ok(answer.body),
        Ok((refusal, _)) => Err(refusal),
        Err(why) => Err(engine_error(
            StatusCode::SERVICE_UNAVAILABLE,
            why.trim_end(),
        )),
    }
}

impl Engine {
    /// Sends a request to the engine. Returns the response, and the real time to wait before
    /// sending it.
    fn ask(&self, mut asked: CoreRequest) -> (Response<Body>, Duration) {
        let mut state = self.served.lock_at_present();
        if let Some(answer) = self.exec(&mut state, &asked) {
            return (answer, Duration::ZERO);
        }

        asked.target = state.times().translate_target(&asked.target);
        match state.console.ask(&self.node, &asked) {
            Ok((answer, wait_ns)) => {
                let times = state.times();
                (
                    respond_with_times(&answer, Some(&times)),
                    state.clock.real_duration(wait_ns),
                )
            }
            Err(why) => {
                let refusal = refuse(StatusCode::SERVICE_UNAVAILABLE, why.trim_end());
                (refusal, Duration::ZERO)
            }
        }
    }

    /// Answers requests about execs, which are kept here and not in the core.
    fn exec(&self, state: &mut State, asked: &CoreRequest) -> Option<Response<Body>> {
        let target = RequestTarget::read(&asked.target);
        Some(match (asked.method.as_str(), target.path().as_slice()) {
            ("POST", ["containers", name, "exec"]) => {
                match exec::create(state, &self.node, name, &asked.body) {
                    Ok(id) => json(StatusCode::CREATED, &ExecCreated { id }),
                    Err(refusal) => respond(&refusal),
                }
            }
            ("GET", ["exec", id, "json"]) => match state.execs.find(id) {
                Some(exec) => json(StatusCode::OK, &exec.inspect(id)),
                None => exec::missing(id),
            },
            ("POST", ["exec", id, "resize"]) => match state.execs.find(id) {
                Some(_) => plain(StatusCode::OK, ""),
                None => exec::missing(id),
            },
            _ => return None,
        })
    }
}

/// Converts a response of the core that has no timestamps, such as an error.
pub(super) fn respond(answer: &CoreResponse) -> Response<Body> {
    respond_with_times(answer, None)
}

/// Converts a response of the core. With `times`, its timestamps are translated to client time.
fn respond_with_times(answer: &CoreResponse, times: Option<&Times>) -> Response<Body> {
    let status = StatusCode::from_u16(answer.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let is_json = answer.content_type == "application/json";
    let body = match times {
        Some(times) if is_json => Bytes::from(times.translate(&answer.body)),
        _ => Bytes::from(answer.body.clone()),
    };

    // Clients read several JSON values, such as the progress of a pull, only from chunks.
    let body = if is_json && answer.body.lines().count() > 1 {
        let lines = body.split_inclusive(|&byte| byte == b'\n');
        let chunks: Vec<std::io::Result<Bytes>> =
            lines.map(|line| Ok(body.slice_ref(line))).collect();
        Body::from_stream(tokio_stream::iter(chunks))
    } else {
        Body::from(body)
    };
    with_head(status, &answer.content_type, body)
}

/// Builds a response with the headers that the engine always sends.
pub(super) fn with_head(status: StatusCode, content_type: &str, body: Body) -> Response<Body> {
    let mut response = Response::builder()
        .status(status)
        .header(header::CONTENT_TYPE, content_type);
    for (name, value) in headers() {
        response = response.header(name, value);
    }
    response.body(body).expect("these are headers")
}

fn json(status: StatusCode, body: &impl Serialize) -> Response<Body> {
    respond(&CoreResponse::json(status.as_u16(), body))
}

pub(super) fn plain(status: StatusCode, body: &'static str) -> Response<Body> {
    with_head(status, "text/plain; charset=utf-8", Body::from(body))
}

/// An error response in the engine's format.
pub(super) fn refuse(status: StatusCode, message: &str) -> Response<Body> {
    respond(&engine_error(status, message))
}

/// An error in the engine's format, as the core would return it.
pub(super) fn engine_error(status: StatusCode, message: &str) -> CoreResponse {
    CoreResponse::json(status.as_u16(), &ErrorResponse { message })
}
