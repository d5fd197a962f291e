//! Properties of comparisons: a run equals itself, and an object that only one run has is not a
//! difference of the others.

use proptest::prelude::*;
use swarmlab_core::explore::compare::{Comparing, Comparison};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::{cases, traffic};

fn compared(a: &str, b: &str) -> Comparison {
    let read = |text| ParsedScenario::parse(text).expect("a scenario").0;
    Comparing::start(&read(a), &read(b), &RunOptions::default())
        .map(Comparing::finish)
        .expect("valid scenarios")
}

proptest! {
    #![proptest_config(cases(24))]

    #[test]
    fn nothing_differs_from_itself(text in traffic::scenario()) {
        let comparison = compared(&text, &text);
        prop_assert!(comparison.is_same(), "{comparison:?}");
        prop_assert_eq!(comparison.fingerprints.a, comparison.fingerprints.b);
    }

    /// All later tasks have other numbers.
    #[test]
    fn an_additional_service_does_not_change_the_others(text in traffic::scenario()) {
        let create = "docker service create -d --name more --replicas 3 --constraint node.labels.a==b x";
        let more = text.replacen("steps:\n", &format!("steps:\n- {{at: 3s, run: {create}}}\n"), 1);
        let comparison = compared(&text, &more);
        prop_assert!(comparison.parting.is_none(), "{comparison:?}");
        prop_assert!(comparison.shifted.is_none(), "{comparison:?}");
        // Which task answers a request depends on random streams named by task number.
        let results = comparison.results.iter();
        let others = results.filter(|result| ["s0", "s1", "s2"].contains(&result.subject.as_str()));
        prop_assert_eq!(others.count(), 0, "{:?}", comparison);
        prop_assert_eq!(comparison.done.b.len(), 1);
    }
}
