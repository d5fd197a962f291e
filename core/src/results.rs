//! The parts of what a run, a search or a question returns.
//!
//! ```
//! use swarmlab_core::lab::{Lab, ServiceBuilder};
//! use swarmlab_core::results::Why;
//!
//! let db = ServiceBuilder::new("db").constraint("node.labels.disk==ssd");
//! let why: Why = Lab::cluster(1, 2).service(&db).play(&[])?.explain("db.1")?;
//! assert!(why.to_string().contains("db.1 cannot be placed"));
//! # Ok::<(), swarmlab_core::lab::Error>(())
//! ```

pub use crate::base::kernel::Fingerprint;
pub use crate::manager::scheduler::explain::{
    Explanation, PlacementReason, PlacementRule, RivalNode,
};
pub use crate::run::availability::running::Availability;
pub use crate::run::availability::uptime::ServiceUptime;
pub use crate::run::cause::CauseChain;
pub use crate::run::report::document::Document;
pub use crate::run::report::finding::{FindingSeverity, RatedFinding};
pub use crate::run::report::outcome::{Expected, UnplacedTasks, Update};
pub use crate::run::report::problems::{ProblemSeverity, RestartLoop, ShortService};
pub use crate::run::report::stalls::Stall;
pub use crate::run::report::traffic::TrafficView;
pub use crate::run::report::verdict::{
    BugExposure, Certainty, CertaintyKind, DecidingBug, DecidingRace, Odds, SnapshotDate,
};
pub use crate::run::report::why::{
    NodeExplanation, PlacementEvent, PlacementEventKind, ServiceExplanation, Why,
};
pub use crate::state::message::Message;
pub use crate::tools::check::conclusion::counterexample::StoryStep;
pub use crate::tools::check::conclusion::failures::findings::Finding;
pub use crate::tools::check::conclusion::failures::odds::WayOdds;
pub use crate::tools::check::conclusion::operations::findings::SequenceFinding;
pub use crate::tools::check::operations::tree::Coverage;
pub use crate::tools::deploy::maintenance::Maintenance;
pub use crate::tools::deploy::plan::DeploymentPlan;
pub use crate::tools::deploy::sizing::Sizing;
