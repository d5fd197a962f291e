//! A page that an earlier release has passed still passes.

use swarmlab_core::internal::pages::MarkdownPage;

use crate::markdown::as_written::page;
use crate::markdown::pages::play;

const CREATE: &str = "docker service create -d --name web --replicas 3 nginx";

/// Checks that the program and the playground both play a page as `release` did, and that marks
/// can repeat that run.
#[track_caller]
fn assert_runs_as_in(release: &str, markdown: &str) {
    let (out, code) = play(markdown, &["--write-marked", "copy.md"]);
    assert_eq!(code, Some(0), "{out}");
    assert!(out.contains(&format!("as in swarmlab {release}")), "{out}");
    assert!(out.contains("gives the same transcript"), "{out}");

    let today = MarkdownPage::parse(markdown).expect("a page");
    let chosen = today.clone().for_reader(Some(markdown), &today.scenario);
    let note = chosen.fallback.expect("a note").to_string();
    assert_eq!(out.lines().next(), Some(note.as_str()));
}

#[test]
fn commands_follow_at_once_if_the_page_needs_that() {
    assert_runs_as_in(
        "0.4",
        &page(&[&format!("{CREATE}\ndocker service ls | grep 0/3")]),
    );
}

#[test]
fn a_stated_wait_is_left_out_if_the_page_needs_that() {
    let crash = page(&["crash swarm-worker1"]);
    let look = page(&["docker node ls | grep swarm-worker1 | grep Ready"]);
    assert_runs_as_in("0.4", &format!("{crash}\nWait a minute.\n\n{look}"));
}

#[test]
fn no_command_waits_for_its_printed_output_if_the_page_needs_that() {
    let list = "ID  NAME  MODE  REPLICAS  IMAGE\nq1w2e3r4t5y6  web  replicated  3/3  nginx:latest";
    let block = format!("$ {CREATE}\n$ docker service ls\n{list}\n$ docker service ls | grep 0/3");
    assert_runs_as_in("0.4", &page(&[&block]));
}

#[test]
fn a_page_gets_the_machines_that_it_has_passed_on() {
    let blocks = [
        "me@oak:~$ docker node ls | grep Reachable",
        "me@elm:~$ docker node ls",
        "me@oak:~$ docker node promote elm",
    ];
    assert_runs_as_in("0.4", &page(&blocks));
    assert_runs_as_in("0.3", &page(&["me@oak:~$ docker node ls | grep manager"]));
}

#[test]
fn a_stored_page_keeps_its_machines() {
    let markdown = page(&["me@oak:~$ docker node ls | grep manager"]);
    let stored = MarkdownPage::parse(&markdown).expect("a page");
    assert_eq!(stored.clone().for_reader(None, &stored.scenario), stored);
}

#[test]
fn a_page_keeps_todays_timing_if_it_passes_or_never_passes_or_is_exact() {
    for (mark, last, expected) in [
        ("", "docker service ls", 0),
        ("", "false", 1),
        (
            "<!-- swarmlab exact -->\n",
            "docker service ls | grep 0/3",
            1,
        ),
    ] {
        let block = page(&[&format!("{CREATE}\n{last}")]);
        let (out, code) = play(&format!("{mark}{block}"), &[]);
        assert_eq!(code, Some(expected), "{out}");
        assert!(
            out.contains("[2s]") && !out.contains("as in swarmlab"),
            "{out}"
        );
    }
}
