//! Binds published ports on this machine, and passes their HTTP requests to the swarm.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use axum::body::Body;
use axum::http::{Request, Response, StatusCode, Uri, header};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use swarmlab_core::internal::console::PublishedPort;
use swarmlab_core::internal::shell::file_bytes;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use super::{EVENT_PRINT_INTERVAL, Served};

/// A service can publish thousands of ports; file descriptors must be left for the engines.
const LISTENERS_MAX: usize = 128;

#[derive(Default)]
pub(super) struct Ports {
    /// The task that listens for each published port; `None` if it could not be bound.
    listeners: BTreeMap<PublishedPort, Option<JoinHandle<()>>>,
}

impl Ports {
    /// Frees the ports that are no longer published, and binds and prints those that are new.
    pub(super) async fn update(&mut self, served: &Arc<Served>) {
        let published = BTreeMap::from_iter(served.lock_at_present().console.published_ports());
        self.free_unpublished(&published).await;
        self.bind_new(published, served).await;
    }

    async fn free_unpublished(&mut self, published: &BTreeMap<PublishedPort, String>) {
        let gone = self
            .listeners
            .extract_if(.., |port, _| !published.contains_key(port));
        for listener in gone.filter_map(|(_, listener)| listener) {
            listener.abort();
            // The port is free once the task has ended, which it does with an error.
            let _ = listener.await;
        }
    }

    /// Binds the ports that have not been tried yet, and prints the address of each after the name
    /// of what publishes it.
    async fn bind_new(&mut self, published: BTreeMap<PublishedPort, String>, served: &Arc<Served>) {
        let mut lines = Vec::new();
        let mut bound_count = self.listeners.values().flatten().count();
        for (port, name) in published {
            if self.listeners.contains_key(&port) {
                continue;
            }

            let (task, place) = match bind(served.address, port.port, bound_count).await {
                Ok((listener, url)) => {
                    bound_count += 1;
                    let task = tokio::spawn(accept(listener, Arc::clone(served), port.clone()));
                    (Some(task), url)
                }
                Err(why) => (None, format!("not bound: {why}")),
            };
            let node = port.node.as_deref().unwrap_or("*");
            lines.push(format!("{name}  {node}:{}  {place}\n", port.port));
            self.listeners.insert(port, task);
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

        let served = Arc::clone(&served);
        let port = port.clone();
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
    let fetched = served.lock_at_present().console.fetch(port, path);
    let (status, body) =
        fetched.inspect_err(|why| served.output.say(format!("{}\n", why.trim_end())))?;

    // An error page does not have the type of the file that was asked for.
    let extension = match uri.path().rsplit_once('.') {
        Some((_, extension)) if status == StatusCode::OK.as_u16() => Some(extension),
        _ => None,
    };
    let content_type = match extension {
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
