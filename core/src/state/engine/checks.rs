//! What an engine checks when it creates and starts a container, in its order and with its texts.
//!
//! Upstream: moby `daemon/cluster/executor/container/validate.go`, `daemon/container.go`,
//! `daemon/daemon_unix.go`, `daemon/container_operations.go`, `daemon/logger/factory.go`,
//! `volume/mounts/linux_parser.go`, `volume/local/local.go`, `oci/caps/utils.go`; runc
//! `libcontainer/configs/validate/validator.go`. Managers check none of this, so the service is
//! created and each of its tasks is refused.
//!
//! Not modelled: checks that depend on the files of an image, and the rules of Windows engines.

use super::signal::signal_number;
use crate::base::collections::FlatSet;
use crate::shell::absolute;
use crate::state::model::{
    ContainerSpec, DriverConfig, Mount, MountType, NetworkAttachment, NodeDescription,
    RuntimeOptions, TaskSpec,
};

const MEMORY_BYTES_MIN: i64 = 6 << 20;
const NANO_PER_CPU: u64 = 1_000_000_000;

/// The capabilities of Linux 5.9 and later.
const CAPABILITIES: &str = "AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF \
    CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID IPC_LOCK IPC_OWNER KILL \
    LEASE LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE NET_BROADCAST \
    NET_RAW PERFMON SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE \
    SYS_NICE SYS_PACCT SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM";
/// The options of the log driver `json-file`, with those that all drivers have.
const JSON_FILE_OPTIONS: &str = "max-file max-size compress labels labels-regex env env-regex tag \
    mode max-buffer-size cache-disabled cache-max-size cache-max-file cache-compress";
/// The parameters below `kernel.` that each container has for itself.
const KERNEL_SYSCTLS: &str =
    "msgmax msgmnb msgmni sem shmall shmmax shmmni shm_rmid_forced domainname";

/// Whether a list that is separated by spaces has a word.
pub(super) fn is_among(words: &str, word: &str) -> bool {
    words.split(' ').any(|listed| listed == word)
}

fn is_windows(machine: &NodeDescription) -> bool {
    machine
        .platform
        .as_ref()
        .is_some_and(|platform| platform.os == "windows")
}

/// Checks a task before the agent accepts it (`validateMounts`).
pub(crate) fn check_task(spec: &TaskSpec, machine: &NodeDescription) -> Result<(), String> {
    if is_windows(machine) {
        return Ok(());
    }
    spec.container.mounts.iter().try_for_each(check_task_mount)
}

fn check_task_mount(mount: &Mount) -> Result<(), String> {
    let Mount { source, target, .. } = mount;
    Err(match mount.kind {
        kind if kind != MountType::Npipe && !target.starts_with('/') => {
            format!("invalid mount target, must be an absolute path: {target}")
        }
        MountType::Bind if !source.starts_with('/') => {
            format!("invalid bind mount source, must be an absolute path: {source}")
        }
        MountType::Volume if source.starts_with('/') => {
            format!("invalid volume mount source, must not be an absolute path: {source}")
        }
        MountType::Tmpfs if !source.is_empty() => {
            "invalid tmpfs source, source must be empty".to_owned()
        }
        MountType::Npipe if source.is_empty() => {
            "invalid npipe source, source must not be empty".to_owned()
        }
        _ => return Ok(()),
    })
}

/// Checks the settings of a new container (`verifyContainerSettings`, `create`).
pub(crate) fn check_create(spec: &TaskSpec, machine: &NodeDescription) -> Result<(), String> {
    if is_windows(machine) {
        return Ok(());
    }

    let container = &spec.container;
    check_process(container)?;
    for mount in &container.mounts {
        check_mount_config(mount)
            .map_err(|why| format!("invalid mount config for type \"{}\": {why}", mount.kind))?;
    }
    check_runtime_options(&container.runtime)?;
    check_limits(spec, machine)?;
    if let Some(driver) = &spec.log_driver {
        check_log_options(driver)?;
    }
    check_mount_points(&container.mounts)
}

/// Checks the working directory, the stop signal and the environment.
fn check_process(container: &ContainerSpec) -> Result<(), String> {
    let dir = &container.runtime.dir;
    if !dir.is_empty() && !dir.starts_with('/') {
        return Err(format!(
            "the working directory '{dir}' is invalid, it needs to be an absolute path"
        ));
    }

    let signal = &container.stop_signal;
    // Numbers are not looked up until the signal is sent.
    let is_number = || signal.parse::<i64>().is_ok_and(|number| number != 0);
    if !signal.is_empty() && !is_number() && signal_number(signal).is_none() {
        return Err(format!("invalid signal: {signal}"));
    }

    let lacks_name = |entry: &&String| entry.is_empty() || entry.starts_with('=');
    if let Some(entry) = container.env.iter().find(lacks_name) {
        return Err(format!("invalid environment variable: {entry}"));
    }
    Ok(())
}

fn check_runtime_options(runtime: &RuntimeOptions) -> Result<(), String> {
    for line in &runtime.hosts {
        check_extra_host(line)?;
    }
    for name in &runtime.capability_add {
        check_capability("CapAdd", name)?;
    }
    for name in &runtime.capability_drop {
        check_capability("CapDrop", name)?;
    }

    let mut windows_modes = ["hyperv", "process"].into_iter();
    if let Some(isolation) = windows_modes.find(|it| it.eq_ignore_ascii_case(&runtime.isolation)) {
        return Err(format!("invalid isolation '{isolation}' on linux"));
    }
    Ok(())
}

/// Checks that no two mounts have the same target, and that local volumes have valid names.
fn check_mount_points(mounts: &[Mount]) -> Result<(), String> {
    let mut targets = FlatSet::new();
    for mount in mounts {
        if !targets.insert(absolute("/", &mount.target)) {
            return Err(format!("Duplicate mount point: {}", mount.target));
        }
        if mount.kind == MountType::Volume && matches!(mount.volume_driver.as_str(), "" | "local") {
            check_volume_name(&mount.source)?;
        }
    }
    Ok(())
}

/// Checks the target of a mount, and then the rules of its type.
fn check_mount_config(mount: &Mount) -> Result<(), String> {
    let Mount { source, target, .. } = mount;
    let subpath = &mount.options.subpath;
    let not_absolute = |path| {
        Err(format!(
            "invalid mount path: '{path}' mount path must be absolute"
        ))
    };

    if target.is_empty() {
        return Err("field Target must not be empty".to_owned());
    }
    if !target.starts_with(['/', '\\']) {
        return not_absolute(target);
    }
    let normalised_target = absolute("/", target);
    if normalised_target == "/" {
        return Err("invalid specification: destination can't be '/'".to_owned());
    }

    let why = match mount.kind {
        MountType::Bind if source.is_empty() => "field Source must not be empty",
        MountType::Bind if !source.starts_with('/') => return not_absolute(source),
        MountType::Volume if source.is_empty() && !subpath.is_empty() => {
            "must not set Subpath when using anonymous volumes"
        }
        MountType::Volume if !is_local(subpath) => {
            "subpath must be a relative path within the volume"
        }
        MountType::Volume if source.is_empty() && mount.read_only => {
            "must not set ReadOnly mode when using anonymous volumes"
        }
        MountType::Tmpfs if !source.is_empty() => "field Source must not be specified",
        // Only Windows has named pipes.
        MountType::Npipe => "mount type unknown",
        _ => return Ok(()),
    };
    Err(why.to_owned())
}

/// Whether a path stays inside the directory that it is relative to.
fn is_local(path: &str) -> bool {
    let depth = path.split('/').try_fold(0_usize, |depth, part| match part {
        "" | "." => Some(depth),
        ".." => depth.checked_sub(1),
        _ => Some(depth + 1),
    });
    depth.is_some() && !path.starts_with('/')
}

fn check_volume_name(name: &str) -> Result<(), String> {
    if name.len() == 1 {
        return Err(format!(
            "create {name}: volume name is too short, names should be at least two alphanumeric \
             characters"
        ));
    }

    let is_allowed =
        |(at, c): (usize, char)| c.is_ascii_alphanumeric() || (at > 0 && "_.-".contains(c));
    if !name.char_indices().all(is_allowed) {
        return Err(format!(
            "create {name}: {name:?} includes invalid characters for a local volume name, only \
             \"[a-zA-Z0-9][a-zA-Z0-9_.-]\" are allowed. If you intended to pass a host directory, \
             use absolute path"
        ));
    }
    Ok(())
}

fn check_extra_host(line: &str) -> Result<(), String> {
    match line.trim().split_once(' ') {
        Some((ip, _)) if ip != "host-gateway" && ip.parse::<std::net::IpAddr>().is_err() => {
            Err(format!("invalid IP address in add-host: {ip:?}"))
        }
        _ => Ok(()),
    }
}

fn check_capability(field: &str, name: &str) -> Result<(), String> {
    let name = name.to_ascii_uppercase();
    let short = name.strip_prefix("CAP_").unwrap_or(&name);
    if name == "ALL" || is_among(CAPABILITIES, short) {
        return Ok(());
    }
    Err(format!(
        "invalid {field}: unknown capability: \"CAP_{short}\""
    ))
}

/// A memory limit may exceed the memory of the machine; a CPU limit may not.
fn check_limits(spec: &TaskSpec, machine: &NodeDescription) -> Result<(), String> {
    let limits = &spec.resources.limits;
    if limits.memory_bytes != 0 && limits.memory_bytes < MEMORY_BYTES_MIN {
        return Err("Minimum memory limit allowed is 6MB".to_owned());
    }

    if let Some(resources) = &machine.resources {
        let cpus = resources
            .cpu_nano
            .unsigned_abs()
            .div_ceil(NANO_PER_CPU)
            .max(1);
        if !u64::try_from(limits.cpu_nano).is_ok_and(|nano| nano <= cpus * NANO_PER_CPU) {
            return Err(format!(
                "range of CPUs is from 0.01 to {cpus}.00, as there are only {cpus} CPUs available"
            ));
        }
    }

    match spec.container.runtime.oom_score_adj {
        -1000..=1000 => Ok(()),
        score => Err(format!(
            "Invalid value {score}, range for oom score adj is [-1000, 1000]"
        )),
    }
}

fn check_log_options(driver: &DriverConfig) -> Result<(), String> {
    let DriverConfig { name, options } = driver;
    if name == "none" {
        return Ok(());
    }

    match options.get("mode").map_or("", String::as_str) {
        "" | "blocking" if options.contains_key("max-buffer-size") => {
            return Err(
                "logger: max-buffer-size option is only supported with 'mode=non-blocking'"
                    .to_owned(),
            );
        }
        "" | "blocking" | "non-blocking" => {}
        mode => return Err(format!("logger: logging mode not supported: {mode}")),
    }

    if name == "json-file"
        && let Some(key) = options.keys().find(|key| !is_among(JSON_FILE_OPTIONS, key))
    {
        return Err(format!("unknown log opt '{key}' for json-file log driver"));
    }
    Ok(())
}

/// Whether a task shares the network of its machine. That network excludes all others, including
/// the ingress network (`updateNetworkSettings`).
pub(crate) fn check_networks(networks: &[NetworkAttachment]) -> Result<bool, &'static str> {
    match networks.iter().position(|it| it.network.driver() == "host") {
        None => Ok(false),
        Some(0) if networks.len() == 1 => Ok(true),
        Some(0) => Err(
            "container sharing network namespace with another container or host cannot be \
             connected to any other network",
        ),
        Some(_) => Err(
            "cannot connect container to host network - container must be created in host \
             network mode",
        ),
    }
}

/// Checks what the runtime refuses at the start: kernel parameters that would change the whole
/// machine.
pub(crate) fn check_start(spec: &TaskSpec, is_host_network: bool) -> Result<(), String> {
    for name in spec.container.runtime.sysctls.keys() {
        let why = match name.split_once(['.', '/']) {
            Some(("net", _)) if is_host_network => "not allowed in host network namespace",
            Some(("net", _)) => continue,
            Some(("fs", parameter)) if parameter.starts_with("mqueue") => continue,
            Some(("kernel", parameter)) if is_among(KERNEL_SYSCTLS, parameter) => continue,
            _ => "is not in a separate kernel namespace",
        };
        return Err(format!(
            "failed to create task for container: failed to create shim task: OCI runtime create \
             failed: runc create failed: sysctl {name:?} {why}: unknown"
        ));
    }
    Ok(())
}
