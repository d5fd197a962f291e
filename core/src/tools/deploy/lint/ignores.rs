//! Finds the comments `# swarmlab: ignore KIND` that name no kind, or accept nothing.

use super::deploy::{DeployedStack, LoneStack};
use crate::base::diagnostic::nearest;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::state::message::finding as message;
use crate::tools::deploy::project::ignores::IgnoredKind;
use crate::tools::deploy::project::lint_kinds::reported_kinds;

/// Fails if a comment names a kind that does not exist, since its author believes that it accepts
/// something.
pub(super) fn refuse_unknown_kinds(stack: &LoneStack) -> Result<(), String> {
    let Some(IgnoredKind { word, place, .. }) = stack
        .project
        .ignored_kinds()
        .into_iter()
        .find(|it| FindingKind::named(it.word).is_none())
    else {
        return Ok(());
    };

    let problem = if word.is_empty() {
        "the comment has to name what it ignores, as in `# swarmlab: ignore local-volume`"
            .to_owned()
    } else if let Some(similar) = nearest(word, reported_kinds().map(FindingKind::as_str)) {
        format!("there is no kind of finding `{word}`; did you mean `{similar}`?")
    } else {
        format!("there is no kind of finding `{word}`; `swarmlab diagnostic` lists them")
    };
    let line = place.line.unwrap_or(1);
    Err(format!("{}:{line}: {problem}", place.file))
}

/// Returns a warning for each comment that accepts nothing. Of a stack that does not run, only the
/// refusal is known.
pub(super) fn unused(stack: &DeployedStack, findings: &[RatedFinding]) -> Vec<RatedFinding> {
    stack
        .lone
        .project
        .ignored_kinds()
        .into_iter()
        .filter(|ignored| stack.swarm.is_ok() || ignored.word == FindingKind::Refused.as_str())
        .filter(|ignored| !findings.iter().any(|it| ignored.accepts(it)))
        .map(|ignored| {
            let message = message::unused_ignore(ignored.word);
            let finding = SwarmFinding::new(FindingKind::UnusedIgnore, "", message);
            RatedFinding::from(finding).at(Some(ignored.place))
        })
        .collect()
}
