//! Lays out rows of outcomes as tables that fit a width.

use std::iter::once;

use super::{OutcomeCell, OutcomeGap, OutcomeRow};
use crate::run::report::document::{self, DocumentPart, Table};

/// A cell lists at most this many outcomes. If there are more, its last line counts the rarer ones.
const LINE_COUNT_MAX: usize = 3;
const CELL_WIDTH: usize = 32;
const HEADING_WIDTH: usize = 40;

/// A cell of a table, line by line.
type CellLines = Vec<String>;

impl OutcomeCell {
    /// Returns a line for each outcome, with its share of the runs unless all runs have it. Beyond
    /// [`LINE_COUNT_MAX`] outcomes, the rarest share one line.
    pub(crate) fn lines(&self) -> Vec<String> {
        if let [only] = &self.outcomes[..] {
            return vec![only.value.to_string()];
        }
        let share = |runs| self.share(runs);
        let count = if self.outcomes.len() > LINE_COUNT_MAX {
            LINE_COUNT_MAX - 1
        } else {
            self.outcomes.len()
        };
        let (shown, rare) = self.outcomes.split_at(count);
        let lines = shown.iter().enumerate().map(|(index, it)| {
            format!(
                "{}{} ({})",
                if index == 0 { "" } else { "or " },
                it.value,
                share(it.runs)
            )
        });
        let rest = (!rare.is_empty()).then(|| {
            format!(
                "or {} rarer outcomes ({})",
                rare.len(),
                share(rare.iter().map(|it| it.runs).sum())
            )
        });
        lines.chain(rest).collect()
    }

    /// Returns one line: the most common bad outcome, or else the usual outcome.
    fn brief_lines(&self) -> Vec<String> {
        let bad = self.outcomes.iter().find(|it| it.is_bad);
        let it = bad.unwrap_or_else(|| self.usual());
        vec![match self.outcomes.len() {
            1 => it.value.to_string(),
            _ => format!("{} ({})", it.value, self.share(it.runs)),
        }]
    }

    fn share(&self, runs: usize) -> String {
        match self.run_count() {
            100 => format!("{runs}%"),
            all => format!("{runs} of {all}"),
        }
    }
}

/// Breaks a long line, such as a placement, after its commas.
fn wrapped(text: &str, width: usize) -> CellLines {
    let mut lines = vec![String::new()];
    for part in text.split_inclusive(", ") {
        match lines
            .last_mut()
            .filter(|it| it.is_empty() || it.len() + part.len() <= width)
        {
            Some(line) => line.push_str(part),
            None => lines.push(part.to_owned()),
        }
    }
    lines.iter().map(|it| it.trim_end().to_owned()).collect()
}

/// Splits `grid` into tables that fit `width`, each repeating the first `fixed` columns. Cells are
/// wrapped at half the usual width if that takes fewer tables.
fn fitted(grid: &[Vec<CellLines>], fixed: usize, width: usize) -> Vec<DocumentPart> {
    let with_cells_of = |cell_width| {
        let cell = |lines: &CellLines| {
            lines
                .iter()
                .flat_map(|it| wrapped(it, cell_width))
                .collect()
        };
        split(
            &grid
                .iter()
                .map(|cells| cells.iter().map(cell).collect())
                .collect::<Vec<_>>(),
            fixed,
            width,
        )
    };
    let wide = with_cells_of(CELL_WIDTH);
    (wide.len() > 1)
        .then(|| with_cells_of(CELL_WIDTH / 2))
        .filter(|it| it.len() < wide.len())
        .unwrap_or(wide)
}

fn heading(text: &str) -> CellLines {
    let mut lines: CellLines = document::wrapped(text, "", HEADING_WIDTH)
        .lines()
        .map(str::to_owned)
        .collect();
    lines.resize(lines.len().max(1), String::new());
    lines
}

fn title(row: &OutcomeRow) -> CellLines {
    let mut lines = heading(&row.title.to_string());
    lines.extend((row.gap == OutcomeGap::Small).then(|| "(small difference)".to_owned()));
    lines
}

/// Returns tables with a column for each variant, or with a line for each variant if that takes
/// fewer tables. With `is_brief`, each cell has one outcome.
pub(super) fn side_by_side(
    rows: &[OutcomeRow],
    names: &[String],
    width: usize,
    is_brief: bool,
) -> Vec<DocumentPart> {
    let cell = if is_brief {
        OutcomeCell::brief_lines
    } else {
        OutcomeCell::lines
    };
    let head = once(Vec::new()).chain(names.iter().map(|it| heading(it)));
    let lines = rows
        .iter()
        .map(|row| once(title(row)).chain(row.cells.iter().map(cell)).collect());
    let grid: Vec<Vec<CellLines>> = once(head.collect()).chain(lines).collect();
    let turned = (0..=names.len()).map(|column| grid.iter().map(|it| it[column].clone()).collect());
    let [upright, turned] = [&grid, &turned.collect()].map(|it| fitted(it, 1, width));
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
    let lines = labels.into_iter().enumerate().map(|(index, labels)| {
        let cells = rows.iter().map(|row| {
            index
                .checked_sub(1)
                .map_or_else(|| title(row), |it| row.cells[it].lines())
        });
        labels
            .into_iter()
            .map(|it| heading(&it))
            .chain(cells)
            .collect()
    });
    fitted(&lines.collect::<Vec<_>>(), fixed, width)
}

/// Splits `grid` into tables. Each repeats the first `fixed` columns, and has as many others as fit
/// `width`, but at least one.
fn split(grid: &[Vec<CellLines>], fixed: usize, width: usize) -> Vec<DocumentPart> {
    let count = grid.first().map_or(0, Vec::len);
    let width_of = |column: usize| {
        grid.iter()
            .flat_map(|it| &it[column])
            .map(|it| it.chars().count() + 2)
            .max()
            .unwrap_or(0)
    };
    let widths: Vec<usize> = (0..count).map(width_of).collect();
    let (mut tables, mut first) = (Vec::new(), fixed);
    while first < count {
        let columns = |end: usize| (0..fixed).chain(first..end);
        let fits = |&end: &usize| columns(end).map(|it| widths[it]).sum::<usize>() <= width;
        let end = (first + 1..=count)
            .take_while(fits)
            .last()
            .unwrap_or(first + 1);
        let mut lines = grid.iter().flat_map(|cells| {
            let height = columns(end).map(|it| cells[it].len()).max().unwrap_or(0);
            (0..height).map(move |line| {
                columns(end)
                    .map(|it| cells[it].get(line).cloned().unwrap_or_default())
                    .collect::<Vec<_>>()
            })
        });
        let head = lines.next().unwrap_or_default();
        tables.push(DocumentPart::Table(Table {
            columns: head.into_iter().map(|it| (it, false)).collect(),
            rows: lines.collect(),
        }));
        first = end;
    }
    tables
}
