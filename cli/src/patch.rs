//! Prints fixed stack files as a patch for `git apply`.

use std::io;
use std::path::Path;

use similar::TextDiff;
use swarmlab_core::internal::lint::FixedFile;

use crate::files;
use crate::output::{self, complain};

/// Writes the patch to standard output, and names the files that git will not find.
pub(crate) fn write(fixed_files: &[FixedFile]) -> io::Result<()> {
    let mut patches = String::new();
    for file in fixed_files {
        let Some(patch) = patch(file) else {
            return Err(io::Error::other(format!(
                "{}: --diff needs a regular file in UTF-8, which git can patch",
                file.path
            )));
        };
        patches += &patch;
    }
    output::write_document(&patches)?;

    for file in fixed_files {
        if Path::new(&file.path).is_absolute() {
            complain!(
                "swarmlab: {} is outside of this folder, so run the command in its own for a \
                 patch that git applies",
                file.path
            );
        }
    }
    Ok(())
}

/// Returns the unified diff of a file. It has no `diff --git` line, with which git would take the
/// path from the top of the repository instead of the current folder.
///
/// Returns `None` unless the file on disk has exactly the old text, in UTF-8.
fn patch(file: &FixedFile) -> Option<String> {
    if !Path::new(&file.path).is_file() {
        return None;
    }
    let bytes = std::fs::read(&file.path).ok()?;

    let mark = if bytes.starts_with(files::BYTE_ORDER_MARK.as_bytes()) {
        files::BYTE_ORDER_MARK
    } else {
        ""
    };
    let old = format!("{mark}{}", file.old);
    let new = format!("{mark}{}", file.new);
    if bytes != old.as_bytes() {
        return None;
    }

    let name = file.path.trim_start_matches('/');
    // The tab ends a name that has blanks.
    let end = if name.contains(' ') { "\t" } else { "" };
    let patch = TextDiff::from_lines(&old, &new)
        .unified_diff()
        .header(&format!("a/{name}{end}"), &format!("b/{name}{end}"))
        .to_string();
    Some(patch)
}
