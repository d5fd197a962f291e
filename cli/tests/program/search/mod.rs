//! `swarmlab check`, and many runs in parts.

mod check;
mod counterexamples;
mod merge;
mod network_waits;
mod restart_loops;
