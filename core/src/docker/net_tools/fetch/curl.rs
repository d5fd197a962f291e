//! `curl`: its options, and what it prints.
//!
//! Upstream: curl 7.88.1, which was run against servers that answer, refuse, time out and close the
//! connection. Left out: the progress meter that curl prints if its output is not a terminal, and all but the
//! common options for checking a service.

use std::fmt::Write as _;

use super::{BadUrl, Fetch, Fetched, HttpClient, Url, seconds, write_file};
use crate::base::collections::VecDeque;
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::node::mesh::Asker;
use crate::swarm::Swarm;

/// The hint after usage errors.
const HINT: &str = "curl: try 'curl --help' or 'curl --manual' for more information";
/// The default connect timeout of curl.
const CONNECT_NS: u64 = 300 * SECOND;

/// A running `curl` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Curl {
    asker: Asker,
    /// The URLs left to fetch, starting with the current one.
    urls: VecDeque<String>,
    options: CurlOptions,
    printed: CommandOutput,
    fetch: Option<Fetch>,
}

#[derive(Clone, Debug, Default)]
struct CurlOptions {
    is_silent: bool,
    shows_errors: bool,
    /// `--fail`: HTTP errors fail the command.
    fails: bool,
    /// `--output`: the file for the pages, instead of the terminal.
    output: Option<String>,
    /// `--write-out`: the text to print after each request.
    write_out: String,
    /// `--max-time`: the timeout of each request.
    max_ns: Option<u64>,
    /// `--connect-timeout`.
    connect_ns: Option<u64>,
}

/// Starts a `curl` command.
pub(in crate::docker) fn start(
    asker: Asker,
    arguments: &[&str],
) -> Result<HttpClient, CommandOutput> {
    let mut urls = VecDeque::new();
    let mut options = CurlOptions::default();
    let mut arguments = arguments.iter().copied();
    while let Some(argument) = arguments.next() {
        let read = match argument.strip_prefix('-') {
            None | Some("") => {
                urls.push_back(argument.to_owned());
                Ok(())
            }
            Some(long) if long.starts_with('-') => {
                options.set(argument, || arguments.next().map(str::to_owned))
            }
            Some(letters) => options.set_letters(letters, &mut arguments),
        };
        read?;
    }
    if urls.is_empty() {
        return Err(CommandOutput::refused(HINT).with_exit_code(2));
    }
    let curl = Curl {
        asker,
        urls,
        options,
        printed: CommandOutput::default(),
        fetch: None,
    };
    Ok(HttpClient::Curl(curl))
}

impl CurlOptions {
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
            // These make no difference: no server redirects, and there is only IPv4.
            "-L" | "--location" | "-4" | "--ipv4" | "-N" | "--no-buffer" => {}
            "-o" | "--output" => self.output = Some(value()?),
            "-w" | "--write-out" => self.write_out = value()?,
            "-m" | "--max-time" => self.max_ns = Some(time(value()?)?),
            "--connect-timeout" => self.connect_ns = Some(time(value()?)?),
            option => {
                let text = format!("curl {option} is not simulated yet");
                return Err(CommandOutput::refused(text).with_exit_code(2));
            }
        }
        Ok(())
    }
}

impl Curl {
    /// Continues as far as possible at the current time. Returns the outcome or the time of the next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        while let Some(text) = self.urls.front() {
            // The exit code is that of the last URL.
            self.printed.exit_code = match Url::parse(text) {
                Err(bad) => {
                    let (code, text) = match bad {
                        BadUrl::Port(_) => {
                            (3, "URL using bad/illegal format or missing URL".to_owned())
                        }
                        BadUrl::Scheme(scheme) if scheme == "https" => {
                            (35, "https is not simulated yet".to_owned())
                        }
                        BadUrl::Scheme(scheme) => {
                            let what = "not supported or disabled in libcurl";
                            (1, format!("Protocol \"{scheme}\" {what}"))
                        }
                    };
                    self.fail(code, &text)
                }
                Ok(url) => {
                    let options = &self.options;
                    let limits = (
                        options.max_ns.unwrap_or(u64::MAX),
                        options.connect_ns.unwrap_or(CONNECT_NS),
                    );
                    let (asker, fetch) = (self.asker, self.fetch.take());
                    let mut fetch = fetch.unwrap_or_else(|| Fetch::new(swarm, asker, url, limits));
                    match fetch.poll(swarm) {
                        Ok(fetched) => self.tell(swarm, &fetch, &fetched),
                        Err(next_at) => {
                            self.fetch = Some(fetch);
                            return Err(next_at);
                        }
                    }
                }
            };
            self.urls.pop_front();
        }
        Ok(std::mem::take(&mut self.printed))
    }

    fn fail(&mut self, code: u8, text: &str) -> u8 {
        if !self.options.is_silent || self.options.shows_errors {
            let _ = writeln!(self.printed.stderr, "curl: ({code}) {text}");
        }
        code
    }

    /// Prints the result of a request and returns the exit code.
    fn tell(&mut self, swarm: &mut Swarm, fetch: &Fetch, fetched: &Fetched) -> u8 {
        let Url { host, port, .. } = &fetch.url;
        let ms = fetch.elapsed_ms(swarm.kernel.now);
        let no_connection =
            |why: &str| format!("Failed to connect to {host} port {port} after {ms} ms: {why}");
        let mut status = 0;
        let code = match fetched {
            Fetched::Page(page) => {
                status = page.status;
                if self.options.fails && status >= 400 {
                    let text = format!("The requested URL returned error: {status}");
                    self.fail(22, &text)
                } else {
                    self.printed.stderr += &page.note;
                    match &self.options.output {
                        Some(name) => write_file(swarm, self.asker, name, &page.body).map_or_else(
                            |_| self.fail(23, "Failure writing output to destination"),
                            |()| 0,
                        ),
                        None => {
                            self.printed.stdout += &page.body;
                            0
                        }
                    }
                }
            }
            Fetched::Nameless => self.fail(6, &format!("Could not resolve host: {host}")),
            Fetched::Closed(_) => self.fail(7, &no_connection("Couldn't connect to server")),
            Fetched::Silent => self.fail(28, &no_connection("Couldn't connect to server")),
            Fetched::NoConnection => self.fail(28, &no_connection("Timeout was reached")),
            Fetched::Late(false) => {
                self.fail(28, &format!("Connection timed out after {ms} milliseconds"))
            }
            Fetched::Late(true) => {
                let text =
                    format!("Operation timed out after {ms} milliseconds with 0 bytes received");
                self.fail(28, &text)
            }
            Fetched::Dropped => self.fail(52, "Empty reply from server"),
        };
        let address = match (fetch.addresses.front(), status) {
            (Some((address, _)), 1..) => address.to_string(),
            _ => String::new(),
        };
        let text = self.options.write_out.clone();
        self.printed.stdout += &text
            .replace("\\n", "\n")
            .replace("\\t", "\t")
            .replace("%{http_code}", &format!("{status:03}"))
            .replace("%{response_code}", &format!("{status:03}"))
            .replace(
                "%{time_total}",
                &format!("{}.{:03}000", ms / 1_000, ms % 1_000),
            )
            .replace("%{remote_ip}", &address);
        code
    }
}
