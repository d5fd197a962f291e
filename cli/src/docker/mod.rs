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
use swarmlab_core::import::{InspectOutput, unnamed_networks};

pub(crate) use endpoint::Endpoint;

/// What the import asks after `/info`, and whether it can do without. Socket proxies often refuse
/// secrets.
const KINDS: [(&str, bool); 6] = [
    ("nodes", false),
    ("services", false),
    ("tasks", true),
    ("networks", true),
    ("configs", true),
    ("secrets", true),
];
/// How long an engine may take for an answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_mins(1);

/// An answer of the engine.
pub(crate) struct Answer {
    /// The request: `GET /nodes`.
    pub(crate) name: String,
    /// The JSON.
    pub(crate) text: String,
}

/// The answers, and the kinds of objects that the engine refuses to show.
pub(crate) type Answers = (Vec<Answer>, Vec<&'static str>);

/// Asks a manager for everything that describes its cluster.
pub(crate) fn ask(endpoint: &Endpoint) -> io::Result<Answers> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let answers = runtime.block_on(ask_all(endpoint));
    // A name lookup or a password prompt may still be waiting.
    runtime.shutdown_background();
    answers
}

async fn ask_all(endpoint: &Endpoint) -> io::Result<Answers> {
    let mut connection = Connection::open(endpoint).await?;
    connection.negotiate().await?;
    let (mut answers, mut refused) = Answers::default();
    for (kind, is_optional) in [("info", true)].into_iter().chain(KINDS) {
        match connection.get(&format!("/{kind}")).await {
            Ok(answer) if kind == "info" => {
                check(endpoint, &answer.text)?;
                answers.push(answer);
            }
            Ok(answer) => answers.push(answer),
            Err(error) if is_optional && error.kind() == io::ErrorKind::PermissionDenied => {
                refused.push(kind);
            }
            Err(error) => return Err(error),
        }
    }
    let inputs: Vec<_> = answers
        .iter()
        .map(|it| InspectOutput { text: &it.text })
        .collect();
    for id in unnamed_networks(&inputs)
        .iter()
        .filter(|_| !refused.contains(&"networks"))
    {
        // The import warns about a network that stays unknown.
        answers.extend(connection.get(&format!("/networks/{id}")).await.ok());
    }
    Ok((answers, refused))
}

struct Connection<'e> {
    endpoint: &'e Endpoint,
    sender: SendRequest<Empty<Bytes>>,
    /// `/v1.45`, once the engine has named its version.
    version: String,
}

impl<'e> Connection<'e> {
    async fn open(endpoint: &'e Endpoint) -> io::Result<Self> {
        let unreachable = |error: io::Error| {
            let why = error.to_string();
            let why = why.split(" (os error").next().unwrap_or_default();
            let message = format!(
                "cannot reach docker at {endpoint}: {why}\n{}",
                endpoint.tip()
            );
            io::Error::new(error.kind(), message)
        };
        let opened = tokio::time::timeout(RESPONSE_TIMEOUT, async {
            let stream = connect::open(endpoint).await?;
            let (sender, connection) = http1::handshake(TokioIo::new(stream))
                .await
                .map_err(io::Error::other)?;
            Ok((sender, connection))
        });
        let late = |_| io::Error::new(io::ErrorKind::TimedOut, "it does not answer");
        let opened = opened.await.map_err(late).flatten();
        let (sender, connection) = opened.map_err(unreachable)?;
        tokio::spawn(connection);
        Ok(Self {
            endpoint,
            sender,
            version: String::new(),
        })
    }

    /// Uses the version of the engine in paths, as the docker client does: some proxies allow no
    /// others.
    async fn negotiate(&mut self) -> io::Result<()> {
        let answer = self.send("/_ping").await?;
        let version = answer
            .headers()
            .get("Api-Version")
            .and_then(|it| it.to_str().ok());
        let version = version.filter(|it| it.bytes().all(|it| it == b'.' || it.is_ascii_digit()));
        self.version = version.map(|it| format!("/v{it}")).unwrap_or_default();
        Ok(())
    }

    fn failed(&self, kind: io::ErrorKind, path: &str, why: &str) -> io::Error {
        io::Error::new(
            kind,
            format!("docker at {}: GET {path}: {why}", self.endpoint),
        )
    }

    async fn send(&mut self, path: &str) -> io::Result<Response<Bytes>> {
        // An engine may close the connection between two requests.
        if self.sender.ready().await.is_err() {
            self.sender = Self::open(self.endpoint).await?.sender;
        }
        let (host, prefix) = self.endpoint.host_and_prefix();
        let mut request =
            Request::get(format!("{prefix}{}{path}", self.version)).header(HOST, host);
        for (name, value) in &self.endpoint.headers {
            request = request.header(name, value);
        }
        let request = request
            .body(Empty::new())
            .map_err(|it| self.failed(io::ErrorKind::InvalidInput, path, &it.to_string()))?;
        let answered = tokio::time::timeout(RESPONSE_TIMEOUT, async {
            let (head, body) = self.sender.send_request(request).await?.into_parts();
            Ok::<_, hyper::Error>(Response::from_parts(head, body.collect().await?.to_bytes()))
        });
        let why = match answered.await {
            Ok(Ok(response)) => return Ok(response),
            Ok(Err(error)) => reason(&error),
            Err(_) => "no answer".to_owned(),
        };
        Err(self.failed(
            io::ErrorKind::Other,
            path,
            &format!("{why}\n{}", self.endpoint.tip()),
        ))
    }

    /// The error is `PermissionDenied` if the answer is 403.
    async fn get(&mut self, path: &str) -> io::Result<Answer> {
        let response = self.send(path).await?;
        let (status, text) = (
            response.status(),
            String::from_utf8_lossy(response.body()).into_owned(),
        );
        let kind = match status {
            StatusCode::OK => {
                return Ok(Answer {
                    name: format!("GET {path}"),
                    text,
                });
            }
            StatusCode::FORBIDDEN => io::ErrorKind::PermissionDenied,
            _ => io::ErrorKind::Other,
        };
        let why = serde_json::from_str::<Refusal>(&text).map_or_else(
            |_| {
                text.lines()
                    .next()
                    .map_or_else(|| status.to_string(), |line| format!("{status}: {line}"))
            },
            |refusal| refusal.message,
        );
        Err(self.failed(kind, path, &why))
    }
}

/// The innermost cause of an error of the connection.
fn reason(error: &dyn std::error::Error) -> String {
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

/// Checks that the engine is a manager of a swarm.
fn check(endpoint: &Endpoint, info: &str) -> io::Result<()> {
    let info: Info = serde_json::from_str(info).map_err(|_| {
        let message = format!("{endpoint} is not a docker engine");
        io::Error::new(io::ErrorKind::InvalidData, message)
    })?;
    let Info { name, swarm } = info;
    let problem = match swarm.local_node_state.as_str() {
        "active" if swarm.control_available => return Ok(()),
        "active" => {
            let managers = swarm.remote_managers.unwrap_or_default();
            let hosts: Vec<&str> = managers
                .iter()
                .filter_map(|manager| Some(manager.addr.rsplit_once(':')?.0))
                .collect();
            let next = match hosts.first() {
                Some(host) => format!(
                    "Ask a manager ({}): --from-docker -H ssh://{host}",
                    hosts.join(", ")
                ),
                None => "Ask a manager: --from-docker -H ssh://MANAGER".to_owned(),
            };
            format!("{name} is a worker, and only managers know the cluster.\n{next}")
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
