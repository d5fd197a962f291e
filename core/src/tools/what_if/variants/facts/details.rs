//! Explains a result of a run by counts and settings, for results that have no [chain of
//! causes](crate::run::cause).

use crate::base::units::Duration;
use crate::run::report::finding::{FindingDetail, RatedFinding};
use crate::state::message::{Message, experiment as message};
use crate::state::model::{Service, UpdateOrder};
use crate::state::registry::has_health_check;
use crate::swarm::{ServiceStatus, Swarm};

/// Returns only the reason of a finding about a service. The table row that quotes
/// it already shows the service's name and task counts.
pub(super) fn reason_or_message(finding: &RatedFinding) -> Message {
    reason_of(finding).unwrap_or_else(|| finding.message.clone())
}

/// Returns the reason of a finding about a service, if it has one.
pub(super) fn reason_of(finding: &RatedFinding) -> Option<Message> {
    match finding.detail.as_deref()? {
        FindingDetail::Reason(reason) => Some(reason.clone()),
        _ => None,
    }
}

/// Describes the settings that determine how long an update of a service takes.
pub(super) fn update_settings(swarm: &Swarm, service: &Service) -> Message {
    let config = service.spec.update.unwrap_or_default();
    let count = ServiceStatus::of(swarm, service).wanted;
    let at_once = match config.parallelism {
        0 => count,
        most => most.min(count),
    };

    let mut cause = if config.order == UpdateOrder::StartFirst {
        message::update_start_first(count, at_once)
    } else {
        message::update_stop_first(count, at_once)
    };
    if has_health_check(&swarm.kernel.settings, &service.spec.task) {
        cause = message::with_health_check(cause);
    }
    if config.delay_ns > 0 {
        cause = message::with_update_delay(cause, Duration(config.delay_ns));
    }
    match swarm.kernel.overrides.start_delay_ns {
        0 => cause,
        delay_ns => message::with_slow_image(cause, Duration(delay_ns)),
    }
}
