//! Files with the records of runs, for `--resume` and `merge`. The Python package uses them too.

use std::fmt;
use std::fs::{File, TryLockError};
use std::io::{self, BufRead, BufReader, BufWriter, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use swarmlab_core::internal::batch::{Batch, Header, Merge};
use swarmlab_core::internal::encoding::TextEncoding;

use crate::files::{self, BYTE_ORDER_MARK, explained};
use crate::output::complain;

/// A file that records are appended to.
#[derive(Debug)]
pub struct Journal {
    path: PathBuf,
    file: File,
    /// The encoding of the records that the file already has.
    encoding: TextEncoding,
}

impl Journal {
    /// Opens or creates the file, locks it, and hands each record to `read`. Once all are accepted,
    /// a last line that was cut off is removed.
    pub fn open(path: &Path, read: impl FnMut(&str) -> Result<(), String>) -> io::Result<Self> {
        let at_path = |error| explained(path, &error);
        let mut file = open_locked(path).map_err(at_path)?;

        let mut reader = BufReader::new(&file);
        let (mut encoding, _) = TextEncoding::split_mark(reader.fill_buf().map_err(at_path)?);
        let kept_bytes = if encoding == TextEncoding::Utf8 {
            read_records(path, &mut reader, read)?
        } else {
            read_utf16_records(path, &mut reader, encoding, read)?
        };
        if kept_bytes == 0 {
            encoding = TextEncoding::Utf8;
        }

        file.set_len(kept_bytes).map_err(at_path)?;
        file.seek(SeekFrom::End(0)).map_err(at_path)?;
        Ok(Self {
            path: path.to_owned(),
            file,
            encoding,
        })
    }

    /// Appends whole lines without buffering them, so that they survive if the process is killed.
    pub fn append(&mut self, records: &str) -> io::Result<()> {
        let written = self.file.write_all(&self.encoding.encode(records));
        written.map_err(|error| explained(&self.path, &error))
    }
}

/// Opens or creates a file to resume, and locks it. The error lacks the path.
fn open_locked(path: &Path) -> io::Result<File> {
    if path == Path::new("-") || (path.exists() && !path.is_file()) {
        return Err(io::Error::other("only a regular file can be resumed"));
    }

    // Windows cannot shorten a file that is open for appending.
    let file = File::options()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(path)?;
    if !try_lock(&file) {
        let why = "another process is writing this file: give each shard its own";
        return Err(io::Error::other(why));
    }
    Ok(file)
}

/// Locks a file. Returns false if another process has the lock.
fn try_lock(file: &File) -> bool {
    // Other errors mean that the file system has no locks, which is common on clusters.
    !matches!(file.try_lock(), Err(TryLockError::WouldBlock))
}

/// Hands each record to `read`. Returns the size of the file without a last line that was cut off.
fn read_records(
    path: &Path,
    reader: &mut impl BufRead,
    mut read: impl FnMut(&str) -> Result<(), String>,
) -> io::Result<u64> {
    let at_path = |error| explained(path, &error);

    let mut kept_bytes = 0;
    for number in 1.. {
        let mut bytes = Vec::new();
        let line_bytes = reader.read_until(b'\n', &mut bytes).map_err(at_path)?;
        let line = bytes
            .strip_prefix(BYTE_ORDER_MARK.as_bytes())
            .unwrap_or(&bytes);
        let is_blank = line.trim_ascii().is_empty();
        let has_line_break = line.ends_with(b"\n");
        let is_end_of_file = is_blank && !has_line_break;
        if Header::is_cut_off(line) || is_end_of_file {
            break;
        }

        if !is_blank {
            let record = files::text_of_line(line, number).map_err(at_path)?;
            read(&format!("{}\n", record.trim())).map_err(|why| invalid(path, number, &why))?;
        }
        // A record could not be appended after this line.
        if !has_line_break {
            return Err(invalid(path, number, "expected a line break at the end"));
        }
        kept_bytes += line_bytes as u64;
    }
    Ok(kept_bytes)
}

/// Does what [`read_records`] does for a file in UTF-16, which it reads as a whole.
fn read_utf16_records(
    path: &Path,
    reader: &mut impl BufRead,
    encoding: TextEncoding,
    read: impl FnMut(&str) -> Result<(), String>,
) -> io::Result<u64> {
    let at_path = |error| explained(path, &error);
    let mut bytes = Vec::new();
    reader.read_to_end(&mut bytes).map_err(at_path)?;

    // An interruption can leave half of a pair of bytes, and a power failure a run of zeros.
    let (pairs, _) = bytes.as_chunks::<2>();
    let zero_count = pairs
        .iter()
        .rev()
        .take_while(|&&pair| pair == [0, 0])
        .count();
    let written = pairs[..pairs.len() - zero_count].as_flattened();
    let text = files::text_of(written).map_err(at_path)?;

    let mut kept = String::new();
    let kept_bytes = read_records(path, &mut text.as_bytes(), read)?;
    text.as_bytes().take(kept_bytes).read_to_string(&mut kept)?;
    if kept.is_empty() {
        return Ok(0);
    }
    Ok(encoding.encode(&format!("{BYTE_ORDER_MARK}{kept}")).len() as u64)
}

/// Empties a file to resume if an earlier version has listed other runs in it, after copying it to
/// a new file beside it. Returns what to tell the user. [`Journal::open`] reports a file that
/// cannot be read or is in use.
pub fn set_aside_superseded(path: &Path, batch: &impl Batch) -> io::Result<Option<String>> {
    let Some(mut file) = open_existing_locked(path) else {
        return Ok(None);
    };

    let is_superseded = files::lines(BufReader::new(&file))
        .map_while(Result::ok)
        .any(|record| batch.supersedes(&record));
    if !is_superseded {
        return Ok(None);
    }

    let backup = unused_backup_path(path);
    copy_to_new_file(&mut file, &backup).map_err(|error| explained(&backup, &error))?;
    file.set_len(0).map_err(|error| explained(path, &error))?;

    Ok(Some(format!(
        "another version of swarmlab listed other runs in {}, so the search begins again. The \
         stored runs are kept in {}",
        path.display(),
        backup.display()
    )))
}

/// Opens and locks a regular file, unless it is missing, inaccessible or in use.
fn open_existing_locked(path: &Path) -> Option<File> {
    if !path.is_file() {
        return None;
    }
    let file = File::options().read(true).write(true).open(path).ok()?;
    try_lock(&file).then_some(file)
}

/// Appends `.old` to a path until nothing has that name, not even a broken link.
fn unused_backup_path(path: &Path) -> PathBuf {
    let mut backup = path.to_owned();
    while backup.symlink_metadata().is_ok() {
        backup.as_mut_os_string().push(".old");
    }
    backup
}

fn copy_to_new_file(file: &mut File, path: &Path) -> io::Result<()> {
    let mut copy = File::create_new(path)?;
    copy.set_permissions(file.metadata()?.permissions())?;
    file.rewind()?;
    io::copy(file, &mut copy)?;
    copy.sync_all()
}

/// The first record of a file to resume; empty if there is none. [`Journal::open`] reports errors.
pub fn first_record(path: &Path) -> String {
    if !path.is_file() {
        return String::new();
    }
    let Ok(file) = File::open(path) else {
        return String::new();
    };
    files::lines(BufReader::new(file))
        .map_while(Result::ok)
        .find(|line| !line.trim().is_empty())
        .unwrap_or_default()
}

fn invalid(path: &Path, line: usize, why: &str) -> io::Error {
    io::Error::new(
        io::ErrorKind::InvalidData,
        format!("{}:{line}: {why}", path.display()),
    )
}

/// Where a record is from, and where its copy is.
#[derive(Clone, Copy)]
struct Place<'p> {
    path: &'p Path,
    line: usize,
    offset: u64,
    length: usize,
}

impl fmt::Display for Place<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.path.display(), self.line)
    }
}

/// Checks that the files hold exactly one batch, and returns its records in order. They are copied
/// to a temporary file first, because the inputs may be pipes, or larger than the memory.
pub fn merge(paths: &[PathBuf]) -> io::Result<impl Iterator<Item = io::Result<String>>> {
    let mut spool = RecordSpool::new()?;
    let mut merge = Merge::default();
    for path in paths {
        for_each_record(path, |line, record| {
            let place = Place {
                path,
                line,
                offset: spool.written_bytes,
                length: record.len() + "\n".len(),
            };
            merge
                .add(record, place)
                .map_err(|why| invalid(path, line, &why))?;
            spool.append_line(record)
        })?;
    }

    if let Some(version_warning) = merge.warning() {
        complain!("warning: {version_warning}");
    }
    let places = merge
        .finish()
        .map_err(|why| io::Error::new(io::ErrorKind::InvalidData, why))?;

    let mut copy = spool.into_file()?;
    Ok(places.map(move |place| read_copied_record(&mut copy, place)))
}

/// The temporary file with a copy of all records, in the order in which they were read.
struct RecordSpool {
    file: BufWriter<File>,
    written_bytes: u64,
}

impl RecordSpool {
    fn new() -> io::Result<Self> {
        let file = tempfile::tempfile().map_err(|error| copy_error(&error))?;
        Ok(Self {
            file: BufWriter::new(file),
            written_bytes: 0,
        })
    }

    fn append_line(&mut self, record: &str) -> io::Result<()> {
        writeln!(self.file, "{record}").map_err(|error| copy_error(&error))?;
        self.written_bytes += (record.len() + "\n".len()) as u64;
        Ok(())
    }

    /// Flushes the records, and returns the file to read them from.
    fn into_file(self) -> io::Result<File> {
        self.file
            .into_inner()
            .map_err(|error| copy_error(error.error()))
    }
}

fn read_copied_record(copy: &mut File, place: Place<'_>) -> io::Result<String> {
    let mut record = vec![0; place.length];
    copy.seek(SeekFrom::Start(place.offset))?;
    copy.read_exact(&mut record)?;
    String::from_utf8(record).map_err(io::Error::other)
}

/// Adds the folder of the temporary copy to an error about that file, which has no name.
fn copy_error(error: &io::Error) -> io::Error {
    explained(&std::env::temp_dir(), error)
}

/// Hands each record of a file, or of standard input for `-`, to `visit`, with its line number.
/// Skips blank lines, and a last line that was cut off.
fn for_each_record(
    path: &Path,
    mut visit: impl FnMut(usize, &str) -> io::Result<()>,
) -> io::Result<()> {
    let at_path = |error| explained(path, &error);
    let input: Box<dyn BufRead> = if path == Path::new("-") {
        Box::new(io::stdin().lock())
    } else {
        Box::new(BufReader::new(File::open(path).map_err(at_path)?))
    };

    let mut lines = (1..).zip(files::unchecked_lines(input)).peekable();
    while let Some((number, line)) = lines.next() {
        let line = line.map_err(at_path)?;

        // The last line may be cut off within a character, so this is asked before it is decoded.
        let is_last = lines.peek().is_none();
        if is_last && Header::is_cut_off(&line) && !is_json(&line) {
            break;
        }

        let record = files::text_of_line(&line, number).map_err(at_path)?;
        if !record.trim().is_empty() {
            visit(number, &record)?;
        }
    }
    Ok(())
}

fn is_json(line: &[u8]) -> bool {
    serde_json::from_slice::<serde::de::IgnoredAny>(line).is_ok()
}
