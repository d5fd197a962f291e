//! Requests that change something.

use std::sync::Arc;

use super::{ParsedRequest, Refusal, ok_json, routes};
use crate::base::ids::ObjectId;
use crate::docker::daemon::{data_object, find, image, network, node, service};
use crate::docker::http::{Response, TimedResponse};
use crate::manager::control::{self, DataObject, Rotation};
use crate::state::api::{self, from_base64};
use crate::state::context::Context;
use crate::state::model::{Annotations, Config, NodeSpec, Secret, ServiceSpec, SpecForm};
use crate::swarm::Swarm;

/// Routes a request that changes something.
pub(super) fn answer(
    swarm: &mut Swarm,
    request: &ParsedRequest<'_>,
    method: &str,
) -> Result<TimedResponse, Refusal> {
    let path = request.target.path();
    super::fields::refuse_unsimulated(&path, request.body)?;
    if let ["images" | "auth", ..] = *path.as_slice() {
        return super::images::write(swarm, request, method);
    }
    if let Some(answer) = super::containers::write(swarm, request, method)? {
        return Ok(answer);
    }

    let context = &mut swarm.kernel;
    let response = match (method, path.as_slice()) {
        ("POST", ["swarm", "update"]) => update_swarm(context, request)?,
        ("POST", ["nodes", name, "update"]) => update_node(context, request, name)?,
        ("DELETE", ["nodes", name]) => {
            let id = find::node(context, name, Some(request.at))?.id;
            control::remove_node(context, id, request.target.flag("force"))?;
            empty(200)
        }
        ("POST", ["services", "create"]) => create_service(context, request)?,
        ("POST", ["services", name, "update"]) => update_service(context, request, name)?,
        ("DELETE", ["services", name]) => {
            let id = find::service(context, name)?.id;
            control::remove_service(context, id)?;
            empty(200)
        }
        ("POST", ["secrets", "create"]) => create_data::<Secret>(context, request)?,
        ("POST", ["configs", "create"]) => create_data::<Config>(context, request)?,
        ("POST", ["secrets", name, "update"]) => update_data::<Secret>(context, request, name)?,
        ("POST", ["configs", name, "update"]) => update_data::<Config>(context, request, name)?,
        ("DELETE", ["secrets", name]) => remove_data::<Secret>(context, name)?,
        ("DELETE", ["configs", name]) => remove_data::<Config>(context, name)?,
        ("POST", ["networks", "create"]) => create_network(context, request)?,
        ("DELETE", ["networks", name]) => {
            network::remove(context, request.at, name)?;
            empty(204)
        }
        (method, path) => return Err(routes::refuse(method, path)),
    };
    Ok(response.into())
}

fn empty(status: u16) -> Response {
    Response::plain(status, "")
}

/// The response for a new object, which has only its id.
fn created(context: &Context, id: impl Into<ObjectId>) -> Response {
    let id = context.ids.text(id);
    Response::json(201, &api::Created { id })
}

fn update_swarm(context: &mut Context, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let seen = request.seen_version("swarm")?;
    let mut spec = context.store.cluster().spec.clone();
    request.decode::<api::SwarmSpec>()?.apply(&mut spec);
    let rotation = Rotation {
        worker_token: request.target.flag("rotateWorkerToken"),
        manager_token: request.target.flag("rotateManagerToken"),
        manager_unlock_key: request.target.flag("rotateManagerUnlockKey"),
    };
    control::update_cluster(context, seen, spec, rotation)?;
    Ok(empty(200))
}

fn update_node(
    context: &mut Context,
    request: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let seen = request.seen_version("node")?;
    let wanted: api::NodeSpec = request.decode()?;
    let spec = NodeSpec {
        annotations: Annotations {
            name: wanted.name,
            labels: wanted.labels,
        },
        desired_role: wanted.role,
        availability: wanted.availability,
    };
    let current = find::node(context, name, Some(request.at))?;
    node::write(context, &current, seen, spec)?;
    Ok(empty(200))
}

/// The error for a negative value in the spec of a service.
fn refuse_negative_value(body: &str) -> Option<Refusal> {
    let body: serde_json::Value = serde_json::from_str(body).ok()?;
    let number = |pointer| body.pointer(pointer)?.as_i64();
    let value = api::Signed::ALL
        .iter()
        .find(|it| number(it.pointer).is_some_and(i64::is_negative))?;
    Some(if value.is_invalid() {
        Refusal::invalid(value.error())
    } else {
        Refusal::not_simulated(value.error())
    })
}

/// Parses the spec of a service in the body of a request, without looking up what it refers to.
fn decode_service_spec(request: &ParsedRequest<'_>) -> Result<(ServiceSpec, SpecForm), Refusal> {
    // A negative number does not decode into an unsigned field, but has an error of its own.
    let body: api::ServiceSpec = request
        .decode()
        .map_err(|why| refuse_negative_value(request.body).unwrap_or(why))?;
    if body.task_template.container_spec == api::ContainerSpec::default() {
        return Err(Refusal::invalid("mismatched Runtime and *Spec fields"));
    }

    let mut spec = body.to_model();
    let generic_resources = &spec.task.resources.reservations.generic;
    if generic_resources.iter().any(|it| it.kind.is_empty()) {
        return Err(Refusal::not_simulated(
            "only a DiscreteResourceSpec is simulated as a generic resource of a service",
        ));
    }
    if body.endpoint_spec.is_none() {
        spec.endpoint = None;
    }
    Ok((spec, body.form()))
}

/// Parses the spec of a service. Networks are found by id or name, secrets and configs by name.
fn service_spec(
    context: &Context,
    request: &ParsedRequest<'_>,
) -> Result<(ServiceSpec, SpecForm), Refusal> {
    let (mut spec, form) = decode_service_spec(request)?;

    network::resolve(context, &mut Arc::make_mut(&mut spec.task).networks)?;
    data_object::look_up_references(context, &mut spec)?;
    // Clients look up the digest themselves.
    let lookup = image::Lookup {
        resolves: false,
        login: request.login,
    };
    image::pin(context, &mut spec, lookup);
    Ok((spec, form))
}

fn create_service(context: &mut Context, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let (mut spec, form) = service_spec(context, request)?;
    if spec.annotations.name.is_empty() {
        spec.annotations.name = service::invented_name(context);
    }
    let id = control::create_service_as(context, spec, form)?;
    let id = context.ids.text(id);
    let warnings = None;
    Ok(Response::json(201, &api::ServiceCreated { id, warnings }))
}

fn update_service(
    context: &mut Context,
    request: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let seen = request.seen_version("service")?;
    let id = find::service(context, name)?.id;
    if request.target.value("rollback") == "previous" {
        control::roll_back(context, id, seen)?;
    } else {
        let (mut spec, mut form) = service_spec(context, request)?;
        if let Some(old) = context.store.service(id) {
            // Clients send back what they were shown, which is a guess where the form is unknown.
            form = form.as_far_as(old.form);
            if request.login.is_none() {
                Arc::make_mut(&mut spec.task).container.pull.has_login =
                    old.spec.task.container.pull.has_login;
            }
        }
        control::update_service_as(context, id, seen, spec, form)?;
    }
    Ok(ok_json(&api::ServiceUpdated::default()))
}

/// The spec of a secret or config, with its data decoded.
struct DecodedDataSpec {
    annotations: Annotations,
    data: Vec<u8>,
    template_driver: String,
}

fn data_spec(request: &ParsedRequest<'_>) -> Result<DecodedDataSpec, Refusal> {
    let body: api::DataSpec = request.decode()?;
    let data = from_base64(&body.data)
        .ok_or_else(|| Refusal::invalid("invalid JSON: illegal base64 data"))?;
    let annotations = Annotations {
        name: body.name,
        labels: body.labels.unwrap_or_default(),
    };
    let driver = body.templating.map(|driver| driver.name);
    Ok(DecodedDataSpec {
        annotations,
        data,
        template_driver: driver.unwrap_or_default(),
    })
}

fn create_data<T: DataObject>(
    context: &mut Context,
    request: &ParsedRequest<'_>,
) -> Result<Response, Refusal> {
    let spec = data_spec(request)?;
    let object = T::new(spec.annotations, spec.data.into(), spec.template_driver);
    let id = control::create_data(context, object)?;
    Ok(created(context, id))
}

fn update_data<T: DataObject>(
    context: &mut Context,
    request: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let seen = request.seen_version(T::WORD)?;
    let DecodedDataSpec {
        annotations, data, ..
    } = data_spec(request)?;
    let current = find::data_object::<T>(context, name)?;
    // An update without data keeps the current data.
    let data = if data.is_empty() {
        current.data().clone()
    } else {
        data.as_slice().into()
    };
    control::update_data::<T>(context, current.id(), seen, &annotations, &data)?;
    Ok(empty(200))
}

fn remove_data<T: DataObject>(context: &mut Context, name: &str) -> Result<Response, Refusal> {
    let id = find::data_object::<T>(context, name)?.id();
    control::remove_data::<T>(context, id)?;
    Ok(empty(204))
}

fn create_network(context: &mut Context, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let body = api::Network::from_body(request.body)?;

    let id = network::create_one(context, request.at, &body.to_model(), &body.scope)?;
    let warning = String::new();
    Ok(Response::json(201, &api::NetworkCreated { id, warning }))
}
