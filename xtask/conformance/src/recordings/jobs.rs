//! Finds removed jobs, for the rule about the tasks that they leave behind.

use std::collections::BTreeMap;

use super::Recording;

/// When jobs were removed, by service name.
pub(super) fn removed(recording: &Recording) -> BTreeMap<&str, f64> {
    recording
        .services
        .iter()
        .filter(|change| change.action == "remove" && change.mode.contains("job"))
        .map(|change| (change.service.as_str(), change.t))
        .collect()
}
