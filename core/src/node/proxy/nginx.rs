//! The routes in the configuration of an nginx: `listen`, `server_name`, `location`, `upstream`,
//! `proxy_pass` and `return`. nginx resolves the names in them once, when it starts.
//!
//! Not modelled: regular expressions, variables, rewrites, TLS, and that nginx exits if a name does
//! not resolve.

use std::cmp::Reverse;
use std::sync::Arc;

use super::route::{
    Handling, Matcher, PathRewrite, ProxyRoute, RouteTable, Upstream, UpstreamCall,
};
use crate::base::collections::StableSort as _;
use crate::base::time::SECOND;
use crate::node::mesh::{MeshView, NamedService, candidates_of, find_service, networks_of};
use crate::node::proxy_config::{DEFAULT_ROOT, Directive, NginxConfig, duration_ns};
use crate::state::message::{Message, proxy as message};
use crate::state::model::Task;
use crate::state::request_stats::Cause;

/// The default of `proxy_read_timeout`.
const TIMEOUT_NS: u64 = 60 * SECOND;
const TIMEOUT_MAX_NS: u64 = 86_400 * SECOND;
const HTTP_PORT: u32 = 80;
/// Maximum number of `set` directives that are applied to a URL.
const VARIABLE_COUNT_MAX: usize = 8;
/// Maximum number of doubts that a block hands down to its routes.
const DOUBT_COUNT_MAX: usize = 8;
/// The status with which nginx closes the connection instead.
const NO_ANSWER: u16 = 444;
/// The status of `return URL`.
const FOUND: u16 = 302;
const BAD_GATEWAY: u16 = 502;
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
    reader.add_routes(&config.http);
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
    let (scheme, after_scheme) = url.split_once("://").unwrap_or(("", url));
    let (address, path) =
        after_scheme.split_at(after_scheme.find('/').unwrap_or(after_scheme.len()));
    (scheme, address, path)
}

/// The precedence of a location, and what it matches. None for a regular expression or a name.
fn matcher_of(location: &Directive) -> Option<(usize, Matcher)> {
    let path = location.words.last()?.clone();
    match location.word(1) {
        "=" => Some((usize::MAX, Matcher::Path(path))),
        first if first == "^~" || first.starts_with('/') => {
            Some((path.len(), Matcher::PathPrefix(path)))
        }
        _ => None,
    }
}

/// The directives of a block that may change its answers in a way that is not simulated.
fn unmodelled(block: &Directive) -> impl Iterator<Item = String> {
    block
        .block
        .iter()
        .filter_map(move |directive| doubt_about(directive, block))
        .take(DOUBT_COUNT_MAX)
}

fn doubt_about(directive: &Directive, parent: &Directive) -> Option<String> {
    let words = &directive.words;
    match directive.word(0) {
        "location" if parent.word(0) == "location" || matcher_of(directive).is_none() => {
            Some(words.join(" "))
        }
        // Without `=` or a URL, an error page keeps the status.
        "error_page" if words.iter().all(|word| !word.contains(['=', ':', '@'])) => None,
        name if directive.is_unmodelled => Some(format!("the directive {name}")),
        _ => None,
    }
}

/// A block with those around it.
#[derive(Clone, Copy)]
struct NginxScope<'d> {
    /// A location, or the server itself.
    block: &'d Directive,
    server: &'d Directive,
    http: &'d Directive,
}

impl<'d> NginxScope<'d> {
    /// The directives of a name, from the innermost block outwards.
    fn all(self, name: &'d str) -> impl Iterator<Item = &'d Directive> {
        [self.block, self.server, self.http]
            .into_iter()
            .flat_map(move |block| block.all(name))
    }

    /// The innermost directive of a name.
    fn inherited(self, name: &'d str) -> Option<&'d Directive> {
        self.all(name).next()
    }

    /// The `upstream` block of a name.
    fn upstream(self, name: &str) -> Option<&'d Directive> {
        self.http.all("upstream").find(|it| it.word(1) == name)
    }

    /// Replaces the variables in a URL that `set` defines.
    fn expand(self, url: &str) -> String {
        let mut url = url.to_owned();
        let assignments = self.all("set").filter(|set| set.word(1).len() > 1);
        for set in assignments.take(VARIABLE_COUNT_MAX) {
            url = url.replacen(set.word(1), set.word(2), 1);
        }
        url
    }
}

/// Why a server gets a request, in order of precedence. Among equals, the first server gets it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ServerRank {
    ExactName,
    /// Of several wildcards, the longest counts.
    Wildcard(Reverse<usize>),
    DefaultServer,
    Fallback,
}

/// The hosts whose requests a server can get. None stands for any host.
fn hosts_of(server: &Directive) -> Vec<(ServerRank, Option<String>)> {
    let is_default = server.all("listen").any(|it| has_parameter(it, "default"));
    let rank = if is_default {
        ServerRank::DefaultServer
    } else {
        ServerRank::Fallback
    };
    let mut hosts = vec![(rank, None)];

    let wildcard = |pattern: String| (ServerRank::Wildcard(Reverse(pattern.len())), Some(pattern));
    for name in server_names(server) {
        // `.example.com` stands for `example.com` and `*.example.com`.
        if let Some(bare) = name.strip_prefix('.') {
            hosts.push((ServerRank::ExactName, Some(bare.to_owned())));
            hosts.push(wildcard(format!("*{name}")));
        } else if name.starts_with('*') {
            hosts.push(wildcard(name.clone()));
        } else if !["_", ""].contains(&name.as_str()) {
            hosts.push((ServerRank::ExactName, Some(name.clone())));
        }
    }
    hosts
}

fn server_names(server: &Directive) -> impl Iterator<Item = &String> {
    server.all("server_name").flat_map(|it| &it.words[1..])
}

fn ports_of(server: &Directive) -> Vec<u32> {
    let port = |listen: &Directive| listen.word(1).rsplit(':').next()?.parse().ok();
    let mut ports: Vec<u32> = server
        .all("listen")
        .map(|listen| port(listen).unwrap_or(HTTP_PORT))
        .collect();
    if ports.is_empty() {
        ports.push(HTTP_PORT);
    }
    ports
}

fn has_parameter(listen: &Directive, prefix: &str) -> bool {
    listen.words.iter().any(|word| word.starts_with(prefix))
}

/// Whether nginx resolves a server of an `upstream` block while it runs, and not at its start.
fn is_resolved_late(server: &Directive) -> bool {
    server.words.iter().any(|word| word == "resolve")
}

/// How the directive that decides a block's answer handles requests.
struct BlockAnswer {
    handling: Handling,
    /// What is not understood about that directive.
    doubts: Vec<String>,
    /// The mistake for which nginx answers with an error.
    refusal: Option<Message>,
}

impl BlockAnswer {
    fn new(handling: Handling, doubts: Vec<String>) -> Self {
        Self {
            handling,
            doubts,
            refusal: None,
        }
    }
}

/// The answer of a `return` directive.
fn return_handling(directive: &Directive) -> Handling {
    match directive.word(1).parse() {
        Ok(NO_ANSWER) => Handling::Closed,
        Ok(status @ 400..) => Handling::error(status, "", Cause::NoRoute),
        Ok(status @ ..300) => Handling::Fixed(status, directive.word(2).to_owned()),
        Ok(redirection) => Handling::Fixed(redirection, String::new()),
        Err(_) => Handling::Fixed(FOUND, String::new()),
    }
}

/// The answer of a block that serves files.
fn file_answer(scope: NginxScope<'_>) -> BlockAnswer {
    let block = scope.block;
    let has_usual_index = scope
        .inherited("index")
        .is_none_or(|index| index.words.iter().any(|word| word == "index.html"));
    let is_plain = has_usual_index && block.first("alias").or(block.first("try_files")).is_none();

    let root = scope.inherited("root");
    match root.map(|it| it.word(1).trim_end_matches('/')) {
        Some(DEFAULT_ROOT) if is_plain => BlockAnswer::new(Handling::Own, Vec::new()),
        // The image lacks the folder that nginx is built with.
        None if is_plain => BlockAnswer::new(Handling::not_found("", Cause::NoRoute), Vec::new()),
        _ => {
            let doubt = format!("the files of {}", block.words.join(" "));
            BlockAnswer::new(Handling::Unknown, vec![doubt])
        }
    }
}

/// Which routes the URL of a [`PassTarget`] puts in doubt.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PassDoubt {
    AllRoutes,
    ThisRoute,
}

/// Where `proxy_pass` or a similar directive sends requests.
struct PassTarget<'d> {
    scope: NginxScope<'d>,
    directive: &'d Directive,
    scheme: &'d str,
    /// The address in the URL, which can be the name of an `upstream` block.
    name: &'d str,
    /// The path in the URL.
    uri: &'d str,
    /// The `upstream` block. Only its first server is used.
    group: Option<&'d Directive>,
    host: &'d str,
    /// None if it is invalid, or the URL has a variable whose value is not known.
    port: Option<u32>,
}

impl<'d> PassTarget<'d> {
    /// `url` is that of the directive, with its variables expanded.
    fn new(scope: NginxScope<'d>, directive: &'d Directive, url: &'d str) -> Self {
        let url = url.trim_end_matches("$request_uri");
        let (scheme, name, uri) = split_url(url);

        let group = scope.upstream(name);
        let server = group.and_then(|it| it.first("server"));
        let address = server.map_or(name, |it| it.word(1));
        let default_port = if scheme == "https" { "443" } else { "80" };
        let (host, port) = address.split_once(':').unwrap_or((address, default_port));
        let port = match port.parse::<u16>() {
            Ok(port) if !url.contains('$') => Some(u32::from(port)),
            _ => None,
        };

        Self {
            scope,
            directive,
            scheme,
            name,
            uri,
            group,
            host,
            port,
        }
    }

    fn has_variable(&self) -> bool {
        self.directive.word(1).contains('$')
    }

    /// `set $app http://app;` makes nginx resolve the name for each request.
    fn needs_resolver(&self) -> bool {
        self.has_variable() && self.group.is_none()
    }

    /// Whether nginx resolves the host while it runs, and not at its start.
    fn is_late(&self) -> bool {
        let server = self.group.and_then(|it| it.first("server"));
        self.needs_resolver() || server.is_some_and(is_resolved_late)
    }

    /// Whether nginx may refuse the URL, even if its host resolves.
    fn may_be_invalid(&self) -> bool {
        let has_bad_scheme =
            self.directive.word(0) == "proxy_pass" && !["http", "https"].contains(&self.scheme);
        let has_uri_without_prefix = !self.uri.is_empty() && matcher_of(self.scope.block).is_none();
        let names_group_with_port =
            self.group.is_none() && self.scope.upstream(self.host).is_some();
        has_bad_scheme || has_uri_without_prefix || names_group_with_port
    }

    fn doubt(&self, is_resolved: bool) -> Option<PassDoubt> {
        let may_be_refused = !is_resolved || self.may_be_invalid();
        if may_be_refused && !self.has_variable() {
            // nginx checks a fixed URL when it starts.
            Some(PassDoubt::AllRoutes)
        } else if may_be_refused || self.scheme != "http" {
            // Which protocol a process speaks is not known.
            Some(PassDoubt::ThisRoute)
        } else {
            None
        }
    }

    /// The call that nginx makes, once the host has been resolved.
    fn call(&self, service: String, upstream: Upstream) -> UpstreamCall {
        // After a failure, nginx tries each of the other addresses.
        let retries = match &upstream {
            Upstream::Tasks { tasks, .. } => u32::try_from(tasks.len() - 1).unwrap_or(0),
            _ => 0,
        };
        let timeout = self.scope.inherited("proxy_read_timeout");
        let timeout_ns = timeout.and_then(|it| duration_ns(it.word(1)));

        UpstreamCall {
            service: service.into(),
            port: self.port,
            host: self.host_header(),
            rewrite: self.rewrite(),
            timeout_ns: timeout_ns.unwrap_or(TIMEOUT_NS).min(TIMEOUT_MAX_NS),
            retries,
            upstream,
        }
    }

    /// The `Host` header of the call. None for a variable, which is taken for that of the request.
    fn host_header(&self) -> Option<String> {
        let mut headers = self.scope.all("proxy_set_header");
        let header = headers.find(|it| it.word(1).eq_ignore_ascii_case("host"));
        let value = header.map_or(self.name, |it| it.word(2));
        if value.starts_with('$') {
            return None;
        }
        Some(value.split(':').next().unwrap_or_default().to_owned())
    }

    /// A path in the URL replaces the prefix of the location, or with variables the whole path.
    fn rewrite(&self) -> PathRewrite {
        if self.uri.is_empty() {
            PathRewrite::default()
        } else if self.has_variable() {
            PathRewrite::whole(self.uri)
        } else {
            PathRewrite {
                prefix_length: self.scope.block.words.last().map_or(0, String::len),
                replacement: self.uri.to_owned(),
            }
        }
    }
}

/// Builds the table of an nginx from its `http` block.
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
            self.check_upstream(http, group);
        }

        let mut default_addresses = Vec::new();
        for server in http.all("server") {
            self.check_listens(http, server, &mut default_addresses);
            for name in server_names(server) {
                if name.trim_start_matches("*.").contains(['~', '*', '$']) {
                    self.note_partial(format!("server_name {name}"));
                }
            }
        }
    }

    fn check_upstream(&mut self, http: &Directive, group: &Directive) {
        let can_resolve_late = || {
            group.first("zone").is_some()
                && group
                    .first("resolver")
                    .or_else(|| http.first("resolver"))
                    .is_some()
        };

        let mut is_valid = group.first("server").is_some();
        for server in group.all("server") {
            let is_late = is_resolved_late(server);
            let host = server.word(1).split(':').next().unwrap_or_default();
            let resolves = self.resolve(host, is_late).is_some();
            is_valid &= resolves && (!is_late || can_resolve_late());
        }

        if !is_valid {
            self.table.doubts.push(group.words.join(" "));
        }
    }

    /// Notes a doubt for each `listen` directive of a server that nginx may refuse, or that clients
    /// may not get through. `default_addresses` collects the addresses that have a default server.
    fn check_listens<'d>(
        &mut self,
        http: &Directive,
        server: &'d Directive,
        default_addresses: &mut Vec<&'d str>,
    ) {
        let has_certificate = ["ssl_certificate", "ssl_certificate_key"]
            .iter()
            .all(|name| server.first(name).or(http.first(name)).is_some());

        let mut addresses = Vec::new();
        for listen in server.all("listen") {
            let address = listen.word(1).trim_start_matches("0.0.0.0:");
            let is_default = has_parameter(listen, "default");
            let has_tls = has_parameter(listen, "ssl");

            let is_duplicate = addresses.contains(&address)
                || (is_default && default_addresses.contains(&address));
            // Requests to port 443 count as TLS.
            let is_scheme_unusual = has_tls != address.ends_with("443");
            if is_duplicate || is_scheme_unusual || (has_tls && !has_certificate) {
                self.table.doubts.push(listen.words.join(" "));
            }

            addresses.push(address);
            if is_default {
                default_addresses.push(address);
            }
        }

        if !addresses.is_empty() && addresses.iter().all(|it| it.starts_with('[')) {
            self.table.doubts.push("a server only for IPv6".to_owned());
        }
    }

    /// Notes why requests may go to servers or locations that are not in the table.
    fn note_partial(&mut self, doubt: String) {
        self.table.doubts.push(doubt);
        self.is_partial = true;
    }

    /// Adds the ports of each server, and a route for each of its hosts and locations. If that
    /// makes no routes or too many, the table gets none and is marked as partial.
    fn add_routes(&mut self, http: &Directive) {
        let mut routes = Vec::new();
        for server in http.all("server") {
            let ports = ports_of(server);
            self.table.ports.extend(&ports);

            let hosts = hosts_of(server);
            let locations = self.read_locations(http, server);
            if routes.len() + hosts.len().saturating_mul(locations.len()) > ROUTE_COUNT_MAX {
                self.note_partial(format!("more than {ROUTE_COUNT_MAX} routes"));
                return;
            }

            for (rank, host) in hosts {
                for location in &locations {
                    let host = host.clone().map(Matcher::Host);
                    let route = ProxyRoute {
                        matchers: host.into_iter().chain(location.matchers.clone()).collect(),
                        ports: ports.clone(),
                        ..location.clone()
                    };
                    routes.push((rank, route));
                }
            }
        }

        // The sort is stable, so servers and locations of the same rank keep their order.
        routes.order_by_key(|(rank, _)| *rank);
        self.table.routes = routes.into_iter().map(|(_, route)| route).collect();
        if self.table.routes.is_empty() && !self.is_partial {
            self.note_partial("a configuration without `server`".to_owned());
        }
    }

    /// Returns the routes of a server: exact locations, then prefixes, the longest first, then the
    /// server itself. Notes in the table the URLs that may keep nginx from starting.
    fn read_locations(&mut self, http: &Directive, server: &Directive) -> Vec<ProxyRoute> {
        /// The precedence of a prefix is its length, so `location /` comes last.
        const ROOT_PRECEDENCE: usize = "/".len();

        let outer_doubts: Vec<String> = unmodelled(http).chain(unmodelled(server)).collect();
        let server_scope = NginxScope {
            block: server,
            server,
            http,
        };

        let mut routes = Vec::new();
        for block in server.all("location") {
            let scope = NginxScope {
                block,
                ..server_scope
            };
            // A `return` in the server comes before any location.
            if let Some((precedence, matcher)) = matcher_of(block)
                && server.first("return").is_none()
            {
                routes.push((precedence, self.read_route(scope, matcher, &outer_doubts)));
            } else {
                self.check_unrouted(scope);
            }
        }
        routes.order_by_key(|(precedence, _)| Reverse(*precedence));

        let has_root_location = routes
            .last()
            .is_some_and(|(precedence, _)| *precedence == ROOT_PRECEDENCE);
        let mut routes: Vec<ProxyRoute> = routes.into_iter().map(|(_, route)| route).collect();

        // The server itself answers the requests that match no location.
        if !has_root_location {
            let any_path = Matcher::PathPrefix(String::new());
            routes.push(self.read_route(server_scope, any_path, &outer_doubts));
        }
        routes
    }

    /// Checks the URL in a location that gets no route, since it can still keep nginx from
    /// starting.
    fn check_unrouted(&mut self, scope: NginxScope<'_>) {
        if scope.block.first("return").is_none()
            && let Some(pass) = scope.block.block.iter().find(|it| is_pass(it))
        {
            let url = scope.expand(pass.word(1));
            self.resolve_target(&PassTarget::new(scope, pass, &url));
        }
    }

    /// What a block does with requests. `outer_doubts` are those of the blocks around it.
    fn read_route(
        &mut self,
        scope: NginxScope<'_>,
        matcher: Matcher,
        outer_doubts: &[String],
    ) -> ProxyRoute {
        let block = scope.block;
        let answer = if let Some(directive) = block.first("return") {
            BlockAnswer::new(return_handling(directive), Vec::new())
        } else if let Some(pass) = block.block.iter().find(|it| is_pass(it)) {
            self.read_pass(scope, pass)
        } else {
            file_answer(scope)
        };

        let mut doubts = outer_doubts.to_vec();
        doubts.extend(unmodelled(block));
        doubts.extend(answer.doubts);

        // A failure is only predicted if nothing is in doubt, or its mistake is known.
        let may_fail = matches!(
            answer.handling,
            Handling::Own | Handling::Fails(_) | Handling::Closed
        );
        let is_in_doubt = self.is_partial || !doubts.is_empty();
        let handling = if may_fail && is_in_doubt && answer.refusal.is_none() {
            Handling::Unknown
        } else {
            answer.handling
        };

        ProxyRoute {
            doubts: Arc::new(doubts),
            refusal: answer.refusal,
            ..ProxyRoute::new(vec![matcher], Vec::new(), handling)
        }
    }

    /// Reads a directive such as `proxy_pass`. Notes in the table if its URL may keep nginx from
    /// starting.
    fn read_pass(&mut self, scope: NginxScope<'_>, pass: &Directive) -> BlockAnswer {
        let mut doubts = Vec::new();
        if scope.block.first("try_files").is_some() {
            doubts.push("the directive try_files".to_owned());
        }

        let url = scope.expand(pass.word(1));
        let target = PassTarget::new(scope, pass, &url);
        if target
            .group
            .is_some_and(|it| it.all("server").nth(1).is_some())
        {
            let name = target.name;
            doubts.push(format!("upstream {name} uses only its first server"));
        }

        let resolved = self.resolve_target(&target);
        if target.doubt(resolved.is_some()) == Some(PassDoubt::ThisRoute) {
            doubts.push(pass.words.join(" "));
        }

        let Some((service, upstream)) = resolved else {
            return BlockAnswer::new(Handling::Unknown, doubts);
        };

        // A part of the configuration that was not read may have the `resolver`.
        if target.needs_resolver() && scope.inherited("resolver").is_none() && !self.is_partial {
            return BlockAnswer {
                handling: Handling::error(BAD_GATEWAY, &service, Cause::NoRoute),
                doubts,
                refusal: Some(message::no_resolver(&service)),
            };
        }

        let call = target.call(service, upstream);
        if call.retries > 0 && scope.inherited("proxy_connect_timeout").is_some() {
            doubts.push("the directive proxy_connect_timeout".to_owned());
        }
        BlockAnswer::new(Handling::Forwards(call), doubts)
    }

    /// Resolves the host of a URL, and notes a doubt if the URL may keep nginx from starting.
    fn resolve_target(&mut self, target: &PassTarget<'_>) -> Option<(String, Upstream)> {
        let resolved = if target.port.is_some() {
            self.resolve(target.host, target.is_late())
        } else {
            None
        };
        if target.doubt(resolved.is_some()) == Some(PassDoubt::AllRoutes) {
            self.table.doubts.push(target.directive.words.join(" "));
        }
        resolved
    }

    /// The service behind a host, and what nginx keeps of it: its addresses, or with `is_late` only
    /// the name. None for a host that cannot be a service.
    fn resolve(&mut self, host: &str, is_late: bool) -> Option<(String, Upstream)> {
        let named = find_service(self.cluster.context, host, Some(&networks_of(self.task)));
        let bare = host.trim_start_matches("tasks.");
        let looks_external = bare.contains('.') || ["localhost", "unix"].contains(&bare);
        if named.is_none() && looks_external {
            return None;
        }

        if !is_late {
            if let Some(resolved) = named.and_then(|it| self.current_addresses(it)) {
                return Some(resolved);
            }
            let doubt = format!("it starts, although {host} does not resolve yet");
            self.table.doubts.push(doubt);
        }
        Some((host.to_owned(), Upstream::Name(host.to_owned())))
    }

    /// The name of a service, and what DNS answers for it now. None while no task takes
    /// connections.
    fn current_addresses(&self, named: NamedService) -> Option<(String, Upstream)> {
        let context = self.cluster.context;
        let tasks: Vec<_> = candidates_of(self.cluster, named.service)
            .filter(|candidate| candidate.is_on(named.network))
            .filter(|candidate| candidate.is_open_at(context.now))
            .map(|candidate| candidate.task.id)
            .collect();
        if tasks.is_empty() {
            return None;
        }

        let name = context.endpoints.of(named.service)?.name.clone();
        let upstream = if named.resolves_to_tasks {
            Upstream::Tasks {
                services: vec![named.service],
                network: named.network,
                tasks,
            }
        } else {
            Upstream::VirtualIp(named.service, named.network)
        };
        Some((name, upstream))
    }
}
