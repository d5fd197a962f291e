//! `swarmlab run`: decides for each input whether it is a `page`, an `experiment` or one
//! `scenario`.
//!
//! `request` reads an input. A scenario prints its `timeline` as it runs, and then its `result`.
//! A page ends with a `page_report`.

pub(super) mod experiment;
pub(super) mod page;
mod page_report;
mod request;
pub(super) mod result;
mod scenario;
mod timeline;

use std::io::{self, Write as _};

use self::timeline::{BAD, HEADING};
use crate::args::{Color, Format, Run};
use crate::exit_code::ExitCode;
use crate::mask;
use crate::output::{self, SafeStdout, complain};
use crate::run_input::RunInput;

pub(crate) fn run(arguments: &Run, color: Color) -> io::Result<ExitCode> {
    let mut out = output::stdout(color);
    let is_one_page = matches!(&arguments.inputs.files[..], [path] if page::is_page(path));
    if arguments.write_marked.is_some() && !is_one_page {
        complain!("swarmlab: --write-marked copies one Markdown page: run it alone");
        return Ok(ExitCode::Input);
    }

    if request::is_one_cluster(arguments) {
        let code = match accept_or_report(request::read_cluster(arguments, color), arguments) {
            Some(source) => play_input(source, arguments, color, &mut out)?,
            None => ExitCode::Input,
        };
        out.flush()?;
        return Ok(code);
    }
    run_files(arguments, color, &mut out)
}

/// Explains why the options cannot be used with several files, if they cannot.
fn why_one_file_only(arguments: &Run) -> Option<&'static str> {
    let is_one_document = matches!(arguments.format, Format::Html | Format::Junit);
    if !arguments.picture.is_empty() {
        Some("--picture draws one scenario")
    } else if is_one_document || !arguments.report.is_empty() {
        Some("a report has one scenario")
    } else {
        None
    }
}

/// Plays scenario files and pages one after the other, and returns the worst exit code.
fn run_files(arguments: &Run, color: Color, out: &mut SafeStdout) -> io::Result<ExitCode> {
    let files = &arguments.inputs.files;
    if files.len() > 1
        && let Some(why) = why_one_file_only(arguments)
    {
        complain!("swarmlab: {why}, and there are several: run it alone");
        return Ok(ExitCode::Input);
    }

    let mut tally = Tally::default();
    for (index, path) in files.iter().enumerate() {
        mask::forget_values();
        let code = if page::is_page(path) {
            page::run(path, arguments, color, out)?
        } else if let Some(source) =
            accept_or_report(request::read_file(path, arguments, color), arguments)
        {
            if index > 0 && arguments.format == Format::Text {
                writeln!(out)?;
            }
            play_input(source, arguments, color, out)?
        } else {
            ExitCode::Input
        };
        tally.count(code);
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
    ok: usize,
    failed: usize,
    invalid: usize,
    worst: ExitCode,
}

impl Tally {
    fn count(&mut self, code: ExitCode) {
        match code {
            ExitCode::Ok => self.ok += 1,
            ExitCode::Failed => self.failed += 1,
            ExitCode::Input => self.invalid += 1,
            ExitCode::Changes | ExitCode::PipeClosed => {}
        }
        self.worst = self.worst.max(code);
    }
}

impl std::fmt::Display for Tally {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            ok,
            failed,
            invalid,
            ..
        } = *self;
        write!(
            f,
            "{HEADING}{} files{HEADING:#}: {ok} as expected",
            ok + failed + invalid
        )?;
        if failed > 0 {
            write!(f, ", {BAD}{failed} that fail{BAD:#}")?;
        }
        if invalid > 0 {
            write!(f, ", {BAD}{invalid} that cannot be simulated{BAD:#}")?;
        }
        Ok(())
    }
}

/// Returns an input that has been loaded and fits the options. Otherwise it prints why not, so that
/// the command can go on with the next file.
fn accept_or_report(loaded: io::Result<Option<RunInput>>, arguments: &Run) -> Option<RunInput> {
    let source = match loaded {
        Ok(source) => source?,
        Err(error) => {
            complain!("swarmlab: {error}");
            return None;
        }
    };

    if arguments.repair {
        let name = source.path.display();
        complain!("swarmlab: {name}: --repair is for Markdown pages; run a scenario without it");
        return None;
    }
    Some(source)
}

/// Plays an input: alone, or as an experiment. Refused stack files make the result a failure. An
/// option that does not fit this input is reported as [`ExitCode::Input`], so that the next file is
/// still played.
fn play_input(
    mut source: RunInput,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let name = source.path.display();
    let has_variants =
        !arguments.variations().is_empty() || source.scenario.variant_names().next().is_some();
    // `--what-if` measures variants of its own.
    let is_measured = !arguments.measure.is_empty() && !arguments.what_if;

    let is_experiment = has_variants || is_measured;
    if !is_experiment {
        source.warn_of_images(&[]);
        source.eprint_stack_warnings();
        source.eprint_stack_notes();
    }

    let code = if is_experiment {
        // The answer comes first.
        let code = experiment::run(&mut source, arguments, color, out)?;
        out.flush()?;
        source.warn_of_images(&arguments.variations());
        source.eprint_stack_warnings();
        source.eprint_stack_notes();
        code
    } else if arguments.replay.is_some() {
        // `--what-if` gives variants to a scenario that has none of its own.
        if arguments.what_if {
            scenario::replay_what_if(&source, arguments, color, out)?
        } else {
            complain!("swarmlab: --replay is for variants, and {name} has none: add --vary");
            ExitCode::Input
        }
    } else if arguments.seeds.is_some() && !arguments.what_if {
        complain!(
            "swarmlab: --seeds is for variants, and {name} has none: add --vary, or use `swarmlab \
             sweep --seeds`"
        );
        ExitCode::Input
    } else {
        let options = scenario::options(arguments);
        scenario::play(&source, &source.scenario, options, arguments, color, out)?
    };

    if source.has_refused_stacks() {
        return Ok(code.max(ExitCode::Failed));
    }
    Ok(code)
}
