//! The options of a run.

use std::sync::Arc;

use crate::base::budget::Budget;
use crate::base::time::SimTime;
use crate::run::scenario::ParsedScenario;
use crate::state::chance::Ties;
use crate::state::context::{Amendment, Choices};

/// How a scenario is run. Start from [`RunOptions::default`], and set the fields that matter.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent options"
)]
pub struct RunOptions {
    /// Override the scenario's random seed.
    pub seed: Option<u64>,
    /// Override how ties are broken.
    pub ties: Option<Ties>,
    /// Override the end of the run.
    pub until: Option<SimTime>,
    /// Settings added to all services, regardless of their commands.
    pub amendment: Amendment,
    /// Keep only the current state: no records and no earlier moments.
    pub forget_past: bool,
    /// With `forget_past`, still collect records, to be fetched with
    /// [`take_records`](super::Simulation::take_records).
    pub hand_over_records: bool,
    /// Record nothing, for runs of which only the expectations count: there are no records and no
    /// fingerprint.
    pub untraced: bool,
    /// The work and memory that the run may use; [`Budget::RUN`] by default.
    pub budget: Budget,
    /// Decisions that are taken from a recording.
    pub choices: Option<Arc<Choices>>,
    /// The leader writes the reports of agents after this delay, and not every 100 ms.
    pub report_delay_ns: Option<u64>,
    /// Keep every choice, for [`choices_made`](super::Simulation::choices_made).
    pub notes_choices: bool,
    /// From this time on, a run for an `Outcome` ends if only endless restart loops are left.
    pub(crate) loops_until: Option<SimTime>,
    /// With `forget_past`, still log the details from which the moments are read.
    pub(crate) keeps_moments: bool,
}

impl RunOptions {
    /// Returns the rule for ties in a run of a scenario.
    pub(crate) fn ties_of(&self, scenario: &ParsedScenario) -> Ties {
        self.ties.unwrap_or(scenario.ties)
    }

    /// Whether these options, or else the scenario, explicitly ask for ties by name.
    pub(super) fn fixes_ties_of(&self, scenario: &ParsedScenario) -> bool {
        self.ties
            .map_or(scenario.fixes_ties, |ties| ties == Ties::ByName)
    }

    /// Whether these options set a seed, or otherwise ask for another run than the scenario's own.
    pub(crate) fn changes_run_of(&self, scenario: &ParsedScenario) -> bool {
        self.seed.is_some()
            || self.ties_of(scenario) != scenario.ties
            || self.until.or(scenario.until) != scenario.until
    }

    /// Gives a scenario the seed, the ties and the end that override its own.
    pub fn put_into(&self, scenario: &mut ParsedScenario) {
        scenario.seed = self.seed.unwrap_or(scenario.seed);
        scenario.ties = self.ties.unwrap_or(scenario.ties);
        scenario.until = self.until.or(scenario.until);
    }
}

impl ParsedScenario {
    /// Takes the seed, the ties and the end from some options. If the run becomes another one, the
    /// scenario loses its `question` and the notes that stand alone.
    pub fn override_with(&mut self, options: &RunOptions) {
        if options.seed.is_some() {
            self.mark_seed_as_given();
        } else if options.changes_run_of(self) {
            self.drop_commentary();
        }

        options.put_into(self);
    }

    /// A copy with the seed, the ties and the end of some options.
    pub(crate) fn with_options(&self, options: &RunOptions) -> Self {
        self.edited(|scenario| {
            scenario.override_with(options);
            scenario.fixes_ties = options.fixes_ties_of(scenario);
        })
    }
}

impl Default for RunOptions {
    fn default() -> Self {
        Self {
            seed: None,
            ties: None,
            until: None,
            amendment: Amendment::default(),
            forget_past: false,
            hand_over_records: false,
            untraced: false,
            budget: Budget::RUN,
            choices: None,
            report_delay_ns: None,
            notes_choices: false,
            loops_until: None,
            keeps_moments: false,
        }
    }
}

impl From<Budget> for RunOptions {
    fn from(budget: Budget) -> Self {
        Self {
            budget,
            ..Self::default()
        }
    }
}
