//! `docker stack deploy`.
//!
//! Upstream: docker/cli `cli/command/stack/swarm/{deploy,deploy_composefile}.go`. If a step fails,
//! the earlier ones remain. Where the client iterates over a Go map, this is sorted by name, except
//! for the `order` of the services.

use std::mem::discriminant;
use std::sync::Arc;

use super::super::data_object::look_up_references;
use super::super::image::{Lookup, pin};
use super::super::wait::Wait;
use super::super::{Execution, find, join, network, refuse_without_manager};
use super::{order, refused, services_of};
use crate::base::classified::Classified;
use crate::base::collections::{BTreeSet, CollectTree as _};
use crate::base::ids::{NodeId, ServiceId};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::FROM_DAEMON;
use crate::docker::cli::stack::StackDeploy;
use crate::docker::compose::{
    self, ComposeError, ConvertedService, LABEL_IMAGE, Purpose, StackConfig, StackFile,
    StackNetwork, scoped,
};
use crate::manager::control::Refusal;
use crate::manager::control::{self, ControlError, DataObject, GrpcCode};
use crate::state::context::{Context, GapKind};
use crate::state::engine::bugs::EngineVersion;
use crate::state::message::{CommandLine, Message, service as message};
use crate::state::model::{Config, IpamConfig, NetworkSpec, Secret, Service, ServiceSpec};
use crate::swarm::Swarm;

const NO_MANAGER: &str = "this node is not a swarm manager. Use \"docker swarm init\" or \"docker \
                          swarm join\" to connect this node to swarm and try again";
const DETACHED: &str = "Since --detach=false was not specified, tasks will be created in the \
                        background.\nIn a future release, --detach=false will become the default.";

/// `docker stack deploy`
pub(super) fn deploy(swarm: &mut Swarm, at: NodeId, command: &StackDeploy) -> Execution {
    let context = &swarm.kernel;
    let config = match compose::load_files(&context.client, &command.files, Purpose::Deploy) {
        Ok(config) => config,
        Err(error) => return refused(&error).into(),
    };
    let mut printed = CommandOutput {
        stderr: format!("{}{}", config.notices, config.warnings),
        ..CommandOutput::default()
    };
    if let Err(error) = compose::require_images(&config) {
        return join([printed, refused(&error)]).into();
    }
    let resolve = command.resolve_image.as_str();
    if !matches!(resolve, "always" | "changed" | "never") {
        let message = format!("Invalid option {resolve} for flag --resolve-image");
        return join([printed, CommandOutput::refused(message)]).into();
    }
    if command.detach.is_none() {
        printed.stderr += DETACHED;
        printed.stderr.push('\n');
    }
    if refuse_without_manager(context, at).is_some() {
        return join([printed, CommandOutput::refused(NO_MANAGER)]).into();
    }
    let mut deployment = StackDeployer {
        swarm,
        at,
        changed_endpoints: Vec::new(),
        stack: &command.stack,
        resolve,
        with_registry_auth: command.with_registry_auth,
        printed,
    };
    match deployment.all(&config, command) {
        Ok(services) if command.detach == Some(false) => {
            let ids = &deployment.swarm.kernel.ids;
            let waits = services
                .into_iter()
                .map(|id| Wait::new(id, ids.text(id), command.quiet).naming_its_service())
                .collect();
            Execution::Waits(deployment.printed, waits)
        }
        Ok(_) => deployment.printed.into(),
        Err(refusal) => join([deployment.printed, refusal]).into(),
    }
}

/// A running deployment.
struct StackDeployer<'k> {
    swarm: &'k mut Swarm,
    /// The services whose ports this deployment has changed so far.
    changed_endpoints: Vec<String>,
    at: NodeId,
    stack: &'k str,
    /// `--resolve-image`: when to query the registry for image digests.
    resolve: &'k str,
    with_registry_auth: bool,
    printed: CommandOutput,
}

impl StackDeployer<'_> {
    fn say(&mut self, line: &str) {
        self.printed.stdout += line;
        self.printed.stdout.push('\n');
    }

    /// Sends a request to the manager. A real manager has handled the earlier requests by then, so
    /// its allocator has freed the ports that they gave up. Only a refusal can depend on that, so
    /// the manager catches up only then, and other deployments keep their IDs and addresses.
    fn request<T, E>(
        &mut self,
        service: &str,
        send: impl Fn(&mut Context) -> Result<T, E>,
    ) -> Result<T, E> {
        send(&mut self.swarm.kernel).or_else(|_| {
            self.swarm.settle();
            let context = &mut self.swarm.kernel;
            let done = send(context)?;
            for other in &self.changed_endpoints {
                let detail = format!("after {other}");
                (context.gaps).note(context.now, GapKind::DeployOrder, service, &detail);
            }
            Ok(done)
        })
    }

    /// Deploys everything in docker's order. Returns the services that were created or updated.
    fn all(
        &mut self,
        config: &StackConfig,
        command: &StackDeploy,
    ) -> Result<Vec<ServiceId>, CommandOutput> {
        if command.prune {
            self.prune(config)?;
        }
        let networks = compose::networks(self.stack, config);
        for name in &networks.external {
            self.external_network(name)?;
        }
        for network in &networks.own {
            self.network(network)?;
        }
        let secrets = compose::secrets(self.stack, config);
        self.data::<Secret>(&secrets)?;
        let configs = compose::configs(self.stack, config);
        self.data::<Config>(&configs)?;
        let mut services = Vec::new();
        for service in &config.services {
            let mut converted = compose::convert_service(self.stack, service, config)
                .map_err(|error| refused(&error))?;
            look_up_references(&self.swarm.kernel, &mut converted.spec).map_err(|refusal| {
                let message = format!("service {}: {}", service.name, refusal.message);
                refused(&ComposeError::at(service.span, message).in_file(&service.file))
            })?;
            if sorts_ports_fully(&self.swarm.kernel)
                && let Some(endpoint) = &mut converted.spec.endpoint
            {
                compose::sort_ports_fully(&mut Arc::make_mut(endpoint).ports);
            }
            services.push(converted);
            let needed = service
                .depends_on()
                .into_iter()
                .map(|it| scoped(self.stack, it));
            let (name, needed) = (
                scoped(self.stack, &service.name),
                needed.collect::<Vec<_>>(),
            );
            let known = &mut self.swarm.kernel.dependencies;
            if known.get(&name).map_or(&[][..], Vec::as_slice) != needed {
                Arc::make_mut(known).insert(name, needed);
            }
        }
        order::arrange(
            &mut self.swarm.kernel,
            (config, command.files.len()),
            &mut services,
        );
        services
            .into_iter()
            .map(|service| self.service(service, config))
            .collect()
    }

    fn prune(&mut self, config: &StackConfig) -> Result<(), CommandOutput> {
        let names = config.services.iter();
        let names: BTreeSet<String> = names
            .map(|service| scoped(self.stack, &service.name))
            .collect_tree();
        let gone: Vec<_> = services_of(&self.swarm.kernel, self.stack)
            .into_iter()
            .filter(|service| !names.contains(service.name()))
            .collect();
        for service in gone {
            self.say(&format!("Removing service {}", service.name()));
            control::remove_service(&mut self.swarm.kernel, service.id)?;
        }
        Ok(())
    }

    /// Checks that an external network exists. Predefined networks are not looked up.
    fn external_network(&self, name: &str) -> Result<(), CommandOutput> {
        if ["bridge", "default", "host", "nat", "none"].contains(&name) {
            return Ok(());
        }
        if find::network(&self.swarm.kernel, name).is_ok() {
            return Ok(());
        }
        Err(CommandOutput::refused(
            if network::local::name_of(&self.swarm.kernel, name).is_some() {
                format!(
                    "network {name:?} is declared as external, but it is not in the right scope: \
                 \"local\" instead of \"swarm\""
                )
            } else {
                format!(
                    "network {name:?} is declared as external, but could not be found. You need to \
                 create a swarm-scoped network before the stack is deployed"
                )
            },
        ))
    }

    /// Creates a network, unless the stack already has it.
    fn network(&mut self, network: &StackNetwork) -> Result<(), CommandOutput> {
        let name = &network.annotations.name;
        let mut all = network::of_swarm(&self.swarm.kernel, self.at).into_iter();
        if all.any(|other| {
            other.name() == name && super::belongs(&other.spec.annotations.labels, self.stack)
        }) {
            return Ok(());
        }
        drop(all);
        if !matches!(network.ipam_driver.as_str(), "" | "default") {
            return Err(CommandOutput::not_simulated(format!(
                "network {name}: only the IPAM driver \"default\" is simulated"
            )));
        }
        self.say(&format!("Creating network {name}"));
        let subnets = network.subnets.iter().map(|subnet| IpamConfig {
            subnet: subnet.clone(),
            ..IpamConfig::default()
        });
        let spec = NetworkSpec {
            annotations: network.annotations.clone(),
            driver_name: network.driver.clone(),
            driver_options: network.driver_opts.clone(),
            ipam: subnets.collect(),
            internal: network.internal,
            attachable: network.attachable,
            ingress: false,
        };
        let created = network::create_one(&mut self.swarm.kernel, self.at, &spec, "");
        created.map(|_| ()).map_err(|refusal| {
            CommandOutput::from(refusal).after(&format!("failed to create network {name}: "))
        })
    }

    /// Creates secrets or configs. Existing ones are updated, which the manager refuses if the data
    /// differs.
    fn data<T: DataObject>(&mut self, files: &[StackFile]) -> Result<(), CommandOutput> {
        let word = T::WORD;
        let mut objects = Vec::new();
        for file in files {
            let name = &file.annotations.name;
            if !file.driver.is_empty() {
                return Err(CommandOutput::not_simulated(format!(
                    "{word} {name}: a {word} that a driver provides is not simulated yet"
                )));
            }
            let content = self
                .swarm
                .kernel
                .client
                .read(&file.file)
                .map_err(CommandOutput::refused)?;
            let data = Arc::from(crate::shell::file_bytes(content));
            objects.push(T::new(
                file.annotations.clone(),
                data,
                file.template_driver.clone(),
            ));
        }
        for object in objects {
            let name = object.annotations().name.clone();
            let present = T::all(&self.swarm.kernel.store);
            let present = present
                .filter(|other| other.annotations().name == name)
                .map(|other| (other.id(), other.meta().version))
                .next();
            let (what, done) = match present {
                Some((id, seen)) => {
                    let (annotations, data) = (object.annotations(), object.data());
                    let done = control::update_data::<T>(
                        &mut self.swarm.kernel,
                        id,
                        seen,
                        annotations,
                        data,
                    );
                    ("update", done)
                }
                None => {
                    self.say(&format!("Creating {word} {name}"));
                    let done = control::create_data(&mut self.swarm.kernel, object).map(|_| ());
                    ("create", done)
                }
            };
            done.map_err(|error| {
                let is_changed = what == "update" && error.code == GrpcCode::InvalidArgument;
                let hint = is_changed.then(|| message::data_never_changes(word).to_string());
                let refusal = CommandOutput::refused(format!(
                    "failed to {what} {word} {name}: Error response from daemon: {error}"
                ));
                refusal.with_hint(hint)
            })?;
        }
        Ok(())
    }

    fn service(
        &mut self,
        service: ConvertedService,
        config: &StackConfig,
    ) -> Result<ServiceId, CommandOutput> {
        let ConvertedService {
            mut spec,
            form,
            refusal,
            ..
        } = service;
        let name = spec.annotations.name.clone();
        let known = self.swarm.kernel.store.service_by_name(&name);
        let known = known
            .filter(|other| super::belongs(&other.spec.annotations.labels, self.stack))
            .cloned();
        let what = match &known {
            Some(service) => {
                let id = self.swarm.kernel.ids.text(service.id);
                self.say(&format!("Updating service {name} (id: {id})"));
                "update"
            }
            None => {
                self.say(&format!("Creating service {name}"));
                "create"
            }
        };
        let failed = |why: Classified| {
            CommandOutput::from(
                why.after(format!("failed to {what} service {name}: {FROM_DAEMON}")),
            )
        };
        if let Some(why) = refusal {
            return Err(failed(why));
        }
        let task = Arc::make_mut(&mut spec.task);
        network::resolve(&self.swarm.kernel, &mut task.networks)
            .map_err(|refusal| failed(refusal.classified()))?;
        let mut resolves = self.resolve != "never";
        if let Some(service) = &known {
            let (old, new) = (&service.spec.task.container, &mut task.container);
            let is_same = service.spec.annotations.labels.get(LABEL_IMAGE)
                == spec.annotations.labels.get(LABEL_IMAGE);
            if is_same && self.resolve != "always" {
                resolves = false;
                new.set_reference(&old.reference());
            }
            new.pull.has_login = old.pull.has_login;
            task.force_update = service.spec.task.force_update;
            // Most likely the file is as it was, so a default that it spells out is no change.
            for field in self
                .swarm
                .kernel
                .observed
                .unsure
                .get(&service.id)
                .into_iter()
                .flatten()
            {
                field.unset(&mut spec);
            }
        }
        let lookup =
            Lookup::of_client(&self.swarm.kernel, &spec, resolves, self.with_registry_auth);
        let notice = pin(&self.swarm.kernel, &mut spec, lookup);
        let name = &spec.annotations.name;
        let done = self.request(name, |context| {
            let mut spec = spec.clone();
            let Some(service) = &known else {
                return control::create_service_as(context, spec, form);
            };
            let (id, seen) = (service.id, service.meta.version);
            context.override_spec(&mut spec);
            control::update_service_as(context, id, seen, spec, form).map(|()| id)
        });
        let done = done.map_err(|refusal| {
            let hint = self.way_out(&refusal.error, &spec, known.as_deref(), config);
            failed(Refusal::from(refusal).classified()).with_hint(hint.map(|it| it.to_string()))
        })?;
        if known
            .as_ref()
            .is_some_and(|it| it.spec.endpoint != spec.endpoint)
        {
            self.changed_endpoints.push(name.clone());
        }
        // The client drops the warnings about new services.
        if known.is_some() {
            self.printed.stderr += &notice;
        }
        Ok(done)
    }

    /// Returns how to get past a service that stands in the way of `spec`. `known` is the service
    /// that it updates.
    fn way_out(
        &self,
        error: &ControlError,
        spec: &ServiceSpec,
        known: Option<&Service>,
        config: &StackConfig,
    ) -> Option<Message> {
        let context = &self.swarm.kernel;
        let conflict = control::port_conflict(&context.store, &context.ids, spec, known);
        if let Some((holder, _)) = conflict.filter(|(_, own)| own == error) {
            let mut listed = config.services.iter();
            let is_unlisted = super::belongs(&holder.spec.annotations.labels, self.stack)
                && listed.all(|it| scoped(self.stack, &it.name) != holder.name());
            return Some(if is_unlisted {
                message::prune_port_holder(holder.name())
            } else {
                message::free_port(holder.name())
            });
        }
        let remove = CommandLine::with("docker service rm", &spec.annotations.name);
        match (error.code, known) {
            (GrpcCode::AlreadyExists, None) => Some(message::free_name(remove)),
            (GrpcCode::Unimplemented, Some(old))
                if discriminant(&old.spec.mode) != discriminant(&spec.mode) =>
            {
                Some(message::recreate_for_mode(remove))
            }
            _ => None,
        }
    }
}

/// Whether the client is 29.3 or newer. A client is taken to have its engine's version.
fn sorts_ports_fully(context: &Context) -> bool {
    EngineVersion::of(&context.hosts.current) >= Some(EngineVersion([29, 3, 0]))
}
