//! Variants side by side as a document: the table first, then the time charts and the causes.

use std::fmt;
use std::iter::once;

use super::causes::separated;
use super::{ExperimentResult, FactTopic, OutcomeGap, OutcomeRow, VariantOutcome, strip, table};
use crate::base::collections::StableSort as _;
use crate::run::report::document::{self, Document, DocumentPart, ListItem, Rating, TestCase};
use crate::shell::quoted;
use crate::state::message::listed;

/// A document shows at most this many rows. The JSON output has all of them.
pub(super) const ROW_COUNT_MAX: usize = 16;
/// The width of a table, and of the text that `Display` writes.
const WIDTH: usize = 100;
/// The maximum number of variant summaries in the headline, and of replay commands in the document.
const ANSWER_COUNT_MAX: usize = 4;

impl ExperimentResult {
    /// Returns the full report of the experiment, which can be written in any [format](document).
    pub fn document(&self) -> Document {
        self.verdict.append_to(self.with_parts(self.parts()))
    }

    /// Returns a document with only the rows that differ or have a bad outcome, and with what failed or is not known.
    pub fn brief_document(&self) -> Document {
        let rows = self
            .shown_rows()
            .filter(|it| it.gap >= OutcomeGap::Small || it.has_bad_outcome());
        let mut document = self.with_parts(self.tables(&rows.cloned().collect::<Vec<_>>()));
        let mut verdict = self.verdict.clone();
        let assumed = match verdict.assumed.drain(..).count() {
            0 => String::new(),
            1 => "\nThe full report lists 1 assumption.".to_owned(),
            count => format!("\nThe full report lists {count} assumptions."),
        };
        document.headline.push_str(&assumed);
        verdict.append_to(document)
    }

    fn with_parts(&self, mut parts: Vec<DocumentPart>) -> Document {
        let failed = self
            .verdict
            .failed
            .iter()
            .map(|it| ListItem::judged(Rating::Bad, it));
        if !self.shared_changes.is_empty() {
            parts.insert(
                0,
                DocumentPart::Paragraph(format!(
                    "All variants have {}.",
                    self.shared_changes.join(", ")
                )),
            );
        }
        parts.extend(titled(
            "Notes",
            self.notes.iter().map(ListItem::new).collect(),
        ));
        parts.extend(titled("Problems", failed.collect()));
        Document {
            title: self
                .question
                .clone()
                .unwrap_or_else(|| "What if?".to_owned()),
            headline: self.headline(),
            verdict: if self.variants.iter().any(|it| it.is_bad) {
                Rating::Warning
            } else {
                Rating::Good
            },
            parts,
            cases: self
                .variants
                .iter()
                .map(case)
                .chain(self.differences())
                .collect(),
        }
    }

    /// Returns a test case with a warning for each row in which the variants differ, because a test report cannot show
    /// tables.
    fn differences(&self) -> impl Iterator<Item = TestCase> {
        self.shown_rows().filter(|it| it.differs).map(|row| {
            let cells = row
                .cells
                .iter()
                .zip(&self.variants)
                .map(|(cell, variant)| format!("{}: {}", variant.name, cell.lines().join(" ")));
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

    /// Returns the rows without the expectations that fail alike in every variant. If such an expectation is required
    /// to hold, it is listed under "Problems" instead.
    fn worthy_rows(&self) -> impl Iterator<Item = &OutcomeRow> {
        self.rows.iter().filter(|it| {
            it.topic != FactTopic::Expectation || it.differs || it.cells[0].outcomes.len() > 1
        })
    }

    /// Returns at most [`ROW_COUNT_MAX`] rows for the table, and drops the rows of single clients first. A few serious
    /// outcomes that all variants share are always kept, although they come last in the table.
    fn shown_rows(&self) -> impl Iterator<Item = &OutcomeRow> {
        let mut rows: Vec<_> = self.worthy_rows().enumerate().collect();
        let grave = rows.iter().filter(|(_, it)| it.is_grave_in_all());
        let grave: Vec<usize> = grave
            .map(|&(index, _)| index)
            .take(ANSWER_COUNT_MAX)
            .collect();
        rows.order_by_key(|(index, row)| (!grave.contains(index), row.is_of_one_client()));
        rows.truncate(ROW_COUNT_MAX);
        rows.order_by_key(|&(index, _)| index);
        rows.into_iter().map(|(_, row)| row)
    }

    /// Lays out `rows` with a column for each variant, or with a line for each variant if that takes fewer tables.
    fn tables(&self, rows: &[OutcomeRow]) -> Vec<DocumentPart> {
        if rows.is_empty() {
            return Vec::new();
        }
        let names: Vec<String> = self.variants.iter().map(|it| it.name.clone()).collect();
        let upright = table::by_column(rows, &names, WIDTH);
        let turned = table::by_line(
            rows,
            once(String::new())
                .chain(names)
                .map(|it| vec![it])
                .collect(),
            WIDTH,
        );
        let mut parts = if turned.len() < upright.len() {
            turned
        } else {
            upright
        };
        let (shown, all) = (rows.len(), self.worthy_rows().count());
        if shown == ROW_COUNT_MAX && shown < all {
            parts.push(DocumentPart::Paragraph(format!(
                "These are {shown} of {all} rows; `--format json` has all."
            )));
        }
        parts
    }

    /// Returns the table, the time charts and the causes, for use in another document.
    pub fn parts(&self) -> Vec<DocumentPart> {
        let rows = &self.shown_rows().cloned().collect::<Vec<_>>();
        let mut parts = self.tables(rows);
        let periods = self
            .variants
            .iter()
            .zip(&self.usual_periods)
            .map(|(it, (periods, end))| (it.name.as_str(), &periods[..], *end));
        let heading = if self.runs == 0 {
            "Over time"
        } else {
            "Over time, in the run with the most usual outcomes"
        };
        parts.extend(verbatim(
            heading,
            strip::lines(&periods.collect::<Vec<_>>()),
        ));
        parts.extend(titled("Why", causes(rows)));
        parts.extend(verbatim("To play such a run", self.replays()));
        let changed = self.variants.iter().filter(|it| !it.machines.is_empty());
        let machines =
            changed.map(|it| ListItem::new(format!("{}: {}", it.name, listed(&it.machines))));
        let first = self.variants.first().map_or("", |it| &it.name);
        let heading = format!("Machines, compared with `{first}`");
        parts.extend(titled(&heading, machines.collect()));
        parts
    }

    /// Returns the rows that differ and their causes, to be a part of another report.
    pub(crate) fn differing_parts(&self) -> Vec<DocumentPart> {
        let rows: Vec<OutcomeRow> = self
            .shown_rows()
            .filter(|it| it.gap >= OutcomeGap::Small)
            .cloned()
            .collect();
        [self.tables(&rows), titled("Why", causes(&rows))].concat()
    }

    /// Returns `--replay` commands for a few runs with a frequent bad outcome that depends on the seed, each after a
    /// comment line.
    fn replays(&self) -> Vec<String> {
        let Some(command) = &self.command else {
            return Vec::new();
        };
        let mut runs: Vec<(String, String)> = Vec::new();
        let mut rows: Vec<_> = self
            .shown_rows()
            .filter(|it| !matches!(it.topic, FactTopic::Fewest | FactTopic::Expectation))
            .collect();
        // Put the rows about failed requests last. Those failures mostly follow from another row, such as an outage.
        rows.order_by_key(|it| it.topic == FactTopic::Requests);
        for row in rows {
            for (cell, variant) in row.cells.iter().zip(&self.variants) {
                for outcome in cell.frequent_bad() {
                    let typical =
                        (cell.outcomes.len() > 1 || !cell.is_bad).then_some((outcome.seed, ""));
                    for (seed, which) in typical
                        .into_iter()
                        .chain(outcome.worst_seed.map(|it| (Some(it), ", the worst run")))
                    {
                        let run = seed.map_or_else(
                            || variant.name.clone(),
                            |seed| format!("{}#{seed}", variant.name),
                        );
                        if runs.iter().all(|(known, _)| *known != run) {
                            let (name, title, value) = (&variant.name, &row.title, &outcome.value);
                            runs.push((run, format!("# {name} — {title}: {value}{which}")));
                        }
                    }
                }
            }
        }
        let runs = runs.into_iter().take(ANSWER_COUNT_MAX);
        runs.flat_map(|(run, comment)| [comment, format!("{command} --replay {}", quoted(&run))])
            .collect()
    }

    fn headline(&self) -> String {
        let failed = self
            .variants
            .iter()
            .filter(|it| !it.failed.is_empty())
            .count();
        let result = match failed {
            0 => OutcomeRow::summary(&self.rows),
            _ => format!("{failed} of {} variants fail", self.variants.len()),
        };
        let mut lines = vec![match self.runs {
            0 | 1 => format!(
                "{result}. The table has one run of each variant, and a real swarm may decide otherwise."
            ),
            runs => format!("{result} in {runs} runs of each variant."),
        }];
        let mut answers: Vec<(Vec<String>, String)> = Vec::new();
        for variant in self.variants.iter().filter(|it| it.is_bad) {
            let answer = variant.answer.to_string();
            match answers.iter_mut().find(|(_, known)| *known == answer) {
                Some((names, _)) => names.push(variant.name.clone()),
                None => answers.push((vec![variant.name.clone()], answer)),
            }
        }
        lines.extend(
            answers
                .iter()
                .take(ANSWER_COUNT_MAX)
                .map(|(names, answer)| {
                    let names = if names.len() == self.variants.len() {
                        "every variant".to_owned()
                    } else {
                        listed(&separated(names))
                    };
                    format!("{names} — {answer}.")
                }),
        );
        lines.extend(
            (answers.len() > ANSWER_COUNT_MAX)
                .then(|| "The table has more bad outcomes.".to_owned()),
        );
        lines.extend(
            self.shared_bad_outcome
                .iter()
                .map(|it| format!("every variant — {it}.")),
        );
        lines.join("\n")
    }
}

impl OutcomeRow {
    /// Sums up how much the variants differ in `rows`, as a sentence without its full stop.
    pub(crate) fn summary(rows: &[Self]) -> String {
        let count = |gap| rows.iter().filter(|it| it.gap == gap).count();
        let differ = |count| match count {
            1 => "1 outcome differs".to_owned(),
            count => format!("{count} outcomes differ"),
        };
        match (count(OutcomeGap::Clear), count(OutcomeGap::Small)) {
            (0, 0) if count(OutcomeGap::Chance) > 0 => {
                "The variants differ no more than chance explains".to_owned()
            }
            (0, 0) => "Nothing differs".to_owned(),
            (0, small) => format!("{} by a small amount", differ(small)),
            (clear, 0) if count(OutcomeGap::Chance) == 0 => differ(clear),
            (clear, _) => format!("{} clearly", differ(clear)),
        }
    }
}

impl fmt::Display for ExperimentResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&document::text(&self.document(), WIDTH))
    }
}

fn causes(rows: &[OutcomeRow]) -> Vec<ListItem> {
    let (mut items, mut reported) = (Vec::new(), Vec::new());
    // Omit the causes of missing replicas if another row has causes. Rows about placement or elections do not count,
    // because their causes do not say why replicas were missing.
    let has_worse = rows.iter().any(|it| {
        !matches!(
            it.topic,
            FactTopic::Fewest | FactTopic::Nodes | FactTopic::Leader
        ) && !it.causes.is_empty()
    });
    // With more than two clients, omit the causes of each client's row. The row for all requests sums them up.
    let has_many_clients = rows.iter().filter(|it| it.is_of_one_client()).count() > 2;
    for row in rows
        .iter()
        .filter(|it| it.topic != FactTopic::Fewest || !has_worse)
        .filter(|it| !(it.is_of_one_client() && has_many_clients))
    {
        for cause in &row.causes {
            // The same chain of events can explain several rows, so list it only for the first.
            let (headline, chain) = (cause.headline(), &cause.outcome.chain);
            if chain.is_none() || !reported.contains(&headline) {
                let seen = if row.topic == FactTopic::Expectation {
                    ", but seen"
                } else if cause.variants.is_empty() && row.cells.len() > 1 {
                    ", in every variant"
                } else {
                    ""
                };
                items.push(
                    ListItem::new(format!("{}{seen} — {headline}", row.title))
                        .with(chain.iter().flat_map(|it| it.part_lines())),
                );
                reported.push(headline);
            }
        }
    }
    items
}

fn verbatim(heading: &str, lines: Vec<String>) -> Vec<DocumentPart> {
    if lines.is_empty() {
        return Vec::new();
    }
    vec![
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::Commands(lines),
    ]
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
        verdict: match (variant.failed.is_empty(), variant.is_bad) {
            (false, _) => Rating::Bad,
            (true, true) => Rating::Warning,
            (true, false) => Rating::Good,
        },
        text: lines.collect::<Vec<_>>().join("\n"),
        place: None,
    }
}
