//! The reference page of the shell's commands and programs.

use std::fmt::Write as _;

use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::shell::PROGRAMS;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

const INTRODUCTION: &str = "\
# Programs of the shell

<!-- Written by `cargo xtask generate`. -->

[The shell](shell.md#the-language) describes the language that joins them. The table has their common options. An option that is not
simulated is refused, unless it [has no effect](ignored.md).

## On machines and in containers

These work in the shell, in the steps of a scenario, and in the commands of containers.

| program | what it does |
|---|---|
";

const CONSOLE_INTRODUCTION: &str = "\
## In the shell and the playground

The shell and the playground have the [events](../guides/scenarios.md#events), the [commands of a machine](shell.md#the-machine),
[`docker compose`](shell.md#docker-compose), and the commands below.

The steps of a scenario can run only `docker`, `@NODE`, `drain`, `activate`, `ssh NODE COMMAND`, `systemctl`, `service`, and
`reboot`. With the name of a node, `reboot` has to be the whole line. In a step, a failure such as `crash` is [a key](scenario.md#step) and not a command.
";

/// The commands that the links of the introduction explain.
const EXPLAINED_ELSEWHERE: &str = "\
    activate bad-release block-data crash drain freeze heal kill kill-engine partition push \
    reboot recover start-registry stop-engine stop-registry thaw unhealthy update wipe \
    docker-compose docker-machine ip jq scp service ssh systemctl";

pub(super) fn text() -> String {
    let mut text = INTRODUCTION.to_owned();
    for program in PROGRAMS {
        let usage = format!("{} {}", program.name, program.usage).replace('|', "\\|");
        let _ = writeln!(text, "| `{}` | {} |", usage.trim_end(), program.about);
    }

    let commands = console_commands();
    let _ = writeln!(text, "\n{CONSOLE_INTRODUCTION}\n```text\n{commands}\n```");
    text
}

/// The first paragraph of the console's `help`, which lists its commands, without those that
/// another page explains.
fn console_commands() -> String {
    let (scenario, _) = ParsedScenario::parse("cluster: {managers: 1}").expect("a valid scenario");
    let mut console =
        Console::start(scenario, Budget::RUN).expect("a cluster that can be simulated");
    let help = console.type_line("help").text;
    let list = help.split("\n\n").next().unwrap_or_default();

    let is_explained = |line: &str| {
        let name = line.split_whitespace().next().unwrap_or_default();
        EXPLAINED_ELSEWHERE.split(' ').any(|it| it == name)
    };
    let lines: Vec<&str> = list.lines().filter(|line| !is_explained(line)).collect();
    lines.join("\n")
}
