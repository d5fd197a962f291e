//! Arguments of `swarmlab diagnostic`.

use clap::Args;

#[derive(Debug, Args)]
pub(crate) struct Diagnostic {
    /// Diagnostic code, or a kind of finding such as local-volume; default: list all
    #[arg(value_name = "CODE")]
    pub(crate) code: Option<String>,
}
