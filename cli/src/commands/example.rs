//! `swarmlab example`: the scenarios that are built into the program.

use std::io::{self, Write as _};

use swarmlab_core::diagnostic::nearest;
use swarmlab_core::scenario::ParsedScenario;

use crate::args::{Color, Example};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};

/// Names and texts, sorted by name.
const SCENARIOS: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));

pub(crate) fn run(arguments: &Example) -> io::Result<ExitCode> {
    let Some(name) = &arguments.name else {
        let mut out = output::stdout(Color::Auto);
        let width = names().map(str::len).max().unwrap_or(0);
        for name in names() {
            writeln!(out, "{name:<width$}  {}", title(name))?;
        }
        out.flush()?;
        return Ok(ExitCode::Ok);
    };
    match find(name) {
        Some(text) => output::write_document(text)?,
        None => {
            let hint = nearest(name, names()).map(|name| format!(", but {name}"));
            let hint = hint.unwrap_or_default();
            complain!(
                "swarmlab: there is no example {name}{hint}; `swarmlab example` lists them all"
            );
            return Ok(ExitCode::Input);
        }
    }
    Ok(ExitCode::Ok)
}

/// The text of an example scenario.
pub(crate) fn find(name: &str) -> Option<&'static str> {
    let place = SCENARIOS.binary_search_by_key(&name, |(known, _)| known);
    place.ok().map(|place| SCENARIOS[place].1)
}

pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    SCENARIOS.iter().map(|(name, _)| *name)
}

fn title(name: &str) -> String {
    let scenario = find(name).and_then(|text| ParsedScenario::parse(text).ok());
    let title = scenario.and_then(|(parsed, _)| parsed.scenario.title);
    title.unwrap_or_default()
}
