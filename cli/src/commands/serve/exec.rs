//! `docker exec` over HTTP: create an exec, start it, then inspect it for the exit code.
//!
//! Upstream: moby `daemon/server/router/container/exec.go`. The connection of the start request is
//! upgraded: the client sends the standard input over it, and receives multiplexed frames, or raw
//! bytes with a TTY.

use std::collections::{BTreeMap, VecDeque};
use std::io;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{Response, StatusCode, header};
use swarmlab_core::internal::api::{ExecConfig, ExecInspect, ExecStart, ProcessConfig, from_body};
use swarmlab_core::internal::console::ExecSession;
use swarmlab_core::internal::docker::http::Response as CoreResponse;
use swarmlab_core::internal::shell::file_text;
use swarmlab_core::internal::simulation::TerminalInput;
use tokio::io::AsyncWriteExt as _;

use super::http::{Engine, engine_error, refuse, with_head};
use super::transport::{
    self, Connection, Encoding, InputReader, POLL_INTERVAL, PolledOutput, StandardStream,
    WantedStreams,
};
use super::tty::{Tty, Typed};
use super::{State, attach};

/// Standard input becomes part of the session's history, which stays in memory.
const INPUT_BYTES_MAX: usize = 4 << 20;
const START_BODY_BYTES_MAX: usize = 64 << 10;

/// The execs that clients have created, by id.
#[derive(Default)]
pub(super) struct Execs {
    by_id: BTreeMap<String, Exec>,
}

/// A command to run in a container.
#[derive(Clone)]
pub(super) struct Exec {
    container: String,
    config: ExecConfig,
    /// `None` until the command has exited.
    exit_code: Option<u8>,
}

/// `POST /containers/X/exec`: creates an exec, and returns its id.
pub(super) fn create(
    state: &mut State,
    node: &str,
    name: &str,
    body: &str,
) -> Result<String, CoreResponse> {
    let container = attach::inspect(state, node, name)?.id;
    // This fails, with the same error, unless the container runs.
    attach::get(state, node, name, "top")?;

    let bad_request = |why: &str| engine_error(StatusCode::BAD_REQUEST, why);
    let config: ExecConfig = from_body(body).map_err(|why| bad_request(&why.to_string()))?;
    if config.cmd.is_empty() {
        return Err(bad_request("No exec command specified"));
    }
    // The terminal is only made to check the detach keys.
    Tty::new(&config.detach_keys).map_err(|why| bad_request(&why))?;

    let id = format!("{:064x}", state.execs.by_id.len() + 1);
    let exec = Exec {
        container,
        config,
        exit_code: None,
    };
    state.execs.by_id.insert(id.clone(), exec);
    Ok(id)
}

impl Execs {
    pub(super) fn find(&mut self, id: &str) -> Option<&mut Exec> {
        self.by_id.get_mut(id)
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

/// `POST /exec/X/start`: starts the command, and connects the client to it unless it is detached.
/// A body that cannot be read counts as the default options.
pub(super) async fn start(engine: Engine, id: String, mut request: Request) -> Response<Body> {
    let upgrade = hyper::upgrade::on(&mut request);
    let is_upgraded = request.headers().contains_key(header::UPGRADE);
    // Read the whole body, or its rest would be taken for standard input.
    let body = axum::body::to_bytes(request.into_body(), START_BODY_BYTES_MAX)
        .await
        .unwrap_or_default();
    let start: ExecStart = from_body(&String::from_utf8_lossy(&body)).unwrap_or_default();

    let exec = engine.served.lock_at_present().execs.find(&id).cloned();
    let Some(exec) = exec else {
        return missing(&id);
    };
    let mut config = exec.config;
    // Only an upgraded connection can carry standard input.
    config.attach_stdin &= is_upgraded;
    let encoding = output_encoding(&config, &start);

    let session = engine.served.lock_at_present().console.start_exec(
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
        // A detached program seems to end at once, and polling records its exit code.
        running.poll();
        return with_head(StatusCode::OK, "application/json", Body::empty());
    }
    if !is_upgraded {
        return transport::stream(encoding.content_type(), POLL_INTERVAL, move || {
            running.poll()
        });
    }
    transport::upgrade(upgrade, encoding, move |connection| {
        running.talk(connection, config)
    })
}

/// Returns how the output of an exec is sent. Whether it has a terminal is decided when it is
/// created, but the start request has the last word on framing.
fn output_encoding(config: &ExecConfig, start: &ExecStart) -> Encoding {
    Encoding {
        is_tty: config.tty,
        is_framed: !start.tty.unwrap_or(config.tty),
        wanted: WantedStreams {
            stdout: config.attach_stdout.unwrap_or(true),
            stderr: config.attach_stderr.unwrap_or(true),
        },
    }
}

/// An exec that has been started.
struct Running {
    engine: Engine,
    id: String,
    session: ExecSession,
    encoding: Encoding,
}

impl Running {
    /// Returns the encoded output since the last call, and records the exit code.
    fn poll(&mut self) -> PolledOutput {
        let mut state = self.engine.served.lock_at_present();
        let (printed, exit_code) = state.console.poll_exec(&mut self.session);
        if let Some(exec) = state.execs.find(&self.id) {
            exec.exit_code = exit_code;
        }

        let mut bytes = Vec::new();
        for (is_error, text) in &printed {
            bytes.extend(
                self.encoding
                    .encode(StandardStream::stderr_if(*is_error), text),
            );
        }
        PolledOutput {
            bytes,
            is_last: exit_code.is_some(),
        }
    }

    fn send(&self, input: TerminalInput) {
        self.engine
            .served
            .lock_at_present()
            .console
            .send_input(&self.session, input);
    }

    /// Relays output and input until the program exits or the client detaches. Too much input
    /// interrupts the program.
    async fn talk(mut self, mut connection: Connection, config: ExecConfig) -> io::Result<()> {
        let mut tty = Tty::new(&config.detach_keys).map_err(io::Error::other)?;
        let mut reader = InputReader::new(config.attach_stdin);
        let mut input_bytes = 0;
        let mut waiting_keys = VecDeque::new();

        loop {
            let output = self.poll();
            connection
                .write_all(&[tty.take_echo(), output.bytes].concat())
                .await?;
            if output.is_last {
                return transport::close(connection).await;
            }

            // Pass on the waiting keys only up to the end of a line, so that its answer is sent
            // before the next line is echoed.
            if let Some(typed) = tty.press_until_complete(&mut waiting_keys) {
                match typed {
                    Typed::Detach => return Ok(()),
                    Typed::Line(line) => self.send(TerminalInput::Text(line)),
                    Typed::Interrupt => self.send(TerminalInput::Interrupt),
                    Typed::End => self.send(TerminalInput::End),
                }
                continue;
            }
            connection.write_all(&tty.take_echo()).await?;

            let Some(input) = reader.read(&mut connection).await? else {
                // No input has arrived, and it is time to poll for output again.
                continue;
            };
            input_bytes += input.len();
            if input_bytes > INPUT_BYTES_MAX {
                connection.write_all(&self.input_limit_error()).await?;
                self.send(TerminalInput::Interrupt);
                reader.is_open = false;
            } else if config.tty {
                waiting_keys.extend(input);
            } else {
                self.send(TerminalInput::Text(file_text(&input)));
            }
            if !reader.is_open {
                self.send(TerminalInput::End);
            }
        }
    }

    fn input_limit_error(&self) -> Vec<u8> {
        let why = format!(
            "more than {} MiB of standard input is not simulated\n",
            INPUT_BYTES_MAX >> 20
        );
        self.encoding.encode(StandardStream::Stderr, &why)
    }
}
