//! The lines of a user who watches the run on a timeline.

use super::console;
use crate::base::time::SimTime;
use crate::run::console::Console;

/// A console at 5s, with three services that are created later.
fn in_the_past() -> Console {
    let mut console = console();
    for (second, name) in [(10, "a"), (20, "b"), (30, "c")] {
        console.stand_at(SimTime::from_secs(second));
        console.type_watched(&format!("docker service create -d --name {name} nginx"));
    }
    console.stand_at(SimTime::from_secs(5));
    console
}

fn service_names(console: &Console) -> String {
    let mut copy = console.clone();
    copy.stand_at(SimTime::from_secs(60));
    copy.type_line("@manager1 docker service ls --format '{{.Name}}'")
        .text
}

#[test]
fn a_look_in_the_past_keeps_the_later_lines() {
    for line in [
        "docker node ls",
        "curl localhost:80",
        "dokcer ps",
        "docker events",
        "on worker1; docker ps",
    ] {
        let mut console = in_the_past();
        assert!(console.type_watched(line).is_from_copy, "{line}");
        assert_eq!(console.now(), SimTime::from_secs(5), "{line}");
        assert_eq!(service_names(&console), "a\nb\nc\n", "{line}");
        assert_eq!(console.undo_counts(), (3, 0), "{line}");
    }
}

#[test]
fn a_look_in_the_past_can_lead_to_another_machine() {
    let mut console = in_the_past();
    console.type_watched("ssh worker1");
    assert_eq!(console.prompt(), "[5s] worker1$ ");
}

#[test]
fn a_change_in_the_past_is_undone_whole() {
    let mut console = in_the_past();
    let revision = console.revision();

    let watched = console.type_watched("docker service create -d --name d nginx");
    assert!(!watched.is_from_copy);
    assert_eq!(service_names(&console), "d\n");

    console.type_watched("undo");
    assert_eq!(console.revision(), revision);
    assert_eq!(service_names(&console), "a\nb\nc\n");
}

#[test]
fn events_are_followed_in_a_quiet_swarm() {
    let mut console = console();
    let answer = console.type_watched("docker events").answer;
    assert!(answer.to >= SimTime::from_secs(10), "{answer:?}");
    assert!(!console.has_failed());
}
