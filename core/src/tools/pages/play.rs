//! Runs all blocks of a page unattended, within the work and memory budget of a scenario, and
//! reports which ones fail.

use super::call::WrittenCall;
use super::compare::first_line;
use super::marks::{LineApproach, LineMarks, value_key};
use super::waits::TYPING_NS;
use super::{
    BlockFailure, BlockRun, CommandContext, MarkdownPage, PageBlock, PageFile, PageRepair,
    PageRepairKind, PageStep, TypedCommand, printed,
};
use crate::base::budget::{Expense, Meter};
use crate::base::collections::BTreeMap;
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::Failure;
use crate::run::console::{CallerRequest, Console};
use crate::run::report::problems::{self, Problem};
use crate::run::simulation::{FailedLine, OVERTIME_NS, excess_of};
use crate::shell::{COMMAND_BYTES_MAX, quoted};
use crate::state::message::{Message, page};

/// Gives a console the files that a line reads, or says why it cannot.
pub(super) type LineFileLoader<'f> = &'f mut dyn FnMut(&mut Console, &str) -> Result<(), String>;

/// What a run does about the steps that a page leaves out.
#[derive(Clone, Copy)]
pub(super) enum RepairPolicy {
    /// The run only records them.
    Offered,
    /// The run takes them. It lets machines join only from the block with this index on.
    Taken { joins_from: usize },
}

impl MarkdownPage {
    /// Runs each block in `console`, which must be at the start of the page's scenario. `bring` is
    /// called before each command to provide its files. All blocks share the budget of the console.
    pub fn play(&self, console: &mut Console, bring: LineFileLoader<'_>) -> Vec<BlockRun> {
        PagePlayer::new(console, bring, RepairPolicy::Offered).play(self)
    }

    /// Like [`Self::play`], but applies each [`PageRepair`], and uses the first value for each
    /// unfilled placeholder.
    pub fn play_with_repairs(
        &self,
        console: &mut Console,
        bring: LineFileLoader<'_>,
    ) -> Vec<BlockRun> {
        PagePlayer::new(console, bring, RepairPolicy::Taken { joins_from: 0 }).play(self)
    }
}

pub(super) struct PagePlayer<'p> {
    console: &'p mut Console,
    bring: LineFileLoader<'p>,
    policy: RepairPolicy,
    /// Counts all work for the page, including work outside of the simulation and work that `undo`
    /// reverts.
    meter: Meter,
    /// The simulation's own count of work when it was last added to `meter`.
    paid: Expense,
    /// The known messages about containers whose commands are not simulated. Only a new message
    /// fails a block.
    gaps: Vec<String>,
    /// The number of failed commands that have been searched for steps of the cluster's scenario.
    failed_count: usize,
    /// The values that the placeholders of the page have had so far.
    remembered: BTreeMap<String, String>,
    /// The index of the current block.
    index: usize,
    /// The result of the current block.
    run: BlockRun,
    /// What has been done for the current command, as the mark that would repeat it.
    marks: LineMarks,
    /// The time that usually passes before the next line, and the time that has passed.
    usual_ns: u64,
    waited_ns: u64,
}

impl<'p> PagePlayer<'p> {
    pub(super) fn new(
        console: &'p mut Console,
        bring: LineFileLoader<'p>,
        policy: RepairPolicy,
    ) -> Self {
        Self {
            meter: Meter::new(console.simulation().budget()),
            console,
            bring,
            policy,
            paid: Expense::default(),
            gaps: Vec::new(),
            failed_count: 0,
            remembered: BTreeMap::new(),
            index: 0,
            run: BlockRun::default(),
            marks: LineMarks::default(),
            usual_ns: 0,
            waited_ns: 0,
        }
    }

    pub(super) fn play(mut self, page: &MarkdownPage) -> Vec<BlockRun> {
        self.console.state_mut().simulation.treat_lines_as_steps();
        self.console.state_mut().skip_to(SimTime(page.begins_ns));
        let mut runs = Vec::new();
        for (index, block) in page.blocks.iter().enumerate() {
            let home = self.console.machine().to_owned();
            self.index = index;
            let result = self.block(block);
            self.note(result);
            if self.run.has_moved {
                self.console.type_line(&format!("on {}", quoted(&home)));
            }
            if !self.is_over_budget() {
                let result = self.pause(block, index + 1 == page.blocks.len());
                self.note(result);
            }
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

    /// Records the first failure of the current block. An exceeded budget replaces an earlier
    /// failure.
    fn note(&mut self, result: Result<(), BlockFailure>) {
        if self.run.failure.is_none() || matches!(result, Err(BlockFailure::OverBudget(_))) {
            self.run.failure = result.err();
        }
    }

    /// Simulates the pause after a block. After the last block, also runs a copy until it is idle,
    /// for at most `OVERTIME_NS`, to find remaining problems.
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
        let failed = simulation.failed_lines();
        let new = failed
            .iter()
            .skip(std::mem::replace(&mut self.failed_count, failed.len()));
        for step in new.filter(|it| it.line.is_some()) {
            let problem = Problem::Line(FailedLine::clone(step));
            let why = format!("in the cluster of the page, {problem}");
            if problem.is_mistake() {
                return Err(BlockFailure::Impossible(why));
            }
            self.run.warnings.push(why);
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

    fn block(&mut self, marked: &PageBlock) -> Result<(), BlockFailure> {
        if let Some(node) = marked.node.as_ref().filter(|_| marked.is_placed()) {
            self.move_to(node)?;
        }
        if let Some(name) = &marked.file {
            return self.write(name, marked.extended_file.as_ref().unwrap_or(&marked.text));
        }
        // This copy collects the values that are chosen on the way.
        let (mut block, mut has_failed) = (marked.clone(), false);
        for (index, context) in marked.contexts.iter().enumerate() {
            self.marks = LineMarks::of_line(context.line);
            self.usual_ns = if index == 0 { 0 } else { TYPING_NS };
            let mut typed = None;
            let result = self.command(&mut block, index, &mut typed);
            self.marks.approach = self.take_approach();
            let mut marks = std::mem::take(&mut self.marks);
            marks
                .values
                .retain(|key, _| !marked.values.contains_key(key));
            // In a block marked `fails`, following a log counts as the failure, because version 0.3
            // required that setting if the log was quiet.
            let fails = typed.is_some()
                && (self.console.has_failed() || self.console.ending().was_followed);
            self.run.lines.push((marks, typed));
            result?;
            has_failed |= fails && !context.is_added;
            if context.fails && !fails {
                self.note(Err(BlockFailure::Succeeds));
            }
        }
        if block.fails && !has_failed {
            return Err(BlockFailure::Succeeds);
        }
        Ok(())
    }

    /// Runs the command at `index`, and sets `typed` to its line. An error ends the block.
    fn command(
        &mut self,
        block: &mut PageBlock,
        index: usize,
        typed: &mut Option<String>,
    ) -> Result<(), BlockFailure> {
        let context = block.contexts[index].clone();
        let takes_offers = !block.fails && !block.is_exact && context.error.is_none();
        self.wait(context.delay_ns)?;
        if context.needs_nodes && takes_offers {
            self.offer(PageRepair::joins(self.console), &mut String::new())?;
        }
        let written = block.written(index);
        let call = WrittenCall::of(&written);
        let mut step = match self.prepare(block, index) {
            Err(BlockFailure::Unfilled(_)) if call.is_about_machines() => {
                if call.logs_in() {
                    self.warn(&[page::not_logged_in(
                        first_line(&written),
                        self.console.machine(),
                    )]);
                } else {
                    self.run.excused.push(written);
                }
                return Ok(());
            }
            step => step?,
        };
        self.go_to(&step, block)?;
        self.warn(&step.warnings);
        if context.is_added {
            return self.type_added(step.line);
        }
        // Look twice, because a swarm that a repair has just created lacks the node that the line
        // names.
        for _ in (0..2).filter(|_| takes_offers) {
            let mut repairs = PageRepair::of_line(self.console, step.machine(), &step.line);
            repairs.retain(|it| it.file.is_none());
            self.offer(repairs, &mut step.line)?;
        }
        self.provide_files(&step, block.is_exact)?;
        if takes_offers {
            let mut repairs = PageRepair::of_line(self.console, step.machine(), &step.line);
            repairs.retain(|it| it.file.is_some());
            self.offer(repairs, &mut step.line)?;
        }
        self.type_line(typed.insert(step.line.clone()))?;
        let output = self.run.commands.last().map_or("", |it| &it.text);
        self.warn(&block.compare(index, self.console, output));
        if !(call.is_about_machines() && self.console.has_failed()) {
            let result = self.judge(step.line, block, &context);
            self.note(result);
        } else if !call.logs_in() && !block.fails {
            self.run.excused.push(step.line);
        }
        Ok(())
    }

    fn warn(&mut self, warnings: &[Message]) {
        for warning in warnings.iter().map(Message::to_string) {
            if !self.run.warnings.contains(&warning) {
                self.run.warnings.push(warning);
            }
        }
    }

    /// Returns an error if the last command has failed, and the page does not expect that.
    fn judge(
        &mut self,
        line: String,
        block: &PageBlock,
        context: &CommandContext,
    ) -> Result<(), BlockFailure> {
        let output = self.run.commands.last().map_or("", |it| &it.text);
        let error = context.error.as_deref().filter(|_| !block.is_exact);
        match self.console.failure() {
            Some((Failure::NotSimulated, why)) => Err(BlockFailure::NotSimulated(why.to_owned())),
            Some(_) if block.fails || context.fails => Ok(()),
            Some(_) if error.is_some_and(|it| printed::has_error(output, it)) => {
                (self.run.fails_as_printed, self.marks.fails) = (true, true);
                Ok(())
            }
            Some(_) => Err(BlockFailure::Fails(line)),
            None => Ok(()),
        }
    }

    /// Determines the machine and the placeholder values of a command. A chosen value applies to
    /// the rest of the block.
    fn prepare(&mut self, block: &mut PageBlock, index: usize) -> Result<PageStep, BlockFailure> {
        loop {
            let mut expense = Expense::default();
            block.earlier_values = std::mem::take(&mut self.remembered);
            let mut step = block.metered_step(index, self.console, &mut expense);
            self.remembered = std::mem::take(&mut block.earlier_values);
            self.pay(expense)?;
            self.wait(u64::from(step.wait_seconds) * SECOND)?;
            self.run.waited_seconds += step.wait_seconds;
            let pieces = block.commands[index]
                .iter()
                .filter(|it| it.placeholder.is_some());
            let given = pieces.filter_map(|it| Some((&it.text, block.value(index, &it.text)?)));
            let values = given.chain(step.filled.iter().map(|(name, value)| (name, value)));
            self.marks.values = values
                .map(|(name, value)| (value_key(name), value.clone()))
                .collect();
            let Some(open) = step.open.take() else {
                self.run.filled.extend(step.filled.iter().cloned());
                block.values.extend(std::mem::take(&mut step.kept));
                self.remembered.extend(std::mem::take(&mut step.remembered));
                return Ok(step);
            };
            // A login to some machine would move all later commands there.
            let may_choose = !block.is_exact && !WrittenCall::of(&block.written(index)).logs_in();
            let first = step.choices.into_iter().next().filter(|_| may_choose);
            self.run
                .chosen
                .extend(first.iter().map(|it| (open.text.clone(), it.value.clone())));
            match (first, self.policy) {
                (Some(first), RepairPolicy::Taken { .. }) => {
                    block.values.insert(open.text, first.value)
                }
                _ => {
                    self.marks
                        .values
                        .insert(value_key(&open.text), String::new());
                    return Err(BlockFailure::Unfilled(open.text));
                }
            };
        }
    }

    fn wait(&mut self, duration_ns: u64) -> Result<(), BlockFailure> {
        if duration_ns == 0 {
            return Ok(());
        }
        let moment = self.console.simulation().moment().time + duration_ns;
        self.console.state_mut().skip_to(moment);
        self.waited_ns += duration_ns;
        self.pay(Expense::default())
    }

    /// Returns what has happened since the last line, for the mark of the next one.
    fn take_approach(&mut self) -> LineApproach {
        let (usual_ns, waited_ns) = (
            std::mem::take(&mut self.usual_ns),
            std::mem::take(&mut self.waited_ns),
        );
        LineApproach {
            wait_ns: (waited_ns != usual_ns).then_some(waited_ns),
            node: self.marks.approach.node.take(),
        }
    }

    fn go_to(&mut self, step: &PageStep, block: &PageBlock) -> Result<(), BlockFailure> {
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
            self.type_added("exit".to_owned())?;
        }
        if let Some(node) = &step.node {
            self.move_to(node)?;
            self.marks.approach.node = (!block.is_placed()).then(|| node.clone());
        }
        if self.run.nodes.last().is_none_or(|it| it != step.machine()) {
            self.run.nodes.push(step.machine().to_owned());
        }
        Ok(())
    }

    fn move_to(&mut self, node: &str) -> Result<(), BlockFailure> {
        self.run.has_moved = true;
        let answer = self.console.type_line(&format!("on {}", quoted(node)));
        match answer.exit_code {
            0 => Ok(()),
            _ => Err(BlockFailure::Impossible(answer.text)),
        }
    }

    /// Writes the files that a command reads. A file that the page has printed before comes first,
    /// then one that the caller has, and then one that the page prints under or after the command.
    fn provide_files(&mut self, step: &PageStep, is_marked: bool) -> Result<(), BlockFailure> {
        let write = |player: &mut Self, file: &PageFile| {
            player.marks.files.push((file.name.clone(), None));
            player
                .run
                .shown_files
                .extend((!is_marked).then(|| file.name.clone()));
            player.write(&file.name, &file.text)
        };
        for file in &step.carried {
            write(self, file)?;
        }
        (self.bring)(self.console, &step.line).map_err(BlockFailure::Impossible)?;
        if let Some(file) = step
            .file
            .as_ref()
            .filter(|it| self.console.read_file(&it.name).is_none())
        {
            write(self, file)?;
            // The file may name others.
            (self.bring)(self.console, &step.line).map_err(BlockFailure::Impossible)?;
        }
        Ok(())
    }

    /// Records the steps that the page leaves out, and runs those that the policy takes. That may
    /// replace `line`.
    fn offer(&mut self, repairs: Vec<PageRepair>, line: &mut String) -> Result<(), BlockFailure> {
        for repair in repairs {
            if !self.run.repairs.contains(&repair) {
                self.run.repairs.push(repair.clone());
            }
            match self.policy {
                RepairPolicy::Taken { joins_from }
                    if repair.kind != PageRepairKind::Join || joins_from <= self.index => {}
                _ => continue,
            }
            if let Some(file) = repair.file {
                self.marks
                    .files
                    .push((file.name.clone(), Some(file.text.clone())));
                self.write(&file.name, &file.text)?;
            }
            for line in repair.lines {
                self.type_added(line)?;
            }
            if let Some(replacement) = repair.replacement {
                *line = replacement;
            }
        }
        Ok(())
    }

    /// Types a line that the page does not show. The block ends if that fails.
    fn type_added(&mut self, line: String) -> Result<(), BlockFailure> {
        let approach = self.take_approach();
        self.marks.added.push((approach, line.clone()));
        self.type_line(&line)?;
        // `exit` returns the code of the last command in the container, which has been judged
        // already.
        if line == "exit" {
            return Ok(());
        }
        self.judge(line, &PageBlock::default(), &CommandContext::default())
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
        // Make all lines share one budget. Repeat that for every line, because `seed` starts a new
        // simulation.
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
