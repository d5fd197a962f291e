//! The supported subset of Go templates, for `--format` and for placeholders in specs.
//!
//! Upstream: `text/template`, docker/cli `templates/templates.go`, swarmkit `template/template.go`.
//! Supported are fields (`{{.Name}}`, `{{.Spec.Labels}}`, `{{.}}`), pipes, the functions `len`,
//! `index` and `slice` with constants, and docker's own (`json`, `lower`, `upper`, `title`, `join`;
//! SwarmKit has only `join`); after `--format` also the blocks `range`, `if` and `with`, and
//! `println`, `eq` and `ne`. Variables, other comparisons and `printf` are refused by name.

mod action;
pub(crate) mod fields;

use action::end_of_action;
pub(crate) use action::is_unsupported;

use std::cell::Cell;

use serde_json::Value;
use serde_json::value::RawValue;

use crate::base::budget::{NESTING_MAX, TEXT_BYTES_MAX};
use crate::base::classified::Classified;
use crate::base::collections::FlatMap;
use fields::{RAW, SPEC_CONTEXT, field, nil};

/// What most commands say before the error of a template.
pub const TEMPLATE_ERROR: &str = "template parsing error: ";

/// A parsed template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Template {
    place: TemplateUse,
    parts: Vec<TemplatePart>,
}

/// Where a template is used, which decides its functions and error messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TemplateUse {
    /// After `--format`, for the client.
    Format,
    /// After `--format` of `docker info` or `docker version`, with the name of the template.
    Engine(&'static str),
    /// In the spec of a service, for SwarmKit.
    Spec,
    /// In a secret or config.
    Payload,
}

/// The values of `env`, `secret` and `config`, by function and argument.
pub(crate) type PayloadSources = FlatMap<(&'static str, String), String>;

impl TemplateUse {
    /// The prefix of parse errors.
    fn misread(self, what: &str) -> String {
        match self {
            Self::Format => format!("{TEMPLATE_ERROR}template: :1: {what}"),
            Self::Engine(name) => format!("{TEMPLATE_ERROR}template: {name}:1: {what}"),
            Self::Spec | Self::Payload => format!("template: expansion:1: {what}"),
        }
    }

    /// The prefix of execution errors.
    fn stopped(self, at: usize, text: &str, what: &str) -> String {
        let (start, name) = match self {
            Self::Format => (TEMPLATE_ERROR, ""),
            Self::Engine(name) => ("", name),
            Self::Spec | Self::Payload => ("", "expansion"),
        };
        format!("{start}template: {name}:1:{at}: executing \"{name}\" at <{text}>: {what}")
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum TemplatePart {
    Text(String),
    Action(Vec<PipeStage>),
    Block(Block),
}

/// `{{range .Ports}}...{{else}}...{{end}}`
#[derive(Clone, Debug, PartialEq, Eq)]
struct Block {
    kind: BlockKind,
    subject: Vec<PipeStage>,
    body: Vec<TemplatePart>,
    otherwise: Vec<TemplatePart>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum BlockKind {
    If,
    Range,
    With,
}

impl BlockKind {
    fn named(word: &str) -> Option<Self> {
        Some(match word {
            "if" => Self::If,
            "range" => Self::Range,
            "with" => Self::With,
            _ => return None,
        })
    }
}

/// An open block.
struct OpenBlock {
    block: Block,
    is_otherwise: bool,
    /// The nodes before it.
    before: Vec<TemplatePart>,
}

/// One stage of a pipe: a function (none for a plain operand) and its operands.
#[derive(Clone, Debug, PartialEq, Eq)]
struct PipeStage {
    /// Its source text, and its byte offset in the template.
    text: String,
    at: usize,
    function: Option<Function>,
    operands: Vec<TemplateOperand>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Function {
    Json,
    Lower,
    Upper,
    Title,
    Len,
    Index,
    Slice,
    Join,
    Println,
    Eq,
    Ne,
    /// `env`, `secret` or `config`
    Source(&'static str),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum TemplateOperand {
    /// A path, and the byte of the template that errors point to.
    Field(Vec<String>, usize),
    Constant(Value),
}

impl Template {
    /// Parses a template. `\t` and `\n` are escapes. The error is docker's.
    pub(crate) fn parse_format(text: &str) -> Result<Self, Classified> {
        let text = text.replace("\\t", "\t").replace("\\n", "\n");
        Self::read(TemplateUse::Format, &text)
    }

    /// The same for `docker info` and `docker version`.
    pub(crate) fn parse_named(name: &'static str, text: &str) -> Result<Self, Classified> {
        let text = text.replace("\\t", "\t").replace("\\n", "\n");
        Self::read(TemplateUse::Engine(name), &text)
    }

    /// Parses a template in the spec of a service. The error is SwarmKit's.
    pub(crate) fn parse_in_spec(text: &str) -> Result<Self, Classified> {
        Self::read(TemplateUse::Spec, text)
    }

    fn read(place: TemplateUse, text: &str) -> Result<Self, Classified> {
        let mut parts = Vec::new();
        let mut open_blocks: Vec<OpenBlock> = Vec::new();
        let mut rest = text;
        while let Some(open) = rest.find("{{") {
            // `{{- ` and ` -}}` remove the white space beside them.
            let (before, inside) = match rest[open + 2..].strip_prefix("- ") {
                Some(inside) => (rest[..open].trim_end(), inside),
                None => (&rest[..open], &rest[open + 2..]),
            };
            if !before.is_empty() {
                parts.push(TemplatePart::Text(before.to_owned()));
            }
            let Some(close) = end_of_action(inside) else {
                return Err(place.misread("unclosed action").into());
            };
            let at = text.len() - inside.len();
            let mut action = &inside[..close];
            rest = &inside[close + 2..];
            if let Some(trimmed) = action.strip_suffix(" -") {
                (action, rest) = (trimmed, rest.trim_start());
            }
            if action.starts_with("/*") && action.ends_with("*/") {
                continue;
            }
            let word = action.split_whitespace().next().unwrap_or_default();
            let after = action.trim_start().len() - word.len();
            let kind = BlockKind::named(word).filter(|_| place != TemplateUse::Spec);
            let depth = open_blocks.len();
            match (kind, word, open_blocks.last_mut()) {
                (Some(_), ..) if depth >= NESTING_MAX => {
                    let what =
                        format!("blocks are over the limit of nesting, {NESTING_MAX} levels");
                    return Err(Classified::unsupported(place.misread(&what)));
                }
                (Some(kind), ..) => open_blocks.push(OpenBlock {
                    block: Block {
                        kind,
                        subject: place.parse_pipe(
                            &action[action.len() - after..],
                            at + action.len() - after,
                        )?,
                        body: Vec::new(),
                        otherwise: Vec::new(),
                    },
                    is_otherwise: false,
                    before: std::mem::take(&mut parts),
                }),
                (None, "else", Some(open)) if action.trim() == word && !open.is_otherwise => {
                    open.block.body = std::mem::take(&mut parts);
                    open.is_otherwise = true;
                }
                (None, "end", Some(_)) => {
                    let Some(mut open) = open_blocks.pop() else {
                        continue;
                    };
                    let last = std::mem::replace(&mut parts, open.before);
                    if open.is_otherwise {
                        open.block.otherwise = last;
                    } else {
                        open.block.body = last;
                    }
                    parts.push(TemplatePart::Block(open.block));
                }
                (None, "else" | "end", None) if place != TemplateUse::Spec => {
                    return Err(place.misread(&format!("unexpected {{{{{word}}}}}")).into());
                }
                _ => parts.push(TemplatePart::Action(place.parse_pipe(action, at)?)),
            }
        }
        if !open_blocks.is_empty() {
            return Err(place.misread("unexpected EOF").into());
        }
        if !rest.is_empty() {
            parts.push(TemplatePart::Text(rest.to_owned()));
        }
        Ok(Self { place, parts })
    }

    /// Expands a secret or config.
    pub(crate) fn expand_payload(
        text: &str,
        names: &Value,
        sources: &PayloadSources,
    ) -> Result<String, Classified> {
        let (place, mut expanded) = (TemplateUse::Payload, String::new());
        let dot = Dot {
            place,
            value: names,
            ordered: None,
            type_name: SPEC_CONTEXT,
            sources: Some(sources),
            made_bytes: &Cell::new(0),
        };
        dot.fill(&Self::read(place, text)?.parts, &mut expanded)?;
        Ok(expanded)
    }

    /// Executes a template of a spec with the fields that it may use.
    pub(crate) fn expand_templates(&self, names: &Value) -> Result<String, Classified> {
        self.fill(names, None, SPEC_CONTEXT)
    }

    /// Executes the template. `type_name` is the Go type of the value, for the error about an
    /// unknown field.
    pub(crate) fn render(&self, value: &Value, type_name: &str) -> Result<String, Classified> {
        self.fill(value, None, type_name)
    }

    /// The same for an object that is JSON already: the function `json` keeps the order of its
    /// fields.
    pub(crate) fn render_json(&self, object: &str, type_name: &str) -> Result<String, Classified> {
        let value = serde_json::from_str(object).map_err(|error| error.to_string())?;
        self.fill(&value, Some(object), type_name)
    }

    /// The same for an object whose JSON, `written`, has other keys than its fields have names.
    pub(crate) fn render_written(
        &self,
        fields: &Value,
        written: &str,
        type_name: &str,
    ) -> Result<String, Classified> {
        self.fill(fields, Some(written), type_name)
    }

    fn fill(
        &self,
        value: &Value,
        ordered: Option<&str>,
        type_name: &str,
    ) -> Result<String, Classified> {
        let mut text = String::new();
        let dot = Dot {
            place: self.place,
            sources: None,
            made_bytes: &Cell::new(0),
            value,
            ordered,
            type_name,
        };
        dot.fill(&self.parts, &mut text)?;
        Ok(text)
    }
}

/// The current value of `.`.
#[derive(Clone, Copy)]
struct Dot<'v> {
    place: TemplateUse,
    value: &'v Value,
    ordered: Option<&'v str>,
    type_name: &'v str,
    sources: Option<&'v PayloadSources>,
    /// The size of the values that the template has made so far.
    made_bytes: &'v Cell<usize>,
}

impl<'v> Dot<'v> {
    /// The Go type of the result of a pipe; only that of a plain field is known.
    fn type_of(self, pipe: &[PipeStage]) -> &'v str {
        if let [
            PipeStage {
                function: None,
                operands,
                ..
            },
        ] = pipe
            && let [TemplateOperand::Field(path, _)] = &operands[..]
            && let Ok((_, type_name)) = field(self.value, self.type_name, path, false)
        {
            return type_name;
        }
        RAW
    }

    fn fill(self, parts: &[TemplatePart], text: &mut String) -> Result<(), Classified> {
        for part in parts {
            match part {
                TemplatePart::Text(literal) => *text += literal,
                TemplatePart::Action(pipe) => match (self.evaluate(pipe)?, self.type_of(pipe)) {
                    (Value::Null, type_name) if let Some(nil) = nil(type_name) => *text += nil,
                    (value, "time.Duration" | "*time.Duration")
                        if let Some(ns) = value.as_u64() =>
                    {
                        *text += &crate::base::time::format_duration(ns);
                    }
                    (value, _) => *text += &shown(&value),
                },
                TemplatePart::Block(block) => self.fill_block(block, text)?,
            }
            check_size(text.len())?;
        }
        Ok(())
    }

    fn fill_block(self, block: &Block, text: &mut String) -> Result<(), Classified> {
        let subject = self.evaluate(&block.subject)?;
        // A pointer is true unless it is nil, also one to an empty struct.
        let is_pointer = subject.is_object() && self.type_of(&block.subject).starts_with('*');
        if !is_pointer && !is_true(&subject) {
            return self.fill(&block.otherwise, text);
        }
        let type_name = match (block.kind, self.type_of(&block.subject)) {
            (BlockKind::Range, list) => list.strip_prefix("[]").unwrap_or(RAW),
            (_, type_name) => type_name,
        };
        let at = |value| Dot {
            type_name,
            value,
            ordered: None,
            ..self
        };
        match (block.kind, &subject) {
            (BlockKind::If, _) => self.fill(&block.body, text),
            (BlockKind::With, value) => at(value).fill(&block.body, text),
            (BlockKind::Range, Value::Array(items)) => items
                .iter()
                .try_for_each(|item| at(item).fill(&block.body, text)),
            (BlockKind::Range, Value::Object(fields)) => fields
                .values()
                .try_for_each(|item| at(item).fill(&block.body, text)),
            (BlockKind::Range, other) => {
                let (at, subject) = block
                    .subject
                    .first()
                    .map_or((0, ""), |call| (call.at, call.text.as_str()));
                let what = format!("range can't iterate over {}", shown(other));
                Err(self.place.stopped(at, subject, &what).into())
            }
        }
    }

    fn evaluate(self, pipe: &[PipeStage]) -> Result<Value, Classified> {
        let mut result: Option<Value> = None;
        for call in pipe {
            result = Some(match call.ordered_json(self.ordered) {
                Some(json) => Value::from(json),
                None => call.run(self, result)?,
            });
            self.pay(result.as_ref().map_or(0, size_of_value))?;
        }
        Ok(result.unwrap_or(Value::Null))
    }

    /// Counts a value that is made. Functions can double a text, so a short template could fill any
    /// memory.
    fn pay(self, bytes: usize) -> Result<(), Classified> {
        self.made_bytes
            .set(self.made_bytes.get().saturating_add(bytes));
        check_size(self.made_bytes.get())
    }
}

/// Refuses a text that is too long to be made by a template.
pub(crate) fn check_size(bytes: usize) -> Result<(), Classified> {
    if bytes > TEXT_BYTES_MAX {
        return Err(Classified::unsupported(format!(
            "template: it is over the limit of {} MiB of text",
            TEXT_BYTES_MAX >> 20
        )));
    }
    Ok(())
}

/// About the size of a value as text.
fn size_of_value(value: &Value) -> usize {
    8 + match value {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(size_of_value).sum(),
        Value::Object(fields) => fields
            .iter()
            .map(|(key, it)| key.len() + size_of_value(it))
            .sum(),
        _ => 0,
    }
}

/// Whether a value is true in Go templates: neither the zero value of its type nor empty.
fn is_true(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(is_so) => *is_so,
        Value::Number(number) => number.as_f64() != Some(0.0),
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => !fields.is_empty(),
    }
}

impl PipeStage {
    /// The output of `json .A.B` for an object that is already JSON: a part of its text.
    fn ordered_json(&self, root: Option<&str>) -> Option<String> {
        let path = match &self.operands[..] {
            [TemplateOperand::Field(path, _)] if self.function == Some(Function::Json) => path,
            _ => return None,
        };
        let mut json = root?;
        for name in path {
            let fields: FlatMap<String, &RawValue> = serde_json::from_str(json).ok()?;
            json = fields.get(name)?.get();
        }
        Some(json.to_owned())
    }

    fn run(&self, dot: Dot<'_>, piped: Option<Value>) -> Result<Value, Classified> {
        let Dot {
            place,
            value: root,
            type_name,
            ..
        } = dot;
        let is_for_swarmkit = matches!(place, TemplateUse::Spec | TemplateUse::Payload);
        let mut values = Vec::new();
        for operand in &self.operands {
            values.push(match operand {
                TemplateOperand::Constant(value) => value.clone(),
                TemplateOperand::Field(path, at) => field(root, type_name, path, is_for_swarmkit)
                    .map(|(value, _)| value)
                    .map_err(|what| place.stopped(*at, &format!(".{}", path.join(".")), &what))?,
            });
            dot.pay(values.last().map_or(0, size_of_value))?;
        }
        values.extend(piped);
        let mut values = values.into_iter();
        let first = values.next().unwrap_or(Value::Null);
        Ok(match self.function {
            None => first,
            Some(Function::Source(kind)) => {
                match dot.sources.and_then(|it| it.get(&(kind, shown(&first)))) {
                    Some(text) => Value::from(text.as_str()),
                    None if kind == "env" => Value::from(""),
                    None => {
                        let what = format!(
                            "error calling {kind}: {kind} target {} not found",
                            shown(&first)
                        );
                        return Err(place.stopped(self.at, &self.text, &what).into());
                    }
                }
            }
            Some(Function::Json) => Value::from(first.to_string()),
            Some(Function::Lower) => Value::from(shown(&first).to_lowercase()),
            Some(Function::Upper) => Value::from(shown(&first).to_uppercase()),
            Some(Function::Title) => Value::from(capitalised(&shown(&first))),
            Some(Function::Println) => {
                let all: Vec<String> = std::iter::once(first)
                    .chain(values)
                    .map(|value| shown(&value))
                    .collect();
                Value::from(all.join(" ") + "\n")
            }
            Some(Function::Eq) => Value::from(values.any(|value| value == first)),
            Some(Function::Ne) => Value::from(values.all(|value| value != first)),
            Some(Function::Len) => Value::from(match &first {
                Value::Array(items) => items.len(),
                Value::Object(fields) => fields.len(),
                Value::Null => 0,
                other => shown(other).len(),
            }),
            Some(Function::Index) => values.fold(first, |value, key| {
                let found = match &key {
                    Value::Number(number) => number
                        .as_u64()
                        .and_then(|index| usize::try_from(index).ok())
                        .and_then(|index| value.get(index)),
                    key => key.as_str().and_then(|key| value.get(key)),
                };
                found.cloned().unwrap_or(Value::from(""))
            }),
            Some(Function::Slice) => {
                let text = shown(&first);
                let part = slice(&text, values.map(|value| value.as_i64().unwrap_or(-1)));
                let part = part.map_err(|what| {
                    place.stopped(self.at, &self.text, &format!("error calling slice: {what}"))
                })?;
                Value::from(part)
            }
            // SwarmKit's `join` takes the separator first, then the parts.
            Some(Function::Join) if is_for_swarmkit => {
                let parts: Vec<String> = values.map(|value| shown(&value)).collect();
                dot.pay(parts.len().saturating_mul(size_of_value(&first)))?;
                Value::from(parts.join(&shown(&first)))
            }
            Some(Function::Join) => {
                let separator = values.next().map(|value| shown(&value)).unwrap_or_default();
                let items: Vec<String> =
                    first.as_array().into_iter().flatten().map(shown).collect();
                dot.pay(items.len().saturating_mul(separator.len()))?;
                Value::from(items.join(&separator))
            }
        })
    }
}

/// The part of a text between two byte offsets.
fn slice(text: &str, ends: impl Iterator<Item = i64>) -> Result<&str, String> {
    let mut range = [0, text.len()];
    for (end, wanted) in range.iter_mut().zip(ends) {
        let fits = usize::try_from(wanted).ok();
        *end = fits
            .filter(|end| *end <= text.len())
            .ok_or_else(|| format!("index out of range: {wanted}"))?;
    }
    let [from, to] = range;
    text.get(from..to)
        .ok_or_else(|| format!("invalid slice index: {from} > {to}"))
}

/// A value as Go prints it.
fn shown(value: &Value) -> String {
    match value {
        Value::Null => "<no value>".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            let items: Vec<String> = items.iter().map(shown).collect();
            format!("[{}]", items.join(" "))
        }
        Value::Object(fields) => {
            let fields: Vec<String> = fields
                .iter()
                .map(|(key, value)| format!("{key}:{}", shown(value)))
                .collect();
            format!("map[{}]", fields.join(" "))
        }
        other => other.to_string(),
    }
}

/// Capitalises the first letter and lower-cases the rest (`formatter.PrettyPrint`).
pub fn capitalised(text: &str) -> String {
    if text.is_ascii() && !text.is_empty() {
        let mut text = text.to_ascii_lowercase();
        text[..1].make_ascii_uppercase();
        return text;
    }
    let mut chars = text.chars();
    match chars.next() {
        Some(first) => first
            .to_uppercase()
            .chain(chars.flat_map(char::to_lowercase))
            .collect(),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks() {
        let value = serde_json::json!({
            "Ports": [{"Published": 80}, {"Published": 443}],
            "Networks": {"b": {"IP": "10.0.0.2"}, "a": {"IP": "10.0.0.1"}},
            "Role": "worker", "None": [],
        });
        for (template, expected) in [
            ("{{range .Ports}}{{.Published}} {{end}}", "80 443 "),
            (
                "{{range .Networks}}{{println .IP}}{{end}}",
                "10.0.0.1\n10.0.0.2\n",
            ),
            ("{{range .None}}x{{else}}none{{end}}", "none"),
            (
                "{{if eq .Role \"worker\"}}w{{if .None}}x{{end}}{{else}}m{{end}}!",
                "w!",
            ),
            ("{{with .Networks.a}}{{.IP}}{{end}}", "10.0.0.1"),
            (
                "{{range .Ports}}",
                "template parsing error: template: :1: unexpected EOF",
            ),
            (
                "a{{end}}",
                "template parsing error: template: :1: unexpected {{end}}",
            ),
            (
                "{{range $i, $p := .Ports}}{{end}}",
                "template parsing error: template: :1: the variable $i is not understood here",
            ),
            (
                "{{range .Role}}{{end}}",
                "template parsing error: template: :1:8: executing \"\" at <.Role>: range can't \
                 iterate over worker",
            ),
        ] {
            let filled = Template::parse_format(template).and_then(|it| it.render(&value, "it"));
            assert_eq!(filled.unwrap_or_else(|it| it.error), expected, "{template}");
        }
    }
}
