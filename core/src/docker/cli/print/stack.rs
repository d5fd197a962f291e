//! `docker stack ls` (docker/cli `cli/command/stack/formatter/formatter.go`).

use serde_json::Value;

use super::format::{Format, Row, RowFields, list};
use super::natural;
use crate::base::collections::StableSort as _;
use crate::docker::cli::CommandOutput;

/// A stack in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct StackRow {
    /// Name.
    pub name: String,
    /// The number of its services.
    pub service_count: u64,
}

impl Row for StackRow {
    const TYPE_NAME: &'static str = "*formatter.stackContext";
    const HEADINGS: &'static [(&'static str, &'static str)] =
        &[("Name", "NAME"), ("Services", "SERVICES")];
    const COLUMNS: &'static [&'static str] = &["Name", "Services"];

    fn fields(&self) -> RowFields {
        RowFields::from([
            ("Name", Value::from(self.name.as_str())),
            ("Services", Value::from(self.service_count.to_string())),
        ])
    }
}

/// Prints stacks in the natural order of their names.
pub(crate) fn stack_ls(mut rows: Vec<StackRow>, format: &Format) -> Result<String, CommandOutput> {
    rows.order_by(|a, b| natural(&a.name, &b.name));
    list(&rows, format, false)
}
