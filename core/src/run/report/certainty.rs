//! How completely a search has covered the possible placements and timings, and how often a finding
//! occurs.

use crate::base::plural::counted;
use std::fmt;

use serde::Serialize;

/// How thoroughly a search has tested the requirements that it reports as met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Certainty {
    /// Whether the directed runs have tried every choice or a sample, or whether the search is
    /// undecided.
    pub kind: CertaintyKind,
    /// The number of directed runs, in which the search chose ties and timing.
    pub runs: u64,
    /// The number of random runs: ordinary seeded runs, with the odds of a real swarm.
    pub random_runs: u64,
    /// The number of seeds tried, if the `ties` setting or `--seeds` let seeds decide ties and
    /// timing instead of the search.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seeds: Option<u64>,
}

/// How many of the possible placements and timings a search has covered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum CertaintyKind {
    /// The search tried each distinct placement, early and late detection of a failure, and each
    /// outcome of a race.
    EveryChoice,
    /// The search tried only some placements and timings.
    Sample,
    /// The search has no result, because it was interrupted or has not tested a requirement.
    NotDecided,
}

/// How often a finding occurs in random runs, in which ties and timing are as likely as in a real
/// swarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Odds {
    /// The number of runs in which the finding occurred.
    pub broken: usize,
    /// The number of runs, each with another seed.
    pub runs: usize,
}

impl CertaintyKind {
    /// Returns the name of this kind in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::EveryChoice => "every-choice",
            Self::Sample => "sample",
            Self::NotDecided => "not-decided",
        }
    }
}

impl Certainty {
    /// Describes how thorough a search was. `is_exhaustive` says that it tried every choice.
    /// `seeds` is the number of seeds if seeds decided those instead, and the result is then always
    /// a sample.
    pub(crate) fn new(
        is_exhaustive: bool,
        runs: usize,
        random_runs: usize,
        seeds: Option<usize>,
    ) -> Self {
        Self {
            kind: if is_exhaustive && seeds.is_none() {
                CertaintyKind::EveryChoice
            } else {
                CertaintyKind::Sample
            },
            runs: runs as u64,
            random_runs: random_runs as u64,
            seeds: seeds.map(|it| it as u64),
        }
    }

    /// Marks the result as not decided if the search was aborted.
    pub(crate) const fn unless_aborted(mut self, is_aborted: bool) -> Self {
        if is_aborted {
            self.kind = CertaintyKind::NotDecided;
        }
        self
    }

    /// Says which runs a search has played.
    pub(crate) fn played(self) -> String {
        let covered = match (self.kind, self.seeds) {
            (_, Some(seeds)) => return format!("a sample of {}", counted(grouped(seeds), "seed")),
            (CertaintyKind::EveryChoice, None) => "every placement, earliest and latest timings",
            (_, None) => "a sample of placements and timings",
        };

        let directed = counted(grouped(self.runs), "directed run");
        let random = counted(grouped(self.random_runs), "random run");
        format!("{directed} ({covered}) and {random}")
    }

    /// Says in a few words how a fix was tested.
    pub(crate) fn brief(self) -> String {
        let runs = counted(grouped(self.runs + self.random_runs), "run");
        match (self.kind, self.seeds) {
            (CertaintyKind::EveryChoice, _) => format!("with every placement in {runs}"),
            (CertaintyKind::Sample, None) => format!("in a sample of {runs}"),
            _ => self.to_string(),
        }
    }

    /// Returns a note on what was not tested, if the search was a sample.
    pub(super) const fn sample_note(self) -> Option<&'static str> {
        match (self.kind, self.seeds) {
            (CertaintyKind::Sample, None) => Some(
                "only a sample of placements and timings was tested, so raise `--runs` to test \
                 more",
            ),
            (CertaintyKind::Sample, Some(_)) => Some(
                "other placements and timings were not tested, because `ties` or `--seeds` fixes \
                 them",
            ),
            (CertaintyKind::EveryChoice | CertaintyKind::NotDecided, _) => None,
        }
    }
}

impl fmt::Display for Certainty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            CertaintyKind::NotDecided => f.write_str("not decided"),
            CertaintyKind::EveryChoice | CertaintyKind::Sample => write!(f, "in {}", self.played()),
        }
    }
}

impl fmt::Display for Odds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The text says "seeds" and not "random runs", because these repetitions are not among the
        // random runs that the verdict counts.
        match self.broken {
            0 => write!(f, "with none of {} other seeds", self.runs),
            broken => write!(f, "with {broken} of {} seeds", self.runs),
        }
    }
}

/// Formats a number with thousands separators, as in `1,240`.
pub(crate) fn grouped(number: u64) -> String {
    if number < 1000 {
        number.to_string()
    } else {
        format!("{},{:03}", grouped(number / 1000), number % 1000)
    }
}
