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
use crate::run::scenario::{Claim, Expectation, ParsedScenario, Teaching, When};
use crate::run::simulation::Simulation;

/// The maximum number of differences listed for a goal of `closed` or `stacks`, and of causes
/// listed for another goal.
const DIFFERENCE_COUNT_MAX: usize = 5;

/// A finished run of a lesson.
pub(super) struct PlayedLesson {
    pub(super) run: Simulation,
    /// The learner's current time, if the learner can still type and the swarm goes on changing
    /// after that time.
    pub(super) present: Option<SimTime>,
    /// The state of each expectation.
    pub(super) states: Vec<GoalState>,
    /// The objects of the cluster when the learner began.
    pub(super) before: LessonInventory,
    /// The objects of the cluster at the end of the run.
    pub(super) after: LessonInventory,
}

/// Returns the titles of the extra goals that `closed` and `stacks` add after the expectations.
pub(super) fn further_titles(teaching: &Teaching, language: &str) -> Vec<String> {
    let unchanged = teaching.is_closed.then(|| unchanged_title(language));
    unchanged
        .into_iter()
        .chain((!teaching.stacks.is_empty()).then(|| files_title(teaching, language)))
        .collect()
}

fn unchanged_title(language: &str) -> String {
    say!(
        language,
        "Everything else stays as it was",
        "나머지는 모두 그대로임"
    )
}

fn files_title(teaching: &Teaching, language: &str) -> String {
    let files = quotes(
        &teaching.stacks.values().cloned().collect::<Vec<_>>(),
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
fn further_goal(index: usize, title: String, why: String, mut differences: Vec<String>) -> Goal {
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

impl PlayedLesson {
    pub(super) fn breaches(&self, lesson: &ParsedScenario) -> Vec<ForbiddenChange> {
        self.before.breaches(&self.after, &lesson.teaching.free)
    }

    /// Returns the state and feedback of each goal in this run, except for the goal that a lesson's
    /// `stacks` key adds.
    pub(super) fn goals(&self, lesson: &ParsedScenario, language: &str) -> Vec<Goal> {
        let judged = lesson
            .expectations
            .iter()
            .zip(self.run.judgements())
            .zip(&self.states);
        let goals = judged
            .enumerate()
            .map(|(index, ((it, judgement), &state))| {
                let why = match it.translations.in_language(language).trim() {
                    "" => format!("{}: {}", it.claim, judgement.seen),
                    why => why.to_owned(),
                };
                let mut differences = Vec::new();
                if let Some((node, until)) = self.earlier_stage(lesson, it).filter(|_| state == GoalState::Open) {
                    let until = moment(until);
                    differences.push(say!(
                        language,
                        "`{node}` is right for now. Leave it so until {until}; one more step follows after that.",
                        "`{node}` 노드는 지금 상태가 맞습니다. {until}까지 그대로 두세요. 그 뒤에 할 일이 하나 남아 있습니다."
                    ));
                } else if state != GoalState::Reached {
                    differences = difference::of(it, judgement, &self.run, self.present, language);
                    differences.extend(self.causes(&it.claim, language));
                }
                Goal {
                    index,
                    title: GoalView::of(it, language).text,
                    state,
                    why,
                    differences,
                }
            });
        let mut goals: Vec<Goal> = goals.collect();
        if lesson.teaching.is_closed {
            let breaches = self
                .breaches(lesson)
                .iter()
                .map(|it| it.text(language))
                .collect();
            let why = say!(
                language,
                "What the exercise does not ask you to change has to stay. Change it back, or use `undo`.",
                "과제에서 바꾸라고 하지 않은 것은 그대로 있어야 합니다. 원래대로 돌려놓거나 `undo`를 쓰세요."
            );
            goals.push(further_goal(
                goals.len(),
                unchanged_title(language),
                why,
                breaches,
            ));
            self.withhold_guessed(&mut goals, language);
        }
        goals
    }

    /// If `goal` is for the end, and a goal that is reached wants the same node to be otherwise
    /// until a moment that is still to come, returns the node and that moment. To name the
    /// difference now would ask the learner to spoil it.
    fn earlier_stage<'l>(
        &self,
        lesson: &'l ParsedScenario,
        goal: &Expectation,
    ) -> Option<(&'l str, SimTime)> {
        let (When::End, Claim::Node(last)) = (goal.when, &goal.claim) else {
            return None;
        };
        let reached = lesson
            .expectations
            .iter()
            .zip(&self.states)
            .filter(|(_, it)| **it == GoalState::Reached);
        reached.into_iter().find_map(|(earlier, _)| {
            let (
                When::At(until)
                | When::Always {
                    to: Some(until), ..
                },
                Claim::Node(own),
            ) = (earlier.when, &earlier.claim)
            else {
                return None;
            };
            let differs = own
                .availability
                .zip(last.availability)
                .is_some_and(|(a, b)| a != b)
                || own
                    .role
                    .as_ref()
                    .zip(last.role.as_ref())
                    .is_some_and(|(a, b)| a != b);
            (own.node == last.node && differs && self.present? <= until)
                .then_some((own.node.as_str(), until))
        })
    }

    /// Returns up to `DIFFERENCE_COUNT_MAX` reasons for a missed goal: problems of the services
    /// that the learner has created or changed, and a lost quorum. Diagnosing the other services is
    /// part of the exercise.
    fn causes(&self, claim: &Claim, language: &str) -> Vec<String> {
        let swarm = self.run.swarm();
        let services = swarm.kernel.store.services();
        let changed = services.filter(|it| {
            self.before
                .changes_of(it.name(), &self.after)
                .is_none_or(|it| !it.is_empty())
        });
        let causes = changed.filter_map(|it| {
            let of_update = || {
                diagnosis::of_update(swarm, it, language)
                    .filter(|_| matches!(claim, Claim::Traffic(_)))
            };
            diagnosis::of(swarm, it, language).or_else(of_update)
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
        let Some(guess) = swarm
            .kernel
            .store
            .services()
            .find_map(|it| diagnosis::guess(swarm, it, language))
        else {
            return;
        };
        if let Some(missed) = goals.iter_mut().find(|it| it.state != GoalState::Reached) {
            missed.differences.push(guess);
        } else if let Some(first) = goals.first_mut() {
            (first.state, first.why) = (GoalState::Open, guess);
        }
    }

    /// Evaluates the goal that the stack files alone solve the lesson. `fresh` is a run that only
    /// deploys these files.
    pub(super) fn files_goal(&self, fresh: &Self, lesson: &ParsedScenario, language: &str) -> Goal {
        let goals = fresh.goals(lesson, language);
        let refusal = fresh
            .run
            .failed_lines()
            .iter()
            .find(|it| it.command.starts_with("docker stack deploy"))
            .map(|it| it.error.trim().to_owned());
        let missed = goals.iter().find(|it| it.state != GoalState::Reached);
        let missed = missed
            .map(|it| refusal.unwrap_or_else(|| it.differences.first().unwrap_or(&it.why).clone()));
        let mut differences = Vec::from_iter(missed.map(|it| {
            say!(
                language,
                "With only your file, on a fresh cluster: {it}",
                "새 클러스터에 파일만 배포하면: {it}"
            )
        }));
        for service in fresh.run.swarm().kernel.store.services() {
            let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
            if stack.is_none_or(|it| !lesson.teaching.stacks.contains_key(it)) {
                continue;
            }
            let name = service.name();
            let Some(changes) = fresh.after.changes_of(name, &self.after) else {
                differences.push(say!(
                    language,
                    "`{name}` is not deployed.",
                    "`{name}` 서비스가 배포되지 않았습니다."
                ));
                continue;
            };
            differences.extend(changes.iter().map(|it| {
                let (what, file, live) = (
                    term(it.property, language),
                    quotes(&it.lost, language),
                    quotes(&it.gained, language),
                );
                say!(
                    language,
                    "The file and `{name}` differ in the {what} (file: {file}; service: {live}).",
                    "파일과 `{name}`의 {what} 항목이 다릅니다(파일: {file}, 서비스: {live})."
                )
            }));
        }
        let why = say!(
            language,
            "The file has to say everything, and the swarm has to run what the file says.",
            "필요한 내용은 모두 파일에 있어야 하고, 스웜은 파일에 적힌 대로 실행해야 합니다."
        );
        further_goal(
            goals.len(),
            files_title(&lesson.teaching, language),
            why,
            differences,
        )
    }
}
