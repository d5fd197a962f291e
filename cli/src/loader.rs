//! Reads the files that a scenario, a lesson or a stack file names. The Python package uses it too.
//!
//! Such a file is untrusted input, so it reads only below its own folder, its git work tree and the
//! current directory, with links resolved. The last two do not count if they are the home or the
//! root directory.

use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use swarmlab_core::internal::scenario::ParsedScenario;
use swarmlab_core::internal::shell::{file_text, quoted};
use swarmlab_core::internal::simulation::bring_files;

use crate::claims;

/// The maximum size of a file that a command reads.
const FILE_BYTES_MAX: u64 = 64 << 20;

/// Finds the files that another file names.
#[derive(Clone, Debug, Default)]
pub struct Loader {
    /// The folder in which relative names begin.
    base: PathBuf,
    /// The folders that may be read, without links.
    roots: Vec<PathBuf>,
    /// The further paths that the user has allowed.
    allowed: Vec<PathBuf>,
}

/// Why a file that exists is not read.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Refusal {
    /// The file is outside of the folders that may be read.
    Outside {
        /// The name by which the file was asked for.
        name: String,
        /// Where the file is.
        path: PathBuf,
    },
    /// The file is a device or a pipe, which may never end.
    Special(String),
    /// The file is too large.
    Large(String),
    /// The command would also write the file.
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

    /// The message with the option of the `swarmlab` program.
    pub(crate) fn for_program(&self) -> String {
        self.message(|path| format!("--allow-read {}", quoted(path)))
    }
}

impl Loader {
    /// Creates a loader for names that are relative to the current directory.
    pub fn new(allowed: &[PathBuf]) -> Self {
        let mut loader = Self {
            allowed: allowed.iter().flat_map(|it| it.canonicalize()).collect(),
            ..Self::default()
        };
        if let Ok(current) = std::env::current_dir().and_then(|it| it.canonicalize()) {
            loader.add_root_if_project(current);
        }
        loader
    }

    /// Returns the loader for a scenario in this folder.
    #[must_use]
    pub fn in_folder(mut self, folder: &Path) -> Self {
        folder.clone_into(&mut self.base);
        self.trust_folder(folder);
        self
    }

    /// Returns the loader for the scenario in this file.
    pub(crate) fn beside(self, file: &Path) -> Self {
        match folder_of(file) {
            Some(folder) => self.in_folder(folder),
            None => self,
        }
    }

    /// Also reads what a file that the user has named may read.
    pub fn trust(&mut self, name: &Path) {
        if let Some(folder) = folder_of(&self.base.join(name)) {
            self.trust_folder(folder);
        }
    }

    /// Also reads below a folder that the user has named.
    pub(crate) fn trust_folder(&mut self, folder: &Path) {
        let Ok(folder) = Path::new(".").join(folder).canonicalize() else {
            return;
        };
        if let Some(work_tree) = folder.ancestors().find(|it| it.join(".git").exists()) {
            self.add_root_if_project(work_tree.to_owned());
        }
        self.roots.push(folder);
    }

    /// Also reads below a folder, unless it is the home or the root directory.
    fn add_root_if_project(&mut self, folder: PathBuf) {
        let home = std::env::home_dir().and_then(|it| it.canonicalize().ok());
        if folder.parent().is_some() && Some(&folder) != home.as_ref() {
            self.roots.push(folder);
        }
    }

    /// Gives a scenario the files that its commands read. A missing file makes its command fail.
    pub fn bring(&self, scenario: &mut ParsedScenario) -> Result<(), Refusal> {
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

        if !self.may_read(&path) {
            claims::protect(&path);
            let name = name.to_owned();
            return Err(Refusal::Outside { name, path });
        }
        if !path.is_file() && !path.is_dir() {
            return Err(Refusal::Special(name.to_owned()));
        }
        read_content(name, &path)
    }

    fn may_read(&self, path: &Path) -> bool {
        self.roots
            .iter()
            .any(|root| is_below_without_git(path, root))
            || self.allowed.iter().any(|allowed| path.starts_with(allowed))
    }

    /// Reads a file whose name the user has typed, which may be anywhere.
    pub fn read_typed(&self, name: &str) -> Result<Option<String>, Refusal> {
        read_content(name, &self.base.join(name))
    }
}

/// Whether a path is below a folder and not in `.git`, where CI servers keep their tokens.
pub(crate) fn is_below_without_git(path: &Path, folder: &Path) -> bool {
    let Ok(relative) = path.strip_prefix(folder) else {
        return false;
    };
    !relative
        .iter()
        .any(|part| part.eq_ignore_ascii_case(".git"))
}

/// The folder of a file. What comes through standard input or a pipe has none.
pub(crate) fn folder_of(file: &Path) -> Option<&Path> {
    let folder = file.parent()?;
    (file != Path::new("-") && file.is_file() && !claims::is_stream(file)).then_some(folder)
}

fn read_content(name: &str, path: &Path) -> Result<Option<String>, Refusal> {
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
