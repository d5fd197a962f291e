//! Finds the smallest cluster that runs stacks and survives a failure.
//!
//! Only the number of workers changes. A cluster of a given size is tried as a whole: the stacks
//! are deployed to it, then each node or zone fails on a fork, unless its tasks have room to spare,
//! and every task that fits on no node is an [`Obstacle`]. Tasks that constraints bind to single
//! nodes fail at any size; they are listed apart.
//!
//! Left out: the load of the processes. Only what services reserve counts.

mod cluster;
mod document;
mod search;
mod spare_room;
mod trial;

use std::sync::Arc;

use serde::Serialize;

pub use cluster::ResizableCluster;
pub use document::document;
pub(crate) use document::folded_parts;

use crate::base::diagnostic::Diagnostics;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::rooms::NodeCapacity;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::message::finding;
use crate::tools::advice::rehearse::{dead_route_findings, spec_findings};
use crate::tools::deploy::plan::{self, SettledCluster};
use search::SizeSearch;
use trial::PinnedServices;

/// The version of the JSON format of [`Sizing`].
pub(crate) const SCHEMA_VERSION: u32 = 1;
/// The maximum number of workers that the search for a sufficient size adds to a cluster.
pub(crate) const ADDED_MAX: usize = 256;

/// The failure that a cluster must survive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lose {
    /// No failure.
    Nothing,
    /// The failure of any single node.
    Node,
    /// The failure of all nodes that have the same value of this label.
    Zone(String),
}

impl Lose {
    /// Returns the failure as `--lose` takes it, or `None` if there is none.
    fn to_argument(&self) -> Option<String> {
        match self {
            Self::Nothing => None,
            Self::Node => Some("node".to_owned()),
            Self::Zone(label) => Some(format!("zone={label}")),
        }
    }
}

impl std::str::FromStr for Lose {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.split_once('=') {
            None if text == "node" => Ok(Self::Node),
            None if text == "nothing" => Ok(Self::Nothing),
            None if text == "zone" => Ok(Self::Zone("zone".to_owned())),
            Some(("zone", label)) if !label.is_empty() => Ok(Self::Zone(label.to_owned())),
            _ => Err(
                "expected node, nothing, or zone= and the label that names the zones".to_owned(),
            ),
        }
    }
}

/// Why no size can be found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// The cluster cannot be simulated.
    Scenario(Diagnostics),
    /// Docker refuses a stack.
    Refused {
        /// The stack.
        stack: String,
        /// Docker's error.
        error: String,
    },
    /// No node has this label.
    UnknownLabel(String),
    /// A time or work limit stopped the simulation of a failure before its effect was known.
    CutShort {
        /// The node or zone that fails.
        lost: String,
        /// Which limit was reached.
        why: String,
    },
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Scenario(diagnostics) => write!(f, "{diagnostics}"),
            Self::Refused { stack, error } => {
                write!(f, "docker refuses the stack {stack}: {error}")
            }
            Self::CutShort { lost, why } => {
                write!(f, "cannot tell what the loss of {lost} does: {why}")
            }
            Self::UnknownLabel(label) => write!(
                f,
                "no node has the label `{label}`: name a label whose values are the zones"
            ),
        }
    }
}

/// The result of `swarmlab size`: the smallest cluster that runs the stacks and survives the chosen
/// failure.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Sizing {
    /// The version of this format.
    pub schema_version: u32,
    /// The failure that the cluster survives: `node`, `zone=LABEL` or nothing.
    pub lose: Option<String>,
    /// The number of managers.
    pub managers: usize,
    /// The number of workers; absent if no number suffices.
    pub workers: Option<usize>,
    /// The number of workers that the given cluster has.
    pub present_workers: Option<usize>,
    /// What is assumed about the cluster: `label disk=ssd`.
    pub assumed: Vec<String>,
    /// What fails with one worker less, or, if no number suffices, with the most workers.
    pub limit: Vec<Obstacle>,
    /// What fails at any size.
    pub unavoidable: Vec<Obstacle>,
    /// The nodes with what is reserved on them.
    pub nodes: Vec<NodeCapacity>,
    /// Whether the sizing passes, with its findings and assumptions.
    pub verdict: Verdict,
}

/// A task that fits on no node, or a quorum that is lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Obstacle {
    /// The node or zone whose failure causes the obstacle; absent if the obstacle exists without a
    /// failure.
    pub lost: Option<String>,
    /// The task, or `quorum`.
    pub subject: String,
    /// The reason, in docker's words.
    pub why: String,
    /// The smallest change that would help, if one is known.
    pub remedy: Option<String>,
}

impl Sizing {
    /// Returns whether the sizing passes: some number of workers is enough, an existing cluster has
    /// that many, and no other finding fails.
    pub fn succeeds(&self) -> bool {
        self.verdict.passes
    }

    /// Adds the findings of the sizing to its verdict. `unavoidable` has the findings that no
    /// number of workers removes.
    fn with_findings(mut self, unavoidable: Vec<RatedFinding>) -> Self {
        let message = match (self.workers, self.present_workers) {
            (None, _) => Some(finding::no_size(ADDED_MAX as u64)),
            (Some(needed), Some(present)) if needed > present => {
                Some(finding::too_small(needed as u64, present as u64))
            }
            (Some(_), _) => None,
        };
        let too_small = message.map(|message| {
            let rated = RatedFinding::from(SwarmFinding::new(FindingKind::TooSmall, "", message));
            rated
                .with_id("too-small", "cluster")
                .on_ground(FindingGround::Question)
        });

        self.verdict
            .set_findings("size", too_small.into_iter().chain(unavoidable));
        self.verdict
            .assume(AssumptionKind::Existing, self.assumed.clone());
        self
    }
}

/// Finds the smallest number of workers.
pub fn size(
    cluster: &ResizableCluster,
    stacks: &[plan::Deployment],
    lose: &Lose,
) -> Result<Sizing, Error> {
    size_and_deploy(cluster, stacks, lose).map(|(sizing, _)| sizing)
}

/// Like [`size`], and also returns the cluster of that size with the stacks deployed.
pub(crate) fn size_and_deploy(
    cluster: &ResizableCluster,
    stacks: &[plan::Deployment],
    lose: &Lose,
) -> Result<(Sizing, Arc<Simulation>), Error> {
    let present = cluster.present_workers();
    let stacks = &plan::Deployment::in_order(stacks, &cluster.client());
    let pinned = PinnedServices::find(cluster, stacks, lose)?;
    // The scenario of a new cluster has one worker.
    let present_scenario = cluster.with_workers(present.unwrap_or(1), stacks).scenario;

    // Smaller sizes drop workers from the end, so put those first that services are pinned to.
    let mut cluster = cluster.clone();
    cluster.sort_workers(&pinned.nodes);
    let mut search = SizeSearch::new(&cluster, stacks, lose, &pinned);
    let trial = search.smallest()?;
    let is_enough = trial.is_enough_so_far();
    let limit = search.limiting_obstacles(&trial)?;

    let (unavoidable, mut findings): (_, Vec<_>) = trial.unavoidable()?.into_iter().unzip();
    findings.extend(findings_of_specs(&trial.simulation, &present_scenario));

    let sizing = Sizing {
        schema_version: SCHEMA_VERSION,
        lose: lose.to_argument(),
        managers: cluster.managers(),
        workers: is_enough.then_some(trial.workers),
        present_workers: present,
        limit,
        unavoidable,
        nodes: trial.nodes(),
        assumed: trial.assumed,
        verdict: size_verdict(&present_scenario, &trial.simulation, &cluster.options)?,
    };
    Ok((sizing.with_findings(findings), trial.simulation))
}

/// Returns the findings about specs and routes. They have no bearing on the size, so only mistakes
/// fail.
fn findings_of_specs(simulation: &Simulation, scenario: &ParsedScenario) -> Vec<RatedFinding> {
    let swarm = simulation.swarm();
    let mut findings = spec_findings(swarm, scenario, &|_| true);
    findings.extend(dead_route_findings(swarm));
    findings.retain(|it| it.kind.is_of_specs() || it.ground == FindingGround::Mistake);
    findings
}

/// Returns the initial [`Verdict`] of a sizing, to which the caller adds the findings. The
/// scenario's steps are evaluated on the `given` cluster, because a smaller one may lack the nodes
/// that they name.
fn size_verdict(
    given: &ParsedScenario,
    resized: &Simulation,
    options: &RunOptions,
) -> Result<Verdict, Error> {
    let options = RunOptions {
        forget_past: true,
        untraced: true,
        ..options.clone()
    };
    let scenario = given.edited(|it| it.traffic.clear());
    let cluster = SettledCluster::of(&scenario, &options).map_err(Error::Scenario)?;
    Ok(Verdict::of_rehearsal(
        &cluster.simulation,
        resized,
        &given.expectations,
    ))
}
