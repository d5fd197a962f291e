//! Requests to initialise, join, leave and unlock a swarm (moby `daemon/server/router/swarm`).

use crate::docker::cli::swarm::{SwarmInit, SwarmJoin, SwarmLeave};
use crate::docker::http::{Request, RequestTarget};
use crate::manager::control::Refusal;
use crate::state::api::{InitRequest, JoinRequest, SwarmSpec, UnlockRequest, from_body};

/// A change of a machine's membership in a swarm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MembershipRequest {
    /// Initialise a swarm with these settings.
    Init(Box<SwarmInit>, Box<SwarmSpec>),
    /// Join a swarm.
    Join(Box<SwarmJoin>),
    /// Leave the swarm.
    Leave(SwarmLeave),
    /// Unlock the manager with this key.
    Unlock(String),
}

impl Request {
    /// The membership change that it requests. `None` if it is a request to the engine of a node.
    pub fn membership(&self) -> Option<Result<MembershipRequest, Refusal>> {
        let target = RequestTarget::read(&self.target);
        let parsed = match (self.method.as_str(), target.path().as_slice()) {
            ("POST", ["swarm", "init"]) => from_body(&self.body).map(init),
            ("POST", ["swarm", "join"]) => from_body(&self.body).map(join),
            ("POST", ["swarm", "leave"]) => Ok(MembershipRequest::Leave(SwarmLeave {
                force: target.flag("force"),
            })),
            ("POST", ["swarm", "unlock"]) => {
                let body = from_body::<UnlockRequest>(&self.body);
                body.map(|body| MembershipRequest::Unlock(body.unlock_key))
            }
            _ => return None,
        };
        Some(parsed.map_err(Refusal::from))
    }
}

fn non_empty(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}

fn init(body: InitRequest) -> MembershipRequest {
    // Without a list the engine shows the built-in pool. With an empty one, as docker sends it, it
    // shows none.
    let (address_pools, mask_length) = match body.default_addr_pool {
        Some(pools) => (pools, Some(body.subnet_size.into())),
        None => (vec!["10.0.0.0/8".to_owned()], None),
    };
    let command = SwarmInit {
        availability: body.availability,
        listen_addr: non_empty(body.listen_addr),
        advertise_addr: non_empty(body.advertise_addr),
        data_path_addr: non_empty(body.data_path_addr),
        data_path_port: body.data_path_port.into(),
        force_new_cluster: body.force_new_cluster,
        address_pools,
        mask_length,
        ..SwarmInit::default()
    };

    let mut spec = body.spec;
    spec.encryption_config.auto_lock_managers |= body.auto_lock_managers;
    MembershipRequest::Init(Box::new(command), Box::new(spec))
}

fn join(body: JoinRequest) -> MembershipRequest {
    MembershipRequest::Join(Box::new(SwarmJoin {
        remote: body.remote_addrs.into_iter().next().unwrap_or_default(),
        token: body.join_token,
        availability: body.availability,
        listen_addr: non_empty(body.listen_addr),
        advertise_addr: non_empty(body.advertise_addr),
        data_path_addr: non_empty(body.data_path_addr),
    }))
}
