//! The prompt before a command that was copied from a terminal.

use super::programs::find;

/// A longer beginning of a line is no prompt.
const PROMPT_BYTES_MAX: usize = 200;
/// The signs with which themes of zsh, fish and cmder end a prompt.
const THEME_SIGNS: [char; 5] = ['❯', '›', '»', 'λ', '▶'];

/// Whether a line begins with a known program.
pub(super) fn begins_with_program(line: &str) -> bool {
    let mut words = line.split_whitespace();
    words
        .find(|word| *word != "sudo")
        .is_some_and(|word| find(word).is_some())
}

/// The length of the prompt at the start of a line. A lone `#` or `>` is left to the caller, as it
/// may begin a comment or continue a command.
pub(crate) fn prompt_length(line: &str) -> Option<usize> {
    bourne_prompt_length(line).or_else(|| {
        let shown = line.trim_start();
        let head = &shown[..shown.floor_char_boundary(PROMPT_BYTES_MAX)];
        let length = signed_length(head).or_else(|| themed_length(head))?;
        Some(line.len() - shown[length..].trim_start().len())
    })
}

/// The length of a prompt such as `$ `, `user@host:~$ `, `[root@host ~]# ` or `[12s] manager1$ `.
pub(crate) fn bourne_prompt_length(line: &str) -> Option<usize> {
    let start = line.len() - line.trim_start().len();
    let shown = &line[start..];
    let sign = shown.find(['$', '#', '%'])?;
    let (before, rest) = (&shown[..sign], &shown[sign + 1..]);
    if !rest.is_empty() && !rest.starts_with(' ') {
        return None;
    }
    let is_prompt = match before {
        "" => shown.starts_with('$'),
        _ if before.ends_with(char::is_whitespace) || before.contains(['"', '\'', '=']) => false,
        _ if shown[sign..].starts_with('$') && !before.contains(char::is_whitespace) => true,
        _ => before.starts_with(['[', '(']) || before.split(' ').next()?.contains('@'),
    };
    is_prompt.then(|| start + sign + 1 + usize::from(rest.starts_with(' ')))
}

/// The length of any other prompt that ends with a sign: `me@mac ~ % `, `/ # `, `PS C:\> `,
/// `node1# `.
fn signed_length(line: &str) -> Option<usize> {
    let (at, sign) = line
        .char_indices()
        .find(|&(_, it)| "$#%>".contains(it) || THEME_SIGNS.contains(&it))?;
    let end = at + sign.len_utf8() + usize::from(line[at..].starts_with("$>"));
    let (before, rest) = (&line[..at], &line[end..]);
    let first = before.split_whitespace().next().unwrap_or_default();
    if before.contains(['"', '\'', '=', '<', '|', ';']) || find(first).is_some() {
        return None;
    }
    let is_windows = sign == '>' && (first == "PS" || first.get(1..3) == Some(":\\"));
    let has_user = first.find('@').is_some_and(|at| at > 0);
    if !is_windows && !rest.is_empty() && !rest.starts_with(' ') {
        let is_tight = has_user || (before.is_empty() && sign == '$');
        return (is_tight && rest.contains(' ') && begins_with_program(rest)).then_some(end);
    }
    let is_one_word = before.trim_end() == first;
    let is_command = begins_with_program(rest) || rest.starts_with(" docker-");
    let is_prompt = match sign {
        '#' | '>' if before.is_empty() => false,
        // curl's progress meter begins with `% Total`.
        _ if before.is_empty() => !rest.trim_start().starts_with(char::is_uppercase),
        _ if is_windows || has_user => true,
        // A directory, as BusyBox shows it. `/opt/run.sh # comment` is a command.
        '#' | '$' if is_one_word && first.starts_with(['/', '~']) => !first.contains('.'),
        '#' | '>' => is_command && (before == first || (is_one_word && first.contains([':', ']']))),
        _ => is_command && before.split_whitespace().count() <= 4,
    };
    is_prompt.then_some(end)
}

/// The length of a prompt without a last sign, such as `➜  app git:(main) `: all up to the first known program.
fn themed_length(line: &str) -> Option<usize> {
    let first = line.split_whitespace().next()?;
    if !matches!(first, "➜" | "→") && (first.find('@')? == 0 || !line.contains(" ~")) {
        return None;
    }
    let mut starts = line.match_indices(' ').map(|(at, _)| at + 1);
    starts.find(|&at| {
        let mut words = line[at..].split_whitespace();
        let is_program = words.next().is_some_and(|it| {
            !it.contains('/')
                && (find(it).is_some() || matches!(it, "ssh" | "docker-machine" | "docker-compose"))
        });
        // The directory may have the name of a program, such as `test`.
        is_program
            && words
                .next()
                .is_none_or(|it| it != "docker" && !it.starts_with("git:"))
    })
}
