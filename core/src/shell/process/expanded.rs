//! The words of a command after expansion.

use super::super::expand::{Expander, Stop};
use super::super::syntax::{Command, CommandKind, Target};

/// The words of a command, expanded.
#[derive(Default)]
pub(super) struct Expanded {
    pub(super) words: Vec<String>,
    pub(super) assigned: Vec<(String, String)>,
    /// The operands of the redirections.
    pub(super) targets: Vec<String>,
    /// Which arm of a `case` matches.
    pub(super) arm: Option<usize>,
}

impl Expanded {
    pub(super) fn of(command: &Command, expander: &mut Expander<'_>) -> Result<Self, Stop> {
        let mut expanded = Self::default();
        match &command.kind {
            CommandKind::Simple { assignments, words } => {
                expanded.words.reserve(words.len());
                for word in words {
                    expander.fields(word, &mut expanded.words)?;
                }
                for (name, word) in assignments {
                    let value = expander.text(word)?;
                    if expanded.words.is_empty() {
                        // The next assignment may use this variable.
                        expander.shell.set(name, value.as_str());
                    }
                    expanded.assigned.push((name.clone(), value));
                }
            }
            CommandKind::For { words, .. } => {
                for word in words {
                    expander.fields(word, &mut expanded.words)?;
                }
            }
            CommandKind::Case { word, arms } => {
                let text = expander.text(word)?;
                for (index, (patterns, _)) in arms.iter().enumerate() {
                    for pattern in patterns {
                        let pattern = expander.pattern(pattern)?;
                        if expanded.arm.is_none() && expander.matches(&pattern, &text) {
                            expanded.arm = Some(index);
                        }
                    }
                }
            }
            _ => {}
        }
        for redirection in &command.redirections {
            expanded.targets.push(match &redirection.target {
                Target::Read(word)
                | Target::Write(word)
                | Target::Append(word)
                | Target::Text(word) => expander.text(word)?,
                Target::Copy(_) => String::new(),
            });
        }
        Ok(expanded)
    }
}
