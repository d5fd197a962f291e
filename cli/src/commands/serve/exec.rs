//! `docker exec` over HTTP: create an exec, start it, then inspect it for the exit code.
//!
//! Upstream: moby `daemon/server/router/container/exec.go`. The connection of the start request is
//! upgraded: the client sends the standard input over it, and receives multiplexed frames, or raw
//! bytes with a TTY.

use std::collections::BTreeMap;
use std::io;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{Response, StatusCode, header};
use swarmlab_core::api::{ExecConfig, ExecInspect, ExecStart, ProcessConfig, from_body};
use swarmlab_core::console::{ExecOutput, is_shell, reads_input};
use swarmlab_core::docker::http::Response as Answer;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::State;
use super::attach::{self, Connection, Encoding, error};
use super::http::{Engine, refuse, with_head};
use super::tty::{Tty, Typed};

/// The maximum size of standard input.
const INPUT_BYTES_MAX: u64 = 1 << 20;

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
    let running = Running {
        engine,
        id,
        exec,
        encoding,
    };
    if start.detach {
        tokio::spawn(async move { running.run(String::new()).await });
        return with_head(StatusCode::OK, "application/json", Body::empty());
    }
    if !is_upgraded {
        let output = running.run(String::new()).await;
        return with_head(StatusCode::OK, encoding.content_type(), Body::from(output));
    }
    attach::upgrade(upgrade, encoding, |connection| running.talk(connection))
}

/// An exec that has been started.
struct Running {
    engine: Engine,
    id: String,
    exec: Exec,
    encoding: Encoding,
}

impl Running {
    /// Runs the command, and returns its encoded output.
    async fn run(&self, input: String) -> Vec<u8> {
        let (engine, id, exec) = (self.engine.clone(), self.id.clone(), self.exec.clone());
        let work = move || {
            let mut state = engine.served.now();
            let done = state
                .console
                .exec(&engine.node, &exec.container, &exec.config, &input);
            if let Some(exec) = state.execs.find(&id) {
                exec.exit_code = Some(done.exit_code);
            }
            done
        };
        let ExecOutput { stdout, stderr, .. } =
            tokio::task::spawn_blocking(work).await.unwrap_or_default();
        [
            self.encoding.encode(false, &stdout),
            self.encoding.encode(true, &stderr),
        ]
        .concat()
    }

    /// Connects the command to the client.
    async fn talk(self, mut connection: Connection) -> io::Result<()> {
        let config = &self.exec.config;
        let mut input = Vec::new();
        if config.attach_stdin && reads_input(&config.cmd) {
            if config.tty {
                return self.converse(connection).await;
            }
            (&mut connection)
                .take(INPUT_BYTES_MAX)
                .read_to_end(&mut input)
                .await?;
        }
        let output = self.run(String::from_utf8_lossy(&input).into_owned()).await;
        connection.write_all(&output).await?;
        attach::close(connection).await
    }

    /// A command that reads from a terminal: it is run for each line.
    async fn converse(&self, mut connection: Connection) -> io::Result<()> {
        let config = &self.exec.config;
        let prompt: &[u8] = if is_shell(&config.cmd) { b"/ # " } else { b"" };
        let mut tty = Tty::new(&config.detach_keys).map_err(io::Error::other)?;
        connection.write_all(prompt).await?;
        while let Ok(key) = connection.read_u8().await {
            let typed = tty.press(key);
            connection.write_all(&std::mem::take(&mut tty.echo)).await?;
            match typed {
                None => continue,
                Some(Typed::Detach) => return Ok(()),
                Some(Typed::Interrupt) if !prompt.is_empty() => {}
                Some(Typed::End | Typed::Interrupt) => break,
                Some(Typed::Line(line)) => {
                    let exits =
                        !prompt.is_empty() && line.split_whitespace().next() == Some("exit");
                    connection.write_all(&self.run(line).await).await?;
                    if exits {
                        break;
                    }
                }
            }
            connection.write_all(prompt).await?;
        }
        attach::close(connection).await
    }
}
