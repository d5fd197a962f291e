//! The paths of the hosts that all nodes mount from one server, as the user has stated them.

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::base::yaml::one_or_list;

/// Absolute paths, each with everything below it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SharedPaths(Arc<[String]>);

impl SharedPaths {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn contains(&self, path: &str) -> bool {
        self.0.iter().any(|folder| is_within(path, folder))
    }

    pub(crate) fn add(&mut self, other: &Self) {
        let new = other.0.iter().filter(|it| !self.contains(it));
        self.0 = self.0.iter().chain(new).cloned().collect();
    }
}

impl Serialize for SharedPaths {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SharedPaths {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let paths: Vec<String> = one_or_list(deserializer)?;
        match paths.iter().find(|it| !it.starts_with('/')) {
            Some(path) => Err(serde::de::Error::custom(format!(
                "`{path}` is no absolute path; expected a folder of the nodes, such as `/mnt/nfs`"
            ))),
            None => Ok(Self(paths.into())),
        }
    }
}

/// Whether a path is a folder or lies below it.
pub(crate) fn is_within(path: &str, folder: &str) -> bool {
    let remainder = path.strip_prefix(folder.trim_end_matches('/'));
    remainder.is_some_and(|it| it.is_empty() || it.starts_with('/'))
}
