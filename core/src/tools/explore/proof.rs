//! Decides which requirements hold for every tie and timing, and says why the others were only tested on a sample.

use super::requirement::Requirement;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::run::report::verdict::{Certainty, CertaintyKind, Verdict};
use crate::run::simulation::{Simulation, ToleranceDoubt};
use crate::state::message::listed;

/// What the runs of a search have shown of one requirement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SearchEvidence {
    Broken,
    /// No run has tested the requirement, or the search was interrupted.
    Undecided,
    /// No run has broken the requirement. The list says what was left untried; if it is empty, the search was
    /// exhaustive.
    Holds(Vec<ProofGap>),
}

/// What a search has left out, although it could break a requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ProofGap {
    /// Some ties, timings, failures or sequences of operations were not tried.
    Choices,
    /// `--moments` has dropped some moments, or has no room for each second before a step.
    Moments,
    /// The requirement's time limit was running during a leader election, which any number of split votes can prolong.
    SplitVotes,
    /// A run came within 100 ms of the requirement's time limit, and a failure between the moments that were tried can
    /// add that much.
    Margin,
    /// A failure's effect can overlap with that of a later step. The worst time to fail may then lie between the
    /// moments that were tried.
    LaterStep,
}

impl SearchEvidence {
    /// Returns [`Self::Holds`] with each [`ProofGap`] whose flag is true.
    pub(super) fn holds(gaps: &[(ProofGap, bool)]) -> Self {
        Self::Holds(gaps.iter().filter(|it| it.1).map(|it| it.0).collect())
    }

    /// Returns whether the requirement holds for every tie and timing, for a sample, or is undecided. None if it is
    /// broken.
    pub(super) fn certainty(&self) -> Option<CertaintyKind> {
        match self {
            Self::Broken => None,
            Self::Undecided => Some(CertaintyKind::NotDecided),
            Self::Holds(gaps) if gaps.is_empty() => Some(CertaintyKind::EveryChoice),
            Self::Holds(_) => Some(CertaintyKind::Sample),
        }
    }
}

/// Gives a verdict the certainty of its least certain unbroken requirement, and notes why the search was not
/// exhaustive. If no requirement holds, `of_runs` is used unchanged.
pub(super) fn certify<'r>(
    verdict: &mut Verdict,
    mut of_runs: Certainty,
    all: impl Iterator<Item = (&'r Requirement, &'r SearchEvidence)>,
) {
    let (mut gaps, mut does_any_hold) = (FlatMap::<ProofGap, Vec<String>>::new(), false);
    for (requirement, evidence) in all {
        let SearchEvidence::Holds(own) = evidence else {
            continue;
        };
        does_any_hold = true;
        for &gap in own {
            gaps.entry(gap)
                .or_default()
                .push(format!("`{}`", requirement.title()));
        }
    }
    if does_any_hold {
        of_runs.kind = if gaps.is_empty() {
            CertaintyKind::EveryChoice
        } else {
            CertaintyKind::Sample
        };
    }
    verdict.set_certainty(of_runs, gaps.contains_key(&ProofGap::Choices));
    for (gap, titles) in gaps {
        let titles = listed(&titles);
        verdict.cut_short.push(match gap {
            ProofGap::Choices => continue,
            ProofGap::Moments => "failures were tested only at some moments. Raise `--moments` to test more".to_owned(),
            ProofGap::SplitVotes => format!("whether an election with split votes exceeds the time limit of {titles}"),
            ProofGap::Margin => format!("whether a failure at another moment exceeds the time limit of {titles}, which a run has almost reached"),
            ProofGap::LaterStep => format!("whether a failure whose effect lasts into a later step exceeds the time limit of {titles}"),
        });
    }
}

/// Adds to `known` the requirements whose time limit could be exceeded in a run much like `run`. Keeps `known` sorted and
/// free of duplicates.
pub(super) fn note_doubts(known: &mut Vec<(usize, ToleranceDoubt)>, run: &Simulation) {
    known.extend(run.tolerance_doubts());
    known.order();
    known.dedup();
}

/// Returns a sentence that names the requirements that hold for every tie and timing, although the search as a whole
/// was only a sample. None if there are no such requirements, or if the search was not a sample.
pub(super) fn proved<'r>(
    verdict: &Verdict,
    all: impl Iterator<Item = (&'r Requirement, Option<CertaintyKind>)>,
) -> Option<String> {
    let proved = all.filter(|it| it.1 == Some(CertaintyKind::EveryChoice));
    let titles: Vec<String> = proved.map(|it| format!("`{}`", it.0.title())).collect();
    (verdict.certainty?.kind == CertaintyKind::Sample && !titles.is_empty()).then(|| {
        format!(
            "The search has proved {} for every choice of ties and timing.",
            listed(&titles)
        )
    })
}
