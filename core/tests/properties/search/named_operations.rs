//! The law that an operation of a named kind is tried, whatever the expectations say.
//!
//! The operations are written here as steps of a scenario, without the code of the searches.

use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use swarmlab_core::lab::{Error, Lab, Operation, SequenceSearch};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};
use swarmlab_core::strategies::stories_on;

use crate::premise::{assert_premise, cases};

const KINDS: [&str; 8] = [
    "maintain",
    "outage",
    "update",
    "rollback",
    "scale",
    "grow",
    "drain",
    "partition",
];
/// None of these rules out an operation.
const FLAGS: [&str; 3] = [
    "",
    "--update-order start-first",
    "--placement-pref spread=node.labels.zone",
];
/// `REPLICAS` stands for the number of replicas.
const CLAIMS: [&str; 10] = [
    "service: web, per: node, serving: {at_most: 1}",
    "service: web, per: zone, serving: {at_most: 2}",
    "service: web, serving: {at_most: REPLICAS}",
    "service: web, serving: {at_least: 1}",
    "service: web, running: REPLICAS",
    "service: web, distinct: REPLICAS",
    "service: web, max_skew: 1",
    "service: web, node: w1, running: {at_most: 1}",
    "node: w2, availability: active",
    "quorum: true",
];
/// Enough stories of one operation to have each of a small cluster.
const STORY_COUNT: usize = 2_000;

#[derive(Clone, Debug)]
struct NamedKinds {
    /// The workers in the order in which they win ties.
    workers: Vec<&'static str>,
    replicas: usize,
    flags: &'static str,
    expectations: Vec<String>,
    kinds: Vec<&'static str>,
}

fn named_kinds() -> impl Strategy<Value = NamedKinds> {
    let workers = select(vec![vec!["w1", "w2"], vec!["w1", "w2", "w3"]]).prop_shuffle();
    let when = select(&["at: end", "always: {from: 20s}"][..]);
    let expectation =
        (when, select(&CLAIMS[..])).prop_map(|(when, claim)| format!("{{{when}, {claim}}}"));
    let expectations = proptest::collection::vec(expectation, 1..=2);

    (
        workers,
        1..=3_usize,
        select(&FLAGS[..]),
        expectations,
        subsequence(&KINDS[..], 1..=3),
    )
        .prop_map(
            |(workers, replicas, flags, expectations, kinds)| NamedKinds {
                replicas: replicas.min(workers.len()),
                workers,
                flags,
                expectations,
                kinds,
            },
        )
}

impl NamedKinds {
    /// Returns the scenario, to which further steps can be appended.
    fn text(&self) -> String {
        let Self {
            replicas,
            flags,
            kinds,
            ..
        } = self;
        let workers: Vec<String> = (1..=self.workers.len())
            .map(|it| format!("{{name: w{it}, labels: {{zone: z{}}}}}", it % 2))
            .collect();
        let workers = workers.join(", ");
        let expectations = self
            .expectations
            .join(", ")
            .replace("REPLICAS", &replicas.to_string());
        format!(
            "cluster: {{managers: [{{name: m, availability: drain}}], workers: [{workers}]}}\n\
             operations: {{only: {kinds:?}}}\nexpect: [{expectations}]\nsteps:\n\
             - run: docker service create -d --name web --replicas {replicas} {flags} nginx\n"
        )
    }

    /// Returns the scenario with fixed ties, to which a story adds none.
    fn text_with_choices(&self) -> String {
        format!(
            "ties: by-name\nchoices: [{{choice: node-order, of: web, order: {:?}}}]\n{}",
            self.workers,
            self.text()
        )
    }

    fn subjects(&self, kind: &str) -> Vec<&str> {
        match kind {
            "maintain" | "drain" => self.workers.clone(),
            "outage" | "partition" => [&self.workers[..], &["m"]].concat(),
            _ => vec!["web"],
        }
    }

    fn actions(&self, kind: &str, subject: &str) -> Vec<String> {
        let set = |to: &str| format!("run: docker node update --availability {to} {subject}");
        let scale = |count: usize| format!("run: docker service scale -d web={count}");
        let update = "run: docker service update -d --force web".to_owned();
        match kind {
            "maintain" => vec![set("drain"), set("active")],
            "drain" => vec![set("drain")],
            "outage" => vec![format!("crash: {subject}"), format!("recover: {subject}")],
            "partition" => vec![format!("partition: {subject}"), "heal: network".to_owned()],
            "update" => vec![update],
            "rollback" => vec![update, "run: docker service rollback -d web".to_owned()],
            "scale" => vec![scale(2 * self.replicas), scale(self.replicas)],
            _ => vec![scale(self.replicas + 1)],
        }
    }

    /// Whether an expectation fails in a plain run with these actions, a minute apart.
    fn plain_run_breaks(&self, actions: &[String]) -> bool {
        let steps: Vec<String> = actions
            .iter()
            .map(|it| format!("- {{after: 1m, {it}}}"))
            .collect();
        let text = format!(
            "until: 10m\n{}{}",
            self.text_with_choices(),
            steps.join("\n")
        );

        let (scenario, _) = ParsedScenario::parse(text.as_str()).expect("a scenario");
        let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a run");
        run.run_to_end();
        run.judgements()
            .iter()
            .any(|it| it.outcome == ExpectationOutcome::Fails)
    }

    fn breaking_operations(&self) -> Vec<Operation> {
        let mut operations = Vec::new();
        for kind in &self.kinds {
            for subject in self.subjects(kind) {
                if self.plain_run_breaks(&self.actions(kind, subject)) {
                    operations.push(format!("{kind} {subject}").parse().expect("an operation"));
                }
            }
        }
        operations
    }
}

fn has_failing_story(lab: &Lab, operation: &Operation) -> bool {
    let stories = stories_on(lab, 1);
    let mut runner = TestRunner::deterministic();
    (0..STORY_COUNT)
        .map(|_| stories.new_tree(&mut runner).expect("a story").current())
        .find(|story| story.operations.contains(operation))
        .is_some_and(|story| matches!(story.play(), Err(Error::Violated(_))))
}

proptest! {
    #![proptest_config(cases(128))]

    #[test]
    fn what_a_named_operation_breaks_is_found(case in named_kinds()) {
        let breaking = case.breaking_operations();
        let lab = Lab::new(case.text_with_choices());
        for operation in &breaking {
            prop_assert!(lab.operations()?.contains(operation), "{operation} is left out");
            prop_assert!(has_failing_story(&lab, operation), "no story fails with {operation}");
        }

        if !breaking.is_empty() {
            let mut search = SequenceSearch::new(1).only_expected();
            search.tries_remedies = false;
            let findings = Lab::new(case.text()).search(&search)?;
            let is_found = findings.requirements.iter().any(|it| it.counterexample.is_some());
            prop_assert!(is_found && !findings.hold(), "{breaking:?}\n{findings}");
        }
        assert_premise!(!breaking.is_empty() && !case.plain_run_breaks(&[]));
    }
}
