//! Reads the files and folders on a command line, and tells the scenario among them from the stack
//! files.

use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::internal::project::{ProjectFacts, ProjectFile, StackProject, is_stack_file};
use swarmlab_core::internal::shell::file_text;
use swarmlab_core::scenario::Setting;

use crate::args::Inputs;
use crate::cluster::ClusterText;
use crate::facts::{FactsFile, NameSyntax};
use crate::folders::{DEPTH_MAX, FolderSearch};
use crate::loader::{Loader, Refusal, folder_of};
use crate::output::complain;
use crate::{claims, files, input, mask};

/// What a command takes its plain files for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PlainFiles {
    /// The files are one stack, as for `docker stack deploy`.
    OneStack,
    /// Each file is a stack, or the override of one.
    Stacks,
    /// Like `Stacks`, but a file that shows nothing of a stack is a scenario.
    Scenario,
}

struct StackReader {
    project: StackProject,
    loader: Loader,
    yaml_count: usize,
    /// The `.swarmlab.yaml` that the project has.
    facts_file: Option<FactsFile>,
    /// Whether an argument is the folder of that file, so that the project has all its stacks.
    has_whole_project: bool,
    /// Whether the other stacks get their answer if a named file or a secret cannot be read.
    tolerates_unreadable: bool,
    /// The errors of the named files that were left out.
    read_errors: Vec<io::Error>,
}

/// The stacks of a command that looks at each alone.
pub(crate) struct SeparateStacks {
    pub(crate) project: StackProject,
    /// Whether every file that the arguments name could be read.
    pub(crate) is_complete: bool,
}

/// The scenarios among the arguments, and the stacks if there are any. `settings` count as
/// variables.
pub(crate) fn read(
    inputs: &Inputs,
    plain: PlainFiles,
    settings: &[Setting],
) -> io::Result<(Vec<ClusterText>, Option<StackProject>)> {
    let mut reader = StackReader::new(settings)?;
    let scenarios = match (&inputs.compose_file[..], &inputs.files[..]) {
        ([], files) => reader.add_arguments(files, inputs.name.as_deref(), plain)?,
        (paths, [name]) => {
            reader.load_facts_file_for(paths)?;
            reader.add_stack(name.to_str(), paths)?;
            Vec::new()
        }
        _ => {
            return Err(io::Error::other(
                "with -c, the only other argument is the name of the stack",
            ));
        }
    };
    Ok((scenarios, reader.finish(NameSyntax::Option)?))
}

/// The stacks among the arguments, for a command that takes no scenario and looks at each stack
/// alone.
pub(crate) fn read_stacks(paths: &[PathBuf]) -> io::Result<SeparateStacks> {
    let mut reader = StackReader::new(&[])?;
    reader.project.take_all_versions();
    reader.tolerates_unreadable = true;

    let scenarios = reader.add_arguments(paths, None, PlainFiles::Stacks)?;
    if let Some(scenario) = scenarios.first() {
        return Err(io::Error::other(format!(
            "{} is a scenario, not a stack file: `swarmlab run` and `swarmlab check` take it",
            scenario.name().display()
        )));
    }

    let first_error = reader.read_errors.drain(..).next();
    match reader.finish(NameSyntax::Assignment)? {
        Some(project) => Ok(SeparateStacks {
            project,
            is_complete: first_error.is_none(),
        }),
        None => {
            Err(first_error.unwrap_or_else(|| io::Error::other("name a stack file or a folder")))
        }
    }
}

/// The variable that a setting names, if it names one.
pub(crate) fn variable_of(setting: &Setting) -> &str {
    setting.name.trim_start_matches("environment.")
}

impl StackReader {
    fn new(settings: &[Setting]) -> io::Result<Self> {
        let mut variables = Vec::new();
        for (name, value) in std::env::vars_os() {
            variables.push((
                file_text(name.as_encoded_bytes()),
                file_text(value.as_encoded_bytes()),
            ));
        }
        for setting in settings {
            variables.push((variable_of(setting).to_owned(), setting.value.clone()));
        }

        Ok(Self {
            project: StackProject::new(&std::env::current_dir()?.to_string_lossy(), &variables),
            loader: input::loader(),
            yaml_count: 0,
            facts_file: None,
            has_whole_project: false,
            tolerates_unreadable: false,
            read_errors: Vec::new(),
        })
    }

    /// Reads the files that the stack files name, and returns the stacks if there are any.
    fn finish(mut self, syntax: NameSyntax) -> io::Result<Option<StackProject>> {
        let secrets = if self.tolerates_unreadable {
            self.project.secret_files()
        } else {
            Vec::new()
        };
        let is_dispensable = |name: &str| secrets.iter().any(|it| it == name);
        let read = |name: &str| match self.loader.read(name) {
            Err(why @ Refusal::Outside { .. }) if is_dispensable(name) => {
                complain!("note: {}. The secret counts as missing.", why.for_program());
                Ok(None)
            }
            result => result.map_err(|why| why.for_program()),
        };
        self.project
            .read_further(&read, &|name| Path::new(name).is_file())
            .map_err(io::Error::other)?;

        if let Some(file) = &self.facts_file {
            file.note_guessed_names(&self.project, syntax);
            file.warn_of_workloads(&self.project, self.has_whole_project);
            if self.has_whole_project {
                file.warn_of_unused_variables(&self.project);
            }
        }

        let has_stacks = self.project.all_stacks().next().is_some();
        Ok(has_stacks.then_some(self.project))
    }

    /// Adds the stacks among the arguments to the project, and returns the scenarios. `name` is
    /// the value of `--name`.
    fn add_arguments(
        &mut self,
        paths: &[PathBuf],
        name: Option<&str>,
        plain: PlainFiles,
    ) -> io::Result<Vec<ClusterText>> {
        let mut scenarios = Vec::new();
        let mut plain_files = Vec::new();

        for path in paths {
            if path.is_dir() {
                self.add_folder(path)?;
            } else if let Some(group) = StackFileGroup::parse(path) {
                self.load_facts_file_for(&group.paths)?;
                self.add_stack(group.name, &group.paths)?;
            } else if let Some(text) = self.read_named(path)? {
                // An unclear file that follows a stack file may be its override.
                let is_stack_by_default = plain != PlainFiles::Scenario || !plain_files.is_empty();
                if is_stack_file(&text).unwrap_or(is_stack_by_default) {
                    self.load_facts_file_for(std::slice::from_ref(path))?;
                    plain_files.push(self.trust_file(path, text));
                } else {
                    scenarios.push(ClusterText {
                        text,
                        path: Some(path.clone()),
                    });
                }
            }
        }

        self.add_plain_files(plain_files, name, plain)?;
        Ok(scenarios)
    }

    /// Adds the stack files that were arguments by themselves. If there is none, `name` is for the
    /// only stack of the other arguments.
    fn add_plain_files(
        &mut self,
        files: Vec<ProjectFile>,
        name: Option<&str>,
        plain: PlainFiles,
    ) -> io::Result<()> {
        match name {
            Some(name) if files.is_empty() => {
                self.project.call_only_stack(name).map_err(|count| {
                    io::Error::other(format!(
                        "--name is for one stack, and there are {count}: write NAME=FILE for each"
                    ))
                })?;
            }
            Some(name) => self.project.add_stack(Some(name), files),
            None if plain == PlainFiles::OneStack => {
                if look_like_several_stacks(&files) {
                    complain!(
                        "note: the files are merged into one stack, as docker does; name their \
                         folders, or write NAME=FILE, for a stack each"
                    );
                }
                self.project.add_stack(None, files);
            }
            None => self.project.add_files(files),
        }
        Ok(())
    }

    /// Reads a file that the user has named. Returns `None` if the command goes on without it.
    fn read_named(&mut self, path: &Path) -> io::Result<Option<String>> {
        match files::read_scenario(path) {
            Err(error) if self.tolerates_unreadable => {
                mask::show_path(path);
                self.project
                    .add_unreadable(&path.to_string_lossy(), &error.to_string());
                self.read_errors.push(error);
                Ok(None)
            }
            result => result.map(Some),
        }
    }

    /// Lets the loader read beside a file, and returns the file as the project takes it.
    fn trust_file(&mut self, path: &Path, text: String) -> ProjectFile {
        self.loader.trust(path);
        (path.to_string_lossy().into_owned(), text)
    }

    /// Adds the stack of these files, unless the command goes on without one of them.
    fn add_stack(&mut self, name: Option<&str>, paths: &[PathBuf]) -> io::Result<()> {
        if let Some(files) = self.read_stack(paths)? {
            self.project.add_stack(name, files);
        }
        Ok(())
    }

    /// Reads the files of a stack. Returns `None` if the command goes on without one of them.
    fn read_stack(&mut self, paths: &[PathBuf]) -> io::Result<Option<Vec<ProjectFile>>> {
        let mut files = Vec::new();
        for path in paths {
            let Some(text) = self.read_named(path)? else {
                return Ok(None);
            };
            files.push(self.trust_file(path, text));
        }
        Ok(Some(files))
    }

    /// Takes the stated nodes, variables and ignored kinds for stack files that the user has named.
    fn load_facts_file_for(&mut self, files: &[PathBuf]) -> io::Result<()> {
        if let Some(folder) = files.first().and_then(|it| folder_of(it)) {
            self.load_facts_file(&Path::new(".").join(folder))?;
        }
        Ok(())
    }

    /// Gives the project the `.swarmlab.yaml` that applies to a folder, and returns it.
    fn load_facts_file(&mut self, folder: &Path) -> io::Result<Option<FactsFile>> {
        let Some(file) = FactsFile::find(folder)? else {
            return Ok(None);
        };
        match &self.facts_file {
            Some(other) if other.top != file.top => {
                return Err(io::Error::other(format!(
                    "{} and {} each have a {}: run the command for one of them at a time",
                    other.top.display(),
                    file.top.display(),
                    ProjectFacts::FILE_NAME
                )));
            }
            Some(_) => {}
            None => {
                file.warn();
                self.project.set_facts(file.facts.clone());
                self.facts_file = Some(file.clone());
            }
        }
        Ok(Some(file))
    }

    /// Adds the stacks that the owner has stated for a folder, or else those that a search finds.
    fn add_folder(&mut self, path: &Path) -> io::Result<()> {
        let Some(file) = self.load_facts_file(path)? else {
            return self.search(path, Vec::new());
        };

        self.has_whole_project |= file.is_for_top();
        let stacks = file.stacks()?;
        if stacks.is_empty() {
            return self.search(path, file.excluded(path));
        }

        self.loader.trust_folder(path);
        for (name, paths) in stacks {
            if let Some(files) = self.read_stack(&paths)? {
                self.project.add_stated_stack(name, files);
            }
        }
        self.note_unstated(path, file.excluded(path))
    }

    /// Notes what else a folder has, so that a new stack does not go unchecked in silence.
    fn note_unstated(&mut self, folder: &Path, excluded: Vec<PathBuf>) -> io::Result<()> {
        // The stated stacks need no search, so a folder that is too large for one is no error.
        let Ok(search) = FolderSearch::run(folder, excluded, &mut self.yaml_count) else {
            self.project.add_unsearched(&folder.to_string_lossy());
            return Ok(());
        };

        for (path, _) in search.folders.iter().flatten().chain(&search.unreadable) {
            claims::input(path)?;
            self.project.note_beside_stated(&path.to_string_lossy());
        }
        Ok(())
    }

    /// Adds the stacks in a folder and below it. Fails if there is none.
    fn search(&mut self, path: &Path, excluded: Vec<PathBuf>) -> io::Result<()> {
        let earlier_stack_count = self.project.all_stacks().count();
        let earlier_refusal_count = self.project.refusals().count();
        self.loader.trust_folder(path);
        let search = FolderSearch::run(path, excluded, &mut self.yaml_count)?;
        self.add_search_result(search)?;

        if self.project.all_stacks().count() > earlier_stack_count {
            return Ok(());
        }
        // Refused files explain the lack of a stack better than the general message.
        let refusals: Vec<&str> = self.project.refusals().collect();
        if refusals.len() > earlier_refusal_count {
            return Err(io::Error::other(refusals.join("\n")));
        }
        Err(io::Error::other(format!(
            "{}: this directory has no stack file: expected a .yml or .yaml file with `services`, \
             at most {DEPTH_MAX} folders down",
            path.display()
        )))
    }

    /// Gives the project what a search has found, and claims the readable files as inputs.
    fn add_search_result(&mut self, search: FolderSearch) -> io::Result<()> {
        for candidates in search.folders {
            let mut files = Vec::new();
            for (path, text) in candidates {
                claims::input(&path)?;
                files.push(self.trust_file(&path, text));
            }
            self.project.add_folder(files);
        }

        for (path, why) in search.unreadable {
            mask::show_path(&path);
            self.project.add_unreadable(&path.to_string_lossy(), &why);
        }
        for path in search.unsearched {
            mask::show_path(&path);
            self.project.add_unsearched(&path.to_string_lossy());
        }
        Ok(())
    }
}

/// Whether the commands that do not merge their files would take these for more than one stack.
fn look_like_several_stacks(files: &[ProjectFile]) -> bool {
    let mut project = StackProject::new("/", &[]);
    project.add_files(files.to_vec());
    project.all_stacks().count() > 1
}

/// Whether an argument names stacks. Pipes can be read only once, so they do not count.
pub(crate) fn names_stacks(path: &Path) -> bool {
    if path == Path::new("-") {
        return false;
    }
    path.is_dir()
        || StackFileGroup::parse(path).is_some_and(|group| group.paths.iter().all(|it| it.exists()))
        || (path.is_file() && files::read(path).is_ok_and(|it| is_stack_file(&it) == Some(true)))
}

/// An argument such as `NAME=base.yml,override.yml`.
struct StackFileGroup<'a> {
    name: Option<&'a str>,
    paths: Vec<PathBuf>,
}

impl<'a> StackFileGroup<'a> {
    /// Returns `None` for a plain path, and for an argument that is the name of an existing file.
    fn parse(argument: &'a Path) -> Option<Self> {
        let text = argument.to_str()?;
        if !text.contains(['=', ',']) || argument.exists() {
            return None;
        }

        let (name, paths) = match text.split_once('=') {
            Some((name, paths)) if !name.contains(['/', ',']) => (Some(name), paths),
            _ => (None, text),
        };
        Some(Self {
            name,
            paths: paths.split(',').map(PathBuf::from).collect(),
        })
    }
}
