//! The report of `check`, with or without `--depth`: the answer, the table of services, what to do,
//! and last how much was tried.
//!
//! `impact` says what each finding means for the owner. `answer` and `actions` order the
//! findings by that.

mod actions;
mod answer;
mod impact;

use self::actions::{ActionList, told};
pub(crate) use self::answer::CheckAnswer;
pub(crate) use self::impact::findings_to_fix;
use super::report::Extent;
use super::table::ServiceTable;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::plural::counted;
use crate::run::report::certainty::grouped;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating};
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::brief::{drop_passages, named};
use crate::run::report::verdict::{AssumptionKind, CertaintyKind, Verdict};
use crate::shell::quoted;

/// The results of a search, as its report needs them.
pub(crate) struct SearchOverview<'s> {
    pub(crate) verdict: &'s Verdict,
    pub(crate) table: Option<&'s ServiceTable>,
    /// Lines on the steps of the scenario that fail.
    pub(crate) failed_steps: Vec<String>,
    /// The worst failure that breaks an expectation, by the ID of its finding. It stands in for a
    /// counterexample that was not looked for.
    pub(crate) worst_failures: FlatMap<&'s str, String>,
    /// The sentences that say which failures or operations were tried.
    pub(crate) scope: String,
    /// Further lines on that, which only the short report needs.
    pub(crate) scope_notes: Vec<String>,
    /// The command that plays the checked input, to which an `--if` can be added.
    pub(crate) run_command: Option<&'s str>,
}

/// Adds a list below a heading, unless the list is empty.
pub(crate) fn push_list(
    parts: &mut Vec<DocumentPart>,
    heading: Option<&str>,
    items: Vec<ListItem>,
) {
    if items.is_empty() {
        return;
    }
    if let Some(heading) = heading {
        parts.push(DocumentPart::Heading(heading.to_owned()));
    }
    parts.push(DocumentPart::List(items));
}

fn ask_to_export(variables: &[String]) -> String {
    let names = named(variables);
    match variables {
        [_] => format!("{names} is not set here, so export it and check again."),
        _ => format!("{names} are not set here, so export them and check again."),
    }
}

impl SearchOverview<'_> {
    /// Returns the report. `details` has its title, its test cases, and the parts that only the
    /// whole report shows. It must have been through [`Verdict::append_to`].
    pub(crate) fn document(&self, mut details: Document, extent: Extent) -> Document {
        let verdict = self.verdict;
        let answer = CheckAnswer::new(verdict, self.table);
        let mut actions = ActionList::new(verdict, self.table);
        let expectations = self.broken_expectations();
        actions
            .listed_ids
            .extend(expectations.iter().map(|it| it.id.clone()));

        let mut parts = self.opening(&answer, &expectations);
        if extent.has_details {
            push_list(&mut parts, Some("What to do, worst first"), actions.items);
            push_list(&mut parts, Some("Smaller risks"), actions.smaller_risks);
            parts.extend(self.watch_command(&answer));
        } else {
            push_list(&mut parts, None, self.failing_ids());
        }

        let rating = self.rating(&parts);
        let mut headline = self.result(rating).to_owned();
        if extent == Extent::FULL {
            let mut shown = actions.counterexamples;
            shown.extend(expectations.iter().map(|it| it.counterexample_lines()));
            drop_passages(&mut details, &shown);
            parts.append(&mut details.parts);
            parts.push(DocumentPart::Paragraph(self.tried()));
        } else {
            push_list(&mut parts, None, self.closing_notes(&actions.listed_ids));
            headline = format!("{headline} {}", self.tried());
        }

        verdict.soften_cases_if_passed(&mut details);
        Document {
            headline,
            verdict: rating,
            parts,
            ..details
        }
    }

    /// Returns the number of parts that the report has before its advice.
    pub(crate) fn opening_length(&self) -> usize {
        let answer = CheckAnswer::new(self.verdict, self.table);
        self.opening(&answer, &self.broken_expectations()).len()
    }

    /// Returns the IDs of the findings that the opening or the list of what to do spells out.
    pub(crate) fn spelled_ids(&self) -> FlatSet<String> {
        let mut ids = ActionList::new(self.verdict, self.table).spelled_ids;
        ids.extend(self.undecided().map(|it| it.id.clone()));
        ids
    }

    fn undecided(&self) -> impl Iterator<Item = &RatedFinding> {
        let findings = self.verdict.findings.iter();
        findings.filter(|it| it.kind == FindingKind::NotDecided)
    }

    fn broken_expectations(&self) -> Vec<&RatedFinding> {
        let findings = self.verdict.findings.iter();
        findings
            .filter(|it| it.kind == FindingKind::Expected && it.accepted.is_none())
            .collect()
    }

    /// Returns the errors, the user's expectations, the answer and the table.
    fn opening(
        &self,
        answer: &CheckAnswer<'_>,
        expectations: &[&RatedFinding],
    ) -> Vec<DocumentPart> {
        let verdict = self.verdict;
        let mut first = verdict.error_items();
        first.extend(self.failed_steps.iter().map(ListItem::new));
        for finding in expectations {
            let mut steps = finding.counterexample_lines();
            if steps.is_empty() {
                let failure = self.worst_failures.get(&finding.id.as_str());
                steps.extend(failure.map(|it| format!("That happens if {it}.")));
            }
            let item = ListItem::judged(finding.rating(), told(finding)).with(steps);
            first.push(item.with(verdict.entry_lines(&[finding])));
        }
        for finding in self.undecided() {
            first.push(ListItem::judged(Rating::Bad, format!("{}.", finding.text)));
        }
        if verdict.passes {
            let held = verdict.held_expectations.iter();
            first.extend(held.map(|sentence| verdict.held_item(sentence)));
        }

        let mut parts = Vec::new();
        push_list(&mut parts, None, first);
        push_list(&mut parts, None, answer.items());

        let mut notes = Vec::new();
        if let Some(table) = self.table {
            parts.push(DocumentPart::Table(table.to_table()));
            notes = table.notes(verdict.generated_cluster_line().is_some());
        }
        let unplayed = answer.assumed_to_start();
        if !unplayed.is_empty() {
            let names = named(&unplayed);
            notes.push(format!(
                "The table shows {names} as if {} started.",
                match unplayed.len() {
                    1 => "it",
                    _ => "they",
                }
            ));
        }
        notes.extend(self.unset_variable_notes());
        push_list(&mut parts, None, notes.iter().map(ListItem::new).collect());
        parts
    }

    /// Names the findings that may only follow from variables that are not set.
    fn unset_variable_notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        let mut by_variables = FlatMap::<&[String], FlatSet<&str>>::new();
        for finding in &self.verdict.findings {
            let variables = finding.unset_variables();
            if finding.is_intended() && !variables.is_empty() {
                // Nothing else in the report has such a finding.
                notes.push(format!("{} {}", told(finding), ask_to_export(variables)));
            } else if let Some(service) = finding.service()
                && !variables.is_empty()
            {
                by_variables.entry(variables).or_default().insert(service);
            }
        }

        for (variables, services) in by_variables {
            let services = named(&services.into_iter().collect::<Vec<_>>());
            let request = ask_to_export(variables);
            notes.push(format!(
                "A finding on {services} may only follow from an empty value. {request}"
            ));
        }
        notes
    }

    /// Lists the IDs that a file of accepted findings would need, for a report without advice.
    fn failing_ids(&self) -> Vec<ListItem> {
        let findings = self.verdict.findings.iter();
        let others: Vec<_> = findings
            .filter(|it| !matches!(it.kind, FindingKind::Expected | FindingKind::NotDecided))
            .collect();
        let lines = self.verdict.entry_lines(&others);
        lines.into_iter().map(ListItem::new).collect()
    }

    fn watch_command(&self, answer: &CheckAnswer<'_>) -> Vec<DocumentPart> {
        match self.run_command.zip(answer.worst_event()) {
            Some((command, event)) => vec![
                DocumentPart::Heading("To watch it".to_owned()),
                DocumentPart::Commands(vec![format!("{command} --if {}", quoted(&event))]),
            ],
            None => Vec::new(),
        }
    }

    /// Returns the remarks, the open questions and the unusual assumptions of the short report.
    fn closing_notes(&self, listed_ids: &FlatSet<String>) -> Vec<ListItem> {
        let verdict = self.verdict;
        let mut notes: Vec<ListItem> = verdict.stale_items().collect();

        let mut minor_count = 0;
        for mut group in verdict.ranked() {
            // The notes below the table have these.
            group.retain(|finding| finding.unset_variables().is_empty());
            if let Some(unlisted) = group.iter().find(|it| !listed_ids.contains(&it.id)) {
                match unlisted.remark(true) {
                    Some(remark) => notes.push(ListItem::new(remark)),
                    None => minor_count += 1,
                }
            }
        }

        notes.extend(self.scope_notes.iter().map(ListItem::new));
        notes.extend(verdict.generated_cluster_line().map(ListItem::new));
        notes.extend(verdict.closing_notes(minor_count));
        notes
    }

    /// Returns the mark of the whole report, whose first `parts` have its warnings.
    fn rating(&self, parts: &[DocumentPart]) -> Rating {
        let verdict = self.verdict;
        let has_warning = parts.iter().any(|part| match part {
            DocumentPart::List(items) => items.iter().any(|it| it.verdict > Some(Rating::Good)),
            _ => false,
        });

        if !verdict.passes {
            Rating::Bad
        } else if has_warning || verdict.has_open_questions() || !verdict.stale.is_empty() {
            Rating::Warning
        } else {
            Rating::Good
        }
    }

    fn result(&self, rating: Rating) -> &'static str {
        match rating {
            Rating::Bad if self.verdict.is_undecided() => "The check is not decided.",
            Rating::Bad => "The check fails.",
            Rating::Good | Rating::Warning => "The check passes.",
        }
    }

    /// Says how many runs were played, what they cover, and which failures they had.
    fn tried(&self) -> String {
        let mut sentences = Vec::new();
        if let Some(certainty) = self.verdict.certainty {
            let runs = counted(grouped(certainty.runs + certainty.random_runs), "run");
            sentences.push(match (certainty.kind, certainty.seeds) {
                (_, Some(_)) => format!("It played {}.", certainty.played()),
                (CertaintyKind::EveryChoice, None) => format!(
                    "Its {runs} cover every placement, with the earliest and latest timings."
                ),
                (_, None) => format!("It played {runs}, a sample of placements and timings."),
            });
        }
        sentences.push(self.scope.clone());

        let has_times = self.table.is_some_and(|table| {
            let mut cells = table.rows.iter().flat_map(|row| &row.cells);
            cells.any(|cell| cell.down_ns > 0)
        });
        if has_times {
            let are_starts_assumed = !self.verdict.subjects_of(AssumptionKind::Image).is_empty();
            let condition = if are_starts_assumed {
                ", and assume that programs start within a second"
            } else {
                ""
            };
            sentences.push(format!(
                "The times are the longest in these runs{condition}."
            ));
        }
        sentences.join(" ")
    }
}
