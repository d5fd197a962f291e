//! Notices a missing file that a line names beyond the limits of the dry run, which finds the files
//! on the user's disk. "No such file" alone would be wrong: the file may be there.

use std::sync::Arc;

use crate::base::collections::FlatSet;
use crate::docker::call::DryRun;
use crate::shell::{Files, SOUGHT_FILES_MAX, absolute};

/// How far a line has got, as the dry run counts.
#[derive(Clone, Debug, Default)]
pub(super) struct LateFiles {
    /// The number of calls and pauses.
    step_count: usize,
    /// The number of files since the last call or pause.
    file_count: usize,
    /// The missing files that the dry run has looked for.
    searched: Arc<FlatSet<String>>,
    /// The first missing file that the dry run has not looked for.
    late: Option<String>,
    has_warned: bool,
}

impl LateFiles {
    /// Takes the files that the shell has looked for, each with its directory. `is_complete` if it
    /// has come to a call or a pause.
    pub(super) fn observe_step(
        &mut self,
        sought: Vec<(Arc<str>, String)>,
        files: &Files,
        is_complete: bool,
    ) {
        for (directory, name) in sought {
            self.file_count += 1;
            let path = absolute(&directory, &name);
            if files.read(&path).is_none() && !files.is_directory(&path) {
                let is_late =
                    self.step_count >= DryRun::STEPS_MAX || self.file_count > SOUGHT_FILES_MAX;
                self.observe_missing_file(name, is_late);
            }
        }

        if is_complete {
            self.step_count += 1;
            self.file_count = 0;
        }
    }

    /// Takes the files that the last call has missed.
    pub(super) fn observe_call(&mut self, missing: &[String]) {
        let is_late = self.step_count > DryRun::STEPS_MAX;
        for name in missing {
            self.observe_missing_file(name.clone(), is_late);
        }
    }

    fn observe_missing_file(&mut self, name: String, is_late: bool) {
        if self.late.is_some() || self.searched.contains(&name) {
            return;
        }
        if is_late {
            self.late = Some(name);
        } else {
            Arc::make_mut(&mut self.searched).insert(name);
        }
    }

    /// The warning, once for a line.
    pub(super) fn take_warning(&mut self) -> Option<String> {
        if self.has_warned {
            return None;
        }

        let name = self.late.as_ref()?;
        self.has_warned = true;
        Some(format!(
            "({name} was not looked for on your disk: the limit is the first {} calls and pauses \
             of a line, and {SOUGHT_FILES_MAX} files between two; split the line)\n",
            DryRun::STEPS_MAX
        ))
    }
}
