//! Requests about the containers, networks and volumes of one engine.
//!
//! Upstream: moby `api/server/router/{container,network,volume,system}`. A request that streams is
//! answered with what is known now; a server that keeps the connection open follows an
//! [`Attachment`].

use super::{ParsedRequest, Refusal, found, list};
use crate::base::time::SimTime;
use crate::docker::cli::container::ContainerLogs;
use crate::docker::cli::volume::VolumeCreate;
use crate::docker::container_fs::layers;
use crate::docker::daemon::container::lifecycle::{self, Completion};
use crate::docker::daemon::container::{self, attach, create, endpoints, usage};
use crate::docker::daemon::{Attachment, Until, disk, exec, volume};
use crate::docker::http::{RequestTarget, Response, TimedResponse};
use crate::node::agent::container_id;
use crate::state::api::{self, ContainerSettings, HostConfig};
use crate::swarm::Swarm;

impl RequestTarget {
    /// The options of a request for the logs of a container.
    pub fn log_options(&self) -> ContainerLogs {
        let bound = |name| {
            Some(self.value(name))
                .filter(|it| *it != "0")
                .unwrap_or_default()
                .to_owned()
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

/// Answers a read-only request, if it is one of these.
pub(super) fn read(swarm: &Swarm, asked: &ParsedRequest<'_>) -> Result<Option<Response>, Refusal> {
    let (at, target) = (asked.at, &asked.target);
    let find = |name| container::find(swarm, at, name);
    Ok(Some(match *target.path() {
        ["containers", name, "top"] => {
            found(&usage::processes(swarm, at, name, target.value("ps_args"))?)
        }
        ["containers", name, "stats"] => found(&usage::stats_of(swarm, at, &find(name)?).to_json()),
        ["containers", name, "changes"] => list(layers::changes(swarm, find(name)?.task)),
        ["containers", name, "logs"] => {
            let options = target.log_options();
            let lines = Attachment::new(swarm, at, &find(name)?, Until::NotRunning)
                .history(swarm, &options)?;
            super::read::log_stream(
                lines
                    .iter()
                    .map(|line| attach::log_text(line, &options))
                    .collect(),
            )
        }
        ["system", "df"] => found(&disk::usage(swarm, at)),
        _ => return Ok(None),
    }))
}

/// Answers a request that changes something, if it is one of these.
pub(super) fn write(
    swarm: &mut Swarm,
    asked: &ParsedRequest<'_>,
    method: &str,
) -> Result<Option<TimedResponse>, Refusal> {
    let (at, target) = (asked.at, &asked.target);
    let empty = |status| Response::plain(status, "");
    let response = match (method, &*target.path()) {
        ("POST", ["containers", "create"]) => {
            let settings = ContainerSettings::from_body(asked.body)?;
            let warnings = create::warnings(&settings);
            let id = create::create(swarm, at, target.value("name"), settings, swarm.kernel.now)?;
            let id = container_id(swarm.kernel.settings.seed, id);
            Response::json(201, &api::ContainerCreated { id, warnings })
        }
        ("POST", ["containers", name, action]) => return act(swarm, asked, name, action),
        ("DELETE", ["containers", ..]) if target.flag("link") => {
            return Err(Refusal::not_simulated("removing a link is not simulated"));
        }
        ("DELETE", ["containers", name]) => {
            lifecycle::remove(swarm, at, name, target.flag("force"), target.flag("v"))?;
            empty(204)
        }
        ("POST", ["containers", "prune"]) => {
            found(&disk::prune_containers(swarm, at, &asked.filters()?)?)
        }
        ("POST", ["networks", "prune"]) => {
            found(&disk::prune_networks(swarm, at, &asked.filters()?)?)
        }
        ("POST", ["volumes", "prune"]) => {
            found(&disk::prune_volumes(swarm, at, &asked.filters()?, false)?)
        }
        ("POST", ["networks", network, "connect"]) => {
            let sent: api::Connect = asked.decode()?;
            endpoints::connect(swarm, at, network, &sent.container, &sent.endpoint_config)?;
            empty(200)
        }
        ("POST", ["networks", network, "disconnect"]) => {
            endpoints::disconnect(
                swarm,
                at,
                network,
                &asked.decode::<api::Connect>()?.container,
            )?;
            empty(200)
        }
        // `docker system prune` asks for this. Nothing is built here, so the cache is empty.
        ("POST", ["build", "prune"]) => {
            found(&serde_json::json!({"CachesDeleted": null, "SpaceReclaimed": 0}))
        }
        ("POST", ["volumes", "create"]) => create_volume(swarm, asked)?,
        ("DELETE", ["volumes", name]) => {
            volume::remove(swarm, at, name, target.flag("force"))?;
            empty(204)
        }
        _ => return Ok(None),
    };
    Ok(Some(response.into()))
}

/// `POST /containers/{name}/{action}`
fn act(
    swarm: &mut Swarm,
    asked: &ParsedRequest<'_>,
    name: &str,
    action: &str,
) -> Result<Option<TimedResponse>, Refusal> {
    let (at, target, now) = (asked.at, &asked.target, Completion::At(swarm.kernel.now));
    let (signal, timeout_s) = (target.value("signal"), target.value("t").parse().ok());
    let done = match action {
        "start" => lifecycle::start(swarm, at, name)?,
        "stop" => lifecycle::stop(swarm, at, name, signal, timeout_s)?,
        "restart" => lifecycle::restart(swarm, at, name, signal, timeout_s)?,
        "kill" => lifecycle::kill(swarm, at, name, signal)?,
        "pause" | "unpause" => lifecycle::set_paused(swarm, at, name, action == "pause")?,
        "rename" => create::rename(swarm, at, name, target.value("name")).map(|()| now)?,
        "attach" if !asked.body.is_empty() => {
            attach::send_input(swarm, at, name, &asked.decode()?).map(|()| now)?
        }
        "resize" => {
            exec::find_enterable(swarm, at, name)?;
            return Ok(Some(Response::plain(200, "").into()));
        }
        "update" => {
            create::update(swarm, at, name, &HostConfig::from_body(asked.body)?)?;
            return Ok(Some(found(&api::ServiceUpdated::default()).into()));
        }
        "wait" => {
            let of = container::find(swarm, at, name)?;
            let (_, code) = Attachment::new(swarm, at, &of, target.wait_condition()?).poll(swarm);
            let later =
                || Refusal::not_simulated("curl cannot wait for a container here; use docker wait");
            return Ok(Some(
                found(&api::Waited {
                    status_code: code.ok_or_else(later)?,
                })
                .into(),
            ));
        }
        _ => return Ok(None),
    };
    let (status, sent_at) = match done {
        Completion::Already => (304, None),
        Completion::At(at) => (204, Some(at)),
        Completion::Never => (204, Some(SimTime::MAX)),
    };
    Ok(Some(TimedResponse {
        response: Response::plain(status, ""),
        sent_at,
    }))
}

fn create_volume(swarm: &mut Swarm, asked: &ParsedRequest<'_>) -> Result<Response, Refusal> {
    let sent: api::VolumeCreate = asked.decode()?;
    if sent.cluster_volume_spec.is_some() {
        return Err(Refusal::not_simulated(
            "creating a cluster volume over the API is not simulated; use the simulated docker volume create",
        ));
    }
    let wanted = VolumeCreate {
        name: sent.name,
        driver: sent.driver,
        labels: sent.labels,
        options: sent.driver_opts,
        cluster: None,
    };
    let context = &mut swarm.kernel;
    let name = volume::create_one(context, asked.at, &wanted)?;
    Ok(Response::json(
        201,
        &volume::api_volume(context, &volume::any(context, asked.at, &name)?),
    ))
}
