//! Requests about the containers, networks and volumes of one engine.
//!
//! Upstream: moby `api/server/router/{container,network,volume,system}`. A request that streams is
//! answered with what is known now; a server that keeps the connection open follows an
//! [`Attachment`].

use super::{ParsedRequest, Refusal, ok_json, ok_list};
use crate::base::time::SimTime;
use crate::docker::cli::container::ContainerLogs;
use crate::docker::cli::volume::VolumeCreate;
use crate::docker::container_fs::layers;
use crate::docker::daemon::container::lifecycle::{self, Completion, ContainerRemoval};
use crate::docker::daemon::container::{self, attach, create, endpoints, usage};
use crate::docker::daemon::{Attachment, Until, disk, exec, volume};
use crate::docker::http::{RequestTarget, Response, TimedResponse};
use crate::node::agent::container_id;
use crate::state::api::{self, ContainerSettings, HostConfig};
use crate::swarm::Swarm;

impl RequestTarget {
    /// The options of a request for the logs of a container.
    pub fn log_options(&self) -> ContainerLogs {
        // The time 0 stands for no bound.
        let bound = |name| match self.value(name) {
            "0" => String::new(),
            time => time.to_owned(),
        };
        ContainerLogs {
            container: String::new(),
            details: self.flag("details"),
            follow: self.flag("follow"),
            since: bound("since"),
            until: bound("until"),
            tail: self.value("tail").to_owned(),
            timestamps: self.flag("timestamps"),
        }
    }

    /// The condition of a request that waits for a container.
    pub fn wait_condition(&self) -> Result<Until, Refusal> {
        match self.value("condition") {
            "" | "not-running" => Ok(Until::NotRunning),
            "next-exit" => Ok(Until::NextExit),
            "removed" => Ok(Until::Removed),
            word => Err(Refusal::invalid(format!("invalid condition: {word:?}"))),
        }
    }
}

/// Answers a read-only request. `None` if this module does not have its route.
pub(super) fn read(
    swarm: &Swarm,
    request: &ParsedRequest<'_>,
) -> Result<Option<Response>, Refusal> {
    let at = request.at;
    let target = &request.target;
    let find = |name| container::find(swarm, at, name);

    Ok(Some(match *target.path() {
        ["containers", name, "top"] => {
            ok_json(&usage::processes(swarm, at, name, target.value("ps_args"))?)
        }
        ["containers", name, "stats"] => {
            ok_json(&usage::stats_of(swarm, at, &find(name)?).to_json())
        }
        ["containers", name, "changes"] => ok_list(layers::changes(swarm, find(name)?.task)),
        ["containers", name, "logs"] => {
            let options = target.log_options();
            let lines = Attachment::new(swarm, at, &find(name)?, Until::NotRunning)
                .history(swarm, &options)?;
            let texts = lines.iter().map(|line| attach::log_text(line, &options));
            super::read::log_stream(texts.collect())
        }
        ["system", "df"] => ok_json(&disk::usage(swarm, at)),
        _ => return Ok(None),
    }))
}

/// Answers a request that changes something. `None` if this module does not have its route.
pub(super) fn write(
    swarm: &mut Swarm,
    request: &ParsedRequest<'_>,
    method: &str,
) -> Result<Option<TimedResponse>, Refusal> {
    let at = request.at;
    let target = &request.target;
    let empty = |status| Response::plain(status, "");

    let response = match (method, &*target.path()) {
        ("POST", ["containers", "create"]) => create_container(swarm, request)?,
        ("POST", ["containers", name, action]) => return run_action(swarm, request, name, action),
        ("DELETE", ["containers", ..]) if target.flag("link") => {
            return Err(Refusal::not_simulated("removing a link is not simulated"));
        }
        ("DELETE", ["containers", name]) => {
            let options = ContainerRemoval {
                force: target.flag("force"),
                volumes: target.flag("v"),
            };
            lifecycle::remove(swarm, at, name, options)?;
            empty(204)
        }
        ("POST", ["containers", "prune"]) => {
            ok_json(&disk::prune_containers(swarm, at, &request.filters()?)?)
        }
        ("POST", ["networks", "prune"]) => {
            ok_json(&disk::prune_networks(swarm, at, &request.filters()?)?)
        }
        ("POST", ["volumes", "prune"]) => {
            let includes_named = false;
            ok_json(&disk::prune_volumes(
                swarm,
                at,
                &request.filters()?,
                includes_named,
            )?)
        }
        ("POST", ["networks", network, "connect"]) => {
            let body: api::Connect = request.decode()?;
            endpoints::connect(swarm, at, network, &body.container, &body.endpoint_config)?;
            empty(200)
        }
        ("POST", ["networks", network, "disconnect"]) => {
            let body: api::Connect = request.decode()?;
            endpoints::disconnect(swarm, at, network, &body.container)?;
            empty(200)
        }
        // `docker system prune` asks for this. Nothing is built here, so the cache is empty.
        ("POST", ["build", "prune"]) => {
            ok_json(&serde_json::json!({"CachesDeleted": null, "SpaceReclaimed": 0}))
        }
        ("POST", ["volumes", "create"]) => create_volume(swarm, request)?,
        ("DELETE", ["volumes", name]) => {
            volume::remove(swarm, at, name, target.flag("force"))?;
            empty(204)
        }
        _ => return Ok(None),
    };
    Ok(Some(response.into()))
}

/// Answers `POST /containers/{name}/{action}`, at the time when the action is complete. `None` if
/// this module does not have the action.
fn run_action(
    swarm: &mut Swarm,
    request: &ParsedRequest<'_>,
    name: &str,
    action: &str,
) -> Result<Option<TimedResponse>, Refusal> {
    let engine = request.at;
    let target = &request.target;
    let signal = target.value("signal");
    let timeout_s = target.value("t").parse().ok();

    let completion = match action {
        "start" => lifecycle::start(swarm, engine, name)?,
        "stop" => lifecycle::stop(swarm, engine, name, signal, timeout_s)?,
        "restart" => lifecycle::restart(swarm, engine, name, signal, timeout_s)?,
        "kill" => lifecycle::kill(swarm, engine, name, signal)?,
        "pause" => lifecycle::pause(swarm, engine, name)?,
        "unpause" => lifecycle::unpause(swarm, engine, name)?,
        "rename" => {
            create::rename(swarm, engine, name, target.value("name"))?;
            Completion::At(swarm.kernel.now)
        }
        // The body carries standard input for the container.
        "attach" if !request.body.is_empty() => {
            attach::send_input(swarm, engine, name, &request.decode()?)?;
            Completion::At(swarm.kernel.now)
        }
        // Terminals have no size here, so only the container is checked.
        "resize" => {
            exec::find_enterable(swarm, engine, name)?;
            return Ok(Some(Response::plain(200, "").into()));
        }
        "update" => {
            create::update(swarm, engine, name, &HostConfig::from_body(request.body)?)?;
            // The response has only warnings, like that for a service.
            return Ok(Some(ok_json(&api::ServiceUpdated::default()).into()));
        }
        "wait" => return Ok(Some(wait(swarm, request, name)?.into())),
        _ => return Ok(None),
    };
    Ok(Some(response_on(completion)))
}

/// The empty response that is sent when an action is complete; "Not Modified" if it did nothing.
fn response_on(completion: Completion) -> TimedResponse {
    let (status, sent_at) = match completion {
        Completion::Already => (304, None),
        Completion::At(at) => (204, Some(at)),
        Completion::Never => (204, Some(SimTime::MAX)),
    };
    TimedResponse {
        response: Response::plain(status, ""),
        sent_at,
    }
}

/// `POST /containers/{name}/wait`, if its condition holds already.
fn wait(swarm: &Swarm, request: &ParsedRequest<'_>, name: &str) -> Result<Response, Refusal> {
    let view = container::find(swarm, request.at, name)?;
    let until = request.target.wait_condition()?;
    let (_, exit_code) = Attachment::new(swarm, request.at, &view, until).poll(swarm);
    match exit_code {
        Some(status_code) => Ok(ok_json(&api::Waited { status_code })),
        None => Err(Refusal::not_simulated(
            "curl cannot wait for a container here; use docker wait",
        )),
    }
}

fn create_container(swarm: &mut Swarm, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let settings = ContainerSettings::from_body(request.body)?;
    let warnings = create::warnings(&settings);
    let name = request.target.value("name");
    let task = create::create(swarm, request.at, name, settings, swarm.kernel.now)?;
    let id = container_id(swarm.kernel.settings.seed, task);
    Ok(Response::json(201, &api::ContainerCreated { id, warnings }))
}

fn create_volume(swarm: &mut Swarm, request: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let body: api::VolumeCreate = request.decode()?;
    if body.cluster_volume_spec.is_some() {
        return Err(Refusal::not_simulated(
            "creating a cluster volume over the API is not simulated; use the simulated docker \
             volume create",
        ));
    }

    let wanted = VolumeCreate {
        name: body.name,
        driver: body.driver,
        labels: body.labels,
        options: body.driver_opts,
        cluster: None,
    };
    let context = &mut swarm.kernel;
    let name = volume::create_local(context, request.at, &wanted)?;
    let created = volume::find_any(context, request.at, &name)?;
    Ok(Response::json(201, &volume::api_volume(context, &created)))
}
