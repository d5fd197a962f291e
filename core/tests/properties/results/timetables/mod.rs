//! Each row and cell of a timetable agrees with the replay that its report names, and each count
//! of an answer with the replays of its seeds.
//!
//! `film` watches a replay, and `slots` compares its beginning with its end. `rows` and `sentences`
//! hold the words of a report against that, and `phrases` takes those words apart.

mod film;
mod phrases;
mod rows;
mod sentences;
mod slots;

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use swarmlab_core::internal::availability::uptime;
use swarmlab_core::internal::experiment::{
    Experiment, ExperimentResult, ShownRun, TimetableCell, TimetableRow, TimetableRowKind,
};
use swarmlab_core::internal::report::document::DocumentPart;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use self::film::Film;
use self::phrases::{blanks, tail};
use crate::premise::assert_premise;
use crate::results::moments::{ask, runs};

const SEED_COUNT: u16 = 5;
const VARIANT: &str = "as it is";
/// These sentences are about the file or the report, and not about runs.
const REMARKS: [&str; 2] = [
    "The scenario does not run as written",
    "The full report has further outages or losses of data",
];

/// Returns the running containers of a machine without the IDs of their tasks, if Docker answers.
fn listed_containers(run: &Simulation, host: &str) -> Option<Vec<String>> {
    let names = ask(
        run,
        host,
        "docker ps -f status=running --format '{{.Names}}'",
    )?;
    Some(without_ids(names.iter()))
}

fn without_ids<'n>(names: impl Iterator<Item = &'n String>) -> Vec<String> {
    let mut names: Vec<String> = names
        .map(|name| name.split('.').take(2).collect::<Vec<_>>().join("."))
        .collect();
    names.sort();
    names
}

/// Compares a cell with `docker ps`, or with the machine itself if Docker does not answer there.
fn assert_cell(run: &Simulation, film: &Film, host: &str, cell: &TimetableCell) {
    let at = run.moment().time;
    let frame = film.frame_at(at);
    let on_machine = frame.containers.iter().filter(|it| it.host == host);
    let (running, is_off) = match listed_containers(run, host) {
        Some(listed) => (listed, false),
        None => (
            without_ids(on_machine.map(|it| &it.name)),
            frame.hosts_off.contains(host),
        ),
    };

    let told = without_ids(cell.containers.iter().map(|it| &it.name));
    assert_eq!(told, running, "{host} at {at:?}");
    assert!(is_off || !cell.is_off, "{host} has power at {at:?}");
}

fn replay(experiment: &Experiment, seed: Option<u64>) -> (ParsedScenario, RunOptions) {
    let (scenario, mut options) = experiment.replay(VARIANT, seed).unwrap();
    options.forget_past = false;
    options.hand_over_records = false;
    options.untraced = false;
    (scenario, options)
}

/// Plays the replay from row to row.
fn assert_timetable(experiment: &Experiment, shown: &ShownRun, film: &Film, report: &str) {
    let (scenario, options) = replay(experiment, shown.seed);
    let mut run = Simulation::start(&scenario, &options).unwrap();

    // A cell holds until a later row changes it.
    let mut cells = BTreeMap::new();
    let mut counts = BTreeMap::new();
    for rows in shown.timetable.rows.chunk_by(|a, b| a.at_ns == b.at_ns) {
        let at = rows[0].at_ns;
        run.run_until(at);
        for row in rows {
            assert!(rows::is_true(row, film), "{at:?}: {}\n{report}", row.text);
            cells.extend(row.nodes.iter());
            counts.extend(row.services.iter());
        }

        // A command of the set-up has no cells.
        if at + 1 < film.first_event_at {
            continue;
        }
        for (host, cell) in &cells {
            assert_cell(&run, film, host, cell);
        }
        for service in uptime::of(&run) {
            let told = counts
                .get(&service.service)
                .map(|it| (it.available, it.desired));
            assert_eq!(
                told,
                service.series.last().map(|it| (it.available, it.desired)),
                "{at:?}"
            );
        }
    }
}

/// A sentence of a report, with the number of runs that it claims.
struct CountedClaim {
    sentence: String,
    run_count: usize,
    /// The seed that the report offers as an example.
    example: Option<u64>,
}

/// Returns how many runs the answer is about: those that meet its condition, or else all.
fn answered_run_count(result: &ExperimentResult) -> usize {
    let answer = result.variants[0].answer.to_string();
    let condition = blanks(&answer, "{}, as in {} of {}");
    condition.map_or(SEED_COUNT.into(), |[_, count, _]| count.parse().unwrap())
}

/// Returns the sentences of the answer, and those of the lines on other endings. `starts` has the
/// law on the condition and on other placements.
fn claims(result: &ExperimentResult) -> Vec<CountedClaim> {
    let total = answered_run_count(result);
    let mut claims = Vec::new();
    let mut add = |text: &str, run_count: usize, example| {
        for sentence in text.trim_end_matches(['.', ' ']).split(". ") {
            if sentence.starts_with("That is if ") || sentence.contains(" with another placement, ")
            {
                continue;
            }
            // What the runs cannot tell follows the condition, and so counts all of them.
            let (total, run_count) = if sentence.starts_with("Cannot tell") {
                (SEED_COUNT.into(), SEED_COUNT.into())
            } else {
                (total, run_count)
            };
            let counted = sentence.strip_suffix(&format!(" of {total} runs"));
            let (sentence, count) = counted.map_or((sentence, None), |it| tail(it, " in "));
            claims.push(CountedClaim {
                sentence: sentence.to_owned(),
                run_count: count.map_or(run_count, |it| it.parse().unwrap()),
                example,
            });
        }
    };
    // What precedes a condition with `If` is said of all runs.
    let answer = result.variants[0].answer.to_string();
    match blanks(&answer, "{}. If {} runs: {}") {
        Some([general, _, dependent]) => {
            add(general, SEED_COUNT.into(), None);
            add(dependent, total, None);
        }
        None => add(&answer, total, None),
    }

    for part in result.document().parts {
        let DocumentPart::List(items) = part else {
            continue;
        };
        let lines = items
            .iter()
            .flat_map(|it| it.details.iter().chain([&it.text]));
        for line in lines.map(|it| it.replace('\n', " ")) {
            let (line, replay) = tail(&line, &format!("(a replay of `{VARIANT}#"));
            let example = replay.map(|it| tail(it, "`").0.parse().unwrap());
            if let Some([text]) = blanks(line, "In every run: {}|Also in those runs: {}") {
                add(text, total, example);
            } else if let Some([count, _, text]) = blanks(line, "In {} of {} runs: {}") {
                add(text, count.parse().unwrap(), example);
            }
        }
    }

    claims.retain(|claim| !REMARKS.contains(&claim.sentence.as_str()));
    claims
}

/// Returns the claims that stand beside the mark.
fn printed_answer(result: &ExperimentResult) -> Vec<String> {
    let DocumentPart::List(items) = &result.document().parts[0] else {
        panic!("a report begins with its answers");
    };
    let answer = items[0].text.replace('\n', " ");
    let sentences = claims(result).into_iter().map(|claim| claim.sentence);
    sentences
        .filter(|it| answer.contains(it) && !it.starts_with("Cannot tell"))
        .collect()
}

/// Asserts that a container comes or goes only beside a row that names it, or beside a step.
/// The rows of one instant share their cells.
fn assert_cells_have_texts(result: &ExperimentResult, rows: &[TimetableRow]) {
    let mut cells: BTreeMap<&String, &TimetableCell> = BTreeMap::new();
    for row in rows {
        for (host, cell) in &row.nodes {
            let Some(before) = cells.insert(host, cell) else {
                continue;
            };
            let started = cell
                .containers
                .iter()
                .filter(|it| !before.containers.contains(it));
            let ended = before
                .containers
                .iter()
                .filter(|it| !cell.containers.contains(it));

            for container in started.chain(ended).filter(|it| it.service.is_some()) {
                let explains = |other: &TimetableRow| {
                    let is_named =
                        other.text.contains(&container.name) || other.text.contains(" more");
                    let is_of_containers = matches!(
                        other.kind,
                        TimetableRowKind::Effect | TimetableRowKind::Folded
                    );
                    other.at_ns == row.at_ns && (is_named || !is_of_containers)
                };
                assert!(
                    rows.iter().any(explains),
                    "{} changes beside \"{}\"\n{result}",
                    container.name,
                    row.text
                );
            }
        }
    }
}

/// Returns all that an answer could tell of a run, without nodes and times.
fn ending(film: &Film) -> BTreeSet<String> {
    let verdict = &film.outcome.verdict;
    let mut ending = BTreeSet::new();
    ending.extend(
        verdict
            .findings
            .iter()
            .map(|it| format!("{} {}", it.id, it.severity)),
    );
    ending.extend(
        film.run
            .failed_lines()
            .iter()
            .map(|it| format!("{:?}", it.at_ns)),
    );
    ending.extend(
        film.slots()
            .iter()
            .map(|it| format!("{} {:?}", it.service, it.fate)),
    );
    ending.extend(
        film.hosts
            .values()
            .filter(|it| film.was_marked_down(it))
            .cloned(),
    );
    for uptime in &verdict.uptime {
        let service = &uptime.service;
        let available = uptime.series.last().map(|it| it.available);
        let data = sentences::data_state(service, film);
        let images = film.running_images(service);
        ending.insert(format!(
            "{service} {} {available:?} {} {data} {images:?}",
            uptime.outages.len(),
            uptime.has_delayed_start
        ));
    }
    ending
}

/// A run ends like the shown one if nothing tells them apart, and does not if the answer does. The
/// numbers of the answer say nothing about the runs with another start.
fn assert_similar_runs(
    shown: &ShownRun,
    films: &BTreeMap<u64, Film>,
    claims: &[CountedClaim],
    other_start_count: usize,
) {
    let shown_film = &films[&shown.seed.unwrap()];
    let agrees = |film: &Film, claim: &CountedClaim| {
        sentences::is_true(&claim.sentence, film) == sentences::is_true(&claim.sentence, shown_film)
    };
    // A few failed requests make no other ending, nor does which of two services stays up.
    let minor = ["requests fail", "Cannot tell", "stays up", "stay up"];
    // Nor does whether the gaps between the tasks of a restart loop happen to overlap.
    let is_gap_of_loop = |sentence: &str| {
        let service = sentence.split_once(" is down").map(|(service, _)| service);
        service.is_some_and(|it| shown_film.finding("loop", it).is_some())
    };
    let deciding = || {
        claims
            .iter()
            .filter(|it| !minor.iter().any(|words| it.sentence.contains(words)))
            .filter(|it| !is_gap_of_loop(&it.sentence))
    };

    let alike: Vec<&Film> = films
        .values()
        .filter(|film| deciding().all(|claim| agrees(film, claim)))
        .collect();
    let equal_count = alike
        .iter()
        .filter(|film| ending(film) == ending(shown_film))
        .count();
    assert!(
        (equal_count..=alike.len() + other_start_count).contains(&shown.similar_runs),
        "{} runs are said to end alike, but {equal_count} to {} do",
        shown.similar_runs,
        alike.len()
    );
}

/// Sentences are judged by `has_delayed_start`, so this holds that against the run without events.
/// A start is late only if it is later than there, and certainly if no first task makes it.
fn assert_late_starts(film: &Film, without_events: &Outcome) {
    let uptimes = film.outcome.verdict.uptime.iter();
    for (uptime, usual) in uptimes.zip(&without_events.verdict.uptime) {
        // Beside an outage, no sentence speaks of the start.
        if !uptime.outages.is_empty() {
            continue;
        }
        let Some(startup_ns) = uptime.startup_ns else {
            continue;
        };

        let running = &film.frame_at(SimTime(startup_ns)).containers;
        let has_first_task = running.iter().any(|container| {
            let first = film.tasks_of(&container.name).first().map(|it| it.id);
            container.name.starts_with(&uptime.service) && container.task == first
        });
        if uptime.has_delayed_start {
            assert!(Some(startup_ns) > usual.startup_ns, "{uptime:?}");
        } else {
            assert!(has_first_task, "{uptime:?}");
        }
    }
}

/// Returns whether the report has a sentence that is true of only some runs.
fn assert_report(scenario: &ParsedScenario, without_events: &ParsedScenario) -> bool {
    let experiment = Experiment::of(scenario, &RunOptions::default())
        .unwrap()
        .seeds(SEED_COUNT);
    let result = experiment.run();
    let shown = result.variants[0].shown_run.as_ref().unwrap();

    let row_times: Vec<_> = shown.timetable.rows.iter().map(|it| it.at_ns).collect();
    let mut films = BTreeMap::new();
    for seed in scenario.seed..scenario.seed + u64::from(SEED_COUNT) {
        let (scenario, options) = replay(&experiment, Some(seed));
        let film = Film::new(&scenario, &options, &row_times);
        // A frame shows the end of its instant. So the film misses a container that a step ends as
        // it starts, while the report rightly counts that as a task that has run.
        if film.has_start_at_step {
            return false;
        }
        assert_late_starts(&film, &Outcome::of_run(without_events, &options).unwrap());
        films.insert(seed, film);
    }
    assert_timetable(
        &experiment,
        shown,
        &films[&shown.seed.unwrap()],
        &result.to_string(),
    );
    assert_cells_have_texts(&result, &shown.timetable.rows);

    let claims = claims(&result);
    // A sentence may also be true of the runs that do not meet the condition.
    let other_start_count = films.len() - answered_run_count(&result);
    for claim in &claims {
        let is_true = |seed: &u64| sentences::is_true(&claim.sentence, &films[seed]);
        let seeds: Vec<u64> = films.keys().copied().filter(is_true).collect();
        assert!(
            (claim.run_count..=claim.run_count + other_start_count).contains(&seeds.len())
                && claim.example.as_ref().is_none_or(is_true),
            "\"{}\" is claimed of {} runs, and true of {seeds:?}\n{result}",
            claim.sentence,
            claim.run_count
        );
    }
    for sentence in printed_answer(&result) {
        // A finding that differs between the runs is quoted from the shown one.
        let exact = sentence.trim_end_matches(" (or much the same)");
        let is_true = sentences::is_true(exact, &films[&shown.seed.unwrap()]);
        assert!(
            is_true,
            "\"{sentence}\" is not true of the shown run\n{result}"
        );
    }
    assert_similar_runs(shown, &films, &claims, other_start_count);
    claims.iter().any(|it| it.run_count < films.len())
}

proptest! {
    #![proptest_config(crate::premise::cases(100))]

    #[test]
    fn a_report_agrees_with_its_replays(drawn in runs()) {
        // A report and a film each follow one history of the swarm, and not always the same one.
        prop_assume!(!drawn.may_fork_history());
        let has_count = assert_report(&drawn.scenario(u64::MAX), &drawn.scenario(0));
        assert_premise!(has_count);
    }
}
