//! Groups stack files into stacks. It decides which file overrides which, which files of a folder
//! are used, and what each stack is called.

use super::StackProject;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::docker::compose::StackOutline;
use crate::shell::{absolute, directory};
use crate::tools::deploy::plan::{Deployment, valid_name};

/// Generic file names, which do not name a stack. If a folder has several, the earliest in this
/// list is preferred.
const PLAIN_NAMES: [&str; 4] = ["docker-stack", "stack", "compose", "docker-compose"];
/// The index in [`PLAIN_NAMES`] at which the names of Docker Compose begin, in its order of
/// preference.
const FIRST_COMPOSE_NAME: usize = 2;
/// The suffixes that mark a variant of a file as meant for a swarm, as in `compose.prod.yml`.
const SWARM_WORDS: [&str; 4] = ["swarm", "stack", "prod", "production"];
/// The longest name of a service or a network.
const NAME_BYTES_MAX: usize = 63;
/// The room that is kept free in the name of a stack for a suffix such as `-2`.
const NUMBER_SUFFIX_BYTES: usize = 4;

/// A path, absolute or relative to the current directory, and the text of that file.
pub type ProjectFile = (String, String);

/// Returns true for a stack file and false for a scenario. None if the text has the keys of
/// neither.
pub fn is_stack_file(text: &str) -> Option<bool> {
    StackOutline::is_stack_file(text)
}

/// Whether a YAML file of a folder may be a stack file, by its keys or else by its name.
pub fn is_stack_candidate(path: &str, text: &str) -> bool {
    is_stack_file(text).unwrap_or_else(|| resembles_stack(path, text))
}

/// Whether a file that was not recognized may be a broken stack file: it has a usual name, or it
/// mentions `image` and has a top-level `services` or `version`.
fn resembles_stack(path: &str, text: &str) -> bool {
    let has_key = |wanted: &str| {
        text.lines()
            .filter_map(|it| it.split_once(':'))
            .any(|(key, _)| {
                key.trim_end()
                    .trim_matches(['{', '"', '\''])
                    .eq_ignore_ascii_case(wanted)
            })
    };
    plain_rank(path).is_some()
        || text.contains("image") && (has_key("services") || has_key("version"))
}

impl StackProject {
    /// Adds a stack, whose later files override earlier ones. Without `name`, the stack is named
    /// after its first file.
    pub fn add_stack(&mut self, name: Option<&str>, files: Vec<ProjectFile>) {
        let files: Vec<String> = files
            .into_iter()
            .map(|(path, text)| self.store_file(&path, text))
            .collect();
        let stack = Deployment {
            stack: name.unwrap_or_default().to_owned(),
            files,
            prune: false,
            assumed: Vec::new(),
        };
        if !stack.files.is_empty() && !self.stacks.contains(&stack) {
            self.stacks.push(stack);
        }
    }

    /// Names the project's only stack or, of several, the one that would be named after the
    /// checkout. If there is no such stack, the error is the number of stacks.
    pub fn call_only_stack(&mut self, name: &str) -> Result<(), usize> {
        let index = match self.stacks.len() {
            1 => 0,
            count => self.stack_of_checkout().ok_or(count)?,
        };
        name.clone_into(&mut self.stacks[index].stack);
        Ok(())
    }

    /// Returns the name of the stack that is named after the current directory, or after one above
    /// it. Another checkout of the same files can give that stack, and so its findings, another
    /// name.
    pub fn name_from_checkout(&self) -> Option<&str> {
        Some(&self.stacks[self.stack_of_checkout()?].stack)
    }

    /// Returns the index of the stack that is named after the checkout. None if files were named
    /// beside folders, because a name is then for those files.
    fn stack_of_checkout(&self) -> Option<usize> {
        if !self.stacks.iter().all(|it| self.is_discovered(it)) {
            return None;
        }

        let here = format!("{}/", self.folder);
        self.stacks.iter().position(|stack| {
            let path = &stack.files[0];
            family(path).is_empty() && here.starts_with(&format!("{}/", directory(path)))
        })
    }

    /// Whether a stack was found in a folder, and not named by the user.
    pub(super) fn is_discovered(&self, stack: &Deployment) -> bool {
        self.discovered.contains(&stack.files[0])
    }

    /// Parses each file of a stack.
    pub(super) fn outlines_of(&self, stack: &Deployment) -> impl Iterator<Item = StackOutline> {
        stack
            .files
            .iter()
            .filter_map(|path| self.files.get(path))
            .map(|text| StackOutline::parse(text))
    }

    /// Adds a file to the project, and returns its absolute path.
    fn store_file(&mut self, path: &str, text: String) -> String {
        let path = absolute(&self.folder, path);
        self.give(&path, text);
        path
    }

    /// Adds files that are each a stack, or an override of another: `shop.prod.yml` overrides
    /// `shop.yml` beside it, and a file that lacks images overrides the stack that has its
    /// services.
    pub fn add_files(&mut self, mut files: Vec<ProjectFile>) {
        for (path, _) in &mut files {
            *path = absolute(&self.folder, path);
        }

        move_overrides_last(&mut files);

        let mut groups: Vec<OverriddenFile> = Vec::new();
        for (path, text) in files {
            let outline = StackOutline::parse(&text);
            match overridden_index(&groups, &path, &outline) {
                Some(index) => groups[index].files.push((path, text)),
                None => groups.push(OverriddenFile {
                    base_path: path.clone(),
                    base_outline: outline,
                    files: vec![(path, text)],
                }),
            }
        }

        for group in groups {
            self.add_stack(None, group.files);
        }
    }

    /// Records that a possible stack file in a folder cannot be read. Every command on the project
    /// then fails.
    pub fn add_unreadable(&mut self, path: &str, why: &str) {
        let path = self.relative(&absolute(&self.folder, path));
        self.unreadable.insert(format!(
            "{path} is left out, because it cannot be read: {why}"
        ));
    }

    /// Records a link or a folder that was not searched for stack files. Reports list it among
    /// their assumptions.
    pub fn add_unsearched(&mut self, path: &str) {
        self.unsearched.push(absolute(&self.folder, path));
    }

    /// Lets [`Self::add_folder`] also add the other versions of a stack, and those with a syntax
    /// error. That suits a command which never deploys them together.
    pub const fn take_all_versions(&mut self) {
        self.takes_versions = true;
    }

    /// Adds the stack files among the YAML files of one folder. If a stack has several variants,
    /// the one that is named for a swarm is preferred, such as `compose.prod.yml`.
    pub fn add_folder(&mut self, files: Vec<ProjectFile>) {
        let mut stack_files = Vec::new();
        for (path, text) in files {
            let path = absolute(&self.folder, &path);
            match is_stack_file(&text) {
                Some(true) => stack_files.push((path, text)),
                None if resembles_stack(&path, &text) => self.add_unrecognized(path, text),
                _ => {}
            }
        }

        stack_files
            .order_by_key(|(path, _)| (family(path).to_owned(), precedence(path), path.clone()));
        for versions in stack_files.chunk_by(|(a, _), (b, _)| family(a) == family(b)) {
            self.add_versions(versions);
        }
    }

    /// Handles a file of a folder that resembles a stack file, but was not recognized as one.
    fn add_unrecognized(&mut self, path: String, text: String) {
        // Report a syntax error only if the file has a usual stack file name or mentions
        // `services`. Another program's template may have a `version` too, and need not be valid
        // YAML.
        let is_probably_stack = plain_rank(&path).is_some() || text.contains("services");
        if !is_probably_stack {
            self.left_out.push(path);
            return;
        }

        match StackOutline::syntax_error(&text) {
            // As a stack, the file gets docker's error at its line, where a comment can accept it.
            Some(_) if self.takes_versions => self.add_stack(None, vec![(path, text)]),
            Some(why) => self.add_unreadable(&path, &why),
            None => self.left_out.push(path),
        }
    }

    /// Adds the stack that the versions of one file describe. The base file comes first.
    fn add_versions(&mut self, versions: &[ProjectFile]) {
        let chosen = choose_versions(versions);
        for (path, text) in versions.iter().filter(|it| !chosen.contains(it)) {
            if self.takes_versions && stands_alone(text, &chosen) {
                self.add_stack(None, vec![(path.clone(), text.clone())]);
            } else {
                self.left_out.push(path.clone());
            }
        }

        if let Some((path, _)) = chosen.first() {
            self.discovered.insert(path.clone());
        }
        self.add_stack(None, chosen);
    }

    /// Gives each unnamed stack a unique name that docker accepts.
    pub(super) fn name_stacks(&mut self) {
        let mut taken: FlatSet<String> = self.stacks.iter().map(|it| it.stack.clone()).collect();
        let nameless = self.stacks.iter().filter(|it| it.stack.is_empty());
        let first_files: Vec<String> = nameless.map(|it| it.files[0].clone()).collect();
        let named_after_files = Deployment::of_files(&first_files);

        for index in 0..self.stacks.len() {
            let stack = &self.stacks[index];
            if !stack.stack.is_empty() {
                continue;
            }

            let preferred = self.name_of_discovered(stack).or_else(|| {
                let named = named_after_files
                    .iter()
                    .find(|it| it.files[0] == stack.files[0])?;
                Some(named.stack.clone())
            });
            let name = unique_name(
                preferred.unwrap_or_default(),
                self.name_bytes_max(stack),
                &taken,
            );

            taken.insert(name.clone());
            self.guessed_names.insert(name.clone());
            self.stacks[index].stack = name;
        }
    }

    /// Names a stack that was found in a folder: after its files, or after the folder if they have
    /// a generic name.
    fn name_of_discovered(&self, stack: &Deployment) -> Option<String> {
        if !self.is_discovered(stack) {
            return None;
        }

        let path = &stack.files[0];
        match family(path) {
            "" => valid_name(file_name(directory(path))),
            family => valid_name(family),
        }
    }

    /// Returns how long the name of a stack may be. It becomes a prefix of the names of its
    /// services and of its default network.
    fn name_bytes_max(&self, stack: &Deployment) -> usize {
        let longest_name = self
            .outlines_of(stack)
            .filter_map(|outline| outline.service_names().map(str::len).max())
            .fold("default".len(), usize::max);
        NAME_BYTES_MAX
            .saturating_sub(longest_name + "_".len())
            .max(1)
    }
}

/// A stack file and the files that override it.
struct OverriddenFile {
    base_path: String,
    base_outline: StackOutline,
    /// All files, beginning with the base file.
    files: Vec<ProjectFile>,
}

/// Moves the overrides that precede their base files to the end, since `*.yml` lists
/// `shop.prod.yml` before `shop.yml`.
fn move_overrides_last(files: &mut [ProjectFile]) {
    let paths: Vec<String> = files.iter().map(|(path, _)| path.clone()).collect();
    files.order_by_key(|(path, _)| {
        let mut later_paths = paths.iter().skip_while(|it| *it != path);
        later_paths.any(|base| is_version_of(path, base))
    });
}

/// Returns the last group that a file overrides by its name, or else the last by its content.
fn overridden_index(
    groups: &[OverriddenFile],
    path: &str,
    outline: &StackOutline,
) -> Option<usize> {
    let by_name = groups
        .iter()
        .rposition(|group| is_version_of(path, &group.base_path));
    by_name.or_else(|| {
        groups
            .iter()
            .rposition(|group| completes(outline, &group.base_outline))
    })
}

/// Whether a file belongs with `base` by its content: it has no services, or the two share a
/// service for which one of them lacks the image.
fn completes(outline: &StackOutline, base: &StackOutline) -> bool {
    if outline.services().next().is_none() {
        return true;
    }
    if !outline.is_partial() && !base.is_partial() {
        return false;
    }

    outline.services().any(|service| {
        base.services().any(|in_base| {
            service.name == in_base.name && !(service.has_image && in_base.has_image)
        })
    })
}

/// Returns the files to deploy among the versions of a stack file, whose base file comes first.
fn choose_versions(versions: &[ProjectFile]) -> Vec<ProjectFile> {
    let base @ (base_path, base_text) = &versions[0];
    let swarm_version = SWARM_WORDS.iter().find_map(|&word| {
        versions[1..].iter().find(|(path, _)| {
            let last_word = stem(path).rsplit(['.', '-', '_']).next();
            plain_rank(path) == plain_rank(base_path) && last_word == Some(word)
        })
    });

    match swarm_version {
        Some(file @ (_, text)) if StackOutline::parse(text).is_partial() => {
            vec![base.clone(), file.clone()]
        }
        Some(file) => vec![file.clone()],
        // Skip a file with an unusual name and no images, because other programs' settings have a
        // `services` key too.
        None if plain_rank(base_path).is_none()
            && StackOutline::parse(base_text).lacks_all_images() =>
        {
            Vec::new()
        }
        None => vec![base.clone()],
    }
}

/// Cuts a name to `bytes_max`, and numbers it if it is taken.
fn unique_name(mut name: String, bytes_max: usize, taken: &FlatSet<String>) -> String {
    name.truncate(bytes_max);
    if !taken.contains(&name) {
        return name;
    }

    // One of these names is free, since they outnumber those that are taken.
    name.truncate(bytes_max.saturating_sub(NUMBER_SUFFIX_BYTES).max(1));
    (2..taken.len() + 3)
        .map(|number| format!("{name}-{number}"))
        .find(|numbered| !taken.contains(numbered))
        .unwrap_or_default()
}

/// Whether a file is a whole stack for a swarm, and not an override or a version for
/// `docker compose`. It is if it has the keys of a swarm, or other services than the `chosen`
/// version.
fn stands_alone(text: &str, chosen: &[ProjectFile]) -> bool {
    let outline = StackOutline::parse(text);
    if outline.is_partial() {
        return false;
    }
    if outline.has_swarm_keys() {
        return true;
    }

    let mut chosen_outlines = chosen.iter().map(|(_, text)| StackOutline::parse(text));
    !outline.has_compose_keys() && !chosen_outlines.any(|other| share_service(&outline, &other))
}

fn share_service(one: &StackOutline, other: &StackOutline) -> bool {
    one.service_names()
        .any(|name| other.service_names().any(|other_name| name == other_name))
}

fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

fn stem(path: &str) -> &str {
    let name = file_name(path);
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Whether a file is named like `shop.prod.yml` beside `shop.yml`.
fn is_version_of(path: &str, base: &str) -> bool {
    directory(path) == directory(base)
        && stem(path)
            .strip_prefix(stem(base))
            .is_some_and(|it| it.starts_with('.'))
}

/// Returns the index of a file's name in [`PLAIN_NAMES`]. A suffix is allowed, as in
/// `docker-compose.dev.yml` or `docker-compose-prod.yml`.
fn plain_rank(path: &str) -> Option<usize> {
    let is_suffix = |ending: &str| {
        ending.is_empty()
            || ending.starts_with('.')
            || ending.strip_prefix(['-', '_']).is_some_and(|word| {
                SWARM_WORDS.contains(&word) || ["dev", "local", "test"].contains(&word)
            })
    };
    PLAIN_NAMES
        .iter()
        .position(|it| stem(path).strip_prefix(it).is_some_and(is_suffix))
}

/// Whether a file name contains `compose`, but not the word `swarm` or `stack`.
pub(super) fn is_named_for_compose(path: &str) -> bool {
    stem(path).contains("compose")
        && !stem(path)
            .split(['.', '-', '_'])
            .any(|it| matches!(it, "swarm" | "stack"))
}

/// Returns the sort key for the variants of a stack file. The first variant is the base file.
fn precedence(path: &str) -> impl Ord + use<> {
    let rank = plain_rank(path);
    let stem = stem(path);
    let has_suffix = !PLAIN_NAMES.contains(&stem);
    // Compose prefers `.yaml` to `.yml`, except that it prefers `docker-compose.yml` to
    // `docker-compose.yaml`.
    let is_last = file_name(path) == "docker-compose.yaml";

    (
        rank.map(|it| it.min(FIRST_COMPOSE_NAME)),
        has_suffix,
        rank,
        stem.len(),
        is_last,
    )
}

/// Returns the part of a file name that its variants share, such as `shop` for `shop.prod.yml`.
/// Empty for generic names.
fn family(path: &str) -> &str {
    match plain_rank(path) {
        Some(_) => "",
        None => stem(path).split('.').next().unwrap_or_default(),
    }
}
