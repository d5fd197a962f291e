//! The API for tests and tools: test a property, inject faults, and fork a cluster to compare
//! outcomes.
//!
//! A [`Lab`] holds a scenario: a cluster, the steps to run on it, and the properties to keep.
//! [`Lab::assert_holds`] searches for maintenance, outages and updates that break a [`Property`].
//!
//! ```
//! use swarmlab_core::lab::{Lab, Property, ServiceBuilder};
//!
//! let web = ServiceBuilder::new("web").replicas(2).max_per_node(1);
//! Lab::cluster(1, 1).service(&web).always(Property::serving("web", 1..)).assert_holds();
//! ```
//!
//! [`Lab::run`] only runs the steps, and fails as a test should: on a missing file, a failed
//! command, or an expectation that does not hold. [`Lab::start`] returns a [`Session`] instead, in
//! which a test runs commands, advances the time, injects faults and inspects the cluster. Those
//! calls judge no property, so end with [`Session::settle`].
//!
//! ```
//! use std::time::Duration;
//! use swarmlab_core::lab::{Fault, Lab};
//!
//! # fn main() -> Result<(), swarmlab_core::lab::Error> {
//! let mut swarm = Lab::cluster(1, 2).start()?;
//! swarm.docker("docker service create --name web --replicas 3 nginx")?;
//! swarm.inject(Fault::crash("worker1"))?;
//! swarm.advance(Duration::from_secs(60));
//! assert_eq!(swarm.available("web")?, 3);
//! swarm.settle()?;
//! # Ok(())
//! # }
//! ```
//!
//! Core does no I/O: files come from [`Lab::files`].

pub use crate::tools::lab::{
    Assumption, Availability, Choice, ChoiceKind, ChoiceValue, ClusterBuilder, ClusterSnapshot,
    Counterexample, DeployMode, Error, FailureAction, Fault, Findings, Lab, Labels, Lose,
    NodeBuilder, NodeRole, NodeSnapshot, NodeState, OpenChoice, Operation, OperationKind, Outcome,
    Output, Problem, Property, PropertyPass, Report, RestartCondition, Search, SequenceFindings,
    SequenceSearch, ServiceBuilder, ServicePlacement, Session, Source, Task, TaskPlacement,
    TaskState, TriedOperations, UpdateOrder, Verdict, node,
};
