//! Redacts the imported state other than specs. An error keeps only the text that docker itself has
//! written.

use super::Words;
use crate::base::ids::engine_id;
use crate::run::scenario::{
    Existing, ImportedFailure, ImportedNode, ImportedService, ImportedState, ImportedTask,
    SpecPatch,
};
use crate::state::api::ServiceSpec;

/// Prefixes of task errors that contain no names, and can therefore be kept.
const ERRORS: [&str; 4] = [
    "No such image",
    "No such container",
    "starting container failed",
    "invalid mount config",
];

fn error(text: &str, exit_code: i32) -> String {
    let exit = format!("task: non-zero exit ({exit_code})");
    let unhealthy = format!("{exit}: dockerexec: unhealthy container");
    let mut known = [&*unhealthy, &*exit].into_iter().chain(ERRORS);
    let start = known.find(|it| text.starts_with(it));
    start
        .unwrap_or(if text.is_empty() { "" } else { "redacted" })
        .to_owned()
}

impl Words {
    /// Returns a replacement digest. It is not derived from the real digest, which anybody can look
    /// up.
    pub(super) fn digest(&mut self, digest: &str) -> String {
        format!("sha256:{}", engine_id(0, &self.word("digest", digest)))
    }

    pub(super) fn node_id(&mut self, id: &str) -> String {
        let word = self.word("id", &id.to_lowercase());
        if word.is_empty() {
            word
        } else {
            format!("{word:x<25}")
        }
    }

    /// Returns a redacted copy of the imported state. Address pools are dropped, like the subnets
    /// of networks.
    pub(super) fn snapshot(
        &mut self,
        snapshot: &ImportedState,
        existing: &Existing,
    ) -> ImportedState {
        let mut redacted = ImportedState {
            taken_at: snapshot.taken_at,
            changed_at: snapshot.changed_at,
            autolock: snapshot.autolock,
            // The entries of `unread` come from the import itself, so they need no redaction.
            unread: snapshot.unread.clone(),
            unresolved: snapshot
                .unresolved
                .iter()
                .map(|it| self.image(it))
                .collect(),
            left_out: vec!["what `--redact` removes".to_owned()],
            ..ImportedState::default()
        };
        for (tag, digest) in &snapshot.tags {
            redacted.tags.insert(self.image(tag), self.digest(digest));
        }
        for (name, node) in &snapshot.nodes {
            let node = ImportedNode {
                id: self.node_id(&node.id),
                hostname: node.hostname.as_ref().map(|it| self.word("node", it)),
                state: node.state,
            };
            redacted.nodes.insert(self.word("node", name), node);
        }
        for spec in existing.services.iter().map(|it| &it.what) {
            if let Some(service) = snapshot.services.get(&spec.name) {
                let service = self.past(service, spec);
                redacted
                    .services
                    .insert(self.scoped("service", &spec.name), service);
            }
        }
        redacted
    }

    fn past(&mut self, service: &ImportedService, spec: &ServiceSpec) -> ImportedService {
        let present = self.service(spec);
        let specs = service
            .specs
            .iter()
            .map(|patch| match patch.applied_to(spec) {
                Ok(earlier) => SpecPatch::between(&present, &self.service(&earlier)),
                Err(_) => SpecPatch::default(),
            });
        let specs = specs.collect();
        let tasks = service.tasks.iter().map(|it| ImportedTask {
            slot: it.slot,
            node: it.node.as_ref().map(|it| self.word("node", it)),
            state: it.state,
            desired: it.desired,
            spec: it.spec,
            error: error(&it.error, it.exit_code),
            exit_code: it.exit_code,
            expired: it.expired,
        });
        let tasks = tasks.collect();
        let failures = service.failures.iter().map(|it| ImportedFailure {
            spec: it.spec,
            nodes: self.all("node", &it.nodes),
            stage: it.stage,
            after: it.after,
            exit_code: it.exit_code,
            error: error(&it.error, it.exit_code),
        });
        ImportedService {
            failures: failures.collect(),
            specs,
            tasks,
            previous_spec: service.previous_spec,
            update: service.update,
            // `ports` and `unsure` need no redaction, because they have only numbers and docker's
            // own words.
            ports: service.ports.clone(),
            unsure: service.unsure.clone(),
            // Redaction drops some fields, so the spec is no longer as its client sent it.
            as_sent: false,
        }
    }
}
