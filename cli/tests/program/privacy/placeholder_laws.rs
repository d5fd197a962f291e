//! The law that what the program saves and exports has no secret value, and runs as before.
//!
//! The generator knows where it has put each value, so the oracle is a plain search for it.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use base64::Engine as _;
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use super::placeholders::OwnedProject;
use crate::law_case_count;

/// A way in which a service gets a secret value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    /// A variable of the shell whose name does not give it away.
    Shell,
    ShellInUrl,
    ShellInCommand,
    ShellInLabel,
    PassedOn,
    EnvFile,
    SecretFile,
    Config,
    Literal,
    LiteralInCommand,
    LiteralDefault,
}

const SOURCES: [Source; 11] = [
    Source::Shell,
    Source::ShellInUrl,
    Source::ShellInCommand,
    Source::ShellInLabel,
    Source::PassedOn,
    Source::EnvFile,
    Source::SecretFile,
    Source::Config,
    Source::Literal,
    Source::LiteralInCommand,
    Source::LiteralDefault,
];

impl Source {
    const fn is_literal(self) -> bool {
        matches!(
            self,
            Self::Literal | Self::LiteralInCommand | Self::LiteralDefault
        )
    }
}

/// A service with one secret value.
#[derive(Clone, Debug)]
struct SecretUse {
    source: Source,
    /// The letters by which the value is searched for. They begin and end it.
    marker: String,
    /// Letters in its middle that need quotes somewhere.
    awkward: &'static str,
    has_volume: bool,
}

impl SecretUse {
    fn value(&self) -> String {
        // These places cannot have every letter.
        let awkward = match self.source {
            Source::ShellInUrl
            | Source::ShellInCommand
            | Source::LiteralDefault
            | Source::Config => "+",
            _ => self.awkward,
        };
        format!("{0}{awkward}{0}", self.marker)
    }
}

fn secret_uses() -> impl Strategy<Value = Vec<SecretUse>> {
    let awkward = select(&["", "$", " ", "'", "\"", "#", "\\", "é", "=", ": "][..]);
    let one = (
        select(&SOURCES[..]),
        "zq[a-z]{3}[0-9]",
        awkward,
        any::<bool>(),
    );
    let one = one.prop_map(|(source, marker, awkward, has_volume)| SecretUse {
        source,
        marker,
        awkward,
        has_volume,
    });
    prop::collection::vec(one, 1..4).prop_map(|mut uses| {
        for (index, secret) in uses.iter_mut().enumerate() {
            let _ = write!(secret.marker, "n{index}");
        }
        uses
    })
}

/// Writes a project with a service for each use. The model has to read its tag, port and replicas.
fn project(uses: &[SecretUse], is_in_flow_style: bool) -> OwnedProject {
    let mut files = Vec::new();
    let mut variables = vec![
        ("TAG".to_owned(), "1.27".to_owned()),
        ("COUNT".to_owned(), "2".to_owned()),
    ];
    let mut stack = json!({"volumes": {"data": {}}, "services": {
        "web": {"image": "nginx:${TAG}", "ports": ["80:80"], "deploy": {"replicas": "${COUNT}"}},
    }});

    for (index, secret) in uses.iter().enumerate() {
        let value = secret.value();
        let literal = value.replace('$', "$$");
        let name = format!("V{index}");
        let file = format!("f{index}");

        let mut service = match secret.source {
            Source::Shell => json!({"environment": {"LICENCE": format!("${{{name}}}")}}),
            Source::ShellInUrl => {
                json!({"environment": [format!("DB=pg://app:${{{name}}}@db/app")]})
            }
            Source::ShellInCommand => {
                json!({"command": format!("serve --licence ${{{name}}} --port 80")})
            }
            Source::ShellInLabel => json!({"deploy": {"labels": {"hook": format!("${{{name}}}")}}}),
            Source::PassedOn => json!({"environment": [name]}),
            Source::EnvFile => {
                files.push((
                    file.clone(),
                    format!("# Settings\r\nLICENCE={value}\r\nDEBUG=1\r\n"),
                ));
                json!({"env_file": file})
            }
            Source::SecretFile => {
                files.push((
                    file.clone(),
                    format!("{value}\nsecond line of {}\n", secret.marker),
                ));
                stack["secrets"][&file] = json!({"file": file});
                json!({"secrets": [file]})
            }
            Source::Config => {
                files.push((
                    file.clone(),
                    format!("[db]\nport = 5432\npassword = {value}\n"),
                ));
                stack["configs"][&file] = json!({"file": file});
                json!({"configs": [file]})
            }
            Source::Literal => json!({"environment": {"DB_PASSWORD": literal}}),
            Source::LiteralInCommand => json!({"command": ["serve", "--token", literal]}),
            Source::LiteralDefault => {
                json!({"environment": [format!("KEY=${{API_KEY:-{literal}}}")]})
            }
        };
        service["image"] = json!("example/app:1");
        if secret.has_volume {
            service["volumes"] = json!(["data:/data"]);
        }
        stack["services"][format!("app{index}")] = service;
        variables.push((name, value));
    }

    let text = if is_in_flow_style {
        stack.to_string()
    } else {
        serde_yaml::to_string(&stack).expect("plain data")
    };
    files.push(("shop.yml".to_owned(), text));
    OwnedProject::new(&files, variables)
}

/// Returns a text, followed by all that its words mean in base64.
fn with_decoded(text: &str) -> String {
    let mut decoded = text.to_owned();
    for word in text.split([' ', '\n', '"', '\'']) {
        let bytes = base64::engine::general_purpose::STANDARD.decode(word);
        decoded += &String::from_utf8_lossy(&bytes.unwrap_or_default());
    }
    decoded
}

/// Returns the IDs of what a check finds in a scenario, and what runs at its end.
fn behaviour(project: &OwnedProject, file: &str) -> (BTreeSet<String>, String) {
    let report = project.json(&format!(
        "check {file} --kind crash --runs 12 --no-remedies"
    ));
    let findings = report["verdict"]["findings"].as_array().expect("findings");
    let ids = findings.iter().map(|finding| finding["id"].to_string());

    let listing =
        "tick 1m\ndocker service ls --format '{{.Name}} {{.Replicas}} {{.Image}} {{.Ports}}'\n";
    (ids.collect(), project.type_lines(file, listing))
}

/// Returns the names of the objects that a plan changes.
fn changed_names(plan: &Value) -> Vec<String> {
    let changes = plan["changes"].as_array().expect("changes").iter();
    let changed = changes.filter(|change| change["action"] != "keep");
    changed.map(|change| change["name"].to_string()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(law_case_count(16)) })]

    #[test]
    fn no_output_has_a_secret_value_and_the_run_stays_the_same(uses in secret_uses(), is_in_flow_style: bool) {
        let project = project(&uses, is_in_flow_style);
        project.run("plan shop.yml --save real.yaml --show-values");
        project.run("plan shop.yml --save saved.yaml");
        project.run("check shop.yml --kind crash --runs 12 --no-remedies --keep kept");
        project.type_lines("shop.yml", "save session.yaml\n");
        project.write("export.yaml", &project.exported("shop.yml"));

        let mut for_owner = vec![project.read("saved.yaml"), project.read("session.yaml")];
        for_owner.extend(project.read_folder("kept"));
        prop_assert!(for_owner.len() > 2, "a single replica has a counterexample");
        let exported = project.read("export.yaml");

        for secret in &uses {
            prop_assert!(project.read("real.yaml").contains(&secret.marker));
            prop_assert!(!exported.contains(&secret.marker), "{}", exported);
            for text in &for_owner {
                prop_assert_eq!(text.contains(&secret.marker), secret.source.is_literal(), "{}", text);
                prop_assert!(!text.contains("digests"));
            }
        }

        let real = behaviour(&project, "real.yaml");
        prop_assert_eq!(&behaviour(&project, "saved.yaml"), &real);
        project.write("whole.yaml", &project.exported("shop.yml --show-values"));
        prop_assert_eq!(behaviour(&project, "export.yaml"), behaviour(&project, "whole.yaml"));
    }

    #[test]
    fn an_import_has_no_secret_value_and_knows_each_again(uses in secret_uses(), is_in_flow_style: bool) {
        let project = project(&uses, is_in_flow_style);
        project.import_running_stack();
        let import = with_decoded(&project.read("cluster.yaml"));
        let exported = with_decoded(&project.exported("cluster.yaml"));
        prop_assert!(!exported.contains("digests"));

        // A cluster does not tell that a plain word of a command or a label was a variable.
        let is_known = |it: &&SecretUse| !matches!(it.source, Source::ShellInCommand | Source::ShellInLabel);
        for secret in uses.iter().filter(is_known) {
            prop_assert!(!import.contains(&secret.marker), "{}", import);
            prop_assert!(!exported.contains(&secret.marker), "{}", exported);
        }

        // The same files change nothing, also in the scenario that the plan saves.
        let plan = project.json("plan shop.yml --against cluster.yaml --save saved.yaml");
        prop_assert_eq!(changed_names(&plan), [""; 0], "{}", import);
        let saved = with_decoded(&project.read("saved.yaml"));
        for secret in uses.iter().filter(|it| !it.source.is_literal()) {
            prop_assert!(!saved.contains(&secret.marker), "{}", saved);
        }
        let tasks = project.type_lines("saved.yaml", "tick 2m\ndocker stack ps shop\n");
        prop_assert!(tasks.contains("Running") && !tasks.contains("Shutdown"), "{}{}", tasks, saved);

        // Another value changes its service. A cluster does not show the content of a secret.
        let mut other_uses = uses.clone();
        other_uses[0].marker += "x";
        let other = self::project(&other_uses, is_in_flow_style);
        other.write("cluster.yaml", &project.read("cluster.yaml"));
        let plan = other.json("plan shop.yml --against cluster.yaml");
        match uses[0].source {
            Source::SecretFile => prop_assert_eq!(changed_names(&plan), [""; 0]),
            Source::Config => prop_assert!(plan["refusal"].is_string(), "{}", plan),
            _ => prop_assert_eq!(changed_names(&plan), ["\"shop_app0\""]),
        }
    }
}
