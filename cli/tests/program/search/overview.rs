//! The report of `check`: the answer, the table of services, and what to do.

use std::fmt::Write as _;

use expect_test::expect;

use crate::stack_files::projects::Project;

const SHOP: &str = "\
version: '3.4'
services:
  api:
    image: shop/api:3
    depends_on: [db]
    deploy: {replicas: 3}
  mailer:
    image: shop/mailer:3
    deploy:
      restart_policy: {condition: on-failure}
  queue:
    image: shop/queue:1
    deploy: {placement: {constraints: [node.hostname==worker1]}}
  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD: k7Qw2zLp}
    volumes: ['rows:/var/lib/postgresql/data']
volumes: {rows: {}}
";

pub(super) fn stack(services: &str) -> Project {
    let text = format!("services: {{{services}}}\nvolumes: {{data: {{}}}}\n");
    Project::of(&[("s.yml", &text)])
}

/// Returns the harm in each cell of a service's row.
pub(super) fn harms(project: &Project, line: &str, service: &str) -> Vec<String> {
    let report = project.json(&format!("{line} --no-remedies"));
    let rows = report["table"]["rows"].as_array().expect("a table");
    let row = rows.iter().find(|row| row["service"] == service);
    let cells = row.expect("a row")["cells"].as_array().expect("cells");
    let harm = |cell: &serde_json::Value| cell["harm"].as_str().expect("a word").to_owned();
    cells.iter().map(harm).collect()
}

#[test]
fn the_report_says_what_becomes_of_each_service_and_what_to_do() {
    let (report, code) = Project::of(&[("shop.yml", SHOP)]).run("check shop.yml --runs 120");
    expect![[r#"
        Stack shop: what breaks if something fails?

          ✗ db can start without its data.
          ✗ mailer can stay down for good after a reboot.
          ✗ queue can be down until a failed node is back.
          ✗ db can be down for 22s, and then recovers.
          ✓ The managers keep their quorum if one of them fails.

                         a node loses     a node is cut    its process  a node         it is    data when it
                  tasks  power            off, or hangs    is killed    reboots        updated  is replaced
          queue   1      down until       down until       down 6s      down 33s       down 3s  may be lost
                         repair           repair,
                                          runs twice
          db      1      down 22s         down 22s,        down 6s      down 10s       down 3s  left behind
                                          runs twice
          mailer  1      down 49s         down 50s,        down 6s      may stay down  down 3s  unknown
                                          runs twice
          api     3      up               up               up           up             up       unknown

          api stays up, but needs db.

        What to do, worst first:
          1. Pin db to the node that has its data.
              If the process of db.1 ends, db.1 finds an empty volume rows on manager1, while its data is on
                worker1.
              First run the command below. This labels the node where the task runs now, the wrong one if it
                has left its data. The stack name shop is a guess. If no such service runs, replace $(...)
                with the name of the node.
                  docker node update --label-add shop_rows=true "$(docker service ps -f desired-state=running --format '{{.Node}}' shop_db)"
              Under `services.db` (shop.yml:14), set:
                  deploy:
                    placement:
                      constraints:
                      - node.labels.shop_rows==true
              Cost: db does not run while its node is drained or down, however long that takes.
              Cost: db has to lock its files, because a node that comes back starts the new task while the
                old one stops.
          2. If mailer keeps nothing in memory or on disk, restart mailer whenever it ends.
              If worker2 reboots, mailer has 0 of 1 tasks running; mailer.1 is not replaced, because the
                restart condition is on-failure. That happened with 3 of 20 seeds.
              In a stack file, that is `deploy: {restart_policy: {condition: any}}`.
              Cost: mailer may lose what it keeps. If it keeps nothing, state `keeps-nothing` for it under
                `workloads`.
              The fix assumes that mailer may start again and again, unlike a migration.
          3. db, mailer and queue are single points of failure. Each is down when its node fails. If a node
            is cut off, any of them can run twice. A release takes queue, db and mailer down too.
              → Keep a backup of the data of db.
              → Does mailer keep anything in memory or on disk? If not, state that in .swarmlab.yaml or in
                the scenario, with `workloads: {NAME: keeps-nothing}`, and `check` tests two replicas. For a
                scheduler, state `never-twice`.
          The fixes were tested together in a sample of 119 runs. Afterwards, this is left:
              queue and db can be down until a failed node is back.
              mailer can be down for 50s, and then recovers.

        To watch it:
          swarmlab run shop.yml --if 'kill shop_db.1'

          Note: nothing is reserved, so the scheduler puts any number of tasks on a node.
          `--kind bad-release` tries a release that exits at its start.
          `--depth 2` tries updates, drains and outages in a row.
          Generated cluster: 3 managers and 2 workers on Docker 28.2.2, each with 4 CPUs and 8GiB.
          `--all` shows the whole report, with 1 minor finding and 2 routine assumptions.

        ✗ The check fails. It played 120 runs, a sample of placements and timings. Each run had one failure
          (crash, partition, kill-engine, freeze, kill), repaired after 1m0s. A sample of 24 further runs
          had a reboot or an update. A node that reboots is back at once. The times are the longest in these
          runs, and assume that programs start within a second.
    "#]].assert_eq(&report);
    assert_eq!(code, Some(1));
}

#[test]
fn the_command_to_watch_shows_the_worst_finding() {
    let project = Project::of(&[("shop.yml", SHOP)]);
    let (report, _) = project.run("check shop.yml --nodes 3+3 --kind crash --runs 40");
    let command = report
        .lines()
        .find_map(|it| it.strip_prefix("  swarmlab run "));
    let line = format!("run {} --seeds 5", command.expect(&report));

    let words = crate::variants::what_if::words(&line);
    let (shown, ..) = crate::run_in(project.0.path(), &words, &[]);
    assert!(shown.contains("The data of db is left behind"), "{shown}");
}

#[test]
fn an_outage_until_the_repair_is_told_from_one_that_heals_whatever_its_length() {
    let project = stack(
        "web: {image: a, deploy: {placement: {constraints: [node.role==worker]}}}, \
         queue: {image: b, deploy: {placement: {constraints: [node.hostname==worker1]}}}",
    );
    // After 5 s, both are only back because the node is. After 3 minutes, `web` has long moved.
    for lasting in ["5s", "3m"] {
        let line = format!("check s.yml --nodes 3+2 --kind crash --runs 30 --lasting {lasting}");
        assert_eq!(harms(&project, &line, "s_web"), ["down"]);
        assert_eq!(harms(&project, &line, "s_queue"), ["down-until-repair"]);
    }
}

#[test]
fn only_a_service_that_a_failure_has_struck_is_called_up() {
    let project =
        stack("a: {image: a, deploy: {replicas: 2}}, b: {image: b, deploy: {replicas: 2}}");
    let cells = |runs: u32| {
        let line = format!("check s.yml --kind kill --moments 1 --random-runs 0 --runs {runs}");
        let mut cells = [harms(&project, &line, "s_a"), harms(&project, &line, "s_b")].concat();
        cells.sort();
        cells
    };
    assert_eq!(cells(2), ["not-tested", "up"]);
    assert_eq!(cells(40), ["up", "up"]);
}

#[test]
fn a_service_without_a_health_check_cannot_be_tested_as_unhealthy() {
    let project = stack("a: {image: a, deploy: {replicas: 2}}");
    let line = "check s.yml --kind unhealthy --runs 10";
    assert_eq!(harms(&project, line, "s_a"), ["not-tested"]);
}

#[test]
fn what_does_not_run_or_is_meant_to_end_fills_its_row() {
    let project = stack(
        "web: {image: a}, \
         lost: {image: b, deploy: {placement: {constraints: [node.platform.arch==amd64]}}}, \
         migrate: {image: c, deploy: {restart_policy: {condition: none}}}",
    );
    let line = "check s.yml --kind crash,kill --runs 30";
    assert_eq!(harms(&project, line, "s_lost"), ["never-starts"; 2]);
    assert_eq!(harms(&project, line, "s_migrate"), ["meant-to-end"; 2]);

    let (report, _) = project.run(&format!("{line} -q"));
    let first_line = report.lines().nth(2);
    assert_eq!(
        first_line,
        Some("  ✗ lost does not run, even if nothing fails.")
    );
}

#[test]
fn notes_name_shared_nodes_separate_data_and_unset_variables() {
    let project = stack(
        "a: {image: a, deploy: &pin {placement: {constraints: [node.hostname==worker1]}}}, \
         b: {image: b, deploy: *pin}, \
         logs: {image: c, volumes: ['data:/data'], deploy: {mode: global}}, \
         db: {image: 'postgres:16', environment: {POSTGRES_PASSWORD: '${DB_PASSWORD}'}}",
    );
    let report = project.words("check s.yml --kind crash --runs 20 -q");
    for note in [
        "is the only place for a and b, so its loss takes them all down.",
        "The tasks of logs do not share their data.",
        "DB_PASSWORD is not set here, so export it and check again.",
    ] {
        assert!(report.contains(note), "{note}: {report}");
    }
}

#[test]
fn many_services_share_rows_that_fit_and_name_all_harm() {
    let mut services = String::new();
    for number in 1..=10 {
        let _ = write!(services, "single-service-{number}: {{image: a}}, ");
        let _ = write!(
            services,
            "spread-{number}: {{image: b, deploy: {{mode: global}}}}, "
        );
    }
    let (report, _) = stack(&services).run("check s.yml --kind crash,reboot --runs 60 -q");

    let mut lines = report.lines().filter(|it| !it.starts_with("  swarmlab "));
    assert!(lines.all(|it| it.chars().count() <= 100), "{report}");
    assert!(report.contains("10 services"), "{report}");
    for number in 1..=10 {
        let name = format!("single-service-{number}");
        let mut words = report.split([' ', ',', '\n']);
        assert!(words.any(|word| word == name), "{name}: {report}");
    }
}

#[test]
fn markdown_and_html_have_the_table_and_only_expected_has_none() {
    let project = stack("web: {image: nginx}");
    let line = "check s.yml --kind kill --runs 10 --no-remedies";
    let markdown = project.words(&format!("{line} --format markdown"));
    assert!(
        markdown.contains("| web | 1 | down 6s | none |"),
        "{markdown}"
    );
    let html = project.words(&format!("{line} --format html"));
    assert!(html.contains("<th>its process is killed</th>"), "{html}");
    assert!(project.json(&format!("{line} --only-expected"))["table"].is_null());
}

#[test]
fn a_mistake_of_lint_is_in_the_answer_and_is_no_trade_off() {
    let report = |order: &str| {
        let project = stack(&format!(
            "db: {{image: 'mysql:8', environment: [MYSQL_ROOT_PASSWORD=k7Qw2zLp], \
             volumes: ['data:/var/lib/mysql'], deploy: {{update_config: {{order: {order}}}}}}}"
        ));
        project.words("check s.yml --nodes 1+0 --kind kill --runs 10")
    };
    assert!(report("stop-first").contains("--write-accepted"));

    let report = report("start-first");
    assert!(
        report.contains("✗ Two tasks of db can write to the same data"),
        "{report}"
    );
    assert!(!report.contains("--write-accepted"), "{report}");
}

#[test]
fn what_has_data_gets_no_second_replica() {
    let project = stack(
        "cache: {image: 'redis:7'}, sql: {image: 'mcr.example/azure-sql-edge'}, \
         files: {image: a, volumes: ['data:/data']}",
    );
    for options in ["", " --no-remedies", " --all"] {
        let report = project.words(&format!("check s.yml --kind crash --runs 30{options}"));
        assert!(!report.contains("replicas"), "{report}");
    }
}

#[test]
fn a_fix_that_takes_the_room_of_another_is_dropped() {
    // The workers have room for one more task, so only one of the services can get it.
    let service = |name: &str| {
        format!("- run: docker service create -d --name {name} --reserve-memory 1G {name}\n")
    };
    let scenario = format!(
        "cluster: {{managers: [{{availability: drain}}], workers: [{{count: 3, memory: 1GiB}}]}}\n\
         workloads: {{a: keeps-nothing, b: keeps-nothing}}\n\
         steps:\n{}{}",
        service("a"),
        service("b")
    );
    let report = Project::of(&[("c.yaml", &scenario)]).json("check c.yaml --kind kill --runs 40");

    let fixes = report["verdict"]["fixes"]["fixes"]
        .as_array()
        .expect("fixes");
    let changes: Vec<_> = fixes
        .iter()
        .map(|it| it["change"]["what"].as_str())
        .collect();
    assert_eq!(changes, [Some("run 2 replicas of a")], "{fixes:?}");
}

#[test]
fn a_hung_sole_manager_is_a_warning_unless_it_breaks_an_expectation() {
    let scenario = "\
cluster: {managers: [{availability: drain}], workers: 3}
steps: [run: docker service create -d --name api --replicas 3 --replicas-max-per-node 1 api]
";
    let expectation = "expect: [{always: {from: 10s}, service: api, serving: {at_least: 1}}]";
    let project = Project::of(&[
        ("plain.yaml", scenario),
        ("expecting.yaml", &format!("{scenario}{expectation}")),
    ]);

    let (report, code) = project.run("check plain.yaml --kind freeze --runs 60");
    assert_eq!(code, Some(0), "{report}");
    assert!(report.contains("! If the only manager hangs"), "{report}");
    assert!(report.contains("1. Run 3 managers."), "{report}");
    let (report, code) = project.run("check expecting.yaml --kind freeze --runs 60 --no-remedies");
    assert_eq!(code, Some(1), "{report}");
}

#[test]
fn sentences_have_the_names_of_the_file_and_commands_the_full_ones() {
    let project = Project::of(&[("shop.yml", SHOP)]);
    for line in [
        "check shop.yml --kind crash --runs 20",
        "plan shop.yml",
        "maintain shop.yml",
        "explain shop.yml db",
        "run shop.yml --seeds 3 --if crash=node-of:db.1",
    ] {
        let (report, _) = project.run(line);
        let is_command = |line: &&str| {
            ["docker ", "swarmlab ", "node.labels.", "`", "+ services"]
                .iter()
                .any(|it| line.contains(it))
        };
        let mut sentences = report.lines().filter(|line| !is_command(line));
        assert!(sentences.all(|it| !it.contains("shop_")), "{report}");
        assert!(report.contains("db"), "{report}");
    }
    assert!(
        project
            .words("plan shop.yml")
            .contains("+ services shop_api, shop_db")
    );
}

#[test]
fn a_report_names_the_findings_for_which_it_has_tested_no_fix() {
    let services = (0..26).map(|it| {
        format!("  s{it:02}: {{image: nginx, deploy: {{restart_policy: {{condition: none}}}}, ports: ['{}:80']}}\n", 8000 + it)
    });
    let stack = services.fold("services:\n".to_owned(), |text, line| text + &line);

    let report = Project::of(&[("s.yml", &stack)]).words("check s.yml --nodes 1+0 --faults 0");
    assert!(
        report.contains("To save time, no fix was tested for 4 findings of s24, s25 and s00."),
        "{report}"
    );
}
