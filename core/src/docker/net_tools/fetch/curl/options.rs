//! The options of `curl`. They are the same for a port and for the socket of an engine.

use crate::base::collections::VecDeque;
use crate::docker::cli::CommandOutput;
use crate::docker::net_tools::fetch::seconds;

/// The hint after usage errors.
const HINT: &str = "curl: try 'curl --help' or 'curl --manual' for more information";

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
    /// `--output`: the file for the pages, instead of the terminal.
    pub(super) output: Option<String>,
    /// `--write-out`: the text to print after each request.
    pub(super) write_out: String,
    /// `--max-time`: the timeout of each request.
    pub(super) max_ns: Option<u64>,
    /// `--connect-timeout`.
    pub(super) connect_ns: Option<u64>,
}

impl CurlOptions {
    pub(super) fn parse(arguments: &[&str]) -> Result<Self, CommandOutput> {
        let mut options = Self::default();
        let mut arguments = arguments.iter().copied();
        while let Some(argument) = arguments.next() {
            match argument.strip_prefix('-') {
                None | Some("") => options.urls.push_back(argument.to_owned()),
                Some(long) if long.starts_with('-') => {
                    options.set(argument, || arguments.next().map(str::to_owned))?;
                }
                Some(letters) => options.set_letters(letters, &mut arguments)?,
            }
        }
        if options.urls.is_empty() {
            return Err(CommandOutput::refused(HINT).with_exit_code(2));
        }
        Ok(options)
    }

    /// The method of its requests.
    pub(super) fn method(&self) -> &str {
        let implied = if self.body.is_some() { "POST" } else { "GET" };
        self.method.as_deref().unwrap_or(implied)
    }

    /// Parses short options after one dash. The last one can be followed by its value, as in `-sm5`.
    fn set_letters<'a>(
        &mut self,
        letters: &str,
        arguments: &mut impl Iterator<Item = &'a str>,
    ) -> Result<(), CommandOutput> {
        for (at, letter) in letters.char_indices() {
            let behind = &letters[at + letter.len_utf8()..];
            let mut has_value = false;
            self.set(&format!("-{letter}"), || {
                has_value = true;
                if behind.is_empty() {
                    arguments.next().map(str::to_owned)
                } else {
                    Some(behind.to_owned())
                }
            })?;
            if has_value {
                break;
            }
        }
        Ok(())
    }

    fn set(
        &mut self,
        option: &str,
        value: impl FnOnce() -> Option<String>,
    ) -> Result<(), CommandOutput> {
        let value = || {
            value().ok_or_else(|| {
                let text = format!("curl: option {option}: requires parameter\n{HINT}");
                CommandOutput::refused(text).with_exit_code(2)
            })
        };
        let time = |text: String| {
            seconds(&text).ok_or_else(|| {
                let text =
                    format!("curl: option {option}: expected a proper numerical parameter\n{HINT}");
                CommandOutput::refused(text).with_exit_code(2)
            })
        };
        match option {
            "-s" | "--silent" => self.is_silent = true,
            "-S" | "--show-error" => self.shows_errors = true,
            "-f" | "--fail" => self.fails = true,
            // These make no difference: no server redirects, no URL is a pattern, and there is only IPv4.
            "-L" | "--location" | "-4" | "--ipv4" | "-N" | "--no-buffer" | "-g" | "--globoff" => {}
            "--unix-socket" => self.socket = Some(value()?),
            "-X" | "--request" => self.method = Some(value()?),
            "-i" | "--include" => self.shows_head = true,
            "-I" | "--head" => (self.shows_head, self.method) = (true, Some("HEAD".to_owned())),
            "-H" | "--header" => {
                if let Some((name, value)) = value()?.split_once(':') {
                    self.headers
                        .push((name.to_ascii_lowercase(), value.trim().to_owned()));
                }
            }
            "-d" | "--data" | "--data-binary" | "--data-raw" => {
                let data = value()?;
                if data.starts_with('@') && option != "--data-raw" {
                    let text =
                        format!("curl {option} @FILE is not simulated: pass \"$(cat FILE)\"");
                    return Err(CommandOutput::not_simulated(text).with_exit_code(2));
                }
                self.body = Some(match self.body.take() {
                    Some(before) => format!("{before}&{data}"),
                    None => data,
                });
            }
            "-o" | "--output" => self.output = Some(value()?),
            "-w" | "--write-out" => self.write_out = value()?,
            "-m" | "--max-time" => self.max_ns = Some(time(value()?)?),
            "--connect-timeout" => self.connect_ns = Some(time(value()?)?),
            option => {
                let text = format!("curl {option} is not simulated yet");
                return Err(CommandOutput::not_simulated(text).with_exit_code(2));
            }
        }
        Ok(())
    }
}
