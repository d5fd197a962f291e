//! Binds published ports on this machine, and passes their HTTP requests to the swarm.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use axum::body::Body;
use axum::http::{Request, Response, Uri, header};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use swarmlab_core::console::PublishedPort;
use swarmlab_core::shell::file_bytes;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use super::{EVENT_PRINT_INTERVAL, Served};

/// A service can publish thousands of ports; file descriptors must be left for the engines.
const LISTENERS_MAX: usize = 128;

/// The listener of each published port; `None` if it could not be bound.
#[derive(Default)]
pub(super) struct Ports(BTreeMap<PublishedPort, Option<JoinHandle<()>>>);

impl Ports {
    /// Binds the ports that are new, and frees those that are no longer published.
    pub(super) async fn update(&mut self, served: &Arc<Served>) {
        let wanted = BTreeMap::from_iter(served.now().console.published_ports());
        let gone = self.0.extract_if(.., |port, _| !wanted.contains_key(port));
        for listener in gone.filter_map(|(_, listener)| listener) {
            listener.abort();
            // The port is free once the task has ended, which it does with an error.
            let _ = listener.await;
        }
        let mut lines = Vec::new();
        let mut count = self.0.values().flatten().count();
        for (port, name) in wanted {
            if self.0.contains_key(&port) {
                continue;
            }
            let (listener, place) = match bind(served.address, port.port, count).await {
                Ok((listener, place)) => (Some(listener), place),
                Err(why) => (None, format!("not bound: {why}")),
            };
            count += usize::from(listener.is_some());
            let node = port.node.as_deref().unwrap_or("*");
            lines.push(format!("{name}  {node}:{}  {place}\n", port.port));
            let start = |listener| tokio::spawn(accept(listener, Arc::clone(served), port.clone()));
            self.0.insert(port.clone(), listener.map(start));
        }
        served.output.say(lines.concat());
    }
}

/// Binds a port, or a free one if it is in use or not permitted. Returns the text that names it.
async fn bind(address: IpAddr, port: u16, bound_count: usize) -> io::Result<(TcpListener, String)> {
    if bound_count >= LISTENERS_MAX {
        return Err(io::Error::other(format!(
            "the limit is {LISTENERS_MAX} ports"
        )));
    }
    let (listener, note) = match TcpListener::bind((address, port)).await {
        Ok(listener) => (listener, String::new()),
        Err(why) => (
            TcpListener::bind((address, 0)).await?,
            format!(" ({port}: {})", why.kind()),
        ),
    };
    let place = format!("http://{}{note}", listener.local_addr()?);
    Ok((listener, place))
}

async fn accept(listener: TcpListener, served: Arc<Served>, port: PublishedPort) {
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            // Probably out of file descriptors: wait for connections to end.
            tokio::time::sleep(EVENT_PRINT_INTERVAL).await;
            continue;
        };
        let (served, port) = (Arc::clone(&served), port.clone());
        let service = service_fn(move |request: Request<_>| {
            std::future::ready(page(&served, &port, request.uri()))
        });
        // The mesh balances connections, so each reload in a browser must open a new one.
        tokio::spawn(
            http1::Builder::new()
                .keep_alive(false)
                .half_close(true)
                .serve_connection(TokioIo::new(stream), service),
        );
    }
}

/// The response of a task. An error closes the connection without one.
fn page(served: &Served, port: &PublishedPort, uri: &Uri) -> Result<Response<Body>, String> {
    let path = uri.path_and_query().map_or("/", |path| path.as_str());
    let fetched = served.now().console.fetch(port, path);
    let (status, body) =
        fetched.inspect_err(|why| served.output.say(format!("{}\n", why.trim_end())))?;
    let extension = uri.path().rsplit_once('.').filter(|_| status == 200);
    let content_type = match extension.map(|(_, extension)| extension) {
        Some("css") => "text/css",
        Some("js") => "text/javascript",
        Some("json") => "application/json",
        Some("png") => "image/png",
        Some("jpg" | "jpeg") => "image/jpeg",
        Some("svg") => "image/svg+xml",
        _ if body.contains("</") => "text/html; charset=utf-8",
        _ => "text/plain; charset=utf-8",
    };
    Response::builder()
        .status(status)
        .header(header::CONTENT_TYPE, content_type)
        .header(header::CACHE_CONTROL, "no-store")
        .body(file_bytes(&body).into())
        .map_err(|error| error.to_string())
}
