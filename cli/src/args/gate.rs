//! Arguments that say which findings fail a command.

use std::path::PathBuf;

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use swarmlab_core::internal::report::finding::FindingSeverity;

#[derive(Debug, Args)]
pub(crate) struct Gate {
    /// File of findings that do not fail the command, each with a reason
    #[arg(long, value_name = "FILE")]
    pub(crate) accepted: Option<PathBuf>,
    /// Fail for exactly the findings of this severity or above that are not accepted
    #[arg(long, value_name = "SEVERITY", value_parser = severity())]
    pub(crate) fail_on: Option<FindingSeverity>,
    /// Add the findings that fail to the file of --accepted, with this reason
    #[arg(long, value_name = "REASON", requires = "accepted", value_parser = reason)]
    pub(crate) write_accepted: Option<String>,
}

fn reason(text: &str) -> Result<String, &'static str> {
    match text.trim() {
        "" => Err("say why the findings are accepted"),
        _ => Ok(text.to_owned()),
    }
}

pub(super) fn severity() -> impl TypedValueParser<Value = FindingSeverity> {
    let names = FindingSeverity::ALL.iter().map(|it| it.as_str());
    PossibleValuesParser::new(names).map(|name| {
        *FindingSeverity::ALL
            .iter()
            .find(|severity| severity.as_str() == name)
            .expect("a possible value")
    })
}
