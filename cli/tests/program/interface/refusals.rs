//! The place where an error arises decides whether it is the simulator's own, and its words do not.

use serde_json::{Value, json};

use crate::run;

const API: &str = "curl -s --unix-socket /var/run/docker.sock http://localhost";

fn is_simulated(line: &str) -> bool {
    let scenario = json!({"cluster": {"managers": 1}, "steps": [
        {"run": "docker service create -d --name web -p 80:80 nginx"},
        {"at": "10s", "run": line, "fails": true},
    ]});
    let (out, err, _) = run(&["run", "-", "--format=json"], &scenario.to_string());
    let result: Value = serde_json::from_str(&out).expect(&err);
    result["verdict"]["not_simulated"] == json!([])
}

fn deploying(keys: &str) -> String {
    format!("echo 'services: {{a: {{image: nginx, {keys}}}}}' | docker stack deploy -c - s")
}

#[test]
fn a_refusal_of_docker_may_quote_any_words() {
    for words in ["not simulated", "over the limit of", "nested too deeply"] {
        for line in [
            format!("docker service rm '{words}'"),
            format!("docker service scale '{words}=2'"),
            format!("docker service create --constraint '{words}' nginx"),
            format!("docker secret create a '{words}'"),
            deploying(&format!("networks: [{words}]")),
        ] {
            assert!(is_simulated(&line), "{line}");
        }
    }
}

#[test]
fn what_docker_itself_has_not_implemented_is_simulated() {
    for line in [
        ["", "deploy: {mode: global}"].map(deploying).join("; "),
        format!(
            "docker run -d --name own --log-driver none nginx; {API}/containers/own/logs?stdout=1"
        ),
    ] {
        assert!(is_simulated(&line), "{line}");
    }
}

#[test]
fn an_error_of_the_simulator_keeps_its_kind_on_every_way() {
    let nested = "{{if .}}".repeat(70);
    let doubled = format!("{{{{.{}}}}}", "|json".repeat(30));
    for line in [
        "docker service create -d --replicas 100001 nginx",
        "docker service update -d --replicas 100001 web",
        "docker service scale -d none=1 web=100001",
        "sh -c \"docker swarm update --external-ca protocol=cfssl,url=a,cacert=$HOME\"",
        "sh -c 'f() { a; }'",
        "eval '[[ a ]]'",
        "echo 'a 5> b' | sh",
        "sh -c 'true &'",
        "wget -O /etc/fstab 127.0.0.1",
        "docker run -d --name own -v /etc:/h nginx; docker cp /etc/hosts own:/h/fstab",
        "docker stack deploy -c - s",
        &format!("docker node ls --format \"$(echo '{nested}')\""),
        &format!("docker info --format \"$(echo '{nested}')\""),
        &format!("docker events --format \"$(echo '{nested}')\""),
        &format!("docker node inspect self --format '{doubled}'"),
        &format!("{API}/images/nginx/history"),
        &deploying("deploy: {replicas: 100001}"),
        &deploying("stop_grace_period: -1s"),
        &deploying("credential_spec: {config: a}"),
        &deploying("volumes: [{type: image, source: a, target: /a}]"),
        &deploying(&format!("x-a: {}{}", "[".repeat(300), "]".repeat(300))),
    ] {
        assert!(!is_simulated(line), "{line}");
    }
}
