//! Chooses a fix for each finding that a report lists, and tests all of them by repeating the
//! user's command.
//!
//! A change is first probed alone, with an update and drains. Then the command is repeated with all
//! changes. If a finding stays, or a change adds one that is as bad, the next change for that
//! finding takes its place, and the command is repeated again.

use super::together::ChosenChange;
use super::trial::ProbedChange;
use super::{RemedyChange, RemedyNeed, TrialCluster, TrialFailure, Trials};
use crate::base::collections::{FlatSet, VecDeque};
use crate::run::report::finding::{Advice, FindingKind, FixPlan, RatedFinding, UnfixedFinding};
use crate::run::report::verdict::Verdict;
use crate::run::simulation::Simulation;

/// The most findings for which changes are tested. Each test takes several runs of the whole
/// cluster, so the report names the other findings instead.
const FINDING_COUNT_MAX: usize = 24;
/// A change that has failed for this many findings of one kind is not tried for further ones. A
/// large cluster has many alike services.
const ALIKE_FAILURE_COUNT_MAX: usize = 2;

/// A command whose findings get fixes. It knows each finding by its index among the needs.
pub(crate) trait RepeatableCommand {
    /// Returns the settled cluster with one change, unless a quick test shows that the change does
    /// not meet the need with this index.
    fn with_change(&self, need: usize, change: &RemedyChange) -> Result<Simulation, TrialFailure>;

    /// Repeats the command with `changes`, which are to meet `needs`.
    fn repeat(
        &self,
        changes: &[&RemedyChange],
        needs: &[usize],
    ) -> Result<RepeatedCommand, StoppedCommand>;

    /// Called before each finding gets a change. False stops the planner.
    fn goes_on(&self, _done: usize, _total: usize) -> bool {
        true
    }
}

/// The result of a command with changes.
pub(crate) struct RepeatedCommand {
    pub(crate) verdict: Verdict,
    /// The cluster after its steps and deployments.
    pub(crate) settled: Simulation,
}

/// Why a command with changes has ended without a result.
pub(crate) struct StoppedCommand {
    /// The indexes of the needs whose findings are known to stay.
    pub(crate) unmet: Vec<usize>,
    pub(crate) why: TrialFailure,
}

impl From<TrialFailure> for StoppedCommand {
    fn from(why: TrialFailure) -> Self {
        let unmet = Vec::new();
        Self { unmet, why }
    }
}

/// The result of the planner.
pub(crate) struct PlannedChanges {
    /// The fixes. The caller adds what is left with them, in the words of its report.
    pub(crate) plan: FixPlan,
    /// What was tried against each finding, after the index of its need.
    pub(crate) trials: Vec<(usize, Trials)>,
    /// The changes of all fixes.
    pub(crate) changes: Vec<RemedyChange>,
    /// The verdict of the command with these changes. None if there are none.
    pub(crate) after: Option<Verdict>,
}

/// A finding, and the changes that may remove it.
struct FixSlot<'s> {
    finding: &'s RatedFinding,
    /// The index of the finding's need.
    need: usize,
    /// The changes that are not tested yet, the smallest first.
    candidates: VecDeque<RemedyChange>,
    /// The change that has passed its tests so far.
    chosen: Option<(RemedyChange, ProbedChange)>,
    failed: Trials,
}

impl FixSlot<'_> {
    fn change(&self) -> Option<&RemedyChange> {
        self.chosen.as_ref().map(|(change, _)| change)
    }
}

/// What the command with all chosen changes has shown.
enum JointResult {
    /// Each chosen change has removed its finding. There is an [`Advice`] for each, in their order.
    Passed(Box<Verdict>, Vec<Advice>),
    /// The changes of the slots with these indexes have to go.
    Failed(Vec<(usize, TrialFailure)>),
    Interrupted,
}

struct FixPlanner<'p> {
    command: &'p dyn RepeatableCommand,
    unchanged: &'p TrialCluster<'p>,
    /// The findings, the worst first.
    slots: Vec<FixSlot<'p>>,
    /// The findings beyond [`FINDING_COUNT_MAX`].
    left_out: Vec<FixSlot<'p>>,
    /// The changes that have failed, each with the kind of its finding.
    failures: Vec<(FindingKind, RemedyChange)>,
}

impl TrialCluster<'_> {
    /// Returns the fixes for `needs`, which are in order of importance, tested together. None if
    /// the command is interrupted.
    pub(crate) fn plan_fixes(
        &self,
        needs: &[&RemedyNeed<'_>],
        command: &dyn RepeatableCommand,
    ) -> Option<PlannedChanges> {
        let slots = needs.iter().enumerate().map(|(index, need)| FixSlot {
            finding: need.finding,
            need: index,
            candidates: self.candidates(need).into(),
            chosen: None,
            failed: Trials::default(),
        });
        let mut slots: Vec<_> = slots.filter(|slot| !slot.candidates.is_empty()).collect();
        let left_out = slots.split_off(slots.len().min(FINDING_COUNT_MAX));

        let planner = FixPlanner {
            command,
            unchanged: self,
            slots,
            left_out,
            failures: Vec::new(),
        };
        planner.plan()
    }
}

impl FixPlanner<'_> {
    fn plan(mut self) -> Option<PlannedChanges> {
        loop {
            for index in 0..self.slots.len() {
                self.command
                    .goes_on(index, self.slots.len())
                    .then_some(())?;
                self.choose(index);
            }
            if self.changes().is_empty() {
                let plan = self.plan_without_fixes();
                return Some(self.into_result(plan, None));
            }

            match self.test_together() {
                JointResult::Passed(mut after, advice) => {
                    let plan = self.finish(&mut after, advice);
                    return Some(self.into_result(plan, Some(*after)));
                }
                JointResult::Failed(failures) => {
                    for (index, why) in failures {
                        self.reject(index, why);
                    }
                }
                JointResult::Interrupted => return None,
            }
        }
    }

    /// Returns a plan with what was tried against each finding.
    fn into_result(self, plan: FixPlan, after: Option<Verdict>) -> PlannedChanges {
        let changes = self.changes().into_iter().cloned().collect();
        let trials = self.slots.into_iter().map(|slot| {
            let chosen = slot.chosen.zip(plan.change_for(&slot.finding.id));
            let trials = Trials {
                found: chosen.map(|((change, _), advice)| (change, advice.clone())),
                ..slot.failed
            };
            (slot.need, trials)
        });
        PlannedChanges {
            trials: trials.collect(),
            plan,
            changes,
            after,
        }
    }

    /// Returns the chosen changes, each once.
    fn changes(&self) -> Vec<&RemedyChange> {
        let mut changes = Vec::new();
        for change in self.slots.iter().filter_map(FixSlot::change) {
            if !changes.contains(&change) {
                changes.push(change);
            }
        }
        changes
    }

    /// Returns the indexes of the slots that have a change.
    fn chosen_indexes(&self) -> impl DoubleEndedIterator<Item = usize> {
        (0..self.slots.len()).filter(|&index| self.slots[index].chosen.is_some())
    }

    fn note_failure(&mut self, index: usize, change: RemedyChange, why: TrialFailure) {
        let slot = &mut self.slots[index];
        self.unchanged.note_failure(&mut slot.failed, &change, why);
        self.failures.push((slot.finding.kind, change));
    }

    fn reject(&mut self, index: usize, why: TrialFailure) {
        if let Some((change, _)) = self.slots[index].chosen.take() {
            self.note_failure(index, change, why);
        }
    }

    /// Gives a finding without a change the first candidate that passes its probe. A
    /// change that another finding has comes first, since one fix is better than two.
    fn choose(&mut self, index: usize) {
        while self.slots[index].chosen.is_none() {
            let changes = self.changes();
            let mut candidates = self.slots[index].candidates.iter();
            let next = candidates.position(|it| changes.contains(&it)).unwrap_or(0);
            let Some(change) = self.slots[index].candidates.remove(next) else {
                return;
            };

            let slot = &mut self.slots[index];
            if has_often_failed(&self.failures, slot.finding.kind, &change) {
                self.unchanged
                    .note_failure(&mut slot.failed, &change, TrialFailure::Untried);
                continue;
            }
            match self.probe(&self.slots[index], &change) {
                Ok(probed) => self.slots[index].chosen = Some((change, probed)),
                Err(why) => self.note_failure(index, change, why),
            }
        }
    }

    fn probe(
        &self,
        slot: &FixSlot<'_>,
        change: &RemedyChange,
    ) -> Result<ProbedChange, TrialFailure> {
        if self.changes().iter().any(|it| it.works_against(change)) {
            let why = "it works against another fix";
            return Err(TrialFailure::RejectedFor(why.to_owned()));
        }

        let settled = self.command.with_change(slot.need, change)?;
        self.unchanged.probe(slot.finding, change, &settled)
    }

    fn test_together(&self) -> JointResult {
        let needs: Vec<usize> = self
            .chosen_indexes()
            .map(|it| self.slots[it].need)
            .collect();
        let stopped = match self.command.repeat(&self.changes(), &needs) {
            Ok(after) => return self.evaluate(after),
            Err(stopped) => stopped,
        };
        if matches!(stopped.why, TrialFailure::Untried) {
            return JointResult::Interrupted;
        }

        let is_unmet = |&index: &usize| stopped.unmet.contains(&self.slots[index].need);
        let mut blamed: Vec<usize> = self.chosen_indexes().filter(is_unmet).collect();
        // If no finding is to blame, the least important fix goes.
        if blamed.is_empty() {
            blamed.extend(self.chosen_indexes().next_back());
        }
        let failures = blamed.into_iter().map(|it| (it, stopped.why.clone()));
        JointResult::Failed(failures.collect())
    }

    /// Decides for each chosen change whether it has done its job.
    fn evaluate(&self, after: RepeatedCommand) -> JointResult {
        let changes = self.changes();
        let mut advice = Vec::new();
        let mut staying = Vec::new();
        let mut last_harmful = None;
        for (index, slot) in self.slots.iter().enumerate() {
            let Some((change, probed)) = &slot.chosen else {
                continue;
            };
            let is_other = |it: &&RemedyChange| *it != change && it.service() == change.service();
            let probed = match change.service() {
                Some(service) if changes.iter().any(is_other) => {
                    &probed.beside_other_changes(service, &after.settled)
                }
                _ => probed,
            };

            let finding = slot.finding;
            let own_effects = self.without_effects_of_others(&after.verdict, finding, change);
            match self
                .unchanged
                .evaluate(finding, change, probed, own_effects)
            {
                Ok(tested) => advice.push(tested),
                Err(why @ TrialFailure::Rejected) => staying.push((index, why)),
                Err(why) => last_harmful = Some((index, why)),
            }
        }

        // Changes that compete for room all fail, although the more important ones may fit.
        if self.lacks_further_tasks(&after.verdict) {
            staying.drain(..staying.len().saturating_sub(1));
        }

        // Several changes can be blamed for one new finding. So the useless ones go first, and then
        // only the least important.
        match last_harmful {
            _ if !staying.is_empty() => JointResult::Failed(staying),
            Some(failure) => JointResult::Failed(vec![failure]),
            None => JointResult::Passed(Box::new(after.verdict), advice),
        }
    }

    /// Whether the changes leave a service without some of its tasks.
    fn lacks_further_tasks(&self, after: &Verdict) -> bool {
        let before = &self.unchanged.verdict.findings;
        let mut shortages = after.findings.iter().filter(|it| it.kind.is_shortage());
        shortages.any(|shortage| before.iter().all(|it| it.id != shortage.id))
    }

    /// Returns the change that is blamed for a finding: the first change of its service that leads
    /// to it alone, or else the first of all.
    fn blamed_for(&self, finding: &RatedFinding) -> Option<&RemedyChange> {
        let service = finding.service()?;
        let chosen = self.slots.iter().filter_map(|slot| slot.chosen.as_ref());
        let mut of_service = chosen.filter(|(change, _)| change.service() == Some(service));

        let alone = of_service.clone().find(|(_, it)| it.leads_to(finding.kind));
        let (change, _) = alone.or_else(|| of_service.next())?;
        Some(change)
    }

    /// Returns a verdict without the findings that another change is blamed for. Missing tasks stay
    /// in it, because any change can take the room of another service.
    fn without_effects_of_others(
        &self,
        after: &Verdict,
        finding: &RatedFinding,
        change: &RemedyChange,
    ) -> Verdict {
        let mut verdict = after.clone();
        verdict.findings.retain(|other| {
            self.blamed_for(other).is_none_or(|it| it == change)
                || other.id == finding.id
                || other.kind_and_subject() == finding.kind_and_subject()
                || other.kind == FindingKind::Short
        });
        verdict
    }

    fn plan_without_fixes(&self) -> FixPlan {
        let without_fix = self.slots.iter().chain(&self.left_out);
        let (untried, unfixed): (Vec<_>, Vec<_>) = without_fix
            .filter(|slot| slot.chosen.is_none())
            .partition(|slot| slot.failed.rejected.is_empty());

        let unfixed = unfixed.into_iter().map(|slot| UnfixedFinding {
            id: slot.finding.id.clone(),
            rejected: slot.failed.rejected.clone(),
        });
        FixPlan {
            unfixed: unfixed.collect(),
            untried: untried.iter().map(|it| it.finding.id.clone()).collect(),
            ..FixPlan::default()
        }
    }

    /// Adds to the verdict of the repeated command what `lint` has added to the first, unless a
    /// fix may have removed it.
    fn carry_over_mistakes(&self, plan: &FixPlan, after: &mut Verdict) {
        let findings = self.unchanged.verdict.findings.iter();
        for mistake in findings.filter(|it| it.is_mistake()) {
            let mut changed = plan.fixes.iter().map(|fix| fix.service.as_deref());
            if changed.any(|it| it == mistake.service()) {
                continue;
            }

            if let Some(same) = after.findings.iter_mut().find(|it| it.id == mistake.id) {
                same.review.get_or_insert_default().is_mistake = true;
            } else if mistake.is_only_from_lint {
                after.findings.push(mistake.clone());
            }
        }
        after.update_result();
    }

    fn finish(&self, after: &mut Verdict, advice: Vec<Advice>) -> FixPlan {
        let with_change = self
            .slots
            .iter()
            .filter_map(|slot| Some((slot, slot.change()?)));
        let chosen = with_change
            .zip(advice)
            .map(|((slot, change), advice)| ChosenChange {
                finding_id: &slot.finding.id,
                change,
                advice,
            });
        let mut plan = FixPlan {
            fixes: self.unchanged.planned_fixes(chosen.collect()),
            ..self.plan_without_fixes()
        };

        // Credit each fix with the other findings of its service that have gone. What only `lint`
        // knows is not in the second verdict, whether it has gone or not.
        let after_ids: FlatSet<&String> = after.findings.iter().map(|it| &it.id).collect();
        for finding in &self.unchanged.verdict.findings {
            let is_gone = !after_ids.contains(&&finding.id) && !finding.is_only_from_lint;
            if is_gone && !plan.removes(&finding.id) && finding.service().is_some() {
                let mut fixes = plan.fixes.iter_mut();
                if let Some(fix) = fixes.find(|it| it.service.as_deref() == finding.service()) {
                    fix.also_removes.push(finding.id.clone());
                }
            }
        }

        plan.untried.retain(|id| after_ids.contains(&id));

        self.carry_over_mistakes(&plan, after);
        plan
    }
}

/// Whether changes like this one are among the `failures` of too many findings of this kind.
fn has_often_failed(
    failures: &[(FindingKind, RemedyChange)],
    kind: FindingKind,
    change: &RemedyChange,
) -> bool {
    let is_alike = |(it, failed): &&(_, RemedyChange)| *it == kind && failed.is_like(change);
    failures.iter().filter(is_alike).count() >= ALIKE_FAILURE_COUNT_MAX
}
