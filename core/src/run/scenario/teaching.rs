//! How a lesson is judged and tested: the help that was used, the answers that its test makes up,
//! and the checks of the keys for these.

use super::check::{Checker, DefinedNames};
use super::freedom::AllowedChangeError;
use super::lesson::Lesson;
use super::{AllowedChange, Step};
use crate::base::diagnostic::Code;
use crate::base::time::SimTime;
use crate::base::yaml::NodeRef;

/// The revision of a lesson that names none.
pub(crate) const FIRST_REVISION: u32 = 1;

/// The help that a learner has asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct HelpUsed {
    pub(crate) hint_count: u32,
    pub(crate) has_seen_solution: bool,
}

impl HelpUsed {
    pub(crate) fn add(&mut self, other: Self) {
        self.hint_count = self.hint_count.max(other.hint_count);
        self.has_seen_solution |= other.has_seen_solution;
    }
}

/// A kind of answer that the test of a lesson makes up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AnswerKind {
    Waiting,
    LateMistake,
    Fault,
    TimeTravel,
    OtherImage,
    MissingLine,
    OtherOrder,
    Leaving,
    Detach,
    Looking,
    OtherCommand,
    UnknownImage,
    BrokenCheck,
    SideEffect,
    NewSwarm,
    OtherFile,
    Slow,
}

impl AnswerKind {
    pub(crate) const ALL: [Self; 17] = [
        Self::Waiting,
        Self::LateMistake,
        Self::Fault,
        Self::TimeTravel,
        Self::OtherImage,
        Self::MissingLine,
        Self::OtherOrder,
        Self::Leaving,
        Self::Detach,
        Self::Looking,
        Self::OtherCommand,
        Self::UnknownImage,
        Self::BrokenCheck,
        Self::SideEffect,
        Self::NewSwarm,
        Self::OtherFile,
        Self::Slow,
    ];

    /// The name to write under `exempt`.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::LateMistake => "late-mistake",
            Self::Fault => "fault",
            Self::TimeTravel => "time-travel",
            Self::OtherImage => "other-image",
            Self::MissingLine => "missing-line",
            Self::OtherOrder => "other-order",
            Self::Leaving => "leaving",
            Self::Detach => "detach",
            Self::Looking => "looking",
            Self::OtherCommand => "other-command",
            Self::UnknownImage => "unknown-image",
            Self::BrokenCheck => "broken-check",
            Self::SideEffect => "side-effect",
            Self::NewSwarm => "new-swarm",
            Self::OtherFile => "other-file",
            Self::Slow => "slow",
        }
    }

    /// Whether such an answer has to solve the lesson. The others must not.
    pub(crate) const fn is_right(self) -> bool {
        matches!(self, Self::Detach | Self::Looking | Self::Slow)
    }

    /// Whether only a closed lesson has to judge such an answer rightly. These kinds are declared
    /// last.
    pub(crate) const fn needs_closed_world(self) -> bool {
        self as u8 >= Self::OtherCommand as u8
    }
}

impl Lesson {
    /// The node of `any_of` that a fault strikes once the lesson has begun.
    pub(crate) fn failing_node(&self, steps: &[Step], begins: SimTime) -> Option<&String> {
        steps
            .iter()
            .filter(|step| step.at >= begins)
            .flat_map(|step| step.action.nodes())
            .find_map(|node| self.any_of.iter().find(|it| **it == node))
    }

    /// Reads `free`. `tree` is the key `lesson`.
    pub(super) fn read_allowed_changes(&mut self, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
        for entry in tree.get("free").into_iter().flat_map(NodeRef::elements) {
            match AllowedChange::parse(entry.text().unwrap_or_default()) {
                Ok(change) => self.free.push(change),
                Err(AllowedChangeError { message, help }) => {
                    checker.error_with_help(Code::InvalidValue, entry.span(), message, help);
                }
            }
        }

        for key in ["free", "programs"] {
            if !self.is_closed && tree.get(key).is_some() {
                let message = format!("`{key}` needs `closed: true`");
                checker.error(Code::KeyConflict, tree.key_span(key), message);
            }
        }
    }

    /// Checks `id`, `revision`, `any_of` and `exempt`. `tree` is the key `lesson`.
    pub(super) fn check(
        &self,
        steps: &[Step],
        tree: NodeRef<'_>,
        names: &DefinedNames,
        checker: &mut Checker<'_>,
    ) {
        let is_id_letter = |letter: char| letter.is_alphanumeric() || "-_".contains(letter);
        if let Some(id) = &self.id
            && (id.is_empty() || !id.chars().all(is_id_letter))
        {
            let message = format!("`{id}` cannot be the ID of a lesson");
            let help = "use letters, digits, `-` and `_`, as in `first-service`";
            checker.error_with_help(Code::InvalidValue, tree.value_span("id"), message, help);
        }

        if self.revision == Some(0) {
            let message = format!("revisions are counted from {FIRST_REVISION}");
            checker.error(Code::InvalidValue, tree.value_span("revision"), message);
        }

        self.check_any_of(steps, tree, names, checker);
        if let Some(exempt_tree) = tree.get("exempt") {
            self.check_exemptions(exempt_tree, checker);
        }
    }

    fn check_any_of(
        &self,
        steps: &[Step],
        tree: NodeRef<'_>,
        names: &DefinedNames,
        checker: &mut Checker<'_>,
    ) {
        for node in &self.any_of {
            names.check_node(node, tree.value_span("any_of"), checker);
        }

        let begins = checker.begins.unwrap_or_default();
        if let Some(first_node) = self.any_of.first()
            && self.failing_node(steps, begins).is_none()
        {
            let message = "no fault hits one of these nodes after the lesson has begun";
            let help = format!("add a step such as `{{at: begins+1m, crash: {first_node}}}`");
            checker.error_with_help(Code::InvalidValue, tree.value_span("any_of"), message, help);
        }
    }

    fn check_exemptions(&self, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
        let keys = AnswerKind::ALL.map(AnswerKind::key);
        for (key, reason) in &self.exempt {
            if !keys.contains(&key.as_str()) {
                let message = format!("the test makes no answers of the kind `{key}`");
                checker.unknown_word(tree.key_span(key), message, key, keys.into_iter());
            } else if reason.trim().is_empty() {
                let message = "an exemption needs a reason";
                checker.error(Code::InvalidValue, tree.value_span(key), message);
            }
        }
    }
}
