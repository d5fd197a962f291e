//! Writes the findings of `lint`: a line each, as compilers do, or as a document for the other
//! formats.

use std::fmt::Write as _;

use super::LintReport;
use super::deploy::LoneStack;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::plural::counted;
use crate::docker::compose;
use crate::run::report::document::{
    Document, DocumentPart, FileLocation, ListItem, Rating, TestCase,
};
use crate::run::report::finding::{Advice, FindingDetail, FindingKind, RatedFinding, SubjectKind};
use crate::run::report::verdict::AssumptionKind;
use crate::state::message::{Message, Phrasing, listed};
use crate::tools::deploy::plan::Deployment;

/// From this many on, warnings of one kind share an entry of the text.
const FOLDED_COUNT_MIN: usize = 4;
/// Most services of real stacks get these warnings, so a terminal has one line for each kind. The
/// words say what its services have in common.
const COMMON_WARNINGS: [(FindingKind, &str); 2] = [
    (
        FindingKind::UpdateGap,
        "drop requests at each update, because their only task stops before the new one starts",
    ),
    (
        FindingKind::NoHealthCheck,
        "have no health check in the stack file, so a task gets requests as soon as its process \
         has started",
    ),
];
/// The line of a common warning names at most this many services.
const NAMED_COUNT_MAX: usize = 6;

/// Returns a finding in the words of its files. The name of the stack is only a guess from a
/// folder, so texts leave it out, and IDs have the name of the file instead.
pub(super) fn reword_for_report(mut finding: RatedFinding, stack: &LoneStack) -> RatedFinding {
    for message in finding.remedy.iter_mut().chain([&mut finding.message]) {
        message.edit_texts(&|text| *text = stack.as_written(text));
    }
    finding.text = stack.with_variables(&finding.message.to_string().replace('\n', " / "));

    let files = &stack.deployment().files;
    let named_after_file = Deployment::of_files(&files[..1]);
    let stack_name = &named_after_file[0].stack;
    let is_service = finding.subject.kind == SubjectKind::Service;
    let service = is_service.then(|| stack.as_written(&finding.subject.name));
    finding.subject.name = match &service {
        Some(service) => compose::scoped(stack_name, service),
        None => stack_name.clone(),
    };

    let file = stack.project.relative(&files[0]);
    finding.id = format!(
        "lint/{file}/{}/{}",
        finding.kind.as_str(),
        finding.subject.name
    );

    let review = finding.review.get_or_insert_default();
    review.service = service;
    let place = finding.place.as_ref();
    review.file = Some(place.map_or(file, |it| it.file.clone()));
    review.line = place.and_then(|it| it.line);
    if let Some(advice) = &mut review.change {
        reword_advice(advice, stack);
    }
    finding
}

/// Puts a fix into the words of the stack's files.
fn reword_advice(advice: &mut Advice, stack: &LoneStack) {
    advice.what = stack.as_written(&advice.what);
    for text in advice.assumes.iter_mut().chain(&mut advice.costs) {
        *text = stack.as_written(text);
    }
    for edit in &mut advice.edits {
        edit.yaml = stack.with_variables(&edit.yaml);
    }
}

pub(super) fn tested_fix(finding: &RatedFinding) -> Option<&Advice> {
    finding.review.as_ref()?.change.as_ref()
}

/// Returns the tested fix of a finding, or else its general advice.
fn advice(finding: &RatedFinding) -> Option<String> {
    let Some(fix) = tested_fix(finding) else {
        let remedy = finding.remedy.as_ref()?;
        return Some(format!("Hint: {}", sentence(&remedy.to_string())));
    };

    Some(match &fix.assumes {
        Some(assumption) => format!("Fix: {}. This assumes that {assumption}.", fix.what),
        None => format!("Fix: {}.", fix.what),
    })
}

/// Says why the patch leaves a mistake alone. Following the hint by hand has the same risk.
fn patch_caution(finding: &RatedFinding) -> Option<String> {
    let obstacle = finding.review.as_ref()?.patch_obstacle.as_ref()?;
    Some(format!(
        "The patch leaves a possible fix out because {obstacle}."
    ))
}

/// Returns what warnings have in common if one can stand for the others. An ignored `restart` must
/// not hide an ignored `devices`, nor a plain hint one that has a condition.
fn topic(finding: &RatedFinding) -> (FindingKind, Phrasing, Option<Phrasing>, Option<&str>) {
    let key = match finding.detail.as_deref() {
        Some(FindingDetail::IgnoredKey(key)) => Some(*key),
        _ => None,
    };
    let hint = finding.remedy.as_ref().map(Message::phrasing);
    (finding.kind, finding.message.phrasing(), hint, key)
}

fn file_and_line(finding: &RatedFinding) -> Option<String> {
    let place = finding.place.as_ref()?;
    Some(format!("{}:{}", place.file, place.line.unwrap_or(1)))
}

fn item(finding: &RatedFinding) -> ListItem {
    let place = file_and_line(finding)
        .map(|it| it + ": ")
        .unwrap_or_default();
    let what = format!("{}: {}", finding.kind.as_str(), sentence(&finding.text));
    if finding.fails {
        ListItem::judged(Rating::Bad, format!("{place}{what}"))
    } else {
        ListItem::judged(Rating::Warning, format!("{place}warning: {what}"))
    }
}

/// Returns the place of a finding with its service, as in `shop.yml:4 (web)`.
fn place_and_service(finding: &RatedFinding) -> String {
    let place = file_and_line(finding).unwrap_or_default();
    match finding.review.as_ref().and_then(|it| it.service.as_ref()) {
        Some(service) => format!("{place} ({service})"),
        None => place,
    }
}

fn further_places(findings: &[&RatedFinding]) -> String {
    let places: Vec<String> = findings.iter().map(|it| place_and_service(it)).collect();
    format!(
        "{} more of this kind: {}.",
        findings.len(),
        places.join(", ")
    )
}

/// Returns the one line for several warnings of one of the [`COMMON_WARNINGS`].
fn common_warning(kind: FindingKind, predicate: &str, findings: &[&RatedFinding]) -> ListItem {
    let named = findings.iter().take(NAMED_COUNT_MAX);
    let mut places: Vec<String> = named.map(|it| place_and_service(it)).collect();
    if findings.len() > NAMED_COUNT_MAX {
        let rest = findings.len() - NAMED_COUNT_MAX;
        places.push(format!("and {rest} more, which `--format json` lists"));
    }

    let kind = kind.as_str();
    let text = format!(
        "warning: {kind}: {} services {predicate}: {}. `swarmlab diagnostic {kind}` says what helps.",
        findings.len(),
        places.join(", ")
    );
    ListItem::judged(Rating::Warning, text)
}

fn sentence(text: &str) -> String {
    format!(
        "{text}{}",
        if text.ends_with(['.', '?']) { "" } else { "." }
    )
}

impl LintReport {
    /// The findings that get a line: those that no comment accepts, unless one of the
    /// [notes](Self::notes) sums them up.
    pub(super) fn listed_findings(&self) -> impl Iterator<Item = &RatedFinding> {
        self.verdict.findings.iter().filter(|finding| {
            let is_summed_up =
                matches!(finding.kind, FindingKind::OneTask | FindingKind::DependsOn);
            finding.fails || finding.accepted.is_none() && !is_summed_up
        })
    }

    /// Returns findings with their items, those that fail first. Of many warnings on one topic only
    /// the first is returned, and its item has the places of the others.
    fn folded(mut findings: Vec<&RatedFinding>) -> Vec<(&RatedFinding, ListItem)> {
        findings.order_by_key(|it| !it.fails);

        let mut warnings: FlatMap<_, Vec<&RatedFinding>> = FlatMap::new();
        for &finding in findings.iter().filter(|it| !it.fails) {
            warnings.entry(topic(finding)).or_default().push(finding);
        }

        let mut folded = Vec::new();
        let mut folded_topics = FlatSet::new();
        for finding in findings {
            let mut item = item(finding);
            if !finding.fails
                && let Some(alike) = warnings.get(&topic(finding))
                && alike.len() >= FOLDED_COUNT_MIN
            {
                if !folded_topics.insert(topic(finding)) {
                    continue;
                }
                item.details.push(further_places(&alike[1..]));
            }
            folded.push((finding, item));
        }
        folded
    }

    /// Returns an item for each error and finding, those that fail first. Many warnings of one kind
    /// share an item, and advice that an earlier item has is not repeated.
    pub fn items(&self) -> Vec<ListItem> {
        self.items_for(self.listed_findings().collect())
    }

    /// Like [`Self::items`], but with a single line for each of the commonest kinds of warnings.
    pub fn terminal_items(&self) -> Vec<ListItem> {
        let mut findings: Vec<&RatedFinding> = self.listed_findings().collect();
        let mut common_items = Vec::new();
        for (kind, predicate) in COMMON_WARNINGS {
            let (of_kind, others): (Vec<_>, Vec<_>) = findings
                .iter()
                .partition(|finding| finding.kind == kind && !finding.fails);
            if of_kind.len() > 1 {
                common_items.push(common_warning(kind, predicate, &of_kind));
                findings = others;
            }
        }
        [self.items_for(findings), common_items].concat()
    }

    fn items_for(&self, findings: Vec<&RatedFinding>) -> Vec<ListItem> {
        let mut items = self.verdict.error_items();
        let mut given_advice = FlatSet::new();
        for (finding, mut item) in Self::folded(findings) {
            // Each file repeats the advice for its mistakes.
            let file = if finding.fails {
                finding.place.as_ref().map(|it| &it.file)
            } else {
                None
            };
            if let Some(advice) = advice(finding)
                && given_advice.insert((file, advice.clone()))
            {
                item.details.push(advice);
            }
            item.details.extend(patch_caution(finding));
            items.push(item);
        }
        items
    }

    /// Returns the sentences that follow the findings: on single replicas, on `depends_on`, and on
    /// what was assumed.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        notes.extend(self.note_on_kind(
            FindingKind::OneTask,
            "has one replica, so it is down while its node is",
            "have one replica each, so they are down while their node is",
        ));
        notes.extend(self.note_on_kind(
            FindingKind::DependsOn,
            "has `depends_on`, which has no effect in a swarm",
            "have `depends_on`, which has no effect in a swarm",
        ));

        notes.extend(self.note_on_nodes());
        notes.extend(
            self.verdict
                .assumed
                .iter()
                .filter(|it| !it.is(AssumptionKind::Cluster))
                .map(|it| format!("Assumed: {it} → {}", it.remedy)),
        );
        notes
    }

    /// Sums up the warnings of one kind in a sentence about their services.
    fn note_on_kind(&self, kind: FindingKind, singular: &str, plural: &str) -> Option<String> {
        let names: Vec<&str> = self
            .verdict
            .findings
            .iter()
            .filter(|finding| finding.kind == kind && finding.accepted.is_none() && !finding.fails)
            .filter_map(|finding| finding.review.as_ref()?.service.as_deref())
            .collect();
        let predicate = match names.len() {
            0 => return None,
            1 => singular,
            _ => plural,
        };

        // Services of different stacks often have the same name.
        let subject = if self.stacks.len() == 1 {
            listed(&names)
        } else {
            counted(names.len(), "service")
        };
        Some(format!("{subject} {predicate}."))
    }

    fn tested_fixes(&self) -> impl Iterator<Item = &Advice> {
        self.listed_findings().filter_map(tested_fix)
    }

    /// Returns the number of stack files that were found but not linted.
    fn skipped_file_count(&self) -> usize {
        let kinds = [
            AssumptionKind::OtherFiles,
            AssumptionKind::ComposeFiles,
            AssumptionKind::Unstated,
        ];
        self.verdict
            .assumed
            .iter()
            .filter(|assumption| kinds.iter().any(|&kind| assumption.is(kind)))
            .map(|assumption| assumption.subjects.len())
            .sum()
    }

    /// Returns the last line, which counts the findings and the fixes.
    pub fn summary(&self) -> String {
        let failing =
            self.listed_findings().filter(|it| it.fails).count() + self.verdict.error_count();
        let warnings = self.listed_findings().filter(|it| !it.fails).count();

        // With `--fail-on`, findings fail by their severity, and need not be mistakes.
        let noun = if self.options.fail_on.is_some() {
            "failing finding"
        } else {
            "mistake"
        };
        let mut text = match failing {
            0 => format!("No {noun}s"),
            _ => counted(failing, noun),
        };
        if warnings > 0 {
            let _ = write!(text, " and {}", counted(warnings, "warning"));
        }
        let _ = write!(text, " in {}.", self.describe_scope());

        let findings = self.verdict.findings.iter();
        let ignored = findings.filter(|it| it.accepted.is_some()).count();
        if ignored > 0 {
            let _ = write!(text, " You ignore {}.", counted(ignored, "finding"));
        }

        if let Some(hint) = self.hint_on_next_step(failing) {
            let _ = write!(text, " {hint}");
        }
        text
    }

    /// Counts the stacks, and what was left unchecked, as in `3 stacks, without 1 other file`.
    fn describe_scope(&self) -> String {
        let unchecked = self.unchecked_count;
        let skipped = self.skipped_file_count();

        let mut text = counted(self.stacks.len(), "stack");
        if unchecked > 0 {
            let _ = write!(text, ", of which {unchecked} could not be checked");
        }
        if skipped > 0 {
            let _ = write!(text, ", without {}", counted(skipped, "other file"));
        }
        text
    }

    /// Points to `--diff` if there are tested fixes, or else to the explanations if anything fails.
    fn hint_on_next_step(&self, failing_count: usize) -> Option<String> {
        Some(match self.tested_fixes().count() {
            0 if failing_count == 0 => return None,
            0 => "`swarmlab diagnostic KIND` explains a finding.".to_owned(),
            1 if failing_count == 1 => {
                "`--diff` prints the fix, which was tested in a simulated swarm.".to_owned()
            }
            fixed if fixed == failing_count => {
                "`--diff` prints the fixes, which were tested in a simulated swarm.".to_owned()
            }
            fixed => format!("`--diff` fixes {fixed} of them, as tested in a simulated swarm."),
        })
    }

    /// Returns what a patch of the fixed files does, and what it leaves to the user.
    pub fn patch_summary(&self) -> String {
        let fixed = self.tested_fixes().count();
        let without_fix = self
            .listed_findings()
            .filter(|finding| finding.fails && tested_fix(finding).is_none());
        let unfixed = without_fix.count() + self.verdict.error_count();

        let mut text = match fixed {
            0 => "There is no fix to print.".to_owned(),
            _ => format!("The patch fixes {}.", counted(fixed, "mistake")),
        };
        if unfixed > 0 {
            let _ = write!(
                text,
                " `swarmlab lint` lists {} without a tested fix.",
                counted(unfixed, "mistake")
            );
        }
        if self.tested_fixes().any(|fix| fix.preparation.is_some()) {
            text += " Label the nodes before you deploy, as its comments say; until then, \
                     the pinned services cannot start.";
        }
        text
    }

    /// Returns the report for Markdown, HTML, test reports and annotations.
    pub fn document(&self) -> Document {
        let items = self.items();
        let worst_rating = items.iter().filter_map(|item| item.verdict).max();

        let mut parts = Vec::new();
        if !items.is_empty() {
            parts.push(DocumentPart::List(items));
        }
        parts.extend(self.notes().into_iter().map(DocumentPart::Paragraph));
        if let Some((sentence, lines)) = self.guesses() {
            parts.push(DocumentPart::Paragraph(sentence.to_owned()));
            parts.push(DocumentPart::Commands(lines.to_vec()));
        }

        Document {
            title: "Mistakes in stack files".to_owned(),
            headline: self.summary(),
            verdict: worst_rating.unwrap_or_default(),
            cases: self.test_cases(),
            parts,
        }
    }

    /// Returns a test case for each error, for each finding, and for each stack without findings.
    fn test_cases(&self) -> Vec<TestCase> {
        let mut cases = Vec::new();
        for error in self.verdict.error_items() {
            cases.push(TestCase {
                name: "Files".to_owned(),
                verdict: Rating::Bad,
                text: error.text,
                place: None,
            });
        }
        cases.extend(self.listed_findings().map(|it| self.finding_case(it)));

        let files_with_findings: FlatSet<&String> = self
            .listed_findings()
            .filter_map(|finding| Some(&finding.place.as_ref()?.file))
            .collect();
        for files in &self.stacks {
            if !files.iter().any(|file| files_with_findings.contains(&file)) {
                cases.push(TestCase {
                    name: files[0].clone(),
                    verdict: Rating::Good,
                    text: String::new(),
                    place: Some(FileLocation {
                        file: files[0].clone(),
                        line: None,
                    }),
                });
            }
        }
        cases
    }

    fn finding_case(&self, finding: &RatedFinding) -> TestCase {
        let mut lines = vec![sentence(&finding.text)];
        lines.extend(advice(finding));
        lines.extend(patch_caution(finding));
        lines.extend(self.note_on_nodes_for(finding));

        TestCase {
            name: finding.id.clone(),
            verdict: if finding.fails {
                Rating::Bad
            } else {
                Rating::Warning
            },
            text: lines.join("\n"),
            place: finding.place.clone(),
        }
    }
}
