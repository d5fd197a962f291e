//! `swarmlab run PAGE.md`: plays the blocks of a Markdown page.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::pages::{BlockRun, MarkdownPage, PlayedPage};
use swarmlab_core::internal::simulation::bring_files;
use swarmlab_core::scenario::ParsedScenario;

use super::page_report::PageReport;
use crate::args::{Color, Format, Run};
use crate::examples;
use crate::exit_code::ExitCode;
use crate::loader::Loader;
use crate::output::{SafeStdout, complain};
use crate::{files, input, mask};

/// Whether a file is a page, by its name.
pub(crate) fn is_page(path: &Path) -> bool {
    path.extension()
        .is_some_and(|it| it.eq_ignore_ascii_case("md") || it.eq_ignore_ascii_case("markdown"))
}

/// Plays a page, and writes what its reader would see.
pub(super) fn run(
    path: &Path,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let Some(opened) = open(path, arguments, color) else {
        return Ok(ExitCode::Input);
    };
    play_and_report(opened, path, arguments, out)
}

/// Plays an opened page, and writes its report and the copy of `--write-marked`.
fn play_and_report(
    opened: OpenedPage,
    path: &Path,
    arguments: &Run,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let text = opened.text;
    // A page that fails is tried again with the machines and the timing of earlier releases.
    let PlayedPage {
        page,
        start,
        session,
        mut runs,
        ..
    } = opened.page.play_with_fallback(
        Some(&text),
        opened.console,
        &|yaml| start_console(yaml, path, arguments).ok()?.ok(),
        &|page, console| play(page, path, console, arguments.repair),
    );

    // Hide the values that the session has used, but not the page's own paths and shell words.
    mask::update(|values| {
        values.add_scenario(&session);
        page.show_in(values);
    });

    // The copy is made from the runs as they were played, before their values are hidden.
    let copy = arguments
        .write_marked
        .as_ref()
        .map(|target| (target, marked_copy(&page, &text, path, &start, &runs)));
    if !arguments.repair {
        // Plays the page again with repairs, and notes in `runs` those that help.
        page.suggest_repairs(&start, &mut page_file_loader(path), &mut runs);
    }
    for run in &mut runs {
        run.hide_values(&mask::current());
    }

    let report = PageReport {
        path,
        page: &page,
        runs: &runs,
        cluster: start.source(),
        arguments,
    };
    let verdict_code = report.write(out)?;

    let Some((target, copy)) = copy else {
        return Ok(verdict_code);
    };
    let copy_code = write_or_refuse_copy(copy, path, target, out)?;
    Ok(verdict_code.max(copy_code))
}

/// Writes the marked copy of `original` to `target`, or says below the report why there is none.
fn write_or_refuse_copy(
    copy: Result<MarkedCopy, String>,
    original: &Path,
    target: &Path,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    out.flush()?;
    match copy {
        Ok(copy) => {
            copy.write(out, original, target)?;
            Ok(ExitCode::Ok)
        }
        Err(why) => {
            let why = mask::current().text(&why).into_owned();
            complain!("swarmlab: {} is not written: {why}", target.display());
            Ok(ExitCode::Input)
        }
    }
}

/// A page with all its marks.
struct MarkedCopy {
    text: String,
    /// The files that its cluster and its commands look for in its folder.
    file_names: BTreeSet<String>,
}

impl MarkedCopy {
    /// Writes the copy, and says whether it finds the same files at `target` as at `original`.
    fn write(&self, out: &mut SafeStdout, original: &Path, target: &Path) -> io::Result<()> {
        files::write(target, &self.text)?;

        let differences = self.file_differences(original, target);
        let target = target.display();
        if differences.is_empty() {
            return writeln!(
                out,
                "wrote {target}, which gives the same transcript from its marks alone"
            );
        }

        for difference in differences {
            writeln!(out, "! {target}: {difference}")?;
        }
        writeln!(
            out,
            "wrote {target}, which needs the files of {} beside it",
            original.display()
        )
    }

    /// Returns a sentence for each file of the page that differs between the folders of `original`
    /// and `target`. A file that cannot be read counts as missing.
    fn file_differences(&self, original: &Path, target: &Path) -> Vec<String> {
        let old_folder = input::loader().beside(original);
        let new_folder = input::loader().beside(target);

        let mut differences = Vec::new();
        for name in &self.file_names {
            let beside_copy = new_folder.read(name).ok().flatten();
            if beside_copy == old_folder.read(name).ok().flatten() {
                continue;
            }

            let problem = if beside_copy.is_some() {
                "is not the same in"
            } else {
                "is missing from"
            };
            let name = mask::current().text(name).into_owned();
            differences.push(format!(
                "the page reads {name}, which {problem} the folder of the copy"
            ));
        }
        differences
    }
}

/// Returns a copy of a page in which marks state all that was inferred for `runs`. The copy is
/// played from `start`, the console before the first block, and refused if its transcript differs.
fn marked_copy(
    page: &MarkdownPage,
    text: &str,
    path: &Path,
    start: &Console,
    runs: &[BlockRun],
) -> Result<MarkedCopy, String> {
    let copy = page.marked_copy(text, runs).map_err(|why| why.message)?;
    let marked = MarkdownPage::parse(&copy).map_err(|why| why.message)?;

    // Play the copy, and note the files that its cluster and its commands look for.
    let loader = input::loader().beside(path);
    let mut file_names = cluster_file_names(&marked, &loader);
    let copy_runs = marked.play(&mut start.clone(), &mut |console, line| {
        file_names.extend(bring_line_files(&loader, console, line)?);
        Ok(())
    });

    for ((block, run), copy_run) in page.blocks.iter().zip(runs).zip(&copy_runs) {
        if run.commands != copy_run.commands {
            return Err(format!(
                "marks cannot repeat the block in line {}",
                block.line
            ));
        }
    }
    Ok(MarkedCopy {
        text: copy,
        file_names,
    })
}

/// Returns the names of the files that the cluster of a page looks for.
fn cluster_file_names(page: &MarkdownPage, loader: &Loader) -> BTreeSet<String> {
    let mut file_names = BTreeSet::new();
    if let Ok((mut cluster, _)) = ParsedScenario::parse(&page.scenario) {
        // The files have to be read, because one can name further ones.
        bring_files(&mut cluster, |name| {
            file_names.insert(name.to_owned());
            loader.read(name).ok().flatten()
        });
    }
    file_names
}

/// Starts the cluster of a page. The inner error has the mistakes in its `yaml`.
fn start_console(
    yaml: &str,
    path: &Path,
    arguments: &Run,
) -> io::Result<Result<Console, Diagnostics>> {
    let parsed = input::parse_beside(yaml, &arguments.overrides.changes(), path)?;
    Ok(parsed.and_then(|(mut scenario, _)| {
        scenario.seed = arguments.overrides.seed.unwrap_or(scenario.seed);
        Console::start(scenario, arguments.limits.budget())
    }))
}

fn play(
    page: &MarkdownPage,
    path: &Path,
    console: &mut Console,
    takes_repairs: bool,
) -> Vec<BlockRun> {
    let mut loader = page_file_loader(path);
    if takes_repairs {
        page.play_with_repairs(console, &mut loader)
    } else {
        page.play(console, &mut loader)
    }
}

/// Returns a function that gives a console the files which a line reads, from the folder of a page.
fn page_file_loader(path: &Path) -> impl FnMut(&mut Console, &str) -> Result<(), String> {
    let loader = input::loader().beside(path);
    move |console, line| bring_line_files(&loader, console, line).map(drop)
}

/// Gives a console the files that a line reads. Returns all names that were looked for.
pub(crate) fn bring_line_files(
    loader: &Loader,
    console: &mut Console,
    line: &str,
) -> Result<BTreeSet<String>, String> {
    let mut asked = BTreeSet::new();
    while let Some(name) = input::first_new(console.files_of(line), &mut asked) {
        if let Some(text) = loader.read(&name).map_err(|why| why.for_program())? {
            console.try_bring(line, &name, &text)?;
        }
    }
    Ok(asked)
}

/// The first option that a page has no use for.
fn unusable_option(arguments: &Run) -> Option<&'static str> {
    let options = [
        ("--format", arguments.format != Format::Text),
        ("--report", !arguments.report.is_empty()),
        ("--if", !arguments.lines.is_empty()),
        ("--vary", !arguments.vary.is_empty()),
        ("--measure", !arguments.measure.is_empty()),
        ("--seeds", arguments.seeds.is_some()),
        ("--what-if", arguments.what_if),
        ("--replay", arguments.replay.is_some()),
        ("--show", !arguments.show.is_empty()),
        ("--picture", !arguments.picture.is_empty()),
        ("--ties", arguments.overrides.ties.is_some()),
        ("--until", arguments.overrides.until.is_some()),
    ];
    options
        .into_iter()
        .find_map(|(name, is_given)| is_given.then_some(name))
}

/// A page whose cluster has been started.
struct OpenedPage {
    text: String,
    page: MarkdownPage,
    console: Console,
}

/// Reads a page, and starts its cluster. `None` if the errors have been printed.
fn open(path: &Path, arguments: &Run, color: Color) -> Option<OpenedPage> {
    let print_error = |why: &io::Error| {
        complain!("swarmlab: {why}");
    };
    let (text, page) = read_page(path, arguments).inspect_err(print_error).ok()?;
    let yaml = cluster_yaml(&page, path).inspect_err(print_error).ok()?;
    let started = start_console(yaml, path, arguments)
        .inspect_err(print_error)
        .ok()?;

    match started {
        Ok(console) => Some(OpenedPage {
            text,
            page,
            console,
        }),
        Err(mistakes) => {
            let name = format!("the cluster of {}", path.display());
            input::eprint_diagnostics_with(&arguments.overrides.set, &mistakes, yaml, &name, color);
            None
        }
    }
}

/// Reads and parses a page. Fails if an option is not for pages, or if there is nothing to run.
fn read_page(path: &Path, arguments: &Run) -> io::Result<(String, MarkdownPage)> {
    if let Some(option) = unusable_option(arguments) {
        let why = format!(
            "{option} is for scenarios; a page takes --quiet, --repair, --strict, --write-marked, \
             --engine, --seed, --set and --budget"
        );
        return Err(page_error(path, &why));
    }
    parse_file(path)
}

/// Returns the text of a page, and the parsed page. Fails if there is nothing to run.
pub(crate) fn parse_file(path: &Path) -> io::Result<(String, MarkdownPage)> {
    let text = files::read(path)?;
    let page = MarkdownPage::parse(&text)
        .map_err(|why| page_error(path, &mask::with_file(&text).text(&why.to_string())))?;
    if page.blocks.is_empty() {
        let why = "there is nothing to run; put commands into a block that begins with ```sh";
        return Err(page_error(path, why));
    }
    Ok((text, page))
}

/// Returns the scenario that a page starts from: the example that it names, or else its own.
pub(crate) fn cluster_yaml<'p>(page: &'p MarkdownPage, path: &Path) -> io::Result<&'p str> {
    let Some(name) = &page.example else {
        return Ok(&page.scenario);
    };
    examples::find(name).ok_or_else(|| {
        let why = format!("there is no example {name}; `swarmlab example` lists them all");
        page_error(path, &why)
    })
}

fn page_error(path: &Path, why: &str) -> io::Error {
    io::Error::other(format!("{}: {why}", path.display()))
}
