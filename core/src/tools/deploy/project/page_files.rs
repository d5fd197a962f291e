//! Reads the files that are dropped on the playground as the program reads its arguments. A path
//! without a slash is a file that was named, and any other lies in a folder that was named.

use serde::Serialize;

use super::{ProjectFacts, ProjectFile, StackProject, is_stack_candidate, is_stack_file};
use crate::base::collections::{FlatMap, FlatSet};
use crate::shell::{WORKING_DIRECTORY, absolute};

/// How far below a folder stack files are looked for.
pub const FOLDER_DEPTH_MAX: usize = 3;
/// These folders have other people's files.
pub const FOREIGN_FOLDERS: [&str; 3] = ["node_modules", "target", "vendor"];

/// A stack among the files of the playground.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DroppedStack {
    /// The name of the stack.
    pub name: String,
    /// The compose files of the stack. A later file overrides an earlier one.
    pub files: Vec<String>,
    /// The names of the services, as the compose files write them.
    pub services: Vec<String>,
}

impl DroppedStack {
    /// Returns the stacks among some files. The error says which file cannot be used, and why.
    pub fn find_all(files: &[ProjectFile]) -> Result<Vec<Self>, String> {
        let project = StackProject::of_dropped(files, None)?;
        if let Some(why) = project.unreadable.iter().next() {
            return Err(why.clone());
        }

        let mut stacks = Vec::new();
        for stack in &project.stacks {
            let mut services: Vec<String> = Vec::new();
            for outline in project.outlines_of(stack) {
                for name in outline.service_names() {
                    if services.iter().all(|it| it != name) {
                        services.push(name.to_owned());
                    }
                }
            }

            stacks.push(Self {
                name: stack.stack.clone(),
                files: stack.files.iter().map(|it| project.relative(it)).collect(),
                services,
            });
        }
        Ok(stacks)
    }
}

impl StackProject {
    /// Returns the project of some files. If no stack is found, `fallback` is taken for one, so
    /// that docker's error says what is wrong with it.
    pub(in crate::tools::deploy) fn of_dropped(
        files: &[ProjectFile],
        fallback: Option<&ProjectFile>,
    ) -> Result<Self, String> {
        let mut project = Self::new(WORKING_DIRECTORY, &[]);
        let facts = facts_among(files)?;
        if let Some((_, facts)) = &facts {
            project.set_facts(facts.clone());
        }

        let named = files
            .iter()
            .filter(|(path, text)| is_named_stack(path, text));
        let named: Vec<ProjectFile> = named.cloned().collect();
        match facts {
            // The facts state the stacks of a folder, and not those of files that are named.
            Some((top, facts)) if named.is_empty() && !facts.stacks.is_empty() => {
                project.add_stated_stacks(top, &facts, files)?;
            }
            Some((top, facts)) => {
                let excluded = facts.exclude.iter().map(|it| full_path(top, it));
                project.search_folders(files, &excluded.collect::<Vec<_>>());
            }
            None => project.search_folders(files, &[]),
        }
        project.add_files(named);
        if project.stacks.is_empty() {
            project.add_stack(None, fallback.cloned().into_iter().collect());
        }

        let texts: FlatMap<_, _> = files
            .iter()
            .map(|(path, text)| (absolute(WORKING_DIRECTORY, path), text))
            .collect();
        let read = |path: &str| Ok(texts.get(path).map(|&text| text.clone()));
        project.read_further(&read, &|path| texts.contains_key(path))?;
        Ok(project)
    }

    fn add_stated_stacks(
        &mut self,
        top: &str,
        facts: &ProjectFacts,
        files: &[ProjectFile],
    ) -> Result<(), String> {
        for (name, paths) in &facts.stacks {
            let mut stack_files = Vec::new();
            for path in paths {
                let wanted = full_path(top, path);
                let file = files.iter().find(|it| full_path("", &it.0) == wanted);
                stack_files.push(file.cloned().ok_or_else(|| {
                    let facts_name = ProjectFacts::FILE_NAME;
                    format!("{facts_name} names {path}, and there is no such file")
                })?);
            }
            self.add_stated_stack(name, stack_files);
        }

        for (path, text) in files {
            if is_searched(path) && is_stack_candidate(path, text) {
                self.note_beside_stated(path);
            }
        }
        Ok(())
    }

    fn search_folders(&mut self, files: &[ProjectFile], excluded: &[String]) {
        let is_excluded = |path: &str| {
            let path = full_path("", path) + "/";
            excluded
                .iter()
                .any(|it| path.starts_with(&format!("{it}/")))
        };
        let candidates: Vec<&ProjectFile> = files
            .iter()
            .filter(|(path, text)| is_searched(path) && is_stack_candidate(path, text))
            .filter(|(path, _)| !is_excluded(path))
            .collect();

        let folders: FlatSet<&str> = candidates.iter().map(|it| folder_of(&it.0)).collect();
        for folder in folders {
            let in_folder = candidates.iter().filter(|it| folder_of(&it.0) == folder);
            self.add_folder(in_folder.map(|&file| file.clone()).collect());
        }
    }
}

/// Returns the owner's facts that are nearest to the top, with their folder.
fn facts_among(files: &[ProjectFile]) -> Result<Option<(&str, ProjectFacts)>, String> {
    let facts_files = files
        .iter()
        .filter(|(path, _)| path.rsplit('/').next() == Some(ProjectFacts::FILE_NAME));
    let Some((path, text)) = facts_files.min_by_key(|(path, _)| depth(path)) else {
        return Ok(None);
    };

    let facts = ProjectFacts::parse(text).map_err(|why| format!("{path}: {why}"))?;
    Ok(Some((folder_of(path), facts)))
}

/// Whether a file was named, and is a stack file. One with a syntax error counts too.
fn is_named_stack(path: &str, text: &str) -> bool {
    if depth(path) > 0 || path == ProjectFacts::FILE_NAME {
        return false;
    }
    let may_be_stack =
        || is_stack_candidate(path, text) || text.lines().any(|it| it.starts_with("services:"));
    is_stack_file(text).unwrap_or_else(|| is_yaml(path) && may_be_stack())
}

/// Whether the search of a folder looks at a file.
fn is_searched(path: &str) -> bool {
    let mut below_top = path.split('/').skip(1);
    is_yaml(path)
        && (1..=FOLDER_DEPTH_MAX + 1).contains(&depth(path))
        && below_top.all(|name| !name.starts_with('.') && !FOREIGN_FOLDERS.contains(&name))
}

fn is_yaml(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| {
        extension.eq_ignore_ascii_case("yml") || extension.eq_ignore_ascii_case("yaml")
    })
}

fn depth(path: &str) -> usize {
    path.matches('/').count()
}

fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

fn full_path(folder: &str, path: &str) -> String {
    absolute(&format!("{WORKING_DIRECTORY}/{folder}"), path)
}
