//! Files with the records of runs, for `--resume` and `merge`. The Python package uses them too.

use std::fmt;
use std::fs::{File, TryLockError};
use std::io::{self, BufRead, BufReader, BufWriter, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use crate::output::complain;
use swarmlab_core::explore::batch::{Batch, Header, Merge};

use crate::files::{self, Encoding, UTF8_MARK, explained};

/// A file that records are appended to.
#[derive(Debug)]
pub struct Journal {
    path: PathBuf,
    file: File,
    /// That of the records which are there.
    encoding: Encoding,
}

impl Journal {
    /// Opens or creates the file, locks it, and hands each record to `read`. Once all are accepted,
    /// a last line that was cut off is removed.
    pub fn open(path: &Path, mut read: impl FnMut(&str) -> Result<(), String>) -> io::Result<Self> {
        let at_path = |error| explained(path, &error);
        if path == Path::new("-") || path.exists() && !path.is_file() {
            return Err(at_path(io::Error::other(
                "only a regular file can be resumed",
            )));
        }
        // Windows cannot shorten a file that is open for appending.
        let mut options = File::options();
        options.read(true).write(true).create(true).truncate(false);
        let mut file = options.open(path).map_err(at_path)?;
        // Other errors mean that the file system has no locks, which is common on clusters.
        if matches!(file.try_lock(), Err(TryLockError::WouldBlock)) {
            let why = "another process is writing this file: give each shard its own";
            return Err(at_path(io::Error::other(why)));
        }
        let mut reader = BufReader::new(&file);
        let encoding = Encoding::of(reader.fill_buf().map_err(at_path)?);
        let mut length = 0;
        for number in 1.. {
            let (line, size) = encoding.read_line(&mut reader).map_err(at_path)?;
            let line = line.strip_prefix(UTF8_MARK).unwrap_or(&line);
            let is_blank = line.trim_ascii().is_empty();
            if Header::is_cut_off(line) || is_blank && !line.ends_with(b"\n") {
                break;
            }
            if !is_blank {
                str::from_utf8(line)
                    .map_err(|_| "expected text in UTF-8".to_owned())
                    .and_then(|record| read(&format!("{}\n", record.trim())))
                    .map_err(|why| invalid(path, number, &why))?;
            }
            if !line.ends_with(b"\n") {
                return Err(invalid(path, number, "expected a line break at the end"));
            }
            length += size;
        }
        let encoding = if length == 0 {
            Encoding::Utf8
        } else {
            encoding
        };
        file.set_len(length).map_err(at_path)?;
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

/// Empties a file to resume if an earlier version has listed other runs in it, after copying it to
/// a new file beside it. Returns what to tell the user. [`Journal::open`] reports a file that
/// cannot be read or is in use.
pub fn set_aside_superseded(path: &Path, batch: &impl Batch) -> io::Result<Option<String>> {
    let open = || File::options().read(true).write(true).open(path).ok();
    let Some(mut file) = path.is_file().then(open).flatten() else {
        return Ok(None);
    };
    if matches!(file.try_lock(), Err(TryLockError::WouldBlock))
        || !files::lines(BufReader::new(&file))
            .map_while(Result::ok)
            .any(|it| batch.supersedes(&it))
    {
        return Ok(None);
    }
    let mut kept = path.to_owned();
    while kept.symlink_metadata().is_ok() {
        kept.as_mut_os_string().push(".old");
    }
    let copied = File::create_new(&kept).and_then(|mut copy| {
        copy.set_permissions(file.metadata()?.permissions())?;
        file.rewind()?;
        io::copy(&mut file, &mut copy)?;
        copy.sync_all()
    });
    copied.map_err(|error| explained(&kept, &error))?;
    file.set_len(0).map_err(|error| explained(path, &error))?;
    Ok(Some(format!(
        "another version of swarmlab listed other runs in {}, so the search begins again. The stored runs are kept in {}",
        path.display(),
        kept.display()
    )))
}

/// The first record of a file to resume; empty if there is none. [`Journal::open`] reports errors.
pub fn first_record(path: &Path) -> String {
    let file = path.is_file().then(|| File::open(path).ok()).flatten();
    let lines = file
        .into_iter()
        .flat_map(|file| files::lines(BufReader::new(file)));
    let mut records = lines.map_while(Result::ok);
    records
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
    let at_copy = |error| explained(&std::env::temp_dir(), &error);
    let mut copy = BufWriter::new(tempfile::tempfile().map_err(at_copy)?);
    let mut merge = Merge::default();
    let mut offset = 0;
    for path in paths {
        let at_path = |error| explained(path, &error);
        let input: Box<dyn BufRead> = if path == Path::new("-") {
            Box::new(io::stdin().lock())
        } else {
            Box::new(BufReader::new(File::open(path).map_err(at_path)?))
        };
        let mut lines = (1..).zip(files::lines(input)).peekable();
        while let Some((line, record)) = lines.next() {
            let is_last = lines.peek().is_none();
            let record = match record {
                // It was cut off within a character.
                Err(error) if is_last && error.kind() == io::ErrorKind::InvalidData => break,
                record => record.map_err(at_path)?,
            };
            let is_json = || serde_json::from_str::<serde::de::IgnoredAny>(&record).is_ok();
            if record.trim().is_empty()
                || is_last && Header::is_cut_off(record.as_bytes()) && !is_json()
            {
                continue;
            }
            let length = record.len() + 1;
            let place = Place {
                path,
                line,
                offset,
                length,
            };
            merge
                .add(&record, place)
                .map_err(|why| invalid(path, line, &why))?;
            writeln!(copy, "{record}").map_err(at_copy)?;
            offset += length as u64;
        }
    }
    if let Some(warning) = merge.warning() {
        complain!("warning: {warning}");
    }
    let places = merge
        .finish()
        .map_err(|why| io::Error::new(io::ErrorKind::InvalidData, why))?;
    let mut copy = copy.into_inner().map_err(|error| at_copy(error.into()))?;
    Ok(places.map(move |place| {
        let mut record = vec![0; place.length];
        copy.seek(SeekFrom::Start(place.offset))?;
        copy.read_exact(&mut record)?;
        String::from_utf8(record).map_err(io::Error::other)
    }))
}
