//! The playground as one HTML file.
//!
//! The page's build has packed that file. This module only puts a start document into it.

use std::io::{self, Write as _};
use std::path::Path;

use super::page_files::PageFile;
use super::start::{Start, StartDocument};
use crate::args::Color;
use crate::files::{self, Readers};
use crate::{mask, output, placeholders};

/// The name of the packed file among the files of the page.
pub(super) const PACKED_FILE: &str = "swarmlab.html";
/// The element for the start document begins with this tag. The build leaves `null` in it.
const START_TAG: &str = r#"<script type="application/json" id="start-document">"#;
/// The page has the same limit for files that are dropped on it.
const START_BYTES_MAX: usize = 3_000_000;

/// Returns the packed file of the page in `from`, or of the built-in page.
pub(super) fn html(from: Option<&Path>, start: Option<&Start>) -> io::Result<String> {
    let packed = PageFile::find(from, PACKED_FILE).ok_or_else(other_version_error)?;
    let packed = packed.into_plain()?;
    let packed = String::from_utf8_lossy(&packed);
    match start {
        Some(start) => with_start(&packed, &start.document),
        None => Ok(packed.into_owned()),
    }
}

/// Writes the packed file to `target`, and says what else is in it.
pub(super) fn export(
    from: Option<&Path>,
    target: &Path,
    start: Option<&Start>,
    color: Color,
) -> io::Result<()> {
    let readers = Readers::only_owner_if(start.is_some() && mask::is_off());
    files::write_for(readers, target, &html(from, start)?)?;

    let mut out = output::stdout(color);
    writeln!(
        out,
        "Wrote {}. It opens in a browser, without a server or a network.",
        target.display()
    )?;
    if let Some(start) = start
        && !start.included_files.is_empty()
    {
        writeln!(out, "It includes {}.", start.included_files.join(", "))?;
    }
    out.flush()?;

    if let Some(start) = start {
        placeholders::eprint_notice(&start.replaced_names);
    }
    Ok(())
}

fn other_version_error() -> io::Error {
    io::Error::other(format!(
        "the page has no usable {PACKED_FILE}; use the page of this version of swarmlab"
    ))
}

fn with_start(packed: &str, document: &StartDocument) -> io::Result<String> {
    let json = serde_json::to_string(document)?;
    if json.len() > START_BYTES_MAX {
        return Err(io::Error::other(format!(
            "the file to start with is over the limit of {} MB, with the files that it reads",
            START_BYTES_MAX / 1_000_000
        )));
    }

    let (before, after) = packed
        .split_once(&format!("{START_TAG}null"))
        .ok_or_else(other_version_error)?;
    // Without a `<`, no text can end the element or begin a comment in it.
    let json = json.replace('<', r"\u003c");
    Ok(format!("{before}{START_TAG}{json}{after}"))
}
