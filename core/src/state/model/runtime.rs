//! Container settings other than image and command.
//!
//! Upstream: the rest of `api/specs.proto` ContainerSpec, and `api/types.proto` SecretReference,
//! ConfigReference. Most of them have no effect in the simulation. They are stored because changing
//! them replaces tasks, and because `inspect` shows them.

use serde::{Deserialize, Serialize};

use super::Labels;
use crate::base::ids::ObjectId;

/// Settings that mostly matter to a real engine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct RuntimeOptions {
    /// Working directory.
    pub dir: String,
    /// User, optionally with a group.
    pub user: String,
    /// Additional groups.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// Keep standard input open.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub open_stdin: bool,
    /// Allocate a terminal.
    #[serde(rename = "TTY")]
    pub tty: bool,
    /// Run an init process; the engine's default if absent.
    pub init: Option<bool>,
    /// Mount the root file system read-only.
    pub read_only: bool,
    /// Isolation of Windows containers.
    pub isolation: String,
    /// Lines for `/etc/hosts`: address, then names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
    /// DNS settings.
    #[serde(rename = "DNSConfig")]
    pub dns: DnsConfig,
    /// Secrets available in the container.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<FileReference>,
    /// Configs available in the container.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub configs: Vec<FileReference>,
    /// Kernel parameters.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub sysctls: Labels,
    /// Added capabilities.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub capability_add: Vec<String>,
    /// Dropped capabilities.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub capability_drop: Vec<String>,
    /// Resource limits.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ulimits: Vec<Ulimit>,
    /// Maximum number of processes; 0 for no limit.
    pub pids_limit: i64,
    /// Adjustment of the kernel's out-of-memory score.
    pub oom_score_adj: i64,
    /// Windows credential spec.
    pub credential_spec: String,
    /// Security options, if there are any besides a credential spec.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub privileges: Option<Box<Privileges>>,
}

/// Security options of a container, with the names of the Docker API (moby
/// `api/types/swarm/container.go`). They are stored and shown but have no effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
#[expect(clippy::struct_field_names, reason = "these are Docker's names")]
pub struct Privileges {
    pub credential_spec: Option<CredentialSpec>,
    #[serde(rename = "SELinuxContext")]
    pub selinux_context: Option<SelinuxContext>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seccomp: Option<SecurityProfile>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub app_armor: Option<SecurityProfile>,
    pub no_new_privileges: bool,
}

/// The credential spec of a Windows container; only one of the fields is set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct CredentialSpec {
    pub config: String,
    pub file: String,
    pub registry: String,
}

/// The `SELinux` labels of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct SelinuxContext {
    pub disable: bool,
    pub user: String,
    pub role: String,
    #[serde(rename = "Type")]
    pub kind: String,
    pub level: String,
}

/// The seccomp or `AppArmor` profile of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct SecurityProfile {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub mode: String,
    /// Encoded in base64.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub profile: String,
}

/// DNS settings of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct DnsConfig {
    /// Addresses of name servers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nameservers: Vec<String>,
    /// Search domains.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub search: Vec<String>,
    /// Resolver options.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<String>,
}

/// A secret or config mounted as a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct FileReference {
    /// The secret or config; absent until its name has been resolved.
    #[serde(rename = "ID", skip_serializing_if = "Option::is_none")]
    pub id: Option<ObjectId>,
    /// The name of the secret or config.
    pub source: String,
    /// The name of the file.
    pub target: String,
    /// The owner's user ID.
    #[serde(rename = "UID")]
    pub uid: String,
    /// The group ID.
    #[serde(rename = "GID")]
    pub gid: String,
    /// The file mode.
    pub mode: u32,
}

impl Default for FileReference {
    /// Readable by everyone, owned by root.
    fn default() -> Self {
        Self {
            id: None,
            source: String::new(),
            target: String::new(),
            uid: "0".to_owned(),
            gid: "0".to_owned(),
            mode: 0o444,
        }
    }
}

/// A resource limit (ulimit).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Ulimit {
    /// The limit's name.
    pub name: String,
    /// The soft limit.
    pub soft: i64,
    /// The hard limit.
    pub hard: i64,
}

impl RuntimeOptions {
    /// What a swarm stores for `isolation`: all words but those of Windows mean the default
    /// (`isolationToGRPC`).
    pub(crate) fn stored_isolation(word: &str) -> String {
        ["hyperv", "process"]
            .into_iter()
            .find(|mode| mode.eq_ignore_ascii_case(word))
            .unwrap_or_default()
            .to_owned()
    }
}
