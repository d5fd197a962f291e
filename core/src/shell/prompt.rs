//! The prompt before a command that was copied from a terminal.

use super::programs::find;

/// A longer beginning of a line is no prompt.
const PROMPT_BYTES_MAX: usize = 200;
/// The signs with which themes of zsh, fish and cmder end a prompt.
const THEME_SIGNS: [char; 5] = ['❯', '›', '»', 'λ', '▶'];
/// The most words that a prompt of no familiar shape may have before its sign.
const PROMPT_WORDS_MAX: usize = 4;

/// Whether a line begins with a known program.
pub(super) fn begins_with_program(line: &str) -> bool {
    line.split_whitespace()
        .find(|word| *word != "sudo")
        .is_some_and(|word| find(word).is_some())
}

/// The length of the prompt at the start of a line. A lone `#` or `>` is left to the caller, as it
/// may begin a comment or continue a command.
pub(crate) fn prompt_length(line: &str) -> Option<usize> {
    if let Some(length) = bourne_prompt_length(line) {
        return Some(length);
    }

    let trimmed = line.trim_start();
    let head = &trimmed[..trimmed.floor_char_boundary(PROMPT_BYTES_MAX)];
    let length = length_with_sign(head).or_else(|| length_without_sign(head))?;
    let command = trimmed[length..].trim_start();
    Some(line.len() - command.len())
}

/// The length of a prompt such as `$ `, `user@host:~$ `, `[root@host ~]# ` or `[12s] manager1$ `.
pub(crate) fn bourne_prompt_length(line: &str) -> Option<usize> {
    let trimmed = line.trim_start();
    let sign_at = trimmed.find(['$', '#', '%'])?;
    let is_dollar = trimmed[sign_at..].starts_with('$');
    let before = &trimmed[..sign_at];
    let command = match &trimmed[sign_at + 1..] {
        "" => "",
        after => after.strip_prefix(' ')?,
    };

    let is_prompt = if before.is_empty() {
        is_dollar
    } else if before.ends_with(char::is_whitespace) || before.contains(['"', '\'', '=']) {
        false
    } else {
        let is_one_word = !before.contains(char::is_whitespace);
        let has_user = before.split(' ').next()?.contains('@');
        (is_dollar && is_one_word) || before.starts_with(['[', '(']) || has_user
    };
    is_prompt.then_some(line.len() - command.len())
}

/// The length of any other prompt that ends with a sign: `me@mac ~ % `, `/ # `, `PS C:\> `,
/// `node1# `.
fn length_with_sign(line: &str) -> Option<usize> {
    let (sign_at, sign) = line
        .char_indices()
        .find(|&(_, letter)| "$#%>".contains(letter) || THEME_SIGNS.contains(&letter))?;
    let sign_length = if line[sign_at..].starts_with("$>") {
        "$>".len()
    } else {
        sign.len_utf8()
    };

    let end = sign_at + sign_length;
    ends_prompt(&line[..sign_at], sign, &line[end..]).then_some(end)
}

/// Guesses from the text around a sign whether it ends a prompt, or belongs to a command or output.
fn ends_prompt(before: &str, sign: char, after: &str) -> bool {
    let first_word = before.split_whitespace().next().unwrap_or_default();
    let is_inside_command =
        before.contains(['"', '\'', '=', '<', '|', ';']) || find(first_word).is_some();
    if is_inside_command {
        return false;
    }

    let has_drive_letter = first_word.get(1..3) == Some(":\\");
    let is_windows = sign == '>' && (first_word == "PS" || has_drive_letter);
    let has_user = starts_with_user(first_word);

    // Without a blank after the sign, as in `$docker ps`, both sides must be unmistakable.
    let lacks_blank = !after.is_empty() && !after.starts_with(' ');
    if lacks_blank && !is_windows {
        let is_usual_prompt = has_user || (before.is_empty() && sign == '$');
        return is_usual_prompt && after.contains(' ') && begins_with_program(after);
    }

    if before.is_empty() {
        // curl's progress meter begins with `% Total`.
        let is_heading = after.trim_start().starts_with(char::is_uppercase);
        return !matches!(sign, '#' | '>') && !is_heading;
    }
    is_windows || has_user || ends_unfamiliar_prompt(before, sign, after)
}

/// Guesses whether a sign ends a prompt that has neither `user@host` nor a Windows path. Unless the
/// prompt is a directory, a known program has to follow.
fn ends_unfamiliar_prompt(before: &str, sign: char, after: &str) -> bool {
    let first_word = before.split_whitespace().next().unwrap_or_default();
    let is_one_word = before.trim_end() == first_word;
    let precedes_command = begins_with_program(after) || after.starts_with(" docker-");
    match sign {
        // A directory, as BusyBox shows it. `/opt/run.sh # comment` is a command.
        '#' | '$' if is_one_word && first_word.starts_with(['/', '~']) => !first_word.contains('.'),
        // A host, as in `node1# ` or `node1:~ # `.
        '#' | '>' => {
            let is_host = before == first_word || (is_one_word && first_word.contains([':', ']']));
            precedes_command && is_host
        }
        _ => precedes_command && before.split_whitespace().count() <= PROMPT_WORDS_MAX,
    }
}

/// Whether a word has the form `user@host`.
fn starts_with_user(word: &str) -> bool {
    word.find('@').is_some_and(|at| at > 0)
}

/// The length of a prompt without a last sign, such as `➜  app git:(main) `: all up to the first
/// known program.
fn length_without_sign(line: &str) -> Option<usize> {
    let first_word = line.split_whitespace().next()?;
    let has_prompt =
        matches!(first_word, "➜" | "→") || (starts_with_user(first_word) && line.contains(" ~"));
    if !has_prompt {
        return None;
    }

    let mut word_starts = line.match_indices(' ').map(|(at, _)| at + 1);
    word_starts.find(|&at| starts_command(&line[at..]))
}

/// Whether a text begins with the command after a prompt, and not with a word of that prompt.
fn starts_command(text: &str) -> bool {
    let mut words = text.split_whitespace();
    let is_program = words.next().is_some_and(|word| {
        !word.contains('/')
            && (find(word).is_some() || matches!(word, "ssh" | "docker-machine" | "docker-compose"))
    });

    // The directory in a prompt may have the name of a program, such as `test`.
    let is_directory = words
        .next()
        .is_some_and(|word| word == "docker" || word.starts_with("git:"));
    is_program && !is_directory
}
