//! The name by which users refer to the tasks of a slot: `web.3`, or `agent.w1.lan` for a global
//! service.
//!
//! The name of a service has no dots, so it ends at the first one. A hostname may have dots and may
//! be a number, so only the mode of the service says what the rest means.

use std::fmt;

/// The name of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TaskName<'n> {
    pub(crate) service: &'n str,
    /// The number of its slot, or the hostname of its node.
    pub(crate) slot_or_node: &'n str,
}

impl<'n> TaskName<'n> {
    /// A text without a dot is the name of a service, and of none of its tasks.
    pub(crate) fn parse(text: &'n str) -> Self {
        let (service, slot_or_node) = text.split_once('.').unwrap_or((text, ""));
        Self {
            service,
            slot_or_node,
        }
    }

    /// The slot, if the service has slots.
    pub(crate) fn slot(self) -> Option<u64> {
        self.slot_or_node.parse().ok()
    }
}

impl fmt::Display for TaskName<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.service, self.slot_or_node)
    }
}
