//! `--format`, `--pretty` and `-q` (docker/cli `cli/command/formatter/formatter.go`).

use serde_json::Value;

use super::TextTable;
use crate::base::classified::Classified;
use crate::base::collections::CollectTree as _;
use crate::base::go_template::{LabelMethod, TEMPLATE_ERROR, Template, check_size};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::state::model::Labels;

/// The exit code of some commands for a template that cannot be parsed.
pub(crate) const BAD_TEMPLATE: u8 = 64;

/// The output format of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Format {
    /// The default table.
    Table,
    /// A table with these columns.
    TableOf(Template),
    /// JSON, one object per line.
    Json,
    /// A Go template for each row.
    Template(Template),
}

impl Format {
    /// Parses `--format` of a list.
    pub(crate) fn of_list(matches: &Matches) -> Result<Self, CommandOutput> {
        let text = matches.text_or_empty("format");
        let template = |text: &str| Template::parse_format(text).map_err(CommandOutput::from);
        Ok(match text.as_str() {
            "" | "table" => Self::Table,
            "json" => Self::Json,
            text => match text.strip_prefix("table ") {
                Some(columns) => Self::TableOf(template(columns.trim_matches(' '))?),
                None => Self::Template(template(text)?),
            },
        })
    }
}

/// The output format of `inspect`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InspectFormat {
    /// An array of objects.
    Json,
    /// `--pretty`
    Pretty,
    /// JSON on one line.
    JsonLine,
    /// A Go template.
    Template(Template),
}

impl InspectFormat {
    /// Parses `--format`.
    pub fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Self::read_with_pretty(matches).map_err(|error| error.with_exit_code(BAD_TEMPLATE))
    }

    /// Parses `--format` and `--pretty`. For commands that have both, an invalid template is an
    /// ordinary error.
    pub(crate) fn read_with_pretty(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.flag("pretty") {
            return Ok(Self::Pretty);
        }
        Ok(match matches.text_or_empty("format").as_str() {
            "" => Self::Json,
            "pretty" => Self::Pretty,
            "json" => Self::JsonLine,
            text => Self::Template(Template::parse_format(text)?),
        })
    }
}

/// The fields of a row with their names.
pub(super) type RowFields = Vec<(&'static str, Value)>;

/// A row of a list.
pub(crate) trait Row {
    /// The name of its Go type, for errors about unknown fields.
    const TYPE_NAME: &'static str;
    /// What the command says before the error of a template.
    const TEMPLATE_ERROR: &'static str = TEMPLATE_ERROR;
    /// The row's fields and their headings.
    const HEADINGS: &'static [(&'static str, &'static str)];
    /// The columns of the default table.
    const COLUMNS: &'static [&'static str];

    /// All fields by name.
    fn fields(&self) -> RowFields;

    /// The fields as the default table shows them.
    fn cells(&self) -> RowFields {
        self.fields()
    }

    /// The labels that `{{.Label "KEY"}}` reads. `None` if the row's Go type lacks that method.
    fn template_labels(&self) -> Option<&Labels> {
        None
    }
}

/// What a list prints of one [`Row`].
struct RowContent<'r> {
    fields: RowFields,
    labels: Option<&'r Labels>,
}

/// Prints a list. With `quiet`, the default table becomes a list of IDs.
pub(crate) fn list<R: Row>(
    rows: &[R],
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    let kind = RowKind {
        type_name: R::TYPE_NAME,
        template_error: R::TEMPLATE_ERROR,
        headings: R::HEADINGS,
        columns: R::COLUMNS,
    };
    let read = if matches!(format, Format::Table) && !quiet {
        R::cells
    } else {
        R::fields
    };
    let mut contents = rows.iter().map(|row| RowContent {
        fields: read(row),
        labels: row.template_labels(),
    });
    print_rows(&kind, &mut contents, format, quiet)
}

/// The constants of a [`Row`], so that `print_rows` is compiled only once.
struct RowKind {
    type_name: &'static str,
    template_error: &'static str,
    headings: &'static [(&'static str, &'static str)],
    columns: &'static [&'static str],
}

impl RowKind {
    fn heading(&self, field: &str) -> &'static str {
        let entry = self.headings.iter().find(|(name, _)| *name == field);
        entry.map_or("", |(_, heading)| *heading)
    }

    /// A row whose fields hold their own headings, from which a template makes the header.
    fn heading_row(&self) -> RowFields {
        self.headings
            .iter()
            .map(|&(field, heading)| (field, Value::from(heading)))
            .collect()
    }
}

/// The heading of a column with a label: the last part of its key, as words
/// (`formatter.SubHeaderContext`).
fn label_heading(key: &str) -> String {
    let last_part = key.rsplit('.').next().unwrap_or(key);
    last_part.replace(['-', '_'], " ")
}

/// Renders rows with a template, and limits the size of all of them together.
struct RowRenderer<'k> {
    kind: &'k RowKind,
    rendered_bytes: usize,
}

impl RowRenderer<'_> {
    fn render_header(&mut self, template: &Template) -> Result<String, CommandOutput> {
        self.render(template, self.kind.heading_row(), Some(&label_heading))
    }

    fn render_row(
        &mut self,
        template: &Template,
        row: RowContent<'_>,
    ) -> Result<String, CommandOutput> {
        let Some(labels) = row.labels else {
            return self.render(template, row.fields, None);
        };
        let value_of = |key: &str| labels.get(key).cloned().unwrap_or_default();
        self.render(template, row.fields, Some(&value_of))
    }

    fn render(
        &mut self,
        template: &Template,
        fields: RowFields,
        label_method: Option<LabelMethod<'_>>,
    ) -> Result<String, CommandOutput> {
        let kind = self.kind;
        let to_output = |error: Classified| {
            let reworded = error.map(|it| it.replacen(TEMPLATE_ERROR, kind.template_error, 1));
            CommandOutput::from(reworded)
        };

        let row = object(fields);
        let rendered = match label_method {
            Some(method) => template.render_with_labels(&row, kind.type_name, method),
            None => template.render(&row, kind.type_name),
        };
        let text = rendered.map_err(to_output)?;

        self.rendered_bytes += text.len();
        check_size(self.rendered_bytes).map_err(to_output)?;
        Ok(text)
    }
}

/// Renders the rows of a list. `quiet` reduces the default table to the ids.
fn print_rows(
    kind: &RowKind,
    rows: &mut dyn Iterator<Item = RowContent<'_>>,
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    let mut renderer = RowRenderer {
        kind,
        rendered_bytes: 0,
    };

    match format {
        Format::Table if quiet => Ok(rows
            .map(|mut row| take_cell(&mut row.fields, "ID") + "\n")
            .collect()),
        Format::Table => Ok(default_table(kind, rows)),
        Format::TableOf(template) => {
            let header = renderer.render_header(template)?;
            let mut table = TextTable::new(header.split('\t'));
            for row in rows {
                table.line(renderer.render_row(template, row)?.split('\t'));
            }
            Ok(table.render())
        }
        Format::Json => Ok(rows
            .map(|row| object(row.fields).to_string() + "\n")
            .collect()),
        Format::Template(template) => rows
            .map(|row| Ok(renderer.render_row(template, row)? + "\n"))
            .collect(),
    }
}

fn default_table(kind: &RowKind, rows: &mut dyn Iterator<Item = RowContent<'_>>) -> String {
    let mut table = TextTable::new(kind.columns.iter().map(|field| kind.heading(field)));
    for mut row in rows {
        table.line(
            kind.columns
                .iter()
                .map(|field| take_cell(&mut row.fields, field)),
        );
    }
    table.render()
}

/// Takes the text of a field; empty if there is no such field.
fn take_cell(fields: &mut RowFields, name: &str) -> String {
    match fields.iter_mut().find(|(field, _)| *field == name) {
        Some((_, Value::String(text))) => std::mem::take(text),
        Some((_, value)) => value.to_string(),
        None => String::new(),
    }
}

/// A row as a JSON object.
fn object(row: RowFields) -> Value {
    let fields = row
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value));
    Value::Object(fields.collect_tree())
}
