//! Simulated time: integer nanoseconds since a fixed epoch.
//!
//! The core has no wall clock. A run starts at [`SimTime::ZERO`], which corresponds to
//! [`EPOCH_UNIX_SECONDS`], and jumps from event to event. Durations are `u64` nanoseconds in fields
//! that end in `_ns`. This module also parses and formats Go durations (`1h2m3.5s`) and formats
//! Docker's ages (`3 minutes`).

use std::fmt;
use std::ops::{Add, Sub};

use serde::{Deserialize, Serialize};

/// Nanoseconds per microsecond.
pub(crate) const MICROSECOND: u64 = 1_000;
/// Nanoseconds per millisecond.
pub const MILLISECOND: u64 = 1_000 * MICROSECOND;
/// Nanoseconds per second.
pub const SECOND: u64 = 1_000 * MILLISECOND;
/// Nanoseconds per minute.
pub const MINUTE: u64 = 60 * SECOND;
/// Nanoseconds per hour.
pub const HOUR: u64 = 60 * MINUTE;
/// Nanoseconds per day.
pub const DAY: u64 = 24 * HOUR;

const SECONDS_PER_DAY: u64 = DAY / SECOND;

/// The date at which every simulation starts: 2026-01-01T00:00:00Z, in Unix seconds.
pub const EPOCH_UNIX_SECONDS: u64 = 1_767_225_600;

/// A moment of simulated time, in nanoseconds since the start of the run.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct SimTime(pub u64);

impl SimTime {
    /// The start of every run.
    pub const ZERO: Self = Self(0);
    /// Later than any event.
    pub const MAX: Self = Self(u64::MAX);

    /// The moment `seconds` after the start.
    pub const fn from_secs(seconds: u64) -> Self {
        Self(seconds * SECOND)
    }

    /// Nanoseconds since the start.
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Nanoseconds from `earlier` to this moment; 0 if `earlier` is later.
    pub const fn since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }

    /// Unix time in whole seconds.
    pub const fn to_unix_s(self) -> u64 {
        EPOCH_UNIX_SECONDS + self.0 / SECOND
    }

    /// Unix time with nine decimals, as used by clients of the Docker API.
    pub fn to_unix(self) -> String {
        format!("{}.{:09}", self.to_unix_s(), self.0 % SECOND)
    }

    /// RFC 3339 with nanoseconds, as in the Docker API.
    pub fn to_rfc3339(self) -> String {
        let mut text = self.whole_seconds();
        let fraction = self.0 % SECOND;
        if fraction != 0 {
            let digits = format!("{fraction:09}");
            text.push('.');
            text.push_str(digits.trim_end_matches('0'));
        }
        text.push('Z');
        text
    }

    /// RFC 3339 with nine decimals, as in logs.
    pub fn to_rfc3339_nano(self) -> String {
        format!("{}.{:09}Z", self.whole_seconds(), self.0 % SECOND)
    }

    /// RFC 3339 in whole seconds.
    pub fn to_rfc3339_seconds(self) -> String {
        format!("{}Z", self.whole_seconds())
    }

    /// RFC 1123: `Thu, 01 Jan 2026 00:00:00 UTC`.
    pub fn to_rfc1123(self) -> String {
        /// Day 0 of the Unix epoch was a Thursday.
        const WEEKDAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
        const MONTHS: [&str; 12] = [
            "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
        ];

        let days = self.to_unix_s() / SECONDS_PER_DAY;
        let CivilDate { year, month, day } = civil_from_days(days);
        let weekday = name_at(&WEEKDAYS, days % 7);
        let month = name_at(&MONTHS, month.saturating_sub(1));
        let clock = format_time_of_day(self.to_unix_s());
        format!("{weekday}, {day:02} {month} {year:04} {clock} UTC")
    }

    /// Date and time in whole seconds.
    fn whole_seconds(self) -> String {
        format_unix(self.to_unix_s())
    }
}

fn name_at(names: &[&'static str], index: u64) -> &'static str {
    usize::try_from(index)
        .ok()
        .and_then(|index| names.get(index))
        .copied()
        .unwrap_or("?")
}

/// A time in seconds since 1970 as date and time in UTC: `2026-01-31T09:00:00`.
pub(crate) fn format_unix(seconds: u64) -> String {
    let CivilDate { year, month, day } = civil_from_days(seconds / SECONDS_PER_DAY);
    let clock = format_time_of_day(seconds);
    format!("{year:04}-{month:02}-{day:02}T{clock}")
}

/// The time of day in UTC: `09:00:00`.
fn format_time_of_day(unix_seconds: u64) -> impl fmt::Display {
    let second_of_day = unix_seconds % SECONDS_PER_DAY;
    let hour = second_of_day / 3600;
    let minute = second_of_day / 60 % 60;
    let second = second_of_day % 60;
    fmt::from_fn(move |f| write!(f, "{hour:02}:{minute:02}:{second:02}"))
}

impl Add<u64> for SimTime {
    type Output = Self;

    fn add(self, duration_ns: u64) -> Self {
        Self(self.0.saturating_add(duration_ns))
    }
}

impl Sub for SimTime {
    type Output = u64;

    fn sub(self, earlier: Self) -> u64 {
        self.since(earlier)
    }
}

impl fmt::Display for SimTime {
    /// Seconds with three decimals, `12.500s`, as in timelines.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let milliseconds = self.0 / MILLISECOND;
        write!(f, "{}.{:03}s", milliseconds / 1000, milliseconds % 1000)
    }
}

/// A Gregorian date. Months and days count from 1.
struct CivilDate {
    year: u64,
    month: u64,
    day: u64,
}

/// The Gregorian date of a day counted from 1970-01-01 (Howard Hinnant's algorithm).
///
/// The algorithm counts in eras of 400 years. Its years begin in March, so that leap days are last.
fn civil_from_days(days: u64) -> CivilDate {
    const DAYS_PER_ERA: u64 = 146_097;
    /// The days from 0000-03-01 to 1970-01-01.
    const DAYS_BEFORE_1970: u64 = 719_468;

    let days = days + DAYS_BEFORE_1970;
    let era = days / DAYS_PER_ERA;
    let day_of_era = days % DAYS_PER_ERA;
    let year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;

    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let months_since_march = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * months_since_march + 2) / 5 + 1;

    let mut year = year_of_era + era * 400;
    let mut month = months_since_march + 3;
    if month > 12 {
        year += 1;
        month -= 12;
    }
    CivilDate { year, month, day }
}

/// An invalid duration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DurationError {
    /// The message of Go's `time.ParseDuration`.
    pub message: String,
}

impl DurationError {
    fn invalid(duration: &str) -> Self {
        Self {
            message: format!("time: invalid duration {duration:?}"),
        }
    }
}

impl fmt::Display for DurationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for DurationError {}

/// Parses a duration like Go's `time.ParseDuration`, but without a negative sign: `5s`, `1m30s`,
/// `1.5h`, `0`. Returns nanoseconds, or Go's error message.
pub fn parse_duration(text: &str) -> Result<u64, DurationError> {
    let mut unread = text.strip_prefix('+').unwrap_or(text);
    if unread == "0" {
        return Ok(0);
    }
    if unread.is_empty() {
        return Err(DurationError::invalid(text));
    }

    let is_numeric = |letter: char| letter.is_ascii_digit() || letter == '.';
    let mut total_ns: u128 = 0;
    while !unread.is_empty() {
        let (number, after_number) = split_before(unread, |letter| !is_numeric(letter));
        let (unit, after_unit) = split_before(after_number, is_numeric);
        unread = after_unit;

        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        if (whole.is_empty() && fraction.is_empty()) || fraction.contains('.') {
            return Err(DurationError::invalid(text));
        }
        let unit_ns = u128::from(parse_unit_ns(unit, text)?);

        // A duration of Go is a signed number of 64 bits.
        total_ns = whole_part_ns(whole, unit_ns)
            .and_then(|ns| total_ns.checked_add(ns))
            .filter(|&ns| ns <= i64::MAX as u128)
            .ok_or_else(|| DurationError::invalid(text))?;
        total_ns += fraction_ns(fraction, unit_ns);
    }
    u64::try_from(total_ns).map_err(|_| DurationError::invalid(text))
}

/// Splits a text before the first character that meets a condition, or else at its end.
fn split_before(text: &str, condition: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(condition).unwrap_or(text.len()))
}

/// The length of a unit. An error quotes the whole `duration`.
fn parse_unit_ns(unit: &str, duration: &str) -> Result<u64, DurationError> {
    match unit {
        "ns" => Ok(1),
        "us" | "µs" | "μs" => Ok(MICROSECOND),
        "ms" => Ok(MILLISECOND),
        "s" => Ok(SECOND),
        "m" => Ok(MINUTE),
        "h" => Ok(HOUR),
        "" => Err(DurationError {
            message: format!("time: missing unit in duration {duration:?}"),
        }),
        _ => Err(DurationError {
            message: format!("time: unknown unit {unit:?} in duration {duration:?}"),
        }),
    }
}

/// The value of the digits before the decimal point, or `None` if it overflows.
fn whole_part_ns(digits: &str, unit_ns: u128) -> Option<u128> {
    if digits.is_empty() {
        return Some(0);
    }
    digits.parse::<u128>().ok()?.checked_mul(unit_ns)
}

/// The value of the digits after the decimal point. Parts of a nanosecond are truncated, as in Go.
fn fraction_ns(digits: &str, unit_ns: u128) -> u128 {
    let mut total_ns = 0;
    let mut digit_ns = unit_ns;
    for digit in digits.bytes() {
        digit_ns /= 10;
        total_ns += u128::from(digit - b'0') * digit_ns;
    }
    total_ns
}

/// Formats a duration like Go's `Duration.String`: `0s`, `1.5s`, `1m30s`, `100ms`.
pub fn format_duration(duration_ns: u64) -> String {
    fn with_fraction(value: u64, unit_ns: u64) -> String {
        let fraction = value % unit_ns;
        if fraction == 0 {
            return (value / unit_ns).to_string();
        }
        let width = unit_ns.ilog10() as usize;
        let digits = format!("{fraction:0width$}");
        format!("{}.{}", value / unit_ns, digits.trim_end_matches('0'))
    }

    match duration_ns {
        0 => "0s".to_owned(),
        ns if ns < MICROSECOND => format!("{ns}ns"),
        ns if ns < MILLISECOND => format!("{}µs", with_fraction(ns, MICROSECOND)),
        ns if ns < SECOND => format!("{}ms", with_fraction(ns, MILLISECOND)),
        ns => {
            let hours = ns / HOUR;
            let minutes = ns / MINUTE % 60;
            let seconds = with_fraction(ns % MINUTE, SECOND);
            match (hours, minutes) {
                (0, 0) => format!("{seconds}s"),
                (0, minutes) => format!("{minutes}m{seconds}s"),
                (hours, minutes) => format!("{hours}h{minutes}m{seconds}s"),
            }
        }
    }
}

/// Formats a duration briefly: in tenths of seconds, or whole milliseconds.
pub fn format_briefly(duration_ns: u64) -> String {
    format_duration(briefly(duration_ns))
}

/// A duration cut to tenths of seconds, or to whole milliseconds.
pub const fn briefly(duration_ns: u64) -> u64 {
    let unit_ns = brief_unit_ns(duration_ns);
    duration_ns / unit_ns * unit_ns
}

/// Returns the unit to which [`briefly`] rounds a duration.
pub(crate) const fn brief_unit_ns(duration_ns: u64) -> u64 {
    match duration_ns {
        SECOND.. => SECOND / 10,
        MILLISECOND.. => MILLISECOND,
        _ => 1,
    }
}

/// Formats an age like Docker: `Less than a second`, `5 seconds`, `About an hour`, `3 weeks`
/// (go-units `HumanDuration`).
pub(crate) fn human_age(duration_ns: u64) -> String {
    let seconds = duration_ns / SECOND;
    let minutes = duration_ns / MINUTE;
    // Hours are rounded to the nearest, everything else is truncated.
    let hours = (duration_ns + HOUR / 2) / HOUR;
    let days = hours / 24;

    match (seconds, minutes, hours) {
        (0, ..) => "Less than a second".to_owned(),
        (1, ..) => "1 second".to_owned(),
        (2..60, ..) => format!("{seconds} seconds"),
        (_, 1, _) => "About a minute".to_owned(),
        (_, 2..60, _) => format!("{minutes} minutes"),
        (.., 1) => "About an hour".to_owned(),
        (.., 2..48) => format!("{hours} hours"),
        _ if (2..14).contains(&days) => format!("{days} days"),
        _ if (14..60).contains(&days) => format!("{} weeks", days / 7),
        _ if (60..2 * 365).contains(&days) => format!("{} months", days / 30),
        _ => format!("{} years", duration_ns / HOUR / 24 / 365),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_read_like_go() {
        for (text, want) in [
            ("0", 0),
            ("5s", 5 * SECOND),
            ("1m30s", 90 * SECOND),
            ("1.5h", 90 * MINUTE),
            ("100ms", 100 * MILLISECOND),
            (".5s", 500 * MILLISECOND),
            ("1us", MICROSECOND),
        ] {
            assert_eq!(parse_duration(text), Ok(want), "{text}");
        }
        for (text, message) in [
            ("", "time: invalid duration \"\""),
            ("5", "time: missing unit in duration \"5\""),
            ("5x", "time: unknown unit \"x\" in duration \"5x\""),
            ("s", "time: invalid duration \"s\""),
            ("1.2.3s", "time: invalid duration \"1.2.3s\""),
            ("99999999999h", "time: invalid duration \"99999999999h\""),
        ] {
            assert_eq!(parse_duration(text).unwrap_err().message, message);
        }
    }

    #[test]
    fn durations_print_like_go() {
        for (ns, want) in [
            (0, "0s"),
            (1, "1ns"),
            (1_500, "1.5µs"),
            (100 * MILLISECOND, "100ms"),
            (1_500 * MILLISECOND, "1.5s"),
            (90 * SECOND, "1m30s"),
            (HOUR, "1h0m0s"),
        ] {
            assert_eq!(format_duration(ns), want);
        }
    }

    #[test]
    fn ages_are_dockers() {
        for (seconds, want) in [
            (0, "Less than a second"),
            (1, "1 second"),
            (59, "59 seconds"),
            (60, "About a minute"),
            (119, "About a minute"),
            (120, "2 minutes"),
            (3599, "59 minutes"),
            (3600, "About an hour"),
            (5400, "2 hours"),
            (47 * 3600, "47 hours"),
            (48 * 3600, "2 days"),
            (14 * 86_400, "2 weeks"),
            (60 * 86_400, "2 months"),
            (730 * 86_400, "2 years"),
        ] {
            assert_eq!(human_age(seconds * SECOND), want, "{seconds}s");
        }
    }

    #[test]
    fn times_print_as_dates() {
        assert_eq!(SimTime::ZERO.to_rfc3339(), "2026-01-01T00:00:00Z");
        let later = SimTime(59 * DAY + 3 * HOUR + 5 * MILLISECOND);
        assert_eq!(later.to_rfc3339(), "2026-03-01T03:00:00.005Z");
    }
}
