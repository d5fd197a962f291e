//! `docker service create` (docker/cli `cli/command/service/{create,opts}.go`).

use std::sync::Arc;

use super::spec;
use crate::base::collections::StableSort as _;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::values::{FlagValue, generic_resources, with_default_tag};
use crate::state::model::{
    Annotations, EndpointSpec, FileReference, NetworkAttachmentConfig, RuntimeOptions, ServiceMode,
    ServiceSpec, SpecForm, SpecPart, TaskSpec,
};

/// A service to create.
///
/// The spec has the names of networks, secrets and configs as typed; the lookup happens when the
/// command runs.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "independent switches")]
pub struct ServiceCreate {
    /// The spec. Without a name, the engine generates one.
    pub spec: ServiceSpec,
    /// The optional parts of it that the client sends.
    pub form: SpecForm,
    /// Files with further variables. Variables of the spec override them; one without a value takes
    /// the value from the client's environment.
    pub env_files: Vec<String>,
    /// Do not wait until the service has converged.
    pub detach: bool,
    /// Print the id and nothing else.
    pub quiet: bool,
    /// Do not look up the digest and the platforms of the image.
    pub no_resolve_image: bool,
    /// Pass the login for the registry on to the nodes.
    pub with_registry_auth: bool,
}

impl ServiceCreate {
    /// Builds the spec from the flags. Only the first error is reported, so the checks of the
    /// client come before those of the engine.
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        let base = base_spec(matches)?;
        let always_sent =
            SpecForm::of(&|part| !matches!(part, SpecPart::Privileges | SpecPart::RestartWindow));
        let form = spec::form_after(matches, &base, always_sent);
        let spec = with_engine_checked_flags(matches, base)?;

        Ok(Self {
            spec,
            form,
            env_files: matches.texts("env-file"),
            detach: matches.flag("detach"),
            quiet: matches.flag("quiet"),
            no_resolve_image: matches.flag("no-resolve-image"),
            with_registry_auth: matches.flag("with-registry-auth"),
        })
    }
}

/// Returns a spec with the name, the mode, the image and the lists other than mounts. The errors
/// are those of the client.
fn base_spec(matches: &Matches) -> Result<ServiceSpec, CommandOutput> {
    spec::check_health(matches)?;
    let mode = mode(matches)?;
    if mode.is_job() && changes_updates(matches) {
        return Err(CommandOutput::refused(
            "update and rollback configuration is not supported for jobs",
        ));
    }

    let endpoint = EndpointSpec {
        ports: spec::ports(matches, "publish"),
        ..EndpointSpec::default()
    };
    Ok(ServiceSpec {
        annotations: Annotations {
            name: matches.text_or_empty("name"),
            labels: spec::key_values(&matches.texts("label")),
        },
        task: Arc::new(base_task(matches)?),
        mode,
        endpoint: Some(Arc::new(endpoint)),
        ..ServiceSpec::default()
    })
}

/// Adds the mounts and the flags with one value. The errors are those of the engine.
fn with_engine_checked_flags(
    matches: &Matches,
    mut spec: ServiceSpec,
) -> Result<ServiceSpec, CommandOutput> {
    let endpoint_mode = matches.text("endpoint-mode").map(|it| it.to_lowercase());
    spec::set_endpoint_mode(endpoint_mode, &mut spec)?;
    spec::apply_single_values(matches, &mut spec)?;
    Arc::make_mut(&mut spec.task).container.mounts = spec::mounts(matches, "mount")?;
    Ok(spec)
}

fn changes_updates(matches: &Matches) -> bool {
    matches.changed_family("update") || matches.changed_family("rollback")
}

pub(super) const REPLICAS_ERROR: &str =
    "replicas can only be used with replicated or replicated-job mode";
const MAX_PER_NODE_ERROR: &str =
    "replicas-max-per-node can only be used with replicated or replicated-job mode";
pub(super) const CONCURRENT_ERROR: &str =
    "max-concurrent can only be used with replicated-job mode";

/// Reads `--mode` with its counts, and refuses the flags that do not apply to that mode.
pub(super) fn mode(matches: &Matches) -> Result<ServiceMode, CommandOutput> {
    let word = matches
        .text("mode")
        .unwrap_or_else(|| "replicated".to_owned());
    let replicas = matches.uint("replicas");
    let concurrent = matches.uint("max-concurrent");
    let limits_per_node = matches
        .uint("replicas-max-per-node")
        .is_some_and(|limit| limit > 0);

    // Only the first error is reported, and the order of the checks differs between the modes.
    match word.as_str() {
        "global" => {
            refuse_if(replicas.is_some(), REPLICAS_ERROR)?;
            refuse_if(limits_per_node, MAX_PER_NODE_ERROR)?;
            refuse_if(concurrent.is_some(), CONCURRENT_ERROR)?;
            Ok(ServiceMode::Global)
        }
        "global-job" => {
            refuse_if(limits_per_node, MAX_PER_NODE_ERROR)?;
            refuse_if(concurrent.is_some(), CONCURRENT_ERROR)?;
            refuse_if(replicas.is_some(), REPLICAS_ERROR)?;
            Ok(ServiceMode::GlobalJob)
        }
        "replicated" => {
            refuse_if(concurrent.is_some(), CONCURRENT_ERROR)?;
            Ok(ServiceMode::Replicated {
                replicas: replicas.unwrap_or(1),
            })
        }
        // Each count of a job defaults to the other one.
        "replicated-job" => Ok(ServiceMode::ReplicatedJob {
            max_concurrent: concurrent.or(replicas).unwrap_or(1),
            total_completions: replicas.or(concurrent).unwrap_or(1),
        }),
        _ => Err(CommandOutput::refused(format!(
            "{}: {word}, only replicated and global supported",
            matches.client.words("Unknown mode", "unknown mode")
        ))),
    }
}

fn refuse_if(is_invalid: bool, message: &str) -> Result<(), CommandOutput> {
    if is_invalid {
        return Err(CommandOutput::refused(message));
    }
    Ok(())
}

/// Returns a task template with the image, its arguments and the lists other than mounts.
fn base_task(matches: &Matches) -> Result<TaskSpec, CommandOutput> {
    let mut task = TaskSpec::default();
    let container = &mut task.container;
    if let [image, args @ ..] = matches.args.as_slice() {
        container.image = with_default_tag(image);
        container.args = args.to_vec();
    }
    container.labels = spec::key_values(&matches.texts("container-label"));
    container.env = environment(&matches.texts("env"));
    set_runtime_options(matches, &mut container.runtime);

    task.placement.constraints = matches.texts("constraint");
    task.placement.preferences = spec::preferences(matches, "placement-pref");
    task.networks = networks(matches)?;
    task.resources.reservations.generic =
        generic_resources(&matches.texts("generic-resource")).map_err(CommandOutput::refused)?;
    Ok(task)
}

/// The values of `--network`, sorted by name.
fn networks(matches: &Matches) -> Result<Vec<NetworkAttachmentConfig>, CommandOutput> {
    let mut networks: Vec<NetworkAttachmentConfig> = Vec::new();
    for value in matches.all("network") {
        if let FlagValue::Network(network, _) = value {
            if network.target.is_empty() {
                return Err(CommandOutput::refused(
                    "invalid network name or ID: value is empty",
                ));
            }
            networks.push(network.clone());
        }
    }
    networks.order_by(|a, b| a.target.cmp(&b.target));
    Ok(networks)
}

fn set_runtime_options(matches: &Matches, runtime: &mut RuntimeOptions) {
    runtime.groups = matches.texts("group");
    runtime.hosts = matches
        .texts("host")
        .iter()
        .map(|host| spec::host_line(host))
        .collect();
    runtime.dns.nameservers = matches.texts("dns");
    runtime.dns.search = matches.texts("dns-search");
    runtime.dns.options = matches.texts("dns-option");
    runtime.sysctls = spec::key_values(&matches.texts("sysctl"));
    // Without the flag, the client sends `init: false`.
    runtime.init = Some(matches.flag("init"));
    runtime.secrets = references(matches, "secret");
    runtime.configs = references(matches, "config");
    spec::add_ulimits(matches, "ulimit", &mut runtime.ulimits);
}

/// The secrets or configs of a flag.
pub(super) fn references(matches: &Matches, name: &str) -> Vec<FileReference> {
    matches
        .all(name)
        .filter_map(|value| match value {
            FlagValue::Reference(reference) => Some(reference.clone()),
            _ => None,
        })
        .collect()
}

/// Variables in the order of the command line; a later one replaces an earlier one with the same
/// name.
fn environment(variables: &[String]) -> Vec<String> {
    let mut kept: Vec<String> = Vec::new();
    for variable in variables {
        let name = variable
            .split_once('=')
            .map_or(variable.as_str(), |(name, _)| name);
        kept.retain(|earlier| earlier.split_once('=').is_none_or(|(key, _)| key != name));
        kept.push(variable.clone());
    }
    kept
}
