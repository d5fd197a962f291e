//! Documents as Markdown, for comments on pull requests and wikis.

use std::fmt::Write as _;

use super::{Document, DocumentPart, ListItem, Rating, Table, code_of};

/// The size limit for the Markdown. GitHub refuses comments over 65,536 characters, and the caller
/// may add a line.
const BYTES_MAX: usize = 65_000;
/// The limits on the number of items, details and rows. They are tried in order until the text
/// fits.
const COUNTS_TRIED: [usize; 6] = [200, 80, 30, 10, 3, 1];
/// The maximum length of each text in a shortened document.
const LINE_BYTES_MAX: usize = 400;
const SHORTENED: &str = "Shortened to fit a comment. `--report FILE.html` has everything.";

/// Writes a document as GitHub-flavoured Markdown that fits a comment on a pull request.
pub fn markdown(document: &Document) -> String {
    let mut text = whole(document);
    for count_max in COUNTS_TRIED {
        if text.len() > BYTES_MAX {
            text = whole(&shortened(document, count_max));
        }
    }
    text
}

/// Returns a copy of the document with at most `count_max` entries of each list, and with long
/// texts cut off.
fn shortened(document: &Document, count_max: usize) -> Document {
    let clip = |text: &mut String| {
        if text.len() > LINE_BYTES_MAX {
            text.truncate(text.floor_char_boundary(LINE_BYTES_MAX));
            text.push('…');
        }
    };
    let mut short = document.clone();
    [&mut short.title, &mut short.headline]
        .into_iter()
        .for_each(clip);
    for part in &mut short.parts {
        match part {
            DocumentPart::Heading(text) | DocumentPart::Paragraph(text) => clip(text),
            DocumentPart::List(items) => {
                cut(items, count_max, ListItem::new);
                for item in items {
                    cut(&mut item.details, count_max, |more| more);
                    item.details
                        .iter_mut()
                        .chain([&mut item.text])
                        .for_each(clip);
                }
            }
            DocumentPart::Table(table) => {
                cut(&mut table.rows, count_max, |more| vec![more]);
                table.rows.iter_mut().flatten().for_each(clip);
            }
            DocumentPart::Chart(chart) => chart.lines.truncate(count_max),
            // Leave a long script out entirely instead of cutting it, because a partial script is
            // not safe to run.
            DocumentPart::Commands(lines)
                if lines.iter().map(String::len).sum::<usize>() > BYTES_MAX / 2 =>
            {
                *part =
                    DocumentPart::Paragraph("The commands are too long for a comment.".to_owned());
            }
            DocumentPart::Commands(_) | DocumentPart::Picture { .. } => {}
        }
    }
    short
        .parts
        .push(DocumentPart::Paragraph(SHORTENED.to_owned()));
    short
}

fn cut<T>(all: &mut Vec<T>, count_max: usize, rest: impl FnOnce(String) -> T) {
    if let Some(more @ 1..) = all.len().checked_sub(count_max) {
        all.truncate(count_max);
        all.push(rest(format!("and {more} more")));
    }
}

fn whole(document: &Document) -> String {
    let mut text = format!("## {}\n\n", escaped(&document.title));
    let _ = writeln!(
        text,
        "{} **{}**",
        emoji(document.verdict),
        escaped(&document.headline)
    );
    // Leave out SVG pictures, because GitHub removes them from comments.
    for part in document.written_parts() {
        text.push('\n');
        match part {
            DocumentPart::Heading(heading) => {
                let _ = writeln!(text, "### {}", escaped(heading));
            }
            DocumentPart::Paragraph(paragraph) => {
                let _ = writeln!(text, "{}", escaped(paragraph));
            }
            DocumentPart::List(items) => items.iter().for_each(|item| list(&mut text, item)),
            DocumentPart::Table(table) => write_table(&mut text, table),
            DocumentPart::Commands(lines) => fenced(&mut text, "sh", lines),
            DocumentPart::Chart(chart) => {
                let chart = chart.text(78);
                let lines: Vec<String> = chart.lines().map(str::to_owned).collect();
                fenced(&mut text, "text", &lines);
            }
            DocumentPart::Picture { .. } => {}
        }
    }
    text
}

const fn emoji(verdict: Rating) -> &'static str {
    match verdict {
        Rating::Good => "✅",
        Rating::Warning => "⚠️",
        Rating::Bad => "❌",
    }
}

fn list(text: &mut String, item: &ListItem) {
    text.push_str("- ");
    if let Some(verdict) = item.verdict {
        let _ = write!(text, "{} ", emoji(verdict));
    }
    let _ = writeln!(text, "{}", escaped(&item.text));
    for detail in &item.details {
        if let Some(code) = code_of(detail) {
            let (mut block, lines) = (String::new(), code.split(['\n', '\r']).map(str::to_owned));
            fenced(&mut block, "", &lines.collect::<Vec<_>>());
            text.extend(block.lines().flat_map(|line| ["    ", line, "\n"]));
        } else {
            let _ = writeln!(text, "  - {}", escaped(detail));
        }
    }
}

fn write_table(text: &mut String, table: &Table) {
    for (title, _) in &table.columns {
        let _ = write!(text, "| {} ", escaped(title));
    }
    text.push_str("|\n");
    for (_, is_number) in &table.columns {
        text.push_str(if *is_number { "| ---: " } else { "| --- " });
    }
    text.push_str("|\n");
    for row in &table.rows {
        for cell in row {
            let _ = write!(text, "| {} ", escaped(cell));
        }
        text.push_str("|\n");
    }
}

/// Writes a code block. Its fence is longer than any row of backticks in it.
fn fenced(text: &mut String, language: &str, lines: &[String]) {
    let runs = lines.iter().flat_map(|line| line.split(|it| it != '`'));
    let longest = runs.map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    let _ = writeln!(text, "{fence}{language}");
    for line in lines {
        let _ = writeln!(text, "{line}");
    }
    let _ = writeln!(text, "{fence}");
}

/// Escapes text on one line: nothing in it is markup, a mention or a link to an issue.
fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    let mut last = ' ';
    let mut letters = text.trim().chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '\n' | '\r' => escaped.push(' '),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '&' => escaped.push_str("&amp;"),
            // Add an invisible word joiner, so that GitHub does not notify a user or link an issue.
            '@' | '#' => {
                escaped.push(letter);
                escaped.push('\u{2060}');
            }
            '\\' | '`' | '*' | '[' | ']' | '|' | '~' | '$' => {
                escaped.push('\\');
                escaped.push(letter);
            }
            // Escape an underscore only at the start of a word. Inside one, as in many service
            // names, it is not markup.
            '_' if !last.is_alphanumeric() => escaped.push_str("\\_"),
            // Escape these characters at the start of a line, where they could begin a list or
            // underline a heading.
            '-' | '+' | '=' if escaped.is_empty() => {
                escaped.push('\\');
                escaped.push(letter);
            }
            '.' | ')'
                if letters.peek().is_none_or(|next| next.is_whitespace())
                    && escaped.bytes().all(|it| it.is_ascii_digit()) =>
            {
                escaped.push('\\');
                escaped.push(letter);
            }
            _ => escaped.push(letter),
        }
        last = letter;
    }
    escaped
}
