//! Steps: commands and faults, with their times.

use super::action::{Action, StepFile, Verb};
use super::check::{Checker, DefinedNames};
use super::commentary::{StepNotes, as_written};
use super::lesson::Translated;
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::diagnostic::{Code, Span, quoted_list};
use crate::base::time::SimTime;
use crate::base::yaml::NodeRef;

/// The key of a command.
const RUN: &str = "run";

/// A step of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// When the step runs.
    pub at: SimTime,
    /// The command or fault.
    pub action: Action,
    /// Whether the command is expected to fail. If it succeeds, that counts as a failure.
    pub fails: bool,
    /// A note for the reader.
    pub note: Option<Translated>,
    /// The step's position in the file.
    pub span: Span,
}

impl Step {
    /// A step that is not from a file.
    pub fn new(at: SimTime, action: Action) -> Self {
        Self {
            at,
            action,
            fails: false,
            note: None,
            span: Span::default(),
        }
    }
}

/// Converts steps and sorts them by time; steps at the same time keep their file order.
/// `notes` receives the notes that stand alone. Without it, there can be none.
pub(super) fn from_file(
    files: &[StepFile],
    tree: Option<NodeRef<'_>>,
    names: &DefinedNames,
    mut notes: Option<&mut StepNotes>,
    checker: &mut Checker<'_>,
) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::with_capacity(files.len());
    let mut previous_at = SimTime::ZERO;
    let mut has_order_warning = false;

    let trees = tree.into_iter().flat_map(NodeRef::elements);
    for (file, tree) in files.iter().zip(trees) {
        let Some(at) = step_time(file, tree, previous_at, checker) else {
            continue;
        };

        if let Some(notes) = notes.as_deref_mut()
            && let Some(note) = &file.note
            && is_lone_note(tree)
        {
            notes.add_lone(at, note);
            continue;
        }

        // The code `StepOrder` makes this a mere warning, of which one is enough.
        if at < previous_at && !has_order_warning {
            let message =
                format!("this step comes before the one above it, which is at {previous_at}");
            checker.error(Code::StepOrder, tree.value_span("at"), message);
            has_order_warning = true;
        }
        previous_at = at;

        if let Some(entry) = single_action_entry(file, tree, checker)
            && let Some(action) = action_from_entry(&entry, file, tree, names, checker)
        {
            steps.push(Step {
                at,
                action,
                fails: file.fails,
                note: file
                    .note
                    .as_ref()
                    .map(|note| as_written(note, tree.get("note"))),
                span: tree.span(),
            });
        }
    }

    steps.order_by_key(|step| step.at);
    steps
}

/// Whether an entry of `steps` has only a note and its time.
fn is_lone_note(tree: NodeRef<'_>) -> bool {
    let mut keys = tree.entries().filter_map(|(key, _)| key.text());
    tree.get("note").is_some()
        && keys.all(|key| matches!(key, "at" | "after" | "note") || key.starts_with("x-"))
}

/// Converts a path such as `steps.1.at`, whose number does not count lone notes, to the path in the
/// file. So a new note changes the meaning of no path. Returns `None` for any other path.
pub(super) fn path_among_notes(path: &str, root: NodeRef<'_>) -> Option<String> {
    let below_steps = path.strip_prefix("steps.")?;
    let (number, rest) = below_steps.split_at(below_steps.find('.').unwrap_or(below_steps.len()));

    let mut index: usize = number.parse().ok()?;
    for (position, entry) in root.get("steps")?.elements().enumerate() {
        if position <= index && is_lone_note(entry) {
            index = index.saturating_add(1);
        }
    }
    Some(format!("steps.{index}{rest}"))
}

/// Returns when a step runs: by default with the step above it. Reports a step that has both `at`
/// and `after`, and returns `None` for it.
fn step_time(
    file: &StepFile,
    tree: NodeRef<'_>,
    previous_at: SimTime,
    checker: &mut Checker<'_>,
) -> Option<SimTime> {
    match (checker.time(file.at, tree, "at"), file.after) {
        (Some(_), Some(_)) => {
            let message = "a step has `at` or `after`, not both";
            checker.error(Code::UnclearMoment, tree.key_span("after"), message);
            None
        }
        (Some(at), None) => Some(at),
        (None, Some(after)) => Some(previous_at + after.0),
        (None, None) => Some(previous_at),
    }
}

/// Converts the section `calls` to steps at the start of the run, one for each service that calls
/// anything.
pub(super) fn calls_from_file(
    calls: &BTreeMap<String, Vec<String>>,
    tree: Option<NodeRef<'_>>,
    checker: &mut Checker<'_>,
) -> Vec<Step> {
    let mut steps = Vec::new();
    let verb = Verb::find("calls").expect("the table of verbs has `calls`");

    // The map is sorted by name. Only the tree has the order of the file, and the spans.
    for (key, list) in tree.into_iter().flat_map(NodeRef::entries) {
        let Some((service, upstreams)) = key.text().and_then(|it| calls.get_key_value(it)) else {
            // The entry could not be decoded.
            continue;
        };
        if upstreams.is_empty() {
            continue;
        }

        let words = std::iter::once(service).chain(upstreams).cloned().collect();
        match verb.action(words) {
            Ok(action) => steps.push(Step {
                span: list.span(),
                ..Step::new(SimTime::ZERO, action)
            }),
            Err(message) => {
                checker.error(Code::InvalidValue, list.span(), message);
            }
        }
    }
    steps
}

/// An entry of a step that says what the step does, such as `crash: worker1`.
struct ActionEntry<'f> {
    key: &'static str,
    /// `None` for the key `run`.
    verb: Option<&'static Verb>,
    value: &'f str,
}

/// Returns the entry whose key is an alias of a verb. All aliases share one field of the step, so
/// only the tree shows which of them was written.
fn aliased_entry<'f>(file: &'f StepFile, tree: NodeRef<'_>) -> Option<ActionEntry<'f>> {
    let value = file.aliased_operand.as_deref()?;
    let is_given = |alias: &&str| tree.get(alias).is_some_and(|node| !node.is_null());

    Verb::ALL.iter().find_map(|&verb| {
        let key = verb.aliases.iter().copied().find(is_given)?;
        Some(ActionEntry {
            key,
            verb: Some(verb),
            value,
        })
    })
}

/// Returns the entry with the action of a step. Reports a step that has none, or several.
fn single_action_entry<'f>(
    file: &'f StepFile,
    tree: NodeRef<'_>,
    checker: &mut Checker<'_>,
) -> Option<ActionEntry<'f>> {
    let run = file.run.as_deref().map(|value| ActionEntry {
        key: RUN,
        verb: None,
        value,
    });
    let verbs = file.verbs().map(|(verb, value)| ActionEntry {
        key: verb.key,
        verb: Some(verb),
        value,
    });
    let mut entries = run
        .into_iter()
        .chain(verbs)
        .chain(aliased_entry(file, tree));

    let Some(first) = entries.next() else {
        // Do not report a missing action if it was dropped because of another error.
        if !tree.has_dropped_entries() {
            let keys = std::iter::once(RUN).chain(Verb::ALL.iter().map(|verb| verb.key));
            let message = "this step does nothing";
            let help = format!("add one of {}", quoted_list(keys));
            checker.error_with_help(Code::StepAction, tree.head_span(), message, help);
        }
        return None;
    };

    if let Some(second) = entries.next() {
        let message = format!(
            "this step has `{}` and `{}`, but only one action is allowed",
            first.key, second.key
        );
        let help = "split it into two steps; they may have the same time";
        checker.error_with_help(Code::StepAction, tree.key_span(second.key), message, help);
        return None;
    }
    Some(first)
}

/// Converts the entry with the action of a step, and checks the nodes that it names. Returns `None`
/// after reporting an empty or invalid value.
fn action_from_entry(
    entry: &ActionEntry<'_>,
    file: &StepFile,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<Action> {
    let ActionEntry { key, verb, value } = *entry;

    let span = tree.value_span(key);
    if value.trim().is_empty() {
        checker.error(Code::InvalidValue, span, format!("`{key}` is empty"));
        return None;
    }

    let Some(verb) = verb else {
        // The step is a command.
        if let Some(on) = &file.on {
            names.check_nodes(on, tree.value_span("on"), checker);
        }
        let on = file.on.as_ref().unwrap_or(&names.first_manager).clone();
        let action = Action::of_line(on, value.to_owned());
        if action.verb().is_some() {
            for word in action.node_words() {
                names.check_nodes(&word, span, checker);
            }
        }
        return Some(action);
    };

    check_no_command_keys(file, key, tree, checker);

    let words = verb.words(value, |letter| letter == ',');
    match verb.action(words) {
        Ok(action) => {
            for word in action.node_words() {
                names.check_nodes(&word, span, checker);
            }
            Some(action)
        }
        Err(message) => {
            checker.error(Code::InvalidValue, span, message);
            None
        }
    }
}

/// Reports `on` and `fails` in a step whose action, written under `key`, is not a command.
fn check_no_command_keys(file: &StepFile, key: &str, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    if file.on.is_some() {
        let message = format!("`on` can only be used with `run`, not with `{key}`");
        checker.error(Code::KeyConflict, tree.key_span("on"), message);
    }
    if file.fails {
        let message = format!("`fails` can only be used with `run`, not with `{key}`");
        checker.error(Code::KeyConflict, tree.key_span("fails"), message);
    }
}

/// Converts a step back to its file form, without defaults.
pub(super) fn to_file(step: &Step, first_manager: &str) -> StepFile {
    let mut file = StepFile {
        at: Some(step.at.into()),
        fails: step.fails,
        note: step.note.clone(),
        ..StepFile::default()
    };
    file.set_action(&step.action);
    file.on.take_if(|on| on == first_manager);
    file
}
