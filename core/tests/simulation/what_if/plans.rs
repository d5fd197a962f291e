//! `swarmlab plan` for typical stack files.

use std::fmt::Write as _;

use expect_test::{expect, expect_file};
use swarmlab_core::internal::plan::{self, Deployment, PlanOptions};
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::scenario::ParsedScenario;

use crate::docker::stack_files::STACK_FILES;
use crate::docker::stacks::with_files;

fn planned(run: &Simulation, file: &str, stack: &str) -> String {
    let (scenario, _) = ParsedScenario::parse("cluster: {managers: 1}").expect("a scenario");
    let question = Deployment {
        stack: stack.to_owned(),
        files: vec![file.to_owned()],
        prune: false,
        assumed: Vec::new(),
    };
    plan::render(&question.plan(run, &scenario, &PlanOptions::default()))
}

#[test]
fn what_deploying_the_stack_files_that_people_have_would_do() {
    let mut text = String::new();
    for &(name, content) in STACK_FILES {
        let run = with_files(&[(name, content)]);
        let stack = name.trim_end_matches(".yml");
        let _ = writeln!(text, "=== {name}\n{}", planned(&run, name, stack));
    }
    expect_file!["../../data/stacks/plan.expected"].assert_eq(&text);
}

/// A file with three hundred services that each contain an anchor, and one that expands
/// exponentially.
#[test]
fn files_that_are_large() {
    let mut huge =
        String::from("x-common: &common\n  image: app:1\n  networks: [net]\nservices:\n");
    for number in 0..300 {
        let _ = writeln!(
            huge,
            "  s{number}:\n    <<: *common\n    ports: ['{}:80']\n    deploy: {{labels: {{n: '{number}'}}}}",
            20_000 + number
        );
    }
    huge += "networks: {net: {}}\n";
    let run = with_files(&[("huge.yml", &huge)]);
    let text = planned(&run, "huge.yml", "huge");
    assert!(text.contains("+ service huge_s299\n"), "{text}");
    assert!(
        text.contains("301 to create, 0 to change, 0 to remove\n"),
        "{text}"
    );
    let mut bomb = String::from("x-0: &a0 [x, x, x, x, x, x, x, x, x]\n");
    for number in 1..12 {
        let inner = vec![format!("*a{}", number - 1); 9].join(", ");
        let _ = writeln!(bomb, "x-{number}: &a{number} [{inner}]");
    }
    bomb += "services: {a: {image: x, command: *a11}}\n";
    let run = with_files(&[("bomb.yml", &bomb)]);
    let text = planned(&run, "bomb.yml", "bomb");
    assert!(text.len() < 2_000, "{} bytes", text.len());
    assert!(text.to_lowercase().contains("refuse"), "{text}");
}

/// Tasks that keep failing, tasks that are not replaced, and an update that stops halfway.
#[test]
fn services_that_do_not_have_what_they_want() {
    let stack = "services:
  crashing: {image: bad}
  mistyped: {image: 'app:tow'}
  lost: {image: bad, deploy: {restart_policy: {condition: none}}}
  updated: {image: bad, deploy: {replicas: 3}}
  elsewhere: {image: app, deploy: {placement: {constraints: [node.labels.x==y]}}}
  fine: {image: app}
";
    let cluster = "cluster: {managers: 1, workers: 2}
images:
  bad: {exits: {after: 1s, code: 1}}
  app: {tags: [latest]}
files: {old.yml: 'services: {updated: {image: app, deploy: {replicas: 3}}}'}
steps:
- run: docker stack deploy -d -c old.yml x
";
    let (mut scenario, _) = ParsedScenario::parse(cluster).expect("a scenario");
    scenario.files.insert("x.yml".to_owned(), stack.to_owned());
    let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a simulation");
    run.run_until(SimTime::from_secs(20));
    let planned = planned(&run, "x.yml", "x");
    let (_, text) = planned.split_once("Cannot be placed").unwrap_or_default();
    let (text, _) = text.split_once("\n\nRisks").unwrap_or((text, ""));
    expect![[r#"
        :
          ✗ x_elsewhere.1: no suitable node (scheduling constraints not satisfied on 3 nodes)
              to place it: label manager1 x=y
              to place it: label worker1 x=y
              to place it: label worker2 x=y

        Lack tasks:
          ✗ x_updated: 1 of 3 run: its tasks keep exiting and restarting; a task failed with "task: non-zero
            exit (1)"
              → Not tested: the restart policy decides when it is tried again; `docker service ps --no-trunc
                x_updated` lists every attempt.
          ✗ x_updated: 1 of 3 run: a task failed with "task: non-zero exit (1)"; its update is paused, and 1
            of 3 tasks is not replaced yet
              → Not tested: `docker service rollback x_updated` returns to the previous version.
          ✗ x_crashing: 0 of 1 run: its tasks keep exiting and restarting; a task failed with "task:
            non-zero exit (1)"
              → Not tested: the restart policy decides when it is tried again; `docker service ps --no-trunc
                x_crashing` lists every attempt.
          ✗ x_lost: 0 of 1 run: a task failed with "task: non-zero exit (1)"; x_lost.1 is not replaced,
            because the restart condition is none
              → Not tested: `docker service update --force x_lost` starts them again.
          ✗ x_mistyped: 0 of 1 run: its tasks are rejected again and again; a task failed with "No such
            image: app:tow"
              → Not tested: the restart policy decides when it is tried again; `docker service ps --no-trunc
                x_mistyped` lists every attempt.

        Fewer tasks than before for a while:
          ! x_lost drops to 0 of 1 tasks, and lacks tasks for 14m58s in total
          ! x_crashing drops to 0 of 1 tasks, and lacks tasks for 12m42s in total
          x_updated drops to 1 of 3 tasks, and lacks tasks for 14m57.6s in total"#]].assert_eq(text);
}

#[test]
fn each_task_of_a_lost_node_has_its_own_reason() {
    let stack = "services:
  big: {image: a, deploy: {replicas: 2, resources: {reservations: {memory: 6G}}}}
  spread: {image: a, deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}}
";
    let (mut scenario, _) =
        ParsedScenario::parse("cluster: {managers: 1, workers: 1}").expect("a scenario");
    scenario.files.insert("x.yml".to_owned(), stack.to_owned());
    let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a simulation");
    run.run_until(SimTime::from_secs(1));

    let report = planned(&run, "x.yml", "x");
    let unwrapped = report.split_whitespace().collect::<Vec<_>>().join(" ");
    let expected = "worker1: \
        x_big.2 (1 node not available for new tasks; insufficient resources on 1 node); \
        x_spread.2 (1 node not available for new tasks; max replicas per node limit exceed)";
    assert!(unwrapped.contains(expected), "{report}");
}

/// The loss of one of three managers is tested, but not that of one of two, which would stop the
/// swarm.
#[test]
fn managers_that_may_not_fail() {
    let stack = "services: {web: {image: a, deploy: {replicas: 3, placement: {max_replicas_per_node: \
                 1}, resources: {reservations: {memory: 3G, cpus: '1.5'}}}}}\nversion: '3.8'\n";
    let mut text = String::new();
    for cluster in [
        "{managers: 3}",
        "{managers: 2, workers: 2}",
        "{managers: 3, workers: 1}",
    ] {
        let (mut scenario, _) =
            ParsedScenario::parse(&format!("cluster: {cluster}")).expect("a scenario");
        scenario.files.insert("x.yml".to_owned(), stack.to_owned());
        let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a simulation");
        run.run_until(SimTime::from_secs(1));
        let planned = planned(&run, "x.yml", "x");
        let (_, risks) = planned.split_once("Risks:\n").unwrap_or(("", &planned));
        let _ = writeln!(text, "{cluster}\n{risks}");
    }
    expect![[r#"
        {managers: 3}
          If the node fails, tasks fit on no other node
              manager1: x_web.1 (max replicas per node limit exceed; 1 node not available for new tasks)
              manager2: x_web.2 (max replicas per node limit exceed; 1 node not available for new tasks)
              manager3: x_web.3 (max replicas per node limit exceed; 1 node not available for new tasks)
          Managers that run tasks: manager1, manager2, manager3

        What happens:
          after  event
             0s  service x_web created (3 replicas)
                 x_web.1, x_web.2, x_web.3  created
           50ms  x_web.1  assigned to manager1
                 x_web.2  assigned to manager2
                 x_web.3  assigned to manager3
           1.1s  x_web.1  running on manager1
                 x_web.2  running on manager2
                 x_web.3  running on manager3

        If manager1 fails, the other nodes have 5 CPUs and 10GiB free.

        Assumed:
          these images are on every node and start within a second: a:latest
              → `--image-size`, `--start-time`

        ✓ Everything would run, after 1.3s.

        {managers: 2, workers: 2}
          Managers that run tasks: manager1, manager2

        Existing risks:
          If one more manager fails, nothing can be changed
              the swarm: of 2 managers 2 answer, and 2 must

        What happens:
          after  event
             0s  service x_web created (3 replicas)
                 x_web.1, x_web.2, x_web.3  created
           50ms  x_web.1  assigned to manager1
                 x_web.2  assigned to manager2
                 x_web.3  assigned to worker1
           1.1s  x_web.1  running on manager1
                 x_web.2  running on manager2
                 x_web.3  running on worker1

        If worker1 fails, the other nodes have 7.5 CPUs and 15GiB free.

        Assumed:
          these images are on every node and start within a second: a:latest
              → `--image-size`, `--start-time`

        ✓ Everything would run, after 1.3s.

        {managers: 3, workers: 1}
          Managers that run tasks: manager1, manager2, manager3

        What happens:
          after  event
             0s  service x_web created (3 replicas)
                 x_web.1, x_web.2, x_web.3  created
           50ms  x_web.1  assigned to manager1
                 x_web.2  assigned to manager2
                 x_web.3  assigned to manager3
           1.1s  x_web.1  running on manager1
                 x_web.2  running on manager2
                 x_web.3  running on manager3

        If manager1 fails, the other nodes have 7.5 CPUs and 15GiB free.

        Assumed:
          these images are on every node and start within a second: a:latest
              → `--image-size`, `--start-time`

        ✓ Everything would run, after 1.3s.

    "#]].assert_eq(&text);
}

/// Interruptions are counted from the deployment on, not from when the service lost its tasks.
#[test]
fn a_service_that_lacks_tasks_before_the_deployment() {
    let scenario = "cluster: {managers: 1, workers: 2}
files: {web.yml: 'services: {web: {image: nginx, deploy: {replicas: 3}}}'}
steps:
- {at: 1s, run: docker stack deploy -d -c web.yml shop}
- {at: 20s, run: docker service update -d --constraint-add node.labels.x==y shop_web}
- {at: 40s, run: docker service scale -d shop_web=4}
";
    let (scenario, _) = ParsedScenario::parse(scenario).expect("a scenario");
    let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a simulation");
    run.run_until(SimTime::from_secs(60));
    expect![[r#"
        Stack shop: 0 to create, 1 to change, 0 to remove; 1 stays as it is

          ~ service shop_web (2 of 4 tasks are replaced)
              Replicas: 4 → 3
              Placement.Constraints: - node.labels.x==y

        Fewer tasks than before for a while:
          shop_web drops to 1 of 3 tasks, and lacks tasks for 2.1s in total

        Risks:
          Managers that run tasks: manager1

        Existing risks:
          The only manager, so nothing can be changed and no task is replaced while it is down: manager1

        Also found:
          ! nothing is reserved, so the scheduler puts any number of tasks on a node
              → Not tested: say what each task needs under `deploy.resources.reservations`.

        What happens:
          after  event
             0s  service shop_web scaled to 3 replicas
                 shop_web.4  to be removed
                 update of shop_web begins
                 shop_web.1  created; will wait in the state ready
                 shop_web.1  to be shut down
                 shop_web.4  deleted
           50ms  shop_web.1  shutdown
                 shop_web.1  assigned to manager1
                 shop_web.1  may start now
           1.1s  shop_web.1  running on manager1
                 shop_web.2  created; will wait in the state ready
                 shop_web.2  to be shut down
           1.1s  shop_web.2  shutdown
                 shop_web.2  assigned to worker1
                 shop_web.2  may start now
           2.2s  shop_web.2  running on worker1
           7.2s  update of shop_web completed

        Assumed:
          these images are on every node and start within a second: nginx:latest
              → `--image-size`, `--start-time`

        ✓ Everything would run, after 7.2s.
    "#]]
    .assert_eq(&planned(&run, "web.yml", "shop"));
}

#[test]
fn the_version_of_the_client_is_an_assumption_where_it_decides_the_order_of_ports() {
    let planned = |version: &str, running: [&str; 2], written: [&str; 2]| {
        let running =
            running.map(|it| format!("{{TargetPort: 53, PublishedPort: 53, Protocol: {it}}}"));
        let written = written.map(|it| format!("53:53/{it}"));
        let (scenario, mut run) = crate::simulation(
            &format!(
                "cluster:
  managers: [{{name: manager1, engine_version: {version}}}]
  services:
  - Name: s_dns
    Labels: {{com.docker.stack.namespace: s}}
    TaskTemplate: {{ContainerSpec: {{Image: dns}}}}
    EndpointSpec: {{Ports: [{}]}}
files:
  s.yml: 'services: {{dns: {{image: dns, ports: {written:?}}}}}'",
                running.join(", ")
            ),
            &RunOptions::default(),
        );
        run.run_until(SimTime::from_secs(30));
        let question = Deployment {
            stack: "s".to_owned(),
            files: vec!["s.yml".to_owned()],
            prune: false,
            assumed: Vec::new(),
        };
        let plan = question.plan(&run, &scenario, &PlanOptions::default());
        let mut fields = plan.changes.iter().flat_map(|it| &it.fields);
        let mut assumed = plan.verdict.assumed.iter();
        (
            fields.any(|it| it.path.contains("Ports")),
            assumed.any(|it| it.kind == "client-version" && it.subjects == ["s_dns"]),
        )
    };
    let (sorted, unsorted) = (["tcp", "udp"], ["udp", "tcp"]);
    assert_eq!(planned("29.2.1", unsorted, unsorted), (false, true));
    assert_eq!(planned("29.3.0", unsorted, unsorted), (true, true));
    assert_eq!(planned("29.2.1", sorted, unsorted), (true, true));
    assert_eq!(planned("29.3.0", sorted, unsorted), (false, true));
    assert_eq!(planned("29.3.0", sorted, sorted), (false, false));
    assert_eq!(planned("29.3.0", unsorted, sorted), (true, false));
}
