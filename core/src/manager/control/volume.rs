//! Cluster volumes: create, update, remove (`manager/controlapi/volume.go`).
//!
//! Left out: changes of labels.

use super::error::{ControlError, GrpcCode};
use crate::base::ids::VolumeId;
use crate::state::context::Context;
use crate::state::model::{Volume, VolumeAvailability};

/// Creates a volume. The plugin provisions it later.
pub(crate) fn create_volume(
    context: &mut Context,
    volume: Volume,
) -> Result<VolumeId, ControlError> {
    if volume.annotations.name.is_empty() {
        return Err(ControlError::invalid("meta: name must be provided"));
    }
    check_secrets_exist(context, &volume)?;

    let name = &volume.annotations.name;
    let is_name_taken = context
        .store
        .volumes()
        .any(|other| other.annotations.name.eq_ignore_ascii_case(name));
    if is_name_taken {
        let message = "name conflicts with an existing object";
        return Err(ControlError::new(GrpcCode::Unknown, message));
    }

    context
        .store
        .update(context.now, |tx| Ok(tx.create_volume(volume)))
}

fn check_secrets_exist(context: &Context, volume: &Volume) -> Result<(), ControlError> {
    let exists = |id: &str| {
        let mut secrets = context.store.secrets();
        secrets.any(|secret| context.ids.text(secret.id) == id)
    };
    let missing: Vec<&str> = volume
        .request
        .secrets
        .values()
        .map(String::as_str)
        .filter(|id| !exists(id))
        .collect();

    let noun = match missing.len() {
        0 => return Ok(()),
        1 => "secret",
        _ => "secrets",
    };
    let message = format!("{noun} not found: {}", missing.join(", "));
    Err(ControlError::invalid(message))
}

/// Changes the availability of a volume. Its other fields are immutable.
pub(crate) fn update_volume(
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
pub(crate) fn remove_volume(
    context: &mut Context,
    id: VolumeId,
    force: bool,
) -> Result<(), ControlError> {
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
