//! The console decides on words, however they were written and wherever the call stands.

use proptest::prelude::*;

use super::{console, replayed};
use crate::run::console::{CallerRequest, Console, machines_beginning};
use crate::run::scenario::{Action, ParsedScenario};
use crate::run::simulation::Budget;
use crate::shell::quoted;

/// A call of each way through the console, as its words.
const CALLS: [&str; 24] = [
    "docker node ls -q",
    "docker compose up -d",
    "docker compose -f compose.yml ps",
    "docker -H worker1 compose ps",
    "docker-compose down",
    "docker login",
    "docker login -u me registry.example",
    "docker swarm unlock",
    "SWMKEY-1-wrong",
    "ssh -p 22 worker1 hostname",
    "ssh worker1 systemctl restart docker",
    "@worker1 ip addr",
    "@worker1 docker compose ps",
    "@worker1 tick",
    "docker-machine ip worker2",
    "service docker status",
    "reboot",
    "crash worker2",
    "run until 5s",
    "status",
    "save --force a.yaml",
    "exit",
    "xyzzy a",
    "apt-get update",
];
const FILE: &str = "echo 'services: {web: {image: nginx}}' > compose.yml";

/// A console with a file for Compose, and the words of a call in `$W0`, `$W1` and so on.
fn prepared(call: &str) -> Console {
    let mut console = console();
    let words = call.split(' ').enumerate();
    let variables: Vec<String> = words.map(|(at, word)| format!("W{at}={word}")).collect();
    for node in ["worker1", "manager1"] {
        console.type_line(&format!("on {node}"));
        console.type_line(&format!("{FILE}; {}", variables.join(" ")));
    }
    console
}

/// What a line does: its output, its exit code, what it asks of the caller, and the state after it.
fn effects(call: &str, line: &str) -> (String, u8, Option<CallerRequest>, String) {
    let mut console = prepared(call);
    let answer = console.type_line(line);
    assert_eq!(replayed(&console), console.fingerprint(), "{line}");
    let state = console
        .type_line("status; docker ps --format '{{.Names}}'")
        .text;
    (answer.text, answer.exit_code, answer.request, state)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn blanks_quotes_and_variables_change_nothing(
        call in prop::sample::select(&CALLS[..]),
        start in prop::sample::select(&["", " ", "sudo ", "sudo  -E "][..]),
        spellings in prop::collection::vec((0..7, "[ \t]{1,2}"), 6),
    ) {
        let mut line = start.to_owned();
        for (at, (word, (spelling, blanks))) in call.split(' ').zip(spellings).enumerate() {
            let spelled = match spelling {
                0 => format!("'{word}'"),
                1 => format!("\"{word}\""),
                2 => format!("\\{word}"),
                3 => format!("$W{at}"),
                4 => format!("\"${{W{at}}}\""),
                _ => word.to_owned(),
            };
            line.extend([spelled, blanks]);
        }
        prop_assert_eq!(effects(call, &line), effects(call, call), "{}", line);
    }
}

#[test]
fn a_call_does_the_same_wherever_it_stands() {
    let is_command = |call: &&&str| {
        !["save", "exit", "xyzzy", "apt"]
            .iter()
            .any(|it| call.starts_with(it))
    };
    for call in CALLS.iter().filter(is_command) {
        let (text, exit_code, ..) = effects(call, call);
        let (name, rest) = call.split_once(' ').unwrap_or((call, ""));
        for line in [
            format!("A=b {call}"),
            format!("for word in {name}; do $word {rest}; done"),
            format!("$(echo {call})"),
            format!("if true; then eval {call}; fi"),
            format!("sh -c {}", quoted(call)),
            format!("set -o pipefail; {call} 2>&1 | cat"),
            format!("echo {call} > script && sh script"),
        ] {
            let found = effects(call, &line);
            // Events name their moment, which an earlier command of the line moves.
            let timeless = |text: &str| text.replace(|it: char| it.is_ascii_digit(), "");
            assert_eq!(
                (timeless(&found.0), found.1),
                (timeless(&text), exit_code),
                "{line}"
            );
        }
    }
}

#[test]
fn a_line_without_programs_of_the_console_is_saved_as_it_was_typed() {
    let mut console = console();
    let lines = [
        "D=docker; echo 'for n in 1 2; do docker volume create v$n; done' > make",
        "sudo  $D volume ls -q | xargs -r $D volume rm",
        "chmod +x make && ./make",
        "for n in 1 2; do $D -H worker$n ps; done",
        "echo secret | docker login -u me --password-stdin",
    ];
    for line in lines {
        assert_eq!(console.type_line(line).exit_code, 0, "{line}");
    }
    let steps = console.saved().steps.clone().into_iter();
    let saved = steps.filter_map(|step| match step.action {
        Action::Run { line, .. } => Some(line),
        _ => None,
    });
    assert_eq!(saved.collect::<Vec<_>>(), lines);
}

#[test]
fn words_count_in_a_container_and_over_ssh() {
    let mut console = console();
    for (line, expected) in [
        (
            "echo '{\"a\": 1}' | ssh worker1 -o BatchMode=yes jq .a",
            "1\n",
        ),
        ("echo a | ssh -n worker1 cat", ""),
        ("echo hostname | ssh worker1", "worker1\n"),
        ("ssh worker1 'echo /etc/hostn*'", "/etc/hostname\n"),
        (
            "ssh -o Hostname=worker2 worker1",
            "ssh: -o Hostname is not simulated\n",
        ),
        (
            "docker pull -q alpine > /dev/null; $(echo docker) run -it --hostname box alpine",
            "",
        ),
        ("touch /srv/a; S=seed", ""),
        ("echo /srv/*", "/srv/a\n"),
        ("$S; 'hostname'", "1\nbox\n"),
        ("\"exit\"", ""),
        ("hostname; docker ps -q", "manager1\n"),
        (
            "$(echo save) a; echo b",
            "`$(echo save) a` has to stand at the end of a line\n",
        ),
    ] {
        let answer = console.type_line(line);
        assert_eq!((&*answer.text, answer.request), (expected, None), "{line}");
    }
    assert_eq!(replayed(&console), console.fingerprint());
}

#[test]
fn a_restart_outside_of_a_swarm_does_what_it_does_inside() {
    let states = |first: &str, restart: &str| {
        let (scenario, _) = ParsedScenario::parse(&machines_beginning(1)).expect("a scenario");
        let mut console = Console::start(scenario, Budget::RUN).expect("a console");
        for line in [
            first,
            "for it in no always unless-stopped on-failure; do \
             docker run -d --name $it --restart $it alpine sleep 1d; \
             docker run -d --name was-$it --restart $it nginx; docker stop was-$it; done",
            "docker run -d --rm --name gone nginx",
            restart,
            "tick 30s",
        ] {
            assert_eq!(console.type_line(line).exit_code, 0, "{line}");
        }
        let states = console.type_line("docker ps -a --format '{{.Names}} {{.State}}'");
        assert_eq!(replayed(&console), console.fingerprint());
        states.text
    };
    let inside = states("docker swarm init", "systemctl restart docker");
    assert!(
        inside.contains("was-always running\n") && inside.contains("\nno exited\n"),
        "{inside}"
    );
    assert_eq!(states("true", "systemctl restart docker"), inside);
    assert_eq!(states("true", "reboot"), inside);
}
