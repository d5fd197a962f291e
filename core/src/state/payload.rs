//! The files that a task gets for its secrets and configs.
//!
//! Upstream: `template/getter.go`, `template/context.go`, `manager/dispatcher/assignments.go`; moby
//! `daemon/container_operations_unix.go`.
//!
//! Not modelled: the content of a removed secret or config that a node still holds, and that a node
//! forgets such an object when its session ends.

use super::context::Context;
use super::model::{Task, TaskSpec, TaskState};
use super::template::{names, spec_on_node};
use crate::base::go_template::{PayloadSources, Template, is_unsupported};
use crate::base::ids::{NodeId, ObjectId};
use crate::shell::{absolute, file_text};

/// A secret or config as a container sees it.
pub(crate) struct PayloadFile {
    pub(crate) path: String,
    /// Its content; the template itself if that cannot be expanded.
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

/// The secrets and configs of a task, with their templates expanded.
pub(crate) fn files_of(context: &Context, task: &Task) -> Vec<PayloadFile> {
    let (store, runtime) = (&context.store, &task.spec.container.runtime);
    let given = runtime
        .secrets
        .iter()
        .chain(&runtime.configs)
        .filter_map(|file| {
            let (kind, directory, data, driver) = match file.id? {
                ObjectId::Secret(id) => store
                    .secret(id)
                    .map(|it| ("secret", "/run/secrets", &it.data, &it.template_driver))?,
                ObjectId::Config(id) => store
                    .config(id)
                    .map(|it| ("config", "/", &it.data, &it.template_driver))?,
                _ => return None,
            };
            Some((
                kind,
                file,
                absolute(directory, &file.target),
                file_text(data),
                driver,
            ))
        });
    let expand = |text: &str| {
        let spec = spec_on_node(context, task);
        let variables = spec
            .container
            .env
            .iter()
            .filter_map(|it| it.split_once('='));
        let variables = variables.map(|(name, value)| (("env", name.to_owned()), value.to_owned()));
        let files = given
            .clone()
            .map(|(kind, file, _, text, _)| ((kind, file.target.clone()), text));
        let sources: PayloadSources = variables.chain(files).collect();
        let node = task.node_id.ok_or_else(String::new)?;
        Template::expand_payload(text, &names(context, node, task), &sources).map_err(|it| it.error)
    };
    let files = given.clone().map(|(kind, file, path, text, driver)| {
        let expanded = match driver.as_str() {
            "" => {
                return PayloadFile {
                    path,
                    text,
                    error: None,
                };
            }
            "golang" => expand(&text),
            _ => Err("unrecognized template type".to_owned()),
        };
        let (text, error) = match expanded {
            Ok(text) => (text, None),
            Err(why) if is_unsupported(&why) => (text, Some(PayloadError::Unsupported)),
            Err(why) => {
                let id = file.id.map(|id| context.ids.text(id)).unwrap_or_default();
                let why = format!("failed to expand templated {kind} {id}: {why}");
                (text, Some(PayloadError::Invalid(store_error(kind, &why))))
            }
        };
        PayloadFile { path, text, error }
    });
    files.collect()
}
