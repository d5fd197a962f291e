//! A type name means one thing in the core, so that a search for it finds one definition.

use std::collections::BTreeMap;

/// Folders whose types have given names: those of Docker's JSON and of the standard library.
const NAMED_ELSEWHERE: [&str; 2] = ["core/src/base/collections/", "core/src/state/api/"];
/// Names with several definitions for one meaning.
const SHARED: [&str; 4] = [
    // The error of its module, as in `io::Error`.
    "Error", // Generic in the kernel, and with the swarm's records filled in.
    "Record", "Trace", // `lab` has a summary of the model's type.
    "Task",
];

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
        let names = text.lines().filter_map(defined_type);
        let taken = names
            .filter(|name| !SHARED.contains(name))
            .filter_map(|name| {
                let other = self.0.insert(name.to_owned(), file.to_owned())?;
                Some(format!("{file}: {other} already has a type `{name}`"))
            });
        taken.collect()
    }
}

fn defined_type(line: &str) -> Option<&str> {
    let item = match line.strip_prefix("pub(") {
        Some(rest) => rest.split_once(") ")?.1,
        None => line.strip_prefix("pub ").unwrap_or(line),
    };
    let (keyword, rest) = item.split_once(' ')?;
    let name = rest.split(|letter: char| !letter.is_alphanumeric()).next();
    name.filter(|_| matches!(keyword, "struct" | "enum" | "trait" | "type"))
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
