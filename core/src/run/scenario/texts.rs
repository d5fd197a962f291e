//! Reads and replaces what the author of an experiment has written, for the playground's editor.

use serde::{Deserialize, Serialize};

use super::measure::TOPIC_COUNT_MAX;
use super::{MeasuredTopic, ParsedScenario, Translated};
use crate::base::collections::StableSort as _;
use crate::base::time::{SimTime, format_duration};

/// The question, the measure, the notes and the conclusion of an experiment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentTexts {
    /// The file's `question`.
    pub question: Option<Translated>,
    /// The file's `measure`.
    pub measure: Vec<String>,
    /// The notes, in order of time.
    pub notes: Vec<ExperimentNote>,
    /// The file's `description`.
    pub conclusion: Option<Translated>,
    /// Whether the experiment was changed after the texts were written.
    pub is_outdated: bool,
}

/// A note of an experiment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentNote {
    /// The index of the only variant that has the note. Absent if all have it.
    pub variant: Option<usize>,
    /// The time of the note.
    pub at_ns: SimTime,
    /// What the note says.
    pub text: Translated,
}

impl ExperimentTexts {
    /// Returns the texts of a scenario, even if they are outdated.
    pub fn of(scenario: &ParsedScenario) -> Self {
        let commentary = &scenario.commentary;
        let mut notes = Vec::new();
        let mut add_notes = |variant, timed_texts: Vec<(SimTime, Translated)>| {
            for (at_ns, text) in timed_texts {
                notes.push(ExperimentNote {
                    variant,
                    at_ns,
                    text,
                });
            }
        };
        add_notes(None, commentary.notes.list(&scenario.steps));
        for (index, variant) in scenario.variants.iter().enumerate() {
            add_notes(Some(index), variant.notes.list(&variant.steps));
        }
        notes.order_by_key(|note| note.at_ns);

        Self {
            question: commentary.question.clone(),
            measure: scenario.measure.iter().map(ToString::to_string).collect(),
            notes,
            conclusion: scenario.description.clone(),
            is_outdated: commentary.is_outdated,
        }
    }

    /// Returns the scenario with these texts in place of its own, or what is wrong with them.
    pub fn apply(self, mut scenario: ParsedScenario) -> Result<ParsedScenario, String> {
        self.check_notes(&scenario)?;
        scenario.measure = self.topics()?;

        let shared_notes = self.notes_of(None);
        let commentary = &mut scenario.commentary;
        commentary.notes.replace(&mut scenario.steps, shared_notes);
        for (index, variant) in scenario.variants.iter_mut().enumerate() {
            let notes = self.notes_of(Some(index));
            variant.notes.replace(&mut variant.steps, notes);
        }

        commentary.question = self.question;
        commentary.is_outdated = self.is_outdated;
        scenario.description = self.conclusion;
        Ok(scenario)
    }

    fn check_notes(&self, scenario: &ParsedScenario) -> Result<(), String> {
        for note in &self.notes {
            if let Some(index) = note.variant
                && index >= scenario.variants.len()
            {
                return Err(format!("the experiment has no variant {index}"));
            }
            if let Some(until) = scenario.until
                && note.at_ns > until
            {
                let at = format_duration(note.at_ns.0);
                let until = format_duration(until.0);
                return Err(format!("the run ends at {until}, before the note at {at}"));
            }
        }
        Ok(())
    }

    fn topics(&self) -> Result<Vec<MeasuredTopic>, String> {
        if self.measure.len() > TOPIC_COUNT_MAX {
            return Err(format!("a measure has at most {TOPIC_COUNT_MAX} topics"));
        }
        self.measure.iter().map(|entry| entry.parse()).collect()
    }

    fn notes_of(&self, variant: Option<usize>) -> Vec<(SimTime, Translated)> {
        let notes = self.notes.iter().filter(|note| note.variant == variant);
        notes.map(|note| (note.at_ns, note.text.clone())).collect()
    }
}

impl ParsedScenario {
    /// Records in the file that its runs are no longer those that its texts were written for.
    pub(crate) fn mark_texts_as_outdated(&mut self) {
        let texts = ExperimentTexts::of(self);
        self.commentary.is_outdated =
            texts.question.is_some() || texts.conclusion.is_some() || !texts.notes.is_empty();
    }
}
