//! The file of accepted findings: a YAML list of IDs, each with a severity and a reason.
//!
//! An entry names a weakness, which is a kind and a subject, and accepts it in every command.

use std::fmt::Write as _;

use serde::Deserialize;

use super::finding::{FindingKind, FindingSeverity, RatedFinding, SubjectKind};
use super::verdict::Verdict;
use crate::base::collections::FlatSet;
use crate::base::diagnostic::Diagnostics;
use crate::base::yaml::YamlDocument;

const HEADER: &str =
    "# Findings that do not fail swarmlab, as long as they get no worse than their severity.\n";

/// The commands that begin an ID, each with the number of parts before the kind.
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
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
struct AcceptedEntry {
    id: String,
    /// Needed only where the word in the ID stands for other kinds.
    kind: Option<FindingKind>,
    /// None accepts any.
    severity: Option<FindingSeverity>,
    reason: AcceptedReason,
}

/// An ID without its command: the word for its kind, and its subject.
fn weakness_of(id: &str) -> Option<(&str, &str)> {
    let first = id.split('/').next()?;
    let question = QUESTIONS.iter().find(|(name, _)| *name == first);
    let skipped = question.map_or(0, |(_, count)| *count);
    id.splitn(skipped + 1, '/').nth(skipped)?.split_once('/')
}

/// Whether an ID names the weakness of a finding.
fn names(id: &str, kind: Option<FindingKind>, finding: &RatedFinding) -> bool {
    weakness_of(id).is_some_and(|(word, subject)| {
        let word = kind.map_or(word, |it| it.as_str());
        finding.kind.names().any(|it| it == word)
            && (finding.subject.kind == SubjectKind::Swarm || finding.subject.name == subject)
    })
}

impl AcceptedEntry {
    /// The lowest severity with which it accepts a finding of a question. None if it is about something else.
    fn needs(&self, question: &str, finding: &RatedFinding) -> Option<FindingSeverity> {
        let is_own = self.id == finding.id;
        let own = self.id.strip_prefix(question);
        let former = finding.former.filter(|(word, _)| {
            is_own || own.and_then(|it| it.split_once('/')) == Some((word, &finding.subject.name))
        });
        match former {
            Some((_, severity)) => Some(severity.min(finding.severity)),
            None => (is_own || names(&self.id, self.kind, finding)).then_some(finding.severity),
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

impl AcceptedFindings {
    /// Reads the text of the file.
    pub fn parse(text: &str) -> Result<Self, Diagnostics> {
        if !has_entries(text) {
            return Ok(Self::default());
        }
        let mut diagnostics = Diagnostics::default();
        match YamlDocument::parse(text)?.decode(&mut diagnostics) {
            Some(entries) if !diagnostics.has_errors() => Ok(Self { entries }),
            _ => Err(diagnostics),
        }
    }

    /// What to append to `text`, the file that this was read from, so that it accepts all findings that fail a
    /// verdict. Comments and reasons in the file thus stay as they are.
    pub fn additions(&self, text: &str, verdict: &Verdict, reason: &str) -> String {
        let mut added = String::new();
        if text.trim().is_empty() {
            added += HEADER;
        } else if !text.ends_with('\n') {
            added.push('\n');
        }
        let last_item = text
            .lines()
            .rfind(|line| line.trim_start().starts_with('-') && line.trim() != "---");
        let indent = last_item.map_or("", |line| &line[..line.len() - line.trim_start().len()]);
        // A string of JSON is one of YAML, and has one line.
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        for finding in verdict
            .findings
            .iter()
            .filter(|it| it.fails && self.reason(&verdict.question, it).is_none())
        {
            let (id, severity, reason) = (quoted(&finding.id), finding.severity, quoted(reason));
            let _ = writeln!(added, "{indent}- id: {id}");
            if !names(&finding.id, None, finding) {
                let _ = writeln!(added, "{indent}  kind: {}", finding.kind.as_str());
            }
            let _ = writeln!(
                added,
                "{indent}  severity: {severity}\n{indent}  reason: {reason}"
            );
        }
        added
    }

    /// Why a finding of a question, such as `plan/shop/`, is accepted, if it is.
    pub(super) fn reason(&self, question: &str, finding: &RatedFinding) -> Option<&str> {
        let covering = self.entries.iter().filter(|it| {
            let needed = it.needs(question, finding);
            needed.is_some_and(|needed| it.severity.is_none_or(|most| needed <= most))
        });
        let entry = covering.min_by_key(|it| it.id != finding.id)?;
        Some(&entry.reason.0)
    }

    /// The IDs of the entries that were made for a question and are about none of its findings. One file may serve all
    /// commands, and each finds other things.
    pub(super) fn stale(&self, question: &str, findings: &[RatedFinding]) -> Vec<String> {
        let is_of_others = |id: &str| {
            let first = id.split('/').next().unwrap_or_default();
            let mut words = FindingKind::ALL.iter().flat_map(|it| it.names());
            QUESTIONS.iter().any(|(name, _)| *name == first) || words.any(|it| it == first)
        };
        let stale = self.entries.iter().filter(|it| {
            (it.id.starts_with(question) || !is_of_others(&it.id))
                && findings.iter().all(|one| it.needs(question, one).is_none())
        });
        let stale: FlatSet<&str> = stale.map(|it| it.id.as_str()).collect();
        stale.into_iter().map(str::to_owned).collect()
    }
}

fn has_entries(text: &str) -> bool {
    let mut lines = text.lines().map(str::trim);
    lines.any(|line| !line.is_empty() && !line.starts_with('#') && line != "---")
}
