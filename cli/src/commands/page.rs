//! `swarmlab run PAGE.md`: plays the blocks of a Markdown page.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::console::Console;
use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::pages::{BlockFailure, BlockRun, MarkdownPage};

use super::example;
use crate::args::{Color, Format, Run};
use crate::exit_code::ExitCode;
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
    let Some((text, mut page, mut console)) = opened else {
        return Ok(ExitCode::Input);
    };
    let mut spare = console.clone();
    let mut runs = play(&page, path, &mut console, arguments.repair);
    if runs.iter().any(|it| has_failed(it, arguments))
        && let Some(passed) = pass_on_default_cluster(&text, path, arguments)
    {
        (page, console, runs) = passed;
        writeln!(
            out,
            "The page runs on the default machines, because it fails with the machine that only its constraint on `node.hostname` names.\n"
        )?;
    }
    mask::learn(|values| values.add_scenario(&console.saved()));
    let has_expectations = !console.source().expectations.is_empty();
    drop(console);
    let has_hints = runs
        .iter()
        .any(|it| it.failure.is_some() && repairs(it).next().is_some());
    let is_over_budget = runs
        .iter()
        .any(|it| matches!(it.failure, Some(BlockFailure::OverBudget(_))));
    if has_hints && !arguments.repair && !is_over_budget {
        // A repair is only worth a hint if its block passes with it.
        for (run, repaired) in runs.iter_mut().zip(play(&page, path, &mut spare, true)) {
            if repaired.failure.is_some() {
                (run.chosen, run.repairs) = Default::default();
            }
        }
    }
    for run in &mut runs {
        run.hide_values(&mask::current());
    }
    write_inferred(out, path, &page, &runs, arguments.repair)?;
    write_blocks(out, path, &page, &runs, arguments)?;
    for (block, run) in page.blocks.iter().zip(&runs) {
        for warning in &run.warnings {
            writeln!(out, "! {}:{}: {warning}", path.display(), block.line)?;
        }
    }
    if page.text_block_count > 0 {
        writeln!(
            out,
            "not run: {} with output, other code or the mark `skip`",
            blocks(page.text_block_count as usize)
        )?;
    }
    if has_expectations {
        writeln!(out, "not judged: `expect` of the cluster")?;
    }
    write_verdict(out, path, &runs, arguments)
}

fn has_failed(run: &BlockRun, arguments: &Run) -> bool {
    run.failure.is_some() || (arguments.strict && !run.warnings.is_empty())
}

/// Plays a page without the machines that only its constraints name, as version 0.3 did. None unless it passes there.
fn pass_on_default_cluster(
    text: &str,
    path: &Path,
    arguments: &Run,
) -> Option<(MarkdownPage, Console, Vec<BlockRun>)> {
    let page = MarkdownPage::parse_for_default_cluster(text)?;
    let mut console = start(&page.scenario, path, arguments).ok()?.ok()?;
    let runs = play(&page, path, &mut console, arguments.repair);
    let passes = !runs.iter().any(|it| has_failed(it, arguments));
    passes.then_some((page, console, runs))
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
    let loader = input::loader().beside(path);
    let play = if takes_repairs {
        MarkdownPage::play_with_repairs
    } else {
        MarkdownPage::play
    };
    play(page, console, &mut |console, line| {
        let mut asked = BTreeSet::new();
        while let Some(name) = input::first_new(console.files_of(line), &mut asked) {
            if let Some(text) = loader.read(&name).map_err(|why| why.for_program())? {
                console.try_bring(line, &name, &text)?;
            }
        }
        Ok(())
    })
}

fn write_verdict(
    out: &mut SafeStdout,
    path: &Path,
    runs: &[BlockRun],
    arguments: &Run,
) -> io::Result<ExitCode> {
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
            "{option} is for scenarios; a page takes --quiet, --repair, --strict, --seed, --set and --budget"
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
        Some(name) => example::find(name).ok_or_else(|| {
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
    for mut shown in page.shown.iter().cloned() {
        shown.beginning = mask.text(&shown.beginning).into_owned();
        notes.push((shown.line, shown.to_string()));
    }
    for (block, run) in page.blocks.iter().zip(runs) {
        let mut add = |text| notes.push((block.line, text));
        let marks = run.inferred_marks(block);
        if !marks.is_empty() {
            add(format!("<!-- swarmlab {} -->", marks.join(" ")));
        }
        if run.has_moved && run.nodes.len() > 1 {
            add(format!("the block runs on {}", run.nodes.join(", then ")));
        }
        for (name, values) in run.values().iter().filter(|(_, values)| values.len() > 1) {
            add(format!("{name} stands for {}", values.join(", then for ")));
        }
        if let Some((name, _)) = block.file.as_ref().zip(block.extended_file.as_ref()) {
            add(format!(
                "the block is added to {name}, at the end of `services`"
            ));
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
            for repair in repairs(run) {
                writeln!(out, "  → {repair}")?;
            }
        }
        writeln!(out)?;
    }
    Ok(())
}
