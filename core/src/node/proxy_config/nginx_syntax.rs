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
    /// Whether it may change the answers of the block around it, in a way that is not simulated.
    pub(crate) is_unmodelled: bool,
}

impl Directive {
    pub(crate) fn word(&self, index: usize) -> &str {
        self.words.get(index).map_or("", String::as_str)
    }

    pub(crate) fn all<'d>(&'d self, name: &'d str) -> impl Iterator<Item = &'d Self> {
        self.block.iter().filter(move |it| it.word(0) == name)
    }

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
    let mut before = ' ';
    text.find(|c: char| {
        let last = std::mem::replace(&mut before, c);
        if last == '\\' {
            before = ' ';
            return false;
        }
        quote.map_or(
            c.is_ascii_whitespace() || c == ';' || (c == '{' && last != '$'),
            |it| c == it,
        )
    })
}

/// The directives of a file.
pub(super) fn parse(text: &str) -> Result<Vec<Directive>, NginxSyntaxError> {
    let stop = |rest: &str| {
        NginxSyntaxError::Line(text[..text.len() - rest.len()].split('\n').count() as u64)
    };
    let (mut current, mut outer) = (Directive::default(), Vec::new());
    let (mut words, mut rest) = (Vec::new(), text.trim_ascii_start());
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        rest = match first {
            '#' => after.split_once('\n').map_or("", |it| it.1),
            '"' | '\'' => {
                let end = word_length(after, Some(first)).ok_or_else(|| stop(rest))?;
                words.push(after[..end].replace("\\n", "\n"));
                &after[end + 1..]
            }
            '}' => {
                let around = outer.pop().filter(|_| words.is_empty());
                let done = std::mem::replace(&mut current, around.ok_or_else(|| stop(rest))?);
                current.block.push(done);
                after
            }
            ';' | '{' if words.is_empty() => return Err(stop(rest)),
            '{' if outer.len() >= DEPTH_MAX => return Err(NginxSyntaxError::TooDeep),
            ';' | '{' => {
                let directive = Directive {
                    words: std::mem::take(&mut words),
                    has_block: first == '{',
                    ..Directive::default()
                };
                if directive.has_block {
                    outer.push(std::mem::replace(&mut current, directive));
                } else {
                    current.block.push(directive);
                }
                after
            }
            _ => {
                let (word, after) = rest.split_at(word_length(rest, None).unwrap_or(rest.len()));
                words.push(word.to_owned());
                after
            }
        }
        .trim_ascii_start();
    }
    if outer.is_empty() && words.is_empty() {
        Ok(current.block)
    } else {
        Err(stop(rest))
    }
}

/// The name in what follows a `$`, and the rest.
pub(super) fn split_variable(text: &str) -> (&str, &str) {
    let end = text.find(|it: char| it != '_' && !it.is_ascii_alphanumeric());
    let braced = text.strip_prefix('{').and_then(|it| it.split_once('}'));
    braced.unwrap_or(text.split_at(end.unwrap_or(text.len())))
}
