//! Requests that stay connected to a container: attach, logs, wait and stats.
//!
//! Upstream: moby `api/server/router/container/container_routes.go`. Each polls an [`Attachment`]
//! of the core.

use std::io;
use std::time::Duration;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{Response, StatusCode, header};
use serde::{Deserialize, Serialize};
use swarmlab_core::internal::agent::LogLine;
use swarmlab_core::internal::api::{ContainerConfig, Input, Waited, from_body};
use swarmlab_core::internal::docker::daemon::{Attachment, Until, is_shell};
use swarmlab_core::internal::docker::http::{
    Request as CoreRequest, RequestTarget, Response as CoreResponse,
};
use swarmlab_core::internal::shell::file_text;
use tokio::io::AsyncWriteExt as _;

use super::State;
use super::http::{Engine, engine_error, get_body};
use super::transport::{
    self, Connection, Encoding, InputReader, POLL_INTERVAL, PolledOutput, StandardStream,
};
use super::tty::{Tty, Typed};

const STATS_INTERVAL: Duration = Duration::from_secs(1);

/// `GET /containers/X/logs`
pub(super) fn logs(engine: &Engine, name: &str, uri: &str) -> Result<Response<Body>, CoreResponse> {
    let target = RequestTarget::read(uri);
    if !target.flag("stdout") && !target.flag("stderr") {
        let why = "Bad parameters: you must choose at least one stream";
        return Err(engine_error(StatusCode::BAD_REQUEST, why));
    }

    let options = FollowerOptions {
        until: Until::NotRunning,
        with_past: true,
        follows: target.flag("follow"),
    };
    Ok(Follower::new(engine, name, uri, options)?.into_stream())
}

/// `POST /containers/X/wait`
pub(super) fn wait(engine: &Engine, name: &str, uri: &str) -> Result<Response<Body>, CoreResponse> {
    let options = FollowerOptions {
        until: RequestTarget::read(uri).wait_condition()?,
        with_past: false,
        follows: true,
    };
    let mut follower = Follower::new(engine, name, uri, options)?;

    let poll = move || {
        let (_output, exit_code) = follower.poll();
        match exit_code {
            Some(status_code) => PolledOutput {
                bytes: json_body(&Waited { status_code }).into(),
                is_last: true,
            },
            None => PolledOutput::default(),
        }
    };
    Ok(transport::stream("application/json", POLL_INTERVAL, poll))
}

/// `GET /containers/X/stats`
pub(super) fn stats(
    engine: Engine,
    name: &str,
    target: &RequestTarget,
) -> Result<Response<Body>, CoreResponse> {
    let id = inspect(&mut engine.served.lock_at_present(), &engine.node, name)?.id;
    let is_streamed = target.value("stream").is_empty() || target.flag("stream");

    let poll = move || {
        let mut state = engine.served.lock_at_present();
        match get(&mut state, &engine.node, &id, "stats") {
            Ok(body) => PolledOutput {
                bytes: state.times().translate(&body).into(),
                is_last: !is_streamed,
            },
            Err(_) => PolledOutput::END,
        }
    };
    Ok(transport::stream("application/json", STATS_INTERVAL, poll))
}

/// `POST /containers/X/attach`
pub(super) fn attach(
    engine: &Engine,
    name: &str,
    mut request: Request,
) -> Result<Response<Body>, CoreResponse> {
    let uri = request.uri().to_string();
    let target = RequestTarget::read(&uri);
    let tty = Tty::new(target.value("detachKeys"))
        .map_err(|why| engine_error(StatusCode::BAD_REQUEST, &why))?;

    let options = FollowerOptions {
        until: Until::NextExit,
        with_past: target.flag("logs"),
        follows: target.flag("stream"),
    };
    let follower = Follower::new(engine, name, &uri, options)?;
    if !request.headers().contains_key(header::UPGRADE) {
        return Ok(follower.into_stream());
    }

    let reader = InputReader::new(target.flag("stdin"));
    Ok(transport::upgrade(
        hyper::upgrade::on(&mut request),
        follower.encoding,
        move |connection| follower.talk(connection, tty, reader),
    ))
}

/// Writes a value as the engine writes JSON.
fn json_body(value: &impl Serialize) -> String {
    CoreResponse::json(StatusCode::OK.as_u16(), value).body
}

/// The part of a container that its streams depend on.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Inspected {
    pub(super) id: String,
    config: ContainerConfig,
}

/// The body of a successful `GET /containers/{name}/{what}`.
pub(super) fn get(
    state: &mut State,
    node: &str,
    name: &str,
    what: &str,
) -> Result<String, CoreResponse> {
    get_body(state, node, &format!("/containers/{name}/{what}"))
}

pub(super) fn inspect(
    state: &mut State,
    node: &str,
    name: &str,
) -> Result<Inspected, CoreResponse> {
    from_body(&get(state, node, name, "json")?)
        .map_err(|why| engine_error(StatusCode::INTERNAL_SERVER_ERROR, &why.to_string()))
}

/// Which output of a container a client gets.
#[derive(Clone, Copy)]
struct FollowerOptions {
    until: Until,
    /// Whether the client gets the output from before its request.
    with_past: bool,
    /// Whether the client gets the output after its request.
    follows: bool,
}

/// A client that follows a container.
struct Follower {
    engine: Engine,
    container: Inspected,
    attachment: Attachment,
    encoding: Encoding,
    timestamps: bool,
    follows: bool,
    /// Earlier output that has not been sent yet.
    past: Vec<LogLine>,
}

impl Follower {
    /// Attaches to the container `name`. The query of `uri` selects the streams and the earlier
    /// lines. The error is the engine's response for the client.
    fn new(
        engine: &Engine,
        name: &str,
        uri: &str,
        options: FollowerOptions,
    ) -> Result<Self, CoreResponse> {
        let mut state = engine.served.lock_at_present();
        // The client gives `since` and `until` in its own time, and the core needs simulated time.
        let target = RequestTarget::read(&state.times().translate_target(uri));
        let container = inspect(&mut state, &engine.node, name)?;

        let swarm = state.console.simulation().swarm();
        let attachment =
            Attachment::find(swarm, &container.id, options.until).ok_or_else(|| {
                engine_error(StatusCode::NOT_FOUND, &format!("No such container: {name}"))
            })?;
        let past = if options.with_past {
            attachment.history(swarm, &target.log_options())?
        } else {
            Vec::new()
        };

        Ok(Self {
            engine: engine.clone(),
            encoding: Encoding::requested(&target, container.config.tty),
            container,
            attachment,
            timestamps: target.flag("timestamps"),
            follows: options.follows,
            past,
        })
    }

    /// The output to send, and the exit code if nothing more follows.
    fn poll(&mut self) -> (Vec<u8>, Option<i32>) {
        let mut state = self.engine.served.lock_at_present();
        let (new_lines, exit_code) = if self.follows {
            self.attachment.poll(state.console.simulation().swarm())
        } else {
            (Vec::new(), Some(0))
        };

        let times = self.timestamps.then(|| state.times());
        let bytes = self
            .past
            .drain(..)
            .chain(new_lines)
            .flat_map(|line| self.encoding.encode_line(&line, times.as_ref()));
        (bytes.collect(), exit_code)
    }

    fn into_stream(mut self) -> Response<Body> {
        transport::stream(self.encoding.content_type(), POLL_INTERVAL, move || {
            let (bytes, exit_code) = self.poll();
            PolledOutput {
                bytes,
                is_last: exit_code.is_some(),
            }
        })
    }

    /// Posts to the container. Returns the engine's refusal for the client to see, if there is one.
    fn post(&self, action: &str, body: &str) -> Vec<u8> {
        let uri = format!("/containers/{}/{action}", self.container.id);
        let asked = CoreRequest::new("POST", &uri, body);

        let mut state = self.engine.served.lock_at_present();
        match state.console.ask(&self.engine.node, &asked) {
            Ok((answer, _)) if answer.status == StatusCode::NOT_IMPLEMENTED.as_u16() => {
                self.encoding.encode(StandardStream::Stderr, &answer.body)
            }
            // The container may have ended meanwhile.
            _ => Vec::new(),
        }
    }

    /// Sends standard input to the container, and returns what [`Self::post`] does.
    fn send(&self, input: &Input) -> Vec<u8> {
        self.post("attach", &json_body(input))
    }

    /// Sends a text to the container, whose standard input stays open.
    fn send_text(&self, text: &str) -> Vec<u8> {
        self.send(&Input {
            stdin: text.to_owned(),
            close: false,
        })
    }

    /// Passes keys on to the container. Returns what to show; none if the client detaches.
    fn type_keys(&self, tty: &mut Tty, keys: &[u8]) -> Option<Vec<u8>> {
        for &key in keys {
            let refusal = match tty.press(key) {
                None => continue,
                Some(Typed::Detach) => return None,
                Some(Typed::Line(line)) => self.send_text(&line),
                Some(Typed::End) => self.send_text("\x04"),
                Some(Typed::Interrupt) if is_shell(&self.container.config.cmd) => {
                    self.send_text("\x03\n")
                }
                Some(Typed::Interrupt) => self.post("kill?signal=INT", ""),
            };
            tty.echo.extend(refusal);
        }
        Some(tty.take_echo())
    }

    /// Connects the container to the client, until the container ends or the client detaches.
    async fn talk(
        mut self,
        mut connection: Connection,
        mut tty: Tty,
        mut reader: InputReader,
    ) -> io::Result<()> {
        loop {
            let (bytes, exit_code) = self.poll();
            connection.write_all(&bytes).await?;
            if exit_code.is_some() {
                return transport::close(connection).await;
            }

            let Some(input) = reader.read(&mut connection).await? else {
                // No input has arrived, and it is time to poll for output again.
                continue;
            };
            let shown = if self.encoding.is_tty {
                let Some(echo) = self.type_keys(&mut tty, &input) else {
                    // The client has pressed the detach keys, and the container runs on.
                    return Ok(());
                };
                echo
            } else {
                self.send(&Input {
                    stdin: file_text(&input),
                    close: !reader.is_open,
                })
            };
            connection.write_all(&shown).await?;
        }
    }
}
