//! Documents as an HTML page in one file, without scripts and without anything to load.

use std::fmt::Write as _;

use super::{Document, DocumentPart, ListItem, Rating, Table, code_of, unbroken};
use crate::base::escape;

const STYLE: &str = include_str!("style.css");

/// Writes a document as an HTML page.
pub fn html(document: &Document) -> String {
    let title = escape::html(&document.title);
    let verdict = class(document.verdict);
    let headline = escape::html(&document.headline);
    let mut page = format!(
        "<!doctype html>\n\
         <html lang=\"en\">\n\
         <head>\n\
         <meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <title>{title}</title>\n\
         <style>\n{STYLE}</style>\n\
         </head>\n\
         <body>\n\
         <h1>{title}</h1>\n\
         <p class=\"answer {verdict}\">{headline}</p>\n"
    );

    for part in &document.parts {
        write_part(&mut page, part);
    }
    page.push_str("</body>\n</html>\n");
    page
}

fn write_part(page: &mut String, part: &DocumentPart) {
    match part {
        DocumentPart::Heading(heading) => {
            let _ = writeln!(page, "<h2>{}</h2>", escape::html(heading));
        }
        DocumentPart::Paragraph(paragraph) => {
            let _ = writeln!(page, "<p>{}</p>", escape::html(paragraph));
        }
        DocumentPart::List(items) => {
            page.push_str("<ul>\n");
            for item in items {
                write_item(page, item);
            }
            page.push_str("</ul>\n");
        }
        DocumentPart::Table(table) => write_table(page, table),
        DocumentPart::Commands(lines) => {
            let _ = writeln!(page, "<pre>{}</pre>", escape::html(&lines.join("\n")));
        }
        DocumentPart::Chart(chart) => page.push_str(&chart.svg()),
        DocumentPart::Picture { svg, caption } => {
            let caption = escape::html(caption);
            let _ = writeln!(
                page,
                "<figure>\n{svg}\n<figcaption>{caption}</figcaption>\n</figure>"
            );
        }
    }
}

const fn class(verdict: Rating) -> &'static str {
    match verdict {
        Rating::Good => "good",
        Rating::Warning => "warning",
        Rating::Bad => "bad",
    }
}

fn write_item(page: &mut String, item: &ListItem) {
    let _ = match item.verdict {
        Some(verdict) => write!(page, "<li class=\"{}\">", class(verdict)),
        None => write!(page, "<li>"),
    };
    page.push_str(&escape::html(&item.text));

    for detail in &item.details {
        let _ = match code_of(detail) {
            Some(code) => write!(page, "<pre>{}</pre>", escape::html(code)),
            None => write!(page, "<br><small>{}</small>", escape::html(detail)),
        };
    }
    page.push_str("</li>\n");
}

fn write_table(page: &mut String, table: &Table) {
    let write_cell = |page: &mut String, tag: &str, is_number: bool, text: &str| {
        let class = if is_number { " class=\"number\"" } else { "" };
        let _ = write!(
            page,
            "<{tag}{class}>{}</{tag}>",
            escape::html(&unbroken(text))
        );
    };

    page.push_str("<div class=\"wide\"><table>\n<thead><tr>");
    for (title, is_number) in &table.columns {
        write_cell(page, "th", *is_number, title);
    }
    page.push_str("</tr></thead>\n<tbody>\n");

    for row in &table.rows {
        page.push_str("<tr>");
        for (text, (_, is_number)) in row.iter().zip(&table.columns) {
            write_cell(page, "td", *is_number, text);
        }
        page.push_str("</tr>\n");
    }
    page.push_str("</tbody>\n</table></div>\n");
}
