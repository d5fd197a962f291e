//! The syntax of the files of nginx.
//!
//! Upstream: nginx `src/core/ngx_conf_file.c`.

/// Maximum depth of blocks.
pub(super) const DEPTH_MAX: usize = 32;

/// A directive with its arguments, and its block if it has one.
#[derive(Debug, Default)]
pub(crate) struct Directive {
    pub(crate) words: Vec<String>,
    pub(crate) block: Vec<Directive>,
    pub(super) has_block: bool,
    /// Whether the directive may change the answers of its block in a way that is not simulated.
    pub(crate) is_unmodelled: bool,
}

impl Directive {
    /// The directive's name at index 0, then its arguments. Empty beyond the last one.
    pub(crate) fn word(&self, index: usize) -> &str {
        self.words.get(index).map_or("", String::as_str)
    }

    /// The directives of a name in its block.
    pub(crate) fn all<'d>(&'d self, name: &'d str) -> impl Iterator<Item = &'d Self> {
        self.block.iter().filter(move |it| it.word(0) == name)
    }

    /// The first directive of a name in its block.
    pub(crate) fn first(&self, name: &str) -> Option<&Self> {
        self.block.iter().find(|it| it.word(0) == name)
    }
}

/// Why a file is not read.
pub(super) enum NginxSyntaxError {
    /// nginx stops in this line.
    Line(u64),
    TooDeep,
}

/// The length of a word, which ends at a quote or else at a separator.
fn word_length(text: &str, quote: Option<char>) -> Option<usize> {
    let mut previous = ' ';
    let mut chars = text.char_indices();
    while let Some((index, c)) = chars.next() {
        let ends_word = match quote {
            Some(quote) => c == quote,
            // `${` begins a variable, and not a block.
            None => c.is_ascii_whitespace() || c == ';' || (c == '{' && previous != '$'),
        };
        if ends_word {
            return Some(index);
        }

        // An escaped character has no special meaning.
        if c == '\\' {
            chars.next();
        }
        previous = c;
    }
    None
}

/// The directives of a file.
pub(super) fn parse(text: &str) -> Result<Vec<Directive>, NginxSyntaxError> {
    let error_at = |unread: &str| {
        let read = &text[..text.len() - unread.len()];
        NginxSyntaxError::Line(read.split('\n').count() as u64)
    };

    let mut tree = DirectiveTree::default();
    let mut unread = text.trim_ascii_start();
    while let Some(first) = unread.chars().next() {
        let mut after = &unread[first.len_utf8()..];
        match first {
            '#' => after = after.split_once('\n').map_or("", |(_, below)| below),
            '"' | '\'' => {
                let end = word_length(after, Some(first)).ok_or_else(|| error_at(unread))?;
                tree.words.push(after[..end].replace("\\n", "\n"));
                after = &after[end + 1..];
            }
            ';' | '{' if !tree.is_in_directive() => return Err(error_at(unread)),
            ';' => tree.end_directive(),
            '{' if tree.depth() >= DEPTH_MAX => return Err(NginxSyntaxError::TooDeep),
            '{' => tree.open_block(),
            '}' if tree.is_in_directive() => return Err(error_at(unread)),
            '}' => tree.close_block().ok_or_else(|| error_at(unread))?,
            _ => {
                let end = word_length(unread, None).unwrap_or(unread.len());
                tree.words.push(unread[..end].to_owned());
                after = &unread[end..];
            }
        }
        unread = after.trim_ascii_start();
    }

    if tree.depth() == 0 && !tree.is_in_directive() {
        Ok(tree.current.block)
    } else {
        Err(error_at(unread))
    }
}

/// The directives that have been read so far.
#[derive(Default)]
struct DirectiveTree {
    /// The innermost open block; at first the file itself.
    current: Directive,
    /// The open blocks around `current`, outermost first.
    outer: Vec<Directive>,
    /// The words of the directive that is being read.
    words: Vec<String>,
}

impl DirectiveTree {
    /// The number of open blocks.
    fn depth(&self) -> usize {
        self.outer.len()
    }

    /// Whether a directive has begun, and still lacks its `;` or `{`.
    fn is_in_directive(&self) -> bool {
        !self.words.is_empty()
    }

    fn end_directive(&mut self) {
        self.current.block.push(Directive {
            words: std::mem::take(&mut self.words),
            ..Directive::default()
        });
    }

    fn open_block(&mut self) {
        let opened = Directive {
            words: std::mem::take(&mut self.words),
            has_block: true,
            ..Directive::default()
        };
        let parent = std::mem::replace(&mut self.current, opened);
        self.outer.push(parent);
    }

    /// None if no block is open.
    fn close_block(&mut self) -> Option<()> {
        let parent = self.outer.pop()?;
        let closed = std::mem::replace(&mut self.current, parent);
        self.current.block.push(closed);
        Some(())
    }
}

/// The name in what follows a `$`, and the rest.
pub(super) fn split_variable(text: &str) -> (&str, &str) {
    let end = text.find(|it: char| it != '_' && !it.is_ascii_alphanumeric());
    let braced = text.strip_prefix('{').and_then(|it| it.split_once('}'));
    braced.unwrap_or(text.split_at(end.unwrap_or(text.len())))
}
