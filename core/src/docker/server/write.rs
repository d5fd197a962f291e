//! Requests that change something.

use std::sync::Arc;

use super::{ParsedRequest, Refusal, found, routes};
use crate::base::ids::ObjectId;
use crate::docker::daemon::{data_object, find, image, network, node, service};
use crate::docker::http::{Response, TimedResponse};
use crate::manager::control::{self, DataObject, Rotation};
use crate::state::api::{self, from_base64};
use crate::state::context::Context;
use crate::state::model::{Annotations, Config, NodeSpec, Secret, ServiceSpec, SpecForm};
use crate::swarm::Swarm;

pub(super) fn answer(
    swarm: &mut Swarm,
    asked: &ParsedRequest<'_>,
    method: &str,
) -> Result<TimedResponse, Refusal> {
    let path = asked.target.path();
    super::fields::check(&path, asked.body)?;
    if let ["images" | "auth", ..] = *path.as_slice() {
        return super::images::write(swarm, asked, method);
    }
    if let Some(answer) = super::containers::write(swarm, asked, method)? {
        return Ok(answer);
    }
    let context = &mut swarm.kernel;
    let response = match (method, path.as_slice()) {
        ("POST", ["swarm", "update"]) => update_swarm(context, asked)?,
        ("POST", ["nodes", name, "update"]) => update_node(context, asked, name)?,
        ("DELETE", ["nodes", name]) => {
            let id = find::node(context, name, Some(asked.at))?.id;
            control::remove_node(context, id, asked.target.flag("force"))?;
            done(200)
        }
        ("POST", ["services", "create"]) => create_service(context, asked)?,
        ("POST", ["services", name, "update"]) => update_service(context, asked, name)?,
        ("DELETE", ["services", name]) => {
            let id = find::service(context, name)?.id;
            control::remove_service(context, id)?;
            done(200)
        }
        ("POST", ["secrets", "create"]) => create_data::<Secret>(context, asked)?,
        ("POST", ["configs", "create"]) => create_data::<Config>(context, asked)?,
        ("POST", ["secrets", name, "update"]) => update_data::<Secret>(context, asked, name)?,
        ("POST", ["configs", name, "update"]) => update_data::<Config>(context, asked, name)?,
        ("DELETE", ["secrets", name]) => remove_data::<Secret>(context, name)?,
        ("DELETE", ["configs", name]) => remove_data::<Config>(context, name)?,
        ("POST", ["networks", "create"]) => create_network(context, asked)?,
        ("DELETE", ["networks", name]) => {
            network::remove(context, asked.at, name)?;
            done(204)
        }
        (method, path) => return Err(routes::refuse(method, path)),
    };
    Ok(response.into())
}

fn done(status: u16) -> Response {
    Response::plain(status, "")
}

/// The response for a new object, which has only its id.
fn created(context: &Context, id: impl Into<ObjectId>) -> Response {
    let id = context.ids.text(id);
    Response::json(201, &api::Created { id })
}

fn update_swarm(context: &mut Context, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let seen = asked.seen("swarm")?;
    let mut spec = context.store.cluster().spec.clone();
    asked.decode::<api::SwarmSpec>()?.apply(&mut spec);
    let rotation = Rotation {
        worker_token: asked.target.flag("rotateWorkerToken"),
        manager_token: asked.target.flag("rotateManagerToken"),
        manager_unlock_key: asked.target.flag("rotateManagerUnlockKey"),
    };
    control::update_cluster(context, seen, spec, rotation)?;
    Ok(done(200))
}

fn update_node(
    context: &mut Context,
    asked: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let seen = asked.seen("node")?;
    let wanted: api::NodeSpec = asked.decode()?;
    let spec = NodeSpec {
        annotations: Annotations {
            name: wanted.name,
            labels: wanted.labels,
        },
        desired_role: wanted.role,
        availability: wanted.availability,
    };
    let found = find::node(context, name, Some(asked.at))?;
    node::write(context, &found, seen, spec)?;
    Ok(done(200))
}

/// The error for a negative value in the spec of a service.
fn negative(body: &str) -> Option<Refusal> {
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

/// Parses the spec of a service. Networks are found by id or name, secrets and configs by name.
fn service_spec(
    context: &Context,
    asked: &ParsedRequest<'_>,
) -> Result<(ServiceSpec, SpecForm), Refusal> {
    let sent: api::ServiceSpec = asked
        .decode()
        .map_err(|why| negative(asked.body).unwrap_or(why))?;
    if sent.task_template.container_spec == api::ContainerSpec::default() {
        return Err(Refusal::invalid("mismatched Runtime and *Spec fields"));
    }
    let mut spec = sent.to_model();
    if spec
        .task
        .resources
        .reservations
        .generic
        .iter()
        .any(|one| one.kind.is_empty())
    {
        return Err(Refusal::not_simulated(
            "only a DiscreteResourceSpec is simulated as a generic resource of a service",
        ));
    }
    if sent.endpoint_spec.is_none() {
        spec.endpoint = None;
    }
    network::resolve(context, &mut Arc::make_mut(&mut spec.task).networks)?;
    data_object::look_up_references(context, &mut spec)?;
    // Clients look up the digest themselves.
    let lookup = image::Lookup {
        resolves: false,
        login: asked.login,
    };
    image::pin(context, &mut spec, lookup);
    Ok((spec, sent.form()))
}

fn create_service(context: &mut Context, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let (mut spec, form) = service_spec(context, asked)?;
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
    asked: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let seen = asked.seen("service")?;
    let id = find::service(context, name)?.id;
    if asked.target.value("rollback") == "previous" {
        control::roll_back(context, id, seen)?;
    } else {
        let (mut spec, mut form) = service_spec(context, asked)?;
        if let Some(old) = context.store.service(id) {
            // Clients send back what they were shown, which is a guess where the form is unknown.
            form = form.as_far_as(old.form);
            if asked.login.is_none() {
                Arc::make_mut(&mut spec.task).container.pull.has_login =
                    old.spec.task.container.pull.has_login;
            }
        }
        control::update_service_as(context, id, seen, spec, form)?;
    }
    Ok(found(&api::ServiceUpdated::default()))
}

/// Parses the spec of a secret or config: name and labels, data, template driver.
fn data_spec(asked: &ParsedRequest<'_>) -> Result<(Annotations, Vec<u8>, String), Refusal> {
    let sent: api::DataSpec = asked.decode()?;
    let data = from_base64(&sent.data);
    let data = data.ok_or_else(|| Refusal::invalid("invalid JSON: illegal base64 data"))?;
    let annotations = Annotations {
        name: sent.name,
        labels: sent.labels.unwrap_or_default(),
    };
    let driver = sent.templating.map(|driver| driver.name);
    Ok((annotations, data, driver.unwrap_or_default()))
}

fn create_data<T: DataObject>(
    context: &mut Context,
    asked: &ParsedRequest<'_>,
) -> Result<Response, Refusal> {
    let (annotations, data, driver) = data_spec(asked)?;
    let object = T::new(annotations, data.as_slice().into(), driver);
    let id = control::create_data(context, object)?;
    Ok(created(context, id))
}

fn update_data<T: DataObject>(
    context: &mut Context,
    asked: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let seen = asked.seen(T::WORD)?;
    let (annotations, data, _) = data_spec(asked)?;
    let found = find::data_object::<T>(context, name)?;
    // An update without data keeps the current data.
    let data = if data.is_empty() {
        found.data().clone()
    } else {
        data.as_slice().into()
    };
    control::update_data::<T>(context, found.id(), seen, &annotations, &data)?;
    Ok(done(200))
}

fn remove_data<T: DataObject>(context: &mut Context, name: &str) -> Result<Response, Refusal> {
    let id = find::data_object::<T>(context, name)?.id();
    control::remove_data::<T>(context, id)?;
    Ok(done(204))
}

fn create_network(context: &mut Context, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let sent = api::Network::from_body(asked.body)?;

    let id = network::create_one(context, asked.at, &sent.to_model(), &sent.scope)?;
    let warning = String::new();
    Ok(Response::json(201, &api::NetworkCreated { id, warning }))
}
