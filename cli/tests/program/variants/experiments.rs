//! `swarmlab run` with variants.

use expect_test::expect;

use crate::{check, cluster::plan, run, run_in};

const STORY: &str = "\
cluster:
  nodes:
  - {name: boss, role: manager, availability: drain, labels: {zone: a}}
  - {name: w1, labels: {zone: a}}
  - {name: w2, labels: {zone: b}}
  - {name: w3, labels: {zone: c}}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 --replicas-max-per-node 1 -p 80:80 nginx}
expect:
- {at: end, service: web, serving: 3}
";

#[test]
fn a_count_is_a_total_and_the_report_names_the_machines() {
    let arguments = ["run", "-", "--seeds=3", "--vary", "cluster.workers=3,2,5"];
    check(
        &arguments,
        STORY,
        0,
        &expect![[r#"
            What if the swarm has 3, 2 or 5 workers?

              ✓ workers=3: web stays up. web ends with 3/3 replicas.
                The tasks of web are spread 1 in a, 1 in b, 1 in c. The expectation "web: serving 3" holds.
              ✗ workers=2: web ends with 2/3 replicas. The expectation "web: serving 3" fails. web stays up.
                The tasks of web are spread 1 in a, 1 in b. 1 task of web stays pending.
              ✓ workers=5: web stays up. web ends with 3/3 replicas. The tasks of web are spread 1 in a, 1 in b,
                1 in c in 2 of 3 runs. The expectation "web: serving 3" holds.

            The swarm has 1 drained manager, 2 to 5 workers and 3 replicas of web, on Docker 28.2.2.

            workers=3:
                                                 w1     w2     w3     serving
               2s  web.1, web.2 and web.3 start  web.3  web.1  web.2  3/3
              end                                web.3  web.1  web.2  3/3

            workers=2:
                                                                                           w1     w2     serving
               1s  web.3 is pending: no suitable node (max replicas per node limit         -      -      0/3
                     exceed)
               2s  web.1 and web.2 start                                                   web.2  web.1  2/3
              end  web.3 is still pending                                                  web.2  web.1  2/3

              A task stays pending while every suitable node already has as many replicas as allowed.

            workers=5 (2 of 3 runs end this way):
                                                 w1     w2     w3     w4  w5  serving
               2s  web.1, web.2 and web.3 start  web.3  web.1  web.2  -   -   3/3
              end                                web.3  web.1  web.2  -   -   3/3

              In 1 of 3 runs: The tasks of web are spread 2 in a, 1 in b. (`--replay 'workers=5#3'`)

            Each variant has 3 runs. `--replay 'workers=3#1'` has every event.
        "#]],
    );
    assert_eq!(
        run(&[&arguments[..], &["--strict"]].concat(), STORY).2,
        Some(1)
    );

    let (all, ..) = run(&[&arguments[..], &["--all"]].concat(), STORY);
    for text in [
        r#"workers=2#1: The expectation "web: serving 3" fails: serving 2"#,
        "workers=2: -w3 (zone=c)",
        "workers=5: +w4 (zone=a), +w5 (zone=b)",
    ] {
        assert!(all.contains(text), "no `{text}` in: {all}");
    }
}

#[test]
fn more_traffic_says_what_it_does_not_know() {
    check(
        &["run", "-", "--seeds=0", "--vary", "traffic=10x"],
        STORY,
        0,
        &expect![[r#"
            What if the clients send 10x as many requests?

              ✓ as it is: web stays up.
              ! traffic=10x: web stays up.
              Assumed: a task of these images handles any number of requests at once, so more traffic does no
                harm: nginx:latest → `images.NAME.capacity` and `service_time`

            The swarm has 1 drained manager, 3 workers and 3 replicas of web, on Docker 28.2.2.

            as it is (much the same with traffic=10x):
                                                 w1     w2     w3     serving
               2s  web.1, web.2 and web.3 start  web.1  web.2  web.3  3/3
              end                                web.1  web.2  web.3  3/3

            This is one run, and a real swarm may decide otherwise. `--replay 'as it is'` has every event.
        "#]],
    );
}

#[test]
fn a_change_to_no_service_fails_every_command() {
    for command in ["run", "check --runs=5", "sweep --seeds=1", "maintain"] {
        let arguments: Vec<_> = command
            .split(' ')
            .chain(["-", "--set", "wbe.replicas=2"])
            .collect();
        let (text, error, code) = run(&arguments, STORY);
        assert!(
            text.contains("`wbe.replicas=2` was not tried"),
            "{command}: {text}{error}"
        );
        assert_eq!(code, Some(1), "{command}");
    }
}

#[test]
fn mistakes_in_variants_have_a_place() {
    let variants = "variants:
- {name: a, set: [manager=3, web.replica=2, down=zone=d, down=w1@update]}
- {name: a, set: [remove-node=w3], steps: [{crash: w3}]}
- {name: c, set: [down=w1, remove-node=w1, workers=2@5s]}";
    let (_, error, code) = run(&["run", "-"], &format!("{STORY}{variants}"));
    let lines: Vec<&str> = error.lines().filter(|it| !it.contains('|')).collect();
    expect![[r#"
        -:12:19: error[E0007]: `manager` is neither a change nor a variable that the scenario uses
           = help: did you mean `managers`?
        -:12:30: error[E0007]: there is no setting of a service `replica`
           = help: did you mean `replicas`?
        -:12:45: error[E0007]: there is no label `zone=d`
           = help: did you mean `zone=a`?
        -:12:58: error[E0007]: the scenario has no update
           = help: add one before it, with `update=SERVICE`, or give a time such as `@30s`
        -:13:10: error[E0012]: two variants are called `a`
        -:13:52: error[E0013]: there is no node `w3`
           = help: did you mean `w1`?
        -:14:28: error[E0007]: the cluster cannot do without `w1`: a step names it
           = help: `crash=w1` lets it fail instead
        -:14:44: error[E0007]: `workers` holds from the start
           = help: leave out the `@` and the time"#]]
    .assert_eq(&lines.join("\n"));
    assert_eq!(code, Some(2));
}

#[test]
fn other_commands_take_one_variant_or_say_that_they_do_not() {
    let text = format!("{STORY}variants: [{{name: a}}, {{name: b, set: [workers=1]}}]");
    assert!(
        run(&["check", "--runs=5", "-"], &text)
            .0
            .contains("without its variants: a, b")
    );
    let code = |name| run(&["run", "-", "--set", name], &text).2;
    assert_eq!(
        ["variant=a", "variant=b", "variant=c"].map(code),
        [0, 1, 2].map(Some)
    );
    assert_eq!(run(&["run", "-", "--show", "raft"], &text).2, Some(2));
}

#[test]
fn every_format_keeps_names_as_text_and_hides_passwords() {
    let text = format!(
        "{STORY}variants:
- name: <script>a|b
- name: b
  steps:
  - {{at: 5s, run: docker stack deploy -d -c own.yml own}}
  - {{at: 9s, run: docker service update -d --env-add PASSWORD=zq81hunter7 nosuch}}"
    );
    let stack = "services: {db: {image: redis}}";
    let directory = plan::directory("experiment", &[("s.yaml", &text), ("own.yml", stack)]);
    for format in [
        "text", "json", "jsonl", "markdown", "html", "junit", "github",
    ] {
        let (text, error, _) = run_in(
            &directory,
            &["run", "s.yaml", "--seeds=0", "--format", format],
            &[],
        );
        assert!(
            !text.contains("zq81hunter7") && error.is_empty(),
            "{format}: {text}{error}"
        );
        assert!(text.contains("db"), "{format}: {text}");
        assert!(
            !["html", "junit"].contains(&format) || !text.contains("<script>"),
            "{text}"
        );
    }
}

#[test]
fn markdown_has_the_table_unless_it_is_quiet() {
    let directory = plan::directory("markdown-table", &[("s.yaml", STORY)]);
    let has_table = |flags: &[&str]| {
        let command = ["run", "s.yaml", "--vary=workers=+1", "--format=markdown"];
        let (text, ..) = run_in(&directory, &[&command, flags].concat(), &[]);
        assert!(text.contains("web stays up"), "{text}");
        text.contains("| --- |")
    };

    assert!(has_table(&[]));
    assert!(!has_table(&["-q"]));
}

#[test]
fn what_fails_only_under_other_seeds_is_told() {
    let scenario = "
cluster: {managers: 1, workers: 1}
steps: [{run: docker service create -d --name web app}]
expect: [{at: end, node: manager1, tasks: 1}]
variants: [{name: a}, {name: b, set: [slow-image=30s]}]";
    let (out, _, code) = run(&["run", "-", "--seeds", "20"], scenario);
    expect_test::expect![[r#"
        What happens?

          ! a: The variants have the same outcome. web stays up.
              In 2 of 20 runs: The expectation "manager1: tasks 1" fails. (`--replay 'a#11'`)
          ! b: The variants have the same outcome. web stays up.
              In 2 of 20 runs: The expectation "manager1: tasks 1" fails. (`--replay 'b#11'`)

        The swarm has 1 manager, 1 worker and 1 replica of web, on Docker 28.2.2.

        a (much the same with b; 18 of 20 runs end this way):
                                             manager1  worker1  serving
           1s  web.1 starts on manager1      web.1     -        1/1
          end                                web.1     -        1/1

        Each variant has 20 runs. `--replay 'a#1'` has every event.

        Not known:
          ! b: a slow image was not tested, because no task starts after the first ones. Add an update or a
            failure
    "#]].assert_eq(&out);
    assert_eq!(code, Some(0));

    let (all, ..) = run(&["run", "-", "--seeds", "20", "--all"], scenario);
    let cause = r#"a#11, b#11: The expectation "manager1: tasks 1" fails: tasks 0"#;
    assert!(all.contains(cause), "{all}");
}

#[test]
fn a_variant_can_change_a_machine_of_two_groups_with_one_name() {
    let scenario = "cluster:
  managers: 1
  workers: [{name: w, count: 2}, {name: w, count: 2, cpus: 8}]
steps: [{run: docker service create -d --name web nginx}]
variants: [{name: a, set: [cluster.nodes.w1.cpus=2]}, {name: b, set: [cluster.nodes.w3.cpus=2]}]";

    let (out, error, code) = run(&["run", "-"], scenario);
    assert_eq!(code, Some(0), "{out}{error}");
}
