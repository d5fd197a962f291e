//! Refuses the requests that a browser makes for a page of another site.
//!
//! Listening on loopback does not keep them out. A page can send requests there, which then name it
//! as their `Origin`. It can also point its own name at loopback and read the answers, and then
//! that name is the `Host`.

use std::net::IpAddr;

use axum::extract::Request;
use axum::http::header::{HOST, ORIGIN};
use axum::http::uri::{Authority, Uri};

use crate::args::canonical_host;

/// Why a request is refused, if it is. `own` is the address of `--listen`, and `allowed` are the
/// names of `--allow-host`.
pub(super) fn refusal(request: &Request, own: IpAddr, allowed: &[String]) -> Option<String> {
    let texts = |name| {
        let values = request.headers().get_all(name).iter();
        values.map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned())
    };
    let is_allowed = |it: &Authority| allowed.contains(&canonical_host(it));
    let mut port = None;
    for text in texts(HOST).chain(request.uri().authority().map(ToString::to_string)) {
        match text.parse() {
            Ok(host) if is_local(&host, own) || is_allowed(&host) => port = host.port_u16(),
            // No browser sends that.
            Err(_) if text.is_empty() => {}
            host => return Some(message("Host", &text, host.ok().as_ref())),
        }
    }
    texts(ORIGIN).find_map(|text| {
        let uri = text.parse::<Uri>().ok().filter(|it| it.scheme().is_some());
        match uri.as_ref().and_then(Uri::authority) {
            // Other ports of this machine have other pages, such as those that a scenario
            // publishes.
            Some(it) if is_local(it, own) && it.port_u16() == port || is_allowed(it) => None,
            origin => Some(message("Origin", &text, origin)),
        }
    })
}

/// Whether no site can have a name. Clients that may talk to a socket call any engine `docker`.
fn is_local(authority: &Authority, own: IpAddr) -> bool {
    let name = canonical_host(authority);
    let address = name.trim_matches(['[', ']']).parse::<IpAddr>();
    ["docker", "localhost"].contains(&name.as_str())
        || name.ends_with(".localhost")
        || address
            .is_ok_and(|it| it.to_canonical().is_loopback() || it.is_unspecified() || it == own)
}

fn message(header: &str, text: &str, authority: Option<&Authority>) -> String {
    let remedy = authority.map(|it| format!("; `--allow-host {}` allows it", canonical_host(it)));
    format!(
        "swarmlab serve refuses the {header} {text}, which is not its own{}",
        remedy.unwrap_or_default()
    )
}
