//! Decides which runs a search plays, without knowing what they are about.
//!
//! `draws` lists the ties and timings of one run, and `run_scheduler` shares the directed runs
//! among many such lists. `random` shares the random runs, and a `recipe` repeats one run of either
//! kind.

pub(crate) mod draws;
pub(crate) mod listing;
pub(crate) mod random;
pub(crate) mod recipe;
pub(crate) mod run_scheduler;

/// A progress callback, called before each run with the numbers of finished and known runs. False
/// stops the search.
pub type GoOn<'f> = &'f dyn Fn(usize, usize) -> bool;
