//! Turns a case of a check that breaks a requirement into a [`Counterexample`], with a scenario that repeats it.

use std::cmp::Reverse;

use super::check::{Case, Check, CheckPlayer, violations};
use super::check_draws::InitialState;
use super::conclusion::leading_findings;
use super::counterexample::{Counterexample, FindingDetails, StoryFault, StoryStep};
use super::draws::choices_of;
use super::fault::Target;
use super::findings::{Findings, Way};
use super::reduction::{BranchFault, RecipeRunner, RunRecipe};
use super::requirement::Requirement;
use crate::run::report::finding::{RatedFinding, SwarmObserver};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{End, Simulation};
use crate::state::chance::{Choice, Tape};
use crate::state::message::finding::violated;

/// The short report names this many other kinds of failures below a counterexample.
const OTHER_FAILURE_COUNT: usize = 2;

/// Repeats the worst case of a [`Way`]. A run only counts as a violation if its effect is as bad as the report says.
struct WayRunner<'c> {
    check: &'c Check,
    way: &'c Way,
}

fn case_of(recipe: &RunRecipe) -> Case {
    Case {
        seed: recipe.seed,
        faults: recipe.faults.iter().map(|it| it.fault.clone()).collect(),
    }
}

impl RecipeRunner for WayRunner<'_> {
    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool {
        let mut run = self.start(recipe);
        self.check.finish(&mut run, &case_of(recipe));
        self.is_shown_by(&run, requirement)
    }
}

impl WayRunner<'_> {
    fn start(&self, recipe: &RunRecipe) -> Simulation {
        self.check.start_baseline(recipe.seed, None, |it, _| {
            it.choices = recipe.choices_after(&it.choices);
        })
    }

    fn is_shown_by(&self, run: &Simulation, requirement: usize) -> bool {
        let Way { cost, worst, .. } = self.way;
        let is_of_data = matches!(
            self.check.requirements[requirement].requirement,
            Requirement::KeepsData { .. }
        );
        violations(self.check, worst, run)
            .iter()
            .any(|(index, own)| {
                // Lost data has no size, so only the message tells whether the task has moved to the same node.
                let is_as_bad = own.size >= cost.size && !is_of_data;
                *index == requirement && (is_as_bad || own.message == cost.message)
            })
    }

    /// Returns a [`RunRecipe`] with only the failures, ties and timing that `swarmlab run` needs to show the violation.
    fn recipe(&mut self, requirement: usize) -> RunRecipe {
        let Case { seed, faults } = self.way.worst.clone();
        let faults = faults.into_iter().map(|fault| BranchFault {
            step: 0,
            moment: None,
            is_late: false,
            fault,
        });
        let mut recipe = RunRecipe {
            seed,
            faults: faults.collect(),
            ..RunRecipe::default()
        };
        if !self.breaks(&recipe, requirement) {
            let choices = self
                .check
                .searched_choices(&self.way.worst, &|run, _, start| {
                    self.is_shown_by(run, requirement) && !start.excused.contains(&requirement)
                });
            recipe.choices = choices.unwrap_or_default();
        }
        recipe.reduced(self, requirement)
    }

    /// Returns a scenario that repeats a [`RunRecipe`], with the requirement as its only expectation.
    fn scenario(&self, recipe: &RunRecipe, requirement: usize) -> ParsedScenario {
        let (case, monitored) = (case_of(recipe), &self.check.requirements[requirement]);
        let failures: Vec<String> = case.faults.iter().map(|it| it.mishap.to_string()).collect();
        let mut scenario = self.check.scenario(&case);
        scenario.choices = recipe.choices_after(&scenario.choices);
        scenario.expectations = monitored.expectation.iter().cloned().collect();
        scenario.title = (!failures.is_empty()).then(|| failures.join(", "));
        // Drop the variants, because the search did not run them.
        scenario.variants.clear();
        scenario.description = Some(format!(
            "What this breaks: {}",
            monitored.requirement.title()
        ));
        scenario
    }

    /// Returns the placement just before the first failure, if there is one, and at the end.
    fn steps(&self, recipe: &RunRecipe) -> Vec<StoryStep> {
        let (mut run, case, mut steps) = (self.start(recipe), case_of(recipe), Vec::new());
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
}

impl Check {
    /// Searches the ties and timings of a case again, and returns those of the first run that `is_wanted` accepts.
    fn searched_choices(
        &self,
        case: &Case,
        is_wanted: &dyn Fn(&Simulation, End, &InitialState) -> bool,
    ) -> Option<Vec<Choice>> {
        let (draws, mut found) = (self.draws.as_ref()?, None);
        CheckPlayer::default().each_draw(self, case, &mut |run, end, initial_state| {
            if is_wanted(run, end, &draws.initial_states[initial_state]) {
                found = run.explorer().map(|it| (initial_state, it.tape.script()));
            }
            found.is_none()
        });
        let (initial_state, script) = found?;
        let explorer = draws.explorer(Tape::new(
            draws.initial_states[initial_state].script.clone(),
            None,
        ));
        let mut run =
            self.start_baseline(case.seed, Some(explorer), |_, it| it.notes_choices = true);
        if let Some(first) = case.faults.first() {
            run.run_up_to(first.at_ns);
            run.explorer()?.begin(Tape::new(script, None));
        }
        self.finish(&mut run, case);
        Some(choices_of(&run))
    }
}

impl Findings {
    /// Returns a scenario that repeats the run in which a finding was seen, whether or not it breaks a requirement.
    pub(super) fn kept_origin(&self, finding: &RatedFinding) -> Option<ParsedScenario> {
        let mut origins = self.origins.iter();
        let origin = origins.find(|it| it.reported.message == finding.message)?;
        let case = &self.check.cases[origin.run];
        let choices = self.check.searched_choices(case, &|run, end, _| {
            let observer = SwarmObserver::of(run).after_waiting(end == End::Overtime);
            origin.is_among(&observer.findings())
        });
        let recipe = RunRecipe {
            choices: choices.unwrap_or_default(),
            ..RunRecipe::default()
        };
        let mut scenario = self.check.scenario(case);
        scenario.choices = recipe.choices_after(&scenario.choices);
        Some(scenario)
    }

    /// Returns a scenario that repeats the worst run of `self.promises[requirement].ways[way]`, with the requirement as
    /// its expectation.
    pub fn kept(&self, requirement: usize, way: usize) -> Option<ParsedScenario> {
        let way = self.promises.get(requirement)?.ways.get(way)?;
        let mut runner = WayRunner {
            check: &self.check,
            way,
        };
        let recipe = runner.recipe(requirement);
        Some(runner.scenario(&recipe, requirement))
    }

    /// Returns the index of the set of failures ([`Way`]) that the requirement's finding describes. If the finding
    /// describes no run, as for an expectation, picks the likeliest among the sets with the fewest failures.
    pub(crate) fn reported_way(&self, requirement: usize) -> usize {
        let finding = &self.promises[requirement];
        let origin = self.origins.iter().find(|it| it.explains(&finding.promise));
        let described = origin.and_then(|it| {
            finding
                .ways
                .iter()
                .position(|way| way.worst == self.check.cases[it.run])
        });
        let rank = |&way: &usize| {
            let (index, mishaps) = ((requirement, way), &finding.ways[way].mishaps);
            let broken_count = self.odds_of(index).map(|it| it.broken);
            (
                mishaps.len(),
                // Rank a zone failure after a node failure, because it takes down several nodes.
                mishaps.iter().any(|it| it.kind.target() == Target::Zone),
                self.unsure.contains_key(&index),
                Reverse(broken_count),
            )
        };
        described
            .or_else(|| (0..finding.ways.len()).min_by_key(rank))
            .unwrap_or(0)
    }

    /// Returns the indexes of the broken requirements whose findings the short report explains.
    pub(super) fn leading_requirements(&self) -> Vec<usize> {
        let leading = leading_findings(&self.verdict).into_iter();
        leading.filter_map(|it| self.violated_by(it)).collect()
    }

    /// Attaches counterexamples to the violated expectations that the short report explains. Other findings already
    /// name their failure and its causes.
    pub(super) fn note_counterexamples(&mut self) {
        for index in self.leading_requirements() {
            let (finding, way) = (&self.promises[index], self.reported_way(index));
            if !matches!(finding.promise, Requirement::Expected { .. }) {
                continue;
            }
            let check = &self.check;
            let mut runner = WayRunner {
                check,
                way: &finding.ways[way],
            };
            let recipe = runner.recipe(index);
            let mut counterexample = Counterexample::replayed(
                runner.steps(&recipe),
                &check.requirements[index],
                &recipe.choices,
                runner.scenario(&recipe, index),
                check.options.budget,
            );
            counterexample.odds = self.odds_of((index, way));
            let mut details = FindingDetails::of(&counterexample, &finding.promise);
            // If the requirement is violated even without a failure, no other failures are listed.
            let others = finding
                .rows()
                .into_iter()
                .filter(|it| it.way != way && !recipe.faults.is_empty());
            details.lines.extend(
                others
                    .take(OTHER_FAILURE_COUNT)
                    .map(|it| format!("In other runs, it breaks if {} ({}).", it.what, it.cost)),
            );
            details.attach(&mut self.verdict, &finding.promise);
            // Make the finding quote the counterexample's effect. After reduction, that can differ from the effect in
            // the search.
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
