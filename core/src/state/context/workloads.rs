//! What is known about the programs of services beyond their specs: what their owners state under
//! the key `workloads`, and what their stack files show.

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::base::collections::BTreeMap;
use crate::base::diagnostic::nearest;
use crate::base::yaml::one_or_list;
use crate::state::model::{LABEL_NAMESPACE, Service};

/// What an owner can state of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WorkloadTrait {
    KeepsNothing,
    KeepsData,
    NeverTwice,
}

/// The traits of one service. A single one need not be in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
struct WorkloadTraits(Vec<WorkloadTrait>);

impl Serialize for WorkloadTraits {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.0[..] {
            [only] => only.serialize(serializer),
            several => several.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for WorkloadTraits {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        use WorkloadTrait::{KeepsData, KeepsNothing};

        let traits: Vec<WorkloadTrait> = one_or_list(deserializer)?;
        if traits.contains(&KeepsNothing) && traits.contains(&KeepsData) {
            return Err(serde::de::Error::custom(
                "`keeps-nothing` and `keeps-data` contradict each other; expected only one of them",
            ));
        }
        Ok(Self(traits))
    }
}

/// The key `workloads`: what owners state of their services, by the name in the swarm or in the
/// stack file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Workloads(Arc<BTreeMap<String, WorkloadTraits>>);

/// The forms that [`Workloads`] takes, for a schema.
#[cfg(feature = "schema")]
pub(crate) type WorkloadsSchema = BTreeMap<String, crate::base::yaml::OneOrList<WorkloadTrait>>;

impl Workloads {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Whether the owner states this of a service. An entry for `shop_web` replaces one for `web`.
    pub(crate) fn states(&self, service: &Service, stated: WorkloadTrait) -> bool {
        let of_full_name = self.0.get(service.name());
        let traits = of_full_name.or_else(|| self.0.get(name_in_stack(service)));
        traits.is_some_and(|it| it.0.contains(&stated))
    }

    /// Adds the entries of `other` for these names. An entry that exists already stays.
    pub(crate) fn add(&mut self, other: &Self, names: &[String]) {
        for (name, traits) in other.0.iter() {
            if names.contains(name) && !self.0.contains_key(name) {
                Arc::make_mut(&mut self.0).insert(name.clone(), traits.clone());
            }
        }
    }

    /// Says that the entry `name` matches none of the `services`.
    pub(crate) fn unmatched_warning(name: &str, services: &[String]) -> String {
        let advice = match nearest(name, services.iter().map(String::as_str)) {
            Some(similar) => format!("did you mean {similar}?"),
            None => "name the service as the stack file or `docker service ls` does".to_owned(),
        };
        format!(
            "the entry {name} of `workloads` has no effect, because no service has that name; \
             {advice}"
        )
    }
}

impl Serialize for Workloads {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.as_ref().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Workloads {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(Arc::new(BTreeMap::deserialize(deserializer)?)))
    }
}

/// What a stack file shows of a service, and its spec does not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct StackFileSigns {
    /// The service has `build`, so each release replaces its tasks.
    pub(crate) is_built: bool,
    /// The file spells out both defaults `replicas: 1` and `order: stop-first`. That is how owners
    /// say that two tasks must never run.
    pub(crate) insists_on_one_task: bool,
}

/// Returns the name of a service without that of its stack.
pub(crate) fn name_in_stack(service: &Service) -> &str {
    let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
    let short = stack.and_then(|it| service.name().strip_prefix(it.as_str())?.strip_prefix('_'));
    short.unwrap_or(service.name())
}
