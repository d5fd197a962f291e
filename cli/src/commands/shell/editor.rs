//! `vi FILE` and `nano FILE`: edits a file of a simulated machine in the user's own editor.

use std::ffi::OsString;
use std::io::{self, IsTerminal as _};
use std::path::Path;
use std::process::{Command, Stdio};

use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::shell;

use crate::files;

const EDITORS: [&str; 3] = ["vi", "vim", "nano"];

/// A line that calls an editor.
pub(super) struct EditorCall {
    pub(super) editor: String,
    pub(super) operands: Vec<String>,
}

impl EditorCall {
    pub(super) fn parse(line: &str) -> Option<Self> {
        let mut words = shell::split(line).ok()?.into_iter().peekable();
        words.next_if(|word| word == "sudo");
        let editor = words
            .next()
            .filter(|word| EDITORS.contains(&word.as_str()))?;
        Some(Self {
            editor,
            operands: words.collect(),
        })
    }
}

/// Lets the user edit a copy of a file, and writes it to the current node. The user's own file
/// stays as it is.
pub(super) fn edit(console: &mut Console, editor: &str, name: &str) -> io::Result<()> {
    let before = console.read_file(name).unwrap_or_default();
    let folder = tempfile::tempdir()?;
    // Editors take the syntax from the name.
    let copy = folder
        .path()
        .join(Path::new(name).file_name().unwrap_or("file".as_ref()));
    std::fs::write(&copy, shell::file_bytes(&before))?;

    run_editor(editor, &copy, name)?;

    let after = files::read(&copy)?;
    if *after != *before && !console.write_file(name, &after) {
        return Err(io::Error::other(format!(
            "{name} cannot be written: the node is down, its folder is missing, or the name needs \
             quotes"
        )));
    }
    Ok(())
}

/// Opens the copy of the file `name` in the editor of the environment, or else in the one that was
/// typed, and waits for it.
fn run_editor(editor: &str, copy: &Path, name: &str) -> io::Result<()> {
    let is_terminal = io::stdin().is_terminal();
    let words = match configured_editor() {
        Some(words) => words,
        None if is_terminal => vec![editor.into()],
        None => {
            return Err(io::Error::other(
                "there is no terminal, and EDITOR is not set",
            ));
        }
    };

    let mut command = Command::new(&words[0]);
    command.args(&words[1..]).arg(copy);
    if !is_terminal {
        // The rest of the input is for the shell.
        command.stdin(Stdio::null());
    }

    let program = words[0].to_string_lossy();
    let status = command.status().map_err(|why| {
        io::Error::other(format!("{program} cannot be started: {why}; set EDITOR"))
    })?;
    if !status.success() {
        let why = format!("{program} has ended with {status}; {name} stays as it was");
        return Err(io::Error::other(why));
    }
    Ok(())
}

/// The editor of the environment, with its options.
fn configured_editor() -> Option<Vec<OsString>> {
    let value = ["EDITOR", "VISUAL"]
        .into_iter()
        .filter_map(std::env::var_os)
        .find(|value| !value.is_empty())?;
    // A path can have spaces and backslashes.
    if Path::new(&value).is_file() {
        return Some(vec![value]);
    }

    let words = shell::split(value.to_str()?).ok()?;
    (!words.is_empty()).then(|| words.into_iter().map(OsString::from).collect())
}
