//! What an author says about the run of a scenario: the question, the notes and the conclusion.

use super::action::StepFile;
use super::{ParsedScenario, ScenarioFile, Step, Translated, step};
use crate::base::collections::StableSort as _;
use crate::base::time::SimTime;
use crate::base::yaml::NodeRef;

/// The question and the lone notes of a scenario, and whether its texts are still true.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Commentary {
    pub(super) question: Option<Translated>,
    pub(super) notes: StepNotes,
    /// Whether the file was changed after its texts were written.
    pub(super) is_outdated: bool,
    /// Whether the run is no longer the one that the author wrote about. No file has it.
    is_dropped: bool,
    /// Whether the seed comes from outside the file.
    has_given_seed: bool,
}

impl Commentary {
    pub(super) fn from_file(file: &ScenarioFile, notes: StepNotes) -> Self {
        Self {
            question: file.question.clone(),
            notes,
            is_outdated: file.outdated_texts,
            ..Self::default()
        }
    }

    /// Takes over what was lost when `original` was saved and read again.
    pub(super) const fn copy_marks_from(&mut self, original: &Self) {
        self.is_dropped = original.is_dropped;
        self.has_given_seed = original.has_given_seed;
    }

    /// Whether the texts are about the run that is played.
    const fn is_told(&self) -> bool {
        !self.is_dropped && !self.is_outdated
    }
}

/// What a list of steps says besides its [`Step`]s.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct StepNotes {
    /// The notes that stand alone, in file order.
    lone: Vec<(SimTime, Translated)>,
}

impl StepNotes {
    pub(super) fn add_lone(&mut self, at: SimTime, note: &Translated) {
        self.lone.push((at, note.clone()));
    }

    pub(super) fn add_all(&mut self, other: &Self) {
        self.lone.extend_from_slice(&other.lone);
    }

    /// Removes the notes that stand alone.
    pub(crate) fn clear_lone(&mut self) {
        self.lone.clear();
    }

    /// Returns the notes of `steps` and the lone ones, in order of time.
    pub(super) fn list(&self, steps: &[Step]) -> Vec<(SimTime, Translated)> {
        let of_steps = steps
            .iter()
            .filter_map(|it| Some((it.at, it.note.clone()?)));
        let mut notes: Vec<_> = of_steps.chain(self.lone.iter().cloned()).collect();
        notes.order_by_key(|(at, _)| *at);
        notes
    }

    /// Replaces the notes. One that is unchanged stays with its step.
    pub(super) fn replace(&mut self, steps: &mut [Step], mut notes: Vec<(SimTime, Translated)>) {
        for step in steps {
            let old = step.note.clone().map(|note| (step.at, note));
            match notes.iter().position(|it| Some(it) == old.as_ref()) {
                Some(index) => drop(notes.remove(index)),
                None => step.note = None,
            }
        }
        self.lone = notes;
    }

    /// Converts steps to their file form. A lone note follows the steps of its time.
    pub(super) fn steps_to_file(&self, steps: &[Step], first_manager: &str) -> Vec<StepFile> {
        let lone_to_file = |(at, note): (SimTime, Translated)| StepFile {
            at: Some(at.into()),
            note: Some(note),
            ..StepFile::default()
        };
        let mut lone = self.lone.clone();
        lone.order_by_key(|(at, _)| *at);
        let mut lone = lone.into_iter().peekable();

        let mut files = Vec::new();
        for step in steps {
            while let Some(note) = lone.next_if(|(at, _)| *at < step.at) {
                files.push(lone_to_file(note));
            }

            files.push(step::to_file(step, first_manager));
        }
        files.extend(lone.map(lone_to_file));
        files
    }
}

/// Returns a text. One that looks like a number keeps its spelling in `tree`.
pub(super) fn as_written(text: &Translated, tree: Option<NodeRef<'_>>) -> Translated {
    match tree.and_then(NodeRef::text) {
        Some(written) => written.to_owned().into(),
        None => text.clone(),
    }
}

impl ParsedScenario {
    /// The question in English, unless it is outdated or was [dropped](Self::drop_commentary).
    pub(crate) fn question(&self) -> Option<&str> {
        if !self.commentary.is_told() {
            return None;
        }
        Some(self.commentary.question.as_ref()?.english().trim())
    }

    /// The description, unless it is outdated or was [dropped](Self::drop_commentary).
    pub(crate) fn conclusion(&self) -> Option<&str> {
        if !self.commentary.is_told() {
            return None;
        }
        Some(self.description.as_ref()?.english().trim())
    }

    /// All notes in order of time, unless they are outdated or were
    /// [dropped](Self::drop_commentary). Those after `until` are left out.
    pub(crate) fn timed_notes(&self) -> Vec<(SimTime, Translated)> {
        let mut notes = self.commentary.notes.list(&self.steps);
        notes.retain(|(at, _)| self.tells_note_at(*at));
        notes
    }

    /// Those of the [notes](Self::timed_notes) that stand alone, in English.
    pub(crate) fn lone_notes(&self) -> Vec<(SimTime, &str)> {
        let lone = self.commentary.notes.lone.iter();
        let mut notes: Vec<_> = lone
            .filter(|(at, _)| self.tells_note_at(*at))
            .map(|(at, note)| (*at, note.english().trim()))
            .collect();
        notes.order_by_key(|(at, _)| *at);
        notes
    }

    fn tells_note_at(&self, at: SimTime) -> bool {
        self.commentary.is_told() && self.until.is_none_or(|until| at <= until)
    }

    /// Whether the user has set the seed from outside the file.
    pub(crate) const fn has_given_seed(&self) -> bool {
        self.commentary.has_given_seed
    }

    /// Records that the user has set the seed, which makes it another run than the author's.
    pub(crate) fn mark_seed_as_given(&mut self) {
        self.commentary.has_given_seed = true;
        self.drop_commentary();
    }

    /// Drops the question, the notes and the conclusion, which may be false after a change from
    /// outside the file. The public fields keep their texts.
    pub(crate) fn drop_commentary(&mut self) {
        self.commentary.is_dropped = true;
        self.commentary.question = None;
        self.commentary.notes.clear_lone();
        for variant in &mut self.variants {
            variant.notes.clear_lone();
        }
    }

    /// Whether [`Self::drop_commentary`] was called.
    pub(crate) const fn has_dropped_commentary(&self) -> bool {
        self.commentary.is_dropped
    }
}
