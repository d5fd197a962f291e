//! `docker run` and `docker create` (docker/cli `cli/command/container/{opts,run,create}.go`).

use crate::base::collections::CollectTree as _;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::service::{apply_health_flags, key_values};
use crate::docker::cli::values::{FlagValue, port_spec};
use crate::docker::cli::{CommandOutput, EXIT_CLIENT_ERROR};
use crate::state::api::{
    self, ContainerConfig, ContainerRestart, ContainerSettings, EndpointIpam, EndpointSettings,
    HostConfig, INERT_SETTINGS, LogConfig, Nothing, PortBinding, port_key,
};
use crate::state::model::{Labels, NetworkAttachmentConfig, PortConfig};

/// Flags that are refused. `docs/reference/ignored.md` lists those that are accepted without
/// effect.
const NOT_SIMULATED: &[&str] = &["label-file", "use-api-socket"];

const EXIT_PROGRAM_NOT_FOUND: u8 = 127;

/// When the image is pulled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pull {
    Always,
    Missing,
    Never,
}

impl Pull {
    fn parse(word: &str) -> Result<Self, CommandOutput> {
        match word {
            "" | "missing" => Ok(Self::Missing),
            "always" => Ok(Self::Always),
            "never" => Ok(Self::Never),
            _ => Err(CommandOutput::refused(format!(
                "invalid pull option: '{word}': must be one of \"always\", \"missing\" or \"never\""
            ))),
        }
    }
}

/// A container to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerCreate {
    /// The container's name; empty for a generated one.
    pub name: String,
    /// The container's settings, without what the client reads from its files and environment.
    pub settings: ContainerSettings,
    /// Files with further variables.
    pub env_files: Vec<String>,
    /// The file to write its id to.
    pub cid_file: Option<String>,
    /// When the image is pulled.
    pub pull: Pull,
    /// Print nothing about the pull.
    pub quiet: bool,
    /// Whether Ctrl-C is passed on to the process.
    pub sig_proxy: bool,
}

impl ContainerCreate {
    pub(super) fn read(command: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        refuse_unsupported(command, matches)?;
        if matches.flag("detach") && matches.changed("attach") {
            return Err(CommandOutput::refused(
                "conflicting options: cannot specify both --attach and --detach",
            ));
        }
        Self::parse(matches).map_err(|error| with_help(command, error))
    }

    fn parse(matches: &Matches) -> Result<Self, CommandOutput> {
        let pull = Pull::parse(&matches.text_or_empty("pull"))?;
        let config = config(matches)?;
        let host = host_config(matches).map_err(CommandOutput::refused)?;
        let settings = with_networking(matches, config, host).map_err(CommandOutput::refused)?;

        Ok(Self {
            name: matches.text_or_empty("name"),
            settings,
            env_files: matches.texts("env-file"),
            cid_file: matches.text("cidfile"),
            pull,
            quiet: matches.flag("quiet"),
            sig_proxy: matches.bool("sig-proxy").unwrap_or(true),
        })
    }
}

pub(super) fn refuse_unsupported(command: &str, matches: &Matches) -> Result<(), CommandOutput> {
    match matches.names().find(|name| NOT_SIMULATED.contains(name)) {
        Some(flag) => Err(CommandOutput::not_simulated(format!(
            "docker {command} --{flag} is not simulated"
        ))),
        None => Ok(()),
    }
}

/// An error in the form that `docker run` gives it.
pub(crate) fn with_help(command: &str, error: CommandOutput) -> CommandOutput {
    let code = if is_missing_program(&error.stderr) {
        EXIT_PROGRAM_NOT_FOUND
    } else {
        EXIT_CLIENT_ERROR
    };
    let mut error = error.after("docker: ").with_exit_code(code);
    let help = format!("\nRun 'docker {command} --help' for more information\n");
    error.stderr.push_str(&help);
    error
}

/// Whether an error of the runtime says that the program does not exist. Docker, too, goes by the
/// text.
pub(crate) fn is_missing_program(error: &str) -> bool {
    error.contains("error during container init: exec: ")
}

/// Returns the `Config` of the Engine API: the settings that do not depend on the host.
fn config(matches: &Matches) -> Result<ContainerConfig, CommandOutput> {
    let healthcheck = healthcheck(matches)?;

    // Without `--attach`, both output streams are attached.
    let streams = matches.texts("attach");
    let is_attached = !matches.flag("detach");
    let has_stream = |stream: &str| streams.iter().any(|it| it.eq_ignore_ascii_case(stream));
    let open_stdin = matches.flag("interactive");
    let attach_stdin = is_attached && (open_stdin || has_stream("stdin"));

    // The API writes a set as an object with empty values.
    let paths = anonymous_volumes(matches);
    let volumes = (!paths.is_empty()).then(|| {
        paths
            .into_iter()
            .map(|path| (path, Nothing {}))
            .collect_tree()
    });

    // The arguments are `IMAGE [COMMAND] [ARG...]`, and their number has been checked.
    Ok(ContainerConfig {
        hostname: matches.text_or_empty("hostname"),
        domainname: matches.text_or_empty("domainname"),
        user: matches.text_or_empty("user"),
        attach_stdin,
        attach_stdout: is_attached && (streams.is_empty() || has_stream("stdout")),
        attach_stderr: is_attached && (streams.is_empty() || has_stream("stderr")),
        tty: matches.flag("tty"),
        open_stdin,
        stdin_once: open_stdin && attach_stdin,
        env: matches.texts("env"),
        cmd: matches.args[1..].to_vec(),
        healthcheck,
        image: matches.args[0].clone(),
        volumes,
        working_dir: matches.text_or_empty("workdir"),
        entrypoint: matches.text("entrypoint").into_iter().collect(),
        mac_address: matches.text_or_empty("mac-address"),
        labels: key_values(&matches.texts("label")),
        stop_signal: matches.text_or_empty("stop-signal"),
        stop_timeout: matches.int("stop-timeout"),
        ..ContainerConfig::default()
    })
}

fn healthcheck(matches: &Matches) -> Result<Option<api::Healthcheck>, CommandOutput> {
    let mut check = None;
    apply_health_flags(matches, &mut check)?;
    if matches.int("health-retries").is_some_and(i64::is_negative) {
        return Err(CommandOutput::refused(
            "--health-retries cannot be negative",
        ));
    }
    Ok(check.as_ref().map(api::Healthcheck::from))
}

/// The values of `--volume` without a source.
fn anonymous_volumes(matches: &Matches) -> Vec<String> {
    let mut volumes = matches.texts("volume");
    volumes.retain(|volume| !volume.contains(':'));
    volumes
}

/// Returns the `HostConfig` of the Engine API, without ports and network mode, for the flags of
/// `docker run` or `docker update`.
pub(super) fn host_config(matches: &Matches) -> Result<HostConfig, String> {
    let restart_policy = restart_policy(&matches.text_or_empty("restart"))?;
    let restarts = !matches!(restart_policy.name.as_str(), "" | "no");
    let auto_remove = matches.flag("rm");
    if auto_remove && restarts {
        return Err("conflicting options: cannot specify both --restart and --rm".to_owned());
    }

    Ok(HostConfig {
        log_config: LogConfig {
            driver: matches.text_or_empty("log-driver"),
            config: key_values(&matches.texts("log-opt")),
        },
        restart_policy,
        auto_remove,
        binds: binds(matches),
        tmpfs: tmpfs_options(matches),
        mounts: mounts(matches)?,
        volume_driver: matches.text_or_empty("volume-driver"),
        volumes_from: matches.texts("volumes-from"),
        cap_add: matches.texts("cap-add"),
        cap_drop: matches.texts("cap-drop"),
        dns: matches.texts("dns"),
        dns_options: matches.texts("dns-option"),
        dns_search: matches.texts("dns-search"),
        extra_hosts: matches.texts("add-host"),
        group_add: matches.texts("group-add"),
        links: matches.texts("link"),
        oom_score_adj: matches.int("oom-score-adj").unwrap_or(0),
        publish_all_ports: matches.flag("publish-all"),
        readonly_rootfs: matches.flag("read-only"),
        sysctls: key_values(&matches.texts("sysctl")),
        isolation: matches.text_or_empty("isolation"),
        memory: matches.int("memory").unwrap_or(0),
        nano_cpus: matches.int("cpus").unwrap_or(0),
        memory_reservation: matches.int("memory-reservation").unwrap_or(0),
        pids_limit: matches.int("pids-limit"),
        init: matches.bool("init"),
        ulimits: ulimits(matches),
        inert: inert_settings(matches),
        ..HostConfig::default()
    })
}

/// The values of `--volume` that have a source.
fn binds(matches: &Matches) -> Vec<String> {
    let mut volumes = matches.texts("volume");
    volumes.retain(|volume| volume.contains(':'));
    volumes
}

/// The options of each `--tmpfs PATH[:OPTIONS]`, by path.
fn tmpfs_options(matches: &Matches) -> Labels {
    let mut by_path = Labels::new();
    for text in matches.texts("tmpfs") {
        let (path, options) = text.split_once(':').unwrap_or((&text, ""));
        by_path.insert(path.to_owned(), options.to_owned());
    }
    by_path
}

fn mounts(matches: &Matches) -> Result<Vec<api::Mount>, String> {
    let mut mounts = Vec::new();
    for value in matches.all("mount") {
        if let FlagValue::Mount(parsed) = value {
            let mount = parsed.as_ref().map_err(String::clone)?;
            mounts.push(mount.into());
        }
    }
    Ok(mounts)
}

fn ulimits(matches: &Matches) -> Vec<api::Limit> {
    matches
        .all("ulimit")
        .filter_map(|value| match value {
            FlagValue::Ulimit(limit) => Some(api::Limit::of_ulimit(limit)),
            _ => None,
        })
        .collect()
}

/// The given flags that have no effect in the simulation, by their keys in the Engine API.
fn inert_settings(matches: &Matches) -> serde_json::Map<String, serde_json::Value> {
    let mut settings = serde_json::Map::new();
    for &(key, flag, default) in INERT_SETTINGS {
        let is_list = default == "null";
        let value = match matches.last(flag) {
            Some(&FlagValue::Bool(value)) => value.into(),
            Some(&FlagValue::Int(value)) => value.into(),
            Some(FlagValue::Text(_)) if is_list => matches.texts(flag).into(),
            Some(FlagValue::Text(text)) => text.as_str().into(),
            _ => continue,
        };
        settings.insert(key.to_owned(), value);
    }
    settings
}

fn restart_policy(text: &str) -> Result<ContainerRestart, String> {
    let invalid = |why| format!("invalid restart policy format: {why}");
    let (name, count) = match text.split_once(':') {
        Some(("", _)) => return Err(invalid("no policy provided before colon")),
        Some((name, "")) => (name, "0"),
        parts => parts.unwrap_or((text, "0")),
    };
    Ok(ContainerRestart {
        name: name.to_owned(),
        maximum_retry_count: count
            .parse()
            .map_err(|_| invalid("maximum retry count must be an integer"))?,
    })
}

/// Completes the settings with the ports and the networks, which concern both configs.
fn with_networking(
    matches: &Matches,
    config: ContainerConfig,
    host: HostConfig,
) -> Result<ContainerSettings, String> {
    let mut exposed = exposed_ports(matches)?;
    let port_bindings = port_bindings(matches)?;
    // A published port is exposed, too.
    exposed.extend(port_bindings.keys().cloned());
    let exposed_ports = exposed
        .into_iter()
        .map(|key| (key, Nothing {}))
        .collect_tree();

    let network_mode = match given_networks(matches).next() {
        Some((first, _)) => first.target.clone(),
        None => String::new(),
    };
    Ok(ContainerSettings {
        config: ContainerConfig {
            exposed_ports,
            ..config
        },
        host: HostConfig {
            network_mode,
            port_bindings,
            ..host
        },
        networks: endpoints(matches)?,
    })
}

/// The ports of `--expose`, such as `80/tcp`.
fn exposed_ports(matches: &Matches) -> Result<Vec<String>, String> {
    let mut exposed = Vec::new();
    for text in matches.texts("expose") {
        if text.contains(':') {
            return Err(format!("invalid port format for --expose: {text}"));
        }
        for port in port_spec(&text)?.ports {
            exposed.push(port_key(port.target_port, port.protocol));
        }
    }
    Ok(exposed)
}

fn port_bindings(matches: &Matches) -> Result<api::PortMap, String> {
    let mut by_port = api::PortMap::new();
    for text in matches.texts("publish") {
        let address = text.rsplitn(3, ':').nth(2).unwrap_or_default();
        let ports = port_spec(&text)?.ports;

        // Several host ports for one container port are a range to choose from.
        for range in ports.chunk_by(|a, b| a.target_port == b.target_port) {
            let key = port_key(range[0].target_port, range[0].protocol);
            let bindings = by_port.entry(key).or_default();
            bindings.get_or_insert_default().push(PortBinding {
                host_ip: address.trim_matches(['[', ']']).to_owned(),
                host_port: host_port(range),
            });
        }
    }
    Ok(by_port)
}

/// Returns `8080` or `8080-8090`; empty if the engine picks the port.
fn host_port(range: &[PortConfig]) -> String {
    match range {
        [first, .., last] => format!("{}-{}", first.published_port, last.published_port),
        [port] if port.published_port != 0 => port.published_port.to_string(),
        _ => String::new(),
    }
}

/// The values of `--network`, and then those of its older name `--net`.
fn given_networks(
    matches: &Matches,
) -> impl Iterator<Item = (&NetworkAttachmentConfig, &EndpointIpam)> {
    matches
        .all("network")
        .chain(matches.all("net"))
        .filter_map(|value| match value {
            FlagValue::Network(network, ipam) => Some((network, ipam)),
            _ => None,
        })
}

/// Returns an endpoint for each given network, or else one for the default network. `--ip` and
/// similar flags apply to the first endpoint.
fn endpoints(matches: &Matches) -> Result<api::Networks, String> {
    let first_endpoint = || endpoint(matches, "network-alias");
    let mut networks = api::Networks::new();
    for (network, ipam) in given_networks(matches) {
        let mut endpoint = if networks.is_empty() {
            first_endpoint()
        } else {
            EndpointSettings::default()
        };
        if *ipam != EndpointIpam::default() {
            endpoint.ipam_config = Some(ipam.clone());
        }
        endpoint.aliases.extend_from_slice(&network.aliases);
        endpoint.driver_opts = Some(network.driver_opts.clone()).filter(|it| !it.is_empty());

        let name = &network.target;
        if networks.insert(name.clone(), endpoint).is_some() {
            return Err(format!("network {name:?} is specified multiple times"));
        }
    }

    if networks.is_empty() {
        networks.insert("default".to_owned(), first_endpoint());
    }
    Ok(networks)
}

/// The flags for an endpoint that `docker run` and `docker network connect` share.
pub(super) fn endpoint(matches: &Matches, alias_flag: &str) -> EndpointSettings {
    let ipam = EndpointIpam {
        ipv4_address: matches.text_or_empty("ip"),
        ipv6_address: matches.text_or_empty("ip6"),
        link_local_ips: matches.texts("link-local-ip"),
    };
    EndpointSettings {
        ipam_config: (ipam != EndpointIpam::default()).then_some(ipam),
        links: matches.texts("link"),
        aliases: matches.texts(alias_flag),
        driver_opts: Some(key_values(&matches.texts("driver-opt"))).filter(|it| !it.is_empty()),
        gw_priority: matches.int("gw-priority").unwrap_or(0),
        ..EndpointSettings::default()
    }
}
