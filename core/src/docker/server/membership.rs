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
    /// Join one.
    Join(Box<SwarmJoin>),
    /// Leave it.
    Leave(SwarmLeave),
    /// Unlock the manager with this key.
    Unlock(String),
}

impl Request {
    /// The membership change that it requests. `None` if it is a request to the engine of a node.
    pub fn membership(&self) -> Option<Result<MembershipRequest, Refusal>> {
        let target = RequestTarget::read(&self.target);
        let read = match (self.method.as_str(), target.path().as_slice()) {
            ("POST", ["swarm", "init"]) => from_body(&self.body).map(init),
            ("POST", ["swarm", "join"]) => from_body(&self.body).map(join),
            ("POST", ["swarm", "leave"]) => Ok(MembershipRequest::Leave(SwarmLeave {
                force: target.flag("force"),
            })),
            ("POST", ["swarm", "unlock"]) => {
                let sent = from_body::<UnlockRequest>(&self.body);
                sent.map(|sent| MembershipRequest::Unlock(sent.unlock_key))
            }
            _ => return None,
        };
        Some(read.map_err(Refusal::from))
    }
}

fn given(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}

fn init(sent: InitRequest) -> MembershipRequest {
    // Without a list the engine shows the built-in pool. With an empty one, as docker sends it, it
    // shows none.
    let (address_pools, mask_length) = match sent.default_addr_pool {
        Some(pools) => (pools, Some(sent.subnet_size.into())),
        None => (vec!["10.0.0.0/8".to_owned()], None),
    };
    let command = SwarmInit {
        availability: sent.availability,
        listen_addr: given(sent.listen_addr),
        advertise_addr: given(sent.advertise_addr),
        data_path_addr: given(sent.data_path_addr),
        data_path_port: sent.data_path_port.into(),
        force_new_cluster: sent.force_new_cluster,
        address_pools,
        mask_length,
        ..SwarmInit::default()
    };
    let mut spec = sent.spec;
    spec.encryption_config.auto_lock_managers |= sent.auto_lock_managers;
    MembershipRequest::Init(Box::new(command), Box::new(spec))
}

fn join(sent: JoinRequest) -> MembershipRequest {
    MembershipRequest::Join(Box::new(SwarmJoin {
        remote: sent.remote_addrs.into_iter().next().unwrap_or_default(),
        token: sent.join_token,
        availability: sent.availability,
        listen_addr: given(sent.listen_addr),
        advertise_addr: given(sent.advertise_addr),
        data_path_addr: given(sent.data_path_addr),
    }))
}
