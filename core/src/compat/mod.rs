//! All aliases: the names that released versions had for items that have moved or were renamed.
//!
//! The core itself uses none of them. `cargo xtask test --only api` checks that none is missing.

mod members;
pub(crate) mod paths;
