//! Tells what a line may call, without running any of it.
//!
//! A forecast expands words as the shell will, and follows `sudo`, `xargs`, `sh -c`, scripts and
//! the like. All branches count. What only a run can tell, such as the output of `$(…)`, expands to
//! [`UNKNOWN`], and a program whose name has that may be any. Such a value is taken to be one word
//! without operators.

use std::sync::Arc;

use super::expand::Expander;
use super::programs::{ParsedOptions, Program, ProgramKind, find, find_script};
use super::syntax::{
    Command, CommandKind, ListOperator, PartKind, Redirection, Script, Target, Word,
};
use super::{Call, Files, Line, Outside, Shell, parse};
use crate::base::budget::{Allowance, Budget, Expense, Meter};

/// Stands for a value that only a run can tell.
pub(crate) const UNKNOWN: &str = "\0";
/// A line that needs more than this may call anything.
const BUDGET: Budget = Budget::new(500_000, 64 << 20);
/// A line in which programs call programs more deeply than this may call anything.
const DEPTH_MAX: u8 = 8;

/// What a line will do.
#[derive(Debug, Default)]
pub(crate) struct Forecast {
    /// Whether the line may make a call that passes the test.
    pub(crate) may_call: bool,
    /// Whether the line may make calls that only a run can tell.
    pub(crate) has_unforeseen_calls: bool,
    /// Whether the line reads the exit code of the line before it.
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
    /// What the line will do in a shell. `matches_call` tests the programs outside of the shell.
    /// `has_input` tells whether the line gets a standard input other than the terminal. The
    /// forecast for a line with a syntax error is empty.
    pub(crate) fn forecast(
        &self,
        shell: &Shell,
        files: &Files,
        has_input: bool,
        matches_call: &dyn Fn(&Call) -> bool,
    ) -> Forecast {
        let mut has_match = false;
        let mut test = |call: &Call| has_match |= matches_call(call);
        let forecast = self.visit_calls(shell, files, has_input, &mut test);

        Forecast {
            may_call: has_match || forecast.has_unforeseen_calls,
            ..forecast
        }
    }

    /// Passes each foreseeable call of a program outside of the shell to `on_call`, and returns
    /// the forecast. There is no test, so its `may_call` is false.
    pub(crate) fn visit_calls(
        &self,
        shell: &Shell,
        files: &Files,
        has_input: bool,
        on_call: &mut dyn FnMut(&Call),
    ) -> Forecast {
        let mut reader = LineReader {
            on_call,
            files,
            allowance: &Allowance::new(Meter::new(BUDGET).left()),
            forecast: Forecast::default(),
            state: KnownState {
                shell: shell.clone(),
                knows_variables: true,
                knows_files: true,
            },
            place: PlaceInLine {
                is_certain: true,
                has_input,
                depth: 0,
            },
            has_status: false,
        };

        if let Ok(script) = self.script() {
            reader.forecast.heads = reader.read_script(script);
        }
        reader.forecast
    }
}

/// Walks through a line. The methods that read a command return its head, as
/// [`Forecast::heads`] defines it.
struct LineReader<'r> {
    on_call: &'r mut dyn FnMut(&Call),
    files: &'r Files,
    allowance: &'r Allowance,
    forecast: Forecast,
    state: KnownState,
    place: PlaceInLine,
    /// Whether a command of the line has set `$?`.
    has_status: bool,
}

/// What holds after the commands so far, whichever of them have run.
#[derive(Clone, PartialEq)]
struct KnownState {
    shell: Shell,
    /// False once any variable may have changed.
    knows_variables: bool,
    /// False once a file or the directory may have changed.
    knows_files: bool,
}

#[derive(Clone, Copy)]
struct PlaceInLine {
    /// Whether a command there runs exactly once, and not in a subshell.
    is_certain: bool,
    has_input: bool,
    /// How many programs, such as `sudo` or `sh`, have led to the command.
    depth: u8,
}

#[derive(Clone, Copy)]
enum FieldSplitting {
    On,
    Off,
}

/// The shell in which a nested script runs.
enum ScriptShell {
    Current,
    /// A new shell with these arguments, beginning with `$0`.
    New(Vec<String>),
}

impl LineReader<'_> {
    /// Returns the heads of the pipelines of a script.
    fn read_script(&mut self, script: &Script) -> Vec<Vec<String>> {
        let outer_place = self.place;
        let mut heads = Vec::new();

        for item in &script.items {
            let is_certain = item.joint == ListOperator::Then && item.commands.len() == 1;
            for (index, command) in item.commands.iter().enumerate() {
                self.place.is_certain &= is_certain;
                if index > 0 {
                    self.place.has_input = true;
                    self.forecast.texts.push(UNKNOWN.to_owned());
                }

                let head = self.read_command(command);
                if index == 0 {
                    heads.push(if item.is_negated { Vec::new() } else { head });
                }
                self.place = outer_place;
            }
            self.has_status = true;
        }
        heads
    }

    /// Reads commands that may not run, or that run in a subshell.
    fn read_branch(&mut self, script: &Script) {
        let outer_place = self.place;
        self.place.is_certain = false;
        self.read_script(script);
        self.place = outer_place;
    }

    /// Reads a loop until the state is stable: later rounds see what earlier ones have changed.
    fn read_loop(&mut self, scripts: &[&Script]) {
        let mut before = None;
        while before.as_ref() != Some(&self.state) {
            before = Some(self.state.clone());
            for script in scripts {
                self.read_branch(script);
            }
        }
    }

    /// Adds what a command may do to the forecast. Returns its entry for [`Forecast::heads`].
    fn read_command(&mut self, command: &Command) -> Vec<String> {
        if !self.allowance.spend(Expense::steps(1)) {
            return self.give_up();
        }
        let writes_files = self.read_redirections(&command.redirections);

        let mut head = Vec::new();
        match &command.kind {
            CommandKind::Simple { assignments, words } => {
                head = self.read_simple(assignments, words);
            }
            CommandKind::Group(body) | CommandKind::Subshell(body) => self.read_branch(body),
            CommandKind::If(branches) => {
                for (condition, body) in branches.iter() {
                    self.read_branch(condition);
                    self.read_branch(body);
                }
            }
            CommandKind::While {
                condition, body, ..
            } => self.read_loop(&[condition, body]),
            CommandKind::For { name, words, body } => {
                // Expanding reads the substitutions and records the texts; the values are unused.
                self.expand_fields(words);
                self.forget(name);
                self.read_loop(&[body]);
            }
            CommandKind::Case { word, arms } => {
                self.read_substitutions(word);
                for (patterns, body) in arms {
                    self.expand_fields(patterns);
                    self.read_branch(body);
                }
            }
        }

        // The command itself was read against the old files; only later ones see its output.
        if writes_files {
            self.state.knows_files = false;
        }
        head
    }

    /// Returns whether any of the redirections writes a file.
    fn read_redirections(&mut self, redirections: &[Redirection]) -> bool {
        let mut writes_files = false;
        for redirection in redirections {
            match &redirection.target {
                Target::Read(word) | Target::Text(word) => {
                    self.expand(word, FieldSplitting::Off);
                    self.place.has_input = true;
                }
                Target::Write(word) | Target::Append(word) => {
                    let path = self.expand(word, FieldSplitting::Off).concat();
                    writes_files |= !path.starts_with("/dev/");
                }
                Target::Copy(_) => {}
            }
        }
        writes_files
    }

    fn read_simple(&mut self, assignments: &[(String, Word)], words: &[Word]) -> Vec<String> {
        let words = self.expand_fields(words);
        for (name, word) in assignments {
            let value = self.expand(word, FieldSplitting::Off).concat();
            if words.is_empty() && self.place.is_certain {
                self.state.shell.set(name, value);
            } else {
                self.forget(name);
            }
        }
        self.read_call(words)
    }

    /// Follows a program into those that it calls.
    fn read_call(&mut self, words: Vec<String>) -> Vec<String> {
        let Some(name) = words.first() else {
            return words;
        };
        if name.contains(UNKNOWN) || self.place.depth >= DEPTH_MAX {
            return self.give_up();
        }

        if let Some(program) = find(name) {
            if may_change_files(program.name, &words) {
                self.state.knows_files = false;
            }
            return match program.kind {
                ProgramKind::Outside(outside) => self.report_call(Some(outside), words),
                ProgramKind::Inside(_) => self.read_builtin_call(program, words),
            };
        }

        // Any other name may be that of a script, even of one that the line has written.
        let shell = &self.state.shell;
        if !self.state.knows_files && (name.contains('/') || shell.value("PATH").is_some()) {
            return self.give_up();
        }
        match find_script(name, shell, self.files) {
            Some(text) => self.read_text(text, ScriptShell::New(words)),
            None => self.report_call(None, words),
        }
    }

    /// Reports a program outside of the shell to the caller, and returns its words.
    fn report_call(&mut self, program: Option<Outside>, words: Vec<String>) -> Vec<String> {
        let call = Call {
            program,
            words,
            input: self.place.has_input.then(Arc::default),
            shell: self.state.shell.clone(),
        };
        (self.on_call)(&call);
        call.words
    }

    /// Follows a builtin into the commands that it runs. Returns its entry for [`Forecast::heads`].
    fn read_builtin_call(&mut self, program: &Program, words: Vec<String>) -> Vec<String> {
        let Ok(options) = program.options.read(&words[1..]) else {
            // With invalid options, the builtin fails before it runs anything.
            return words;
        };
        let name = program.name;
        let operands = &options.operands;
        let first_operand = operands.first().filter(|it| *it != "-");

        match (name, first_operand) {
            // The shell takes its commands from its input, which only a run can tell.
            ("ash" | "bash" | "dash" | "sh", None) if self.place.has_input => self.give_up(),
            ("ash" | "bash" | "dash" | "sh", Some(text)) if options.has("-c") => {
                self.read_text(text, ScriptShell::New(operands[1..].to_vec()))
            }
            ("ash" | "bash" | "dash" | "sh", Some(file)) => {
                self.read_file(file, ScriptShell::New(operands.clone()))
            }
            ("." | "source", Some(file)) => self.read_file(file, ScriptShell::Current),
            ("eval" | "watch", _) => self.read_text(&operands.join(" "), ScriptShell::Current),
            ("trap", Some(text)) => {
                // The handler runs after all other commands, which may change anything.
                self.state.knows_variables = false;
                self.state.knows_files = false;
                self.read_text(text, ScriptShell::Current)
            }
            // These options only look a program up.
            ("command", _) if options.has("-v") || options.has("-V") => words,
            ("command" | "env" | "exec" | "sudo" | "xargs", Some(_)) => {
                self.read_wrapped_call(name, &options)
            }
            ("read" | "shift", _) | ("export" | "set" | "unset", Some(_)) => {
                self.state.knows_variables = false;
                words
            }
            _ => words,
        }
    }

    /// Follows a program such as `sudo` or `xargs` into the call that its operands make up.
    fn read_wrapped_call(&mut self, wrapper: &str, options: &ParsedOptions) -> Vec<String> {
        let mut words = options.operands.clone();
        while let Some((variable, _)) = words.first().and_then(|it| it.split_once('=')) {
            self.forget(variable);
            words.remove(0);
        }

        // `xargs` puts its input in place of a placeholder, or else at the end.
        if let Some(placeholder) = options.value("-I") {
            for word in &mut words {
                *word = word.replace(placeholder, UNKNOWN);
            }
        } else if wrapper == "xargs" {
            words.push(UNKNOWN.to_owned());
        }

        self.place.depth += 1;
        let head = self.read_call(words);
        if wrapper == "sudo" { head } else { Vec::new() }
    }

    /// Reads the commands of a file, as [`Self::read_text`] does.
    fn read_file(&mut self, name: &str, shell: ScriptShell) -> Vec<String> {
        if !self.state.knows_files || name.contains(UNKNOWN) || name.starts_with("/dev/") {
            return self.give_up();
        }
        let path = super::absolute(&self.state.shell.directory, name);
        self.read_text(self.files.read(&path).map_or("", |it| it), shell)
    }

    /// Reads the commands of a text. They have no head.
    fn read_text(&mut self, text: &str, shell: ScriptShell) -> Vec<String> {
        if !self.allowance.spend(Expense::work(text.len() as u64)) {
            return self.give_up();
        }

        let mut outer_shell = None;
        if let ScriptShell::New(arguments) = shell {
            let inner_shell = self.state.shell.inherited(arguments);
            outer_shell = Some(std::mem::replace(&mut self.state.shell, inner_shell));
            self.place.is_certain = true;
            self.has_status = true;
        }

        self.place.depth += 1;
        self.read_script(&parse(text).unwrap_or_default());

        if let Some(outer_shell) = outer_shell {
            self.state.shell = outer_shell;
        }
        Vec::new()
    }

    /// Assumes that a command may call anything. Returns its head, which is empty.
    fn give_up(&mut self) -> Vec<String> {
        self.forecast.has_unforeseen_calls = true;
        Vec::new()
    }

    /// Makes the value of a variable unknown.
    fn forget(&mut self, name: &str) {
        // `IFS` is kept, so that unknown values stay whole words.
        if name != "IFS" {
            self.state.shell.set(name, UNKNOWN);
            self.state.shell.export(name);
        }
    }

    fn expand_fields(&mut self, words: &[Word]) -> Vec<String> {
        words
            .iter()
            .flat_map(|word| self.expand(word, FieldSplitting::On))
            .collect()
    }

    /// Expands a word, and adds the result to [`Forecast::texts`].
    fn expand(&mut self, word: &Word, splitting: FieldSplitting) -> Vec<String> {
        let outputs = vec![Arc::from(UNKNOWN); self.read_substitutions(word)];
        let state = &mut self.state;
        let mut expander = Expander::new(&state.shell, self.files, &outputs, self.allowance);
        let mut fields = Vec::new();
        let result = match splitting {
            FieldSplitting::On => expander.fields(word, &mut fields),
            FieldSplitting::Off => expander.text(word).map(|text| fields.push(text)),
        };

        // `${NAME:=value}` assigns.
        if expander.finish() != state.shell {
            state.knows_variables = false;
        }
        if result.is_err() || (!state.knows_variables && word.literal().is_none()) {
            fields = vec![UNKNOWN.to_owned()];
        }

        self.forecast.texts.extend_from_slice(&fields);
        fields
    }

    /// Reads the commands inside a word, and counts them.
    fn read_substitutions(&mut self, word: &Word) -> usize {
        let mut count = 0;
        for part in &word.parts {
            match &part.kind {
                PartKind::Text(_) => {}
                PartKind::Variable(name, operation) => {
                    self.forecast.reads_status |= name == "?" && !self.has_status;
                    if let Some((_, operand)) = operation {
                        count += self.read_substitutions(operand);
                    }
                }
                PartKind::Arithmetic(word) => count += self.read_substitutions(word),
                PartKind::Command(script) => {
                    let had_status = self.has_status;
                    self.read_branch(script);
                    self.has_status = had_status;
                    count += 1;
                }
            }
        }
        count
    }
}

/// Whether a call may change a file or the working directory.
fn may_change_files(program: &str, words: &[String]) -> bool {
    match program {
        "cd" | "cp" | "curl" | "mv" | "sed" | "tee" | "wget" => true,
        "docker" => words.iter().any(|word| word == "cp"),
        _ => false,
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
            .forecast(&shell, &files, false, &is_crash)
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
