//! Random clusters, services, scenes and plans for property tests.
//!
//! `guide.md` is the documentation of the public module.

mod command;
mod describe;
mod driver;
mod node;
mod plan;
mod play;
mod scene;
mod service;
mod story;

pub use driver::{Driver, run};
pub use node::{cluster, node};
pub use plan::{Plan, PlanStep, operations, plan, plan_with};
pub use scene::{Scene, StandingTask, TaskGroup, scene, scene_with};
pub use service::{demanding_service, service};
pub use story::{LabStory, clusters, sequences, stories};
