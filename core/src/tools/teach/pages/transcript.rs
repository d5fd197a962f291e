//! Reads a block of code as a person does: which lines are typed, and which are prompts, comments
//! and output.

use std::ops::Range;

use super::call::{WrittenCall, blanked, names};
use super::printed::is_id;
use super::{COMMAND_COUNT_MAX, ShownReason};
use crate::base::diagnostic::nearest;
use crate::docker::cli::tree::ROOT;
use crate::run::console::is_console_program;
use crate::shell::{self, prompt_length};

/// The words in prompts that name no machine of a cluster, but a shell, a user or an environment.
const PROMPT_WORDS: [&str; 9] = [
    "bash",
    "sh",
    "zsh",
    "shell",
    "root",
    "PS",
    "localhost",
    "venv",
    "base",
];

/// A command with its prompt, comments and output.
#[derive(Clone, Debug, Default)]
pub(super) struct TranscriptEntry {
    /// The lines of the block that the command takes up, counted from 0.
    pub(super) lines: Range<usize>,
    pub(super) prompt: String,
    /// The machine that the page has logged in to for this command, with `ssh` or, for Docker in
    /// Docker, `docker exec`.
    pub(super) login: Option<String>,
    /// The comments between the previous command and this one.
    pub(super) comment: String,
    pub(super) text: String,
    pub(super) call: WrittenCall,
    /// The lines below the command, including commented ones.
    pub(super) output: String,
}

/// The commands of a block.
#[derive(Default)]
pub(super) struct BlockTranscript {
    pub(super) entries: Vec<TranscriptEntry>,
    /// The lines that look like commands, but are not run.
    pub(super) shown: Vec<(ShownReason, String)>,
    has_drawing: bool,
    /// The number of lines that have been read.
    line_count: usize,
    /// The comments since the last command.
    pending_comment: String,
}

/// What the word after the fence says about a block.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FenceKind {
    /// The block is a script on an exact page. Its commands are the lines with a prompt, or else
    /// all but comments.
    Exact,
    /// The block has a `<!-- swarmlab ... -->` comment before it, and is therefore taken to have
    /// commands.
    Marked,
    Shell,
    /// The block may have commands or output.
    Plain,
    /// The block has code in a language other than shell.
    Foreign,
}

impl FenceKind {
    pub(super) fn from_language(language: &str) -> Self {
        match language {
            "sh" | "bash" | "shell" | "zsh" => Self::Shell,
            _ if language.starts_with("term") => Self::Shell,
            "" | "console" | "shell-session" | "sh-session" | "text" | "txt" | "none"
            | "docker" | "powershell" | "cmd" => Self::Plain,
            _ => Self::Foreign,
        }
    }
}

fn program(line: &str) -> &str {
    line.split_whitespace()
        .find(|it| *it != "sudo")
        .unwrap_or_default()
}

/// Whether a line begins with a program that a simulated machine has.
fn is_simulated(line: &str) -> bool {
    match program(line) {
        "ssh" | "scp" | "for" | "while" | "reboot" | "docker-compose" | "docker-machine" => true,
        "systemctl" | "service" => line.contains(" docker"),
        word => shell::find(word).is_some(),
    }
}

pub(super) fn is_editor(word: &str) -> bool {
    matches!(word, "vi" | "vim" | "nvim" | "nano" | "emacs" | "gedit")
}

/// Whether a line begins with a program that is known, if only by name.
fn is_known(line: &str) -> bool {
    let word = program(line);
    is_simulated(line)
        || is_editor(word)
        || line.starts_with("sudo ")
        || shell::machine_tool(word).is_some()
        || (["ifconfig", "ip", "ipconfig", "multipass", "vagrant"].contains(&word)
            && WrittenCall::parse(line).only_accesses_machines())
}

/// Returns whether a character draws a frame or an arrow.
fn is_drawing_character(letter: char) -> bool {
    matches!(letter, '←'..='⇿' | '─'..='◿')
}

/// Returns whether a line is a part of a drawing.
fn is_drawn(line: &str) -> bool {
    let unquoted = line.split(['#', '"', '\'']).next();
    let line = line.trim();
    unquoted.is_some_and(|it| it.contains(is_drawing_character))
        || line.starts_with("+-")
        || line == "|"
        || is_framed(line)
}

/// Returns whether a line is inside a drawn box.
pub(super) fn is_framed(line: &str) -> bool {
    let line = line.trim();
    line.starts_with(['│', '┃', '║']) || (line.starts_with('|') && line.ends_with('|'))
}

/// Returns whether a line without a prompt belongs to the drawing in its block, perhaps as its
/// caption or as the label above a connector.
fn is_in_drawing(line: &str, below: &str) -> bool {
    let is_connector = |next: &str| {
        next.starts_with(' ') && is_drawn(next) && !next.contains(char::is_alphanumeric)
    };
    is_drawn(line) || line.ends_with(':') || below.lines().next().is_some_and(is_connector)
}

/// Returns whether a line has a gap as between the columns of a table, other than in or just before
/// a comment.
pub(super) fn is_table_row(line: &str) -> bool {
    let before_comment = line.split('#').next().unwrap_or_default();
    before_comment.trim_end().contains("   ")
}

/// Returns whether a line is a docker command, even if the word `docker` is mistyped.
pub(super) fn resembles_docker(line: &str) -> bool {
    let mut words = line.split_whitespace();
    words
        .next()
        .is_some_and(|program| nearest(program, ["docker"]).is_some())
        && words
            .next()
            .is_some_and(|verb| verb != "version" && ROOT.child("docker", verb).is_some())
}

/// Whether a line of a script is a command, perhaps a mistyped one, and not what the command before
/// it has printed.
fn is_typed(line: &str, previous: Option<&TranscriptEntry>) -> bool {
    if is_data(line, previous) {
        return false;
    }

    let first = line.split_whitespace().next().unwrap_or_default();
    let defines_function = first.ends_with("()");
    // A line that starts with a flag continues a command whose backslash is missing.
    let continues_command = previous.is_some()
        && first
            .strip_prefix("--")
            .is_some_and(|flag| flag.starts_with(char::is_alphabetic));

    is_known(line)
        || resembles_docker(line)
        || defines_function
        || continues_command
        || shell::is_script(line)
        || is_console_program(first)
        || may_be_unknown_program(line, previous)
}

/// Returns whether a line has the shape of a command, and not that of a label, a row of a table, an
/// ID or docker's answer to the `previous` command.
fn may_be_unknown_program(line: &str, previous: Option<&TranscriptEntry>) -> bool {
    let mut words = line.split_whitespace();
    let first = words.next().unwrap_or_default();
    let second = words.next().unwrap_or_default();

    let is_label = first.contains(':') || second.ends_with(':');
    // Docker answers many commands with the name of their object, as in `web scaled to 3`.
    let echoes_operand = matches!(second, "" | "scaled")
        && previous.is_some_and(|entry| {
            !entry.call.path.is_empty() && names(&entry.text).any(|name| name == first)
        });
    let is_output = is_label || is_table_row(line) || is_id(first) || echoes_operand;
    first.starts_with(|it: char| it.is_ascii_lowercase()) && !is_output
}

/// Returns whether a line is HTML, JSON or an ellipsis.
fn is_data(line: &str, previous: Option<&TranscriptEntry>) -> bool {
    (line.starts_with(['<', '"']) && !line.contains('$'))
        || (line == "{" && previous.is_some_and(|entry| entry.call.has_word("inspect")))
        || line.starts_with("...")
        || matches!(line, "[" | "]" | "}")
}

/// Returns the command after a lone `#` or `>`. A line that begins with "docker" without a
/// subcommand or flag is prose.
fn command_after_prompt(line: &str, sign: char) -> Option<&str> {
    let command = line.trim_start().strip_prefix(sign)?.trim_start();
    let is_prose = program(command) == "docker"
        && WrittenCall::parse(command).path.is_empty()
        && !command.contains(" -");
    (is_known(command) && !is_prose).then_some(command)
}

/// Returns whether all commands of a block follow the character `sign`, which may then be their
/// prompt.
pub(super) fn all_commands_follow(text: &str, sign: char) -> bool {
    let follows_sign = |line: &str| command_after_prompt(line, sign).is_some();
    let is_other_command = |line: &str| {
        prompt_length(line).is_some() || (!line.starts_with([' ', '\t']) && is_known(line))
    };
    !is_first_bare_line_command(text, sign)
        && text.lines().any(follows_sign)
        && !text.lines().any(is_other_command)
}

/// Returns whether the first line that has neither `sign` nor `#`, and continues no other line, is
/// a command. The text below an editor is none.
fn is_first_bare_line_command(text: &str, sign: char) -> bool {
    let mut pairs = std::iter::once("").chain(text.lines()).zip(text.lines());
    let first_bare = pairs.find(|(previous, line)| {
        !line.trim().is_empty()
            && !line.trim_start().starts_with([sign, '#'])
            && !previous.ends_with('\\')
    });
    let Some((previous, line)) = first_bare else {
        return false;
    };
    if is_editor(program(previous.trim_start_matches([sign, ' ']))) {
        return false;
    }

    let line = line.trim();
    let first = program(line);
    is_known(line) || is_console_program(first) || (first.contains('=') && shell::is_script(line))
}

/// Returns whether a text has a line that is neither blank nor a comment.
pub(super) fn has_bare_lines(text: &str) -> bool {
    text.lines()
        .any(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'))
}

/// Whether a docker command only shows its syntax.
pub(super) fn is_usage(call: &WrittenCall) -> bool {
    const OPERANDS: [&str; 9] = [
        "COMMAND",
        "CONTAINER",
        "IMAGE",
        "NETWORK",
        "NODE",
        "SERVICE",
        "STACK",
        "HOST:PORT",
        "SERVICE=REPLICAS",
    ];

    // The operands of `docker-compose` and `docker-machine` are not parsed, so all words count.
    if call.word(0).starts_with("docker-") {
        return call.words.iter().any(|word| is_syntax(&word.text));
    }
    if call.word(0) != "docker" {
        return false;
    }

    // For `exec`, `run` and `create`, check only the first operand. The others belong to the
    // container's command.
    let operand_count = if call.may_have_container_command() {
        1
    } else {
        call.operands.len()
    };
    let mut operands = call.operands.iter().take(operand_count);
    has_alternatives(call)
        || operands.any(|word| is_syntax(&word.text) || OPERANDS.contains(&word.text.as_str()))
}

/// Returns whether a word is the notation of a usage line, such as `[OPTIONS]` or `[ARG...]`.
fn is_syntax(word: &str) -> bool {
    let lower = word.to_lowercase();
    let inner = lower.strip_prefix(['[', '<', '(']).unwrap_or_default();
    matches!(word, "..." | "…")
        || word.ends_with("...]")
        || ["option", "flags", "옵션", "-"]
            .iter()
            .any(|prefix| inner.starts_with(prefix))
}

/// Detects alternatives such as `(worker|manager)`, which the parser has split into three words at
/// the `|`.
fn has_alternatives(call: &WrittenCall) -> bool {
    call.words.windows(3).any(|window| {
        let [left, bar, right] = window else {
            return false;
        };
        left.text.starts_with(['[', '<', '(', '{'])
            && left.text.ends_with(char::is_alphabetic)
            && bar.text == "|"
            && left.range.end + 1 == right.range.start
    })
}

/// Returns whether a command installs `docker-compose` or `docker-machine`. The download would fail
/// and leave an empty file that shadows the simulated program.
fn installs_docker(call: &WrittenCall) -> bool {
    matches!(call.word(0), "curl" | "wget" | "chmod")
        && call.words.iter().any(|word| {
            word.text.ends_with("/bin/docker-compose") || word.text.ends_with("/bin/docker-machine")
        })
}

/// Returns whether to run the commands of a block that is not declared as a shell script. A block
/// that only sets up a machine, with programs that are not simulated, is not run.
fn is_worth_running(entries: &[TranscriptEntry]) -> bool {
    let relevant = || {
        entries
            .iter()
            .filter(|entry| is_simulated(&entry.text) || !entry.call.only_accesses_machines())
    };

    relevant()
        .next()
        .is_some_and(|first| is_simulated(&first.text))
        || relevant().all(|entry| is_simulated(&entry.text) || entry.edits_file())
        || relevant().any(TranscriptEntry::uses_swarm)
}

fn normalized(text: &str) -> String {
    text.replace("\r\n", "\n").replace(['\r', '\u{a0}'], " ")
}

/// Returns the commands in the given lines of a block. Each has the lines below it, up to the next
/// prompt, as output.
pub(super) fn read_lines(text: &str, ranges: &[Range<usize>]) -> Vec<TranscriptEntry> {
    let text = normalized(text);
    let lines: Vec<&str> = text.lines().collect();

    let mut entries = Vec::new();
    for (index, range) in ranges.iter().enumerate() {
        let next_start = ranges.get(index + 1).map_or(lines.len(), |next| next.start);
        let below = lines.get(range.end..next_start).unwrap_or_default();
        entries.extend(entry_in_lines(&lines, range, below));
    }
    entries
}

/// Returns the command in a `range` of a block's lines. `below` are the lines up to the next one.
fn entry_in_lines(lines: &[&str], range: &Range<usize>, below: &[&str]) -> Option<TranscriptEntry> {
    let (first, continued) = lines.get(range.clone())?.split_first()?;
    let prompt_end = prompt_length(first)
        .or_else(|| sign_prompt_length(first, '#'))
        .or_else(|| sign_prompt_length(first, '>'));
    let (prompt, beginning) = first.split_at(prompt_end.unwrap_or(0));
    let follows_prompt = prompt_end.is_some();

    let mut text = format!("{beginning}\n");
    for line in continued {
        push_line(&mut text, line, follows_prompt);
    }
    let mut output = String::new();
    for line in below.iter().take_while(|it| prompt_length(it).is_none()) {
        push_line(&mut output, line, follows_prompt);
    }

    Some(TranscriptEntry {
        lines: range.clone(),
        prompt: prompt.trim().to_owned(),
        call: WrittenCall::parse(text.trim()),
        text: text.trim().to_owned(),
        output,
        ..TranscriptEntry::default()
    })
}

/// Returns the length of a prompt that is only `sign`, if a command follows it.
fn sign_prompt_length(line: &str, sign: char) -> Option<usize> {
    command_after_prompt(line, sign).map(|command| line.len() - command.len())
}

/// Appends a line to `text`. Below a prompt, a leading `> ` is the shell's continuation prompt.
fn push_line(text: &mut String, line: &str, follows_prompt: bool) {
    match line.strip_prefix("> ") {
        Some(continued) if follows_prompt => text.push_str(continued),
        _ => text.push_str(line),
    }
    text.push('\n');
}

/// Splits a block into commands. `has_root_prompts` says whether its page writes `#` as a prompt.
pub(super) fn read(text: &str, fence: FenceKind, has_root_prompts: bool) -> BlockTranscript {
    let text = normalized(text);
    let parts = split_at_prompts(&text, prompt_sign(&text, fence, has_root_prompts));

    // In a block with prompts, the lines before the first prompt are no script. None of them runs
    // on an exact page, as in foreign code. Elsewhere they may be commands or output.
    let has_prompts = parts.len() > 1;
    let part_fence = match fence {
        FenceKind::Exact if has_prompts => FenceKind::Foreign,
        _ if has_prompts => FenceKind::Plain,
        _ => fence,
    };

    let mut transcript = BlockTranscript {
        has_drawing: fence != FenceKind::Exact && text.lines().any(is_drawn),
        ..BlockTranscript::default()
    };
    for part in &parts {
        transcript.read_part(part, part_fence);
    }

    match fence {
        // Nothing is guessed on an exact page, so there is nothing to explain to its author.
        FenceKind::Exact => transcript.shown.clear(),
        // The mark says that the block is meant to run, so all its commands stay.
        FenceKind::Marked => {}
        FenceKind::Shell => transcript.leave_out_usage_and_installation(),
        FenceKind::Plain => {
            if text.trim_start().starts_with("$ ") || is_worth_running(&transcript.entries) {
                transcript.leave_out_usage_and_installation();
            } else {
                transcript.leave_out_all();
            }
        }
        FenceKind::Foreign => return BlockTranscript::default(),
    }
    transcript
}

/// Returns `#` or `>` if that character alone is the prompt in a block.
fn prompt_sign(text: &str, fence: FenceKind, has_root_prompts: bool) -> Option<char> {
    if fence == FenceKind::Exact {
        return None;
    }

    // Without output, the commands after `#` may also be commented out.
    if all_commands_follow(text, '#') {
        let is_prose =
            |line: &str| !line.trim().is_empty() && command_after_prompt(line, '#').is_none();
        let may_be_prompt = has_root_prompts || fence != FenceKind::Shell;
        if has_bare_lines(text) || (may_be_prompt && !text.lines().any(is_prose)) {
            return Some('#');
        }
    }
    all_commands_follow(text, '>').then_some('>')
}

/// A prompt with its command and output, or the lines of a block before its first prompt.
#[derive(Default)]
struct TranscriptPart<'t> {
    prompt: &'t str,
    text: String,
}

/// Splits a block at each prompt. The first part has no prompt, and may be empty.
fn split_at_prompts(text: &str, sign: Option<char>) -> Vec<TranscriptPart<'_>> {
    let mut parts = vec![TranscriptPart::default()];
    for line in text.lines() {
        let prompt_end = match prompt_length(line) {
            Some(length) if !is_framed(line) => Some(length),
            _ => sign.and_then(|sign| sign_prompt_length(line, sign)),
        };

        let follows_prompt = parts.len() > 1;
        if let Some(end) = prompt_end {
            let (prompt, command) = line.split_at(end);
            parts.push(TranscriptPart {
                prompt,
                text: format!("{command}\n"),
            });
        } else if let Some(part) = parts.last_mut() {
            push_line(&mut part.text, line, follows_prompt);
        }
    }
    parts
}

/// What the lines so far lead a reader to expect of the next one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ExpectedLine {
    Command,
    /// More output, unless the line is clearly a command.
    Output,
    /// Output even if it is a command: after "command:", `docker swarm init` prints one for another
    /// machine.
    PrintedCommand,
}

impl ExpectedLine {
    fn after_output(line: &str) -> Self {
        if line.ends_with("command:") {
            Self::PrintedCommand
        } else {
            Self::Output
        }
    }
}

impl BlockTranscript {
    /// Adds the commands of a part. Every other line becomes output of the command before it.
    /// Stops one command past the limit, which is enough for the page to be rejected.
    fn read_part(&mut self, part: &TranscriptPart<'_>, fence: FenceKind) {
        let has_prompt = !part.prompt.is_empty();
        // The shell would read `<NAME>` as redirections. This copy has the same byte positions.
        let without_placeholders = blanked(&part.text);
        let mut position = 0;
        let mut expected = ExpectedLine::Command;

        while let Some(raw_line) = part.text[position..].split_inclusive('\n').next()
            && self.entries.len() <= COMMAND_COUNT_MAX
        {
            let line = raw_line.trim();
            if let Some(comment) = line.strip_prefix('#').or_else(|| line.strip_prefix("//")) {
                self.note_comment(line, comment);
                // In a shell script, a comment ends the output, because it introduces the next
                // command.
                if fence != FenceKind::Plain {
                    expected = ExpectedLine::Command;
                }
            } else if !line.is_empty() {
                let below = &part.text[position + raw_line.len()..];
                let is_drawing = !has_prompt && self.has_drawing && is_in_drawing(line, below);
                let is_command = if has_prompt {
                    // Only the line with the prompt is typed.
                    position == 0
                } else {
                    !is_drawing && self.begins_command(raw_line, fence, expected)
                };
                if is_command {
                    let end = position + shell::command_length(&without_placeholders[position..]);
                    self.add_command(part.prompt, &part.text[position..end]);
                    position = end;
                    expected = ExpectedLine::Command;
                    continue;
                }

                // Of several lines of output in a row, only the first needs an explanation.
                if !has_prompt && expected == ExpectedLine::Command {
                    self.note_not_run(line, fence, is_drawing);
                }
                expected = ExpectedLine::after_output(line);
            }

            self.add_output(raw_line);
            position += raw_line.len();
        }
    }

    /// Returns whether a line without a prompt begins a command.
    fn begins_command(&self, raw_line: &str, fence: FenceKind, expected: ExpectedLine) -> bool {
        let line = raw_line.trim();
        let previous = self.entries.last();
        match fence {
            FenceKind::Exact => true,
            FenceKind::Foreign => false,
            FenceKind::Marked if previous.is_none() => true,
            FenceKind::Plain if previous.is_none() => {
                expected == ExpectedLine::Command && is_known(line)
            }
            _ => match expected {
                ExpectedLine::Command => is_typed(line, previous),
                ExpectedLine::Output => {
                    let is_aligned = raw_line.starts_with([' ', '\t']) || line.contains("   ");
                    line.len() > 1 && !is_aligned && is_known(line)
                }
                ExpectedLine::PrintedCommand => false,
            },
        }
    }

    fn add_command(&mut self, prompt: &str, raw_lines: &str) {
        let text = raw_lines.trim();
        self.entries.push(TranscriptEntry {
            lines: self.line_count..self.line_count + text.lines().count(),
            prompt: prompt.trim().to_owned(),
            login: None,
            comment: std::mem::take(&mut self.pending_comment),
            call: WrittenCall::parse(text),
            text: text.to_owned(),
            output: String::new(),
        });
        self.line_count += raw_lines.lines().count();
    }

    fn add_output(&mut self, raw_line: &str) {
        if let Some(entry) = self.entries.last_mut() {
            entry.output.push_str(raw_line);
        }
        self.line_count += 1;
    }

    /// Notes a `line` that has `comment` after its `#` or `//`.
    fn note_comment(&mut self, line: &str, comment: &str) {
        // Keep the comment for the next command, unless it is a separator line or a row of a table.
        if comment.contains(char::is_alphanumeric) && !comment.trim().contains("  ") {
            self.pending_comment.extend([comment, "\n"]);
        }
        if command_after_prompt(line, '#').is_some_and(|command| program(command) == "docker") {
            self.shown.push((ShownReason::Comment, line.to_owned()));
        }
    }

    /// Notes why a line is not run, if it is in a script or follows a command.
    fn note_not_run(&mut self, line: &str, fence: FenceKind, is_drawing: bool) {
        if self.entries.is_empty() && fence != FenceKind::Shell {
            return;
        }

        let reason = if is_drawing {
            ShownReason::Drawing
        } else if self.entries.is_empty() && line.starts_with('-') {
            ShownReason::Usage
        } else {
            ShownReason::Output
        };
        self.shown.push((reason, line.to_owned()));
    }

    fn leave_out_usage_and_installation(&mut self) {
        // Too many commands stay unfiltered, so that the caller rejects the page.
        if self.entries.len() > COMMAND_COUNT_MAX {
            return;
        }

        self.entries.retain(|entry| {
            let reason = if is_usage(&entry.call) {
                ShownReason::Usage
            } else if installs_docker(&entry.call) {
                ShownReason::Installation
            } else {
                return true;
            };
            self.shown.push((reason, entry.text.clone()));
            false
        });
    }

    /// Drops all commands, and gives the first one that is not simulated as the only reason.
    fn leave_out_all(&mut self) {
        let entries = std::mem::take(&mut self.entries);
        self.shown.clear();
        if let Some(entry) = entries.into_iter().find(|it| !is_simulated(&it.text)) {
            self.shown.push((ShownReason::NotSimulated, entry.text));
        }
    }
}

impl TranscriptEntry {
    /// Returns the line of the block in which the command begins, counted from 1.
    pub(super) fn line(&self) -> u32 {
        u32::try_from(self.lines.start + 1).unwrap_or(u32::MAX)
    }

    /// Replaces the command by one that does the same in the simulator.
    pub(super) fn rewrite(&mut self, text: String) {
        self.call = WrittenCall::parse(&text);
        self.text = text;
    }

    /// Returns whether the command opens an editor, and has the text of the file below it.
    fn edits_file(&self) -> bool {
        is_editor(self.call.word(0)) && has_bare_lines(&self.output)
    }

    fn uses_swarm(&self) -> bool {
        self.call.needs_manager() || self.call.path.first() == Some(&"swarm")
    }

    /// Returns the machine that the page has logged in to for this command, or else the hostname in
    /// the prompt.
    pub(super) fn host(&self) -> Option<&str> {
        if self.login.is_some() {
            return self.login.as_deref();
        }

        let prompt = self.prompt.as_str();
        // The host follows the `@`, unless the prompt is like `[node1] (local) root@192.168.0.8 ~`
        // (Play with Docker) or `[5s] node1$` (swarmlab's console).
        let host_part = match prompt.split_once('@') {
            Some((before, after)) if !before.contains(']') => after,
            // This prompt shows only a folder.
            None if prompt.starts_with(['/', '~', '➜', '→']) || prompt.contains('\\') => {
                return None;
            }
            _ => prompt,
        };

        let host = names(host_part).find(|it| is_id(it) || it.starts_with(char::is_alphabetic))?;
        let stem = host.split('-').next()?;
        (!PROMPT_WORDS.contains(&stem)).then_some(host)
    }

    /// Returns whether the command's prompt looks like the prompt of a container.
    pub(super) fn has_container_prompt(&self) -> bool {
        ["/", "~ #", "bash-", "sh-"]
            .iter()
            .any(|prefix| self.prompt.starts_with(prefix))
            || self.host().is_some_and(is_id)
    }
}
