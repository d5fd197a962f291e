//! Decides which findings of a deployed stack are mistakes, which are warnings, and which `lint`
//! leaves out.

use super::deploy::{DeployedStack, LintSwarm};
use super::neighbours::CrossStackContext;
use super::routes::SwarmRoutes;
use super::{doubts, ignores};
use crate::base::collections::FlatSet;
use crate::docker::compose::StackText;
use crate::node::proxy::{has_unread_providers, needs_manager};
use crate::run::report::document::FileLocation;
use crate::run::report::finding::{
    FindingKind, RatedFinding, ServiceProblem, SwarmFinding, SwarmObserver,
};
use crate::run::report::problems::loops_of;
use crate::run::report::routes::route_assumptions;
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::state::constraint::{Constraint, Operator};
use crate::state::context::GapKind;
use crate::state::message::{Argument, Message, finding as message, risk};
use crate::state::model::{Service, TaskState};
use crate::swarm::Swarm;
use crate::swarm::local_data::has_local_data;
use crate::tools::project::{MISSING_FILE_PLACEHOLDER, StackReview};
use crate::tools::rehearse::{
    Risk, RiskKind, is_database, is_self_contained, may_be_one_off, may_lack_manager, replicas,
    seems_shared,
};

/// The kinds that fail, unless [`StackRating::doubt`] finds that the owner may want what they
/// describe.
pub(super) const MISTAKES: [FindingKind; 15] = {
    use FindingKind as Kind;
    [
        Kind::Refused,
        Kind::Short,
        Kind::NoNode,
        Kind::Loop,
        Kind::RestartsUsedUp,
        Kind::Exits,
        Kind::NeverRestarts,
        Kind::LocalVolume,
        Kind::HostData,
        Kind::NoVolume,
        Kind::TwoWriters,
        Kind::SharedData,
        Kind::UpdateStuck,
        Kind::Route,
        Kind::NeedsManager,
    ]
};
/// The kinds that only warn. All others are about a cluster or a failure, and so belong to other
/// commands.
pub(super) const WARNINGS: [FindingKind; 19] = {
    use FindingKind as Kind;
    [
        Kind::UpdateGap,
        Kind::UpdateStopsAll,
        Kind::NoHealthCheck,
        Kind::LateHealthCheck,
        Kind::EndsIfUnhealthy,
        Kind::NoRestartWindow,
        Kind::BindMount,
        Kind::PortDropped,
        Kind::OpenPort,
        Kind::IgnoredKey,
        Kind::RouteRisk,
        Kind::ImageRisk,
        Kind::TwoInSlot,
        Kind::DependsOn,
        Kind::LargeMachine,
        Kind::OneTask,
        Kind::Conflict,
        Kind::NotChecked,
        Kind::UnusedIgnore,
    ]
};

/// The folders of a container whose content an owner may well be willing to lose.
const SCRATCH_FOLDERS: [&str; 5] = [".cache", "cache", "log", "logs", "tmp"];

impl DeployedStack {
    /// Returns the findings of the stack, with `fails` set for the mistakes. Adds what they assume
    /// to `verdict`.
    pub(super) fn findings(
        &self,
        verdict: &mut Verdict,
        neighbourhood: CrossStackContext,
    ) -> Vec<RatedFinding> {
        let deployed = match &self.swarm {
            Ok(deployed) => deployed,
            Err(refusal) => {
                return ignores::accepted(&self.lone, vec![RatedFinding::clone(refusal)]);
            }
        };
        let swarm = deployed.simulation.swarm();
        let rating = StackRating {
            stack: self,
            review: self.review(deployed),
        };
        let routes = neighbourhood
            .routes
            .unwrap_or_else(|| SwarmRoutes::new(swarm).of_stack(&self.lone));
        let mut own = Verdict::empty();
        own.findings = [
            rating.review.of_specs(&deployed.cluster),
            rating.of_tasks(),
            routes.findings,
            neighbourhood.conflicts,
        ]
        .concat();
        // A doubt about an image that is certain has a finding already.
        let mut warnings = doubts::warnings(&self.lone, &swarm.kernel);
        warnings.retain(|warning| own.findings.iter().all(|it| it.message != warning.message));
        own.findings.extend(warnings);
        own.findings
            .retain(|it| MISTAKES.contains(&it.kind) || WARNINGS.contains(&it.kind));
        rating.review.mark(&mut own);
        let unintended = own
            .findings
            .iter()
            .filter(|it| !it.is_intended() || it.fails);
        let mut found: Vec<RatedFinding> = unintended
            .filter_map(|it| rating.rated(it.clone()))
            .collect();
        let of_host_data = found.iter().filter(|it| it.kind == FindingKind::HostData);
        let of_host_data: Vec<String> = of_host_data.map(|it| it.subject.name.clone()).collect();
        found.retain(|it| {
            it.kind != FindingKind::BindMount || !of_host_data.contains(&it.subject.name)
        });
        found.extend(self.lone.missing_configs());
        let mut seen = FlatSet::new();
        found.retain(|it| seen.insert((it.kind, it.subject.name.clone(), it.text.clone())));

        let shown = |it: &String| self.lone.as_written(it);
        let one_offs = own
            .assumed
            .iter()
            .filter(|it| it.is(AssumptionKind::OneOff))
            .flat_map(|it| it.subjects.clone());
        let proxies = swarm.kernel.store.services().filter(|it| {
            needs_manager(&it.spec.task)
                && !may_lack_manager(swarm, it)
                && selects(it, &["node.labels.", "engine.labels.", "node.hostname"])
                && !selects(it, &["node.role"])
        });
        let mut endless = Vec::new();
        if deployed.simulation.has_only_endless_loops() {
            let services = swarm.kernel.store.services();
            let looping = services.filter(|it| !loops_of(&deployed.simulation, it).is_empty());
            endless.extend(looping.map(|it| it.name().to_owned()));
        }

        for (kind, subjects) in [
            (AssumptionKind::EndlessLoop, endless),
            (AssumptionKind::OneOff, one_offs.collect()),
            (
                AssumptionKind::ManagerLabel,
                proxies.map(|it| it.name().to_owned()).collect(),
            ),
            (AssumptionKind::PinLabel, pinned_by_label(swarm)),
            (AssumptionKind::Proxy, routes.unproxied),
            (
                AssumptionKind::Route,
                route_assumptions(swarm).into_iter().collect(),
            ),
        ] {
            let mut own = Verdict::empty();
            own.assume(kind, subjects.iter().map(shown));
            own.assumed
                .into_iter()
                .for_each(|it| it.merge_into(&mut verdict.assumed));
        }
        ignores::accepted(&self.lone, found)
    }

    pub(super) fn review<'s>(&'s self, deployed: &LintSwarm) -> StackReview<'s> {
        StackReview::new(&self.lone.project, deployed.simulation.fork())
    }
}

struct StackRating<'s> {
    stack: &'s DeployedStack,
    review: StackReview<'s>,
}

impl StackRating<'_> {
    fn swarm(&self) -> &Swarm {
        self.review.simulation.swarm()
    }

    /// Returns the findings about the tasks of each service: that some are missing, or that there
    /// is only one.
    fn of_tasks(&self) -> Vec<RatedFinding> {
        let (swarm, mut found) = (self.swarm(), Vec::new());
        let observer = SwarmObserver::of(&self.review.simulation).after_waiting(true);
        for service in swarm.kernel.store.services() {
            let troubles = observer.troubles(service).into_iter();
            let troubles = troubles.filter(|it| it.kind.is_shortage() && self.is_real(it, service));
            found.extend(troubles.map(|it| {
                // How many nodes there are for the other tasks is only known if the caller says it.
                let is_certain = if it.is_unplaced {
                    it.running == 0 || !self.stack.lone.project.is_sound
                } else {
                    // A process on a shared network may only fail for lack of another stack.
                    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
                    tasks.any(|it| it.status.state == TaskState::Rejected)
                        || is_self_contained(swarm, service, None)
                };
                RatedFinding::from(self.shortage(&it, service)).failing(is_certain)
            }));
            if replicas(service) == Some(1) && swarm.kernel.store.nodes().nth(1).is_some() {
                let risk = Risk::new(RiskKind::OneTask, service.name(), "", risk::one_task());
                found.push(risk.finding(service.name()).into());
            }
        }
        found
    }

    /// Returns the finding about missing tasks without what only holds in this run: its advice, and
    /// its number of nodes.
    fn shortage(&self, trouble: &ServiceProblem, service: &Service) -> SwarmFinding {
        let mut finding = SwarmFinding {
            remedy: None,
            ..trouble.finding()
        };
        if self.swarm().eligible_nodes(service).next().is_none() {
            let constraints = service.spec.task.placement.constraints.join(", ");
            finding.message =
                message::no_node(service.name(), &constraints).masked(&self.swarm().kernel.mask);
            finding.remedy = Some(message::compare_constraints());
        }
        let count = self.swarm().kernel.store.nodes().count();
        finding.message.edit_texts(&|text| {
            *text = (2..=count).fold(text.replace(" on 1 node", ""), |text, it| {
                text.replace(&format!(" on {it} nodes"), "")
            });
        });
        finding
    }

    /// Whether the tasks that a service lacks here would be missing in a real swarm too, against
    /// the owner's wish.
    fn is_real(&self, trouble: &ServiceProblem, service: &Service) -> bool {
        let context = &self.swarm().kernel;
        let mut gaps = context.gaps.iter().filter(|it| it.0 != GapKind::Route);
        let has_failed = context
            .store
            .tasks_of_service(service.id)
            .any(|it| !it.status.err.is_empty());
        // An external config is empty here, and a missing one has a stand-in.
        let has_unknown_config = (service.spec.task.container.runtime.configs.iter()).any(|own| {
            context.store.configs().any(|it| {
                it.annotations.name == own.source
                    && [&b""[..], MISSING_FILE_PLACEHOLDER.as_bytes()].contains(&&*it.data)
            })
        });
        match trouble.kind {
            _ if trouble.is_unplaced => !names_machine(service),
            _ if trouble.awaits_health
                || has_unknown_config
                || gaps.any(|it| it.1 == service.name()) =>
            {
                false
            }
            kind => kind == FindingKind::Loop || has_failed,
        }
    }

    /// Decides whether a finding fails. None for a path that all nodes seem to share, which is
    /// hardly missing on one.
    fn rated(&self, mut finding: RatedFinding) -> Option<RatedFinding> {
        use FindingKind as Kind;
        let service = self
            .swarm()
            .kernel
            .store
            .service_by_name(&finding.subject.name)?;
        if finding.kind == Kind::BindMount
            && text_argument(&finding.message, "path").is_some_and(|it| seems_shared(&it))
        {
            return None;
        }
        // The run has rated the findings that come from it.
        let is_of_run = finding.kind.is_shortage() || finding.kind == Kind::Route;
        finding.fails = MISTAKES.contains(&finding.kind)
            && (finding.fails || !is_of_run)
            && !self.doubt(&finding, service);
        self.restate(&mut finding, service);
        if finding.kind == Kind::IgnoredKey {
            finding.place = match text_argument(&finding.message, "key") {
                Some(key) => self.review.place(service.name(), &[&key]),
                None => self
                    .review
                    .place(service.name(), &["deploy", "placement", "preferences"]),
            };
        }
        let unset = self.unset_variables(&finding, service);
        let is_of_data = matches!(finding.kind, Kind::LocalVolume | Kind::HostData);
        if finding.fails && !unset.is_empty() {
            (finding.message, finding.fails) =
                (message::for_lack_of(finding.message, &unset), false);
        } else if finding.fails
            && is_of_data
            && selects(service, &["node.labels.", "engine.labels."])
        {
            (finding.message, finding.fails) =
                (message::if_label_is_shared(finding.message), false);
        }
        finding.text = finding.message.to_string().replace('\n', " / ");
        Some(finding)
    }

    /// Gives a finding about a mount or a route the line of that item, and words that name its
    /// service but not the size of the generated cluster.
    fn restate(&self, finding: &mut RatedFinding, service: &Service) {
        use FindingKind as Kind;
        let (name, old) = (service.name(), &finding.message);
        let [volume, path, target] = ["volume", "path", "target"].map(|it| text_argument(old, it));
        let label = ["label", "name", "router"]
            .iter()
            .find_map(|it| text_argument(old, it));
        let is_mount = |item: &str| {
            item.split(':')
                .skip(1)
                .any(|it| Some(it) == target.as_deref())
        };
        let is_label = |item: &str| label.as_ref().is_some_and(|it| item.contains(it));
        finding.message = match (finding.kind, volume, path) {
            (Kind::LocalVolume, Some(it), _) if replicas(service) > Some(1) => {
                message::splits_volume(name, &it)
            }
            (Kind::LocalVolume, Some(it), _) => message::leaves_volume(name, &it),
            (Kind::BindMount, _, Some(it)) => message::needs_path(name, &it),
            (Kind::Route, ..) => message::within(name, old.clone()),
            _ => return,
        };
        let place = match finding.kind {
            Kind::Route => self.place_of_item(service, &["deploy", "labels"], &is_label),
            _ => self.place_of_item(service, &["volumes"], &is_mount),
        };
        finding.place = place.or(finding.place.take());
    }

    fn place_of_item(
        &self,
        service: &Service,
        keys: &[&str],
        is_meant: &dyn Fn(&str) -> bool,
    ) -> Option<FileLocation> {
        let written = self.review.services.get(service.name())?;
        written.stack.files.iter().rev().find_map(|file| {
            let key = self
                .review
                .outlines
                .get(file.as_str())?
                .key(&[&["services", &written.name], keys].concat())?;
            let index = key.items.iter().position(|it| is_meant(it))?;
            Some(self.stack.lone.place(file, key.item_lines[index]))
        })
    }

    /// Whether the owner may well want what a finding of one of the [`MISTAKES`] describes.
    fn doubt(&self, finding: &RatedFinding, service: &Service) -> bool {
        match finding.kind {
            FindingKind::NeverRestarts => may_be_one_off(service),
            FindingKind::NoNode => names_machine(service),
            FindingKind::SharedData => finding.message.arg("shared_path").is_some(),
            // The missing file may have a variable that moves the data into a mount.
            FindingKind::NoVolume => {
                has_local_data(&service.spec.task) && self.review.lacks_env_file(service.name())
            }
            FindingKind::Exits => doubts::may_need_no_password(service),
            FindingKind::NeedsManager => has_unread_providers(&service.spec.task),
            // Two tasks of an application may well share their uploads or their logs.
            FindingKind::TwoWriters => !is_database(service),
            FindingKind::LocalVolume => {
                // The members of a cluster, such as etcd's, each have their own copy of the data.
                replicas(service) > Some(1) && service.spec.task.placement.max_replicas == 1
                    || text_argument(&finding.message, "target")
                        .is_some_and(|it| it.split('/').any(|it| SCRATCH_FOLDERS.contains(&it)))
            }
            FindingKind::HostData => text_argument(&finding.message, "path").is_some_and(|path| {
                seems_shared(&path)
                    || self
                        .stack
                        .lone
                        .placeholder_variables_in(&path)
                        .next()
                        .is_some()
            }),
            _ => false,
        }
    }

    /// Returns the unset variables in the keys of a service from which a finding follows.
    fn unset_variables(&self, finding: &RatedFinding, service: &Service) -> Vec<String> {
        use FindingKind as Kind;
        let keys: &[&str] = match finding.kind {
            Kind::Short | Kind::NoNode | Kind::UpdateStuck | Kind::NeedsManager => {
                &["placement", "reservations"]
            }
            Kind::Loop | Kind::RestartsUsedUp => {
                &["command", "entrypoint", "environment", "healthcheck"]
            }
            Kind::Exits => &["command", "entrypoint"],
            Kind::Route => &["labels", "networks"],
            _ => &[],
        };
        let name = self.review.services.get(service.name()).map(|it| &it.name);
        let is_meant = |text: &&StackText| match &text.path[..] {
            [_, own, below @ ..] => {
                Some(own) == name
                    && below.iter().any(|it| keys.contains(&it.as_str()))
                    && !is_harmless_label(text)
            }
            _ => false,
        };
        let unset: FlatSet<&String> = self
            .stack
            .lone
            .incomplete
            .iter()
            .filter(is_meant)
            .flat_map(StackText::empty_variables)
            .collect();
        unset.into_iter().cloned().collect()
    }
}

/// Whether a text is a label whose variables cannot decide if a route works: they are in a name, in
/// a host of a rule, or in the settings of a middleware.
fn is_harmless_label(text: &StackText) -> bool {
    let (key, value) = match &text.path[..] {
        [.., labels] if labels == "labels" => text.written.split_once('=').unwrap_or_default(),
        [.., labels, key] if labels == "labels" => (key.as_str(), text.written.as_str()),
        _ => return false,
    };
    key.contains(".middlewares.") || !key.is_empty() && !value.starts_with('$')
}

/// Whether a service has a constraint `KEY==VALUE` whose key begins with one of `keys`.
fn selects(service: &Service, keys: &[&str]) -> bool {
    let mut constraints = service
        .spec
        .task
        .placement
        .constraints
        .iter()
        .flat_map(|it| Constraint::parse(it));
    constraints.any(|it| {
        it.operator() == Operator::Equal
            && keys
                .iter()
                .any(|key| it.key().to_ascii_lowercase().starts_with(key))
    })
}

/// Returns the services that keep their data only because one generated node has got their label.
fn pinned_by_label(swarm: &Swarm) -> Vec<String> {
    let store = &swarm.kernel.store;
    if store.nodes().count() == 1 {
        return Vec::new();
    }

    store
        .services()
        .filter(|service| has_local_data(&service.spec.task) && replicas(service).is_some())
        .filter(|service| {
            selects(service, &["node.labels."]) && !selects(service, &["node.hostname"])
        })
        .filter(|service| swarm.eligible_nodes(service).count() == 1)
        .map(|service| service.name().to_owned())
        .collect()
}

/// Whether a service asks for an ID or an address, which no generated node has.
fn names_machine(service: &Service) -> bool {
    selects(service, &["node.id", "node.ip"])
}

/// Returns an argument of a message, or of one of its parts.
fn text_argument(message: &Message, name: &str) -> Option<String> {
    message.args().find_map(|(own, value)| match value {
        Argument::Text(text) if own == name => Some(text.clone()),
        Argument::Message(part) => text_argument(part, name),
        _ => None,
    })
}
