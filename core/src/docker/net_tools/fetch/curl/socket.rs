//! `curl --unix-socket`: a request to the engine of the machine.

use std::sync::Arc;

use super::options::CurlOptions;
use super::output::{Received, Transfer, timed_out};
use crate::base::time::MILLISECOND;
use crate::docker::cli::CommandOutput;
use crate::docker::http::{Request, Response, SOCKET};
use crate::docker::net_tools::fetch::write_file;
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
pub struct SocketCurl {
    pub(in crate::docker) request: Arc<Request>,
    options: CurlOptions,
}

impl SocketCurl {
    /// Parses the arguments of `curl`. None if they ask for no socket.
    pub(in crate::docker) fn parse(call: &Call) -> Option<Result<Self, CommandOutput>> {
        match options_of(call) {
            Ok(options) => options
                .has(OPTION)
                .then(|| CurlOptions::of(&options).and_then(Self::new)),
            Err(refusal) => call
                .words
                .iter()
                .any(|it| it == OPTION)
                .then_some(Err(refusal)),
        }
    }

    fn new(mut options: CurlOptions) -> Result<Self, CommandOutput> {
        let url = options.urls.pop_front().unwrap_or_default();
        if !options.urls.is_empty() {
            return Err(CommandOutput::not_simulated(
                "curl with several URLs is not simulated at the socket of an engine",
            ));
        }
        let socket = options.socket.as_deref().unwrap_or_default();
        // `/var/run` is a link to `/run`.
        if socket != SOCKET && Some(socket) != SOCKET.strip_prefix("/var") {
            let mut printed = CommandOutput::default();
            options.fail(
                &mut printed,
                7,
                &format!("Couldn't connect to server: {socket}"),
            );
            return Err(printed);
        }
        let place = url.split_once("://").map_or(&*url, |(_, rest)| rest);
        let mut request = Request {
            method: options.method().to_owned(),
            target: place
                .find('/')
                .map_or("/", |slash| &place[slash..])
                .to_owned(),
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
        self.options.max_ns.filter(|&ns| ns < u64::MAX)
    }

    /// Ends it with a response, or without one after its timeout.
    pub(crate) fn finish(
        &self,
        swarm: &mut Swarm,
        asker: Asker,
        response: Option<&Response>,
        elapsed_ns: u64,
    ) -> CommandOutput {
        let elapsed_ms = elapsed_ns / MILLISECOND;
        let received = response.map(|it| Received {
            status: it.status,
            head: it.head(),
            body: &it.body,
        });
        let transfer = Transfer {
            result: received.ok_or_else(|| timed_out(elapsed_ms)),
            elapsed_ms,
            address: String::new(),
        };
        let mut printed = CommandOutput::default();
        self.options
            .print(transfer, &mut printed, &mut |name, text| {
                write_file(swarm, asker, name, text)
            });
        printed
    }
}
