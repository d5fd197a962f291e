//! Finds what a text pipes or redirects into a command that takes a secret, without running it.
//!
//! A dry run finds such input exactly, but only in the branches that it takes, and not in a line
//! that is quoted for `ssh` or stands in a file with a mistake.

use crate::base::collections::StableSort as _;
use crate::base::credentials;

/// A pipeline is read up to this many calls of `echo` and `printf`, so that a long text takes linear
/// time.
const WRITER_COUNT_MAX: usize = 4;
/// A here-document is read up to this length, for the same reason.
const DOCUMENT_BYTES_MAX: usize = 2048;
/// A text without any of these has no command that takes a secret.
const READER_SIGNS: [&str; 5] = ["login", "passwd", "secret", "stdin", "unlock"];

pub(super) const SECRET_CREATE: &str = "secret create";
pub(super) const SWARM_UNLOCK: &str = "swarm unlock";

/// A secret that a command gets as its standard input.
pub(super) struct PipedSecret {
    /// The option or the command that takes it.
    pub(super) reader: String,
    pub(super) content: String,
}

/// Returns the option or the command among some words that takes a secret from standard input. The
/// words may begin with `ssh NODE`, `docker exec` or the like.
pub(super) fn secret_reader(words: &[String]) -> Option<&str> {
    let words = || words.iter().flat_map(|word| word.split_whitespace());
    let follows = |first: &str, later: &str| {
        let mut after_first = words().skip_while(|word| !word.ends_with(first));
        after_first.any(|word| word == later)
    };

    if let Some(option) = words().find(|word| credentials::is_stdin_option(word)) {
        Some(option)
    } else if follows("docker", "login") {
        Some("login")
    } else if words()
        .zip(words().skip(1))
        .any(|it| it == ("secret", "create"))
    {
        Some(SECRET_CREATE)
    } else if follows("swarm", "unlock") {
        Some(SWARM_UNLOCK)
    } else {
        words().find(|word| matches!(*word, "passwd" | "chpasswd" | "htpasswd"))
    }
}

/// Returns the secrets that `echo`, `printf`, a here-string or a here-document passes on.
pub(super) fn piped_secrets(text: &str) -> Vec<PipedSecret> {
    let mut secrets = Vec::new();
    if !READER_SIGNS.iter().any(|sign| text.contains(sign)) {
        return secrets;
    }

    let writers = text
        .match_indices("echo ")
        .chain(text.match_indices("printf "));
    let mut starts: Vec<usize> = writers.map(|(start, _)| start).collect();
    starts.order();
    for (index, &start) in starts.iter().enumerate() {
        let end = starts.get(index + WRITER_COUNT_MAX).copied();
        let commands = read_pipeline(&text[start..end.unwrap_or(text.len())]);
        if let Some((writer, later)) = commands.split_first()
            && let Some(reader) = later.iter().find_map(|words| secret_reader(words))
        {
            add_secrets(&mut secrets, reader, printed_operands(writer));
        }
    }

    let mut line_end = 0;
    for line in text.split_inclusive('\n') {
        line_end += line.len();
        if !line.contains("<<") {
            continue;
        }
        let unquoted = [line.replace(['"', '\'', '<', ';'], " ")];
        if let Some(reader) = secret_reader(&unquoted) {
            add_secrets(&mut secrets, reader, here_texts(line, &text[line_end..]));
        }
    }
    secrets
}

fn add_secrets(secrets: &mut Vec<PipedSecret>, reader: &str, contents: Vec<String>) {
    for content in contents {
        // Only a run knows the value of a variable or a substitution.
        if !content.starts_with(['$', '`']) {
            let reader = reader.to_owned();
            secrets.push(PipedSecret { reader, content });
        }
    }
}

/// Returns the text of a call of `echo`, or the operands after the format of `printf`.
fn printed_operands(words: &[String]) -> Vec<String> {
    let mut operands: Vec<String> = words
        .iter()
        .skip(1)
        .skip_while(|word| matches!(word.as_str(), "-n" | "-e" | "-ne" | "-en" | "--"))
        .map(|word| word.trim_end_matches("\\n").to_owned())
        .collect();

    let has_format = operands.len() > 1 && words.first().is_some_and(|it| it == "printf");
    if has_format {
        operands.split_off(1)
    } else {
        vec![operands.join(" ")]
    }
}

/// Returns the here-strings of a line, and the here-document that `later_lines` begin with.
fn here_texts(line: &str, later_lines: &str) -> Vec<String> {
    let first_word = |text: &str| read_pipeline(text).into_iter().flatten().next();
    let later_lines = &later_lines[..later_lines.floor_char_boundary(DOCUMENT_BYTES_MAX)];

    let mut texts = Vec::new();
    let mut has_document = false;
    for after_operator in line.split("<<").skip(1) {
        if let Some(after_third) = after_operator.strip_prefix('<') {
            texts.extend(first_word(after_third));
        } else if !has_document
            && let Some(delimiter) = first_word(after_operator.trim_start_matches('-'))
        {
            has_document = true;
            let lines = later_lines.lines().map(str::trim);
            let body: Vec<&str> = lines.take_while(|line| *line != delimiter).collect();
            texts.push(body.join("\n"));
        }
    }
    texts
}

/// Splits the pipeline that a text begins with into commands, and those into words without their
/// quotes. The text need not be valid: it may end with the quote of a string around it.
fn read_pipeline(text: &str) -> Vec<Vec<String>> {
    let mut commands = Vec::new();
    let mut words = Vec::new();
    let mut word = String::new();
    let mut open_quote = None;

    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            _ if open_quote == Some(letter) => open_quote = None,
            _ if open_quote.is_some() => word.push(letter),
            '"' | '\'' => open_quote = Some(letter),
            '\\' => word.extend(letters.next().filter(|escaped| *escaped != '\n')),
            '|' if letters.peek() == Some(&'|') => break,
            // A line may go on after a `|`.
            '\n' if words.is_empty() && word.is_empty() => {}
            ';' | '&' | '\n' => break,
            '|' | ' ' | '\t' | ')' => {
                if !word.is_empty() {
                    words.push(std::mem::take(&mut word));
                }
                if letter == '|' {
                    commands.push(std::mem::take(&mut words));
                }
            }
            _ => word.push(letter),
        }
    }

    // The last word may be followed by the end of a mapping or a list in YAML.
    let word = word.trim_end_matches(['}', ']', ',']);
    if !word.is_empty() {
        words.push(word.to_owned());
    }
    commands.push(words);
    commands
}
