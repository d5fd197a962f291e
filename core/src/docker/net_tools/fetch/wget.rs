//! `wget` in a container: its options, and what it prints.
//!
//! Upstream: busybox 1.35 `networking/wget.c`, which was run against servers that answer, refuse
//! and close the connection. The error texts are those of musl, as in images based on Alpine.
//!
//! Left out: all but the common options for checking a service.

use std::fmt::Write as _;
use std::net::Ipv4Addr;

use super::{BadUrl, Fetch, Fetched, HTTP_PORT, HttpClient, Url, parse_timeout_ns, write_file};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::node::mesh::{Asker, ConnectResult};
use crate::shell::ParsedOptions;
use crate::swarm::Swarm;

/// The default timeout of wget.
const TIMEOUT_NS: u64 = 900 * SECOND;
const PROGRESS_BAR_WIDTH: usize = 32;

/// A running `wget` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Wget {
    fetch: Fetch,
    is_quiet: bool,
    /// `--spider`: only checks that the page exists.
    is_spider: bool,
    /// The output file; `-` is the terminal.
    output: Option<String>,
    printed: CommandOutput,
}

fn failed(text: &str) -> CommandOutput {
    CommandOutput::refused(format!("wget: {text}"))
}

/// Parses the only operand as a URL.
fn url_operand(swarm: &Swarm, options: &ParsedOptions) -> Result<Url, CommandOutput> {
    match &options.operands[..] {
        [] => Err(failed(
            "no address is given; usage: wget [-q] [-O FILE] [-T SEC] [--spider] URL",
        )),
        [url] => Url::parse(url, swarm).map_err(|error| match error {
            BadUrl::Port(port) => failed(&format!("bad port '{port}'")),
            BadUrl::Scheme(scheme) => {
                CommandOutput::not_simulated(format!("wget: {scheme} is not simulated yet"))
            }
        }),
        _ => Err(CommandOutput::not_simulated(
            "wget with several URLs is not simulated",
        )),
    }
}

/// Starts a `wget` command.
pub(in crate::docker) fn start(
    swarm: &Swarm,
    asker: Asker,
    options: &ParsedOptions,
) -> Result<HttpClient, CommandOutput> {
    let timeout_ns = match options.value("-T") {
        Some(text) => parse_timeout_ns(text).ok_or_else(|| failed("invalid number"))?,
        None => TIMEOUT_NS,
    };
    let url = url_operand(swarm, options)?;

    let wget = Wget {
        fetch: Fetch {
            tries_all: false,
            ..Fetch::new(swarm, asker, url, timeout_ns)
        },
        is_quiet: options.has("-q"),
        is_spider: options.has("--spider"),
        output: options.value("-O").map(str::to_owned),
        printed: CommandOutput::default(),
    };
    Ok(HttpClient::Wget(wget))
}

impl Wget {
    /// Continues as far as possible at the current time. Returns the outcome or the time of the
    /// next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        let fetched = self.fetch.poll(swarm)?;

        // wget tries only the first address of a name. An unknown name has none.
        let address = self.fetch.addresses.front().map(|(address, _)| *address);
        if let Some(address) = address {
            self.say_connecting(address);
        }

        let address = address.map_or_else(String::new, |address| address.to_string());
        let error = match fetched {
            Fetched::Page(page) if page.status >= 400 => {
                self.printed.stderr += &page.note;
                let status = format!("{} {}", page.status, page.reason());
                format!("server returned error: HTTP/1.1 {status}")
            }
            Fetched::Page(page) => {
                self.save(swarm, &page.body);
                self.printed.stderr += &page.note;
                return Ok(std::mem::take(&mut self.printed));
            }
            Fetched::NotTls => "TLS handshake failed: the port speaks plain HTTP".to_owned(),
            Fetched::UnknownHost => format!("bad address '{}'", self.fetch.url.host),
            Fetched::Closed(ConnectResult::Unreachable) => {
                format!("can't connect to remote host ({address}): Host is unreachable")
            }
            Fetched::Closed(_) => {
                format!("can't connect to remote host ({address}): Connection refused")
            }
            Fetched::SynTimeout => {
                format!("can't connect to remote host ({address}): Operation timed out")
            }
            Fetched::ConnectTimeout | Fetched::RequestTimeout { .. } => {
                "download timed out".to_owned()
            }
            Fetched::Dropped => "error getting response".to_owned(),
        };

        let _ = writeln!(self.printed.stderr, "wget: {error}");
        self.printed.exit_code = 1;
        Ok(std::mem::take(&mut self.printed))
    }

    fn say_connecting(&mut self, address: Ipv4Addr) {
        let Url { host, port, .. } = &self.fetch.url;
        let line = match *port {
            HTTP_PORT => format!("Connecting to {host} ({address}:{port})"),
            _ => format!("Connecting to {host}:{port} ({address}:{port})"),
        };
        self.say(&line);
    }

    fn say(&mut self, text: &str) {
        if !self.is_quiet {
            let _ = writeln!(self.printed.stderr, "{text}");
        }
    }

    /// The name of `-O`, or else the last part of the path.
    fn output_name(&self) -> &str {
        if let Some(name) = &self.output {
            return name;
        }
        match self.fetch.url.path.rsplit('/').next() {
            None | Some("") => "index.html",
            Some(name) => name,
        }
    }

    /// Writes the page to the output file or the terminal, and prints the progress. A file that
    /// cannot be written fails the command.
    fn save(&mut self, swarm: &mut Swarm, page: &str) {
        if self.is_spider {
            return self.say("remote file exists");
        }

        let name = self.output_name().to_owned();
        if name == "-" {
            self.say("writing to stdout");
            self.printed.stdout.push_str(page);
            self.say_progress(&name, page.len());
            self.say("written to stdout");
            return;
        }

        self.say(&format!("saving to '{name}'"));
        if let Err(why) = write_file(swarm, self.fetch.asker, &name, page) {
            // A container's error is `FILE: REASON`. That of a machine is the simulator's own.
            let is_in_container = self.fetch.asker.container.is_some();
            let verb = if is_in_container { "can't open " } else { "" };
            let error = why.map(|why| format!("wget: {verb}{why}"));
            self.printed.append(&error.into());
            return;
        }
        self.say_progress(&name, page.len());
        self.say(&format!("'{name}' saved"));
    }

    fn say_progress(&mut self, name: &str, bytes: usize) {
        let bar = "*".repeat(PROGRESS_BAR_WIDTH);
        self.say(&format!("{name:<20} 100% |{bar}| {bytes:>5}  0:00:00 ETA"));
    }
}
