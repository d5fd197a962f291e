//! Collects the outages, missing replicas, quorum losses and updates of a run, and draws them as a time chart in text.

use serde::Serialize;

use super::FactTopic;
use super::placement::counted;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::report::outcome::Outcome;
use crate::swarm::Swarm;

/// The width of the time chart, in characters.
const LENGTH: u64 = 60;
/// The distance between two labels of the time chart's axis, in characters.
const TICK_LENGTH: u64 = 10;
/// If more services than this appear in the time chart, they share lines instead of getting one each.
const SERVICE_COUNT_MAX: usize = 3;
/// A variant's name that is longer than this gets a line of its own in the time chart.
const NAME_WIDTH_MAX: usize = 20;
const SYMBOLS: [(FactTopic, char, &str); 4] = [
    (FactTopic::Shortage, '▄', "replicas are missing"),
    (FactTopic::Outage, '█', "down"),
    (FactTopic::Quorum, 'x', "no quorum"),
    (FactTopic::Update, '=', "update not finished"),
];

/// A period of a run in which a service was down, under-replicated or updating, or the quorum was lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RunPeriod {
    /// What happened: `outage`, `shortage`, `quorum` for a lost quorum, or `update` for the last update of a service.
    pub topic: FactTopic,
    /// The service; empty for the quorum.
    pub subject: String,
    /// When the period began.
    pub from_ns: SimTime,
    /// When the period ended; absent if it had not by the end of the run.
    pub until_ns: Option<SimTime>,
}

pub(super) fn periods(swarm: &Swarm, outcome: &Outcome) -> Vec<RunPeriod> {
    let mut all = Vec::new();
    let mut add = |topic, subject: &str, from_ns, until_ns| {
        all.extend((until_ns != Some(from_ns)).then(|| RunPeriod {
            topic,
            subject: subject.to_owned(),
            from_ns,
            until_ns,
        }));
    };
    for lost in swarm.degraded_periods().of_quorum() {
        add(FactTopic::Quorum, "", lost.from, lost.until);
    }
    for service in &outcome.verdict.uptime {
        let mut stretches = service
            .series
            .chunk_by(|a, b| a.is_under_replicated() == b.is_under_replicated())
            .map(|it| it[0])
            .peekable();
        while let Some(first) = stretches.next() {
            if first.is_under_replicated() {
                add(
                    FactTopic::Shortage,
                    &service.service,
                    first.at_ns,
                    stretches.peek().map(|it| it.at_ns),
                );
            }
        }
        if let Some(from) = service
            .desired_at_ns
            .filter(|_| service.has_delayed_start || service.startup_ns.is_none())
        {
            add(
                FactTopic::Outage,
                &service.service,
                from,
                service.startup_ns.map(|it| from + it),
            );
        }
        for outage in &service.outages {
            add(
                FactTopic::Outage,
                &service.service,
                outage.from_ns,
                outage.until_ns,
            );
        }
    }
    for service in swarm.kernel.store.services() {
        if let Some((from, until)) = service
            .update_status
            .as_ref()
            .and_then(|it| Some((it.started_at?, it.completed_at)))
        {
            add(FactTopic::Update, service.name(), from, until);
        }
    }
    all
}

/// Draws each variant's outages and other periods as text on a shared time axis, up to the time given for that variant.
/// Returns no lines if there are no periods.
pub(super) fn lines(variants: &[(&str, &[RunPeriod], SimTime)]) -> Vec<String> {
    let all = || variants.iter().flat_map(|(_, periods, _)| *periods);
    let Some(last) = all().map(|it| it.until_ns.unwrap_or(it.from_ns)).max() else {
        return Vec::new();
    };
    // The axis extends past the last change, so that ongoing periods look different from those that ended.
    let mut steps = [1, 2, 3, 6, 12]
        .into_iter()
        .chain((0..28).map(|it| 30 << it))
        .map(|it| it * SECOND);
    let step_ns = steps
        .find(|it| last.0 / it < LENGTH - 5)
        .unwrap_or(u64::MAX / LENGTH);
    let services: FlatSet<&str> = all()
        .filter(|it| !it.subject.is_empty())
        .map(|it| it.subject.as_str())
        .collect();
    // Services that stay down in every variant get a separate line of the chart. On the shared line, they would hide
    // the outages of all other services.
    let lasting = all().filter(|it| it.topic == FactTopic::Outage && it.until_ns.is_none());
    let counts = counted(&mut lasting.map(|it| it.subject.as_str()));
    let down = counts
        .into_iter()
        .filter(|&(_, count)| count >= variants.len() as u64);
    let down: Vec<&str> = down.map(|(service, _)| service).collect();
    let (down_lane, shared_lane) = match down[..] {
        [] => (String::new(), "any service"),
        [only] => (only.to_owned(), "any other"),
        [first, ..] => (format!("{first} and {} more", down.len() - 1), "any other"),
    };
    let mut rows = Vec::new();
    for (name, periods, end) in variants {
        // A lane is one line of the chart. Its key is its sort rank and its label.
        let mut lanes: FlatMap<(u8, &str), Vec<char>> = FlatMap::new();
        for (topic, symbol, _) in SYMBOLS {
            for period in periods.iter().filter(|it| it.topic == topic) {
                let lane = match topic {
                    FactTopic::Quorum => (2, "quorum"),
                    FactTopic::Update => (2, "update"),
                    _ if services.len() <= SERVICE_COUNT_MAX => (0, period.subject.as_str()),
                    _ if down.binary_search(&period.subject.as_str()).is_ok() => (0, &*down_lane),
                    _ => (1, shared_lane),
                };
                let covered = period.from_ns.0 / step_ns
                    ..period.until_ns.map_or(LENGTH, |it| it.0.div_ceil(step_ns));
                let symbols = lanes.entry(lane).or_insert_with(empty_lane).iter_mut();
                symbols
                    .zip(0..)
                    .filter(|(_, at)| covered.contains(at))
                    .for_each(|(it, _)| *it = symbol);
            }
        }
        if lanes.is_empty() {
            lanes.insert((0, ""), empty_lane());
        }
        let is_long = name.chars().count() > NAME_WIDTH_MAX;
        rows.extend(is_long.then(|| (*name, "", String::new())));
        let lanes = lanes.into_iter().enumerate();
        rows.extend(lanes.map(|(index, ((_, lane), symbols))| {
            (
                if index == 0 && !is_long { *name } else { "" },
                lane,
                symbols
                    .into_iter()
                    .zip(0..end.0.div_ceil(step_ns))
                    .map(|(symbol, _)| symbol)
                    .collect(),
            )
        }));
    }
    let ticks = (0..LENGTH / TICK_LENGTH)
        .map(|it| format!("{:10}", format_duration(it * TICK_LENGTH * step_ns)));
    rows.insert(0, ("", "", ticks.collect::<Vec<_>>().concat()));
    let drawn = SYMBOLS
        .iter()
        .filter(|(_, symbol, _)| rows.iter().any(|(.., symbols)| symbols.contains(*symbol)));
    let legend: Vec<String> = drawn
        .map(|(_, symbol, meaning)| format!("{symbol} {meaning}"))
        .collect();
    rows.push(("", "", legend.join("  ")));
    let name_width = rows
        .iter()
        .map(|(name, ..)| name.chars().count())
        .filter(|it| *it <= NAME_WIDTH_MAX)
        .max()
        .unwrap_or(0);
    let lane_width = rows
        .iter()
        .map(|(_, lane, _)| lane.chars().count())
        .max()
        .unwrap_or(0);
    rows.iter()
        .map(|(name, lane, symbols)| {
            format!("{name:name_width$}  {lane:lane_width$}  {symbols}")
                .trim_end()
                .to_owned()
        })
        .collect()
}

fn empty_lane() -> Vec<char> {
    (0..LENGTH).map(|_| '·').collect()
}
