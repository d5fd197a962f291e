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
pub(in crate::docker) use socket::SocketCurl;

use options::CurlOptions;
use output::{Received, Transfer, timed_out};

use super::{BadUrl, Fetch, Fetched, HttpClient, Url, write_file};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::http::Response;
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
    /// The last page, with the note about an unknown one as its text.
    pub(in crate::docker) page: Option<Response>,
}

/// Starts a `curl` command.
pub(in crate::docker) fn start(
    asker: Asker,
    options: &ParsedOptions,
) -> Result<HttpClient, CommandOutput> {
    let options = CurlOptions::of(options)?;
    if options.socket.is_some() {
        return Err(CommandOutput::not_simulated(
            "the socket of an engine is not simulated for the command of a container",
        ));
    }
    let curl = Curl {
        asker,
        options,
        printed: CommandOutput::default(),
        fetch: None,
        page: None,
    };
    Ok(HttpClient::Curl(curl))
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
    HttpClient::Curl(Curl {
        asker,
        options,
        printed: CommandOutput::default(),
        fetch: None,
        page: None,
    })
}

impl Curl {
    /// Continues as far as possible at the current time. Returns the outcome or the time of the
    /// next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        while let Some(text) = self.options.urls.front() {
            match Url::parse(text, swarm) {
                Err(bad) => {
                    let (code, text) = match bad {
                        BadUrl::Port(_) => {
                            (3, "URL using bad/illegal format or missing URL".to_owned())
                        }
                        BadUrl::Scheme(scheme) if scheme == "https" => {
                            self.printed.failure = Failure::NotSimulated;
                            "curl: https is not simulated yet".clone_into(&mut self.printed.error);
                            (35, "https is not simulated yet".to_owned())
                        }
                        BadUrl::Scheme(scheme) => {
                            let what = "not supported or disabled in libcurl";
                            (1, format!("Protocol \"{scheme}\" {what}"))
                        }
                    };
                    self.options.fail(&mut self.printed, code, &text);
                }
                Ok(url) => {
                    let options = &self.options;
                    let limits = (
                        options.max_ns.unwrap_or(u64::MAX),
                        options.connect_ns.unwrap_or(CONNECT_NS),
                    );
                    let (asker, fetch) = (self.asker, self.fetch.take());
                    let mut fetch = fetch.unwrap_or_else(|| Fetch {
                        method: options.method().to_owned(),
                        agent: "curl/7.88.1",
                        host: options
                            .headers
                            .iter()
                            .rfind(|it| it.0 == "host")
                            .map(|it| it.1.clone()),
                        ..Fetch::new(swarm, asker, url, limits)
                    });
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

    /// Prints the result of a request.
    fn print(&mut self, swarm: &mut Swarm, fetch: &Fetch, fetched: &Fetched) {
        let Url { host, port, .. } = &fetch.url;
        let ms = fetch.elapsed_ms(swarm.kernel.now);
        let no_connection = |code, why: &str| {
            let text = format!("Failed to connect to {host} port {port} after {ms} ms: {why}");
            Err((code, text))
        };
        let result = match fetched {
            Fetched::Page(page) => {
                self.printed.stderr += &page.note;
                self.page = Some(Response::plain(
                    page.status,
                    format!("{}{}", page.body, page.note),
                ));
                let has_body = self.options.method() != "HEAD";
                Ok(Received {
                    status: page.status,
                    head: page.head(),
                    body: if has_body { &page.body } else { "" },
                })
            }
            Fetched::Nameless => Err((6, format!("Could not resolve host: {host}"))),
            Fetched::Closed(_) => no_connection(7, "Couldn't connect to server"),
            Fetched::Silent => no_connection(28, "Couldn't connect to server"),
            Fetched::NoConnection => no_connection(28, "Timeout was reached"),
            Fetched::Late(false) => {
                Err((28, format!("Connection timed out after {ms} milliseconds")))
            }
            Fetched::Late(true) => Err(timed_out(ms)),
            Fetched::Plain => Err((
                35,
                "error:0A00010B:SSL routines::wrong version number".to_owned(),
            )),
            Fetched::Dropped => Err((52, "Empty reply from server".to_owned())),
        };
        let address = fetch.addresses.front().filter(|_| result.is_ok());
        let transfer = Transfer {
            result,
            elapsed_ms: ms,
            address: address.map_or_else(String::new, |(address, _)| address.to_string()),
        };
        let mut save = |name: &str, text: &str| write_file(swarm, self.asker, name, text);
        self.options.print(transfer, &mut self.printed, &mut save);
    }
}
