//! The output of list commands.

use crate::context::Context;
use crate::docker::Outcome;
use crate::docker::print::Format;

/// Renders a list, unless the output is discarded. Templates are always executed, because they can fail.
pub(super) fn print_list(
    context: &Context,
    format: &Format,
    render: impl FnOnce() -> Result<String, Outcome>,
) -> Outcome {
    if context.discards_output && *format == Format::Table {
        return Outcome::default();
    }
    render().map_or_else(|refusal| refusal, Outcome::printed)
}
