//! The budget of a run: how much work it may do, and how much memory it may hold.
//!
//! Both are counted, not measured, so a run stops at the same point on every machine. The shell,
//! the containers and the swarm pay into one [`Meter`]. Nesting is not counted but limited, as the
//! stack cannot grow.

use std::cell::Cell;

/// Handling this many bytes of text is a step of work, like an event, a record or a command of a
/// script.
pub(crate) const BYTES_PER_STEP: u64 = 32;
/// What a task, a container, a node or a service takes, with its share of the indices and the
/// agents.
pub(crate) const OBJECT_BYTES: u64 = 2 << 10;
/// Above this size, a text that a step only handles also counts as memory, because a script may
/// hold on to it.
const PASSING_BYTES_MAX: u64 = 16 << 10;
/// This many comparisons are as much work as one byte of text.
const COMPARISONS_PER_BYTE: u64 = 8;
/// How deeply the conditions of `test`, braces, the blocks of templates and placement preferences
/// may be nested.
pub(crate) const NESTING_MAX: usize = 64;
/// The maximum size of the input or the output of one program or template.
pub(crate) const TEXT_BYTES_MAX: usize = 16 << 20;

/// How much a run may use. Beyond that it stops, and its verdict names the limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Budget {
    steps: u64,
    memory_bytes: u64,
    factor: u32,
    /// The option with which the user raises the budget.
    option: Option<&'static str>,
}

impl Budget {
    /// The budget of a scenario, and of a line in a console.
    pub const RUN: Self = Self::new(50_000_000, 1 << 30);
    /// The budget of a learner's session, of which many are marked at once.
    pub const LESSON: Self = Self::new(250_000, 64 << 20);
    /// The budget of a command that runs ahead of time, which no run pays for.
    pub(crate) const PREVIEW: Self = Self::new(500, 1 << 20);
    const UNLIMITED: Self = Self::new(u64::MAX, u64::MAX);

    /// A budget of so many steps of work and so much memory.
    pub const fn new(steps: u64, memory_bytes: u64) -> Self {
        Self {
            steps,
            memory_bytes,
            factor: 1,
            option: None,
        }
    }

    /// Multiplies the work and the memory by a factor.
    #[must_use]
    pub const fn times(self, factor: u32) -> Self {
        Self {
            factor: self.factor.saturating_mul(factor),
            ..self
        }
    }

    /// Sets the name of the program's option that takes the factor, so that messages can name it.
    #[must_use]
    pub const fn raised_by(self, option: &'static str) -> Self {
        Self {
            option: Some(option),
            ..self
        }
    }

    /// [`Self::LESSON`], raised as this one is.
    #[must_use]
    pub const fn for_lesson(self) -> Self {
        Self {
            factor: self.factor,
            option: self.option,
            ..Self::LESSON
        }
    }

    /// The steps of work.
    pub const fn steps(self) -> u64 {
        self.steps.saturating_mul(self.factor as u64)
    }

    /// The memory.
    pub const fn memory_bytes(self) -> u64 {
        self.memory_bytes.saturating_mul(self.factor as u64)
    }

    /// The end of a message that says how to raise the budget. Empty if a user cannot.
    pub(crate) fn remedy(self) -> String {
        let Some(option) = self.option else {
            return String::new();
        };
        let factor = self.factor.saturating_mul(10);
        format!("; `{option} {factor}` allows ten times as much")
    }
}

/// A part of a budget.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BudgetPart {
    Work,
    Memory,
}

impl BudgetPart {
    /// Why a command stops.
    pub(crate) const fn reason(self) -> &'static str {
        match self {
            Self::Work => "stopped: the run is over its budget of work",
            Self::Memory => "stopped: the run is over its budget of memory",
        }
    }
}

/// An amount of work and memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Expense {
    /// In bytes of text: see [`BYTES_PER_STEP`].
    work_bytes: u64,
    memory_bytes: u64,
}

impl Expense {
    pub(crate) const fn steps(count: u64) -> Self {
        Self::work(count.saturating_mul(BYTES_PER_STEP))
    }

    /// As much work as this many bytes of text.
    pub(crate) const fn work(work_bytes: u64) -> Self {
        Self {
            work_bytes,
            memory_bytes: 0,
        }
    }

    /// A text that is made and used up.
    pub(crate) const fn passing(bytes: u64) -> Self {
        if bytes > PASSING_BYTES_MAX {
            Self::kept(bytes)
        } else {
            Self::work(bytes)
        }
    }

    /// A text that stays, in a file, a log or the swarm. It is not refunded.
    pub(crate) const fn kept(bytes: u64) -> Self {
        Self {
            work_bytes: bytes,
            memory_bytes: bytes,
        }
    }

    /// Only memory.
    pub(crate) const fn memory(memory_bytes: u64) -> Self {
        Self {
            work_bytes: 0,
            memory_bytes,
        }
    }

    pub(crate) const fn add(&mut self, other: Self) {
        self.work_bytes = self.work_bytes.saturating_add(other.work_bytes);
        self.memory_bytes = self.memory_bytes.saturating_add(other.memory_bytes);
    }

    const fn saturating_sub(self, other: Self) -> Self {
        Self {
            work_bytes: self.work_bytes.saturating_sub(other.work_bytes),
            memory_bytes: self.memory_bytes.saturating_sub(other.memory_bytes),
        }
    }

    /// The part in which this amount is above a limit.
    const fn exceeded_part(self, limit: Self) -> Option<BudgetPart> {
        if self.memory_bytes > limit.memory_bytes {
            Some(BudgetPart::Memory)
        } else if self.work_bytes > limit.work_bytes {
            Some(BudgetPart::Work)
        } else {
            None
        }
    }
}

/// What a run has used of its budget.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Meter {
    budget: Budget,
    spent: Expense,
    /// The part of `spent` that no longer counts.
    forgiven: Expense,
    /// The memory of the objects that exist, or that have just been asked for.
    held_bytes: u64,
    /// Once a part is used up, it stays so.
    exceeded: Option<BudgetPart>,
}

impl Default for Meter {
    /// Without a limit.
    fn default() -> Self {
        Self::new(Budget::UNLIMITED)
    }
}

impl Meter {
    pub(crate) fn new(budget: Budget) -> Self {
        Self {
            budget,
            spent: Expense::default(),
            forgiven: Expense::default(),
            held_bytes: 0,
            exceeded: None,
        }
    }

    pub(crate) const fn budget(&self) -> Budget {
        self.budget
    }

    pub(crate) const fn exceeded(&self) -> Option<BudgetPart> {
        self.exceeded
    }

    /// What the run has spent since its start.
    pub(crate) const fn spent(&self) -> Expense {
        self.spent
    }

    /// The work since the meter was at an earlier amount.
    pub(crate) const fn work_bytes_since(&self, earlier: Expense) -> u64 {
        self.spent.saturating_sub(earlier).work_bytes
    }

    const fn limit(&self) -> Expense {
        let mut limit = Expense::steps(self.budget.steps());
        limit.memory_bytes = self.budget.memory_bytes();
        limit
    }

    const fn used(&self) -> Expense {
        let mut used = self.spent.saturating_sub(self.forgiven);
        used.add(Expense::memory(self.held_bytes));
        used
    }

    pub(crate) const fn left(&self) -> Expense {
        self.limit().saturating_sub(self.used())
    }

    /// Counts an expense. False if the budget is exceeded.
    pub(crate) fn spend(&mut self, expense: Expense) -> bool {
        self.spent.add(expense);
        self.exceeded = self.exceeded.or(self.used().exceeded_part(self.limit()));
        self.exceeded.is_none()
    }

    /// Sets the memory of the objects that exist.
    pub(crate) const fn hold(&mut self, bytes: u64) {
        self.held_bytes = bytes;
    }

    /// Asks for objects that are yet to be made, all in one event. False if the budget is exceeded.
    pub(crate) fn admit(&mut self, count: u64) -> bool {
        self.held_bytes = self
            .held_bytes
            .saturating_add(count.saturating_mul(OBJECT_BYTES));
        self.spend(Expense::default())
    }

    /// Whether [`Self::forgive`] would give back more than a tenth of the budget.
    pub(crate) const fn is_worth_forgiving(&self) -> bool {
        let limit = self.limit();
        let spent = self.spent.saturating_sub(self.forgiven);
        spent.work_bytes > limit.work_bytes / 10 || spent.memory_bytes > limit.memory_bytes / 10
    }

    /// Stops counting what was spent up to an amount.
    pub(crate) const fn forgive(&mut self, spent: Expense) {
        self.forgiven = spent;
    }
}

/// What is left of a budget for one step of a script. Loops within the step pay here, and end when
/// they cannot.
#[derive(Debug)]
pub(crate) struct Allowance {
    left: Expense,
    spent: Cell<Expense>,
    /// A fixed limit that the step has met.
    refusal: Cell<Option<&'static str>>,
}

impl Allowance {
    pub(crate) fn new(left: Expense) -> Self {
        Self {
            left,
            spent: Cell::default(),
            refusal: Cell::new(None),
        }
    }

    /// Counts an expense. False if the step has to stop; its results then do not count.
    pub(crate) fn spend(&self, expense: Expense) -> bool {
        let mut spent = self.spent.get();
        spent.add(expense);
        self.spent.set(spent);
        self.can_continue()
    }

    /// Pays for comparing each of `count` things with each of `other_count` things.
    pub(crate) fn spend_product(&self, count: usize, other_count: usize) -> bool {
        let comparisons = (count as u64).saturating_mul(other_count as u64);
        self.spend(Expense::work(comparisons / COMPARISONS_PER_BYTE))
    }

    /// Whether the step may go on with a text of this size, which is paid for later.
    pub(crate) fn fits(&self, bytes: usize) -> bool {
        if bytes > TEXT_BYTES_MAX {
            self.refuse("stopped: a program reads or writes more than 16 MiB");
        }
        self.can_continue()
    }

    /// Stops the step at a fixed limit. The first reason is kept.
    pub(crate) fn refuse(&self, reason: &'static str) {
        self.refusal.set(self.refusal.get().or(Some(reason)));
    }

    /// Whether the step may go on.
    pub(crate) fn can_continue(&self) -> bool {
        self.reason().is_none()
    }

    /// Why the step has to stop, if it does.
    pub(crate) fn reason(&self) -> Option<&'static str> {
        let part = self.spent.get().exceeded_part(self.left);
        part.map(BudgetPart::reason).or(self.refusal.get())
    }

    pub(crate) fn spent(&self) -> Expense {
        self.spent.get()
    }
}
