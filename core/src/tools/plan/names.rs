//! Derives stack names from file names, for files that are deployed without a stack name.

use super::Deployment;

/// The stack name for a file whose name has no letter or digit.
const NAMELESS: &str = "stack";

impl Deployment {
    /// Returns one deployment per file, with the stack named after the file. Files with equal
    /// names, such as several `docker-compose.yml`, are named after their folders.
    pub fn of_files(paths: &[String]) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for path in paths {
            if all.iter().any(|it| it.files[0] == *path) {
                continue;
            }
            let own = name_of_file(path);
            let is_shared = (paths.iter()).any(|it| it != path && name_of_file(it) == own);
            let folder = path.rsplit(['/', '\\']).nth(1).filter(|_| is_shared);
            let name = folder.and_then(valid_name).unwrap_or(own);
            let numbered = (2..paths.len() + 2).map(|number| format!("{name}-{number}"));
            let mut free = [name.clone()].into_iter().chain(numbered);
            let stack = free.find(|name| all.iter().all(|it| it.stack != *name));
            all.push(Self {
                stack: stack.unwrap_or_default(),
                files: vec![path.clone()],
                prune: false,
                assumed: Vec::new(),
            });
        }
        all
    }
}

fn name_of_file(path: &str) -> String {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let stem = name.rsplit_once('.').map_or(name, |it| it.0);
    valid_name(stem).unwrap_or_else(|| NAMELESS.to_owned())
}

/// Turns a text into a valid stack name: `docker-compose.prod` becomes `docker-compose-prod`.
pub(crate) fn valid_name(text: &str) -> Option<String> {
    let is_inner = |it: char| it.is_ascii_alphanumeric() || matches!(it, '-' | '_');
    let name = text.replace(|it| !is_inner(it), "-");
    let name = name.trim_start_matches(['-', '_']);
    (!name.is_empty()).then(|| name.to_owned())
}
