//! One run: the scenario that describes it, the simulation that plays it, what can be read from it,
//! and the console in which it is typed line by line.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`, `docker`. Modules, each using
//! only those before it: `scenario`, `simulation`, `mask`, `availability`, `cause`, `moments`,
//! `report`, `view`, `console`.

pub mod availability;
pub mod cause;
pub mod console;
pub mod mask;
pub mod moments;
pub mod report;
pub mod scenario;
pub mod simulation;
pub mod view;
