//! `curl --unix-socket`: a request to the engine of the machine.

use std::sync::Arc;

use super::options::CurlOptions;
use super::output::{CurlError, CurlErrorCode, Received, Transfer};
use crate::base::time::MILLISECOND;
use crate::docker::cli::CommandOutput;
use crate::docker::http::{Request, Response, SOCKET};
use crate::docker::net_tools::fetch::{NO_TIMEOUT_NS, write_file};
use crate::docker::net_tools::options_of;
use crate::node::mesh::Asker;
use crate::shell::Call;
use crate::swarm::Swarm;

const OPTION: &str = "--unix-socket";
/// The content type that curl sends by default.
const FORM: &str = "application/x-www-form-urlencoded";

/// A `curl` command for the socket of an engine.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub(crate) struct SocketCurl {
    pub(in crate::docker) request: Arc<Request>,
    options: CurlOptions,
}

impl SocketCurl {
    /// Parses the arguments of `curl`. None if they ask for no socket.
    pub(in crate::docker) fn parse(call: &Call) -> Option<Result<Self, CommandOutput>> {
        match options_of(call) {
            Ok(options) if options.has(OPTION) => {
                Some(CurlOptions::parse(&options).and_then(Self::new))
            }
            Err(refusal) if call.words.iter().any(|word| word == OPTION) => Some(Err(refusal)),
            _ => None,
        }
    }

    /// Builds the Engine API request that the options describe. Fails for any other socket.
    fn new(mut options: CurlOptions) -> Result<Self, CommandOutput> {
        let url = options.urls.pop_front().unwrap_or_default();
        if !options.urls.is_empty() {
            return Err(CommandOutput::not_simulated(
                "curl with several URLs is not simulated at the socket of an engine",
            ));
        }
        check_socket(&options)?;

        let mut request = Request {
            method: options.method().to_owned(),
            target: request_target(&url).to_owned(),
            content_type: FORM.to_owned(),
            body: options.body.take().unwrap_or_default(),
            login: None,
        };
        for (name, value) in &options.headers {
            match name.as_str() {
                "content-type" => request.content_type.clone_from(value),
                "x-registry-auth" => request.set_registry_auth(value),
                // The simulated routes read no other header.
                _ => {}
            }
        }

        Ok(Self {
            request: Arc::new(request),
            options,
        })
    }

    /// How long it waits for the response, if it has a limit.
    pub(crate) fn timeout_ns(&self) -> Option<u64> {
        self.options.max_ns.filter(|&ns| ns != NO_TIMEOUT_NS)
    }

    /// Ends the command with a response, or without one after its timeout.
    pub(crate) fn finish(
        &self,
        swarm: &mut Swarm,
        asker: Asker,
        response: Option<&Response>,
        elapsed_ns: u64,
    ) -> CommandOutput {
        let elapsed_ms = elapsed_ns / MILLISECOND;
        let received = response.map(|response| Received {
            status: response.status,
            head: response.head(),
            body: &response.body,
        });
        let transfer = Transfer {
            result: received.ok_or_else(|| CurlError::response_timeout(elapsed_ms)),
            elapsed_ms,
            address: String::new(),
        };

        let mut printed = CommandOutput::default();
        let mut save = |name: &str, text: &str| write_file(swarm, asker, name, text);
        self.options.print(transfer, &mut printed, &mut save);
        printed
    }
}

/// Refuses any socket but that of the engine. The options decide whether curl prints the error.
fn check_socket(options: &CurlOptions) -> Result<(), CommandOutput> {
    let socket = options.socket.as_deref().unwrap_or_default();
    // `/var/run` is a link to `/run`.
    if socket == SOCKET || Some(socket) == SOCKET.strip_prefix("/var") {
        return Ok(());
    }

    let mut printed = CommandOutput::default();
    let message = format!("Couldn't connect to server: {socket}");
    options.fail(&mut printed, &CurlErrorCode::CouldNotConnect.with(message));
    Err(printed)
}

/// The path and the query of a URL.
fn request_target(url: &str) -> &str {
    let after_scheme = url.split_once("://").map_or(url, |(_, after)| after);
    match after_scheme.find('/') {
        Some(slash) => &after_scheme[slash..],
        None => "/",
    }
}
