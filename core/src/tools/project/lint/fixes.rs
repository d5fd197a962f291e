//! Tests fixes as their user would: it types them into the files, and lints those again.
//!
//! A fix is kept if its mistake is gone, no other is new, the running stack takes it without harm,
//! and the changed service still gets through an update and a drain. Fixes of different services
//! are tried together, and only apart if that fails.

use super::deploy::{DeployedStack, LoneStack};
use super::neighbours::CrossStackContext;
use super::{FixedFile, LintOptions, Weakness, redeploy, weakness};
use crate::base::collections::FlatMap;
use crate::docker::compose;
use crate::run::report::finding::{Advice, FindingKind, RatedFinding, StackEdit};
use crate::run::report::verdict::Verdict;
use crate::shell::absolute;
use crate::tools::remedy::{ProposedFix, RestartRisk, TrialCluster, updates_and_drains};

/// A change, and the mistake that it is meant to remove.
type FixAttempt = (Weakness, Advice);

/// A version of a stack's files.
struct StackVersion<'s> {
    /// None for the files as they were given.
    edited: Option<DeployedStack>,
    given: &'s DeployedStack,
    mistakes: Vec<RatedFinding>,
    /// The changes that have led to it.
    fixes: Vec<FixAttempt>,
    /// Whether the fixes are applied together, and not chosen one by one.
    is_for_patch: bool,
}

/// Tests fixes for the mistakes among `findings`, and notes each on the findings that it removes.
/// Returns the files with all of them.
pub(super) fn test(
    stack: &DeployedStack,
    findings: &mut [RatedFinding],
    options: &LintOptions,
) -> Vec<FixedFile> {
    test_selected(stack, findings, options, None)
}

/// Like [`test()`], but looks for the fix of `only` one mistake, if that is given.
pub(super) fn test_selected(
    stack: &DeployedStack,
    findings: &mut [RatedFinding],
    options: &LintOptions,
    only: Option<&Weakness>,
) -> Vec<FixedFile> {
    if !findings.iter().any(|it| it.fails) {
        return Vec::new();
    }

    let is_meant = &|mistake: &Weakness| only.is_none_or(|it| it == mistake);
    let mut version = StackVersion {
        edited: None,
        given: stack,
        mistakes: mistakes(stack),
        fixes: Vec::new(),
        is_for_patch: only.is_none(),
    };
    let (mut rejected, mut has_changed) = (Vec::new(), false);
    loop {
        let attempts = version.attempts(is_meant, &rejected);
        // A success may have cleared the way for a change that has failed. Each removes a mistake,
        // so this ends.
        if attempts.is_empty() && has_changed && !rejected.is_empty() {
            (rejected, has_changed) = (Vec::new(), false);
        } else if attempts.is_empty() {
            break;
        }
        let mut batches = vec![&attempts[..]];
        while let Some(batch) = batches.pop().filter(|it| !it.is_empty()) {
            let edited = version.edited_by(batch, options);
            let futile = edited
                .as_ref()
                .map(|it| it.still_looping(batch))
                .unwrap_or_default();
            if !futile.is_empty() {
                rejected.extend(futile);
                break;
            }

            match (
                edited.and_then(|it| version.fixed(it, batch, options)),
                batch,
            ) {
                (Some(fixed), _) => {
                    (version, has_changed) = (fixed, true);
                    // The other attempts were worked out for the files before this change.
                    break;
                }
                (None, [one]) => rejected.push(one.clone()),
                (None, _) => batches.extend(<[_; 2]>::from(batch.split_at(batch.len() / 2))),
            }
        }
    }
    for finding in findings
        .iter_mut()
        .filter(|it| it.fails && !version.has(&weakness(it)))
    {
        let own = weakness(finding);
        let exact = version.fixes.iter().find(|it| it.0 == own);
        let advice = exact.or(version.fixes.iter().find(|it| it.0.1 == own.1));
        if let (Some(review), Some((_, advice))) = (
            &mut finding.review,
            advice.filter(|_| own.0 != FindingKind::Route),
        ) {
            review.change = Some(advice.clone());
        }
    }
    let (old, new) = (&stack.lone.project, &version.stack().lone.project);
    let files = stack.lone.deployment().files.iter().filter_map(|path| {
        let texts = (old.files.get(path)?.clone(), new.files.get(path)?.clone());
        (texts.0 != texts.1).then(|| FixedFile {
            path: old.relative(path),
            old: texts.0,
            new: texts.1,
        })
    });
    files.collect()
}

fn mistakes(stack: &DeployedStack) -> Vec<RatedFinding> {
    let mut found = stack.findings(&mut Verdict::empty(), CrossStackContext::default());
    found.retain(|it| it.fails);
    found
}

impl StackVersion<'_> {
    fn stack(&self) -> &DeployedStack {
        self.edited.as_ref().unwrap_or(self.given)
    }

    fn has(&self, meant: &Weakness) -> bool {
        self.mistakes.iter().any(|it| weakness(it) == *meant)
    }

    /// Whether a fix may be offered. A patch is piped into git unread, so it must risk no data. A
    /// single fix is shown with its costs.
    fn may_offer(&self, fix: &ProposedFix, finding: &RatedFinding) -> bool {
        match fix.restart_risk {
            None => true,
            // Without a volume, a database that exits has never had any data.
            Some(RestartRisk::NoVolume) if finding.kind == FindingKind::Exits => true,
            Some(_) => !self.is_for_patch,
        }
    }

    /// Whether this version can be deployed over the files as they were given.
    fn is_harmless(&self) -> bool {
        let commands: Vec<&str> = self
            .fixes
            .iter()
            .filter_map(|(_, advice)| advice.preparation.as_deref())
            .collect();
        let running = self.given.swarm.as_ref();
        running.is_ok_and(|it| redeploy::is_harmless(it, &commands, &self.stack().lone))
    }

    /// Returns the next change to try for each service that has one of the selected mistakes.
    fn attempts(
        &self,
        is_meant: &dyn Fn(&Weakness) -> bool,
        rejected: &[FixAttempt],
    ) -> Vec<FixAttempt> {
        let Ok(deployed) = &self.stack().swarm else {
            return Vec::new();
        };
        let (review, verdict) = (self.stack().review(deployed), Verdict::empty());
        let cluster = TrialCluster {
            input: &review,
            scenario: &deployed.cluster,
            settled: &deployed.simulation,
            before: deployed.simulation.swarm(),
            verdict: &verdict,
        };
        let mut attempts: FlatMap<&str, FixAttempt> = FlatMap::new();
        for finding in self.mistakes.iter().filter(|it| is_meant(&weakness(it))) {
            // Of the databases that share their data, one can keep it.
            let key = if finding.kind == FindingKind::SharedData {
                ""
            } else {
                &finding.subject.name
            };
            if attempts.contains_key(key)
                || attempts.values().any(|it| it.0.1 == finding.subject.name)
            {
                continue;
            }
            let mut all = cluster
                .proposals(finding)
                .into_iter()
                .filter(|fix| self.may_offer(fix, finding))
                .map(|fix| (weakness(finding), fix.advice));
            attempts.extend(all.find(|it| !rejected.contains(it)).map(|it| (key, it)));
        }
        attempts.into_values().collect()
    }

    /// Returns the attempts that have not ended their restart loop. The fixes of other services are
    /// not to blame for that, so these attempts need no deployment of their own.
    fn still_looping(&self, attempts: &[FixAttempt]) -> Vec<FixAttempt> {
        attempts
            .iter()
            .filter(|(mistake, _)| mistake.0 == FindingKind::Loop && self.has(mistake))
            .cloned()
            .collect()
    }

    /// Returns `next`, the version with these changes, if they pass. A mistake that only shows with
    /// them has to go as well, as when a service can run for the first time.
    fn fixed(
        &self,
        mut next: Self,
        attempts: &[FixAttempt],
        options: &LintOptions,
    ) -> Option<Self> {
        let is_new = |it: &Weakness| !self.has(it);
        if next.mistakes.iter().any(|it| is_new(&weakness(it))) {
            let more = Some(next.attempts(&is_new, &[])).filter(|it| !it.is_empty())?;
            next = next.edited_by(&more, options)?;
            next.fixes.truncate(self.fixes.len() + attempts.len());
            for ((_, service), advice) in more {
                let mut causes = next.fixes[self.fixes.len()..].iter_mut();
                let (_, cause) = causes.find(|it| it.0.1 == service)?;
                cause.what = format!("{}, and {}", cause.what, advice.what);
                cause.preparation = cause.preparation.take().or(advice.preparation);
                cause.edits.extend(advice.edits);
                cause.costs.extend(advice.costs);
                cause.assumes = [cause.assumes.take(), advice.assumes]
                    .into_iter()
                    .flatten()
                    .reduce(|first, second| format!("{first}, and that {second}"));
            }
        }
        let [before, after] =
            [self, &next].map(|it| it.stack().swarm.as_ref().ok().map(|it| &it.simulation));
        let (before, after) = before.zip(after)?;
        let is_cured = |((kind, service), _): &FixAttempt| {
            !next.has(&(*kind, service.clone()))
                && (updates_and_drains(after, service)
                    || *kind != FindingKind::UpdateStuck && !updates_and_drains(before, service))
        };
        let adds_mistake = next.mistakes.iter().any(|it| is_new(&weakness(it)));
        (!adds_mistake && attempts.iter().all(is_cured) && next.is_harmless()).then_some(next)
    }

    fn edited_by(&self, attempts: &[FixAttempt], options: &LintOptions) -> Option<Self> {
        let mut lone = self.stack().lone.clone();
        let edits = attempts.iter().flat_map(|it| &it.1.edits);
        let edits: Vec<_> = edits
            .map(|it| StackEdit {
                yaml: lone.with_variables(&it.yaml),
                ..it.clone()
            })
            .collect();
        let mut files = lone.project.edited_files(&edits)?;

        for (_, advice) in attempts {
            let edit = advice.edits.first()?;
            let lines = comment_lines(advice, &lone);
            let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
            let text = compose::comment_on(files.get(&edit.file)?, edit.path.get(1)?, &lines)?;
            files.insert(edit.file.clone(), text);
        }

        for (file, text) in files {
            lone.project
                .give(&absolute(&lone.project.folder, &file), text);
        }
        let edited = DeployedStack::of(lone, options);
        Some(Self {
            mistakes: mistakes(&edited),
            edited: Some(edited),
            given: self.given,
            fixes: [&self.fixes, attempts].concat(),
            is_for_patch: self.is_for_patch,
        })
    }
}

/// Returns what the reader of a patch has to know about a fix: what it costs and assumes, and what
/// to type before it is deployed.
fn comment_lines(advice: &Advice, stack: &LoneStack) -> Vec<String> {
    let costs = advice.costs.iter().map(|it| format!("Cost: {it}."));
    let assumption = advice
        .assumes
        .iter()
        .map(|it| format!("This assumes that {it}."));
    let mut lines: Vec<String> = costs.chain(assumption).collect();
    if lines.is_empty() && advice.preparation.is_none() {
        return lines;
    }

    lines.insert(0, format!("Fix: {}.", advice.what));
    for line in &mut lines {
        // A line break in a quoted path would end the comment.
        *line = stack.as_written(line).replace(char::is_whitespace, " ");
    }

    if let Some(command) = &advice.preparation {
        lines.push("Before you deploy, run:".to_owned());
        lines.push(command.clone());
        lines.extend(advice.label_cautions());
    }
    lines
}
