//! The digests by which an imported cluster recognises the values that its placeholders stand for.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::collections::BTreeMap;
use crate::base::placeholder;
use crate::state::model::ServiceSpec;

/// The length of a salt and of a digest. One changed value in four billion then passes for the old.
const HEX_DIGIT_COUNT: usize = 8;

/// Short salted digests of the values that placeholders stand for. A deployment with such a value
/// changes nothing, and one with another value does. `swarmlab import` writes them. A weak password
/// can be guessed from its digest, so keep the file private.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Digests"))]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ValueDigests {
    /// The text that is hashed with each value, so that other clusters have other digests.
    pub(crate) salt: String,
    /// The digest of each value, by its placeholder.
    pub(crate) values: BTreeMap<String, String>,
}

impl ValueDigests {
    /// Starts without values. `identity` is any text that tells the cluster from others.
    pub(crate) fn for_cluster(identity: &str) -> Self {
        Self {
            salt: Self::default().digest(identity),
            values: BTreeMap::new(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    /// Returns the digest of a value. Stored imports depend on how it is computed.
    pub(crate) fn digest(&self, value: &str) -> String {
        let mut hasher = blake3::Hasher::new();
        hasher.update(self.salt.as_bytes()).update(b"\0");
        hasher.update(value.as_bytes());
        hasher.finalize().to_hex()[..HEX_DIGIT_COUNT].to_owned()
    }

    /// Whether a text with placeholders stands for one that has the real values.
    pub(crate) fn stands_for(&self, stored: &str, real: &str) -> bool {
        placeholder::fits(stored, real, &|placeholder, value| {
            let digest = self.values.get(placeholder);
            digest.is_some_and(|digest| *digest == self.digest(value))
        })
    }

    /// Gives `new` the texts of `stored` that stand for its own, so that a value which is sent
    /// again is no change.
    pub(crate) fn keep_placeholders(&self, stored: &ServiceSpec, new: &mut ServiceSpec) {
        if self.is_empty() {
            return;
        }

        let mut stored = stored.clone();
        let mut patterns = free_texts(&mut stored);
        patterns.retain(|(_, text)| placeholder::find_all(text).next().is_some());

        for (field, text) in free_texts(new) {
            let same = patterns.iter().find(|(stored_field, pattern)| {
                *stored_field == field && self.stands_for(pattern, text)
            });
            if let Some((_, pattern)) = same {
                text.clone_from(pattern);
            }
        }
    }
}

/// Where a text of a spec stands. Equal texts in different places may differ in being secret.
#[derive(PartialEq, Eq)]
enum SpecField {
    Variable,
    /// The word with this index in the entrypoint, the arguments or the health check.
    Command(usize),
    Argument(usize),
    HealthCheck(usize),
    /// The label or the option with this key.
    Setting(String),
}

/// Returns the texts of a spec that can have placeholders.
fn free_texts(spec: &mut ServiceSpec) -> Vec<(SpecField, &mut String)> {
    let task = Arc::make_mut(&mut spec.task);
    let container = &mut task.container;
    let mut texts = Vec::new();

    for entry in &mut container.env {
        texts.push((SpecField::Variable, entry));
    }
    for (index, word) in container.command.iter_mut().enumerate() {
        texts.push((SpecField::Command(index), word));
    }
    for (index, word) in container.args.iter_mut().enumerate() {
        texts.push((SpecField::Argument(index), word));
    }
    if let Some(check) = &mut container.healthcheck {
        for (index, word) in check.test.iter_mut().enumerate() {
            texts.push((SpecField::HealthCheck(index), word));
        }
    }

    let mut settings = vec![&mut spec.annotations.labels, &mut container.labels];
    for mount in &mut container.mounts {
        settings.push(&mut mount.options.volume_labels);
        settings.push(&mut mount.options.volume_driver_opts);
    }
    for network in &mut task.networks {
        settings.push(&mut network.driver_opts);
    }
    if let Some(driver) = &mut task.log_driver {
        settings.push(&mut Arc::make_mut(driver).options);
    }
    for (key, value) in settings.into_iter().flat_map(|it| it.iter_mut()) {
        texts.push((SpecField::Setting(key.clone()), value));
    }
    texts
}
