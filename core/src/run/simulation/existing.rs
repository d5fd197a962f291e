//! Creates the networks, configs, secrets and services that a scenario starts with, as the engine
//! does for API requests.

use std::sync::Arc;

use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span};
use crate::docker::cli::network::check_ranges;
use crate::docker::daemon::data_object::look_up_references;
use crate::docker::daemon::image::{Lookup, pin};
use crate::docker::daemon::network;
use crate::manager::control::{self, DataObject};
use crate::run::scenario::Existing;
use crate::state::api;
use crate::state::context::Context;
use crate::state::model::{Annotations, Config, Secret, ServiceSpec};

/// Creates the objects of a scenario, or returns why docker refuses some of them.
pub(crate) fn create(context: &mut Context, existing: &Existing) -> Result<(), Diagnostics> {
    let mut problems = Diagnostics::new();
    let mut note_refusal = |span: Span, kind: &str, name: &str, result: Result<(), String>| {
        if let Err(why) = result {
            let message = format!("docker refuses the {kind} `{name}`: {why}");
            problems.push(Diagnostic::new(Code::InvalidValue, span, message));
        }
    };

    if existing.networks.iter().any(|network| network.what.ingress) {
        remove_default_ingress(context);
    }
    for network in &existing.networks {
        let result = create_network(context, &network.what);
        note_refusal(network.span, "network", &network.what.name, result);
    }
    for config in &existing.configs {
        let result = create_data_object::<Config>(context, &config.what);
        note_refusal(config.span, "config", &config.what.name, result);
    }
    for secret in &existing.secrets {
        let result = create_data_object::<Secret>(context, &secret.what);
        note_refusal(secret.span, "secret", &secret.what.name, result);
    }

    // Services come last, because they refer to the other objects.
    for service in &existing.services {
        let result = create_service(context, &service.what, existing);
        note_refusal(service.span, "service", &service.what.name, result);
    }

    if problems.has_errors() {
        return Err(problems);
    }
    Ok(())
}

/// Makes room for the scenario's own ingress network.
fn remove_default_ingress(context: &mut Context) {
    let ingress = context
        .store
        .networks()
        .find(|network| network.spec.ingress);
    if let Some(id) = ingress.map(|network| network.id) {
        let removed = control::remove_network(context, id);
        debug_assert!(removed.is_ok(), "nothing uses it yet");
    }
}

fn create_data_object<T: DataObject>(
    context: &mut Context,
    spec: &api::DataSpec,
) -> Result<(), String> {
    let annotations = Annotations {
        name: spec.name.clone(),
        labels: spec.labels.clone().unwrap_or_default(),
    };
    let bytes = api::from_base64(&spec.data).unwrap_or_default();
    let driver = spec.templating.as_ref().map(|driver| driver.name.clone());
    let object = T::new(annotations, bytes.into(), driver.unwrap_or_default());

    let created = control::create_data_of_any_size(context, object);
    created.map(|_| ()).map_err(|error| error.to_string())
}

fn create_network(context: &mut Context, network: &api::Network) -> Result<(), String> {
    let spec = network.to_model();
    check_ranges(&spec.ipam)?;
    let created = control::create_network(context, spec);
    created.map(|_| ()).map_err(|error| error.to_string())
}

fn create_service(
    context: &mut Context,
    service: &api::ServiceSpec,
    existing: &Existing,
) -> Result<(), String> {
    let mut spec = service.to_model();
    network::resolve(context, &mut Arc::make_mut(&mut spec.task).networks)
        .map_err(|refusal| format!("Error response from daemon: {}", refusal.message))?;
    look_up_references(context, &mut spec).map_err(|refusal| refusal.message)?;

    // An import with a snapshot has kept the digest of the image, if there was one.
    let resolves = existing.snapshot.is_none();
    let login = Some(has_private_image(context, &spec));
    pin(context, &mut spec, Lookup { resolves, login });

    let created = control::create_service_as(context, spec, existing.form_of(service));
    created.map(|_| ()).map_err(|error| error.to_string())
}

/// An earlier spec of a service. The networks, secrets and configs that it names may be gone.
pub(super) fn earlier_spec(context: &Context, service: &api::ServiceSpec) -> ServiceSpec {
    let mut spec = service.to_model();
    for attachment in Arc::make_mut(&mut spec.task).networks.chunks_mut(1) {
        _ = network::resolve(context, attachment);
    }
    _ = look_up_references(context, &mut spec);

    let lookup = Lookup {
        resolves: false,
        login: Some(has_private_image(context, &spec)),
    };
    pin(context, &mut spec, lookup);
    spec
}

/// Whether the image needs a login. An existing service is taken to have one, since its nodes could
/// pull the image.
fn has_private_image(context: &Context, spec: &ServiceSpec) -> bool {
    let image = crate::state::registry::image_of(&context.settings, &spec.task);
    image.is_some_and(|image| image.private)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::context::Settings;
    use crate::state::model::{NetworkAttachmentConfig, NetworkSpec, OVERLAY};
    use crate::swarm::Swarm;

    fn annotations(name: &str) -> Annotations {
        Annotations {
            name: name.to_owned(),
            ..Annotations::default()
        }
    }

    /// No client sends a spec without an endpoint, but the allocator must not loop on it.
    #[test]
    fn a_service_in_a_network_may_say_nothing_of_its_endpoint() {
        let mut swarm = Swarm::new(Settings::default());
        let network = NetworkSpec {
            annotations: annotations("n"),
            driver_name: OVERLAY.to_owned(),
            ..NetworkSpec::default()
        };
        let id = control::create_network(&mut swarm.kernel, network).expect("a network");
        swarm.settle();
        let mut spec = ServiceSpec {
            annotations: annotations("web"),
            ..ServiceSpec::default()
        };
        let task = Arc::make_mut(&mut spec.task);
        "a".clone_into(&mut task.container.image);
        task.networks = vec![NetworkAttachmentConfig {
            target: swarm.kernel.ids.text(id),
            ..NetworkAttachmentConfig::default()
        }];
        let id = control::create_service(&mut swarm.kernel, spec).expect("a service");
        swarm.settle();
        let service = swarm.kernel.store.service(id).expect("it is there");
        assert_eq!(service.endpoint, None);
        assert_eq!(swarm.kernel.store.tasks_of_service(id).count(), 1);
    }
}
