//! Lays out rows of outcomes as tables that fit a width.

use std::iter::once;

use super::cell::OutcomeCell;
use super::row::OutcomeRow;
use super::sample::OutcomeGap;
use crate::base::text_layout::{fill_lines, width_of};
use crate::run::report::document::{self, DocumentPart, Table};

/// A cell lists at most this many outcomes. If there are more, its last line counts the rarer ones.
const LINE_COUNT_MAX: usize = 3;
const CELL_WIDTH: usize = 32;
const HEADING_WIDTH: usize = 40;
const COLUMN_GAP: usize = 2;

/// A cell of a table, line by line.
type CellLines = Vec<String>;

impl OutcomeCell {
    /// Returns a line for each outcome, with its share of the runs unless all runs have it. Beyond
    /// [`LINE_COUNT_MAX`] outcomes, the rarest share one line.
    pub(crate) fn lines(&self) -> Vec<String> {
        if let [only] = &self.outcomes[..] {
            return vec![only.value.to_string()];
        }

        let count = if self.outcomes.len() > LINE_COUNT_MAX {
            LINE_COUNT_MAX - 1
        } else {
            self.outcomes.len()
        };
        let (shown, rare) = self.outcomes.split_at(count);

        let mut lines = Vec::new();
        for outcome in shown {
            let prefix = if lines.is_empty() { "" } else { "or " };
            let share = self.share(outcome.runs);
            lines.push(format!("{prefix}{} ({share})", outcome.value));
        }
        if !rare.is_empty() {
            let share = self.share(rare.iter().map(|it| it.runs).sum());
            lines.push(format!("or {} rarer outcomes ({share})", rare.len()));
        }
        lines
    }

    fn share(&self, runs: usize) -> String {
        match self.run_count() {
            100 => format!("{runs}%"),
            total => format!("{runs} of {total}"),
        }
    }
}

/// Breaks a long line, such as a placement, after its commas.
fn wrapped(text: &str, width: usize) -> CellLines {
    let parts: Vec<&str> = text.split_inclusive(", ").collect();
    let lines = fill_lines(&parts, "", width, width);
    lines.iter().map(|it| it.trim_end().to_owned()).collect()
}

/// Splits `grid` into tables that fit `width`, each repeating the first `fixed` columns. Cells are
/// wrapped at half the usual width if that takes fewer tables.
fn fitted(grid: &[Vec<CellLines>], fixed: usize, width: usize) -> Vec<DocumentPart> {
    let wide = split(&with_wrapped_cells(grid, CELL_WIDTH), fixed, width);
    if wide.len() <= 1 {
        return wide;
    }

    let narrow = split(&with_wrapped_cells(grid, CELL_WIDTH / 2), fixed, width);
    if narrow.len() < wide.len() {
        narrow
    } else {
        wide
    }
}

fn with_wrapped_cells(grid: &[Vec<CellLines>], cell_width: usize) -> Vec<Vec<CellLines>> {
    let wrap = |cell: &CellLines| cell.iter().flat_map(|it| wrapped(it, cell_width)).collect();
    grid.iter()
        .map(|cells| cells.iter().map(wrap).collect())
        .collect()
}

fn heading(text: &str) -> CellLines {
    let mut lines: CellLines = document::wrapped(text, "", HEADING_WIDTH)
        .lines()
        .map(str::to_owned)
        .collect();
    if lines.is_empty() {
        lines.push(String::new());
    }
    lines
}

fn title(row: &OutcomeRow) -> CellLines {
    let mut lines = heading(&row.title.to_string());
    if row.gap == OutcomeGap::Small {
        lines.push("(small difference)".to_owned());
    }
    lines
}

/// Returns tables with a column for each variant, or with a line for each variant if that takes
/// fewer tables.
pub(crate) fn side_by_side(
    rows: &[OutcomeRow],
    names: &[String],
    width: usize,
) -> Vec<DocumentPart> {
    let head = once(Vec::new()).chain(names.iter().map(|it| heading(it)));
    let lines = rows.iter().map(|row| {
        once(title(row))
            .chain(row.cells.iter().map(OutcomeCell::lines))
            .collect()
    });
    let grid: Vec<Vec<CellLines>> = once(head.collect()).chain(lines).collect();
    let transposed: Vec<Vec<CellLines>> = (0..=names.len())
        .map(|column| grid.iter().map(|cells| cells[column].clone()).collect())
        .collect();

    let upright = fitted(&grid, 1, width);
    let turned = fitted(&transposed, 1, width);
    if turned.len() < upright.len() {
        turned
    } else {
        upright
    }
}

/// Returns tables with a line for each variant. `labels[0]` has the headings of the leading
/// columns, and each later entry has one variant's cells in those columns.
pub(crate) fn by_line(
    rows: &[OutcomeRow],
    labels: Vec<Vec<String>>,
    width: usize,
) -> Vec<DocumentPart> {
    let fixed = labels.first().map_or(0, Vec::len);

    let mut grid = Vec::new();
    for (index, line_labels) in labels.into_iter().enumerate() {
        let mut cells: Vec<CellLines> = line_labels.iter().map(|it| heading(it)).collect();
        if index == 0 {
            cells.extend(rows.iter().map(title));
        } else {
            cells.extend(rows.iter().map(|row| row.cells[index - 1].lines()));
        }
        grid.push(cells);
    }
    fitted(&grid, fixed, width)
}

/// Splits `grid` into tables. Each repeats the first `fixed` columns, and has as many others as fit
/// `width`, but at least one.
fn split(grid: &[Vec<CellLines>], fixed: usize, width: usize) -> Vec<DocumentPart> {
    let count = grid.first().map_or(0, Vec::len);
    let widths: Vec<usize> = (0..count).map(|it| column_width(grid, it)).collect();

    let mut tables = Vec::new();
    let mut first = fixed;
    while first < count {
        let columns = |end: usize| (0..fixed).chain(first..end);
        let fits = |&end: &usize| columns(end).map(|it| widths[it]).sum::<usize>() <= width;
        let end = (first + 1..=count)
            .take_while(fits)
            .last()
            .unwrap_or(first + 1);

        tables.push(table_of_columns(grid, &columns(end).collect::<Vec<_>>()));
        first = end;
    }
    tables
}

fn column_width(grid: &[Vec<CellLines>], column: usize) -> usize {
    grid.iter()
        .flat_map(|cells| &cells[column])
        .map(|line| width_of(line) + COLUMN_GAP)
        .max()
        .unwrap_or(0)
}

/// Returns a table with some columns of `grid`. Each line of a cell gets a row of its own.
fn table_of_columns(grid: &[Vec<CellLines>], columns: &[usize]) -> DocumentPart {
    let mut lines: Vec<Vec<String>> = Vec::new();
    for row in grid {
        let cells = || columns.iter().map(|&column| &row[column]);
        let height = cells().map(Vec::len).max().unwrap_or(0);
        for line in 0..height {
            let texts = cells().map(|cell| cell.get(line).cloned().unwrap_or_default());
            lines.push(texts.collect());
        }
    }

    let mut lines = lines.into_iter();
    let head = lines.next().unwrap_or_default();
    DocumentPart::Table(Table {
        columns: head.into_iter().map(|title| (title, false)).collect(),
        rows: lines.collect(),
    })
}
