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
        name: "lint: stacks of a folder",
        size: 15,
        command: "lint",
        write: routed_stacks,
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

/// `plan` and `lint` for the same stack of five services, three of which have a mistake with a fix.
pub(crate) const PLAN_AND_LINT: [WholeCommand; 2] =
    [of_five_services("plan"), of_five_services("lint")];

const fn of_five_services(command: &'static str) -> WholeCommand {
    WholeCommand {
        name: "plan and lint: five services",
        size: 5,
        command,
        write: five_services,
    }
}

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
    let (arguments, is_lint) = (
        std::env::args_os().skip(1),
        std::env::args().any(|it| it == "lint"),
    );
    // The inputs of `lint` have mistakes, so that it tests their fixes.
    assert_eq!(swarmlab::run(arguments), u8::from(is_lint));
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

/// Writes a Traefik, and stacks that each have a route through it and a volume that may be left behind.
fn routed_stacks(folder: &Path, count: usize) {
    const HEAD: &str = "networks: {edge: {external: true}}\nvolumes: {data: {}}\nservices:";
    std::fs::create_dir_all(folder).expect("a folder");
    let proxy = "  proxy: {image: 'traefik:v3.6', command: [--providers.swarm], ports: ['80:80'], networks: [edge], \
        volumes: ['/var/run/docker.sock:/var/run/docker.sock']}";
    write_lines(
        &folder.join("edge.yml"),
        HEAD,
        [proxy.to_owned()].into_iter(),
    );
    for number in 1..count {
        let labels = format!(
            "['traefik.http.routers.r{number}.rule=Host(`s{number}.example`)', traefik.http.services.r{number}.loadbalancer.server.port=80]"
        );
        let services = [
            format!(
                "  web: {{image: 'app{number}:1', networks: [edge, default], deploy: {{labels: {labels}}}}}"
            ),
            format!(
                "  worker: {{image: 'app{number}:1', environment: [KEY=value{number}x], deploy: {{replicas: 2}}}}"
            ),
            "  db: {image: 'redis:7', volumes: ['data:/data']}".to_owned(),
        ];
        write_lines(
            &folder.join(format!("s{number}.yml")),
            HEAD,
            services.into_iter(),
        );
    }
}

fn five_services(path: &Path, _: usize) {
    let services = [
        "  db: {image: 'postgres:17', environment: [POSTGRES_PASSWORD=k7Qw2zLp], volumes: ['db:/var/lib/postgresql/data']}",
        "  queue: {image: 'redis:7', volumes: ['queue:/data']}",
        "  proxy: {image: 'nginx:1.27', ports: [{target: 80, published: 80, mode: host}], \
         deploy: {mode: global, update_config: {order: start-first}}}",
        "  web: {image: 'web:1', ports: ['8080:80'], deploy: {replicas: 2}}",
        "  worker: {image: 'worker:1', deploy: {replicas: 2}}",
    ];
    write_lines(
        path,
        "volumes: {db: {}, queue: {}}\nservices:",
        services.into_iter().map(str::to_owned),
    );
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
