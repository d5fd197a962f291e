//! The routes in the configuration of an nginx: `listen`, `server_name`, `location`, `upstream`,
//! `proxy_pass` and `return`. nginx resolves the names in them once, when it starts.
//!
//! Not modelled: regular expressions, variables, rewrites, TLS, and that nginx exits if a name does
//! not resolve.

use std::sync::Arc;

use super::route::{Handling, Matcher, ProxyRoute, RouteTable, Upstream, UpstreamCall};
use crate::base::collections::StableSort as _;
use crate::base::time::SECOND;
use crate::node::mesh::{MeshView, candidates_of, find_service, networks_of};
use crate::node::proxy_config::{DEFAULT_ROOT, Directive, NginxConfig, duration_ns};
use crate::state::message::{Message, proxy as message};
use crate::state::model::Task;
use crate::state::request_stats::Cause;

/// The default of `proxy_read_timeout`.
const TIMEOUT_NS: u64 = 60 * SECOND;
/// Maximum number of doubts that a block hands down to its routes.
const DOUBT_COUNT_MAX: usize = 8;
/// The status with which nginx closes the connection instead.
const NO_ANSWER: u16 = 444;
/// Maximum number of routes; names and locations multiply.
const ROUTE_COUNT_MAX: usize = 10_000;

/// The table of an nginx that starts now, or why it exits.
pub(super) fn table(cluster: MeshView<'_>, task: &Task) -> Result<RouteTable, Message> {
    let config = NginxConfig::of(cluster.context, task)?;
    let mut reader = Reader {
        cluster,
        task,
        table: RouteTable {
            doubts: config.doubts,
            ..RouteTable::default()
        },
        is_partial: config.is_partial,
    };
    reader.check_start(&config.http);
    reader.read(&config.http);
    if reader.is_partial {
        reader.table.ports.clear();
        reader.table.add_default(Vec::new(), Handling::Unknown);
    }
    Ok(reader.table)
}

fn is_pass(directive: &Directive) -> bool {
    ["proxy_pass", "fastcgi_pass", "uwsgi_pass", "grpc_pass"].contains(&directive.word(0))
}

/// The scheme, the address and the path of a URL.
fn split_url(url: &str) -> (&str, &str, &str) {
    let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
    let (address, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    (scheme, address, path)
}

/// What a location matches, and how early. None for a regular expression or a name.
fn matcher_of(location: &Directive) -> Option<(usize, Matcher)> {
    let path = location.words.last()?.clone();
    match location.word(1) {
        "=" => Some((usize::MAX, Matcher::Path(path))),
        first => (first == "^~" || first.starts_with('/'))
            .then_some((path.len(), Matcher::PathPrefix(path))),
    }
}

/// The directives of a block that may change its answers in a way that is not simulated.
fn unmodelled(block: &Directive) -> impl Iterator<Item = String> {
    let doubts = block.block.iter().filter_map(|it| match it.word(0) {
        "location" if block.word(0) == "location" || matcher_of(it).is_none() => {
            Some(it.words.join(" "))
        }
        // Without `=` or a URL, it keeps the status.
        "error_page" if it.words.iter().all(|it| !it.contains(['=', ':', '@'])) => None,
        name => it.is_unmodelled.then(|| format!("the directive {name}")),
    });
    doubts.take(DOUBT_COUNT_MAX)
}

/// The innermost directive of a name in a block and those around it.
fn inherited<'d>(blocks: [&'d Directive; 3], name: &str) -> Option<&'d Directive> {
    blocks.into_iter().find_map(|it| it.first(name))
}

struct Reader<'a> {
    cluster: MeshView<'a>,
    task: &'a Task,
    table: RouteTable,
    /// Whether requests may go to servers or locations that are not in the table.
    is_partial: bool,
}

impl Reader<'_> {
    /// Notes what may keep nginx from starting, though each directive is valid.
    fn check_start(&mut self, http: &Directive) {
        for group in http.all("upstream") {
            let mut is_valid = group.first("server").is_some();
            for server in group.all("server") {
                let is_late = server.words.iter().any(|it| it == "resolve");
                let has_resolver = || group.first("resolver").or(http.first("resolver")).is_some();
                let host = server.word(1).split(':').next().unwrap_or_default();
                is_valid &= self.resolve(host, is_late).is_some()
                    && (!is_late || group.first("zone").is_some() && has_resolver());
            }
            if !is_valid {
                self.table.doubts.push(group.words.join(" "));
            }
        }
        let mut defaults = Vec::new();
        for server in http.all("server") {
            let mut own = Vec::new();
            for listen in server.all("listen") {
                let (address, has) = (listen.word(1).trim_start_matches("0.0.0.0:"), |word| {
                    listen.words.iter().any(|it| it.starts_with(word))
                });
                let has_key = ["ssl_certificate", "ssl_certificate_key"]
                    .iter()
                    .all(|it| inherited([server, server, http], it).is_some());
                let is_twice =
                    own.contains(&address) || has("default") && defaults.contains(&address);
                // Requests to port 443 count as TLS.
                if is_twice || has("ssl") != address.ends_with("443") || has("ssl") && !has_key {
                    self.table.doubts.push(listen.words.join(" "));
                }
                own.push(address);
                defaults.extend(has("default").then_some(address));
            }
            if !own.is_empty() && own.iter().all(|it| it.starts_with('[')) {
                self.table.doubts.push("a server only for IPv6".to_owned());
            }
            for name in server.all("server_name").flat_map(|it| &it.words[1..]) {
                if name.trim_start_matches("*.").contains(['~', '*', '$']) {
                    self.table.doubts.push(format!("server_name {name}"));
                    self.is_partial = true;
                }
            }
        }
    }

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
            // A request goes to the server with its name, else to the default one, else to the
            // first.
            let mut listens = server.all("listen").flat_map(|it| &it.words);
            let rank = if listens.any(|it| it.starts_with("default")) {
                2
            } else {
                3
            };
            let mut hosts = vec![(rank, None)];
            for name in server.all("server_name").flat_map(|it| &it.words[1..]) {
                if let Some(bare) = name.strip_prefix('.') {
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
                self.is_partial = true;
                return;
            }
            for (rank, host) in hosts {
                // Of several wildcards, the longest counts.
                let length =
                    std::cmp::Reverse(host.as_ref().filter(|_| rank == 1).map(String::len));
                for location in &locations {
                    let host = host.clone().map(Matcher::Host);
                    let route = ProxyRoute {
                        matchers: host.into_iter().chain(location.matchers.clone()).collect(),
                        ports: ports.clone(),
                        ..location.clone()
                    };
                    routes.push(((rank, length, number), route));
                }
            }
        }
        routes.order_by_key(|(rank, _)| *rank);
        self.table.routes = routes.into_iter().map(|(_, route)| route).collect();
        if self.table.routes.is_empty() && !self.is_partial {
            self.table
                .doubts
                .push("a configuration without `server`".to_owned());
            self.is_partial = true;
        }
    }

    /// The locations of a server: exact ones, then prefixes, the longest first, then the server
    /// itself.
    fn locations(&mut self, http: &Directive, server: &Directive) -> Vec<ProxyRoute> {
        let around: Vec<String> = unmodelled(http).chain(unmodelled(server)).collect();
        let mut found = Vec::new();
        for location in server.all("location") {
            let blocks = [location, server, http];
            match matcher_of(location) {
                // A `return` in the server comes before any location.
                Some((length, matcher)) if server.first("return").is_none() => {
                    found.push((length, self.route(blocks, matcher, &around)));
                }
                // Its names have to resolve all the same.
                _ => _ = self.route(blocks, Matcher::Unknown, &[]),
            }
        }
        found.order_by_key(|(length, _)| std::cmp::Reverse(*length));
        if found.last().is_none_or(|it| it.0 != "/".len()) {
            found.push((
                0,
                self.route(
                    [server, server, http],
                    Matcher::PathPrefix(String::new()),
                    &around,
                ),
            ));
        }
        found.into_iter().map(|it| it.1).collect()
    }

    /// What a block does with requests. `blocks` are the block and those around it, which have the
    /// doubts `around`.
    fn route(
        &mut self,
        blocks: [&Directive; 3],
        matcher: Matcher,
        around: &[String],
    ) -> ProxyRoute {
        let block = blocks[0];
        let (mut doubts, mut refusal) = (around.to_vec(), None);
        doubts.extend(unmodelled(block));
        let handling = if let Some(directive) = block.first("return") {
            match directive.word(1).parse() {
                Ok(NO_ANSWER) => Handling::Closed,
                Ok(status @ 400..) => Handling::error(status, "", Cause::NoRoute),
                Ok(status @ ..300) => Handling::Fixed(status, directive.word(2).to_owned()),
                status => Handling::Fixed(status.unwrap_or(302), String::new()),
            }
        } else if let Some(pass) = block.block.iter().find(|it| is_pass(it)) {
            doubts.extend(
                block
                    .first("try_files")
                    .map(|_| "the directive try_files".to_owned()),
            );
            self.pass(blocks, pass, &mut doubts).unwrap_or_else(|host| {
                refusal = Some(message::no_resolver(&host));
                Handling::error(502, &host, Cause::NoRoute)
            })
        } else {
            let is_plain = block.first("alias").or(block.first("try_files")).is_none()
                && inherited(blocks, "index")
                    .is_none_or(|it| it.words.iter().any(|it| it == "index.html"));
            match inherited(blocks, "root").map(|it| it.word(1).trim_end_matches('/')) {
                Some(DEFAULT_ROOT) if is_plain => Handling::Own,
                // The image lacks the folder that nginx is built with.
                None if is_plain => Handling::not_found("", Cause::NoRoute),
                _ => {
                    doubts.push(format!("the files of {}", block.words.join(" ")));
                    Handling::Unknown
                }
            }
        };
        let may_fail = matches!(
            handling,
            Handling::Own | Handling::Fails(_) | Handling::Closed
        );
        let is_guess = may_fail && refusal.is_none() && (self.is_partial || !doubts.is_empty());
        let handling = if is_guess {
            Handling::Unknown
        } else {
            handling
        };
        ProxyRoute {
            doubts: Arc::new(doubts),
            refusal,
            ..ProxyRoute::new(vec![matcher], Vec::new(), handling)
        }
    }

    /// Where a block passes requests to, or the host that nginx cannot look up.
    fn pass(
        &mut self,
        blocks: [&Directive; 3],
        pass: &Directive,
        doubts: &mut Vec<String>,
    ) -> Result<Handling, String> {
        let [block, _, http] = blocks;
        let path = block.words.last().map_or("", String::as_str);
        // `set $app http://app;` makes nginx resolve the name for each request.
        let mut url = pass.word(1).to_owned();
        let has_variable = url.contains('$');
        for set in blocks
            .iter()
            .flat_map(|it| it.all("set"))
            .filter(|it| it.word(1).len() > 1)
            .take(8)
        {
            url = url.replacen(set.word(1), set.word(2), 1);
        }
        let url = url.trim_end_matches("$request_uri");
        let (scheme, name, uri) = split_url(url);
        let group = http.all("upstream").find(|it| it.word(1) == name);
        let mut servers = group.into_iter().flat_map(|it| it.all("server"));
        let first = servers.next();
        if servers.next().is_some() {
            doubts.push(format!("upstream {name} uses only its first server"));
        }
        let address = first.map_or(name, |it| it.word(1));
        let default = if scheme == "https" { "443" } else { "80" };
        let (host, port) = address.split_once(':').unwrap_or((address, default));
        let needs_resolver = has_variable && group.is_none();
        let is_late =
            needs_resolver || first.is_some_and(|it| it.words.iter().any(|it| it == "resolve"));
        let upstream = port
            .parse::<u16>()
            .ok()
            .map(u32::from)
            .filter(|_| !url.contains('$'));
        let upstream = upstream.and_then(|port| Some((port, self.resolve(host, is_late)?)));
        let may_be_refused = upstream.is_none()
            || pass.word(0) == "proxy_pass" && !["http", "https"].contains(&scheme)
            || !uri.is_empty() && matcher_of(block).is_none()
            || group.is_none() && http.all("upstream").any(|it| it.word(1) == host);
        let doubt = pass.words.join(" ");
        if may_be_refused && !has_variable {
            self.table.doubts.push(doubt);
        } else if may_be_refused || scheme != "http" {
            // Which protocol a process speaks is not known.
            doubts.push(doubt);
        }
        let Some((port, (service, upstream))) = upstream else {
            return Ok(Handling::Unknown);
        };
        if needs_resolver && inherited(blocks, "resolver").is_none() && !self.is_partial {
            return Err(service);
        }
        let retries = match &upstream {
            Upstream::Tasks(.., tasks) => u32::try_from(tasks.len() - 1).unwrap_or(0),
            _ => 0,
        };
        if retries > 0 && inherited(blocks, "proxy_connect_timeout").is_some() {
            doubts.push("the directive proxy_connect_timeout".to_owned());
        }
        let timeout_ns =
            inherited(blocks, "proxy_read_timeout").and_then(|it| duration_ns(it.word(1)));
        let replaced = if has_variable { usize::MAX } else { path.len() };
        let mut headers = blocks.iter().flat_map(|it| it.all("proxy_set_header"));
        let header = headers.find(|it| it.word(1).eq_ignore_ascii_case("host"));
        Ok(Handling::Forwards(UpstreamCall {
            service: service.into(),
            port: Some(port),
            host: Some(header.map_or(name, |it| it.word(2)))
                .filter(|it| !it.starts_with('$'))
                .map(|it| it.split(':').next().unwrap_or_default().to_owned()),
            rewrite: (if uri.is_empty() { 0 } else { replaced }, uri.to_owned()),
            timeout_ns: timeout_ns.map_or(TIMEOUT_NS, |it| it.min(86_400 * SECOND)),
            retries,
            upstream,
        }))
    }

    /// The service behind a host, and what nginx keeps of it. None for a host that cannot be a
    /// service.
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
            let candidates = candidates_of(self.cluster, found.service).filter(|it| it.is_on(found.network));
            let open = candidates.filter(|it| it.is_open_at(context.now) == Some(true));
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
