//! A report as headings, tables, charts and commands, independent of the format.
//!
//! `plan`, `run`, `check`, `maintain` and `size` each make a [`Document`] of their result; the
//! modules here write it as text, Markdown, HTML or GitHub annotations. The cases of a document are
//! the things that were checked: test reports and annotations list them. `compare` lays out its
//! first difference itself.

mod annotations;
mod chart;
mod html;
mod markdown;
mod short_names;
mod table;
mod text;
mod view;

pub use annotations::annotations;
pub(crate) use chart::Chart;
pub use html::html;
pub use markdown::markdown;
pub use short_names::ShortNames;
pub(crate) use table::aligned;
pub(crate) use text::write_parts;
pub use text::{text, wrapped};
pub use view::DocumentView;

/// Whether a result is good.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rating {
    /// Nothing is wrong.
    #[default]
    Good,
    /// Something deserves attention.
    Warning,
    /// Something fails.
    Bad,
}

impl Rating {
    /// Returns the symbol that text reports print in front of a line with this rating.
    pub const fn mark(self) -> char {
        match self {
            Self::Good => '✓',
            Self::Warning => '!',
            Self::Bad => '✗',
        }
    }
}

/// A report that can be written as text, Markdown, HTML or GitHub annotations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Document {
    /// What was asked, such as `Plan of the stack shop`.
    pub title: String,
    /// The answer in one sentence.
    pub headline: String,
    /// Whether the answer is good.
    pub verdict: Rating,
    /// The details, in reading order.
    pub parts: Vec<DocumentPart>,
    /// Everything that was checked, for test reports and annotations.
    pub cases: Vec<TestCase>,
}

/// A part of a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DocumentPart {
    /// A heading for the parts up to the next one.
    Heading(String),
    /// A paragraph.
    Paragraph(String),
    /// A list.
    List(Vec<ListItem>),
    /// A table.
    Table(Table),
    /// Commands to copy.
    Commands(Vec<String>),
    /// Values over time.
    Chart(Chart),
    /// A drawing. Text formats leave it out.
    Picture {
        /// The drawing as an SVG element.
        svg: String,
        /// What the drawing shows, for readers who do not see it.
        caption: String,
    },
}

/// An item of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListItem {
    /// Whether the item is marked as good, as a warning or as bad. `None` for a neutral item.
    pub verdict: Option<Rating>,
    /// The item's text.
    pub text: String,
    /// The lines below the item. A detail that begins with a tab is code, whose lines are shown as
    /// they are.
    pub details: Vec<String>,
}

impl ListItem {
    /// Creates a neutral item, which has no rating.
    pub fn new(text: impl Into<String>) -> Self {
        Self {
            verdict: None,
            text: text.into(),
            details: Vec::new(),
        }
    }

    /// Creates an item that is marked as good, as a warning or as bad.
    pub fn judged(verdict: Rating, text: impl Into<String>) -> Self {
        Self {
            verdict: Some(verdict),
            ..Self::new(text)
        }
    }

    /// Adds details.
    #[must_use]
    pub fn with(mut self, details: impl IntoIterator<Item = String>) -> Self {
        self.details.extend(details);
        self
    }
}

/// Marks a detail of a list item as code, so that it is shown without wrapping.
pub(crate) fn verbatim(code: &str) -> String {
    format!("\t{code}")
}

/// Returns the code of a detail, if it is [`verbatim`].
pub(crate) fn code_of(detail: &str) -> Option<&str> {
    detail.strip_prefix('\t')
}

/// Marks the spaces in a title or a cell of a table as places at which a narrow terminal may break
/// the line.
pub(crate) fn breakable(text: &str) -> String {
    text.replace(' ', "\n")
}

/// Returns a [`breakable`] text on one line.
fn unbroken(text: &str) -> String {
    text.replace('\n', " ")
}

/// A table. Columns of numbers are aligned to the right.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// The heading of each column, and whether it holds numbers.
    pub columns: Vec<(String, bool)>,
    /// The rows, with a cell for each column.
    pub rows: Vec<Vec<String>>,
}

impl Table {
    /// A table without rows. The titles of columns with numbers begin with `#`.
    pub fn new(titles: &[&str]) -> Self {
        let column = |title: &&str| match title.strip_prefix('#') {
            Some(title) => (title.to_owned(), true),
            None => ((*title).to_owned(), false),
        };
        Self {
            columns: titles.iter().map(column).collect(),
            rows: Vec::new(),
        }
    }

    /// Adds a row.
    pub fn row(&mut self, cells: impl IntoIterator<Item = String>) {
        self.rows.push(cells.into_iter().collect());
    }
}

/// One thing that was checked, as test reports and annotations list it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TestCase {
    /// What was checked, such as the name of a service.
    pub name: String,
    /// The result.
    pub verdict: Rating,
    /// What is wrong, and what would help; empty if nothing is.
    pub text: String,
    /// The file and line that the test case is about, if there is one.
    pub place: Option<FileLocation>,
}

/// A place in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileLocation {
    /// The path, as the caller wrote it.
    pub file: String,
    /// The line, from 1; `None` for the whole file.
    pub line: Option<u32>,
}

impl Document {
    /// Returns a copy for `text` in which the headline follows the title, instead of coming last.
    /// The other formats begin with the headline anyway.
    #[must_use]
    pub fn with_headline_first(&self) -> Self {
        let mut document = self.clone();
        let headline = std::mem::take(&mut document.headline);
        let answer = format!("{} {headline}", self.verdict.mark());
        document.parts.insert(0, DocumentPart::Paragraph(answer));
        document
    }

    /// Returns the parts for text formats: all except pictures and the headings directly above
    /// them.
    fn parts_without_pictures(&self) -> impl Iterator<Item = &DocumentPart> {
        let parts = self.parts.iter().enumerate();
        parts.filter_map(|(index, part)| match (part, self.parts.get(index + 1)) {
            (DocumentPart::Picture { .. }, _)
            | (DocumentPart::Heading(_), Some(DocumentPart::Picture { .. })) => None,
            _ => Some(part),
        })
    }
}

#[cfg(test)]
mod tests;
