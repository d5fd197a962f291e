//! Updates the settings of the swarm (`manager/controlapi/cluster.go`).
//!
//! A new root certificate is made when the requested rotation number differs from the last one
//! (`manager/controlapi/ca_rotation.go`). Left out: user-supplied certificates and external CAs.

use super::error::{ControlError, GrpcCode};
use crate::base::time::{HOUR, SimTime};
use crate::state::context::Context;
use crate::state::model::{Cluster, ClusterSpec, Version};

/// The minimum lifetime of a certificate (`ca/certificates.go` MinNodeCertExpiration).
const CERTIFICATE_EXPIRY_MIN_NS: u64 = HOUR;

/// The secrets that an update rotates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Rotation {
    pub worker_token: bool,
    pub manager_token: bool,
    pub manager_unlock_key: bool,
}

/// Updates the settings of the swarm, if the client has seen their latest version.
pub(crate) fn update_cluster(
    context: &mut Context,
    seen: Version,
    spec: ClusterSpec,
    rotation: Rotation,
) -> Result<(), ControlError> {
    validate_durations(&spec)?;
    let current = context.store.cluster();
    if spec.annotations.name != current.spec.annotations.name {
        let message = "modification of cluster name is not allowed";
        return Err(ControlError::invalid(message));
    }
    if seen != current.meta.version {
        return Err(ControlError::new(
            GrpcCode::Unknown,
            "update out of sequence",
        ));
    }

    let now = context.now;
    context.store.update(now, |tx| {
        tx.update_cluster(|cluster| {
            rotate_secrets(cluster, &spec, rotation, now);
            cluster.spec = spec;
        });
        Ok(())
    })
}

fn validate_durations(spec: &ClusterSpec) -> Result<(), ControlError> {
    let is_expiry_valid = match u64::try_from(spec.ca_config.node_cert_expiry_ns) {
        // Zero means unset and keeps the current value.
        Ok(0) => true,
        Ok(expiry_ns) => expiry_ns >= CERTIFICATE_EXPIRY_MIN_NS,
        Err(_) => false,
    };
    if !is_expiry_valid {
        let message = "minimum certificate expiry time is: 1h0m0s";
        return Err(ControlError::invalid(message));
    }

    if spec.dispatcher.heartbeat_period_ns < 0 {
        let message = "heartbeat time period cannot be a negative duration";
        return Err(ControlError::invalid(message));
    }
    Ok(())
}

/// Makes the root certificate, the join tokens and the unlock key that an update asks for.
fn rotate_secrets(cluster: &mut Cluster, spec: &ClusterSpec, rotation: Rotation, now: SimTime) {
    if spec.ca_config.force_rotate != cluster.root_ca.last_forced_rotation {
        cluster.root_ca.last_forced_rotation = spec.ca_config.force_rotate;
        cluster.root_ca.rotation = Some(cluster.root_ca.make_root(now));
    }

    if rotation.worker_token {
        cluster.join_tokens.worker = cluster.make_secret();
    }
    if rotation.manager_token {
        cluster.join_tokens.manager = cluster.make_secret();
    }

    if !spec.encryption_config.auto_lock_managers {
        cluster.unlock_key = None;
    } else if cluster.unlock_key.is_none() || rotation.manager_unlock_key {
        cluster.unlock_key = Some(cluster.make_secret());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::context::Settings;

    fn updated(context: &mut Context, edit: impl FnOnce(&mut ClusterSpec)) -> String {
        let cluster = context.store.cluster();
        let (seen, mut spec) = (cluster.meta.version, cluster.spec.clone());
        edit(&mut spec);
        update_cluster(context, seen, spec, Rotation::default())
            .map_or_else(|error| error.to_string(), |()| "done".to_owned())
    }

    #[test]
    fn settings_are_checked_as_upstream_does() {
        let mut context = Context::new(Settings::default());
        let expiry =
            |ns: i64| move |spec: &mut ClusterSpec| spec.ca_config.node_cert_expiry_ns = ns;
        let too_short = "rpc error: code = InvalidArgument desc = minimum certificate expiry time \
                         is: 1h0m0s";
        assert_eq!(updated(&mut context, expiry(-1)), too_short);
        assert_eq!(updated(&mut context, expiry(3_599_999_999_999)), too_short);
        assert_eq!(updated(&mut context, expiry(3_600_000_000_000)), "done");
        assert_eq!(
            updated(&mut context, |spec| spec.dispatcher.heartbeat_period_ns =
                -1),
            "rpc error: code = InvalidArgument desc = heartbeat time period cannot be a negative \
             duration"
        );
        assert_eq!(
            updated(&mut context, |spec| spec.dispatcher.heartbeat_period_ns = 0),
            "done"
        );
        let spec = context.store.cluster().spec.clone();
        let stale = update_cluster(&mut context, Version::default(), spec, Rotation::default());
        assert_eq!(
            stale.expect_err("a stale version").message,
            "update out of sequence"
        );
    }

    #[test]
    fn the_unlock_key_lives_as_long_as_the_lock() {
        let mut context = Context::new(Settings::default());
        let lock = |locked| {
            move |spec: &mut ClusterSpec| spec.encryption_config.auto_lock_managers = locked
        };
        assert_eq!(context.store.cluster().unlock_key, None);
        updated(&mut context, lock(true));
        let first = context.store.cluster().unlock_key;
        assert!(first.is_some());
        updated(&mut context, lock(true));
        assert_eq!(context.store.cluster().unlock_key, first);
        updated(&mut context, lock(false));
        assert_eq!(context.store.cluster().unlock_key, None);
        updated(&mut context, lock(true));
        assert_ne!(context.store.cluster().unlock_key, first);
    }
}
