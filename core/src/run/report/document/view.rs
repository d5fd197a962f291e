//! Converts documents to serializable data, for a web page that renders them itself.

use serde::Serialize;

use super::{Document, DocumentPart, Rating, html, unbroken};

/// The width of a chart in characters.
const CHART_WIDTH: usize = 80;

/// A document as data.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct DocumentView {
    /// The answer in one sentence.
    pub headline: String,
    /// `✓`, `!` or `✗`.
    pub mark: String,
    /// The details, in reading order.
    pub parts: Vec<PartView>,
    /// The whole document as an HTML file.
    pub html: String,
}

/// A part of a document.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "lowercase")]
#[non_exhaustive]
pub enum PartView {
    /// A heading for the parts up to the next one.
    Heading {
        /// The heading's text.
        text: String,
    },
    /// A paragraph.
    Paragraph {
        /// The paragraph's text.
        text: String,
    },
    /// Commands or a chart.
    Lines {
        /// The text, to be shown in a monospace font.
        text: String,
    },
    /// A list.
    List {
        /// The list's items.
        items: Vec<ItemView>,
    },
    /// A table.
    Table {
        /// The headings of the columns.
        columns: Vec<String>,
        /// The cells of each row.
        rows: Vec<Vec<String>>,
    },
    /// A drawing.
    Picture {
        /// An SVG file.
        svg: String,
        /// What the drawing shows.
        caption: String,
    },
}

/// An item of a list.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ItemView {
    /// `✓`, `!`, `✗` or nothing.
    pub mark: String,
    /// The item's text.
    pub text: String,
    /// The lines below the item.
    pub details: Vec<String>,
}

impl DocumentView {
    /// Converts the `shown` form of the `full` document to serializable data.
    pub(crate) fn of(full: &Document, shown: Document) -> Self {
        Self {
            html: html(full),
            headline: shown.headline,
            mark: shown.verdict.mark().into(),
            parts: shown.parts.into_iter().map(part_view).collect(),
        }
    }
}

fn part_view(part: DocumentPart) -> PartView {
    match part {
        DocumentPart::Heading(text) => PartView::Heading { text },
        DocumentPart::Paragraph(text) => PartView::Paragraph { text },
        DocumentPart::Commands(lines) => PartView::Lines {
            text: lines.join("\n"),
        },
        DocumentPart::Chart(chart) => PartView::Lines {
            text: chart.text(CHART_WIDTH),
        },
        DocumentPart::List(items) => {
            let items = items.into_iter().map(|item| ItemView {
                mark: item.verdict.map(Rating::mark).into_iter().collect(),
                text: item.text,
                details: item.details,
            });
            PartView::List {
                items: items.collect(),
            }
        }
        DocumentPart::Table(table) => PartView::Table {
            columns: table.columns.iter().map(|it| unbroken(&it.0)).collect(),
            rows: table
                .rows
                .iter()
                .map(|row| row.iter().map(|cell| unbroken(cell)).collect())
                .collect(),
        },
        DocumentPart::Picture { svg, caption } => PartView::Picture { svg, caption },
    }
}
