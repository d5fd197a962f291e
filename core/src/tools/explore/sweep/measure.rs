//! The measures of a run: numbers that can be compared, and which of two is worse.

use super::summary::{Summary, Took};
use crate::base::collections::{BTreeSet, StableSort as _};
use crate::base::time::format_briefly;
use crate::base::units::decimal_text;

/// A column: one number of each run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Measure {
    /// The service or the client; empty for the run as a whole.
    pub(super) subject: String,
    pub(super) what: Metric,
}

/// What is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Metric {
    /// Tasks of a service that fit on no node at the end.
    Unplaced,
    /// How long a service was short of tasks.
    Short,
    /// The lowest number of tasks.
    Lowest,
    /// How long it had no available task.
    Down,
    /// How long its last update took.
    Update,
    /// The number of requests of a client. The table shows it together with the failed ones.
    Sent,
    /// The number of failed requests.
    Failed,
    /// The 99th percentile of the response times.
    Latency,
    /// Commands that failed.
    Lines,
    /// Anything else that waits forever.
    Stuck,
    /// When the swarm settled.
    Rest,
    /// The longest time without a quorum.
    Quorum,
}

/// Which tasks the measures of a service count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CountedTasks {
    /// The tasks that Docker reports as running.
    Running,
    Available,
}

/// A measured value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct MeasuredValue {
    /// The larger, the worse.
    pub(super) badness: u64,
    amount: MeasuredAmount,
    /// The total, if the value is a part of one.
    of: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum MeasuredAmount {
    #[default]
    Absent,
    Count(u64),
    Took(Took),
    Texts(Vec<String>),
}

impl Metric {
    const OF_SERVICES: [Self; 5] = [
        Self::Unplaced,
        Self::Lowest,
        Self::Short,
        Self::Down,
        Self::Update,
    ];
    const OF_CLIENTS: [Self; 3] = [Self::Sent, Self::Failed, Self::Latency];
    const OF_RUNS: [Self; 3] = [Self::Lines, Self::Stuck, Self::Rest];

    /// The heading of the column.
    pub(super) const fn title(self) -> &'static str {
        match self {
            Self::Unplaced => "unplaced",
            Self::Short => "short for",
            Self::Down => "down for",
            Self::Lowest => "lowest",
            Self::Update => "update",
            Self::Sent => "sent",
            Self::Failed => "failed",
            Self::Latency => "99% within",
            Self::Lines => "lines that fail",
            Self::Stuck => "stuck",
            Self::Rest => "at rest",
            Self::Quorum => "quorum back after",
        }
    }

    /// The text before the value in a sentence.
    pub(super) const fn phrase(self) -> &'static str {
        match self {
            Self::Short => "short of tasks for",
            Self::Update => "update took",
            Self::Lines => "lines that fail:",
            Self::Stuck => "stuck:",
            Self::Rest => "at rest after",
            other => other.title(),
        }
    }

    /// The name for programs, with the unit.
    const fn key(self) -> &'static str {
        match self {
            Self::Unplaced => "unplaced",
            Self::Short => "short_s",
            Self::Down => "down_s",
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
    /// The measures of these runs: services, then clients, each in order of appearance.
    pub(super) fn all(runs: &[Summary], counted: CountedTasks) -> Vec<Self> {
        let services = runs
            .iter()
            .flat_map(|run| names(&run.services).chain(names(&run.unplaced)));
        let clients = runs.iter().flat_map(|run| names(&run.clients));
        let mut all = Vec::new();
        let mut add = |subject: &str, whats: &[Metric]| {
            let subject = subject.to_owned();
            all.extend(whats.iter().map(|&what| Self {
                subject: subject.clone(),
                what,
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
        let was_down = |it: &Self| runs.iter().any(|run| it.of(run, counted).badness > 0);
        all.retain(|it| {
            it.what != Metric::Down || counted == CountedTasks::Available && was_down(it)
        });
        all
    }

    /// The name of the column for programs: `web.short_s`.
    pub(super) fn key(&self) -> String {
        if self.subject.is_empty() {
            return self.what.key().to_owned();
        }
        format!("{}.{}", self.subject, self.what.key())
    }

    /// Returns its value in a run.
    pub(super) fn of(&self, run: &Summary, counted: CountedTasks) -> MeasuredValue {
        let uptime = || entry(run.uptime.as_ref()?, &self.subject);
        let service = || match counted {
            CountedTasks::Running => entry(&run.services, &self.subject),
            CountedTasks::Available => uptime().map(|it| it.shortage),
        };
        let client = || entry(&run.clients, &self.subject);
        let value = match self.what {
            Metric::Unplaced => entry(&run.unplaced, &self.subject)
                .or(Some(0))
                .map(MeasuredValue::count),
            Metric::Short => service().map(|service| MeasuredValue::duration(service.short_ns)),
            Metric::Lowest => service().and_then(|service| {
                let (running, of) = service.lowest?;
                Some(MeasuredValue {
                    badness: u64::MAX - running,
                    of: Some(of),
                    ..MeasuredValue::count(running)
                })
            }),
            Metric::Down => uptime().map(|it| MeasuredValue::duration(it.down_ns)),
            Metric::Update => entry(&run.updates, &self.subject).map(MeasuredValue::took),
            Metric::Sent => client().map(|client| MeasuredValue::count(client.sent)),
            Metric::Failed => client().map(|client| MeasuredValue {
                of: Some(client.sent),
                ..MeasuredValue::count(client.failed)
            }),
            Metric::Latency => client().map(|client| MeasuredValue::duration(client.p99_ns)),
            Metric::Lines => Some(MeasuredValue::count(run.failed_lines.into())),
            Metric::Stuck => Some(MeasuredValue::new(
                run.stuck.len() as u64,
                MeasuredAmount::Texts(run.stuck.clone()),
            )),
            Metric::Quorum => Some(MeasuredValue::took(run.quorum_lost.unwrap_or(Took::Ns(0)))),
            Metric::Rest => run.rest.map(MeasuredValue::took),
        };
        value.unwrap_or_default()
    }
}

impl MeasuredValue {
    const fn new(badness: u64, amount: MeasuredAmount) -> Self {
        Self {
            badness,
            amount,
            of: None,
        }
    }

    const fn count(count: u64) -> Self {
        Self::new(count, MeasuredAmount::Count(count))
    }

    const fn duration(ns: u64) -> Self {
        Self::took(Took::Ns(ns))
    }

    const fn took(took: Took) -> Self {
        let badness = match took {
            Took::Ns(ns) => ns,
            Took::Forever => u64::MAX,
        };
        Self::new(badness, MeasuredAmount::Took(took))
    }

    /// The text in the table, with durations rounded; empty if there is no value.
    fn text(&self) -> String {
        match &self.amount {
            MeasuredAmount::Absent | MeasuredAmount::Count(_) => self.number(),
            MeasuredAmount::Took(Took::Ns(ns)) => format_briefly(*ns),
            MeasuredAmount::Took(Took::Forever) => "never".to_owned(),
            MeasuredAmount::Texts(texts) => texts.join(", "),
        }
    }

    /// The number in records, with durations in seconds; empty if there is none.
    pub(super) fn number(&self) -> String {
        match &self.amount {
            MeasuredAmount::Absent | MeasuredAmount::Took(Took::Forever) => String::new(),
            MeasuredAmount::Count(count) => count.to_string(),
            MeasuredAmount::Took(Took::Ns(ns)) => seconds(*ns),
            MeasuredAmount::Texts(texts) => texts.len().to_string(),
        }
    }

    /// Whether nothing is wrong. If this holds for all variants, the value is left out.
    pub(super) fn is_nothing(&self) -> bool {
        self.badness == 0
    }

    /// The median of several runs, followed by the worst if it differs.
    pub(super) fn summary(values: &[Self]) -> String {
        let mut values: Vec<&Self> = values.iter().collect();
        values.order_by_key(|value| value.badness);
        let (Some(worst), Some(median)) = (values.last(), values.get((values.len() - 1) / 2))
        else {
            return String::new();
        };
        let mut text = median.text();
        if worst.text() != text {
            let median = if text.is_empty() { "-" } else { &text };
            text = format!("{median} ({})", worst.text());
        }
        match worst.of {
            Some(of) => format!("{text} of {of}"),
            None => text,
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
        .find_map(|(own, value)| (own == name).then_some(*value))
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
