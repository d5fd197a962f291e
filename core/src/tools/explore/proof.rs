//! Decides which requirements a search has proved, and says why the others were only sampled.

use super::requirement::Requirement;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::run::report::verdict::{Certainty, CertaintyKind, Verdict};
use crate::run::simulation::Simulation;
use crate::state::message::listed;

/// What the runs of a search have shown of one requirement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SearchEvidence {
    Broken,
    /// No run has tested the requirement, or the search was interrupted.
    Undecided,
    /// No run has broken the requirement. That is a proof if the list of gaps is empty.
    Holds(Vec<ProofGap>),
}

/// What a search has left out, although it could break a requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ProofGap {
    /// Some choices, failures or sequences were not tried.
    Choices,
    /// `--moments` has dropped some moments.
    Moments,
    /// A time limit was running during an election, which any number of split votes can prolong.
    SplitVotes,
    /// The effect of a failure can last into that of a later step. The worst moment is then between two changes.
    LaterStep,
}

impl SearchEvidence {
    /// Returns the evidence for an unbroken requirement, given whether it has each gap.
    pub(super) fn holds(gaps: &[(ProofGap, bool)]) -> Self {
        Self::Holds(gaps.iter().filter(|it| it.1).map(|it| it.0).collect())
    }

    /// Returns for which choices the requirement holds, or none if it is broken.
    pub(super) fn certainty(&self) -> Option<CertaintyKind> {
        match self {
            Self::Broken => None,
            Self::Undecided => Some(CertaintyKind::NotDecided),
            Self::Holds(gaps) if gaps.is_empty() => Some(CertaintyKind::EveryChoice),
            Self::Holds(_) => Some(CertaintyKind::Sample),
        }
    }
}

/// Gives a verdict the certainty of its least certain unbroken requirement, and notes what prevented a proof. If no
/// requirement holds, `of_runs` is used unchanged.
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
            ProofGap::LaterStep => format!("whether a failure whose effect lasts into a later step exceeds the time limit of {titles}"),
        });
    }
}

/// Adds the requirements whose time limit was running during an election of a run to a sorted list.
pub(super) fn note_elections(known: &mut Vec<usize>, run: &Simulation) {
    known.extend(run.lapses_in_elections());
    known.order();
    known.dedup();
}

/// Names the requirements that are proved, if the last line of the report only claims a sample.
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
