//! What `curl` prints about a transfer, however that was made.

use std::fmt::Write as _;

use super::options::{CurlOptions, VARIABLES};
use crate::base::classified::Classified;
use crate::docker::cli::CommandOutput;

/// The exit code for a mistake on the command line.
pub(in crate::docker) const EXIT_USAGE: u8 = 2;

/// A request that has ended.
pub(super) struct Transfer<'t> {
    pub(super) result: Result<Received<'t>, CurlError>,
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

/// The exit codes of transfers that fail.
#[derive(Clone, Copy)]
pub(super) enum CurlErrorCode {
    UnsupportedProtocol = 1,
    MalformedUrl = 3,
    UnknownHost = 6,
    CouldNotConnect = 7,
    HttpStatus = 22,
    WriteFailed = 23,
    TimedOut = 28,
    TlsHandshake = 35,
    EmptyReply = 52,
}

impl CurlErrorCode {
    pub(super) fn with(self, message: impl Into<String>) -> CurlError {
        CurlError {
            code: self,
            message: message.into(),
        }
    }
}

pub(super) struct CurlError {
    code: CurlErrorCode,
    message: String,
}

impl CurlError {
    /// The error after `--max-time` on an open connection.
    pub(super) fn response_timeout(elapsed_ms: u64) -> Self {
        CurlErrorCode::TimedOut.with(format!(
            "Operation timed out after {elapsed_ms} milliseconds with 0 bytes received"
        ))
    }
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
        if let Err(error) = result.and_then(|it| self.deliver(&it, printed, save)) {
            self.fail(printed, &error);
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

    /// Writes a response to the terminal, or to the file of `--output`.
    fn deliver(
        &self,
        received: &Received<'_>,
        printed: &mut CommandOutput,
        save: SaveFile<'_>,
    ) -> Result<(), CurlError> {
        if self.fails && received.status >= 400 {
            let message = format!("The requested URL returned error: {}", received.status);
            return Err(CurlErrorCode::HttpStatus.with(message));
        }

        let head = if self.shows_head { &received.head } else { "" };
        let text = format!("{head}{}", received.body);
        match self.outputs.front().map(String::as_str) {
            None | Some("-") => printed.stdout += &text,
            Some(name) => save(name, &text).map_err(|why| {
                if why.is_unsupported {
                    CurlErrorCode::WriteFailed.with(why.error)
                } else {
                    CurlErrorCode::WriteFailed.with("Failure writing output to destination")
                }
            })?,
        }
        Ok(())
    }

    pub(super) fn fail(&self, printed: &mut CommandOutput, error: &CurlError) {
        let code = error.code as u8;
        if !self.is_silent || self.shows_errors {
            let _ = writeln!(printed.stderr, "curl: ({code}) {}", error.message);
        }
        printed.exit_code = code;
    }
}
