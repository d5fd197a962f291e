//! Translates the errors of Engine 20.10 to those of 28.2.2, so that everything else has to be
//! equal.

use super::{Findings, Recording, Step};
use crate::Difference;
use crate::known::{DOT_SOURCE, ENGINE_WORDING};

/// What 20.10 says, and what 28.2.2 says. The rule names the source of each.
const WORDINGS: [(&str, &str); 6] = [
    (
        "daemon: Could not attach",
        "daemon: failed to set up container networking: Could not attach",
    ),
    ("not manually attachable.", "not manually attachable"),
    (" default {", " bridge {"),
    ("Range of CPUs is from", "range of CPUs is from"),
    (
        "container cannot be disconnected from host network or connected to host network",
        "cannot connect container to host network - container must be created in host network mode",
    ),
    (
        "starting container failed: driver failed",
        "starting container failed: failed to set up container networking: driver failed",
    ),
];
/// The characters of an error that a task list shows without `--no-trunc`.
const TRUNCATED_LENGTH: usize = 29;

/// Returns a recording in the words of 28.2.2, with a known difference for each replaced text.
pub(super) fn translate(recorded: &Recording) -> (Recording, Findings) {
    let mut recording = recorded.clone();
    let mut findings = Findings::default();
    let mut apply = |old: &str, new: &str, rule| {
        if replace(&mut recording, old, new)
            && let Some(difference) = Difference::between("wording", old, new)
        {
            findings.explain(difference, rule);
        }
    };

    for (old, new) in WORDINGS {
        apply(old, new, &ENGINE_WORDING);
        if let (Some(old), Some(new)) = (old.get(..TRUNCATED_LENGTH), new.get(..TRUNCATED_LENGTH)) {
            apply(&format!("{old}…"), &format!("{new}…"), &ENGINE_WORDING);
        }
    }

    if recorded.cli.starts_with("20.") {
        apply("type=bind,source=./", "type=bind,source=", &DOT_SOURCE);
        apply(
            "must be an absolute path: ./",
            "must be an absolute path: ",
            &DOT_SOURCE,
        );
    }
    (recording, findings)
}

/// Replaces a text in commands, their output and the errors of tasks. Returns whether it was there.
fn replace(recording: &mut Recording, old: &str, new: &str) -> bool {
    let changes = recording
        .tasks
        .iter_mut()
        .flat_map(|task| &mut task.changes);
    let mut texts: Vec<&mut String> = changes.map(|change| &mut change.err).collect();
    for step in &mut recording.steps {
        if let Step::Command {
            line,
            stdout,
            stderr,
            ..
        } = step
        {
            texts.extend([line, stdout, stderr]);
        }
    }

    texts.retain(|text| text.contains(old));
    for text in &mut texts {
        **text = text.replace(old, new);
    }
    !texts.is_empty()
}
