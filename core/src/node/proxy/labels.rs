//! The labels of services that are meant for Traefik, sorted into routers, services and
//! middlewares.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use super::route::HttpTarget;
use super::rule;
use crate::base::collections::FlatMap;
use crate::base::ids::ServiceId;
use crate::node::proxy_config::{KeyStanding, TraefikKeys, TraefikVersion, is_true};
use crate::state::constraint::strip_prefix_fold;
use crate::state::model::ServiceSpec;
use crate::state::store::Store;

/// The labels that are not understood.
type OddLabels = Vec<(String, KeyStanding)>;

/// The labels below `traefik.` of a service.
#[derive(Debug)]
pub(super) struct TraefikLabels {
    spec: Arc<ServiceSpec>,
    pub(super) keys: TraefikKeys,
    pub(super) routers: FlatMap<String, TraefikKeys>,
    pub(super) services: FlatMap<String, TraefikKeys>,
    pub(super) middlewares: FlatMap<String, TraefikKeys>,
    /// Cached for the version of Traefik that has asked first; most clusters have only one.
    odd: OnceLock<(TraefikVersion, OddLabels)>,
}

fn keys_of<'l>(labels: impl Iterator<Item = (&'l String, &'l String)>) -> TraefikKeys {
    let mut keys = TraefikKeys::default();
    for (key, value) in labels {
        if let Some(key) = strip_prefix_fold(key, "traefik.") {
            keys.insert(key, value);
        }
    }
    keys
}

/// Adds what Traefik assumes if labels do not say it: a router for the only service that they
/// define, and for each router that service and a rule with the name of the swarm service.
fn fill_router_defaults(
    routers: &mut FlatMap<String, TraefikKeys>,
    swarm_service: &str,
    only_service: Option<&str>,
) {
    let name = swarm_service.replace(|c: char| !c.is_alphanumeric(), "-");
    if routers.is_empty() && only_service.is_some() {
        routers.insert(name.clone(), TraefikKeys::default());
    }

    for router in routers.values_mut() {
        if router.get("rule").is_none_or(str::is_empty) {
            router.insert("rule", &format!("Host(`{name}`)"));
        }
        if let Some(service) = only_service
            && router.get("service").is_none_or(str::is_empty)
        {
            router.insert("service", service);
        }
    }
}

impl TraefikLabels {
    /// None if no route can follow from the labels of a service.
    fn of(spec: &Arc<ServiceSpec>) -> Option<Self> {
        let keys = keys_of(spec.annotations.labels.iter());
        if keys.iter().all(|(key, _)| key == "enable") {
            return None;
        }

        let mut routers = keys.sections("http.routers.");
        let services = keys.sections("http.services.");
        let only_service = match services.len() {
            1 => services.keys().next().map(String::as_str),
            _ => None,
        };
        fill_router_defaults(&mut routers, &spec.annotations.name, only_service);

        Some(Self {
            spec: Arc::clone(spec),
            middlewares: keys.sections("http.middlewares."),
            keys,
            routers,
            services,
            odd: OnceLock::new(),
        })
    }

    /// The labels that are not understood for a version of Traefik.
    pub(super) fn not_understood(
        &self,
        version: TraefikVersion,
    ) -> Cow<'_, [(String, KeyStanding)]> {
        let find = || -> OddLabels {
            self.keys
                .iter()
                .map(|(key, value)| (key.to_owned(), version.label(key, value)))
                .filter(|(_, standing)| *standing != KeyStanding::Understood)
                .collect()
        };
        match self.odd.get_or_init(|| (version, find())) {
            (cached_for, odd) if *cached_for == version => Cow::Borrowed(odd),
            _ => Cow::Owned(find()),
        }
    }

    /// A label below `docker`, which version 3 also has below `swarm`.
    pub(super) fn of_provider(&self, version: TraefikVersion, key: &str) -> Option<&str> {
        let mut providers = [version.provider(), "docker"].into_iter();
        providers.find_map(|provider| self.keys.get(&format!("{provider}.{key}")))
    }
}

/// The labels of all services. Proxies read them far more often than they change.
#[derive(Debug, Default)]
pub(super) struct ServiceLabels {
    specs: Vec<Arc<ServiceSpec>>,
    pub(super) labelled: FlatMap<ServiceId, Arc<TraefikLabels>>,
}

impl ServiceLabels {
    /// The labels that the services have now. Those of unchanged specs are not read again.
    pub(super) fn current(self: &Arc<Self>, store: &Store) -> Arc<Self> {
        let cached_specs = self.specs.iter().map(Arc::as_ptr);
        if cached_specs.eq(store.services().map(|it| Arc::as_ptr(&it.spec))) {
            return Arc::clone(self);
        }

        let mut current = Self::default();
        for service in store.services() {
            let labels = match self.labelled.get(&service.id) {
                Some(cached) if Arc::ptr_eq(&cached.spec, &service.spec) => {
                    Some(Arc::clone(cached))
                }
                _ => TraefikLabels::of(&service.spec).map(Arc::new),
            };
            if let Some(labels) = labels {
                current.labelled.insert(service.id, labels);
            }
            current.specs.push(Arc::clone(&service.spec));
        }
        Arc::new(current)
    }
}

/// The routers that labels ask for with a rule, each with a request that it is meant to take.
pub(crate) fn named_routers<'l>(
    labels: impl Iterator<Item = (&'l String, &'l String)>,
) -> Vec<(String, HttpTarget)> {
    let keys = keys_of(labels);
    let is_enabled = keys.get("enable").is_none_or(is_true);
    if !is_enabled {
        return Vec::new();
    }

    keys.sections("http.routers.")
        .into_iter()
        .filter_map(|(name, router)| {
            let alternatives = rule::parse(router.get("rule")?);
            Some((name, HttpTarget::meeting(alternatives.first()?)))
        })
        .collect()
}
