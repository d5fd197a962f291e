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
        let config = &self.kernel.store.cluster().spec.ca_config;
        let validity_ns = match u64::try_from(config.node_cert_expiry_ns) {
            Ok(configured_ns) if configured_ns >= HOUR => configured_ns,
            _ => u64::try_from(CaConfig::default().node_cert_expiry_ns).unwrap_or(HOUR),
        };
        self.signer.set(self.kernel.now, validity_ns);
    }

    /// Whether the certificate of an unreachable node has expired. The first time, this is
    /// recorded.
    pub(super) fn has_expired(&mut self, node: NodeId) -> bool {
        if self.kernel.expired.contains_key(&node) {
            return true;
        }
        let Some(away_since) = self.away_since(node) else {
            return false;
        };
        let Some(stored) = self.kernel.store.node(node) else {
            return false;
        };

        let seed = self.kernel.settings.seed;
        let now = self.kernel.now;
        let rotated_at = self.signed_at.get(&node).copied();
        let signed_at = rotated_at.unwrap_or(stored.meta.created_at);
        let until = self.signer.valid_until(seed, node, signed_at, away_since);
        if until > now {
            return false;
        }

        let what = message::fault::certificate_ended(stored.hostname());
        let fault = RecordKind::Fault { what, lost: None };
        self.kernel.trace.record(now, fault);
        self.kernel.expired.insert(node, until);
        true
    }

    /// Crashes the managers on unreachable nodes whose certificate has expired. Called when the
    /// network changes.
    pub(super) fn crash_expired_managers(&mut self) {
        for node in self.nodes_without_session() {
            if self.has_expired(node) {
                let (raft, mut around) = self.kernel.raft_mut();
                raft.crash(node, &mut around);
            }
        }
    }
}
