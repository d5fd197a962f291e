//! The routes in the configuration of an nginx: `listen`, `server_name`, `location`, `upstream`, `proxy_pass` and
//! `return`. nginx resolves the names in them once, when it starts.
//!
//! Not modelled: regular expressions, variables, rewrites, TLS, and that nginx exits if a name does not resolve.

use std::sync::Arc;

use super::route::{Handling, Matcher, ProxyRoute, RouteTable, Upstream, UpstreamCall};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::SECOND;
use crate::node::mesh::{MeshView, facts_of, find_service, networks_of};
use crate::state::model::{Task, TaskSpec};
use crate::state::payload;
use crate::state::request_stats::{Cause, UpstreamFault};

const FOLDER: &str = "/etc/nginx";
const MAIN: &str = "/etc/nginx/nginx.conf";
const DEFAULT_SITE: &str = "/etc/nginx/conf.d/default.conf";
const DEFAULT_ROOT: &str = "/usr/share/nginx/html";
/// The default of `proxy_connect_timeout` and `proxy_read_timeout`.
const TIMEOUT_NS: u64 = 60 * SECOND;
/// Maximum depth of blocks.
const DEPTH_MAX: usize = 32;
/// Maximum number of routes; names and locations multiply.
const ROUTE_COUNT_MAX: usize = 10_000;

/// A directive with its arguments, and its block if it has one.
#[derive(Debug, Default)]
struct Directive {
    words: Vec<String>,
    block: Vec<Directive>,
}

impl Directive {
    fn word(&self, index: usize) -> &str {
        self.words.get(index).map_or("", String::as_str)
    }

    fn all<'d>(&'d self, name: &'d str) -> impl Iterator<Item = &'d Self> {
        self.block.iter().filter(move |it| it.word(0) == name)
    }
}

/// The directives of a file; none if its braces or quotes do not match.
fn parse(text: &str) -> Option<Vec<Directive>> {
    let mut open = vec![Directive::default()];
    let (mut words, mut rest) = (Vec::new(), text.trim_start());
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        rest = match first {
            '#' => after.split_once('\n').map_or("", |it| it.1),
            '"' | '\'' => {
                let mut is_escaped = false;
                let end = after.find(|c| {
                    !std::mem::replace(&mut is_escaped, false) && {
                        is_escaped = c == '\\';
                        c == first
                    }
                })?;
                words.push(after[..end].replace("\\n", "\n"));
                &after[end + 1..]
            }
            ';' | '{' | '}' => {
                let directive = Directive {
                    words: std::mem::take(&mut words),
                    block: Vec::new(),
                };
                match first {
                    ';' => open.last_mut()?.block.push(directive),
                    '{' if open.len() < DEPTH_MAX => open.push(directive),
                    '}' => {
                        let block = open.pop()?;
                        open.last_mut()?.block.push(block);
                    }
                    _ => return None,
                }
                after
            }
            _ => {
                let mut before = ' ';
                let end = rest.find(|c: char| {
                    let is_variable = std::mem::replace(&mut before, c) == '$';
                    c.is_whitespace() || c == ';' || (c == '{' && !is_variable)
                });
                let (word, after) = rest.split_at(end.unwrap_or(rest.len()));
                words.push(word.to_owned());
                after
            }
        }
        .trim_start();
    }
    Some(
        open.pop()
            .filter(|_| open.is_empty() && words.is_empty())?
            .block,
    )
}

/// Whether a file decides what nginx serves.
fn is_site(path: &str) -> bool {
    let folders = ["/conf.d", "/templates", "/sites-enabled"];
    let rest = path.trim_end_matches('/').strip_prefix(FOLDER);
    path == MAIN
        || rest.is_some_and(|rest| rest.is_empty() || folders.iter().any(|it| rest.starts_with(it)))
}

/// Whether a task brings a configuration of its own.
pub(crate) fn is_configured(spec: &TaskSpec) -> bool {
    let runtime = &spec.container.runtime;
    let mut files = runtime.configs.iter().chain(&runtime.secrets);
    files.any(|it| is_site(&it.target))
        || spec.container.mounts.iter().any(|it| is_site(&it.target))
}

/// The table of an nginx that starts now.
pub(super) fn table(cluster: MeshView<'_>, task: &Task) -> RouteTable {
    let mut reader = Reader {
        cluster,
        task,
        table: RouteTable::default(),
    };
    match http_block(cluster, task) {
        Ok(http) => reader.read(&http),
        Err(doubt) => {
            reader.table.doubts.push(doubt);
            reader.table.add_default(Vec::new(), Handling::Unknown);
        }
    }
    reader.table
}

/// The block `http` with the sites that it includes, or what keeps it from being known.
fn http_block(cluster: MeshView<'_>, task: &Task) -> Result<Directive, String> {
    if let Some(mount) = task
        .spec
        .container
        .mounts
        .iter()
        .find(|it| is_site(&it.target))
    {
        return Err(format!("the mount at {}", mount.target));
    }
    let mut files: FlatMap<String, String> = FlatMap::from([
        (
            MAIN.to_owned(),
            "http { include conf.d/*.conf; }".to_owned(),
        ),
        (
            DEFAULT_SITE.to_owned(),
            format!("server {{ root {DEFAULT_ROOT}; }}"),
        ),
    ]);
    for file in payload::files_of(cluster.context, task) {
        let (mut path, mut text) = (file.path, file.text);
        // The image fills in templates before nginx starts.
        if let Some(name) = path
            .strip_prefix("/etc/nginx/templates/")
            .and_then(|it| it.strip_suffix(".template"))
        {
            path = format!("{FOLDER}/conf.d/{name}");
            for (name, value) in task
                .spec
                .container
                .env
                .iter()
                .filter_map(|it| it.split_once('='))
            {
                text = text.replace(&format!("${{{name}}}"), value);
            }
        }
        files.insert(path, text);
    }
    let read = |path: &str| {
        let directives = files.get(path).and_then(|text| parse(text));
        directives
            .filter(|it| !it.is_empty())
            .ok_or_else(|| format!("the content of {path}"))
    };
    let mut blocks = read(MAIN)?.into_iter();
    let mut http = blocks
        .find(|it| it.word(0) == "http")
        .ok_or("a configuration without `http`")?;
    let mut included = Vec::new();
    for include in http.all("include") {
        let pattern = crate::shell::absolute(FOLDER, include.word(1));
        let is_meant = |path: &&String| match pattern.split_once('*') {
            Some((start, end)) => path.starts_with(start) && path.ends_with(end),
            None => **path == pattern,
        };
        for path in files.keys().filter(is_meant) {
            included.extend(read(path)?);
        }
    }
    http.block.extend(included);
    Ok(http)
}

struct Reader<'a> {
    cluster: MeshView<'a>,
    task: &'a Task,
    table: RouteTable,
}

impl Reader<'_> {
    fn read(&mut self, http: &Directive) {
        let mut routes = Vec::new();
        for (number, server) in http.all("server").enumerate() {
            let port = |listen: &Directive| listen.word(1).rsplit(':').next()?.parse().ok();
            let mut ports: Vec<u32> = server
                .all("listen")
                .map(|it| port(it).unwrap_or(80))
                .collect();
            if ports.is_empty() {
                ports.push(80);
            }
            self.table.ports.extend(&ports);
            // A request goes to the server with its name, else to the default one, else to the first.
            let mut listens = server.all("listen").flat_map(|it| &it.words);
            let rank = if listens.any(|it| it.starts_with("default")) {
                2
            } else {
                3
            };
            let mut hosts = vec![(rank, None)];
            for name in server.all("server_name").flat_map(|it| &it.words[1..]) {
                if name.starts_with('~') || name.ends_with('*') {
                    self.table.doubts.push(format!("server_name {name}"));
                } else if let Some(bare) = name.strip_prefix('.') {
                    hosts.extend([(0, Some(bare.to_owned())), (1, Some(format!("*{name}")))]);
                } else if !["_", ""].contains(&name.as_str()) {
                    hosts.push((u8::from(name.starts_with('*')), Some(name.clone())));
                }
            }
            let locations = self.locations(http, server);
            if routes.len() + hosts.len().saturating_mul(locations.len()) > ROUTE_COUNT_MAX {
                self.table
                    .doubts
                    .push(format!("more than {ROUTE_COUNT_MAX} routes"));
                return self.table.add_default(Vec::new(), Handling::Unknown);
            }
            for (rank, host) in hosts {
                for (path, handling) in &locations {
                    let host = host.clone().map(Matcher::Host);
                    let route = ProxyRoute {
                        matchers: host.into_iter().chain([path.clone()]).collect(),
                        ports: ports.clone(),
                        handling: Arc::clone(handling),
                    };
                    routes.push(((rank, number), route));
                }
            }
        }
        routes.order_by_key(|(rank, _)| *rank);
        self.table.routes = routes.into_iter().map(|(_, route)| route).collect();
        if self.table.routes.is_empty() {
            self.table
                .doubts
                .push("a configuration without `server`".to_owned());
            self.table.add_default(Vec::new(), Handling::Unknown);
        }
    }

    /// The locations of a server: exact ones, then prefixes, the longest first, then the server itself.
    fn locations(&mut self, http: &Directive, server: &Directive) -> Vec<(Matcher, Arc<Handling>)> {
        let mut found = Vec::new();
        // A `return` in the server comes before any location.
        for location in server
            .all("location")
            .filter(|_| server.all("return").next().is_none())
        {
            let path = location.words.last().map_or("", String::as_str);
            let (length, matcher) = match location.word(1) {
                "=" => (usize::MAX, Matcher::Path(path.to_owned())),
                first if first == "^~" || first.starts_with('/') => {
                    (path.len(), Matcher::PathPrefix(path.to_owned()))
                }
                _ => {
                    self.table.doubts.push(location.words.join(" "));
                    continue;
                }
            };
            found.push((
                length,
                matcher,
                self.handling([location, server, http], path),
            ));
        }
        found.order_by_key(|(length, ..)| std::cmp::Reverse(*length));
        found.push((
            0,
            Matcher::PathPrefix(String::new()),
            self.handling([server, server, http], ""),
        ));
        found
            .into_iter()
            .map(|(_, matcher, handling)| (matcher, Arc::new(handling)))
            .collect()
    }

    /// What a block does with a request. `blocks` are the block and those around it.
    fn handling(&mut self, blocks: [&Directive; 3], path: &str) -> Handling {
        let [block, _, http] = blocks;
        let is_unread = |it: &&Directive| {
            ["if", "rewrite", "include"].contains(&it.word(0))
                || (it.word(0) == "location" && !path.is_empty())
        };
        self.table.doubts.extend(
            block
                .block
                .iter()
                .filter(is_unread)
                .map(|it| it.words.join(" ")),
        );
        if let Some(directive) = block.all("return").next() {
            return match directive.word(1).parse() {
                Ok(status @ 400..) => Handling::Fails(UpstreamFault {
                    status,
                    service: "".into(),
                    cause: Cause::NoRoute,
                }),
                Ok(status @ ..300) => Handling::Fixed(status, directive.word(2).to_owned()),
                status => Handling::Fixed(status.unwrap_or(302), String::new()),
            };
        }
        let passes = ["proxy_pass", "fastcgi_pass", "uwsgi_pass", "grpc_pass"];
        let Some(pass) = block.block.iter().find(|it| passes.contains(&it.word(0))) else {
            let root = blocks.iter().find_map(|it| it.all("root").next());
            let has_files = root.is_some_and(|it| it.word(1).trim_end_matches('/') == DEFAULT_ROOT);
            let is_plain = ["alias", "try_files"]
                .iter()
                .all(|it| block.all(it).next().is_none());
            return if has_files && is_plain {
                Handling::Own
            } else {
                Handling::Unknown
            };
        };
        // `set $app http://app;` makes nginx resolve the name for each request.
        let mut url = pass.word(1).to_owned();
        let is_late = url.contains('$');
        for set in blocks
            .iter()
            .flat_map(|it| it.all("set"))
            .filter(|it| it.word(1).len() > 1)
            .take(8)
        {
            url = url.replacen(set.word(1), set.word(2), 1);
        }
        let url = url.trim_end_matches("$request_uri");
        let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
        let (name, uri) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let group = http.all("upstream").find(|it| it.word(1) == name);
        let mut servers = group.into_iter().flat_map(|it| it.all("server"));
        let first = servers.next();
        if servers.next().is_some() {
            self.table
                .doubts
                .push(format!("upstream {name} uses only its first server"));
        }
        let address = first.map_or(name, |it| it.word(1));
        let default = if scheme == "https" { "443" } else { "80" };
        let (host, port) = address.split_once(':').unwrap_or((address, default));
        let is_late = is_late || first.is_some_and(|it| it.words.iter().any(|it| it == "resolve"));
        let upstream = port.parse::<u32>().ok().filter(|_| !url.contains('$'));
        let upstream = upstream.and_then(|port| Some((port, self.resolve(host, is_late)?)));
        let Some((port, (service, upstream))) = upstream else {
            self.table.doubts.push(pass.words.join(" "));
            return Handling::Unknown;
        };
        let mut headers = blocks.iter().flat_map(|it| it.all("proxy_set_header"));
        let header = headers.find(|it| it.word(1).eq_ignore_ascii_case("host"));
        Handling::Forwards(UpstreamCall {
            service: service.into(),
            port: Some(port),
            host: Some(header.map_or(name, |it| it.word(2)))
                .filter(|it| !it.starts_with('$'))
                .map(|it| it.split(':').next().unwrap_or_default().to_owned()),
            rewrite: (if uri.is_empty() { 0 } else { path.len() }, uri.to_owned()),
            timeout_ns: TIMEOUT_NS,
            retries: match &upstream {
                Upstream::Tasks(.., tasks) => u32::try_from(tasks.len() - 1).unwrap_or(0),
                _ => 0,
            },
            upstream,
        })
    }

    /// The service behind a host, and what nginx keeps of it. None for a host that cannot be a service.
    fn resolve(&mut self, host: &str, is_late: bool) -> Option<(String, Upstream)> {
        let context = self.cluster.context;
        let by_name = || Some((host.to_owned(), Upstream::Name(host.to_owned())));
        let found = find_service(context, host, Some(&networks_of(self.task)));
        let bare = host.trim_start_matches("tasks.");
        if found.is_none() && (bare.contains('.') || ["localhost", "unix"].contains(&bare)) {
            return None;
        } else if is_late {
            return by_name();
        }
        let resolved = found.and_then(|found| {
            let facts = facts_of(self.cluster, found.service).filter(|it| it.is_on(found.network));
            let open = facts.filter(|it| it.is_open_at(context.now) == Some(true));
            let tasks: Vec<_> = open.map(|it| it.task.id).collect();
            let name = context
                .endpoints
                .of(found.service)
                .filter(|_| !tasks.is_empty())?
                .name
                .clone();
            Some(if found.is_rotating {
                (
                    name,
                    Upstream::Tasks(vec![found.service], found.network, tasks),
                )
            } else {
                (name, Upstream::VirtualIp(found.service, found.network))
            })
        });
        if resolved.is_none() {
            self.table
                .doubts
                .push(format!("it starts, although {host} does not resolve yet"));
        }
        resolved.or_else(by_name)
    }
}
