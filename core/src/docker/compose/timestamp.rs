//! Plain scalars that docker reads as timestamps, such as `2026-01-02`.
//!
//! Upstream: `go-yaml/yaml` v3 `resolve.go`.

/// A timestamp, with its parts in normal form.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Timestamp {
    date: String,
    time: String,
    /// `Z` or `+09:00`.
    zone: String,
}

impl Timestamp {
    /// Parses a date, a date with a time, or RFC 3339. Leading zeros are optional.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (date, time, zone) = if let Some((date, time_and_zone)) = text.split_once(['T', 't']) {
            let (time, zone) = time_and_zone.split_at(time_and_zone.find(['Z', '+', '-'])?);
            (date, time, zone)
        } else {
            let (date, time) = text.split_once(' ').unwrap_or((text, "0:0:0"));
            (date, time, "Z")
        };

        let is_valid_zone = zone == "Z"
            || (zone.len() == "+09:00".len() && numbers::<2>(&zone[1..], ':').is_some());
        if !is_valid_zone {
            return None;
        }

        Some(Self {
            date: normal_date(date)?,
            time: normal_time(time)?,
            zone: if zone.ends_with("00:00") { "Z" } else { zone }.to_owned(),
        })
    }

    /// Returns the timestamp as Go prints it on a host whose time zone is UTC.
    pub(super) fn printed(&self) -> String {
        let Self { date, time, zone } = self;
        match zone.replace(':', "").as_str() {
            "Z" => format!("{date} {time} +0000 UTC"),
            offset => format!("{date} {time} {offset} {offset}"),
        }
    }

    /// Returns the timestamp as it is written in YAML.
    pub(super) fn rfc3339(&self) -> String {
        format!("{}T{}{}", self.date, self.time, self.zone)
    }
}

/// Returns a valid date as `2026-01-02`.
fn normal_date(date: &str) -> Option<String> {
    let (year, month_and_day) = date.split_once('-').filter(|(year, _)| year.len() == 4)?;
    let year = number(year)?;
    let [month, day] = numbers(month_and_day, '-')?;

    let is_leap_year = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    let days_in_month = match month {
        2 if is_leap_year => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        1..=12 => 31,
        _ => return None,
    };
    let is_valid = (1..=days_in_month).contains(&day);
    is_valid.then(|| format!("{year:04}-{month:02}-{day:02}"))
}

/// Returns a valid time as `03:04:05.6`, with up to nine decimals and no zeros at their end.
fn normal_time(time: &str) -> Option<String> {
    let (time, decimals) = time.split_once('.').unwrap_or((time, "0"));
    let [hour, minute, second] = numbers(time, ':')?;
    if hour >= 24 || minute >= 60 || second >= 60 || number(decimals).is_none() {
        return None;
    }

    let fraction = format!(".{decimals:.9}");
    let fraction = fraction.trim_end_matches(['0', '.']);
    Some(format!("{hour:02}:{minute:02}:{second:02}{fraction}"))
}

fn number(digits: &str) -> Option<u64> {
    if digits.starts_with('+') {
        return None;
    }
    digits.parse().ok()
}

/// Numbers of one or two digits.
fn numbers<const N: usize>(text: &str, separator: char) -> Option<[u64; N]> {
    let mut numbers = Vec::new();
    for part in text.split(separator) {
        if part.len() > 2 {
            return None;
        }
        numbers.push(number(part)?);
    }
    numbers.try_into().ok()
}
