//! Quantities as written in files: durations, sizes, CPUs, probabilities. Exact, without floats.

use std::fmt;

use serde::de::{self, Deserializer, Visitor};
use serde::{Deserialize, Serialize, Serializer};

use crate::base::time::{format_duration, parse_duration};

/// A Go duration: `150ms`, `1.5s`, `1m30s`, `0`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Duration(
    /// In nanoseconds.
    pub u64,
);

/// A size in bytes: `4GiB`, `512MiB`, `4g`, `4096`. Units are powers of 1024, as in docker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Bytes(
    /// In bytes.
    pub u64,
);

/// Bytes per second: `50MiB`, `50MiB/s`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Bandwidth(
    /// In bytes per second.
    pub u64,
);

/// A size that is added in each second, minute or hour: `2MiB`, `10MiB/min`, `1GiB/h`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Leak {
    amount: Bytes,
    period: LeakPeriod,
    /// Whether the amount is so small that its unit was probably forgotten, and has none.
    lacks_unit: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LeakPeriod {
    Second,
    Minute,
    Hour,
}

/// A number of CPUs with at most nine decimals: `2`, `0.5`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cpus(
    /// In billionths of a CPU.
    pub i64,
);

/// A probability with at most six decimals: `0.25`, `25%`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Probability(
    /// In millionths.
    pub u32,
);

/// Requests per second with at most three decimals: `50`, `0.5`, `50/s`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rate(
    /// In thousandths of a request per second.
    pub u64,
);

/// An error message; a second line is a hint.
type UnitError = String;

impl Duration {
    fn parse(text: &str) -> Result<Self, UnitError> {
        match parse_duration(text) {
            Ok(nanoseconds) => Ok(Self(nanoseconds)),
            Err(_) if text.starts_with('-') => Err(format!("`{text}` is a negative duration")),
            Err(_) if text.bytes().all(|byte| byte.is_ascii_digit()) && !text.is_empty() => {
                Err(format!(
                    "`{text}` is not a duration: the unit is missing\nwrite `{text}s` for seconds"
                ))
            }
            Err(_) => Err(format!(
                "`{text}` is not a duration\nexpected numbers with a unit, such as `1m30s`; the \
                 units are ns, us, ms, s, m and h"
            )),
        }
    }
}

impl fmt::Display for Duration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&format_duration(self.0))
    }
}

const SIZE_UNITS: [&str; 6] = ["", "KiB", "MiB", "GiB", "TiB", "PiB"];

/// The bytes in a unit such as `k`, `kB`, `Ki` or `KiB`. No unit, or `B`, is one byte.
fn size_unit_bytes(unit: &str) -> Option<u64> {
    let unit = unit.to_ascii_lowercase();
    let letter = unit
        .strip_suffix("ib")
        .or_else(|| unit.strip_suffix(['b', 'i']))
        .unwrap_or(&unit);
    let power = match letter {
        "" if !unit.starts_with('i') => 0,
        "k" => 1,
        "m" => 2,
        "g" => 3,
        "t" => 4,
        "p" => 5,
        _ => return None,
    };
    Some(1024_u64.pow(power))
}

impl Bytes {
    fn parse(text: &str) -> Result<Self, UnitError> {
        let number_end = text
            .find(|c: char| !c.is_ascii_digit() && c != '.')
            .unwrap_or(text.len());
        let (number, unit) = text.split_at(number_end);

        let Some(unit_bytes) = size_unit_bytes(unit.trim_start()) else {
            return Err(format!(
                "`{text}` is not a size in bytes\nexpected a number with a unit, such as \
                 `512MiB` or `4g`"
            ));
        };
        parse_decimal(number, unit_bytes, ExcessDigits::Truncate)
            .map(Self)
            .ok_or_else(|| {
                format!("`{text}` is not a size in bytes\nwrite it like `512MiB` or `4g`")
            })
    }
}

impl std::str::FromStr for Bytes {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, UnitError> {
        Self::parse(text)
    }
}

impl fmt::Display for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut value = self.0;
        let mut power = 0;
        while value != 0 && value.is_multiple_of(1024) && power + 1 < SIZE_UNITS.len() {
            value /= 1024;
            power += 1;
        }
        f.pad(&format!("{value}{}", SIZE_UNITS[power]))
    }
}

impl Bandwidth {
    fn parse(text: &str) -> Result<Self, UnitError> {
        let Bytes(amount) = Bytes::parse(text.strip_suffix("/s").unwrap_or(text))?;
        if amount == 0 {
            return Err("the bandwidth must be greater than 0".to_owned());
        }
        Ok(Self(amount))
    }
}

impl fmt::Display for Bandwidth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Bytes(self.0).fmt(f)
    }
}

impl Leak {
    fn parse(text: &str) -> Result<Self, UnitError> {
        let (size, period) = text.split_once('/').unwrap_or((text, "s"));
        let period = match period.trim() {
            "s" | "sec" => LeakPeriod::Second,
            "m" | "min" => LeakPeriod::Minute,
            "h" | "hour" => LeakPeriod::Hour,
            _ => {
                return Err(format!(
                    "`{text}` is not a size for each second, minute or hour\nwrite it like \
                     `2MiB/s`, `10MiB/min` or `1GiB/h`"
                ));
            }
        };

        let amount = Bytes::parse(size.trim())?;
        let lacks_unit = !size.contains(char::is_alphabetic) && (1..1024).contains(&amount.0);
        Ok(Self {
            amount,
            period,
            lacks_unit,
        })
    }

    /// Rounds up, so that a slow leak still is one.
    pub(crate) const fn bytes_per_second(self) -> u64 {
        let seconds = match self.period {
            LeakPeriod::Second => 1,
            LeakPeriod::Minute => 60,
            LeakPeriod::Hour => 3600,
        };
        self.amount.0.div_ceil(seconds)
    }

    /// Returns the same number in MiB, if it was written without a unit and is too small for bytes.
    pub(crate) fn with_likely_unit(self) -> Option<Self> {
        self.lacks_unit.then_some(Self {
            amount: Bytes(self.amount.0.saturating_mul(1 << 20)),
            lacks_unit: false,
            ..self
        })
    }
}

impl fmt::Display for Leak {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A small amount keeps its unit, so that a saved file gets no warning.
        let needs_unit = !self.lacks_unit && (1..1024).contains(&self.amount.0);
        let unit = if needs_unit { "B" } else { "" };
        let period = match self.period {
            LeakPeriod::Second => "",
            LeakPeriod::Minute => "/min",
            LeakPeriod::Hour => "/h",
        };
        f.pad(&format!("{}{unit}{period}", self.amount))
    }
}

impl Cpus {
    fn parse(text: &str) -> Result<Self, UnitError> {
        parse_decimal(text, 1_000_000_000, ExcessDigits::Refuse)
            .and_then(|nano| i64::try_from(nano).ok())
            .map(Self)
            .ok_or_else(|| {
                format!(
                    "`{text}` is not a number of CPUs\nexpected a number with at most nine \
                     decimals, such as `2` or `0.5`"
                )
            })
    }
}

impl std::str::FromStr for Cpus {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, UnitError> {
        Self::parse(text)
    }
}

impl fmt::Display for Cpus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&decimal_text(self.0.unsigned_abs(), 9))
    }
}

impl Probability {
    /// Always.
    pub(crate) const CERTAIN: Self = Self(1_000_000);

    fn parse(text: &str) -> Result<Self, UnitError> {
        let millionths = match text.strip_suffix('%') {
            Some(percent) => parse_decimal(percent.trim_end(), 10_000, ExcessDigits::Refuse),
            None => parse_decimal(text, 1_000_000, ExcessDigits::Refuse),
        };
        millionths
            .and_then(|millionths| u32::try_from(millionths).ok())
            .map(Self)
            .filter(|&probability| probability <= Self::CERTAIN)
            .ok_or_else(|| {
                format!(
                    "`{text}` is not a probability\nexpected a number from 0 to 1 with at most six \
                     decimals, such as `0.1`, or a percentage"
                )
            })
    }
}

impl fmt::Display for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&decimal_text(self.0.into(), 6))
    }
}

impl Rate {
    /// The maximum: a million requests per second.
    const MAX: u64 = 1_000_000_000;

    /// Multiplies the rate. Returns `None` if the result is above the maximum.
    pub(crate) fn times(self, factor: u64) -> Option<Self> {
        self.0
            .checked_mul(factor)
            .filter(|&it| it <= Self::MAX)
            .map(Self)
    }

    fn parse(text: &str) -> Result<Self, UnitError> {
        let number = text.strip_suffix("/s").unwrap_or(text);
        parse_decimal(number, 1_000, ExcessDigits::Refuse)
            .filter(|&thousandths| thousandths > 0 && thousandths <= Self::MAX)
            .map(Self)
            .ok_or_else(|| {
                format!(
                    "`{text}` is not a number of requests per second\nexpected a number above 0 \
                     with at most three decimals, up to a million"
                )
            })
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&decimal_text(self.0, 3))
    }
}

/// What to do with decimals that are finer than the smallest unit of a quantity.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ExcessDigits {
    Refuse,
    Truncate,
}

/// Parses a decimal number and multiplies it by `scale`.
fn parse_decimal(number: &str, scale: u64, excess: ExcessDigits) -> Option<u64> {
    // Together, this many digits fit into 128 bits.
    const WHOLE_DIGITS_MAX: usize = 19;
    const FRACTION_DIGITS_MAX: usize = 18;

    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let is_empty = whole.is_empty() && fraction.is_empty();
    let is_too_long = whole.len() > WHOLE_DIGITS_MAX || fraction.len() > FRACTION_DIGITS_MAX;
    let digits_only = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if is_empty || is_too_long || !digits_only(whole) || !digits_only(fraction) {
        return None;
    }

    let mantissa: u128 = format!("0{whole}{fraction}").parse().ok()?;
    let divisor = 10u128.pow(u32::try_from(fraction.len()).ok()?);
    let scaled = mantissa.checked_mul(u128::from(scale))?;
    if excess == ExcessDigits::Refuse && !scaled.is_multiple_of(divisor) {
        return None;
    }

    // The values end up in signed fields of the Docker API.
    let scaled = i64::try_from(scaled / divisor).ok()?;
    Some(scaled.unsigned_abs())
}

/// Formats a number of `10^-digits` parts as a decimal: 1500000000 with nine digits is `1.5`.
pub fn decimal_text(parts: u64, digits: u32) -> String {
    let scale = 10u64.pow(digits);
    let whole = parts / scale;
    let fraction = parts % scale;
    if fraction == 0 {
        return whole.to_string();
    }
    let fraction = format!("{fraction:0width$}", width = digits as usize);
    format!("{whole}.{}", fraction.trim_end_matches('0'))
}

/// Writes numbers without quotes. Short decimals pass through a float, because serde has no other
/// type for them; the output is unchanged.
fn serialize_quantity<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    const SHORT_LENGTH_MAX: usize = 12;
    const SHORT_DECIMALS_MAX: usize = 4;

    if let Ok(number) = text.parse::<u64>() {
        return serializer.serialize_u64(number);
    }

    let is_short = text.len() <= SHORT_LENGTH_MAX
        && text
            .split_once('.')
            .is_some_and(|(_, fraction)| fraction.len() <= SHORT_DECIMALS_MAX);
    match text.parse::<f64>() {
        Ok(number) if is_short && number.to_string() == text => serializer.serialize_f64(number),
        _ => serializer.serialize_str(text),
    }
}

macro_rules! written_as_text {
    ($($name:ident, $expected:literal, $pattern:literal, $doc:literal;)*) => {
        $(
            impl<'de> Deserialize<'de> for $name {
                fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                    struct Reader;

                    impl Visitor<'_> for Reader {
                        type Value = $name;

                        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                            f.write_str($expected)
                        }

                        fn visit_str<E: de::Error>(self, text: &str) -> Result<$name, E> {
                            $name::parse(text.trim()).map_err(E::custom)
                        }
                    }

                    // As text, even if it looks like a number: a decimal must not pass through a
                    // float.
                    deserializer.deserialize_str(Reader)
                }
            }

            impl Serialize for $name {
                fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                    serialize_quantity(&self.to_string(), serializer)
                }
            }

            #[cfg(feature = "schema")]
            impl schemars::JsonSchema for $name {
                fn schema_name() -> std::borrow::Cow<'static, str> {
                    stringify!($name).into()
                }

                fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                    schemars::json_schema!({
                        "type": ["string", "number"],
                        "pattern": $pattern,
                        "minimum": 0,
                        "description": $doc,
                    })
                }
            }
        )*
    };
}

written_as_text! {
    Duration, "a duration such as `10s`", r"^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$",
        "A Go duration: `150ms`, `1.5s`, `1m30s`, `0`.";
    Bytes, "a size in bytes such as `512MiB`", r"^[0-9.]+ ?([kKmMgGtTpP]?[iI]?[bB]|[kKmMgGtTpP][iI]?)?$",
        "A size in bytes: `4GiB`, `512MiB`, `4g`, `4096`. Units are powers of 1024.";
    Bandwidth, "bytes per second such as `50MiB`", r"^[0-9.]+ ?([kKmMgGtTpP]?[iI]?[bB]|[kKmMgGtTpP][iI]?)?(/s)?$",
        "Bytes per second: `50MiB`, `50MiB/s`.";
    Leak, "a size for each second such as `2MiB`", r"^[0-9.]+ ?([kKmMgGtTpP]?[iI]?[bB]|[kKmMgGtTpP][iI]?)?( ?/ ?(s|sec|m|min|h|hour))?$",
        "A size for each second, minute or hour: `2MiB`, `10MiB/min`, `1GiB/h`, `0`. It is rounded up to whole bytes per second.";
    Cpus, "a number of CPUs such as `2` or `0.5`", r"^[0-9]*\.?[0-9]*$",
        "A number of CPUs with at most nine decimals: `2`, `0.5`.";
    Probability, "a probability such as `0.1`", r"^[0-9]*\.?[0-9]* ?%?$",
        "A probability with at most six decimals: `0.25`, `25%`.";
    Rate, "requests per second such as `50`", r"^[0-9]*\.?[0-9]*(/s)?$",
        "Requests per second with at most three decimals: `50`, `0.5`.";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_read_exactly() {
        assert_eq!(Bytes::parse("4GiB"), Ok(Bytes(4 << 30)));
        assert_eq!(Bytes::parse("4g"), Ok(Bytes(4 << 30)));
        assert_eq!(Bytes::parse("512 MB"), Ok(Bytes(512 << 20)));
        assert_eq!(Bytes::parse("1.5k"), Ok(Bytes(1536)));
        assert_eq!(Bytes::parse("4096"), Ok(Bytes(4096)));
        assert_eq!(Cpus::parse("0.1"), Ok(Cpus(100_000_000)));
        assert_eq!(Cpus::parse("2.000000001"), Ok(Cpus(2_000_000_001)));
        assert_eq!(Probability::parse("0.1"), Ok(Probability(100_000)));
        assert_eq!(Probability::parse("12.5%"), Ok(Probability(125_000)));
        assert_eq!(Bandwidth::parse("50MiB/s"), Ok(Bandwidth(50 << 20)));
        assert_eq!(Duration::parse("1.5s"), Ok(Duration(1_500_000_000)));
    }

    #[test]
    fn invalid_values_are_refused() {
        for text in [
            "",
            "MiB",
            "4 apples",
            "4ib",
            "-1",
            "1..2",
            "99999999999999999999",
            "9999999P",
        ] {
            assert!(Bytes::parse(text).is_err(), "{text}");
        }
        for text in ["", ".", "-1", "1e3", "0.0000000001", "99999999999"] {
            assert!(Cpus::parse(text).is_err(), "{text}");
        }
        for text in ["1.1", "-0.5", "101%", "0.0000001"] {
            assert!(Probability::parse(text).is_err(), "{text}");
        }
        for text in ["5", "-5s", "five", "", "1d"] {
            assert!(Duration::parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn amounts_are_written_as_they_are_read() {
        for text in ["0", "1", "4GiB", "1536", "70MiB"] {
            assert_eq!(
                Bytes::parse(text).map(|it| it.to_string()),
                Ok(text.to_owned())
            );
        }
        for text in ["0", "4", "0.5", "1.25"] {
            assert_eq!(
                Cpus::parse(text).map(|it| it.to_string()),
                Ok(text.to_owned())
            );
        }
        assert_eq!(Probability(100_000).to_string(), "0.1");
    }
}
