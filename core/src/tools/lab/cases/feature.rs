//! The features that drawn services may have, and those that they must have.

use serde::Deserialize;

/// A group of settings that drawn services may have. Each service has some of the allowed ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ServiceFeature {
    /// The service is global. Otherwise it has one to eight replicas.
    Global,
    /// Up to two constraints name a label, the role or the hostname. They usually match some nodes,
    /// and sometimes none.
    Constraints,
    /// The tasks are spread over one or two node labels.
    Spread,
    /// Each task reserves CPU or memory, from a quarter of a node to twice a node.
    Reservations,
    /// A node may have at most one, two or three of the tasks.
    MaxPerNode,
    /// Each task publishes port 80 or 443 in host mode.
    HostPorts,
    /// Updates have another order, parallelism, delay or failure action.
    UpdatePolicy,
    /// Restarts have another condition, delay or number of attempts.
    RestartPolicy,
    /// The tasks are spread over two node labels. This is a case of `Spread`, for
    /// [`require`](super::PlacementCases::require).
    NestedSpread,
    /// Two or more services all publish port 80 in host mode. This is a case of `HostPorts`, for
    /// [`require`](super::PlacementCases::require).
    SharedHostPort,
}

impl ServiceFeature {
    /// All features, without those that are a case of another.
    pub const ALL: &[Self] = &[
        Self::Global,
        Self::Constraints,
        Self::Spread,
        Self::Reservations,
        Self::MaxPerNode,
        Self::HostPorts,
        Self::UpdatePolicy,
        Self::RestartPolicy,
    ];

    /// Returns the feature that this one is a case of, or else itself.
    const fn general(self) -> Self {
        match self {
            Self::NestedSpread => Self::Spread,
            Self::SharedHostPort => Self::HostPorts,
            _ => self,
        }
    }
}

/// The features that a test has asked for.
#[derive(Clone, Debug)]
pub(super) struct FeatureSelection {
    pub(super) allowed: Vec<ServiceFeature>,
    pub(super) required: Vec<ServiceFeature>,
}

impl FeatureSelection {
    pub(super) fn allows(&self, feature: ServiceFeature) -> bool {
        if feature == ServiceFeature::Global && self.needs_replicas() {
            return false;
        }
        self.requires(feature) || self.allowed.iter().any(|it| it.general() == feature)
    }

    pub(super) fn requires(&self, feature: ServiceFeature) -> bool {
        let mut required = self.required.iter();
        required.any(|&it| it == feature || it.general() == feature)
    }

    /// Whether a required feature has no effect on a global service, or docker refuses it there.
    fn needs_replicas(&self) -> bool {
        self.requires(ServiceFeature::Spread) || self.requires(ServiceFeature::MaxPerNode)
    }

    /// Fails if no case with these node labels and this many services has the required features.
    pub(super) fn check(&self, label_count: usize, service_count_max: usize) -> Result<(), String> {
        use ServiceFeature::{Global, NestedSpread, SharedHostPort, Spread};

        let reason = if self.requires(Global) && self.needs_replicas() {
            "a global service has neither a spread nor a maximum per node"
        } else if self.requires(NestedSpread) && label_count < 2 {
            "a nested spread needs two node labels, and the cluster has fewer"
        } else if self.requires(Spread) && label_count == 0 {
            "a spread needs a node label, and the cluster has none"
        } else if self.requires(SharedHostPort) && service_count_max < 2 {
            "a shared host port needs two services, and fewer are allowed"
        } else if !self.required.is_empty() && service_count_max == 0 {
            "only drawn services get them, and none are allowed"
        } else {
            return Ok(());
        };
        Err(format!("cannot draw the required features: {reason}"))
    }

    /// Returns how many services a case needs to show the required features.
    pub(super) fn service_count_min(&self) -> usize {
        match self.required[..] {
            [] => 0,
            _ if self.requires(ServiceFeature::SharedHostPort) => 2,
            _ => 1,
        }
    }
}
