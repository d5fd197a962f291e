//! Placeholders in what the program saves, imports and exports.

use std::process::Stdio;

use expect_test::expect;
use serde_json::Value;
use swarmlab_core::internal::mask::{Audience, PlaceholderRequest, with_placeholders};
use swarmlab_core::scenario::ParsedScenario;
use tempfile::TempDir;

use crate::{decode_output, feed, program};

const START_TAG: &str = r#"<script type="application/json" id="start-document">"#;

/// A folder with the files of a project, and the variables of its owner's shell.
pub(super) struct OwnedProject {
    folder: TempDir,
    variables: Vec<(String, String)>,
}

impl OwnedProject {
    pub(super) fn new(files: &[(String, String)], variables: Vec<(String, String)>) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        std::fs::create_dir(folder.path().join("page")).expect("a folder");

        let project = Self { folder, variables };
        project.write("page/index.html", "");
        project.write("page/swarmlab.html", &format!("{START_TAG}null"));
        for (name, text) in files {
            project.write(name, text);
        }
        project
    }

    fn of(files: &[(&str, &str)], variables: &[(&str, &str)]) -> Self {
        let owned = |pairs: &[(&str, &str)]| -> Vec<(String, String)> {
            pairs
                .iter()
                .map(|&(a, b)| (a.to_owned(), b.to_owned()))
                .collect()
        };
        Self::new(&owned(files), owned(variables))
    }

    pub(super) fn write(&self, name: &str, text: &str) {
        std::fs::write(self.folder.path().join(name), text).expect("a file");
    }

    pub(super) fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.folder.path().join(name)).expect(name)
    }

    pub(super) fn read_folder(&self, name: &str) -> Vec<String> {
        let entries = std::fs::read_dir(self.folder.path().join(name)).expect(name);
        let texts = entries.map(|entry| std::fs::read_to_string(entry?.path()));
        texts.collect::<Result<_, _>>().expect("files")
    }

    fn run_with_input(&self, line: &str, input: &str) -> (String, String, Option<i32>) {
        let mut command = program(&line.split_whitespace().collect::<Vec<_>>());
        command
            .current_dir(&self.folder)
            .envs(self.variables.clone());
        feed(&mut command, input)
    }

    /// Runs a command that must accept its input. Returns what it says on standard error.
    pub(super) fn run(&self, line: &str) -> String {
        let (out, error, code) = self.run_with_input(line, "");
        assert_ne!(code, Some(2), "{line}: {out}{error}");
        error
    }

    pub(super) fn json(&self, line: &str) -> Value {
        let (out, error, _) = self.run_with_input(&format!("{line} --format json"), "");
        serde_json::from_str(&out).unwrap_or_else(|_| panic!("{line}: {out}{error}"))
    }

    /// Types lines into the shell, and returns what the last one prints.
    pub(super) fn type_lines(&self, arguments: &str, lines: &str) -> String {
        let (out, error, code) = self.run_with_input(&format!("shell {arguments}"), lines);
        assert_eq!(code, Some(0), "{out}{error}");
        let last_line = format!("{}\n", lines.lines().last().expect("a line"));
        out.rsplit(&last_line).next().expect("an answer").to_owned()
    }

    /// Exports the playground, and returns the scenario that it starts with.
    pub(super) fn exported(&self, arguments: &str) -> String {
        self.run(&format!(
            "playground --from page --export class.html {arguments}"
        ));
        let start: Value =
            serde_json::from_str(&self.read("class.html")[START_TAG.len()..]).expect("JSON");
        start["yaml"].as_str().expect("a scenario").to_owned()
    }

    /// Deploys `shop.yml`, and imports what docker then shows into `cluster.yaml`.
    pub(super) fn import_running_stack(&self) -> String {
        let inspect =
            |kind| format!("for id in $(docker {kind} ls -q); do docker {kind} inspect $id; done");
        let kinds = ["node", "service", "network", "config", "secret"];
        let line = kinds.map(inspect).join("; ") + "; docker inspect $(docker stack ps -q shop)\n";
        self.write("inspect.json", &self.type_lines("shop.yml", &line));
        self.run("import inspect.json -o cluster.yaml")
    }
}

const SHOP: &str = "\
services:
  web:
    image: nginx:${TAG}
    environment: {API_TOKEN: '${API_TOKEN}', DB_PASSWORD: written-pear7}
    env_file: web.env
    secrets: [key]
secrets:
  key: {file: tls.key}
";

fn shop() -> OwnedProject {
    let files = [
        ("shop.yml", SHOP),
        (
            "web.env",
            "# OLD_PASSWORD=old-plum3\nSMTP_PASSWORD=\"fig 99\"\nREGION=north-7\nDEBUG=true\n",
        ),
        (
            "tls.key",
            "-----BEGIN KEY-----\nquince\n-----END KEY-----\n",
        ),
    ];
    OwnedProject::of(&files, &[("API_TOKEN", "shell-kiwi5"), ("TAG", "1.27")])
}

/// Returns a scenario as others get it.
fn for_others(yaml: &str) -> String {
    let (scenario, _) = ParsedScenario::parse(yaml).expect(yaml);
    let mut request = PlaceholderRequest::new(Audience::Others);
    request.written.push(scenario.clone());
    with_placeholders(&scenario, &request).yaml
}

#[test]
fn a_saved_plan_has_placeholders_for_what_came_from_elsewhere() {
    let project = shop();
    let notice = project.run("plan shop.yml --nodes 1+0 --save saved.yaml");
    expect![[r#"
        Placeholders stand for the secret values of tls.key, SMTP_PASSWORD, API_TOKEN, web.env, REGION. --show-values keeps the values.
        version: 1
        cluster:
          managers: 1
          join_order: unknown
        files:
          shop.yml: |
            services:
              web:
                image: nginx:${TAG}
                environment: {API_TOKEN: '${API_TOKEN}', DB_PASSWORD: written-pear7}
                env_file: web.env
                secrets: [key]
            secrets:
              key: {file: tls.key}
          tls.key: |
            placeholder-1
          web.env: |
            # placeholder-2
            SMTP_PASSWORD="placeholder-3"
            REGION=placeholder-4
            DEBUG=true
        environment:
          API_TOKEN: placeholder-5
          TAG: '1.27'
        steps:
        - at: 1s
          run: docker stack deploy --detach -c shop.yml shop
    "#]].assert_eq(&(notice + &project.read("saved.yaml")));

    assert_eq!(
        project.run("plan shop.yml --save saved.yaml --show-values"),
        ""
    );
    let saved = project.read("saved.yaml");
    assert!(
        saved.contains("shell-kiwi5") && saved.contains("quince"),
        "{saved}"
    );
}

#[test]
fn a_variable_that_the_model_reads_keeps_its_value() {
    let stack = "services: {a: {image: a, env_file: a.env, volumes: ['./data:/srv/data']}}";
    let read = "GF_DATABASE_TYPE=sqlite3\nPOSTGRES_HOST_AUTH_METHOD=trust\nPGDATA=/srv/pg\n\
                TRAEFIK_API=other\nSLOT={{.Task.Slot}}\nFOLDER=/srv/data/one\n";
    let project = OwnedProject::of(
        &[
            ("shop.yml", stack),
            ("a.env", &format!("{read}HOOK=/srv/x1\n")),
        ],
        &[],
    );
    project.run("plan shop.yml --save saved.yaml");

    let (saved, _) = ParsedScenario::parse(&project.read("saved.yaml")).expect("a scenario");
    assert_eq!(saved.files["a.env"], format!("{read}HOOK=placeholder-1\n"));
}

#[test]
fn a_plan_against_a_saved_scenario_says_which_values_it_cannot_compare() {
    let project = shop();
    project.run("plan shop.yml --save running.yaml");
    let plan = project.json("plan shop.yml --against running.yaml");
    assert_eq!(plan["refusal"], Value::Null);

    let assumed = plan["verdict"]["assumed"].as_array().expect("assumptions");
    let unknown = assumed.iter().find(|it| it["kind"] == "saved-value");
    expect![[r#"["API_TOKEN","REGION","SMTP_PASSWORD"]"#]]
        .assert_eq(&unknown.expect("an assumption")["subjects"].to_string());
}

#[test]
fn a_session_keeps_what_its_user_wrote_and_typed() {
    let project = shop();
    project.write(
        "own.yaml",
        "cluster: {managers: 1}\nenvironment: {TOKEN: own-lime4}\n",
    );
    let lines = "\
        docker secret create key tls.key\n\
        docker service create -d --env-file web.env -e PASSWORD=typed-date2 app\n\
        save saved.yaml\n";
    let answer = project.type_lines("own.yaml", lines);
    expect![[r#"
        saved in saved.yaml
        Placeholders stand for the secret values of tls.key, SMTP_PASSWORD, web.env, REGION. --show-values keeps the values.
        version: 1
        until: 3ms
        cluster:
          managers: 1
        environment:
          TOKEN: own-lime4
        steps:
        - at: 0s
          run: |-
            printf %s 'placeholder-1
            ' > tls.key
        - at: 1ms
          run: docker secret create key tls.key
        - at: 2ms
          run: |-
            printf %s '# placeholder-2
            SMTP_PASSWORD="placeholder-3"
            REGION=placeholder-4
            DEBUG=true
            ' > web.env
        - at: 3ms
          run: docker service create -d --env-file web.env -e PASSWORD=typed-date2 app
    "#]].assert_eq(&(answer + &project.read("saved.yaml")));
}

#[test]
fn a_stack_file_for_others_loses_its_credentials_and_nothing_else() {
    let stack = r#"# The password=in-comment1 was rotated.
x-password: &password anchored-2
services:
  db:
    image: postgres:16
    environment:
      POSTGRES_USER: postgres
      POSTGRES_PASSWORD: postgres
      REPLICA_PASSWORD: *password
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    healthcheck: {test: "mysqladmin ping -p$$MYSQL_PASSWORD"}
    secrets: [db_password]
  app:
    image: token-service:2
    command: sh -c "serve --password 'two words' --db pg://app:${DB_PASSWORD:-by-default3}@db"
    environment: ["API_KEY=a$$b\tc", "TOKEN=k9$plumB", MODE=live]
    deploy:
      labels:
        - traefik.http.routers.token.rule=Host(`token.test`)
        - traefik.http.middlewares.a.basicauth.users=me:$$apr1$$salt$$hash
secrets:
  db_password: {external: true}
"#;
    let scenario = serde_json::json!({"cluster": {"managers": 1}, "files": {"shop.yml": stack}});
    let (replaced, _) =
        ParsedScenario::parse(&for_others(&scenario.to_string())).expect("a scenario");
    expect![[r##"
        # The password=placeholder-8 was rotated.
        x-password: &password placeholder-1
        services:
          db:
            image: postgres:16
            environment:
              POSTGRES_USER: postgres
              POSTGRES_PASSWORD: placeholder-2
              REPLICA_PASSWORD: *password
              POSTGRES_PASSWORD_FILE: /run/secrets/db_password
            healthcheck: {test: "mysqladmin ping -p$$MYSQL_PASSWORD"}
            secrets: [db_password]
          app:
            image: token-service:2
            command: sh -c "serve --password 'placeholder-3' --db pg://app:${DB_PASSWORD:-placeholder-4}@db"
            environment: ["API_KEY=placeholder-5", "TOKEN=placeholder-6", MODE=live]
            deploy:
              labels:
                - traefik.http.routers.token.rule=Host(`token.test`)
                - traefik.http.middlewares.a.basicauth.users=placeholder-7
        secrets:
          db_password: {external: true}
    "##]].assert_eq(&replaced.files["shop.yml"]);
}

#[test]
fn a_config_loses_its_credentials_and_nothing_else() {
    let config = r#"aws_sec_key Je7MtGbClwBF/2Zp9Utk/h3yCo8nvbQ4xRs1LmTa
basicauth / metrics Scrap3-me-77
stats auth admin:plum
<password>fig 7</password>
server_tokens off;
ssl_certificate_key /etc/ssl/Site.key;
proxy_set_header Authorization "Basic YTpi";
proxy_set_header X-Api-Key $http_x_api_key;
proxy_pass http://app:8080;
"#;
    let steps = [serde_json::json!({"run": "docker config create site site.conf"})];
    let scenario = serde_json::json!({"cluster": {"managers": 1}, "files": {"site.conf": config}, "steps": steps});
    let (replaced, _) =
        ParsedScenario::parse(&for_others(&scenario.to_string())).expect("a scenario");
    expect![[r#"
        aws_sec_key placeholder-1
        basicauth / metrics placeholder-2
        stats auth placeholder-3
        <password>placeholder-4</password>
        server_tokens off;
        ssl_certificate_key /etc/ssl/Site.key;
        proxy_set_header Authorization "placeholder-5";
        proxy_set_header X-Api-Key $http_x_api_key;
        proxy_pass http://app:8080;
    "#]]
    .assert_eq(&replaced.files["site.conf"]);
}

#[test]
fn a_line_for_others_loses_its_credentials_and_its_expectation_still_holds() {
    let yaml = "\
cluster: {managers: 1}
steps:
- run: echo admin | docker secret create word -
- run: docker service create -d --name login --secret word -e 'DB_PASSWORD=it'\\''s 1' token-app:2
- run: docker service create -d --name cache -p 6379:6379 redis --requirepass hunter2
  note: The password is hunter2.
expect:
- {at: 30s, output_of: 'docker exec $(docker ps -q -f name=login) cat /run/secrets/word', equals: admin}
";
    let replaced = for_others(yaml);
    expect![[r#"
        version: 1
        cluster:
          managers: 1
        steps:
        - at: 0s
          run: echo placeholder-1 | docker secret create word -
        - at: 0s
          run: docker service create -d --name login --secret word -e 'DB_PASSWORD=placeholder-2' token-app:2
        - at: 0s
          run: docker service create -d --name cache -p 6379:6379 redis --requirepass placeholder-3
          note: The password is placeholder-3.
        expect:
        - at: 30s
          output_of: docker exec $(docker ps -q -f name=login) cat /run/secrets/word
          equals: placeholder-1
    "#]].assert_eq(&replaced);
    assert_eq!(for_others(&replaced), replaced);
}

#[test]
fn every_bundled_scenario_ends_alike_with_placeholders() {
    let mut replaced_count = 0;
    for entry in
        std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios")).expect("examples")
    {
        let Ok(yaml) = std::fs::read_to_string(entry.expect("an entry").path()) else {
            continue;
        };
        let Ok((scenario, _)) = ParsedScenario::parse(&yaml) else {
            continue;
        };

        let replaced = with_placeholders(&scenario, &PlaceholderRequest::new(Audience::Others));
        if replaced.is_changed {
            replaced_count += 1;
            let code = |yaml: &str| crate::run(&["run", "-q", "-"], yaml).2;
            assert_eq!(code(&replaced.yaml), code(&yaml), "{}", replaced.yaml);
        }
    }
    assert!(replaced_count > 0);
}

#[test]
fn an_import_takes_the_real_value_for_unchanged_in_any_command() {
    let project = shop();
    let notice = project.import_running_stack();
    expect!["Placeholders stand for the secret values of API_TOKEN, DB_PASSWORD, SMTP_PASSWORD, REGION. --show-values keeps the values."].assert_eq(
        notice
            .lines()
            .find(|it| it.starts_with("Placeholders"))
            .expect("a notice"),
    );

    let task_count = |token: &str| {
        let update = format!("docker service update -d --env-add API_TOKEN={token} shop_web");
        let lines = format!("{update}\ntick 1m\ndocker service ps -q shop_web\n");
        project.type_lines("cluster.yaml", &lines).lines().count()
    };
    assert_eq!((task_count("shell-kiwi5"), task_count("another")), (1, 2));
}

/// Stored imports have such digests, so the way to compute them cannot change.
#[test]
fn a_stored_digest_is_recognised() {
    let import = "\
cluster:
  managers: 1
  services:
  - Name: web
    TaskTemplate: {ContainerSpec: {Image: app, Env: [API_TOKEN=placeholder-1]}}
  digests: {salt: b646d944, values: {placeholder-1: d7614967}}
";
    let project = OwnedProject::of(&[("cluster.yaml", import)], &[]);
    let lines = "docker service update -d --env-add API_TOKEN=shell-kiwi5 web\n\
                 docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Env}}' web\n";
    assert_eq!(
        project.type_lines("cluster.yaml", lines),
        "[API_TOKEN=placeholder-1]\n"
    );
}

#[test]
fn a_second_import_keeps_what_was_added_to_the_first() {
    let project = shop();
    project.import_running_stack();
    let first = project.read("cluster.yaml");

    let additions = "\
# Measured in May.
images: {'nginx:1.27': {warm_up: 3s}}
steps: [{at: 1m, crash: worker1}]
expect: [{at: end, service: shop_web, running: 1}]  # our promise
";
    let edited = first.replace("cluster:\n", "cluster:\n  shared_paths: [/mnt/nfs]\n");
    project.write(
        "cluster.yaml",
        &(edited.replace("An imported cluster", "Ours") + additions),
    );

    let notice = project.run("import inspect.json -o cluster.yaml");
    let second = project.read("cluster.yaml");
    assert!(
        second.ends_with(additions)
            && second.contains("/mnt/nfs")
            && second.contains("title: Ours"),
        "{second}"
    );
    expect!["Kept what you added to the file: cluster.shared_paths, images, steps, expect."]
        .assert_eq(
            notice
                .lines()
                .find(|it| it.starts_with("Kept"))
                .expect("a notice"),
        );

    let (_, refusal, code) =
        project.run_with_input("import inspect.json -o cluster.yaml --redact --force", "");
    assert_eq!((code, project.read("cluster.yaml")), (Some(2), second));
    expect!["swarmlab: the output file is not replaced, because --redact can neither keep nor redact what you added to it: cluster.shared_paths, images, steps, expect. Write to another file"].assert_eq(refusal.lines().last().expect("a message"));

    // Without additions, nothing is kept, and nothing is refused.
    project.write("cluster.yaml", &first);
    assert!(
        !project
            .run("import inspect.json -o cluster.yaml")
            .contains("Kept")
    );
    assert_eq!(project.read("cluster.yaml"), first);
    project.run("import inspect.json -o cluster.yaml --redact");
}

#[test]
fn a_mistake_beside_the_nodes_does_not_cost_their_paths() {
    let project = shop();
    project.import_running_stack();

    let mut file: serde_yaml::Value =
        serde_yaml::from_str(&project.read("cluster.yaml")).expect("YAML");
    file["cluster"]["nodes"][0]["paths"] = vec!["/srv/data"].into();
    file["cluster"]["shared_pathz"] = vec!["/mnt"].into();
    project.write("cluster.yaml", &serde_yaml::to_string(&file).expect("YAML"));

    let (_, notice, _) = project.run_with_input("import inspect.json -o cluster.yaml --force", "");
    assert!(notice.contains("to the file: paths of"), "{notice}");
    assert!(project.read("cluster.yaml").contains("/srv/data"));
}

#[test]
fn a_value_keeps_its_placeholder_in_a_second_import() {
    let project = shop();
    project.import_running_stack();
    let variables = || -> Vec<String> {
        let import = project.read("cluster.yaml");
        let entries = import.lines().filter(|line| line.contains("=placeholder-"));
        entries.map(|line| line.trim().to_owned()).collect()
    };
    let first = variables();

    project.write(
        "shop.yml",
        &SHOP.replace("{API_TOKEN:", "{ACCESS_KEY: new-one1, API_TOKEN:"),
    );
    project.import_running_stack();
    assert_eq!(variables()[0], "- ACCESS_KEY=placeholder-5");
    assert_eq!(variables()[1..], first);
}

#[cfg(unix)]
#[test]
fn an_interrupted_search_accepts_nothing() {
    use std::io::{BufRead as _, BufReader};

    let project = shop();
    let line = "check shop.yml --nodes 3+5 --faults 2 --runs 100000 --jobs 1 --format jsonl \
                --accepted accepted.yml --write-accepted known";
    let mut child = program(&line.split_whitespace().collect::<Vec<_>>())
        .current_dir(&project.folder)
        .envs(project.variables.clone())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");

    // The first record shows that the search has begun. The full pipe then keeps it from ending.
    let mut records = BufReader::new(child.stdout.take().expect("a pipe")).lines();
    records.next().expect("a record").expect("text");
    let interrupted = std::process::Command::new("sh")
        .args(["-c", &format!("kill -INT {}", child.id())])
        .status();
    assert!(interrupted.expect("a shell").success());
    records.for_each(drop);

    let (_, error, code) = decode_output(child.wait_with_output().expect("the program ends"));
    assert!(
        error.contains("accepted.yml is not written, because the search was interrupted"),
        "{error}"
    );
    assert_eq!(code, Some(1));
    assert!(!project.folder.path().join("accepted.yml").exists());
}
