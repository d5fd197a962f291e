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
use crate::run::scenario::{Action, Claim, ParsedScenario, Scenario, Step, Verb, When};
use crate::run::simulation::{Budget, ExpectationOutcome, RunLimit, RunOptions, Simulation};
use crate::shell;
use crate::state::chance::TieRule;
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

/// What a learner has done.
#[derive(Clone, Debug)]
pub(super) struct LearnerWork {
    /// The commands that the learner has typed, and the failures that the learner has injected.
    pub(super) typed: Vec<Step>,
    /// The current time of the session. A goal that has failed by this time can no longer be
    /// reached.
    pub(super) now: SimTime,
    seed: u64,
    ties: TieRule,
    /// Whether the learner can still type, unlike in a session that was handed in.
    is_live: bool,
}

impl LearnerWork {
    /// Extracts the learner's steps from a session. The cluster, images, other steps and goals come
    /// from the teacher's lesson.
    pub(super) fn of(session: &ParsedScenario, lesson: &Scenario, now: SimTime) -> Self {
        let steps = session.steps.iter();
        Self {
            typed: steps.filter(|it| !is_of(lesson, it)).cloned().collect(),
            now,
            seed: session.seed,
            ties: session.tie_rule(),
            is_live: false,
        }
    }

    /// Extracts the learner's steps from a session that is still open, up to its current time.
    pub(super) fn at(console: &Console, lesson: &Scenario) -> Self {
        let now = console.simulation().moment().time;
        Self {
            is_live: true,
            ..Self::of(&console.saved(), lesson, now)
        }
    }
}

/// Returns whether a step belongs to the lesson and was not typed by the learner.
pub(super) fn is_of(lesson: &Scenario, step: &Step) -> bool {
    let mut own = lesson.steps.iter();
    own.any(|known| (known.at, &known.action) == (step.at, &step.action))
}

/// One of the runs in which a learner's work has to reach the goals.
struct GradingRun {
    steps: Vec<Step>,
    /// How this run differs from the run that the learner has seen.
    difference: Option<GradingRunDifference>,
}

enum GradingRunDifference {
    WithoutFault(&'static Verb),
    WithoutEarlyLines,
    Strikes(String),
}

impl GradingRunDifference {
    /// Returns the sentence that introduces this run in the feedback on a missed goal.
    fn text(&self, language: &str) -> String {
        match self {
            Self::WithoutFault(verb) => {
                let word = verb.word();
                say!(
                    language,
                    "Simulator commands such as `{word}` do not count in this lesson. Without them:",
                    "`{word}` 같은 시뮬레이터 명령은 이 레슨에서 인정되지 않습니다. 이 명령이 없으면:"
                )
            }
            Self::WithoutEarlyLines => say!(
                language,
                "Commands from before the start of the lesson do not count. Without them:",
                "레슨이 시작되기 전 시각에 입력한 명령은 인정되지 않습니다. 이 명령이 없으면:"
            ),
            Self::Strikes(node) => {
                say!(language, "If `{node}` fails:", "`{node}` 노드가 고장 나면:")
            }
        }
    }
}

/// The inputs that determine a run of a given lesson: steps, end, seed and tie rule.
type RunKey = (Vec<Step>, SimTime, u64, TieRule);

/// Evaluates the work of learners in one lesson.
pub(super) struct LessonGrader<'e> {
    exercise: &'e Exercise,
    rules: Rules,
    budget: Budget,
    /// Whether each earlier run reached all goals. This cache helps because many answers are equal
    /// once their injected failures are removed.
    known: Vec<(RunKey, bool)>,
}

impl<'e> LessonGrader<'e> {
    pub(super) fn new(exercise: &'e Exercise, rules: Rules, budget: Budget) -> Self {
        Self {
            exercise,
            rules,
            budget,
            known: Vec::new(),
        }
    }

    /// Returns the state of each goal, or the reason why the work cannot run.
    pub(super) fn goals(&self, work: &LearnerWork, language: &str) -> Result<Vec<Goal>, String> {
        self.goals_with_observer(work, language, &mut |_| {})
    }

    /// Like [`Self::goals`], and calls `see` with each finished run.
    pub(super) fn goals_with_observer(
        &self,
        work: &LearnerWork,
        language: &str,
        see: &mut dyn FnMut(&Simulation),
    ) -> Result<Vec<Goal>, String> {
        let mut goals: Vec<Goal> = Vec::new();
        for grading_run in self.grading_runs(work) {
            for mut goal in self.hear(grading_run.steps, work, language, see)? {
                if let Some(difference) = &grading_run.difference {
                    for text in goal
                        .differences
                        .first_mut()
                        .into_iter()
                        .chain([&mut goal.why])
                    {
                        *text = format!("{} {text}", difference.text(language));
                    }
                }
                match goals.get_mut(goal.index) {
                    None => goals.push(goal),
                    Some(known) if goal.state.rank() > known.state.rank() => *known = goal,
                    Some(_) => {}
                }
            }
        }
        Ok(goals)
    }

    /// Runs the lesson with `steps` and returns the state of each goal. For a lesson with `stacks`,
    /// also deploys the learner's stack files in a run of their own.
    fn hear(
        &self,
        steps: Vec<Step>,
        work: &LearnerWork,
        language: &str,
        see: &mut dyn FnMut(&Simulation),
    ) -> Result<Vec<Goal>, String> {
        let lesson = self.exercise.source();
        let played = self.play(steps, work, false, see)?;
        let mut goals = played.goals(lesson, language);
        if !lesson.teaching.stacks.is_empty() {
            let fresh = self.as_typed(&self.deployment(&played.run, work), false)?;
            goals.push(played.files_goal(&fresh, lesson, language));
        }
        Ok(goals)
    }

    /// Repeats the run that the learner has seen, and continues it to the end of the lesson.
    pub(super) fn as_typed(
        &self,
        work: &LearnerWork,
        is_traced: bool,
    ) -> Result<PlayedLesson, String> {
        self.play(
            self.grading_runs(work).swap_remove(0).steps,
            work,
            is_traced,
            &mut |_| {},
        )
    }

    /// Returns the steps of a learner who only writes the files as they are in `run`, and deploys
    /// the lesson's stacks.
    fn deployment(&self, run: &Simulation, work: &LearnerWork) -> LearnerWork {
        let lesson = self.exercise.source();
        let on = lesson.first_manager();
        let files = run.swarm().kernel.client.files_at(on);
        let given = lesson
            .files
            .keys()
            .map(|name| format!("rm -rf {}", shell::quoted(name)));
        let own = files.names().filter(|it| {
            shell::below(it, shell::WORKING_DIRECTORY).is_some() && !it.ends_with('/')
        });
        let written = own.filter_map(|path| {
            let [directory, text, path] =
                [shell::directory(path), files.read(path)?, path].map(shell::quoted);
            Some(format!("mkdir -p {directory}; printf %s {text} > {path}"))
        });
        let deployed = lesson.teaching.stacks.iter().map(|(stack, file)| {
            format!(
                "docker stack deploy --detach -c {} {}",
                shell::quoted(&flag_field(file)),
                shell::quoted(stack)
            )
        });
        let mut now = self.begins();
        let typed = given.chain(written).chain(deployed).map(|line| {
            now = now + MILLISECOND;
            Step::new(
                now,
                Action::Run {
                    on: on.to_owned(),
                    line,
                },
            )
        });
        LearnerWork {
            typed: typed.collect(),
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
            .all(|grading_run| {
                let key = (grading_run.steps, self.end(work), work.seed, work.ties);
                if let Some((_, is_solved)) = self.known.iter().find(|(known, _)| *known == key) {
                    return *is_solved;
                }
                let goals = self.hear(key.0.clone(), work, "en", &mut |_| {});
                let is_solved =
                    goals.is_ok_and(|it| it.iter().all(|it| it.state == GoalState::Reached));
                self.known.push((key, is_solved));
                is_solved
            })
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
        let teaching = &scenario.teaching;
        let begins = self.begins();
        let grading_run = |own: Vec<Step>, typed: &[Step], difference| {
            let mut steps = own;
            steps.extend_from_slice(typed);
            steps.order_by_key(|step| step.at);
            GradingRun { steps, difference }
        };
        let mut counted = work.typed.clone();
        if self.rules == Rules::First {
            // Drop commands from before the start of the lesson, unless the seed was changed. In
            // earlier releases, the `seed` command restarted at 0s instead of at the start of the
            // lesson.
            counted.retain(|step| step.at >= begins || work.seed != scenario.seed);
            return vec![grading_run(scenario.steps.clone(), &counted, None)];
        }
        let mut grading_runs = vec![grading_run(scenario.steps.clone(), &work.typed, None)];
        let mut difference = None;
        counted.retain(|step| {
            let why = match self.foreign_verb(&step.action) {
                _ if step.at < begins => GradingRunDifference::WithoutEarlyLines,
                Some(verb) => GradingRunDifference::WithoutFault(verb),
                None => return true,
            };
            difference.get_or_insert(why);
            false
        });
        if difference.is_some() {
            grading_runs.push(grading_run(scenario.steps.clone(), &counted, difference));
        }
        if let Some(struck) = teaching.struck(&scenario.steps, begins) {
            for other in teaching.any_of.iter().filter(|it| *it != struck) {
                let mut own = scenario.steps.clone();
                for step in own.iter_mut().filter(|step| step.at >= begins) {
                    step.action = step.action.with_node(struck, other);
                }
                let difference = GradingRunDifference::Strikes(other.clone());
                grading_runs.push(grading_run(own, &counted, Some(difference)));
            }
        }
        grading_runs
    }

    /// Returns the console command of a simulator-only action, such as a crash, that does not count
    /// in this lesson. Returns `None` for Ctrl-C, and if one of the lesson's solutions uses that
    /// command.
    pub(super) fn foreign_verb(&self, action: &Action) -> Option<&'static Verb> {
        let verb = action.verb()?;
        let lesson = self.exercise.scenario.lesson.as_ref()?;
        let is_of_systemctl = self.exercise.scenario.is_closed()
            && matches!(action, Action::StopEngine { .. } | Action::Recover { .. });
        let is_it = |word: &str| {
            is_of_systemctl && word == "systemctl"
                || Verb::find(word).is_some_and(|it| it.key == verb.key)
        };
        let ways = std::iter::once(&lesson.solution).chain(&lesson.also);
        let is_taught = ways
            .flat_map(|way| super::commands(way))
            .any(|line| shell::parse(&line).is_ok_and(|script| script.names_program(is_it)));
        // Ctrl-C is allowed in every lesson, because real terminals have it too.
        (!is_taught && !matches!(action, Action::Interrupt { .. })).then_some(verb)
    }

    /// Runs the lesson to its end with `steps`.
    fn play(
        &self,
        steps: Vec<Step>,
        work: &LearnerWork,
        is_traced: bool,
        see: &mut dyn FnMut(&Simulation),
    ) -> Result<PlayedLesson, String> {
        let (lesson, end) = (&self.exercise.scenario, self.end(work));
        let mut scenario = lesson.edited(|it| {
            (it.steps, it.until) = (steps, Some(end));
            it.seed = work.seed;
            it.set_tie_rule(work.ties);
        });
        if self.rules == Rules::Current {
            // Extend the clients that last to the end of the lesson, so that a learner cannot wait
            // until they stop.
            let clients = scenario.traffic.iter_mut();
            for client in clients.filter(|it| lesson.until.is_some_and(|until| it.until >= until)) {
                client.until = client.until.max(end + CHANGE_NS_MAX + AFTER_LINE_NS);
            }
        }
        let options = RunOptions {
            forget_past: true,
            untraced: !is_traced,
            hand_over_records: is_traced,
            ..self.budget.into()
        };
        let mut run = Simulation::start(&scenario, &options).map_err(|it| it.to_string())?;
        // Record the objects as the learner found them. If the first line was typed at the very
        // start of the lesson, that means a nanosecond earlier.
        let is_taken = work.typed.iter().any(|it| it.at == self.begins());
        if let Some(untouched_ns) = self.begins().0.checked_sub(is_taken.into()) {
            run.run_until(SimTime(untouched_ns));
        }
        let before = LessonInventory::of(&run, lesson);
        run.run_until(work.now.max(run.moment().time));
        let goes_on = !run.is_settled() || scenario.last_step_at() > work.now;
        let claims = scenario.expectations.iter().map(|it| &it.claim);
        let has_failed: Vec<bool> = claims.map(|it| only_grows(it) && !run.holds(it)).collect();
        if self.rules == Rules::Current {
            await_change(&mut run, work.now, end);
        }
        run.run_until(end.max(run.moment().time));
        run.finish();
        see(&run);
        if let Some((at, why)) = run.over_budget() {
            return Err(format!("at {at}, {why}"));
        }
        let judged = run.judgements().iter().zip(&scenario.expectations);
        let states = judged.zip(has_failed).map(|((judgement, it), has_failed)| {
            let is_decided = match it.when {
                When::At(at) | When::Eventually(at) => at <= work.now,
                When::Always { .. } => judgement.at.is_some_and(|at| at <= work.now),
                When::Within { to, .. } => to.is_some_and(|to| to <= work.now),
                When::End => has_failed,
            };
            match judgement.outcome {
                ExpectationOutcome::Fails if is_decided => GoalState::Lost,
                ExpectationOutcome::Fails => GoalState::Open,
                _ => GoalState::Reached,
            }
        });
        Ok(PlayedLesson {
            states: states.collect(),
            present: (goes_on && work.is_live).then_some(work.now),
            before,
            after: LessonInventory::of(&run, lesson),
            run,
        })
    }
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
        let is_updating = updates.any(|it| {
            matches!(
                it.state,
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
fn only_grows(claim: &Claim) -> bool {
    match claim {
        Claim::Traffic(claim) => {
            let failures = [claim.failed, claim.refused, claim.reset, claim.timed_out];
            claim.sent.is_none() && claim.ok.is_none() && failures.iter().any(Option::is_some)
        }
        _ => false,
    }
}
