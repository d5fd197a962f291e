//! What a run shows beyond its expectations.

pub mod finding {
    //! What is wrong in a run.

    pub use crate::run::report::finding::of;
}
