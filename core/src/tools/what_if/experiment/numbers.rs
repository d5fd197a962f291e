//! Finds and changes the numbers that a variant sets, such as its replicas, so that the playground
//! can offer sliders.

use serde::Serialize;

use super::editor::move_expectations_to_variants;
use crate::run::scenario::{ParsedScenario, ScenarioEdit, ScenarioVariant};

/// The change that adds one worker. Its number is how often a variant repeats it.
const ADD_WORKER: &str = "add-worker";

/// The changes that take an amount, each with the largest one that is usually worth a try.
const AMOUNTS: [(&str, u32); 13] = [
    ("managers", 7),
    ("workers", 8),
    (ADD_WORKER, 5),
    ("traffic", 20),
    ("slow-image", 60),
    ("replicas", 12),
    ("max-per-node", 6),
    ("replicas-max-per-node", 6),
    ("update-parallelism", 6),
    ("update-delay", 30),
    ("restart-delay", 30),
    ("restart-max-attempts", 10),
    ("stop-grace-period", 60),
];

/// The parts of an amount such as `+30s`.
struct WrittenAmount<'t> {
    sign: &'t str,
    value: u32,
    unit: &'t str,
}

impl<'t> WrittenAmount<'t> {
    /// Parses the value of a change, without the moment that may follow an `@`.
    fn parse(text: &'t str) -> Option<Self> {
        let amount = text.split('@').next()?.trim();
        let (sign, unsigned) = if amount.starts_with(['+', '-']) {
            amount.split_at(1)
        } else {
            ("", amount)
        };
        let digits = unsigned.trim_end_matches(char::is_alphabetic);
        Some(Self {
            sign,
            value: digits.parse().ok()?,
            unit: &unsigned[digits.len()..],
        })
    }
}

/// A number that a variant sets.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VariantNumber {
    /// The index of the variant.
    pub variant: usize,
    /// The indexes of the variant's changes that set the number.
    pub changes: Vec<usize>,
    /// What is counted, in the words of `--set`: `managers`, `replicas`.
    pub key: String,
    /// The service that the number belongs to, or nothing.
    pub service: String,
    /// `+` or `-` if the number is a difference, or nothing.
    pub sign: String,
    /// The number.
    pub value: u32,
    /// What follows the number, such as `s` or `x`.
    pub unit: String,
    /// The smallest number to offer. With fewer nodes, a step would name one that does not exist.
    pub least: u32,
    /// The largest number to offer.
    pub most: u32,
}

impl VariantNumber {
    /// Returns the numbers that the variants of a scenario set.
    pub fn all(scenario: &ParsedScenario) -> Vec<Self> {
        let mut numbers = Vec::new();
        for (index, variant) in scenario.variants.iter().enumerate() {
            for change in 0..variant.edits.len() {
                if let Some(number) = Self::from_change(variant, index, change) {
                    numbers.push(number.narrowed(scenario));
                }
            }
        }
        numbers
    }

    /// Returns the scenario with another `value` for the number that a variant's `change` sets. The
    /// variant loses its expectations, since they were written for the old number.
    pub fn set(
        mut scenario: ParsedScenario,
        variant: usize,
        change: usize,
        value: u32,
    ) -> Result<ParsedScenario, String> {
        let number = scenario
            .variants
            .get(variant)
            .and_then(|it| Self::from_change(it, variant, change))
            .ok_or("the variant sets no such number")?;
        let changed = number.variant_with(&scenario, value)?;

        move_expectations_to_variants(&mut scenario);
        scenario.variants[variant] = changed;
        scenario.mark_texts_as_outdated();
        Ok(scenario)
    }

    /// Returns the number that the edit at index `change` of a variant sets. Returns `None` if it
    /// sets no number, if a later edit overrules it, or if it repeats an earlier `add-worker`.
    fn from_change(variant: &ScenarioVariant, variant_index: usize, change: usize) -> Option<Self> {
        let edits = &variant.edits;
        let edit = edits.get(change)?;
        let is_overruled = edits[change + 1..].iter().any(|it| it.overrules(edit));
        if is_overruled {
            return None;
        }

        // A name is `web.replicas`, or `managers` for a number that belongs to no service.
        let name = edit.setting.name.as_str();
        let (service, key) = name.rsplit_once('.').unwrap_or(("", name));
        let &(_, most) = AMOUNTS.iter().find(|(name, _)| *name == key)?;

        let (changes, amount) = if key == ADD_WORKER {
            Self::added_workers(edits, change)?
        } else {
            (vec![change], WrittenAmount::parse(&edit.setting.value)?)
        };

        let WrittenAmount { sign, value, unit } = amount;
        Some(Self {
            variant: variant_index,
            changes,
            key: key.to_owned(),
            service: service.to_owned(),
            sign: sign.to_owned(),
            value,
            unit: unit.to_owned(),
            // The usual range begins at 1, and grows to include the present value.
            least: value.min(1),
            most: most.max(value),
        })
    }

    /// Counts equal `add-worker` edits as one number, such as `+3`, and returns their indexes with
    /// it. Only the first of them has the number, so the result is `None` for any other `change`.
    fn added_workers(
        edits: &[ScenarioEdit],
        change: usize,
    ) -> Option<(Vec<usize>, WrittenAmount<'static>)> {
        let repeats: Vec<usize> = (0..edits.len())
            .filter(|&it| edits[it].setting == edits[change].setting)
            .collect();
        if repeats.first() != Some(&change) {
            return None;
        }

        let amount = WrittenAmount {
            sign: "+",
            value: u32::try_from(repeats.len()).ok()?,
            unit: "",
        };
        Some((repeats, amount))
    }

    /// Leaves out the numbers of nodes that are too small for the scenario.
    fn narrowed(mut self, scenario: &ParsedScenario) -> Self {
        if !matches!(self.key.as_str(), "managers" | "workers" | ADD_WORKER) {
            return self;
        }

        let shared = scenario.edited(|it| it.expectations.clear());
        let is_valid = |&value: &u32| {
            let variant = self.variant_with(&shared, value).ok();
            let plain = variant.and_then(|it| shared.with_variant(&it).ok());
            plain.is_some_and(|it| ParsedScenario::parse(&it.to_yaml()).is_ok())
        };

        if self.sign == "-" {
            self.most = (self.value..=self.most)
                .rfind(is_valid)
                .unwrap_or(self.value);
        } else {
            self.least = (self.least..self.value)
                .find(is_valid)
                .unwrap_or(self.value);
        }
        self
    }

    /// Returns the variant with `value` in place of this number, and without expectations.
    fn variant_with(
        &self,
        scenario: &ParsedScenario,
        value: u32,
    ) -> Result<ScenarioVariant, String> {
        let mut variant = scenario.variants[self.variant].clone();
        let first = self.changes[0];
        let edit = variant.edits[first].clone();

        if self.key == ADD_WORKER {
            variant.edits.retain(|it| it.setting != edit.setting);
            for _ in 0..value.min(self.most) {
                variant.edits.insert(first, edit.clone());
            }
        } else {
            let name = &edit.setting.name;
            let old = &edit.setting.value;
            let moment = old.find('@').map_or("", |it| &old[it..]);
            let text = format!("{name}={}{value}{}{moment}", self.sign, self.unit);
            variant.edits[first] = ScenarioEdit::parse_in_variant(&text, scenario)?;
        }

        variant.expectations.clear();
        Ok(variant)
    }
}
