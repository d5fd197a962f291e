//! What the core finds in something that is about to be shared or stored.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::json;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::import::may_hold_secrets;
use swarmlab_core::internal::mask::{
    Audience, PlaceholderRequest, SharedContent, find_secrets, with_placeholders,
};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

use crate::{law_case_count, run};

/// Lines that hold the secret `VALUE`, each with the name under which a message lists it.
const LINES: [(&str, &str); 30] = [
    ("docker service create -d -e TOKEN=VALUE nginx", "TOKEN"),
    ("docker service create -d --env='word=VALUE' nginx", "word"),
    (
        "docker service create -d redis --requirepass VALUE",
        "--requirepass",
    ),
    (
        "docker service create -d app postgres://u:VALUE@db",
        "postgres://u",
    ),
    ("docker service create -d app mysql -pVALUE", "-p"),
    ("echo VALUE | docker secret create -l a=b word -", "word"),
    ("echo word=VALUE > app.env", "word"),
    (
        "echo 'command: [app, \"--password\", \"VALUE\"]' > a.yml",
        "--password",
    ),
    ("echo \"DB_PASSWORD=VALUE\" > .env", "DB_PASSWORD"),
    ("printf 'A=1\\nWORD=VALUE\\n' >> .env", "WORD"),
    ("printf 'word=%s' VALUE > .env", "word"),
    ("cat > .env <<E\nword=VALUE\nE", "word"),
    ("WORD=VALUE; true", "WORD"),
    ("true || export word=VALUE", "word"),
    ("echo db://u:VALUE@db > url", "db://u"),
    ("echo VALUE | docker login -u me --password-stdin", STDIN),
    (
        "echo -n 'VALUE' | docker login --password-stdin hub.example -u me",
        STDIN,
    ),
    (
        "printf '%s\\n' VALUE | cat | sudo docker -D login -u me --password-stdin",
        STDIN,
    ),
    ("docker login --password-stdin -u me <<< VALUE", STDIN),
    ("docker login -u me --password-stdin <<E\nVALUE\nE", STDIN),
    (
        "echo VALUE > f; docker login -u me --password-stdin < f",
        STDIN,
    ),
    (
        "true || echo VALUE | docker login -u me --password-stdin",
        STDIN,
    ),
    ("echo VALUE | docker login --password-stdin --usr me", STDIN),
    (
        "echo VALUE | ssh manager1 docker login -u me --password-stdin",
        STDIN,
    ),
    (
        "ssh manager1 'echo VALUE | docker login -u me --password-stdin'",
        STDIN,
    ),
    (
        "@manager1 echo VALUE | docker login -u me --password-stdin",
        STDIN,
    ),
    ("echo VALUE | @manager1 docker secret create word -", "word"),
    ("echo \"VALUE\\$a\" | docker secret create word -", "word"),
    ("(echo VALUE) | docker login -u me", "login"),
    ("docker secret create word -l a=b - <<< VALUE", "word"),
];
const STDIN: &str = "--password-stdin";

fn names_in(text: &str) -> Vec<String> {
    find_secrets(&[SharedContent::Text(text)]).names
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(law_case_count(96)) })]

    #[test]
    fn a_secret_is_found_wherever_its_line_stands(
        (line, name) in select(&LINES[..]),
        value in "[a-z]{6}[0-9]{2}",
        place in 0..4_usize,
    ) {
        let line = line.replace("VALUE", &value);
        let mut file = [
            json!({"steps": [{"run": line}]}),
            json!({"files": {"setup.sh": line}}),
            json!({"variants": [{"name": "a"}, {"name": "b", "steps": [{"run": line}]}]}),
            json!({"variants": [{"name": "a"}, {"name": "b", "set": [format!("run={line}")]}]}),
        ][place].take();
        file["cluster"] = json!({"managers": 1});

        let json = file.to_string();
        let (scenario, _) = ParsedScenario::parse(&json).expect(&json);
        prop_assert!(may_hold_secrets(&scenario), "{}", json);

        let draft = format!("{}]: [", scenario.to_yaml());
        for text in [line, json, scenario.to_yaml(), draft] {
            let names = names_in(&text);
            prop_assert!(names.iter().any(|it| it == name), "{:?} in {}", names, text);
        }
    }

    #[test]
    fn a_secret_that_is_found_is_in_no_report(
        (line, _) in select(&LINES[..]),
        value in "zq[a-z]{4}[0-9]{2}(|[%+.#][a-z]{3})",
        place in 0..5_usize,
        format in select(&["text", "json", "markdown"][..]),
    ) {
        let line = line.replace("VALUE", &value);
        let question = format!("--if={line}");
        let (mut file, options) = [
            (json!({"steps": [{"run": line}]}), vec![]),
            (json!({"files": {"setup.sh": line}, "steps": [{"run": "sh setup.sh; cat setup.sh"}]}), vec![]),
            (json!({"variants": [{"name": "a"}, {"name": "b", "steps": [{"run": line}]}]}), vec!["--seeds=0"]),
            (json!({}), vec!["--seeds=0", &question]),
            (json!({}), vec!["--seeds=0", &question, "--if=docker ps"]),
        ][place].clone();
        file["cluster"] = json!({"managers": 1});

        let report = |more: &[&str]| {
            let arguments = [&["run", "-", "--all", "--format", format], &options[..], more].concat();
            let (out, error, _) = run(&arguments, &file.to_string());
            out + &error
        };
        prop_assert!(!names_in(&line).is_empty());
        let hidden = report(&[]);
        prop_assert!(!hidden.contains(&value[..8]), "{}", hidden);
        // Every report quotes a question, so the value would be there.
        prop_assert!(place < 3 || report(&["--show-values"]).contains(&value[..8]));
    }

    #[test]
    fn a_credential_is_replaced_wherever_its_line_stands(
        (line, _) in select(&LINES[..]),
        value in "zq[a-z]{4}[0-9]{2}",
        place in 0..4_usize,
    ) {
        // A plain variable that the user has typed is no credential.
        let line = line.replace("VALUE", &value).replace("word=", "password=").replace("WORD=", "WORD_TOKEN=");
        let mut file = [
            json!({"steps": [{"run": line}]}),
            json!({"files": {"setup.sh": line}, "steps": [{"run": "sh setup.sh"}]}),
            json!({"variants": [{"name": "a"}, {"name": "b", "steps": [{"run": line}]}]}),
            json!({"variants": [{"name": "a"}, {"name": "b", "set": [format!("run={line}")]}]}),
        ][place].take();
        file["cluster"] = json!({"managers": 1});

        let (scenario, _) = ParsedScenario::parse(&file.to_string()).expect("a scenario");
        let replaced = with_placeholders(&scenario, &PlaceholderRequest::new(Audience::Others));
        prop_assert!(!replaced.yaml.contains(&value), "{}", replaced.yaml);
        prop_assert!(replaced.scenario().is_ok(), "{}", replaced.yaml);
    }

    #[test]
    fn no_text_makes_placeholders_panic(
        text in r#"(password|_KEY|--token|-p|mysql|-----BEGIN|-----END|placeholder-|[0-9A]|수|\x{a0}|://|\$|:-|</|[-\[\]{}=:,;#<>&*|'"\\ \n@]){0,16}"#,
    ) {
        let stack = json!({
            "services": {"a": {"image": "a", "command": text, "entrypoint": [text, text], "env_file": "e",
                "environment": [text, format!("PASSWORD={text}")], "labels": {"token": text}, "configs": ["c"]}},
            "configs": {"c": {"file": "c"}},
        });
        let file = json!({
            "cluster": {"managers": 1, "services": [{"Name": "b", "Labels": {"key": text},
                "TaskTemplate": {"ContainerSpec": {"Image": "b", "Env": [text], "Args": [text, text]}}}]},
            "files": {"a.yml": stack.to_string(), "b.yml": format!("services:\n a:\n  command: {text}"),
                "c": format!("c {text}"), "e": format!("E={text}"), "f": text},
            "steps": [{"run": "docker stack deploy -c a.yml a"}, {"run": format!("echo {text}")}],
        });
        if let Ok((scenario, _)) = ParsedScenario::parse(&file.to_string()) {
            for audience in [Audience::Owner, Audience::Clients] {
                let replaced = with_placeholders(&scenario, &PlaceholderRequest::new(audience));
                prop_assert!(replaced.scenario().is_ok(), "{}", replaced.yaml);
            }
        }
    }

    #[test]
    fn no_text_makes_the_search_panic(
        text in r#"(env:|secrets:|secret create|echo |<<|\||;|--token-stdin|-e|token|A|수|\x{a0}|://|[-\[\]{}=:,'"\\ \n@]){0,24}"#,
    ) {
        names_in(&text);
    }
}

#[test]
fn values_are_listed_by_name_and_credentials_come_first() {
    for (text, names) in [
        (
            "run: docker service create -e a=1 --env=b=2 --env-add 'c=3' --label d=4 -e E nginx",
            "a b c",
        ),
        (
            "run: |-\n    printf %s 'user=me\n    PASS=x\n    ' > .env",
            "PASS user",
        ),
        ("web:\n  environment:\n  - a=1\n  - b\n  image: x\n", "a"),
        (
            "web:\n  environment:\n    a: 1\n\n# more\n    b: 2\n  image: x\n",
            "a b",
        ),
        (
            "web: {environment: {a: 1, b: 2}, image: x}\ndb: {image: y}",
            "a b",
        ),
        ("x-env: &shared\n  a: 1\nservices: {}", "a"),
        (
            r#"run: "printf %s 's:\r\n  environment:\r\n    a: \"1\"\r\n  image: x' > a""#,
            "a",
        ),
        (
            "secrets:\n  a: {external: true}\n  b:\n    name: c\n    file: b.txt\n",
            "b",
        ),
        (
            "cluster: {managers: 1, configs: [{Name: site, Data: cGx1bQ==}]}",
            "Data site",
        ),
        (
            "cluster: {managers: 1, configs: [{Name: site, Data: cGx1bQ==",
            "Data",
        ),
        ("command:\n- --requirepass\n- plum\n", "--requirepass"),
        (
            "DB_HOST=db DB_USER=me DB_PASSWORD=x",
            "DB_PASSWORD DB_HOST DB_USER",
        ),
    ] {
        assert_eq!(names_in(text).join(" "), names, "{text}");
    }
}

#[test]
fn references_and_the_tokens_of_the_simulation_are_no_values() {
    for text in [
        "docker service scale web=3 --constraint node.role==worker; T=$(date)",
        "docker secret ls; docker service create --secret word -p 3306:3306 mysql",
        "services: {web: {secrets: [word]}}\nsecrets: {word: {external: true}}",
        "docker swarm join --token SWMTKN-1-0123456789abcdef-0123 10.0.0.1:2377",
        "docker login --password <yours>",
        "mkdir -p shop; docker service create -p published=80,target=80 nginx",
    ] {
        assert_eq!(names_in(text), [""; 0], "{text}");
    }
}

#[test]
fn a_session_holds_only_the_values_that_were_typed() {
    let yaml = include_str!("../../../../scenarios/playground.yaml");
    let (scenario, _) = ParsedScenario::parse(yaml).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a console");
    console.type_line("docker-machine create extra");
    console.type_line("@extra docker swarm join --token {token:worker} 192.168.56.10:2377");
    assert_eq!(names_in(&console.saved().to_yaml()), [""; 0]);

    console.write_file(
        "a.yml",
        "services:\n  db:\n    environment:\n      api_key: abc\n    image: redis\n",
    );
    console.type_line("docker service create -d -e POSTGRES_PASSWORD=hunter2 postgres");
    console.type_line("docker service create -d redis --requirepass hunter2");
    assert_eq!(
        names_in(&console.saved().to_yaml()),
        ["POSTGRES_PASSWORD", "api_key", "--requirepass"]
    );
}
