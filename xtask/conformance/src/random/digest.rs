//! Turns answers of the Engine API into a [`SwarmState`].

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::recording::{SeenNode, SeenService, SeenTask, SwarmState};

/// The lists of the Engine API that a state is made from.
pub(super) const ROUTES: [&str; 6] = [
    "nodes", "services", "tasks", "networks", "secrets", "configs",
];
/// The format in which `docker service ls` is asked.
pub(super) const LIST_FORMAT: &str = "{{.Name}}|{{.Replicas}}|{{.Ports}}";
/// What stands for a service or a node that is gone.
pub(super) const REMOVED: &str = "(removed)";

/// Names by ID.
type Names = BTreeMap<String, String>;

/// Replaces IDs and join tokens, which are random.
pub(super) fn masked(text: &str) -> String {
    let is_of_word = |it: char| it.is_ascii_alphanumeric() || it == '_';
    let (mut out, mut rest) = (String::new(), text);
    while let Some(start) = rest.find(is_of_word) {
        out.push_str(&rest[..start]);
        rest = &rest[start..];
        let is_token = rest.starts_with("SWMTKN-");
        let end = rest.find(|it| !(is_of_word(it) || is_token && it == '-'));
        let (word, after) = rest.split_at(end.unwrap_or(rest.len()));
        let has_digits_of = |radix| {
            word.chars()
                .all(|it| it.is_digit(radix) && !it.is_uppercase())
        };
        out.push_str(match word.len() {
            _ if is_token => "TOKEN",
            12 | 64 if has_digits_of(16) => "ID",
            25 if has_digits_of(36) => "ID",
            _ => word,
        });
        rest = after;
    }
    out + rest
}

/// The state, apart from who was asked and from the containers. `lists` are the answers to
/// [`ROUTES`].
pub(super) fn state(lists: &[Vec<Value>; 6], listed: &str) -> SwarmState {
    let [nodes, services, tasks, networks, secrets, configs] = lists;
    let networks_by_id = networks
        .iter()
        .map(|it| (text(&it["Id"]), text(&it["Name"])));
    let mut names: Names = networks_by_id.collect();
    let mut state = SwarmState::default();
    for node in by_age(nodes).into_iter().rev() {
        let mut name = text(&node["Description"]["Hostname"]);
        while state.nodes.contains_key(&name) {
            name.push('~');
        }
        names.insert(text(&node["ID"]), name.clone());
        state.nodes.insert(name, seen_node(node));
    }
    for service in services {
        let name = text(&service["Spec"]["Name"]);
        state.services.insert(name, seen_service(service, &names));
    }
    for line in listed.lines() {
        if let [name, replicas, ports] = line.split('|').collect::<Vec<_>>()[..]
            && let Some(service) = state.services.get_mut(name)
        {
            service.replicas = Some(replicas.to_owned());
            service.listed_ports = Some(ports.to_owned());
        }
    }
    let tasks = by_age(tasks).into_iter().map(|task| {
        let owner = services.iter().find(|it| it["ID"] == task["ServiceID"]);
        seen_task(task, owner, &names)
    });
    state.tasks = tasks.collect();
    for (kind, all) in ROUTES[3..].iter().zip([networks, secrets, configs]) {
        let all = all
            .iter()
            .filter(|it| it["Scope"].as_str().is_none_or(|it| it == "swarm"));
        let mut all: Vec<String> = all
            .map(|it| text(&it.get("Spec").unwrap_or(it)["Name"]))
            .collect();
        all.sort();
        state.objects.insert((*kind).to_owned(), all);
    }
    state
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn by_age(objects: &[Value]) -> Vec<&Value> {
    let mut objects: Vec<&Value> = objects.iter().collect();
    // Without its `Z`, a time with fewer decimals sorts first.
    objects.sort_by_key(|it| text(&it["CreatedAt"]).replace('Z', ""));
    objects
}

fn seen_node(node: &Value) -> SeenNode {
    let (spec, manager) = (&node["Spec"], &node["ManagerStatus"]);
    let labels = spec["Labels"].as_object().into_iter().flatten();
    SeenNode {
        role: text(&spec["Role"]),
        availability: text(&spec["Availability"]),
        state: text(&node["Status"]["State"]),
        labels: labels
            .map(|(key, value)| (key.clone(), text(value)))
            .collect(),
        reachability: manager["Reachability"].as_str().map(str::to_owned),
        leader: manager["Leader"] == true,
    }
}

fn seen_service(service: &Value, names: &Names) -> SeenService {
    let ports = service["Endpoint"]["Ports"]
        .as_array()
        .into_iter()
        .flatten();
    let ports = ports.map(|it| {
        let mode = it["PublishMode"].as_str().unwrap_or("ingress");
        let published = it["PublishedPort"].as_u64().unwrap_or(0);
        format!(
            "{mode}:{published}:{}/{}",
            it["TargetPort"],
            text(&it["Protocol"])
        )
    });
    let mut ports: Vec<String> = ports.collect();
    ports.sort();
    let update = &service["UpdateStatus"];
    SeenService {
        spec: plain(&service["Spec"], names),
        previous: plain(&service["PreviousSpec"], names),
        update: update["State"].as_str().map(str::to_owned),
        message: masked(&text(&update["Message"])),
        ports,
        ..SeenService::default()
    }
}

fn seen_task(task: &Value, owner: Option<&Value>, names: &Names) -> SeenTask {
    let comparable = |spec: &Value| {
        let mut spec = plain(spec, names);
        if let Some(Value::Array(networks)) = spec.get_mut("Networks") {
            networks.sort_by_key(Value::to_string);
        }
        spec
    };
    let own = comparable(&task["Spec"]);
    let iteration = |of: &Value| of["JobIteration"]["Index"].as_u64().unwrap_or(0);
    let spec = owner.filter(|it| {
        it.get("JobStatus")
            .is_none_or(|it| iteration(it) == iteration(task))
    });
    let spec = spec.and_then(|owner| {
        let mut specs = [("current", "Spec"), ("previous", "PreviousSpec")].into_iter();
        specs.find(|(_, key)| comparable(&owner[key]["TaskTemplate"]) == own)
    });
    let node = task["NodeID"].as_str().filter(|id| !id.is_empty());
    let node = node.map(|id| names.get(id).map_or(REMOVED, String::as_str));
    SeenTask {
        service: owner.map_or(REMOVED.to_owned(), |it| text(&it["Spec"]["Name"])),
        slot: task["Slot"].as_u64().unwrap_or(0),
        node: node.unwrap_or_default().to_owned(),
        desired: text(&task["DesiredState"]),
        state: text(&task["Status"]["State"]),
        error: masked(&text(&task["Status"]["Err"])),
        spec: spec.map_or("older", |(word, _)| word).to_owned(),
    }
}

/// A spec without empty values, and with names in place of IDs.
fn plain(value: &Value, names: &Names) -> Value {
    const LEFT_OUT: [&str; 3] = ["SecretID", "ConfigID", "Runtime"];
    const TELLING: [&str; 7] = [
        "Global",
        "GlobalJob",
        "Replicas",
        "Parallelism",
        "RestartPolicy",
        "UpdateConfig",
        "RollbackConfig",
    ];
    let is_empty = |value: &Value| match value {
        Value::Null | Value::Bool(false) => true,
        Value::Bool(true) => false,
        Value::Number(number) => number.as_u64() == Some(0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    };
    match value {
        Value::Object(fields) => {
            let fields = fields
                .iter()
                .filter(|(key, _)| !LEFT_OUT.contains(&key.as_str()));
            let fields = fields.map(|(key, value)| (key.clone(), plain(value, names)));
            let is_kept = |(key, value): &(String, Value)| {
                !is_empty(value) || TELLING.contains(&key.as_str()) && !value.is_null()
            };
            fields.filter(is_kept).collect::<Map<_, _>>().into()
        }
        Value::Array(items) => items.iter().map(|it| plain(it, names)).collect(),
        Value::String(text) => names
            .get(text)
            .cloned()
            .unwrap_or_else(|| masked(text))
            .into(),
        other => other.clone(),
    }
}
