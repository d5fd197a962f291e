//! Relates the findings of any command to lines of the stack files. Marks the findings that any
//! service on a single node would have as obvious, and those that the files ask for as intended.

use super::StackProject;
use super::cluster::large_machine;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::docker::compose::{self, Purpose, StackOutline};
use crate::run::report::document::{Document, DocumentPart, FileLocation, ListItem, Rating};
use crate::run::report::finding::{
    FindingKind, FindingReview, FindingSeverity, RatedFinding, SubjectKind, SwarmObserver,
};
use crate::run::report::verdict::{Assumption, AssumptionKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::shell::quoted;
use crate::state::context::GapKind;
use crate::state::engine::WellKnownImage;
use crate::state::message::finding as message;
use crate::state::model::{Service, ServiceMode, UpdateOrder};
use crate::swarm::Entrance;
use crate::swarm::local_data::has_local_data;
use crate::tools::plan::{self, DeploymentPlan};
use crate::tools::rehearse::{
    SettledCluster, depends_on, dropped_ports, is_one_off, may_be_one_off, may_run_twice, replicas,
    spec_findings,
};
use crate::tools::sizing::{self, Lose, ResizableCluster, Sizing};

/// The kinds of findings that are about the cluster itself. They are dropped if the cluster was
/// generated to fit the stacks.
pub(super) const OF_CLUSTER: [FindingKind; 5] = [
    FindingKind::BusyManagers,
    FindingKind::NodeLoss,
    FindingKind::Quorum,
    FindingKind::QuorumAtRisk,
    FindingKind::SingleManager,
];

/// The result that a report is about, which decides what the short form of the report keeps.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum ReportSubject<'r> {
    /// A deployment plan. The short report keeps its changes.
    Plan(&'r DeploymentPlan),
    /// A cluster size. The short report keeps the nodes, and what fails with fewer.
    Size(&'r Sizing),
    /// The result of `check` or `maintain`, with a sentence for the short report.
    Other(&'r Verdict, &'r str),
}

/// Stack files, and a swarm that runs them.
#[derive(Clone, Debug)]
pub struct StackReview<'p> {
    pub(super) project: &'p StackProject,
    pub(super) simulation: Simulation,
    entrances: Vec<Entrance>,
    /// The assumptions of the project, cached because computing them parses all its files.
    assumed: Vec<Assumption>,
    pub(super) outlines: FlatMap<&'p str, StackOutline>,
    /// The services of the stack files, keyed by their names in the swarm.
    pub(super) services: FlatMap<String, WrittenService<'p>>,
    /// Whether the review is for `plan`, which examines the deployment itself.
    pub(super) is_of_deployment: bool,
}

/// A service's name in its stack files, and the stack that it belongs to.
#[derive(Clone, Debug)]
pub(super) struct WrittenService<'p> {
    pub(super) name: String,
    pub(super) stack: &'p plan::Deployment,
}

impl StackProject {
    /// Runs [`sizing::size`] for the project's stacks, and relates the findings to the stack files.
    pub fn size(
        &self,
        cluster: &ResizableCluster,
        lose: &Lose,
    ) -> Result<(Sizing, StackReview<'_>), sizing::Error> {
        let (mut sizing, simulation) = sizing::size_and_deploy(cluster, &self.stacks, lose)?;
        let review = StackReview::new(self, simulation.fork());
        review.mark(&mut sizing.verdict);
        Ok((sizing, review))
    }

    /// Runs a scenario from [`Self::deployed_on`] until it settles, and returns a review of the
    /// resulting swarm. Fails if the scenario cannot run or docker refuses a stack.
    pub fn review(
        &self,
        scenario: &ParsedScenario,
        options: &RunOptions,
    ) -> Result<StackReview<'_>, String> {
        let options = RunOptions {
            until: None,
            untraced: true,
            forget_past: true,
            ..options.clone()
        };
        let simulation = SettledCluster::of(scenario, &options)
            .map_err(|it| it.to_string())?
            .simulation;
        let last = self.stacks.last().map(|it| quoted(&it.stack));
        match simulation.failed_lines().iter().rfind(|it| {
            it.command.contains("stack deploy")
                && last.as_ref().is_some_and(|last| it.command.ends_with(last))
        }) {
            Some(line) => {
                let line = line.masked(simulation.mask());
                let hint = line
                    .hint
                    .as_ref()
                    .map(|it| format!("\n  {it}"))
                    .unwrap_or_default();
                Err(format!(
                    "docker refuses the stack: {}{hint}",
                    line.error.trim_end()
                ))
            }
            None => Ok(StackReview::new(self, simulation)),
        }
    }
}

impl<'p> StackReview<'p> {
    pub(super) fn new(project: &'p StackProject, simulation: Simulation) -> Self {
        let (mut outlines, mut services) = (FlatMap::new(), FlatMap::new());
        for stack in &project.stacks {
            for path in &stack.files {
                let outline = StackOutline::of(project.files.get(path).map_or("", String::as_str));
                for (name, _) in outline.services() {
                    services.insert(
                        compose::scoped(&stack.stack, name),
                        WrittenService {
                            name: name.to_owned(),
                            stack,
                        },
                    );
                }
                outlines.insert(path.as_str(), outline);
            }
        }
        Self {
            project,
            assumed: project.assumed(),
            entrances: simulation.swarm().entrances(true),
            simulation,
            outlines,
            services,
            is_of_deployment: false,
        }
    }

    /// Adds the findings that the service specs alone show to the result of `check` or `maintain`,
    /// and relates all findings to lines of the stack files.
    pub fn judge(&self, verdict: &mut Verdict, scenario: &ParsedScenario) {
        verdict.add_findings(self.of_specs(scenario));
        self.mark(verdict);
        // Without stack files or imported services, do not play down findings that follow from a
        // single replica. Such a scenario was written to show that risk.
        if self.project.stacks.is_empty() && scenario.existing.services.is_empty() {
            verdict
                .reviews(&|_| true)
                .for_each(|it| it.is_obvious = false);
        }
    }

    /// Returns the findings that the stack files show without any failure.
    pub(super) fn of_specs(&self, scenario: &ParsedScenario) -> Vec<RatedFinding> {
        let (swarm, is_own) = (self.simulation.swarm(), |it: &Service| {
            self.services.contains_key(it.name())
        });
        let mut found = spec_findings(swarm, scenario, &is_own);
        found.extend(self.large_machines(&|_| true));
        for stack in &self.project.stacks {
            let config = compose::load_files(&self.project.client, &stack.files, Purpose::Deploy);
            let risks = config
                .iter()
                .flat_map(|it| depends_on(&swarm.kernel, &stack.stack, it));
            found.extend(risks.map(|it| RatedFinding::from(it.finding(&it.subject))));
            found.extend(config.iter().flat_map(|it| dropped_ports(&stack.stack, it)));
        }
        found
    }

    /// Finds the services of some stacks for which the generated nodes had to be unusually large.
    pub(super) fn large_machines(&self, is_meant: &dyn Fn(&str) -> bool) -> Vec<RatedFinding> {
        let own = self
            .services
            .iter()
            .filter(|(_, it)| self.project.has_fitted_nodes() && is_meant(&it.stack.stack));
        let own =
            own.filter_map(|(name, _)| self.simulation.swarm().kernel.store.service_by_name(name));
        own.filter_map(|it| large_machine(it))
            .map(Into::into)
            .collect()
    }

    /// Gives each finding its line in the stack files, and marks those that are obvious or
    /// intended. Drops findings that only stem from a generated cluster or a limit of the
    /// simulator, and adds the project's assumptions and refusals.
    pub(super) fn mark(&self, verdict: &mut Verdict) {
        let project = self.project;
        verdict.findings.retain(|it| {
            it.fails
                || !(project.is_sound && OF_CLUSTER.contains(&it.kind)
                    || it.kind == FindingKind::Exits && self.lacks_env_file(&it.subject.name))
        });
        // Drop outages and missing replicas of services whose tasks only end because they cannot be
        // simulated. The report already says that they are not simulated.
        let gaps = self.simulation.swarm().kernel.gaps.iter();
        let stopped: Vec<&str> = gaps
            .filter(|it| it.0 == GapKind::NotSimulated)
            .map(|it| it.1)
            .collect();
        verdict.findings.retain(|it| {
            !((it.kind.is_shortage() || it.kind == FindingKind::Outage)
                && stopped.contains(&it.subject.name.as_str()))
        });
        for finding in &mut verdict.findings {
            let services = self.services_of(finding);
            let single = services.iter().find(|it| self.is_single(it));
            let service = single.or(services.first()).map(|it| it.name());
            finding.place = service.and_then(|it| self.place(it, keys_of(finding.kind)));
            finding.review = Some(Box::new(FindingReview {
                service: service.map(str::to_owned),
                file: finding.place.as_ref().map(|it| it.file.clone()),
                line: finding.place.as_ref().and_then(|it| it.line),
                is_obvious: single.is_some_and(|it| self.follows_from_one_node(finding, it)),
                may_scale: single.is_some_and(|it| {
                    may_run_twice(it) && self.simulation.swarm().eligible_nodes(it).nth(1).is_some()
                }),
                ..FindingReview::default()
            }));
            if let Some(service) = services.first() {
                // With several replicas, advise a shared volume instead of pinning, because no
                // single node has all their data.
                if finding.remedy == Some(message::keep_with_data()) && replicas(service) > Some(1)
                {
                    finding.remedy = Some(message::share_volume());
                }
                // This advice moves a task or changes its volume, which is why it is no tested fix.
                if matches!(
                    finding.kind,
                    FindingKind::NeedsManager | FindingKind::SharedData
                ) && has_local_data(&service.spec.task)
                {
                    finding.remedy = finding.kind.remedy().map(message::copy_data_first);
                }
                // For a possible one-off task, replace the usual advice of a forced update, which
                // would run the task again.
                if finding.kind == FindingKind::RestartsUsedUp && may_be_one_off(service) {
                    finding.remedy = Some(message::restart_always());
                }
                // A label with an unset variable is not what will be deployed. Only `plan` asks
                // about this very shell.
                if finding.kind == FindingKind::Route && !self.is_of_deployment {
                    finding.fails &= !self
                        .written_items(service, &["deploy", "labels"])
                        .iter()
                        .any(|it| self.is_incomplete(it));
                }
                self.mark_if_intended(finding, service);
                self.restore_relative_paths(finding, service);
            }
        }
        verdict
            .findings
            .order_by_key(|it| std::cmp::Reverse(it.severity));
        verdict.count_findings();
        let ending = verdict
            .findings
            .iter()
            .filter(|it| it.is_intended() && it.kind != FindingKind::Exits);
        let ending: Vec<String> = ending.map(|it| it.subject.name.clone()).collect();
        verdict.assume(AssumptionKind::OneOff, ending);
        let later = std::mem::replace(&mut verdict.assumed, self.assumed.clone());
        for one in later {
            one.merge_into(&mut verdict.assumed);
        }
        verdict.fail(project.refusals().map(str::to_owned));
    }

    /// Shows a relative path of a mount as it is written. Docker has resolved it against the folder
    /// of the simulated client.
    fn restore_relative_paths(&self, finding: &mut RatedFinding, service: &Service) {
        for item in self
            .written_items(service, &["volumes"])
            .iter()
            .filter(|it| it.starts_with(['.', '~']))
        {
            let mut parts = item.split(':');
            let (written, target) = (
                parts.next().unwrap_or_default(),
                parts.next().unwrap_or_default(),
            );
            let mut mounts = service.spec.task.container.mounts.iter();
            if let Some(mount) = mounts.find(|it| it.target == target) {
                finding.message.edit_texts(&|text| {
                    if *text == mount.source {
                        written.clone_into(text);
                    }
                });
                finding.text = finding.message.to_string().replace('\n', " / ");
            }
        }
    }

    /// Returns the items or entries under a key of a service, from all its files.
    fn written_items(&self, service: &Service, keys: &[&str]) -> Vec<String> {
        let Some(WrittenService { name, stack }) = self.services.get(service.name()) else {
            return Vec::new();
        };
        let keys = stack.files.iter().filter_map(|it| {
            self.outlines
                .get(it.as_str())?
                .key(&[&["services", name], keys].concat())
        });
        keys.flat_map(|it| it.items).collect()
    }

    /// Whether a text of the stack files names a variable that is not set.
    fn is_incomplete(&self, text: &str) -> bool {
        let mut unset = self
            .assumed
            .iter()
            .filter(|it| it.is_of_variables())
            .flat_map(|it| &it.subjects);
        unset.any(|it| text.contains(&format!("${it}")) || text.contains(&format!("${{{it}")))
    }

    /// Marks a finding as intended if the stack files ask for the behaviour, as with a one-off
    /// task.
    fn mark_if_intended(&self, finding: &mut RatedFinding, service: &Service) {
        use FindingKind as Kind;
        let has_trouble = || {
            SwarmObserver::of(&self.simulation)
                .troubles(service)
                .iter()
                .any(|it| it.kind.is_shortage())
        };
        match finding.kind {
            Kind::Outage
            | Kind::Short
            | Kind::RestartsUsedUp
            | Kind::NeverRestarts
            | Kind::NoRestartWindow
            | Kind::EndsIfUnhealthy
            | Kind::OneTask
            | Kind::RunsTwice
                if self.services.contains_key(service.name())
                    && is_one_off(service)
                    && !has_trouble() =>
            {
                (finding.severity, finding.fails, finding.remedy) =
                    (FindingSeverity::Low, false, None);
            }
            Kind::Exits
                if let Some(variable) =
                    self.password_from_shell(service).filter(|_| !finding.fails) =>
            {
                finding.remedy = Some(message::export_value(variable));
            }
            _ => return,
        }
        let review = finding.review.get_or_insert_default();
        (review.is_intended, review.is_obvious) = (true, false);
    }

    /// Returns the variable that a well-known image lacks, if the files take it from the shell that
    /// deploys.
    fn password_from_shell(&self, service: &Service) -> Option<&'static str> {
        let container = &service.spec.task.container;
        let image = WellKnownImage::of(container.origin())?;
        image.lacking(container)?;
        self.written_items(service, &["environment"])
            .into_iter()
            .find_map(|entry| {
                let (key, value) = entry.split_once('=').unwrap_or((&entry, "$"));
                image
                    .needs
                    .iter()
                    .find(|it| *it == key.trim_end_matches("_FILE") && value.contains('$'))
                    .map(String::as_str)
            })
    }

    /// Whether a service may get a variable from a file that is missing here.
    pub(super) fn lacks_env_file(&self, service: &str) -> bool {
        self.services
            .get(service)
            .is_some_and(|WrittenService { name, stack }| {
                let files = compose::env_files(&self.project.client, &stack.files, name);
                self.project
                    .stand_ins
                    .iter()
                    .any(|it| files.contains(&it.0))
            })
    }

    /// Returns the services that a finding is about. For a route, these are the service behind the
    /// proxy and then the proxy.
    fn services_of(&self, finding: &RatedFinding) -> Vec<&Service> {
        let name = finding.subject.name.as_str();
        let names = match finding.subject.kind {
            SubjectKind::Service => vec![name],
            SubjectKind::Client => {
                let own = self.entrances.iter().filter(|it| it.name == name);
                own.flat_map(|it| {
                    it.upstream
                        .as_deref()
                        .into_iter()
                        .chain([it.service.as_str()])
                })
                .collect()
            }
            _ => Vec::new(),
        };
        let store = &self.simulation.swarm().kernel.store;
        names
            .into_iter()
            .filter_map(|it| store.service_by_name(it))
            .map(|it| &**it)
            .collect()
    }

    fn is_single(&self, service: &Service) -> bool {
        service.spec.mode == ServiceMode::Replicated { replicas: 1 }
            || self.simulation.swarm().eligible_nodes(service).count() == 1
    }

    /// Whether any service that runs on a single node would have this finding. Harm that a
    /// deployment does while all nodes are up does not count.
    fn follows_from_one_node(&self, finding: &RatedFinding, service: &Service) -> bool {
        match finding.kind {
            FindingKind::OneTask | FindingKind::Loss => true,
            FindingKind::UpdateGap => !may_run_twice(service),
            FindingKind::Outage => {
                !self.is_of_deployment
                    || finding.lasting_ns == 0
                    || finding.severity == FindingSeverity::Low
            }
            FindingKind::Requests | FindingKind::RunsTwice => !self.is_of_deployment,
            // Two writers are expected when a node comes back and starts the new task while the old
            // one stops. A start-first update causes them too, but is reported separately (without
            // a duration) only for services of stack files. So any other service must use
            // stop-first for its two writers to count as expected.
            FindingKind::TwoWriters => {
                !self.is_of_deployment
                    && has_local_data(&service.spec.task)
                    && finding.lasting_ns > 0
                    && (self.services.contains_key(service.name())
                        || service.spec.update.unwrap_or_default().order == UpdateOrder::StopFirst)
            }
            _ => false,
        }
    }

    /// Returns the file and line that match the path `keys` under a service most deeply. On a tie,
    /// the last file wins.
    pub(super) fn place(&self, service: &str, keys: &[&str]) -> Option<FileLocation> {
        let WrittenService { name, stack } = self.services.get(service)?;
        let lines = stack.files.iter().filter_map(|file| {
            let path = [name.as_str()].into_iter().chain(keys.iter().copied());
            Some((self.outlines.get(file.as_str())?.line_of(path)?, file))
        });
        let ((_, line), file) = lines.max_by_key(|it| it.0.0)?;
        Some(FileLocation {
            file: self.project.relative(file),
            line: Some(line),
        })
    }

    /// Returns the full report, with the worst findings first, and the short report, which only
    /// summarizes the less important findings.
    pub fn reports(
        &self,
        mut document: Document,
        subject: ReportSubject<'_>,
    ) -> (Document, Document) {
        let verdict = match subject {
            ReportSubject::Plan(plan) if plan.refusal.is_some() => {
                let left_out: Vec<_> = self
                    .project
                    .refusals()
                    .map(|it| ListItem::judged(Rating::Bad, it))
                    .collect();
                if !left_out.is_empty() {
                    document.parts.insert(0, DocumentPart::List(left_out));
                }
                return (document.clone(), document);
            }
            ReportSubject::Plan(plan) => &plan.verdict,
            ReportSubject::Size(sizing) => &sizing.verdict,
            ReportSubject::Other(verdict, _) => verdict,
        };
        let first = self.project.stacks.first().map(|it| FileLocation {
            file: self.project.relative(&it.files[0]),
            line: Some(1),
        });
        if let count @ 1.. = self.project.refusals().count() {
            let all = self.project.stacks.len() + count;
            document.headline = format!("Without {count} of {all} stacks: {}", document.headline);
        }
        // Point the report's test cases at the stack files, because the user has never seen the
        // generated scenario.
        for case in document
            .cases
            .iter_mut()
            .filter(|it| first.is_some() && it.place.as_ref().is_none_or(|it| it.file.is_empty()))
        {
            let own = case
                .name
                .split([' ', ':'])
                .find_map(|it| self.place(it, &[]));
            case.place = own.or_else(|| first.clone());
        }
        let own = |is_tight| match subject {
            ReportSubject::Plan(plan) => plan::folded_parts(plan, is_tight),
            ReportSubject::Size(sizing) => sizing::folded_parts(sizing),
            ReportSubject::Other(_, note) => {
                Vec::from_iter((!note.is_empty()).then(|| DocumentPart::Paragraph(note.to_owned())))
            }
        };
        let folded = verdict.folded(document.clone(), &own);
        (
            if first.is_some() {
                verdict.with_worst_first(document)
            } else {
                document
            },
            folded,
        )
    }
}

/// The keys of a service that a kind of finding is about.
const fn keys_of(kind: FindingKind) -> &'static [&'static str] {
    use FindingKind as Kind;
    match kind {
        Kind::DataLeftBehind
        | Kind::LocalVolume
        | Kind::BindMount
        | Kind::HostData
        | Kind::VolumeKept
        | Kind::SharedData
        | Kind::TwoWriters => &["volumes"],
        Kind::RestartsUsedUp
        | Kind::NeverRestarts
        | Kind::RestartWindow
        | Kind::EndsIfUnhealthy
        | Kind::NoRestartWindow => &["deploy", "restart_policy"],
        Kind::UpdateStuck | Kind::UpdatePaused | Kind::UpdateStopsAll => {
            &["deploy", "update_config"]
        }
        Kind::HostPort
        | Kind::OpenPort
        | Kind::PortChange
        | Kind::PortDropped
        | Kind::NoHealthCheck => &["ports"],
        Kind::LateHealthCheck => &["healthcheck", "interval"],
        Kind::TwoInSlot => &["stop_grace_period"],
        Kind::NoNode | Kind::NeedsManager => &["deploy", "placement", "constraints"],
        Kind::Route | Kind::RouteRisk => &["deploy", "labels"],
        Kind::ImageRisk => &["image"],
        Kind::LargeMachine => &["deploy", "resources", "reservations"],
        Kind::DependsOn => &["depends_on"],
        _ => &[],
    }
}
