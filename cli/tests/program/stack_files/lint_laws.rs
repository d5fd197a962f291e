//! Laws of `lint` over generated stack files: its findings are stable, and its patch does what it says.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::process::Command;

use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use serde_json::{Map, Value, json};

use crate::stack_files::projects::Project;
use crate::{law_case_count, run_in};

/// Keys of a service, with and without mistakes. `NAME` and `PORT` stand for values that no other service has.
const TRAITS: [&str; 19] = [
    "volumes: ['NAME-data:/data']",
    "volumes: ['NAME-logs:/logs', {type: volume, source: NAME-cache, target: /cache}]",
    "volumes: ['./NAME:/var/lib/mysql']",
    "ports: ['PORT:80']",
    "ports: [{target: 80, published: PORT, mode: host}]",
    "healthcheck: {test: [CMD, wget, -q, 'http://localhost/'], interval: 5s}",
    "environment: ['MODE=a # b']",
    "deploy: {replicas: 2}",
    "deploy: {replicas: 6, placement: {max_replicas_per_node: 1}}",
    "deploy: {mode: global}",
    "deploy: {update_config: {order: start-first}}",
    "deploy: {update_config: {order: start-first, delay: 1s}, replicas: 1}",
    "deploy: {restart_policy: {condition: none}}",
    "deploy: {placement: {constraints: [node.role==manager]}}",
    "deploy: {placement: {constraints: [node.role==worker]}}",
    "deploy: {placement: {constraints: [node.labels.NAME==yes]}}",
    "deploy: {placement: {constraints: [node.platform.arch==amd64]}}",
    "deploy: {resources: {reservations: {memory: 12G}}}",
    "deploy: {labels: ['traefik.http.routers.NAME.rule=Host(`NAME.example`)']}",
];
const IMAGES: [&str; 4] = ["example/app:1", "nginx:1.27", "redis:7", "postgres:17"];

fn merge(old: &mut Value, new: Value) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, value) in new {
                merge(old.entry(key).or_insert(Value::Null), value);
            }
        }
        (old, new) => *old = new,
    }
}

/// The image and the traits of a service.
type Recipe = (&'static str, Vec<&'static str>);

fn recipes() -> impl Strategy<Value = Recipe> {
    (
        select(&IMAGES[..]),
        subsequence(&TRAITS[..], 0..=4).prop_shuffle(),
    )
}

fn service(number: usize, (image, traits): &Recipe) -> (String, Value) {
    let (name, mut keys) = (format!("s{number}"), json!({"image": image}));
    for text in traits {
        let text = text
            .replace("NAME", &name)
            .replace("PORT", &(8000 + number).to_string());
        merge(&mut keys, serde_yaml::from_str(&text).expect("YAML"));
    }
    if keys["deploy"]["mode"] == "global" {
        let deploy = keys["deploy"].as_object_mut().expect("a mapping");
        deploy.remove("replicas");
        if let Some(Value::Object(placement)) = deploy.get_mut("placement") {
            placement.remove("max_replicas_per_node");
        }
    }
    (name, keys)
}

fn volumes_of(services: &[(String, Value)]) -> Value {
    let names = services
        .iter()
        .flat_map(|it| ["data", "logs", "cache"].map(|kind| format!("{}-{kind}", it.0)));
    names
        .map(|it| (it, json!({})))
        .collect::<Map<_, _>>()
        .into()
}

/// The findings of a run of `lint`, as JSON.
fn findings(folder: &std::path::Path, variables: &[(&str, &str)]) -> Vec<Value> {
    let (out, err, _) = run_in(folder, &["lint", "--format", "json"], variables);
    let report: Value = serde_json::from_str(&out).expect(&err);
    report["verdict"]["findings"]
        .as_array()
        .cloned()
        .unwrap_or_default()
}

/// How a file is written.
#[derive(Clone, Debug)]
struct Layout {
    step: usize,
    dash_step: usize,
    /// The depth from which values stand in brackets.
    flow_depth: usize,
    line_end: &'static str,
    ends_with_line_end: bool,
    sharing: Sharing,
}

/// How the services get their keys.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Sharing {
    None,
    /// Each `deploy` is an alias of an extension field.
    Alias,
    /// Each service merges an extension field with all its keys.
    Merge,
    /// Each `deploy` has an anchor, which a further service uses.
    Twin,
}

fn layouts() -> impl Strategy<Value = Layout> {
    let sharing = select(&[Sharing::None, Sharing::Alias, Sharing::Merge, Sharing::Twin][..]);
    (
        select(&[2, 4][..]),
        any::<bool>(),
        2..7_usize,
        select(&["\n", "\r\n"][..]),
        any::<bool>(),
        sharing,
    )
        .prop_map(
            |(step, indents_items, flow_depth, line_end, ends_with_line_end, sharing)| Layout {
                step,
                dash_step: if indents_items { step } else { 0 },
                flow_depth,
                line_end,
                ends_with_line_end,
                sharing,
            },
        )
}

impl Layout {
    /// Writes an entry with a comment of its own on each line. A text that begins with `*` is an alias.
    fn entry(&self, text: &mut String, (key, anchor): (&str, &str), value: &Value, depth: usize) {
        let (indent, comment) = (
            " ".repeat(depth * self.step),
            format!("  # comment {}\n", text.len()),
        );
        let _ = write!(text, "{indent}{key}:{anchor}");
        match value {
            Value::Object(entries) if depth < self.flow_depth && !entries.is_empty() => {
                *text += &comment;
                entries
                    .iter()
                    .for_each(|(key, it)| self.entry(text, (key, ""), it, depth + 1));
            }
            Value::Array(items) if depth < self.flow_depth => {
                *text += &comment;
                for item in items {
                    let _ = writeln!(
                        text,
                        "{indent}{}- {item} # comment {}",
                        " ".repeat(self.dash_step),
                        text.len()
                    );
                }
            }
            Value::String(alias) if alias.starts_with('*') => _ = write!(text, " {alias}{comment}"),
            _ => _ = write!(text, " {value}{comment}"),
        }
    }

    fn write(&self, services: &[(String, Value)]) -> String {
        let (mut head, mut text) = (
            "# comment on the file\n".to_owned(),
            "services:\n".to_owned(),
        );
        for (name, keys) in services {
            let (anchor, alias, indent) = (
                format!(" &{name}"),
                json!(format!("*{name}")),
                " ".repeat(self.step),
            );
            let _ = writeln!(text, "\n{indent}# comment on {name}\n{indent}{name}:");
            if self.sharing == Sharing::Merge {
                self.entry(&mut head, (&format!("x-{name}"), &anchor), keys, 0);
                self.entry(&mut text, ("<<", ""), &alias, 2);
                continue;
            }
            for (key, value) in keys.as_object().expect("a mapping") {
                match (key.as_str(), self.sharing) {
                    ("deploy", Sharing::Alias) => {
                        self.entry(&mut head, (&format!("x-{name}"), &anchor), value, 0);
                        self.entry(&mut text, (key, ""), &alias, 2);
                    }
                    ("deploy", Sharing::Twin) => self.entry(&mut text, (key, &anchor), value, 2),
                    _ => self.entry(&mut text, (key, ""), value, 2),
                }
            }
            if self.sharing == Sharing::Twin && keys.get("deploy").is_some() {
                let _ = writeln!(
                    text,
                    "{indent}twin-{name}: {{image: 'example/twin:1', deploy: *{name}}}"
                );
            }
        }
        let text = format!("{head}volumes: {}\n{text}", volumes_of(services));
        let text = if self.ends_with_line_end {
            &text
        } else {
            text.trim_end()
        };
        text.replace('\n', self.line_end)
    }
}

/// The services of a file as another YAML library reads them.
fn services_in(text: &str) -> Value {
    let mut file: serde_yaml::Value = serde_yaml::from_str(text).expect(text);
    file.apply_merge().expect(text);
    serde_json::to_value(&file["services"]).expect("plain data")
}

fn mistakes(findings: &[Value]) -> BTreeSet<String> {
    findings
        .iter()
        .filter(|it| it["fails"] == true)
        .map(|it| it["id"].to_string())
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(law_case_count(24)) })]

    #[test]
    fn the_findings_of_a_service_depend_on_nothing_else(
        own in recipes(),
        others in prop::collection::vec(recipes(), 1..5),
        position in any::<prop::sample::Index>(),
        seed in any::<u32>(),
    ) {
        let of_own = |folder: &str, services: &[(String, Value)], seed: u32| {
            let lines = services.iter().fold(String::new(), |lines, (name, keys)| format!("{lines}  {name}: {keys}\n"));
            let text = format!("services:\n{lines}volumes: {}\n", volumes_of(services));
            let project = Project::of(&[(&format!("{folder}/docker-stack.yml"), &text)]);
            let all = findings(&project.0.path().join(folder), &[("SWARMLAB_SEED", &seed.to_string())]);
            let own = all.iter().filter(|it| it["review"]["service"] == "s0" || it["subject"]["kind"] != "service");
            own.map(|it| format!("{} {} {}", it["id"], it["fails"], it["text"])).collect::<BTreeSet<_>>()
        };
        let mut all: Vec<_> = others.iter().enumerate().map(|(index, it)| service(index + 1, it)).collect();
        all.insert(position.index(all.len() + 1), service(0, &own));
        prop_assert_eq!(of_own("shop", &[service(0, &own)], 1), of_own(&format!("checkout{seed}"), &all, seed));
    }

    #[test]
    fn the_patch_removes_its_mistakes_and_changes_nothing_else(
        recipes in prop::collection::vec(recipes(), 1..4),
        layout in layouts(),
    ) {
        let services: Vec<_> = recipes.iter().enumerate().map(|(index, it)| service(index, it)).collect();
        let old = layout.write(&services);
        let project = Project::of(&[("shop.yml", &old)]);
        let (folder, read) = (project.0.path(), || std::fs::read_to_string(project.0.path().join("shop.yml")));
        let before = findings(folder, &[]);
        let fixed: Vec<Value> = before.iter().filter(|it| it["review"]["change"].is_object()).cloned().collect();
        let patch = run_in(folder, &["lint", "--diff"], &[]).0;
        prop_assert_eq!(&read()?, &old);
        prop_assert_eq!(patch.is_empty(), fixed.is_empty());
        // The layout of a file never keeps a fix from being written.
        let plain = format!("services: {}\nvolumes: {}\n", services_in(&old), volumes_of(&services));
        let mut in_plain = findings(Project::of(&[("shop.yml", &plain)]).0.path(), &[]);
        in_plain.retain(|it| it["review"]["change"].is_object());
        prop_assert_eq!(mistakes(&fixed), mistakes(&in_plain), "{}", old);
        if patch.is_empty() {
            return Ok(());
        }
        std::fs::write(folder.join("fix.diff"), &patch)?;
        let git = Command::new("git").args(["-c", "core.autocrlf=false", "apply", "fix.diff"]).current_dir(folder).output()?;
        prop_assert!(git.status.success(), "{:?}\n{}", git, patch);

        let (new, after) = (read()?, mistakes(&findings(folder, &[])));
        prop_assert_eq!(&after, &(&mistakes(&before) - &mistakes(&fixed)), "{}", new);
        prop_assert_eq!(run_in(folder, &["lint", "--diff"], &[]).0, "");
        let marks = |text: &str| -> Vec<String> {
            let comments = text.lines().filter_map(|it| Some(it.split_once("# comment ")?.1));
            comments.chain(text.split_whitespace().filter(|it| it.starts_with('&'))).map(str::to_owned).collect()
        };
        prop_assert_eq!(marks(&new), marks(&old), "{}", new);
        prop_assert_eq!(new.matches(layout.line_end).count(), new.matches('\n').count());
        prop_assert_eq!(new.ends_with('\n'), layout.ends_with_line_end);
        let changed: BTreeSet<&str> = fixed.iter().filter_map(|it| it["review"]["service"].as_str()).collect();
        for (name, keys) in services_in(&old).as_object().expect("a mapping") {
            prop_assert_eq!(services_in(&new)[name] != *keys, changed.contains(name.as_str()), "{}\n{}", name, new);
        }
        // A plain run shows that the harm is gone, not only the finding.
        for finding in fixed.iter().filter(|it| ["update-stuck", "two-writers"].contains(&it["kind"].as_str().unwrap_or_default())) {
            let service = finding["subject"]["name"].as_str().expect("a name");
            let played = project.run(&format!("run shop.yml --set update={service} --format json")).0;
            prop_assert!(played.contains("\"fingerprint\""), "{}", played);
            for kind in ["update-stuck", "two-writers"] {
                prop_assert!(!played.contains(&format!("run/{kind}/{service}")), "{}\n{}", kind, new);
            }
        }
    }
}
