//! What the proxies of a swarm do with the routes of one stack.

use super::deploy::LoneStack;
use super::doubts::advised;
use crate::node::proxy::ProxyView;
use crate::run::report::finding::{FindingKind, FindingSubject, RatedFinding, SubjectKind};
use crate::run::report::verdict::failing::FindingGround;
use crate::state::model::Service;
use crate::swarm::Swarm;
use crate::tools::advice::rehearse::{UnservedRoute, belongs, dead_routes, running_traefiks};

/// The routes of a swarm, wherever its proxies run. A proxy that may land on a worker has a finding
/// of its own.
pub(super) struct SwarmRoutes<'s> {
    swarm: &'s Swarm,
    traefiks: Vec<ProxyView>,
    dead: Vec<UnservedRoute<'s>>,
}

/// The routes of a stack's services that no simulated proxy is sure to serve.
#[derive(Default)]
pub(super) struct StackRoutes {
    /// Each finding is about the service that has the labels.
    pub(super) findings: Vec<RatedFinding>,
    /// The routes that a proxy outside of the files may serve.
    pub(super) unproxied: Vec<String>,
}

impl<'s> SwarmRoutes<'s> {
    pub(super) fn new(swarm: &'s Swarm) -> Self {
        let mut tasks = running_traefiks(swarm);
        tasks.dedup_by_key(|it| it.service);
        let traefiks: Vec<_> = tasks
            .into_iter()
            .map(|it| it.on_manager(&swarm.kernel))
            .collect();
        Self {
            swarm,
            dead: dead_routes(swarm, &traefiks),
            traefiks,
        }
    }

    pub(super) fn of_stack(&self, stack: &LoneStack) -> StackRoutes {
        let name = &stack.deployment().stack;
        let is_member = |service: &Service| belongs(&service.spec.annotations.labels, name);

        let mut routes = StackRoutes::default();
        for route in self.dead.iter().filter(|it| is_member(it.service)) {
            routes.add(route, self.swarm, stack);
        }

        for risk in self.traefiks.iter().flat_map(|it| &it.table.risks) {
            if let Some(service) = self.swarm.kernel.store.service(risk.service)
                && is_member(service)
            {
                let finding = advised(
                    FindingKind::RouteRisk,
                    service,
                    risk.what.clone(),
                    risk.remedy.clone(),
                );
                routes.findings.push(finding.into());
            }
        }
        routes
    }
}

impl StackRoutes {
    /// Keeps only what is also wrong beside another proxy, since the owner may deploy either.
    pub(super) fn keep_common(&mut self, other: &Self) {
        self.findings.retain_mut(|finding| {
            let twin = other.findings.iter().find(|it| it.id == finding.id);
            if twin.is_some_and(|it| !it.fails) {
                finding.set_ground(FindingGround::Excused);
            }
            twin.is_some()
        });
        self.unproxied.extend_from_slice(&other.unproxied);
    }

    fn add(&mut self, route: &UnservedRoute<'_>, swarm: &Swarm, stack: &LoneStack) {
        // A reason with a placeholder, such as an entry point with a made-up name that Traefik
        // lacks, says nothing about the files.
        let why = route
            .why
            .as_ref()
            .map(|it| it.message.to_string())
            .unwrap_or_default();
        if stack.has_placeholder(&why) {
            return;
        }

        let Some(mut finding) = route.finding(swarm) else {
            self.unproxied
                .push(swarm.kernel.mask.text(&route.name).into_owned());
            return;
        };
        finding.subject = FindingSubject {
            kind: SubjectKind::Service,
            name: route.service.name().to_owned(),
        };
        self.findings.push(finding);
    }
}
