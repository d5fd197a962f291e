//! Carries the input and output of containers over HTTP: docker's frames, responses that go on, and
//! upgraded connections.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::{HeaderValue, Response, StatusCode, header};
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper_util::rt::TokioIo;
use swarmlab_core::internal::agent::LogLine;
use swarmlab_core::internal::docker::http::RequestTarget;
use swarmlab_core::internal::shell::file_bytes;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

use super::clock::Times;
use super::http::with_head;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(25);
/// How many pieces of a response may wait for a slow client.
const QUEUE_LENGTH: usize = 16;
const READ_BUFFER_BYTES: usize = 64 << 10;
/// Some clients lose output that arrives together with the response header. A real process takes
/// this long to start.
const UPGRADE_PAUSE: Duration = Duration::from_millis(30);

pub(super) type Connection = TokioIo<Upgraded>;

/// An output of a process, with the number that its frames have.
#[derive(Clone, Copy)]
pub(super) enum StandardStream {
    Stdout = 1,
    Stderr = 2,
}

impl StandardStream {
    pub(super) fn stderr_if(is_error: bool) -> Self {
        if is_error { Self::Stderr } else { Self::Stdout }
    }
}

/// Which outputs of a process a client wants.
#[derive(Clone, Copy)]
pub(super) struct WantedStreams {
    pub(super) stdout: bool,
    pub(super) stderr: bool,
}

/// How output is sent.
#[derive(Clone, Copy)]
pub(super) struct Encoding {
    /// Whether lines end with CR LF, and there is only one stream.
    pub(super) is_tty: bool,
    /// Whether each piece has a header with its stream and length.
    pub(super) is_framed: bool,
    pub(super) wanted: WantedStreams,
}

impl Encoding {
    /// Returns the encoding for the streams that a query names.
    pub(super) fn requested(target: &RequestTarget, is_tty: bool) -> Self {
        Self {
            is_tty,
            is_framed: !is_tty,
            wanted: WantedStreams {
                stdout: target.flag("stdout"),
                stderr: target.flag("stderr"),
            },
        }
    }

    pub(super) fn content_type(self) -> &'static str {
        if self.is_framed {
            "application/vnd.docker.multiplexed-stream"
        } else {
            "application/vnd.docker.raw-stream"
        }
    }

    /// A line of a log, with its time on the client's clock if `times` are given.
    pub(super) fn encode_line(self, line: &LogLine, times: Option<&Times>) -> Vec<u8> {
        let stream = StandardStream::stderr_if(line.is_error);
        match times.and_then(|times| times.text_of(line.at)) {
            Some(time) => self.encode(stream, &format!("{time} {}", line.text)),
            None => self.encode(stream, &line.text),
        }
    }

    /// Returns the bytes to send for a text, which are none if its stream is not wanted.
    pub(super) fn encode(self, stream: StandardStream, text: &str) -> Vec<u8> {
        let stream = if self.is_tty {
            StandardStream::Stdout
        } else {
            stream
        };
        let is_wanted = match stream {
            StandardStream::Stdout => self.wanted.stdout,
            StandardStream::Stderr => self.wanted.stderr,
        };
        if text.is_empty() || !is_wanted {
            return Vec::new();
        }

        let payload = if self.is_tty {
            file_bytes(&text.replace('\n', "\r\n"))
        } else {
            file_bytes(text)
        };

        let mut bytes = Vec::new();
        if self.is_framed {
            let length = u32::try_from(payload.len()).unwrap_or(u32::MAX);
            bytes.extend([stream as u8, 0, 0, 0]);
            bytes.extend(length.to_be_bytes());
        }
        bytes.extend(payload);
        bytes
    }
}

/// Reads what a client sends to a process.
pub(super) struct InputReader {
    pub(super) is_open: bool,
    pending: Vec<u8>,
}

impl InputReader {
    pub(super) fn new(is_open: bool) -> Self {
        Self {
            is_open,
            pending: Vec::with_capacity(READ_BUFFER_BYTES),
        }
    }

    /// The next piece, which may be the last. None if nothing has arrived before the next poll.
    pub(super) async fn read(
        &mut self,
        connection: &mut Connection,
    ) -> io::Result<Option<Vec<u8>>> {
        if !self.is_open {
            tokio::time::sleep(POLL_INTERVAL).await;
            return Ok(None);
        }

        let reading = connection.read_buf(&mut self.pending);
        let Ok(count) = tokio::time::timeout(POLL_INTERVAL, reading).await else {
            return Ok(None);
        };
        self.is_open = count? > 0;

        // A character may continue in the next piece.
        let is_cut = self.is_open
            && str::from_utf8(&self.pending).is_err_and(|why| why.error_len().is_none());
        if is_cut {
            return Ok(None);
        }
        Ok(Some(self.pending.split_off(0)))
    }
}

/// Answers with an upgrade of the connection, and hands it to `talk`.
pub(super) fn upgrade<F>(
    upgrade: OnUpgrade,
    encoding: Encoding,
    talk: impl FnOnce(Connection) -> F + Send + 'static,
) -> Response<Body>
where
    F: Future<Output = io::Result<()>> + Send,
{
    tokio::spawn(async move {
        if let Ok(upgraded) = upgrade.await {
            tokio::time::sleep(UPGRADE_PAUSE).await;
            // A client may disconnect at any time.
            let _ = talk(TokioIo::new(upgraded)).await;
        }
    });

    let mut response = with_head(
        StatusCode::SWITCHING_PROTOCOLS,
        encoding.content_type(),
        Body::empty(),
    );
    let headers = response.headers_mut();
    headers.insert(header::CONNECTION, HeaderValue::from_static("Upgrade"));
    headers.insert(header::UPGRADE, HeaderValue::from_static("tcp"));
    response
}

/// Ends an upgraded connection. Closing it with unread input would reset it, and the client would
/// lose output.
pub(super) async fn close(mut connection: Connection) -> io::Result<()> {
    connection.shutdown().await?;
    tokio::io::copy(&mut connection, &mut tokio::io::sink())
        .await
        .map(drop)
}

/// What one poll has to send.
#[derive(Default)]
pub(super) struct PolledOutput {
    pub(super) bytes: Vec<u8>,
    pub(super) is_last: bool,
}

impl PolledOutput {
    /// Ends a response without sending more.
    pub(super) const END: Self = Self {
        bytes: Vec::new(),
        is_last: true,
    };
}

/// Sends what `poll` returns, until it says that this was the last or the client disconnects.
pub(super) fn stream(
    content_type: &str,
    interval: Duration,
    mut poll: impl FnMut() -> PolledOutput + Send + 'static,
) -> Response<Body> {
    let (sender, receiver) = mpsc::channel::<Result<Bytes, Infallible>>(QUEUE_LENGTH);
    tokio::spawn(async move {
        while !sender.is_closed() {
            let PolledOutput { bytes, is_last } = poll();
            let is_disconnected = !bytes.is_empty() && sender.send(Ok(bytes.into())).await.is_err();
            if is_disconnected || is_last {
                break;
            }
            tokio::time::sleep(interval).await;
        }
    });

    with_head(
        StatusCode::OK,
        content_type,
        Body::from_stream(ReceiverStream::new(receiver)),
    )
}
