//! Parses Markdown into a tree of a few kinds of elements that are safe to render.

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};
use serde::Serialize;

use super::draft::{self, DraftBlock};
use super::marks::{self, BlockMarks};
use super::{MarkdownPage, PageError, ShownLine, ShownReason, mistake};
use crate::shell::prompt_length;

const DEPTH_MAX: usize = 40;
/// The maximum number of elements in a page. A few bytes of a table can make many cells for a
/// browser to render.
const ELEMENT_COUNT_MAX: usize = 30_000;

/// An element of a page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PageNode {
    /// The kind of the element.
    pub tag: PageTag,
    /// The text of the element, or the address of a link.
    pub text: String,
    /// The level of a heading, the first number of a list, or the index of a block.
    pub number: usize,
    /// The child elements.
    pub children: Vec<PageNode>,
}

/// The kinds of elements. Most have their names in HTML.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum PageTag {
    /// Plain text.
    Text,
    /// One of [`MarkdownPage::blocks`].
    Block,
    /// The description of an image.
    Image,
    Heading,
    A,
    Blockquote,
    Br,
    Code,
    Del,
    Em,
    Hr,
    Li,
    Ol,
    P,
    Pre,
    Span,
    Strong,
    Table,
    Td,
    Th,
    Tr,
    Ul,
}

impl PageNode {
    fn new(tag: PageTag) -> Self {
        Self::with_text(tag, "")
    }

    fn with_text(tag: PageTag, text: &str) -> Self {
        Self {
            tag,
            text: text.to_owned(),
            number: 0,
            children: Vec::new(),
        }
    }

    fn with_number(tag: PageTag, number: usize) -> Self {
        Self {
            number,
            ..Self::new(tag)
        }
    }

    fn plain_text(&self) -> String {
        match self.tag {
            PageTag::Text | PageTag::Code => self.text.clone(),
            _ => self.children.iter().map(Self::plain_text).collect(),
        }
    }
}

/// A page that is being read.
pub(super) struct PageDraft {
    pub(super) page: MarkdownPage,
    /// All code blocks, including those that are only shown.
    pub(super) blocks: Vec<DraftBlock>,
    /// The line of the `<!-- swarmlab cluster` comment, if the page has one.
    pub(super) cluster_line: Option<u32>,
}

#[derive(Default)]
struct PageReader {
    page: MarkdownPage,
    /// The elements that have not ended, the innermost last.
    open: Vec<PageNode>,
    marks: BlockMarks,
    blocks: Vec<DraftBlock>,
    /// Whether a comment that looks like a mistyped `<!-- swarmlab ... -->` is ignored instead of
    /// rejected.
    is_lenient: bool,
    cluster_line: Option<u32>,
    /// The text of the last paragraph, list item or heading since the previous code block.
    prose: String,
    /// The earlier paragraphs, list items and headings since the previous code block, a line each.
    passage: String,
    /// The byte of `passage` at which its last heading begins.
    section_start: usize,
    /// The byte at which the last code block has begun.
    code_start: usize,
    is_code_fenced: bool,
    /// The byte at which the last outermost element has begun, or the marks before it.
    outer_start: usize,
    /// The line in which the last element has begun.
    line: u32,
    element_count: usize,
    is_in_table_head: bool,
}

/// Parses Markdown. With `is_lenient`, a comment that looks like a mistyped mark is no mistake.
pub(super) fn read(text: &str, is_lenient: bool) -> Result<PageDraft, PageError> {
    let mut reader = PageReader {
        is_lenient,
        ..PageReader::default()
    };
    let (front_matter, body) = text.split_at(front_matter_length(text));
    title_in(front_matter).clone_into(&mut reader.page.title);

    let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
    let line_ends: Vec<usize> = text.match_indices('\n').map(|(at, _)| at).collect();
    let mut last_text_line = 0;
    for (event, range) in Parser::new_ext(body, options).into_offset_iter() {
        let start = front_matter.len() + range.start;
        let line = line_ends.partition_point(|&end| end < start) + 1;
        reader.note_position(&event, start, line);

        // A line can have several text events. Check it once, from the first of them.
        if matches!(event, Event::Text(_)) && line != last_text_line {
            last_text_line = line;
            let end = line_ends.get(line - 1).copied().unwrap_or(text.len());
            reader.check_prose(text.get(start..end).unwrap_or_default());
        }

        reader
            .read_event(event)
            .map_err(|why| mistake(reader.line, why))?;
    }
    reader.finish()
}

fn title_in(front_matter: &str) -> &str {
    front_matter
        .lines()
        .find_map(|line| line.strip_prefix("title:"))
        .unwrap_or_default()
        .trim()
        .trim_matches(['"', '\''])
}

/// Returns the length of the YAML front matter in bytes. The Markdown parser has an option for
/// this, but that would also hide the text between two horizontal rules further down.
pub(super) fn front_matter_length(text: &str) -> usize {
    let mut length = 0;
    for (index, line) in text.split_inclusive('\n').enumerate() {
        length += line.len();
        let is_delimiter = line.trim_end() == "---";
        match index {
            0 if !is_delimiter => break,
            1 if !line.contains(':') => break,
            1.. if is_delimiter => return length,
            _ => {}
        }
    }
    0
}

impl PageReader {
    /// Notes that an event begins at the byte `start` of the page, which is in `line`.
    fn note_position(&mut self, event: &Event<'_>, start: usize, line: usize) {
        self.line = u32::try_from(line).unwrap_or(u32::MAX);
        if self.open.is_empty() && self.marks.line.is_none() {
            self.outer_start = start;
        }
        if let Event::Start(Tag::CodeBlock(kind)) = event {
            self.code_start = start;
            self.is_code_fenced = kind.is_fenced();
        }
    }

    fn finish(mut self) -> Result<PageDraft, PageError> {
        if let Some(line) = self.marks.line {
            let why = "no block of code follows this mark; put it before one";
            return Err(mistake(line, why));
        }

        for draft in &mut self.blocks {
            draft.marks.block.is_exact = self.page.is_exact || !draft.marks.lines.is_empty();
        }
        Ok(PageDraft {
            page: self.page,
            blocks: self.blocks,
            cluster_line: self.cluster_line,
        })
    }

    /// Adds an event of the Markdown parser to the tree, within the limits on its size and depth.
    fn read_event(&mut self, event: Event<'_>) -> Result<(), String> {
        if !matches!(event, Event::End(_)) {
            self.element_count += 1;
        }
        if self.element_count > ELEMENT_COUNT_MAX {
            return Err(format!(
                "the page is over the limit of {ELEMENT_COUNT_MAX} elements; split it"
            ));
        }

        match event {
            Event::Start(_) if self.open.len() == DEPTH_MAX => {
                return Err(format!(
                    "lists and quotes are nested too deeply; the limit is {DEPTH_MAX} levels"
                ));
            }
            Event::Start(tag) => {
                self.note_start(&tag);
                let node = self.element_for(&tag);
                self.open.push(node);
            }
            Event::End(tag) => return self.end(tag),
            Event::Text(text) | Event::Html(text) => self.add_text(PageTag::Text, &text),
            Event::Code(text) => self.add_text(PageTag::Code, &text),
            Event::InlineHtml(html) if html.starts_with("<!--") => return self.read_html(&html),
            // Keep inline HTML as text, because it may be a placeholder, as in "replace <NODE>".
            Event::InlineHtml(html) => self.add_text(PageTag::Text, &html),
            Event::SoftBreak => self.add_text(PageTag::Text, " "),
            Event::HardBreak => self.add(PageNode::new(PageTag::Br)),
            Event::Rule => self.add(PageNode::new(PageTag::Hr)),
            // The other events belong to extensions of Markdown that are not enabled.
            _ => {}
        }
        Ok(())
    }

    /// Notes where a paragraph, a section or the head of a table begins, and counts the images,
    /// which are left out.
    fn note_start(&mut self, tag: &Tag<'_>) {
        if matches!(tag, Tag::Paragraph | Tag::Item | Tag::Heading { .. }) {
            self.passage.push_str(&std::mem::take(&mut self.prose));
            self.passage.push('\n');
        }

        match tag {
            Tag::Heading { .. } => self.section_start = self.passage.len(),
            Tag::Image { .. } => self.page.left_out_count += 1,
            Tag::TableHead => self.is_in_table_head = true,
            Tag::TableRow => self.is_in_table_head = false,
            _ => {}
        }
    }

    /// Returns the element that a tag opens, still without children.
    fn element_for(&self, tag: &Tag<'_>) -> PageNode {
        let page_tag = match tag {
            Tag::Heading { level, .. } => {
                return PageNode::with_number(PageTag::Heading, *level as usize);
            }
            Tag::List(Some(first)) => {
                return PageNode::with_number(PageTag::Ol, usize::try_from(*first).unwrap_or(1));
            }
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) => {
                return PageNode::with_text(PageTag::Pre, language);
            }
            // A page is untrusted, so a link that does not lead to the web becomes a plain span.
            Tag::Link { dest_url, .. }
                if dest_url.starts_with("https://") || dest_url.starts_with("http://") =>
            {
                return PageNode::with_text(PageTag::A, dest_url);
            }
            Tag::Image { .. } => PageTag::Image,
            Tag::TableHead | Tag::TableRow => PageTag::Tr,
            Tag::TableCell if self.is_in_table_head => PageTag::Th,
            Tag::TableCell => PageTag::Td,
            Tag::Table(_) => PageTag::Table,
            Tag::CodeBlock(_) | Tag::HtmlBlock => PageTag::Pre,
            Tag::Paragraph => PageTag::P,
            Tag::BlockQuote(_) => PageTag::Blockquote,
            Tag::List(None) => PageTag::Ul,
            Tag::Item => PageTag::Li,
            Tag::Emphasis => PageTag::Em,
            Tag::Strong => PageTag::Strong,
            Tag::Strikethrough => PageTag::Del,
            _ => PageTag::Span,
        };
        PageNode::new(page_tag)
    }

    fn end(&mut self, tag: TagEnd) -> Result<(), String> {
        let Some(node) = self.open.pop() else {
            return Ok(());
        };

        match tag {
            TagEnd::HtmlBlock => return self.read_html(&node.plain_text()),
            TagEnd::CodeBlock => {
                self.add_code(&node.text, node.plain_text());
                return Ok(());
            }
            TagEnd::Paragraph if node.plain_text().trim().is_empty() => return Ok(()),
            TagEnd::Heading(_) if self.page.title.is_empty() => self.page.title = node.plain_text(),
            _ => {}
        }
        self.add(node);
        Ok(())
    }

    fn add(&mut self, node: PageNode) {
        match self.open.last_mut() {
            Some(parent) => parent.children.push(node),
            None => self.page.content.push(node),
        }
    }

    fn add_text(&mut self, tag: PageTag, text: &str) {
        if self.open.last().is_none_or(|it| it.tag != PageTag::Pre) {
            self.prose.push_str(text);
        }
        self.add(PageNode::with_text(tag, text));
    }

    /// Reads the `<!-- swarmlab ... -->` marks in a piece of HTML, and drops the rest.
    fn read_html(&mut self, html: &str) -> Result<(), String> {
        let mut rest = html;
        let mut has_content = false;
        while let Some((before, after)) = rest.split_once("<!--") {
            has_content |= self.leave_out(before);
            let (comment, after) = after
                .split_once("-->")
                .ok_or("this comment hides the rest; end it with -->")?;
            rest = after;

            self.read_comment(comment)?;
        }
        has_content |= self.leave_out(rest);

        if has_content {
            self.page.left_out_count += 1;
        }
        Ok(())
    }

    fn read_comment(&mut self, comment: &str) -> Result<(), String> {
        let Some(body) = marks::body(comment) else {
            if !self.is_lenient {
                marks::check_spelling(comment)?;
            }
            return Ok(());
        };
        let Some(yaml) = marks::cluster(body) else {
            return self.marks.read(body, self.line, &mut self.page);
        };

        if self.cluster_line.is_some() {
            return Err("the page has a cluster already; remove one".to_owned());
        }
        yaml.clone_into(&mut self.page.scenario);
        self.cluster_line = Some(self.line);
        Ok(())
    }

    /// Notes a docker command with a prompt in a line of prose. A broken fence has put it there.
    fn check_prose(&mut self, line: &str) {
        let is_prose = self
            .open
            .last()
            .is_some_and(|parent| matches!(parent.tag, PageTag::P | PageTag::Li));
        if is_prose
            && prompt_length(line).is_some()
            && let Some(command) = draft::docker_command(line)
        {
            self.page
                .shown
                .push(ShownLine::new(self.line, ShownReason::Dropped, command));
        }
    }

    /// Notes a docker command that is lost with a piece of HTML. Returns whether the piece has any
    /// content.
    fn leave_out(&mut self, html: &str) -> bool {
        let texts = html.split("<pre>").flat_map(|it| it.split("<code>"));
        if let Some(command) = texts.flat_map(str::lines).find_map(draft::docker_command) {
            self.page
                .shown
                .push(ShownLine::new(self.line, ShownReason::Dropped, command));
        }
        !html.trim().is_empty()
    }

    fn add_code(&mut self, info: &str, text: String) {
        let mut marks = std::mem::take(&mut self.marks);
        marks.block.line = self.line;
        marks.block.text = text;
        marks.block.is_file_guessed = marks.block.file.is_none();
        let language = info.split([' ', ',', ':', '{']).next().unwrap_or_default();

        self.add(PageNode::with_number(PageTag::Block, self.blocks.len()));
        self.blocks.push(DraftBlock {
            marks,
            language: language.trim_start_matches('.').to_ascii_lowercase(),
            passage: std::mem::take(&mut self.passage) + &self.prose,
            prose: std::mem::take(&mut self.prose),
            section_start: std::mem::take(&mut self.section_start),
            start: self.code_start,
            outer_start: self.outer_start,
            is_fenced: self.is_code_fenced,
            ..DraftBlock::default()
        });
    }
}

/// Numbers the blocks that have commands or a file, and turns the others into plain text.
pub(super) fn number_blocks(nodes: &mut [PageNode], drafts: &[DraftBlock]) {
    number_blocks_from(nodes, drafts, &mut 0);
}

fn number_blocks_from(nodes: &mut [PageNode], drafts: &[DraftBlock], next: &mut usize) {
    for node in nodes {
        let draft = match node.tag {
            PageTag::Block => drafts.get(node.number),
            _ => None,
        };
        match draft {
            Some(draft) if draft.is_active() => {
                node.number = *next;
                *next += 1;
            }
            Some(draft) => *node = PageNode::with_text(PageTag::Pre, draft.text().trim_end()),
            None => number_blocks_from(&mut node.children, drafts, next),
        }
    }
}
