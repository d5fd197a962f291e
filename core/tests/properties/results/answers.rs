//! Laws of the answer of an experiment: it agrees with plain runs, and hides no difference that Docker would list.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::availability::uptime::ServiceUptime;
use swarmlab_core::internal::cause::EffectKind;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::experiment::{Experiment, ExperimentResult, OutcomeGap};
use swarmlab_core::internal::ids::TaskId;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::report::finding::{FindingKind, FindingSeverity};
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::results::experiments::{CHANGES, CLUSTERS, STORY, parsed};

const SEED_COUNT: u16 = 8;
const SECOND_NS: u64 = 1_000_000_000;

/// A run without an experiment.
struct PlainRun {
    outcome: Outcome,
    /// The services that came up without any of the tasks that got a node at once.
    late_services: Vec<String>,
}

impl PlainRun {
    fn new(scenario: &ParsedScenario) -> Self {
        let outcome = Outcome::of_run(scenario, &RunOptions::default()).unwrap();
        let late_services = outcome
            .verdict
            .uptime
            .iter()
            .filter(|service| is_late(scenario, service))
            .map(|service| service.service.clone())
            .collect();
        Self {
            outcome,
            late_services,
        }
    }
}

/// Whether a service came up, but not with a task that the scheduler had placed at once.
fn is_late(scenario: &ParsedScenario, service: &ServiceUptime) -> bool {
    let Some((desired_at, startup_ns)) = service.desired_at_ns.zip(service.startup_ns) else {
        return false;
    };

    let mut run = Simulation::start(scenario, &RunOptions::default()).unwrap();
    let mut placed_tasks_at = |at| -> Vec<TaskId> {
        run.run_until(at);
        let store = &run.swarm().kernel.store;
        let id = store.service_by_name(&service.service).unwrap().id;
        let tasks = store.tasks_of_service(id);
        tasks
            .filter(|task| task.node_id.is_some() && task.desired_state == TaskState::Running)
            .map(|task| task.id)
            .collect()
    };
    let first_tasks = placed_tasks_at(desired_at + startup_ns.min(SECOND_NS / 2));
    let starting_tasks = placed_tasks_at(desired_at + startup_ns);
    !starting_tasks.iter().any(|it| first_tasks.contains(it))
}

fn is_fully_available(run: &Outcome, service: &str) -> bool {
    let uptime = run.verdict.uptime.iter().find(|it| it.service == service);
    let end = uptime.and_then(|it| it.series.last());
    end.is_some_and(|it| it.available >= it.desired)
}

/// Returns what goes wrong in a plain run: the severity of each harm, and words of which an answer has to use one.
fn harms(plain: &PlainRun) -> Vec<(FindingSeverity, &'static [&'static str])> {
    const DOWN: &[&str] = &[" down", "never up", "up only after", " off"];
    let run = &plain.outcome;
    let findings = run.verdict.findings.iter().filter_map(|it| {
        let words: &[&str] = match it.kind {
            FindingKind::Pitfall => return None,
            // The managers miss tasks that still answer.
            FindingKind::Short if is_fully_available(run, &it.subject.name) => return None,
            FindingKind::Outage => DOWN,
            FindingKind::Short | FindingKind::RestartsUsedUp | FindingKind::Loop => &[
                " down",
                "never up",
                "replicas",
                " at ",
                "keep failing",
                "again and again",
            ],
            FindingKind::Quorum => &["quorum is lost"],
            FindingKind::Requests => &["requests fail"],
            FindingKind::UpdateStuck => &["is stuck"],
            FindingKind::UpdatePaused => &["is paused"],
            FindingKind::RolledBack => &["is rolled back"],
            FindingKind::DataLeftBehind => &["The data of"],
            FindingKind::RunsTwice | FindingKind::TwoWriters => &["two containers"],
            other => panic!("the law does not know {other:?}"),
        };
        Some((it.severity, words))
    });
    let mut all: Vec<_> = findings.collect();
    all.extend((run.failed_lines > 0).then_some((FindingSeverity::Medium, &["` fails"][..])));
    let data = run
        .verdict
        .causes
        .iter()
        .filter(|it| it.effect == EffectKind::Data);
    all.extend(data.map(|_| (FindingSeverity::Critical, &["The data of"][..])));
    for service in &run.verdict.uptime {
        let is_late = plain.late_services.contains(&service.service);
        let waited_ns = match (service.desired_at_ns, service.startup_ns) {
            (Some(since), None) => run.ended_at_ns.since(since),
            (_, Some(startup_ns)) if is_late && service.outages.is_empty() => startup_ns,
            _ => continue,
        };
        let severity = match waited_ns / SECOND_NS {
            ..5 => FindingSeverity::Low,
            5..60 => FindingSeverity::Medium,
            60.. => FindingSeverity::High,
        };
        all.push((severity, DOWN));
    }
    all
}

/// Returns the harms without the few requests that any sudden failure costs.
fn notable_harms(run: &PlainRun) -> Vec<(FindingSeverity, &'static [&'static str])> {
    let counts = run.outcome.traffic[0].counts;
    let mut harms = harms(run);
    if counts.failed() * 50 < counts.sent {
        harms.retain(|(_, words)| *words != ["requests fail"]);
    }
    harms
}

fn worst(run: &PlainRun) -> Option<FindingSeverity> {
    harms(run).iter().map(|(severity, _)| *severity).max()
}

/// Returns the words of the harms with which an answer may begin: the worst, or one that can last.
/// Failed requests only follow from other harms, so they decide nothing here.
fn leading_words(run: &PlainRun) -> Vec<&'static str> {
    use FindingKind::{Outage, Pitfall, Requests, RolledBack};

    let mut harms = harms(run);
    harms.retain(|(_, words)| *words != ["requests fail"]);
    let top = harms.iter().map(|(severity, _)| *severity).max();

    let findings = run.outcome.verdict.findings.iter();
    let lasting: Vec<_> = findings
        .filter(|it| !matches!(it.kind, Outage | Pitfall | Requests | RolledBack))
        .map(|it| it.severity)
        .collect();
    harms.retain(|(severity, _)| Some(*severity) == top || lasting.contains(severity));

    let mut words: Vec<_> = harms
        .iter()
        .flat_map(|(_, words)| *words)
        .copied()
        .collect();
    if !words.is_empty() {
        words.push("up to the end");
    }
    words
}

fn experiment(scenario: &ParsedScenario, seed_count: u16) -> ExperimentResult {
    Experiment::of(scenario, &RunOptions::default())
        .unwrap()
        .seeds(seed_count)
        .run()
}

const QUIET_STORY: &str = "
cluster: {managers: 3, workers: [{name: w, count: 3}]}
until: 5m
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 --constraint node.role==worker app:1}
- {at: 2s, on: w1, run: docker run -d --name plain nginx}
";
/// Most of these harm nothing, so only the state shows them.
const QUIET_CHANGES: [&str; 22] = [
    "run=docker node promote w1",
    "run=docker node demote manager3",
    "run=docker node update --availability pause w2",
    "run=docker node update --availability drain manager2",
    "run=docker node update --label-add disk=ssd w1",
    "run=docker service update -d --image app:2 --update-order start-first web",
    "run=docker service update -d --image app:3 --update-order start-first web",
    "run=docker service update -d --force --update-order start-first web",
    "run=docker service update -d --label-add team=a web",
    "run=docker service update -d --publish-add 81:80 --update-order start-first web",
    "run=docker service update -d --replicas-max-per-node 2 web",
    "run=docker service scale -d web=2",
    "run=docker service scale -d web=3",
    "run=docker service create -d --name idle --replicas 0 app:1",
    "run=@w1 docker stop plain",
    "run=@w1 docker restart plain",
    "run=@w2 docker run -d --name other redis",
    "web.image=app:4",
    "kill=web.1",
    "kill=web.2",
    "reboot=leader",
    "workers=4",
];

/// Returns what docker's listings print at the end of a plain run, without the columns that have IDs or ages.
fn listings(changes: &[&str]) -> Option<Vec<String>> {
    let scenario = parsed(QUIET_STORY, changes)?;
    let mut run = Simulation::start(&scenario, &RunOptions::default()).unwrap();
    run.run_to_end();
    let of_swarm = [
        "docker node ls --format '{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}'",
        "docker service ls --format '{{.Name}} {{.Mode}} {{.Replicas}} {{.Image}} {{.Ports}}'",
        "docker service ps web --format '{{.Name}} {{.Image}} {{.Node}} {{.DesiredState}} {{.Error}}' | sort",
    ];
    let of_nodes =
        ["w1", "w2", "w3"].map(|it| (it, "docker ps --format '{{.Image}} {{.State}}' | sort"));
    let lines = of_swarm
        .map(|it| ("manager1", it))
        .into_iter()
        .chain(of_nodes);
    let outputs = lines.map(|(on, line)| {
        let mut copy = run.fork();
        copy.take_records();
        copy.type_line(on, line);
        copy.run_until(run.moment().time + SECOND_NS);
        let printed = copy
            .records()
            .iter()
            .filter(|it| it.at >= run.moment().time)
            .filter_map(|it| match &it.what {
                RecordKind::Output { text, .. } => Some(text.as_str()),
                _ => None,
            });
        printed.collect::<String>()
    });
    Some(outputs.collect())
}

proptest! {
    #![proptest_config(crate::cases(120))]

    #[test]
    fn the_answer_has_the_worst_outcome_and_the_counts_of_plain_runs(
        cluster in select(&CLUSTERS[..]),
        changes in vec(select(CHANGES.split(' ').chain(["web.mount=src=data,dst=/data", "web.replicas=1", "down=w1@20s"]).collect::<Vec<_>>()), 1..5),
    ) {
        let story = format!("cluster: {cluster}{STORY}");
        let scenario = parsed(&story, &changes);
        prop_assume!(scenario.is_some());
        let result = experiment(&scenario.unwrap(), SEED_COUNT);
        let variant = &result.variants[0];
        let runs: Vec<PlainRun> = (1..=SEED_COUNT).map(|seed| {
            PlainRun::new(&parsed(&format!("{story}seed: {seed}\nties: realistic"), &changes).unwrap())
        }).collect();
        let count = |severity| runs.iter().filter(|it| worst(it) == severity).count();

        for severity in FindingSeverity::ALL.iter().copied().map(Some).chain([None]) {
            let outcomes = variant.outcomes.iter().filter(|it| it.severity == severity);
            prop_assert_eq!(outcomes.map(|it| it.runs).sum::<usize>(), count(severity), "{:?}\n{}", severity, result);
        }
        for outcome in &variant.outcomes {
            prop_assert_eq!(worst(&runs[usize::try_from(outcome.seed.unwrap()).unwrap() - 1]), outcome.severity);
        }
        let (text, top) = (result.to_string(), runs.iter().filter_map(worst).max());
        prop_assert_eq!(variant.is_bad, top.is_some());
        let notable: Vec<_> = runs.iter().flat_map(notable_harms).collect();
        prop_assert!(notable.is_empty() || !text.contains('✓'), "{text}");
        if let Some(top) = notable.iter().map(|(severity, _)| *severity).max() {
            // With eight runs, each outcome is frequent, so a sentence has the worst of all.
            let answer = variant.answer.to_string();
            let words: Vec<_> = notable.iter().filter(|(it, _)| *it == top).flat_map(|(_, words)| *words).collect();
            let is_told = words.iter().any(|it| answer.contains(*it)) || answer.contains("with another placement");
            prop_assert!(is_told, "{top}\n{text}");
        }

        let shown = &runs[usize::try_from(variant.shown_run.as_ref().unwrap().seed.unwrap()).unwrap() - 1];
        let answer = variant.answer.to_string();
        let first = answer.split(". ").find(|it| !it.starts_with("The scenario does not run")).unwrap_or_default();
        let leading = leading_words(shown);
        prop_assert!(leading.is_empty() || leading.iter().any(|it| first.contains(it)), "{leading:?}\n{text}");
    }

    #[test]
    fn a_difference_that_docker_lists_is_in_the_report(
        shared in vec(select(&QUIET_CHANGES[..]), 0..3),
        own in [vec(select(&QUIET_CHANGES[..]), 0..2), vec(select(&QUIET_CHANGES[..]), 0..2)],
    ) {
        let [a, b] = own.map(|it| [&shared[..], &it].concat());
        let file = parsed(&format!("{QUIET_STORY}variants: [{{name: a, set: {a:?}}}, {{name: b, set: {b:?}}}]"), &[]);
        let (result, listed) = (experiment(&file.unwrap(), 0), [&a, &b].map(|it| listings(it).unwrap()));
        prop_assert!(listed[0][0].contains("w3 Ready"), "{listed:?}");
        let has_one_answer = result.variants[0].answer == result.variants[1].answer;
        if listed[0] != listed[1] {
            prop_assert!(result.rows.iter().any(|it| it.gap >= OutcomeGap::Small), "{listed:#?}\n{result}");
            prop_assert!(!has_one_answer, "{listed:#?}\n{result}");
        }
        prop_assert!(a != b || has_one_answer && ["have the same outcome", "Cannot tell"].iter().any(|it| result.to_string().contains(it)), "{result}");
    }
}
