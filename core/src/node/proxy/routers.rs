//! The routes that Traefik makes of the routers in labels, and the routers that it drops.
//!
//! Upstream: traefik `pkg/provider/configuration.go` and `pkg/server/router`. Requests carry no
//! scheme here: those to port 80 count as plain, and those to port 443 as TLS.

use std::cmp::Reverse;
use std::sync::Arc;

use super::labels::ServiceLabels;
use super::route::{
    Handling, Matcher, ProxyRoute, RouteMistake, RouteRisk, RouteTable, RouterFate, ServerCheck,
};
use super::rule;
use super::servers::{Exposed, RouteOmission, ServerGroup};
use super::traefik::{INTERNAL_ENTRY_POINT, Traefik, TraefikTask, port_of};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::node::proxy_config::{TraefikKeys, is_true, items};
use crate::state::constraint::strip_prefix_fold;
use crate::state::message::{Message, proxy as message};

const HTTP_PORT: u32 = 80;
const HTTPS_PORT: u32 = 443;
/// A route without ports applies on all of them.
const ALL_PORTS: &[u32] = &[];
/// Stands for the port of an entry point whose address is not understood.
const UNKNOWN_PORT: u32 = 0;
/// Maximum number of middlewares of a route; chains can form a cycle.
const MIDDLEWARE_COUNT_MAX: usize = 64;
/// Maximum of `retry.attempts`.
const ATTEMPT_COUNT_MAX: u32 = 100;

/// A router or a middleware, as the labels of one service define it.
#[derive(Clone, Copy)]
struct LabelSection<'s> {
    owner: &'s Exposed<'s>,
    name: &'s str,
    keys: &'s TraefikKeys,
}

/// The definitions of each name; several services can have one.
type Definitions<'s> = FlatMap<&'s str, Vec<LabelSection<'s>>>;

/// The first route by this order takes a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct RouteRank {
    /// A router that Traefik lacks only explains a 404, if no other one takes the request.
    is_dropped: bool,
    is_rule_unknown: bool,
    priority: Reverse<Option<i64>>,
}

/// What a router does on some ports.
#[derive(PartialEq)]
struct RouterEffect<'s> {
    handling: Handling,
    check: Option<ServerCheck>,
    /// The prefixes that `stripprefix` removes.
    prefixes: Vec<&'s str>,
    doubts: Vec<String>,
}

impl<'s> RouterEffect<'s> {
    fn new(handling: Handling, doubts: Vec<String>) -> Self {
        Self {
            handling,
            check: None,
            prefixes: Vec::new(),
            doubts,
        }
    }

    fn apply(&mut self, action: MiddlewareAction<'s>, has_tls: bool) {
        match action {
            MiddlewareAction::StripPrefixes(prefixes) => self.prefixes.extend(prefixes),
            MiddlewareAction::RedirectToHttps { is_permanent } => {
                if !has_tls {
                    self.handling = Handling::redirection(is_permanent);
                }
            }
            MiddlewareAction::Retry { attempts } => {
                if let Handling::Forwards(call) = &mut self.handling {
                    call.retries = attempts - 1;
                }
            }
            MiddlewareAction::PassOn => {}
        }
    }
}

/// What the labels of all services define together.
struct DynamicConfig<'s> {
    traefik: &'s Traefik,
    routers: Definitions<'s>,
    middlewares: Definitions<'s>,
    groups: FlatMap<&'s str, ServerGroup<'s>>,
}

/// The table of the Traefik in a task. Without labels, it has got no answer from the managers.
pub(super) fn table(proxy: TraefikTask<'_>, labels: Option<&ServiceLabels>) -> RouteTable {
    let traefik = proxy.traefik;
    let mut table = traefik.fixed.clone();

    let node = proxy.task.node_id;
    let blindness = node.and_then(|it| traefik.blindness(proxy.context, it));
    if blindness.is_none() && node.is_some_and(|it| traefik.is_too_old(proxy.context, it)) {
        table
            .doubts
            .push("the engine is set to accept its API 1.24".to_owned());
    }

    if traefik.reads_swarm
        && let Some(labels) = labels
    {
        add_label_routes(&mut table, proxy, labels, blindness.as_ref());
    }

    let may_have_other_routes = traefik.has_unread_config()
        || !traefik.other_providers.is_empty()
        || traefik.options.of_provider("defaultrule").is_some();
    if may_have_other_routes {
        table.add_default(Vec::new(), Handling::Unknown);
    }
    table
}

/// Adds the routers in the labels of all services to a table, with their routes, doubts and risks.
/// If the Traefik cannot see the services, `blindness` says why, and all routers are dropped.
fn add_label_routes(
    table: &mut RouteTable,
    proxy: TraefikTask<'_>,
    labels: &ServiceLabels,
    blindness: Option<&Message>,
) {
    let store = &proxy.context.store;
    let exposed: Vec<Exposed<'_>> = labels
        .labelled
        .iter()
        .filter_map(|(id, labels)| Exposed::of(proxy, store.service(*id)?, labels))
        .collect();
    let config = DynamicConfig::new(proxy, &exposed, &mut table.risks);

    let mut routes = Vec::new();
    for owner in &exposed {
        // Doubts concern every route if the service has no router to carry them, or has a TCP
        // router, which comes before all others on its port.
        if owner.labels.routers.is_empty() || owner.labels.keys.has_below("tcp.") {
            table.doubts.extend_from_slice(&owner.doubts);
        }

        for (name, keys) in &owner.labels.routers {
            let router = LabelSection { owner, name, keys };
            let refusal = match config.admit_router(router, blindness) {
                Ok(effects) => {
                    for (ports, effect) in effects {
                        routes.extend(routes_of(router, &ports, effect));
                    }
                    None
                }
                Err(omission) => {
                    routes.extend(routes_of_dropped(router, &omission));
                    omission.mistake
                }
            };
            table.routers.push(RouterFate {
                service: owner.service.id,
                name: name.clone(),
                refusal,
            });
        }
    }

    routes.order_by_key(|(rank, _)| *rank);
    table
        .routes
        .extend(routes.into_iter().map(|(_, route)| route));
}

/// The length of the prefix that `stripprefix` takes from the paths that meet some conditions.
fn stripped_length(prefixes: &[&str], matchers: &[Matcher]) -> usize {
    let is_below = |prefix: &str| {
        matchers.iter().any(|matcher| match matcher {
            Matcher::Path(path) | Matcher::PathPrefix(path) => path.starts_with(prefix),
            Matcher::Host(_) | Matcher::Unknown => false,
        })
    };
    let prefix = prefixes.iter().find(|prefix| is_below(prefix));
    prefix.map_or(0, |it| it.trim_end_matches('/').len())
}

/// Returns the priority of a router. If its label is missing or 0, that is the length of its rule.
fn priority_of(router: LabelSection<'_>, rule: &str) -> Option<i64> {
    match router.keys.get("priority").map(str::parse::<i64>) {
        Some(Ok(priority)) if priority != 0 => Some(priority),
        _ => rule.len().try_into().ok(),
    }
}

/// Returns routes that explain the 404 for the requests of a router that Traefik drops.
fn routes_of_dropped(
    router: LabelSection<'_>,
    omission: &RouteOmission,
) -> Vec<(RouteRank, ProxyRoute)> {
    let owner = router.owner;
    let handling = Handling::not_found(owner.service.name(), omission.cause);
    let effect = RouterEffect::new(handling, owner.doubts.clone());
    routes_of(router, ALL_PORTS, effect)
}

/// Returns a route for each alternative of a router's rule. A router whose effect is an error
/// ranks as dropped.
fn routes_of(
    router: LabelSection<'_>,
    ports: &[u32],
    mut effect: RouterEffect<'_>,
) -> Vec<(RouteRank, ProxyRoute)> {
    let text = router.keys.get("rule").unwrap_or_default();
    let priority = priority_of(router, text);

    let is_dropped = matches!(effect.handling, Handling::Fails(_));
    let alternatives = rule::parse(text);
    if !is_dropped && alternatives.iter().any(|it| it.contains(&Matcher::Unknown)) {
        let service = router.owner.service.name();
        effect.doubts.push(format!("the rule {text} of {service}"));
    }
    let doubts = Arc::new(effect.doubts);

    let mut routes = Vec::new();
    for matchers in alternatives {
        let is_rule_unknown = matchers.contains(&Matcher::Unknown);
        // A dropped router only explains the 404 of requests that are known to match it.
        if is_rule_unknown && is_dropped {
            continue;
        }

        if let Handling::Forwards(call) = &mut effect.handling {
            call.rewrite.prefix_length = stripped_length(&effect.prefixes, &matchers);
        }
        let handling = if is_rule_unknown {
            Handling::Unknown
        } else {
            effect.handling.clone()
        };

        let route = ProxyRoute {
            check: effect.check,
            doubts: Arc::clone(&doubts),
            ..ProxyRoute::new(matchers, ports.to_vec(), handling)
        };
        let rank = RouteRank {
            is_dropped,
            is_rule_unknown,
            priority: Reverse(priority),
        };
        routes.push((rank, route));
    }
    routes
}

impl<'s> DynamicConfig<'s> {
    /// Collects the definitions of the services that Traefik does not skip.
    fn new(proxy: TraefikTask<'s>, exposed: &'s [Exposed<'s>], risks: &mut Vec<RouteRisk>) -> Self {
        let mut config = Self {
            traefik: proxy.traefik,
            routers: FlatMap::new(),
            middlewares: FlatMap::new(),
            groups: FlatMap::new(),
        };

        for owner in exposed.iter().filter(|it| it.skipped.is_none()) {
            owner.add_servers(&mut config.groups, risks, proxy);
            for (name, keys) in &owner.labels.routers {
                let router = LabelSection { owner, name, keys };
                config.routers.entry(name).or_default().push(router);
            }
            for (name, keys) in &owner.labels.middlewares {
                let middleware = LabelSection { owner, name, keys };
                config.middlewares.entry(name).or_default().push(middleware);
            }
        }
        config
    }

    /// Returns what a router does on which ports, or why Traefik lacks it.
    fn admit_router(
        &self,
        router: LabelSection<'s>,
        blindness: Option<&Message>,
    ) -> Result<Vec<(Vec<u32>, RouterEffect<'s>)>, RouteOmission> {
        if let Some(why) = blindness {
            return Err(RouteOmission::for_mistake(why.clone().into()));
        }
        if let Some(omission) = &router.owner.skipped {
            return Err(omission.clone());
        }
        self.effects(router).map_err(RouteOmission::for_mistake)
    }

    /// Returns what a router that Traefik sees does on which ports, or the mistake in its labels.
    fn effects(
        &self,
        router: LabelSection<'s>,
    ) -> Result<Vec<(Vec<u32>, RouterEffect<'s>)>, RouteMistake> {
        let mut doubts = router.owner.doubts.clone();
        self.check_duplicates(router, &mut doubts)?;
        self.check_rule(router, &mut doubts)?;

        // If the entry points are not known, the router counts for all ports, as if they had TLS.
        if self.traefik.has_unread_config() {
            let has_tls = true;
            let effect = self.effect(router, None, has_tls, doubts)?;
            return Ok(vec![(ALL_PORTS.to_vec(), effect)]);
        }

        // Entry points with the same effect share an item. The router is dropped only if it works
        // on none of them.
        let named: Vec<&str> = items(router.keys.get("entrypoints")).collect();
        let mut effects: Vec<(Vec<u32>, RouterEffect<'s>)> = Vec::new();
        let mut refusal = None;
        for (name, entry_point) in &self.traefik.entry_points {
            if !self.is_entry_point_used(name, entry_point, &named) {
                continue;
            }

            let port = port_of(entry_point).unwrap_or(UNKNOWN_PORT);
            match self.effect_on(router, entry_point, port, doubts.clone()) {
                Err(why) => refusal = Some(why),
                Ok(effect) => match effects.iter_mut().find(|(_, other)| *other == effect) {
                    Some((ports, _)) => ports.push(port),
                    None => effects.push((vec![port], effect)),
                },
            }
        }

        if effects.is_empty() {
            let no_entry_point = || {
                let names = named.join(", ");
                RouteMistake::in_label(&names, message::no_entry_point(router.name, &names))
            };
            return Err(refusal.unwrap_or_else(no_entry_point));
        }
        Ok(effects)
    }

    /// Whether a router whose labels name the entry points `named` uses an entry point.
    fn is_entry_point_used(&self, name: &str, entry_point: &TraefikKeys, named: &[&str]) -> bool {
        let is_default = |keys: &TraefikKeys| keys.get("asdefault").is_some_and(is_true);
        if !named.is_empty() {
            named.contains(&name)
        } else if self.traefik.entry_points.values().any(is_default) {
            is_default(entry_point)
        } else {
            name != INTERNAL_ENTRY_POINT
        }
    }

    /// What a router does on one entry point, or why it takes no requests there.
    fn effect_on(
        &self,
        router: LabelSection<'s>,
        entry_point: &'s TraefikKeys,
        port: u32,
        mut doubts: Vec<String>,
    ) -> Result<RouterEffect<'s>, RouteMistake> {
        let LabelSection { name, keys, .. } = router;
        let has_tls = keys.has_section("tls") || entry_point.has_section("http.tls");
        if has_tls && port == HTTP_PORT {
            let why = message::only_tls(name);
            return Err(RouteMistake::in_label(name, why));
        }

        // A plain router that names no entry points is on all of them, and not meant for port 443.
        let is_scheme_unusual = if has_tls {
            port != HTTPS_PORT
        } else {
            port == HTTPS_PORT && items(keys.get("entrypoints")).next().is_some()
        };
        if is_scheme_unusual {
            let scheme = if has_tls { "HTTPS" } else { "plain HTTP" };
            doubts.push(format!(
                "clients of the router {name} use {scheme} on port {port}"
            ));
        }

        self.effect(router, entry_point.get("http.middlewares"), has_tls, doubts)
    }

    /// Compares a router with those of the same name in other services.
    fn check_duplicates(
        &self,
        router: LabelSection<'_>,
        doubts: &mut Vec<String>,
    ) -> Result<(), RouteMistake> {
        let LabelSection { owner, name, keys } = router;
        for other in self.routers.get(name).into_iter().flatten() {
            let differs = ["rule", "service"]
                .iter()
                .any(|key| keys.get(key) != other.keys.get(key));
            if differs && self.certainly_sees(owner) && self.certainly_sees(other.owner) {
                let why =
                    message::defined_twice(name, owner.service.name(), other.owner.service.name());
                return Err(RouteMistake::in_label(name, why));
            }

            // Other spellings can mean the same.
            if !keys.agrees_with(other.keys) {
                doubts.push(format!("the definitions of the router {name} agree"));
            }
        }
        Ok(())
    }

    /// Whether Traefik looks at a service, whatever the options say that are not understood.
    fn certainly_sees(&self, service: &Exposed<'_>) -> bool {
        let options = &self.traefik.options;
        let is_enabled = !options.has_unread_file || service.labels.keys.get("enable").is_some();
        let is_constraint_understood =
            options.of_provider("constraints").is_none() || self.traefik.constraint().is_some();
        is_enabled && is_constraint_understood
    }

    fn check_rule(
        &self,
        router: LabelSection<'_>,
        doubts: &mut Vec<String>,
    ) -> Result<(), RouteMistake> {
        let LabelSection { name, keys, .. } = router;
        let options = &self.traefik.options;
        let major = options.version.major();
        let text = keys.get("rule").unwrap_or_default();
        let syntax = keys
            .get("rulesyntax")
            .or_else(|| options.keys.get("core.defaultrulesyntax"));

        let is_outdated = major > 2 && syntax != Some("v2") && rule::needs_version_2(text);
        let lacks_quotes = !text.contains(['`', '"']) && text.contains('(');
        if (is_outdated && !options.has_unread_file) || lacks_quotes {
            let why = message::bad_rule(name, &major.to_string());
            return Err(RouteMistake::in_label(name, why));
        }

        // A configuration file may allow the old syntax.
        if is_outdated {
            doubts.push(format!(
                "it accepts the rule of {name}, which is one for Traefik 2"
            ));
        }
        Ok(())
    }

    /// A name as labels would define it. None if it is that of another provider which Traefik may
    /// have.
    fn local_name<'n>(&self, reference: &'n str) -> Option<&'n str> {
        let options = &self.traefik.options;
        match reference.split_once('@') {
            Some((name, provider)) if provider == options.version.provider() => Some(name),
            Some((_, provider)) if provider == "internal" || self.traefik.may_have(provider) => {
                None
            }
            _ => Some(reference),
        }
    }

    /// What a router does behind the middlewares of an entry point.
    fn effect(
        &self,
        router: LabelSection<'s>,
        entry_middlewares: Option<&'s str>,
        has_tls: bool,
        doubts: Vec<String>,
    ) -> Result<RouterEffect<'s>, RouteMistake> {
        let mut effect = self.effect_without_middlewares(router, doubts)?;

        if items(entry_middlewares).any(|it| !it.contains('@')) {
            effect
                .doubts
                .push("the middlewares of its entry points need no provider".to_owned());
        }
        let references = items(entry_middlewares).chain(items(router.keys.get("middlewares")));
        self.apply_middlewares(router.name, references.collect(), has_tls, &mut effect)?;
        Ok(effect)
    }

    /// Returns the effect of sending requests straight to the service of a router.
    fn effect_without_middlewares(
        &self,
        router: LabelSection<'s>,
        mut doubts: Vec<String>,
    ) -> Result<RouterEffect<'s>, RouteMistake> {
        // If the labels define only one service, the router has got it by default.
        let Some(service) = router.keys.get("service") else {
            let why = message::several_services(router.name);
            return Err(RouteMistake::in_label(router.name, why));
        };
        let Some(name) = self.local_name(service) else {
            doubts.push(format!("the answers of {service}"));
            return Ok(RouterEffect::new(Handling::Unknown, doubts));
        };
        let Some(group) = self.groups.get(name) else {
            let why = message::no_service(router.name, service);
            return Err(RouteMistake::in_label(service, why));
        };

        doubts.extend_from_slice(&group.doubts);
        Ok(RouterEffect {
            check: group.check,
            ..RouterEffect::new(group.handling.clone(), doubts)
        })
    }

    /// Applies the middlewares of a router in turn. A chain adds its members to the end of the
    /// list. A middleware that is not understood adds a doubt, and an undefined one is an error.
    fn apply_middlewares(
        &self,
        router: &str,
        mut references: Vec<&'s str>,
        has_tls: bool,
        effect: &mut RouterEffect<'s>,
    ) -> Result<(), RouteMistake> {
        let mut index = 0;
        while let Some(&reference) = references.get(index) {
            // The limit ends a cycle of chains.
            let definitions = if index < MIDDLEWARE_COUNT_MAX {
                self.middleware_definitions(router, reference)?
            } else {
                &[]
            };
            index += 1;

            let doubt = || format!("the middleware {reference} lets requests pass");
            let [middleware, duplicates @ ..] = definitions else {
                effect.doubts.push(doubt());
                continue;
            };
            effect.doubts.extend_from_slice(&middleware.owner.doubts);
            references.extend(items(middleware.keys.get("chain.middlewares")));

            let action = MiddlewareAction::from_labels(middleware.keys);
            if action.is_none() || !self.is_unambiguous(*middleware, duplicates) {
                effect.doubts.push(doubt());
            }
            if let Some(action) = action {
                effect.apply(action, has_tls);
            }
        }
        Ok(())
    }

    /// Returns the labels that define a middleware, which are none if another provider does that.
    fn middleware_definitions(
        &self,
        router: &str,
        reference: &'s str,
    ) -> Result<&[LabelSection<'s>], RouteMistake> {
        let Some(name) = self.local_name(reference) else {
            return Ok(&[]);
        };
        match self.middlewares.get(name) {
            Some(definitions) if !definitions.is_empty() => Ok(definitions),
            _ => Err(RouteMistake::in_label(
                reference,
                message::no_middleware(router, reference),
            )),
        }
    }

    /// Whether all labels of a middleware are understood, and its other definitions agree.
    fn is_unambiguous(
        &self,
        middleware: LabelSection<'_>,
        duplicates: &[LabelSection<'_>],
    ) -> bool {
        duplicates
            .iter()
            .all(|it| it.keys.agrees_with(middleware.keys))
            && !self.has_odd_labels(middleware)
    }

    /// Whether a middleware has a label that is not understood.
    fn has_odd_labels(&self, middleware: LabelSection<'_>) -> bool {
        let prefix = format!("http.middlewares.{}.", middleware.name);
        let odd = middleware
            .owner
            .labels
            .not_understood(self.traefik.options.version);
        odd.iter()
            .any(|(key, _)| strip_prefix_fold(key, &prefix).is_some())
    }
}

/// What a middleware does to requests.
enum MiddlewareAction<'s> {
    StripPrefixes(Vec<&'s str>),
    RedirectToHttps {
        is_permanent: bool,
    },
    Retry {
        attempts: u32,
    },
    /// The middleware has no simulated effect.
    PassOn,
}

impl<'s> MiddlewareAction<'s> {
    /// Returns `None` unless the labels make up a middleware that is known to work.
    fn from_labels(keys: &'s TraefikKeys) -> Option<Self> {
        // The first part of each key names the kind, and a middleware has only one.
        let mut kinds = keys.iter().filter_map(|(key, _)| key.split('.').next());
        let kind = kinds.next().unwrap_or_default();
        if kinds.any(|other| other != kind) {
            return None;
        }

        match kind {
            "stripprefix" => {
                let prefixes = items(keys.get("stripprefix.prefixes"));
                Some(Self::StripPrefixes(prefixes.collect()))
            }
            "redirectscheme" => {
                let is_to_https = keys.get("redirectscheme.scheme") == Some("https");
                let is_permanent = keys.get("redirectscheme.permanent").is_some_and(is_true);
                is_to_https.then_some(Self::RedirectToHttps { is_permanent })
            }
            "retry" => {
                let attempts: u32 = keys.get("retry.attempts")?.parse().ok()?;
                let is_in_range = (1..=ATTEMPT_COUNT_MAX).contains(&attempts);
                is_in_range.then_some(Self::Retry { attempts })
            }
            // Traefik refuses a `headers` middleware that changes nothing.
            "headers" => {
                let changes_headers = keys.iter().any(|(key, value)| {
                    key.contains("headers.custom") || !["", "0", "false"].contains(&value)
                });
                changes_headers.then_some(Self::PassOn)
            }
            _ => Some(Self::PassOn),
        }
    }
}
