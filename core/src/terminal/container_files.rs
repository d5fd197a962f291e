//! The files of containers, and `docker cp`.
//!
//! Upstream: moby `daemon/archive.go`. A container has the files that it was given and the well-known files
//! of its image: nginx has `/usr/share/nginx/html`.

use std::sync::Arc;

use super::pages::image_of;
use super::{container, container_files, set_container_files};
use crate::agent::{hostname_of, spec_on_node};
use crate::client::absolute;
use crate::docker::Outcome;
use crate::docker::flags::Matches;
use crate::ids::{NodeId, ObjectId, TaskId};
use crate::model::TaskSpec;
use crate::shell::Files;
use crate::swarm::Swarm;

/// The document root of nginx.
pub(super) const NGINX_ROOT: &str = "/usr/share/nginx/html";

/// The default page of nginx.
const NGINX_WELCOME: &str = "<!DOCTYPE html>\n<html>\n<head>\n\
    <title>Welcome to nginx!</title>\n</head>\n<body>\n\
    <h1>Welcome to nginx!</h1>\n</body>\n</html>\n";

/// The files with which a container is created.
pub(super) fn first_files(swarm: &Swarm, task: TaskId) -> Files {
    let mut files = Files::default();
    files.write("/etc/hostname", format!("{}\n", hostname(swarm, task)));
    if image_of(swarm, task) == "nginx" {
        files.write(format!("{NGINX_ROOT}/index.html"), NGINX_WELCOME);
    }
    let store = &swarm.kernel.store;
    if let Some(stored) = store.task(task) {
        let runtime = &stored.spec.container.runtime;
        let given = [("/run/secrets", &runtime.secrets), ("/", &runtime.configs)];
        let given = given
            .into_iter()
            .flat_map(|(place, files)| files.iter().map(move |file| (place, file)));
        for (place, file) in given {
            let data = match file.id {
                Some(ObjectId::Secret(id)) => store.secret(id).map(|secret| &secret.data),
                Some(ObjectId::Config(id)) => store.config(id).map(|config| &config.data),
                _ => None,
            };
            if let Some(data) = data {
                let text = String::from_utf8_lossy(data);
                files.write(absolute(place, &file.target), text.into_owned());
            }
        }
    }
    files
}

/// Reads a file of a container.
pub(super) fn read(swarm: &Swarm, task: TaskId, name: &str) -> Option<Arc<str>> {
    container_files(swarm, task).read(name).cloned()
}

/// Writes a file into a container.
pub(super) fn write(
    swarm: &mut Swarm,
    task: TaskId,
    name: &str,
    content: Arc<str>,
) -> Result<(), String> {
    let mut files = container_files(swarm, task);
    files.write(name, content);
    set_container_files(swarm, task, &files)
}

pub(super) fn hostname(swarm: &Swarm, task: TaskId) -> String {
    let seed = swarm.kernel.settings.seed;
    match swarm.task_of(task) {
        Some(stored) => hostname_of(&spec_on_node(&swarm.kernel, stored), seed, task),
        None => hostname_of(&TaskSpec::default(), seed, task),
    }
}

/// `docker cp`
pub(super) fn cp(swarm: &mut Swarm, at: NodeId, matches: &Matches) -> Outcome {
    let [source, target] = matches.args.as_slice() else {
        return Outcome::refused("docker cp needs a source and a destination");
    };
    let in_container = |text: &str| -> Option<(String, String)> {
        let (name, path) = text.split_once(':')?;
        let is_name = !name.is_empty() && !name.starts_with(['/', '.']);
        is_name.then(|| (name.to_owned(), absolute("/", path)))
    };
    match (in_container(source), in_container(target)) {
        (None, Some((name, path))) => {
            let task = match container::find(swarm, at, &name) {
                Ok(found) => found.task,
                Err(missing) => return Outcome::refused_by_daemon(missing),
            };
            let content = match swarm.kernel.client.read(source) {
                Ok(content) => Arc::clone(content),
                Err(_) => {
                    let name = absolute(crate::client::WORKING_DIRECTORY, source);
                    return Outcome::refused(format!("lstat {name}: no such file or directory"));
                }
            };
            // A destination that is a directory keeps the name of the file.
            let is_directory = target.ends_with('/') || path == "/" || path == NGINX_ROOT;
            let path = if is_directory {
                let name = source.rsplit('/').next().unwrap_or(source);
                absolute(&path, name)
            } else {
                path
            };
            write(swarm, task, &path, content)
                .map_or_else(Outcome::refused_by_daemon, |()| Outcome::default())
        }
        (Some((name, path)), None) => {
            let task = match container::find(swarm, at, &name) {
                Ok(found) => found.task,
                Err(missing) => return Outcome::refused_by_daemon(missing),
            };
            let Some(content) = read(swarm, task, &path) else {
                return Outcome::refused_by_daemon(format!(
                    "Could not find the file {path} in container {name}"
                ));
            };
            let own = path.rsplit('/').next().unwrap_or(&path);
            let target = if target.ends_with('/') || matches!(target.as_str(), "." | "..") {
                absolute(&absolute(crate::client::WORKING_DIRECTORY, target), own)
            } else {
                target.clone()
            };
            swarm.kernel.client.write(&target, content);
            Outcome::default()
        }
        (Some(_), Some(_)) => Outcome::refused("copying between containers is not supported"),
        (None, None) => Outcome::refused("must specify at least one container source"),
    }
}
