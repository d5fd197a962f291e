//! Simulation: runs a scenario.
//!
//! This is the entry point for the command line, the browser and tests. A simulation can run event
//! by event, seek to any moment, fork, execute commands at any time, and explain placements.
//!
//! ```
//! use swarmlab_core::scenario::ParsedScenario;
//! use swarmlab_core::simulation::{End, RunOptions, Simulation};
//!
//! let text = "{cluster: {managers: 1}, steps: [{run: docker service create --name web nginx}]}";
//! let (scenario, _warnings) = ParsedScenario::parse(text)?;
//! let mut run = Simulation::start(&scenario, &RunOptions::default())?;
//! run.step();
//! let mut fork = run.fork();
//! assert_eq!((run.run_to_end(), fork.run_to_end()), (End::Quiet, End::Quiet));
//! assert_eq!(run.fingerprint(), fork.fingerprint());
//! # Ok::<(), swarmlab_core::values::Diagnostics>(())
//! ```

pub use crate::run::simulation::{
    Budget, End, ExpectationOutcome, Input, Judgement, RunOptions, Simulation, Subject,
};
