//! The comments that accept a finding: `# swarmlab: ignore KIND[, KIND]... [REASON]`.

use super::deploy::{DeployedStack, LoneStack};
use crate::base::diagnostic::nearest;
use crate::docker::compose::{self, StackOutline};
use crate::run::report::document::FileLocation;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::state::message::finding as message;
use crate::tools::deploy::project::ProjectFacts;
use crate::tools::deploy::project::lint_kinds::reported_kinds;

const MARKER: &str = "swarmlab:";

/// One kind that a comment names.
struct IgnoredKind<'s> {
    word: &'s str,
    reason: &'s str,
    place: FileLocation,
    /// The services that the comment is about, by their names in the swarm.
    services: Vec<String>,
}

impl IgnoredKind<'_> {
    /// A comment also accepts the findings that are reported on its line, which may be in an
    /// anchor.
    fn accepts(&self, finding: &RatedFinding) -> bool {
        finding.kind.as_str() == self.word
            && (self.services.contains(&finding.subject.name)
                || finding.place.as_ref() == Some(&self.place))
    }
}

/// What follows `swarmlab: ignore` in a comment.
struct IgnoreDirective<'s> {
    kinds: Vec<&'s str>,
    reason: &'s str,
}

impl<'s> IgnoreDirective<'s> {
    fn parse(comment: &'s str) -> Option<Self> {
        let mut unread = comment.split('#').find_map(|part| {
            let after_marker = part.trim().strip_prefix(MARKER)?;
            after_marker.trim_start().strip_prefix("ignore")
        })?;

        // The list of kinds ends with the first word that no comma follows.
        let mut kinds = Vec::new();
        loop {
            unread = unread.trim_start();
            let word_end = unread.find([' ', '\t', ',', ':']).unwrap_or(unread.len());
            let (word, after) = unread.split_at(word_end);
            kinds.push(word);

            if !after.starts_with(',') {
                let reason = after.trim_start_matches([' ', '\t', ':', '-']);
                return Some(Self { kinds, reason });
            }
            unread = after.trim_start_matches(',');
        }
    }
}

/// Returns the kinds that the comments in a stack's files name.
fn ignored_kinds(stack: &LoneStack) -> Vec<IgnoredKind<'_>> {
    let deployment = stack.deployment();
    let marked_files = deployment
        .files
        .iter()
        .filter_map(|path| Some((path, stack.project.files.get(path)?)))
        .filter(|(_, text)| text.contains(MARKER));

    let mut ignored = Vec::new();
    for (path, text) in marked_files {
        for comment in StackOutline::parse(text).comments_with(text, MARKER) {
            let Some(directive) = IgnoreDirective::parse(comment.text) else {
                continue;
            };

            let services = comment
                .services
                .iter()
                .map(|name| compose::scoped(&deployment.stack, name));
            ignored.extend(directive.kinds.iter().map(|&word| IgnoredKind {
                word,
                reason: directive.reason,
                place: stack.place(path, comment.line),
                services: services.clone().collect(),
            }));
        }
    }
    ignored
}

/// Fails if a comment names a kind that does not exist, since its author believes that it accepts
/// something.
pub(super) fn refuse_unknown_kinds(stack: &LoneStack) -> Result<(), String> {
    let Some(IgnoredKind { word, place, .. }) = ignored_kinds(stack)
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

/// Returns the findings, with a reason on each that a comment or the owner's facts accept.
pub(super) fn mark_accepted(
    stack: &LoneStack,
    mut findings: Vec<RatedFinding>,
) -> Vec<RatedFinding> {
    for kind in stack.project.facts.iter().flat_map(|it| &it.ignore) {
        for finding in findings.iter_mut().filter(|it| it.kind == *kind) {
            finding.accepted = Some(format!("{} ignores it", ProjectFacts::FILE_NAME));
            finding.fails = false;
        }
    }

    for ignored in ignored_kinds(stack) {
        let reason = match ignored.reason {
            "" => "a comment ignores it",
            reason => reason,
        };
        for finding in findings.iter_mut().filter(|it| ignored.accepts(it)) {
            finding.accepted = Some(reason.to_owned());
            finding.fails = false;
        }
    }
    findings
}

/// Returns a warning for each comment that accepts nothing. Of a stack that does not run, only the
/// refusal is known.
pub(super) fn unused(stack: &DeployedStack, findings: &[RatedFinding]) -> Vec<RatedFinding> {
    ignored_kinds(&stack.lone)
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
