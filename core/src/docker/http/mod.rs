//! Requests to the Engine API and their responses, as values and in the form of `curl`.

mod target;

pub use target::RequestTarget;

use std::fmt::Write as _;

use serde::Serialize;

use crate::base::time::SimTime;
use crate::docker::cli::{CLIENT_VERSION, print};
use crate::manager::control::Refusal;
use crate::shell::quoted;
use crate::state::api::{AuthConfig, ErrorResponse, from_body, to_base64};

/// The newest supported version of the API.
pub(super) const VERSION: (u32, u32) = (1, 50);
/// The path of the engine's socket.
pub(super) const SOCKET: &str = "/var/run/docker.sock";
const JSON: &str = "application/json";
const TEXT: &str = "text/plain; charset=utf-8";
/// What stands for the credentials of a client.
const ANY_LOGIN: &str = r#"{"password":"-"}"#;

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

    /// Takes note of the header `X-Registry-Auth`. Credentials are not kept, so no saved session
    /// has them.
    pub fn set_registry_auth(&mut self, header: &str) {
        self.login = (!header.trim().is_empty()).then(|| AuthConfig::of_header(header).is_login());
        let is_login = |body| from_body::<AuthConfig>(body).is_ok_and(|it| it.is_login());
        if RequestTarget::read(&self.target).path() == ["auth"] && is_login(&self.body) {
            ANY_LOGIN.clone_into(&mut self.body);
        }
    }

    /// Whether the request is read-only.
    pub(crate) fn is_read_only(&self) -> bool {
        matches!(self.method.as_str(), "GET" | "HEAD")
    }

    /// The `curl` command that sends the request, for scenario files.
    pub fn to_line(&self) -> String {
        let mut line = format!("curl -si --unix-socket {SOCKET}");
        match self.method.as_str() {
            "GET" => {}
            "HEAD" => line.push_str(" --head"),
            method => {
                let _ = write!(line, " -X {}", quoted(method));
            }
        }

        if !self.body.is_empty() {
            // To `-d`, a leading `@` means a file.
            let data_flag = if self.body.starts_with('@') {
                "--data-raw"
            } else {
                "-d"
            };
            let header = format!("Content-Type: {}", self.content_type);
            let _ = write!(
                line,
                " -H {} {data_flag} {}",
                quoted(&header),
                quoted(&self.body)
            );
        }

        // A request keeps only whether its header had credentials, so a placeholder is sent.
        if let Some(has_credentials) = self.login {
            let auth_config = if has_credentials { ANY_LOGIN } else { "{}" };
            let value = to_base64(auth_config.as_bytes());
            let _ = write!(line, " -H 'X-Registry-Auth: {value}'");
        }

        let address = format!("http://localhost{}", self.target);
        let _ = write!(line, " {}", quoted(&address));
        line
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

    /// The status line and the headers, with the empty line after them.
    pub(super) fn head(&self) -> String {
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
        text + "\r\n"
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

/// A response, and when it is sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TimedResponse {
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
