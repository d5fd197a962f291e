//! `swarmlab compare`

use std::io::{self, Write as _};
use std::path::Path;

use serde::Serialize;
use swarmlab_core::explore::compare::{self, Both, Comparing, Comparison};
use swarmlab_core::report::problems::Problem;
use swarmlab_core::report::verdict::Verdict;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::simulation::RunOptions;

use crate::args::{Color, Compare, ExplainFormat, Overrides};
use crate::exit_code::ExitCode;
use crate::input::{self, HistoryRetention};
use crate::mask;
use crate::output::{self, complain};
use crate::progress::Progress;

pub(crate) fn run(arguments: &Compare, color: Color) -> io::Result<ExitCode> {
    let Some(overrides) = overrides(arguments) else {
        complain!("swarmlab: an option can be given at most twice, once for each run");
        return Ok(ExitCode::Input);
    };
    let load = |path: &Path, set: &[Setting]| {
        let settings = Overrides {
            set: set.to_vec(),
            ..Overrides::default()
        };
        let loaded = input::load(
            path,
            &settings,
            HistoryRetention::Forgotten,
            arguments.limits.budget(),
            color,
        );
        loaded.map(|(scenario, _)| scenario)
    };
    let other = arguments.other.as_ref();
    if other.is_none() && !arguments.set.is_empty() && arguments.file == Path::new("-") {
        complain!("swarmlab: --set needs a file, because standard input is read only once");
        return Ok(ExitCode::Input);
    }
    let Some(a) = load(&arguments.file, &[]) else {
        return Ok(ExitCode::Input);
    };
    let b = match other {
        None if arguments.set.is_empty() => Some(a.clone()),
        other => load(other.unwrap_or(&arguments.file), &arguments.set),
    };
    let Some(b) = b else {
        return Ok(ExitCode::Input);
    };
    let scenarios = Both { a, b }.zip(overrides.as_ref());
    let scenarios = scenarios.map(|(scenario, overrides)| overridden(scenario, overrides));
    let compared = Comparing::start(
        &scenarios.a,
        &scenarios.b,
        &arguments.limits.budget().into(),
    );
    let mut comparing = compared.map_err(|mistakes| io::Error::other(mistakes.to_string()))?;
    let mut progress = Progress::new(true);
    while comparing.go_on() {
        progress.show(comparing.behind());
    }
    drop(progress);
    let comparison = comparing.finish();
    let files = Both {
        a: &arguments.file,
        b: other.unwrap_or(&arguments.file),
    };
    let names = files
        .zip(overrides)
        .map(|(path, own)| input::named(path, &own));
    let Both { a, b } = &comparison.problems;
    for (part, problems) in [("A", a), ("B", b)] {
        for problem in problems.iter().filter(|one| one.is_mistake()) {
            complain!("swarmlab: {part}: {problem}");
        }
    }
    let verdicts = &comparison.verdicts;
    for (part, verdict) in [("A", &verdicts.a), ("B", &verdicts.b)] {
        for limit in &verdict.cut_short {
            complain!("swarmlab: {part}: not known: {limit}");
        }
    }
    let is_whole = verdicts.a.cut_short.is_empty() && verdicts.b.cut_short.is_empty();
    let mut out = output::stdout(color);
    match arguments.format {
        ExplainFormat::Text => {
            let names = names.as_ref().map(String::as_str);
            write!(out, "{}", compare::render(&comparison, names))?;
            write_races_and_assumptions(&mut out, comparison.verdicts.clone())?;
        }
        ExplainFormat::Json => {
            let record = Record {
                comparison: &comparison,
                runs: &names,
                is_same: comparison.is_same(),
            };
            let value = serde_json::to_value(record).map_err(io::Error::other)?;
            out.write_json(&format!("{value:#}"))?;
        }
    }
    out.flush()?;
    // Two runs with the same error are equal, but neither shows what was asked for.
    let mut problems = a.iter().chain(b);
    let has_mistake = problems.any(Problem::is_mistake);
    Ok(if comparison.is_same() && is_whole && !has_mistake {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

/// Writes the races and the assumptions of both runs, each once.
fn write_races_and_assumptions(
    out: &mut impl io::Write,
    Both { a, b }: Both<Verdict>,
) -> io::Result<()> {
    let (mut races, mut assumed) = (a.races, a.assumed);
    for it in b.races {
        it.merge_into(&mut races);
    }
    for it in b.assumed {
        it.merge_into(&mut assumed);
    }
    output::write_races(out, &races)?;
    output::write_assumptions(out, &assumed)
}

/// A comparison as JSON.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Compare"))]
pub(crate) struct Record<'c> {
    #[serde(flatten)]
    comparison: &'c Comparison,
    /// The file and the options of each run.
    runs: &'c Both<String>,
    /// Whether both runs are identical.
    is_same: bool,
}

/// The overrides of runs A and B. `None` if an option is given more than twice.
fn overrides(arguments: &Compare) -> Option<Both<Overrides>> {
    let Compare {
        seed, ties, until, ..
    } = arguments;
    let is_twice = [seed.len(), ties.len(), until.len()].contains(&2);
    // Without a second file or an option given twice, options apply to B alone, so that the runs
    // differ.
    let is_for_b = arguments.other.is_none() && !is_twice;
    let seed = option_per_run(seed, is_for_b)?;
    let ties = option_per_run(ties, is_for_b)?;
    let until = option_per_run(until, is_for_b)?;
    let all = seed.zip(ties).zip(until);
    let mut all = all.map(|((seed, ties), until)| Overrides {
        seed,
        ties,
        until,
        set: Vec::new(),
    });
    all.b.set.clone_from(&arguments.set);
    Some(all)
}

/// An option given twice is for A and B in this order; one given once is for both, or for B alone.
fn option_per_run<T: Copy>(given: &[T], is_for_b: bool) -> Option<Both<Option<T>>> {
    let (a, b) = match *given {
        [] => (None, None),
        [one] if is_for_b => (None, Some(one)),
        [one] => (Some(one), Some(one)),
        [a, b] => (Some(a), Some(b)),
        _ => return None,
    };
    Some(Both { a, b })
}

fn overridden(mut scenario: ParsedScenario, overrides: &Overrides) -> ParsedScenario {
    RunOptions::from(input::options(overrides)).put_into(&mut scenario);
    if let Some(ties) = overrides.ties {
        scenario.set_tie_rule(ties.rule());
    }
    // One scenario may have literally what the other has in a variable.
    scenario.set_mask(mask::current());
    scenario
}
