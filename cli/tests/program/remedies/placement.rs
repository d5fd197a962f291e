//! Advice and notes on placement, as the commands print them.

use crate::stack_files::projects::Project;

fn spread_over(descriptor: &str, more_keys: &str) -> Project {
    let scenario = format!(
        "cluster:
  managers: [{{name: boss, availability: drain}}]
  workers: [{{name: east, labels: {{zone: a}}}}, {{name: west, labels: {{zone: b}}}}]
steps:
- run: docker service create -d --name web --replicas 4 --placement-pref spread={descriptor} nginx
{more_keys}"
    );
    Project::of(&[("s.yaml", &scenario)])
}

#[test]
fn check_mends_an_uneven_spread_with_a_label_on_the_manager() {
    const SETTING: &str = "--set node-label=boss:zone=a";
    let project = spread_over(
        "node.labels.zone",
        "expect: [{at: end, service: web, per: zone, max_skew: 1}]",
    );

    let report = project.words("check s.yaml --faults 0");
    assert!(
        report.contains("hands it on by outdated counts"),
        "{report}"
    );
    assert!(report.contains(SETTING), "{report}");

    let mended = project.words(&format!("explain s.yaml web {SETTING}"));
    assert!(
        mended.contains("2 tasks in zone=a, 2 in zone=b"),
        "{mended}"
    );
}

#[test]
fn a_spread_without_effect_gets_a_note() {
    for (descriptor, note) in [
        ("zone", "Swarm ignores the spread of web"),
        ("node.id", "Swarm ignores the spread of web"),
        ("node.labels.rack", "while no node has that label"),
    ] {
        let project = spread_over(descriptor, "");
        for command in ["run s.yaml", "explain s.yaml web", "explain s.yaml web.1"] {
            let report = project.words(command);
            assert!(report.contains(note), "{command}: {report}");
        }
    }
}

#[test]
fn explain_names_a_failed_step_and_a_dead_node() {
    let steps =
        "- {at: 10s, run: docker node update --availability drain eats}\n- {at: 20s, crash: west}";
    let answer = spread_over("node.labels.zone", steps).words("explain s.yaml web --at 22s");

    assert!(answer.contains("node eats not found"), "{answer}");
    assert!(answer.contains("No engine is running on west"), "{answer}");
}

#[test]
fn commands_take_the_name_of_an_example() {
    let project = Project::of(&[]);
    for (command, part) in [
        ("explain first-cluster web-alb", "it was created"),
        (
            "check first-cluster --faults 0 --runs 10 --no-remedies",
            "what breaks",
        ),
        ("sweep first-cluster --seeds 2", "web-alb"),
        ("compare first-cluster first-cluster", "Identical"),
    ] {
        let report = project.words(command);
        assert!(report.contains(part), "{command}: {report}");
    }
}

#[test]
fn a_new_database_may_lose_a_role_but_never_its_pin() {
    for (constraint, may_be_dropped) in [("node.role==worker", true), ("node.hostname==db1", false)]
    {
        let scenario = format!(
            "cluster: {{managers: 1}}
steps:
- run: docker service create -d --name db --constraint {constraint} --mount src=data,dst=/data redis"
        );
        let answer = Project::of(&[("s.yaml", &scenario)]).words("explain s.yaml db.1");

        assert!(answer.contains("cannot be placed"), "{answer}");
        assert_eq!(
            answer.contains("drop the constraint"),
            may_be_dropped,
            "{answer}"
        );
    }
}
