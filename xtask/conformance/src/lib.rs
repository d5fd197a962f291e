//! Conformance tests: compares the model with recorded decisions of the real SwarmKit.
//!
//! The recordings are in `xtask/conformance/data`, or in any directory with the same layout. Each
//! kind of vector has a module that parses the lines, plays them on the model and gives a
//! [`Verdict`] for each. [`table`] counts and prints the verdicts. Intended differences have a rule
//! in [`known`].

pub mod command;
pub mod constraints;
pub mod days;
pub mod deployments;
pub mod downtime;
pub mod exact;
pub mod failover;
pub mod failures;
pub mod known;
pub mod mesh;
pub mod native;
pub mod odds;
pub mod orchestration;
pub mod placement;
pub mod random;
pub mod recordings;
pub mod recovery;
pub mod source;
pub mod summary;
pub mod table;

mod scene;

pub use source::Source;
pub use table::{Difference, Report, Verdict};

/// Judges all data of a source, or only the rows that `only` selects.
pub fn run(source: &Source, only: Option<&str>) -> anyhow::Result<Report> {
    let mut report = Report::new(only);
    random::run(source, &mut report)?;
    exact::run(source, &mut report)?;
    placement::run(source, &mut report)?;
    constraints::run(source, &mut report)?;
    orchestration::run(source, &mut report)?;
    recordings::run(source, &mut report)?;
    deployments::run(source, &mut report)?;
    mesh::run(source, &mut report)?;
    downtime::run(source, &mut report)?;
    odds::run(source, &mut report)?;
    recovery::run(source, &mut report)?;
    failover::run(source, &mut report)?;
    failures::run(source, &mut report)?;
    days::run(source, &mut report)?;
    Ok(report)
}
