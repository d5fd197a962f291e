//! The key `variants`, which makes a scenario an experiment: each is a few changes to the rest of
//! it.

use serde::{Deserialize, Serialize};

use super::action::StepFile;
use super::check::{Checker, DefinedNames};
use super::edit::EditSequence;
use super::edit::{EditError, ScenarioEdit};
use super::expect::{self, ExpectFile};
use super::setting::ChosenVariant;
use super::{Expectation, ParsedScenario, STEP_COUNT_MAX, Scenario, Step, step};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::{Code, Diagnostics, Span};
use crate::base::yaml::NodeRef;

/// The most variants of an experiment, and the most changes of each.
pub(crate) const VARIANT_COUNT_MAX: usize = 32;

/// Each path of a key takes as long as reading the file.
const PATH_COUNT_MAX: usize = 64;

/// One column of an experiment.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Variant"))]
#[serde(deny_unknown_fields)]
pub(super) struct VariantFile {
    /// The heading of its column.
    name: String,
    /// Its changes, as `--set` takes them: `managers=5`, `web.update-order=start-first`, variables
    /// and the paths of keys. `docs/guides/experiments.md` lists them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    set: Vec<String>,
    /// Steps that only this variant has.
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
            model.edits.push(ScenarioEdit::of_variant(text, self)?);
        }
        model.name = self.free_variant_name(name)?;
        self.variants.push(model);
        Ok(())
    }

    /// A name, with a number if a variant has it already.
    pub(crate) fn free_variant_name(&self, name: &str) -> Result<String, EditError> {
        let name = name.replace(char::is_control, " ").trim().to_owned();
        let numbered = (2..=VARIANT_COUNT_MAX).map(|it| format!("{name} ({it})"));
        let mut all = [name.clone()].into_iter().chain(numbered);
        let free = all.find(|name| self.variant_names().all(|it| it != name));
        free.filter(|_| !name.is_empty())
            .ok_or_else(|| EditError::new("a variant needs a name", "`5 managers` or the like"))
    }

    /// What all its variants have in common.
    pub(crate) fn without_variants(&self) -> Self {
        self.edited(|it| (it.variants, it.hides_outcomes) = (Vec::new(), false))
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
            .filter_map(|it| self.with_variant(it).ok())
    }

    /// Takes the files that `bring` gives to each variant.
    pub(crate) fn load_variant_files(&mut self, bring: &dyn Fn(&mut Scenario)) {
        let all = self.plain_variants().flat_map(|mut it| {
            bring(&mut it);
            it.scenario.files
        });
        let all: Vec<_> = all.collect();
        self.files.extend(all);
    }

    /// The whole plain scenario of the variant with a name.
    pub(super) fn only_variant(&self, name: &str) -> Result<Self, EditError> {
        let variant = self.variants.iter().find(|it| it.name == name);
        let variant =
            variant.ok_or_else(|| EditError::unknown("variant", name, self.variant_names()))?;
        let mut plain = self.with_variant(variant)?;
        let mut rest = variant.edits.iter().filter(|it| it.needs_clients());
        rest.try_for_each(|it| plain.change(it))?;
        Ok(plain)
    }
}

/// Makes each change to a copy of the story, so that one which cannot be made is reported at its
/// place.
///
/// Each variant begins with `inherited`: the changes of machines that the story lacks.
pub(super) fn from_file(
    files: &[VariantFile],
    tree: NodeRef<'_>,
    story: &ParsedScenario,
    inherited: &[ScenarioEdit],
    chosen: Option<&ChosenVariant>,
    diagnostics: &mut Diagnostics,
) -> Vec<ScenarioVariant> {
    let checker = &mut Checker::new(diagnostics);
    let is_large = |it: &VariantFile| {
        it.set.len() > VARIANT_COUNT_MAX
            || it.steps.len().max(it.expect.len()) > STEP_COUNT_MAX as usize
    };
    if !(2..=VARIANT_COUNT_MAX).contains(&files.len()) || files.iter().any(is_large) {
        let message = format!(
            "an experiment has 2 to {VARIANT_COUNT_MAX} variants, each with up to {VARIANT_COUNT_MAX} changes and {STEP_COUNT_MAX} steps"
        );
        checker.error(Code::Limit, tree.head_span(), message).help =
            (files.len() == 1).then(|| "add one without changes: `- name: as it is`".to_owned());
        return Vec::new();
    }
    let mut all: Vec<ScenarioVariant> = Vec::new();
    let mut path_count = 0;
    for (file, tree) in files.iter().zip(tree.elements()) {
        if file.name.trim().is_empty() || file.name.contains(char::is_control) {
            let message = "the name of a variant is one line, such as `5 managers`";
            checker.error(Code::InvalidValue, tree.value_span("name"), message);
        } else if all.iter().any(|it| it.name == file.name) {
            let message = format!("two variants are called `{}`", file.name);
            checker.error(Code::DuplicateName, tree.value_span("name"), message);
        }

        let mut changed = story.clone();
        let mut sequence = EditSequence::postponing(inherited);
        let mut edits = inherited.to_vec();
        let mut spans = vec![tree.head_span(); inherited.len()];
        let places = tree.get("set").into_iter().flat_map(NodeRef::elements);
        for (text, place) in file.set.iter().zip(places) {
            let made = ScenarioEdit::of_variant(text, story).and_then(|edit| {
                path_count += usize::from(edit.is_path());
                if edit.is_path() && path_count > PATH_COUNT_MAX {
                    return Err(EditError::new(
                        format!("the variants set more than {PATH_COUNT_MAX} keys by their paths"),
                        "`swarmlab sweep` takes more",
                    ));
                }
                if chosen.is_some_and(|it| it.name == file.name && it.is_overruled_in(&edit, story))
                {
                    return Ok(None);
                }
                if !edit.needs_clients() {
                    sequence.apply(&edit, &mut changed)?;
                }
                Ok(Some(edit))
            });
            match made {
                Ok(Some(edit)) => {
                    edits.push(edit);
                    spans.push(place.span());
                }
                Ok(None) => {}
                Err(error) => checker.diagnostics.push(error.at(place.span())),
            }
        }
        for (edit, error) in sequence.errors(&changed) {
            let index = edits.iter().position(|it| it == edit);
            let span = index.map_or(tree.head_span(), |index| spans[index]);
            checker.diagnostics.push(error.at(span));
        }

        let mut names = DefinedNames::new(&changed.nodes);
        names.clients = changed.traffic.iter().map(|it| it.name.clone()).collect();
        all.push(ScenarioVariant {
            name: file.name.clone(),
            edits,
            steps: step::from_file(&file.steps, tree.get("steps"), &names, checker),
            expectations: expect::from_file(&file.expect, tree.get("expect"), &names, checker),
            span: tree.head_span(),
        });
    }
    all
}

pub(super) fn to_file(variant: &ScenarioVariant, first_manager: &str) -> VariantFile {
    let (steps, expectations) = (variant.steps.iter(), variant.expectations.iter());
    VariantFile {
        name: variant.name.clone(),
        set: variant
            .edits
            .iter()
            .map(|it| it.setting.to_string())
            .collect(),
        steps: steps.map(|it| step::to_file(it, first_manager)).collect(),
        expect: expectations
            .map(|it| expect::to_file(it, first_manager))
            .collect(),
    }
}
