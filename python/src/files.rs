//! Gives the commands of a lab their files, through the loader of the program.

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use pyo3::{PyErr, PyResult, pyfunction};
use swarmlab::loader::{Loader, Refusal};
use swarmlab_core::internal::docker::call::files_of;
use swarmlab_core::internal::encoding;
use swarmlab_core::internal::shell::HostShells;

use crate::error;

thread_local! {
    /// The command that this thread runs. The core asks for a file by its name alone, and takes no
    /// error.
    static COMMAND: RefCell<Option<Command>> = const { RefCell::new(None) };
}

/// A command that the user has passed to a session.
struct Command {
    /// The files that the user has named in the command, which are trusted.
    typed: Vec<String>,
    /// Why the first file that was refused could not be read.
    refusal: Option<Refusal>,
}

/// The loader of a lab. Without a directory, it reads nothing.
pub(crate) fn loader(directory: Option<&Path>, allowed: &[PathBuf]) -> Option<Loader> {
    Some(Loader::new(allowed).in_folder(directory?))
}

/// Returns the text of a file that the user has named. An error calls the file `name`.
#[pyfunction]
pub(crate) fn decode_text(data: &[u8], name: &str) -> PyResult<String> {
    encoding::decode_text(data)
        .map_err(|why| error::ScenarioError::new_err(format!("{name}: {why}")))
}

/// Reads a file for a command.
pub(crate) fn read(loader: &Loader, name: &str) -> Option<String> {
    COMMAND.with_borrow_mut(|command| {
        let Some(Command { typed, refusal }) = command else {
            return loader.read(name).ok()?;
        };

        let mut loader = loader.clone();
        for name in &*typed {
            loader.trust(Path::new(name));
        }

        let text = if typed.iter().any(|it| it == name) {
            loader.read_typed(name)
        } else {
            loader.read(name)
        };
        text.unwrap_or_else(|why| {
            refusal.get_or_insert(why);
            None
        })
    })
}

/// Runs a command that the user has passed. A file that is refused is its error.
pub(crate) fn with_command<T>(line: &str, run: impl FnOnce() -> PyResult<T>) -> PyResult<T> {
    with_files(files_of(&line.into(), &HostShells::default()), run)
}

/// Runs a function to which the user has passed these files. A file that is refused is its error.
pub(crate) fn with_files<T>(typed: Vec<String>, run: impl FnOnce() -> PyResult<T>) -> PyResult<T> {
    COMMAND.set(Some(Command {
        typed,
        refusal: None,
    }));
    let result = run();
    match COMMAND.take().and_then(|command| command.refusal) {
        Some(why) => Err(refused(&why)),
        None => result,
    }
}

pub(crate) fn refused(why: &Refusal) -> PyErr {
    error::ScenarioError::new_err(why.message(|path| format!("allow_read=[{path:?}]")))
}
