//! Building blocks without swarm logic: time, IDs, random numbers, the simulation kernel, and the
//! readers of YAML and Go templates.
//!
//! May use: nothing. Modules, each using only those before it: `budget`, `time`, `rng`, `go_map`,
//! `collections`, `ids`, `units`, `escape`, `classified`, `credentials`, `placeholder`, `kernel`,
//! `diagnostic`, `mask`, `yaml`, `go_template`, `plural`, `encoding`, `text_layout`.

pub(crate) mod budget;
pub(crate) mod classified;
pub(crate) mod collections;
pub(crate) mod credentials;
pub(crate) mod diagnostic;
pub(crate) mod encoding;
pub(crate) mod escape;
pub(crate) mod go_map;
pub(crate) mod go_template;
pub(crate) mod ids;
pub(crate) mod kernel;
pub(crate) mod mask;
pub(crate) mod placeholder;
pub(crate) mod plural;
pub(crate) mod rng;
pub(crate) mod text_layout;
pub(crate) mod time;
pub(crate) mod units;
pub(crate) mod yaml;
