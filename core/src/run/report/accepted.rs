//! The file of accepted findings: a YAML list of IDs, each with a severity and a reason.
//!
//! An entry matches findings by their kind and by what they are about, such as a service. It
//! applies to every swarmlab command, not only to the one that its ID names.

use serde::Deserialize;

use super::finding::{Acceptance, FindingKind, FindingSeverity, RatedFinding, SubjectKind};
use super::verdict::Verdict;
use crate::base::collections::FlatSet;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::format_unix;
use crate::base::yaml::{self, NewItem, YamlDocument};
use crate::docker::cli::values::parse_date;
use crate::run::mask::ValueMask;

const BYTE_ORDER_MARK: char = '\u{feff}';
const DAY_LENGTH: usize = "2027-03-01".len();

const HEADER: &str =
    "# Findings that do not fail swarmlab, as long as they get no worse than their severity.\n";

/// The commands with which a finding ID can begin, each with the number of `/`-separated parts
/// before the kind.
const QUESTIONS: [(&str, usize); 6] = [
    ("check", 1),
    ("maintain", 1),
    ("plan", 2),
    ("run", 1),
    ("sequences", 1),
    ("size", 1),
];

/// The findings that a team has decided to live with.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AcceptedFindings {
    entries: Vec<AcceptedEntry>,
    today: Option<CalendarDay>,
    mask: ValueMask,
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
struct AcceptedEntry {
    id: String,
    /// The kind of the finding. It is only needed if the kind cannot be derived from `id`.
    kind: Option<FindingKind>,
    /// The highest severity that the entry accepts. `None` accepts any severity.
    severity: Option<FindingSeverity>,
    reason: AcceptedReason,
    owner: Option<EntryNote>,
    ticket: Option<EntryNote>,
    /// The last day on which the entry is valid.
    expires: Option<CalendarDay>,
}

/// The owner or ticket of an entry. The text is trimmed, because a YAML block scalar ends with a
/// line break.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "String")]
struct EntryNote(String);

impl From<String> for EntryNote {
    fn from(text: String) -> Self {
        Self(text.trim().to_owned())
    }
}

/// Returns the finding's kind and what it is about from an ID, such as `("served", "db")` for
/// `check/served/db`.
fn weakness_of(id: &str) -> Option<(&str, &str)> {
    let first = id.split('/').next()?;
    let question = QUESTIONS.iter().find(|(name, _)| *name == first);
    let skipped = question.map_or(0, |(_, count)| *count);
    id.splitn(skipped + 1, '/').nth(skipped)?.split_once('/')
}

/// Whether `id` names the kind of `finding` and what it is about, such as its service. A finding
/// about the whole swarm matches by kind alone. If `kind` is given, it overrides the kind in the
/// ID.
fn names(id: &str, kind: Option<FindingKind>, finding: &RatedFinding) -> bool {
    weakness_of(id).is_some_and(|(word, subject)| {
        let word = kind.map_or(word, |it| it.as_str());
        finding.kind.names().any(|it| it == word)
            && (finding.subject.kind == SubjectKind::Swarm || finding.subject.name == subject)
    })
}

impl AcceptedEntry {
    /// Returns the lowest severity that this entry needs to accept `finding`, or `None` if the
    /// entry does not match. `id` is used in place of the entry's ID, and `question` is the ID
    /// prefix of the command, such as `check/`.
    fn needs(&self, id: &str, question: &str, finding: &RatedFinding) -> Option<FindingSeverity> {
        let is_own = id == finding.id;
        let own = id.strip_prefix(question);
        let former = finding.former.filter(|(word, _)| {
            is_own || own.and_then(|it| it.split_once('/')) == Some((word, &finding.subject.name))
        });
        match former {
            Some((_, severity)) => Some(severity.min(finding.severity)),
            None => (is_own || names(id, self.kind, finding)).then_some(finding.severity),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
struct AcceptedReason(String);

impl TryFrom<String> for AcceptedReason {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        match text.trim() {
            "" => Err("the reason is empty: say why the finding is accepted"),
            text => Ok(Self(text.to_owned())),
        }
    }
}

/// A date such as `2027-03-01`. In this format, string order is chronological order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
struct CalendarDay(String);

impl TryFrom<String> for CalendarDay {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let day = text.trim();
        if day.len() == DAY_LENGTH && parse_date(day).is_ok() {
            Ok(Self(day.to_owned()))
        } else {
            Err(format!(
                "`{day}` is not a date: expected year, month and day, such as 2027-03-01"
            ))
        }
    }
}

impl AcceptedFindings {
    /// Reads the text of the file. No entry expires until [`Self::at`] gives the date.
    pub fn parse(text: &str) -> Result<Self, Diagnostics> {
        let text = text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text);
        if !has_entries(text) {
            return Ok(Self::default());
        }
        let mut diagnostics = Diagnostics::default();
        match YamlDocument::parse(text)?.decode::<Option<_>>(&mut diagnostics) {
            Some(entries) if !diagnostics.has_errors() => Ok(Self {
                entries: entries.unwrap_or_default(),
                ..Self::default()
            }),
            _ => Err(diagnostics),
        }
    }

    /// Sets the current time, in seconds since 1970. An entry accepts nothing after the day on
    /// which it `expires`, in UTC.
    #[must_use]
    pub fn at(self, unix_s: u64) -> Self {
        let mut today = format_unix(unix_s);
        today.truncate(DAY_LENGTH);
        Self {
            today: Some(CalendarDay(today)),
            ..self
        }
    }

    /// Sets the mask that hides the values of variables in reports. An entry then matches whether
    /// or not its ID is masked, and new entries get masked IDs.
    #[must_use]
    pub fn masked_by(self, mask: ValueMask) -> Self {
        Self { mask, ..self }
    }

    /// Returns `text`, the file that `self` was parsed from, with a new entry for each finding that
    /// fails `verdict` and is not accepted yet. Existing entries and comments are kept. Returns
    /// `None` if the result would not parse as exactly the old entries followed by the new ones.
    pub fn appended(&self, text: &str, verdict: &Verdict, reason: &str) -> Option<String> {
        let items = self.items(verdict, reason);
        if items.is_empty() && !text.trim().is_empty() {
            return Some(text.to_owned());
        }
        let own = text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text);
        let mark = &text[..text.len() - own.len()];
        let own = if own.trim().is_empty() { HEADER } else { own };
        let whole = mark.to_owned() + &yaml::append(own, &items)?;
        let new = Self::parse(&yaml::format_block_items("", &items, "\n")).ok()?;
        let expected = self.entries.iter().chain(&new.entries);
        let read = Self::parse(&whole).ok()?;
        read.entries.iter().eq(expected).then_some(whole)
    }

    /// Returns the text that [`Self::appended`] adds to a file that is empty or ends with a
    /// block-style YAML list.
    pub fn additions(&self, text: &str, verdict: &Verdict, reason: &str) -> String {
        let items = self.items(verdict, reason);
        if text.trim().is_empty() {
            HEADER.to_owned() + &yaml::format_block_items("", &items, "\n")
        } else {
            yaml::format_block_items(text, &items, "\n")
        }
    }

    /// Returns an entry for each finding that fails a verdict and is not accepted.
    fn items(&self, verdict: &Verdict, reason: &str) -> Vec<NewItem> {
        // A JSON string is also a valid YAML string, and always fits on one line.
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        let item = |finding: &RatedFinding| {
            // Mask the ID only if it names an expectation or a client, which can quote the value of
            // a variable. Other IDs consist of plain names.
            let has_quote = finding.kind == FindingKind::Expected
                || finding.subject.kind == SubjectKind::Client;
            let id = if has_quote {
                self.mask.text(&finding.id)
            } else {
                finding.id.as_str().into()
            };
            let mut item = vec![("id", quoted(&id))];
            if !names(&finding.id, None, finding) {
                item.push(("kind", finding.kind.as_str().to_owned()));
            }
            item.push(("severity", finding.severity.to_string()));
            item.push(("reason", quoted(reason)));
            item
        };
        let failing = verdict.findings.iter().filter(|it| it.fails);
        let open = failing.filter(|it| self.find_acceptance(&verdict.question, it).0.is_none());
        open.map(item).collect()
    }

    /// Looks up the entry that covers `finding`. Returns its reason, unless it has expired, and its
    /// owner, ticket and expiry date, if it has any. `question` is the ID prefix of the command,
    /// such as `plan/shop/`.
    pub(super) fn find_acceptance(
        &self,
        question: &str,
        finding: &RatedFinding,
    ) -> (Option<&str>, Option<Acceptance>) {
        let needs = self.needs_of(question, finding);
        let covering = self.entries.iter().filter(|it| {
            let needed = needs(it);
            needed.is_some_and(|needed| it.severity.is_none_or(|most| needed <= most))
        });
        let is_expired = |it: &AcceptedEntry| it.expires.is_some() && it.expires < self.today;
        let Some(entry) = covering.min_by_key(|it| (is_expired(it), it.id != finding.id)) else {
            return (None, None);
        };
        let text = |it: &Option<EntryNote>| it.as_ref().map(|it| it.0.clone());
        let acceptance = Acceptance {
            owner: text(&entry.owner),
            ticket: text(&entry.ticket),
            expires: entry.expires.as_ref().map(|it| it.0.clone()),
            is_expired: is_expired(entry),
        };
        let has_more = entry.owner.is_some() || entry.ticket.is_some() || entry.expires.is_some();
        let reason = (!acceptance.is_expired).then_some(entry.reason.0.as_str());
        (reason, has_more.then_some(acceptance))
    }

    /// Returns a function that gives the lowest severity that an entry needs to accept `finding`,
    /// or `None` if the entry does not match. The function compares both the masked and the
    /// unmasked IDs.
    fn needs_of<'f>(
        &'f self,
        question: &'f str,
        finding: &'f RatedFinding,
    ) -> impl Fn(&AcceptedEntry) -> Option<FindingSeverity> + 'f {
        let mut shown = finding.clone();
        self.mask.edit(&mut shown.id);
        self.mask.edit(&mut shown.subject.name);
        let mut nameless = finding.clone();
        for text in [&mut nameless.id, &mut nameless.subject.name] {
            *text = self.mask.text_and_names(text).into_owned();
        }
        move |entry| {
            let as_shown = || entry.needs(&self.mask.text(&entry.id), question, &shown);
            entry
                .needs(&entry.id, question, finding)
                .or_else(as_shown)
                .or_else(|| entry.needs(&entry.id, question, &nameless))
        }
    }

    /// Returns the IDs of the entries that match none of `findings`. Only entries with the
    /// command's ID prefix `question`, or with an unknown prefix, count, because one file may serve
    /// all commands.
    pub(super) fn stale(&self, question: &str, findings: &[RatedFinding]) -> Vec<String> {
        let is_of_others = |id: &str| {
            let first = id.split('/').next().unwrap_or_default();
            let mut words = FindingKind::ALL.iter().flat_map(|it| it.names());
            QUESTIONS.iter().any(|(name, _)| *name == first) || words.any(|it| it == first)
        };
        let needs = findings.iter().map(|it| self.needs_of(question, it));
        let needs: Vec<_> = needs.collect();
        let stale = self.entries.iter().filter(|it| {
            (it.id.starts_with(question) || !is_of_others(&it.id))
                && needs.iter().all(|needs| needs(it).is_none())
        });
        let stale: FlatSet<&str> = stale.map(|it| it.id.as_str()).collect();
        stale
            .into_iter()
            .map(|id| self.mask.text(id).into_owned())
            .collect()
    }
}

fn has_entries(text: &str) -> bool {
    let mut lines = text
        .lines()
        .map(|it| it.split('#').next().unwrap_or_default());
    lines.any(|line| !matches!(line.trim(), "" | "---" | "..."))
}
