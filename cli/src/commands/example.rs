//! `swarmlab example`: prints or lists the built-in scenarios.

use std::io::{self, Write as _};

use swarmlab_core::diagnostic::nearest;
use swarmlab_core::scenario::ParsedScenario;

use crate::args::{Color, Example};
use crate::examples::{find, names};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};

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

    let Some(text) = find(name) else {
        let hint = nearest(name, names())
            .map(|name| format!(", but {name}"))
            .unwrap_or_default();
        complain!("swarmlab: there is no example {name}{hint}; `swarmlab example` lists them all");
        return Ok(ExitCode::Input);
    };
    output::write_document(text)?;
    Ok(ExitCode::Ok)
}

fn title(name: &str) -> String {
    let scenario = find(name).and_then(|text| ParsedScenario::parse(text).ok());
    let title = scenario.and_then(|(parsed, _)| parsed.scenario.title);
    title.unwrap_or_default()
}
