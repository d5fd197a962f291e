//! Tables as text for terminals. A table that is too wide is broken where its texts allow it.

use std::fmt::Write as _;

use super::Table;
use crate::base::text_layout::{fill_lines, left_aligned, right_aligned, width_of};

/// The space between two columns.
const GAP: &str = "  ";

/// Formats a table with padded columns, however wide. Each line begins with `margin`.
pub(crate) fn aligned(table: &Table, margin: &str) -> String {
    fitted(table, margin, usize::MAX)
}

/// Like [`aligned`], but breaks [`breakable`](super::breakable) texts to fit `width`.
pub(super) fn fitted(table: &Table, margin: &str, width: usize) -> String {
    let titles: Vec<String> = table.columns.iter().map(|it| it.0.clone()).collect();
    let gaps_width = width_of(margin) + GAP.len() * titles.len().saturating_sub(1);
    let widths = column_widths(&titles, &table.rows, width.saturating_sub(gaps_width));

    let mut text = String::new();
    for (index, row) in std::iter::once(&titles).chain(&table.rows).enumerate() {
        let mut cells: Vec<Vec<String>> = row
            .iter()
            .zip(&widths)
            .map(|(cell, &width)| lines_of(cell, width))
            .collect();
        let height = cells.iter().map(Vec::len).max().unwrap_or(0).max(1);
        if index == 0 {
            // A title stands directly above its column.
            for lines in &mut cells {
                lines.splice(..0, vec![String::new(); height - lines.len()]);
            }
        }

        for number in 0..height {
            let mut line = String::new();
            for ((lines, width), (_, is_number)) in cells.iter().zip(&widths).zip(&table.columns) {
                let cell = lines.get(number).map_or("", String::as_str);
                let _ = if *is_number {
                    write!(line, "{GAP}{}", right_aligned(cell, *width))
                } else {
                    write!(line, "{GAP}{}", left_aligned(cell, *width))
                };
            }
            // The margin takes the place of the gap before the first column.
            text.extend([line.replacen(GAP, margin, 1).trim_end(), "\n"]);
        }
    }
    text
}

/// Returns the width of each column, so that together they fit `room` if they can. The titles are
/// put on two lines first, and only then are the cells broken.
fn column_widths(titles: &[String], rows: &[Vec<String>], room: usize) -> Vec<usize> {
    let mut widths = Vec::new();
    let mut with_whole_cells = Vec::new();
    let mut narrowest = Vec::new();
    for (column, title) in titles.iter().enumerate() {
        let cells = rows.iter().filter_map(|row| row.get(column));
        let cell_width = cells.clone().map(|it| width_of(it)).max().unwrap_or(0);
        let pieces = cells.chain([title]).flat_map(|it| it.split('\n'));
        let piece_width = pieces.map(width_of).max().unwrap_or(0);
        let title_width =
            (piece_width..=width_of(title)).find(|&it| lines_of(title, it).len() <= 2);

        widths.push(cell_width.max(width_of(title)));
        with_whole_cells.push(cell_width.max(title_width.unwrap_or(0)));
        narrowest.push(piece_width);
    }

    if widths.iter().sum::<usize>() > room {
        widths = with_whole_cells;
    }
    while widths.iter().sum::<usize>() > room {
        let breakable = (0..widths.len()).filter(|&it| widths[it] > narrowest[it]);
        let Some(widest) = breakable.max_by_key(|&it| widths[it]) else {
            break;
        };
        widths[widest] -= 1;
    }
    widths
}

/// Fills the pieces of a text into lines of up to `width` cells. A line that has to be broken ends
/// after a comma if it has one, because that ends a phrase.
fn lines_of(text: &str, width: usize) -> Vec<String> {
    let mut pieces = Vec::new();
    for phrase in text.split_inclusive(",\n") {
        let phrase = phrase.trim_end_matches('\n');
        if width_of(phrase) <= width {
            pieces.push(super::unbroken(phrase));
        } else {
            pieces.extend(phrase.split('\n').map(str::to_owned));
        }
    }

    let pieces: Vec<&str> = pieces.iter().map(String::as_str).collect();
    fill_lines(&pieces, " ", width, width)
}
