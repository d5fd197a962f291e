//! A type name means one thing in the core, so that a search for it finds one definition.

use std::collections::BTreeMap;

/// Folders whose types have given names: those of Docker's JSON and of the standard library.
const NAMED_ELSEWHERE: [&str; 2] = ["core/src/base/collections/", "core/src/state/api/"];
/// Names with several definitions for one meaning:
///
/// - `Error` is the error of its module, as in `io::Error`.
/// - `Record` and `Trace` are generic in the kernel, and exist with the swarm's records filled in.
/// - `Task` in `lab` is a summary of the model's type.
const SHARED: [&str; 4] = ["Error", "Record", "Trace", "Task"];

/// The file that defines each type seen so far.
#[derive(Default)]
pub(super) struct TypeNames(BTreeMap<String, String>);

impl TypeNames {
    /// The types of a file whose names are taken. Types inside functions and tests do not count.
    pub(super) fn findings(&mut self, file: &str, text: &str) -> Vec<String> {
        let is_exempt = NAMED_ELSEWHERE.iter().any(|it| file.starts_with(it));
        if !file.starts_with("core/src/") || file.contains("/tests") || is_exempt {
            return Vec::new();
        }

        let mut violations = Vec::new();
        for name in text.lines().filter_map(defined_type) {
            if SHARED.contains(&name) {
                continue;
            }
            if let Some(other_file) = self.0.insert(name.to_owned(), file.to_owned()) {
                violations.push(format!("{file}: {other_file} already has a type `{name}`"));
            }
        }
        violations
    }
}

/// Returns the name of the type whose definition begins at the start of a line.
pub(super) fn defined_type(line: &str) -> Option<&str> {
    let item = if line.starts_with("pub(") {
        let (_visibility, item) = line.split_once(") ")?;
        item
    } else {
        line.strip_prefix("pub ").unwrap_or(line)
    };

    let (keyword, definition) = item.split_once(' ')?;
    if !matches!(keyword, "struct" | "enum" | "trait" | "type") {
        return None;
    }
    definition
        .split(|letter: char| !letter.is_alphanumeric())
        .next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_definition_is_found() {
        let mut names = TypeNames::default();
        for (file, text, expected) in [
            ("core/src/a.rs", "pub struct Place;\nenum Error {}", 0),
            ("core/src/b.rs", "    struct Place;\nenum Error {}", 0),
            ("core/src/state/api/c.rs", "struct Place;", 0),
            ("core/src/d.rs", "pub(in crate::run) enum Place<T> {}", 1),
        ] {
            assert_eq!(names.findings(file, text).len(), expected, "{file}");
        }
    }
}
