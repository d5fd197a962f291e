//! Rules about source files that lints cannot check.

mod inherent_impls;
mod layers;
mod messages;
mod type_names;

use std::path::Path;

use anyhow::Context as _;

use crate::process;

/// The most lines of code in a file. Blank lines and comments do not count.
const LINE_COUNT_MAX: usize = 700;
/// Longer files that are allowed, with the reason.
const LONG_FILES: [(&str, &str); 0] = [];

/// The files at the top of the repository. Any other was most likely left there by a tool.
const TOP_FILES: [&str; 12] = [
    ".gitignore",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE-APACHE",
    "LICENSE-MIT",
    "README.md",
    "SECURITY.md",
    "plan.schema.json",
    "rustfmt.toml",
    "scenario.schema.json",
];

// The forbidden words below are written in two parts, so that this file does not contain them.

/// Code that would make the core depend on more than its inputs. Clippy checks types and methods;
/// this check also covers macros and code that is not compiled.
const NOT_IN_CORE: [&str; 7] = [
    concat!("Hash", "Map"),
    concat!("Hash", "Set"),
    concat!("Inst", "ant"),
    concat!("System", "Time"),
    concat!("std::", "env"),
    concat!("std::", "thread"),
    concat!("print", "ln!"),
];
/// The core uses the ordered collections of `core::collections`, which keeps the module for
/// browsers small.
const LARGE: [&str; 1] = [concat!("std::", "collections")];
/// Exceptions: the definition of the small collections, and the event queue, which removes entries
/// at its front.
const LARGE_ALLOWED: [&str; 2] = [
    "core/src/base/collections/",
    "core/src/base/kernel/agenda.rs",
];
/// Unfinished code and skipped tests.
const NOT_IN_RUST: [&str; 3] = [
    concat!("to", "do!"),
    concat!("un", "implemented!"),
    concat!("#[ign", "ore"),
];
/// Paths that only exist on one machine. The home directory of the simulated machines' `root` is
/// allowed.
const PLACES: [&str; 6] = [
    concat!("/wo", "rk/"),
    concat!("/ho", "me/"),
    concat!("/ro", "ot/.cargo"),
    concat!("/ro", "ot/.rustup"),
    concat!("/Us", "ers/"),
    concat!("/t", "mp/"),
];
/// Texts of docker and of SwarmKit's own tests that contain such paths.
const PLACES_ALLOWED: [&str; 1] = [concat!("\"/ho", "me/\")")];

/// Checks all tracked files. Returns their number, or an error with all violations.
pub fn check() -> anyhow::Result<usize> {
    let files =
        process::checkout_files().context("the rules are about the files that git knows")?;
    let layers = layers::Layers::read(|name| std::fs::read_to_string(process::root().join(name)))?;
    let mut type_names = type_names::TypeNames::default();
    let mut impls = inherent_impls::InherentImpls::default();

    let mut violations = Vec::new();
    let mut count = 0;
    for name in &files {
        let path = process::root().join(name);
        if path.exists() {
            violations.extend(stray(name));
        }
        // Skip binary files, and files that are deleted but not committed yet.
        if let Ok(text) = std::fs::read_to_string(path) {
            count += 1;
            violations.extend(findings(name, &text));
            violations.extend(layers.findings(name, &text));
            violations.extend(messages::findings(name, &text));
            violations.extend(type_names.findings(name, &text));
            impls.read(name, &text);
        }
    }
    violations.extend(impls.findings());

    anyhow::ensure!(violations.is_empty(), "{}", violations.join("\n"));
    anyhow::ensure!(count > 0, "git knows no files here");
    Ok(count)
}

/// The violation of a file that lies at the top without being listed.
fn stray(name: &str) -> Option<String> {
    if name.contains('/') || TOP_FILES.contains(&name) {
        return None;
    }
    Some(format!(
        "{name}: remove it, move it into a folder, or list it in `TOP_FILES` of xtask/src/tidy.rs"
    ))
}

/// The violations in a file.
fn findings(name: &str, text: &str) -> Vec<String> {
    let mut violations = Vec::new();
    let is_rust = is_rust_file(name);
    if is_rust && !text.starts_with("//!") {
        violations.push(format!(
            "{name}: does not say what it is about: begin with //!"
        ));
    }

    let line_count = text.lines().filter(|line| is_code(line)).count();
    let may_be_long = LONG_FILES.iter().any(|(file, _)| *file == name);
    if is_rust && line_count > LINE_COUNT_MAX && !may_be_long {
        violations.push(format!(
            "{name}: {line_count} lines of code; {LINE_COUNT_MAX} are enough"
        ));
    }

    violations.extend(forbidden_words(name, text));
    violations
}

/// The violations of the lists of words that a file must not contain.
fn forbidden_words(name: &str, text: &str) -> Vec<String> {
    let is_rust = is_rust_file(name);
    let is_core = is_rust && name.starts_with("core/src/");
    let may_be_large = LARGE_ALLOWED.iter().any(|place| name.starts_with(place));

    let mut violations = Vec::new();
    for (index, line) in text.lines().enumerate() {
        let mut forbid = |words: &[&str], why: &str| {
            if let Some(word) = words.iter().find(|word| line.contains(*word)) {
                violations.push(format!("{name}:{}: {word}: {why}", index + 1));
            }
        };

        // `panicking` only tells whether a test is failing, which does not depend on the host. And
        // `Lab::assert_holds` prints for the test that calls it.
        let is_for_test = line.contains("std::thread::panicking()")
            || (name == "core/src/tools/lab/holds.rs" && line.contains(r#"!("{pass}")"#));
        if is_core && !is_for_test {
            forbid(&NOT_IN_CORE, "core does not know its host");
        }
        if is_core && !may_be_large {
            forbid(&LARGE, "take it from crate::base::collections");
        }
        if is_rust {
            forbid(&NOT_IN_RUST, "finish it, or leave it out");
        }
        if !PLACES_ALLOWED.iter().any(|allowed| line.contains(allowed)) {
            forbid(&PLACES, "a path of one machine");
        }
    }
    violations
}

fn is_rust_file(name: &str) -> bool {
    Path::new(name).extension() == Some("rs".as_ref())
}

fn is_code(line: &str) -> bool {
    let line = line.trim_start();
    !line.is_empty() && !line.starts_with("//")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_listed_files_lie_at_the_top() {
        assert!(stray("first.wasm.data").is_some());
        assert_eq!((stray("README.md"), stray("docs/a.md")), (None, None));
    }

    #[test]
    fn blank_lines_and_comments_do_not_make_a_file_too_long() {
        let text = format!("//! x\n{}", "\n// Why.\nuse x;\n".repeat(LINE_COUNT_MAX));
        assert_eq!(findings("cli/src/a.rs", &text), Vec::<String>::new());
    }

    #[test]
    fn findings_are_found() {
        let long = format!("//! x\n{}", "use x;\n".repeat(LINE_COUNT_MAX + 1));
        let cases = [
            ("core/src/a.rs", format!("//! x\nuse {};\n", NOT_IN_CORE[0])),
            (
                "cli/src/a.rs",
                format!("//! x\nfn f() {{ {}() }}\n", NOT_IN_RUST[0]),
            ),
            ("core/src/a.rs", format!("//! x\nuse {};\n", LARGE[0])),
            ("README.md", format!("in {}here\n", PLACES[0])),
            ("cli/src/a.rs", "use x;\n".to_owned()),
            ("cli/src/a.rs", long),
        ];
        for (name, text) in cases {
            assert_eq!(findings(name, &text).len(), 1, "{name}: {text}");
        }
        let clock = format!("//! x\nuse std::time::{};\n", NOT_IN_CORE[2]);
        assert_eq!(findings("xtask/src/a.rs", &clock), Vec::<String>::new());
    }
}
