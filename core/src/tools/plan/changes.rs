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
use crate::state::model::{Config, Secret, Service, SlotKey, SpecForm, SpecPart, TaskState};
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
    let names = |store: &Store| -> FlatMap<String, bool> {
        let own = store.networks();
        let own = own.filter(|network| belongs(&network.spec.annotations.labels, stack));
        own.map(|network| (network.name().to_owned(), network.spec.internal))
            .collect_tree()
    };
    sets(&mut changes, "network", &names(before), &names(after));
    let secrets = |store| labels::<Secret>(store, stack);
    sets(&mut changes, "secret", &secrets(before), &secrets(after));
    let configs = |store| labels::<Config>(store, stack);
    sets(&mut changes, "config", &configs(before), &configs(after));
    let created = records.iter().filter_map(|record| match &record.what {
        RecordKind::Change(Change::Task(Delta::Created(task))) => {
            Some((task.service_id?, task.slot_key()))
        }
        _ => None,
    });
    services(&mut changes, before, context, stack, &created.collect());
    changes
}

fn labels<T: DataObject>(
    store: &Store,
    stack: &str,
) -> FlatMap<String, crate::state::model::Labels> {
    T::all(store)
        .map(|object| object.annotations())
        .filter(|annotations| belongs(&annotations.labels, stack))
        .map(|annotations| (annotations.name.clone(), annotations.labels.clone()))
        .collect_tree()
}

fn simple(action: ChangeKind, kind: &'static str, name: &str) -> ObjectChange {
    ObjectChange {
        action,
        kind,
        name: name.to_owned(),
        replaced_tasks: 0,
        present_tasks: 0,
        fields: Vec::new(),
    }
}

/// Adds a change for each network, secret or config. The maps go from its name to the value that is
/// compared.
fn sets<T: PartialEq>(
    changes: &mut Vec<ObjectChange>,
    kind: &'static str,
    before: &FlatMap<String, T>,
    after: &FlatMap<String, T>,
) {
    let mut names: Vec<&String> = before.keys().chain(after.keys()).collect();
    names.order();
    names.dedup();
    for name in names {
        let action = match (before.get(name), after.get(name)) {
            (None, _) => ChangeKind::Create,
            (_, None) => ChangeKind::Remove,
            (Some(old), Some(new)) if old != new => ChangeKind::Change,
            _ => ChangeKind::Keep,
        };
        changes.push(simple(action, kind, name));
    }
}

/// The slots, or the nodes of global services, that get a new task.
type RenewedSlots = FlatSet<(ServiceId, SlotKey)>;

fn services(
    changes: &mut Vec<ObjectChange>,
    before: &Store,
    context: &Context,
    stack: &str,
    renewed: &RenewedSlots,
) {
    let of = |store: &Store| -> FlatMap<String, Arc<Service>> {
        let own = store.services();
        let own = own.filter(|service| belongs(&service.spec.annotations.labels, stack));
        own.map(|service| (service.name().to_owned(), Arc::clone(service)))
            .collect_tree()
    };
    let (old, new) = (of(before), of(&context.store));
    let mut names: Vec<&String> = old.keys().chain(new.keys()).collect();
    names.order();
    names.dedup();
    for name in names {
        changes.push(match (old.get(name), new.get(name)) {
            (None, _) => simple(ChangeKind::Create, "service", name),
            (Some(old), None) => ObjectChange {
                present_tasks: wanted_tasks(before, old),
                ..simple(ChangeKind::Remove, "service", name)
            },
            (Some(old), Some(new)) => compare(before, context, old, new, renewed),
        });
    }
}

fn wanted_tasks(store: &Store, service: &Service) -> u64 {
    let tasks = store.tasks_of_service(service.id);
    tasks
        .filter(|task| task.desired_state <= TaskState::Running)
        .count() as u64
}

fn compare(
    before: &Store,
    context: &Context,
    old: &Service,
    new: &Service,
    renewed: &RenewedSlots,
) -> ObjectChange {
    let json = |service: &Service| {
        // If either spec leaves open whether an optional part was sent, show that part alike in
        // both.
        let form = service.form.as_far_as(old.form).as_far_as(new.form);
        // Ignore whether the monitor periods were sent: an import does not know that, and it
        // replaces no task.
        let form = (form.without(SpecPart::UpdateMonitor)).without(SpecPart::RollbackMonitor);
        let form = SpecForm::of(&|part| {
            form.has(part)
                .unwrap_or(part != SpecPart::Privileges && part != SpecPart::RestartWindow)
        });
        let mut object = ServiceSpec::of(&service.spec, &context.ids, false).in_form(form, false);
        // Show digests only if the tag is unchanged and points to another image.
        if old.spec.task.container.image != new.spec.task.container.image {
            object
                .task_template
                .container_spec
                .image
                .clone_from(&service.spec.task.container.image);
        }
        let mut value = serde_json::to_value(&object).unwrap_or_default();
        name_networks(&mut value, context);
        value
    };
    let mut fields = Vec::new();
    let specs = [json(old), json(new)];
    differences(&mut fields, "", Some(&specs[0]), Some(&specs[1]));
    for part in SpecPart::ALL
        .into_iter()
        .filter(|it| old.form.differs_in(new.form, *it))
    {
        fields.extend(empty_part(&fields, part.path(), &specs));
    }
    let replaced = before.tasks_of_service(old.id).filter(|task| {
        task.desired_state <= TaskState::Running
            && renewed.contains(&(old.id, task.slot_key()))
            && is_task_dirty(before, &context.ids, new, task)
    });
    let replaced_tasks = replaced.count() as u64;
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
        present_tasks: wanted_tasks(before, old),
        fields,
        ..simple(action, "service", new.name())
    }
}

/// Returns the change between an unset part of a spec and an empty one. `differences` misses it,
/// since it compares only leaves.
fn empty_part(known: &[Field], path: &str, specs: &[Value; 2]) -> Option<Field> {
    let pointer = format!("/{}", path.replace('.', "/"));
    let [before, after] = specs.each_ref().map(|it| it.pointer(&pointer).cloned());
    let is_new = before != after && !known.iter().any(|it| it.path.starts_with(path));
    is_new.then(|| Field {
        path: path.to_owned(),
        before,
        after,
        replaces_tasks: false,
    })
}

/// Replaces the IDs of networks by their names, which users know.
fn name_networks(spec: &mut Value, context: &Context) {
    let networks = spec.pointer_mut("/TaskTemplate/Networks");
    let networks = networks.and_then(Value::as_array_mut);
    for target in networks
        .into_iter()
        .flatten()
        .filter_map(|network| network.get_mut("Target"))
    {
        let id = target.as_str().unwrap_or_default();
        let mut all = context.store.networks();
        if let Some(network) = all.find(|network| context.ids.text(network.id) == id) {
            *target = Value::from(network.name());
        }
    }
}

/// Returns whether the field at `path` is copied into tasks, so that changing it can replace them.
/// A change of placement alone replaces only the tasks whose node no longer fits.
fn replaces_tasks(path: &str) -> bool {
    path.starts_with("TaskTemplate") || path.starts_with("EndpointSpec")
}

/// Collects the leaves in which two values differ.
pub(super) fn differences(
    fields: &mut Vec<Field>,
    path: &str,
    old: Option<&Value>,
    new: Option<&Value>,
) {
    if old == new {
        return;
    }
    let empty = serde_json::Map::new();
    let object = |value: Option<&Value>| match value {
        Some(Value::Object(object)) => Some(object.clone()),
        None => Some(empty.clone()),
        Some(_) => None,
    };
    let is_any_object = [old, new].into_iter().flatten().any(Value::is_object);
    if is_any_object && let (Some(old), Some(new)) = (object(old), object(new)) {
        let mut keys: Vec<&String> = old.keys().chain(new.keys()).collect();
        keys.order();
        keys.dedup();
        for key in keys {
            let path = if path.is_empty() {
                key.clone()
            } else {
                format!("{path}.{key}")
            };
            differences(fields, &path, old.get(key), new.get(key));
        }
        return;
    }
    fields.push(Field {
        path: path.to_owned(),
        before: old.cloned(),
        after: new.cloned(),
        replaces_tasks: false,
    });
}
