//! `docker service inspect` (docker/cli `cli/command/service/inspect.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::InspectFormat;

/// `docker service inspect`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceInspect {
    /// The services as they were typed.
    pub services: Vec<String>,
    /// The output format.
    pub format: InspectFormat,
}

impl ServiceInspect {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.flag("pretty") && !matches.text_or_empty("format").is_empty() {
            return Err(CommandOutput::refused(
                "--format is incompatible with human friendly format",
            ));
        }
        Ok(Self {
            services: matches.args.clone(),
            format: InspectFormat::read_with_pretty(matches)?,
        })
    }
}
