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
    pub(super) fn of(language: &str, is_marked: bool) -> Self {
        match language {
            _ if is_marked => Self::Marked,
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
            && WrittenCall::of(line).is_about_machines())
}

/// Returns whether a character draws a frame or an arrow.
fn is_drawing_character(letter: char) -> bool {
    matches!(letter, '←'..='⇿' | '─'..='◿')
}

/// Returns whether a line is a part of a drawing.
fn is_drawn(line: &str) -> bool {
    let (line, unquoted) = (line.trim(), line.split(['#', '"', '\'']).next());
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

/// Returns whether a line without a prompt belongs to a drawing, as its caption or as the label
/// above a connector.
fn is_in_drawing(line: &str, below: &str, has_drawing: bool) -> bool {
    let is_connector =
        |it: &str| it.starts_with(' ') && is_drawn(it) && !it.contains(char::is_alphanumeric);
    has_drawing
        && (is_drawn(line) || line.ends_with(':') || below.lines().next().is_some_and(is_connector))
}

/// Returns whether a line is a docker command, even if the word `docker` is mistyped.
pub(super) fn resembles_docker(line: &str) -> bool {
    let mut words = line.split_whitespace();
    words
        .next()
        .is_some_and(|it| nearest(it, ["docker"]).is_some())
        && words
            .next()
            .is_some_and(|it| it != "version" && ROOT.child("docker", it).is_some())
}

/// Whether a line of a script is a command, perhaps a mistyped one, and not what the command before
/// it has printed.
fn is_typed(line: &str, before: Option<&TranscriptEntry>) -> bool {
    let mut words = line.split_whitespace();
    let (first, second) = (
        words.next().unwrap_or_default(),
        words.next().unwrap_or_default(),
    );
    let is_data = (line.starts_with(['<', '"']) && !line.contains('$'))
        || (line == "{" && before.is_some_and(|it| it.call.has_word("inspect")))
        || line.starts_with("...")
        || matches!(line, "[" | "]" | "}");
    let is_echo = matches!(second, "" | "scaled")
        && before.is_some_and(|it| {
            !it.call.path.is_empty() && names(&it.text).any(|name| name == first)
        });
    let is_name = first.starts_with(|it: char| it.is_ascii_lowercase())
        && !first.contains(':')
        && !second.ends_with(':')
        && !line
            .split('#')
            .next()
            .is_some_and(|it| it.trim_end().contains("   "))
        && !is_id(first);
    // A line that starts with a flag continues a command whose backslash is missing.
    let is_code = first.ends_with("()")
        || first
            .strip_prefix("--")
            .is_some_and(|it| before.is_some() && it.starts_with(char::is_alphabetic));
    !is_data
        && (is_known(line)
            || resembles_docker(line)
            || is_code
            || shell::is_script(line)
            || is_console_program(first)
            || (is_name && !is_echo))
}

/// Returns the command after a lone `#` or `>`. A line that begins with "docker" without a
/// subcommand or flag is prose.
fn command_after_prompt(line: &str, sign: char) -> Option<&str> {
    let rest = line.trim_start().strip_prefix(sign)?.trim_start();
    let is_prose =
        program(rest) == "docker" && WrittenCall::of(rest).path.is_empty() && !rest.contains(" -");
    (is_known(rest) && !is_prose).then_some(rest)
}

/// Returns whether all commands of a block follow the character `sign`, which may then be their
/// prompt.
pub(super) fn is_behind(text: &str, sign: char) -> bool {
    let mut lines = text.lines();
    let mut pairs = std::iter::once("").chain(text.lines()).zip(text.lines());
    let bare = pairs.find(|(before, it)| {
        !it.trim().is_empty()
            && !it.trim_start().starts_with([sign, '#'])
            && !before.ends_with('\\')
    });
    let is_script = bare.is_some_and(|(before, line)| {
        let (line, first) = (line.trim(), program(line));
        !is_editor(program(before.trim_start_matches([sign, ' '])))
            && (is_known(line)
                || is_console_program(first)
                || first.contains('=') && shell::is_script(line))
    });
    !is_script
        && lines
            .clone()
            .any(|it| command_after_prompt(it, sign).is_some())
        && !lines
            .any(|it| prompt_length(it).is_some() || (!it.starts_with([' ', '\t']) && is_known(it)))
}

/// Returns whether a text has a line that is neither blank nor a comment.
pub(super) fn has_bare_lines(text: &str) -> bool {
    text.lines()
        .any(|it| !it.trim().is_empty() && !it.trim_start().starts_with('#'))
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
    let is_syntax = |word: &str| {
        let lower = word.to_lowercase();
        let inner = lower.strip_prefix(['[', '<', '(']).unwrap_or_default();
        matches!(word, "..." | "…")
            || word.ends_with("...]")
            || ["option", "flags", "옵션", "-"]
                .iter()
                .any(|it| inner.starts_with(it))
    };
    // Detect alternatives such as `(worker|manager)`, which the parser has split into three words
    // at the `|`.
    let has_alternatives = call.words.windows(3).any(|it| {
        it[0].text.starts_with(['[', '<', '(', '{'])
            && it[0].text.ends_with(char::is_alphabetic)
            && it[1].text == "|"
            && it[0].range.end + 1 == it[2].range.start
    });
    if call.word(0).starts_with("docker-") {
        return call.words.iter().any(|it| is_syntax(&it.text));
    }
    // For `exec`, `run` and `create`, check only the first operand. The others belong to the
    // container's command.
    let own = if matches!(call.path.last(), Some(&("exec" | "run" | "create"))) {
        1
    } else {
        usize::MAX
    };
    call.word(0) == "docker"
        && (has_alternatives
            || call
                .operands
                .iter()
                .take(own)
                .any(|it| is_syntax(&it.text) || OPERANDS.contains(&it.text.as_str())))
}

/// Returns whether a command installs `docker-compose` or `docker-machine`. The download would fail
/// and leave an empty file that shadows the simulated program.
fn installs_docker(call: &WrittenCall) -> bool {
    matches!(call.word(0), "curl" | "wget" | "chmod")
        && call.words.iter().any(|it| {
            it.text.ends_with("/bin/docker-compose") || it.text.ends_with("/bin/docker-machine")
        })
}

/// Returns whether to run the commands of a block that is not declared as a shell script. A block
/// that only sets up a machine, with programs that are not simulated, is not run.
fn is_worth_running(entries: &[TranscriptEntry]) -> bool {
    let mut entries = entries
        .iter()
        .filter(|it| is_simulated(&it.text) || !it.call.is_about_machines());
    entries
        .clone()
        .next()
        .is_some_and(|it| is_simulated(&it.text))
        || entries.clone().all(|it| {
            is_simulated(&it.text) || is_editor(it.call.word(0)) && has_bare_lines(&it.output)
        })
        || entries.any(|it| it.call.needs_manager() || it.call.path.first() == Some(&"swarm"))
}

fn normalized(text: &str) -> String {
    text.replace("\r\n", "\n").replace(['\r', '\u{a0}'], " ")
}

/// Returns the commands in the given lines of a block. Each has the lines below it, up to the next
/// prompt, as output.
pub(super) fn read_lines(text: &str, ranges: &[Range<usize>]) -> Vec<TranscriptEntry> {
    let text = normalized(text);
    let lines: Vec<&str> = text.lines().collect();
    let ends = ranges
        .iter()
        .skip(1)
        .map(|it| it.start)
        .chain([lines.len()]);
    let entries = ranges.iter().zip(ends).filter_map(|(range, end)| {
        let (first, rest) = lines.get(range.clone())?.split_first()?;
        let signed =
            || command_after_prompt(first, '#').or_else(|| command_after_prompt(first, '>'));
        let length = prompt_length(first).or_else(|| Some(first.len() - signed()?.len()));
        let (prompt, start) = first.split_at(length.unwrap_or(0));
        let plain = |line: &&str| {
            format!(
                "{}\n",
                line.strip_prefix("> ")
                    .filter(|_| length.is_some())
                    .unwrap_or(line)
            )
        };
        let text = format!("{start}\n{}", rest.iter().map(plain).collect::<String>());
        let below = lines.get(range.end..end).unwrap_or_default().iter();
        Some(TranscriptEntry {
            lines: range.clone(),
            prompt: prompt.trim().to_owned(),
            call: WrittenCall::of(text.trim()),
            text: text.trim().to_owned(),
            output: below
                .take_while(|it| prompt_length(it).is_none())
                .map(plain)
                .collect(),
            ..TranscriptEntry::default()
        })
    });
    entries.collect()
}

/// Splits a block into commands. `has_root_prompts` says whether its page writes `#` as a prompt.
pub(super) fn read(text: &str, fence: FenceKind, has_root_prompts: bool) -> BlockTranscript {
    let text = normalized(text);
    let has_prose = || {
        text.lines()
            .any(|it| !it.trim().is_empty() && command_after_prompt(it, '#').is_none())
    };
    let is_root = is_behind(&text, '#')
        && (has_bare_lines(&text)
            || (!has_prose() && (has_root_prompts || fence != FenceKind::Shell)));
    let sign = if fence == FenceKind::Exact {
        None
    } else if is_root {
        Some('#')
    } else {
        is_behind(&text, '>').then_some('>')
    };
    let prompt = |line: &str| {
        let length = prompt_length(line).filter(|_| !is_framed(line));
        length.or_else(|| Some(line.len() - command_after_prompt(line, sign?)?.len()))
    };
    let mut transcript = BlockTranscript {
        has_drawing: fence != FenceKind::Exact && text.lines().any(is_drawn),
        ..BlockTranscript::default()
    };
    // Each prompt begins a part: one command, and its output.
    let mut parts = vec![("", String::new())];
    for line in text.lines() {
        let has_prompts = parts.len() > 1;
        match (prompt(line), parts.last_mut()) {
            (Some(length), _) => parts.push((&line[..length], format!("{}\n", &line[length..]))),
            (None, Some((_, part))) => {
                let continued = line.strip_prefix("> ").filter(|_| has_prompts);
                part.extend([continued.unwrap_or(line), "\n"]);
            }
            (None, None) => {}
        }
    }
    let mut comment = String::new();
    for (prompt, part) in &parts {
        let fence = match fence {
            FenceKind::Exact if parts.len() > 1 => FenceKind::Foreign,
            _ if parts.len() > 1 => FenceKind::Plain,
            _ => fence,
        };
        transcript.read_part(prompt, part, fence, &mut comment);
    }
    let is_run = match fence {
        FenceKind::Exact => {
            transcript.shown.clear();
            return transcript;
        }
        FenceKind::Marked | FenceKind::Shell => true,
        FenceKind::Plain => {
            text.trim_start().starts_with("$ ") || is_worth_running(&transcript.entries)
        }
        FenceKind::Foreign => return BlockTranscript::default(),
    };
    if !is_run {
        let missing = transcript.entries.iter().find(|it| !is_simulated(&it.text));
        let shown = missing.map(|it| (ShownReason::NotSimulated, it.text.clone()));
        return BlockTranscript {
            shown: Vec::from_iter(shown),
            ..BlockTranscript::default()
        };
    } else if fence == FenceKind::Marked || transcript.entries.len() > COMMAND_COUNT_MAX {
        // Too many commands stay unfiltered, so that the caller rejects the page.
        return transcript;
    }
    transcript.entries.retain(|it| {
        let reason = if is_usage(&it.call) {
            ShownReason::Usage
        } else if installs_docker(&it.call) {
            ShownReason::Installation
        } else {
            return true;
        };
        transcript.shown.push((reason, it.text.clone()));
        false
    });
    transcript
}

impl BlockTranscript {
    fn read_part(&mut self, prompt: &str, part: &str, fence: FenceKind, comment: &mut String) {
        let plain = blanked(part);
        let (mut at, mut is_in_output, mut is_quoted) = (0, false, false);
        while let Some(whole) = part[at..].split_inclusive('\n').next()
            && self.entries.len() <= COMMAND_COUNT_MAX
        {
            let (line, before) = (whole.trim(), self.entries.last());
            let remark = line.strip_prefix('#').or_else(|| line.strip_prefix("//"));
            let below = &part[at + whole.len()..];
            let is_drawing = prompt.is_empty() && is_in_drawing(line, below, self.has_drawing);
            let is_command = match fence {
                _ if line.is_empty() || remark.is_some() || is_drawing => false,
                _ if !prompt.is_empty() => at == 0,
                FenceKind::Exact => true,
                FenceKind::Foreign => false,
                FenceKind::Marked if before.is_none() => true,
                FenceKind::Plain if before.is_none() => !is_in_output && is_known(line),
                _ if is_in_output => {
                    !is_quoted
                        && line.len() > 1
                        && !whole.starts_with([' ', '\t'])
                        && !line.contains("   ")
                        && is_known(line)
                }
                _ => is_typed(line, before),
            };
            if is_command {
                let end = at + shell::command_length(&plain[at..]);
                let text = part[at..end].trim().to_owned();
                let first = self.line_count;
                self.line_count += part[at..end].lines().count();
                self.entries.push(TranscriptEntry {
                    lines: first..first + text.lines().count(),
                    prompt: prompt.trim().to_owned(),
                    login: None,
                    comment: std::mem::take(comment),
                    call: WrittenCall::of(&text),
                    text,
                    output: String::new(),
                });
                (at, is_in_output) = (end, false);
                continue;
            }
            if let Some(remark) = remark {
                // In a shell script, a comment ends the output, because it introduces the next
                // command.
                is_in_output &= fence == FenceKind::Plain;
                // Keep the comment for the next command, unless it is a separator line or a row of
                // a table.
                if remark.contains(char::is_alphanumeric) && !remark.trim().contains("  ") {
                    comment.extend([remark, "\n"]);
                }
                if command_after_prompt(line, '#').is_some_and(|it| program(it) == "docker") {
                    self.shown.push((ShownReason::Comment, line.to_owned()));
                }
            } else if !line.is_empty() {
                if !is_in_output
                    && prompt.is_empty()
                    && (before.is_some() || fence == FenceKind::Shell)
                {
                    let reason = match line {
                        _ if is_drawing => ShownReason::Drawing,
                        _ if before.is_none() && line.starts_with('-') => ShownReason::Usage,
                        _ => ShownReason::Output,
                    };
                    self.shown.push((reason, line.to_owned()));
                }
                // A line after "command:" is still output: `docker swarm init` prints a command for
                // another machine.
                (is_in_output, is_quoted) = (true, line.ends_with("command:"));
            }
            if let Some(entry) = self.entries.last_mut() {
                entry.output.push_str(whole);
            }
            (at, self.line_count) = (at + whole.len(), self.line_count + 1);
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
        (self.call, self.text) = (WrittenCall::of(&text), text);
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
        let from = match prompt.split_once('@') {
            Some((before, after)) if !before.contains(']') => after,
            None if prompt.starts_with(['/', '~', '➜', '→']) || prompt.contains('\\') => {
                return None;
            }
            _ => prompt,
        };
        let host = names(from).find(|it| is_id(it) || it.starts_with(char::is_alphabetic))?;
        let is_shell = [
            "bash",
            "sh",
            "zsh",
            "shell",
            "root",
            "PS",
            "localhost",
            "venv",
            "base",
        ]
        .contains(&host.split('-').next()?);
        (!is_shell).then_some(host)
    }

    /// Returns whether the command's prompt looks like the prompt of a container.
    pub(super) fn has_container_prompt(&self) -> bool {
        ["/", "~ #", "bash-", "sh-"]
            .iter()
            .any(|it| self.prompt.starts_with(it))
            || self.host().is_some_and(is_id)
    }
}
