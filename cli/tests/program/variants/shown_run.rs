//! An answer is true of the run below it, and says what it rests on.

use crate::run_in;
use crate::variants::questions::{ask, report, shows};
use crate::variants::what_if::words;

const WIKI: &str = "services:
  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD: k7Qw2zLp}
    volumes: ['/srv/wiki/db:/var/lib/postgresql/data']";

/// Runs a command beside some files, and returns both of its outputs, each in one line.
fn outputs(files: &[(&str, &str)], command: &str) -> (String, String) {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).expect("a file");
    }
    let (out, error, _) = run_in(folder.path(), &words(command), &[]);
    let in_one_line = |text: String| text.split_whitespace().collect::<Vec<_>>().join(" ");
    (in_one_line(out), in_one_line(error))
}

#[test]
fn the_node_that_fails_has_a_task() {
    ask(
        "--nodes 3+2 --if 'crash worker1'",
        &[
            "✓*1 of web's 3 tasks is replaced*That is if worker1 has a task of web, as in * of 10 runs.",
        ],
        "",
    );
}

#[test]
fn a_harm_of_every_placement_is_not_limited_by_the_condition() {
    ask(
        "--nodes 3+2 --if 'crash manager1+manager2'",
        &["✗ The quorum is lost.*If manager1 and manager2 together have * of 10 runs: "],
        "",
    );
}

#[test]
fn a_quiet_report_has_the_harms_of_other_placements() {
    let stack = "services: {web: {image: web}, jobs: {image: jobs}, files: {image: files, volumes: ['files:/data']}}
volumes: {files: {}}";
    let (out, _) = outputs(
        &[("site.yml", stack)],
        "run -q site.yml --if 'crash worker1'",
    );

    assert!(out.contains("! The data of files is left behind."), "{out}");
    assert!(out.contains("That is if worker1 has only files"), "{out}");
    assert!(
        out.contains("with another placement, jobs and web can be down for up to 21s."),
        "{out}"
    );
}

#[test]
fn a_condition_is_left_out_if_no_sentence_depends_on_it() {
    let text = report(
        "-q --nodes 1+2 --set web.constraint=node.role==worker --set web.replicas=4 \
         --set web.max-per-node=2 --if 'crash worker1'",
    );
    assert!(text.contains("✗ web ends with 2/4 replicas."), "{text}");
    assert!(!text.contains("as in"), "{text}");
}

#[test]
fn other_placements_have_their_own_fate_of_the_data_and_their_longer_outage() {
    let (out, _) = outputs(
        &[],
        "run -q --set web.replicas=1 --set web.mount=src=data,dst=/data \
         --if 'crash node-of:web.1; tick 60s; recover node-of:web.1'",
    );
    for words in [
        "web is down for 15s to 20s.",
        "That is if the affected node is a worker",
        "the data of web can be left behind;",
        "web can be down for up to 1m33s.",
        "In some of the runs, a bug of Docker has a part: gossip-sync-waits",
    ] {
        assert!(out.contains(words), "{words}\n{out}");
    }
    // Only the runs with another placement lose a manager.
    assert!(!out.contains("The quorum is kept"), "{out}");
}

#[test]
fn the_rule_on_volumes_is_not_said_of_a_path_of_the_host() {
    let (out, _) = outputs(
        &[("wiki.yml", WIKI)],
        "run wiki.yml --if 'crash node-of:db.1'",
    );
    assert!(out.contains("The data of db is left behind."), "{out}");
    assert!(!out.contains("A local volume stays"), "{out}");
}

#[test]
fn heartbeats_decide_nothing_when_a_drained_node_reboots() {
    let text = report("--if 'drain worker1; reboot worker1; activate worker1'");
    assert!(text.contains("Running tasks do not move"), "{text}");
    assert!(!text.contains("heartbeats"), "{text}");
    assert!(report("--if '@worker1 reboot'").contains("heartbeats"));
}

#[test]
fn a_long_pull_is_not_blamed_on_the_restart_delay() {
    let (out, _) = outputs(
        &[],
        "run --set web.replicas=1 --set web.constraint=node.role==worker \
         --set images.nginx.size=1GiB --if 'crash node-of:web.1'",
    );
    assert!(out.contains("after a long time in the"), "{out}");
    assert!(!out.contains("after the restart"), "{out}");
}

#[test]
fn a_container_on_a_removed_node_counts_while_it_answers() {
    ask(
        "--nodes 1+2 --measure tasks \
         --if 'docker node rm -f worker2; tick 20s; docker service scale web=1'",
        &["web ends with 2/1 replicas"],
        "",
    );
}

#[test]
fn a_replacement_can_stop_unnoticed_too() {
    ask(
        "--nodes 1+1 --if 'crash worker1; tick 60s; recover worker1; tick 60s; crash manager1'",
        &["All 3 tasks of web stop unnoticed, and are not replaced."],
        "",
    );
}

#[test]
fn variants_with_other_gaps_are_not_said_to_be_the_same() {
    let text = report("-q --vary engine=28,29 --if 'reboot worker1'");
    assert!(text.contains("33s"), "{text}");
    assert!(!text.contains("have the same outcome"), "{text}");
}

#[test]
fn a_command_that_fails_is_in_a_measured_answer() {
    ask(
        "--measure quorum --if '@worker1 docker node ls'",
        &["! The quorum is kept. `node ls` fails."],
        "",
    );
}

#[test]
fn only_the_short_report_rounds() {
    let question = "--seeds 10 --if 'crash worker1'";
    let gap = |options: &str| {
        let text = report(&format!("{question} {options}"));
        let (_, after) = text.split_once("after a gap of ").expect(&text);
        let longest = after.split_once(" to ").expect(after).1;
        longest.split_once('s').expect(after).0.to_owned()
    };

    assert!(!gap("-q").contains('.'), "{}", gap("-q"));
    assert!(gap("--all").contains('.'), "{}", gap("--all"));
    assert_eq!(gap("--format json"), gap("--all"));
}

#[test]
fn a_seed_alone_replays_the_only_variant() {
    let question = "--seeds 3 --if 'crash worker1'";
    assert!(report(question).contains("`--replay 1` has every event."));
    assert_eq!(
        report(&format!("{question} --replay 2")),
        report(&format!("{question} --replay 'with that#2'")).replace("'with that#2'", "2")
    );
}

#[test]
fn a_variant_with_the_name_of_a_seed_wins() {
    let scenario = "cluster: {managers: 1, workers: 1}
variants: [{name: '1', steps: [{at: 5s, crash: worker1}]}, {name: as it is}]";
    let (out, _) = outputs(&[("s.yaml", scenario)], "run s.yaml --seeds 2");
    assert!(out.contains("`--replay '1#1'`"), "{out}");
}

#[test]
fn a_measure_knows_the_names_of_the_stack_file() {
    ask(
        "shop.yml --if 'drain worker1' --measure tasks:web",
        &["✓ web ends with 3/3 replicas."],
        "",
    );

    let (out, error) = outputs(
        &[],
        "run --seeds 2 --if 'drain worker1' --measure tasks:wbe",
    );
    assert!(
        out.contains("! The runs have nothing on `tasks:wbe`"),
        "{out}"
    );
    assert!(
        error.contains("warning: `tasks:wbe` measures nothing"),
        "{error}"
    );
}

#[test]
fn a_path_of_the_host_is_assumed_to_be_local_until_it_is_stated() {
    let question = "run -q --seeds 3 wiki.yml --if 'crash node-of:db.1'";
    let (out, _) = outputs(&[("wiki.yml", WIKI)], question);
    assert!(out.contains("The data of db is left behind"), "{out}");
    assert!(
        out.contains("Assumed: the nodes do not share these paths of the host: /srv/wiki/db"),
        "{out}"
    );

    let commands = [
        question,
        "lint wiki.yml",
        "check --runs 60 wiki.yml",
        "plan wiki.yml",
        "maintain wiki.yml",
    ];
    for command in commands {
        let speaks_of_data = |facts: &str| {
            let (out, error) = outputs(&[("wiki.yml", WIKI), (".swarmlab.yaml", facts)], command);
            assert!(!out.is_empty(), "{command}: {error}");
            let words = ["/srv/wiki/db", "left behind", "without its data"];
            words
                .iter()
                .any(|it| out.contains(it) || error.contains(it))
        };
        assert!(!speaks_of_data("shared_paths: /srv"), "{command}");
    }
}

#[test]
fn two_databases_on_a_shared_path_write_to_the_same_files() {
    let files = [
        ("wiki.yml", WIKI),
        (".swarmlab.yaml", "shared_paths: [/srv/wiki]"),
    ];
    let (out, _) = outputs(&files, "run wiki.yml --set partition=node-of:db.1");
    assert!(out.contains("/srv/wiki/db"), "{out}");

    let question = "run -q wiki.yml --if 'partition node-of:db.1; tick 60s; heal'";
    let (out, _) = outputs(&files, question);
    assert!(out.contains("db has two containers for "), "{out}");
    assert!(out.contains(", which write to the same data."), "{out}");
}

#[test]
fn a_shared_path_is_absolute() {
    let (_, error) = outputs(
        &[
            ("wiki.yml", WIKI),
            (".swarmlab.yaml", "shared_paths: [srv]"),
        ],
        "lint wiki.yml",
    );
    assert!(error.contains("`srv` is no absolute path"), "{error}");
}

#[test]
fn a_kill_for_memory_assumes_no_swap() {
    ask(
        "--set images.nginx.memory=300MiB --if 'docker service update --limit-memory 256M web'",
        &["Assumed: the nodes have no swap"],
        "",
    );
}

#[test]
fn clients_are_assumed_to_follow_a_port_in_host_mode() {
    let create = "docker service create --name site -p mode=host,published=81,target=80 nginx";
    ask(
        &format!("--if '{create}; drain node-of:site.1'"),
        &["Assumed: clients find the nodes that still have the ports in host mode*site"],
        "",
    );
}

#[test]
fn the_generated_cluster_is_described_as_it_was_set() {
    let command = "run wiki.yml --seeds 1 --set managers=1 --set workers=4 --if 'crash worker1'";
    let (_, notes) = outputs(&[("wiki.yml", WIKI)], command);
    assert!(notes.contains("1 manager and 4 workers"), "{notes}");
}

#[test]
fn a_line_cannot_pull_what_the_shell_cannot() {
    let update = "--if 'docker service update -d --image nginx:nosuchtag web'";
    shows(update, &["No such image: nginx:nosuchtag"]);
    // Docker 29 gives the registry's reason, and the repository exists.
    shows(
        &format!("{update} --engine 29"),
        &["failed to resolve reference"],
    );
    // The user has described the image, so it exists.
    assert!(
        !report(&format!(
            "--seeds 2 {update} --set images.nginx:nosuchtag.start=2s"
        ))
        .contains("No such image")
    );
}

#[test]
fn an_image_of_a_stack_file_that_a_line_deploys_can_be_missing() {
    let files = [
        ("old.yml", "services: {web: {image: 'httpd:2.4'}}"),
        ("new.yml", "services: {web: {image: 'httpd:broken'}}"),
    ];
    let (out, error) = outputs(
        &files,
        "run --seeds 2 old.yml --set images.httpd:broken.missing=true --if 'docker stack deploy -c new.yml old'",
    );
    assert!(out.contains("No such image: httpd:broken"), "{out}{error}");
}

#[test]
fn a_limit_that_is_taken_back_was_not_tried() {
    ask(
        "--if 'docker service update --limit-memory 16m web; docker service update --limit-memory 0 web'",
        &["!*Cannot tell more, because web never reaches its limit"],
        "",
    );
}

#[test]
fn a_global_service_gives_up_no_task() {
    let stack = "services: {agent: {image: agent, deploy: {mode: global}}}";
    let (out, _) = outputs(
        &[("s.yml", stack)],
        "run --seeds 2 s.yml --if 'crash worker1'",
    );
    assert!(
        out.contains("is not replaced, since a global service"),
        "{out}"
    );
    assert!(!out.contains("given up"), "{out}");
}

#[test]
fn an_answer_says_why_the_tasks_of_a_failed_update_fail() {
    ask(
        "--set web.update-failure-action=rollback --if 'docker service update -d --image nginx:nosuchtag web'",
        &["The update of web is rolled back.*No such image"],
        "",
    );
}

#[test]
fn many_services_that_all_stay_up_are_counted() {
    let stack = "services: {a: &two {image: app, deploy: {replicas: 2}}, b: *two, c: *two, d: *two, e: *two}";
    let (out, _) = outputs(
        &[("s.yml", stack)],
        "run -q --seeds 2 s.yml --if 'kill a.1'",
    );
    assert!(out.contains("All 5 services stay up."), "{out}");
}

#[test]
fn a_task_that_starts_and_never_serves_says_why() {
    shows(
        "--if 'docker service create --name tls -p 443:443 nginx'",
        &["starts on worker1, but nothing listens on"],
    );
}
