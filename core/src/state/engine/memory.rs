//! How much memory the containers of an image use.

use crate::base::units::{Bytes, Leak};

/// The keys `memory` and `leak` of an image.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ImageMemory {
    /// What a process takes when it starts.
    pub(crate) initial: Option<Bytes>,
    /// What it takes in addition as time passes.
    pub(crate) leak: Option<Leak>,
}

impl ImageMemory {
    pub(crate) fn is_stated(self) -> bool {
        self != Self::default()
    }

    pub(crate) fn initial_bytes(self) -> u64 {
        self.initial.map_or(0, |it| it.0)
    }

    pub(crate) fn leak_bytes_per_second(self) -> u64 {
        self.leak.map_or(0, Leak::bytes_per_second)
    }
}
