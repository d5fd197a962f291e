//! Runs a scenario, for the command line, the browser and tests alike.
//!
//! A `Stage` is a swarm with a scenario, and a simulation is the history of a stage. `machines`
//! knows which node each machine is, and `membership` runs the commands that change that. `lines`
//! records which commands failed and why. `ask` runs a command on a copy, so that expectations see
//! what it would print. `prepared` holds what forks and seeds share. `setup` builds the start, with
//! `existing` objects and the `imported` state. `step_log` has the steps for a run's moments.
//! `endless` recognises restart loops that never end, and `memory_loops` those for lack of memory.

mod ask;
mod client_call;
mod clients;
mod convergence;
mod endless;
mod existing;
mod expectations;
mod explain;
mod files;
mod imported;
mod limit;
mod lines;
mod machines;
mod membership;
mod memory_loops;
mod options;
mod prepared;
mod repeat;
mod setup;
mod stage;
pub(crate) mod step_log;
mod unlock;

use std::borrow::Cow;
use std::sync::Arc;

use serde::Serialize;

use crate::base::diagnostic::Diagnostics;
use crate::base::ids::NodeId;
use crate::base::kernel::{Fingerprint, History, HistoryPosition, Moment, World as _};
use crate::base::mask::ValueMask;
use crate::base::time::{HOUR, SimTime};
use crate::docker::daemon::NO_NODE;
use crate::docker::http::{Request, Response};
use crate::run::scenario::{Action, Claim, ParsedScenario, Step};
use crate::shell::Line;
use crate::state::chance::{ChoiceList, ChoiceMade, Explorer};
use crate::state::context::{FaultEvent, Record};
use crate::state::engine::ENGINE_CONFIG;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::SpecEdit;
use crate::swarm::Swarm;

pub use crate::base::budget::Budget;
pub(crate) use client_call::ClientCall;
pub use client_call::TerminalInput;
pub(crate) use convergence::ConvergenceWatch;
pub(crate) use endless::LoopCutoff;
pub use expectations::{ExpectationOutcome, Judgement};
pub(crate) use expectations::{PeakValues, SeenValue, ToleranceDoubt};
pub(crate) use explain::DecisionReplay;
pub use explain::Subject;
pub use files::bring_files;
pub(crate) use files::{bring_files_of, follow_calls, follow_lines};
pub(crate) use limit::{HaltReason, RunLimit, excess_of};
pub(crate) use lines::{FailedLine, IdleFault, StepSubject};
pub use options::RunOptions;
pub(crate) use prepared::Prepared;
pub(crate) use setup::{BUILT_IN, STORAGE};
pub(crate) use stage::{ContainerShell, LiveOutput, SWARM_DIRECTORY, Stage, names_swarm_directory};

/// A run without `until` ends at the latest this long after its last step.
pub(crate) const OVERTIME_NS: u64 = HOUR;

/// Why a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum End {
    /// The run reached the end set by the scenario or the caller.
    Until,
    /// There were no events left.
    Quiet,
    /// The run exceeded `OVERTIME_NS` after the last step.
    Overtime,
    /// The run exceeded its budget of work or memory.
    TooManyEvents,
}

/// A running scenario.
#[derive(Debug)]
pub struct Simulation {
    history: History<Stage>,
    until: Option<SimTime>,
    /// Whether the user has asked for `ties: by-name`, so that no tool may try other ties.
    pub(crate) fixes_ties: bool,
}

// A derived `clone` is inline: each codegen unit that forks a run would compile the whole state's.
impl Clone for Simulation {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self {
            history: self.history.clone(),
            until: self.until,
            fixes_ties: self.fixes_ties,
        }
    }
}

impl Simulation {
    /// Prepares a scenario, or returns what in it cannot be simulated.
    pub fn start(scenario: &ParsedScenario, options: &RunOptions) -> Result<Self, Diagnostics> {
        Self::prepared(scenario, &Prepared::new(scenario), options)
    }

    /// Starts one of many runs of a scenario.
    pub(crate) fn prepared(
        scenario: &ParsedScenario,
        prepared: &Prepared,
        options: &RunOptions,
    ) -> Result<Self, Diagnostics> {
        Self::explored(scenario, prepared, options, None)
    }

    /// Starts a run whose choices a search may make. Such a run cannot seek.
    pub(crate) fn explored(
        scenario: &ParsedScenario,
        prepared: &Prepared,
        options: &RunOptions,
        explorer: Option<Explorer>,
    ) -> Result<Self, Diagnostics> {
        let stage = setup::build_stage(scenario, prepared, options, explorer)?;
        let mut history = if options.forget_past {
            History::without_snapshots(stage)
        } else {
            History::new(stage)
        };

        // The snapshot of the start still logs details, so a replay can make up for them.
        if options.forget_past && !options.keeps_moments {
            history.world_mut().swarm.end_log_details();
        }
        Ok(Self {
            history,
            until: options.until.or(scenario.until),
            fixes_ties: options.fixes_ties_of(scenario),
        })
    }

    /// The current state of the swarm.
    pub fn swarm(&self) -> &Swarm {
        self.history.world().swarm()
    }

    /// The current moment.
    pub fn moment(&self) -> Moment {
        self.history.moment()
    }

    /// The time of the next event, if there is one.
    pub fn next_at(&self) -> Option<SimTime> {
        self.history.world().next_at()
    }

    /// Whether no events are left other than background ones.
    pub fn is_quiet(&self) -> bool {
        self.history.world().is_quiet()
    }

    /// Whether nothing is left that changes the swarm by itself, and no task is still warming up.
    /// Clients may still send requests, and expectations may still be open.
    pub fn is_settled(&self) -> bool {
        self.history.world().is_settled()
    }

    /// Whether the swarm only waits for a quorum that nothing brings back. It never becomes idle,
    /// but a longer run would show nothing new.
    #[doc(hidden)]
    pub fn only_awaits_quorum(&self) -> bool {
        self.swarm().only_awaits_quorum()
    }

    /// Whether a container can fail because another one has gone.
    pub(crate) fn has_dependent_containers(&self) -> bool {
        self.history.world().supervisor.has_dependents(true)
    }

    /// All records up to the current moment.
    pub fn records(&self) -> &[Record] {
        self.history.records()
    }

    /// Like [`Self::records`], including later ones that were computed before seeking back.
    pub fn known_records(&self) -> &[Record] {
        self.history.known_records()
    }

    /// The number of records up to the current moment.
    pub(crate) fn record_count(&self) -> usize {
        self.history.record_count()
    }

    /// Recent records that include those from number `first` on, and the position of that one.
    pub(crate) fn records_from(&self, first: usize) -> (&[Record], usize) {
        self.history.records_from(first)
    }

    /// Pairs the `latest` records, which end at the current moment, with the events of those that
    /// are faults.
    pub(crate) fn with_fault_events<'s>(
        &'s self,
        latest: &'s [Record],
    ) -> impl Iterator<Item = (&'s Record, Option<&'s FaultEvent>)> {
        let events = &self.swarm().kernel.fault_events;
        let first_number = (self.record_count() - latest.len()) as u64;
        latest
            .iter()
            .zip(first_number..)
            .map(|(record, number)| (record, events.get(&number)))
    }

    /// Frees the records so far. [`Self::records`] computes them again.
    pub(crate) fn shed_records(&mut self) {
        self.history.shed_records();
    }

    /// Returns the records since the last call and drops them, so a long run can be followed with
    /// little memory.
    pub fn take_records(&mut self) -> Vec<Record> {
        self.history.take_records()
    }

    /// The hash of everything that has happened up to the current moment.
    pub fn fingerprint(&self) -> Fingerprint {
        self.swarm().fingerprint()
    }

    /// The results of the expectations so far, in scenario order.
    pub fn judgements(&self) -> &[Judgement] {
        self.history.world().judgements()
    }

    /// The values by which the expectation with this index was decided.
    pub(crate) fn seen_values(&self, index: usize) -> &[SeenValue] {
        let expectations = &self.history.world().expectations;
        expectations.seen_values.get(&index).map_or(&[], |it| it)
    }

    /// Returns when the last period ended in which the `always` expectation with this index failed.
    /// The end of the run also ends such a period.
    pub(crate) fn failed_until(&self, index: usize) -> Option<SimTime> {
        let expectations = &self.history.world().expectations;
        expectations.failed_until.get(&index).copied()
    }

    /// Whether a claim holds now.
    pub(crate) fn holds(&self, claim: &Claim) -> bool {
        expectations::holds(self.history.world(), claim)
    }

    /// Whether a claim would meet `at: end` if the run ended now.
    pub(crate) fn holds_at_end(&self, claim: &Claim) -> bool {
        self.holds(claim) && expectations::needed_loop(self.history.world(), claim).is_none()
    }

    /// Stops watching the expectations with this claim, and counts them as holding. The run must
    /// not seek afterwards.
    pub(crate) fn withdraw(&mut self, claim: &Claim) {
        self.history.world_mut().expectations.withdraw(claim);
    }

    /// Whether an expectation is false now, and still within its tolerance.
    pub(crate) fn has_tolerated_violation(&self) -> bool {
        self.history.world().expectations.has_tolerated_violation()
    }

    /// Returns the indexes of the expectations that were false just before a moment, and became
    /// true again within their tolerance.
    pub(crate) fn tolerated_at(&self, at: SimTime) -> impl Iterator<Item = usize> {
        self.history.world().expectations.tolerated_at(at)
    }

    /// Returns the indexes of the expectations whose tolerance may not be enough in a similar run,
    /// each with the reason.
    pub(crate) fn tolerance_doubts(&self) -> impl Iterator<Item = (usize, ToleranceDoubt)> {
        self.history.world().expectations.doubts.iter().copied()
    }

    /// Names the tasks that expectations have not counted, or would not count if the run ended now,
    /// because their nodes lack the label of `per`.
    pub(crate) fn uncounted_tasks(&self) -> Vec<String> {
        let stage = self.history.world();
        stage.expectations.uncounted_tasks(stage)
    }

    /// Returns the longest tolerated violation of each expectation so far.
    pub(crate) fn longest_tolerated_ns(&self) -> PeakValues {
        let stage = self.history.world();
        stage
            .expectations
            .longest_tolerated_ns(stage.swarm.kernel.now)
    }

    /// Returns the most healthy tasks that each expectation with a limit per group has seen.
    pub(crate) fn most_limited_tasks(&self) -> PeakValues {
        let stage = self.history.world();
        stage.expectations.most_limited_tasks(stage)
    }

    /// Processes the next event. False if there is none.
    pub fn step(&mut self) -> bool {
        self.history.step()
    }

    /// Runs to a moment, including its events.
    pub fn run_until(&mut self, moment: SimTime) {
        self.history.run_until(moment);
    }

    /// Adds future steps, as if the scenario had contained them from the start, and changes the end
    /// of the run.
    pub(crate) fn add_steps(&mut self, steps: Vec<Step>, until: Option<SimTime>) {
        self.history.apply(Input::Add(steps));
        self.until = until;
    }

    /// Evaluates all open expectations as if the run ended now.
    pub fn finish(&mut self) {
        self.history.apply(Input::Finish);
    }

    /// The end of the run, if one is set; otherwise the last moment with a step, request or
    /// expectation.
    pub fn last_moment(&self) -> SimTime {
        self.until
            .unwrap_or_else(|| self.history.world().last_moment())
    }

    /// Goes to an earlier or later moment.
    pub fn seek(&mut self, moment: SimTime) {
        self.history.seek(moment);
    }

    /// A copy with the same past that continues on its own.
    #[must_use]
    pub fn fork(&self) -> Self {
        Self {
            history: self.history.fork(),
            until: self.until,
            fixes_ties: self.fixes_ties,
        }
    }

    /// The values that reports about this run hide.
    pub(crate) fn mask(&self) -> &ValueMask {
        &self.swarm().kernel.mask
    }

    /// A fork whose reports hide other values. It must not seek.
    pub(crate) fn with_mask(&self, mask: &ValueMask) -> Self {
        let mut fork = self.fork();
        fork.history.world_mut().swarm.kernel.mask = mask.clone();
        fork
    }

    /// A fork in which the specs that are sent from now on have some changes. It must not seek.
    pub(crate) fn with_edits(&self, edits: &[(String, SpecEdit)]) -> Self {
        let mut fork = self.fork();
        fork.history.world_mut().swarm.kernel.edits = edits.into();
        fork
    }

    /// A fork whose docker client has other texts for some files. It must not seek.
    pub(crate) fn with_files<'f>(
        &self,
        files: impl Iterator<Item = (&'f String, &'f String)>,
    ) -> Self {
        let mut fork = self.fork();
        let client = &mut fork.history.world_mut().swarm.kernel.client;
        for (path, text) in files {
            client.give(path, text.as_str());
        }
        fork
    }

    /// From now on, follows this list instead of the scenario's; `nth` counts from here. With a
    /// seed, all other choices are drawn from it, so that forks of one moment can go different
    /// ways.
    pub fn choose(&mut self, list: ChoiceList, seed: Option<u64>) {
        self.history.apply(Input::Choose { list, seed });
    }

    /// The choices since the start, or since [`Self::choose`]. As a list, they repeat the run.
    /// Empty without [`RunOptions::notes_choices`].
    pub fn choices_made(&self) -> &[ChoiceMade] {
        self.swarm().kernel.chance.made()
    }

    /// What makes the choices, if a search does.
    pub(crate) fn explorer(&mut self) -> Option<&mut Explorer> {
        self.history.world_mut().swarm.kernel.chance.explorer()
    }

    /// The commands and faults applied from outside so far, with their times.
    pub fn inputs(&self) -> impl Iterator<Item = (SimTime, Action)> {
        let inputs = self.history.inputs();
        inputs
            .iter()
            .enumerate()
            .filter_map(move |(index, (moment, input))| {
                let later_inputs = inputs[index..].iter().map(|(_, later)| later);
                Some((moment.time, input.to_action(later_inputs)?))
            })
    }

    /// All inputs, including later ones that are known after seeking back.
    pub(crate) fn known_inputs(&self) -> &[(Moment, Input)] {
        self.history.known_inputs()
    }

    /// The current point of the run.
    pub(crate) fn position(&self) -> HistoryPosition {
        self.history.position()
    }

    /// Whether inputs follow the current moment, as after seeking back.
    pub(crate) fn has_later_inputs(&self) -> bool {
        self.history.has_later_inputs()
    }

    /// Goes back to a point that the run has passed, and discards what came after it.
    pub(crate) fn rewind(&mut self, position: HistoryPosition) {
        self.history.rewind(position);
    }

    /// Discards everything known about the future.
    pub(crate) fn forget_ahead(&mut self) {
        self.history.forget_ahead();
    }

    /// Whether a machine runs the commands that are typed at it.
    pub(crate) fn is_up(&self, machine: &str) -> bool {
        let node = self.node_of(machine);
        node.is_none_or(|node| self.swarm().has_power(node))
    }

    /// Whether the engine of a machine runs.
    pub(crate) fn has_engine(&self, machine: &str) -> bool {
        let stage = self.history.world();
        stage
            .machines
            .find(machine)
            .is_some_and(|it| stage.has_engine(it))
    }

    /// Returns the machine whose engine answers a docker command that is typed at `client`.
    pub(crate) fn engine_for(&self, client: &str, call: &crate::shell::Call) -> Option<&str> {
        let stage = self.history.world();
        let engine = stage.engine_for(stage.machines.find(client)?, call).ok()?;
        Some(&stage.machines.setup(engine).name)
    }

    /// The node of a machine, if it is part of a swarm.
    pub(crate) fn node_of(&self, machine: &str) -> Option<NodeId> {
        self.history.world().machines.node_by_name(machine)
    }

    /// The machines that an address such as `leader` or `zone=a` names now at the machine `client`,
    /// or why there are none.
    pub(crate) fn machines_named(
        &self,
        client: &str,
        address: &str,
    ) -> Result<Vec<String>, String> {
        let stage = self.history.world();
        let machines = stage
            .addressees(client, address)
            .map_err(|why| why.to_string())?;
        let name = |machine| stage.machines.setup(machine).name.clone();
        Ok(machines.into_iter().map(name).collect())
    }

    /// Whether a restart changes anything on a machine outside of a swarm.
    pub(crate) fn needs_restart(&self, name: &str) -> bool {
        let stage = self.history.world();
        let machine = stage.machines.find(name);
        let context = &self.swarm().kernel;

        self.swarm().standalones().iter().any(|it| it.host == name)
            || context.client.files_at(name).exists(ENGINE_CONFIG)
            || context.hosts.descriptions.contains_key(name)
            || machine.is_some_and(|machine| {
                !stage.has_engine(machine) || stage.has_changed_swarm_directory(machine)
            })
    }

    /// Whether the containers of a machine still stop or start after `systemctl`.
    pub(crate) fn is_restarting(&self, machine: &str) -> bool {
        let mut containers = self.swarm().standalones().iter();
        let now = Some(self.moment().time);
        let supervisor = &self.history.world().supervisor;
        supervisor.is_restarting(self.swarm(), machine)
            || containers.any(|it| it.host == machine && it.container.started_at > now)
    }

    /// The number of inputs so far.
    pub(crate) fn input_count(&self) -> usize {
        self.history.inputs().len()
    }

    /// Sends a request to the engine of a machine and returns its process number.
    pub fn ask(&mut self, on: &str, request: Request) -> u32 {
        let process = self.history.world().process_count();
        self.history.apply(Input::Ask {
            on: on.to_owned(),
            request: Arc::new(request),
        });
        process
    }

    /// The swarm as the engine of a machine sees it, and the machine's node. None if no engine runs
    /// there.
    pub(crate) fn swarm_at(&self, machine: &str) -> Option<(Cow<'_, Swarm>, NodeId)> {
        let stage = self.history.world();
        let machine = stage.machines.find(machine)?;
        let node = stage.machines.node(machine).unwrap_or(NO_NODE);

        let mut swarm = Cow::Borrowed(self.swarm());
        if !swarm.is_home(node) || swarm.kernel.store.node(node).is_none() {
            let copy = swarm.to_mut();
            copy.enter_home(node);
            copy.kernel.hosts.current = stage.machines.description(machine).into();
        }

        stage.has_engine(machine).then_some((swarm, node))
    }

    /// The process number of the next command.
    pub(crate) fn next_process(&self) -> u32 {
        self.history.world().process_count()
    }

    /// Applies an input now.
    pub(crate) fn apply(&mut self, input: Input) {
        self.history.apply(input);
    }

    /// The response to a request, once it has arrived. Only the most recent ones are kept.
    pub fn answer(&self, process: u32) -> Option<&Response> {
        self.history.world().answer(process)
    }

    /// Whether a command keeps printing until it is interrupted, like `docker service logs -f`.
    pub fn follows_output(&self, process: u32) -> bool {
        self.history.world().follows_output(process)
    }

    /// How a terminal can follow a command, if at all.
    pub(crate) fn live_output(&self, process: u32) -> Option<LiveOutput> {
        self.history.world().live_output(process)
    }

    /// Runs a command on a machine and returns its process number.
    pub fn type_line(&mut self, on: &str, line: &str) -> u32 {
        self.enter(on, line.into())
    }

    /// Runs a command that is already parsed on a machine, and returns its process number.
    pub(crate) fn enter(&mut self, on: &str, line: Line) -> u32 {
        let process = self.history.world().process_count();
        let on = on.to_owned();
        self.history.apply(Input::Type { on, line });
        process
    }

    /// The number of commands that have failed.
    pub fn failed_line_count(&self) -> u32 {
        u32::try_from(self.history.world().lines.failed().len()).unwrap_or(u32::MAX)
    }

    /// The commands that failed unexpectedly, in the order in which they ended.
    pub fn failed_lines(&self) -> &[Arc<FailedLine>] {
        self.history.world().lines.failed()
    }

    /// Whether the scheduler has had to choose among equal nodes, as a real swarm does by chance.
    pub fn has_met_tie(&self) -> bool {
        self.swarm().kernel.chance.has_met_tie
    }

    /// The faults that had no effect, in order of time.
    pub fn idle_faults(&self) -> &[IdleFault] {
        self.history.world().lines.idle_faults()
    }

    pub(crate) fn step_log(&self) -> &step_log::StepLog {
        &self.history.world().step_log
    }

    /// Commands that are still running, and should fail or have made a mistake.
    pub(crate) fn overdue_lines(&self) -> impl Iterator<Item = FailedLine> {
        self.history.world().lines.overdue()
    }

    /// The node of a machine, if its engine can answer a request immediately from the leader's
    /// current state.
    pub fn answers_at_once(&self, on: &str, request: &Request) -> Option<NodeId> {
        self.history.world().answers_at_once(on, request)
    }

    /// The last shell that ended in a container.
    pub fn container_shell(&self) -> Option<&ContainerShell> {
        self.history.world().container_shell()
    }

    /// Whether a command is still running.
    pub fn is_waiting(&self, process: u32) -> bool {
        self.history.world().is_waiting(process)
    }

    /// The commands that are still running, in order.
    pub fn waiting(&self) -> impl Iterator<Item = u32> {
        self.history.world().waiting()
    }

    /// Commands that wait for something that may never happen, each with its node.
    pub fn waiting_lines(&self) -> impl Iterator<Item = (&str, &str)> {
        self.history.world().waiting_lines()
    }

    /// The current output of a running command; empty if it has ended.
    pub fn screen(&self, process: u32) -> String {
        self.history.world().screen(process)
    }

    /// The end of [`Self::screen`] that is not in the records yet.
    pub fn unrecorded_screen(&self, process: u32) -> String {
        let recorded_bytes = self.history.world().recorded_bytes(process);
        self.screen(process).split_off(recorded_bytes)
    }

    /// Sends Ctrl-C to a command: it ends, but what it requested continues. No effect if it has
    /// already ended.
    pub fn interrupt(&mut self, process: u32) {
        self.history.apply(Input::Interrupt { process });
    }

    /// Runs a command or injects a fault now. Drops any future that was already computed.
    pub fn act(&mut self, action: Action) {
        self.history.apply(match action {
            Action::Run { on, line } => Input::Type {
                on,
                line: Line::new(line),
            },
            action => Input::Act(action),
        });
    }
}

impl HasStateFacts for Simulation {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        self.history.world().add_facts(facts);
    }
}

/// Something applied to a stage from outside.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// An action that a scenario step could contain.
    Act(Action),
    /// A command that is typed at a machine.
    Type {
        /// The machine.
        on: String,
        /// The command.
        line: Line,
    },
    /// An API request.
    Ask {
        /// The machine that receives it.
        on: String,
        /// The request.
        request: Arc<Request>,
    },
    /// Ctrl-C.
    Interrupt {
        /// The process number of the command.
        process: u32,
    },
    /// Additional scenario steps.
    Add(Vec<Step>),
    /// The end of the run: evaluates open expectations.
    Finish,
    /// What a real client does apart from plain requests.
    Client {
        /// The machine that it is connected to.
        on: String,
        /// What it does.
        call: Arc<ClientCall>,
    },
    /// Standard input for a `ClientCall::Exec`.
    Stdin {
        /// The process number of that call.
        process: u32,
        /// What the client has sent.
        input: TerminalInput,
    },
    /// See [`Simulation::choose`].
    Choose {
        /// The choices that are decided.
        list: ChoiceList,
        /// The seed of the others.
        seed: Option<u64>,
    },
}

impl Input {
    /// Returns the action that repeats this input in a scenario file, if there is one. The standard
    /// input of a client's program is taken from `later_inputs`.
    fn to_action<'i>(&self, later_inputs: impl Iterator<Item = &'i Self>) -> Option<Action> {
        let (on, line) = match self {
            Self::Act(action) => return Some(action.clone()),
            Self::Type { on, line } => (on, line.text().to_string()),
            Self::Client { on, call } => (on, call.to_line(later_inputs)),
            // Scenario files contain a request as the equivalent command.
            Self::Ask { on, request } => (on, request.to_line()),
            Self::Stdin { .. }
            | Self::Interrupt { .. }
            | Self::Add(_)
            | Self::Choose { .. }
            | Self::Finish => return None,
        };
        Some(Action::Run {
            on: on.clone(),
            line,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::simulation::RunOptions;

    #[test]
    fn shed_records_are_recalled() {
        let (scenario, _) = ParsedScenario::parse("cluster: {managers: 1}").expect("it is valid");
        let play = |shed: fn(&mut Simulation)| {
            let mut run =
                Simulation::start(&scenario, &RunOptions::default()).expect("it can be played");
            let mut seen = Vec::new();
            run.type_line("manager1", "docker service create -d alpine false");
            for (until, back_to) in [(20, 20), (40, 10), (30, 25)] {
                run.run_until(SimTime::from_secs(until));
                shed(&mut run);
                run.seek(SimTime::from_secs(back_to));
                run.type_line("manager1", "docker service ls");
                seen.push(format!("{:?}", run.records()));
            }
            seen
        };
        assert_eq!(play(Simulation::shed_records), play(|_| {}));
    }
}
