//! Pattern matching for file names, `case` and `${NAME%...}` (POSIX.1 2.13).

/// Whether a text matches a pattern with the wildcards `*`, `?` and `[...]`. A backslash escapes a
/// character.
pub(crate) fn matches(pattern: &str, text: &str) -> bool {
    let pattern: Vec<char> = pattern.chars().collect();
    let text: Vec<char> = text.chars().collect();
    let mut pattern_at = 0;
    let mut text_at = 0;
    // The last `*`, and the end of the text that it matches so far.
    let mut last_star = None;

    loop {
        if pattern.get(pattern_at) == Some(&'*') {
            last_star = Some((pattern_at, text_at));
            pattern_at += 1;
        } else if let Some(&letter) = text.get(text_at)
            && let Some(length) = match_letter(&pattern[pattern_at..], letter)
        {
            pattern_at += length;
            text_at += 1;
        } else if text_at == text.len() && pattern_at == pattern.len() {
            return true;
        } else if let Some((star_at, matched_end)) = last_star
            && matched_end < text.len()
        {
            // Backtrack: the `*` takes one more character.
            pattern_at = star_at + 1;
            text_at = matched_end + 1;
            last_star = Some((star_at, text_at));
        } else {
            return false;
        }
    }
}

/// The length of the first element of a pattern, if that matches a character.
fn match_letter(pattern: &[char], letter: char) -> Option<usize> {
    match pattern {
        ['?', ..] => Some(1),
        ['\\', escaped, ..] => (*escaped == letter).then_some(2),
        ['[', ..] if let Some((length, is_in)) = class(pattern, letter) => is_in.then_some(length),
        [literal, ..] => (*literal == letter).then_some(1),
        [] => None,
    }
}

/// The length of the `[...]` at the start of a pattern, and whether a character is in it.
fn class(pattern: &[char], letter: char) -> Option<(usize, bool)> {
    let is_negated = matches!(pattern.get(1), Some('!' | '^'));
    let scan = scan_class(pattern, is_negated, letter)?;
    Some((scan.length, scan.is_listed != is_negated))
}

/// The result of looking for a character in a `[...]`.
pub(super) struct ClassScan {
    /// The length of the class, with its brackets.
    pub(super) length: usize,
    /// Whether the class lists the character, regardless of negation.
    pub(super) is_listed: bool,
}

/// Looks for a character in the `[...]` at the start of a pattern. With `is_negated`, the list
/// begins after the sign of negation. Returns `None` if the class is not closed.
pub(super) fn scan_class(pattern: &[char], is_negated: bool, letter: char) -> Option<ClassScan> {
    let first = if is_negated { "[^".len() } else { "[".len() };
    let mut at = first;
    let mut is_listed = false;

    loop {
        match pattern.get(at..)? {
            // In the first place, `]` is an ordinary member.
            [']', ..] if at > first => {
                return Some(ClassScan {
                    length: at + 1,
                    is_listed,
                });
            }
            ['[', ':', rest @ ..] => {
                let end = rest.iter().position(|&letter| letter == ':')?;
                let name: String = rest[..end].iter().collect();
                is_listed |= is_of_class(&name, letter);
                at += end + "[::]".len();
            }
            ['\\', escaped, ..] => {
                is_listed |= *escaped == letter;
                at += 2;
            }
            [from, '-', to, ..] if *to != ']' => {
                is_listed |= (*from..=*to).contains(&letter);
                at += 3;
            }
            [member, ..] => {
                is_listed |= *member == letter;
                at += 1;
            }
            [] => return None,
        }
    }
}

/// Whether a character belongs to the class `[:name:]`.
pub(super) fn is_of_class(name: &str, letter: char) -> bool {
    match name {
        "alpha" => letter.is_ascii_alphabetic(),
        "digit" => letter.is_ascii_digit(),
        "alnum" => letter.is_ascii_alphanumeric(),
        "upper" => letter.is_ascii_uppercase(),
        "lower" => letter.is_ascii_lowercase(),
        "space" => letter.is_ascii_whitespace(),
        "blank" => matches!(letter, ' ' | '\t'),
        "punct" => letter.is_ascii_punctuation(),
        "xdigit" => letter.is_ascii_hexdigit(),
        _ => false,
    }
}
