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

/// How much of the budget has been used so far.
#[derive(Clone, Debug, Default)]
pub(in crate::run::simulation) struct BudgetUsage {
    clients: Arc<[ClientSetup]>,
    /// Whether the history keeps all records.
    keeps_records: bool,
    record_count: u64,
    record_bytes: u64,
    requests_until: SimTime,
    asked: QueryWork,
    /// When the budget was exceeded.
    stopped_at: Option<SimTime>,
}

/// The work of commands that have run on copies of the stage, in bytes. Expectations only borrow
/// the stage.
#[derive(Debug, Default)]
struct QueryWork(AtomicU64);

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
    pub(in crate::run::simulation) fn excess(&self) -> Option<(SimTime, Message)> {
        let message = excess_of(&self.swarm.kernel.meter)?;
        Some((
            self.account.stopped_at.unwrap_or(self.swarm.kernel.now),
            message,
        ))
    }

    /// Pays for some steps, and for what the swarm has recorded and holds by now.
    pub(in crate::run::simulation) fn pay(&mut self, steps: u64) {
        let (weight, context) = (self.swarm.weight(), &mut self.swarm.kernel);
        let (count, bytes) = (context.trace.count(), context.trace.size_bytes());
        let account = &mut self.account;
        let (new, new_bytes) = (
            count.saturating_sub(account.record_count),
            bytes.saturating_sub(account.record_bytes),
        );
        let mut expense = Expense::steps(steps + new);
        // Hashing is faster than other work on a text.
        expense.add(Expense::work(new_bytes / 8));
        // A large record is about a large object, such as a config.
        expense.add(Expense::memory(
            new_bytes.saturating_sub(new * OBJECT_BYTES),
        ));
        (account.record_count, account.record_bytes) = (count, bytes);
        let objects = weight + context.store.service_count() as u64;
        let records = if self.lines.are_all_steps {
            count * PAGE_RECORD_BYTES
        } else if account.keeps_records {
            count * RECORD_BYTES
        } else {
            0
        };
        context.meter.hold(objects * OBJECT_BYTES + records);
        context.meter.spend(expense);
    }

    /// Charges the budget at the end of an event or an input, and records it if the budget has run
    /// out.
    pub(super) fn charge_event(&mut self) {
        self.pay(1);
        if self.account.stopped_at.is_none()
            && let Some((now, message)) = self.excess()
        {
            self.account.stopped_at = Some(now);
            self.note_fault(message);
        }
    }

    /// Charges the budget for a docker command or a request before it runs. The error is why it
    /// cannot.
    pub(super) fn charge_call(&mut self, call: &ParsedCall) -> Result<(), &'static str> {
        let (weight, context) = (self.swarm.weight(), &mut self.swarm.kernel);
        let mut expense = Expense::steps(CALL_STEPS + weight / OBJECTS_PER_STEP);
        let mut words: Vec<&str> = match call {
            ParsedCall::Docker(_, program) => program.words.iter().map(String::as_str).collect(),
            _ => call
                .request()
                .map(|it| it.body.as_str())
                .into_iter()
                .collect(),
        };
        if call.is_read_only() {
            // An object is printed as often as it is named.
            let count = words.len();
            words.order();
            words.dedup();
            let each_bytes = OBJECT_BYTES + context.trace.largest_bytes() + weight;
            expense.add(Expense::passing((count - words.len()) as u64 * each_bytes));
        } else {
            let texts = words.into_iter().chain([call.input()]);
            expense.add(Expense::kept(texts.map(|it| it.len() as u64).sum()));
        }
        context.meter.spend(expense);
        context
            .meter
            .exceeded()
            .map_or(Ok(()), |part| Err(part.reason()))
    }

    /// Puts other clients in the place of the present ones.
    pub(in crate::run::simulation) fn replace_clients(&mut self, clients: &[ClientSetup]) {
        let context = &self.swarm.kernel;
        (self.swarm.traffic).replace(clients, context.settings.seed, context.now);
        (self.account.clients, self.account.requests_until) = (clients.into(), context.now);
    }

    /// Plays the requests of the clients up to a moment, if the budget allows it. They are paid for
    /// first: one second can have any number of them.
    pub(super) fn play_traffic(&mut self, to: SimTime) -> bool {
        let (from, meter) = (self.account.requests_until, &mut self.swarm.kernel.meter);
        self.account.requests_until = from.max(to);
        for client in self.account.clients.iter() {
            let count_at = |at: SimTime| {
                let ns = at.min(client.until).0.saturating_sub(client.from.0);
                let scaled = u128::from(client.rate.0) * u128::from(ns);
                // This is done for each client at each event, and a wide division is slow.
                let requests = match u64::try_from(scaled) {
                    Ok(scaled) => scaled / (1000 * SECOND),
                    Err(_) => u64::try_from(scaled / u128::from(1000 * SECOND)).unwrap_or(u64::MAX),
                };
                let checks = client.check_every.and_then(|every| ns.checked_div(every.0));
                requests.saturating_add(checks.unwrap_or(0))
            };
            let count = count_at(to).saturating_sub(count_at(from));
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
        let work_bytes = copy
            .swarm
            .kernel
            .meter
            .work_bytes_since(self.swarm.kernel.meter.spent());
        self.account
            .asked
            .0
            .fetch_add(work_bytes, Ordering::Relaxed);
    }

    /// Charges the budget for the commands that `ask` runs on copies of the stage.
    pub(super) fn charge_queries(&mut self, ask: impl FnOnce(&mut Self)) {
        // Others may have asked in between, in any order.
        self.account.asked = QueryWork::default();
        ask(self);
        let work_bytes = *self.account.asked.0.get_mut();
        self.swarm.kernel.meter.spend(Expense::work(work_bytes));
    }
}
