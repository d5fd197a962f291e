//! An answer is about one placement, and says so. The oracle is `docker node ps` and the outages of
//! plain runs.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::{Experiment, ExperimentResult, FactTopic};
use swarmlab_core::internal::report::document::DocumentPart;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::{SECOND, SimTime};
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::premise::assert_premise;
use crate::results::experiments::parsed;
use crate::results::moments::ask;

const SEED_COUNT: u16 = 12;
const SERVICES: [&str; 3] = ["api", "db", "web"];

/// What a plain run shows.
struct PlainRun {
    /// The service of each task on the struck node, before the event.
    struck: Vec<String>,
    down: BTreeSet<String>,
}

impl PlainRun {
    fn new(story: &str, node: &str, seed: u64) -> Self {
        let scenario = parsed(&format!("{story}seed: {seed}\nties: realistic"), &[]).unwrap();
        let mut run = Simulation::start(&scenario, &RunOptions::default()).unwrap();
        run.run_until(SimTime(9 * SECOND));
        let listing = format!("docker node ps {node} --format '{{{{.Name}}}}'");
        let tasks = ask(&run, "manager1", &listing).unwrap();

        let outcome = Outcome::of_run(&scenario, &RunOptions::default()).unwrap();
        let uptimes = outcome.verdict.uptime.into_iter();
        Self {
            struck: tasks
                .iter()
                .map(|it| it.split('.').next().unwrap().to_owned())
                .collect(),
            down: uptimes
                .filter(|it| !it.outages.is_empty())
                .map(|it| it.service)
                .collect(),
        }
    }

    fn count(&self, service: &str) -> usize {
        self.struck.iter().filter(|it| *it == service).count()
    }

    /// Whether the run meets a condition such as `has db and 1 task of web, but not api`.
    fn meets(&self, condition: &str) -> bool {
        if let Some(lacking) = condition.strip_prefix("does not have ") {
            return named(lacking).all(|it| self.count(it) == 0);
        }
        let condition = condition.strip_prefix("has ").expect(condition);
        let (present, lacking) = condition
            .split_once(", but not ")
            .unwrap_or((condition, ""));

        let has_count = |service: &str| {
            let count = self.count(service);
            let is_counted = present.contains(&format!("task of {service}"))
                || present.contains(&format!("tasks of {service}"));
            let exact = [
                format!("{count} task of {service}"),
                format!("{count} tasks of {service}"),
            ];
            count > 0
                && (!is_counted
                    || present.starts_with("a task")
                    || exact.iter().any(|it| present.contains(it)))
        };
        let has_no_other = || {
            self.struck
                .iter()
                .all(|it| named(present).any(|name| name == it))
        };
        self.struck.is_empty() == (present == "no task")
            && named(present).all(has_count)
            && named(lacking).all(|it| self.count(it) == 0)
            && (!present.starts_with("only ") || has_no_other())
    }
}

fn named(text: &str) -> impl Iterator<Item = &'static str> {
    SERVICES.into_iter().filter(|it| text.contains(it))
}

/// Returns the answer of `-q`, and the lines below it.
fn brief_report(result: &ExperimentResult) -> (String, String) {
    let DocumentPart::List(items) = &result.brief_document().parts[0] else {
        panic!("a report begins with its answers");
    };
    (items[0].text.replace('\n', " "), items[0].details.join(" "))
}

fn experiment(story: &str, seed_count: u16) -> ExperimentResult {
    let scenario = parsed(story, &[]).unwrap();
    Experiment::of(&scenario, &RunOptions::default())
        .unwrap()
        .seeds(seed_count)
        .run()
}

proptest! {
    #![proptest_config(crate::premise::cases(40))]

    #[test]
    fn an_answer_is_true_of_the_placement_that_it_states(
        worker_count in 1..5_u32,
        replicas in [1..3_u32, 1..3, 1..5],
        event in select(&["crash: worker1", "run: docker node update --availability drain worker1"][..]),
    ) {
        let creations = SERVICES.iter().zip(replicas).map(|(name, count)| {
            format!("{{run: docker service create -d --name {name} --replicas {count} app}}")
        });
        let steps: Vec<String> = creations.chain([format!("{{at: 10s, {event}}}")]).collect();
        let story = format!("cluster: {{managers: 1, workers: {worker_count}}}\nsteps: [{}]\n", steps.join(", "));

        let result = experiment(&story, SEED_COUNT);
        let runs: Vec<PlainRun> = (1..=SEED_COUNT).map(|seed| PlainRun::new(&story, "worker1", seed.into())).collect();
        let seed = result.variants[0].shown_run.as_ref().unwrap().seed.unwrap();
        let shown = &runs[usize::try_from(seed).unwrap() - 1];
        let (answer, below) = brief_report(&result);

        // The event has an effect in the shown run, if it has one in any.
        prop_assert!(!shown.struck.is_empty() || runs.iter().all(|it| it.struck.is_empty()), "{result}");
        let (statements, condition) = answer.split_once(" That is if worker1 ").unwrap_or((&answer, ""));
        prop_assert!(!statements.replace("moved or replaced", "").contains(" or "), "{result}");

        let outages = statements.split(". ").filter(|it| it.contains(" down for "));
        let said_down: BTreeSet<String> = outages.flat_map(named).map(str::to_owned).collect();
        prop_assert_eq!(&said_down, &shown.down, "{}", result);
        for service in runs.iter().flat_map(|it| &it.down) {
            prop_assert!(said_down.contains(service) || below.contains(service), "{service}\n{result}");
        }

        if let Some((condition, count)) = condition.split_once(", as in ") {
            let meeting = runs.iter().filter(|run| run.meets(condition)).count();
            prop_assert!(shown.meets(condition), "{result}");
            prop_assert_eq!(count, format!("{meeting} of {SEED_COUNT} runs."), "{}", result);
        }
        assert_premise!(!condition.is_empty());
    }

    #[test]
    fn a_step_has_an_effect_in_the_shown_run_if_it_has_one_in_any(
        at_s in 11..25_u32,
        slot in 1..4_u32,
    ) {
        let story = format!(
            "cluster: {{managers: 1, workers: 2}}\nsteps:\n\
             - run: docker service create -d --name web --replicas 3 app\n\
             - {{at: 10s, run: docker service update -d --force web}}\n\
             - {{at: {at_s}s, kill: web.{slot}}}\n"
        );
        let is_idle = |seed: u64| {
            let scenario = parsed(&format!("{story}seed: {seed}\nties: realistic"), &[]).unwrap();
            let mut run = Simulation::start(&scenario, &RunOptions::default()).unwrap();
            run.run_to_end();
            !run.idle_faults().is_empty()
        };
        let idle_count = (1..=SEED_COUNT).filter(|&seed| is_idle(seed.into())).count();
        let is_by_chance = (1..SEED_COUNT.into()).contains(&idle_count);

        let result = experiment(&story, SEED_COUNT);
        let seed = result.variants[0].shown_run.as_ref().unwrap().seed.unwrap();
        prop_assert!(!is_by_chance || !is_idle(seed), "{result}");
        assert_premise!(is_by_chance);
    }

    #[test]
    fn a_start_is_only_late_if_it_is_later_than_without_the_event(
        at_ms in 100..1000_u32,
        event in select(&["run: docker node rm -f w1", "crash: w1", "partition: w1", "run: docker node update --availability drain w1"][..]),
        has_update: bool,
        seed in 1..1000_u32,
    ) {
        let story = format!(
            "cluster: {{managers: [{{name: m, availability: drain}}], workers: [{{name: w, count: 2}}]}}\n\
             seed: {seed}\nties: seeded\nuntil: 1m\nsteps:\n- run: docker service create -d --name api app\n"
        );
        let baseline = Outcome::of_run(&parsed(&story, &[]).unwrap(), &RunOptions::default()).unwrap();
        let usual_ns = baseline.verdict.uptime[0].startup_ns.unwrap();

        let update = format!("- {{at: {}ms, run: docker service update -d --force api}}", at_ms + 10);
        let later_step = if has_update { &update } else { "" };
        let result = experiment(&format!("{story}- {{at: {at_ms}ms, {event}}}\n{later_step}"), 0);
        let outage = result.variants[0].fact(FactTopic::Outage, "api").unwrap();
        let is_late = outage.value.to_string().starts_with("up only after");
        prop_assert!(!is_late || outage.amount > usual_ns, "{result}");
        assert_premise!(is_late);
    }
}
