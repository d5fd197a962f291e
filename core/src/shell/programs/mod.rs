//! The table of the programs of machines and containers.
//!
//! Upstream: the POSIX.1 utilities as implemented by GNU coreutils, grep, sed and busybox. An unsupported
//! option is an error that names it.

mod directories;
mod fields;
mod printf;
mod regex;
mod search;
mod sed;
mod shell;
mod text;

use std::fmt::Write as _;
use std::sync::Arc;

use super::files::{Files, absolute};
use super::process::note;
use super::state::Shell;

/// A program.
pub struct Program {
    /// Its name.
    pub name: &'static str,
    /// Its options and operands.
    pub usage: &'static str,
    /// What it does.
    pub about: &'static str,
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
#[expect(missing_docs, reason = "they are named like the programs")]
pub enum Outside {
    Curl,
    Docker,
    Getent,
    Nslookup,
    Ping,
    Top,
    Wget,
}

/// The environment of a program, and its results.
pub(super) struct Io<'p> {
    pub(super) name: &'p str,
    pub(super) arguments: &'p [String],
    /// Its standard input, and how many bytes have been read.
    pub(super) input: Option<&'p mut (Arc<str>, usize)>,
    pub(super) shell: &'p mut Shell,
    pub(super) files: &'p mut Files,
    pub(super) out: String,
    pub(super) error: String,
    pub(super) now_ns: u64,
    /// Whether it fails because of its arguments.
    pub(super) is_mistaken: bool,
    pub(super) read_files: &'p mut Option<Vec<String>>,
    /// What the shell does after it.
    pub(super) next: Option<ShellEffect>,
}

/// What the shell does after a program that is a part of it.
pub(super) enum ShellEffect {
    /// Sleep for this many nanoseconds, or forever.
    Sleep(Option<u64>),
    /// `wait`
    Wait,
    /// `exit`
    Exit,
    /// `break` or `continue` for this many loops.
    Leave(u64, bool),
    /// Run a script in a new shell, with arguments.
    Script(String, Vec<String>),
    /// `eval`
    Evaluate(String),
    /// `exec`
    Replace(Vec<String>),
    /// Run another program.
    Words(Vec<String>),
    /// Run several programs.
    Each(Vec<Vec<String>>),
    /// `watch`: a script, and how often it runs.
    Watch(String, u64),
}

const fn inside(
    name: &'static str,
    usage: &'static str,
    about: &'static str,
    run: fn(&mut Io<'_>) -> u8,
) -> Program {
    Program {
        name,
        usage,
        about,
        kind: ProgramKind::Inside(run),
    }
}

const fn outside(
    name: &'static str,
    usage: &'static str,
    about: &'static str,
    program: Outside,
) -> Program {
    Program {
        name,
        usage,
        about,
        kind: ProgramKind::Outside(program),
    }
}

/// All programs, in order of name.
pub static PROGRAMS: &[Program] = &[
    inside(".", "FILE", "run a file in this shell", shell::source),
    inside(":", "", "do nothing", shell::succeed),
    inside(
        "[",
        "EXPRESSION ]",
        "check files and compare values",
        shell::test,
    ),
    inside("ash", "[-c COMMANDS] [FILE]", "run a script", shell::sh),
    inside(
        "awk",
        "[-F SEP] '{print $N, ...}' [FILE...]",
        "print fields of lines",
        fields::awk,
    ),
    inside(
        "basename",
        "NAME [SUFFIX]",
        "the last part of a file name",
        directories::basename,
    ),
    inside("bash", "[-c COMMANDS] [FILE]", "run a script", shell::sh),
    inside("break", "[N]", "leave a loop", shell::leave),
    inside("cat", "[-n] [FILE...]", "print files", text::cat),
    inside(
        "cd",
        "[DIRECTORY]",
        "change the working directory",
        directories::cd,
    ),
    inside("clear", "", "clear the screen", shell::clear),
    inside(
        "command",
        "[-v] NAME [ARG...]",
        "run a program, or find it",
        shell::command,
    ),
    inside(
        "continue",
        "[N]",
        "go on with the next round of a loop",
        shell::leave,
    ),
    inside("cp", "[-r] SOURCE... TARGET", "copy files", directories::cp),
    outside(
        "curl",
        "[-s] [-f] [-o FILE] [-w TEXT] [-m SEC] URL...",
        "fetch pages",
        Outside::Curl,
    ),
    inside(
        "cut",
        "-d C -f LIST | -c LIST [FILE...]",
        "print parts of lines",
        fields::cut,
    ),
    inside("dash", "[-c COMMANDS] [FILE]", "run a script", shell::sh),
    inside("date", "[-u] [+FORMAT]", "the simulated time", printf::date),
    inside(
        "dirname",
        "NAME",
        "the directory of a file name",
        directories::dirname,
    ),
    outside("docker", "COMMAND", "see docker --help", Outside::Docker),
    inside("echo", "[-n] [-e] [TEXT...]", "print a line", printf::echo),
    inside(
        "env",
        "[NAME=VALUE...] [PROGRAM]",
        "the environment, or a program with another one",
        shell::env,
    ),
    inside("eval", "TEXT...", "run a text as commands", shell::eval),
    inside(
        "exec",
        "PROGRAM [ARG...]",
        "run a program in place of the shell",
        shell::exec,
    ),
    inside("exit", "[CODE]", "leave the shell", shell::exit),
    inside(
        "export",
        "NAME[=VALUE]...",
        "give variables to programs",
        shell::export,
    ),
    inside("false", "", "fail", shell::fail),
    outside(
        "getent",
        "hosts NAME",
        "the addresses of a name",
        Outside::Getent,
    ),
    inside(
        "grep",
        "[-ivcnlqowxEFhHr] [-m N] PATTERN [FILE...]",
        "print lines that match",
        search::grep,
    ),
    inside(
        "head",
        "[-n N | -c N] [FILE...]",
        "the first lines of files",
        text::head,
    ),
    inside("hostname", "", "the name of this machine", shell::hostname),
    inside("ls", "[-1aAdp] [FILE...]", "list files", directories::ls),
    inside(
        "mkdir",
        "[-p] DIRECTORY...",
        "make directories",
        directories::mkdir,
    ),
    inside("mv", "SOURCE... TARGET", "move files", directories::mv),
    outside(
        "nslookup",
        "NAME",
        "ask the resolver for a name",
        Outside::Nslookup,
    ),
    outside(
        "ping",
        "[-c N] [-W SEC] [-q] HOST",
        "ask a host for signs of life",
        Outside::Ping,
    ),
    inside(
        "printenv",
        "[NAME...]",
        "print variables of the environment",
        shell::printenv,
    ),
    inside(
        "printf",
        "FORMAT [ARG...]",
        "print formatted text",
        printf::printf,
    ),
    inside("pwd", "", "the working directory", directories::pwd),
    inside(
        "read",
        "[-r] NAME...",
        "read a line into variables",
        shell::read,
    ),
    inside("rm", "[-rf] FILE...", "remove files", directories::rm),
    inside(
        "rmdir",
        "DIRECTORY...",
        "remove empty directories",
        directories::rmdir,
    ),
    inside(
        "sed",
        "[-nEi] SCRIPT [FILE...]",
        "edit lines: s///, p, d, q, a, i, c",
        sed::sed,
    ),
    inside("seq", "[FIRST [STEP]] LAST", "print numbers", text::seq),
    inside(
        "set",
        "[-e | +e] [-- ARG...]",
        "end at the first failure; set $1, $2, ...",
        shell::set,
    ),
    inside("sh", "[-c COMMANDS] [FILE]", "run a script", shell::sh),
    inside("shift", "[N]", "drop the first arguments", shell::shift),
    inside("sleep", "TIME...", "let time pass", shell::sleep),
    inside(
        "sort",
        "[-rnuf] [-t C] [-k N] [FILE...]",
        "sort lines",
        text::sort,
    ),
    inside("source", "FILE", "run a file in this shell", shell::source),
    inside(
        "sudo",
        "PROGRAM [ARG...]",
        "run a program as root",
        shell::sudo,
    ),
    inside(
        "tail",
        "[-n N | -n +N | -c N] [FILE...]",
        "the last lines of files",
        text::tail,
    ),
    inside(
        "tee",
        "[-a] [FILE...]",
        "copy input to files and on",
        text::tee,
    ),
    inside(
        "test",
        "EXPRESSION",
        "check files and compare values",
        shell::test,
    ),
    outside("top", "", "show processes", Outside::Top),
    inside("touch", "FILE...", "make empty files", directories::touch),
    inside("tr", "[-ds] SET [SET]", "replace letters", fields::tr),
    inside("trap", "COMMANDS SIGNAL...", "handle signals", shell::trap),
    inside("true", "", "succeed", shell::succeed),
    inside("type", "NAME...", "what a name is", shell::which),
    inside("uniq", "[-cdu] [FILE]", "drop repeated lines", text::uniq),
    inside("unset", "NAME...", "remove variables", shell::unset),
    inside("wait", "[$!]", "wait for `sleep N &`", shell::wait),
    inside(
        "watch",
        "[-n SEC] COMMAND...",
        "repeat a command, and print what changes",
        shell::watch,
    ),
    inside(
        "wc",
        "[-lwc] [FILE...]",
        "count lines, words and bytes",
        text::wc,
    ),
    outside(
        "wget",
        "[-q] [-O FILE] [-T SEC] [--spider] URL",
        "fetch a page",
        Outside::Wget,
    ),
    inside("which", "PROGRAM...", "where programs are", shell::which),
    inside("whoami", "", "the name of the user", shell::whoami),
    inside(
        "xargs",
        "[-n N] [-I TEXT] [PROGRAM [ARG...]]",
        "call a program with words from input",
        shell::xargs,
    ),
];

/// Finds a program by name or path.
pub fn find(word: &str) -> Option<&'static Program> {
    let name = match word.rsplit_once('/') {
        Some((directory, name)) if directory.ends_with("bin") => name,
        _ => word,
    };
    let found = PROGRAMS.binary_search_by_key(&name, |program| program.name);
    found.ok().map(|at| &PROGRAMS[at])
}

/// The error for an unknown program.
pub fn not_found(word: &str) -> String {
    format!("{word}: command not found (`help` lists what is simulated)\n")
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
    let (number, unit_ns) = match text.char_indices().next_back()? {
        (at, 's') => (&text[..at], SECOND),
        (at, 'm') => (&text[..at], 60 * SECOND),
        (at, 'h') => (&text[..at], 3_600 * SECOND),
        (at, 'd') => (&text[..at], 86_400 * SECOND),
        _ => (text, SECOND),
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if (whole.is_empty() && fraction.is_empty()) || fraction.len() > 9 {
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

/// Parsed options with their values, and the operands.
#[derive(Default)]
pub(super) struct ParsedOptions {
    set: Vec<(char, String)>,
    pub(super) operands: Vec<String>,
}

impl ParsedOptions {
    pub(super) fn has(&self, letter: char) -> bool {
        self.set.iter().any(|(own, _)| *own == letter)
    }

    pub(super) fn value(&self, letter: char) -> Option<&str> {
        let mut set = self.set.iter().rev();
        set.find_map(|(own, value)| (*own == letter).then_some(value.as_str()))
    }

    pub(super) fn values(&self, letter: char) -> impl Iterator<Item = &str> {
        let set = self.set.iter().filter(move |(own, _)| *own == letter);
        set.map(|(_, value)| value.as_str())
    }
}

impl Io<'_> {
    /// Parses options as getopt does: `letters` lists the known ones, and a colon after a letter means that
    /// it takes a value. Unknown options are errors.
    pub(super) fn options(&mut self, letters: &str) -> Result<ParsedOptions, u8> {
        let mut options = ParsedOptions::default();
        let mut arguments = self.arguments.iter();
        while let Some(argument) = arguments.next() {
            if argument == "--" {
                options.operands.extend(arguments.cloned());
                break;
            }
            let Some(own) = argument.strip_prefix('-').filter(|own| !own.is_empty()) else {
                options.operands.push(argument.clone());
                continue;
            };
            // `head -5`
            if letters.starts_with("n:") && own.bytes().all(|byte| byte.is_ascii_digit()) {
                options.set.push(('n', own.to_owned()));
                continue;
            }
            let mut rest = own.chars();
            while let Some(letter) = rest.next() {
                let at = letters.find(letter).filter(|_| letter != ':');
                let Some(at) = at else {
                    let text = format!("-{letter} is not simulated");
                    return Err(self.refuse(if own.starts_with('-') {
                        format!("{argument} is not simulated")
                    } else {
                        text
                    }));
                };
                let mut value = String::new();
                if letters[at + 1..].starts_with(':') {
                    value = match rest.as_str() {
                        "" => match arguments.next() {
                            Some(value) => value.clone(),
                            None => {
                                return Err(self.refuse(format!("-{letter} requires a value")));
                            }
                        },
                        rest => rest.to_owned(),
                    };
                    rest = "".chars();
                }
                options.set.push((letter, value));
            }
        }
        Ok(options)
    }

    /// Reports invalid arguments.
    pub(super) fn refuse(&mut self, why: impl AsRef<str>) -> u8 {
        self.complain(why);
        self.is_mistaken = true;
        2
    }

    /// Reports an error.
    pub(super) fn complain(&mut self, why: impl AsRef<str>) -> u8 {
        let _ = writeln!(self.error, "{}: {}", self.name, why.as_ref());
        1
    }

    pub(super) fn path(&self, name: &str) -> String {
        absolute(&self.shell.directory, name)
    }

    /// The rest of the input.
    pub(super) fn read_input(&mut self) -> String {
        let Some((text, from)) = self.input.as_deref_mut() else {
            return String::new();
        };
        let rest = text[*from..].to_owned();
        *from = text.len();
        rest
    }

    /// The next line of the input, with its end.
    pub(super) fn read_line(&mut self) -> Option<String> {
        let (text, from) = self.input.as_deref_mut()?;
        let line = text[*from..].split_inclusive('\n').next()?.to_owned();
        *from += line.len();
        Some(line)
    }

    /// Reads a file; `-` is the input. Reports an error if there is none.
    pub(super) fn read_file(&mut self, name: &str) -> Option<Arc<str>> {
        if name == "-" {
            return Some(self.read_input().into());
        }
        let path = self.path(name);
        if path == "/dev/null" {
            return Some("".into());
        }
        note(self.read_files, name);
        if let Some(content) = self.files.read(&path) {
            return Some(Arc::clone(content));
        }
        let why = if self.files.is_directory(&path) {
            "Is a directory"
        } else {
            "No such file or directory"
        };
        self.complain(format!("{name}: {why}"));
        self.is_mistaken = true;
        None
    }

    /// Reads the files of the operands, or the input without operands. The exit code is 1 if a file is
    /// missing.
    pub(super) fn read_files(&mut self, names: &[String]) -> (Vec<(String, Arc<str>)>, u8) {
        if names.is_empty() {
            return (vec![("-".to_owned(), self.read_input().into())], 0);
        }
        let mut texts = Vec::new();
        for name in names {
            texts.extend(self.read_file(name).map(|text| (name.clone(), text)));
        }
        let code = u8::from(texts.len() < names.len());
        (texts, code)
    }

    /// The same, joined to one text.
    pub(super) fn read_joined(&mut self, names: &[String]) -> (String, u8) {
        let (texts, code) = self.read_files(names);
        (texts.iter().map(|(_, text)| &**text).collect(), code)
    }
}

#[cfg(test)]
mod tests {
    use super::PROGRAMS;

    #[test]
    fn programs_are_in_order() {
        assert!(PROGRAMS.is_sorted_by(|a, b| a.name < b.name));
    }
}
