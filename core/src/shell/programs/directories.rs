//! Programs for files and directories.

use std::fmt::Write as _;
use std::sync::Arc;

use super::Io;

pub(super) fn pwd(io: &mut Io<'_>) -> u8 {
    let _ = writeln!(io.out, "{}", io.shell.directory);
    0
}

pub(super) fn cd(io: &mut Io<'_>) -> u8 {
    let home = io.shell.value("HOME").unwrap_or("/root").to_owned();
    let target = match io.arguments.first().map(String::as_str) {
        None => home,
        Some("-") => io.shell.value("OLDPWD").unwrap_or("/").to_owned(),
        Some(name) => name.to_owned(),
    };
    io.seek(&format!("{}/", target.trim_end_matches('/')));
    let path = io.path(&target);
    if !io.files.is_directory(&path) {
        let is_file = io.files.read(&path).is_some();
        let why = if is_file {
            "Not a directory"
        } else {
            "No such file or directory"
        };
        return io.complain(format!("{target}: {why}"));
    }
    if io.arguments.first().is_some_and(|name| name == "-") {
        let _ = writeln!(io.out, "{path}");
    }
    let before = Arc::clone(&io.shell.directory);
    io.shell.set("OLDPWD", before);
    io.shell.set("PWD", path.as_str());
    io.shell.directory = path.into();
    0
}

pub(super) fn ls(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let mut names = options.operands.clone();
    if names.is_empty() {
        names.push(".".to_owned());
    }
    let (mut files, mut directories, mut code) = (Vec::new(), Vec::new(), 0);
    for name in &names {
        let path = io.path(name);
        if io.files.is_directory(&path) && !options.has("-d") {
            directories.push((name, path));
        } else if io.files.exists(&path) {
            let is_marked =
                options.has("-p") && io.files.is_directory(&path) && !name.ends_with('/');
            files.push((name, if is_marked { "/" } else { "" }));
        } else {
            io.complain(format!("cannot access '{name}': No such file or directory"));
            code = 2;
        }
    }
    for (name, mark) in &files {
        let _ = writeln!(io.out, "{name}{mark}");
    }
    for (index, (name, path)) in directories.iter().enumerate() {
        if !io.pay_for_files() {
            break;
        }
        if names.len() > 1 {
            let gap = if index > 0 || !files.is_empty() {
                "\n"
            } else {
                ""
            };
            let _ = writeln!(io.out, "{gap}{name}:");
        }
        if options.has("-a") {
            io.out += if options.has("-p") {
                "./\n../\n"
            } else {
                ".\n..\n"
            };
        }
        for own in io.files.list(path) {
            if options.has("-a") || options.has("-A") || !own.starts_with('.') {
                let is_marked =
                    options.has("-p") && io.files.is_directory(&crate::shell::absolute(path, &own));
                let _ = writeln!(io.out, "{own}{}", if is_marked { "/" } else { "" });
            }
        }
    }
    code
}

pub(super) fn mkdir(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let mut code = 0;
    for name in &options.operands {
        if !io.pay_for_files() {
            break;
        }
        let path = io.path(name);
        let parent = io.path(&format!("{path}/.."));
        if io.files.exists(&path) {
            if !options.has("-p") || !io.files.is_directory(&path) {
                code = io.complain(format!("cannot create directory '{name}': File exists"));
            }
        } else if options.has("-p") || io.files.is_directory(&parent) {
            io.write_file(&format!("{path}/"), "");
        } else {
            let why = "No such file or directory";
            code = io.complain(format!("cannot create directory '{name}': {why}"));
        }
    }
    code
}

pub(super) fn rmdir(io: &mut Io<'_>) -> u8 {
    let mut code = 0;
    for name in io.arguments {
        if !io.pay_for_files() {
            break;
        }
        let path = io.path(name);
        if !io.files.is_directory(&path) {
            code = io.complain(format!("failed to remove '{name}': No such directory"));
        } else if !io.files.list(&path).is_empty() {
            code = io.complain(format!("failed to remove '{name}': Directory not empty"));
        } else {
            io.files.remove(&path);
        }
    }
    code
}

pub(super) fn rm(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let mut code = 0;
    for name in &options.operands {
        if !io.pay_for_files() {
            break;
        }
        let path = io.path(name);
        let is_directory = io.files.is_directory(&path);
        let why = if !io.files.exists(&path) {
            if options.has("-f") {
                continue;
            }
            "No such file or directory"
        } else if is_directory && !options.has("-r") {
            "Is a directory"
        } else {
            io.files.remove(&path);
            continue;
        };
        code = io.complain(format!("cannot remove '{name}': {why}"));
    }
    code
}

pub(super) fn touch(io: &mut Io<'_>) -> u8 {
    for name in io.arguments {
        if !io.pay_for_files() {
            break;
        }
        let path = io.path(name);
        if !io.files.exists(&path) {
            io.write_file(&path, "");
        }
    }
    0
}

pub(super) fn cp(io: &mut Io<'_>) -> u8 {
    transfer(io, false)
}

pub(super) fn mv(io: &mut Io<'_>) -> u8 {
    transfer(io, true)
}

fn transfer(io: &mut Io<'_>, moves: bool) -> u8 {
    let options = io.options;
    let Some((target, sources)) = options.operands.split_last().filter(|it| !it.1.is_empty())
    else {
        return io.complain("missing file operand");
    };
    let is_recursive = moves || options.has("-r");
    let place = io.path(target);
    let is_directory = io.files.is_directory(&place);
    if sources.len() > 1 && !is_directory {
        return io.complain(format!("target '{target}' is not a directory"));
    }
    let mut code = 0;
    for name in sources {
        if !io.pay_for_files() {
            break;
        }
        io.seek(name);
        let source = io.path(name);
        let own = source.rsplit('/').next().unwrap_or_default();
        let to = if is_directory {
            format!("{}/{own}", place.trim_end_matches('/'))
        } else {
            place.clone()
        };
        if source == to {
            code = io.complain(format!("'{name}' and '{target}' are the same file"));
        } else if let Some(content) = io.files.read(&source).cloned() {
            io.write_file(&to, content);
        } else if !io.files.is_directory(&source) {
            code = io.complain(format!("cannot stat '{name}': No such file or directory"));
            continue;
        } else if !is_recursive {
            code = io.complain(format!("-r not specified; omitting directory '{name}'"));
            continue;
        } else if to.starts_with(&format!("{source}/")) {
            code = io.complain(format!("cannot copy a directory, '{name}', into itself"));
            continue;
        } else {
            let inside = format!("{source}/");
            let all = io.files.names().filter(|own| own.starts_with(&inside));
            let all: Vec<String> = all.map(str::to_owned).collect();
            for own in all {
                let content = io.files.read(&own).cloned().unwrap_or_default();
                io.write_file(&format!("{to}/{}", &own[inside.len()..]), content);
            }
        }
        if moves && source != to {
            io.files.remove(&source);
        }
    }
    code
}

pub(super) fn basename(io: &mut Io<'_>) -> u8 {
    let Some(name) = io.arguments.first() else {
        return io.complain("missing operand");
    };
    let name = name.trim_end_matches('/');
    let own = name.rsplit('/').next().unwrap_or_default();
    let suffix = io.arguments.get(1).map_or("", String::as_str);
    let own = own
        .strip_suffix(suffix)
        .filter(|it| !it.is_empty())
        .unwrap_or(own);
    let _ = writeln!(io.out, "{}", if own.is_empty() { "/" } else { own });
    0
}

pub(super) fn dirname(io: &mut Io<'_>) -> u8 {
    let Some(name) = io.arguments.first() else {
        return io.complain("missing operand");
    };
    let directory = match name.trim_end_matches('/').rsplit_once('/') {
        Some(("", _)) => "/",
        Some((directory, _)) => directory,
        None if name.starts_with('/') => "/",
        None => ".",
    };
    let _ = writeln!(io.out, "{directory}");
    0
}

pub(super) fn chmod(io: &mut Io<'_>) -> u8 {
    let mut code = 0;
    // A mode such as `-x` looks like an option.
    let mode_count = usize::from(!io.options.has("-r"));
    for name in io.arguments.iter().skip(mode_count) {
        if !io.files.exists(&io.path(name)) {
            code = io.complain(format!("{name}: No such file or directory"));
        }
    }
    code
}
