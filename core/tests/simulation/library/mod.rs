//! The Rust API for tests.

mod crowded_shop;
mod empty_passes;
mod false_properties;
mod lab;
mod lab_operations;
mod lab_strategies;
mod one_call;
mod tried_operations;
mod tutorial;
