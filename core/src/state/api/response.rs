//! Small requests and responses of the Engine API (moby `api/types`).
#![expect(missing_docs, reason = "the fields are those of the Docker API")]

use serde::{Deserialize, Serialize};

/// The body of every error response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ErrorResponse<'m> {
    pub message: &'m str,
}

/// The response to `POST /configs/create` and `POST /secrets/create`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Created {
    #[serde(rename = "ID")]
    pub id: String,
}

/// The response to `POST /services/create`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ServiceCreated {
    #[serde(rename = "ID")]
    pub id: String,
    pub warnings: Option<Vec<String>>,
}

/// The response to `POST /services/{id}/update`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ServiceUpdated {
    pub warnings: Option<Vec<String>>,
}

/// The response to `POST /networks/create`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NetworkCreated {
    pub id: String,
    pub warning: String,
}

/// A manifest in a registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Descriptor {
    pub media_type: &'static str,
    pub digest: String,
    pub size: u64,
}

/// `POST /containers/{id}/exec`
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ExecConfig {
    pub cmd: Vec<String>,
    pub tty: bool,
    pub attach_stdin: bool,
    pub attach_stdout: Option<bool>,
    pub attach_stderr: Option<bool>,
    pub env: Vec<String>,
    pub user: String,
    pub working_dir: String,
    pub detach_keys: String,
}

/// The response to `POST /containers/{id}/exec`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ExecCreated {
    pub id: String,
}

/// `POST /exec/{id}/start`
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ExecStart {
    pub detach: bool,
    pub tty: Option<bool>,
}

/// `GET /exec/{id}/json`
#[expect(
    clippy::struct_excessive_bools,
    reason = "these are the fields of the API"
)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ExecInspect<'e> {
    #[serde(rename = "ID")]
    pub id: &'e str,
    pub running: bool,
    pub exit_code: Option<u8>,
    pub process_config: ProcessConfig<'e>,
    pub open_stdin: bool,
    pub open_stderr: bool,
    pub open_stdout: bool,
    pub can_remove: bool,
    #[serde(rename = "ContainerID")]
    pub container_id: &'e str,
    pub detach_keys: &'static str,
    pub pid: u32,
}

/// The command of an [`ExecInspect`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ProcessConfig<'e> {
    pub tty: bool,
    pub entrypoint: &'e str,
    pub arguments: &'e [String],
    pub privileged: bool,
}
