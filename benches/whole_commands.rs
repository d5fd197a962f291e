//! The rows of `growth_factors` that time a whole command with default options, from reading files to printing.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use cpu_time::ProcessTime;

/// With this as its first argument, the bench stands in for the program. Each command so gets a process of its own.
pub(crate) const AS_PROGRAM: &str = "--as-program";

/// A command, and how to write its input at any size.
pub(crate) struct WholeCommand {
    pub(crate) name: &'static str,
    pub(crate) size: usize,
    command: &'static str,
    write: fn(&Path, usize),
}

pub(crate) const ALL: &[WholeCommand] = &[
    WholeCommand {
        name: "plan: stacks of a folder",
        size: 10,
        command: "plan",
        write: stacks,
    },
    WholeCommand {
        name: "run: exported variables",
        size: 200,
        command: "run",
        write: exports,
    },
    WholeCommand {
        name: "run: the loss of half of the nodes",
        size: 1_000,
        command: "run",
        write: lost_zone,
    },
];

impl WholeCommand {
    /// Returns the CPU time of the command on an input of this size.
    pub(crate) fn time(&self, size: usize) -> Duration {
        let folder = tempfile::tempdir().expect("a folder");
        (self.write)(&folder.path().join("input"), size);
        let mut command = Command::new(std::env::current_exe().expect("the bench"));
        command
            .args([AS_PROGRAM, self.command, "input"])
            .current_dir(&folder)
            .stdout(Stdio::null());
        let printed = command.output().expect("it starts").stderr;
        let printed = String::from_utf8_lossy(&printed);
        Duration::from_nanos(printed.parse().expect(&printed))
    }
}

/// Runs the program, and prints its CPU time in nanoseconds.
#[expect(clippy::print_stderr, reason = "the report is on standard output")]
pub(crate) fn run_as_program() {
    let start = ProcessTime::now();
    assert_eq!(swarmlab::run(std::env::args_os().skip(1)), 0);
    eprint!("{}", start.elapsed().as_nanos());
}

fn write_lines(path: &Path, head: &str, lines: impl Iterator<Item = String>) {
    let text = lines.fold(head.to_owned(), |text, line| text + "\n" + &line);
    std::fs::write(path, text).expect("a file");
}

fn stacks(folder: &Path, count: usize) {
    for number in 0..count {
        let own = folder.join(format!("s{number}"));
        std::fs::create_dir_all(&own).expect("a folder");
        let services = ["a", "b", "c"].into_iter().map(|name| {
            let variables = format!("[A=first{name}{number}, B=second{name}{number}]");
            let keys = format!("image: 'app{number}:1', deploy: {{replicas: 2}}");
            format!("  {name}: {{{keys}, environment: {variables}}}")
        });
        write_lines(&own.join("compose.yml"), "services:", services);
    }
}

fn exports(path: &Path, count: usize) {
    let steps = (0..count).map(|it| format!("- run: export VAR{it}=value{it}x; docker node ls -q"));
    write_lines(path, "cluster: {managers: 1}\nsteps:", steps);
}

fn lost_zone(path: &Path, nodes: usize) {
    let (lost, others) = (nodes / 2, nodes / 2 - 3);
    let workers = format!("[{{count: {lost}, labels: {{zone: a}}}}, {{count: {others}}}]");
    let steps = [
        format!("- run: docker service create -d --replicas {nodes} app"),
        "- {at: 30s, crash: zone=a}".to_owned(),
    ];
    write_lines(
        path,
        &format!("cluster: {{managers: 3, workers: {workers}}}\nsteps:"),
        steps.into_iter(),
    );
}
