//! A parameter with its values: `REPLICAS=2..6`, `cluster.workers=2,4`,
//! `traffic.0.rate=10..100..10`.
//!
//! Lists are those of hyperfine's `--parameter-list`, ranges those of a shell's braces: both ends
//! count, and the step comes last. Numbers may have a unit (`10ms..50ms..10ms`).

use std::str::FromStr;

use serde_json::Value;

use super::measure::distinct;
use crate::base::units::decimal_text;
use crate::run::mask::KnownValues;
use crate::run::scenario::{LINE_EDIT, Setting};

/// The maximum number of values in the ranges of a parameter.
const VALUE_COUNT_MAX: u64 = 1_000_000;

/// A parameter and its values, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variation {
    /// A variable or the path of a key: see [`Setting`].
    pub name: String,
    /// The values as written, without duplicates.
    pub values: Vec<String>,
}

impl FromStr for Variation {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, list) = match text.split_once('=') {
            Some((name, list)) if !name.trim().is_empty() => (name.trim(), list),
            _ => return Err("write a name and its values, such as REPLICAS=2..6".to_owned()),
        };
        let mut values: Vec<String> = Vec::new();
        let mut left = VALUE_COUNT_MAX;
        let parts = split(list);
        let may_repeat = parts.len() > 1;
        for part in parts {
            let ends: Vec<&str> = part.split("..").collect();
            let is_number = part
                .trim_start_matches('-')
                .starts_with(|it: char| it.is_ascii_digit());
            let more = match ends.as_slice() {
                [first, last @ ..] if is_number && !last.is_empty() => {
                    range(&part, first, last, &mut left)?
                }
                _ => vec![part],
            };
            values.extend(more);
        }
        if may_repeat {
            values = distinct(values.iter());
        }
        let name = name.to_owned();
        Ok(Self { name, values })
    }
}

impl Variation {
    /// Keeps the values of this parameter from being masked in reports, where they name the
    /// variants.
    pub fn show_in(&self, known: &mut KnownValues) {
        known.show(self.name.trim_start_matches("environment."), &self.values);
    }

    /// Lines of the shell, as `swarmlab run --if` takes them. An experiment has a variant for each,
    /// and one without any.
    pub fn of_lines(lines: &[String]) -> Self {
        Self::new(LINE_EDIT, lines)
    }

    /// A parameter with these values. Duplicates are dropped.
    pub fn new(name: &str, values: &[String]) -> Self {
        Self {
            name: name.to_owned(),
            values: distinct(values.iter()),
        }
    }

    /// A setting for each value.
    pub fn settings(&self) -> impl Iterator<Item = Setting> {
        self.values.iter().map(|value| Setting {
            name: self.name.clone(),
            value: value.clone(),
        })
    }

    /// Returns the values as JSON. They are strings unless all are numbers and stay distinct,
    /// unlike the tags 1.1 and 1.10.
    pub fn json_values(&self) -> Vec<Value> {
        let values = self.values.iter();
        let numbers = values
            .clone()
            .map(|value| value.parse().ok().map(Value::Number));
        let numbers: Option<Vec<Value>> = numbers.collect();
        numbers
            .filter(|all| distinct(all.iter().map(Value::to_string)).len() == all.len())
            .unwrap_or_else(|| values.cloned().map(Value::String).collect())
    }
}

/// Splits a list at its commas. A comma after a backslash belongs to the value.
fn split(list: &str) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut rest = list;
    while let Some(at) = rest.find(',') {
        let part = parts.last_mut().expect("there is always one");
        match rest[..at].strip_suffix('\\') {
            Some(before) => part.extend([before, ","]),
            None => {
                part.push_str(&rest[..at]);
                parts.push(String::new());
            }
        }
        rest = &rest[at + 1..];
    }
    parts
        .last_mut()
        .expect("there is always one")
        .push_str(rest);
    parts
}

/// The maximum number of decimals in an amount of a scenario.
const DECIMALS_MAX: usize = 9;

/// A number with optional decimals and an optional unit.
#[derive(Clone, Copy)]
struct Quantity<'t> {
    /// All digits as one number.
    digits: i64,
    decimals: u32,
    unit: &'t str,
}

impl<'t> Quantity<'t> {
    fn parse(text: &'t str) -> Option<Self> {
        let is_of_number = |letter: char| letter.is_ascii_digit() || letter == '.';
        let start = usize::from(text.starts_with('-'));
        let end = text[start..].find(|letter| !is_of_number(letter));
        let (number, unit) = text.split_at(end.map_or(text.len(), |end| start + end));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        // `1m30s` is not a number with a unit.
        let has_digits = unit.contains(|letter: char| letter.is_ascii_digit());
        let is_whole = number.ends_with(|letter: char| letter.is_ascii_digit());
        let is_exact = fraction.len() <= DECIMALS_MAX;
        (is_whole && is_exact && !has_digits).then_some(Self {
            digits: format!("{whole}{fraction}").parse().ok()?,
            decimals: u32::try_from(fraction.len()).ok()?,
            unit,
        })
    }

    /// The number as an integer, scaled to this many decimals.
    fn scaled(self, decimals: u32) -> Option<i64> {
        let factor = 10_i64.checked_pow(decimals - self.decimals)?;
        self.digits.checked_mul(factor)
    }
}

/// The values of a range. `others` are its end and an optional step. `left` is how many values
/// there may still be.
fn range(text: &str, first: &str, others: &[&str], left: &mut u64) -> Result<Vec<String>, String> {
    let unreadable = || {
        format!(
            "`{text}` is not a range: expected FIRST..LAST or FIRST..LAST..STEP, such as 10..50 or \
             10..50..10"
        )
    };
    let read = |text| Quantity::parse(text).ok_or_else(unreadable);
    let (last, step) = match others {
        [last] => (read(last)?, None),
        [last, step] => (read(last)?, Some(read(step)?)),
        _ => return Err(unreadable()),
    };
    let first = read(first)?;
    let has_decimals = first.decimals + last.decimals > 0;
    let step = match step {
        Some(step) => step,
        None if has_decimals => {
            return Err(format!(
                "a range with decimals needs a step, such as {text}..0.5"
            ));
        }
        None => Quantity {
            digits: 1,
            decimals: 0,
            unit: "",
        },
    };
    let amounts = [first, last, step];
    let unit = amounts
        .iter()
        .map(|amount| amount.unit)
        .max_by_key(|unit| unit.len());
    let unit = unit.unwrap_or_default();
    if let Some(other) = amounts.iter().find(|one| !["", unit].contains(&one.unit)) {
        return Err(format!(
            "a range has one unit, and `{}` is not `{unit}`",
            other.unit
        ));
    }
    let decimals = amounts
        .iter()
        .map(|amount| amount.decimals)
        .max()
        .unwrap_or(0);
    let scaled = |amount: Quantity<'_>| amount.scaled(decimals).ok_or_else(unreadable);
    let (from, to, step) = (scaled(first)?, scaled(last)?, scaled(step)?.unsigned_abs());
    if step == 0 {
        return Err("a range with a step of 0 never ends".to_owned());
    }
    let step_count = from.abs_diff(to) / step;
    if step_count >= VALUE_COUNT_MAX {
        return Err(format!(
            "`{text}` has more than {VALUE_COUNT_MAX} values: use a larger step"
        ));
    }
    *left = left.checked_sub(step_count + 1).ok_or_else(|| {
        format!(
            "with `{text}`, the ranges have more than {VALUE_COUNT_MAX} values: use larger steps"
        )
    })?;
    let value = |index: u64| {
        let way = i128::from(index * step);
        let parts = i128::from(from) + if from <= to { way } else { -way };
        let sign = if parts < 0 { "-" } else { "" };
        // The conversion cannot overflow, because the value lies between the two ends of the range.
        let parts = u64::try_from(parts.unsigned_abs()).unwrap_or(u64::MAX);
        format!("{sign}{}{unit}", decimal_text(parts, decimals))
    };
    Ok((0..=step_count).map(value).collect())
}
