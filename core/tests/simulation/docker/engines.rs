//! The Engine API: objects have the keys of the real ones, and requests are rejected with the same
//! messages.

use std::collections::BTreeSet;

use expect_test::expect_file;
use serde_json::Value;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::docker::http::Request;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Budget, RunOptions, Simulation};

/// A swarm with all objects that the requests refer to.
const SWARM: &str = "
cluster:
  managers: [{name: manager1}]
  workers: [{name: worker1}, {name: worker2}, {name: alone, joined: false}]
";

const LINES: &str = "\
docker network create -d overlay --attachable --label a=b mynet
printf secret | docker secret create mysec -
printf config | docker config create mycfg -
docker service create --name api --detach app:1
docker service create --name web --detach -p 8080:80 --update-delay 1s --env A=1 --label tier=front \
    --constraint node.role==worker --limit-cpu 0.5 --limit-memory 50M --reserve-memory 20M \
    --health-cmd true --log-driver json-file --hostname h --mount type=volume,src=vol,dst=/v \
    --restart-condition any nginx:latest
docker service create --name sx --detach --secret mysec --config mycfg --network mynet app:1
docker service create --name each --detach --mode global app:1
docker service create --name jobs --detach --mode replicated-job --replicas 2 app:1
docker service update --detach --env-add B=2 web
tick 30s
";

fn console() -> Console {
    let (scenario, _) = ParsedScenario::parse(SWARM).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a swarm");
    for line in LINES.replace("\\\n", "").lines() {
        let answer = console.type_line(line);
        assert_eq!(answer.exit_code, 0, "{line}\n{}", answer.text);
    }
    console
}

/// Keys with user-defined contents, or with a spec, which has its own tests.
const OWN: [&str; 11] = [
    "Labels",
    "Options",
    "Attributes",
    "Env",
    "Containers",
    "Sysctls",
    "Spec",
    "Networks",
    "IndexConfigs",
    "Runtimes",
    "Hosts",
];

/// The paths of all values, with their types.
type Shape = BTreeSet<(String, String)>;

fn shape(value: &Value, path: &str, all: &mut Shape) {
    let kind = match value {
        Value::Object(fields) => {
            let is_own = OWN.iter().any(|own| path.ends_with(own));
            if !is_own && !fields.is_empty() {
                for (key, value) in fields {
                    let dot = if path.is_empty() { "" } else { "." };
                    shape(value, &format!("{path}{dot}{key}"), all);
                }
                return;
            }
            "object"
        }
        Value::Array(items) if !items.is_empty() => {
            for item in items {
                shape(item, &format!("{path}[]"), all);
            }
            return;
        }
        Value::Array(_) => {
            all.insert((format!("{path}[]"), "nothing".to_owned()));
            return;
        }
        Value::String(_) => "text",
        Value::Bool(_) => "flag",
        Value::Number(_) => "number",
        Value::Null => "null",
    };
    all.insert((path.to_owned(), kind.to_owned()));
}

fn ask(console: &mut Console, target: &str) -> Value {
    let request = Request::new("GET", target, "");
    let (answer, _) = console.ask("manager1", &request).expect("an answer");
    assert_eq!(answer.status, 200, "{target}: {}", answer.body);
    serde_json::from_str(&answer.body).expect("JSON")
}

/// The requests that return objects of a recorded kind, such as `services/X?insertDefaults=true`.
fn targets(console: &mut Console, kind: &str) -> Vec<String> {
    let Some((of, query)) = kind.split_once("/X") else {
        return vec![match kind {
            "containers" => "/containers/json?all=1".to_owned(),
            _ => format!("/{kind}"),
        }];
    };
    let names: &[&str] = match of {
        "containers" => {
            let all = ask(console, "/containers/json");
            let id = all[0]["Id"].as_str().expect("an id");
            return vec![format!("/containers/{id}/json")];
        }
        "tasks" => {
            let all = ask(console, "/tasks");
            let ids = all.as_array().into_iter().flatten();
            let ids = ids.filter_map(|task| task["ID"].as_str());
            return ids.map(|id| format!("/tasks/{id}")).collect();
        }
        "distribution" => return vec!["/distribution/app:1/json".to_owned()],
        "networks" => &["mynet", "ingress"],
        "nodes" => &["manager1", "worker1"],
        "services" => &["web", "sx", "each", "jobs"],
        "secrets" => &["mysec"],
        _ => &["mycfg"],
    };
    let targets = names.iter().map(|name| format!("/{of}/{name}{query}"));
    targets.collect()
}

/// Whether a path is one of these, inside one, or around one.
fn is_among(shape: &Shape, path: &str) -> bool {
    let is_within = |inner: &str, outer: &str| {
        let rest = inner.strip_prefix(outer);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let mut paths = shape.iter().map(|(path, _)| path.as_str());
    paths.any(|other| is_within(path, other) || is_within(other, path))
}

/// The keys that objects of the real engine have and ours lack, and vice versa.
#[test]
fn objects_have_the_keys_of_the_real_ones() {
    let mut console = console();
    let mut told = Vec::new();
    for part in include_str!("../../data/engine-objects.txt")
        .split("# ")
        .skip(1)
    {
        let (kind, lines) = part.split_once('\n').expect("a heading");
        let pairs = lines.lines().filter_map(|line| line.rsplit_once(' '));
        let real: Shape = pairs
            .map(|(path, kind)| (path.to_owned(), kind.to_owned()))
            .collect();
        let mut ours = Shape::new();
        for target in targets(&mut console, kind) {
            shape(&ask(&mut console, &target), "", &mut ours);
        }
        told.push(format!("# {kind}"));
        for (word, here, there) in [("missing", &real, &ours), ("more", &ours, &real)] {
            let alone = here.iter().filter(|(path, _)| !is_among(there, path));
            told.extend(alone.map(|(path, kind)| format!("{word}: {path} ({kind})")));
        }
    }
    told.push(String::new());
    expect_file!["../../data/engine-objects.expected"].assert_eq(&told.join("\n"));
}

/// The values at a path such as `Mounts.*`, apart from nulls.
fn found<'v>(value: &'v Value, path: &[&str]) -> Vec<&'v Value> {
    let inner: Vec<&Value> = match (path.first(), value) {
        (_, Value::Null) => return Vec::new(),
        (None, _) => return vec![value],
        (Some(&"*"), Value::Array(items)) => items.iter().collect(),
        (Some(&"*"), Value::Object(fields)) => fields.values().collect(),
        (Some(key), _) => value.get(key).into_iter().collect(),
    };
    inner.iter().flat_map(|it| found(it, &path[1..])).collect()
}

/// Clients index these fields without looking.
#[test]
fn fields_without_omitempty_are_always_sent() {
    let mut console = console();
    for line in [
        "docker volume create data",
        "docker run -d --name one -v data:/data -p 81:80 --health-cmd true nginx",
        "tick 40s",
    ] {
        assert_eq!(console.type_line(line).exit_code, 0, "{line}");
    }
    let task = ask(&mut console, "/tasks")[0]["ID"].clone();
    let names = [
        ("{node}", "manager1"),
        ("{service}", "web"),
        ("{task}", task.as_str().expect("an ID")),
        ("{secret}", "mysec"),
        ("{config}", "mycfg"),
        ("{network}", "mynet"),
        ("{volume}", "data"),
        ("{image}", "nginx"),
        ("{container}/stats", "one/stats?stream=false"),
        ("{container}", "one"),
        (
            "/events",
            &format!("/events?since={}", SimTime::ZERO.to_unix()),
        ),
    ];
    let (mut missing, mut count) = (BTreeSet::new(), 0);
    for part in include_str!("../../data/api-always-sent.txt")
        .split("GET ")
        .skip(1)
    {
        let (route, lines) = part.split_once('\n').expect("a route");
        let target = names
            .iter()
            .fold(route.to_owned(), |it, (from, to)| it.replace(from, to));
        let request = Request::new("GET", &target, "");
        let (answer, _) = console.ask("manager1", &request).expect("an answer");
        assert_eq!(answer.status, 200, "{target}: {}", answer.body);
        let answers = serde_json::Deserializer::from_str(&answer.body).into_iter::<Value>();
        let answers: Vec<Value> = answers.map(|it| it.expect("JSON")).collect();
        for (path, keys) in lines.lines().filter_map(|it| it.trim().split_once(": ")) {
            let steps: Vec<&str> = path.split('.').filter(|it| !it.is_empty()).collect();
            for object in answers.iter().flat_map(|it| found(it, &steps)) {
                count += 1;
                let absent = keys.split(' ').filter(|key| object.get(key).is_none());
                missing.extend(absent.map(|key| format!("{route} {path} {key}")));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
    assert!(count > 200, "only {count} objects were looked at");
}

/// The engine applies event filters; the client shows whatever it receives.
#[test]
fn only_the_events_that_are_asked_for() {
    let mut console = console();
    let mut kinds = |filters: &str| {
        let since = SimTime::ZERO.to_unix();
        let target = format!("/events?since={since}&filters={filters}");
        let (answer, _) = console
            .ask("manager1", &Request::new("GET", &target, ""))
            .expect("an answer");
        let lines = answer.body.lines();
        let events = lines.map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
        let kinds = events.filter_map(|event| event["Type"].as_str().map(str::to_owned));
        kinds
            .collect::<BTreeSet<String>>()
            .into_iter()
            .collect::<Vec<_>>()
    };
    assert_eq!(kinds("%7B%22type%22%3A%5B%22service%22%5D%7D"), ["service"]);
    assert!(kinds("").len() > 3);
}

/// Changes made through the API are saved as commands and can be replayed exactly.
#[test]
fn what_programs_do_can_be_saved() {
    let mut console = console();
    let spec = r#"{"Name":"made","Labels":{"it's":"a > b | c"},"TaskTemplate":{"ContainerSpec":
        {"Image":"nginx:1"}},"Mode":{"Replicated":{"Replicas":2}}}"#;
    for (method, target, body, status) in [
        ("POST", "/v1.50/services/create", spec, 201),
        ("GET", "/v1.50/services", "", 200),
        ("DELETE", "/v1.50/services/api", "", 200),
        ("POST", "/v1.50/swarm/leave?force=1", "", 200),
    ] {
        let node = if target.contains("leave") {
            "worker2"
        } else {
            "manager1"
        };
        let answer = console.ask(node, &Request::new(method, target, body));
        assert_eq!(answer.expect("an answer").0.status, status, "{target}");
        console.wait(2_000_000_000);
    }
    let saved = console.saved().to_yaml();
    let (scenario, _) = ParsedScenario::parse(&saved).expect("a scenario");
    let mut again = Simulation::start(&scenario, &RunOptions::default()).expect("a swarm");
    again.run_to_end();
    assert_eq!(again.fingerprint(), console.fingerprint(), "{saved}");
    let labels = &again
        .swarm()
        .kernel
        .store
        .service_by_name("made")
        .expect("it")
        .spec;
    assert_eq!(labels.annotations.labels["it's"], "a > b | c");
}

/// Requests that the real engine rejected are rejected here, too.
#[test]
fn requests_are_refused_in_the_words_of_the_real_one() {
    let mut console = console();
    for line in include_str!("../../data/engine-refusals.jsonl").lines() {
        let recorded: Value = serde_json::from_str(line).expect("JSON");
        let text = |key: &str| recorded[key].as_str().unwrap_or_default();
        let (method, target) = text("ask").split_once(' ').expect("a method");
        let request = Request::new(method, target, text("body"));
        let (answer, _) = console.ask(text("at"), &request).expect("an answer");
        let body: Value = serde_json::from_str(&answer.body).unwrap_or_default();
        let message = body["message"].as_str().unwrap_or(&answer.body);
        let without_ids = message.split(' ').map(|word| {
            let bare = word.trim_matches(['(', ')']);
            let is_id = bare.len() == 25 && bare.chars().all(|it| it.is_ascii_alphanumeric());
            let shown = if is_id { "ID" } else { bare };
            word.replace(bare, shown)
        });
        let ours = without_ids.collect::<Vec<_>>().join(" ");
        let expected = (&recorded["status"], text("message"));
        assert_eq!((&answer.status.into(), ours.as_str()), expected, "{line}");
    }
}

/// Sends a request to the engine of a machine. Returns status and body.
fn send(console: &mut Console, on: &str, ask: &str, body: &str) -> (u16, Value) {
    let (method, target) = ask.split_once(' ').expect("a method");
    let answer = console.ask(on, &Request::new(method, target, body));
    let (answer, _) = answer.expect("an answer");
    let body = serde_json::from_str(&answer.body).unwrap_or_default();
    (answer.status, body)
}

/// Requests of `docker stack deploy`, which sends empty strings, and of docker-py, which does not
/// use Go's capitalization.
#[test]
fn specs_of_real_clients_are_taken() {
    let mut console = console();
    let stack = r#"{"Name":"shop_web","Labels":{"com.docker.stack.namespace":"shop"},"TaskTemplate":
        {"ContainerSpec":{"Image":"nginx:1","Privileges":{"CredentialSpec":null,"SELinuxContext":null,
        "Seccomp":null,"AppArmor":null,"NoNewPrivileges":true}},"Resources":{"Reservations":
        {"GenericResources":[{"DiscreteResourceSpec":{"Kind":"gpu","Value":2}}]}},"ForceUpdate":0},
        "Mode":{"Replicated":{"Replicas":2}},"UpdateConfig":{"Parallelism":2,"Delay":1000000000,
        "FailureAction":"","MaxFailureRatio":0,"Order":""},"RollbackConfig":{"Parallelism":0,
        "MaxFailureRatio":0,"Order":""},"EndpointSpec":{}}"#;
    let python = r#"{"Name":"py","Mode":{"replicated":{"Replicas":5}},"TaskTemplate":
        {"ContainerSpec":{"Image":"nginx:1"},"unknown":{}}}"#;
    for body in [stack, python] {
        let (status, answer) = send(&mut console, "manager1", "POST /services/create", body);
        assert_eq!(status, 201, "{answer}");
    }
    let shown = ask(&mut console, "/services/shop_web");
    let update = &shown["Spec"]["UpdateConfig"];
    assert_eq!(
        [&update["Order"], &update["FailureAction"]],
        ["stop-first", "pause"]
    );
    assert_eq!(shown["Spec"]["RollbackConfig"]["Parallelism"], 0);
    let task = &shown["Spec"]["TaskTemplate"];
    assert_eq!(task["ContainerSpec"]["Privileges"]["NoNewPrivileges"], true);
    let generic = &task["Resources"]["Reservations"]["GenericResources"][0];
    assert_eq!(generic["DiscreteResourceSpec"]["Value"], 2);
    let shown = ask(&mut console, "/services/py");
    assert_eq!(shown["Spec"]["Mode"]["Replicated"]["Replicas"], 5);
}

/// The settings in the request apply to the new swarm.
#[test]
fn a_swarm_begins_with_the_settings_of_its_request() {
    let machines =
        "cluster: {managers: [{name: a, joined: false}], workers: [{name: b, joined: false}]}";
    let (scenario, _) = ParsedScenario::parse(machines).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("machines");
    let state = |console: &mut Console, on: &str| {
        let (_, info) = send(console, on, "GET /info", "");
        info["Swarm"]["LocalNodeState"].clone()
    };
    assert_eq!(state(&mut console, "a"), "inactive");
    let init = r#"{"ListenAddr":"0.0.0.0:2377","AdvertiseAddr":"127.0.0.1","DefaultAddrPool":
        ["10.20.0.0/16"],"SubnetSize":25,"Spec":{"Labels":{"of":"test"},"Orchestration":
        {"TaskHistoryRetentionLimit":2},"Raft":{"SnapshotInterval":5000},"EncryptionConfig":
        {"AutoLockManagers":true}}}"#;
    let (status, node) = send(&mut console, "a", "POST /swarm/init", init);
    assert_eq!(status, 200, "{node}");
    assert_eq!(
        node,
        send(&mut console, "a", "GET /info", "").1["Swarm"]["NodeID"]
    );
    let (_, swarm) = send(&mut console, "a", "GET /swarm", "");
    assert_eq!(swarm["DefaultAddrPool"][0], "10.20.0.0/16");
    assert_eq!(swarm["SubnetSize"], 25);
    let spec = &swarm["Spec"];
    assert_eq!(spec["Labels"]["of"], "test");
    assert_eq!(spec["Orchestration"]["TaskHistoryRetentionLimit"], 2);
    assert_eq!(spec["Raft"]["SnapshotInterval"], 5000);
    assert_eq!(spec["EncryptionConfig"]["AutoLockManagers"], true);
    // The other machines join with the data from the first one.
    let token = swarm["JoinTokens"]["Worker"].as_str().expect("a token");
    let address = send(&mut console, "a", "GET /info", "").1["Swarm"]["NodeAddr"].clone();
    let address = address.as_str().expect("an address");
    let join = format!(r#"{{"RemoteAddrs":["{address}:2377"],"JoinToken":"{token}"}}"#);
    assert_eq!(send(&mut console, "b", "POST /swarm/join", &join).0, 200);
    assert_eq!(state(&mut console, "b"), "active");
    assert_eq!(send(&mut console, "b", "POST /swarm/join", &join).0, 503);
    assert_eq!(send(&mut console, "b", "POST /swarm/leave", "").0, 200);
    assert_eq!(state(&mut console, "b"), "inactive");
    assert_eq!(send(&mut console, "a", "POST /swarm/leave", "").0, 503);
}

#[test]
fn statuses_are_those_of_the_real_engine() {
    let mut console = console();
    let container = ask(&mut console, "/containers/json");
    let id = container[0]["Id"].as_str().expect("an id").to_owned();
    let network = |rest: &str| format!(r#"{{"Name":"new","Driver":"overlay"{rest}}}"#);
    let config = r#"{"Name":"filled","Data":"YQ==","Templating":{"Name":"golang"}}"#;
    for (ask, body, status) in [
        ("POST /networks/create", network("").as_str(), 201),
        (
            "POST /networks/create",
            &network(r#","Scope":"swarm""#),
            409,
        ),
        (
            "POST /networks/create",
            r#"{"Name":"bare","Scope":"swarm"}"#,
            201,
        ),
        (
            "POST /networks/create",
            r#"{"Name":"bridge","Driver":"overlay"}"#,
            403,
        ),
        ("DELETE /networks/new", "", 204),
        ("POST /configs/create", config, 201),
        ("POST /containers/create", "{}", 400),
        ("POST /containers/create", r#"{"Image":"unpulled"}"#, 404),
        (
            "POST /networks/create",
            r#"{"Name":"own","Scope":"local"}"#,
            201,
        ),
        ("POST /networks/prune?filters={\"no\":[\"x\"]}", "", 400),
        ("POST /volumes/create", r#"{"Name":"data"}"#, 201),
        ("DELETE /volumes/data", "", 204),
        ("GET /system/df", "", 200),
        ("POST /services/create", r#"{"Name":"x"}"#, 400),
        (
            "POST /services/web/update?version=1",
            r#"{"Name":"web"}"#,
            400,
        ),
        (&format!("POST /containers/{id}/kill?signal=NO"), "", 400),
        (&format!("DELETE /containers/{id}"), "", 409),
        (&format!("POST /containers/{id}/stop?t=1"), "", 204),
        (&format!("POST /containers/{id}/stop"), "", 304),
        (&format!("POST /containers/{id}/kill"), "", 409),
        (&format!("DELETE /containers/{id}"), "", 204),
        (&format!("DELETE /containers/{id}"), "", 404),
        ("POST /swarm/unlock", r#"{"UnlockKey":""}"#, 409),
        // These objects exist on other nodes only; the last one does not exist.
        ("GET /images/library/nginx/history", "", 501),
        ("POST /commit", "{}", 501),
        ("GET /nothing", "", 404),
    ] {
        let (given, answer) = send(&mut console, "manager1", ask, body);
        assert_eq!(given, status, "{ask}: {answer}");
    }
    let filled = ask(&mut console, "/configs/filled");
    assert_eq!(filled["Spec"]["Templating"]["Name"], "golang");
    let mut request = Request::new("POST", "/configs/create", r#"{"Name":"c","Data":"YQ=="}"#);
    "application/json; charset=utf-8".clone_into(&mut request.content_type);
    let (answer, _) = console.ask("manager1", &request).expect("an answer");
    assert_eq!(answer.status, 201, "{}", answer.body);
}
