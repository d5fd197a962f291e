//! The reference page of all findings and assumptions.

use std::fmt::Write as _;

use swarmlab_core::internal::report::finding::FindingKind;
use swarmlab_core::internal::report::verdict::AssumptionKind;

const FINDINGS: &str = "\
# Findings and assumptions

<!-- Written by `cargo xtask generate`. -->

## Findings

Every command, `status`, the playground, Rust and Python use this list. [Rehearsals](../guides/your-stacks.md#rehearsals) says which findings
fail a command, and [CI](../guides/ci.md#accept-known-findings) how to accept one. An accepted entry may use any of the names in
brackets. The kinds up to `pitfall` are found in any run; the others belong to one question.

| kind | about | severity | what is wrong |
|---|---|---|---|
";

const ASSUMPTIONS: &str = "
## Assumptions

No image is run, so swarmlab has to assume what its programs do. A result has one line for each kind that it rests on.
`images.NAME` is [an image of the scenario](scenario.md#image).

| kind | assumed | state the fact with |
|---|---|---|
";

/// The text of the page: a table of the kinds of findings, and one of the kinds of assumptions.
pub(super) fn text() -> String {
    let mut text = FINDINGS.to_owned();
    for kind in FindingKind::ALL {
        // The first name is the kind's own.
        let aliases: Vec<String> = kind.names().skip(1).map(|it| format!("`{it}`")).collect();
        let aliases = if aliases.is_empty() {
            String::new()
        } else {
            format!(" ({})", aliases.join(", "))
        };
        let severity = match kind.severities() {
            [least, most] if least == most => most.to_string(),
            [least, most] => format!("{least} to {most}"),
        };

        // The column "about" has the name of the variant, such as `service` or `node`.
        let subject = format!("{:?}", kind.subject()).to_lowercase();
        let name = kind.as_str();
        let what_is_wrong = kind.about();
        let _ = writeln!(
            text,
            "| `{name}`{aliases} | {subject} | {severity} | {what_is_wrong} |"
        );
    }

    text += ASSUMPTIONS;
    for kind in AssumptionKind::ALL {
        let name = kind.as_str();
        let what = kind.what();
        let remedy = kind.remedy();
        let _ = writeln!(text, "| `{name}` | {what} | {remedy} |");
    }
    text
}
