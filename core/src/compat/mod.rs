//! All aliases: the names that released versions had for items that have moved or were renamed.
//!
//! The core itself uses none of them. `cargo xtask test --only api` checks that none is missing.
//!
//! A renamed type of 0.1.0 is a re-export, because a type alias cannot stand in for it in `use Enum::*`.
//! Rust cannot deprecate a re-export; the other aliases warn.

mod functions;
mod members;
pub(crate) mod paths;
