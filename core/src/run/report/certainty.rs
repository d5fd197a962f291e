//! How completely a search has covered the possible placements and timings, and how often a finding occurs.

use std::fmt;

use serde::Serialize;

/// How thoroughly a search has tested the requirements that it reports as met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Certainty {
    /// Whether the search was exhaustive, a sample, or undecided.
    pub kind: CertaintyKind,
    /// The number of runs that the result is based on.
    pub runs: u64,
    /// The number of seeds tried, if the `ties` setting or `--seeds` let seeds decide ties and timing instead of the
    /// search.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seeds: Option<u64>,
}

/// How many of the possible placements and timings a search has covered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum CertaintyKind {
    /// The search tried each distinct placement, early and late detection of a failure, and each outcome of a race.
    EveryChoice,
    /// The search tried only some placements and timings.
    Sample,
    /// The search has no result, because it was interrupted or has not tested a requirement.
    NotDecided,
}

/// How often a finding occurs in random runs, in which ties and timing are as likely as in a real swarm.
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
    /// Describes how thorough a search was. `is_whole` says that it tried every tie and timing. `seeds` is the number
    /// of seeds if seeds decided those instead, and the result is then always a sample.
    pub(crate) fn new(is_whole: bool, runs: usize, seeds: Option<usize>) -> Self {
        Self {
            kind: if is_whole && seeds.is_none() {
                CertaintyKind::EveryChoice
            } else {
                CertaintyKind::Sample
            },
            runs: runs as u64,
            seeds: seeds.map(|it| it as u64),
        }
    }

    /// Marks the result as not decided if the search was aborted.
    pub(crate) const fn unless(mut self, is_aborted: bool) -> Self {
        if is_aborted {
            self.kind = CertaintyKind::NotDecided;
        }
        self
    }

    /// Returns a note on what was not tested, if the search was a sample.
    pub(super) const fn unknown(self) -> Option<&'static str> {
        match (self.kind, self.seeds) {
            (CertaintyKind::Sample, None) => Some(
                "only a sample of placements and timings was tested, so raise `--runs` to test more",
            ),
            (CertaintyKind::Sample, Some(_)) => Some(
                "other placements and timings were not tested, because `ties` or `--seeds` fixes them",
            ),
            (CertaintyKind::EveryChoice | CertaintyKind::NotDecided, _) => None,
        }
    }
}

impl fmt::Display for Certainty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.kind, self.seeds) {
            (CertaintyKind::EveryChoice, _) => f.write_str("for every choice of ties and timing"),
            (CertaintyKind::NotDecided, _) => f.write_str("not decided"),
            (CertaintyKind::Sample, Some(1)) => f.write_str("in a sample of 1 seed"),
            (CertaintyKind::Sample, Some(seeds)) => {
                write!(f, "in a sample of {} seeds", grouped(seeds))
            }
            (CertaintyKind::Sample, None) => {
                write!(f, "in a sample of {} runs", grouped(self.runs))
            }
        }
    }
}

impl fmt::Display for Odds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.broken {
            0 => write!(f, "rarely: in none of {} random runs", self.runs),
            broken => write!(f, "in {broken} of {} random runs", self.runs),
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
