//! The calls that a proxy, or a service with dependencies, makes to answer the request of a
//! program.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Fetch, Fetched, Page, Url};
use crate::base::credentials::{TextKind, masked};
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::node::agent::Listening;
use crate::node::mesh::{Asker, Owner, find_service, networks_of};
use crate::node::proxy::{
    HOP_COUNT_MAX, Handling, HttpTarget, LOOP_STATUS, Upstream, UpstreamCall,
};
use crate::swarm::Swarm;

/// A request that causes more calls than this is taken for a cycle.
const CALL_COUNT_MAX: u32 = 1_000;

/// The state of the calls for one request.
#[derive(Clone, Debug, Default)]
pub(super) struct FetchCalls {
    handling: Option<Arc<Handling>>,
    /// What the proxies on its way do not understand about it: whole lines.
    pub(super) note: String,
    /// The number of calls that have succeeded.
    done: usize,
    current: Option<Box<Fetch>>,
    /// The number of tasks that the request has passed before.
    hops: usize,
    /// The number of calls so far in the whole chain.
    count: u32,
    /// Whether the calls have taken time.
    pub(super) has_waited: bool,
}

impl FetchCalls {
    /// Whether the configuration of the server says something about the answer that is not
    /// understood.
    pub(super) fn is_unknown(&self) -> bool {
        self.handling.as_deref() == Some(&Handling::Unknown)
    }
}

fn error(status: u16) -> Page {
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
    pub(super) fn ask_handling(&mut self, swarm: &Swarm, task: TaskId) -> bool {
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
        let table = swarm
            .proxies
            .table(swarm.cluster(), swarm.task_of(task)?, false)?;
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

    /// Goes on with the calls. Returns the answer, unless it is the task's own, or else the time of
    /// the next poll.
    pub(super) fn make_calls(
        &mut self,
        swarm: &mut Swarm,
        task: TaskId,
    ) -> Result<Option<Page>, SimTime> {
        let Some(handling) = self.calls.handling.clone() else {
            return Ok(None);
        };
        match &*handling {
            Handling::Fails(fault) if fault.status == 404 && swarm.proxies.is_traefik(task) => {
                return Ok(Some(Page {
                    status: 404,
                    ..Page::found("404 page not found\n")
                }));
            }
            Handling::Fails(fault) => return Ok(Some(error(fault.status))),
            &Handling::Fixed(status, ref body) => {
                return Ok(Some(Page {
                    status,
                    ..Page::found(body)
                }));
            }
            _ => {}
        }
        while let Some(call) = handling.calls().get(self.calls.done) {
            if self.calls.hops >= HOP_COUNT_MAX || self.calls.count > CALL_COUNT_MAX {
                return Ok(Some(error(LOOP_STATUS)));
            }
            let Some(mut fetch) = self
                .calls
                .current
                .take()
                .or_else(|| self.call(swarm, task, call))
            else {
                return Ok(Some(error(502)));
            };
            let result = fetch.advance(swarm);
            self.calls.count = fetch.calls.count;
            let is_passed_on = matches!(*handling, Handling::Forwards(_));
            match result {
                Err(next_at) => {
                    (self.calls.current, self.calls.has_waited) = (Some(fetch), true);
                    return Err(next_at);
                }
                Ok(Fetched::Page(page)) if is_passed_on || page.status == LOOP_STATUS => {
                    return Ok(Some(page));
                }
                // What a service that is merely called answers is not known, so only its own
                // failures count.
                Ok(Fetched::Page(page)) if page.status < 500 => self.calls.done += 1,
                Ok(Fetched::Silent | Fetched::NoConnection | Fetched::Late(_)) => {
                    return Ok(Some(error(504)));
                }
                Ok(_) => return Ok(Some(error(502))),
            }
        }
        Ok(None)
    }

    /// The request of a task for one of its calls. None if it has no address to connect to.
    fn call(&self, swarm: &mut Swarm, task: TaskId, call: &UpstreamCall) -> Option<Box<Self>> {
        let stored = Arc::clone(swarm.task_of(task)?);
        let asker = Asker {
            node: stored.node_id.unwrap_or(self.asker.node),
            container: Some(task),
        };
        let networks = networks_of(&stored);
        // Packets for a foreign network leave through the gateway.
        let within = |network, owner| {
            if networks.contains(network) {
                owner
            } else {
                Owner::Elsewhere
            }
        };
        let (host, owners) = match &call.upstream {
            Upstream::Name(name) => (name.clone(), Vec::new()),
            Upstream::VirtualIp(service, network) => (
                String::new(),
                vec![within(network, Owner::Service(*service, *network))],
            ),
            Upstream::Tasks(_, network, tasks) => {
                let turn = swarm.proxies.next_turn(task);
                let tasks = tasks.iter().cycle().skip(turn % tasks.len().max(1));
                let owners = tasks.take(call.retries as usize + 1).map(|&task| {
                    within(
                        network,
                        swarm
                            .task_of(task)
                            .map_or(Owner::Nobody, |_| Owner::Task(task)),
                    )
                });
                (String::new(), owners.collect())
            }
        };
        let context = &swarm.kernel;
        let port = call.port.or_else(|| {
            let service = find_service(context, &host, Some(&networks))?.service;
            match Listening::of(
                &context.settings,
                &context.store.service(service)?.spec.task,
                None,
            ) {
                Listening::On(port) => Some(port),
                Listening::Anywhere | Listening::Nowhere => None,
            }
        });
        let HttpTarget { host: header, path } = call.target(&self.target());
        let url = Url {
            host,
            port: port.unwrap_or(80),
            path,
            is_tls: false,
        };
        swarm.mesh.contacts.is_remote = true;
        Some(Box::new(Self {
            method: self.method.clone(),
            agent: self.agent,
            addresses: owners
                .into_iter()
                .map(|owner| (Ipv4Addr::UNSPECIFIED, owner))
                .collect(),
            host: Some(header),
            calls: FetchCalls {
                hops: self.calls.hops + 1,
                count: self.calls.count + 1,
                ..FetchCalls::default()
            },
            ..Self::new(swarm, asker, url, (call.timeout_ns, call.timeout_ns))
        }))
    }
}
