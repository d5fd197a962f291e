//! An outage that is only long because of the race `network-join` passes a gate.

use crate::stack_files::projects::Project;

const SCENARIO: &str = "cluster:
  managers: [{name: boss, availability: drain}]
  workers: [{name: old}, {name: new, availability: drain, engine_version: 28.5.2}]
choices: [{choice: network-join, is: timed-out}]
steps:
- run: docker network create -d overlay one && docker network create -d overlay two
- run: docker service create -d --name a --network one nginx
- run: docker service create -d --name b --network two nginx
- {at: 100s, run: docker node update --availability active new}
operations: {only: [maintain old]}";

#[test]
fn the_wait_fails_no_gate_that_a_slow_start_fails() {
    let slow_start = format!("{SCENARIO}\nimages: {{nginx: {{start: 30s}}}}");
    let project = Project::of(&[("wait.yaml", SCENARIO), ("slow.yaml", &slow_start)]);

    for command in ["maintain --order old", "check --depth 1 --no-remedies"] {
        let (report, exit_code) = project.run(&format!("{command} wait.yaml --fail-on medium"));
        assert!(report.contains("a is down for 29.7s"), "{report}");
        assert!(report.contains("29.6.0"), "{report}");
        assert_eq!(exit_code, Some(0), "{report}");

        let (report, exit_code) = project.run(&format!("{command} slow.yaml --fail-on medium"));
        assert_eq!(exit_code, Some(1), "{report}");
    }
}
