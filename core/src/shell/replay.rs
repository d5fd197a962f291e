//! Writes the commands that bring a shell or files from one state into another.
//!
//! A saved session has only commands, so a change that was computed elsewhere reaches a machine this way.

use super::{Files, Shell, quoted};

/// Quotes a text so that placeholders such as `{token:worker}` stay as they are.
pub(crate) fn literal(text: &str) -> String {
    if text.is_empty() {
        return quoted(text);
    }
    text.split_inclusive('{').map(quoted).collect()
}

/// The commands that give a shell the directory and the variables of another.
pub(crate) fn shell_changes(from: &Shell, to: &Shell) -> Vec<String> {
    let mut commands = Vec::new();
    if from.directory != to.directory {
        commands.push(format!("cd {}", literal(&to.directory)));
    }
    let is_lost = |name: &str| {
        to.value(name).is_none() || from.exported(name).is_some() && to.exported(name).is_none()
    };
    let lost = from.variables().filter(|(name, _)| is_lost(name));
    commands.extend(lost.map(|(name, _)| format!("unset {name}")));
    for (name, value) in to.variables() {
        if from.value(name) != Some(value) || from.exported(name) != to.exported(name) {
            let export = to.exported(name).map_or("", |_| "export ");
            commands.push(format!("{export}{name}={}", literal(value)));
        }
    }
    commands
}

/// The commands that turn some files into others.
pub(crate) fn file_changes(from: &Files, to: &Files) -> Vec<String> {
    let path = |name: &str| literal(name.trim_end_matches('/'));
    let removed = from
        .names()
        .filter(|name| to.read(name).is_none() && !(name.ends_with('/') && to.is_directory(name)));
    let mut commands: Vec<String> = removed
        .map(|name| format!("rm -rf {}", path(name)))
        .collect();
    for name in to.names() {
        match to.read(name).filter(|&text| from.read(name) != Some(text)) {
            None => {}
            Some(_) if name.ends_with('/') => commands.push(format!("mkdir -p {}", path(name))),
            Some(text) => {
                let appended = from.read(name).and_then(|old| text.strip_prefix(&**old));
                let (text, operator) = appended.map_or((&**text, ">"), |rest| (rest, ">>"));
                commands.push(format!(
                    "printf %s {} {operator} {}",
                    literal(text),
                    path(name)
                ));
            }
        }
    }
    commands
}
