//! Builtins of the shell, and programs that read its state.

use std::fmt::Write as _;

use super::{Io, ShellEffect, find, seconds_ns};
use crate::base::budget::{Expense, NESTING_MAX};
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
        [] => Some(name),
        [option] if matches!(option.as_str(), "-i" | "-I" | "--ip-address") => {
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
            Err(_) if matches!(job.as_str(), "%1" | "%%" | "%+" | "-n") => {}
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

/// Applies the options of `set` or `sh`. Returns the other arguments, and whether there was a `-c`.
fn read_options<'p>(
    io: &mut Io<'p>,
    options: &mut ShellOptions,
) -> Result<(&'p [String], bool), u8> {
    let (mut rest, mut has_command) = (io.arguments, false);
    while let Some((first, after)) = rest
        .split_first()
        .filter(|(it, _)| it.starts_with(['-', '+']) && *it != "--")
    {
        rest = after;
        for letter in first[1..].chars() {
            let name = if letter == 'o' {
                rest.split_off_first().map_or("", String::as_str)
            } else {
                ""
            };
            let option = match (letter, name) {
                ('e', _) | (_, "errexit") => &mut options.exits_on_error,
                ('u', _) | (_, "nounset") => &mut options.refuses_unset,
                ('x', _) | (_, "xtrace") => &mut options.traces,
                (_, "pipefail") => &mut options.pipe_fails,
                ('c', _) if io.name != "set" => &mut has_command,
                // There are no profiles to read, and a shell without a script reads its input anyway.
                ('l' | 'i', _) if io.name != "set" => continue,
                _ => {
                    return Err(io.refuse(format!(
                        "{} is not simulated",
                        format!("{first} {name}").trim_end()
                    )));
                }
            };
            *option = first.starts_with('-');
        }
    }
    Ok((rest, has_command))
}

pub(super) fn set(io: &mut Io<'_>) -> u8 {
    let mut options = io.shell.options;
    let rest = match read_options(io, &mut options) {
        Ok((rest, _)) => rest,
        Err(code) => return code,
    };
    io.shell.options = options;
    if let Some(first) = rest.first() {
        let (name, values) = (
            io.shell.arguments.first(),
            &rest[usize::from(first == "--")..],
        );
        io.shell.arguments = name.into_iter().chain(values).cloned().collect();
    }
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
    if matches!(io.arguments, [] | [_]) && io.arguments.first().is_none_or(|it| it == "-p") {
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
    for name in io.arguments {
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
    let mut options = ShellOptions::default();
    let (rest, has_command) = match read_options(io, &mut options) {
        Ok(read) => read,
        Err(code) => return code,
    };
    let rest = rest.strip_prefix(&["--".to_owned()]).unwrap_or(rest);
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
    io.next = Some(ShellEffect::Words(io.arguments.to_vec()));
    0
}

pub(super) fn command(io: &mut Io<'_>) -> u8 {
    match io.arguments {
        [option, names @ ..] if matches!(option.as_str(), "-v" | "-V") => {
            io.arguments = names;
            which(io)
        }
        words => {
            io.next = Some(ShellEffect::Words(words.to_vec()));
            0
        }
    }
}

pub(super) fn which(io: &mut Io<'_>) -> u8 {
    let mut code = 0;
    for name in io.arguments {
        match find(name) {
            Some(_) => {
                let _ = writeln!(io.out, "/usr/bin/{name}");
            }
            None => code = 1,
        }
    }
    code
}

pub(super) fn read(io: &mut Io<'_>) -> u8 {
    let options = match io.options("r") {
        Ok(options) => options,
        Err(code) => return code,
    };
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

pub(super) fn xargs(io: &mut Io<'_>) -> u8 {
    // Options come before the program; those after it belong to the program.
    let (mut most, mut placeholder, mut rest) = (usize::MAX, None, io.arguments);
    loop {
        match rest {
            [option, after @ ..] if matches!(option.as_str(), "-r" | "-t" | "-0") => rest = after,
            [option, value, after @ ..] if option == "-I" => {
                placeholder = Some(value.clone());
                rest = after;
            }
            [option, value, after @ ..] if matches!(option.as_str(), "-n" | "-L" | "-P") => {
                let Ok(number) = value.parse::<usize>() else {
                    return io.complain(format!("invalid number '{value}'"));
                };
                if option != "-P" {
                    most = number.max(1);
                }
                rest = after;
            }
            [option, after @ ..] if option.starts_with("-n") || option.starts_with("-I") => {
                let (letter, value) = option.split_at(2);
                match (letter, value.parse::<usize>()) {
                    ("-n", Ok(number)) => most = number.max(1),
                    _ => placeholder = Some(value.to_owned()),
                }
                rest = after;
            }
            [option, ..] if option.starts_with('-') => {
                let option = option.clone();
                return io.refuse(format!("{option} is not simulated"));
            }
            _ => break,
        }
    }
    let text = io.read_input();
    let mut program = rest.to_vec();
    if program.is_empty() {
        program.push("echo".to_owned());
    }
    // Each call has a copy of the program, and each placeholder a copy of the line.
    let (count, copies) = match &placeholder {
        Some(it) => (
            text.lines().count(),
            program
                .iter()
                .map(|word| word.matches(it.as_str()).count())
                .sum(),
        ),
        None => (text.split_whitespace().count().div_ceil(most), 1),
    };
    let size: usize = program.iter().map(|word| word.len() + 32).sum();
    let size = size
        .saturating_mul(count)
        .saturating_add(text.len().saturating_mul(copies));
    if !io.allowance.fits(size) || !io.allowance.spend(Expense::passing(size as u64)) {
        return 1;
    }
    let calls = if let Some(placeholder) = placeholder {
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let calls = lines.map(|line| {
            let words = program.iter().map(|word| word.replace(&placeholder, line));
            words.collect()
        });
        calls.collect()
    } else {
        let words: Vec<String> = text
            .split_whitespace()
            .map(|word| word.trim_matches(['"', '\'']).to_owned())
            .collect();
        let chunks = words.chunks(most.min(words.len().max(1)));
        let calls = chunks.map(|words| [&program, words].concat());
        calls.collect()
    };
    io.next = Some(ShellEffect::Each(calls));
    0
}

pub(super) fn watch(io: &mut Io<'_>) -> u8 {
    let (mut every_ns, mut rest) = (2_000_000_000, io.arguments);
    loop {
        match rest {
            [option, time, after @ ..] if matches!(option.as_str(), "-n" | "--interval") => {
                let Some(ns) = seconds_ns(time) else {
                    return io.complain(format!("failed to parse argument: '{time}'"));
                };
                every_ns = ns;
                rest = after;
            }
            [option, after @ ..] if option.strip_prefix("-n").and_then(seconds_ns).is_some() => {
                every_ns = option
                    .strip_prefix("-n")
                    .and_then(seconds_ns)
                    .unwrap_or(every_ns);
                rest = after;
            }
            [option, after @ ..] if matches!(option.as_str(), "-d" | "-t") => rest = after,
            [option, ..] if option.starts_with('-') => {
                let option = option.clone();
                return io.refuse(format!("{option} is not simulated"));
            }
            _ => break,
        }
    }
    if rest.is_empty() {
        return io.refuse("usage: watch [-n SEC] COMMAND...");
    }
    // The minimum interval of the real program.
    io.next = Some(ShellEffect::Watch(
        rest.join(" "),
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
            io.snag = io.missing_path().map(Snag::AbsentFile);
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
