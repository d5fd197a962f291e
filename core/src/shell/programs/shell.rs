//! Builtins of the shell, and programs that read its state.

use std::fmt::Write as _;

use super::{Io, ShellEffect, find, seconds_ns};
use crate::base::budget::NESTING_MAX;
use crate::base::escape::CLEAR_SCREEN;
use crate::shell::Snag;
use crate::shell::parse::is_name;
use crate::shell::state::ShellOptions;

pub(super) fn succeed(_: &mut Io<'_>) -> u8 {
    0
}

pub(super) fn fail(_: &mut Io<'_>) -> u8 {
    1
}

pub(super) fn clear(io: &mut Io<'_>) -> u8 {
    io.out += CLEAR_SCREEN;
    0
}

pub(super) fn whoami(io: &mut Io<'_>) -> u8 {
    let user = io
        .shell
        .user
        .as_deref()
        .and_then(|user| user.split(':').next());
    io.out += user.filter(|user| *user != "0").unwrap_or("root");
    io.out.push('\n');
    0
}

pub(super) fn hostname(io: &mut Io<'_>) -> u8 {
    let name = io.files.read("/etc/hostname");
    let name = name.map_or("localhost", |name| name.trim_end());
    let said = match io.arguments {
        [] if !io.options.has("-i") => Some(name),
        [] => {
            let hosts = io.files.read("/etc/hosts").map_or("", |hosts| hosts);
            hosts.lines().find_map(|line| {
                let mut words = line.split_whitespace();
                words.next().filter(|_| words.any(|it| it == name))
            })
        }
        _ => return io.refuse("only -i is simulated, and no other names"),
    };
    let Some(said) = said.map(str::to_owned) else {
        return io
            .refuse("the address of a container outside of overlay networks is not simulated");
    };
    let _ = writeln!(io.out, "{said}");
    0
}

pub(super) fn sleep(io: &mut Io<'_>) -> u8 {
    if let [time] = io.arguments
        && matches!(time.as_str(), "infinity" | "inf")
    {
        io.next = Some(ShellEffect::Sleep(None));
        return 0;
    }
    let mut sum_ns = 0_u64;
    for time in io.arguments {
        let Some(ns) = seconds_ns(time) else {
            return io.complain(format!("invalid time interval '{time}'"));
        };
        sum_ns = sum_ns.saturating_add(ns);
    }
    if io.arguments.is_empty() {
        return io.complain("missing operand");
    }
    io.next = (sum_ns > 0).then_some(ShellEffect::Sleep(Some(sum_ns)));
    0
}

pub(super) fn wait(io: &mut Io<'_>) -> u8 {
    for job in io.arguments {
        match job.parse::<u32>() {
            // `$!` is always 1.
            Ok(1) => {}
            Ok(_) => return 127,
            Err(_) if matches!(job.as_str(), "%1" | "%%" | "%+") => {}
            Err(_) => {
                return io.refuse(format!(
                    "`{job}` is not a process ID; `sleep` lets time pass"
                ));
            }
        }
    }
    io.next = Some(ShellEffect::Wait);
    0
}

pub(super) fn trap(io: &mut Io<'_>) -> u8 {
    if let Some((handler, signals)) = io.arguments.split_first()
        && signals
            .iter()
            .any(|signal| matches!(signal.as_str(), "TERM" | "SIGTERM" | "15"))
    {
        // A signal handler matters only if it ends the process.
        io.shell.hears_sigterm = handler.contains("exit");
    }
    if let Some((handler, signals)) = io.arguments.split_first()
        && signals.iter().any(|it| it == "EXIT" || it == "0")
    {
        match crate::shell::parse(handler) {
            Ok(script) => io.shell.on_exit = (handler != "-").then(|| script.into()),
            Err(error) => return io.refuse(error.message),
        }
    }
    0
}

pub(super) fn exit(io: &mut Io<'_>) -> u8 {
    let status = io.shell.status;
    let code = io.arguments.first().map(|code| code.parse::<i64>());
    io.next = Some(ShellEffect::Exit);
    match code {
        None => status,
        Some(Ok(code)) => u8::try_from(code.rem_euclid(256)).unwrap_or(2),
        Some(Err(_)) => io.reject("a number is needed"),
    }
}

pub(super) fn leave(io: &mut Io<'_>) -> u8 {
    let loops = io.arguments.first().map_or(Ok(1), |text| text.parse());
    let Ok(loops) = loops else {
        return io.complain("a number is needed");
    };
    io.next = Some(ShellEffect::Leave(loops, io.name == "continue"));
    0
}

/// Applies the options of `set` or `sh`. The error is the exit code.
fn switched(io: &mut Io<'_>, mut options: ShellOptions) -> Result<ShellOptions, u8> {
    for (name, value) in io.options.all() {
        let option = match (&name[1..], value) {
            ("e", _) | ("o", "errexit") => &mut options.exits_on_error,
            ("u", _) | ("o", "nounset") => &mut options.refuses_unset,
            ("x", _) | ("o", "xtrace") => &mut options.traces,
            ("o", "pipefail") => &mut options.pipe_fails,
            ("o", _) => return Err(io.refuse(format!("{name} {value} is not simulated"))),
            _ => continue,
        };
        *option = name.starts_with('-');
    }
    Ok(options)
}

/// The operands of `set` or `sh`, for which a lone dash ends the options too.
fn after_dash(operands: &[String]) -> &[String] {
    operands.strip_prefix(&["-".to_owned()]).unwrap_or(operands)
}

pub(super) fn set(io: &mut Io<'_>) -> u8 {
    io.shell.options = match switched(io, io.shell.options) {
        Ok(options) => options,
        Err(code) => return code,
    };
    let values = match (io.options.has("--"), after_dash(io.arguments)) {
        (true, _) => io.arguments,
        (false, []) => return 0,
        (false, values) => values,
    };
    let name = io.shell.arguments.first();
    io.shell.arguments = name.into_iter().chain(values).cloned().collect();
    0
}

pub(super) fn shift(io: &mut Io<'_>) -> u8 {
    let count = io
        .arguments
        .first()
        .map_or(Ok(1), |text| text.parse::<usize>());
    let mut all = io.shell.arguments.to_vec();
    match count {
        Ok(count) if count < all.len() => {
            all.drain(1..=count);
            io.shell.arguments = all.into();
            0
        }
        _ => io.complain("can't shift that many"),
    }
}

pub(super) fn export(io: &mut Io<'_>) -> u8 {
    if io.arguments.is_empty() {
        for (name, value) in io.shell.environment() {
            let _ = writeln!(io.out, "export {name}='{value}'");
        }
        return 0;
    }
    for argument in io.arguments {
        let (name, value) = match argument.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (argument.as_str(), None),
        };
        if !is_name(name) {
            return io.complain(format!("`{argument}': not a valid identifier"));
        }
        if let Some(value) = value {
            io.shell.set(name, value);
        }
        io.shell.export(name);
    }
    0
}

pub(super) fn unset(io: &mut Io<'_>) -> u8 {
    // There are no functions.
    for name in io.arguments.iter().filter(|_| !io.options.has("-f")) {
        io.shell.unset(name);
    }
    0
}

pub(super) fn printenv(io: &mut Io<'_>) -> u8 {
    if io.arguments.is_empty() {
        return env(io);
    }
    let mut code = 0;
    for name in io.arguments {
        if !io.goes_on() {
            break;
        }
        match io.shell.exported(name) {
            Some(value) => {
                let _ = writeln!(io.out, "{value}");
            }
            None => code = 1,
        }
    }
    code
}

pub(super) fn env(io: &mut Io<'_>) -> u8 {
    let is_assignment = |text: &String| text.split_once('=').is_some_and(|(name, _)| is_name(name));
    let count = io
        .arguments
        .iter()
        .take_while(|text| is_assignment(text))
        .count();
    let (assignments, program) = io.arguments.split_at(count);
    if let Some(option) = program.first().filter(|word| word.starts_with('-')) {
        return io.refuse(format!("{option} is not simulated"));
    }
    if !program.is_empty() {
        // The shell sets variables for a single program.
        let script = "for w; do shift; case $w in *=*) export \"$w\";; *) break;; esac; done; exec \"$w\" \"$@\"";
        let arguments = [&["env".to_owned()], io.arguments].concat();
        io.next = Some(ShellEffect::Script(
            script.to_owned(),
            arguments,
            ShellOptions::default(),
        ));
        return 0;
    }
    for (name, value) in io.shell.environment() {
        let _ = writeln!(io.out, "{name}={value}");
    }
    for assignment in assignments {
        let _ = writeln!(io.out, "{assignment}");
    }
    0
}

pub(super) fn sh(io: &mut Io<'_>) -> u8 {
    let options = match switched(io, ShellOptions::default()) {
        Ok(options) => options,
        Err(code) => return code,
    };
    let (rest, has_command) = (after_dash(io.arguments), io.options.has("-c"));
    let own = vec![io.name.to_owned()];
    let (text, arguments) = match (rest, has_command) {
        ([], true) => return io.reject("-c requires an argument"),
        ([script], true) => (script.clone(), own),
        ([script, rest @ ..], true) => (script.clone(), rest.to_vec()),
        ([name, ..], false) => match io.read_script(name) {
            Some(text) => (text.to_string(), rest.to_vec()),
            None => return 127,
        },
        ([], false) if io.is_input_open.is_some() => {
            io.next = Some(ShellEffect::Converse(options));
            return 0;
        }
        ([], false) => (io.read_input(), own),
    };
    io.next = Some(ShellEffect::Script(text, arguments, options));
    0
}

pub(super) fn eval(io: &mut Io<'_>) -> u8 {
    io.next = Some(ShellEffect::Evaluate(io.arguments.join(" ")));
    0
}

pub(super) fn source(io: &mut Io<'_>) -> u8 {
    let Some(text) = io.arguments.first().and_then(|name| io.read_script(name)) else {
        io.next = Some(ShellEffect::Exit);
        return 2;
    };
    io.next = Some(ShellEffect::Evaluate(text.as_ref().to_owned()));
    0
}

pub(super) fn exec(io: &mut Io<'_>) -> u8 {
    if !io.arguments.is_empty() {
        io.next = Some(ShellEffect::Replace(io.arguments.to_vec()));
    }
    0
}

pub(super) fn sudo(io: &mut Io<'_>) -> u8 {
    if io.arguments.first().is_some_and(|word| word.contains('=')) {
        return env(io);
    }
    io.next = Some(ShellEffect::Words(io.arguments.to_vec()));
    0
}

pub(super) fn command(io: &mut Io<'_>) -> u8 {
    if io.options.has("-v") || io.options.has("-V") {
        return which(io);
    }
    io.next = Some(ShellEffect::Words(io.arguments.to_vec()));
    0
}

pub(super) fn which(io: &mut Io<'_>) -> u8 {
    let mut code = 0;
    for name in io.arguments {
        if find(name).is_none() {
            code = 1;
            continue;
        }
        if io.options.has("-V") {
            let _ = write!(io.out, "{name} is ");
        }
        let _ = writeln!(io.out, "/usr/bin/{name}");
    }
    code
}

pub(super) fn read(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let line = io.read_line();
    let code = u8::from(!line.as_ref().is_some_and(|line| line.ends_with('\n')));
    let line = line.unwrap_or_default();
    let separators = io.shell.value("IFS").unwrap_or(" \t\n").to_owned();
    if !io.allowance.spend_product(line.len(), separators.len()) {
        return 1;
    }
    let is_separator = |letter: char| separators.contains(letter);
    let is_blank = |letter: char| is_separator(letter) && letter.is_whitespace();
    let mut rest = line.trim_end_matches('\n').trim_matches(is_blank);
    let names = match options.operands.as_slice() {
        [] => &["REPLY".to_owned()],
        names => names,
    };
    for (index, name) in names.iter().enumerate() {
        let value = match rest.find(is_separator).filter(|_| index + 1 < names.len()) {
            Some(end) => {
                let value = &rest[..end];
                let after = rest[end..].trim_start_matches(is_blank);
                let has_sign = after.len() == rest.len() - end;
                rest = if has_sign {
                    after.strip_prefix(is_separator).unwrap_or(after)
                } else {
                    after
                };
                value
            }
            None => std::mem::take(&mut rest),
        };
        io.shell.set(name, value);
    }
    code
}

pub(super) fn watch(io: &mut Io<'_>) -> u8 {
    let time = io.options.value("-n").unwrap_or("2");
    let Some(every_ns) = seconds_ns(time) else {
        return io.complain(format!("failed to parse argument: '{time}'"));
    };
    if io.arguments.is_empty() {
        return io.refuse("usage: watch [-n SEC] COMMAND...");
    }
    // The minimum interval of the real program.
    io.next = Some(ShellEffect::Watch(
        io.arguments.join(" "),
        every_ns.max(100_000_000),
    ));
    0
}

pub(super) fn test(io: &mut Io<'_>) -> u8 {
    let mut words: Vec<&str> = io.arguments.iter().map(String::as_str).collect();
    if io.name == "[" && words.pop() != Some("]") {
        return io.reject("missing ']'");
    }
    for pair in words.windows(2) {
        if let ["-e" | "-f" | "-r" | "-s", name] = pair {
            io.seek(name);
        }
    }
    let mut rest = words.as_slice();
    match either(io, &mut rest, 0) {
        Ok(is_true) if rest.is_empty() => {
            let needs_file = words.iter().any(|it| ["-f", "-s"].contains(it));
            let missing = if needs_file {
                io.missing_file()
            } else {
                io.missing_path()
            };
            io.snag = missing.map(Snag::AbsentFile);
            u8::from(!is_true)
        }
        Ok(_) => io.reject(format!("{}: unexpected operator", rest[0])),
        Err(why) if is_unary_operator(rest) => io.refuse(why),
        Err(why) => io.reject(why),
    }
}

/// Whether an expression begins with an operator such as `-S`.
fn is_unary_operator(words: &[&str]) -> bool {
    words.first().is_some_and(
        |word| matches!(word.as_bytes(), [b'-', letter] if letter.is_ascii_alphabetic()),
    )
}

fn either(io: &Io<'_>, rest: &mut &[&str], depth: usize) -> Result<bool, String> {
    let mut is_true = both(io, rest, depth)?;
    while let ["-o", after @ ..] = rest {
        *rest = after;
        is_true |= both(io, rest, depth)?;
    }
    Ok(is_true)
}

fn both(io: &Io<'_>, rest: &mut &[&str], depth: usize) -> Result<bool, String> {
    let mut is_true = condition(io, rest, depth)?;
    while let ["-a", after @ ..] = rest {
        *rest = after;
        is_true &= condition(io, rest, depth)?;
    }
    Ok(is_true)
}

fn condition(io: &Io<'_>, rest: &mut &[&str], depth: usize) -> Result<bool, String> {
    if depth > NESTING_MAX {
        io.allowance
            .refuse("stopped: `test` is over the limit of nesting, 64 levels");
        return Err(String::new());
    }
    let number = |text: &str| {
        let number = text.trim().parse::<i64>();
        number.map_err(|_| format!("{text}: integer expression expected"))
    };
    let (is_true, after) = match *rest {
        [] => (false, &[][..]),
        [left, sign, right, after @ ..]
            if matches!(
                *sign,
                "=" | "==" | "!=" | "-eq" | "-ne" | "-lt" | "-le" | "-gt" | "-ge"
            ) =>
        {
            let is_true = match *sign {
                "=" | "==" => left == right,
                "!=" => left != right,
                "-eq" => number(left)? == number(right)?,
                "-ne" => number(left)? != number(right)?,
                "-lt" => number(left)? < number(right)?,
                "-le" => number(left)? <= number(right)?,
                "-gt" => number(left)? > number(right)?,
                _ => number(left)? >= number(right)?,
            };
            (is_true, after)
        }
        ["!", after @ ..] if !after.is_empty() => {
            *rest = after;
            return condition(io, rest, depth + 1).map(|is_true| !is_true);
        }
        ["(", after @ ..] if !after.is_empty() => {
            *rest = after;
            let is_true = either(io, rest, depth + 1)?;
            let [")", after @ ..] = *rest else {
                return Err("closing paren expected".to_owned());
            };
            (is_true, after)
        }
        [sign @ ("-n" | "-z"), operand, after @ ..] => {
            (operand.is_empty() == (*sign == "-z"), after)
        }
        [sign, operand, after @ ..] if sign.len() == 2 && sign.starts_with('-') => {
            let path = io.path(operand);
            let content = io.files.read(&path);
            let is_true = match *sign {
                "-f" => content.is_some(),
                "-s" => content.is_some_and(|content| !content.is_empty()),
                "-d" => io.files.is_directory(&path),
                "-e" | "-r" | "-w" => io.files.exists(&path),
                "-x" => io.files.is_directory(&path) || find(operand).is_some(),
                other => return Err(format!("{other} is not simulated")),
            };
            (is_true, after)
        }
        [word, after @ ..] => (!word.is_empty(), after),
    };
    *rest = after;
    Ok(is_true)
}
