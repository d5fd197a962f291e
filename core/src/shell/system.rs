//! The files that a real machine or its engine acts on, and a simulated one does not read.
//!
//! A change of one does nothing here. It is refused if the file decides something that is
//! simulated, such as storage, names, ports or the engine. The rest are written, and a verdict
//! lists them as an assumption. Other paths, such as `/etc/nginx`, hold data for mounts.

use super::programs::{find, name_of};
use super::{Files, below, differing};

/// The beginnings of the paths that are refused, and what to do instead.
const SYSTEM_PATHS: [(&str, &str); 7] = [
    (
        "/etc/fstab /etc/exports /etc/auto. /etc/crypttab /dev/sd /dev/vd /dev/xvd /dev/nvme",
        "to share data, use a volume with `type=nfs`",
    ),
    (
        "/etc/hostname /etc/netplan/ /etc/network/ /etc/NetworkManager/ /etc/dhcp /etc/resolv.conf /etc/nsswitch.conf \
         /etc/dnsmasq /root/.ssh/config",
        "a scenario gives machines their names and addresses, and /etc/hosts adds names",
    ),
    (
        "/etc/ufw/ /etc/firewalld/ /etc/iptables/ /etc/nftables /etc/hosts.",
        "all ports are open; `partition`, `block-data` and `block-gossip` close those of the swarm",
    ),
    ("/etc/containerd/", ONLY_SERVICE),
    (
        "/var/lib/docker/ /var/lib/containerd/ /var/run/docker /run/docker /run/containerd/ /root/.docker/config.json \
         /root/.docker/contexts/ /root/.docker/cli-plugins/",
        "use docker commands",
    ),
    ("/proc/sysrq-trigger", "use `reboot`, or `crash NODE`"),
    ("/etc/environment", "`export` sets a variable"),
];
const ONLY_SERVICE: &str =
    "the engine is the only service of a machine, and reads /etc/docker/daemon.json";
/// The beginnings of the paths that set up the services of a machine.
const SERVICE_PATHS: &str = "/etc/systemd/ /lib/systemd/ /usr/lib/systemd/ /run/systemd/ /etc/init /etc/rc. /etc/default/ \
    /etc/sysconfig/";
/// A path of [`SERVICE_PATHS`] is refused if it has one of these words.
const SIMULATED_SERVICES: &str = "docker containerd network resolved ufw firewall tables mount";
/// The beginnings of the other paths that only a real machine acts on.
const INERT_PATHS: &str = "/boot/ /proc/ /sys/ /lib/modules/ /etc/sysctl /etc/modules /etc/modprobe /etc/udev/ /etc/security/ \
    /etc/selinux/ /etc/apparmor /etc/pam. /etc/passwd /etc/shadow /etc/group /etc/subuid /etc/subgid /etc/sudoers \
    /etc/ssh/ssh_config /etc/ssh/sshd_config /etc/apt/ /etc/yum /etc/dnf/ /etc/apk/ /etc/logrotate /etc/chrony /etc/ntp \
    /etc/machine-id /etc/cron /var/spool/cron/";
const ENGINE_DIRECTORY: &str = "/var/lib/docker";
/// The parts of [`ENGINE_DIRECTORY`] that are simulated.
const ENGINE_PARTS: [&str; 3] = ["/image", "/swarm", "/volumes"];
const ENGINE_PROGRAMS: [&str; 3] = ["dockerd", "containerd", "runc"];
const PROGRAM_DIRECTORIES: [&str; 5] = ["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin"];

/// What happens to a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PathChange {
    Write,
    /// The path is removed, with everything below it.
    Removal,
}

impl PathChange {
    /// Fails if this change to a path of a machine is not simulated. The path of a new directory
    /// ends with a slash.
    pub(crate) fn check(self, path: &str) -> Result<(), String> {
        let verb = match self {
            Self::Write => "changing",
            Self::Removal => "removing",
        };
        match self.alternative(path) {
            Some(instead) => Err(format!("{verb} {path} is not simulated; {instead}")),
            None => Ok(()),
        }
    }

    /// The advice with which this change is refused. None if the change is allowed.
    fn alternative(self, path: &str) -> Option<&'static str> {
        let is_new_directory = self == Self::Write && path.ends_with('/');
        if is_simulated_engine_data(path) || is_new_directory {
            return None;
        }

        if is_simulated_program(path) {
            return Some("its programs are part of the simulator");
        }
        if let Some((_, instead)) = refused_prefixes().find(|&(prefix, _)| path.starts_with(prefix))
        {
            return Some(instead);
        }
        if configures_simulated_service(path) {
            return Some(ONLY_SERVICE);
        }
        if self == Self::Removal && holds_system_files(path) {
            return Some("it holds files of the system");
        }
        None
    }
}

fn is_simulated_engine_data(path: &str) -> bool {
    below(path, ENGINE_DIRECTORY).is_some_and(|subpath| {
        subpath.is_empty()
            || ENGINE_PARTS
                .iter()
                .any(|part| below(subpath, part).is_some())
    })
}

fn is_simulated_program(path: &str) -> bool {
    PROGRAM_DIRECTORIES.contains(&super::directory(path))
        && (find(path).is_some() || ENGINE_PROGRAMS.contains(&name_of(path)))
}

fn configures_simulated_service(path: &str) -> bool {
    SERVICE_PATHS.split(' ').any(|it| path.starts_with(it))
        && SIMULATED_SERVICES.split(' ').any(|it| path.contains(it))
}

fn holds_system_files(directory: &str) -> bool {
    // A machine has the files of a home directory, and its own programs, only if a user writes
    // them.
    refused_prefixes()
        .map(|(prefix, _)| prefix)
        .chain(inert_prefixes())
        .chain(PROGRAM_DIRECTORIES)
        .filter(|prefix| !prefix.starts_with("/root/") && !prefix.starts_with("/usr/local/"))
        .any(|prefix| below(prefix, directory.trim_end_matches('/')).is_some())
}

/// Each prefix of [`SYSTEM_PATHS`], with what to do instead.
fn refused_prefixes() -> impl Iterator<Item = (&'static str, &'static str)> {
    SYSTEM_PATHS
        .iter()
        .flat_map(|(prefixes, instead)| prefixes.split(' ').map(move |prefix| (prefix, *instead)))
}

fn inert_prefixes() -> impl Iterator<Item = &'static str> {
    INERT_PATHS.split(' ').chain(SERVICE_PATHS.split(' '))
}

/// Whether a path is that of a system file which has no effect once it is written.
pub(crate) fn is_inert_system_file(path: &str) -> bool {
    !path.ends_with('/') && inert_prefixes().any(|it| path.starts_with(it))
}

/// Checks all files that were written between two states.
pub(crate) fn check_writes(before: &Files, after: &Files) -> Result<(), String> {
    differing(before, after).try_for_each(|path| PathChange::Write.check(path))
}
