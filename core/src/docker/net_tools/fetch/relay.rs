//! The calls that a proxy, or a service with dependencies, makes to answer the request of a
//! program.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Fetch, Fetched, HTTP_PORT, Page, Url};
use crate::base::collections::VecDeque;
use crate::base::credentials::{TextKind, masked};
use crate::base::ids::{NetworkId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::Listening;
use crate::node::mesh::{Asker, Owner, find_service, networks_of};
use crate::node::proxy::{
    HOP_COUNT_MAX, Handling, HttpTarget, LOOP_STATUS, ProxyRoutes, Upstream, UpstreamCall,
};
use crate::swarm::Swarm;

/// A request that causes more calls than this is taken for a cycle.
const CALL_COUNT_MAX: u32 = 1_000;

const BAD_GATEWAY: u16 = 502;
const GATEWAY_TIMEOUT: u16 = 504;

/// The state of the calls for one request.
#[derive(Clone, Debug, Default)]
pub(super) struct FetchCalls {
    handling: Option<Arc<Handling>>,
    /// What the proxies on the way do not understand about the request, in whole lines.
    pub(super) note: String,
    /// The number of calls that have succeeded.
    succeeded_count: usize,
    /// The call that waits for its response.
    pending: Option<Box<Fetch>>,
    /// The number of tasks that the request has passed before.
    depth: usize,
    /// The number of calls so far in the whole chain.
    total_count: u32,
    /// Whether any call has been pending.
    pub(super) have_taken_time: bool,
}

impl FetchCalls {
    /// Whether the chain is so deep, or has made so many calls, that it is taken for a cycle.
    fn is_cycle(&self) -> bool {
        self.depth >= HOP_COUNT_MAX || self.total_count > CALL_COUNT_MAX
    }

    /// Whether the configuration of the server says something about the answer that is not
    /// understood.
    pub(super) fn is_unknown(&self) -> bool {
        self.handling.as_deref() == Some(&Handling::Unknown)
    }
}

fn error_page(status: u16) -> Page {
    let page = Page {
        status,
        ..Page::default()
    };
    Page {
        body: format!("{status} {}\n", page.reason()),
        ..page
    }
}

impl Fetch {
    fn target(&self) -> HttpTarget {
        let host = self.host.as_ref().unwrap_or(&self.url.host);
        HttpTarget {
            host: host.split(':').next().unwrap_or_default().to_owned(),
            path: self.url.path.clone(),
        }
    }

    /// Finds out how the task that the connection has reached handles the request. False if it does
    /// not listen.
    pub(super) fn try_accept(&mut self, swarm: &Swarm, task: TaskId) -> bool {
        let port = swarm.mesh.contacts.server_port;
        let handle = |task| {
            swarm
                .proxies
                .handling(swarm.cluster(), task, &self.target(), port)
        };
        self.calls.handling = swarm.task_of(task).map(handle);
        self.calls.note = self.doubts(swarm, task, port).unwrap_or_default();
        self.calls.handling.as_deref() != Some(&Handling::Closed)
    }

    /// The line that says why the answer of a proxy is not known.
    fn doubts(&self, swarm: &Swarm, task: TaskId, port: Option<u32>) -> Option<String> {
        let table =
            swarm
                .proxies
                .table(swarm.cluster(), swarm.task_of(task)?, ProxyRoutes::InUse)?;

        let doubts = table.doubts_about(&self.target(), port);
        let first = masked(doubts.first()?, TextKind::Setting);
        let more = match doubts.len() - 1 {
            0 => String::new(),
            count => format!(", and {count} more"),
        };
        Some(format!(
            "(the real answer is not known; assumed or not understood: {first}{more})\n"
        ))
    }

    /// Continues a task's calls to its upstreams, one after the other. Returns the response that
    /// they lead to, or `None` if the task sends its own page. `Err` is no failure: a call is
    /// pending, and is to be polled again at that time.
    pub(super) fn make_calls(
        &mut self,
        swarm: &mut Swarm,
        task: TaskId,
    ) -> Result<Option<Page>, SimTime> {
        let Some(handling) = self.calls.handling.clone() else {
            // The task was already gone when the connection was accepted.
            return Ok(None);
        };
        if let Some(page) = immediate_response(swarm, task, &handling) {
            return Ok(Some(page));
        }

        while let Some(call) = handling.calls().get(self.calls.succeeded_count) {
            if self.calls.is_cycle() {
                return Ok(Some(error_page(LOOP_STATUS)));
            }
            let pending = self.calls.pending.take();
            let Some(mut fetch) = pending.or_else(|| self.start_call(swarm, task, call)) else {
                return Ok(Some(error_page(BAD_GATEWAY)));
            };

            let result = fetch.advance(swarm);
            // The upstream may have made calls of its own.
            self.calls.total_count = fetch.calls.total_count;

            let fetched = match result {
                Ok(fetched) => fetched,
                Err(next_at) => {
                    self.calls.pending = Some(fetch);
                    self.calls.have_taken_time = true;
                    return Err(next_at);
                }
            };
            if let Some(page) = response_after_call(fetched, &handling) {
                return Ok(Some(page));
            }
            self.calls.succeeded_count += 1;
        }
        Ok(None)
    }

    /// The request of a task for one of its calls. None if the task no longer exists.
    fn start_call(
        &self,
        swarm: &mut Swarm,
        task: TaskId,
        call: &UpstreamCall,
    ) -> Option<Box<Self>> {
        let stored = swarm.task_of(task)?;
        let asker = Asker {
            node: stored.node_id.unwrap_or(self.asker.node),
            container: Some(task),
        };
        let networks = networks_of(stored);
        let addresses = upstream_addresses(swarm, task, call, &networks);

        // Only a name has to be resolved. The other upstreams are in `addresses`.
        let host = match &call.upstream {
            Upstream::Name(name) => name.clone(),
            Upstream::VirtualIp(..) | Upstream::Tasks { .. } => String::new(),
        };
        let port = call
            .port
            .or_else(|| listening_port(swarm, &host, &networks));
        // A call can have another `Host` header and path than the request that causes it.
        let target = call.target(&self.target());
        let url = Url {
            host,
            port: port.unwrap_or(HTTP_PORT),
            path: target.path,
            is_tls: false,
        };

        // Even a request to the client's own container now reaches beyond that container.
        swarm.mesh.contacts.is_remote = true;
        Some(Box::new(Self {
            connect_ns: call.timeout_ns,
            method: self.method.clone(),
            agent: self.agent,
            addresses,
            host: Some(target.host),
            calls: FetchCalls {
                depth: self.calls.depth + 1,
                total_count: self.calls.total_count + 1,
                ..FetchCalls::default()
            },
            ..Self::new(swarm, asker, url, call.timeout_ns)
        }))
    }
}

/// The response that the result of a call decides. `None` if the task goes on to its next call.
fn response_after_call(fetched: Fetched, handling: &Handling) -> Option<Page> {
    let is_proxy = matches!(handling, Handling::Forwards(_));
    match fetched {
        Fetched::Page(page) if is_proxy || page.status == LOOP_STATUS => Some(page),
        // What a dependency really answers is not known, so only its server errors count.
        Fetched::Page(page) if page.status < 500 => None,
        Fetched::SynTimeout | Fetched::ConnectTimeout | Fetched::RequestTimeout { .. } => {
            Some(error_page(GATEWAY_TIMEOUT))
        }
        _ => Some(error_page(BAD_GATEWAY)),
    }
}

/// The response of a proxy that answers without making a call.
fn immediate_response(swarm: &Swarm, task: TaskId, handling: &Handling) -> Option<Page> {
    match handling {
        Handling::Fails(fault) if fault.status == 404 && swarm.proxies.is_traefik(task) => {
            Some(Page {
                status: 404,
                ..Page::found("404 page not found\n")
            })
        }
        Handling::Fails(fault) => Some(error_page(fault.status)),
        Handling::Fixed(status, body) => Some(Page {
            status: *status,
            ..Page::found(body)
        }),
        _ => None,
    }
}

/// The destinations that a call tries, in order. Empty for a name, which the request resolves.
/// A call that goes directly to tasks advances the caller's round robin.
fn upstream_addresses(
    swarm: &mut Swarm,
    caller: TaskId,
    call: &UpstreamCall,
    caller_networks: &[NetworkId],
) -> VecDeque<(Ipv4Addr, Owner)> {
    let destination = |network: NetworkId, owner: Owner| {
        // Packets for a foreign network leave through the gateway.
        let is_attached = caller_networks.contains(&network);
        let owner = if is_attached { owner } else { Owner::Elsewhere };
        // The connection is routed by its owner, so the address is a placeholder.
        (Ipv4Addr::UNSPECIFIED, owner)
    };

    match &call.upstream {
        Upstream::Name(_) => VecDeque::new(),
        &Upstream::VirtualIp(service, network) => {
            [destination(network, Owner::Service(service, network))].into()
        }
        Upstream::Tasks { network, tasks, .. } => {
            // Round robin, where each retry goes to the next task.
            let first = swarm.proxies.next_turn(caller) % tasks.len().max(1);
            let attempt_count = call.retries as usize + 1;
            tasks
                .iter()
                .cycle()
                .skip(first)
                .take(attempt_count)
                .map(|&task| match swarm.task_of(task) {
                    Some(_) => destination(*network, Owner::Task(task)),
                    None => destination(*network, Owner::Nobody),
                })
                .collect()
        }
    }
}

/// The port on which the service with this name listens, if it has a particular one.
fn listening_port(swarm: &Swarm, name: &str, networks: &[NetworkId]) -> Option<u32> {
    let context = &swarm.kernel;
    let id = find_service(context, name, Some(networks))?.service;
    let service = context.store.service(id)?;

    match Listening::of(&context.settings, &service.spec.task, None) {
        Listening::On(port) => Some(port),
        Listening::Anywhere | Listening::Nowhere => None,
    }
}
