//! The result that every command and API shares: whether it passes, with its findings, limits and
//! assumptions.
//!
//! `of_run` reads a verdict from a simulation, and `assumption` has what it takes for granted.
//! `failing` says which findings fail it, and `gate` applies accepted findings to that. `sections`
//! adds it to a full report, and `brief` writes the short one in the order of `ranking`.
//! `never_placed` finds the passes that have tested nothing, and `dependencies` the outages that
//! would spread to other services.

mod assumption;
pub(crate) mod brief;
pub(super) mod dependencies;
pub(crate) mod failing;
mod gate;
pub(crate) mod never_placed;
mod of_run;
pub(crate) mod ranking;
mod sections;

use std::sync::Arc;

use serde::Serialize;

pub use self::assumption::{Assumption, AssumptionKind};
use self::failing::FailureRule;
pub use super::certainty::{Certainty, CertaintyKind, Odds};
pub use super::engine_bugs::{BugExposure, DecidingBug};
use super::finding::{FixPlan, RatedFinding};
use super::problems::Problem;
pub use super::races::DecidingRace;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::time::format_unix;
use crate::docker::cli::Failure;
use crate::run::availability::uptime::ServiceUptime;
use crate::run::cause::CauseChain;

/// Whether a command passes, with the findings, limits and assumptions of its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Verdict {
    /// Whether the exit code is 0. Assumptions do not change it.
    pub passes: bool,
    /// A line for each error and each failing finding.
    pub failed: Vec<String>,
    /// The requested features that the simulator does not support. Any entry fails the verdict.
    pub not_simulated: Vec<String>,
    /// The questions that remain open, for example because the run hit a limit or the search was
    /// only a sample.
    pub cut_short: Vec<String>,
    /// What the simulation has taken for granted, one entry for each kind.
    pub assumed: Vec<Assumption>,
    /// What is wrong with the swarm, the worst first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<RatedFinding>,
    /// When each service was available to its clients. Empty for a search, which has many runs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub uptime: Vec<ServiceUptime>,
    /// The causes of the outages and other effects of a single run, in order of time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<Arc<CauseChain>>,
    /// How completely a search has covered the possible placements and timings. Only `check` sets
    /// this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certainty: Option<Certainty>,
    /// The race conditions whose outcome decided the result.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub races: Vec<DecidingRace>,
    /// The simulated bugs of Docker that have changed a plain run, or any run of an experiment.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deciding_bugs: Vec<DecidingBug>,
    /// Whether the verdict sums up several runs, of which a bug may have changed only a few.
    #[serde(skip)]
    pub(crate) covers_several_runs: bool,
    /// The entries of the scenario's `choices` list, which dictates ties and timing, that the run
    /// could not follow. They fail a strict run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unfollowed: Vec<String>,
    /// The known bugs of engines that concern an imported cluster. Only `check` lists them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub engine_bugs: Vec<BugExposure>,
    /// The IDs of the entries in the file of accepted findings that match no finding.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stale: Vec<String>,
    /// When the snapshot was taken, if the cluster is imported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<SnapshotDate>,
    /// The fixes that a check advises.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) fixes: Option<Box<FixPlan>>,
    /// Sentences that name the expectations which no run of a search has broken.
    #[serde(skip)]
    pub(crate) held_expectations: Vec<String>,
    /// Sentences that name the built-in requirements which no run of a search has broken.
    #[serde(skip)]
    pub(crate) held_built_in: Vec<String>,
    /// How many entries of `cut_short` only say that a search was a sample.
    #[serde(skip)]
    sample_note_count: usize,
    /// The commands that failed while the cluster was being set up.
    #[serde(skip)]
    setup: Vec<String>,
    /// Failures that are not findings, and so cannot be accepted.
    #[serde(skip)]
    pub(super) errors: Vec<String>,
    /// Whether the command reached no result, for example because it hit a limit or was
    /// interrupted.
    #[serde(skip)]
    pub(super) is_aborted: bool,
    /// The prefix of all finding IDs, such as `check/` or `plan/shop/`.
    #[serde(skip)]
    pub(super) id_prefix: String,
    /// Whether [`Self::gate`] has applied the accepted findings and `--fail-on`.
    #[serde(skip)]
    pub(crate) is_gated: bool,
    /// What the caller has changed about the findings that fail.
    #[serde(skip)]
    pub(crate) rule: FailureRule,
}

/// When a snapshot of a real cluster was taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SnapshotDate {
    /// Seconds since 1970.
    pub unix_s: u64,
    /// Whether `unix_s` is exact. If not, the import had no `docker info`, and `unix_s` is the time
    /// of the last change in the snapshot.
    pub is_exact: bool,
}

impl std::fmt::Display for SnapshotDate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let or_later = if self.is_exact { "" } else { " or later" };
        write!(f, "Snapshot of {}Z{or_later}", format_unix(self.unix_s))
    }
}

impl Verdict {
    /// Returns a verdict that passes, and has no findings or assumptions.
    pub(crate) fn empty() -> Self {
        Self {
            passes: true,
            failed: Vec::new(),
            not_simulated: Vec::new(),
            cut_short: Vec::new(),
            assumed: Vec::new(),
            findings: Vec::new(),
            uptime: Vec::new(),
            causes: Vec::new(),
            certainty: None,
            races: Vec::new(),
            deciding_bugs: Vec::new(),
            covers_several_runs: false,
            unfollowed: Vec::new(),
            engine_bugs: Vec::new(),
            stale: Vec::new(),
            snapshot: None,
            fixes: None,
            held_expectations: Vec::new(),
            held_built_in: Vec::new(),
            sample_note_count: 0,
            setup: Vec::new(),
            errors: Vec::new(),
            is_aborted: false,
            id_prefix: String::new(),
            is_gated: false,
            rule: FailureRule::default(),
        }
    }

    /// Returns a copy with the limits and assumptions but no failures, for a command that evaluates
    /// failures itself.
    pub(crate) fn without_failures(&self) -> Self {
        Self {
            passes: !self.is_aborted,
            failed: Vec::new(),
            errors: Vec::new(),
            not_simulated: Vec::new(),
            findings: Vec::new(),
            uptime: Vec::new(),
            causes: Vec::new(),
            deciding_bugs: Vec::new(),
            // Drop the entries of the scenario's `choices` that this run did not follow. They may
            // be meant for the runs with injected failures.
            unfollowed: Vec::new(),
            ..self.clone()
        }
    }

    /// Adds `problems` to the verdict. Any problem fails it.
    pub(crate) fn add_problems<'p>(&mut self, problems: impl IntoIterator<Item = &'p Problem>) {
        let mut listed: FlatSet<String> = self
            .failed
            .iter()
            .chain(&self.not_simulated)
            .cloned()
            .collect();

        for problem in problems {
            self.passes = false;
            let text = problem.to_string();
            if !listed.insert(text.clone()) {
                continue;
            }

            match problem {
                Problem::Line(line) if line.failure == Some(Failure::NotSimulated) => {
                    self.not_simulated.push(text);
                }
                _ => self.fail([text]),
            }
        }
    }

    /// Adds errors that fail the verdict and cannot be accepted.
    pub(crate) fn fail(&mut self, reasons: impl IntoIterator<Item = String>) {
        for reason in reasons {
            self.errors.push(reason.clone());
            self.failed.push(reason);
            self.passes = false;
        }
    }

    /// Fails the command because it reached no result, for example after hitting a limit. `why`
    /// goes into `cut_short`.
    pub(crate) fn abort(&mut self, why: String) {
        self.cut_short.push(why);
        self.is_aborted = true;
        self.passes = false;
    }

    /// Whether the command reached no result, for example because it hit a limit or was
    /// interrupted.
    pub(crate) const fn is_aborted(&self) -> bool {
        self.is_aborted
    }

    /// Whether a command failed while the scenario's cluster was being set up for `plan`,
    /// `maintain` or `size`.
    pub(crate) const fn has_failed_setup(&self) -> bool {
        !self.setup.is_empty()
    }

    /// Returns the number of reasons, other than findings, for which the verdict fails.
    pub(crate) fn error_count(&self) -> usize {
        self.errors.len() + self.not_simulated.len() + usize::from(self.is_aborted)
    }

    /// Merges in the result of a later deployment to the same cluster. The merged result passes
    /// only if both do.
    pub(crate) fn join(&mut self, later: Self) {
        append_new(&mut self.failed, later.failed);
        append_new(&mut self.not_simulated, later.not_simulated);
        append_new(&mut self.cut_short, later.cut_short);
        append_new(&mut self.stale, later.stale);
        append_new(&mut self.errors, later.errors);
        for assumption in later.assumed {
            assumption.merge_into(&mut self.assumed);
        }

        self.findings.extend(later.findings);
        self.findings
            .order_by_key(|it| std::cmp::Reverse(it.severity));

        self.races = later.races;
        self.passes &= later.passes;
        self.is_aborted |= later.is_aborted;
    }

    /// Applies `edit` to the texts that may quote the user's files, for example to mask the values
    /// of variables.
    pub(crate) fn edit_texts(&mut self, edit: &dyn Fn(&mut String)) {
        let subjects = self.assumed.iter_mut().map(|it| &mut it.subjects);
        let lists = [
            &mut self.failed,
            &mut self.not_simulated,
            &mut self.cut_short,
            &mut self.held_expectations,
            &mut self.held_built_in,
            &mut self.setup,
            &mut self.errors,
        ];
        lists.into_iter().chain(subjects).flatten().for_each(edit);

        for race in &mut self.races {
            edit(&mut race.service);
            edit(&mut race.what);
            edit(&mut race.otherwise);
        }

        for finding in &mut self.findings {
            if let Some(place) = &mut finding.place {
                edit(&mut place.file);
            }
            edit(&mut finding.id);
            edit(&mut finding.subject.name);
            edit(&mut finding.text);
            if let Some(remedy) = &mut finding.remedy {
                remedy.edit_texts(edit);
            }
            finding.message.edit_texts(edit);
        }
    }

    /// Notes what a search has left out because it is a sample. That does not weaken its pass.
    pub(crate) fn note_sample(&mut self, note: String) {
        self.cut_short.push(note);
        self.sample_note_count += 1;
    }

    /// Whether more is left open than any sample leaves.
    pub(crate) const fn has_open_questions(&self) -> bool {
        self.cut_short.len() > self.sample_note_count
    }

    /// Records how thorough a search was. If it was a sample and `is_any_sampled` is set, also
    /// notes what was not tested. Call this last, once it is known whether the search was aborted.
    pub(crate) fn set_certainty(&mut self, certainty: Certainty, is_any_sampled: bool) {
        let certainty = certainty.unless_aborted(self.is_undecided());
        if is_any_sampled && let Some(note) = certainty.sample_note() {
            self.note_sample(note.to_owned());
        }
        self.certainty = Some(certainty);
    }
}

/// Appends the `additions` that `lines` does not have yet.
fn append_new(lines: &mut Vec<String>, mut additions: Vec<String>) {
    additions.retain(|line| !lines.contains(line));
    lines.append(&mut additions);
}
