//! The files of containers.
//!
//! Upstream: moby `daemon/archive.go`. A container has the files that it was given and the
//! well-known files of its image: nginx has `/usr/share/nginx/html`.

pub(super) mod layers;

pub(crate) use layers::{container_files, read_only_paths, set_container_files};

use std::sync::Arc;

use crate::base::classified::Classified;
use crate::base::ids::TaskId;
use crate::node::agent::hostname_of;
use crate::shell::{Files, absolute};
use crate::state::model::TaskSpec;
use crate::state::payload;
use crate::state::registry::familiar;
use crate::state::template::spec_on_node;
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

    if let Some(stored) = swarm.kernel.store.task(task) {
        for file in payload::files_of(&swarm.kernel, stored) {
            files.write(file.path, file.text);
        }
    }

    // The engine creates the working directory.
    if let Some(directory) = swarm
        .task_of(task)
        .map(|it| absolute("/", &it.spec.container.runtime.dir))
        && !files.exists(&directory)
    {
        files.make_directory(&directory);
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
) -> Result<(), Classified> {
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

/// The familiar name of a task's image, without its tag.
pub(super) fn image_of(swarm: &Swarm, task: TaskId) -> String {
    let task = swarm.task_of(task);
    let image = task.map_or("", |task| task.spec.container.image.as_str());
    let reference = familiar(image);
    let without_digest = reference.split('@').next().unwrap_or_default();

    match without_digest.rsplit_once(':') {
        // A colon before a slash begins the port of a registry, not a tag.
        Some((name, tag)) if !tag.contains('/') => name.to_owned(),
        _ => without_digest.to_owned(),
    }
}
