//! SwarmKit's own tests, rebuilt. They are one program, because each one has to link the whole core.

mod jobs;
mod orchestrator;
mod scheduler;
mod updater;
