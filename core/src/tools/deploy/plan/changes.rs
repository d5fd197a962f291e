//! The objects that a deployment creates, changes and removes, found by comparing two states.

use std::sync::Arc;

use serde::Serialize;
use serde_json::Value;

use super::belongs;
use crate::base::collections::{CollectTree as _, FlatMap, FlatSet, StableSort as _};
use crate::base::ids::ServiceId;
use crate::manager::control::DataObject;
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::state::api::ServiceSpec;
use crate::state::context::{Context, Record, RecordKind};
use crate::state::model::{
    Config, Labels, Secret, Service, SlotKey, SpecForm, SpecPart, TaskState,
};
use crate::state::store::{Change, Delta, Store};

/// What a deployment does to an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Action"))]
pub enum ChangeKind {
    /// The object is created.
    Create,
    /// The object is changed.
    Change,
    /// The object is removed.
    Remove,
    /// The object stays as it is.
    Keep,
}

/// An object and what the deployment does to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Change"))]
pub struct ObjectChange {
    /// What happens to the object.
    pub action: ChangeKind,
    /// `network`, `secret`, `config` or `service`.
    pub kind: &'static str,
    /// The name of the object in the swarm.
    pub name: String,
    /// The number of the service's tasks that are replaced.
    pub replaced_tasks: u64,
    /// The number of the service's tasks before the deployment.
    pub present_tasks: u64,
    /// The fields that differ.
    pub fields: Vec<Field>,
}

/// A field of a spec that differs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Field {
    /// The path in the spec, with the names of the Docker API.
    pub path: String,
    /// The value before the deployment; absent if there was none.
    pub before: Option<Value>,
    /// The new value; absent if there is none.
    pub after: Option<Value>,
    /// Whether a change of this field replaces tasks.
    pub replaces_tasks: bool,
}

/// Compares the state before a deployment with the state right after its command. `records` are all
/// records since the deployment began.
pub(super) fn between(
    before: &Store,
    context: &Context,
    stack: &str,
    records: &[Record],
) -> Vec<ObjectChange> {
    let after = &context.store;
    let mut changes = Vec::new();

    let networks = |store| internal_flags_of_networks(store, stack);
    add_object_changes(&mut changes, "network", &networks(before), &networks(after));
    let secrets = |store| labels_by_name::<Secret>(store, stack);
    add_object_changes(&mut changes, "secret", &secrets(before), &secrets(after));
    let configs = |store| labels_by_name::<Config>(store, stack);
    add_object_changes(&mut changes, "config", &configs(before), &configs(after));

    let renewed = renewed_slots(records);
    add_service_changes(&mut changes, before, context, stack, &renewed);
    changes
}

/// Returns for each network of a stack, by name, whether it is internal.
fn internal_flags_of_networks(store: &Store, stack: &str) -> FlatMap<String, bool> {
    store
        .networks()
        .filter(|network| belongs(&network.spec.annotations.labels, stack))
        .map(|network| (network.name().to_owned(), network.spec.internal))
        .collect_tree()
}

fn services_by_name(store: &Store, stack: &str) -> FlatMap<String, Arc<Service>> {
    store
        .services()
        .filter(|service| belongs(&service.spec.annotations.labels, stack))
        .map(|service| (service.name().to_owned(), Arc::clone(service)))
        .collect_tree()
}

/// Returns the labels of each secret or config of a stack.
fn labels_by_name<T: DataObject>(store: &Store, stack: &str) -> FlatMap<String, Labels> {
    T::all(store)
        .map(|object| object.annotations())
        .filter(|annotations| belongs(&annotations.labels, stack))
        .map(|annotations| (annotations.name.clone(), annotations.labels.clone()))
        .collect_tree()
}

fn bare_change(action: ChangeKind, kind: &'static str, name: &str) -> ObjectChange {
    ObjectChange {
        action,
        kind,
        name: name.to_owned(),
        replaced_tasks: 0,
        present_tasks: 0,
        fields: Vec::new(),
    }
}

fn sorted_unique<'n>(names: impl Iterator<Item = &'n String>) -> Vec<&'n String> {
    let mut names: Vec<&String> = names.collect();
    names.order();
    names.dedup();
    names
}

/// Adds a change for each network, secret or config. The maps go from its name to the value that is
/// compared.
fn add_object_changes<T: PartialEq>(
    changes: &mut Vec<ObjectChange>,
    kind: &'static str,
    before: &FlatMap<String, T>,
    after: &FlatMap<String, T>,
) {
    for name in sorted_unique(before.keys().chain(after.keys())) {
        let action = match (before.get(name), after.get(name)) {
            (None, _) => ChangeKind::Create,
            (_, None) => ChangeKind::Remove,
            (Some(old), Some(new)) if old != new => ChangeKind::Change,
            _ => ChangeKind::Keep,
        };
        changes.push(bare_change(action, kind, name));
    }
}

/// The slots, or the nodes of global services, that get a new task.
type RenewedSlots = FlatSet<(ServiceId, SlotKey)>;

fn renewed_slots(records: &[Record]) -> RenewedSlots {
    records
        .iter()
        .filter_map(|record| match &record.what {
            RecordKind::Change(Change::Task(Delta::Created(task))) => {
                Some((task.service_id?, task.slot_key()))
            }
            _ => None,
        })
        .collect()
}

fn add_service_changes(
    changes: &mut Vec<ObjectChange>,
    before: &Store,
    context: &Context,
    stack: &str,
    renewed: &RenewedSlots,
) {
    let old = services_by_name(before, stack);
    let new = services_by_name(&context.store, stack);

    for name in sorted_unique(old.keys().chain(new.keys())) {
        changes.push(match (old.get(name), new.get(name)) {
            (None, _) => bare_change(ChangeKind::Create, "service", name),
            (Some(old), None) => ObjectChange {
                present_tasks: wanted_task_count(before, old),
                ..bare_change(ChangeKind::Remove, "service", name)
            },
            (Some(old), Some(new)) => service_change(before, context, old, new, renewed),
        });
    }
}

fn wanted_task_count(store: &Store, service: &Service) -> u64 {
    let tasks = store.tasks_of_service(service.id);
    tasks
        .filter(|task| task.desired_state <= TaskState::Running)
        .count() as u64
}

/// Compares two versions of a service. `context` is the state after the deployment.
fn service_change(
    before: &Store,
    context: &Context,
    old: &Service,
    new: &Service,
    renewed: &RenewedSlots,
) -> ObjectChange {
    // A task counts as replaced if it no longer matches the spec, and the run has really given its
    // slot a new task. An update that pauses leaves the remaining tasks alone.
    let replaced_tasks = before
        .tasks_of_service(old.id)
        .filter(|task| task.desired_state <= TaskState::Running)
        .filter(|task| renewed.contains(&(old.id, task.slot_key())))
        .filter(|task| is_task_dirty(before, &context.ids, new, task))
        .count() as u64;

    let mut fields = changed_fields(context, old, new);
    for field in &mut fields {
        field.replaces_tasks = replaced_tasks > 0 && replaces_tasks(&field.path);
    }

    // Tasks can be replaced although no field differs, because any deployment resumes a paused
    // update.
    let action = if fields.is_empty() && replaced_tasks == 0 {
        ChangeKind::Keep
    } else {
        ChangeKind::Change
    };
    ObjectChange {
        replaced_tasks,
        present_tasks: wanted_task_count(before, old),
        fields,
        ..bare_change(action, "service", new.name())
    }
}

fn changed_fields(context: &Context, old: &Service, new: &Service) -> Vec<Field> {
    let old_spec = comparable_spec(context, old, old, new);
    let new_spec = comparable_spec(context, new, old, new);

    let mut fields = Vec::new();
    add_differences(&mut fields, "", Some(&old_spec), Some(&new_spec));
    for part in SpecPart::ALL {
        if old.form.differs_in(new.form, part) {
            fields.extend(empty_part(&fields, part.path(), &old_spec, &new_spec));
        }
    }
    fields
}

/// Returns the spec of `service`, which is `old` or `new`, as JSON in which the two differ only by
/// what a plan shows.
fn comparable_spec(context: &Context, service: &Service, old: &Service, new: &Service) -> Value {
    let known_form = service
        .form
        // If either spec leaves open whether an optional part was sent, show that part alike in
        // both.
        .as_far_as(old.form)
        .as_far_as(new.form)
        // Ignore whether the monitor periods were sent: an import does not know that, and it
        // replaces no task.
        .without(SpecPart::UpdateMonitor)
        .without(SpecPart::RollbackMonitor);
    let form = SpecForm::of(&|part| {
        let is_shown_if_unknown = part != SpecPart::Privileges && part != SpecPart::RestartWindow;
        known_form.has(part).unwrap_or(is_shown_if_unknown)
    });
    let mut spec = ServiceSpec::of(&service.spec, &context.ids, false).in_form(form, false);

    // Show digests only if the tag is unchanged and points to another image.
    if old.spec.task.container.image != new.spec.task.container.image {
        let image = &mut spec.task_template.container_spec.image;
        image.clone_from(&service.spec.task.container.image);
    }

    let mut value = serde_json::to_value(&spec).unwrap_or_default();
    name_networks(&mut value, context);
    value
}

/// Returns the change between an unset part of a spec and an empty one. `add_differences` misses
/// it, since it compares only leaves.
fn empty_part(listed: &[Field], path: &str, old_spec: &Value, new_spec: &Value) -> Option<Field> {
    let pointer = format!("/{}", path.replace('.', "/"));
    let before = old_spec.pointer(&pointer).cloned();
    let after = new_spec.pointer(&pointer).cloned();

    let is_new = before != after && !listed.iter().any(|it| it.path.starts_with(path));
    is_new.then(|| Field {
        path: path.to_owned(),
        before,
        after,
        replaces_tasks: false,
    })
}

/// Replaces the IDs of networks by their names, which users know.
fn name_networks(spec: &mut Value, context: &Context) {
    let Some(Value::Array(attachments)) = spec.pointer_mut("/TaskTemplate/Networks") else {
        return;
    };

    for target in attachments.iter_mut().filter_map(|it| it.get_mut("Target")) {
        let id = target.as_str().unwrap_or_default();
        let mut networks = context.store.networks();
        if let Some(network) = networks.find(|network| context.ids.text(network.id) == id) {
            *target = Value::from(network.name());
        }
    }
}

/// Returns whether the field at `path` is copied into tasks, so that changing it can replace them.
/// A change of placement alone replaces only the tasks whose node no longer fits.
fn replaces_tasks(path: &str) -> bool {
    path.starts_with("TaskTemplate") || path.starts_with("EndpointSpec")
}

/// Collects the leaves in which two values differ. A list counts as one leaf. `path` leads to the
/// values with dots, and is empty at the root. The caller decides which fields replace tasks.
pub(super) fn add_differences(
    fields: &mut Vec<Field>,
    path: &str,
    old: Option<&Value>,
    new: Option<&Value>,
) {
    if old == new {
        return;
    }

    let is_leaf = old.into_iter().chain(new).any(|value| !value.is_object());
    if is_leaf {
        fields.push(Field {
            path: path.to_owned(),
            before: old.cloned(),
            after: new.cloned(),
            replaces_tasks: false,
        });
        return;
    }

    // An absent value counts as an empty object, so that the leaves of the other are listed.
    let empty = serde_json::Map::new();
    let old = old.and_then(Value::as_object).unwrap_or(&empty);
    let new = new.and_then(Value::as_object).unwrap_or(&empty);
    for key in sorted_unique(old.keys().chain(new.keys())) {
        let child_path = if path.is_empty() {
            key.clone()
        } else {
            format!("{path}.{key}")
        };
        add_differences(fields, &child_path, old.get(key), new.get(key));
    }
}
