//! Changes to a scenario in the user's words: `managers=5`, `web.update-order=start-first`, `down=zone=a@30s`.
//!
//! `--set`, `--vary` and variants take them. This file reads them, and `service` those of a service. `story` makes them,
//! and `machines` those of the cluster.

mod machines;
mod service;
mod story;

use std::fmt;

pub(crate) use machines::{is_zone_name, twin};
pub(crate) use service::written as written_override;
pub(super) use service::{lower_overrides, raise_overrides};

use super::Setting;
use crate::base::diagnostic::{Code, Diagnostic, Span, nearest, quoted_list};
use crate::base::time::{DAY, SimTime, parse_duration};
use crate::state::model::{NodeRole, SpecEdit};

const SLOW_IMAGE: &str = "slow-image";

/// The names of the changes that are not about one service.
pub(super) const NAMES: [&str; 10] = [
    "managers",
    "workers",
    "add-worker",
    "remove-node",
    "down",
    "drain",
    "update",
    "skip",
    SLOW_IMAGE,
    "traffic",
];

/// The keys of the file below which a path can go on. No service is meant by these.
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
    /// A node or a label.
    Down(String),
    Drain(String),
    Update(String),
    Skip(SimTime),
    /// In nanoseconds.
    SlowImage(u64),
    /// A factor.
    Traffic(u64),
    Spec(String, SpecEdit),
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
        let (value, moment) = match setting.value.rsplit_once('@') {
            Some((value, moment)) => (value.trim(), Some(moment.trim())),
            None => (setting.value.trim(), None),
        };
        let name = || value.to_owned();
        let kind = match setting.name.as_str() {
            "managers" | "cluster.managers" => EditKind::Count(NodeRole::Manager, count(value)?),
            "workers" | "cluster.workers" => EditKind::Count(NodeRole::Worker, count(value)?),
            "add-worker" => EditKind::AddWorker(name()),
            "remove-node" => EditKind::RemoveNode(name()),
            "down" => EditKind::Down(name()),
            "drain" => EditKind::Drain(name()),
            "update" => EditKind::Update(name()),
            "skip" => EditKind::Skip(SimTime(duration_ns(value)?)),
            SLOW_IMAGE => EditKind::SlowImage(duration_ns(value)?),
            "traffic" => EditKind::Traffic(factor(value)?),
            path => {
                let first = path.split('.').next().unwrap_or_default();
                match path.rsplit_once('.').filter(|_| !SECTIONS.contains(&first)) {
                    // A mistyped section is reported as that.
                    Some((name, key))
                        if service::KEYS.contains(&key) || nearest(first, SECTIONS).is_none() =>
                    {
                        EditKind::Spec(name.to_owned(), service::parse(key, value)?)
                    }
                    _ => return Ok(None),
                }
            }
        };
        let moment = match moment {
            None => None,
            Some(_) if !kind.can_wait() => {
                let message = format!("`{}` holds from the start", setting.name);
                return Err(EditError::new(message, "leave out the `@` and the time"));
            }
            Some("update") => Some(EditMoment::DuringUpdate),
            Some(time) => Some(EditMoment::At(SimTime(duration_ns(time).map_err(
                |_| EditError::value(time, "a moment", "`@30s` or the like, or `@update`"),
            )?))),
        };
        Ok(Some(Self {
            setting: setting.clone(),
            kind,
            moment,
        }))
    }

    /// Reads `NAME=VALUE` in a variant. That has no paths of keys, because they would not survive saving.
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
        Self::parse(&setting)?.ok_or_else(|| {
            let known = scenario.environment.keys().map(String::as_str).chain(NAMES);
            let help = match nearest(name, known) {
                Some(near) => format!("did you mean `{near}`?"),
                None => format!(
                    "expected a variable of `environment`, `SERVICE.replicas` or the like, {}",
                    quoted_list(NAMES)
                ),
            };
            EditError::new(format!("a variant cannot change `{name}`"), help)
        })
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
    pub(super) const fn total_of(&self) -> Option<NodeRole> {
        match self.kind {
            EditKind::Count(role, MachineCount::Total(_)) => Some(role),
            _ => None,
        }
    }
}

impl EditKind {
    /// Whether it can be made in the middle of a story.
    const fn can_wait(&self) -> bool {
        matches!(
            self,
            Self::AddWorker(_) | Self::Down(_) | Self::Drain(_) | Self::Update(_) | Self::Spec(..)
        )
    }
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
