//! What `curl` prints about a transfer, however that was made.

use std::fmt::Write as _;

use super::options::{CurlOptions, VARIABLES};
use crate::base::classified::Classified;
use crate::docker::cli::CommandOutput;

/// A request that has ended.
pub(super) struct Transfer<'t> {
    /// The response, or curl's exit code and message.
    pub(super) result: Result<Received<'t>, (u8, String)>,
    pub(super) elapsed_ms: u64,
    /// The address of the server; empty if there is none.
    pub(super) address: String,
}

/// A response.
pub(super) struct Received<'t> {
    pub(super) status: u16,
    /// The status line and the headers, with the empty line after them.
    pub(super) head: String,
    pub(super) body: &'t str,
}

/// Writes a file, given its name and its content.
type SaveFile<'s> = &'s mut dyn FnMut(&str, &str) -> Result<(), Classified>;

/// The error after `--max-time` on an open connection.
pub(super) fn timed_out(elapsed_ms: u64) -> (u8, String) {
    (
        28,
        format!("Operation timed out after {elapsed_ms} milliseconds with 0 bytes received"),
    )
}

impl CurlOptions {
    /// Prints a transfer. The exit code is that of the last one.
    pub(super) fn print(
        &self,
        transfer: Transfer<'_>,
        printed: &mut CommandOutput,
        save: SaveFile<'_>,
    ) {
        let Transfer {
            result,
            elapsed_ms: ms,
            address,
        } = transfer;
        let status = format!("{:03}", result.as_ref().map_or(0, |it| it.status));
        printed.exit_code = 0;
        if let Err((code, text)) = result.and_then(|it| self.deliver(&it, printed, save)) {
            self.fail(printed, code, &text);
        }
        if self.write_out.is_empty() {
            return;
        }
        let time = format!("{}.{:03}000", ms / 1_000, ms % 1_000);
        let mut text = self.write_out.replace("\\n", "\n").replace("\\t", "\t");
        for (name, value) in VARIABLES.iter().zip([&status, &status, &time, &address]) {
            text = text.replace(&format!("%{{{name}}}"), value);
        }
        printed.stdout += &text;
    }

    fn deliver(
        &self,
        received: &Received<'_>,
        printed: &mut CommandOutput,
        save: SaveFile<'_>,
    ) -> Result<(), (u8, String)> {
        if self.fails && received.status >= 400 {
            return Err((
                22,
                format!("The requested URL returned error: {}", received.status),
            ));
        }
        let head = if self.shows_head { &received.head } else { "" };
        let text = format!("{head}{}", received.body);
        match self.outputs.front().map(String::as_str) {
            None | Some("-") => printed.stdout += &text,
            Some(name) => save(name, &text).map_err(|why| {
                if why.is_unsupported {
                    (23, why.error)
                } else {
                    (23, "Failure writing output to destination".to_owned())
                }
            })?,
        }
        Ok(())
    }

    pub(super) fn fail(&self, printed: &mut CommandOutput, code: u8, text: &str) {
        if !self.is_silent || self.shows_errors {
            let _ = writeln!(printed.stderr, "curl: ({code}) {text}");
        }
        printed.exit_code = code;
    }
}
