//! Every flag and every field of the Engine API has an effect, is refused, or is listed in `docs/reference/ignored.md`.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use swarmlab_core::internal::docker::cli::flags::FlagKind;
use swarmlab_core::internal::docker::cli::tree::{CommandSpec, ROOT};
use swarmlab_core::internal::docker::cli::{Failure, parse};
use swarmlab_core::internal::shell::{quoted, split};
use swarmlab_core::lab::{Lab, Session};

/// The pairs of a table of the page: each code of the first column with each of the second.
fn listed(heading: &str) -> BTreeSet<(String, String)> {
    let page = include_str!("../../../../docs/reference/ignored.md");
    let section = page
        .split("\n## ")
        .find(|it| it.starts_with(heading))
        .expect("a section");
    let codes = |cell: &'static str| cell.split('`').skip(1).step_by(2);
    let rows = section
        .lines()
        .filter(|line| line.starts_with("| `"))
        .map(|line| line.split('|').collect::<Vec<_>>());
    rows.flat_map(|cells| {
        codes(cells[1])
            .flat_map(move |a| codes(cells[2]).map(move |b| (a.to_owned(), b.to_owned())))
    })
    .collect()
}

/// Valid values for every kind of flag. The first that parses is used.
const VALUES: &str = "7 7s k=7 10.0.0.0/8 10.0.0.7 h:10.0.0.7 target=/x spread=node.id nofile=7 file://x global drain \
                      never json rollback continue start-first on-failure dnsrr manager container multi all mount hyperv protocol=cfssl,url=https://ca";

fn unread_flags(spec: &CommandSpec, path: &str, unread: &mut BTreeSet<(String, String)>) -> usize {
    let below =
        |child: &CommandSpec| unread_flags(child, &format!("{path} {}", child.name), unread);
    // `docker container run` is `docker run`.
    let is_alias = |child: &&CommandSpec| {
        path == "docker container" && ROOT.child("docker", child.name).is_some()
    };
    let count: usize = spec
        .children
        .iter()
        .filter(|it| !is_alias(it))
        .map(below)
        .sum();
    let arguments = match path {
        "docker" => "ps".to_owned(),
        "docker service scale" => "a=1".to_owned(),
        _ => "aa ".repeat(
            (0..3)
                .find(|&count| spec.args.complaint(count).is_none())
                .expect("an arity"),
        ),
    };
    // Flags that others need beside them.
    let context = match path {
        "docker update" => "--cpus 1",
        "docker service create" => "--log-driver local --limit-memory 1g",
        "docker volume create" => "--group g",
        _ => "",
    };
    let parsed =
        |flag: &str| parse(&split(&format!("{path} {context} {flag} {arguments}")).expect("words"));
    for flag in spec.flags() {
        let values = if flag.kind == FlagKind::Bool {
            "true false"
        } else {
            VALUES
        };
        let results: Vec<_> = values
            .split_whitespace()
            .map(|value| parsed(&format!("--{}={value}", flag.name)))
            .collect();
        let is_read = results.iter().all(Result::is_err)
            || results.iter().any(|it| match it {
                Ok(_) => *it != parsed(""),
                Err(output) => output.failure == Failure::NotSimulated || output.exit_code == 0,
            });
        // `engines_are_chosen` tests these.
        if !is_read && (path != "docker" || !matches!(flag.name, "host" | "context" | "version")) {
            unread.insert((
                path.trim_start_matches("docker ").to_owned(),
                format!("--{}", flag.name),
            ));
        }
    }
    count + spec.flags().count()
}

/// The commands that read their flags when they run, `service update` and `swarm`, have tests of each flag.
#[test]
fn no_flag_is_dropped() {
    let mut unread = BTreeSet::new();
    assert!(unread_flags(&ROOT, "docker", &mut unread) > 650);
    let differences: Vec<_> = unread
        .symmetric_difference(&listed("Flags"))
        .map(|(a, b)| format!("{a} {b}"))
        .collect();
    assert_eq!(differences.join(", "), "");
}

#[test]
fn engines_are_chosen() {
    let mut swarm = Lab::cluster(1, 2).start().expect("a cluster");
    for (line, expected) in [
        ("docker -H ssh://me@worker1", "worker1"),
        ("docker --host=tcp://worker2:2375", "worker2"),
        ("docker --context worker1", "worker1"),
        ("DOCKER_HOST=worker2 docker", "worker2"),
        ("DOCKER_CONTEXT=worker1 docker", "worker1"),
        ("DOCKER_HOST=worker2 docker -c worker1", "worker1"),
        (
            "DOCKER_HOST=worker2 docker -H unix:///var/run/docker.sock",
            "manager1",
        ),
        ("docker --context staging", "context not found"),
        ("docker -H staging", "no such host"),
        ("docker -H worker1 -c worker2", "conflicting options"),
    ] {
        let said = swarm
            .docker(&format!("{line} info -f '{{{{.Name}}}}'"))
            .map_or_else(|it| it.to_string(), |it| it.stdout);
        assert!(
            said == format!("{expected}\n") || expected.contains(' ') && said.contains(expected),
            "{line}: {said}"
        );
    }
    // Files are those of the client, and containers those of the engine.
    let line = "echo A=here > vars; export DOCKER_HOST=worker1; docker run -d --name box nginx >/dev/null; docker exec --env-file vars box printenv A";
    assert_eq!(swarm.docker(line).expect("it runs").stdout, "here\n");
    assert_eq!(
        swarm
            .docker_at("worker1", "docker ps --format '{{.Names}}'")
            .expect("it runs")
            .stdout,
        "box\n"
    );
}

/// The response to a request, and what the engine then shows.
fn effect(swarm: &Session, route: &str, body: &Value) -> (bool, String) {
    let mut swarm = swarm.fork();
    let mut ask = |words: &str| {
        swarm
            .docker(&format!(
                "curl -s --unix-socket /var/run/docker.sock {words}"
            ))
            .expect("an answer")
            .stdout
    };
    let object = route
        .replace("containers/create", "containers/it/json")
        .replace("/create", "/it")
        .replace("/update", "");
    let before: Value = serde_json::from_str(&ask(&format!("localhost{object}"))).expect("JSON");
    let (version, body) = (&before["Version"]["Index"], quoted(&body.to_string()));
    let answer = ask(&format!(
        "-H 'Content-Type: application/json' -d {body} 'localhost{route}?name=it&version={version}'"
    ));
    (
        !answer.starts_with("{\"message\""),
        answer + &ask(&format!("localhost{object}")),
    )
}

/// A valid request, to which one field is added.
fn base(route: &str, path: &str) -> Value {
    let kind = ["Bind", "Tmpfs", "Image"]
        .into_iter()
        .find(|it| path.contains(&format!("{it}Options")))
        .unwrap_or("volume")
        .to_lowercase();
    let source = match kind.as_str() {
        "bind" => "/srv",
        "tmpfs" => "",
        _ => "data",
    };
    let mounts = json!([{"Type": kind, "Source": source, "Target": "/mnt"}]);
    match route {
        "/services/create" => {
            json!({"Name": "it", "EndpointSpec": {"Ports": [{"TargetPort": 80}]}, "TaskTemplate": {
                "Networks": if path.starts_with("Networks") { json!([]) } else { json!([{"Target": "back"}]) },
                "ContainerSpec": {"Image": "nginx", "Mounts": mounts,
                    "Secrets": [{"SecretName": "one", "File": {"Name": "a"}}], "Configs": [{"ConfigName": "one", "File": {"Name": "b"}}]},
            }})
        }
        "/containers/create" => {
            json!({"Image": "nginx", "HostConfig": {"Mounts": mounts, "NetworkMode": "back"}})
        }
        "/networks/create" if path == "Scope" => json!({"Name": "it"}),
        "/networks/create" => {
            json!({"Name": "it", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "10.9.0.0/24"}]}})
        }
        "/nodes/manager1/update" => json!({"Role": "manager", "Availability": "active"}),
        "/swarm/update" => {
            json!({"CAConfig": {"ExternalCAs": [{"Protocol": "cfssl", "URL": "https://ca"}]}})
        }
        _ => json!({"Name": "it", "Data": "YQ=="}),
    }
}

fn drop_nulls(value: &mut Value) {
    if let Value::Object(fields) = value {
        fields.retain(|_, it| !it.is_null());
        fields.values_mut().for_each(drop_nulls);
    }
}

fn set(object: &mut Value, path: &str, value: Value) {
    *path.split('.').fold(object, |object, key| {
        if key == "0" && object.get(0).is_none() {
            *object = json!([null]);
        }
        if key == "0" {
            &mut object[0]
        } else {
            &mut object[key]
        }
    }) = value;
}

#[test]
fn no_field_of_a_request_is_dropped() {
    let mut swarm = Lab::cluster(1, 0).start().expect("a cluster");
    let setup = "docker pull nginx && docker network create -d overlay --attachable back && echo a | docker secret create one - && echo a | docker config create one -";
    swarm.docker(setup).expect("it runs");
    let (listed, mut used, mut dropped, mut route) =
        (listed("Engine API"), BTreeSet::new(), Vec::new(), "");
    for line in include_str!("../../data/api-fields.txt").lines().skip(1) {
        let Some((path, value)) = line.split_once(' ') else {
            route = line;
            let (is_valid, answer) = effect(&swarm, route, &base(route, ""));
            assert!(is_valid, "{route}: {answer}");
            continue;
        };
        let (mut body, mut without) = (base(route, path), base(route, path));
        set(&mut body, path, serde_json::from_str(value).expect("JSON"));
        set(&mut without, path, Value::Null);
        drop_nulls(&mut without);
        let with = effect(&swarm, route, &body);
        if with.0
            && (with == effect(&swarm, route, &without)
                || body != base(route, path) && with == effect(&swarm, route, &base(route, path)))
        {
            let field = format!(".{}.", path.replace(".0", ""));
            match listed.iter().find(|(routes, name)| {
                route.starts_with(routes) && field.contains(&format!(".{name}."))
            }) {
                Some(row) => drop(used.insert(row.clone())),
                None => dropped.push(format!("{route} {path}")),
            }
        }
    }
    assert!(dropped.is_empty(), "\n{}", dropped.join("\n"));
    assert_eq!(
        listed.difference(&used).count(),
        0,
        "{:?}",
        listed.difference(&used).collect::<Vec<_>>()
    );
}
