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
        let (date, time, zone) = if let Some((date, rest)) = text.split_once(['T', 't']) {
            let (time, zone) = rest.split_at(rest.find(['Z', '+', '-'])?);
            (date, time, zone)
        } else {
            let (date, time) = text.split_once(' ').unwrap_or((text, "0:0:0"));
            (date, time, "Z")
        };
        let (year, rest) = date.split_once('-').filter(|(year, _)| year.len() == 4)?;
        let (year, [month, day]) = (number(year)?, numbers(rest, '-')?);
        let (time, fraction) = time.split_once('.').unwrap_or((time, "0"));
        let [hour, minute, second] = numbers(time, ':')?;
        number(fraction)?;
        let days = match month {
            2 => 28 + u64::from(year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)),
            4 | 6 | 9 | 11 => 30,
            1..=12 => 31,
            _ => 0,
        };
        let is_zone = zone == "Z" || zone.len() == 6 && numbers::<2>(&zone[1..], ':').is_some();
        let is_valid = (1..=days).contains(&day) && hour < 24 && minute < 60 && second < 60;
        let fraction = format!(".{fraction:.9}");
        let fraction = fraction.trim_end_matches(['0', '.']);
        (is_valid && is_zone).then(|| Self {
            date: format!("{year:04}-{month:02}-{day:02}"),
            time: format!("{hour:02}:{minute:02}:{second:02}{fraction}"),
            zone: if zone.ends_with("00:00") { "Z" } else { zone }.to_owned(),
        })
    }

    /// As Go prints it on a host whose time zone is UTC.
    pub(super) fn printed(&self) -> String {
        let Self { date, time, zone } = self;
        match zone.replace(':', "").as_str() {
            "Z" => format!("{date} {time} +0000 UTC"),
            offset => format!("{date} {time} {offset} {offset}"),
        }
    }

    /// As it is written in YAML.
    pub(super) fn rfc3339(&self) -> String {
        format!("{}T{}{}", self.date, self.time, self.zone)
    }
}

fn number(digits: &str) -> Option<u64> {
    digits.parse().ok().filter(|_| !digits.starts_with('+'))
}

/// Numbers of one or two digits.
fn numbers<const N: usize>(text: &str, separator: char) -> Option<[u64; N]> {
    let parts = text.split(separator);
    let parts = parts.map(|part| number(part).filter(|_| part.len() <= 2));
    parts.collect::<Option<Vec<_>>>()?.try_into().ok()
}
