//! Derives the state of each goal from one run, with feedback for the learner.
//!
//! A lesson with `closed: true` has an extra goal after its expectations: everything else must stay
//! unchanged. A lesson with `stacks` has another: deploying the stack files alone must reach all
//! goals.

use super::inventory::{ForbiddenChange, LessonInventory};
use super::words::{moment, quotes, say, term};
use super::{Goal, GoalState, GoalView, diagnosis, difference};
use crate::base::time::SimTime;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::run::scenario::{Claim, Expectation, NodeClaim, ParsedScenario, When};
use crate::run::simulation::Simulation;

/// The maximum number of differences listed for a goal of `closed` or `stacks`, and of causes
/// listed for another goal.
const DIFFERENCE_COUNT_MAX: usize = 5;

/// A finished run of a lesson.
pub(super) struct PlayedLesson {
    pub(super) run: Simulation,
    /// The learner's current time, if the learner can still type and the swarm goes on changing
    /// after that time.
    pub(super) forecast_from: Option<SimTime>,
    /// The state of each expectation.
    pub(super) states: Vec<GoalState>,
    /// The objects of the cluster when the learner began.
    pub(super) before: LessonInventory,
    /// The objects of the cluster at the end of the run.
    pub(super) after: LessonInventory,
}

/// Returns the titles of the extra goals that `closed` and `stacks` add after the expectations.
pub(super) fn extra_goal_titles(lesson: &ParsedScenario, language: &str) -> Vec<String> {
    let mut titles = Vec::new();
    if lesson.is_closed() {
        titles.push(unchanged_title(language));
    }
    if lesson.lesson_stacks().next().is_some() {
        titles.push(files_title(lesson, language));
    }
    titles
}

fn unchanged_title(language: &str) -> String {
    say!(
        language,
        "Everything else stays as it was",
        "나머지는 모두 그대로임"
    )
}

fn files_title(lesson: &ParsedScenario, language: &str) -> String {
    let files = quotes(
        &lesson
            .lesson_stacks()
            .map(|(_, file)| file.clone())
            .collect::<Vec<_>>(),
        language,
    );
    say!(
        language,
        "Deploying {files} is all it takes",
        "{files} 배포만으로 충분함"
    )
}

/// Builds the extra goal that a lesson's `closed` or `stacks` key adds. It is reached if
/// `differences` is empty.
fn extra_goal(index: usize, title: String, why: String, mut differences: Vec<String>) -> Goal {
    differences.truncate(DIFFERENCE_COUNT_MAX);
    let state = if differences.is_empty() {
        GoalState::Reached
    } else {
        GoalState::Open
    };
    Goal {
        index,
        title,
        state,
        why,
        differences,
    }
}

/// Returns whether two claims want another availability or role for the same node.
fn contradict(first: &NodeClaim, second: &NodeClaim) -> bool {
    fn differ<T: PartialEq>(first: Option<&T>, second: Option<&T>) -> bool {
        first.is_some() && second.is_some() && first != second
    }

    first.node == second.node
        && (differ(first.availability.as_ref(), second.availability.as_ref())
            || differ(first.role.as_ref(), second.role.as_ref()))
}

impl PlayedLesson {
    pub(super) fn breaches(&self, lesson: &ParsedScenario) -> Vec<ForbiddenChange> {
        self.before.breaches(&self.after, lesson.allowed_changes())
    }

    /// Returns the state and feedback of each goal in this run, except for the goal that a lesson's
    /// `stacks` key adds.
    pub(super) fn goals(&self, lesson: &ParsedScenario, language: &str) -> Vec<Goal> {
        let mut goals = Vec::new();
        let judged = lesson.expectations.iter().zip(self.run.judgements());
        for ((expectation, judgement), &state) in judged.zip(&self.states) {
            let why = match expectation.translations.in_language(language).trim() {
                "" => format!("{}: {}", expectation.claim, judgement.seen),
                why => why.to_owned(),
            };
            goals.push(Goal {
                index: goals.len(),
                title: GoalView::of(expectation, language).text,
                state,
                why,
                differences: self.feedback(lesson, expectation, goals.len(), state, language),
            });
        }

        if lesson.is_closed() {
            goals.push(self.unchanged_goal(goals.len(), lesson, language));
            self.withhold_guessed(&mut goals, language);
        }
        goals
    }

    /// Says how and why the run misses a goal. Returns nothing for a goal that is reached.
    fn feedback(
        &self,
        lesson: &ParsedScenario,
        goal: &Expectation,
        goal_index: usize,
        state: GoalState,
        language: &str,
    ) -> Vec<String> {
        if state == GoalState::Reached {
            return Vec::new();
        }

        // To name the difference now would ask the learner to spoil an earlier goal.
        if state == GoalState::Open
            && let Some((node, until)) = self.earlier_stage(lesson, goal)
        {
            let until = moment(until);
            return vec![say!(
                language,
                "`{node}` is right for now. Leave it so until {until}; one more step follows after \
                 that.",
                "`{node}` 노드는 지금 상태가 맞습니다. {until}까지 그대로 두세요. \
                 그 뒤에 할 일이 하나 남아 있습니다."
            )];
        }

        let mut sentences =
            difference::describe(goal, goal_index, &self.run, self.forecast_from, language);
        sentences.extend(self.causes(&goal.claim, language));
        sentences
    }

    /// Evaluates the goal of a closed lesson that everything else stays as it was.
    fn unchanged_goal(&self, index: usize, lesson: &ParsedScenario, language: &str) -> Goal {
        let breaches = self
            .breaches(lesson)
            .iter()
            .map(|breach| breach.text(language))
            .collect();
        let why = say!(
            language,
            "What the exercise does not ask you to change has to stay. \
             Change it back, or use `undo`.",
            "과제에서 바꾸라고 하지 않은 것은 그대로 있어야 합니다. \
             원래대로 돌려놓거나 `undo`를 쓰세요."
        );
        extra_goal(index, unchanged_title(language), why, breaches)
    }

    /// If `goal` is for the end, and a goal that is reached wants the same node to be otherwise
    /// until a moment that is still to come, returns the node and that moment.
    fn earlier_stage<'l>(
        &self,
        lesson: &'l ParsedScenario,
        goal: &Expectation,
    ) -> Option<(&'l str, SimTime)> {
        let (When::End, Claim::Node(final_claim)) = (goal.when, &goal.claim) else {
            return None;
        };
        let present = self.forecast_from?;

        for (earlier, &state) in lesson.expectations.iter().zip(&self.states) {
            if state == GoalState::Reached
                && let When::At(until)
                | When::Always {
                    to: Some(until), ..
                } = earlier.when
                && present <= until
                && let Claim::Node(claim) = &earlier.claim
                && contradict(claim, final_claim)
            {
                return Some((&claim.node, until));
            }
        }
        None
    }

    /// Returns up to `DIFFERENCE_COUNT_MAX` reasons for a missed goal: problems of the services
    /// that the learner has created or changed, and a lost quorum. Diagnosing the other services is
    /// part of the exercise.
    fn causes(&self, claim: &Claim, language: &str) -> Vec<String> {
        let swarm = self.run.swarm();
        let changed = swarm.kernel.store.services().filter(|service| {
            let changes = self.before.changes_of(service.name(), &self.after);
            changes.is_none_or(|it| !it.is_empty())
        });
        let causes = changed.filter_map(|service| {
            let problem = diagnosis::explain_service(swarm, service, language);
            if problem.is_none() && matches!(claim, Claim::Traffic(_)) {
                return diagnosis::explain_update(swarm, service, language);
            }
            problem
        });

        let is_leaderless =
            matches!(claim, Claim::Service(_)) && !self.run.holds(&Claim::Quorum(true));
        let quorum = is_leaderless.then(|| {
            say!(
                language,
                "At the end, the swarm has no leader to change that.",
                "마지막에는 이것을 바로잡을 리더가 스웜에 없습니다."
            )
        });
        causes.chain(quorum).take(DIFFERENCE_COUNT_MAX).collect()
    }

    /// If the simulator had to guess about a service, says so in the first missed goal. If no goal
    /// is missed, reopens the first one, so that no lesson is solved by a guess.
    fn withhold_guessed(&self, goals: &mut [Goal], language: &str) {
        let swarm = self.run.swarm();
        let mut services = swarm.kernel.store.services();
        let Some(guess) =
            services.find_map(|service| diagnosis::describe_guess(swarm, service, language))
        else {
            return;
        };

        if let Some(missed) = goals.iter_mut().find(|it| it.state != GoalState::Reached) {
            missed.differences.push(guess);
        } else if let Some(first) = goals.first_mut() {
            first.state = GoalState::Open;
            first.why = guess;
        }
    }

    /// Evaluates the goal that the stack files alone solve the lesson. `fresh` is a run that only
    /// deploys these files.
    pub(super) fn files_goal(&self, fresh: &Self, lesson: &ParsedScenario, language: &str) -> Goal {
        let goals = fresh.goals(lesson, language);
        let mut differences = Vec::new();
        if let Some(missed) = goals.iter().find(|it| it.state != GoalState::Reached) {
            let feedback = missed.differences.first().unwrap_or(&missed.why);
            let reason = fresh.deployment_error().unwrap_or(feedback);
            differences.push(say!(
                language,
                "With only your file, on a fresh cluster: {reason}",
                "새 클러스터에 파일만 배포하면: {reason}"
            ));
        }

        for service in fresh.run.swarm().kernel.store.services() {
            let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
            if lesson.lesson_stacks().any(|(name, _)| Some(name) == stack) {
                differences.extend(self.differences_from_file(service.name(), fresh, language));
            }
        }

        let why = say!(
            language,
            "The file has to say everything, and the swarm has to run what the file says.",
            "필요한 내용은 모두 파일에 있어야 하고, 스웜은 파일에 적힌 대로 실행해야 합니다."
        );
        let title = files_title(lesson, language);
        extra_goal(goals.len(), title, why, differences)
    }

    /// Returns the error of the first `docker stack deploy` that has failed.
    fn deployment_error(&self) -> Option<&str> {
        self.run
            .failed_lines()
            .iter()
            .find(|line| line.command.starts_with("docker stack deploy"))
            .map(|line| line.error.trim())
    }

    /// Says how the learner's service `name` differs from the one that its file creates in `fresh`.
    fn differences_from_file(&self, name: &str, fresh: &Self, language: &str) -> Vec<String> {
        let Some(changes) = fresh.after.changes_of(name, &self.after) else {
            return vec![say!(
                language,
                "`{name}` is not deployed.",
                "`{name}` 서비스가 배포되지 않았습니다."
            )];
        };

        let sentences = changes.iter().map(|change| {
            let property = term(change.property, language);
            let file = quotes(&change.lost, language);
            let live = quotes(&change.gained, language);
            say!(
                language,
                "The file and `{name}` differ in the {property} (file: {file}; service: {live}).",
                "파일과 `{name}`의 {property} 항목이 다릅니다(파일: {file}, 서비스: {live})."
            )
        });
        sentences.collect()
    }
}
