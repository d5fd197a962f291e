//! Groups stack files into stacks. It decides which file overrides which, which files of a folder
//! are used, and what each stack is called.

use super::StackProject;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::docker::compose::StackOutline;
use crate::shell::{absolute, directory};
use crate::tools::plan::{Deployment, valid_name};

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
    let has = |wanted: &str| {
        text.lines()
            .filter_map(|it| it.split_once(':'))
            .any(|(key, _)| {
                key.trim_end()
                    .trim_matches(['{', '"', '\''])
                    .eq_ignore_ascii_case(wanted)
            })
    };
    plain_rank(path).is_some() || text.contains("image") && (has("services") || has("version"))
}

impl StackProject {
    /// Adds a stack, whose later files override earlier ones. Without `name`, the stack is named
    /// after its first file.
    pub fn add_stack(&mut self, name: Option<&str>, files: Vec<ProjectFile>) {
        let files: Vec<String> = files.into_iter().map(|it| self.keep(it)).collect();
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

    /// Returns the index of that stack. None if files were named beside folders, because a name is
    /// then for those files.
    fn stack_of_checkout(&self) -> Option<usize> {
        let here = format!("{}/", self.folder);
        let index = self.stacks.iter().position(|it| {
            let path = &it.files[0];
            family(path).is_empty() && here.starts_with(&format!("{}/", directory(path)))
        });
        index.filter(|_| {
            self.stacks
                .iter()
                .all(|it| self.found.contains(&it.files[0]))
        })
    }

    fn keep(&mut self, (path, text): ProjectFile) -> String {
        let path = absolute(&self.folder, &path);
        self.give(&path, text);
        path
    }

    /// Adds files that are each a stack, or an override of another: `shop.prod.yml` overrides
    /// `shop.yml` beside it, and a file that lacks images overrides the stack that has its
    /// services.
    pub fn add_files(&mut self, files: Vec<ProjectFile>) {
        let files = files.into_iter().map(|(path, text)| {
            (
                StackOutline::of(&text),
                (absolute(&self.folder, &path), text),
            )
        });
        let mut files: Vec<(StackOutline, ProjectFile)> = files.collect();
        let paths: Vec<String> = files.iter().map(|it| it.1.0.clone()).collect();
        // Move overrides behind their base files, since `*.yml` lists `shop.prod.yml` before
        // `shop.yml`.
        files.order_by_key(|(_, (path, _))| {
            paths
                .iter()
                .skip_while(|it| *it != path)
                .any(|it| is_version_of(path, it))
        });
        let mut stacks: Vec<(StackOutline, Vec<ProjectFile>)> = Vec::new();
        for (outline, file) in files {
            let completes = |base: &StackOutline| {
                outline.services().next().is_none()
                    || (outline.is_partial() || base.is_partial())
                        && outline
                            .services()
                            .any(|a| base.services().any(|b| a.0 == b.0 && !(a.1 && b.1)))
            };
            let named = stacks
                .iter()
                .rposition(|it| is_version_of(&file.0, &it.1[0].0));
            match named.or_else(|| stacks.iter().rposition(|it| completes(&it.0))) {
                Some(index) => stacks[index].1.push(file),
                None => stacks.push((outline, vec![file])),
            }
        }
        for (_, files) in stacks {
            self.add_stack(None, files);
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
    pub fn add_folder(&mut self, mut files: Vec<ProjectFile>) {
        for file in &mut files {
            file.0 = absolute(&self.folder, &file.0);
        }
        files.retain(|(path, text)| {
            let is_stack = is_stack_file(text);
            if is_stack.is_none() && resembles_stack(path, text) {
                // Report a syntax error only if the file has a usual stack file name or mentions
                // `services`. Another program's template may have a `version` too, and need not be
                // valid YAML.
                let is_meant = plain_rank(path).is_some() || text.contains("services");
                match StackOutline::syntax_error(text).filter(|_| is_meant) {
                    // As a stack, the file gets docker's error at its line, where a comment can
                    // accept it.
                    Some(_) if self.takes_versions => {
                        self.add_stack(None, vec![(path.clone(), text.clone())]);
                    }
                    Some(why) => self.add_unreadable(path, &why),
                    None => self.left_out.push(path.clone()),
                }
            }
            is_stack == Some(true)
        });
        files.order_by_key(|(path, _)| (family(path).to_owned(), precedence(path), path.clone()));
        for versions in files.chunk_by(|a, b| family(&a.0) == family(&b.0)) {
            let (base, others) = (&versions[0], &versions[1..]);
            let says = |word: &&str| {
                others.iter().find(|it| {
                    plain_rank(&it.0) == plain_rank(&base.0)
                        && stem(&it.0).rsplit(['.', '-', '_']).next() == Some(word)
                })
            };
            let chosen = match SWARM_WORDS.iter().find_map(says) {
                Some(file) if StackOutline::of(&file.1).is_partial() => {
                    vec![base.clone(), file.clone()]
                }
                Some(file) => vec![file.clone()],
                // Skip a file with an unusual name and no images, because other programs' settings
                // have a `services` key too.
                None if plain_rank(&base.0).is_none()
                    && StackOutline::of(&base.1).lacks_all_images() =>
                {
                    Vec::new()
                }
                None => vec![base.clone()],
            };
            for other in versions.iter().filter(|it| !chosen.contains(it)) {
                if self.takes_versions && stands_alone(other, &chosen) {
                    self.add_stack(None, vec![other.clone()]);
                } else {
                    self.left_out.push(other.0.clone());
                }
            }
            self.found.extend(chosen.first().map(|it| it.0.clone()));
            self.add_stack(None, chosen);
        }
    }

    /// Gives each unnamed stack a unique name that docker accepts.
    pub(super) fn name_stacks(&mut self) {
        let mut taken: FlatSet<String> = self.stacks.iter().map(|it| it.stack.clone()).collect();
        let nameless = self.stacks.iter().filter(|it| it.stack.is_empty());
        let named =
            Deployment::of_files(&nameless.map(|it| it.files[0].clone()).collect::<Vec<_>>());
        for stack in self.stacks.iter_mut().filter(|it| it.stack.is_empty()) {
            let path = &stack.files[0];
            let own = match family(path) {
                _ if !self.found.contains(path) => None,
                "" => valid_name(file_name(directory(path))),
                family => valid_name(family),
            };
            let mut name = own
                .or_else(|| Some(named.iter().find(|it| it.files[0] == *path)?.stack.clone()))
                .unwrap_or_default();
            let outlines = stack
                .files
                .iter()
                .filter_map(|it| self.files.get(it))
                .map(|it| StackOutline::of(it));
            let longest = outlines
                .filter_map(|it| it.services().map(|it| it.0.len()).max())
                .fold("default".len(), usize::max);
            let room = NAME_BYTES_MAX.saturating_sub(longest + 1).max(1);
            name.truncate(room);
            let numbered = (2..taken.len() + 3)
                .map(|it| format!("{name:.0$}-{it}", room.saturating_sub(4).max(1)));
            stack.stack = [name.clone()]
                .into_iter()
                .chain(numbered)
                .find(|it| !taken.contains(it))
                .unwrap_or_default();
            taken.insert(stack.stack.clone());
            self.guessed_names.insert(stack.stack.clone());
        }
    }
}

/// Whether a file is a whole stack for a swarm, and not an override or a version for
/// `docker compose`. It is if it has the keys of a swarm, or other services than the `chosen`
/// version.
fn stands_alone((_, text): &ProjectFile, chosen: &[ProjectFile]) -> bool {
    let outline = StackOutline::of(text);
    let shares = |other: &StackOutline| {
        other
            .services()
            .any(|a| outline.services().any(|b| a.0 == b.0))
    };
    !outline.is_partial()
        && (outline.has_swarm_keys()
            || !outline.has_compose_keys()
                && !chosen.iter().any(|it| shares(&StackOutline::of(&it.1))))
}

fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

fn stem(path: &str) -> &str {
    let name = file_name(path);
    name.rsplit_once('.').map_or(name, |it| it.0)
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
    let is_suffix = |rest: &str| {
        rest.is_empty()
            || rest.starts_with('.')
            || rest.strip_prefix(['-', '_']).is_some_and(|it| {
                SWARM_WORDS.contains(&it) || ["dev", "local", "test"].contains(&it)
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
    let (rank, stem) = (plain_rank(path), stem(path));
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
