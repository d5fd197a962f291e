//! Shows and edits an experiment in the playground, which has a console for each variant and one
//! file for all variants.

use serde::{Deserialize, Serialize};

use super::clients;
use super::columns::{self, ExperimentColumn};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::MINUTE;
use crate::run::scenario::{Action, ParsedScenario, ScenarioEdit, ScenarioVariant, Step};
use crate::run::simulation::Budget;

/// A run with a fixed end goes on for this long after a new step.
const RUN_EXTENSION_NS: u64 = MINUTE;

/// An experiment as the playground shows it: its title, and its variants side by side.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentView {
    /// The title of the scenario.
    pub question: Option<String>,
    /// Whether the outcomes are hidden at first, so that students can guess them.
    pub hides_outcomes: bool,
    /// The variants. Empty if the scenario has none.
    pub variants: Vec<VariantView>,
}

/// One variant of an experiment.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VariantView {
    /// The name of the variant.
    pub name: String,
    /// What the variant changes in the scenario.
    pub changes: Vec<String>,
    /// The variant as a standalone scenario file.
    pub yaml: String,
}

/// A change to the file of an experiment.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ExperimentEdit {
    /// Adds the commands from the saved session of each variant. Commands that all sessions have
    /// become shared steps.
    Sessions(Vec<String>),
    /// Adds a variant.
    Add {
        /// The name of the new variant.
        name: String,
        /// The changes of the new variant, as in its `set` key.
        set: Vec<String>,
        /// The index of a variant whose changes and steps are copied.
        like: Option<usize>,
        /// The name for the unchanged variant that is added first if the scenario has no variants
        /// yet.
        first_name: String,
    },
    /// Removes a variant. The last one that is left becomes a plain scenario.
    Remove(usize),
    /// Gives a variant another name.
    Rename(usize, String),
    /// Sets the title.
    Question(String),
    /// Sets the file's `hide_outcomes` key, which hides the results at first so that students can
    /// guess them.
    Hide(bool),
    /// Applies changes to the scenario that all variants share.
    Share(Vec<String>),
}

impl ExperimentView {
    /// Returns the view of a scenario's variants, or the errors if a variant is invalid.
    pub fn of(scenario: &ParsedScenario) -> Result<Self, Diagnostics> {
        let variants = columns_of(scenario)?.into_iter().map(|it| VariantView {
            yaml: it.scenario.to_yaml(),
            name: it.name,
            changes: it.changes,
        });
        Ok(Self {
            question: scenario.title.clone(),
            hides_outcomes: scenario.hides_outcomes,
            variants: variants.collect(),
        })
    }
}

fn columns_of(scenario: &ParsedScenario) -> Result<Vec<ExperimentColumn>, Diagnostics> {
    if scenario.variants.is_empty() {
        return Ok(Vec::new());
    }
    let mut all = columns::of_file(scenario)?;
    clients::add(&mut all, Budget::RUN).map_err(|it| it.diagnostics)?;
    Ok(all)
}

impl ExperimentEdit {
    /// The scenario with this change, or why it cannot be made.
    pub fn apply(self, mut scenario: ParsedScenario) -> Result<ParsedScenario, String> {
        let missing = |index| format!("the experiment has no variant {index}");
        pin(&mut scenario)?;
        match self {
            Self::Sessions(sessions) => add_sessions(&mut scenario, &sessions)?,
            Self::Add {
                name,
                set,
                like,
                first_name,
            } => {
                if scenario.variants.is_empty() {
                    scenario.lesson = None;
                    scenario.add_variant(&first_name, &[], ScenarioVariant::default())?;
                }
                let model = like.map(|it| {
                    scenario
                        .variants
                        .get(it)
                        .cloned()
                        .ok_or_else(|| missing(it))
                });
                let mut variant = model.transpose()?.unwrap_or_default();
                variant.expectations.clear();
                move_expectations_to_variants(&mut scenario);
                let set: Vec<&str> = set.iter().map(String::as_str).collect();
                scenario.add_variant(&name, &set, variant)?;
                prolong(&mut scenario)?;
            }
            Self::Remove(index) | Self::Rename(index, _) if index >= scenario.variants.len() => {
                return Err(missing(index));
            }
            Self::Remove(index) => {
                scenario.variants.remove(index);
                if scenario.variants.len() == 1 {
                    scenario = columns_of(&scenario)
                        .map_err(|it| brief(&it))?
                        .remove(0)
                        .scenario;
                }
            }
            Self::Rename(index, name) => {
                scenario.variants[index].name.clear();
                scenario.variants[index].name = scenario.free_variant_name(&name)?;
            }
            Self::Question(text) => scenario.title = Some(text).filter(|it| !it.trim().is_empty()),
            Self::Hide(hides) => scenario.hides_outcomes = hides,
            Self::Share(set) => {
                for text in &set {
                    scenario.change(&ScenarioEdit::of_variant(text, &scenario)?)?;
                }
                prolong(&mut scenario)?;
            }
        }
        columns_of(&scenario).map_err(|it| brief(&it))?;
        Ok(scenario)
    }
}

/// Returns the first error without its position, because the user has not written this file.
fn brief(errors: &Diagnostics) -> String {
    let parts = errors
        .iter()
        .take(1)
        .flat_map(|it| [Some(&*it.message), it.help.as_deref()]);
    parts.flatten().collect::<Vec<_>>().join(": ")
}

/// Moves the shared expectations into the existing variants, so that they do not apply to a variant
/// that is added next.
pub(super) fn move_expectations_to_variants(scenario: &mut ParsedScenario) {
    let shared = std::mem::take(&mut scenario.expectations);
    for variant in &mut scenario.variants {
        variant.expectations.splice(..0, shared.iter().cloned());
    }
}

/// Fixes the times of the variants' events that are relative to the last step or the last update,
/// because new steps would move these events.
fn pin(scenario: &mut ParsedScenario) -> Result<(), String> {
    let story = scenario.without_variants();
    for variant in &mut scenario.variants {
        let mut changed = story.clone();
        for edit in variant.edits.iter_mut().filter(|it| !it.needs_clients()) {
            changed.pin(edit)?;
            changed.change(edit)?;
        }
    }
    Ok(())
}

/// Extends a scenario with a fixed end to `RUN_EXTENSION_NS` after its last step. A saved session
/// ends when it was saved, which is before its last step has had its effect.
fn prolong(scenario: &mut ParsedScenario) -> Result<(), String> {
    let all = columns::of_file(scenario).map_err(|it| brief(&it))?;
    let ends = all
        .iter()
        .map(|it| it.scenario.last_step_at() + RUN_EXTENSION_NS);
    if let Some(old) = scenario.until {
        let new = ends.fold(old, Ord::max);
        scenario.until = Some(new);
        for client in scenario.traffic.iter_mut().filter(|it| it.until == old) {
            client.until = new;
        }
    }
    Ok(())
}

fn add_sessions(scenario: &mut ParsedScenario, sessions: &[String]) -> Result<(), String> {
    if sessions.len() != scenario.variants.len() || sessions.is_empty() {
        return Err("each variant needs one session".to_owned());
    }
    let mut typed = Vec::new();
    for (text, column) in sessions
        .iter()
        .zip(columns::of_file(scenario).map_err(|it| brief(&it))?)
    {
        let (mut session, _) = ParsedScenario::parse(text).map_err(|it| brief(&it))?;
        for step in &column.scenario.steps {
            take(&mut session.steps, step);
        }
        share_setting(scenario, &column.scenario, &session);
        typed.push(session.scenario.steps);
    }
    if typed.iter().all(Vec::is_empty) {
        return Ok(());
    }
    for step in typed[0].clone() {
        let on = if let Action::Run { on, .. } = &step.action {
            vec![on.clone()]
        } else {
            step.action.nodes()
        };
        let has_nodes = on
            .iter()
            .all(|name| scenario.nodes.iter().any(|it| it.name == *name));
        // A step that fails in only some variants is not shared, because its `fails` differs
        // between them.
        let is_in = |all: &Vec<Step>| {
            all.iter()
                .any(|it| is_same(it, &step) && it.fails == step.fails)
        };
        if has_nodes && typed.iter().all(is_in) {
            for all in &mut typed {
                take(all, &step);
            }
            scenario.steps.push(step);
        }
    }
    scenario.steps.order_by_key(|it| it.at);
    for (variant, own) in scenario.variants.iter_mut().zip(typed) {
        variant.steps.extend(own);
        variant.steps.order_by_key(|it| it.at);
    }
    prolong(scenario)
}

/// Copies the seed, fixed ties and timing, end time and unjoined machines of `session` to the
/// shared scenario `story` where they have changed, because all variants have these in common.
/// `began` is the scenario that the session started from.
fn share_setting(story: &mut ParsedScenario, began: &ParsedScenario, session: &ParsedScenario) {
    if (session.seed, session.tie_rule()) != (began.seed, began.tie_rule()) {
        story.seed = session.seed;
        story.set_tie_rule(session.tie_rule());
    }
    if session.choices.entries().len() > began.choices.entries().len() {
        story.choices = session.choices.clone();
    }
    story.until = story.until.map(|it| it.max(session.until.unwrap_or(it)));
    for client in &mut story.traffic {
        let same = session.traffic.iter().filter(|it| it.name == client.name);
        client.until = same.map(|it| it.until).fold(client.until, Ord::max);
    }
    for node in session.nodes.iter().filter(|it| !it.joined) {
        if began
            .nodes
            .iter()
            .chain(&story.nodes)
            .all(|it| it.name != node.name)
        {
            story.add_node(node.clone(), session.engine_version(&node.name));
        }
    }
}

fn is_same(a: &Step, b: &Step) -> bool {
    a.at == b.at && a.action == b.action
}

fn take(all: &mut Vec<Step>, step: &Step) {
    if let Some(place) = all.iter().position(|it| is_same(it, step)) {
        all.remove(place);
    }
}
