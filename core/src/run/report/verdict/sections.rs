//! Adds the sections of a verdict to the document of a command.

use super::Verdict;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, TestCase};

impl Verdict {
    /// Returns a list item for each failure that is not a finding, such as a refused command.
    pub(crate) fn error_items(&self) -> Vec<ListItem> {
        let errors = self.errors.iter().chain(&self.not_simulated);
        errors.map(|it| ListItem::judged(Rating::Bad, it)).collect()
    }

    /// Whether this is the verdict of a search that passes. Its report opens with what held, and
    /// with the assumptions under which it did.
    pub(super) const fn is_passed_search(&self) -> bool {
        self.passes && self.certainty.is_some()
    }

    /// Returns the list of what held in a search that passes, followed by `assumptions`.
    pub(super) fn held_under(&self, assumptions: Vec<ListItem>) -> Option<DocumentPart> {
        // Like the headline, a requirement gets no tick while questions are open.
        let rating = self.cut_short.is_empty().then_some(Rating::Good);
        let held = self.held.iter().map(|sentence| ListItem {
            verdict: rating,
            ..ListItem::new(sentence)
        });
        let items: Vec<ListItem> = held.chain(assumptions).collect();
        (!items.is_empty()).then_some(DocumentPart::List(items))
    }

    fn add_assumptions(&self, document: &mut Document) {
        let notes: Vec<_> = self
            .assumed
            .iter()
            .map(|it| (it.to_string(), &it.remedy))
            .collect();
        if !self.is_passed_search() {
            return add_notes(document, "Assumed", &notes);
        }

        let items = notes
            .iter()
            .map(|(text, remedy)| note_item(&format!("Assumed: {text}"), remedy));
        document.parts.splice(..0, self.held_under(items.collect()));
        document.cases.extend(notes_case("Assumed", &notes));
    }

    /// Adds the verdict's limits, races, engine bugs and assumptions to a document, and updates its
    /// rating. The document is expected to list the problems of the run already.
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
        add_notes(
            &mut document,
            "Decided by a race",
            &races.collect::<Vec<_>>(),
        );
        let bugs: Vec<String> = self.engine_bugs.iter().map(ToString::to_string).collect();
        if !bugs.is_empty() {
            let items = bugs.iter().map(ListItem::new);
            document.parts.extend([
                DocumentPart::Heading("Known bugs of these engines".to_owned()),
                DocumentPart::List(items.collect()),
            ]);
        }
        self.add_assumptions(&mut document);
        if !self.passes || !self.cut_short.is_empty() {
            document.verdict = document.verdict.max(limit);
        }
        // A test report shows only the test cases, so a failing verdict needs at least one failing
        // case.
        if !self.passes && document.cases.iter().all(|it| it.verdict != Rating::Bad) {
            document.cases.push(case(
                "Verdict",
                Rating::Bad,
                &[&self.failed[..], &self.not_simulated].concat(),
            ));
        }
        document
    }

    /// Like [`Self::append_to`], for `plan`, `maintain` and `size`. Their documents list no
    /// problems, so this also adds the commands that failed during the set-up or are not simulated.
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

/// Adds a section of notes, each with what the user can do about it, and a test case with a
/// warning. Does nothing if `notes` is empty.
fn add_notes(document: &mut Document, heading: &str, notes: &[(String, &String)]) {
    if notes.is_empty() {
        return;
    }

    let items = notes.iter().map(|(text, remedy)| note_item(text, remedy));
    document.parts.extend([
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::List(items.collect()),
    ]);
    document.cases.extend(notes_case(heading, notes));
}

fn note_item(text: &str, remedy: &str) -> ListItem {
    ListItem::new(text).with([format!("→ {remedy}")])
}

fn notes_case(name: &str, notes: &[(String, &String)]) -> Option<TestCase> {
    let lines: Vec<String> = notes
        .iter()
        .map(|(text, remedy)| format!("{text} → {remedy}"))
        .collect();
    (!lines.is_empty()).then(|| case(name, Rating::Warning, &lines))
}

fn case(name: &str, verdict: Rating, lines: &[String]) -> TestCase {
    TestCase {
        name: name.to_owned(),
        verdict,
        text: lines.join("\n"),
        place: None,
    }
}
