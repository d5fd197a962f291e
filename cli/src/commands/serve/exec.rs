//! `docker exec` over HTTP: create an exec, start it, then inspect it for the exit code.
//!
//! Upstream: moby `daemon/server/router/container/exec.go`. The connection of the start request is
//! upgraded: the client sends the standard input over it, and receives multiplexed frames, or raw
//! bytes with a TTY.

use std::collections::BTreeMap;
use std::io;

use super::attach::{self, Connection, Encoding, InputReader, POLL_INTERVAL, error};
use axum::body::Body;
use axum::extract::Request;
use axum::http::{Response, StatusCode, header};
use std::collections::VecDeque;
use swarmlab_core::api::{ExecConfig, ExecInspect, ExecStart, ProcessConfig, from_body};
use swarmlab_core::console::ExecSession;
use swarmlab_core::docker::http::Response as Answer;
use swarmlab_core::shell::file_text;
use swarmlab_core::simulation::TerminalInput;
use tokio::io::AsyncWriteExt as _;

use super::State;
use super::http::{Engine, refuse, with_head};
use super::tty::{Tty, Typed};

/// Standard input becomes part of the session's history, which stays in memory.
const INPUT_BYTES_MAX: usize = 4 << 20;

/// The execs that clients have created, by id.
#[derive(Default)]
pub(super) struct Execs(BTreeMap<String, Exec>);

/// A command to run in a container.
#[derive(Clone)]
pub(super) struct Exec {
    container: String,
    config: ExecConfig,
    /// `None` until it has exited.
    exit_code: Option<u8>,
}

/// `POST /containers/X/exec`: creates an exec, and returns its id.
pub(super) fn create(
    state: &mut State,
    node: &str,
    name: &str,
    body: &str,
) -> Result<String, Answer> {
    let container = attach::inspect(state, node, name)?.id;
    // This fails, with the same error, unless the container runs.
    attach::get(state, node, name, "top")?;
    let config: ExecConfig = from_body(body).map_err(|why| error(400, &why.to_string()))?;
    if config.cmd.is_empty() {
        return Err(error(400, "No exec command specified"));
    }
    Tty::new(&config.detach_keys).map_err(|why| error(400, &why))?;
    let id = format!("{:064x}", state.execs.0.len() + 1);
    state.execs.0.insert(
        id.clone(),
        Exec {
            container,
            config,
            exit_code: None,
        },
    );
    Ok(id)
}

impl Execs {
    pub(super) fn find(&mut self, id: &str) -> Option<&mut Exec> {
        self.0.get_mut(id)
    }
}

impl Exec {
    /// `GET /exec/X/json`
    pub(super) fn inspect<'e>(&'e self, id: &'e str) -> ExecInspect<'e> {
        let config = &self.config;
        let (entrypoint, arguments) = config.cmd.split_first().expect("it has been checked");
        ExecInspect {
            id,
            running: self.exit_code.is_none(),
            exit_code: self.exit_code,
            process_config: ProcessConfig {
                tty: config.tty,
                entrypoint,
                arguments,
                privileged: false,
            },
            open_stdin: config.attach_stdin,
            open_stderr: true,
            open_stdout: true,
            can_remove: false,
            container_id: &self.container,
            detach_keys: "",
            pid: 0,
        }
    }
}

pub(super) fn missing(id: &str) -> Response<Body> {
    let message = format!("No such exec instance: {id}");
    refuse(StatusCode::NOT_FOUND, &message)
}

/// `POST /exec/X/start`
pub(super) async fn start(engine: Engine, id: String, mut request: Request) -> Response<Body> {
    let upgrade = hyper::upgrade::on(&mut request);
    let is_upgraded = request.headers().contains_key(header::UPGRADE);
    // Read the whole body, or its rest would be taken for standard input.
    let body = axum::body::to_bytes(request.into_body(), 1 << 16).await;
    let body = body.unwrap_or_default();
    let start: ExecStart = from_body(&String::from_utf8_lossy(&body)).unwrap_or_default();
    let exec = engine.served.now().execs.find(&id).cloned();
    let Some(exec) = exec else {
        return missing(&id);
    };
    let config = &exec.config;
    let encoding = Encoding {
        is_tty: config.tty,
        is_framed: !start.tty.unwrap_or(config.tty),
        streams: [config.attach_stdout, config.attach_stderr].map(|it| it != Some(false)),
    };
    let config = ExecConfig {
        attach_stdin: config.attach_stdin && is_upgraded,
        ..config.clone()
    };
    let session = engine.served.now().console.start_exec(
        &engine.node,
        &exec.container,
        &config,
        start.detach,
    );
    let mut running = Running {
        engine,
        id,
        session,
        encoding,
    };
    if start.detach {
        running.poll();
        return with_head(StatusCode::OK, "application/json", Body::empty());
    }
    if !is_upgraded {
        return attach::stream(encoding.content_type(), POLL_INTERVAL, move || {
            running.poll()
        });
    }
    attach::upgrade(upgrade, encoding, move |connection| {
        running.talk(connection, config)
    })
}

/// An exec that has been started.
struct Running {
    engine: Engine,
    id: String,
    session: ExecSession,
    encoding: Encoding,
}

impl Running {
    /// The encoded output since the last call, and whether the program has ended.
    fn poll(&mut self) -> (Vec<u8>, bool) {
        let mut state = self.engine.served.now();
        let (printed, exit_code) = state.console.poll_exec(&mut self.session);
        if let Some(exec) = state.execs.find(&self.id) {
            exec.exit_code = exit_code;
        }
        let bytes = printed
            .iter()
            .flat_map(|(is_error, text)| self.encoding.encode(*is_error, text));
        (bytes.collect(), exit_code.is_some())
    }

    fn send(&self, input: TerminalInput) {
        self.engine
            .served
            .now()
            .console
            .send_input(&self.session, input);
    }

    /// Connects the program to the client.
    async fn talk(mut self, mut connection: Connection, config: ExecConfig) -> io::Result<()> {
        let mut tty = Tty::new(&config.detach_keys).map_err(io::Error::other)?;
        let (mut reader, mut total) = (InputReader::new(config.attach_stdin), 0);
        let mut keys = VecDeque::new();
        loop {
            let (bytes, has_ended) = self.poll();
            connection
                .write_all(&[std::mem::take(&mut tty.echo), bytes].concat())
                .await?;
            if has_ended {
                return attach::close(connection).await;
            }
            // A line is answered before the next one is echoed.
            if let Some(typed) =
                std::iter::from_fn(|| keys.pop_front()).find_map(|key| tty.press(key))
            {
                self.send(match typed {
                    Typed::Detach => return Ok(()),
                    Typed::Line(line) => TerminalInput::Text(line),
                    Typed::Interrupt => TerminalInput::Interrupt,
                    Typed::End => TerminalInput::End,
                });
                continue;
            }
            connection.write_all(&std::mem::take(&mut tty.echo)).await?;
            let Some(input) = reader.read(&mut connection).await? else {
                continue;
            };
            total += input.len();
            if total > INPUT_BYTES_MAX {
                let why = format!(
                    "more than {} MiB of standard input is not simulated\n",
                    INPUT_BYTES_MAX >> 20
                );
                connection
                    .write_all(&self.encoding.encode(true, &why))
                    .await?;
                self.send(TerminalInput::Interrupt);
                reader.is_open = false;
            } else if config.tty {
                keys.extend(input);
            } else {
                self.send(TerminalInput::Text(file_text(&input)));
            }
            if !reader.is_open {
                self.send(TerminalInput::End);
            }
        }
    }
}
