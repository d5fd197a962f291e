//! Tells what a line may call, without running any of it.
//!
//! It expands words as the shell will, and follows `sudo`, `xargs`, `sh -c`, scripts and the like.
//! All branches count. What only a run can tell, such as the output of `$(…)`, expands to
//! [`UNKNOWN`], and a program whose name has that may be any. Such a value is taken to be one word
//! without operators.

use std::sync::Arc;

use super::expand::Expander;
use super::programs::{ProgramKind, find, find_script};
use super::syntax::{Command, CommandKind, ListOperator, PartKind, Script, Target, Word};
use super::{Call, Files, Line, Shell, parse};
use crate::base::budget::{Allowance, Budget, Expense, Meter};

/// Stands for a value that only a run can tell.
pub(crate) const UNKNOWN: &str = "\0";
/// A line that needs more than this may call anything.
const BUDGET: Budget = Budget::new(500_000, 64 << 20);
/// So may one in which programs call programs more deeply.
const DEPTH_MAX: u8 = 8;

/// What a line will do.
#[derive(Debug, Default)]
pub(crate) struct Forecast {
    /// Whether it may make a call that passes the test.
    pub(crate) may_call: bool,
    /// Whether it reads the exit code of the line before it.
    pub(crate) reads_status: bool,
    /// For each pipeline, the words of the program with which it begins, without `sudo`. There are
    /// none if it begins with a compound command, a script, or another program that calls one.
    pub(crate) heads: Vec<Vec<String>>,
    /// Every word and input that its commands may get, after expansion. What comes through a pipe
    /// is [`UNKNOWN`].
    pub(crate) texts: Vec<String>,
}

impl Forecast {
    /// The words with which the line begins.
    pub(crate) fn head(&self) -> &[String] {
        self.heads.first().map_or(&[], Vec::as_slice)
    }
}

impl Line {
    /// What it will do in a shell. `is_meant` is asked about the programs outside of the shell.
    pub(crate) fn forecast(
        &self,
        (shell, files): (&Shell, &Files),
        has_input: bool,
        is_meant: &dyn Fn(&Call) -> bool,
    ) -> Forecast {
        let mut reader = LineReader {
            is_meant,
            files,
            allowance: &Allowance::new(Meter::new(BUDGET).left()),
            found: Forecast::default(),
            known: KnownState {
                shell: shell.clone(),
                has_variables: true,
                has_files: true,
            },
            place: PlaceInLine {
                is_certain: true,
                has_input,
                depth: 0,
            },
            has_status: false,
        };
        if let Ok(script) = self.script() {
            reader.found.heads = reader.script(script);
        }
        reader.found
    }
}

struct LineReader<'r> {
    is_meant: &'r dyn Fn(&Call) -> bool,
    files: &'r Files,
    allowance: &'r Allowance,
    found: Forecast,
    known: KnownState,
    place: PlaceInLine,
    /// Whether a command of the line has set `$?`.
    has_status: bool,
}

/// What holds after the commands so far, whichever of them have run.
#[derive(Clone, PartialEq)]
struct KnownState {
    shell: Shell,
    /// False once any variable may have changed.
    has_variables: bool,
    /// False once a file or the directory may have changed.
    has_files: bool,
}

#[derive(Clone, Copy)]
struct PlaceInLine {
    /// Whether a command there runs exactly once, and not in a subshell.
    is_certain: bool,
    has_input: bool,
    depth: u8,
}

impl LineReader<'_> {
    /// Returns the heads of its pipelines.
    fn script(&mut self, script: &Script) -> Vec<Vec<String>> {
        let (place, mut heads) = (self.place, Vec::new());
        for item in &script.items {
            for (index, command) in item.commands.iter().enumerate() {
                self.place.is_certain &=
                    item.joint == ListOperator::Then && item.commands.len() == 1;
                if index > 0 {
                    self.place.has_input = true;
                    self.found.texts.push(UNKNOWN.to_owned());
                }
                let words = self.command(command);
                if index == 0 {
                    heads.push(if item.is_negated { Vec::new() } else { words });
                }
                self.place = place;
            }
            self.has_status = true;
        }
        heads
    }

    /// Commands that may not run, or that run in a subshell.
    fn branch(&mut self, script: &Script) {
        let place = self.place;
        self.place.is_certain = false;
        self.script(script);
        self.place = place;
    }

    /// Later rounds of a loop see what earlier ones have changed.
    fn repeat(&mut self, scripts: &[&Script]) {
        let mut before = None;
        while before.as_ref() != Some(&self.known) {
            before = Some(self.known.clone());
            for script in scripts {
                self.branch(script);
            }
        }
    }

    /// Returns its head.
    fn command(&mut self, command: &Command) -> Vec<String> {
        if !self.allowance.spend(Expense::steps(1)) {
            return self.give_up();
        }
        let (mut writes, mut head) = (false, Vec::new());
        for redirection in &command.redirections {
            match &redirection.target {
                Target::Read(word) | Target::Text(word) => {
                    self.expand(word, false);
                    self.place.has_input = true;
                }
                Target::Write(word) | Target::Append(word) => {
                    writes |= !self.expand(word, false).concat().starts_with("/dev/");
                }
                Target::Copy(_) => {}
            }
        }
        match &command.kind {
            CommandKind::Simple { assignments, words } => {
                let words = self.fields(words);
                for (name, word) in assignments {
                    let value = self.expand(word, false).concat();
                    if words.is_empty() && self.place.is_certain {
                        self.known.shell.set(name, value);
                    } else {
                        self.forget(name);
                    }
                }
                head = self.call(words);
            }
            CommandKind::Group(body) | CommandKind::Subshell(body) => self.branch(body),
            CommandKind::If(branches) => {
                for (condition, body) in branches.iter() {
                    self.branch(condition);
                    self.branch(body);
                }
            }
            CommandKind::While {
                condition, body, ..
            } => self.repeat(&[condition, body]),
            CommandKind::For { name, words, body } => {
                self.fields(words);
                self.forget(name);
                self.repeat(&[body]);
            }
            CommandKind::Case { word, arms } => {
                self.substitutions(word);
                for (patterns, body) in arms {
                    self.fields(patterns);
                    self.branch(body);
                }
            }
        }
        self.known.has_files &= !writes;
        head
    }

    /// Follows a program into those that it calls. Returns its head.
    fn call(&mut self, words: Vec<String>) -> Vec<String> {
        let Some(name) = words.first() else {
            return words;
        };
        if name.contains(UNKNOWN) || self.place.depth >= DEPTH_MAX {
            return self.give_up();
        }
        let program = find(name);
        let writes = match program.map_or("", |it| it.name) {
            "cd" | "cp" | "curl" | "mv" | "sed" | "tee" | "wget" => true,
            "docker" => words.iter().any(|word| word == "cp"),
            _ => false,
        };
        self.known.has_files &= !writes;
        let shell = &self.known.shell;
        let program = match program.map(|it| (it.name, &it.kind)) {
            Some((_, ProgramKind::Outside(program))) => Some(*program),
            Some((name, ProgramKind::Inside(_))) => return self.call_inside(name, words),
            None if !self.known.has_files
                && (name.contains('/') || shell.value("PATH").is_some()) =>
            {
                return self.give_up();
            }
            None if let Some(text) = find_script(name, shell, self.files) => {
                return self.text(text, Some(words));
            }
            None => None,
        };
        let call = Call {
            program,
            words,
            input: self.place.has_input.then(Arc::default),
            shell: shell.clone(),
        };
        self.found.may_call |= (self.is_meant)(&call);
        call.words
    }

    /// The same for a program of the shell.
    fn call_inside(&mut self, name: &str, words: Vec<String>) -> Vec<String> {
        let Some(Ok(options)) = find(name).map(|it| it.options.read(&words[1..])) else {
            return words;
        };
        let mut rest = options.operands.clone();
        let first = options.operands.first().filter(|it| *it != "-");
        match (name, first) {
            ("ash" | "bash" | "dash" | "sh", None) if self.place.has_input => self.give_up(),
            ("ash" | "bash" | "dash" | "sh", Some(text)) if options.has("-c") => {
                self.text(text, Some(rest.split_off(1)))
            }
            ("ash" | "bash" | "dash" | "sh", Some(file)) => self.file(file, Some(rest)),
            ("." | "source", Some(file)) => self.file(file, None),
            ("eval" | "watch", _) => self.text(&rest.join(" "), None),
            ("trap", Some(text)) => {
                // It runs after all other commands.
                (self.known.has_variables, self.known.has_files) = (false, false);
                self.text(text, None)
            }
            ("command", _) if options.has("-v") || options.has("-V") => words,
            ("command" | "env" | "exec" | "sudo" | "xargs", Some(_)) => {
                while let Some((variable, _)) = rest.first().and_then(|it| it.split_once('=')) {
                    self.forget(variable);
                    rest.remove(0);
                }
                if let Some(placeholder) = options.value("-I") {
                    for word in &mut rest {
                        *word = word.replace(placeholder, UNKNOWN);
                    }
                } else if name == "xargs" {
                    rest.push(UNKNOWN.to_owned());
                }
                self.place.depth += 1;
                let head = self.call(rest);
                if name == "sudo" { head } else { Vec::new() }
            }
            ("read" | "shift", _) | ("export" | "set" | "unset", Some(_)) => {
                self.known.has_variables = false;
                words
            }
            _ => words,
        }
    }

    /// The same as [`Self::text`] for a file.
    fn file(&mut self, name: &str, arguments: Option<Vec<String>>) -> Vec<String> {
        if !self.known.has_files || name.contains(UNKNOWN) || name.starts_with("/dev/") {
            return self.give_up();
        }
        let path = super::absolute(&self.known.shell.directory, name);
        self.text(self.files.read(&path).map_or("", |it| it), arguments)
    }

    /// Reads commands: in a new shell if they have arguments. They have no head.
    fn text(&mut self, text: &str, arguments: Option<Vec<String>>) -> Vec<String> {
        if !self.allowance.spend(Expense::work(text.len() as u64)) {
            return self.give_up();
        }
        let outer = arguments.map(|arguments| {
            let inner = self.known.shell.inherited(arguments);
            (self.place.is_certain, self.has_status) = (true, true);
            std::mem::replace(&mut self.known.shell, inner)
        });
        self.place.depth += 1;
        self.script(&parse(text).unwrap_or_default());
        if let Some(outer) = outer {
            self.known.shell = outer;
        }
        Vec::new()
    }

    fn give_up(&mut self) -> Vec<String> {
        self.found.may_call = true;
        Vec::new()
    }

    fn forget(&mut self, name: &str) {
        // Unknown values stay whole words.
        if name != "IFS" {
            self.known.shell.set(name, UNKNOWN);
            self.known.shell.export(name);
        }
    }

    fn fields(&mut self, words: &[Word]) -> Vec<String> {
        let fields = words.iter().flat_map(|word| self.expand(word, true));
        fields.collect()
    }

    fn expand(&mut self, word: &Word, splits: bool) -> Vec<String> {
        let results = vec![Arc::from(UNKNOWN); self.substitutions(word)];
        let known = &mut self.known;
        let mut expander = Expander::new(&known.shell, self.files, &results, self.allowance);
        let mut fields = Vec::new();
        let expanded = if splits {
            expander.fields(word, &mut fields)
        } else {
            expander.text(word).map(|text| fields.push(text))
        };
        // `${NAME:=value}` assigns.
        known.has_variables &= expander.finish() == known.shell;
        if expanded.is_err() || !known.has_variables && word.literal().is_none() {
            fields = vec![UNKNOWN.to_owned()];
        }
        self.found.texts.extend_from_slice(&fields);
        fields
    }

    /// Reads the commands inside a word, and counts them.
    fn substitutions(&mut self, word: &Word) -> usize {
        let mut count = 0;
        for part in &word.parts {
            match &part.kind {
                PartKind::Text(_) => {}
                PartKind::Variable(name, operation) => {
                    self.found.reads_status |= name == "?" && !self.has_status;
                    count += operation.as_ref().map_or(0, |it| self.substitutions(&it.1));
                }
                PartKind::Arithmetic(word) => count += self.substitutions(word),
                PartKind::Command(script) => {
                    let has_status = self.has_status;
                    self.branch(script);
                    (count, self.has_status) = (count + 1, has_status);
                }
            }
        }
        count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn may_crash(line: &str) -> bool {
        let (mut shell, mut files) = (Shell::default(), Files::default());
        shell.set("C", "crash");
        shell.set("D", "docker");
        files.write("/bad", "docker ps\n$1 a");
        files.write("/good", "D=docker\nfor n in 1 2; do $D rm $n; done");
        files.write("/again", "./again");
        let is_crash = |call: &Call| call.words[0] == "crash";
        Line::new(line)
            .forecast((&shell, &files), false, &is_crash)
            .may_call
    }

    #[test]
    fn every_way_to_a_program_is_found() {
        for line in [
            "'cra'sh a",
            "$C a",
            "A=1 sudo -E env B=2 command exec crash",
            "echo ${A:-$(crash)}",
            "cat <<E\n$(crash)\nE",
            "ls | xargs -rn1 crash",
            "ls | xargs -I% %",
            "sh -ec 'eval watch -n1 crash'",
            "trap crash EXIT",
            "sh bad crash",
            "./bad crash",
            "$(ls) a",
            "ls | sh",
            "true && D=crash; $D",
            "D=crash sh -c '$D'",
            "while :; do $D; D=crash; done",
            "ls | while read D; do $D; done",
            ": ${A:=crash}; $A",
            "cp bad good; . good",
            "cd a; ./good",
            "./again",
        ] {
            assert!(may_crash(line), "{line}");
        }
    }

    #[test]
    fn other_lines_are_known_to_do_without_it() {
        for line in [
            "echo crash $C",
            "C=docker; $C ps $(docker ps -q)",
            "for n in a b; do i=$((i + 1)); sudo $D rm $n > /dev/null; done",
            "docker ps -q | xargs -I{} sh -c 'docker rm {}'",
            "command -v crash",
            "chmod +x good && ./good",
            "sh bad echo",
            "export $(cat .env | xargs); [ -f a ] && docker ps",
        ] {
            assert!(!may_crash(line), "{line}");
        }
    }
}
