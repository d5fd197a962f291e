//! Finds and reads the `.swarmlab.yaml` that applies to a folder.

use std::path::{Path, PathBuf};
use std::{fs, io};

use swarmlab_core::internal::project::{ProjectFacts, StackProject};
use swarmlab_core::internal::shell::quoted;

use crate::loader::is_below_without_git;
use crate::output::complain;
use crate::{files, mask};

/// How a command takes the name of a stack.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum NameSyntax {
    /// The command has `--name`, which is for a single stack, and takes `NAME=FILE` too.
    Option,
    /// The command takes only `NAME=FILE`.
    Assignment,
}

/// The owner's facts, as they apply to one folder of the command line.
#[derive(Clone)]
pub(crate) struct FactsFile {
    pub(crate) facts: ProjectFacts,
    /// What messages call the file.
    path: PathBuf,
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
        let text = files::read(&path)?;
        let facts = ProjectFacts::parse(&text).map_err(|why| {
            // The error may quote the value of a variable.
            let why = mask::with_file(&text).text(&why).into_owned();
            io::Error::other(format!("{}: {why}", path.display()))
        })?;
        Ok(Some(Self {
            facts,
            path,
            top,
            folder,
        }))
    }

    /// Whether the folder of the command line is the one that has the file.
    pub(crate) fn is_for_top(&self) -> bool {
        self.folder == self.top
    }

    /// Warns of the entries that have no effect, or are unlikely to be meant.
    pub(crate) fn warn(&self) {
        let mut warnings = self.facts.warnings();
        for excluded in &self.facts.exclude {
            if self.top.join(excluded).symlink_metadata().is_err() {
                warnings.push(format!(
                    "`exclude` has no effect on {excluded}, because there is no such file or folder"
                ));
            }
        }

        for warning in warnings {
            complain!("swarmlab: warning: {}: {warning}", self.path.display());
        }
    }

    /// Warns of the stated variables that no stack uses. The project has to have all stacks.
    pub(crate) fn warn_of_unused_variables(&self, project: &StackProject) {
        let unused = project.unused_stated_variables();
        if !unused.is_empty() {
            complain!(
                "swarmlab: warning: {}: these variables have no effect, because no deployed stack \
                 file uses them: {}",
                self.path.display(),
                unused.join(", ")
            );
        }
    }

    /// Warns of the entries of `workloads` that name no service.
    pub(crate) fn warn_of_workloads(&self, project: &StackProject, has_all_stacks: bool) {
        for warning in project.workload_warnings(has_all_stacks) {
            complain!("swarmlab: warning: {}: {warning}", self.path.display());
        }
    }

    /// Says where a file that the user has named is deployed otherwise than stated. Its stack keeps
    /// the guessed name, because the IDs of accepted findings have it.
    pub(crate) fn note_guessed_names(&self, project: &StackProject, syntax: NameSyntax) {
        let has_name_option = syntax == NameSyntax::Option && project.all_stacks().count() == 1;

        for stack in project
            .all_stacks()
            .filter(|it| project.has_guessed_name(it))
        {
            let named: Vec<PathBuf> = stack.files.iter().flat_map(fs::canonicalize).collect();
            let is_as_stated = self.facts.stacks.get(&stack.stack);
            if is_as_stated.is_some_and(|files| self.real_paths(files) == named) {
                continue;
            }

            // Several stacks may share a base file, so prefer the one with most of these files.
            let shared_count = |files: &[String]| {
                let paths = self.real_paths(files);
                paths.iter().filter(|path| named.contains(path)).count()
            };
            let stated = self.facts.stacks.iter().rev();
            let Some((name, files)) = stated
                .filter(|(_, files)| shared_count(files) > 0)
                .max_by_key(|(_, files)| shared_count(files))
            else {
                continue;
            };

            let paths = files.iter().flat_map(|file| file_below(&self.top, file));
            let words: Vec<String> = paths.map(|it| quoted(&it.to_string_lossy())).collect();
            let arguments = if has_name_option {
                format!("--name {name} {}", words.join(" "))
            } else {
                format!("{name}={}", words.join(","))
            };
            complain!(
                "note: the files that you name are deployed as they are, under the guessed name {}. \
                 For the stack that {} states, pass `{arguments}`",
                stack.stack,
                self.path.display()
            );
        }
    }

    /// Returns the paths of those of some stated files that exist, without links.
    fn real_paths(&self, files: &[String]) -> Vec<PathBuf> {
        let paths = files.iter().map(|file| self.top.join(file));
        paths.flat_map(fs::canonicalize).collect()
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
