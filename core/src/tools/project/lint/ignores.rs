//! The comments that accept a finding: `# swarmlab: ignore KIND[, KIND]... [REASON]`.

use super::deploy::{DeployedStack, LoneStack};
use super::reported_kinds;
use crate::base::diagnostic::nearest;
use crate::docker::compose::{self, StackOutline};
use crate::run::report::document::FileLocation;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::state::message::finding as message;
use crate::tools::project::ProjectFacts;

const MARKER: &str = "swarmlab:";

/// One kind that a comment names.
struct IgnoredKind<'s> {
    word: &'s str,
    reason: &'s str,
    place: FileLocation,
    /// The services that it is about, by their names in the swarm.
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

fn read(stack: &LoneStack) -> Vec<IgnoredKind<'_>> {
    let (deployment, mut all) = (stack.deployment(), Vec::new());
    let files = deployment
        .files
        .iter()
        .filter_map(|it| Some((it, stack.project.files.get(it)?)));
    for (path, text) in files.filter(|it| it.1.contains(MARKER)) {
        for comment in StackOutline::of(text).comments_with(text, MARKER) {
            let mut parts = comment.text.split('#').map(str::trim);
            let Some(mut rest) =
                parts.find_map(|it| it.strip_prefix(MARKER)?.trim_start().strip_prefix("ignore"))
            else {
                continue;
            };
            let mut words = Vec::new();
            loop {
                let start = rest.trim_start();
                let (word, after) =
                    start.split_at(start.find([' ', '\t', ',', ':']).unwrap_or(start.len()));
                words.push(word);
                rest = after.trim_start_matches(',');
                if rest.len() == after.len() {
                    break;
                }
            }
            all.extend(words.into_iter().map(|word| {
                IgnoredKind {
                    word,
                    reason: rest.trim_start_matches([' ', '\t', ':', '-']),
                    place: stack.place(path, comment.line),
                    services: comment
                        .services
                        .iter()
                        .map(|it| compose::scoped(&deployment.stack, it))
                        .collect(),
                }
            }));
        }
    }
    all
}

/// Fails if a comment names a kind that does not exist, since its author believes that it accepts
/// something.
pub(super) fn refuse_unknown_kinds(stack: &LoneStack) -> Result<(), String> {
    let Some(IgnoredKind { word, place, .. }) = read(stack)
        .into_iter()
        .find(|it| FindingKind::named(it.word).is_none())
    else {
        return Ok(());
    };
    let what = match (
        word,
        nearest(word, reported_kinds().map(FindingKind::as_str)),
    ) {
        ("", _) => {
            "the comment has to name what it ignores, as in `# swarmlab: ignore local-volume`"
                .to_owned()
        }
        (_, Some(meant)) => {
            format!("there is no kind of finding `{word}`; did you mean `{meant}`?")
        }
        (_, None) => {
            format!("there is no kind of finding `{word}`; `swarmlab diagnostic` lists them")
        }
    };
    Err(format!(
        "{}:{}: {what}",
        place.file,
        place.line.unwrap_or(1)
    ))
}

/// Returns the findings, with a reason on each that a comment or the owner's facts accept.
pub(super) fn accepted(stack: &LoneStack, mut findings: Vec<RatedFinding>) -> Vec<RatedFinding> {
    for kind in stack.project.facts.iter().flat_map(|it| &it.ignore) {
        for finding in findings.iter_mut().filter(|it| it.kind == *kind) {
            finding.accepted = Some(format!("{} ignores it", ProjectFacts::FILE_NAME));
            finding.fails = false;
        }
    }

    for ignored in read(stack) {
        for finding in findings.iter_mut().filter(|it| ignored.accepts(it)) {
            let reason = Some(ignored.reason).filter(|it| !it.is_empty());
            finding.accepted = Some(reason.unwrap_or("a comment ignores it").to_owned());
            finding.fails = false;
        }
    }
    findings
}

/// Returns a warning for each comment that accepts nothing. Of a stack that does not run, only the
/// refusal is known.
pub(super) fn unused(stack: &DeployedStack, findings: &[RatedFinding]) -> Vec<RatedFinding> {
    let known = read(&stack.lone)
        .into_iter()
        .filter(|it| stack.swarm.is_ok() || it.word == FindingKind::Refused.as_str());
    let unused = known.filter(|ignored| !findings.iter().any(|it| ignored.accepts(it)));
    let findings = unused.map(|it| {
        let finding = SwarmFinding::new(
            FindingKind::UnusedIgnore,
            "",
            message::unused_ignore(it.word),
        );
        RatedFinding::from(finding).at(Some(it.place))
    });
    findings.collect()
}
