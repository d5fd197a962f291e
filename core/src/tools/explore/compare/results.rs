//! The results of two runs side by side, without those that are equal.

use serde::Serialize;

use super::{Both, FinishedRun};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::{SECOND, briefly};
use crate::base::units::Duration;
use crate::docker::cli::print::natural;
use crate::run::report::finding::RatedFinding;
use crate::run::report::outcome::Outcome;
use crate::run::report::stalls::{Stall, StallKind};
use crate::run::report::traffic::TrafficView;
use crate::run::report::uptime::ServiceUptime;
use crate::run::simulation::{ExpectationOutcome, Judgement, Simulation};
use crate::state::message::{Message, compare as message};
use crate::state::model::TaskState;

/// The text for an absent value.
pub(super) const NOTHING: &str = "-";
/// Durations are equal if they differ by at most the shorter one divided by this. Response times are only
/// known to within a sixteenth.
const TIME_PART: u64 = 8;
/// The maximum difference between equal durations, however long they are.
const TIME_DIFFERENCE_MAX_NS: u64 = SECOND;
/// Numbers of failed requests are equal if they differ by at most the smaller one divided by this: chance
/// decides which task gets which request.
const FAILURE_PART: u64 = 20;
/// Up to this number of nodes, all are named.
const NODE_COUNT_MAX: usize = 3;

/// A difference between the results of two runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Difference {
    /// The service, the client or the expectation.
    pub subject: String,
    /// The name of the value that differs: `running tasks`.
    pub what: String,
    /// `what` as data.
    pub message: Message,
    /// The value in each run.
    #[serde(flatten)]
    pub values: Both<String>,
    /// The values as data.
    pub messages: Both<Message>,
}

/// Returns the differences, and the names of services and clients without any.
pub(super) fn compare(ends: &Both<FinishedRun>) -> (Vec<Difference>, Vec<String>) {
    let mut rows = DifferenceRows::default();
    let outcomes = ends.as_ref().map(|end| &end.outcome);
    let places = ends.as_ref().map(|end| places(&end.simulation));
    let served = |outcome: &Outcome| -> Vec<String> {
        let services = outcome.services.iter();
        services.map(|service| service.service.clone()).collect()
    };
    let services = outcomes.map(served).zip(places.as_ref());
    for name in names(services.map(|(mut served, places)| {
        served.extend(places.keys().cloned());
        served
    })) {
        rows.all_of(&name, |rows| rows.service(&name, &places, &outcomes));
    }
    let clients = outcomes.map(|outcome| {
        let clients = outcome.traffic.iter();
        clients.map(|client| client.client.clone()).collect()
    });
    for name in names(clients) {
        rows.all_of(&name, |rows| rows.client(&name, &outcomes));
    }
    rows.expectations(&outcomes);
    rows.stalls(&outcomes);
    rows.incidents(&outcomes);
    (rows.found, rows.same)
}

/// The running tasks of each service, by node.
type Places = FlatMap<String, FlatMap<String, u64>>;

fn places(simulation: &Simulation) -> Places {
    let store = &simulation.swarm().kernel.store;
    let services = store.services().map(|service| {
        let mut nodes: FlatMap<String, u64> = FlatMap::new();
        let tasks = store.tasks_of_service(service.id);
        for task in tasks.filter(|task| task.status.state == TaskState::Running) {
            let node = task.node_id.filter(|_| task.is_wanted());
            if let Some(node) = node.and_then(|node| store.node(node)) {
                *nodes.entry(node.hostname().to_owned()).or_default() += 1;
            }
        }
        (service.name().to_owned(), nodes)
    });
    services.collect()
}

/// The names of both runs, without duplicates.
fn names(of: Both<Vec<String>>) -> Vec<String> {
    let mut names = of.a;
    names.extend(of.b);
    names.order_by(|a, b| natural(a, b));
    names.dedup();
    names
}

#[derive(Default)]
struct DifferenceRows {
    found: Vec<Difference>,
    same: Vec<String>,
}

impl DifferenceRows {
    /// Compares everything about a subject, and lists it as equal if nothing differs.
    fn all_of(&mut self, name: &str, compare: impl FnOnce(&mut Self)) {
        let count = self.found.len();
        compare(self);
        if self.found.len() == count {
            self.same.push(name.to_owned());
        }
    }

    fn add(&mut self, subject: &str, what: Message, values: Both<Message>) {
        if values.a != values.b {
            self.found.push(Difference {
                subject: subject.to_owned(),
                what: what.to_string(),
                message: what,
                values: values.as_ref().map(ToString::to_string),
                messages: values,
            });
        }
    }

    fn service(&mut self, name: &str, places: &Both<Places>, outcomes: &Both<&Outcome>) {
        let nodes = places.as_ref().map(|places| places.get(name));
        let count = |nodes: Option<&FlatMap<String, u64>>| match nodes {
            Some(nodes) => message::value(&nodes.values().sum::<u64>().to_string()),
            None => nothing(),
        };
        self.add(name, message::running_tasks(), nodes.map(count));
        let others = Both {
            a: nodes.b,
            b: nodes.a,
        };
        let own = nodes.zip(others);
        self.add(
            name,
            message::tasks_on(),
            own.map(|(own, other)| message::value(&elsewhere(own, other))),
        );
        let served = outcomes.map(|outcome| {
            let mut services = outcome.verdict.uptime.iter().rev();
            services.find(|service| service.service == name)
        });
        if let Both {
            a: Some(a),
            b: Some(b),
        } = served
        {
            let served = Both { a, b };
            if !is_alike(served.map(|service| service.short_ns)) {
                self.add(name, message::short_of_tasks(), served.map(short));
            }
            self.add(name, message::fewest_tasks(), served.map(fewest));
        }
        let updates = outcomes.map(|outcome| {
            let update = outcome.updates.iter().find(|one| one.service == name);
            update.map_or_else(nothing, |update| {
                update.took_ns.map_or_else(message::not_ended, lasting)
            })
        });
        self.add(name, message::last_update(), updates);
    }

    fn client(&mut self, name: &str, outcomes: &Both<&Outcome>) {
        let views = outcomes.map(|outcome| {
            let mut clients = outcome.traffic.iter();
            clients.find(|client| client.client == name)
        });
        let failed = |view: Option<&TrafficView>| view.map_or(0, |view| view.counts.failed());
        let Both { a, b } = views.map(failed);
        if a.abs_diff(b) > a.min(b) / FAILURE_PART {
            let counts = views.map(|view| match view {
                Some(view) => message::count_of(view.counts.failed(), view.counts.sent),
                None => nothing(),
            });
            self.add(name, message::failed_requests(), counts);
        }
        let slowest = views.map(|view| view.map_or(0, |view| view.latency.p99_ns));
        if slowest.a.min(slowest.b) > 0 && !is_alike(slowest) {
            self.add(name, message::latency(), slowest.map(lasting));
        }
    }

    /// Adds the expectations that fail in only one run. A scenario may have the same one several times.
    fn expectations(&mut self, outcomes: &Both<&Outcome>) {
        let mut judged: FlatMap<(&str, usize), Both<Option<&Judgement>>> = FlatMap::new();
        let mut order = Vec::new();
        for (is_first, outcome) in [(true, outcomes.a), (false, outcomes.b)] {
            let mut counts: FlatMap<&str, usize> = FlatMap::new();
            for one in &outcome.expectations {
                let count = counts.entry(&one.claim).or_default();
                let key = (one.claim.as_str(), *count);
                *count += 1;
                let both = judged.entry(key).or_insert_with(|| {
                    order.push(key);
                    Both::default()
                });
                *(if is_first { &mut both.a } else { &mut both.b }) = Some(&one.judgement);
            }
        }
        let fails = |one: Option<&Judgement>| {
            one.is_some_and(|judgement| judgement.outcome == ExpectationOutcome::Fails)
        };
        for key in order {
            let Some(judgements) = judged.remove(&key) else {
                continue;
            };
            let failing = judgements.map(fails);
            if failing.a != failing.b {
                let values = judgements.map(|one| one.map_or_else(nothing, verdict));
                self.add(key.0, message::expected(), values);
            }
        }
    }

    /// Adds what has happened in only one run, or is worse in one.
    fn incidents(&mut self, outcomes: &Both<&Outcome>) {
        let mut all: FlatMap<_, Both<Option<&RatedFinding>>> = FlatMap::new();
        for one in outcomes.a.incidents() {
            all.entry(one.weakness()).or_default().a = Some(one);
        }
        for one in outcomes.b.incidents() {
            all.entry(one.weakness()).or_default().b = Some(one);
        }
        for ((_, subject), both) in all {
            let Both { a, b } = both.map(|it| it.map(|it| it.severity));
            if a != b {
                let values = both.map(|it| it.map_or_else(nothing, |it| it.message.clone()));
                self.add(&subject.name, message::finding(), values);
                self.same.retain(|it| *it != subject.name);
            }
        }
    }

    fn stalls(&mut self, outcomes: &Both<&Outcome>) {
        let others = Both {
            a: outcomes.b,
            b: outcomes.a,
        };
        let lone = outcomes.zip(others).map(|(own, other)| {
            // Several pitfalls share this kind; their codes tell them apart.
            let key = |stall: &Stall| match stall.kind {
                StallKind::Pitfall => (stall.kind, stall.message.code()),
                kind => (kind, ""),
            };
            let is_there = |own: &Stall| {
                let mut stalls = other.stalls.iter();
                stalls.any(|stall| key(stall) == key(own) && stall.subject == own.subject)
            };
            let stalls = own.stalls.iter();
            let lone = stalls.filter(|stall| !is_there(stall));
            lone.collect::<Vec<_>>()
        });
        let what = |stall: &Stall| match stall.kind {
            StallKind::Pitfall => message::notice(),
            _ => message::waits(),
        };
        for stall in lone.a {
            let (a, b) = (stall.message.clone(), nothing());
            self.add(&stall.subject, what(stall), Both { a, b });
        }
        for stall in lone.b {
            let (a, b) = (nothing(), stall.message.clone());
            self.add(&stall.subject, what(stall), Both { a, b });
        }
    }
}

/// The nodes whose number of tasks differs from the other run: `worker1 2, worker3 1`.
fn elsewhere(own: Option<&FlatMap<String, u64>>, other: Option<&FlatMap<String, u64>>) -> String {
    let own = own.into_iter().flatten();
    let moved = own.filter(|(node, count)| {
        let there = other.and_then(|other| other.get(*node));
        there != Some(count)
    });
    let mut nodes: Vec<(&String, &u64)> = moved.collect();
    nodes.order_by(|a, b| natural(a.0, b.0));
    if nodes.is_empty() {
        return NOTHING.to_owned();
    }
    // A few nodes are all named; of many, one serves as an example.
    let shown = match nodes.len() {
        count @ ..=NODE_COUNT_MAX => count,
        _ => 1,
    };
    let names = nodes[..shown].iter();
    let names: Vec<String> = names
        .map(|(node, count)| format!("{node} {count}"))
        .collect();
    match nodes.len() - shown {
        0 => names.join(", "),
        more => format!("{} and {more} more", names.join(", ")),
    }
}

/// Whether two durations are too close to count as different.
fn is_alike(times_ns: Both<u64>) -> bool {
    let Both { a, b } = times_ns;
    a.abs_diff(b) <= (a.min(b) / TIME_PART).min(TIME_DIFFERENCE_MAX_NS)
}

fn nothing() -> Message {
    message::value(NOTHING)
}

fn lasting(duration_ns: u64) -> Message {
    message::duration(Duration(briefly(duration_ns)))
}

fn short(service: &ServiceUptime) -> Message {
    match service.short_ns {
        0 => message::never(),
        ns => lasting(ns),
    }
}

fn fewest(service: &ServiceUptime) -> Message {
    match service.lowest {
        Some(lowest) => message::count_of(lowest.available, lowest.expected),
        None => nothing(),
    }
}

fn verdict(judgement: &Judgement) -> Message {
    match judgement.outcome {
        ExpectationOutcome::Fails => message::fails(judgement.observed.clone()),
        ExpectationOutcome::Holds => message::value("✓"),
        ExpectationOutcome::Open => message::not_judged(),
    }
}
