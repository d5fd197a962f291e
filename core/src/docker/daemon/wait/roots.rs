//! The progress of a root certificate rotation (docker/cli
//! `cli/command/swarm/progress/root_rotation.go`).

use crate::docker::cli::print::{ProgressMessage, Screen};
use crate::docker::wait_step::WaitStep;
use crate::state::ca;
use crate::state::context::Context;

/// A wait until all nodes have a certificate of the new root, and trust it.
#[derive(Clone, Debug)]
pub(super) struct RootRotation {
    quiet: bool,
    screen: Screen,
    is_done: bool,
    /// The root certificate at the last poll, which is printed at the end.
    root: String,
    shows_root: bool,
}

impl RootRotation {
    pub(super) fn new(quiet: bool) -> Self {
        Self {
            quiet,
            screen: Screen::default(),
            is_done: false,
            root: String::new(),
            shows_root: false,
        }
    }

    pub(super) fn text(&self, columns: u16) -> String {
        let mut text = String::new();
        if !self.quiet {
            text += &self.screen.terminal(columns);
            if self.shows_root {
                text += &self.root;
            }
        }
        text
    }

    /// Handles Ctrl-C: the client stops waiting, but still prints the current root certificate.
    pub(super) fn interrupt(&mut self) {
        self.shows_root = true;
        if !self.is_done {
            self.screen.show(ProgressMessage::in_background());
            self.screen.show(ProgressMessage::where_to_look_for_roots());
        }
    }

    /// Shows how many nodes have a new certificate and trust the new root. Ends once all do.
    pub(super) fn poll(&mut self, context: &Context) -> WaitStep {
        let seed = context.settings.seed;
        let roots = context.store.cluster().root_ca;
        let digest = ca::root_digest(seed, roots.root);
        let total = context.store.node_count() as u64;

        // Nodes first get certificates from the new root. Only then do they count as trusting it.
        let certificates = || context.store.nodes().map(|node| node.certificate);
        let signed = certificates()
            .filter(|certificate| certificate.issuer == roots.signing().number)
            .count() as u64;
        let is_root_replaced = signed == total && roots.rotation.is_none();
        let trusting = if is_root_replaced {
            certificates()
                .filter(|certificate| certificate.trusts == roots.root.number)
                .count() as u64
        } else {
            0
        };

        self.screen
            .show(ProgressMessage::root_digest(&ca::digest_hex(digest)));
        self.screen
            .show(ProgressMessage::certificates(signed, total));
        self.screen
            .show(ProgressMessage::trusted_roots(trusting, total));
        self.root = ca::root_certificate(seed, roots.root);

        if is_root_replaced && trusting == total {
            self.is_done = true;
            self.shows_root = true;
            return WaitStep::Done;
        }
        WaitStep::Again(None)
    }
}
