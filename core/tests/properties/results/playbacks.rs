//! The stops at which the playground waits in an experiment agree with plain runs of its variants.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::experiment::{
    CommentText, Experiment, ExperimentPlayback, PlaybackStop,
};
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::view::requests::pulse;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::results::experiments::{CHANGES, CLUSTERS, STORY, parsed};

const SECOND_NS: u64 = 1_000_000_000;

/// Returns what a stop says about a variant.
fn sentences(stop: &PlaybackStop, variant: usize) -> Vec<String> {
    let events = stop.events.iter().map(|it| (&it.variants, &it.message));
    let causes = stop.comments.iter().filter_map(|it| match &it.text {
        CommentText::Cause(cause) => Some((&it.variants, cause)),
        _ => None,
    });
    events
        .chain(causes)
        .filter(|(variants, _)| variants.contains(&variant))
        .map(|(_, message)| message.to_string())
        .collect()
}

fn is_just_before(at: SimTime, stop: &PlaybackStop) -> bool {
    (at..at + SECOND_NS).contains(&stop.at_ns)
}

fn assert_agrees(playback: &ExperimentPlayback, variant: usize, plain: &ParsedScenario) {
    let options = RunOptions::default();
    let outcome = Outcome::of_run(plain, &options).unwrap();
    let mut run = Simulation::start(plain, &options).unwrap();
    run.run_to_end();
    let seconds = pulse(&run);

    for stop in &playback.stops {
        let now = stop.at_ns.0;
        let second = seconds
            .iter()
            .find(|it| it.from_ns / SECOND_NS == now / SECOND_NS);
        for sentence in sentences(stop, variant) {
            let uptime = |service: &str| {
                let mut uptimes = outcome.verdict.uptime.iter();
                uptimes.find(|it| it.service == service).unwrap()
            };

            let is_true = if let Some((service, _)) = sentence
                .split_once(" is down")
                .or_else(|| sentence.split_once(" runs, but"))
            {
                let mut outages = uptime(service).outages.iter();
                outages.any(|it| is_just_before(it.from_ns, stop))
            } else if let Some((service, _)) = sentence.split_once(" is back after") {
                // The last outage has ended by then, and not long ago.
                let mut outages = uptime(service).outages.iter();
                let last = outages.rfind(|it| it.from_ns <= stop.at_ns);
                let end = last.and_then(|it| it.until_ns);
                end.is_some_and(|end| (end.0..end.0 + 3 * SECOND_NS).contains(&now))
            } else if sentence.starts_with("requests fail") {
                second.is_some_and(|it| it.failed > 0)
            } else if sentence == "all requests are answered again" {
                second.is_some_and(|it| it.failed == 0 && it.ok > 0)
            } else {
                true
            };
            assert!(is_true, "at {}: {sentence}", stop.at_ns);
        }
    }

    // No variant passes its first outage before the playback has stopped for a harm or a step.
    let outages = outcome.verdict.uptime.iter().flat_map(|it| &it.outages);
    if let Some(first) = outages.map(|it| it.from_ns).min() {
        assert!(playback.opening_ns <= first);
        assert!(playback.stops[0].at_ns < first + SECOND_NS);
    }
}

proptest! {
    #![proptest_config(crate::cases(160))]

    #[test]
    fn what_a_stop_says_is_true_of_a_plain_run(
        cluster in select(&CLUSTERS[..]),
        [a, b] in [0..3_usize, 1..4].map(|count| vec(select(CHANGES.split(' ').collect::<Vec<_>>()), count)),
        seed in prop::option::of(1..3_u64),
    ) {
        let variants = format!("variants: [{{name: a, set: {a:?}}}, {{name: b, set: {b:?}}}]");
        let file = parsed(&format!("cluster: {cluster}{STORY}measure: [requests]\n{variants}"), &[]);
        prop_assume!(file.is_some());

        let experiment = Experiment::of(&file.unwrap(), &RunOptions::default()).unwrap().seeds(2);
        let played: Vec<_> = (0..experiment.run_count()).map(|it| experiment.play(it)).collect();
        let playback = experiment.playback(&experiment.result(&played), &played, seed).unwrap();

        let mut times: Vec<SimTime> = playback.stops.iter().map(|it| it.at_ns).collect();
        times.push(playback.conclusion_ns);
        prop_assert!(times.is_sorted_by(|a, b| a < b) && playback.opening_ns <= times[0]);

        prop_assert!(times.contains(&playback.contrast_ns));

        let comments = playback.stops.iter().flat_map(|it| &it.comments);
        let rules: Vec<_> = comments.map(|it| &it.text).filter(|it| matches!(it, CommentText::Rule(_))).collect();
        prop_assert!(rules.iter().enumerate().all(|(index, rule)| !rules[..index].contains(rule)));

        for (variant, name) in ["a", "b"].into_iter().enumerate() {
            let plain = parsed(&experiment.replay_file(name, seed).unwrap(), &[]).unwrap();
            assert_agrees(&playback, variant, &plain);
        }
    }
}
