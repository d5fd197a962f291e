//! An experiment as a document: the story and the answers, then the evidence, and last the
//! scenario's description.

use std::cmp::Reverse;
use std::fmt;

use super::answer::{AnswerSentence, SentenceWeight};
use super::causes::separated;
use super::evidence::{ShownAnswer, ShownCause, ShownRun, limits_answer};
use super::label::AnswerLabel;
use super::{ExperimentResult, OutcomeGap, OutcomeRow, VariantOutcome, strip, table};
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
    is_whole: bool,
    strips: usize,
    causes: usize,
    /// The rows of the table. The first row of each of up to twice as many services is shown in any
    /// case.
    rows: usize,
}

const WHOLE: EvidenceLimits = EvidenceLimits {
    is_whole: true,
    strips: 100,
    causes: 100,
    rows: 100,
};
const SHORT: EvidenceLimits = EvidenceLimits {
    is_whole: false,
    strips: 5,
    causes: 3,
    rows: 3,
};
const BRIEF: EvidenceLimits = EvidenceLimits {
    strips: 0,
    causes: 0,
    ..SHORT
};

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

    fn report(&self, limits: EvidenceLimits) -> Document {
        let failed = self
            .verdict
            .failed
            .iter()
            .map(|it| ListItem::judged(Rating::Bad, it));
        let mut verdict = self.verdict.clone();
        verdict
            .assumed
            .retain(|it| limits.is_whole || !limits_answer(it));
        let hidden = if limits.is_whole {
            0
        } else {
            verdict.assumed.drain(..).count()
        };
        let parts = [
            vec![DocumentPart::Paragraph(self.story())],
            self.answer_parts(),
            titled("Problems", failed.collect()),
            self.evidence(limits),
            titled("Notes", self.notes.iter().map(ListItem::new).collect()),
        ];
        let differing = self.rows.iter().filter(|it| it.differs);
        let mut document = verdict.append_to(Document {
            title: self
                .question
                .clone()
                .unwrap_or_else(|| "What if?".to_owned()),
            headline: self.headline(),
            verdict: if self
                .variants
                .iter()
                .any(|it| it.is_bad || !it.untried.is_empty())
            {
                Rating::Warning
            } else {
                Rating::Good
            },
            parts: parts.concat(),
            cases: self
                .variants
                .iter()
                .map(case)
                .chain(differing.map(|it| self.difference(it)))
                .collect(),
        });
        document
            .parts
            .retain(|it| *it != DocumentPart::Paragraph(String::new()));
        document
            .parts
            .push(DocumentPart::Paragraph(self.method(limits, hidden)));
        let description = self.description.iter().filter(|_| limits.causes > 0);
        let paragraphs = description
            .flat_map(|it| it.split("\n\n"))
            .map(|it| it.trim().replace('\n', " "));
        document
            .parts
            .extend(paragraphs.map(DocumentPart::Paragraph));
        document
    }

    fn story(&self) -> String {
        self.story.join(" ")
    }

    /// Returns the list of the answers, followed by the assumptions that can turn them around.
    fn answer_parts(&self) -> Vec<DocumentPart> {
        let labels: FlatSet<AnswerLabel> = self
            .answers
            .iter()
            .flat_map(|it| &it.sentences)
            .filter(|it| it.weight != SentenceWeight::Outcome)
            .filter_map(|it| it.label)
            .collect();

        let item = |it: &ShownAnswer| {
            let outcome = it
                .text(&|sentence| sentence.weight == SentenceWeight::Outcome)
                .unwrap_or_default();
            let names = it
                .variants
                .iter()
                .map(|&it| self.variants[it].introduction());
            let names = match names.len() {
                1 if self.variants.len() == 1 => String::new(),
                count if count == self.variants.len() => String::new(),
                _ => format!("{}: ", separated(&names.collect::<Vec<_>>()).join(", ")),
            };
            ListItem::judged(it.rating, format!("{names}{outcome}"))
                .with(labels.iter().filter_map(|&label| it.line(label)))
        };

        let assumed = self.verdict.assumed.iter().filter(|it| limits_answer(it));
        let assumed = assumed.map(|it| ListItem::new(format!("Assumed: {it} → {}", it.remedy)));
        vec![DocumentPart::List(
            self.answers.iter().map(item).chain(assumed).collect(),
        )]
    }

    fn shown_runs(&self, limits: EvidenceLimits) -> impl Iterator<Item = &ShownRun> {
        let runs = self.answers.iter().flat_map(|it| &it.runs);
        runs.filter(move |it| limits.is_whole || it.is_in_answer)
    }

    fn evidence(&self, limits: EvidenceLimits) -> Vec<DocumentPart> {
        let lanes = self
            .shown_runs(limits)
            .flat_map(|run| run.lanes.iter().map(|it| (run.name.as_str(), it)));
        let mut parts = verbatim(
            None,
            strip::lines(&lanes.take(limits.strips).collect::<Vec<_>>()),
        );
        parts.extend(titled("Why", self.causes(limits)));
        parts.extend(self.tables(&self.table_rows(limits), limits));
        if limits.is_whole {
            let changed = self.variants.iter().filter(|it| !it.machines.is_empty());
            let machines =
                changed.map(|it| ListItem::new(format!("{}: {}", it.label, listed(&it.machines))));
            let first = self.variants.first().map_or("", |it| &it.label);
            parts.extend(titled(
                &format!("Machines, compared with `{first}`"),
                machines.collect(),
            ));
            let runs = self
                .shown_runs(limits)
                .filter(|it| !it.lanes.is_empty() || !it.causes.is_empty());
            let commands = runs.filter_map(|it| {
                Some(format!(
                    "{} --replay {}",
                    self.command.as_ref()?,
                    quoted(&it.name)
                ))
            });
            parts.extend(verbatim(Some("To play these runs"), commands.collect()));
        }
        parts
    }

    /// Returns the causes of the statements, each once, with the names of the runs that have it.
    fn causes(&self, limits: EvidenceLimits) -> Vec<ListItem> {
        let all = self
            .shown_runs(limits)
            .flat_map(|run| run.causes.iter().map(move |it| (run, it)));
        let mut all: Vec<_> = all
            .filter(|(_, it)| limits.is_whole || it.is_in_answer)
            .collect();
        all.order_by_key(|(_, it)| (!it.is_harm, it.rank));
        let mut items: Vec<(Vec<String>, &ShownCause)> = Vec::new();
        for (run, cause) in all {
            match items.iter_mut().find(|(_, it)| it.item == cause.item) {
                Some((names, _)) => {
                    names.extend((!names.contains(&run.name)).then(|| run.name.clone()));
                }
                None => items.push((vec![run.name.clone()], cause)),
            }
        }
        let mut wait_count = 0;
        let items = items.into_iter().take(limits.causes).map(
            |(names, ShownCause { item, is_harm, .. })| {
                // The first cause always has its waits.
                let is_first = wait_count == 0;
                wait_count += item.details.len();
                let fits = limits.is_whole || is_first || *is_harm && wait_count <= WAIT_COUNT_MAX;
                ListItem::new(format!("{}: {}", listed(&separated(&names)), item.text))
                    .with(item.details.iter().filter(|_| fits).cloned())
            },
        );
        items.collect()
    }

    /// Returns the rows for the table. A short one has a row for each of many services that is hit,
    /// and else only what the answers leave out.
    fn table_rows(&self, limits: EvidenceLimits) -> Vec<OutcomeRow> {
        let is_news = |it: &&OutcomeRow| it.gap >= OutcomeGap::Small || it.has_harm;
        let news = self.rows.iter().filter(is_news);
        if limits.is_whole {
            return news.take(limits.rows).cloned().collect();
        }
        let hit = news
            .clone()
            .filter(|it| it.topic.is_of_service() && it.has_bad_outcome());
        let mut firsts: FlatMap<&str, &OutcomeRow> = FlatMap::new();
        for row in hit {
            firsts.entry(&row.subject).or_insert(row);
        }
        let mut rows: Vec<&OutcomeRow> = firsts.into_values().collect();
        rows.order_by_key(|it| (Reverse(it.has_harm), it.topic));
        let is_by_service = self.variants.iter().any(VariantOutcome::has_many_services);
        rows.truncate(if is_by_service { 2 * limits.rows } else { 0 });
        let subjects: FlatSet<&str> = rows.iter().map(|it| it.subject.as_str()).collect();
        let others = news.filter(|it| it.is_left_out && !subjects.contains(it.subject.as_str()));
        let room = limits.rows.saturating_sub(rows.len());
        rows.into_iter().chain(others.take(room)).cloned().collect()
    }

    /// Lays out `rows` with a column for each variant, or with a line for each variant if that
    /// takes fewer tables.
    fn tables(&self, rows: &[OutcomeRow], limits: EvidenceLimits) -> Vec<DocumentPart> {
        let names: Vec<String> = self.variants.iter().map(|it| it.label.clone()).collect();
        table::side_by_side(rows, &names, WIDTH, !limits.is_whole)
    }

    /// Returns the rows that differ and their causes, to be a part of another report.
    pub(crate) fn differing_parts(&self) -> Vec<DocumentPart> {
        let rows = self.rows.iter().filter(|it| it.gap >= OutcomeGap::Small);
        let rows: Vec<OutcomeRow> = rows.take(WHOLE.rows).cloned().collect();
        if rows.is_empty() {
            return Vec::new();
        }
        [self.tables(&rows, WHOLE), titled("Why", self.causes(WHOLE))].concat()
    }

    /// Says how many runs the report counts, and how to see more. `hidden_count` assumptions are
    /// not listed.
    fn method(&self, limits: EvidenceLimits, hidden_count: usize) -> String {
        let mut text = match self.runs {
            0 | 1 => "Each variant has one run, and a real swarm may decide otherwise.".to_owned(),
            runs => format!("Each variant has {runs} runs."),
        };
        if limits.is_whole {
            return text;
        }
        let run = self
            .shown_runs(limits)
            .find(|it| limits.causes > 0 && !(it.lanes.is_empty() && it.causes.is_empty()));
        if let Some(run) = run.filter(|_| self.command.is_some()) {
            text = format!("{text} `--replay {}` plays one.", quoted(&run.name));
        }
        let whole = if self.command.is_some() {
            "`--all`"
        } else {
            "The full report"
        };
        match hidden_count {
            0 => format!("{text} {whole} has more."),
            1 => format!("{text} {whole} has more, and 1 assumption."),
            count => format!("{text} {whole} has more, and {count} assumptions."),
        }
    }

    fn headline(&self) -> String {
        let count =
            |is_meant: fn(&&VariantOutcome) -> bool| self.variants.iter().filter(is_meant).count();
        match (
            count(|it| !it.failed.is_empty()),
            count(|it| it.is_bad),
            self.variants.len(),
        ) {
            (0, 0, _) if count(|it| !it.untried.is_empty()) > 0 => {
                "The runs cannot tell what some of the changes do.".to_owned()
            }
            (0, 0, _) => "Nothing goes wrong in any variant.".to_owned(),
            (0, bad, all) => format!("Something goes wrong in {bad} of {all} variants."),
            (failed, _, all) => format!("{failed} of {all} variants fail."),
        }
    }

    /// Returns a test case with a warning for a row in which the variants differ, because a test
    /// report cannot show tables.
    fn difference(&self, row: &OutcomeRow) -> TestCase {
        let cells = row.cells.iter().zip(&self.variants);
        let cells =
            cells.map(|(cell, variant)| format!("{}: {}", variant.name, cell.lines().join(" ")));
        let lines: Vec<String> = cells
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
            .text(&|it| it.label == Some(label) && it.weight != SentenceWeight::Outcome)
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

impl VariantOutcome {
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

fn case(variant: &VariantOutcome) -> TestCase {
    let lines = [variant.answer.to_string()]
        .into_iter()
        .chain(variant.failed.iter().cloned());
    TestCase {
        name: variant.name.clone(),
        verdict: match (
            variant.failed.is_empty(),
            variant.is_bad || !variant.untried.is_empty(),
        ) {
            (false, _) => Rating::Bad,
            (true, true) => Rating::Warning,
            (true, false) => Rating::Good,
        },
        text: lines.collect::<Vec<_>>().join("\n"),
        place: None,
    }
}
