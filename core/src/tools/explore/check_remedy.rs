//! Checks again with each change that may remove a finding of a check.

use serde::Serialize;

use super::cases::CaseList;
use super::causes::groups;
use super::check::{Check, CheckPlayer, DrawTally, Search};
use super::fault::Mishap;
use super::findings::Findings;
use super::requirement::Requirement;
use super::sequences::changes::{RemedyChange, RemedyNeed};
use super::sequences::trial::{self, TrialCluster, TrialResult};
use super::sequences::{Advice, GoOn};
use crate::base::collections::StableSort as _;
use crate::run::report::verdict::Certainty;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;

/// Remedies are tested for this many of the worst findings.
const FINDING_COUNT_MAX: usize = 3;

/// The changes that were tested against a violated requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CheckRemedy {
    /// The index of the requirement.
    pub promise: usize,
    /// The smallest change that removes the finding and adds none.
    pub found: Option<Advice>,
    /// For which choices it does.
    pub certainty: Option<Certainty>,
    /// The changes that do not.
    pub rejected: Vec<String>,
    /// The changes for which no run was left.
    pub untried: Vec<String>,
}

impl CheckRemedy {
    pub(super) fn lines(&self) -> Vec<String> {
        let found = self
            .found
            .clone()
            .zip(self.certainty.map(|it| it.to_string()));
        trial::lines(found, &self.rejected, &self.untried)
    }
}

impl Findings {
    /// Tests changes against the worst findings, and puts them into [`Self::remedies`]. Each finding gets as many runs as the
    /// check may have.
    pub fn try_remedies(&mut self, go_on: GoOn<'_>) {
        let mut worst: Vec<usize> = Vec::new();
        let news = self
            .verdict
            .is_reviewed()
            .then(|| self.verdict.worst_news());
        let is_shown = |promise: &Requirement| {
            news.as_ref()
                .is_none_or(|all| all.iter().any(|it| promise.is_violated_by(it)))
        };
        for effect in groups(self)
            .iter()
            .flat_map(|it| &it.effects)
            .filter(|_| self.missing == 0)
        {
            let (promise, way) = effect.worst;
            // What fails in every draw without a failure is a mistake in the scenario, which `run` explains.
            let is_calm = self.promises[promise].ways[way].mishaps.is_empty()
                && !self
                    .odds
                    .iter()
                    .any(|it| (it.promise, it.way) == effect.worst);
            if !is_calm
                && is_shown(effect.promise)
                && !worst.contains(&promise)
                && worst.len() < FINDING_COUNT_MAX
            {
                worst.push(promise);
            }
        }
        let ((scenario, search), budget) = (&self.check.given, self.check.options.budget);
        let cluster =
            (!worst.is_empty()).then(|| TrialCluster::new(scenario, search.lasting_ns, budget));
        let Some(cluster) = cluster.flatten() else {
            return;
        };
        let known = std::cell::OnceCell::new();
        let is_known =
            |promise: &Requirement| match self.promises.iter().find(|it| it.promise == *promise) {
                Some(own) => !own.ways.is_empty(),
                None => {
                    search.only_expected
                        && known
                            .get_or_init(|| self.built_in_violations(go_on))
                            .contains(promise)
                }
            };
        let remedies = worst
            .into_iter()
            .map(|it| self.remedy(&cluster, it, &is_known, go_on));
        self.remedies = remedies
            .filter(|it| it.found.is_some() || !it.rejected.is_empty() || !it.untried.is_empty())
            .collect();
        for one in &self.remedies {
            let promise = &self.promises[one.promise].promise;
            self.verdict.note_trial(
                &|it| promise.is_violated_by(it),
                one.found.as_ref(),
                &one.rejected,
            );
        }
    }

    fn remedy(
        &self,
        cluster: &TrialCluster,
        promise: usize,
        is_known: &dyn Fn(&Requirement) -> bool,
        go_on: GoOn<'_>,
    ) -> CheckRemedy {
        let (broken, ways) = (&self.check.promises[promise], &self.promises[promise].ways);
        let mishaps: Vec<&Mishap> = ways.iter().flat_map(|it| &it.mishaps).collect();
        let need = RemedyNeed {
            broken,
            others: Vec::new(),
            lost: mishaps.iter().map(|it| it.subject.as_str()).collect(),
            may_repeat: false,
        };
        let mut runs_left = self.check.given.1.run_count_max;
        let trials = cluster.try_changes(&need, &mut |change, changed, risks| {
            runs_left = runs_left.saturating_sub(cluster.preparation_count());
            if runs_left < self.check.cases.len() / 2 || !go_on(0, 0) {
                return TrialResult::Untried;
            }
            let Some(check) = self.changed(changed, change, runs_left) else {
                return TrialResult::Fails;
            };
            let mut order = check.play_order();
            // The failures that were to blame rule most changes out.
            let is_suspect = |number: usize| {
                check.cases[number]
                    .faults
                    .iter()
                    .all(|it| mishaps.contains(&&it.mishap))
            };
            order.order_by_key(|&it| !is_suspect(it));
            let (mut player, mut tally) = (CheckPlayer::default(), DrawTally::default());
            for number in order {
                let result = player.observe(&check, &check.cases[number]);
                runs_left =
                    runs_left.saturating_sub(result.draws.as_ref().map_or(1, |it| it.count));
                let mut violated = result.broken.iter().map(|it| &check.promises[it.0].promise);
                let has_bystander = result.draws.as_ref().is_some_and(|it| it.has_bystander);
                let is_new = |it| !is_known(it) && !risks.include(change, it, has_bystander);
                if violated.any(|it| *it == broken.promise || is_new(it)) {
                    return TrialResult::Fails;
                } else if !go_on(number, check.cases.len()) {
                    return TrialResult::Untried;
                }
                tally.add(&result);
            }
            TrialResult::Holds(check.certainty(tally))
        });
        let (found, certainty) = trials.found.map(|it| (it.1, it.2)).unzip();
        CheckRemedy {
            promise,
            found,
            certainty,
            rejected: trials.rejected,
            untried: trials.untried,
        }
    }

    /// The check of a scenario against all requirements, and nothing else.
    fn prepared(&self, scenario: &ParsedScenario, run_count_max: usize) -> Option<Check> {
        let search = Search {
            only_expected: false,
            run_count_max,
            ..self.check.given.1.clone()
        };
        let mut check = Check::with_even_shares(
            scenario,
            &RunOptions::from(self.check.options.budget),
            &search,
            CaseList::Current,
        )
        .ok()?;
        check.calm_findings = None;
        Some(check)
    }

    /// The check with a change. None if the change alone is worse, or leaves nothing to require of a service.
    fn changed(
        &self,
        scenario: &ParsedScenario,
        change: &RemedyChange,
        run_count_max: usize,
    ) -> Option<Check> {
        let check = self.prepared(scenario, run_count_max)?;
        let mut kept = self
            .promises
            .iter()
            .map(|it| &it.promise)
            .filter(|it| !change.makes_void(it));
        let is_whole = kept.all(|promise| check.promises.iter().any(|it| it.promise == *promise));
        let is_worse = !self.check.given.1.only_expected
            && check.failing_problems().count() > self.check.failing_problems().count();
        (is_whole && !is_worse).then_some(check)
    }

    /// The requirements that the scenario violates as it is, the built-in ones too.
    fn built_in_violations(&self, go_on: GoOn<'_>) -> Vec<Requirement> {
        let Some(check) = self.prepared(&self.check.given.0, self.check.given.1.run_count_max)
        else {
            return Vec::new();
        };
        let (mut player, mut all) = (CheckPlayer::default(), Vec::new());
        for number in check
            .play_order()
            .into_iter()
            .take_while(|&it| go_on(it, check.cases.len()))
        {
            for (promise, _) in player.play(&check, &check.cases[number]) {
                let promise = &check.promises[promise].promise;
                all.extend((!all.contains(promise)).then(|| promise.clone()));
            }
        }
        all
    }
}
