//! Turns a case of a check that breaks a requirement into a [`Counterexample`], with a scenario
//! that repeats it.

use std::cmp::Reverse;

use super::findings::Findings;
use super::odds::FailureSetIndex;
use crate::base::collections::StableSort as _;
use crate::run::report::finding::RatedFinding;
use crate::run::scenario::{ParsedScenario, Step};
use crate::state::message::finding::violated;
use crate::tools::explore::conclusion::counterexample::{
    Counterexample, FindingDetails, StoryFault, StoryStep,
};
use crate::tools::explore::conclusion::leading_findings;
use crate::tools::explore::failures::player::CheckPlayer;
use crate::tools::explore::failures::runner::CaseRunner;
use crate::tools::explore::requirements::fault::Target;
use crate::tools::explore::requirements::requirement::Requirement;
use crate::tools::explore::scheduler::recipe::{RecipeDraw, RecipeRunner as _, RunRecipe};

/// The short report names this many other kinds of failures below a counterexample.
const OTHER_FAILURE_COUNT: usize = 2;

impl Findings {
    /// Returns the worst run of a set of failures, with only the failures, ties and timing that
    /// `swarmlab run` needs to show the violation.
    fn recipe(&self, (requirement, way): FailureSetIndex) -> Option<RunRecipe> {
        let (origin, check) = (
            self.failure_set_origins.get(&(requirement, way))?,
            &self.check,
        );
        let way = &self.promises[requirement].ways[way];
        let mut runner = CaseRunner::new(check, CheckPlayer::default(), Some(&way.cost));
        let own = RunRecipe::of_case(&way.worst, RecipeDraw::Own);
        let recipe = match origin.start.draw {
            RecipeDraw::Directed(_) if runner.breaks(&own, requirement) => own,
            RecipeDraw::Directed(_) => {
                (runner.first_violating_run(&check.cases[origin.case], requirement)).unwrap_or(own)
            }
            RecipeDraw::Own | RecipeDraw::Random => origin.start.clone(),
        };
        Some(recipe.reduced(&mut runner, requirement))
    }

    /// Returns a scenario that repeats a [`RunRecipe`], with the requirement as its only
    /// expectation.
    fn scenario_of(&self, recipe: &RunRecipe, requirement: usize) -> ParsedScenario {
        let (case, monitored) = (recipe.case(), &self.check.requirements[requirement]);
        let failures: Vec<String> = case.faults.iter().map(|it| it.mishap.to_string()).collect();
        let mut scenario = self.check.scenario(&case);
        let (expectation, title) = (monitored.expectation.clone(), monitored.requirement.title());
        recipe.write_counterexample_into(&mut scenario, &failures, (expectation, &title));
        scenario
    }

    /// Returns the placement just before the first failure, if there is one, and at the end.
    fn steps(&self, recipe: &RunRecipe) -> Vec<StoryStep> {
        let (mut run, case) = (self.check.start(recipe, false, false), recipe.case());
        let mut steps = Vec::new();
        if let Some(first) = case.faults.first() {
            run.run_up_to(first.at_ns);
            steps.push(StoryStep::of(run.swarm(), None));
        }
        self.check.finish(&mut run, &case);
        let faults = case.faults.into_iter().map(|it| StoryFault {
            mishap: it.mishap,
            after_ns: None,
            at: Some(it.at_ns),
        });
        steps.push(StoryStep {
            faults: faults.collect(),
            ..StoryStep::of(run.swarm(), None)
        });
        steps
    }

    /// Returns the steps of the user's scenario and the repairs of the failures, in order of time.
    fn other_steps(&self, recipe: &RunRecipe) -> Vec<Step> {
        let mut steps = self.check.scenario.steps.clone();
        for fault in recipe.case().faults {
            steps.extend(fault.steps().skip(1));
        }
        steps.order_by_key(|step| step.at);
        steps
    }

    /// Returns a scenario that repeats the run in which a finding was seen, whether or not it
    /// breaks a requirement.
    pub(crate) fn scenario_reproducing(&self, finding: &RatedFinding) -> Option<ParsedScenario> {
        let mut origins = self.origins.iter();
        let origin = origins.find(|it| it.reported.message == finding.message)?;
        let mut runner = CaseRunner::new(&self.check, CheckPlayer::default(), None);
        let own = || RunRecipe::of_case(&self.check.cases[origin.run], RecipeDraw::Own);
        let mut recipe = origin.recipe(&mut runner).unwrap_or_else(own);
        if matches!(recipe.draw, RecipeDraw::Directed(_)) {
            recipe.choices = runner.choices(&recipe);
        }
        let mut scenario = self.check.scenario(&recipe.case());
        recipe.apply_choices_to(&mut scenario);
        Some(scenario)
    }

    /// Returns a scenario that repeats the worst run of `self.promises[requirement].ways[way]`,
    /// with the requirement as its expectation.
    pub fn kept(&self, requirement: usize, way: usize) -> Option<ParsedScenario> {
        Some(self.scenario_of(&self.recipe((requirement, way))?, requirement))
    }

    /// Returns the index of the set of failures that the requirement's finding describes. If the
    /// finding describes no run, as for an expectation, picks the likeliest among the sets with the
    /// fewest failures.
    pub(crate) fn reported_failure_set(&self, requirement: usize) -> usize {
        let finding = &self.promises[requirement];
        let origin = self.origins.iter().find(|it| it.explains(&finding.promise));
        let described = origin.and_then(|it| {
            (0..finding.ways.len())
                .find(|&way| self.failure_set_origins[&(requirement, way)].case == it.run)
        });
        let rank = |&way: &usize| {
            let (index, mishaps) = ((requirement, way), &finding.ways[way].mishaps);
            let broken_count = self.odds_of(index).map(|it| it.broken);
            (
                mishaps.len(),
                // Rank a zone failure after a node failure, because it takes down several nodes.
                mishaps.iter().any(|it| it.kind.target() == Target::Zone),
                self.failure_set_origins[&index].is_unsure,
                Reverse(broken_count),
            )
        };
        described
            .or_else(|| (0..finding.ways.len()).min_by_key(rank))
            .unwrap_or(0)
    }

    /// Returns the indexes of the broken requirements whose findings the short report explains.
    pub(crate) fn leading_requirements(&self) -> Vec<usize> {
        let leading = leading_findings(&self.verdict).into_iter();
        leading.filter_map(|it| self.violated_by(it)).collect()
    }

    /// Attaches counterexamples to the violated expectations that the short report explains. Other
    /// findings already name their failure and its causes.
    pub(crate) fn note_counterexamples(&mut self) {
        for index in self.leading_requirements() {
            let (finding, way) = (&self.promises[index], self.reported_failure_set(index));
            if !matches!(finding.promise, Requirement::Expected { .. }) {
                continue;
            }
            let Some(recipe) = self.recipe((index, way)) else {
                continue;
            };
            let check = &self.check;
            let mut counterexample = Counterexample::replayed(
                self.steps(&recipe),
                &self.other_steps(&recipe),
                &check.requirements[index],
                &recipe.choices,
                self.scenario_of(&recipe, index),
                check.options.budget,
            );
            counterexample.odds = self.odds_of((index, way));
            let mut details = FindingDetails::of(&counterexample, &finding.promise);
            // If the requirement is violated even without a failure, no other failures are listed.
            let others = finding
                .rows()
                .into_iter()
                .filter(|it| it.way != way && !recipe.faults.is_empty());
            details
                .lines
                .extend(others.take(OTHER_FAILURE_COUNT).map(|it| {
                    format!(
                        "In other runs, it breaks if {} (at worst: {}).",
                        it.what, it.cost
                    )
                }));
            details.attach(&mut self.verdict, &finding.promise);
            // Make the finding quote the counterexample's effect. After reduction, that can differ
            // from the effect in the search.
            for own in self
                .verdict
                .findings
                .iter_mut()
                .filter(|it| finding.promise.is_violated_by(it))
            {
                if let Some(effect) = &counterexample.cost {
                    own.message = violated(finding.promise.title(), effect.clone());
                    own.text = own.message.to_string().replace('\n', " / ");
                }
            }
            self.verdict.count_findings();
        }
    }
}
