//! One run: the scenario that describes it, the simulation that plays it, the reports about it, and the
//! console in which it is typed line by line.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`, `docker`.
//! Modules, each using only those before it: `scenario`, `simulation`, `report`, `console`.

pub mod console;
pub mod report;
pub mod scenario;
pub mod simulation;
