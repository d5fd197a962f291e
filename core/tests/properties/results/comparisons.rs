//! Properties of comparisons: a run equals itself, and an object that only one run has is not a
//! difference of the others.

use proptest::prelude::*;
use swarmlab_core::internal::compare::{Comparing, Comparison};
use swarmlab_core::internal::time::MILLISECOND;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::{cases, model::traffic};

const CREATE: &str = "- {at: 3s, run: docker service create -d --name more --replicas 3 --constraint node.labels.a==b x}\n";
const REMOVE: &str = "- {at: 4s, run: docker service rm more}\n";

fn compared(a: &str, b: &str) -> Comparison {
    let read = |text| ParsedScenario::parse(text).expect("a scenario").0;
    Comparing::start(&read(a), &read(b), &RunOptions::default())
        .map(Comparing::finish)
        .expect("valid scenarios")
}

/// Compares a scenario with itself and further steps.
fn compared_with(text: &str, steps: &str) -> Comparison {
    compared(
        text,
        &text.replacen("steps:\n", &format!("steps:\n{steps}"), 1),
    )
}

fn without_clients(text: &str) -> String {
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    scenario.edited(|it| it.traffic.clear()).to_yaml()
}

/// The first event that both runs have at different times, and by how much.
fn shift(comparison: &Comparison) -> Option<(&str, u64)> {
    assert!(comparison.parting.is_none(), "{comparison:?}");
    let shifted = comparison.shifted.as_ref()?;
    let (a, b) = (&shifted.a[0], &shifted.b[0]);
    Some((&a.text, a.at.as_nanos().abs_diff(b.at.as_nanos())))
}

/// The task reaper has one timer for all services, as upstream. Here the tasks that wait for a node start it,
/// because their error changes when the node is down.
#[test]
fn a_service_that_stays_can_move_the_deletion_of_other_tasks() {
    let text = "\
until: 60s
cluster: {managers: 1, workers: 3}
seed: 7306338961370864185
steps:
- {at: 1s, run: 'docker service create -d --name s2 --publish mode=host,target=80,published=8082 app:1'}
- {at: 18s, crash: worker1}
- {at: 29s, run: docker service rm s2}
";
    let comparison = compared_with(text, CREATE);
    let (event, shift_ns) = shift(&comparison).expect("a shift");
    assert_eq!(event, "s2.1  deleted");
    assert!(shift_ns <= 250 * MILLISECOND);
    assert_eq!(
        shift(&compared_with(text, &[CREATE, REMOVE].concat())),
        None
    );
}

/// Which task answers a request depends on random streams that are named by the numbers of tasks, and a task that
/// is stopped first answers the requests that it has.
#[test]
fn other_task_numbers_can_move_the_end_of_a_task_that_has_requests() {
    let text = "\
seed: 1088881174167560866
until: 60s
cluster: {managers: 1, workers: 3}
images:
  app:1: {service_time: 200ms, capacity: 1}
traffic:
- {to: 8080, rate: 20, from: 3s, until: 40s}
- {to: 8081, rate: 20, from: 3s, until: 40s}
steps:
- {at: 1s, run: 'docker service create -d --name s0 --replicas 3 -p 8080:80 app:1'}
- {at: 1s, run: 'docker service create -d --name s1 --replicas 2 -p 8081:80 app:1'}
- {at: 9s, run: docker service update -d --image app:2 s0}
";
    let steps = [CREATE, REMOVE].concat();
    assert_eq!(
        shift(&compared_with(text, &steps)),
        Some(("s0.2  shutdown", 200 * MILLISECOND))
    );
    assert_eq!(shift(&compared_with(&without_clients(text), &steps)), None);
}

proptest! {
    #![proptest_config(cases(24))]

    #[test]
    fn nothing_differs_from_itself(text in traffic::scenario()) {
        let comparison = compared(&text, &text);
        prop_assert!(comparison.is_same(), "{comparison:?}");
        prop_assert_eq!(comparison.fingerprints.a, comparison.fingerprints.b);
    }

    /// All later tasks have other numbers. The service is gone before the others change, and there are no clients:
    /// the two tests above show why.
    #[test]
    fn an_additional_service_does_not_change_the_others(text in traffic::scenario()) {
        let comparison = compared_with(&without_clients(&text), &[CREATE, REMOVE].concat());
        prop_assert_eq!(shift(&comparison), None);
        let results = comparison.results.iter();
        let others = results.filter(|result| ["s0", "s1", "s2"].contains(&result.subject.as_str()));
        prop_assert_eq!(others.count(), 0, "{:?}", comparison);
        prop_assert_eq!(comparison.done.b.len(), 2);
    }
}
