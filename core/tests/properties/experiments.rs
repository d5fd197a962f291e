//! Laws of experiments: a variant is the same run however it is asked for, and a count is a total.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::{Experiment, ExperimentView};
use swarmlab_core::model::NodeRole;
use swarmlab_core::report::outcome::Outcome;
use swarmlab_core::scenario::{ParsedScenario, ScenarioText, Setting};
use swarmlab_core::simulation::RunOptions;

const CLUSTERS: [&str; 3] = [
    "{managers: [{name: m, count: 3}], workers: [{name: w, count: 3, labels: {zone: a}}]}",
    "{nodes: [{name: boss, role: manager}, {name: w1, labels: {zone: a}}, {name: w2, labels: {zone: b}}]}",
    "{managers: 2, workers: 1, nodes: [{name: boss, role: manager}, {name: w, count: 2, labels: {zone: a}}], \
     services: [{Name: old, TaskTemplate: {ContainerSpec: {Image: a}}, Mode: {Replicated: {Replicas: 2}}}], \
     tasks: {old: [w1, w2]}}",
];
const STORY: &str = "
traffic: [{to: 80, rate: 2, from: 5s}]
until: 50s
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 -p 80:80 app}
- {at: 10s, run: docker service update -d --force web}
";
const CHANGES: &str = "managers=1 managers=5 workers=+2 workers=-1 workers=0 add-worker=w1 add-worker=w2@20s \
    remove-node=w2 down=w1 down=zone=a@12s down=w2@update drain=w1 update=web skip=10s slow-image=7s traffic=3x \
    web.replicas=0 web.replicas=5 web.replicas=1@30s web.update-order=start-first web.health-check=on \
    web.health-check=off web.constraint=node.role!=manager web.max-per-node=1 web.spread=node.labels.zone \
    web.update-parallelism=0 web.update-failure-action=rollback web.update-failure-action=pause \
    web.update-failure-action=continue web.stop-grace-period=1s web.restart-window=1m web.restart-condition=any \
    web.restart-max-attempts=0 old.replicas=1 old.constraint=node.hostname==w1";

fn parsed(text: &str, changes: &[&str]) -> Option<ParsedScenario> {
    let settings: Vec<Setting> = changes.iter().map(|it| it.parse().unwrap()).collect();
    Some(
        ParsedScenario::parse(ScenarioText::new(text, &settings))
            .ok()?
            .0,
    )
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
            // Bad news that all variants share may have a cause, too.
            let mut others = result.rows.iter().filter(|it| it.differs || it.cells.iter().any(|it| !it.is_bad));
            prop_assert!(others.all(|it| it.differs == it.cause.is_some()), "{result}");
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
