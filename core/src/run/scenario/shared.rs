//! A scenario that consoles, their undo steps and lessons share.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use super::{ParsedScenario, Scenario};

/// A scenario that is cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct SharedScenario {
    parsed: Arc<ParsedScenario>,
    converted: OnceLock<Arc<Scenario>>,
}

impl SharedScenario {
    /// The scenario to change. Its clones stay as they are.
    pub(crate) fn make_mut(&mut self) -> &mut ParsedScenario {
        self.converted.take();
        Arc::make_mut(&mut self.parsed)
    }

    /// Returns the result of [`Scenario::from`], for the deprecated methods that return a reference
    /// to a [`Scenario`].
    pub(crate) fn converted(&self) -> &Scenario {
        self.converted
            .get_or_init(|| Arc::new(ParsedScenario::clone(self).into()))
    }
}

impl From<ParsedScenario> for SharedScenario {
    fn from(parsed: ParsedScenario) -> Self {
        Self {
            parsed: Arc::new(parsed),
            converted: OnceLock::new(),
        }
    }
}

impl Deref for SharedScenario {
    type Target = ParsedScenario;

    fn deref(&self) -> &ParsedScenario {
        &self.parsed
    }
}
