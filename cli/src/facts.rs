//! Finds and reads the `.swarmlab.yaml` that applies to a folder.

use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::project::ProjectFacts;

use crate::files;
use crate::loader::is_below_without_git;
use crate::output::complain;

/// The owner's facts, as they apply to one folder of the command line.
pub(crate) struct FactsFile {
    pub(crate) facts: ProjectFacts,
    /// The folder that has the file, without links.
    pub(crate) top: PathBuf,
    /// The folder of the command line, without links.
    folder: PathBuf,
}

impl FactsFile {
    /// Looks in a folder and above it, as far as the top of its git work tree. Outside of one, it
    /// looks as far as the current directory.
    pub(crate) fn find(folder: &Path) -> io::Result<Option<Self>> {
        let folder = folder
            .canonicalize()
            .map_err(|error| files::explained(folder, &error))?;
        let current = Path::new(".").canonicalize()?;
        let work_tree = folder.ancestors().find(|it| it.join(".git").exists());
        let limit = work_tree.unwrap_or(&current);

        let folder_with = |name: &str| {
            folder
                .ancestors()
                .take_while(|ancestor| *ancestor == folder || ancestor.starts_with(limit))
                .find(|ancestor| ancestor.join(name).symlink_metadata().is_ok())
        };
        let Some(top) = folder_with(ProjectFacts::FILE_NAME).map(Path::to_owned) else {
            if folder_with(".swarmlab.yml").is_some() {
                complain!("note: .swarmlab.yml is not read; name it .swarmlab.yaml");
            }
            return Ok(None);
        };

        let path = file_below(&top, ProjectFacts::FILE_NAME)?;
        let facts = ProjectFacts::parse(&files::read(&path)?)
            .map_err(|why| io::Error::other(format!("{}: {why}", path.display())))?;
        Ok(Some(Self { facts, top, folder }))
    }

    /// Returns the names and files of the stated stacks that have a file in the folder.
    pub(crate) fn stacks(&self) -> io::Result<Vec<(&str, Vec<PathBuf>)>> {
        let mut stacks = Vec::new();
        for (name, files) in &self.facts.stacks {
            let is_in_folder = |file| self.top.join(file).starts_with(&self.folder);
            if files.iter().any(is_in_folder) {
                let paths = files.iter().map(|it| file_below(&self.top, it));
                stacks.push((name.as_str(), paths.collect::<io::Result<_>>()?));
            }
        }
        Ok(stacks)
    }

    /// Returns the excluded paths below the folder, which the command line calls `typed`.
    pub(crate) fn excluded(&self, typed: &Path) -> Vec<PathBuf> {
        self.facts
            .exclude
            .iter()
            .map(|excluded| self.top.join(excluded))
            .filter_map(|path| Some(typed.join(path.strip_prefix(&self.folder).ok()?)))
            .collect()
    }
}

/// Returns the path of a file, from the current directory if possible. The repository is untrusted
/// input, so no link may lead out of it, or into `.git`, where CI servers keep their tokens.
fn file_below(top: &Path, name: &str) -> io::Result<PathBuf> {
    let absolute = top.join(name);
    let current = Path::new(".").canonicalize()?;
    let path = match absolute.strip_prefix(current) {
        // The name `-` would stand for standard input.
        Ok(relative) if relative != Path::new("-") => relative,
        _ => &absolute,
    };

    // A missing file passes this check, and `files::read` then reports it.
    if let Ok(target) = absolute.canonicalize() {
        let is_allowed = is_below_without_git(&target, top) && target.is_file();
        if !is_allowed {
            return Err(io::Error::other(format!(
                "{} is not read: {} and its stacks have to be regular files inside the project",
                path.display(),
                ProjectFacts::FILE_NAME
            )));
        }
    }
    Ok(path.to_owned())
}
