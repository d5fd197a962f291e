//! How requests would have ended with other service settings.
//!
//! The scenario runs again with the same seed and one changed setting at a time, so the difference
//! comes from that setting.

use serde::Serialize;

use super::outcome::Update;
use super::traffic::TrafficView;
use crate::base::time::SECOND;
use crate::state::context::Amendment;

/// The changes to service settings that a what-if tries, each with its label. The label is docker's
/// flag where there is one.
pub(crate) const AMENDMENTS: [(&str, Amendment); 7] = [
    ("as it is", NOTHING),
    (
        "with a health check",
        Amendment {
            health_check: true,
            ..NOTHING
        },
    ),
    (
        "--update-order start-first",
        Amendment {
            start_first: true,
            ..NOTHING
        },
    ),
    (
        "both of them",
        Amendment {
            health_check: true,
            start_first: true,
            ..NOTHING
        },
    ),
    (
        "--stop-grace-period 1m",
        Amendment {
            stop_grace_ns: Some(60 * SECOND),
            ..NOTHING
        },
    ),
    (
        "--update-parallelism 1",
        Amendment {
            parallelism: Some(1),
            ..NOTHING
        },
    ),
    (
        "--update-parallelism 2",
        Amendment {
            parallelism: Some(2),
            ..NOTHING
        },
    ),
];

const NOTHING: Amendment = Amendment {
    health_check: false,
    start_first: false,
    stop_grace_ns: None,
    parallelism: None,
};

/// A run with changed settings.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Case"))]
pub struct WhatIfCase {
    /// The change.
    pub change: &'static str,
    /// The results of the requests of each client.
    pub traffic: Vec<TrafficView>,
    /// How long the last update of each service took, if it ended.
    pub updates: Vec<Update>,
}

/// The runs of a what-if, one for each changed setting. The first is the unchanged run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct Cases(pub Vec<WhatIfCase>);
