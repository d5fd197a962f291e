//! `docker config` and `docker secret`: lists and `inspect --pretty` (docker/cli
//! `cli/command/{config,secret}/formatter.go`).

use std::fmt::Write as _;

use serde_json::Value;

use super::fields::label_list;
use super::format::{Format, Row, RowFields, list};
use super::natural;
use crate::base::collections::StableSort as _;
use crate::base::time::{SimTime, human_age};
use crate::docker::cli::CommandOutput;
use crate::state::model::{Annotations, Labels, Meta};

/// A config or a secret in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct DataRow {
    /// The full ID.
    pub id: String,
    /// Name.
    pub name: String,
    /// Labels.
    pub labels: Labels,
    /// The time since its creation, in nanoseconds.
    pub created_ago_ns: u64,
    /// The time since its last update, in nanoseconds.
    pub updated_ago_ns: u64,
}

impl DataRow {
    fn all_fields(&self) -> RowFields {
        let ago = |age_ns| Value::from(format!("{} ago", human_age(age_ns)));
        RowFields::from([
            ("ID", Value::from(self.id.as_str())),
            ("Name", Value::from(self.name.as_str())),
            ("CreatedAt", ago(self.created_ago_ns)),
            ("UpdatedAt", ago(self.updated_ago_ns)),
            ("Labels", Value::from(label_list(&self.labels))),
        ])
    }
}

struct ConfigRow(DataRow);
struct SecretRow(DataRow);

impl Row for ConfigRow {
    const TYPE_NAME: &'static str = "*config.configContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "ID"),
        ("Name", "NAME"),
        ("CreatedAt", "CREATED"),
        ("UpdatedAt", "UPDATED"),
        ("Labels", "LABELS"),
    ];
    const COLUMNS: &'static [&'static str] = &["ID", "Name", "CreatedAt", "UpdatedAt"];

    fn fields(&self) -> RowFields {
        self.0.all_fields()
    }

    fn template_labels(&self) -> Option<&Labels> {
        Some(&self.0.labels)
    }
}

impl Row for SecretRow {
    const TYPE_NAME: &'static str = "*secret.secretContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "ID"),
        ("Name", "NAME"),
        ("Driver", "DRIVER"),
        ("CreatedAt", "CREATED"),
        ("UpdatedAt", "UPDATED"),
        ("Labels", "LABELS"),
    ];
    const COLUMNS: &'static [&'static str] = &["ID", "Name", "Driver", "CreatedAt", "UpdatedAt"];

    fn fields(&self) -> RowFields {
        let mut fields = self.0.all_fields();
        fields.push(("Driver", Value::from("")));
        fields
    }

    fn template_labels(&self) -> Option<&Labels> {
        Some(&self.0.labels)
    }
}

/// Prints configs in the natural order of their names.
pub(crate) fn config_ls(
    rows: Vec<DataRow>,
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    let rows: Vec<_> = sorted(rows).into_iter().map(ConfigRow).collect();
    list(&rows, format, quiet)
}

/// Prints secrets in the natural order of their names.
pub(crate) fn secret_ls(
    rows: Vec<DataRow>,
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    let rows: Vec<_> = sorted(rows).into_iter().map(SecretRow).collect();
    list(&rows, format, quiet)
}

fn sorted(mut rows: Vec<DataRow>) -> Vec<DataRow> {
    rows.order_by(|a, b| natural(&a.name, &b.name));
    rows
}

/// A config or a secret for `inspect --pretty`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DataPretty {
    /// The full ID.
    pub id: String,
    /// Version and times.
    pub meta: Meta,
    /// Name and labels.
    pub annotations: Annotations,
    /// The config's data; none for a secret.
    pub data: Option<Vec<u8>>,
}

/// Prints objects for `inspect --pretty`.
pub(crate) fn data_pretty(objects: &[DataPretty]) -> String {
    let mut text = String::new();
    for object in objects {
        match &object.data {
            Some(data) => write_config(&mut text, object, data),
            None => write_secret(&mut text, object),
        }
        text.push('\n');
    }
    text
}

fn write_secret(text: &mut String, secret: &DataPretty) {
    let name = &secret.annotations.name;
    let _ = writeln!(
        text,
        "ID:              {}\nName:              {name}",
        secret.id
    );
    write_labels(text, &secret.annotations.labels);
    let _ = writeln!(
        text,
        "Driver:            \nCreated at:        {}\nUpdated at:        {}",
        pretty_time(secret.meta.created_at),
        pretty_time(secret.meta.updated_at)
    );
}

fn write_config(text: &mut String, config: &DataPretty, data: &[u8]) {
    let name = &config.annotations.name;
    let _ = writeln!(text, "ID:\t\t\t{}\nName:\t\t\t{name}", config.id);
    write_labels(text, &config.annotations.labels);
    let _ = writeln!(
        text,
        "Created at:            \t{}\nUpdated at:            \t{}\nData:\n{}",
        pretty_time(config.meta.created_at),
        pretty_time(config.meta.updated_at),
        String::from_utf8_lossy(data)
    );
}

fn write_labels(text: &mut String, labels: &Labels) {
    if labels.is_empty() {
        return;
    }
    text.push_str("Labels:\n");
    for (key, value) in labels {
        let equals = if value.is_empty() { "" } else { "=" };
        let _ = writeln!(text, " - {key}{equals}{value}");
    }
}

/// A time as Go prints it, in lower case as in the client's templates.
fn pretty_time(time: SimTime) -> String {
    time.to_rfc3339()
        .replace('T', " ")
        .replace('Z', " +0000 utc")
}
