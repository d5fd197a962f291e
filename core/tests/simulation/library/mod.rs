//! The Rust API for tests, and the entry points of earlier releases.

mod crowded_shop;
mod empty_passes;
mod false_properties;
mod first_release;
mod lab;
mod lab_operations;
mod lab_strategies;
mod one_call;
mod released;
mod tried_operations;
mod tutorial;
