//! Decides which findings of a deployed stack are mistakes, which are warnings, and which `lint`
//! leaves out.

use super::deploy::{DeployedStack, LintSwarm};
use super::doubts;
use super::neighbours::CrossStackContext;
use super::routes::SwarmRoutes;
use crate::base::collections::FlatSet;
use crate::docker::compose::StackText;
use crate::node::proxy::needs_manager;
use crate::run::report::document::FileLocation;
use crate::run::report::engine_bugs::refused_by_newest;
use crate::run::report::finding::{
    FindingDetail, FindingKind, RatedFinding, ServiceProblem, SwarmFinding, SwarmObserver,
};
use crate::run::report::problems::loops_of;
use crate::run::report::routes::route_assumptions;
use crate::run::report::verdict::failing::{FindingGround, MISTAKES};
use crate::run::report::verdict::{Assumption, AssumptionKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::context::GapKind;
use crate::state::message::{finding as message, risk};
use crate::state::model::{Service, TaskState};
use crate::swarm::Swarm;
use crate::swarm::local_data::has_local_data;
use crate::tools::advice::rehearse::{
    Risk, RiskKind, ends_with_engine, host_path_of, is_mistake, is_self_contained,
    may_lack_manager, names_machine, replicas, seems_shared, selects,
};
use crate::tools::deploy::project::lint_kinds::{WARNINGS, deciding_keys};
use crate::tools::deploy::project::stack_edits::mounts_at;
use crate::tools::deploy::project::{MISSING_FILE_PLACEHOLDER, StackReview};

/// What `lint` has found in one stack.
pub(super) struct RatedStack {
    /// The findings, with `fails` set for the mistakes that the owner does not ignore.
    pub(super) findings: Vec<RatedFinding>,
    pub(super) assumptions: Vec<Assumption>,
}

impl DeployedStack {
    /// Rates the findings of the stack. If it does not run, the reason is the only one.
    pub(super) fn rate(&self, neighbourhood: CrossStackContext) -> RatedStack {
        let mut rated = match &self.swarm {
            Ok(deployed) => self.rate_running(deployed, neighbourhood),
            Err(refusal) => RatedStack {
                findings: vec![RatedFinding::clone(refusal)],
                assumptions: Vec::new(),
            },
        };
        self.lone.project.accept_ignored(&mut rated.findings);
        rated
    }

    /// Rates what the specs, the tasks, the routes and the other stacks show about a running stack.
    fn rate_running(&self, deployed: &LintSwarm, neighbourhood: CrossStackContext) -> RatedStack {
        let swarm = deployed.simulation.swarm();
        let rating = StackRating {
            stack: self,
            review: self.review(deployed),
        };
        let routes = neighbourhood
            .routes
            .unwrap_or_else(|| SwarmRoutes::new(swarm).of_stack(&self.lone));

        let mut candidates = [
            rating.review.spec_findings(&deployed.cluster),
            rating.task_findings(),
            routes.findings,
            neighbourhood.conflicts,
        ]
        .concat();
        candidates.extend(ended_by_engine_stops(swarm));
        add_new_warnings(&mut candidates, doubts::warnings(&self.lone, &swarm.kernel));
        candidates.retain(|it| MISTAKES.contains(&it.kind) || WARNINGS.contains(&it.kind));

        let mut observed = Verdict::empty();
        observed.findings = candidates;

        // Give each finding its line, and note those that the files ask for as intended.
        rating.review.relate_to_files(&mut observed);
        let mut assumptions = self.assumptions(
            &observed,
            &deployed.cluster,
            &deployed.simulation,
            routes.unproxied,
        );
        assumptions.extend(assumed_passwords(&rating.review, swarm));

        let mut findings: Vec<RatedFinding> = observed
            .findings
            .into_iter()
            .filter(|finding| !finding.is_intended())
            .filter_map(|finding| rating.rate(finding))
            .collect();
        findings.extend(self.lone.missing_configs());
        remove_redundant(&mut findings);
        RatedStack {
            findings,
            assumptions,
        }
    }

    /// Returns what the findings in `observed` assume, in the words of the stack files.
    fn assumptions(
        &self,
        observed: &Verdict,
        cluster: &ParsedScenario,
        simulation: &Simulation,
        unproxied_routes: Vec<String>,
    ) -> Vec<Assumption> {
        let swarm = simulation.swarm();
        let one_offs = observed
            .assumed
            .iter()
            .filter(|assumption| assumption.is(AssumptionKind::OneOff))
            .flat_map(|assumption| assumption.subjects.clone());
        let doubtful_routes = route_assumptions(swarm).into_iter();

        let mut assumed = vec![
            (AssumptionKind::EndlessLoop, endlessly_looping(simulation)),
            (AssumptionKind::OneOff, one_offs.collect()),
        ];
        if self.lone.project.has_generated_labels() {
            assumed.push((AssumptionKind::ManagerLabel, on_managers_by_label(swarm)));
            assumed.push((AssumptionKind::PinLabel, pinned_by_label(swarm)));
        }
        assumed.push((AssumptionKind::Proxy, unproxied_routes));
        assumed.push((AssumptionKind::Route, doubtful_routes.collect()));
        let refused = refused_by_newest(cluster, &swarm.kernel);
        assumed.push((AssumptionKind::OlderEngine, refused));

        let mut of_stack = Verdict::empty();
        for (kind, subjects) in assumed {
            of_stack.assume(kind, subjects.iter().map(|it| self.lone.as_written(it)));
        }
        of_stack.assumed
    }

    pub(super) fn review<'s>(&'s self, deployed: &LintSwarm) -> StackReview<'s> {
        StackReview::new(&self.lone.project, deployed.simulation.fork())
    }
}

/// Returns the assumption that the shell which deploys has the passwords that the files pass on.
fn assumed_passwords(review: &StackReview<'_>, swarm: &Swarm) -> Vec<Assumption> {
    let services = swarm.kernel.store.services();
    let mut verdict = Verdict::empty();
    verdict.assume(
        AssumptionKind::Placeholder,
        services.filter_map(|service| review.password_from_shell(service)),
    );
    verdict.assumed
}

/// Returns a warning for each server that a stop of its engine can end for good. Other commands
/// play that stop instead.
fn ended_by_engine_stops(swarm: &Swarm) -> impl Iterator<Item = RatedFinding> {
    let services = swarm.kernel.store.services();
    services
        .filter_map(|service| ends_with_engine(&swarm.kernel, service))
        .map(RatedFinding::from)
}

/// Adds the warnings, except for those that repeat a finding, as those about an image can.
fn add_new_warnings(findings: &mut Vec<RatedFinding>, mut warnings: Vec<RatedFinding>) {
    warnings.retain(|warning| findings.iter().all(|it| it.message != warning.message));
    findings.extend(warnings);
}

/// Drops repeated findings, and those about the bind mounts of a service that already has a finding
/// about its data on the host.
fn remove_redundant(findings: &mut Vec<RatedFinding>) {
    let with_host_data: Vec<String> = findings
        .iter()
        .filter(|finding| finding.kind == FindingKind::HostData)
        .map(|finding| finding.subject.name.clone())
        .collect();
    findings.retain(|finding| {
        finding.kind != FindingKind::BindMount || !with_host_data.contains(&finding.subject.name)
    });

    let mut seen = FlatSet::new();
    findings.retain(|it| seen.insert((it.kind, it.subject.name.clone(), it.text.clone())));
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
    fn task_findings(&self) -> Vec<RatedFinding> {
        let swarm = self.swarm();
        let observer = SwarmObserver::of(&self.review.simulation).after_waiting(true);

        let mut findings = Vec::new();
        for service in swarm.kernel.store.services() {
            for problem in observer.service_problems(service) {
                if problem.kind.is_shortage() && self.is_real(&problem, service) {
                    let finding = RatedFinding::from(self.shortage(&problem, service));
                    findings.push(
                        finding.on_ground_if(
                            self.is_certain(&problem, service),
                            FindingGround::Mistake,
                        ),
                    );
                }
            }

            if replicas(service) == Some(1) && swarm.kernel.store.nodes().nth(1).is_some() {
                let risk = Risk::new(RiskKind::OneTask, service.name(), "", risk::one_task());
                findings.push(risk.finding(service.name()).into());
            }
        }
        findings
    }

    /// Whether a service lacks tasks whatever else the real swarm has.
    fn is_certain(&self, problem: &ServiceProblem, service: &Service) -> bool {
        if problem.is_unplaced {
            // How many nodes there are for the other tasks is only known if the caller says it.
            return problem.running == 0 || !self.stack.lone.project.has_fitted_node_count();
        }

        // A process on a shared network may only fail for lack of another stack.
        let mut ends = self.swarm().task_ends.of_service(service.id);
        ends.any(|end| end.task.status.state == TaskState::Rejected)
            || is_self_contained(self.swarm(), service, None)
    }

    /// Returns the finding about missing tasks without what only holds in this run: its advice, and
    /// its number of nodes.
    fn shortage(&self, problem: &ServiceProblem, service: &Service) -> SwarmFinding {
        let mut finding = SwarmFinding {
            remedy: None,
            ..problem.finding()
        };
        if self.swarm().eligible_nodes(service).next().is_none() {
            let constraints = service.spec.task.placement.constraints.join(", ");
            finding.message =
                message::no_node(service.name(), &constraints).masked(&self.swarm().kernel.mask);
            finding.remedy = Some(message::compare_constraints());
        }

        let node_count = self.swarm().kernel.store.nodes().count();
        finding.message.edit_texts(&|text| {
            *text = text.replace(" on 1 node", "");
            for count in 2..=node_count {
                *text = text.replace(&format!(" on {count} nodes"), "");
            }
        });
        finding
    }

    /// Whether the tasks that a service lacks here would be missing in a real swarm too, against
    /// the owner's wish.
    fn is_real(&self, problem: &ServiceProblem, service: &Service) -> bool {
        if problem.is_unplaced {
            return !names_machine(service);
        }

        let context = &self.swarm().kernel;
        let is_partly_simulated = context
            .gaps
            .iter()
            .any(|gap| gap.kind != GapKind::Route && gap.subject == service.name());
        if problem.awaits_health || is_partly_simulated || self.has_unknown_config(service) {
            return false;
        }

        let ended = self
            .swarm()
            .task_ends
            .of_service(service.id)
            .map(|end| &end.task);
        let mut tasks = context.store.tasks_of_service(service.id).chain(ended);
        problem.kind == FindingKind::Loop || tasks.any(|task| !task.status.err.is_empty())
    }

    /// Whether a service uses a config whose real content is not known. An external config is empty
    /// here, and a missing one has a placeholder.
    fn has_unknown_config(&self, service: &Service) -> bool {
        let references = &service.spec.task.container.runtime.configs;
        self.swarm().kernel.store.configs().any(|config| {
            let is_used = references
                .iter()
                .any(|it| config.annotations.name == it.source);
            let data: &[u8] = &config.data;
            is_used && (data.is_empty() || data == MISSING_FILE_PLACEHOLDER.as_bytes())
        })
    }

    /// Decides whether a finding fails, and rewords it for `lint`. Returns `None` to drop it: if it
    /// names no service, or is about a bind mount whose path all nodes seem to share.
    fn rate(&self, mut finding: RatedFinding) -> Option<RatedFinding> {
        use FindingKind as Kind;

        let store = &self.swarm().kernel.store;
        let service = store.service_by_name(&finding.subject.name)?;
        if finding.kind == Kind::BindMount && host_path_of(&finding).is_some_and(seems_shared) {
            return None;
        }

        let is_mistake = self.is_mistake(&finding, service);
        finding = finding.on_ground_if(is_mistake, FindingGround::Mistake);

        self.restate(&mut finding, service);
        if finding.kind == Kind::IgnoredKey {
            finding.place = self.place_of_ignored_key(service, &finding);
        }

        if is_mistake {
            self.soften_if_conditional(&mut finding, service);
        }
        finding.text = finding.message.to_string().replace('\n', " / ");
        Some(finding)
    }

    /// Whether a finding is a mistake, and not only a warning.
    fn is_mistake(&self, finding: &RatedFinding, service: &Service) -> bool {
        let has_made_up_path = finding.kind == FindingKind::HostData
            && host_path_of(finding).is_some_and(|path| self.stack.lone.has_placeholder(path));
        finding.ground != FindingGround::Excused
            && !has_made_up_path
            && is_mistake(&self.swarm().kernel, finding, service)
    }

    /// Turns a mistake into a warning if it depends on an unset variable.
    fn soften_if_conditional(&self, finding: &mut RatedFinding, service: &Service) {
        let unset = self.unset_variables(finding, service);
        if !unset.is_empty() {
            finding.message = message::for_lack_of(finding.message.clone(), &unset);
            finding.set_ground(FindingGround::Excused);
        }
    }

    /// Gives a finding about a mount or a route the line of that item, and words that name its
    /// service but not the size of the generated cluster.
    fn restate(&self, finding: &mut RatedFinding, service: &Service) {
        use FindingKind as Kind;

        let name = service.name();
        let is_conditional = is_mistake(&self.swarm().kernel, finding, service)
            && self.review.has_guessed_label(service);
        let place = match (finding.kind, finding.detail.as_deref()) {
            (
                Kind::LocalVolume,
                Some(FindingDetail::Volume {
                    name: volume,
                    target,
                }),
            ) => {
                finding.message = if replicas(service) > Some(1) {
                    message::splits_volume(name, volume)
                } else {
                    message::leaves_volume(name, volume)
                };
                if is_conditional {
                    finding.message = message::if_label_is_shared(finding.message.clone());
                }
                self.place_of_mount(service, target)
            }
            (Kind::BindMount, Some(FindingDetail::HostPath { path, target })) => {
                finding.message = message::needs_path(name, path);
                self.place_of_mount(service, target)
            }
            (Kind::Route, _) => {
                finding.message = message::within(name, finding.message.clone());
                self.place_of_label(service, finding)
            }
            _ => None,
        };

        if place.is_some() {
            finding.place = place;
        }
    }

    /// Returns the line of the key that a finding names, or else that of the placement preferences.
    fn place_of_ignored_key(
        &self,
        service: &Service,
        finding: &RatedFinding,
    ) -> Option<FileLocation> {
        match finding.detail.as_deref() {
            Some(FindingDetail::IgnoredKey(key)) => self.review.place(service.name(), &[key]),
            _ => self
                .review
                .place(service.name(), &["deploy", "placement", "preferences"]),
        }
    }

    /// Returns the line of the label that a finding is about.
    fn place_of_label(&self, service: &Service, finding: &RatedFinding) -> Option<FileLocation> {
        let FindingDetail::LabelPart(part) = finding.detail.as_deref()? else {
            return None;
        };
        self.place_of_item(service, &["deploy", "labels"], &|item| item.contains(part))
    }

    fn place_of_mount(&self, service: &Service, target: &str) -> Option<FileLocation> {
        self.place_of_item(service, &["volumes"], &|item| mounts_at(item, target))
    }

    /// Returns the line of the first matching item under `keys`, in the last file that has one.
    fn place_of_item(
        &self,
        service: &Service,
        keys: &[&str],
        matches: &dyn Fn(&str) -> bool,
    ) -> Option<FileLocation> {
        let written = self.review.services.get(service.name())?;
        let path = [&["services", &written.name], keys].concat();

        written.stack.files.iter().rev().find_map(|file| {
            let key = self.review.outlines.get(file.as_str())?.key(&path)?;
            let item = key.items.iter().find(|item| matches(&item.text))?;
            Some(self.stack.lone.place(file, item.line))
        })
    }

    /// Returns the unset variables in the keys of a service from which a finding follows.
    fn unset_variables(&self, finding: &RatedFinding, service: &Service) -> Vec<String> {
        let keys = deciding_keys(finding.kind);
        let written_name = self.review.services.get(service.name()).map(|it| &it.name);
        let is_relevant = |text: &&StackText| match &text.path[..] {
            [_services, service_key, below @ ..] => {
                Some(service_key) == written_name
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
            .filter(is_relevant)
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

/// Returns the services in a restart loop, if nothing else keeps the simulation busy.
fn endlessly_looping(simulation: &Simulation) -> Vec<String> {
    if !simulation.has_only_endless_loops() {
        return Vec::new();
    }

    let services = simulation.swarm().kernel.store.services();
    services
        .filter(|service| !loops_of(simulation, service).is_empty())
        .map(|service| service.name().to_owned())
        .collect()
}

/// Returns the proxies that need a manager, and only get one because the generated managers have
/// got their label or hostname.
fn on_managers_by_label(swarm: &Swarm) -> Vec<String> {
    let services = swarm.kernel.store.services();
    services
        .filter(|service| needs_manager(&service.spec.task) && !may_lack_manager(swarm, service))
        .filter(|service| {
            selects(
                service,
                &["node.labels.", "engine.labels.", "node.hostname"],
            ) && !selects(service, &["node.role"])
        })
        .map(|service| service.name().to_owned())
        .collect()
}

/// Returns the services that keep their data only because one generated node has got their label.
fn pinned_by_label(swarm: &Swarm) -> Vec<String> {
    let store = &swarm.kernel.store;
    if store.nodes().count() == 1 {
        return Vec::new();
    }

    store
        .services()
        .filter(|service| {
            has_local_data(&service.spec.task, &swarm.kernel.shared_paths)
                && replicas(service).is_some()
        })
        .filter(|service| {
            selects(service, &["node.labels."]) && !selects(service, &["node.hostname"])
        })
        .filter(|service| swarm.eligible_nodes(service).count() == 1)
        .map(|service| service.name().to_owned())
        .collect()
}
