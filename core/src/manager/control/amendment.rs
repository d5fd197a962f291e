//! Overrides that apply to every service spec, whatever the commands say.
//!
//! Two runs that differ in one override show its effect. This has no counterpart upstream.

use std::sync::Arc;

use crate::base::time::SECOND;
use crate::state::context::{Amendment, Settings};
use crate::state::model::{HealthConfig, ServiceSpec, UpdateOrder};
use crate::state::registry::image_of;

/// Applies the overrides to a spec.
pub(super) fn amend(settings: &Settings, mut spec: ServiceSpec) -> ServiceSpec {
    let amendment = settings.amendment;
    if amendment == Amendment::default() || spec.mode.is_job() {
        return spec;
    }
    let has_check = || {
        let image = image_of(settings, &spec.task);
        image.is_some_and(|image| image.health.is_some())
    };
    if amendment.health_check && spec.task.container.healthcheck.is_none() && !has_check() {
        Arc::make_mut(&mut spec.task).container.healthcheck = Some(HealthConfig {
            test: vec![
                "CMD-SHELL".to_owned(),
                "netstat -ltn | grep LISTEN".to_owned(),
            ],
            interval_ns: SECOND,
            retries: 60,
            ..HealthConfig::default()
        });
    }
    if let Some(grace_ns) = amendment.stop_grace_ns {
        let own = &mut Arc::make_mut(&mut spec.task).container.stop_grace_period_ns;
        *own = Some(own.map_or(grace_ns, |own| own.max(grace_ns)));
    }
    if amendment.start_first || amendment.parallelism.is_some() {
        let update = spec.update.get_or_insert_default();
        if amendment.start_first {
            update.order = UpdateOrder::StartFirst;
        }
        update.parallelism = amendment.parallelism.unwrap_or(update.parallelism);
    }
    spec
}
