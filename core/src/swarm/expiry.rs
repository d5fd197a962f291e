//! Certificate expiry: a node that stays away longer than its certificate is valid cannot rejoin.
//!
//! Upstream: `ca/renewer.go`, `ca/certificates.go`, `node/node.go` loadSecurityConfig. A node that
//! reaches the managers always renews in time, so renewals are not simulated: [`crate::state::ca`]
//! computes which certificate a node had when it lost contact. It is checked when the node tries to
//! come back.
//!
//! A changed validity period applies to certificates signed after the next leader election or root
//! rotation.
//!
//! Not modelled: a certificate that expires while the node's engine keeps running is treated as if
//! the engine had been restarted.

use super::Swarm;
use crate::base::ids::NodeId;
use crate::base::time::HOUR;
use crate::state::context::RecordKind;
use crate::state::message;
use crate::state::model::CaConfig;

impl Swarm {
    /// Updates the signer's validity period from the cluster's settings.
    pub(super) fn set_signer(&mut self) {
        let wanted = self
            .kernel
            .store
            .cluster()
            .spec
            .ca_config
            .node_cert_expiry_ns;
        let life_ns = u64::try_from(wanted).ok().filter(|&ns| ns >= HOUR);
        let default = CaConfig::default().node_cert_expiry_ns;
        let life_ns = life_ns.or_else(|| u64::try_from(default).ok());
        self.signer.set(self.kernel.now, life_ns.unwrap_or(HOUR));
    }

    /// Whether the certificate of an unreachable node has expired. The first time, this is
    /// recorded.
    pub(super) fn has_expired(&mut self, node: NodeId) -> bool {
        if self.kernel.expired.contains_key(&node) {
            return true;
        }
        let (Some(since), Some(known)) = (self.away_since(node), self.kernel.store.node(node))
        else {
            return false;
        };
        let (seed, now) = (self.kernel.settings.seed, self.kernel.now);
        let signed_at = self.signed_at.get(&node).copied();
        let signed_at = signed_at.unwrap_or(known.meta.created_at);
        let until = self.signer.valid_until(seed, node, signed_at, since);
        if until > now {
            return false;
        }
        let name = known.hostname();
        let what = message::fault::certificate_ended(name);
        let fault = RecordKind::Fault { what, lost: None };
        self.kernel.trace.record(now, fault);
        self.kernel.expired.insert(node, until);
        true
    }

    /// Crashes the managers on unreachable nodes whose certificate has expired. Called when the
    /// network changes.
    pub(super) fn crash_expired_managers(&mut self) {
        for node in self.away() {
            if self.has_expired(node) {
                let (raft, mut around) = self.kernel.raft_mut();
                raft.crash(node, &mut around);
            }
        }
    }
}
