//! A marker in a variable or in `environment` is in no output of any command, in any format.

use std::fmt::Write as _;
use std::path::Path;

use expect_test::expect;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use serde_json::{Value, json};
use swarmlab_core::internal::mask::ValueMask;
use swarmlab_core::scenario::ParsedScenario;

use crate::run_in;

/// Markers begin with this, and nothing else has it.
const MARK: &str = "zq";

/// Keys of a service, with `@@` for a value.
const PLACES: [(&str, &str); 11] = [
    ("command", r#""upload:@@:1001 --as @@""#),
    ("command", r#"["sh", "-c", "login @@ && serve"]"#),
    ("entrypoint", r#"["@@"]"#),
    (
        "environment",
        r#"{"SETTING": "@@", "URL": "db://app:@@@db/app"}"#,
    ),
    ("environment", r#"["SETTING=@@"]"#),
    (
        "healthcheck",
        r#"{"test": ["CMD", "@@", "@@"], "interval": "2s"}"#,
    ),
    ("hostname", r#""host-@@""#),
    ("labels", r#"{"team": "@@"}"#),
    (
        "logging",
        r#"{"driver": "syslog", "options": {"tag": "@@"}}"#,
    ),
    ("user", r#""@@""#),
    ("volumes", r#"["/srv/@@:/data"]"#),
];

/// Keys that docker refuses with an error that quotes them.
const REFUSED: [(&str, &str); 5] = [
    ("environment", r#"{"SETTING": "zqwritten$!x"}"#),
    ("environment", r#"["SETTING=zqwritten$"]"#),
    ("stop_grace_period", r#""@@x""#),
    ("volumes", r#"["aa:bb:cc:@@"]"#),
    ("env_file", r#""broken.env""#),
];

/// `@` stands for all formats that can be written to files. `next.yaml` deploys the new stack file.
const COMMANDS: [&str; 18] = [
    "plan app.yml --against cluster.yaml --save next.yaml --format github @",
    "plan app.yml @",
    "size app.yml --against cluster.yaml --format github @",
    "run next.yaml --picture 1m=r.svg @",
    "run next.yaml --format jsonl",
    "run next.yaml --format github",
    "check next.yaml --runs 2 --format jsonl --resume r.jsonl @",
    "check next.yaml --runs 2 --format prometheus --resume r.jsonl --accepted r.yml --write-accepted known",
    "check next.yaml --depth 1 --runs 1 --no-remedies --format jsonl @",
    "maintain next.yaml --order manager1 --format github @",
    "sweep next.yaml --seeds 1",
    "sweep next.yaml --seeds 1 --format csv",
    "sweep next.yaml --seeds 1 --format json",
    "compare cluster.yaml next.yaml",
    "compare cluster.yaml next.yaml --format json",
    "explain next.yaml app_web.1",
    "explain next.yaml app_web.1 --format json",
    "run broken.yaml",
];
const REPORTS: &str = "--report r.txt --report r.md --report r.html --report r.json --report r.xml";

fn stack(keys: &[(&str, &str)], name: &str) -> String {
    let mut service = json!({"image": "web:1", "ports": ["8080:80"]});
    for (key, text) in keys {
        let text = text.replace("@@", &format!("${{{name}}}"));
        service[key] = serde_json::from_str(&text).expect("JSON");
    }
    json!({"services": {"web": service}}).to_string()
}

/// Runs a command. Returns what it prints and what it writes into reports.
fn said(folder: &Path, line: &str, variables: &[(&str, &str)]) -> String {
    let line = line.replace('@', REPORTS);
    let (out, error, code) = run_in(folder, &line.split(' ').collect::<Vec<_>>(), variables);
    assert!(code.is_some_and(|it| it <= 2), "{line}: {error}");
    assert!(!error.contains("Usage:"), "{line}: {error}");
    let mut all = out + &error;
    for file in std::fs::read_dir(folder).expect("a folder") {
        let path = file.expect("a file").path();
        if path.file_stem().is_some_and(|it| it == "r") {
            all += &std::fs::read_to_string(path).expect("a text");
        }
    }
    all
}

/// A folder with a cluster that runs the old value, and the new stack file.
fn deployed(
    keys: &[(&str, &str)],
    refused: &[(&str, &str)],
    name: &str,
    old: &str,
) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let write =
        |name: &str, text: &str| std::fs::write(folder.path().join(name), text).expect("a file");
    let cluster = json!({
        "cluster": {"managers": 1, "workers": 1},
        "environment": {name: old},
        "files": {"old.yml": stack(keys, name)},
        "steps": [
            {"run": "docker stack deploy -d -c old.yml app"},
            {"at": "9s", "run": "docker service inspect app_web; docker service ps app_web; docker ps"},
        ],
    });
    write("cluster.yaml", &cluster.to_string());
    write(
        "broken.yaml",
        &format!("environment: {{{name}: {}}}}}\n", json!(old)),
    );
    write("broken.env", "zqwritten in two=words\n");
    write("app.yml", &stack(&[keys, refused].concat(), name));
    folder
}

/// Set, empty or unset.
fn new_value() -> impl Strategy<Value = Option<String>> {
    prop_oneof![2 => marker().prop_map(Some), 1 => Just(Some(String::new())), 1 => Just(None)]
}

fn marker() -> impl Strategy<Value = String> {
    "zq[a-z0-9]{6,12}(|[#%+.<&]zq[a-z]{6}| zq[a-z]{4})"
}

proptest! {
    #![proptest_config(ProptestConfig { cases: crate::law_case_count(6), max_shrink_iters: 12, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_marker_is_in_no_output(
        keys in subsequence(&PLACES[..], 3..=PLACES.len()),
        refused in prop::option::weighted(0.3, select(&REFUSED[..])),
        name in select(&["DB_PASSWORD", "WORD"][..]),
        (old, new) in (marker(), new_value()),
    ) {
        let folder = deployed(&keys, refused.as_slice(), name, &old);
        let variables: Vec<(&str, &str)> = new.iter().map(|it| (name, it.as_str())).collect();
        for line in COMMANDS {
            let text = said(folder.path(), line, &variables).to_lowercase();
            // IDs are random, and the name of the folder is.
            let words = [&*old, new.as_deref().unwrap_or_default(), "zqwritten"];
            let words = words.iter().flat_map(|it| it.split(|it: char| !it.is_alphanumeric()));
            for word in words.filter(|it| it.starts_with(MARK)) {
                let line_with = text.lines().find(|it| it.contains(&word[..6]));
                prop_assert!(line_with.is_none(), "{line}: {line_with:?}");
            }
        }
    }
}

#[test]
fn every_refusal_names_the_key_and_not_the_value() {
    let mut all = String::new();
    for refused in REFUSED {
        let folder = deployed(&[], &[refused], "WORD", "zqformer");
        let text = said(
            folder.path(),
            "plan app.yml --format json",
            &[("WORD", "zqpresent")],
        );
        assert!(
            !text.contains("zqpresent") && !text.contains("zqwritten"),
            "{text}"
        );
        let plan: Value = serde_json::from_str(&text).expect("JSON");
        let refusal = plan["refusal"].as_str().and_then(|it| it.lines().next());
        let _ = writeln!(all, "{}", refusal.expect(refused.1));
    }
    expect![[r#"
        invalid interpolation format for services.web.environment.SETTING: "***"; you may need to escape any $ with another $
        invalid interpolation format for services.web.environment.[]: "SETTING=***"; you may need to escape any $ with another $
        services.web.stop_grace_period Does not match format 'duration'
        decoding failed due to the following error(s):
        poorly formatted environment: variable '***' contains whitespaces
    "#]].assert_eq(&all);
}

#[test]
fn a_new_tag_is_shown_where_the_cluster_has_set_the_old_one() {
    let folder = deployed(&[("image", r#""web:@@""#)], &[], "TAG", "former");
    let line = "plan app.yml --against cluster.yaml";
    let text = said(folder.path(), line, &[("TAG", "present")]);
    assert!(text.contains("web:former → web:present"), "{text}");
}

#[test]
fn show_values_works_everywhere() {
    let folder = deployed(&[PLACES[0], PLACES[3]], &[], "WORD", "zqformer");
    let showing = COMMANDS.iter().filter(|line| {
        // Each command is asked alone.
        for file in [
            "r.txt", "r.md", "r.html", "r.json", "r.xml", "r.svg", "r.jsonl", "r.yml",
        ] {
            let _ = std::fs::remove_file(folder.path().join(file));
        }
        let text = said(
            folder.path(),
            &format!("{line} --show-values"),
            &[("WORD", "zqpresent")],
        );
        text.contains("zqformer") || text.contains("zqpresent")
    });
    let showing: Vec<&str> = showing.copied().collect();
    expect![[r#"
        plan app.yml --against cluster.yaml --save next.yaml --format github @
        plan app.yml @
        size app.yml --against cluster.yaml --format github @
        run next.yaml --picture 1m=r.svg @
        run next.yaml --format jsonl
        run next.yaml --format github
        check next.yaml --runs 2 --format jsonl --resume r.jsonl @
        check next.yaml --depth 1 --runs 1 --no-remedies --format jsonl @
        maintain next.yaml --order manager1 --format github @
        sweep next.yaml --seeds 1
        sweep next.yaml --seeds 1 --format csv
        sweep next.yaml --seeds 1 --format json
        compare cluster.yaml next.yaml
        compare cluster.yaml next.yaml --format json
        explain next.yaml app_web.1
        explain next.yaml app_web.1 --format json
        run broken.yaml"#]]
    .assert_eq(&showing.join("\n"));
}

#[test]
fn a_job_without_secrets_shows_no_live_value() {
    let folder = tempfile::tempdir().expect("a folder");
    let write =
        |name: &str, text: &str| std::fs::write(folder.path().join(name), text).expect("a file");
    write("cluster.yaml", "
cluster:
  managers: 1
  services:
  - Name: app_web
    Labels: {com.docker.stack.namespace: app, com.docker.stack.image: 'web:1', team: zq1}
    TaskTemplate:
      ContainerSpec: {Image: 'web:1', Args: [serve, --as, admin, zq2, --debug], User: zq3, Dir: /old}
      LogDriver: {Name: syslog, Options: {tag: zq4}}
");
    write(
        "app.yml",
        "
services:
  web:
    image: web:2
    command: serve --as admin ${WORD}
    user: ${WHO}
    working_dir: /new
    logging: {driver: local}
",
    );
    let mut all = Vec::new();
    for variables in [&[][..], &[("WORD", ""), ("WHO", "")]] {
        let text = said(
            folder.path(),
            "plan app.yml --against cluster.yaml",
            variables,
        );
        let fields = text
            .lines()
            .filter(|it| it.contains("***") || it.contains("Dir:") || it.contains("Image:"));
        assert!(!text.contains(MARK), "{text}");
        all.push(fields.map(str::trim).collect::<Vec<_>>().join("\n"));
    }
    assert_eq!(all[0], all[1]);
    expect![[r#"
        Service label team: *** → nothing
        Args: - ***, - ***
        Dir: /old → /new
        Image: web:1 → web:2
        User: *** → nothing
        LogDriver.Options.tag: *** → nothing"#]]
    .assert_eq(&all[0]);
}

#[test]
fn varied_values_stay_visible() {
    let folder = deployed(&[PLACES[0]], &[], "WORD", "zqformer");
    let text = said(
        folder.path(),
        "sweep cluster.yaml --vary WORD=zqformer,zqother --format csv",
        &[],
    );
    assert!(
        text.contains("\nzqformer,") && text.contains("\nzqother,"),
        "{text}"
    );
}

#[test]
fn an_accepted_finding_needs_no_value() {
    let folder = tempfile::tempdir().expect("a folder");
    let scenario = "
cluster: {managers: 1, workers: 1}
steps: [run: docker service create -d --name web -e WORD=zqmarker app]
expect: [{always: {from: 9s}, output_of: docker service ps web --filter desired-state=running | grep -v zqmarker, contains: Running}]
";
    let (file, accepted) = (folder.path().join("f"), folder.path().join("a"));
    std::fs::write(file, scenario).expect("a file");
    let check = |options: &str| {
        let line = format!("check f --kind power --only-expected --accepted a {options}");
        run_in(
            folder.path(),
            &line.split_whitespace().collect::<Vec<_>>(),
            &[],
        )
    };
    check("--write-accepted known --show-values");
    let written = std::fs::read_to_string(&accepted).expect("the file");
    assert!(
        written.contains("***") && !written.contains(MARK),
        "{written}"
    );
    // Earlier versions wrote the value.
    for text in [written.clone(), written.replace("***", "zqmarker")] {
        std::fs::write(&accepted, &text).expect("a file");
        for options in ["", "--show-values"] {
            let (out, _, code) = check(options);
            assert!(code == Some(0) && !out.contains("stale"), "{text}{out}");
        }
    }
}

/// Whatever a container's variables are, a stored record can be read after it has been searched for them.
#[test]
fn the_words_of_json_are_never_hidden() {
    fn words(schema: &Value, all: &mut Vec<String>) {
        let own = schema["enum"]
            .as_array()
            .into_iter()
            .flatten()
            .chain([&schema["const"]]);
        // The codes of messages are kept by their key.
        all.extend(
            own.filter_map(Value::as_str)
                .filter(|it| !it.contains('.'))
                .map(str::to_owned),
        );
        let below = schema.as_object().into_iter().flat_map(|it| it.values());
        below
            .chain(schema.as_array().into_iter().flatten())
            .for_each(|it| words(it, all));
    }
    let mut all = Vec::new();
    for name in [
        "run",
        "plan",
        "maintain",
        "size",
        "explain",
        "compare",
        "check",
        "sequences",
        "sweep",
    ] {
        words(
            &serde_json::from_str(&crate::run(&["schema", name], "").0).expect("a schema"),
            &mut all,
        );
    }
    let parts = all
        .iter()
        .flat_map(|it| it.split(['-', '_']).chain([it.as_str()]));
    let variables: serde_json::Map<_, _> = parts
        .enumerate()
        .map(|(at, it)| (format!("V{at}"), json!(it)))
        .collect();
    let text = all.join(" ");
    let scenario = json!({"cluster": {"managers": 1}, "environment": variables});
    let (scenario, _) = ParsedScenario::parse(&scenario.to_string()).expect("a scenario");
    assert_eq!(ValueMask::of(&scenario).text(&text), text);
}

#[test]
fn a_value_at_the_end_of_the_kept_output_stays_hidden() {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, letter) in [("a.yaml", "a"), ("b.yaml", "b")] {
        // The letters put the value across the 4096th byte.
        let format = format!("{}{{{{.Spec.Labels.word}}}}", letter.repeat(4090));
        let scenario = json!({
            "cluster": {"managers": 1},
            "environment": {"WORD": "zqhlo91z5kfaguazc"},
            "steps": [
                {"run": "docker service create -d --name web --label word=$WORD nginx"},
                {"at": "9s", "run": format!("docker service inspect -f '{format}' web")},
            ],
        });
        std::fs::write(folder.path().join(name), scenario.to_string()).expect("a file");
    }

    let text = said(folder.path(), "compare a.yaml b.yaml", &[]);
    assert!(text.contains("aaaa") && !text.contains("zqhlo"), "{text}");
}

fn folder_with(name: &str, text: &str) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join(name), text).expect("a file");
    folder
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::with_cases(crate::law_case_count(6))
    })]

    #[test]
    fn a_value_that_is_part_of_a_path_or_a_name_changes_no_report(word in "zq[a-z]{2,10}") {
        let stack = |value: &str| json!({"services": {
            format!("a-b{word}"): {"image": "web", "environment": {"MODE": value, "B": format!("${{{}_URL}}", word.to_uppercase())}},
        }});
        let scenario = |value: &str| json!({
            "cluster": {"managers": [{"name": format!("m{word}")}]},
            "steps": [{"run": format!("docker service create -d --name web -p 80:80 -e MODE={value} nginx")}],
            "traffic": [{"name": word, "to": "80", "rate": 1}],
            "variants": [{"name": format!("{word} one")}, {"name": "two", "set": ["web.replicas=2"]}],
            "until": "10s",
        });
        let name = format!("app.{word}.yml");
        for (text, line) in [
            (&stack as &dyn Fn(&str) -> Value, "plan --name s --format github"),
            (&stack, "size --name s --all"),
            (&scenario, "run --seeds 1"),
        ] {
            let [same, other] = [&word, "qzother"].map(|value| {
                let folder = folder_with(&name, &text(value).to_string());
                said(folder.path(), &format!("{line} {name}"), &[])
            });
            prop_assert!(other.to_lowercase().contains(&word) && !other.contains("error["), "{}", other);
            prop_assert_eq!(same, other);
        }
    }
}

#[test]
fn a_dollar_in_a_password_is_reported_by_its_line() {
    for key in [
        "environment: {DB_PASSWORD: k9$zqplum}",
        "environment: ['DB_PASSWORD=k!$ZQPLUM']",
        "environment: {WORD: $Zq7plum}",
        "command: serve --password k-$zqplum",
        "labels: ['basicauth.users=a:$apr1$zqsalt$zqhash']",
    ] {
        let text = format!("services:\n  db:\n    {key}\n    image: db:1$SHOP_TAG\n");
        let folder = folder_with("app.yml", &text);
        for line in ["plan app.yml @", "check app.yml --runs 2 @"] {
            let all = said(folder.path(), line, &[]);
            assert!(!all.to_lowercase().contains(MARK), "{key}: {all}");
            assert!(
                all.contains("of the value: app.yml:3") && all.contains("SHOP_TAG"),
                "{key}: {all}"
            );
        }
    }
}

#[test]
fn the_input_of_a_secret_is_hidden() {
    for line in [
        "echo zqplum | docker secret create a -",
        "printf 'zq' | docker secret create a -",
        "echo 'zq and zq' | docker secret create a -",
        "echo zqplum > f; docker secret create a f",
    ] {
        let text = json!({"cluster": {"managers": 1}, "steps": [{"run": line}]});
        let all = said(
            folder_with("s.yaml", &text.to_string()).path(),
            "run s.yaml @",
            &[],
        );
        assert!(
            all.contains("secret create a") && !all.contains(MARK),
            "{all}"
        );
    }
}

#[test]
fn a_short_password_is_hidden_and_the_words_beside_it_are_not() {
    let question = "echo zq | docker login --password-stdin hub.example -u me; \
                    echo \"DB_PASSWORD=x\" > .env";
    let (out, ..) = crate::run(&["run", "--seeds=0", "--if", question], "");
    let words = out.split_whitespace().collect::<Vec<_>>().join(" ");
    for hidden in [
        "echo *** | docker login --password-stdin hub.example -u me",
        "echo \"DB_PASSWORD=***\" > .env",
    ] {
        assert!(words.contains(hidden) && !words.contains(MARK), "{out}");
    }
}

#[test]
fn the_file_of_a_stack_s_secret_is_hidden() {
    let stack = "{services: {web: {image: app, secrets: [a]}}, secrets: {a: {file: ../word}}}";
    let text = json!({
        "cluster": {"managers": 1},
        "files": {"shop/a.yml": stack},
        "steps": [{"run": "echo zqplum > word; docker stack deploy -d -c shop/a.yml shop"}],
    });
    let folder = folder_with("s.yaml", &text.to_string());
    let all = said(folder.path(), "run s.yaml @", &[]);
    assert!(
        all.contains("echo *** > word") && !all.contains(MARK),
        "{all}"
    );
}

#[test]
fn a_made_up_value_leaves_the_names_of_variables_whole() {
    let text = "services: {a: {image: 'a:${SHOP_TAG}', environment: {A: '${MAILER_API_KEY:?}'}}}";
    let all = said(
        folder_with("app.yml", text).path(),
        "check app.yml --runs 2 @",
        &[],
    );
    assert!(all.contains("MAILER_API_KEY, SHOP_TAG"), "{all}");
}

#[test]
fn an_entry_that_was_accepted_with_a_hidden_name_still_counts() {
    let text = "cluster: {managers: 1}
steps: [{run: docker service create -d --name web -p 80:80 -e DB=customers nginx}]
traffic: [{name: customers, to: '80', rate: 1, from: 10s}]
until: 1m";
    let folder = folder_with("s.yaml", text);
    let line = "check s.yaml --kind power --runs 4 --no-remedies --accepted a.yml";
    said(
        folder.path(),
        &format!("{line} --write-accepted known"),
        &[],
    );
    let path = folder.path().join("a.yml");
    let entries = std::fs::read_to_string(&path).expect("a file");
    assert!(entries.contains("/customers"), "{entries}");
    std::fs::write(path, entries.replace("customers", "***")).expect("a file");
    let (out, err, code) = run_in(folder.path(), &line.split(' ').collect::<Vec<_>>(), &[]);
    assert_eq!(code, Some(0), "{out}{err}");
}

#[test]
fn a_password_is_hidden_in_a_mount_beside_a_mistake_and_when_it_is_replaced() {
    for (step, options) in [
        (
            r#"run: docker service create --name a --mount 'src=data,dst=/d,"volume-opt=o=user=u,password=zqplum"' nginx"#,
            " --format jsonl",
        ),
        ("{run: echo zqplum | docker secret create a -, att: 1s}", ""),
        (
            "run: echo $WORD zqplum\nenvironment: {WORD: zqplum}",
            " --set WORD=another",
        ),
    ] {
        let folder = folder_with(
            "s.yaml",
            &format!("cluster: {{managers: 1}}\nsteps:\n- {step}"),
        );
        let shows = |more: &str| {
            said(folder.path(), &format!("run s.yaml{options}{more}"), &[]).contains("zqplum")
        };
        assert!(shows(" --show-values") && !shows(""), "{step}");
    }
}
