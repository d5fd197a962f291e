//! `swarmlab serve`: serves the engines of a simulated swarm to real docker clients.
//!
//! Every node listens on its own port. Time passes at wall-clock speed, or faster. Events are
//! printed as they happen. Lines typed at the terminal act on the same swarm, as in `swarmlab
//! shell`.
//!
//! Upstream: moby `daemon/server`. Not supported: Unix sockets. `http` answers requests, `stream`
//! those that are followed, `attach` those that stay connected to a container, and `exec` those
//! about `docker exec`; `transport` carries their bytes. `archive` answers `docker cp`, and `ports`
//! the requests to published ports.

mod archive;
mod attach;
mod clock;
mod exec;
mod http;
mod output;
mod ports;
mod stream;
mod transport;
mod tty;
mod typing;

use std::io::{self, IsTerminal as _, Write as _};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use swarmlab_core::internal::console::{self, Console};
use swarmlab_core::internal::mask::Audience;
use swarmlab_core::internal::text_layout::{left_aligned, width_of};
use tokio::net::TcpListener;
use tokio::sync::{Notify, mpsc};

use crate::args::{Color, Serve};
use crate::exit_code::ExitCode;
use crate::output::SafeStdout;
use crate::session;
use clock::{Clock, Times};
use exec::Execs;
use output::Output;

/// How often events are printed while no request arrives.
const EVENT_PRINT_INTERVAL: Duration = Duration::from_millis(250);

/// A swarm that is being served.
struct Served {
    state: Mutex<State>,
    output: Output,
    /// Signals that something happened in the swarm.
    changed: Notify,
    /// The address of `--listen`.
    address: IpAddr,
    /// The names of `--allow-host`.
    allowed_hosts: Vec<String>,
}

struct State {
    console: Console,
    execs: Execs,
    clock: Clock,
}

impl State {
    /// The current mapping between simulated time and client time.
    fn times(&mut self) -> Times {
        self.clock.times(self.console.simulation().moment().time)
    }
}

impl Served {
    /// Takes over a console, whose time passes with the real time from now on.
    fn new(console: Console, arguments: &Serve) -> Self {
        let now = console.simulation().moment().time;
        Self {
            state: Mutex::new(State {
                console,
                execs: Execs::default(),
                clock: Clock::starting(arguments.speed, now),
            }),
            output: Output::new(),
            changed: Notify::new(),
            address: arguments.listen.address,
            allowed_hosts: arguments.listen.allow_host.clone(),
        }
    }

    /// Locks the state, advances the swarm to the present, and prints what happened.
    fn lock_at_present(&self) -> MutexGuard<'_, State> {
        // A request that panics gets an error response; the other requests continue.
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);

        // Advance from the current simulated time: a command may have waited, or gone back.
        let passed_ns = state.clock.passed_ns();
        let events = state.console.wait(passed_ns);
        if !events.is_empty() {
            self.changed.notify_one();
        }
        self.output.say(events);
        state
    }
}

pub(crate) fn run(arguments: &Serve, color: Color) -> io::Result<ExitCode> {
    let audience = Some(Audience::Clients);
    let Some(console) = session::start(&arguments.swarm, console::beginning, audience, color)?
    else {
        return Ok(ExitCode::Input);
    };

    let nodes = console.node_names();
    let served = Arc::new(Served::new(console, arguments));
    if !served.address.is_loopback() {
        crate::output::complain!(
            "warning: anyone who can reach {} can read and change this swarm",
            served.address
        );
    }

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(serve(&served, nodes, arguments))?;
    Ok(ExitCode::Ok)
}

/// Binds a port. The error names the option that helps.
pub(super) async fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    TcpListener::bind(address).await.map_err(|error| {
        let tip = match error.kind() {
            io::ErrorKind::AddrNotAvailable => "--listen needs an address of this machine",
            _ => "another --port may be free",
        };
        io::Error::new(error.kind(), format!("{address}: {error}; {tip}"))
    })
}

/// Starts the engine of each node on a port of its own, and prints its address.
async fn start_engines(
    served: &Arc<Served>,
    nodes: Vec<String>,
    first_port: u16,
    out: &mut SafeStdout,
) -> io::Result<()> {
    let width = nodes.iter().map(|it| width_of(it)).max().unwrap_or(0);
    for (index, node) in nodes.into_iter().enumerate() {
        let port = engine_port(first_port, index)
            .ok_or_else(|| io::Error::other("there are not enough ports for all nodes"))?;
        let listener = listen((served.address, port).into()).await?;
        let address = listener.local_addr()?;
        writeln!(
            out,
            "{}  DOCKER_HOST=tcp://{address}",
            left_aligned(&node, width)
        )?;
        out.flush()?;

        let router = http::router(Arc::clone(served), node);
        tokio::spawn(async move { axum::serve(listener, router).await });
    }
    Ok(())
}

fn engine_port(first_port: u16, node_index: usize) -> Option<u16> {
    // With port 0, the system chooses a free one.
    if first_port == 0 {
        return Some(0);
    }
    first_port.checked_add(u16::try_from(node_index).ok()?)
}

/// Serves the swarm until the user presses Ctrl-C or types `exit`.
async fn serve(served: &Arc<Served>, nodes: Vec<String>, arguments: &Serve) -> io::Result<()> {
    let mut out = crate::output::stdout(Color::Auto);
    start_engines(served, nodes, arguments.port, &mut out).await?;

    // This sender stays here, so that the channel remains open when the terminal's input ends.
    let (exit, mut exits) = mpsc::channel(1);
    if io::stdin().is_terminal() {
        let tip = "Ctrl-C ends; you can type commands of the shell here, such as `crash NODE`";
        writeln!(out, "{tip}")?;
        out.flush()?;

        let served = Arc::clone(served);
        let exit = exit.clone();
        std::thread::spawn(move || typing::type_lines(&served, &exit));
    }

    let mut ticks = tokio::time::interval(EVENT_PRINT_INTERVAL);
    let mut ports = ports::Ports::default();
    // One future for the whole loop, or a signal between two of them would be lost.
    let mut interrupt = std::pin::pin!(tokio::signal::ctrl_c());
    loop {
        if !arguments.no_publish {
            ports.update(served).await;
        }
        tokio::select! {
            // Taking the lock advances the swarm and prints its events.
            _ = ticks.tick() => drop(served.lock_at_present()),
            // A change may have published a port, which the next round binds.
            () = served.changed.notified() => {}
            ended = &mut interrupt => return ended,
            _ = exits.recv() => return Ok(()),
        }
    }
}
