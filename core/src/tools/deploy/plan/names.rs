//! Derives stack names from file names, for files that are deployed without a stack name.

use super::Deployment;

/// The stack name for a file whose name has no letter or digit.
const NAMELESS: &str = "stack";

impl Deployment {
    /// Returns one deployment per file, with the stack named after the file. Files with equal
    /// names, such as several `docker-compose.yml`, are named after their folders.
    pub(crate) fn of_files(paths: &[String]) -> Vec<Self> {
        let mut deployments: Vec<Self> = Vec::new();
        for path in paths {
            if deployments.iter().any(|it| it.files[0] == *path) {
                continue;
            }

            // One of these names is free, since they outnumber the files.
            let name = preferred_name(path, paths);
            let numbered = (2..paths.len() + 2).map(|number| format!("{name}-{number}"));
            let stack = std::iter::once(name.clone())
                .chain(numbered)
                .find(|name| deployments.iter().all(|it| it.stack != *name));

            deployments.push(Self {
                stack: stack.unwrap_or_default(),
                files: vec![path.clone()],
                prune: false,
                assumed: Vec::new(),
            });
        }
        deployments
    }
}

/// Returns the name of a file, or that of its folder if another of `paths` has the same name.
fn preferred_name(path: &str, paths: &[String]) -> String {
    let name = name_of_file(path);
    let is_shared = paths
        .iter()
        .any(|other| other != path && name_of_file(other) == name);
    if !is_shared {
        return name;
    }

    let folder = path.rsplit(['/', '\\']).nth(1);
    folder.and_then(valid_name).unwrap_or(name)
}

fn name_of_file(path: &str) -> String {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    valid_name(stem).unwrap_or_else(|| NAMELESS.to_owned())
}

/// Turns a text into a valid stack name: `docker-compose.prod` becomes `docker-compose-prod`.
pub(crate) fn valid_name(text: &str) -> Option<String> {
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || matches!(it, '-' | '_');
    let name = text.replace(|it| !is_allowed(it), "-");
    let name = name.trim_start_matches(['-', '_']);
    (!name.is_empty()).then(|| name.to_owned())
}
