//! Explains the worst findings of a search. Searches keep no log of causes, so the runs with those
//! findings are repeated with a log.

use super::report::Extent;
use crate::base::collections::FlatMap;
use crate::run::cause::EffectKind;
use crate::run::report::finding::causes::explain_findings;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::routes::RouteResult;
use crate::run::report::traffic;
use crate::run::report::verdict::Verdict;
use crate::run::simulation::Simulation;
use crate::state::message::{Message, finding};
use crate::tools::check::requirements::rating;
use crate::tools::check::requirements::requirement::Requirement;
use crate::tools::check::rounds::recipe::{RecipeRunner, RunRecipe};

/// The worst finding of one kind about one service, node or client, with the run of the search that
/// had it.
#[derive(Clone, Debug)]
pub(crate) struct FindingOrigin {
    /// The index of the first run that had the finding.
    pub(crate) run: usize,
    /// The message that the finding has in that run.
    pub(crate) observed: Message,
    /// The finding as the search reports it, with the failures or operations of that run.
    pub(crate) reported: SwarmFinding,
}

impl FindingOrigin {
    /// Whether this finding is the reason why the requirement is violated.
    pub(crate) fn explains(&self, requirement: &Requirement) -> bool {
        requirement.is_about(&self.reported) && !self.reported.needs_slow_node
    }

    /// Returns the recipe of the first draw that has this finding, with the same message.
    pub(crate) fn recipe(&self, runner: &mut dyn RecipeRunner) -> Option<RunRecipe> {
        recipe_with_finding(runner, self.run, &self.observed)
    }

    /// Returns the worst finding of each kind and subject over all runs. Of equally bad ones, it
    /// takes the first with the lowest `rank`. `describe` adds the failures or operations of a run
    /// to a message. Both callbacks take the index of a run.
    pub(crate) fn worst_of<K: Ord>(
        runs: &[&[SwarmFinding]],
        rank: &dyn Fn(usize, &SwarmFinding) -> K,
        describe: &dyn Fn(usize, Message) -> Message,
    ) -> Vec<Self> {
        let worst = rating::worst_of(runs.iter().copied().flatten());
        let origins = worst.into_iter().filter_map(|worst| {
            let is_as_bad = |it: &&SwarmFinding| it.is_like(&worst) && it.harm() == worst.harm();
            let (run, observed) = runs
                .iter()
                .enumerate()
                .filter_map(|(run, findings)| Some((run, findings.iter().find(is_as_bad)?)))
                .min_by_key(|&(run, finding)| rank(run, finding))?;

            let mut message = observed.message.clone();
            if observed.needs_slow_node && !observed.needs_hung_manager {
                message = finding::with_slow_node(message);
            }
            Some(Self {
                run,
                observed: observed.message.clone(),
                reported: SwarmFinding {
                    message: describe(run, message),
                    ..observed.clone()
                },
            })
        });
        origins.collect()
    }
}

/// Returns the recipe of the first draw of a run in which a finding has this message.
pub(crate) fn recipe_with_finding(
    runner: &mut dyn RecipeRunner,
    run: usize,
    observed: &Message,
) -> Option<RunRecipe> {
    let mut first = None;
    runner.each_draw(run, &mut |_, findings, recipe| {
        if findings.iter().any(|it| it.message == *observed) {
            first = Some(recipe);
        }
        first.is_none()
    });
    first
}

/// Attaches chains of causes to the worst findings of a verdict. The runs of `runner` must be
/// traced. A finding only gets a chain from a draw in which it occurs again.
pub(crate) fn explain(
    verdict: &mut Verdict,
    origins: &[FindingOrigin],
    runner: &mut dyn RecipeRunner,
) {
    for (number, mut unexplained) in origins_to_explain(verdict, origins) {
        runner.each_draw(number, &mut |run, findings, _| {
            explain_from_draw(verdict, &mut unexplained, run, findings);
            !unexplained.is_empty()
        });
    }
}

/// Returns the origins of the worst findings that can have causes, by the index of their run.
fn origins_to_explain<'o>(
    verdict: &Verdict,
    origins: &'o [FindingOrigin],
) -> FlatMap<usize, Vec<&'o FindingOrigin>> {
    // Repeat only as many runs as a short report lists, so that the time does not grow with the
    // number of findings.
    let run_count_max = Extent::SHORT.failure_count_max;
    let worst = verdict.worst_findings();

    let mut by_run = FlatMap::<usize, Vec<&FindingOrigin>>::new();
    for finding in worst.into_iter().chain(&verdict.findings) {
        let can_have_causes =
            finding.kind == FindingKind::Requests || !EffectKind::of(finding.kind).is_empty();
        if !can_have_causes {
            continue;
        }

        let origin = origins
            .iter()
            .find(|it| it.reported.message == finding.message);
        if let Some(origin) = origin
            && (by_run.len() < run_count_max || by_run.contains_key(&origin.run))
        {
            by_run.entry(origin.run).or_default().push(origin);
        }
    }
    by_run
}

/// Explains the findings that occur again in a traced `run`, and removes them from `unexplained`.
fn explain_from_draw(
    verdict: &mut Verdict,
    unexplained: &mut Vec<&FindingOrigin>,
    run: &Simulation,
    findings: Vec<SwarmFinding>,
) {
    let mut repeated: Vec<RatedFinding> = findings
        .into_iter()
        .filter(|finding| unexplained.iter().any(|it| it.observed == finding.message))
        .map(Into::into)
        .collect();
    if repeated.is_empty() {
        return;
    }
    explain_findings(run, &mut repeated);

    for explained in repeated {
        for origin in unexplained.extract_if(.., |it| it.observed == explained.message) {
            let reported = verdict
                .findings
                .iter_mut()
                .filter(|it| it.message == origin.reported.message);
            for finding in reported {
                finding.cause.clone_from(&explained.cause);
                note_failed_requests(finding, run);
            }
        }
    }
}

/// If a finding is about failed requests, notes why they have failed in `run`.
pub(crate) fn note_failed_requests(finding: &mut RatedFinding, run: &Simulation) {
    if finding.kind == FindingKind::Requests {
        finding.request_causes = request_causes(run, &finding.subject.name);
    }
}

/// Returns a line for each reason why requests of a client have failed in `run`.
pub(super) fn request_causes(run: &Simulation, client: &str) -> Vec<String> {
    let sums = traffic::sums(run)
        .into_iter()
        .find(|it| it.client == client);
    sums.map(|it| RouteResult::of(&it).causes)
        .unwrap_or_default()
}
