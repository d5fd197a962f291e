//! `swarmlab run PAGE.md`: plays the blocks of a Markdown page.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::console::Console;
use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::pages::{
    BlockFailure, BlockRun, MarkdownPage, PageBlock, PageRepairKind, PlayedPage,
};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::bring_files;

use crate::args::{Color, Format, Run};
use crate::examples;
use crate::exit_code::ExitCode;
use crate::loader::Loader;
use crate::output::{SafeStdout, complain};
use crate::{files, input, mask};

/// Whether a file is a page, by its name.
pub(super) fn is_page(path: &Path) -> bool {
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
    let opened = open(path, arguments, color).unwrap_or_else(|why| {
        complain!("swarmlab: {why}");
        None
    });
    let Some((text, page, console)) = opened else {
        return Ok(ExitCode::Input);
    };

    let PlayedPage {
        page,
        start,
        session,
        mut runs,
        ..
    } = page.play_with_fallback(
        Some(&text),
        console,
        &|yaml| start(yaml, path, arguments).ok()?.ok(),
        &|page, console| play(page, path, console, arguments.repair),
    );
    mask::learn(|values| {
        values.add_scenario(&session);
        page.show_in(values);
    });
    let copy = (arguments.write_marked.as_ref())
        .map(|target| (target, marked_copy(&page, &text, path, &start, &runs)));
    if !arguments.repair {
        page.suggest_repairs(&start, &mut page_file_loader(path), &mut runs);
    }
    for run in &mut runs {
        run.hide_values(&mask::current());
    }

    if let Some(note) = &page.fallback {
        writeln!(out, "{note}\n")?;
    }
    write_inferred(out, path, &page, &runs, arguments.repair)?;
    write_blocks(out, path, &page, &runs, arguments)?;
    write_remarks(out, path, &page, &runs, arguments.repair)?;
    write_first_failure(out, path, &page, &runs)?;
    if page.text_block_count > 0 {
        writeln!(
            out,
            "not run: {} with output, other code or the mark `skip`",
            blocks(page.text_block_count as usize)
        )?;
    }
    if !start.source().expectations.is_empty() {
        writeln!(out, "not judged: `expect` of the cluster")?;
    }
    let code = write_verdict(out, path, &page, &runs, arguments)?;

    match copy {
        Some((target, Ok(copy))) => {
            out.flush()?;
            copy.write(out, path, target)?;
        }
        Some((target, Err(why))) => {
            out.flush()?;
            complain!(
                "swarmlab: {} is not written: {}",
                target.display(),
                mask::current().text(&why)
            );
            return Ok(ExitCode::Input);
        }
        None => {}
    }
    Ok(code)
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

        let old_folder = input::loader().beside(original);
        let new_folder = input::loader().beside(target);
        let target = target.display();
        let mut has_same_files = true;
        for name in &self.file_names {
            let found = new_folder.read(name).ok().flatten();
            if found == old_folder.read(name).ok().flatten() {
                continue;
            }

            has_same_files = false;
            let problem = if found.is_some() {
                "is not the same in"
            } else {
                "is missing from"
            };
            let name = mask::current().text(name).into_owned();
            writeln!(
                out,
                "! {target}: the page reads {name}, which {problem} the folder of the copy"
            )?;
        }

        if has_same_files {
            writeln!(
                out,
                "wrote {target}, which gives the same transcript from its marks alone"
            )
        } else {
            writeln!(
                out,
                "wrote {target}, which needs the files of {} beside it",
                original.display()
            )
        }
    }
}

/// Returns the copy of a page with all its marks, once a run of it has given the same transcript.
fn marked_copy(
    page: &MarkdownPage,
    text: &str,
    path: &Path,
    start: &Console,
    runs: &[BlockRun],
) -> Result<MarkedCopy, String> {
    let copy = page.marked_copy(text, runs).map_err(|why| why.message)?;
    let marked = MarkdownPage::parse(&copy).map_err(|why| why.message)?;

    let loader = input::loader().beside(path);
    let mut file_names = BTreeSet::new();
    if let Ok((mut cluster, _)) = ParsedScenario::parse(&marked.scenario) {
        bring_files(&mut cluster, |name| {
            file_names.insert(name.to_owned());
            loader.read(name).ok().flatten()
        });
    }
    let again = marked.play(&mut start.clone(), &mut |console, line| {
        file_names.extend(bring_line_files(&loader, console, line)?);
        Ok(())
    });

    let mut blocks = page.blocks.iter().zip(runs.iter().zip(&again));
    match blocks.find(|(_, (first, second))| first.commands != second.commands) {
        Some((block, _)) => Err(format!(
            "marks cannot repeat the block in line {}",
            block.line
        )),
        None => Ok(MarkedCopy {
            text: copy,
            file_names,
        }),
    }
}

fn has_failed(run: &BlockRun, arguments: &Run) -> bool {
    run.failure.is_some() || (arguments.strict && !run.warnings.is_empty())
}

fn start(yaml: &str, path: &Path, arguments: &Run) -> io::Result<Result<Console, Diagnostics>> {
    let parsed = input::parse_beside(yaml, &arguments.overrides.set, path)?;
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
    let play = if takes_repairs {
        MarkdownPage::play_with_repairs
    } else {
        MarkdownPage::play
    };
    play(page, console, &mut page_file_loader(path))
}

/// Returns a function that gives a console the files which a line reads, from the folder of a page.
fn page_file_loader(path: &Path) -> impl FnMut(&mut Console, &str) -> Result<(), String> {
    let loader = input::loader().beside(path);
    move |console, line| bring_line_files(&loader, console, line).map(drop)
}

/// Gives a console the files that a line reads. Returns all names that were looked for.
fn bring_line_files(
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

/// Points to the first failed block, if more goes wrong after it.
fn write_first_failure(
    out: &mut SafeStdout,
    path: &Path,
    page: &MarkdownPage,
    runs: &[BlockRun],
) -> io::Result<()> {
    let Some(first) = runs.iter().position(|run| run.failure.is_some()) else {
        return Ok(());
    };

    let mut later = runs[first + 1..]
        .iter()
        .filter(|run| run.failure != Some(BlockFailure::NotReached));
    if later.any(|run| run.failure.is_some() || !run.warnings.is_empty()) {
        writeln!(
            out,
            "note: {}:{}: this block is the first to fail, and later results may only follow from that",
            path.display(),
            page.blocks[first].line
        )?;
    }
    Ok(())
}

/// Writes the warnings, the notes, and the repairs for blocks that have not failed, in the order of
/// the page.
fn write_remarks(
    out: &mut SafeStdout,
    path: &Path,
    page: &MarkdownPage,
    runs: &[BlockRun],
    has_repaired: bool,
) -> io::Result<()> {
    let mask = mask::current();
    let dropped = page
        .shown
        .iter()
        .filter_map(|it| Some((it.line, it.warning.as_ref()?)));
    let mut remarks: Vec<(u32, &str, String)> = dropped
        .map(|(line, it)| (line, "!", mask.text(&it.to_string()).into_owned()))
        .collect();
    for (block, run) in page.blocks.iter().zip(runs) {
        let mut add = |sign, text| remarks.push((block.line, sign, text));
        for warning in &run.warnings {
            add("!", warning.clone());
        }
        if run.failure.is_none() && !has_repaired {
            suggestions(block, run).for_each(|it| add("→", it));
        }
        for command in &run.excused {
            add(
                "note:",
                format!(
                    "`{command}` does not work here, and is left out because it only shows machines or addresses"
                ),
            );
        }
        for key in block.unused_marks() {
            add(
                "note:",
                format!(
                    "the mark for {} matches nothing in the block",
                    mask.text(key)
                ),
            );
        }
    }
    remarks.sort_by_key(|(line, ..)| *line);
    for (line, sign, text) in remarks {
        writeln!(out, "{sign} {}:{line}: {text}", path.display())?;
    }
    Ok(())
}

fn write_verdict(
    out: &mut SafeStdout,
    path: &Path,
    page: &MarkdownPage,
    runs: &[BlockRun],
    arguments: &Run,
) -> io::Result<ExitCode> {
    let dropped_count = page.shown.iter().filter(|it| it.warning.is_some()).count();
    let failures = || runs.iter().filter_map(|it| it.failure.as_ref());
    let counts = [
        (
            failures()
                .filter(|it| matches!(it, BlockFailure::NotSimulated(_)))
                .count(),
            "not simulated",
        ),
        (
            failures()
                .filter(|it| **it == BlockFailure::NotReached)
                .count(),
            "not reached",
        ),
        (
            runs.iter()
                .filter(|it| arguments.repair && repairs(it).next().is_some())
                .count(),
            "with repairs",
        ),
        (
            runs.iter().filter(|it| !it.warnings.is_empty()).count(),
            "with warnings",
        ),
        (dropped_count, "dropped"),
    ];
    let counts: Vec<String> = counts
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, what)| format!("{count} {what}"))
        .collect();
    let details = if counts.is_empty() {
        String::new()
    } else {
        format!(" ({})", counts.join(", "))
    };
    let (name, all) = (path.display(), blocks(runs.len()));
    let failed = runs.iter().filter(|it| has_failed(it, arguments)).count();
    if failed > 0 {
        writeln!(out, "✗ {name}: {failed} of {all} not as expected{details}")?;
        return Ok(ExitCode::Failed);
    }
    if arguments.strict && dropped_count > 0 {
        writeln!(
            out,
            "✗ {name}: {all} as expected, but not all of the page has run{details}"
        )?;
        return Ok(ExitCode::Failed);
    }
    writeln!(out, "✓ {name}: {all} as expected{details}")?;
    Ok(ExitCode::Ok)
}

fn blocks(count: usize) -> String {
    format!("{count} block{}", if count == 1 { "" } else { "s" })
}

/// The first option that a page has no use for.
fn unusable_option(it: &Run) -> Option<&'static str> {
    let options = [
        ("--format", it.format != Format::Text),
        ("--report", !it.report.is_empty()),
        ("--if", !it.lines.is_empty()),
        ("--vary", !it.vary.is_empty()),
        ("--seeds", it.seeds.is_some()),
        ("--what-if", it.what_if),
        ("--replay", it.replay.is_some()),
        ("--show", !it.show.is_empty()),
        ("--picture", !it.picture.is_empty()),
        ("--ties", it.overrides.ties.is_some()),
        ("--until", it.overrides.until.is_some()),
    ];
    options
        .into_iter()
        .find_map(|(name, is_given)| is_given.then_some(name))
}

/// The text, the page and its cluster. None if mistakes of the cluster have been reported.
fn open(
    path: &Path,
    arguments: &Run,
    color: Color,
) -> io::Result<Option<(String, MarkdownPage, Console)>> {
    let refuse = |why: &str| io::Error::other(format!("{}: {why}", path.display()));
    if let Some(option) = unusable_option(arguments) {
        return Err(refuse(&format!(
            "{option} is for scenarios; a page takes --quiet, --repair, --strict, --write-marked, --seed, --set and --budget"
        )));
    }
    let text = files::read(path)?;
    let page = MarkdownPage::parse(&text)
        .map_err(|why| refuse(&mask::with_file(&text).text(&why.to_string())))?;
    if page.blocks.is_empty() {
        return Err(refuse(
            "there is nothing to run; put commands into a block that begins with ```sh",
        ));
    }
    let yaml = match &page.example {
        Some(name) => examples::find(name).ok_or_else(|| {
            refuse(&format!(
                "there is no example {name}; `swarmlab example` lists them all"
            ))
        })?,
        None => &page.scenario,
    };
    let settings = &arguments.overrides.set;
    let console = start(yaml, path, arguments)?;
    let name = format!("the cluster of {}", path.display());
    let console = console.map_err(|why| input::report_with(settings, &why, yaml, &name, color));
    Ok(console.ok().map(|console| (text, page, console)))
}

/// What `--repair` does for a block, in sentences.
fn repairs(run: &BlockRun) -> impl Iterator<Item = String> {
    let chosen = run
        .chosen
        .iter()
        .map(|(name, value)| format!("--repair chooses {value} for {name}"));
    chosen.chain(run.repairs.iter().map(|it| format!("--repair {it}")))
}

/// Returns the repairs that were seen to help, each with the later block that it is for.
fn suggestions(block: &PageBlock, run: &BlockRun) -> impl Iterator<Item = String> {
    let is_join = run.repairs.iter().map(|it| it.kind == PageRepairKind::Join);
    let is_join = run.chosen.iter().map(|_| false).chain(is_join);
    repairs(run)
        .zip(is_join)
        .map(|(text, is_join)| match run.needed_by {
            Some(line) if is_join && line != block.line => {
                format!("the block in line {line} needs a step before this one: {text}")
            }
            _ => text,
        })
}

/// Writes all that the page does not state itself, as marks where there are any.
fn write_inferred(
    out: &mut SafeStdout,
    path: &Path,
    page: &MarkdownPage,
    runs: &[BlockRun],
    has_repaired: bool,
) -> io::Result<()> {
    let mask = mask::current();
    let mut notes: Vec<(u32, String)> = Vec::new();
    for mut shown in page.shown.iter().filter(|it| it.warning.is_none()).cloned() {
        shown.beginning = mask.text(&shown.beginning).into_owned();
        notes.push((shown.line, shown.to_string()));
    }
    for (block, run) in page.blocks.iter().zip(runs) {
        let mut add = |text| notes.push((block.line, text));
        let marks = run.inferred_marks(block);
        if !marks.is_empty() {
            add(format!("<!-- swarmlab {} -->", marks.join(" ")));
        }
        if run.has_moved && run.nodes.len() > 1 && !block.is_exact {
            add(format!("the block runs on {}", run.nodes.join(", then ")));
        }
        for (name, values) in run.values().iter().filter(|(_, values)| values.len() > 1) {
            add(format!("{name} stands for {}", values.join(", then for ")));
        }
        if run.waited_seconds > 0 {
            add(format!(
                "the block waits {}s, because a command would come too early",
                run.waited_seconds
            ));
        }
        for name in &run.shown_files {
            add(format!("{name} has the content that the page prints"));
        }
        repairs(run).filter(|_| has_repaired).for_each(add);
    }
    if notes.is_empty() && !page.is_cluster_inferred {
        return Ok(());
    }
    notes.sort_by_key(|(line, _)| *line);
    notes.dedup();
    writeln!(out, "Inferred from the page; a mark in the page wins:")?;
    if page.is_cluster_inferred {
        writeln!(out, "<!-- swarmlab cluster\n{}-->", page.scenario)?;
    }
    for (line, text) in notes {
        writeln!(out, "{}:{line}: {text}", path.display())?;
    }
    writeln!(out)
}

fn write_blocks(
    out: &mut SafeStdout,
    path: &Path,
    page: &MarkdownPage,
    runs: &[BlockRun],
    arguments: &Run,
) -> io::Result<()> {
    for (block, run) in page.blocks.iter().zip(runs) {
        let place = format!("{}:{}", path.display(), block.line);
        if (arguments.quiet && run.failure.is_none())
            || run.failure == Some(BlockFailure::NotReached)
        {
            continue;
        }
        for command in &run.commands {
            writeln!(out, "{}{}", command.prompt, command.line)?;
            if !command.text.is_empty() {
                writeln!(out, "{}", command.text.trim_end())?;
            }
        }
        match (&run.failure, &block.file) {
            (Some(failure), _) => writeln!(out, "✗ {place}: {failure}")?,
            (None, Some(name)) => writeln!(out, "{place}: saved as {name}")?,
            (None, None) => {}
        }
        if run.failure.is_some() && !arguments.repair {
            for repair in suggestions(block, run) {
                writeln!(out, "  → {repair}")?;
            }
        }
        writeln!(out)?;
    }
    Ok(())
}
