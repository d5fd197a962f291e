//! The columns of a sweep's CSV. They count the tasks that Docker reports as running.

use super::Sweep;
use super::summary::{Summary, Took};
use crate::base::collections::BTreeSet;
use crate::base::units::decimal_text;

impl Sweep {
    /// Returns the CSV header, and then a row for each run with its parameters, seed and
    /// measurements. Durations are in seconds, and empty if the measured period has not ended.
    pub fn csv_rows(&self, played: &[Summary]) -> impl Iterator<Item = Vec<String>> {
        let measures = Measure::all(played);
        let header = self.csv_header(&measures);
        let rows = played
            .iter()
            .enumerate()
            .map(move |(number, run)| self.csv_row(&measures, number, run));
        std::iter::once(header).chain(rows)
    }

    fn csv_header(&self, measures: &[Measure]) -> Vec<String> {
        let names = self.variations.iter().map(|it| it.name.clone());
        let fixed = [
            "expectations",
            "expectations_failed",
            "ended_at_s",
            "fingerprint",
        ];
        names
            .chain(["seed".to_owned()])
            .chain(measures.iter().map(Measure::key))
            .chain(fixed.map(str::to_owned))
            .collect()
    }

    fn csv_row(&self, measures: &[Measure], number: usize, run: &Summary) -> Vec<String> {
        let values = self
            .choices(number)
            .map(|(variation, index)| variation.values[index].clone());
        let measured = measures.iter().map(|measure| {
            let value = measure.value_in(run);
            value.map(MeasuredValue::to_csv).unwrap_or_default()
        });
        let fixed = [
            run.expectation_count.to_string(),
            run.failed.len().to_string(),
            seconds(run.ended_at_ns),
            run.fingerprint.clone(),
        ];

        values
            .chain([run.seed.to_string()])
            .chain(measured)
            .chain(fixed)
            .collect()
    }
}

/// A column: one number of each run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Measure {
    /// The service or the client; empty for the run as a whole.
    pub(super) subject: String,
    pub(super) metric: Metric,
}

/// The quantity that a column of a sweep's CSV measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Metric {
    /// Tasks of a service that fit on no node at the end.
    Unplaced,
    /// How long a service was under-replicated.
    Short,
    /// The lowest number of running tasks that a service had.
    Lowest,
    /// How long the last update of a service took.
    Update,
    /// The number of requests of a client.
    Sent,
    /// The number of failed requests.
    Failed,
    /// The 99th percentile of the response times.
    Latency,
    /// Commands that failed.
    Lines,
    /// The number of stalls that never resolve, such as a task without an address. Unplaced tasks
    /// and updates do not count.
    Stuck,
    /// When the swarm settled.
    Rest,
    /// The longest time without a quorum.
    Quorum,
}

/// The value of one CSV column in one run: a count or a duration.
#[derive(Clone, Copy, Debug)]
pub(super) enum MeasuredValue {
    Count(u64),
    Took(Took),
}

impl Metric {
    const OF_SERVICES: [Self; 4] = [Self::Unplaced, Self::Lowest, Self::Short, Self::Update];
    const OF_CLIENTS: [Self; 3] = [Self::Sent, Self::Failed, Self::Latency];
    const OF_RUNS: [Self; 3] = [Self::Lines, Self::Stuck, Self::Rest];

    /// Returns the name of the metric in the CSV header, including its unit.
    const fn key(self) -> &'static str {
        match self {
            Self::Unplaced => "unplaced",
            Self::Short => "short_s",
            Self::Lowest => "lowest",
            Self::Update => "update_s",
            Self::Sent => "sent",
            Self::Failed => "failed",
            Self::Latency => "p99_s",
            Self::Lines => "lines_failed",
            Self::Stuck => "stuck",
            Self::Rest => "rest_s",
            Self::Quorum => "quorum_lost_s",
        }
    }
}

impl Measure {
    /// Returns the CSV columns for these runs: those of services, then of clients, each in order of
    /// appearance, and then those of the whole run.
    pub(super) fn all(runs: &[Summary]) -> Vec<Self> {
        let services = runs
            .iter()
            .flat_map(|run| names(&run.services).chain(names(&run.unplaced)));
        let clients = runs.iter().flat_map(|run| names(&run.clients));

        let mut measures = Vec::new();
        let mut add = |subject: &str, metrics: &[Metric]| {
            measures.extend(metrics.iter().map(|&metric| Self {
                subject: subject.to_owned(),
                metric,
            }));
        };

        for service in distinct(services) {
            add(&service, &Metric::OF_SERVICES);
        }
        for client in distinct(clients) {
            add(&client, &Metric::OF_CLIENTS);
        }
        add("", &Metric::OF_RUNS);
        if runs.iter().any(|it| it.quorum_lost.is_some()) {
            add("", &[Metric::Quorum]);
        }
        measures
    }

    /// Returns the name of the column in the CSV header, such as `web.short_s`.
    pub(super) fn key(&self) -> String {
        if self.subject.is_empty() {
            return self.metric.key().to_owned();
        }
        format!("{}.{}", self.subject, self.metric.key())
    }

    /// Returns the value of this column in a run.
    pub(super) fn value_in(&self, run: &Summary) -> Option<MeasuredValue> {
        use MeasuredValue::{Count, Took as Time};
        let service = || entry(&run.services, &self.subject);
        let client = || entry(&run.clients, &self.subject);

        Some(match self.metric {
            Metric::Unplaced => Count(entry(&run.unplaced, &self.subject).unwrap_or(0)),
            Metric::Short => Time(Took::Ns(service()?.short_ns)),
            Metric::Lowest => {
                let (running, _desired) = service()?.lowest?;
                Count(running)
            }
            Metric::Update => Time(entry(&run.updates, &self.subject)?),
            Metric::Sent => Count(client()?.sent),
            Metric::Failed => Count(client()?.failed),
            Metric::Latency => Time(Took::Ns(client()?.p99_ns)),
            Metric::Lines => Count(run.failed_lines.into()),
            Metric::Stuck => Count(run.stuck.len() as u64),
            Metric::Quorum => Time(run.quorum_lost.unwrap_or(Took::Ns(0))),
            Metric::Rest => Time(run.rest?),
        })
    }
}

impl MeasuredValue {
    /// Formats the value for the CSV. A duration is in seconds, or empty if it has not ended.
    fn to_csv(self) -> String {
        match self {
            Self::Count(count) => count.to_string(),
            Self::Took(Took::Ns(ns)) => seconds(ns),
            Self::Took(Took::Forever) => String::new(),
        }
    }
}

/// Seconds as a decimal number.
pub(super) fn seconds(ns: u64) -> String {
    decimal_text(ns, 9)
}

/// The entry of a service or a client.
fn entry<T: Copy>(entries: &[(String, T)], name: &str) -> Option<T> {
    entries
        .iter()
        .find_map(|(key, value)| (key == name).then_some(*value))
}

fn names<T>(entries: &[(String, T)]) -> impl Iterator<Item = &String> {
    entries.iter().map(|(name, _)| name)
}

/// Each text once, in the order of its first appearance.
pub(super) fn distinct<T: AsRef<str> + Clone + Ord>(texts: impl Iterator<Item = T>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let texts = texts.filter(|text| seen.insert(text.clone()));
    texts.map(|text| text.as_ref().to_owned()).collect()
}
