//! Changes to a scenario in the user's words: `managers=5`, `web.update-order=start-first`,
//! `down=zone=a@30s`.
//!
//! `--set`, `--vary` and variants take them. This file reads them, and `service` those of a
//! service. `story` makes them: `events` adds steps, `machines` changes the cluster, and `path` any
//! key for a variant. `names` finds the services, tasks and nodes that they name, and `nodes`
//! checks the latter. `line` reads a line of the shell, and `words` tells a change. `sequence`
//! lets a change name a node that a later one adds.

mod events;
mod line;
mod machines;
mod names;
mod nodes;
mod path;
mod sequence;
mod service;
mod story;
mod words;

use std::fmt;

pub(crate) use machines::{is_zone_name, twin};

pub(super) use sequence::EditSequence;
pub(super) use service::{overrides_from_file, overrides_to_file};

use self::service::ServiceEdit;
use super::{Action, Operand, Setting, Verb};
use crate::base::diagnostic::{Code, Diagnostic, Span, nearest, quoted_list};
use crate::base::time::{DAY, SimTime, parse_duration};
use crate::state::model::NodeRole;

const SLOW_IMAGE: &str = "slow-image";
/// The name of the change whose value is a line of the shell, as `swarmlab run --if` takes it.
pub(crate) const LINE_EDIT: &str = "if";

/// The names of the changes that are neither about one service nor a fault of a step.
const NAMES: [&str; 13] = [
    "managers",
    "workers",
    "add-worker",
    "remove-node",
    "node-label",
    "down",
    "drain",
    "reboot",
    "run",
    "update",
    "skip",
    SLOW_IMAGE,
    "traffic",
];

/// The keys of the file below which a path can go on.
const SECTIONS: [&str; 14] = [
    "calls",
    "choices",
    "cluster",
    "environment",
    "expect",
    "files",
    "images",
    "lesson",
    "operations",
    "overrides",
    "steps",
    "timing",
    "traffic",
    "variants",
];

/// The largest factor for traffic.
const FACTOR_MAX: u64 = 10_000;

/// A change to a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScenarioEdit {
    /// As it was written.
    pub(crate) setting: Setting,
    kind: EditKind,
    moment: Option<EditMoment>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum EditKind {
    Variable(String),
    Count(NodeRole, MachineCount),
    /// One like the node with this name.
    AddWorker(String),
    RemoveNode(String),
    NodeLabel {
        node: String,
        key: String,
        value: String,
    },
    /// Any other setting of a variant.
    Path,
    Fault(Action),
    /// A command line.
    Run(String),
    Reboot(String),
    Drain(String),
    /// The end of a drain.
    Activate(String),
    /// Events and commands, one after the other.
    Line(Vec<line::TimedEdit>),
    Update(String),
    Skip(SimTime),
    /// In nanoseconds.
    SlowImage(u64),
    /// A factor.
    Traffic(u64),
    Spec(ServiceEdit),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MachineCount {
    Total(u32),
    More(u32),
    Fewer(u32),
}

/// What follows the `@`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EditMoment {
    At(SimTime),
    /// The change is taken back at the second time.
    Between(SimTime, SimTime),
    DuringUpdate,
}

/// Why a change cannot be read or made.
#[derive(Clone, Debug)]
pub(crate) struct EditError {
    message: String,
    help: String,
}

impl EditError {
    pub(super) fn new(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            help: help.into(),
        }
    }

    /// There is no `what` with this name.
    pub(super) fn unknown<'k>(
        what: &str,
        name: &str,
        known: impl Iterator<Item = &'k str> + Clone,
    ) -> Self {
        let help = match nearest(name, known.clone()) {
            Some(near) => format!("did you mean `{near}`?"),
            None if known.clone().next().is_none() => "the scenario has none".to_owned(),
            None => format!("expected {}", quoted_list(known)),
        };
        Self::new(format!("there is no {what} `{name}`"), help)
    }

    fn value(value: &str, what: &str, example: &str) -> Self {
        Self::new(
            format!("`{value}` is not {what}"),
            format!("expected {example}"),
        )
    }

    pub(crate) fn at(self, span: Span) -> Diagnostic {
        Diagnostic::new(Code::InvalidValue, span, self.message).help(self.help)
    }
}

impl fmt::Display for EditError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.message, self.help)
    }
}

impl From<EditError> for String {
    fn from(error: EditError) -> Self {
        error.to_string()
    }
}

impl ScenarioEdit {
    /// None if the name is that of no change: it may be a variable, or the path of a key.
    pub(super) fn parse(setting: &Setting) -> Result<Option<Self>, EditError> {
        // Images and commands can have an `@` of their own.
        let is_free_text =
            matches!(setting.name.as_str(), "run" | LINE_EDIT) || setting.name.contains('.');
        let (value, moment) = match setting
            .value
            .rsplit_once('@')
            .map(|(value, it)| (value, moment(it.trim())))
        {
            Some((value, moment)) if moment.is_ok() || !is_free_text => {
                (value.trim(), Some(moment))
            }
            _ => (setting.value.trim(), None),
        };
        let name = || value.to_owned();
        let kind = match setting.name.as_str() {
            "managers" | "cluster.managers" => EditKind::Count(NodeRole::Manager, count(value)?),
            "workers" | "cluster.workers" => EditKind::Count(NodeRole::Worker, count(value)?),
            "add-worker" => EditKind::AddWorker(name()),
            "remove-node" => EditKind::RemoveNode(name()),
            "node-label" => node_label(value)?,
            "reboot" => EditKind::Reboot(name()),
            "run" if value.is_empty() => {
                return Err(EditError::value(
                    value,
                    "a command",
                    "`docker service ls` or the like",
                ));
            }
            "run" => EditKind::Run(name()),
            "drain" => EditKind::Drain(name()),
            "activate" => EditKind::Activate(name()),
            LINE_EDIT => EditKind::Line(line::parse(value)?),
            "update" => EditKind::Update(name()),
            "skip" => EditKind::Skip(SimTime(duration_ns(value)?)),
            SLOW_IMAGE => EditKind::SlowImage(duration_ns(value)?),
            "traffic" => EditKind::Traffic(factor(value)?),
            word if let Some(verb) = Verb::find(word) => {
                let words = operand_words(verb, value);
                let usage = |why| {
                    EditError::new(why, format!("expected `{word}={}`", verb.operand.usage()))
                };
                EditKind::Fault(verb.action(words).map_err(usage)?)
            }
            path => match service_and_key(path) {
                Some((service, key)) => EditKind::Spec(service::parse(service, key, value)?),
                None => return Ok(None),
            },
        };
        if moment.is_some() && !kind.can_wait() {
            let message = format!("`{}` holds from the start", setting.name);
            return Err(EditError::new(message, "leave out the `@` and the time"));
        }
        let moment = moment.transpose()?;
        if matches!(moment, Some(EditMoment::Between(..))) && !kind.can_end() {
            let message = format!("`{}` cannot be taken back", setting.name);
            let help = match kind {
                EditKind::Line(_) => line::EXAMPLE,
                _ => "give one time, such as `@30s`",
            };
            return Err(EditError::new(message, help));
        }
        Ok(Some(Self {
            setting: setting.clone(),
            kind,
            moment,
        }))
    }

    /// Reads `NAME=VALUE` in a variant.
    pub(crate) fn of_variant(text: &str, scenario: &super::Scenario) -> Result<Self, EditError> {
        let setting: Setting = (text.parse())
            .map_err(|_| EditError::value(text, "a change", "`managers=5` or the like"))?;
        let name = &setting.name;
        let variable = name.strip_prefix("environment.").unwrap_or(name);
        if scenario.environment.contains_key(variable) {
            return Ok(Self {
                kind: EditKind::Variable(variable.to_owned()),
                moment: None,
                setting,
            });
        }
        if matches!(name.split('.').next(), Some("variant" | "variants")) {
            return Err(EditError::new(
                format!("a variant cannot change `{name}`"),
                "repeat the changes of the other variant",
            ));
        }
        Ok(Self::parse(&setting)?.unwrap_or(Self {
            setting,
            kind: EditKind::Path,
            moment: None,
        }))
    }

    /// Whether it has to write and read the whole scenario.
    pub(super) const fn is_path(&self) -> bool {
        matches!(self.kind, EditKind::Path)
    }

    /// Whether it sets the same thing as an earlier change, which then has no effect.
    pub(crate) fn overrules(&self, earlier: &Self) -> bool {
        match (&self.kind, &earlier.kind) {
            (EditKind::Count(a, MachineCount::Total(_)), EditKind::Count(b, _)) => a == b,
            (EditKind::Variable(a), EditKind::Variable(b)) => a == b,
            (EditKind::Path | EditKind::SlowImage(_), _) => {
                self.setting.name == earlier.setting.name
            }
            (EditKind::Spec(a), EditKind::Spec(b)) => {
                let is_list = a.flag.ends_with("-add") || a.flag.ends_with("-rm");
                let is_same = self.setting.name == earlier.setting.name
                    || (&a.from_start.service, a.flag) == (&b.from_start.service, b.flag);
                is_same && !is_list && self.moment == earlier.moment
            }
            _ => false,
        }
    }

    /// The change of a setting, if that is about the clients.
    pub(crate) fn of_clients(setting: &Setting) -> Option<Self> {
        Self::parse(setting).ok()?.filter(Self::needs_clients)
    }

    /// Whether it is about the clients, which an experiment may still have to add.
    pub(crate) const fn needs_clients(&self) -> bool {
        matches!(self.kind, EditKind::Traffic(_))
    }

    /// The role whose total it sets.
    pub(crate) const fn total_of(&self) -> Option<NodeRole> {
        match self.kind {
            EditKind::Count(role, MachineCount::Total(_)) => Some(role),
            _ => None,
        }
    }
}

impl EditKind {
    /// Whether it adds a step even without a time.
    const fn is_event(&self) -> bool {
        matches!(
            self,
            Self::Fault(_)
                | Self::Run(_)
                | Self::Reboot(_)
                | Self::Drain(_)
                | Self::Activate(_)
                | Self::Line(_)
                | Self::Update(_)
        )
    }

    /// Whether it can be made in the middle of a run.
    const fn can_wait(&self) -> bool {
        match self {
            Self::Spec(edit) => edit.from_start.update_flags.is_some(),
            _ => self.is_event() || matches!(self, Self::AddWorker(_)),
        }
    }

    fn can_end(&self) -> bool {
        match self {
            Self::Fault(action) => events::inverse(action).is_some(),
            _ => matches!(self, Self::Drain(_) | Self::Reboot(_)),
        }
    }
}

/// The names of all changes that are not about one service.
pub(super) fn names<'n>() -> impl Iterator<Item = &'n str> + Clone {
    NAMES.into_iter().chain(Verb::ALL.iter().map(|it| it.key))
}

/// Splits the value of an event. `--vary` has its own use for commas, so `+` can also stand between
/// the operands of `slow` and `calls`.
fn operand_words(verb: &Verb, value: &str) -> Vec<String> {
    let words = verb.typed_words(value);
    match (verb.operand, words.len()) {
        (Operand::Services, _) | (Operand::Link, ..3) => {
            verb.words(value, |letter| matches!(letter, ',' | '+' | ' '))
        }
        _ => words,
    }
}

/// Splits `web.replicas`. None if the name is rather the path of a key, perhaps with a mistyped
/// section.
fn service_and_key(path: &str) -> Option<(&str, &str)> {
    let ((first, _), (service, key)) = (path.split_once('.')?, path.rsplit_once('.')?);
    let is_service = if SECTIONS.contains(&first) {
        service == first && first != "environment" && service::is_key(key)
    } else {
        service::is_key(key) || nearest(first, SECTIONS).is_none()
    };
    is_service.then_some((service, key))
}

fn moment(text: &str) -> Result<EditMoment, EditError> {
    let time = |text| duration_ns(text).ok().map(SimTime);
    let moment = match text.split_once("..") {
        Some((from, until)) => time(from)
            .zip(time(until))
            .filter(|(from, until)| from < until)
            .map(|(from, until)| EditMoment::Between(from, until)),
        None if text == "update" => Some(EditMoment::DuringUpdate),
        None => time(text).map(EditMoment::At),
    };
    moment.ok_or_else(|| {
        EditError::value(
            text,
            "a moment",
            "`@30s`, `@update`, or a start and a later end as in `@30s..2m`",
        )
    })
}

fn count(value: &str) -> Result<MachineCount, EditError> {
    let count = match value.split_at_checked(1) {
        Some(("+", more)) => more.parse().map(MachineCount::More),
        Some(("-", fewer)) => fewer.parse().map(MachineCount::Fewer),
        _ => value.parse().map(MachineCount::Total),
    };
    count.map_err(|_| {
        EditError::value(
            value,
            "a number of nodes",
            "a total such as `5`, or `+1` or `-1`",
        )
    })
}

fn node_label(text: &str) -> Result<EditKind, EditError> {
    let edit = text.split_once(':').and_then(|(node, label)| {
        let (key, value) = label.split_once('=').filter(|(key, _)| !key.is_empty())?;
        let [node, key, value] = [node, key, value].map(str::to_owned);
        Some(EditKind::NodeLabel { node, key, value })
    });
    edit.ok_or_else(|| {
        EditError::value(text, "a node with a label", "`worker1:zone=a` or the like")
    })
}

fn factor(value: &str) -> Result<u64, EditError> {
    let factor = value.strip_suffix('x').and_then(|it| it.parse().ok());
    let factor = factor.filter(|it| (1..=FACTOR_MAX).contains(it));
    factor.ok_or_else(|| EditError::value(value, "a factor", &format!("`1x` to `{FACTOR_MAX}x`")))
}

fn duration_ns(value: &str) -> Result<u64, EditError> {
    let duration_ns = parse_duration(value).ok().filter(|&it| it <= 365 * DAY);
    duration_ns
        .ok_or_else(|| EditError::value(value, "a duration", "`30s` or the like, up to a year"))
}
