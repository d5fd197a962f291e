//! The output of list commands.

use crate::docker::cli::CommandOutput;
use crate::docker::cli::print::Format;
use crate::state::context::Context;

/// Renders a list, unless the output is discarded. Templates are always executed, because they can
/// fail.
pub(super) fn print_list(
    context: &Context,
    format: &Format,
    render: impl FnOnce() -> Result<String, CommandOutput>,
) -> CommandOutput {
    if context.discards_output && *format == Format::Table {
        return CommandOutput::default();
    }
    render().map_or_else(|refusal| refusal, CommandOutput::printed)
}
