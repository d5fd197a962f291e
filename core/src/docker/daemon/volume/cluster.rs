//! `docker volume` for cluster volumes, which storage plugins (CSI) provide.
//!
//! Upstream: moby `daemon/cluster/volumes.go`, `daemon/cluster/convert/volume.go`.

use std::sync::Arc;

use super::super::{is_manager, refuse_without_manager};
use crate::base::go_template::Template;
use crate::base::ids::{NodeId, VolumeId};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::print::{self, AnyVolume, Format};
use crate::docker::cli::volume::{ClusterVolume, VolumeCreate};
use crate::manager::{control, csi};
use crate::state::context::Context;
use crate::state::model::{
    Annotations, Meta, Volume, VolumeAccess, VolumeAvailability, VolumeScope, VolumeSharing,
};

/// The columns of `docker volume ls --cluster`, which ignores `--format`.
const COLUMNS: &str = "{{.Name}}\t{{.Group}}\t{{.Driver}}\t{{.Availability}}\t{{.Status}}";

/// Creates a cluster volume. An unknown scope, sharing or availability counts as the default.
pub(super) fn create(
    context: &mut Context,
    at: NodeId,
    create: &VolumeCreate,
    options: &ClusterVolume,
) -> CommandOutput {
    if let Some(refusal) = refuse_without_manager(context, at) {
        return refusal.into();
    }
    if !matches!(options.access_type.as_str(), "mount" | "block") {
        return CommandOutput::refused_by_daemon(
            "rpc error: code = InvalidArgument desc = Volume AccessMode must specify either Mount \
             or Block access type",
        );
    }

    // The store assigns the id and the metadata.
    let volume = Volume {
        id: VolumeId(0),
        meta: Meta::default(),
        annotations: Annotations {
            name: create.name.clone(),
            labels: create.labels.clone(),
        },
        group: options.group.clone(),
        driver: create.driver.clone(),
        access: VolumeAccess {
            scope: VolumeScope::parse(&options.scope).unwrap_or_default(),
            sharing: VolumeSharing::parse(&options.sharing).unwrap_or_default(),
        },
        availability: VolumeAvailability::parse(&options.availability).unwrap_or_default(),
        plugin_volume_id: String::new(),
        accessible_topology: Vec::new(),
        publish_status: Vec::new(),
        request: options.request.clone(),
        pending_delete: false,
    };

    let name = &create.name;
    match control::create_volume(context, volume) {
        Ok(_) => CommandOutput::printed(format!("{name}\n"))
            .with_hint(missing_plugin_hint(context, &create.driver)),
        Err(error) => error.into(),
    }
}

/// A hint if no node has the plugin: the volume would stay pending forever.
fn missing_plugin_hint(context: &Context, driver: &str) -> Option<String> {
    if csi::is_there(&context.store, driver) {
        return None;
    }
    Some(format!(
        "no node has the storage plugin {driver}, so the volume stays pending; a scenario gives it \
         to a node by `plugins: [CSI/{driver}]`"
    ))
}

/// All cluster volumes. Only managers know them.
pub(super) fn all(context: &Context, at: NodeId) -> Vec<AnyVolume> {
    if !is_manager(context, at) {
        return Vec::new();
    }
    let volumes = context.store.volumes().cloned();
    volumes.map(AnyVolume::Cluster).collect()
}

/// `docker volume ls --cluster`
pub(super) fn ls(mut volumes: Vec<AnyVolume>, quiet: bool) -> CommandOutput {
    volumes.retain(|volume| matches!(volume, AnyVolume::Cluster(_)));
    let columns = Template::parse_format(COLUMNS).map_err(CommandOutput::from);
    let format = match columns {
        Ok(_) if quiet => Format::Table,
        Ok(columns) => Format::TableOf(columns),
        Err(refusal) => return refusal,
    };
    print::volume_ls(volumes, &format, quiet).map_or_else(|refusal| refusal, CommandOutput::printed)
}

/// `docker volume update`
pub(super) fn update(
    context: &mut Context,
    volume: &Arc<Volume>,
    availability: Option<&str>,
) -> CommandOutput {
    let wanted = availability
        .and_then(VolumeAvailability::parse)
        .unwrap_or(volume.availability);
    match control::update_volume(context, volume.id, wanted) {
        Ok(()) => CommandOutput::default(),
        Err(error) => error.into(),
    }
}
