//! The key `variants`, which makes a scenario an experiment. Each variant is a few changes to the
//! *story*, which is the rest of the scenario.

use serde::{Deserialize, Serialize};

use super::action::StepFile;
use super::check::{Checker, DefinedNames};
use super::commentary::StepNotes;
use super::edit::EditSequence;
use super::edit::{EditError, ScenarioEdit};
use super::expect::{self, ExpectFile};
use super::setting::ChosenVariant;
use super::{Expectation, ParsedScenario, STEP_COUNT_MAX, Step, step};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::{Code, Diagnostics, Span};
use crate::base::yaml::NodeRef;

/// The most variants of an experiment, and the most changes of each.
pub(crate) const VARIANT_COUNT_MAX: usize = 32;

/// The most keys that all variants together may set by path. Each takes as long as reading the
/// file.
const PATH_COUNT_MAX: usize = 64;

/// One column of an experiment.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Variant"))]
#[serde(deny_unknown_fields)]
pub(super) struct VariantFile {
    /// The heading of its column.
    name: String,
    /// The changes, as `--set` takes them: `managers=5`, `web.update-order=start-first`, variables
    /// and the paths of keys. `docs/reference/changes.md` lists them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    set: Vec<String>,
    /// Steps and notes that only this variant has.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    steps: Vec<StepFile>,
    /// What should be true in this variant, besides the shared expectations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    expect: Vec<ExpectFile>,
}

/// A variant with its names resolved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ScenarioVariant {
    pub(crate) name: String,
    pub(crate) edits: Vec<ScenarioEdit>,
    pub(crate) steps: Vec<Step>,
    pub(crate) notes: StepNotes,
    pub(crate) expectations: Vec<Expectation>,
    pub(crate) span: Span,
}

impl ParsedScenario {
    /// The names of its variants. A scenario that has some is an [experiment](crate::experiment).
    pub fn variant_names(&self) -> impl Iterator<Item = &str> + Clone {
        self.variants.iter().map(|it| it.name.as_str())
    }

    /// Adds a variant: `model` with further changes.
    pub(crate) fn add_variant(
        &mut self,
        name: &str,
        changes: &[&str],
        mut model: ScenarioVariant,
    ) -> Result<(), EditError> {
        if self.variants.len() >= VARIANT_COUNT_MAX
            || model.edits.len() + changes.len() > VARIANT_COUNT_MAX
        {
            let message = format!(
                "an experiment has at most {VARIANT_COUNT_MAX} variants, and each as many changes"
            );
            return Err(EditError::new(message, "use fewer"));
        }

        for text in changes {
            model
                .edits
                .push(ScenarioEdit::parse_in_variant(text, self)?);
        }
        model.name = self.numbered_name_if_taken(name)?;
        self.variants.push(model);
        Ok(())
    }

    /// Returns `name`, trimmed, with a number if a variant has it already. Refuses an empty name.
    pub(crate) fn numbered_name_if_taken(&self, name: &str) -> Result<String, EditError> {
        let name = name.replace(char::is_control, " ").trim().to_owned();
        let numbered = (2..=VARIANT_COUNT_MAX).map(|number| format!("{name} ({number})"));
        let free_name = std::iter::once(name.clone())
            .chain(numbered)
            .find(|candidate| self.variant_names().all(|it| it != candidate));

        match free_name {
            Some(free_name) if !name.is_empty() => Ok(free_name),
            _ => Err(EditError::new(
                "a variant needs a name",
                "`5 managers` or the like",
            )),
        }
    }

    /// What all its variants have in common.
    pub(crate) fn without_variants(&self) -> Self {
        self.edited(|scenario| {
            scenario.variants = Vec::new();
            scenario.hides_outcomes = false;
        })
    }

    /// The plain scenario of a variant, without the changes that [need
    /// clients](ScenarioEdit::needs_clients).
    pub(crate) fn with_variant(&self, variant: &ScenarioVariant) -> Result<Self, EditError> {
        let mut plain = self.without_variants();
        let mut sequence = EditSequence::default();

        for edit in variant.edits.iter().filter(|it| !it.needs_clients()) {
            sequence.apply(edit, &mut plain)?;
        }
        if let Some((_, error)) = sequence.errors(&plain).next() {
            return Err(error);
        }

        plain.steps.extend(variant.steps.iter().cloned());
        plain.steps.order_by_key(|it| it.at);
        plain.commentary.notes.add_all(&variant.notes);
        plain
            .expectations
            .extend(variant.expectations.iter().cloned());
        Ok(plain)
    }

    /// The plain scenarios of the variants, which may read other files and set other values than
    /// the story.
    pub(crate) fn plain_variants(&self) -> impl Iterator<Item = Self> {
        self.variants
            .iter()
            .filter_map(|variant| self.with_variant(variant).ok())
    }

    /// Adds the files that `load_files` gives to each variant.
    pub(crate) fn load_variant_files(&mut self, load_files: &dyn Fn(&mut ParsedScenario)) {
        let mut files = Vec::new();
        for mut variant in self.plain_variants() {
            load_files(&mut variant);
            files.extend(variant.files);
        }
        self.files.extend(files);
    }

    /// The whole plain scenario of the variant with a name.
    pub(super) fn only_variant(&self, name: &str) -> Result<Self, EditError> {
        let Some(variant) = self.variants.iter().find(|it| it.name == name) else {
            return Err(EditError::unknown("variant", name, self.variant_names()));
        };

        let mut plain = self.with_variant(variant)?;
        for edit in variant.edits.iter().filter(|it| it.needs_clients()) {
            plain.change(edit)?;
        }
        Ok(plain)
    }
}

/// Converts the variants. Their changes are made to a copy of the story, so that a change which
/// cannot be made is reported at its place.
///
/// Each variant begins with `inherited`: the changes of machines that the story lacks.
/// `chosen` is the variant that `variant=NAME` selects, whose changes later settings can replace.
pub(super) fn from_file(
    files: &[VariantFile],
    tree: NodeRef<'_>,
    story: &ParsedScenario,
    inherited: &[ScenarioEdit],
    chosen: Option<&ChosenVariant>,
    diagnostics: &mut Diagnostics,
) -> Vec<ScenarioVariant> {
    let checker = &mut Checker::new(diagnostics);
    if !check_limits(files, tree, checker) {
        return Vec::new();
    }

    let mut reader = VariantEditReader {
        story,
        inherited,
        chosen,
        path_count: 0,
    };
    let mut variants = Vec::new();
    for (file, tree) in files.iter().zip(tree.elements()) {
        check_name(&file.name, &variants, tree.value_span("name"), checker);

        let mut changed = story.clone();
        let edits = reader.apply_edits(file, tree, &mut changed, checker.diagnostics);

        // Steps and expectations may name what the changes have added.
        let mut names = DefinedNames::new(&changed.nodes);
        names.clients = changed.traffic.iter().map(|it| it.name.clone()).collect();

        let mut notes = StepNotes::default();
        let steps = step::from_file(
            &file.steps,
            tree.get("steps"),
            &names,
            Some(&mut notes),
            checker,
        );
        variants.push(ScenarioVariant {
            name: file.name.clone(),
            edits,
            steps,
            notes,
            expectations: expect::from_file(&file.expect, tree.get("expect"), &names, checker),
            span: tree.head_span(),
        });
    }
    variants
}

/// Returns whether the number and the sizes of the variants are allowed, and reports it if not.
fn check_limits(files: &[VariantFile], tree: NodeRef<'_>, checker: &mut Checker<'_>) -> bool {
    let is_too_large = |file: &VariantFile| {
        file.set.len() > VARIANT_COUNT_MAX
            || file.steps.len().max(file.expect.len()) > STEP_COUNT_MAX as usize
    };
    if (2..=VARIANT_COUNT_MAX).contains(&files.len()) && !files.iter().any(is_too_large) {
        return true;
    }

    let message = format!(
        "an experiment has 2 to {VARIANT_COUNT_MAX} variants, each with up to {VARIANT_COUNT_MAX} \
         changes and {STEP_COUNT_MAX} steps"
    );
    let error = checker.error(Code::Limit, tree.head_span(), message);
    if files.len() == 1 {
        error.help = Some("add one without changes: `- name: as it is`".to_owned());
    }
    false
}

fn check_name(name: &str, earlier: &[ScenarioVariant], span: Span, checker: &mut Checker<'_>) {
    if name.trim().is_empty() || name.contains(char::is_control) {
        let message = "the name of a variant is one line, such as `5 managers`";
        checker.error(Code::InvalidValue, span, message);
    } else if earlier.iter().any(|variant| variant.name == name) {
        let message = format!("two variants are called `{name}`");
        checker.error(Code::DuplicateName, span, message);
    }
}

/// Reads the key `set` of each variant of a story.
struct VariantEditReader<'a> {
    story: &'a ParsedScenario,
    /// The changes with which each variant begins.
    inherited: &'a [ScenarioEdit],
    chosen: Option<&'a ChosenVariant>,
    /// How many keys the variants so far have set by path.
    path_count: usize,
}

impl VariantEditReader<'_> {
    /// Makes the changes of a variant to `scenario`, and returns them. A change that cannot be read
    /// or made is reported and left out.
    fn apply_edits(
        &mut self,
        file: &VariantFile,
        tree: NodeRef<'_>,
        scenario: &mut ParsedScenario,
        diagnostics: &mut Diagnostics,
    ) -> Vec<ScenarioEdit> {
        // The inherited changes wait until a change of this variant adds their machine.
        let mut sequence = EditSequence::postponing(self.inherited);
        let mut edits = self.inherited.to_vec();
        let mut edit_spans = vec![tree.head_span(); edits.len()];

        let entries = tree.get("set").into_iter().flat_map(NodeRef::elements);
        for (text, entry) in file.set.iter().zip(entries) {
            match self.apply_edit(text, &file.name, &mut sequence, scenario) {
                Ok(Some(edit)) => {
                    edits.push(edit);
                    edit_spans.push(entry.span());
                }
                // A later setting replaces this change.
                Ok(None) => {}
                Err(error) => {
                    diagnostics.push(error.at(entry.span()));
                }
            }
        }

        // Only now is it certain that no change adds the nodes that another one names.
        for (edit, error) in sequence.errors(scenario) {
            let index = edits.iter().position(|it| it == edit);
            let span = index.map_or(tree.head_span(), |index| edit_spans[index]);
            diagnostics.push(error.at(span));
        }
        edits
    }

    /// Reads and makes one change of a variant. Returns `None` if a later setting replaces it.
    fn apply_edit(
        &mut self,
        text: &str,
        variant_name: &str,
        sequence: &mut EditSequence,
        scenario: &mut ParsedScenario,
    ) -> Result<Option<ScenarioEdit>, EditError> {
        let edit = self.parse_edit(text)?;
        if self.is_overruled(&edit, variant_name) {
            return Ok(None);
        }

        // A change of the clients is made later, since an experiment may still add clients.
        if !edit.needs_clients() {
            sequence.apply(&edit, scenario)?;
        }
        Ok(Some(edit))
    }

    fn parse_edit(&mut self, text: &str) -> Result<ScenarioEdit, EditError> {
        let edit = ScenarioEdit::parse_in_variant(text, self.story)?;
        if edit.is_path() {
            self.path_count += 1;
            if self.path_count > PATH_COUNT_MAX {
                return Err(EditError::new(
                    format!("the variants set more than {PATH_COUNT_MAX} keys by their paths"),
                    "`swarmlab sweep` takes more",
                ));
            }
        }
        Ok(edit)
    }

    /// Whether `variant=NAME` selects the variant, and a setting after that replaces the change.
    fn is_overruled(&self, edit: &ScenarioEdit, variant_name: &str) -> bool {
        self.chosen.is_some_and(|chosen| {
            chosen.name == variant_name && chosen.is_overruled_in(edit, self.story)
        })
    }
}

pub(super) fn to_file(variant: &ScenarioVariant, first_manager: &str) -> VariantFile {
    VariantFile {
        name: variant.name.clone(),
        set: variant
            .edits
            .iter()
            .map(|edit| edit.setting.to_string())
            .collect(),
        steps: variant.notes.steps_to_file(&variant.steps, first_manager),
        expect: variant
            .expectations
            .iter()
            .map(|expectation| expect::to_file(expectation, first_manager))
            .collect(),
    }
}
