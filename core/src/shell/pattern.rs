//! Pattern matching for file names, `case` and `${NAME%...}` (POSIX.1 2.13).

/// A pattern with the wildcards `*`, `?` and `[...]`; a backslash escapes a character.
pub(crate) fn matches(pattern: &str, text: &str) -> bool {
    let pattern: Vec<char> = pattern.chars().collect();
    let text: Vec<char> = text.chars().collect();
    let (mut p, mut t) = (0, 0);
    // The last `*`, and the end of the text that it matches so far.
    let mut star = None;
    loop {
        if pattern.get(p) == Some(&'*') {
            star = Some((p, t));
            p += 1;
            continue;
        }
        match (text.get(t), one(&pattern[p..], text.get(t).copied())) {
            (Some(_), Some(length)) => {
                p += length;
                t += 1;
            }
            (None, _) if p == pattern.len() => return true,
            _ => match star {
                Some((at, end)) if end < text.len() => {
                    star = Some((at, end + 1));
                    p = at + 1;
                    t = end + 1;
                }
                _ => return false,
            },
        }
    }
}

/// The length of the part of a pattern that matches one character, if it matches this one.
fn one(pattern: &[char], letter: Option<char>) -> Option<usize> {
    let letter = letter?;
    match pattern {
        ['?', ..] => Some(1),
        ['\\', escaped, ..] => (*escaped == letter).then_some(2),
        ['[', ..] if let Some((length, is_in)) = class(pattern, letter) => is_in.then_some(length),
        [own, ..] => (*own == letter).then_some(1),
        [] => None,
    }
}

/// The length of the `[...]` at the start of a pattern, and whether a character is in it.
pub(super) fn class(pattern: &[char], letter: char) -> Option<(usize, bool)> {
    let is_negated = matches!(pattern.get(1), Some('!' | '^'));
    let first = if is_negated { 2 } else { 1 };
    let (mut at, mut is_in) = (first, false);
    loop {
        match pattern.get(at..)? {
            [']', ..] if at > first => return Some((at + 1, is_in != is_negated)),
            ['[', ':', rest @ ..] => {
                let end = rest.iter().position(|&letter| letter == ':')?;
                let name: String = rest[..end].iter().collect();
                is_in |= is_of_class(&name, letter);
                at += end + "[::]".len();
            }
            ['\\', own, ..] => {
                is_in |= *own == letter;
                at += 2;
            }
            [from, '-', to, ..] if *to != ']' => {
                is_in |= (*from..=*to).contains(&letter);
                at += 3;
            }
            [own, ..] => {
                is_in |= *own == letter;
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
