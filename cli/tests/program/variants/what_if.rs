//! What-if questions that people ask about Swarm, each with its right answer and a part of its cause.

use serde_json::Value;

use crate::{cluster::plan, run, run_in};

const SITES: &str = "
cluster:
  managers:
  - {name: a, count: 3, labels: {site: a}}
  - {name: b, count: 2, labels: {site: b}}
  - {name: c, count: 2, labels: {site: c}}
until: 1m
steps: [{at: 10s, crash: site=a}]
variants:
- name: 3-2-2
- {name: 4-2-1, set: [cluster.managers.a.count=4, cluster.managers.c.count=1]}
";

/// Splits a command line that has only single quotes.
pub(crate) fn words(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for (index, part) in line.split('\'').enumerate() {
        let is_quoted = index % 2 == 1;
        if is_quoted {
            words.push(part);
        } else {
            words.extend(part.split_whitespace());
        }
    }
    words
}

/// `rows` are like `quorum | kept | lost for *`.
#[track_caller]
fn ask(question: &str, rows: &[&str], cause: &str) {
    let line = format!("run --seeds 0 --format json {question}");
    let (out, error, code) = run(&words(&line), if question == "-" { SITES } else { "" });
    assert_eq!(code, Some(0), "{error}{out}");
    let result: Value = serde_json::from_str(&out).expect("JSON");
    let table = result["rows"].as_array().expect("rows");
    for row in rows {
        let (title, cells) = row.split_once(" | ").expect("a row");
        let own = table
            .iter()
            .find(|it| it["title"]["text"] == title)
            .expect(title);
        for (index, wanted) in cells.split(" | ").enumerate() {
            let seen = own["cells"][index]["outcomes"][0]["value"]["text"]
                .as_str()
                .expect("a cell");
            assert!(
                wanted
                    .strip_suffix('*')
                    .map_or(seen == wanted, |it| seen.starts_with(it)),
                "{row}: {seen}"
            );
        }
    }
    let causes: Vec<&str> = table
        .iter()
        .filter_map(|it| it["cause"]["text"].as_str())
        .collect();
    assert!(causes.iter().any(|it| it.contains(cause)), "{causes:#?}");
}

#[test]
fn the_site_is_served_without_its_only_manager() {
    ask(
        "playground --vary down=leader@10s --set 'run=docker service scale -d web-alb=5@40s'",
        &[
            "quorum | kept | lost",
            "web-alb | stays up | stays up",
            "scale web-alb=5 | works | fails",
        ],
        "swarm-manager lost power",
    );
}

#[test]
fn an_even_number_of_managers_is_no_safer() {
    ask(
        "playground --set down=leader --vary managers=1..4",
        &["quorum | lost | lost | kept | kept"],
        "1 of 2 managers left, 2 needed",
    );
}

#[test]
fn no_site_may_have_the_majority() {
    ask(
        "-",
        &["quorum | kept | lost"],
        "3 of 7 managers left, 4 needed",
    );
}

#[test]
fn a_forced_new_cluster_keeps_its_services() {
    ask(
        "playground --set managers=3 --set down=swarm-manager2@10s --set down=swarm-manager3@10s --set web-alb.replicas=5@2m --vary 'run=docker swarm init --force-new-cluster@40s'",
        &[
            "quorum | lost | lost for *",
            "web-alb | stays up | stays up",
        ],
        "1 of 3 managers left",
    );
}

#[test]
fn tasks_move_back_only_with_a_forced_update() {
    ask(
        "playground --set down=swarm-worker1@10s..50s --vary update=web-alb",
        &["placement of web-alb | 4 on swarm-worker2 | 2 on swarm-worker1, 2 on swarm-worker2"],
        "does not move a running task",
    );
}

#[test]
fn start_first_does_not_help_in_a_drain() {
    ask(
        "playground --set web-alb.replicas=1 --set drain=swarm-worker1 --vary web-alb.update-order=start-first",
        &["web-alb | down for 2.6s | down for 2.6s"],
        "swarm-worker1 was drained",
    );
}

#[test]
fn a_task_stops_when_its_node_loses_a_label() {
    ask(
        "playground --set cluster.workers.swarm-worker1.labels.disk=ssd --set web-alb.constraint=node.labels.disk==ssd --vary 'run=docker node update --label-rm disk swarm-worker1'",
        &["web-alb | stays up | stays down"],
        "no suitable node",
    );
}

#[test]
fn a_task_that_is_cut_off_runs_on_beside_its_replacement() {
    ask(
        "playground --set web-alb.replicas=1 --vary partition=swarm-worker1",
        &[
            "web-alb | stays up | down for *",
            "copies of web-alb | - | two until the end",
        ],
        "could not stop its container on swarm-worker1",
    );
}

#[test]
fn start_first_waits_for_ever_on_full_nodes() {
    ask(
        "playground --set web-alb.replicas-max-per-node=2 --set update=web-alb --vary web-alb.update-order=start-first",
        &["update of web-alb | takes * | stuck"],
        "max replicas per node",
    );
}

#[test]
fn a_maximum_per_node_brings_a_task_back_after_a_reboot() {
    ask(
        "playground --set web-alb.replicas=2 --set reboot=swarm-worker1 --vary web-alb.replicas-max-per-node=1",
        &["placement of web-alb | 2 on swarm-worker2 | 1 on swarm-worker1, 1 on swarm-worker2"],
        "does not move a running task",
    );
}

#[test]
fn a_database_keeps_its_data_only_if_it_is_pinned() {
    ask(
        "what-if-the-database-is-pinned",
        &["data of db | left behind | kept"],
        "worker1 lost power",
    );
}

#[test]
fn partitions_use_up_the_restart_attempts() {
    ask(
        "playground --set workers=1 --set web-alb.replicas=1 --set partition=swarm-worker1@10s..50s --set partition=swarm-worker1@80s..120s --set partition=swarm-worker1@150s..190s --vary web-alb.restart-max-attempts=2",
        &["web-alb | down 3 times* | stays down"],
        "is not replaced",
    );
}

#[test]
fn on_failure_does_not_replace_a_task_that_exits_cleanly() {
    // After a reboot, the agent reports a failure and no exit code.
    ask(
        "playground --set workers=1 --set reboot=swarm-worker1@20s..24s --vary web-alb.restart-condition=on-failure",
        &["web-alb at the end | 4/4 | 4/4"],
        "the engine of swarm-worker1 was stopped",
    );
    ask(
        "playground --set workers=1 --set web-alb.replicas=1 --set web-alb.restart-condition=on-failure --vary 'run=@swarm-worker1 docker stop $(docker ps -q)'",
        &["web-alb | stays up | stays down"],
        "on-failure",
    );
}

#[test]
fn a_bad_image_breaks_one_task_or_none_or_all() {
    ask(
        "what-if-the-image-is-bad",
        &["shop at the end | 2/3 | 3/3 | 0/3"],
        "non-zero exit",
    );
}

#[test]
fn without_a_health_check_tasks_get_requests_too_early() {
    ask(
        "what-if-the-update-has-a-health-check",
        &["requests | 119 of 1000 fail | 86 of 1000 fail | none fail"],
        "did not listen yet",
    );
}

#[test]
fn a_client_goes_on_without_a_worker_that_is_taken_away() {
    ask(
        "what-if-the-image-is-bad --set workers=2",
        &["shop at the end | 2/3 | 3/3 | 0/3"],
        "non-zero exit",
    );
}

#[test]
fn the_first_node_that_returns_gets_every_task() {
    ask(
        "playground --set drain=swarm-worker1@0s..10s --vary drain=swarm-worker2@0s..20s",
        &["placement of web-alb | 4 on swarm-worker2 | 4 on swarm-worker1"],
        "does not move a running task",
    );
}

#[test]
fn parallelism_costs_replicas_and_a_delay_costs_time() {
    ask(
        "what-if-more-tasks-are-updated-at-once --vary web.update-delay=10s",
        &[
            "web, fewest replicas | 5/6 available | 3/6 available | 0/6 available | 5/6 available | 3/6 available | 0/6 available",
        ],
        "with a delay of 10s",
    );
}

#[test]
fn the_cause_the_ending_and_the_replay_of_an_outcome_are_those_of_one_run() {
    let (out, ..) = run(
        &words("run what-if-a-worker-dies-during-the-update --seeds 20 --all"),
        "",
    );
    let cause = out
        .lines()
        .find(|it| it.contains(": the update of shop is stuck because"))
        .expect(&out);
    let name = cause
        .split([':', ',', ' '])
        .find(|it| it.starts_with("start-first#"))
        .expect(&out);
    let mut endings = out.split(" runs: ").skip(1);
    let ending = endings.find(|it| it.contains(&format!("(`--replay '{name}'`)")));
    assert!(
        ending.is_some_and(|it| it.starts_with("The update of shop is stuck.")),
        "{out}"
    );
    let command = out
        .lines()
        .find(|it| it.ends_with(&format!("--replay '{name}'")))
        .expect(&out);
    let (played, _, code) = run(&words(command)[1..], "");
    assert_eq!(code, Some(0), "{played}");
    assert!(
        played.contains("the update of shop") && played.contains("stuck"),
        "{played}"
    );
    assert!(played.contains(command.trim()), "{played}");
}

#[test]
fn a_stack_is_running_before_its_node_fails_and_a_refused_one_is_an_error() {
    let slow = "services: {web: {image: nginx, healthcheck: {test: 'true', interval: 40s}, deploy: {placement: {constraints: [node.role==worker]}}}}";
    let bad = "services: {web: {image: nginx, deploy: {placement: {constraints: [node.role==]}}}}";
    let own = "cluster: {managers: 1}\nsteps: [run: docker stack deploy -d -c bad.yml s]";
    let directory = plan::directory(
        "what-if",
        &[("slow.yml", slow), ("bad.yml", bad), ("own.yaml", own)],
    );
    let ask = |line| run_in(&directory, &words(line), &[]);
    let (out, error, code) = ask("run slow.yml --seeds 0 --vary down=worker1");
    assert!(
        code == Some(0) && out.contains("web is down for"),
        "{out}{error}"
    );
    assert_eq!(ask("run bad.yml --vary down=worker1").2, Some(2));
    assert_eq!(ask("run own.yaml --seeds 0 --vary workers=2").2, Some(1));
}

#[test]
fn a_change_without_an_effect_says_so() {
    for (question, note) in [
        (
            "playground --vary web-alb.restart-condition=any",
            "changes nothing in the spec of web-alb",
        ),
        ("playground --vary workers=2", "`workers=2` changes nothing"),
        (
            "playground --vary recover=swarm-worker1",
            "the step at 13s changes nothing",
        ),
        (
            "what-if-two-managers-fail --vary managers=3,7",
            "the variants of the file are left out",
        ),
    ] {
        let (out, error, _) = run(&words(&format!("run -q --all --seeds 0 {question}")), "");
        assert!(out.contains(note), "{out}{error}");
    }
}

#[test]
fn leader_is_the_leader_of_its_moment() {
    let line =
        "run - --set reboot=leader@10s..50s --set down=leader@2m --set 'run=docker node ls@3m'";
    let (out, _, code) = run(&words(line), "cluster: {managers: 3}");
    let is_down = |name| {
        out.lines()
            .any(|it| it.contains(name) && it.contains("Unreachable"))
    };
    assert!(
        code == Some(0) && out.contains("manager1 loses power"),
        "{out}"
    );
    assert!(
        !is_down("manager1") && is_down("manager2") != is_down("manager3"),
        "{out}"
    );
}

#[test]
fn a_service_may_be_named_like_a_key_of_the_file() {
    let text = "cluster: {managers: 1}\nsteps: [run: docker service create -d --name files nginx]\nexpect: [{at: end, service: files, serving: 3}]";
    assert_eq!(run(&words("run - --set files.replicas=3"), text).2, Some(0));
}

#[test]
fn a_password_in_a_change_is_hidden() {
    for rest in ["--vary workers=1 --seeds 0", "--format jsonl"] {
        let (out, ..) = run(
            &words(&format!(
                "run playground --set web-alb.env=PASSWORD=zq81hunter7 {rest}"
            )),
            "",
        );
        assert!(
            out.contains("PASSWORD=") && !out.contains("zq81hunter7"),
            "{out}"
        );
    }
}

#[test]
fn replicas_are_a_row_unless_they_only_repeat_the_change() {
    for (change, row) in [
        ("web-alb.replicas=6", None),
        ("run=docker service scale -d web-alb=6", Some("6/6")),
        ("run=docker service rm web-alb", Some("removed")),
    ] {
        let (out, ..) = run(
            &["run", "playground", "--seeds=0", "--all", "--vary", change],
            "",
        );
        let line = out
            .lines()
            .find(|it| it.starts_with("  web-alb at the end"));
        assert_eq!(line.and_then(|it| it.rsplit(' ').next()), row, "{out}");
    }
}

#[test]
fn a_task_that_starts_after_the_loss_of_the_quorum_counts_at_the_end() {
    ask(
        "playground --set web-alb.health-check=on --set images.nginx.warm_up=9s --vary down=leader@4s",
        &[
            "web-alb | stays up | stays up",
            "web-alb at the end | 4/4 | 4/4",
        ],
        "swarm-manager lost power",
    );
}

#[test]
fn the_time_without_a_leader_is_that_of_the_timeline() {
    let scenario = "cluster: {managers: 3, workers: 1}\nsteps: [{at: 5s, crash: manager2}]";
    let project = crate::stack_files::projects::Project::of(&[("m.yaml", scenario)]);
    let (timeline, _) = project.run("run m.yaml --set down=manager1@10s..40s");
    let elected = timeline
        .lines()
        .rfind(|it| it.contains("leads in term"))
        .expect(&timeline);
    let elected_s: f64 = elected
        .split('s')
        .next()
        .and_then(|it| it.trim().parse().ok())
        .expect(elected);
    let table = project.words("run m.yaml --seeds 0 --vary down=manager1@10s..40s --format json");
    let table: Value = serde_json::from_str(&table).expect(&table);
    let facts = table["variants"][1]["facts"].as_array().expect("facts");
    let leader = facts
        .iter()
        .find(|it| it["topic"] == "leader")
        .expect("a fact");
    let total_s = leader["amount"].as_f64().expect("a time") / 1e9;
    assert!(
        (total_s - (elected_s - 10.0)).abs() < 0.5,
        "{total_s} in {timeline}"
    );
}

/// Returns the whole report on a scenario, with single spaces.
fn table(scenario: &str, arguments: &str) -> String {
    let (out, error, code) = run(
        &words(&format!("run - --seeds 0 --all {arguments}")),
        scenario,
    );
    assert_eq!(code, Some(0), "{out}{error}");
    out.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_says(report: &str, said: &[&str], unsaid: &[&str]) {
    for text in said {
        assert!(report.contains(text), "no `{text}` in: {report}");
    }
    for text in unsaid {
        assert!(!report.contains(text), "`{text}` in: {report}");
    }
}

const WEB: &str = "
cluster: {managers: 1, workers: 2}
steps: [{at: 1s, run: docker service create -d --name web --replicas 3 nginx}]
";

#[test]
fn a_variant_never_overrules_a_setting_in_silence() {
    let file = format!("{WEB}variants: [{{name: a}}, {{name: b, set: [web.replicas=2]}}]");
    for arguments in [
        "--set variant=b --vary web.replicas=4,5",
        "--vary web.replicas=4,5 --vary variant=b,b",
    ] {
        let report = table(&file, &format!("{arguments} --set down=worker1"));
        assert_says(&report, &["/4 available", "/5 available"], &["/2"]);
    }
    assert_says(
        &table(&file, "--set web.replicas=5 --set workers=3"),
        &[
            "3 workers",
            "the variant `b` has `web.replicas=2` in place of `web.replicas=5`",
        ],
        &[],
    );
}

#[test]
fn a_dead_manager_that_was_demoted_does_not_count_for_the_quorum() {
    let steps = "--set down=manager1@20s --set 'run=docker node promote worker1@60s' --set down=leader@120s";
    let report = table(
        "cluster: {managers: 3, workers: 1}\nuntil: 4m",
        &format!("{steps} --vary 'run=docker node demote manager1@90s'"),
    );
    assert_says(&report, &["quorum lost kept", "2 of 4 managers left"], &[]);
}

#[test]
fn an_election_has_its_cause() {
    assert_says(
        &table("cluster: {managers: 3}", "--vary down=leader@10s"),
        &["to notice the loss of their leader and to elect one because manager1 lost power at 10s"],
        &[],
    );
}

#[test]
fn a_lock_is_named_only_if_the_quorum_has_waited_for_it() {
    let file =
        "cluster: {managers: 3}\nuntil: 4m\nsteps: [run: docker swarm update --autolock=true]";
    let locked = "manager2 came back locked";
    let reboot = "--set reboot=manager2@10s..20s";
    assert_says(
        &table(file, &format!("{reboot} --vary down=manager3@40s")),
        &[locked],
        &[],
    );
    assert_says(
        &table(file, &format!("{reboot} --vary workers=1")),
        &[],
        &[locked],
    );
}

#[test]
fn an_uneven_placement_has_its_true_cause() {
    let no_rebalancing = "does not move a running task";
    let file = format!("{WEB}images: {{nginx: {{preloaded_on: [manager1]}}}}");
    assert_says(
        &table(&file, "--vary images.nginx.missing=true"),
        &["nginx:latest\". web.3 goes to manager1, because it has fewer recent failures"],
        &[no_rebalancing],
    );
    let pause = "--vary 'run=docker node update --availability pause worker1@10s'";
    assert_says(
        &table(WEB, &format!("{pause} --set web.replicas=9@20s")),
        &[
            "worker1 is paused",
            "A paused node keeps its tasks, but gets no new ones.",
        ],
        &[no_rebalancing],
    );
}

#[test]
fn a_service_whose_tasks_are_all_rejected_stays_down() {
    let file = format!("{WEB}images: {{nginx: {{missing: true, preloaded_on: [worker1]}}}}");
    assert_says(
        &table(
            &file,
            "--set web.constraint=node.role==worker --vary down=worker1@1m",
        ),
        &[
            "web stays up stays down",
            "failed to start again and again, last with \"No such image",
        ],
        &["exiting"],
    );
}

#[test]
fn a_long_table_keeps_a_service_that_never_runs() {
    let create = |(index, flags)| {
        format!(
            "- run: docker service create -d --name s{index} -p 8{index}:80 --constraint node.hostname=={flags} app\n"
        )
    };
    let nodes = ["worker1"; 7].into_iter().chain(["nowhere"]);
    let steps: String = nodes.enumerate().map(create).collect();
    assert_says(
        &table(
            &format!("cluster: {{managers: 1, workers: 1}}\nsteps:\n{steps}"),
            "--vary down=worker1@20s..1m",
        ),
        &[
            "s7 never up never up",
            "as it is: s7 is never up.",
            "s0, s1, s2 and 4 more stay up.",
            "s0, s1, s2 and 4 more are down for",
        ],
        &[],
    );
}

#[test]
fn a_slow_task_counts_after_the_store_has_dropped_it() {
    let steps = "--set web.replicas=4@10s --set web.replicas=3@15s --vary slow-image=30s";
    assert_says(
        &table(WEB, steps),
        &[],
        &["no task starts after the first ones"],
    );
    assert_says(
        &table(WEB, "--vary slow-image=30s"),
        &["no task starts after the first ones"],
        &[],
    );
}

#[test]
fn a_real_engine_can_be_asked_what_if() {
    let engine = crate::cluster::docker::serve(crate::cluster::docker::recorded(), None);
    let line = format!("run --from-docker -H tcp://{engine} --seeds 0 --all --vary down=worker1");
    let home = plan::directory("what-if-docker", &[]);
    let config = home.to_string_lossy();
    let (out, error, code) = run_in(&home, &words(&line), &[("DOCKER_CONFIG", &config)]);
    assert_eq!(code, Some(0), "{out}{error}");
    assert_says(&out, &["my_db, fewest replicas", "2/3 available"], &[]);
}

#[test]
fn a_setting_can_describe_the_image_of_another() {
    let bad = "--set images.shop/web:bad.exits.code=1 --set images.shop/web:bad.exits.after=1s";
    assert_says(
        &table(
            WEB,
            &format!(
                "{bad} --set web.image=shop/web:bad@30s --vary web.update-failure-action=rollback"
            ),
        ),
        &["update of web paused rolled back"],
        &[],
    );
}

#[test]
fn a_label_names_the_nodes_of_a_drain_or_a_reboot() {
    let file = WEB.replace(
        "workers: 2",
        "workers: [{name: w, count: 2, labels: {zone: a}}]",
    );
    for change in ["drain", "reboot"] {
        let report = table(&file, &format!("--vary {change}=zone=a"));
        assert_says(&report, &["3 on manager1", "1/3 available", "w1, w2"], &[]);
    }
}

#[test]
fn a_task_that_stays_cut_off_runs_twice_until_the_end() {
    let file = WEB.replace("--replicas 3", "--constraint node.role==worker");
    let report = table(&file, "--vary partition=worker1@10s,worker1@10s..1m");
    assert_says(&report, &["two until the end two for"], &[]);
}

#[test]
fn a_note_on_one_variant_names_it() {
    let file = format!("{WEB}variants: [{{name: a}}, {{name: b, set: [web.replicas=5]}}]");
    assert_says(
        &table(&file, "--set web.replicas=5"),
        &["b: `web.replicas=5` changes nothing in the spec of web"],
        &[],
    );
}

#[test]
fn the_warning_about_even_managers_goes_when_a_setting_adds_one() {
    let warns = |line| {
        run(&words(line), "cluster: {managers: 2}")
            .1
            .contains("W0001")
    };
    assert!(warns("run - --set workers=+1") && !warns("run - --set managers=+1"));
}

#[test]
fn a_mistyped_name_in_a_change_fails_every_command() {
    let folder = tempfile::tempdir().expect("a folder");
    let setup = [
        "docker network create -d overlay back",
        "echo a | docker secret create token -",
        "echo a | docker config create conf -",
        "docker service create -d --name api nginx",
        "docker service create -d --name web --replicas 3 --health-cmd true nginx",
    ];
    let steps = setup.map(|it| format!("- run: {it}\n")).concat();
    let expect = "expect: [{at: end, service: web, running: {at_least: 1}}]";
    for (name, text) in [
        (
            "s.yaml",
            format!("cluster: {{managers: 1, workers: 2}}\n{expect}\nsteps:\n{steps}"),
        ),
        ("p.md", format!("```sh\n{}\n```\n", setup.join("\n"))),
    ] {
        std::fs::write(folder.path().join(name), text).expect("a file");
    }
    let said = |command: &str, change: &str| {
        let arguments = [words(command), vec!["--set", change]].concat();
        let (out, error, code) = run_in(folder.path(), &arguments, &[]);
        assert!(!out.contains("line 0"), "{command} {change}: {out}");
        (out + &error, code)
    };
    let check = "check s.yaml --only-expected --faults 0 --ties by-name";
    for (change, name) in [
        ("update=#", "web"),
        ("#.replicas=2", "web"),
        ("#.replicas=2@50s", "web"),
        ("kill=#.1@50s", "web"),
        ("unhealthy=#.1@50s", "web"),
        ("calls=#,api", "web"),
        ("calls=web,#:80", "api"),
        ("push=#", "nginx"),
        ("web.network-add=#@50s", "back"),
        ("web.secret-add=source=#,target=a@50s", "token"),
        ("web.config-add=#@50s", "conf"),
    ] {
        let [right, wrong] = [name, "typo"].map(|it| change.replace('#', it));
        for command in [
            check,
            "check s.yaml --only-expected --depth 1 --runs 3 --ties by-name --no-remedies",
            "run s.yaml",
            "run s.yaml --vary workers=2,3 --seeds 1",
            "sweep s.yaml --seeds 1",
            "run p.md",
        ] {
            let (text, code) = said(command, &wrong);
            assert!(
                code == Some(1) && text.contains("`typo`"),
                "{command} {wrong}: {text}"
            );
        }
        for command in [check, "run p.md"] {
            let (text, code) = said(command, &right);
            assert_eq!(code, Some(0), "{command} {right}: {text}");
        }
    }
    for (change, name) in [
        ("kill=web.9", "`web.9`"),
        ("run=docker service scale typo=2", "`typo`"),
    ] {
        for command in [check, "run s.yaml --vary workers=2,3 --seeds 1"] {
            let (text, code) = said(command, change);
            assert!(code == Some(1) && text.contains(name), "{text}");
        }
    }
    said("run s.yaml --until 5s", "update=web@1m");
}
