//! `swarmlab check`: many runs of one scenario, under failures or after sequences of operations.
//!
//! There are two searches: `failures` injects faults, and `operations` tries operations in a row.
//! Both take their requirements from the run without failures, have one scheduler share their runs,
//! and end in one conclusion. Each run depends on its scenario only, so callers can play the runs
//! in parallel; the core has no threads.
//!
//! Modules, each using only those before it: `requirements`, `rounds`, `failures`, `operations`,
//! `conclusion`.

pub(crate) mod conclusion;
pub(crate) mod failures;
pub(crate) mod operations;
pub(crate) mod requirements;
pub(crate) mod rounds;
