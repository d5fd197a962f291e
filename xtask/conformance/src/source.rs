//! Reads vectors and recordings from a directory with `oracle/*.jsonl[.gz]` and
//! `recordings.jsonl[.gz]`, or with a folder for each recording.

use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use flate2::read::GzDecoder;
use serde::de::DeserializeOwned;

use super::recordings::{Recording, folder};

/// A directory of vectors and recordings.
#[derive(Clone, Debug)]
pub struct Source {
    directory: PathBuf,
}

impl Source {
    /// The data that comes with the project.
    pub fn own() -> Self {
        Self::at(Path::new(env!("CARGO_MANIFEST_DIR")).join("data"))
    }

    /// The data in this directory.
    pub fn at(directory: impl Into<PathBuf>) -> Self {
        let directory = directory.into();
        Self { directory }
    }

    /// Reads a file of vectors, compressed or not. Empty if the file does not exist.
    pub fn vectors<T: DeserializeOwned>(&self, name: &str) -> anyhow::Result<Vec<T>> {
        Self::read(&self.directory.join("oracle"), name)
    }

    /// Reads a file of recorded runs, compressed or not. Empty if the file does not exist.
    pub fn lines<T: DeserializeOwned>(&self, name: &str) -> anyhow::Result<Vec<T>> {
        Self::read(&self.directory, name)
    }

    /// All recordings, sorted by name and run. Empty if there is neither a file nor a folder.
    pub fn recordings(&self) -> anyhow::Result<Vec<Recording>> {
        let mut recordings = Self::read(&self.directory, "recordings")?;
        recordings.extend(folder::read_all(&self.directory)?);
        Ok(recordings)
    }

    /// The recordings whose outcome chance decides. They disagree with a free run of the model.
    pub fn chance_recordings(&self) -> anyhow::Result<Vec<Recording>> {
        Self::read(&self.directory.join("chance"), "recordings")
    }

    /// Reads a JSON Lines file, compressed or not. Empty if the file does not exist.
    fn read<T: DeserializeOwned>(directory: &Path, name: &str) -> anyhow::Result<Vec<T>> {
        let plain = directory.join(format!("{name}.jsonl"));
        let packed = directory.join(format!("{name}.jsonl.gz"));
        let open = |path: &Path| File::open(path).with_context(|| path.display().to_string());
        if plain.exists() {
            parse(open(&plain)?, &plain)
        } else if packed.exists() {
            parse(GzDecoder::new(open(&packed)?), &packed)
        } else {
            Ok(Vec::new())
        }
    }
}

/// Parses one value per line. Unknown keys are an error, because they may matter.
fn parse<T: DeserializeOwned>(content: impl Read, path: &Path) -> anyhow::Result<Vec<T>> {
    let mut vectors = Vec::new();
    for (index, line) in BufReader::new(content).lines().enumerate() {
        let place = || format!("{}:{}", path.display(), index + 1);
        let line = line.with_context(place)?;
        vectors.push(serde_json::from_str(&line).with_context(place)?);
    }
    Ok(vectors)
}
