//! The mask hides a value where a report quotes it, and changes nothing else.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use proptest::prelude::*;
use proptest::sample::Index;
use serde_json::{Value, json};

use crate::run_in;

/// Each service goes wrong in a way that makes reports quote its spec.
const STACK: &str = r#"
services:
  web:
    image: nginx
    env_file: unused.env
    deploy:
      labels:
      - traefik.http.routers.web.rule=Host(`${WORD}.test`) && PathPrefix(`/${WORD}`)
      - traefik.http.services.web.loadbalancer.server.port=80
      - traefik.http.routers.${WORD}.rule=Host(`b.test`)
      - traefik.http.routers.${WORD}.middlewares=${WORD}
  proxy:
    image: traefik:v3.6.1
    command: --providers.swarm --entrypoints.web.address=:80
    ports: ["80:80"]
    volumes: [/var/run/docker.sock:/var/run/docker.sock]
    deploy: {placement: {constraints: [node.role==manager]}}
  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD: "${WORD}"}
    volumes: ["/srv/${WORD}:/var/lib/postgresql/data", "rows:/${WORD}"]
    deploy: {update_config: {order: start-first}}
  twin:
    image: postgres:16
    environment: {POSTGRES_PASSWORD: "${WORD}"}
    volumes: ["/srv/${WORD}:/var/lib/postgresql/data"]
    healthcheck: {test: "${WORD}", interval: 2s}
  job:
    image: alpine
    command: ["${WORD}"]
    labels: ["${WORD}=1"]
    deploy: {restart_policy: {max_attempts: 1}}
volumes: {rows: {}}
"#;

/// `@@` stands for the value, written out.
const SCENARIO: &str = r"
cluster: {managers: 1, workers: 1}
environment: {WORD: '@@'}
until: 90s
steps:
- run: docker stack deploy -d -c app.yml app
- {at: 20s, run: 'docker service update -d --force --env-add A=@@ app_db'}
- {at: 30s, crash: worker1}
- {at: 50s, recover: worker1}
operations: {only: [run], commands: ['docker service update -d --env-add A=@@ app_web']}
expect:
- {at: end, output_of: 'echo $WORD @@', lacks: '@@'}
- {at: end, service: app_db, mounts: [/none]}
";

/// A scenario whose commands fail, wait for ever or reach no leader.
const FAILING: &str = r"
cluster: {managers: 3}
environment: {WORD: '@@'}
steps:
- run: docker service create -d --name a --env-file unused.env --user $WORD alpine $WORD
- run: docker service create --name b -e A=@@ --constraint node.labels.a==b nginx
- run: docker service create --replicas $WORD nginx
- run: cat /$WORD
- {at: 30s, crash: manager2}
- {at: 30s, crash: manager3}
- {at: 60s, run: 'docker service create -e A=@@ x'}
";

const COMMANDS: [&str; 17] = [
    "plan app.yml --nodes 1+1 @",
    "plan app.yml --against s.yaml --no-remedies @",
    "size app.yml --no-remedies @",
    "check app.yml --nodes 1+1 --kind power --runs 2 --ties by-name @",
    "check s.yaml --kind power --runs 2 --no-remedies --ties by-name --format jsonl @",
    "check s.yaml --depth 1 --runs 2 --no-remedies --ties by-name --format jsonl @",
    "maintain s.yaml --order worker1 @",
    "run s.yaml @",
    "run s.yaml --format jsonl",
    "run s.yaml --vary workers=2 --seeds 1 @",
    "sweep s.yaml --seeds 1 --format json",
    "explain s.yaml app_job.1",
    "run f.yaml @",
    "run f.yaml --vary managers=5 --seeds 1 @",
    "sweep f.yaml --seeds 1",
    "compare s.yaml f.yaml",
    "compare s.yaml f.yaml --format json",
];

fn folder(word: &str) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in [
        ("app.yml", STACK),
        ("s.yaml", SCENARIO),
        ("f.yaml", FAILING),
        ("unused.env", ""),
    ] {
        std::fs::write(folder.path().join(name), text.replace("@@", word)).expect("a file");
    }
    folder
}

/// Returns the exit code of a command, and all that it prints and reports.
fn said(folder: &Path, line: &str, word: &str) -> (Option<i32>, String) {
    let line = line.replace('@', "--report r.md --report r.json");
    let (out, error, code) = run_in(
        folder,
        &line.split(' ').collect::<Vec<_>>(),
        &[("WORD", word)],
    );
    assert!(matches!(code, Some(0 | 1)), "{line}: {error}");
    let mut all = out + &error;
    for path in ["r.md", "r.json"].map(|it| folder.join(it)) {
        all += &std::fs::read_to_string(&path).unwrap_or_default();
        let _ = std::fs::remove_file(path);
    }
    (code, all)
}

/// Returns the inputs, and all that their runs have printed or stored in specs, in lower case.
fn quotable(folder: &Path) -> String {
    let mut all = [STACK, SCENARIO, FAILING].concat();
    for file in ["s.yaml", "f.yaml"] {
        let (_, trace) = said(
            folder,
            &format!("run {file} --format jsonl --show-values"),
            "",
        );
        for line in trace.lines() {
            let record: Value = serde_json::from_str(line).expect("JSON");
            let _ = match record["kind"].as_str() {
                Some("output") => write!(all, "{}", record["text"]),
                Some("change") => write!(all, "{}", record["value"]),
                _ => Ok(()),
            };
        }
    }
    all.to_lowercase()
}

/// Fingerprints and the IDs of batches are hashes of the input.
fn without_hashes(text: &str) -> Vec<&str> {
    let is_hash =
        |it: &&str| it.len() == 17 && it.bytes().take(16).all(|it| it.is_ascii_hexdigit());
    text.split_inclusive(|it: char| !it.is_alphanumeric())
        .filter(|it| !is_hash(it))
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1, max_shrink_iters: 0, failure_persistence: None, ..ProptestConfig::default() })]

    /// One case tries 300 values for each command. They are words of its own report.
    #[test]
    fn a_variable_that_no_report_quotes_changes_no_output(picks in prop::collection::vec(any::<Index>(), 300).no_shrink()) {
        let folder = folder("zqmarker");
        let quotable = quotable(folder.path());
        for line in COMMANDS {
            let with = |values: &[&str]| {
                let lines: Vec<String> = picks.iter().enumerate().map(|(at, it)| format!("V{at}={}", it.get(values))).collect();
                std::fs::write(folder.path().join("unused.env"), lines.join("\n")).expect("a file");
                said(folder.path(), line, "zqmarker")
            };
            let (code, plain) = with(&["qzneutral"]);
            let words: BTreeSet<&str> = plain.split(|it: char| !it.is_alphabetic()).filter(|it| it.len() > 3).collect();
            let words: Vec<&str> = words.into_iter().filter(|it| !quotable.contains(&it.to_lowercase())).collect();
            let (other_code, other) = with(&words);
            let (plain, other) = (without_hashes(&plain), without_hashes(&other));
            let same = plain.iter().zip(&other).take_while(|(a, b)| a == b).count();
            let near = |all: &[&str]| all[same.saturating_sub(20)..all.len().min(same + 20)].concat();
            assert_eq!((code, near(&plain)), (other_code, near(&other)), "{line}");
        }
    }

    #[test]
    fn a_quoted_value_is_hidden_and_the_verdict_stays(word in "zq[a-z]{6,10}") {
        let folder = folder(&word);
        for line in COMMANDS {
            let (code, hidden) = said(folder.path(), line, &word);
            let (open_code, open) = said(folder.path(), &format!("{line} --show-values"), &word);
            prop_assert!(open.contains(&word), "{line} quotes nothing");
            prop_assert_eq!(hidden.split(['\n', '{']).find(|it| it.contains(&word)), None, "{}", line);
            let failing = |text: &str| text.matches("\"fails\": true").count();
            prop_assert_eq!((code, failing(&hidden)), (open_code, failing(&open)), "{}", line);
        }
    }
}

#[test]
fn a_route_hides_its_former_path_and_its_unknown_upstream() {
    let folder = folder("");
    let write =
        |name: &str, text: &str| std::fs::write(folder.path().join(name), text).expect("a file");
    write(
        "n.conf",
        "server { listen 80; resolver 127.0.0.11; location / { set $up ${UP}; proxy_pass http://$up; } }",
    );
    write("n.yml", "
services:
  n: {image: nginx, ports: ['80:80'], environment: [UP=zqformer], configs: [{source: n, target: /etc/nginx/templates/default.conf.template}]}
configs: {n: {file: n.conf}}");
    write("old.yaml", "
cluster:
  managers: 1
  services:
  - Name: app_web
    Labels:
      com.docker.stack.namespace: app
      traefik.http.routers.web.rule: PathPrefix(`/zqformer`)
      traefik.http.services.web.loadbalancer.server.port: '80'
    TaskTemplate: {ContainerSpec: {Image: nginx}, Networks: [Target: app_default]}
  networks: [{Name: app_default, Labels: {com.docker.stack.namespace: app}}]
steps:
- run: >
    docker service create -d --name app_proxy -l com.docker.stack.namespace=app -p 80:80 --network app_default
    --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock
    traefik:v3.6.1 --providers.swarm --entrypoints.web.address=:80");
    for (line, quote) in [
        ("plan n.yml @", "zqformer had no serving task"),
        (
            "plan app.yml --against old.yaml --no-remedies @",
            ":80/zqformer",
        ),
    ] {
        let (_, open) = said(folder.path(), &format!("{line} --show-values"), "zqpresent");
        let (_, hidden) = said(folder.path(), line, "zqpresent");
        assert!(open.contains(quote), "{open}");
        assert!(!hidden.contains("zqformer"), "{hidden}");
    }
}

#[test]
fn a_resumed_search_prints_what_a_fresh_one_does() {
    let folder = folder("zqmarker");
    // These are words of the records that no run quotes.
    std::fs::write(
        folder.path().join("unused.env"),
        "A=replica\nB=because\nC=behind\nD=holds\nE=outcome\nF=serving",
    )
    .expect("a file");
    for (index, line) in [
        "check s.yaml --kind power --runs 3 --no-remedies --ties by-name --format jsonl @",
        "check s.yaml --depth 1 --runs 2 --no-remedies --ties by-name --format jsonl @",
        "sweep s.yaml --seeds 1 --format jsonl",
    ]
    .iter()
    .enumerate()
    {
        let with = |more: &str| said(folder.path(), &format!("{line}{more}"), "zqmarker");
        let resume = format!(" --resume {index}.jsonl");
        assert!(
            with(&format!("{resume} --show-values"))
                .1
                .contains("zqmarker"),
            "{line}"
        );
        assert_eq!(with(&resume), with(""), "{line}");
    }
}

#[test]
fn an_error_keeps_its_own_words_whatever_other_lines_set() {
    let folder = folder("");
    let error = |value: &str| {
        let text = format!(
            "environment: {{A: {value}}}\ncluster: {{managers: 1}}\ntraffic: [to: 'manager1:80']\nuntil: zqmarker"
        );
        std::fs::write(folder.path().join("b.yaml"), text).expect("a file");
        run_in(folder.path(), &["run", "b.yaml"], &[]).1
    };
    assert!(error("other").contains("`rate` is missing"));
    assert_eq!(error("missing"), error("other"));
    assert!(error("other").contains("zqmarker") && !error("zqmarker").contains("zqmarker"));
}

/// Commands with a credential, which `@@` stands for.
const CREDENTIALS: [&str; 6] = [
    "server --password @@ --verbose",
    "server --api-key=@@",
    "redis-server --requirepass @@",
    "curl -u admin:@@ http://localhost/",
    "mysqladmin ping -p@@",
    "redis-cli -a @@ ping",
];

/// Returns a scenario for each way to give a command to a service, which then prints its spec in several layouts. The
/// first `split` words are the entrypoint where a form has one.
fn forms_of(command: &str, split: usize) -> Vec<Value> {
    let words: Vec<&str> = command.split(' ').collect();
    let (head, tail) = words.split_at(split);
    let (head_line, tail_line) = (head.join(" "), tail.join(" "));
    let [cmd, shell] = [[&["CMD"], &words[..]].concat(), vec!["CMD-SHELL", command]];
    let scenario = |services: Value, files: Value, first: &str| {
        let lines = [
            first,
            "docker service inspect s_a",
            "docker service inspect --pretty s_a",
            "docker service inspect --format '{{json .Spec}} {{.Spec.TaskTemplate.ContainerSpec.Args}}' s_a",
        ];
        let steps = lines.map(|it| json!({"after": "1s", "run": it}));
        json!({"cluster": {"managers": 1, "services": services}, "files": files, "steps": steps, "until": "9s"})
    };
    let stacks = [
        json!({"command": command}),
        json!({"command": words}),
        json!({"entrypoint": command}),
        json!({"entrypoint": words}),
        json!({"entrypoint": head, "command": tail}),
        json!({"entrypoint": head_line, "command": tail}),
        json!({"entrypoint": head, "command": tail_line}),
        json!({"entrypoint": ["sh", "-c"], "command": [command]}),
        json!({"healthcheck": {"test": command}}),
        json!({"healthcheck": {"test": cmd}}),
        json!({"healthcheck": {"test": shell}}),
    ];
    let stacks = stacks.into_iter().map(|mut service| {
        service["image"] = json!("postgres");
        let file = json!({"services": {"a": service}}).to_string();
        let line = "docker stack config -c s.yml; docker stack deploy -d -c s.yml s";
        scenario(json!([]), json!({"s.yml": file}), line)
    });
    let create = "docker service create -d --name s_a";
    let lines = [
        format!("{create} postgres {command}"),
        format!("{create} --entrypoint '{command}' postgres"),
        format!("{create} --entrypoint '{head_line}' postgres {tail_line}"),
        format!("{create} --health-cmd '{command}' postgres"),
        format!("{create} postgres; docker service update -d --args '{command}' s_a"),
        format!(
            "{create} postgres; docker service update -d --args '{tail_line}' --entrypoint '{head_line}' s_a"
        ),
    ];
    let containers = [
        json!({"Args": words}),
        json!({"Command": head, "Args": tail}),
        json!({"Healthcheck": {"Test": cmd}}),
    ];
    let specs = containers.into_iter().flat_map(|mut container| {
        container["Image"] = json!("postgres");
        let spec = json!({"Name": "s_a", "TaskTemplate": {"ContainerSpec": container}});
        let post = |data: &str| format!("curl -s --unix-socket /var/run/docker.sock -H 'Content-Type: application/json' -d {data} http://localhost/services/create");
        [
            scenario(json!([spec]), json!({}), "true"),
            scenario(json!([]), json!({}), &post(&format!("'{spec}'"))),
            scenario(json!([]), json!({"a.json": format!("{spec:#}")}), &post("@a.json")),
        ]
    });
    let lines = lines.iter().map(|it| scenario(json!([]), json!({}), it));
    stacks.chain(lines).chain(specs).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1, max_shrink_iters: 0, failure_persistence: None, ..ProptestConfig::default() })]

    /// A marker of three letters is not searched for by itself, so only its place can give it away.
    #[test]
    fn a_credential_is_hidden_in_every_form_of_a_command(
        markers in ("zq[a-z]{6,10}", "Z[A-Z]q"),
        splits in prop::collection::vec(any::<Index>(), 2 * CREDENTIALS.len()),
    ) {
        let (folder, mut leaks) = (folder(""), Vec::new());
        let all = CREDENTIALS.iter().flat_map(|it| [(it, &markers.0), (it, &markers.1)]);
        for ((command, marker), split) in all.zip(splits) {
            let command = command.replace("@@", marker);
            // Docker prints an entrypoint apart from its arguments, so a short marker stays with the word before it.
            let splits = command.split(' ').enumerate().skip(1).filter(|it| it.1.len() > 3 || it.1 != marker);
            for scenario in forms_of(&command, split.get(&splits.collect::<Vec<_>>()).0) {
                std::fs::write(folder.path().join("c.yaml"), scenario.to_string()).expect("a file");
                let (_, text) = said(folder.path(), "run c.yaml --format jsonl", "");
                prop_assert!(text.contains("ContainerSpec"), "{scenario} prints no spec");
                if text.contains(marker) {
                    leaks.push(scenario.to_string());
                }
            }
        }
        prop_assert!(leaks.is_empty(), "{} leaks, such as {:?}", leaks.len(), leaks.first());
    }
}

#[test]
fn a_credential_in_a_list_is_hidden_if_its_file_has_a_mistake() {
    let folder = folder("");
    for command in [
        "[server, --password, zqmarker, {]",
        "\n    - server\n    - --password\n    - \"zqmarker\n   ]",
        "[server, --password, $zqmarker]",
    ] {
        let text = format!("services:\n  a:\n    image: a\n    command: {command}\n");
        std::fs::write(folder.path().join("b.yml"), text).expect("a file");
        let (out, error, _) = run_in(folder.path(), &["run", "b.yml"], &[]);
        assert!(
            !format!("{out}{error}").contains("zqmarker"),
            "{out}{error}"
        );
    }
}
