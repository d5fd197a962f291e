//! One run: the scenario that describes it, the simulation that plays it, what can be read from it,
//! and the console in which it is typed line by line.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`, `docker`. Modules, each using
//! only those before it: `scenario`, `simulation`, `mask`, `availability`, `cause`, `moments`,
//! `report`, `view`, `console`.

pub(crate) mod availability;
pub(crate) mod cause;
pub(crate) mod console;
pub(crate) mod mask;
pub(crate) mod moments;
pub(crate) mod report;
pub(crate) mod scenario;
pub(crate) mod simulation;
pub(crate) mod view;
