//! Collects the outages, missing replicas, quorum losses and updates of a run, and draws them as a
//! time chart in text.

use std::ops::Range;

use serde::Serialize;

use super::{FactTopic, VariantOutcome};
use crate::base::collections::FlatMap;
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::availability::uptime::ServiceUptime;
use crate::run::report::outcome::Outcome;
use crate::swarm::Swarm;

/// The width of the time chart, in characters.
const LENGTH: u64 = 50;
/// The distance between two labels of the time chart's axis, in characters.
const TICK_LENGTH: u64 = 10;
/// The axis extends this many characters past the last change, so that ongoing periods look
/// different from those that ended.
const TAIL_LENGTH: u64 = 3;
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

impl RunPeriod {
    fn new(topic: FactTopic, subject: &str, from_ns: SimTime, until_ns: Option<SimTime>) -> Self {
        Self {
            topic,
            subject: subject.to_owned(),
            from_ns,
            until_ns,
        }
    }
}

/// Returns the periods of a run, without those that took no time.
pub(super) fn periods(swarm: &Swarm, outcome: &Outcome) -> Vec<RunPeriod> {
    let mut periods = Vec::new();
    for lost in swarm.degraded_periods().of_quorum() {
        periods.push(RunPeriod::new(FactTopic::Quorum, "", lost.from, lost.until));
    }
    for uptime in &outcome.verdict.uptime {
        add_shortages(uptime, &mut periods);
        add_outages(uptime, &mut periods);
    }
    for service in swarm.kernel.store.services() {
        if let Some(update) = &service.update_status
            && let Some(from) = update.started_at
        {
            periods.push(RunPeriod::new(
                FactTopic::Update,
                service.name(),
                from,
                update.completed_at,
            ));
        }
    }

    periods.retain(|period| period.until_ns != Some(period.from_ns));
    periods
}

fn add_shortages(uptime: &ServiceUptime, periods: &mut Vec<RunPeriod>) {
    let name = &uptime.service;
    // The points at which the service becomes under-replicated, or ceases to be.
    let mut changes = uptime
        .series
        .chunk_by(|a, b| a.is_under_replicated() == b.is_under_replicated())
        .map(|points| points[0])
        .peekable();

    while let Some(change) = changes.next() {
        if change.is_under_replicated() {
            let until = changes.peek().map(|next| next.at_ns);
            periods.push(RunPeriod::new(
                FactTopic::Shortage,
                name,
                change.at_ns,
                until,
            ));
        }
    }
}

/// Adds the outages of a service. A start that is late or has not succeeded counts as one.
fn add_outages(uptime: &ServiceUptime, periods: &mut Vec<RunPeriod>) {
    let period = |from, until| RunPeriod::new(FactTopic::Outage, &uptime.service, from, until);

    let is_late = uptime.has_delayed_start || uptime.startup_ns.is_none();
    if is_late && let Some(from) = uptime.desired_at_ns {
        let until = uptime.startup_ns.map(|startup_ns| from + startup_ns);
        periods.push(period(from, until));
    }
    for outage in &uptime.outages {
        periods.push(period(outage.from_ns, outage.until_ns));
    }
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

    fn title(&self) -> &str {
        if self.subject.is_empty() {
            "quorum"
        } else {
            &self.subject
        }
    }

    fn of_topic(&self, topic: FactTopic) -> impl Iterator<Item = &RunPeriod> {
        self.periods.iter().filter(move |it| it.topic == topic)
    }

    /// Returns a symbol for each column of the axis, as far as the run is known.
    fn symbols(&self, axis: StripAxis) -> String {
        let known_length = axis.column(self.known_until + axis.step_ns);
        let mut symbols: Vec<char> = (0..known_length).map(|_| '·').collect();

        for (topic, symbol, _) in SYMBOLS {
            let mut periods = self.of_topic(topic).peekable();
            while let Some(period) = periods.next() {
                let columns = axis.columns(period, periods.peek().copied());
                for (cell, column) in symbols.iter_mut().zip(0..) {
                    if columns.contains(&column) {
                        *cell = symbol;
                    }
                }
            }
        }
        symbols.into_iter().collect()
    }
}

/// The time axis of the chart.
#[derive(Clone, Copy)]
struct StripAxis {
    start: SimTime,
    /// The time that one character stands for.
    step_ns: u64,
}

impl StripAxis {
    /// Returns the finest axis that covers the first periods of the lanes, if they have any.
    fn covering(lanes: &[(&str, &StripLane)]) -> Option<Self> {
        let periods = || {
            lanes
                .iter()
                .flat_map(|(_, lane)| SYMBOLS.map(|(topic, ..)| lane.of_topic(topic)))
                .flat_map(|of_topic| of_topic.take(PERIOD_COUNT_MAX))
        };
        let first = periods().map(|it| it.from_ns).min()?;
        let last = periods()
            .map(|it| it.until_ns.unwrap_or(it.from_ns))
            .max()?;

        // These steps put the labels 10 s, 20 s, 30 s, 1 min, 2 min, 5 min, 10 min and so on apart.
        let long_steps_s = (0..24).map(|doublings| 30 << doublings);
        let fitting = [1, 2, 3, 6, 12]
            .into_iter()
            .chain(long_steps_s)
            .map(|step_s: u64| Self::starting_before(first, step_s * SECOND))
            .find(|axis| last.since(axis.start) / axis.step_ns < LENGTH - TAIL_LENGTH);
        Some(fitting.unwrap_or_else(|| Self::starting_before(first, u64::MAX / LENGTH)))
    }

    /// Returns the axis that starts at the last label before `first`.
    fn starting_before(first: SimTime, step_ns: u64) -> Self {
        let tick_ns = step_ns * TICK_LENGTH;
        let start = SimTime(first.as_nanos().saturating_sub(1) / tick_ns * tick_ns);
        Self { start, step_ns }
    }

    fn column(self, at: SimTime) -> u64 {
        (at.max(self.start).since(self.start) / self.step_ns).min(LENGTH)
    }

    /// Returns the columns of a period. It gets at least one, and leaves a gap before the `next`.
    fn columns(self, period: &RunPeriod, next: Option<&RunPeriod>) -> Range<u64> {
        let first = self.column(period.from_ns);
        let mut end = match period.until_ns {
            Some(until) => self.column(until + self.step_ns / 2),
            None => LENGTH,
        };
        if let Some(next) = next {
            end = end.min(self.column(next.from_ns).saturating_sub(1));
        }
        first..end.max(first + 1)
    }

    fn labels(self) -> String {
        let labels = (0..LENGTH / TICK_LENGTH).map(|tick| {
            let at = self.start + tick * TICK_LENGTH * self.step_ns;
            format!("{:10}", format_duration(at.as_nanos()))
        });
        labels.collect::<Vec<_>>().concat()
    }
}

/// Draws lanes, each with the name of its run, on a shared time axis that covers the time in which
/// something happens.
pub(super) fn lines(lanes: &[(&str, &StripLane)]) -> Vec<String> {
    let Some(axis) = StripAxis::covering(lanes) else {
        return Vec::new();
    };
    let strips: Vec<String> = lanes.iter().map(|(_, lane)| lane.symbols(axis)).collect();

    let run_width = greatest_width(lanes.iter().map(|(run, _)| *run));
    let titles: Vec<String> = lanes
        .iter()
        .map(|(run, lane)| format!("{run:run_width$}  {}", lane.title()))
        .collect();
    let width = greatest_width(titles.iter().map(String::as_str));
    let line = |title: &str, text: &str| format!("{title:width$}  {text}").trim_end().to_owned();

    let mut lines = vec![line("", &axis.labels())];
    for (title, strip) in titles.iter().zip(&strips) {
        lines.push(line(title, strip));
    }
    lines.push(line("", &legend(&strips)));
    lines
}

/// Explains the symbols that occur in `strips`.
fn legend(strips: &[String]) -> String {
    let entries: Vec<String> = SYMBOLS
        .iter()
        .filter(|(_, symbol, _)| strips.iter().any(|strip| strip.contains(*symbol)))
        .map(|(_, symbol, meaning)| format!("{symbol} {meaning}"))
        .collect();
    entries.join("  ")
}

fn greatest_width<'t>(texts: impl Iterator<Item = &'t str>) -> usize {
    texts.map(|text| text.chars().count()).max().unwrap_or(0)
}
