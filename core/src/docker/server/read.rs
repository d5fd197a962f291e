//! Read-only requests.

use super::{ParsedRequest, Refusal, ok_json, ok_list, routes};
use crate::docker::cli::events::Events;
use crate::docker::cli::print::{EventFormat, SwarmInfo};
use crate::docker::cli::service::ServiceLogs;
use crate::docker::daemon::container::{self, ps};
use crate::docker::daemon::tasks::TaskFilters;
use crate::docker::daemon::{
    data_object, engine, events, find, inspect, logs, network, node, service, swarm as settings,
    volume,
};
use crate::docker::http::{Request, RequestTarget, Response, TimedResponse};
use crate::manager::control::DataObject;
use crate::node::agent::LogLine;
use crate::state::context::Context;
use crate::state::model::{Config, NodeDescription, NodeRole, Secret, Service};
use crate::state::{api, ca};
use crate::swarm::Swarm;

/// The content type of logs of several containers.
const LOG_STREAM: &str = "application/vnd.docker.multiplexed-stream";

/// Routes a read-only request.
pub(super) fn answer(swarm: &Swarm, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let context = &swarm.kernel;
    let at = request.at;
    let path = request.target.path();

    Ok(match *path.as_slice() {
        ["_ping"] => Response::plain(200, "OK"),
        ["version"] => {
            let node = context.store.node(at);
            let description = node.and_then(|node| node.description.as_deref());
            ok_json(&engine::api_version(description))
        }
        ["info"] => ok_json(&engine::api_info(swarm, at)),
        ["swarm"] => ok_json(&api_swarm(context)),
        ["swarm", "unlockkey"] => ok_json(&api::UnlockRequest {
            unlock_key: settings::unlock_key_text(context),
        }),
        ["nodes"] => {
            let nodes = node::listed(context, &request.filters()?)?;
            ok_list(nodes.iter().map(|node| inspect::api_node(context, node)))
        }
        ["nodes", name] => {
            let node = find::node(context, name, Some(at))?;
            ok_json(&inspect::api_node(context, &node))
        }
        ["services"] => services(context, request)?,
        ["services", name] => {
            let service = find::service(context, name)?;
            let insert_defaults = request.target.flag("insertDefaults");
            ok_json(&api::Service::of(&service, &context.ids, insert_defaults))
        }
        ["services" | "tasks", name, "logs"] => service_logs(swarm, request, name)?,
        ["tasks"] => tasks(context, request)?,
        ["tasks", name] => ok_json(&inspect::api_task(context, &*find::task(context, name)?)),
        ["secrets"] => data_objects::<Secret>(context, request)?,
        ["configs"] => data_objects::<Config>(context, request)?,
        ["secrets", name] => data_of::<Secret>(context, name)?,
        ["configs", name] => data_of::<Config>(context, name)?,
        ["networks"] => ok_list(network::listed(context, at, &request.filters()?)?),
        ["networks", name] => inspect_network(context, request, name)?,
        ["containers", "json"] => containers(swarm, request)?,
        ["containers", name, "json"] => {
            let view = container::find(swarm, at, name)?;
            ok_json(&container::api_container(swarm, at, &view))
        }
        ["events"] => past_events(swarm, request)?,
        ["distribution" | "images", ..] => super::images::read(context, request)?,
        ["plugins"] => ok_list::<api::Nothing>([]),
        ["volumes"] => volumes(swarm, request)?,
        ["volumes", name] => {
            let volume = volume::find_any(context, at, name)?;
            ok_json(&volume::api_volume(context, &volume))
        }
        _ => {
            super::containers::read(swarm, request)?.ok_or_else(|| routes::refuse("GET", &path))?
        }
    })
}

/// The response of an engine outside of the swarm.
pub(in crate::docker) fn ask_outside(
    request: &Request,
    description: &NodeDescription,
    swarm: Option<SwarmInfo>,
) -> Option<TimedResponse> {
    let target = RequestTarget::read(&request.target);
    let response = match target.path().as_slice() {
        ["info"] => ok_json(&engine::api_info_outside(description, swarm)),
        ["version"] => ok_json(&engine::api_version(Some(description))),
        _ => return None,
    };
    Some(response.into())
}

/// The swarm with its join tokens.
fn api_swarm(context: &Context) -> api::Cluster {
    let cluster = context.store.cluster();
    let token = |role| ca::join_token(context.settings.seed, cluster, role);
    let tokens = api::JoinTokens {
        worker: token(NodeRole::Worker),
        manager: token(NodeRole::Manager),
    };
    let id = context.ids.cluster(cluster.generation);
    api::Cluster::of(cluster, id, inspect::tls(context), Some(tokens))
}

fn services(context: &Context, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let filters = request.filters()?;
    let with_status = request.target.flag("status");
    let api_service = |listed: &Service| {
        let row = with_status.then(|| service::row(context, listed));
        api::Service {
            service_status: row.map(|row| api::ServiceStatus {
                running_tasks: row.running,
                desired_tasks: row.desired,
                completed_tasks: row.completed,
            }),
            ..api::Service::of(listed, &context.ids, false)
        }
    };
    let listed = service::listed(context, &filters)?;
    Ok(ok_list(listed.map(|it| api_service(it))))
}

fn tasks(context: &Context, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let list_filters = request.filters()?;
    let filters = TaskFilters::read(context, request.at, &list_filters)?;
    let tasks = context
        .store
        .tasks()
        .filter(|task| filters.matches(context, task));
    Ok(ok_list(tasks.map(|task| inspect::api_task(context, task))))
}

fn inspect_network(
    context: &Context,
    request: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let scope = request.target.value("scope");
    if let Some(twin) = network::twin(context, request.at, name, scope) {
        return Ok(ok_json(&twin));
    }

    let network = network::inspected(context, request.at, name)?;
    if !scope.is_empty() && scope != network.scope {
        return Err(Refusal::not_found(format!("network {name} not found")));
    }
    Ok(ok_json(&network))
}

fn past_events(swarm: &Swarm, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let options = Events {
        filters: request.filters()?,
        format: EventFormat::Json,
        since: request.target.value("since").to_owned(),
        until: request.target.value("until").to_owned(),
    };
    let text = events::api_events(swarm, request.at, &options)?;
    let mut response = Response::plain(200, text);
    "application/json".clone_into(&mut response.content_type);
    Ok(response)
}

fn volumes(swarm: &Swarm, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let volumes = volume::listed(swarm, request.at, &request.filters()?)?
        .iter()
        .map(|volume| volume::api_volume(&swarm.kernel, volume))
        .collect();
    Ok(ok_json(&api::VolumeList {
        volumes,
        warnings: None,
    }))
}

fn data_objects<T: DataObject>(
    context: &Context,
    request: &ParsedRequest<'_>,
) -> Result<Response, Refusal> {
    let objects = data_object::listed::<T>(context, &request.filters()?)?;
    let shown = objects
        .iter()
        .map(|object| data_object::api_data(context, &**object));
    Ok(ok_list(shown))
}

fn data_of<T: DataObject>(context: &Context, name: &str) -> Result<Response, Refusal> {
    let object = find::data_object::<T>(context, name)?;
    Ok(ok_json(&data_object::api_data(context, &*object)))
}

fn service_logs(
    swarm: &Swarm,
    request: &ParsedRequest<'_>,
    name: &str,
) -> Result<Response, Refusal> {
    let lines = logs::api_lines(swarm, name, &log_options(&request.target))?;
    Ok(log_stream(lines.iter().map(|line| &*line.text).collect()))
}

impl RequestTarget {
    /// The lines that a request for the logs of a service or task asks for, without timestamps in
    /// their texts.
    pub(crate) fn service_logs(&self, swarm: &Swarm, name: &str) -> Result<Vec<LogLine>, Refusal> {
        logs::api_lines(
            swarm,
            name,
            &ServiceLogs {
                timestamps: false,
                ..log_options(self)
            },
        )
    }
}

/// Logs as plain lines. The caller that forwards them adds the frames of the stream.
pub(super) fn log_stream(text: String) -> Response {
    Response {
        status: 200,
        content_type: LOG_STREAM.to_owned(),
        body: text,
    }
}

fn containers(swarm: &Swarm, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let limit = request
        .target
        .value("limit")
        .parse()
        .ok()
        .filter(|limit| *limit != 0);
    let shown = ps::listed(
        swarm,
        request.at,
        &request.filters()?,
        request.target.flag("all"),
        limit,
    )?;
    let summaries = shown
        .iter()
        .map(|view| ps::api_summary(swarm, request.at, view));
    Ok(ok_list(summaries))
}

fn log_options(target: &RequestTarget) -> ServiceLogs {
    ServiceLogs {
        details: target.flag("details"),
        timestamps: target.flag("timestamps"),
        since: target.value("since").to_owned(),
        tail: target.value("tail").to_owned(),
        ..ServiceLogs::default()
    }
}
