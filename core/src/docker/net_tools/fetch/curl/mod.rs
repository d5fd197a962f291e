//! `curl`. `options` and `output` serve both transports: ports here, and the engine in `socket`.
//!
//! Upstream: curl 7.88.1, which was run against servers that answer, refuse, time out and close the
//! connection. Left out: the progress meter that curl prints if its output is not a terminal, and
//! all but the common options for checking a service. Servers in containers ignore bodies, and
//! headers other than `Host`.

mod options;
mod output;
mod socket;

pub(in crate::docker) use options::misuse;
pub(in crate::docker) use output::EXIT_USAGE;
pub(in crate::docker) use socket::SocketCurl;

use options::CurlOptions;
use output::{CurlError, CurlErrorCode, Received, Transfer};

use super::{BadUrl, Fetch, Fetched, HttpClient, NO_TIMEOUT_NS, Url, write_file};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::http::Response;
use crate::docker::net_tools::pages::Page;
use crate::node::mesh::Asker;
use crate::shell::ParsedOptions;
use crate::swarm::Swarm;

/// The default connect timeout of curl.
const CONNECT_NS: u64 = 300 * SECOND;

/// A running `curl` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Curl {
    asker: Asker,
    options: CurlOptions,
    printed: CommandOutput,
    fetch: Option<Fetch>,
    /// The last page. Its text ends with the simulator's note, if there is one.
    pub(in crate::docker) page: Option<Response>,
}

/// Starts a `curl` command.
pub(in crate::docker) fn start(
    asker: Asker,
    options: &ParsedOptions,
) -> Result<HttpClient, CommandOutput> {
    let options = CurlOptions::parse(options)?;
    if options.socket.is_some() {
        return Err(CommandOutput::not_simulated(
            "the socket of an engine is not simulated for the command of a container",
        ));
    }

    Ok(HttpClient::Curl(Curl::new(asker, options)))
}

/// `curl -sS --connect-timeout 1 -m 60 URL`
pub(in crate::docker) fn browse(asker: Asker, url: String) -> HttpClient {
    let options = CurlOptions {
        urls: [url].into(),
        is_silent: true,
        shows_errors: true,
        connect_ns: Some(SECOND),
        max_ns: Some(60 * SECOND),
        ..CurlOptions::default()
    };
    HttpClient::Curl(Curl::new(asker, options))
}

impl Curl {
    fn new(asker: Asker, options: CurlOptions) -> Self {
        Self {
            asker,
            options,
            printed: CommandOutput::default(),
            fetch: None,
            page: None,
        }
    }

    /// Continues as far as possible at the current time. Returns the outcome or the time of the
    /// next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        while let Some(text) = self.options.urls.front() {
            match Url::parse(text, swarm) {
                Err(bad_url) => self.refuse_url(bad_url),
                Ok(url) => {
                    let running = self.fetch.take();
                    let mut fetch = running.unwrap_or_else(|| self.new_fetch(swarm, url));
                    match fetch.poll(swarm) {
                        Ok(fetched) => self.print(swarm, &fetch, &fetched),
                        Err(next_at) => {
                            self.fetch = Some(fetch);
                            return Err(next_at);
                        }
                    }
                }
            }

            self.options.urls.pop_front();
            self.options.outputs.pop_front();
        }
        Ok(std::mem::take(&mut self.printed))
    }

    fn refuse_url(&mut self, bad_url: BadUrl) {
        let error = match bad_url {
            BadUrl::Port(_) => {
                CurlErrorCode::MalformedUrl.with("URL using bad/illegal format or missing URL")
            }
            BadUrl::Scheme(scheme) if scheme == "https" => {
                self.printed.failure = Failure::NotSimulated;
                "curl: https is not simulated yet".clone_into(&mut self.printed.error);
                CurlErrorCode::TlsHandshake.with("https is not simulated yet")
            }
            BadUrl::Scheme(scheme) => {
                let message = format!("Protocol \"{scheme}\" not supported or disabled in libcurl");
                CurlErrorCode::UnsupportedProtocol.with(message)
            }
        };
        self.options.fail(&mut self.printed, &error);
    }

    fn new_fetch(&self, swarm: &Swarm, url: Url) -> Fetch {
        let options = &self.options;
        let host_header = options.headers.iter().rfind(|(name, _)| name == "host");
        let max_ns = options.max_ns.unwrap_or(NO_TIMEOUT_NS);

        Fetch {
            connect_ns: options.connect_ns.unwrap_or(CONNECT_NS),
            method: options.method().to_owned(),
            agent: "curl/7.88.1",
            host: host_header.map(|(_, value)| value.clone()),
            ..Fetch::new(swarm, self.asker, url, max_ns)
        }
    }

    /// Prints the result of a request.
    fn print(&mut self, swarm: &mut Swarm, fetch: &Fetch, fetched: &Fetched) {
        let elapsed_ms = fetch.elapsed_ms(swarm.kernel.now);
        let result = page_or_error(fetched, &fetch.url, elapsed_ms).map(|page| self.receive(page));
        let address = match fetch.addresses.front() {
            Some((address, _)) if result.is_ok() => address.to_string(),
            _ => String::new(),
        };

        let transfer = Transfer {
            result,
            elapsed_ms,
            address,
        };
        let mut save = |name: &str, text: &str| write_file(swarm, self.asker, name, text);
        self.options.print(transfer, &mut self.printed, &mut save);
    }

    /// Keeps a page as the last one, prints its note, and returns what curl gets of it.
    fn receive<'p>(&mut self, page: &'p Page) -> Received<'p> {
        self.printed.stderr += &page.note;
        self.page = Some(Response::plain(
            page.status,
            format!("{}{}", page.body, page.note),
        ));

        let has_body = self.options.method() != "HEAD";
        Received {
            status: page.status,
            head: page.head(),
            body: if has_body { &page.body } else { "" },
        }
    }
}

fn page_or_error<'f>(
    fetched: &'f Fetched,
    url: &Url,
    elapsed_ms: u64,
) -> Result<&'f Page, CurlError> {
    use CurlErrorCode::{CouldNotConnect, EmptyReply, TimedOut, TlsHandshake, UnknownHost};

    let Url { host, port, .. } = url;
    let no_connection =
        |why: &str| format!("Failed to connect to {host} port {port} after {elapsed_ms} ms: {why}");

    Err(match fetched {
        Fetched::Page(page) => return Ok(page),
        Fetched::UnknownHost => UnknownHost.with(format!("Could not resolve host: {host}")),
        Fetched::Closed(_) => CouldNotConnect.with(no_connection("Couldn't connect to server")),
        Fetched::SynTimeout => TimedOut.with(no_connection("Couldn't connect to server")),
        Fetched::ConnectTimeout => TimedOut.with(no_connection("Timeout was reached")),
        Fetched::RequestTimeout { was_connected } if *was_connected => {
            CurlError::response_timeout(elapsed_ms)
        }
        Fetched::RequestTimeout { .. } => TimedOut.with(format!(
            "Connection timed out after {elapsed_ms} milliseconds"
        )),
        Fetched::NotTls => TlsHandshake.with("error:0A00010B:SSL routines::wrong version number"),
        Fetched::Dropped => EmptyReply.with("Empty reply from server"),
    })
}
