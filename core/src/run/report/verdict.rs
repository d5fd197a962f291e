//! The result that every command and API shares: whether it passes, with its findings, limits and assumptions.

use serde::{Deserialize, Serialize};

pub use super::assumption::AssumptionKind;
use super::cause::CauseChain;
pub use super::certainty::{Certainty, CertaintyKind, Odds};
use super::document::{Document, DocumentPart, ListItem, Rating, TestCase};
pub use super::engine_bugs::BugExposure;
use super::finding::RatedFinding;
use super::problems::{self, Problem};
pub use super::races::DecidingRace;
use super::uptime::ServiceUptime;
use super::{engine_bugs, races, routes};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::credentials::{TextKind, masked};
use crate::base::time::format_unix;
use crate::docker::cli::Failure;
use crate::node::agent::is_well_known;
use crate::run::scenario::{Expectation, ParsedScenario};
use crate::run::simulation::Simulation;
use crate::shell::is_inert_system_file;
use crate::state::context::{Context, GapKind};
use crate::state::observed::INFO;
use crate::state::registry::{assumed_version, doubts, image_of, uses_well_known};
use std::sync::Arc;

/// The text of an assumption names at most this many services, images and the like. Unset variables and skipped files
/// are all named.
const SUBJECTS_SHOWN: usize = 4;

/// Whether a command passes, with the findings, limits and assumptions of its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Verdict {
    /// Whether the exit code is 0. Assumptions do not change it.
    pub passes: bool,
    /// A line for each error and each failing finding.
    pub failed: Vec<String>,
    /// The requested features that the simulator does not support. Any entry fails the verdict.
    pub not_simulated: Vec<String>,
    /// The questions that remain open, for example because the run hit a limit or the search was only a sample.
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
    /// How completely a search has covered the possible placements and timings. Only `check` sets this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certainty: Option<Certainty>,
    /// The race conditions whose outcome decided the result.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub races: Vec<DecidingRace>,
    /// The entries of the scenario's `choices` list, which dictates ties and timing, that the run could not follow.
    /// They fail a strict run.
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
    /// The commands that failed while the cluster was being set up.
    #[serde(skip)]
    setup: Vec<String>,
    /// Failures that are not findings, and so cannot be accepted.
    #[serde(skip)]
    pub(super) errors: Vec<String>,
    /// Whether the command reached no result, for example because it hit a limit or was interrupted.
    #[serde(skip)]
    pub(super) is_aborted: bool,
    /// The prefix of all finding IDs, such as `check/` or `plan/shop/`.
    #[serde(skip)]
    pub(super) question: String,
    /// Whether [`Self::gate`] has applied the accepted findings and `--fail-on`.
    #[serde(skip)]
    pub(super) is_gated: bool,
}

/// When a snapshot of a real cluster was taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SnapshotDate {
    /// Seconds since 1970.
    pub unix_s: u64,
    /// Whether `unix_s` is exact. If not, the import had no `docker info`, and `unix_s` is the time of the last change
    /// in the snapshot.
    pub is_exact: bool,
}

impl std::fmt::Display for SnapshotDate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let or_later = if self.is_exact { "" } else { " or later" };
        write!(f, "Snapshot of {}Z{or_later}", format_unix(self.unix_s))
    }
}

/// Something that the simulation has taken for granted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Assumption {
    /// A stable name for what is assumed, such as `health-check`.
    pub kind: String,
    /// What is assumed.
    pub what: String,
    /// The services, images or other things to which the assumption applies.
    pub subjects: Vec<String>,
    /// How the user can avoid the assumption, usually with an option or a scenario key.
    pub remedy: String,
}

impl std::fmt::Display for Assumption {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        // Never cut off a list of unset variables or skipped files. The user has to set each variable, and to know of
        // each file.
        let is_of_files = self.is(AssumptionKind::OtherFiles)
            || self.is(AssumptionKind::ComposeFiles)
            || self.is(AssumptionKind::Unsearched);
        let count = if self.is_of_variables() || is_of_files {
            usize::MAX
        } else {
            SUBJECTS_SHOWN
        };
        let (shown, more) = self.subjects.split_at(self.subjects.len().min(count));
        write!(
            f,
            "{}{}{}",
            self.what,
            if shown.is_empty() { "" } else { ": " },
            shown.join(", ")
        )?;
        if more.is_empty() {
            Ok(())
        } else {
            write!(f, " and {} more", more.len())
        }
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
            unfollowed: Vec::new(),
            engine_bugs: Vec::new(),
            stale: Vec::new(),
            snapshot: None,
            setup: Vec::new(),
            errors: Vec::new(),
            is_aborted: false,
            question: String::new(),
            is_gated: false,
        }
    }

    /// Returns the verdict on a simulation, with its limits and assumptions. Each problem in `failures` fails it.
    pub(crate) fn of<'p>(
        simulation: &Simulation,
        failures: impl IntoIterator<Item = &'p Problem>,
    ) -> Self {
        let mut verdict = Self {
            races: races::deciding(&simulation.swarm().kernel),
            ..Self::empty()
        };
        verdict.add_problems(failures);
        verdict.note_snapshot(&simulation.swarm().kernel);
        if let Some((at, why)) = simulation.over_budget() {
            verdict.abort(format!("what happens after {at}: {why}"));
        }
        let context = &simulation.swarm().kernel;
        for why in context.untried_changes() {
            verdict.abort(why);
        }
        verdict.cut_short.extend(context.idle_removals());
        verdict.assume(
            AssumptionKind::Variants,
            context.unplayed_variants.iter().cloned(),
        );
        let written = context
            .client
            .changed_paths()
            .filter(|it| is_inert_system_file(it));
        verdict.assume(AssumptionKind::SystemFile, written.map(str::to_owned));
        let specs = context.store.services().map(|service| &service.spec.task);
        let unknown = specs.filter(|spec| {
            spec.container.command.is_empty()
                && spec.container.args.is_empty()
                && !is_well_known(spec)
                && image_of(&context.settings, spec).is_none()
        });
        verdict.assume(
            AssumptionKind::Image,
            unknown.map(|spec| spec.container.image.clone()),
        );
        let versions = context
            .store
            .services()
            .filter_map(|it| assumed_version(it));
        verdict.assume(AssumptionKind::ImageVersion, versions);
        if !uses_well_known(&context.settings) {
            let doubts = context.store.services().flat_map(|it| doubts(context, it));
            verdict.assume(
                AssumptionKind::WellKnownImage,
                doubts.map(|doubt| doubt.to_string()),
            );
        }
        for (kind, subject, _, details) in context.gaps.iter().filter(|it| it.0 != GapKind::Route) {
            if let Some(kind) = AssumptionKind::of_gap(kind) {
                let details: Vec<String> = details
                    .iter()
                    .map(|it| masked(&context.mask.text(it), TextKind::Setting))
                    .collect();
                verdict.assume(kind, [format!("{subject} ({})", details.join(", "))]);
            }
        }
        verdict.assume(
            AssumptionKind::Route,
            routes::route_assumptions(simulation.swarm()),
        );
        verdict.assume(
            AssumptionKind::EngineBug,
            engine_bugs::assumed_absent(context),
        );
        verdict
    }

    /// Adds the known bugs of engines that concern the services with which a scenario starts.
    pub(crate) fn note_engine_bugs(&mut self, scenario: &ParsedScenario) {
        self.engine_bugs = engine_bugs::exposures(scenario);
    }

    /// Adds the date of an imported snapshot, and assumptions for what the snapshot does not show.
    fn note_snapshot(&mut self, context: &Context) {
        let observed = &context.observed;
        self.snapshot = observed.taken.map(|it| SnapshotDate {
            unix_s: it.unix_s,
            is_exact: it.is_exact,
        });
        self.assume(AssumptionKind::LeftOut, observed.left_out.iter().cloned());
        self.assume(
            AssumptionKind::Unread,
            observed.unread.iter().filter(|it| *it != INFO).cloned(),
        );
        self.assume(
            AssumptionKind::Settings,
            observed
                .unread
                .iter()
                .filter(|it| *it == INFO)
                .map(|_| "no autolock".to_owned()),
        );
        self.assume(
            AssumptionKind::Unfinished,
            observed.unfinished.iter().cloned(),
        );
        let failing = observed
            .failures
            .iter()
            .filter(|it| !it.error.is_empty())
            .filter_map(|it| context.store.service(it.service));
        self.assume(
            AssumptionKind::Failing,
            failing.map(|it| it.name().to_owned()),
        );
    }

    /// Returns the verdict on a simulated operation, such as a deployment, that led from `cluster` to `end`. The
    /// verdict fails if any command failed during the set-up, because the result would be about a different cluster.
    /// `expectations` come from the scenario, and are listed as not checked.
    pub(crate) fn of_rehearsal(
        cluster: &Simulation,
        end: &Simulation,
        expectations: &[Expectation],
    ) -> Self {
        let setup = problems::of_commands(cluster);
        let mut verdict = Self::of(end, setup.iter().chain(&problems::of_containers(end)));
        let claims = expectations
            .iter()
            .map(|it| it.claim.message().masked(end.mask()).to_string());
        verdict.assume(AssumptionKind::Expectations, claims);
        verdict.setup = setup.iter().map(ToString::to_string).collect();
        verdict
    }

    /// Returns a copy with the limits and assumptions but no failures, for a command that evaluates failures itself.
    pub(crate) fn without_failures(&self) -> Self {
        Self {
            passes: !self.is_aborted,
            failed: Vec::new(),
            errors: Vec::new(),
            not_simulated: Vec::new(),
            findings: Vec::new(),
            uptime: Vec::new(),
            causes: Vec::new(),
            // Drop the entries of the scenario's `choices` that this run did not follow. They may be meant for the runs
            // with injected failures.
            unfollowed: Vec::new(),
            ..self.clone()
        }
    }

    /// Adds `problems` to the verdict. Any problem fails it.
    pub(crate) fn add_problems<'p>(&mut self, problems: impl IntoIterator<Item = &'p Problem>) {
        let mut known: FlatSet<String> = self
            .failed
            .iter()
            .chain(&self.not_simulated)
            .cloned()
            .collect();
        for problem in problems {
            let text = Some(problem.to_string()).filter(|text| known.insert(text.clone()));
            match problem {
                Problem::Line(line) if line.failure == Some(Failure::NotSimulated) => {
                    self.not_simulated.extend(text);
                }
                _ => self.fail(text),
            }
            self.passes = false;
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

    /// Fails the command because it reached no result, for example after hitting a limit. `why` goes into `cut_short`.
    pub(crate) fn abort(&mut self, why: String) {
        self.cut_short.push(why);
        (self.is_aborted, self.passes) = (true, false);
    }

    /// Whether the command reached no result, for example because it hit a limit or was interrupted.
    pub(crate) const fn is_aborted(&self) -> bool {
        self.is_aborted
    }

    /// Whether a command failed while the scenario's cluster was being set up for `plan`, `maintain` or `size`.
    pub(crate) const fn has_failed_setup(&self) -> bool {
        !self.setup.is_empty()
    }

    /// Returns the number of reasons, other than findings, for which the verdict fails.
    pub(crate) fn error_count(&self) -> usize {
        self.errors.len() + self.not_simulated.len() + usize::from(self.is_aborted)
    }

    /// Returns a list item for each failure that is not a finding, such as a refused command.
    pub(crate) fn error_items(&self) -> Vec<ListItem> {
        let errors = self.errors.iter().chain(&self.not_simulated);
        errors.map(|it| ListItem::judged(Rating::Bad, it)).collect()
    }

    /// Merges in the result of a later deployment to the same cluster. The merged result passes only if both do.
    pub(crate) fn join(&mut self, later: Self) {
        for (own, mut more) in [
            (&mut self.failed, later.failed),
            (&mut self.not_simulated, later.not_simulated),
            (&mut self.cut_short, later.cut_short),
            (&mut self.stale, later.stale),
            (&mut self.errors, later.errors),
        ] {
            more.retain(|it| !own.contains(it));
            own.append(&mut more);
        }
        for one in later.assumed {
            one.merge_into(&mut self.assumed);
        }
        self.findings.extend(later.findings);
        self.findings
            .order_by_key(|it| std::cmp::Reverse(it.severity));
        self.races = later.races;
        self.passes &= later.passes;
        self.is_aborted |= later.is_aborted;
    }

    /// Applies `edit` to the texts that may quote the user's files, for example to mask the values of variables.
    pub(crate) fn edit_texts(&mut self, edit: &dyn Fn(&mut String)) {
        let subjects = self.assumed.iter_mut().map(|it| &mut it.subjects);
        let lists = [
            &mut self.failed,
            &mut self.not_simulated,
            &mut self.cut_short,
            &mut self.setup,
            &mut self.errors,
        ];
        lists.into_iter().chain(subjects).flatten().for_each(edit);
        for race in &mut self.races {
            [&mut race.service, &mut race.what, &mut race.otherwise]
                .into_iter()
                .for_each(edit);
        }
        for finding in &mut self.findings {
            let file = finding.place.iter_mut().map(|it| &mut it.file);
            let names = [
                &mut finding.id,
                &mut finding.subject.name,
                &mut finding.text,
            ];
            file.chain(names).for_each(edit);
            for message in finding.remedy.iter_mut().chain([&mut finding.message]) {
                message.edit_texts(edit);
            }
        }
    }

    /// Records that the assumption `kind` applies to `subjects`, such as services or images. Does nothing if `subjects`
    /// is empty.
    pub(crate) fn assume(
        &mut self,
        kind: AssumptionKind,
        subjects: impl IntoIterator<Item = String>,
    ) {
        let subjects: FlatSet<String> = subjects.into_iter().collect();
        match self.assumed.iter_mut().find(|it| it.is(kind)) {
            Some(known) => known.subjects.extend(subjects),
            None if subjects.is_empty() => {}
            None => self.assumed.push(Assumption {
                kind: kind.as_str().to_owned(),
                what: kind.what().to_owned(),
                subjects: subjects.into_iter().collect(),
                remedy: kind.remedy().to_owned(),
            }),
        }
    }

    /// Records how thorough a search was. If it was a sample and `is_any_sampled` is set, also notes what was not
    /// tested. Call this last, once it is known whether the search was aborted.
    pub(crate) fn set_certainty(&mut self, certainty: Certainty, is_any_sampled: bool) {
        let certainty = certainty.unless(self.is_aborted);
        self.cut_short.extend(
            certainty
                .unknown()
                .filter(|_| is_any_sampled)
                .map(str::to_owned),
        );
        self.certainty = Some(certainty);
    }

    /// Adds an assumption that names no particular service, image or file.
    pub(crate) fn assume_in_general(&mut self, kind: AssumptionKind) {
        self.assumed.push(Assumption {
            kind: kind.as_str().to_owned(),
            what: kind.what().to_owned(),
            subjects: Vec::new(),
            remedy: kind.remedy().to_owned(),
        });
    }

    /// Adds the verdict's limits, races, engine bugs and assumptions to a document, and updates its rating. The
    /// document is expected to list the problems of the run already.
    pub(crate) fn append_to(&self, mut document: Document) -> Document {
        if self.is_gated {
            self.show_gate(&mut document);
        }
        document.parts.splice(
            ..0,
            self.snapshot
                .map(|it| DocumentPart::Paragraph(format!("{it}."))),
        );
        let limit = if self.passes {
            Rating::Warning
        } else {
            Rating::Bad
        };
        add_section(
            &mut document,
            "Not known",
            if self.failed.is_empty() {
                limit
            } else {
                Rating::Warning
            },
            &self.cut_short,
        );
        add_section(
            &mut document,
            "Choices not made",
            Rating::Warning,
            &self.unfollowed,
        );
        let races = self.races.iter().map(|it| (it.to_string(), &it.otherwise));
        add_notes(&mut document, "Decided by a race", races.collect());
        let bugs: Vec<String> = self.engine_bugs.iter().map(ToString::to_string).collect();
        if !bugs.is_empty() {
            let items = bugs.iter().map(ListItem::new);
            document.parts.extend([
                DocumentPart::Heading("Known bugs of these engines".to_owned()),
                DocumentPart::List(items.collect()),
            ]);
        }
        let assumed = self.assumed.iter().map(|it| (it.to_string(), &it.remedy));
        add_notes(&mut document, "Assumed", assumed.collect());
        if !self.passes || !self.cut_short.is_empty() {
            document.verdict = document.verdict.max(limit);
        }
        // A test report shows only the test cases, so a failing verdict needs at least one failing case.
        if !self.passes && document.cases.iter().all(|it| it.verdict != Rating::Bad) {
            document.cases.push(case(
                "Verdict",
                Rating::Bad,
                &[&self.failed[..], &self.not_simulated].concat(),
            ));
        }
        document
    }

    /// Like [`Self::append_to`], for `plan`, `maintain` and `size`. Their documents list no problems, so this also adds
    /// the commands that failed during the set-up or are not simulated.
    pub(crate) fn append_to_rehearsal(&self, mut document: Document) -> Document {
        let others: Vec<String> = self
            .not_simulated
            .iter()
            .filter(|it| !self.setup.contains(it))
            .cloned()
            .collect();
        for (heading, lines, why) in [
            (
                "Not simulated",
                &others,
                "a container's command is not simulated",
            ),
            (
                "The set-up failed",
                &self.setup,
                "the cluster could not be set up as its scenario says",
            ),
        ] {
            if !lines.is_empty() {
                add_section(&mut document, heading, Rating::Bad, lines);
                document.headline = format!("No verdict: {why}.");
            }
        }
        self.append_to(document)
    }
}

fn add_section(document: &mut Document, heading: &str, rating: Rating, lines: &[String]) {
    if !lines.is_empty() {
        let items = lines.iter().map(|line| ListItem::judged(rating, line));
        document.parts.extend([
            DocumentPart::Heading(heading.to_owned()),
            DocumentPart::List(items.collect()),
        ]);
        document.cases.push(case(heading, rating, lines));
    }
}

/// Adds a section of notes, each with what the user can do about it, and a test case with a warning. Does nothing if
/// `notes` is empty.
fn add_notes(document: &mut Document, heading: &str, notes: Vec<(String, &String)>) {
    if notes.is_empty() {
        return;
    }
    let lines = notes
        .iter()
        .map(|(text, remedy)| format!("{text} → {remedy}"));
    let lines: Vec<String> = lines.collect();
    let items = notes.into_iter();
    let items = items.map(|(text, remedy)| ListItem::new(text).with([format!("→ {remedy}")]));
    document.parts.extend([
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::List(items.collect()),
    ]);
    document.cases.push(case(heading, Rating::Warning, &lines));
}

fn case(name: &str, verdict: Rating, lines: &[String]) -> TestCase {
    TestCase {
        name: name.to_owned(),
        verdict,
        text: lines.join("\n"),
        place: None,
    }
}

impl Assumption {
    /// Whether the assumption names variables that are not set.
    pub fn is_of_variables(&self) -> bool {
        self.is(AssumptionKind::Variable) || self.is(AssumptionKind::MadeUpVariable)
    }

    pub(crate) fn is(&self, kind: AssumptionKind) -> bool {
        self.kind == kind.as_str()
    }

    /// Merges this assumption into `all`, which has one entry for each kind.
    pub fn merge_into(self, all: &mut Vec<Self>) {
        let Some(known) = all.iter_mut().find(|it| it.kind == self.kind) else {
            return all.push(self);
        };
        for subject in self.subjects {
            if !known.subjects.contains(&subject) {
                known.subjects.push(subject);
            }
        }
    }
}
