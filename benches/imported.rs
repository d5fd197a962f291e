//! A scenario like the import of a production cluster, in any size: its tasks run from the start.

use std::fmt::Write as _;

const ZONES: [char; 3] = ['a', 'b', 'c'];
/// The workers of a group: four in each zone.
const WORKER_COUNT: usize = 12;

/// Where the tasks of a service run.
#[derive(Clone, Copy)]
enum Tasks {
    /// So many replicas on any workers.
    Replicas(usize),
    /// One, bound to this worker of its group, with a local volume.
    Pinned(usize),
    /// On every node in the first group, and as two replicas in the others.
    Everywhere,
    /// The same for a Traefik with ports in host mode, which the first group has on every fourth worker.
    Proxy,
    /// Six replicas with a health check and a published port.
    Web,
}

/// The services of a group.
const SERVICES: [Tasks; 25] = {
    use Tasks::{Everywhere, Pinned, Proxy, Replicas, Web};
    [
        Proxy,
        Web,
        Everywhere,
        Everywhere,
        Everywhere,
        Pinned(1),
        Pinned(2),
        Pinned(5),
        Pinned(6),
        Pinned(10),
        Pinned(11),
        Replicas(6),
        Replicas(4),
        Replicas(4),
        Replicas(3),
        Replicas(3),
        Replicas(3),
        Replicas(2),
        Replicas(2),
        Replicas(2),
        Replicas(2),
        Replicas(1),
        Replicas(1),
        Replicas(1),
        Replicas(1),
    ]
};

/// Three managers, and for each group 12 workers with 25 services.
pub fn imported_cluster(groups: usize) -> String {
    let managers = ZONES.map(|zone| format!("manager-{zone}"));
    let workers: Vec<String> = (0..groups * WORKER_COUNT)
        .map(|number| format!("worker{number}"))
        .collect();
    let mut text = "cluster:\n  nodes:\n".to_owned();
    for (name, zone) in managers.iter().zip(ZONES) {
        let _ = writeln!(
            text,
            "  - {{name: {name}, role: manager, labels: {{zone: {zone}}}}}"
        );
    }
    for (number, name) in workers.iter().enumerate() {
        let (zone, is_edge) = (ZONES[number / 4 % 3], number % 4 == 0);
        let labels = format!("{{zone: {zone}, edge: '{is_edge}'}}");
        let _ = writeln!(
            text,
            "  - {{name: {name}, cpus: 8, memory: 32GiB, labels: {labels}}}"
        );
    }
    text += "  networks:\n";
    for group in 0..groups {
        let subnet = format!("{{Config: [{{Subnet: 10.{}.0.0/20}}]}}", 50 + group);
        let _ = writeln!(
            text,
            "  - {{Name: net{group}, Driver: overlay, IPAM: {subnet}}}"
        );
    }
    let (mut services, mut tasks) = ("  services:\n".to_owned(), "  tasks:\n".to_owned());
    let mut turns = workers.iter().cycle();
    for group in 0..groups {
        for (number, kind) in SERVICES.into_iter().enumerate() {
            let nodes: Vec<&String> = match kind {
                Tasks::Everywhere if group == 0 => managers.iter().chain(&workers).collect(),
                Tasks::Proxy if group == 0 => workers.iter().step_by(4).collect(),
                Tasks::Proxy => {
                    (workers[group * WORKER_COUNT..].iter().step_by(4).take(2)).collect()
                }
                Tasks::Pinned(place) => vec![&workers[group * WORKER_COUNT + place]],
                Tasks::Everywhere => turns.by_ref().take(2).collect(),
                Tasks::Web => turns.by_ref().take(6).collect(),
                Tasks::Replicas(count) => turns.by_ref().take(count).collect(),
            };
            let nodes: Vec<&str> = nodes.into_iter().map(String::as_str).collect();
            let name = format!("stack{group}_s{number}");
            services += &service(&name, kind, group, &nodes);
            let _ = writeln!(tasks, "    {name}: [{}]", nodes.join(", "));
        }
    }
    text + &services + &tasks
}

/// The entry of a service whose tasks are on these nodes.
fn service(name: &str, kind: Tasks, group: usize, nodes: &[&str]) -> String {
    let port = |published: usize, target: u32, mode: &str| {
        let published = published + group;
        format!("{{TargetPort: {target}, PublishedPort: {published}, PublishMode: {mode}}}")
    };
    let mut container = format!("Image: 'registry.example.com/{name}:1', Env: [MODE=production]");
    let (mut constraint, mut ports) = ("node.role == worker".to_owned(), Vec::new());
    match kind {
        Tasks::Replicas(_) => {}
        Tasks::Pinned(_) => {
            let _ = write!(
                container,
                ", Mounts: [{{Type: volume, Source: {name}, Target: /data}}]"
            );
            constraint = format!("node.hostname == {}", nodes[0]);
        }
        Tasks::Everywhere => constraint.clear(),
        Tasks::Proxy => {
            "Image: 'traefik:v3.1', Args: ['--providers.swarm=true', '--entrypoints.web.address=:80']"
                .clone_into(&mut container);
            "node.labels.edge == true".clone_into(&mut constraint);
            ports = vec![port(10_080, 80, "host"), port(20_443, 443, "host")];
        }
        Tasks::Web => {
            container += ", Healthcheck: {Test: [CMD, curl, -f, 'http://localhost:3000/healthz'], \
                          Interval: 10000000000}";
            ports = vec![port(8_080, 3_000, "ingress")];
        }
    }
    let mode = match kind {
        Tasks::Everywhere | Tasks::Proxy if group == 0 => "Global: {}".to_owned(),
        _ => format!("Replicated: {{Replicas: {}}}", nodes.len()),
    };
    let ports = ports.join(", ");
    format!(
        "  - Name: {name}
    TaskTemplate:
      ContainerSpec: {{{container}}}
      Resources: {{Reservations: {{NanoCPUs: 250000000, MemoryBytes: 536870912}}}}
      Placement: {{Constraints: [{constraint}]}}
      Networks: [{{Target: net{group}}}]
    Mode: {{{mode}}}
    EndpointSpec: {{Mode: vip, Ports: [{ports}]}}
"
    )
}
