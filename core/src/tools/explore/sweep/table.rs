//! The results of a sweep: a table for people, records for programs.

use std::fmt::Write as _;

use super::measure::{CountedTasks, Measure, MeasuredValue, Metric, seconds};
use super::verdict::shown;
use super::{Summary, Sweep};
use crate::base::collections::FlatMap;
use crate::docker::cli::print::TextTable;
use crate::run::report::document::wrap;
use crate::run::report::finding::FindingKind;

/// If more expectations fail than this, they share one column.
const FAILURE_COLUMNS_MAX: usize = 3;

/// The answers of at most so many variants are written out.
const ANSWER_COUNT_MAX: usize = 3;

/// A column of the table: two lines of heading and a cell for each variant.
struct Column {
    subject: String,
    title: String,
    /// The text before a cell in a sentence.
    phrase: String,
    cells: Vec<String>,
    /// Whether nothing is wrong in any cell.
    is_nothing: bool,
}

impl Column {
    fn is_constant(&self) -> bool {
        self.cells.windows(2).all(|pair| pair[0] == pair[1])
    }
}

impl Sweep {
    /// A row for each variant with its parameters and the measures that depend on them. Below it, once,
    /// the measures that do not, and the values for which all expectations hold. If the table is wider than
    /// `width` characters, the other columns follow below.
    ///
    /// `played` may be the first runs only. Then nothing is said about the sweep as a whole.
    pub fn table(&self, played: &[Summary], width: usize) -> String {
        let variants: Vec<&[Summary]> = played.chunks(self.runs_per_variant()).collect();
        let is_complete = played.len() == self.run_count();
        let failing = failing(played);
        let mut columns = failures(&failing, &variants);
        let counted = if played.iter().all(|it| it.uptime.is_some()) {
            CountedTasks::Available
        } else {
            CountedTasks::Running
        };
        let measures = Measure::all(played, counted).into_iter();
        for measure in measures.filter(|measure| measure.what != Metric::Sent) {
            let of_variant = |runs: &&[Summary]| {
                let values = runs.iter().map(|run| measure.of(run, counted));
                values.collect::<Vec<MeasuredValue>>()
            };
            let values: Vec<Vec<MeasuredValue>> = variants.iter().map(of_variant).collect();
            columns.push(Column {
                subject: measure.subject.clone(),
                title: measure.what.title().to_owned(),
                phrase: measure.what.phrase().to_owned(),
                cells: values
                    .iter()
                    .map(|values| MeasuredValue::summary(values))
                    .collect(),
                is_nothing: measure.what != Metric::Failed
                    && values.iter().flatten().all(MeasuredValue::is_nothing),
            });
        }
        let shows_constants = variants.len() == 1 || !is_complete;
        let (constant, varying): (Vec<Column>, Vec<Column>) = columns
            .into_iter()
            .filter(|column| !(shows_constants && column.is_nothing))
            .partition(|column| column.is_constant() && !shows_constants);
        let mut text = if varying.is_empty() && !shows_constants {
            self.no_difference(&variants)
        } else {
            let blocks = self.blocks(&varying, width).into_iter();
            let blocks = blocks.map(|columns| self.grid(columns, variants.len()));
            blocks.collect::<Vec<String>>().join("\n")
        };
        if !failing.is_empty() {
            text.push('\n');
        }
        for (line, claim) in failing {
            let claim = format!("line {line}: {claim}");
            wrap(&mut text, &claim, "", "    ", width);
        }
        if self.seeds.is_some_and(|count| count > 1) {
            let seeds = self.runs_per_variant().min(played.len());
            let _ = writeln!(
                text,
                "\nNumbers are the median of {seeds} seeds (and the worst of them)."
            );
        }
        let constant: Vec<Column> = constant.into_iter().filter(|one| !one.is_nothing).collect();
        let constant = sentences(&constant);
        match constant.as_slice() {
            [] => {}
            [only] => {
                text.push('\n');
                let only = format!("Equal in all variants: {only}");
                wrap(&mut text, &only, "", "    ", width);
            }
            lines => {
                text.push_str("\nEqual in all variants:\n");
                for line in lines {
                    wrap(&mut text, line, "  ", "      ", width);
                }
            }
        }
        for (index, line) in self.findings(played).iter().enumerate() {
            text.push_str(if index == 0 { "\nFindings:\n" } else { "" });
            wrap(&mut text, line, "  ", "      ", width);
        }
        self.write_answers(&mut text, &variants, width);
        if !is_complete {
            let (done, all) = (played.len(), self.run_count());
            let _ = writeln!(
                text,
                "\nIncomplete: these are the first {done} of {all} runs."
            );
        } else if let Some(verdict) = self.verdict(&variants) {
            text.push('\n');
            for line in verdict.lines() {
                let indent = if line.starts_with(' ') { "  " } else { "" };
                wrap(&mut text, line, indent, "    ", width);
            }
        }
        text
    }

    /// The worst news of the variants that have findings, each with its cause.
    fn write_answers(&self, text: &mut String, variants: &[&[Summary]], width: usize) {
        let mut all: Vec<_> = (variants.iter().enumerate())
            .filter_map(|(index, runs)| {
                Some((
                    index,
                    runs.iter()
                        .find(|run| run.findings.iter().any(|it| it.0 != FindingKind::Pitfall))?
                        .answer
                        .as_ref()?,
                ))
            })
            .collect();
        all.dedup_by_key(|it| it.1);
        for (place, (index, (answer, cause))) in all.into_iter().take(ANSWER_COUNT_MAX).enumerate()
        {
            text.push_str(if place == 0 { "\nFor example:\n" } else { "" });
            let settings = self.settings(index * self.runs_per_variant());
            let name = settings
                .iter()
                .fold(String::new(), |all, it| format!("{all}{it}, "));
            let cause = cause
                .as_ref()
                .map(|it| format!(" — {it}"))
                .unwrap_or_default();
            wrap(
                text,
                &format!("{name}{answer}{cause}"),
                "  ",
                "      ",
                width,
            );
        }
    }

    /// Splits the columns into tables that fit into the width with the parameters before them.
    fn blocks<'c>(&self, columns: &'c [Column], width: usize) -> Vec<&'c [Column]> {
        let longest = |texts: &mut dyn Iterator<Item = usize>| texts.max().unwrap_or(0) + 2;
        let own = self.variations.iter().map(|one| {
            let values = one.values.iter().map(|value| shown(value).chars().count());
            longest(&mut values.chain([one.name.chars().count()]))
        });
        let own: usize = own.sum();
        let mut blocks = Vec::new();
        let (mut first, mut used) = (0, own);
        for (index, column) in columns.iter().enumerate() {
            let texts = column.cells.iter().chain([&column.title, &column.subject]);
            let needed = longest(&mut texts.map(|text| text.chars().count()));
            // The space after the last column does not count.
            if index > first && used + needed > width + 2 {
                blocks.push(&columns[first..index]);
                (first, used) = (index, own);
            }
            used += needed;
        }
        blocks.push(&columns[first..]);
        blocks
    }

    fn grid(&self, columns: &[Column], row_count: usize) -> String {
        let names = self.variations.iter().map(|one| one.name.clone());
        let mut subjects: Vec<String> = names.clone().map(|_| String::new()).collect();
        for of_subject in columns.chunk_by(|one, next| one.subject == next.subject) {
            let subject = match of_subject[0].subject.as_str() {
                "" => "run",
                subject => subject,
            };
            subjects.push(subject.to_owned());
            subjects.extend(of_subject[1..].iter().map(|_| String::new()));
        }
        let titles = columns.iter().map(|column| column.title.clone());
        let mut table = TextTable::default();
        table.line(subjects);
        table.line(names.chain(titles));
        for index in 0..row_count {
            let settings = self.settings(index * self.runs_per_variant());
            let values = settings.iter().map(|setting| shown(&setting.value));
            let cells = columns
                .iter()
                .map(|column| match column.cells[index].as_str() {
                    "" => "-".to_owned(),
                    cell => cell.to_owned(),
                });
            table.line(values.chain(cells));
        }
        table.render_narrow()
    }

    /// The text instead of a table whose rows would all be equal.
    fn no_difference(&self, variants: &[&[Summary]]) -> String {
        let names: Vec<&str> = self
            .variations
            .iter()
            .map(|one| one.name.as_str())
            .collect();
        let names = names.join(" and ");
        let fingerprints = |runs: &[Summary]| {
            let of = runs.iter().map(|run| run.fingerprint.clone());
            of.collect::<Vec<_>>()
        };
        let first = fingerprints(variants[0]);
        let all = match variants.len() {
            2 => "Both".to_owned(),
            count => format!("All {count}"),
        };
        if variants.iter().all(|runs| fingerprints(runs) == first) {
            format!("{all} variants are identical: nothing depends on {names}.\n")
        } else {
            format!("{all} variants give the same result, whatever {names} is.\n")
        }
    }

    /// A record with the names of the columns, then one for each run: parameters, seed, measures.
    /// Durations are in seconds; a field is empty if something has not ended.
    pub fn csv_rows(&self, played: &[Summary]) -> impl Iterator<Item = Vec<String>> {
        let measures = Measure::all(played, CountedTasks::Running);
        let names = self.variations.iter().map(|one| one.name.clone());
        let fixed = [
            "expectations",
            "expectations_failed",
            "ended_at_s",
            "fingerprint",
        ];
        let head = names
            .chain(["seed".to_owned()])
            .chain(measures.iter().map(Measure::key))
            .chain(fixed.map(str::to_owned));
        let head = head.collect();
        let records = played.iter().enumerate().map(move |(number, run)| {
            let values = self
                .choices(number)
                .map(|(one, index)| one.values[index].clone());
            let fixed = [
                run.expectation_count.to_string(),
                run.failed.len().to_string(),
                seconds(run.ended_at_ns),
                run.fingerprint.clone(),
            ];
            let record = values
                .chain([run.seed.to_string()])
                .chain(
                    measures
                        .iter()
                        .map(|measure| measure.of(run, CountedTasks::Running).number()),
                )
                .chain(fixed);
            record.collect()
        });
        std::iter::once(head).chain(records)
    }
}

/// The expectations that fail somewhere, by line.
fn failing(played: &[Summary]) -> FlatMap<u32, &str> {
    let failed = played.iter().flat_map(|run| &run.failed);
    failed
        .map(|(line, claim)| (*line, claim.as_str()))
        .collect()
}

/// A column for each failing expectation, or one for all if there are many.
fn failures(failing: &FlatMap<u32, &str>, variants: &[&[Summary]]) -> Vec<Column> {
    let count = |runs: &[Summary], line: u32| {
        let fails = |run: &&Summary| run.failed.iter().any(|(own, _)| *own == line);
        runs.iter().filter(fails).count()
    };
    let column = |title: String, cells: Vec<String>| Column {
        subject: "expect".to_owned(),
        phrase: title.clone(),
        title,
        cells,
        is_nothing: false,
    };
    if failing.len() > FAILURE_COLUMNS_MAX {
        let cell = |runs: &&[Summary]| {
            let lines = failing.keys().filter(|&&line| count(runs, line) > 0);
            lines.map(u32::to_string).collect::<Vec<_>>().join(", ")
        };
        let cells = variants.iter().map(cell).collect();
        return vec![column("fails in line".to_owned(), cells)];
    }
    let columns = failing.keys().map(|&line| {
        let cell = |runs: &&[Summary]| match (count(runs, line), runs.len()) {
            (0, _) => "holds".to_owned(),
            (failed, all) if failed == all => "fails".to_owned(),
            (failed, all) => format!("fails {failed} of {all}"),
        };
        column(format!("line {line}"), variants.iter().map(cell).collect())
    });
    columns.collect()
}

/// `web: short of tasks for 1.8s, lowest 2 of 3`, a line for each subject.
fn sentences(columns: &[Column]) -> Vec<String> {
    let of_subject = columns.chunk_by(|one, next| one.subject == next.subject);
    let line = |columns: &[Column]| {
        let facts = columns
            .iter()
            .map(|column| format!("{} {}", column.phrase, column.cells[0]));
        let facts = facts.collect::<Vec<_>>().join(", ");
        match columns[0].subject.as_str() {
            "" => facts,
            subject => format!("{subject}: {facts}"),
        }
    };
    of_subject.map(line).collect()
}
