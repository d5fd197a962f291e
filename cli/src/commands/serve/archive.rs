//! `docker cp` over HTTP: the files of a container as tar archives.
//!
//! Upstream: moby `api/server/router/container/copy.go`. Simulated files have no owner, mode or
//! date, and there are no links.

use std::io::{self, Read as _};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderValue, Method, Response, StatusCode};
use swarmlab_core::internal::api::to_base64;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::docker::http::RequestTarget;
use swarmlab_core::internal::shell::{file_bytes, file_text};
use tar::{Archive, Builder, EntryType, Header};

use super::attach;
use super::http::{Engine, plain, refuse, respond, with_head};

/// Files become part of the session's history, which stays in memory.
const ARCHIVE_BYTES_MAX: usize = 4 << 20;
const FILE_MODE: u32 = 0o644;
const DIRECTORY_MODE: u32 = 0o755;
/// Go's `os.ModeDir`.
const IS_DIRECTORY: u32 = 1 << 31;
/// The size that is reported for a directory.
const DIRECTORY_BYTES: usize = 4_096;
/// How gzip, bzip2 and xz begin.
const COMPRESSION_MAGIC: [&[u8]; 3] = [b"\x1f\x8b", b"BZh9", b"\xfd7zXZ"];

/// `HEAD`, `GET` and `PUT /containers/X/archive`
pub(super) async fn answer(
    engine: Engine,
    container: &str,
    target: &RequestTarget,
    request: Request,
) -> Response<Body> {
    let method = request.method().clone();
    let path = target.value("path");
    let Ok(body) = axum::body::to_bytes(request.into_body(), ARCHIVE_BYTES_MAX).await else {
        let why = format!(
            "archives of more than {} MiB are not simulated",
            ARCHIVE_BYTES_MAX >> 20
        );
        return refuse(StatusCode::PAYLOAD_TOO_LARGE, &why);
    };
    if path.is_empty() {
        return refuse(
            StatusCode::BAD_REQUEST,
            "bad parameter: path cannot be empty",
        );
    }

    let mut state = engine.served.lock_at_present();
    // A container that cannot be inspected gets the same error here.
    if let Err(refusal) = attach::get(&mut state, &engine.node, container, "json") {
        return respond(&refusal);
    }

    let console = &mut state.console;
    if method == Method::PUT {
        upload(console, &engine.node, container, path, &body)
    } else {
        download(console, &engine.node, container, path, &method)
    }
}

/// Answers `PUT`: unpacks an archive at a path in a container.
fn upload(
    console: &mut Console,
    node: &str,
    container: &str,
    path: &str,
    archive: &[u8],
) -> Response<Body> {
    let files = match unpack(archive) {
        Ok(files) => files,
        Err(error) => return refuse_archive(&error),
    };
    if let Err(why) = console.copy_into(node, container, path, &files) {
        return refuse(StatusCode::BAD_REQUEST, &why);
    }
    plain(StatusCode::OK, "")
}

/// Answers `GET` and `HEAD` with the archive of a path in a container. For `HEAD`, the server
/// leaves out the body.
fn download(
    console: &Console,
    node: &str,
    container: &str,
    path: &str,
    method: &Method,
) -> Response<Body> {
    let tree = match console.copy_from(node, container, path) {
        Ok(tree) => tree,
        // The directories of images are unknown: a destination that is named as one is assumed to
        // exist.
        Err(_) if method == Method::HEAD && path.ends_with('/') => Vec::new(),
        Err(why) => return refuse(StatusCode::NOT_FOUND, &why),
    };
    pack(path, &tree).unwrap_or_else(|error| refuse_archive(&error))
}

/// The response to an archive that cannot be packed or unpacked.
fn refuse_archive(error: &io::Error) -> Response<Body> {
    let status = match error.kind() {
        io::ErrorKind::Unsupported => StatusCode::NOT_IMPLEMENTED,
        _ => StatusCode::BAD_REQUEST,
    };
    refuse(status, &error.to_string())
}

/// The paths in an archive, with the contents of those that are files.
fn unpack(bytes: &[u8]) -> io::Result<Vec<(String, Option<String>)>> {
    let unsupported = |why: String| Err(io::Error::new(io::ErrorKind::Unsupported, why));
    if COMPRESSION_MAGIC
        .iter()
        .any(|magic| bytes.starts_with(magic))
    {
        return unsupported("compressed archives are not simulated: send a plain tar".to_owned());
    }

    let mut files = Vec::new();
    for entry in Archive::new(bytes).entries()? {
        let mut entry = entry?;
        let name = file_text(&entry.path_bytes());
        match entry.header().entry_type() {
            EntryType::Directory => files.push((name, None)),
            EntryType::Regular => {
                let mut content = Vec::new();
                entry.read_to_end(&mut content)?;
                files.push((name, Some(file_text(&content))));
            }
            EntryType::XGlobalHeader => {}
            _ => return unsupported(format!("{name}: links and special files are not simulated")),
        }
    }
    Ok(files)
}

/// The response with the archive of a path, and the header that describes the path.
///
/// `tree` has the entries with their paths below `path`: an empty one if `path` is a file, and one
/// that ends with a slash for each directory.
fn pack(path: &str, tree: &[(String, Arc<str>)]) -> io::Result<Response<Body>> {
    let name = match path.trim_end_matches('/').rsplit('/').next() {
        None | Some("" | "..") => ".",
        Some(name) => name,
    };
    let now = SystemTime::now();

    let mut archive = Builder::new(Vec::new());
    let mut file_size = None;
    for (subpath, content) in tree {
        let content = file_bytes(content);
        if subpath.is_empty() {
            file_size = Some(content.len());
        }

        // Clients rename entries by their first component, which the library would drop from the
        // header if it is a dot. So the path is in a PAX extension, which overrides "entry".
        archive.append_pax_extensions([("path", &file_bytes(&format!("{name}{subpath}"))[..])])?;
        let mut header = entry_header(subpath, content.len(), now);
        archive.append_data(&mut header, "entry", &content[..])?;
    }

    let stat = path_stat(name, file_size, now)?;
    let body = Body::from(archive.into_inner()?);
    let mut response = with_head(StatusCode::OK, "application/x-tar", body);
    response
        .headers_mut()
        .insert("x-docker-container-path-stat", stat);
    Ok(response)
}

fn entry_header(path: &str, size: usize, now: SystemTime) -> Header {
    let mut header = Header::new_gnu();
    if path.ends_with('/') {
        header.set_entry_type(EntryType::Directory);
        header.set_mode(DIRECTORY_MODE);
    } else {
        header.set_entry_type(EntryType::Regular);
        header.set_mode(FILE_MODE);
    }
    header.set_size(size as u64);
    header.set_mtime(now.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs());
    header
}

/// Describes a file, or a directory if there is no `file_size`, as JSON in base64.
fn path_stat(name: &str, file_size: Option<usize>, now: SystemTime) -> io::Result<HeaderValue> {
    let (size, mode) = match file_size {
        Some(size) => (size, FILE_MODE),
        None => (DIRECTORY_BYTES, IS_DIRECTORY | DIRECTORY_MODE),
    };
    let stat = serde_json::json!({
        "name": name,
        "size": size,
        "mode": mode,
        "mtime": humantime::format_rfc3339_seconds(now).to_string(),
        "linkTarget": "",
    });
    HeaderValue::try_from(to_base64(stat.to_string().as_bytes())).map_err(io::Error::other)
}
