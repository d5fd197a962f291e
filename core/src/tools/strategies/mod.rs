//! Random clusters, services, scheduler states and sequences of steps for property tests.
//!
#![doc = include_str!("guide.md")]

mod chance;
mod command;
mod describe;
mod driver;
mod machines;
mod node;
mod placement;
mod plan;
mod play;
mod scene;
mod service;
mod shrink;
mod story;

pub use chance::choices;
pub use driver::{Driver, run};
pub use machines::clusters;
pub use node::{cluster, node};
pub use placement::{any_clusters, services_on};
pub use plan::{Plan, PlanStep, operations, plan, plan_with};
pub use scene::{Scene, StandingTask, TaskGroup, scene, scene_with};
pub use service::{demanding_service, service};
pub use story::{LabStory, sequences, stories, stories_on};

pub use crate::tools::cases::{
    DrawnOperation, PlacementCase, PlacementCases, ServiceFeature, placements, placements_on,
};

pub use crate::compat::in_tools_strategies::*;
