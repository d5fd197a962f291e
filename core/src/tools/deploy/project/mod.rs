//! A user's stack files as the input of `lint`, `plan`, `check`, `maintain`, `size` and `sweep`.
//!
//! `files` groups the files into stacks, `refusals` handles stacks that docker refuses, and
//! `cluster` generates a swarm. `review` relates each finding to the files, `guesses` excuses the
//! mistakes that rest on a guess, and `check_review` adds what `lint` knows to a check. `changes`
//! repeats a command with a remedy, and `stack_edits` writes the remedy as YAML. `plans` plans
//! several stacks. `conclusion` has [`conclude_reviewed`], which gives a library's search the same
//! review. For the playground, `page_files` reads what is dropped, `page_report` has the report of
//! a check, `page_stories` that of a search for sequences, and `page_fixes` the fixes of both.
//! `lint_kinds` lists what `lint` reports. `facts` reads what the owner has stated in
//! `.swarmlab.yaml`, and `ignores` what the owner accepts there and in comments.

mod changes;
mod check_review;
pub(super) mod cluster;
mod conclusion;
mod facts;
mod files;
mod guesses;
pub(super) mod ignores;
pub(crate) mod lint_kinds;
mod page_files;
mod page_fixes;
mod page_report;
mod page_stories;
mod plans;
pub(super) mod refusals;
mod review;
mod shared_files;
pub(super) mod stack_edits;

pub use conclusion::{add_mistakes_of_scenario, conclude_reviewed};
pub use facts::ProjectFacts;
pub use files::{ProjectFile, is_stack_candidate, is_stack_file};
pub use page_files::{DroppedStack, FOLDER_DEPTH_MAX, FOREIGN_FOLDERS};
#[cfg(feature = "schema")]
pub(crate) use page_fixes::FixesView;
pub use page_report::CheckedInput;
pub(crate) use page_report::FindingView;
#[cfg(feature = "schema")]
pub(crate) use page_report::{ReportView, StackMistake};
pub use page_stories::{StoriesView, StorySearch};
pub use review::{ReportSubject, StackReview};

use std::fmt::Write as _;

use crate::base::collections::{BTreeMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::placeholder;
use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::docker::compose::{self, FileUse};
use crate::run::mask::KnownValues;
use crate::run::report::verdict::{Assumption, AssumptionKind, Verdict};
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::run::simulation::{RunLimit, RunOptions, Simulation};
use crate::shell::{HostShells, absolute, directory, quoted};
use crate::state::engine::EngineRelease;
use crate::state::message::listed;
use crate::tools::deploy::plan::{self, Deployment, PlanOptions, SettledCluster};

/// The placeholder content of a secret or a config whose file is missing.
pub(super) const MISSING_FILE_PLACEHOLDER: &str = "stand-in-for-a-missing-file\n";
/// How long [`StackProject::list_when_started`] waits for a deployment to settle.
const START_WAIT_NS: u64 = 3 * MINUTE;

/// Stacks with their files and the caller's variables. Add the files, call [`Self::read_further`],
/// and then choose the cluster.
#[derive(Clone, Debug, Default)]
pub struct StackProject {
    /// The current directory, to which reports are relative.
    pub(super) folder: String,
    /// The simulated docker client, which holds the variables and the files.
    pub(super) client: HostShells,
    pub(super) files: BTreeMap<String, String>,
    pub(super) stacks: Vec<Deployment>,
    pub(super) facts: Option<ProjectFacts>,
    /// The version of Docker that the caller has chosen. It wins over the owner's facts.
    pub(super) engine: Option<EngineRelease>,
    pub(super) shared_files: shared_files::SharedFiles,
    /// The first files of the stacks that were found in folders.
    pub(super) discovered: FlatSet<String>,
    /// The names of the stacks that the owner's facts state for a folder.
    stated_names: FlatSet<String>,
    /// The names of stacks that were made from the name of a file or a folder.
    pub(super) guessed_names: FlatSet<String>,
    /// The stack files in folders that are not deployed.
    left_out: Vec<String>,
    /// The stack files in folders whose stacks the owner has stated.
    beside_stated: Vec<String>,
    /// The files that were found in folders and skipped because they are only meant for Compose.
    for_compose: Vec<String>,
    /// The stacks of folders that docker refuses, each with the reason.
    refused: Vec<(Deployment, refusals::StackRefusal)>,
    /// An error for each file of a folder that cannot be read.
    unreadable: FlatSet<String>,
    /// The links and folders in which no stack files were looked for.
    unsearched: Vec<String>,
    makes_up_variables: bool,
    /// Whether each version of a stack in a folder is taken as a stack of its own, if it can be
    /// deployed alone.
    takes_versions: bool,
    made_up_variables: Vec<String>,
    /// The files that the stacks refer to but that do not exist.
    pub(super) missing: Vec<(String, FileUse)>,
    /// The missing files that were replaced by a placeholder.
    pub(super) stand_ins: Vec<(String, FileUse)>,
    /// The files whose content the cluster has only with placeholders.
    saved_contents: Vec<String>,
    /// A `.env` beside a stack file.
    dot_env: Option<String>,
    /// The names of the variables that the user's cluster scenario or the command line sets.
    set_elsewhere: FlatSet<String>,
    /// A one-line description of the cluster, if it was generated.
    made_up: Option<String>,
    /// What was known about the nodes, if they were generated.
    pub(super) node_source: Option<cluster::NodeSource>,
    /// The nodes of the generated cluster.
    generated_nodes: Vec<NodeSetup>,
    /// The services that a fix has pinned. Its command gives the label to one node only.
    pub(super) pinned_by_fix: Vec<String>,
}

impl StackProject {
    /// A project without files. `folder` is the absolute path of the current directory.
    pub fn new(folder: &str, variables: &[(String, String)]) -> Self {
        let mut project = Self {
            folder: folder.to_owned(),
            ..Self::default()
        };
        for (name, value) in variables {
            project.client.set_variable(name, value.as_str());
        }
        project
    }

    /// Returns all stacks of the project, including those that are left out because docker refuses
    /// them.
    pub fn all_stacks(&self) -> impl Iterator<Item = &Deployment> {
        self.stacks
            .iter()
            .chain(self.refused.iter().map(|(stack, _)| stack))
    }

    /// Whether the name of a stack was made from that of a file or a folder.
    pub fn has_guessed_name(&self, stack: &Deployment) -> bool {
        self.guessed_names.contains(&stack.stack)
    }

    /// Returns a docker client that has the project's files and variables.
    pub const fn client(&self) -> &HostShells {
        &self.client
    }

    /// Adds the values in the project's files to those that reports mask. Generated placeholder
    /// values stay visible.
    pub fn add_values_to(&self, values: &mut KnownValues) {
        for stack in self.all_stacks() {
            values.add_stack(&self.client, &stack.files, &stack.stack);
        }
        for name in &self.made_up_variables {
            values.keep(name);
            values.show(
                name,
                self.client.variable(name).map(str::to_owned).as_slice(),
            );
        }
    }

    /// Whether the project's cluster was generated.
    pub const fn is_made_up(&self) -> bool {
        self.made_up.is_some()
    }

    /// Returns a message for each stack of a folder that is left out, because docker refuses it or
    /// its file cannot be read.
    pub fn refusals(&self) -> impl Iterator<Item = &str> {
        self.refused
            .iter()
            .map(|(_, refusal)| &refusal.text)
            .chain(&self.unreadable)
            .map(String::as_str)
    }

    /// Stores a file under its absolute path, in the project and in its docker client.
    pub(super) fn give(&mut self, path: &str, text: String) {
        self.client.give(path, text.as_str());
        self.files.insert(path.to_owned(), text);
    }

    /// Returns the paths of the files that the stacks use as secrets.
    pub fn secret_files(&self) -> Vec<String> {
        self.stacks
            .iter()
            .flat_map(|stack| compose::file_uses(&self.client, &stack.files))
            .filter(|(_, usage)| *usage == FileUse::Secret)
            .map(|(path, _)| path)
            .collect()
    }

    /// Adds the files that the stack files refer to, and names the stacks that have no name yet.
    /// `read` returns the text of a file, if it exists.
    pub fn read_further(
        &mut self,
        read: &dyn Fn(&str) -> Result<Option<String>, String>,
        exists: &dyn Fn(&str) -> bool,
    ) -> Result<(), String> {
        for stack in self.stacks.clone() {
            for (path, usage) in compose::file_uses(&self.client, &stack.files) {
                match read(&path)? {
                    // Before the deployment would refuse it, each of its values would be masked.
                    Some(text)
                        if usage == FileUse::Variables
                            && text.len() > compose::ENV_FILE_BYTES_MAX =>
                    {
                        return Err(compose::env_file_too_large(&self.relative(&path)));
                    }
                    Some(text) => self.give(&path, text),
                    None => self.missing.push((path, usage)),
                }
            }

            let dot_env = absolute(directory(&stack.files[0]), ".env");
            if self.dot_env.is_none()
                && exists(&dot_env)
                && !compose::unset_variables(&self.client, &stack.files).is_empty()
            {
                self.dot_env = Some(dot_env);
            }
        }

        self.name_stacks();
        self.shared_files = shared_files::SharedFiles::new(self);
        Ok(())
    }

    /// Adds the project's files and variables to a cluster that the user supplied.
    pub fn place_on(&mut self, cluster: &mut ParsedScenario) {
        self.set_elsewhere
            .extend(cluster.environment.keys().cloned());
        // Only secrets get placeholders. An empty env file would show as a change of the running
        // services.
        self.add_placeholder_files(cluster, &[FileUse::Secret]);
        self.take_saved_contents(cluster);
        self.share_with(cluster);
        for stack in &mut self.stacks {
            stack.assumed = plan::assume_unread(cluster, &self.client, &stack.files);
        }
    }

    /// Like [`Self::place_on`], but for a cluster that the caller generates, as `size` does.
    /// Missing env files also get placeholders, and so do unset variables if that is allowed.
    pub fn place_on_new(&mut self, cluster: &mut ParsedScenario) {
        self.add_placeholder_files(cluster, &[FileUse::Secret, FileUse::Variables]);
        if self.makes_up_variables {
            self.generate_unset_variables();
        }
        self.share_with(cluster);
    }

    /// Creates placeholders for the missing files that have one of these uses.
    pub(super) fn add_placeholder_files(&mut self, cluster: &ParsedScenario, uses: &[FileUse]) {
        for (path, usage) in std::mem::take(&mut self.missing) {
            if !uses.contains(&usage) {
                continue;
            }

            // Prefer the cluster's copy of the file, because docker refuses to change the content
            // of an existing secret.
            let cluster_copy = cluster
                .files
                .get(&path)
                .or(cluster.files.get(&self.relative(&path)));
            let text = match cluster_copy {
                Some(text) => text.as_str(),
                None if usage == FileUse::Variables => "",
                None => MISSING_FILE_PLACEHOLDER,
            };
            self.give(&path, text.to_owned());
            self.stand_ins.push((path, usage));
        }
    }

    /// Takes a cluster's copy of a secret or a config if that was saved with placeholders, and may
    /// stand for the project's file. Docker would refuse any other content.
    fn take_saved_contents(&mut self, cluster: &ParsedScenario) {
        for stack in self.stacks.clone() {
            for (path, usage) in compose::file_uses(&self.client, &stack.files) {
                if usage != FileUse::Variables
                    && let Some(saved) = cluster.files.get(&self.relative(&path))
                    && let Some(real) = self.files.get(&path)
                    && placeholder::find_all(real).next().is_none()
                    && placeholder::fits(saved, real, &|_, _| true)
                {
                    self.give(&path, saved.clone());
                    self.saved_contents.push(path);
                }
            }
        }
    }

    /// Decides which stacks are deployed and in which order, and gives the cluster their files,
    /// their variables and the chosen engine.
    fn share_with(&mut self, cluster: &mut ParsedScenario) {
        self.skip_files_for_compose();
        self.leave_out_refused();
        self.stacks = Deployment::in_order(&self.stacks, &self.client);
        plan::share_variables(cluster, &self.client);
        cluster.files.extend(self.files.clone());
        self.apply_facts_to(cluster);
    }

    /// The cluster with the deployment of all stacks as its last step. `varied` are variables that
    /// the caller is going to set in the scenario.
    pub fn deployed_on(
        &self,
        cluster: &ParsedScenario,
        options: &RunOptions,
        varied: &[&str],
    ) -> Result<ParsedScenario, Diagnostics> {
        let mut simulation = SettledCluster::of(cluster, options)?.simulation;
        let mut scenario = cluster.clone();

        // Export the caller's variables, except those that the scenario is going to set.
        let mut caller = HostShells::default();
        for (name, value) in self.client.shell().variables() {
            if !varied.contains(&name) {
                caller.set_variable(name, value);
            }
        }
        for (path, text) in &self.files {
            caller.give(path, text.as_str());
        }
        for stack in &self.stacks {
            plan::override_variables(&mut simulation, &mut scenario, stack, &caller);
        }

        let names: Vec<&str> = self.stacks.iter().map(|it| it.stack.as_str()).collect();
        scenario.title = Some(format!("Stack {}", listed(&names)));
        Ok(self.rehearsal(&scenario, &PlanOptions::default(), simulation.moment().time))
    }

    fn rehearsal(
        &self,
        cluster: &ParsedScenario,
        options: &PlanOptions,
        at: SimTime,
    ) -> ParsedScenario {
        let mut scenario = plan::rehearsal_of(&self.stacks, cluster, options, at, &self.folder);

        // `rehearsal_of` drops unused variables. Put back those set by the user's cluster scenario
        // or the command line.
        for (name, value) in &cluster.environment {
            if self.set_elsewhere.contains(name) {
                scenario.environment.insert(name.clone(), value.clone());
            }
        }
        scenario
    }

    /// Appends a `docker service ls` step at the time when the deployment has settled, or after
    /// three minutes. A step that is added later without a time then finds the services running.
    pub fn list_when_started(
        deployment: &mut ParsedScenario,
        options: &RunOptions,
    ) -> Result<(), Diagnostics> {
        let deployed_at = deployment.last_step_at();
        let without_traffic = deployment.edited(|scenario| {
            scenario.until = None;
            scenario.traffic = Vec::new();
        });
        let mut run = Simulation::start(&without_traffic, options)?;
        let limit = RunLimit::until(deployed_at + START_WAIT_NS);
        run.run_while(limit, |run| !run.is_settled());

        let settled_at = run.moment().time.max(deployed_at);
        let at = SimTime((settled_at.as_nanos() + 1).next_multiple_of(SECOND));
        deployment.add_command(at, None, "docker service ls".to_owned());
        Ok(())
    }

    /// Returns the assumptions that apply to every report on this project.
    pub fn assumed(&self) -> Vec<Assumption> {
        let mut verdict = Verdict::empty();
        verdict.assume(AssumptionKind::Cluster, self.made_up.clone());
        self.assume_about_variables(&mut verdict);
        self.assume_about_files(&mut verdict);
        verdict.assume(
            AssumptionKind::Existing,
            self.stacks.iter().flat_map(|it| it.assumed.clone()),
        );
        verdict.assumed
    }

    /// Adds assumptions for unset variables, made-up values and stray dollar signs in the stack
    /// files.
    fn assume_about_variables(&self, verdict: &mut Verdict) {
        // A variable that the cluster or the command line sets does not count as unset.
        let mut client = self.client.clone();
        for name in &self.set_elsewhere {
            if self.client.variable(name).is_none() {
                client.set_variable(name, "");
            }
        }

        let unset = self
            .all_stacks()
            .flat_map(|it| compose::unset_variables(&client, &it.files));
        verdict.assume(AssumptionKind::Variable, unset);
        verdict.assume(
            AssumptionKind::MadeUpVariable,
            self.made_up_variables.clone(),
        );

        if let Some(assumption) = verdict.assumed.iter_mut().find(|it| it.is_of_variables()) {
            if let Some(path) = &self.dot_env {
                assumption.remedy = self.advice_to_source(path);
            }
            if self.facts.is_some() {
                let file = ProjectFacts::FILE_NAME;
                let _ = write!(
                    assumption.remedy,
                    ", or state them under `environment` in {file}"
                );
            }
        }

        let dollars = self.all_stacks().flat_map(|it| &it.files).flat_map(|file| {
            let lines = compose::stray_dollar_lines(&client, file).into_iter();
            lines.map(|line| format!("{}:{line}", self.relative(file)))
        });
        verdict.assume(AssumptionKind::Dollar, dollars);
    }

    /// Returns the advice to export the variables of the `.env` file at `path`.
    fn advice_to_source(&self, path: &str) -> String {
        // Keep a leading `./`, because the shell's `.` looks for a bare name in `PATH`.
        let path = match path.strip_prefix(&self.folder) {
            Some(inside) if inside.starts_with('/') => quoted(&format!(".{inside}")),
            _ => quoted(path),
        };
        format!("`docker stack deploy` does not read .env: run `set -a; . {path}` first")
    }

    fn assume_about_files(&self, verdict: &mut Verdict) {
        verdict.assume(
            AssumptionKind::Content,
            self.saved_contents.iter().map(|it| self.relative(it)),
        );
        verdict.assume(
            AssumptionKind::StandIn,
            self.stand_ins.iter().map(|(path, _)| self.relative(path)),
        );
        verdict.assume(
            AssumptionKind::OtherFiles,
            self.left_out.iter().map(|it| self.relative(it)),
        );
        verdict.assume(AssumptionKind::Unstated, self.unstated_files());
        verdict.assume(
            AssumptionKind::ComposeFiles,
            self.for_compose.iter().map(|it| self.relative(it)),
        );
        verdict.assume(
            AssumptionKind::Unsearched,
            self.unsearched.iter().map(|it| self.relative(it)),
        );
    }

    /// A text with its paths relative to the current directory.
    pub(super) fn relative(&self, text: &str) -> String {
        match self.folder.as_str() {
            "/" => text.to_owned(),
            folder => text.replace(&format!("{folder}/"), ""),
        }
    }
}
