//! The reboots of `check`, which only warn unless `--kind` names them.

use serde_json::Value;

use super::overview::{harms, stack};
use crate::stack_files::projects::Project;

/// A service that keeps serving under every failure, but loses a task for good in a reboot.
const ON_FAILURE: &str =
    "web: {image: a, deploy: {mode: global, restart_policy: {condition: on-failure}}}";
const SINGLE: &str = "web: {image: a, build: ., deploy: {restart_policy: {condition: on-failure}}}";

fn findings(project: &Project, options: &str) -> Vec<Value> {
    let report = project.json(&format!("check s.yml --runs 60 --no-remedies{options}"));
    let findings = report["verdict"]["findings"].as_array();
    findings.cloned().unwrap_or_default()
}

#[test]
fn a_reboot_ends_a_server_that_restarts_only_on_failure() {
    let line = "check s.yml --kind reboot --runs 10";
    assert_eq!(harms(&stack(SINGLE), line, "s_web"), ["stays-down"]);
    assert_eq!(harms(&stack("web: {image: a}"), line, "s_web"), ["down"]);

    let report = stack(SINGLE).words("check s.yml --runs 60");
    assert!(
        report.contains("! web can stay down for good after a reboot."),
        "{report}"
    );
    assert!(report.contains("condition: \"any\""), "{report}");
    assert!(!report.contains("--write-accepted"), "{report}");
}

#[test]
fn a_reboot_fails_no_gate_unless_it_is_named() {
    let project = stack(SINGLE);
    let fails = |options: &str| {
        let findings = findings(&project, options);
        let finding = findings
            .iter()
            .find(|it| it["id"] == "check/recovers/s_web");
        finding.expect("a finding")["fails"] == true
    };
    assert!(!fails("") && !fails(" --fail-on low"));
    assert!(fails(" --kind reboot") && fails(" --kind crash,reboot --fail-on critical"));
}

#[test]
fn the_reboots_leave_the_other_findings_and_the_records_as_they_are() {
    const FAULTS: &str = " --kind crash,partition,kill-engine,freeze,kill";

    for services in [SINGLE, ON_FAILURE] {
        let project = stack(services);
        let rating =
            |it: &Value| [&it["id"], &it["severity"], &it["fails"], &it["text"]].map(Value::clone);
        let without = findings(&project, FAULTS);
        let mut with = findings(&project, "");
        with.retain(|it| it["needs_reboot"].is_null());
        assert!(
            with.iter().map(rating).eq(without.iter().map(rating)),
            "{with:?}"
        );

        let records =
            |options: &str| project.run(&format!("check s.yml --runs 20 --format jsonl{options}"));
        assert_eq!(records(""), records(FAULTS));
    }
}

#[test]
fn the_kept_file_of_a_reboot_fails_under_run() {
    let project = stack(SINGLE);
    project.run("check s.yml --kind reboot --runs 10 --no-remedies --keep kept");
    let (report, code) = project.run("run -q kept/s-web-runs-again-in-the-end.yaml");
    assert_eq!(code, Some(1), "{report}");
    assert!(report.contains("on-failure"), "{report}");
}

#[test]
fn a_search_for_sequences_refuses_reboots() {
    let (error, code) = stack(SINGLE).run("check s.yml --depth 1 --faults 1 --kind reboot");
    assert_eq!(code, Some(2));
    assert!(error.contains("--kind stop-engine"), "{error}");
}
