//! A whole scenario file, and the one way to read and to write it.

use std::sync::Arc;

use serde::{Serialize, Serializer};

use super::commentary::Commentary;
use super::edit::EditError;
use super::edit::EditSequence;
use super::engines::ClusterEngines;
use super::setting::LaterSettings;
use super::{
    AllowedChange, Existing, Expectation, Lesson, MeasuredTopic, NodeSetup, OperationFilter,
    ScenarioFile, ScenarioVariant, Setting, Step, Timing, Translated, variant,
};
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::diagnostic::{Code, Diagnostics};
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;
use crate::base::yaml::{NodeRef, YamlDocument};
use crate::node::traffic::ClientSetup;
use crate::shell::HostShells;
use crate::state::chance::{ChoiceList, JoinOrder, Ties};
use crate::state::context::{ServiceOverrides, SharedPaths, ValueDigests, Workloads};
use crate::state::engine::Image;
use crate::state::model::{NodeRole, SpecEdit};

/// Everything that a scenario file says. All names are resolved, and all defaults filled in.
///
/// ```
/// use swarmlab_core::scenario::ParsedScenario;
///
/// let text = "cluster: {managers: 1}\noperations: {only: [maintain]}";
/// let (mut scenario, _warnings) = ParsedScenario::parse(text).unwrap();
/// scenario.seed = 7;
/// assert!(scenario.to_yaml().contains("maintain"));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ParsedScenario {
    /// The title.
    pub title: Option<String>,
    /// The description.
    pub description: Option<Translated>,
    /// The seed of all random numbers.
    pub seed: u64,
    /// How the scheduler chooses among equally good nodes, and how races end.
    pub ties: Ties,
    /// The end of the run. If absent, the run ends when nothing is left to do after the last step.
    pub until: Option<SimTime>,
    /// The machines. Those that are part of the swarm from the start joined in this order.
    pub nodes: Vec<NodeSetup>,
    /// How many old tasks are kept per slot, if not docker's default.
    pub task_history_limit: Option<i64>,
    /// Objects that exist in the swarm from the start, other than nodes.
    pub existing: Existing,
    /// The durations of simulated operations.
    pub timing: Timing,
    /// The images, by name as written.
    pub images: BTreeMap<String, Image>,
    /// Files that commands can read, by name as written.
    pub files: BTreeMap<String, String>,
    /// Environment variables of the shell in which commands run.
    pub environment: BTreeMap<String, String>,
    /// Simulated clients, in file order.
    pub traffic: Vec<ClientSetup>,
    /// The steps, in order of time.
    pub steps: Vec<Step>,
    /// What a learner is asked to do, if it is a lesson.
    pub lesson: Option<Lesson>,
    /// The expectations, in file order.
    pub expectations: Vec<Expectation>,
    /// Whether popular images behave as the real ones: the key `well_known_images`.
    pub uses_well_known_images: bool,
    /// The keys `engine` and `image_store`.
    pub(crate) engines: ClusterEngines,
    /// What is not left to the default or to the seed.
    pub choices: ChoiceList,
    /// Whether `ties: by-name` is written out, which asks a search for that one draw.
    pub(crate) fixes_ties: bool,
    /// The key `cluster.join_order`.
    pub(crate) join_order: Option<JoinOrder>,
    /// The key `cluster.shared_paths`.
    pub(crate) shared_paths: SharedPaths,
    /// The key `cluster.digests`.
    pub(crate) digests: Arc<ValueDigests>,
    /// The key `workloads`.
    pub(crate) workloads: Workloads,
    /// Changes to the services with these names, with which a remedy is tested. No file has them.
    pub(crate) edits: Vec<(String, SpecEdit)>,
    /// What reports about it hide. No file has it.
    pub(crate) mask: ValueMask,
    pub(crate) overrides: ServiceOverrides,
    pub(crate) variants: Vec<ScenarioVariant>,
    pub(crate) hides_outcomes: bool,
    pub(crate) measure: Vec<MeasuredTopic>,
    pub(crate) commentary: Commentary,
    pub(crate) operations: OperationFilter,
}

/// The text of a scenario file, with values that override those in it. Any `&str` converts to one
/// without.
#[derive(Clone, Copy, Debug)]
pub struct ScenarioText<'t> {
    text: &'t str,
    settings: &'t [Setting],
    /// The settings that are varied: those of all variants of an experiment, or of a run of a
    /// sweep.
    alternatives: &'t [Setting],
    files: &'t BTreeMap<String, String>,
    /// Whether the settings are the author's, from a variant of the file.
    is_variant: bool,
}

impl<'t> ScenarioText<'t> {
    /// A text with overrides. Errors about one of these have no position in the text: see
    /// [`Setting::is_meant`].
    pub const fn new(text: &'t str, settings: &'t [Setting]) -> Self {
        static NO_FILES: BTreeMap<String, String> = BTreeMap::new();
        Self {
            text,
            settings,
            alternatives: &[],
            files: &NO_FILES,
            is_variant: false,
        }
    }

    /// Gives the scenario these files, unless it has its own, so that the settings can name their
    /// variables and services.
    #[must_use]
    pub const fn beside(self, files: &'t BTreeMap<String, String>) -> Self {
        Self { files, ..self }
    }

    /// Names the settings that are varied. The others may then describe the images that only these
    /// use.
    pub(crate) const fn among(self, alternatives: &'t [Setting]) -> Self {
        Self {
            alternatives,
            ..self
        }
    }

    /// Takes the settings as those of a variant, which keeps the question and the notes.
    pub(super) const fn for_variant(self) -> Self {
        Self {
            is_variant: true,
            ..self
        }
    }

    fn parse(self) -> Result<(ParsedScenario, Diagnostics), Diagnostics> {
        let mut document = YamlDocument::parse(self.text)?;
        let mut later = LaterSettings::default();
        let all_settings = [self.settings, self.alternatives].concat();
        for setting in self.settings {
            setting.put_into(&mut document, self.files, &all_settings, &mut later)?;
            if self.alternatives.contains(setting) {
                later.mark_as_varied(setting);
            }
        }

        let mut diagnostics = Diagnostics::new();
        let file: Option<ScenarioFile> = document.decode(&mut diagnostics);
        let parsed =
            file.map(|file| self.resolve(&file, document.root(), &later, &mut diagnostics));

        diagnostics.sort();
        match parsed {
            Some(parsed) if !diagnostics.has_errors() => Ok((parsed, diagnostics)),
            _ => Err(diagnostics),
        }
    }

    /// Converts the decoded file, and applies the settings that could not be made in its text.
    fn resolve(
        self,
        file: &ScenarioFile,
        root: NodeRef<'_>,
        later: &LaterSettings,
        diagnostics: &mut Diagnostics,
    ) -> ParsedScenario {
        let mut parsed = super::from_file(file, root, diagnostics);

        // A change may name a service of a stack file.
        for (name, content) in self.files {
            parsed
                .files
                .entry(name.clone())
                .or_insert_with(|| content.clone());
        }

        let has_changes = !self.settings.is_empty() || !file.variants.is_empty();
        if has_changes
            && !diagnostics.has_errors()
            && let Err(error) = parsed.apply_edits_and_variants(file, root, later, diagnostics)
        {
            diagnostics.push(error.at(Setting::place(self.text)));
        }

        if !self.is_variant && !self.settings.iter().all(Setting::selects_variant) {
            parsed.drop_commentary();
            if later.sets_seed {
                parsed.mark_seed_as_given();
            }
        }
        parsed
    }
}

impl<'t, T: AsRef<str> + ?Sized> From<&'t T> for ScenarioText<'t> {
    fn from(text: &'t T) -> Self {
        Self::new(text.as_ref(), &[])
    }
}

impl ParsedScenario {
    /// Parses a scenario file. Returns it with its warnings, or as many errors as can be found at
    /// once, sorted by position.
    pub fn parse<'t>(
        text: impl Into<ScenarioText<'t>>,
    ) -> Result<(Self, Diagnostics), Diagnostics> {
        text.into().parse()
    }

    /// Applies the settings that could not be put into the YAML tree, and reads the variants, which
    /// build on the result. With `variant=NAME`, the scenario becomes that variant.
    ///
    /// An error in a setting is returned, since it has no place in the file. Errors in the variants
    /// go to `diagnostics`.
    fn apply_edits_and_variants(
        &mut self,
        file: &ScenarioFile,
        root: NodeRef<'_>,
        later: &LaterSettings,
        diagnostics: &mut Diagnostics,
    ) -> Result<(), EditError> {
        let manager_count_in_text = self.manager_count();

        // The changes of the variant that `variant=NAME` selects take the place of that setting. So
        // the order is: the settings before it, the variant's changes, the settings after it.
        let chosen = later.variant.as_ref();
        let (edits_before, edits_after) = later.split_at_variant();

        // A sequence lets a change name a node that only a later change adds.
        let mut sequence = EditSequence::default();
        for edit in edits_before {
            sequence.apply(edit, self)?;
        }

        if let Some(tree) = root.get("variants")
            && !file.variants.is_empty()
        {
            // A change of a missing machine passes to the variants, which may add it.
            let inherited = sequence.take_postponed();
            self.variants =
                variant::from_file(&file.variants, tree, self, &inherited, chosen, diagnostics);
        }

        if let Some(chosen) = chosen
            && !diagnostics.has_errors()
        {
            *self = self.only_variant(&chosen.name)?;
            for edit in edits_after {
                sequence.apply(edit, self)?;
            }
        }

        self.check_edited_nodes(&sequence)?;

        // The warning about an even number of managers is based on the count before the changes.
        if self.manager_count() != manager_count_in_text {
            diagnostics.withdraw(Code::EvenManagers);
        }
        Ok(())
    }

    /// Fails if a change names a node that the scenario lacks, unless every variant adds the node.
    fn check_edited_nodes(&self, sequence: &EditSequence) -> Result<(), EditError> {
        for (edit, error) in sequence.errors(self) {
            let is_in_every_variant = !self.variants.is_empty()
                && self.plain_variants().all(|it| it.check_nodes(edit).is_ok());
            if !is_in_every_variant {
                return Err(error);
            }
        }
        Ok(())
    }

    fn manager_count(&self) -> usize {
        self.nodes
            .iter()
            .filter(|node| node.role == NodeRole::Manager)
            .count()
    }

    /// Writes YAML that parses to the same scenario. Comments, anchors and the order of steps with
    /// different times are lost.
    pub fn to_yaml(&self) -> String {
        serde_yaml::to_string(self).expect("plain data always serializes")
    }

    /// Hides values wherever a result about this scenario quotes a command, a spec or a program's
    /// output. Runs, their records and the files that are saved stay as they are.
    pub fn set_mask(&mut self, mask: ValueMask) {
        self.mask = mask;
    }

    /// A copy with changes.
    #[must_use]
    pub fn edited(&self, edit: impl FnOnce(&mut Self)) -> Self {
        let mut copy = self.clone();
        edit(&mut copy);
        copy
    }

    /// The files and environment variables that commands start with.
    pub fn client(&self) -> HostShells {
        let addresses = self
            .nodes
            .iter()
            .map(|node| (node.name.clone(), node.address.clone()));
        let mut client = HostShells::with_addresses(addresses.collect_tree());

        for (name, content) in &self.files {
            client.give(name, content.as_str());
        }
        for (name, value) in &self.environment {
            client.set_variable(name, value);
        }
        client
    }

    /// The node on which commands run by default; empty if there are no nodes.
    pub fn first_manager(&self) -> &str {
        super::first_manager(&self.nodes)
    }

    /// Returns the order in which the nodes joined. For an imported cluster it is unknown by
    /// default, because a snapshot does not show whether its leader has seen the nodes join.
    pub(crate) fn join_order_or_default(&self) -> JoinOrder {
        self.join_order.unwrap_or(match self.existing.snapshot {
            Some(_) => JoinOrder::Unknown,
            None => JoinOrder::AsListed,
        })
    }

    /// Whether the scenario is a lesson with a closed world.
    pub(crate) fn is_closed(&self) -> bool {
        self.lesson.as_ref().is_some_and(|it| it.is_closed)
    }

    /// Returns what the lesson lets a learner change.
    pub(crate) fn allowed_changes(&self) -> &[AllowedChange] {
        self.lesson.as_ref().map_or(&[], |it| &it.free)
    }

    /// Returns the stacks that the lesson deploys afresh, each with its file.
    pub(crate) fn lesson_stacks(&self) -> impl Iterator<Item = (&String, &String)> {
        self.lesson.iter().flat_map(|it| &it.stacks)
    }

    /// Whether popular images behave as the real ones.
    pub(crate) fn has_real_images(&self) -> bool {
        self.uses_well_known_images || self.is_closed()
    }
}

impl Serialize for ParsedScenario {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        super::to_file(self).serialize(serializer)
    }
}
