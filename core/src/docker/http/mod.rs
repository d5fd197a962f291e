//! Requests as `curl` commands, and responses as `curl` prints them.

mod target;

pub use target::RequestTarget;

use std::fmt::Write as _;

use serde::Serialize;

use crate::base::time::SimTime;
use crate::docker::cli::print;
use crate::docker::cli::{CLIENT_VERSION, CommandOutput};
use crate::manager::control::Refusal;
use crate::shell::quoted;
use crate::state::api::{AuthConfig, ErrorResponse, from_body, to_base64};

/// The newest supported version of the API.
pub(super) const VERSION: (u32, u32) = (1, 50);
/// The path of the engine's socket.
const SOCKET: &str = "/var/run/docker.sock";
const OPTION: &str = "--unix-socket";
const JSON: &str = "application/json";
const TEXT: &str = "text/plain; charset=utf-8";
/// What stands for the credentials of a client.
const ANY_LOGIN: &str = r#"{"password":"-"}"#;
/// The content type that curl sends by default.
const FORM: &str = "application/x-www-form-urlencoded";

/// A request to the Engine API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// `GET`, `POST`, ...
    pub method: String,
    /// Path and query.
    pub target: String,
    /// The media type of the body.
    pub content_type: String,
    /// The body.
    pub body: String,
    /// Whether the header `X-Registry-Auth` has credentials; none without the header.
    pub login: Option<bool>,
}

/// A response of the Engine API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Response {
    /// The HTTP status.
    pub status: u16,
    /// The media type of the body.
    pub content_type: String,
    /// The body.
    pub body: String,
}

impl Request {
    /// A request with a JSON body, or with an empty one.
    pub fn new(method: &str, target: &str, body: &str) -> Self {
        Self {
            method: method.to_owned(),
            target: target.to_owned(),
            content_type: JSON.to_owned(),
            // A typed line cannot contain line feeds, and JSON does not need them.
            body: body.trim().replace(['\r', '\n'], " "),
            login: None,
        }
    }

    /// Takes note of the header `X-Registry-Auth`. Credentials are not kept, so no saved session has them.
    pub fn set_registry_auth(&mut self, header: &str) {
        self.login = (!header.trim().is_empty()).then(|| AuthConfig::of_header(header).is_login());
        let is_login = |body| from_body::<AuthConfig>(body).is_ok_and(|it| it.is_login());
        if RequestTarget::read(&self.target).path() == ["auth"] && is_login(&self.body) {
            ANY_LOGIN.clone_into(&mut self.body);
        }
    }

    /// Whether it is read-only.
    pub fn is_read_only(&self) -> bool {
        matches!(self.method.as_str(), "GET" | "HEAD")
    }

    /// The `curl` command that sends it, for scenario files.
    pub fn to_line(&self) -> String {
        let mut line = format!("curl -si {OPTION} {SOCKET}");
        match self.method.as_str() {
            "GET" => {}
            "HEAD" => line.push_str(" --head"),
            method => {
                let _ = write!(line, " -X {}", quoted(method));
            }
        }
        if !self.body.is_empty() {
            let _ = write!(
                line,
                " -H 'Content-Type: {}' -d {}",
                self.content_type,
                quoted(&self.body)
            );
        }
        if let Some(login) = self.login {
            let value = to_base64(if login { ANY_LOGIN } else { "{}" }.as_bytes());
            let _ = write!(line, " -H 'X-Registry-Auth: {value}'");
        }
        let address = format!("http://localhost{}", self.target);
        let _ = write!(line, " {}", quoted(&address));
        line
    }

    /// Parses a `curl` command. Returns the request, and whether to print the headers of the response.
    pub(super) fn read(words: &[&str]) -> Result<(Self, bool), CommandOutput> {
        let mut request = Self {
            method: String::new(),
            target: String::new(),
            content_type: FORM.to_owned(),
            body: String::new(),
            login: None,
        };
        let (mut shows_head, mut words) = (false, words.iter().copied());
        let missing = |option: &str| {
            CommandOutput::refused(format!("curl: option {option}: requires parameter"))
                .with_exit_code(2)
        };
        while let Some(word) = words.next() {
            let mut value = || words.next().ok_or_else(|| missing(word));
            match word {
                OPTION => {
                    let socket = value()?;
                    if socket != SOCKET {
                        let text = format!("curl: (7) Couldn't connect to server: {socket}");
                        return Err(CommandOutput::refused(text).with_exit_code(7));
                    }
                }
                "-X" | "--request" => value()?.clone_into(&mut request.method),
                "-d" | "--data" | "--data-raw" => value()?.clone_into(&mut request.body),
                "-H" | "--header" => {
                    let (name, value) = value()?.split_once(':').unwrap_or_default();
                    if name.eq_ignore_ascii_case("content-type") {
                        value.trim().clone_into(&mut request.content_type);
                    } else if name.eq_ignore_ascii_case("x-registry-auth") {
                        request.set_registry_auth(value);
                    }
                }
                "-I" | "--head" => {
                    shows_head = true;
                    "HEAD".clone_into(&mut request.method);
                }
                "-i" | "--include" | "-si" | "-is" => shows_head = true,
                "-s" | "--silent" | "-S" | "--show-error" | "-sS" | "-g" | "--globoff" | "-sg" => {}
                option if option.starts_with('-') => {
                    return Err(CommandOutput::not_simulated(format!(
                        "curl {option} is not simulated at the socket of an engine"
                    )));
                }
                address => {
                    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
                    let path = rest.find('/').map_or("/", |slash| &rest[slash..]);
                    path.clone_into(&mut request.target);
                }
            }
        }
        if request.target.is_empty() {
            let hint = "curl: (3) URL using bad/illegal format or missing URL";
            return Err(CommandOutput::refused(hint).with_exit_code(3));
        }
        if request.method.is_empty() {
            let method = if request.body.is_empty() {
                "GET"
            } else {
                "POST"
            };
            method.clone_into(&mut request.method);
        }
        Ok((request, shows_head))
    }
}

impl Response {
    /// A response with a JSON body.
    pub fn json<T: Serialize>(status: u16, body: &T) -> Self {
        Self {
            status,
            content_type: JSON.to_owned(),
            body: print::json(body) + "\n",
        }
    }

    pub(super) fn refused(status: u16, message: &str) -> Self {
        Self::json(status, &ErrorResponse { message })
    }

    /// A response with a plain text body.
    pub fn plain(status: u16, body: impl Into<String>) -> Self {
        Self {
            status,
            content_type: TEXT.to_owned(),
            body: body.into(),
        }
    }

    /// The response as curl prints it.
    pub(super) fn text(&self, shows_head: bool) -> String {
        if !shows_head {
            return self.body.clone();
        }
        let reason = match self.status {
            200 => "OK",
            201 => "Created",
            204 => "No Content",
            304 => "Not Modified",
            400 => "Bad Request",
            401 => "Unauthorized",
            403 => "Forbidden",
            404 => "Not Found",
            409 => "Conflict",
            501 => "Not Implemented",
            503 => "Service Unavailable",
            _ => "Internal Server Error",
        };
        let mut text = format!(
            "HTTP/1.1 {} {reason}\r\nContent-Type: {}\r\n",
            self.status, self.content_type
        );
        for (name, value) in headers() {
            let _ = write!(text, "{name}: {value}\r\n");
        }
        text + "\r\n" + &self.body
    }
}

/// The headers of every response.
pub fn headers() -> [(&'static str, String); 4] {
    let (major, minor) = VERSION;
    [
        ("Api-Version", format!("{major}.{minor}")),
        ("Docker-Experimental", "false".to_owned()),
        ("Ostype", "linux".to_owned()),
        ("Server", format!("Docker/{CLIENT_VERSION} (linux)")),
    ]
}

/// Whether a command line is a `curl` request to the socket of an engine.
pub(super) fn is_asked(words: &[&str]) -> bool {
    words.first() == Some(&"curl") && words.contains(&OPTION)
}

/// A response, and when it is sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimedResponse {
    /// The response.
    pub response: Response,
    /// The moment at which it is sent, if that is not now.
    pub sent_at: Option<SimTime>,
}

impl From<Response> for TimedResponse {
    fn from(response: Response) -> Self {
        Self {
            response,
            sent_at: None,
        }
    }
}

impl From<Refusal> for TimedResponse {
    fn from(refusal: Refusal) -> Self {
        Response::from(refusal).into()
    }
}

impl From<Refusal> for Response {
    fn from(refusal: Refusal) -> Self {
        Self::refused(refusal.code.http_status(), &refusal.message)
    }
}
