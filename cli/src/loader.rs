//! Reads the files that a scenario, a lesson or a stack file names. The Python package uses it too.
//!
//! Such a file is untrusted input, so it reads only below its own folder, its git work tree and the
//! current directory, with links resolved. The last two do not count if they are the home or the
//! root directory.

use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use swarmlab_core::scenario::Scenario;
use swarmlab_core::shell::{file_text, quoted};
use swarmlab_core::simulation::bring_files;

use crate::claims;

/// The maximum size of a file that a command reads.
const FILE_BYTES_MAX: u64 = 64 << 20;

/// Finds the files that another file names.
#[derive(Clone, Debug, Default)]
pub struct Loader {
    /// The folder in which relative names begin.
    base: PathBuf,
    /// The folders that it may read, without links.
    roots: Vec<PathBuf>,
    /// Those that the user has added.
    allowed: Vec<PathBuf>,
}

/// Why a file that exists is not read.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Refusal {
    /// It is outside of the folders that may be read.
    Outside {
        /// As it was named.
        name: String,
        /// Where it is.
        path: PathBuf,
    },
    /// It is a device or a pipe, which may never end.
    Special(String),
    /// It is too large.
    Large(String),
    /// The command would also write it.
    Output(String),
}

impl Refusal {
    /// The message. `option` gives the words that allow a path.
    pub fn message(&self, option: impl Fn(&str) -> String) -> String {
        match self {
            Self::Outside { name, path } => format!(
                "{name} is not read: it is outside of the project's folders; {} allows it",
                option(&path.to_string_lossy())
            ),
            Self::Special(name) => format!("{name} is not read: it is not a regular file"),
            Self::Output(why) => why.clone(),
            Self::Large(name) => format!(
                "{name} is not read: it is over the limit of {} MiB for a file",
                FILE_BYTES_MAX >> 20
            ),
        }
    }

    /// The message of the program.
    pub(crate) fn for_program(&self) -> String {
        self.message(|path| format!("--allow-read {}", quoted(path)))
    }
}

impl Loader {
    /// For names that are relative to the current directory.
    pub fn new(allowed: &[PathBuf]) -> Self {
        let mut loader = Self {
            allowed: allowed.iter().flat_map(|it| it.canonicalize()).collect(),
            ..Self::default()
        };
        loader.add_shared(
            std::env::current_dir()
                .and_then(|it| it.canonicalize())
                .ok(),
        );
        loader
    }

    /// For a scenario in this folder.
    #[must_use]
    pub fn in_folder(mut self, folder: &Path) -> Self {
        folder.clone_into(&mut self.base);
        self.add_own(folder);
        self
    }

    /// For the scenario in this file.
    pub(crate) fn beside(self, file: &Path) -> Self {
        match folder_of(file) {
            Some(folder) => self.in_folder(folder),
            None => self,
        }
    }

    /// Also reads what a file that the user has named may read.
    pub fn trust(&mut self, name: &Path) {
        if let Some(folder) = folder_of(&self.base.join(name)) {
            self.add_own(folder);
        }
    }

    /// Also reads below a folder that the user has named.
    pub(crate) fn add_own(&mut self, folder: &Path) {
        if let Ok(folder) = Path::new(".").join(folder).canonicalize() {
            let work_tree = folder.ancestors().find(|it| it.join(".git").exists());
            self.add_shared(work_tree.map(Path::to_owned));
            self.roots.push(folder);
        }
    }

    fn add_shared(&mut self, folder: Option<PathBuf>) {
        let home = std::env::home_dir().and_then(|it| it.canonicalize().ok());
        let is_project = |it: &PathBuf| it.parent().is_some() && Some(it) != home.as_ref();
        self.roots.extend(folder.filter(is_project));
    }

    /// Gives a scenario the files that its commands read. A missing file makes its command fail.
    pub fn bring(&self, scenario: &mut Scenario) -> Result<(), Refusal> {
        let mut refusal = None;
        bring_files(scenario, |name| {
            self.read(name).unwrap_or_else(|why| {
                refusal.get_or_insert(why);
                None
            })
        });
        refusal.map_or(Ok(()), Err)
    }

    /// Reads a file that another file names. `None` if there is none. A name that ends with a slash
    /// asks for a folder, whose text is empty.
    pub fn read(&self, name: &str) -> Result<Option<String>, Refusal> {
        // The usual way to name an empty file.
        if name == "/dev/null" {
            return Ok(Some(String::new()));
        }
        let Ok(path) = self.base.join(name).canonicalize() else {
            return Ok(None);
        };
        if path.is_dir() != name.ends_with('/') {
            return Ok(None);
        }
        // CI servers keep their tokens in `.git`.
        let is_in = |root: &PathBuf| {
            let rest = path.strip_prefix(root);
            rest.is_ok_and(|rest| !rest.iter().any(|part| part.eq_ignore_ascii_case(".git")))
        };
        if !self.roots.iter().any(is_in) && !self.allowed.iter().any(|it| path.starts_with(it)) {
            claims::protect(&path);
            let name = name.to_owned();
            return Err(Refusal::Outside { name, path });
        }
        if !path.is_file() && !path.is_dir() {
            return Err(Refusal::Special(name.to_owned()));
        }
        content(name, &path)
    }

    /// The same for a name that the user has typed, which may be anywhere.
    pub fn read_typed(&self, name: &str) -> Result<Option<String>, Refusal> {
        content(name, &self.base.join(name))
    }
}

/// The folder of a file. What comes through standard input or a pipe has none.
pub(crate) fn folder_of(file: &Path) -> Option<&Path> {
    let folder = file.parent()?;
    (file != Path::new("-") && file.is_file() && !claims::is_stream(file)).then_some(folder)
}

fn content(name: &str, path: &Path) -> Result<Option<String>, Refusal> {
    if name.ends_with('/') {
        return Ok(path.is_dir().then(String::new));
    }
    if path.exists() {
        claims::input(path).map_err(|error| Refusal::Output(error.to_string()))?;
    }

    let read = || -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let mut file = std::fs::File::open(path)?.take(FILE_BYTES_MAX + 1);
        file.read_to_end(&mut bytes).map(|_| bytes)
    };
    match read() {
        Ok(bytes) if bytes.len() as u64 > FILE_BYTES_MAX => Err(Refusal::Large(name.to_owned())),
        Ok(bytes) => Ok(Some(file_text(&bytes))),
        Err(_) => Ok(None),
    }
}
