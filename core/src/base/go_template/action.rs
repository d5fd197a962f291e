//! Parses what stands between `{{` and `}}`.

use serde_json::Value;

use super::{Function, PipeStage, TemplateOperand, TemplateUse};

/// Functions of Go templates that are not supported.
const NOT_UNDERSTOOD: [&str; 23] = [
    "if", "else", "end", "range", "with", "define", "template", "block", "and", "or", "not", "eq",
    "ne", "lt", "le", "gt", "ge", "call", "html", "js", "print", "printf", "println",
];

/// The end of the error about something that Go would understand.
const UNSUPPORTED: &str = "is not understood here";

/// Whether an error is about a feature that is missing here.
pub(crate) fn is_unsupported(error: &str) -> bool {
    error.ends_with(UNSUPPORTED)
}

/// The position of the braces that close an action, ignoring those in constants.
pub(super) fn end_of_action(inside: &str) -> Option<usize> {
    let mut is_quoted = false;
    for (at, letter) in inside.char_indices() {
        if letter == '"' {
            is_quoted = !is_quoted;
        }
        if !is_quoted && inside[at..].starts_with("}}") {
            return Some(at);
        }
    }
    // A quote that is never closed is reported when the action is parsed.
    inside.find("}}")
}

impl TemplateUse {
    /// Parses stages that are separated by `|`. `at` is the offset of the text in the template.
    pub(super) fn parse_pipe(self, text: &str, mut at: usize) -> Result<Vec<PipeStage>, String> {
        if text.trim().is_empty() {
            return Err(self.parse_error("missing value for command"));
        }

        let mut is_quoted = false;
        let ends_stage = |letter: char| {
            if letter == '"' {
                is_quoted = !is_quoted;
            }
            letter == '|' && !is_quoted
        };

        let mut stages = Vec::new();
        for stage in text.split(ends_stage) {
            stages.push(self.parse_stage(stage, at)?);
            at += stage.len() + 1;
        }
        Ok(stages)
    }

    fn parse_stage(self, text: &str, at: usize) -> Result<PipeStage, String> {
        let end = at + text.len();
        let mut unread = text.trim_start();
        let mut stage = PipeStage {
            text: text.trim().to_owned(),
            at: end - unread.len(),
            function: None,
            operands: Vec::new(),
        };

        while !unread.is_empty() {
            let word = self.first_word(unread)?;
            let is_variable_argument = word.starts_with('$') && stage.function.is_some();
            if is_unsupported_operand(word) || is_variable_argument {
                return Err(self.unsupported_error(word));
            }

            let is_first_word = stage.function.is_none() && stage.operands.is_empty();
            match parse_operand(word, end - unread.len()) {
                Some(operand) => stage.operands.push(operand),
                None if is_first_word => stage.function = Some(self.parse_function(word)?),
                None => return Err(self.undefined_function_error(word)),
            }
            unread = unread[word.len()..].trim_start();
        }
        Ok(stage)
    }

    /// The string with its quotes that a text starts with, or else all up to the first blank.
    fn first_word(self, text: &str) -> Result<&str, String> {
        let Some(after_quote) = text.strip_prefix('"') else {
            return Ok(text.split(char::is_whitespace).next().unwrap_or(text));
        };
        match after_quote.split_once('"') {
            Some((_, after_string)) => Ok(&text[..text.len() - after_string.len()]),
            None => Err(self.parse_error("unterminated quoted string")),
        }
    }

    fn parse_function(self, word: &str) -> Result<Function, String> {
        Ok(match (word, self) {
            ("env", Self::Payload) => Function::Source("env"),
            ("secret", Self::Payload) => Function::Source("secret"),
            ("config", Self::Payload) => Function::Source("config"),
            ("len", _) => Function::Len,
            ("index", _) => Function::Index,
            ("slice", _) => Function::Slice,
            ("join", _) => Function::Join,
            ("json", Self::Format | Self::Engine(_)) => Function::Json,
            ("lower", Self::Format | Self::Engine(_)) => Function::Lower,
            ("upper", Self::Format | Self::Engine(_)) => Function::Upper,
            ("title", Self::Format | Self::Engine(_)) => Function::Title,
            ("println", Self::Format | Self::Engine(_) | Self::Payload) => Function::Println,
            ("eq", Self::Format | Self::Engine(_) | Self::Payload) => Function::Eq,
            ("ne", Self::Format | Self::Engine(_) | Self::Payload) => Function::Ne,
            _ if word.starts_with('$') => {
                let name = word.trim_end_matches(',');
                return Err(self.unsupported_error(&format!("the variable {name}")));
            }
            _ if NOT_UNDERSTOOD.contains(&word) => {
                return Err(self.unsupported_error(&format!("{{{{{word}}}}}")));
            }
            _ => return Err(self.undefined_function_error(word)),
        })
    }

    fn unsupported_error(self, feature: &str) -> String {
        self.parse_error(&format!("{feature} {UNSUPPORTED}"))
    }

    fn undefined_function_error(self, name: &str) -> String {
        self.parse_error(&format!("function \"{name}\" not defined"))
    }
}

/// Whether a word starts a nested pipe or a raw string, or is one of Go's named constants.
fn is_unsupported_operand(word: &str) -> bool {
    word.starts_with(['(', '`']) || matches!(word, "true" | "false" | "nil")
}

/// Parses a field, a string or an integer, which is at byte `at` of the template.
fn parse_operand(word: &str, at: usize) -> Option<TemplateOperand> {
    if let Some(names) = word.strip_prefix('.') {
        let path = names
            .split('.')
            .filter(|name| !name.is_empty())
            .map(str::to_owned)
            .collect();
        // Go points to the second name, if there is one.
        let at = at + names.find('.').map_or(0, |dot| dot + 1);
        return Some(TemplateOperand::Field { path, at });
    }

    let constant = if word.starts_with('"') {
        Value::from(&word[1..word.len() - 1])
    } else {
        Value::from(word.parse::<i64>().ok()?)
    };
    Some(TemplateOperand::Constant(constant))
}
