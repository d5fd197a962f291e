//! Parses what stands between `{{` and `}}`.

use serde_json::Value;

use super::{Function, PipeStage, TemplateOperand, TemplateUse};

/// Functions of Go templates that are not supported.
const NOT_UNDERSTOOD: [&str; 23] = [
    "if", "else", "end", "range", "with", "define", "template", "block", "and", "or", "not", "eq",
    "ne", "lt", "le", "gt", "ge", "call", "html", "js", "print", "printf", "println",
];

/// How the error for something ends that Go would understand.
const UNSUPPORTED: &str = "is not understood here";

/// Whether an error is about a feature that is missing here.
pub(crate) fn is_unsupported(error: &str) -> bool {
    error.ends_with(UNSUPPORTED)
}

/// The position of the braces that close an action, ignoring those in constants.
pub(super) fn end_of_action(inside: &str) -> Option<usize> {
    let mut is_quoted = false;
    let mut places = inside.char_indices();
    let end = places.find(|&(at, c)| {
        is_quoted ^= c == '"';
        !is_quoted && inside[at..].starts_with("}}")
    });
    end.map(|(at, _)| at).or_else(|| inside.find("}}"))
}

impl TemplateUse {
    pub(super) fn parse_pipe(self, text: &str, at: usize) -> Result<Vec<PipeStage>, String> {
        if text.trim().is_empty() {
            return Err(self.misread("missing value for command"));
        }
        let mut calls = Vec::new();
        let mut at = at;
        for stage in text.split('|') {
            calls.push(self.parse_call(stage, at)?);
            at += stage.len() + 1;
        }
        Ok(calls)
    }

    fn parse_call(self, stage: &str, at: usize) -> Result<PipeStage, String> {
        let mut function = None;
        let mut operands = Vec::new();
        let mut rest = stage.trim_start();
        while !rest.is_empty() {
            let place = at + stage.len() - rest.len();
            let end = match rest.strip_prefix('"') {
                Some(quoted) => {
                    quoted
                        .find('"')
                        .ok_or_else(|| self.misread("unterminated quoted string"))?
                        + 2
                }
                None => rest.find(char::is_whitespace).unwrap_or(rest.len()),
            };
            let word = &rest[..end];
            if word.starts_with(['(', '`'])
                || matches!(word, "true" | "false" | "nil")
                || word.starts_with('$') && function.is_some()
            {
                return Err(self.misread(&format!("{word} {UNSUPPORTED}")));
            } else if let Some(path) = word.strip_prefix('.') {
                // Go points to the second name, if there is one.
                let place = place + path.find('.').map_or(0, |dot| dot + 1);
                let path = path.split('.').filter(|name| !name.is_empty());
                operands.push(TemplateOperand::Field(
                    path.map(str::to_owned).collect(),
                    place,
                ));
            } else if word.starts_with('"') {
                operands.push(TemplateOperand::Constant(Value::from(
                    &word[1..word.len() - 1],
                )));
            } else if let Ok(number) = word.parse::<i64>() {
                operands.push(TemplateOperand::Constant(Value::from(number)));
            } else if function.is_none() && operands.is_empty() {
                function = Some(self.parse_function(word)?);
            } else {
                return Err(self.misread(&format!("function \"{word}\" not defined")));
            }
            rest = rest[end..].trim_start();
        }
        Ok(PipeStage {
            text: stage.trim().to_owned(),
            at: at + stage.len() - stage.trim_start().len(),
            function,
            operands,
        })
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
            (word, _) if word.starts_with('$') => {
                return Err(self.misread(&format!(
                    "the variable {} {UNSUPPORTED}",
                    word.trim_end_matches(',')
                )));
            }
            (word, _) if NOT_UNDERSTOOD.contains(&word) => {
                return Err(self.misread(&format!("{{{{{word}}}}} {UNSUPPORTED}")));
            }
            _ => return Err(self.misread(&format!("function \"{word}\" not defined"))),
        })
    }
}
