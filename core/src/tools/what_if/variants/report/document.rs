//! An experiment as a document: the question, the answers, one run with its rules, and last the
//! scenario's conclusion. The full report adds a table, the causes and all assumptions.

use std::fmt;

use super::result::ExperimentResult;
use super::telling::{AnswerPrecision, shown_runs};
use crate::run::report::document::{
    self, Document, DocumentPart, ListItem, Rating, ShortNames, TestCase,
};
use crate::shell::quoted;
use crate::state::message::listed;
use crate::tools::what_if::variants::answer::VariantReply;
use crate::tools::what_if::variants::facts::VariantOutcome;
use crate::tools::what_if::variants::table::{OutcomeGap, OutcomeRow, layout, separated};

/// The table has at most this many rows.
const ROW_COUNT_MAX: usize = 100;

/// How much a document has besides the question and the answers.
#[derive(Clone, Copy)]
struct ExperimentExtent {
    timetable_count_max: usize,
    has_evidence: bool,
}

const WHOLE: ExperimentExtent = ExperimentExtent {
    timetable_count_max: usize::MAX,
    has_evidence: true,
};
const SHORT: ExperimentExtent = ExperimentExtent {
    timetable_count_max: 4,
    has_evidence: false,
};
const BRIEF: ExperimentExtent = ExperimentExtent {
    timetable_count_max: 0,
    has_evidence: false,
};

impl ExperimentResult {
    /// Returns the full report of the experiment, which can be written in any format.
    pub fn document(&self) -> Document {
        self.report(WHOLE)
    }

    /// Returns the answers, and one run of each variant with its rules and the other endings.
    pub fn short_document(&self) -> Document {
        self.report(SHORT)
    }

    /// Returns a document with only the answers, and what failed or is not known.
    pub fn brief_document(&self) -> Document {
        self.report(BRIEF)
    }

    /// Returns a copy for reports, whose answers and timetables have the names of the stack file.
    #[must_use]
    pub fn with_short_names(&self, names: &ShortNames) -> Self {
        let mut result = self.clone();
        result.short_names = Some(names.clone());
        let runs = result
            .variants
            .iter_mut()
            .filter_map(|it| it.shown_run.as_mut());
        for row in runs.flat_map(|run| &mut run.timetable.rows) {
            row.text = names.text(&row.text);
        }
        result
    }

    /// Returns the full report without its timetables, as `swarmlab run -q --all` prints it.
    pub fn document_without_runs(&self) -> Document {
        self.report(ExperimentExtent {
            timetable_count_max: 0,
            ..WHOLE
        })
    }

    /// Returns the answers and all evidence, for use in another document.
    pub fn parts(&self) -> Vec<DocumentPart> {
        [
            vec![self.answer_part(AnswerPrecision::Exact)],
            self.evidence(),
        ]
        .concat()
    }

    fn report(&self, length: ExperimentExtent) -> Document {
        let mut told = self.alike_variants();
        told.truncate(length.timetable_count_max);

        let precision = if length.has_evidence {
            AnswerPrecision::Exact
        } else {
            AnswerPrecision::Rounded
        };

        let failures = self
            .labelled_lines(&|index| &self.variants[index].failed)
            .into_iter();
        let problems = failures.map(|line| ListItem::judged(Rating::Bad, line));
        let mut parts = vec![self.answer_part(precision)];
        parts.extend(titled("Problems", problems.collect()));
        parts.extend(self.run_parts(&told, precision));
        parts.extend(self.legend(&told));

        // The assumptions that limit an answer are shown beside it in any case.
        let mut verdict = self.verdict.clone();
        verdict.cut_short = self.labelled_lines(&|index| &self.open_questions[index]);
        let told_rules = || shown_runs(&told).flat_map(|run| &run.rules);
        verdict
            .deciding_bugs
            .retain(|bug| told_rules().all(|rule| rule.id != bug.bug));
        let mut notes: Vec<ListItem> = self.notes.iter().map(ListItem::new).collect();
        if length.has_evidence {
            parts.extend(self.evidence());
        } else {
            verdict.assumed.clear();
            notes.truncate(self.main_note_count);
        }
        parts.extend(titled("Notes", notes));

        // The verdict appends its open questions and assumptions, and rates a failure as bad.
        let question = self.stated_question.as_ref().or(self.question.as_ref());
        let worst = self
            .replies
            .iter()
            .map(|it| it.rating)
            .max()
            .unwrap_or_default();
        let mut document = verdict.append_to(Document {
            title: question.map_or_else(|| "What happens?".to_owned(), |it| in_one_line(it)),
            headline: self.headline(precision),
            verdict: worst.min(Rating::Warning),
            parts,
            cases: self.test_cases(),
        });

        if !told.is_empty() {
            let paragraphs = self.conclusion.iter().flat_map(|it| it.split("\n\n"));
            document
                .parts
                .extend(paragraphs.map(|it| DocumentPart::Paragraph(in_one_line(it))));
        }
        document
    }

    /// Returns the lines of the printed variants, with their labels if they are several.
    fn labelled_lines<'r>(&self, lines_of: &dyn Fn(usize) -> &'r [String]) -> Vec<String> {
        let has_labels = self.printed().len() > 1;
        let mut lines = Vec::new();
        for (index, (variant, reply)) in self.variants.iter().zip(&self.replies).enumerate() {
            if reply.is_printed() {
                let prefix = if has_labels {
                    format!("{}: ", variant.label)
                } else {
                    String::new()
                };
                lines.extend(lines_of(index).iter().map(|line| format!("{prefix}{line}")));
            }
        }
        lines
    }

    /// Returns a test case for each variant, and for each row in which the variants differ.
    fn test_cases(&self) -> Vec<TestCase> {
        let differing = self.rows.iter().filter(|row| row.differs);
        self.variants
            .iter()
            .zip(&self.replies)
            .map(|(variant, reply)| variant_case(variant, reply))
            .chain(differing.map(|row| self.difference_case(row)))
            .collect()
    }

    fn evidence(&self) -> Vec<DocumentPart> {
        [
            self.tables(|row| row.gap >= OutcomeGap::Small || row.has_harm),
            titled("Why", self.causes()),
            self.machine_changes(),
            self.replay_commands(),
        ]
        .concat()
    }

    fn machine_changes(&self) -> Vec<DocumentPart> {
        let first = self.variants.first().map_or("", |it| &it.name);
        let items = self
            .variants
            .iter()
            .filter(|it| !it.machines.is_empty())
            .map(|it| ListItem::new(format!("{}: {}", it.name, listed(&it.machines))))
            .collect();
        titled(&format!("Machines, compared with `{first}`"), items)
    }

    fn replay_commands(&self) -> Vec<DocumentPart> {
        let Some(command) = &self.command else {
            return Vec::new();
        };

        let mut lines = Vec::new();
        for reply in &self.replies {
            let shown = reply.shown_run.iter().map(|it| &it.replay);
            for name in shown.chain(reply.causes.iter().map(|it| &it.run_name)) {
                let line = format!("{command} --replay {}", quoted(name));
                if !lines.contains(&line) {
                    lines.push(line);
                }
            }
        }
        vec![
            DocumentPart::Heading("To play these runs".to_owned()),
            DocumentPart::Commands(lines),
        ]
    }

    /// Lists each cause once, with the names of the runs that have it.
    fn causes(&self) -> Vec<ListItem> {
        let mut distinct: Vec<(&ListItem, Vec<String>)> = Vec::new();
        for cause in self.replies.iter().flat_map(|it| &it.causes) {
            match distinct.iter_mut().find(|(item, _)| **item == cause.item) {
                Some((_, names)) => names.push(cause.run_name.clone()),
                None => distinct.push((&cause.item, vec![cause.run_name.clone()])),
            }
        }

        let items = distinct.into_iter().map(|(item, names)| ListItem {
            text: format!("{}: {}", listed(&separated(&names)), item.text),
            ..item.clone()
        });
        items.collect()
    }

    /// Lays out the selected rows with a column for each printed variant, or with a line for each
    /// if that takes fewer tables.
    fn tables(&self, is_selected: fn(&OutcomeRow) -> bool) -> Vec<DocumentPart> {
        let selected = self.rows.iter().filter(|row| is_selected(row));
        let mut rows: Vec<OutcomeRow> = selected.take(ROW_COUNT_MAX).cloned().collect();
        if rows.is_empty() {
            return Vec::new();
        }

        for row in &mut rows {
            let mut replies = self.replies.iter();
            row.cells
                .retain(|_| replies.next().is_some_and(VariantReply::is_printed));
        }
        let labels: Vec<String> = self
            .printed()
            .iter()
            .map(|it| it.variant.label.clone())
            .collect();
        layout::side_by_side(&rows, &labels, self.width)
    }

    /// Returns the rows that differ and their causes, to be a part of another report.
    pub(crate) fn differing_parts(&self) -> Vec<DocumentPart> {
        let mut parts = self.tables(|row| row.gap >= OutcomeGap::Small);
        if !parts.is_empty() {
            parts.extend(titled("Why", self.causes()));
        }
        parts
    }

    fn headline(&self, precision: AnswerPrecision) -> String {
        let printed = self.printed();
        let total = printed.len();
        let failed = printed
            .iter()
            .filter(|it| !it.variant.failed.is_empty())
            .count();
        let marked = printed
            .iter()
            .filter(|it| it.reply.rating > Rating::Good)
            .count();

        match &printed[..] {
            [only] => self.sentence(&only.reply.printed()[0], precision),
            _ if failed > 0 => format!("{failed} of {total} variants fail."),
            _ if marked > 0 => {
                format!("Something goes wrong, or is not known, in {marked} of {total} variants.")
            }
            _ => "Nothing goes wrong in any variant.".to_owned(),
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

impl fmt::Display for ExperimentResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let document = Document {
            headline: String::new(),
            ..self.short_document()
        };
        f.write_str(&document::text(&document, self.width))
    }
}

fn in_one_line(text: &str) -> String {
    text.trim().replace('\n', " ")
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

fn variant_case(variant: &VariantOutcome, reply: &VariantReply) -> TestCase {
    let lines = [variant.answer.to_string()]
        .into_iter()
        .chain(variant.failed.iter().cloned());
    TestCase {
        name: variant.name.clone(),
        verdict: if variant.failed.is_empty() {
            reply.rating.min(Rating::Warning)
        } else {
            Rating::Bad
        },
        text: lines.collect::<Vec<_>>().join("\n"),
        place: None,
    }
}
