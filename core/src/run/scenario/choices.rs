//! The key `choices`: what a real swarm leaves to chance, decided in advance.

use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::check::{Checker, DefinedNames};
use crate::base::diagnostic::{Code, Span};
use crate::base::time::{format_duration, parse_duration};
use crate::base::yaml::NodeRef;
use crate::state::chance::{Choice, ChoiceForm, ChoiceKind, ChoiceList, ChoiceScope, ChoiceValue};

const EARLIEST: &str = "earliest";
const LATEST: &str = "latest";
const NTH_IS_ZERO: &str = "`nth` counts from 1";

/// A tie, a delay or a race that is decided in advance. `docs/reference/choices.md` lists them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Choice"))]
#[serde(deny_unknown_fields)]
pub(super) struct ChoiceFile {
    /// What is chosen, such as `node`, `loss-noticed` or `instant-exit`.
    choice: String,
    /// The task, service or node that it is about; all by default. A service stands for all its
    /// tasks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    of: Option<String>,
    /// Which time that this is chosen for it, from 1; every time by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    nth: Option<u32>,
    /// An outcome, a node, or for a delay a duration, `earliest` or `latest`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    is: Option<String>,
    /// For an order, the names that come first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    order: Vec<String>,
    /// In place of `is` or `order`: a number from which the option is drawn, anew each time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seed: Option<u64>,
}

/// Reads a choice as a failed test prints it, such as `{choice: node-order, order: [worker1]}`.
impl FromStr for Choice {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let file: ChoiceFile = serde_yaml::from_str(text).map_err(|why| why.to_string())?;
        let name = &file.choice;
        let kind = ChoiceKind::parse(name).ok_or_else(|| format!("there is no choice `{name}`"))?;
        if let Some(message) = misplaced_seed(&file, kind) {
            return Err(message.to_owned());
        }
        if file.nth == Some(0) {
            return Err(NTH_IS_ZERO.to_owned());
        }

        let value = parse_value(&file, kind)
            .ok_or_else(|| format!("`{name}` needs {}", kind.options_text()))?;
        Ok(Self {
            kind,
            of: file.of,
            nth: file.nth,
            is: value,
            span: Span::default(),
        })
    }
}

pub(super) fn from_file(
    files: &[ChoiceFile],
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> ChoiceList {
    files
        .iter()
        .zip(tree.elements())
        .filter_map(|(file, tree)| entry_from_file(file, tree, names, checker))
        .collect()
}

/// Checks and converts one entry. Returns `None` after an error in its kind, seed or value.
fn entry_from_file(
    file: &ChoiceFile,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<Choice> {
    let name = &file.choice;
    let Some(kind) = ChoiceKind::parse(name) else {
        let kinds = ChoiceKind::ALL.iter().map(|it| it.as_str());
        let message = format!("there is no choice `{name}`");
        checker.unknown_word(tree.value_span("choice"), message, name, kinds);
        return None;
    };

    check_subject(file, kind, tree, names, checker);
    if file.nth == Some(0) {
        checker.error(Code::InvalidValue, tree.value_span("nth"), NTH_IS_ZERO);
    }
    if let Some(message) = misplaced_seed(file, kind) {
        checker.error(Code::InvalidValue, tree.key_span("seed"), message);
        return None;
    }

    let Some(value) = parse_value(file, kind) else {
        let key = if file.is.is_some() { "is" } else { "choice" };
        let message = format!("`{name}` needs {}", kind.options_text());
        checker.error(Code::InvalidValue, tree.value_span(key), message);
        return None;
    };
    if let (ChoiceForm::Node, ChoiceValue::Word(node)) = (kind.form(), &value) {
        // A machine that has joined again is `NAME~2`.
        let machine = node.split('~').next().unwrap_or(node);
        names.check_node(machine, tree.value_span("is"), checker);
    }

    Some(Choice {
        kind,
        of: file.of.clone(),
        nth: file.nth,
        is: value,
        span: tree.span(),
    })
}

/// Reports an `of` that names an unknown node, or that this kind of choice does not take.
fn check_subject(
    file: &ChoiceFile,
    kind: ChoiceKind,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) {
    match (&file.of, kind.subject()) {
        (Some(node), ChoiceScope::Node) => names.check_node(node, tree.value_span("of"), checker),
        (Some(_), ChoiceScope::Swarm) => {
            let name = &file.choice;
            let message = format!("`{name}` is about the whole swarm, so it has no `of`");
            checker.error(Code::InvalidValue, tree.key_span("of"), message);
        }
        // `of` is optional, and only a run knows the services and tasks.
        _ => {}
    }
}

/// Says why an entry must not have the `seed` that it has.
fn misplaced_seed(file: &ChoiceFile, kind: ChoiceKind) -> Option<&'static str> {
    file.seed?;
    if kind == ChoiceKind::Node {
        Some("`node` takes no `seed`; write `node-order` to draw the nodes")
    } else if file.is.is_some() || !file.order.is_empty() {
        Some("`seed` draws the option, so it cannot stand beside `is` or `order`")
    } else {
        None
    }
}

/// The option, if it is written as its kind demands.
fn parse_value(file: &ChoiceFile, kind: ChoiceKind) -> Option<ChoiceValue> {
    if let Some(seed) = file.seed {
        return Some(ChoiceValue::Seeded(seed));
    }

    Some(match (kind.form(), file.is.as_deref(), &file.order[..]) {
        (ChoiceForm::Order, None, [_, ..]) => ChoiceValue::Order(file.order.clone()),
        (ChoiceForm::Delay, Some(EARLIEST), []) => ChoiceValue::Earliest,
        (ChoiceForm::Delay, Some(LATEST), []) => ChoiceValue::Latest,
        (ChoiceForm::Delay, Some(text), []) => ChoiceValue::Delay(parse_duration(text).ok()?),
        (ChoiceForm::Node, Some(node), []) => ChoiceValue::Word(node.to_owned()),
        (ChoiceForm::Either, Some(word), []) if kind.words()?.contains(&word) => {
            ChoiceValue::Word(word.to_owned())
        }
        _ => return None,
    })
}

pub(super) fn to_file(choice: &Choice) -> ChoiceFile {
    let (is, order) = match &choice.is {
        ChoiceValue::Word(word) => (Some(word.clone()), Vec::new()),
        ChoiceValue::Order(names) => (None, names.clone()),
        ChoiceValue::Delay(delay_ns) => (Some(format_duration(*delay_ns)), Vec::new()),
        ChoiceValue::Earliest => (Some(EARLIEST.to_owned()), Vec::new()),
        ChoiceValue::Latest => (Some(LATEST.to_owned()), Vec::new()),
        ChoiceValue::Seeded(_) => (None, Vec::new()),
    };

    ChoiceFile {
        choice: choice.kind.as_str().to_owned(),
        of: choice.of.clone(),
        nth: choice.nth,
        is,
        order,
        seed: choice.seed(),
    }
}
