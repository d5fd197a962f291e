//! `swarmlab example`: prints or lists the built-in scenarios, or writes the samples of the manual.

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::internal::diagnostic::nearest;
use swarmlab_core::scenario::ParsedScenario;

use crate::args::{Color, Example};
use crate::examples::{find, manual_files, names};
use crate::exit_code::ExitCode;
use crate::files;
use crate::output::{self, complain};

/// The commands of the manual write their results into this folder.
const RESULTS_FOLDER: &str = "target";

pub(crate) fn run(arguments: &Example) -> io::Result<ExitCode> {
    if let Some(folder) = &arguments.write {
        write_samples(folder)?;
        return Ok(ExitCode::Ok);
    }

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

/// Writes the files of the manual that a folder lacks, and lists those that it has already.
fn write_samples(folder: &Path) -> io::Result<()> {
    // The list is printed afterwards, so that a closed pipe cannot leave the folder incomplete.
    let mut list = String::new();
    let written = write_missing_samples(folder, &mut list);
    let printed = output::write_document(&list);
    written.and(printed)
}

/// Writes the samples up to the first error, and adds a line to `list` for each that is kept.
fn write_missing_samples(folder: &Path, list: &mut String) -> io::Result<()> {
    let samples = manual_files();
    let mut written_count = 0;
    for (name, content) in &samples {
        let path = folder.join(name);
        if files::write_new(&path, content)? {
            written_count += 1;
        } else {
            let _ = writeln!(list, "kept {}, which exists", path.display());
        }
    }

    // A file of this name is the user's too, and only concerns the commands that write there.
    let results = folder.join(RESULTS_FOLDER);
    if results.symlink_metadata().is_err() {
        std::fs::create_dir(&results).map_err(|error| files::explained(&results, &error))?;
    }

    let _ = writeln!(
        list,
        "{written_count} files written, {} kept. Run the commands of the manual in `{}`.",
        samples.len() - written_count,
        folder.display()
    );
    Ok(())
}

fn title(name: &str) -> String {
    let scenario = find(name).and_then(|text| ParsedScenario::parse(text).ok());
    let title = scenario.and_then(|(parsed, _)| parsed.title);
    title.unwrap_or_default()
}
