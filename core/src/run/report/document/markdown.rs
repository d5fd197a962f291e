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
/// The width of a chart in characters.
const CHART_WIDTH: usize = 78;
const SHORTENED: &str = "Shortened to fit a comment. `--report FILE.html` has everything.";

/// Writes a document as GitHub-flavoured Markdown that fits a comment on a pull request.
pub fn markdown(document: &Document) -> String {
    let mut text = render(document);
    for count_max in COUNTS_TRIED {
        if text.len() > BYTES_MAX {
            text = render(&shortened(document, count_max));
        }
    }
    text
}

/// Returns a copy of the document with at most `count_max` entries of each list, and with long
/// texts cut off.
fn shortened(document: &Document, count_max: usize) -> Document {
    let mut short = document.clone();
    clip(&mut short.title);
    clip(&mut short.headline);
    for part in &mut short.parts {
        shorten_part(part, count_max);
    }

    short
        .parts
        .push(DocumentPart::Paragraph(SHORTENED.to_owned()));
    short
}

fn shorten_part(part: &mut DocumentPart, count_max: usize) {
    match part {
        DocumentPart::Heading(text) | DocumentPart::Paragraph(text) => clip(text),
        DocumentPart::List(items) => {
            cut(items, count_max, ListItem::new);
            for item in items {
                cut(&mut item.details, count_max, |more| more);
                item.details.iter_mut().for_each(clip);
                clip(&mut item.text);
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
            *part = DocumentPart::Paragraph("The commands are too long for a comment.".to_owned());
        }
        DocumentPart::Commands(_) | DocumentPart::Picture { .. } => {}
    }
}

fn clip(text: &mut String) {
    if text.len() > LINE_BYTES_MAX {
        text.truncate(text.floor_char_boundary(LINE_BYTES_MAX));
        text.push('…');
    }
}

/// Keeps the first `count_max` entries, and replaces the others by one that counts them.
fn cut<T>(entries: &mut Vec<T>, count_max: usize, new_entry: impl FnOnce(String) -> T) {
    if entries.len() > count_max {
        let more = entries.len() - count_max;
        entries.truncate(count_max);
        entries.push(new_entry(format!("and {more} more")));
    }
}

/// Writes the whole document, whatever its size.
fn render(document: &Document) -> String {
    let mut text = format!("## {}\n\n", escaped(&document.title));
    let _ = writeln!(
        text,
        "{} **{}**",
        emoji(document.verdict),
        escaped(&document.headline)
    );

    for part in document.parts_without_pictures() {
        text.push('\n');
        match part {
            DocumentPart::Heading(heading) => {
                let _ = writeln!(text, "### {}", escaped(heading));
            }
            DocumentPart::Paragraph(paragraph) => {
                let _ = writeln!(text, "{}", escaped(paragraph));
            }
            DocumentPart::List(items) => {
                for item in items {
                    write_item(&mut text, item);
                }
            }
            DocumentPart::Table(table) => write_table(&mut text, table),
            DocumentPart::Commands(lines) => write_fenced(&mut text, "sh", lines),
            DocumentPart::Chart(chart) => {
                let chart = chart.text(CHART_WIDTH);
                let lines: Vec<String> = chart.lines().map(str::to_owned).collect();
                write_fenced(&mut text, "text", &lines);
            }
            // GitHub removes SVG pictures from comments.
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

fn write_item(text: &mut String, item: &ListItem) {
    text.push_str("- ");
    if let Some(verdict) = item.verdict {
        let _ = write!(text, "{} ", emoji(verdict));
    }
    let _ = writeln!(text, "{}", escaped(&item.text));

    for detail in &item.details {
        if let Some(code) = code_of(detail) {
            let lines: Vec<String> = code.split(['\n', '\r']).map(str::to_owned).collect();
            let mut block = String::new();
            write_fenced(&mut block, "", &lines);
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
fn write_fenced(text: &mut String, language: &str, lines: &[String]) {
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
    let mut previous = ' ';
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
            '\\' | '`' | '*' | '[' | ']' | '|' | '~' | '$' => escaped.extend(['\\', letter]),
            // Escape an underscore only at the start of a word. Inside one, as in many service
            // names, it is not markup.
            '_' if !previous.is_alphanumeric() => escaped.push_str("\\_"),
            // Escape these characters at the start of a line, where they could begin a list or
            // underline a heading.
            '-' | '+' | '=' if escaped.is_empty() => escaped.extend(['\\', letter]),
            // After a number at the start of a line, these characters would begin an ordered list.
            '.' | ')'
                if letters.peek().is_none_or(|next| next.is_whitespace())
                    && escaped.bytes().all(|it| it.is_ascii_digit()) =>
            {
                escaped.extend(['\\', letter]);
            }
            _ => escaped.push(letter),
        }
        previous = letter;
    }
    escaped
}
