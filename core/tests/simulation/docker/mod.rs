//! Docker commands, stack files and the Engine API.

pub(crate) mod commands;
mod containers;
mod engines;
mod flags;
mod ignored;
mod logs;
mod pipes;
mod progress;
mod shell;
mod stack_config;
pub(crate) mod stack_files;
pub(crate) mod stacks;
mod standalone;
mod swarm;
mod templates;
mod volumes;
