//! Puts the configuration of an nginx together, from the files of its image and those of its task.

use super::nginx_check::NginxCheck;
use super::nginx_syntax::{DEPTH_MAX, Directive, NginxSyntaxError, parse, split_variable};
use crate::base::collections::FlatMap;
use crate::shell::{absolute, below};
use crate::state::context::Context;
use crate::state::engine::is_official;
use crate::state::message::{Message, proxy as message};
use crate::state::model::{ContainerSpec, Task, TaskSpec};
use crate::state::payload;

const FOLDER: &str = "/etc/nginx";
const MAIN: &str = "/etc/nginx/nginx.conf";
pub(crate) const DEFAULT_ROOT: &str = "/usr/share/nginx/html";
/// The files of the official image, as far as they matter here.
const IMAGE_FILES: [(&str, &str); 5] = [
    (
        "nginx.conf",
        "events {} http { default_type a; log_format main a; sendfile on; keepalive_timeout 65; \
         include conf.d/*.conf; }",
    ),
    (
        "conf.d/default.conf",
        "server { server_name localhost; root /usr/share/nginx/html; }",
    ),
    ("mime.types", "types {}"),
    ("fastcgi_params", "fastcgi_param a a;"),
    ("uwsgi_params", "uwsgi_param a a;"),
];
/// Maximum size of all that is read; files that include each other multiply.
const READ_BYTES_MAX: usize = 4 << 20;

/// Whether a file decides what nginx serves.
fn is_site(path: &str) -> bool {
    let folders = ["/conf.d", "/templates", "/sites-enabled"];
    let Some(subpath) = path.trim_end_matches('/').strip_prefix(FOLDER) else {
        return false;
    };
    path == MAIN || subpath.is_empty() || folders.iter().any(|it| subpath.starts_with(it))
}

/// Whether a task brings a configuration for nginx.
pub(crate) fn has_nginx_files(spec: &TaskSpec) -> bool {
    let runtime = &spec.container.runtime;
    let mut files = runtime.configs.iter().chain(&runtime.secrets);
    files.any(|it| is_site(&it.target))
        || spec.container.mounts.iter().any(|it| is_site(&it.target))
}

/// What an nginx starts with.
#[derive(Debug, Default)]
pub(crate) struct NginxConfig {
    /// The block `http`, with the files that it includes.
    pub(crate) http: Directive,
    /// What is not understood, and can affect every route.
    pub(crate) doubts: Vec<String>,
    /// Whether the configuration may have more than what was read.
    pub(crate) is_partial: bool,
}

impl NginxConfig {
    /// The configuration of a task, or why nginx refuses it.
    pub(crate) fn of(context: &Context, task: &Task) -> Result<Self, Message> {
        let container = &task.spec.container;
        // The content of a mount is not known, unlike that of a config or a secret.
        if let Some(mount) = container.mounts.iter().find(|it| is_site(&it.target)) {
            return Ok(Self::unknown(format!("the mount at {}", mount.target)));
        }

        let files = files_of(context, task);
        let mut reader = IncludeReader {
            files: &files,
            mounts: container
                .mounts
                .iter()
                .map(|mount| mount.target.trim_end_matches('/'))
                .collect(),
            bytes_left: READ_BYTES_MAX,
            doubts: Vec::new(),
        };
        let is_stock = is_stock_nginx(container, &files);
        if !is_stock {
            reader.doubts.push(
                "whether its own image or command changes its configuration files".to_owned(),
            );
        }

        // A mistake is only certain if nothing can have changed the files.
        match reader.config() {
            Err(refusal) if !is_stock => Ok(Self::unknown(refusal.to_string())),
            config => config,
        }
    }

    /// A configuration of which nothing could be read.
    fn unknown(doubt: String) -> Self {
        Self {
            doubts: vec![doubt],
            is_partial: true,
            ..Self::default()
        }
    }
}

/// Whether a container runs the official image with its usual command and entrypoint scripts.
fn is_stock_nginx(container: &ContainerSpec, files: &FlatMap<String, String>) -> bool {
    let command = [&container.command[..], &container.args].concat().join(" ");
    let has_usual_command = ["", "nginx -g daemon off;"].contains(&command.as_str());

    let mounts = container.mounts.iter().map(|mount| &mount.target);
    let changes_entrypoint = files
        .keys()
        .chain(mounts)
        .any(|path| path.starts_with("/docker-entrypoint"));

    is_official(container.origin(), "nginx") && has_usual_command && !changes_entrypoint
}

/// The files by their paths. One whose content is not known is empty.
fn files_of(context: &Context, task: &Task) -> FlatMap<String, String> {
    let mut files = FlatMap::new();
    for (name, text) in IMAGE_FILES {
        files.insert(absolute(FOLDER, name), text.to_owned());
    }

    for file in payload::files_of(context, task) {
        let mut path = file.path;
        let mut text = file.text;

        // The image fills in templates before nginx starts.
        let template = path.strip_prefix("/etc/nginx/templates/");
        if let Some(name) = template.and_then(|it| it.strip_suffix(".template")) {
            path = format!("{FOLDER}/conf.d/{name}");
            text = substituted(&text, &task.spec.container.env);
        }
        if file.error.is_some() {
            text.clear();
        }
        files.insert(path, text);
    }
    files
}

/// A text with the values for `$NAME` and `${NAME}`, as far as they are set.
fn substituted(text: &str, env: &[String]) -> String {
    let mut parts = text.split('$');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, after) = split_variable(part);
        let value = env
            .iter()
            .find_map(|entry| entry.strip_prefix(name)?.strip_prefix('='));
        match value {
            Some(value) if filled.len() <= READ_BYTES_MAX => filled.extend([value, after]),
            _ => filled.extend(["$", part]),
        }
    }
    filled
}

/// Reads `nginx.conf` with the files that it includes.
struct IncludeReader<'a> {
    files: &'a FlatMap<String, String>,
    /// The targets of the task's mounts, whose files are not known.
    mounts: Vec<&'a str>,
    bytes_left: usize,
    doubts: Vec<String>,
}

impl IncludeReader<'_> {
    fn config(mut self) -> Result<NginxConfig, Message> {
        let mut main = Directive {
            block: self.file(MAIN, 0)?,
            ..Directive::default()
        };

        // So far, every doubt is about something that was not read.
        let is_partial = !self.doubts.is_empty();
        self.doubts.extend(NginxCheck::run(&mut main, self.files)?);
        if !is_partial && main.first("events").is_none() {
            return Err(message::no_events());
        }

        let http = main.block.into_iter().find(|it| it.word(0) == "http");
        Ok(NginxConfig {
            http: http.unwrap_or_default(),
            doubts: self.doubts,
            is_partial,
        })
    }

    /// The directives of a file, with those that it includes. A file that cannot be read is a
    /// doubt.
    fn file(&mut self, path: &str, depth: usize) -> Result<Vec<Directive>, Message> {
        let text = self.files.get(path).map_or("", String::as_str);
        self.bytes_left = self.bytes_left.saturating_sub(text.len() + path.len());

        // A text without any directive stands in for a content that is not known.
        let is_read = self.bytes_left > 0 && depth < DEPTH_MAX && text.contains([';', '{', '#']);
        match is_read.then(|| parse(text)) {
            Some(Ok(directives)) => self.expanded(directives, depth),
            Some(Err(NginxSyntaxError::Line(line))) => {
                Err(message::syntax(&format!("{path}:{line}")))
            }
            Some(Err(NginxSyntaxError::TooDeep)) | None => {
                self.doubts.push(format!("the content of {path}"));
                Ok(Vec::new())
            }
        }
    }

    /// Replaces each `include` by what it names.
    fn expanded(
        &mut self,
        directives: Vec<Directive>,
        depth: usize,
    ) -> Result<Vec<Directive>, Message> {
        let mut expanded = Vec::new();
        for mut directive in directives {
            if directive.word(0) == "include" {
                expanded.extend(self.included(&directive, depth + 1)?);
            } else {
                directive.block = self.expanded(directive.block, depth + 1)?;
                expanded.push(directive);
            }
        }
        Ok(expanded)
    }

    /// The directives of the files that an `include` names.
    fn included(&mut self, include: &Directive, depth: usize) -> Result<Vec<Directive>, Message> {
        if include.words.len() != 2 || include.has_block {
            return Err(message::arguments("include"));
        }

        // A pattern that cannot be listed is read like a file, which makes it a doubt.
        let pattern = absolute(FOLDER, include.word(1));
        let (prefix, suffix) = match pattern.split_once('*') {
            Some((prefix, suffix)) if self.can_list(prefix, suffix) => (prefix, suffix),
            _ => return self.file(&pattern, depth),
        };

        let mut directives = Vec::new();
        for path in self.files.keys() {
            let middle = path
                .strip_prefix(prefix)
                .and_then(|after| after.strip_suffix(suffix));
            if middle.is_some_and(|it| !it.contains('/')) {
                directives.extend(self.file(path, depth)?);
            }
        }
        Ok(directives)
    }

    /// Whether all files that match `PREFIX*SUFFIX` are known, and can still be read.
    fn can_list(&self, prefix: &str, suffix: &str) -> bool {
        let may_match = |mount: &&str| below(prefix, mount).is_some() || mount.starts_with(prefix);
        self.bytes_left > 0 && !suffix.contains('*') && !self.mounts.iter().any(may_match)
    }
}
