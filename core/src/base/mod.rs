//! Building blocks without swarm logic: time, IDs, random numbers, the simulation kernel, and the
//! readers of YAML and Go templates.
//!
//! May use: nothing. Modules, each using only those before it: `budget`, `time`, `rng`, `go_map`,
//! `collections`, `ids`, `units`, `escape`, `classified`, `credentials`, `placeholder`, `kernel`,
//! `diagnostic`, `mask`, `yaml`, `go_template`, `plural`.

pub(crate) mod budget;
pub(crate) mod classified;
pub mod collections;
pub(crate) mod credentials;
pub mod diagnostic;
pub mod escape;
pub(crate) mod go_map;
pub(crate) mod go_template;
pub mod ids;
pub mod kernel;
pub(crate) mod mask;
pub(crate) mod placeholder;
pub(crate) mod plural;
pub mod rng;
pub mod time;
pub mod units;
pub mod yaml;
