//! The supported subset of Go templates, for `--format` and for placeholders in specs.
//!
//! Upstream: `text/template`, docker/cli `templates/templates.go`, swarmkit `template/template.go`.
//! Supported are fields (`{{.Name}}`, `{{.Spec.Labels}}`, `{{.}}`), pipes, the functions `len`,
//! `index` and `slice` with constants, and docker's own (`json`, `lower`, `upper`, `title`, `join`;
//! SwarmKit has only `join`); after `--format` also the blocks `range`, `if` and `with`, and
//! `println`, `eq` and `ne`, and the method `.Label` of the rows of lists. Variables, other
//! comparisons and `printf` are refused by name.

mod action;
mod execute;
pub(crate) mod fields;
mod parse;

pub(crate) use action::is_unsupported;

use std::cell::Cell;

use serde_json::Value;

use crate::base::budget::TEXT_BYTES_MAX;
use crate::base::classified::Classified;
use crate::base::collections::FlatMap;
use execute::Dot;
use fields::SPEC_CONTEXT;
use parse::parse_parts;

/// What most commands say before the error of a template.
pub(crate) const TEMPLATE_ERROR: &str = "template parsing error: ";

/// A parsed template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Template {
    usage: TemplateUse,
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

/// The method `.Label` of a row, which returns a text for the key of a label.
pub(crate) type LabelMethod<'v> = &'v dyn Fn(&str) -> String;

impl TemplateUse {
    /// Whether SwarmKit executes the template, and not the client.
    fn is_for_swarmkit(self) -> bool {
        matches!(self, Self::Spec | Self::Payload)
    }

    fn parse_error(self, problem: &str) -> String {
        match self {
            Self::Format => format!("{TEMPLATE_ERROR}template: :1: {problem}"),
            Self::Engine(name) => format!("{TEMPLATE_ERROR}template: {name}:1: {problem}"),
            Self::Spec | Self::Payload => format!("template: expansion:1: {problem}"),
        }
    }

    /// The message for a problem with `source`, which is at byte `at` of the template.
    fn execution_error(self, at: usize, source: &str, problem: &str) -> String {
        let (prefix, name) = match self {
            Self::Format => (TEMPLATE_ERROR, ""),
            Self::Engine(name) => ("", name),
            Self::Spec | Self::Payload => ("", "expansion"),
        };
        format!("{prefix}template: {name}:1:{at}: executing \"{name}\" at <{source}>: {problem}")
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
    /// The pipe after the keyword, which has at least one stage.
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

/// One stage of a pipe: a function (none for a plain operand) and its operands.
#[derive(Clone, Debug, PartialEq, Eq)]
struct PipeStage {
    /// The source text of the stage.
    text: String,
    /// The byte offset of the stage in the template.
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
    Field {
        path: Vec<String>,
        /// The byte of the template that errors point to.
        at: usize,
    },
    Constant(Value),
}

impl Template {
    /// Parses a template. `\t` and `\n` are escapes. The error is docker's.
    pub(crate) fn parse_format(text: &str) -> Result<Self, Classified> {
        let text = text.replace("\\t", "\t").replace("\\n", "\n");
        Self::read(TemplateUse::Format, &text)
    }

    /// Like [`Self::parse_format`], for `docker info` and `docker version`, whose errors give the
    /// template a name.
    pub(crate) fn parse_named(name: &'static str, text: &str) -> Result<Self, Classified> {
        let text = text.replace("\\t", "\t").replace("\\n", "\n");
        Self::read(TemplateUse::Engine(name), &text)
    }

    /// Parses a template in the spec of a service. The error is SwarmKit's.
    pub(crate) fn parse_in_spec(text: &str) -> Result<Self, Classified> {
        Self::read(TemplateUse::Spec, text)
    }

    fn read(usage: TemplateUse, text: &str) -> Result<Self, Classified> {
        let parts = parse_parts(usage, text)?;
        Ok(Self { usage, parts })
    }

    /// Expands a secret or config.
    pub(crate) fn expand_payload(
        text: &str,
        names: &Value,
        sources: &PayloadSources,
    ) -> Result<String, Classified> {
        let template = Self::read(TemplateUse::Payload, text)?;
        let dot = Dot {
            usage: template.usage,
            value: names,
            ordered_json: None,
            type_name: SPEC_CONTEXT,
            sources: Some(sources),
            label_method: None,
            made_bytes: &Cell::new(0),
        };
        dot.execute(&template.parts)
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

    /// Executes the template for a row of a list that has the method `.Label`.
    pub(crate) fn render_with_labels(
        &self,
        row: &Value,
        type_name: &str,
        label_method: LabelMethod<'_>,
    ) -> Result<String, Classified> {
        let dot = Dot {
            usage: self.usage,
            value: row,
            ordered_json: None,
            type_name,
            sources: None,
            label_method: Some(label_method),
            made_bytes: &Cell::new(0),
        };
        dot.execute(&self.parts)
    }

    /// Executes the template for an object that is JSON already. The function `json` then keeps the
    /// order of its fields.
    pub(crate) fn render_json(&self, object: &str, type_name: &str) -> Result<String, Classified> {
        let value = serde_json::from_str(object).map_err(|error| error.to_string())?;
        self.fill(&value, Some(object), type_name)
    }

    /// Executes the template for an object whose JSON, `written`, has keys that differ from the
    /// names of its fields.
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
        ordered_json: Option<&str>,
        type_name: &str,
    ) -> Result<String, Classified> {
        let dot = Dot {
            usage: self.usage,
            sources: None,
            label_method: None,
            made_bytes: &Cell::new(0),
            value,
            ordered_json,
            type_name,
        };
        dot.execute(&self.parts)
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

/// Capitalises the first letter and lower-cases the rest (`formatter.PrettyPrint`).
pub(crate) fn capitalised(text: &str) -> String {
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
