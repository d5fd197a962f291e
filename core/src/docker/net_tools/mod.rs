//! Programs that use the network, on machines and in containers: `curl`, `wget`, `ping`, `nslookup`
//! and `getent`. `pages` has what web servers answer.

pub(super) mod fetch;
pub(super) mod look_up;
mod pages;
pub(super) mod ping;

use crate::docker::cli::CommandOutput;
use crate::shell::{Call, OptionError, Outside, ParsedOptions, name_of};

/// The options and operands of one of these programs, or what it prints instead.
pub(super) fn options_of(call: &Call) -> Result<ParsedOptions, CommandOutput> {
    let name = call.words.first().map_or("", |word| name_of(word));
    let is_curl = call.program == Some(Outside::Curl);

    call.options().map_err(|error| {
        let output = match &error {
            OptionError::Unknown(_) => {
                CommandOutput::not_simulated(format!("{name} {} yet", error.text()))
            }
            OptionError::NoValue(option) if is_curl => {
                fetch::curl::misuse(option, "requires parameter")
            }
            OptionError::NoValue(_) => CommandOutput::refused(format!("{name}: {}", error.text())),
        };
        output.with_exit_code(if is_curl { fetch::curl::EXIT_USAGE } else { 1 })
    })
}
