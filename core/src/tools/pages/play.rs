//! Runs all blocks of a page unattended, within the work and memory budget of a scenario, and reports which ones fail.

use super::call::WrittenCall;
use super::{
    BlockFailure, BlockRun, CommandContext, MarkdownPage, PageBlock, PageRepair, PageStep,
    TypedCommand, members, printed,
};
use crate::base::budget::{Expense, Meter};
use crate::base::time::SimTime;
use crate::docker::cli::Failure;
use crate::run::console::{CallerRequest, Console};
use crate::run::report::problems::{self, Problem};
use crate::run::simulation::{OVERTIME_NS, excess_of};
use crate::shell::{COMMAND_BYTES_MAX, quoted};
use crate::state::model::NodeRole;

/// Gives a console the files that a line reads, or says why it cannot.
type BringFiles<'f> = &'f mut dyn FnMut(&mut Console, &str) -> Result<(), String>;

impl MarkdownPage {
    /// Runs each block in `console`, which must be at the start of the page's scenario. `bring` is called before each
    /// command to provide its files. All blocks share the budget of the console.
    pub fn play(&self, console: &mut Console, bring: BringFiles<'_>) -> Vec<BlockRun> {
        PagePlayer::new(console, bring, false).play(self)
    }

    /// Like [`Self::play`], but applies each [`PageRepair`], and uses the first value for each unfilled placeholder.
    pub fn play_with_repairs(&self, console: &mut Console, bring: BringFiles<'_>) -> Vec<BlockRun> {
        PagePlayer::new(console, bring, true).play(self)
    }
}

struct PagePlayer<'p> {
    console: &'p mut Console,
    bring: BringFiles<'p>,
    takes_repairs: bool,
    /// Counts all work for the page, including work outside of the simulation and work that `undo` reverts.
    meter: Meter,
    /// The simulation's own count of work when it was last added to `meter`.
    paid: Expense,
    /// The known messages about containers whose commands are not simulated. Only a new message fails a block.
    gaps: Vec<String>,
    /// The result of the current block.
    run: BlockRun,
}

impl<'p> PagePlayer<'p> {
    fn new(console: &'p mut Console, bring: BringFiles<'p>, takes_repairs: bool) -> Self {
        Self {
            meter: Meter::new(console.simulation().budget()),
            console,
            bring,
            takes_repairs,
            paid: Expense::default(),
            gaps: Vec::new(),
            run: BlockRun::default(),
        }
    }

    fn play(mut self, page: &MarkdownPage) -> Vec<BlockRun> {
        self.console.state_mut().simulation.treat_lines_as_steps();
        self.console.state_mut().skip_to(SimTime(page.begins_ns));
        let mut runs = Vec::new();
        for (index, block) in page.blocks.iter().enumerate() {
            let (home, mut is_away) = (self.console.machine().to_owned(), false);
            let result = self.block(block.clone(), &mut is_away);
            self.note(result);
            if is_away {
                self.console.type_line(&format!("on {}", quoted(&home)));
            }
            if !self.is_over_budget() {
                let result = self.pause(block, index + 1 == page.blocks.len());
                self.note(result);
            }
            self.run.warnings.dedup();
            let is_over = self.is_over_budget();
            runs.push(std::mem::take(&mut self.run));
            if is_over {
                break;
            }
        }
        self.run.failure = Some(BlockFailure::NotReached);
        runs.resize(page.blocks.len(), self.run);
        runs
    }

    const fn is_over_budget(&self) -> bool {
        matches!(self.run.failure, Some(BlockFailure::OverBudget(_)))
    }

    /// Records the first failure of the current block. An exceeded budget replaces an earlier failure.
    fn note(&mut self, result: Result<(), BlockFailure>) {
        if self.run.failure.is_none() || matches!(result, Err(BlockFailure::OverBudget(_))) {
            self.run.failure = result.err();
        }
    }

    /// Simulates the pause after a block. After the last block, also runs a copy until it is idle, for at most
    /// `OVERTIME_NS`, to find remaining problems.
    fn pause(&mut self, block: &PageBlock, is_last: bool) -> Result<(), BlockFailure> {
        let next = self.console.simulation().moment().time + block.pause_ns;
        self.console.state_mut().skip_to(next);
        self.pay(Expense::default())?;
        let mut copy = is_last.then(|| self.console.clone());
        if let Some(copy) = &mut copy {
            copy.state_mut().skip_until_quiet(next + OVERTIME_NS);
        }
        let simulation = copy.as_ref().unwrap_or(self.console).simulation();
        if let Some((_, why)) = simulation.over_budget() {
            return Err(BlockFailure::OverBudget(why));
        }
        if is_last {
            let lacking = problems::of_unconverged(simulation)
                .into_iter()
                .filter(|it| matches!(it, Problem::Short(_) | Problem::Loop(_)));
            self.run
                .warnings
                .extend(lacking.map(|it| format!("at the end of the page, {it}")));
        }
        if is_last && let Some(why) = simulation.swarm().kernel.untried_changes().pop() {
            return Err(BlockFailure::Impossible(why));
        }
        let gaps: Vec<String> = problems::of_containers(simulation)
            .iter()
            .map(ToString::to_string)
            .collect();
        let new = gaps.iter().find(|it| !self.gaps.contains(it)).cloned();
        self.gaps = gaps;
        new.map_or(Ok(()), |why| Err(BlockFailure::NotSimulated(why)))
    }

    fn pay(&mut self, mut expense: Expense) -> Result<(), BlockFailure> {
        let simulation = self.console.simulation();
        let meter = &simulation.swarm().kernel.meter;
        expense.add(Expense::work(meter.work_bytes_since(self.paid)));
        self.paid = meter.spent();
        self.meter.spend(expense);
        match excess_of(meter).or_else(|| excess_of(&self.meter)) {
            Some(limit) => Err(BlockFailure::OverBudget(format!(
                "{limit}{}",
                meter.budget().remedy()
            ))),
            None => Ok(()),
        }
    }

    fn block(&mut self, mut block: PageBlock, is_away: &mut bool) -> Result<(), BlockFailure> {
        let mut has_failed = false;
        for index in 0..block.commands.len().max(1) {
            let context = block.contexts.get(index).cloned().unwrap_or_default();
            let should_work = !block.fails && context.error.is_none();
            if context.needs_nodes && should_work {
                self.offer(PageRepair::joins(self.console), &mut String::new())?;
            }
            let mut step = self.prepare(&mut block, index)?;
            *is_away |= step.node.is_some();
            self.go_to(&step)?;
            self.warn_of_changes(&context, &step);
            if let Some(name) = &block.file {
                self.write(name, block.extended_file.as_ref().unwrap_or(&block.text))?;
                break;
            }
            (self.bring)(self.console, &step.line).map_err(BlockFailure::Impossible)?;
            if let Some(file) = step
                .file
                .as_ref()
                .filter(|it| self.console.read_file(&it.name).is_none())
            {
                self.write(&file.name, &file.text)?;
                self.run.shown_files.push(file.name.clone());
            }
            if should_work {
                self.offer(
                    PageRepair::of_line(self.console, step.machine(), &step.line),
                    &mut step.line,
                )?;
                if self.takes_repairs {
                    // Look for repairs again, because a swarm that a repair has just created lacks the node that the
                    // line names.
                    self.offer(
                        PageRepair::of_line(self.console, step.machine(), &step.line),
                        &mut step.line,
                    )?;
                }
            }
            self.type_line(&step.line)?;
            // In a block marked `fails`, following a log counts as the failure, because version 0.3 required that
            // setting if the log was quiet.
            has_failed |= self.console.has_failed() || self.console.ending().was_followed;
            let result = self.judge(step.line, block.fails, context.error.as_deref());
            self.note(result);
        }
        if block.fails && !has_failed {
            return Err(BlockFailure::Succeeds);
        }
        Ok(())
    }

    /// Warns if a command ran on another machine or with another address than the page says, since it would fail as
    /// written.
    fn warn_of_changes(&mut self, context: &CommandContext, step: &PageStep) {
        if let Some(named) = context.node.as_ref().or(context.stated_node.as_ref())
            && named != step.machine()
            && members::role(self.console, named) != Some(NodeRole::Manager)
            && WrittenCall::of(&step.line).needs_manager()
        {
            self.run.warnings.push(format!("{named} is not a manager and would refuse a command of this block, so it ran on {}", step.machine()));
        }
        if let Some((written, used)) = step
            .filled
            .iter()
            .find(|(it, _)| context.stray_address.as_ref() == Some(it))
        {
            self.run.warnings.push(format!(
                "no machine has the address {written}, so the block joined {used}"
            ));
        }
    }

    /// Compares the result of the last command with what the page expects.
    fn judge(
        &mut self,
        line: String,
        may_fail: bool,
        error: Option<&str>,
    ) -> Result<(), BlockFailure> {
        let output = self.run.commands.last().map_or("", |it| &it.text);
        match self.console.failure() {
            Some((Failure::NotSimulated, why)) => Err(BlockFailure::NotSimulated(why.to_owned())),
            Some(_) if !may_fail && error.is_some_and(|it| printed::has_error(output, it)) => {
                self.run.fails_as_printed = true;
                Ok(())
            }
            Some(_) if !may_fail => Err(BlockFailure::Fails(line)),
            None if error.is_some_and(|it| !printed::has_error(output, it)) => {
                self.run
                    .warnings
                    .push("the page prints an error under a command that has succeeded".to_owned());
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Determines the machine and the placeholder values of a command. A chosen value applies to the rest of the block.
    fn prepare(&mut self, block: &mut PageBlock, index: usize) -> Result<PageStep, BlockFailure> {
        loop {
            let mut expense = Expense::default();
            let mut step = block.metered_step(index, self.console, &mut expense);
            self.pay(expense)?;
            if step.wait_seconds > 0 {
                self.type_line(&format!("sleep {}", step.wait_seconds))?;
                self.run.waited_seconds += step.wait_seconds;
            }
            let Some(open) = step.open.take() else {
                self.run.filled.extend(step.filled.iter().cloned());
                block.values.extend(std::mem::take(&mut step.kept));
                return Ok(step);
            };
            let first = step.choices.into_iter().next().map(|it| it.value);
            self.run
                .chosen
                .extend(first.clone().map(|it| (open.text.clone(), it)));
            match first.filter(|_| self.takes_repairs) {
                Some(value) => block.values.insert(open.text, value),
                None => return Err(BlockFailure::Unfilled(open.text)),
            };
        }
    }

    fn go_to(&mut self, step: &PageStep) -> Result<(), BlockFailure> {
        let impossible = |why: &str| Err(BlockFailure::Impossible(why.to_owned()));
        if step.line.len() > COMMAND_BYTES_MAX {
            return impossible(&format!(
                "a command is over the limit of {} MiB",
                COMMAND_BYTES_MAX >> 20
            ));
        } else if step.lacks_container {
            return impossible(
                "the prompt is that of a container, but no shell is open in one; see the last `docker exec` or `docker run`",
            );
        }
        if step.leaves_container {
            self.type_line("exit")?;
        }
        if let Some(node) = &step.node {
            let answer = self.console.type_line(&format!("on {}", quoted(node)));
            if answer.exit_code != 0 {
                return impossible(&answer.text);
            }
        }
        if self.run.nodes.last().is_none_or(|it| it != step.machine()) {
            self.run.nodes.push(step.machine().to_owned());
        }
        self.run.has_moved |= step.node.is_some();
        Ok(())
    }

    /// Records the steps that the page leaves out. With `takes_repairs`, also runs them, which may replace `line`.
    fn offer(&mut self, repairs: Vec<PageRepair>, line: &mut String) -> Result<(), BlockFailure> {
        for repair in repairs {
            if !self.run.repairs.contains(&repair) {
                self.run.repairs.push(repair.clone());
            }
            if !self.takes_repairs {
                continue;
            }
            if let Some(file) = &repair.file {
                self.write(&file.name, &file.text)?;
            }
            for line in repair.lines {
                self.type_line(&line)?;
                self.judge(line, false, None)?;
            }
            if let Some(replacement) = repair.replacement {
                *line = replacement;
            }
        }
        Ok(())
    }

    fn write(&mut self, name: &str, text: &str) -> Result<(), BlockFailure> {
        if self.console.write_file(name, text) {
            return Ok(());
        }
        Err(BlockFailure::Impossible(format!(
            "{name:?} cannot be written; give it a plain name, on a machine that is up"
        )))
    }

    fn type_line(&mut self, line: &str) -> Result<(), BlockFailure> {
        // Make all lines share one budget. Repeat that for every line, because `seed` starts a new simulation.
        self.console.state_mut().simulation.treat_lines_as_steps();
        let (prompt, answer) = (self.console.prompt(), self.console.type_line(line));
        if answer.request.is_some_and(|it| it != CallerRequest::Exit) {
            return Err(BlockFailure::Impossible(
                "a page cannot `save` or `load`; mark the block with `skip`".to_owned(),
            ));
        }
        let mut expense = self.console.ending().script_expense;
        expense.add(Expense::memory((line.len() + answer.text.len()) as u64));
        self.run.commands.push(TypedCommand {
            prompt,
            line: line.to_owned(),
            text: answer.text,
        });
        match &self.console.ending().excess {
            Some(why) => Err(BlockFailure::OverBudget(why.clone())),
            None => self.pay(expense),
        }
    }
}
