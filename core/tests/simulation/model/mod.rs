//! The simulated swarm: agents, managers, engines and their races.

mod agents;
mod assertions;
mod choices;
mod contests;
mod convergence;
mod docker_29;
mod engine_bugs;
mod engine_model;
mod failover;
mod image_knowledge;
mod managers;
mod memory;
mod odds;
mod redeployments;
mod registries;
mod runner;
mod spec_forms;
mod stored_managers;
