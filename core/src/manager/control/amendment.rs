//! Overrides that apply to every service spec, whatever the commands say.
//!
//! Two runs that differ in one override show its effect. This has no counterpart upstream.

use std::sync::Arc;

use crate::base::time::SECOND;
use crate::state::context::{Amendment, Context};
use crate::state::model::{HealthConfig, ServiceSpec, SpecEdit, UpdateOrder};
use crate::state::registry::image_of;

/// Applies to a spec first the edits that a remedy tries on its service, and then the amendment
/// that the run's settings have for all services except jobs.
pub(super) fn amend(context: &Context, mut spec: ServiceSpec) -> ServiceSpec {
    SpecEdit::apply_all(&context.edits, &mut spec);

    let settings = &context.settings;
    let amendment = settings.amendment;
    if amendment == Amendment::default() || spec.mode.is_job() {
        return spec;
    }

    let container = &spec.task.container;
    let image = image_of(settings, &spec.task);
    let has_check = container.healthcheck.is_some() || image.is_some_and(|it| it.health.is_some());
    // `None` sorts first, so a spec without a grace period always gets that of the amendment.
    let longer_stop_grace_ns = amendment
        .stop_grace_ns
        .filter(|&grace_ns| container.stop_grace_period_ns < Some(grace_ns));

    if amendment.health_check && !has_check {
        Arc::make_mut(&mut spec.task).container.healthcheck = Some(listening_check());
    }
    if let Some(grace_ns) = longer_stop_grace_ns {
        SpecEdit::StopGrace(grace_ns).apply(&mut spec);
    }
    if amendment.start_first {
        SpecEdit::Order(UpdateOrder::StartFirst).apply(&mut spec);
    }
    if let Some(parallelism) = amendment.parallelism {
        SpecEdit::Parallelism(parallelism).apply(&mut spec);
    }
    spec
}

/// Returns a health check that passes as soon as the process listens on a port.
fn listening_check() -> HealthConfig {
    HealthConfig {
        test: vec!["CMD-SHELL".to_owned(), SpecEdit::LISTENS.to_owned()],
        interval_ns: SECOND,
        retries: SpecEdit::LISTENS_RETRIES,
        ..HealthConfig::default()
    }
}
