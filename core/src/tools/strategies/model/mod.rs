//! Strategies that test the model itself. They generate its own objects, also invalid ones.
//!
//! `node` and `service` generate single objects, `scene` a state of the scheduler, and `plan` a
//! sequence of steps. `driver` writes a scene or a plan to the store, while `play` runs a plan as
//! docker commands, which `command` writes. `describe` prints the objects of a failing case.

mod command;
mod describe;
mod driver;
mod node;
mod plan;
mod play;
mod scene;
mod service;

pub use driver::{Driver, run};
pub use node::{cluster, node};
pub use plan::{Plan, PlanStep, operations, plan, plan_with};
pub use scene::{Scene, StandingTask, TaskGroup, scene, scene_with};
pub use service::{demanding_service, service};
