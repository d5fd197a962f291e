//! `swarmlab diagnostic KIND`: what a kind of finding means, with a stack file that has it and a
//! command that plays its harm. Both are in `examples.yaml`. The tests of the program run each of
//! these commands.

use std::fmt::Write as _;

use serde::Deserialize;

use crate::run::report::finding::FindingKind;
use crate::run::report::verdict::failing::MISTAKES;
use crate::tools::deploy::project::lint_kinds::WARNINGS;

#[derive(Deserialize)]
struct KindExample {
    kind: FindingKind,
    /// When a finding of a kind that usually fails is only a warning.
    unless: Option<String>,
    stack: String,
    /// The name and the text of a second file, if the harm needs one.
    beside: Option<(String, String)>,
    /// The arguments of `swarmlab`.
    command: String,
    /// Words of its output that show the harm.
    shows: String,
}

/// Returns the explanation of a kind of finding. Those that `lint` reports have an example.
pub fn explanation(kind: FindingKind) -> String {
    let examples: Vec<KindExample> =
        serde_yaml::from_str(include_str!("examples.yaml")).unwrap_or_default();
    let example = examples.into_iter().find(|it| it.kind == kind);

    let unless = example.as_ref().and_then(|it| it.unless.as_ref());
    let treatment: &str = match unless {
        Some(unless) => &format!("fails for it, but only warns if {unless}"),
        None if MISTAKES.contains(&kind) => "fails for it",
        None if WARNINGS.contains(&kind) => "reports it, and passes",
        None => "does not report it; other commands do",
    };

    let mut text = format!("{}: {}\n\n", kind.as_str(), kind.about());
    let _ = writeln!(text, "`swarmlab lint` {treatment}.");
    if let Some(remedy) = kind.remedy() {
        let _ = writeln!(text, "What helps: {remedy}.");
    }

    if let Some(example) = &example {
        write_example(&mut text, example);
    }
    text
}

fn write_example(text: &mut String, example: &KindExample) {
    write_file(text, "shop.yml", &example.stack);
    if let Some((name, content)) = &example.beside {
        write_file(text, name, content);
    }

    let KindExample { command, shows, .. } = example;
    let _ = writeln!(
        text,
        "\nThis command plays it, and says \"{shows}\":\n\n    swarmlab {command}"
    );
}

fn write_file(text: &mut String, name: &str, content: &str) {
    let _ = writeln!(text, "\nSave this as {name}:\n");
    for line in content.lines() {
        let _ = writeln!(text, "    {line}");
    }
}
