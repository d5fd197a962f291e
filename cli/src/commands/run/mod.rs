//! `swarmlab run`: decides for each input whether it is a `page`, an `experiment` or one
//! `scenario`.
//!
//! `source` reads an input. A scenario prints its `timeline` as it runs, and then its `result`.

pub(super) mod experiment;
mod page;
pub(super) mod result;
mod scenario;
mod source;
mod timeline;

use std::io::{self, Write as _};

use self::scenario::{options, play, usual_changes};
use self::source::RunInput;
use self::timeline::{BAD, HEADING};
use crate::args::{Color, Format, Run};
use crate::exit_code::ExitCode;
use crate::mask;
use crate::output::{self, SafeStdout, complain};

pub(crate) fn run(arguments: &Run, color: Color) -> io::Result<ExitCode> {
    let mut out = output::stdout(color);
    let is_one_page = matches!(&arguments.inputs.files[..], [path] if page::is_page(path));
    if arguments.write_marked.is_some() && !is_one_page {
        complain!("swarmlab: --write-marked copies one Markdown page: run it alone");
        return Ok(ExitCode::Input);
    }
    if source::is_one_cluster(arguments) {
        let code = dispatch(
            RunInput::of_cluster(arguments, color),
            true,
            arguments,
            color,
            &mut out,
        )?;
        return out.flush().map(|()| code);
    }
    let files = &arguments.inputs.files;
    if !arguments.picture.is_empty() && files.len() > 1 {
        complain!("swarmlab: --picture draws one scenario, and there are several: run it alone");
        return Ok(ExitCode::Input);
    }
    let is_one_document = matches!(arguments.format, Format::Html | Format::Junit);
    if (is_one_document || !arguments.report.is_empty()) && files.len() > 1 {
        complain!("swarmlab: a report has one scenario, and there are several: run it alone");
        return Ok(ExitCode::Input);
    }
    let mut tally = Tally::default();
    for (index, path) in files.iter().enumerate() {
        let is_first = index == 0;
        mask::next_file();
        tally.count(if page::is_page(path) {
            page::run(path, arguments, color, &mut out)?
        } else {
            dispatch(
                RunInput::of_file(path, arguments, color),
                is_first,
                arguments,
                color,
                &mut out,
            )?
        });
        out.flush()?;
    }
    if files.len() > 1 && arguments.format == Format::Text {
        writeln!(out, "\n{tally}")?;
    }
    out.flush()?;
    Ok(tally.worst)
}

/// The number of files by exit code, and the worst code.
#[derive(Default)]
struct Tally {
    counts: [usize; 3],
    worst: ExitCode,
}

impl Tally {
    fn count(&mut self, code: ExitCode) {
        if let Some(count) = self.counts.get_mut(code as usize) {
            *count += 1;
        }
        self.worst = self.worst.max(code);
    }
}

impl std::fmt::Display for Tally {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let [ok, failed, wrong] = self.counts;
        write!(
            f,
            "{HEADING}{} files{HEADING:#}: {ok} as expected",
            ok + failed + wrong
        )?;
        if failed > 0 {
            write!(f, ", {BAD}{failed} that fail{BAD:#}")?;
        }
        if wrong > 0 {
            write!(f, ", {BAD}{wrong} that cannot be simulated{BAD:#}")?;
        }
        Ok(())
    }
}

/// Plays an input: alone, or as an experiment.
fn dispatch(
    loaded: io::Result<Option<RunInput>>,
    is_first: bool,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let Ok(Some(mut source)) = loaded.inspect_err(|error| complain!("swarmlab: {error}")) else {
        return Ok(ExitCode::Input);
    };
    let name = source.path.display();
    if arguments.repair {
        complain!("swarmlab: {name}: --repair is for Markdown pages; run a scenario without it");
        return Ok(ExitCode::Input);
    }
    if !is_first && arguments.format == Format::Text {
        writeln!(out)?;
    }
    let code = if !arguments.variations().is_empty()
        || source.scenario.variant_names().next().is_some()
    {
        experiment::run(&mut source, arguments, color, out)?
    } else if arguments.replay.is_some() {
        match usual_changes(arguments, &source.scenario) {
            Some(variants) => experiment::replay(&variants, &source, arguments, color, out)?,
            None => {
                return Err(io::Error::other(format!(
                    "--replay is for variants, and {name} has none: add --vary"
                )));
            }
        }
    } else if arguments.seeds.is_some() && !arguments.what_if {
        complain!(
            "swarmlab: --seeds is for variants, and {name} has none: add --vary, or use `swarmlab sweep --seeds`"
        );
        ExitCode::Input
    } else {
        play(
            &source,
            (&source.scenario, options(arguments)),
            arguments,
            color,
            out,
        )?
    };
    Ok(if source.lacks_stacks {
        code.max(ExitCode::Failed)
    } else {
        code
    })
}
