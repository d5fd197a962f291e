//! `swarmlab playground`: serves the static page, or writes it to a directory or to one file.

mod page_files;
mod single_file;
mod start;
mod token;

use std::io::{self, Write as _};
use std::net::SocketAddr;
use std::path::Path;

use axum::Router;
use axum::body::Bytes;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use axum::routing::get;

use self::page_files::{PageFile, accepts_gzip};
use self::single_file::PACKED_FILE;
use self::start::Start;
use self::token::AccessToken;
use crate::args::{Color, Listen, Playground};
use crate::exit_code::ExitCode;
use crate::{files, guard, output};

const INDEX: &str = "index.html";

const LACKS_TOKEN: &str = "\
This playground holds the files of its owner. Open the address that `swarmlab playground` has \
printed, with its token.\n";

const NOT_BUILT_IN: &str = "\
this program was compiled without the page. Do one of these:
  - in a checkout, run `cargo xtask install`, which installs the program with the page
  - install a release (archive, .deb, wheel), which has it built in
  - unpack the page archive of a release and pass it as `--from DIR`";

pub(crate) fn run(arguments: &Playground, color: Color) -> io::Result<ExitCode> {
    let from = arguments.from.clone();
    if PageFile::find(from.as_deref(), INDEX).is_none() {
        return Err(io::Error::other(match from {
            Some(from) => format!(
                "{}: no {INDEX} there; name the directory of an unpacked page archive",
                from.display()
            ),
            None => NOT_BUILT_IN.to_owned(),
        }));
    }

    if arguments.export.is_some()
        && arguments.single_file().is_none()
        && !arguments.files.is_empty()
    {
        return Err(io::Error::other(
            "a directory cannot start with a file; use `--export NAME.html`",
        ));
    }
    let start = if arguments.files.is_empty() {
        None
    } else {
        let Some(start) = start::read(arguments, color)? else {
            return Ok(ExitCode::Input);
        };
        Some(start)
    };

    if let Some(target) = arguments.single_file() {
        single_file::export(from.as_deref(), target, start.as_ref(), color)?;
        return Ok(ExitCode::Ok);
    }

    match &arguments.export {
        Some(_) if from.is_some() => {
            return Err(io::Error::other(
                "--from is a directory already; copy it, or use `--export NAME.html`",
            ));
        }
        Some(directory) => {
            page_files::export(directory).map_err(|error| files::explained(directory, &error))?;
        }
        None => {
            let runtime = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()?;
            runtime.block_on(serve(arguments, start.as_ref()))?;
        }
    }
    Ok(ExitCode::Ok)
}

/// Serves the files of the page, or only its packed file if there is a document to start with.
async fn serve(arguments: &Playground, start: Option<&Start>) -> io::Result<()> {
    let from = arguments.from.clone();
    let mut query = String::new();
    let handler = if start.is_some() {
        let site = PrivateSite {
            with_start: single_file::html(from.as_deref(), start)?.into(),
            without_start: single_file::html(from.as_deref(), None)?.into(),
            token: AccessToken::generate()?,
            listen: arguments.listen.clone(),
        };
        query = site.token.query();
        get(move |request: Request| async move { site.respond(&request) })
    } else {
        get(move |request: Request| async move { respond(from.as_deref(), &request) })
    };

    let address = SocketAddr::new(arguments.listen.address, arguments.port);
    let listener = super::serve::listen(address).await?;
    let url = format!("http://{}/{query}", listener.local_addr()?);
    let mut out = output::stdout(Color::Auto);
    writeln!(out, "{url} (Ctrl-C ends)")?;
    out.flush()?;

    tokio::select! {
        ended = axum::serve(listener, Router::new().fallback(handler)) => ended,
        ended = tokio::signal::ctrl_c() => ended,
    }
}

/// A playground that starts with the user's files, with their real values.
#[derive(Clone)]
struct PrivateSite {
    with_start: Bytes,
    /// The page for the links that are made in it.
    without_start: Bytes,
    token: AccessToken,
    listen: Listen,
}

impl PrivateSite {
    /// No other user and no other site may read the files, and no cache may keep them.
    fn respond(self, request: &Request) -> Response {
        if let Err(why) = guard::check(request, self.listen.address, &self.listen.allow_host) {
            return (StatusCode::FORBIDDEN, why + "\n").into_response();
        }

        let html = match request.uri().path().trim_start_matches('/') {
            "" | INDEX if self.token.is_in(request.uri()) => self.with_start,
            "" | INDEX => return (StatusCode::FORBIDDEN, LACKS_TOKEN).into_response(),
            PACKED_FILE => self.without_start,
            _ => return not_found(),
        };
        let headers = [
            (header::CONTENT_TYPE, content_type(INDEX)),
            (header::CACHE_CONTROL, "no-store"),
            (header::REFERRER_POLICY, "no-referrer"),
        ];
        (headers, html).into_response()
    }
}

fn not_found() -> Response {
    (StatusCode::NOT_FOUND, "not found\n").into_response()
}

fn respond(from: Option<&Path>, request: &Request) -> Response {
    let name = match request.uri().path().trim_start_matches('/') {
        "" => INDEX,
        name => name,
    };
    let Some(file) = PageFile::find(from, name) else {
        return not_found();
    };

    // The names of assets contain a hash of their content.
    let cache = if name.starts_with("assets/") {
        "max-age=31536000, immutable"
    } else {
        "no-cache"
    };
    let headers = [
        (header::CONTENT_TYPE, content_type(name)),
        (header::CACHE_CONTROL, cache),
        (header::VARY, "accept-encoding"),
    ];

    if let PageFile::Gzip(compressed) = file
        && accepts_gzip(request.headers())
    {
        return (headers, [(header::CONTENT_ENCODING, "gzip")], compressed).into_response();
    }
    match file.into_plain() {
        Ok(content) => (headers, content).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

/// The types that browsers insist on for the kinds of file in the page.
fn content_type(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("json") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("wasm") => "application/wasm",
        _ => "application/octet-stream",
    }
}
