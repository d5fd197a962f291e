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
    let is_word_char = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let mut result = String::new();
    let mut remaining = text;
    while let Some(start) = remaining.find(is_word_char) {
        result.push_str(&remaining[..start]);
        remaining = &remaining[start..];

        // A token counts as one word, with its dashes.
        let is_token = remaining.starts_with("SWMTKN-");
        let continues_word = |c| is_word_char(c) || (is_token && c == '-');
        let end = remaining.find(|c| !continues_word(c));
        let (word, after_word) = remaining.split_at(end.unwrap_or(remaining.len()));
        remaining = after_word;

        if is_token {
            result.push_str("TOKEN");
        } else if is_id(word) {
            result.push_str("ID");
        } else {
            result.push_str(word);
        }
    }
    result + remaining
}

/// Whether a word is a short or a full ID of an engine, or an ID of SwarmKit.
fn is_id(word: &str) -> bool {
    let radix = match word.len() {
        12 | 64 => 16,
        25 => 36,
        _ => return false,
    };
    word.chars().all(|c| c.is_digit(radix) && !c.is_uppercase())
}

/// The state, apart from who was asked and from the containers. `lists` are the answers to
/// [`ROUTES`], and `listed` is the output of `docker service ls` in [`LIST_FORMAT`].
pub(super) fn state(lists: &[Vec<Value>; 6], listed: &str) -> SwarmState {
    let [nodes, services, tasks, networks, secrets, configs] = lists;
    let mut names: Names = networks
        .iter()
        .map(|network| (text(&network["Id"]), text(&network["Name"])))
        .collect();

    // The newest node of a machine gets its hostname, and each older one another `~`.
    let mut seen_nodes = BTreeMap::new();
    for node in by_age(nodes).into_iter().rev() {
        let mut name = text(&node["Description"]["Hostname"]);
        while seen_nodes.contains_key(&name) {
            name.push('~');
        }
        names.insert(text(&node["ID"]), name.clone());
        seen_nodes.insert(name, seen_node(node));
    }

    let mut seen_tasks = Vec::new();
    for task in by_age(tasks) {
        let service = services.iter().find(|it| it["ID"] == task["ServiceID"]);
        seen_tasks.push(seen_task(task, service, &names));
    }

    let objects = BTreeMap::from([
        ("networks".to_owned(), swarm_object_names(networks)),
        ("secrets".to_owned(), swarm_object_names(secrets)),
        ("configs".to_owned(), swarm_object_names(configs)),
    ]);
    SwarmState {
        nodes: seen_nodes,
        services: seen_services(services, &names, listed),
        tasks: seen_tasks,
        objects,
        ..SwarmState::default()
    }
}

/// The services by name, with the replicas and the ports that `docker service ls` has `listed`.
fn seen_services(services: &[Value], names: &Names, listed: &str) -> BTreeMap<String, SeenService> {
    let mut by_name = BTreeMap::new();
    for service in services {
        by_name.insert(text(&service["Spec"]["Name"]), seen_service(service, names));
    }

    for line in listed.lines() {
        if let [name, replicas, ports] = line.split('|').collect::<Vec<_>>()[..]
            && let Some(service) = by_name.get_mut(name)
        {
            service.replicas = Some(replicas.to_owned());
            service.listed_ports = Some(ports.to_owned());
        }
    }
    by_name
}

/// The sorted names of networks, secrets or configs, without the local networks of an engine.
fn swarm_object_names(objects: &[Value]) -> Vec<String> {
    let mut names: Vec<String> = objects
        .iter()
        .filter(|object| matches!(object["Scope"].as_str(), None | Some("swarm")))
        .map(|object| text(&object.get("Spec").unwrap_or(object)["Name"]))
        .collect();
    names.sort();
    names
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
    let spec = &node["Spec"];
    let manager = &node["ManagerStatus"];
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

/// Writes a published port as `ingress:8080:80/tcp`.
fn port_text(port: &Value) -> String {
    let mode = port["PublishMode"].as_str().unwrap_or("ingress");
    let published = port["PublishedPort"].as_u64().unwrap_or(0);
    let target = &port["TargetPort"];
    let protocol = text(&port["Protocol"]);
    format!("{mode}:{published}:{target}/{protocol}")
}

fn seen_service(service: &Value, names: &Names) -> SeenService {
    let mut ports: Vec<String> = service["Endpoint"]["Ports"]
        .as_array()
        .into_iter()
        .flatten()
        .map(port_text)
        .collect();
    ports.sort();

    let update = &service["UpdateStatus"];
    SeenService {
        spec: normalized(&service["Spec"], names),
        previous: normalized(&service["PreviousSpec"], names),
        update: update["State"].as_str().map(str::to_owned),
        message: masked(&text(&update["Message"])),
        ports,
        ..SeenService::default()
    }
}

/// Says which spec of its service a task has: `current`, `previous` or `older`.
fn spec_age(task: &Value, service: &Value, names: &Names) -> &'static str {
    let iteration = |object: &Value| object["JobIteration"]["Index"].as_u64().unwrap_or(0);
    if let Some(job_status) = service.get("JobStatus")
        && iteration(job_status) != iteration(task)
    {
        return "older";
    }

    let comparable = |spec: &Value| {
        let mut spec = normalized(spec, names);
        if let Some(Value::Array(networks)) = spec.get_mut("Networks") {
            networks.sort_by_key(Value::to_string);
        }
        spec
    };
    let task_spec = comparable(&task["Spec"]);
    if task_spec == comparable(&service["Spec"]["TaskTemplate"]) {
        "current"
    } else if task_spec == comparable(&service["PreviousSpec"]["TaskTemplate"]) {
        "previous"
    } else {
        "older"
    }
}

fn seen_task(task: &Value, service: Option<&Value>, names: &Names) -> SeenTask {
    let node = match task["NodeID"].as_str() {
        None | Some("") => "",
        Some(id) => names.get(id).map_or(REMOVED, String::as_str),
    };
    let spec = service.map_or("older", |service| spec_age(task, service, names));
    SeenTask {
        service: service.map_or(REMOVED.to_owned(), |it| text(&it["Spec"]["Name"])),
        slot: task["Slot"].as_u64().unwrap_or(0),
        node: node.to_owned(),
        desired: text(&task["DesiredState"]),
        state: text(&task["Status"]["State"]),
        error: masked(&text(&task["Status"]["Err"])),
        spec: spec.to_owned(),
    }
}

/// The keys of a spec that are not compared.
const IGNORED_KEYS: [&str; 3] = ["SecretID", "ConfigID", "Runtime"];
/// The keys of a spec whose value means something even if it is empty or zero.
const KEYS_KEPT_IF_EMPTY: [&str; 7] = [
    "Global",
    "GlobalJob",
    "Replicas",
    "Parallelism",
    "RestartPolicy",
    "UpdateConfig",
    "RollbackConfig",
];

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::Bool(true) => false,
        Value::Number(number) => number.as_u64() == Some(0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

/// A spec without empty values, and with names in place of IDs.
fn normalized(value: &Value, names: &Names) -> Value {
    match value {
        Value::Object(fields) => {
            let mut kept = Map::new();
            for (key, value) in fields {
                if IGNORED_KEYS.contains(&key.as_str()) {
                    continue;
                }
                let value = normalized(value, names);
                let may_be_empty = KEYS_KEPT_IF_EMPTY.contains(&key.as_str()) && !value.is_null();
                if may_be_empty || !is_empty(&value) {
                    kept.insert(key.clone(), value);
                }
            }
            kept.into()
        }
        Value::Array(items) => items.iter().map(|it| normalized(it, names)).collect(),
        Value::String(text) => names
            .get(text)
            .cloned()
            .unwrap_or_else(|| masked(text))
            .into(),
        other => other.clone(),
    }
}
