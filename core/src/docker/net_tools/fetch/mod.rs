//! HTTP clients in containers: how long a request takes and how it ends. `curl` and `wget` print
//! the result.
//!
//! Upstream: linux `net/ipv4/tcp_timer.c`, `net/ipv4/arp.c`. There are three ways to get no
//! response. If no process listens, the connection is refused at once. If no host has the address,
//! ARP fails after three attempts. If packets are lost, the kernel retransmits until the client or
//! the kernel times out. A request takes as long as the image of the server declares, else no time.
//!
//! Left out: the network latency, which is small compared with the printed precision.

mod access_log;
pub(in crate::docker) mod curl;
pub(in crate::docker) mod nc;
mod relay;
mod trail;
pub(in crate::docker) mod wget;

use std::net::Ipv4Addr;

use super::pages::{Page, served};
use crate::base::classified::Classified;
use crate::base::collections::VecDeque;
use crate::base::ids::TaskId;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::docker::container_fs;
use crate::docker::wait_step::WaitStep;
use crate::node::mesh::{Asker, ConnectResult, Hops, Owner};
use crate::shell::{PathChange, absolute};
use crate::state::context::GapKind;
use crate::state::network::{SYN_RETRIES, SYN_TIMEOUT_NS, syn_pause_ns};
use crate::state::registry::image_of;
use crate::swarm::Swarm;

/// How long ARP tries to find the host with an address.
const SEARCH_NS: u64 = 3 * SECOND;

const TLS_NOTE: &str =
    "certificates are not simulated; the port is taken to speak TLS with a valid one";

/// A parsed URL.
#[derive(Clone, Debug)]
struct Url {
    host: String,
    port: u32,
    /// Empty for a connection without a request.
    path: String,
    is_tls: bool,
}

/// Why a URL is refused: an unsupported scheme or an invalid port.
#[derive(Clone, Debug)]
enum BadUrl {
    Scheme(String),
    Port(String),
}

/// A running HTTP request.
#[derive(Clone, Debug)]
struct Fetch {
    asker: Asker,
    url: Url,
    /// The timeout of the whole request.
    max_ns: u64,
    /// The connect timeout.
    connect_ns: u64,
    /// Whether it tries the other addresses of a name after a failure.
    tries_all: bool,
    method: String,
    /// The `User-Agent` header.
    agent: &'static str,
    began_at: SimTime,
    /// The addresses left to try, starting with the current one.
    addresses: VecDeque<(Ipv4Addr, Owner)>,
    state: FetchState,
    /// The address from which the server sees the connection come.
    source: Option<Ipv4Addr>,
    /// The `Host` header, unless it is the host of the URL.
    host: Option<String>,
    /// The calls that the server makes for it.
    calls: relay::FetchCalls,
    /// How far its last attempt to connect has come.
    hops: Hops,
}

#[derive(Clone, Copy, Debug)]
enum FetchState {
    Begins,
    /// Connecting; the next attempt is at `next_at`.
    Connects {
        knocks: u32,
        since: SimTime,
        next_at: SimTime,
        /// The backend that did not answer. Retries go to it again.
        silent: Option<TaskId>,
    },
    /// The task processes the request until `done_at`.
    Works {
        task: TaskId,
        done_at: SimTime,
    },
}

/// How a request ends.
#[derive(Clone, Debug)]
enum Fetched {
    /// The response of the server.
    Page(Page),
    /// The name does not resolve.
    Nameless,
    /// The connection is refused, or the host is unreachable.
    Closed(ConnectResult),
    /// The kernel gave up retransmitting.
    Silent,
    /// The connect timeout has passed.
    NoConnection,
    /// The timeout of the whole request has passed. `true` if there was a connection.
    Late(bool),
    /// The connection was closed without a response.
    Dropped,
    /// The server has answered a TLS handshake in plain HTTP.
    Plain,
}

impl Url {
    /// Certificates are not simulated, so only a program whose user is told that can use TLS.
    fn parse(text: &str, swarm: &Swarm) -> Result<Self, BadUrl> {
        let (rest, is_tls) = match text.split_once("://") {
            Some(("http", rest)) => (rest, false),
            Some(("https", rest)) if !swarm.mesh.contacts.is_unattended => (rest, true),
            Some((scheme, _)) => return Err(BadUrl::Scheme(scheme.to_owned())),
            None => (text, false),
        };
        let (place, path) = match rest.find(['/', '?']) {
            Some(slash) => rest.split_at(slash),
            None => (rest, "/"),
        };
        // No server checks credentials.
        let place = place.rsplit('@').next().unwrap_or(place);
        let (host, port) = place
            .split_once(':')
            .unwrap_or((place, if is_tls { "443" } else { "80" }));
        let number = port.parse().ok().filter(|port: &u32| *port <= 65_535);
        Ok(Self {
            host: host.to_owned(),
            port: number.ok_or_else(|| BadUrl::Port(port.to_owned()))?,
            path: path.to_owned(),
            is_tls,
        })
    }
}

impl Fetch {
    fn new(swarm: &Swarm, asker: Asker, url: Url, (max_ns, connect_ns): (u64, u64)) -> Self {
        Self {
            asker,
            url,
            max_ns,
            connect_ns,
            tries_all: true,
            method: "GET".to_owned(),
            agent: "Wget",
            began_at: swarm.kernel.now,
            addresses: VecDeque::new(),
            state: FetchState::Begins,
            source: None,
            host: None,
            calls: relay::FetchCalls::default(),
            hops: Hops::default(),
        }
    }

    /// The result of the request, or the time of the next poll.
    fn poll(&mut self, swarm: &mut Swarm) -> Result<Fetched, SimTime> {
        let plane = swarm.plane();
        let mut result = self.advance(swarm);
        swarm.enter(plane);
        self.leave_trail(swarm, result.as_ref().ok());
        swarm.mesh.contacts.is_page_unknown |=
            matches!(&result, Ok(Fetched::Page(page)) if !page.note.is_empty());
        if let (true, Ok(Fetched::Page(page))) = (self.url.is_tls, &mut result) {
            page.note = format!("{}({TLS_NOTE})\n", page.note);
            let context = &mut swarm.kernel;
            context
                .gaps
                .note(context.now, GapKind::Route, &self.url.host, TLS_NOTE);
        }
        result
    }

    fn advance(&mut self, swarm: &mut Swarm) -> Result<Fetched, SimTime> {
        let now = swarm.kernel.now;
        if matches!(self.state, FetchState::Begins) {
            if self.addresses.is_empty() {
                self.addresses = swarm.find_host(self.asker, &self.url.host).into();
            }
            if !self.tries_all {
                self.addresses.truncate(1);
            }
            self.knock_at(now);
        }
        loop {
            let Some(&(address, owner)) = self.addresses.front() else {
                return Ok(Fetched::Nameless);
            };
            // A machine publishes the ports of its own swarm.
            if let Owner::Node(node) = owner {
                swarm.enter_home(node);
            }
            let (knocks, since, next_at, mut silent) = match self.state {
                FetchState::Works { task, done_at } => return self.works(swarm, task, done_at),
                FetchState::Connects {
                    knocks,
                    since,
                    next_at,
                    silent,
                } => (knocks, since, next_at, silent),
                FetchState::Begins => (0, now, now, None),
            };
            let has_others = self.addresses.len() > 1;
            let limit_at = self.began_at + self.max_ns.min(self.connect_ns);
            // While there are other addresses, the current one gets half of the remaining time.
            let share_ns = limit_at.since(since) / if has_others { 2 } else { 1 };
            let gives_up_at = since + share_ns.min(SYN_TIMEOUT_NS);
            if now < next_at.min(gives_up_at) {
                return Err(next_at.min(gives_up_at));
            }
            let elapsed_ns = now.since(self.began_at);
            if elapsed_ns >= self.max_ns {
                return Ok(Fetched::Late(false));
            }
            if elapsed_ns >= self.connect_ns {
                return Ok(Fetched::NoConnection);
            }
            let answer = swarm
                .data_plane()
                .knock(self.asker, owner, self.url.port, &mut silent);
            self.hops = std::mem::take(&mut swarm.mesh.contacts.hops);
            let answer = match answer {
                ConnectResult::Refused
                    if self.url.path.is_empty()
                        && let Owner::Node(node) = owner
                        && nc::is_swarm_port(swarm, node, self.url.port) =>
                {
                    if nc::is_blocked(swarm, [self.asker.node, node], self.url.port) {
                        ConnectResult::TimedOut
                    } else {
                        return Ok(Fetched::Page(Page::default()));
                    }
                }
                ConnectResult::Served(task) if !self.ask_handling(swarm, task) => {
                    ConnectResult::Refused
                }
                answer => answer,
            };
            match answer {
                ConnectResult::Served(task) => {
                    if let Some(fetched) = self.send(swarm, (address, owner), task) {
                        return Ok(fetched);
                    }
                }
                ConnectResult::Unreachable if now < since + SEARCH_NS => {
                    self.state = FetchState::Connects {
                        knocks,
                        since,
                        next_at: since + SEARCH_NS,
                        silent,
                    };
                }
                ConnectResult::TimedOut if now < gives_up_at => {
                    let pause_ns = syn_pause_ns(knocks);
                    self.state = FetchState::Connects {
                        knocks: (knocks + 1).min(SYN_RETRIES),
                        since,
                        next_at: now + pause_ns,
                        silent,
                    };
                }
                // Try the next address of the name.
                _ if has_others => {
                    self.addresses.pop_front();
                    self.knock_at(now);
                }
                ConnectResult::TimedOut => return Ok(Fetched::Silent),
                ConnectResult::Refused | ConnectResult::Unreachable => {
                    return Ok(Fetched::Closed(answer));
                }
            }
        }
    }

    /// Sends the request over a new connection. Returns the result if that is known at once.
    fn send(&mut self, swarm: &mut Swarm, to: (Ipv4Addr, Owner), task: TaskId) -> Option<Fetched> {
        self.source = swarm
            .data_plane()
            .source(self.asker, to, self.url.port, task);
        swarm.mesh.contacts.server = Some(task);
        if self.url.path.is_empty() {
            return Some(Fetched::Page(Page::default()));
        }
        if self.url.is_tls && swarm.mesh.contacts.server_port == Some(80) {
            return Some(Fetched::Plain);
        }
        let done_at = swarm.kernel.now + service_ns(swarm, task);
        swarm.note_request(task, done_at);
        self.state = FetchState::Works { task, done_at };
        None
    }

    fn knock_at(&mut self, now: SimTime) {
        self.state = FetchState::Connects {
            knocks: 0,
            since: now,
            next_at: now,
            silent: None,
        };
    }

    /// Polls a request that a task is processing.
    fn works(
        &mut self,
        swarm: &mut Swarm,
        task: TaskId,
        done_at: SimTime,
    ) -> Result<Fetched, SimTime> {
        let now = swarm.kernel.now;
        let ends_at = self.began_at + self.max_ns;
        // The task is done when its calls are.
        let (done_at, relayed) = match (now >= done_at).then(|| self.make_calls(swarm, task)) {
            None => (done_at, None),
            Some(Ok(None)) if !self.calls.has_waited => (done_at, None),
            Some(Ok(page)) => (if self.calls.has_waited { now } else { done_at }, page),
            Some(Err(next_at)) => {
                swarm.note_request(task, next_at);
                (next_at.max(now + 1), None)
            }
        };
        let stored = swarm.task_of(task);
        let image = stored.and_then(|task| image_of(&swarm.kernel.settings, &task.spec));
        let container = swarm.cluster().any_container(task);
        let reception = container.and_then(|it| it.reception(image.map(|image| &image.serving)));
        let cuts_at = reception.map_or(SimTime::ZERO, |it| it.cuts_at);
        let node = stored.and_then(|task| task.node_id);
        let is_up = node.is_some_and(|node| swarm.has_power(node));
        if now >= done_at && cuts_at >= done_at {
            if let Some(mut page) = relayed {
                page.note += &self.calls.note;
                self.log_access(swarm, task, &page);
                return Ok(Fetched::Page(page));
            }
            let mut page = served(
                swarm,
                task,
                &self.url.path,
                matches!(self.method.as_str(), "GET" | "HEAD"),
                self.calls.is_unknown(),
            );
            if !self.calls.note.is_empty() {
                page.note.clone_from(&self.calls.note);
            }
            if image.is_some_and(|image| image.serving.answer.is_some()) {
                let source = self.source.map(|address| address.to_string());
                page.body = page
                    .body
                    .replace("{client}", source.as_deref().unwrap_or("unknown"));
            }
            self.log_access(swarm, task, &page);
            return Ok(Fetched::Page(page));
        }
        if cuts_at <= now && is_up {
            return Ok(Fetched::Dropped);
        }
        if now >= ends_at {
            return Ok(Fetched::Late(true));
        }
        if is_up {
            return Err(done_at.min(ends_at).min(cuts_at.max(now + 1)));
        }
        // Packets to a host without power are lost: the client waits until it times out.
        Err(ends_at)
    }

    fn elapsed_ms(&self, now: SimTime) -> u64 {
        now.since(self.began_at) / MILLISECOND
    }
}

/// How long a task takes to process a request.
fn service_ns(swarm: &Swarm, task: TaskId) -> u64 {
    let Some(task) = swarm.task_of(task) else {
        return 0;
    };
    let image = image_of(&swarm.kernel.settings, &task.spec);
    let node = task.node_id.and_then(|id| swarm.kernel.store.node(id));
    let hostname = node.map_or("", |node| node.hostname());
    let time = image.and_then(|image| image.serving.service_time_at(hostname));
    time.map_or(0, |time| time.0)
}

/// An HTTP client, which blocks its terminal until its requests have ended.
#[derive(Clone, Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "a wait keeps its client in a box"
)]
pub(in crate::docker) enum HttpClient {
    Curl(curl::Curl),
    Wget(wget::Wget),
    Nc(nc::Nc),
}

impl HttpClient {
    /// Continues as far as possible at the current time.
    pub(in crate::docker) fn poll(&mut self, swarm: &mut Swarm) -> WaitStep {
        let ended = match self {
            Self::Curl(curl) => curl.poll(swarm),
            Self::Wget(wget) => wget.poll(swarm),
            Self::Nc(nc) => nc.poll(swarm),
        };
        match ended {
            Ok(outcome) => WaitStep::Answered(outcome),
            Err(next_at) => WaitStep::At(Some(next_at)),
        }
    }
}

/// Seconds with decimals, in nanoseconds; 0 means no limit.
fn seconds(text: &str) -> Option<u64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let fraction = format!("{fraction:0<3}");
    let millis: u64 = format!("{whole}{}", fraction.get(..3)?).parse().ok()?;
    let ns = millis.checked_mul(MILLISECOND)?;
    Some(if ns == 0 { u64::MAX } else { ns })
}

/// Writes a file where the program runs: in its container or on its machine.
fn write_file(
    swarm: &mut Swarm,
    asker: Asker,
    name: &str,
    content: &str,
) -> Result<(), Classified> {
    match asker.container {
        _ if name == "/dev/null" => return Ok(()),
        Some(task) => {
            let name = absolute("/", name);
            container_fs::write(swarm, task, &name, content.into())?;
        }
        None => {
            PathChange::Write
                .check(&swarm.kernel.client.path(name))
                .map_err(Classified::unsupported)?;
            swarm.kernel.client.write(name, content);
        }
    }
    swarm.kernel.edit_count += 1;
    Ok(())
}
