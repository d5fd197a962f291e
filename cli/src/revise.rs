//! Changes a text file that people and other commands change too.

use std::fs::{File, TryLockError};
use std::io::{self, ErrorKind};
use std::path::Path;
use std::time::{Duration, Instant};

use swarmlab_core::internal::encoding::TextEncoding;

use crate::claims;
use crate::files::{self, BYTE_ORDER_MARK, Readers, explained};

/// How long to wait for the lock. swarmlab holds it only for one write, so after this the file is
/// written without it.
const LOCK_TIMEOUT: Duration = Duration::from_secs(10);
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(5);

/// Replaces the text of a file, which is empty if there is none, and returns the new one. The file
/// keeps its encoding, its mode and the links to it.
pub(crate) fn file(
    path: &Path,
    edit: impl FnOnce(&str) -> io::Result<String>,
) -> io::Result<String> {
    let _lock = lock(path);
    let bytes = match std::fs::read(path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let text = edit("")?;
            files::write(path, &text)?;
            return Ok(text);
        }
        Err(error) => return Err(explained(path, &error)),
    };

    let (encoding, content) = TextEncoding::split_mark(&bytes);
    let has_mark = content.len() < bytes.len();
    let before = files::text_of(&bytes).map_err(|error| explained(path, &error))?;

    let text = edit(&before)?;
    if text != before {
        let mark = if has_mark { BYTE_ORDER_MARK } else { "" };
        let bytes = encoding.encode(&format!("{mark}{text}"));
        files::replace(path, &bytes, Readers::Usual).map_err(|error| explained(path, &error))?;
    }
    Ok(text)
}

/// Waits for other commands that change the file. The lock is on its folder, because the file
/// itself is replaced. None where the system has no such locks.
fn lock(path: &Path) -> Option<File> {
    if claims::is_stream(path) {
        return None;
    }

    let folder = File::open(files::folder_of(&files::follow_links(path))).ok()?;
    let started_at = Instant::now();
    loop {
        match folder.try_lock() {
            Ok(()) => return Some(folder),
            Err(TryLockError::WouldBlock) if started_at.elapsed() < LOCK_TIMEOUT => {
                std::thread::sleep(LOCK_RETRY_INTERVAL);
            }
            Err(_) => return None,
        }
    }
}
