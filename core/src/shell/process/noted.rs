//! Notes the files that a script uses, so that a caller with a disk can provide them.

use std::sync::Arc;

use super::Process;
use crate::shell::{WORKING_DIRECTORY, below};

/// The maximum number of files between two calls that are looked for on the disk.
pub(crate) const SOUGHT_FILES_MAX: usize = 100;
/// More files are noted, so that a run can tell that it is over [`SOUGHT_FILES_MAX`].
const NOTED_FILES_MAX: usize = 2 * SOUGHT_FILES_MAX;

/// The files that a script has named by relative paths.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::shell) struct NotedFiles {
    /// The files that the script has read.
    read: Vec<String>,
    /// The files that it has looked for in any way, each after its working directory. Folders end
    /// with a slash.
    sought: Vec<(Arc<str>, String)>,
}

impl Process {
    /// Records the files that are read by relative path from now on.
    #[must_use]
    pub(crate) fn noting_files(mut self) -> Self {
        self.noted = Some(NotedFiles::default());
        self
    }

    /// The recorded files, as named by the script.
    pub(crate) fn read_files(&self) -> &[String] {
        self.noted.as_ref().map_or(&[], |noted| &noted.read)
    }

    /// The files and folders that it has looked for since the last call, each with the directory it
    /// was in.
    pub(crate) fn take_sought(&mut self) -> Vec<(Arc<str>, String)> {
        match &mut self.noted {
            Some(noted) => std::mem::take(&mut noted.sought),
            None => Vec::new(),
        }
    }
}

/// Records a file that is read, if the process records them.
pub(in crate::shell) fn note_read(
    noted: &mut Option<NotedFiles>,
    directory: &Arc<str>,
    name: &str,
) {
    note_sought(noted, directory, name);
    if let Some(NotedFiles { read, .. }) = noted
        && !name.starts_with('/')
        && read.len() < SOUGHT_FILES_MAX
        && !read.iter().any(|earlier| earlier == name)
    {
        read.push(name.to_owned());
    }
}

/// Records a file or a folder whose absence need not be a mistake.
pub(in crate::shell) fn note_sought(
    noted: &mut Option<NotedFiles>,
    directory: &Arc<str>,
    name: &str,
) {
    // The machine's own directories are not on the disk, but `~` is the one in which shells begin.
    if noted.is_some()
        && let Some(relative) = below(name, WORKING_DIRECTORY).map(|it| it.trim_start_matches('/'))
        && !relative.is_empty()
    {
        return note_sought(noted, &WORKING_DIRECTORY.into(), relative);
    }

    if let Some(NotedFiles { sought, .. }) = noted
        && !name.starts_with('/')
        && sought.len() < NOTED_FILES_MAX
        && !sought
            .iter()
            .any(|(sought_in, sought_name)| sought_in == directory && sought_name == name)
    {
        sought.push((Arc::clone(directory), name.to_owned()));
    }
}
