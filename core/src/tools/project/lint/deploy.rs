//! Deploys stacks to a swarm that is generated for them. A stack has variables of its own, so that
//! a value which is made up for one changes no other.

use std::sync::Arc;

use super::LintOptions;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::docker::cli::Failure;
use crate::docker::compose::{self, ComposeError, FileUse, Purpose, StackText};
use crate::run::report::document::FileLocation;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{FailedLine, RunLimit, RunOptions, Simulation};
use crate::shell::{absolute, directory, quoted};
use crate::state::message::finding as message;
use crate::tools::plan::{self, Deployment, PlanOptions, WATCH_NS};
use crate::tools::project::StackProject;
use crate::tools::project::cluster::cluster_for;
use crate::tools::project::refusals::stand_in;

/// What a made-up word begins with, so that it can be told from the words of the files.
const PLACEHOLDER_PREFIX: &str = "unset-";

/// All files that a stack names get a stand-in if they are missing, so that the rest of it can be
/// checked.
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
}

impl LoneStack {
    /// `placeholder_count` counts the placeholders of all stacks, so that no two get the same port.
    pub(super) fn of(
        whole: &StackProject,
        stack: &Deployment,
        placeholder_count: &mut usize,
    ) -> Self {
        let variables = whole.client.shell().variables();
        let variables: Vec<_> = variables
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect();
        let (mut incomplete, _) = compose::stack_texts(&whole.client, &stack.files);
        incomplete.retain(|it| it.empty_variables().next().is_some());
        let unset: FlatSet<&String> = incomplete.iter().flat_map(StackText::unset).collect();
        let placeholders = unset.into_iter().map(|name| {
            *placeholder_count += 1;
            (
                name.clone(),
                stand_in(name, PLACEHOLDER_PREFIX, &incomplete, *placeholder_count),
            )
        });
        let placeholders: Vec<_> = placeholders.collect();
        let mut project =
            StackProject::new(&whole.folder, &[&variables[..], &placeholders].concat());
        project.stacks.push(stack.clone());
        project.guessed_names.clone_from(&whole.guessed_names);
        project.facts.clone_from(&whole.facts);
        project.shared_files.clone_from(&whole.shared_files);
        let named = compose::file_uses(&whole.client, &stack.files);
        for path in stack.files.iter().chain(named.keys()) {
            if let Some(text) = whole.files.get(path) {
                project.give(path, text.clone());
            }
        }
        project.stand_ins = (whole.stand_ins.iter())
            .filter(|it| named.contains_key(&it.0))
            .cloned()
            .collect();
        // A path with an unset variable names a file that could not be read, and may well exist.
        let mut unread = compose::file_uses(&project.client, &stack.files);
        unread.retain(|path, _| !named.contains_key(path));
        project.missing = unread.into_iter().collect();
        project.add_placeholder_files(&ParsedScenario::default(), &FILE_USES);
        Self {
            project,
            variables,
            placeholders,
            incomplete,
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
        let is_port = |value: &str| value.len() == 5 && value.parse::<u16>().is_ok();
        let mut all: Vec<_> = (self.placeholders.iter())
            .filter(|it| it.1.contains(PLACEHOLDER_PREFIX) || is_port(&it.1))
            .collect();
        all.order_by_key(|it| std::cmp::Reverse(it.1.len()));
        all.iter().fold(text.to_owned(), |text, (name, value)| {
            text.replace(value, &format!("${{{name}}}"))
        })
    }

    /// Returns the unset variables whose placeholder word or path is in a text.
    pub(super) fn placeholder_variables_in<'s>(
        &'s self,
        text: &'s str,
    ) -> impl Iterator<Item = &'s String> {
        let used = self
            .placeholders
            .iter()
            .filter(|it| it.1.contains(PLACEHOLDER_PREFIX) && text.contains(&it.1));
        used.map(|it| &it.0)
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
        let mut services = config.services.iter();
        compose::require_images(&config)
            .err()
            .or_else(|| services.find_map(|it| compose::convert_service(stack, it, &config).err()))
    }

    /// Returns the finding for a failed deployment. It is a mistake unless a placeholder or the
    /// simulator may be to blame.
    fn refusal(&self, line: &FailedLine, options: &LintOptions) -> RatedFinding {
        let (line, error) = (line.masked(&options.mask), self.file_error());
        let text = self
            .project
            .relative(&line.error.split_whitespace().collect::<Vec<_>>().join(" "));
        let refused = error
            .as_ref()
            .filter(|it| !it.file.is_empty())
            .and_then(|it| Some((&it.file, it.span?.line)));
        let (file, number) = refused
            .filter(|it| it.1 > 0)
            .unwrap_or((&self.deployment().files[0], 1));
        let place = self.place(file, number);
        // No value mends a `$` that docker cannot read.
        let blamed = self
            .incomplete
            .iter()
            .filter(|it| it.line == number && !it.is_refused)
            .flat_map(StackText::unset);
        let unset: FlatSet<String> = blamed
            .chain(self.placeholder_variables_in(&text))
            .cloned()
            .collect();
        let unset: Vec<String> = unset.into_iter().collect();
        let (kind, message) = match &unset[..] {
            [] if line.failure != Some(Failure::NotSimulated) => {
                (FindingKind::Refused, message::refused(&text))
            }
            [] => (FindingKind::NotChecked, message::not_checked(&text)),
            _ => (
                FindingKind::NotChecked,
                message::for_lack_of(message::not_checked(&text), &unset),
            ),
        };
        let help = error.map_or(line.hint, |it| {
            it.help.map(|it| options.mask.text(&it).into_owned())
        });
        let finding = SwarmFinding {
            remedy: help
                .filter(|_| unset.is_empty())
                .map(|it| message::hint(&self.project.relative(&it))),
            ..SwarmFinding::new(kind, "", message)
        };
        RatedFinding::from(finding)
            .failing(kind == FindingKind::Refused)
            .at(Some(place))
    }

    /// Returns docker's refusal for each config whose file is missing, unless its path has an unset
    /// variable.
    pub(super) fn missing_configs(&self) -> Vec<RatedFinding> {
        let (files, mut found) = (&self.deployment().files, Vec::new());
        let missing = || {
            self.project
                .stand_ins
                .iter()
                .filter(|it| it.1 == FileUse::Config)
        };
        for file in files.iter().filter(|_| missing().next().is_some()) {
            for text in compose::stack_texts(&self.project.client, std::slice::from_ref(file)).0 {
                let path = absolute(directory(&files[0]), &text.expanded);
                if text.path.first().is_some_and(|it| it == "configs")
                    && missing().any(|it| it.0 == path)
                    && self.placeholder_variables_in(&path).next().is_none()
                {
                    let error = format!(
                        "open {}: no such file or directory",
                        self.project.relative(&path)
                    );
                    let mut finding =
                        SwarmFinding::new(FindingKind::Refused, "", message::refused(&error));
                    finding.remedy = Some(message::create_config());
                    found.push(
                        RatedFinding::from(finding)
                            .failing(true)
                            .at(Some(self.place(file, text.line))),
                    );
                }
            }
        }
        found
    }

    pub(super) fn place(&self, path: &str, line: u32) -> FileLocation {
        FileLocation {
            file: self.project.relative(path),
            line: Some(line),
        }
    }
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
    pub(super) fn of(stacks: &[&LoneStack], options: &LintOptions) -> Result<Self, String> {
        let parts = || {
            stacks
                .iter()
                .map(|it| (&it.project.client, it.deployment()))
        };
        let specs: Vec<_> = parts()
            .flat_map(|(client, it)| plan::specs_of(client, &it.stack, &it.files))
            .collect();
        let (mut cluster, _) =
            cluster_for(&specs, options.nodes, options.node_size).map_err(|it| it.to_string())?;
        cluster.set_mask(options.mask.clone());
        let mut created = Vec::new();
        for stack in stacks {
            let (client, deployment) = (&stack.project.client, stack.deployment());
            plan::assume_external(&mut cluster, client, &deployment.files, &created);
            created.extend(deployment.networks(client).0);
            cluster.files.extend(stack.project.files.clone());
        }
        cluster
            .environment
            .extend(stacks.iter().take(1).flat_map(|it| it.variables.clone()));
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
    simulation.run_while(watch_limit(simulation), |it| {
        !it.is_quiet() && !it.has_only_endless_loops()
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
    pub(super) fn of(mut lone: LoneStack, options: &LintOptions) -> Self {
        lone.project.is_sound = options.nodes.is_none();
        lone.project.node_size = Some(options.node_size);
        let swarm = match LintSwarm::of(&[&lone], options) {
            Ok(swarm) => match &swarm.failures[0] {
                Some(line) => Err(lone.refusal(line, options)),
                None => Ok(swarm),
            },
            Err(why) => {
                let finding = SwarmFinding::new(
                    FindingKind::NotChecked,
                    "",
                    message::not_checked(&options.mask.text(&why)),
                );
                Err(RatedFinding::from(finding)
                    .at(Some(lone.place(&lone.deployment().files[0], 1))))
            }
        };
        let plain = (swarm.is_err() && !lone.placeholders.is_empty())
            .then(|| Self::of(lone.without_placeholders(), options));
        plain.filter(|it| it.swarm.is_ok()).unwrap_or(Self {
            lone,
            swarm: swarm.map_err(Box::new),
        })
    }
}
