//! The rule for ties of a scenario. The released enum [`Ties`] only tells whether the seed draws
//! them.

use super::{ParsedScenario, Setting};
use crate::state::chance::{JoinOrder, TieRule};
use crate::state::context::Ties;

impl ParsedScenario {
    /// Returns how ties and races are decided.
    pub fn tie_rule(&self) -> TieRule {
        match self.ties {
            Ties::Seeded if self.has_realistic_ties => TieRule::Realistic,
            ties => ties.into(),
        }
    }

    /// Sets how ties and races are decided.
    pub fn set_tie_rule(&mut self, rule: TieRule) {
        self.ties = rule.into();
        self.has_realistic_ties = rule == TieRule::Realistic;
    }

    /// Returns the rule for the seeds from which odds are counted. A file with `ties: seeded` keeps
    /// its draws.
    pub fn tie_rule_for_odds(&self) -> TieRule {
        match self.tie_rule() {
            TieRule::ByName => TieRule::Realistic,
            rule => rule,
        }
    }

    /// Returns the order in which the nodes joined. For an imported cluster it is unknown by
    /// default, because a snapshot does not show whether its leader has seen the nodes join.
    pub(crate) fn join_order_or_default(&self) -> JoinOrder {
        self.join_order.unwrap_or(match self.existing.snapshot {
            Some(_) => JoinOrder::Unknown,
            None => JoinOrder::AsListed,
        })
    }
}

/// Returns the override that gives the input of a batch this rule: a value for `Options::ties`
/// if [`Ties`] has one, or else a setting of the key `ties`.
pub fn tie_override(rule: TieRule) -> (Option<Ties>, Option<Setting>) {
    match rule {
        TieRule::ByName | TieRule::Seeded => (Some(rule.into()), None),
        TieRule::Realistic => {
            let setting = Setting {
                name: "ties".to_owned(),
                value: "realistic".to_owned(),
            };
            (None, Some(setting))
        }
    }
}
