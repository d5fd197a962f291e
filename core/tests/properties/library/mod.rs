//! The strategies for users, and the examples that use them.

mod beliefs;
mod one_call;
mod placement_cases;
mod placement_guide;
mod reach;
