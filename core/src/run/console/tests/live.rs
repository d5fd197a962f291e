//! A console at a terminal whose clock runs.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};

use super::{Budget, Console, Interrupter, LiveTerminal, ParsedScenario, console};
use crate::base::time::SECOND;

/// A terminal whose user presses Ctrl-C after watching for 30 seconds.
#[derive(Debug)]
struct ScriptedTerminal {
    interrupter: Interrupter,
    seconds: AtomicU64,
    screen: Mutex<String>,
    pace: Mutex<(bool, u64)>,
}

impl LiveTerminal for ScriptedTerminal {
    fn show(&self, text: &str, is_screen: bool) {
        let mut screen = self.screen.lock().unwrap();
        if is_screen && !text.is_empty() {
            screen.clear();
        }
        screen.push_str(text);
    }

    fn wait(&self) -> u64 {
        if self.seconds.fetch_add(1, Relaxed) == 30 {
            self.interrupter.press();
        }
        SECOND
    }

    fn pace(&self) -> (bool, u64) {
        *self.pace.lock().unwrap()
    }

    fn set_pace(&self, runs: bool, percent: u64) {
        *self.pace.lock().unwrap() = (runs, percent);
    }
}

/// What the terminal shows after a line that took two seconds to type.
fn shown(console: &mut Console, line: &str) -> String {
    let terminal = Arc::new(ScriptedTerminal {
        interrupter: console.interrupter(),
        seconds: AtomicU64::new(0),
        screen: Mutex::default(),
        pace: Mutex::new((true, 100)),
    });
    console.pass_time(2 * SECOND + 1234).unwrap();
    let rest = console.type_line_at(line, terminal.clone()).text;
    terminal.screen.lock().unwrap().clone() + &rest
}

#[test]
fn endless_commands_go_on_until_ctrl_c_and_are_replayed() {
    let mut console = console();
    shown(&mut console, "docker node promote worker1");
    assert!(shown(&mut console, "docker node demote worker1").contains("demoted"));
    assert_eq!(console.undo_counts(), (2, 0));
    shown(
        &mut console,
        "docker service create -d --name a alpine sh -c 'while true; do echo hi; sleep 10; done'",
    );
    for (line, word, count) in [
        ("docker service logs -f --tail 0 a", "| hi", 3),
        ("ssh manager1 docker service logs -f --tail 0 a", "| hi", 3),
        (
            "docker service logs -f --tail 0 a 2>&1 | grep hi | tr h H",
            "| Hi",
            3,
        ),
        (
            "while true; do echo round; sleep 7; done | cut -c 2-",
            "ound",
            5,
        ),
        ("while true; do echo round; sleep 7; done", "round", 5),
        ("watch date", "UTC", 1),
        ("watch 'date; status'", "UTC", 1),
    ] {
        let (before, text) = (console.now(), shown(&mut console, line));
        assert_eq!(text.matches(word).count(), count, "{line}: {text}");
        assert_eq!(console.now().since(before) / SECOND, 32, "{line}");
    }
    super::assert_replays(&console);
}

#[test]
fn the_clock_is_paused_and_changes_its_speed() {
    let mut console = console();
    for (line, text) in [
        ("pause; speed", "paused"),
        ("pause; watch date", "Ctrl-C after 10s"),
        (
            "speed 2.5; pause; resume",
            "starts it\nthe clock runs at 2.5s per second",
        ),
        ("speed 0", "not a speed"),
        ("speed 500m", "not a speed"),
        ("pause web", "docker pause"),
    ] {
        assert!(shown(&mut console, line).contains(text), "{line}");
    }
    assert!(
        console
            .type_line("resume")
            .text
            .contains("only on a terminal")
    );
}

#[test]
fn before_a_deadline_only_the_work_of_the_swarm_takes_time() {
    let text = "cluster: {managers: 1, workers: 2}\nsteps: [{at: 1m, crash: worker2}]";
    let mut console = Console::start(ParsedScenario::parse(text).unwrap().0, Budget::RUN).unwrap();
    assert_eq!(console.harmless_wait_ns(), 0);
    console.type_line("docker node promote worker1");
    console.pass_time(console.harmless_wait_ns()).unwrap();
    assert_eq!(console.harmless_wait_ns(), 0);
    assert_eq!(console.type_line("docker node demote worker1").exit_code, 0);
    console.type_line("run until 58s; docker service create -d nginx");
    assert_eq!(console.harmless_wait_ns(), 0);
}

#[test]
fn an_endless_loop_with_a_program_of_the_console_sleeps_in_real_time() {
    let line = "while true; do status; echo again; sleep 2; done";
    let count = shown(&mut console(), line).matches("again").count();
    assert_eq!(count, 1 + 30 / 2);
}
