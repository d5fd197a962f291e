//! Images and registries (moby `api/types/image`, `api/types/registry`, `pkg/jsonmessage`).

use serde::{Deserialize, Serialize, Serializer};

use super::from_base64;
use crate::base::time::SimTime;
use crate::state::model::Labels;

/// An image in a list.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ImageSummary {
    pub containers: i64,
    #[serde(serialize_with = "unix_seconds")]
    pub created: SimTime,
    pub id: String,
    pub labels: Option<Labels>,
    pub parent_id: String,
    pub repo_digests: Vec<String>,
    pub repo_tags: Vec<String>,
    pub shared_size: i64,
    pub size: u64,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "required by serde")]
fn unix_seconds<S: Serializer>(at: &SimTime, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(at.to_unix_s())
}

/// An image as `docker image inspect` shows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ImageInspect {
    pub id: String,
    pub repo_tags: Vec<String>,
    pub repo_digests: Vec<String>,
    pub parent: String,
    pub comment: String,
    pub created: String,
    pub docker_version: String,
    pub author: String,
    pub architecture: &'static str,
    pub os: &'static str,
    pub size: u64,
    #[serde(rename = "RootFS")]
    pub root_fs: RootFs,
    pub config: ImageConfig,
    #[serde(flatten)]
    pub constant: serde_json::Map<String, serde_json::Value>,
}

/// The layers of an image.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct RootFs {
    #[serde(rename = "Type")]
    pub kind: &'static str,
    pub layers: Vec<String>,
}

/// The defaults of an image for its containers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ImageConfig {
    pub cmd: Option<Vec<String>>,
    pub entrypoint: Option<Vec<String>>,
    pub env: Vec<String>,
    pub labels: Option<Labels>,
    pub user: String,
    pub working_dir: String,
}

/// A step of the removal of an image.
#[derive(Clone, Debug, Serialize)]
pub(crate) enum ImageDeleted {
    Untagged(String),
    Deleted(String),
}

/// The result of a prune.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ImagesPruned {
    pub images_deleted: Option<Vec<ImageDeleted>>,
    pub space_reclaimed: u64,
}

/// A line of the progress of a pull or push.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Progress {
    pub status: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub id: String,
}

/// The last line of a push that has failed.
#[derive(Debug, Serialize)]
pub(crate) struct ProgressError<'m> {
    #[serde(rename = "errorDetail")]
    pub detail: super::ErrorResponse<'m>,
    pub error: &'m str,
}

/// The response to a login.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct LoggedIn {
    pub identity_token: &'static str,
    pub status: &'static str,
}

/// Credentials for a registry. Only their presence matters.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct AuthConfig {
    password: String,
    auth: String,
    identitytoken: String,
    registrytoken: String,
}

impl AuthConfig {
    /// Decodes the header `X-Registry-Auth`. As upstream, an invalid one counts as empty.
    pub(crate) fn of_header(value: &str) -> Self {
        // The header has the URL-safe alphabet of base64, and may lack the padding.
        let mut text = value.trim().replace('-', "+").replace('_', "/");
        while !text.len().is_multiple_of(4) {
            text.push('=');
        }

        let json = from_base64(&text).unwrap_or_default();
        super::from_body(&String::from_utf8_lossy(&json)).unwrap_or_default()
    }

    /// Whether there are credentials. Clients without a login send an empty object.
    pub(crate) fn is_login(&self) -> bool {
        [
            &self.password,
            &self.auth,
            &self.identitytoken,
            &self.registrytoken,
        ]
        .iter()
        .any(|it| !it.is_empty())
    }
}
