//! Compares a claim with the current state of the swarm.

use std::sync::Arc;

use super::serving::ServingCount;
use super::tally::PlacementTally;
use crate::base::collections::{BTreeSet, CollectTree as _};
use crate::base::units::{Bytes, Cpus, Duration};
use crate::docker::cli::Failure;
use crate::run::scenario::{
    Claim, Count, Membership, NodeClaim, PageClaim, ServiceClaim, TaskTotals, TrafficClaim,
};
use crate::run::simulation::ask::AskedOutput;
use crate::run::simulation::stage::Stage;
use crate::shell::quoted;
use crate::state::message::{Message, expect as message};
use crate::state::model::{Mount, Service, Task, TaskName, TaskState};
use crate::state::registry::familiar;
use crate::state::request_stats::Sums;
use crate::state::store::Store;
use crate::swarm::Swarm;

/// Whether a claim holds now.
pub(in crate::run::simulation) fn holds(stage: &Stage, claim: &Claim) -> bool {
    let mut report = ClaimReport::default();
    compare(stage, claim, &mut report);
    report.holds
}

/// Whether a claim holds now, and the observed values.
pub(super) fn look(stage: &Stage, claim: &Claim) -> (bool, Message) {
    let mut report = ClaimReport::with_values();
    compare(stage, claim, &mut report);
    (report.holds, report.into_message())
}

fn evaluate_totals<'t, I: Iterator<Item = &'t Arc<Task>>>(
    stage: &Stage,
    tasks: impl Fn() -> I,
    wanted: &TaskTotals,
    report: &mut ClaimReport,
) {
    let count = |counts: &dyn Fn(&Task) -> bool| tasks().filter(|task| counts(task)).count() as u64;
    let is_desired = |task: &Task| task.desired_state <= TaskState::Running;
    report.count("running", wanted.running, || {
        count(&|task| task.status.state == TaskState::Running)
    });
    if let Some(serving) = wanted.serving {
        evaluate_serving(stage, tasks(), serving, report);
    }
    report.count("desired", wanted.desired, || count(&is_desired));
    report.count("pending", wanted.pending, || {
        count(&|task| is_desired(task) && task.status.state <= TaskState::Pending)
    });
}

fn evaluate_serving<'t>(
    stage: &Stage,
    tasks: impl Iterator<Item = &'t Arc<Task>>,
    wanted: Count,
    report: &mut ClaimReport,
) {
    // A search requires one serving task of every service, and asks at each change of any of its
    // tasks.
    let enough = wanted.enough().filter(|_| !report.has_values());
    let mut count = ServingCount::default();
    for task in tasks {
        if enough.is_some_and(|it| count.available >= it as u64) {
            break;
        }
        count.add(&stage.swarm, stage.serving_rule, task);
    }
    report.serving(wanted, count);
}

/// Compares a claim with the current state of the swarm.
fn compare(stage: &Stage, claim: &Claim, report: &mut ClaimReport) {
    let swarm = &stage.swarm;
    let store = &swarm.kernel.store;
    match claim {
        Claim::Service(claim) => {
            let Some(service) = store.service_by_name(&claim.service) else {
                return report.value(claim.exists == Some(false), || {
                    message::no_service(&claim.service)
                });
            };
            let node = claim.node.as_deref();
            let tasks = || {
                let tasks = store.tasks_of_service(service.id);
                tasks.filter(|task| node.is_none_or(|name| is_on(store, task, name)))
            };
            evaluate_totals(stage, tasks, &claim.totals(), report);
            if claim.has_properties() {
                evaluate_properties(store, service, claim, report);
            }
        }
        Claim::Tolerant(it) => compare(stage, &it.claim, report),
        Claim::Placement(claim) => {
            PlacementTally::new(stage, Arc::new(claim.clone())).compare(stage, report);
        }
        Claim::Quorum(wanted) => {
            let has = !swarm.kernel.raft.is_empty() && swarm.has_leader();
            report.value(has == *wanted, || Claim::Quorum(has).message());
        }
        Claim::Node(claim) => evaluate_node(store, claim, report),
        Claim::Page(claim) => evaluate_page(stage, claim, report),
        Claim::Task(claim) => {
            let Some(task) = newest_task(store, &claim.task) else {
                return report.missing(|| message::no_task(&claim.task));
            };
            report.word("state", claim.state, &task.status.state);
            if let Some(name) = &claim.node {
                let node = task.node_id.and_then(|id| store.node(id));
                let seen = node.map_or("", |node| node.hostname());
                report.text("node", seen == name, seen);
            }
            if let Some(error) = &claim.error {
                report.text("error", error.holds(&task.status.err), &task.status.err);
            }
        }
        Claim::Output(claim) => {
            let Some(AskedOutput {
                output: outcome,
                error,
            }) = stage.ask(&claim.on, &claim.line)
            else {
                return report.missing(|| message::no_node(&claim.on));
            };
            let text = format!("{}{}", outcome.stdout, outcome.stderr);
            // What a command lacks says nothing if it could not run, unless the claim is about its
            // error.
            let mut named = claim
                .contains
                .iter()
                .chain(&claim.equals)
                .filter(|it| !it.trim_end().is_empty());
            let is_refused = outcome.exit_code != 0 && outcome.failure == Failure::Refused;
            // The exit code of what is not simulated says nothing about a real swarm.
            let is_simulated = outcome.failure != Failure::NotSimulated;
            let expects_error = is_simulated && claim.exit_code.is_some_and(|code| code != 0)
                || named.any(|it| {
                    is_refused
                        || outcome.stderr.contains(it.trim_end())
                        || error.as_ref().is_some_and(|error| error.contains(it))
                });
            if let Some(error) = error.filter(|_| !expects_error) {
                return report.text("error", false, &error);
            }
            report.output(&text, [&claim.contains, &claim.lacks, &claim.equals]);
            if let Some(code) = claim.exit_code {
                let seen = outcome.exit_code;
                report.text("exit code", seen == code, &seen.to_string());
            }
        }
        Claim::Traffic(claim) => evaluate_traffic(swarm, claim, report),
    }
}

fn evaluate_properties(
    store: &Store,
    service: &Service,
    claim: &ServiceClaim,
    report: &mut ClaimReport,
) {
    if let Some(exists) = claim.exists {
        report.value(exists, message::exists);
    }
    if let Some(image) = &claim.image {
        let node = claim.node.as_deref();
        let running = store.tasks_of_service(service.id).filter(|task| {
            task.status.state == TaskState::Running
                && node.is_none_or(|name| is_on(store, task, name))
        });
        // A digest only counts if the claim has one.
        let name = |reference: &str| match reference.split_once('@') {
            Some((_, digest)) if image.contains('@') => format!("{}@{digest}", familiar(reference)),
            _ => familiar(reference),
        };
        let seen: BTreeSet<String> = running
            .map(|task| name(&task.spec.container.image))
            .collect_tree();
        let seen: Vec<String> = seen.into_iter().collect();
        let wanted = name(image);
        let is_it = |seen: &String| match wanted.strip_suffix('*') {
            Some(start) => seen.starts_with(start),
            None => *seen == wanted,
        };
        let holds = !seen.is_empty() && seen.iter().all(is_it);
        report.text("image", holds, &seen.join(" "));
    }
    if claim.update.is_some() {
        let seen = service.update_status.as_ref().map(|status| status.state);
        report.text(
            "update",
            seen == claim.update,
            seen.map_or("", |state| state.as_str()),
        );
    }
    let spec = &service.spec.task;
    let reserved = &spec.resources.reservations;
    report.word(
        "reserved CPUs",
        claim.reserves.cpus,
        &Cpus(reserved.cpu_nano),
    );
    let memory = Bytes(u64::try_from(reserved.memory_bytes).unwrap_or(0));
    report.word("reserved memory", claim.reserves.memory, &memory);
    if !claim.mounts.is_empty() {
        let mounts = &spec.container.mounts;
        let pair = |mount: &Mount| format!("{}:{}", mount.source, mount.target);
        let seen: Vec<String> = mounts.iter().map(pair).collect();
        let has = |wanted: &String| {
            seen.contains(wanted) || mounts.iter().any(|mount| mount.target == *wanted)
        };
        report.text("mounts", claim.mounts.iter().all(has), &seen.join(" "));
    }
}

fn evaluate_node(store: &Store, claim: &NodeClaim, report: &mut ClaimReport) {
    // A machine that left and rejoined has several nodes; the newest one counts.
    let found = store.nodes().rfind(|node| node.hostname() == claim.node);
    if let Some(roles) = &claim.role {
        let seen = Membership::from(found.map(|node| node.role));
        report.text("role", roles.0.contains(&seen), seen.as_str());
        if claim.tasks.is_none() && claim.state.is_none() && claim.availability.is_none() {
            return;
        }
    }
    let Some(node) = found else {
        return report.missing(|| message::no_node(&claim.node));
    };
    report.count("tasks", claim.tasks, || {
        let tasks = store.tasks_of_node(node.id);
        let running = tasks.filter(|task| task.status.state == TaskState::Running);
        running.count() as u64
    });
    report.word("state", claim.state, &node.status.state);
    report.word("availability", claim.availability, &node.spec.availability);
}

fn evaluate_page(stage: &Stage, claim: &PageClaim, report: &mut ClaimReport) {
    let host = claim.address.split('/').next().unwrap_or_default();
    let address = match host.parse::<u32>() {
        Ok(_) => format!("127.0.0.1:{}", claim.address),
        Err(_) => claim.address.clone(),
    };
    let line = format!("curl --silent --show-error --fail {}", quoted(&address));
    let Some(AskedOutput {
        output: outcome, ..
    }) = stage.ask(&claim.on, &line)
    else {
        return report.missing(|| message::no_node(&claim.on));
    };
    if outcome.exit_code != 0 {
        return report.text("error", false, outcome.stderr.trim_end());
    }
    report.value(true, message::answers);
    report.output(
        &outcome.stdout,
        [&claim.contains, &claim.lacks, &claim.equals],
    );
}

fn evaluate_traffic(swarm: &Swarm, claim: &TrafficClaim, report: &mut ClaimReport) {
    // All but the counts take long to add up.
    let sums = if claim.node.is_none() && claim.percentiles().into_iter().all(|it| it.2.is_none()) {
        let own = swarm.traffic.counts().find(|it| it.0.name == claim.client);
        own.map(|(_, counts)| Sums {
            counts,
            ..Sums::default()
        })
    } else {
        swarm.traffic.sums_of(&claim.client)
    };
    let Some(sums) = sums else {
        return report.text("client", false, "");
    };
    let counts = &sums.counts;
    let ok = match &claim.node {
        Some(name) => {
            let nodes = swarm.kernel.store.nodes();
            let nodes = nodes.filter(|node| node.hostname() == name);
            nodes.map(|node| sums.answered_on(node.id)).sum()
        }
        None => counts.ok,
    };
    let seen = [
        counts.sent,
        ok,
        counts.failed(),
        counts.refused,
        counts.reset,
        counts.timed_out,
        counts.retried,
    ];
    for ((what, wanted), seen) in claim.counts().into_iter().zip(seen) {
        report.count(what, wanted, || seen);
    }
    for (what, permille, limit) in claim.percentiles() {
        if let Some(limit) = limit {
            let seen = sums.latencies.permille_ns(permille);
            report.value(seen <= limit.0, || message::latency(what, Duration(seen)));
        }
    }
}

fn is_on(store: &Store, task: &Task, name: &str) -> bool {
    let node = task.node_id.and_then(|id| store.node(id));
    node.is_some_and(|node| node.hostname() == name)
}

/// The newest task in a slot: `web.3`, or `web.worker1` for global services.
pub(in crate::run::simulation) fn newest_task<'s>(
    store: &'s Store,
    name: &str,
) -> Option<&'s Arc<Task>> {
    let tasks = store.tasks_named(TaskName::parse(name));
    tasks.max_by_key(|task| task.id)
}

/// Collects whether all parts of a claim hold and, if requested, the observed values, such as
/// `running 2, pending 1`.
pub(super) struct ClaimReport {
    pub(super) holds: bool,
    seen: Option<Vec<Message>>,
}

impl Default for ClaimReport {
    fn default() -> Self {
        Self {
            holds: true,
            seen: None,
        }
    }
}

impl ClaimReport {
    pub(super) const fn with_values() -> Self {
        Self {
            holds: true,
            seen: Some(Vec::new()),
        }
    }

    pub(super) fn into_message(self) -> Message {
        message::seen(self.seen.unwrap_or_default())
    }

    /// Whether this report collects the observed values.
    pub(super) const fn has_values(&self) -> bool {
        self.seen.is_some()
    }

    pub(super) fn serving(&mut self, wanted: Count, count: ServingCount) {
        let seen = count.seen_by(wanted);
        self.value(count.meets(wanted), || match count.healthy - seen {
            0 => message::exactly("serving", seen),
            others => message::with_unavailable(message::exactly("serving", seen), others),
        });
    }

    fn missing(&mut self, what: impl FnOnce() -> Message) {
        self.value(false, what);
    }

    pub(super) fn count(&mut self, what: &str, wanted: Option<Count>, count: impl FnOnce() -> u64) {
        if let Some(wanted) = wanted {
            let seen = count();
            self.value(wanted.holds(seen), || message::exactly(what, seen));
        }
    }

    pub(super) fn word<T: PartialEq + std::fmt::Display>(
        &mut self,
        what: &str,
        wanted: Option<T>,
        seen: &T,
    ) {
        if let Some(wanted) = wanted {
            self.value(wanted == *seen, || message::value(what, &seen.to_string()));
        }
    }

    /// Compares a text with what it should contain, lack and be.
    fn output(&mut self, text: &str, [contains, lacks, equals]: [&Option<String>; 3]) {
        let shown = text.trim_end();
        if let Some(part) = contains {
            self.text("output", text.contains(part.as_str()), shown);
        }
        if let Some(part) = lacks {
            self.text("output", !text.contains(part.as_str()), shown);
        }
        if let Some(whole) = equals {
            self.text("output", shown == whole.trim_end(), shown);
        }
    }

    fn text(&mut self, what: &str, holds: bool, seen: &str) {
        self.value(holds, || match seen {
            "" => message::nothing(what),
            seen => message::value(what, seen),
        });
    }

    pub(super) fn value(&mut self, holds: bool, seen: impl FnOnce() -> Message) {
        self.holds &= holds;
        if let Some(values) = &mut self.seen {
            values.push(seen());
        }
    }
}
