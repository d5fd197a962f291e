//! Laws of the report of `check`: its table is true of plain runs, it loses no finding, and its
//! fixes leave what it says.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::Value;
use swarmlab_core::internal::check::{Check, CheckPlayer, Findings, ServiceCell, ServiceHarm};
use swarmlab_core::internal::project::CheckedInput;
use swarmlab_core::simulation::RunOptions;

use crate::remedies::advice::{Owner, one_line, service, without_figures};
use crate::stack_files::projects::Project;

/// Checks a stack as the playground does, whose findings have a scenario for each cell.
fn check(stack: &str) -> Findings {
    let files = [("s.yml".to_owned(), stack.to_owned())];
    let input = CheckedInput::of_stack("s", &files).expect("docker takes the stack");
    let search = input.default_search().with_runs(60);
    let check = Check::prepare(input.scenario(), &RunOptions::default(), &search).expect("a check");

    let mut player = CheckPlayer::default();
    let cases = check.cases().iter();
    let results: Vec<_> = cases.map(|it| Some(player.observe(&check, it))).collect();
    input.report(&check, &results, false).0
}

/// Whether the result of `swarmlab run` shows the harm in a cell of a service.
fn shows(run: &Value, service: &str, cell: &ServiceCell) -> bool {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let uptime = list(&run["verdict"]["uptime"]);
    let uptime = uptime
        .iter()
        .find(|it| it["service"] == service)
        .expect("its uptime");
    // A service that the failure keeps from ever starting has no outage, but is down all the same.
    let is_still_down = uptime["startup_ns"].is_null()
        || list(&uptime["outages"])
            .iter()
            .any(|it| it["until_ns"].is_null());
    let has_finding = |kinds: &[&str]| {
        let findings = list(&run["verdict"]["findings"]);
        findings.iter().any(|finding| {
            let subject = finding["subject"]["name"].as_str().expect("a name");
            subject.starts_with(service) && kinds.iter().any(|kind| finding["kind"] == *kind)
        })
    };

    match cell.harm {
        ServiceHarm::Down | ServiceHarm::RarelyDown => {
            uptime["down_ns"].as_u64() >= Some(cell.down_ns) && !is_still_down
        }
        ServiceHarm::DownUntilRepair | ServiceHarm::StaysDown => is_still_down,
        ServiceHarm::LosesTasks => has_finding(&["short", "restarts-used-up", "loop"]),
        ServiceHarm::LosesRequests => has_finding(&["requests"]),
        ServiceHarm::UpdateStops => has_finding(&["update-stuck", "update-paused", "rolled-back"]),
        harm => panic!("{harm:?} needs no run"),
    }
}

fn assert_table_is_true(stack: &str) {
    let findings = check(stack);
    let table = findings.table.as_ref().expect("a table");
    for row in &table.rows {
        for (cell, column) in row.cells.iter().zip(&table.columns) {
            // Without a failure, the harm is that of the scenario itself.
            let is_harm = cell.harm > ServiceHarm::Up && cell.harm != ServiceHarm::NeverStarts;
            if !is_harm || column.kinds.is_empty() {
                continue;
            }

            let kept = findings.kept_for(cell).expect("a scenario").to_yaml();
            let run = Project::of(&[("kept.yaml", &kept)]).json("run kept.yaml");
            let said = format!("{}, if {}: {}", row.service, column.title, cell.message);
            assert!(
                shows(&run, &row.service, cell),
                "{said}\n{kept}\n{}",
                run["verdict"]
            );
        }
    }
}

/// Returns the paragraph of a report that begins with `start`, or else an empty text.
fn paragraph<'r>(report: &'r str, start: &str) -> &'r str {
    let mut paragraphs = report.split("\n\n");
    paragraphs
        .find(|it| it.starts_with(start))
        .unwrap_or_default()
}

fn has_word(text: &str, word: &str) -> bool {
    text.split([' ', ',', '.', ':', '\n']).any(|it| it == word)
}

/// Asserts that the list of what to do names the service of each serious finding.
fn assert_no_finding_is_lost(report: &str, verdict: &Value) {
    let list = paragraph(report, "What to do")
        .split(" were tested ")
        .next();
    let lists = [list.unwrap_or_default(), paragraph(report, "Smaller risks")].concat();

    for finding in verdict["findings"].as_array().into_iter().flatten() {
        let review = &finding["review"];
        let is_serious = finding["fails"] == true || finding["severity"] != "low";
        if let Some(service) = review["service"]
            .as_str()
            .and_then(|it| it.strip_prefix("s_"))
            && is_serious
            && review["is_intended"] == false
        {
            assert!(has_word(&lists, service), "{}:\n{report}", finding["id"]);
        }
    }
}

/// Types all edits of a report into the file, and compares the next answer with what was promised.
fn assert_fixes_leave_what_is_said(owner: &Owner, command: &str) {
    let (report, verdict) = owner.ask_for_verdict(command);
    assert_no_finding_is_lost(&report, &verdict);
    let Some(left) = verdict["fixes"]["together"]["left"].as_array() else {
        return;
    };

    // What is left is said for all fixes, and one with a condition has no edits.
    let mut fixes = verdict["fixes"]["fixes"].as_array().into_iter().flatten();
    if fixes.any(|fix| fix["change"]["may_lose_data"] == true) {
        return;
    }

    let list = paragraph(&report, "What to do");
    let fixed = owner.follow(list).without_password();
    let (next_report, next_verdict) = fixed.ask_for_verdict(&format!("{command} --no-remedies"));
    assert_eq!(
        next_verdict["passes"], verdict["fixes"]["together"]["passes"],
        "{report}\n{next_report}"
    );

    // Another sample may not reach the same times.
    let said: Vec<String> = left
        .iter()
        .map(|it| without_figures(&it.as_str().expect("a sentence").replace("s_", "")))
        .collect();
    let answer = next_report.split("\n\n").nth(1).expect("an answer");
    for line in one_line(answer).split(['✗', '!', '✓']).skip(1) {
        let sentence = without_figures(line.trim());
        // The answer also says what holds, which is no harm that could be left.
        let is_harm = !sentence.starts_with("The managers keep")
            && !sentence.starts_with("Every")
            && !sentence.starts_with("No service went down")
            && !sentence.contains(" kept serving");
        assert!(
            !is_harm || said.iter().any(|it| sentence.starts_with(it)),
            "`{sentence}` was not said:\n{report}\n{next_report}"
        );
    }
    for sentence in said.iter().take(5) {
        let next = without_figures(&one_line(answer));
        assert!(
            next.contains(sentence),
            "`{sentence}` is not left:\n{report}\n{next_report}"
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(crate::law_case_count(4))
    })]

    #[test]
    fn each_harm_in_the_table_happens_in_a_plain_run(a in service(81), b in service(82)) {
        assert_table_is_true(&Owner::of(&format!("one: {a}, two: {b}")).stack_file());
    }

    #[test]
    fn the_printed_edits_leave_what_the_report_says(
        a in service(81),
        b in service(82),
        command in select(&["check --runs 40", "check --runs 40 --nodes 1+2", "check --depth 1 --runs 30"][..]),
    ) {
        assert_fixes_leave_what_is_said(&Owner::of(&format!("one: {a}, two: {b}")), command);
    }
}

#[test]
fn the_edits_of_two_fixes_of_a_service_do_not_replace_each_other() {
    // Both fixes add `deploy`, and each of the services needs a newer `version`.
    let database = |name: &str| {
        format!(
            "{name}: {{image: redis, volumes: ['/srv/{name}:/data'], \
             healthcheck: {{test: 'true', interval: 2m}}}}"
        )
    };
    let services = format!("{}, {}", database("one"), database("two"));
    assert_fixes_leave_what_is_said(&Owner::of(&services), "check --runs 40");
}

#[test]
fn a_fix_with_several_edits_raises_the_version_for_all_of_them() {
    // The fix sets `replicas` and `rollback_config`, and only the latter needs a newer `version`.
    let services = "one: {image: nginx, ports: ['81:80'], deploy: {replicas: 1, \
                    restart_policy: {condition: none}, update_config: {parallelism: 0}}}";
    let owner = Owner::of(services);

    let (report, _) = owner.ask("check --runs 40");

    assert!(report.contains("rollback_config:"), "{report}");
    assert_fixes_leave_what_is_said(&owner, "check --runs 40");
}

#[test]
fn a_mistake_that_a_fix_uncovers_is_named_as_the_next_check_names_it() {
    let services = "one: {image: nginx}, two: {image: redis, volumes: ['data:/data'], \
        deploy: {replicas: 2, placement: {constraints: [node.platform.arch == amd64]}}}";
    assert_fixes_leave_what_is_said(&Owner::of(services), "check --depth 1 --runs 30");
}
