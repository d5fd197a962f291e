//! Writes the findings of `lint`: a line each, as compilers do, or as a document for the other
//! formats.

use std::fmt::Write as _;

use super::LintReport;
use super::deploy::LoneStack;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::docker::compose;
use crate::run::report::document::{
    Document, DocumentPart, FileLocation, ListItem, Rating, TestCase,
};
use crate::run::report::finding::{FindingKind, RatedFinding, SubjectKind};
use crate::run::report::verdict::AssumptionKind;
use crate::state::message::listed;
use crate::tools::plan::Deployment;

/// From this many on, warnings of one kind share an entry of the text.
const FOLDED_COUNT_MIN: usize = 4;

/// Returns a finding in the words of its files. The name of the stack is only a guess from a
/// folder, so texts leave it out, and IDs have the name of the file instead.
pub(super) fn published(mut finding: RatedFinding, stack: &LoneStack) -> RatedFinding {
    let files = &stack.deployment().files;
    let public = &Deployment::of_files(&files[..1])[0].stack;
    let unscoped = |text: &str| stack.as_written(text);
    for message in finding.remedy.iter_mut().chain([&mut finding.message]) {
        message.edit_texts(&|it| *it = unscoped(it));
    }
    finding.text = stack.with_variables(&finding.message.to_string().replace('\n', " / "));
    let service =
        (finding.subject.kind == SubjectKind::Service).then(|| unscoped(&finding.subject.name));
    finding.subject.name = service
        .as_ref()
        .map_or_else(|| public.clone(), |it| compose::scoped(public, it));
    let file = stack.project.relative(&files[0]);
    finding.id = format!(
        "lint/{file}/{}/{}",
        finding.kind.as_str(),
        finding.subject.name
    );
    let review = finding.review.get_or_insert_default();
    review.service = service;
    (review.file, review.line) = finding
        .place
        .clone()
        .map_or((Some(file), None), |it| (Some(it.file), it.line));
    if let Some(advice) = &mut review.change {
        for text in advice
            .assumes
            .iter_mut()
            .chain(&mut advice.costs)
            .chain([&mut advice.what])
        {
            *text = unscoped(text);
        }
        for edit in &mut advice.edits {
            edit.yaml = stack.with_variables(&edit.yaml);
        }
    }
    finding
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Returns the tested fix of a finding, or else its general advice.
fn advice(finding: &RatedFinding) -> Option<String> {
    match finding.review.as_ref().and_then(|it| it.change.as_ref()) {
        Some(fix) => {
            let assumes = fix
                .assumes
                .as_ref()
                .map(|it| format!(" This assumes that {it}."));
            Some(format!("Fix: {}.{}", fix.what, assumes.unwrap_or_default()))
        }
        None => finding
            .remedy
            .as_ref()
            .map(|it| format!("Hint: {}", sentence(&it.to_string()))),
    }
}

/// Returns what warnings have in common if one can stand for the others. An ignored `restart` must
/// not hide an ignored `devices`.
fn topic(finding: &RatedFinding) -> (FindingKind, String, Option<String>) {
    let message = &finding.message;
    let key = message.arg("key").map(ToString::to_string);
    (finding.kind, message.code().to_owned(), key)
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

fn further_places(findings: &[&RatedFinding]) -> String {
    let places = findings.iter().map(|finding| {
        let place = file_and_line(finding).unwrap_or_default();
        match finding.review.as_ref().and_then(|it| it.service.as_ref()) {
            Some(service) => format!("{place} ({service})"),
            None => place,
        }
    });
    format!(
        "{} more of this kind: {}.",
        findings.len(),
        places.collect::<Vec<_>>().join(", ")
    )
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
        (self.verdict.findings.iter()).filter(|it| {
            it.fails
                || it.accepted.is_none()
                    && !matches!(it.kind, FindingKind::OneTask | FindingKind::DependsOn)
        })
    }

    /// Returns an item for each error and finding, those that fail first. Many warnings of one kind
    /// share an item, and advice that an earlier item has is not repeated.
    pub fn items(&self) -> Vec<ListItem> {
        let mut findings: Vec<&RatedFinding> = self.listed_findings().collect();
        findings.order_by_key(|it| !it.fails);

        let mut warnings: FlatMap<_, Vec<&RatedFinding>> = FlatMap::new();
        for &finding in findings.iter().filter(|it| !it.fails) {
            warnings.entry(topic(finding)).or_default().push(finding);
        }

        let mut items = self.verdict.error_items();
        let mut folded_topics = FlatSet::new();
        let mut given_advice = FlatSet::new();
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

            // Each file repeats the advice for its mistakes.
            let file = if finding.fails {
                finding.place.as_ref().map(|it| &it.file)
            } else {
                None
            };
            item.details
                .extend(advice(finding).filter(|it| given_advice.insert((file, it.clone()))));
            items.push(item);
        }
        items
    }

    /// Returns the sentences that follow the findings: on single replicas, on `depends_on`, and on
    /// what was assumed.
    pub fn notes(&self) -> Vec<String> {
        use FindingKind as Kind;
        let open = || {
            self.verdict
                .findings
                .iter()
                .filter(|it| it.accepted.is_none())
        };
        let sums = [
            (
                Kind::OneTask,
                "has one replica, so it is down while its node is",
                "have one replica each, so they are down while their node is",
            ),
            (
                Kind::DependsOn,
                "has `depends_on`, which has no effect in a swarm",
                "have `depends_on`, which has no effect in a swarm",
            ),
        ];
        let mut notes = Vec::new();
        for (kind, of_one, of_many) in sums {
            let own = open().filter(|it| it.kind == kind && !it.fails);
            let names: Vec<&str> = own
                .filter_map(|it| it.review.as_ref()?.service.as_deref())
                .collect();
            // Services of different stacks often have the same name.
            let subject = if self.stacks.len() == 1 {
                listed(&names)
            } else {
                counted(names.len(), "service")
            };
            notes.extend((!names.is_empty()).then(|| {
                format!(
                    "{subject} {}.",
                    if names.len() == 1 { of_one } else { of_many }
                )
            }));
        }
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

    /// Returns the last line, which counts the findings and the fixes.
    pub fn summary(&self) -> String {
        let count = |is_meant: &dyn Fn(&RatedFinding) -> bool| {
            self.listed_findings().filter(|it| is_meant(it)).count()
        };
        let failing = count(&|it| it.fails) + self.verdict.error_count();
        let mut text = match (failing, self.options.fail_on) {
            (0, None) => "No mistakes".to_owned(),
            (0, Some(_)) => "No failing findings".to_owned(),
            (_, None) => counted(failing, "mistake"),
            (_, Some(_)) => counted(failing, "failing finding"),
        };
        if let warnings @ 1.. = count(&|it| !it.fails) {
            let _ = write!(text, " and {}", counted(warnings, "warning"));
        }
        let _ = write!(text, " in {}", counted(self.stacks.len(), "stack"));
        if let unchecked @ 1.. = self.unchecked_count {
            let _ = write!(text, ", of which {unchecked} could not be checked");
        }
        let left_out = self.verdict.assumed.iter().filter(|it| {
            it.is(AssumptionKind::OtherFiles)
                || it.is(AssumptionKind::ComposeFiles)
                || it.is(AssumptionKind::Unstated)
        });
        if let count @ 1.. = left_out.map(|it| it.subjects.len()).sum() {
            let _ = write!(text, ", without {}", counted(count, "other file"));
        }
        text += ".";
        if let ignored @ 1.. = self
            .verdict
            .findings
            .iter()
            .filter(|it| it.accepted.is_some())
            .count()
        {
            let _ = write!(text, " You ignore {}.", counted(ignored, "finding"));
        }
        match count(&|it| it.review.as_ref().is_some_and(|it| it.change.is_some())) {
            0 if failing > 0 => text + " `swarmlab diagnostic KIND` explains a finding.",
            0 => text,
            1 if failing == 1 => {
                text + " `--diff` prints the fix, which was tested in a simulated swarm."
            }
            fixed if fixed == failing => {
                text + " `--diff` prints the fixes, which were tested in a simulated swarm."
            }
            fixed => {
                text + &format!(" `--diff` fixes {fixed} of them, as tested in a simulated swarm.")
            }
        }
    }

    /// Returns what a patch of the fixed files does, and what it leaves to the user.
    pub fn patch_summary(&self) -> String {
        let changes = || {
            self.listed_findings()
                .map(|it| (it, it.review.as_ref().and_then(|it| it.change.as_ref())))
        };
        let fixed = changes().filter(|it| it.1.is_some()).count();
        let left = changes().filter(|it| it.0.fails && it.1.is_none()).count()
            + self.verdict.error_count();
        let mut text = match fixed {
            0 => "There is no fix to print.".to_owned(),
            _ => format!("The patch fixes {}.", counted(fixed, "mistake")),
        };
        if left > 0 {
            let _ = write!(
                text,
                " `swarmlab lint` lists {} without a tested fix.",
                counted(left, "mistake")
            );
        }
        let commands: FlatSet<&String> = changes()
            .filter_map(|it| it.1?.preparation.as_ref())
            .collect();
        if !commands.is_empty() {
            text += " Label the nodes before you deploy, as its comments say; until then, the pinned services cannot start.";
        }
        text
    }

    /// Returns the report for Markdown, HTML, test reports and annotations.
    pub fn document(&self) -> Document {
        let items = self.items();
        let case = |name: &str, verdict, text, place| TestCase {
            name: name.to_owned(),
            verdict,
            text,
            place,
        };
        let errors = self
            .verdict
            .error_items()
            .into_iter()
            .map(|it| case("Files", Rating::Bad, it.text, None));
        let findings = self.listed_findings().map(|it| {
            let lines: Vec<String> = [sentence(&it.text)]
                .into_iter()
                .chain(advice(it))
                .chain(self.note_on_nodes_for(it))
                .collect();
            case(
                &it.id,
                if it.fails {
                    Rating::Bad
                } else {
                    Rating::Warning
                },
                lines.join("\n"),
                it.place.clone(),
            )
        });
        let reported: FlatSet<&String> = self
            .listed_findings()
            .filter_map(|it| Some(&it.place.as_ref()?.file))
            .collect();
        let clean = self
            .stacks
            .iter()
            .filter(|files| !files.iter().any(|it| reported.contains(&it)))
            .map(|files| {
                case(
                    &files[0],
                    Rating::Good,
                    String::new(),
                    Some(FileLocation {
                        file: files[0].clone(),
                        line: None,
                    }),
                )
            });
        let guesses = self.guesses().into_iter().flat_map(|(sentence, lines)| {
            [
                DocumentPart::Paragraph(sentence.to_owned()),
                DocumentPart::Commands(lines.to_vec()),
            ]
        });
        Document {
            title: "Mistakes in stack files".to_owned(),
            headline: self.summary(),
            verdict: items
                .iter()
                .filter_map(|it| it.verdict)
                .max()
                .unwrap_or_default(),
            cases: errors.chain(findings).chain(clean).collect(),
            parts: (Some(items)
                .filter(|it| !it.is_empty())
                .map(DocumentPart::List)
                .into_iter())
            .chain(self.notes().into_iter().map(DocumentPart::Paragraph))
            .chain(guesses)
            .collect(),
        }
    }
}
