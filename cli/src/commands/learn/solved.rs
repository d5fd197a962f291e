//! The lessons that a learner has solved. The file is the one that the playground saves and opens.

use std::io::{self, ErrorKind};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::files;

const FILE: &str = "lessons.json";

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct SolvedLessons {
    /// The IDs of the solved lessons.
    solved: Vec<String>,
    /// Where lessons were left in the playground.
    #[serde(default)]
    attempts: Map<String, Value>,
}

impl SolvedLessons {
    /// Reads the file. On first use, no lesson is solved.
    pub(super) fn read() -> io::Result<Self> {
        let Some(path) = files::state_path(FILE) else {
            return Ok(Self::default());
        };
        match files::read(&path) {
            Ok(text) => serde_json::from_str(&text)
                .map_err(|why| files::explained(&path, &io::Error::other(why))),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Self::default()),
            Err(error) => Err(error),
        }
    }

    pub(super) fn has(&self, id: &str) -> bool {
        self.solved.iter().any(|solved| solved == id)
    }

    /// Adds a lesson to the file, which another terminal may have changed meanwhile.
    pub(super) fn keep(id: &str) -> io::Result<()> {
        let mut progress = Self::read()?;
        if progress.has(id) {
            return Ok(());
        }
        progress.solved.push(id.to_owned());

        let path: PathBuf = files::state_path(FILE)
            .ok_or_else(|| io::Error::other("neither XDG_STATE_HOME nor HOME is set"))?;
        if let Some(folder) = path.parent() {
            std::fs::create_dir_all(folder).map_err(|why| files::explained(folder, &why))?;
        }
        files::write(&path, &serde_json::to_string(&progress)?)
    }
}
