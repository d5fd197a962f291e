//! Root certificate rotation: how nodes move to a new root CA.
//!
//! Upstream: `ca/reconciler.go`, `ca/server.go`, `ca/renewer.go`. Every three seconds the leader
//! asks a batch of nodes whose certificate was not issued by the new root to renew it. When no such
//! node is left, the rotation ends: the new root replaces the old one, the join tokens change, and
//! every node is told to trust the new root. A node that is unreachable blocks the rotation.
//!
//! The check is scheduled only when its result can differ, at the times at which upstream would run
//! it.
//!
//! Not modelled: the cross-signed intermediate certificate, and renewal requests that fail.

use std::convert::Infallible;

use super::Swarm;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND};
use crate::state::context::Event;
use crate::state::model::{Cluster, Node, Root};
use crate::state::store::{Change, Delta};

/// Interval of the check (`rootReconciliationInterval`).
const CHECK_NS: u64 = 3 * SECOND;
/// Nodes asked per check (`IssuanceStateRotateMaxBatchSize`).
const BATCH_COUNT: usize = 30;
/// Delay before a node requests its new certificate.
const REQUEST_NS: u64 = 500 * MILLISECOND;

impl Swarm {
    /// Schedules the next rotation check if a change affects it.
    pub(super) fn watch_certificates(&mut self, changes: &[Change]) {
        for change in changes {
            match change {
                Change::Cluster(Delta::Updated { old, new }) => self.watch_root_ca(old, new),
                Change::Node(Delta::Updated { old, new }) if old.certificate != new.certificate => {
                    self.schedule_periodic_check();
                }
                Change::Node(Delta::Deleted(_)) => self.schedule_periodic_check(),
                _ => {}
            }
        }
    }

    /// Updates the signer if the root CA has changed, and checks a new rotation at once.
    fn watch_root_ca(&mut self, old: &Cluster, new: &Cluster) {
        if old.root_ca != new.root_ca {
            self.set_signer();
        }

        let old_target = old.root_ca.rotation.map(|root| root.number);
        let new_target = new.root_ca.rotation.map(|root| root.number);
        if new_target.is_some() && new_target != old_target {
            self.schedule_certificate_check(0);
        }
    }

    /// During a rotation, schedules a check for the end of the current interval.
    fn schedule_periodic_check(&mut self) {
        if let Some(root) = self.kernel.store.cluster().root_ca.rotation {
            let elapsed_ns = self.kernel.now.since(root.created_at);
            self.schedule_certificate_check(CHECK_NS - elapsed_ns % CHECK_NS);
        }
    }

    /// Schedules a check, unless one is due by then anyway.
    fn schedule_certificate_check(&mut self, delay_ns: u64) {
        let at = self.kernel.now + delay_ns;
        if self.certificate_check.is_some_and(|timer| timer.at() <= at) {
            return;
        }

        if let Some(timer) = self.certificate_check.take() {
            self.kernel.queue.cancel(timer);
        }
        let timer = self.kernel.after(delay_ns, Event::CheckCertificates);
        self.certificate_check = Some(timer);
    }

    /// Resumes a rotation after a leader election.
    pub(super) fn take_over_certificates(&mut self) {
        self.certificate_check = None;
        if self.kernel.store.cluster().root_ca.rotation.is_some() {
            self.schedule_certificate_check(0);
        }
    }

    /// Asks the next batch of nodes to renew, or ends the rotation. The changes of their
    /// certificates make [`Self::watch_certificates`] schedule the next check.
    pub(super) fn check_certificates(&mut self) {
        self.certificate_check = None;
        let store = &self.kernel.store;
        let Some(root) = store.cluster().root_ca.rotation else {
            return;
        };

        let has_old_issuer = |node: &Node| node.certificate.issuer != root.number;
        if !store.nodes().any(|node| has_old_issuer(node)) {
            return self.finish_rotation(root);
        }
        let asked: Vec<NodeId> = store
            .nodes()
            .filter(|node| has_old_issuer(node) && !node.certificate.is_rotating)
            .map(|node| node.id)
            .take(BATCH_COUNT)
            .collect();

        let now = self.kernel.now;
        let mut batch = self.kernel.store.batch(now);
        for &node in &asked {
            batch.update(|tx| {
                tx.update_node(node, |node| node.certificate.is_rotating = true);
            });
        }
        batch.commit();

        for node in asked {
            self.ask_for_certificate(node);
        }
    }

    /// Tells a node in its session that it has to renew its certificate.
    pub(super) fn ask_for_certificate(&mut self, node: NodeId) {
        let stored = self.kernel.store.node(node);
        if stored.is_some_and(|node| node.certificate.is_rotating) && self.has_session(node) {
            self.kernel
                .after(REQUEST_NS, Event::NewCertificate { node });
        }
    }

    fn finish_rotation(&mut self, root: Root) {
        let now = self.kernel.now;
        let Ok(()) = self.kernel.store.update(now, |tx| {
            tx.update_cluster(|cluster| {
                cluster.root_ca.root = root;
                cluster.root_ca.rotation = None;
                cluster.join_tokens.worker = cluster.make_secret();
                cluster.join_tokens.manager = cluster.make_secret();
            });
            Ok::<_, Infallible>(())
        });

        let nodes: Vec<NodeId> = self.kernel.store.nodes().map(|node| node.id).collect();
        for node in nodes {
            self.send_root_ca(node);
        }
    }

    /// Tells a node in its session which root to trust.
    pub(super) fn send_root_ca(&mut self, node: NodeId) {
        let number = self.kernel.store.cluster().root_ca.root.number;
        let stored = self.kernel.store.node(node);
        if stored.is_some_and(|node| node.certificate.trusts != number) && self.has_session(node) {
            self.kernel.after(0, Event::NewCertificate { node });
        }
    }

    /// Issues the certificate that a node has requested, and updates the root that it trusts.
    pub(super) fn issue_certificate(&mut self, node: NodeId) {
        // The request needs a leader that can write. A node is asked again with its next session.
        if !self.can_act() || !self.has_session(node) {
            return;
        }
        let Some(before) = self.kernel.store.node(node).map(|node| node.certificate) else {
            return;
        };

        let now = self.kernel.now;
        let roots = self.kernel.store.cluster().root_ca;
        let mut after = before;
        after.trusts = roots.root.number;
        if before.is_rotating {
            after.issuer = roots.signing().number;
            after.is_rotating = false;
            self.signed_at.insert(node, now);
        }
        if after == before {
            return;
        }

        let Ok(()) = self.kernel.store.update(now, |tx| {
            tx.update_node(node, |node| node.certificate = after);
            Ok::<_, Infallible>(())
        });
    }
}
