//! Messages are not data: the core decides from typed values, and makes its words last.

const MESSAGE_MODULE: &str = "core/src/state/message/";

/// A way to look into a message.
struct MessageAccess {
    spellings: &'static [&'static str],
    /// The files below `core/src` that may have these spellings.
    allowed: &'static [&'static str],
}

const ACCESSES: [MessageAccess; 2] = [
    MessageAccess {
        spellings: &[
            ".code()",
            ".arg(",
            ".args()",
            "Message::code",
            "Message::arg",
            "== message::",
            "!= message::",
            "== Some(message::",
            "!= Some(message::",
        ],
        allowed: &[
            // Stored runs only have the messages of their facts.
            "tools/what_if/sweep/stored_value.rs",
            // Its codes are those of diagnostics.
            "base/yaml/decode.rs",
        ],
    },
    MessageAccess {
        spellings: &["phrasing()", "phrasing)"],
        // These fold the lines of a report that would read alike.
        allowed: &[
            "run/report/verdict/ranking.rs",
            "tools/deploy/lint/report.rs",
            "tools/what_if/variants/table/causes.rs",
        ],
    },
];

/// The violations in a file.
pub(super) fn findings(name: &str, text: &str) -> Vec<String> {
    let Some(path) = name.strip_prefix("core/src/") else {
        return Vec::new();
    };
    if !super::is_rust_file(name) || name.starts_with(MESSAGE_MODULE) {
        return Vec::new();
    }

    let forbidden = ACCESSES
        .iter()
        .filter(|access| !access.allowed.contains(&path))
        .flat_map(|access| access.spellings);

    let mut violations = Vec::new();
    for (index, line) in text.lines().enumerate() {
        if super::is_code(line)
            && let Some(spelling) = forbidden.clone().find(|it| line.contains(*it))
        {
            violations.push(format!(
                "{name}:{}: {spelling}: decide from a typed value, not from a message",
                index + 1
            ));
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_readers_of_stored_results_look_into_messages() {
        let count_in = |name| findings(name, "let sent = value.arg(name);").len();
        assert_eq!(
            count_in("core/src/tools/what_if/variants/table/causes.rs"),
            1
        );
        assert_eq!(count_in("core/src/tools/what_if/sweep/stored_value.rs"), 0);
        assert_eq!(count_in("core/src/state/message/wording.rs"), 0);
    }
}
