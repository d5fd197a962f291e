//! The short report of `plan`, `maintain` and `size`, whose closing notes `check` has too. It
//! explains the worst findings with their causes and remedies, gives other notable ones a line
//! each, and ends with a line that counts what only `--all` shows.

use super::ranking::WORST_COUNT;
use super::{Assumption, AssumptionKind, Certainty, CertaintyKind, Verdict};
use crate::base::collections::FlatSet;
use crate::base::plural::counted;
use crate::run::cause::CauseChain;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, code_of, text};
use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding, untested};
use crate::state::message::listed;
use crate::swarm::kept_data::FurtherTask;

/// The line limit of a short report, wrapped at `WIDTH`. To fit it, the report explains fewer
/// findings, but at least one. Lines of code to copy do not count.
const LINE_COUNT_MAX: usize = 40;
const WIDTH: usize = 100;
/// The lines reserved for the CLI, which appends a command that accepts the failing findings as
/// trade-offs.
const OFFER_LINE_COUNT: usize = 3;
/// The most names of variables or services in a line.
const NAME_COUNT_MAX: usize = 12;
/// The most open questions that are spelled out, unless the command was aborted.
const OPEN_QUESTION_COUNT_MAX: usize = 2;
/// A finding without an explanation names at most this many similar ones, and else counts them.
const SIMILAR_NAME_COUNT_MAX: usize = 2;

/// How much room the parts that a command adds to its short report may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartsForm {
    Usual,
    Compact,
}

/// How much a short report shows.
struct BriefLayout {
    /// The number of findings that are explained.
    explained_count: usize,
    parts_form: PartsForm,
}

/// The layouts that are tried in order until the report fits [`LINE_COUNT_MAX`].
const LAYOUTS: [BriefLayout; 4] = [
    BriefLayout {
        explained_count: WORST_COUNT,
        parts_form: PartsForm::Usual,
    },
    BriefLayout {
        explained_count: WORST_COUNT,
        parts_form: PartsForm::Compact,
    },
    BriefLayout {
        explained_count: 2,
        parts_form: PartsForm::Compact,
    },
    BriefLayout {
        explained_count: 1,
        parts_form: PartsForm::Compact,
    },
];

/// A short report in one of the [`LAYOUTS`].
struct BriefDraft {
    document: Document,
    /// The number of lines that count towards [`LINE_COUNT_MAX`].
    line_count: usize,
}

/// The assumptions that even the short report spells out, because they mean that the simulated
/// input may not be what the user thinks.
const NEVER_FOLDED: &[AssumptionKind] = &[
    AssumptionKind::UnknownData,
    AssumptionKind::Calls,
    AssumptionKind::NeverPlaced,
    AssumptionKind::ImageVersion,
    AssumptionKind::OlderEngine,
    AssumptionKind::WellKnownImage,
    AssumptionKind::MadeUpVariable,
    AssumptionKind::Variable,
    AssumptionKind::Dollar,
    AssumptionKind::StandIn,
    AssumptionKind::SavedValue,
    AssumptionKind::OtherFiles,
    AssumptionKind::ComposeFiles,
    AssumptionKind::Unsearched,
    AssumptionKind::Unstated,
    AssumptionKind::Route,
    AssumptionKind::OneOff,
    AssumptionKind::LeftOut,
    AssumptionKind::Variants,
    AssumptionKind::Superseded,
    AssumptionKind::DeployOrder,
];

/// The kind of report that a list of findings opens.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReportLength {
    Full,
    /// The short report, which explains only the first findings.
    Short {
        explained_count: usize,
    },
}

/// The errors and findings with which a report opens.
struct OpeningList {
    items: Vec<ListItem>,
    /// The number of minor findings that are left out.
    hidden_count: usize,
}

/// The open questions of a short report.
struct ClosingQuestions {
    lines: Vec<String>,
    /// The number of questions that only the whole report has.
    hidden_count: usize,
}

impl Verdict {
    /// Inserts the worst findings at the start of a document that has been through
    /// [`Self::append_to`].
    pub(crate) fn with_worst_first(&self, mut document: Document) -> Document {
        let items = self.opening_list(ReportLength::Full).items;
        self.set_headline(&mut document);
        self.drop_repetitions(&mut document);
        document.parts.splice(..0, self.opening(items));
        self.soften_cases_if_passed(&mut document);
        document
    }

    /// If the command passes, turns failing test cases into warnings. That includes those of a
    /// requirement whose violation is intended.
    pub(crate) fn soften_cases_if_passed(&self, document: &mut Document) {
        if self.passes {
            for case in &mut document.cases {
                case.verdict = case.verdict.min(Rating::Warning);
            }
        }
    }

    /// Removes from a document the findings, counterexamples and tested fixes that its opening
    /// explains, and each section that has nothing else.
    fn drop_repetitions(&self, document: &mut Document) {
        let mut explained_items = Vec::new();
        let mut explained_passages = Vec::new();
        for finding in self.worst_of_each_group() {
            if finding.is_explained_in_full() {
                explained_items.push(finding.item());
                explained_passages.push(finding.trial_lines());
                explained_passages.push(finding.counterexample_lines());
            }
        }

        retain_items(document, |item| !explained_items.contains(item));
        drop_passages(document, &explained_passages);
    }

    /// Returns the short form of a document that has been through [`Self::append_to`], in the first
    /// layout that fits, or else in the tightest. `command_parts` returns the command-specific
    /// parts to keep.
    pub(crate) fn short_report(
        &self,
        full: &Document,
        command_parts: &dyn Fn(PartsForm) -> Vec<DocumentPart>,
    ) -> Document {
        let line_limit = if self.fails_only_for_trade_offs() {
            LINE_COUNT_MAX - OFFER_LINE_COUNT
        } else {
            LINE_COUNT_MAX
        };

        let [roomier @ .., tightest] = &LAYOUTS;
        for layout in roomier {
            let draft = self.draft_short_report(full, layout, command_parts);
            if draft.line_count <= line_limit {
                return draft.document;
            }
        }
        self.draft_short_report(full, tightest, command_parts)
            .document
    }

    fn draft_short_report(
        &self,
        full: &Document,
        layout: &BriefLayout,
        command_parts: &dyn Fn(PartsForm) -> Vec<DocumentPart>,
    ) -> BriefDraft {
        let list = self.opening_list(ReportLength::Short {
            explained_count: layout.explained_count,
        });
        let uncounted_lines = code_line_count(&list.items);

        let mut document = full.clone();
        self.set_headline(&mut document);
        document.parts = self.short_parts(list, command_parts(layout.parts_form));

        let total_lines = text(&document, WIDTH).lines().count();
        BriefDraft {
            document,
            line_count: total_lines.saturating_sub(uncounted_lines),
        }
    }

    /// Returns the parts of a short report in their order.
    fn short_parts(
        &self,
        list: OpeningList,
        command_parts: Vec<DocumentPart>,
    ) -> Vec<DocumentPart> {
        let mut parts = self.opening(list.items);
        parts.extend(command_parts);
        parts.push(DocumentPart::List(self.closing_notes(list.hidden_count)));
        parts
    }

    /// Appends a serious finding to the headline if there is one, and then rates the document as a
    /// warning.
    fn set_headline(&self, document: &mut Document) {
        let Some(worst) = self.headline_finding(document.verdict) else {
            return;
        };
        if !document.headline.contains(&worst.text) {
            let headline = document.headline.trim_end_matches('.');
            document.headline = format!("{headline}. But {}.", worst.text);
        }
        document.verdict = Rating::Warning;
    }

    /// Returns a finding that is so serious that a headline with `rating` would be misleading
    /// without it.
    fn headline_finding(&self, rating: Rating) -> Option<&RatedFinding> {
        use FindingKind as Kind;
        self.worst_of_each_group()
            .find(|finding| match finding.kind {
                Kind::Exits | Kind::SharedData | Kind::NoNode | Kind::LargeMachine => {
                    rating != Rating::Bad
                }
                Kind::Requests | Kind::Route | Kind::TwoWriters => rating == Rating::Good,
                _ => {
                    rating == Rating::Good
                        && finding.severity >= FindingSeverity::High
                        && !finding.is_old()
                }
            })
    }

    /// Returns the first parts of a report: the generated cluster, if there is one, and `items`.
    fn opening(&self, items: Vec<ListItem>) -> Vec<DocumentPart> {
        let cluster = self.generated_cluster_line();
        let mut parts = Vec::from_iter(cluster.map(DocumentPart::Paragraph));
        if !items.is_empty() {
            parts.push(DocumentPart::List(items));
        }
        parts
    }

    /// Returns the line that describes the cluster, if it was generated.
    pub(crate) fn generated_cluster_line(&self) -> Option<String> {
        let cluster = self.subjects_of(AssumptionKind::Cluster).first()?;
        Some(format!("Generated cluster: {cluster}."))
    }

    /// Returns a warning for each entry in the file of accepted findings that matches no finding.
    pub(crate) fn stale_items(&self) -> impl Iterator<Item = ListItem> {
        self.stale.iter().map(|id| {
            let text =
                format!("The accepted entry {id} is stale. Remove it if its finding is fixed.");
            ListItem::judged(Rating::Warning, text)
        })
    }

    /// Lists the errors, the findings, the single points of failure, the stale accepted entries and
    /// the remarks, in that order.
    fn opening_list(&self, length: ReportLength) -> OpeningList {
        let mut items = self.error_items();
        let mut remarks = Vec::new();
        let mut shown_fixes = FlatSet::new();
        let mut hidden_count = 0;

        let groups_of_similar_findings = self.ranked();
        for (rank, group) in groups_of_similar_findings.iter().enumerate() {
            let worst = group[0];
            let is_explained = match length {
                ReportLength::Full => worst.is_explained_in_full(),
                ReportLength::Short { explained_count } => {
                    rank < explained_count && worst.is_notable()
                }
            };

            if is_explained {
                items.push(explained_item(group, &mut shown_fixes).with(self.entry_lines(group)));
            } else if worst.is_always_listed() {
                items.push(unexplained_item(group).with(self.entry_lines(group)));
            } else if let Some(remark) = worst.remark(length != ReportLength::Full) {
                remarks.push(ListItem::new(remark));
            } else {
                hidden_count += 1;
            }
        }

        items.extend(self.single_point_items());
        items.extend(self.stale_items());
        items.append(&mut remarks);

        OpeningList {
            items,
            hidden_count,
        }
    }

    /// Returns the lines that help to maintain the file of accepted findings: the ID and severity
    /// of each finding that fails, or whose entry has an owner, ticket or expiry date. Returns none
    /// unless [`Self::gate`] was called.
    pub(crate) fn entry_lines(&self, findings: &[&RatedFinding]) -> Vec<String> {
        if !self.is_gated {
            return Vec::new();
        }

        findings
            .iter()
            .filter(|finding| finding.fails || finding.acceptance.is_some())
            .map(|finding| {
                let line = format!("ID: {} ({})", finding.id, finding.severity);
                match &finding.acceptance {
                    Some(terms) => format!("{line}, {}", terms.line()),
                    None => line,
                }
            })
            .collect()
    }

    /// Sums up the single points of failure, which are the findings that follow from having one
    /// replica or one node. One item has the services that fail the verdict, and one has those that
    /// only get a warning.
    fn single_point_items(&self) -> Vec<ListItem> {
        let (accepted, open): (Vec<&RatedFinding>, Vec<&RatedFinding>) = self
            .findings
            .iter()
            .filter(|finding| finding.is_single_point_of_failure())
            .partition(|finding| finding.accepted.is_some());
        let accepted_services: FlatSet<_> =
            accepted.into_iter().map(RatedFinding::service).collect();
        let failing_services: FlatSet<_> = open
            .iter()
            .filter(|finding| finding.fails)
            .map(|finding| finding.service())
            .collect();

        // One failing finding takes the others of its service along, so no service is named twice.
        let (failing, mut warnings): (Vec<&RatedFinding>, Vec<&RatedFinding>) = open
            .iter()
            .partition(|finding| failing_services.contains(&finding.service()));
        // A service that is accepted as a single point of failure gets no further warning.
        warnings.retain(|finding| !accepted_services.contains(&finding.service()));

        let mut items = Vec::new();
        if let Some(text) = single_point_text(&failing) {
            let item = ListItem::judged(Rating::Bad, text).with(scaling_hints(&failing));
            items.push(item.with(self.entry_lines(&failing)));
        }
        if let Some(text) = single_point_text(&warnings) {
            items.push(ListItem::judged(Rating::Warning, text).with(self.entry_lines(&warnings)));
        }
        items
    }

    /// Whether even the short report spells out an assumption.
    fn is_unusual(&self, assumption: &Assumption) -> bool {
        // The directed runs assume that at most one worker keeps picking a lost manager. That
        // limits what "every placement" covers.
        let is_exhaustive = self
            .certainty
            .is_some_and(|it| it.kind == CertaintyKind::EveryChoice);
        (is_exhaustive && assumption.is(AssumptionKind::Straggler))
            || (self.passes && assumption.is(AssumptionKind::Uncounted))
            || (self.passes && assumption.is(AssumptionKind::ExcludedGroups))
            || (self.passes && assumption.is(AssumptionKind::Unfinished))
            || NEVER_FOLDED.iter().any(|&kind| assumption.is(kind))
    }

    fn unusual_assumptions(&self) -> impl Iterator<Item = String> {
        self.assumed
            .iter()
            .filter(|it| self.is_unusual(it))
            .map(|it| format!("Assumed: {}", with_all_names(it)))
    }

    /// Returns the closing notes of the short report: open questions, unusual assumptions, and a
    /// line that counts what only `--all` shows.
    pub(crate) fn closing_notes(&self, hidden_finding_count: usize) -> Vec<ListItem> {
        let questions = self.closing_questions();

        let mut lines = Vec::new();
        if let Some(snapshot) = self.snapshot {
            lines.push(format!("{snapshot}."));
        }
        lines.extend(questions.lines);
        lines.extend(self.unusual_assumptions());
        lines.push(self.full_report_hint(hidden_finding_count, questions.hidden_count));
        lines.into_iter().map(ListItem::new).collect()
    }

    /// Spells out the first open questions and the first deciding race. The others are counted, as
    /// are the scenario's `choices` that the run could not follow.
    fn closing_questions(&self) -> ClosingQuestions {
        // Skip the note that only a sample of placements and timings was tested, because the
        // headline says so.
        let sample_note = self.certainty.and_then(Certainty::sample_note);
        let mut lines: Vec<String> = self
            .cut_short
            .iter()
            .filter(|question| Some(question.as_str()) != sample_note)
            .map(|question| format!("Not known: {question}"))
            .collect();
        let total_count = lines.len() + self.races.len() + self.unfollowed.len();

        if !self.is_aborted {
            lines.truncate(OPEN_QUESTION_COUNT_MAX);
        }
        if let Some(race) = self.races.first() {
            lines.push(format!("Decided by a race: {race}"));
        }
        ClosingQuestions {
            hidden_count: total_count - lines.len(),
            lines,
        }
    }

    /// Returns the line that counts what only `--all` shows.
    fn full_report_hint(&self, minor_finding_count: usize, open_question_count: usize) -> String {
        // The generated cluster and the unusual assumptions are spelled out.
        let routine = self.assumed.iter().filter(|assumption| {
            !assumption.is(AssumptionKind::Cluster) && !self.is_unusual(assumption)
        });
        let accepted: FlatSet<_> = self
            .findings
            .iter()
            .filter(|finding| finding.accepted.is_some())
            .map(RatedFinding::kind_and_subject)
            .collect();

        let counts = [
            (minor_finding_count, "minor finding"),
            (accepted.len(), "accepted finding"),
            (routine.count(), "routine assumption"),
            (open_question_count, "open question"),
            (self.engine_bugs.len(), "known engine bug"),
        ];
        let hidden: Vec<String> = counts
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| counted(*count, what))
            .collect();

        if hidden.is_empty() {
            "`--all` shows the whole report.".to_owned()
        } else {
            format!("`--all` shows the whole report, with {}.", named(&hidden))
        }
    }
}

impl RatedFinding {
    /// Whether the whole report on stack files explains this finding in its opening.
    fn is_explained_in_full(&self) -> bool {
        self.is_notable() || self.place.is_some()
    }

    /// Whether this finding gets a line of its own even if it is not explained.
    pub(crate) fn is_always_listed(&self) -> bool {
        self.fails
            || self.needs_slow_node
            || (self.is_notable() && self.severity > FindingSeverity::Low)
    }

    /// Returns the neutral note, if any, that this finding gets when it is not listed.
    pub(crate) fn remark(&self, is_short_report: bool) -> Option<String> {
        if self.kind == FindingKind::Exits
            && let Some(remedy) = &self.remedy
        {
            return Some(format!("Note: {}. So {remedy}.", self.text));
        }

        let is_shown = is_short_report && self.kind.is_remark() && !self.is_intended();
        is_shown.then(|| format!("Note: {}.", self.text))
    }

    /// Returns a sentence, after a space, on how often this finding occurred, or else on whether it
    /// is older than the deployment. Empty if there is nothing to say.
    pub(crate) fn occurrence_note(&self) -> String {
        match self.odds() {
            Some(odds) => format!(" That happened {odds}."),
            None if self.is_old() => " The cluster has this already.".to_owned(),
            None => String::new(),
        }
    }

    /// Returns the text of the finding, prefixed with `file:line: ` if its position in a stack file
    /// is known.
    pub(crate) fn placed_text(&self) -> String {
        if let Some(review) = &self.review
            && let Some(file) = &review.file
            && let Some(line) = review.line
        {
            format!("{file}:{line}: {}", self.text)
        } else {
            self.text.clone()
        }
    }
}

/// Keeps the list items for which `keep` is true. A list that has none left is removed with its
/// heading.
fn retain_items(document: &mut Document, keep: impl Fn(&mut ListItem) -> bool) {
    for mut part in std::mem::take(&mut document.parts) {
        if let DocumentPart::List(items) = &mut part {
            items.retain_mut(&keep);
            if items.is_empty() {
                document
                    .parts
                    .pop_if(|previous| matches!(previous, DocumentPart::Heading(_)));
                continue;
            }
        }
        document.parts.push(part);
    }
}

/// Removes these passages from the details of each list item, and the items that have no others.
pub(crate) fn drop_passages(document: &mut Document, passages: &[Vec<String>]) {
    retain_items(document, |item| {
        if item.details.is_empty() {
            return true;
        }
        for passage in passages {
            remove_passage(&mut item.details, passage);
        }
        !item.details.is_empty()
    });
}

/// Removes the first occurrence of `passage` from `lines`.
fn remove_passage(lines: &mut Vec<String>, passage: &[String]) {
    if !passage.is_empty()
        && let Some(start) = lines.windows(passage.len()).position(|it| it == passage)
    {
        lines.drain(start..start + passage.len());
    }
}

fn code_line_count(items: &[ListItem]) -> usize {
    items
        .iter()
        .flat_map(|item| &item.details)
        .filter_map(|detail| code_of(detail))
        .flat_map(str::lines)
        .count()
}

/// Names the services of `findings` as single points of failure, and says what else can happen to
/// them. Returns `None` if there are no such services.
pub(crate) fn single_point_text(findings: &[&RatedFinding]) -> Option<String> {
    let services = service_names(findings, |_| true);
    let names = named(&services);
    let opening = match services.len() {
        0 => return None,
        1 => format!("{names} is a single point of failure. It is down when its node fails."),
        _ => format!("{names} are single points of failure. Each is down when its node fails."),
    };

    let affected_by = |kind: FindingKind| {
        let affected = service_names(findings, |finding| finding.kind == kind);
        match affected.len() {
            0 => None,
            count if count == services.len() && count > 1 => Some("any of them".to_owned()),
            _ => Some(named(&affected)),
        }
    };

    let mut sentences = vec![opening];
    if let Some(names) = affected_by(FindingKind::UpdateGap) {
        sentences.push(format!("Each update of {names} drops requests."));
    }
    if let Some(names) = affected_by(FindingKind::RunsTwice) {
        sentences.push(format!("If a node is cut off, {names} can run twice."));
    }
    if let Some(names) = affected_by(FindingKind::TwoWriters) {
        sentences.push(format!(
            "The old and the new task of {names} can write to the same volume, as when a node \
             comes back."
        ));
    }
    Some(sentences.join(" "))
}

/// Suggests a second replica for those services of `findings` that keep nothing, and asks about
/// those of which that is unknown.
pub(crate) fn scaling_hints(findings: &[&RatedFinding]) -> Vec<String> {
    let services_where = |judgement: FurtherTask| {
        service_names(findings, |finding| finding.second_replica() == judgement)
    };
    let mut lines = Vec::new();

    let scalable = services_where(FurtherTask::Harmless);
    if !scalable.is_empty() {
        lines.push(untested(format_args!(
            "set `replicas: 2` for {}, if two tasks may run at once",
            named(&scalable)
        )));
    }

    let unknown = services_where(FurtherTask::Unknown);
    if !unknown.is_empty() {
        let verb = if unknown.len() == 1 { "Does" } else { "Do" };
        lines.push(format!(
            "→ {verb} {} keep anything in memory or on disk? If not, state that in .swarmlab.yaml \
             or in the scenario, with `workloads: {{NAME: keeps-nothing}}`, and `check` tests \
             two replicas. For a scheduler, state `never-twice`.",
            named(&unknown)
        ));
    }
    lines
}

/// Returns the services of the selected findings, sorted and without duplicates.
fn service_names<'f>(
    findings: &[&'f RatedFinding],
    is_selected: impl Fn(&RatedFinding) -> bool,
) -> Vec<&'f str> {
    let names: FlatSet<&str> = findings
        .iter()
        .filter(|finding| is_selected(finding))
        .filter_map(|finding| finding.service())
        .collect();
    names.into_iter().collect()
}

/// Joins names as `a, b and c`. A long list is cut off, and ends with `and 3 more`.
pub(crate) fn named(names: &[impl AsRef<str>]) -> String {
    let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
    match names.len() {
        0 | 1 => names.concat(),
        count @ ..=NAME_COUNT_MAX => {
            format!("{} and {}", names[..count - 1].join(", "), names[count - 1])
        }
        count => format!(
            "{} and {} more",
            names[..NAME_COUNT_MAX].join(", "),
            count - NAME_COUNT_MAX
        ),
    }
}

/// Formats an assumption. Unset variables are listed, up to [`NAME_COUNT_MAX`], together with the
/// remedy, because the user has to set each of them.
fn with_all_names(assumption: &Assumption) -> String {
    if !assumption.is_of_variables() {
        return assumption.to_string();
    }

    let (names, others) = assumption
        .subjects
        .split_at(assumption.subjects.len().min(NAME_COUNT_MAX));
    let more = if others.is_empty() {
        String::new()
    } else {
        format!(" and {} more", others.len())
    };
    format!(
        "{}: {}{more} → {}",
        assumption.what,
        names.join(", "),
        assumption.remedy
    )
}

/// Returns the list item for a group of similar findings, with the causes and the remedy of the
/// first one. A fix is spelled out only once; `shown_fixes` has those of earlier items.
fn explained_item<'f>(group: &[&'f RatedFinding], shown_fixes: &mut FlatSet<&'f str>) -> ListItem {
    let worst = group[0];
    let counterexample = worst.counterexample_lines();

    // A counterexample states the odds itself.
    let note = if worst.odds().is_some() && !counterexample.is_empty() {
        String::new()
    } else {
        worst.occurrence_note()
    };
    let similar = similar_findings_note(&group[1..], usize::MAX);
    let text = format!("{}.{note}{similar}", worst.placed_text());

    let mut details = counterexample;
    if details.is_empty() && worst.cause.as_deref().is_none_or(says_more_than_finding) {
        details = worst.cause_lines();
    }

    if let Some(fix) = worst.tested_fix()
        && !shown_fixes.insert(&fix.what)
    {
        details.push(format!("→ The fix above ({}) removes this too.", fix.what));
    } else {
        details.extend(worst.trial_lines());
        details.extend(worst.untested_remedy().map(untested));
    }
    ListItem::judged(worst.rating(), text).with(details)
}

/// Returns the list item for a group of similar findings, without causes and remedies.
fn unexplained_item(group: &[&RatedFinding]) -> ListItem {
    let worst = group[0];
    let note = worst.occurrence_note();
    let similar = similar_findings_note(&group[1..], SIMILAR_NAME_COUNT_MAX);
    let text = format!("{}.{note}{similar}", worst.placed_text());

    let mut item = ListItem::judged(worst.rating(), text);
    if worst.tested_fix().is_some() {
        item.details
            .push("→ `--all` shows a tested fix.".to_owned());
    }
    item
}

/// Returns a sentence, after a space, that names the subjects of `findings`, or counts them if they
/// are more than `name_count_max`. Empty if there are none.
fn similar_findings_note(findings: &[&RatedFinding], name_count_max: usize) -> String {
    let names: Vec<&str> = findings.iter().map(|it| it.subject.name.as_str()).collect();
    match names.len() {
        0 => String::new(),
        count if count > name_count_max => format!(" The same was found for {count} more."),
        _ => format!(" The same was found for {}.", listed(&names)),
    }
}

/// Whether a chain has what the swarm waited for, or later events that no step of the scenario
/// caused. The text of its finding already names the failure or change that caused it.
fn says_more_than_finding(chain: &CauseChain) -> bool {
    !chain.parts.is_empty() || chain.triggers.iter().skip(1).any(|it| it.steps.is_empty())
}
