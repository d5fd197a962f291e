//! `swarmlab sweep`: what depends on what is varied; and `--set`, which plays one of the variants.

use expect_test::expect;

use crate::{check, program, run};

/// How many workers are enough?
const SCENARIO: &str = "\
title: Twelve tasks
cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3
environment: {REPLICAS: 12}
steps:
- run: docker service create --detach --name web --reserve-memory 2GiB nginx
- {at: 10s, run: docker service scale --detach web=$REPLICAS}
- {at: 30s, run: docker node update --availability drain worker2}
expect:
- {at: 20s, service: web, pending: 0}
- {at: end, service: web, pending: 0}
- {at: end, node: worker2, tasks: 0}
";

#[test]
fn what_depends_on_the_values_is_a_table() {
    let vary = [
        "sweep",
        "-",
        "--vary",
        "cluster.workers=2..5",
        "--vary",
        "REPLICAS=8,12",
    ];
    check(
        &vary,
        SCENARIO,
        0,
        &expect![[r#"
            Twelve tasks  -

            cluster.workers  REPLICAS  web at the end  web, fewest replicas  placement of web
            2                8         4/8             4/8 available         4 on worker1
            2                12        4/12            4/12 available        4 on worker1
            3                8         8/8             6/8 available         4 on worker1, 4 on worker3
            3                12        8/12            8/12 available        4 on worker1, 4 on worker3
            4                8         8/8             6/8 available         3 on worker1, 3 on worker3,
                                                                             2 on worker4
            4                12        12/12           9/12 available        4 on worker1, 4 on worker3,
                                                                             4 on worker4
            5                8         8/8             6/8 available         2 on worker1, 2 on worker3,
                                                                             2 on worker4, 2 on worker5
            5                12        12/12           10/12 available       3 on worker1, 3 on worker3,
                                                                             3 on worker4, 3 on worker5

            cluster.workers  REPLICAS  expected web: pending 0 (line 11)  expected web: pending 0 (line 12)
            2                8         holds                              fails
            2                12        fails                              fails
            3                8         holds                              holds
            3                12        holds                              fails
            4                8         holds                              holds
            4                12        holds                              holds
            5                8         holds                              holds
            5                12        holds                              holds

            5 outcomes differ.

            Equal in all variants:
              web: stays up
              quorum: kept

            Findings:
              web stays under-replicated (high) for cluster.workers 2 with any REPLICAS; cluster.workers 3 with
                REPLICAS 12, in 3 of 8 runs

            For example:
              cluster.workers=2, REPLICAS=8, web ends with 4/8 replicas
                  web has had 4/8 replicas available since 31.3s because worker2 was drained at 30s (300ms so
                    far, and web.2 is pending with "no suitable node (2 nodes not available for new tasks;
                    insufficient resources on 1 node)")
              cluster.workers=2, REPLICAS=12, web ends with 4/12 replicas
                  web has had 4/12 replicas available since 31.3s because web was scaled at 10s and worker2 was
                    drained at 30s (300ms so far, and web.2 is pending with "no suitable node (2 nodes not
                    available for new tasks; insufficient resources on 1 node)")
              cluster.workers=3, REPLICAS=12, web ends with 8/12 replicas
                  web has had 8/12 replicas available since 31.3s because worker2 was drained at 30s (300ms so
                    far, and web.2 is pending with "no suitable node (2 nodes not available for new tasks;
                    insufficient resources on 2 nodes)")

            All 3 expectations hold for:
              cluster.workers 3 with REPLICAS 8
              cluster.workers 4 or 5 with any REPLICAS

            A run that fails, in full: swarmlab run - --seed 1 --set cluster.workers=2 --set REPLICAS=8
        "#]],
    );
    let (_, _, code) = run(&[&vary[..], &["--strict"]].concat(), SCENARIO);
    assert_eq!(code, Some(1));
    check(
        &["sweep", "-", "--seeds", "5"],
        SCENARIO,
        0,
        &expect![[r#"
            Twelve tasks  -

            web       quorum  web at the end  web, fewest replicas  expected web: pending 0 (line 12)
            stays up  kept    8/12            8/12 available        fails

            Findings:
              web stays under-replicated (high), in 5 of 5 runs

            For example:
              web ends with 8/12 replicas
                  web has had 8/12 replicas available since 31.3s because worker2 was drained at 30s (300ms so
                    far, and web.2 is pending with "no suitable node (2 nodes not available for new tasks;
                    insufficient resources on 2 nodes)")

            A run that fails, in full: swarmlab run - --seed 1 --ties realistic
        "#]],
    );
}

#[test]
fn it_is_the_same_on_any_number_of_processors() {
    let file = std::env::temp_dir().join(format!("swarmlab-{}-sweep.yaml", std::process::id()));
    std::fs::write(&file, SCENARIO).expect("a file");
    let path = file.to_string_lossy();
    let told = ["1", "4"].map(|count| {
        let vary = [
            "--vary",
            "REPLICAS=1..12",
            "--seeds",
            "3",
            "--format",
            "jsonl",
        ];
        let mut program = program(&[&["sweep", &path], &vary[..]].concat());
        let output = program.env("RAYON_NUM_THREADS", count).output();
        let stdout = output.expect("the program runs").stdout;
        String::from_utf8(stdout).expect("text")
    });
    std::fs::remove_file(&file).expect("the file");
    assert_eq!(told[0].lines().count(), 36);
    assert_eq!(told[0], told[1]);
}

#[test]
fn programs_get_every_run() {
    let vary = ["sweep", "-", "--vary", "REPLICAS=2,12", "--format"];
    check(
        &[&vary[..], &["csv"]].concat(),
        SCENARIO,
        0,
        &expect![[r#"
            REPLICAS,seed,web.unplaced,web.lowest,web.short_s,web.update_s,lines_failed,stuck,rest_s,expectations,expectations_failed,ended_at_s,fingerprint
            2,1,0,1,0.6,,0,0,32.25,3,0,32.25,e2196a52b89eb608
            12,1,4,8,0.25,,0,0,31.65,3,1,31.65,1b5e696b431282b4
        "#]],
    );
    let (stdout, ..) = run(&[&vary[..], &["json"]].concat(), SCENARIO);
    let result: serde_json::Value = serde_json::from_str(&stdout).expect("one object");
    assert_eq!(result["variations"][0]["values"][1], 12);
    assert_eq!(result["runs"][1]["values"]["REPLICAS"], 12);
    assert_eq!(result["runs"][1]["outcome"]["unplaced"][0]["count"], 4);
}

#[test]
fn a_variant_can_be_played_alone() {
    let set = ["run", "--quiet", "-", "--set", "cluster.workers=2"];
    check(
        &set,
        SCENARIO,
        1,
        &expect![[r#"
            Twelve tasks  -
            ✗ line 11: web: pending 0: seen pending 4
            ✗ line 12: web: pending 0: seen pending 8
            ! web has 4 of 12 tasks running
            ! web: web.2, web.3, web.5 and 5 more wait for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 1 node)
                → Not tested: set the availability of manager1 to active, or set the availability of worker2 to active.
            ✗ 2 of 3 expectations fail
            ended at 31.650s: the swarm is idle
            fingerprint fcb393bce94cc570  → swarmlab run - --seed 1 --set cluster.workers=2
        "#]],
    );
}

#[test]
fn what_is_wrong_in_a_variant() {
    let vary = |variation| ["sweep", "-", "--vary", variation];
    check(
        &vary("cluster.wokrers=2..4"),
        SCENARIO,
        2,
        &expect![[r#"
        swarmlab: cluster.wokrers=2: unknown key `wokrers`
          did you mean `workers`?
    "#]],
    );
    check(
        &vary("cluster.workers=3,1"),
        SCENARIO,
        2,
        &expect![[r#"
        With cluster.workers=1:
        -:13:19: error[E0013]: there is no node `worker2`
           |
        13 | - {at: end, node: worker2, tasks: 0}
           |                   ^^^^^^^
           = help: did you mean `worker1`?
    "#]],
    );
    check(
        &["run", "-", "--set", "until=5"],
        SCENARIO,
        2,
        &expect![[r#"
            swarmlab: until=5: `until`: `5` is not a duration: the unit is missing
              write `5s` for seconds
        "#]],
    );
}
