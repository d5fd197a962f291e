//! Tells the mistakes in the spec of a service from what its owner may well want.

use super::{may_be_one_off, needs_single_writer, replicas, seems_shared};
use crate::node::proxy::has_unread_providers;
use crate::run::report::finding::{FindingDetail, FindingKind, RatedFinding};
use crate::run::report::verdict::failing::MISTAKES;
use crate::state::constraint::{Constraint, Operator};
use crate::state::context::Context;
use crate::state::engine::{WellKnownImage, tag_version};
use crate::state::model::Service;
use crate::state::registry::image_mistakes;

/// The folders of a container whose content an owner may well be willing to lose.
const SCRATCH_FOLDERS: [&str; 5] = [".cache", "cache", "log", "logs", "tmp"];

/// Whether a finding about a service is a mistake, as far as the swarm can tell.
pub(crate) fn is_mistake(context: &Context, finding: &RatedFinding, service: &Service) -> bool {
    MISTAKES.contains(&finding.kind) && !may_be_wanted(context, finding, service)
}

fn may_be_wanted(context: &Context, finding: &RatedFinding, service: &Service) -> bool {
    match finding.kind {
        FindingKind::NeverRestarts => may_be_one_off(service),
        FindingKind::NoNode => names_machine(service),
        FindingKind::SharedData => finding.has_detail(&FindingDetail::AssumesSharedPath),
        FindingKind::Exits => may_need_no_password(service),
        FindingKind::NeedsManager => has_unread_providers(&service.spec.task),
        // Two tasks of an application may well share their uploads or their logs.
        FindingKind::TwoWriters => !needs_single_writer(context, service),
        FindingKind::LocalVolume => {
            // The members of a cluster, such as etcd's, each have their own copy of the data.
            let has_copy_per_node =
                replicas(service) > Some(1) && service.spec.task.placement.max_replicas == 1;
            has_copy_per_node || is_about_scratch_volume(finding)
        }
        FindingKind::HostData => host_path_of(finding).is_some_and(seems_shared),
        _ => false,
    }
}

/// Whether a database that only lacks its password may start all the same.
fn may_need_no_password(service: &Service) -> bool {
    let container = &service.spec.task.container;
    if !image_mistakes(service.name(), container).is_empty() {
        return false;
    }

    match WellKnownImage::of(container.origin()).map(|it| it.name) {
        Some("postgres") => tag_version(container.origin()).is_some_and(|version| {
            matches!(
                version,
                // The releases from before February 2020 only warn.
                [..=8, ..]
                    | [9, ..=3, _]
                    | [9, 4, ..=25]
                    | [9, 5, ..=20]
                    | [9, 6, ..=16]
                    | [10, ..=11, _]
                    | [11, ..=6, _]
                    | [12, ..=1, _]
            )
        }),
        // MariaDB restores a backup from its folder of init scripts, with the passwords in it.
        Some("mariadb") => container.mounts.iter().any(|mount| {
            let below = mount.target.strip_prefix("/docker-entrypoint-initdb.d");
            below.is_some_and(|it| matches!(it, "" | "/") || it.contains(".tar"))
        }),
        _ => false,
    }
}

/// Whether a service has a constraint `KEY==VALUE` whose key begins with one of `keys`.
pub(crate) fn selects(service: &Service, keys: &[&str]) -> bool {
    let constraints = service.spec.task.placement.constraints.iter();
    constraints
        .flat_map(|text| Constraint::parse(text))
        .filter(|constraint| constraint.operator() == Operator::Equal)
        .any(|constraint| {
            let key = constraint.key().to_ascii_lowercase();
            keys.iter().any(|start| key.starts_with(start))
        })
}

/// Whether a service asks for an ID or an address, which no generated node has.
pub(crate) fn names_machine(service: &Service) -> bool {
    selects(service, &["node.id", "node.ip"])
}

pub(crate) fn host_path_of(finding: &RatedFinding) -> Option<&str> {
    match finding.detail.as_deref()? {
        FindingDetail::HostPath { path, .. } => Some(path),
        _ => None,
    }
}

fn is_about_scratch_volume(finding: &RatedFinding) -> bool {
    let Some(FindingDetail::Volume { target, .. }) = finding.detail.as_deref() else {
        return false;
    };
    target.split('/').any(|it| SCRATCH_FOLDERS.contains(&it))
}
