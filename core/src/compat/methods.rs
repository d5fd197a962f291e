//! Public methods that need a higher layer than the one of their type. They are not deprecated.

use crate::base::mask::ValueMask;
use crate::run::report::document::Document;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::{ParsedScenario, Setting, tie_override};
use crate::state::chance::TieRule;
use crate::state::context::Ties;

impl ValueMask {
    /// The mask for reports about a scenario.
    pub fn of(scenario: &ParsedScenario) -> Self {
        scenario.build_mask()
    }

    /// Hides the values in a document, before a format wraps and escapes its texts.
    pub fn document(&self, document: &mut Document) {
        document.hide_values(self);
    }

    /// Hides the values in a verdict.
    pub fn verdict(&self, verdict: &mut Verdict) {
        verdict.edit_texts(&|text| self.edit(text));
    }
}

impl TieRule {
    /// Returns the override that gives the input of a batch this rule: a value for `Options::ties`
    /// if [`Ties`] has one, or else a setting of the key `ties`.
    pub fn to_override(self) -> (Option<Ties>, Option<Setting>) {
        tie_override(self)
    }
}
