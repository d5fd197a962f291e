//! An experiment as a document: the story and the answers, then the evidence, and last the
//! scenario's description.

use std::cmp::Reverse;
use std::fmt;

use super::answer::AnswerSentence;
use super::causes::separated;
use super::evidence::{ShownAnswer, ShownCause, ShownRun, limits_answer};
use super::label::AnswerLabel;
use super::{ExperimentResult, OutcomeCell, OutcomeGap, OutcomeRow, VariantOutcome, strip, table};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::report::document::{self, Document, DocumentPart, ListItem, Rating, TestCase};
use crate::shell::quoted;
use crate::state::message::listed;

/// The width of a table, and of the text that `Display` writes.
const WIDTH: usize = 100;

/// A short document lists about this many things that the swarm waited for.
const WAIT_COUNT_MAX: usize = 5;

/// How much evidence a document has.
#[derive(Clone, Copy)]
struct EvidenceLimits {
    is_full_report: bool,
    shows_description: bool,
    /// Whether the last sentence names a run to replay.
    suggests_replay: bool,
    strips: usize,
    causes: usize,
    /// The rows of the table. The first row of each of up to twice as many services is shown in any
    /// case.
    rows: usize,
}

const WHOLE: EvidenceLimits = EvidenceLimits {
    is_full_report: true,
    shows_description: true,
    suggests_replay: false,
    strips: 100,
    causes: 100,
    rows: 100,
};
const SHORT: EvidenceLimits = EvidenceLimits {
    is_full_report: false,
    shows_description: true,
    suggests_replay: true,
    strips: 5,
    causes: 3,
    rows: 3,
};
const BRIEF: EvidenceLimits = EvidenceLimits {
    shows_description: false,
    suggests_replay: false,
    strips: 0,
    causes: 0,
    ..SHORT
};

/// A cause with the names of the runs that have it.
struct SharedCause<'r> {
    cause: &'r ShownCause,
    run_names: Vec<String>,
}

impl ExperimentResult {
    /// Returns the full report of the experiment, which can be written in any [format](document).
    pub fn document(&self) -> Document {
        self.report(WHOLE)
    }

    /// Returns the answers and their main evidence, which take about 40 lines of text.
    pub fn short_document(&self) -> Document {
        self.report(SHORT)
    }

    /// Returns a document with only the answers, further rows that differ, and what failed or is
    /// not known.
    pub fn brief_document(&self) -> Document {
        self.report(BRIEF)
    }

    /// Returns the answers and all evidence, for use in another document.
    pub fn parts(&self) -> Vec<DocumentPart> {
        [self.answer_parts(), self.evidence(WHOLE)].concat()
    }

    /// Renders the experiment with as much evidence as `limits` allows.
    fn report(&self, limits: EvidenceLimits) -> Document {
        // A short report has no list of assumptions. Those that limit an answer are shown beside
        // it, and the others are only counted.
        let mut verdict = self.verdict.clone();
        if !limits.is_full_report {
            verdict.assumed.clear();
        }

        // The verdict appends its open questions and assumptions, and rates a failure as bad.
        let has_warning = self.variants.iter().any(VariantOutcome::has_warning);
        let mut document = verdict.append_to(Document {
            title: self.question.as_deref().unwrap_or("What if?").to_owned(),
            headline: self.headline(),
            verdict: if has_warning {
                Rating::Warning
            } else {
                Rating::Good
            },
            parts: self.body(limits),
            cases: self.test_cases(),
        });

        let parts = &mut document.parts;
        parts.push(DocumentPart::Paragraph(self.closing_note(limits)));
        if limits.shows_description
            && let Some(description) = &self.description
        {
            for paragraph in description.split("\n\n") {
                parts.push(DocumentPart::Paragraph(paragraph.trim().replace('\n', " ")));
            }
        }
        document
    }

    fn body(&self, limits: EvidenceLimits) -> Vec<DocumentPart> {
        let story = if self.story.is_empty() {
            Vec::new()
        } else {
            vec![DocumentPart::Paragraph(self.story.join(" "))]
        };
        let problems = self
            .verdict
            .failed
            .iter()
            .map(|line| ListItem::judged(Rating::Bad, line));
        [
            story,
            self.answer_parts(),
            titled("Problems", problems.collect()),
            self.evidence(limits),
            titled("Notes", self.notes.iter().map(ListItem::new).collect()),
        ]
        .concat()
    }

    /// Returns a test case for each variant, and for each row in which the variants differ.
    fn test_cases(&self) -> Vec<TestCase> {
        let differing = self.rows.iter().filter(|row| row.differs);
        self.variants
            .iter()
            .map(variant_case)
            .chain(differing.map(|row| self.difference_case(row)))
            .collect()
    }

    /// Returns the list of the answers, followed by the assumptions that can turn them around.
    fn answer_parts(&self) -> Vec<DocumentPart> {
        let labels: FlatSet<AnswerLabel> = self
            .answers
            .iter()
            .flat_map(|it| &it.sentences)
            .filter(|it| !it.is_outcome())
            .filter_map(|it| it.label)
            .collect();

        let answers = self.answers.iter().map(|it| self.answer_item(it, &labels));
        let assumptions = self
            .verdict
            .assumed
            .iter()
            .filter(|it| limits_answer(it))
            .map(|it| ListItem::new(format!("Assumed: {it} → {}", it.remedy)));
        vec![DocumentPart::List(answers.chain(assumptions).collect())]
    }

    /// Returns an answer with a line for each of `labels`. It names its variants unless it is for
    /// all of them.
    fn answer_item(&self, answer: &ShownAnswer, labels: &FlatSet<AnswerLabel>) -> ListItem {
        let mut text = answer.text(&AnswerSentence::is_outcome).unwrap_or_default();
        if answer.variants.len() != self.variants.len() {
            let names: Vec<_> = answer
                .variants
                .iter()
                .map(|&index| self.variants[index].introduction())
                .collect();
            text = format!("{}: {text}", separated(&names).join(", "));
        }

        let lines = labels.iter().filter_map(|&label| answer.line(label));
        ListItem::judged(answer.rating, text).with(lines)
    }

    fn shown_runs(&self, limits: EvidenceLimits) -> impl Iterator<Item = &ShownRun> {
        let runs = self.answers.iter().flat_map(|it| &it.runs);
        runs.filter(move |it| limits.is_full_report || it.is_in_answer)
    }

    fn evidence(&self, limits: EvidenceLimits) -> Vec<DocumentPart> {
        let lanes: Vec<_> = self
            .shown_runs(limits)
            .flat_map(|run| run.lanes.iter().map(|lane| (run.name.as_str(), lane)))
            .take(limits.strips)
            .collect();

        let mut parts = verbatim(None, strip::lines(&lanes));
        parts.extend(titled("Why", self.causes(limits)));
        parts.extend(self.tables(&self.table_rows(limits), limits));
        if limits.is_full_report {
            parts.extend(self.machine_changes());
            parts.extend(self.replay_commands(limits));
        }
        parts
    }

    fn machine_changes(&self) -> Vec<DocumentPart> {
        let first = self.variants.first().map_or("", |it| &it.label);
        let items = self
            .variants
            .iter()
            .filter(|it| !it.machines.is_empty())
            .map(|it| ListItem::new(format!("{}: {}", it.label, listed(&it.machines))))
            .collect();
        titled(&format!("Machines, compared with `{first}`"), items)
    }

    fn replay_commands(&self, limits: EvidenceLimits) -> Vec<DocumentPart> {
        let Some(command) = &self.command else {
            return Vec::new();
        };

        let lines = self
            .shown_runs(limits)
            .filter(|run| run.has_evidence())
            .map(|run| format!("{command} --replay {}", quoted(&run.name)))
            .collect();
        verbatim(Some("To play these runs"), lines)
    }

    /// Lists the first causes of the statements, with as many of their waits as fit.
    fn causes(&self, limits: EvidenceLimits) -> Vec<ListItem> {
        let mut causes = self.distinct_causes(limits);
        causes.truncate(limits.causes);

        let mut items = Vec::new();
        let mut wait_count = 0;
        for SharedCause { cause, run_names } in causes {
            let names = listed(&separated(&run_names));
            let mut item = ListItem::new(format!("{names}: {}", cause.item.text));

            // The first cause that has waits always shows them.
            let is_first = wait_count == 0;
            wait_count += cause.item.details.len();
            if limits.is_full_report || is_first || (cause.is_harm && wait_count <= WAIT_COUNT_MAX)
            {
                item = item.with(cause.item.details.iter().cloned());
            }
            items.push(item);
        }
        items
    }

    /// Returns each cause of the statements once, those of harms first.
    fn distinct_causes(&self, limits: EvidenceLimits) -> Vec<SharedCause<'_>> {
        let mut causes: Vec<_> = self
            .shown_runs(limits)
            .flat_map(|run| run.causes.iter().map(move |cause| (run, cause)))
            .filter(|(_, cause)| limits.is_full_report || cause.is_in_answer)
            .collect();
        causes.order_by_key(|(_, cause)| (!cause.is_harm, cause.rank));

        let mut distinct: Vec<SharedCause<'_>> = Vec::new();
        for (run, cause) in causes {
            match distinct.iter_mut().find(|it| it.cause.item == cause.item) {
                Some(shared) if shared.run_names.contains(&run.name) => {}
                Some(shared) => shared.run_names.push(run.name.clone()),
                None => distinct.push(SharedCause {
                    cause,
                    run_names: vec![run.name.clone()],
                }),
            }
        }
        distinct
    }

    fn notable_rows(&self) -> impl Iterator<Item = &OutcomeRow> {
        self.rows
            .iter()
            .filter(|row| row.gap >= OutcomeGap::Small || row.has_harm)
    }

    /// Returns the rows for the table. A short one has a row for each of many services that is hit,
    /// and else only what the answers leave out.
    fn table_rows(&self, limits: EvidenceLimits) -> Vec<OutcomeRow> {
        if limits.is_full_report {
            return self.notable_rows().take(limits.rows).cloned().collect();
        }

        let mut rows = Vec::new();
        if self.variants.iter().any(VariantOutcome::has_many_services) {
            rows = self.first_bad_row_of_each_service();
            rows.truncate(2 * limits.rows);
        }

        let subjects: FlatSet<&str> = rows.iter().map(|it| it.subject.as_str()).collect();
        let room = limits.rows.saturating_sub(rows.len());
        let left_out = self
            .notable_rows()
            .filter(|row| row.is_left_out && !subjects.contains(row.subject.as_str()))
            .take(room);
        rows.into_iter().chain(left_out).cloned().collect()
    }

    fn first_bad_row_of_each_service(&self) -> Vec<&OutcomeRow> {
        let mut by_service: FlatMap<&str, &OutcomeRow> = FlatMap::new();
        for row in self.notable_rows() {
            if row.topic.is_of_service() && row.has_bad_outcome() {
                by_service.entry(&row.subject).or_insert(row);
            }
        }

        let mut rows: Vec<&OutcomeRow> = by_service.into_values().collect();
        rows.order_by_key(|row| (Reverse(row.has_harm), row.topic));
        rows
    }

    /// Lays out `rows` with a column for each variant, or with a line for each variant if that
    /// takes fewer tables.
    fn tables(&self, rows: &[OutcomeRow], limits: EvidenceLimits) -> Vec<DocumentPart> {
        let names: Vec<String> = self.variants.iter().map(|it| it.label.clone()).collect();
        let cell_lines = if limits.is_full_report {
            OutcomeCell::lines
        } else {
            OutcomeCell::brief_lines
        };
        table::side_by_side(rows, &names, WIDTH, cell_lines)
    }

    /// Returns the rows that differ and their causes, to be a part of another report.
    pub(crate) fn differing_parts(&self) -> Vec<DocumentPart> {
        let differing = self.rows.iter().filter(|it| it.gap >= OutcomeGap::Small);
        let rows: Vec<OutcomeRow> = differing.take(WHOLE.rows).cloned().collect();
        if rows.is_empty() {
            return Vec::new();
        }
        [self.tables(&rows, WHOLE), titled("Why", self.causes(WHOLE))].concat()
    }

    /// Says how many runs the report counts, and how to see what it leaves out.
    fn closing_note(&self, limits: EvidenceLimits) -> String {
        let mut text = match self.runs {
            0 | 1 => "Each variant has one run, and a real swarm may decide otherwise.".to_owned(),
            runs => format!("Each variant has {runs} runs."),
        };
        if limits.is_full_report {
            return text;
        }

        if limits.suggests_replay
            && self.command.is_some()
            && let Some(run) = self.shown_runs(limits).find(|run| run.has_evidence())
        {
            text = format!("{text} `--replay {}` plays one.", quoted(&run.name));
        }

        let whole = if self.command.is_some() {
            "`--all`"
        } else {
            "The full report"
        };
        let assumed = &self.verdict.assumed;
        let hidden_count = assumed.iter().filter(|it| !limits_answer(it)).count();
        match hidden_count {
            0 => format!("{text} {whole} has more."),
            1 => format!("{text} {whole} adds details and 1 assumption."),
            count => format!("{text} {whole} adds details and {count} assumptions."),
        }
    }

    fn headline(&self) -> String {
        let variants = || self.variants.iter();
        let total = self.variants.len();
        let failed = variants().filter(|it| !it.failed.is_empty()).count();
        let bad = variants().filter(|it| it.is_bad).count();

        if failed > 0 {
            format!("{failed} of {total} variants fail.")
        } else if bad > 0 {
            format!("Something goes wrong in {bad} of {total} variants.")
        } else if variants().any(|it| !it.untried.is_empty()) {
            "The runs cannot tell what some of the changes do.".to_owned()
        } else {
            "Nothing goes wrong in any variant.".to_owned()
        }
    }

    /// Returns a test case with a warning for a row in which the variants differ, because a test
    /// report cannot show tables.
    fn difference_case(&self, row: &OutcomeRow) -> TestCase {
        let lines: Vec<String> = row
            .cells
            .iter()
            .zip(&self.variants)
            .map(|(cell, variant)| format!("{}: {}", variant.name, cell.lines().join(" ")))
            .chain(row.cause.iter().map(ToString::to_string))
            .collect();
        TestCase {
            name: row.title.to_string(),
            verdict: Rating::Warning,
            text: lines.join("\n"),
            place: None,
        }
    }
}

impl ShownAnswer {
    /// Returns the line under a label. It repeats the outcome only if it would otherwise be empty.
    fn line(&self, label: AnswerLabel) -> Option<String> {
        let text = self
            .text(&|it| it.label == Some(label) && !it.is_outcome())
            .or_else(|| self.text(&|it| it.label == Some(label)))
            .or_else(|| (!self.is_idle).then(|| label.empty_line().to_owned()))?;
        Some(document::labelled(label.as_str(), &text))
    }

    /// Joins the selected sentences, if there are any.
    fn text(&self, is_selected: &dyn Fn(&AnswerSentence) -> bool) -> Option<String> {
        self.sentences
            .iter()
            .filter(|it| is_selected(it))
            .map(|it| format!("{}.", it.message))
            .reduce(|text, next| format!("{text} {next}"))
    }
}

impl ShownRun {
    fn has_evidence(&self) -> bool {
        !self.lanes.is_empty() || !self.causes.is_empty()
    }
}

impl VariantOutcome {
    /// Whether something goes wrong in the variant, or its runs could not try what was asked.
    fn has_warning(&self) -> bool {
        self.is_bad || !self.untried.is_empty()
    }

    /// Returns the variant's label, with its full name if neither the label nor the question says
    /// what it changes.
    fn introduction(&self) -> String {
        if self.label.chars().count() == 1 && self.label != self.name {
            format!("{} ({})", self.label, self.name)
        } else {
            self.label.clone()
        }
    }
}

impl fmt::Display for ExperimentResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let document = Document {
            headline: String::new(),
            ..self.short_document()
        };
        f.write_str(&document::text(&document, WIDTH))
    }
}

fn verbatim(heading: Option<&str>, lines: Vec<String>) -> Vec<DocumentPart> {
    if lines.is_empty() {
        return Vec::new();
    }
    let heading = heading.map(|it| DocumentPart::Heading(it.to_owned()));
    heading
        .into_iter()
        .chain([DocumentPart::Commands(lines)])
        .collect()
}

pub(crate) fn titled(heading: &str, items: Vec<ListItem>) -> Vec<DocumentPart> {
    if items.is_empty() {
        return Vec::new();
    }
    vec![
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::List(items),
    ]
}

fn variant_case(variant: &VariantOutcome) -> TestCase {
    let lines = [variant.answer.to_string()]
        .into_iter()
        .chain(variant.failed.iter().cloned());
    TestCase {
        name: variant.name.clone(),
        verdict: if !variant.failed.is_empty() {
            Rating::Bad
        } else if variant.has_warning() {
            Rating::Warning
        } else {
            Rating::Good
        },
        text: lines.collect::<Vec<_>>().join("\n"),
        place: None,
    }
}
