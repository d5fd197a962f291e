//! Makes the swarm pay into the meter of a run: for events, records, objects, docker commands and
//! requests. Scripts pay for themselves.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::Stage;
use crate::base::budget::{Expense, OBJECT_BYTES};
use crate::base::collections::StableSort as _;
use crate::base::kernel::World as _;
use crate::base::time::{SECOND, SimTime};
use crate::docker::call::ParsedCall;
use crate::node::traffic::ClientSetup;
use crate::run::simulation::excess_of;
use crate::state::message::Message;

/// What a record takes, with the version of the object that it holds on to.
const RECORD_BYTES: u64 = 256;
/// What a record of a page may take: its next command can recall all shed records, and print them
/// as a timeline.
const PAGE_RECORD_BYTES: u64 = 1 << 10;
/// Parsing a docker command and printing its result.
const CALL_STEPS: u64 = 20;
/// A docker command may look at all objects, so many in a step.
const OBJECTS_PER_STEP: u64 = 64;
/// A request is as much work as this many bytes of text.
const REQUEST_BYTES: u64 = 2;
/// Hashing is this many times faster than other work on a text.
const HASHING_SPEEDUP: u64 = 8;

/// How much of the budget has been used so far.
#[derive(Clone, Debug, Default)]
pub(in crate::run::simulation) struct BudgetUsage {
    clients: Arc<[ClientSetup]>,
    /// Whether the history keeps all records.
    keeps_records: bool,
    record_count: u64,
    record_bytes: u64,
    /// The requests of the clients are paid for up to this time.
    requests_until: SimTime,
    query_work: QueryWork,
    /// When the budget was exceeded.
    stopped_at: Option<SimTime>,
}

/// The work of commands that have run on copies of the stage.
#[derive(Debug, Default)]
struct QueryWork {
    /// Atomic, because expectations only borrow the stage.
    bytes: AtomicU64,
}

impl Clone for QueryWork {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl BudgetUsage {
    pub(in crate::run::simulation) fn new(clients: &[ClientSetup], keeps_records: bool) -> Self {
        Self {
            clients: clients.into(),
            keeps_records,
            ..Self::default()
        }
    }
}

impl Stage {
    /// Whether the budget is exceeded, so that no further event happens.
    pub(in crate::run::simulation) fn is_over_budget(&self) -> bool {
        self.swarm.kernel.meter.exceeded().is_some()
    }

    /// When the budget was exceeded, and which part of it.
    pub(in crate::run::simulation) fn budget_excess(&self) -> Option<(SimTime, Message)> {
        let message = excess_of(&self.swarm.kernel.meter)?;
        let stopped_at = self.account.stopped_at.unwrap_or(self.swarm.kernel.now);
        Some((stopped_at, message))
    }

    /// Charges the budget for `steps` of work and for the records since the last payment, and
    /// updates the estimate of the memory that the run holds.
    pub(in crate::run::simulation) fn pay(&mut self, steps: u64) {
        let context = &self.swarm.kernel;
        let account = &mut self.account;

        let record_count = context.trace.count();
        let record_bytes = context.trace.size_bytes();
        let new_count = record_count.saturating_sub(account.record_count);
        let new_bytes = record_bytes.saturating_sub(account.record_bytes);
        account.record_count = record_count;
        account.record_bytes = record_bytes;

        let mut expense = Expense::steps(steps + new_count);
        expense.add(Expense::work(new_bytes / HASHING_SPEEDUP));
        // A large record is about a large object, such as a config.
        let oversize_bytes = new_bytes.saturating_sub(new_count * OBJECT_BYTES);
        expense.add(Expense::memory(oversize_bytes));

        let held_bytes = self.held_bytes();
        let meter = &mut self.swarm.kernel.meter;
        meter.hold(held_bytes);
        meter.spend(expense);
    }

    /// Estimates the memory that the objects and the history of the run take.
    fn held_bytes(&self) -> u64 {
        let context = &self.swarm.kernel;
        // The weight is the number of tasks, nodes and standalone containers.
        let object_count = self.swarm.weight() + context.store.service_count() as u64;
        let bytes_per_record = if self.lines.are_all_steps {
            PAGE_RECORD_BYTES
        } else if self.account.keeps_records {
            RECORD_BYTES
        } else {
            0
        };
        object_count * OBJECT_BYTES + context.trace.count() * bytes_per_record
    }

    /// Charges the budget at the end of an event or an input, and records it if the budget has run
    /// out.
    pub(super) fn charge_event(&mut self) {
        self.pay(1);
        if self.account.stopped_at.is_none()
            && let Some((now, message)) = self.budget_excess()
        {
            self.account.stopped_at = Some(now);
            self.note_fault(message);
        }
    }

    /// Charges the budget for a docker command or a request before it runs. The error is why it
    /// cannot.
    pub(super) fn charge_call(&mut self, call: &ParsedCall) -> Result<(), &'static str> {
        let weight = self.swarm.weight();
        let context = &mut self.swarm.kernel;
        let mut words: Vec<&str> = match call {
            ParsedCall::Docker(_, program) => program.words.iter().map(String::as_str).collect(),
            _ if let Some(request) = call.request() => vec![request.body.as_str()],
            _ => Vec::new(),
        };

        let mut expense = Expense::steps(CALL_STEPS + weight / OBJECTS_PER_STEP);
        if call.is_read_only() {
            // An object is printed as often as it is named.
            let count = words.len();
            words.order();
            words.dedup();
            let repeat_count = (count - words.len()) as u64;
            let each_bytes = OBJECT_BYTES + context.trace.largest_bytes() + weight;
            expense.add(Expense::passing(repeat_count * each_bytes));
        } else {
            let texts = words.into_iter().chain([call.input()]);
            expense.add(Expense::kept(texts.map(|it| it.len() as u64).sum()));
        }

        context.meter.spend(expense);
        match context.meter.exceeded() {
            Some(part) => Err(part.reason()),
            None => Ok(()),
        }
    }

    /// Puts other clients in the place of the present ones.
    pub(in crate::run::simulation) fn replace_clients(&mut self, clients: &[ClientSetup]) {
        let context = &self.swarm.kernel;
        self.swarm
            .traffic
            .replace(clients, context.settings.seed, context.now);
        self.account.clients = clients.into();
        self.account.requests_until = context.now;
    }

    /// Plays the requests of the clients up to a moment, if the budget allows it. They are paid for
    /// first: one second can have any number of them.
    pub(super) fn play_traffic(&mut self, to: SimTime) -> bool {
        let from = self.account.requests_until;
        self.account.requests_until = from.max(to);

        let meter = &mut self.swarm.kernel.meter;
        for client in self.account.clients.iter() {
            let count = request_count(client, to).saturating_sub(request_count(client, from));
            meter.spend(Expense::work(count.saturating_mul(REQUEST_BYTES)));
        }

        let is_paid = !self.is_over_budget();
        if is_paid {
            self.swarm.play_traffic(to);
        }
        is_paid
    }

    /// Notes what a command has used on a copy of this stage.
    pub(in crate::run::simulation) fn note_query_work(&self, copy: &Self) {
        let spent_before = self.swarm.kernel.meter.spent();
        let work_bytes = copy.swarm.kernel.meter.work_bytes_since(spent_before);
        self.account
            .query_work
            .bytes
            .fetch_add(work_bytes, Ordering::Relaxed);
    }

    /// Charges the budget for the commands that `ask` runs on copies of the stage.
    pub(super) fn charge_queries(&mut self, ask: impl FnOnce(&mut Self)) {
        // Others may have asked in between, in any order.
        self.account.query_work = QueryWork::default();
        ask(self);
        let work_bytes = *self.account.query_work.bytes.get_mut();
        self.swarm.kernel.meter.spend(Expense::work(work_bytes));
    }
}

/// The number of requests and checks that a client sends up to a time.
fn request_count(client: &ClientSetup, until: SimTime) -> u64 {
    /// A rate is the number of requests in this time.
    const RATE_PERIOD_NS: u64 = 1000 * SECOND;

    let active_ns = until.min(client.until).0.saturating_sub(client.from.0);
    let scaled = u128::from(client.rate.0) * u128::from(active_ns);
    // This is done for each client at each event, and a wide division is slow.
    let requests = match u64::try_from(scaled) {
        Ok(scaled) => scaled / RATE_PERIOD_NS,
        Err(_) => u64::try_from(scaled / u128::from(RATE_PERIOD_NS)).unwrap_or(u64::MAX),
    };

    let checks = client
        .check_every
        .and_then(|interval| active_ns.checked_div(interval.0));
    requests.saturating_add(checks.unwrap_or(0))
}
