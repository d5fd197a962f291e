//! What the playground plays and says of an experiment, and the texts that its author can edit.

use std::fmt::Write as _;

use expect_test::{expect, expect_file};
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::experiment::{
    CommentText, Experiment, ExperimentBoard, ExperimentEdit, ExperimentPlayback, ExperimentTexts,
    ExperimentView, VariantNumber,
};
use swarmlab_core::scenario::{ParsedScenario, Translated};
use swarmlab_core::simulation::{Budget, RunOptions};

const LESSON: &str = "
question: {en: Does web stay up?, ko: web은 계속 동작할까요?}
description: A second replica helps.
measure: [outage]
cluster: {managers: [{name: m, availability: drain}], workers: 2}
until: 1m
steps:
- {at: 1s, run: docker service create -d --name web nginx}
- {at: 10s, crash: 'node-of:web.1', note: Somebody pulls the plug.}
variants:
- name: one
  steps: [{at: 15s, note: Nobody knows yet.}]
- {name: two, set: [web.replicas=2]}
";

fn parsed(text: &str) -> ParsedScenario {
    ParsedScenario::parse(text).expect("a scenario").0
}

fn playback(scenario: &ParsedScenario, seed_count: u16, seed: Option<u64>) -> ExperimentPlayback {
    let experiment = Experiment::of(scenario, &RunOptions::default())
        .unwrap()
        .seeds(seed_count);
    let played: Vec<_> = (0..experiment.run_count())
        .map(|it| experiment.play(it))
        .collect();
    experiment
        .playback(&experiment.result(&played), &played, seed)
        .unwrap()
}

fn told(playback: &ExperimentPlayback) -> String {
    let mut text = format!("{} question\n", playback.opening_ns);
    for stop in &playback.stops {
        let _ = writeln!(text, "{}", stop.at_ns);
        for event in &stop.events {
            let _ = writeln!(text, "  {:?} {}", event.variants, event.message);
        }
        for comment in &stop.comments {
            let words = match &comment.text {
                CommentText::Note(note) => format!("note: {}", note.in_language("en")),
                CommentText::Rule(rule) => format!("rule: {}", rule.en),
                CommentText::Cause(cause) => format!("cause: {cause}"),
                other => panic!("the test does not know {other:?}"),
            };
            let _ = writeln!(text, "  {:?} {words}", comment.variants);
        }
    }
    let _ = writeln!(
        text,
        "{} conclusion, over {}",
        playback.conclusion_ns, playback.contrast_ns
    );
    text
}

#[test]
fn each_bundled_experiment_tells_all_its_notes_in_at_most_seven_stops() {
    let mut all = String::new();
    for (name, text) in crate::runs::scenarios::files() {
        let scenario = parsed(&text);
        if scenario.variant_names().next().is_none() {
            continue;
        }

        let playback = playback(&scenario, 0, None);
        let text = told(&playback);
        assert!(playback.stops.len() <= 7, "{text}");
        for note in ExperimentTexts::of(&scenario).notes {
            assert!(text.contains(note.text.in_language("en")), "{text}");
        }
        let _ = writeln!(all, "# {name}\n{text}");
    }
    expect_file!["../../../../scenarios/expected/playbacks.txt"].assert_eq(&all);
}

#[test]
fn each_bundled_conclusion_has_at_most_twenty_words() {
    let mut count = 0;
    for (name, text) in crate::runs::scenarios::files() {
        let scenario = parsed(&text);
        if scenario.variant_names().next().is_some() {
            let conclusion = ExperimentTexts::of(&scenario).conclusion.unwrap();
            for language in ["en", "ko"] {
                let words = conclusion.in_language(language).split_whitespace();
                assert!(words.count() <= 20, "{name} in {language}");
            }
            count += 1;
        }
    }
    assert_eq!(count, 15);
}

fn headlines(scenario: &ParsedScenario) -> String {
    let experiment = Experiment::of(scenario, &RunOptions::default())
        .unwrap()
        .seeds(10);
    let played: Vec<_> = (0..experiment.run_count())
        .map(|it| experiment.play(it))
        .collect();
    let board = ExperimentBoard::of(experiment.result(&played), &played);

    let mut text = String::new();
    for (name, headline) in scenario.variant_names().zip(&board.headlines) {
        let _ = writeln!(text, "  {} {name}: {}", headline.mark, headline.clause);
    }
    text
}

#[test]
fn a_headline_answers_what_was_asked_and_no_cure_has_the_mark_of_its_harm() {
    let mut all = String::new();
    for (name, text) in crate::runs::scenarios::files() {
        let scenario = parsed(&text);
        if scenario.variant_names().next().is_some() {
            let headlines = headlines(&scenario);
            assert!(headlines.contains('✗'), "{headlines}");
            assert!(headlines.contains(['✓', '!']), "{headlines}");
            let _ = write!(all, "{name}\n{headlines}");
        }
    }
    expect![[r#"
        what-if-a-node-dies
          ✗ 1 replica: web is down for about 15s
          ✓ 2 replicas: web stays up
        what-if-a-worker-dies-during-the-update
          ✗ stop-first: shop is down for about 16s in 6 of 10 runs
          ! start-first: shop stays up. The update of shop is stuck in 2 of 10 runs
        what-if-a-zone-is-lost
          ✗ 1 manager: web ends with 4/6 replicas
          ✓ 3 managers: web ends with 6/6 replicas
        what-if-more-tasks-are-updated-at-once
          ! 1 at a time: web drops to 5/6 available replicas
          ! 3 at a time: web drops to 3/6 available replicas
          ✗ all at once: web drops to 0/6 available replicas
        what-if-nothing-reserves-memory
          ✗ no reservations: db is down repeatedly, about 33s in total
          ! reservations: db stays up. web stays down
        what-if-the-database-is-pinned
          ✗ free to move: The data of db is left behind
          ! pinned: The data of db is kept. db is down for about 1m3s
        what-if-the-image-is-bad
          ! pause: 1 of shop's 3 tasks fails again and again
          ✓ roll back: shop ends with 3/3 replicas
          ✗ continue: All 3 tasks of shop fail again and again
        what-if-the-memory-limit-is-too-low
          ✗ 256 MiB: The update of web is paused
          ✓ 512 MiB: The update of web takes about 33s
        what-if-the-new-version-answers-nobody
          ✗ no health check: 84% of the requests fail
          ✓ health check: No requests fail
        what-if-the-node-is-drained-first
          ✗ switched off: 1% of the requests fail
          ✓ drained first: No requests fail
        what-if-the-registry-is-away
          ✗ as usual: 1 of shop_web's 3 tasks fails again and again
          ✓ resolve-image changed: shop_web ends with 3/3 replicas
        what-if-the-update-has-a-health-check
          ✗ no health check: 12% of the requests fail
          ✗ start-first, no check: 9% of the requests fail
          ✓ health check: No requests fail
        what-if-there-is-no-spare-worker
          ✗ 3 workers: web ends with 4/6 replicas
          ✓ 4 workers: web ends with 6/6 replicas
        what-if-traffic-grows-tenfold
          ✓ today: No requests fail
          ✗ ten times: 92% of the requests fail
          ✓ ten times, 6 replicas: No requests fail
        what-if-two-managers-fail
          ✗ 3 managers: The quorum is lost
          ✗ 4 managers: The quorum is lost
          ✓ 5 managers: The quorum is kept
    "#]]
    .assert_eq(&all);
}

#[test]
fn a_headline_passes_over_what_all_variants_share() {
    let scenario = parsed(&LESSON.replace("[outage]", "[quorum, outage]"));
    assert_eq!(
        headlines(&scenario),
        "  ✗ one: web is down for about 15s\n  ✓ two: web stays up\n"
    );
}

#[test]
fn without_a_measure_a_headline_is_not_about_a_harmless_difference() {
    let scenario = parsed(
        "
cluster: {managers: [{name: m, availability: drain}], workers: 2}
until: 1m
traffic: [{name: people, to: 80, nodes: [m], rate: 10, from: 5s, until: 1m}]
steps:
- {at: 1s, run: docker service create -d --name web --replicas 4 -p 80:80 nginx}
- {at: 10s, crash: worker1}
variants: [{name: two}, {name: three, set: [workers=3]}]
",
    );
    assert_eq!(
        headlines(&scenario),
        "  ✓ two: web stays up\n  ✓ three: web stays up\n"
    );
}

#[test]
fn a_rollback_that_saves_the_requests_is_not_marked_as_the_harm() {
    let text = include_str!("../../../../scenarios/what-if-the-new-version-answers-nobody.yaml");
    let headlines = headlines(&parsed(
        &text.replace("[requests, update]", "[update, requests]"),
    ));
    assert!(
        headlines.contains("! health check: The update of api is rolled back"),
        "{headlines}"
    );
}

#[test]
fn a_task_that_is_cut_off_still_runs_and_then_runs_twice() {
    let scenario = parsed(
        "
cluster: {managers: [{name: m, availability: drain}], workers: 2}
until: 1m
steps: [{at: 1s, run: docker service create -d --name db redis}]
variants:
- {name: crash, steps: [{at: 10s, crash: 'node-of:db.1'}]}
- {name: partition, steps: [{at: 10s, partition: 'node-of:db.1'}]}
",
    );
    let text = told(&playback(&scenario, 0, None));
    for sentence in [
        "[0] cause: db is down because",
        "[1] db runs, but cannot be reached",
        "[1] two copies of db.1 run now",
    ] {
        assert!(text.contains(sentence), "{text}");
    }
}

#[test]
fn a_note_takes_the_place_of_a_rule_or_a_cause_but_not_in_another_ending() {
    let scenario = parsed(LESSON);
    expect![[r#"
        8.000s question
        10.000s
          [0, 1] worker1 loses power
          [0] web is down
          [1] only 1 of the 2 tasks of web serves
          [0, 1] note: Somebody pulls the plug.
        15.000s
          [0] note: Nobody knows yet.
        19.935s
          [0, 1] worker1 is marked as down
          [0, 1] rule: The managers notice a dead node only by its missing heartbeats.
        26.000s
          [0] web is back after 15s
          [1] web has all its tasks again
        28.000s conclusion, over 19.935s
    "#]]
    .assert_eq(&told(&playback(&scenario, 2, None)));
    expect![[r#"
        8.000s question
        10.000s
          [0] worker1 loses power
          [1] worker2 loses power
          [1] only 1 of the 2 tasks of web serves
          [0] cause: web is down because worker1 lost power at 10s
        24.823s
          [0] worker1 is marked as down
          [1] worker2 is marked as down
          [0, 1] rule: The managers notice a dead node only by its missing heartbeats.
        31.000s
          [0] web is back after 20s
          [1] web has all its tasks again
        33.000s conclusion, over 24.823s
    "#]]
    .assert_eq(&told(&playback(&scenario, 2, Some(2))));
}

#[test]
fn an_outage_that_keeps_coming_back_has_two_stops() {
    let scenario = parsed(
        "
cluster: {managers: 1, workers: 1}
images: {'migrate:1': {exits: {after: 10s, code: 0}}}
until: 50s
steps: [{at: 1s, run: docker service create -d --name migrate migrate:1}]
variants: [{name: any}, {name: on-failure, set: [migrate.restart-condition=on-failure]}]
",
    );
    expect![[r#"
        10.100s question
        12.100s
          [0, 1] migrate.1 exits with 0
          [0] migrate is down
          [0] rule: By default, when a task's container ends, Swarm starts a new task after the restart delay.
        19.000s
          [0] migrate is back after 6s
        27.600s
          [0] cause: migrate is down because migrate.1 exited with code 0 at 27.6s
        34.000s
          [0] migrate is back after 6s
        36.000s conclusion, over 27.600s
    "#]].assert_eq(&told(&playback(&scenario, 0, None)));
}

#[test]
fn a_run_is_counted_among_the_seeds_with_which_all_variants_end_alike() {
    // Either worker may get the only task, and the file's own run puts it on worker1.
    let scenario = parsed(&LESSON.replace("'node-of:web.1'", "worker1"));
    let is_down = |playback: &ExperimentPlayback| told(playback).contains("[0] web is back");

    let seeded: Vec<_> = (1..=12)
        .map(|seed| playback(&scenario, 12, Some(seed)))
        .collect();
    let down_count = seeded.iter().filter(|it| is_down(it)).count();
    assert!((1..12).contains(&down_count));

    for playback in seeded.iter().chain([&playback(&scenario, 12, None)]) {
        let alike = seeded.iter().filter(|it| is_down(it) == is_down(playback));
        assert_eq!(playback.similar_runs, alike.count());
    }
}

#[test]
fn an_outage_of_about_a_minute_is_one_outcome_as_it_is_one_ending() {
    let scenario = LESSON.replace("web nginx", "web --restart-delay 48s nginx");
    let scenario = parsed(&scenario.replace("until: 1m", "until: 2m"));
    let experiment = Experiment::of(&scenario, &RunOptions::default())
        .unwrap()
        .seeds(12);
    let played: Vec<_> = (0..experiment.run_count())
        .map(|it| experiment.play(it))
        .collect();
    let result = experiment.result(&played);

    let variant = &result.variants[0];
    let [outcome] = &variant.outcomes[..] else {
        panic!("{:?}", variant.outcomes);
    };
    expect!["web is down for 58s to 1m4.3s Some(High)"]
        .assert_eq(&format!("{} {:?}", outcome.worst, outcome.severity));
    assert_eq!(variant.shown_run.as_ref().unwrap().similar_runs, 12);
}

/// Types a line into each column of the lesson at 12s.
fn after_typing(line: &str) -> ParsedScenario {
    let file = parsed(LESSON);
    let sessions = ExperimentView::of(&file).unwrap().variants;
    let sessions = sessions.iter().map(|column| {
        let mut console = Console::start(parsed(&column.yaml), Budget::RUN).unwrap();
        console.type_line("tick 12s");
        console.type_line(line);
        console.saved().to_yaml()
    });
    ExperimentEdit::Sessions(sessions.collect())
        .apply(file)
        .unwrap()
}

fn tells_texts(scenario: &ParsedScenario) -> bool {
    let saved = parsed(&scenario.to_yaml());
    let experiment = Experiment::of(&saved, &RunOptions::default()).unwrap();
    let mut result = experiment.seeds(0).run();
    result.width = 200;
    let report = result.to_string();

    let has_note = told(&playback(&saved, 0, None)).contains("note:");
    for text in ["Does web stay up?", "Nobody knows yet.", "pulls the plug"] {
        assert_eq!(report.contains(text), has_note, "{report}");
    }
    has_note
}

#[test]
fn a_change_of_the_runs_outdates_the_texts_and_loses_none() {
    let edited = |edit: ExperimentEdit| edit.apply(parsed(LESSON)).unwrap();
    let add = ExperimentEdit::Add {
        name: "three".to_owned(),
        set: vec!["web.replicas=3".to_owned()],
        like: None,
        first_name: String::new(),
    };
    let changed = [
        edited(add),
        edited(ExperimentEdit::Share(vec!["workers=3".to_owned()])),
        VariantNumber::set(parsed(LESSON), 1, 0, 4).unwrap(),
        after_typing("docker service scale -d web=3"),
    ];

    let original = ExperimentTexts::of(&parsed(LESSON));
    for scenario in changed {
        assert!(!tells_texts(&scenario));

        let mut texts = ExperimentTexts::of(&parsed(&scenario.to_yaml()));
        texts.is_outdated = false;
        assert_eq!(texts, original);
        assert!(tells_texts(&texts.apply(scenario).unwrap()));
    }

    assert!(tells_texts(&edited(ExperimentEdit::Hide(true))));
    assert!(tells_texts(&edited(ExperimentEdit::Rename(
        0,
        "1".to_owned()
    ))));
    assert!(tells_texts(&after_typing("docker service ls")));
}

#[test]
fn edited_texts_are_saved_and_an_unchanged_note_stays_with_its_step() {
    let scenario = parsed(LESSON);
    let mut texts = ExperimentTexts::of(&scenario);
    texts.measure.push("tasks:web".to_owned());
    texts.conclusion = None;
    texts.notes[1].variant = Some(1);

    let saved = parsed(&texts.clone().apply(scenario).unwrap().to_yaml());
    assert_eq!(ExperimentTexts::of(&saved), texts);
    assert_eq!(
        saved.steps[1].note.as_ref().map(Translated::english),
        Some("Somebody pulls the plug.")
    );

    texts.notes.remove(0);
    let saved = parsed(&texts.clone().apply(saved).unwrap().to_yaml());
    assert_eq!(ExperimentTexts::of(&saved), texts);
}

#[test]
fn an_unknown_topic_and_a_note_after_the_end_are_refused() {
    let error = |change: fn(&mut ExperimentTexts)| {
        let mut texts = ExperimentTexts::of(&parsed(LESSON));
        change(&mut texts);
        texts.apply(parsed(LESSON)).unwrap_err()
    };

    let unknown = error(|texts| texts.measure.push("outages".to_owned()));
    assert!(unknown.starts_with("there is no topic `outages`; the topics are"));
    expect!["the run ends at 1m0s, before the note at 1m10s"]
        .assert_eq(&error(|texts| texts.notes[0].at_ns.0 *= 7));
}
