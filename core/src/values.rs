//! Times, units, options, diagnostics and the state of a swarm, which scenarios and simulations
//! take and return.
//!
//! ```
//! use swarmlab_core::scenario::ParsedScenario;
//! use swarmlab_core::values::{SimTime, Ties};
//!
//! let (scenario, _warnings) = ParsedScenario::parse("{cluster: {managers: 1}, until: 1m}")?;
//! assert_eq!((scenario.until, scenario.ties), (Some(SimTime::from_secs(60)), Ties::ByName));
//! # Ok::<(), swarmlab_core::values::Diagnostics>(())
//! ```

pub use crate::base::diagnostic::{Diagnostic, Diagnostics, Span};
pub use crate::base::kernel::Moment;
pub use crate::base::mask::ValueMask;
pub use crate::base::time::SimTime;
pub use crate::base::units::{Bytes, Cpus, Duration};
pub use crate::run::report::accepted::AcceptedFindings;
pub use crate::state::chance::{ChoiceList, ChoiceMade, Ties};
pub use crate::state::context::{Record, RecordKind};
pub use crate::swarm::Swarm;
