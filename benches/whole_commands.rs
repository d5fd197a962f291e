//! The rows of `growth_factors` that time a whole command with default options, from reading files to printing.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use cpu_time::ProcessTime;
use swarmlab_benches::imported_cluster;

/// With this as its first argument, the bench stands in for the program. Each command so gets a process of its own.
pub(crate) const AS_PROGRAM: &str = "--as-program";

/// A command, and how to write its input at any size.
pub(crate) struct WholeCommand {
    pub(crate) name: &'static str,
    pub(crate) size: usize,
    command: &'static str,
    write: fn(&Path, usize),
    exit_code: i32,
}

pub(crate) const ALL: &[WholeCommand] = &[
    WholeCommand {
        name: "plan: stacks of a folder",
        size: 10,
        command: "plan",
        write: stacks,
        exit_code: 0,
    },
    WholeCommand {
        name: "lint: stacks of a folder",
        size: 15,
        command: "lint",
        write: routed_stacks,
        exit_code: 1,
    },
    WholeCommand {
        name: "lint: services that keep exiting",
        size: 5,
        command: "lint",
        write: exiting_services,
        exit_code: 1,
    },
    WholeCommand {
        name: "run: exported variables",
        size: 200,
        command: "run",
        write: exports,
        exit_code: 0,
    },
    WholeCommand {
        name: "run: the loss of half of the nodes",
        size: 1_000,
        command: "run",
        write: lost_zone,
        exit_code: 0,
    },
];

/// Pairs of commands. The row says how many times as long the second takes.
pub(crate) const PAIRS: &[[WholeCommand; 2]] = &[
    [of_five_services("plan"), of_five_services("lint")],
    [
        of_large_service("run"),
        of_large_service("explain service:web"),
    ],
    [
        of_import("run and a question: 123 nodes", "run", 10, 0),
        of_import(
            "run and a question: 123 nodes",
            "run --vary crash=worker1",
            10,
            0,
        ),
    ],
    [
        of_import("maintain: 15 and 123 nodes", "maintain", 1, 1),
        of_import("maintain: 15 and 123 nodes", "maintain", 10, 1),
    ],
    without_and_with_loop(
        "lint: 100 services on a network that is full",
        "lint",
        100,
        [
            |path, count| one_network(path, count, "10.1.0.0/20"),
            |path, count| one_network(path, count, "10.1.0.0/24"),
        ],
        1,
    ),
    without_and_with_loop(
        "restart loop: a rejected task",
        "run --vary crash=worker1",
        3,
        [
            |path, workers| bind_mount(path, workers, "[/srv]"),
            |path, workers| bind_mount(path, workers, "[]"),
        ],
        0,
    ),
    without_and_with_loop(
        "restart loop: experiment",
        "run --vary web.update-failure-action=pause,continue",
        3,
        [
            |path, replicas| update_step(path, replicas, false),
            |path, replicas| update_step(path, replicas, true),
        ],
        0,
    ),
    without_and_with_loop(
        "restart loop: check --depth 1",
        "check --depth 1 --no-remedies",
        3,
        [
            |path, replicas| update_operation(path, replicas, false),
            |path, replicas| update_operation(path, replicas, true),
        ],
        1,
    ),
    without_and_with_loop(
        "restart loop: lint",
        "lint",
        15,
        [sleeping_services, exiting_services],
        1,
    ),
    without_and_with_loop(
        "memory loop: a full node",
        "run --vary down=worker1@10s",
        5,
        [
            |path, replicas| small_workers(path, replicas, "memory: 100MiB", "1G"),
            |path, replicas| small_workers(path, replicas, "memory: 900MiB", "1G"),
        ],
        0,
    ),
    without_and_with_loop(
        "memory loop: a leak",
        "run --vary down=worker1@10s",
        5,
        [
            |path, replicas| small_workers(path, replicas, "memory: 88MiB", "128M"),
            |path, replicas| small_workers(path, replicas, "memory: 88MiB, leak: 2MiB", "128M"),
        ],
        0,
    ),
    [
        // With a limit of 128 MiB, the leak ends after 20 s too.
        of_dying_tasks(|path, tasks| {
            dying_tasks(path, tasks, "exits: {code: 137, after: 20200ms}");
        }),
        of_dying_tasks(|path, tasks| dying_tasks(path, tasks, "memory: 88MiB, leak: 2MiB")),
    ],
];

/// A command for a stack of five services, three of which have a mistake with a fix.
const fn of_five_services(command: &'static str) -> WholeCommand {
    WholeCommand {
        name: "plan and lint: five services",
        size: 5,
        command,
        write: five_services,
        exit_code: 1,
    }
}

/// A command for the imported cluster with so many groups of workers.
const fn of_import(
    name: &'static str,
    command: &'static str,
    groups: usize,
    exit_code: i32,
) -> WholeCommand {
    WholeCommand {
        name,
        size: groups,
        command,
        write: |path, groups| std::fs::write(path, imported_cluster(groups)).expect("a file"),
        exit_code,
    }
}

const fn of_large_service(command: &'static str) -> WholeCommand {
    WholeCommand {
        name: "run and explain: 10,000 tasks on 1,000 nodes",
        size: 1_000,
        command,
        write: uneven_service,
        exit_code: 0,
    }
}

const fn of_dying_tasks(write: fn(&Path, usize)) -> WholeCommand {
    WholeCommand {
        name: "exits and leaks: 10,000 tasks on 100 nodes",
        size: 10_000,
        command: "run",
        write,
        exit_code: 0,
    }
}

const fn without_and_with_loop(
    name: &'static str,
    command: &'static str,
    size: usize,
    writers: [fn(&Path, usize); 2],
    exit_code_with_loop: i32,
) -> [WholeCommand; 2] {
    let [write_healthy, write_looping] = writers;
    let healthy = WholeCommand {
        name,
        size,
        command,
        write: write_healthy,
        exit_code: 0,
    };
    let looping = WholeCommand {
        write: write_looping,
        exit_code: exit_code_with_loop,
        ..healthy
    };
    [healthy, looping]
}

impl WholeCommand {
    /// Returns the CPU time of the command on an input of this size.
    pub(crate) fn time(&self, size: usize) -> Duration {
        let folder = tempfile::tempdir().expect("a folder");
        (self.write)(&folder.path().join("input"), size);
        let mut words = self.command.split_whitespace();
        let mut command = Command::new(std::env::current_exe().expect("the bench"));
        command
            .arg(AS_PROGRAM)
            .args(words.next())
            .arg("input")
            .args(words)
            .current_dir(&folder)
            .stdout(Stdio::null());

        let output = command.output().expect("it starts");
        let printed = String::from_utf8_lossy(&output.stderr);
        let last_line = printed.lines().last().unwrap_or_default();
        let (exit_code, time_ns) = last_line.split_once(' ').expect(&printed);
        assert_eq!(exit_code.parse(), Ok(self.exit_code), "{printed}");
        Duration::from_nanos(time_ns.parse().expect(&printed))
    }
}

/// Runs the program, and prints its exit code and its CPU time in nanoseconds.
#[expect(clippy::print_stderr, reason = "the report is on standard output")]
pub(crate) fn run_as_program() {
    let start = ProcessTime::now();
    let exit_code = swarmlab::run(std::env::args_os().skip(1));
    eprint!("{exit_code} {}", start.elapsed().as_nanos());
}

/// Writes a scenario in which each task of one service dies twice. `image` says how.
fn dying_tasks(path: &Path, tasks: usize, image: &str) {
    let lines = [
        format!("images: {{app: {{{image}}}}}"),
        "cluster: {managers: [{availability: drain}], workers: [{count: 100, memory: 1TiB}]}"
            .to_owned(),
        "steps:".to_owned(),
        format!("- run: docker service create -d --replicas {tasks} --limit-memory 128M app"),
    ];
    write_lines(path, "until: 1m", lines.into_iter());
}

/// Writes a service on two workers of 2 GiB. `image` says how much memory its tasks take.
fn small_workers(path: &Path, replicas: usize, image: &str, limit: &str) {
    let scenario = format!(
        "cluster: {{managers: [{{availability: drain}}], workers: [{{count: 2, memory: 2GiB}}]}}
images: {{app: {{{image}}}}}
steps:
- run: docker service create -d --name web -p 80:80 --replicas {replicas} --limit-memory {limit} app"
    );
    std::fs::write(path, scenario).expect("a file");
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

fn one_network(path: &Path, count: usize, subnet: &str) {
    let head =
        format!("networks: {{net: {{ipam: {{config: [{{subnet: {subnet}}}]}}}}}}\nservices:");
    let services = (0..count).map(|it| {
        format!("  s{it}: {{image: 'app{it}:1', networks: [net], deploy: {{replicas: 2}}}}")
    });
    write_lines(path, &head, services);
}

/// Writes three services, one of which mounts a path. The workers have `paths`.
fn bind_mount(path: &Path, workers: usize, paths: &str) {
    let scenario = format!(
        "cluster:
  managers: [{{availability: drain, paths: [/srv]}}]
  workers: [{{count: {workers}, paths: {paths}}}]
steps:
- run: docker service create -d --name web --replicas 3 -p 80:80 nginx
- run: docker service create -d --name api --replicas 2 -p 81:80 api
- run: docker service create -d --name job --mount type=bind,src=/srv,dst=/srv,ro job"
    );
    std::fs::write(path, scenario).expect("a file");
}

fn sleeping_services(path: &Path, count: usize) {
    services_with_script(path, count, "sleep infinity");
}

fn exiting_services(path: &Path, count: usize) {
    services_with_script(path, count, "exit 1");
}

fn services_with_script(path: &Path, count: usize, script: &str) {
    let services =
        (0..count).map(|it| format!("  job{it}: {{image: alpine, command: sh -c '{script}'}}"));
    write_lines(path, "services:", services);
}

fn update_step(path: &Path, replicas: usize, is_missing: bool) {
    let scenario = format!(
        "cluster: {{managers: 1, workers: 2}}
images: {{'app:2': {{missing: {is_missing}}}}}
steps:
- run: docker service create -d --name web --replicas {replicas} -p 80:80 app:1
- {{at: 20s, run: docker service update -d --image app:2 web}}"
    );
    std::fs::write(path, scenario).expect("a file");
}

fn update_operation(path: &Path, replicas: usize, is_missing: bool) {
    let scenario = format!(
        "cluster: {{managers: [{{name: m, availability: drain}}], workers: 3}}
images: {{'app:2': {{missing: {is_missing}}}}}
steps:
- at: 1s
  run: docker service create -d --name web --replicas {replicas} --update-order start-first app:1
operations: {{only: [update], commands: [docker service update -d --image app:2 web]}}"
    );
    std::fs::write(path, scenario).expect("a file");
}

/// Writes a service that is uneven after each event, so that `explain` replays their decisions.
fn uneven_service(path: &Path, nodes: usize) {
    let half = nodes / 2;
    let replicas = 10 * nodes;
    let scenario = format!(
        "cluster:
  managers: [{{name: manager, availability: drain}}]
  workers:
  - {{count: {half}, labels: {{zone: a}}}}
  - {{count: {half}, labels: {{zone: b}}}}
steps:
- run: docker service create -d --name web --replicas {replicas}
    --placement-pref spread=node.labels.zone app
- {{at: 30s, run: docker node update --availability drain worker1}}
- {{at: 60s, run: docker node update --availability active worker1}}"
    );
    std::fs::write(path, scenario).expect("a file");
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
