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
    /// For the version that has asked first; most clusters have one.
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

impl TraefikLabels {
    /// None if no route can follow from them.
    fn of(spec: &Arc<ServiceSpec>) -> Option<Self> {
        let keys = keys_of(spec.annotations.labels.iter());
        keys.iter().find(|it| it.0 != "enable")?;
        let (mut routers, services) = (
            keys.sections("http.routers."),
            keys.sections("http.services."),
        );
        let name = spec
            .annotations
            .name
            .replace(|c: char| !c.is_alphanumeric(), "-");
        let only = services.keys().next().filter(|_| services.len() == 1);
        if routers.is_empty() && only.is_some() {
            routers.insert(name.clone(), TraefikKeys::default());
        }
        for router in routers.values_mut() {
            if router.get("rule").is_none_or(str::is_empty) {
                router.insert("rule", &format!("Host(`{name}`)"));
            }
            if let Some(only) = only.filter(|_| router.get("service").is_none_or(str::is_empty)) {
                router.insert("service", only);
            }
        }
        Some(Self {
            spec: Arc::clone(spec),
            middlewares: keys.sections("http.middlewares."),
            keys,
            routers,
            services,
            odd: OnceLock::new(),
        })
    }

    pub(super) fn odd(&self, version: TraefikVersion) -> Cow<'_, [(String, KeyStanding)]> {
        let find = || -> OddLabels {
            let all = self
                .keys
                .iter()
                .map(|(key, value)| (key.to_owned(), version.label(key, value)));
            all.filter(|it| it.1 != KeyStanding::Understood).collect()
        };
        match self.odd.get_or_init(|| (version, find())) {
            (known, odd) if *known == version => Cow::Borrowed(odd),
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
    /// These, unless a service has changed.
    pub(super) fn current(self: &Arc<Self>, store: &Store) -> Arc<Self> {
        let known = self.specs.iter().map(Arc::as_ptr);
        if known.eq(store.services().map(|it| Arc::as_ptr(&it.spec))) {
            return Arc::clone(self);
        }
        let mut current = Self::default();
        for service in store.services() {
            let known = self
                .labelled
                .get(&service.id)
                .filter(|it| Arc::ptr_eq(&it.spec, &service.spec));
            if let Some(labels) = known
                .cloned()
                .or_else(|| TraefikLabels::of(&service.spec).map(Arc::new))
            {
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
    let routers = keys
        .sections("http.routers.")
        .into_iter()
        .filter(|_| is_enabled);
    routers
        .filter_map(|(name, it)| {
            Some((
                name,
                HttpTarget::meeting(rule::parse(it.get("rule")?).first()?),
            ))
        })
        .collect()
}
