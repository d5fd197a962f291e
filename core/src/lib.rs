//! A deterministic simulator of Docker Swarm, for tests. It runs docker commands, stack files and
//! failures in simulated time. The same input and seed give the same run, and the crate does no
//! I/O.
//!
#![doc = include_str!("front_page.md")]

// The layers, from the ground up. The header of each says which others it may use.
mod base;

mod shell;

mod state;

mod manager;
mod node;

mod swarm;

mod docker;

mod run;

mod tools;

// Only these files export items, and each lists them by name.
pub mod experiment;
pub mod lab;
pub mod model;
pub mod report;
pub mod results;
pub mod scenario;
pub mod simulation;
#[cfg(feature = "proptest")]
pub mod strategies;
pub mod values;

#[doc(hidden)]
pub mod internal;
