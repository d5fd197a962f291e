//! The table of the programs of machines and containers.
//!
//! Upstream: the POSIX.1 utilities as implemented by GNU coreutils, grep, sed and busybox. A row
//! has the options of its program, and any other is an error that names it. Docker has its own in
//! `docker::cli`.

mod absent;
mod directories;
mod fields;
mod io;
mod options;
mod printf;
mod regex;
mod search;
mod sed;
mod shell;
mod tar;
mod text;
mod xargs;

use std::fmt::Write as _;
use std::sync::Arc;

use super::state::ShellOptions;
use super::{Files, Shell, absolute};

use absent::out_of_scope;
pub(crate) use absent::{absent_tool, machine_tool};
pub(super) use io::{InputArrival, InputUse, Io};
pub(crate) use options::{OptionError, OptionTable, ParsedOptions};

/// A program.
pub struct Program {
    /// The name by which the program is called.
    pub name: &'static str,
    /// The synopsis of the options and operands.
    pub usage: &'static str,
    /// What the program does.
    pub about: &'static str,
    pub(crate) options: OptionTable,
    pub(super) kind: ProgramKind,
}

pub(super) enum ProgramKind {
    /// A program that needs only files and the shell. Returns its exit code.
    Inside(fn(&mut Io<'_>) -> u8),
    /// A program that runs outside of the shell.
    Outside(Outside),
}

/// Programs that talk to engines and networks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outside {
    Curl,
    Docker,
    Getent,
    Nslookup,
    Ping,
    Top,
    Wget,
    Nc,
}

/// What the shell does after a program that is a part of it. `forecast` follows each program that
/// runs others.
pub(super) enum ShellEffect {
    /// Sleep for this many nanoseconds, or forever.
    Sleep(Option<u64>),
    /// `wait`
    Wait,
    /// `exit`
    Exit,
    /// `break`
    Break { loops: u64 },
    /// `continue`
    Continue { loops: u64 },
    /// Run a script in a new shell.
    Script {
        text: String,
        arguments: Vec<String>,
        options: ShellOptions,
    },
    /// Run commands in a new shell as they arrive on standard input.
    Interactive(ShellOptions),
    /// `eval`
    Evaluate(String),
    /// `exec`
    Exec(Vec<String>),
    /// Run another program.
    Words(Vec<String>),
    /// Run several programs.
    Xargs {
        calls: Vec<Vec<String>>,
        prints_calls: bool,
    },
    /// `watch`
    Watch { text: String, interval_ns: u64 },
}

const fn inside(
    name: &'static str,
    usage: &'static str,
    options: &'static str,
    about: &'static str,
    run: fn(&mut Io<'_>) -> u8,
) -> Program {
    Program {
        name,
        usage,
        options: OptionTable(options),
        about,
        kind: ProgramKind::Inside(run),
    }
}

const fn outside(
    name: &'static str,
    usage: &'static str,
    options: &'static str,
    about: &'static str,
    program: Outside,
) -> Program {
    Program {
        name,
        usage,
        options: OptionTable(options),
        about,
        kind: ProgramKind::Outside(program),
    }
}

/// Where a shell without `PATH` looks for scripts.
const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// There are no profiles to read, and a shell without a script reads its input anyway.
const SHELL_OPTIONS: &str = "+ -e +e -u +u -x +x -o= +o= -c ~-l|--login ~-i";

/// All programs, in order of name.
pub static PROGRAMS: &[Program] = &[
    inside(".", "FILE", "+", "run a file in this shell", shell::source),
    inside(":", "", "*", "do nothing", shell::succeed),
    inside(
        "[",
        "EXPRESSION ]",
        "*",
        "check files and compare values",
        shell::test,
    ),
    inside(
        "ash",
        "[-c COMMANDS] [FILE]",
        SHELL_OPTIONS,
        "run a script",
        shell::sh,
    ),
    inside(
        "awk",
        "[-F SEP] '{print $N, ...}' [FILE...]",
        "+ -F=",
        "print fields of lines",
        fields::awk,
    ),
    inside(
        "basename",
        "NAME [SUFFIX]",
        "+",
        "the last part of a file name",
        directories::basename,
    ),
    inside(
        "bash",
        "[-c COMMANDS] [FILE]",
        SHELL_OPTIONS,
        "run a script",
        shell::sh,
    ),
    inside("break", "[N]", "#", "leave a loop", shell::leave),
    inside(
        "cat",
        "[-n] [FILE...]",
        "-n|--number ~-u",
        "print files",
        text::cat,
    ),
    inside(
        "cd",
        "[DIRECTORY]",
        "~-L|-P",
        "change the working directory",
        directories::cd,
    ),
    inside(
        "chmod",
        "[-R] MODE FILE...",
        "~-R|--recursive ~-r|-w|-x|-X",
        "check that files exist; they have no modes",
        directories::chmod,
    ),
    inside(
        "chown",
        "[-R] OWNER FILE...",
        "~-R|--recursive",
        "check that files exist; they have no owners",
        directories::chmod,
    ),
    inside("clear", "", "", "clear the screen", shell::clear),
    inside(
        "command",
        "[-v] NAME [ARG...]",
        "+ -v -V",
        "run a program, or find it",
        shell::command,
    ),
    inside(
        "continue",
        "[N]",
        "#",
        "start the next iteration of a loop",
        shell::leave,
    ),
    inside(
        "cp",
        "[-r] SOURCE... TARGET",
        "-r|-R|-a|--recursive ~-f ~-p",
        "copy files",
        directories::cp,
    ),
    outside(
        "curl",
        "[-s] [-f] [-o FILE] [-w TEXT] [-m SEC] URL...",
        "-s|--silent -S|--show-error -f|--fail -i|--include -I|--head -X|--request= -H|--header= \
         -d|--data|--data-binary= --data-raw= -o|--output= -w|--write-out= -m|--max-time= \
         --connect-timeout= --unix-socket= ~-L|--location ~-4|--ipv4 ~-N|--no-buffer ~-g|--globoff \
         ~-k|--insecure ~--cacert=",
        "fetch pages",
        Outside::Curl,
    ),
    inside(
        "cut",
        "-d C -f LIST | -c LIST [FILE...]",
        "-d= -f= -c= -s",
        "print parts of lines",
        fields::cut,
    ),
    inside(
        "dash",
        "[-c COMMANDS] [FILE]",
        SHELL_OPTIONS,
        "run a script",
        shell::sh,
    ),
    inside(
        "date",
        "[-u] [+FORMAT]",
        "~-u|--utc",
        "the simulated time",
        printf::date,
    ),
    inside(
        "dirname",
        "NAME",
        "",
        "the directory of a file name",
        directories::dirname,
    ),
    outside(
        "docker",
        "COMMAND",
        "*",
        "see docker --help",
        Outside::Docker,
    ),
    inside(
        "echo",
        "[-n] [-e] [TEXT...]",
        "*",
        "print a line",
        printf::echo,
    ),
    inside(
        "env",
        "[NAME=VALUE...] [PROGRAM]",
        "+",
        "the environment, or a program with another one",
        shell::env,
    ),
    inside(
        "eval",
        "TEXT...",
        "+",
        "run a text as commands",
        shell::eval,
    ),
    inside(
        "exec",
        "PROGRAM [ARG...]",
        "+",
        "run a program in place of the shell",
        shell::exec,
    ),
    inside("exit", "[CODE]", "#", "leave the shell", shell::exit),
    inside(
        "export",
        "NAME[=VALUE]...",
        "+ -p",
        "give variables to programs",
        shell::export,
    ),
    inside("false", "", "*", "fail", shell::fail),
    outside(
        "getent",
        "hosts NAME",
        "",
        "the addresses of a name",
        Outside::Getent,
    ),
    inside(
        "grep",
        "[-ivcnlqowxEFhHr] [-m N] PATTERN [FILE...]",
        "-i -v -c -n -l -q|--quiet -o -s -w -x -E -F -h -H -r -e= -m= -A= -B= -C= ~--line-buffered",
        "print lines that match",
        search::grep,
    ),
    inside(
        "head",
        "[-n N | -c N] [FILE...]",
        "# -n= -c= -q",
        "the first lines of files",
        text::head,
    ),
    inside(
        "hostname",
        "[-i]",
        "-i|-I|--ip-address",
        "the name or the address of this machine",
        shell::hostname,
    ),
    inside(
        "ls",
        "[-1aAdhlp] [FILE...]",
        "-a -A -d -h -l -p ~-1",
        "list files",
        directories::ls,
    ),
    inside(
        "mkdir",
        "[-p] DIRECTORY...",
        "-p|--parents",
        "make directories",
        directories::mkdir,
    ),
    inside(
        "mv",
        "SOURCE... TARGET",
        "~-f",
        "move files",
        directories::mv,
    ),
    outside(
        "nc",
        "-z [-w SEC] HOST PORT",
        "-z -v -n -w= ~-4",
        "check that a port accepts connections",
        Outside::Nc,
    ),
    outside(
        "nslookup",
        "NAME",
        "",
        "ask the resolver for a name",
        Outside::Nslookup,
    ),
    outside(
        "ping",
        "[-c N] [-W SEC] [-q] HOST",
        "-c= -W= -q ~-4 ~-n",
        "check that a host is reachable",
        Outside::Ping,
    ),
    inside(
        "printenv",
        "[NAME...]",
        "",
        "print variables of the environment",
        shell::printenv,
    ),
    inside(
        "printf",
        "FORMAT [ARG...]",
        "+ #",
        "print formatted text",
        printf::printf,
    ),
    inside(
        "pwd",
        "",
        "~-L|-P",
        "the working directory",
        directories::pwd,
    ),
    inside(
        "read",
        "[-r] NAME...",
        "~-r",
        "read a line into variables",
        shell::read,
    ),
    inside(
        "rm",
        "[-rf] FILE...",
        "-r|-R|--recursive -f|--force",
        "remove files",
        directories::rm,
    ),
    inside(
        "rmdir",
        "DIRECTORY...",
        "",
        "remove empty directories",
        directories::rmdir,
    ),
    inside(
        "sed",
        "[-nEi] SCRIPT [FILE...]",
        "-n -E|-r -i -e=",
        "edit lines: s///, p, d, q, a, i, c",
        sed::sed,
    ),
    inside(
        "seq",
        "[FIRST [STEP]] LAST",
        "+ #",
        "print numbers",
        text::seq,
    ),
    inside(
        "set",
        "[-eux] [-o pipefail] [-- ARG...]",
        "+ -e +e -u +u -x +x -o= +o=",
        "end at the first failure; set $1, $2, ...",
        shell::set,
    ),
    inside(
        "sh",
        "[-c COMMANDS] [FILE]",
        SHELL_OPTIONS,
        "run a script",
        shell::sh,
    ),
    inside(
        "shift",
        "[N]",
        "#",
        "drop the first arguments",
        shell::shift,
    ),
    inside("sleep", "TIME...", "#", "let time pass", shell::sleep),
    inside(
        "sort",
        "[-rnuf] [-t C] [-k N] [FILE...]",
        "-r -n -u -f -t= -k=",
        "sort lines",
        text::sort,
    ),
    inside(
        "source",
        "FILE",
        "+",
        "run a file in this shell",
        shell::source,
    ),
    inside(
        "sudo",
        "PROGRAM [ARG...]",
        "+ ~-E ~-H ~-n",
        "run a program as root",
        shell::sudo,
    ),
    inside(
        "tail",
        "[-n N | -n +N | -c N] [FILE...]",
        "# -n= -c= -q -f|-F",
        "the last lines of files",
        text::tail,
    ),
    inside(
        "tar",
        "-c|-x|-t [-v] [-f FILE] [-C DIR] [NAME...]",
        tar::OPTIONS,
        "pack and unpack files, in a format of its own",
        tar::tar,
    ),
    inside(
        "tee",
        "[-a] [FILE...]",
        "-a|--append",
        "copy input to files and to the output",
        text::tee,
    ),
    inside(
        "test",
        "EXPRESSION",
        "*",
        "check files and compare values",
        shell::test,
    ),
    outside(
        "top",
        "",
        "~-b ~-d=",
        "keep a container running; it shows no processes",
        Outside::Top,
    ),
    inside(
        "touch",
        "FILE...",
        "",
        "make empty files",
        directories::touch,
    ),
    inside(
        "tr",
        "[-ds] SET [SET]",
        "+ -d -s -c",
        "replace letters",
        fields::tr,
    ),
    inside(
        "trap",
        "COMMANDS SIGNAL...",
        "+",
        "handle signals",
        shell::trap,
    ),
    inside("true", "", "*", "succeed", shell::succeed),
    inside(
        "type",
        "NAME...",
        "",
        "show what a name refers to",
        shell::which,
    ),
    inside(
        "uniq",
        "[-cdu] [FILE]",
        "-c -d -u",
        "drop repeated lines",
        text::uniq,
    ),
    inside(
        "unset",
        "NAME...",
        "+ -f ~-v",
        "remove variables",
        shell::unset,
    ),
    inside("wait", "[$!]", "~-n", "wait for `sleep N &`", shell::wait),
    inside(
        "watch",
        "[-n SEC] COMMAND...",
        "+ -n|--interval= ~-d|--differences ~-t|--no-title",
        "repeat a command, and print what changes",
        shell::watch,
    ),
    inside(
        "wc",
        "[-lwc] [FILE...]",
        "-l -w -c -m",
        "count lines, words and bytes",
        text::wc,
    ),
    outside(
        "wget",
        "[-q] [-O FILE] [-T SEC] [--spider] URL",
        "-q|--quiet --spider -O|--output-document= -T|--timeout= ~-t|--tries= ~-nv|--no-verbose \
         ~--no-check-certificate",
        "fetch a page",
        Outside::Wget,
    ),
    inside(
        "which",
        "PROGRAM...",
        "~-a",
        "where programs are",
        shell::which,
    ),
    inside("whoami", "", "", "the name of the user", shell::whoami),
    inside(
        "xargs",
        "[-0rt] [-d C] [-n N | -L N | -I TEXT] [PROGRAM [ARG...]]",
        "+ -0|--null -d|--delimiter= -I= -L= -n|--max-args= -r|--no-run-if-empty -t|--verbose \
         ~-P|--max-procs=",
        "call a program with words from input",
        xargs::xargs,
    ),
];

/// The name of a program that may be called by its path.
pub(crate) fn name_of(word: &str) -> &str {
    match word.rsplit_once('/') {
        Some((directory, name)) if directory.ends_with("bin") => name,
        _ => word,
    }
}

/// The text of a shell script that is called by its path, or by its name in `PATH`.
pub(super) fn find_script<'f>(name: &str, shell: &Shell, files: &'f Files) -> Option<&'f Arc<str>> {
    let text = if name.contains('/') {
        files.read(&absolute(&shell.directory, name))?
    } else {
        let mut directories = shell.value("PATH").unwrap_or(DEFAULT_PATH).split(':');
        directories.find_map(|directory| files.read(&absolute(directory, name)))?
    };

    let interpreter = text.lines().next().and_then(|line| line.strip_prefix("#!"));
    interpreter
        .is_none_or(|line| line.split_whitespace().any(|word| word.ends_with("sh")))
        .then_some(text)
}

/// Finds a program by name or path.
pub(crate) fn find(word: &str) -> Option<&'static Program> {
    let name = name_of(word);
    let index = PROGRAMS
        .binary_search_by_key(&name, |program| program.name)
        .ok()?;
    Some(&PROGRAMS[index])
}

/// The error for an unknown program.
pub(crate) fn not_found(word: &str) -> String {
    let unknown = || format!("{word}: command not found (`help` lists what is simulated)");
    out_of_scope(word).unwrap_or_else(unknown) + "\n"
}

/// `PROGRAM --help`
pub(super) fn help(io: &mut Io<'_>) -> u8 {
    if let Some(program) = find(io.name) {
        let Program {
            name, usage, about, ..
        } = program;
        let _ = writeln!(io.out, "Usage: {name} {usage}\n\n{about}");
    }
    0
}

/// Parses a decimal duration, in seconds unless it ends with another unit, to nanoseconds.
pub(super) fn seconds_ns(text: &str) -> Option<u64> {
    const SECOND: u64 = 1_000_000_000;
    const FRACTION_DIGITS_MAX: usize = 9;

    let (number, unit_ns) = match text.char_indices().next_back()? {
        (at, 's') => (&text[..at], SECOND),
        (at, 'm') => (&text[..at], 60 * SECOND),
        (at, 'h') => (&text[..at], 3_600 * SECOND),
        (at, 'd') => (&text[..at], 86_400 * SECOND),
        _ => (text, SECOND),
    };

    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if (whole.is_empty() && fraction.is_empty()) || fraction.len() > FRACTION_DIGITS_MAX {
        return None;
    }

    let digits = |text: &str| match text {
        "" => Some(0),
        text if text.bytes().all(|byte| byte.is_ascii_digit()) => text.parse::<u64>().ok(),
        _ => None,
    };
    let scale = 10_u128.pow(u32::try_from(fraction.len()).ok()?);
    let total = u128::from(digits(whole)?) * scale + u128::from(digits(fraction)?);
    u64::try_from(total.checked_mul(u128::from(unit_ns))? / scale).ok()
}

#[cfg(test)]
mod tests {
    use super::PROGRAMS;

    #[test]
    fn programs_are_in_order() {
        assert!(PROGRAMS.is_sorted_by(|a, b| a.name < b.name));
    }
}
