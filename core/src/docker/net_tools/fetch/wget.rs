//! `wget` in a container: its options, and what it prints.
//!
//! Upstream: busybox 1.35 `networking/wget.c`, which was run against servers that answer, refuse
//! and close the connection. The error texts are those of musl, as in images based on Alpine.
//!
//! Left out: all but the common options for checking a service.

use std::fmt::Write as _;

use super::{BadUrl, Fetch, Fetched, HttpClient, Url, seconds, write_file};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::node::mesh::{Asker, ConnectResult};
use crate::shell::ParsedOptions;
use crate::swarm::Swarm;

/// The default timeout of wget.
const TIMEOUT_NS: u64 = 900 * SECOND;

/// A running `wget` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Wget {
    fetch: Fetch,
    is_quiet: bool,
    /// `--spider`: only checks that the page exists.
    is_spider: bool,
    /// The output file; `-` is the terminal.
    output: Option<String>,
    /// Whether it has printed the address that it connects to.
    has_begun: bool,
    printed: CommandOutput,
}

fn failed(text: &str) -> CommandOutput {
    CommandOutput::refused(format!("wget: {text}"))
}

/// Starts a `wget` command.
pub(in crate::docker) fn start(
    swarm: &Swarm,
    asker: Asker,
    options: &ParsedOptions,
) -> Result<HttpClient, CommandOutput> {
    let timeout_ns = options.value("-T").map_or(Some(TIMEOUT_NS), seconds);
    let timeout_ns = timeout_ns.ok_or_else(|| failed("invalid number"))?;
    let url = match &options.operands[..] {
        [url] => url,
        [] => {
            return Err(failed(
                "no address is given; usage: wget [-q] [-O FILE] [-T SEC] [--spider] URL",
            ));
        }
        _ => {
            let text = "wget with several URLs is not simulated";
            return Err(CommandOutput::not_simulated(text));
        }
    };
    let url = match Url::parse(url, swarm) {
        Ok(url) => url,
        Err(BadUrl::Port(port)) => return Err(failed(&format!("bad port '{port}'"))),
        Err(BadUrl::Scheme(scheme)) => {
            return Err(CommandOutput::not_simulated(format!(
                "wget: {scheme} is not simulated yet"
            )));
        }
    };
    let fetch = Fetch::new(swarm, asker, url, (timeout_ns, u64::MAX));
    let wget = Wget {
        fetch: Fetch {
            tries_all: false,
            ..fetch
        },
        is_quiet: options.has("-q"),
        is_spider: options.has("--spider"),
        output: options.value("-O").map(str::to_owned),
        has_begun: false,
        printed: CommandOutput::default(),
    };
    Ok(HttpClient::Wget(wget))
}

impl Wget {
    /// Continues as far as possible at the current time. Returns the outcome or the time of the
    /// next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        let fetched = self.fetch.poll(swarm);
        let address = self.fetch.addresses.front().map(|(address, _)| *address);
        let Url {
            host, port, path, ..
        } = self.fetch.url.clone();
        if let Some(address) = address
            && !std::mem::replace(&mut self.has_begun, true)
        {
            let with_port = if port == 80 {
                host.clone()
            } else {
                format!("{host}:{port}")
            };
            self.say(&format!("Connecting to {with_port} ({address}:{port})"));
        }
        let address = address.map_or_else(String::new, |address| address.to_string());
        let refused = match fetched? {
            Fetched::Page(page) if page.status >= 400 => {
                self.printed.stderr += &page.note;
                let status = format!("{} {}", page.status, page.reason());
                format!("server returned error: HTTP/1.1 {status}")
            }
            Fetched::Page(page) => {
                self.keep(swarm, &path, &page.body);
                self.printed.stderr += &page.note;
                return Ok(std::mem::take(&mut self.printed));
            }
            Fetched::Plain => "TLS handshake failed: the port speaks plain HTTP".to_owned(),
            Fetched::Nameless => format!("bad address '{host}'"),
            Fetched::Closed(ConnectResult::Unreachable) => {
                format!("can't connect to remote host ({address}): Host is unreachable")
            }
            Fetched::Closed(_) => {
                format!("can't connect to remote host ({address}): Connection refused")
            }
            Fetched::Silent => {
                format!("can't connect to remote host ({address}): Operation timed out")
            }
            Fetched::NoConnection | Fetched::Late(_) => "download timed out".to_owned(),
            Fetched::Dropped => "error getting response".to_owned(),
        };
        let _ = writeln!(self.printed.stderr, "wget: {refused}");
        self.printed.exit_code = 1;
        Ok(std::mem::take(&mut self.printed))
    }

    fn say(&mut self, text: &str) {
        if !self.is_quiet {
            let _ = writeln!(self.printed.stderr, "{text}");
        }
    }

    /// Writes the page to the output file or the terminal.
    fn keep(&mut self, swarm: &mut Swarm, path: &str, page: &str) {
        if self.is_spider {
            return self.say("remote file exists");
        }
        let own = path.rsplit('/').next().filter(|name| !name.is_empty());
        let own = own.unwrap_or("index.html").to_owned();
        let name = self.output.take().unwrap_or(own);
        let is_terminal = name == "-";
        if is_terminal {
            self.say("writing to stdout");
            self.printed.stdout.push_str(page);
        } else {
            self.say(&format!("saving to '{name}'"));
            if let Err(why) = write_file(swarm, self.fetch.asker, &name, page) {
                let verb = if self.fetch.asker.container.is_some() {
                    "can't open "
                } else {
                    ""
                };
                return self
                    .printed
                    .append(&why.map(|why| format!("wget: {verb}{why}")).into());
            }
        }
        let (bar, count) = ("*".repeat(32), page.len());
        self.say(&format!("{name:<20} 100% |{bar}| {count:>5}  0:00:00 ETA"));
        self.say(&if is_terminal {
            "written to stdout".to_owned()
        } else {
            format!("'{name}' saved")
        });
    }
}
