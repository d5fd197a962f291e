//! A drawn test case of placement.

use std::fmt;
use std::sync::Arc;

use crate::run::scenario::NodeSetup;
use crate::tools::lab::{ClusterBuilder, Error, Lab, Operation, ServiceBuilder, Session};

/// A generated test case: a cluster, services that fit it, and operations.
///
/// For a failure, proptest prints the `Debug` form, which plays the case and shows the cluster, the
/// docker commands and the placement. A test may change the fields, for example in `prop_map` to
/// give each service a constraint.
#[derive(Clone)]
#[non_exhaustive]
pub struct PlacementCase {
    /// The generated cluster. It is empty if the case is for a lab of the caller's own.
    pub cluster: ClusterBuilder,
    /// The services `svc1`, `svc2` and so on, which are created at the same moment.
    pub services: Vec<ServiceBuilder>,
    /// The operations in their order. Each begins when the swarm is idle.
    pub operations: Vec<Operation>,
    /// The seed for ties and races. Without one, the lab decides them, by default by name.
    pub seed: Option<u64>,
    pub(super) user_lab: Option<Arc<Lab>>,
}

impl PlacementCase {
    /// Returns a lab with the cluster, the services and the seed. `case.lab().play(&[])` is the
    /// swarm before the operations.
    pub fn lab(&self) -> Lab {
        let lab = self.services.iter().fold(self.bare_lab(), Lab::service);
        match self.seed {
            Some(seed) => lab.seed(seed),
            None => lab,
        }
    }

    /// Creates the services, does the operations, and returns the swarm once it is idle. Its
    /// [`placement`](Session::placement) says where the tasks are.
    pub fn play(&self) -> Result<Session, Error> {
        self.lab().play(&self.operations)
    }

    /// Returns the case as a scenario file, for `swarmlab run` and the playground.
    pub fn replay(&self) -> Result<String, Error> {
        self.lab().replay(&self.operations)
    }

    /// Returns the machines that are in the swarm from the start. The Python package builds its
    /// cluster from them.
    #[doc(hidden)]
    pub fn machines(&self) -> Vec<NodeSetup> {
        self.bare_lab().joined_machines()
    }

    /// Returns the lab without the drawn services and the seed.
    fn bare_lab(&self) -> Lab {
        match &self.user_lab {
            Some(lab) => Lab::clone(lab),
            None => Lab::new(self.cluster.clone()),
        }
    }
}

impl fmt::Debug for PlacementCase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let transcript = self.lab().transcript(&self.operations);
        transcript
            .lines()
            .try_for_each(|line| write!(f, "\n    {line}"))
    }
}
