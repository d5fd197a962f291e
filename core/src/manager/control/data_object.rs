//! Secrets and configs: create, update, remove, and validation of the references in services.
//!
//! Upstream: `manager/controlapi/{secret,config}.go`, and validateSecretRefsSpec,
//! validateConfigRefsSpec, checkSecretExistence and checkConfigExistence in
//! `manager/controlapi/service.go`. The two kinds differ in their names and size limits, and the
//! data of a secret is never returned.
//!
//! Left out: secret drivers, internal secrets.

use std::sync::Arc;

use super::error::{ControlError, GrpcCode};
use crate::base::collections::FlatMap;
use crate::base::ids::{ConfigId, ObjectId, SecretId};
use crate::shell::file_text;
use crate::state::context::Context;
use crate::state::model::{
    Annotations, Config, Data, FileReference, Labels, Meta, RuntimeOptions, Secret, TaskSpec,
    Version,
};
use crate::state::store::{Store, Transaction};

/// The common interface of secrets and configs.
pub(crate) trait DataObject: Clone + Sized + 'static {
    /// The type of its ID.
    type Id: Copy + Into<ObjectId>;
    /// The name of the kind in messages.
    const WORD: &'static str;
    /// The data must have fewer bytes than this.
    const BYTES_END: usize;

    /// Creates an object. The store assigns its ID.
    fn new(annotations: Annotations, data: Data, template_driver: String) -> Self;
    /// The ID.
    fn id(&self) -> Self::Id;
    /// The version and the times of creation and change.
    fn meta(&self) -> Meta;
    /// The name and the labels.
    fn annotations(&self) -> &Annotations;
    /// The data.
    fn data(&self) -> &Data;
    /// The template driver that fills in the data for each task.
    fn template_driver(&self) -> &str;
    /// The references to objects of this kind in the options of a container.
    fn references_mut(runtime: &mut RuntimeOptions) -> &mut Vec<FileReference>;
    /// Finds an object by its ID.
    fn get(store: &Store, id: Self::Id) -> Option<&Arc<Self>>;
    /// All objects of this kind, in order of creation.
    fn all(store: &Store) -> impl Iterator<Item = &Arc<Self>>;
    /// The references of a task to objects of this kind.
    fn references(spec: &TaskSpec) -> &[FileReference];
    #[doc(hidden)]
    fn insert(self, tx: &mut Transaction<'_>) -> Self::Id;
    #[doc(hidden)]
    fn edit_labels(tx: &mut Transaction<'_>, id: Self::Id, labels: Labels);
    #[doc(hidden)]
    fn delete(tx: &mut Transaction<'_>, id: Self::Id);
}

macro_rules! data_object {
    ($kind:ident, $id:ident, $word:literal, $end:expr, $one:ident, $all:ident, $create:ident,
     $update:ident, $delete:ident) => {
        impl DataObject for $kind {
            type Id = $id;
            const WORD: &'static str = $word;
            const BYTES_END: usize = $end;

            fn new(annotations: Annotations, data: Data, template_driver: String) -> Self {
                Self {
                    id: $id(0),
                    meta: Meta::default(),
                    annotations,
                    data,
                    template_driver,
                }
            }
            fn id(&self) -> $id {
                self.id
            }
            fn meta(&self) -> Meta {
                self.meta
            }
            fn annotations(&self) -> &Annotations {
                &self.annotations
            }
            fn data(&self) -> &Data {
                &self.data
            }
            fn template_driver(&self) -> &str {
                &self.template_driver
            }
            fn get(store: &Store, id: $id) -> Option<&Arc<Self>> {
                store.$one(id)
            }
            fn all(store: &Store) -> impl Iterator<Item = &Arc<Self>> {
                store.$all()
            }
            fn references(spec: &TaskSpec) -> &[FileReference] {
                &spec.container.runtime.$all
            }
            fn references_mut(runtime: &mut RuntimeOptions) -> &mut Vec<FileReference> {
                &mut runtime.$all
            }
            fn insert(self, tx: &mut Transaction<'_>) -> $id {
                tx.$create(self)
            }
            fn edit_labels(tx: &mut Transaction<'_>, id: $id, labels: Labels) {
                tx.$update(id, |object| object.annotations.labels = labels);
            }
            fn delete(tx: &mut Transaction<'_>, id: $id) {
                tx.$delete(id);
            }
        }
    };
}

data_object!(
    Secret,
    SecretId,
    "secret",
    500 * 1024,
    secret,
    secrets,
    create_secret,
    update_secret,
    delete_secret
);
data_object!(
    Config,
    ConfigId,
    "config",
    1000 * 1024,
    config,
    configs,
    create_config,
    update_config,
    delete_config
);

/// Creates a secret or a config.
pub(crate) fn create_data<T: DataObject>(
    context: &mut Context,
    object: T,
) -> Result<T::Id, ControlError> {
    if object.data().is_empty() || object.data().len() >= T::BYTES_END {
        // A wrong name is reported before a wrong size.
        check_name(&object.annotations().name)?;
        return Err(ControlError::invalid(format!(
            "{} data must be larger than 0 and less than {} bytes",
            T::WORD,
            T::BYTES_END
        )));
    }
    create_data_of_any_size(context, object)
}

/// Creates a secret or a config without validating its data. Empty data is unknown data, such as
/// that of a secret of a real cluster.
pub(crate) fn create_data_of_any_size<T: DataObject>(
    context: &mut Context,
    object: T,
) -> Result<T::Id, ControlError> {
    let word = T::WORD;
    check_name(&object.annotations().name)?;

    let name = object.annotations().name.clone();
    context.store.update(context.now, |tx| {
        if by_name::<T>(tx.store(), &name).is_some() {
            let message = format!("{word} {name} already exists");
            return Err(ControlError::new(GrpcCode::AlreadyExists, message));
        }
        Ok(object.insert(tx))
    })
}

/// The object with a name, ignoring case.
fn by_name<'s, T: DataObject>(store: &'s Store, name: &str) -> Option<&'s Arc<T>> {
    T::all(store).find(|object| object.annotations().name.eq_ignore_ascii_case(name))
}

fn check_name(name: &str) -> Result<(), ControlError> {
    const NAME_BYTES_MAX: usize = 64;
    if name.is_empty() {
        return Err(ControlError::invalid("name must be provided"));
    }

    let is_end = |byte: Option<u8>| byte.is_some_and(|byte| byte.is_ascii_alphanumeric());
    let is_inner = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    if name.len() > NAME_BYTES_MAX
        || !is_end(name.bytes().next())
        || !is_end(name.bytes().last())
        || !name.bytes().all(is_inner)
    {
        return Err(ControlError::invalid(
            "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end \
             character must be [a-zA-Z0-9]",
        ));
    }
    Ok(())
}

/// Updates the labels of a secret or a config. The name and the data must stay the same.
pub(crate) fn update_data<T: DataObject>(
    context: &mut Context,
    id: T::Id,
    seen: Version,
    annotations: &Annotations,
    data: &Data,
) -> Result<(), ControlError> {
    let Some(current) = T::get(&context.store, id) else {
        return Err(not_found::<T>(context, id));
    };

    // Empty data is unknown, so the new data may be equal to it.
    let changes_data = !current.data().is_empty()
        && current.data() != data
        && !context
            .digests
            .stands_for(&file_text(current.data()), &file_text(data));
    if current.annotations().name != annotations.name || changes_data {
        return Err(ControlError::invalid("only updates to Labels are allowed"));
    }
    if current.meta().version != seen {
        return Err(ControlError::new(
            GrpcCode::Unknown,
            "update out of sequence",
        ));
    }

    let labels = annotations.labels.clone();
    context.store.update(context.now, |tx| {
        T::edit_labels(tx, id, labels);
        Ok(())
    })
}

/// Removes a secret or a config that no service uses.
pub(crate) fn remove_data<T: DataObject>(
    context: &mut Context,
    id: T::Id,
) -> Result<(), ControlError> {
    let Some(object) = T::get(&context.store, id) else {
        return Err(not_found::<T>(context, id));
    };

    let object_id: ObjectId = id.into();
    let users: Vec<&str> = context
        .store
        .services()
        .filter(|service| {
            let references = T::references(&service.spec.task);
            references.iter().any(|it| it.id == Some(object_id))
        })
        .map(|service| service.name())
        .collect();
    if !users.is_empty() {
        let services = if users.len() == 1 {
            "service"
        } else {
            "services"
        };
        return Err(ControlError::invalid(format!(
            "{} '{}' is in use by the following {services}: {}",
            T::WORD,
            object.annotations().name,
            users.join(", ")
        )));
    }

    context.store.update(context.now, |tx| {
        T::delete(tx, id);
        Ok(())
    })
}

fn not_found<T: DataObject>(context: &Context, id: T::Id) -> ControlError {
    let message = format!("{} {} not found", T::WORD, context.ids.text(id));
    ControlError::new(GrpcCode::NotFound, message)
}

/// Validates the references to secrets and configs: they need names and different target files.
/// Whether the objects exist is checked later, with the rest of the cluster.
pub(super) fn check_targets(spec: &TaskSpec) -> Result<(), ControlError> {
    check_targets_of::<Secret>(spec)?;
    check_targets_of::<Config>(spec)
}

fn check_targets_of<T: DataObject>(spec: &TaskSpec) -> Result<(), ControlError> {
    let word = T::WORD;
    let mut source_by_target: FlatMap<&str, &str> = FlatMap::new();
    for reference in T::references(spec) {
        if reference.id.is_none() || reference.source.is_empty() {
            return Err(ControlError::invalid(format!("malformed {word} reference")));
        }
        if reference.target.is_empty() {
            return Err(ControlError::invalid(format!(
                "malformed file {word} reference, no target is provided"
            )));
        }
        if let Some(other) = source_by_target.insert(&reference.target, &reference.source) {
            return Err(ControlError::invalid(format!(
                "{word} references '{other}' and '{}' have a conflicting target: '{}'",
                reference.source, reference.target
            )));
        }
    }
    Ok(())
}

/// Refuses references to secrets and configs that do not exist.
pub(super) fn check_existence(store: &Store, spec: &TaskSpec) -> Result<(), ControlError> {
    check_existence_of::<Secret>(store, spec)?;
    check_existence_of::<Config>(store, spec)
}

fn check_existence_of<T: DataObject>(store: &Store, spec: &TaskSpec) -> Result<(), ControlError> {
    let exists = |reference: &&FileReference| {
        T::all(store).any(|object| {
            reference.id == Some(object.id().into())
                && object.annotations().name == reference.source
        })
    };
    let missing: Vec<&str> = T::references(spec)
        .iter()
        .filter(|reference| !exists(reference))
        .map(|reference| reference.source.as_str())
        .collect();
    if missing.is_empty() {
        return Ok(());
    }

    let plural = if missing.len() == 1 { "" } else { "s" };
    Err(ControlError::invalid(format!(
        "{}{plural} not found: {}",
        T::WORD,
        missing.join(", ")
    )))
}
