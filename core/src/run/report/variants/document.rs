//! Variants side by side as a document: the table first, then the causes and the odds.

use std::fmt;

use super::{ExperimentResult, OutcomeCell, OutcomeRow, VariantOutcome};
use crate::run::report::document::{
    self, Document, DocumentPart, ListItem, Rating, Table, TestCase,
};
use crate::run::report::verdict::add_notes;

/// A document has at most so many rows. The data has all.
const ROW_COUNT_MAX: usize = 16;
/// More variants than this go into further tables.
const COLUMN_COUNT_MAX: usize = 4;
/// The width of the text that `Display` writes.
const WIDTH: usize = 100;

impl ExperimentResult {
    /// The result for people, in any [format](document).
    pub fn document(&self) -> Document {
        let mut document = self.with_parts(self.parts());
        let mut assumed = Vec::new();
        for one in self.variants.iter().flat_map(|it| &it.assumed) {
            one.clone().merge_into(&mut assumed);
        }
        let notes = assumed.iter().map(|it| (it.to_string(), &it.remedy));
        add_notes(&mut document, "Assumed", notes.collect());
        document
    }

    /// The same with only the table and what has failed.
    pub fn brief_document(&self) -> Document {
        let mut document = self.with_parts(self.tables());
        if self.variants.iter().any(|it| !it.assumed.is_empty()) {
            document.headline.push_str(" It rests on assumptions.");
        }
        document
    }

    fn with_parts(&self, parts: Vec<DocumentPart>) -> Document {
        let mut document = Document {
            title: self
                .question
                .clone()
                .unwrap_or_else(|| "What if?".to_owned()),
            headline: self.headline(),
            verdict: if self.passes {
                Rating::Good
            } else {
                Rating::Bad
            },
            parts,
            cases: self.variants.iter().map(case).collect(),
        };
        let mut section =
            |heading: &str, rating, lines: &dyn Fn(&VariantOutcome) -> Vec<&String>| {
                let items = self.variants.iter().flat_map(|variant| {
                    let all = lines(variant).into_iter();
                    all.map(move |line| {
                        ListItem::judged(rating, format!("{}: {line}", variant.name))
                    })
                });
                let parts = titled(heading, items.collect());
                if !parts.is_empty() {
                    document.verdict = document.verdict.max(rating);
                }
                document.parts.extend(parts);
            };
        section("Problems", Rating::Bad, &|it| {
            it.failed
                .iter()
                .filter(|line| !it.cut_short.contains(line))
                .collect()
        });
        section("Not known", Rating::Warning, &|it| {
            it.cut_short.iter().collect()
        });
        document
    }

    fn shown_rows(&self) -> &[OutcomeRow] {
        &self.rows[..self.rows.len().min(ROW_COUNT_MAX)]
    }

    fn tables(&self) -> Vec<DocumentPart> {
        let rows = self.shown_rows();
        let firsts = (0..self.variants.len()).step_by(COLUMN_COUNT_MAX);
        let mut parts: Vec<_> = firsts
            .map(|it| DocumentPart::Table(self.table(rows, it)))
            .collect();
        if rows.len() < self.rows.len() {
            let (shown, all) = (rows.len(), self.rows.len());
            parts.push(DocumentPart::Paragraph(format!(
                "These are {shown} of {all} rows; `--format json` has all."
            )));
        }
        parts
    }

    /// The table, the causes and the odds, to be a part of another document.
    pub fn parts(&self) -> Vec<DocumentPart> {
        let (rows, mut parts) = (self.shown_rows(), self.tables());
        let causes = rows.iter().filter_map(|row| {
            let cause = row.cause.as_ref()?;
            Some(ListItem::new(format!("{} — {cause}", row.title)))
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
        parts
    }

    fn table(&self, rows: &[OutcomeRow], first: usize) -> Table {
        let columns = first..self.variants.len().min(first + COLUMN_COUNT_MAX);
        let names = self.variants[columns.clone()]
            .iter()
            .map(|it| it.name.clone());
        let cell = |it: &OutcomeCell| {
            format!(
                "{}{}",
                it.value,
                if it.chance.is_some() { " *" } else { "" }
            )
        };
        let rows = rows.iter().map(|row| {
            let cells = row.cells[columns.clone()].iter().map(cell);
            [row.title.to_string()].into_iter().chain(cells).collect()
        });
        Table {
            columns: [String::new()]
                .into_iter()
                .chain(names)
                .map(|it| (it, false))
                .collect(),
            rows: rows.collect(),
        }
    }

    fn headline(&self) -> String {
        let failed = self
            .variants
            .iter()
            .filter(|it| !it.failed.is_empty())
            .count();
        let result = match (failed, self.rows.iter().filter(|it| it.differs).count()) {
            (0, 0) => "The variants do not differ".to_owned(),
            (0, 1) => "The variants differ in the first row".to_owned(),
            (0, count) => format!("The variants differ in the first {count} rows"),
            _ => format!("{failed} of {} variants fail", self.variants.len()),
        };
        let has_odds = self
            .rows
            .iter()
            .flat_map(|it| &it.cells)
            .any(|it| it.chance.is_some());
        match self.runs {
            0 => format!("{result}. Each was played once: a real swarm may decide otherwise."),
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
