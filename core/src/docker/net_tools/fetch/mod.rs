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

use super::pages::{Page, PageRequest, page_for};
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
const ARP_TIMEOUT_NS: u64 = 3 * SECOND;
/// A timeout that never passes.
const NO_TIMEOUT_NS: u64 = u64::MAX;
const HTTP_PORT: u32 = 80;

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
    /// Whether the client tries the other addresses of a name after a failure.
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
    /// The calls that the server makes to answer the request.
    calls: relay::FetchCalls,
    /// How far its last attempt to connect has come.
    hops: Hops,
}

#[derive(Clone, Copy, Debug)]
enum FetchState {
    /// The name has not been resolved yet.
    New,
    Connecting(ConnectAttempt),
    /// The task processes the request until `done_at`.
    Processing {
        task: TaskId,
        done_at: SimTime,
    },
}

/// The attempt to connect to one address.
#[derive(Clone, Copy, Debug)]
struct ConnectAttempt {
    began_at: SimTime,
    /// How many SYN packets have had no answer.
    lost_syn_count: u32,
    retry_at: SimTime,
    /// The backend that did not answer. Retries go to it again.
    silent_task: Option<TaskId>,
}

impl ConnectAttempt {
    fn new(now: SimTime) -> Self {
        Self {
            began_at: now,
            lost_syn_count: 0,
            retry_at: now,
            silent_task: None,
        }
    }
}

/// How a request ends.
#[derive(Clone, Debug)]
enum Fetched {
    /// The response of the server.
    Page(Page),
    /// The name does not resolve.
    UnknownHost,
    /// The connection is refused, or the host is unreachable.
    Closed(ConnectResult),
    /// The kernel gave up retransmitting.
    SynTimeout,
    /// The connect timeout has passed.
    ConnectTimeout,
    /// The timeout of the whole request has passed.
    RequestTimeout { was_connected: bool },
    /// The connection was closed without a response.
    Dropped,
    /// The server has answered a TLS handshake in plain HTTP.
    NotTls,
}

impl Url {
    /// The target of a client that connects without sending a request, as `nc -z` does.
    fn without_request(host: String, port: u32) -> Self {
        Self {
            host,
            port,
            path: String::new(),
            is_tls: false,
        }
    }

    fn has_request(&self) -> bool {
        !self.path.is_empty()
    }

    /// Certificates are not simulated, so only a program whose user is told that can use TLS.
    fn parse(text: &str, swarm: &Swarm) -> Result<Self, BadUrl> {
        let (rest, is_tls) = match text.split_once("://") {
            Some(("http", rest)) => (rest, false),
            Some(("https", rest)) if !swarm.mesh.contacts.is_unattended => (rest, true),
            Some((scheme, _)) => return Err(BadUrl::Scheme(scheme.to_owned())),
            None => (text, false),
        };
        let (authority, path) = match rest.find(['/', '?']) {
            Some(slash) => rest.split_at(slash),
            None => (rest, "/"),
        };

        // No server checks credentials.
        let authority = authority.rsplit('@').next().unwrap_or(authority);
        let (host, port) = authority
            .split_once(':')
            .unwrap_or((authority, if is_tls { "443" } else { "80" }));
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
    fn new(swarm: &Swarm, asker: Asker, url: Url, max_ns: u64) -> Self {
        Self {
            asker,
            url,
            max_ns,
            connect_ns: NO_TIMEOUT_NS,
            tries_all: true,
            method: "GET".to_owned(),
            agent: "Wget",
            began_at: swarm.kernel.now,
            addresses: VecDeque::new(),
            state: FetchState::New,
            source: None,
            host: None,
            calls: relay::FetchCalls::default(),
            hops: Hops::default(),
        }
    }

    /// The result of the request, or the time of the next poll.
    fn poll(&mut self, swarm: &mut Swarm) -> Result<Fetched, SimTime> {
        // The request may enter the swarm of another machine.
        let plane = swarm.plane();
        let mut result = self.advance(swarm);
        swarm.enter(plane);

        self.record_trail(swarm, result.as_ref().ok());
        swarm.mesh.contacts.is_page_unknown |=
            matches!(&result, Ok(Fetched::Page(page)) if !page.note.is_empty());

        if self.url.is_tls
            && let Ok(Fetched::Page(page)) = &mut result
        {
            page.note = format!("{}({TLS_NOTE})\n", page.note);
            let context = &mut swarm.kernel;
            context
                .gaps
                .note(context.now, GapKind::Route, &self.url.host, TLS_NOTE);
        }
        result
    }

    /// Goes through the states of the request until it ends, or has to wait until the returned
    /// time.
    fn advance(&mut self, swarm: &mut Swarm) -> Result<Fetched, SimTime> {
        if matches!(self.state, FetchState::New) {
            self.resolve(swarm);
        }

        while let Some(&(address, owner)) = self.addresses.front() {
            // A machine publishes the ports of its own swarm.
            if let Owner::Node(node) = owner {
                swarm.enter_home(node);
            }

            let attempt = match self.state {
                FetchState::New => ConnectAttempt::new(swarm.kernel.now),
                FetchState::Connecting(attempt) => attempt,
                FetchState::Processing { task, done_at } => {
                    return self.poll_response(swarm, task, done_at);
                }
            };

            let due_at = attempt.retry_at.min(self.gives_up_at(attempt));
            if swarm.kernel.now < due_at {
                return Err(due_at);
            }
            if let Some(fetched) = self.connect(swarm, address, owner, attempt) {
                return Ok(fetched);
            }
        }
        Ok(Fetched::UnknownHost)
    }

    /// Looks up the addresses of the host, unless they are given, and begins to connect.
    fn resolve(&mut self, swarm: &mut Swarm) {
        if self.addresses.is_empty() {
            self.addresses = swarm.find_host(self.asker, &self.url.host).into();
        }
        if !self.tries_all {
            self.addresses.truncate(1);
        }
        self.state = FetchState::Connecting(ConnectAttempt::new(swarm.kernel.now));
    }

    fn has_other_addresses(&self) -> bool {
        self.addresses.len() > 1
    }

    /// When the client or its kernel gives up on the current address.
    fn gives_up_at(&self, attempt: ConnectAttempt) -> SimTime {
        let deadline = self.began_at + self.max_ns.min(self.connect_ns);
        let remaining_ns = deadline.since(attempt.began_at);

        // While there are other addresses, the current one gets half of the remaining time.
        let share_ns = if self.has_other_addresses() {
            remaining_ns / 2
        } else {
            remaining_ns
        };
        attempt.began_at + share_ns.min(SYN_TIMEOUT_NS)
    }

    /// Sends one SYN. Returns the result if that ends the request, and otherwise sets its next
    /// state.
    fn connect(
        &mut self,
        swarm: &mut Swarm,
        address: Ipv4Addr,
        owner: Owner,
        mut attempt: ConnectAttempt,
    ) -> Option<Fetched> {
        let now = swarm.kernel.now;
        let elapsed_ns = now.since(self.began_at);
        if elapsed_ns >= self.max_ns {
            return Some(Fetched::RequestTimeout {
                was_connected: false,
            });
        }
        if elapsed_ns >= self.connect_ns {
            return Some(Fetched::ConnectTimeout);
        }

        let port = self.url.port;
        let answer = self.send_syn(swarm, owner, &mut attempt);

        let failure = match (answer, owner) {
            (ConnectResult::Served(task), _) => {
                if self.try_accept(swarm, task) {
                    return self.send(swarm, address, owner, task);
                }
                ConnectResult::Refused
            }
            // No container listens, but `nc -z` also finds the ports of the engine itself. An
            // empty page tells it that the port is open.
            (ConnectResult::Refused, Owner::Node(node))
                if !self.url.has_request() && nc::is_swarm_port(swarm, node, port) =>
            {
                if !nc::is_blocked(swarm, self.asker.node, node, port) {
                    return Some(Fetched::Page(Page::default()));
                }
                ConnectResult::TimedOut
            }
            _ => answer,
        };
        self.retry_or_fail(failure, attempt, now)
    }

    /// Routes a SYN through the mesh to the owner of the address. Notes how far the packet has
    /// come, and in `attempt` a backend that has not answered.
    fn send_syn(
        &mut self,
        swarm: &mut Swarm,
        owner: Owner,
        attempt: &mut ConnectAttempt,
    ) -> ConnectResult {
        let answer =
            swarm
                .data_plane()
                .knock(self.asker, owner, self.url.port, &mut attempt.silent_task);
        self.hops = std::mem::take(&mut swarm.mesh.contacts.hops);
        answer
    }

    /// Schedules the next attempt to connect, or returns the result if none is left.
    fn retry_or_fail(
        &mut self,
        failure: ConnectResult,
        mut attempt: ConnectAttempt,
        now: SimTime,
    ) -> Option<Fetched> {
        let arp_fails_at = attempt.began_at + ARP_TIMEOUT_NS;
        match failure {
            ConnectResult::Unreachable if now < arp_fails_at => attempt.retry_at = arp_fails_at,
            ConnectResult::TimedOut if now < self.gives_up_at(attempt) => {
                attempt.retry_at = now + syn_pause_ns(attempt.lost_syn_count);
                attempt.lost_syn_count = (attempt.lost_syn_count + 1).min(SYN_RETRIES);
            }
            _ if self.has_other_addresses() => {
                self.addresses.pop_front();
                attempt = ConnectAttempt::new(now);
            }
            ConnectResult::TimedOut => return Some(Fetched::SynTimeout),
            _ => return Some(Fetched::Closed(failure)),
        }

        self.state = FetchState::Connecting(attempt);
        None
    }

    /// Sends the request over a new connection. Returns the result if that is known at once.
    fn send(
        &mut self,
        swarm: &mut Swarm,
        address: Ipv4Addr,
        owner: Owner,
        task: TaskId,
    ) -> Option<Fetched> {
        self.source = swarm
            .data_plane()
            .source(self.asker, (address, owner), self.url.port, task);
        swarm.mesh.contacts.server = Some(task);

        if !self.url.has_request() {
            return Some(Fetched::Page(Page::default()));
        }
        if self.url.is_tls && swarm.mesh.contacts.server_port == Some(HTTP_PORT) {
            return Some(Fetched::NotTls);
        }

        let done_at = swarm.kernel.now + service_ns(swarm, task);
        swarm.note_request(task, done_at);
        self.state = FetchState::Processing { task, done_at };
        None
    }

    /// Polls a request that a task is processing: the task works until `work_ends_at`, calls its
    /// upstreams, and then responds and logs the access. `Err` is no failure: the request is
    /// pending, and is to be polled again at that time.
    fn poll_response(
        &mut self,
        swarm: &mut Swarm,
        task: TaskId,
        work_ends_at: SimTime,
    ) -> Result<Fetched, SimTime> {
        let now = swarm.kernel.now;
        if now < work_ends_at {
            return self.poll_unanswered(swarm, task, work_ends_at);
        }

        let relayed = match self.make_calls(swarm, task) {
            Ok(page) => page,
            Err(next_at) => {
                // A task that finishes its requests on SIGTERM has to live that much longer.
                swarm.note_request(task, next_at);
                return self.poll_unanswered(swarm, task, next_at.max(now + 1));
            }
        };

        // The response arrives unless the container has closed its connections before.
        let done_at = if self.calls.have_taken_time {
            now
        } else {
            work_ends_at
        };
        if cuts_connections_at(swarm, task) < done_at {
            return self.poll_unanswered(swarm, task, done_at);
        }

        let page = self.response(swarm, task, relayed);
        self.log_access(swarm, task, &page);
        Ok(Fetched::Page(page))
    }

    /// Ends a request without a response if its connection is closed, or else if it has timed out.
    /// Otherwise `Err` has the time of the next poll.
    fn poll_unanswered(
        &self,
        swarm: &Swarm,
        task: TaskId,
        done_at: SimTime,
    ) -> Result<Fetched, SimTime> {
        let now = swarm.kernel.now;
        let cuts_at = cuts_connections_at(swarm, task);
        let node = swarm.task_of(task).and_then(|task| task.node_id);
        let has_power = node.is_some_and(|node| swarm.has_power(node));
        let deadline = self.began_at + self.max_ns;
        if cuts_at <= now && has_power {
            Ok(Fetched::Dropped)
        } else if now >= deadline {
            Ok(Fetched::RequestTimeout {
                was_connected: true,
            })
        } else if has_power {
            Err(done_at.min(deadline).min(cuts_at.max(now + 1)))
        } else {
            // Packets to a host without power are lost: the client waits until it times out.
            Err(deadline)
        }
    }

    /// The page that a task sends: the one that its calls have produced, or else its own.
    fn response(&self, swarm: &Swarm, task: TaskId, relayed: Option<Page>) -> Page {
        if let Some(mut page) = relayed {
            page.note += &self.calls.note;
            return page;
        }

        let request = PageRequest {
            path: &self.url.path,
            is_read: matches!(self.method.as_str(), "GET" | "HEAD"),
            has_unknown_configuration: self.calls.is_unknown(),
            client: self.source,
        };
        let mut page = page_for(swarm, task, &request);
        if !self.calls.note.is_empty() {
            page.note.clone_from(&self.calls.note);
        }
        page
    }

    fn elapsed_ms(&self, now: SimTime) -> u64 {
        now.since(self.began_at) / MILLISECOND
    }
}

/// When the container of a task closes its open connections. Zero if it takes none.
fn cuts_connections_at(swarm: &Swarm, task: TaskId) -> SimTime {
    let image = swarm
        .task_of(task)
        .and_then(|task| image_of(&swarm.kernel.settings, &task.spec));
    let serving = image.map(|image| &image.serving);

    swarm
        .cluster()
        .any_container(task)
        .and_then(|container| container.reception(serving))
        .map_or(SimTime::ZERO, |reception| reception.cuts_at)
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

/// Parses seconds with decimals, to the millisecond. 0 means no limit.
fn parse_timeout_ns(text: &str) -> Option<u64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let fraction = format!("{fraction:0<3}");
    let millis: u64 = format!("{whole}{}", fraction.get(..3)?).parse().ok()?;
    let ns = millis.checked_mul(MILLISECOND)?;
    Some(if ns == 0 { NO_TIMEOUT_NS } else { ns })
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
