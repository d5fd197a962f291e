//! `undo` takes back exactly one command.

use super::{console, replayed};

/// Commands that each change something, in an order in which they can run.
const CHANGES: [&str; 22] = [
    "docker service create -d --name web --mode global nginx",
    "sleep 5",
    "docker pause $(docker ps -q)",
    "docker volume create data",
    "docker network create local",
    "docker pull redis",
    "docker tag redis mine",
    "docker run -d --name box -p 80:80 nginx",
    "docker run alpine false",
    "docker exec box touch /a",
    "docker cp box:/a b",
    "curl -so page localhost",
    "docker rename box other",
    "docker volume rm data nothing",
    "echo a > file",
    "export A=b",
    "for n in 1 2; do freeze worker$n; done",
    "tick 3s",
    "goto 1s",
    "@worker1 docker swarm leave",
    "seed 7",
    "docker run -it alpine sh",
];
/// Commands that only look, or that are refused.
const LOOKS: [&str; 8] = [
    "docker service ls",
    "docker ps -a | wc -l",
    "docker volume ls",
    "docker swarm join-token worker",
    "docker rm nothing",
    "ls",
    "status | head -1",
    "crash nobody",
];

#[test]
fn each_change_is_one_step_and_looking_is_none() {
    let mut console = console();
    let mut before = Vec::new();
    for line in CHANGES {
        for look in LOOKS {
            console.type_line(look);
        }
        before.push((line, (console.fingerprint(), console.prompt())));
        console.type_line(line);
        assert_eq!(console.undo_counts(), (before.len(), 0), "{line}");
    }
    let end = (console.fingerprint(), console.prompt());
    while let Some((line, expected)) = before.pop() {
        console.type_line("undo");
        assert_eq!(
            (console.fingerprint(), console.prompt()),
            expected,
            "{line}"
        );
        assert_eq!(replayed(&console), console.fingerprint(), "{line}");
    }
    console.type_line("while redo; do :; done");
    assert_eq!((console.fingerprint(), console.prompt()), end);
}
