//! Strategies that test the model itself. They generate its own objects, also invalid ones.
//!
//! Inputs come in three sizes: a single `node` or `service`; a [`Scene`], the state at one
//! moment (a cluster, placed tasks, waiting tasks); and a [`Plan`], a sequence of steps (services
//! are created, scaled and removed, nodes fail and recover). All of them are plain data with a
//! readable `Debug` output.
//!
//! [`operations`] generates operators' commands: updates with all settings, rollbacks, global
//! services, jobs, and drains in between. [`Plan::play`] runs a plan with docker commands, and
//! [`Plan::to_scenario`] writes it as a scenario that `swarmlab run` replays with the same
//! fingerprint: include it in assertion messages to inspect a failing case.
//!
//! [`plan_with`] takes strategies for nodes and services, so you can fix the cluster, for example,
//! and randomize only the rest.

// `node` and `service` generate single objects, `scene` a state of the scheduler, and `plan` a
// sequence of steps. `driver` writes a scene or a plan to the store, while `play` runs a plan as
// docker commands, which `command` writes. `describe` prints the objects of a failing case.
mod command;
mod describe;
mod driver;
mod node;
mod plan;
mod play;
mod scene;
mod service;

pub(crate) use driver::{Driver, run};
pub(crate) use node::{cluster, node};
pub(crate) use plan::{Plan, PlanStep, operations, plan, plan_with};
pub(crate) use scene::{Scene, StandingTask, TaskGroup, scene, scene_with};
pub(crate) use service::{demanding_service, service};
