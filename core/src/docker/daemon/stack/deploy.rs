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
    self, ComposeError, ConvertedService, LABEL_IMAGE, Purpose, ServiceConfig, StackConfig,
    StackFile, StackNetwork, scoped,
};
use crate::manager::control::{self, ControlError, DataObject, GrpcCode, Refusal};
use crate::state::context::{Context, GapKind};
use crate::state::engine::bugs::EngineVersion;
use crate::state::message::{CommandLine, Message, service as message};
use crate::state::model::{
    Config, IpamConfig, NetworkSpec, Secret, Service, ServiceSpec, SpecForm,
};
use crate::swarm::Swarm;

const NO_MANAGER: &str = "this node is not a swarm manager. Use \"docker swarm init\" or \"docker \
                          swarm join\" to connect this node to swarm and try again";
const DETACHED: &str = "Since --detach=false was not specified, tasks will be created in the \
    background.\nIn a future release, --detach=false will become the default.";

/// `--resolve-image`: when to query the registry for the digest of an image.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ResolveImage {
    Always,
    Changed,
    Never,
}

impl ResolveImage {
    fn parse(text: &str) -> Result<Self, String> {
        match text {
            "always" => Ok(Self::Always),
            "changed" => Ok(Self::Changed),
            "never" => Ok(Self::Never),
            _ => Err(format!("Invalid option {text} for flag --resolve-image")),
        }
    }
}

/// `docker stack deploy`
pub(super) fn deploy(swarm: &mut Swarm, at: NodeId, command: &StackDeploy) -> Execution {
    let context = &swarm.kernel;
    let config = match compose::load_files(&context.client, &command.files, Purpose::Deploy) {
        Ok(config) => config,
        Err(error) => return refused(context, &error).into(),
    };
    let mut printed = CommandOutput {
        stderr: format!("{}{}", config.notices, config.warnings),
        ..CommandOutput::default()
    };

    if let Err(error) = compose::require_images(&config) {
        return join([printed, refused(context, &error)]).into();
    }
    let resolve = match ResolveImage::parse(&command.resolve_image) {
        Ok(resolve) => resolve,
        Err(message) => return join([printed, CommandOutput::refused(message)]).into(),
    };
    // Without `--detach`, the client detaches and says so.
    let detaches = command.detach.unwrap_or(true);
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
    match deployment.deploy(&config, command) {
        Ok(services) if !detaches => {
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
    resolve: ResolveImage,
    with_registry_auth: bool,
    printed: CommandOutput,
}

impl StackDeployer<'_> {
    fn print_line(&mut self, line: &str) {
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
        if let Ok(response) = send(&mut self.swarm.kernel) {
            return Ok(response);
        }

        self.swarm.settle();
        let context = &mut self.swarm.kernel;
        let response = send(context)?;
        // The request has succeeded only because of the order in which services were deployed.
        for other in &self.changed_endpoints {
            let detail = format!("after {other}");
            context
                .gaps
                .note(context.now, GapKind::DeployOrder, service, &detail);
        }
        Ok(response)
    }

    /// Deploys everything in docker's order. Returns the services that were created or updated.
    fn deploy(
        &mut self,
        config: &StackConfig,
        command: &StackDeploy,
    ) -> Result<Vec<ServiceId>, CommandOutput> {
        if command.prune {
            self.prune(config)?;
        }

        let networks = compose::networks(self.stack, config);
        for name in &networks.external {
            self.check_external_network(name)?;
        }
        for network in &networks.own {
            self.create_network(network)?;
        }
        self.deploy_data::<Secret>(&compose::secrets(self.stack, config))?;
        self.deploy_data::<Config>(&compose::configs(self.stack, config))?;

        let mut services = Vec::new();
        for service in &config.services {
            services.push(self.convert_service(service, config)?);
            self.record_dependencies(service);
            self.record_signs(service);
        }

        // The client keeps the services in Go maps, so it deploys them in a random order.
        let is_merged = command.files.len() > 1;
        order::arrange(&mut self.swarm.kernel, config, is_merged, &mut services);
        services
            .into_iter()
            .map(|service| self.deploy_service(service, config))
            .collect()
    }

    /// Turns a service of the file into a spec, with the ids of its secrets and configs.
    fn convert_service(
        &self,
        service: &ServiceConfig,
        config: &StackConfig,
    ) -> Result<ConvertedService, CommandOutput> {
        let mut converted = compose::convert_service(self.stack, service, config)
            .map_err(|error| refused(&self.swarm.kernel, &error))?;
        look_up_references(&self.swarm.kernel, &mut converted.spec).map_err(|refusal| {
            let message = format!("service {}: {}", service.name, refusal.message);
            let error = ComposeError::at(service.span, message).in_file(&service.file);
            refused(&self.swarm.kernel, &error)
        })?;

        if sorts_ports_fully(&self.swarm.kernel)
            && let Some(endpoint) = &mut converted.spec.endpoint
        {
            compose::sort_ports_fully(&mut Arc::make_mut(endpoint).ports);
        }
        Ok(converted)
    }

    /// Keeps the `depends_on` of a service, which is no part of its spec.
    fn record_dependencies(&mut self, service: &ServiceConfig) {
        let name = scoped(self.stack, &service.name);
        let needed: Vec<String> = service
            .depends_on()
            .into_iter()
            .map(|dependency| scoped(self.stack, dependency))
            .collect();

        let dependencies = &mut self.swarm.kernel.dependencies;
        let recorded: &[String] = dependencies.get(&name).map_or(&[], Vec::as_slice);
        if recorded != needed {
            Arc::make_mut(dependencies).insert(name, needed);
        }
    }

    /// Keeps what the files show of a service's program, for the advice about it.
    fn record_signs(&mut self, service: &ServiceConfig) {
        let name = scoped(self.stack, &service.name);
        let signs = service.signs();

        let recorded = &mut self.swarm.kernel.stack_file_signs;
        if recorded.get(&name).copied().unwrap_or_default() != signs {
            Arc::make_mut(recorded).insert(name, signs);
        }
    }

    /// `--prune`: removes the services of the stack that its files no longer list.
    fn prune(&mut self, config: &StackConfig) -> Result<(), CommandOutput> {
        let names: BTreeSet<String> = config
            .services
            .iter()
            .map(|service| scoped(self.stack, &service.name))
            .collect_tree();
        let unlisted: Vec<_> = services_of(&self.swarm.kernel, self.stack)
            .into_iter()
            .filter(|service| !names.contains(service.name()))
            .collect();

        for service in unlisted {
            self.print_line(&format!("Removing service {}", service.name()));
            control::remove_service(&mut self.swarm.kernel, service.id)?;
        }
        Ok(())
    }

    /// Checks that an external network exists. Predefined networks are not looked up.
    fn check_external_network(&self, name: &str) -> Result<(), CommandOutput> {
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
    fn create_network(&mut self, network: &StackNetwork) -> Result<(), CommandOutput> {
        let name = &network.annotations.name;
        let networks = network::of_swarm(&self.swarm.kernel, self.at);
        let exists = networks.iter().any(|other| {
            other.name() == name && super::belongs(&other.spec.annotations.labels, self.stack)
        });
        if exists {
            return Ok(());
        }

        if !matches!(network.ipam_driver.as_str(), "" | "default") {
            return Err(CommandOutput::not_simulated(format!(
                "network {name}: only the IPAM driver \"default\" is simulated"
            )));
        }

        self.print_line(&format!("Creating network {name}"));
        network::create_one(&mut self.swarm.kernel, self.at, &network_spec(network), "").map_err(
            |refusal| {
                CommandOutput::from(refusal).after(&format!("failed to create network {name}: "))
            },
        )?;
        Ok(())
    }

    /// Creates secrets or configs. Existing ones are updated, which the manager refuses if the data
    /// differs.
    fn deploy_data<T: DataObject>(&mut self, files: &[StackFile]) -> Result<(), CommandOutput> {
        // All files are read before the first request.
        let objects: Vec<T> = files
            .iter()
            .map(|file| self.read_data(file))
            .collect::<Result<_, _>>()?;
        for object in objects {
            self.create_or_update_data(object)?;
        }
        Ok(())
    }

    fn read_data<T: DataObject>(&self, file: &StackFile) -> Result<T, CommandOutput> {
        if !file.driver.is_empty() {
            let word = T::WORD;
            let name = &file.annotations.name;
            return Err(CommandOutput::not_simulated(format!(
                "{word} {name}: a {word} that a driver provides is not simulated yet"
            )));
        }

        let client = &self.swarm.kernel.client;
        let content = client
            .read(&file.file)
            .map_err(|why| CommandOutput::refused(why).into_mistake())?;
        let data = Arc::from(crate::shell::file_bytes(content));
        Ok(T::new(
            file.annotations.clone(),
            data,
            file.template_driver.clone(),
        ))
    }

    fn create_or_update_data<T: DataObject>(&mut self, object: T) -> Result<(), CommandOutput> {
        let word = T::WORD;
        let name = object.annotations().name.clone();
        let failed = |verb: &str, error: &ControlError| {
            CommandOutput::refused(format!(
                "failed to {verb} {word} {name}: Error response from daemon: {error}"
            ))
        };

        let existing = T::all(&self.swarm.kernel.store)
            .find(|other| other.annotations().name == name)
            .map(|other| (other.id(), other.meta().version));
        let Some((id, version)) = existing else {
            self.print_line(&format!("Creating {word} {name}"));
            control::create_data(&mut self.swarm.kernel, object)
                .map_err(|error| failed("create", &error))?;
            return Ok(());
        };

        let context = &mut self.swarm.kernel;
        let updated =
            control::update_data::<T>(context, id, version, object.annotations(), object.data());
        updated.map_err(|error| {
            let has_other_data = error.code == GrpcCode::InvalidArgument;
            let hint = has_other_data.then(|| message::data_never_changes(word).to_string());
            failed("update", &error).with_hint(hint)
        })
    }

    /// Creates a service, or updates it if the stack already has it.
    fn deploy_service(
        &mut self,
        service: ConvertedService,
        config: &StackConfig,
    ) -> Result<ServiceId, CommandOutput> {
        let mut spec = service.spec;
        let name = spec.annotations.name.clone();
        let existing = self.existing_service(&name);
        let existing = existing.as_deref();
        let verb = if let Some(existing) = existing {
            let id = self.swarm.kernel.ids.text(existing.id);
            self.print_line(&format!("Updating service {name} (id: {id})"));
            "update"
        } else {
            self.print_line(&format!("Creating service {name}"));
            "create"
        };

        let failed = |why: Classified| {
            let prefix = format!("failed to {verb} service {name}: {FROM_DAEMON}");
            CommandOutput::from(why.after(prefix))
        };
        // The conversion has found a value that the client sends, and only the engine refuses.
        if let Some(why) = service.refusal {
            return Err(failed(why));
        }
        let warning = self
            .complete_spec(&mut spec, existing)
            .map_err(|refusal| failed(refusal.classified()))?;

        let response = self.send_spec(&spec, service.form, existing);
        let id = response.map_err(|refusal| {
            let hint = self.hint_for(&refusal.error, &spec, existing, config);
            failed(Refusal::from(refusal).classified()).with_hint(hint.map(|it| it.to_string()))
        })?;

        if let Some(existing) = existing {
            if existing.spec.endpoint != spec.endpoint {
                self.changed_endpoints.push(name);
            }
            // The client drops the warnings about new services.
            self.printed.stderr += &warning;
        }
        Ok(id)
    }

    fn existing_service(&self, name: &str) -> Option<Arc<Service>> {
        let service = self.swarm.kernel.store.service_by_name(name)?;
        super::belongs(&service.spec.annotations.labels, self.stack).then(|| Arc::clone(service))
    }

    /// Resolves the networks and the image of a spec, and keeps what the file does not say about an
    /// existing service. Returns the client's warning about the image, which may be empty.
    fn complete_spec(
        &self,
        spec: &mut ServiceSpec,
        existing: Option<&Service>,
    ) -> Result<String, Refusal> {
        let context = &self.swarm.kernel;
        let task = Arc::make_mut(&mut spec.task);
        network::resolve(context, &mut task.networks)?;

        let mut resolves_image = self.resolve != ResolveImage::Never;
        if let Some(existing) = existing {
            if self.keeps_digest(spec, &existing.spec) {
                resolves_image = false;
                let pinned = existing.spec.task.container.reference();
                Arc::make_mut(&mut spec.task)
                    .container
                    .set_reference(&pinned);
            }
            keep_unstated_fields(context, spec, existing);
        }

        let lookup = Lookup::of_client(context, spec, resolves_image, self.with_registry_auth);
        Ok(pin(context, spec, lookup))
    }

    /// Whether a service stays pinned to its digest. A label has the image as the file names it.
    fn keeps_digest(&self, new: &ServiceSpec, old: &ServiceSpec) -> bool {
        let is_same_image =
            old.annotations.labels.get(LABEL_IMAGE) == new.annotations.labels.get(LABEL_IMAGE);
        is_same_image && self.resolve != ResolveImage::Always
    }

    /// Asks the manager to create a service, or to update the existing one.
    fn send_spec(
        &mut self,
        spec: &ServiceSpec,
        form: SpecForm,
        existing: Option<&Service>,
    ) -> Result<ServiceId, Classified<ControlError>> {
        self.request(&spec.annotations.name, |context| {
            let mut spec = spec.clone();
            let Some(existing) = existing else {
                return control::create_service_as(context, spec, form);
            };
            context.override_spec(&mut spec);
            control::update_service_as(context, existing.id, existing.meta.version, spec, form)?;
            Ok(existing.id)
        })
    }

    /// Returns how to get past a service that stands in the way of `spec`. `existing` is the
    /// service that it updates.
    fn hint_for(
        &self,
        error: &ControlError,
        spec: &ServiceSpec,
        existing: Option<&Service>,
        config: &StackConfig,
    ) -> Option<Message> {
        let context = &self.swarm.kernel;
        let conflict = control::port_conflict(&context.store, &context.ids, spec, existing);
        if let Some((holder, conflict_error)) = conflict
            && conflict_error == *error
        {
            return Some(self.hint_for_port_holder(&holder.spec, config));
        }

        let remove = CommandLine::with("docker service rm", &spec.annotations.name);
        match (error.code, existing) {
            (GrpcCode::AlreadyExists, None) => Some(message::free_name(remove)),
            (GrpcCode::Unimplemented, Some(old))
                if discriminant(&old.spec.mode) != discriminant(&spec.mode) =>
            {
                Some(message::recreate_for_mode(remove))
            }
            _ => None,
        }
    }

    /// Returns how to free a port. `--prune` does that if the stack no longer lists its holder.
    fn hint_for_port_holder(&self, holder: &ServiceSpec, config: &StackConfig) -> Message {
        let name = holder.annotations.name.as_str();
        let is_in_stack = super::belongs(&holder.annotations.labels, self.stack);
        let is_listed = config
            .services
            .iter()
            .any(|service| scoped(self.stack, &service.name) == name);
        if is_in_stack && !is_listed {
            message::prune_port_holder(name)
        } else {
            message::free_port(name)
        }
    }
}

/// Keeps a deployment from changing what a stack file does not decide about an existing service.
fn keep_unstated_fields(context: &Context, spec: &mut ServiceSpec, existing: &Service) {
    let old_task = &existing.spec.task;
    let task = Arc::make_mut(&mut spec.task);
    task.container.pull.has_login = old_task.container.pull.has_login;
    task.force_update = old_task.force_update;

    // An import cannot tell whether these fields were set. Most likely the file is as it was, so a
    // default that it spells out is no change.
    let unsure_fields = context.observed.unsure.get(&existing.id);
    for field in unsure_fields.into_iter().flatten() {
        field.unset(spec);
    }
}

fn network_spec(network: &StackNetwork) -> NetworkSpec {
    let subnets = network.subnets.iter().map(|subnet| IpamConfig {
        subnet: subnet.clone(),
        ..IpamConfig::default()
    });
    NetworkSpec {
        annotations: network.annotations.clone(),
        driver_name: network.driver.clone(),
        driver_options: network.driver_opts.clone(),
        ipam: subnets.collect(),
        internal: network.internal,
        attachable: network.attachable,
        ingress: false,
    }
}

/// Whether the client is 29.3 or newer. A client is taken to have its engine's version.
fn sorts_ports_fully(context: &Context) -> bool {
    EngineVersion::of(&context.hosts.current) >= Some(EngineVersion([29, 3, 0]))
}
