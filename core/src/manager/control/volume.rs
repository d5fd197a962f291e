//! Cluster volumes: create, update, remove (`manager/controlapi/volume.go`).
//!
//! Left out: changes of labels.

use super::error::{ControlError, GrpcCode};
use crate::base::ids::VolumeId;
use crate::state::context::Context;
use crate::state::model::{Volume, VolumeAvailability};

/// Creates a volume. The plugin provisions it later.
pub fn create_volume(context: &mut Context, volume: Volume) -> Result<VolumeId, ControlError> {
    if volume.annotations.name.is_empty() {
        return Err(ControlError::invalid("meta: name must be provided"));
    }
    let secrets = volume.request.secrets.values();
    let missing: Vec<&str> = secrets
        .map(String::as_str)
        .filter(|id| {
            !context
                .store
                .secrets()
                .any(|own| context.ids.text(own.id) == *id)
        })
        .collect();
    if !missing.is_empty() {
        let word = if missing.len() == 1 {
            "secret"
        } else {
            "secrets"
        };
        return Err(ControlError::invalid(format!(
            "{word} not found: {}",
            missing.join(", ")
        )));
    }
    let name = &volume.annotations.name;
    let mut others = context.store.volumes();
    if others.any(|other| other.annotations.name.eq_ignore_ascii_case(name)) {
        let message = "name conflicts with an existing object";
        return Err(ControlError::new(GrpcCode::Unknown, message));
    }
    drop(others);
    context
        .store
        .update(context.now, |tx| Ok(tx.create_volume(volume)))
}

/// Changes the availability of a volume. Its other fields are immutable.
pub fn update_volume(
    context: &mut Context,
    id: VolumeId,
    availability: VolumeAvailability,
) -> Result<(), ControlError> {
    context.store.update(context.now, |tx| {
        tx.update_volume(id, |volume| volume.availability = availability);
        Ok(())
    })
}

/// Removes a volume once its plugin has deleted it; `force` removes it at once.
pub fn remove_volume(context: &mut Context, id: VolumeId, force: bool) -> Result<(), ControlError> {
    let volume = context.store.volume(id);
    if !force && volume.is_some_and(|volume| !volume.publish_status.is_empty()) {
        let message = "volume is still in use";
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message));
    }
    context.store.update(context.now, |tx| {
        if force {
            tx.delete_volume(id);
        } else {
            tx.update_volume(id, |volume| volume.pending_delete = true);
        }
        Ok(())
    })
}
