//! Asks a real docker engine about its swarm. Only GET requests are sent.
//!
//! `endpoint` finds the engine as the docker client does, `connect` opens the connection. The
//! crates for the Docker API decode answers into types of their own; here the answers go to the
//! import as they are, so all that is needed is HTTP.

mod certificate;
mod connect;
mod endpoint;
mod tls;
mod trust;

use std::io;
use std::time::Duration;

use http_body_util::{BodyExt as _, Empty};
use hyper::body::Bytes;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::HOST;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use serde::Deserialize;
use swarmlab_core::internal::import::{InspectOutput, unnamed_networks};

pub(crate) use endpoint::Endpoint;

/// What the import asks for, in this order.
const KINDS: [&str; 7] = [
    "info", "nodes", "services", "tasks", "networks", "configs", "secrets",
];
/// The import can do without the other kinds. Socket proxies often refuse secrets.
const REQUIRED_KINDS: [&str; 2] = ["nodes", "services"];
/// How long an engine may take for an answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_mins(1);

/// An answer of the engine.
pub(crate) struct Answer {
    /// The request: `GET /nodes`.
    pub(crate) name: String,
    /// The JSON.
    pub(crate) text: String,
}

/// All that an engine has said about its cluster.
pub(crate) struct EngineAnswers {
    pub(crate) answers: Vec<Answer>,
    /// The kinds of objects that the engine refuses to show.
    pub(crate) refused_kinds: Vec<&'static str>,
}

/// Asks a manager for everything that describes its cluster.
pub(crate) fn ask(endpoint: &Endpoint) -> io::Result<EngineAnswers> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let answers = runtime.block_on(ask_all(endpoint));
    // A name lookup or a password prompt may still be waiting.
    runtime.shutdown_background();
    answers
}

/// Fetches each of [`KINDS`]. An optional kind that the engine forbids is noted and skipped.
/// Fails if `info` shows that the engine is no manager.
async fn ask_all(endpoint: &Endpoint) -> io::Result<EngineAnswers> {
    let mut connection = Connection::open(endpoint).await?;
    connection.negotiate_api_version().await?;

    let mut answers = Vec::new();
    let mut refused_kinds = Vec::new();
    for kind in KINDS {
        let is_optional = !REQUIRED_KINDS.contains(&kind);
        match connection.get(&format!("/{kind}")).await {
            Ok(answer) => {
                if kind == "info" {
                    check_is_manager(endpoint, &answer.text)?;
                }
                answers.push(answer);
            }
            Err(error) if is_optional && error.kind() == io::ErrorKind::PermissionDenied => {
                refused_kinds.push(kind);
            }
            Err(error) => return Err(error),
        }
    }

    if !refused_kinds.contains(&"networks") {
        ask_for_unnamed_networks(&mut connection, &mut answers).await;
    }
    Ok(EngineAnswers {
        answers,
        refused_kinds,
    })
}

/// Asks for each network that services use and that `GET /networks` has left out.
async fn ask_for_unnamed_networks(connection: &mut Connection<'_>, answers: &mut Vec<Answer>) {
    let inputs: Vec<_> = answers
        .iter()
        .map(|answer| InspectOutput { text: &answer.text })
        .collect();

    for id in unnamed_networks(&inputs) {
        // The import warns about a network that stays unknown.
        if let Ok(answer) = connection.get(&format!("/networks/{id}")).await {
            answers.push(answer);
        }
    }
}

struct Connection<'e> {
    endpoint: &'e Endpoint,
    sender: SendRequest<Empty<Bytes>>,
    /// `/v1.45`, once the engine has named its version.
    version: String,
}

impl<'e> Connection<'e> {
    async fn open(endpoint: &'e Endpoint) -> io::Result<Self> {
        let handshake = async {
            let stream = connect::open(endpoint).await?;
            http1::handshake(TokioIo::new(stream))
                .await
                .map_err(io::Error::other)
        };
        let opened = match tokio::time::timeout(RESPONSE_TIMEOUT, handshake).await {
            Ok(opened) => opened,
            Err(_) => Err(io::Error::new(
                io::ErrorKind::TimedOut,
                "it does not answer",
            )),
        };
        let (sender, connection) = opened.map_err(|error| unreachable_error(endpoint, &error))?;

        tokio::spawn(connection);
        Ok(Self {
            endpoint,
            sender,
            version: String::new(),
        })
    }

    /// Uses the version of the engine in paths, as the docker client does: some proxies allow no
    /// others.
    async fn negotiate_api_version(&mut self) -> io::Result<()> {
        let answer = self.send("/_ping").await?;
        let version = answer
            .headers()
            .get("Api-Version")
            .and_then(|header| header.to_str().ok())
            .filter(|text| {
                text.bytes()
                    .all(|byte| byte == b'.' || byte.is_ascii_digit())
            });
        self.version = version.map(|it| format!("/v{it}")).unwrap_or_default();
        Ok(())
    }

    fn failed(&self, kind: io::ErrorKind, path: &str, why: &str) -> io::Error {
        io::Error::new(
            kind,
            format!("docker at {}: GET {path}: {why}", self.endpoint),
        )
    }

    /// Builds the request for a path, with the API version and the headers of the endpoint.
    fn build_request(&self, path: &str) -> io::Result<Request<Empty<Bytes>>> {
        let (host, prefix) = self.endpoint.host_and_prefix();
        let mut request =
            Request::get(format!("{prefix}{}{path}", self.version)).header(HOST, host);
        for (name, value) in &self.endpoint.headers {
            request = request.header(name, value);
        }
        request
            .body(Empty::new())
            .map_err(|error| self.failed(io::ErrorKind::InvalidInput, path, &error.to_string()))
    }

    /// Sends a request and reads the whole response.
    async fn round_trip(
        &mut self,
        request: Request<Empty<Bytes>>,
    ) -> hyper::Result<Response<Bytes>> {
        let (head, body) = self.sender.send_request(request).await?.into_parts();
        Ok(Response::from_parts(head, body.collect().await?.to_bytes()))
    }

    /// Returns the response for a path, whatever its status. Reconnects if necessary.
    async fn send(&mut self, path: &str) -> io::Result<Response<Bytes>> {
        // An engine may close the connection between two requests.
        if self.sender.ready().await.is_err() {
            self.sender = Self::open(self.endpoint).await?.sender;
        }

        let request = self.build_request(path)?;
        let why = match tokio::time::timeout(RESPONSE_TIMEOUT, self.round_trip(request)).await {
            Ok(Ok(response)) => return Ok(response),
            Ok(Err(error)) => innermost_cause(&error),
            Err(_) => "no answer".to_owned(),
        };
        let message = format!("{why}\n{}", self.endpoint.tip());
        Err(self.failed(io::ErrorKind::Other, path, &message))
    }

    /// Asks for a path. The error is `PermissionDenied` if the answer is 403.
    async fn get(&mut self, path: &str) -> io::Result<Answer> {
        let response = self.send(path).await?;
        let status = response.status();
        let text = String::from_utf8_lossy(response.body()).into_owned();
        if status == StatusCode::OK {
            return Ok(Answer {
                name: format!("GET {path}"),
                text,
            });
        }

        let kind = match status {
            StatusCode::FORBIDDEN => io::ErrorKind::PermissionDenied,
            _ => io::ErrorKind::Other,
        };
        Err(self.failed(kind, path, &refusal_message(status, &text)))
    }
}

/// Adds the engine and a tip to an error of connecting, and removes the system's error number.
fn unreachable_error(endpoint: &Endpoint, error: &io::Error) -> io::Error {
    let text = error.to_string();
    let why = text.split(" (os error").next().unwrap_or_default();
    let message = format!(
        "cannot reach docker at {endpoint}: {why}\n{}",
        endpoint.tip()
    );
    io::Error::new(error.kind(), message)
}

/// Returns the engine's message in an error response, or else its status and first line.
fn refusal_message(status: StatusCode, body: &str) -> String {
    if let Ok(refusal) = serde_json::from_str::<Refusal>(body) {
        return refusal.message;
    }
    match body.lines().next() {
        Some(line) => format!("{status}: {line}"),
        None => status.to_string(),
    }
}

fn innermost_cause(error: &dyn std::error::Error) -> String {
    let mut last = error;
    while let Some(inner) = last.source() {
        last = inner;
    }
    last.to_string()
}

#[derive(Deserialize)]
struct Refusal {
    message: String,
}

/// The part of `docker info` about the swarm.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Info {
    name: String,
    swarm: Swarm,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Swarm {
    local_node_state: String,
    control_available: bool,
    error: String,
    remote_managers: Option<Vec<Manager>>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Manager {
    addr: String,
}

/// Checks by its answer to `GET /info` that the engine is a manager of a swarm.
fn check_is_manager(endpoint: &Endpoint, info: &str) -> io::Result<()> {
    let Info { name, swarm } = serde_json::from_str(info).map_err(|_| {
        let message = format!("{endpoint} is not a docker engine");
        io::Error::new(io::ErrorKind::InvalidData, message)
    })?;

    let problem = match swarm.local_node_state.as_str() {
        "active" if swarm.control_available => return Ok(()),
        "active" => {
            let tip = manager_tip(&swarm.remote_managers.unwrap_or_default());
            format!("{name} is a worker, and only managers know the cluster.\n{tip}")
        }
        "locked" => format!("the swarm of {name} is locked.\nUnlock it: docker swarm unlock"),
        "" | "inactive" => format!(
            "{name} is not part of a swarm.\nAsk a manager of the swarm: --from-docker -H \
             ssh://MANAGER, or --context NAME"
        ),
        state => {
            let why = if swarm.error.is_empty() {
                String::new()
            } else {
                format!(": {}", swarm.error)
            };
            format!("the swarm of {name} is in the state `{state}`{why}")
        }
    };
    Err(io::Error::other(problem))
}

/// Says how to ask one of the managers that a worker knows.
fn manager_tip(managers: &[Manager]) -> String {
    let hosts: Vec<&str> = managers
        .iter()
        .filter_map(|manager| manager.addr.rsplit_once(':'))
        .map(|(host, _port)| host)
        .collect();
    match hosts.first() {
        Some(host) => format!(
            "Ask a manager ({}): --from-docker -H ssh://{host}",
            hosts.join(", ")
        ),
        None => "Ask a manager: --from-docker -H ssh://MANAGER".to_owned(),
    }
}
