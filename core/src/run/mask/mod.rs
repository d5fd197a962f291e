//! Hides the values of variables in reports, which people post on pull requests and in chats.
//!
//! A value is hidden because of where it comes from, not because of how it looks. [`KnownValues`]
//! collects the values of a scenario (`scenario`), of stack files (`stack`) and of texts that
//! cannot be parsed (`unparsed`). `values` decides how each is searched for, and `ordinary` has the
//! words and numbers that are not.
//!
//! A scenario hands the resulting [`ValueMask`] to its runs. A report applies it where it quotes a
//! typed line, a field of a spec or what a program has printed, and never to its own words. The run
//! itself does not read the mask. `finished` is for results that were made without one.
//!
//! What is saved or shared cannot be masked, because it has to run. It gets `placeholders`, and
//! `held` says whether it still has secrets. These and the mask all call `written`, whose patterns
//! are in `assignments` and `piped`.
//!
//! Left out: a value that a program has encoded or computed with.

mod assignments;
mod held;
mod ordinary;
mod piped;
mod placeholders;
mod scenario;
mod seen;
mod stack;
#[cfg(test)]
mod tests;
mod unparsed;
mod values;
mod written;

pub use held::{SharedContent, find_secrets};
pub use placeholders::{Audience, PlaceholderRequest, WithPlaceholders, with_placeholders};
pub(crate) use stack::{StackWords, is_word_separator};
pub use values::KnownValues;
pub(crate) use values::mask_for_field;

pub use crate::base::mask::ValueMask;
use crate::run::scenario::ParsedScenario;

impl From<&ParsedScenario> for ValueMask {
    fn from(scenario: &ParsedScenario) -> Self {
        scenario.build_mask()
    }
}

impl ParsedScenario {
    /// Builds the mask for reports about the scenario.
    pub(crate) fn build_mask(&self) -> ValueMask {
        let mut values = KnownValues::default();
        values.add_scenario(self);
        values.mask()
    }

    /// Returns the mask that may have been applied to the stored results of a sweep's or a check's
    /// runs.
    pub(crate) fn mask_of_records(&self) -> ValueMask {
        if self.mask.is_empty() {
            self.build_mask()
        } else {
            self.mask.clone()
        }
    }
}
