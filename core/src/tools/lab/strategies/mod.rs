//! Random clusters, services and stories for property tests.

mod chance;
mod machines;
mod placement;
mod shrink;
mod story;

// For tests of users' own clusters and stacks.
pub use chance::choices;
pub use machines::clusters;
pub use placement::{any_clusters, services_on};
pub use story::{LabStory, sequences, stories, stories_on};

pub use crate::tools::lab::cases::{
    DrawnOperation, PlacementCase, PlacementCases, ServiceFeature, placements, placements_on,
};
