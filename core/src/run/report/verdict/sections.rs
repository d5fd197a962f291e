//! Adds the sections of a verdict to the document of a command.

use super::Verdict;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, TestCase};

/// An assumption, a race or a bug in words, with what the user can do about it.
struct VerdictNote<'v> {
    text: String,
    remedy: &'v str,
}

impl Verdict {
    /// Returns a list item for each failure that is not a finding, such as a refused command.
    pub(crate) fn error_items(&self) -> Vec<ListItem> {
        let errors = self.errors.iter().chain(&self.not_simulated);
        errors.map(|it| ListItem::judged(Rating::Bad, it)).collect()
    }

    /// Whether this is the verdict of a search that passes. Its report opens with what held, and
    /// with the assumptions under which it did.
    const fn is_passed_search(&self) -> bool {
        self.passes && self.certainty.is_some()
    }

    /// Returns a list item for a sentence on what has held. It gets no tick while questions are
    /// open.
    pub(crate) fn held_item(&self, sentence: &str) -> ListItem {
        ListItem {
            verdict: (!self.has_open_questions()).then_some(Rating::Good),
            ..ListItem::new(sentence)
        }
    }

    /// Returns the list of what held in a search that passes, followed by `assumptions`.
    fn held_under(&self, assumptions: Vec<ListItem>) -> Option<DocumentPart> {
        let sentences = self.held_expectations.iter().chain(&self.held_built_in);
        let held = sentences.map(|sentence| self.held_item(sentence));
        let items: Vec<ListItem> = held.chain(assumptions).collect();
        (!items.is_empty()).then_some(DocumentPart::List(items))
    }

    fn add_assumptions(&self, document: &mut Document) {
        let notes: Vec<_> = self
            .assumed
            .iter()
            .map(|assumption| VerdictNote {
                text: assumption.to_string(),
                remedy: &assumption.remedy,
            })
            .collect();
        if !self.is_passed_search() {
            add_notes(document, "Assumed", &notes);
            return;
        }

        let items = notes
            .iter()
            .map(|note| note_item(&format!("Assumed: {}", note.text), note.remedy));
        document.parts.splice(..0, self.held_under(items.collect()));
        document.cases.extend(notes_case("Assumed", &notes));
    }

    fn add_open_questions(&self, document: &mut Document) {
        let fails_for_lack_of_result = !self.passes && self.failed.is_empty();
        let rating = if fails_for_lack_of_result {
            Rating::Bad
        } else {
            Rating::Warning
        };
        add_section(document, "Not known", rating, &self.cut_short);
        add_section(
            document,
            "Choices not made",
            Rating::Warning,
            &self.unfollowed,
        );
    }

    fn add_races(&self, document: &mut Document) {
        let notes: Vec<_> = self
            .races
            .iter()
            .map(|race| VerdictNote {
                text: race.to_string(),
                remedy: &race.otherwise,
            })
            .collect();
        add_notes(document, "Decided by a race", &notes);
    }

    fn add_deciding_bugs(&self, document: &mut Document) {
        let notes: Vec<_> = self
            .deciding_bugs
            .iter()
            .map(|bug| VerdictNote {
                text: bug.to_string(),
                remedy: &bug.remedy,
            })
            .collect();
        let heading = if self.covers_several_runs {
            "In some of the runs, a bug of Docker has a part"
        } else {
            "Decided by a bug of Docker"
        };
        add_notes(document, heading, &notes);
    }

    fn add_engine_bugs(&self, document: &mut Document) {
        if self.engine_bugs.is_empty() {
            return;
        }

        let items = self
            .engine_bugs
            .iter()
            .map(|bug| ListItem::new(bug.to_string()));
        document.parts.extend([
            DocumentPart::Heading("Known bugs of these engines".to_owned()),
            DocumentPart::List(items.collect()),
        ]);
    }

    /// Adds the verdict's limits, races, engine bugs and assumptions to a document, and updates its
    /// rating. The document is expected to list the problems of the run already.
    pub(crate) fn append_to(&self, mut document: Document) -> Document {
        if self.is_gated {
            self.show_gate(&mut document);
        }
        if let Some(snapshot) = self.snapshot {
            let date = DocumentPart::Paragraph(format!("{snapshot}."));
            document.parts.insert(0, date);
        }

        self.add_open_questions(&mut document);
        self.add_races(&mut document);
        self.add_deciding_bugs(&mut document);
        self.add_engine_bugs(&mut document);
        self.add_assumptions(&mut document);

        if !self.passes {
            document.verdict = Rating::Bad;
        } else if self.has_open_questions() {
            document.verdict = document.verdict.max(Rating::Warning);
        }

        // A test report shows only the test cases, so a failing verdict needs at least one failing
        // case.
        if !self.passes && document.cases.iter().all(|it| it.verdict != Rating::Bad) {
            let reasons = [&self.failed[..], &self.not_simulated].concat();
            document.cases.push(case("Verdict", Rating::Bad, &reasons));
        }
        document
    }

    /// Like [`Self::append_to`], for `plan`, `maintain` and `size`. Their documents list no
    /// problems, so this also adds the commands that failed during the set-up or are not simulated.
    pub(crate) fn append_to_rehearsal(&self, mut document: Document) -> Document {
        let not_simulated: Vec<String> = self
            .not_simulated
            .iter()
            .filter(|it| !self.setup.contains(it))
            .cloned()
            .collect();
        if !not_simulated.is_empty() {
            add_section(&mut document, "Not simulated", Rating::Bad, &not_simulated);
            document.headline = String::from("No verdict: a container's command is not simulated.");
        }

        if !self.setup.is_empty() {
            add_section(&mut document, "The set-up failed", Rating::Bad, &self.setup);
            document.headline =
                String::from("No verdict: the cluster could not be set up as its scenario says.");
        }

        self.append_to(document)
    }
}

/// Adds a section with a rated list, and a test case for it. Does nothing if `lines` is empty.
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
fn add_notes(document: &mut Document, heading: &str, notes: &[VerdictNote<'_>]) {
    if notes.is_empty() {
        return;
    }

    let items = notes.iter().map(|note| note_item(&note.text, note.remedy));
    document.parts.extend([
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::List(items.collect()),
    ]);
    document.cases.extend(notes_case(heading, notes));
}

fn note_item(text: &str, remedy: &str) -> ListItem {
    ListItem::new(text).with([format!("→ {remedy}")])
}

fn notes_case(name: &str, notes: &[VerdictNote<'_>]) -> Option<TestCase> {
    let lines: Vec<String> = notes
        .iter()
        .map(|VerdictNote { text, remedy }| format!("{text} → {remedy}"))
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
