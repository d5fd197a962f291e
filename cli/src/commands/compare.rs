//! `swarmlab compare`

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::Path;
use std::slice;

use serde::Serialize;
use swarmlab_core::internal::compare::{self, Both, Comparing, Comparison};
use swarmlab_core::internal::report::problems::Problem;
use swarmlab_core::internal::report::verdict::Verdict;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::simulation::RunOptions;

use crate::args::{Color, Compare, ExplainFormat, Inputs, Overrides};
use crate::exit_code::ExitCode;
use crate::input::{self, HistoryRetention};
use crate::output::{self, complain};
use crate::progress::Progress;
use crate::run_input::{RunInput, RunRequest};
use crate::{mask, stacks};

pub(crate) fn run(arguments: &Compare, color: Color) -> io::Result<ExitCode> {
    let Some(overrides) = overrides(arguments) else {
        complain!("swarmlab: an option can be given at most twice, once for each run");
        return Ok(ExitCode::Input);
    };
    let Some(sources) = read_inputs(arguments, color)? else {
        return Ok(ExitCode::Input);
    };
    let sources = Both {
        a: &sources.first,
        b: sources.second.as_ref().unwrap_or(&sources.first),
    };

    let a = overridden(sources.a.scenario.clone(), &overrides.a);
    let b = overridden(sources.b.scenario.clone(), &overrides.b);
    let comparison = play_side_by_side(&a, &b, &arguments.limits.budget().into())?;
    eprint_mistakes_and_limits(&comparison);

    let names = Both {
        a: sources.a.words.clone() + &input::flags(&overrides.a),
        b: sources.b.words.clone() + &input::flags(&overrides.b),
    };
    print_comparison(&comparison, &names, arguments, color)?;

    let mut stack_notes = [sources.a.stack_notes(), sources.b.stack_notes()].concat();
    let mut printed = BTreeSet::new();
    stack_notes.retain(|note| printed.insert(note.clone()));
    for note in stack_notes {
        complain!("{note}");
    }

    let has_refused_stacks = sources.a.has_refused_stacks() || sources.b.has_refused_stacks();
    Ok(ExitCode::ok_if(passes(&comparison) && !has_refused_stacks))
}

/// Prints a comparison in the requested format. `names` has the file and the options of each run.
fn print_comparison(
    comparison: &Comparison,
    names: &Both<String>,
    arguments: &Compare,
    color: Color,
) -> io::Result<()> {
    let mut out = output::stdout(color);
    match arguments.format {
        ExplainFormat::Text => {
            let names = names.as_ref().map(String::as_str);
            write!(out, "{}", compare::render(comparison, names))?;
            write_races_and_assumptions(&mut out, comparison.verdicts.clone())?;
        }
        ExplainFormat::Json => {
            let record = Record {
                comparison,
                runs: names,
                is_same: comparison.is_same(),
            };
            let value = serde_json::to_value(record).map_err(io::Error::other)?;
            out.write_json(&format!("{value:#}"))?;
        }
    }
    out.flush()
}

/// The inputs of the two runs.
struct ComparedInputs {
    first: RunInput,
    /// Absent if both runs have the same scenario.
    second: Option<RunInput>,
}

/// Reads the inputs of runs A and B. `None` if the errors have been printed.
fn read_inputs(arguments: &Compare, color: Color) -> io::Result<Option<ComparedInputs>> {
    let Compare {
        file, other, set, ..
    } = arguments;
    if other.is_none() && !set.is_empty() && file == Path::new("-") {
        return Err(io::Error::other(
            "--set needs a file, because standard input is read only once",
        ));
    }

    let first_inputs = arguments.stacks.inputs(slice::from_ref(file));
    let Some(first) = read_input(&first_inputs, &[], arguments, color)? else {
        return Ok(None);
    };

    let second_inputs = match other {
        Some(other) => {
            let mut inputs = arguments.stacks.inputs(slice::from_ref(other));
            // Under two names, two versions of a stack would differ in every event.
            if inputs.name.is_none() && other.is_file() && stacks::names_stacks(other) {
                inputs.name = only_stack_name(&first);
            }
            inputs
        }
        None if set.is_empty() => {
            return Ok(Some(ComparedInputs {
                first,
                second: None,
            }));
        }
        None => first_inputs,
    };
    let second = read_input(&second_inputs, set, arguments, color)?;
    Ok(second.map(|second| ComparedInputs {
        first,
        second: Some(second),
    }))
}

/// Reads the input of one run, and makes sure that it can start. `None` if the errors have been
/// printed.
fn read_input(
    inputs: &Inputs,
    settings: &[Setting],
    arguments: &Compare,
    color: Color,
) -> io::Result<Option<RunInput>> {
    let overrides = Overrides {
        set: settings.to_vec(),
        ..arguments.stacks.docker.into()
    };
    let request = RunRequest {
        inputs,
        generated: arguments.stacks.generated_cluster(),
        overrides: &overrides,
        varied: &[],
        budget: arguments.limits.budget(),
    };

    let options = HistoryRetention::Forgotten.options(&overrides, request.budget);
    let source = RunInput::read(&request, color)?;
    Ok(source.filter(|it| it.start(&it.scenario, &options, color).is_some()))
}

fn only_stack_name(source: &RunInput) -> Option<String> {
    let stacks: Vec<_> = source.project.as_ref()?.all_stacks().collect();
    match stacks[..] {
        [only] => Some(only.stack.clone()),
        _ => None,
    }
}

fn play_side_by_side(
    a: &ParsedScenario,
    b: &ParsedScenario,
    options: &RunOptions,
) -> io::Result<Comparison> {
    let mut comparing = Comparing::start(a, b, options)
        .map_err(|mistakes| io::Error::other(mistakes.to_string()))?;

    let mut progress = Progress::new(true);
    while comparing.go_on() {
        progress.show(comparing.behind());
    }
    drop(progress);

    Ok(comparing.finish())
}

/// Writes the wrong commands of both runs, and the limits that have stopped them.
fn eprint_mistakes_and_limits(comparison: &Comparison) {
    let Comparison {
        problems, verdicts, ..
    } = comparison;
    for (run, problems) in [("A", &problems.a), ("B", &problems.b)] {
        for problem in problems.iter().filter(|it| it.is_mistake()) {
            complain!("swarmlab: {run}: {problem}");
        }
    }
    for (run, verdict) in [("A", &verdicts.a), ("B", &verdicts.b)] {
        for limit in &verdict.cut_short {
            complain!("swarmlab: {run}: not known: {limit}");
        }
    }
}

fn passes(comparison: &Comparison) -> bool {
    let Comparison {
        problems, verdicts, ..
    } = comparison;
    let is_complete = verdicts.a.cut_short.is_empty() && verdicts.b.cut_short.is_empty();
    // Two runs with the same error are equal, but neither shows what was asked for.
    let has_mistake = problems
        .a
        .iter()
        .chain(&problems.b)
        .any(Problem::is_mistake);
    comparison.is_same() && is_complete && !has_mistake
}

/// Writes the races and the assumptions of both runs, each once.
fn write_races_and_assumptions(
    out: &mut impl io::Write,
    Both { a, b }: Both<Verdict>,
) -> io::Result<()> {
    let mut races = a.races;
    for race in b.races {
        race.merge_into(&mut races);
    }
    let mut assumed = a.assumed;
    for assumption in b.assumed {
        assumption.merge_into(&mut assumed);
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
    let has_option_twice = [seed.len(), ties.len(), until.len()].contains(&2);
    // Without a second file or an option given twice, options apply to B alone, so that the runs
    // differ.
    let is_for_b = arguments.other.is_none() && !has_option_twice;

    let seed = option_per_run(seed, is_for_b)?;
    let ties = option_per_run(ties, is_for_b)?;
    let until = option_per_run(until, is_for_b)?;
    Some(Both {
        a: Overrides {
            docker: arguments.stacks.docker,
            seed: seed.a,
            ties: ties.a,
            until: until.a,
            set: Vec::new(),
        },
        b: Overrides {
            docker: arguments.stacks.docker,
            seed: seed.b,
            ties: ties.b,
            until: until.b,
            set: arguments.set.clone(),
        },
    })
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
    input::options(overrides).put_into(&mut scenario);
    // One scenario may have literally what the other has in a variable.
    scenario.set_mask(mask::current());
    scenario
}
