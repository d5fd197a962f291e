//! The swarm accepts each docker command that advice names, and a plan fails where `docker stack deploy` does.
//!
//! The oracle is a plain run that has the command as a step.

use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::json;

use crate::remedies::advice::one_line;
use crate::stack_files::projects::Project;

const IMAGES: &str = "images: {bad: {exits: {code: 1, after: 1s}}, once: {exits: {after: 2s}}, \
    again: {exits: {after: 2s}}, slow: {warm_up: 20s}}";
/// When the scenarios end, and the advice is typed.
const END_S: u32 = 150;

/// Returns the docker commands in a piece of advice.
fn commands_in(advice: &str) -> impl Iterator<Item = &str> {
    let quoted = advice.split('`').skip(1).step_by(2);
    quoted.filter(|it| it.starts_with("docker "))
}

/// Returns the error of the last step of a scenario, if that fails.
fn error_of_last_step(files: &[(&str, &str)], scenario: &str) -> Option<String> {
    let text = format!("until: {}s\n{scenario}", END_S + 90);
    let project = Project::of(&[files, &[("c.yaml", text.as_str())]].concat());
    let result = project.json("run c.yaml");
    let mut problems = result["problems"].as_array().into_iter().flatten();
    let own = problems.find(|it| it["kind"] == "line" && it["line"] == text.lines().count())?;
    Some(own["error"].to_string())
}

/// Asserts that some manager accepts a command at the end of a scenario.
fn assert_accepted(files: &[(&str, &str)], scenario: &str, managers: u32, command: &str) {
    let resumes = command.starts_with("docker service update") && !command.contains(" --");
    let mut errors = Vec::new();
    for manager in 1..=managers {
        let step = format!(
            "- {{at: {END_S}s, on: manager{manager}, run: {}}}\n",
            json!(command)
        );
        match error_of_last_step(files, &format!("{scenario}{step}")) {
            // The swarm has accepted a change that later pauses. Only the advice to resume promises that it does not.
            Some(error) if !resumes && error.starts_with("\"service ") => return,
            Some(error) => errors.push(error),
            None => return,
        }
    }
    panic!("`{command}` fails with {errors:#?} after\n{scenario}");
}

/// Runs steps that follow the creation of `web`, and types each advised command. Returns the report.
fn follow_run(managers: u32, flags: &str, steps: &[&str]) -> String {
    let mut scenario = format!(
        "cluster: {{managers: {managers}, workers: 1}}\n{IMAGES}\nsteps:\n\
         - {{at: 1s, run: docker service create -d --name web {flags} nginx}}\n"
    );
    for (at_s, step) in (20..).step_by(30).zip(steps) {
        for (delay_s, part) in (0..).step_by(3).zip(step.split(" then ")) {
            let _ = writeln!(scenario, "- {{at: {}s, {part}}}", at_s + delay_s);
        }
    }
    let project = Project::of(&[("c.yaml", &format!("until: {END_S}s\n{scenario}"))]);
    let (report, _) = project.run("run -q c.yaml");
    assert!(report.contains("fingerprint"), "{report}");
    let advice = report.lines().filter(|it| it.trim_start().starts_with('→'));
    for command in advice.flat_map(commands_in) {
        assert_accepted(&[], &scenario, managers, command);
    }
    report
}

/// Plans the change from one service to another, and types the deployment and then each advised command. Returns the
/// report.
fn follow_plan(old: &str, new: &str) -> String {
    let [old, new] = [old, new].map(|it| format!("services: {{{it}}}"));
    let files = [("old.yml", old.as_str()), ("new.yml", new.as_str())];
    let cluster = format!(
        "cluster: {{managers: 1, workers: 1}}\n{IMAGES}\nsteps:\n- {{at: 1s, run: docker stack deploy -d -c old.yml s}}\n"
    );
    let project = Project::of(&[&files[..], &[("c.yaml", cluster.as_str())]].concat());
    let (report, code) = project.run("plan new.yml --name s --against c.yaml --no-remedies --all");
    let deploy =
        |flag| format!("{cluster}- {{at: 60s, run: docker stack deploy {flag} -c new.yml s}}\n");
    if let Some(error) = error_of_last_step(&files, &deploy("--detach=false")) {
        assert_eq!(
            code,
            Some(1),
            "docker fails with {error} for {old} and {new}:\n{report}"
        );
    }
    let report = one_line(&report);
    let own = report.split("Assumed:").next().unwrap_or_default();
    let advice = own
        .split("Not tested:")
        .skip(1)
        .chain(own.split("hint:").skip(1));
    let mut commands: Vec<&str> = advice.flat_map(commands_in).collect();
    commands.sort_unstable();
    commands.dedup();
    for command in commands {
        assert_accepted(&files, &deploy("-d"), 1, command);
    }
    report
}

fn stack_service() -> impl Strategy<Value = String> {
    let image = select(&["nginx", "bad", "once", "again"][..]);
    let deploy = select(
        &[
            "replicas: 2",
            "restart_policy: {condition: none}",
            "restart_policy: {condition: on-failure}",
            "restart_policy: {delay: 5m}",
            "restart_policy: {condition: none}, update_config: {failure_action: rollback}",
            "update_config: {failure_action: rollback}",
            "mode: global, placement: {constraints: [node.platform.arch == amd64]}",
        ][..],
    );
    (image, deploy)
        .prop_map(|(image, deploy)| format!("a: {{image: {image}, deploy: {{{deploy}}}}}"))
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(crate::law_case_count(24))
    })]

    #[test]
    fn the_swarm_accepts_each_command_that_a_run_advises(
        managers in select(&[1, 3, 3][..]),
        flags in select(&[
            "--replicas 4",
            "--replicas 4 --restart-condition none",
            "--replicas 2 --restart-max-attempts 2 --restart-window 3s",
            "--replicas 4 --update-failure-action rollback",
            "--replicas 4 --update-order start-first",
            "--stop-grace-period 2m",
            "--mode global",
            "--mode replicated-job --replicas 4 --restart-condition none",
        ][..]),
        steps in vec(select(&[
            "crash: worker1",
            "crash: manager1",
            "crash: manager1 then recover: manager1",
            "partition: manager1",
            "wipe: worker1 then join: worker1",
            "kill: web.1",
            "run: docker node update --availability pause worker1",
            "run: docker service update -d --image bad web",
            "run: docker service update -d --image once web",
            "run: docker service update -d --image slow web then kill: web.1",
            "run: docker service update -d --update-parallelism 0 --force web then kill: web.1",
            "run: docker service update -d web",
        ][..]), 1..=3),
    ) {
        follow_run(managers, flags, &steps);
    }

    #[test]
    fn a_plan_fails_where_docker_does_and_its_commands_are_accepted(old in stack_service(), new in stack_service()) {
        follow_plan(&old, &new);
    }
}

#[test]
fn a_lost_manager_is_demoted_before_it_is_removed() {
    let report = follow_run(3, "--replicas 4", &["crash: manager3"]);
    let advice = "`docker node demote manager3 && docker node rm --force manager3`";
    assert!(report.contains(advice), "{report}");
}

#[test]
fn a_node_that_shares_its_name_is_named_by_its_id() {
    let report = follow_run(1, "--replicas 4", &["wipe: worker1 then join: worker1"]);
    assert!(report.contains("`docker node rm --force "), "{report}");
}

#[test]
fn no_command_is_advised_without_a_quorum() {
    let steps = ["crash: worker1", "crash: manager2 then crash: manager3"];
    let report = follow_run(
        3,
        "--replicas 4 --constraint node.hostname==worker1",
        &steps,
    );
    assert!(report.contains("bring back a majority"), "{report}");
    assert!(
        report.contains("3 managers survive the loss of only 1"),
        "{report}"
    );
}

#[test]
fn an_update_is_not_resumed_while_its_version_fails() {
    for image in ["bad", "once"] {
        let update = format!("run: docker service update -d --image {image} web");
        let report = follow_run(1, "--replicas 4", &[&update]);
        assert!(report.contains("`docker service rollback web`"), "{report}");
        assert!(!report.contains("resumes it"), "{report}");
    }
}

#[test]
fn a_plan_fails_for_the_paused_update_of_a_task_that_runs_once() {
    let service =
        |image| format!("a: {{image: {image}, deploy: {{restart_policy: {{condition: none}}}}}}");
    let report = follow_plan(&service("once"), &service("again"));
    for said in [
        "its update is paused",
        "even with exit code 0",
        "✗ a is not updated",
    ] {
        assert!(report.contains(said), "{report}");
    }
}

#[test]
fn a_refusal_names_the_way_out() {
    let port = |name| format!("{name}: {{image: nginx, ports: ['80:80']}}");
    for (new, said) in [
        (
            port("b"),
            "s_a is no longer in the stack files, and keeps its port: `--prune`",
        ),
        (
            format!("{}, {}", port("a"), port("b")),
            "first remove this one from s_a",
        ),
        (
            "a: {image: nginx, deploy: {mode: global}}".to_owned(),
            "`docker service rm s_a`",
        ),
    ] {
        let report = follow_plan(&port("a"), &new);
        assert!(report.contains(said), "{report}");
    }
}
