//! Runs a simulation while a condition holds, within limits.

use super::stage::BudgetUsage;
use super::{End, Input, OVERTIME_NS, Simulation};
use crate::base::budget::{Budget, BudgetPart, Meter};
use crate::base::time::SimTime;
use crate::run::scenario::ParsedScenario;
use crate::state::message::{Message, fault};

/// How far a simulation may run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunLimit {
    /// No later event is processed.
    pub(crate) until: SimTime,
    /// The number of events since the start at which it stops.
    pub(crate) events: u64,
}

/// Why a simulation has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HaltReason {
    /// The condition no longer holds.
    Condition,
    /// No event is left.
    Idle,
    /// The next event is after [`RunLimit::until`].
    TimeLimit,
    /// The run has reached [`RunLimit::events`], or the end of its budget.
    EventLimit,
}

impl RunLimit {
    /// Any number of events, up to a time.
    pub(crate) const fn until(until: SimTime) -> Self {
        Self {
            until,
            events: u64::MAX,
        }
    }
}

impl HaltReason {
    /// Whether a limit has stopped the run, so that its result is incomplete.
    pub(crate) const fn is_cut_short(self) -> bool {
        matches!(self, Self::TimeLimit | Self::EventLimit)
    }
}

/// The limit that a meter has exceeded.
pub(crate) fn excess_of(meter: &Meter) -> Option<Message> {
    Some(match meter.exceeded()? {
        BudgetPart::Work => fault::over_work(meter.budget().steps()),
        BudgetPart::Memory => {
            let memory_mib = meter.budget().memory_bytes() >> 20;
            fault::over_memory(memory_mib)
        }
    })
}

impl Simulation {
    /// If the run has exceeded its [`Budget`]: when, and a message that names the limit. No event
    /// happens after that, and every command fails.
    pub fn over_budget(&self) -> Option<(SimTime, String)> {
        let (at, message) = self.history.world().budget_excess()?;
        Some((at, format!("{message}{}", self.budget().remedy())))
    }

    /// The limit that the run has exceeded, as data.
    pub(crate) fn excess(&self) -> Option<Message> {
        self.history
            .world()
            .budget_excess()
            .map(|(_, message)| message)
    }

    pub(crate) fn is_over_budget(&self) -> bool {
        self.history.world().is_over_budget()
    }

    pub(crate) fn budget(&self) -> Budget {
        self.swarm().kernel.meter.budget()
    }

    /// Turns this into the run of a console, which sheds its records, so that they do not count as
    /// memory.
    pub(crate) fn into_session(mut self, scenario: &ParsedScenario) -> Self {
        let keeps_records = false;
        self.history
            .amend(|stage| stage.account = BudgetUsage::new(&scenario.traffic, keeps_records));
        self
    }

    /// From now on, typed lines share one budget, as the steps of a scenario do. Records count as
    /// memory.
    pub(crate) fn treat_lines_as_steps(&mut self) {
        if !self.history.world().lines.are_all_steps {
            self.history.amend(|stage| stage.lines.are_all_steps = true);
        }
    }

    /// Gives a session most of its budget back, so that it can last for any time.
    pub(crate) fn renew_budget(&mut self) {
        let meter = self.swarm().kernel.meter;
        if meter.is_worth_forgiving()
            && meter.exceeded().is_none()
            && !self.history.world().lines.are_all_steps
        {
            self.history
                .amend(|stage| stage.swarm.kernel.meter.forgive(meter.spent()));
        }
    }

    /// Returns the time of the next event if the swarm is idle for a long while before it, as until
    /// the end of a `sleep 10d`.
    #[doc(hidden)]
    pub fn distant_event_at(&self) -> Option<SimTime> {
        let idle_until = self.moment().time + OVERTIME_NS / 2;
        self.next_at().filter(|&at| at > idle_until)
    }

    /// Runs to the end and evaluates all open expectations.
    pub fn run_to_end(&mut self) -> End {
        loop {
            if let Some(end) = self.run_events(u64::MAX) {
                return end;
            }
        }
    }

    /// Like [`Self::run_to_end`], but processes at most `count` events. None if the run is not
    /// over.
    pub fn run_events(&mut self, count: u64) -> Option<End> {
        self.run_events_until(count, Self::is_quiet)
    }

    /// Like [`Self::run_to_end`], but does not wait for clients that go on sending requests to a
    /// settled swarm.
    pub(crate) fn run_until_settled(&mut self) {
        while self.run_events_until(u64::MAX, Self::is_settled).is_none() {}
    }

    fn run_events_until(&mut self, count: u64, is_over: fn(&Self) -> bool) -> Option<End> {
        let limit = self.limit_after(count);
        let halt = self.run_while(limit, |run| run.until.is_some() || !is_over(run));
        let end = match halt {
            _ if self.is_over_budget() => End::TooManyEvents,
            HaltReason::EventLimit => return None,
            _ if self.until.is_some() => End::Until,
            HaltReason::TimeLimit => End::Overtime,
            HaltReason::Condition | HaltReason::Idle => End::Quiet,
        };

        if end == End::Until
            && let Some(until) = self.until
        {
            self.history.run_until(until);
        } else if end == End::Overtime
            && let Some(at) = self.restart_loop_shown_at()
        {
            self.history.run_until(at);
        }
        self.history.apply(Input::Finish);
        Some(end)
    }

    /// Returns the limit that stops the run after `count` more events, or at its end.
    pub(super) fn limit_after(&self, count: u64) -> RunLimit {
        RunLimit {
            until: self
                .until
                .unwrap_or_else(|| self.last_moment() + OVERTIME_NS),
            events: self.moment().events.saturating_add(count),
        }
    }

    /// Processes events while a condition holds. It is asked before the first event and after each,
    /// and may take records. The clock stays at the last event.
    pub(crate) fn run_while(
        &mut self,
        limit: RunLimit,
        mut condition: impl FnMut(&mut Self) -> bool,
    ) -> HaltReason {
        while condition(self) {
            if let Some(halt) = self.step_within(limit) {
                return halt;
            }
        }
        HaltReason::Condition
    }

    /// Processes the next event, or says why not.
    fn step_within(&mut self, limit: RunLimit) -> Option<HaltReason> {
        match self.next_at() {
            None if self.is_over_budget() => Some(HaltReason::EventLimit),
            None => Some(HaltReason::Idle),
            Some(at) if at > limit.until => Some(HaltReason::TimeLimit),
            Some(_) if self.moment().events >= limit.events => Some(HaltReason::EventLimit),
            Some(_) => {
                self.step();
                None
            }
        }
    }

    /// Runs to just before a moment: none of its events has happened yet.
    pub(crate) fn run_up_to(&mut self, moment: SimTime) {
        if let Some(before) = moment.0.checked_sub(1) {
            self.run_while(RunLimit::until(SimTime(before)), |_| true);
        }
    }
}
