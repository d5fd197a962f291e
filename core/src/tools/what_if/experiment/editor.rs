//! Shows and edits an experiment in the playground, which has a console for each variant and one
//! file for all variants.

use serde::{Deserialize, Serialize};

use super::clients;
use super::columns::{self, ExperimentColumn};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::MINUTE;
use crate::docker::call::only_reads;
use crate::run::scenario::{Expectation, ParsedScenario, ScenarioEdit, ScenarioVariant, Step};
use crate::run::simulation::Budget;
use crate::shell::Line;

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
    /// Removes the expectations of the example with this text, since they are about its unchanged
    /// story. A file that also has other expectations keeps them all.
    DropExpectationsOf(String),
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
    let mut variants = columns::of_file(scenario)?;
    clients::add(&mut variants, Budget::RUN).map_err(|it| it.diagnostics)?;
    Ok(variants)
}

impl ExperimentEdit {
    /// The scenario with this change, or why it cannot be made. Any change also fixes the times of
    /// the variants' relative events. One that changes or adds a run marks the question, the notes
    /// and the conclusion as outdated.
    pub fn apply(self, mut scenario: ParsedScenario) -> Result<ParsedScenario, String> {
        pin_event_times(&mut scenario)?;

        match self {
            Self::Sessions(sessions) => add_sessions(&mut scenario, &sessions)?,
            Self::Add {
                name,
                set,
                like,
                first_name,
            } => add_variant(&mut scenario, &name, &set, like, &first_name)?,
            Self::Remove(index) | Self::Rename(index, _) if index >= scenario.variants.len() => {
                return Err(no_such_variant(index));
            }
            Self::Remove(index) => {
                scenario.variants.remove(index);
                // The last variant becomes a plain scenario, with its changes applied.
                if scenario.variants.len() == 1 {
                    let mut variants = columns_of(&scenario).map_err(|it| first_error(&it))?;
                    scenario = variants.remove(0).scenario;
                }
            }
            Self::Rename(index, name) => {
                // The variant's old name must not count as taken.
                scenario.variants[index].name.clear();
                scenario.variants[index].name = scenario.numbered_name_if_taken(&name)?;
            }
            Self::Question(text) => scenario.title = Some(text).filter(|it| !it.trim().is_empty()),
            Self::Hide(hides) => scenario.hides_outcomes = hides,
            Self::Share(set) => {
                for text in &set {
                    scenario.change(&ScenarioEdit::parse_in_variant(text, &scenario)?)?;
                }
                scenario.mark_texts_as_outdated();
                prolong(&mut scenario)?;
            }
            Self::DropExpectationsOf(example) => {
                let (example, _) =
                    ParsedScenario::parse(&example).map_err(|it| first_error(&it))?;
                drop_expectations_of(&example, &mut scenario);
            }
        }

        // Refuse a change that makes a variant invalid.
        columns_of(&scenario).map_err(|it| first_error(&it))?;
        Ok(scenario)
    }
}

fn no_such_variant(index: usize) -> String {
    format!("the experiment has no variant {index}")
}

/// Carries out [`ExperimentEdit::Add`], whose fields are the parameters.
fn add_variant(
    scenario: &mut ParsedScenario,
    name: &str,
    set: &[String],
    like: Option<usize>,
    first_name: &str,
) -> Result<(), String> {
    if scenario.variants.is_empty() {
        scenario.lesson = None;
        scenario.add_variant(first_name, &[], ScenarioVariant::default())?;
    }

    let mut variant = match like {
        Some(index) => {
            let original = scenario.variants.get(index);
            original.cloned().ok_or_else(|| no_such_variant(index))?
        }
        None => ScenarioVariant::default(),
    };
    variant.expectations.clear();
    variant.notes.clear_lone();
    move_expectations_to_variants(scenario);

    let set: Vec<&str> = set.iter().map(String::as_str).collect();
    scenario.add_variant(name, &set, variant)?;
    scenario.mark_texts_as_outdated();
    prolong(scenario)
}

/// Returns the first error without its position, because the user has not written this file.
fn first_error(errors: &Diagnostics) -> String {
    let Some(error) = errors.iter().next() else {
        return String::new();
    };
    let message: &str = &error.message;
    match &error.help {
        Some(help) => format!("{message}: {help}"),
        None => message.to_owned(),
    }
}

/// Moves the shared expectations into the existing variants, so that they do not apply to a variant
/// that is added next.
pub(super) fn move_expectations_to_variants(scenario: &mut ParsedScenario) {
    let shared = std::mem::take(&mut scenario.expectations);
    for variant in &mut scenario.variants {
        variant.expectations.splice(..0, shared.iter().cloned());
    }
}

/// Carries out [`ExperimentEdit::DropExpectationsOf`].
fn drop_expectations_of(example: &ParsedScenario, scenario: &mut ParsedScenario) {
    let is_from_example = |expectation: &Expectation| {
        all_expectations(example)
            .any(|it| it.when == expectation.when && it.claim == expectation.claim)
    };
    // Someone who has written an expectation has chosen to keep the others.
    if !all_expectations(scenario).all(is_from_example) {
        return;
    }

    scenario.expectations.clear();
    for variant in &mut scenario.variants {
        variant.expectations.clear();
    }
}

/// Returns the shared expectations, and those of each variant.
fn all_expectations(scenario: &ParsedScenario) -> impl Iterator<Item = &Expectation> {
    let of_variants = scenario.variants.iter().flat_map(|it| &it.expectations);
    scenario.expectations.iter().chain(of_variants)
}

/// Fixes the times of the variants' events that are relative to the last step or the last update,
/// because new steps would move these events.
fn pin_event_times(scenario: &mut ParsedScenario) -> Result<(), String> {
    let shared = scenario.without_variants();
    for variant in &mut scenario.variants {
        let mut changed = shared.clone();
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
    let variants = columns::of_file(scenario).map_err(|it| first_error(&it))?;
    let ends = variants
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

/// Carries out [`ExperimentEdit::Sessions`].
fn add_sessions(scenario: &mut ParsedScenario, sessions: &[String]) -> Result<(), String> {
    if sessions.len() != scenario.variants.len() || sessions.is_empty() {
        return Err("each variant needs one session".to_owned());
    }

    // The typed steps of a session are those that its variant did not have before.
    let variants = columns::of_file(scenario).map_err(|it| first_error(&it))?;
    let mut typed = Vec::new();
    for (text, column) in sessions.iter().zip(variants) {
        let (mut session, _) = ParsedScenario::parse(text).map_err(|it| first_error(&it))?;
        for step in &column.scenario.steps {
            remove_step(&mut session.steps, step);
        }
        share_settings(scenario, &column.scenario, &session);
        typed.push(session.steps);
    }
    if typed.iter().all(Vec::is_empty) {
        return Ok(());
    }
    if !typed.iter().flatten().all(is_reading) {
        scenario.mark_texts_as_outdated();
    }

    share_common_steps(scenario, &mut typed);
    for (variant, steps) in scenario.variants.iter_mut().zip(typed) {
        variant.steps.extend(steps);
        variant.steps.order_by_key(|it| it.at);
    }
    prolong(scenario)
}

/// Moves the steps that were typed in every session to the shared scenario, if it has their nodes.
fn share_common_steps(scenario: &mut ParsedScenario, typed: &mut [Vec<Step>]) {
    for step in typed[0].clone() {
        let node_names = match step.action.command() {
            Some((on, _)) => vec![on.to_owned()],
            None => step.action.nodes(),
        };
        let has_nodes = node_names.iter().all(|name| has_node(scenario, name));
        // A step that fails in only some variants is not shared, because its `fails` differs
        // between them.
        let has_step = |steps: &Vec<Step>| {
            steps
                .iter()
                .any(|it| is_same(it, &step) && it.fails == step.fails)
        };

        if has_nodes && typed.iter().all(has_step) {
            for steps in &mut *typed {
                remove_step(steps, &step);
            }
            scenario.steps.push(step);
        }
    }
    scenario.steps.order_by_key(|it| it.at);
}

/// Copies the seed, fixed ties and timing, end time and unjoined machines of `session` to the
/// `shared` scenario where they have changed, because all variants have these in common.
/// `initial` is the scenario that the session started from.
fn share_settings(shared: &mut ParsedScenario, initial: &ParsedScenario, session: &ParsedScenario) {
    if (session.seed, session.ties) != (initial.seed, initial.ties) {
        shared.seed = session.seed;
        shared.ties = session.ties;
        shared.mark_texts_as_outdated();
    }
    if session.choices.entries().len() > initial.choices.entries().len() {
        shared.choices = session.choices.clone();
    }

    if let Some(until) = &mut shared.until
        && let Some(session_until) = session.until
    {
        *until = session_until.max(*until);
    }
    for client in &mut shared.traffic {
        let same = session.traffic.iter().filter(|it| it.name == client.name);
        client.until = same.map(|it| it.until).fold(client.until, Ord::max);
    }

    for node in session.nodes.iter().filter(|it| !it.joined) {
        if !has_node(initial, &node.name) && !has_node(shared, &node.name) {
            shared.nodes.push(node.clone());
        }
    }
}

fn is_reading(step: &Step) -> bool {
    let command = step.action.command();
    command.is_some_and(|(_, line)| only_reads(&Line::from(line)))
}

fn has_node(scenario: &ParsedScenario, name: &str) -> bool {
    scenario.nodes.iter().any(|node| node.name == name)
}

fn is_same(a: &Step, b: &Step) -> bool {
    a.at == b.at && a.action == b.action
}

fn remove_step(steps: &mut Vec<Step>, step: &Step) {
    if let Some(index) = steps.iter().position(|it| is_same(it, step)) {
        steps.remove(index);
    }
}
