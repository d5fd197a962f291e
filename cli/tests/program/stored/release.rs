//! A copy of the files of one release, and the program that opens them.

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::{feed, program};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/stored");
/// The variables that the stored files read, and that the developer may have set.
const VARIABLES: [&str; 6] = [
    "API_TOKEN",
    "COUNT",
    "DB_PASSWORD",
    "POSTGRES_PASSWORD",
    "REPLICAS",
    "TAG",
];

pub(super) struct Release {
    /// A copy of the folders of all releases, since some use the inputs of an earlier one.
    copy: tempfile::TempDir,
    version: &'static str,
    /// The files of this release that no command has been given yet.
    unopened: RefCell<Vec<PathBuf>>,
}

/// Runs a test on a copy of the files of a release, and asserts that it has opened all of them.
pub(super) fn with_release(version: &'static str, test: impl FnOnce(&Release)) {
    let copy = tempfile::tempdir().expect("a directory");
    for name in files_below(Path::new(DATA)) {
        let target = copy.path().join(&name);
        std::fs::create_dir_all(target.parent().expect("a folder")).expect("a folder");
        std::fs::copy(Path::new(DATA).join(name), target).expect("a copy");
    }

    let release = Release {
        copy,
        version,
        unopened: RefCell::new(files_below(&Path::new(DATA).join(version))),
    };
    test(&release);

    let unopened = release.unopened.take();
    assert!(unopened.is_empty(), "no command opens {unopened:?}");
}

/// Returns the files below a folder, relative to it and in order.
pub(super) fn files_below(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).expect("a folder") {
        let entry = entry.expect("an entry");
        let name = PathBuf::from(entry.file_name());
        if entry.path().is_dir() {
            files.extend(files_below(&entry.path()).iter().map(|it| name.join(it)));
        } else {
            files.push(name);
        }
    }
    files.sort();
    files
}

impl Release {
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.copy.path().join(self.version).join(name)
    }

    pub(super) fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).expect(name)
    }

    /// Returns the text of a file that the test hands to the program under another name.
    pub(super) fn open(&self, name: &str) -> String {
        self.note_opened(name);
        self.read(name)
    }

    pub(super) fn write(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).expect(name);
    }

    /// Notes that the program reads a file or a folder, also one that no argument names.
    pub(super) fn note_opened(&self, name: &str) {
        let mut unopened = self.unopened.borrow_mut();
        unopened.retain(|file| !file.starts_with(name));
    }

    /// Runs a command line in a folder of the release, and returns its output and its exit code.
    /// It asserts that the program has taken its input, which it has with exit code 0 or 1.
    pub(super) fn run_in(&self, folder: &str, line: &str, input: &str) -> (String, i32) {
        let words = shlex::split(line).expect("a command line");
        let arguments: Vec<&str> = words.iter().map(String::as_str).collect();
        if folder.is_empty() {
            for argument in &arguments {
                self.note_opened(argument);
            }
        } else {
            self.note_opened(folder);
        }

        let mut command = program(&arguments);
        command.current_dir(self.path(folder));
        command.env("XDG_STATE_HOME", self.path("state"));
        for variable in VARIABLES {
            command.env_remove(variable);
        }

        match feed(&mut command, input) {
            (stdout, _, Some(code @ (0 | 1))) => (stdout, code),
            (stdout, stderr, code) => panic!("`{line}` ends with {code:?}\n{stdout}{stderr}"),
        }
    }

    /// Runs a command line, and returns its output.
    pub(super) fn run(&self, line: &str, input: &str) -> String {
        self.run_in("", line, input).0
    }

    pub(super) fn json_in(&self, folder: &str, line: &str) -> Value {
        let (stdout, _) = self.run_in(folder, &format!("{line} --format json"), "");
        serde_json::from_str(&stdout).expect(line)
    }

    pub(super) fn json(&self, line: &str) -> Value {
        self.json_in("", line)
    }

    pub(super) fn assert_passes(&self, line: &str) {
        self.assert_prints(line, "", &[]);
    }

    /// Asserts that a command passes, and that its output has these whole lines.
    pub(super) fn assert_prints(&self, line: &str, input: &str, expected: &[&str]) {
        self.assert_prints_in("", line, input, expected);
    }

    pub(super) fn assert_prints_in(
        &self,
        folder: &str,
        line: &str,
        input: &str,
        expected: &[&str],
    ) {
        let (stdout, code) = self.run_in(folder, line, input);
        assert_eq!(code, 0, "`{line}` fails\n{stdout}");

        for expected_line in expected {
            assert!(
                stdout.lines().any(|it| it == *expected_line),
                "`{line}` does not print `{expected_line}`\n{stdout}"
            );
        }
    }

    /// Asserts that a command has these findings, and that a stored entry accepts each of them.
    pub(super) fn assert_accepts(&self, line: &str, ids: &[&str]) {
        let report = self.json(line);
        for id in ids {
            let finding = finding(&report, "id", id);
            assert_eq!(finding["accepted"], "known", "`{line}`: {finding}");
        }
    }
}

/// Returns the items of a JSON array.
pub(super) fn items(array: &Value) -> &[Value] {
    array.as_array().expect("an array")
}

/// Returns the first finding of a report that has this value for a key.
pub(super) fn finding<'a>(report: &'a Value, key: &str, value: &str) -> &'a Value {
    let findings = items(&report["verdict"]["findings"]);
    let found = findings.iter().find(|it| it[key] == value);
    found.unwrap_or_else(|| panic!("no finding has the {key} `{value}`: {findings:#?}"))
}

/// Returns a fact about a service in a variant of an experiment.
pub(super) fn fact<'a>(variant: &'a Value, topic: &str, service: &str) -> &'a Value {
    let mut facts = items(&variant["facts"]).iter();
    let found = facts.find(|it| it["topic"] == topic && it["subject"] == service);
    found.unwrap_or_else(|| panic!("there is no fact `{topic}` of {service}"))
}

/// Returns the names of the variants of an experiment.
pub(super) fn variant_names(report: &Value) -> Vec<&Value> {
    let variants = items(&report["variants"]);
    variants.iter().map(|it| &it["name"]).collect()
}
