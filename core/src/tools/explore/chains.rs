//! Explains the worst findings of a search. Searches keep no log of causes, so the runs with those findings are
//! repeated with a log.

use super::rating;
use super::requirement::{MonitoredRequirement, Requirement};
use crate::base::collections::FlatMap;
use crate::run::report::cause::{self, CauseChain, EffectKind, explain_findings};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::Claim;
use crate::run::simulation::Simulation;
use crate::state::message::Message;

/// At most this many runs are repeated to find causes, so that the time does not grow with the number of findings.
const REPLAY_COUNT_MAX: usize = 8;

/// The worst finding of one kind about one service, node or client, with the run of the search that had it.
#[derive(Clone, Debug)]
pub(super) struct FindingOrigin {
    /// The index of the first run that had the finding.
    pub(super) run: usize,
    /// The message that the finding has in that run.
    observed: Message,
    /// The finding as the search reports it, with the failures or operations of that run.
    pub(super) reported: SwarmFinding,
}

impl FindingOrigin {
    /// Whether this finding is the reason why the requirement is violated.
    pub(super) fn explains(&self, requirement: &Requirement) -> bool {
        requirement.kinds().1.contains(&self.reported.kind)
            && self.reported.subject.name == requirement.subject()
    }

    /// Returns the worst finding of each kind and subject over all runs. `describe` takes the index of a run and a
    /// message, and adds that run's failures or operations to the message.
    pub(super) fn worst_of(
        runs: &[&[SwarmFinding]],
        describe: &dyn Fn(usize, Message) -> Message,
    ) -> Vec<Self> {
        let worst = rating::worst_of(runs.iter().copied().flatten());
        let origins = worst.into_iter().filter_map(|mut reported| {
            let run = runs.iter().position(|it| it.contains(&reported))?;
            let observed = reported.message;
            reported.message = describe(run, observed.clone());
            Some(Self {
                run,
                observed,
                reported,
            })
        });
        origins.collect()
    }
}

/// A callback that receives a finished simulation and its findings. It returns true to have the run repeated with other
/// ties and timing.
pub(super) type DrawVisitor<'v> = &'v mut dyn FnMut(&Simulation, Vec<SwarmFinding>) -> bool;

/// Attaches chains of causes to the worst findings of a verdict. `replay` repeats a run with a trace, under different
/// ties and timings. A finding only gets a chain from a repetition in which it occurs again.
pub(super) fn explain(
    verdict: &mut Verdict,
    origins: &[FindingOrigin],
    replay: &mut dyn FnMut(usize, DrawVisitor<'_>),
) {
    let mut wanted = FlatMap::<usize, Vec<&FindingOrigin>>::new();
    for finding in verdict
        .worst_findings()
        .into_iter()
        .chain(&verdict.findings)
    {
        if !EffectKind::of(finding.kind).is_empty()
            && let Some(origin) = origins
                .iter()
                .find(|it| it.reported.message == finding.message)
            && (wanted.len() < REPLAY_COUNT_MAX || wanted.contains_key(&origin.run))
        {
            wanted.entry(origin.run).or_default().push(origin);
        }
    }
    for (index, mut open) in wanted {
        replay(index, &mut |run, mut seen| {
            seen.retain(|own| open.iter().any(|it| it.observed == own.message));
            let mut seen: Vec<RatedFinding> = seen.into_iter().map(Into::into).collect();
            if !seen.is_empty() {
                explain_findings(run, &mut seen);
            }
            for own in seen {
                for origin in open.extract_if(.., |it| it.observed == own.message) {
                    let same = verdict
                        .findings
                        .iter_mut()
                        .filter(|it| it.message == origin.reported.message);
                    same.for_each(|it| it.cause.clone_from(&own.cause));
                }
            }
            !open.is_empty()
        });
    }
}

impl MonitoredRequirement {
    /// Returns the chain of causes that led `run` to violate this requirement. `run` must be traced, and have this
    /// requirement as its only expectation.
    pub(super) fn chain_in(&self, run: &Simulation) -> Option<CauseChain> {
        let counts_tasks = |it: &Claim| matches!(it, Claim::Service(it) if it.serving.is_some());
        let effects = match &self.requirement {
            Requirement::Expected { .. } if self.claim().is_some_and(counts_tasks) => {
                EffectKind::of(FindingKind::Short)
            }
            other => EffectKind::of(other.kinds().1[0]),
        };
        let broken_at = run.judgements().first().and_then(|it| it.at);
        let is_meant = |it: &CauseChain| match it.effect {
            EffectKind::Update | EffectKind::Data => true,
            _ => broken_at.is_some_and(|at| {
                it.from_ns <= at && (!it.is_over || at < it.from_ns + it.lasting_ns)
            }),
        };
        let mut chains = cause::since(run, self.from).into_iter();
        chains.find(|it| {
            effects.contains(&it.effect)
                && self.services().contains(&it.subject.as_str())
                && is_meant(it)
        })
    }
}
