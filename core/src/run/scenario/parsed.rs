//! A whole scenario file, and the one way to read and to write it.

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use serde::{Serialize, Serializer};

use super::commentary::Commentary;
use super::edit::EditError;
use super::edit::EditSequence;
use super::engines::ClusterEngines;
use super::setting::LaterSettings;
use super::{
    MeasuredTopic, OperationFilter, Scenario, ScenarioFile, ScenarioVariant, Setting, Teaching,
    variant,
};
use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::diagnostic::{Code, Diagnostics};
use crate::base::mask::ValueMask;
use crate::base::yaml::{NodeRef, YamlDocument};
use crate::state::chance::{ChoiceList, JoinOrder};
use crate::state::context::{ServiceOverrides, SharedPaths, ValueDigests, Workloads};
use crate::state::engine::ImageMemory;
use crate::state::model::{NodeRole, SpecEdit};

/// Everything that a scenario file says. It dereferences to its [`Scenario`].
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
#[expect(
    clippy::struct_excessive_bools,
    reason = "they come from independent keys"
)]
pub struct ParsedScenario {
    /// The cluster, steps, traffic and expectations.
    pub scenario: Scenario,
    /// Whether popular images behave as the real ones: the key `well_known_images`.
    pub uses_well_known_images: bool,
    /// The versions of engines, such as `29.7.0`, by the name of the machine. The others have the
    /// cluster's `engine`, or else 28.2.2.
    pub engine_versions: BTreeMap<String, String>,
    /// The keys `engine` and `image_store`.
    pub(crate) engines: ClusterEngines,
    /// What is not left to the default or to the seed.
    pub choices: ChoiceList,
    /// The keys `memory` and `leak` of the images that have one, by their names in
    /// [`Scenario::images`].
    pub(crate) image_memory: FlatMap<String, ImageMemory>,
    /// Whether `ties: by-name` is written out, which asks a search for that one draw.
    pub(crate) fixes_ties: bool,
    /// Whether the ties that the seed draws have the real odds. Read it through [`Self::tie_rule`].
    pub(crate) has_realistic_ties: bool,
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
    /// The further keys of a lesson. They are written only with [`Scenario::lesson`].
    pub(crate) teaching: Teaching,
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

    /// Whether the scenario is a lesson with a closed world.
    pub(crate) fn is_closed(&self) -> bool {
        self.teaching.is_closed && self.lesson.is_some()
    }

    /// Whether popular images behave as the real ones.
    pub(crate) fn has_real_images(&self) -> bool {
        self.uses_well_known_images || self.is_closed()
    }
}

impl Deref for ParsedScenario {
    type Target = Scenario;

    fn deref(&self) -> &Scenario {
        &self.scenario
    }
}

impl DerefMut for ParsedScenario {
    fn deref_mut(&mut self) -> &mut Scenario {
        &mut self.scenario
    }
}

impl Serialize for ParsedScenario {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        super::to_file(self).serialize(serializer)
    }
}
