//! Tests fixes as their user would: it types them into the files, and lints those again.
//!
//! A fix is kept if its mistake is gone, no other is new, the running stack takes it without harm,
//! and the changed service still gets through an update and a drain. Fixes of different services
//! are tried together, and only apart if that fails.

use super::deploy::{DeployedStack, LoneStack};
use super::neighbours::CrossStackContext;
use super::variables::FixSubject;
use super::{FixedFile, LintOptions, Weakness, redeploy, weakness};
use crate::base::collections::FlatMap;
use crate::docker::compose;
use crate::run::report::finding::{Advice, FindingKind, RatedFinding, StackEdit};
use crate::run::report::verdict::Verdict;
use crate::run::simulation::Simulation;
use crate::shell::absolute;
use crate::state::message::{Message, finding::hint, listed};
use crate::state::model::Service;
use crate::swarm::restart_risk::{RestartRisk, with_conditions};
use crate::tools::advice::remedy::{
    ProposedFix, TrialCluster, risk_of_waiting, updates_and_drains,
};

/// A change, and the mistake that it is meant to remove.
#[derive(Clone, PartialEq)]
pub(super) struct FixAttempt {
    mistake: Weakness,
    advice: Advice,
}

impl FixAttempt {
    /// Returns the fixes of a check that lint does not have, and that a patch may make. Whether a
    /// pin is safe is left to lint's own rules.
    pub(super) fn of_check(verdict: &Verdict) -> Vec<Self> {
        let changes = verdict.fixes.iter().flat_map(|plan| plan.changes());
        let attempts = changes.filter_map(|(service, id, advice)| {
            let finding = verdict.findings.iter().find(|it| it.id == id)?;
            let is_safe = !advice.may_lose_data && advice.preparation.is_none();
            let mistake = Weakness {
                subject: service?.to_owned(),
                ..weakness(finding)
            };
            (is_safe && !finding.is_mistake() && !advice.edits.is_empty()).then(|| Self {
                mistake,
                advice: advice.clone(),
            })
        });
        attempts.collect()
    }
}

/// The files of a stack with their tested fixes.
#[derive(Default)]
pub(super) struct StackPatch {
    pub(super) files: Vec<FixedFile>,
    fixes: Vec<FixAttempt>,
    /// The mistakes that the files no longer have.
    removed: Vec<Weakness>,
}

impl StackPatch {
    /// Whether the patch makes the change that a check advises for a finding of `service`, or
    /// removes that finding in another way.
    pub(super) fn covers(&self, service: &str, kind: FindingKind, advice: &Advice) -> bool {
        let mut fixes = self.fixes.iter().filter(|it| it.mistake.subject == service);
        let mut removed = self.removed.iter();
        fixes.any(|it| it.advice.stack_line == advice.stack_line)
            || removed.any(|it| it.subject == service && it.kind == kind)
    }
}

/// A change that has not been tested yet.
struct FixCandidate {
    attempt: FixAttempt,
    /// Why it is not known to be safe. A patch is piped into git unread, so it leaves such a change
    /// out. A single fix that only rests on a guess is shown with that assumption.
    patch_obstacle: Option<String>,
    /// The change after the conditions under which it is safe, if it may lose data. It is then only
    /// a hint, even by itself.
    conditional_hint: Option<Message>,
}

/// What a batch has at most one attempt for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum AttemptScope<'s> {
    /// All databases that share their data. One can keep it, so they are fixed one at a time.
    SharedData,
    Service(&'s str),
}

/// A version of a stack's files.
struct StackVersion<'s> {
    /// None for the files as they were given.
    edited: Option<DeployedStack>,
    original: &'s DeployedStack,
    mistakes: Vec<RatedFinding>,
    /// The changes that have led to this version.
    fixes: Vec<FixAttempt>,
    /// The fixes of a check, which follow those of the mistakes.
    of_check: &'s [FixAttempt],
    /// Whether the fixes are applied together, and not chosen one by one.
    is_for_patch: bool,
}

/// The result of [`StackVersion::bisect`].
struct BisectResult<'s> {
    /// The version with the batch that has passed, if one has.
    fixed: Option<StackVersion<'s>>,
    /// The attempts that were seen to fail by themselves.
    rejected: Vec<FixAttempt>,
}

/// Tests fixes for the mistakes among `findings`, and notes each on the findings that it removes.
/// Returns the files with all of them, and with those `of_check` that pass the same tests. Looks
/// for the fix of `only` one mistake, if that is given.
pub(super) fn test(
    stack: &DeployedStack,
    findings: &mut [RatedFinding],
    options: &LintOptions,
    only: Option<&Weakness>,
    of_check: &[FixAttempt],
) -> StackPatch {
    if of_check.is_empty() && !findings.iter().any(|it| it.fails) {
        return StackPatch::default();
    }

    let original = StackVersion {
        edited: None,
        original: stack,
        mistakes: mistakes(stack),
        fixes: Vec::new(),
        of_check,
        is_for_patch: only.is_none(),
    };
    let mut removed: Vec<Weakness> = original.mistakes.iter().map(weakness).collect();
    let fixed = original.fix_all(&|mistake| only.is_none_or(|it| it == mistake), options);
    removed.retain(|mistake| !fixed.has(mistake));

    let left_out = fixed.left_out_candidates();
    for finding in findings.iter_mut().filter(|it| it.fails) {
        let mistake = weakness(finding);
        let Some(review) = &mut finding.review else {
            continue;
        };
        if let Some(advice) = fixed.advice_against(&mistake) {
            review.change = Some(advice.clone());
        } else if let Some(candidate) = left_out.iter().find(|it| it.attempt.mistake == mistake) {
            let obstacle = candidate.patch_obstacle.as_ref();
            review.patch_obstacle = obstacle.map(|it| stack.lone.as_written(it));
            if candidate.conditional_hint.is_some() {
                finding.remedy.clone_from(&candidate.conditional_hint);
            }
        }
    }
    StackPatch {
        files: changed_files(&stack.lone, &fixed.stack().lone),
        fixes: fixed.fixes,
        removed,
    }
}

fn changed_files(original: &LoneStack, fixed: &LoneStack) -> Vec<FixedFile> {
    let paths = original.deployment().files.iter();
    paths
        .filter_map(|path| {
            let old = original.project.files.get(path)?;
            let new = fixed.project.files.get(path)?;
            (old != new).then(|| FixedFile {
                path: original.project.relative(path),
                old: old.clone(),
                new: new.clone(),
            })
        })
        .collect()
}

fn mistakes(stack: &DeployedStack) -> Vec<RatedFinding> {
    let mut findings = stack.rate(CrossStackContext::default()).findings;
    findings.retain(|it| it.fails);
    findings
}

impl<'s> StackVersion<'s> {
    fn stack(&self) -> &DeployedStack {
        self.edited.as_ref().unwrap_or(self.original)
    }

    fn has(&self, mistake: &Weakness) -> bool {
        self.mistakes.iter().any(|it| weakness(it) == *mistake)
    }

    fn has_new_mistake(&self, earlier: &Self) -> bool {
        self.mistakes.iter().any(|it| !earlier.has(&weakness(it)))
    }

    /// Applies fixes for the selected mistakes until no further one passes.
    fn fix_all(mut self, is_selected: &dyn Fn(&Weakness) -> bool, options: &LintOptions) -> Self {
        let mut rejected = Vec::new();
        let mut has_changed = false;
        loop {
            let attempts = self.next_attempts(is_selected, &rejected);
            if attempts.is_empty() {
                if !has_changed || rejected.is_empty() {
                    return self;
                }
                // A success may have cleared the way for a change that has failed. Each removes a
                // mistake, so this ends.
                rejected.clear();
                has_changed = false;
                continue;
            }

            let result = self.bisect(&attempts, options);
            rejected.extend(result.rejected);
            if let Some(fixed) = result.fixed {
                self = fixed;
                has_changed = true;
            }
        }
    }

    /// Tries the attempts together, and halves each batch that fails. Stops at the first batch that
    /// passes, or as soon as attempts are rejected for a remaining restart loop.
    fn bisect(&self, attempts: &[FixAttempt], options: &LintOptions) -> BisectResult<'s> {
        let mut rejected = Vec::new();
        let mut batches = vec![attempts];
        while let Some(batch) = batches.pop() {
            if let Some(edited) = self.apply_and_lint(batch, options) {
                let futile = edited.still_looping(batch);
                if !futile.is_empty() {
                    rejected.extend(futile);
                    break;
                }
                if let Some(fixed) = self.accept(edited, batch, options) {
                    // The other attempts were worked out for the files before this change.
                    return BisectResult {
                        fixed: Some(fixed),
                        rejected,
                    };
                }
            }

            if let [attempt] = batch {
                rejected.push(attempt.clone());
            } else {
                let (first_half, second_half) = batch.split_at(batch.len() / 2);
                batches.push(first_half);
                batches.push(second_half);
            }
        }
        BisectResult {
            fixed: None,
            rejected,
        }
    }

    /// Returns the change that has removed a mistake: its own fix, or else another of its service.
    /// A mistake in a route gets none.
    fn advice_against(&self, mistake: &Weakness) -> Option<&Advice> {
        if self.has(mistake) || mistake.kind == FindingKind::Route {
            return None;
        }

        let exact = self.fixes.iter().find(|fix| fix.mistake == *mistake);
        let of_service = self
            .fixes
            .iter()
            .find(|fix| fix.mistake.subject == mistake.subject);
        exact.or(of_service).map(|fix| &fix.advice)
    }

    /// Returns the changes against the remaining mistakes that are not known to be safe.
    fn left_out_candidates(&self) -> Vec<FixCandidate> {
        if self.mistakes.is_empty() {
            return Vec::new();
        }

        let mut candidates = self.candidates(&|_| true);
        candidates.retain(|it| self.leaves_out(it));
        candidates
    }

    fn leaves_out(&self, candidate: &FixCandidate) -> bool {
        candidate.conditional_hint.is_some()
            || self.is_for_patch && candidate.patch_obstacle.is_some()
    }

    /// Whether this version can be deployed over the files as they were given.
    fn is_harmless(&self) -> bool {
        let commands: Vec<&str> = self
            .fixes
            .iter()
            .filter_map(|fix| fix.advice.preparation.as_deref())
            .collect();
        let running = self.original.swarm.as_ref();
        running.is_ok_and(|it| redeploy::is_harmless(it, &commands, &self.stack().lone))
    }

    /// Returns the next change to try for each service that has one of the selected mistakes.
    fn next_attempts(
        &self,
        is_selected: &dyn Fn(&Weakness) -> bool,
        rejected: &[FixAttempt],
    ) -> Vec<FixAttempt> {
        let mut candidates = self.candidates(is_selected);
        candidates.retain(|it| !self.leaves_out(it));

        let mut attempts: FlatMap<AttemptScope<'_>, FixAttempt> = FlatMap::new();
        for FixCandidate { attempt, .. } in &candidates {
            let service = attempt.mistake.subject.as_str();
            let scope = if attempt.mistake.kind == FindingKind::SharedData {
                AttemptScope::SharedData
            } else {
                AttemptScope::Service(service)
            };
            let has_attempt = attempts.contains_key(&scope)
                || attempts.values().any(|it| it.mistake.subject == service);
            if !has_attempt && !rejected.contains(attempt) {
                attempts.insert(scope, attempt.clone());
            }
        }
        attempts.into_values().collect()
    }

    /// Returns the changes for each selected mistake, the smallest first. There are none for a
    /// stack that cannot be deployed.
    fn candidates(&self, is_selected: &dyn Fn(&Weakness) -> bool) -> Vec<FixCandidate> {
        let Ok(deployed) = &self.stack().swarm else {
            return Vec::new();
        };
        let swarm = deployed.simulation.swarm();

        let review = self.stack().review(deployed);

        // The cluster only proposes changes here. They are tested by linting the edited files.
        let verdict = Verdict::empty();
        let cluster = TrialCluster {
            input: &review,
            scenario: &deployed.cluster,
            settled: &deployed.simulation,
            before: swarm,
            verdict: &verdict,
            plays_updates: true,
        };

        let mut candidates = Vec::new();
        for finding in self.mistakes.iter().filter(|it| is_selected(&weakness(it))) {
            let Some(service) = swarm.kernel.store.service_by_name(&finding.subject.name) else {
                continue;
            };
            for fix in cluster.proposals(finding) {
                candidates.push(self.candidate(fix, weakness(finding), service));
            }
        }

        for FixAttempt { mistake, advice } in self.of_check {
            let is_made = self.fixes.iter().any(|it| it.advice.edits == advice.edits);
            if !is_made && let Some(service) = swarm.kernel.store.service_by_name(&mistake.subject)
            {
                let fix = ProposedFix {
                    advice: advice.clone(),
                    stops_tasks: true,
                    edits_mount: false,
                    restart_risks: Vec::new(),
                };
                candidates.push(self.candidate(fix, mistake.clone(), service));
            }
        }
        candidates
    }

    /// Decides whether a proposal is known to be safe, and adds its guesses to its assumptions.
    fn candidate(
        &self,
        mut fix: ProposedFix,
        mistake: Weakness,
        service: &Service,
    ) -> FixCandidate {
        if fix.stops_tasks {
            let waiting = self.original_risk_of_waiting(service.name());
            fix.restart_risks.extend(waiting);
        }
        let risks = &fix.restart_risks;
        let conditional_hint = (!risks.is_empty())
            .then(|| with_conditions(hint(&fix.advice.what), risks, service.name()));

        let subject = FixSubject {
            stack: &self.stack().lone,
            service,
            kind: mistake.kind,
            stops_tasks: fix.stops_tasks,
            edits_mount: fix.edits_mount,
        };
        let guessed = subject.guessed_variables();
        let defaulted = subject.defaulted_variables();

        let mut advice = fix.advice;
        let patch_obstacle = if !guessed.is_empty() {
            let names = listed(&guessed);
            add_assumption(
                &mut advice,
                format!("the guess for the unset {names} is right"),
            );
            Some(format!("it depends on the unset {names}"))
        } else if !defaulted.is_empty() {
            let names = listed(&defaulted);
            add_assumption(
                &mut advice,
                format!("you deploy with the default of {names}"),
            );
            Some(format!("it depends on the default of {names}"))
        } else {
            let risk = risks.first();
            risk.map(|it| format!("it stops a task, and {}", it.warning(service.name())))
        };
        FixCandidate {
            attempt: FixAttempt { mistake, advice },
            patch_obstacle,
            conditional_hint,
        }
    }

    /// Returns the risk that paused nodes pose to a service of the files as they were given. A pin
    /// hides it from later versions, because the simulated task is never on a paused node.
    fn original_risk_of_waiting(&self, service: &str) -> Option<RestartRisk> {
        let swarm = self.original.swarm.as_ref().ok()?.simulation.swarm();
        risk_of_waiting(swarm, swarm.kernel.store.service_by_name(service)?)
    }

    /// Returns the attempts that have not ended their restart loop. The fixes of other services are
    /// not to blame for that, so these attempts need no deployment of their own.
    fn still_looping(&self, attempts: &[FixAttempt]) -> Vec<FixAttempt> {
        attempts
            .iter()
            .filter(|it| it.mistake.kind == FindingKind::Loop && self.has(&it.mistake))
            .cloned()
            .collect()
    }

    /// Returns `next`, the version with these changes, if they pass. A mistake that only shows with
    /// them has to go as well, as when a service can run for the first time.
    fn accept(
        &self,
        mut next: Self,
        attempts: &[FixAttempt],
        options: &LintOptions,
    ) -> Option<Self> {
        if next.has_new_mistake(self) {
            next = self.with_follow_up_fixes(&next, options)?;
        }

        let before = &self.stack().swarm.as_ref().ok()?.simulation;
        let after = &next.stack().swarm.as_ref().ok()?.simulation;
        let is_cured = |attempt: &FixAttempt| {
            !next.has(&attempt.mistake) && stays_operable(&attempt.mistake, before, after)
        };

        let passes =
            !next.has_new_mistake(self) && attempts.iter().all(is_cured) && next.is_harmless();
        passes.then_some(next)
    }

    /// Fixes the mistakes that are new in `next`. Each such fix becomes a part of the change to its
    /// service that has led to `next`. Returns `None` if there is no fix, or no such change.
    fn with_follow_up_fixes(&self, next: &Self, options: &LintOptions) -> Option<Self> {
        let follow_ups = next.next_attempts(&|mistake| !self.has(mistake), &[]);
        if follow_ups.is_empty() {
            return None;
        }

        let mut version = next.apply_and_lint(&follow_ups, options)?;
        version.fixes.truncate(next.fixes.len());
        let new_fixes = &mut version.fixes[self.fixes.len()..];
        for follow_up in follow_ups {
            let cause = new_fixes
                .iter_mut()
                .find(|fix| fix.mistake.subject == follow_up.mistake.subject)?;
            append_advice(&mut cause.advice, follow_up.advice);
        }
        Some(version)
    }

    /// Types the attempts into the files, each with its comment, and lints the result. Returns
    /// `None` if an edit has to be typed by hand.
    fn apply_and_lint(&self, attempts: &[FixAttempt], options: &LintOptions) -> Option<Self> {
        let lone = edited_stack(self.stack().lone.clone(), attempts)?;
        let edited = DeployedStack::deploy(lone, options);
        Some(Self {
            mistakes: mistakes(&edited),
            edited: Some(edited),
            original: self.original,
            fixes: [&self.fixes, attempts].concat(),
            of_check: self.of_check,
            is_for_patch: self.is_for_patch,
        })
    }
}

/// Returns a stack with the edits and comments of the attempts in its files, or `None` if one of
/// them has to be typed by hand.
fn edited_stack(mut lone: LoneStack, attempts: &[FixAttempt]) -> Option<LoneStack> {
    let edits: Vec<_> = attempts
        .iter()
        .flat_map(|attempt| &attempt.advice.edits)
        .map(|edit| StackEdit {
            yaml: lone.with_variables(&edit.yaml),
            ..edit.clone()
        })
        .collect();
    let mut files = lone.project.edited_files(&edits)?;

    for FixAttempt { advice, .. } in attempts {
        let edit = advice.edits.first()?;
        // The path is `services`, the service's name, and then its keys.
        let service = edit.path.get(1)?;
        let lines = comment_lines(advice, &lone);
        let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
        let text = compose::comment_on(files.get(&edit.file)?, service, &lines)?;
        files.insert(edit.file.clone(), text);
    }

    // Only a pin has a command that prepares for it.
    for pin in attempts.iter().filter(|it| it.advice.preparation.is_some()) {
        lone.project.pinned_by_fix.push(pin.mistake.subject.clone());
    }

    for (file, text) in files {
        lone.project
            .give(&absolute(&lone.project.folder, &file), text);
    }
    Some(lone)
}

/// Whether the service of a mistake gets through an update and a drain after its fix. If it did
/// not before either, only the fix of a stuck update is blamed for that.
fn stays_operable(mistake: &Weakness, before: &Simulation, after: &Simulation) -> bool {
    if updates_and_drains(after, &mistake.subject) {
        return true;
    }
    mistake.kind != FindingKind::UpdateStuck && !updates_and_drains(before, &mistake.subject)
}

fn append_advice(advice: &mut Advice, more: Advice) {
    advice.what = format!("{}, and {}", advice.what, more.what);
    advice.preparation = advice.preparation.take().or(more.preparation);
    advice.edits.extend(more.edits);
    advice.costs.extend(more.costs);
    if let Some(assumption) = more.assumes {
        add_assumption(advice, assumption);
    }
}

fn add_assumption(advice: &mut Advice, assumption: String) {
    advice.assumes = Some(match advice.assumes.take() {
        Some(first) => format!("{first}, and that {assumption}"),
        None => assumption,
    });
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
