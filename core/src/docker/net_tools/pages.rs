//! The responses of web servers in containers: nginx serves its files, the visualizer a page with
//! the nodes and their tasks, other images what the scenario declares.

use std::fmt::Write as _;
use std::net::Ipv4Addr;

use crate::base::collections::StableSort as _;
use crate::base::escape::html;
use crate::base::ids::TaskId;
use crate::docker::container_fs::{NGINX_ROOT, hostname, image_of, read};
use crate::state::engine::{WellKnownImage, split_name};
use crate::state::model::{NodeRole, TaskState};
use crate::swarm::Swarm;

/// The page of nginx for a missing file.
const NGINX_NOT_FOUND: &str = "<html>\r\n<head><title>404 Not Found</title></head>\r\n<body>\r\n\
    <center><h1>404 Not Found</h1></center>\r\n<hr><center>nginx</center>\r\n</body>\r\n</html>\r\n";

/// What decides the response of a web server, apart from its container.
pub(super) struct PageRequest<'r> {
    pub(super) path: &'r str,
    /// Whether the method is `GET` or `HEAD`.
    pub(super) is_read: bool,
    /// Whether the server is configured for this request in a way that is not understood.
    pub(super) has_unknown_configuration: bool,
    /// The address from which the server sees the request come.
    pub(super) client: Option<Ipv4Addr>,
}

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
        let status = self.status;
        let reason = self.reason();
        let length = self.body.len();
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
pub(super) fn page_for(swarm: &Swarm, task: TaskId, request: &PageRequest<'_>) -> Page {
    if let Some(answer) = declared_answer(swarm, task) {
        let client = request.client.map(|address| address.to_string());
        let body = fill_in_answer(swarm, task, answer);
        return Page::found(body.replace("{client}", client.as_deref().unwrap_or("unknown")));
    }

    // The image is named without its tag here.
    let image = image_of(swarm, task);
    if let Some(answer) = WellKnownImage::of(&image).and_then(|it| it.answer) {
        return Page::found(fill_in_answer(swarm, task, answer));
    }

    let path = request.path.split(['?', '#']).next().unwrap_or("/");
    match image.as_str() {
        "nginx" if !request.has_unknown_configuration => {
            nginx_file(swarm, task, path, request.is_read)
        }
        "dockersamples/visualizer" => Page::found(visualizer(swarm)),
        // The catalog needs `well_known_images: true` in the scenario.
        "registry" if path == "/v2/_catalog" && swarm.kernel.settings.uses_well_known_images => {
            Page::found(catalog(swarm))
        }
        image => unknown_page(swarm, task, image),
    }
}

/// An empty page, with a note that says who has answered and how to declare a page.
fn unknown_page(swarm: &Swarm, task: TaskId, image: &str) -> Page {
    let name = server_name(swarm, task).unwrap_or_default();
    let node = node_name(swarm, task).unwrap_or_default();
    let note = format!(
        "({name} on {node} has answered; to see a page, give {image} an `answer` in the scenario)\n"
    );
    Page {
        note,
        ..Page::found("")
    }
}

fn declared_answer(swarm: &Swarm, task: TaskId) -> Option<&str> {
    let spec = &swarm.task_of(task)?.spec;
    let image = crate::state::registry::image_of(&swarm.kernel.settings, spec)?;
    image.serving.answer.as_deref()
}

/// Replaces the placeholders that describe the server, and ends the text with one newline.
fn fill_in_answer(swarm: &Swarm, task: TaskId, answer: &str) -> String {
    let text = answer
        .replace("{hostname}", &hostname(swarm, task))
        .replace("{task}", &server_name(swarm, task).unwrap_or_default())
        .replace("{node}", node_name(swarm, task).unwrap_or_default());
    format!("{}\n", text.trim_end_matches('\n'))
}

/// The name of a standalone container or of a task.
fn server_name(swarm: &Swarm, task: TaskId) -> Option<String> {
    match swarm.standalones().get(task) {
        Some(standalone) => Some(standalone.name.clone()),
        None => Some(swarm.kernel.store.task_name(swarm.task_of(task)?)),
    }
}

/// The hostname of the machine on which a container runs.
fn node_name(swarm: &Swarm, task: TaskId) -> Option<&str> {
    let node_id = swarm.task_of(task).and_then(|task| task.node_id);
    match node_id.and_then(|id| swarm.kernel.store.node(id)) {
        Some(node) => Some(node.hostname()),
        None => Some(&swarm.standalones().get(task)?.host),
    }
}

/// The response of nginx's default site, which serves the files below its document root.
fn nginx_file(swarm: &Swarm, task: TaskId, path: &str, is_read: bool) -> Page {
    let index = if path.ends_with('/') {
        "index.html"
    } else {
        ""
    };

    match read(swarm, task, &format!("{NGINX_ROOT}{path}{index}")) {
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

/// The repositories that were pushed to a registry with a port. Such registries are not told apart.
fn catalog(swarm: &Swarm) -> String {
    let mut paths = Vec::new();
    for name in swarm.kernel.images.pushed_names() {
        let (repository, ..) = split_name(name);
        if let Some((registry, path)) = repository.split_once('/')
            && registry.contains(':')
        {
            paths.push(format!("{path:?}"));
        }
    }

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
            let image = html(&task.spec.container.image);
            let state = task.status.state;
            let _ = writeln!(page, "<li>{} {image} {state}</li>", html(&name));
        }
        page += "</ul>\n";
    }

    page + "</body>\n</html>\n"
}
