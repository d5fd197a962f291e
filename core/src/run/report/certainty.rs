//! How much of all that a real swarm leaves to chance a search has tried, and how often a finding happens.

use std::fmt;

use serde::Serialize;

use super::document::{Document, Rating, TestCase};

/// What "holds" means in the result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Certainty {
    /// For which choices it is known.
    pub kind: CertaintyKind,
    /// The number of runs that it rests on.
    pub runs: u64,
    /// If the ties were fixed, or left to `--seeds`: the number of seeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seeds: Option<u64>,
}

/// For which choices a search knows that its requirements hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum CertaintyKind {
    /// Each distinct placement, a loss that is noticed early and late, and each outcome of a race.
    EveryChoice,
    /// Some of them.
    Sample,
    /// None: it was interrupted, or has not tested a requirement.
    NotDecided,
}

/// How often something happens if chance has its real odds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Odds {
    /// The number of runs in which it does.
    pub broken: usize,
    /// The number of runs, each with another seed.
    pub runs: usize,
}

impl CertaintyKind {
    /// Its name in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::EveryChoice => "every-choice",
            Self::Sample => "sample",
            Self::NotDecided => "not-decided",
        }
    }
}

impl Certainty {
    /// `seeds` is their number if they, and not the search, have made the choices.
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

    /// The same for a search that may have been aborted.
    pub(crate) const fn unless(mut self, is_aborted: bool) -> Self {
        if is_aborted {
            self.kind = CertaintyKind::NotDecided;
        }
        self
    }

    /// What a sample leaves open.
    pub(super) const fn unknown(self) -> Option<&'static str> {
        match (self.kind, self.seeds) {
            (CertaintyKind::Sample, None) => Some(
                "what other choices of ties and timing do: this is a sample; more `--runs` may cover them",
            ),
            (CertaintyKind::Sample, Some(_)) => {
                Some("what other choices of ties and timing do: `ties` or `--seeds` has fixed them")
            }
            (CertaintyKind::EveryChoice | CertaintyKind::NotDecided, _) => None,
        }
    }

    /// Adds it to the test cases of a report, and to its last line if that says that something holds.
    pub(super) fn sign(self, document: &mut Document, holds: bool) {
        if self.kind == CertaintyKind::NotDecided {
            document.headline = format!("{}: not decided", document.headline);
        } else if holds {
            document.headline = format!("{} {self}", document.headline.trim_end_matches('.'));
        }
        document.cases.push(TestCase {
            name: match self.kind {
                CertaintyKind::NotDecided => "What holds is not decided".to_owned(),
                _ => format!("What holds does so {self}"),
            },
            verdict: if self.kind == CertaintyKind::NotDecided {
                Rating::Bad
            } else {
                Rating::Good
            },
            text: String::new(),
            place: None,
        });
    }
}

impl fmt::Display for Certainty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.kind, self.seeds) {
            (CertaintyKind::EveryChoice, _) => f.write_str("for every choice of ties and timing"),
            (CertaintyKind::NotDecided, _) => f.write_str("not decided"),
            (CertaintyKind::Sample, Some(1)) => f.write_str("in a sample of 1 draw"),
            (CertaintyKind::Sample, Some(seeds)) => {
                write!(f, "in a sample of {} draws", grouped(seeds))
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

/// `1,240`
pub(crate) fn grouped(number: u64) -> String {
    if number < 1000 {
        number.to_string()
    } else {
        format!("{},{:03}", grouped(number / 1000), number % 1000)
    }
}
