//! Puts lines together from values.
//!
//! Such a line runs from its tree, so no value is ever read as syntax. Its text is for the trace
//! and for saved scenarios, and parses to the same commands.

use std::fmt::Write as _;
use std::sync::Arc;

use super::syntax::{Command, CommandKind, Item, ListOperator, Redirection, Script, Target, Word};
use super::{Line, quoted, split};

/// A pipeline and its text.
pub(crate) struct BuiltPipeline {
    text: String,
    commands: Vec<Command>,
}

/// Quotes a text so that placeholders such as `{token:worker}` stay as they are.
pub(crate) fn literal(text: &str) -> String {
    if text.is_empty() {
        return quoted(text);
    }
    text.split_inclusive('{').map(quoted).collect()
}

fn quoted_word(text: &str) -> Word {
    let mut word = Word::default();
    word.push_text(text, true);
    word
}

impl BuiltPipeline {
    fn new(text: String, kind: CommandKind) -> Self {
        let redirections = Vec::new();
        let commands = vec![Command { kind, redirections }];
        Self { text, commands }
    }

    fn simple(words: &[&str], quote: fn(&str) -> String) -> Self {
        let mut texts: Vec<String> = words
            .iter()
            .map(|&text| match text {
                // The format of `printf` needs no quotes.
                "%s" => text.to_owned(),
                _ => quote(text),
            })
            .collect();
        // Without quotes, `if` and `A=b` are no names of programs.
        if let Some(name) = texts.first_mut()
            && split(name).is_err()
        {
            *name = format!("'{name}'");
        }

        let kind = CommandKind::Simple {
            assignments: Vec::new(),
            words: words.iter().map(|it| quoted_word(it)).collect(),
        };
        Self::new(texts.join(" "), kind)
    }

    /// A program with words that a user has typed, in which placeholders count.
    pub(crate) fn typed(words: &[impl AsRef<str>]) -> Self {
        let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();
        Self::simple(&words, quoted)
    }

    /// A program with words that were computed.
    pub(crate) fn exact(words: &[&str]) -> Self {
        Self::simple(words, literal)
    }

    /// `NAME=VALUE`
    pub(crate) fn assignment(name: &str, value: &str) -> Self {
        let kind = CommandKind::Simple {
            assignments: vec![(name.to_owned(), quoted_word(value))],
            words: Vec::new(),
        };
        Self::new(format!("{name}={}", literal(value)), kind)
    }

    /// Pipelines one after the other in a subshell.
    pub(crate) fn subshell(pipelines: Vec<Self>) -> Self {
        let (text, script) = list(pipelines, ListOperator::Then);
        Self::new(format!("({text})"), CommandKind::Subshell(script))
    }

    /// Pipes a text into the pipeline, if there is one.
    pub(crate) fn reading(self, input: Option<&str>) -> Self {
        let Some(input) = input else {
            return self;
        };

        let mut pipeline = Self::exact(&["printf", "%s", input]);
        let _ = write!(pipeline.text, " | {}", self.text);
        pipeline.commands.extend(self.commands);
        pipeline
    }

    /// Redirects the output of the pipeline to a file.
    pub(crate) fn writing(mut self, path: &str, appends: bool) -> Self {
        let (operator, target) = if appends {
            (">>", Target::Append(quoted_word(path)))
        } else {
            (">", Target::Write(quoted_word(path)))
        };

        let _ = write!(self.text, " {operator} {}", literal(path));
        if let Some(last) = self.commands.last_mut() {
            last.redirections.push(Redirection {
                descriptor: 1,
                target,
            });
        }
        self
    }

    /// Replaces the content of a file with the output.
    pub(crate) fn overwriting(self, path: &str) -> Self {
        self.writing(path, false)
    }

    /// The line that has only this pipeline.
    pub(crate) fn line(self) -> Line {
        Line::joined(vec![self], ListOperator::Then)
    }
}

impl Line {
    /// Pipelines with an operator between them.
    pub(crate) fn joined(pipelines: Vec<BuiltPipeline>, operator: ListOperator) -> Self {
        let (text, script) = list(pipelines, operator);
        Self {
            text: text.into(),
            script: Ok(script),
        }
    }
}

/// Joins pipelines with an operator, both as text and as a tree.
fn list(pipelines: Vec<BuiltPipeline>, operator: ListOperator) -> (String, Arc<Script>) {
    let mut text = String::new();
    let mut items = Vec::new();
    for pipeline in pipelines {
        let (joint, sign) = match operator {
            _ if items.is_empty() => (ListOperator::Then, ""),
            ListOperator::Then => (operator, "; "),
            ListOperator::And => (operator, " && "),
            ListOperator::Or => (operator, " || "),
        };

        text += sign;
        let start = text.len();
        text += &pipeline.text;
        items.push(Item {
            joint,
            is_negated: false,
            is_background: false,
            commands: pipeline.commands.into_iter().map(Arc::new).collect(),
            range: start..text.len(),
        });
    }
    (text, Arc::new(Script { items }))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::shell::{Files, Process, ProcessStep, Shell};

    /// The calls of a line, and the files that it leaves.
    fn effects(line: &Line) -> (Vec<ProcessStep>, Files) {
        let script = Arc::clone(line.script().expect("a script"));
        let (mut files, mut steps) = (Files::default(), Vec::new());
        let mut process = Process::new(script, Shell::default());
        while let step @ ProcessStep::Run(_) = process.next(&mut files, 0) {
            steps.push(step);
            process.resume(&mut files, "out", "", 0);
        }
        (steps, files)
    }

    proptest! {
        #[test]
        fn the_text_does_what_the_tree_does(
            name in "if|done|!|A=b|[xy*' ]{0,3}",
            value in "[x*?~{},.$'\"\\\\ \n;#=!-]{0,6}",
        ) {
            let call = BuiltPipeline::typed(&[&name, &value]).reading(Some(&value));
            let inner = vec![
                BuiltPipeline::assignment("V", &value),
                call.writing(&format!("f{value}"), true),
            ];
            let pipelines = vec![BuiltPipeline::subshell(inner), BuiltPipeline::exact(&["z", &value])];
            let line = Line::joined(pipelines, ListOperator::And);
            prop_assert_eq!(effects(&line).0.len(), 2);
            prop_assert_eq!(effects(&line), effects(&Line::new(Arc::clone(line.text()))));
        }
    }
}
