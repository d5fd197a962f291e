//! Laws of the scheduler, and the naive model that they compare it with.

mod load;
pub(crate) mod oracle;
mod placement;
mod reasons;
pub(crate) mod scene;
mod spread;
