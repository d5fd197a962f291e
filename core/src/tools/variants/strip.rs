//! Collects the outages, missing replicas, quorum losses and updates of a run, and draws them as a
//! time chart in text.

use serde::Serialize;

use super::{FactTopic, VariantOutcome};
use crate::base::collections::FlatMap;
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::report::outcome::Outcome;
use crate::swarm::Swarm;

/// The width of the time chart, in characters.
const LENGTH: u64 = 50;
/// The distance between two labels of the time chart's axis, in characters.
const TICK_LENGTH: u64 = 10;
/// The time chart ends after this many periods of one kind in a lane, so that those of a restart
/// loop stay apart.
const PERIOD_COUNT_MAX: usize = 6;
/// The symbol and the meaning of each kind of period. Later ones are drawn over earlier ones.
const SYMBOLS: [(FactTopic, char, &str); 4] = [
    (FactTopic::Update, '=', "updating"),
    (FactTopic::Shortage, '▄', "replicas are missing"),
    (FactTopic::Outage, '█', "down"),
    (FactTopic::Quorum, 'x', "no quorum"),
];

/// A period of a run in which a service was down, under-replicated or updating, or the quorum was
/// lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RunPeriod {
    /// What happened: `outage`, `shortage`, `quorum` for a lost quorum, or `update` for the last
    /// update of a service.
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

/// The periods of one service in one run, or those of its quorum.
#[derive(Clone, Debug)]
pub(super) struct StripLane {
    pub(super) subject: String,
    periods: Vec<RunPeriod>,
    /// The time up to which `periods` is known.
    known_until: SimTime,
}

impl StripLane {
    pub(super) fn all(run: &VariantOutcome) -> Vec<Self> {
        let mut lanes: FlatMap<&str, Vec<RunPeriod>> = FlatMap::new();
        for period in &run.periods {
            lanes
                .entry(&period.subject)
                .or_default()
                .push(period.clone());
        }
        let lanes = lanes.into_iter().map(|(subject, periods)| Self {
            subject: subject.to_owned(),
            periods,
            known_until: run.known_until,
        });
        lanes.collect()
    }

    fn of_topic(&self, topic: FactTopic) -> impl Iterator<Item = &RunPeriod> {
        self.periods.iter().filter(move |it| it.topic == topic)
    }

    /// Returns a symbol for each `step_ns` from `start` on.
    fn symbols(&self, start: SimTime, step_ns: u64) -> String {
        let place = |at: SimTime| (at.max(start).since(start) / step_ns).min(LENGTH);
        let mut symbols: Vec<char> = (0..place(self.known_until + step_ns))
            .map(|_| '·')
            .collect();
        for (topic, symbol, _) in SYMBOLS {
            let mut periods = self.of_topic(topic).peekable();
            while let Some(period) = periods.next() {
                // Draw each period at least one symbol wide, and leave a gap before the next one.
                let next = periods
                    .peek()
                    .map_or(LENGTH, |it| place(it.from_ns).saturating_sub(1));
                let end = period
                    .until_ns
                    .map_or(LENGTH, |it| place(it + step_ns / 2))
                    .min(next);
                let covered = place(period.from_ns)..end.max(place(period.from_ns) + 1);
                let own = symbols
                    .iter_mut()
                    .zip(0..)
                    .filter(|(_, at)| covered.contains(at));
                own.for_each(|(it, _)| *it = symbol);
            }
        }
        symbols.into_iter().collect()
    }
}

/// Draws lanes, each with the name of its run, on a shared time axis that covers the time in which
/// something happens.
pub(super) fn lines(lanes: &[(&str, &StripLane)]) -> Vec<String> {
    let periods = || {
        let kinds = lanes
            .iter()
            .flat_map(|(_, lane)| SYMBOLS.map(|(topic, ..)| lane.of_topic(topic)));
        kinds.flat_map(|it| it.take(PERIOD_COUNT_MAX))
    };
    let Some((first, last)) = periods()
        .map(|it| it.from_ns)
        .min()
        .zip(periods().map(|it| it.until_ns.unwrap_or(it.from_ns)).max())
    else {
        return Vec::new();
    };
    // The axis extends past the last change, so that ongoing periods look different from those that
    // ended.
    let start_for = |step_ns: u64| {
        SimTime(first.0.saturating_sub(1) / (step_ns * TICK_LENGTH) * step_ns * TICK_LENGTH)
    };
    let mut steps = [1, 2, 3, 6, 12]
        .into_iter()
        .chain((0..24).map(|it| 30 << it))
        .map(|it| it * SECOND);
    let step_ns = steps
        .find(|&it| last.since(start_for(it)) / it < LENGTH - 3)
        .unwrap_or(u64::MAX / LENGTH);
    let start = start_for(step_ns);
    let run_width = lanes
        .iter()
        .map(|(run, _)| run.chars().count())
        .max()
        .unwrap_or(0);
    let rows = lanes.iter().map(|(run, lane)| {
        let subject = if lane.subject.is_empty() {
            "quorum"
        } else {
            &lane.subject
        };
        (
            format!("{run:run_width$}  {subject}"),
            lane.symbols(start, step_ns),
        )
    });
    let mut rows: Vec<(String, String)> = rows.collect();
    let drawn = SYMBOLS
        .iter()
        .filter(|(_, symbol, _)| rows.iter().any(|(_, symbols)| symbols.contains(*symbol)));
    let legend: Vec<String> = drawn
        .map(|(_, symbol, meaning)| format!("{symbol} {meaning}"))
        .collect();
    let ticks = (0..LENGTH / TICK_LENGTH).map(|it| {
        format!(
            "{:10}",
            format_duration((start + it * TICK_LENGTH * step_ns).0)
        )
    });
    rows.insert(0, (String::new(), ticks.collect::<Vec<_>>().concat()));
    rows.push((String::new(), legend.join("  ")));
    let width = rows
        .iter()
        .map(|(name, _)| name.chars().count())
        .max()
        .unwrap_or(0);
    rows.iter()
        .map(|(name, symbols)| format!("{name:width$}  {symbols}").trim_end().to_owned())
        .collect()
}
