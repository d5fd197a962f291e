//! Relates the findings of any command to lines of the stack files. Marks the findings that any
//! service on a single node would have as obvious, and those that the files ask for as intended.

use super::StackProject;
use super::cluster::large_machine;
use super::ignores::accept_ignored_by_steps;
use crate::base::collections::FlatMap;
use crate::docker::compose::{self, Purpose, StackOutline};
use crate::node::proxy::ProxyRoutes;
use crate::run::report::document::{Document, DocumentPart, FileLocation, ListItem, Rating};
use crate::run::report::finding::{
    FindingDetail, FindingKind, FindingReview, FindingSeverity, RatedFinding, SubjectKind,
    SwarmObserver,
};
use crate::run::report::verdict::brief::PartsForm;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::report::verdict::{Assumption, AssumptionKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{FailedLine, RunOptions, Simulation};
use crate::shell::quoted;
use crate::state::context::GapKind;
use crate::state::engine::WellKnownImage;
use crate::state::message::finding as message;
use crate::state::model::{Service, ServiceMode, UpdateOrder};
use crate::swarm::kept_data::FurtherTask;
use crate::swarm::local_data::{has_local_data, may_have_local_data};
use crate::swarm::restart_risk::with_conditions;
use crate::swarm::{Entrance, Swarm};
use crate::tools::advice::rehearse::{
    SettledCluster, dead_route_findings, depends_on, dropped_ports, further_replica, is_one_off,
    may_be_one_off, may_run_twice, replicas, spec_findings,
};
use crate::tools::advice::remedy::volume_owner;
use crate::tools::deploy::plan::{self, DeploymentPlan};
use crate::tools::deploy::sizing::{self, Lose, ResizableCluster, Sizing};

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
    /// The result of `maintain`, with a sentence for the short report.
    Other(&'r Verdict, &'r str),
}

/// Stack files, and a swarm that runs them.
#[derive(Clone, Debug)]
pub struct StackReview<'p> {
    pub(super) project: &'p StackProject,
    pub(in crate::tools::deploy) simulation: Simulation,
    /// The published ports and the routes of proxies through which clients reach the services.
    entrances: Vec<Entrance>,
    /// The assumptions of the project, cached because computing them parses all its files.
    pub(super) assumed: Vec<Assumption>,
    pub(in crate::tools::deploy) outlines: FlatMap<&'p str, StackOutline>,
    /// The services of the stack files, keyed by their names in the swarm.
    pub(in crate::tools::deploy) services: FlatMap<String, WrittenService<'p>>,
    /// Whether the review is for `plan`, which examines the deployment itself.
    pub(super) is_of_deployment: bool,
}

/// A service's name in its stack files, and the stack that it belongs to.
#[derive(Clone, Debug)]
pub(in crate::tools::deploy) struct WrittenService<'p> {
    pub(in crate::tools::deploy) name: String,
    pub(in crate::tools::deploy) stack: &'p plan::Deployment,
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
        review.relate_to_files(&mut sizing.verdict);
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

        if let Some(line) = self.failed_deployment(&simulation) {
            let line = line.masked(simulation.mask());
            let error = line.error.trim_end();
            return Err(match &line.hint {
                Some(hint) => format!("docker refuses the stack: {error}\n  {hint}"),
                None => format!("docker refuses the stack: {error}"),
            });
        }
        Ok(StackReview::new(self, simulation))
    }

    /// Returns the line that deploys the stacks, if it has failed. It ends with the last stack.
    fn failed_deployment<'s>(&self, simulation: &'s Simulation) -> Option<&'s FailedLine> {
        let last_stack = quoted(&self.stacks.last()?.stack);
        simulation
            .failed_lines()
            .iter()
            .rfind(|line| {
                line.command.contains("stack deploy") && line.command.ends_with(&last_stack)
            })
            .map(|line| &**line)
    }
}

impl<'p> StackReview<'p> {
    /// Indexes the project's files and services. `simulation` is the cluster that runs them.
    pub(in crate::tools::deploy) fn new(project: &'p StackProject, simulation: Simulation) -> Self {
        let mut outlines = FlatMap::new();
        let mut services = FlatMap::new();
        for stack in &project.stacks {
            for path in &stack.files {
                let outline =
                    StackOutline::parse(project.files.get(path).map_or("", String::as_str));
                for name in outline.service_names() {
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
            entrances: simulation.swarm().entrances(ProxyRoutes::Reloaded),
            simulation,
            outlines,
            services,
            is_of_deployment: false,
        }
    }

    /// Adds the findings that the service specs alone show to the result of `check` or `maintain`,
    /// and relates all findings to lines of the stack files.
    pub fn judge(&self, verdict: &mut Verdict, scenario: &ParsedScenario) {
        let mut of_specs = self.spec_findings(scenario);
        if self.project.stacks.is_empty() && !verdict.rule.only_expected {
            of_specs.extend(self.mistakes_without_files(scenario));
        }

        add_spec_findings(verdict, of_specs);
        if self.project.stacks.is_empty() {
            accept_ignored_by_steps(scenario, &mut verdict.findings);
        }
        self.relate_to_files(verdict);

        // Without stack files or imported services, do not play down findings that follow from a
        // single replica. Such a scenario was written to show that risk.
        if self.project.stacks.is_empty() && scenario.existing.services.is_empty() {
            for review in verdict.reviews(&|_| true) {
                review.is_obvious = false;
            }
        }
    }

    /// Returns the findings that the stack files show without any failure.
    pub(in crate::tools::deploy) fn spec_findings(
        &self,
        scenario: &ParsedScenario,
    ) -> Vec<RatedFinding> {
        let swarm = self.simulation.swarm();
        let is_in_files = |service: &Service| self.services.contains_key(service.name());
        let mut findings = spec_findings(swarm, scenario, &is_in_files);
        findings.extend(self.large_machines(&|_| true));

        let client = &self.project.client;
        for stack in &self.project.stacks {
            let Ok(config) = compose::load_files(client, &stack.files, Purpose::Deploy) else {
                continue;
            };
            for risk in depends_on(&swarm.kernel, &stack.stack, &config) {
                findings.push(risk.finding(&risk.subject).into());
            }
            findings.extend(dropped_ports(&stack.stack, &config));
        }
        findings
    }

    /// Adds the mistakes of a scenario or an import, and leaves the other findings as they are.
    pub(super) fn add_mistakes_without_files(
        &self,
        verdict: &mut Verdict,
        scenario: &ParsedScenario,
    ) {
        add_spec_findings(verdict, self.mistakes_without_files(scenario));
        accept_ignored_by_steps(scenario, &mut verdict.findings);
        verdict.apply_rule();
    }

    /// Returns the mistakes in the specs and the routes of a scenario or an import. The command's
    /// own runs show the tasks that are missing.
    fn mistakes_without_files(&self, scenario: &ParsedScenario) -> Vec<RatedFinding> {
        let swarm = self.simulation.swarm();
        let mut findings = spec_findings(swarm, scenario, &|_| true);
        findings.extend(dead_route_findings(swarm));
        findings.retain(|finding| finding.ground == FindingGround::Mistake);
        findings
    }

    /// Finds the services of some stacks for which the generated nodes had to be unusually large.
    pub(super) fn large_machines(&self, selects_stack: &dyn Fn(&str) -> bool) -> Vec<RatedFinding> {
        if !self.project.has_fitted_nodes() {
            return Vec::new();
        }

        let store = &self.simulation.swarm().kernel.store;
        self.services
            .iter()
            .filter(|(_, written)| selects_stack(&written.stack.stack))
            .filter_map(|(name, _)| large_machine(store.service_by_name(name)?))
            .map(Into::into)
            .collect()
    }

    /// Gives each finding its line in the stack files, and marks those that are obvious or
    /// intended. Drops findings that only stem from a generated cluster or a limit of the
    /// simulator, and adds the project's assumptions and refusals.
    pub(in crate::tools::deploy) fn relate_to_files(&self, verdict: &mut Verdict) {
        self.drop_artificial_findings(verdict);
        for finding in &mut verdict.findings {
            self.mark_finding(finding);
        }
        self.project.accept_ignored(&mut verdict.findings);
        verdict.apply_rule();

        let one_offs: Vec<String> = verdict
            .findings
            .iter()
            .filter(|finding| finding.is_intended() && finding.kind != FindingKind::Exits)
            .map(|finding| finding.subject.name.clone())
            .collect();
        verdict.assume(AssumptionKind::OneOff, one_offs);

        // The project's assumptions come before those of the command.
        let command_assumptions = std::mem::replace(&mut verdict.assumed, self.assumed.clone());
        for assumption in command_assumptions {
            assumption.merge_into(&mut verdict.assumed);
        }
        verdict.fail(self.project.refusals().map(str::to_owned));
    }

    /// Drops the findings that only stem from a generated cluster, a missing env file or a limit of
    /// the simulator.
    fn drop_artificial_findings(&self, verdict: &mut Verdict) {
        let stems_from_setup = |finding: &RatedFinding| {
            if finding.has_detail(&FindingDetail::MissingVariable) {
                return self.lacks_env_file(&finding.subject.name);
            }
            let is_of_cluster = OF_CLUSTER.contains(&finding.kind) && !finding.fails;
            is_of_cluster && self.project.has_fitted_node_count()
        };
        verdict.findings.retain(|it| !stems_from_setup(it));

        // Drop outages and missing replicas of services whose tasks only end because they cannot be
        // simulated. The report already says that they are not simulated.
        let gaps = self.simulation.swarm().kernel.gaps.iter();
        let unsimulated: Vec<&str> = gaps
            .filter(|gap| gap.kind == GapKind::NotSimulated)
            .map(|gap| gap.subject)
            .collect();
        verdict.findings.retain(|finding| {
            let lacks_tasks = finding.kind.is_shortage() || finding.kind == FindingKind::Outage;
            !(lacks_tasks && unsimulated.contains(&finding.subject.name.as_str()))
        });
    }

    /// Gives a finding its line and its review, and fits it to what the files say of its service.
    /// That can change its remedy, lower its severity, and keep it from failing the command.
    pub(super) fn mark_finding(&self, finding: &mut RatedFinding) {
        let services = self.services_of(finding);
        self.assign_blame(finding, &services);

        // The first service is the one that the finding is about, even if its proxy is blamed.
        let Some(service) = services.first() else {
            return;
        };
        adapt_remedy(finding, self.simulation.swarm(), service);
        if finding.kind == FindingKind::Route && self.may_deploy_with_other_labels(service) {
            finding.set_ground(FindingGround::Excused);
        }
        self.mark_if_intended(finding, service);
        self.restore_relative_paths(finding, service);
        if finding.ground == FindingGround::Mistake {
            self.excuse_if_guessed(finding, service);
        }
    }

    /// Sets the place and the review of a finding. Blames the first of its `services` that runs on
    /// a single node, or else the first of all.
    fn assign_blame(&self, finding: &mut RatedFinding, services: &[&Service]) {
        let single_node_service = services.iter().find(|it| self.runs_on_one_node(it));
        let blamed = single_node_service.or(services.first()).map(|it| it.name());

        finding.place = blamed.and_then(|name| self.place(name, keys_of(finding.kind)));
        finding.review = Some(Box::new(FindingReview {
            service: blamed.map(str::to_owned),
            file: finding.place.as_ref().map(|it| it.file.clone()),
            line: finding.place.as_ref().and_then(|it| it.line),
            is_obvious: single_node_service
                .is_some_and(|it| self.follows_from_one_node(finding, it)),
            second_replica: single_node_service
                .map_or(FurtherTask::RuledOut, |it| self.second_replica(it)),
            ..FindingReview::default()
        }));
    }

    /// Whether a label of a service has a variable that is unset here, but may be set for the real
    /// deployment. This never holds for `plan`, which tests a deployment from this shell.
    fn may_deploy_with_other_labels(&self, service: &Service) -> bool {
        if self.is_of_deployment {
            return false;
        }

        let labels = self.written_items(service, &["deploy", "labels"]);
        labels.iter().any(|label| self.has_unset_variable(label))
    }

    /// Whether a service could have another replica on another node.
    fn second_replica(&self, service: &Service) -> FurtherTask {
        let swarm = self.simulation.swarm();
        match swarm.eligible_nodes(service).nth(1) {
            Some(_) => further_replica(&swarm.kernel, service),
            None => FurtherTask::RuledOut,
        }
    }

    /// Shows a relative path of a mount as it is written. Docker has resolved it against the folder
    /// of the simulated client.
    fn restore_relative_paths(&self, finding: &mut RatedFinding, service: &Service) {
        let mounts = &service.spec.task.container.mounts;
        let items = self.written_items(service, &["volumes"]);
        for item in items.iter().filter(|item| item.starts_with(['.', '~'])) {
            let mut parts = item.split(':');
            let written_source = parts.next().unwrap_or_default();
            let target = parts.next().unwrap_or_default();
            let Some(mount) = mounts.iter().find(|it| it.target == target) else {
                continue;
            };

            let restore = |text: &mut String| {
                if *text == mount.source {
                    written_source.clone_into(text);
                }
            };
            if let Some(FindingDetail::HostPath { path, .. }) = finding.detail.as_deref_mut() {
                restore(path);
            }
            finding.message.edit_texts(&restore);
            finding.text = finding.message.to_string().replace('\n', " / ");
        }
    }

    /// Returns the items or entries under a key of a service, from all its files.
    pub(super) fn written_items(&self, service: &Service, keys: &[&str]) -> Vec<String> {
        let Some(WrittenService { name, stack }) = self.services.get(service.name()) else {
            return Vec::new();
        };

        let path = [&["services", name], keys].concat();
        stack
            .files
            .iter()
            .filter_map(|file| self.outlines.get(file.as_str())?.key(&path))
            .flat_map(|key| key.items)
            .map(|item| item.text)
            .collect()
    }

    /// Whether a text of the stack files names a variable that is not set.
    pub(super) fn has_unset_variable(&self, text: &str) -> bool {
        let mut unset = self
            .assumed
            .iter()
            .filter(|it| it.is_of_variables())
            .flat_map(|it| &it.subjects);
        unset.any(|name| text.contains(&format!("${name}")) || text.contains(&format!("${{{name}")))
    }

    /// Marks a finding as intended if the stack files ask for the behaviour. That excuses the
    /// finding of a one-off task, and that of a password from the shell.
    fn mark_if_intended(&self, finding: &mut RatedFinding, service: &Service) {
        if presumes_lasting_task(finding.kind) && self.is_working_one_off(service) {
            finding.set_ground(FindingGround::Excused);
            finding.severity = FindingSeverity::Low;
            finding.remedy = None;
        } else if finding.has_detail(&FindingDetail::MissingVariable)
            && let Some(variable) = self.password_from_shell(service)
        {
            finding.set_ground(FindingGround::Excused);
            finding.remedy = Some(message::export_value(&variable));
        } else {
            return;
        }

        let review = finding.review.get_or_insert_default();
        review.is_intended = true;
        review.is_obvious = false;
    }

    /// Whether a service of the files is meant to end, and lacks no tasks while nothing fails.
    fn is_working_one_off(&self, service: &Service) -> bool {
        if !self.services.contains_key(service.name()) || !is_one_off(service) {
            return false;
        }

        let problems = SwarmObserver::of(&self.simulation).service_problems(service);
        !problems.iter().any(|problem| problem.kind.is_shortage())
    }

    /// If the files take a variable that a well-known image lacks from the shell that deploys,
    /// returns its name in that shell.
    pub(in crate::tools::deploy) fn password_from_shell(
        &self,
        service: &Service,
    ) -> Option<String> {
        let container = &service.spec.task.container;
        let image = WellKnownImage::of(container.origin())?;
        image.lacking(container)?;

        let entries = self.written_items(service, &["environment"]);
        entries.iter().find_map(|entry| {
            let (key, in_shell) = match entry.split_once('=') {
                Some((key, value)) => (key, self.first_variable_in(value, service)?),
                // An entry without a value takes it from the shell.
                None => (entry.as_str(), entry.clone()),
            };
            let is_needed = image
                .needs
                .iter()
                .any(|variable| variable == key.trim_end_matches("_FILE"));
            is_needed.then_some(in_shell)
        })
    }

    /// Returns the first variable that docker substitutes in a value under a service's key.
    fn first_variable_in(&self, value: &str, service: &Service) -> Option<String> {
        let stack = self.services.get(service.name())?.stack;
        let texts = compose::stack_texts(&self.project.client, &stack.files).texts;
        // The text of a mapping is the value alone, and that of a list has `KEY=` before it.
        let text = texts.iter().find(|text| {
            text.written == value || text.written.split_once('=').is_some_and(|it| it.1 == value)
        })?;
        Some(text.variables.first()?.name.clone())
    }

    /// Whether a service may get a variable from a file that is missing here.
    pub(in crate::tools::deploy) fn lacks_env_file(&self, service: &str) -> bool {
        let Some(WrittenService { name, stack }) = self.services.get(service) else {
            return false;
        };

        let env_files = compose::env_files(&self.project.client, &stack.files, name);
        let mut missing = self.project.stand_ins.iter();
        missing.any(|(path, _)| env_files.contains(path))
    }

    /// Returns the services that a finding is about. For a route, these are the service behind the
    /// proxy and then the proxy.
    fn services_of(&self, finding: &RatedFinding) -> Vec<&Service> {
        let name = finding.subject.name.as_str();
        let mut names = Vec::new();
        match finding.subject.kind {
            SubjectKind::Service => names.push(name),
            SubjectKind::Client => {
                for entrance in self.entrances.iter().filter(|it| it.name == name) {
                    names.extend(entrance.upstream.as_deref());
                    names.push(entrance.service.as_str());
                }
            }
            _ => {}
        }

        let store = &self.simulation.swarm().kernel.store;
        names
            .into_iter()
            .filter_map(|it| store.service_by_name(it))
            .map(|it| &**it)
            .collect()
    }

    fn runs_on_one_node(&self, service: &Service) -> bool {
        service.spec.mode == ServiceMode::Replicated { replicas: 1 }
            || self.simulation.swarm().eligible_nodes(service).count() == 1
    }

    /// Whether any service that runs on a single node would have this finding. Harm that a
    /// deployment does while all nodes are up does not count.
    fn follows_from_one_node(&self, finding: &RatedFinding, service: &Service) -> bool {
        match finding.kind {
            FindingKind::OneTask | FindingKind::Loss => true,
            FindingKind::UpdateGap => !may_run_twice(&self.simulation.swarm().kernel, service),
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
                    && may_have_local_data(&service.spec.task)
                    && finding.lasting_ns > 0
                    && (self.services.contains_key(service.name())
                        || service.spec.update.unwrap_or_default().order == UpdateOrder::StopFirst)
            }
            _ => false,
        }
    }

    /// Returns the file and line that match the path `keys` under a service most deeply. On a tie,
    /// the last file wins.
    pub(in crate::tools::deploy) fn place(
        &self,
        service: &str,
        keys: &[&str],
    ) -> Option<FileLocation> {
        let WrittenService { name, stack } = self.services.get(service)?;
        let lines = stack.files.iter().filter_map(|file| {
            let path = [name.as_str()].into_iter().chain(keys.iter().copied());
            let key = self.outlines.get(file.as_str())?.line_of(path)?;
            Some((key.key_index, file, key.line))
        });

        let (_, file, line) = lines.max_by_key(|&(depth, ..)| depth)?;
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
            // A refused deployment has nothing to shorten.
            ReportSubject::Plan(plan) if plan.refusal.is_some() => {
                self.prepend_refusals(&mut document);
                return (document.clone(), document);
            }
            ReportSubject::Plan(plan) => &plan.verdict,
            ReportSubject::Size(sizing) => &sizing.verdict,
            ReportSubject::Other(verdict, _) => verdict,
        };

        self.note_refusals_in_headline(&mut document);
        self.place_test_cases(&mut document);

        let kept_parts = |form: PartsForm| match subject {
            ReportSubject::Plan(plan) => plan::folded_parts(plan, form),
            ReportSubject::Size(sizing) => sizing::folded_parts(sizing),
            ReportSubject::Other(_, "") => Vec::new(),
            ReportSubject::Other(_, note) => vec![DocumentPart::Paragraph(note.to_owned())],
        };
        let mut short = verdict.short_report(&document, &kept_parts);
        let mut full = if self.project.stacks.is_empty() {
            document
        } else {
            verdict.with_worst_first(document)
        };

        if let Some(names) = self.short_names() {
            // A plan lists its changes under the names that docker prints.
            let mut lists_of_changes = Vec::new();
            if let ReportSubject::Plan(plan) = subject {
                lists_of_changes.push(DocumentPart::List(plan::change_items(plan)));
                lists_of_changes.extend(kept_parts(PartsForm::Usual));
                lists_of_changes.extend(kept_parts(PartsForm::Compact));
            }
            names.shorten_except(&mut short, &lists_of_changes);
            names.shorten_except(&mut full, &lists_of_changes);
        }
        (full, short)
    }

    /// Begins the headline with the number of stacks that were left out, if there are any.
    pub(super) fn note_refusals_in_headline(&self, document: &mut Document) {
        let refused_count = self.project.refusals().count();
        if refused_count > 0 {
            let total = self.project.stacks.len() + refused_count;
            document.headline = format!(
                "Without {refused_count} of {total} stacks: {}",
                document.headline
            );
        }
    }

    /// Lists the stacks that were left out at the top of a report.
    fn prepend_refusals(&self, document: &mut Document) {
        let items: Vec<_> = self
            .project
            .refusals()
            .map(|text| ListItem::judged(Rating::Bad, text))
            .collect();
        if !items.is_empty() {
            document.parts.insert(0, DocumentPart::List(items));
        }
    }

    /// Points the test cases of a report at the stack files, because the user has never seen the
    /// generated scenario.
    pub(super) fn place_test_cases(&self, document: &mut Document) {
        let Some(first_stack) = self.project.stacks.first() else {
            return;
        };
        let first_line = FileLocation {
            file: self.project.relative(&first_stack.files[0]),
            line: Some(1),
        };

        for case in &mut document.cases {
            if case.place.as_ref().is_none_or(|it| it.file.is_empty()) {
                let mut words = case.name.split([' ', ':']);
                let service_place = words.find_map(|word| self.place(word, &[]));
                case.place = service_place.or_else(|| Some(first_line.clone()));
            }
        }
    }
}

fn add_spec_findings(verdict: &mut Verdict, of_specs: Vec<RatedFinding>) {
    // The second writer that a failure causes has the same ID, and must not hide the mistake.
    verdict.findings.retain(|seen| {
        let mut mistakes = of_specs.iter().filter(|it| it.is_start_first_mistake());
        seen.ground != FindingGround::Seen
            || mistakes.all(|it| it.kind_and_subject() != seen.kind_and_subject())
    });
    verdict.add_findings(of_specs);
}

/// Replaces the general advice of a finding where it does not suit the service.
fn adapt_remedy(finding: &mut RatedFinding, swarm: &Swarm, service: &Service) {
    // With several replicas, advise a shared volume instead of pinning, because no single node has
    // all their data.
    let follows_move = matches!(
        finding.kind,
        FindingKind::DataLeftBehind | FindingKind::LocalVolume | FindingKind::HostData
    ) && !finding.has_detail(&FindingDetail::UnmountedData);
    if follows_move && finding.remedy.is_some() && replicas(service) > Some(1) {
        finding.remedy = Some(message::share_volume());
    } else if follows_move
        && finding.remedy.is_some()
        && let Some(owner) = volume_owner(swarm, service)
    {
        // A label of its own could keep the service apart from the volume for good.
        finding.remedy = Some(message::follow_volume(owner.name()));
    }

    match finding.kind {
        // This advice moves a task or changes its volume, which is why it is no tested fix.
        FindingKind::NeedsManager | FindingKind::SharedData
            if has_local_data(&service.spec.task, &swarm.kernel.shared_paths) =>
        {
            finding.remedy = finding.kind.remedy().map(message::copy_data_first);
        }
        // For a possible one-off task, replace the usual advice of a forced update, which would run
        // the task again.
        FindingKind::RestartsUsedUp if may_be_one_off(service) => {
            let risks = swarm.restart_risks(service);
            let advice = with_conditions(message::restart_always(), &risks, service.name());
            finding.remedy = Some(advice);
        }
        // The advice for these changes the spec of the tasks, so following it replaces them.
        FindingKind::NeverRestarts
        | FindingKind::EndsIfUnhealthy
        | FindingKind::EndsWithEngine
        | FindingKind::NoRestartWindow
        | FindingKind::LateHealthCheck => {
            let risks = swarm.restart_risks(service);
            let advice = finding.kind.remedy();
            finding.remedy = advice.map(|it| with_conditions(it, &risks, service.name()));
        }
        _ => {}
    }
}

/// Whether a kind of finding is only a problem for a task that is meant to keep running.
const fn presumes_lasting_task(kind: FindingKind) -> bool {
    use FindingKind as Kind;

    matches!(
        kind,
        Kind::Outage
            | Kind::Short
            | Kind::RestartsUsedUp
            | Kind::NeverRestarts
            | Kind::NoRestartWindow
            | Kind::EndsIfUnhealthy
            | Kind::OneTask
            | Kind::RunsTwice
    )
}

/// Returns the path of keys below a service that a kind of finding is about. An empty path stands
/// for the service itself.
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
        | Kind::EndsWithEngine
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
