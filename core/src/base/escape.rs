//! Escapes user text for each kind of output: terminals, HTML pages, spreadsheets.
//!
//! Names, titles and notes may contain anything. The reader of the escaped text shows it and does
//! nothing else with it. Words of a command line are quoted by `shell::quoted`; JSON needs nothing,
//! as serde escapes it.

use std::borrow::Cow;
use std::fmt::Write as _;

/// What `clear` prints: the only control sequence of the simulated programs that a terminal may
/// obey.
pub const CLEAR_SCREEN: &str = "\u{1b}[H\u{1b}[2J\u{1b}[3J";

/// Writes control characters as escapes (`\u001b`), so that a terminal shows them instead of
/// obeying. Line endings and tabs stay. JSON keeps its value, because its strings have the same
/// escapes.
pub fn terminal(text: &str) -> Cow<'_, str> {
    if !text.contains(is_control) {
        return text.into();
    }

    let mut shown = String::with_capacity(text.len());
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        let ends_line = letter == '\r' && letters.peek() == Some(&'\n');
        if is_control(letter) && !ends_line {
            let _ = write!(shown, "\\u{:04x}", u32::from(letter));
        } else {
            shown.push(letter);
        }
    }
    shown.into()
}

/// Whether a terminal interprets a character instead of showing it. Marks that change the direction
/// of writing can make a line look like another one.
fn is_control(letter: char) -> bool {
    let changes_direction = matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    changes_direction || (letter.is_control() && !matches!(letter, '\n' | '\t'))
}

/// Escapes text for the content or an attribute of an HTML page or an SVG picture. Characters that
/// XML forbids even as references are written as escapes (`\u001b`).
pub(crate) fn html(text: &str) -> Cow<'_, str> {
    if !text.contains(|letter| html_entity(letter).is_some() || is_forbidden_in_xml(letter)) {
        return text.into();
    }

    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match html_entity(letter) {
            Some(entity) => escaped.push_str(entity),
            None if is_forbidden_in_xml(letter) => {
                let _ = write!(escaped, "\\u{:04x}", u32::from(letter));
            }
            None => escaped.push(letter),
        }
    }
    escaped.into()
}

fn html_entity(letter: char) -> Option<&'static str> {
    match letter {
        '&' => Some("&amp;"),
        '<' => Some("&lt;"),
        '>' => Some("&gt;"),
        '"' => Some("&quot;"),
        '\'' => Some("&#39;"),
        _ => None,
    }
}

fn is_forbidden_in_xml(letter: char) -> bool {
    match letter {
        '\t' | '\n' | '\r' => false,
        '\u{fffe}' | '\u{ffff}' => true,
        _ => letter < ' ',
    }
}

/// Escapes a cell for spreadsheets: text that would be read as a formula gets an apostrophe in
/// front. The caller puts quotes around cells.
pub fn cell(text: &str) -> Cow<'_, str> {
    let begins_formula = text.starts_with(['=', '+', '-', '@', '\t', '\r']);
    let is_number =
        text.bytes().last().is_some_and(|it| it.is_ascii_digit()) && text.parse::<f64>().is_ok();
    if begins_formula && !is_number {
        format!("'{text}").into()
    } else {
        text.into()
    }
}

/// Writes one value for a flag that docker splits at commas, such as `--compose-file` or `--mount`.
pub(crate) fn flag_field(text: &str) -> Cow<'_, str> {
    if text.contains([',', '"', '\n']) {
        format!("\"{}\"", text.replace('"', "\"\"")).into()
    } else {
        text.into()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn ordinary_text_stays_as_it_is() {
        for text in [
            "web.1",
            "Zwei Server, ein Dienst\n\tmit Umlauten: ä",
            "스웜",
            "-5",
            "+1.5",
        ] {
            assert_eq!(terminal(text), text);
            assert_eq!(html(text), text);
            assert_eq!(cell(text), text);
        }
    }

    #[test]
    fn each_output_has_its_own_escapes() {
        assert_eq!(
            terminal("a\u{1b}[31mb\u{9b}c\u{202e}"),
            "a\\u001b[31mb\\u009bc\\u202e"
        );
        assert_eq!(html("<b title='&'>"), "&lt;b title=&#39;&amp;&#39;&gt;");
        assert_eq!(html("a\u{1}\u{ffff}\r\n"), "a\\u0001\\uffff\r\n");
        assert_eq!(cell("=HYPERLINK(\"x\")"), "'=HYPERLINK(\"x\")");
        assert_eq!(cell("-2+3"), "'-2+3");
    }

    proptest! {
        #[test]
        fn no_text_is_more_than_text(text in any::<String>()) {
            let shown = terminal(&text).replace("\r\n", "\n");
            prop_assert!(shown.chars().all(|it| !it.is_control() || "\n\t".contains(it)));
            prop_assert!(!html(&text).contains(['<', '>', '"', '\'']));
            let cell = cell(&text);
            let is_plain = !cell.starts_with(['=', '+', '-', '@', '\t', '\r']);
            prop_assert!(is_plain || cell.parse::<f64>().is_ok());
        }
    }
}
