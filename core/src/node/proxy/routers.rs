//! The routes that Traefik makes of the routers in labels, and the routers that it drops.
//!
//! Upstream: traefik `pkg/provider/configuration.go` and `pkg/server/router`. Requests carry no
//! scheme here: those to port 80 count as plain, and those to port 443 as TLS.

use std::cmp::Reverse;
use std::sync::Arc;

use super::labels::ServiceLabels;
use super::route::{Handling, Matcher, ProxyRoute, RouteTable, RouterFate, ServerCheck};
use super::rule;
use super::servers::{Exposed, ServerGroup};
use super::traefik::{Traefik, port_of};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::node::proxy_config::{TraefikKeys, is_true, items};
use crate::state::constraint::strip_prefix_fold;
use crate::state::context::Context;
use crate::state::message::{Message, proxy as message};
use crate::state::model::Task;
use crate::state::request_stats::Cause;

const HTTP_PORT: u32 = 80;
const HTTPS_PORT: u32 = 443;
/// Maximum number of middlewares of a route; chains can form a cycle.
const MIDDLEWARE_COUNT_MAX: usize = 64;
/// Maximum of `retry.attempts`.
const ATTEMPT_COUNT_MAX: u32 = 100;

/// The definitions of each name, with the services that have them.
type Definitions<'s> = FlatMap<&'s str, Vec<(&'s Exposed<'s>, &'s TraefikKeys)>>;
/// The first route by this order takes a request: whether it is dropped, whether its rule is
/// unknown, its priority.
type RouteRank = (bool, bool, Reverse<Option<i64>>);

/// What a router does on some ports.
#[derive(PartialEq)]
struct RouterEffect<'s> {
    handling: Handling,
    check: Option<ServerCheck>,
    /// Those of `stripprefix`.
    prefixes: Vec<&'s str>,
    doubts: Vec<String>,
}

impl RouterEffect<'_> {
    fn of(handling: Handling, doubts: Vec<String>) -> Self {
        Self {
            handling,
            check: None,
            prefixes: Vec::new(),
            doubts,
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
pub(super) fn table(
    traefik: &Traefik,
    own: &Task,
    context: &Context,
    labels: Option<&ServiceLabels>,
) -> RouteTable {
    let (mut table, store) = (traefik.fixed.clone(), &context.store);
    let blindness = own.node_id.and_then(|it| traefik.blindness(context, it));
    if blindness.is_none()
        && own
            .node_id
            .is_some_and(|it| traefik.is_too_old(context, it))
    {
        table
            .doubts
            .push("the engine is set to accept its API 1.24".to_owned());
    }
    let labelled = labels
        .filter(|_| traefik.reads_swarm)
        .into_iter()
        .flat_map(|it| &it.labelled);
    let exposed =
        labelled.filter_map(|(id, it)| Exposed::of((traefik, own, store), store.service(*id)?, it));
    let exposed: Vec<Exposed<'_>> = exposed.collect();
    let mut all = DynamicConfig {
        traefik,
        routers: FlatMap::new(),
        middlewares: FlatMap::new(),
        groups: FlatMap::new(),
    };
    for one in exposed.iter().filter(|it| it.skipped.is_none()) {
        one.add_servers(&mut all.groups, &mut table.risks, (traefik, own, context));
        for (known, own) in [
            (&mut all.routers, &one.labels.routers),
            (&mut all.middlewares, &one.labels.middlewares),
        ] {
            for (name, keys) in own {
                known.entry(name).or_default().push((one, keys));
            }
        }
    }
    let mut routes = Vec::new();
    for one in &exposed {
        // A TCP router comes before all others on its port.
        if one.labels.routers.is_empty() || one.labels.keys.has_below("tcp.") {
            table.doubts.extend_from_slice(&one.doubts);
        }
        for (name, keys) in &one.labels.routers {
            let effects = match (&blindness, &one.skipped) {
                (Some(why), _) => Err((Cause::NoRoute, Some(why.clone()))),
                (_, Some(skipped)) => Err(skipped.clone()),
                _ => all
                    .effects(one, name, keys)
                    .map_err(|why| (Cause::NoRoute, Some(why))),
            };
            let refusal = effects.as_ref().err().and_then(|it| it.1.clone());
            table.routers.push(RouterFate {
                service: one.service.id,
                name: name.clone(),
                refusal,
            });
            let effects = effects.unwrap_or_else(|(cause, _)| {
                let handling = Handling::not_found(one.service.name(), cause);
                vec![(Vec::new(), RouterEffect::of(handling, one.doubts.clone()))]
            });
            for (ports, effect) in effects {
                add_routes(&mut routes, (one, keys), &ports, effect);
            }
        }
    }
    routes.order_by_key(|(rank, _)| *rank);
    table
        .routes
        .extend(routes.into_iter().map(|(_, route)| route));
    if traefik.is_opaque()
        || !traefik.other_providers.is_empty()
        || traefik.options.of_provider("defaultrule").is_some()
    {
        table.add_default(Vec::new(), Handling::Unknown);
    }
    table
}

/// The length of the prefix that `stripprefix` takes from the paths that meet some conditions.
fn stripped_length(prefixes: &[&str], matchers: &[Matcher]) -> usize {
    let is_below = |prefix: &&&str| {
        matchers.iter().any(|it| match it {
            Matcher::Path(path) | Matcher::PathPrefix(path) => path.starts_with(**prefix),
            Matcher::Host(_) | Matcher::Unknown => false,
        })
    };
    prefixes
        .iter()
        .find(is_below)
        .map_or(0, |it| it.trim_end_matches('/').len())
}

/// Adds a route for each alternative of a router's rule.
fn add_routes(
    routes: &mut Vec<(RouteRank, ProxyRoute)>,
    (owner, keys): (&Exposed<'_>, &TraefikKeys),
    ports: &[u32],
    mut effect: RouterEffect<'_>,
) {
    let text = keys.get("rule").unwrap_or_default();
    let priority = keys.get("priority").and_then(|it| it.parse::<i64>().ok());
    let priority = priority
        .filter(|it| *it != 0)
        .or(text.len().try_into().ok());
    // A router that Traefik lacks only explains a 404, if no other one takes the request.
    let is_dropped = matches!(effect.handling, Handling::Fails(_));
    let alternatives = rule::parse(text);
    if !is_dropped && alternatives.iter().any(|it| it.contains(&Matcher::Unknown)) {
        effect
            .doubts
            .push(format!("the rule {text} of {}", owner.service.name()));
    }
    let doubts = Arc::new(effect.doubts);
    for matchers in alternatives {
        let is_unknown = matchers.contains(&Matcher::Unknown);
        if is_unknown && is_dropped {
            continue;
        }
        if let Handling::Forwards(call) = &mut effect.handling {
            call.rewrite.0 = stripped_length(&effect.prefixes, &matchers);
        }
        let handling = if is_unknown {
            Handling::Unknown
        } else {
            effect.handling.clone()
        };
        let route = ProxyRoute {
            check: effect.check,
            doubts: Arc::clone(&doubts),
            ..ProxyRoute::new(matchers, ports.to_vec(), handling)
        };
        routes.push(((is_dropped, is_unknown, Reverse(priority)), route));
    }
}

impl<'s> DynamicConfig<'s> {
    /// What a router does on which ports, or why Traefik drops it.
    fn effects(
        &self,
        owner: &Exposed<'_>,
        name: &str,
        keys: &'s TraefikKeys,
    ) -> Result<Vec<(Vec<u32>, RouterEffect<'s>)>, Message> {
        let mut doubts = owner.doubts.clone();
        self.check_twins(owner, (name, keys), &mut doubts)?;
        self.check_rule(name, keys, &mut doubts)?;
        if self.traefik.is_opaque() {
            return Ok(vec![(
                Vec::new(),
                self.effect((name, keys), None, true, doubts)?,
            )]);
        }
        let all = &self.traefik.entry_points;
        let named: Vec<&str> = items(keys.get("entrypoints")).collect();
        let is_default = |it: &TraefikKeys| it.get("asdefault").is_some_and(is_true);
        let is_used = |(own, it): &(&String, &TraefikKeys)| match named[..] {
            [] if all.values().any(is_default) => is_default(it),
            [] => *own != "traefik",
            _ => named.contains(&own.as_str()),
        };
        let mut effects: Vec<(Vec<u32>, RouterEffect<'s>)> = Vec::new();
        let mut refusal = None;
        for (_, entry_point) in all.iter().filter(is_used) {
            let (port, mut doubts) = (port_of(entry_point).unwrap_or(0), doubts.clone());
            let has_tls = keys.has_section("tls") || entry_point.has_section("http.tls");
            if has_tls && port == HTTP_PORT {
                refusal = Some(message::only_tls(name));
                continue;
            } else if has_tls != (port == HTTPS_PORT) && (has_tls || !named.is_empty()) {
                let scheme = if has_tls { "HTTPS" } else { "plain HTTP" };
                doubts.push(format!(
                    "clients of the router {name} use {scheme} on port {port}"
                ));
            }
            match self.effect(
                (name, keys),
                entry_point.get("http.middlewares"),
                has_tls,
                doubts,
            ) {
                Err(why) => refusal = Some(why),
                Ok(effect) => match effects.iter_mut().find(|it| it.1 == effect) {
                    Some((ports, _)) => ports.push(port),
                    None => effects.push((vec![port], effect)),
                },
            }
        }
        if effects.is_empty() {
            return Err(refusal.unwrap_or_else(|| message::no_entry_point(name, &named.join(", "))));
        }
        Ok(effects)
    }

    /// Compares a router with those of the same name in other services.
    fn check_twins(
        &self,
        owner: &Exposed<'_>,
        (name, keys): (&str, &TraefikKeys),
        doubts: &mut Vec<String>,
    ) -> Result<(), Message> {
        let options = &self.traefik.options;
        let is_seen = |it: &Exposed<'_>| {
            (!options.is_unread || it.labels.keys.get("enable").is_some())
                && options.of_provider("constraints").is_some()
                    == self.traefik.constraint().is_some()
        };
        for (other, theirs) in self.routers.get(name).into_iter().flatten() {
            let differs = ["rule", "service"]
                .iter()
                .any(|it| keys.get(it) != theirs.get(it));
            if differs && is_seen(owner) && is_seen(other) {
                return Err(message::defined_twice(
                    name,
                    owner.service.name(),
                    other.service.name(),
                ));
            } else if !keys.iter().eq(theirs.iter()) {
                // Other spellings can mean the same.
                doubts.push(format!("the definitions of the router {name} agree"));
            }
        }
        Ok(())
    }

    fn check_rule(
        &self,
        name: &str,
        keys: &TraefikKeys,
        doubts: &mut Vec<String>,
    ) -> Result<(), Message> {
        let options = &self.traefik.options;
        let text = keys.get("rule").unwrap_or_default();
        let syntax = keys
            .get("rulesyntax")
            .or_else(|| options.keys.get("core.defaultrulesyntax"));
        let is_outdated =
            options.version.major() > 2 && syntax != Some("v2") && rule::needs_version_2(text);
        if is_outdated && !options.is_unread || !text.contains(['`', '"']) && text.contains('(') {
            return Err(message::bad_rule(
                name,
                &options.version.major().to_string(),
            ));
        } else if is_outdated {
            doubts.push(format!(
                "it accepts the rule of {name}, which is one for Traefik 2"
            ));
        }
        Ok(())
    }

    /// A name as labels would define it. None if it is that of another provider which Traefik may
    /// have.
    fn local<'n>(&self, reference: &'n str) -> Option<&'n str> {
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
        (router, keys): (&str, &'s TraefikKeys),
        first: Option<&'s str>,
        has_tls: bool,
        doubts: Vec<String>,
    ) -> Result<RouterEffect<'s>, Message> {
        let mut effect = RouterEffect::of(Handling::Unknown, doubts);
        let service = keys
            .get("service")
            .ok_or_else(|| message::several_services(router))?;
        if let Some(name) = self.local(service) {
            let group = self
                .groups
                .get(name)
                .ok_or_else(|| message::no_service(router, service))?;
            (effect.handling, effect.check) = (group.handling.clone(), group.check);
            effect.doubts.extend_from_slice(&group.doubts);
        } else {
            effect.doubts.push(format!("the answers of {service}"));
        }
        if items(first).any(|it| !it.contains('@')) {
            effect
                .doubts
                .push("the middlewares of its entry points need no provider".to_owned());
        }
        let mut open: Vec<&str> = items(first).chain(items(keys.get("middlewares"))).collect();
        let mut count = 0;
        while let Some(&reference) = open.get(count) {
            count += 1;
            let mut is_understood = false;
            if let Some(name) = self
                .local(reference)
                .filter(|_| count <= MIDDLEWARE_COUNT_MAX)
            {
                let found = self.middlewares.get(name).and_then(|it| it.split_first());
                let ((owner, keys), others) =
                    found.ok_or_else(|| message::no_middleware(router, reference))?;
                effect.doubts.extend_from_slice(&owner.doubts);
                open.extend(items(keys.get("chain.middlewares")));
                let own = format!("http.middlewares.{name}.");
                let odd = owner.labels.odd(self.traefik.options.version);
                is_understood = apply(keys, has_tls, &mut effect)
                    && others.iter().all(|it| it.1.iter().eq(keys.iter()))
                    && odd
                        .iter()
                        .all(|it| strip_prefix_fold(&it.0, &own).is_none());
            }
            if !is_understood {
                effect
                    .doubts
                    .push(format!("the middleware {reference} lets requests pass"));
            }
        }
        Ok(effect)
    }
}

/// Applies a middleware. False if its labels do not make up one that works.
fn apply<'s>(keys: &'s TraefikKeys, has_tls: bool, effect: &mut RouterEffect<'s>) -> bool {
    let mut kinds = keys.iter().filter_map(|it| it.0.split('.').next());
    let kind = kinds.next().unwrap_or_default();
    match kind {
        _ if kinds.any(|it| it != kind) => return false,
        "stripprefix" => effect
            .prefixes
            .extend(items(keys.get("stripprefix.prefixes"))),
        "redirectscheme" if keys.get("redirectscheme.scheme") != Some("https") => return false,
        "redirectscheme" if !has_tls => {
            effect.handling =
                Handling::redirection(keys.get("redirectscheme.permanent").is_some_and(is_true));
        }
        "retry" => {
            let Some(Ok(attempts @ 1..=ATTEMPT_COUNT_MAX)) =
                keys.get("retry.attempts").map(str::parse)
            else {
                return false;
            };
            if let Handling::Forwards(call) = &mut effect.handling {
                call.retries = attempts - 1;
            }
        }
        // Traefik refuses one that changes nothing.
        "headers" => {
            return keys
                .iter()
                .any(|it| it.0.contains("headers.custom") || !["", "0", "false"].contains(&it.1));
        }
        _ => {}
    }
    true
}
