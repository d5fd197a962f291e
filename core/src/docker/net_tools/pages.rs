//! The responses of web servers in containers: nginx serves its files, the visualizer a page with
//! the nodes and their tasks, other images what the scenario declares.

use std::fmt::Write as _;

use crate::base::collections::StableSort as _;
use crate::base::escape::html;
use crate::base::ids::TaskId;
use crate::docker::container_fs::{NGINX_ROOT, hostname, image_of, read};
use crate::state::engine::{WellKnownImage, split_name};
use crate::state::model::{NodeRole, TaskState};
use crate::state::registry::uses_well_known;
use crate::swarm::Swarm;

/// The page of nginx for a missing file.
const NGINX_NOT_FOUND: &str = "<html>\r\n<head><title>404 Not Found</title></head>\r\n<body>\r\n\
    <center><h1>404 Not Found</h1></center>\r\n<hr><center>nginx</center>\r\n</body>\r\n</html>\r\n";

/// The response of a web server.
#[derive(Clone, Debug, Default)]
pub(super) struct Page {
    /// The HTTP status code.
    pub(super) status: u16,
    pub(super) body: String,
    /// A note from the simulator: a whole line, or empty.
    pub(super) note: String,
}

impl Page {
    pub(super) fn found(body: impl Into<String>) -> Self {
        Self {
            status: 200,
            body: body.into(),
            note: String::new(),
        }
    }

    /// The status line and the one header that is simulated, with the empty line after them.
    pub(super) fn head(&self) -> String {
        let (status, reason, length) = (self.status, self.reason(), self.body.len());
        format!("HTTP/1.1 {status} {reason}\r\nContent-Length: {length}\r\n\r\n")
    }

    /// The HTTP reason phrase.
    pub(super) fn reason(&self) -> &'static str {
        match self.status {
            301 => "Moved Permanently",
            302 => "Found",
            403 => "Forbidden",
            404 => "Not Found",
            405 => "Not Allowed",
            502 => "Bad Gateway",
            503 => "Service Unavailable",
            504 => "Gateway Timeout",
            508 => "Loop Detected",
            400.. => "Error",
            _ => "OK",
        }
    }
}

/// The response of a container: the one in the scenario, or else the page that its image is known
/// for.
pub(super) fn served(
    swarm: &Swarm,
    task: TaskId,
    path: &str,
    is_read: bool,
    has_own_site: bool,
) -> Page {
    let stored = swarm.task_of(task);
    let declared = stored
        .and_then(|task| crate::state::registry::image_of(&swarm.kernel.settings, &task.spec));
    let image = image_of(swarm, task);
    let standalone = swarm.standalones().get(task);
    let name = standalone.map(|it| it.name.clone());
    let name = name.or_else(|| stored.map(|task| swarm.kernel.store.task_name(task)));
    let node = stored.and_then(|task| swarm.kernel.store.node(task.node_id?));
    let node = node
        .map(|it| it.hostname())
        .or(standalone.map(|it| &*it.host));
    let (name, node) = (name.unwrap_or_default(), node.unwrap_or_default());
    let answer = declared.and_then(|image| image.serving.answer.as_deref());
    if let Some(answer) = answer.or_else(|| WellKnownImage::of(&image)?.answer) {
        let text = answer
            .replace("{hostname}", &hostname(swarm, task))
            .replace("{task}", &name)
            .replace("{node}", node);
        return Page::found(format!("{}\n", text.trim_end_matches('\n')));
    }
    let path = path.split(['?', '#']).next().unwrap_or("/");
    match image.as_str() {
        "nginx" if !has_own_site => {
            let name = if path.ends_with('/') {
                format!("{path}index.html")
            } else {
                path.to_owned()
            };
            match read(swarm, task, &format!("{NGINX_ROOT}{name}")) {
                Some(_) if !is_read => Page {
                    status: 405,
                    ..Page::found(NGINX_NOT_FOUND.replace("404 Not Found", "405 Not Allowed"))
                },
                Some(file) => Page::found(file.as_ref()),
                None => Page {
                    status: 404,
                    ..Page::found(NGINX_NOT_FOUND)
                },
            }
        }
        "dockersamples/visualizer" => Page::found(visualizer(swarm)),
        "registry" if path == "/v2/_catalog" && uses_well_known(&swarm.kernel.settings) => {
            Page::found(catalog(swarm))
        }
        image => Page {
            note: format!(
                "({name} on {node} has answered; to see a page, give {image} an `answer` in the scenario)\n"
            ),
            ..Page::found("")
        },
    }
}

/// The repositories that were pushed to a registry with a port. Such registries are not told apart.
fn catalog(swarm: &Swarm) -> String {
    let names = swarm.kernel.images.pushed_names();
    let repositories = names.filter_map(|name| split_name(name).0.split_once('/'));
    let own = repositories.filter(|(registry, _)| registry.contains(':'));
    let mut paths: Vec<String> = own.map(|(_, path)| format!("{path:?}")).collect();
    paths.order();
    paths.dedup();
    format!("{{\"repositories\":[{}]}}\n", paths.join(","))
}

/// The page of the visualizer: each node with the tasks that are on it now.
fn visualizer(swarm: &Swarm) -> String {
    let store = &swarm.kernel.store;
    let mut page =
        "<!DOCTYPE html>\n<html>\n<head>\n<title>Visualizer</title>\n</head>\n<body>\n".to_owned();
    let mut nodes: Vec<_> = store.nodes().collect();
    nodes.order_by_key(|node| (node.role != NodeRole::Manager, node.hostname().to_owned()));
    for node in nodes {
        let name = html(node.hostname());
        let _ = writeln!(page, "<h2>{name} ({})</h2>\n<ul>", node.role);
        let tasks = store.tasks_of_node(node.id).filter(|task| {
            task.desired_state == TaskState::Running && task.status.state <= TaskState::Running
        });
        for task in tasks {
            let name = crate::state::naming::task_name(&swarm.kernel, task);
            let (state, image) = (task.status.state, &task.spec.container.image);
            let (name, image) = (html(&name), html(image));
            let _ = writeln!(page, "<li>{name} {image} {state}</li>");
        }
        page += "</ul>\n";
    }
    page + "</body>\n</html>\n"
}
