//! The specs of configs and secrets (moby `api/types/swarm/{config,secret}.go`).

use serde::{Deserialize, Serialize};

use super::{Driver, drop_default};
use crate::state::model::Labels;

/// The spec of a config or a secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct DataSpec {
    /// The object's name.
    pub name: String,
    /// The object's labels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub labels: Option<Labels>,
    /// The content in base64. Docker never shows that of a secret.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub data: String,
    /// The driver that provides a secret instead of the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub driver: Option<Driver>,
    /// The driver that expands templates in the content for each task.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub templating: Option<Driver>,
}

/// The spec of a config.
pub(crate) type ConfigSpec = DataSpec;
/// The spec of a secret.
pub(crate) type SecretSpec = DataSpec;

impl DataSpec {
    /// Drops labels if they are empty.
    pub(crate) fn drop_defaults(&mut self) {
        drop_default(&mut self.labels);
    }
}
