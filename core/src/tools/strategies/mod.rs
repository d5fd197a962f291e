//! Random clusters, services and stories for property tests.
//!
#![doc = include_str!("guide.md")]

mod chance;
mod machines;
mod model;
mod placement;
mod shrink;
mod story;

// For tests of users' own clusters and stacks.
pub use chance::choices;
pub use machines::clusters;
pub use placement::{any_clusters, services_on};
pub use story::{LabStory, sequences, stories, stories_on};

pub use crate::tools::cases::{
    DrawnOperation, PlacementCase, PlacementCases, ServiceFeature, placements, placements_on,
};

// For tests of the model itself, which only this crate has.
#[doc(hidden)]
pub use model::{
    Driver, Plan, PlanStep, Scene, StandingTask, TaskGroup, cluster, demanding_service, node,
    operations, plan, plan_with, run, scene, scene_with, service,
};
