//! The parsed commands of `docker config` and `docker secret`, which differ only in their messages.
//!
//! Upstream: docker/cli `cli/command/{config,secret}`.

use super::CommandOutput;
use super::flags::Matches;
use super::print::{Format, InspectFormat};
use super::service::key_values;
use super::values::ListFilter;
use crate::state::model::Labels;

/// A command of `docker config` or `docker secret`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DataCommand {
    /// `create`
    Create(DataCreate),
    /// `inspect`
    Inspect {
        /// The objects as they were typed.
        names: Vec<String>,
        /// The output format.
        format: InspectFormat,
    },
    /// `ls`
    Ls {
        /// The filters; several with the same key are alternatives.
        filters: Vec<ListFilter>,
        /// The output format.
        format: Format,
        /// Print only IDs.
        quiet: bool,
    },
    /// `rm`
    Rm {
        /// The objects as they were typed.
        names: Vec<String>,
    },
}

/// A config or a secret to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DataCreate {
    /// The object's name.
    pub name: String,
    /// The file with its content; `-` for standard input, none without an argument.
    pub file: Option<String>,
    /// The object's labels.
    pub labels: Labels,
    /// The template driver; empty for none.
    pub template_driver: String,
    /// The driver of an external secret; empty for none.
    pub driver: String,
}

impl DataCommand {
    /// Parses the flags of a command.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        let names = matches.args.clone();
        Ok(match name {
            "create" => Self::Create(DataCreate {
                name: names.first().cloned().unwrap_or_default(),
                file: names.get(1).cloned(),
                labels: key_values(&matches.texts("label")),
                template_driver: matches.text_or_empty("template-driver"),
                driver: matches.text_or_empty("driver"),
            }),
            "inspect" => Self::Inspect {
                names,
                format: InspectFormat::read_with_pretty(matches)?,
            },
            "ls" => Self::Ls {
                filters: matches.filters(),
                format: Format::of_list(matches)?,
                quiet: matches.flag("quiet"),
            },
            "rm" => Self::Rm { names },
            _ => unreachable!("the tree has no other command"),
        })
    }
}
