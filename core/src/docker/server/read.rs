//! Read-only requests.

use super::{ParsedRequest, Refusal, found, list, routes};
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

pub(super) fn answer(swarm: &Swarm, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let (context, at) = (&swarm.kernel, asked.at);
    let path = asked.target.path();
    Ok(match *path.as_slice() {
        ["_ping"] => Response::plain(200, "OK"),
        ["version"] => {
            let node = context.store.node(at);
            let description = node.and_then(|node| node.description.as_deref());
            found(&engine::api_version(description))
        }
        ["info"] => found(&engine::api_info(swarm, at)),
        ["swarm"] => found(&the_swarm(context)),
        ["swarm", "unlockkey"] => found(&api::UnlockRequest {
            unlock_key: settings::unlock_key_text(context),
        }),
        ["nodes"] => {
            let nodes = node::listed(context, &asked.filters()?)?;
            list(nodes.iter().map(|node| inspect::api_node(context, node)))
        }
        ["nodes", name] => {
            let node = find::node(context, name, Some(at))?;
            found(&inspect::api_node(context, &node))
        }
        ["services"] => services(context, asked)?,
        ["services", name] => {
            let service = find::service(context, name)?;
            let insert_defaults = asked.target.flag("insertDefaults");
            found(&api::Service::of(&service, &context.ids, insert_defaults))
        }
        ["services" | "tasks", name, "logs"] => service_logs(swarm, asked, name)?,
        ["tasks"] => {
            let filters = asked.filters()?;
            let filters = TaskFilters::read(context, at, &filters)?;
            let tasks = context.store.tasks();
            let tasks = tasks
                .filter(|task| filters.pass(context, task) && filters.pass_on_node(context, task));
            list(tasks.map(|task| inspect::api_task(context, task)))
        }
        ["tasks", name] => found(&inspect::api_task(context, &*find::task(context, name)?)),
        ["secrets"] => data_objects::<Secret>(context, asked)?,
        ["configs"] => data_objects::<Config>(context, asked)?,
        ["secrets", name] => data_of::<Secret>(context, name)?,
        ["configs", name] => data_of::<Config>(context, name)?,
        ["networks"] => list(network::listed(context, at, &asked.filters()?)?),
        ["networks", name]
            if let Some(twin) = network::twin(context, at, name, asked.target.value("scope")) =>
        {
            found(&twin)
        }
        ["networks", name] => {
            let shown = network::shown(context, at, name)?;
            if !["", shown.scope].contains(&asked.target.value("scope")) {
                return Err(Refusal::not_found(format!("network {name} not found")));
            }
            found(&shown)
        }
        ["containers", "json"] => containers(swarm, asked)?,
        ["containers", name, "json"] => {
            let of = container::find(swarm, at, name)?;
            found(&container::api_container(swarm, at, &of))
        }
        ["events"] => {
            let wanted = Events {
                filters: asked.filters()?,
                format: EventFormat::Json,
                since: asked.target.value("since").to_owned(),
                until: asked.target.value("until").to_owned(),
            };
            let text = events::told(swarm, at, &wanted)?;
            let mut response = Response::plain(200, text);
            "application/json".clone_into(&mut response.content_type);
            response
        }
        ["distribution" | "images", ..] => super::images::read(context, asked)?,
        ["plugins"] => list::<api::Nothing>([]),
        ["volumes"] => {
            let volumes = volume::listed(swarm, at, &asked.filters()?)?;
            found(&api::VolumeList {
                volumes: volumes
                    .iter()
                    .map(|volume| volume::api_volume(context, volume))
                    .collect(),
                warnings: None,
            })
        }
        ["volumes", name] => {
            let volume = volume::any(context, at, name)?;
            found(&volume::api_volume(context, &volume))
        }
        _ => super::containers::read(swarm, asked)?.ok_or_else(|| routes::refuse("GET", &path))?,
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
        ["info"] => found(&engine::api_info_outside(description, swarm)),
        ["version"] => found(&engine::api_version(Some(description))),
        _ => return None,
    };
    Some(response.into())
}

/// The swarm with its join tokens.
fn the_swarm(context: &Context) -> api::Cluster {
    let cluster = context.store.cluster();
    let token = |role| ca::join_token(context.settings.seed, cluster, role);
    let tokens = api::JoinTokens {
        worker: token(NodeRole::Worker),
        manager: token(NodeRole::Manager),
    };
    let id = context.ids.cluster(cluster.generation);
    api::Cluster::of(cluster, id, inspect::tls(context), Some(tokens))
}

fn services(context: &Context, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let filters = asked.filters()?;
    let with_status = asked.target.flag("status");
    let shown = |listed: &Service| {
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
    Ok(list(listed.map(|one| shown(one))))
}

fn data_objects<T: DataObject>(
    context: &Context,
    asked: &ParsedRequest<'_>,
) -> Result<Response, Refusal> {
    let objects = data_object::listed::<T>(context, &asked.filters()?)?;
    let objects = objects.iter();
    Ok(list(
        objects.map(|object| data_object::api_data(context, &**object)),
    ))
}

fn data_of<T: DataObject>(context: &Context, name: &str) -> Result<Response, Refusal> {
    let object = find::data_object::<T>(context, name)?;
    Ok(found(&data_object::api_data(context, &*object)))
}

fn service_logs(swarm: &Swarm, asked: &ParsedRequest<'_>, name: &str) -> Result<Response, Refusal> {
    let lines = logs::sent(swarm, name, &log_options(&asked.target))?;
    Ok(log_stream(lines.iter().map(|line| &*line.text).collect()))
}

impl RequestTarget {
    /// The lines that a request for the logs of a service or task asks for, without timestamps in
    /// their texts.
    pub(crate) fn service_logs(&self, swarm: &Swarm, name: &str) -> Result<Vec<LogLine>, Refusal> {
        logs::sent(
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

fn containers(swarm: &Swarm, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let limit = asked
        .target
        .value("limit")
        .parse()
        .ok()
        .filter(|limit| *limit != 0);
    let shown = ps::listed(
        swarm,
        asked.at,
        &asked.filters()?,
        asked.target.flag("all"),
        limit,
    )?;
    let shown = shown.iter();
    Ok(list(shown.map(|of| ps::api_summary(swarm, asked.at, of))))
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
