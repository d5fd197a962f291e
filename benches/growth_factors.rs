//! Does ten times the input take ten times as long?
//!
//! For each kind of input, ten runs of a small scenario alternate with one run of ten times its size, and
//! the median ratio of their CPU times is printed. Both take about as long, so other load affects them
//! alike. A ratio well above 10 indicates superlinear code.
//! The rows of `check` compare the whole command with its runs alone instead.
//! Names after `--` select kinds; `--write` prints the larger scenarios instead, for a profiler.

mod check_reports;
mod claims;
mod property_tests;
mod whole_commands;

use std::fmt::Write as _;
use std::time::Duration;

use cpu_time::ThreadTime;
// This also links the allocator of the program.
use swarmlab_benches::imported_cluster;
use swarmlab_core::internal::maintenance::{MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::internal::plan::{Deployment, PlanOptions, SettledCluster};
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::sizing::{self, Lose, ResizableCluster};
use swarmlab_core::scenario::ParsedScenario;

/// The ratio between the two sizes.
const FACTOR: u32 = 10;
/// How many ratios are measured.
const PAIR_COUNT: usize = 11;

/// A kind of input.
struct Kind {
    name: &'static str,
    /// The size in the smaller scenario.
    size: usize,
    scenario: fn(usize) -> String,
}

/// What is measured.
type Work = fn(&ParsedScenario);

const KINDS: &[Kind] = &[
    Kind {
        name: "nodes",
        size: 100,
        scenario: |size| service(size, 10, ""),
    },
    Kind {
        name: "replicas",
        size: 1_000,
        scenario: |size| service(10, size, ""),
    },
    Kind {
        name: "replicas that a terminal waits for",
        size: 2_000,
        scenario: |size| service(10, 1, &at(10, &format!("docker service scale s={size}"))),
    },
    Kind {
        name: "services",
        size: 100,
        scenario: |size| {
            let line = |number| format!("docker service create -d --name s{number} app");
            file(10, "5m", "", &row(size, line))
        },
    },
    Kind {
        name: "services that a terminal waits for",
        size: 100,
        scenario: |size| {
            let line = |number| format!("docker service create --name s{number} app");
            file(10, "5m", "", &row(size, line))
        },
    },
    Kind {
        name: "updates that a terminal waits for",
        size: 100,
        scenario: |size| {
            let create = |number| format!("docker service create -d --name s{number} app");
            let update = |number| format!("docker service update --image app:2 s{number}");
            let lines = format!("{}{}", row(size, create), row_at(60, size, update));
            file(10, "5m", "", &lines)
        },
    },
    Kind {
        name: "services of a stack",
        size: 100,
        scenario: |size| {
            let mut stack = "files:\n  stack.yml: |\n    services:\n".to_owned();
            for number in 0..size {
                let _ = writeln!(stack, "      s{number}: {{image: app}}");
            }
            let deploy = at(1, "docker stack deploy -d -c stack.yml shop");
            file(10, "5m", "", &deploy) + &stack
        },
    },
    Kind {
        name: "global services",
        size: 200,
        scenario: |size| {
            let line =
                |number| format!("docker service create -d --name s{number} --mode global app");
            file(3, "5m", "", &row(size, line))
        },
    },
    Kind {
        name: "networks",
        size: 200,
        scenario: |size| {
            let line = |number| format!("docker network create -d overlay n{number}");
            file(3, "5m", "", &row(size, line))
        },
    },
    Kind {
        name: "services with a network each",
        size: 100,
        scenario: |size| {
            let network = |number| format!("docker network create -d overlay n{number}");
            let create = |number| format!("docker service create -d --network n{number} app");
            file(
                10,
                "5m",
                "",
                &(row(size, network) + &row_at(60, size, create)),
            )
        },
    },
    Kind {
        name: "services with a host port each",
        size: 100,
        scenario: |size| {
            let create = |number| {
                let port = format!("mode=host,target=80,published={}", 10_000 + number);
                format!("docker service create -d --name s{number} -p {port} app")
            };
            file(10, "5m", "", &row(size, create))
        },
    },
    Kind {
        name: "removed services",
        size: 100,
        scenario: |size| {
            let create = |number| format!("docker service create -d --name s{number} app");
            let remove = |number| format!("docker service rm s{number}");
            file(
                10,
                "5m",
                "",
                &(row(size, create) + &row_at(60, size, remove)),
            )
        },
    },
    Kind {
        name: "nodes with a global service",
        size: 100,
        scenario: |size| {
            file(
                size,
                "5m",
                "",
                &at(1, "docker service create -d --mode global app"),
            )
        },
    },
    Kind {
        name: "tasks waiting on a full network",
        size: 1_000,
        scenario: |size| {
            let network = at(1, "docker network create -d overlay net");
            let create = format!("docker service create -d --network net --replicas {size} app");
            file(10, "5m", "", &format!("{network}{}", at(2, &create)))
        },
    },
    Kind {
        name: "containers of docker run",
        size: 100,
        scenario: |size| {
            let line = format!("for i in $(seq {size}); do docker run -d app; done");
            file(2, "24h", "", &at(1, &line))
        },
    },
    Kind {
        name: "drained tasks",
        size: 1_000,
        scenario: |size| {
            let drain = |number| format!("docker node update --availability drain worker{number}");
            let drains = (1..=5).map(|number| at(60, &drain(number)));
            service(10, size, &drains.collect::<String>())
        },
    },
    Kind {
        name: "tasks on crashed nodes",
        size: 1_000,
        scenario: |size| {
            let crashes = (1..=5).map(|number| format!("- {{at: 60s, crash: worker{number}}}\n"));
            service(10, size, &crashes.collect::<String>())
        },
    },
    Kind {
        name: "updated tasks",
        size: 1_000,
        scenario: |size| {
            let update = "docker service update -d --update-parallelism 0 --image app:2 s";
            service(10, size, &at(60, update))
        },
    },
    Kind {
        name: "failures of a job",
        size: 1_000,
        scenario: |size| {
            let until = format!("{}s", size * 6);
            let create = at(1, "docker service create -d --mode replicated-job app");
            file(2, &until, "exits: {after: 1s, code: 1}", &create)
        },
    },
    Kind {
        name: "executions of a job",
        size: 500,
        scenario: |size| {
            let create = format!(
                "docker service create -d --mode replicated-job --replicas {size} \
                 --max-concurrent 10 app"
            );
            file(2, "24h", "exits: {after: 1s}", &at(1, &create))
        },
    },
    Kind {
        name: "failures of a global job",
        size: 1_000,
        scenario: |size| {
            let until = format!("{}s", size * 6);
            let create = at(1, "docker service create -d --mode global-job app");
            file(2, &until, "exits: {after: 1s, code: 1}", &create)
        },
    },
    Kind {
        name: "restarts of a task",
        size: 1_000,
        scenario: |size| {
            let until = format!("{}s", size * 6);
            let create = at(1, "docker service create -d app");
            file(2, &until, "exits: {after: 1s, code: 1}", &create)
        },
    },
];

/// Questions about a cluster, which cost more than one run.
const QUESTIONS: &[(Kind, Work)] = &[
    (
        Kind {
            name: "maintain: zones of 12 workers",
            size: 1,
            scenario: cluster,
        },
        maintain,
    ),
    (
        Kind {
            name: "size: zones of 12 workers",
            size: 1,
            scenario: cluster,
        },
        size,
    ),
    (
        Kind {
            name: "plan: published ports",
            size: 300,
            scenario: |size| port_range(size, ""),
        },
        plan,
    ),
    (
        Kind {
            name: "maintain: published ports",
            size: 300,
            scenario: |size| port_range(size, &at(1, "docker stack deploy -d -c stack.yml turn")),
        },
        maintain,
    ),
];

/// Three nodes, and a stack file with one service that publishes a range of ports.
fn port_range(count: usize, steps: &str) -> String {
    let range = format!("10000-{}", 9_999 + count);
    let stack = format!("services: {{turn: {{image: app, ports: ['{range}:{range}/udp']}}}}");
    format!(
        "cluster: {{managers: 1, workers: 2}}\nfiles: {{stack.yml: \"{stack}\"}}\nsteps:\n{steps}"
    )
}

fn plan(scenario: &ParsedScenario) {
    let cluster = SettledCluster::of(scenario, &RunOptions::default()).expect("a valid scenario");
    let deployment = Deployment {
        stack: "turn".to_owned(),
        files: vec!["stack.yml".to_owned()],
        prune: false,
        assumed: Vec::new(),
    };
    let plan = deployment.plan(&cluster.simulation, scenario, &PlanOptions::default());
    assert!(!plan.routes.is_empty(), "the ports are asked");
}

/// Three managers, and for each zone 12 workers with 24 services, of which 4 are bound to a node and one has a port.
fn cluster(zones: usize) -> String {
    let create = |number: usize| {
        let flags = match number % 24 {
            pinned @ ..4 => format!(
                "--constraint node.hostname==worker{}",
                number / 24 * 12 + pinned + 1
            ),
            4 => format!("--replicas 4 -p {}:80", 8000 + number),
            _ => "--replicas 4".to_owned(),
        };
        format!("docker service create -d --name s{number} --reserve-memory 2GiB {flags} app")
    };
    format!(
        "cluster:\n  managers: 3\n  workers: [{{count: {}, memory: 32GiB}}]\nsteps:\n{}",
        zones * 12,
        row(zones * 24, create)
    )
}

fn maintain(scenario: &ParsedScenario) {
    let options = MaintenanceOptions {
        reboot_ns: 90_000_000_000,
        order: Order::Best,
    };
    let rehearsal =
        Rehearsal::prepare(scenario, &RunOptions::default(), &options).expect("a valid scenario");
    let (by, nodes) = &rehearsal.orders()[0];
    rehearsal.play(*by, nodes);
}

fn size(scenario: &ParsedScenario) {
    sizing::size(
        &ResizableCluster::of(scenario.clone(), &RunOptions::default()),
        &[],
        &Lose::Node,
    )
    .expect("a size");
}

/// A scenario with this many workers, each large enough for all tasks.
fn file(workers: usize, until: &str, image: &str, steps: &str) -> String {
    format!(
        "until: {until}\nimages: {{app: {{{image}}}}}\ncluster:\n  managers: [{{availability: \
         drain}}]\n  workers: [{{count: {workers}, cpus: 1000, memory: 1TiB}}]\nsteps:\n{steps}"
    )
}

/// A scenario with a service `s`, followed by other steps.
fn service(workers: usize, replicas: usize, then: &str) -> String {
    let create = format!("docker service create -d --name s --replicas {replicas} app");
    file(workers, "5m", "", &format!("{}{then}", at(1, &create)))
}

fn at(second: usize, line: &str) -> String {
    format!("- {{at: {second}s, run: \"{line}\"}}\n")
}

/// A series of commands, one hundred per second.
fn row(count: usize, line: impl Fn(usize) -> String) -> String {
    row_at(1, count, line)
}

/// The same from a later second on.
fn row_at(second: usize, count: usize, line: impl Fn(usize) -> String) -> String {
    let mut steps = String::new();
    for number in 0..count {
        let at_ms = second * 1_000 + number * 10;
        let _ = writeln!(steps, "- {{at: {at_ms}ms, run: \"{}\"}}", line(number));
    }
    steps
}

fn run(scenario: &ParsedScenario) {
    let mut options = RunOptions::default();
    options.forget_past = true;
    Simulation::start(scenario, &options)
        .expect("a valid scenario")
        .run_to_end();
}

fn time(text: &str, work: Work) -> Duration {
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let start = ThreadTime::now();
    work(&scenario);
    start.elapsed()
}

/// The smaller and the larger size.
const fn sizes(size: usize) -> [usize; 2] {
    [size, size * FACTOR as usize]
}

/// The median ratio of the second time to the first, with the two times of that pair.
fn median(mut pair: impl FnMut() -> [Duration; 2]) -> (f64, [String; 2]) {
    let ratio = |[first, second]: &[Duration; 2]| second.div_duration_f64(*first);
    let mut pairs: Vec<_> = (0..PAIR_COUNT).map(|_| pair()).collect();
    pairs.sort_by(|a, b| ratio(a).total_cmp(&ratio(b)));
    let ms = |time: Duration| format!("{:.2} ms", time.as_secs_f64() * 1_000.0);
    let middle = pairs[PAIR_COUNT / 2];
    (ratio(&middle), middle.map(ms))
}

#[expect(clippy::print_stdout, reason = "a bench prints what it measured")]
fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments
        .first()
        .is_some_and(|it| it == whole_commands::AS_PROGRAM)
    {
        return whole_commands::run_as_program();
    }
    if arguments
        .first()
        .is_some_and(|it| it == check_reports::AS_CHECK)
    {
        return check_reports::run_as_check();
    }
    let (flags, names): (Vec<&String>, Vec<&String>) =
        (arguments.iter()).partition(|argument| argument.starts_with("--"));
    let is_chosen =
        |row: &str| names.is_empty() || names.iter().any(|name| row.contains(name.as_str()));
    let writes = flags.iter().any(|flag| *flag == "--write");
    if !writes {
        println!(
            "{:44}{:>8}{:>12}{:>12}{:>9}",
            "input", "size", "time", "ten times", "factor"
        );
    }
    let runs = KINDS.iter().map(|kind| (kind, run as Work));
    let kinds = runs.chain(QUESTIONS.iter().map(|(kind, work)| (kind, *work)));
    let kinds = kinds.map(|(kind, work)| {
        let texts = sizes(kind.size).map(kind.scenario);
        (kind.name.to_owned(), kind.size, texts, work)
    });
    let watched = claims::ALL.iter().flat_map(|&(name, claim)| {
        claims::Dimension::ALL.map(|dimension| {
            let name = format!("{name}, more {}", dimension.name());
            let texts = sizes(claims::SIZE).map(|size| claims::scenario(claim, dimension, size));
            (name, claims::SIZE, texts, run as Work)
        })
    });
    for (name, size, [small, large], work) in kinds.chain(watched).filter(|it| is_chosen(&it.0)) {
        if writes {
            println!("{large}");
            continue;
        }
        let (factor, [small, large]) = median(|| {
            let small = (0..FACTOR).map(|_| time(&small, work)).sum::<Duration>() / FACTOR;
            [small, time(&large, work)]
        });
        println!("{name:44}{size:>8}{small:>12}{large:>12}{factor:>9.1}");
    }
    for row in whole_commands::ALL
        .iter()
        .filter(|it| !writes && is_chosen(it.name))
    {
        let (factor, [small, large]) = median(|| {
            let small = (0..FACTOR).map(|_| row.time(row.size)).sum::<Duration>() / FACTOR;
            [small, row.time(row.size * FACTOR as usize)]
        });
        println!(
            "{:44}{:>8}{small:>12}{large:>12}{factor:>9.1}",
            row.name, row.size
        );
    }
    for pair in whole_commands::PAIRS {
        let name = pair[0].name;
        if !writes && is_chosen(name) {
            let (factor, [first, second]) = median(|| pair.each_ref().map(|it| it.time(it.size)));
            println!("{name:44}{first:>10}{second:>12}{factor:>9.2}");
        }
    }
    if !writes && is_chosen(property_tests::NAME) {
        let (factor, [first, second]) = median(|| [0, 14].map(property_tests::time));
        let name = property_tests::NAME;
        println!("{name:44}{first:>10}{second:>12}{factor:>9.2}");
    }
    for &(name, groups, options) in check_reports::ALL.iter().filter(|it| is_chosen(it.0)) {
        if writes {
            return println!("{}", imported_cluster(groups));
        }
        println!("{name:44}{}", check_reports::measure(groups, options));
    }
}
