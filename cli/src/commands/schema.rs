//! `swarmlab schema`
//!
//! The command prints files that `cargo xtask generate` has written, so that an install does not
//! compile the code that derives them.

use std::io::{self, Write as _};

use crate::args::{Schema, SchemaOf};
use crate::exit_code::ExitCode;

pub(crate) fn run(arguments: &Schema) -> io::Result<ExitCode> {
    let schema = match arguments.of {
        SchemaOf::Scenario => include_str!("../../schemas/scenario.json"),
        SchemaOf::Run => include_str!("../../schemas/run.json"),
        SchemaOf::Experiment => include_str!("../../schemas/experiment.json"),
        SchemaOf::Plan => include_str!("../../schemas/plan.json"),
        SchemaOf::Lint => include_str!("../../schemas/lint.json"),
        SchemaOf::Maintain => include_str!("../../schemas/maintain.json"),
        SchemaOf::Size => include_str!("../../schemas/size.json"),
        SchemaOf::Check => include_str!("../../schemas/check.json"),
        SchemaOf::Sequences => include_str!("../../schemas/sequences.json"),
        SchemaOf::Sweep => include_str!("../../schemas/sweep.json"),
        SchemaOf::Explain => include_str!("../../schemas/explain.json"),
        SchemaOf::ExplainService => include_str!("../../schemas/explain-service.json"),
        SchemaOf::ExplainNode => include_str!("../../schemas/explain-node.json"),
        SchemaOf::Compare => include_str!("../../schemas/compare.json"),
        SchemaOf::Mark => include_str!("../../schemas/mark.json"),
        SchemaOf::Project => include_str!("../../schemas/project.json"),
    };
    io::stdout().write_all(schema.as_bytes())?;
    Ok(ExitCode::Ok)
}

/// All schemas by name, derived from the types that are read and written.
#[cfg(feature = "schema")]
pub fn derive_schemas() -> Vec<(&'static str, serde_json::Value)> {
    use swarmlab_core::internal::check::Findings;
    use swarmlab_core::internal::check::SequenceFindings;
    use swarmlab_core::internal::course::marks::MarkedSession;
    use swarmlab_core::internal::lint::LintReport;
    use swarmlab_core::internal::maintenance::Maintenance;
    use swarmlab_core::internal::plan;
    use swarmlab_core::internal::project::ProjectFacts;
    use swarmlab_core::internal::report::schema;
    use swarmlab_core::internal::report::why::{NodeExplanation, ServiceExplanation, Why};
    use swarmlab_core::internal::sizing::Sizing;
    use swarmlab_core::scenario;

    use super::{compare, explain, run, sweep};

    vec![
        ("scenario", scenario::json_schema()),
        ("run", schema::of::<run::result::Record<'_>>("swarmlab run")),
        (
            "experiment",
            schema::of::<run::experiment::Record<'_>>("swarmlab run, with variants"),
        ),
        ("plan", plan::json_schema()),
        ("lint", schema::of::<LintReport>("swarmlab lint")),
        ("maintain", schema::of::<Maintenance>("swarmlab maintain")),
        ("size", schema::of::<Sizing>("swarmlab size")),
        ("check", schema::of::<Findings>("swarmlab check")),
        (
            "sequences",
            schema::of::<SequenceFindings>("swarmlab check --depth"),
        ),
        ("sweep", schema::of::<sweep::Record<'_>>("swarmlab sweep")),
        (
            "explain",
            schema::of::<explain::Record<'_, Why>>("swarmlab explain"),
        ),
        (
            "explain-service",
            schema::of::<explain::Record<'_, ServiceExplanation>>("swarmlab explain SERVICE"),
        ),
        (
            "explain-node",
            schema::of::<explain::Record<'_, NodeExplanation>>("swarmlab explain NODE"),
        ),
        (
            "compare",
            schema::of::<compare::Record<'_>>("swarmlab compare"),
        ),
        ("mark", schema::of::<Vec<MarkedSession>>("swarmlab mark")),
        ("project", ProjectFacts::json_schema()),
    ]
}
