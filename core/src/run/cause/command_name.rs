//! The short name by which reports refer to a command line.

/// A command line longer than this many characters is shortened.
const COMMAND_LENGTH_MAX: usize = 40;

/// Returns a command as it was typed, or shortened if it is long.
pub(crate) fn within_sentence(line: &str) -> String {
    if line.len() <= COMMAND_LENGTH_MAX && !line.contains('\n') {
        line.to_owned()
    } else {
        shortened(line)
    }
}

/// Shortens a command line, for example `docker service scale --detach web=6` to `scale web=6`.
pub(crate) fn shortened(line: &str) -> String {
    let mut words: Vec<&str> = line.split_whitespace().collect();
    words.retain(|it| !["-d", "--detach"].contains(it));
    let words = match &words[..] {
        ["docker", "service", "scale" | "update" | "rollback", ..] => &words[2..],
        ["docker", _, ..] => &words[1..],
        unchanged => unchanged,
    };

    let whole = words.join(" ");
    if whole.chars().count() <= COMMAND_LENGTH_MAX || words.len() < 3 {
        return whole;
    }

    // Keep the command and its last argument, as in `service create … nginx`.
    let head = words
        .iter()
        .take(2)
        .take_while(|word| is_plain(word) && !word.starts_with('-'));
    let tail = words.last().filter(|word| is_plain(word));
    let kept: Vec<&str> = head.chain([&"…"]).chain(tail).copied().collect();
    kept.join(" ")
}

/// Whether a word looks like a name or a path, without quotes or other syntax of the shell.
fn is_plain(word: &str) -> bool {
    word.chars()
        .all(|it| it.is_alphanumeric() || "-_.:/".contains(it))
}
