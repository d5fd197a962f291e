//! Runs the variants of a scenario, and compares their outcomes side by side.
//!
//! ```
//! use swarmlab_core::experiment::Experiment;
//! use swarmlab_core::scenario::ParsedScenario;
//!
//! let (scenario, _) = ParsedScenario::parse(
//!     "
//!     cluster: {managers: 3}
//!     steps: [{at: 10s, crash: manager2}, {crash: manager3}]
//!     variants: [{name: three}, {name: five, set: [managers=5]}]
//!     ",
//! )?;
//! let result = Experiment::of(&scenario, &Default::default())?.seeds(10).run();
//! assert!(result.variants[0].answer.to_string().starts_with("The quorum is lost"));
//! assert!(result.variants[1].answer.to_string().starts_with("The quorum is kept"));
//! # Ok::<(), swarmlab_core::values::Diagnostics>(())
//! ```

pub use crate::tools::what_if::experiment::{
    CellOutcome, Experiment, ExperimentResult, FactTopic, MeasuredTopic, OutcomeCell, OutcomeFact,
    OutcomeRow, RunOutcome, ShownRun, StatedRule, SwarmRule, Timetable, VariantOutcome,
};
