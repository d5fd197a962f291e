//! Remembers with which files each stage has last passed, so that `--changed` can leave out those
//! that nothing affects.

use std::io;
use std::path::PathBuf;

use sha2::{Digest as _, Sha256};

use super::stages::Stage;
use crate::process;

/// The name and the hash of each file that git does not ignore.
#[derive(Debug)]
pub(super) struct SourceHashes {
    files: Vec<(String, [u8; 32])>,
    /// The folder with a file for each stage that has passed.
    records: PathBuf,
}

impl SourceHashes {
    pub(super) fn of_checkout() -> anyhow::Result<Self> {
        // A deleted file and a link to a folder cannot be read.
        let files = process::checkout_files()?.into_iter().filter_map(|name| {
            let bytes = std::fs::read(process::root().join(&name)).ok()?;
            Some((name, Sha256::digest(bytes).into()))
        });
        Ok(Self {
            files: files.collect(),
            records: process::target_dir().join("passed"),
        })
    }

    /// Returns one hash of all files that can affect a stage.
    fn of_stage(&self, stage: &Stage) -> String {
        let ignored = stage.ignores.concat();
        let mut hasher = Sha256::new();
        for (name, hash) in &self.files {
            if !ignored.iter().any(|it| name.starts_with(it)) {
                hasher.update(name);
                hasher.update(hash);
            }
        }
        format!("{:x}", hasher.finalize())
    }

    /// Whether the last run of a stage has passed, with the same files.
    pub(super) fn has_passed(&self, stage: &Stage) -> bool {
        let record = std::fs::read_to_string(self.records.join(stage.name));
        record.is_ok_and(|it| it == self.of_stage(stage))
    }

    /// Records the result of a stage that has run with these files.
    pub(super) fn record(&self, stage: &Stage, has_passed: bool) -> io::Result<()> {
        std::fs::create_dir_all(&self.records)?;
        let record = if has_passed {
            self.of_stage(stage)
        } else {
            String::new()
        };
        std::fs::write(self.records.join(stage.name), record)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::stages::STAGES;

    /// Returns the stages that have to run again after all have passed and a file was added.
    fn affected_by(name: &str) -> String {
        let folder = tempfile::tempdir().unwrap();
        let mut sources = SourceHashes {
            files: Vec::new(),
            records: folder.path().to_owned(),
        };
        for stage in STAGES {
            sources.record(stage, true).unwrap();
            assert!(sources.has_passed(stage));
        }
        sources.files.push((name.to_owned(), [0; 32]));
        let affected = STAGES.iter().filter(|it| !sources.has_passed(it));
        affected.map(|it| it.name).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_change_affects_the_stages_that_can_read_it() {
        for name in ["core/src/lib.rs", "Cargo.lock", "a-new-folder/file"] {
            assert_eq!(affected_by(name).split(' ').count(), STAGES.len(), "{name}");
        }
        assert_eq!(
            affected_by("cli/tests/docs.rs"),
            "setup tidy fmt clippy build-tests test"
        );
        assert_eq!(
            affected_by("wasm/playground/src/App.svelte"),
            "setup tidy fmt build generate page python page-tests playground install dist"
        );
    }

    #[test]
    fn a_failure_takes_back_an_earlier_pass() {
        let folder = tempfile::tempdir().unwrap();
        let sources = SourceHashes {
            files: Vec::new(),
            records: folder.path().to_owned(),
        };
        sources.record(&STAGES[0], true).unwrap();
        sources.record(&STAGES[0], false).unwrap();
        assert!(!sources.has_passed(&STAGES[0]));
    }
}
