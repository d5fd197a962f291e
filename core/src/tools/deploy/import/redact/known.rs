//! The words that `--redact` keeps, because they do not identify the owner of a cluster.

/// The socket of the engine, which many services mount.
pub(super) const SOCKET: &str = "/var/run/docker.sock";

pub(super) const LABEL_KEYS: &str =
    "arch az cpu database db dc disk env gpu os rack region role ssd storage tier type zone";

/// Options of network and volume drivers.
pub(super) const OPTIONS: &str = "com.docker.network.driver.mtu device encrypted o type";

pub(super) const RESOURCES: &str = "fpga gpu nvidia-gpu slot ssd";

pub(super) const PLATFORMS: &str = "386 aarch64 amd64 arm arm64 armv6l armv7l i386 i686 linux \
                                    mips64le ppc64le riscv64 s390x unknown windows x86_64";

pub(super) const ROLES: &str = "manager worker";

/// What constraints and preferences can ask about, apart from labels.
pub(super) const PROPERTIES: &str =
    "node.hostname node.id node.ip node.platform.arch node.platform.os node.role";

/// The keywords that begin the `Test` of a health check.
pub(super) const TESTS: &str = "CMD CMD-SHELL NONE";

/// The stop signals that are kept, without their `SIG` prefix.
pub(super) const SIGNALS: &str = "1 2 3 9 15 HUP INT KILL QUIT RTMIN+3 TERM USR1 USR2 WINCH";

/// The Go template fields, as in `{{.Task.Slot}}`, that are kept in a service's hostname.
pub(super) const PLACEHOLDERS: &str =
    ".Node.Hostname .Node.ID .Service.ID .Service.Name .Task.ID .Task.Name .Task.Slot";

/// Returns whether a space-separated list contains `word`, ignoring case.
pub(super) fn has(list: &str, word: &str) -> bool {
    list.split_whitespace()
        .any(|entry| entry.eq_ignore_ascii_case(word))
}
