//! Redacts the imported state other than specs. An error keeps only the text that docker itself has
//! written.

use super::Redactor;
use crate::base::ids::{ID_LENGTH, engine_id};
use crate::run::scenario::{
    Existing, ImportedFailure, ImportedNode, ImportedService, ImportedState, ImportedTask,
    SpecPatch,
};
use crate::state::api::ServiceSpec;
use crate::state::observed::PULL_ERRORS;

/// Prefixes of task errors that contain no names, and can therefore be kept.
const ERRORS: [&str; 3] = [
    "No such container",
    "starting container failed",
    "invalid mount config",
];

/// Returns the part of a task's error that can be kept.
fn redact_error(text: &str, exit_code: i32) -> String {
    if text.is_empty() {
        return String::new();
    }

    let exit = format!("task: non-zero exit ({exit_code})");
    let unhealthy = format!("{exit}: dockerexec: unhealthy container");
    let mut prefixes = [&*unhealthy, &*exit]
        .into_iter()
        .chain(ERRORS)
        .chain(PULL_ERRORS);
    let prefix = prefixes.find(|it| text.starts_with(it));
    prefix.unwrap_or("redacted").to_owned()
}

impl Redactor {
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
            format!("{word:x<ID_LENGTH$}")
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
                let service = self.service_history(service, spec);
                redacted
                    .services
                    .insert(self.scoped("service", &spec.name), service);
            }
        }
        redacted
    }

    /// Redacts the past of a service. Its earlier specs are patches of `spec`, so each is applied,
    /// redacted, and turned into a patch of the redacted `spec`.
    fn service_history(
        &mut self,
        service: &ImportedService,
        spec: &ServiceSpec,
    ) -> ImportedService {
        let current = self.service(spec);
        let specs = service
            .specs
            .iter()
            .map(|patch| match patch.applied_to(spec) {
                Ok(earlier) => SpecPatch::between(&current, &self.service(&earlier)),
                // An empty patch keeps the indices by which tasks refer to the other specs.
                Err(_) => SpecPatch::default(),
            })
            .collect();
        let tasks = service.tasks.iter().map(|it| self.past_task(it)).collect();
        let failures = service.failures.iter().map(|it| self.failure(it)).collect();

        ImportedService {
            failures,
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

    fn past_task(&mut self, task: &ImportedTask) -> ImportedTask {
        ImportedTask {
            slot: task.slot,
            node: task.node.as_ref().map(|it| self.word("node", it)),
            state: task.state,
            desired: task.desired,
            spec: task.spec,
            error: redact_error(&task.error, task.exit_code),
            exit_code: task.exit_code,
            expired: task.expired,
        }
    }

    fn failure(&mut self, failure: &ImportedFailure) -> ImportedFailure {
        ImportedFailure {
            spec: failure.spec,
            nodes: self.words("node", &failure.nodes),
            stage: failure.stage,
            after: failure.after,
            exit_code: failure.exit_code,
            error: redact_error(&failure.error, failure.exit_code),
        }
    }
}
