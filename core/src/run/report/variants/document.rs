//! Variants side by side as a document: the table first, then the causes and the odds.

use std::fmt;
use std::iter::once;

use super::{ExperimentResult, OutcomeCell, OutcomeRow, VariantOutcome};
use crate::run::report::document::{
    self, Document, DocumentPart, ListItem, Rating, Table, TestCase,
};
use crate::state::message::listed;

/// A document has at most so many rows. The data has all.
const ROW_COUNT_MAX: usize = 16;
/// The width of a table, and of the text that `Display` writes.
const WIDTH: usize = 100;

impl ExperimentResult {
    /// The result for people, in any [format](document).
    pub fn document(&self) -> Document {
        self.verdict.sign(self.with_parts(self.parts()))
    }

    /// The same with only the rows that differ, and what has failed or is not known.
    pub fn brief_document(&self) -> Document {
        let rows = self.shown_rows();
        let mut document =
            self.with_parts(self.tables(&rows[..rows.partition_point(|it| it.differs)]));
        let mut verdict = self.verdict.clone();
        let kinds: Vec<String> = verdict.assumed.drain(..).map(|it| it.kind).collect();
        if !kinds.is_empty() {
            document.headline = format!("{} Assumed: {}.", document.headline, kinds.join(", "));
        }
        verdict.sign(document)
    }

    fn with_parts(&self, mut parts: Vec<DocumentPart>) -> Document {
        let failed = self
            .verdict
            .failed
            .iter()
            .map(|it| ListItem::judged(Rating::Bad, it));
        parts.extend(titled("Problems", failed.collect()));
        Document {
            title: self
                .question
                .clone()
                .unwrap_or_else(|| "What if?".to_owned()),
            headline: self.headline(),
            verdict: Rating::Good,
            parts,
            cases: self
                .variants
                .iter()
                .map(case)
                .chain(self.differences())
                .collect(),
        }
    }

    /// A test report has no tables, so each row that differs is a case with a warning.
    fn differences(&self) -> impl Iterator<Item = TestCase> {
        self.shown_rows().iter().filter(|it| it.differs).map(|row| {
            let cells =
                row.cells
                    .iter()
                    .zip(&self.variants)
                    .map(|(cell, variant)| match &cell.chance {
                        Some(chance) => format!("{}: {} ({chance})", variant.name, cell.value),
                        None => format!("{}: {}", variant.name, cell.value),
                    });
            let lines: Vec<String> = cells
                .chain(row.cause.iter().map(ToString::to_string))
                .collect();
            TestCase {
                name: row.title.to_string(),
                verdict: Rating::Warning,
                text: lines.join("\n"),
                place: None,
            }
        })
    }

    fn shown_rows(&self) -> &[OutcomeRow] {
        &self.rows[..self.rows.len().min(ROW_COUNT_MAX)]
    }

    /// A column for each variant; or a line for each, if that takes fewer tables.
    fn tables(&self, rows: &[OutcomeRow]) -> Vec<DocumentPart> {
        if rows.is_empty() {
            return Vec::new();
        }
        let lines = self.lines(rows);
        let turned =
            (0..lines[0].len()).map(|column| lines.iter().map(|it| it[column].clone()).collect());
        let (upright, turned) = (split(&lines), split(&turned.collect::<Vec<_>>()));
        let mut parts = if turned.len() < upright.len() {
            turned
        } else {
            upright
        };
        let (shown, all) = (rows.len(), self.rows.len());
        if shown == ROW_COUNT_MAX && shown < all {
            parts.push(DocumentPart::Paragraph(format!(
                "These are {shown} of {all} rows; `--format json` has all."
            )));
        }
        parts
    }

    /// The table, the causes and the odds, to be a part of another document.
    pub fn parts(&self) -> Vec<DocumentPart> {
        let rows = self.shown_rows();
        let mut parts = self.tables(rows);
        // One chain can explain several rows.
        let mut told = Vec::new();
        let causes = rows
            .iter()
            .flat_map(|row| row.causes.iter().map(move |it| (row, it)))
            .filter_map(|(row, cause)| {
                let is_new = cause.chain.is_none() || !told.contains(&cause);
                told.push(cause);
                let parts = cause.chain.iter().flat_map(|it| it.part_lines());
                is_new.then(|| {
                    ListItem::new(format!("{} — {}", row.title, cause.headline())).with(parts)
                })
            });
        parts.extend(titled("Why", causes.collect()));
        let odds = rows.iter().flat_map(|row| {
            row.cells
                .iter()
                .zip(&self.variants)
                .filter_map(|(cell, variant)| {
                    let (title, name, chance) = (&row.title, &variant.name, cell.chance.as_ref()?);
                    let value = if cell.same_runs < self.runs {
                        format!("{} ", cell.value)
                    } else {
                        String::new()
                    };
                    Some(ListItem::new(format!("{title} — {name}: {value}{chance}")))
                })
        });
        parts.extend(titled("* By chance", odds.collect()));
        let changed = self.variants.iter().filter(|it| !it.machines.is_empty());
        let machines =
            changed.map(|it| ListItem::new(format!("{}: {}", it.name, listed(&it.machines))));
        parts.extend(titled("Machines", machines.collect()));
        parts
    }

    /// The names of the variants, and then each row.
    fn lines(&self, rows: &[OutcomeRow]) -> Vec<Vec<String>> {
        let names = self.variants.iter().map(|it| it.name.clone());
        let cell = |it: &OutcomeCell| {
            format!(
                "{}{}",
                it.value,
                if it.chance.is_some() { " *" } else { "" }
            )
        };
        let rows = rows.iter().map(|row| {
            once(row.title.to_string())
                .chain(row.cells.iter().map(cell))
                .collect()
        });
        once(once(String::new()).chain(names).collect())
            .chain(rows)
            .collect()
    }

    fn headline(&self) -> String {
        let failed = self
            .variants
            .iter()
            .filter(|it| !it.failed.is_empty())
            .count();
        let result = match (failed, self.rows.iter().filter(|it| it.differs).count()) {
            (0, 0) => "Nothing differs".to_owned(),
            (0, 1) => "1 outcome differs".to_owned(),
            (0, count) => format!("{count} outcomes differ"),
            _ => format!("{failed} of {} variants fail", self.variants.len()),
        };
        let has_odds = self
            .rows
            .iter()
            .flat_map(|it| &it.cells)
            .any(|it| it.chance.is_some());
        match self.runs {
            0 => format!(
                "{result}. Each variant was played once: a real swarm may decide otherwise."
            ),
            1 => format!(
                "{result}. Each variant was played only twice: a real swarm may decide otherwise."
            ),
            runs if has_odds => {
                format!("{result}. In {runs} more runs, only cells with * change.")
            }
            runs => format!("{result}. In {runs} more runs, no cell changes."),
        }
    }
}

impl fmt::Display for ExperimentResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&document::text(&self.document(), WIDTH))
    }
}

/// Tables that each have the first column, and as many others as fit: at least two. The first line has the headings.
fn split(lines: &[Vec<String>]) -> Vec<DocumentPart> {
    let width = |column: usize| {
        2 + lines
            .iter()
            .map(|it| it[column].chars().count())
            .max()
            .unwrap_or(0)
    };
    let (mut tables, mut first, count) = (Vec::new(), 1, lines[0].len());
    while first < count {
        let fits = |&end: &usize| once(0).chain(first..end).map(width).sum::<usize>() <= WIDTH;
        let end = (first + 2..=count)
            .take_while(fits)
            .last()
            .unwrap_or(count.min(first + 2));
        let part = |line: &Vec<String>| [&line[..1], &line[first..end]].concat();
        tables.push(DocumentPart::Table(Table {
            columns: part(&lines[0]).into_iter().map(|it| (it, false)).collect(),
            rows: lines[1..].iter().map(part).collect(),
        }));
        first = end;
    }
    tables
}

fn titled(heading: &str, items: Vec<ListItem>) -> Vec<DocumentPart> {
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
        verdict: match (variant.failed.is_empty(), variant.is_bad) {
            (false, _) => Rating::Bad,
            (true, true) => Rating::Warning,
            (true, false) => Rating::Good,
        },
        text: lines.collect::<Vec<_>>().join("\n"),
        place: None,
    }
}
