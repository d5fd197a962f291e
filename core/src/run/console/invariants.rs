//! Conditions of a test, which are checked after every event.

use std::fmt;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::base::time::SimTime;
use crate::swarm::Swarm;

/// Says what is wrong with a swarm, if anything.
pub(crate) type InvariantCheck = Box<dyn Fn(&Swarm) -> Option<String> + Send + Sync>;

/// The conditions that have held so far, and the others.
#[derive(Clone, Default)]
pub(crate) struct CallerInvariants {
    // The checks only look, so a panic in one leaves the console intact.
    holding: Vec<Arc<AssertUnwindSafe<InvariantCheck>>>,
    /// Forks share the violations from before they parted, so it is enough that one reports them.
    broken: Vec<Arc<BrokenInvariant>>,
}

/// A violation, which fails the test if it is dropped before it was reported.
struct BrokenInvariant {
    /// What was wrong, with its time.
    what: String,
    at: SimTime,
    is_reported: AtomicBool,
}

impl CallerInvariants {
    pub(crate) fn add(&mut self, check: InvariantCheck) {
        self.holding.push(Arc::new(AssertUnwindSafe(check)));
    }

    /// Returns when the first invariant broke.
    pub(crate) fn first_broken_at(&self) -> Option<SimTime> {
        self.broken.first().map(|it| it.at)
    }

    pub(crate) fn check(&mut self, swarm: &Swarm) {
        self.holding.retain(|check| {
            let Some(what) = check.0(swarm) else {
                return true;
            };
            self.broken.push(Arc::new(BrokenInvariant {
                what: format!("at {}: {what}", swarm.kernel.now),
                at: swarm.kernel.now,
                is_reported: AtomicBool::new(false),
            }));
            false
        });
    }

    /// Whether there is a violation that [`report_violations`](Self::report_violations) has not
    /// returned yet.
    pub(crate) fn has_unreported_violation(&self) -> bool {
        self.broken
            .iter()
            .any(|broken| !broken.is_reported.load(Ordering::Relaxed))
    }

    /// Returns all violations. The caller has to pass them on to the test.
    pub(crate) fn report_violations(&self) -> Vec<String> {
        for broken in &self.broken {
            broken.is_reported.store(true, Ordering::Relaxed);
        }
        self.broken.iter().map(|it| it.what.clone()).collect()
    }
}

impl Drop for BrokenInvariant {
    fn drop(&mut self) {
        // A second panic would abort the whole test program.
        assert!(
            *self.is_reported.get_mut() || std::thread::panicking(),
            "a session has ended with a broken invariant:\n  {}",
            self.what
        );
    }
}

impl fmt::Debug for CallerInvariants {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let broken = self.broken.iter().map(|it| &it.what);
        f.debug_list().entries(broken).finish()
    }
}
