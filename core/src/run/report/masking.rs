//! Hides values in a document that a library's caller has made without a mask.

use super::document::{Document, DocumentPart};
use crate::run::mask::ValueMask;

impl Document {
    /// Hides the values in the document, before a format wraps and escapes its texts.
    pub fn hide_values(&mut self, mask: &ValueMask) {
        let mut texts = vec![&mut self.title, &mut self.headline];
        for case in &mut self.cases {
            texts.extend([&mut case.name, &mut case.text]);
            texts.extend(case.place.iter_mut().map(|it| &mut it.file));
        }

        for part in &mut self.parts {
            match part {
                DocumentPart::Heading(text) | DocumentPart::Paragraph(text) => texts.push(text),
                DocumentPart::List(items) => {
                    for item in items {
                        texts.extend(item.details.iter_mut().chain([&mut item.text]));
                    }
                }
                DocumentPart::Table(table) => {
                    texts.extend(table.columns.iter_mut().map(|(title, _)| title));
                    texts.extend(table.rows.iter_mut().flatten());
                }
                DocumentPart::Commands(lines) => texts.extend(lines),
                DocumentPart::Chart(chart) => {
                    texts.extend(chart.lines.iter_mut().map(|it| &mut it.name));
                }
                DocumentPart::Picture { svg, caption } => {
                    // Mask only the texts of the SVG, so that its markup stays intact.
                    *svg = mask.drawing(svg);
                    texts.push(caption);
                }
            }
        }

        for text in texts {
            mask.edit(text);
        }
    }
}
