//! The file of accepted findings: a YAML list of IDs, each with a severity and a reason.

use std::fmt::Write as _;

use serde::Deserialize;

use super::finding::{FindingSeverity, RatedFinding};
use super::verdict::Verdict;
use crate::base::diagnostic::Diagnostics;
use crate::base::yaml::YamlDocument;

const HEADER: &str =
    "# Findings that do not fail swarmlab, as long as they get no worse than their severity.\n";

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
    /// None accepts any.
    severity: Option<FindingSeverity>,
    reason: AcceptedReason,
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
            .filter(|it| it.fails && self.reason(it).is_none())
        {
            let (id, severity, reason) = (quoted(&finding.id), finding.severity, quoted(reason));
            let _ = writeln!(
                added,
                "{indent}- id: {id}\n{indent}  severity: {severity}\n{indent}  reason: {reason}"
            );
        }
        added
    }

    /// Why a finding is accepted, if it is.
    pub(super) fn reason(&self, finding: &RatedFinding) -> Option<&str> {
        let covers = |it: &&AcceptedEntry| {
            it.id == finding.id && it.severity.is_none_or(|most| finding.severity <= most)
        };
        self.entries
            .iter()
            .find(covers)
            .map(|it| it.reason.0.as_str())
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().map(|it| it.id.as_str())
    }
}

fn has_entries(text: &str) -> bool {
    let mut lines = text.lines().map(str::trim);
    lines.any(|line| !line.is_empty() && !line.starts_with('#') && line != "---")
}
