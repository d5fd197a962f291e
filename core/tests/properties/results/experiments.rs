//! Laws of experiments: a variant is the same run however it is asked for, and a count is a total.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::batch::{Batch as _, BatchInput};
use swarmlab_core::internal::compare::Comparing;
use swarmlab_core::internal::experiment::{Experiment, ExperimentView, FactTopic, OutcomeGap};
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::sweep::{Sweep, SweepBatch, SweepPlayer, Variation};
use swarmlab_core::lab::Lab;
use swarmlab_core::model::NodeRole;
use swarmlab_core::scenario::{ParsedScenario, ScenarioText, Setting};
use swarmlab_core::simulation::{Budget, RunOptions};

pub(crate) const CLUSTERS: [&str; 3] = [
    "{managers: [{name: m, count: 3}], workers: [{name: w, count: 3, labels: {zone: a}}]}",
    "{nodes: [{name: boss, role: manager}, {name: w1, labels: {zone: a}}, {name: w2, labels: {zone: b}}]}",
    "{managers: 2, workers: 1, nodes: [{name: boss, role: manager}, {name: w, count: 2, labels: {zone: a}}], \
     services: [{Name: old, TaskTemplate: {ContainerSpec: {Image: a}}, Mode: {Replicated: {Replicas: 2}}}], \
     tasks: {old: [w1, w2]}}",
];
pub(crate) const STORY: &str = "
traffic: [{to: 80, rate: 2, from: 5s}]
until: 50s
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 -p 80:80 app}
- {at: 10s, run: docker service update -d --force web}
";
/// Values for `--set`, separated by spaces.
pub(crate) const CHANGES: &str = "managers=1 managers=5 workers=+2 workers=-1 workers=0 add-worker=w1 add-worker=w2@20s \
    remove-node=w2 node-label=w1:zone=b down=w1 down=zone=a@12s down=w2@update drain=w1 drain=zone=a update=web skip=10s slow-image=7s traffic=3x \
    web.replicas=0 web.replicas=5 web.replicas=1@30s web.update-order=start-first web.health-check=on \
    web.health-check=off web.constraint=node.role!=manager web.max-per-node=1 web.spread=node.labels.zone \
    web.update-parallelism=0 web.update-failure-action=rollback web.update-failure-action=pause \
    web.update-failure-action=continue web.stop-grace-period=1s web.restart-window=1m web.restart-condition=any \
    web.restart-max-attempts=0 old.replicas=1 old.constraint=node.hostname==w1 \
    web.update-delay=3s web.restart-condition=none web.image=app:2@20s web.reserve-memory=3g old.mode=global \
    partition=w1@12s..30s reboot=w2@15s..25s down=leader drain=w2@8s..30s kill=web.1 timing.heartbeat_period=1s \
    images.app.warm_up=2s";

/// Parses a scenario with some values of `--set`. Returns `None` if the result is invalid.
pub(crate) fn parsed(text: &str, changes: &[&str]) -> Option<ParsedScenario> {
    let settings: Vec<Setting> = changes.iter().map(|it| it.parse().unwrap()).collect();
    let (scenario, _) = ParsedScenario::parse(ScenarioText::new(text, &settings)).ok()?;
    Some(scenario)
}

proptest! {
    #![proptest_config(crate::cases(200))]

    #[test]
    fn a_variant_is_the_same_run_however_it_is_asked_for(
        cluster in select(&CLUSTERS[..]),
        changes in vec(select(CHANGES.split(' ').collect::<Vec<_>>()), 1..5),
    ) {
        let (story, options) = (format!("cluster: {cluster}{STORY}"), RunOptions::default());
        let text = format!("{story}variants: [{{name: a}}, {{name: b, set: {changes:?}}}]");
        let (set, file) = (parsed(&story, &changes), parsed(&text, &[]));
        prop_assert_eq!(set.is_some(), file.is_some());
        if let Some((set, file)) = set.zip(file) {
            let result = Experiment::of(&file, &options).unwrap().seeds(0).run();
            let column = &ExperimentView::of(&file).unwrap().variants[1].yaml;
            for other in [Some(set), parsed(column, &[]), parsed(&file.to_yaml(), &["variant=b"])] {
                let outcome = Outcome::of_run(&other.expect("it can be read"), &options).unwrap();
                prop_assert_eq!(outcome.fingerprint, result.variants[1].fingerprint);
            }
            prop_assert!(result.rows.is_sorted_by_key(|it| !it.differs));
            let mut outages = result.rows.iter().filter(|it| matches!(it.topic, FactTopic::Outage | FactTopic::Quorum | FactTopic::Requests));
            prop_assert!(outages.all(|it| it.cells.iter().any(|it| it.is_bad) == it.cause.is_some()), "{result}");
        }
    }

    #[test]
    fn settings_after_a_variant_are_made_after_its_changes(
        cluster in select(&CLUSTERS[..]),
        changes in vec(select(CHANGES.split(' ').collect::<Vec<_>>()), 1..4),
        [first, last] in select(&[
            ["web.replicas=5", "web.replicas=1"],
            ["workers=5", "workers=+1"],
            ["add-worker=w1", "workers=4"],
            ["images.app.warm_up=2s", "images.app.warm_up=4s"],
            ["IMAGE=app:2", "IMAGE=app:3"],
            ["down=w1", "recover=w1"],
        ][..]),
    ) {
        let story = format!("cluster: {cluster}\nenvironment: {{IMAGE: app}}{STORY}\
            - {{at: 20s, run: docker service update -d --image $IMAGE web}}\n");
        let own = [&changes[..], &[first]].concat();
        let text = format!("{story}variants: [{{name: a}}, {{name: b, set: {own:?}}}]");
        let both = parsed(&story, &[&own[..], &[last]].concat()).zip(parsed(&text, &["variant=b", last]));
        if let Some(both) = both {
            let [plain, chosen] = <[_; 2]>::from(both).map(|it| Outcome::of_run(&it, &RunOptions::default()).unwrap());
            prop_assert_eq!(plain.fingerprint, chosen.fingerprint);
            prop_assert_eq!(plain.verdict.uptime, chosen.verdict.uptime);
        }
    }

    #[test]
    fn a_count_is_the_total(cluster in select(&CLUSTERS[..]), managers in 1..9_usize, workers in 0..12_usize) {
        let changes = [format!("managers={managers}"), format!("workers={workers}")];
        let changed = parsed(&format!("cluster: {cluster}{STORY}"), &[&changes[0], &changes[1]]).unwrap();
        let saved = parsed(&changed.to_yaml(), &[]).expect("names and addresses are unique");
        let count = |role| saved.nodes.iter().filter(|it| it.role == role).count();
        prop_assert_eq!((count(NodeRole::Manager), count(NodeRole::Worker)), (managers, workers));
    }

    #[test]
    fn no_value_of_a_change_panics(
        change in select(CHANGES.split(' ').collect::<Vec<_>>()),
        value in "[-+]?([0-9]{0,22}|w1|\\PC{0,4})(x|s|h)?(@([0-9]{0,12}h|update|\\PC?))?",
    ) {
        let change = format!("{}={value}", change.split('=').next().unwrap());
        if let Some(changed) = parsed(&format!("cluster: {}{STORY}", CLUSTERS[2]), &[&change]) {
            prop_assert!(parsed(&changed.to_yaml(), &[]).is_some(), "what is saved can be read");
        }
    }
}

const FLAGS: [&str; 20] = [
    "replicas=3",
    "update-delay=10s",
    "update-monitor=1m",
    "rollback-order=start-first",
    "restart-condition=on-failure",
    "restart-max-attempts=2",
    "reserve-memory=1g",
    "limit-cpu=0.5",
    "constraint=node.role==manager",
    "placement-pref=spread=node.labels.zone",
    "env=A=b@c",
    "label=team=a",
    "mount=src=data,dst=/data",
    "publish=80:80",
    "network=back",
    "secret=key",
    "health-start-interval=2s",
    "read-only=true",
    "stop-signal=SIGINT",
    "mode=replicated",
];

/// What a plain run says about the topic of a row: whether it is bad, and its amount.
fn measured(run: &Outcome, topic: FactTopic, subject: &str) -> Option<(bool, u64)> {
    let service = || {
        run.verdict
            .uptime
            .iter()
            .find(|it| it.service == subject && it.startup_ns.is_some() && !it.has_delayed_start)
    };
    match topic {
        FactTopic::Outage => service().map(|it| (!it.outages.is_empty(), it.down_ns)),
        FactTopic::Fewest => {
            service().map(|it| it.lowest.map_or((false, 0), |it| (true, it.available)))
        }
        FactTopic::Requests => Some(run.traffic[0].counts.failed()).map(|it| (it > 0, it)),
        FactTopic::Update => run
            .updates
            .iter()
            .find(|it| {
                it.service == subject && it.state == swarmlab_core::model::UpdateState::Completed
            })?
            .took_ns
            .map(|it| (false, it)),
        _ => None,
    }
}

proptest! {
    #![proptest_config(crate::cases(60))]

    #[test]
    fn a_flag_as_a_change_gives_the_spec_that_typing_it_gives(flags in proptest::sample::subsequence(&FLAGS[..], 1..6)) {
        let spec = |typed: &[String], changes: &[String]| {
            let mut session = Lab::new(format!("cluster: {{managers: 1}}\noverrides: {changes:?}")).start().unwrap();
            session.docker("docker network create -d overlay back; echo a | docker secret create key -").unwrap();
            session.docker(&format!("docker service create -d --name web {} app", typed.join(" "))).unwrap();
            session.simulation().swarm().kernel.store.service_by_name("web").unwrap().spec.clone()
        };
        let [typed, changes] = ["--", "web."].map(|start| flags.iter().map(|it| format!("{start}{it}")).collect::<Vec<_>>());
        prop_assert_eq!(spec(&typed, &[]), spec(&[], &changes));
    }

    #[test]
    fn each_cell_agrees_with_plain_runs_and_with_the_other_rows(
        cluster in select(&CLUSTERS[..]),
        changes in vec(select(CHANGES.split(' ').collect::<Vec<_>>()), 1..4),
    ) {
        const SEED_COUNT: u16 = 8;
        let story = format!("cluster: {cluster}{STORY}");
        let file = parsed(&format!("{story}variants: [{{name: a}}, {{name: b, set: {changes:?}}}]"), &[]);
        prop_assume!(file.is_some());
        let result = Experiment::of(&file.unwrap(), &RunOptions::default()).unwrap().seeds(SEED_COUNT).run();
        let runs: Vec<Outcome> = (1..=SEED_COUNT).map(|seed| {
            let plain = parsed(&format!("{story}seed: {seed}\nties: realistic"), &changes).unwrap();
            Outcome::of_run(&plain, &RunOptions::default()).unwrap()
        }).collect();
        for row in &result.rows {
            let outcomes = &row.cells[1].outcomes;
            prop_assert!(outcomes.is_sorted_by(|a, b| a.runs >= b.runs));
            prop_assert_eq!(outcomes.iter().map(|it| it.runs).sum::<usize>(), runs.len());
            let Some(plain) = runs.iter().map(|it| measured(it, row.topic, &row.subject)).collect::<Option<Vec<_>>>() else {
                continue;
            };
            let bad_count: usize = outcomes.iter().filter(|it| it.is_bad).map(|it| it.runs).sum();
            prop_assert_eq!(bad_count, plain.iter().filter(|(is_bad, _)| *is_bad).count(), "{}\n{}", row.title, result);
            for outcome in outcomes {
                let is_within = |&(is_bad, amount): &(bool, u64)| is_bad == outcome.is_bad && (outcome.least..=outcome.most).contains(&amount);
                prop_assert!(plain.iter().filter(|it| is_within(it)).count() >= outcome.runs, "{outcome:?} {plain:?}");
                prop_assert!([outcome.least, outcome.most].iter().all(|&it| plain.contains(&(outcome.is_bad, it))), "{outcome:?} {plain:?}");
                prop_assert!(outcome.seed.is_none_or(|it| is_within(&plain[usize::try_from(it).unwrap() - 1])));
            }
        }
        let count = |topic, start: &str| {
            let rows = result.rows.iter().filter(|it| it.topic == topic && it.subject == "web");
            let outcomes = rows.flat_map(|it| &it.cells[1].outcomes);
            outcomes.filter(|it| it.value.to_string().starts_with(start)).map(|it| it.runs).sum::<usize>()
        };
        for (topic, start) in [(FactTopic::Fewest, "0/"), (FactTopic::Tasks, "0/"), (FactTopic::Nodes, "nowhere")] {
            prop_assert!(count(FactTopic::Outage, "stays up") + count(topic, start) <= runs.len(), "{result}");
        }
        prop_assert!(count(FactTopic::Outage, "down") + count(FactTopic::Fewest, "loses no") <= runs.len(), "{result}");
        prop_assert!(count(FactTopic::Update, "stuck") == 0 || result.variants[1].is_bad, "{result}");
    }

    #[test]
    fn run_sweep_and_compare_agree_on_what_differs(
        (name, unit) in select(&[("images.app.warm_up", "00ms"), ("web.update-delay", "00ms"), ("web.replicas", ""), ("web.restart-window", "s")][..]),
        (first, more) in (1..12_u32, 1..12_u32),
    ) {
        let (text, values) = (format!("cluster: {}{STORY}", CLUSTERS[1]), [first, first + more].map(|it| format!("{it}{unit}")));
        let (input, varied) = (BatchInput { text: text.clone(), ..BatchInput::default() }, vec![Variation::new(name, &values)]);
        let result = Experiment::varying(&input, &varied, Budget::RUN).unwrap().seeds(0).run();
        let [a, b] = values.map(|it| parsed(&text, &[&format!("{name}={it}")]).unwrap());
        let compared = Comparing::start(&a, &b, &RunOptions::default()).unwrap().finish();
        // `sweep` and the `results` of `compare` leave out the state, whose topics come last.
        let measured = || result.rows.iter().filter(|it| it.topic <= FactTopic::Leader);
        let gap = measured().map(|it| it.gap).max().unwrap_or(OutcomeGap::None);
        prop_assert_eq!(compared.outcomes.rows.iter().map(|it| (it.topic, it.gap)).collect::<Vec<_>>(), result.rows.iter().map(|it| (it.topic, it.gap)).collect::<Vec<_>>());
        prop_assert!(gap == OutcomeGap::None || !compared.results.is_empty());
        let batch = SweepBatch::prepare(input, Sweep::new(varied, None).unwrap(), Budget::RUN);
        let table = batch.sweep().table(&[0, 1].map(|it| batch.play(&mut SweepPlayer::default(), it, None).unwrap()), 1000);
        prop_assert_eq!(table.contains("Nothing differs"), compared.results.is_empty(), "{}\n{}", table, result);
        for row in measured().filter(|it| it.gap >= OutcomeGap::Small) {
            prop_assert!(table.contains(&row.title.to_string()), "{table}\n{result}");
        }
    }
}
