//! Arguments of `swarmlab example`.

use clap::Args;

pub(super) const HELP: &str = "\
Examples:
  swarmlab example
  swarmlab example drain-and-return > drain.yaml
  swarmlab run drain.yaml";

#[derive(Debug, Args)]
pub(crate) struct Example {
    /// Name of the example; default: list all
    #[arg(value_name = "NAME")]
    pub(crate) name: Option<String>,
}
