//! Evaluates a learner's work by running it in the teacher's lesson and checking the goals.
//!
//! The evaluation can need several runs, and a goal has to be reached in all of them: with and
//! without the failures that the learner has injected, and once for each node that the lesson may
//! fail. Stack files get a run of their own.

use super::inventory::LessonInventory;
use super::ruling::PlayedLesson;
use super::words::say;
use super::{Exercise, Goal, GoalState};
use crate::base::collections::StableSort as _;
use crate::base::escape::flag_field;
use crate::base::time::{HOUR, MILLISECOND, SECOND, SimTime};
use crate::run::console::Console;
use crate::run::scenario::{Action, Claim, ParsedScenario, Step, Verb, When};
use crate::run::simulation::{
    Budget, ExpectationOutcome, Judgement, RunLimit, RunOptions, Simulation,
};
use crate::shell;
use crate::state::chance::Ties;
use crate::state::model::{TaskState, UpdateState};

/// A lesson runs at least this long after the learner's current time, and after a pending update or
/// task start ends.
const AFTER_LINE_NS: u64 = 30 * SECOND;
/// The longest wait for an update or for starting tasks. The console waits equally long for a
/// command.
const CHANGE_NS_MAX: u64 = HOUR;

/// The version of the rules by which a learner's work is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rules {
    /// The rules for sessions saved before lessons had revisions: a single run of the typed
    /// commands, with a fixed end.
    First,
    Current,
}

/// Whether a run of a lesson keeps its records.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LessonTrace {
    Kept,
    Off,
}

impl LessonTrace {
    /// Returns the options for a run that cannot be rewound, and has records only if they are kept.
    fn run_options(self, budget: Budget) -> RunOptions {
        RunOptions {
            forget_past: true,
            untraced: self == Self::Off,
            hand_over_records: self == Self::Kept,
            ..budget.into()
        }
    }
}

/// What a learner has done.
#[derive(Clone, Debug)]
pub(super) struct LearnerWork {
    /// The commands that the learner has typed, and the failures that the learner has injected.
    pub(super) typed: Vec<Step>,
    /// The current time of the session. A goal that has failed by this time can no longer be
    /// reached.
    pub(super) now: SimTime,
    seed: u64,
    ties: Ties,
    /// Whether the learner can still type, unlike in a session that was handed in.
    is_live: bool,
}

impl LearnerWork {
    /// Extracts the learner's steps from a session. The cluster, images, other steps and goals come
    /// from the teacher's lesson.
    pub(super) fn from_session(
        session: &ParsedScenario,
        lesson: &ParsedScenario,
        now: SimTime,
    ) -> Self {
        let typed = session
            .steps
            .iter()
            .filter(|step| !is_lesson_step(lesson, step));
        Self {
            typed: typed.cloned().collect(),
            now,
            seed: session.seed,
            ties: session.ties,
            is_live: false,
        }
    }

    /// Extracts the learner's steps from a session that is still open, up to its current time.
    pub(super) fn from_console(console: &Console, lesson: &ParsedScenario) -> Self {
        let now = console.simulation().moment().time;
        Self {
            is_live: true,
            ..Self::from_session(&console.saved(), lesson, now)
        }
    }
}

/// Returns whether a step belongs to the lesson and was not typed by the learner.
pub(super) fn is_lesson_step(lesson: &ParsedScenario, step: &Step) -> bool {
    lesson
        .steps
        .iter()
        .any(|planned| planned.at == step.at && planned.action == step.action)
}

/// One of the runs in which a learner's work has to reach the goals.
struct GradingRun {
    steps: Vec<Step>,
    /// How this run differs from the run that the learner has seen.
    difference: Option<GradingRunDifference>,
}

impl GradingRun {
    /// Merges the lesson's `steps` with those that the learner has `typed`.
    fn new(mut steps: Vec<Step>, typed: &[Step], difference: Option<GradingRunDifference>) -> Self {
        steps.extend_from_slice(typed);
        steps.order_by_key(|step| step.at);
        Self { steps, difference }
    }
}

enum GradingRunDifference {
    WithoutFault(&'static Verb),
    WithoutEarlyLines,
    /// The lesson's failure hits this node instead.
    OtherNodeFails(String),
}

impl GradingRunDifference {
    /// Begins the feedback on a goal with how its run differs.
    fn introduce(&self, goal: &mut Goal, language: &str) {
        let introduction = self.text(language);
        goal.why = format!("{introduction} {}", goal.why);
        if let Some(first) = goal.differences.first_mut() {
            *first = format!("{introduction} {first}");
        }
    }

    /// Returns the sentence that introduces this run in the feedback on a missed goal.
    fn text(&self, language: &str) -> String {
        match self {
            Self::WithoutFault(verb) => {
                let word = verb.word();
                say!(
                    language,
                    "Simulator commands such as `{word}` do not count in this lesson. \
                     Without them:",
                    "`{word}` 같은 시뮬레이터 명령은 이 레슨에서 인정되지 않습니다. \
                     이 명령이 없으면:"
                )
            }
            Self::WithoutEarlyLines => say!(
                language,
                "Commands from before the start of the lesson do not count. Without them:",
                "레슨이 시작되기 전 시각에 입력한 명령은 인정되지 않습니다. 이 명령이 없으면:"
            ),
            Self::OtherNodeFails(node) => {
                say!(language, "If `{node}` fails:", "`{node}` 노드가 고장 나면:")
            }
        }
    }
}

/// The inputs that determine a run of a given lesson.
#[derive(PartialEq)]
struct RunKey {
    steps: Vec<Step>,
    end: SimTime,
    seed: u64,
    ties: Ties,
}

/// Evaluates the work of learners in one lesson.
pub(super) struct LessonGrader<'e> {
    exercise: &'e Exercise,
    rules: Rules,
    budget: Budget,
    /// Whether each earlier run reached all goals. This cache helps because many answers are equal
    /// once their injected failures are removed.
    verdicts: Vec<(RunKey, bool)>,
}

impl<'e> LessonGrader<'e> {
    pub(super) fn new(exercise: &'e Exercise, rules: Rules, budget: Budget) -> Self {
        Self {
            exercise,
            rules,
            budget,
            verdicts: Vec::new(),
        }
    }

    /// Returns the state of each goal, or the reason why the work cannot run.
    pub(super) fn goals(&self, work: &LearnerWork, language: &str) -> Result<Vec<Goal>, String> {
        self.goals_with_observer(work, language, &mut |_| {})
    }

    /// Like [`Self::goals`], and calls `observe` with each finished run.
    pub(super) fn goals_with_observer(
        &self,
        work: &LearnerWork,
        language: &str,
        observe: &mut dyn FnMut(&Simulation),
    ) -> Result<Vec<Goal>, String> {
        let mut goals: Vec<Goal> = Vec::new();
        for grading_run in self.grading_runs(work) {
            for mut goal in self.evaluate(grading_run.steps, work, language, observe)? {
                if let Some(difference) = &grading_run.difference {
                    difference.introduce(&mut goal, language);
                }

                // Keep each goal as it is in the first of its worst runs.
                match goals.get_mut(goal.index) {
                    None => goals.push(goal),
                    Some(worst) if goal.state.rank() > worst.state.rank() => *worst = goal,
                    Some(_) => {}
                }
            }
        }
        Ok(goals)
    }

    /// Runs the lesson with `steps` and returns the state of each goal. For a lesson with `stacks`,
    /// also deploys the learner's stack files in a run of their own.
    fn evaluate(
        &self,
        steps: Vec<Step>,
        work: &LearnerWork,
        language: &str,
        observe: &mut dyn FnMut(&Simulation),
    ) -> Result<Vec<Goal>, String> {
        let lesson = self.exercise.source();
        let played = self.play(steps, work, LessonTrace::Off, observe)?;
        let mut goals = played.goals(lesson, language);

        if lesson.lesson_stacks().next().is_some() {
            let fresh = self.replay(&self.deployment(&played.run, work), LessonTrace::Off)?;
            goals.push(played.files_goal(&fresh, lesson, language));
        }
        Ok(goals)
    }

    /// Repeats the run that the learner has seen, and continues it to the end of the lesson.
    pub(super) fn replay(
        &self,
        work: &LearnerWork,
        trace: LessonTrace,
    ) -> Result<PlayedLesson, String> {
        let seen_run = self.grading_runs(work).swap_remove(0);
        self.play(seen_run.steps, work, trace, &mut |_| {})
    }

    /// Returns the steps of a learner who only writes the files as they are in `run`, and deploys
    /// the lesson's stacks.
    fn deployment(&self, run: &Simulation, work: &LearnerWork) -> LearnerWork {
        let lesson = self.exercise.source();
        let mut now = self.begins();
        let mut typed = Vec::new();
        for line in deployment_commands(lesson, run) {
            now = now + MILLISECOND;
            let on = lesson.first_manager().to_owned();
            typed.push(Step::new(now, Action::Run { on, line }));
        }

        LearnerWork {
            typed,
            now,
            is_live: false,
            ..*work
        }
    }

    /// Returns whether every goal is reached. Reuses cached results, and stops at the first run
    /// that misses a goal.
    pub(super) fn is_solved(&mut self, work: &LearnerWork) -> bool {
        // Try the runs in reverse order. The first, which the learner has seen, is the least likely
        // to be cached.
        self.grading_runs(work)
            .into_iter()
            .rev()
            .all(|grading_run| self.reaches_all_goals(grading_run.steps, work))
    }

    fn reaches_all_goals(&mut self, steps: Vec<Step>, work: &LearnerWork) -> bool {
        let key = RunKey {
            steps,
            end: self.end(work),
            seed: work.seed,
            ties: work.ties,
        };
        if let Some((_, is_solved)) = self.verdicts.iter().find(|(cached, _)| *cached == key) {
            return *is_solved;
        }

        let is_solved = self
            .evaluate(key.steps.clone(), work, "en", &mut |_| {})
            .is_ok_and(|goals| goals.iter().all(|goal| goal.state == GoalState::Reached));
        self.verdicts.push((key, is_solved));
        is_solved
    }

    fn begins(&self) -> SimTime {
        let lesson = self.exercise.scenario.lesson.as_ref();
        lesson.map_or(SimTime::ZERO, |lesson| lesson.begins)
    }

    /// Returns when the goals are evaluated, unless an update or the start of a task is still in
    /// progress then.
    fn end(&self, work: &LearnerWork) -> SimTime {
        let until = self.exercise.scenario.until.unwrap_or_default();
        until.max(work.now + AFTER_LINE_NS)
    }

    /// The runs in which the goals have to be reached. The first is the one that the learner has
    /// seen.
    fn grading_runs(&self, work: &LearnerWork) -> Vec<GradingRun> {
        let scenario = self.exercise.source();
        let mut counted = work.typed.clone();

        if self.rules == Rules::First {
            // Drop commands from before the start of the lesson, unless the seed was changed. In
            // earlier releases, the `seed` command restarted at 0s instead of at the start of the
            // lesson.
            counted.retain(|step| step.at >= self.begins() || work.seed != scenario.seed);
            return vec![GradingRun::new(scenario.steps.clone(), &counted, None)];
        }

        let mut runs = vec![GradingRun::new(scenario.steps.clone(), &work.typed, None)];

        // Add a run without the steps that do not count.
        let difference = self.remove_uncounted(&mut counted);
        if difference.is_some() {
            runs.push(GradingRun::new(
                scenario.steps.clone(),
                &counted,
                difference,
            ));
        }

        runs.extend(self.runs_with_other_failing_nodes(&counted));
        runs
    }

    /// Returns a run with the `typed` steps for each other node that the lesson may fail.
    fn runs_with_other_failing_nodes(&self, typed: &[Step]) -> Vec<GradingRun> {
        let scenario = self.exercise.source();
        let begins = self.begins();
        let Some(lesson) = &scenario.lesson else {
            return Vec::new();
        };
        let Some(struck) = lesson.failing_node(&scenario.steps, begins) else {
            return Vec::new();
        };

        let mut runs = Vec::new();
        for other in lesson.any_of.iter().filter(|it| *it != struck) {
            let mut steps = scenario.steps.clone();
            for step in steps.iter_mut().filter(|step| step.at >= begins) {
                step.action = step.action.with_node(struck, other);
            }
            let difference = GradingRunDifference::OtherNodeFails(other.clone());
            runs.push(GradingRun::new(steps, typed, Some(difference)));
        }
        runs
    }

    /// Removes the learner's steps that do not count. Returns the reason for the first of them.
    fn remove_uncounted(&self, typed: &mut Vec<Step>) -> Option<GradingRunDifference> {
        let mut first_reason = None;
        typed.retain(|step| {
            let reason = if step.at < self.begins() {
                GradingRunDifference::WithoutEarlyLines
            } else if let Some(verb) = self.uncounted_verb(&step.action) {
                GradingRunDifference::WithoutFault(verb)
            } else {
                return true;
            };
            first_reason.get_or_insert(reason);
            false
        });
        first_reason
    }

    /// Returns the console command of a simulator-only action, such as a crash, that does not count
    /// in this lesson. Returns `None` for Ctrl-C, and if one of the lesson's solutions uses that
    /// command.
    pub(super) fn uncounted_verb(&self, action: &Action) -> Option<&'static Verb> {
        let verb = action.verb()?;
        let lesson = self.exercise.scenario.lesson.as_ref()?;
        // Ctrl-C is allowed in every lesson, because real terminals have it too.
        if matches!(action, Action::Interrupt { .. }) {
            return None;
        }

        let systemctl_counts = self.exercise.scenario.is_closed()
            && matches!(action, Action::StopEngine { .. } | Action::Recover { .. });
        let does_action = |program: &str| {
            (systemctl_counts && program == "systemctl")
                || Verb::find(program).is_some_and(|it| it.key == verb.key)
        };
        let is_taught = std::iter::once(&lesson.solution)
            .chain(&lesson.also)
            .flat_map(|solution| super::commands(solution))
            .any(|line| shell::parse(&line).is_ok_and(|script| script.names_program(does_action)));
        (!is_taught).then_some(verb)
    }

    /// Returns the lesson's scenario with `steps`, and with the end, seed and ties of `work`.
    fn scenario_with(&self, steps: Vec<Step>, work: &LearnerWork) -> ParsedScenario {
        let lesson = &self.exercise.scenario;
        let end = self.end(work);
        let mut scenario = lesson.edited(|scenario| {
            scenario.steps = steps;
            scenario.until = Some(end);
            scenario.seed = work.seed;
            scenario.ties = work.ties;
        });

        if self.rules == Rules::Current {
            // Extend the clients that last to the end of the lesson, so that a learner cannot wait
            // until they stop.
            let clients = scenario.traffic.iter_mut();
            for client in clients.filter(|it| lesson.until.is_some_and(|until| it.until >= until)) {
                client.until = client.until.max(end + CHANGE_NS_MAX + AFTER_LINE_NS);
            }
        }
        scenario
    }

    /// Returns the last moment at which the cluster is as the learner found it. That is the start
    /// of the lesson, or a nanosecond earlier if a line was typed at the very start.
    fn untouched_until(&self, work: &LearnerWork) -> Option<SimTime> {
        let begins = self.begins();
        if work.typed.iter().any(|step| step.at == begins) {
            begins.as_nanos().checked_sub(1).map(SimTime)
        } else {
            Some(begins)
        }
    }

    /// Runs to the end of the lesson. The current rules also wait for a change in progress.
    fn finish_run(&self, run: &mut Simulation, work: &LearnerWork) {
        let end = self.end(work);
        if self.rules == Rules::Current {
            await_change(run, work.now, end);
        }
        run.run_until(end.max(run.moment().time));
        run.finish();
    }

    /// Runs the lesson to its end with `steps`, and calls `observe` with the finished run.
    fn play(
        &self,
        steps: Vec<Step>,
        work: &LearnerWork,
        trace: LessonTrace,
        observe: &mut dyn FnMut(&Simulation),
    ) -> Result<PlayedLesson, String> {
        let lesson = &self.exercise.scenario;
        let scenario = self.scenario_with(steps, work);
        let options = trace.run_options(self.budget);
        let mut run = Simulation::start(&scenario, &options).map_err(|it| it.to_string())?;

        // Record the objects as the learner found them.
        if let Some(moment) = self.untouched_until(work) {
            run.run_until(moment);
        }
        let before = LessonInventory::of(&run, lesson);

        // Note what is certain at the learner's current time. What happens later is only a
        // forecast for a learner who can still type.
        run.run_until(work.now.max(run.moment().time));
        let is_still_changing = !run.is_settled() || scenario.last_step_at() > work.now;
        let forecast_from = (is_still_changing && work.is_live).then_some(work.now);
        let exceeded_limits: Vec<bool> = scenario
            .expectations
            .iter()
            .map(|goal| only_limits_failures(&goal.claim) && !run.holds(&goal.claim))
            .collect();

        self.finish_run(&mut run, work);
        observe(&run);
        if let Some((at, why)) = run.over_budget() {
            return Err(format!("at {at}, {why}"));
        }

        let judged = scenario.expectations.iter().zip(run.judgements());
        let states = judged
            .zip(exceeded_limits)
            .map(|((goal, judgement), is_exceeded)| {
                goal_state(goal.when, judgement, work.now, is_exceeded)
            })
            .collect();
        Ok(PlayedLesson {
            states,
            forecast_from,
            before,
            after: LessonInventory::of(&run, lesson),
            run,
        })
    }
}

/// Returns the state of a goal for a learner at `now`. `is_exceeded` says whether the goal limits
/// failed requests, and there are too many already.
fn goal_state(when: When, judgement: &Judgement, now: SimTime, is_exceeded: bool) -> GoalState {
    let is_decided = match when {
        When::At(at) | When::Eventually(at) => at <= now,
        When::Always { .. } => judgement.at.is_some_and(|at| at <= now),
        When::Within { to, .. } => to.is_some_and(|to| to <= now),
        When::End => is_exceeded,
    };
    match judgement.outcome {
        ExpectationOutcome::Fails if is_decided => GoalState::Lost,
        ExpectationOutcome::Fails => GoalState::Open,
        _ => GoalState::Reached,
    }
}

/// Returns the commands that replace the lesson's files by those in the working directory of `run`,
/// and deploy the lesson's stacks.
fn deployment_commands(lesson: &ParsedScenario, run: &Simulation) -> Vec<String> {
    let mut lines = Vec::new();
    for name in lesson.files.keys() {
        lines.push(format!("rm -rf {}", shell::quoted(name)));
    }

    let files = run.swarm().kernel.client.files_at(lesson.first_manager());
    for path in files.names() {
        let is_working_file =
            shell::below(path, shell::WORKING_DIRECTORY).is_some() && !path.ends_with('/');
        if is_working_file && let Some(text) = files.read(path) {
            let directory = shell::quoted(shell::directory(path));
            let text = shell::quoted(text);
            let path = shell::quoted(path);
            lines.push(format!("mkdir -p {directory}; printf %s {text} > {path}"));
        }
    }

    for (stack, file) in lesson.lesson_stacks() {
        let file = shell::quoted(&flag_field(file));
        let stack = shell::quoted(stack);
        lines.push(format!("docker stack deploy --detach -c {file} {stack}"));
    }
    lines
}

/// If an update or the start of a task is in progress, runs until it ends or `CHANGE_NS_MAX` after
/// `end`, and then for `AFTER_LINE_NS`. A lesson is therefore graded the same with and without
/// `--detach`.
fn await_change(run: &mut Simulation, now: SimTime, end: SimTime) {
    let settled_by = now + SECOND;
    run.run_until(settled_by);

    let is_changing = |run: &mut Simulation| {
        let store = &run.swarm().kernel.store;
        let mut updates = store.services().filter_map(|it| it.update_status.as_ref());
        let is_updating = updates.any(|update| {
            matches!(
                update.state,
                UpdateState::Updating | UpdateState::RollbackStarted
            )
        });
        // Do not wait for tasks created after `settled_by`. They are restarts, which can go on for
        // ever.
        let is_starting = store.tasks().any(|task| {
            task.meta.created_at <= settled_by
                && task.desired_state <= TaskState::Complete
                && (TaskState::Assigned..TaskState::Running).contains(&task.status.state)
        });
        (is_updating || is_starting) && !run.is_settled()
    };

    if is_changing(run) {
        run.run_while(RunLimit::until(end + CHANGE_NS_MAX), is_changing);
        run.run_until(run.moment().time + AFTER_LINE_NS);
    }
}

/// Returns whether a [`Claim`] only limits the number of failed requests. Once exceeded, such a
/// limit stays exceeded.
fn only_limits_failures(claim: &Claim) -> bool {
    match claim {
        Claim::Traffic(claim) => {
            let failures = [claim.failed, claim.refused, claim.reset, claim.timed_out];
            claim.sent.is_none() && claim.ok.is_none() && failures.iter().any(Option::is_some)
        }
        _ => false,
    }
}
