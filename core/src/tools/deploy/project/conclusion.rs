//! [`conclude_reviewed`] turns the runs of a check into findings as the command-line program does,
//! so that the libraries report the same findings.

use std::convert::Infallible;

use super::{StackProject, StackReview};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::tools::check::conclusion::failures::findings::Findings;
use crate::tools::check::conclusion::report::Extent;
use crate::tools::check::conclusion::{PlayedSearch, ReportRequest, ReviewedInput, conclude};
use crate::tools::check::failures::check::Search;
use crate::tools::check::operations::SequenceSearch;
use crate::tools::check::requirements::fault::Kind;
use crate::tools::check::rounds::GoOn;

/// A full search of sequences takes minutes, and a sample is enough for a generated cluster.
const GENERATED_SEQUENCE_RUN_COUNT: usize = 10_000;

/// Returns the findings of a search. Remedies are tested if `remedies` is given, until it returns
/// false.
pub fn conclude_reviewed<S: PlayedSearch>(
    search: &S,
    results: &[S::Run],
    remedies: Option<GoOn<'_>>,
) -> S::Findings {
    StackProject::default().conclude(search, results, Extent::FULL, remedies)
}

/// Adds the mistakes in the specs of a scenario or an import to the verdict of `maintain` or `size`,
/// as `check` has them. Stack files get these from their review.
pub fn add_mistakes_of_scenario(
    verdict: &mut Verdict,
    scenario: &ParsedScenario,
    options: &RunOptions,
) {
    // The command itself reports a scenario that cannot start.
    if let Ok(review) = StackProject::default().review(scenario, options) {
        review.add_mistakes_without_files(verdict, scenario);
    }
}

impl StackProject {
    /// Returns what a check of the project tries by default. Nodes that share a generated label do
    /// not fail together.
    pub fn default_search(&self) -> Search {
        let mut search = Search::default();
        if self.has_generated_labels() {
            search.kinds.retain(|&kind| kind != Kind::Zone);
        }
        search
    }

    /// Returns what a search for sequences of up to `depth` operations tries by default.
    pub const fn default_sequence_search(&self, depth: usize) -> SequenceSearch {
        let mut search = SequenceSearch::new(depth);
        if self.is_made_up() {
            search.run_count_max = GENERATED_SEQUENCE_RUN_COUNT;
        }
        search
    }

    /// Returns the findings of a search, related to the stack files that its scenario deploys.
    pub(super) fn conclude<S: PlayedSearch>(
        &self,
        search: &S,
        results: &[S::Run],
        extent: Extent,
        remedies: Option<GoOn<'_>>,
    ) -> S::Findings {
        let request = self.request(search, extent, remedies);
        let Ok(findings) = conclude(search, results, &request);
        findings
    }

    pub(super) fn request<'a>(
        &'a self,
        search: &'a impl PlayedSearch,
        extent: Extent,
        remedies: Option<GoOn<'a>>,
    ) -> ScenarioRequest<'a> {
        let (scenario, budget) = search.subject();
        ScenarioRequest {
            extent,
            scenario,
            review: self.review(scenario, &budget.into()).ok(),
            remedies,
        }
    }
}

impl Findings {
    /// Finds fixes as `swarmlab check` does, and puts them into the report and [`Self::remedies`].
    /// The fixes are tested together by the whole check, with the same options.
    pub fn try_remedies(&mut self, should_continue: GoOn<'_>) {
        let project = StackProject::default();
        let check = self.check.clone();
        self.add_fixes(&project.request(&check, Extent::FULL, Some(should_continue)));
    }
}

pub(super) struct ScenarioRequest<'a> {
    extent: Extent,
    scenario: &'a ParsedScenario,
    review: Option<StackReview<'a>>,
    remedies: Option<GoOn<'a>>,
}

impl ReportRequest for ScenarioRequest<'_> {
    type Error = Infallible;

    fn extent(&self) -> Extent {
        self.extent
    }

    fn tries_remedies(&self) -> bool {
        self.remedies.is_some()
    }

    fn goes_on(&self, done: usize, known: usize) -> bool {
        self.remedies.is_some_and(|go_on| go_on(done, known))
    }

    fn review(&self, verdict: &mut Verdict) -> Result<(), Infallible> {
        if let Some(review) = &self.review {
            review.judge_with_lint(verdict, self.scenario);
        }
        Ok(())
    }

    fn input(&self) -> Option<ReviewedInput<'_>> {
        self.review.as_ref().map(StackReview::as_input)
    }
}
