//! Random clusters, services and stories for property tests.
//!
#![doc = include_str!("strategies.md")]

pub use crate::tools::lab::strategies::{
    DrawnOperation, LabStory, PlacementCase, PlacementCases, ServiceFeature, any_clusters, choices,
    clusters, placements, placements_on, sequences, services_on, stories, stories_on,
};
