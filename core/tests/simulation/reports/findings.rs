//! What the observer finds, and what the commands make of it.

use std::fmt::Write as _;
use std::time::Duration;

use expect_test::expect;
use swarmlab_core::internal::check::Kind;
use swarmlab_core::internal::report::accepted::AcceptedFindings;
use swarmlab_core::internal::report::finding::FindingSeverity;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::lab::{Lab, Lose, Outcome, Search, SequenceSearch, Verdict};

fn listed(verdict: &Verdict) -> String {
    verdict.findings.iter().fold(String::new(), |mut text, it| {
        let fails = if it.fails { " fails" } else { "" };
        let _ = writeln!(text, "{} ({}){fails}: {}", it.id, it.severity, it.text);
        text
    })
}

/// The findings of a run, which are the same without a trace.
fn of_run(text: &str) -> String {
    let (scenario, _) = crate::simulation(text, &RunOptions::default());
    let mut options = RunOptions::default();
    let mut traced = Outcome::of_run(&scenario, &options).expect("a run").verdict;
    options.untraced = true;
    let untraced = Outcome::of_run(&scenario, &options).expect("a run").verdict;
    // Only a run with a trace logs causes.
    for finding in &mut traced.findings {
        finding.cause = None;
    }
    assert_eq!(traced.findings, untraced.findings);
    listed(&traced)
}

fn power() -> Search {
    Search {
        kinds: vec![Kind::Power, Kind::Zone],
        moment_count_max: 1,
        ..Search::default()
    }
}

const WORKERS: &str =
    "cluster: {managers: [{name: m, count: 3, availability: drain}], workers: 2}\n";

#[test]
fn a_lost_quorum_is_a_finding_and_an_election_is_none() {
    let with = |steps: &str| {
        of_run(&format!(
            "cluster: {{managers: 3}}\nuntil: 3m\nsteps: [{steps}]"
        ))
    };
    expect![""].assert_eq(&with("{at: 30s, crash: manager1}"));
    expect![""].assert_eq(&with("{at: 30s, partition: manager1}"));
    expect![""].assert_eq(&with("{at: 30s, run: docker node demote manager3}"));
    expect![[r#"
        run/quorum/swarm (high): the quorum is lost for 2m29s, with manager1, manager2 unreachable (1 of 3 left), so nothing can be changed and no task is replaced
    "#]].assert_eq(&with(
        "{at: 30s, crash: manager1}, {at: 31s, crash: manager2}",
    ));
    expect![[r#"
        run/quorum/swarm (high): the quorum is lost for 40s, with manager1, manager2 unreachable (1 of 3 left), so nothing can be changed and no task is replaced
    "#]].assert_eq(&with(
        "{at: 30s, freeze: manager1}, {at: 30s, freeze: manager2}, {at: 70s, thaw: manager2}",
    ));
    let grows = "cluster: {managers: 1, workers: 2}\nsteps: [{at: 5s, run: docker node promote worker1 worker2}]";
    expect![""].assert_eq(&of_run(grows));
}

#[test]
fn data_is_left_behind_also_when_a_task_returns_to_an_old_copy() {
    let text = format!(
        "{WORKERS}steps:
- {{at: 1s, run: 'docker service create -d --name db --mount src=rows,dst=/rows redis'}}
- {{at: 10s, run: docker node update --availability drain worker1}}
- {{at: 20s, run: docker node update --availability active worker1}}"
    );
    expect![[r#"
        run/data-left-behind/db (critical): db.1 finds an empty volume rows on worker2, while its data is on worker1
        run/outage/db (low): db is down for 550ms
    "#]].assert_eq(&of_run(&text));
    let maintenance = Lab::new(text).maintain(Duration::from_mins(1));
    expect![[r#"
        maintain/data-left-behind/db (critical) fails: db.1 finds an older volume rows on worker1, while its latest data is on worker2
        maintain/local-volume/db (high) fails: db has a problem: the volume rows at /rows is local to a node, and 2 nodes may run the task. A task that moves finds an empty volume
        maintain/outage/db (low) fails: db is down for 510ms, while worker2 is out of service
    "#]].assert_eq(&listed(&maintenance.expect("a maintenance").verdict));
}

#[test]
fn two_containers_of_one_replica_are_worse_with_one_volume() {
    let with = |flags: &str, step: &str| {
        of_run(&format!(
            "{WORKERS}steps: [{{at: 1s, run: 'docker service create -d --name db {flags} redis'}}, {step}]"
        ))
    };
    let update = "{at: 20s, run: docker service update -d --force db}";
    let cut = "{at: 20s, partition: worker1}, {at: 80s, heal: network}";
    let pinned = "--update-order start-first --constraint node.hostname==worker1";
    expect![[r#"
        run/runs-twice/db (low): db runs twice for 1.4s, because its update starts the new task first
    "#]].assert_eq(&with(pinned, update));
    expect![[r#"
        run/two-writers/db (high): two tasks of db write to rows at once for 1.4s
    "#]]
    .assert_eq(&with(
        &format!("{pinned} --mount src=rows,dst=/rows"),
        update,
    ));
    expect![[r#"
        run/runs-twice/db (low): db runs twice for 1.4s, because its update starts the new task first
    "#]].assert_eq(&with(&format!("{pinned} --mount src=rows,dst=/rows,readonly"), update));
    expect![[r#"
        run/outage/db (medium): db is down for 15.4s (seen from outside worker1)
        run/runs-twice/db (medium): db runs twice for 49.3s
    "#]]
    .assert_eq(&with("", cut));
    expect![[r#"
        run/two-writers/db (high): two tasks of db write to rows at once for 49.3s
        run/outage/db (medium): db is down for 15.4s (seen from outside worker1)
    "#]]
    .assert_eq(&with("--mount src=rows,dst=/rows,volume-opt=type=nfs", cut));
}

#[test]
fn what_does_not_end_by_itself_has_its_kind() {
    expect![[r#"
        run/loop/looping (critical): looping has 0 of 1 tasks running; its tasks keep exiting and restarting; a task failed with "task: non-zero exit (1)"
        run/loop/paused (critical): paused has 0 of 2 tasks running; its tasks keep exiting and restarting; a task failed with "task: non-zero exit (1)"
        run/restarts-used-up/tired (critical): tired has 0 of 1 tasks running; a task failed with "task: non-zero exit (1)"; tired.1 is not replaced, because the restart condition is any, with at most 1 attempt
        run/short/big (critical): big has 0 of 1 tasks running; big.1 waits for a node: no suitable node (3 nodes not available for new tasks; insufficient resources on 2 nodes)
        run/outage/tired (high): tired is down, with no task available
        run/rolled-back/back (high): back has a problem: a task failed with "task: non-zero exit (1)"; the new version fails, so the update is rolled back
        run/update-paused/paused (high): paused has a problem: a task failed with "task: non-zero exit (1)"; its update is paused, though no old task is left
        run/update-stuck/stuck (high): stuck has a problem: its update waits for stuck.1: no suitable node (3 nodes not available for new tasks; max replicas per node limit exceed)
        run/requests/people (medium): 6 of 45 requests fail for people
        run/outage/back (low): back is down for 2.8s
    "#]].assert_eq(&of_run(&format!(
        "{WORKERS}images: {{bad: {{exits: {{code: 1, after: 1s}}}}}}
traffic: [{{name: people, to: 8080, rate: 1, from: 15s, until: 60s}}]
until: 5m
steps:
- {{at: 1s, run: docker service create -d --name big --reserve-memory 999g nginx}}
- {{at: 1s, run: docker service create -d --name tired --restart-max-attempts 1 bad}}
- {{at: 1s, run: docker service create -d --name looping bad}}
- {{at: 1s, run: docker service create -d --name paused --replicas 2 nginx}}
- {{at: 1s, run: docker service create -d --name back -p 8080:80 --update-failure-action rollback nginx}}
- {{at: 1s, run: docker service create -d --name stuck --replicas 2 --replicas-max-per-node 1 --update-order start-first nginx}}
- {{at: 20s, run: docker service update -d --image bad paused}}
- {{at: 20s, run: docker service update -d --image bad back}}
- {{at: 20s, run: docker service update -d --force stuck}}"
    )));
}

#[test]
fn what_is_meant_or_still_under_way_is_no_finding() {
    let steps = "steps:
- {at: 1s, run: docker service create -d --name once --restart-condition none alpine sleep 2}
- {at: 1s, run: docker service create -d --name hourly --restart-delay 10m alpine sleep 2}
- {at: 1s, run: docker service create -d --name off nginx}
- {at: 1s, run: docker service create -d --name gone nginx}
- {at: 20s, run: docker service scale -d off=0}
- {at: 20s, run: docker service rm gone}
- {at: 30m, run: docker service scale -d off=2}
";
    expect![""].assert_eq(&of_run(&format!("{WORKERS}until: 30m\n{steps}")));
    expect![""].assert_eq(&of_run(&format!("{WORKERS}{steps}")));
}

#[test]
fn an_outage_lasts_until_the_new_task_is_warm() {
    expect![[r#"
        run/outage/web (medium): web is down for 20.6s
    "#]]
    .assert_eq(&of_run(&format!(
        "{WORKERS}images: {{slow: {{warm_up: 20s}}}}
steps:
- {{at: 1s, run: docker service create -d --name web slow}}
- {{at: 40s, run: docker service update -d --force web}}
until: 2m"
    )));
}

const PINNED: &str = "
ties: by-name
cluster: {managers: [{name: m, count: 3, availability: drain}], workers: 2}
files:
  app.yml: 'services: {db: {image: redis, deploy: {placement: {constraints: [node.hostname == worker1]}}}}'
steps: [{at: 1s, run: docker stack deploy -d -c app.yml app}]
";

/// The verdicts of all five commands on a database that is bound to one node.
fn of_pinned() -> [Verdict; 5] {
    let lab = Lab::new(PINNED);
    [
        lab.check(&power()).expect("a check").verdict,
        lab.search(&SequenceSearch::new(1))
            .expect("a search")
            .verdict,
        lab.maintain(Duration::from_mins(1))
            .expect("a maintenance")
            .verdict,
        lab.size(&[], &Lose::Node).expect("a size").verdict,
        lab.plan("app.yml", "app").expect("a plan").verdict,
    ]
}

fn passes(mut verdict: Verdict, entry: &str) -> bool {
    let accepted = AcceptedFindings::parse(&format!("- {{{entry}, reason: known}}"));
    verdict.gate(&accepted.expect("an entry"), Some(FindingSeverity::Low));
    assert_eq!(verdict.stale, [""; 0]);
    verdict.passes
}

#[test]
fn five_commands_have_five_ids_for_one_weakness() {
    let verdicts = of_pinned();
    expect![[r#"
        check/served/app_db (high) fails: if worker1 loses power, app_db is down for 1m2.5s
        sequences/served/app_db (high) fails: after `outage worker1`, app_db is down for 1m2.5s
        maintain/outage/app_db (high) fails: app_db is down for 1m4.5s, while worker1 is out of service
        size/loss/app_db (high): app_db is down, with no task available, while worker1 is out of service
        size/nothing-reserved/swarm (low): nothing is reserved, so the scheduler puts any number of tasks on a node
        plan/app/one-node/app_db (high): app_db can run on worker1 only, so it is unavailable while that node is down
        plan/app/nothing-reserved/swarm (low): nothing is reserved, so the scheduler puts any number of tasks on a node
    "#]].assert_eq(&verdicts.iter().map(listed).collect::<String>());
    let ids = verdicts.iter().map(|it| &*it.findings[0].id);
    for id in ids.chain(["outage/app_db"]) {
        for verdict in verdicts.clone() {
            assert!(
                passes(verdict, &format!("id: {id}, severity: high")),
                "{id}"
            );
        }
    }
}

#[test]
fn an_entry_of_an_earlier_version_accepts_what_it_did() {
    let [check, _, _, size, plan] = of_pinned();
    assert!(passes(size, "id: size/loss/app_db, severity: medium"));
    assert!(passes(
        plan,
        "id: plan/app/one-node/app_db, severity: medium"
    ));
    assert!(!passes(check, "id: check/served/app_db, severity: medium"));
}

#[test]
fn an_expectation_that_repeats_a_requirement_is_shown_once() {
    let lab = Lab::new(format!(
        "{PINNED}expect: [{{always: {{from: 10s}}, service: app_db, serving: {{at_least: 1}}}}]"
    ));
    expect![[r#"
        What breaks if something fails?

          ✗ The requirement `app_db: serving at least 1` does not hold (observed: serving 0 for 1m2.5s).
              The shortest counterexample:
              at first app_db on worker1
              1. worker1 loses power at 12.1s
              at 1m12.1s, worker1 comes back
              in the end app_db on worker1
              during step 1: serving 0 for 1m2.5s
              app_db was down for 1m2.5s because worker1 lost power at 12.1s.
              1m1.4s until worker1 was back; app_db.1 was pending with "no suitable node (4 nodes not
                available for new tasks; scheduling constraints not satisfied on 1 node)"
              1.1s until app_db.1 had started on worker1

          ✗ app_db can be down until a failed node is back.
          ✓ The managers keep their quorum if one of them fails.

                  tasks  a node loses power  data when it is replaced
          app_db  1      down until repair   lost

        What to do, worst first:
          1. If worker1 loses power, app_db is down for 1m2.5s. A longer failure can keep it down longer.

        The worst runs and their causes:
          ✗ the requirement `app_db: serving at least 1` does not hold (observed: serving 0 for 1m2.5s).
          ✗ if worker1 loses power, app_db is down for 1m2.5s.
              because worker1 lost power at 12.1s
              1m1.4s until worker1 was back; app_db.1 was pending with "no suitable node (4 nodes not
                available for new tasks; scheduling constraints not satisfied on 1 node)"
              1.1s until app_db.1 had started on worker1

        Not known:
          ! other placements and timings were not tested, because `ties` or `--seeds` fixes them
          ! failures were tested only at some moments. Raise `--moments` to test more

        It played a sample of 1 seed. Each run had one failure (crash), repaired after 1m0s.

        ✗ The check fails.
    "#]]
    .assert_eq(&lab.check(&power()).expect("a check").to_string());
    let mut search = SequenceSearch::new(1);
    search.tries_remedies = false;
    expect![[r#"
        Search for sequences of operations

        ✗ 1 of 4 requirements break; the others held in a sample of 1 seed

          ✗ `app_db: serving at least 1` does not hold
              at first app_db on worker1
              1. maintain worker1, then app_db on worker1
              during step 1: serving 0 (1 running but not available) for 59.5s
              app_db was down for 59.5s because worker1 was drained at 11s.
              58.5s until a node could take app_db.1, which was pending with "no suitable node (4 nodes not
                available for new tasks; scheduling constraints not satisfied on 1 node)"
              1s until app_db.1 had started on worker1

        The search covers all 12 sequences of up to 1 operation. Its operations: maintain worker1, worker2,
        new-node; outage m1, m2, m3 and 3 more; update app_db; rollback app_db; scale app_db; join new-node;
        grow app_db. A node is drained or down for 1m0s. The scheduler's ties are broken by name, which a
        real one never does.

        Left out: drain worker1 (app_db would lack a node or room); drain worker2 (no service can start a
        task there); bad-release (it is tried only if it is named). To try one, name it in
        `operations.only`, such as `bad-release`.

        Not known:
          ! other placements and timings were not tested, because `ties` or `--seeds` fixes them
    "#]].assert_eq(&lab.search(&search).expect("a search").to_string());
}

#[test]
fn the_search_tells_how_data_is_left_behind_and_what_helps() {
    let lab = Lab::new(format!(
        "{WORKERS}operations: {{only: [maintain]}}
steps: [{{at: 1s, run: 'docker service create -d --name db --mount src=rows,dst=/rows redis'}}]"
    ));
    let findings = lab.search(&SequenceSearch::new(1)).expect("a search");
    expect![[r#"
        Search for sequences of operations

        ✗ 2 of 4 requirements break; the others held in 3 directed runs (every placement, earliest and
        latest timings) and 60 random runs

          ✗ db has a problem: the volume rows at /rows is local to a node, and 2 nodes may run the task. A
            task that moves finds an empty volume

          ✗ db goes down
              at first db on worker1
              1. maintain worker1, then db on worker2
              during step 1: no task serves for 550ms
              db was down for 550ms because worker1 was drained at 3s.
              550ms until db.1 had started on worker2
          ✗ db leaves its data behind
              at first db on worker1
              1. maintain worker1, then db on worker2
              during step 1: db.1 finds an empty volume rows on worker2, while its data is on worker1
              db.1 started on worker2 and left the data in "rows" on worker1 because worker1 was drained at
                3s.
              → Fix, tested with every placement in 63 runs: pin db to the node that has its data.
              This labels the node where the task runs now, the wrong one if it has left its data.
                  docker node update --label-add rows=true "$(docker service ps -f desired-state=running --format '{{.Node}}' db)" && docker service update --detach --constraint-add node.labels.rows==true db
              In a stack file, that is `deploy: {placement: {constraints: ["node.labels.rows==true"]}}`.
              To try it in the simulator, add:
                  --set node-label=worker1:rows=true --set db.constraint-add=node.labels.rows==true
              Cost: db does not run while its node is drained or down, however long that takes.

        The search covers all 2 sequences of up to 1 operation. Its operations: maintain worker1, worker2. A
        node is drained or down for 1m0s.
    "#]].assert_eq(&findings.to_string());
    let story = findings
        .requirements
        .last()
        .and_then(|it| it.counterexample.as_ref());
    let again = of_run(&story.expect("a story").kept.to_yaml());
    assert!(again.starts_with("run/data-left-behind/db"), "{again}");
}

#[test]
fn a_check_names_what_it_leaves_out() {
    let lab = Lab::new(
        "cluster: {managers: [{name: m, labels: {zone: a}}], workers: [{name: w, labels: {zone: a}}, {name: x}]}
steps:
- {at: 1s, run: docker service create -d --name db --constraint node.role==manager redis}
- {at: 50s, run: docker node update --label-add tier=web x}
expect:
- {always: {from: 10s, to: 45s}, service: db, serving: 1}
- {at: 20s, service: db, serving: 1}",
    );
    let search = Search {
        only_expected: true,
        ..power()
    };
    expect![[r#"
        [
            "a failure of m, zone=a was not tested at 1 of 2 moments, because a command runs on that node before it would be back",
            "failures were not tested against the expectation in line 7. Only `always` and `at: end` are checked under failures",
            "failures were tested only at some moments. Raise `--moments` to test more",
        ]
    "#]].assert_debug_eq(&lab.check(&search).expect("a check").verdict.cut_short);
}

#[test]
fn all_commands_see_the_same_failure_domains() {
    let lab = Lab::new(
        "ties: by-name
cluster: {managers: [{name: m, count: 3, availability: drain}], workers: 4}
steps:
- {at: 1s, run: for n in 1 2; do docker node update --label-add disk=ssd worker$n; done}
- {at: 1s, run: for n in 3 4; do docker node update --label-add rack=r1 worker$n; done}
- {at: 2s, run: docker service create -d --name web --replicas 2 --constraint node.labels.disk==ssd nginx}
- {at: 2s, run: docker service create -d --name api --replicas 2 --constraint node.labels.rack==r1 nginx}",
    );
    expect![[r#"
        check/served/api (high) fails: if every node with rack=r1 loses power, api is down for 1m2.5s
        check/served/web (high) fails: if every node with disk=ssd loses power, web is down for 1m2.5s
    "#]].assert_eq(&listed(&lab.check(&power()).expect("a check").verdict));
    let mut search = SequenceSearch::new(1);
    search.tries_remedies = false;
    let verdict = lab.search(&search).expect("a search").verdict;
    let assumed = verdict.assumed.iter().map(ToString::to_string);
    expect![[r#"
        sequences/served/api (high) fails: after `outage rack=r1`, api is down for 1m2.5s
        nodes with these labels do not fail together: disk=ssd"#]]
    .assert_eq(&(listed(&verdict) + &assumed.collect::<String>()));
}

#[test]
fn a_check_has_a_client_for_each_of_many_host_ports() {
    let ports = (8000..8070).map(|it| format!("-p mode=host,published={it},target=80"));
    let lab = Lab::new(format!(
        "cluster: {{managers: 1}}\nsteps: [{{run: 'docker service create -d --name web {} nginx'}}]",
        ports.collect::<Vec<_>>().join(" ")
    ));
    let search = Search {
        kinds: vec![Kind::Process],
        ..power()
    };
    let findings = lab.check(&search).expect("a check");
    assert!(listed(&findings.verdict).contains("check/answered/web:8069"));
    let mut unknown = findings.verdict.cut_short.iter();
    assert!(
        unknown.all(|it| it.contains("a sample") || it.contains("`--moments`")),
        "{findings}"
    );
}

/// The second new task dies while the third finds no node, so a slot still has two tasks when the rollback begins.
#[test]
fn a_start_first_update_that_is_rolled_back_ends_with_one_task_in_each_slot() {
    let text = "
cluster: {managers: [{name: m, availability: drain}], workers: 2}
images: {bad: {exits: {code: 1, after: 1s}}}
files:
  old.yml: 'services: {web: {image: nginx, deploy: {replicas: 3}}}'
  new.yml: |
    services:
      web:
        image: bad
        deploy:
          replicas: 3
          update_config: {order: start-first, failure_action: rollback}
          placement: {constraints: [node.hostname == worker2], max_replicas_per_node: 2}
steps:
- {at: 1s, run: docker stack deploy -d -c old.yml app}
- {at: 20s, run: docker stack deploy -d -c new.yml app}
until: 90s
";
    let (_, mut simulation) = crate::simulation(text, &RunOptions::default());
    simulation.run_to_end();
    let store = &simulation.swarm().kernel.store;
    let mut tasks: Vec<String> = store
        .tasks()
        .filter(|it| it.desired_state <= swarmlab_core::internal::model::TaskState::Running)
        .map(|it| {
            let (name, image) = (store.task_name(it), &it.spec.container.image);
            let image = image.split(':').next().unwrap_or_default();
            format!("{name} {image} {}", it.status.state)
        })
        .collect();
    tasks.sort();
    expect!["app_web.1 nginx running, app_web.2 nginx running, app_web.3 nginx running"]
        .assert_eq(&tasks.join(", "));
}

#[test]
fn an_expectation_sees_a_leader_step_down_while_the_store_stays_the_same() {
    let holds = |when: &str| {
        let text = format!(
            "cluster: {{managers: 3, workers: 1}}\nuntil: 10m\nexpect: [{{{when}, quorum: true}}]\nsteps:
- run: docker service create -d --name web --replicas 2 nginx
- {{at: 10s, partition: manager1}}
- {{at: 5m, heal: network}}"
        );
        Lab::new(text).run().is_ok()
    };
    assert_eq!(
        ["at: 301s", "at: 330s", "always: {from: 301s}"].map(holds),
        [true, false, false]
    );
}
