//! Compares printed texts, after masking what differs from run to run.

use std::collections::BTreeMap;

use super::{Findings, Recording, jobs};
use crate::Difference;
use crate::known::{
    CERTIFICATES, DEMOTED_ENGINE, ENGINE, HINTS, HOST_PORTS_TWICE, JOB_TASKS_STAY, LOG_DRIVERS,
    NEWER_CLIENT, OUTPUT, PROGRESS, Rule,
};

/// The length of SwarmKit's ids.
const ID_LENGTH: usize = 25;
/// The length of an id in the first column of a list.
const SHORT_ID_LENGTH: usize = 12;
/// The length of a container's id or a digest.
const HEX_ID_LENGTH: usize = 64;
/// A complete join token is longer than this.
const PARTIAL_TOKEN_LENGTH_MAX: usize = 40;

/// Masks ids of 25 or 64 characters.
pub fn mask_ids(text: &str) -> String {
    mask_words(text, |word, _| {
        (is_id(word) || word.len() == HEX_ID_LENGTH).then_some("<id>")
    })
}

/// Masks ids, ages, times and the version of the engine in a printed text, and the column widths
/// that depend on them.
pub fn mask(text: &str) -> String {
    let text = text
        .replace("20.10.24+dfsg1", "<engine>")
        .replace("28.2.2", "<engine>")
        .replace("<task-id>", "<id>");
    let lines = text.trim_end().lines().map(|line| {
        let line = mask_words(&mask_tokens(line), id_placeholder);
        narrow(&mask_times(&mask_uptime(&mask_cut_id(&line))))
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// The placeholder for a word that begins in this column of a line, if the word is an id.
fn id_placeholder(word: &str, column: usize) -> Option<&'static str> {
    let is_short_id = column == 0 && word.len() == SHORT_ID_LENGTH && is_base36(word);
    if is_id(word) || is_short_id {
        Some("<id>")
    } else if word.len() == HEX_ID_LENGTH && word.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        Some("<hex>")
    } else {
        None
    }
}

/// Masks the beginning of a task's id, where the client cut an error off in the name of its
/// container.
fn mask_cut_id(line: &str) -> String {
    if let Some((before, from_name)) = line.split_once("No such container: ")
        && let Some((name, after)) = from_name.split_once('…')
        && let Some((slot, id)) = name.rsplit_once('.')
        && slot.contains('.')
        && is_base36(id)
    {
        format!("{before}No such container: {slot}.<id>…{after}")
    } else {
        line.to_owned()
    }
}

/// Compares two texts, and finds at most one difference. A rule for the whole output of the
/// command comes first. Otherwise, all [`RULES`] rewrite both texts; if that makes them equal, the
/// first rule that changed either text counts as the explanation.
pub fn compare(printed: Printed<'_>, what: &str, expected: &str, actual: &str) -> Findings {
    let mut findings = Findings::default();
    let Some(original) = difference(what, expected, actual) else {
        return findings;
    };
    if let Some(rule) = printed.whole_rule(expected, actual) {
        findings.explain(original, rule);
        return findings;
    }

    let mut expected = expected.to_owned();
    let mut actual = actual.to_owned();
    let mut first_rule = None;
    for (rule, rewrite) in RULES {
        let new_expected = rewrite(&expected);
        let new_actual = rewrite(&actual);
        if new_expected != expected || new_actual != actual {
            first_rule.get_or_insert(rule);
        }
        expected = new_expected;
        actual = new_actual;
    }

    if let Some(remaining) = difference(what, &expected, &actual) {
        findings.unexplained.push(remaining);
    } else if let Some(rule) = first_rule {
        findings.explain(original, rule);
    }
    findings
}

/// The command that printed a text.
#[derive(Clone, Copy, Debug)]
pub struct Printed<'r> {
    pub recording: &'r Recording,
    pub t: f64,
    pub line: &'r str,
}

impl Printed<'_> {
    /// For some commands, the rule that explains the whole difference between two texts.
    fn whole_rule(self, expected: &str, actual: &str) -> Option<&'static Rule> {
        let Self { recording, t, line } = self;
        if line.starts_with("docker service logs") {
            return Some(&OUTPUT);
        }
        if expected.contains("control.sock: connect: no such file or directory")
            && actual.contains("This node is not a swarm manager.")
        {
            return Some(&DEMOTED_ENGINE);
        }
        if line.starts_with("docker info") {
            return (swarm_of_info(expected) == swarm_of_info(actual)).then_some(&ENGINE);
        }

        let removed = jobs::removed(recording);
        let is_list = line.starts_with("docker node ps") || line.starts_with("docker ps");
        if is_list && removed.values().any(|&removed_at| removed_at <= t) {
            let kept = |text: &str| without_tasks_of(&removed, text);
            return (kept(expected) == kept(actual)).then_some(&JOB_TASKS_STAY);
        }
        None
    }
}

/// The part of `docker info` about the swarm, without its address pool.
pub(crate) fn swarm_of_info(text: &str) -> Vec<&str> {
    let mut lines = text.lines().skip_while(|line| !line.contains("Swarm:"));
    let heading = lines.next();
    let body = lines.take_while(|line| line.starts_with("  "));
    heading
        .into_iter()
        .chain(body)
        .filter(|line| !line.contains("Default Address Pool:") && !line.contains("SubnetSize:"))
        .collect()
}

/// A list of tasks or containers without those of removed services. After the removal, tasks are
/// named after the id of the service.
fn without_tasks_of(removed: &BTreeMap<&str, f64>, text: &str) -> String {
    let names_task_of = |line: &str, name: &str| {
        line.split_whitespace().any(|word| {
            word.strip_prefix(name)
                .is_some_and(|suffix| suffix.starts_with('.'))
        })
    };
    let is_gone = |line: &&str| {
        names_task_of(line, "<id>") || removed.keys().any(|name| names_task_of(line, name))
    };
    let lines = text.lines().filter(|line| !is_gone(line));
    lines.collect::<Vec<_>>().join("\n")
}

/// Removes from a text what a rule is about.
type TextRewrite = fn(&str) -> String;

/// The rules, with the function that removes each difference.
const RULES: [(&Rule, TextRewrite); 9] = [
    (&PROGRESS, without_progress),
    (&LOG_DRIVERS, |text| text.replace("logentries, ", "")),
    (&CERTIFICATES, without_certificates),
    (&HOST_PORTS_TWICE, with_ports_once),
    (&NEWER_CLIENT, without_client_extras),
    (&NEWER_CLIENT, with_uniform_ports),
    (&NEWER_CLIENT, with_uniform_not_found),
    (&NEWER_CLIENT, with_uniform_wording),
    (&HINTS, without_hints),
];

/// Removes what only some versions of the client print.
fn without_client_extras(text: &str) -> String {
    let has_orchestrators = text.starts_with("NAME  SERVICES  ORCHESTRATOR");
    let lines = text.lines().filter(|line| {
        !line.starts_with("Since --detach=false was not specified")
            && !line.starts_with("In a future release, --detach=false")
            && *line != "exit status 1"
    });
    let lines = lines.map(|line| match line.rsplit_once("  ") {
        Some((before, _)) if has_orchestrators => before,
        _ => line,
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Gives the ports in `docker ps` one form and order: client 20.10 writes `:::80` for `[::]:80`.
fn with_uniform_ports(text: &str) -> String {
    let normalize = |cell: &str| {
        if !cell.starts_with("0.0.0.0:") {
            return cell.to_owned();
        }
        let mut ports: Vec<String> = cell
            .split(", ")
            .map(|it| it.replace(":::", "[::]:"))
            .collect();
        ports.sort();
        ports.join(", ")
    };
    text.split("  ")
        .map(normalize)
        .collect::<Vec<_>>()
        .join("  ")
}

/// Gives "not found" errors of all engine and client versions the same form, and drops a field that
/// old ones lack.
fn with_uniform_not_found(text: &str) -> String {
    let text = text.replace(r#","NoNewPrivileges":false"#, "");
    let lines = text.lines().map(|line| {
        let line = line.strip_prefix("Status: ").unwrap_or(line);
        let line = line.strip_suffix(", Code: 1").unwrap_or(line);
        for kind in ["node", "service", "network", "secret", "config"] {
            if let Some((before, name)) = split_not_found(line, kind) {
                return format!("{before}<no such {kind}: {name}>");
            }
        }
        line.to_owned()
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Splits the error for a missing object into the text before it and the name of the object.
fn split_not_found<'t>(line: &'t str, kind: &str) -> Option<(&'t str, &'t str)> {
    let prefix = format!("Error response from daemon: {kind} ");
    if let Some((before, from_name)) = line.split_once(&prefix)
        && let Some(name) = from_name.strip_suffix(" not found")
    {
        return Some((before, name));
    }

    // Older versions say "no such".
    ["Error: No", "Error: no", "no"]
        .iter()
        .find_map(|no| line.split_once(&format!("{no} such {kind}: ")))
}

/// Removes the usage help from an error of the client, and unifies wording that differs between
/// versions.
fn with_uniform_wording(text: &str) -> String {
    text.lines()
        .filter(|line| !line.is_empty())
        .take_while(|line| !begins_usage_help(line))
        .map(with_uniform_misuse)
        .filter(|line| !line.ends_with("invalid network config:"))
        .map(|line| with_uniform_input_error(&line))
        .map(|line| line.replace("Manage services", "Manage Swarm services"))
        .collect::<Vec<_>>()
        .join("\n")
}

fn begins_usage_help(line: &str) -> bool {
    line.starts_with("See 'docker ")
        || (line.starts_with("Usage:  docker ") && !line.ends_with(" COMMAND"))
        || (line.starts_with("Run 'docker ") && line.ends_with("for more information"))
}

/// Removes the client's prefix from a line, and the punctuation of the error for missing arguments.
fn with_uniform_misuse(line: &str) -> String {
    let line = line.strip_prefix("docker: ").unwrap_or(line);
    match line.split_once(" requires at least ") {
        Some((command, count)) => format!(
            "{} requires at least {}",
            command.trim_matches(['"', '\'']),
            count.trim_end_matches('.')
        ),
        None => line.to_owned(),
    }
}

/// Gives the errors for invalid values and unreadable files one form.
fn with_uniform_input_error(line: &str) -> String {
    // The first letter is left out, so that both its cases match.
    if let Some(at) = line.find("nvalid subnet ") {
        let range = line[at..].split([' ', ':']).nth(2).unwrap_or_default();
        format!("<invalid subnet {range}>")
    } else if line.contains("reading ")
        && let Some((_, file)) = line.rsplit_once(": open ")
    {
        format!("<cannot read {file}>")
    } else {
        line.replace("Invalid ", "invalid ")
    }
}

fn without_hints(text: &str) -> String {
    let lines = text.lines().filter(|line| !line.starts_with("hint: "));
    lines.collect::<Vec<_>>().join("\n")
}

/// Removes the progress lines of an update.
pub(crate) fn without_progress(text: &str) -> String {
    let lines = text.lines().filter(|line| !is_progress(line)).map(|line| {
        if line.starts_with("verify: Service ") && line.ends_with(" converged") {
            "verify: Service converged"
        } else {
            line
        }
    });
    lines.collect::<Vec<_>>().join("\n")
}

fn is_progress(line: &str) -> bool {
    const PREFIXES: [&str; 4] = [
        "overall progress:",
        "verify: Waiting",
        "job progress:",
        "active tasks:",
    ];
    if PREFIXES.iter().any(|prefix| line.starts_with(prefix)) {
        return true;
    }

    // The line of a task is labelled with its number, as in `1/3`, or with the id of its node.
    let label = line.split(':').next().unwrap_or_default();
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    match label.split_once('/') {
        Some((number, count)) => is_number(number) && is_number(count),
        None => label == "<id>" && line.contains(": "),
    }
}

/// Removes each section `TLS Info:`, whose last line has the issuer's key.
pub(crate) fn without_certificates(text: &str) -> String {
    let mut kept = Vec::new();
    let mut is_in_section = false;
    for line in text.lines() {
        if line == "TLS Info:" {
            is_in_section = true;
        } else if !is_in_section {
            kept.push(line);
        } else if line.starts_with(" Issuer Public Key:") {
            is_in_section = false;
        }
    }
    kept.join("\n")
}

/// Removes duplicate ports from the last column of a task list.
fn with_ports_once(text: &str) -> String {
    let lines = text.lines().map(|line| {
        let Some((before, ports)) = line.rsplit_once("  ") else {
            return line.to_owned();
        };
        if !ports.starts_with("*:") {
            return line.to_owned();
        }

        let mut distinct: Vec<&str> = Vec::new();
        for port in ports.split(',') {
            if !distinct.contains(&port) {
                distinct.push(port);
            }
        }
        format!("{before}  {}", distinct.join(","))
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// The lines in which two texts differ. `None` if the texts are equal.
fn difference(what: &str, expected: &str, actual: &str) -> Option<Difference> {
    if expected == actual {
        return None;
    }

    let lines_only_in = |text: &str, other: &str| {
        let lines = text
            .lines()
            .filter(|line| !other.lines().any(|other_line| other_line == *line));
        lines.collect::<Vec<_>>().join("\n")
    };
    let mut shown_expected = lines_only_in(expected, actual);
    let mut shown_actual = lines_only_in(actual, expected);
    if shown_expected.is_empty() && shown_actual.is_empty() {
        // Only the order or the number of the lines differs, so show both texts whole.
        expected.clone_into(&mut shown_expected);
        actual.clone_into(&mut shown_actual);
    }

    Some(Difference {
        what: what.to_owned(),
        expected: shown_expected,
        actual: shown_actual,
    })
}

/// Masks join tokens. Recordings have placeholders instead.
fn mask_tokens(line: &str) -> String {
    let words = line.split(' ').map(|word| {
        let is_token = word.starts_with("SWMTKN-1-") && word.len() > PARTIAL_TOKEN_LENGTH_MAX;
        if is_token || word.starts_with("SWMTKN-1-<") || word.starts_with("{token:") {
            "<token>"
        } else {
            word
        }
    });
    words.collect::<Vec<_>>().join(" ")
}

fn is_base36(word: &str) -> bool {
    let is_digit = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    word.bytes().all(is_digit)
}

fn is_id(word: &str) -> bool {
    word.len() == ID_LENGTH && is_base36(word)
}

/// Replaces alphanumeric words. The function gets each word and its position in the text.
fn mask_words(text: &str, replacement: impl Fn(&str, usize) -> Option<&'static str>) -> String {
    let is_word_char = |c: char| c.is_ascii_alphanumeric();
    let mut masked = String::new();
    let mut remaining = text;
    while let Some(start) = remaining.find(is_word_char) {
        masked.push_str(&remaining[..start]);
        remaining = &remaining[start..];

        let position = text.len() - remaining.len();
        let end = remaining.find(|c| !is_word_char(c));
        let (word, after_word) = remaining.split_at(end.unwrap_or(remaining.len()));
        masked.push_str(replacement(word, position).unwrap_or(word));
        remaining = after_word;
    }
    masked + remaining
}

/// Masks the age in the status of a container: `Up 3 seconds`.
fn mask_uptime(line: &str) -> String {
    let Some((before, from_age)) = line.split_once(" Up ") else {
        return line.to_owned();
    };
    // The age ends with its column, or before the health in brackets.
    let end = ["  ", " ("]
        .iter()
        .filter_map(|next| from_age.find(next))
        .min();
    format!(
        "{before} Up <age>{}",
        &from_age[end.unwrap_or(from_age.len())..]
    )
}

/// Masks ages such as `3 seconds ago`, and timestamps.
fn mask_times(line: &str) -> String {
    let mut line = line.to_owned();
    for unit in ["second", "minute", "hour"] {
        for ending in [format!(" {unit}s ago"), format!(" {unit} ago")] {
            while let Some(end) = line.find(&ending) {
                let start = strip_amount(&line[..end]).len();
                line.replace_range(start..end + ending.len(), "<age>");
            }
        }
    }
    mask_moments(&line)
}

/// Removes the amount of an age, in words or in digits, from the end of a text.
fn strip_amount(text: &str) -> &str {
    const VAGUE_AMOUNTS: [&str; 5] = [
        "Less than a",
        "About a",
        "About an",
        "less than a",
        "about a",
    ];
    VAGUE_AMOUNTS
        .iter()
        .find_map(|amount| text.strip_suffix(amount))
        .unwrap_or_else(|| text.trim_end_matches(|c: char| c.is_ascii_digit()))
}

/// Masks timestamps such as `2026-01-01T10:00:00.123456789Z` and `2026-01-01 10:00:00.1 +0000 utc`.
fn mask_moments(line: &str) -> String {
    let is_time_char = |c: char| c.is_ascii_digit() || "-:.TZ+".contains(c);
    let words = line.split_inclusive(|c: char| !is_time_char(c));
    let mut masked = String::new();
    for word in words {
        let candidate = word.trim_end_matches(|c: char| !is_time_char(c));
        if is_date_or_time(candidate) {
            masked.push_str("<time>");
            masked.push_str(&word[candidate.len()..]);
        } else {
            masked.push_str(word);
        }
    }
    masked
}

/// Whether a word has the separators of a date or a time, and at least the length and the digits of
/// `10:00:00`.
fn is_date_or_time(word: &str) -> bool {
    let digit_count = word.bytes().filter(u8::is_ascii_digit).count();
    let has_separators = word.matches(':').count() == 2 || word.matches('-').count() == 2;
    word.len() >= 8 && digit_count >= 6 && has_separators
}

/// Shortens several spaces to two, and removes those at the end.
fn narrow(line: &str) -> String {
    let mut narrowed = String::new();
    let mut blanks = 0;
    for c in line.trim_end().chars() {
        if c == ' ' {
            blanks += 1;
            if blanks > 2 {
                continue;
            }
        } else {
            blanks = 0;
        }
        narrowed.push(c);
    }
    narrowed
}

#[cfg(test)]
mod tests {
    use super::mask;

    #[test]
    fn what_differs_from_run_to_run_is_taken_out() {
        let line = "u1i4gbz8wuyg   web.2     app:1     swarm-worker1   Running         Running 1 \
                    second ago             ";
        assert_eq!(
            mask(line),
            "<id>  web.2  app:1  swarm-worker1  Running  Running <age>"
        );
        assert_eq!(mask("Started 5 seconds ago"), "Started <age>");
        assert_eq!(mask("Shutdown About a minute ago"), "Shutdown <age>");
        assert_eq!(mask("Shutdown Less than a second ago"), "Shutdown <age>");
        assert_eq!(
            mask(r#"{"State":"completed","StartedAt":"2026-10-01T10:11:12.3456Z"}"#),
            r#"{"State":"completed","StartedAt":"<time>"}"#
        );
        assert_eq!(mask("id p7q6prva0y4qxuypd9cq1j0iz."), "id <id>.");
        assert_eq!(mask("10.99.0.11"), "10.99.0.11");
        assert_eq!(
            mask("No such container: web.3.4kh6…"),
            "No such container: web.3.<id>…"
        );
        assert_eq!(
            mask("No such container: web.3…"),
            "No such container: web.3…"
        );
    }
}
