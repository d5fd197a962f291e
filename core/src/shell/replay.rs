//! Builds the commands that bring a shell or files from one state into another.
//!
//! A saved session has only commands, so a change that was computed elsewhere reaches a machine
//! this way.

use super::{BuiltPipeline, Files, Shell};

/// The commands that give a shell the directory and the variables of another.
pub(crate) fn shell_changes(from: &Shell, to: &Shell) -> Vec<BuiltPipeline> {
    let mut commands = Vec::new();
    if from.directory != to.directory {
        commands.push(BuiltPipeline::exact(&["cd", &to.directory]));
    }

    for (name, _) in from.variables() {
        let loses_export = from.exported(name).is_some() && to.exported(name).is_none();
        if to.value(name).is_none() || loses_export {
            commands.push(BuiltPipeline::exact(&["unset", name]));
        }
    }

    for (name, value) in to.variables() {
        if from.value(name) != Some(value) || from.exported(name) != to.exported(name) {
            commands.push(match to.exported(name) {
                Some(_) => BuiltPipeline::exact(&["export", &format!("{name}={value}")]),
                None => BuiltPipeline::assignment(name, value),
            });
        }
    }
    commands
}

/// The commands that turn some files into others.
pub(crate) fn file_changes(from: &Files, to: &Files) -> Vec<BuiltPipeline> {
    let with_path = |program, option, name: &str| {
        BuiltPipeline::exact(&[program, option, name.trim_end_matches('/')])
    };

    let removed = from
        .names()
        .filter(|name| to.read(name).is_none() && !(name.ends_with('/') && to.is_directory(name)));
    let mut commands: Vec<_> = removed.map(|name| with_path("rm", "-rf", name)).collect();

    for name in to.names() {
        let old_text = from.read(name);
        let Some(text) = to.read(name).filter(|&text| old_text != Some(text)) else {
            continue;
        };

        if name.ends_with('/') {
            commands.push(with_path("mkdir", "-p", name));
        } else {
            let appended = old_text.and_then(|old| text.strip_prefix(&**old));
            let print = BuiltPipeline::exact(&["printf", "%s", appended.unwrap_or(text)]);
            commands.push(print.writing(name, appended.is_some()));
        }
    }
    commands
}
