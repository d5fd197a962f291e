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
        let mut values_left = VALUE_COUNT_MAX;
        let parts = split(list);
        let may_repeat = parts.len() > 1;
        for part in parts {
            let starts_with_number = part
                .trim_start_matches('-')
                .starts_with(|it: char| it.is_ascii_digit());
            if starts_with_number && part.contains("..") {
                values.extend(expand_range(&part, &mut values_left)?);
            } else {
                values.push(part);
            }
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
        let numbers: Option<Vec<Value>> = self
            .values
            .iter()
            .map(|value| value.parse().ok().map(Value::Number))
            .collect();
        if let Some(numbers) = numbers
            && distinct(numbers.iter().map(Value::to_string)).len() == numbers.len()
        {
            return numbers;
        }
        self.values.iter().cloned().map(Value::String).collect()
    }
}

/// Splits a list at its commas. A comma after a backslash belongs to the value.
fn split(list: &str) -> Vec<String> {
    let mut parts = Vec::new();
    let mut part = String::new();
    let mut unread = list;
    while let Some((before, after)) = unread.split_once(',') {
        if let Some(unescaped) = before.strip_suffix('\\') {
            part.extend([unescaped, ","]);
        } else {
            part.push_str(before);
            parts.push(std::mem::take(&mut part));
        }
        unread = after;
    }

    part.push_str(unread);
    parts.push(part);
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
    const ONE: Self = Self {
        digits: 1,
        decimals: 0,
        unit: "",
    };

    fn parse(text: &'t str) -> Option<Self> {
        let unsigned = text.strip_prefix('-').unwrap_or(text);
        let unit = unsigned.trim_start_matches(|it: char| it.is_ascii_digit() || it == '.');
        let number = &text[..text.len() - unit.len()];
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));

        // `1m30s` is not a number with a unit.
        let unit_has_digits = unit.contains(|letter: char| letter.is_ascii_digit());
        let ends_with_digit = number.ends_with(|letter: char| letter.is_ascii_digit());
        if unit_has_digits || !ends_with_digit || fraction.len() > DECIMALS_MAX {
            return None;
        }

        Some(Self {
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

/// A range whose ends and step are integers, after scaling them to the same number of decimals.
struct ScaledRange<'t> {
    first: i64,
    last: i64,
    step: u64,
    decimals: u32,
    unit: &'t str,
}

impl<'t> ScaledRange<'t> {
    /// Parses `FIRST..LAST` or `FIRST..LAST..STEP`.
    fn parse(text: &'t str) -> Result<Self, String> {
        let unreadable = || {
            format!(
                "`{text}` is not a range: expected FIRST..LAST or FIRST..LAST..STEP, such as \
                 10..50 or 10..50..10"
            )
        };

        let quantities: Option<Vec<_>> = text.split("..").map(Quantity::parse).collect();
        let (first, last, step) = match quantities.as_deref() {
            Some(&[first, last, step]) => (first, last, step),
            Some(&[first, last]) if first.decimals == 0 && last.decimals == 0 => {
                (first, last, Quantity::ONE)
            }
            Some([_, _]) => {
                return Err(format!(
                    "a range with decimals needs a step, such as {text}..0.5"
                ));
            }
            _ => return Err(unreadable()),
        };

        let unit = common_unit([first.unit, last.unit, step.unit])?;
        let decimals = first.decimals.max(last.decimals).max(step.decimals);
        let scaled = |quantity: Quantity<'_>| quantity.scaled(decimals).ok_or_else(unreadable);
        Ok(Self {
            first: scaled(first)?,
            last: scaled(last)?,
            // The ends decide the direction, whatever the sign of the step.
            step: scaled(step)?.unsigned_abs(),
            decimals,
            unit,
        })
    }

    /// Formats the value that is `index` steps from the first one towards the last.
    fn value(&self, index: u64) -> String {
        let distance = i128::from(index * self.step);
        let scaled = if self.first <= self.last {
            i128::from(self.first) + distance
        } else {
            i128::from(self.first) - distance
        };

        let sign = if scaled < 0 { "-" } else { "" };
        // The conversion cannot overflow, because the value lies between the two ends of the range.
        let magnitude = u64::try_from(scaled.unsigned_abs()).unwrap_or(u64::MAX);
        format!(
            "{sign}{}{}",
            decimal_text(magnitude, self.decimals),
            self.unit
        )
    }
}

/// Returns the unit of a range. Its ends and its step may each leave the unit out.
fn common_unit(units: [&str; 3]) -> Result<&str, String> {
    let unit = units
        .into_iter()
        .max_by_key(|it| it.len())
        .unwrap_or_default();
    match units.into_iter().find(|it| !it.is_empty() && *it != unit) {
        Some(other) => Err(format!(
            "a range has one unit, and `{other}` is not `{unit}`"
        )),
        None => Ok(unit),
    }
}

/// Returns the values of a range, and subtracts their number from `values_left`.
fn expand_range(text: &str, values_left: &mut u64) -> Result<Vec<String>, String> {
    let range = ScaledRange::parse(text)?;
    if range.step == 0 {
        return Err("a range with a step of 0 never ends".to_owned());
    }

    let step_count = range.first.abs_diff(range.last) / range.step;
    if step_count >= VALUE_COUNT_MAX {
        return Err(format!(
            "`{text}` has more than {VALUE_COUNT_MAX} values: use a larger step"
        ));
    }
    *values_left = values_left.checked_sub(step_count + 1).ok_or_else(|| {
        format!(
            "with `{text}`, the ranges have more than {VALUE_COUNT_MAX} values: use larger steps"
        )
    })?;

    Ok((0..=step_count).map(|index| range.value(index)).collect())
}
