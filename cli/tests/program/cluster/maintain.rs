//! `swarmlab maintain` and `swarmlab size`: rehearsals of a whole cluster.

use expect_test::{Expect, expect};

use crate::stack_files::projects::Project;
use crate::{cluster::plan, run};

/// The report without the functions of its script, which the tests with real clients run.
fn brief(text: &str) -> String {
    let script = text.find("#!/bin/sh").zip(
        text.find("\nmaintain ")
            .or_else(|| text.find("\n  maintain ")),
    );
    script.map_or_else(
        || text.to_owned(),
        |(from, to)| format!("{}...{}", &text[..from], &text[to..]),
    )
}

fn check(arguments: &[&str], input: &str, code: i32, expected: &Expect) {
    let (stdout, stderr, ended) = run(arguments, input);
    expected.assert_eq(&brief(&(stdout + &stderr)));
    assert_eq!(ended, Some(code));
}

const CLUSTER: &str = "\
cluster: {managers: 3, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 -p 8080:80 app}
- {at: 1s, run: 'docker service create -d --name db --constraint node.hostname==worker1 --mount src=db,dst=/var/lib/postgresql postgres'}
- {at: 1s, run: 'docker service create -d --name once --restart-condition none --constraint node.hostname==worker2 app'}
";

#[test]
fn a_maintenance_says_what_is_interrupted() {
    check(
        &["maintain", "--all", "-"],
        CLUSTER,
        1,
        &expect![[r#"
            Maintenance of 5 nodes, one after the other

              node      starts after  drained in  takes  tasks moved  failed requests
              manager2            0s          5s  1m43s            1                1
              manager3         1m43s          5s  1m42s            1                1
              worker1          3m24s          5s  1m38s            2                1
              worker2           5m1s          2s  1m34s            1                1
              manager1         6m34s          5s  1m45s            1                2

            Does not recover:
              ✗ once has 0 of 1 tasks running
                  once.1 is not replaced, because the restart condition is none
                  → Not tested: `docker service update --force once` starts them again.

            Down for a while:
              ✗ db is down for 1m35.3s during the maintenance of worker1
                  no suitable node (scheduling constraints not satisfied on 4 nodes; 1 node not available for
                    new tasks)
              ✗ once is down for 1m31.8s during the maintenance of worker2

            Fewer tasks than before for a while:
              web drops to 2 of 3 tasks, and lacks tasks for 10s in total

            Requests that fail:
              ! web:8080: 6 of 4985
                  3 went to a node that was down or cut off
                  3 went to a node whose engine was down, had just started or had left the swarm

            Also found:
              ✗ db runs postgres, which exits at its first start unless POSTGRES_PASSWORD is set
                  → Not tested: set POSTGRES_PASSWORD or POSTGRES_PASSWORD_FILE under `environment`.

            Available tasks over time (█ all, · none):
              web   ▅███████████▅███████████▅██████████████████████▅████████████
              db    ████████████████████████·············███████████████████████
              once  ████████████████████████████████████························
                    0                                                      8m19s

            Orders compared:
              order                                takes  tasks moved  failed requests  services interrupted
              as listed, the leader last           8m19s            6                6                     2
              fewest tasks first, the leader last  8m16s            5                4                     2

            Assumed:
              these images start within a second and keep running: app:latest
                  → `images.NAME` with `size`, `warm_up` or `exits`
              these likely mistakes are not played: db runs postgres, which exits at its first start unless
                POSTGRES_PASSWORD is set
                  → correct them, or see their effect with `well_known_images: true`
              these services keep nothing that a new task would miss; the script of `maintain` stops before it
                replaces one: db, once
                  → `keeps-nothing` or `keeps-data` under `workloads`, in .swarmlab.yaml or in the scenario

            Commands:
              ...
              maintain manager2 manager2 manager active ''
              maintain manager3 manager3 manager active ''
              maintain worker1 worker1 worker active db db
              unwatch once
              maintain worker2 worker2 worker active ''
              maintain manager1 manager1 manager active ''
              rm -f "$PROGRESS"
              say "All nodes are done."
              )

            ✗ 1 service does not recover. db is down for 1m35.3s and 1 other service for a shorter time. 6 of
              4985 requests fail. It takes 8m19s.
        "#]],
    );
}

#[test]
fn only_some_nodes_are_maintained() {
    let arguments = [
        "maintain",
        "--order",
        "manager3,manager2",
        "--reboot",
        "5m",
        "-",
    ];
    let text = "cluster: {managers: 3}\n";
    check(
        &arguments,
        text,
        0,
        &expect![[r#"
            Maintenance of 2 nodes, one after the other

              node      starts after  drained in  takes  tasks moved
              manager3            0s          1s   5m7s            0
              manager2          5m7s          1s   5m9s            0

            `--script FILE` writes a script that does this maintenance.

            ✓ It takes 10m16s. Every service keeps a running task.
        "#]],
    );
    let (_, error, code) = run(&["maintain", "--order", "worker9", "-"], text);
    expect![[r#"
        swarmlab: -: `worker9` is neither the name nor a label (KEY=VALUE) of a node that is ready
    "#]]
    .assert_eq(&error);
    assert_eq!(code, Some(2));
}

#[test]
fn a_single_manager_takes_the_quorum_with_it() {
    let (text, _, code) = run(&["maintain", "-"], "cluster: {managers: 1}\n");
    expect!["✗ 1 node takes the quorum down when it reboots. It takes 1m32s."]
        .assert_eq(text.lines().last().unwrap_or_default());
    assert_eq!(code, Some(1));
}

#[test]
fn only_the_whole_report_has_the_script() {
    let cluster = "cluster: {managers: 3}\n";
    let (text, _, _) = run(&["maintain", "-"], cluster);
    assert!(
        text.contains("--script FILE") && !text.contains("#!/bin/sh"),
        "{text}"
    );
    for option in ["--all", "--format=markdown"] {
        let (text, _, _) = run(&["maintain", option, "-"], cluster);
        assert!(text.contains("#!/bin/sh"), "{text}");
    }
}

#[test]
fn a_failed_setup_gets_no_script() {
    let cluster = "cluster: {managers: 3}\nsteps: [{run: docker service scale -d no=1}]\n";
    let path = format!(
        "{}/failed-setup-{}.sh",
        env!("CARGO_TARGET_TMPDIR"),
        std::process::id()
    );
    let script = format!("--script={path}");
    for option in ["--all", script.as_str()] {
        let (text, _, code) = run(&["maintain", option, "-"], cluster);
        assert!(
            text.contains("No script is written") && !text.contains("#!/bin/sh"),
            "{text}"
        );
        assert_eq!(code, Some(1));
    }
    assert!(!std::path::Path::new(&path).exists());
}

#[test]
fn an_outage_is_as_long_in_the_last_line_as_in_its_finding() {
    let (json, _, _) = run(
        &["maintain", "--order=worker1", "--format=json", "-"],
        CLUSTER,
    );
    let (text, _, _) = run(&["maintain", "--order=worker1", "-"], CLUSTER);
    let (_, rest) = json.split_once("db is down for ").expect("an outage");
    let (lasting, _) = rest.split_once(',').expect("a duration");
    assert!(
        text.contains(&format!("\n✗ db is down for {lasting}.")),
        "{lasting}: {text}"
    );
}

const SHOP: &str = "\
services:
  web: {image: app, deploy: {replicas: 6, resources: {reservations: {cpus: '1', memory: 2G}}}}
  db: {image: redis, deploy: {placement: {constraints: [node.hostname == db1]}}}
";

#[test]
fn a_size_names_its_limit() {
    let directory = plan::directory(
        "size",
        &[
            ("shop.yml", SHOP),
            ("two.yaml", "cluster: {managers: 1, workers: 1}\n"),
        ],
    );
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    let (shop, two) = (path("shop.yml"), path("two.yaml"));
    check(
        &["size", &shop, "--cpus", "2", "--all"],
        "",
        0,
        &expect![[r#"
            The smallest cluster that survives the loss of a node

              ! db is a single point of failure. It is down when its node fails.

              node                 tasks  CPUs reserved  free  memory reserved   free
              manager1 and 1 more      2              2     0             4GiB  12GiB
              manager3                 1              1     1             2GiB  14GiB
              db1                      2              1     1             2GiB  14GiB

            What fails with one worker less:
              ! if db1 fails, web.3 cannot be scheduled: no suitable node (insufficient resources on 2 nodes; 1
                node not available for new tasks)
                  → Not tested: free 1 CPU on manager2.

            No number of workers helps:
              ✗ if db1 fails, db.1 cannot be scheduled: no suitable node (scheduling constraints not satisfied
                on 3 nodes; 1 node not available for new tasks)
                  → Not tested: drop the constraint node.hostname==db1.

            Assumed:
              these images start within a second and keep running: app:latest
                  → `images.NAME` with `size`, `warm_up` or `exits`
              what the files refer to exists: node db1
                  → `--against` with your cluster

            ! 3 managers and 1 worker are enough. More workers do not protect db against the loss of db1.
        "#]],
    );
    check(
        &["size", &shop, "--lose", "zone"],
        "",
        0,
        &expect![[r#"
            The smallest cluster that survives the loss of a zone (label zone)

              ! db is a single point of failure. It is down when its node fails.

              node                 tasks  CPUs reserved  free  memory reserved   free
              db1                      3              2     2             4GiB  12GiB
              manager2 and 1 more      2              2     2             4GiB  12GiB

              `--all` shows the whole report, with 2 routine assumptions.

            ! 3 managers without workers are enough. More workers do not protect db against the loss of zone=a.
        "#]],
    );
    let (text, _, code) = run(&["size", &shop, "--against", &two, "--lose", "nothing"], "");
    expect![
        "✗ The cluster is just large enough with its 1 worker. But at any size, no node takes db.1."
    ]
    .assert_eq(text.lines().last().unwrap_or_default());
    assert_eq!(code, Some(1));
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

/// The same result in every format that is passed on.
#[test]
fn reports_have_formats() {
    for (format, expected) in [
        (
            "markdown",
            expect![[r###"
                ## Maintenance of 1 node, one after the other

                ❌ **db is down for 1m32.8s. 1 of 945 requests fail. It takes 1m35s.**

                | node | starts after | drained in | takes | tasks moved | failed requests |
                | --- | ---: | ---: | ---: | ---: | ---: |
                | worker1 | 0s | 2s | 1m35s | 1 | 1 |

                ### Down for a while

                - ❌ db is down for 1m32.8s during the maintenance of worker1
                  - no suitable node (scheduling constraints not satisfied on 4 nodes; 1 node not available for new tasks)

                ### Requests that fail

                - ⚠️ web:8080: 1 of 945
                  - 1 went to a node whose engine was down, had just started or had left the swarm

                ### Also found

                - ❌ db runs postgres, which exits at its first start unless POSTGRES_PASSWORD is set
                  - → Not tested: set POSTGRES_PASSWORD or POSTGRES_PASSWORD_FILE under \`environment\`.

                ### Available tasks over time (█ all, · none)

                ```text
                  db  ····························································
                      0                                                      1m35s
                ```

                ### Assumed

                - these images start within a second and keep running: app:latest
                  - → \`images.NAME\` with \`size\`, \`warm_up\` or \`exits\`
                - these likely mistakes are not played: db runs postgres, which exits at its first start unless POSTGRES_PASSWORD is set
                  - → correct them, or see their effect with \`well_known_images: true\`
                - these services keep nothing that a new task would miss; the script of \`maintain\` stops before it replaces one: db, once
                  - → \`keeps-nothing\` or \`keeps-data\` under \`workloads\`, in .swarmlab.yaml or in the scenario

                ### Commands

                ```sh
                ...
                maintain worker1 worker1 worker active db db
                rm -f "$PROGRESS"
                say "All nodes are done."
                )
                ```
            "###]],
        ),
        (
            "junit",
            expect![[r#"
                <?xml version="1.0" encoding="UTF-8"?>
                <testsuites name="swarmlab" tests="2" failures="1" errors="0">
                    <testsuite name="Maintenance" tests="2" disabled="0" errors="0" failures="1">
                        <testcase name="worker1" classname="Maintenance">
                            <failure message="db is down for 1m32.8s during the maintenance of worker1">db is down for 1m32.8s during the maintenance of worker1
                1 requests fail</failure>
                        </testcase>
                        <testcase name="Assumed" classname="Maintenance">
                            <system-out>these images start within a second and keep running: app:latest → `images.NAME` with `size`, `warm_up` or `exits`
                these likely mistakes are not played: db runs postgres, which exits at its first start unless POSTGRES_PASSWORD is set → correct them, or see their effect with `well_known_images: true`
                these services keep nothing that a new task would miss; the script of `maintain` stops before it replaces one: db, once → `keeps-nothing` or `keeps-data` under `workloads`, in .swarmlab.yaml or in the scenario</system-out>
                        </testcase>
                    </testsuite>
                </testsuites>
            "#]],
        ),
        (
            "github",
            expect![[r#"
                ::error title=Maintenance of 1 node%2C one after the other::db is down for 1m32.8s. 1 of 945 requests fail. It takes 1m35s.
                ::error title=worker1::db is down for 1m32.8s during the maintenance of worker1%0A1 requests fail
                ::warning title=Assumed::these images start within a second and keep running: app:latest → `images.NAME` with `size`, `warm_up` or `exits`%0Athese likely mistakes are not played: db runs postgres, which exits at its first start unless POSTGRES_PASSWORD is set → correct them, or see their effect with `well_known_images: true`%0Athese services keep nothing that a new task would miss; the script of `maintain` stops before it replaces one: db, once → `keeps-nothing` or `keeps-data` under `workloads`, in .swarmlab.yaml or in the scenario
            "#]],
        ),
    ] {
        let arguments = ["maintain", "--order", "worker1", "--format", format, "-"];
        let (text, _, _) = run(&arguments, CLUSTER);
        expected.assert_eq(&brief(&text));
    }
}

#[test]
fn managers_with_autolock_are_unlocked_and_reported() {
    let cluster = "cluster: {managers: 3}\nsteps: [{run: docker swarm update --autolock}]";
    let (text, _, code) = run(&["maintain", "-", "--format", "json"], cluster);
    let json: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    expect![[r#"
        [
          "manager1 stays locked after its reboot and needs `docker swarm unlock`",
          "manager2 stays locked after its reboot and needs `docker swarm unlock`",
          "manager3 stays locked after its reboot and needs `docker swarm unlock`"
        ]"#]]
    .assert_eq(&format!("{:#}", json["verdict"]["failed"]));
    assert_eq!(code, Some(1));
}

#[test]
fn one_manager_is_enough() {
    let stack = "services: {web: {image: nginx}}\n";
    let (text, error, _) = run(&["size", "--managers=1", "--lose=nothing", "-"], stack);
    assert!(
        text.contains("1 manager without workers is enough."),
        "{text}{error}"
    );
}

#[test]
fn size_adds_workers_to_a_cluster_that_has_none() {
    let stack = "services:
  web: {image: nginx, deploy: {replicas: 5, placement: {max_replicas_per_node: 1}}}";
    let files = [("s.yml", stack), ("c.yaml", "cluster: {managers: 3}")];

    let (out, code) = Project::of(&files).run("size s.yml --against c.yaml");
    assert!(out.contains("too small: it needs 3 workers"), "{out}");
    assert_eq!(code, Some(1));
}
