//! Describes the cluster state that the maintenance script relies on, with a line for each node and
//! service. The script has `docker inspect` print these lines for the real swarm, and stops if they
//! differ.
//!
//! Left out: the resources of nodes, since a new kernel reports other memory, and the values of
//! most options of a volume, which may hold a password.

use std::fmt::Write as _;

use crate::base::collections::FlatSet;
use crate::base::time::format_duration;
use crate::state::constraint::{self, ENGINE_LABEL_PREFIX, NODE_LABEL_PREFIX, strip_prefix_fold};
use crate::state::context::Context;
use crate::state::model::{Mount, Node, NodeState, PublishMode, Service, ServiceMode};

/// The `docker inspect` template that prints what [`service_line`] returns.
pub(super) const SERVICE_FORMAT: &str = "service {{.Spec.Name}}\
    {{with .Spec.Mode.Replicated}} x{{.Replicas}}\
    {{else}} {{if .Spec.Mode.Global}}global{{else}}job{{end}}{{end}}\
    {{with .Spec.TaskTemplate}}\
    {{with .Placement}}{{range .Constraints}} {{.}}{{end}}\
    {{with .MaxReplicas}} per-node={{.}}{{end}}{{end}}\
    {{with .Resources}}{{with .Reservations}}{{with .NanoCPUs}} nano-cpus={{.}}{{end}}\
    {{with .MemoryBytes}} memory={{.}}{{end}}\
    {{range .GenericResources}}{{with .DiscreteResourceSpec}} {{.Kind}}={{.Value}}{{end}}{{end}}\
    {{end}}{{end}}\
    {{with .RestartPolicy}} restart={{.Condition}},{{.Delay}}{{end}}\
    {{with .ContainerSpec}}{{range .Mounts}} {{.Type}}:{{.Source}}:{{.Target}}\
    {{with .VolumeOptions}}{{with .DriverConfig}}{{with .Name}},driver={{.}}{{end}}\
    {{with .Options}},options={{len .}},type={{index . \"type\"}},\
    device={{index . \"device\"}}{{end}}\
    {{end}}{{end}}{{end}}{{end}}{{end}}\
    {{with .Spec.EndpointSpec}}{{range .Ports}}\
    {{if eq .PublishMode \"host\"}} host-port={{.PublishedPort}}{{end}}{{end}}{{end}}";

/// The nodes and services at the start of the simulated maintenance, which the script compares with
/// the real swarm.
pub(super) struct RehearsedState {
    /// The `docker inspect` template that prints the line of a node that is ready.
    pub(super) node_format: String,
    pub(super) lines: Vec<String>,
}

impl RehearsedState {
    pub(super) fn of(context: &Context) -> Self {
        let store = &context.store;
        let facts = ConstrainedFact::all(context);

        let mut node_format = r#"{{if eq .Status.State "ready"}}"#.to_owned();
        node_format += "node {{.Description.Hostname}} {{.Spec.Role}} {{.Spec.Availability}}";
        for fact in &facts {
            node_format.extend([" {{", &fact.action(), "}}"]);
        }
        node_format += "{{end}}";

        let ready = store
            .nodes()
            .filter(|it| it.status.state == NodeState::Ready);
        let nodes = ready.map(|it| node_line(context, it, &facts));
        let lines = nodes
            .chain(store.services().map(|it| service_line(it)))
            .collect();
        Self { node_format, lines }
    }
}

/// Returns whether a mount or a placement constraint of a service has a value that reports mask.
pub(super) fn has_hidden_values(context: &Context) -> bool {
    context.store.services().any(|service| {
        let task = &service.spec.task;
        let mounts = task.container.mounts.iter().map(mount_word);
        mounts
            .chain(task.placement.constraints.iter().cloned())
            .any(|it| context.mask.text(&it) != it)
    })
}

/// A node attribute that a placement constraint uses. The maintenance script does not compare other
/// labels with the real swarm, since they may change or be secret.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum ConstrainedFact {
    Label(String),
    EngineLabel(String),
    Os,
    Architecture,
}

impl ConstrainedFact {
    fn all(context: &Context) -> FlatSet<Self> {
        let services = context.store.services();
        let constraints = services.flat_map(|service| {
            constraint::parse_all(&service.spec.task.placement.constraints).unwrap_or_default()
        });
        constraints
            .filter_map(|it| Self::from_key(it.key()))
            .collect()
    }

    fn from_key(key: &str) -> Option<Self> {
        let after = |prefix| strip_prefix_fold(key, prefix).map(str::to_owned);
        match key.to_ascii_lowercase().as_str() {
            "node.platform.os" => Some(Self::Os),
            "node.platform.arch" => Some(Self::Architecture),
            _ => after(NODE_LABEL_PREFIX)
                .map(Self::Label)
                .or_else(|| after(ENGINE_LABEL_PREFIX).map(Self::EngineLabel)),
        }
    }

    /// Returns the Go template action that prints this attribute.
    fn action(&self) -> String {
        let label = |owner, key: &str| format!("index {owner}.Labels {}", serde_json::json!(key));
        match self {
            Self::Label(key) => label(".Spec", key),
            Self::EngineLabel(key) => label(".Description.Engine", key),
            Self::Os => ".Description.Platform.OS".to_owned(),
            Self::Architecture => ".Description.Platform.Architecture".to_owned(),
        }
    }

    fn value<'n>(&self, node: &'n Node) -> Option<&'n str> {
        let description = node.description.as_deref();
        Some(match self {
            Self::Label(key) => node.spec.annotations.labels.get(key)?,
            Self::EngineLabel(key) => description?.engine.as_ref()?.labels.get(key)?,
            Self::Os => &description?.platform.as_ref()?.os,
            Self::Architecture => &description?.platform.as_ref()?.architecture,
        })
    }
}

/// Returns the name that a node has in the real swarm.
pub(super) fn hostname<'c>(context: &'c Context, node: &'c Node) -> &'c str {
    context
        .ids
        .real_hostname(node.id)
        .unwrap_or(node.hostname())
}

fn node_line(context: &Context, node: &Node, facts: &FlatSet<ConstrainedFact>) -> String {
    let mut words = vec![
        "node",
        hostname(context, node),
        node.role.as_str(),
        node.spec.availability.as_str(),
    ];
    words.extend(facts.iter().map(|it| it.value(node).unwrap_or_default()));
    words.join(" ")
}

/// Returns what docker prints for a service with [`SERVICE_FORMAT`].
fn service_line(service: &Service) -> String {
    let task = &service.spec.task;
    let mut words = vec![match service.spec.mode {
        ServiceMode::Replicated { replicas } => format!("x{replicas}"),
        ServiceMode::Global => "global".to_owned(),
        ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob => "job".to_owned(),
    }];
    words.extend_from_slice(&task.placement.constraints);

    let reserved = &task.resources.reservations;
    for (name, amount) in [
        ("per-node", i128::from(task.placement.max_replicas)),
        ("nano-cpus", reserved.cpu_nano.into()),
        ("memory", reserved.memory_bytes.into()),
    ] {
        // The template's `with` skips a zero.
        if amount != 0 {
            words.push(format!("{name}={amount}"));
        }
    }
    for resource in &reserved.generic {
        words.push(format!("{}={}", resource.kind, resource.value));
    }

    let restart = task.restart.unwrap_or_default();
    words.push(format!(
        "restart={},{}",
        restart.condition.as_str(),
        format_duration(restart.delay_ns)
    ));
    words.extend(task.container.mounts.iter().map(mount_word));
    for port in service.spec.endpoint.iter().flat_map(|it| &it.ports) {
        if port.publish_mode == PublishMode::Host {
            words.push(format!("host-port={}", port.published_port));
        }
    }

    format!("service {} {}", service.name(), words.join(" "))
}

fn mount_word(mount: &Mount) -> String {
    let mut word = format!("{}:{}:{}", mount.kind.as_str(), mount.source, mount.target);
    if !mount.volume_driver.is_empty() {
        let _ = write!(word, ",driver={}", mount.volume_driver);
    }
    let options = &mount.options.volume_driver_opts;
    if !options.is_empty() {
        let kind = options.get("type").map_or("", String::as_str);
        let device = options.get("device").map_or("", String::as_str);
        let _ = write!(
            word,
            ",options={},type={kind},device={device}",
            options.len()
        );
    }
    word
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shell::quoted;
    use crate::tools::lab::{Error, Lab};

    /// Flags of `docker service create` that can each change what the maintenance script has to do.
    const FLAGS: [&str; 21] = [
        "",
        "--replicas 0",
        "--mode global",
        "--mode global-job --restart-condition none",
        "--mode global --restart-condition none",
        "--restart-delay 1h",
        "--replicas-max-per-node 1",
        "--reserve-cpu 0.5",
        "--reserve-memory 1G",
        "--generic-resource gpu=1",
        "-p mode=host,published=80,target=80",
        "--constraint engine.labels.disk==ssd --constraint node.labels.zone!=a",
        "--constraint node.platform.os==linux --constraint node.platform.arch!=arm",
        "--mount dst=/d",
        "--mount type=tmpfs,dst=/d",
        "--mount type=bind,src=/srv,dst=/d",
        "--mount src=a,dst=/d",
        "--mount src=b,dst=/d",
        "--mount src=a,dst=/d,volume-driver=rexray",
        "--mount src=a,dst=/d,volume-opt=type=nfs,volume-opt=device=:/a",
        "--mount src=a,dst=/d,volume-opt=o=password=hunter2",
    ];

    #[test]
    fn docker_prints_the_rehearsed_lines_and_each_change_shows() -> Result<(), Error> {
        let lab = Lab::new("cluster: {managers: [{name: m, engine_labels: {disk: ssd}}]}");
        let mut seen = FlatSet::new();
        for flags in FLAGS {
            let mut swarm = lab.start()?;
            swarm.docker(&format!("docker service create -d --name db {flags} redis"))?;
            let state = RehearsedState::of(&swarm.simulation().swarm().kernel);
            let [node, service] = [&state.node_format, SERVICE_FORMAT].map(quoted);
            let line =
                format!("docker node inspect -f {node} m; docker service inspect -f {service} db");
            let printed = swarm.docker(&line)?.stdout;
            assert_eq!(printed.lines().collect::<Vec<_>>(), state.lines);
            assert!(!printed.contains("hunter2"));
            assert!(seen.insert(printed), "{flags}");
        }
        Ok(())
    }
}
