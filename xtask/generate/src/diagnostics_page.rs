//! The reference page of all diagnostics.

use std::fmt::Write as _;

use swarmlab_core::internal::diagnostic::{Code, Severity};

const INTRODUCTION: &str = "\
# Diagnostics

<!-- Written by `cargo xtask generate`. -->

All errors and warnings about scenarios. Codes that start with `E` are errors: the file is rejected.
Codes that start with `W` are warnings. The meaning of a code never changes. `swarmlab diagnostic E0003` prints the same text.
";

pub(super) fn text() -> String {
    let mut text = INTRODUCTION.to_owned();
    for (severity, title) in [(Severity::Error, "Errors"), (Severity::Warning, "Warnings")] {
        let _ = writeln!(text, "\n## {title}");
        for code in Code::ALL.iter().filter(|code| code.severity() == severity) {
            let title = code.title().trim_end_matches('.');
            let _ = writeln!(text, "\n### {code}: {title}\n\n{}", code.explanation());
        }
    }
    text
}
