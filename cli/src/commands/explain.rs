//! `swarmlab explain`

use std::io::{self, Write as _};

use swarmlab_core::report::why;

use crate::args::{Color, Explain, ExplainFormat};
use crate::exit_code::ExitCode;
use crate::input::{self, HistoryRetention};
use crate::output::{self, complain};

/// Plays a scenario up to `--at` or its end, and explains a task, a service or a node at that time.
pub(crate) fn run(arguments: &Explain, color: Color) -> io::Result<ExitCode> {
    let loaded = input::load(
        &arguments.file,
        &arguments.overrides,
        HistoryRetention::Kept,
        arguments.limits.budget(),
        color,
    );
    let Some((_, mut simulation)) = loaded else {
        return Ok(ExitCode::Input);
    };

    match arguments.at {
        Some(at) => simulation.run_until(at),
        None => {
            simulation.run_to_end();
        }
    }
    if let Some((at, reason)) = simulation.over_budget() {
        complain!("swarmlab: at {at}, {reason}");
        return Ok(ExitCode::Failed);
    }

    // Failed steps and unplayed variants may make this another cluster than the user expects.
    for warning in why::unplayed_parts(&simulation) {
        complain!("warning: {warning}");
    }

    let explanation = match why::ask_about(&simulation, &arguments.name) {
        Ok(explanation) => explanation,
        Err(refusal) => {
            complain!("swarmlab: {refusal}");
            return Ok(ExitCode::Input);
        }
    };

    let mut out = output::stdout(color);
    match arguments.format {
        ExplainFormat::Text => write!(out, "{explanation}")?,
        ExplainFormat::Json => {
            let value = serde_json::to_value(&explanation).map_err(io::Error::other)?;
            out.write_json(&format!("{value:#}"))?;
        }
    }
    out.flush()?;
    Ok(ExitCode::Ok)
}
