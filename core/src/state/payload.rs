//! The files that a task gets for its secrets and configs.
//!
//! Upstream: `template/getter.go`, `template/context.go`, `manager/dispatcher/assignments.go`; moby
//! `daemon/container_operations_unix.go`.
//!
//! Not modelled: the content of a removed secret or config that a node still holds, and that a node
//! forgets such an object when its session ends.

use super::context::Context;
use super::model::{FileReference, Task, TaskSpec, TaskState};
use super::store::Store;
use super::template::{spec_on_node, template_values};
use crate::base::go_template::{PayloadSources, Template, is_unsupported};
use crate::base::ids::{NodeId, ObjectId};
use crate::shell::{absolute, file_text};

/// A secret or config as a container sees it.
pub(crate) struct PayloadFile {
    pub(crate) path: String,
    /// The file's content; the template itself if that cannot be expanded.
    pub(crate) text: String,
    pub(crate) error: Option<PayloadError>,
}

pub(crate) enum PayloadError {
    /// The engine refuses to start the container, with this message.
    Invalid(String),
    /// The template uses a feature of Go that is not simulated.
    Unsupported,
}

pub(crate) fn has_files(spec: &TaskSpec) -> bool {
    let runtime = &spec.container.runtime;
    !runtime.secrets.is_empty() || !runtime.configs.is_empty()
}

fn references(spec: &TaskSpec) -> impl Iterator<Item = ObjectId> {
    let runtime = &spec.container.runtime;
    let files = runtime.secrets.iter().chain(&runtime.configs);
    files.filter_map(|it| it.id)
}

/// Returns the error with which a task will fail if its node does not get one of its secrets or
/// configs along with it. The dispatcher skips an object that has been removed, but a node keeps
/// its copy while another task uses it.
pub(crate) fn undelivered(context: &Context, node: NodeId, task: &Task) -> Option<String> {
    let store = &context.store;
    references(&task.spec).find_map(|id| {
        let kind = match id {
            ObjectId::Secret(id) if store.secret(id).is_none() => "secret",
            ObjectId::Config(id) if store.config(id).is_none() => "config",
            _ => return None,
        };
        let is_held = store.tasks_of_node(node).any(|other| {
            other.status.state == TaskState::Running && references(&other.spec).any(|it| it == id)
        });
        let why = format!("{kind} {} not found", context.ids.text(id));
        (!is_held).then(|| store_error(kind, &why))
    })
}

/// Returns the engine's error for a secret or config that the agent does not hand over.
fn store_error(kind: &str, why: &str) -> String {
    format!("unable to get {kind} from {kind} store: {why}")
}

/// A secret or config that a task refers to, before its template is expanded.
struct StoredPayload<'s> {
    /// `secret` or `config`.
    kind: &'static str,
    reference: &'s FileReference,
    /// The directory that a relative target is below.
    directory: &'static str,
    data: &'s [u8],
    template_driver: &'s str,
}

impl<'s> StoredPayload<'s> {
    fn find(store: &'s Store, reference: &'s FileReference) -> Option<Self> {
        match reference.id? {
            ObjectId::Secret(id) => store.secret(id).map(|secret| Self {
                kind: "secret",
                reference,
                directory: "/run/secrets",
                data: &secret.data,
                template_driver: &secret.template_driver,
            }),
            ObjectId::Config(id) => store.config(id).map(|config| Self {
                kind: "config",
                reference,
                directory: "/",
                data: &config.data,
                template_driver: &config.template_driver,
            }),
            _ => None,
        }
    }

    /// Returns the file that the container of a task gets.
    fn file_for(&self, context: &Context, task: &Task) -> PayloadFile {
        let mut file = PayloadFile {
            path: absolute(self.directory, &self.reference.target),
            text: file_text(self.data),
            error: None,
        };

        let expanded = match self.template_driver {
            "" => return file,
            "golang" => expand_template(context, task, &file.text),
            _ => Err("unrecognized template type".to_owned()),
        };
        match expanded {
            Ok(text) => file.text = text,
            Err(why) => file.error = Some(self.template_error(context, &why)),
        }
        file
    }

    fn template_error(&self, context: &Context, why: &str) -> PayloadError {
        if is_unsupported(why) {
            return PayloadError::Unsupported;
        }
        let id = self
            .reference
            .id
            .map(|id| context.ids.text(id))
            .unwrap_or_default();
        let why = format!("failed to expand templated {} {id}: {why}", self.kind);
        PayloadError::Invalid(store_error(self.kind, &why))
    }
}

/// The secrets and configs of a task, with their templates expanded.
pub(crate) fn files_of(context: &Context, task: &Task) -> Vec<PayloadFile> {
    stored_payloads(&context.store, task)
        .map(|payload| payload.file_for(context, task))
        .collect()
}

/// Returns the secrets and configs of a task that are still in the store.
fn stored_payloads<'s>(
    store: &'s Store,
    task: &'s Task,
) -> impl Iterator<Item = StoredPayload<'s>> {
    let runtime = &task.spec.container.runtime;
    runtime
        .secrets
        .iter()
        .chain(&runtime.configs)
        .filter_map(move |reference| StoredPayload::find(store, reference))
}

/// Expands the template in a secret or config. It can read the task's environment, and its secrets
/// and configs by their targets.
fn expand_template(context: &Context, task: &Task, template: &str) -> Result<String, String> {
    let spec = spec_on_node(context, task);
    let variables = spec
        .container
        .env
        .iter()
        .filter_map(|entry| entry.split_once('='))
        .map(|(name, value)| (("env", name.to_owned()), value.to_owned()));
    let files = stored_payloads(&context.store, task).map(|payload| {
        let key = (payload.kind, payload.reference.target.clone());
        (key, file_text(payload.data))
    });
    let sources: PayloadSources = variables.chain(files).collect();

    let node = task.node_id.ok_or_else(String::new)?;
    Template::expand_payload(template, &template_values(context, node, task), &sources)
        .map_err(|it| it.error)
}
