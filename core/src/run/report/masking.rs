//! Hides values in a document or a verdict that a library's caller has made without a mask.

use super::document::{Document, DocumentPart};
use super::verdict::Verdict;
use crate::run::mask::ValueMask;

impl ValueMask {
    /// Hides the values in a document, before a format wraps and escapes its texts.
    pub fn document(&self, document: &mut Document) {
        let mut texts = vec![&mut document.title, &mut document.headline];
        for case in &mut document.cases {
            texts.extend([&mut case.name, &mut case.text]);
            texts.extend(case.place.iter_mut().map(|it| &mut it.file));
        }

        for part in &mut document.parts {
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
                    *svg = self.drawing(svg);
                    texts.push(caption);
                }
            }
        }

        for text in texts {
            self.edit(text);
        }
    }

    /// Hides the values in a verdict.
    pub fn verdict(&self, verdict: &mut Verdict) {
        verdict.edit_texts(&|text| self.edit(text));
    }
}
