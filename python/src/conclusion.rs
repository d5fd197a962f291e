//! Concludes a search with the review that the program gives a scenario, so that both have the same findings.

use std::convert::Infallible;

use swarmlab_core::explore::conclusion::{PlayedSearch, ReportRequest, ReviewedInput, conclude};
use swarmlab_core::explore::sequences::GoOn;
use swarmlab_core::project::{StackProject, StackReview};
use swarmlab_core::report::verdict::Verdict;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

/// Returns the findings of a search. Remedies are tested if `remedies` is given, until it returns false.
pub(crate) fn conclude_reviewed<S: PlayedSearch>(
    search: &S,
    results: &[S::Run],
    scenario: &ParsedScenario,
    budget: Budget,
    remedies: Option<GoOn<'_>>,
) -> S::Findings {
    let no_stacks = StackProject::default();
    let request = ScenarioRequest {
        scenario,
        review: no_stacks.review(scenario, &budget.into()).ok(),
        remedies,
    };
    let Ok(findings) = conclude(search, results, &request);
    findings
}

struct ScenarioRequest<'a> {
    scenario: &'a ParsedScenario,
    review: Option<StackReview<'a>>,
    remedies: Option<GoOn<'a>>,
}

impl ReportRequest for ScenarioRequest<'_> {
    type Error = Infallible;

    fn tries_remedies(&self) -> bool {
        self.remedies.is_some()
    }

    fn goes_on(&self, done: usize, known: usize) -> bool {
        self.remedies.is_some_and(|go_on| go_on(done, known))
    }

    fn review(&self, verdict: &mut Verdict) -> Result<(), Infallible> {
        if let Some(review) = &self.review {
            review.judge(verdict, self.scenario);
        }
        Ok(())
    }

    fn input(&self) -> Option<ReviewedInput<'_>> {
        self.review.as_ref().map(StackReview::as_input)
    }
}
