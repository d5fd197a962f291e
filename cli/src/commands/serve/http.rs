//! Translates HTTP requests for the core, and its responses for the clients.
//!
//! Upstream: moby `daemon/server`.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State as Shared};
use axum::http::{Response, StatusCode, header};
use serde::Serialize;
use swarmlab_core::api::{ErrorResponse, ExecCreated};
use swarmlab_core::docker::http::{Request as Asked, RequestTarget, Response as Answer, headers};

use super::clock::Times;
use super::{Served, State, attach, exec, guard, stream};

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

async fn answer(Shared(engine): Shared<Engine>, request: Request) -> Response<Body> {
    if let Some(why) = guard::refusal(
        &request,
        engine.served.address,
        &engine.served.allowed_hosts,
    ) {
        return refuse(StatusCode::FORBIDDEN, &why);
    }
    let method = request.method().to_string();
    let address = request.uri().to_string();
    let target = RequestTarget::read(&address);
    match (method.as_str(), target.path().as_slice()) {
        ("GET" | "HEAD" | "PUT", ["containers", name, "archive"]) => {
            return super::archive::answer(engine, name, &target, request).await;
        }
        ("GET", ["events"]) => return stream::events(engine, address),
        ("GET", ["containers", name, action @ ("logs" | "stats")])
        | ("POST", ["containers", name, action @ ("attach" | "wait")]) => {
            return attach::answer(engine, name, action, request)
                .unwrap_or_else(|refusal| respond(&refusal, None));
        }
        ("GET", ["services" | "tasks", name, "logs"]) => {
            return stream::logs(engine, (*name).to_owned(), &address);
        }
        ("POST", ["exec", id, "start"]) => {
            return exec::start(engine, (*id).to_owned(), request).await;
        }
        _ => {}
    }
    let auth = request.headers().get("x-registry-auth");
    let auth = auth
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
        .to_owned();
    let content_type = request.headers().get(header::CONTENT_TYPE);
    let content_type = content_type.and_then(|value| value.to_str().ok());
    let content_type = content_type.unwrap_or("application/json").to_owned();
    let Ok(body) = axum::body::to_bytes(request.into_body(), BODY_BYTES_MAX).await else {
        return plain(StatusCode::PAYLOAD_TOO_LARGE, "the body is too large");
    };
    let body = String::from_utf8_lossy(&body);
    let mut asked = Asked::new(&method, &address, &body);
    asked.content_type = content_type;
    asked.set_registry_auth(&auth);
    let work = move || engine.ask(asked);
    match tokio::task::spawn_blocking(work).await {
        Ok((answer, wait)) => {
            tokio::time::sleep(wait).await;
            answer
        }
        Err(_) => plain(StatusCode::INTERNAL_SERVER_ERROR, "this went wrong"),
    }
}

impl Engine {
    /// Sends a request to the engine. Returns the response, and the real time to wait before
    /// sending it.
    fn ask(&self, mut asked: Asked) -> (Response<Body>, Duration) {
        let mut state = self.served.now();
        if let Some(answer) = self.exec(&mut state, &asked) {
            return (answer, Duration::ZERO);
        }
        asked.target = state.times().translate_target(&asked.target);
        match state.console.ask(&self.node, &asked) {
            Ok((answer, wait_ns)) => {
                let times = state.times();
                (respond(&answer, Some(&times)), state.clock.outside(wait_ns))
            }
            Err(why) => {
                let refusal = refuse(StatusCode::SERVICE_UNAVAILABLE, why.trim_end());
                (refusal, Duration::ZERO)
            }
        }
    }

    /// Answers requests about execs, which are kept here and not in the core.
    fn exec(&self, state: &mut State, asked: &Asked) -> Option<Response<Body>> {
        let target = RequestTarget::read(&asked.target);
        Some(match (asked.method.as_str(), target.path().as_slice()) {
            ("POST", ["containers", name, "exec"]) => {
                match exec::create(state, &self.node, name, &asked.body) {
                    Ok(id) => json(StatusCode::CREATED, &ExecCreated { id }),
                    Err(refusal) => respond(&refusal, None),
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

/// Converts a response of the core, with its timestamps in client time.
pub(super) fn respond(answer: &Answer, times: Option<&Times>) -> Response<Body> {
    let status = StatusCode::from_u16(answer.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let body = match (answer.content_type.as_str(), times) {
        ("application/json", Some(times)) => Bytes::from(times.translate(&answer.body)),

        _ => Bytes::from(answer.body.clone()),
    };
    // Clients read several JSON values, such as the progress of a pull, only from chunks.
    let body = if answer.content_type == "application/json" && answer.body.lines().count() > 1 {
        let lines = body.split_inclusive(|&byte| byte == b'\n');
        let chunks: Vec<std::io::Result<Bytes>> =
            lines.map(|line| Ok(body.slice_ref(line))).collect();
        Body::from_stream(tokio_stream::iter(chunks))
    } else {
        Body::from(body)
    };
    with_head(status, &answer.content_type, body)
}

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
    respond(&Answer::json(status.as_u16(), body), None)
}

fn plain(status: StatusCode, body: &'static str) -> Response<Body> {
    with_head(status, "text/plain; charset=utf-8", Body::from(body))
}

/// An error response in the engine's format.
pub(super) fn refuse(status: StatusCode, message: &str) -> Response<Body> {
    json(status, &ErrorResponse { message })
}
