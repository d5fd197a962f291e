//! Keeps a law of the form "if this, then that" from passing without one case that has the "if".

use proptest::prelude::*;

/// Even a law with few cases may draw this many to find one that meets its premise.
const ATTEMPT_COUNT: u32 = 200;

/// Configures a law that uses [`assert_premise`].
pub(crate) fn cases(count: u32) -> ProptestConfig {
    ProptestConfig {
        max_global_rejects: ATTEMPT_COUNT.max(count),
        ..crate::cases(count)
    }
}

/// Rejects every case until one has met the premise. So an unlucky seed only draws more cases, and
/// a law that checks nothing fails.
macro_rules! assert_premise {
    ($is_met:expr) => {{
        use std::sync::atomic::{AtomicBool, Ordering};

        static WAS_MET: AtomicBool = AtomicBool::new(false);
        WAS_MET.fetch_or($is_met, Ordering::Relaxed);
        proptest::prop_assume!(
            WAS_MET.load(Ordering::Relaxed),
            "no case has met the premise `{}`",
            stringify!($is_met)
        );
    }};
}
pub(crate) use assert_premise;
