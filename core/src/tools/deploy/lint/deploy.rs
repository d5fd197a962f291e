//! Deploys stacks to a swarm that is generated for them. A stack has variables of its own, so that
//! a value which is made up for one changes no other.

use std::sync::Arc;

use super::LintOptions;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::docker::cli::Failure;
use crate::docker::compose::{self, ComposeError, FileUse, Purpose, StackText};
use crate::run::report::document::FileLocation;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::verdict::failing::FindingGround;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{FailedLine, RunLimit, RunOptions, Simulation};
use crate::shell::{absolute, directory, quoted};
use crate::state::message::{Message, finding as message};
use crate::tools::deploy::plan::{self, Deployment, PlanOptions, WATCH_NS};
use crate::tools::deploy::project::StackProject;
use crate::tools::deploy::project::cluster::cluster_for;
use crate::tools::deploy::project::refusals::placeholder;

/// What a made-up word begins with, so that it can be told from the words of the files.
const PLACEHOLDER_PREFIX: &str = "unset-";
/// The length of a made-up port number.
const PLACEHOLDER_PORT_DIGITS: usize = 5;

/// All files that a stack names get a placeholder if they are missing, so that the rest of it can
/// be checked.
pub(super) const FILE_USES: [FileUse; 3] = [FileUse::Secret, FileUse::Config, FileUse::Variables];

/// One stack of a project.
#[derive(Clone)]
pub(super) struct LoneStack {
    /// The project with only this stack and its files. Its client has the placeholders.
    pub(super) project: StackProject,
    /// The caller's variables.
    variables: Vec<(String, String)>,
    /// The unset variables, each with its made-up value.
    placeholders: Vec<(String, String)>,
    /// The texts of the files that have a variable without a value.
    pub(super) incomplete: Vec<StackText>,
    /// The texts of the files in which a default stands in for the value of a variable.
    pub(super) with_defaults: Vec<StackText>,
}

impl LoneStack {
    /// Takes one stack out of a project. `placeholder_count` counts the placeholders of all stacks,
    /// so that no two get the same port.
    pub(super) fn new(
        whole: &StackProject,
        stack: &Deployment,
        placeholder_count: &mut usize,
    ) -> Self {
        let variables: Vec<_> = whole
            .client
            .shell()
            .variables()
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect();

        let texts = compose::stack_texts(&whole.client, &stack.files).texts;
        let with_defaults = texts
            .iter()
            .filter(|it| !it.defaulted.is_empty())
            .cloned()
            .collect();

        // Of the variables without a value, only the unset ones get a placeholder.
        let mut incomplete = texts;
        incomplete.retain(|it| it.empty_variables().next().is_some());
        let unset: FlatSet<&String> = incomplete.iter().flat_map(StackText::unset).collect();
        let mut placeholders = Vec::new();
        for name in unset {
            *placeholder_count += 1;
            let value = placeholder(name, PLACEHOLDER_PREFIX, &incomplete, *placeholder_count);
            placeholders.push((name.clone(), value));
        }

        let project = project_of_stack(whole, stack, &[&variables[..], &placeholders].concat());
        Self {
            project,
            variables,
            placeholders,
            incomplete,
            with_defaults,
        }
    }

    pub(super) fn deployment(&self) -> &Deployment {
        &self.project.stacks[0]
    }

    /// Returns the command that deploys the stack with its placeholders.
    pub(super) fn deploy_line(&self, cluster: &ParsedScenario) -> String {
        let mut words: Vec<String> = self
            .placeholders
            .iter()
            .map(|(name, value)| format!("{name}={}", quoted(value)))
            .collect();
        words.push(self.deployment().line(cluster, &PlanOptions::default()));
        words.join(" ")
    }

    /// Returns a text in the words of the files: with their variables, and without the stack's
    /// name.
    pub(super) fn as_written(&self, text: &str) -> String {
        let prefix = compose::scoped(&self.deployment().stack, "");
        let words = text
            .split_inclusive([' ', '(', '`'])
            .map(|it| it.strip_prefix(&prefix).unwrap_or(it));
        self.with_variables(&words.collect::<String>())
    }

    /// Returns a text with `${NAME}` in place of each made-up word, path and port.
    pub(super) fn with_variables(&self, text: &str) -> String {
        let is_port =
            |value: &str| value.len() == PLACEHOLDER_PORT_DIGITS && value.parse::<u16>().is_ok();
        let mut recognizable: Vec<_> = self
            .placeholders
            .iter()
            .filter(|(_, value)| value.contains(PLACEHOLDER_PREFIX) || is_port(value))
            .collect();
        // Replace the longest first, since one placeholder may contain another.
        recognizable.order_by_key(|(_, value)| std::cmp::Reverse(value.len()));

        let mut text = text.to_owned();
        for (name, value) in recognizable {
            text = text.replace(value, &format!("${{{name}}}"));
        }
        text
    }

    /// Returns the unset variables whose placeholder word or path is in a text.
    pub(super) fn placeholder_variables_in<'s>(
        &'s self,
        text: &'s str,
    ) -> impl Iterator<Item = &'s String> {
        self.placeholders
            .iter()
            .filter(|(_, value)| value.contains(PLACEHOLDER_PREFIX) && text.contains(value))
            .map(|(name, _)| name)
    }

    /// Whether a text has the placeholder word or path of an unset variable.
    pub(super) fn has_placeholder(&self, text: &str) -> bool {
        self.placeholder_variables_in(text).next().is_some()
    }

    fn without_placeholders(&self) -> Self {
        let mut plain = self.clone();
        plain.project.client = StackProject::new("/", &self.variables).client;
        for (path, text) in &self.project.files {
            plain.project.client.give(path, text.as_str());
        }
        plain.placeholders.clear();
        plain
    }

    /// Returns the first error that the docker client finds in the files, before it asks the swarm.
    fn file_error(&self) -> Option<ComposeError> {
        let Deployment { stack, files, .. } = self.deployment();
        let config = match compose::load_files(&self.project.client, files, Purpose::Deploy) {
            Ok(config) => config,
            Err(error) => return Some(error),
        };
        if let Err(error) = compose::require_images(&config) {
            return Some(error);
        }

        let mut services = config.services.iter();
        services.find_map(|service| compose::convert_service(stack, service, &config).err())
    }

    /// Returns the finding for a failed deployment. It is a mistake unless a placeholder or the
    /// simulator may be to blame, in which case the stack is not checked.
    fn refusal(&self, failed_line: &FailedLine, options: &LintOptions) -> RatedFinding {
        let failed_line = failed_line.masked(&options.mask);
        let words: Vec<&str> = failed_line.error.split_whitespace().collect();
        let text = self.project.relative(&words.join(" "));

        let error = self.file_error();
        let (file, line_number) = self.file_and_line_of(error.as_ref());
        let place = self.place(file, line_number);
        let unset = self.blamed_variables(file, line_number, &text);

        if !unset.is_empty() {
            // A placeholder may be to blame, so the help for the error does not apply.
            let message = message::for_lack_of(message::not_checked(&text), &unset);
            let finding = SwarmFinding {
                remedy: None,
                ..finding_of_stack(FindingKind::NotChecked, message)
            };
            return RatedFinding::from(finding)
                .on_ground(FindingGround::Seen)
                .at(Some(place));
        }

        let is_mistake = failed_line.failure != Some(Failure::NotSimulated);
        let mut finding = if is_mistake {
            finding_of_stack(FindingKind::Refused, message::refused(&text))
        } else {
            finding_of_stack(FindingKind::NotChecked, message::not_checked(&text))
        };

        // Without an error in the files, the swarm has refused the stack.
        let help = match error {
            Some(error) => error.help.map(|help| options.mask.text(&help).into_owned()),
            None => failed_line.hint,
        };
        finding.remedy = help.map(|help| message::hint(&self.project.relative(&help)));

        RatedFinding::from(finding)
            .on_ground(FindingGround::Mistake)
            .at(Some(place))
    }

    /// Returns where an error is, or the start of the first file if that is not known.
    fn file_and_line_of<'e>(&'e self, error: Option<&'e ComposeError>) -> (&'e str, u32) {
        if let Some(error) = error
            && let Some(span) = error.span
            && !error.file.is_empty()
            && span.line > 0
        {
            return (&error.file, span.line);
        }
        (&self.deployment().files[0], 1)
    }

    /// Returns the unset variables that are on the line of an error or in its text, sorted.
    fn blamed_variables(&self, file: &str, line_number: u32, error: &str) -> Vec<String> {
        // Once the files are merged, an error names the last file of its service, although its line
        // can be in any of them.
        let files = &self.deployment().files;
        let is_merged = compose::load_files(&self.project.client, files, Purpose::Deploy).is_ok();
        let texts_of_file = compose::stack_texts(&self.project.client, &[file.to_owned()]).texts;
        let is_in_file = |text: &StackText| {
            texts_of_file
                .iter()
                .any(|it| it.line == text.line && it.written == text.written)
        };

        // No value mends a `$` that docker cannot read.
        let on_line = self
            .incomplete
            .iter()
            .filter(|text| text.line == line_number && !text.is_refused)
            .filter(|text| is_merged || is_in_file(text))
            .flat_map(StackText::unset);
        let names: FlatSet<String> = on_line
            .chain(self.placeholder_variables_in(error))
            .cloned()
            .collect();
        names.into_iter().collect()
    }

    /// Returns docker's refusal for each config whose file is missing, unless its path has an unset
    /// variable.
    pub(super) fn missing_configs(&self) -> Vec<RatedFinding> {
        let missing: Vec<&String> = self
            .project
            .stand_ins
            .iter()
            .filter(|(_, usage)| *usage == FileUse::Config)
            .map(|(path, _)| path)
            .collect();
        if missing.is_empty() {
            return Vec::new();
        }

        let files = &self.deployment().files;
        let mut findings = Vec::new();
        for file in files {
            let texts =
                compose::stack_texts(&self.project.client, std::slice::from_ref(file)).texts;
            for text in texts {
                let is_in_configs = text.path.first().is_some_and(|key| key == "configs");
                let path = absolute(directory(&files[0]), &text.expanded);
                if is_in_configs && missing.contains(&&path) && !self.has_placeholder(&path) {
                    findings.push(self.missing_config(&path, self.place(file, text.line)));
                }
            }
        }
        findings
    }

    fn missing_config(&self, path: &str, place: FileLocation) -> RatedFinding {
        let path = self.project.relative(path);
        let error = format!("open {path}: no such file or directory");
        let mut finding = finding_of_stack(FindingKind::Refused, message::refused(&error));
        finding.remedy = Some(message::create_config());
        RatedFinding::from(finding)
            .on_ground(FindingGround::Mistake)
            .at(Some(place))
    }

    /// Deploys the stack to a swarm of its own. The error is the finding that says why it does not
    /// run.
    fn deploy(&self, options: &LintOptions) -> Result<LintSwarm, Box<RatedFinding>> {
        let swarm = LintSwarm::deploy(&[self], options).map_err(|why| {
            let message = message::not_checked(&options.mask.text(&why));
            let finding = finding_of_stack(FindingKind::NotChecked, message);
            let place = self.place(&self.deployment().files[0], 1);
            Box::new(
                RatedFinding::from(finding)
                    .on_ground(FindingGround::Seen)
                    .at(Some(place)),
            )
        })?;

        match &swarm.failures[0] {
            Some(line) => Err(Box::new(self.refusal(line, options))),
            None => Ok(swarm),
        }
    }

    pub(super) fn place(&self, path: &str, line: u32) -> FileLocation {
        FileLocation {
            file: self.project.relative(path),
            line: Some(line),
        }
    }
}

/// Returns a finding that is about a whole stack, and so names no service.
fn finding_of_stack(kind: FindingKind, message: Message) -> SwarmFinding {
    SwarmFinding::new(kind, "", message)
}

/// Returns a project with only one stack of `whole`, its files, and these variables.
fn project_of_stack(
    whole: &StackProject,
    stack: &Deployment,
    variables: &[(String, String)],
) -> StackProject {
    let mut project = StackProject::new(&whole.folder, variables);
    project.stacks.push(stack.clone());
    project.guessed_names.clone_from(&whole.guessed_names);
    project.facts.clone_from(&whole.facts);
    project.engine = whole.engine;
    project.shared_files.clone_from(&whole.shared_files);

    // Copy the stack's files and those that they name, and which of them are only placeholders.
    let referred = compose::file_uses(&whole.client, &stack.files);
    for path in stack.files.iter().chain(referred.keys()) {
        if let Some(text) = whole.files.get(path) {
            project.give(path, text.clone());
        }
    }
    project.stand_ins = whole
        .stand_ins
        .iter()
        .filter(|(path, _)| referred.contains_key(path))
        .cloned()
        .collect();

    // A path with an unset variable names a file that could not be read, and may well exist.
    let mut unread = compose::file_uses(&project.client, &stack.files);
    unread.retain(|path, _| !referred.contains_key(path));
    project.missing = unread.into_iter().collect();
    project.add_placeholder_files(&ParsedScenario::default(), &FILE_USES);
    project
}

/// A swarm on which stacks were deployed, and which has settled.
pub(super) struct LintSwarm {
    pub(super) cluster: ParsedScenario,
    pub(super) simulation: Simulation,
    /// For each stack, the command that has failed to deploy it.
    pub(super) failures: Vec<Option<Arc<FailedLine>>>,
}

impl LintSwarm {
    /// Deploys stacks in this order. The error says why no swarm could be made for them.
    pub(super) fn deploy(stacks: &[&LoneStack], options: &LintOptions) -> Result<Self, String> {
        let cluster = generate_cluster(stacks, options)?;
        let run = RunOptions {
            untraced: true,
            forget_past: true,
            ..RunOptions::default()
        };
        let mut simulation = Simulation::start(&cluster, &run).map_err(|it| it.to_string())?;

        let failures = stacks
            .iter()
            .map(|stack| run_line(&mut simulation, &cluster, &stack.deploy_line(&cluster)))
            .collect();
        settle(&mut simulation);

        match simulation.over_budget() {
            Some((_, why)) => Err(why),
            None => Ok(Self {
                cluster,
                simulation,
                failures,
            }),
        }
    }
}

/// Generates a cluster with the nodes, external objects, files and variables that stacks need.
fn generate_cluster(
    stacks: &[&LoneStack],
    options: &LintOptions,
) -> Result<ParsedScenario, String> {
    let mut specs = Vec::new();
    let mut pinned_by_fix = Vec::new();
    for lone in stacks {
        let Deployment { stack, files, .. } = lone.deployment();
        specs.extend(plan::specs_of(&lone.project.client, stack, files));
        pinned_by_fix.extend_from_slice(&lone.project.pinned_by_fix);
    }
    let (mut cluster, _) =
        cluster_for(&specs, &options.node_source, &pinned_by_fix).map_err(|it| it.to_string())?;
    cluster.set_mask(options.mask.clone());

    let mut created_networks = Vec::new();
    for lone in stacks {
        let client = &lone.project.client;
        let deployment = lone.deployment();
        plan::assume_external(&mut cluster, client, &deployment.files, &created_networks);
        let networks = deployment.networks(client).created;
        created_networks.extend(networks);
        cluster.files.extend(lone.project.files.clone());
        lone.project.apply_facts_to(&mut cluster);
    }

    // The caller's variables are the same for all stacks.
    if let Some(first) = stacks.first() {
        cluster.environment.extend(first.variables.clone());
    }
    Ok(cluster)
}

/// Types a line at the first manager, and waits for its end. Returns it if it has failed.
pub(super) fn run_line(
    simulation: &mut Simulation,
    cluster: &ParsedScenario,
    line: &str,
) -> Option<Arc<FailedLine>> {
    let failed_count = simulation.failed_lines().len();
    let process = simulation.type_line(cluster.first_manager(), line);
    simulation.run_while(watch_limit(simulation), |it| it.is_waiting(process));
    simulation.failed_lines().get(failed_count).cloned()
}

pub(super) fn settle(simulation: &mut Simulation) {
    simulation.run_while(watch_limit(simulation), |run| {
        !run.is_quiet() && !run.has_only_endless_loops()
    });
}

fn watch_limit(simulation: &Simulation) -> RunLimit {
    RunLimit::until(simulation.moment().time + WATCH_NS)
}

/// A stack on a swarm of its own.
pub(super) struct DeployedStack {
    pub(super) lone: LoneStack,
    /// The error is the finding that says why the stack does not run.
    pub(super) swarm: Result<LintSwarm, Box<RatedFinding>>,
}

impl DeployedStack {
    /// Deploys a stack with placeholders for its unset variables. If docker refuses those, the
    /// variables stay empty.
    pub(super) fn deploy(mut lone: LoneStack, options: &LintOptions) -> Self {
        lone.project.node_source = Some(options.node_source.clone());

        let swarm = lone.deploy(options);
        if swarm.is_err() && !lone.placeholders.is_empty() {
            let with_empty_variables = Self::deploy(lone.without_placeholders(), options);
            if with_empty_variables.swarm.is_ok() {
                return with_empty_variables;
            }
        }
        Self { lone, swarm }
    }
}
