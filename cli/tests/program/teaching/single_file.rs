//! `swarmlab playground --export FILE.html`. These tests bring a small page of their own, because
//! the program may have been compiled without one.

use expect_test::expect;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{SCENARIO, run_in};

const BEFORE: &str = r#"<script type="application/json" id="start-document">"#;
const AFTER: &str = "</script><p>the page</p>";
const STACK: &str = "services: {web: {image: nginx}}\n";

/// A teacher's folder, with a page archive in `page`.
struct Folder(TempDir);

impl Folder {
    fn with(files: &[(&str, &str)]) -> Self {
        let directory = tempfile::tempdir().expect("a folder");
        std::fs::create_dir(directory.path().join("page")).expect("a folder");

        let packed = format!("{BEFORE}null{AFTER}");
        let page = [("page/index.html", ""), ("page/swarmlab.html", &packed)];
        for (name, text) in page.iter().chain(files) {
            std::fs::write(directory.path().join(name), text).expect("a file");
        }
        Self(directory)
    }

    /// Runs `--export` with these words after it, and returns what the program prints.
    fn export(&self, words: &str, expected_code: i32) -> String {
        let mut arguments = vec!["playground", "--from", "page", "--export"];
        arguments.extend(words.split(' '));

        let (stdout, stderr, code) = run_in(self.0.path(), &arguments, &[]);
        assert_eq!(code, Some(expected_code), "{words}: {stderr}");
        stdout + &stderr
    }

    fn start_document(&self) -> Value {
        let html = std::fs::read_to_string(self.0.path().join("class.html")).expect("the file");
        let json = html
            .strip_prefix(BEFORE)
            .and_then(|rest| rest.strip_suffix(AFTER))
            .expect("the page is unchanged around the document");

        assert!(!json.contains('<'), "{json}");
        serde_json::from_str(json).expect("JSON")
    }
}

#[test]
fn the_file_starts_with_nothing_or_with_an_example() {
    let folder = Folder::with(&[]);
    expect![[r#"
        Wrote class.html. It opens in a browser, without a server or a network.
    "#]]
    .assert_eq(&folder.export("class.html", 0));
    assert_eq!(folder.start_document(), Value::Null);

    folder.export("class.html what-if-two-managers-fail", 0);
    let yaml = include_str!("../../../../scenarios/what-if-two-managers-fail.yaml");
    assert_eq!(folder.start_document(), json!({"yaml": yaml}));
}

#[test]
fn the_file_starts_with_a_lesson_by_its_name_or_number() {
    let yaml = include_str!("../../../../lessons/01-first-service.yaml");
    for name in ["first-service", "1"] {
        let folder = Folder::with(&[]);
        folder.export(&format!("class.html {name}"), 0);
        assert_eq!(folder.start_document(), json!({"yaml": yaml}), "{name}");
    }

    expect![[r#"
        swarmlab: --name and --nodes are for stack files, and a lesson has a cluster of its own
    "#]]
    .assert_eq(&Folder::with(&[]).export("class.html first-service --nodes 1+2", 2));
}

#[test]
fn a_file_comes_before_the_lesson_of_its_name() {
    let folder = Folder::with(&[("first-service", SCENARIO)]);
    folder.export("class.html first-service", 0);
    assert_eq!(folder.start_document(), json!({"yaml": SCENARIO}));
}

#[test]
fn a_stack_file_is_exported_on_a_generated_cluster() {
    let folder = Folder::with(&[("stack.yml", STACK)]);
    let printed = folder.export("class.html stack.yml", 0);
    assert!(printed.contains("It includes stack.yml."), "{printed}");
}

#[test]
fn markup_in_a_scenario_stays_text() {
    let yaml = format!("# </script><!-- <script> 수업\n{SCENARIO}");
    let folder = Folder::with(&[("a.yaml", &yaml)]);

    folder.export("class.html a.yaml", 0);
    assert_eq!(folder.start_document(), json!({"yaml": yaml}));
}

#[test]
fn an_experiment_takes_the_files_of_its_variants_along() {
    let yaml = "\
cluster: {managers: 1}
steps: [{run: docker stack deploy -c shop.yml shop}]
variants:
- name: alone
- name: with a blog
  steps: [{at: 5s, run: docker stack deploy -c blog.yml blog}]
";
    let folder = Folder::with(&[("a.yaml", yaml), ("shop.yml", STACK), ("blog.yml", STACK)]);
    expect![[r#"
        Wrote class.html. It opens in a browser, without a server or a network.
        It includes blog.yml, shop.yml.
    "#]]
    .assert_eq(&folder.export("class.html a.yaml", 0));

    let document = folder.start_document();
    let exported: Value = serde_yaml::from_str(document["yaml"].as_str().unwrap()).unwrap();
    assert_eq!(
        exported["files"],
        json!({"shop.yml": STACK, "blog.yml": STACK})
    );
    assert_eq!(exported["variants"][1]["name"], "with a blog");
}

#[test]
fn a_course_page_takes_only_the_files_that_it_reads() {
    let markdown = "# Day 1\n\n```sh\ndocker stack deploy -c shop.yml shop\n```\n";
    let folder = Folder::with(&[("a.md", markdown), ("shop.yml", STACK), ("exam.yml", STACK)]);
    folder.export("class.html a.md", 0);

    let document = folder.start_document();
    assert_eq!(document["markdown"], markdown);
    assert_eq!(document["files"], json!({"shop.yml": STACK}));
}

#[test]
fn a_scenario_loses_its_credentials_unless_values_are_shown() {
    let yaml = format!("{SCENARIO}environment: {{TOKEN: hunter2}}\n");
    let commented = format!("# Log in with password=hunter2.\n{SCENARIO}");
    let folder = Folder::with(&[("a.yaml", &yaml), ("b.yaml", &commented)]);
    let has_value = || folder.start_document().to_string().contains("hunter2");

    expect![[r#"
        Wrote class.html. It opens in a browser, without a server or a network.
        Placeholders stand for the secret values of TOKEN. --show-values keeps the values.
    "#]]
    .assert_eq(&folder.export("class.html a.yaml", 0));
    assert!(!has_value());
    folder.export("class.html b.yaml", 0);
    assert!(!has_value());
    folder.export("class.html a.yaml --show-values", 0);
    assert!(has_value());
}

#[test]
fn a_page_keeps_its_own_passwords_and_loses_those_of_its_files() {
    let markdown = "# Day 1\n\n```sh\ndocker secret create a real.txt\ndocker secret create b shown.txt\n\
                    docker service create -d -e TOKEN=hunter2 nginx\n```\n\nThe second says plum-7.\n";
    let folder = Folder::with(&[
        ("a.md", markdown),
        ("real.txt", "quince-3\n"),
        ("shown.txt", "plum-7\n"),
    ]);
    folder.export("class.html a.md", 0);

    let document = folder.start_document();
    assert_eq!(document["markdown"], markdown);
    assert_eq!(
        document["files"],
        json!({"real.txt": "placeholder-1\n", "shown.txt": "plum-7\n"})
    );
}

#[test]
fn the_secret_of_a_variant_is_replaced() {
    let yaml = "cluster: {managers: 1}
variants: [{name: a}, {name: b, set: ['if=printf plum | docker secret create word -']}]";
    let folder = Folder::with(&[("a.yaml", yaml)]);
    folder.export("class.html a.yaml", 0);

    let document = folder.start_document().to_string();
    assert!(
        document.contains("printf placeholder-1 | docker secret create"),
        "{document}"
    );
}

#[test]
fn a_file_that_the_export_lacks_is_named() {
    let deploy = "docker stack deploy -d -c shop.yml shop";
    let steps = format!("steps: [{{run: {deploy}}}]");
    let folder = Folder::with(&[
        (
            "shop.yml",
            &format!("{STACK}configs: {{site: {{file: site.conf}}}}"),
        ),
        ("a.yaml", &format!("cluster: {{managers: 1}}\n{steps}")),
        (
            "b.yaml",
            &format!("cluster: {{managers: 1}}\nvariants: [{{name: a}}, {{name: b, {steps}}}]"),
        ),
        ("a.md", &format!("```sh\n{deploy}\n```\n")),
        (
            "meant.md",
            &format!("<!-- swarmlab fails -->\n```sh\n{deploy}\n```\n"),
        ),
    ]);

    for (name, is_named) in [
        ("a.yaml", true),
        ("b.yaml", true),
        ("a.md", true),
        ("meant.md", false),
    ] {
        let printed = folder.export(&format!("class.html {name}"), 0);
        assert_eq!(printed.contains("site.conf"), is_named, "{printed}");
    }
}

#[test]
fn a_change_that_cannot_be_made_gets_a_warning() {
    let yaml = "cluster: {managers: 1}\nvariants: [{name: a}, {name: b, set: [web.replicas=3]}]";
    let printed = Folder::with(&[("a.yaml", yaml)]).export("class.html a.yaml", 0);
    assert!(printed.contains("no service `web`"), "{printed}");
}

#[test]
fn nothing_is_written_after_a_mistake() {
    let long_text = "word\n".repeat(600_001);
    let folder = Folder::with(&[
        ("wrong.yaml", "cluster: {managers: many}\n"),
        ("prose.md", "# No commands\n"),
        (
            "long.md",
            "```sh\ndocker config create words long.txt\n```\n",
        ),
        ("long.txt", &long_text),
        (
            "long.yaml",
            "cluster: {managers: 1}\nsteps: [{run: docker config create words long.txt}]",
        ),
        ("scenario.html", SCENARIO),
    ]);

    let printed = [
        "class.html wrong.yaml",
        "class.html missing.yaml",
        "class.html prose.md",
        "class.html long.md",
        "class.html long.yaml",
        "scenario.html scenario.html",
        "no/class.html",
        "site first-cluster",
        "site",
    ]
    .map(|words| folder.export(words, 2));

    expect![[r#"
        wrong.yaml:1:21: error[E0005]: `cluster.managers`: expected a number of nodes or a list of them, found the text `many`
          |
        1 | cluster: {managers: many}
          |                     ^^^^
        swarmlab: missing.yaml: No such file or directory
        swarmlab: prose.md: there is nothing to run; put commands into a block that begins with ```sh
        swarmlab: long.md: long.txt is not read: it is over the limit of 1 MiB for a file in a session
        swarmlab: the file to start with is over the limit of 3 MB, with the files that it reads
        swarmlab: scenario.html: this command reads the file, so an output cannot replace it; choose another name
        swarmlab: no/class.html: there is no folder no; create it first
        swarmlab: a directory cannot start with a file; use `--export NAME.html`
        swarmlab: --from is a directory already; copy it, or use `--export NAME.html`
    "#]].assert_eq(&printed.concat());
    assert!(!folder.0.path().join("class.html").exists());
    assert!(!folder.0.path().join("site").exists());
}

#[test]
fn a_page_without_a_place_for_the_document_is_refused() {
    let folder = Folder::with(&[("page/swarmlab.html", "<p>another page</p>")]);
    expect![[r#"
        swarmlab: the page has no usable swarmlab.html; use the page of this version of swarmlab
    "#]]
    .assert_eq(&folder.export("class.html first-cluster", 2));
}

#[test]
fn stack_files_are_exported_on_their_stated_cluster() {
    let settings = "nodes: {managers: [{name: hub}]}\nstacks: {live: [shop.yml]}";
    let folder = Folder::with(&[("shop.yml", STACK), (".swarmlab.yaml", settings)]);
    expect![[r#"
        Wrote class.html. It opens in a browser, without a server or a network.
        It includes shop.yml.
        assumed: the cluster is like this generated one: 1 manager and 0 workers from .swarmlab.yaml on Docker 28.2.2, each with 4 CPUs and 8GiB → `--against` or `--from-docker` with your cluster
    "#]].assert_eq(&folder.export("class.html .", 0));

    let yaml = folder.start_document()["yaml"].as_str().map(str::to_owned);
    let (played, ..) = crate::run(&["run", "-"], &yaml.expect("a scenario"));
    assert!(played.contains("live_web.1  running on hub"), "{played}");
}
