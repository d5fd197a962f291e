//! Runs all blocks of a page unattended, within the work and memory budget of a scenario, and
//! reports which ones fail.

use super::call::WrittenCall;
use super::compare::first_line;
use super::marks::{AddedLine, LineApproach, LineMarks, MarkedFile, value_key};
use super::result::ReachedCommand;
use super::waits::usual_delay_ns;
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
use crate::run::simulation::{FailedLine, OVERTIME_NS, Simulation, excess_of};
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

impl RepairPolicy {
    fn takes(self, repair: &PageRepair, block_index: usize) -> bool {
        match self {
            Self::Offered => false,
            Self::Taken { joins_from } => {
                repair.kind != PageRepairKind::Join || joins_from <= block_index
            }
        }
    }
}

impl MarkdownPage {
    /// Runs each block in `console`, which must be at the start of the page's scenario.
    /// `load_files` is called before each command to provide its files. All blocks share the budget
    /// of the console.
    pub fn play(&self, console: &mut Console, load_files: LineFileLoader<'_>) -> Vec<BlockRun> {
        PagePlayer::new(console, load_files, RepairPolicy::Offered).play(self)
    }

    /// Like [`Self::play`], but applies each [`PageRepair`], and uses the first value for each
    /// unfilled placeholder.
    pub fn play_with_repairs(
        &self,
        console: &mut Console,
        load_files: LineFileLoader<'_>,
    ) -> Vec<BlockRun> {
        PagePlayer::new(console, load_files, RepairPolicy::Taken { joins_from: 0 }).play(self)
    }
}

/// Why a command fails its block.
enum PageCommandError {
    /// The command has run, and has failed unexpectedly. The next ones still run.
    WrongOutcome(BlockFailure),
    /// The block cannot go on.
    EndsBlock(BlockFailure),
}

impl From<BlockFailure> for PageCommandError {
    fn from(failure: BlockFailure) -> Self {
        Self::EndsBlock(failure)
    }
}

/// The problems of the simulation that earlier blocks have reported. A block gets only new ones.
#[derive(Default)]
struct ReportedProblems {
    /// The messages about containers whose commands are not simulated.
    gaps: Vec<String>,
    /// The number of failed commands that have been searched for steps of the cluster's scenario.
    failed_count: usize,
}

impl ReportedProblems {
    /// Reports the newly failed steps of the cluster's scenario. A mistake in one fails the block.
    fn check_scenario_steps(
        &mut self,
        simulation: &Simulation,
        warnings: &mut Vec<String>,
    ) -> Result<(), BlockFailure> {
        let failed = simulation.failed_lines();
        let newly_failed = failed.iter().skip(self.failed_count);
        self.failed_count = failed.len();

        for step in newly_failed.filter(|it| it.line.is_some()) {
            let problem = Problem::Line(FailedLine::clone(step));
            let why = format!("in the cluster of the page, {problem}");
            if problem.is_mistake() {
                return Err(BlockFailure::Impossible(why));
            }
            warnings.push(why);
        }
        Ok(())
    }

    /// Fails the block if a container has a command that is not simulated, and that is new.
    fn check_containers(&mut self, simulation: &Simulation) -> Result<(), BlockFailure> {
        let gaps: Vec<String> = problems::of_containers(simulation)
            .iter()
            .map(ToString::to_string)
            .collect();
        let new_gap = gaps.iter().find(|gap| !self.gaps.contains(gap)).cloned();
        self.gaps = gaps;

        match new_gap {
            Some(why) => Err(BlockFailure::NotSimulated(why)),
            None => Ok(()),
        }
    }
}

pub(super) struct PagePlayer<'p> {
    console: &'p mut Console,
    load_files: LineFileLoader<'p>,
    policy: RepairPolicy,
    /// Counts all work for the page, including work outside of the simulation and work that `undo`
    /// reverts.
    meter: Meter,
    /// The simulation's own count of work when it was last added to `meter`.
    paid: Expense,
    reported: ReportedProblems,
    /// The values that the placeholders of the page have had so far.
    earlier_values: BTreeMap<String, String>,
    block_index: usize,
    /// The result of the current block.
    run: BlockRun,
    /// What has been done for the current command, as the mark that would repeat it.
    marks: LineMarks,
    /// The line that was typed for the current command, once it has been.
    typed_line: Option<String>,
    /// The time that usually passes before the next line.
    usual_ns: u64,
    /// The time that has passed since the last line.
    waited_ns: u64,
}

impl<'p> PagePlayer<'p> {
    pub(super) fn new(
        console: &'p mut Console,
        load_files: LineFileLoader<'p>,
        policy: RepairPolicy,
    ) -> Self {
        Self {
            meter: Meter::new(console.simulation().budget()),
            console,
            load_files,
            policy,
            paid: Expense::default(),
            reported: ReportedProblems::default(),
            earlier_values: BTreeMap::new(),
            block_index: 0,
            run: BlockRun::default(),
            marks: LineMarks::default(),
            typed_line: None,
            usual_ns: 0,
            waited_ns: 0,
        }
    }

    /// Runs the blocks in order, and returns one result for each block of the page.
    pub(super) fn play(mut self, page: &MarkdownPage) -> Vec<BlockRun> {
        self.console.state_mut().simulation.treat_lines_as_steps();
        self.console.state_mut().skip_to(SimTime(page.begins_ns));

        let mut runs = Vec::new();
        for (index, block) in page.blocks.iter().enumerate() {
            self.block_index = index;
            self.run_block_and_return(block);
            if !self.is_over_budget() {
                let is_last = index + 1 == page.blocks.len();
                let result = self.pause(block, is_last);
                self.note_failure(result);
            }

            let is_over = self.is_over_budget();
            runs.push(std::mem::take(&mut self.run));
            if is_over {
                break;
            }
        }

        // If the budget has ended the loop early, the remaining blocks count as not reached.
        self.run.failure = Some(BlockFailure::NotReached);
        runs.resize(page.blocks.len(), self.run);
        runs
    }

    /// Runs a block and notes its failure. If the player has moved the console for the block, takes
    /// it back to the machine at which it was.
    fn run_block_and_return(&mut self, block: &PageBlock) {
        let home = self.console.machine().to_owned();
        let result = self.run_block(block);
        self.note_failure(result);
        if self.run.has_moved {
            self.console.type_line(&format!("on {}", quoted(&home)));
        }
    }

    const fn is_over_budget(&self) -> bool {
        matches!(self.run.failure, Some(BlockFailure::OverBudget(_)))
    }

    /// Records the first failure of the current block. An exceeded budget replaces an earlier
    /// failure.
    fn note_failure(&mut self, result: Result<(), BlockFailure>) {
        if self.run.failure.is_none() || matches!(result, Err(BlockFailure::OverBudget(_))) {
            self.run.failure = result.err();
        }
    }

    /// Simulates the pause after a block. After the last block, also runs a copy until it is idle,
    /// for at most `OVERTIME_NS`, to find remaining problems.
    fn pause(&mut self, block: &PageBlock, is_last: bool) -> Result<(), BlockFailure> {
        let pause_end = self.console.simulation().moment().time + block.pause_ns;
        self.console.state_mut().skip_to(pause_end);
        self.pay(Expense::default())?;

        let mut copy = is_last.then(|| self.console.clone());
        if let Some(copy) = &mut copy {
            copy.state_mut().skip_until_quiet(pause_end + OVERTIME_NS);
        }
        let simulation = copy.as_ref().unwrap_or(self.console).simulation();
        if let Some((_, why)) = simulation.over_budget() {
            return Err(BlockFailure::OverBudget(why));
        }

        let warnings = &mut self.run.warnings;
        if is_last {
            for problem in problems::of_unconverged(simulation) {
                if matches!(problem, Problem::Short(_) | Problem::Loop(_)) {
                    warnings.push(format!("at the end of the page, {problem}"));
                }
            }
        }

        self.reported.check_scenario_steps(simulation, warnings)?;
        if is_last && let Some(why) = simulation.swarm().kernel.untried_changes().pop() {
            return Err(BlockFailure::Impossible(why));
        }
        self.reported.check_containers(simulation)
    }

    /// Charges `expense`, and the simulation's work since the last call, to the page's budget.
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

    /// Writes the file or runs the commands of a block.
    fn run_block(&mut self, original: &PageBlock) -> Result<(), BlockFailure> {
        if original.has_chosen_machine()
            && let Some(node) = &original.node
        {
            self.move_to(node)?;
        }
        if let Some(name) = &original.file {
            return self.write(
                name,
                original.extended_file.as_ref().unwrap_or(&original.text),
            );
        }
        self.run_commands(original)
    }

    /// Runs the commands of a block. An error ends the block at once. A command with the wrong
    /// outcome is only noted, and the next ones still run.
    fn run_commands(&mut self, original: &PageBlock) -> Result<(), BlockFailure> {
        // This copy collects the values that are chosen on the way.
        let mut block = original.clone();
        let mut has_failed = false;
        for (index, context) in original.contexts.iter().enumerate() {
            let fails = self.run_and_record(&mut block, original, index)?;
            // A line that a mark adds is not the failure that the page means.
            has_failed |= fails && !context.is_added;
            if context.fails && !fails {
                self.note_failure(Err(BlockFailure::Succeeds));
            }
        }

        if block.fails && !has_failed {
            return Err(BlockFailure::Succeeds);
        }
        Ok(())
    }

    /// Runs the command at `index` of `block`, the working copy of `original`, and records it even
    /// if it ends the block. Returns whether it has failed as the mark `fails` demands.
    fn run_and_record(
        &mut self,
        block: &mut PageBlock,
        original: &PageBlock,
        index: usize,
    ) -> Result<bool, BlockFailure> {
        self.marks = LineMarks::of_line(original.contexts[index].line);
        self.usual_ns = usual_delay_ns(index);
        let result = self.run_command(block, index);
        let was_typed = self.typed_line.is_some();
        self.record_reached_command(original);

        match result {
            Ok(()) => {}
            Err(PageCommandError::WrongOutcome(failure)) => self.note_failure(Err(failure)),
            Err(PageCommandError::EndsBlock(failure)) => return Err(failure),
        }

        // Following a log counts as a failure, because version 0.3 required the mark `fails` if the
        // log was quiet.
        Ok(was_typed && (self.console.has_failed() || self.console.ending().was_followed))
    }

    /// Moves what has been done for the current command into the result, without the values that
    /// the marks of `block` give already.
    fn record_reached_command(&mut self, block: &PageBlock) {
        self.marks.approach = self.take_approach();
        let mut marks = std::mem::take(&mut self.marks);
        marks
            .values
            .retain(|key, _| !block.values.contains_key(key));
        self.run.reached.push(ReachedCommand {
            marks,
            typed_line: self.typed_line.take(),
        });
    }

    /// Runs the command at `index`, with the waits, moves, files and repairs that it needs.
    /// A failure that the page expects, or that is excused, is no error.
    fn run_command(&mut self, block: &mut PageBlock, index: usize) -> Result<(), PageCommandError> {
        let context = block.contexts[index].clone();
        self.wait(context.delay_ns)?;
        if context.needs_nodes && may_repair(block, &context) {
            // The command assumes that all machines have joined, which the page may have left out.
            self.offer(PageRepair::joins(self.console))?;
        }

        // A page is not at fault if it cannot log in to its author's machines, list them or show
        // their addresses.
        let written = block.written(index);
        let call = WrittenCall::parse(&written);
        let is_excusable = call.only_accesses_machines();

        let mut step = match self.wait_and_fill(block, index) {
            Err(BlockFailure::Unfilled(_)) if is_excusable => {
                self.excuse_unfilled(&call, written);
                return Ok(());
            }
            step => step?,
        };
        self.go_to(&step, block)?;
        self.warn(&step.warnings);
        if context.is_added {
            // The line comes from a mark, so the page prints nothing to compare it with.
            self.type_added(step.line)?;
            return Ok(());
        }

        self.provide_prerequisites(&mut step, block, &context)?;
        self.typed_line = Some(step.line.clone());
        self.type_line(&step.line)?;
        self.warn(&block.compare(index, self.console, self.last_output()));

        if is_excusable && self.console.has_failed() {
            self.excuse_failed(&call, step.line, block);
            return Ok(());
        }
        self.check_outcome(step.line, block, &context)
            .map_err(PageCommandError::WrongOutcome)
    }

    /// Writes the files that a step reads, and offers repairs for what it still lacks. A repair may
    /// replace the step's line.
    fn provide_prerequisites(
        &mut self,
        step: &mut PageStep,
        block: &PageBlock,
        context: &CommandContext,
    ) -> Result<(), BlockFailure> {
        if !may_repair(block, context) {
            return self.provide_files(step, block);
        }

        self.offer_swarm_repairs(step)?;
        // A file counts as missing only after those of the page and the caller have been written.
        self.provide_files(step, block)?;
        self.offer_missing_files(step)
    }

    /// Lists a failed command as excused, unless its block is meant to fail. A failed login gets a
    /// warning from [`PageBlock::compare`] instead.
    fn excuse_failed(&mut self, call: &WrittenCall, line: String, block: &PageBlock) {
        if !call.logs_in() && !block.fails {
            self.run.excused.push(line);
        }
    }

    /// Lists a command as excused that is skipped because a placeholder has no value. A login gets
    /// a warning instead, because later commands then run on another machine than the page says.
    fn excuse_unfilled(&mut self, call: &WrittenCall, written: String) {
        if call.logs_in() {
            let warning = page::not_logged_in(first_line(&written), self.console.machine());
            self.warn(&[warning]);
        } else {
            self.run.excused.push(written);
        }
    }

    fn offer_swarm_repairs(&mut self, step: &mut PageStep) -> Result<(), BlockFailure> {
        // Look twice, because a swarm that a repair has just created lacks the node that the line
        // names.
        for _ in 0..2 {
            let mut repairs = PageRepair::of_line(self.console, step.machine(), &step.line);
            repairs.retain(|repair| repair.file.is_none());
            if let Some(replacement) = self.offer(repairs)? {
                step.line = replacement;
            }
        }
        Ok(())
    }

    fn offer_missing_files(&mut self, step: &mut PageStep) -> Result<(), BlockFailure> {
        let mut repairs = PageRepair::of_line(self.console, step.machine(), &step.line);
        repairs.retain(|repair| repair.file.is_some());
        if let Some(replacement) = self.offer(repairs)? {
            step.line = replacement;
        }
        Ok(())
    }

    fn last_output(&self) -> &str {
        self.run.commands.last().map_or("", |command| &command.text)
    }

    fn warn(&mut self, warnings: &[Message]) {
        for warning in warnings.iter().map(Message::to_string) {
            if !self.run.warnings.contains(&warning) {
                self.run.warnings.push(warning);
            }
        }
    }

    /// Returns an error if the last command has failed, and the page does not expect that.
    fn check_outcome(
        &mut self,
        line: String,
        block: &PageBlock,
        context: &CommandContext,
    ) -> Result<(), BlockFailure> {
        let has_printed_error = || {
            context
                .error
                .as_ref()
                .is_some_and(|error| printed::has_error(self.last_output(), error))
        };

        match self.console.failure() {
            Some((Failure::NotSimulated, why)) => Err(BlockFailure::NotSimulated(why.to_owned())),
            Some(_) if block.fails || context.fails => Ok(()),
            Some(_) if !block.is_exact && has_printed_error() => {
                self.run.fails_as_printed = true;
                self.marks.fails = true;
                Ok(())
            }
            Some(_) => Err(BlockFailure::Fails(line)),
            None => Ok(()),
        }
    }

    /// Plans a command, waits as long as the plan says, and records the values of its placeholders.
    /// Fails if the reader has to choose a value, unless repairs are taken: then the likeliest one
    /// is chosen, and applies to the rest of the block.
    fn wait_and_fill(
        &mut self,
        block: &mut PageBlock,
        index: usize,
    ) -> Result<PageStep, BlockFailure> {
        loop {
            let mut step = self.plan_step(block, index)?;
            self.wait(u64::from(step.wait_seconds) * SECOND)?;
            self.run.waited_seconds += step.wait_seconds;
            self.marks.values = values_for_mark(block, index, &step);

            // `open` is the first placeholder for which the reader has to choose.
            let Some(open) = step.open.take() else {
                self.record_values(&mut step, block);
                return Ok(step);
            };

            let Some(value) = self.choose_for_reader(block, index, &open.text, step) else {
                // An empty value in a mark leaves the choice to the reader.
                self.marks
                    .values
                    .insert(value_key(&open.text), String::new());
                return Err(BlockFailure::Unfilled(open.text));
            };
            // Plan the command again with this value.
            block.values.insert(open.text, value);
        }
    }

    /// Records the likeliest of a step's choices for its open `placeholder`, so that it can be
    /// suggested. Returns that value only if repairs are taken.
    fn choose_for_reader(
        &mut self,
        block: &PageBlock,
        index: usize,
        placeholder: &str,
        step: PageStep,
    ) -> Option<String> {
        // An exact block takes no guess, and a guessed login would move all later commands.
        if block.is_exact || WrittenCall::parse(&block.written(index)).logs_in() {
            return None;
        }

        let value = step.choices.into_iter().next()?.value;
        self.run
            .chosen
            .push((placeholder.to_owned(), value.clone()));
        matches!(self.policy, RepairPolicy::Taken { .. }).then_some(value)
    }

    /// Records the values of a step's placeholders: all in the result, and those that last for the
    /// rest of the block or of the page where later commands look for them.
    fn record_values(&mut self, step: &mut PageStep, block: &mut PageBlock) {
        self.run.filled.extend(step.filled.iter().cloned());
        block.values.extend(std::mem::take(&mut step.kept));
        self.earlier_values
            .extend(std::mem::take(&mut step.remembered));
    }

    /// Returns how to type the command at `index` now, and pays for finding that out.
    fn plan_step(&mut self, block: &mut PageBlock, index: usize) -> Result<PageStep, BlockFailure> {
        // Lend the earlier values to the block instead of copying them.
        let mut expense = Expense::default();
        block.earlier_values = std::mem::take(&mut self.earlier_values);
        let step = block.metered_step(index, self.console, &mut expense);
        self.earlier_values = std::mem::take(&mut block.earlier_values);

        self.pay(expense)?;
        Ok(step)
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
        let usual_ns = std::mem::take(&mut self.usual_ns);
        let waited_ns = std::mem::take(&mut self.waited_ns);
        LineApproach {
            wait_ns: (waited_ns != usual_ns).then_some(waited_ns),
            node: self.marks.approach.node.take(),
        }
    }

    /// Takes the console to the shell in which a step is typed, or says why it cannot be typed.
    fn go_to(&mut self, step: &PageStep, block: &PageBlock) -> Result<(), BlockFailure> {
        let impossible = |why: &str| Err(BlockFailure::Impossible(why.to_owned()));
        if step.line.len() > COMMAND_BYTES_MAX {
            return impossible(&format!(
                "a command is over the limit of {} MiB",
                COMMAND_BYTES_MAX >> 20
            ));
        }
        if step.lacks_container {
            return impossible(
                "the prompt is that of a container, but no shell is open in one; see the last \
                 `docker exec` or `docker run`",
            );
        }

        if step.leaves_container {
            self.type_added("exit".to_owned())?;
        }
        if let Some(node) = &step.node {
            self.move_to(node)?;
            self.marks.approach.node = (!block.has_chosen_machine()).then(|| node.clone());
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
    fn provide_files(&mut self, step: &PageStep, block: &PageBlock) -> Result<(), BlockFailure> {
        for file in &step.carried {
            self.write_printed_file(file, block)?;
        }
        (self.load_files)(self.console, &step.line).map_err(BlockFailure::Impossible)?;

        if let Some(file) = &step.file
            && self.console.read_file(&file.name).is_none()
        {
            self.write_printed_file(file, block)?;
            // The file may name others.
            (self.load_files)(self.console, &step.line).map_err(BlockFailure::Impossible)?;
        }
        Ok(())
    }

    fn write_printed_file(
        &mut self,
        file: &PageFile,
        block: &PageBlock,
    ) -> Result<(), BlockFailure> {
        self.marks.files.push(MarkedFile {
            name: file.name.clone(),
            text: None,
        });
        if !block.is_exact {
            self.run.shown_files.push(file.name.clone());
        }
        self.write(&file.name, &file.text)
    }

    /// Records the steps that the page leaves out, and runs those that the policy takes. Returns
    /// the line to type instead of the page's, if one of those has a replacement.
    fn offer(&mut self, repairs: Vec<PageRepair>) -> Result<Option<String>, BlockFailure> {
        let mut replacement = None;
        for repair in repairs {
            if !self.run.repairs.contains(&repair) {
                self.run.repairs.push(repair.clone());
            }
            if !self.policy.takes(&repair, self.block_index) {
                continue;
            }

            if let Some(file) = repair.file {
                self.marks.files.push(MarkedFile {
                    name: file.name.clone(),
                    text: Some(file.text.clone()),
                });
                self.write(&file.name, &file.text)?;
            }
            for line in repair.lines {
                self.type_added(line)?;
            }
            replacement = repair.replacement.or(replacement);
        }
        Ok(replacement)
    }

    /// Types a line that the page does not show. The block ends if that fails.
    fn type_added(&mut self, line: String) -> Result<(), BlockFailure> {
        let approach = self.take_approach();
        self.marks.added.push(AddedLine {
            approach,
            text: line.clone(),
        });
        self.type_line(&line)?;

        // `exit` returns the code of the last command in the container, which has been judged
        // already.
        if line == "exit" {
            return Ok(());
        }
        self.check_outcome(line, &PageBlock::default(), &CommandContext::default())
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

        let prompt = self.console.prompt();
        let answer = self.console.type_line(line);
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

/// Returns whether a command gets repairs. It gets none if it is meant to fail, or if its block is
/// exact, and so runs only as its marks say.
const fn may_repair(block: &PageBlock, context: &CommandContext) -> bool {
    !block.fails && !block.is_exact && context.error.is_none()
}

/// Returns the given and the filled values of the command at `index`, by their keys in a mark.
fn values_for_mark(block: &PageBlock, index: usize, step: &PageStep) -> BTreeMap<String, String> {
    let given = block.commands[index]
        .iter()
        .filter(|piece| piece.placeholder.is_some())
        .filter_map(|piece| Some((&piece.text, block.value(index, &piece.text)?)));
    let filled = step.filled.iter().map(|(name, value)| (name, value));
    given
        .chain(filled)
        .map(|(name, value)| (value_key(name), value.clone()))
        .collect()
}
