//! Requests that stay connected to a container: attach, logs, wait and stats.
//!
//! Upstream: moby `api/server/router/container/container_routes.go`. Each polls an [`Attachment`]
//! of the core.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use super::clock::Times;
use axum::body::{Body, Bytes};
use axum::extract::Request;
use axum::http::{HeaderValue, Response, StatusCode, header};
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper_util::rt::TokioIo;
use serde::Deserialize;
use swarmlab_core::agent::LogLine;
use swarmlab_core::api::{ContainerConfig, ErrorResponse, Input, Waited, from_body};
use swarmlab_core::docker::daemon::{Attachment, Until, is_shell};
use swarmlab_core::docker::http::{Request as Asked, RequestTarget, Response as Answer};
use swarmlab_core::shell::{file_bytes, file_text};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

use super::State;
use super::http::{Engine, with_head};
use super::tty::{Tty, Typed};

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(25);
const STATS_INTERVAL: Duration = Duration::from_secs(1);
/// Some clients lose output that arrives together with the response header. A real process takes
/// this long to start.
const UPGRADE_PAUSE: Duration = Duration::from_millis(30);

pub(super) type Connection = TokioIo<Upgraded>;

/// How output is sent.
#[derive(Clone, Copy)]
pub(super) struct Encoding {
    /// Whether lines end with CR LF, and there is only one stream.
    pub(super) is_tty: bool,
    /// Whether each piece has a header with its stream and length.
    pub(super) is_framed: bool,
    /// Whether standard output and standard error are wanted.
    pub(super) streams: [bool; 2],
}

impl Encoding {
    pub(super) fn content_type(self) -> &'static str {
        if self.is_framed {
            "application/vnd.docker.multiplexed-stream"
        } else {
            "application/vnd.docker.raw-stream"
        }
    }

    /// A line of a log, with its time on the client's clock if `times` are given.
    pub(super) fn encode_line(self, line: &LogLine, times: Option<&Times>) -> Vec<u8> {
        let time = times.and_then(|times| times.text_of(line.at));
        self.encode(
            line.is_error,
            &(time.map(|time| time + " ").unwrap_or_default() + &line.text),
        )
    }

    pub(super) fn encode(self, is_error: bool, text: &str) -> Vec<u8> {
        let is_error = is_error && !self.is_tty;
        if text.is_empty() || !self.streams[usize::from(is_error)] {
            return Vec::new();
        }
        let text = if self.is_tty {
            &text.replace('\n', "\r\n")
        } else {
            text
        };
        let (text, mut bytes) = (file_bytes(text), Vec::new());
        if self.is_framed {
            bytes.extend([1 + u8::from(is_error), 0, 0, 0]);
            bytes.extend(u32::try_from(text.len()).unwrap_or(u32::MAX).to_be_bytes());
        }
        bytes.extend(text);
        bytes
    }
}

/// Reads what a client sends to a process.
pub(super) struct InputReader {
    pub(super) is_open: bool,
    pending: Vec<u8>,
}

impl InputReader {
    pub(super) fn new(is_open: bool) -> Self {
        Self {
            is_open,
            pending: Vec::with_capacity(1 << 16),
        }
    }

    /// The next piece, which may be the last. None if nothing has arrived before the next poll.
    pub(super) async fn read(
        &mut self,
        connection: &mut Connection,
    ) -> io::Result<Option<Vec<u8>>> {
        if !self.is_open {
            tokio::time::sleep(POLL_INTERVAL).await;
            return Ok(None);
        }
        let Ok(count) =
            tokio::time::timeout(POLL_INTERVAL, connection.read_buf(&mut self.pending)).await
        else {
            return Ok(None);
        };
        self.is_open = count? > 0;
        // A character may continue in the next piece.
        let is_cut = self.is_open
            && str::from_utf8(&self.pending).is_err_and(|why| why.error_len().is_none());
        Ok((!is_cut).then(|| self.pending.split_off(0)))
    }
}

/// Answers with an upgrade of the connection, and hands it to `talk`.
pub(super) fn upgrade<F>(
    upgrade: OnUpgrade,
    encoding: Encoding,
    talk: impl FnOnce(Connection) -> F + Send + 'static,
) -> Response<Body>
where
    F: Future<Output = io::Result<()>> + Send,
{
    tokio::spawn(async move {
        if let Ok(upgraded) = upgrade.await {
            tokio::time::sleep(UPGRADE_PAUSE).await;
            // A client may disconnect at any time.
            let _ = talk(TokioIo::new(upgraded)).await;
        }
    });
    let mut response = with_head(
        StatusCode::SWITCHING_PROTOCOLS,
        encoding.content_type(),
        Body::empty(),
    );
    let headers = response.headers_mut();
    headers.insert(header::CONNECTION, HeaderValue::from_static("Upgrade"));
    headers.insert(header::UPGRADE, HeaderValue::from_static("tcp"));
    response
}

/// Ends an upgraded connection. Closing it with unread input would reset it, and the client would
/// lose output.
pub(super) async fn close(mut connection: Connection) -> io::Result<()> {
    connection.shutdown().await?;
    tokio::io::copy(&mut connection, &mut tokio::io::sink())
        .await
        .map(drop)
}

pub(super) fn error(status: u16, message: &str) -> Answer {
    Answer::json(status, &ErrorResponse { message })
}

/// The part of a container that its streams depend on.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Inspected {
    pub(super) id: String,
    config: ContainerConfig,
}

/// The body of a successful `GET /containers/{name}/{what}`.
pub(super) fn get(state: &mut State, node: &str, name: &str, what: &str) -> Result<String, Answer> {
    match state.console.ask(
        node,
        &Asked::new("GET", &format!("/containers/{name}/{what}"), ""),
    ) {
        Ok((answer, _)) if answer.status == 200 => Ok(answer.body),
        Ok((refusal, _)) => Err(refusal),
        Err(why) => Err(error(503, why.trim_end())),
    }
}

pub(super) fn inspect(state: &mut State, node: &str, name: &str) -> Result<Inspected, Answer> {
    from_body(&get(state, node, name, "json")?).map_err(|why| error(500, &why.to_string()))
}

/// A client that follows a container.
struct Follower {
    engine: Engine,
    container: Inspected,
    attachment: Attachment,
    encoding: Encoding,
    timestamps: bool,
    /// Earlier output that has not been sent yet.
    past: Vec<LogLine>,
}

impl Follower {
    fn new(
        engine: &Engine,
        name: &str,
        address: &str,
        until: Until,
        with_past: bool,
    ) -> Result<Self, Answer> {
        let mut state = engine.served.now();
        let target = RequestTarget::read(&state.times().translate_target(address));
        let container = inspect(&mut state, &engine.node, name)?;
        let swarm = state.console.simulation().swarm();
        let attachment = Attachment::find(swarm, &container.id, until)
            .ok_or_else(|| error(404, &format!("No such container: {name}")))?;
        let past = with_past.then(|| attachment.history(swarm, &target.log_options()));
        let is_tty = container.config.tty;
        Ok(Self {
            engine: engine.clone(),
            past: past.transpose()?.unwrap_or_default(),
            container,
            attachment,
            encoding: Encoding {
                is_tty,
                is_framed: !is_tty,
                streams: ["stdout", "stderr"].map(|it| target.flag(it)),
            },
            timestamps: target.flag("timestamps"),
        })
    }

    /// The output to send, and the exit code if nothing more follows.
    fn poll(&mut self, follows: bool) -> (Vec<u8>, Option<i32>) {
        let mut state = self.engine.served.now();
        let (new, code) = if follows {
            self.attachment.poll(state.console.simulation().swarm())
        } else {
            (Vec::new(), Some(0))
        };
        let times = self.timestamps.then(|| state.times());
        let bytes = self
            .past
            .drain(..)
            .chain(new)
            .flat_map(|line| self.encoding.encode_line(&line, times.as_ref()));
        (bytes.collect(), code)
    }

    fn into_stream(mut self, follows: bool) -> Response<Body> {
        stream(self.encoding.content_type(), POLL_INTERVAL, move || {
            let (bytes, code) = self.poll(follows);
            (bytes, code.is_some())
        })
    }

    /// Posts to the container. Returns the engine's refusal for the client to see, if there is one.
    fn post(&self, action: &str, body: &str) -> Vec<u8> {
        let asked = Asked::new(
            "POST",
            &format!("/containers/{}/{action}", self.container.id),
            body,
        );
        match self
            .engine
            .served
            .now()
            .console
            .ask(&self.engine.node, &asked)
        {
            Ok((answer, _)) if answer.status == 501 => self.encoding.encode(true, &answer.body),
            // The container may have ended meanwhile.
            _ => Vec::new(),
        }
    }

    fn send(&self, stdin: &str, close: bool) -> Vec<u8> {
        self.post(
            "attach",
            &Answer::json(
                200,
                &Input {
                    stdin: stdin.to_owned(),
                    close,
                },
            )
            .body,
        )
    }

    /// Passes keys on to the container. Returns what to show; none if the client detaches.
    fn type_keys(&self, tty: &mut Tty, keys: &[u8]) -> Option<Vec<u8>> {
        for &key in keys {
            let refusal = match tty.press(key) {
                None => continue,
                Some(Typed::Detach) => return None,
                Some(Typed::Line(line)) => self.send(&line, false),
                Some(Typed::End) => self.send("\x04", false),
                Some(Typed::Interrupt) if is_shell(&self.container.config.cmd) => {
                    self.send("\x03\n", false)
                }
                Some(Typed::Interrupt) => self.post("kill?signal=INT", ""),
            };
            tty.echo.extend(refusal);
        }
        Some(std::mem::take(&mut tty.echo))
    }

    async fn talk(
        mut self,
        mut connection: Connection,
        mut tty: Tty,
        reads: bool,
        follows: bool,
    ) -> io::Result<()> {
        let mut reader = InputReader::new(reads);
        loop {
            let (bytes, code) = self.poll(follows);
            connection.write_all(&bytes).await?;
            if code.is_some() {
                return close(connection).await;
            }
            let Some(input) = reader.read(&mut connection).await? else {
                continue;
            };
            let shown = if self.encoding.is_tty {
                self.type_keys(&mut tty, &input)
            } else {
                Some(self.send(&file_text(&input), !reader.is_open))
            };

            let Some(shown) = shown else { return Ok(()) };
            connection.write_all(&shown).await?;
        }
    }
}

/// Sends what `next` returns, until it says that this was the last or the client disconnects.
pub(super) fn stream(
    content_type: &str,
    interval: Duration,
    mut next: impl FnMut() -> (Vec<u8>, bool) + Send + 'static,
) -> Response<Body> {
    let (sender, receiver) = mpsc::channel::<Result<Bytes, Infallible>>(16);
    tokio::spawn(async move {
        while !sender.is_closed() {
            let (bytes, is_last) = next();
            if !bytes.is_empty() && sender.send(Ok(bytes.into())).await.is_err() || is_last {
                break;
            }
            tokio::time::sleep(interval).await;
        }
    });
    with_head(
        StatusCode::OK,
        content_type,
        Body::from_stream(ReceiverStream::new(receiver)),
    )
}

/// Answers `/containers/{name}/{action}` for `attach`, `logs`, `stats` and `wait`.
pub(super) fn answer(
    engine: Engine,
    name: &str,
    action: &str,
    mut request: Request,
) -> Result<Response<Body>, Answer> {
    let address = request.uri().to_string();
    let target = RequestTarget::read(&address);
    let follower = |until, with_past| Follower::new(&engine, name, &address, until, with_past);
    Ok(match action {
        "logs" if !target.flag("stdout") && !target.flag("stderr") => {
            return Err(error(
                400,
                "Bad parameters: you must choose at least one stream",
            ));
        }
        "logs" => follower(Until::NotRunning, true)?.into_stream(target.flag("follow")),
        "wait" => {
            let mut follower = follower(target.wait_condition()?, false)?;
            stream("application/json", POLL_INTERVAL, move || {
                match follower.poll(true).1 {
                    Some(status_code) => {
                        (Answer::json(200, &Waited { status_code }).body.into(), true)
                    }
                    None => (Vec::new(), false),
                }
            })
        }
        "stats" => {
            let id = inspect(&mut engine.served.now(), &engine.node, name)?.id;
            let is_once = !target.value("stream").is_empty() && !target.flag("stream");
            stream("application/json", STATS_INTERVAL, move || {
                let mut state = engine.served.now();
                match get(&mut state, &engine.node, &id, "stats") {
                    Ok(body) => (state.times().translate(&body).into(), is_once),
                    Err(_) => (Vec::new(), true),
                }
            })
        }
        _ => {
            let tty = Tty::new(target.value("detachKeys")).map_err(|why| error(400, &why))?;
            let follower = follower(Until::NextExit, target.flag("logs"))?;
            let (reads, follows) = (target.flag("stdin"), target.flag("stream"));
            if !request.headers().contains_key(header::UPGRADE) {
                return Ok(follower.into_stream(follows));
            }
            upgrade(
                hyper::upgrade::on(&mut request),
                follower.encoding,
                move |connection| follower.talk(connection, tty, reads, follows),
            )
        }
    })
}
