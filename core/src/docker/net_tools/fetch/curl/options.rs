//! The options of `curl`. They are the same for a port and for the socket of an engine.

use super::EXIT_USAGE;
use crate::base::collections::VecDeque;
use crate::docker::cli::CommandOutput;
use crate::docker::net_tools::fetch::parse_timeout_ns;
use crate::shell::ParsedOptions;

/// The hint after usage errors.
const HINT: &str = "curl: try 'curl --help' or 'curl --manual' for more information";

/// The variables of `--write-out`.
pub(super) const VARIABLES: [&str; 4] = ["http_code", "response_code", "time_total", "remote_ip"];

/// A parsed `curl` command.
#[derive(Clone, Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent options"
)]
pub(super) struct CurlOptions {
    /// The URLs left to fetch, starting with the current one.
    pub(super) urls: VecDeque<String>,
    /// `--unix-socket`: where to connect to, instead of the host of the URL.
    pub(super) socket: Option<String>,
    /// `--request`, or `HEAD` for `--head`.
    pub(super) method: Option<String>,
    /// `--data`
    pub(super) body: Option<String>,
    /// `--header`: names in lower case, and values.
    pub(super) headers: Vec<(String, String)>,
    /// `--include`: the status and the headers are printed before the body.
    pub(super) shows_head: bool,
    pub(super) is_silent: bool,
    pub(super) shows_errors: bool,
    /// `--fail`: HTTP errors fail the command.
    pub(super) fails: bool,
    /// `--output`: the files for the next pages, one each. The others go to the terminal.
    pub(super) outputs: VecDeque<String>,
    /// `--write-out`: the text to print after each request.
    pub(super) write_out: String,
    /// `--max-time`: the timeout of each request.
    pub(super) max_ns: Option<u64>,
    /// `--connect-timeout`.
    pub(super) connect_ns: Option<u64>,
}

/// The error for an option that is used wrongly.
pub(in crate::docker) fn misuse(option: &str, why: &str) -> CommandOutput {
    CommandOutput::refused(format!("curl: option {option}: {why}\n{HINT}"))
        .with_exit_code(EXIT_USAGE)
}

impl CurlOptions {
    pub(super) fn parse(given: &ParsedOptions) -> Result<Self, CommandOutput> {
        let mut options = Self {
            urls: given.operands.clone().into(),
            ..Self::default()
        };
        for (option, value) in given.all() {
            options.set(option, value)?;
        }

        if options.urls.is_empty() {
            return Err(CommandOutput::refused(HINT).with_exit_code(EXIT_USAGE));
        }
        Ok(options)
    }

    /// The method of its requests.
    pub(super) fn method(&self) -> &str {
        let implied = if self.body.is_some() { "POST" } else { "GET" };
        self.method.as_deref().unwrap_or(implied)
    }

    /// Applies one option, given by its short name if it has one.
    fn set(&mut self, option: &str, value: &str) -> Result<(), CommandOutput> {
        match option {
            "-d" | "-H" | "-w" if value.starts_with('@') => {
                return Err(not_simulated(
                    option,
                    "@FILE is not simulated: pass \"$(cat FILE)\"",
                ));
            }
            "-s" => self.is_silent = true,
            "-S" => self.shows_errors = true,
            "-f" => self.fails = true,
            "--unix-socket" => self.socket = Some(value.to_owned()),
            "-X" => self.method = Some(value.to_owned()),
            "-i" => self.shows_head = true,
            "-I" => {
                self.shows_head = true;
                self.method = Some("HEAD".to_owned());
            }
            "-H" => {
                // A text without a colon is no header, and is ignored.
                if let Some((name, value)) = value.split_once(':') {
                    self.headers
                        .push((name.to_ascii_lowercase(), value.trim().to_owned()));
                }
            }
            "-d" | "--data-raw" => {
                self.body = Some(match self.body.take() {
                    Some(before) => format!("{before}&{value}"),
                    None => value.to_owned(),
                });
            }
            "-o" => self.outputs.push_back(value.to_owned()),
            "-w" => {
                if let Some(name) = unknown_variable(value) {
                    return Err(not_simulated(
                        option,
                        &format!("%{{{name}}} is not simulated"),
                    ));
                }
                value.clone_into(&mut self.write_out);
            }
            "-m" => self.max_ns = Some(timeout_ns(option, value)?),
            "--connect-timeout" => self.connect_ns = Some(timeout_ns(option, value)?),
            // The other accepted options have no effect in the simulation.
            _ => {}
        }
        Ok(())
    }
}

fn timeout_ns(option: &str, value: &str) -> Result<u64, CommandOutput> {
    parse_timeout_ns(value).ok_or_else(|| misuse(option, "expected a proper numerical parameter"))
}

fn not_simulated(option: &str, why: &str) -> CommandOutput {
    CommandOutput::not_simulated(format!("curl {option} {why}")).with_exit_code(EXIT_USAGE)
}

/// The first `%{NAME}` in the text of `--write-out` that is not simulated.
fn unknown_variable(format: &str) -> Option<&str> {
    format
        .split("%{")
        .skip(1)
        .filter_map(|part| part.split_once('}'))
        .map(|(name, _)| name)
        .find(|name| !VARIABLES.contains(name))
}
