//! Conditions of a test, which are checked after every event.

use std::fmt;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use crate::swarm::Swarm;

/// Says what is wrong with a swarm, if anything.
pub(crate) type InvariantCheck = Box<dyn Fn(&Swarm) -> Option<String> + Send + Sync>;

/// The conditions that have held so far, and the others.
#[derive(Clone, Default)]
pub(crate) struct CallerInvariants {
    // They only look, so a panic in one leaves the console intact.
    holding: Vec<Arc<AssertUnwindSafe<InvariantCheck>>>,
    /// What was wrong, each with its time.
    pub(crate) violations: Vec<String>,
}

impl CallerInvariants {
    pub(crate) fn add(&mut self, check: InvariantCheck) {
        self.holding.push(Arc::new(AssertUnwindSafe(check)));
    }

    pub(crate) fn check(&mut self, swarm: &Swarm) {
        self.holding.retain(|check| {
            let Some(what) = check.0(swarm) else {
                return true;
            };
            self.violations
                .push(format!("at {}: {what}", swarm.kernel.now));
            false
        });
    }
}

impl fmt::Debug for CallerInvariants {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.violations.fmt(f)
    }
}
