//! Laws of findings: they depend on what happens to a swarm, not on the command that has played it.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select, subsequence};
use swarmlab_core::internal::check::{Check, Kind, TimedFault};
use swarmlab_core::internal::maintenance::{MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::internal::report::accepted::AcceptedFindings;
use swarmlab_core::internal::report::finding::{FindingKind, FindingSeverity};
use swarmlab_core::internal::time::SECOND;
use swarmlab_core::lab::{Lab, Lose, Operation, Outcome, Search, SequenceSearch, Verdict};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::premise::{assert_premise, cases};

const MANAGERS: [&str; 3] = [
    "{name: m, availability: drain}",
    "{name: m, labels: {zone: a}}",
    "{name: m, count: 3, availability: drain}",
];
const FLAGS: [&str; 10] = [
    "--reserve-memory 3g",
    "--replicas-max-per-node 1",
    "--constraint node.labels.zone==a",
    "--restart-max-attempts 1",
    "--restart-delay 20s",
    "--restart-condition on-failure",
    "--update-order start-first",
    "--update-failure-action rollback",
    "--mount src=data-NAME,dst=/data",
    "--mount src=shared-NAME,dst=/shared,volume-opt=type=nfs",
];
const READS: [&str; 7] = [
    "docker service ls",
    "docker node ls | grep -c Ready",
    "docker service ps s0 s1 > /dev/null",
    "docker network inspect no-such-network",
    "for n in $(docker node ls -q); do docker node ps $n; done",
    "docker info --format '{{.Name}}' && docker ps",
    "curl -s localhost:80",
];
const EXPECTATIONS: [&str; 9] = [
    "{always: {from: 10s, to: 45s}, service: s0, serving: {at_least: 1}}",
    "{always: {from: 10s}, service: s1, serving: {at_least: 2}}",
    "{always: {from: 0s, to: 2s}, service: s0, serving: {at_least: 1}}",
    "{at: 20s, service: s0, serving: 2}",
    "{at: 20s, service: s1, node: worker1, running: {at_least: 1}}",
    "{eventually: 30s, service: s1, running: 3}",
    "{at: end, service: s0, node: worker1, running: {at_least: 1}}",
    "{at: end, service: s0, pending: 0}",
    "{at: 5s, service: s0, exists: true}",
];

/// Two services on two or three workers, in the one draw that all commands play. Further steps can be appended.
fn cluster() -> impl Strategy<Value = String> {
    let worker = (select(&["a", "b"][..]), select(&[4, 8][..]));
    let service = (1..=3_u32, subsequence(&FLAGS[..], 0..=3));
    let parts = (select(&MANAGERS[..]), vec(worker, 2..=3), vec(service, 2));
    parts.prop_map(|(managers, workers, services)| {
        let workers = (1..).zip(workers).map(|(number, (zone, gib))| {
            format!("{{name: worker{number}, labels: {{zone: {zone}}}, memory: {gib}GiB}}")
        });
        let workers = workers.collect::<Vec<_>>().join(", ");
        let mut text = format!(
            "ties: by-name\ncluster: {{managers: [{managers}], workers: [{workers}]}}\n\
             images: {{bad: {{exits: {{code: 1, after: 1s}}}}, slow: {{warm_up: 8s}}}}\nsteps:\n"
        );
        for (index, (replicas, flags)) in services.iter().enumerate() {
            let flags = flags.join(" ").replace("NAME", &index.to_string());
            let command = format!("docker service create -d --name s{index} --replicas {replicas}");
            let _ = writeln!(text, "- {{at: 1s, run: '{command} {flags} nginx'}}");
        }
        text
    })
}

fn parsed(text: &str) -> ParsedScenario {
    let (scenario, _) = ParsedScenario::parse(text)
        .unwrap_or_else(|mistakes| panic!("{}", mistakes.render(text, "test.yaml", false)));
    scenario
}

fn run(scenario: &ParsedScenario) -> Outcome {
    Outcome::of_run(scenario, &RunOptions::default()).expect("a valid scenario")
}

/// The worst severity of each kind and subject.
type Found = BTreeMap<(FindingKind, String), FindingSeverity>;

fn found<'v>(verdicts: impl IntoIterator<Item = &'v Verdict>) -> Found {
    let mut all = Found::new();
    for one in verdicts.into_iter().flat_map(|it| &it.findings) {
        let worst = all.entry((one.kind, one.subject.name.clone()));
        let worst = worst.or_insert(one.severity);
        *worst = one.severity.max(*worst);
    }
    all
}

/// Those that are new, or worse than before.
fn beyond(before: &Found, mut after: Found) -> Found {
    after.retain(|key, severity| before.get(key).is_none_or(|known| known < severity));
    after
}

fn faults(kinds: &[Kind]) -> Search {
    Search {
        kinds: kinds.to_vec(),
        moment_count_max: 1,
        ..Search::default()
    }
}

fn one_operation() -> SequenceSearch {
    let mut search = SequenceSearch::new(1);
    search.tries_remedies = false;
    search
}

/// The verdicts of `check`, `check --depth 1`, `maintain` and `size`.
fn verdicts(text: &str) -> [Verdict; 4] {
    let lab = Lab::new(text);
    let check = lab.check(&faults(&[Kind::Power, Kind::Zone]));
    [
        check.expect("a check").verdict,
        lab.search(&one_operation()).expect("a search").verdict,
        (lab.maintain(Duration::from_secs(90))
            .expect("a maintenance"))
        .verdict,
        lab.size(&[], &Lose::Node).expect("a size").verdict,
    ]
}

/// Returns whether the search has played the operation. If it has not, it has to say so.
fn search_agrees_with_run(text: &str, operation: Operation) -> bool {
    let lab = Lab::new(text);
    let session = (lab.play(std::slice::from_ref(&operation))).expect("it has no expectations");
    let searched = (lab.only([operation]).search(&one_operation())).expect("a search");
    let played = found([&run(&session.saved().edited(|it| it.until = None)).verdict]);
    assert_eq!(found([&session.verdict()]), played);

    // A search also reports two mistakes that the specs alone show: a local volume, which no run
    // does, and settings that block an update, which only a run with that update does.
    let mut of_runs = found([&searched.verdict]);
    of_runs.retain(|key, _| match key.0 {
        FindingKind::LocalVolume => false,
        FindingKind::UpdateStuck => {
            played.contains_key(key) || !text.contains("--update-order start-first")
        }
        _ => true,
    });

    let has_played = searched.coverage.depth > 0;
    if has_played {
        assert_eq!(of_runs, played);
    } else {
        let mut unknown = searched.verdict.cut_short.iter();
        assert!(unknown.any(|it| it.starts_with("nothing was tested")) && !searched.hold());
        assert_eq!(of_runs, found([&run(&parsed(text)).verdict]));
    }
    has_played
}

#[test]
fn a_search_without_a_running_service_says_that_it_has_tested_nothing() {
    let text = "cluster: {managers: 1}
steps: [{run: docker service create -d --name s0 --constraint node.labels.zone==a nginx}]";
    assert!(!search_agrees_with_run(text, Operation::update("s0")));
}

proptest! {
    #![proptest_config(cases(24))]

    #[test]
    fn check_finds_what_run_finds_with_its_faults(text in cluster(), kinds in subsequence(Kind::DEFAULT.to_vec(), 2)) {
        let scenario = parsed(&text);
        let check = Check::prepare(&scenario, &RunOptions::default(), &faults(&kinds)).expect("a check");
        let played = check.cases().iter().map(|case| {
            run(&scenario.edited(|it| it.steps.extend(case.faults.iter().flat_map(TimedFault::steps)))).verdict
        });
        let played: Vec<Verdict> = played.collect();
        prop_assert_eq!(found([&check.run().verdict]), found(&played));
    }

    #[test]
    fn the_search_finds_what_run_finds_with_its_operation(text in cluster(), chosen: Index) {
        let mut operations = Lab::new(&*text).operations().expect("a cluster");
        search_agrees_with_run(&text, operations.swap_remove(chosen.index(operations.len())));
    }

    #[test]
    fn maintain_finds_what_run_finds_with_its_steps(text in cluster(), node in select(&["worker1", "worker2"][..])) {
        let (scenario, order) = (parsed(&text), Order::Given(vec![node.to_owned()]));
        let question = MaintenanceOptions { reboot_ns: 90 * SECOND, order };
        let rehearsal = Rehearsal::prepare(&scenario, &RunOptions::default(), &question).expect("a cluster");
        let (by, nodes) = &rehearsal.orders()[0];
        let maintenance = rehearsal.play(*by, nodes);
        let off_s = 61 + maintenance.nodes[0].drain_ns / SECOND;
        let steps = format!(
            "- {{at: 60s, run: docker node update --availability drain {node}}}\n\
             - {{at: {off_s}s, stop_engine: {node}}}\n\
             - {{after: 1s, crash: {node}}}\n\
             - {{after: 89s, recover: {node}}}\n\
             - {{after: 30s, run: docker node update --availability active {node}}}\n"
        );
        let (calm, played) = (run(&scenario), run(&parsed(&(text + &steps))));
        let calm = found([&calm.verdict]);
        prop_assert_eq!(beyond(&calm, found([&maintenance.verdict])), beyond(&calm, found([&played.verdict])));
    }

    #[test]
    fn plan_finds_what_run_finds_with_its_deployment(
        text in cluster(),
        image in select(&["nginx:2", "bad", "slow"][..]),
        replicas in 1..=3_u32,
        deploy in subsequence(&[
            "update_config: {order: start-first, failure_action: rollback}",
            "restart_policy: {max_attempts: 2}",
            "placement: {constraints: [node.hostname == worker2], max_replicas_per_node: 2}",
            "resources: {reservations: {memory: 3G}}",
        ][..], 0..=3),
    ) {
        let stack = |image: &str, deploy: &[&str]| {
            let deploy = deploy.iter().fold(format!("replicas: {replicas}"), |all, it| format!("{all}, {it}"));
            format!("{{services: {{web: {{image: '{image}', volumes: ['rows:/rows'], deploy: {{{deploy}}}}}}}, volumes: {{rows: {{}}}}}}")
        };
        let (old, new) = (stack("nginx", &[]), stack(image, &deploy));
        let text = format!("files: {{old.yml: {old:?}, new.yml: {new:?}}}\n{text}- {{at: 20s, run: docker stack deploy -d -c old.yml app}}\n");
        let plan = Lab::new(&*text).plan("new.yml", "app").expect("a plan");
        let calm = found([&run(&parsed(&text)).verdict]);
        let played = run(&parsed(&format!("{text}- {{at: 60s, run: docker stack deploy -d -c new.yml app}}\nuntil: 16m\n")));
        // A risk is about what has not happened yet.
        let is_risk = |message: &swarmlab_core::internal::message::Message| plan.risks.iter().any(|it| message.to_string().ends_with(&it.text));
        let (mut observed, expected) = (plan.verdict.clone(), beyond(&calm, found([&played.verdict])));
        // So are the remarks about the specs.
        observed.findings.retain(|it| !["nothing-reserved", "no-restart-window"].contains(&it.kind.as_str()));
        // This warning is about runs with other ties.
        observed.findings.retain(|it| it.kind.as_str() != "by-chance");
        observed.findings.retain(|it| {
            it.id.split('/').nth(2) != Some("one-node") && (!is_risk(&it.message) || expected.contains_key(&(it.kind, it.subject.name.clone())))
        });
        prop_assert_eq!(beyond(&calm, found([&observed])), expected);
    }

    #[test]
    fn a_step_that_only_reads_changes_no_verdict(
        text in cluster(),
        expected in subsequence(&EXPECTATIONS[..], 0..=2),
        (line, at_s, on) in (select(&READS[..]), 2..200_u32, select(&["", "on: worker1, "][..])),
    ) {
        let text = format!("expect: [{}]\n{text}", expected.join(", "));
        let with_step = format!("{text}- {{at: {at_s}s, {on}run: {line:?}}}\n");
        prop_assert_eq!(verdicts(&text), verdicts(&with_step));
    }

    #[test]
    fn a_file_that_fails_run_passes_no_check(
        text in cluster(),
        expected in subsequence(&EXPECTATIONS[..], 1..=2),
        mistake in select(&["", "", "", "- {at: 9m, run: docker service ls --all}\n"][..]),
        (seed_count, fault_count_max) in (1..=2_u64, 0..=1_usize),
    ) {
        let text = format!("expect: [{}]\n{text}{mistake}", expected.join(", "));
        let has_failed = !run(&parsed(&text)).verdict.passes;
        assert_premise!(has_failed);
        if has_failed {
            // Fewer requirements and faults make it easier to pass.
            let search = Search { seed_count, fault_count_max, only_expected: true, ..faults(&[Kind::Engine]) };
            let mut sequences = one_operation().only_expected();
            sequences.seed_count = seed_count;
            let lab = Lab::new(format!("{text}operations: {{only: [join]}}\n"));
            prop_assert!(!lab.check(&search).expect("a check").hold());
            prop_assert!(!lab.search(&sequences).expect("a search").hold());
        }
    }

    #[test]
    fn a_weakness_is_accepted_once_for_all_commands(text in cluster()) {
        let verdicts = verdicts(&text);
        for first in &verdicts {
            let (mut gated, none) = (first.clone(), AcceptedFindings::default());
            gated.gate(&none, Some(FindingSeverity::Low));
            // An entry rightly fails for a longer outage than it was written for, which this law is not about.
            let written = none.additions("", &gated, "known");
            let unlimited: Vec<&str> = written.lines().filter(|it| !it.contains("up_to:")).collect();
            let accepted = AcceptedFindings::parse(&unlimited.join("\n")).expect("its own file");
            let known = found([first]);
            for mut other in verdicts.clone() {
                other.gate(&accepted, Some(FindingSeverity::Low));
                for one in other.findings.iter().filter(|it| it.fails) {
                    let most = known.get(&(one.kind, one.subject.name.clone()));
                    prop_assert!(most.is_none_or(|most| one.severity > *most), "{one:?} in {accepted:?}");
                }
            }
        }
    }
}
