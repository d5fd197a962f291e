//! Parses a template into texts, actions and blocks.

use super::action::end_of_action;
use super::{Block, BlockKind, TemplatePart, TemplateUse};
use crate::base::budget::NESTING_MAX;
use crate::base::classified::Classified;

/// Parses a template. `usage` decides what it may contain, and the wording of errors.
pub(super) fn parse_parts(usage: TemplateUse, text: &str) -> Result<Vec<TemplatePart>, Classified> {
    let mut parser = TemplateParser {
        usage,
        parts: Vec::new(),
        open_blocks: Vec::new(),
    };

    let mut unread = text;
    while let Some((mut literal, mut inside)) = unread.split_once("{{") {
        // `{{- ` removes the white space before it.
        if let Some(after_marker) = inside.strip_prefix("- ") {
            inside = after_marker;
            literal = literal.trim_end();
        }
        parser.add_text(literal);

        let Some(close) = end_of_action(inside) else {
            return Err(usage.parse_error("unclosed action").into());
        };
        let mut action = &inside[..close];
        unread = &inside[close + "}}".len()..];
        // ` -}}` removes the white space after it.
        if let Some(before_marker) = action.strip_suffix(" -") {
            action = before_marker;
            unread = unread.trim_start();
        }
        let action_start = text.len() - inside.len();
        parser.add_action(action, action_start)?;
    }

    if !parser.open_blocks.is_empty() {
        return Err(usage.parse_error("unexpected EOF").into());
    }
    parser.add_text(unread);
    Ok(parser.parts)
}

struct TemplateParser {
    usage: TemplateUse,
    /// The parts so far of the current branch of the innermost block, or else of the template.
    parts: Vec<TemplatePart>,
    open_blocks: Vec<OpenBlock>,
}

/// A block whose `{{end}}` is still to come.
struct OpenBlock {
    block: Block,
    has_else: bool,
    /// The parts that come before the block at its own level.
    outer_parts: Vec<TemplatePart>,
}

impl TemplateParser {
    fn add_text(&mut self, text: &str) {
        if !text.is_empty() {
            self.parts.push(TemplatePart::Text(text.to_owned()));
        }
    }

    /// Adds what stands between `{{` and `}}`, from byte `at` of the template on.
    fn add_action(&mut self, action: &str, at: usize) -> Result<(), Classified> {
        let is_comment = action.starts_with("/*") && action.ends_with("*/");
        if is_comment {
            return Ok(());
        }
        // Specs have no blocks. Their keywords are refused as unsupported functions.
        if self.usage == TemplateUse::Spec {
            return self.add_pipe(action, at);
        }

        let keyword = action.split_whitespace().next().unwrap_or_default();
        if let Some(kind) = BlockKind::named(keyword) {
            let subject = &action.trim_start()[keyword.len()..];
            return self.open_block(kind, subject, at + action.len() - subject.len());
        }
        match keyword {
            "else" => self.start_else(action, at),
            "end" => self.close_block(),
            _ => self.add_pipe(action, at),
        }
    }

    fn add_pipe(&mut self, action: &str, at: usize) -> Result<(), Classified> {
        let pipe = self.usage.parse_pipe(action, at)?;
        self.parts.push(TemplatePart::Action(pipe));
        Ok(())
    }

    fn open_block(&mut self, kind: BlockKind, subject: &str, at: usize) -> Result<(), Classified> {
        if self.open_blocks.len() >= NESTING_MAX {
            let problem = format!("blocks are over the limit of nesting, {NESTING_MAX} levels");
            return Err(Classified::unsupported(self.usage.parse_error(&problem)));
        }

        let block = Block {
            kind,
            subject: self.usage.parse_pipe(subject, at)?,
            body: Vec::new(),
            otherwise: Vec::new(),
        };
        self.open_blocks.push(OpenBlock {
            block,
            has_else: false,
            outer_parts: std::mem::take(&mut self.parts),
        });
        Ok(())
    }

    fn start_else(&mut self, action: &str, at: usize) -> Result<(), Classified> {
        let Some(open) = self.open_blocks.last_mut() else {
            return Err(self.usage.parse_error("unexpected {{else}}").into());
        };
        // `else if` and a second `else` are refused as unsupported functions.
        if action.trim() != "else" || open.has_else {
            return self.add_pipe(action, at);
        }

        open.block.body = std::mem::take(&mut self.parts);
        open.has_else = true;
        Ok(())
    }

    fn close_block(&mut self) -> Result<(), Classified> {
        let Some(mut open) = self.open_blocks.pop() else {
            return Err(self.usage.parse_error("unexpected {{end}}").into());
        };

        let last_branch = std::mem::replace(&mut self.parts, open.outer_parts);
        if open.has_else {
            open.block.otherwise = last_branch;
        } else {
            open.block.body = last_branch;
        }
        self.parts.push(TemplatePart::Block(open.block));
        Ok(())
    }
}
