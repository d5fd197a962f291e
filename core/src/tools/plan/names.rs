//! Names for the stacks of files that come without one.

use super::Deployment;

/// The name of a file that has no letter or digit in its own.
const NAMELESS: &str = "stack";

impl Deployment {
    /// Each file as a stack of its own, under the name of the file. Where files share that, as `docker-compose.yml`
    /// does, their folders name them.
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

/// A text as the beginning of a service's name: `docker-compose-prod` for `docker-compose.prod`.
pub(crate) fn valid_name(text: &str) -> Option<String> {
    let is_inner = |it: char| it.is_ascii_alphanumeric() || matches!(it, '-' | '_');
    let name = text.replace(|it| !is_inner(it), "-");
    let name = name.trim_start_matches(['-', '_']);
    (!name.is_empty()).then(|| name.to_owned())
}
