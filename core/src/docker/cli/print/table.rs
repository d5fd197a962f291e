//! Tables with docker's settings of Go's tabwriter: columns at least 10 wide, padding 3.

const GAP: usize = 3;
const COLUMN_WIDTH_MIN: usize = 10;

/// A table: rows of cells.
#[derive(Clone, Debug, Default)]
pub(crate) struct TextTable {
    lines: Vec<Vec<String>>,
}

impl TextTable {
    /// A table with a header.
    pub(crate) fn new<T: Into<String>>(header: impl IntoIterator<Item = T>) -> Self {
        let mut table = Self::default();
        table.line(header);
        table
    }

    /// Adds a row.
    pub(crate) fn line<T: Into<String>>(&mut self, cells: impl IntoIterator<Item = T>) {
        self.lines.push(cells.into_iter().map(Into::into).collect());
    }

    /// Renders the table. The last cell of a row and empty cells are not padded.
    pub(crate) fn render(&self) -> String {
        self.aligned(GAP, COLUMN_WIDTH_MIN)
    }

    /// Renders the table with at least `gap` spaces between cells. `width_min` includes the gap.
    pub(crate) fn aligned(&self, gap: usize, width_min: usize) -> String {
        let mut widths: Vec<usize> = Vec::new();
        for line in &self.lines {
            let padded_count = line.len().saturating_sub(1);
            widths.resize(widths.len().max(padded_count), width_min);
            for (width, cell) in widths.iter_mut().zip(&line[..padded_count]) {
                *width = (*width).max(width_of(cell) + gap);
            }
        }

        let spaces = " ".repeat(widths.iter().copied().max().unwrap_or(0));
        let mut text = String::with_capacity(widths.iter().sum::<usize>() * self.lines.len());
        for line in &self.lines {
            if let [cells @ .., last] = line.as_slice() {
                for (width, cell) in widths.iter().zip(cells) {
                    text += cell;
                    text += &spaces[..width - width_of(cell)];
                }
                text += last;
            }
            text.push('\n');
        }
        text
    }
}

/// Go's tabwriter counts characters.
fn width_of(cell: &str) -> usize {
    if cell.is_ascii() {
        cell.len()
    } else {
        cell.chars().count()
    }
}
